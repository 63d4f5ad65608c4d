//! Checks the work that follows the path: mock interviews, drills, the lists of the options, and optional depth.

use std::collections::BTreeSet;

use kvorum_quiz::challenges::{self, ChallengeAttempt};
use kvorum_quiz::exercise::{ExerciseOutline, available_exercises};
use kvorum_quiz::interview::{Mark, save_score};
use kvorum_quiz::learner::memory::DAY_MS;
use kvorum_quiz::path_plan::{Task, TaskStatus};
use kvorum_quiz::plan::Offer;
use kvorum_quiz::syllabus::{Syllabus, mark_deep_dive_read, section_id};
use kvorum_quiz::{PlanLevel, set_plan_level};
use kvorum_quiz::{lesson_read_attempt, mock_completed, set_project_planned};

use super::follower::{BANK, Follower, START_MS, ids, names};

fn all_tasks(follower: &Follower) -> Vec<Task> {
    follower.look().days().flatten().cloned().collect()
}

fn status(follower: &Follower, id: &str) -> Option<TaskStatus> {
    let mut today = follower.look().today.into_iter();
    today.find(|task| task.id == id).map(|task| task.status)
}

#[test]
fn the_level_decides_the_deep_dives_and_the_staff_chapter() {
    let dives = &Syllabus::for_bank(&BANK).deep_dives;
    let senior = dives
        .iter()
        .filter(|it| !it.is_staff && it.lesson <= 10)
        .count();
    for (level, expected) in PlanLevel::ALL.into_iter().zip([0, senior, dives.len()]) {
        let follower = Follower::new(60, 120);
        set_plan_level(&follower.store, level, START_MS).unwrap();
        let tasks = all_tasks(&follower);
        let read = tasks
            .iter()
            .filter(|it| it.activity.name() == "deep_dive" && !it.is_split);
        assert_eq!(read.count(), expected, "{level:?}");
        assert_eq!(
            tasks.iter().any(|it| it.lesson == Some(11)),
            level == PlanLevel::Staff
        );
        assert_eq!(names(&tasks).iter().filter(|it| **it == "drill").count(), 5);
    }
}

#[test]
fn the_coding_rounds_track_and_the_project_come_after_the_drills_and_before_the_optional_depth() {
    for is_on in [false, true] {
        let mut follower = Follower::new(30, 120);
        follower.offers.push(Offer {
            item: "project-1".to_owned(),
            command: "kvorum project show 1".to_owned(),
            ..follower.offers[0].clone()
        });
        if is_on {
            follower = follower.with_coding_round();
        }
        set_project_planned(&follower.store, is_on, START_MS).unwrap();
        let tasks = all_tasks(&follower);
        let first = |name| names(&tasks).iter().position(|it| *it == name).unwrap();
        assert!(first("interview") < first("drill") && first("drill") < first("exercise"));
        assert_eq!(first("exercise") < first("deep_dive"), is_on);
        assert_eq!(tasks.iter().any(|it| it.href == "project-1.html"), is_on);
        let mut early = tasks[..first("deep_dive")].iter();
        assert_eq!(early.any(|it| it.id == "exercise/track-4.4"), is_on);
    }
}

#[test]
fn a_bug_hunt_is_planned_only_once_it_is_begun() {
    for is_begun in [false, true] {
        let mut follower = Follower::new(60, 120);
        follower.offers.push(Offer {
            item: "hunt-13".to_owned(),
            command: "kvorum hunt start 13".to_owned(),
            is_begun,
            ..follower.offers[0].clone()
        });
        let is_planned = ids(&all_tasks(&follower)).contains(&"exercise/hunt-13".to_owned());
        assert_eq!(is_planned, is_begun);
    }
}

#[test]
fn the_coding_round_is_offered_whole_and_in_its_order() {
    let outline = |id: &str, difficulty, builds_on: &[&str], is_coding_round| ExerciseOutline {
        id: id.to_owned(),
        number: id.to_owned(),
        title: id.to_owned(),
        lesson: 1,
        difficulty,
        minutes: 30,
        concepts: Vec::new(),
        builds_on: builds_on.iter().map(|id| (*id).to_owned()).collect(),
        is_coding_round,
    };
    let outlines = [
        outline("clock", 1, &[], false),
        outline("tree", 4, &["log"], false),
        outline("database", 3, &[], true),
        outline("log", 2, &[], true),
        outline("store", 3, &["log"], true),
    ];
    let offered = |has_coding_round, passed: &str| {
        let offers = available_exercises(&outlines, has_coding_round, |id| id == passed, |_| false);
        Vec::from_iter(offers.into_iter().map(|offer| offer.item))
    };
    assert_eq!(offered(true, ""), ["database", "log", "store", "clock"]);
    assert_eq!(offered(true, "log"), ["database", "store", "clock", "tree"]);
    assert_eq!(offered(false, ""), ["clock", "log"]);
    assert_eq!(offered(false, "log"), ["clock", "tree"]);
}

#[test]
fn a_passed_exercise_stays_checked_off_and_nothing_takes_its_place() {
    let mut follower = Follower::after_path(40, 120).with_coding_round();
    let before = follower.look().today;
    let exercise = before
        .iter()
        .find(|it| it.activity.name() == "exercise")
        .unwrap();
    follower.complete(exercise);
    assert_eq!(ids(&follower.look().today), ids(&before));
    assert_eq!(status(&follower, &exercise.id), Some(TaskStatus::Done));
}

#[test]
fn a_task_that_was_put_off_moves_behind_the_others() {
    let mut follower = Follower::after_path(90, 30);
    let drill = |follower: &Follower| {
        follower
            .look()
            .today
            .into_iter()
            .find(|it| it.activity.name() == "drill")
    };
    let first = drill(&follower).unwrap();
    first.leave(&follower.store, follower.now_ms).unwrap();
    assert_eq!(status(&follower, &first.id), Some(TaskStatus::PutOff));
    follower.go_to(1);
    assert_ne!(drill(&follower).unwrap().id, first.id);
    assert!(ids(&all_tasks(&follower)).contains(&first.id));
}

#[test]
fn a_mock_interview_is_offered_until_it_is_done_and_again_before_the_real_one() {
    for is_scored in [false, true] {
        let mut follower = Follower::new(21, 30);
        for lesson in 1..=10 {
            follower.save(lesson_read_attempt(lesson, 0));
        }
        follower.go_to(1);
        follower.save(mock_completed("kv", true, 1, 0));
        assert_eq!(
            status(&follower, "mock"),
            Some(TaskStatus::Open),
            "a drill is no mock"
        );
        follower.go_to(2);
        assert_eq!(
            status(&follower, "mock"),
            Some(TaskStatus::Open),
            "it was missed"
        );
        // Earlier releases saved only the scores.
        for dimension in ["requirements", "estimation", "api", "design", "failures"] {
            let mark = Mark {
                begun_ms: 2,
                scenario: "cart".to_owned(),
                dimension: dimension.to_owned(),
                mark: 3,
                difficulty: 3,
                quote: String::new(),
            };
            match is_scored {
                true => save_score(&follower.store, &mark, follower.now_ms)
                    .map(drop)
                    .unwrap(),
                false => follower.save(mock_completed("kv", false, 2, 0)),
            }
        }
        assert_eq!(status(&follower, "mock"), Some(TaskStatus::Done));
        assert_eq!(
            status(&follower, "run-through"),
            Some(TaskStatus::Open),
            "a score is no spoken answer"
        );
        for (day, expected) in [(3, None), (19, Some(TaskStatus::Open)), (21, None)] {
            follower.go_to(day);
            assert_eq!(status(&follower, "mock"), expected, "day {day}");
        }
    }
}

#[test]
fn a_challenge_from_an_interview_report_is_planned_until_it_is_passed() {
    let mut follower = Follower::after_path(40, 30);
    follower.save(challenges::assignment("cold-cache", 0));
    let id = "challenge/cold-cache";
    follower.go_to(1);
    // A challenge whose solution was shown is done for the day, and then returns.
    for (summary, expected) in [
        ("a failed run", TaskStatus::Open),
        (challenges::SOLUTION_SHOWN, TaskStatus::Done),
    ] {
        let attempt = ChallengeAttempt {
            id: "cold-cache".to_owned(),
            lesson: 9,
            summary: summary.to_owned(),
            ..ChallengeAttempt::default()
        };
        let at_ms = follower.tick();
        challenges::record(&follower.store, &attempt, at_ms).unwrap();
        assert_eq!(status(&follower, id), Some(expected));
    }
    follower.go_to(2);
    assert_eq!(status(&follower, id), Some(TaskStatus::Open));
    follower.pass("cold-cache", 9);
    assert_eq!(status(&follower, id), Some(TaskStatus::Done));
    follower.go_to(3);
    assert!(!ids(&all_tasks(&follower)).contains(&id.to_owned()));
}

#[test]
fn a_deep_dive_that_was_read_under_its_old_address_stays_read() {
    let syllabus = Syllabus::for_bank(&BANK);
    let moved = kvorum_course::moved_sections().iter();
    let moved = BTreeSet::from_iter(moved.map(|it| section_id(&it.from)));
    let is_renamed = |id: &&String| syllabus.deep_dive(id).is_some_and(|it| it.id != **id);
    let old = moved.iter().find(is_renamed).unwrap();
    let dive = syllabus.deep_dive(old).unwrap();
    let is_planned = |has_read: bool| {
        let follower = Follower::new(60, 120);
        if has_read {
            mark_deep_dive_read(&follower.store, old, dive.lesson, START_MS - DAY_MS).unwrap();
        }
        set_plan_level(&follower.store, PlanLevel::Staff, START_MS).unwrap();
        ids(&all_tasks(&follower)).contains(&format!("dive/{}", dive.id))
    };
    assert_eq!((is_planned(false), is_planned(true)), (true, false));
}

#[test]
fn continue_goes_through_all_the_depth_and_then_offers_practice() {
    let mut follower = Follower::after_path(30, 30);
    let mut offered = BTreeSet::new();
    loop {
        let next = follower.look().next_task();
        if next.command == "kvorum quiz --count 8" {
            break;
        }
        assert!(offered.insert(next.task.id.clone()), "{next:?} came back");
        follower.complete(&next.task);
    }
    let done = BTreeSet::from_iter(names(follower.done.iter().map(|it| &it.1)));
    for name in [
        "drill",
        "exam",
        "model_answer",
        "challenge",
        "deep_dive",
        "exercise",
    ] {
        assert!(done.contains(name), "{name}");
    }
    assert!(follower.offers.is_empty());
}
