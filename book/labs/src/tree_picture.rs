//! Renders the levels of an LSM tree as HTML that scales to any width. Each SSTable is a bar that spans its key range.

use kvorum::storage::describe::TableMeta;
use kvorum::storage::{Store, StoreStats};

/// The number of keys in the interactive LSM tree, which are named `k000` to `k999`.
pub(crate) const KEYS: u16 = 1_000;

pub(crate) fn key_name(key: u16) -> String {
    format!("k{key:03}")
}

fn parse_key_number(name: &[u8]) -> u16 {
    let digits = name
        .get(1..4)
        .and_then(|digits| str::from_utf8(digits).ok());
    digits.and_then(|digits| digits.parse().ok()).unwrap_or(0)
}

fn percent_of_keyspace(keys: u16) -> f64 {
    100.0 * f64::from(keys) / f64::from(KEYS)
}

/// Renders the store's memtable and levels. SSTables with an id above `newest_before` are highlighted as new.
/// `amplification` holds the write amplification and the space amplification.
pub(crate) fn render_tree(
    store: &Store,
    newest_before: u64,
    sought: Option<u16>,
    amplification: [Option<f64>; 2],
) -> String {
    let stats = store.stats();
    let mut rows = render_memtable(&stats, store.options().memtable_bytes as u64);
    let mut told = format!("A memtable with {} entries", stats.memtable_entries);
    for (level, (runs, of)) in store.table_layout().iter().zip(&stats.levels).enumerate() {
        if runs.is_empty() && level > 0 {
            continue;
        }
        let run = |run: &Vec<TableMeta>| {
            let tables: String = run
                .iter()
                .map(|it| render_sstable(it, newest_before))
                .collect();
            format!("<div class=\"tree-run\">{tables}</div>")
        };
        let mut lying: String = runs.iter().map(run).collect();
        lying.extend(
            sought.map(|key| format!("<u style=\"left:{}%\"></u>", percent_of_keyspace(key))),
        );
        rows.push_str(&render_level_row(
            &format!("level {level}"),
            &format!("{} KiB", of.bytes >> 10),
            &lying,
        ));
        told.push_str(&format!(
            "; level {level} with {} SSTables in {} sorted runs",
            of.tables, of.runs
        ));
    }
    let [write, space] =
        amplification.map(|it| it.map_or("-".to_owned(), |it| format!("{it:.1}×")));
    format!(
        "<div class=\"tree\" aria-label=\"{told}\" role=\"img\">{rows}\
         <div class=\"tree-keys\"><span>{}</span><span>keys</span><span>{}</span></div></div>\
         <ul class=\"figures\"><li><b>{write}</b> write amplification, including the WAL</li>\
         <li><b>{}</b> sorted runs that a read may need to check</li><li><b>{space}</b> space amplification</li></ul>",
        key_name(0),
        key_name(KEYS - 1),
        stats.runs(),
    )
}

fn render_level_row(name: &str, size: &str, lying: &str) -> String {
    format!("<div class=\"tree-level\"><span><b>{name}</b> {size}</span><div>{lying}</div></div>")
}

fn render_memtable(stats: &StoreStats, full_bytes: u64) -> String {
    let filled = (100 * stats.memtable_bytes / full_bytes).min(100);
    let bar = format!(
        "<div class=\"tree-run tree-memory\"><i style=\"width:{filled}%\">{}</i></div>",
        stats.memtable_entries
    );
    render_level_row("memtable", &format!("{filled}% full"), &bar)
}

fn render_sstable(table: &TableMeta, newest_before: u64) -> String {
    let (first, last) = (
        parse_key_number(&table.smallest),
        parse_key_number(&table.end),
    );
    let TableMeta {
        entries, deletes, ..
    } = *table;
    format!(
        "<i{} style=\"left:{}%;width:{}%;--dead:{}%\" title=\"{} to {}: {entries} entries, {deletes} tombstones\">{entries}</i>",
        if table.id > newest_before {
            " class=\"new\""
        } else {
            ""
        },
        percent_of_keyspace(first),
        percent_of_keyspace(last.saturating_sub(first) + 1),
        100 * deletes / entries.max(1),
        key_name(first),
        key_name(last),
    )
}
