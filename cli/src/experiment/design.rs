//! `kvorum design`: reviews a drawing, or checks a design file's claims and runs it through the load model.

use std::collections::BTreeMap;
use std::io::Write as _;
use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::thread;

use anstyle::Style;
use kvorum_course::estimate::Catalog;
use kvorum_design::{DesignDrawing, DesignGraph, DrawingError, IMPORT_BYTES_MAX};
use kvorum_design_board::{DesignReview, RunnableDesign, UNANSWERED, ask_about_design};
use kvorum_design_check::caption_with_wait;
use kvorum_design_scenarios::design::advice_before_fixes;
use kvorum_design_scenarios::trial::{CheckResult, ClaimVerdict, SearchProgress};
use kvorum_load_model::review_tables;
use kvorum_load_model::{
    CostItem, LoadMetrics, LoadResult, MachineTier, MonthlyCost, format_latency,
};
use serde_json::json;

use super::design_api::requirements::{RequirementsError, RequirementsPlan};
use super::design_input::{DesignInput, FILE_BYTES_MAX, invalid_file_error, read_file_or_stdin};
use super::design_library::{example_text, list_designs, saved_text};
use super::design_parts::print_parts;
use super::design_review::{
    ask_on_terminal, given_answers, missing_options, print_advice, print_questions, print_review,
    run_review,
};
use super::design_tables::print_tables;
use crate::args::DesignArgs;
use crate::console::numbers::format_with_commas;
use crate::console::terminal::{ASIDE, BAD, GOOD, TITLE, Terminal, printable};
use crate::exit::{Exit, Stop};
use crate::files::write_file;

/// The most threads that check claims.
const THREADS_MAX: usize = 8;
/// The widths of a chart's name and of its maximum, in characters.
const NAME_COLUMNS: usize = 16;
const MAXIMUM_COLUMNS: usize = 14;
const CHART_COLUMNS_MAX: usize = 40;
const COST_COLUMNS_MIN: usize = 22;
const STATUS_COLUMNS: usize = 12;
const BARS: [char; 8] = ['▁', '▂', '▃', '▄', '▅', '▆', '▇', '█'];

pub(crate) fn run_design_command(
    args: &DesignArgs,
    db: Option<&Path>,
    terminal: &mut Terminal,
) -> Result<Exit, Stop> {
    let catalog = match &args.catalog {
        Some(path) => Catalog::parse(&read_file_or_stdin(path, FILE_BYTES_MAX)?)
            .map_err(|message| invalid_file_error(path, &[message]))?,
        None => Catalog::built_in().clone(),
    };
    let (source, text) = match (&args.file, &args.example, &args.saved) {
        (Some(path), ..) => (path.as_path(), read_file_or_stdin(path, IMPORT_BYTES_MAX)?),
        (_, Some(name), _) => (
            Path::new(name),
            example_text(name).map_err(Stop::Usage)?.to_owned(),
        ),
        (.., Some(name)) => (Path::new(name), saved_text(name, db, terminal)?),
        _ => return list_designs(db, terminal),
    };
    let (mut input, mut answers) = (DesignInput::parse(source, text)?, given_answers(args)?);
    let invalid = |message| invalid_file_error(source, &[message]);
    let drawing = DesignDrawing::parse(&input.text).unwrap_or_default();
    let is_undecided = input.is_sketch() || drawing.review.contains_key(UNANSWERED);
    let has_questions = args.review || is_undecided && args.save.is_none();
    let is_reviewed = has_questions
        || args.questions
        || !answers.is_empty()
        || !drawing.review.is_empty() && args.save.is_none();
    if has_questions && terminal.is_interactive() && !args.json && !args.questions {
        ask_on_terminal(&input.source, &mut answers, &catalog, terminal)?;
    }
    let mut missing = Vec::new();
    if is_reviewed {
        let (asked, imported) =
            ask_about_design(&input.source, &answers, &catalog).map_err(invalid)?;
        (input.text, input.imported) = (asked.design.clone(), imported);
        input
            .imported
            .iter_mut()
            .for_each(|it| it.problem = asked.obstacle.clone().map(DrawingError::new));
        if args.questions {
            match args.json {
                true => terminal.print_json(&json!(asked))?,
                false => input
                    .print_import(terminal)
                    .and_then(|()| print_questions(&asked, terminal))?,
            }
            return Ok(Exit::Done);
        }
        missing = missing_options(&asked);
        if args.review && args.save.is_some() && !missing.is_empty() {
            return Err(invalid(format!(
                "the review can't be saved without its required answers; add these options:\n  {}",
                missing.join("\n  ")
            )));
        }
        if let Some(obstacle) = asked.obstacle.filter(|_| args.save.is_none()) {
            return Err(invalid(format!(
                "{obstacle}. To correct that, see --questions, or use --save design.toml and edit the file"
            )));
        }
    }
    if let Some(path) = &args.save {
        return input.save(source, path, terminal);
    }
    let review = is_reviewed
        .then(|| run_review(&input.text, &catalog, terminal))
        .transpose()
        .map_err(invalid)?;
    if let Some(review) = review.as_ref().filter(|_| !args.json) {
        print_review(review, terminal)?;
        print_advice(&missing, terminal)?;
        // The rest of the report is for what the review doesn't cover.
        if drawing.claims.is_empty()
            && drawing.events.is_empty()
            && args.requirements.is_none()
            && args.svg.is_none()
        {
            return Ok(Exit::Done);
        }
        writeln!(terminal)?;
    }
    run_design(args, source, &input, review.as_ref(), &catalog, terminal)
}

fn run_design(
    args: &DesignArgs,
    source: &Path,
    input: &DesignInput,
    review: Option<&DesignReview>,
    catalog: &Catalog,
    terminal: &mut Terminal,
) -> Result<Exit, Stop> {
    let runnable = super::design_input::parse_design(&input.text, catalog)
        .map_err(|problems| invalid_file_error(source, &problems))?;
    let plan = (args.requirements)
        .map(|twists| RequirementsPlan::new(&runnable, twists))
        .transpose()
        .map_err(|error| invalid_file_error(source, &[describe_requirements_error(&error)]))?;
    let load = runnable
        .run_load_model()
        .map_err(|error| invalid_file_error(source, &[error.message]))?;
    if let Some(path) = &args.svg {
        let mut inputs = args
            .catalog
            .iter()
            .chain(&args.file)
            .filter_map(|it| it.canonicalize().ok());
        if path
            .canonicalize()
            .is_ok_and(|output| inputs.any(|input| input == output))
        {
            let advice = "the charts would overwrite this input; choose another file";
            return Err(invalid_file_error(path, &[advice]));
        }
        write_file(path, &load.to_svg())?;
    }
    let spinner = terminal.spinner("Checking the claims".to_owned());
    let progress = |step: SearchProgress| {
        let verb = if step.curing {
            "Looking for a fix for"
        } else {
            "Checking"
        };
        spinner.set_message(format!("{verb} {:?}: run {}", step.claim, step.runs));
    };
    let claims = test_in_parallel(&|index| runnable.test_claim(index, &mut &progress));
    let checked = plan
        .and_then(|it| it.check(&Arc::default(), &progress))
        .unwrap_or_default();
    spinner.finish_and_clear();
    if args.json {
        let mut fields = vec![
            ("design", runnable.reading_json()),
            ("load", json!(load)),
            ("summary", json!(load.summary())),
            ("notes", json!(load.notes)),
            ("claims", json!(claims)),
        ];
        fields.extend(
            checked
                .scenario
                .as_ref()
                .map(|it| ("requirements", json!(it))),
        );
        fields.extend(checked.store.as_ref().map(|it| ("store", it.to_json())));
        fields.extend(input.imported.as_ref().map(|it| ("import", json!(it))));
        fields.extend(review.map(|it| ("review", json!(it))));
        // A JSON map would sort its keys, but the design comes first.
        let fields = Vec::from_iter(
            fields
                .iter()
                .map(|(name, value)| format!("\"{name}\":{value}")),
        );
        writeln!(terminal, "{{{}}}", fields.join(","))?;
    } else {
        if !claims.is_empty() || args.requirements.is_none() {
            print_claims(&claims, terminal)?;
        }
        if let Some(findings) = &checked.scenario {
            writeln!(terminal)?;
            terminal.title("Requirements (with the scenario's load and the built-in prices)")?;
            print_findings(findings, terminal)?;
        }
        if let Some(store) = &checked.store {
            store.print(checked.scenario.is_some(), terminal)?;
        }
        let has_fix = (claims.iter().chain(checked.counted())).any(|it| it.fix.is_some());
        let advice = advice_before_fixes(&input.text).filter(|_| has_fix);
        print_notes(advice.map(str::to_owned).as_slice(), terminal)?;
        print_notes(&runnable.warnings(), terminal)?;
        writeln!(terminal)?;
        print_load_result(runnable.graph(), &load, terminal)?;
        print_cost(runnable.graph(), &load.cost, terminal)?;
        writeln!(terminal)?;
        input.print_import(terminal)?;
        print_reading(&runnable, catalog, terminal)?;
    }
    Ok(Exit::from_check(
        claims
            .iter()
            .chain(checked.counted())
            .all(|it| it.status != ClaimVerdict::Fails),
    ))
}

/// Calls `test` with each index from 0 until it returns `None`, on all cores, and returns the findings in order.
pub(crate) fn test_in_parallel<Finding: Send>(
    test: &(dyn Fn(usize) -> Option<Finding> + Sync),
) -> Vec<Finding> {
    let next = AtomicUsize::new(0);
    let work = || {
        let indexes = std::iter::repeat_with(|| next.fetch_add(1, Ordering::Relaxed));
        Vec::from_iter(indexes.map_while(|index| Some((index, test(index)?))))
    };
    let findings: BTreeMap<usize, Finding> = thread::scope(|scope| {
        let cores = thread::available_parallelism()
            .map_or(1, usize::from)
            .min(THREADS_MAX);
        // This thread works too, so the command still finishes if it can't start any others.
        let helpers = Vec::from_iter(
            (1..cores).filter_map(|_| thread::Builder::new().spawn_scoped(scope, work).ok()),
        );
        let others = helpers.into_iter().flat_map(|it| {
            it.join()
                .unwrap_or_else(|panic| std::panic::resume_unwind(panic))
        });
        work().into_iter().chain(others).collect()
    });
    findings.into_values().collect()
}

fn describe_requirements_error(error: &RequirementsError) -> String {
    match error {
        RequirementsError::NoScenario => {
            "--requirements needs a scenario; add a line such as scenario = \"kv\"".to_owned()
        }
        RequirementsError::TooManyTwists { count } => {
            format!("its scenario has {count} twists; use --requirements={count} or less")
        }
    }
}

fn print_reading(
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

fn print_load_result(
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

fn print_cost(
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

fn print_claims(claims: &[CheckResult], terminal: &mut Terminal) -> Result<(), Stop> {
    if claims.is_empty() {
        return terminal.print_prose(
            "No guarantees were checked. To check some, start the file with a line such as claims = [\"durable\"]. \
             For a review, add --review. With a scenario, --requirements checks all of its requirements.",
        );
    }
    terminal.title("Claims (the real engine, on a small copy of the design)")?;
    print_findings(claims, terminal)
}

pub(super) fn print_findings(
    findings: &[CheckResult],
    terminal: &mut Terminal,
) -> Result<(), Stop> {
    for finding in findings {
        let steps = &finding.steps;
        let (status, style, why) = match finding.status {
            ClaimVerdict::Fails if !steps.is_empty() => ("fails", BAD, finding.summary()),
            ClaimVerdict::Holds => ("holds", GOOD, finding.summary()),
            ClaimVerdict::Fails => ("fails", BAD, finding.explanation()),
            ClaimVerdict::Unknown => ("not tested", TITLE, finding.summary()),
        };
        let indent = STATUS_COLUMNS + 2;
        terminal.print_item(
            format!("  {style}{status:STATUS_COLUMNS$}{style:#}"),
            indent,
            Style::new(),
            &finding.claim,
        )?;
        terminal.print_item(" ".repeat(indent), indent, ASIDE, &why)?;
        for (index, step) in steps.iter().enumerate() {
            let style = if step.kind == "step" {
                Style::new()
            } else {
                BAD
            };
            let caption = caption_with_wait(steps, index);
            terminal.print_beside(&format!("{:indent$}{:2}. ", "", index + 1), style, &caption)?;
        }
        if let Some(fix) = &finding.fix {
            terminal.print_item(" ".repeat(indent), indent, Style::new(), &fix.text)?;
        }
    }
    Ok(())
}
