//! Accumulates and prints statistics over all the runs of a torture session.

use std::collections::BTreeMap;
use std::io::Write as _;
use std::time::{Duration, Instant};

use kvorum::base::hash::hash64_with;
use kvorum::script::torture::Outcomes;
use kvorum_keyspace_sim::TableReport;
use serde_json::{Value, json};

use super::seeds::Seeds;
use crate::console::numbers::format_with_commas;
use crate::console::terminal::Terminal;
use crate::exit::Stop;

/// The interval between progress lines when the output isn't a terminal.
const REPORT_EVERY: Duration = Duration::from_secs(5);
/// The width of the labels in the summary, in columns.
const NAME_COLUMNS: usize = 16;
/// The width of one cell in the fault table, in columns. A cell holds a fault's name, its count and a gap.
const KIND_COLUMNS: usize = 21;
const KIND_NAME_COLUMNS: usize = 10;
/// The name of the fault counter that measures bytes rather than events. It is left out of the total number of faults.
const IN_BYTES: &str = "bytes-lost";

/// The result of one run, of any kind of scenario.
#[derive(Debug)]
pub struct SeedReport {
    pub outcomes: Outcomes,
    faults: BTreeMap<&'static str, u64>,
    table: Option<TableCounts>,
}

/// The statistics that only `--server` has.
#[derive(Clone, Copy, Debug, Default)]
struct TableCounts {
    snapshot_pieces: u64,
    skipped_ttl_checks: u64,
}

impl From<Outcomes> for SeedReport {
    fn from(outcomes: Outcomes) -> Self {
        Self {
            faults: outcomes.faults.iter().collect(),
            outcomes,
            table: None,
        }
    }
}

impl From<TableReport> for SeedReport {
    fn from(report: TableReport) -> Self {
        Self {
            outcomes: report.outcomes,
            faults: report.faults,
            table: Some(TableCounts {
                snapshot_pieces: report.snapshot_pieces,
                skipped_ttl_checks: report.skipped_ttl_check.into(),
            }),
        }
    }
}

/// The combined statistics of all completed torture runs.
#[derive(Debug)]
pub struct Total {
    clock: Instant,
    reported: Duration,
    seeds: u64,
    operations: u64,
    acknowledged: u64,
    cas: u64,
    contended: u64,
    moves: u64,
    messages: u64,
    faults: BTreeMap<&'static str, u64>,
    table: Option<TableCounts>,
    virtual_ns: u128,
    /// A hash of the trace hashes of all runs, combined in seed order.
    trace_hash: u64,
}

impl Total {
    #[expect(
        clippy::disallowed_methods,
        reason = "the command reports the real time that the runs took"
    )]
    pub fn start() -> Self {
        Self {
            clock: Instant::now(),
            reported: Duration::ZERO,
            seeds: 0,
            operations: 0,
            acknowledged: 0,
            cas: 0,
            contended: 0,
            moves: 0,
            messages: 0,
            faults: BTreeMap::new(),
            table: None,
            virtual_ns: 0,
            trace_hash: 0,
        }
    }

    pub fn add_report(&mut self, report: &SeedReport) {
        let outcomes = &report.outcomes;
        self.seeds += 1;
        self.operations += outcomes.operations;
        self.acknowledged += outcomes.acknowledged;
        self.cas += outcomes.cas;
        self.contended += outcomes.contended;
        self.moves += outcomes.moves;
        self.messages += outcomes.messages;
        for (name, count) in &report.faults {
            *self.faults.entry(name).or_default() += count;
        }
        if let Some(counts) = report.table {
            let total = self.table.get_or_insert_default();
            total.snapshot_pieces += counts.snapshot_pieces;
            total.skipped_ttl_checks += counts.skipped_ttl_checks;
        }
        self.virtual_ns += u128::from(outcomes.virtual_time.0);
        self.trace_hash = hash64_with(self.trace_hash, outcomes.trace_hash.as_bytes());
    }

    /// Returns whether a progress line is due, and restarts the interval if so.
    pub fn poll_progress_due(&mut self) -> bool {
        let due = self.clock.elapsed() >= self.reported + REPORT_EVERY;
        if due {
            self.reported = self.clock.elapsed();
        }
        due
    }

    pub fn print_progress(&self, terminal: &mut Terminal) -> Result<(), Stop> {
        writeln!(
            terminal,
            "{} seeds passed, {} operations",
            format_with_commas(self.seeds),
            format_with_commas(self.operations)
        )?;
        Ok(())
    }

    pub fn to_json(&self) -> Value {
        let mut report = json!({
            "seeds": self.seeds,
            "operations": self.operations,
            "acknowledged": self.acknowledged,
            "cas": self.cas,
            "contended": self.contended,
            "moves": self.moves,
            "messages": self.messages,
            "faults": self.faults,
            "trace_hash": format!("{:016x}", self.trace_hash),
            "simulated_seconds": self.virtual_ns as f64 / 1e9,
            "wall_seconds": self.clock.elapsed().as_secs_f64(),
        });
        if let Some(table) = self.table {
            report["snapshot_pieces"] = table.snapshot_pieces.into();
            report["skipped_ttl_checks"] = table.skipped_ttl_checks.into();
        }
        report
    }

    pub fn print_summary(
        &self,
        seeds: &Seeds,
        threads: usize,
        terminal: &mut Terminal,
    ) -> Result<(), Stop> {
        let run = match seeds {
            Seeds::First(_) => Seeds::First(self.seeds).to_string(),
            Seeds::One(..) => seeds.to_string(),
        };
        let faults = self.faults.iter().filter(|(name, _)| **name != IN_BYTES);
        let faults: u64 = faults.map(|(_, count)| count).sum();
        writeln!(
            terminal,
            "seeds           {}, {run}",
            format_with_commas(self.seeds)
        )?;
        writeln!(
            terminal,
            "operations      {}",
            format_with_commas(self.operations)
        )?;
        writeln!(
            terminal,
            "acknowledged    {}",
            format_with_commas(self.acknowledged)
        )?;
        writeln!(terminal, "cas             {}", format_with_commas(self.cas))?;
        let share = 100.0 * self.contended as f64 / self.cas.max(1) as f64;
        writeln!(
            terminal,
            "contended       {}, {share:.0}% of them",
            format_with_commas(self.contended)
        )?;
        writeln!(
            terminal,
            "moves           {}",
            format_with_commas(self.moves)
        )?;
        writeln!(
            terminal,
            "messages        {}",
            format_with_commas(self.messages)
        )?;
        writeln!(terminal, "faults          {}", format_with_commas(faults))?;
        for line in self.fault_count_table(terminal.columns() - NAME_COLUMNS) {
            writeln!(terminal, "{:NAME_COLUMNS$}{line}", "")?;
        }
        if let Some(table) = self.table {
            let pieces = format_with_commas(table.snapshot_pieces);
            writeln!(terminal, "snapshot pieces {pieces}")?;
            if table.skipped_ttl_checks > 0 {
                let runs = format_with_commas(table.skipped_ttl_checks);
                writeln!(
                    terminal,
                    "not checked     TTL accuracy in {runs} of the runs, where a node guessed the time"
                )?;
            }
        }
        writeln!(terminal, "trace hash      {:016x}", self.trace_hash)?;
        let hours = self.virtual_ns as f64 / 3.6e12;
        let seconds = self.clock.elapsed().as_secs_f64().max(1e-9);
        let a_second = |count: u64| format_with_commas((count as f64 / seconds) as u64);
        writeln!(terminal, "simulated time  {hours:.2} hours")?;
        let on = if threads == 1 { "thread" } else { "threads" };
        writeln!(
            terminal,
            "wall time       {seconds:.1} seconds, {threads} {on}"
        )?;
        writeln!(
            terminal,
            "speed           {} operations and {} messages per second,",
            a_second(self.operations),
            a_second(self.messages),
        )?;
        writeln!(
            terminal,
            "                {:.2} simulated hours per minute",
            hours / seconds * 60.0
        )?;
        Ok(())
    }

    /// Formats the number of injected faults of each kind as a table that fits in `columns` characters.
    fn fault_count_table(&self, columns: usize) -> Vec<String> {
        let count_columns = KIND_COLUMNS - KIND_NAME_COLUMNS - 2;
        let cell = |(name, count): (&&str, &u64)| {
            format!(
                "{name:<KIND_NAME_COLUMNS$} {:>count_columns$} ",
                format_with_commas(*count)
            )
        };
        // A count of zero is informative over many seeds, but is just noise for a single seed.
        let shown = self
            .faults
            .iter()
            .filter(|(_, count)| **count > 0 || self.seeds > 1);
        let cells: Vec<String> = shown.map(cell).collect();
        let rows = cells.chunks((columns / KIND_COLUMNS).max(1));
        rows.map(|row| row.concat().trim_end().to_owned()).collect()
    }
}
