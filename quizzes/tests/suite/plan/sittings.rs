//! Checks the sittings that a plan reserves for a coding round.

use kvorum_quiz::path::units;
use kvorum_quiz::path_plan::{
    PathPlan, Task, TaskStatus, save_sitting_end, set_short_path, total_minutes,
};
use kvorum_quiz::{Attempt, AttemptKind};

use super::follower::{Follower, START_MS, ids, names};

/// Returns each open sitting as its round's number and its day, counted from the plan's first.
fn sittings(follower: &Follower, today: i64) -> Vec<String> {
    let plan = follower.look();
    let described = plan.sittings().map(|(day, task)| {
        let number = task.id.trim_start_matches("exercise/track-");
        format!("{number} on {}", today + day)
    });
    described.collect()
}

fn has_mock(tasks: &[Task]) -> bool {
    names(tasks).contains(&"interview")
}

fn words(plan: &PathPlan) -> String {
    Vec::from_iter(plan.render(80, false).split_whitespace()).join(" ")
}

fn work_on(follower: &mut Follower, number: &str, minutes: u64, right: bool) {
    follower.save(Attempt {
        right,
        elapsed_ms: minutes * 60_000,
        ..Attempt::new(AttemptKind::Exercise, format!("track-{number}"), 4, 0)
    });
}

#[test]
fn every_plan_reserves_whole_sittings_by_its_length() {
    let horizons = (0..=16).chain([21, 30, 60]);
    let sizes = [1, 10, 20, 30, 45, 60, 90, 180, 480];
    let mut faults = Vec::new();
    for (days, minutes) in horizons.flat_map(|days| sizes.map(|minutes| (days, minutes))) {
        let plan = Follower::new(days.into(), minutes)
            .with_coding_round()
            .look();
        let held = Vec::from_iter(plan.sittings());
        let count = (days * minutes / 180).clamp(1, 3) as usize;
        let order = ["4.7", "1.4", "9.8"].map(|it| format!("exercise/track-{it}"));
        let lead = i64::from(days) - held.last().map_or(0, |it| it.0);
        let has_any_mock = plan.days().any(|tasks| has_mock(tasks));
        let is_short_done = plan.units_left_out().iter().all(|it| !it.is_short);
        let promises = [
            ("count", ids(held.iter().map(|it| it.1)) == order[..count]),
            (
                "one piece",
                plan.days().flatten().all(|it| {
                    let is_on_track = it.id.contains("track-");
                    !(is_on_track && it.is_split) && (!it.is_sitting() || it.minutes == 45)
                }),
            ),
            (
                "no mock interview on its day",
                held.iter()
                    .all(|it| !has_mock(plan.days().nth(it.0 as usize).unwrap())),
            ),
            (
                "daily time",
                plan.days().zip((0..=days).rev()).all(|(tasks, days_left)| {
                    let most = match tasks.iter().any(Task::is_sitting) {
                        true if days_left > 1 => 45,
                        false if !has_mock(tasks) => 0,
                        _ => 60,
                    };
                    total_minutes(tasks) <= minutes.max(most)
                }),
            ),
            (
                "spread",
                days < 8 || held.windows(2).all(|it| it[1].0 - it[0].0 >= 2),
            ),
            (
                "three days before",
                days < 5 || lead == 3 || plan.is_mock_replaced,
            ),
            (
                "mock interview",
                days == 0 || has_any_mock != plan.is_mock_replaced,
            ),
            ("short path before the mock", !has_any_mock || is_short_done),
            (
                "the mock gives way only to the short path",
                !plan.is_mock_replaced || days == 1 || (days - 1) * minutes < 130 + 45,
            ),
        ];
        let broken = promises.iter().filter(|(_, is_kept)| !is_kept);
        faults.extend(broken.map(|(name, _)| format!("{name}: {days} days, {minutes} minutes")));
    }
    assert!(faults.is_empty(), "{faults:#?}");
}

#[test]
fn the_sittings_keep_their_days_and_continue_opens_each() {
    let mut follower = Follower::new(14, 30).with_coding_round();
    let planned = ["4.7 on 5", "1.4 on 11"];
    for day in 0..14 {
        follower.go_to(day);
        let over = usize::from(day > 5) + usize::from(day > 11);
        assert_eq!(sittings(&follower, day), planned[over..], "day {day}");
        let before = follower.look();
        assert_eq!(before.next_task().task.is_sitting(), day == 5 || day == 11);
        follower.finish_day(day);
        let after = follower.look();
        assert!(after.is_day_done(), "day {day}");
        assert_eq!(ids(&after.today), ids(&before.today), "day {day}");
    }
}

#[test]
fn the_plan_says_which_days_grow_and_names_what_it_leaves_out() {
    let plan = Follower::new(14, 30).with_coding_round().look();
    println!("{}", plan.render(80, false));
    let text = words(&plan);
    for part in [
        "gets 2 sittings of 45 minutes: Thu 3 Dec and Wed 9 Dec.",
        "Thu 3 Dec Timed coding round (a longer day: 45 min)",
    ] {
        assert!(text.contains(part), "{part}: {text}");
    }
    let (_, left_out) = text.split_once("The plan leaves out units").unwrap();
    let (left_out, _) = left_out.split_once(" Today ").unwrap();
    for unit in units() {
        let is_planned = plan
            .days()
            .flatten()
            .any(|it| it.unit() == Some(unit) && !it.is_split);
        let name = format!(" {} ({})", unit.number, unit.title);
        assert_eq!(left_out.contains(&name), !is_planned, "{name}: {text}");
    }
    let short = words(&Follower::new(3, 60).with_coding_round().look());
    assert!(short.contains("no day for the mock interview"), "{short}");
    assert!(
        Follower::new(14, 15)
            .look()
            .describe_coding_round()
            .is_none()
    );

    for (home, way) in [
        (None, "Run: kvorum exercise watch 4.7"),
        (
            Some("https://example.org/course/index.html"),
            "Open https://example.org/course/exercises.html?exercise=track-4.7",
        ),
    ] {
        let calendar = plan.to_icalendar(home).replace("\r\n ", "");
        let event = calendar.split("BEGIN:VEVENT").nth(6).unwrap();
        assert!(event.contains("round 4.7\\, A store (45 min)"), "{event}");
        assert!(event.contains(way), "{event}");
    }
}

#[test]
fn a_passed_round_is_skipped() {
    let mut follower = Follower::without_date();
    work_on(&mut follower, "4.7", 5, true);
    follower.go_to(1);
    follower.choose(15, 30);
    let follower = follower.with_coding_round();
    assert_eq!(sittings(&follower, 1), ["1.4 on 6", "9.8 on 12"]);
}

#[test]
fn a_round_that_was_worked_on_has_had_its_sitting_even_without_a_pass() {
    for (minutes, status, left) in [
        (5, TaskStatus::Open, &["4.7 on 7", "1.4 on 11"][..]),
        (35, TaskStatus::Done, &["1.4 on 11"]),
    ] {
        let mut follower = Follower::new(14, 30).with_coding_round();
        (0..5).for_each(|day| follower.finish_day(day));
        follower.go_to(5);
        work_on(&mut follower, "4.7", minutes, false);
        assert_eq!(follower.look().today[0].status, status);
        follower.go_to(6);
        assert_eq!(sittings(&follower, 6), left);
    }
}

#[test]
fn a_sitting_is_held_once_it_ends_unless_its_clock_was_soon_stopped() {
    // Each change is the minute at which it is saved, and the minute at which the sitting then ends.
    for (changes, is_held) in [
        (&[(0, Some(45))][..], true),
        (&[(0, Some(45)), (5, None)], false),
        (&[(0, Some(45)), (10, Some(45)), (25, None)], true),
        (&[(0, Some(45)), (46, None), (47, Some(92))], true),
        (&[(0, Some(45)), (9, Some(9)), (10, None)], true),
        (&[(40, Some(85))], false),
    ] {
        let mut follower = Follower::new(14, 30).with_coding_round();
        (0..5).for_each(|day| follower.finish_day(day));
        follower.go_to(5);
        let start_ms = follower.now_ms;
        let at = |minute: i64| start_ms + minute * 60_000;
        for (minute, end) in changes {
            save_sitting_end(&follower.store, "track-4.7", 4, end.map(at), at(*minute)).unwrap();
        }
        follower.now_ms = at(50);
        assert_eq!(follower.look().is_day_done(), is_held, "{changes:?}");
        if is_held {
            follower.go_to(6);
            assert_eq!(sittings(&follower, 6), ["1.4 on 11"], "{changes:?}");
        }
    }
}

#[test]
fn a_unit_that_a_day_starts_is_never_called_left_out() {
    let mut started = 0;
    for days in 2..=14 {
        let plan = Follower::new(days, 30).with_coding_round().look();
        let note = plan.describe_coding_round().unwrap();
        let (whole, part) = note.split_once("only part of").unwrap_or((&note, ""));
        for unit in plan.units_left_out() {
            let is_started = plan.days().flatten().any(|it| it.unit() == Some(unit));
            let name = format!(" {} ({})", unit.number, unit.title);
            let places = (whole.contains(&name), part.contains(&name));
            assert_eq!(places, (!is_started, is_started), "{name}: {note}");
            started += usize::from(is_started);
        }
    }
    assert!(started > 0);
}

#[test]
fn a_round_that_is_done_early_uses_up_a_sitting() {
    let mut follower = Follower::new(14, 30).with_coding_round();
    work_on(&mut follower, "4.7", 40, true);
    for day in [0, 1] {
        follower.go_to(day);
        assert_eq!(sittings(&follower, day), ["1.4 on 11"]);
    }
}

#[test]
fn missed_sittings_never_take_most_of_the_last_days() {
    let mut follower = Follower::new(14, 30).with_coding_round();
    follower.go_to(10);
    assert_eq!(sittings(&follower, 10), ["4.7 on 13"]);

    // A learner who has sat one round keeps the mock interview on the eve.
    let mut follower = Follower::new(14, 30).with_coding_round();
    (0..11).for_each(|day| follower.finish_day(day));
    follower.go_to(12);
    assert_eq!(sittings(&follower, 12), ["1.4 on 12"]);
    follower.go_to(13);
    assert!(sittings(&follower, 13).is_empty() && has_mock(&follower.look().today));
}

#[test]
fn without_a_date_all_three_rounds_are_spread_over_three_weeks() {
    let follower = Follower::without_date().with_coding_round();
    assert_eq!(
        sittings(&follower, 0),
        ["4.7 on 5", "1.4 on 11", "9.8 on 18"]
    );
    let plan = follower.look();
    assert!(plan.units_left_out().is_empty() && words(&plan).contains("Wed 16 Dec"));

    set_short_path(&follower.store, true, START_MS).unwrap();
    let plan = follower.look();
    assert_eq!(
        names(&plan.today)[11..],
        ["unit", "run_through", "coding_round"]
    );
    assert_eq!(plan.minutes_left() + 45, total_minutes(&plan.today));
}

#[test]
fn the_tracks_other_exercises_get_only_days_that_hold_them_whole() {
    for (minutes, has_assessment) in [(60, false), (120, true)] {
        let plan = Follower::new(30, minutes).with_coding_round().look();
        let tasks = Vec::from_iter(plan.days().flatten());
        let find = |id| tasks.iter().position(|it| it.id == id);
        assert!(find("exercise/track-4.4") > find("mock"));
        assert_eq!(find("exercise/track-9.6").is_some(), has_assessment);
    }
}
