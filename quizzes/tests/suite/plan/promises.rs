//! Checks what every plan promises, over a grid of days, minutes and options, and by following whole plans.

use std::collections::BTreeSet;

use kvorum::base::rng::Rng;
use kvorum_quiz::design_challenges::challenge_outlines;
use kvorum_quiz::path::{Unit, units};
use kvorum_quiz::path_plan::{
    Activity, PathPlan, Task, TaskKind, leave_task, next_task, set_short_path, total_minutes,
};
use kvorum_quiz::{PlanLevel, set_plan_level};
use kvorum_quiz::{set_coding_round, set_project_planned};

use super::follower::{BANK, Follower, START_MS, names};

fn is_exhaustive() -> bool {
    std::env::var("EXHAUSTIVE").is_ok()
}

fn minutes_of(is_wanted: impl Fn(&Unit) -> bool) -> u32 {
    units()
        .iter()
        .filter(|it| is_wanted(it))
        .map(|it| it.minutes)
        .sum()
}

fn numbers(is_wanted: impl Fn(&Unit) -> bool) -> Vec<u8> {
    units()
        .iter()
        .filter(|it| is_wanted(it))
        .map(|it| it.number)
        .collect()
}

/// Returns the numbers of the units that `tasks` finish.
fn finished<'t>(tasks: impl IntoIterator<Item = &'t Task>) -> Vec<u8> {
    let whole = tasks.into_iter().filter(|task| !task.is_split);
    whole.filter_map(|task| Some(task.unit()?.number)).collect()
}

fn days_with(plan: &PathPlan, name: &str) -> Vec<usize> {
    let days = plan.days().enumerate();
    days.filter(|(_, tasks)| names(*tasks).contains(&name))
        .map(|it| it.0)
        .collect()
}

fn review_minutes(tasks: &[Task]) -> u32 {
    total_minutes(
        tasks
            .iter()
            .filter(|it| matches!(it.activity, Activity::Review | Activity::Cards)),
    )
}

/// Returns whether a day keeps to its time. Only a mock interview may make it longer, up to an hour.
fn fits(tasks: &[Task], minutes: u32) -> bool {
    let most = if names(tasks).contains(&"interview") {
        minutes.max(60)
    } else {
        minutes
    };
    total_minutes(tasks) <= most
        && (5 * review_minutes(tasks) <= minutes)
        && tasks.iter().all(|it| it.minutes > 0)
}

#[test]
fn every_plan_keeps_its_promises() {
    let (all, short) = (minutes_of(|_| true), minutes_of(|it| it.is_short) + 9);
    let is_core = |it: &Unit| it.is_short || [3, 27, 28].contains(&it.number);
    let next = [9, 14, 29, 30];
    let rest = numbers(|it| !is_core(it) && !next.contains(&it.number));
    let core_first = [&numbers(is_core), &next[..], &rest].concat();
    let short_first = [&numbers(|it| it.is_short), &[3, 27, 28][..], &next, &rest].concat();
    let horizons = (0..=30_u32).chain([45, 60, 120, 400]);
    let sizes = Vec::from_iter(match is_exhaustive() {
        true => (1..=130).collect(),
        false => vec![1, 4, 7, 10, 15, 20, 25, 30, 45, 60, 90, 120, 480],
    });
    let grid = horizons.flat_map(|days| sizes.iter().map(move |minutes| (days, *minutes)));
    let mut faults = Vec::new();
    for (at, (days, minutes)) in grid.enumerate() {
        let follower = Follower::new(days.into(), minutes);
        set_plan_level(&follower.store, PlanLevel::ALL[at % 3], START_MS).unwrap();
        set_coding_round(&follower.store, at % 5 == 0, START_MS).unwrap();
        set_project_planned(&follower.store, at % 7 == 0, START_MS).unwrap();
        let plan = follower.look();
        let before = Vec::from_iter(plan.days().take(days.max(1) as usize).flatten());
        let (played, activities) = (
            finished(before.iter().copied()),
            names(before.iter().copied()),
        );
        let (drawings, mocks) = (days_with(&plan, "drawing"), days_with(&plan, "interview"));
        // The time for units if the last day is kept for the mock interview, and the drawing takes five minutes.
        let room = (days.saturating_sub(1) * minutes).saturating_sub(5);
        let last_unit = activities.iter().rposition(|it| *it == "unit");
        let is_routine =
            |name: &&str| ["unit", "review", "speaking", "drawing", "run_through"].contains(name);
        let promises = [
            (
                "a day for each date",
                plan.later_days.len() == days as usize,
            ),
            ("daily time", plan.days().all(|tasks| fits(tasks, minutes))),
            ("whole path", room < all || played == numbers(|_| true)),
            (
                "path order",
                plan.is_short_first || played == numbers(|_| true),
            ),
            (
                "short path first",
                !plan.is_short_first
                    || short_first.starts_with(&played)
                    || core_first.starts_with(&played) && played.len() >= 15,
            ),
            ("short path", days * minutes < short || played.len() >= 12),
            (
                "run-through",
                days * minutes < short || minutes < 12 || activities.contains(&"run_through"),
            ),
            (
                "run-through before the mock",
                plan.days().all(|tasks| {
                    let mock = names(tasks).iter().position(|it| *it == "interview");
                    mock.is_none_or(|at| at > 0 && names(tasks)[at - 1] == "run_through")
                }),
            ),
            (
                "one drawing",
                drawings.len() == 1 || drawings.is_empty() && (room < all + 5 || minutes < 5),
            ),
            (
                "only units and depth are split",
                plan.days().flatten().all(|it| {
                    !it.is_split || it.unit().is_some() || !is_routine(&it.activity.name())
                }),
            ),
            (
                "mock interview",
                room < short || mocks.last().is_some_and(|it| it + 8 >= days as usize),
            ),
            (
                "spaced mocks",
                mocks.windows(2).all(|it| it[1] - it[0] >= 6) && !mocks.contains(&(days as usize)),
            ),
            (
                "path before depth",
                activities[..last_unit.unwrap_or(0)].iter().all(is_routine),
            ),
            (
                "mock before depth",
                activities
                    .iter()
                    .find(|it| !is_routine(it))
                    .is_none_or(|it| *it == "interview"),
            ),
            (
                "review",
                room < 2 * all
                    || minutes < 10
                    || days < 3
                    || ["review", "run_through"].contains(&names(&plan.later_days[0])[0]),
            ),
        ];
        let broken = promises.iter().filter(|(_, is_kept)| !is_kept);
        faults.extend(broken.map(|(name, _)| format!("{name}: {days} days, {minutes} minutes")));
    }
    assert!(faults.is_empty(), "{faults:#?}");
}

#[test]
fn two_weeks_of_half_hours_have_all_challenges_and_a_mock_interview_on_one_longer_day() {
    let main = challenge_outlines()
        .iter()
        .filter(|it| it.closes_lesson().is_some());
    let main = Vec::from_iter(main);
    assert!(main.len() >= 26);
    let plan = Follower::new(14, 30).look();
    println!("{}", plan.render(80, false));
    let calendar = plan
        .to_icalendar(None)
        .replace("\r\n ", "")
        .replace("\\,", ",");
    for challenge in &main {
        assert!(calendar.contains(&challenge.title), "{}", challenge.title);
    }
    let longer = Vec::from_iter(plan.days().filter(|tasks| total_minutes(*tasks) > 30));
    assert!(
        longer.len() == 1 && names(longer[0]).contains(&"interview"),
        "{longer:#?}"
    );

    for follow in [Follower::finish_day, Follower::follow_day_by_the_clock] {
        let mut follower = Follower::new(14, 30);
        for day in 0..14 {
            follower.go_to(day);
            let plan = follower.look();
            assert!(
                fits(&plan.today, 30) && !plan.is_short_first,
                "{day}: {:#?}",
                plan.today
            );
            follow(&mut follower, day);
        }
        let progress = follower.progress();
        assert!(main.iter().all(|it| progress.has_passed(&it.id)));
        assert!(units().iter().all(|unit| progress.is_done(unit)));
        let (mocks, drawings) = (
            follower.days_with("interview"),
            follower.days_with("drawing"),
        );
        assert!(
            mocks.len() == 1 && mocks.last() >= follower.days_with("unit").last(),
            "{mocks:?}"
        );
        assert_eq!(drawings.len(), 1, "{drawings:?}");
        let reviews = ["review", "speaking", "run_through"].map(|it| follower.days_with(it));
        let days = BTreeSet::from_iter(reviews.concat());
        assert!(days.len() >= 12, "{days:?}");
    }
}

#[test]
fn reviews_shrink_so_that_the_path_fits() {
    let review = |days| {
        let mut follower = Follower::new(days, 30);
        units()[..10].iter().for_each(|unit| follower.play(unit));
        follower.go_to(8);
        let plan = follower.look();
        assert_eq!(
            finished(plan.days().flatten()),
            numbers(|it| it.number > 10)
        );
        review_minutes(&plan.today)
    };
    let needed = i64::from((minutes_of(|it| it.number > 10) + 15).div_ceil(30)) + 1;
    let [tight, roomy] = [8 + needed, 60].map(review);
    assert!(tight <= 3 && roomy == 6, "{tight} and {roomy}");
}

#[test]
fn a_learner_who_follows_any_plan_finishes_the_path_and_each_day() {
    let mut horizons = vec![(3, 180), (7, 60), (21, 20), (21, 45), (50, 10), (2, 400)];
    if is_exhaustive() {
        horizons.extend([(5, 120), (10, 45), (30, 15), (45, 30), (100, 5)]);
    }
    for (at, (days, minutes)) in horizons.into_iter().enumerate() {
        let mut follower = Follower::new(days, minutes);
        set_plan_level(&follower.store, PlanLevel::ALL[at % 3], START_MS).unwrap();
        set_coding_round(&follower.store, at % 2 == 1, START_MS).unwrap();
        let told = format!("{days} days, {minutes} minutes");
        for day in 0..=days {
            follower.go_to(day);
            assert!(fits(&follower.look().today, minutes), "{told}, day {day}");
            follower.finish_day(day);
            let plan = follower.look();
            assert!(plan.is_day_done(), "{told}, day {day}: {:#?}", plan.today);
        }
        let played = follower
            .done
            .iter()
            .filter_map(|(_, task)| Some(task.unit()?.number));
        assert_eq!(Vec::from_iter(played), numbers(|_| true), "{told}");
        assert_eq!(follower.days_with("drawing").len(), 1, "{told}");
        assert!(!follower.days_with("interview").is_empty(), "{told}");
    }
}

#[test]
fn continue_alone_leads_through_every_unit_to_the_mock_interview() {
    let seed = std::env::var("SEED").map_or(1, |seed| seed.parse().unwrap());
    let mut rng = Rng::from_seed(seed);
    let dates = [
        None,
        Some((0, 30)),
        Some((1, 60)),
        Some((5, 20)),
        Some((14, 30)),
        Some((60, 1)),
    ];
    // The probabilities of stopping for a day or two after a task, and of leaving anything but a unit unanswered.
    let habits = [(0.0, 0.0), (0.3, 0.0), (0.2, 1.0)];
    let grid = dates
        .into_iter()
        .flat_map(|date| habits.map(|habit| (date, habit)));
    for (at, (date, (stops, skips))) in grid.enumerate() {
        let told = format!("SEED={seed}, {date:?}, {stops}, {skips}");
        let mut follower = date.map_or_else(Follower::without_date, |it| Follower::new(it.0, it.1));
        set_short_path(&follower.store, at % 4 == 3, START_MS).unwrap();
        let (mut day, mut offered) = (0, BTreeSet::new());
        loop {
            let now_ms = follower.tick();
            let next = follower.in_zone(|| next_task(&follower.store, &BANK, now_ms, &[]).unwrap());
            assert!(
                offered.insert((day, next.task.id.clone())),
                "{told}: {next:?} came back"
            );
            let is_finished = follower.days_with("unit").len() == units().len();
            match next.kind {
                TaskKind::Mock if is_finished => break,
                TaskKind::Unit(_) => follower.complete(&next.task),
                _ if rng.chance(skips) => leave_task(&follower.store, &next, now_ms).unwrap(),
                _ => follower.complete(&next.task),
            }
            let is_routine = [
                "unit",
                "review",
                "speaking",
                "drawing",
                "run_through",
                "sheet",
                "interview",
            ];
            assert!(
                is_routine.contains(&next.task.activity.name()),
                "{told}: {next:?}"
            );
            // A mock interview that came before the last units is enough for that day.
            let had_mock = offered.contains(&(day, "mock".to_owned()));
            if rng.chance(stops) || had_mock && follower.days_with("unit").len() == units().len() {
                day += 1 + i64::from(rng.chance(0.3));
                follower.go_to(day);
            }
        }
        let progress = follower.progress();
        assert!(units().iter().all(|unit| progress.is_done(unit)), "{told}");
    }
}

#[test]
fn two_hours_are_the_twelve_short_units_and_then_a_run_through() {
    for mut follower in [
        Follower::without_date(),
        Follower::new(1, 30),
        Follower::new(30, 10),
    ] {
        set_short_path(&follower.store, true, START_MS).unwrap();
        let plan = follower.look();
        assert_eq!(finished(&plan.today), numbers(|it| it.is_short));
        assert_eq!(names(&plan.today)[11..], ["unit", "run_through"]);
        assert_eq!(plan.minutes_left(), total_minutes(&plan.today));
        assert!((110..=140).contains(&total_minutes(&plan.today)));
        follower.finish_day(0);
        let next = follower.look().next_task();
        assert_eq!(
            (next.task.unit().unwrap().number, next.is_today),
            (numbers(|it| !it.is_short)[0], false)
        );
        set_short_path(&follower.store, false, follower.now_ms).unwrap();
        assert!(!follower.look().settings.is_short);
    }
}

#[test]
fn without_a_date_the_plan_has_the_whole_path_in_order_and_a_mock_interview() {
    let follower = Follower::without_date();
    for minutes in [1, 5, 30, 600] {
        let plan =
            PathPlan::for_schedule(&follower.store, &BANK, (None, minutes), START_MS, &[]).unwrap();
        assert_eq!(
            finished(plan.days().flatten()),
            numbers(|_| true),
            "{minutes}"
        );
        assert_eq!(days_with(&plan, "interview").len(), 1, "{minutes}");
        assert!(plan.days().all(|tasks| fits(tasks, minutes)), "{minutes}");
    }
    assert_eq!(follower.look().next_task().command, "kvorum");
    assert!(
        follower.store.take_added().is_empty(),
        "a look saves nothing"
    );
}

#[test]
fn missed_days_put_the_short_path_first() {
    let mut follower = Follower::new(14, 30);
    follower.finish_day(0);
    follower.go_to(8);
    assert!(follower.look().is_short_first);
    (8..14).for_each(|day| follower.finish_day(day));
    let progress = follower.progress();
    assert!(
        units()
            .iter()
            .all(|unit| !unit.is_short || progress.is_done(unit))
    );
    assert_eq!(
        (
            follower.days_with("run_through"),
            follower.days_with("interview")
        ),
        (vec![13], vec![13])
    );
}
