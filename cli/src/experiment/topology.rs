//! `kvorum plan-topology`: a dry run that shows how much data a topology change would move.

mod show;

use std::collections::BTreeMap;
use std::sync::Arc;

use kvorum::blocking::{ClusterConfig, sample_keys};
use kvorum::ring::topology::derive_placement;
use kvorum::ring::{
    Member, Placement, RangeMove, Ring, Topology, TopologyChange, movement, plan as ranges_of,
};
use kvorum::{NodeId, Zone};

use crate::args::{Joiner, PlanTopologyArgs, parse_node_id, parse_weight};
use crate::console::terminal::Terminal;
use crate::exit::{Exit, Stop};
use crate::experiment::ring::build_members;

/// The number of keys to sample for a partitioning strategy that has no token ranges.
const KEYS: u64 = 100_000;
/// The number of positions on the hash ring, which is 2^64.
const RING: f64 = (1_u128 << 64) as f64;

/// Prints the data that a topology change would move, and the load balance afterward.
///
/// # Errors
/// Returns [`Stop::Usage`] if the members don't form a valid cluster, and [`Stop::Environment`] if the SVG files can't
/// be written.
pub fn plan(args: &PlanTopologyArgs, terminal: &mut Terminal) -> Result<Exit, Stop> {
    let outlook = TopologyChangePlan::from_args(args)?;
    let pictures = match &args.svg {
        Some(path) => show::write_diagrams(&outlook, path)?,
        None => Vec::new(),
    };
    match args.json {
        true => show::print_plan_json(args, &outlook, terminal)?,
        false => show::print_plan_text(args, &outlook, &pictures, terminal)?,
    }
    Ok(Exit::Done)
}

/// A planned topology change, with the placement before and after it and the required data transfers.
struct TopologyChangePlan {
    what: String,
    copies: usize,
    before: Arc<dyn Placement>,
    after: Arc<dyn Placement>,
    /// The fraction of all replicated data on each member before the change. `held_after` has the fractions afterward.
    held_before: BTreeMap<NodeId, f64>,
    held_after: BTreeMap<NodeId, f64>,
    sends: Vec<NodeTransfer>,
    /// The token ranges that move, or `None` if the strategy isn't a hash ring.
    ranges: Option<Vec<RangeMove>>,
    dead: Option<NodeId>,
}

/// The data that one node transfers to another.
struct NodeTransfer {
    /// The sender, or `None` if the previous owner is dead and the remaining replicas send its data.
    from: Option<NodeId>,
    to: NodeId,
    /// The size of the transfer, as a fraction of all replicated data.
    share: f64,
    /// The number of token ranges in the transfer.
    ranges: usize,
}

impl TopologyChangePlan {
    fn from_args(args: &PlanTopologyArgs) -> Result<Self, Stop> {
        let copies = args.copies();
        if !(1..=args.nodes as usize).contains(&copies) {
            return Err(Stop::Usage(format!(
                "--replication is {copies}: must be from 1 to {}, the number of nodes",
                args.nodes
            )));
        }
        let config = ClusterConfig {
            tokens: args.tokens,
            replication: copies,
            seed: args.seed,
            ..ClusterConfig::default()
        };
        let before = config.place(args.placement.into(), build_members(args.nodes, args.zones))?;
        let (change, what) = requested_change(args, before.members())?;
        // Use the engine's own membership rules to validate the change.
        let moving = Topology::founding(before.members()).with_change(&change, copies)?;
        let pending = moving.coming.map(|pending| pending.members);
        let pending = pending.unwrap_or(moving.members);
        let after = match derive_placement(&*before, &pending)? {
            Some(after) => Arc::from(after),
            None => Arc::clone(&before),
        };
        let dead = match change {
            TopologyChange::Remove(node) | TopologyChange::Replace(node, _) => Some(node),
            _ => None,
        };
        let (sends, ranges) = match (before.as_ring(), after.as_ring()) {
            (Some(old), Some(new)) => transfers_by_ranges(old, new, copies, dead),
            _ => (transfers_by_keys(&*before, &*after, copies, dead), None),
        };
        Ok(Self {
            what,
            copies,
            held_before: data_fractions(&*before, copies),
            held_after: data_fractions(&*after, copies),
            sends,
            ranges,
            dead,
            before,
            after,
        })
    }

    /// Returns the fraction of all replicated data that moves.
    fn moved_fraction(&self) -> f64 {
        self.sends.iter().map(|sent| sent.share).sum()
    }

    /// Returns the minimum fraction of the data that any plan must move to give each node the same final load.
    fn min_moved_fraction(&self) -> f64 {
        let held = |node: &NodeId| self.held_before.get(node).copied().unwrap_or(0.0);
        let after = self.held_after.iter();
        after.map(|(node, now)| (now - held(node)).max(0.0)).sum()
    }
}

/// Returns the topology change that the arguments request, and a description of it.
fn requested_change(
    args: &PlanTopologyArgs,
    members: &[Member],
) -> Result<(TopologyChange, String), Stop> {
    if let Some(joiner) = args.join {
        let member = to_member(joiner, members);
        let what = format!(
            "{} joins in {}, with weight {}",
            member.node, member.zone, member.weight
        );
        return Ok((TopologyChange::Join(member), what));
    }
    if let Some(node) = args.leave {
        return Ok(match args.dead {
            true => (
                TopologyChange::Remove(node),
                format!("{node} is dead and is removed"),
            ),
            false => (TopologyChange::Leave(node), format!("{node} leaves")),
        });
    }
    if let Some([old, new]) = args.replace.as_deref() {
        let what = format!("{new} replaces {old}, which is dead");
        return Ok((TopologyChange::Replace(*old, *new), what));
    }
    let Some([who, value]) = args.change.as_deref() else {
        return Err(Stop::Usage(
            "specify --join, --leave, --replace or --change".to_owned(),
        ));
    };
    let refused = |why: String| Stop::Usage(format!("--change: {why}"));
    let node = parse_node_id(who).map_err(refused)?;
    let member = members.iter().find(|member| member.node == node);
    let mut member =
        *member.ok_or_else(|| refused(format!("{node} is not a member of the cluster")))?;
    let what = match value.parse::<Zone>() {
        Ok(zone) => {
            member.zone = zone;
            format!("{node} moves to {zone}")
        }
        Err(_) => {
            member.weight = parse_weight(value).map_err(refused)?;
            format!("{node} changes to weight {}", member.weight)
        }
    };
    Ok((TopologyChange::Change(member), what))
}

/// Converts a `--join` value to a member. The default zone is the one with the fewest members.
fn to_member(joiner: Joiner, members: &[Member]) -> Member {
    let of = |zone: Zone| members.iter().filter(|member| member.zone == zone).count();
    let zones = members.iter().map(|member| member.zone);
    let fewest = zones.min_by_key(|zone| (of(*zone), *zone));
    Member {
        node: joiner.node,
        zone: joiner.zone.or(fewest).unwrap_or(Zone(1)),
        weight: joiner.weight.unwrap_or(1),
    }
}

/// Returns the fraction of all replicated data on each member. This is exact for a hash ring, and estimated from sample
/// keys otherwise.
fn data_fractions(placement: &dyn Placement, copies: usize) -> BTreeMap<NodeId, f64> {
    if let Some(ring) = placement.as_ring() {
        return ring.copy_shares(copies);
    }
    let members = placement.members().iter();
    let mut held: BTreeMap<_, f64> = members.map(|member| (member.node, 0.0)).collect();
    for key in sample_keys(KEYS) {
        for node in placement.owners(&key, copies) {
            *held.entry(node).or_default() += 1.0;
        }
    }
    let all: f64 = held.values().sum();
    held.values_mut().for_each(|part| *part /= all);
    held
}

/// Returns the fraction of the keys for which each member is the primary replica.
fn primary_fractions(placement: &dyn Placement) -> BTreeMap<NodeId, f64> {
    match placement.as_ring() {
        Some(ring) => ring.shares(),
        None => data_fractions(placement, 1),
    }
}

/// Returns the highest ratio of any node's load to its fair load by weight. A perfect balance gives 1.0.
fn max_load_ratio(members: &[Member], held: &BTreeMap<NodeId, f64>) -> f64 {
    let weights: u32 = members.iter().map(|member| member.weight).sum();
    let over = |member: &Member| {
        let part = held.get(&member.node).copied().unwrap_or(0.0);
        part * f64::from(weights) / f64::from(member.weight)
    };
    members.iter().map(over).fold(0.0, f64::max)
}

/// The data fraction and range count of each transfer, keyed by receiver and then sender.
#[derive(Default)]
struct TransferTotals(BTreeMap<(NodeId, Option<NodeId>), (f64, usize)>);

impl TransferTotals {
    fn add_transfer(&mut self, from: NodeId, to: NodeId, dead: Option<NodeId>, share: f64) {
        let from = Some(from).filter(|_| dead != Some(from));
        let sent = self.0.entry((to, from)).or_default();
        sent.0 += share;
        sent.1 += 1;
    }

    fn into_list(self) -> Vec<NodeTransfer> {
        let sent = self.0.into_iter();
        sent.map(|((to, from), (share, ranges))| NodeTransfer {
            from,
            to,
            share,
            ranges,
        })
        .collect()
    }
}

fn transfers_by_ranges(
    before: &Ring,
    after: &Ring,
    copies: usize,
    dead: Option<NodeId>,
) -> (Vec<NodeTransfer>, Option<Vec<RangeMove>>) {
    let moves = ranges_of(before, after, copies).moves;
    let copies = copies.min(after.members().len()) as f64;
    let mut sends = TransferTotals::default();
    for sent in &moves {
        let share = sent.start.positions_to(sent.end) as f64 / RING / copies;
        sends.add_transfer(sent.from, sent.to, dead, share);
    }
    (sends.into_list(), Some(moves))
}

fn transfers_by_keys(
    before: &dyn Placement,
    after: &dyn Placement,
    copies: usize,
    dead: Option<NodeId>,
) -> Vec<NodeTransfer> {
    let counted = movement(before, after, copies, sample_keys(KEYS));
    let mut sends = TransferTotals::default();
    for ((from, to), keys) in counted.between {
        sends.add_transfer(from, to, dead, keys as f64 / counted.replicas as f64);
    }
    sends.into_list()
}
