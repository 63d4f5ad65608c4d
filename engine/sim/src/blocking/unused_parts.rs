//! Rejects the custom components that a cluster would never call, and the settings that a custom component would override.

use core::time::Duration;
use std::sync::Arc;

use super::policy::Conflict;
use super::setting_spec::{LEADERLESS, check_mode};
use super::settings::{ClusterConfig, SETTING_SPECS};
use crate::causal::Stamp;
use crate::sim::{OwnParts, WholeStart, WorldConfig};
use crate::{Error, NodeId, Result};

pub(super) fn reject_unused_custom_parts(
    own: &dyn OwnParts,
    config: &ClusterConfig,
    world: &WorldConfig,
) -> Result<()> {
    let (node, mode) = (NodeId(1), config.leaders.mode);
    let start = WholeStart {
        node,
        life: 1,
        placement: Arc::clone(&world.placement),
        copies: config.replication,
        seed: world.seed,
    };
    let has_own_placement = || own.placement(node, world.placement.members()).is_some();
    if config.leaders.regions.is_multi_region() && has_own_placement() {
        return Err(Error::invalid(
            "a custom placement doesn't know about regions; remove it, or use regions=1",
        ));
    }
    if own.whole_node(&start).is_some() {
        check_mode("a custom node", LEADERLESS, mode)?;
        if let Some(part) = leaderless_only_part_name(own) {
            return Err(custom_node_conflict_error(&format!("a custom {part}")));
        }
    }
    if mode.has_leaders() {
        // The leader-based modes assign whole partitions to nodes, so they never ask where a key belongs.
        if let Some(part) = has_own_placement()
            .then_some("placement")
            .or_else(|| leaderless_only_part_name(own))
        {
            check_mode(&format!("a custom {part}"), LEADERLESS, mode)?;
        }
    }
    if !matches!(config.conflict, Conflict::Siblings | Conflict::Merge)
        && own.merge_values().is_some()
    {
        return Err(Error::invalid(
            "a custom merge function needs conflict=merge; remove the function or change conflict=",
        ));
    }
    match own.nodes_receive_options() {
        true => Ok(()),
        false => check_custom_node_settings(config),
    }
}

/// Returns the name of a custom component that only the built-in leaderless protocol calls, if there is one.
fn leaderless_only_part_name(own: &dyn OwnParts) -> Option<&'static str> {
    let node = NodeId(1);
    let parts = [
        ("causality check", own.causality().is_some()),
        ("merge function", own.merge_values().is_some()),
        ("read resolver", own.resolve_read(node).is_some()),
        ("Merkle tree comparison", own.diff_rows(node).is_some()),
        ("clock", own.clock(node, Stamp::default()).is_some()),
        ("hint store", own.hint_store(node, Duration::ZERO).is_some()),
    ];
    parts
        .into_iter()
        .find_map(|(name, given)| given.then_some(name))
}

/// Rejects a changed setting of the built-in protocol, unless it turns a mechanism off.
fn check_custom_node_settings(config: &ClusterConfig) -> Result<()> {
    let (mut given, mut default) = (config.clone(), ClusterConfig::default());
    for spec in SETTING_SPECS {
        let (name, value) = (spec.setting.name, spec.setting.value);
        let is_unused = match name {
            // The node can ask for a key's replicas, and the checkers use the conflict policy.
            "tokens" | "placement" | "conflict" => false,
            "read" | "write" => config.replication > 1,
            "ttl" | "rate" | "burst" | "detector" | "gossip" => true,
            _ => spec.modes == LEADERLESS,
        };
        let text = value(&mut given).to_string();
        if is_unused && text != "off" && text != value(&mut default).to_string() {
            return Err(custom_node_conflict_error(&format!("{name}={text}")));
        }
    }
    Ok(())
}

fn custom_node_conflict_error(what: &str) -> Error {
    Error::invalid(format!(
        "{what} doesn't apply to a custom node, which replaces the built-in protocols; remove it, and implement the \
         behavior in the node"
    ))
}
