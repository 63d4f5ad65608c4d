//! Tests the interview that an assistant holds.

use kvorum_design_check::CheckEffort;
use kvorum_design_scenarios::requirements::scenario_twists;
use kvorum_interviewer::measure;
use kvorum_interviewer::phase::{Length, Level};
use kvorum_interviewer::scenario;
use kvorum_interviewer::session::Session;
use kvorum_interviewer::transcript::line_role::LineRole;
use kvorum_interviewer::transcript::{Entry, Event};
use kvorum_interviewer::{
    announce_assisted_twist, describe_assisted_design, fitting_questions, hand_to_assistant,
    next_fixes, run_assisted_design, submit_assisted_design, summarize_latest_run,
};

const SUMMARY_BYTES_LIMIT: usize = 10_000;

fn held_interview(scenario: &str) -> Session {
    let event = Event::Began {
        scenario: scenario.to_owned(),
        level: Level::Staff,
        length: Length::Minutes45,
    };
    let mut session = Session::from_entries(vec![Entry { at_ms: 0, event }]).unwrap();
    hand_to_assistant(&mut session, 0);
    session
}

fn store_design(parts: &str) -> String {
    format!(
        "scenario = \"kv\"\narrows = [\"users -> db\"]\n[boxes]\nusers = {{ kind = \"client\" }}\n\
         db = {{ kind = \"store\", parts = [{parts}] }}\n"
    )
}

fn run(session: &mut Session, design: &str) -> String {
    assert!(submit_assisted_design(session, 0, design).unwrap());
    run_assisted_design(session, &CheckEffort::WithoutRandomRuns, &|| 0, &mut |_| {});
    summarize_latest_run(session).unwrap()
}

#[test]
fn every_scenarios_result_is_short_and_has_every_verdict() {
    for scenario in scenario::all() {
        let mut session = held_interview(&scenario.id);
        // All the twists give the most checks, and one copy of the data fails most of them.
        for (words, _) in scenario_twists(scenario) {
            session.record_event(
                0,
                Event::Role {
                    role: LineRole::Twist,
                },
            );
            let say = format!("Now a requirement changes. {words}");
            session.record_event(0, Event::Asked { say });
        }
        let design = session.starting_design() + "# Nothing more is drawn.\n";
        let summary = run(&mut session, &design);
        assert!(summary.len() < SUMMARY_BYTES_LIMIT, "{summary}");
        let claims = measure::runs(&session)[0].claims;
        assert!(claims.iter().any(|it| it.is_refuted()), "{summary}");
        for claim in claims {
            let (name, why) = (&claim.claim, &claim.why);
            let expected = match claim.outcome() {
                "held" => format!("\nHELD: {name}\n"),
                "fell" => format!("\nFAILED: {name}\n  {why}\n"),
                _ => format!("\nNOT TESTED: {name}\n  {why}\n"),
            };
            assert!(summary.contains(&expected), "{expected}{summary}");
        }
    }
}

#[test]
fn a_part_that_does_not_run_makes_its_checks_not_tested() {
    let mut session = held_interview("kv");
    let design = store_design(r#""write-ahead log", "3 replicas", "quantum replication""#);
    assert!(announce_assisted_twist(&mut session, 0).is_err());
    let reading = describe_assisted_design(&session, &design, None).unwrap();
    assert!(
        reading.contains("leave out 'quantum replication'"),
        "{reading}"
    );
    let summary = run(&mut session, &design);
    assert!(
        summary.contains("NOT TESTED: no acknowledged put is lost"),
        "{summary}"
    );
    assert!(!submit_assisted_design(&mut session, 0, &design).unwrap());
    announce_assisted_twist(&mut session, 0).unwrap();
    assert!(announce_assisted_twist(&mut session, 0).is_err());
    assert!(submit_assisted_design(&mut session, 0, &design).unwrap());
}

#[test]
fn the_questions_are_about_the_parts_that_were_drawn() {
    let session = held_interview("kv");
    let asked = |parts| {
        let groups = fitting_questions(&session, &store_design(parts)).unwrap();
        Vec::from_iter(groups.into_iter().flat_map(|it| it.1).map(|it| it.say))
    };
    let (with, without) = (asked(r#""3 replicas", "quorums""#), asked(r#""Raft""#));
    let question = "A write reaches fewer replicas than your quorum needs, and the client gets an error. Can a later read return it?".to_owned();
    assert!(with.contains(&question) && !without.contains(&question));
    assert!(fitting_questions(&session, &session.starting_design()).is_err());
}

#[test]
fn the_scripted_interviewer_stays_silent() {
    let mut session = held_interview("kv");
    let before = session.transcript.clone();
    session.advance(0);
    assert_eq!(session.transcript, before);
}

#[test]
fn unknown_hardware_is_rejected_before_it_costs_a_run() {
    let design = store_design("\"wal\"").replace("parts =", "hardware = \"4 TB\", parts =");
    let refusal = submit_assisted_design(&mut held_interview("kv"), 0, &design).unwrap_err();
    assert!(
        refusal
            .message
            .starts_with("line 5: db: there is no hardware profile '4 TB'"),
        "{refusal:?}"
    );
    assert!(kvorum_interviewer::read_submission(&design).is_err());
    assert!(kvorum_interviewer::read_submission(&design.replace("4 TB", "NVMe")).is_ok());
}

#[test]
fn a_protocol_that_does_not_run_is_neither_described_by_defaults_nor_forgotten() {
    let mut session = held_interview("kv");
    let chain = store_design("\"wal\", \"hash slots\", \"3 replicas\", \"chain replication\"");
    let groups = fitting_questions(&session, &chain).unwrap();
    for question in groups.iter().flat_map(|it| &it.1) {
        let is_about_default = ["You use last-write-wins", "R + W"]
            .iter()
            .any(|it| question.say.contains(it));
        assert!(!is_about_default, "{}", question.say);
    }
    for design in [chain.clone(), chain.replace("chain replication", "raft")] {
        submit_assisted_design(&mut session, 0, &design).unwrap();
    }
    let store = kvorum_interviewer::report_sections(&session).remove(0);
    assert!(
        store.summary.contains("them: 'chain replication'."),
        "{store:?}"
    );
}

#[test]
fn the_report_keeps_each_cause_of_one_failed_check() {
    let mut session = held_interview("kv");
    let parts = "'write-ahead log', 'LSM tree', 'tombstones', 'hash ring', 'virtual nodes', '3 replicas', 'zones', \
        'quorums', 'gossip', 'hinted handoff', 'merkle trees'";
    for more in [
        "'last write wins', 'sloppy quorums'",
        "'last write wins'",
        "'version vectors'",
    ] {
        let design = store_design(&format!("{parts}, {more}")).replace("] }", "], nodes = 57 }");
        assert!(submit_assisted_design(&mut session, 0, &design).unwrap());
        run_assisted_design(&mut session, &CheckEffort::default(), &|| 0, &mut |_| {});
    }
    let fixes = next_fixes(&session);
    for cause in ["The sloppy quorum", "Last write wins"] {
        let fix = fixes.iter().find(|it| it.evidence.starts_with(cause));
        let mistakes = &fix
            .unwrap_or_else(|| panic!("{cause}: {fixes:#?}"))
            .mistakes;
        assert!(
            mistakes.iter().any(|it| it.contains("is lost")),
            "{fixes:#?}"
        );
    }
}
