//! An interview has about 20 prompts, which follow the candidate's board, and each spoken one has a strong answer.

use kvorum_design_check::ClaimVerdict;
use kvorum_interviewer::calls;
use kvorum_interviewer::phase::Phase;
use kvorum_interviewer::requirements::reference_design;
use kvorum_interviewer::session::{Session, Step};
use kvorum_interviewer::stored::StoredJournal;
use kvorum_interviewer::transcript::{Claimed, Entry, Event};
use kvorum_interviewer::{measure, model, probe, report, scenario};
use kvorum_interviewer::{open_puzzle, strong_answers};
use serde_json::{Value, json};

const PROMPTS_MAX: usize = 25;
const LSM: &str =
    "'LSM tree', 'hash ring', 'virtual nodes', '3 replicas', 'zones', 'gossip', 'vector clocks'";
const RAFT: &str = "'LSM tree', 'partition map', '3 replicas', 'zones', 'Raft'";

fn call(name: &str, sent: &Value, sessions: &[Session]) -> Result<Vec<Entry>, String> {
    let journals = (1..).zip(sessions).map(|(number, it)| {
        StoredJournal::new(format!("kv-{number}"), it.transcript.entries.clone())
    });
    let reply = calls::call(name, sent, journals.collect(), &|| sessions.len() as i64);
    let change = reply.map_err(|it| it.message)?.change;
    Ok(change.map_or(Vec::new(), |it| it.entries))
}

fn begin(sent: &Value, past: &[Session]) -> Session {
    Session::from_entries(call("begin", sent, past).unwrap()).unwrap()
}

fn kv(parts: &str) -> String {
    format!(
        "scenario = 'kv'\narrows = ['users -> db']\nboxes = {{ users = {{}}, db = {{ nodes = 57, parts = [{parts}] }} }}"
    )
}

/// Plays until `last` is over, and returns the prompts. Each run is recorded as failing, and the candidate keeps the design.
fn play(session: &mut Session, design: &str, last: Phase, at_ms: i64) -> Vec<String> {
    let mut prompts = Vec::new();
    while !session.is_past(last) {
        assert!(prompts.len() < 3 * PROMPTS_MAX, "{prompts:#?}");
        let step = session.step(at_ms);
        match &step {
            Step::Ask(_) if session.wants_estimates() => session.say(at_ms, "").unwrap(),
            Step::Ask(say) if say.ends_with("Is that right?") => session.say(at_ms, "Yes").unwrap(),
            Step::Ask(say) if say.ends_with("with a letter.") => session.say(at_ms, "A").unwrap(),
            Step::Ask(say) => {
                let is_spoken = open_puzzle(session).is_none();
                assert!(
                    !is_spoken || probe::strong_answer(session, say).is_some(),
                    "{say}"
                );
                let is_open = session.transcript.phase() == Some(Phase::Requirements);
                let text = if is_open {
                    ""
                } else {
                    "The replicas handle that write."
                };
                session.say(at_ms, text).unwrap();
            }
            Step::Design => session.submit_design(at_ms, Some(design)).unwrap(),
            Step::Mend => session.submit_design(at_ms, None).unwrap(),
            Step::Run => {
                let claims = measure::required_claims(session.scenario).into_iter();
                let claims = Vec::from_iter(claims.map(|claim| Claimed {
                    claim,
                    status: ClaimVerdict::Fails,
                    why: String::new(),
                    script: "cluster nodes=3".to_owned(),
                    steps: Vec::new(),
                    instead: None,
                }));
                let changes = Vec::new();
                session.record_event(at_ms, Event::Tried { claims, changes });
            }
            other => panic!("{other:?}"),
        }
        let is_rerun = step != Step::Design && session.transcript.claim_outcomes_by_run().len() > 1;
        match step {
            Step::Ask(say) => prompts.push(say),
            _ if is_rerun => {}
            other => prompts.push(format!("{other:?}")),
        }
        session.advance(at_ms);
    }
    prompts
}

fn deep_dive(scenario: &str, design: &str, past: &[Session]) -> (Session, Vec<String>) {
    let mut session = begin(&json!({ "scenario": scenario, "minutes": 45 }), past);
    play(&mut session, design, Phase::HighLevel, 0);
    let prompts = play(&mut session, design, Phase::DeepDive, 0);
    (session, prompts)
}

/// Without `EXHAUSTIVE=1`, only two scenarios have a design that runs.
#[test]
fn every_scenario_can_be_finished_in_about_twenty_prompts() {
    for scenario in scenario::all() {
        let mut session = begin(&json!({ "scenario": scenario.id, "minutes": 45 }), &[]);
        let mut design = reference_design(session.scenario, 0);
        if std::env::var_os("EXHAUSTIVE").is_none() && !["cart", "flags"].contains(&&*scenario.id) {
            design = format!(
                "scenario = '{}'\narrows = ['users -> db']\nboxes = {{ users = {{}}, db = {{ parts = ['zones', 'chain replication'] }} }}",
                scenario.id
            );
        }
        let prompts = play(&mut session, &design, Phase::WrapUp, 0);
        assert!(
            (18..=PROMPTS_MAX).contains(&prompts.len()),
            "{}: {prompts:#?}",
            scenario.id
        );
        let spoken = Vec::from_iter(prompts.iter().filter(|it| it.contains('?')));
        for (at, prompt) in spoken.iter().enumerate() {
            assert!(!spoken[..at].contains(prompt), "{}: {prompt}", scenario.id);
        }
        let notices = session.transcript.events().filter(
            |it| matches!(it, Event::Told { say } if say.contains("can't understand explanations")),
        );
        assert_eq!(notices.count(), 1);
    }
}

#[test]
fn the_first_topic_is_the_first_failed_requirement_or_else_replication() {
    for (parts, opening) in [
        (
            RAFT.to_owned(),
            "on replication. I cut off the leader's zone",
        ),
        (
            format!("{LSM}, 'quorums', 'Merkle trees'"),
            "on replication. How many replicas",
        ),
        (format!("{LSM}, 'W = 1', 'R = 1'"), "on durability"),
        (
            format!("{LSM}, 'W = 2', 'R = 1', 'Merkle trees'"),
            "on consistency",
        ),
    ] {
        let (_, prompts) = deep_dive("kv.never-stale", &kv(&parts), &[]);
        assert!(prompts[0].contains(opening), "{parts}: {prompts:#?}");
        assert_eq!(prompts.len(), 8, "{parts}: {prompts:#?}");
        for topic in prompts.chunks(4) {
            assert!(topic[0].starts_with("Let's go deep"), "{topic:#?}");
            let is_judged = topic[1].contains("store of mine") || topic[1].ends_with("a letter.");
            assert!(is_judged && topic[3].contains("cost"), "{topic:#?}");
        }
    }
}

#[test]
fn the_second_topic_rotates() {
    let mut past = Vec::new();
    for topic in [
        "cluster healthy",
        "storage engine",
        "hot keys",
        "Many threads",
    ] {
        let (session, prompts) = deep_dive("kv", &kv("'LSM tree'"), &past);
        assert!(prompts[4].contains(topic), "{topic}: {prompts:#?}");
        past.push(session);
    }
}

#[test]
fn only_practice_mode_goes_on_when_the_time_is_up() {
    for (practice, count) in [(true, 2), (false, 1)] {
        let mut session = begin(&json!({ "minutes": 45, "practice": practice }), &[]);
        assert_eq!(
            play(&mut session, "", Phase::Requirements, 600_000).len(),
            count
        );
        let is_told = report::markdown(&session).contains("We're out of time");
        assert_eq!(is_told, !practice);
    }
}

#[test]
fn a_reader_is_told_which_strong_answers_the_candidate_saw() {
    for sent in [
        json!({ "minutes": 45 }),
        json!({ "minutes": 45, "practice": false }),
    ] {
        let (mut session, is_practice) = (begin(&sent, &[]), sent["practice"].is_null());
        play(&mut session, "", Phase::Api, 0);
        assert_eq!(
            strong_answers(&session).len(),
            if is_practice { 3 } else { 0 }
        );
        session.end(0).unwrap();
        let (report, prompt) = (report::markdown(&session), model::export(&session));
        let strong = "A delete is a put without a value.";
        let line = report.lines().rfind(|it| it.contains(strong)).unwrap();
        assert_eq!(line.contains("then saw"), is_practice, "{line}");
        assert_eq!(
            report.contains("The interviewer gave a strong answer after 3"),
            is_practice
        );
        assert_eq!(prompt.contains(strong), is_practice, "{prompt}");
    }
}

#[test]
fn the_report_counts_the_strong_answers_that_its_transcript_has_wherever_the_interview_ends() {
    for phase in [Phase::Estimation, Phase::Api] {
        let mut session = begin(&json!({ "minutes": 45 }), &[]);
        play(&mut session, "", phase, 0);
        session.end(0).unwrap();
        let report = report::markdown(&session);
        let count = report.matches("then saw").count();
        let stated = format!("a strong answer after {count} of the questions");
        assert!(count > 0 && report.contains(&stated), "{report}");
    }
}

#[test]
fn the_report_lists_the_points_that_were_not_ticked() {
    let mut session = begin(&json!({ "minutes": 45 }), &[]);
    play(&mut session, "", Phase::Api, 0);
    let answer = strong_answers(&session).pop().unwrap();
    for (sent, error) in [
        (json!({ "answer": 0, "ticked": [] }), "no strong answer"),
        (
            json!({ "answer": answer.entry, "ticked": [4] }),
            "only 4 points",
        ),
        (
            json!({ "answer": answer.entry, "ticked": [], "skip": true }),
            "either",
        ),
    ] {
        let message = call("assess", &sent, std::slice::from_ref(&session)).unwrap_err();
        assert!(message.contains(error), "{message}");
    }
    let step = session.step(0);
    for ticked in [json!([0]), json!([3, 0, 2, 2])] {
        let sent = json!({ "answer": answer.entry, "ticked": ticked });
        let added = call("assess", &sent, std::slice::from_ref(&session)).unwrap();
        session.transcript.entries.extend(added);
    }
    assert_eq!(session.step(0), step);
    let report = report::markdown(&session);
    assert!(report.contains("you ticked 3 of 4 points"), "{report}");
    assert!(
        report.contains(&format!("  - {}\n", answer.points[1])),
        "{report}"
    );
}

#[test]
fn an_unfinished_interview_of_an_earlier_release_goes_on_from_its_phase() {
    let retired =
        "Let's wrap up. Sum up what you'd build first, and what can wait until after the launch.";
    let lines = [
        json!({ "event": "began", "scenario": "kv", "level": "senior", "length": "45" }),
        json!({ "event": "marked", "dimension": "rules", "mark": 8 }),
        json!({ "event": "designed", "text": kv(RAFT) }),
        json!({ "event": "phase", "phase": "wrap-up" }),
        json!({ "event": "asked", "say": retired }),
        json!({ "event": "said", "text": "I'd build the log first." }),
        json!({ "event": "asked", "say": "Noted. Is there anything else you'd like to add?" }),
    ];
    let lines = lines.map(|mut it| {
        it["at_ms"] = json!(0);
        it
    });
    let mut session = StoredJournal::read(String::new(), &lines)
        .into_session()
        .unwrap();
    assert!(probe::strong_answer(&session, retired).is_some());
    session.say(0, "No.").unwrap();
    session.advance(0);
    let prompts = play(&mut session, "", Phase::WrapUp, 0);
    assert!(
        prompts.len() == 2 && prompts[0].contains("summarize"),
        "{prompts:#?}"
    );
    assert_eq!(
        session.transcript.answers()[0].text,
        "I'd build the log first."
    );
    assert_eq!(session.transcript.design(), Some(&*kv(RAFT)));
}
