//! Turns a template into a question by running the design. A question without a clear result isn't asked.

use kvorum_design::{BoxIndex, DesignGraph, SettingsByName, SystemClaim};
use kvorum_design_check::{CheckResult, CounterexampleStep, join_with_and, steps_on_open_store};
use kvorum_estimator::Catalog;
use kvorum_load_model::LoadResult;
use kvorum_load_model::run_or_reuse;

use super::subject::QuestionSubject;
use super::template::{ClaimOption, Measurement, QuestionTemplate, TEMPLATES};
use super::{BoardOption, BoardQuestion, QuestionRun};
use crate::cause::{find_cause_of_run, harm_of};
use crate::requirements::{LOAD_FAULT_PREFIX, with_health_checks};
use crate::trial::ClaimVerdict;

/// Between these error ratios, it isn't clear whether a kind of request fails.
const UNCLEAR_ERROR_RATIOS: core::ops::Range<f64> = 0.0001..0.002;
/// A design that is fuller than this gets questions about less data, which fills it to the target.
const FILL_MAX: f64 = 0.75;
const FILL_TARGET: f64 = 0.4;

/// Returns the subject with fewer keys if it is short of space. A full store rejects writes, which hides every other effect.
fn with_data_that_fits(subject: &QuestionSubject) -> Option<QuestionSubject> {
    let fill = Some(run_load(&subject.graph)?.mean_fill).filter(|&it| it > FILL_MAX)?;
    let keys = subject.graph.workload.keys * FILL_TARGET / fill;
    let mut lighter = subject.clone();
    lighter
        .graph
        .drawing
        .workload
        .set("keys", format!("{keys:.0}"));
    lighter.graph = lighter.graph.drawing.read().ok()?;
    Some(lighter)
}

/// Builds the question about one box.
pub(super) fn build_question(
    subject: &QuestionSubject,
    template: &QuestionTemplate,
    index: BoxIndex,
) -> Option<BoardQuestion> {
    let mut say = subject.fill(index, &template.say)?;
    let lighter = match template.measure {
        Measurement::FirstThatHolds(_) => None,
        Measurement::FailingRequests(_) => with_data_that_fits(subject),
    };
    if lighter.is_some() {
        say.insert_str(
            0,
            "The required data would leave your store little or no free space, so suppose for now that there is less data. ",
        );
    }
    let mut subject = lighter.unwrap_or_else(|| subject.clone());
    let faults = template.faults.as_deref().unwrap_or("implied");
    subject.limit_faults(faults);
    let subject = &subject;
    if let Some(claim) = &template.requires
        && !holds(subject, &subject.graph, &subject.fill(index, claim)?)
    {
        return None;
    }
    let found = match &template.measure {
        Measurement::FailingRequests(events) => find_failing_requests(subject, template, events)?,
        Measurement::FirstThatHolds(options) => find_first_that_holds(subject, index, options)?,
    };
    let has_answer = found.options.iter().any(|it| it.is_right);
    has_answer.then(|| BoardQuestion {
        id: template.id.clone(),
        dimension: "deep-dives".to_owned(),
        difficulty: 2,
        topic: template.id.clone(),
        question: say,
        hint: template.hint.clone(),
        given: [
            Vec::from_iter(TEMPLATES.faults[faults].say.clone()),
            subject.assumptions(&template.id, subject.used_boxes()),
        ]
        .concat(),
        ..found
    })
}

fn option(text: &str, is_right: bool) -> BoardOption {
    BoardOption {
        text: text.to_owned(),
        is_right,
        ..BoardOption::default()
    }
}

pub(super) fn run_load(graph: &DesignGraph) -> Option<LoadResult> {
    run_or_reuse(graph, Catalog::built_in()).ok()
}

fn at_rate(graph: &DesignGraph, rate: f64) -> Option<DesignGraph> {
    let mut drawing = graph.drawing.clone();
    drawing
        .workload
        .set("rate", format!("{:.0}", rate.max(1.0)));
    drawing.read().ok()
}

fn find_failing_requests(
    subject: &QuestionSubject,
    template: &QuestionTemplate,
    events: &[String],
) -> Option<BoardQuestion> {
    let rate = subject.graph.workload.rate * template.traffic.unwrap_or(1.0);
    let graph = at_rate(&subject.graph, rate)?;
    // With several regions, an event strikes only the first one, which isn't what the question says.
    if graph.regions.count > 1
        || run_load(&graph)?.overall.error_ratio >= UNCLEAR_ERROR_RATIOS.start
    {
        return None;
    }
    let balanced = with_health_checks(&graph);
    let addition = match balanced {
        Some(_) => {
            " The run adds a load balancer to your design, whose health checks steer clients away from dead nodes."
        }
        None => "",
    };
    let mut drawing = balanced.unwrap_or(graph).drawing;
    drawing.workload.set("duration", "20s");
    drawing.workload.extend(template.workload.clone());
    drawing.events = Vec::from_iter(events.iter().map(|it| format!("2s: {it}")));
    let graph = drawing.read().ok()?;
    let load = run_load(&graph)?;
    let (mut fails, mut failing) = ([false; 2], Vec::new());
    for each in &load.operations {
        let ratio = each.settled.error_ratio;
        if UNCLEAR_ERROR_RATIOS.contains(&ratio) {
            return None;
        }
        if ratio >= UNCLEAR_ERROR_RATIOS.end {
            let operation = graph.operations.iter().find(|it| it.name == each.name)?;
            fails[usize::from(!operation.is_read())] = true;
            failing.push(match ratio {
                1.0.. => format!("all \"{}\" requests", each.name),
                _ => format!("{:.1}% of the \"{}\" requests", 100.0 * ratio, each.name),
            });
        }
    }
    let mut findings = vec![match failing.is_empty() {
        true => "every request succeeds".to_owned(),
        false => format!("{} fail", join_with_and(&failing)),
    }];
    if let Some(backlog) = load.backlogs.iter().find(|it| it.is_growing) {
        let holder = graph.boxes[graph.find_box(&backlog.id)?].name();
        findings.push(format!("the backlog in \"{holder}\" keeps growing"));
    }
    let options = [
        ("No requests", [false, false]),
        ("Only reads, some or all", [true, false]),
        ("Only writes, some or all", [false, true]),
        ("Both reads and writes", [true, true]),
    ];
    Some(BoardQuestion {
        options: options
            .map(|(text, failing)| option(text, failing == fails))
            .into(),
        why: format!(
            "At the end of the run, {}.{addition}",
            findings.join(", and ")
        ),
        run: Some(subject.load_run(&graph)),
        ..BoardQuestion::default()
    })
}

/// Returns the description and the run of a counterexample.
fn counterexample(
    subject: &QuestionSubject,
    graph: &DesignGraph,
    finding: CheckResult,
) -> Option<(String, QuestionRun)> {
    let example = finding.example?;
    // A script on the store alone has no steps on the board, so its fault and its result stand in for them.
    let outline =
        [("fault", &example.title), ("violation", &example.why)].map(|(kind, caption)| {
            CounterexampleStep {
                seconds: 0.0,
                kind: kind.to_owned(),
                boxes: Vec::new(),
                arrow: false,
                caption: caption.clone(),
                inside: None,
            }
        });
    let run = QuestionRun {
        claim: finding.claim,
        store_steps: steps_on_open_store(graph, &finding.steps).filter(|_| subject.designs_store()),
        store_script: (finding.steps.is_empty() && !example.fault.starts_with(LOAD_FAULT_PREFIX))
            .then(|| example.script.clone()),
        script: example.script,
        steps: match finding.steps.is_empty() {
            true => outline.into(),
            false => finding.steps,
        },
        ..subject.load_run(graph)
    };
    Some((format!("{} {}", example.title, example.why), run))
}

fn holds(subject: &QuestionSubject, graph: &DesignGraph, claim: &str) -> bool {
    subject
        .search(graph, claim)
        .is_some_and(|it| it.status == ClaimVerdict::Holds)
}

fn find_first_that_holds(
    subject: &QuestionSubject,
    index: BoxIndex,
    options: &[ClaimOption],
) -> Option<BoardQuestion> {
    let mut question = BoardQuestion::default();
    for each in options {
        question
            .options
            .push(option(&subject.fill(index, &each.say)?, false));
    }
    // Each option promises more than the next, so a counterexample also rules out the earlier ones.
    let (graph, mut ruled_out) = (&subject.graph, Vec::new());
    for (each, offered) in options.iter().zip(&mut question.options) {
        if let Some(claim) = &each.claim {
            let mut claim = subject.fill(index, claim)?;
            if let Some(also) = &each.also
                && holds(subject, graph, &claim)
            {
                claim = subject.fill(index, also)?;
            }
            let finding = subject.search(graph, &claim)?;
            if finding.status == ClaimVerdict::Fails {
                let (story, run) = counterexample(subject, graph, finding)?;
                if subject.finds_causes {
                    let harm = harm_of(SystemClaim::parse(&claim, graph).ok()?.guarantee);
                    offered.cause = find_cause_of_run(graph, harm, &|it, effort| {
                        subject.check(it, &claim, effort)
                    });
                    question.cause.clone_from(&offered.cause);
                }
                ruled_out.push(format!("\"{}\"", offered.text));
                let names = join_with_and(&ruled_out);
                question.why = format!("Here is a run that rules out {names}. {story}");
                offered.refutation =
                    Some((format!("Here is what goes wrong. {story}"), run.clone()));
                question.run = Some(run);
                continue;
            }
            question.why = format!(
                "The right answer held in {} runs. {}",
                finding.runs, question.why
            )
            .trim_end()
            .to_owned();
        }
        offered.is_right = true;
        break;
    }
    // The last counterexample shows the right answer.
    let refuted = question.options.iter().rfind(|it| it.refutation.is_some());
    if let Some(last) = refuted.cloned() {
        for each in question
            .options
            .iter_mut()
            .filter(|it| it.refutation.is_some())
        {
            each.refutation.clone_from(&last.refutation);
            each.cause.clone_from(&last.cause);
        }
    }
    Some(question)
}
