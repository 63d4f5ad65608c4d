//! Checks the plan's released types, and the records of earlier releases.

use kvorum_quiz::internal::path::units;
use kvorum_quiz::learner::memory::DAY_MS;
use kvorum_quiz::plan::{DailyPlan, ReadingLength, StudyKind, mark_reading_task_done, render_plan};
use kvorum_quiz::{Attempt, AttemptKind, StudyStore, lesson_read_attempt};

use super::follower::{BANK, Follower, START_MS, ids};

fn daily(follower: &Follower) -> DailyPlan {
    let saved = follower.store.plan().unwrap().unwrap();
    let (date, now_ms) = (Some(saved.interview_ms), follower.now_ms);
    let gather = || {
        DailyPlan::from_store(
            &follower.store,
            &BANK,
            date,
            saved.minutes,
            now_ms,
            &follower.offers,
        )
    };
    follower.in_zone(gather).unwrap()
}

#[test]
fn a_program_that_checks_off_each_reading_completes_the_plan() {
    let mut follower = Follower::new(21, 60);
    let first = daily(&follower).plan;
    assert_eq!(first.lessons, Vec::from_iter(1..=10));
    assert!(first.on_the_day_with > first.on_the_day_without + 0.05);
    assert_eq!(first.next_step(), follower.look().next_step());
    assert!(render_plan(&first, 80, false).contains("do unit 1, Requirements"));
    let (mut percent, mut kinds) = (0, Vec::new());
    for day in 0..=21 {
        follower.go_to(day);
        for (block, task) in daily(&follower)
            .plan
            .today
            .iter()
            .zip(follower.look().today)
        {
            match block.is_reading() {
                true => mark_reading_task_done(&follower.store, block, follower.now_ms).unwrap(),
                false => follower.complete(&task),
            }
            kinds.push(block.work);
        }
        let after = daily(&follower);
        assert_eq!(after.plan.next(), None, "day {day}");
        assert!(
            percent == 100 || after.completion.percent_gained_today() > 0,
            "day {day}"
        );
        percent += after.completion.percent_gained_today();
        assert_eq!(after.completion.percent(), percent);
    }
    assert_eq!(percent, 100);
    for kind in [StudyKind::Reading, StudyKind::ModelAnswer, StudyKind::Sheet] {
        assert!(kinds.contains(&kind), "{kind:?}");
    }
}

#[test]
fn lessons_that_were_read_in_an_earlier_release_keep_their_credit() {
    let mut follower = Follower::new(60, 120);
    for lesson in 1..=8 {
        let read = lesson_read_attempt(lesson, START_MS - DAY_MS);
        follower.store.append(&read).unwrap();
    }
    let percent = daily(&follower).completion.percent();
    assert!((70..90).contains(&percent), "{percent}");
    let plan = follower.look();
    assert!(
        plan.days()
            .flatten()
            .filter_map(|it| it.unit())
            .all(|unit| unit.lesson > 8)
    );
    follower.go_to(11);
    assert_eq!(
        daily(&follower).completion.percent(),
        percent,
        "missed days change nothing"
    );
}

#[test]
fn a_plan_that_an_earlier_release_saved_keeps_its_time_zone() {
    let plan = serde_json::json!({
        "utc_offset_seconds": 11 * 3600,
        "inputs": { "interview_ms": null, "minutes": 30, "has_coding_round": false, "answers": 0 },
        "tasks": [{
            "work": "drill", "lesson": 7, "count": 0, "minutes": 5, "what": "redo", "why": "", "is_done": false,
            "command": "kvorum challenge start clock-skew --review",
        }],
        "exercises": {},
        "start": { "share": 0.5, "done_minutes": 0, "later_minutes": 5 },
    });
    // The second entry is unreadable, so the unit's date is taken in the new time zone, where it was yesterday.
    for (text, is_today) in [
        (plan.to_string(), true),
        (r#"{"tasks": ["#.to_owned(), false),
    ] {
        let mut follower = Follower::new(41, 30);
        follower.travel(2, 9, 11);
        follower.save(Attempt {
            answer: text,
            ..Attempt::new(AttemptKind::Poll, "plan/day", 99, 0)
        });
        follower.play(&units()[0]);
        follower.travel(2, 8, 0);
        let today = ids(&follower.look().today);
        assert_eq!(
            today.contains(&"unit/requirements".to_owned()),
            is_today,
            "{today:?}"
        );
    }
}

#[test]
fn a_lessons_released_length_is_the_time_of_its_units() {
    let lessons = (1..=10).map(|lesson| ReadingLength::essentials(lesson).minutes());
    assert_eq!(
        lessons.sum::<u32>(),
        units().iter().map(|it| it.minutes).sum::<u32>()
    );
    assert!(ReadingLength::essentials(11).minutes() > 0);
}
