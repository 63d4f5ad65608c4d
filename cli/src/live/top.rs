//! `kvorum top`: shows per-second statistics for each node of a live cluster.

use core::time::Duration;
use std::collections::BTreeMap;
use std::io::{self, Write as _};
use std::time::Instant;

use kvorum::base::time::Pretty;
use kvorum_server::cluster::LivePlan;
use kvorum_server::resp::RespClient;

use super::running;
use crate::args::TopArgs;
use crate::exit::{Exit, Stop};
use crate::terminal::Terminal;

const EVERY: Duration = Duration::from_secs(1);
const TIMEOUT: Duration = Duration::from_secs(1);
/// The title and width of each table column after `node` and `state`.
const COLUMNS: [(&str, usize); 9] = [
    ("process", 8),
    ("life", 5),
    ("sees", 5),
    ("requests/s", 11),
    ("errors/s", 9),
    ("p50", 7),
    ("p99", 7),
    ("syncs/s", 8),
    ("hints", 7),
];

/// A node's reply to the `INFO` command, with the time that it arrived.
struct NodeReading {
    at: Instant,
    fields: BTreeMap<String, String>,
}

impl NodeReading {
    fn figure(&self, name: &str) -> u64 {
        self.fields
            .get(name)
            .and_then(|value| value.parse().ok())
            .unwrap_or(0)
    }

    /// Returns the value for each of the [`COLUMNS`], computed over the interval since `before`.
    fn since(&self, before: &Self) -> [String; COLUMNS.len()] {
        let more = |name: &str| self.figure(name).saturating_sub(before.figure(name));
        let seconds = (self.at - before.at).max(EVERY).as_secs_f64();
        let rate = |count: u64| format!("{:.0}", count as f64 / seconds);
        // Exclude the previous `INFO` request, which counts as one command and is assumed to be in the fastest latency
        // bucket.
        let others = |name: &str| more(name).saturating_sub(1);
        let commands = others("commands");
        let percentile = |percent: u64| {
            let enough = self
                .fields
                .keys()
                .filter(|name| commands > 0 && others(name) * 100 >= commands * percent);
            let end_us = enough
                .filter_map(|name| name.strip_prefix("within_us_")?.parse().ok())
                .min();
            end_us.map_or("-".to_owned(), |us| {
                format!("<{}", Pretty(Duration::from_micros(us)))
            })
        };
        let [process, incarnation, sees, hints] =
            ["process_id", "life", "members_up", "hints"].map(|name| self.figure(name).to_string());
        [
            process,
            incarnation,
            sees,
            rate(commands),
            rate(more("errors")),
            percentile(50),
            percentile(99),
            rate(more("syncs")),
            hints,
        ]
    }
}

/// Prints a table of the nodes. In a terminal, the table refreshes once per second.
///
/// # Errors
/// Fails if no cluster is running in the data folder.
pub fn top(args: &TopArgs, terminal: &mut Terminal) -> Result<Exit, Stop> {
    let (folder, plan) = running(&args.folder)?;
    let mut before = read(&plan);
    if let Some(warning) = folder.data_loss_warning(&plan) {
        terminal.prose(&warning)?;
        writeln!(terminal)?;
    }
    terminal.title(row(
        "node",
        "state",
        COLUMNS.map(|(title, _)| title.to_owned()),
    ))?;
    let mut back_up = String::new();
    loop {
        terminal.finish()?;
        std::thread::sleep(EVERY);
        let now = read(&plan);
        write!(terminal, "{back_up}")?;
        for ((node, now), before) in plan.nodes().zip(&now).zip(&before) {
            let (state, figures) = match now {
                Ok(now) => {
                    let state = if now.figure("rebuilding") > 0 {
                        "filling"
                    } else {
                        "up"
                    };
                    (state, now.since(before.as_ref().unwrap_or(now)))
                }
                Err(_) if folder.pid(node).is_some() => ("silent", Default::default()),
                Err(_) => ("down", Default::default()),
            };
            writeln!(terminal, "{}", row(&node.to_string(), state, figures))?;
        }
        if args.once || !terminal.is_watched() || !folder.is_served() {
            return Ok(Exit::Done);
        }
        (before, back_up) = (now, format!("\x1b[{}A\x1b[J", plan.config.nodes));
    }
}

fn read(plan: &LivePlan) -> Vec<io::Result<NodeReading>> {
    let read = |node| {
        let fields = RespClient::connect(plan.address(node), TIMEOUT)?.info()?;
        Ok(NodeReading {
            at: Instant::now(),
            fields,
        })
    };
    plan.nodes().map(read).collect()
}

fn row(node: &str, state: &str, cells: [String; COLUMNS.len()]) -> String {
    let cells = cells
        .iter()
        .zip(COLUMNS)
        .map(|(cell, (_, width))| format!("{cell:>width$}"));
    format!("{node:5}{state:7}{}", cells.collect::<String>())
        .trim_end()
        .to_owned()
}
