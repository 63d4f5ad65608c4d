use crate::trial::ClaimVerdict;
use kvorum_design_check::FAULT_TABLE;

use super::experiment::build_question;
use super::subject::QuestionSubject;
use super::template::{Measurement, TEMPLATES};
use super::{BoardOption, BoardQuestion, EXPLAIN_CHOICE, asked_questions};
use crate::phase::{Length, Level, Phase};
use crate::report::fixes::next_fixes;
use crate::requirements::reference_design;
use crate::session::Session;
use crate::transcript::{Claimed, Entry, Event};

const QUEUED: &str = "scenario = 'cart'
    arrows = ['users -> lb -> api -> events -> counter -> db', 'api -> db']
    [boxes]
    users = 'client'
    lb = 'balancer'
    api = { kind = 'service', nodes = 9 }
    events = 'queue'
    counter = { kind = 'worker', nodes = 30 }
    db = { kind = 'store', architecture = 'raft', nodes = 60 }";

fn begin(scenario: &str, design: &str, length: Length, at_ms: i64) -> Session {
    let event = Event::Began {
        scenario: scenario.to_owned(),
        level: Level::Junior,
        length,
    };
    let mut session = Session::from_entries(vec![Entry { at_ms, event }]).unwrap();
    session.advance(at_ms);
    session.submit_design(at_ms, Some(design)).unwrap();
    session
}

fn say(session: &mut Session, text: &str) {
    session.say(0, text).unwrap();
    session.advance(0);
}

#[test]
fn the_predictions_are_about_the_whole_design() {
    let store = |settings: &str| {
        format!("arrows = ['users -> db']\nboxes = {{ users = {{}}, db = {{ {settings} }} }}")
    };
    let cached = "arrows = ['users -> api -> db', 'api -> cache']
        boxes = { users = {}, api = {}, cache = {}, db = { architecture = 'raft', nodes = 60 } }";
    for (scenario, design, expected) in [
        (
            "kv",
            store("architecture = 'raft', nodes = 60"),
            ["No, not under", "The read is rejected", "Only the clients"],
        ),
        // The store alone would never return a stale value.
        (
            "kv",
            cached.to_owned(),
            ["No, not under", "The read succeeds", "Only the clients"],
        ),
        (
            "kv",
            store("parts = ['checksums']"),
            ["Both reads and", "Yes, but only", "No, the read"],
        ),
        (
            "cart",
            store("nodes = 6, conflict = 'lww', read = 1, write = 1"),
            ["Yes, even if", "The read succeeds", "The clients on both"],
        ),
        (
            "payments",
            store("nodes = 9, conflict = 'lww'"),
            ["The read is rejected", "Only the clients", "Yes, both can"],
        ),
    ] {
        let design = format!("scenario = '{scenario}'\n{design}");
        let posed =
            super::build_predictions(&begin(scenario, &design, Length::Drill(Phase::Failures), 0));
        let answers = Vec::from_iter(posed.iter().map(|it| &it.open.options[it.actual]));
        assert_eq!(answers.len(), expected.len(), "{design}\n{posed:#?}");
        for (answer, start) in answers.iter().zip(expected) {
            assert!(answer.starts_with(start), "{design}\n{posed:#?}");
        }
    }
}

fn restore(scenario: &str, length: Length) -> Session {
    let began = Event::Began {
        scenario: scenario.to_owned(),
        level: Level::Staff,
        length,
    };
    let mut session = Session::from_entries(vec![Entry {
        at_ms: 0,
        event: began,
    }])
    .unwrap();
    session.advance(0);
    session
}

#[test]
fn nothing_depends_on_the_wording_of_results_and_revisits() {
    let mut session = restore("cart", Length::Minutes45);
    session.submit_design(0, Some(QUEUED)).unwrap();
    session.record_event(
        0,
        Event::Phase {
            phase: Phase::HighLevel,
        },
    );
    session.ask_board_question(0, &BoardQuestion::default());
    session.go_back(0, "requirements").unwrap();
    for text in ["How many users are there?", "Search is out of scope."] {
        assert_eq!(session.revisited_phase(), Some(Phase::Requirements));
        session.say(0, text).unwrap();
    }
    session.say(0, "").unwrap();
    for entry in &mut session.transcript.entries {
        if let Event::Told { say } = &mut entry.event {
            say.clear();
        }
    }
    assert_eq!(session.transcript.answers()[0].phase, Phase::Requirements);
    assert!(
        asked_questions(&session.transcript)[0]
            .result_entry
            .is_some()
    );
    assert!(session.revisited_phase().is_none() && !session.is_reviewing());
}

#[test]
fn nothing_depends_on_the_wording_of_twists_and_hints() {
    let mut session = restore("kv", Length::Drill(Phase::Failures));
    session
        .submit_design(0, Some(&reference_design(session.scenario, 0)))
        .unwrap();
    record_run(&mut session, None);
    // When the time is up, only the agenda's prompt precedes the twist.
    let late_ms = 3_600_000;
    session.advance(late_ms);
    session.say(late_ms, "").unwrap();
    for text in ["hint", "hint"] {
        session.advance(late_ms);
        session.say(late_ms, text).unwrap();
    }
    session.advance(late_ms);
    for entry in &mut session.transcript.entries {
        if let Event::Told { say } | Event::Asked { say } = &mut entry.event {
            say.clear();
        }
    }
    assert_eq!(session.twist_count(), 1);
    assert_eq!(crate::hint::hints_received(&session).len(), 1);
}

#[test]
fn a_double_charge_leads_to_the_lesson_on_concurrent_writes() {
    let mut session = restore("payments", Length::Drill(Phase::Failures));
    let claims = vec![Claimed {
        claim: "two clients cannot both charge".to_owned(),
        status: ClaimVerdict::Fails,
        why: String::new(),
        script: "cluster nodes=3".to_owned(),
        steps: Vec::new(),
        instead: None,
    }];
    session.record_event(
        0,
        Event::Tried {
            claims,
            changes: Vec::new(),
        },
    );
    assert_eq!(
        crate::next_fixes(&session)[0].read,
        "07-conflicts.html#concurrent-writes"
    );
}

/// Records a run in which every requirement holds, or in which each gets this fix. `interview_requirements` makes the
/// real runs of the reference designs.
fn record_run(session: &mut Session, fix: Option<&str>) {
    session.state_paths(0);
    let claims = session
        .stated_requirements()
        .into_iter()
        .map(|claim| Claimed {
            claim,
            status: if fix.is_none() {
                ClaimVerdict::Holds
            } else {
                ClaimVerdict::Unknown
            },
            why: String::new(),
            script: String::new(),
            steps: Vec::new(),
            instead: fix.map(str::to_owned),
        });
    session.record_event(
        0,
        Event::Tried {
            claims: claims.collect(),
            changes: Vec::new(),
        },
    );
}

#[test]
fn a_choice_in_loose_words_is_offered_for_confirmation() {
    let options = ["The disk", "The CPU", "The network", "It crashed"];
    let question = BoardQuestion {
        options: options
            .map(|it| BoardOption {
                text: it.to_owned(),
                ..BoardOption::default()
            })
            .into(),
        ..BoardQuestion::default()
    };
    for (text, choice) in [
        ("D it crashed", Some(3)),
        ("cpu i guess", Some(1)),
        ("Of these, D.", Some(3)),
        ("B or C", None),
        ("A node can only do so much.", None),
    ] {
        assert_eq!(question.guess_choice(text), choice, "{text}");
    }
}

pub(crate) fn has_prediction(id: &str) -> bool {
    TEMPLATES.prediction.iter().any(|it| it.id == id)
}

fn ask(settings: &str, id: &str) -> BoardQuestion {
    let design = format!(
        "scenario = 'kv'\narrows = ['users -> db']\nboxes = {{ users = {{}}, db = {{ {settings} }} }}"
    );
    let subject = QuestionSubject::new(&begin("kv", &design, Length::Minutes45, 0)).unwrap();
    let template = TEMPLATES.prediction.iter().find(|it| it.id == id).unwrap();
    build_question(&subject, template, subject.graph.find_box("db").unwrap()).expect(id)
}

#[test]
fn the_runs_give_the_answers_that_theory_predicts() {
    for (settings, id, expected) in [
        ("nodes = 60, write = 'all'", "zone", "Only writes"),
        ("nodes = 60, sloppy = true", "zone", "No requests"),
        ("nodes = 60, sloppy = true", "stale", "The read succeeds"),
        ("nodes = 60, architecture = 'raft'", "power", "No"),
        (
            "nodes = 60, architecture = 'raft', durability = 'memory'",
            "power",
            "Yes",
        ),
        ("nodes = 60, architecture = 'raft'", "hot-key", "Both reads"),
    ] {
        let options = ask(settings, id).options;
        let is_as_expected = |it: &BoardOption| it.is_right == it.text.starts_with(expected);
        assert!(
            options.iter().all(is_as_expected),
            "{settings}, {id}: {options:?}"
        );
    }
}

#[test]
fn a_zone_question_states_what_the_drawing_does_not_show() {
    let settings = "nodes = 60, parts = ['lsm tree', 'hash ring', 'virtual nodes', 'replication']";
    let question = ask(settings, "zone");
    assert!(question.given.concat().contains("replicas can share one"));
    assert!(question.why.contains("adds a load balancer"));

    let question = ask(settings, "isolated");
    assert!(question.given.concat().contains("replicas can share one"));
    let both =
        "rules out \"The clients on both sides\" and \"Only the clients on the larger side\".";
    assert!(question.why.contains(both), "{}", question.why);
}

#[test]
fn a_prediction_describes_the_run_that_grades_it() {
    let parts = "['write-ahead log', 'sstables', 'hash ring', 'replication', 'quorums', 'gossip']";
    let design = format!(
        "scenario = 'cart'\narrows = ['users -> db']\nboxes = {{ users = {{}}, db = {{ parts = {parts} }} }}"
    );
    let posed =
        super::build_predictions(&begin("cart", &design, Length::Drill(Phase::Failures), 0));
    let stale = posed.iter().find(|it| it.open.id == "stale").unwrap();
    assert!(stale.why.contains("No failure is injected."), "{stale:?}");
    assert_eq!(stale.script.matches("\nstart ").count(), 2, "{stale:?}");
    assert!(
        stale.open.question.contains("at the same moment"),
        "{stale:?}"
    );
    assert!(!stale.why.contains("partition"), "{stale:?}");
}

#[test]
fn a_template_states_the_writers_of_its_claims_and_its_hint_assumes_no_fault() {
    for template in &TEMPLATES.prediction {
        let Measurement::FirstThatHolds(options) = &template.measure else {
            continue;
        };
        let (say, hint) = (&template.say, &template.hint);
        // Concurrent writes alone can refute these claims, unless the template requires that they don't.
        let has_writers = |claim: &String| {
            ["stale", "lost", "both"]
                .iter()
                .any(|it| claim.contains(it))
        };
        if template.requires.is_none() && options.iter().flat_map(|it| &it.claim).any(has_writers) {
            assert!(
                say.contains("Several clients") || say.contains("Two clients"),
                "{say}"
            );
        }
        // A hint follows the story of any counterexample, which may have had no fault.
        for fault in [
            "partition",
            "side",
            "crash",
            "restart",
            "power",
            "clock",
            "fail",
            "is down",
        ] {
            assert!(!hint.contains(fault), "{hint}");
        }
    }
}

#[test]
fn the_templates_name_only_known_faults() {
    for id in TEMPLATES.faults.values().flat_map(|it| &it.only) {
        assert!(FAULT_TABLE.iter().any(|it| it.id == id), "{id}");
    }
    for name in TEMPLATES.prediction.iter().flat_map(|it| &it.faults) {
        assert!(TEMPLATES.faults.contains_key(name), "{name}");
    }
}

#[test]
fn a_choice_gets_its_result_at_once_and_a_wrong_one_is_a_thing_to_practice() {
    let question = ask("nodes = 60, architecture = 'raft'", "power");
    let mut start = restore("kv", Length::Minutes45);
    start.record_event(
        0,
        Event::Phase {
            phase: Phase::DeepDive,
        },
    );
    start.ask_board_question(0, &question);
    for aside in [
        "A node can only do so much.",
        "Can I have a hint?",
        "What is the latency target?",
    ] {
        say(&mut start, aside);
        assert_eq!(start.open_board_question().unwrap().id, "power", "{aside}");
    }
    for (text, is_right) in [("A", true), ("Yes, because of the cache", false)] {
        let mut session = start.clone();
        say(&mut session, text);
        let asked = asked_questions(&session.transcript).remove(0);
        assert!(asked.is_right() == is_right && asked.result_entry.is_some());
        let has_fix = next_fixes(&session)
            .iter()
            .any(|it| it.title.contains("survive a restart"));
        assert_eq!(has_fix, !is_right);
    }

    // An earlier release asked for an explanation before it gave the result.
    let answer = question.read_answer("A").unwrap();
    start.record_event(
        0,
        Event::Said {
            text: "A".to_owned(),
        },
    );
    start.record_event(0, Event::BoardAnswered { answer });
    start.ask(0, EXPLAIN_CHOICE);
    say(&mut start, "The log is on the disk.");
    assert!(asked_questions(&start.transcript)[0].result_entry.is_some());
}

#[test]
fn a_question_that_states_the_write_quorum_also_says_whether_it_is_sloppy() {
    let questions = |words: &'static str| {
        let stated = TEMPLATES.assumption.iter();
        (stated.filter(move |it| it.say.contains(words))).flat_map(|it| &it.questions)
    };
    assert!(questions("{writers}").count() > 0);
    for id in questions("{writers}") {
        assert!(questions("fallback nodes").any(|it| it == id), "{id}");
    }
}
