//! `kvorum node`: adds, removes or replaces a node of a running Raft cluster, and waits until the change is complete.

use core::time::Duration;
use std::time::Instant;

use kvorum::NodeId;
use kvorum::base::time::Pretty;
use kvorum_server::cluster::{LivePlan, MembershipChange};

use super::access::{NodeReadings, RunningCluster, has_stalled_disk, shard_leader_reading};
use super::{format_data_option, to_cli_error};
use crate::args::{MemberAction, MemberArgs};
use crate::console::numbers::count_with_noun;
use crate::console::terminal::Terminal;
use crate::exit::{Exit, Stop};

/// The timeout for a node's response.
const TIMEOUT: Duration = Duration::from_secs(2);
/// How long a running node gets to find a new leader before it counts as failed.
const SETTLE_TIME: Duration = Duration::from_secs(2);
/// How long a stalled disk gets to recover before its node counts as failed.
const DISK_SETTLE_TIME: Duration = Duration::from_secs(6);
const LOOK_EVERY: Duration = Duration::from_millis(50);

/// Makes the requested change.
///
/// # Errors
/// Fails if no Raft cluster is running, if the change would leave it without a majority, or if it takes too long.
pub fn change_membership(args: &MemberArgs, terminal: &mut Terminal) -> Result<Exit, Stop> {
    let mut cluster = RunningCluster::find(&args.data, args.password_file.as_deref())?;
    let mut change = MembershipChange::new(&cluster.folder).map_err(to_cli_error)?;
    cluster.plan = change.plan().clone();
    let (added, removed) = match args.action {
        MemberAction::Add { node } => (Some(change.add(node).map_err(to_cli_error)?), None),
        MemberAction::Remove { node } => (None, Some(node)),
        // The replacement was already added if an earlier command was interrupted.
        MemberAction::Replace { node } if cluster.plan.leaving().contains(&node) => (None, None),
        MemberAction::Replace { node } if cluster.plan.has(node) => {
            (Some(change.add(None).map_err(to_cli_error)?), Some(node))
        }
        // `remove` reports that there is no such node.
        MemberAction::Replace { node } => (None, Some(node)),
        MemberAction::Wait => (None, None),
    };
    if let Some(node) = removed {
        change.remove(node).map_err(to_cli_error)?;
    }
    if added.is_some() || removed.is_some() {
        let readings = cluster.query_all_nodes(TIMEOUT);
        require_responsive_majority(&cluster, change.plan(), &readings)?;
        if removed.is_some() {
            reject_majority_of_wrong_clocks(change.plan(), &readings)?;
        }
        change.start().map_err(to_cli_error)?;
    }
    if let Some(node) = added {
        let address = change.plan().address(node);
        terminal.print_prose(&match cluster.plan.members().contains(&node) {
            true => format!("{node} has already been added."),
            false => format!("Adding {node} on {address}."),
        })?;
    }
    cluster.plan = change.plan().clone();

    let deadline = Instant::now() + args.timeout;
    let mut told = String::new();
    let mut wait = |pending: &dyn Fn() -> Option<String>, advice: &str| {
        while let Some(step) = pending() {
            if step != told {
                terminal.print_prose(&format!("Waiting for {step}."))?;
                terminal.finish()?;
            }
            let why = match cluster.folder.is_served() {
                true if Instant::now() < deadline => None,
                true => Some(format!("{} have passed", Pretty(args.timeout))),
                false => Some("the cluster has stopped".to_owned()),
            };
            if let Some(why) = why {
                return Err(Stop::Environment(format!(
                    "{why} while waiting for {step}. {advice}"
                )));
            }
            told = step;
            std::thread::sleep(LOOK_EVERY);
        }
        Ok(())
    };
    let data = format_data_option(&cluster.folder);
    let advice = format!(
        "The change continues whenever the cluster runs. Check the nodes with `kvorum top{data}`, and then run \
         `kvorum node wait{data}`"
    );
    wait(
        &|| describe_pending_step(&cluster.plan, &cluster.query_all_nodes(TIMEOUT)),
        &advice,
    )?;
    let left = change.stop_leaving_nodes().map_err(to_cli_error)?;
    for &node in &left {
        let advice = format!(
            "It has left the cluster, so you can delete {}",
            cluster.folder.store(node).display()
        );
        wait(
            &|| cluster.folder.pid(node).map(|_| format!("{node} to stop")),
            &advice,
        )?;
        change.delete_store(node).map_err(to_cli_error)?;
    }
    for node in left {
        terminal.print_prose(&format!("Removed {node} and deleted its store."))?;
    }
    cluster.plan = change.plan().clone();
    terminal.print_prose(&describe_fault_tolerance(&cluster))?;
    Ok(Exit::Done)
}

/// Says how many more nodes can fail, and which ones already have.
fn describe_fault_tolerance(cluster: &RunningCluster) -> String {
    let (members, started) = (cluster.plan.members(), Instant::now());
    let (healthy, problems) = loop {
        let readings = cluster.query_all_nodes(TIMEOUT);
        let (healthy, problems) = healthy_count_and_problems(cluster, &readings);
        let limit = match readings
            .keys()
            .any(|node| has_stalled_disk(&readings, *node))
        {
            true => DISK_SETTLE_TIME,
            false => SETTLE_TIME,
        };
        if healthy == readings.len() || started.elapsed() >= limit {
            break (healthy, problems);
        }
        std::thread::sleep(LOOK_EVERY);
    };
    let size = format!(
        "The cluster has {} ({})",
        count_with_noun(members.len(), "node"),
        format_node_list(members.iter().copied())
    );
    let outlook = match healthy.checked_sub(members.len() / 2 + 1) {
        Some(spare) if problems.is_empty() => {
            return format!(
                "{size}, and tolerates {}.",
                count_with_noun(spare, "failure")
            );
        }
        Some(0) => "One more failure stops the cluster".to_owned(),
        Some(spare) => format!("It tolerates {}", count_with_noun(spare, "more failure")),
        None => "It has no healthy majority".to_owned(),
    };
    format!(
        "{size}, but {}. {outlook}. Check the nodes with `kvorum top{}`.",
        problems.join(" and "),
        format_data_option(&cluster.folder)
    )
}

/// Returns the number of members that can acknowledge a write, and what is wrong with the others.
fn healthy_count_and_problems(
    cluster: &RunningCluster,
    readings: &NodeReadings,
) -> (usize, Vec<String>) {
    let plan = &cluster.plan;
    let leaders = Vec::from_iter(
        (0..plan.shards()).filter_map(|shard| Some(shard_leader_reading(readings, shard)?.leader)),
    );
    // The nodes themselves report an injected partition only after their election timeout.
    let faults = cluster.folder.faults(plan).unwrap_or_default();
    let is_cut_off = |node| {
        leaders
            .iter()
            .any(|leader| faults.is_link_cut(node, *leader))
    };
    let mut problems = Vec::from_iter(plan.members().iter().filter_map(|node| {
        let problem = match readings.get(node) {
            _ if has_stalled_disk(readings, *node) => "has a stalled disk",
            None => "doesn't respond",
            Some(reading) if reading.numeric_field("damaged") > 0 => "has a damaged store",
            Some(reading) if reading.numeric_field("shards_with_problem") > 0 => "is stalled",
            Some(reading) if reading.numeric_field("rebuilding") > 0 => "is being refilled",
            Some(reading)
                if reading.numeric_field("shards_without_leader") > 0 || is_cut_off(*node) =>
            {
                "can't reach a leader"
            }
            Some(_) => return None,
        };
        Some(format!("{node} {problem}"))
    }));
    let mut healthy = plan.members().len() - problems.len();
    // A follower may hear its leader although its own acknowledgments don't arrive.
    for leader in leaders {
        let heard = readings[&leader].numeric_field("members_up") as usize;
        if heard < healthy {
            healthy = heard;
            let others = count_with_noun(heard.saturating_sub(1), "other node");
            problems.push(format!("the leader {leader} hears from only {others}"));
        }
    }
    (healthy, problems)
}

/// Rejects a change that the cluster couldn't carry out, because too few of its current or future nodes respond.
fn require_responsive_majority(
    cluster: &RunningCluster,
    after: &LivePlan,
    readings: &NodeReadings,
) -> Result<(), Stop> {
    let is_down = |node: &NodeId| cluster.plan.has(*node) && !readings.contains_key(node);
    // A node that was added but never became a voter doesn't count, so that it can always be removed again.
    let voters = shard_leader_reading(readings, 0)
        .map_or(cluster.plan.members().clone(), |shard| shard.voters());
    for (nodes, what) in [
        (&voters, "The cluster has no majority"),
        (after.members(), "This change would leave no majority"),
    ] {
        let down = Vec::from_iter(nodes.iter().copied().filter(is_down));
        if 2 * down.len() >= nodes.len() {
            return Err(Stop::Environment(format!(
                "no response from {}. {what}, so nothing was changed. Bring the nodes back first, or see `kvorum \
                 backup --help` if their data is lost",
                format_node_list(down)
            )));
        }
    }
    Ok(())
}

/// Rejects a change after which the clocks that are now outvoted could set the cluster's time.
fn reject_majority_of_wrong_clocks(after: &LivePlan, readings: &NodeReadings) -> Result<(), Stop> {
    let is_wrong = |node: &NodeId| {
        readings
            .get(node)
            .is_some_and(|reading| reading.numeric_field("clock_error_ms") > 0)
    };
    let wrong = Vec::from_iter(after.members().iter().copied().filter(is_wrong));
    if 2 * wrong.len() <= after.members().len() {
        return Ok(());
    }
    Err(Stop::Environment(format!(
        "the clock is wrong on {}. The remaining nodes couldn't outvote it, and keys could expire early or late, so \
         nothing was changed. Correct the clock first, or add a node",
        format_node_list(wrong)
    )))
}

/// Says what has to happen next, or returns `None` if the voters of every shard are exactly the members.
fn describe_pending_step(plan: &LivePlan, readings: &NodeReadings) -> Option<String> {
    let shards = (0..plan.shards()).map(|shard| shard_leader_reading(readings, shard));
    let Some(shards) = shards.collect::<Option<Vec<_>>>() else {
        return Some("an election".to_owned());
    };
    let progress = |done: usize| match shards.len() {
        1 => String::new(),
        all => format!(" ({done} of {all} shards done)"),
    };
    for node in plan.members() {
        let done = shards
            .iter()
            .filter(|shard| shard.voters().contains(node))
            .count();
        // After a node has lost its store, the leader still lists its previous replica for a moment.
        let is_filling = readings
            .get(node)
            .is_some_and(|reading| reading.numeric_field("rebuilding") > 0);
        if done < shards.len() || is_filling {
            return Some(match readings.contains_key(node) {
                true => format!(
                    "{node} to copy the data and become a voter{}",
                    progress(done)
                ),
                false => format!("{node} to start"),
            });
        }
    }
    let members = Vec::from_iter(
        shards
            .iter()
            .map(|shard| &shard.voters() | &shard.learners()),
    );
    let node = members
        .iter()
        .flatten()
        .find(|node| !plan.members().contains(node))?;
    let done = members.iter().filter(|nodes| !nodes.contains(node)).count();
    Some(format!("{node} to leave{}", progress(done)))
}

fn format_node_list(nodes: impl IntoIterator<Item = NodeId>) -> String {
    Vec::from_iter(nodes.into_iter().map(|node| node.to_string())).join(", ")
}
