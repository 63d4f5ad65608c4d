//! Follows the usual plans with seeded learners, and counts how often they speak the interview's core cards.
//! `EXHAUSTIVE=1` follows each plan 300 times.

use kvorum::base::rng::Rng;
use kvorum_quiz::cards::{Branch, core_cards};
use kvorum_quiz::path::units;
use kvorum_quiz::path_plan::{set_short_path, total_minutes};

use super::follower::{Follower, START_MS};

/// What a learner has done before the day of their interview.
#[derive(Debug)]
struct Outcome {
    seed: u64,
    units: usize,
    /// The core cards that they spoke, each with the number of days on which they did.
    days_spoken: Vec<(&'static str, usize)>,
    /// The number of cards in each run-through.
    runs: Vec<u32>,
    /// The number of run-throughs with all twelve cards before the first mock interview, if there was one.
    whole_answers: Option<usize>,
    reviews: usize,
    /// The numbers of the coding rounds that had a sitting.
    rounds: Vec<String>,
}

impl Outcome {
    fn of(follower: &Follower, seed: u64) -> Self {
        let tasks = Vec::from_iter(follower.done.iter().map(|it| &it.1));
        let mock = tasks.iter().position(|it| it.id == "mock");
        let runs = |end: usize| {
            let runs = tasks[..end].iter().filter(|it| it.id == "run-through");
            Vec::from_iter(runs.map(|it| it.minutes))
        };
        let spoken = core_cards(Branch::Dynamo).into_iter();
        let spoken =
            spoken.filter_map(|it| Some((&*it.name, follower.spoken.get(&it.name)?.len())));
        let progress = follower.progress();
        Self {
            seed,
            units: units().iter().filter(|it| progress.is_done(it)).count(),
            days_spoken: spoken.collect(),
            runs: runs(tasks.len()),
            whole_answers: mock.map(|at| runs(at).iter().filter(|it| **it == 12).count()),
            reviews: follower.days_with("review").len() + follower.days_with("speaking").len(),
            rounds: Vec::from_iter(
                tasks
                    .iter()
                    .filter(|it| it.is_sitting())
                    .map(|it| it.id.replace("exercise/track-", "")),
            ),
        }
    }

    /// Asserts the numbers of units and of core cards, and that each card was spoken on as many days as `least` says.
    #[track_caller]
    fn has(&self, units: usize, cards: usize, least: impl Fn(&str) -> usize) {
        let is_spoken = self
            .days_spoken
            .iter()
            .all(|(name, days)| *days >= least(name));
        let counts = (self.units, self.days_spoken.len());
        assert!(
            counts == (units, cards) && is_spoken,
            "SEED={}: {self:?}",
            self.seed
        );
    }
}

/// Follows a plan by the clock, so that a unit that a day only starts is finished on the next.
fn follow(days: i64, minutes: u32) -> impl Iterator<Item = Outcome> {
    follow_with(days, minutes, |follower| follower)
}

fn follow_with(
    days: i64,
    minutes: u32,
    prepare: fn(Follower) -> Follower,
) -> impl Iterator<Item = Outcome> {
    let first = std::env::var("SEED").map_or(1, |seed| seed.parse().unwrap());
    let runs = if std::env::var_os("EXHAUSTIVE").is_some() {
        300
    } else {
        5
    };
    (first..first + runs).map(move |seed| {
        let mut follower = prepare(Follower::new(days, minutes));
        follower.rng = Rng::from_seed(seed);
        (0..days).for_each(|day| follower.follow_day_by_the_clock(day));
        Outcome::of(&follower, seed)
    })
}

#[test]
fn the_path_takes_at_most_five_hours() {
    assert!(units().iter().map(|it| it.minutes).sum::<u32>() <= 300);
}

#[test]
fn two_weeks_of_half_hours_speak_each_core_card_on_four_days_and_the_whole_answer_three_times() {
    for outcome in follow(14, 30) {
        outcome.has(30, 12, |_| 4);
        assert!(outcome.whole_answers >= Some(3), "{outcome:?}");
    }
}

#[test]
fn one_week_of_hours_speaks_each_core_card_on_three_days_and_the_summary_on_two() {
    for outcome in follow(7, 60) {
        outcome.has(30, 12, |name| if name == "dynamo-summary" { 2 } else { 3 });
        assert!(outcome.whole_answers >= Some(1), "{outcome:?}");
    }
}

#[test]
fn three_hours_have_the_short_path_one_run_through_and_the_mock_interview() {
    for outcome in follow(3, 60) {
        outcome.has(12, 9, |name| if name == "repair" { 1 } else { 2 });
        let has_mock = outcome.whole_answers.is_some();
        assert!(
            outcome.runs == [9] && outcome.reviews == 0 && has_mock,
            "{outcome:?}"
        );
    }
}

#[test]
fn two_hours_have_the_short_path_and_one_run_through_and_a_sitting_adds_45_minutes() {
    for rounds in [&[][..], &["4.7"]] {
        let mut follower = Follower::without_date();
        if !rounds.is_empty() {
            follower = follower.with_coding_round();
        }
        set_short_path(&follower.store, true, START_MS).unwrap();
        assert!(total_minutes(&follower.look().today) <= 130 + 45 * rounds.len() as u32);
        follower.finish_day(0);
        let outcome = Outcome::of(&follower, 1);
        outcome.has(12, 9, |_| 1);
        assert!(
            outcome.runs == [9] && outcome.whole_answers.is_none() && outcome.rounds == rounds,
            "{outcome:?}"
        );
    }
}

#[test]
fn two_weeks_of_half_hours_give_up_three_units_for_two_sittings_and_keep_their_rehearsal() {
    for outcome in follow_with(14, 30, Follower::with_coding_round) {
        outcome.has(27, 12, |_| 4);
        let is_kept = outcome.whole_answers >= Some(3);
        assert!(is_kept && outcome.rounds == ["4.7", "1.4"], "{outcome:?}");
    }
}

#[test]
fn two_weeks_of_hours_have_three_sittings_the_whole_path_and_the_mock_interview() {
    for outcome in follow_with(14, 60, Follower::with_coding_round) {
        outcome.has(30, 12, |_| 4);
        let has_mock = outcome.whole_answers.is_some();
        assert!(
            has_mock && outcome.rounds == ["4.7", "1.4", "9.8"],
            "{outcome:?}"
        );
    }
}

#[test]
fn one_week_of_hours_with_two_sittings_speaks_each_core_card_on_three_days() {
    for outcome in follow_with(7, 60, Follower::with_coding_round) {
        outcome.has(24, 12, |_| 3);
        let is_kept = outcome.whole_answers >= Some(2);
        assert!(is_kept && outcome.rounds == ["4.7", "1.4"], "{outcome:?}");
    }
}

#[test]
fn in_three_hours_a_sitting_replaces_the_mock_interview() {
    for outcome in follow_with(3, 60, Follower::with_coding_round) {
        outcome.has(12, 9, |name| if name == "repair" { 1 } else { 2 });
        assert!(
            outcome.runs == [9] && outcome.whole_answers.is_none() && outcome.rounds == ["4.7"],
            "{outcome:?}"
        );
    }
}
