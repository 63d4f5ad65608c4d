//! Builds the JSON that the interview page shows. It leaves out whatever would give an answer away.

use std::cell::OnceCell;

use kvorum_design_board::internal::blank_file_text;
use kvorum_design_check::internal::{steps_on_open_store, with_steps};
use kvorum_design_scenarios::internal::methods::*;
use kvorum_estimator::Catalog;
use serde_json::{Value, json};

use crate::board_question::{BoardTurn, asked_questions};
use crate::cost::estimate_questions;
use crate::facts::{self, SheetFact};
use crate::measure::{self, RecordedRun};
use crate::phase::{Level, Phase};
use crate::requirements::Requirements;
use crate::rubric::{MARKS, rubric};
use crate::session::{Session, Step};
use crate::transcript::Event;
use crate::{estimates, practice, report, review, scenario, score};

/// Returns what the page needs before an interview begins.
pub(super) fn start_page_json(sessions: &[(String, Session)], interview: Value) -> Value {
    let scenarios = scenario::all().iter().map(
        |one| json!({ "id": one.id, "title": one.title, "designs_store": one.designs_store() }),
    );
    json!({
        "scenarios": scenarios.collect::<Value>(),
        "default": scenario::all()[0].id,
        "phases": Phase::ALL.map(phase_json),
        "levels": Level::ALL.map(Level::name),
        "interview": interview,
        "past": past_interviews_json(sessions),
    })
}

fn phase_json(phase: Phase) -> Value {
    json!({ "id": phase.name(), "title": phase.title() })
}

/// Returns a summary of each interview.
pub(super) fn past_interviews_json(sessions: &[(String, Session)]) -> Value {
    let summary = |(id, session): &(String, Session)| {
        let card = score::score_card(session);
        json!({
            "id": id,
            "scenario": session.scenario.id,
            "title": session.scenario.title,
            "level": session.level.name(),
            "length": session.length.describe(),
            "begun_ms": session.begun_ms(),
            "finished": session.has_ended(),
            "ended_early": session.transcript.has(&Event::EndedEarly),
            "verdict": card.verdict.filter(|_| session.has_ended()),
            "scored": card.scores_by_dimension().len(),
            "dimensions": card.scores.len(),
            "legacy": session.is_legacy(),
            "outcome": report::outline::describe_outcome(session),
        })
    };
    sessions.iter().map(summary).collect()
}

/// Returns an interview's transcript, clock and next step. If `holds`, the interviewer hasn't responded yet.
pub(super) fn interview_json(id: &str, session: &Session, now_ms: i64, holds: bool) -> Value {
    let transcript = &session.transcript;
    let current = transcript.phase();
    let spent = transcript.phases_ms(now_ms);
    let phases = session.length.phases().into_iter().map(|phase| {
        let spent_ms = spent
            .iter()
            .find(|(begun, _)| *begun == phase)
            .map(|(_, spent_ms)| *spent_ms);
        let state = match spent_ms {
            None => "ahead",
            Some(_) if current == Some(phase) && !session.has_ended() => "current",
            Some(_) => "done",
        };
        json!({
            "id": phase.name(),
            "title": phase.title(),
            "minutes": session.length.minutes(phase),
            "spent_ms": spent_ms.unwrap_or(0),
            "state": state,
        })
    });
    json!({
        "id": id,
        "scenario": session.scenario.id,
        "title": session.scenario.title,
        "prompt": session.scenario.prompt,
        "builds_store": session.builds_store(),
        "blank": blank_file_text(Some(session.scenario)),
        "peak_rate": session.requirements().peak_rate(),
        "settled": session.revealed_key_requirement().unwrap_or_default(),
        "level": session.level.name(),
        "length": session.length.describe(),
        "assistant": session.is_held_by_assistant(),
        "drill": session.is_drill(),
        "practice": practice::is_practice(session),
        "checklists": session.uses_checklists(),
        "phase": current.map(|phase| json!({ "id": phase.name(), "title": phase.title(), "board": phase.expected_whiteboard_summary() })),
        "phases": phases.collect::<Value>(),
        "left_ms": session.left_ms(now_ms),
        "spent_ms": transcript.spent_ms(now_ms),
        "total_ms": session.length.total_minutes() * 60_000,
        "paused": transcript.is_paused(),
        "clock_runs": transcript.is_clock_running(),
        "topics": topics_json(facts::sheet(session.scenario)),
        "offered": topics_json(session.offered_topics()),
        "earlier": Value::from_iter(session.earlier_phases().into_iter().map(phase_json)),
        "design": transcript.design(),
        "said": transcript_json(session),
        "step": if holds { json!({ "kind": "wait" }) } else { step_json(session, now_ms) },
    })
}

fn topics_json<'a>(facts: impl IntoIterator<Item = &'a SheetFact>) -> Value {
    facts
        .into_iter()
        .map(|fact| json!({ "id": fact.id, "topic": fact.topic }))
        .collect()
}

fn step_json(session: &Session, now_ms: i64) -> Value {
    let design = |kind: &str, say: &str| {
        let text = session
            .transcript
            .design()
            .map_or_else(|| session.starting_design(), str::to_owned);
        json!({ "kind": kind, "say": say, "text": text, "required": session.stated_requirements(), "titles": session.requirement_titles() })
    };
    match session.step(now_ms) {
        Step::Begin(_) => json!({ "kind": "wait" }),
        Step::Ask(say) => {
            let mut step = json!({ "kind": "ask", "say": say, "topics": topics_json(session.offered_topics()) });
            if let Some(BoardTurn::Choice(it)) = session.board_turn() {
                let options = it
                    .options
                    .iter()
                    .map(|it| json!({ "text": it.text, "boxes": it.boxes }));
                step["board"] = json!({ "question": it.question, "given": it.given, "options": Value::from_iter(options), "wants_rate": it.rate.is_some() });
            }
            if let Some(it) = session.open_puzzle() {
                step["puzzle"] = json!({ "id": it.id, "moves": it.moves });
            }
            if session.is_closing_phase() {
                step["closing"] = true.into();
            }
            if session.is_confirming_paths() {
                step["confirm"] = true.into();
            }
            if session.wants_estimates() {
                let fields = estimate_questions(session.scenario).into_iter();
                let fields = fields.map(|one| json!({ "id": one.id, "label": one.label, "unit": one.unit, "hint": one.hint }));
                step["estimate"] = json!({ "given": estimates::describe_assumed_load(session.scenario), "fields": fields.collect::<Value>() });
            }
            step
        }
        Step::Design => design(
            "design",
            "Draw your design, and talk me through it as you go. Later, I'll test it against every requirement.",
        ),
        Step::Mend => {
            let mut step = design("mend", session.revision_prompt());
            step["twist"] = session.has_untested_twist().into();
            step
        }
        Step::Run => {
            let predictions = session.open_predictions();
            let say = match predictions.is_empty() {
                true => "Let's run your design.",
                false => "Before I run your design, tell me what you expect it to do.",
            };
            json!({ "kind": "run", "say": say, "predictions": predictions, "checks": session.stated_requirements() })
        }
        Step::Mark(dimension) => {
            json!({ "kind": "mark", "review": review::review_dimension(session, dimension).map(|one| review_json(session, &one)), "proposal": proposed_score_json(session, dimension) })
        }
        Step::OwnLimit => {
            let say =
                "Did you name a real limitation of your design before you were asked for one?";
            json!({ "kind": "limit", "say": say, "quote": null })
        }
        Step::Over => final_step_json(session),
    }
}

fn review_json(session: &Session, review: &review::PhaseReview) -> Value {
    let mut value = json!(review);
    value["unanswered"] = (!review::has_evidence_for_checklist(session, review.dimension)).into();
    value
}

/// Returns a dimension's proposed score and allowed range, in the format that the page of version 0.1.0 expects.
fn proposed_score_json(session: &Session, id: &str) -> Option<Value> {
    let dimension = rubric().dimension(id)?;
    let score = score::score_dimension(session, dimension);
    let grounds = score
        .evidence
        .iter()
        .map(|found| json!({ "what": score.source_label, "quote": found.text }));
    Some(json!({
        "dimension": id,
        "name": dimension.name,
        "levels": dimension.levels,
        "mark": score.score.unwrap_or(*MARKS.start()),
        "range": score::allowed_self_score_range(session, dimension),
        "grounds": grounds.collect::<Value>(),
        "slips": [],
        "missing": [],
    }))
}

/// Returns the last step. The fields beside `report` are those that the page of version 0.1.0 expects.
fn final_step_json(session: &Session) -> Value {
    let report = report::build(session);
    let marks = report.card.scores.iter();
    let marks = marks.filter_map(|one| {
        Some(json!({ "name": one.name, "mark": one.score?, "source": one.source }))
    });
    let practise =
        report::study_material(report.study.iter().map(|place| place.dimension)).into_iter();
    let practise = practise
        .map(|one| json!({ "lesson": one.lesson, "read": one.read, "exercise": one.exercise }));
    let mut whole = json!(report);
    whole["reviews"] = report
        .reviews
        .iter()
        .map(|one| review_json(session, one))
        .collect();
    let outline = report::outline::report_outline(session);
    whole["fixes"] = json!(outline.fixes);
    whole["outline"] = json!(outline);
    let dimensions = session.dimensions();
    whole["rubric"] = Value::from_iter(
        dimensions.map(|it| json!({ "id": it.id, "name": it.name, "levels": it.levels })),
    );
    if session.can_reveal_answer(Phase::HighLevel) {
        whole["reference"] = crate::requirements::reference_design(session.scenario, 0).into();
    }
    whole["comments"] = json!(score::model_comments(session));
    whole["hints"] = json!(report::hints_received(session));
    whole["replay"] = phase_json(report.replay);
    whole["markdown"] = report::markdown(session).into();
    json!({
        "kind": "over",
        "report": whole,
        "verdict": report.card.verdict,
        "marks": marks.collect::<Value>(),
        "sayings": [],
        "practise": practise.collect::<Value>(),
        "replay": phase_json(report.replay),
        "scenario": session.scenario.id,
        "level": session.level.name(),
    })
}

fn transcript_json(session: &Session) -> Vec<Value> {
    let runs = measure::runs(session);
    let mut runs = runs.iter();
    let strong = practice::strong_points(session);
    let mut has_spoken = false;
    let mut lines = Vec::new();
    let at_board = asked_questions(&session.transcript);
    for (index, event) in session.transcript.events().enumerate() {
        let mut line = match event {
            Event::Asked { say } | Event::Told { say }
                if let Some(it) = at_board
                    .iter()
                    .find(|it| say.starts_with(&it.question.question)) =>
            {
                json!({ "who": "interviewer", "text": say, "question": it.question.question })
            }
            Event::Told { say }
                if let Some(it) = at_board.iter().find(|it| it.result_entry == Some(index)) =>
            {
                json!({ "who": "interviewer", "text": say, "credit": it.is_answered().then(|| it.credit()), "run": it.question.run })
            }
            Event::Phase { phase } => json!({ "who": "phase", "text": phase.title() }),
            Event::Asked { say } | Event::Told { say } => {
                json!({ "who": "interviewer", "text": say })
            }
            Event::ModelSaid { model, say, .. } => {
                json!({ "who": "interviewer", "text": say, "model": model })
            }
            // An empty answer after clarifying questions only means that the candidate has no more of them.
            Event::Said { text } if text.is_empty() && has_spoken => continue,
            Event::Said { text } if text.is_empty() => json!({ "who": "you", "text": "(skipped)" }),
            Event::Said { text } | Event::Inquired { text } => {
                json!({ "who": "you", "text": text })
            }
            Event::Estimated { estimates } => {
                let text: Vec<String> = estimates.iter().map(|one| one.sentence()).collect();
                json!({ "who": "estimates", "text": text.join(" "), "estimates": estimates })
            }
            Event::Tried { .. } => runs
                .next()
                .map_or(Value::Null, |run| run_json(session, run)),
            _ => continue,
        };
        line["entry"] = index.into();
        if matches!(event, Event::Tried { .. }) {
            let twists = session.twist_entries().filter(|&it| it < index).count();
            line["peak_rate"] = json!(Requirements::new(session.scenario, twists).peak_rate());
        }
        if let Some((_, points)) = strong.iter().find(|(answer, _)| *answer == index) {
            line["strong"] = json!(points);
        }
        lines.push(line);
        match event {
            Event::Inquired { .. } => has_spoken = true,
            Event::Asked { .. } | Event::ModelSaid { asks: true, .. } => has_spoken = false,
            _ => {}
        }
    }
    lines
}

/// Returns the latest run, without the parts that have to wait until it's recorded.
pub(super) fn unrecorded_run_json(session: &Session) -> Option<Value> {
    let run = RecordedRun {
        changes: &[],
        predictions: Vec::new(),
        hides_cures: true,
        ..measure::runs(session).pop()?
    };
    Some(run_json(session, &run))
}

fn run_json(session: &Session, run: &RecordedRun<'_>) -> Value {
    let (required, claimed) = (
        measure::requirement_outcomes(session, run),
        measure::design_claim_sentences(run),
    );
    let graph = OnceCell::new();
    let store_steps = |claim| {
        let steps = run
            .steps(claim)
            .filter(|_| session.scenario.designs_store())?;
        let read = || {
            session
                .read_design(run.design?)?
                .to_graph(Catalog::built_in())
                .ok()
        };
        steps_on_open_store(graph.get_or_init(read).as_ref()?, &steps)
    };
    let claims = run.claims.iter().map(|claim| {
        let search = run.search(claim);
        let object = json!({
            "store_steps": store_steps(claim),
            "claim": claim.claim,
            "held": claim.held,
            "status": claim.outcome(),
            "required": required.contains(&claim),
            "claimed": claimed.contains(&claim.claim),
            "load": run.is_load_model_outcome(claim),
            "why": claim.why,
            "script": claim.script,
            "step": search.and_then(|search| search.step),
            "runs": search.map(|search| search.runs),
            "fault": search.map(|search| &search.fault_title),
            "instead": claim.instead.as_ref().filter(|_| !run.hides_cures),
            "cure_edits": search.filter(|_| !run.hides_cures).map(|search| &search.cure),
            "cure_hidden": run.hides_cures && claim.is_refuted(),
            "hit": search.and_then(|search| search.hit.as_ref()),
        });
        with_steps(object, run.steps(claim))
    });
    json!({
        "who": "run",
        "claims": claims.collect::<Value>(),
        "changes": run.changes,
        "unclaimed": measure::unclaimed(session.scenario, run.claims),
        "predictions": run.predictions,
        "costs": run.details.map_or(&[][..], |details| &details.costs),
        "design": run.design,
    })
}
