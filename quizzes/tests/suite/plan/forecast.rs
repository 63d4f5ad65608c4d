//! Simulated learners follow the study plan. Its released forecast must match what they achieve.

use kvorum_lessons::internal::course_bank;
use kvorum_quiz::simulate::{FollowedPlan, Law, simulate_plan};

/// The maximum difference between a group's mean forecast and its mean result, on a scale of 0 to 1.
const OFF_MAX: f64 = 0.07;

fn seed() -> u64 {
    std::env::var("SEED").map_or(1, |seed| seed.parse().unwrap())
}

fn mean(runs: &[FollowedPlan], value: impl Fn(&FollowedPlan) -> f64) -> f64 {
    runs.iter().map(value).sum::<f64>() / runs.len() as f64
}

/// The book's figures come from this test, with `FULL=1` and `--nocapture`.
#[test]
fn learners_who_follow_the_plan_achieve_its_forecast() {
    let bank = course_bank().unwrap();
    let (learners, horizons): (u64, &[(u32, u32)]) = match std::env::var("FULL").is_ok() {
        true => (40, &[(7, 45), (21, 30), (21, 60), (60, 20)]),
        false => (16, &[(21, 30)]),
    };
    for (at, &horizon) in (0..).zip(horizons) {
        let first = seed() * 10_000 + at * learners;
        let seeds = (first..first + learners).flat_map(|seed| Law::ALL.map(|law| (law, seed)));
        let runs = seeds.map(|(law, seed)| simulate_plan(&bank, law, horizon, seed).unwrap());
        let runs: Vec<FollowedPlan> = runs.collect();
        let compare =
            |name: &str, told: fn(&FollowedPlan) -> f64, came: fn(&FollowedPlan) -> f64| {
                let (told, came) = (mean(&runs, told), mean(&runs, came));
                println!("{horizon:?} {name}: predicted {told:.3}, achieved {came:.3}");
                assert!(
                    (told - came).abs() < OFF_MAX,
                    "{horizon:?} {name}: {told} against {came}"
                );
            };
        compare(
            "after placement",
            |run| run.forecast.now,
            |run| run.at_start,
        );
        compare(
            "without study",
            |run| run.forecast.on_the_day_without,
            |run| run.without,
        );
        compare(
            "with the plan",
            |run| run.forecast.on_the_day_with,
            |run| run.achieved,
        );
        compare(
            "gain",
            |run| run.forecast.on_the_day_with - run.forecast.on_the_day_without,
            |run| run.achieved - run.without,
        );
        compare(
            "readiness on the day",
            |run| run.told.share,
            |run| run.achieved,
        );
    }
}
