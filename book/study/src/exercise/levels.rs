//! Builds the exercises page's data for a multi-level exercise. Levels that aren't revealed yet are never sent.

use kvorum_course::exercise::{ExerciseLevels, Language, Settings};
use kvorum_labs::Declined;
use serde::Serialize;

use super::PageTask;
use super::check::CheckReport;
use super::requests::{ClockAction, LevelsRequest};
use super::task::{RevealedHints, markdown_to_html};
use crate::unknown;

#[derive(Clone, Serialize)]
pub(super) struct LevelsState {
    count: usize,
    passed: usize,
    shown: Vec<RevealedLevel>,
    /// The current level's hints.
    revealed: RevealedHints,
    clock: LevelsClockState,
    /// Once all levels have passed or the time is up: a sentence on each level's time, and one on the pace.
    summary: Option<Vec<String>>,
    /// The page that asks a round's follow-up questions.
    follow_ups_href: Option<String>,
    /// When a round's sitting ends, which the page passes on to the plan.
    sitting_end_ms: Option<i64>,
}

#[derive(Clone, Serialize)]
struct RevealedLevel {
    title: String,
    /// HTML.
    task: String,
}

#[derive(Clone, Serialize)]
struct LevelsClockState {
    minutes: u32,
    status: Option<String>,
    left_ms: Option<u64>,
}

impl PageTask {
    /// Returns the revealed levels, the current level's hints and the clock, if the task has levels.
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
        let cards = match self {
            Self::Exercise(exercise) if exercise.is_round() => {
                Some(exercise.follow_up_cards().join(","))
            }
            _ => None,
        };
        Some(LevelsState {
            summary: levels
                .has_ended(settings, now_ms)
                .then(|| clock.summary(settings)),
            follow_ups_href: cards.map(|cards| format!("speaking.html?card={cards}")),
            sitting_end_ms: levels.sitting_end_ms(settings),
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

    /// Resets the levels, or starts or stops the clock, if the request asks for that. Returns the levels.
    pub(super) fn update_levels(
        self,
        request: &LevelsRequest,
        language: Language,
        settings: &mut Settings,
        now_ms: i64,
    ) -> Result<LevelsState, Declined> {
        let no_levels = || unknown("this task has no levels");
        let levels = self.exercise_levels().ok_or_else(no_levels)?;
        if request.reset {
            levels.reset_to_first_level(settings);
        }
        let clock = levels.clock();
        match request.clock {
            Some(ClockAction::Start) => clock.start(settings, now_ms),
            Some(ClockAction::Stop) => clock.stop(settings),
            None => {}
        }
        self.levels_state(language, settings, now_ms)
            .ok_or_else(no_levels)
    }

    /// Adds the levels to `told`, the result of a recorded check that began with the settings `before`. If the check
    /// revealed a new level, the result announces that level instead of reporting its failing test.
    #[must_use]
    pub fn with_levels(
        self,
        mut told: CheckReport,
        language: Language,
        (before, after): (&Settings, &Settings),
        now_ms: i64,
    ) -> CheckReport {
        let Some(levels) = self.exercise_levels() else {
            return told;
        };
        let level = levels.current(after);
        if level > levels.current(before) && !told.passed {
            told = CheckReport {
                headline: format!("Level {} of {}: passed", level - 1, levels.count()),
                unlocked: Some(levels.title(level)),
                ..CheckReport::default()
            };
        }
        told.levels = self.levels_state(language, after, now_ms);
        told
    }

    /// Returns the task's levels, if it has any.
    #[must_use]
    pub fn exercise_levels(self) -> Option<ExerciseLevels<'static>> {
        match self {
            Self::Exercise(exercise) => ExerciseLevels::for_exercise(exercise),
            _ => None,
        }
    }
}
