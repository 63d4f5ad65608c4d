//! Builds the exercises page's data for a multi-level exercise. Levels that aren't revealed yet are never sent.

use kvorum_lessons::exercise::{ExerciseLevels, Language, Settings};
use kvorum_stage::Declined;
use serde::Serialize;
use serde_json::{Value, json};

use super::PageTask;
use super::check::CheckReport;
use super::task::{RevealedHints, markdown_to_html};
use crate::{malformed, unknown};

#[derive(Serialize)]
pub(super) struct LevelsState {
    count: usize,
    passed: usize,
    shown: Vec<RevealedLevel>,
    /// The current level's hints.
    revealed: RevealedHints,
    clock: LevelsClockState,
}

#[derive(Serialize)]
struct RevealedLevel {
    title: String,
    /// HTML.
    task: String,
}

#[derive(Serialize)]
struct LevelsClockState {
    minutes: u32,
    status: Option<String>,
    left_ms: Option<u64>,
}

impl PageTask {
    /// Returns the revealed levels, the current level's hints and the clock, or null if the task has no levels.
    #[must_use]
    pub fn levels(self, language: Language, settings: &Settings, now_ms: i64) -> Value {
        json!(self.levels_state(language, settings, now_ms))
    }

    pub(super) fn levels_state(
        self,
        language: Language,
        settings: &Settings,
        now_ms: i64,
    ) -> Option<LevelsState> {
        let levels = self.exercise_levels()?;
        let level = |level| RevealedLevel {
            title: levels.title(level),
            task: markdown_to_html(&levels.task(level, language)),
        };
        let clock = levels.clock();
        Some(LevelsState {
            count: levels.count(),
            passed: levels.passed(settings),
            shown: (1..=levels.current(settings)).map(level).collect(),
            revealed: self.revealed_hints(language, settings),
            clock: LevelsClockState {
                minutes: clock.minutes(),
                status: clock.status(settings, now_ms),
                left_ms: clock.left_ms(settings, now_ms),
            },
        })
    }

    /// Starts or stops the clock if the request has `"clock": "start"` or `"stop"`, and returns [`Self::levels`].
    ///
    /// # Errors
    /// Returns [`Declined`] if the task has no levels, or `clock` has another value.
    pub fn update_levels(
        self,
        sent: &Value,
        language: Language,
        settings: &mut Settings,
        now_ms: i64,
    ) -> Result<Value, Declined> {
        let no_levels = || unknown("this task has no levels");
        let clock = self.exercise_levels().ok_or_else(no_levels)?.clock();
        match &sent["clock"] {
            Value::Null => {}
            action if action == "start" => clock.start(settings, now_ms),
            action if action == "stop" => clock.stop(settings),
            _ => {
                let usage = "\"clock\" must be \"start\" or \"stop\"";
                return Err(malformed(usage));
            }
        }
        Ok(self.levels(language, settings, now_ms))
    }

    /// Adds the levels to `told`, the result of a recorded check that began with the settings `before`. If the check
    /// revealed a new level, the result announces that level instead of reporting its failing test.
    #[must_use]
    pub fn with_levels(
        self,
        mut told: Value,
        language: Language,
        (before, after): (&Settings, &Settings),
        now_ms: i64,
    ) -> Value {
        let Some(levels) = self.exercise_levels() else {
            return told;
        };
        let level = levels.current(after);
        if level > levels.current(before) && told["passed"] == false {
            told = json!(CheckReport {
                headline: format!("Level {} of {}: passed", level - 1, levels.count()),
                unlocked: Some(levels.title(level)),
                ..CheckReport::default()
            });
        }
        told["levels"] = self.levels(language, after, now_ms);
        told
    }

    pub(super) fn exercise_levels(self) -> Option<ExerciseLevels<'static>> {
        match self {
            Self::Exercise(exercise) => ExerciseLevels::for_exercise(exercise),
            _ => None,
        }
    }
}
