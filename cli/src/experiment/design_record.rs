//! Prints the record behind a design's overview: each check's runs, the load run, the bill, and how the design was read.

use std::io::Write as _;

use anstyle::Style;
use kvorum_course::estimate::Catalog;
use kvorum_design::DesignGraph;
use kvorum_design_board::RunnableDesign;
use kvorum_design_check::{CheckResult, ClaimVerdict, caption_with_wait};
use kvorum_load_model::{
    CostItem, LoadMetrics, LoadResult, MachineTier, MonthlyCost, format_latency, review_tables,
};

use super::design_overview::{TEXT_COLUMN, print_remark, print_row, status_word};
use super::design_parts::print_parts;
use super::design_tables::print_tables;
use crate::console::numbers::format_with_commas;
use crate::console::terminal::{ASIDE, BAD, TITLE, Terminal, printable};
use crate::exit::Stop;

/// The widths of a chart's name and of its maximum, in characters.
const NAME_COLUMNS: usize = 16;
const MAXIMUM_COLUMNS: usize = 14;
const CHART_COLUMNS_MAX: usize = 40;
const COST_COLUMNS_MIN: usize = 22;
const BARS: [char; 8] = ['▁', '▂', '▃', '▄', '▅', '▆', '▇', '█'];

pub(super) fn print_reading(
    runnable: &RunnableDesign<'_>,
    catalog: &Catalog,
    terminal: &mut Terminal,
) -> Result<(), Stop> {
    let reading = runnable.graph().reading();
    terminal.title("The design, as Kvorum understood it")?;
    terminal.print_prose(&format!("{}.", reading.workload))?;
    writeln!(terminal)?;
    for (id, text) in &reading.boxes {
        match id.chars().count() < NAME_COLUMNS {
            true => terminal.print_named(id, NAME_COLUMNS, text)?,
            false => terminal.print_item("  ", 2, Style::new(), &format!("{id}: {text}"))?,
        }
    }
    print_parts(runnable.graph(), terminal)?;
    for operation in &reading.operations {
        writeln!(terminal)?;
        terminal.print_item("  ", 2, TITLE, &operation.title)?;
        for (number, (text, _)) in (1..).zip(&operation.steps) {
            terminal.print_beside(&format!("  {number:2}. "), Style::new(), text)?;
        }
    }
    print_tables(&review_tables(runnable.graph(), catalog), terminal)
}

pub(super) fn print_load_result(
    graph: &DesignGraph,
    load: &LoadResult,
    terminal: &mut Terminal,
) -> Result<(), Stop> {
    terminal.title("Load (a queueing model, not a measurement)")?;
    terminal.print_prose(&load.summary().join(" "))?;
    writeln!(terminal)?;
    print_charts(graph, load, terminal)?;
    print_notes(&load.notes, terminal)
}

pub(super) fn print_notes(notes: &[String], terminal: &mut Terminal) -> Result<(), Stop> {
    for note in notes {
        writeln!(terminal)?;
        terminal.print_item("Note: ", 6, Style::new(), note)?;
    }
    Ok(())
}

/// Returns the name by which the summary calls a box.
fn box_label(graph: &DesignGraph, id: &str) -> String {
    printable(graph.find_box(id).map_or(id, |it| graph.boxes[it].name())).to_string()
}

fn print_charts(
    graph: &DesignGraph,
    load: &LoadResult,
    terminal: &mut Terminal,
) -> Result<(), Stop> {
    let width = (terminal.columns() - 2 - NAME_COLUMNS - MAXIMUM_COLUMNS).min(CHART_COLUMNS_MAX);
    let seconds = load.overall.end_seconds;
    let (end, rest) = (format!("{seconds:.0} s"), width - 3);
    writeln!(
        terminal,
        "  {:NAME_COLUMNS$}{ASIDE}0 s{end:>rest$}{:>MAXIMUM_COLUMNS$}{ASIDE:#}",
        "", "highest"
    )?;
    // A full bar stands for the highest value, or for `full` if that is higher.
    let mut chart = |name: &str, values: Vec<Option<f64>>, full: f64, format: fn(f64) -> String| {
        let Some(highest) = values.iter().flatten().copied().reduce(f64::max) else {
            return Ok(());
        };
        let bars = render_sparkline(&values, highest.max(full), width);
        writeln!(
            terminal,
            "  {name:NAME_COLUMNS$}{bars}{:>MAXIMUM_COLUMNS$}",
            format(highest)
        )
    };
    let series = |value: fn(&LoadMetrics) -> Option<f64>| {
        load.timeline.iter().map(value).collect::<Vec<_>>()
    };
    let percent = |ratio: f64| format!("{:.0}%", ratio * 100.0);
    let rate = |rate: f64| format!("{}/s", format_with_commas(rate.round() as u64));
    chart("throughput", series(|it| Some(it.throughput)), 1.0, rate)?;
    if load.overall.retries > 0.0 {
        chart("retries", series(|it| Some(it.retries)), 1.0, rate)?;
    }
    chart("p50 latency", series(|it| it.p50_ms), 0.0, format_latency)?;
    chart("p99 latency", series(|it| it.p99_ms), 0.0, format_latency)?;
    chart("errors", series(|it| Some(it.error_ratio)), 1.0, percent)?;
    chart("cache hits", series(|it| it.hit_ratio), 1.0, percent)?;
    let has_regions = load.boxes.iter().any(|it| it.region > 1);
    for each in load
        .boxes
        .iter()
        .filter(|it| it.zone.is_none() && it.tier != MachineTier::Balancer)
    {
        let region = if has_regions {
            format!(" r{}", each.region)
        } else {
            String::new()
        };
        let name = format!(
            "{:.*}{region}",
            NAME_COLUMNS - 1 - region.len(),
            box_label(graph, &each.id)
        );
        let series = |values: &[f64]| values.iter().copied().map(Some).collect();
        chart(&name, series(&each.utilization), 1.0, |ratio| {
            match ratio < 100.0 {
                true => format!("{:.0}% busy", ratio * 100.0),
                false => ">9999% busy".to_owned(),
            }
        })?;
        if each.tier == MachineTier::Queue
            || load
                .backlogs
                .iter()
                .any(|it| it.id == each.id && it.peak > 0.0)
        {
            chart("  backlog", series(&each.queue), 1.0, |count| {
                format_with_commas(count.round() as u64)
            })?;
        }
    }
    for event in &load.events {
        let times = format!("{} to {} s", event.start_seconds, event.end_seconds);
        terminal.print_named(&times, NAME_COLUMNS, &event.text)?;
    }
    Ok(())
}

/// Draws `values` as `width` bars. Each bar shows the highest value in its period.
fn render_sparkline(values: &[Option<f64>], full: f64, width: usize) -> String {
    let bar = |column: usize| {
        let period =
            &values[column * values.len() / width..((column + 1) * values.len()).div_ceil(width)];
        let highest = period.iter().flatten().copied().reduce(f64::max);
        highest.map_or(' ', |value| {
            BARS[(value / full * (BARS.len() - 1) as f64).round() as usize]
        })
    };
    (0..width).map(bar).collect()
}

pub(super) fn print_cost(
    graph: &DesignGraph,
    cost: &MonthlyCost,
    terminal: &mut Terminal,
) -> Result<(), Stop> {
    writeln!(terminal)?;
    terminal.print_item("", 0, TITLE, &format!("Monthly cost ({})", cost.prices))?;
    let totals = [
        ("Total", cost.total_usd, TITLE),
        ("DynamoDB, on demand", cost.dynamodb_on_demand_usd, ASIDE),
        (
            "DynamoDB, provisioned",
            cost.dynamodb_provisioned_usd,
            ASIDE,
        ),
    ];
    let name = |item: &CostItem| match &item.id {
        Some(id) if cost.items.iter().filter(|it| it.name == item.name).count() > 1 => {
            format!("{} ({:.NAME_COLUMNS$})", item.name, box_label(graph, id))
        }
        _ => item.name.to_owned(),
    };
    let names = Vec::from_iter(cost.items.iter().map(name));
    let width = names
        .iter()
        .map(|it| it.chars().count())
        .fold(COST_COLUMNS_MIN, usize::max);
    for (name, usd, style) in cost
        .items
        .iter()
        .zip(&names)
        .map(|(it, name)| (name.as_str(), it.usd, Style::new()))
        .chain(totals)
    {
        let price = format!("${}", format_with_commas(usd as u64));
        writeln!(terminal, "  {style}{name:width$}{price:>14}{style:#}")?;
    }
    Ok(())
}

pub(super) fn print_findings(
    findings: &[CheckResult],
    terminal: &mut Terminal,
) -> Result<(), Stop> {
    for finding in findings {
        let steps = &finding.steps;
        let why = match finding.status {
            ClaimVerdict::Fails if steps.is_empty() => finding.explanation(),
            _ => finding.summary(),
        };
        print_row(status_word(finding.status), &finding.claim, terminal)?;
        print_remark(&why, terminal)?;
        for (index, step) in steps.iter().enumerate() {
            let style = if step.kind == "step" {
                Style::new()
            } else {
                BAD
            };
            let lead = format!("{:TEXT_COLUMN$}{:2}. ", "", index + 1);
            terminal.print_beside(&lead, style, &caption_with_wait(steps, index))?;
        }
        if let Some(fix) = &finding.fix {
            print_row(("", Style::new()), &fix.text, terminal)?;
        }
    }
    Ok(())
}
