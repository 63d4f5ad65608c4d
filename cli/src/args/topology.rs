//! Arguments of `kvorum plan-topology`, which describe a topology change.

use std::path::PathBuf;

use clap::{ArgGroup, ValueHint};
use kvorum::base::internal::units::parse_integer;
use kvorum::base::limits::{TOKENS_PER_NODE_MAX, WEIGHT_MAX};
use kvorum::{NodeId, Zone};
use kvorum_quiz::typed::{Size, parse_size};

use super::PlacementName;
use super::engine::{node_count_parser, replication_or_default};
use super::lenient::Lenient;

/// `kvorum plan-topology`
#[derive(Clone, Debug, clap::Args)]
#[command(after_help = PLAN_TOPOLOGY_HELP, override_usage = "kvorum plan-topology <CHANGE> [OPTIONS]")]
#[command(group = ArgGroup::new("change_of_members").required(true).args(["join", "leave", "replace", "change"]))]
pub struct PlanTopologyArgs {
    /// Add a node. By default, it has a weight of 1 and joins the zone with the fewest nodes
    #[arg(long, help_heading = CHANGE, value_name = "NODE[:ZONE[:WEIGHT]]", value_parser = Joiner::parse)]
    pub join: Option<Joiner>,
    /// Remove a node after it transfers its data
    #[arg(long, help_heading = CHANGE, value_name = "NODE", value_parser = parse_node_id)]
    pub leave: Option<NodeId>,
    /// Replace a dead node (OLD) with another node (NEW)
    #[arg(long, help_heading = CHANGE, num_args = 2, value_names = ["OLD", "NEW"], value_parser = parse_node_id)]
    pub replace: Option<Vec<NodeId>>,
    /// Change a node's weight (such as 2) or zone (such as z2)
    #[arg(long, help_heading = CHANGE, num_args = 2, value_names = ["NODE", "WEIGHT|ZONE"])]
    pub change: Option<Vec<String>>,
    /// Use with --leave if the node is dead. The other replicas then send its data
    #[arg(long, help_heading = CHANGE, conflicts_with_all = ["join", "replace", "change"])]
    pub dead: bool,
    /// The number of nodes before the change
    #[arg(long, default_value_t = 5, value_parser = node_count_parser())]
    pub nodes: u32,
    /// The number of availability zones. Nodes are assigned to zones in round-robin order
    #[arg(long, default_value_t = 1, value_parser = node_count_parser())]
    pub zones: u32,
    /// The number of virtual nodes (tokens) on each node
    #[arg(long, default_value_t = 16, value_parser = Lenient(clap::value_parser!(u32).range(1..=i64::from(TOKENS_PER_NODE_MAX))))]
    pub tokens: u32,
    /// The replication factor [default: 3, or the number of nodes if there are fewer than 3]
    #[arg(long = "replication", value_name = "N", value_parser = parse_integer::<usize>)]
    pub copies: Option<usize>,
    /// The partitioning strategy
    #[arg(long, default_value = "ring", value_parser = Lenient(clap::value_parser!(PlacementName)))]
    pub placement: PlacementName,
    /// The random seed for the positions of the virtual nodes
    #[arg(long, default_value_t = 7, value_parser = parse_integer::<u64>)]
    pub seed: u64,
    /// The total amount of data in the cluster, including all replicas
    #[arg(long, default_value = "100GiB", value_parser = parse_size)]
    pub bytes: Size,
    /// List every token range that moves
    #[arg(long, conflicts_with = "json")]
    pub ranges: bool,
    /// Write SVG diagrams of the ring before and after the change. For example, `--svg plan.svg` creates
    /// plan-before.svg and plan-after.svg
    #[arg(long, value_name = "FILE", value_hint = ValueHint::FilePath)]
    pub svg: Option<PathBuf>,
    /// Print the plan as JSON, including every range that moves
    #[arg(long)]
    pub json: bool,
}

/// The heading of the flags that name the change.
const CHANGE: &str = "Change (choose one)";

const PLAN_TOPOLOGY_HELP: &str = "\
This is a dry run. To apply a change to a simulated cluster, use `join`,
`leave`, `replace` or `change` in a scenario script. The results are exact for
hash rings. For other strategies, they are estimated from a sample of keys.

Exit codes:
  0    success
  2    invalid usage, or the change wouldn't leave a valid cluster
  3    the SVG files can't be written";

impl PlanTopologyArgs {
    /// Returns the replication factor from the command line, or the default.
    #[must_use]
    pub fn copies(&self) -> usize {
        replication_or_default(self.copies, self.nodes)
    }
}

/// The value of `--join`: a new node, with an optional zone and weight.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Joiner {
    /// The id of the joining node.
    pub node: NodeId,
    /// The node's availability zone, if one was given.
    pub zone: Option<Zone>,
    /// The node's weight, which scales its fraction of the data, if one was given.
    pub weight: Option<u32>,
}

impl Joiner {
    /// Parses `n6`, `n6:z2` or `n6:z2:4`. The zone may be empty, as in `n6::4`.
    fn parse(text: &str) -> Result<Self, String> {
        let mut parts = text.split(':');
        let node = parse_node_id(parts.next().unwrap_or_default())?;
        let zone = parts.next().filter(|part| !part.is_empty());
        let zone = zone.map(str::parse::<Zone>).transpose();
        let weight = parts.next().map(parse_weight).transpose()?;
        match parts.next() {
            Some(_) => Err("expected NODE[:ZONE[:WEIGHT]], such as n6:z2:4".to_owned()),
            None => Ok(Self {
                node,
                zone: zone.map_err(|why| why.to_string())?,
                weight,
            }),
        }
    }
}

/// Parses a node id such as `n6`.
pub(crate) fn parse_node_id(text: &str) -> Result<NodeId, String> {
    text.parse::<NodeId>().map_err(|why| why.to_string())
}

/// Parses a node weight between 1 and `WEIGHT_MAX`.
pub(crate) fn parse_weight(text: &str) -> Result<u32, String> {
    let weight = text.parse().ok();
    let weight = weight.filter(|weight| (1..=WEIGHT_MAX).contains(weight));
    weight.ok_or_else(|| format!("'{text}' is not a valid weight: use 1 to {WEIGHT_MAX}"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_joining_node_parses_with_an_optional_zone_and_weight() {
        let read =
            |text| Joiner::parse(text).map(|joiner| (joiner.node.0, joiner.zone, joiner.weight));
        assert_eq!(read("n6"), Ok((6, None, None)));
        assert_eq!(read("n6:z2"), Ok((6, Some(Zone(2)), None)));
        assert_eq!(read("n6:z2:4"), Ok((6, Some(Zone(2)), Some(4))));
        assert_eq!(read("n6::4"), Ok((6, None, Some(4))));
        for text in ["", "6", "n6:2", "n6:z2:0", "n6:z2:65", "n6:z2:4:1"] {
            assert!(read(text).is_err(), "{text}");
        }
    }
}
