//! Looks up the nodes that `leader(KEY)`, `follower(KEY)` and `followers(KEY)` stand for in a fault.

use core::time::Duration;
use std::time::Instant;

use kvorum::NodeId;
use kvorum::ring::slot;
use kvorum_keyspace::shard::shard_of_slot;
use kvorum_server::cluster::LiveFaults;

use super::access::{NodeReadings, RunningCluster, shard_leader_reading};
use super::project::ProjectCluster;
use super::to_cli_error;
use crate::exit::Stop;

/// The timeout for a node's response.
const TIMEOUT: Duration = Duration::from_secs(2);
/// The longest wait for an election, which is more than ten election timeouts.
const ELECTION_WAIT_MAX: Duration = Duration::from_secs(10);
const LOOK_EVERY: Duration = Duration::from_millis(50);

/// Replaces each role in `line` with the names of the nodes that have it now.
pub(super) fn resolve_roles(line: &str, cluster: &RunningCluster) -> Result<String, Stop> {
    let (mut resolved, mut rest) = (String::new(), line);
    while let Some((before, after)) = rest.split_once('(') {
        let lead = before.trim_end_matches(char::is_alphabetic);
        let role = &before[lead.len()..];
        let parsed =
            parse_key(after).filter(|_| ["leader", "follower", "followers"].contains(&role));
        let (key, after) = parsed.ok_or_else(|| {
            Stop::Usage(format!(
                "cannot read '{role}({after}'; name a node as n1, leader(KEY), follower(KEY) or followers(KEY)"
            ))
        })?;
        let (leader, mut nodes) = await_leader(cluster, &key)?;
        match role {
            "leader" => nodes = vec![leader],
            "follower" => nodes.truncate(1),
            _ => {}
        }
        if nodes.is_empty() {
            return Err(Stop::Usage(format!(
                "the leader {leader} has no running follower"
            )));
        }
        resolved += lead;
        resolved += &Vec::from_iter(nodes.iter().map(NodeId::to_string)).join(" ");
        rest = after;
    }
    Ok(resolved + rest)
}

/// Reads a key and its closing parenthesis, and returns the key with the rest of the text. The key may be in double
/// quotes, and may contain escapes such as `\x20`.
fn parse_key(text: &str) -> Option<(Vec<u8>, &str)> {
    let (mut rest, end) = text
        .strip_prefix('"')
        .map_or((text, ")"), |rest| (rest, "\")"));
    let mut key = Vec::new();
    while !rest.starts_with(end) {
        let mut chars = rest.chars();
        match chars.next()? {
            '\\' => key.push(match chars.next()? {
                'x' => (chars.next()?.to_digit(16)? * 16 + chars.next()?.to_digit(16)?) as u8,
                'n' => b'\n',
                literal @ ('\\' | '"') => literal as u8,
                _ => return None,
            }),
            other => key.extend(other.encode_utf8(&mut [0; 4]).bytes()),
        }
        rest = chars.as_str();
    }
    Some((key, &rest[end.len()..]))
}

/// Waits until the key's shard has a leader, and returns it with the other voters that are running.
fn await_leader(cluster: &RunningCluster, key: &[u8]) -> Result<(NodeId, Vec<NodeId>), Stop> {
    if !cluster.plan.is_raft() {
        return Err(Stop::Usage(format!(
            "the {} table has no leaders; name a node such as n1, or start a cluster with --mode raft",
            cluster.plan.table()
        )));
    }
    let shard = shard_of_slot(slot(key), cluster.plan.shards());
    let project = ProjectCluster::read(&cluster.folder)?;
    let deadline = Instant::now() + ELECTION_WAIT_MAX;
    while Instant::now() < deadline {
        let faults = cluster.folder.faults(&cluster.plan).map_err(to_cli_error)?;
        let readings = cluster.query_all_nodes(TIMEOUT);
        let found = match &project {
            Some(project) => project.find_leader(&cluster.folder, key, &readings, &faults)?,
            None => majority_leader(&readings, &faults, shard),
        };
        if let Some(found) = found {
            return Ok(found);
        }
        std::thread::sleep(LOOK_EVERY);
    }
    // The bindings recognize this error by its first words.
    Err(Stop::Environment(format!(
        "no leader was elected within {} seconds; a majority of the nodes must be up and connected",
        ELECTION_WAIT_MAX.as_secs()
    )))
}

/// Returns a leader that a majority follows. Nodes keep naming an isolated leader until their election timeout, so those
/// that a fault separates from it don't count.
fn majority_leader(
    readings: &NodeReadings,
    faults: &LiveFaults,
    shard: usize,
) -> Option<(NodeId, Vec<NodeId>)> {
    let view = shard_leader_reading(readings, shard)?;
    let (voters, claim) = (view.voters(), format!("leader={}", view.leader));
    let running = voters
        .iter()
        .copied()
        .filter(|node| readings.contains_key(node));
    let reports = running
        .clone()
        .filter(|node| !faults.is_link_cut(*node, view.leader))
        .filter_map(|node| readings[&node].fields.get(&format!("shard{shard}")));
    let votes = reports.filter(|report| report.split(',').any(|field| field == claim));
    (2 * votes.count() > voters.len()).then(|| {
        (
            view.leader,
            running.filter(|node| *node != view.leader).collect(),
        )
    })
}
