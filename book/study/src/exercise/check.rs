//! The result of a check, with the same content that the terminal shows.

use std::collections::BTreeMap;

use kvorum::base::stop::Stop;
use kvorum::script::Step;
use kvorum_course::exercise::{Checked, Exercise, ExerciseLevels, Language, Settings, find};
use kvorum_course::hunt::{Hunt, judge_until};
use kvorum_labs::html::embed_svg;
use kvorum_quiz::Attempt;
use kvorum_quiz::learner::ItemState;
use serde::{Deserialize, Serialize};

use super::PageTask;
use super::levels::LevelsState;

/// The width of the text diagram that shows the end of a bug hunt's run, in columns.
const EVENT_COLUMNS: usize = 76;
/// The height of that diagram, in lines.
const EVENT_LINES: usize = 12;
/// How much of a failed script line's result is shown, in characters.
const RESULT_CHARS_MAX: usize = 400;

/// A finished check that has not been recorded yet.
#[derive(Serialize, Deserialize)]
pub struct PageCheck {
    /// What the page shows.
    pub told: CheckReport,
    /// The attempt and its outcome, unless the learner's script was invalid.
    attempt: Option<(Attempt, String)>,
    is_starter: bool,
    /// The number of levels that passed, if the exercise has levels.
    levels_passed: Option<usize>,
}

/// What the page shows after a check.
#[derive(Clone, Default, Serialize, Deserialize)]
pub struct CheckReport {
    pub(super) passed: bool,
    pub(super) headline: String,
    /// After a pass: an exercise's tests, the first lines that its code printed, and further notes.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) held: Option<Vec<PassedTest>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) output: Option<Vec<String>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) beyond: Option<Vec<FurtherNote>>,
    /// The follow-up questions as titles, and their answers.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) follow_ups: Option<Vec<FurtherNote>>,
    /// After a failure: the test, the number of tests before it, its report and any diagram.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) test: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) passed_count: Option<usize>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) details: Option<Vec<String>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) picture: Option<String>,
    /// In a bug hunt: the lines that failed, what to try next and the last events.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) failed: Option<Vec<FailedLine>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) advice: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) events: Option<String>,
    /// Once a hunt's bug is found: its possible causes, and the real one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) causes: Option<Vec<PossibleCause>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) bug: Option<String>,
    /// In an exercise with levels: the title of the level that this check revealed, and the levels after it. Recording the
    /// check adds both.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) unlocked: Option<String>,
    #[serde(skip_deserializing, skip_serializing_if = "Option::is_none")]
    pub(super) levels: Option<LevelsState>,
}

#[derive(Clone, Serialize, Deserialize)]
pub(super) struct PassedTest {
    name: String,
    cases: u32,
}

#[derive(Clone, Serialize, Deserialize)]
pub(super) struct FurtherNote {
    title: String,
    text: String,
}

#[derive(Clone, Serialize, Deserialize)]
pub(super) struct FailedLine {
    line: usize,
    source: String,
    expected: Option<String>,
    result: String,
}

#[derive(Clone, Serialize, Deserialize)]
pub(super) struct PossibleCause {
    text: String,
    /// Why it isn't the cause, unless it is.
    but: Option<String>,
}

impl PageCheck {
    /// Describes the check of an exercise. `is_starter` says whether the learner's file was the unmodified starter.
    #[must_use]
    pub fn for_exercise(
        exercise: &Exercise,
        checked: &Checked,
        printed: Vec<String>,
        is_starter: bool,
        seed: u64,
        now_ms: i64,
    ) -> Self {
        let attempt = exercise.attempt(checked, seed, now_ms);
        Self {
            told: Self::describe(exercise, checked, printed),
            attempt: Some((attempt, checked.outcome().to_owned())),
            levels_passed: ExerciseLevels::for_exercise(exercise)
                .map(|levels| levels.passed_in(checked)),
            is_starter,
        }
    }

    /// Returns what the page shows for the check of an exercise. A pass includes the lines that the code `printed`.
    #[must_use]
    pub fn describe(exercise: &Exercise, checked: &Checked, printed: Vec<String>) -> CheckReport {
        let card = &exercise.card;
        let Some(failure) = &checked.failure else {
            let held = checked.tests.iter();
            let held = held.map(|test| PassedTest {
                name: test.name.clone(),
                cases: test.cases,
            });
            return CheckReport {
                passed: true,
                headline: format!("{} {}: passed", card.number, card.title),
                held: Some(held.collect()),
                output: Some(printed),
                beyond: Some(list_notes(&card.completion_notes())),
                follow_ups: Some(list_notes(&exercise.follow_ups())),
                ..CheckReport::default()
            };
        };
        CheckReport {
            headline: failure.headline(),
            test: Some(failure.test.clone()),
            passed_count: Some(checked.tests.len().saturating_sub(1)),
            details: Some(failure.details()),
            picture: failure.run.as_ref().map(|run| embed_svg(&run.picture)),
            ..CheckReport::default()
        }
    }

    /// Runs a hunt's script on the broken cluster and on a healthy one. The result is meaningless if `stop` was set.
    #[must_use]
    pub fn for_hunt(hunt: &Hunt, script: &str, stop: &Stop, now_ms: i64) -> Self {
        let is_starter = hunt.is_starter(script);
        let judged = match judge_until(hunt, &hunt.file(), script, stop) {
            Ok(judged) => judged,
            Err(error) => {
                let told = CheckReport {
                    headline: error.to_string(),
                    details: Some(Vec::new()),
                    ..CheckReport::default()
                };
                return Self {
                    told,
                    attempt: None,
                    levels_passed: None,
                    is_starter,
                };
            }
        };
        let report = judged.report(hunt);
        let mut told = CheckReport {
            passed: judged.is_found(),
            headline: report.headline,
            failed: Some(
                report
                    .played
                    .failed_steps()
                    .map(describe_failed_line)
                    .collect(),
            ),
            advice: Some(report.advice),
            events: Some(report.played.render_last_events(EVENT_COLUMNS, EVENT_LINES)),
            ..CheckReport::default()
        };
        if judged.is_found() {
            let causes = hunt.causes().into_iter().map(|(text, but)| PossibleCause {
                text: text.to_owned(),
                but: but.map(str::to_owned),
            });
            let seen = format!("{} ({})", hunt.seen.trim(), hunt.source);
            told.causes = Some(causes.collect());
            told.bug = Some(hunt.bug.as_str().to_owned());
            told.beyond = Some(list_notes(&[
                ("In real systems:", &seen),
                ("An interviewer might ask:", &hunt.asked),
            ]));
        }
        let attempt = hunt.attempt(&judged.verdict, now_ms);
        let outcome = attempt.answer.clone();
        Self {
            told,
            attempt: Some((attempt, outcome)),
            levels_passed: None,
            is_starter,
        }
    }

    /// Updates the learner's settings, and returns the attempt to append to the answer log, if any. `recorded` holds
    /// the exercise items that the log already has.
    pub fn apply_to_settings(
        &self,
        settings: &mut Settings,
        recorded: &BTreeMap<String, ItemState>,
    ) -> Option<Attempt> {
        let (attempt, outcome) = self.attempt.as_ref()?;
        settings.reconcile(&attempt.item, recorded.get(&attempt.item), attempt.right);
        let levels = find(&attempt.item).and_then(ExerciseLevels::for_exercise);
        let reveals_level = levels
            .zip(self.levels_passed)
            .is_some_and(|(levels, passed)| levels.advance(passed, settings, attempt.at_ms));
        settings.finalize_attempt(attempt.clone(), outcome, self.is_starter || reveals_level)
    }

    /// Returns what the static site shows after [`Self::apply_to_settings`] has changed the settings from `before` to `after`.
    #[must_use]
    pub fn recorded_report(&self, before: &Settings, after: &Settings, now_ms: i64) -> CheckReport {
        let told = self.told.clone();
        match self.attempt.as_ref().and_then(|(it, _)| find(&it.item)) {
            Some(exercise) => {
                let task = PageTask::Exercise(exercise);
                task.with_levels(told, Language::Python, (before, after), now_ms)
            }
            None => told,
        }
    }
}

fn list_notes(notes: &[(&str, &str)]) -> Vec<FurtherNote> {
    let note = |&(title, text): &(&str, &str)| FurtherNote {
        title: title.to_owned(),
        text: text.to_owned(),
    };
    notes.iter().map(note).collect()
}

fn describe_failed_line(step: &Step) -> FailedLine {
    // Show only the first line, because a checker's message may be followed by a diagram.
    let result = step.printed.lines().next().unwrap_or_default();
    let result = match result.strip_prefix("failed: ") {
        Some(words) => words.to_owned(),
        None => format!("returned {result}"),
    };
    FailedLine {
        line: step.line,
        source: step.source.clone(),
        expected: step.expected.clone(),
        result: result.chars().take(RESULT_CHARS_MAX).collect(),
    }
}
