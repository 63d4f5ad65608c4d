//! Formats a topology plan as text, JSON or SVG diagrams.

use std::io::Write as _;
use std::path::{Path, PathBuf};

use kvorum::NodeId;
use kvorum::draw;
use kvorum::ring::{Member, Placement, RangeMove};
use serde_json::{Value, json};

use super::{KEYS, TopologyChangePlan, max_load_ratio, primary_fractions};
use crate::args::PlanTopologyArgs;
use crate::console::terminal::{ASIDE, Terminal, printable_path};
use crate::exit::Stop;
use crate::files::write_file;

/// The maximum number of rows in the member table and in the transfer table.
const ROWS_MAX: usize = 32;

/// Writes diagrams of the placement before and after the change. For `plan.svg`, the files are `plan-before.svg` and
/// `plan-after.svg`.
///
/// # Errors
/// Returns [`Stop::Environment`] if a file can't be written.
pub(super) fn write_diagrams(
    outlook: &TopologyChangePlan,
    path: &Path,
) -> Result<Vec<PathBuf>, Stop> {
    let stem = path.file_stem().unwrap_or_default().to_string_lossy();
    let mut written = Vec::new();
    for (when, placement) in [("before", &outlook.before), ("after", &outlook.after)] {
        let path = path.with_file_name(format!("{stem}-{when}.svg"));
        write_file(&path, &draw::ring_svg(&**placement, None))?;
        written.push(path);
    }
    Ok(written)
}

/// Prints the plan as human-readable text.
///
/// # Errors
/// Fails if the output can't be written.
pub(super) fn print_plan_text(
    args: &PlanTopologyArgs,
    outlook: &TopologyChangePlan,
    pictures: &[PathBuf],
    terminal: &mut Terminal,
) -> Result<(), Stop> {
    terminal.title(&outlook.what)?;
    writeln!(
        terminal,
        "{} nodes before, {} after; {} of each key, {} in total\n",
        outlook.before.members().len(),
        outlook.after.members().len(),
        match outlook.copies {
            1 => "1 copy".to_owned(),
            copies => format!("{copies} copies"),
        },
        args.bytes.format_fraction(1.0),
    )?;
    print_members(args, outlook, terminal)?;
    for (when, placement) in [("before", &outlook.before), ("after", &outlook.after)] {
        writeln!(terminal)?;
        terminal.title(when)?;
        let drawn = draw::ring_text(&**placement, None, terminal.columns());
        writeln!(terminal, "{}", drawn.trim_end())?;
    }
    writeln!(terminal)?;
    print_transfers(args, outlook, terminal)?;
    if args.ranges {
        print_ranges(outlook, terminal)?;
    }
    for picture in pictures {
        writeln!(terminal, "diagram: {}", printable_path(picture))?;
    }
    Ok(())
}

fn format_percent(share: f64) -> String {
    format!("{:.1}%", 100.0 * share)
}

/// Returns every current or future member, with its zone and weight before and after the change.
fn members_before_and_after(
    outlook: &TopologyChangePlan,
) -> Vec<(NodeId, Option<Member>, Option<Member>)> {
    let of = |placement: &dyn Placement, node: NodeId| {
        let mut members = placement.members().iter();
        members.find(|member| member.node == node).copied()
    };
    let (before, after) = (outlook.before.members(), outlook.after.members());
    let nodes = before.iter().chain(after).map(|member| member.node);
    let mut nodes: Vec<NodeId> = nodes.collect();
    nodes.sort_unstable();
    nodes.dedup();
    let row = |node| (node, of(&*outlook.before, node), of(&*outlook.after, node));
    nodes.into_iter().map(row).collect()
}

fn print_members(
    args: &PlanTopologyArgs,
    outlook: &TopologyChangePlan,
    terminal: &mut Terminal,
) -> Result<(), Stop> {
    writeln!(
        terminal,
        "{ASIDE}{:<8}{:<14}{:<14}{:>20}{:>20}{ASIDE:#}",
        "member", "before", "after", "data before", "after"
    )?;
    let everybody = members_before_and_after(outlook);
    for (node, before, after) in everybody.iter().take(ROWS_MAX) {
        let place = |member: &Option<Member>| {
            member.map_or("-".to_owned(), |member| {
                format!("{} weight {}", member.zone, member.weight)
            })
        };
        let amount = |held: Option<&f64>| {
            held.map_or("-".to_owned(), |held| {
                format!(
                    "{} {:>6}",
                    args.bytes.format_fraction(*held),
                    format_percent(*held)
                )
            })
        };
        writeln!(
            terminal,
            "{:<8}{:<14}{:<14}{:>20}{:>20}",
            node.to_string(),
            place(before),
            place(after),
            amount(outlook.held_before.get(node)),
            amount(outlook.held_after.get(node)),
        )?;
    }
    print_omitted_count(everybody.len(), "members", terminal)?;
    writeln!(terminal)?;
    let lines = [
        ("copies", &outlook.held_before, &outlook.held_after),
        (
            "primaries",
            &primary_fractions(&*outlook.before),
            &primary_fractions(&*outlook.after),
        ),
    ];
    writeln!(
        terminal,
        "load on the fullest node, relative to its fair share by weight (1.00 is even)"
    )?;
    for (name, before, after) in lines {
        writeln!(
            terminal,
            "  {name:<14}{:.2} before, {:.2} after",
            max_load_ratio(outlook.before.members(), before),
            max_load_ratio(outlook.after.members(), after),
        )?;
    }
    Ok(())
}

fn print_omitted_count(all: usize, what: &str, terminal: &mut Terminal) -> Result<(), Stop> {
    if all > ROWS_MAX {
        let more = all - ROWS_MAX;
        writeln!(terminal, "{ASIDE}and {more} more {what}{ASIDE:#}")?;
    }
    Ok(())
}

fn print_transfers(
    args: &PlanTopologyArgs,
    outlook: &TopologyChangePlan,
    terminal: &mut Terminal,
) -> Result<(), Stop> {
    terminal.title("data transfers")?;
    if outlook.sends.is_empty() {
        writeln!(terminal, "no data moves")?;
    }
    for sent in outlook.sends.iter().take(ROWS_MAX) {
        let from = sent
            .from
            .map_or("others".to_owned(), |from| from.to_string());
        let ranges = match (&outlook.ranges, sent.ranges) {
            (None, _) => String::new(),
            (Some(_), 1) => "1 range".to_owned(),
            (Some(_), ranges) => format!("{ranges} ranges"),
        };
        let line = format!(
            "{from:>8} -> {:<8}{:>12}{:>8}{ranges:>14}",
            sent.to.to_string(),
            args.bytes.format_fraction(sent.share),
            format_percent(sent.share),
        );
        writeln!(terminal, "{}", line.trim_end())?;
    }
    print_omitted_count(outlook.sends.len(), "pairs", terminal)?;
    for (name, share) in [
        ("moved", outlook.moved_fraction()),
        ("minimum", outlook.min_moved_fraction()),
    ] {
        writeln!(
            terminal,
            "{name:<20}{:>12}{:>8}",
            args.bytes.format_fraction(share),
            format_percent(share)
        )?;
    }
    let mut notes = vec![
        "minimum: the least data that any plan must move to reach this distribution".to_owned(),
    ];
    if let Some(dead) = outlook.dead {
        notes.push(format!(
            "others: {dead} is dead, so the remaining replicas send its data"
        ));
    }
    if outlook.ranges.is_none() {
        notes.push(format!(
            "{} has no token ranges, so this is estimated from {KEYS} keys",
            outlook.before.name()
        ));
    }
    for note in notes {
        writeln!(terminal, "{ASIDE}{note}{ASIDE:#}")?;
    }
    Ok(())
}

fn print_ranges(outlook: &TopologyChangePlan, terminal: &mut Terminal) -> Result<(), Stop> {
    writeln!(terminal)?;
    terminal.title("token ranges (start exclusive, end inclusive)")?;
    for sent in outlook.ranges.iter().flatten() {
        let from = live_sender(outlook, sent).map_or("others".to_owned(), |from| from.to_string());
        writeln!(
            terminal,
            "{from:>8} -> {:<8}{}..{}",
            sent.to.to_string(),
            sent.start,
            sent.end
        )?;
    }
    Ok(())
}

fn live_sender(outlook: &TopologyChangePlan, sent: &RangeMove) -> Option<NodeId> {
    Some(sent.from).filter(|from| outlook.dead != Some(*from))
}

/// Prints the plan as one JSON object.
///
/// # Errors
/// Fails if the output can't be written.
pub(super) fn print_plan_json(
    args: &PlanTopologyArgs,
    outlook: &TopologyChangePlan,
    terminal: &mut Terminal,
) -> Result<(), Stop> {
    let members: Vec<Value> = members_before_and_after(outlook)
        .into_iter()
        .map(|(node, before, after)| {
            let place = |member: Option<Member>| {
                member
                    .map(|member| json!({"zone": member.zone.to_string(), "weight": member.weight}))
            };
            json!({
                "node": node.to_string(),
                "before": place(before),
                "after": place(after),
                "held_before": outlook.held_before.get(&node),
                "held_after": outlook.held_after.get(&node),
            })
        })
        .collect();
    let bytes = |share: f64| (args.bytes.bytes * share).round();
    let name = |node: Option<NodeId>| node.map(|node| node.to_string());
    let sends = outlook.sends.iter().map(|sent| {
        json!({
            "from": name(sent.from),
            "to": sent.to.to_string(),
            "share": sent.share,
            "bytes": bytes(sent.share),
        })
    });
    let range = |sent: &RangeMove| {
        json!({
            "after": sent.start.to_string(),
            "up_to": sent.end.to_string(),
            "from": name(live_sender(outlook, sent)),
            "to": sent.to.to_string(),
        })
    };
    let ranges = outlook.ranges.as_ref();
    let ranges = ranges.map(|ranges| ranges.iter().map(range).collect::<Vec<_>>());
    let balance = |placement: &dyn Placement, held| {
        let members = placement.members();
        json!({
            "copies": max_load_ratio(members, held),
            "first_owners": max_load_ratio(members, &primary_fractions(placement)),
        })
    };
    let object = json!({
        "change": outlook.what,
        "placement": outlook.before.name(),
        "copies": outlook.copies,
        "seed": args.seed,
        "bytes": args.bytes.bytes,
        "members": members,
        "sends": sends.collect::<Vec<_>>(),
        "ranges": ranges,
        "moved": outlook.moved_fraction(),
        "moved_bytes": bytes(outlook.moved_fraction()),
        "least": outlook.min_moved_fraction(),
        "least_bytes": bytes(outlook.min_moved_fraction()),
        "balance_before": balance(&*outlook.before, &outlook.held_before),
        "balance_after": balance(&*outlook.after, &outlook.held_after),
    });
    writeln!(terminal, "{object}")?;
    Ok(())
}
