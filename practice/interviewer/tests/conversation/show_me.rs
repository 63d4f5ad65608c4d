//! A store's deep dive has puzzles for its architecture, and only the engine's runs decide them.

use kvorum_challenges::Puzzle;
use kvorum_interviewer::calls;
use kvorum_interviewer::open_puzzle;
use kvorum_interviewer::phase::{Length, Level, Phase};
use kvorum_interviewer::session::Session;
use kvorum_interviewer::stored::StoredJournal;
use kvorum_interviewer::transcript::{Entry, Event};
use serde_json::{Value, json};

fn say(session: &mut Session, text: &str) -> String {
    let from = session.transcript.entries.len();
    session.say(0, text).unwrap();
    session.advance(0);
    let lines = session.transcript.events().skip(from);
    String::from_iter(lines.filter_map(|it| match it {
        Event::Told { say } | Event::Asked { say } => Some(format!("{say}\n")),
        _ => None,
    }))
}

/// Returns a deep dive under these rules, after the question that opens the topic of replication.
fn after_opening(scenario: &str, parts: &str, at_ms: i64) -> Session {
    let text = format!(
        "scenario = '{scenario}'\narrows = ['users -> db']\nboxes = {{ users = {{}}, db = {{ nodes = 9, parts = [{parts}] }} }}"
    );
    let phase = Phase::DeepDive;
    let events = [
        Event::Began {
            scenario: scenario.to_owned(),
            level: Level::Senior,
            length: Length::Drill(phase),
        },
        Event::Designed { text },
        Event::Phase { phase },
        Event::Asked {
            say: "Let's go deep. What must always be true of your data, and how does your store keep it true?".to_owned(),
        },
    ];
    let entries = events.map(|event| Entry { at_ms, event });
    let mut session = Session::from_entries(entries.into()).unwrap();
    session.advance(0);
    say(&mut session, "The replicas handle that write.");
    session
}

fn open_id(session: &Session) -> Option<String> {
    open_puzzle(session).map(|it| it.id)
}

fn solution(id: &str) -> String {
    Vec::from_iter(Puzzle::find(id).unwrap().solution_moves()).join(", ")
}

/// Sends a request as the page does, and keeps only what the call asks to store.
fn play(session: &mut Session, puzzle: &Value) -> Result<Value, u16> {
    let journal = StoredJournal::new("kv-1".to_owned(), session.transcript.entries.clone());
    let reply = calls::call("say", &json!({ "puzzle": puzzle }), vec![journal], &|| 0);
    let reply = reply.map_err(|it| it.status)?;
    let added = reply.change.into_iter().flat_map(|it| it.entries);
    session.transcript.entries.extend(added);
    Ok(reply.body)
}

#[test]
fn each_architecture_gets_its_puzzles_on_the_interviewers_store() {
    for (scenario, parts, expected) in [
        (
            "kv",
            "'LSM tree', 'hash ring', '3 replicas', 'quorums', 'sloppy quorums', 'gossip', 'hinted handoff'",
            &["sloppy", "zombie"][..],
        ),
        ("kv", "'LSM tree', '3 replicas'", &["one-copy", "zombie"]),
        ("locks", "'LSM tree', 'Multi-Paxos'", &["raft-timeout"]),
        (
            "cache",
            "'hash mod N', 'primary', '2 replicas'",
            &["async", "empty-primary"],
        ),
        ("cache", "'hash ring', 'LRU'", &["stale"]),
        ("chat", "'Raft'", &[]),
    ] {
        let (mut session, mut posed) = (after_opening(scenario, parts, 0), Vec::new());
        while let Some(question) = session.unanswered_question() {
            let Some(id) = open_id(&session) else {
                say(&mut session, "");
                continue;
            };
            assert!(question.starts_with("Let's put your design aside"));
            let reply = say(&mut session, &solution(&id));
            assert!(reply.contains("without a hint"), "{id}: {reply}");
            posed.push(id);
        }
        assert_eq!(posed, expected, "{parts}");
    }
}

#[test]
fn the_journal_keeps_the_moves_and_the_hints() {
    let mut session = after_opening("kv", "'3 replicas', 'W = 2', 'R = 1'", 0);
    for (request, status) in [
        (json!({ "id": "sloppy" }), 409),
        (json!({ "id": "stale", "picked": ["A"] }), 422),
        (json!("cut A"), 400),
    ] {
        assert_eq!(play(&mut session, &request), Err(status));
    }
    let reply = play(
        &mut session,
        &json!({ "id": "stale", "moves": ["put B", "get A"] }),
    )
    .unwrap();
    assert_eq!(reply["puzzle"]["status"], "open");
    assert_eq!(reply["step"]["puzzle"]["moves"], json!(["put B", "get A"]));

    play(&mut session, &json!({ "id": "stale", "wants_hint": true })).unwrap();
    let moves = ["cut C", "put A", "get C"];
    let reply = play(
        &mut session,
        &json!({ "id": "stale", "moves": moves, "hints": 0 }),
    )
    .unwrap();
    assert_eq!(reply["puzzle"]["status"], "won");
    assert!(
        reply["said"]
            .to_string()
            .contains("with help from the hints")
    );
    assert_eq!(play(&mut session, &json!({ "id": "stale" })), Err(409));
}

#[test]
fn typed_moves_are_played_and_words_are_not_judged() {
    let posed = after_opening("kv", "'3 replicas', 'W = 2', 'R = 1'", 0);
    let mut session = posed.clone();
    for (text, expected) in [
        ("What's the latency target?", "10 ms"),
        ("Cut B. Put A.", "doesn't show it yet"),
        ("get Q", "Name one of the nodes"),
        ("Can I have a hint?", "starts with \"cut A\""),
    ] {
        let reply = say(&mut session, text);
        assert!(reply.contains(expected), "{text}: {reply}");
        assert_eq!(open_id(&session).as_deref(), Some("stale"));
    }
    assert!(say(&mut session, "get B").contains("in 3 moves and with help"));

    for (text, opening) in [
        (
            "Cut one replica off, write to another, and read the first.",
            "I can check only moves",
        ),
        ("", "Let's leave that one"),
    ] {
        let mut session = posed.clone();
        let reply = say(&mut session, text);
        assert!(
            reply.starts_with(opening) && reply.contains(&solution("stale")),
            "{reply}"
        );
        assert_eq!(open_id(&session), None);
    }
}

#[test]
fn a_puzzle_that_is_answered_in_words_is_not_a_thing_to_practice() {
    for (text, is_listed) in [
        ("", true),
        (
            "I'd cut one replica off, write, and then read from it.",
            false,
        ),
    ] {
        let mut session = after_opening("kv", "'LSM tree', '3 replicas'", 0);
        assert!(
            session
                .unanswered_question()
                .unwrap()
                .contains("a small store of mine")
        );
        session.record_event(
            0,
            Event::Said {
                text: text.to_owned(),
            },
        );
        let fixes = kvorum_interviewer::next_fixes(&session);
        let has_puzzle = fixes.iter().any(|it| it.evidence.contains("puzzle"));
        assert_eq!(has_puzzle, is_listed, "{fixes:#?}");
    }
}
