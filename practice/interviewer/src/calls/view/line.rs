//! Describes an interview's transcript, and the runs in it.

use std::cell::OnceCell;

use kvorum_design_check::{
    ClaimVerdict, CounterexampleStep, FaultFootprint, ResultOverview, steps_on_open_store,
};
use kvorum_estimator::Catalog;
use serde::Serialize;

use crate::board_question::{QuestionRun, asked_questions};
use crate::design::SettingEdit;
use crate::estimates::CheckedEstimate;
use crate::measure::{self, CheckedPrediction, CostRow, RecordedRun};
use crate::practice;
use crate::requirements::Requirements;
use crate::run_review::describe_limits;
use crate::session::Session;
use crate::transcript::{Change, Event};

#[derive(Serialize)]
pub(super) struct TranscriptLine<'a> {
    #[serde(flatten)]
    line: InterviewLine<'a>,
    /// The index of its entry in the journal.
    entry: usize,
    /// The points of a strong answer, in practice mode or after the interview.
    #[serde(skip_serializing_if = "Option::is_none")]
    strong: Option<Vec<String>>,
    /// That whole answer, if its points only describe it.
    #[serde(skip_serializing_if = "Option::is_none")]
    strong_text: Option<&'static str>,
    /// The positions of the points that the candidate ticked.
    #[serde(skip_serializing_if = "Option::is_none")]
    ticked: Option<Vec<usize>>,
}

#[derive(Serialize)]
#[serde(tag = "who", rename_all = "lowercase")]
enum InterviewLine<'a> {
    Phase {
        text: &'a str,
    },
    You {
        text: &'a str,
    },
    Interviewer(InterviewerLine<'a>),
    Estimates {
        text: String,
        estimates: &'a [CheckedEstimate],
    },
    /// The interviewer's response to the predictions for the first run.
    Predictions {
        text: String,
        predictions: Vec<CheckedPrediction<'a>>,
    },
    #[serde(untagged)]
    Run(InterviewRun<'a>),
}

#[derive(Default, Serialize)]
struct InterviewerLine<'a> {
    text: &'a str,
    /// The language model that said it.
    #[serde(skip_serializing_if = "Option::is_none")]
    model: Option<&'a str>,
    /// The question about the board that it asks.
    #[serde(skip_serializing_if = "Option::is_none")]
    question: Option<String>,
    /// The result of such a question: the answer's credit, and the run that shows it.
    #[serde(skip_serializing_if = "Option::is_none")]
    credit: Option<Option<f64>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    run: Option<Option<QuestionRun>>,
}

#[derive(Serialize)]
#[serde(tag = "who", rename = "run")]
pub(in crate::calls) struct InterviewRun<'a> {
    claims: Vec<InterviewClaim<'a>>,
    /// The headline, and the order and the groups in which to show the claims.
    overview: ResultOverview,
    /// Whether the candidate has yet to ask for the fixes.
    hides_fixes: bool,
    changes: &'a [Change],
    unclaimed: Vec<String>,
    costs: &'a [CostRow],
    design: Option<&'a str>,
    /// The requests per second that were required, if the run is recorded.
    #[serde(skip_serializing_if = "Option::is_none")]
    peak_rate: Option<f64>,
}

#[derive(Serialize)]
struct InterviewClaim<'a> {
    claim: &'a str,
    status: ClaimVerdict,
    required: bool,
    /// Whether the result comes from the load model, in which case `script` is a design file.
    load: bool,
    /// What limits a pass, such as a fault that the scenario waives.
    #[serde(skip_serializing_if = "Option::is_none")]
    limits: Option<String>,
    why: &'a str,
    script: &'a str,
    #[serde(skip_serializing_if = "Option::is_none")]
    steps: Option<Vec<CounterexampleStep>>,
    /// The same run as the open store plays it, if only one store takes part.
    store_steps: Option<Vec<CounterexampleStep>>,
    step: Option<usize>,
    runs: Option<u32>,
    fault: Option<String>,
    cure_edits: Option<Vec<SettingEdit>>,
    hit: Option<FaultFootprint>,
}

pub(super) fn describe_transcript(session: &Session) -> Vec<TranscriptLine<'_>> {
    let mut runs = measure::runs(session).into_iter();
    let strong = practice::strong_answers(session);
    let mut has_spoken = false;
    let mut lines = Vec::new();
    let at_board = asked_questions(&session.transcript);
    let spoken = |text| InterviewerLine {
        text,
        ..InterviewerLine::default()
    };
    for (entry, event) in session.transcript.events().enumerate() {
        let line = match event {
            Event::Asked { say } | Event::Told { say }
                if let Some(it) = at_board
                    .iter()
                    .find(|it| say.starts_with(&it.question.question)) =>
            {
                InterviewLine::Interviewer(InterviewerLine {
                    question: Some(it.question.question.clone()),
                    ..spoken(say)
                })
            }
            Event::Told { say }
                if let Some(it) = at_board.iter().find(|it| it.result_entry == Some(entry)) =>
            {
                InterviewLine::Interviewer(InterviewerLine {
                    credit: Some(it.is_answered().then(|| it.credit())),
                    run: Some(it.question.run.clone()),
                    ..spoken(say)
                })
            }
            Event::Phase { phase } => InterviewLine::Phase {
                text: phase.title(),
            },
            Event::Asked { say } | Event::Told { say } => InterviewLine::Interviewer(spoken(say)),
            Event::ModelSaid { model, say, .. } => InterviewLine::Interviewer(InterviewerLine {
                model: Some(model),
                ..spoken(say)
            }),
            // An empty answer after clarifying questions only means that the candidate has no more of them.
            Event::Said { text } if text.is_empty() && has_spoken => InterviewLine::You {
                text: "(nothing more)",
            },
            Event::Said { text } if text.is_empty() => InterviewLine::You { text: "(skipped)" },
            Event::Said { text } | Event::Inquired { text } => InterviewLine::You { text },
            Event::Estimated { estimates } => {
                let text = Vec::from_iter(estimates.iter().map(|one| one.sentence())).join(" ");
                InterviewLine::Estimates { text, estimates }
            }
            Event::Predicted { .. } => {
                let predictions = measure::made_predictions(session);
                let text = measure::respond_to_predictions(&predictions);
                InterviewLine::Predictions { text, predictions }
            }
            Event::Tried { .. } if let Some(run) = runs.next() => {
                let twists = session.twist_entries().filter(|&it| it < entry).count();
                InterviewLine::Run(InterviewRun {
                    peak_rate: Some(Requirements::new(session.scenario, twists).peak_rate()),
                    ..describe_run(session, &run)
                })
            }
            _ => continue,
        };
        let strong = strong.iter().find(|it| it.entry == entry);
        lines.push(TranscriptLine {
            line,
            entry,
            strong: strong.map(|it| it.points.clone()),
            strong_text: strong.and_then(|it| it.text),
            ticked: strong.and_then(|it| it.ticked.clone()),
        });
        match event {
            Event::Inquired { .. } => has_spoken = true,
            Event::Asked { .. } | Event::ModelSaid { asks: true, .. } => has_spoken = false,
            _ => {}
        }
    }
    lines
}

/// Returns the latest run, without the parts that have to wait until it's recorded.
pub(in crate::calls) fn describe_unrecorded_run(session: &Session) -> Option<InterviewRun<'_>> {
    let run = RecordedRun {
        changes: &[],
        hides_cures: true,
        ..measure::runs(session).pop()?
    };
    Some(describe_run(session, &run))
}

fn describe_run<'a>(session: &Session, run: &RecordedRun<'a>) -> InterviewRun<'a> {
    let required = measure::requirement_outcomes(session, run);
    let (graph, limits) = (OnceCell::new(), describe_limits(session, run.claims));
    let read_graph = || {
        let design = session.read_design(run.design?)?;
        design.to_graph(Catalog::built_in()).ok()
    };
    let claims = run.claims.iter().map(|claim| {
        let search = run.search(claim);
        let steps = (!claim.steps.is_empty()).then(|| claim.steps.clone());
        let store_steps = steps.as_ref().filter(|_| session.scenario.designs_store());
        InterviewClaim {
            claim: &claim.claim,
            status: claim.status,
            required: required.contains(&claim),
            load: run.is_load_model_outcome(claim),
            limits: limits.get(&claim.claim).cloned(),
            why: &claim.why,
            script: &claim.script,
            store_steps: store_steps
                .and_then(|it| steps_on_open_store(graph.get_or_init(read_graph).as_ref()?, it)),
            steps,
            step: search.and_then(|search| search.step),
            runs: search.map(|search| search.runs),
            fault: search.map(|search| search.fault_title.clone()),
            cure_edits: search
                .filter(|_| !run.hides_cures)
                .map(|search| search.cure.clone()),
            hit: search.and_then(|search| search.hit.clone()),
        }
    });
    InterviewRun {
        claims: claims.collect(),
        overview: run.overview(),
        hides_fixes: run.hides_cures,
        changes: run.changes,
        unclaimed: measure::unclaimed(session.scenario, run.claims),
        costs: run.details.map_or(&[][..], |details| &details.costs),
        design: run.design,
        peak_rate: None,
    }
}
