//! Tests how the journals of earlier releases are converted. The command's tests compare whole reports.

use kvorum_interviewer::measure;
use kvorum_interviewer::phase::Phase;
use kvorum_interviewer::probe;
use kvorum_interviewer::report::{self, hints_received};
use kvorum_interviewer::score::{ScoreSource, score_card};
use kvorum_interviewer::session::{Session, Step};
use kvorum_interviewer::stored::{JOURNAL_VERSION, StoredJournal, lines_to_append};
use kvorum_interviewer::transcript::{Entry, Event};
use kvorum_interviewer::{InterviewReader, report_outline, report_sections, strong_answers};
use serde_json::{Value, json};

use crate::scoring::{cart, give};

const ANSWER: &str = "I'd keep three replicas of each key, in different zones.";

fn lines(version: u8, events: impl IntoIterator<Item = Value>) -> Vec<Value> {
    let began = json!({ "event": "began", "scenario": "cart", "level": "staff", "length": "45" });
    let version = (version > 1).then(|| marked("rules", version));
    let mut lines = Vec::from_iter([began].into_iter().chain(version).chain(events));
    lines.iter_mut().for_each(|it| it["at_ms"] = json!(7));
    lines
}

fn open(lines: &[Value]) -> Session {
    StoredJournal::read(String::new(), lines)
        .into_session()
        .unwrap()
}

fn marked(dimension: &str, mark: u8) -> Value {
    json!({ "event": "marked", "dimension": dimension, "mark": mark })
}

fn phase(phase: Phase) -> Value {
    json!({ "event": "phase", "phase": phase })
}

fn spoken(event: &str, words: &str) -> Value {
    json!({ "event": event, "say": words, "text": words })
}

fn tried(held: bool) -> Value {
    let claim = json!({ "claim": "no acknowledged add is lost", "held": held, "why": "", "script": "put k v", "instead": "Use sets." });
    json!({ "event": "tried", "claims": [claim], "changes": [] })
}

#[test]
fn an_earlier_claim_gets_its_verdict_and_the_steps_in_its_comment() {
    let steps = json!([{ "seconds": 0.0, "kind": "violation", "boxes": ["db"], "arrow": false, "caption": "It is lost.", "inside": null }]);
    let stored = [
        (true, "put k v".to_owned()),
        (false, String::new()),
        (false, "put k v".to_owned()),
        (false, format!("put k v\n\n# steps: {steps}\n")),
        (false, steps.to_string()),
    ];
    let claims = stored
        .map(|(held, script)| json!({ "claim": "", "held": held, "why": "", "script": script }));
    let run = json!({ "event": "tried", "claims": claims, "changes": [] });
    let session = open(&lines(9, [run]));
    let converted = measure::runs(&session)[0].claims.iter();
    let converted = converted.map(|it| (it.outcome(), it.script.as_str(), json!(it.steps)));
    assert_eq!(
        Vec::from_iter(converted),
        [
            ("held", "put k v", json!([])),
            ("untested", "", json!([])),
            ("fell", "put k v", json!([])),
            ("fell", "put k v\n", steps.clone()),
            ("fell", "", steps),
        ]
    );
}

/// Returns a finished interview whose only run failed a requirement, with the events that `assess` gives for each dimension.
fn assessed(version: u8, assess: impl Fn(&str) -> Vec<Value>) -> Session {
    let phases = Phase::ALL
        .map(|it| [phase(it), spoken("said", ANSWER)])
        .concat();
    let ending = [tried(false), json!({ "event": "ended" })];
    let scores = open(&lines(version, []))
        .dimensions()
        .flat_map(|it| assess(&it.id));
    open(&lines(
        version,
        phases.into_iter().chain(ending).chain(scores),
    ))
}

fn own_score(dimension: &str) -> Value {
    json!({ "event": "assessed", "dimension": dimension, "covered": null, "score": 4 })
}

fn model_score(dimension: &str) -> Value {
    json!({ "event": "model-scored", "model": "m", "dimension": dimension, "score": 4, "quote": ANSWER, "reason": "" })
}

#[test]
fn every_journal_states_its_version_where_earlier_releases_look_for_it() {
    let began = open(&lines(9, [])).transcript.entries;
    let paused = [Entry {
        at_ms: 8,
        event: Event::Paused,
    }];
    for (mut stored, added) in [(Vec::new(), &began[..]), (lines(9, []), &[])] {
        let appended = lines_to_append(&stored, added);
        let fields = ["at_ms", "event", "dimension", "mark"].map(|it| &appended[0][it]);
        assert_eq!(
            json!(fields),
            json!([7, "marked", "rules", JOURNAL_VERSION])
        );
        // A second process can store the same conversion.
        let again = lines_to_append(&stored, &[]);
        stored.extend(appended);
        assert_eq!(lines_to_append(&stored, &paused), [json!(paused[0])]);
        stored.extend([json!(paused[0])].into_iter().chain(again));
        assert_eq!(
            open(&stored).transcript.entries,
            [&began[..], &paused].concat()
        );
    }
}

#[test]
fn each_record_becomes_an_event_of_its_own() {
    let topic = |name: &str, value: Value| json!({ "event": "offered", "topics": [name, value.to_string()] });
    let board = json!({ "id": "board", "question": "", "options": [""], "actual": 0, "why": "", "script": "null" });
    let puzzle = json!({ "id": "stale", "title": "", "moves": [], "hints": 0, "is_won": false });
    let mut advice = model_score("advice");
    advice["score"] = json!(0);
    let (stored, kinds): (Vec<Value>, Vec<&str>) = [
        (marked("opens-revisit", 2), "role"),
        (marked("asks-to-redraw", 0), "role"),
        (marked("practice", 0), "practice-chosen"),
        (marked("held-by-assistant", 0), "handed-to-assistant"),
        (marked("earlier-attempts:0a1b2c3d /", 1), "earlier-attempts"),
        (
            json!({ "event": "posed", "predictions": [board] }),
            "no-board-question",
        ),
        (json!({ "event": "posed", "predictions": [] }), "posed"),
        (
            json!({ "event": "predicted", "given": { "board": 1, "board-rate": 50_000 } }),
            "board-answered",
        ),
        (
            json!({ "event": "predicted", "given": { "board-skipped": 0 } }),
            "board-answered",
        ),
        (
            json!({ "event": "predicted", "given": { "zone": 1 } }),
            "predicted",
        ),
        (json!({ "event": "offered", "topics": [] }), "offered"),
        (topic("show-me", puzzle), "puzzle"),
        (
            topic("run-review", json!({ "checks": [], "predictions": {} })),
            "run-reviewed",
        ),
        (
            topic(
                "reading",
                json!({ "reader": "friend", "scores": [], "practice": [] }),
            ),
            "reader-scored",
        ),
        (
            topic(
                "last-attempt",
                json!({ "scenario": "cart", "figures": [], "failed": [] }),
            ),
            "last-attempt",
        ),
        (advice, "advised"),
    ]
    .into_iter()
    .unzip();
    let mut stored = lines(9, stored);
    let converted = open(&stored).transcript.entries;
    let found = Vec::from_iter(converted[1..].iter().map(|it| json!(it)["event"].take()));
    assert_eq!(found, kinds);
    stored.extend(lines_to_append(&stored, &[]));
    assert_eq!(open(&stored).transcript.entries, converted);
}

#[test]
fn ticks_stay_with_their_answer() {
    let asked = "Which requirement decides your design, and what's out of scope? You can still ask me more first.";
    let ticks = json!({ "entry": 5, "question": asked, "ticked": [0], "missed": [] });
    let events = [
        marked("practice", 0),
        phase(Phase::Requirements),
        spoken("asked", asked),
        spoken("said", ANSWER),
        json!({ "event": "offered", "topics": ["ticks", ticks.to_string()] }),
    ];
    let mut stored = lines(9, events);
    stored.insert(2, json!("torn"));
    assert_eq!(strong_answers(&open(&stored))[0].ticked, Some(vec![0]));
}

#[test]
fn the_wording_of_an_unmarked_line_gives_its_role() {
    let back = format!(
        "Let's go back to \"{}\". Go on.",
        Phase::Requirements.title()
    );
    let session = open(&lines(
        4,
        [
            phase(Phase::Failures),
            spoken("asked", "Now a requirement changes. The load doubles."),
            spoken("told", "Hint 1 of 3: Count the nodes."),
            spoken("told", &back),
            spoken("said", "Search is out of scope."),
            spoken("told", "Noted. Now back to where we were."),
            spoken("said", ANSWER),
            spoken("told", "I ran it. You were right."),
        ],
    ));
    assert!(session.has_untested_twist());
    assert_eq!(hints_received(&session).len(), 1);
    let phases = Vec::from_iter(session.transcript.answers().iter().map(|it| it.phase));
    assert_eq!(phases, [Phase::Requirements, Phase::Failures]);
    assert!(
        json!(session.transcript.entries)
            .to_string()
            .contains("board-result")
    );
}

#[test]
fn a_reworded_question_keeps_its_text_and_finds_its_strong_answer() {
    let asked = "One of your claims just fell. Can you explain why in one sentence, and tell me what would fix it?";
    let session = open(&lines(1, [phase(Phase::Failures), spoken("asked", asked)]));
    assert_eq!(session.unanswered_question(), Some(asked));
    assert!(probe::strong_answer(&session, asked).is_some());
}

#[test]
fn the_earlier_wordings_of_the_summary_and_of_a_failure_find_their_strong_answers() {
    for earlier in [
        "We're almost out of time. Can you summarize the design for someone who just walked in?",
        &probe::EXPLAIN.replace("failed", "fell"),
    ] {
        let mut stored = lines(4, [spoken("asked", earlier)]);
        stored[0]["scenario"] = json!("kv");
        assert!(
            probe::strong_answer(&open(&stored), earlier).is_some(),
            "{earlier}"
        );
    }
}

#[test]
fn a_fix_that_was_shown_unasked_still_counts_as_help() {
    for (version, explanation, is_unaided) in [
        (6, ANSWER, false),
        (8, "", false),
        (8, ANSWER, true),
        (9, "", true),
    ] {
        let designed = |conflict| json!({ "event": "designed", "text": cart(6, conflict) });
        let session = open(&lines(
            version,
            [
                phase(Phase::Failures),
                designed("lww"),
                tried(false),
                spoken("said", explanation),
                designed("orset"),
                tried(true),
            ],
        ));
        let facts = format!("{:?}", report_sections(&session));
        assert_eq!(
            facts.contains("without asking for a hint"),
            is_unaided,
            "{version}: {facts}"
        );
    }
}

#[test]
fn a_finished_interview_keeps_its_mixed_sources_and_its_limited_verdict() {
    for (version, counts_own_scores) in [(1, true), (7, false)] {
        let session = assessed(version, |it| vec![own_score(it)]);
        assert_eq!(score_card(&session).verdict.is_some(), counts_own_scores);
        assert_eq!(
            report::markdown(&session).contains("Your checklist"),
            !counts_own_scores
        );

        let session = assessed(version, |it| vec![own_score(it), model_score(it)]);
        let card = score_card(&session);
        assert_eq!(card.verdict, Some("lean no hire"));
        assert_eq!(card.scores[5].source, Some(ScoreSource::Checked));
        assert!(report::markdown(&session).contains("(4 of 4, but the checked score counts)"));
    }
}

#[test]
fn a_later_reader_gets_a_sheet_beside_the_stored_scores() {
    let mut session = assessed(7, |it| vec![model_score(it)]);
    let card = score_card(&session);
    give(&mut session, InterviewReader::Friend, &[3.0; 8]).unwrap();
    let titles = Vec::from_iter(
        report_outline(&session)
            .sheets
            .into_iter()
            .map(|it| it.title),
    );
    assert_eq!(titles, ["Scores", "Scores from a friend"]);
    assert_eq!(score_card(&session), card);
}

#[test]
fn an_unfinished_interview_keeps_its_keyword_scores_and_goes_on_under_todays_rules() {
    let mut session = open(&lines(
        1,
        [
            phase(Phase::Requirements),
            marked("requirements", 3),
            phase(Phase::Estimation),
        ],
    ));
    session.skip(8).unwrap();
    session.advance(8);
    assert!(
        matches!(session.step(8), Step::Ask(_)),
        "self-assessment waits for the end"
    );
    let kept = score_card(&session).scores.remove(0);
    assert!(kept.score == Some(3) && kept.summary.starts_with("Keyword matching"));
}
