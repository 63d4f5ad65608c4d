//! The optional clock of an exercise in levels. It measures elapsed time, as an online assessment does, but it never
//! blocks a check.
//!
//! `work["ID/clock"]` holds the start time, and `work["ID/clock/2"]` the time that it took to pass level 2.

use super::ExerciseLevels;
use crate::workspace::{Settings, Work};

const MINUTE_MS: u64 = 60_000;

/// A countdown for all levels of an exercise.
#[derive(Clone, Copy, Debug)]
pub struct LevelClock<'a> {
    pub(super) levels: ExerciseLevels<'a>,
}

impl LevelClock<'_> {
    /// Returns the time limit, which is the exercise's expected duration.
    #[must_use]
    pub fn minutes(self) -> u32 {
        self.levels.exercise.card.minutes
    }

    /// Starts the clock, unless it has been started already.
    pub fn start(self, settings: &mut Settings, now_ms: i64) {
        let started = Work {
            last_ms: now_ms,
            ..Work::default()
        };
        settings.work.entry(self.settings_key()).or_insert(started);
    }

    /// Stops the clock and discards its times.
    pub fn stop(self, settings: &mut Settings) {
        let prefix = self.settings_key();
        settings.work.retain(|key, _| !key.starts_with(&prefix));
    }

    /// Returns the remaining time, or `None` unless the clock is counting down.
    #[must_use]
    pub fn left_ms(self, settings: &Settings, now_ms: i64) -> Option<u64> {
        let is_finished = self.level_time_ms(self.levels.count(), settings).is_some();
        let elapsed_ms = self.elapsed_ms(settings, now_ms)?;
        let left_ms = self.limit_ms().saturating_sub(elapsed_ms);
        (left_ms > 0 && !is_finished).then_some(left_ms)
    }

    /// Describes the remaining time or the result. Returns `None` if the clock hasn't been started.
    #[must_use]
    pub fn status(self, settings: &Settings, now_ms: i64) -> Option<String> {
        self.elapsed_ms(settings, now_ms)?;
        if let Some(left_ms) = self.left_ms(settings, now_ms) {
            return Some(format!("{} left.", format_minutes(left_ms)));
        }
        let (count, limit) = (self.levels.count(), self.minutes());
        let earlier = self.levels_before_start(settings);
        if earlier == count {
            return Some("To time the levels again, reset the exercise.".to_owned());
        }
        let times = (earlier + 1..=count).filter_map(|level| self.level_time_ms(level, settings));
        let in_time = times.filter(|ms| *ms <= self.limit_ms()).count();
        let passed = match (earlier, in_time) {
            (0, _) => format!("{in_time} of {count} levels"),
            (_, 0) => "no more levels".to_owned(),
            (_, 1) => "1 more level".to_owned(),
            _ => format!("{in_time} more levels"),
        };
        Some(
            match self.level_time_ms(count, settings).map(format_minutes) {
                Some(took) if in_time == count => {
                    format!("You finished in {took}, within the limit of {limit}.")
                }
                Some(took) if earlier + in_time == count => {
                    format!("You passed {passed} in {took}.")
                }
                Some(took) => {
                    format!("You finished in {took}, and passed {passed} in the first {limit}.")
                }
                None => format!(
                    "Time is up. You passed {passed} in {limit} minutes, and you can keep going."
                ),
            },
        )
    }

    /// Returns whether the clock was started, and has reached its limit.
    #[must_use]
    pub fn has_run_out(self, settings: &Settings, now_ms: i64) -> bool {
        let elapsed_ms = self.elapsed_ms(settings, now_ms);
        elapsed_ms.is_some_and(|ms| ms >= self.limit_ms())
    }

    /// Returns a sentence on the time of each level that passed and, for a round that was timed from its first level,
    /// one on the pace. It is empty if the clock hasn't been started.
    #[must_use]
    pub fn summary(self, settings: &Settings) -> Vec<String> {
        if !settings.work.contains_key(&self.settings_key()) {
            return Vec::new();
        }
        let (exercise, count) = (self.levels.exercise, self.levels.count());
        let earlier = self.levels_before_start(settings);
        let times = (earlier + 1..=count).map_while(|level| self.level_time_ms(level, settings));
        let times = Vec::from_iter(times);
        let untimed = match earlier {
            0 => None,
            1 => Some("Level 1".to_owned()),
            2 => Some("Levels 1 and 2".to_owned()),
            _ => Some(format!("Levels 1 to {earlier}")),
        };
        let untimed = untimed.map(|levels| format!("{levels} passed before the clock started."));
        let mut sentences = Vec::from_iter(untimed);
        for (timed, end_ms) in times.iter().enumerate() {
            let at = earlier + timed;
            let (level, start_ms) = (at + 1, timed.checked_sub(1).map(|before| times[before]));
            if start_ms == Some(*end_ms) {
                sentences.push(format!("Level {level} passed together with level {at}."));
                continue;
            }
            let seconds = end_ms.saturating_sub(start_ms.unwrap_or(0)) / 1000;
            let allowed = exercise.extras.level_minutes.get(at);
            sentences.push(format!(
                "Level {level} took {}:{:02}{}.",
                seconds / 60,
                seconds % 60,
                allowed.map_or(String::new(), |minutes| format!(
                    ", of about {minutes} minutes"
                ))
            ));
        }
        if exercise.is_round() && earlier == 0 {
            let in_time = times.iter().filter(|ms| **ms <= self.limit_ms()).count();
            sentences.push(match count - in_time {
                0 => "You passed the stretch level too, so you are ahead of pace.".to_owned(),
                1 => format!("That is on pace. Level {count} is a stretch."),
                _ => format!(
                    "To be on pace, pass {} levels in {} minutes.",
                    count - 1,
                    self.minutes()
                ),
            });
        }
        sentences
    }

    /// Records the elapsed time for each of the first `passed` levels, unless that level already has a time.
    pub(super) fn record_level_times(self, passed: usize, settings: &mut Settings, now_ms: i64) {
        let Some(spent_ms) = self.elapsed_ms(settings, now_ms) else {
            return;
        };
        for level in 1..=passed {
            let split = Work {
                last_ms: now_ms,
                spent_ms,
                outcome: None,
            };
            settings
                .work
                .entry(self.level_time_key(level))
                .or_insert(split);
        }
    }

    /// Returns the time at which the clock runs out, if it has been started.
    pub(super) fn deadline_ms(self, settings: &Settings) -> Option<i64> {
        Some(
            self.started_ms(settings)?
                .saturating_add_unsigned(self.limit_ms()),
        )
    }

    /// Returns the number of levels that had passed when the clock started. Their times say nothing about them.
    fn levels_before_start(self, settings: &Settings) -> usize {
        let is_earlier = |level: &usize| {
            let passed_ms = self.levels.passed_at_ms(*level, settings);
            passed_ms.is_some_and(|at_ms| Some(at_ms) < self.started_ms(settings))
        };
        (1..=self.levels.count()).take_while(is_earlier).count()
    }

    fn started_ms(self, settings: &Settings) -> Option<i64> {
        Some(settings.work.get(&self.settings_key())?.last_ms)
    }

    fn elapsed_ms(self, settings: &Settings, now_ms: i64) -> Option<u64> {
        let started_ms = self.started_ms(settings)?;
        // The system clock may have been set back.
        Some(now_ms.saturating_sub(started_ms).try_into().unwrap_or(0))
    }

    fn level_time_ms(self, level: usize, settings: &Settings) -> Option<u64> {
        Some(settings.work.get(&self.level_time_key(level))?.spent_ms)
    }

    fn limit_ms(self) -> u64 {
        u64::from(self.minutes()) * MINUTE_MS
    }

    fn settings_key(self) -> String {
        self.levels.settings_key("clock")
    }

    fn level_time_key(self, level: usize) -> String {
        format!("{}/{level}", self.settings_key())
    }
}

fn format_minutes(span_ms: u64) -> String {
    match span_ms.div_ceil(MINUTE_MS) {
        0 | 1 => "1 minute".to_owned(),
        minutes => format!("{minutes} minutes"),
    }
}
