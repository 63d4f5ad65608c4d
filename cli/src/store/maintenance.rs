//! `kvorum store verify`, `compact` and `repair`.

use std::io::Write as _;
use std::path::Path;

use kvorum::Error;
use kvorum::storage::{
    REPAIRED_FILE, ScrubReport, StoreStats, inspect, repair as repair_files, scrub,
};
use serde_json::json;

use super::stats::{levels_json, print_level_table};
use super::{
    existing_store_error, open_existing_store, open_read_only, open_writable, repair_hint,
    storage_error, store_command_line,
};
use crate::console::interrupt::Interrupt;
use crate::console::numbers::{bytes, count_with_noun};
use crate::console::terminal::{BAD, COMMAND, GOOD, Terminal, printable};
use crate::exit::{Exit, Stop};

/// The number of bytes to merge in one compaction step. Ctrl-C is checked between steps.
const STEP_BYTES: u64 = 8 << 20;

pub(super) fn verify_store(path: &Path, terminal: &mut Terminal) -> Result<Exit, Stop> {
    let disk = open_read_only(path)?;
    let interrupt = Interrupt::listen();
    let bar = terminal.bar("{bytes}/{total_bytes}");
    let scrubbed = scrub(&disk, |done, all| {
        bar.set_length(all);
        bar.set_position(done);
        !interrupt.is_triggered()
    });
    bar.finish_and_clear();
    let report = match scrubbed {
        Ok(report) => report,
        Err(Error::Corruption { detail }) if terminal.wants_json() => {
            return print_scrub_json(&ScrubReport::default(), &[detail], terminal);
        }
        Err(Error::Corruption { detail }) => return report_damage(path, &[detail], terminal),
        Err(why) => return Err(storage_error(path, &why)),
    };
    if interrupt.is_triggered() {
        return Err(Stop::Interrupted);
    }
    if terminal.wants_json() {
        return print_scrub_json(&report, &report.damage, terminal);
    }
    writeln!(
        terminal,
        "Checked {} and the write-ahead log: {}, {}",
        count_with_noun(report.tables, "SSTable"),
        count_with_noun(report.entries, "entry"),
        bytes(report.bytes)
    )?;
    if !report.damage.is_empty() {
        return report_damage(path, &report.damage, terminal);
    }
    writeln!(
        terminal,
        "{GOOD}intact{GOOD:#}: all checksums match and all keys are in order"
    )?;
    Ok(Exit::Done)
}

fn print_scrub_json(
    checked: &ScrubReport,
    damage: &[String],
    terminal: &mut Terminal,
) -> Result<Exit, Stop> {
    terminal.print_json(&json!({
        "intact": damage.is_empty(),
        "damage": damage,
        "sstables": checked.tables,
        "entries": checked.entries,
        "bytes": checked.bytes,
    }))?;
    Ok(Exit::from_check(damage.is_empty()))
}

fn report_damage(path: &Path, damage: &[String], terminal: &mut Terminal) -> Result<Exit, Stop> {
    for line in damage {
        writeln!(terminal, "{BAD}damaged{BAD:#}: {}", printable(line))?;
    }
    let hint = repair_hint(path);
    writeln!(terminal, "{}", printable(&hint))?;
    Ok(Exit::Failed)
}

pub(super) fn compact_store(path: &Path, terminal: &mut Terminal) -> Result<Exit, Stop> {
    let store = open_existing_store(path, open_writable(path)?)?;
    let before = store.stats();
    let failed = |why: Error| storage_error(path, &why);
    let interrupt = Interrupt::listen();
    let bar = terminal.bar("{bytes}/{total_bytes}");
    let raw: u64 = before.levels.iter().map(|level| level.raw_bytes).sum();
    bar.set_length(raw + before.memtable_bytes);
    let done = store.compact_stepwise(b"", None, STEP_BYTES, |merged| {
        bar.set_position(merged);
        !interrupt.is_triggered()
    });
    bar.finish_and_clear();
    let done = done.map_err(failed)?;
    store.close().map_err(failed)?;
    if !done {
        return Err(Stop::Interrupted);
    }
    let after = store.stats();
    if terminal.wants_json() {
        let (before, after) = (levels_json(&before.levels), levels_json(&after.levels));
        terminal.print_json(&json!({ "levels_before": before, "levels": after }))?;
        return Ok(Exit::Done);
    }
    print_level_table(&after.levels, terminal)?;
    let size = |stats: &StoreStats| {
        format!(
            "{} in {}",
            bytes(stats.table_bytes()),
            count_with_noun(stats.runs(), "run")
        )
    };
    writeln!(terminal)?;
    writeln!(terminal, "SSTables before  {}", size(&before))?;
    writeln!(terminal, "SSTables after   {}", size(&after))?;
    Ok(Exit::Done)
}

pub(super) fn repair_store(path: &Path, terminal: &mut Terminal) -> Result<Exit, Stop> {
    let disk = open_writable(path)?;
    if let Err(why @ Error::InvalidArgument { .. }) = inspect(&disk) {
        return Err(storage_error(path, &why));
    }
    let report = repair_files(&disk).map_err(|why| existing_store_error(path, why))?;
    if terminal.wants_json() {
        terminal.print_json(&json!({
            "sstables": report.tables,
            "entries": report.entries,
            "not_recovered": report.set_aside,
            "wal_bytes_lost": report.log_bytes_lost,
            "manifest_intact": report.manifest,
        }))?;
        return Ok(Exit::Done);
    }
    writeln!(
        terminal,
        "recovered: {} with {}",
        count_with_noun(report.tables, "SSTable"),
        count_with_noun(report.entries, "entry")
    )?;
    for line in &report.set_aside {
        writeln!(terminal, "{BAD}not recovered{BAD:#}: {}", printable(line))?;
    }
    if report.log_bytes_lost > 0 {
        writeln!(
            terminal,
            "{BAD}not recovered{BAD:#}: {} of the write-ahead log",
            bytes(report.log_bytes_lost)
        )?;
    }
    if !report.manifest {
        writeln!(
            terminal,
            "The manifest was damaged, so old values and deleted keys may reappear."
        )?;
    }
    if !report.set_aside.is_empty() {
        writeln!(
            terminal,
            "The damaged files were kept, with the suffix .damaged."
        )?;
    }
    if path.join(REPAIRED_FILE).exists() && path.join("../cluster").is_file() {
        terminal.print_prose(
            "This store belongs to a live cluster. If the cluster has other nodes, they will refill this node \
             before it votes again.",
        )?;
    }
    writeln!(
        terminal,
        "To verify the store: {COMMAND}{}{COMMAND:#}",
        printable(&store_command_line("verify", path))
    )?;
    Ok(Exit::Done)
}
