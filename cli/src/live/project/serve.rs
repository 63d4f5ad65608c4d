//! Chooses the shape of a learner's cluster, and supervises its nodes.

use core::time::Duration;
use std::io::Write as _;
use std::net::Ipv4Addr;

use kvorum::NodeId;
use kvorum_project::process::Program;
use kvorum_project::protocol::{Layout, group_name};
use kvorum_server::cluster::{ClusterFolder, LivePlan};
use kvorum_server::supervisor::{ProcessNews, Supervisor};

use super::folder::{
    ELECTION_STAGE, MOVE_STAGE, ProjectCluster, REPLICATION_STAGE, SHARDING_STAGE, WAL_STAGE,
};
use crate::args::ProjectServeArgs;
use crate::console::name::list_commands;
use crate::console::numbers::count_with_noun;
use crate::console::terminal::{Terminal, printable_path};
use crate::exit::{Exit, Stop};
use crate::live::scratch::ReservedPorts;
use crate::live::serve::{current_program_command, print_event, print_event_json};
use crate::live::{format_data_option, to_cli_error};

const RESTART_DELAY: Duration = Duration::from_secs(2);

/// Runs `program` as a cluster for `stage`, until Ctrl-C.
pub(crate) fn serve(
    args: &ProjectServeArgs,
    stage: u8,
    program: &Program,
    terminal: &mut Terminal,
) -> Result<Exit, Stop> {
    let folder = ClusterFolder(args.folder.data.clone());
    let cluster = ProjectCluster {
        stage,
        layout: choose_layout(args, stage)?,
    };
    reject_incompatible_data(&folder, &cluster.layout)?;
    let reserved = (args.port == 0)
        .then(|| ReservedPorts::reserve(Ipv4Addr::LOCALHOST.into()))
        .transpose()?;
    let port = reserved.as_ref().map_or(args.port, |ports| ports.first);
    let settings = [
        ("nodes".to_owned(), cluster.layout.node_count().to_string()),
        ("port".to_owned(), port.to_string()),
        ("faults".to_owned(), "on".to_owned()),
    ];
    let supervisor =
        Supervisor::claim(folder.clone(), settings.into(), RESTART_DELAY).map_err(to_cli_error)?;
    cluster.write(&folder)?;
    let plan = supervisor.plan().clone();
    let command = |node: NodeId| {
        let mut command = current_program_command();
        command
            .args(["project", "serve-node", "--", &node.to_string()])
            .args([&folder.0, &program.folder])
            .args(&program.arguments)
            .env("NO_COLOR", "1");
        command
    };
    // Ignore output errors, so that the cluster keeps serving after standard output is closed.
    let mut report = |event| {
        drop(match event {
            _ if terminal.wants_json() => print_event_json(&event, &folder, &plan, terminal),
            ProcessNews::AllServe => print_startup_message(&cluster, &folder, &plan, terminal),
            _ => print_event(&event, &folder, &plan, terminal),
        });
    };
    supervisor
        .run(&command, &mut report)
        .map_err(to_cli_error)?;
    if !terminal.wants_json() {
        terminal.print_prose(&format!(
            "All nodes have stopped. Their files are still in {}.",
            folder.0.display()
        ))?;
    }
    Ok(Exit::Done)
}

fn choose_layout(args: &ProjectServeArgs, stage: u8) -> Result<Layout, Stop> {
    let nodes = args
        .nodes
        .unwrap_or(if stage >= REPLICATION_STAGE { 3 } else { 1 });
    let groups = args
        .groups
        .unwrap_or(if stage >= SHARDING_STAGE { 2 } else { 1 });
    for (option, count, first) in [
        ("nodes", nodes, ELECTION_STAGE),
        ("groups", groups, SHARDING_STAGE),
    ] {
        if count > 1 && stage < first {
            return Err(Stop::Usage(format!(
                "--{option} {count} needs stage {first} or later, but this is stage {stage}; remove the option, or run \
                 `kvorum project serve {first}`"
            )));
        }
    }
    Ok(Layout::new(groups.into(), nodes.into()))
}

/// Raft's members and the shards' first owners can't change under existing files.
fn reject_incompatible_data(folder: &ClusterFolder, layout: &Layout) -> Result<(), Stop> {
    let data = folder.0.display();
    match ProjectCluster::read(folder)? {
        None if folder.holds_cluster() => Err(Stop::Usage(format!(
            "{data} holds a cluster of `kvorum serve`; choose another folder with --data"
        ))),
        Some(existing) if existing.layout != *layout => Err(Stop::Usage(format!(
            "{data} holds the files of {}, but this cluster has {}; delete that folder, or choose another with --data",
            describe_layout(&existing.layout),
            describe_layout(layout)
        ))),
        _ => Ok(()),
    }
}

fn describe_layout(layout: &Layout) -> String {
    let nodes = count_with_noun(layout.group_size, "node");
    match layout.groups {
        1 => nodes,
        groups => format!("{groups} groups of {nodes}"),
    }
}

fn print_startup_message(
    cluster: &ProjectCluster,
    folder: &ClusterFolder,
    plan: &LivePlan,
    terminal: &mut Terminal,
) -> Result<(), Stop> {
    let ProjectCluster { stage, layout } = cluster;
    let caveat = match *stage {
        stage if stage < WAL_STAGE => " Until stage 2, a restart loses the data.",
        ELECTION_STAGE if layout.group_size == 1 => {
            " To watch elections, use --nodes 3 with a new --data folder."
        }
        ELECTION_STAGE => " The nodes elect a leader, but don't replicate writes until stage 4.",
        REPLICATION_STAGE => " Until stage 5, a read can be stale after a fault.",
        _ => "",
    };
    terminal.print_prose(&format!(
        "Started your store at stage {stage}, on {}.{caveat}",
        describe_layout(layout)
    ))?;
    writeln!(terminal)?;
    for (index, node) in plan.nodes().enumerate() {
        let group = match layout.groups {
            1 => String::new(),
            _ => format!(" ({})", group_name(layout.group_for_node(index))),
        };
        let log = printable_path(&folder.log(node));
        writeln!(
            terminal,
            "  {node}{group} listens on {}, and logs to {log}",
            plan.address(node)
        )?;
    }
    let (client, data) = (
        format!("redis-cli -p {}", plan.address(NodeId(1)).port()),
        format_data_option(folder),
    );
    let mut commands = vec![
        (format!("{client} set cart milk"), "write a key"),
        (format!("kvorum fault kill n1{data}"), "crash the node"),
        (format!("kvorum fault restart n1{data}"), "start it again"),
        (
            format!("{client} get cart"),
            "see whether the write survived",
        ),
    ];
    if *stage >= ELECTION_STAGE {
        commands.push((format!("{client} info"), "show the node's role and term"));
    }
    if *stage >= MOVE_STAGE && layout.groups > 1 {
        commands.push((format!("{client} kvorum move 0 g2"), "move a shard"));
    }
    writeln!(terminal, "\nIn another terminal:")?;
    list_commands(
        &Vec::from_iter(
            commands
                .iter()
                .map(|(command, what)| (command.as_str(), *what)),
        ),
        terminal,
    )?;
    writeln!(terminal, "\nReady. Press Ctrl-C to stop all nodes.")?;
    terminal.finish()
}
