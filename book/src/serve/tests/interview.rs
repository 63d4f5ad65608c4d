//! Tests that the interview's routes store what the calls change. The calls have their own tests.

use std::fs;

use kvorum_course::interview::AttemptRequest;
use kvorum_course::interview::journal::{DESIGN, FOLDER, Journal, REPORT};
use kvorum_course::interview::phase::{Length, Level};
use kvorum_course::interview::scenario;
use kvorum_page_calls::CallGroup;
use kvorum_quiz::{Clock as _, SystemClock};
use serde_json::{Value, json};

use super::Running;

const CART: &str = "scenario = \"cart\"\nclaims = [\"no add is refused\"]\nnodes = 9\nzones = 3\nreplication = 3\n\
    conflict = \"orset\"\nsloppy = true\n[levels]\nadd = 2\npage = 1\n";

fn call(server: &Running, name: &str, sent: &Value) -> Value {
    let (status, reply) = server.post(&format!("/api/interview/{name}"), sent);
    assert_eq!(status, 200, "{name}: {reply}");
    reply
}

#[test]
fn an_interview_leaves_its_journal_design_report_and_scores() {
    let server = Running::with_one_page();
    let root = server.folder.path().join(FOLDER);
    let drill = json!({ "scenario": "cart", "phase": "high-level" });
    assert_eq!(call(&server, "begin", &drill)["id"], "cart-1");
    let answer = json!({ "text": "Leaderless, with <b>three</b> replicas." });
    assert_eq!(call(&server, "say", &answer)["step"]["kind"], "design");
    call(&server, "design", &json!({ "text": CART }));
    let mut step = call(&server, "next", &json!({}))["step"].take();
    let dimension = step["review"]["dimension"].take();
    let points = step["review"]["points"].as_array().unwrap().iter();
    let covered = Value::from_iter(points.map(|it| it["id"].clone()));
    let all = json!({ "dimension": dimension, "covered": covered });
    let over = call(&server, "assess", &all)["step"].take();

    let file = |name| fs::read_to_string(root.join("cart-1").join(name)).unwrap();
    assert_eq!(file(DESIGN), CART);
    assert_eq!(over["report"]["markdown"], file(REPORT));
    let (_, session) = Journal::all(&root).pop().unwrap();
    assert!(session.has_ended());
    assert_eq!(answer["text"], session.transcript.answers()[0].text);

    // Reopening the report adds no scores, and a later assessment replaces the earlier one.
    let export = || server.post("/api/study/export", &json!({})).1;
    let marks =
        || server.post("/api/study/progress", &json!({})).1["interviews"][0]["marks"].take();
    let before = export();
    assert_eq!(
        call(&server, "open", &json!({ "id": "cart-1" }))["step"],
        over
    );
    assert_eq!((export(), marks()), (before, json!([[dimension, 4]])));
    let none = json!({ "id": "cart-1", "dimension": dimension, "covered": [] });
    let over = call(&server, "assess", &none)["step"].take();
    assert_eq!(over["report"]["markdown"], file(REPORT));
    assert_eq!(marks(), json!([[dimension, 1]]));
    assert_eq!(call(&server, "begin", &drill)["id"], "cart-2");
}

#[test]
fn refused_interview_calls_have_a_status_and_store_nothing() {
    let server = Running::with_one_page();
    let calls = [CallGroup::Interview, CallGroup::Board].map(CallGroup::calls);
    for name in calls.concat().iter().filter_map(|it| it.path()) {
        let (status, reply) = server.post(&name, &json!({}));
        assert!(
            status == 200 || status < 500 && reply["error"].is_string(),
            "{name}: {status} {reply}"
        );
    }
    call(&server, "begin", &json!({ "minutes": 45 }));
    let root = server.folder.path().join(FOLDER);
    let entries = || Journal::stored(&root).pop().unwrap().1;
    let before = entries();
    for (name, sent, expected) in [
        ("say", json!({ "text": 1 }), 400),
        ("open", json!({ "id": "../kv-1" }), 404),
        ("run", json!({}), 409),
        ("say", json!({ "text": "a".repeat(70_000) }), 413),
        ("design", json!({ "text": "nodes = many" }), 422),
    ] {
        let (status, reply) = server.post(&format!("/api/interview/{name}"), &sent);
        assert_eq!(status, expected, "{name}: {reply}");
    }
    let (journal, _) = Journal::stored(&root).pop().unwrap();
    journal.write(DESIGN, "version = 3\n").unwrap();
    let (_, reply) = server.post("/api/interview/say", &json!({ "text": "Hello." }));
    assert!(reply.to_string().contains("newer Kvorum"), "{reply}");
    assert_eq!(entries(), before);
}

#[test]
fn the_start_screen_does_not_restart_an_abandoned_interview() {
    let server = Running::with_one_page();
    let root = server.folder.path().join(FOLDER);
    let yesterday_ms = SystemClock.now_ms() - 86_400_000;
    let cart = scenario::find("cart").unwrap();
    let request = AttemptRequest {
        scenario: cart,
        has_design: false,
        level: Level::Senior,
        length: Length::Minutes45,
    };
    Journal::begin_attempt(&root, &request, yesterday_ms).unwrap();
    let entry_count = || Journal::stored(&root)[0].1.entries.len();

    let lobby = call(&server, "look", &json!({ "lobby_only": true }));
    assert_eq!(lobby["past"][0]["id"], "cart-1");
    assert_eq!(entry_count(), 1);
    assert_eq!(
        call(&server, "look", &json!({}))["interview"]["id"],
        "cart-1"
    );
    assert!(entry_count() > 1);
}
