//! Describes where keys are placed, for the picture of a lab that measures a placement.

use std::collections::BTreeMap;

use kvorum::NodeId;
use kvorum::blocking::{Cluster, LoadPlan, sample_keys};
use kvorum::ring::{Placement, Token, balance};
use kvorum_scene::ring_position;
use serde::Serialize;

/// The number of sample keys that the picture draws.
const KEYS_DRAWN: u64 = 120;
/// The maximum number of nodes, which is limited by the number of available colors.
const NODES_MAX: usize = 8;
/// The maximum number of tokens on a ring that the picture draws.
const TOKENS_MAX: usize = 2048;

/// The number of storage operations that each node has run.
pub(crate) type OperationCounts = BTreeMap<NodeId, u64>;

pub(crate) fn count_operations(cluster: &Cluster) -> OperationCounts {
    let nodes = cluster.nodes().into_iter();
    nodes
        .map(|node| (node, cluster.world().storage_operation_count(node)))
        .collect()
}

/// A token or a sample key: its position from 0 to 10,000, and its node.
pub(crate) type RingPoint = (u32, u32);
/// A node, and its fraction of the keys or the requests.
type NodeFraction = (u32, f64);

#[derive(Serialize)]
pub(crate) struct KeyLayout {
    /// The name of the placement, such as "modulo".
    rule: String,
    nodes: Vec<u32>,
    pub(crate) tokens: Vec<RingPoint>,
    pub(crate) keys: Vec<RingPoint>,
}

#[derive(Serialize)]
#[serde(rename_all = "lowercase")]
enum PlacementMeasure {
    Join,
    Leave,
    Balance,
    Requests,
}

/// What a script line measures about a placement.
#[derive(Serialize)]
pub(crate) struct KeyPlacement {
    measure: PlacementMeasure,
    /// The node that joins or leaves.
    node: Option<u32>,
    hot: Option<RingPoint>,
    before: KeyLayout,
    /// The layout after a join or a leave.
    after: Option<KeyLayout>,
    /// The shares before a join or a leave.
    earlier_shares: Vec<NodeFraction>,
    shares: Vec<NodeFraction>,
}

impl KeyPlacement {
    /// Describes the script line `source`, which has just run, if it plans a join or a leave, shows the balance, or sends
    /// requests to a hot key. `earlier` has the counts from before the line. Returns `None` for any other line, and for a
    /// line with settings that the picture can't show.
    pub(crate) fn of_line(
        cluster: &Cluster,
        source: &str,
        earlier: &OperationCounts,
    ) -> Option<Self> {
        let placement = cluster.placement();
        if cluster.mode().has_leaders() || placement.members().iter().any(|it| !has_color(it.node))
        {
            return None;
        }
        let (settings, words): (Vec<&str>, Vec<&str>) = source
            .split_whitespace()
            .partition(|word| word.contains('='));
        let has_setting = |name: &str| settings.iter().any(|it| it.starts_with(name));
        let key_count = match settings[..] {
            [only] => only.strip_prefix("keys=").and_then(|it| it.parse().ok()),
            _ => None,
        };
        let mut described = Self {
            measure: PlacementMeasure::Balance,
            node: None,
            hot: None,
            before: KeyLayout::new(placement),
            after: None,
            earlier_shares: Vec::new(),
            shares: Vec::new(),
        };
        match words[..] {
            ["plan", change @ ("join" | "leave"), node] => {
                let node = NodeId(node.strip_prefix('n')?.parse().ok()?);
                let key_count = key_count.filter(|_| has_color(node))?;
                let (measure, changed) = match change {
                    "join" => (
                        PlacementMeasure::Join,
                        placement.with(cluster.newcomer(node, None, None)),
                    ),
                    _ => (PlacementMeasure::Leave, placement.without(node)),
                };
                let changed = changed.ok()?;
                (described.measure, described.node) = (measure, Some(node.0));
                described.after = Some(KeyLayout::new(&*changed));
                described.earlier_shares = key_shares(placement, key_count);
                described.shares = key_shares(&*changed, key_count);
            }
            ["show", "balance"] => described.shares = key_shares(placement, key_count?),
            ["load", _] if has_setting("hot=") && !has_setting("prefix=") => {
                let counts = count_operations(cluster).into_iter();
                let done = counts.map(|(node, count)| {
                    let before = earlier.get(&node).copied().unwrap_or(0);
                    (node, count.saturating_sub(before))
                });
                let hot = format!("{}0", LoadPlan::default().prefix);
                described.measure = PlacementMeasure::Requests;
                described.shares = shares_of(&done.collect());
                described.hot = place_key(placement, hot.as_bytes());
            }
            _ => return None,
        }
        Some(described)
    }
}

fn has_color(node: NodeId) -> bool {
    node.0 as usize <= NODES_MAX
}

/// Returns a key's position on the ring and its first replica.
fn place_key(placement: &dyn Placement, name: &[u8]) -> Option<RingPoint> {
    let first = placement.owners(name, 1).first()?.0;
    Some((ring_position(Token::of_key(name)), first))
}

impl KeyLayout {
    pub(crate) fn new(placement: &dyn Placement) -> Self {
        let ring = placement.as_ring();
        let ring = ring.filter(|ring| ring.walk(Token(0)).count() <= TOKENS_MAX);
        let tokens = ring.into_iter().flat_map(|ring| ring.walk(Token(0)));
        Self {
            rule: placement.name().to_owned(),
            nodes: placement.members().iter().map(|it| it.node.0).collect(),
            tokens: tokens
                .map(|(token, node)| (ring_position(token), node.0))
                .collect(),
            keys: sample_keys(KEYS_DRAWN)
                .filter_map(|name| place_key(placement, &name))
                .collect(),
        }
    }
}

fn key_shares(placement: &dyn Placement, key_count: u64) -> Vec<NodeFraction> {
    shares_of(&balance(placement, sample_keys(key_count)).per_node)
}

fn shares_of(counts: &BTreeMap<NodeId, u64>) -> Vec<NodeFraction> {
    let total = counts.values().sum::<u64>().max(1) as f64;
    let share = |(node, count): (&NodeId, &u64)| (node.0, *count as f64 / total);
    counts.iter().map(share).collect()
}

#[cfg(test)]
mod tests {
    use kvorum::base::stop::Stop;
    use serde_json::{Value, json};

    fn focus(script: &str) -> Value {
        let request = json!({ "script": script, "still": false, "focus": "" });
        crate::handle_stateless_call("run", &request, &Stop::default()).unwrap()["focus"].take()
    }

    #[test]
    fn the_picture_of_a_join_moves_keys_only_to_the_new_node() {
        let focus = focus("cluster nodes=5 tokens=128 seed=7\nplan join n6 keys=10000");
        let [before, after] = ["before", "after"].map(|side| &focus["placement"][side]);
        let keys = |side: &Value| side["keys"].as_array().unwrap().clone();
        let pairs = keys(before).into_iter().zip(keys(after));
        let moved: Vec<_> = pairs.filter(|(old, new)| old != new).collect();
        assert!(!moved.is_empty() && moved.iter().all(|(_, new)| new[1] == 6));
        let percent = focus["placement"]["shares"][5][1].as_f64().unwrap() * 100.0;
        assert_eq!(focus["result"], format!("moved {percent:.1}%"));
    }

    #[test]
    fn the_picture_of_a_hot_key_counts_only_its_own_line() {
        let focus = focus(
            "cluster nodes=5 replication=1 read=1 write=1\nload 300\nload 200 hot=50%\nexpect converged",
        );
        let node = focus["placement"]["hot"][1].as_u64().unwrap();
        let share = &focus["placement"]["shares"][node as usize - 1][1];
        let busiest = format!("busiest n{node} {:.1}%", share.as_f64().unwrap() * 100.0);
        assert!(
            focus["result"].as_str().unwrap().ends_with(&busiest),
            "{focus}"
        );
    }

    #[test]
    fn a_plan_for_another_algorithm_has_no_picture() {
        let focus = focus("cluster nodes=5\nplan join n6 keys=100 placement=modulo");
        assert!(focus["placement"].is_null());
    }
}
