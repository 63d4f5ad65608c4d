//! Grades a drill, and records what the learner remembered.

use kvorum_design_check::CheckEffort;
use kvorum_quiz::drills::{PartSkill, drill_attempt, replaced_part_attempt, trace_attempt};
use kvorum_quiz::provisional::awaiting_search;
use kvorum_quiz::{Attempt, RecordError, StudyStore};
use serde::{Deserialize, Serialize};

use super::brief::PartNote;
use super::{Drill, EXPLAINED_PARTS};
use crate::store::design::StoreDesign;
use crate::store::{judge_store, retell_missed_figures};
use crate::trace::TraceStep;
use crate::verdict::GoalResult;

/// The cap on a drill's recorded time, in milliseconds (one hour), because it may be left open.
const ELAPSED_MS_MAX: u64 = 3_600_000;

#[derive(Debug, Default, Deserialize)]
pub struct DrillAnswers {
    /// The drawn design.
    pub text: String,
    /// The IDs of the chosen steps of the write and of the read.
    pub traces: [Vec<String>; 2],
    /// The name of each part that was asked about, and the ID of the chosen option, which is empty after a skip.
    pub failures: Vec<(String, String)>,
    pub elapsed_ms: u64,
}

#[derive(Debug, Serialize)]
pub struct DrillResult {
    /// Whether the store meets every goal. Only the runs decide this.
    pub is_passed: bool,
    /// Whether only the stories have run, so that the search can still refute a goal that is met.
    #[serde(rename = "is_provisional")]
    pub awaits_search: bool,
    pub headline: String,
    pub scores: String,
    pub goals: Vec<GoalResult>,
    /// The model's design, and the main choice behind it.
    pub model: String,
    pub decision: String,
    /// The model's parts that the learner drew, and those that their store needed but lacked.
    pub recalled: Vec<PartNote>,
    pub forgotten: Vec<PartNote>,
    /// The learner's parts that the model doesn't have.
    pub extra: Vec<PartNote>,
    pub traces: Vec<GradedTrace>,
    pub explanations: Vec<GradedExplanation>,
    /// The learner's design with the forgotten parts.
    #[serde(skip)]
    completed: String,
}

#[derive(Debug, Serialize)]
pub struct GradedTrace {
    pub title: &'static str,
    pub is_right: bool,
    pub explanation: String,
    pub steps: Vec<TraceStep>,
}

#[derive(Debug, Serialize)]
pub struct GradedExplanation {
    pub part: PartNote,
    pub is_right: bool,
    /// Says which part a wrongly chosen failure belongs to.
    pub correction: String,
}

fn grade_explanation((name, chosen): &(String, String)) -> Result<GradedExplanation, String> {
    let other = PartNote::find(chosen).filter(|it| it.name != name);
    Ok(GradedExplanation {
        part: PartNote::find(name).ok_or_else(|| {
            format!("this drawing doesn't ask about '{name:.60}'; start it again")
        })?,
        is_right: name == chosen,
        correction: other
            .map(|it| {
                format!(
                    "You chose \"{}\" That calls for another part: {}.",
                    it.failure, it.title
                )
            })
            .unwrap_or_default(),
    })
}

impl Drill {
    pub fn grade(
        &self,
        answers: &DrillAnswers,
        effort: &CheckEffort,
    ) -> Result<DrillResult, String> {
        if answers.failures.len() > EXPLAINED_PARTS {
            return Err(format!(
                "a drawing asks about at most {EXPLAINED_PARTS} parts; start it again"
            ));
        }
        let explanations = answers
            .failures
            .iter()
            .map(grade_explanation)
            .collect::<Result<Vec<_>, _>>()?;
        let design = StoreDesign::parse(&answers.text, "")?;
        let mut goals = judge_store(&answers.text, &self.goal_ids(), effort)?;
        retell_missed_figures(&design, &mut goals);
        let (forgotten, completed) = self.find_forgotten(&design, &goals)?;
        let recalled = Vec::from_iter(
            self.model
                .notes()
                .into_iter()
                .filter(|it| design.has(it.name)),
        );
        let traces = design
            .traces(self.id.round.into())
            .into_iter()
            .zip(&answers.traces);
        let traces = Vec::from_iter(traces.zip(["The write", "The read"]).map(
            |((trace, chosen), title)| GradedTrace {
                title,
                is_right: trace.is_right(chosen),
                explanation: if chosen.is_empty() {
                    "You skipped it.".to_owned()
                } else {
                    trace.explain(chosen)
                },
                steps: trace.steps,
            },
        ));
        let held = goals.iter().filter(|it| it.is_met());
        let met = held.count();
        let is_passed = met == goals.len();
        let awaits_search = *effort == CheckEffort::WithoutRandomRuns;
        Ok(DrillResult {
            is_passed,
            awaits_search,
            headline: match is_passed {
                true if awaits_search => "Your store meets the brief so far".to_owned(),
                true => "Your store meets the brief".to_owned(),
                false => format!("Your store meets {met} of {} requirements", goals.len()),
            },
            scores: format!(
                "Parts recalled: {} of {}. Requests traced: {} of {}. Parts explained: {} of {}.",
                recalled.len(),
                recalled.len() + forgotten.len(),
                traces.iter().filter(|it| it.is_right).count(),
                traces.len(),
                explanations.iter().filter(|it| it.is_right).count(),
                explanations.len()
            ),
            goals,
            model: self.model(),
            decision: self
                .meanings
                .iter()
                .rev()
                .find_map(|it| it.decision.clone())
                .unwrap_or_default(),
            extra: Vec::from_iter(
                design
                    .notes()
                    .into_iter()
                    .filter(|it| !self.model.has(it.name)),
            ),
            recalled,
            forgotten,
            traces,
            explanations,
            completed: completed.drawing.to_toml(),
        })
    }

    /// Adds the model's parts to the learner's store in the course's order, each only if its goal fails by then. A store
    /// that meets a goal in another way has thus forgotten nothing, and one without replicas has also forgotten quorums.
    fn find_forgotten(
        &self,
        design: &StoreDesign,
        goals: &[GoalResult],
    ) -> Result<(Vec<PartNote>, StoreDesign), String> {
        let (mut forgotten, mut store) = (Vec::new(), design.clone());
        // A later part can break an earlier goal, as zones make an uneven ring worse, so there are two passes.
        for (goal, part) in self.meanings.repeat(2).iter().flat_map(|it| it.parts()) {
            if store.has(&part.name) || design.has(&part.name) || !self.model.has(&part.name) {
                continue;
            }
            let Some(larger) = store.with_part(&part.name) else {
                continue;
            };
            let results = match forgotten.is_empty() {
                true => goals,
                false => &judge_store(
                    &store.drawing.to_toml(),
                    &[goal],
                    &CheckEffort::WithoutRandomRuns,
                )?,
            };
            if results.iter().any(|it| it.id == goal && !it.is_met()) {
                forgotten.extend(PartNote::find(&part.name));
                store = larger;
            }
        }
        Ok((forgotten, store))
    }

    /// Takes the model's parts off the schedule if the store in `text` has passed for good without them.
    pub(crate) fn record_replaced_parts(
        &self,
        store: &dyn StudyStore,
        text: &str,
        at_ms: i64,
    ) -> Result<(), RecordError> {
        let (design, mut replaced) = (StoreDesign::parse(text, ""), self.model.notes());
        replaced.retain(|part| design.as_ref().is_ok_and(|it| !it.has(part.name)));
        replaced.iter().try_for_each(|it| {
            let attempt = replaced_part_attempt(it.name, it.lesson(), at_ms);
            store.append(&attempt).map(drop)
        })
    }

    pub fn record(
        &self,
        store: &dyn StudyStore,
        answers: &DrillAnswers,
        result: &DrillResult,
        now_ms: i64,
    ) -> Result<(), RecordError> {
        let recall =
            |it: &PartNote, right| PartSkill::Recall.attempt(it.name, it.lesson(), right, now_ms);
        let mut attempts = Vec::from_iter(result.recalled.iter().map(|it| recall(it, true)));
        attempts.extend(result.forgotten.iter().map(|it| recall(it, false)));
        let taught = result
            .extra
            .iter()
            .filter(|it| it.lesson() <= self.id.lesson);
        attempts.extend(taught.map(|it| recall(it, true)));
        if result.is_passed && !result.awaits_search {
            self.record_replaced_parts(store, &answers.text, now_ms)?;
        }
        for GradedExplanation { part, is_right, .. } in &result.explanations {
            attempts.push(PartSkill::Explain.attempt(part.name, part.lesson(), *is_right, now_ms));
        }
        let traces = result.traces.iter().zip(&answers.traces);
        for ((trace, chosen), request) in traces.zip(["write", "read"]) {
            // A skipped trace shows no mistake.
            if !chosen.is_empty() {
                let mistake = (!trace.is_right).then_some(trace.explanation.as_str());
                attempts.push(trace_attempt(request, mistake, self.id.lesson, now_ms));
            }
        }
        let own = Attempt {
            answer: result.completed.clone(),
            right: result.is_passed,
            elapsed_ms: answers.elapsed_ms.min(ELAPSED_MS_MAX),
            ..drill_attempt(&self.id.brief, self.id.lesson, now_ms)
        };
        attempts.push(match result.is_passed && result.awaits_search {
            true => awaiting_search(own, &self.goal_ids()),
            false => own,
        });
        attempts
            .iter()
            .try_for_each(|it| store.append(it).map(drop))
    }
}
