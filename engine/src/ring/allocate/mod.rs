//! Token allocation: chooses a joining node's tokens so that all nodes end up with balanced shares.
//!
//! ```text
//!   members, their tokens, a joining node --choose--> the joining node's tokens; existing tokens do not move
//! ```
//!
//! A random token splits a segment at an arbitrary point, so with 16 tokens per node, shares deviate from the mean by
//! about 25%. This allocator instead puts each new token where it improves the balance most.
//!
//! For every segment, the search uses the zone-aware preference lists to determine which nodes would lose replicas to a
//! token there. It then finds the split point that minimizes the sum of all nodes' squared relative deviations. The
//! cost covers each node's share of all replicas, its share of primary replicas, and the evenness of segment lengths,
//! which later joins depend on. Finally, each new token is removed and placed again, for [`PASSES`] passes.
//!
//! The idea comes from Cassandra's `ReplicationAwareTokenAllocator` (CASSANDRA-7032), which tries the midpoint of each
//! segment; the search here is Kvorum's own. It gives the same result on every machine, because it uses only integers
//! and basic `f64` arithmetic and comparisons, which IEEE 754 defines exactly.

mod fair;
mod layout;

use super::Token;
use super::members::MemberList;
use super::sweep::MemberIndex;
use crate::NodeId;
use layout::{Cut, RingLayout};

pub(super) use fair::fair_copies;

/// The number of refinement passes after the initial placement. Each pass repositions every token of the joining node.
const PASSES: usize = 2;

/// Converts a 32-bit search position to a 64-bit token at the midpoint of the range it represents.
fn token(position: u32) -> Token {
    Token((u64::from(position) << 32) | (1 << 31))
}

/// Chooses `count` tokens for `joiner` that balance the load as well as the search can, given the replication factor
/// `copies`. The tokens are distinct and returned in ring order.
///
/// `joiner` must be in `members` and must not own any of `tokens`.
pub(super) fn choose(
    members: &MemberList,
    tokens: &[(Token, NodeId)],
    joiner: NodeId,
    count: u32,
    copies: usize,
    seed: u64,
) -> Vec<Token> {
    if tokens.is_empty() {
        return first(joiner, count, seed);
    }
    let number = |node| members.place_of(node).expect("a token's node is a member") as MemberIndex;
    let joiner = number(joiner);
    let cuts = tokens
        .iter()
        .map(|(token, node)| ((token.0 >> 32) as u32, number(*node)));
    let mut layout = RingLayout::new(members, cuts.collect(), copies);
    for index in 1..=count {
        let part = f64::from(index) / f64::from(count);
        layout.insert(layout.best(joiner, part), joiner);
    }
    for _ in 0..PASSES {
        for cut in own(&layout, joiner) {
            layout.remove(cut);
            layout.insert(layout.best(joiner, 1.0), joiner);
        }
    }
    own(&layout, joiner)
        .into_iter()
        .map(|(position, _)| token(position))
        .collect()
}

fn own(layout: &RingLayout, joiner: MemberIndex) -> Vec<Cut> {
    let cuts = layout.cuts().iter();
    cuts.filter(|(_, member)| *member == joiner)
        .copied()
        .collect()
}

/// Returns the tokens for the first node of a ring. They are evenly spaced, and each is shifted randomly by up to half
/// the spacing so that different seeds give different rings.
fn first(node: NodeId, count: u32, seed: u64) -> Vec<Token> {
    let between = (1 << 32) / u64::from(count);
    let mark = |index: u32| {
        let shift = Token::of_node(seed, node, index).0 % (between / 2);
        token((u64::from(index) * between + shift) as u32)
    };
    (0..count).map(mark).collect()
}
