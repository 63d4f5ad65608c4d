//! Multi-level exercises, in which each level is revealed when the previous one passes.
//!
//! A check always runs the levels in order until a test fails, so the failure tells how many levels pass. If it is in a
//! level that the learner hasn't seen, they get that level's task instead of the failure.
//!
//! The learner's state is in [`Settings`], under keys that extend the exercise's id: `work["ID/level-2"]` exists once
//! level 2 has passed, and `hints["ID/earlier"]` is the most hints that an earlier level took.
//!
//! A check that reveals a level writes its task and tests to new files. It still exits with 1, because the exercise
//! hasn't passed. `kvorum exercise reset` returns to the first level.

mod clock;
pub(crate) mod reuse;

use std::ops::Range;

pub use self::clock::LevelClock;
use super::catalogue::Exercise;
use super::check::Checked;
use super::form::Checks;
use super::language::Language;
use super::workspace::{Settings, Work};

/// The text that starts each level in `task.md`. The level's number and title follow it.
const HEADING: &str = "\n## Level ";

/// The levels of an exercise, which are numbered from 1.
#[derive(Clone, Copy, Debug)]
pub struct ExerciseLevels<'a> {
    exercise: &'a Exercise,
}

impl<'a> ExerciseLevels<'a> {
    /// Returns `None` if the exercise has no levels.
    #[must_use]
    pub fn for_exercise(exercise: &'a Exercise) -> Option<Self> {
        (!exercise.later_levels.is_empty()).then_some(Self { exercise })
    }

    /// Returns the number of levels.
    #[must_use]
    pub fn count(self) -> usize {
        1 + self.exercise.later_levels.len()
    }

    /// Returns the number of levels that the learner has passed.
    #[must_use]
    pub fn passed(self, settings: &Settings) -> usize {
        let has_passed =
            |level: &usize| settings.work.contains_key(&self.level_settings_key(*level));
        (1..=self.count()).take_while(has_passed).count()
    }

    /// Returns the highest level that has been revealed.
    #[must_use]
    pub fn current(self, settings: &Settings) -> usize {
        self.count().min(self.passed(settings) + 1)
    }

    /// Returns the number of levels whose tests all passed in `checked`.
    #[must_use]
    pub fn passed_in(self, checked: &Checked) -> usize {
        match checked.failure {
            Some(_) => checked.tests.last().map_or(0, |test| test.level - 1),
            None => self.count(),
        }
    }

    /// Records that the first `passed` levels pass. Returns whether that reveals a level, in which case the check's
    /// failure must be neither shown nor recorded. A level stays revealed even if an earlier one fails again.
    pub fn advance(self, passed: usize, settings: &mut Settings, now_ms: i64) -> bool {
        let before = self.current(settings);
        for level in self.passed(settings) + 1..=passed {
            let work = Work {
                last_ms: now_ms,
                ..Work::default()
            };
            settings.work.insert(self.level_settings_key(level), work);
        }
        self.clock().record_level_times(passed, settings, now_ms);
        let (id, earlier) = (&self.exercise.card.id, self.settings_key("earlier"));
        let is_revealed = passed < self.count() && self.current(settings) > before;
        // Each level has its own hint count. The final passing attempt records the highest count of any level.
        if is_revealed || passed == self.count() {
            let most = settings
                .hints
                .remove(id)
                .max(settings.hints.remove(&earlier));
            let key = if is_revealed { earlier } else { id.clone() };
            settings.hints.extend(most.map(|most| (key, most)));
        }
        is_revealed
    }

    /// Returns the levels that were revealed since the current level was `before`.
    #[must_use]
    pub fn revealed_since(self, before: usize, settings: &Settings) -> Range<usize> {
        before + 1..self.current(settings) + 1
    }

    /// Hides all levels but the first, and stops the clock.
    pub fn reset_to_first_level(self, settings: &mut Settings) {
        let prefix = self.settings_key("");
        settings.work.retain(|key, _| !key.starts_with(&prefix));
    }

    /// Returns the optional clock.
    #[must_use]
    pub fn clock(self) -> LevelClock<'a> {
        LevelClock { levels: self }
    }

    /// Returns whether the learner has passed every level, or has run out of time.
    #[must_use]
    pub fn has_ended(self, settings: &Settings, now_ms: i64) -> bool {
        self.passed(settings) == self.count() || self.clock().has_run_out(settings, now_ms)
    }

    /// Returns when a round's sitting ends: when its clock runs out, or when the learner reaches the stretch level, if
    /// that is earlier. Returns `None` if neither has a time yet, or if the exercise isn't a round.
    #[must_use]
    pub fn sitting_end_ms(self, settings: &Settings) -> Option<i64> {
        let stretch_ms = self.passed_at_ms(self.count() - 1, settings);
        let ends = [stretch_ms, self.clock().deadline_ms(settings)];
        let first = ends.into_iter().flatten().min();
        first.filter(|_| self.exercise.is_round())
    }

    /// Returns when `level` first passed.
    fn passed_at_ms(self, level: usize, settings: &Settings) -> Option<i64> {
        Some(settings.work.get(&self.level_settings_key(level))?.last_ms)
    }

    /// Returns the Markdown that precedes the first level.
    #[must_use]
    pub fn introduction(self, language: Language) -> String {
        language.adapt_text(self.task_markdown_through_level(0))
    }

    /// Returns a level's title, such as `Level 2: Prefix scans`.
    #[must_use]
    pub fn title(self, level: usize) -> String {
        format!("Level {}", self.heading_and_body(level).0)
    }

    /// Returns a level's task as Markdown, without the title. A later level ends with an example, because the starter
    /// has only the first level's.
    #[must_use]
    pub fn task(self, level: usize, language: Language) -> String {
        let mut text = language.adapt_text(self.heading_and_body(level).1.trim()) + "\n";
        let examples = (self.level_checks(level).examples)();
        if let Some(example) = examples.first().filter(|_| level > 1) {
            text.push_str("\nAn example:\n\n");
            let lines = self.exercise.format_example(example, language);
            text.extend(lines.iter().map(|line| format!("    {line}\n")));
        }
        text
    }

    /// Returns a level's hints.
    #[must_use]
    pub fn hints(self, level: usize) -> &'a [String; 3] {
        let later = level.checked_sub(2);
        let later = later.and_then(|at| self.exercise.extras.later_hints.get(at));
        later.unwrap_or(&self.exercise.card.hints)
    }

    /// Returns one level as an ordinary exercise, whose task includes the earlier levels.
    pub(super) fn as_exercise(self, level: usize) -> Exercise {
        let mut exercise = self.exercise.clone();
        exercise.checks = self.level_checks(level);
        exercise.later_levels = &[];
        // Only the last level allows the calls of every rule.
        exercise.rules = exercise.rules.filter(|_| level == self.count());
        exercise.task = self.task_markdown_through_level(level).to_owned().into();
        exercise.card.hints = self.hints(level).clone();
        exercise
    }

    /// Returns what the linter finds wrong with the levels as a whole.
    pub(super) fn lint(self) -> Vec<String> {
        let (exercise, count) = (self.exercise, self.count());
        let mut findings = Vec::new();
        let headings = exercise.task.matches(HEADING).count();
        let hints = 1 + exercise.extras.later_hints.len();
        if headings != count || hints != count {
            findings.push(format!(
                "it has {count} levels, but {headings} level headings and {hints} sets of hints"
            ));
        }
        let minutes = &exercise.extras.level_minutes;
        let adds_up =
            minutes.len() == count && minutes.iter().sum::<u32>() == exercise.card.minutes;
        if exercise.is_round() && !adds_up {
            findings.push("`level_minutes` must divide `minutes` among its levels".to_owned());
        }
        let mutants = &exercise.card.mutants;
        let bare = (1..=count).filter(|level| mutants.iter().all(|it| it.level != Some(*level)));
        findings.extend(bare.map(|level| format!("no mutant has `level = {level}`")));
        // A learner's saved test refers to its rule by name.
        let mut names = Vec::from_iter(exercise.rules.iter().flat_map(|it| it()).map(|it| it.name));
        for checks in exercise.checks_for_all_levels() {
            names.extend((checks.examples)().iter().map(|it| it.name));
            names.extend(checks.properties.iter().map(|it| it.name));
        }
        names.sort_unstable();
        let repeated = names.windows(2).filter(|pair| pair[0] == pair[1]);
        findings.extend(repeated.map(|pair| format!("two tests are named '{}'", pair[0])));
        findings
    }

    /// Returns `task.md` up to the end of `level`.
    pub(super) fn task_markdown_through_level(self, level: usize) -> &'a str {
        let task = &self.exercise.task;
        let next = task.match_indices(HEADING).nth(level);
        next.map_or(task, |(end, _)| &task[..end])
    }

    /// Returns the rest of a level's heading, and the text below it.
    fn heading_and_body(self, level: usize) -> (&'a str, &'a str) {
        let section = self.exercise.task.split(HEADING).nth(level);
        let parts = section.and_then(|text| text.split_once('\n'));
        parts.unwrap_or_default()
    }

    fn level_checks(self, level: usize) -> Checks {
        let checks = self
            .exercise
            .checks_for_all_levels()
            .nth(level.saturating_sub(1));
        *checks.unwrap_or(&self.exercise.checks)
    }

    fn settings_key(self, name: &str) -> String {
        format!("{}/{name}", self.exercise.card.id)
    }

    fn level_settings_key(self, level: usize) -> String {
        self.settings_key(&format!("level-{level}"))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::find;

    const MINUTE_MS: i64 = 60_000;

    fn levels() -> ExerciseLevels<'static> {
        ExerciseLevels::for_exercise(find("9.6").unwrap()).unwrap()
    }

    #[test]
    fn a_level_is_revealed_once_and_stays_revealed() {
        let mut settings = Settings::default();
        let steps = [0, 1, 1, 0, 3, 4].map(|passed| {
            let is_revealed = levels().advance(passed, &mut settings, 0);
            (is_revealed, levels().current(&settings))
        });
        let (yes, no) = (true, false);
        let expected = [(no, 1), (yes, 2), (no, 2), (no, 2), (yes, 4), (no, 4)];
        assert_eq!(steps, expected);
    }

    #[test]
    fn each_level_has_fresh_hints_and_the_pass_counts_the_most() {
        let exercise = find("9.6").unwrap();
        let mut settings = Settings::default();
        let mut take_hint = |passed| {
            levels().advance(passed, &mut settings, 0);
            let hints = exercise.hints(&settings);
            settings.reveal_hint(&exercise.card.id, hints).to_vec()
        };
        take_hint(0);
        assert_eq!(take_hint(0), levels().hints(1)[..2]);
        assert_eq!(take_hint(1), levels().hints(2)[..1]);
        assert_eq!(take_hint(3), levels().hints(4)[..1]);
        levels().advance(4, &mut settings, 0);
        assert_eq!(Vec::from_iter(settings.hints.into_values()), [2]);
    }

    #[test]
    fn a_round_ends_with_the_time_of_each_level() {
        let levels = ExerciseLevels::for_exercise(find("4.7").unwrap()).unwrap();
        let (clock, mut settings) = (levels.clock(), Settings::default());
        assert_eq!(clock.summary(&settings), [""; 0]);
        clock.start(&mut settings, 0);
        levels.advance(1, &mut settings, 6 * MINUTE_MS + 5_000);
        levels.advance(3, &mut settings, 30 * MINUTE_MS);
        assert!(!levels.has_ended(&settings, 45 * MINUTE_MS - 1));
        assert!(levels.has_ended(&settings, 45 * MINUTE_MS));
        assert_eq!(
            clock.summary(&settings),
            [
                "Level 1 took 6:05, of about 8 minutes.",
                "Level 2 took 23:55, of about 12 minutes.",
                "Level 3 passed together with level 2.",
                "That is on pace. Level 4 is a stretch."
            ]
        );
        levels.reset_to_first_level(&mut settings);
        clock.start(&mut settings, 0);
        levels.advance(3, &mut settings, 46 * MINUTE_MS);
        let pace = clock.summary(&settings).pop().unwrap();
        assert_eq!(pace, "To be on pace, pass 3 levels in 45 minutes.");
    }

    #[test]
    fn a_restarted_clock_takes_no_credit_for_earlier_levels() {
        let levels = ExerciseLevels::for_exercise(find("4.7").unwrap()).unwrap();
        let (clock, mut settings) = (levels.clock(), Settings::default());
        levels.advance(2, &mut settings, 0);
        clock.start(&mut settings, 100 * MINUTE_MS);
        levels.advance(3, &mut settings, 110 * MINUTE_MS);
        assert_eq!(
            clock.summary(&settings),
            [
                "Levels 1 and 2 passed before the clock started.",
                "Level 3 took 10:00, of about 12 minutes."
            ]
        );
        assert_eq!(
            clock.status(&settings, 145 * MINUTE_MS).unwrap(),
            "Time is up. You passed 1 more level in 45 minutes, and you can keep going."
        );
    }

    #[test]
    fn a_sitting_ends_with_its_clock_or_at_the_stretch_level() {
        let round = ExerciseLevels::for_exercise(find("4.7").unwrap()).unwrap();
        let mut settings = Settings::default();
        round.advance(2, &mut settings, 0);
        assert_eq!(round.sitting_end_ms(&settings), None);
        round.clock().start(&mut settings, MINUTE_MS);
        assert_eq!(round.sitting_end_ms(&settings), Some(46 * MINUTE_MS));
        round.advance(3, &mut settings, 30 * MINUTE_MS);
        assert_eq!(round.sitting_end_ms(&settings), Some(30 * MINUTE_MS));
        levels().clock().start(&mut settings, 0);
        assert_eq!(levels().sitting_end_ms(&settings), None);
    }

    #[test]
    fn the_clock_counts_only_the_levels_that_pass_in_time() {
        let (clock, mut settings) = (levels().clock(), Settings::default());
        assert_eq!(clock.status(&settings, 0), None);
        clock.start(&mut settings, 10 * MINUTE_MS);
        clock.start(&mut settings, 20 * MINUTE_MS);
        assert_eq!(clock.left_ms(&settings, 0), Some(90 * 60_000));
        levels().advance(2, &mut settings, 99 * MINUTE_MS);
        let status = |settings: &Settings, at_ms| clock.status(settings, at_ms).unwrap();
        assert_eq!(status(&settings, 100 * MINUTE_MS - 1), "1 minute left.");
        levels().advance(3, &mut settings, 101 * MINUTE_MS);
        assert_eq!(clock.left_ms(&settings, 100 * MINUTE_MS), None);
        assert_eq!(
            status(&settings, 101 * MINUTE_MS),
            "Time is up. You passed 2 of 4 levels in 90 minutes, and you can keep going."
        );
        levels().advance(4, &mut settings, 110 * MINUTE_MS);
        levels().advance(4, &mut settings, 500 * MINUTE_MS);
        assert_eq!(
            status(&settings, 500 * MINUTE_MS),
            "You finished in 100 minutes, and passed 2 of 4 levels in the first 90."
        );
        clock.stop(&mut settings);
        clock.start(&mut settings, 0);
        levels().advance(4, &mut settings, 30 * MINUTE_MS);
        assert_eq!(clock.left_ms(&settings, 31 * MINUTE_MS), None);
        assert_eq!(
            status(&settings, 500 * MINUTE_MS),
            "You finished in 30 minutes, within the limit of 90."
        );
    }
}
