//! Checks how the plan reads its marks, and the records of earlier releases.

use kvorum_quiz::learner::memory::DAY_MS;
use kvorum_quiz::path::{mark_unit_read, units};
use kvorum_quiz::{Attempt, AttemptKind, StudyStore, lesson_read_attempt};

use super::follower::{Follower, START_MS, ids, names};

#[test]
fn checking_off_each_unit_and_reading_completes_the_plan() {
    let mut follower = Follower::new(21, 60);
    let (mut minutes_left, mut kinds) = (follower.look().minutes_left(), Vec::new());
    for day in 0..=21 {
        follower.go_to(day);
        let today = follower.look().today;
        for task in &today {
            match task.unit() {
                Some(unit) => mark_unit_read(&follower.store, unit, follower.now_ms).unwrap(),
                None => follower.complete(task),
            }
        }
        kinds.extend(names(&today));
        let after = follower.look();
        assert!(after.is_day_done(), "day {day}");
        assert!(
            minutes_left == 0 || after.minutes_left() < minutes_left,
            "day {day}"
        );
        minutes_left = after.minutes_left();
    }
    assert_eq!(minutes_left, 0);
    for kind in ["unit", "model_answer", "sheet"] {
        assert!(kinds.contains(&kind), "{kind}");
    }
}

#[test]
fn lessons_that_were_read_in_an_earlier_release_keep_their_credit() {
    let mut follower = Follower::new(60, 120);
    for lesson in 1..=8 {
        let read = lesson_read_attempt(lesson, START_MS - DAY_MS);
        follower.store.append(&read).unwrap();
    }
    let later = units().iter().filter(|unit| unit.lesson > 8);
    let minutes_left: u32 = later.map(|unit| unit.minutes).sum();
    let plan = follower.look();
    assert_eq!(plan.minutes_left(), minutes_left);
    assert!(
        plan.days()
            .flatten()
            .filter_map(|it| it.unit())
            .all(|unit| unit.lesson > 8)
    );
    follower.go_to(11);
    assert_eq!(
        follower.look().minutes_left(),
        minutes_left,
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
