//! Parses the commands that find a key's leader, move its leadership or split its partition.

use super::words::{LineWords, Parsed};
use super::{ClusterAct, print_ok_after};
use crate::Error;
use crate::nodes::{KeyRole, NodeLabels, require_leader};
use crate::printed::Printed;

/// Parses `leader K`, `follower K`, `owner K` and `node NODE`, which print one node.
pub(super) fn parse_node_query(words: &mut LineWords<'_>) -> Parsed<ClusterAct> {
    let label = words.line.label.as_deref();
    if let Some(label) = label.filter(|label| !NodeLabels::is_valid_label(label)) {
        let message = format!("'{label}' can't name a node: choose another label, like old");
        return Err(words.place.error(1, message));
    }
    if let Some(role) = KeyRole::from_name(words.verb.name) {
        let key = words.next_bytes("a key")?;
        return Ok(Box::new(move |cluster| {
            Ok(Printed::from_nodes(role.find_replicas(cluster, &key)?))
        }));
    }
    let node = words.parse_node()?;
    Ok(Box::new(move |cluster| {
        match cluster.nodes().contains(&node) {
            true => Ok(Printed::from_nodes(vec![node])),
            false => Err(Error::invalid(format!(
                "there is no {node}: list the nodes with 'show members'"
            ))),
        }
    }))
}

/// Parses `split K`, which prints the name of the new partition.
pub(super) fn parse_split(words: &mut LineWords<'_>) -> Parsed<ClusterAct> {
    let key = words.next_bytes("a key")?;
    Ok(Box::new(move |cluster| {
        cluster.split(&key).map(Printed::from_text)
    }))
}

/// Parses `transfer K to NODE`.
pub(super) fn parse_transfer(words: &mut LineWords<'_>) -> Parsed<ClusterAct> {
    let key = words.next_bytes("a key")?;
    words.parse_next("'to' and a node", |text| match text {
        "to" => Ok(()),
        _ => Err(format!(
            "expected 'to' before '{text}', like: transfer cart to n2"
        )),
    })?;
    let node = words.parse_node()?;
    Ok(print_ok_after(move |cluster| {
        require_leader(cluster, &key)?;
        cluster.transfer(&key, node)
    }))
}
