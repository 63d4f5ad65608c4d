//! Tests that token allocation keeps the load balanced as nodes join one at a time, and that a join moves only the data
//! that the new node takes over.

use std::collections::BTreeMap;

use kvorum::base::hash::hash64_with;
use kvorum::ring::{Allocation, Member, Placement, Ring, Token, plan};
use kvorum::{NodeId, Zone};

use crate::store_support::count;

const COPIES: usize = 3;
const TOKENS: u32 = 16;

/// The parameters of a growing cluster. Nodes are assigned to zones round-robin, and their weights are either equal or
/// random from 1 to 4.
#[derive(Clone, Copy, Debug)]
struct Growth {
    zones: u32,
    weights: Weights,
    seed: u64,
}

#[derive(Clone, Copy, Debug, PartialEq)]
enum Weights {
    Alike,
    Mixed,
}

impl Growth {
    fn new(zones: u32, weights: Weights, seed: u64) -> Self {
        Self {
            zones,
            weights,
            seed,
        }
    }

    fn member(self, node: u32) -> Member {
        let weight = match self.weights {
            Weights::Alike => 1,
            Weights::Mixed => 1 + (hash64_with(self.seed, &node.to_le_bytes()) % 4) as u32,
        };
        Member {
            node: NodeId(node),
            zone: Zone(1 + node % self.zones),
            weight,
        }
    }

    fn first(self) -> Ring {
        Ring::allocated(vec![self.member(1)], TOKENS, COPIES, self.seed)
            .expect("these members are good")
    }

    /// Adds nodes one at a time and yields the ring after each join, from 2 nodes up to `nodes`.
    fn rings(self, nodes: u32) -> impl Iterator<Item = Ring> {
        let joins = 2..=nodes;
        joins.scan(self.first(), move |ring, node| {
            *ring = ring
                .with(self.member(node))
                .expect("these members are good");
            Some(ring.clone())
        })
    }
}

fn furthest(shares: &BTreeMap<NodeId, f64>, due: &BTreeMap<NodeId, f64>) -> f64 {
    let off = shares
        .iter()
        .map(|(node, share)| (share / due[node] - 1.0).abs());
    off.fold(0.0, f64::max)
}

/// Returns the largest relative deviation of any node from its fair share of all replicas.
fn copies_off(ring: &Ring) -> f64 {
    furthest(&ring.copy_shares(COPIES), &ring.fair_shares(COPIES))
}

/// Returns the largest relative deviation of any node from its fair share of the primary ranges.
fn primaries_off(ring: &Ring) -> f64 {
    let weight = |member: &Member| f64::from(member.weight);
    let all: f64 = ring.members().iter().map(weight).sum();
    let due = ring
        .members()
        .iter()
        .map(|member| (member.node, weight(member) / all));
    furthest(&ring.shares(), &due.collect())
}

/// Set `FULL=1` to test more seeds.
#[test]
fn ownership_imbalance_stays_under_ten_percent_as_a_cluster_grows() {
    let seeds = count(1, 3);
    for (zones, weights, from, seeds) in [
        (1, Weights::Alike, 3, 1..=seeds),
        (3, Weights::Alike, 3, 1..=seeds),
        (3, Weights::Mixed, 3, 2..=2),
        // Start at 8 nodes. With mixed weights and three replicas in one zone, 4 to 7 nodes leave the allocator too few
        // choices to balance the load.
        (1, Weights::Mixed, 8, 1..=1),
    ] {
        let (mut copies, mut primaries) = (0.0_f64, 0.0_f64);
        for seed in seeds {
            let growth = Growth::new(zones, weights, seed);
            for ring in growth
                .rings(100)
                .filter(|ring| ring.members().len() >= from)
            {
                copies = copies.max(copies_off(&ring));
                primaries = primaries.max(primaries_off(&ring));
            }
            assert!(
                copies < 0.1 && primaries < 0.1,
                "{growth:?}: {copies:.3}, {primaries:.3}"
            );
        }
        println!(
            "{zones} zones, weights {weights:?}, {from} to 100 nodes: copies off by {:.1}% at most, first owners by {:.1}%",
            100.0 * copies,
            100.0 * primaries
        );
    }
}

#[test]
fn a_ring_too_large_for_the_full_search_is_still_even() {
    for zones in [1, 3] {
        let growth = Growth::new(zones, Weights::Alike, 1);
        let members = (1..=120).map(|node| growth.member(node)).collect();
        let ring = Ring::allocated(members, 64, COPIES, 1).unwrap();
        assert!(copies_off(&ring) < 0.03 && primaries_off(&ring) < 0.07);
    }
}

#[test]
fn allocating_all_nodes_at_once_matches_joining_them_in_order() {
    // The largest clusters pass the limit of the full search.
    for (zones, nodes) in [(1, 70), (2, 12), (3, 70), (5, 12)] {
        let growth = Growth::new(zones, Weights::Mixed, 4);
        let joined = growth.rings(nodes).last().unwrap();
        let members = joined.members().to_vec();
        let at_once = Ring::allocated(members, TOKENS, COPIES, growth.seed).unwrap();
        assert_eq!(at_once.tokens(), joined.tokens(), "{growth:?}");
    }
}

#[test]
fn random_vnodes_are_less_balanced_than_allocated_vnodes() {
    let growth = Growth::new(1, Weights::Alike, 1);
    let members = (1..=30).map(|node| growth.member(node)).collect();
    let random = Ring::new(members, TOKENS, 1).unwrap();
    let allocated = growth.rings(30).last().unwrap();
    assert!(copies_off(&random) > 3.0 * copies_off(&allocated));
    assert!(primaries_off(&random) > 0.3);
}

#[test]
fn a_join_moves_only_a_fair_share_of_data_and_keeps_existing_vnodes() {
    for (zones, weights) in [(1, Weights::Alike), (3, Weights::Mixed)] {
        let growth = Growth::new(zones, weights, 5);
        let mut before = growth.first();
        for after in growth.rings(40) {
            let joiner = after.members().last().copied().unwrap();
            let kept = after
                .tokens()
                .iter()
                .filter(|(_, node)| *node != joiner.node);
            assert!(kept.eq(before.tokens()));
            let own = after.tokens().len() - before.tokens().len();
            assert_eq!(own as u32, TOKENS * joiner.weight);
            let plan = plan(&before, &after, COPIES);
            assert!(
                plan.moves
                    .iter()
                    .all(|range| range.to == joiner.node || zones > 1)
            );
            // Skip small clusters. While zones are still being added, or there are few nodes per replica, existing
            // nodes must take on data too.
            if after.members().len() > 2 * COPIES {
                let due = after.fair_shares(COPIES)[&joiner.node];
                assert!(
                    plan.share < 1.1 * due,
                    "{joiner:?}: {} of {due}",
                    plan.share
                );
                assert!(plan.moves.iter().all(|range| range.to == joiner.node));
            }
            before = after;
        }
    }
}

/// Checks the imbalance figures quoted in the documentation of `Ring::without`, on a ring of 100 nodes.
#[test]
fn a_leave_causes_bounded_imbalance_and_later_joins_rebalance_the_ring() {
    for (zones, one_gone_max, mended_max) in [(1, 0.1, 0.1), (3, 0.4, 0.1)] {
        let (mut one_gone, mut ten_gone, mut mended) = (0.0_f64, 0.0_f64, 0.0_f64);
        for seed in 1..=count(1, 3) {
            let growth = Growth::new(zones, Weights::Alike, seed);
            let full = growth.rings(100).last().unwrap();
            for node in [3, 17, 50, 77, 100] {
                let less = full.without(NodeId(node)).unwrap();
                one_gone = one_gone.max(copies_off(&less));
                let from = plan(&full, &less, COPIES)
                    .moves
                    .iter()
                    .all(|range| range.from == NodeId(node));
                assert!(from, "only the leaver's copies are sent on");
            }
            let leave = |ring: Ring, node: u32| ring.without(NodeId(2 * node)).unwrap();
            let less = (1..=10).fold(full, leave);
            ten_gone = ten_gone.max(copies_off(&less));
            let join = |ring: Ring, node: u32| ring.with(growth.member(node)).unwrap();
            mended = mended.max(copies_off(&(101..=110).fold(less, join)));
        }
        println!(
            "{zones} zones: one of 100 gone {:.1}%, ten gone {:.1}%, ten others joined {:.1}%",
            100.0 * one_gone,
            100.0 * ten_gone,
            100.0 * mended
        );
        assert!(
            one_gone < one_gone_max && mended < mended_max,
            "{one_gone} {mended}"
        );
    }
}

#[test]
fn nodes_may_join_in_any_order() {
    let growth = Growth::new(1, Weights::Alike, 9);
    let order = (0..30).map(|step| 2 + step * 7 % 31);
    let ring = order.fold(growth.first(), |ring, node| {
        ring.with(growth.member(node)).unwrap()
    });
    assert!(copies_off(&ring) < 0.1 && primaries_off(&ring) < 0.1);
}

#[test]
fn a_ring_rebuilt_from_its_members_and_vnodes_behaves_the_same() {
    let growth = Growth::new(3, Weights::Mixed, 3);
    let ring = growth.rings(12).last().unwrap().without(NodeId(4)).unwrap();
    let mut tokens = ring.tokens().to_vec();
    tokens.reverse();
    let members = ring.members().to_vec();
    let again = Ring::with_tokens(members, tokens, TOKENS, ring.allocation(), ring.seed()).unwrap();
    assert_eq!(again.tokens(), ring.tokens());
    for key in 0..500_u32 {
        let key = key.to_le_bytes();
        assert_eq!(again.owners(&key, 4), ring.owners(&key, 4));
    }
    let joined = |ring: &Ring| ring.with(growth.member(40)).unwrap().tokens().to_vec();
    assert_eq!(
        joined(&again),
        joined(&ring),
        "and who joins later finds the same places"
    );
}

#[test]
fn invalid_vnode_configurations_are_rejected() {
    let growth = Growth::new(1, Weights::Alike, 1);
    let members = vec![growth.member(1), growth.member(2)];
    let refused = |tokens: &[(u64, u32)], part: &str| {
        let tokens = tokens
            .iter()
            .map(|(token, node)| (Token(*token), NodeId(*node)));
        let ring = Ring::with_tokens(members.clone(), tokens.collect(), 1, Allocation::Random, 7);
        let error = ring.unwrap_err().to_string();
        assert!(error.contains(part), "{error}");
    };
    refused(&[(5, 1)], "n2 has no token");
    refused(&[(5, 1), (6, 2), (7, 3)], "n3, which is not a member");
    refused(&[(5, 1), (6, 2), (5, 2)], "assigned twice, to n1 and to n2");
    refused(&[], "n1 has no token");
    let none = Ring::allocated(members.clone(), 16, 0, 7)
        .unwrap_err()
        .to_string();
    assert!(none.contains("replication factor of at least 1"), "{none}");
    let many = Ring::allocated(
        (1..=100).map(|node| growth.member(node)).collect(),
        128,
        3,
        7,
    );
    let many = many.unwrap_err().to_string();
    assert!(many.contains("for allocated tokens"), "{many}");
}

#[test]
fn a_new_node_gets_a_fair_share_when_existing_vnodes_are_adjacent() {
    let growth = Growth::new(1, Weights::Alike, 1);
    let members = vec![growth.member(1), growth.member(2)];
    let tokens = vec![(Token(1), NodeId(1)), (Token(2), NodeId(2))];
    let even = Allocation::Even { copies: 2 };
    let ring = Ring::with_tokens(members, tokens, 4, even, 7).unwrap();
    let ring = ring.with(growth.member(3)).unwrap();
    assert!(ring.share(NodeId(3)) > 0.3, "{}", ring.share(NodeId(3)));
}
