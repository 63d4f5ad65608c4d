//! Describes where a cluster places its keys.

use kvorum::blocking::internal::storage_usage;
use kvorum::blocking::{Cluster, sample_keys};
use kvorum::ring::Token;
use serde::Serialize;

/// Positions on the ring are whole numbers below this.
pub const RING_POSITIONS: f64 = 10_000.0;
/// The number of sample keys that are drawn, and the most tokens.
const DRAWN_KEYS: usize = 120;
const TOKENS_MAX: usize = 2_048;
/// A node that uses more of its memory than this has no room for another value.
const FULL_FRACTION: f64 = 0.93;

#[derive(Clone, Debug, Default, Serialize)]
pub struct SceneRing {
    /// The name of the placement, such as "ring" or "modulo". It is "everywhere" if every node has every key.
    pub rule: String,
    /// The nodes' positions. There are none without a ring.
    pub tokens: Vec<RingToken>,
    pub keys: Vec<SampleKey>,
    pub shares: Vec<NodeShare>,
    /// What the shares are of: "keys" or "requests".
    pub unit: String,
    /// The replicas of each key that measures the shares.
    #[serde(skip)]
    sample: Vec<Vec<u32>>,
}

#[derive(Clone, Debug, Serialize)]
pub struct RingToken {
    pub position: u32,
    pub node: u32,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct SampleKey {
    /// Its index among the engine's sample keys.
    #[serde(skip)]
    pub number: usize,
    pub position: u32,
    pub owners: Vec<u32>,
    /// Its replicas before the latest node joined or left.
    pub earlier: Vec<u32>,
}

#[derive(Clone, Debug, Serialize)]
pub struct NodeShare {
    pub node: u32,
    /// The fraction of all keys that it stores.
    pub fraction: f64,
    pub is_new: bool,
    pub is_full: bool,
}

#[must_use]
pub fn ring_position(token: Token) -> u32 {
    (token.ring_fraction() * RING_POSITIONS) as u32
}

/// Returns how many sample keys measure the nodes' shares. A ring can have much smaller ranges than a few partitions do.
#[must_use]
pub fn share_sample_size(cluster: &Cluster) -> u64 {
    match cluster.mode().has_leaders() {
        true => 400,
        false => 5_000,
    }
}

fn owners_of(cluster: &Cluster, key: &[u8]) -> Vec<u32> {
    let mut owners = Vec::from_iter(cluster.owners(key).iter().map(|it| it.0));
    // An election changes the order of a partition's replicas, but moves no key.
    if cluster.mode().has_leaders() {
        owners.sort_unstable();
    }
    owners
}

fn is_full(cluster: &Cluster, node: kvorum::NodeId) -> bool {
    let switches = &cluster.config().switches;
    let used = || storage_usage(cluster, node).map_or(0, |it| it.memory_bytes);
    switches.memory_bytes > 0
        && !switches.has_sstables
        && !switches.evicts
        && used() as f64 > FULL_FRACTION * switches.memory_bytes as f64
}

impl SceneRing {
    /// Describes the placement now, compared with the `first` one of the run. A learner's own placement is slow to call, so
    /// with `has_few_samples` only the drawn keys measure the shares.
    #[must_use]
    pub fn observe(cluster: &Cluster, first: Option<&Self>, has_few_samples: bool) -> Self {
        let (nodes, has_leaders) = (cluster.nodes(), cluster.mode().has_leaders());
        let size = match has_few_samples {
            true => DRAWN_KEYS as u64,
            false => share_sample_size(cluster),
        };
        let names = Vec::from_iter(sample_keys(size));
        let sample = Vec::from_iter(names.iter().map(|it| owners_of(cluster, it)));
        let earlier = |at: usize| {
            first
                .and_then(|it| it.sample.get(at))
                .unwrap_or(&sample[at])
        };
        let shares = nodes.iter().map(|&node| NodeShare {
            node: node.0,
            fraction: sample.iter().filter(|it| it.contains(&node.0)).count() as f64
                / sample.len() as f64,
            is_new: first.is_some_and(|it| it.shares.iter().all(|it| it.node != node.0)),
            is_full: is_full(cluster, node),
        });
        let is_everywhere = sample.iter().all(|it| it.len() == nodes.len());
        let ring = cluster.placement().as_ring();
        let ring = ring
            .filter(|it| !has_leaders && !is_everywhere && it.walk(Token(0)).count() <= TOKENS_MAX);
        // A ring shows the same keys in every frame. Without one, only their numbers show, so those follow the shares.
        let mut order = Vec::from_iter(0..sample.len());
        match ring {
            Some(_) => order.truncate(DRAWN_KEYS),
            None => order.sort_by_key(|&at| (&sample[at], earlier(at))),
        }
        let keys = Vec::from_iter((0..DRAWN_KEYS).map(|at| {
            let number = order[(2 * at + 1) * order.len() / (2 * DRAWN_KEYS)];
            SampleKey {
                number,
                position: ring_position(Token::of_key(&names[number])),
                owners: sample[number].clone(),
                earlier: earlier(number).clone(),
            }
        }));
        let tokens = ring.into_iter().flat_map(|it| it.walk(Token(0)));
        Self {
            rule: match () {
                () if is_everywhere => "everywhere",
                () if has_leaders => "partitions",
                () => cluster.placement().name(),
            }
            .to_owned(),
            tokens: Vec::from_iter(tokens.map(|(token, node)| RingToken {
                position: ring_position(token),
                node: node.0,
            })),
            shares: shares.collect(),
            keys,
            unit: "keys".to_owned(),
            sample,
        }
    }
}
