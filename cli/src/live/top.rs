//! `kvorum top`: shows per-second statistics for each node of a live cluster.

use core::time::Duration;
use std::collections::BTreeSet;
use std::io::Write as _;

use kvorum::NodeId;
use kvorum::base::time::Pretty;
use serde_json::{Value, json};

use super::access::{
    NodeReading, NodeReadings, RunningCluster, has_stalled_disk, shard_leader_reading,
};
use crate::args::TopArgs;
use crate::console::numbers::{bytes, format_with_commas};
use crate::console::terminal::{Terminal, printable, wrapped};
use crate::exit::{Exit, Stop};

const EVERY: Duration = Duration::from_secs(1);
const TIMEOUT: Duration = Duration::from_secs(1);

/// A table column after `node` and `state`: its title, its width, its field in JSON, and how to show its value.
#[derive(Clone, Copy)]
struct TopColumn(&'static str, usize, &'static str, fn(u64) -> String);

impl TopColumn {
    fn format_cell(self, value: Option<u64>) -> String {
        value.map_or("-".to_owned(), self.3)
    }
}

const LEADERLESS_COLUMNS: [TopColumn; 7] = [
    TopColumn("process", 8, "process", format_integer),
    TopColumn("life", 5, "incarnation", format_integer),
    TopColumn("sees", 5, "members_up", format_integer),
    TopColumn("requests/s", 11, "requests_per_second", format_integer),
    TopColumn("errors/s", 9, "errors_per_second", format_integer),
    TopColumn("syncs/s", 8, "syncs_per_second", format_integer),
    TopColumn("hints", 7, "hints", format_integer),
];
/// `leads` counts shards, and `lag` counts committed log entries that the node lacks.
const RAFT_COLUMNS: [TopColumn; 8] = [
    TopColumn("process", 8, "process", format_integer),
    TopColumn("leads", 6, "shards_led", format_integer),
    TopColumn("lag", 7, "lag_entries", format_integer),
    TopColumn("keys", 11, "keys", format_with_commas),
    TopColumn("memory", 10, "memory_bytes", bytes),
    TopColumn("disk", 10, "disk_bytes", bytes),
    TopColumn("ops/s", 7, "requests_per_second", format_integer),
    TopColumn("fail/s", 7, "errors_per_second", format_integer),
];
/// The columns of the second table, which every kind of cluster has.
const LATENCY_COLUMNS: [TopColumn; 3] = [
    TopColumn("p50", 8, "p50_at_most_us", format_latency_bound),
    TopColumn("p99", 8, "p99_at_most_us", format_latency_bound),
    TopColumn("p99.9", 8, "p999_at_most_us", format_latency_bound),
];

fn format_integer(value: u64) -> String {
    value.to_string()
}

fn format_latency_bound(micros: u64) -> String {
    format!("<{}", Pretty(Duration::from_micros(micros)))
}

fn columns(cluster: &RunningCluster) -> &'static [TopColumn] {
    match cluster.plan.is_raft() {
        true => &RAFT_COLUMNS,
        false => &LEADERLESS_COLUMNS,
    }
}

/// Prints a table of the nodes. In a terminal, the table refreshes once per second.
///
/// # Errors
/// Fails if no cluster is running in the data folder.
pub fn top(args: &TopArgs, terminal: &mut Terminal) -> Result<Exit, Stop> {
    let mut cluster =
        RunningCluster::find(&args.folder.data, args.password.password_file.as_deref())?;
    let mut before = cluster.query_all_nodes(TIMEOUT);
    if terminal.wants_json() {
        std::thread::sleep(EVERY);
        let all = cluster.query_all_nodes(TIMEOUT);
        terminal.print_json(&node_stats_json(&cluster, &all, &before))?;
        return Ok(Exit::Done);
    }
    if let Some(warning) = cluster.folder.data_loss_warning(&cluster.plan) {
        terminal.print_prose(&warning)?;
        writeln!(terminal)?;
    }
    let columns = columns(&cluster);
    let titles = Vec::from_iter(
        columns
            .iter()
            .map(|TopColumn(title, ..)| (*title).to_owned()),
    );
    terminal.title(format_row("node", "state", &titles, columns))?;
    let mut back_up = String::new();
    loop {
        terminal.finish()?;
        std::thread::sleep(EVERY);
        cluster.plan = cluster.folder.plan().unwrap_or(cluster.plan);
        let all = cluster.query_all_nodes(TIMEOUT);
        write!(terminal, "{back_up}")?;
        for node in cluster.plan.nodes() {
            let state = node_state_label(&cluster, node, &all);
            let values = column_values(&cluster, node, &all, &before);
            let cells = values
                .iter()
                .zip(columns)
                .map(|(value, column)| column.format_cell(*value));
            let cells = Vec::from_iter(cells);
            writeln!(
                terminal,
                "{}",
                format_row(&node.to_string(), state, &cells, columns)
            )?;
        }
        let mut below = latency_lines(&all, &before);
        below.extend(warning_lines(&all, terminal.columns()));
        for line in &below {
            writeln!(terminal, "{line}")?;
        }
        if args.once || !terminal.is_stdout_terminal() || !cluster.folder.is_served() {
            return Ok(Exit::Done);
        }
        let lines = cluster.plan.nodes().count() + below.len();
        (before, back_up) = (all, format!("\x1b[{lines}A\x1b[J"));
    }
}

fn node_stats_json(cluster: &RunningCluster, all: &NodeReadings, before: &NodeReadings) -> Value {
    let nodes = cluster.plan.nodes().map(|node| {
        let mut object =
            json!({ "node": node.to_string(), "state": node_state_label(cluster, node, all) });
        let mut values = column_values(cluster, node, all, before).into_iter();
        for TopColumn(_, _, field, _) in columns(cluster) {
            object[field] = values.next().flatten().into();
        }
        for (column, value) in LATENCY_COLUMNS.iter().zip(latencies(node, all, before)) {
            object[column.2] = value.into();
        }
        object
    });
    let data_loss = cluster.folder.data_loss_warning(&cluster.plan);
    let warnings = Vec::from_iter(data_loss.iter().chain(warnings(all)));
    json!({ "nodes": Vec::from_iter(nodes), "warnings": warnings })
}

/// Returns a node's value for each of the [`LATENCY_COLUMNS`], over the interval since `before`.
fn latencies(node: NodeId, all: &NodeReadings, before: &NodeReadings) -> [Option<u64>; 3] {
    [500, 990, 999].map(|per_thousand| {
        let (now, before) = (all.get(&node)?, before.get(&node)?);
        let more = |name: &str| {
            now.numeric_field(name)
                .saturating_sub(before.numeric_field(name))
        };
        let commands = more("timed_commands");
        let enough = now.fields.keys().filter(|name| {
            commands > 0 && more(name).saturating_mul(1000) >= commands * per_thousand
        });
        enough
            .filter_map(|name| name.strip_prefix("within_us_")?.parse().ok())
            .min()
    })
}

/// Returns an empty line, and then the latency table for the nodes that responded.
fn latency_lines(all: &NodeReadings, before: &NodeReadings) -> Vec<String> {
    let titles = LATENCY_COLUMNS.map(|TopColumn(title, ..)| title.to_owned());
    let mut lines = vec![
        String::new(),
        format_row("node", "", &titles, &LATENCY_COLUMNS),
    ];
    for &node in all.keys() {
        let cells = LATENCY_COLUMNS.iter().zip(latencies(node, all, before));
        let cells = Vec::from_iter(cells.map(|(column, value)| column.format_cell(value)));
        lines.push(format_row(&node.to_string(), "", &cells, &LATENCY_COLUMNS));
    }
    lines
}

/// Returns the nodes' warnings about damaged stores, stalled disks and wrong clocks, each only once.
fn warnings(all: &NodeReadings) -> impl Iterator<Item = &String> {
    let fields = all.values().flat_map(|reading| &reading.fields);
    let mut seen = BTreeSet::new();
    fields
        .filter_map(|(name, text)| name.starts_with("warning_").then_some(text))
        .filter(move |text| seen.insert(*text))
}

/// Returns the lines of the warnings, each warning after an empty line.
fn warning_lines(all: &NodeReadings, columns: usize) -> Vec<String> {
    warnings(all)
        .flat_map(|text| {
            [String::new()]
                .into_iter()
                .chain(wrapped(&printable(text), columns))
        })
        .collect()
}

/// Returns a node's value for each column, or no values if it didn't respond.
fn column_values(
    cluster: &RunningCluster,
    node: NodeId,
    all: &NodeReadings,
    before: &NodeReadings,
) -> Vec<Option<u64>> {
    let Some(now) = all.get(&node) else {
        return Vec::new();
    };
    let before = before.get(&node).unwrap_or(now);
    match cluster.plan.is_raft() {
        true => raft_values(node, all, before, cluster.plan.shards()),
        false => leaderless_values(now, before),
    }
}

fn node_state_label(cluster: &RunningCluster, node: NodeId, all: &NodeReadings) -> &'static str {
    let is_stalled = has_stalled_disk(all, node);
    let Some(reading) = all.get(&node) else {
        return match cluster.folder.pid(node) {
            None => "down",
            Some(_) if is_stalled => "stalled",
            Some(_) => "silent",
        };
    };
    // If most disks have stalled, the nodes keep their roles, and only the warnings say so.
    if is_stalled
        && 2 * reading.numeric_field("members_disk_stalled") < reading.numeric_field("members")
    {
        return "stalled";
    }
    let signs = [
        ("damaged", "damaged"),
        ("shards_with_problem", "stalled"),
        ("rebuilding", "filling"),
        ("shards_without_leader", "waiting"),
        ("shards_led", "leader"),
    ];
    match signs
        .iter()
        .find(|(figure, _)| reading.numeric_field(figure) > 0)
    {
        _ if cluster.plan.leaving().contains(&node) => "leaving",
        Some((_, state)) => state,
        None if cluster.plan.is_raft() => "follower",
        None => "up",
    }
}

/// Returns the value for each of the [`RAFT_COLUMNS`], with rates over the interval since `before`.
fn raft_values(
    node: NodeId,
    all: &NodeReadings,
    before: &NodeReading,
    shards: usize,
) -> Vec<Option<u64>> {
    let now = &all[&node];
    let more = |name: &str| {
        now.numeric_field(name)
            .saturating_sub(before.numeric_field(name))
    };
    let lag: Option<u64> = (0..shards)
        .map(|shard| shard_leader_reading(all, shard)?.lag_in_entries(node))
        .sum();
    vec![
        Some(now.numeric_field("process_id")),
        Some(now.numeric_field("shards_led")),
        lag,
        Some(now.numeric_field("keys")),
        Some(now.numeric_field("memory_bytes")),
        Some(now.numeric_field("disk_bytes")),
        // Exclude this command's own requests.
        Some(rate_per_second(
            more("commands").saturating_sub(now.requests),
            now,
            before,
        )),
        Some(rate_per_second(more("failed_commands"), now, before)),
    ]
}

/// Returns the value for each of the [`LEADERLESS_COLUMNS`], computed over the interval since `before`.
fn leaderless_values(now: &NodeReading, before: &NodeReading) -> Vec<Option<u64>> {
    let more = |name: &str| {
        now.numeric_field(name)
            .saturating_sub(before.numeric_field(name))
    };
    let rate = |count| Some(rate_per_second(count, now, before));
    // Exclude this command's own requests.
    let commands = more("commands").saturating_sub(now.requests);
    let [process, incarnation, sees, hints] =
        ["process_id", "life", "members_up", "hints"].map(|name| Some(now.numeric_field(name)));
    vec![
        process,
        incarnation,
        sees,
        rate(commands),
        rate(more("errors")),
        rate(more("syncs")),
        hints,
    ]
}

fn rate_per_second(count: u64, now: &NodeReading, before: &NodeReading) -> u64 {
    let seconds = (now.at - before.at).max(EVERY).as_secs_f64();
    (count as f64 / seconds).round() as u64
}

fn format_row(node: &str, state: &str, cells: &[String], columns: &[TopColumn]) -> String {
    let cells = cells.iter().zip(columns);
    let cells = cells.map(|(cell, TopColumn(_, width, ..))| format!(" {cell:>0$}", width - 1));
    format!("{node:5}{state:8}{}", cells.collect::<String>())
        .trim_end()
        .to_owned()
}
