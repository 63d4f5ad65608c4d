//! Token allocation: a node that joins a ring takes the places that leave all nodes with even shares.
//!
//! ```text
//!   members, their tokens, a joiner --choose--> the joiner's tokens; nobody else's move
//! ```
//!
//! A random token cuts a segment anywhere, so shares stray: at 16 tokens a node by a quarter of the mean. Here
//! each token of the joiner is put where it does most good. For every segment the search works out whose copies
//! a cut there would take, by the preference lists as they are with their zones, and at which point of the
//! segment the squares of all nodes' relative deviations sum up to least. It counts each node's part of all
//! copies, its part of the first owners, and how even the segments stay, which later joins need. Then all tokens
//! of the joiner are taken up and put down again, one by one, [`PASSES`] times.
//!
//! Comparing every segment for every token takes quadratic time. So once a join takes the ring past
//! [`FULL_SEARCH_TOKENS_MAX`] tokens, the search compares only [`SAMPLED_SEGMENTS`] segments for each token.
//!
//! The idea is that of Cassandra's `ReplicationAwareTokenAllocator` (CASSANDRA-7032), which tries the middle of
//! each segment; the search is Kvorum's own. It is the same on every machine: whole numbers, and of binary64 only
//! sums, products, quotients and comparisons, which IEEE 754 rounds the same everywhere.

mod fair;
mod layout;

use super::Token;
use super::members::MemberList;
use super::sweep::MemberIndex;
use crate::NodeId;
use layout::RingLayout;

pub(super) use fair::fair_copies;

/// How often the joiner's tokens are placed anew after the first time.
const PASSES: usize = 2;

/// The largest ring, in tokens, in which every segment is compared. It covers 128 nodes with the default 16 tokens each.
/// Changing this limit or the next changes the tokens that a seed produces.
const FULL_SEARCH_TOKENS_MAX: usize = 2048;

/// How many segments are compared for each token in a larger ring.
const SAMPLED_SEGMENTS: u32 = 256;

/// A token in the middle of the unit that the search looks at.
fn token(position: u32) -> Token {
    Token((u64::from(position) << 32) | (1 << 31))
}

/// `count` tokens for `joiner`, which is one of `members` and has none among `tokens` yet, so that shares of
/// `copies` copies are as even as a search finds them. In ring order, each on a position of its own.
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
    let mut layout = RingLayout::new(members, cuts, copies, joiner);
    let is_sampled = tokens.len() + count as usize > FULL_SEARCH_TOKENS_MAX;
    let place = |layout: &mut RingLayout, part: f64, previous: Option<usize>| {
        let best = match is_sampled {
            true => layout.best_sampled(part, SAMPLED_SEGMENTS, previous),
            false => layout.best(part),
        };
        layout.insert(best);
    };
    for index in 1..=count {
        place(&mut layout, f64::from(index) / f64::from(count), None);
    }
    for _ in 0..PASSES {
        for position in layout.own() {
            // The token's previous segment is always a candidate, so an unlucky sample can't make the ring worse.
            let previous = layout.remove(position);
            place(&mut layout, 1.0, Some(previous));
        }
    }
    layout.own().into_iter().map(token).collect()
}

/// The tokens of a ring's first node: as even as a ruler's marks, each shifted by up to half of what is between
/// them, so that another seed gives another ring.
fn first(node: NodeId, count: u32, seed: u64) -> Vec<Token> {
    let between = (1 << 32) / u64::from(count);
    let mark = |index: u32| {
        let shift = Token::of_node(seed, node, index).0 % (between / 2);
        token((u64::from(index) * between + shift) as u32)
    };
    (0..count).map(mark).collect()
}
