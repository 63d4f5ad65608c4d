//! Checks that a day's plan stays fixed, checks off exactly what was done, and survives travel and a move between stores.

use kvorum_quiz::choose::QuestionPool;
use kvorum_quiz::learner::memory::DAY_MS;
use kvorum_quiz::path::{ProgressReport, units};
use kvorum_quiz::path_plan::{PathPlan, Task, TaskKind, TaskStatus};
use kvorum_quiz::store::{ParsedExport, export_lines};
use kvorum_quiz::{Record, StudyStore};

use super::follower::{BANK, Follower, START_MS, ids, names};

fn outline(tasks: &[Task]) -> Vec<(String, u32, TaskStatus)> {
    tasks
        .iter()
        .map(|it| (it.id.clone(), it.minutes, it.status))
        .collect()
}

fn streak(follower: &Follower) -> u32 {
    let progress =
        follower.in_zone(|| ProgressReport::load(&follower.store, &BANK, follower.now_ms));
    progress.unwrap().history.streak_days
}

/// Returns a learner on a day that has questions, cards, the drawing and units.
fn on_a_full_day() -> Follower {
    let mut follower = Follower::new(42, 60);
    // The last units ask earlier cards again, which would take them out of the day's review.
    let played = units()[..23].iter().chain(&units()[26..]);
    played.for_each(|unit| follower.play(unit));
    follower.go_to(5);
    assert_eq!(
        names(&follower.look().today)[..4],
        ["review", "speaking", "drawing", "unit"]
    );
    follower
}

#[test]
fn todays_tasks_stay_the_same_and_are_checked_off_in_any_order() {
    for is_reversed in [false, true] {
        let mut follower = on_a_full_day();
        let tasks = follower.look().today;
        let mut order = Vec::from_iter(0..tasks.len());
        if is_reversed {
            order.reverse();
        }
        let mut expected = outline(&tasks);
        for at in order {
            assert!(follower.look().next_task().is_today);
            follower.complete(&tasks[at]);
            expected[at].2 = TaskStatus::Done;
            assert_eq!(outline(&follower.look().today), expected);
        }
    }
}

#[test]
fn a_review_keeps_its_remaining_questions_and_does_not_come_back_on_the_same_day() {
    let mut follower = on_a_full_day();
    let mut review = follower.look().today.remove(0);
    let count = std::mem::replace(&mut review.count, 2);
    follower.take_quiz(QuestionPool::Review, &review);
    let rest = follower.look().next_task().task;
    assert_eq!(
        rest.command,
        format!("kvorum quiz --review --count {}", count - 2)
    );
    follower.complete(&rest);
    for hour in [13, 18, 23] {
        follower.travel(5, hour, 0);
        let plan = follower.look();
        assert_eq!(plan.today[0].status, TaskStatus::Done, "{hour}");
        assert!(!matches!(plan.next_task().kind, TaskKind::Review));
        follower.complete(&plan.after_today);
    }
    follower.go_to(7);
    assert!(matches!(follower.look().next_task().kind, TaskKind::Review));
}

#[test]
fn a_task_that_was_left_unanswered_waits_until_tomorrow() {
    let mut follower = on_a_full_day();
    for expected in ["review", "cards", "drawing"] {
        let (next, at_ms) = (follower.look().next_task(), follower.tick());
        assert_eq!(next.task.id, expected);
        next.task.leave(&follower.store, at_ms).unwrap();
    }
    assert!(matches!(
        follower.look().next_task().kind,
        TaskKind::Unit(_)
    ));
    assert_eq!(streak(&follower), 0, "skipping is no study");
    follower.go_to(6);
    assert_eq!(ids(&follower.look().today)[..2], ["run-through", "drawing"]);
    follower.go_to(7);
    assert_eq!(
        ids(&follower.look().today)[..3],
        ["review", "cards", "drawing"]
    );
}

#[test]
fn work_done_ahead_leaves_the_later_days() {
    let mut follower = Follower::new(21, 30);
    follower.finish_day(0);
    let (today, next) = (outline(&follower.look().today), follower.look().next_task());
    assert!(!next.is_today && ids(&follower.look().later_days[0]).contains(&next.task.id));
    follower.complete(&next.task);
    let plan = follower.look();
    assert_eq!(outline(&plan.today), today);
    assert!(!ids(plan.days().flatten()).contains(&next.task.id));
}

#[test]
fn questions_do_not_check_off_a_unit_and_its_passed_challenges_shorten_it() {
    let mut follower = Follower::new(21, 60);
    let unit = &units()[1];
    follower.answer(unit.find_follow_up(&BANK).unwrap());
    follower.pass(unit.challenges().next().unwrap(), unit.lesson);
    for (day, saved) in [(0, 0), (1, 3)] {
        follower.go_to(day);
        let task = follower
            .look()
            .today
            .into_iter()
            .find(|it| it.unit() == Some(unit))
            .unwrap();
        assert_eq!(
            (task.status, task.minutes),
            (TaskStatus::Open, unit.minutes - saved)
        );
    }
}

#[test]
fn the_days_plan_moves_to_a_database_with_an_export() {
    let mut follower = on_a_full_day();
    follower.look().today[0]
        .leave(&follower.store, follower.now_ms)
        .unwrap();
    follower.complete(&follower.look().today[3]);
    let lines = Vec::from_iter(export_lines(&follower.store).unwrap());
    let folder = tempfile::tempdir().unwrap();
    let record = Record::open(&folder.path().join("record.sqlite")).unwrap();
    record
        .merge(&ParsedExport::parse(&lines.join("\n")))
        .unwrap();
    let mut moved =
        follower.in_zone(|| PathPlan::load(&record, &BANK, follower.now_ms, &[]).unwrap());
    assert_eq!(outline(&moved.today), outline(&follower.look().today));
    moved.save_time_zone(&record).unwrap();
    assert_eq!(
        export_lines(&record).unwrap().count(),
        lines.len(),
        "the zone is saved once a day"
    );
}

#[test]
fn travel_changes_neither_the_streak_nor_what_is_done() {
    let mut follower = Follower::new(41, 30);
    // Los Angeles, New York, Los Angeles, and then Sydney, which skips a date.
    let stays = [(1, 8, -8), (2, 22, -8), (3, 18, -5), (4, 8, -8), (6, 9, 11)];
    for (days, (day, hour, hours_east)) in (1..).zip(stays) {
        follower.travel(day, hour, hours_east);
        let tasks = follower.look().today;
        assert!(tasks.iter().all(Task::is_open), "{day}: {tasks:#?}");
        tasks.iter().for_each(|task| follower.complete(task));
        assert_eq!(streak(&follower), days, "day {day}");
    }
    // The flight back lands on the day before.
    let tasks = outline(&follower.look().today);
    follower.travel(5, 23, -8);
    assert_eq!(
        (outline(&follower.look().today), streak(&follower)),
        (tasks, 5)
    );
    follower.travel(8, 8, -8);
    assert_eq!(streak(&follower), 0, "a missed day still ends the streak");
}

#[test]
fn the_day_after_the_interview_is_recognized_in_local_time_and_still_has_a_next_unit() {
    let mut follower = Follower::new(41, 30);
    for (day, hour, past) in [(41, 23, None), (42, 0, Some(START_MS + 41 * DAY_MS))] {
        follower.travel(day, hour, -8);
        let plan = follower.look();
        assert_eq!(plan.past_interview_ms, past);
        assert!(matches!(plan.next_task().kind, TaskKind::Unit(_)));
    }
}

#[test]
fn the_calendar_has_one_event_per_day_and_ends_with_the_interview() {
    let follower = Follower::new(41, 30);
    let plan = follower.look();
    let calendar = |home| follower.in_zone(|| plan.to_icalendar(Some(home)));
    let text = calendar("https://example.org/course/");
    assert!(text.starts_with("BEGIN:VCALENDAR\r\n") && text.ends_with("END:VCALENDAR\r\n"));
    let mut lines = text.split("\r\n");
    assert!(lines.all(|line| line.len() <= 75 && !line.contains('\n')));
    let text = text.replace("\r\n ", "");
    let events = Vec::from_iter(text.split("BEGIN:VEVENT").skip(1));
    assert_eq!(events.len(), 42);
    for (event, part) in [
        (0, "DTSTART;VALUE=DATE:20261128\r\n"),
        (0, "min: unit 1 (Requirements)\\, unit 2 ("),
        (0, "\\n  Challenge: The power fails\\n"),
        (0, "URL:https://example.org/course/\r\n"),
        (41, "UID:kvorum-study-plan-20270108\r\n"),
        (41, "SUMMARY:Kvorum: interview day\r\n"),
    ] {
        assert!(events[event].contains(part), "{part}: {}", events[event]);
    }
    assert!(!calendar("https://a/\r\nATTENDEE:b").contains("ATTENDEE"));
}

#[test]
fn the_printed_plan_lists_a_unit_that_was_done_ahead_of_its_day() {
    let mut follower = Follower::new(14, 30);
    let unit = &units()[20];
    follower.play(unit);
    let text = follower.look().render(80, false);
    let line = format!("done  Do unit {}, {}", unit.number, unit.title);
    assert_eq!(text.matches(&line).count(), 1, "{text}");
}

#[test]
fn the_printed_plan_names_every_unit_within_its_width() {
    for (days, minutes) in [(14, 30), (60, 10), (3, 120)] {
        let text = Follower::new(days, minutes).look().render(80, false);
        assert!(
            text.lines().all(|line| line.chars().count() <= 80),
            "{text}"
        );
        let words = Vec::from_iter(text.split_whitespace()).join(" ");
        for unit in units() {
            assert!(words.contains(&unit.title), "{}: {text}", unit.title);
        }
        assert!(!text.contains('%'), "{text}");
    }
}
