//! Checks that all replicas of a shard hold the same bytes after they have applied the same entries.

use std::collections::BTreeMap;

use kvorum::Result;
use kvorum::base::codec::Reader;
use kvorum::check::{Verdict, Violation};
use kvorum_keyspace::shard::ShardReplica;

use crate::cluster::Sim;

const RULE: &str = "identical replicas";

fn shard_replicas(sim: &Sim, shard: usize) -> impl Iterator<Item = (u32, &ShardReplica)> {
    sim.members
        .iter()
        .map(move |node| (*node, &sim.host(*node).replicas()[shard]))
}

pub(crate) fn have_caught_up(sim: &Sim, shard: usize) -> bool {
    let last = shard_replicas(sim, shard)
        .map(|(_, replica)| replica.last_index())
        .max();
    shard_replicas(sim, shard).all(|(_, replica)| Some(replica.applied()) == last)
}

fn export_contents(replica: &ShardReplica) -> Result<BTreeMap<Vec<u8>, Vec<u8>>> {
    let (mut export, mut data) = (replica.export()?, Vec::new());
    while export.read_chunk(&mut data)? {}
    let (mut reader, mut pairs) = (Reader::new(&data), BTreeMap::new());
    while !reader.rest().is_empty() {
        pairs.insert(
            reader.slice(data.len())?.to_vec(),
            reader.slice(data.len())?.to_vec(),
        );
    }
    Ok(pairs)
}

pub(crate) fn check_identical(sim: &Sim, shard: usize) -> Verdict {
    let mut first = None;
    for (node, replica) in shard_replicas(sim, shard) {
        let data = export_contents(replica).map_err(|error| {
            Violation::new(RULE, format!("n{node} can't read shard {shard}: {error}"))
        })?;
        let (other, expected) = &*first.get_or_insert_with(|| (node, data.clone()));
        if let Some(key) = data
            .keys()
            .chain(expected.keys())
            .find(|key| data.get(*key) != expected.get(*key))
        {
            return Err(Violation::new(
                RULE,
                format!(
                    "n{other} and n{node} have both applied entry {} of shard {shard}, but differ at the stored key {}",
                    replica.applied(),
                    key.escape_ascii()
                ),
            ));
        }
    }
    Ok(())
}

/// Describes every replica of a cluster whose nodes are all running. Each line starts with a line break.
pub(crate) fn describe_replicas(sim: &Sim) -> String {
    let mut text = String::new();
    for node in sim.machines.keys() {
        for (shard, replica) in sim.host(*node).replicas().iter().enumerate() {
            let voters = replica
                .members()
                .voters
                .iter()
                .map(|id| id.node.to_string());
            text += &format!(
                "\n  n{node}, shard {shard}: {:?} in term {}, applied {} of {}, voters [{}]",
                replica.status().role,
                replica.status().hard.term,
                replica.applied(),
                replica.last_index(),
                Vec::from_iter(voters).join(" ")
            );
            text.extend(replica.problem().map(|problem| format!(", {problem}")));
        }
    }
    text
}
