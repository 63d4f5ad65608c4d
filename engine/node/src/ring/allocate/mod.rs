//! Token allocation: chooses a joining node's tokens so that all nodes end up with balanced shares.
//!
//! ```text
//!   members, their tokens, a joining node --choose--> the joining node's tokens; existing tokens do not move
//! ```
//!
//! A random token splits a segment at an arbitrary point, so with 16 tokens per node, shares deviate from the mean by
//! about 25%. This allocator instead puts each new token where it improves the balance most.
//!
//! Comparing every segment for every token takes quadratic time. So once a join takes the ring past
//! [`FULL_SEARCH_TOKENS_MAX`] tokens, the allocator compares only [`SAMPLED_SEGMENTS`] segments for each token.
//!
//! The idea comes from Cassandra's `ReplicationAwareTokenAllocator` (CASSANDRA-7032), which tries the midpoint of each
//! segment. The algorithm that finds the best position is Kvorum's own. It gives the same result on every machine,
//! because it uses only integers and the `f64` operations that IEEE 754 defines exactly: sums, products, quotients and
//! comparisons.

mod cost;
mod fair;
mod layout;

use super::Token;
use super::members::MemberList;
use super::sweep::MemberIndex;
use crate::{NodeId, Result};
use layout::RingLayout;

pub(super) use fair::fair_replica_fractions;

/// The number of refinement passes after the initial placement. Each pass repositions every token of the joining node.
const PASSES: usize = 2;

/// The largest ring, in tokens, in which every segment is compared. It covers 128 nodes with the default 16 tokens each.
/// Changing this limit or the next changes the tokens that a seed produces.
const FULL_SEARCH_TOKENS_MAX: usize = 2048;

/// How many segments are compared for each token in a larger ring. More samples cost time in proportion, but improve
/// the balance only slightly.
const SAMPLED_SEGMENTS: u32 = 32;

/// Converts one of the allocator's 32-bit positions to the 64-bit token at the midpoint of the range it represents.
fn position_to_token(position: u32) -> Token {
    Token((u64::from(position) << 32) | (1 << 31))
}

/// Converts a token to the allocator's 32-bit position.
fn token_to_position(token: Token) -> u32 {
    (token.0 >> 32) as u32
}

/// Chooses `count` tokens for `joiner` that balance the load as well as the allocator can, given the replication factor
/// `copies`. The tokens are distinct and returned in ring order.
///
/// `joiner` must be in `members` and must not own any of `tokens`.
pub(super) fn choose_tokens(
    members: &MemberList,
    tokens: &[(Token, NodeId)],
    joiner: NodeId,
    count: u32,
    copies: usize,
    seed: u64,
) -> Vec<Token> {
    if tokens.is_empty() {
        return first_node_tokens(joiner, count, seed);
    }
    let number = |node| {
        members
            .index_of(node)
            .expect("a vnode must belong to a member") as MemberIndex
    };
    let joiner = number(joiner);
    let cuts = tokens
        .iter()
        .map(|(token, node)| (token_to_position(*token), number(*node)));
    place_joiner_tokens(&mut RingLayout::new(members, cuts, copies, joiner), count)
}

/// Chooses the tokens of all `members`, in no particular order. The result is the same as calling [`choose_tokens`] for each
/// member in ID order, but the joins share one layout instead of each surveying the whole ring.
pub(super) fn choose_all_tokens(
    members: &MemberList,
    tokens_per_node: u32,
    copies: usize,
    seed: u64,
) -> Result<Vec<(Token, NodeId)>> {
    let list = members.as_slice();
    let founder = MemberList::new(list[..1].to_vec())?;
    let initial = first_node_tokens(list[0].node, tokens_per_node * list[0].weight, seed);
    let cuts = initial.iter().map(|token| (token_to_position(*token), 0));
    let mut layout = RingLayout::new(&founder, cuts, copies, 0);
    let mut tokens: Vec<_> = initial.iter().map(|token| (*token, list[0].node)).collect();
    for (index, joiner) in list.iter().enumerate().skip(1) {
        layout.add_joiner(&MemberList::new(list[..=index].to_vec())?, copies);
        let chosen = place_joiner_tokens(&mut layout, tokens_per_node * joiner.weight);
        tokens.extend(chosen.into_iter().map(|token| (token, joiner.node)));
    }
    Ok(tokens)
}

/// Places `count` tokens for the layout's joiner, and returns them in ring order.
fn place_joiner_tokens(layout: &mut RingLayout, count: u32) -> Vec<Token> {
    let is_sampled = layout.token_count() + count as usize > FULL_SEARCH_TOKENS_MAX;
    let place = |layout: &mut RingLayout, part: f64, previous: Option<usize>| {
        let best = match is_sampled {
            true => layout.best_sampled_position(part, SAMPLED_SEGMENTS, previous),
            false => layout.best_token_position(part),
        };
        layout.insert_joiner_token(best);
    };
    for index in 1..=count {
        place(layout, f64::from(index) / f64::from(count), None);
    }
    for _ in 0..PASSES {
        for position in layout.joiner_positions() {
            // The token's previous segment is always a candidate, so an unlucky sample can't make the ring worse.
            let previous = layout.remove_joiner_token(position);
            place(layout, 1.0, Some(previous));
        }
    }
    layout
        .joiner_positions()
        .into_iter()
        .map(position_to_token)
        .collect()
}

/// Returns the tokens for the first node of a ring. They are evenly spaced, and each is shifted randomly by up to half
/// the spacing so that different seeds give different rings.
fn first_node_tokens(node: NodeId, count: u32, seed: u64) -> Vec<Token> {
    let between = (1 << 32) / u64::from(count);
    let mark = |index: u32| {
        let shift = Token::of_node(seed, node, index).0 % (between / 2);
        position_to_token((u64::from(index) * between + shift) as u32)
    };
    (0..count).map(mark).collect()
}
