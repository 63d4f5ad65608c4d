//! Checks that the progress database stores a mock interview's scores, and that they count toward the estimated ability.

use kvorum_quiz::choose::{Chooser, QuestionPool};
use kvorum_quiz::interview::{Held, Mark, save_score, scored_interviews};
use kvorum_quiz::interviews::logged_interviews;
use kvorum_quiz::learner::memory::DAY_MS;
use kvorum_quiz::path::{ProgressReport, find_unit, mark_unit_read, review_assignment};
use kvorum_quiz::{
    Attempt, AttemptKind, Bank, MemoryStudyStore, Record, StudyStore, mock_completed,
};

const NOW_MS: i64 = 1_700_000_000_000;

fn interview(record: &Record, begun_ms: i64, marks: &[(&str, u8)]) {
    for (at_ms, (dimension, mark)) in (begun_ms + 1..).zip(marks) {
        let mark = Mark {
            begun_ms,
            scenario: "cart".to_owned(),
            dimension: (*dimension).to_owned(),
            mark: *mark,
            difficulty: 3,
            quote: "an add is never refused".to_owned(),
        };
        save_score(record, &mark, at_ms).unwrap();
    }
}

#[test]
fn scores_are_read_back_grouped_by_interview() {
    let folder = tempfile::tempdir().unwrap();
    let record = Record::open(&folder.path().join("record.sqlite")).unwrap();
    interview(&record, NOW_MS, &[("api", 2), ("failures", 1), ("api", 3)]);
    interview(&record, NOW_MS + 9000, &[("failures", 4)]);
    let one = |begun_ms, marks: &[(&str, u8)]| Held {
        begun_ms,
        scenario: "cart".to_owned(),
        marks: marks
            .iter()
            .map(|(id, mark)| ((*id).to_owned(), *mark))
            .collect(),
    };
    let told = [
        one(NOW_MS, &[("failures", 1), ("api", 3)]),
        one(NOW_MS + 9000, &[("failures", 4)]),
    ];
    assert_eq!(scored_interviews(&record).unwrap(), told);
}

#[test]
fn a_good_interview_raises_the_ability_and_a_bad_one_lowers_it() {
    let bank = Bank::embedded().unwrap();
    let ready = |mark: Option<u8>| {
        let folder = tempfile::tempdir().unwrap();
        let record = Record::open(&folder.path().join("record.sqlite")).unwrap();
        let marks = mark.map(|mark| ["api", "estimation", "failures"].map(|id| (id, mark)));
        interview(
            &record,
            NOW_MS,
            marks.as_ref().map_or(&[][..], |marks| marks),
        );
        let learner = record.learner().unwrap();
        let questions = bank.questions().iter();
        questions
            .map(|it| learner.probability_known(it, NOW_MS + 9000))
            .sum::<f64>()
    };
    let (good, before, bad) = (ready(Some(4)), ready(None), ready(Some(1)));
    assert!(good > before && before > bad, "{good} {before} {bad}");
}

#[test]
fn an_interview_adds_no_answers_to_the_trend() {
    let folder = tempfile::tempdir().unwrap();
    let record = Record::open(&folder.path().join("record.sqlite")).unwrap();
    interview(&record, NOW_MS, &[("api", 4), ("failures", 1)]);
    let progress =
        ProgressReport::load(&record, &Bank::embedded().unwrap(), NOW_MS + 9000).unwrap();
    assert!(progress.history.days.iter().all(|day| day.answers == 0));
    assert_eq!(progress.history.streak_days, 1);
}

#[test]
fn the_log_keeps_readers_apart_and_lists_an_interview_without_one() {
    let store = MemoryStudyStore::default();
    for (mark, quote) in [
        (4, "(self-assessed) All."),
        (1, "(assessed by m) (Vague) words."),
    ] {
        let mark = Mark {
            begun_ms: NOW_MS,
            scenario: "cart".to_owned(),
            dimension: "api".to_owned(),
            mark,
            difficulty: 3,
            quote: quote.to_owned(),
        };
        save_score(&store, &mark, NOW_MS).unwrap();
    }
    let unread = mock_completed("kv", false, NOW_MS + 1, NOW_MS + 2);
    store.append(&unread).unwrap();
    let logged = logged_interviews(&store).unwrap();
    let sources = logged[0].sources.iter();
    assert_eq!(
        Vec::from_iter(sources.map(|it| (&*it.label, it.marks[0].1))),
        [("self-assessed", 4), ("assessed by m", 1)]
    );
    assert!(logged[1].scenario == "kv" && logged[1].sources.is_empty());
}

#[test]
fn an_assigned_unit_comes_back_in_review_until_it_is_answered_correctly() {
    let (bank, store) = (Bank::embedded().unwrap(), MemoryStudyStore::default());
    let unit = find_unit("quorums").unwrap();
    // Answers the next question of a review, and returns whether the assignment was its reason.
    let review = |day: i64, right: bool| {
        let now_ms = NOW_MS + day * DAY_MS;
        let chooser = Chooser::new(&bank, &store, QuestionPool::Review, None, 1, now_ms);
        chooser.unwrap().next(now_ms).is_some_and(|pick| {
            let id = pick.question.id.to_string();
            assert!(unit.questions.iter().any(|it| id.starts_with(it)));
            let answer = Attempt::new(AttemptKind::Quiz, id, unit.lesson, now_ms);
            store.append(&Attempt { right, ..answer }).unwrap();
            pick.reason.contains("your interview's report")
        })
    };
    assert!(!review(0, true));
    store.append(&review_assignment(unit, NOW_MS)).unwrap();
    assert!(!review(0, false), "the learner hasn't played the unit");
    mark_unit_read(&store, unit, NOW_MS - DAY_MS).unwrap();
    assert!(review(0, false));
    assert!(!review(0, false), "a miss waits for the next day");
    assert!(review(1, true));
    assert!(!review(2, true));
}
