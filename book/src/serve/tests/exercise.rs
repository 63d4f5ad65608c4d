//! Tests the exercise API over HTTP, using the local Python installation.

#![expect(
    clippy::disallowed_methods,
    reason = "the learner's files are real ones"
)]

use std::fs;
use std::path::PathBuf;
use std::time::Duration;

use kvorum_course::exercise::{DRAFT_BYTES_MAX, Language, find};

use super::*;

fn about(exercise: &str) -> Value {
    json!({ "exercise": exercise, "language": "python" })
}

fn with(mut sent: Value, name: &str, value: impl Into<Value>) -> Value {
    sent[name] = value.into();
    sent
}

impl Running {
    fn exercise(&self, action: &str, sent: &Value) -> (u16, Value) {
        self.post(&format!("/api/exercise/{action}"), sent)
    }

    /// Opens an exercise and returns the response and the path of the learner's file.
    fn opened(&self, exercise: &str) -> (Value, PathBuf) {
        let (status, told) = self.exercise("open", &about(exercise));
        assert_eq!(status, 200, "{told}");
        let file = self.folder.path().join(told["file"].as_str().unwrap());
        (told, file)
    }

    fn solve(&self, exercise: &str) {
        let (_, file) = self.opened(exercise);
        let solution = find(exercise).unwrap().solution(Language::Python);
        fs::write(file, solution).unwrap();
    }
}

#[test]
fn the_page_editor_syncs_with_the_file_on_disk_and_detects_conflicts() {
    let server = Running::with_one_page();
    let (told, file) = server.opened("2.1");
    assert_eq!(told["file"], "kvorum-exercises/2.1-ring/ring.py");
    assert_eq!(
        told["text"].as_str().unwrap(),
        fs::read_to_string(&file).unwrap()
    );
    assert!(
        told["task"]
            .as_str()
            .unwrap()
            .contains("<code>add(node, weight)</code>")
    );

    let mine = with(about("2.1"), "text", "mine");
    let (status, saved) = server.exercise(
        "save",
        &with(mine.clone(), "version", told["version"].clone()),
    );
    assert_eq!(status, 200, "{saved}");
    assert_eq!(fs::read_to_string(&file).unwrap(), "mine");
    let known = with(about("2.1"), "version", saved["version"].clone());
    assert_eq!(server.exercise("look", &known).1, saved);

    fs::write(&file, "theirs").unwrap();
    let (_, seen) = server.exercise("look", &known);
    assert_eq!(seen["found"]["text"], "theirs");
    let late = with(known, "text", "mine again");
    assert_eq!(server.exercise("save", &late).1, seen);
    assert_eq!(fs::read_to_string(&file).unwrap(), "theirs");
    let chosen = with(late, "version", seen["found"]["version"].clone());
    server.exercise("save", &chosen);
    assert_eq!(fs::read_to_string(&file).unwrap(), "mine again");
    assert_eq!(server.opened("2.1").0["text"], "mine again");
}

#[test]
fn a_check_reports_its_result_and_saves_the_attempt() {
    let server = Running::with_one_page();
    let (_, file) = server.opened("2.2");
    let half = fs::read_to_string(&file).unwrap() + "\n# begun\n";
    fs::write(&file, half).unwrap();
    let (status, told) = server.exercise("check", &about("2.2"));
    assert_eq!(status, 200, "{told}");
    assert_eq!(told["passed"], false);
    assert!(
        told["headline"]
            .as_str()
            .unwrap()
            .starts_with("jump_hash.py:")
    );
    assert!(told["details"].to_string().contains("expected "), "{told}");

    let hints = [1, 2, 3, 3].map(|count| {
        let (_, told) = server.exercise("hint", &about("2.2"));
        assert_eq!(told["hints"].as_array().unwrap().len(), count);
        told["left"].as_u64().unwrap()
    });
    assert_eq!(hints, [2, 1, 0, 0]);

    server.solve("2.2");
    let (_, told) = server.exercise("check", &about("2.2"));
    assert_eq!(told["passed"], true, "{told}");
    assert_eq!(told["beyond"][0]["title"], "A strong answer goes further.");
    let kept = kept_of(&server, "jump-hash");
    let kept: Vec<(bool, u32)> = kept.iter().map(|one| (one.right, one.hints)).collect();
    assert_eq!(kept, [(false, 0), (true, 3)]);
    let (_, passed) = server.exercise("passed", &json!({}));
    assert!(passed["passed"].as_array().unwrap().contains(&json!("2.2")));
}

#[test]
fn a_pass_is_recorded_again_after_a_progress_reset() {
    let server = Running::with_one_page();
    server.solve("6.2");
    let is_listed = || {
        let (_, passed) = server.exercise("passed", &json!({}));
        passed["passed"].as_array().unwrap().contains(&json!("6.2"))
    };
    server.exercise("check", &about("6.2"));
    assert!(is_listed());
    let reset = kvorum_quiz::record::Reset {
        at_ms: kvorum_quiz::Clock::now_ms(&kvorum_quiz::SystemClock),
        lesson: 6,
    };
    let mut record = kvorum_quiz::Record::open(&server.record).unwrap();
    record.reset_lesson(reset).unwrap();
    assert!(!is_listed());
    server.exercise("check", &about("6.2"));
    assert!(is_listed());
}

#[test]
fn one_check_runs_at_a_time_and_is_canceled_when_its_client_disconnects() {
    let server = Running::with_one_page();
    server.solve("4.1");
    let (_, slow) = server.opened("2.3");
    fs::write(&slow, "import time\nwhile True:\n    time.sleep(1)\n").unwrap();
    let body = about("2.3").to_string();
    let mut held = TcpStream::connect(server.host()).unwrap();
    let head = format!(
        "POST /api/exercise/check HTTP/1.1\r\nHost: {}\r\nAuthorization: Bearer {}\r\nContent-Type: application/json\r\nContent-Length: {}\r\n\r\n",
        server.host(),
        server.token,
        body.len()
    );
    held.write_all((head + &body).as_bytes()).unwrap();
    // Wait for the slow check to start. Unless it is canceled, it runs for eight seconds.
    thread::sleep(Duration::from_millis(500));
    let (status, refused) = server.exercise("check", &about("4.1"));
    assert_eq!(status, 429, "{refused}");
    drop(held);
    let (status, told) = server.exercise("check", &about("4.1"));
    assert_eq!((status, &told["passed"]), (200, &json!(true)), "{told}");
}

#[test]
fn invalid_or_cross_origin_exercise_requests_are_rejected() {
    let server = Running::with_one_page();
    for (sent, status) in [
        (json!({}), 400),
        (json!({ "exercise": 2.1 }), 400),
        (json!({ "exercise": "../../etc/passwd" }), 404),
        (json!({ "exercise": "2.1", "language": "../java" }), 400),
    ] {
        let sent = with(sent, "text", "");
        for action in ["open", "look", "save", "hint", "check"] {
            assert_eq!(server.exercise(action, &sent).0, status, "{action} {sent}");
        }
    }
    let (told, file) = server.opened("4.1");
    let known = with(about("4.1"), "version", told["version"].clone());
    let long = with(known.clone(), "text", "x".repeat(DRAFT_BYTES_MAX + 1));
    assert_eq!(server.exercise("save", &known).0, 400);
    assert_eq!(server.exercise("save", &long).0, 503);
    assert_eq!(fs::read_to_string(file).unwrap(), told["text"]);

    let body = about("4.1").to_string();
    let foreign = "Content-Type: application/json\r\nOrigin: http://evil.example\r\n";
    for action in ["open", "save", "check", "doing"] {
        let path = format!("/api/exercise/{action}");
        assert_eq!(server.post_as(&path, foreign, &body).0, 403);
        assert_eq!(
            server
                .post_as(&path, "Content-Type: text/plain\r\n", &body)
                .0,
            415
        );
    }
}

#[test]
fn the_playground_runs_as_a_plain_program_without_checks_or_hints() {
    let server = Running::with_one_page();
    let (told, file) = server.opened("playground");
    assert_eq!(told["file"], "kvorum-exercises/playground/playground.py");
    let (_, first) = server.exercise("run", &about("playground"));
    assert_eq!(first["failure"], Value::Null, "{first}");
    assert_ne!(first["printed"], "");
    fs::write(
        &file,
        "import sys\nprint('<b>', __name__)\nsys.exit('no')\n",
    )
    .unwrap();
    let (status, ran) = server.exercise("run", &about("playground"));
    assert_eq!(status, 200, "{ran}");
    assert_eq!(ran["printed"], "<b> __main__\nno\n");
    assert!(ran["failure"].as_str().unwrap().contains("exit status: 1"));
    assert_eq!(ran["advice"], Value::Null);
    fs::write(&file, "raise ImportError(\"No module named 'kvorum'\")").unwrap();
    let (_, ran) = server.exercise("run", &about("playground"));
    assert!(ran["advice"].as_str().unwrap().contains("pip install"));
    for action in ["check", "hint"] {
        assert_eq!(server.exercise(action, &about("playground")).0, 404);
    }
    assert_eq!(server.exercise("run", &about("hunt-3")).0, 404);
}

#[test]
fn an_exercise_runs_its_own_test_and_a_pass_shows_what_it_printed() {
    let server = Running::with_one_page();
    let (_, file) = server.opened("2.2");
    let (_, ran) = server.exercise("run", &about("2.2"));
    assert!(ran["how_to_test"].to_string().contains("__main__"), "{ran}");
    let solution = find("2.2").unwrap().solution(Language::Python);
    let test = "print('loaded')\nif __name__ == '__main__':\n    print(jump_hash(42, 57))\n";
    fs::write(file, format!("{solution}\n{test}")).unwrap();
    let (_, ran) = server.exercise("run", &about("2.2"));
    assert_eq!(ran["printed"], "loaded\n43\n", "{ran}");
    assert_eq!(ran["how_to_test"], Value::Null);
    // The second check reuses the process, and must not repeat the output of the first.
    for _ in 0..2 {
        let (_, told) = server.exercise("check", &about("2.2"));
        assert_eq!(
            (&told["passed"], &told["output"]),
            (&json!(true), &json!(["loaded"]))
        );
    }
}

#[test]
fn the_whole_store_runs_only_passed_parts_and_a_replay_records_no_attempt() {
    let server = Running::with_one_page();
    let passed = || {
        let (_, told) = server.exercise("parts", &json!({}));
        let parts = told["parts"].as_array().unwrap().iter();
        Vec::from_iter(
            parts
                .filter(|it| it["is_passed"] == true)
                .map(|it| it["name"].clone()),
        )
    };
    for exercise in ["3.2", "8.1", "8.2"] {
        server.solve(exercise);
    }
    let (_, told) = server.exercise("replay", &about("8.2"));
    assert_eq!(told["ends_well"], true, "{}", told["replay"]);
    assert!(passed().is_empty());
    assert_eq!(server.exercise("replay-store", &json!({})).0, 422);
    assert_eq!(server.exercise("replay", &about("2.2")).0, 404);
    for exercise in ["3.2", "8.1"] {
        assert_eq!(server.exercise("check", &about(exercise)).1["passed"], true);
    }
    let (_, told) = server.exercise("replay-store", &json!({}));
    assert_eq!(told["ends_well"], true, "{}", told["replay"]);
    assert_eq!(told["own_parts"], json!(passed()));
    assert_eq!(passed().len(), 2);
    // The process now holds two files, and a check must still use the right one.
    assert_eq!(server.exercise("check", &about("3.2")).1["passed"], true);
}
