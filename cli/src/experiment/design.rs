//! `kvorum design`: runs a design file through the load model, and checks its claims in the simulator.

use std::io::{self, Write as _};
use std::path::Path;

use anstyle::Style;
use kvorum::live::{read_text, text};
use kvorum_lessons::estimate::Catalog;
use kvorum_lessons::interview::design::board::RunnableDesign;
use kvorum_lessons::interview::requirements::{self, Requirements};
use kvorum_lessons::interview::trial::{ClaimFinding, ClaimStatus, test_claim_at_index};
use kvorum_load_model::{LoadMetrics, LoadResult, MonthlyCost, format_latency};
use serde_json::json;

use crate::args::DesignArgs;
use crate::console::numbers::format_with_commas;
use crate::console::terminal::{ASIDE, BAD, GOOD, TITLE, Terminal};
use crate::exit::{Exit, Stop};
use crate::files::{STANDARD, write_file};

/// The maximum size of a design file or a catalog, in bytes.
const FILE_BYTES_MAX: usize = 1 << 20;
/// The widths of a chart's name and of its maximum, in characters.
const NAME_COLUMNS: usize = 16;
const MAXIMUM_COLUMNS: usize = 14;
const CHART_COLUMNS_MAX: usize = 40;
const STATUS_COLUMNS: usize = 12;
const BARS: [char; 8] = ['▁', '▂', '▃', '▄', '▅', '▆', '▇', '█'];

pub(crate) fn run_design_command(args: &DesignArgs, terminal: &mut Terminal) -> Result<Exit, Stop> {
    let catalog = match &args.catalog {
        Some(path) => Catalog::parse(&read_file_or_stdin(path)?)
            .map_err(|message| invalid_file_error(path, &[message]))?,
        None => Catalog::built_in().clone(),
    };
    let runnable = RunnableDesign::parse(&read_file_or_stdin(&args.file)?, &catalog)
        .map_err(|problems| invalid_file_error(&args.file, &problems))?;
    let requirements = match args.requirements {
        Some(twists) => Some(
            find_requirements(&runnable, twists)
                .map_err(|message| invalid_file_error(&args.file, &[message]))?,
        ),
        None => None,
    };
    let load = runnable
        .run_load_model()
        .map_err(|error| invalid_file_error(&args.file, &[error.message]))?;
    if let Some(path) = &args.svg {
        let mut inputs = args
            .catalog
            .iter()
            .chain([&args.file])
            .filter_map(|it| it.canonicalize().ok());
        if path
            .canonicalize()
            .is_ok_and(|output| inputs.any(|input| input == output))
        {
            return Err(invalid_file_error(
                path,
                &["the charts would overwrite this input; choose another file".to_owned()],
            ));
        }
        write_file(path, &load.to_svg())?;
    }
    if !args.json {
        print_load_result(&load, runnable.omission_notes(), terminal)?;
        print_cost(&load.cost, terminal)?;
        terminal.flush()?;
    }
    let spinner = terminal.spinner("Checking the claims".to_owned());
    let claims: Vec<ClaimFinding> = runnable.design().map_or_else(Vec::new, |design| {
        (0..)
            .map_while(|index| test_claim_at_index(design, index))
            .collect()
    });
    let checked: Vec<ClaimFinding> = requirements
        .iter()
        .zip(runnable.design())
        .flat_map(|(requirements, design)| {
            requirements
                .checks()
                .iter()
                .map(|check| check.run(design, &mut |_| {}))
        })
        .collect();
    spinner.finish_and_clear();
    if args.json {
        let mut results = json!({ "load": load, "summary": load.summary(), "notes": runnable.omission_notes(), "claims": claims });
        if requirements.is_some() {
            results["requirements"] = json!(checked);
        }
        writeln!(terminal, "{results}")?;
    } else {
        print_claims(&claims, terminal)?;
        if requirements.is_some() {
            writeln!(terminal)?;
            terminal.title("Requirements (with the scenario's load and the built-in prices)")?;
            print_findings(&checked, terminal)?;
        }
    }
    Ok(Exit::from_check(
        claims
            .iter()
            .chain(&checked)
            .all(|it| it.status != ClaimStatus::Fell),
    ))
}

fn find_requirements(runnable: &RunnableDesign<'_>, twists: usize) -> Result<Requirements, String> {
    let design = runnable
        .design()
        .ok_or("--requirements needs a scenario; add a line such as scenario = \"kv\"")?;
    match requirements::scenario_twists(design.scenario).count() {
        count if twists > count => Err(format!(
            "its scenario has {count} twists; use --requirements={count} or less"
        )),
        _ => Ok(Requirements::new(design.scenario, twists)),
    }
}

fn read_file_or_stdin(path: &Path) -> Result<String, Stop> {
    let text = match path == Path::new(STANDARD) {
        true => text::read(io::stdin().lock(), FILE_BYTES_MAX),
        false => read_text(path, FILE_BYTES_MAX),
    };
    text.map_err(|error| {
        invalid_file_error(path, &[format!("{error}; give the path of a TOML file")])
    })
}

fn invalid_file_error(path: &Path, problems: &[String]) -> Stop {
    let lines = problems
        .iter()
        .map(|problem| format!("{}: {problem}", path.display()));
    Stop::Usage(lines.collect::<Vec<_>>().join("\n"))
}

fn print_load_result(
    load: &LoadResult,
    notes: &[String],
    terminal: &mut Terminal,
) -> Result<(), Stop> {
    terminal.title("Load (a queueing model, not a measurement)")?;
    terminal.print_prose(&load.summary().join(" "))?;
    writeln!(terminal)?;
    print_charts(load, terminal)?;
    for note in notes {
        writeln!(terminal)?;
        terminal.print_item("Note: ", 6, Style::new(), note)?;
    }
    Ok(())
}

fn print_charts(load: &LoadResult, terminal: &mut Terminal) -> Result<(), Stop> {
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
    for tier in load.boxes.iter().filter(|it| it.zone.is_none()) {
        let job = tier.tier.machine_name().trim_end_matches(" node");
        let name = match has_regions {
            true => format!("{job} r{}", tier.region),
            false => job.to_owned(),
        };
        let values = tier.utilization.iter().copied().map(Some).collect();
        chart(&name, values, 1.0, |ratio| {
            format!("{:.0}% busy", ratio * 100.0)
        })?;
    }
    for event in &load.events {
        let times = format!("{} to {} s", event.start_seconds, event.end_seconds);
        terminal.print_item(
            format!("  {times:NAME_COLUMNS$}"),
            NAME_COLUMNS + 2,
            Style::new(),
            &event.text,
        )?;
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

fn print_cost(cost: &MonthlyCost, terminal: &mut Terminal) -> Result<(), Stop> {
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
    for (name, usd, style) in cost
        .items
        .iter()
        .map(|it| (it.name, it.usd, Style::new()))
        .chain(totals)
    {
        let price = format!("${}", format_with_commas(usd as u64));
        writeln!(terminal, "  {style}{name:22}{price:>14}{style:#}")?;
    }
    Ok(())
}

fn print_claims(claims: &[ClaimFinding], terminal: &mut Terminal) -> Result<(), Stop> {
    writeln!(terminal)?;
    if claims.is_empty() {
        return terminal.print_prose(
            "No guarantees were checked. To check some, give the file a scenario and claims.",
        );
    }
    terminal.title("Claims (the real engine, on a small cluster without this load)")?;
    print_findings(claims, terminal)
}

fn print_findings(findings: &[ClaimFinding], terminal: &mut Terminal) -> Result<(), Stop> {
    for finding in findings {
        let (status, style, why) = match finding.status {
            ClaimStatus::Held => ("holds", GOOD, finding.summary.clone()),
            ClaimStatus::Fell => ("fails", BAD, finding.explanation()),
            ClaimStatus::Untested => ("not tested", TITLE, finding.summary.clone()),
        };
        let indent = STATUS_COLUMNS + 2;
        terminal.print_item(
            format!("  {style}{status:STATUS_COLUMNS$}{style:#}"),
            indent,
            Style::new(),
            &finding.claim,
        )?;
        terminal.print_item(" ".repeat(indent), indent, ASIDE, &why)?;
        if let Some(cure) = &finding.cure {
            terminal.print_item(" ".repeat(indent), indent, Style::new(), &cure.text)?;
        }
    }
    Ok(())
}
