//! `kvorum ring --compare`: compares partitioning strategies by load balance, lookup time and the data moved when a
//! node joins.
#![expect(
    clippy::disallowed_methods,
    reason = "lookup latency is measured with the real clock"
)]

use std::hint::black_box;
use std::io::Write as _;
use std::time::Instant;

use kvorum::base::limits::NODES_MAX;
use kvorum::blocking::sample_keys;
use kvorum::ring::{Figures, Member, Placed, STRATEGIES, Strategy};
use kvorum::{NodeId, Zone};
use serde_json::{Value, json};

use super::build_members;
use crate::args::RingArgs;
use crate::console::terminal::{ASIDE, Terminal};
use crate::exit::{Exit, Stop};

/// The number of sample keys used to measure balance, movement and lookup time.
const KEYS: u64 = 100_000;
/// The number of times that the lookup benchmark runs. The fastest round is reported.
const ROUNDS: usize = 3;

/// The results for one strategy, including its lookup time on this machine.
struct Row {
    strategy: Strategy,
    figures: Figures,
    lookup_ns: f64,
}

/// Prints the comparison, with one row per strategy.
///
/// # Errors
/// Returns [`Stop::Usage`] if the cluster is already at its maximum size, so that no node can join.
pub fn compare_strategies(args: &RingArgs, terminal: &mut Terminal) -> Result<Exit, Stop> {
    if args.nodes() >= NODES_MAX {
        return Err(Stop::Usage(format!(
            "--compare adds a node, but --nodes is already at the limit of {NODES_MAX}"
        )));
    }
    let rows = STRATEGIES
        .iter()
        .map(|strategy| measure_strategy(*strategy, args));
    match args.json {
        true => {
            let rows: Vec<Row> = rows.collect::<Result<_, _>>()?;
            writeln!(terminal, "{}", comparison_json(args, &rows))?;
        }
        false => {
            print_heading(args, terminal)?;
            for row in rows {
                print_row(&row?, terminal)?;
            }
            print_legend(args, terminal)?;
        }
    }
    Ok(Exit::Done)
}

fn measure_strategy(strategy: Strategy, args: &RingArgs) -> Result<Row, Stop> {
    let keys = sample_keys(KEYS);
    let members = build_members(args.nodes(), args.zones);
    let placed = strategy.place(members, args.copies(), args.seed, keys)?;
    let joiner = Member {
        node: NodeId(args.nodes() + 1),
        zone: Zone(args.nodes() % args.zones + 1),
        weight: 1,
    };
    Ok(Row {
        strategy,
        figures: placed
            .measure_balance_and_movement(joiner, args.copies(), || sample_keys(KEYS))?,
        lookup_ns: measure_lookup_ns(&placed, args.copies()),
    })
}

/// Measures the average time to look up all replicas of a key, in nanoseconds.
fn measure_lookup_ns(placed: &Placed, copies: usize) -> f64 {
    let keys: Vec<Vec<u8>> = sample_keys(KEYS).collect();
    let round = || {
        let begin = Instant::now();
        for key in &keys {
            black_box(placed.look_up(black_box(key), copies));
        }
        begin.elapsed().as_nanos() as f64 / keys.len() as f64
    };
    (0..ROUNDS).map(|_| round()).fold(f64::INFINITY, f64::min)
}

fn print_heading(args: &RingArgs, terminal: &mut Terminal) -> Result<(), Stop> {
    terminal.title(format_args!(
        "{KEYS} keys, replication factor {}, {} nodes; then n{} joins",
        args.copies(),
        args.nodes(),
        args.nodes() + 1
    ))?;
    writeln!(
        terminal,
        "{ASIDE}{:<22}{:>16}{:>18}{ASIDE:#}",
        "", "moved", "max / mean"
    )?;
    writeln!(
        terminal,
        "{ASIDE}{:<22}{:>8}{:>8}{:>9}{:>9}{:>11}{:>9}{ASIDE:#}",
        "strategy", "keys", "copies", "keys", "copies", "memory", "lookup"
    )?;
    Ok(())
}

fn print_row(row: &Row, terminal: &mut Terminal) -> Result<(), Stop> {
    let figures = &row.figures;
    let percent =
        |share: Option<f64>| share.map_or("-".to_owned(), |share| format!("{:.1}%", 100.0 * share));
    let ratio = |ratio: Option<f64>| ratio.map_or("-".to_owned(), |ratio| format!("{ratio:.2}"));
    writeln!(
        terminal,
        "{:<22}{:>8}{:>8}{:>9}{:>9}{:>11}{:>9}",
        row.strategy.to_string(),
        percent(Some(figures.keys_moved)),
        percent(figures.copies_moved),
        ratio(Some(figures.keys_max_over_mean)),
        ratio(figures.copies_max_over_mean),
        format_bytes(figures.table_bytes),
        format!("{:.0} ns", row.lookup_ns),
    )?;
    Ok(())
}

fn format_bytes(count: usize) -> String {
    match count {
        0..10_000 => format!("{count} B"),
        _ => format!("{:.0} kB", count as f64 / 1_000.0),
    }
}

fn print_legend(args: &RingArgs, terminal: &mut Terminal) -> Result<(), Stop> {
    let ideal = format!("{:.1}%", 100.0 / f64::from(args.nodes() + 1));
    writeln!(
        terminal,
        "{ASIDE}{:<22}{ideal:>8}{ideal:>8}{:>9}{:>9}{ASIDE:#}",
        "ideal", "1.00", "1.00"
    )?;
    let notes = [
        "",
        "moved       keys: keys whose primary replica changes when the node joins",
        "            copies: replicas that must be copied to another node",
        "max / mean  load on the fullest node divided by the average (1.00 is even).",
        "            Keys are random, so even the best strategy is slightly above 1.00.",
        "memory      size of the lookup tables, not counting the list of nodes",
        "lookup      time to find a key's replicas (the only machine-dependent column)",
        "Bounded loads stores one copy per key; its location depends on the other keys.",
    ];
    for note in notes {
        writeln!(terminal, "{note}")?;
    }
    Ok(())
}

fn comparison_json(args: &RingArgs, rows: &[Row]) -> Value {
    let rows: Vec<Value> = rows.iter().map(row_as_json).collect();
    json!({
        "nodes": args.nodes(),
        "zones": args.zones,
        "copies": args.copies(),
        "seed": args.seed,
        "keys": KEYS,
        "ideal_moved": 1.0 / f64::from(args.nodes() + 1),
        "strategies": rows,
    })
}

fn row_as_json(row: &Row) -> Value {
    json!({
        "strategy": row.strategy.to_string(),
        "keys_moved": row.figures.keys_moved,
        "copies_moved": row.figures.copies_moved,
        "keys_max_over_mean": row.figures.keys_max_over_mean,
        "copies_max_over_mean": row.figures.copies_max_over_mean,
        "table_bytes": row.figures.table_bytes,
        "lookup_ns": row.lookup_ns,
    })
}
