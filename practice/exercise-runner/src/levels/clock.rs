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
        let times = (1..=count).filter_map(|level| self.level_time_ms(level, settings));
        let in_time = times.filter(|ms| *ms <= self.limit_ms()).count();
        Some(
            match self.level_time_ms(count, settings).map(format_minutes) {
                Some(took) if in_time == count => {
                    format!("You finished in {took}, within the limit of {limit}.")
                }
                Some(took) => format!(
                    "You finished in {took}, and passed {in_time} of {count} levels in the first {limit}."
                ),
                None => format!(
                    "Time is up. You passed {in_time} of {count} levels in {limit} minutes, and you can keep going."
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

    /// Returns a sentence on the time of each level that passed and, for a round, one on the pace. It is empty if the
    /// clock hasn't been started.
    #[must_use]
    pub fn summary(self, settings: &Settings) -> Vec<String> {
        if !settings.work.contains_key(&self.settings_key()) {
            return Vec::new();
        }
        let (exercise, count) = (self.levels.exercise, self.levels.count());
        let times = (1..=count).map_while(|level| self.level_time_ms(level, settings));
        let times = Vec::from_iter(times);
        let mut sentences = Vec::new();
        for (at, end_ms) in times.iter().enumerate() {
            let (level, start_ms) = (at + 1, at.checked_sub(1).map(|before| times[before]));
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
        if exercise.is_round() {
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

    fn elapsed_ms(self, settings: &Settings, now_ms: i64) -> Option<u64> {
        let started_ms = settings.work.get(&self.settings_key())?.last_ms;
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
