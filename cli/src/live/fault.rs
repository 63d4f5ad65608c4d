//! `kvorum fault`: injects a fault into a live cluster and waits until it takes effect.

use core::time::Duration;
use std::io::Write as _;
use std::time::Instant;

use kvorum::NodeId;
use kvorum_server::cluster::{ClusterFolder, LiveFaults};
use kvorum_server::resp::Resp;
use serde_json::json;

use super::access::RunningCluster;
use super::project::ProjectCluster;
use super::roles::resolve_roles;
use super::to_cli_error;
use crate::args::FaultArgs;
use crate::console::terminal::Terminal;
use crate::exit::{Exit, Stop};

/// The timeout for a node's response.
const TIMEOUT: Duration = Duration::from_secs(5);
/// The timeout for a node that a disk fault may block. Such a node rereads the faults on its own, well within this time.
const BLOCKED_TIMEOUT: Duration = Duration::from_millis(500);
/// The timeout for a node's process to stop or start.
const PROCESS_TIMEOUT: Duration = Duration::from_secs(60);
/// How long Raft nodes need to notice that a peer is silent or back, which is five heartbeats. Until then, they would
/// forward writes to an isolated leader, or reject them because they believe that they are isolated.
const NOTICE_TIME: Duration = Duration::from_millis(250);
const LOOK_EVERY: Duration = Duration::from_millis(10);

/// Injects the requested fault, if any, and prints the active faults.
///
/// # Errors
/// Fails if the arguments don't describe a fault, or if no cluster is running with fault injection enabled.
pub fn fault(args: &FaultArgs, terminal: &mut Terminal) -> Result<Exit, Stop> {
    let first = [&args.fault, &args.node, &args.with].into_iter().flatten();
    let words: Vec<&str> = first.chain(&args.more).map(String::as_str).collect();
    let cluster = RunningCluster::find_including_project(
        &args.folder.data,
        args.password.password_file.as_deref(),
    )?;
    let RunningCluster { folder, plan, .. } = &cluster;
    let line = words.join(" ");
    if let Some(role) = line
        .strip_prefix("which ")
        .filter(|role| role.contains('('))
    {
        let nodes = resolve_roles(role, &cluster)?;
        match terminal.wants_json() {
            true => terminal
                .print_json(&json!({ "nodes": Vec::from_iter(nodes.split_whitespace()) }))?,
            false => terminal.print_prose(&nodes)?,
        }
        return Ok(Exit::Done);
    }
    if !plan.takes_faults {
        let why =
            "fault injection is disabled for this cluster; start it with `kvorum serve --faults`";
        return Err(Stop::Environment(why.to_owned()));
    }
    if ProjectCluster::read(folder)?.is_some() {
        ProjectCluster::reject_unsupported_fault(&line)?;
    }
    let line = resolve_roles(&line, &cluster)?;
    let before = folder.faults(plan).map_err(to_cli_error)?;
    let mut faults = before.clone();
    if !words.is_empty() {
        faults.apply_command(&line, plan).map_err(to_cli_error)?;
        folder.set_faults(&faults).map_err(to_cli_error)?;
        for node in faults.down.symmetric_difference(&before.down) {
            await_node_start_or_stop(folder, &faults, *node)?;
        }
        for node in plan.nodes() {
            let may_block = faults.has_disk_fault(node);
            let timeout = if may_block { BLOCKED_TIMEOUT } else { TIMEOUT };
            // A node that is down can be skipped, because it reads the faults file when it starts.
            if let Ok(mut client) = cluster.connect(node, timeout)
                && client.call(&["kvorum", "faults"]).ok() != Some(Resp::OK)
                && !may_block
            {
                terminal.note(&format!(
                    "{node} is not responding, so it may not have applied the change yet"
                ));
            }
        }
        if plan.is_raft() && faults.changes_heartbeats(&before) {
            std::thread::sleep(NOTICE_TIME);
        }
    }
    match faults == LiveFaults::default() {
        _ if terminal.wants_json() => {
            terminal
                .print_json(&json!({ "faults": Vec::from_iter(faults.to_string().lines()) }))?;
        }
        true => writeln!(terminal, "No active faults.")?,
        false => terminal.print_prose(&format!(
            "Active faults: {}.",
            faults.to_string().trim_end().replace('\n', ", ")
        ))?,
    }
    Ok(Exit::Done)
}

fn await_node_start_or_stop(
    folder: &ClusterFolder,
    faults: &LiveFaults,
    node: NodeId,
) -> Result<(), Stop> {
    let until = Instant::now() + PROCESS_TIMEOUT;
    while folder.pid(node).is_some() == faults.down.contains(&node) {
        if Instant::now() > until || !folder.is_served() {
            return Err(Stop::Environment(format!(
                "{node} did not stop or restart as requested; see {}",
                folder.log(node).display()
            )));
        }
        std::thread::sleep(LOOK_EVERY);
    }
    Ok(())
}
