//! `kvorum serve`, which supervises a live cluster, and the hidden `serve-node` command that runs each node.

use std::collections::{BTreeMap, BTreeSet};
use std::ffi::OsString;
use std::io::Write as _;
use std::net::Ipv4Addr;
use std::process::Command;
use std::sync::OnceLock;

use anstyle::Style;
use kvorum::NodeId;
use kvorum::base::time::Pretty;
use kvorum::blocking::owners_needed;
use kvorum_course::exercise::on_path;
use kvorum_keyspace::commands::COMMAND_GROUPS;
use kvorum_keyspace::session::SESSION_COMMANDS;
use kvorum_server::cluster::{
    ClusterFolder, ClusterPassword, LivePlan, PASSWORD_VARIABLE, SyncWhen,
};
use kvorum_server::commands::GROUPS;
use kvorum_server::process::run_node;
use kvorum_server::supervisor::{ProcessNews, Supervisor};

use super::scratch::{ReservedPorts, create_temporary_folder};
use super::{format_data_option, to_cli_error};
use crate::args::{ServeArgs, ServeNodeArgs};
use crate::console::name::{list_commands, quoted};
use crate::console::numbers::count_with_noun;
use crate::console::terminal::{Terminal, printable_path};
use crate::exit::{Exit, Stop};

/// The width of the group name in the list of Redis commands, in columns.
const GROUP_COLUMNS: usize = 14;

static PYTHON: OnceLock<OsString> = OnceLock::new();

/// Records that this process is the Python interpreter `python` rather than the `kvorum` binary. Nodes are then started
/// with `python -m kvorum`.
pub fn set_python_interpreter(python: OsString) {
    PYTHON.get_or_init(|| python);
}

/// Runs a cluster until Ctrl-C.
///
/// # Errors
/// Fails if the settings are invalid, or if the data folder or a port is unavailable.
pub fn serve(args: &ServeArgs, terminal: &mut Terminal) -> Result<Exit, Stop> {
    if args.commands {
        return print_commands(args, terminal);
    }
    if args.join.is_some() {
        let why = "--join is not supported: a live cluster runs on one machine; set its size with --nodes, \
                   or change it with `kvorum node add`";
        return Err(Stop::Usage(why.to_owned()));
    }
    let password =
        ClusterPassword::read(args.password.password_file.as_deref()).map_err(to_cli_error)?;
    if args.remove_password && password.is_some() {
        return Err(Stop::Usage(format!(
            "--remove-password can't be used while a password is set; unset {PASSWORD_VARIABLE}, or omit the option"
        )));
    }
    // The supervisor rejects an address that isn't loopback, so don't bind one here.
    let wants_ports = args.port == 0 && args.bind.is_loopback();
    let reserved = wants_ports
        .then(|| ReservedPorts::reserve(args.bind))
        .transpose()?;
    let port = reserved.as_ref().map_or(args.port, |ports| ports.first);
    let temporary = args.temporary.then(create_temporary_folder).transpose()?;
    let path = temporary
        .as_ref()
        .map_or(&*args.folder.data, |it| it.path());
    super::project::reject_project_folder(path)?;
    let folder = ClusterFolder(path.to_owned());
    let chooses_table = args.table.is_none() && !folder.holds_cluster();
    let settings = settings_from_args(args, port, password.is_some());
    let mut supervisor =
        Supervisor::claim(folder.clone(), settings, args.restart_after).map_err(to_cli_error)?;
    if args.stop_on_eof {
        supervisor.stop_on_eof();
    }
    let plan = supervisor.plan().clone();
    let command = |node: NodeId| {
        let mut command = current_program_command();
        command
            .args(["serve-node", &node.to_string(), "--"])
            .arg(&folder.0)
            .env("NO_COLOR", "1")
            .envs(password.iter().map(|it| (PASSWORD_VARIABLE, it.expose())));
        command
    };
    // Ignore output errors, so that the cluster keeps serving after standard output is closed.
    let tell = if args.json {
        print_event_json
    } else {
        print_event
    };
    let fallback = plan
        .leaderless_setting()
        .filter(|_| chooses_table)
        .map(|name| {
            format!("Using --table cas instead of the default, raft, which has no {name}= setting.")
        });
    let members = plan.nodes().count();
    let resized = args
        .nodes
        .filter(|asked| *asked as usize != members)
        .map(|asked| {
            format!(
                "Ignoring --nodes {asked}, because `kvorum node` has changed this cluster to {}.",
                count_with_noun(members, "node")
            )
        });
    for why in fallback.into_iter().chain(resized) {
        match args.json {
            true => terminal.print_to_stderr(why),
            false => drop(terminal.print_prose(&why)),
        }
    }
    let mut stopped = BTreeSet::new();
    let mut tell = |news| {
        // `kvorum node` may have changed the members since the start.
        let plan = folder.plan().unwrap_or_else(|_| plan.clone());
        // A node that returns has been reported as stopped. Any other node that comes up has been added.
        if let ProcessNews::Ended(node, ..) = news {
            stopped.insert(node);
        }
        drop(match news {
            ProcessNews::Back(node) if !stopped.remove(&node) && !args.json => {
                print_node_added(node, &folder, &plan, terminal)
            }
            _ => tell(&news, &folder, &plan, terminal),
        });
    };
    supervisor.run(&command, &mut tell).map_err(to_cli_error)?;
    let data = match temporary.map(tempfile::TempDir::close) {
        None => format!("The data is still in {}.", folder.0.display()),
        Some(Ok(())) => "The temporary folder has been deleted.".to_owned(),
        Some(Err(why)) => {
            let why = format!("cannot delete the temporary folder: {why}");
            return Err(Stop::Environment(why));
        }
    };
    if !args.json {
        terminal.print_prose(&format!("All nodes have stopped. {data}"))?;
    }
    Ok(Exit::Done)
}

/// Runs one node of a live cluster in this process.
///
/// # Errors
/// Fails if the node can't start or if its disk fails.
pub fn serve_node(args: &ServeNodeArgs) -> Result<Exit, Stop> {
    run_node(&ClusterFolder(args.data.clone()), args.node).map_err(to_cli_error)?;
    Ok(Exit::Done)
}

fn settings_from_args(args: &ServeArgs, port: u16, has_password: bool) -> BTreeMap<String, String> {
    let auth = has_password
        .then_some("on")
        .or(args.remove_password.then_some("off"));
    let options = [
        ("auth", auth.map(str::to_owned)),
        ("nodes", args.nodes.map(|count| count.to_string())),
        ("table", args.table.clone()),
        ("shards", args.shards.map(|count| count.to_string())),
        ("port", Some(port.to_string())),
        ("bind", Some(args.bind.to_string())),
        ("sync", Some(args.sync.clone())),
        ("faults", args.faults.then(|| "on".to_owned())),
    ];
    let given = options
        .into_iter()
        .filter_map(|(name, value)| Some((name.to_owned(), value?)));
    given.chain(args.settings.clone()).collect()
}

pub(super) fn current_program_command() -> Command {
    if let Some(python) = PYTHON.get() {
        let mut command = Command::new(python);
        // `-P` stops Python from importing a `kvorum` module from the working directory instead of the installed
        // package.
        command.args(["-P", "-m", "kvorum"]);
        return command;
    }
    // On Linux, the executable that the JAR unpacks may have been deleted, so fall back to `/proc/self/exe`.
    let file = std::env::current_exe().ok().filter(|file| file.exists());
    Command::new(file.unwrap_or_else(|| "/proc/self/exe".into()))
}

pub(super) fn print_event(
    news: &ProcessNews,
    folder: &ClusterFolder,
    plan: &LivePlan,
    terminal: &mut Terminal,
) -> Result<(), Stop> {
    match news {
        ProcessNews::AllServe => {
            print_cluster_summary(folder, plan, terminal)?;
            let notices = plan.nodes().filter(|node| folder.pid(*node).is_some());
            let notices = notices.filter_map(|node| folder.recovery_notice(node));
            for text in notices.chain(folder.data_loss_warning(plan)) {
                writeln!(terminal)?;
                terminal.print_prose(&text)?;
            }
            suggest_commands(folder, plan, terminal)?;
        }
        ProcessNews::Ended(node, why, Some(pause)) => {
            terminal.print_prose(&format!(
                "{node} stopped: {why}. Restarting it in {}.",
                Pretty(*pause)
            ))?;
        }
        ProcessNews::Ended(node, _, None) => {
            terminal.print_prose(&format!(
                "{node} was killed. It stays down until you run `kvorum fault restart {node}`."
            ))?;
        }
        ProcessNews::Back(node) => {
            if let Some(notice) = folder.recovery_notice(*node) {
                terminal.print_prose(&notice)?;
                if let Some(warning) = folder.data_loss_warning(plan) {
                    terminal.print_prose(&warning)?;
                }
            }
            writeln!(
                terminal,
                "{node} is back{}.",
                describe_process(folder, *node)
            )?;
        }
    }
    terminal.finish()
}

fn print_node_added(
    node: NodeId,
    folder: &ClusterFolder,
    plan: &LivePlan,
    terminal: &mut Terminal,
) -> Result<(), Stop> {
    let (address, process) = (plan.address(node), describe_process(folder, node));
    writeln!(
        terminal,
        "{node} was added, and listens on {address}{process}."
    )?;
    terminal.finish()
}

/// Reports an event for `--json`. Standard output gets only the line that says that the cluster is ready.
pub(super) fn print_event_json(
    news: &ProcessNews,
    folder: &ClusterFolder,
    plan: &LivePlan,
    terminal: &mut Terminal,
) -> Result<(), Stop> {
    match news {
        ProcessNews::AllServe => {
            let addresses = plan.nodes().map(|node| plan.address(node).to_string());
            let ready = serde_json::json!({
                "addresses": Vec::from_iter(addresses),
                "folder": std::path::absolute(&folder.0)?.to_string_lossy(),
                "nodes": Vec::from_iter(plan.nodes().map(|node| node.to_string())),
            });
            writeln!(terminal, "{ready}")?;
            let notices = plan.nodes().filter_map(|node| folder.recovery_notice(node));
            for text in notices.chain(folder.data_loss_warning(plan)) {
                terminal.note(&text);
            }
        }
        ProcessNews::Ended(node, why, _) => terminal.note(&format!("{node} stopped: {why}")),
        ProcessNews::Back(node) => terminal.print_to_stderr(format!("{node} is back")),
    }
    terminal.finish()
}

fn describe_process(folder: &ClusterFolder, node: NodeId) -> String {
    folder
        .pid(node)
        .map_or(String::new(), |pid| format!(" as process {pid}"))
}

fn print_cluster_summary(
    folder: &ClusterFolder,
    plan: &LivePlan,
    terminal: &mut Terminal,
) -> Result<(), Stop> {
    let config = &plan.config;
    let kept = match plan.sync {
        SyncWhen::Always => "fsynced",
        SyncWhen::EverySecond => "written (but not yet fsynced)",
    };
    let nodes = plan.nodes().count();
    let (needed, replicas) = match plan.is_raft() {
        true => (nodes / 2 + 1, nodes),
        false => (
            owners_needed(config.write, config.replication),
            config.replication,
        ),
    };
    let shards = match plan.shards() {
        1 => String::new(),
        shards => format!(", {shards} shards"),
    };
    let mode = match plan.is_raft() {
        true => "Raft mode".to_owned(),
        false => format!("leaderless mode, table type {}", plan.table()),
    };
    let password = match plan.requires_password() {
        true => " Clients must send the password, which redis-cli reads from REDISCLI_AUTH.",
        false => "",
    };
    terminal.print_prose(&format!(
        "Started a cluster of {} in {} ({mode}{shards}). A write is acknowledged once it is {kept} on {needed} \
         of its {}.{password}",
        count_with_noun(nodes, "node"),
        folder.0.display(),
        count_with_noun(replicas, "replica"),
    ))?;
    writeln!(terminal)?;
    for node in plan.nodes() {
        if folder.pid(node).is_none() {
            writeln!(
                terminal,
                "  {node} is down; see {}",
                printable_path(&folder.log(node))
            )?;
            continue;
        }
        writeln!(
            terminal,
            "  {node} listens on {}{}",
            plan.address(node),
            describe_process(folder, node)
        )?;
    }
    Ok(())
}

fn suggest_commands(
    folder: &ClusterFolder,
    plan: &LivePlan,
    terminal: &mut Terminal,
) -> Result<(), Stop> {
    let up = || plan.nodes().filter(|node| folder.pid(*node).is_some());
    let first = up().next().unwrap_or(NodeId(1));
    let last = up().last().unwrap_or(first);
    let client = |node| match plan.address(node) {
        address if address.ip() == Ipv4Addr::LOCALHOST => {
            format!("redis-cli -p {}", address.port())
        }
        address => format!("redis-cli -h {} -p {}", address.ip(), address.port()),
    };
    let data = format_data_option(folder);
    let kill = match (cfg!(windows), folder.pid(first)) {
        // The usual `/F` would fail in Git Bash, which takes it for a path.
        (true, Some(pid)) => format!("taskkill -F -PID {pid}"),
        _ => format!(
            "kill -9 $(cat {})",
            quoted(&folder.pid_file(first).to_string_lossy())
        ),
    };
    writeln!(terminal, "\nIn another terminal:")?;
    list_commands(
        &[
            (
                &format!("{} set cart milk", client(first)),
                "any node accepts any request",
            ),
            (&kill, "the node restarts automatically"),
            (
                &format!("{} get cart", client(last)),
                "acknowledged writes survive",
            ),
            (&format!("kvorum top{data}"), "monitor the nodes"),
        ],
        terminal,
    )?;
    if on_path("redis-cli").is_none() {
        writeln!(terminal)?;
        terminal.print_prose(
            "redis-cli isn't installed here. It comes with Redis, as in `apt install redis-tools` or `brew install redis`. \
             You can also connect to a node with nc or telnet, and type `set cart milk`.",
        )?;
    }
    writeln!(terminal, "\nReady. Press Ctrl-C to stop all nodes.")?;
    Ok(())
}

/// Returns the names of a table type's commands, by group.
fn command_groups(is_raft: bool) -> Vec<(&'static str, Vec<&'static str>)> {
    let mut groups: Vec<(&str, Vec<&str>)> = Vec::new();
    let mut add = |group, name| match groups.iter_mut().find(|(known, _)| *known == group) {
        Some((_, names)) => names.push(name),
        None => groups.push((group, vec![name])),
    };
    if is_raft {
        for (group, commands) in COMMAND_GROUPS {
            commands
                .iter()
                .for_each(|command| add(*group, command.name));
        }
        SESSION_COMMANDS
            .iter()
            .for_each(|command| add(command.group, command.name));
    } else {
        for (group, parts) in GROUPS {
            parts
                .iter()
                .copied()
                .flatten()
                .for_each(|command| add(group, command.name));
        }
    }
    groups
}

fn print_commands(args: &ServeArgs, terminal: &mut Terminal) -> Result<Exit, Stop> {
    let groups = command_groups(args.table.as_ref().is_none_or(|table| table == "raft"));
    if args.json {
        let groups = groups
            .iter()
            .map(|(group, names)| serde_json::json!({ "group": group, "commands": names }));
        terminal.print_json(&serde_json::json!({ "groups": Vec::from_iter(groups) }))?;
        return Ok(Exit::Done);
    }
    for (group, names) in groups {
        let names = names.join(" ").to_uppercase();
        terminal.print_item(
            format_args!("{group:GROUP_COLUMNS$}"),
            GROUP_COLUMNS,
            Style::new(),
            &names,
        )?;
    }
    Ok(Exit::Done)
}
