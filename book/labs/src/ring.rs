//! Implements the `ring` call for the interactive hash ring. It reports which keys the reader's last change moved, and
//! how many other placement algorithms would move.

use std::collections::BTreeMap;
use std::sync::Arc;

use kvorum::base::stop::Stop;
use kvorum::blocking::{ClusterConfig, PlacementKind, sample_keys};
use kvorum::ring::{Allocation, Member, Placement, Ring, Token, balance, movement};
use kvorum::{NodeId, Zone};
use serde::{Deserialize, Serialize};

use crate::{Declined, check_range};

/// The maximum number of nodes, which is limited by the number of available colors.
const NODES_MAX: usize = 8;
/// The maximum number of virtual nodes per unit of weight.
const TOKENS_MAX: usize = 64;
const WEIGHT_MAX: usize = 4;
const KEYS_DRAWN: u64 = 120;
const KEYS_COUNTED: u64 = 10_000;
const SEED: u64 = 7;
const RIVALS: [PlacementKind; 4] = [
    PlacementKind::Modulo,
    PlacementKind::Jump,
    PlacementKind::Rendezvous,
    PlacementKind::Slots,
];

#[derive(Clone, Deserialize)]
pub(crate) struct RingRequest {
    before: DemoRing,
    after: DemoRing,
    copies: usize,
}

#[derive(Clone, Deserialize, Serialize)]
struct DemoRing {
    /// The number of virtual nodes per unit of weight.
    each: u32,
    members: Vec<DemoMember>,
}

#[derive(Clone, Deserialize, Serialize)]
struct DemoMember {
    node: u32,
    zone: u32,
    weight: u32,
    /// The positions of the node's tokens, as fractions of the ring from 0 to 1.
    tokens: Vec<f64>,
}

#[derive(Serialize)]
pub(crate) struct RingReply {
    /// The request's `after`, with all of its tokens.
    ring: DemoRing,
    keys: Vec<RingKey>,
    /// Each node's fraction of the keys and of the replicas.
    shares: BTreeMap<String, [f64; 2]>,
    /// What the change moves on this ring, and then with each other algorithm.
    figures: Vec<KeyMovement>,
    /// The number of keys behind the figures.
    counted: u64,
}

#[derive(Serialize)]
struct RingKey {
    name: String,
    turn: f64,
    owners: Vec<u32>,
    has_moved: bool,
}

#[derive(Serialize)]
struct KeyMovement {
    name: String,
    moved: f64,
    copies_moved: f64,
    fullest: f64,
}

impl DemoRing {
    /// Adds or removes tokens until each member has the number that its weight requires, then builds the ring.
    fn adjust_tokens_to_weights(&mut self) -> Result<Ring, Declined> {
        check_range("nodes", self.members.len(), 1, NODES_MAX)?;
        check_range("tokens", self.each as usize, 1, TOKENS_MAX)?;
        let (mut members, mut tokens) = (Vec::new(), Vec::new());
        for member in &mut self.members {
            check_range("weight", member.weight as usize, 1, WEIGHT_MAX)?;
            let (node, due) = (NodeId(member.node), self.each * member.weight);
            member.tokens.truncate(due as usize);
            let missing = member.tokens.len() as u32..due;
            member
                .tokens
                .extend(missing.map(|index| Token::of_node(SEED, node, index).ring_fraction()));
            for turn in &member.tokens {
                // Put the token's index in the low bits, so that two tokens dragged to the same spot stay distinct.
                let position = (turn.rem_euclid(1.0) * f64::from(u32::MAX)) as u64;
                tokens.push((Token(position << 32 | tokens.len() as u64), node));
            }
            members.push(Member {
                node,
                zone: Zone(member.zone),
                weight: member.weight,
            });
        }
        Ok(Ring::with_tokens(
            members,
            tokens,
            self.each,
            Allocation::Random,
            SEED,
        )?)
    }
}

pub(crate) fn handle_ring_call(_: &Stop, asked: &RingRequest) -> Result<RingReply, Declined> {
    let mut asked = asked.clone();
    check_range("replication factor", asked.copies, 1, NODES_MAX)?;
    let (before, after, copies) = (
        asked.before.adjust_tokens_to_weights()?,
        asked.after.adjust_tokens_to_weights()?,
        asked.copies,
    );
    let keys = sample_keys(KEYS_DRAWN).map(|key| {
        let owners = after.owners(&key, copies);
        RingKey {
            name: String::from_utf8_lossy(&key).into_owned(),
            turn: Token::of_key(&key).ring_fraction(),
            owners: owners.iter().map(|node| node.0).collect(),
            has_moved: before.owners(&key, 1).first() != owners.first(),
        }
    });
    let mut shares = BTreeMap::new();
    for (node, share) in after.copy_shares(copies) {
        shares.insert(node.0.to_string(), [after.share(node), share]);
    }
    let mut figures = vec![measure_movement(&before, &after, copies)];
    // Compare with other algorithms only when the membership changed, because they have no tokens to drag.
    if before.members() != after.members() {
        for kind in RIVALS {
            figures.push(measure_alternative(
                kind,
                before.members(),
                after.members(),
                copies,
            )?);
        }
    }
    Ok(RingReply {
        ring: asked.after,
        keys: keys.collect(),
        shares,
        figures,
        counted: KEYS_COUNTED,
    })
}

fn measure_movement(before: &dyn Placement, after: &dyn Placement, copies: usize) -> KeyMovement {
    let moved = movement(before, after, copies, sample_keys(KEYS_COUNTED));
    KeyMovement {
        name: after.name().to_owned(),
        moved: moved.share(),
        copies_moved: moved.replica_share(),
        fullest: balance(after, sample_keys(KEYS_COUNTED)).max_over_mean,
    }
}

fn measure_alternative(
    kind: PlacementKind,
    old: &[Member],
    new: &[Member],
    copies: usize,
) -> kvorum::Result<KeyMovement> {
    let config = ClusterConfig {
        replication: copies,
        ..ClusterConfig::default()
    };
    let before = config.place(kind, old.to_vec())?;
    if !before.goes_by_past() || !old.iter().any(|member| new.contains(member)) {
        return Ok(measure_movement(
            &*before,
            &*config.place(kind, new.to_vec())?,
            copies,
        ));
    }
    let mut after = Arc::clone(&before);
    for gone in old.iter().filter(|member| !new.contains(member)) {
        after = after.without(gone.node)?.into();
    }
    for come in new.iter().filter(|member| !old.contains(member)) {
        after = after.with(*come)?.into();
    }
    Ok(measure_movement(&*before, &*after, copies))
}
