//! Checks a design's claims or its requirements, as `kvorum design` does.

use std::sync::Arc;
use std::sync::atomic::AtomicBool;

use kvorum_course::estimate::Catalog;
use kvorum_design_board::{DesignReview, ReviewAnswers, ask_about_design, review_design};
use kvorum_design_check::{
    CounterexampleStep, caption_with_wait, check_random_runs_variable, run_cancelable,
};
use kvorum_design_scenarios::requirements::LOAD_FAULT_PREFIX;
use kvorum_design_scenarios::trial::{CheckResult, ClaimVerdict, ExampleRun};
use kvorum_load_model::run_or_reuse;

use super::parse_runnable;
use super::records::{ClaimResult, DesignCounterexample, RequirementResults, StoreFigure};
use super::requirements::{RequirementsError, RequirementsPlan, test_until_canceled};

const CANCELED: &str = "the check was canceled";

pub(super) fn check_claims(
    text: &str,
    catalog: &Catalog,
    cancel: &Arc<AtomicBool>,
) -> Result<Vec<ClaimResult>, String> {
    let runnable = parse_runnable(text, catalog)?;
    if runnable.claim_sentences().is_empty() {
        return Err("the design has no claims to check; name one, such as \"durable\"".to_owned());
    }
    check_random_runs_variable()?;
    let findings = test_until_canceled(cancel, &|index| runnable.test_claim(index));
    Ok(to_results(findings.ok_or(CANCELED)?, catalog))
}

pub(super) fn check_requirements(
    text: &str,
    catalog: &Catalog,
    twists: i64,
    cancel: &Arc<AtomicBool>,
) -> Result<RequirementResults, String> {
    let runnable = parse_runnable(text, catalog)?;
    let describe = |error| {
        match error {
        RequirementsError::NoScenario if twists != 0 => {
            "twists come from a scenario; give the design one, such as \"kv\"".to_owned()
        }
        RequirementsError::NoScenario => {
            "requirements come from a scenario; give the design one, such as \"kv\", list its store's parts, or \
             check its own claims"
                .to_owned()
        }
        RequirementsError::TooManyTwists { count } => {
            format!("twists must be from 0 to {count} in this scenario")
        }
    }
    };
    let plan = RequirementsPlan::new(&runnable, usize::try_from(twists).unwrap_or(usize::MAX))
        .map_err(describe)?;
    check_random_runs_variable()?;
    let report = plan.check(cancel).ok_or(CANCELED)?;
    // A scenario is judged with the built-in prices.
    let counted_catalog = match report.scenario {
        Some(_) => Catalog::built_in(),
        None => catalog,
    };
    let mut results = RequirementResults {
        results: to_results(report.counted().to_vec(), counted_catalog),
        ..RequirementResults::default()
    };
    if let Some(store) = report.store {
        if report.scenario.is_some() {
            results.extra_requirements = to_results(store.requirements, catalog);
        }
        results.trade_offs = to_results(store.trade_offs, catalog);
        results.figures = Vec::from_iter(store.figures.into_iter().map(|it| StoreFigure {
            id: it.id,
            title: it.title,
            value: it.value,
            unit: it.unit.trim(),
            text: it.text,
        }));
    }
    Ok(results)
}

pub(super) fn review(
    text: &str,
    answers: &ReviewAnswers,
    catalog: &Catalog,
    cancel: &Arc<AtomicBool>,
) -> Result<DesignReview, String> {
    check_random_runs_variable()?;
    let (asked, _) = ask_about_design(text, answers, catalog)?;
    run_cancelable(cancel, || {
        review_design(&asked.design, catalog, &mut |_| {})
    })
    .ok_or(CANCELED)?
}

fn to_results(findings: Vec<CheckResult>, catalog: &Catalog) -> Vec<ClaimResult> {
    Vec::from_iter(findings.into_iter().map(|it| to_result(it, catalog)))
}

fn to_result(finding: CheckResult, catalog: &Catalog) -> ClaimResult {
    let word = match finding.status {
        ClaimVerdict::Holds => "Holds",
        ClaimVerdict::Fails => "Fails",
        ClaimVerdict::Unknown => "Not tested",
    };
    let summary = finding.summary();
    let failed_run = finding
        .example
        .filter(|_| finding.status == ClaimVerdict::Fails);
    let counterexample = failed_run.map(|run| to_counterexample(run, finding.steps, catalog));
    let details = counterexample.as_ref().map_or_else(Vec::new, list_events);
    let mut lines = vec![format!("{word}: {}", finding.claim)];
    // A requirement's story ends with its summary.
    if !details.iter().any(|it| it.contains(&summary)) {
        lines.push(summary.clone());
    }
    lines.extend(details);
    lines.extend(finding.fix.as_ref().map(|it| it.text.clone()));
    ClaimResult {
        claim: finding.claim,
        verdict: finding.status,
        runs: finding.runs,
        summary,
        counterexample,
        fix: finding.fix,
        description: lines.join("\n  "),
    }
}

/// Returns a counterexample's numbered steps, or its description if it has none.
fn list_events(example: &DesignCounterexample) -> Vec<String> {
    let steps = &example.steps;
    let line = |index: usize| format!("{:2}. {}", index + 1, caption_with_wait(steps, index));
    match steps.len() {
        0 => vec![example.description.clone()],
        count => (0..count).map(line).collect(),
    }
}

fn to_counterexample(
    run: ExampleRun,
    steps: Vec<CounterexampleStep>,
    catalog: &Catalog,
) -> DesignCounterexample {
    let is_load_run = run.fault.starts_with(LOAD_FAULT_PREFIX);
    let draw_charts = || {
        let runnable = parse_runnable(&run.script, catalog).ok()?;
        Some(run_or_reuse(runnable.graph(), catalog).ok()?.to_svg())
    };
    DesignCounterexample {
        description: format!("{} {}", run.title, run.why),
        svg: is_load_run.then(draw_charts).flatten(),
        script: Some(run.script).filter(|it| !is_load_run && !it.is_empty()),
        steps,
    }
}
