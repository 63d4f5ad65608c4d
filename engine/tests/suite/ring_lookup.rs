//! Tests that the ring's precomputed lookup tables give the same replicas as a clockwise walk over its tokens.
//!
//! To replay a failure, run `SEED=n cargo test` with the seed printed in its output.

use kvorum::ring::{Allocation, Member, Placement, Ring, Token};
use kvorum::{NodeId, Zone};
use proptest::prelude::*;

use crate::seeded::cases;

/// A simple reference implementation of the preference list that `Placement::owners` specifies.
fn walked(ring: &Ring, position: Token, copies: usize) -> Vec<NodeId> {
    let after = ring.tokens().iter().filter(|(token, _)| *token >= position);
    let before = ring.tokens().iter().filter(|(token, _)| *token < position);
    let mut order: Vec<NodeId> = Vec::new();
    for (_, node) in after.chain(before) {
        if !order.contains(node) {
            order.push(*node);
        }
    }
    let zone = |node: &NodeId| {
        let mut members = ring.members().iter();
        members
            .find(|member| member.node == *node)
            .map(|member| member.zone)
    };
    let is_first =
        |node: &NodeId| order.iter().find(|other| zone(other) == zone(node)) == Some(node);
    let (mut list, others): (Vec<NodeId>, Vec<NodeId>) =
        order.iter().partition(|node| is_first(node));
    list.extend(others);
    list.truncate(copies);
    list
}

fn check(ring: &Ring, position: Token) -> Result<(), TestCaseError> {
    let whole = walked(ring, position, usize::MAX);
    for copies in 0..=ring.members().len() + 1 {
        let expected = &whole[..copies.min(whole.len())];
        prop_assert_eq!(&ring.owners_at(position, copies)[..], expected);
    }
    let first = ring
        .tokens()
        .iter()
        .position(|(token, _)| *token >= position);
    prop_assert_eq!(ring.segment(position), first.unwrap_or(0));
    Ok(())
}

fn members() -> impl Strategy<Value = Vec<Member>> {
    prop::collection::vec((1_u32..6, 1_u32..4), 1..20).prop_map(|drawn| {
        let numbered = (1..).zip(drawn);
        let member = |(node, (zone, weight))| Member {
            node: NodeId(node),
            zone: Zone(zone),
            weight,
        };
        numbered.map(member).collect()
    })
}

proptest! {
    #![proptest_config(cases(300))]

    #[test]
    fn lookups_on_a_random_ring_match_a_ring_walk(
        members in members(), tokens in 1_u32..40, seed: u64, position: u64, near in 0_usize..400,
    ) {
        let ring = Ring::new(members, tokens, seed).unwrap();
        let (token, _) = ring.tokens()[near % ring.tokens().len()];
        for position in [position, token.0, token.0.wrapping_add(1), token.0.wrapping_sub(1), 0, u64::MAX] {
            check(&ring, Token(position))?;
        }
    }

    #[test]
    fn lookups_with_clustered_vnodes_match_a_ring_walk(
        members in members(), places in prop::collection::btree_set(0_u64..500, 20..60), position in 0_u64..600,
    ) {
        let nodes = members.len() as u32;
        let tokens = places.into_iter().zip((1..=nodes).cycle());
        let tokens = tokens.map(|(place, node)| (Token(place), NodeId(node))).collect();
        let ring = Ring::with_tokens(members, tokens, 1, Allocation::Random, 0).unwrap();
        check(&ring, Token(position))?;
        check(&ring, Token(u64::MAX - position))?;
    }
}

#[test]
fn the_lookup_table_has_its_documented_size() {
    let member = |node| Member {
        node: NodeId(node),
        zone: Zone(1),
        weight: 1,
    };
    let ring = Ring::new((1..=100).map(member).collect(), 128, 7).unwrap();
    // 12,800 tokens of 16 bytes each, 16,385 buckets of 4 bytes each, and five 1-byte replica entries per token.
    assert_eq!(ring.table_bytes(), 12_800 * 16 + 16_385 * 4 + 12_800 * 5);
}
