//! `kvorum design`: reviews a drawing, or checks a design file's claims and runs it through the load model.

use std::collections::BTreeMap;
use std::io::Write as _;
use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::thread;

use kvorum_course::estimate::Catalog;
use kvorum_design::{DesignDrawing, DrawingError, IMPORT_BYTES_MAX, format_dollars};
use kvorum_design_board::{
    CheckObserver, DesignReview, RunnableDesign, UNANSWERED, ask_about_design,
};
use kvorum_design_check::{CheckEffort, CheckResult, ClaimVerdict, ResultOverview};
use kvorum_design_scenarios::design::advice_before_fixes;
use kvorum_load_model::LoadResult;
use serde_json::json;

use super::design_api::requirements::{RequirementsError, RequirementsPlan, RequirementsReport};
use super::design_input::{DesignInput, FILE_BYTES_MAX, invalid_file_error, read_file_or_stdin};
use super::design_library::{example_text, list_designs, saved_text};
use super::design_live::LiveView;
use super::design_overview::{print_headline, print_rows};
use super::design_record::{
    print_cost, print_findings, print_load_result, print_notes, print_reading,
};
use super::design_review::{
    ask_on_terminal, given_answers, missing_options, print_advice, print_questions, print_review,
    run_review,
};
use crate::args::DesignArgs;
use crate::console::terminal::{ASIDE, TITLE, Terminal};
use crate::exit::{Exit, Stop};
use crate::files::write_file;

/// The most threads that check claims.
const THREADS_MAX: usize = 8;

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
        .then(|| run_review(&input.text, &catalog, args.json, terminal))
        .transpose()
        .map_err(invalid)?;
    if let Some(review) = review.as_ref().filter(|_| !args.json) {
        print_review(review, args.details, terminal)?;
        print_advice(&missing, args.details, terminal)?;
        // The rest of the report is for what the review doesn't cover.
        if drawing.claims.is_empty()
            && drawing.events.is_empty()
            && args.requirements.is_none()
            && args.svg.is_none()
        {
            // The options to add are the last word on a review that checked nothing.
            if missing.is_empty() {
                let worst = review.findings.first();
                let worst = worst.map(|it| format!(" The worst: {} {}", it.text, it.fix));
                repeat_verdict(
                    &(review.headline.clone() + &worst.unwrap_or_default()),
                    terminal,
                )?;
            }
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
    let run_load = || {
        let load = runnable.run_load_model();
        load.map_err(|error| invalid_file_error(source, &[error.message]))
    };
    // The design's own load run can wait for the checks, unless an invalid event has to stop them.
    let has_events = !runnable.graph().drawing.events.is_empty();
    let early_load = (has_events || args.svg.is_some())
        .then(run_load)
        .transpose()?;
    if let Some((path, load)) = args.svg.as_ref().zip(early_load.as_ref()) {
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
    let (claims, requirements) = check_design(&runnable, plan.as_ref(), args.json, terminal);
    let mut report = DesignReport {
        runnable: &runnable,
        input,
        claims,
        requirements,
    };
    let overview = report.overview();
    let has_checks = plan.is_some() || !report.claims.is_empty();
    let is_brief = has_checks && !args.details && !args.json;
    if has_checks && !args.json {
        print_headline(&overview, terminal)?;
    }
    if is_brief {
        print_rows(&overview, terminal)?;
        report.print_notes(terminal)?;
    }
    if let Some(plan) = &plan {
        let live = LiveView::start(
            "Checking the store's other requirements",
            args.json,
            terminal,
        );
        let progress = &|step| live.show_progress(&step);
        plan.check_uncounted(&mut report.requirements, &Arc::default(), progress);
    }
    let load = || early_load.map_or_else(run_load, Ok);
    match (args.json, is_brief) {
        (true, _) => report.print_json(&load()?, review, terminal)?,
        // A scenario's requirements have judged the load and the bill.
        (_, true) if report.requirements.scenario.is_some() => {
            report.print_rest_briefly(None, terminal)?
        }
        (_, true) => report.print_rest_briefly(Some(&load()?), terminal)?,
        _ => report.print_record(&load()?, catalog, terminal)?,
    }
    if has_checks && !args.json {
        repeat_verdict(&overview.headline, terminal)?;
    }
    Ok(Exit::from_check(overview.status != ClaimVerdict::Fails))
}

/// The start of a long result has scrolled out of a terminal by now.
fn repeat_verdict(headline: &str, terminal: &mut Terminal) -> Result<(), Stop> {
    if terminal.is_stdout_terminal() {
        writeln!(terminal)?;
        terminal.print_item("", 0, TITLE, headline)?;
    }
    Ok(())
}

/// Tests the claims and the requirements that count. A terminal shows each failure and each fix as soon as it is known.
fn check_design(
    runnable: &RunnableDesign<'_>,
    plan: Option<&RequirementsPlan<'_>>,
    is_json: bool,
    terminal: &Terminal,
) -> (Vec<CheckResult>, RequirementsReport) {
    let live = LiveView::start("Checking the design", is_json, terminal);
    let observer = CheckObserver {
        progress: &|step| live.show_progress(&step),
        found: &|result| live.show_result(result),
    };
    let test_claims =
        |effort| test_in_parallel(&|index| runnable.test_claim_with(index, &effort, observer));
    if live.is_watched() {
        plan.inspect(|it| it.find_early_failures(observer));
        test_claims(CheckEffort::WithoutRandomRuns);
    }
    let requirements = plan.and_then(|it| it.check_counted(&Arc::default(), observer));
    (
        test_claims(CheckEffort::default()),
        requirements.unwrap_or_default(),
    )
}

struct DesignReport<'a> {
    runnable: &'a RunnableDesign<'a>,
    input: &'a DesignInput,
    claims: Vec<CheckResult>,
    requirements: RequirementsReport,
}

impl DesignReport<'_> {
    /// Sums up the results that count. A claim that is also a requirement appears once, unless its verdicts differ.
    fn overview(&self) -> ResultOverview {
        let required = self.requirements.counted();
        let claims = self.claims.iter().filter(|own| {
            (required.iter()).all(|it| it.claim != own.claim || it.status != own.status)
        });
        ResultOverview::new(required.iter().chain(claims).map(CheckResult::brief))
    }

    /// Prints what a reader has to know before following a fix or trusting a verdict.
    fn print_notes(&self, terminal: &mut Terminal) -> Result<(), Stop> {
        let mut results = self.claims.iter().chain(self.requirements.counted());
        let has_fix = results.any(|it| it.fix.is_some());
        let advice = advice_before_fixes(&self.input.text).filter(|_| has_fix);
        print_notes(advice.map(str::to_owned).as_slice(), terminal)?;
        print_notes(&self.runnable.warnings(), terminal)
    }

    fn print_rest_briefly(
        &self,
        load: Option<&LoadResult>,
        terminal: &mut Terminal,
    ) -> Result<(), Stop> {
        let has_scenario = self.requirements.scenario.is_some();
        if let Some(store) = &self.requirements.store {
            store.print_briefly(has_scenario, terminal)?;
        }
        if let Some(load) = load {
            writeln!(terminal)?;
            terminal.title("Load (a queueing model, not a measurement)")?;
            let cost = format_dollars(load.cost.total_usd);
            let summary = load.summary().join(" ");
            terminal.print_prose(&format!("{summary} Monthly cost: {cost}."))?;
        }
        writeln!(terminal)?;
        let advice = "For the runs behind each verdict, add --details.";
        terminal.print_item("", 0, ASIDE, advice)
    }

    fn print_record(
        &self,
        load: &LoadResult,
        catalog: &Catalog,
        terminal: &mut Terminal,
    ) -> Result<(), Stop> {
        let RequirementsReport { scenario, store } = &self.requirements;
        if !self.claims.is_empty() {
            writeln!(terminal)?;
            terminal.title("Claims (the real engine, on a small copy of the design)")?;
            print_findings(&self.claims, terminal)?;
        } else if scenario.is_none() && store.is_none() {
            terminal.print_prose(
                "No guarantees were checked. To check some, start the file with a line such as claims = [\"durable\"]. \
                 For a review, add --review. With a scenario, --requirements checks all of its requirements.",
            )?;
        }
        if let Some(findings) = scenario {
            writeln!(terminal)?;
            terminal.title("Requirements (with the scenario's load and the built-in prices)")?;
            print_findings(findings, terminal)?;
        }
        if let Some(store) = store {
            store.print(scenario.is_some(), terminal)?;
        }
        self.print_notes(terminal)?;
        writeln!(terminal)?;
        print_load_result(self.runnable.graph(), load, terminal)?;
        print_cost(self.runnable.graph(), &load.cost, terminal)?;
        writeln!(terminal)?;
        self.input.print_import(terminal)?;
        print_reading(self.runnable, catalog, terminal)
    }

    fn print_json(
        &self,
        load: &LoadResult,
        review: Option<&DesignReview>,
        terminal: &mut Terminal,
    ) -> Result<(), Stop> {
        let RequirementsReport { scenario, store } = &self.requirements;
        let mut fields = vec![
            ("design", self.runnable.reading_json()),
            ("load", json!(load)),
            ("summary", json!(load.summary())),
            ("notes", json!(load.notes)),
            ("claims", json!(self.claims)),
        ];
        fields.extend(scenario.as_ref().map(|it| ("requirements", json!(it))));
        fields.extend(store.as_ref().map(|it| ("store", it.to_json())));
        fields.extend(self.input.imported.as_ref().map(|it| ("import", json!(it))));
        fields.extend(review.map(|it| ("review", json!(it))));
        // A JSON map would sort its keys, but the design comes first.
        let fields = Vec::from_iter(
            fields
                .iter()
                .map(|(name, value)| format!("\"{name}\":{value}")),
        );
        Ok(writeln!(terminal, "{{{}}}", fields.join(","))?)
    }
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
