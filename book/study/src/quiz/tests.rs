//! Tests the study calls as the static site makes them, with the log carried from one request to the next.

use std::collections::BTreeSet;

use kvorum_challenges::find_outline;
use kvorum_labs::{Declined, Examiner};
use kvorum_page_calls::CallGroup;
use kvorum_quiz::challenges::ChallengeAttempt;
use kvorum_quiz::learner::memory::DAY_MS;
use kvorum_quiz::path_plan::PathPlan;
use kvorum_quiz::{
    Attempt, AttemptKind, Bank, MemoryAnswerStore, MemoryStudyStore, mock_completed,
};
use serde_json::{Value, json};

use super::handle_page_call;

/// 2026-11-28 at 22:00 UTC.
const START_MS: i64 = 1_795_903_200_000;

struct TestTab {
    log: Vec<String>,
    now_ms: i64,
    utc_offset_minutes: i32,
}

impl TestTab {
    fn new() -> Self {
        let (questions, misconceptions, polls) = Bank::embedded_files();
        let course = json!({
            "questions": Vec::from_iter(questions.iter().map(|file| file.text)),
            "misconceptions": misconceptions.text,
            "polls": polls.text,
            "syllabus": kvorum_course::syllabus(),
            "exercises": [{
                "id": "wal", "number": "1.1", "title": "A log", "lesson": 1, "difficulty": 2, "minutes": 20,
                "concepts": [], "builds_on": [],
            }],
        });
        handle_page_call("bank", &json!({ "sent": course })).unwrap();
        Self {
            log: Vec::new(),
            now_ms: START_MS,
            utc_offset_minutes: 0,
        }
    }

    fn try_call(&mut self, call: &str, sent: Value) -> Result<Value, Declined> {
        self.now_ms += 1000;
        let request = json!({
            "sent": sent, "log": self.log.join("\n"), "now_ms": self.now_ms,
            "utc_offset_minutes": self.utc_offset_minutes,
        });
        let mut response = handle_page_call(call, &request)?;
        self.log
            .extend(kvorum_labs::read::<Vec<String>>(&response["added"])?);
        Ok(response["told"].take())
    }

    fn call(&mut self, call: &str, sent: Value) -> Value {
        self.try_call(call, sent).unwrap()
    }

    /// Answers up to `count` questions, and returns each `next` response.
    fn session(&mut self, mut request: Value, count: usize) -> Vec<Value> {
        let (mut steps, mut asked) = (Vec::new(), Vec::new());
        while asked.len() < count {
            let step = self.call("next", request.clone());
            let question = step["question"].clone();
            request["seed"] = step["seed"].clone();
            steps.push(step);
            if question.is_null() {
                break;
            }
            let (id, seed) = (&question["id"], &question["seed"]);
            let verdict = self.call(
                "answer",
                json!({ "id": id, "seed": seed, "answer": some_answer(&question) }),
            );
            asked.push(json!({ "id": id, "right": verdict["right"] }));
            request["asked"] = json!(asked);
        }
        steps
    }
}

/// Returns a valid answer to a question of any type.
fn some_answer(question: &Value) -> String {
    let count = question["options"].as_array().unwrap().len();
    match question["kind"].as_str().unwrap() {
        "ordering" => Vec::from_iter((1..=count).rev().map(|at| at.to_string())).join(" "),
        "multiple" => "1 3".to_owned(),
        _ => "2".to_owned(),
    }
}

#[test]
fn the_date_is_set_and_cleared_in_the_learners_time_zone() {
    let mut tab = TestTab::new();
    let summary = tab.call("path", json!({}));
    assert_eq!(
        (&summary["is_new"], &summary["interview"]),
        (&json!(true), &Value::Null)
    );
    assert_eq!(
        summary["next"]["href"],
        "01-single-node.html#unit-requirements"
    );
    assert!(tab.log.is_empty());

    tab.utc_offset_minutes = 9 * 60;
    let past = tab
        .try_call("plan", json!({ "date": "2026-11-28" }))
        .unwrap_err();
    assert!(past.message.ends_with("today is 2026-11-29"), "{past:?}");
    let summary = tab.call("plan", json!({ "date": "2026-12-19", "minutes": 45 }));
    assert_eq!(
        summary["interview"],
        json!({ "date": "2026-12-19", "days": 20 })
    );
    assert_eq!(tab.call("path", json!({}))["is_new"], false);
    tab.utc_offset_minutes = -8 * 60;
    assert_eq!(
        tab.call("plan", json!({ "minutes": 50 }))["interview"]["days"],
        21
    );

    let summary = tab.call("plan", json!({ "date": null }));
    assert_eq!(
        (&summary["interview"], &summary["minutes_per_day"]),
        (&Value::Null, &json!(50))
    );
}

/// Returns what a challenge's check records for a design that passes.
pub(super) fn challenge_pass(id: &str) -> ChallengeAttempt {
    ChallengeAttempt {
        id: id.to_owned(),
        lesson: find_outline(id).unwrap().lesson,
        passed: true,
        ..ChallengeAttempt::default()
    }
}

/// Does a task as its page does.
fn complete(tab: &mut TestTab, task: &Value) {
    let href = task["href"].as_str().unwrap();
    let parameter = |name: &str| {
        Some(
            href.split_once(name)?
                .1
                .split(['&', '#'])
                .next()?
                .to_owned(),
        )
    };
    let section = href
        .split_once("-dive-")
        .and_then(|(_, rest)| rest.split('.').next());
    let lesson = parameter("lesson=").or(href.get(..2).map(str::to_owned));
    let lesson = lesson.and_then(|it| it.parse::<u8>().ok());
    let count = parameter("count=").map_or(0, |it| it.parse::<usize>().unwrap());
    let saved = match href.split_once(".html").unwrap().0 {
        _ if task["kind"] == "unit" => {
            let request = json!({ "mode": "unit", "unit": parameter("#unit-") });
            tab.session(request, 3);
            return;
        }
        _ if parameter("task=").is_some() => {
            tab.call(
                "read",
                json!({ "lesson": lesson, "task": parameter("task="), "section": section.unwrap_or_default() }),
            );
            return;
        }
        "challenges" => challenge_pass(&parameter("challenge=").unwrap()).to_attempt(tab.now_ms),
        "drill" => kvorum_quiz::drills::drill_attempt("cart", 1, tab.now_ms),
        "speaking" => {
            let is_run_through = task["kind"] == "run_through";
            let mode = if is_run_through { "interview" } else { "due" };
            let round = tab.call("cards", json!({ "mode": mode, "count": count }));
            for card in round["cards"].as_array().unwrap() {
                tab.call("spoken", json!({ "id": card["id"], "said": [1, 2] }));
            }
            if is_run_through {
                tab.call("finish-run-through", json!({}));
            }
            return;
        }
        "exercises" => Attempt {
            right: true,
            ..Attempt::new(AttemptKind::Exercise, "wal", 1, tab.now_ms)
        },
        "interview" => mock_completed("kv", task["kind"] != "mock", tab.now_ms, tab.now_ms),
        _ => {
            let steps = tab.session(
                json!({ "mode": parameter("mode="), "lesson": lesson }),
                count,
            );
            assert!(!steps[0]["question"].is_null(), "{task}");
            return;
        }
    };
    tab.log.push(json!({ "attempt": saved }).to_string());
}

#[test]
fn each_task_is_checked_off_in_a_plan_that_stays_fixed_and_the_time_left_falls_daily() {
    let mut tab = TestTab::new();
    tab.now_ms -= DAY_MS / 2;
    let first = tab.call("plan", json!({ "date": "in 9 days", "minutes": 45 }));
    let mut minutes_left = first["minutes_left"].as_u64().unwrap();
    for day in 0..9 {
        let mut summary = tab.call("plan", json!({}));
        let tasks = summary["today"].as_array().unwrap().clone();
        // On odd days, the learner works from the last task to the first.
        let mut order = Vec::from_iter(0..tasks.len());
        if day % 2 == 1 {
            order.reverse();
        }
        for at in order {
            let task = summary["today"][at].take();
            if task["is_done"] == false {
                complete(&mut tab, &task);
            }
            summary = tab.call("plan", json!({}));
            assert_eq!(summary["today"][at]["is_done"], true, "day {day}: {task}");
        }
        let names = |tasks: &[Value]| Vec::from_iter(tasks.iter().map(|task| task["id"].clone()));
        assert_eq!(names(summary["today"].as_array().unwrap()), names(&tasks));
        let left = summary["minutes_left"].as_u64().unwrap();
        assert!(left < minutes_left || left == 0, "day {day}: {summary:#}");
        minutes_left = left;
        tab.now_ms += DAY_MS;
    }
    assert_eq!(minutes_left, 0);
    tab.now_ms += DAY_MS;
    let after = tab.call("plan", json!({}));
    assert_eq!(after["past_interview"], "Mon 7 Dec 2026");
    let resumed = tab.call("plan", json!({ "date": null }));
    assert!(resumed["past_interview"].is_null() && resumed["is_day_done"] == false);
}

#[test]
fn the_plan_call_chooses_the_short_path_and_puts_a_task_off() {
    let mut tab = TestTab::new();
    assert_eq!(tab.call("plan", json!({ "short": true }))["is_short"], true);
    let path = tab.call("path", json!({}));
    let today = path["today"].as_array().unwrap();
    assert!(path["is_short"] == true && today.len() == 13, "{path}");
    assert_eq!(today[12]["href"], "speaking.html?mode=interview");
    tab.call("plan", json!({ "put_off": path["next"]["id"] }));
    assert_eq!(tab.call("path", json!({}))["next"]["id"], today[1]["id"]);
    tab.now_ms += DAY_MS;
    assert_eq!(tab.call("path", json!({}))["next"], path["next"]);
}

#[test]
fn history_counts_answers_by_the_local_date() {
    let mut tab = TestTab::new();
    tab.session(json!({}), 2);
    tab.call("read", json!({ "lesson": 2 }));
    tab.now_ms += DAY_MS / 4;
    for (minutes, yesterday, today, date) in
        [(0, 2, 0, "2026-11-29"), (-8 * 60, 0, 2, "2026-11-28")]
    {
        tab.utc_offset_minutes = minutes;
        let progress = tab.call("progress", json!({}));
        let history = &progress["history"];
        assert_eq!(
            (&history[26]["answers"], &history[27]["answers"]),
            (&json!(yesterday), &json!(today))
        );
        assert_eq!(history[27]["date"], date);
    }
}

#[test]
fn placement_ends_within_its_announced_length_and_is_not_offered_again() {
    let mut tab = TestTab::new();
    let mut steps = tab.session(json!({ "mode": "placement" }), 100);
    assert!(steps.pop().unwrap()["placed"]["known"].is_array());
    assert!((10..=steps[0]["of"].as_u64().unwrap()).contains(&(steps.len() as u64)));
    let (store, bank) = (
        MemoryStudyStore::from_log(&tab.log.join("\n")),
        Bank::embedded().unwrap(),
    );
    assert!(
        !PathPlan::load(&store, &bank, tab.now_ms, &[])
            .unwrap()
            .offers_placement
    );
}

#[test]
fn practice_asks_every_type_and_repeats_a_question_only_as_a_new_variant() {
    let mut tab = TestTab::new();
    let steps = tab.session(json!({ "lesson": 3, "seed": 7 }), 60);
    let questions = Vec::from_iter(
        steps
            .iter()
            .map(|step| &step["question"])
            .filter(|one| !one.is_null()),
    );
    assert!(
        questions
            .iter()
            .all(|one| one["lesson"] == 3 && one.get("hint").is_none())
    );
    let distinct =
        |key: fn(&Value) -> String| BTreeSet::from_iter(questions.iter().map(|one| key(one))).len();
    assert_eq!(distinct(|one| one["kind"].to_string()), 6);
    assert_eq!(
        distinct(|one| format!("{} {}", one["id"], one["seed"])),
        questions.len()
    );
    assert!(
        questions
            .windows(2)
            .all(|pair| pair[0]["id"] != pair[1]["id"])
    );

    tab.now_ms += 30 * DAY_MS;
    let due = tab.call("path", json!({}))["due"].clone();
    assert_eq!(tab.call("next", json!({ "mode": "review" }))["of"], due);
    assert_eq!(
        tab.call("next", json!({ "mode": "review", "lesson": 4 }))["question"],
        Value::Null
    );
}

#[test]
fn corrected_grades_replace_the_original_ones() {
    let mut tab = TestTab::new();
    let bank = Bank::embedded().unwrap();
    let first = |kind| {
        bank.questions()
            .iter()
            .find(|one| one.body.kind() == kind && !one.is_exam)
            .unwrap()
    };
    let short = tab.call(
        "answer",
        json!({ "id": first("short").id, "seed": 5, "answer": "no idea" }),
    );
    let number = tab.call(
        "answer",
        json!({ "id": first("numeric").id, "seed": 5, "answer": "987654321" }),
    );
    let right = |tab: &mut TestTab| tab.call("progress", json!({}))["history"][27].clone();
    assert_eq!(right(&mut tab)["right"], 0);
    let had = Vec::from_iter(1..=short["notes"].as_array().unwrap().len());
    assert_eq!(
        tab.call("mark", json!({ "attempt": short["attempt"], "had": had }))["right"],
        true
    );
    tab.call("mark", json!({ "attempt": number["attempt"] }));
    assert_eq!(
        right(&mut tab),
        json!({ "date": "2026-11-28", "answers": 2, "right": 2, "challenges": 0, "drawings": 0 })
    );
}

#[test]
fn an_answer_from_a_fast_clock_comes_due_like_one_given_now() {
    for ahead_ms in [0, 17 * 30 * DAY_MS] {
        let mut tab = TestTab::new();
        tab.now_ms += ahead_ms;
        let question = tab.call("next", json!({ "lesson": 1, "seed": 1 }))["question"].take();
        let sent = json!({ "id": question["id"], "seed": question["seed"], "answer": some_answer(&question) });
        let attempt = tab.call("answer", sent)["attempt"].take();
        tab.call("mark", json!({ "attempt": attempt }));

        tab.now_ms = START_MS + 46 * DAY_MS;
        assert_eq!(tab.call("path", json!({}))["due"], 1, "{ahead_ms}");
        let review = tab.call("next", json!({ "mode": "review" }))["question"].take();
        assert_eq!(review["id"], question["id"], "{ahead_ms}");

        // The new answer's timestamp supersedes the one from the fast clock, so the question doesn't stay due.
        let sent =
            json!({ "id": review["id"], "seed": review["seed"], "answer": some_answer(&review) });
        let attempt = tab.call("answer", sent)["attempt"].take();
        tab.call("mark", json!({ "attempt": attempt }));
        assert_eq!(tab.call("path", json!({}))["due"], 0, "{ahead_ms}");
    }
}

#[test]
fn a_read_lesson_is_finished_once() {
    let mut tab = TestTab::new();
    for _ in 0..2 {
        assert_eq!(
            tab.call("read", json!({ "lesson": 3 }))["finished"],
            json!([3])
        );
    }
    assert_eq!(tab.log.len(), 1);
    assert_eq!(tab.call("finished", json!({}))["finished"], json!([3]));
}

#[test]
fn ticked_points_decide_when_a_card_returns() {
    let mut tab = TestTab::new();
    let cards =
        tab.call("cards", json!({ "mode": "due", "lesson": 2, "count": 2 }))["cards"].take();
    let all = Vec::from_iter(1..=cards[0]["points"].as_array().unwrap().len());
    let full = tab.call("spoken", json!({ "id": cards[0]["id"], "said": all }));
    assert!(full["due_days"].as_u64().unwrap() > 1, "{full}");
    let missed = tab.call("spoken", json!({ "id": cards[1]["id"], "said": [1, 1, 1] }));
    assert_eq!(missed, json!({ "is_counted": true, "due_days": 1 }));
    let again = json!({ "mode": "one", "card": cards[1]["id"] });
    assert_eq!(tab.call("cards", again)["cards"][0]["is_counted"], false);
    tab.now_ms += DAY_MS;
    let due = tab.call("cards", json!({ "mode": "due", "count": 1 }))["cards"][0].take();
    assert!(
        due["id"] == cards[1]["id"] && due["is_counted"] == true,
        "{due}"
    );
}

#[test]
fn an_import_reports_bad_lines_and_adds_each_answer_once() {
    let mut tab = TestTab::new();
    let good = include_str!("../../../../quizzes/tests/fixtures/record-53f1c7c.jsonl");
    let text = format!("\u{feff}not json\r\n\r\n{good}{{\"attempt\":{{");
    let report = tab.call("import", json!({ "text": text }));
    assert_eq!(
        (&report["is_imported"], &report["bad_count"]),
        (&json!(false), &json!(2))
    );
    assert_eq!(report["bad"][1]["line"], good.lines().count() + 3);
    assert!(tab.log.is_empty());
    let report = tab.call("import", json!({ "text": text, "skip_bad": true }));
    let header = json!({ "export": { "version": 3, "lines": good.lines().count() } });
    assert_eq!(
        tab.call("export", json!({}))["text"],
        format!("{header}\n{good}")
    );
    let again = tab.call("import", json!({ "text": good }));
    assert_eq!(
        (&again["answers"], &again["known"]),
        (&json!(0), &report["answers"])
    );
}

#[test]
fn bad_requests_are_declined_and_save_nothing() {
    let mut tab = TestTab::new();
    let question = tab.call("next", json!({}))["question"].take();
    for (call, sent) in [
        ("nothing", json!({})),
        ("plan", json!({ "date": "soon" })),
        ("plan", json!({ "date": "tomorrow", "minutes": 0 })),
        ("plan", json!({ "minutes": 7.5 })),
        ("read", json!({ "lesson": 259 })),
        ("read", json!({})),
        ("read", json!({ "task": "model-answer" })),
        (
            "read",
            json!({ "lesson": 3, "task": "deep-dive", "section": "nowhere" }),
        ),
        ("plan", json!({ "level": "boss" })),
        ("plan", json!({ "short": "yes" })),
        ("plan", json!({ "put_off": 3 })),
        ("read", json!({ "lesson": 1, "task": "exam" })),
        ("next", json!({ "mode": "cram" })),
        ("next", json!({ "lesson": 0 })),
        ("next", json!({ "asked": [{ "id": "gone" }] })),
        (
            "answer",
            json!({ "id": question["id"], "seed": 1, "answer": " " }),
        ),
        ("mark", json!({ "attempt": i64::MIN })),
        ("spoken", json!({ "id": "repair", "said": [0] })),
        ("spoken", json!({ "id": "repair", "said": [6] })),
        ("skip-card", json!({ "id": "nothing" })),
        ("sitting", json!({ "exercise": "nothing", "end_ms": 1 })),
        (
            "cards",
            json!({ "mode": "one", "card": "repair", "unit": "nothing" }),
        ),
        ("plan", json!({ "branch": "paxos" })),
        ("import", json!({ "text": 3 })),
    ] {
        assert!(tab.try_call(call, sent.clone()).is_err(), "{call} {sent}");
    }
    tab.utc_offset_minutes = i32::MAX;
    for call in CallGroup::Study.calls() {
        assert!(
            tab.try_call(call.name, json!({}))
                .unwrap_err()
                .message
                .contains("time zone")
        );
    }
    assert!(tab.log.is_empty());
}

#[test]
fn designs_and_challenges_travel_from_one_browser_to_another() {
    let (mut tab, mut other) = (TestTab::new(), TestTab::new());
    let saved = tab.call("save-design", json!({ "name": "cart", "text": "one" }));
    let edit = json!({ "name": "cart", "text": "two", "version": saved["design"]["version"] });
    tab.call("save-design", edit);
    tab.call("rename-design", json!({ "name": "cart", "to": "shop" }));
    let attempt = challenge_pass("power-failure").to_attempt(tab.now_ms);
    tab.log.push(json!({ "attempt": attempt }).to_string());
    other.call("save-design", json!({ "name": "shop", "text": "mine" }));
    let imported = other.call("import", tab.call("export", json!({})));
    assert_eq!(imported["designs"], 1);
    let left = other.call("delete-design", json!({ "name": "shop (2)" }));
    assert_eq!(left["designs"].as_array().unwrap().len(), 1);
    assert_eq!(left["designs"][0]["text"], "mine");
    let list = other.call("challenge-list", json!({}));
    assert_eq!(list["statuses"]["power-failure"], "passed");
}

#[test]
fn a_lesson_page_recalls_every_answer_with_its_verdict() {
    let bank = Bank::embedded().unwrap();
    let examiner = Examiner::new(Bank::embedded().unwrap(), Vec::new());
    for question in bank
        .questions()
        .iter()
        .filter(|one| one.on_page || one.body.kind() != "predict")
    {
        let (store, id) = (MemoryAnswerStore::default(), question.id.to_string());
        let examine = |call, sent| examiner.handle_call(call, &sent, &store, 1).unwrap();
        let recall =
            || examine("recall", json!({ "labs": [], "questions": [id] }))["questions"][&id].take();
        let expect = |mut verdict: Value, line: &Value, is_regraded: bool| {
            verdict["line"] = line.clone();
            verdict["hints"] = json!(1);
            verdict["is_regraded"] = json!(is_regraded);
            assert_eq!(recall(), verdict, "{id}");
        };
        assert_eq!(recall(), Value::Null);
        let asked = kvorum_quiz::DrawnQuestion::new(question, kvorum_labs::PAGE_SEED);
        let typed = some_answer(&json!(asked.view()));
        let mut verdict = examine("answer", json!({ "id": id, "answer": typed, "hints": 1 }));
        // A review answers another variant of the question. The lesson page must still recall the answer to its own
        // variant.
        let other = kvorum_quiz::Attempt {
            seed: 9,
            at_ms: 2,
            ..store.0.borrow()[0].clone()
        };
        store.0.borrow_mut().push(other);

        let line = recall()["line"].take();
        let graded = asked
            .grade(&asked.parse(line.as_str().unwrap()).unwrap())
            .unwrap();
        assert_eq!(graded.answer, verdict["answer"], "{id}");
        expect(verdict.clone(), &line, false);
        if verdict["is_proposed"] == true {
            let mut marked = examine("mark", json!({ "attempt": 1, "id": id, "had": [2] }));
            marked["attempt"] = json!(3);
            expect(marked, &line, false);
        } else if verdict["right"] == false {
            examine("mark", json!({ "attempt": 1 }));
            (verdict["right"], verdict["attempt"]) = (json!(true), json!(3));
            expect(verdict, &line, true);
        }
    }
}

#[test]
fn only_the_staff_level_is_asked_about_the_staff_chapter() {
    for is_staff in [false, true] {
        let mut tab = TestTab::new();
        let summary = tab.call(
            "plan",
            json!({ "level": if is_staff { "staff" } else { "senior" } }),
        );
        assert_eq!(summary["settings"]["level"] == "staff", is_staff);
        let progress = tab.call("progress", json!({}));
        assert_eq!(progress["history"][27]["answers"], 0);
        let lessons = 10 + usize::from(is_staff);
        assert_eq!(progress["lessons"].as_array().unwrap().len(), lessons);
        for (mode, can_ask) in [("placement", false), ("exam", true)] {
            let steps = tab.session(json!({ "mode": mode }), 100);
            let is_asked = steps
                .iter()
                .any(|step| step["question"]["lesson_title"] == "Staff-level follow-ups");
            assert_eq!(is_asked, is_staff && can_ask, "{mode}");
        }
    }
}

#[test]
fn answers_on_the_staff_chapter_are_kept_but_reviewed_only_at_the_staff_level() {
    let mut tab = TestTab::new();
    tab.session(json!({ "lesson": 11, "seed": 1 }), 3);
    tab.call("read", json!({ "lesson": 11 }));
    tab.now_ms += 60 * 86_400_000;
    for is_staff in [false, true, false] {
        tab.call(
            "plan",
            json!({ "level": if is_staff { "staff" } else { "senior" } }),
        );
        assert_eq!(tab.call("progress", json!({}))["lessons"][10]["asked"], 3);
        assert_eq!(
            tab.call("path", json!({}))["due"],
            if is_staff { 3 } else { 0 }
        );
        let review = tab.call("next", json!({ "mode": "review" }));
        assert_eq!(review["question"].is_object(), is_staff);
        let round = tab.call("cards", json!({ "mode": "due", "count": 1 }));
        assert_eq!(round["cards"][0]["lesson"] == 11, is_staff);
    }
}
