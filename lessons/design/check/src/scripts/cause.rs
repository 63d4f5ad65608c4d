//! Explains a failed script on one store, from the replicas that its fault struck.

use kvorum_design::internal::SystemGuarantee::*;
use kvorum_design::internal::{
    AvailableTo, OperationEffect, ReplicaLevel, StoreArchitecture, join_with_and,
};
use kvorum_design_search::internal::FaultClass;

use super::setup::{FAILOVER_ELECTIONS, RECOVERY_MAX};
use super::writes::MergeStyle;
use super::{ScriptCheck, ScriptedStore};
use crate::finding::ExampleRun;

/// Returns a clause that can follow "because", or `None` if the run's footprint doesn't show the cause.
pub(super) fn explain_script_run(
    store: &ScriptedStore<'_>,
    name: &str,
    check: ScriptCheck,
    run: &ExampleRun,
) -> Option<String> {
    use FaultClass::{
        Clock, DiskLoss, IsolatedZoneDestroyed, LongOutage, RegionLoss, ZoneDestroyed,
    };
    let (options, hit, fault) = (&store.options, &run.hit, FaultClass::named(&run.fault));
    let (operation, copies) = (&store.operations[check.operation], options.replication);
    let (needed, majority) = (
        store.replicas_needed_for_operation(operation),
        copies / 2 + 1,
    );
    let waits = format!(
        "each {} waits for {needed} of the {copies} replicas",
        operation.name
    );
    let struck = || {
        hit.layout
            .iter()
            .filter(|it| it.replica && hit.nodes.contains(&it.node))
    };
    let names = join_with_and(&Vec::from_iter(struck().map(|it| it.node.as_str())));
    let (count, is_divided) = (struck().count(), !hit.links.is_empty());
    let destroys = matches!(
        fault,
        Some(DiskLoss | ZoneDestroyed | IsolatedZoneDestroyed | RegionLoss)
    );
    // A scenario's own fault has no class, and can destroy only some of the nodes that it strikes.
    let wipes = || run.script.lines().filter(|it| it.starts_with("wipe "));
    let is_wiped = |node: &&str| destroys || wipes().any(|it| it.split(' ').any(|it| it == *node));
    let wiped = Vec::from_iter(struck().map(|it| it.node.as_str()).filter(is_wiped));
    let merges = !store.has_leaders() && !store.uses_leaderless_consensus();
    let uses_timestamps = merges && store.conflict().starts_with("lww");
    // A removal from a collection rewrites the whole value, as an add does.
    let is_collection = store.operation_of_kind(OperationEffect::Add).is_some();
    let takes_union = is_collection && store.merge_style() == MergeStyle::Versions;
    let has_fault = fault != Some(FaultClass::Quiet);
    let read_count = check.read.and_then(|it| replicas_counted(store, it));
    Some(match (check.guarantee, read_count) {
        (Available(_), _) if copies == 1 => format!("{name} keeps only one copy"),
        (Available(served), _) => return explain_outage(store, check, run, served),
        (Latency(_), _) if !operation.is_read() && operation.effect != OperationEffect::Put && merges && store.conflict() == "siblings" => {
            format!("{waits}, after a read of the versions that it replaces")
        }
        (Latency(_), _) if options.sloppy && copies > 1 && count == copies => format!(
            "the fault strikes every replica of the key, and each {} waits for them before it turns to fallback nodes",
            operation.name
        ),
        (Latency(_), _) => return replicas_counted(store, check.operation).map(|_| waits),
        (MinorityRejects, _) if options.sloppy => "fallback nodes count toward a quorum".to_owned(),
        (MinorityRejects, _) => format!("{waits}, even on a minority side"),
        // The fault can also strike the replicas that acknowledged the delete, so it doesn't show which ones missed it.
        (StaysDeleted, _) if merges && count > 0 && !options.has_tombstones => {
            format!("a replica missed the delete, and {name} deletes without tombstones")
        }
        (StaysDeleted, _) if options.purges_by_age && count > 0 => format!(
            "a replica missed the delete for longer than the grace period, and {name} purges tombstones by their age"
        ),
        (StaysDeleted, _) if takes_union && !has_fault => format!(
            "concurrent versions in {name} are merged by a union, which has no record of what was removed"
        ),
        _ if uses_timestamps && fault == Some(Clock) => {
            format!("{name} orders writes by the clocks of different machines")
        }
        _ if destroys && copies == 1 => format!("{name} keeps only one copy"),
        (Durable, _) if wiped.len() >= needed => format!("{waits}, and the fault destroys {}", join_with_and(&wiped)),
        (Durable, _) if destroys && !merges && copies - count < majority => format!(
            "{name} loses its majority for good when the fault destroys {names}, although another replica has the write"
        ),
        (_, Some(_)) if store.has_leaders() => {
            "a read may go to any replica, even one that hasn't applied the write".to_owned()
        }
        (_, Some(read)) if read + needed <= copies => format!(
            "with R = {read}, W = {needed} and N = {copies}, a read can miss every replica that has the write"
        ),
        _ if count > 0 && !is_divided && fault != Some(LongOutage) && (options.is_in_memory || !options.has_wal) => {
            // The footprint doesn't show whether these replicas lost the write, or fallback nodes took it in their place.
            if options.sloppy && hit.nodes.len() < hit.layout.len() {
                return None;
            }
            format!("{names} had the write only in memory")
        }
        _ if options.sloppy && is_divided && count.min(copies - count) < needed => {
            "fallback nodes stood in for the replicas on the other side of the network partition".to_owned()
        }
        (_, Some(_)) if options.sloppy && count > 0 && !destroys => {
            format!("fallback nodes stood in for {names}, and hadn't handed the write back yet")
        }
        _ if options.architecture == StoreArchitecture::Primary && struck().any(|it| it.leader) => {
            "the fault strikes the primary, and another replica takes over without agreeing with it on the log".to_owned()
        }
        (OneWinner, _) if merges => {
            format!("{name} has no consensus on the key, so two requests can both find it free")
        }
        _ if uses_timestamps && (operation.effect != OperationEffect::Delete || is_collection && !has_fault) => {
            format!("{name} keeps only the last write, so one update replaces another that it didn't read")
        }
        _ => return None,
    })
}

/// Returns the number of replicas that an operation waits for, unless it relies on a leader or on Paxos.
fn replicas_counted(store: &ScriptedStore<'_>, operation: usize) -> Option<usize> {
    let operation = &store.operations[operation];
    let level = store.level(&operation.name);
    match store.options.parse_level(level, operation.is_read()) {
        Ok(ReplicaLevel::Count(count)) => Some(count),
        _ => None,
    }
}

fn explain_outage(
    store: &ScriptedStore<'_>,
    check: ScriptCheck,
    run: &ExampleRun,
    served: AvailableTo,
) -> Option<String> {
    let hit = &run.hit;
    // A node that is cut off comes first in each of its links, and any other node that the fault hits is down.
    let is_cut_off = |node: &String| hit.links.iter().any(|it| it[0] == *node);
    let reach = |contact: &String, with_fallbacks: bool| {
        let replicas = hit.layout.iter().filter(|it| it.replica || with_fallbacks);
        let is_reachable = |node| match is_cut_off(contact) {
            true => is_cut_off(node),
            false => !hit.nodes.contains(node),
        };
        replicas.filter(|it| is_reachable(&it.node)).count()
    };
    let contacts = hit.clients.iter().map(|it| &it[1]);
    let covered = contacts.filter(|it| served == AvailableTo::BothSides || !is_cut_off(it));
    let (reached, contact) = covered
        .map(|it| (reach(it, false), it))
        .min_by_key(|it| it.0)?;
    let (operation, copies) = (
        &store.operations[check.operation],
        store.options.replication,
    );
    let failed_line = run.step.and_then(|it| run.script.lines().nth(it - 1));
    let fails_in_read = failed_line.is_some_and(|it| it.starts_with("get "));
    // The read before a write has the level of the usual read.
    let mut reads = store.operations.iter();
    let first_read = reads
        .position(|it| it.effect == OperationEffect::Read)
        .filter(|_| fails_in_read && !operation.is_read());
    let counted = replicas_counted(store, first_read.unwrap_or(check.operation));
    let needs = first_read.map_or("needs", |_| "starts with a read, which needs");
    let rule = match (store.options.architecture, counted) {
        (StoreArchitecture::Primary, _) | (_, Some(_)) => counted,
        _ => Some(copies / 2 + 1),
    };
    let fallback = match store.options.sloppy && counted.is_some() {
        true if Some(reach(contact, true)) >= counted => return None,
        true => ". Too few fallback nodes are reachable",
        false => "",
    };
    let has_slow_election =
        store.options.election * f64::from(FAILOVER_ELECTIONS) > RECOVERY_MAX.as_secs_f64();
    match rule.filter(|it| reached < *it) {
        Some(needed) => Some(format!(
            "each {} {needs} {needed} of the {copies} replicas, and {contact} can reach {}{fallback}",
            operation.name,
            if reached == 0 {
                "none".to_owned()
            } else {
                format!("only {reached}")
            }
        )),
        None if store.options.architecture == StoreArchitecture::Raft && has_slow_election => {
            Some(format!(
                "no new leader had been elected within a minute, with an election timeout of {} seconds",
                store.options.election
            ))
        }
        None => (store.options.architecture == StoreArchitecture::Primary)
            .then(|| format!("{contact} can't reach a primary that accepts the request")),
    }
}
