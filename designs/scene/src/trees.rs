//! Describes how two replicas' keys differ, and how their Merkle trees led to a difference.

use std::collections::{BTreeMap, BTreeSet};

use kvorum::NodeId;
use kvorum::blocking::Cluster;
use kvorum::blocking::internal::{FANOUT, TreeComparison, leaf_index};
use kvorum::node::client_key;
use serde::Serialize;

#[derive(Clone, Debug, Serialize)]
pub struct SceneTrees {
    pub nodes: Vec<u32>,
    /// The number of keys that both nodes replicate, and how many of those differ now.
    pub shared_keys: usize,
    pub differing_keys: usize,
    /// The followed key's branch and its leaf in that branch, out of `fanout` each.
    pub branch: usize,
    pub leaf: usize,
    pub fanout: usize,
    /// The latest comparison that has found the key.
    pub path: Option<TreePath>,
}

#[derive(Clone, Debug, Serialize)]
pub struct TreePath {
    /// The first digits of each node's root hash.
    pub roots: Vec<String>,
    /// The branches that differed, and the leaves that differed in the key's branch.
    pub branches: Vec<usize>,
    pub leaves: Vec<usize>,
    pub differing_keys: u64,
}

fn path_of(found: &TreeComparison, owners: &[NodeId], branch: usize) -> Option<TreePath> {
    let is_own = |group: &[NodeId]| owners.iter().all(|it| group.contains(it));
    let (_, differing) = found.leaves.iter().find(|it| is_own(&it.0))?;
    let leaves_in = |branch: usize| {
        (0..FANOUT).filter(move |it| differing.contains(&((branch * FANOUT + it) as u16)))
    };
    let root_in = |roots: &Vec<(Vec<NodeId>, u64)>| {
        let root = roots.iter().find(|it| is_own(&it.0)).map_or(0, |it| it.1);
        format!("{:04x}", root >> 48)
    };
    Some(TreePath {
        roots: found.roots.iter().map(root_in).collect(),
        branches: Vec::from_iter((0..FANOUT).filter(|it| leaves_in(*it).next().is_some())),
        leaves: leaves_in(branch).collect(),
        differing_keys: found.differing_keys,
    })
}

impl SceneTrees {
    /// Compares the pair that anti-entropy has `compared`, or else the two replicas of a table-prefixed key that differ most.
    pub(crate) fn observe(
        cluster: &Cluster,
        key: &[u8],
        compared: Option<&(NodeId, TreeComparison)>,
    ) -> Option<Self> {
        let owners = cluster.owners(client_key(key));
        let cells = |node| cluster.world().cells(node).ok().map(BTreeMap::from_iter);
        let count = |pair: [NodeId; 2]| {
            let (own, other) = (cells(pair[0])?, cells(pair[1])?);
            let mut keys = BTreeSet::from_iter(own.keys().chain(other.keys()));
            keys.retain(|key| {
                let owners = cluster.owners(client_key(key));
                pair.iter().all(|it| owners.contains(it))
            });
            let differing = keys.iter().filter(|it| {
                let [own, other] = [&own, &other].map(|cells| cells.get(**it));
                !own.zip(other)
                    .is_some_and(|(own, other)| own.agrees_with(other))
            });
            Some((differing.count(), keys.len(), pair))
        };
        let (differing_keys, shared_keys, pair) = match compared {
            Some((node, found)) => count([*node, found.peer])?,
            None => {
                let (first, others) = owners.split_first()?;
                let pairs = others.iter().filter_map(|it| count([*first, *it]));
                pairs.max_by_key(|it| it.0)?
            }
        };
        let place = usize::from(leaf_index(key));
        Some(Self {
            nodes: Vec::from_iter(pair.map(|it| it.0)),
            shared_keys,
            differing_keys,
            branch: place / FANOUT,
            leaf: place % FANOUT,
            fanout: FANOUT,
            path: compared.and_then(|it| path_of(&it.1, &owners, place / FANOUT)),
        })
    }
}
