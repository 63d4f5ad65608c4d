//! Tests that scores come only from readers, and that mistakes are traced to their causes.

use kvorum_design::DesignDocument;
use kvorum_design_check::ClaimVerdict;
use kvorum_design_check::DrawingEdits;
use kvorum_interviewer::actions::ModelScore;
use kvorum_interviewer::phase::{Length, Level, Phase};
use kvorum_interviewer::requirements::reference_design;
use kvorum_interviewer::session::{Session, Step};
use kvorum_interviewer::transcript::{Claimed, Entry, Event};
use kvorum_interviewer::{
    InterviewReader, ReaderScore, describe_outcome, next_fixes, record_reader_scores,
    report_outline,
};
use kvorum_interviewer::{measure, report, scenario, score};

use crate::scripted_candidate::ScriptedCandidate;

fn store(scenario: &str, settings: &str) -> String {
    format!(
        "scenario = '{scenario}'\narrows = ['users -> db']\nboxes.users = 'client'\nboxes.db = {{ {settings} }}"
    )
}

pub(crate) fn drill(
    scenario: &str,
    level: Level,
    phase: Phase,
    design: &str,
) -> ScriptedCandidate<'static> {
    ScriptedCandidate::begin(scenario, level, Length::Drill(phase), design, 0)
}

pub(crate) fn cart(nodes: usize, conflict: &str) -> String {
    store(
        "cart",
        &format!(
            "kind = 'store', nodes = {nodes}, conflict = '{conflict}', sloppy = true, read = 1, write = 2, levels.checkout = 2"
        ),
    )
}

#[test]
fn a_store_that_keeps_everything_in_memory_is_not_told_to_add_nodes() {
    let parts = "parts = ['wal', 'hash slots', 'raft', '3 replicas', 'zones'], nodes = 100";
    let mut candidate = drill("kv", Level::Senior, Phase::DeepDive, &store("kv", parts));
    candidate.play();
    let fixes = format!("{:#?}", next_fixes(&candidate.session));
    assert!(fixes.contains("Keeping all data in memory"), "{fixes}");
    assert!(!fixes.contains("Too little capacity"), "{fixes}");
}

#[test]
fn a_drill_whose_questions_were_skipped_names_both_a_full_store_and_a_busy_service() {
    let design = "scenario = 'kv'\narrows = ['users -> api', 'api -> db']\nboxes.users = 'client'\n\
        boxes.api = { kind = 'service', nodes = 3 }\nboxes.db = { kind = 'store', nodes = 12 }";
    let mut candidate = drill("kv", Level::Senior, Phase::HighLevel, design);
    candidate.play_while(|it| it.design().is_none());
    candidate.session.advance(0);
    while matches!(candidate.session.step(0), Step::Ask(_)) {
        candidate.session.skip(0).unwrap();
        candidate.session.advance(0);
    }
    let fixes = format!("{:?}", next_fixes(&candidate.session));
    for words in [
        "was one cause of",
        r#"An overload of \"api\" was a cause too"#,
    ] {
        assert!(fixes.contains(words), "{fixes}");
    }
    // The check has no line in the transcript for a link to open.
    let fixes = next_fixes(&candidate.session);
    let checked = fixes.iter().find(|it| it.evidence.contains("one cause"));
    assert_eq!(checked.unwrap().time, "");
}

#[test]
fn a_drill_states_the_size_of_the_data() {
    let candidate = drill("kv", Level::Senior, Phase::HighLevel, "");
    let titles = candidate.session.requirement_titles().join("\n");
    assert!(titles.contains("is 10 TB before replication"), "{titles}");
}

#[test]
fn right_answers_earn_no_score_and_a_drill_still_checks_the_design() {
    let design = store("kv", "kind = 'sql', nodes = 1, replication = 1, zones = 1");
    let mut candidate = drill("kv", Level::Senior, Phase::DeepDive, &design);
    candidate.play();
    assert_eq!(candidate.session.scores_by_dimension(), []);
    // The drill's review is stored in the same form as an offer of topics.
    assert!(
        !candidate
            .session
            .transcript
            .events()
            .any(|it| matches!(it, Event::Offered { .. }))
    );
    let fixes = next_fixes(&candidate.session);
    assert!(
        fixes.iter().any(|it| it
            .evidence
            .starts_with("Keeping only one copy was a cause of all")),
        "{fixes:#?}"
    );
}

/// Returns a finished interview whose only run failed a requirement.
fn failed_interview() -> Session {
    let claim = Claimed {
        claim: "no acknowledged add is lost".to_owned(),
        status: ClaimVerdict::Fails,
        why: String::new(),
        script: "put k v".to_owned(),
        steps: Vec::new(),
        instead: None,
    };
    let mut events = vec![Event::Began {
        scenario: "cart".to_owned(),
        level: Level::Junior,
        length: Length::Minutes45,
    }];
    for phase in Phase::ALL {
        let text = "Gossip commits the Merkle tree.".to_owned();
        events.extend([Event::Phase { phase }, Event::Said { text }]);
    }
    let (claims, changes) = (vec![claim], Vec::new());
    events.extend([Event::Tried { claims, changes }, Event::Ended]);
    Session::from_entries(Vec::from_iter(
        events.into_iter().map(|event| Entry { at_ms: 0, event }),
    ))
    .unwrap()
}

pub(crate) fn give(
    session: &mut Session,
    reader: InterviewReader,
    points: &[f64],
) -> Result<(), u16> {
    let scores = Vec::from_iter(
        session
            .dimensions()
            .zip(points)
            .map(|(it, &score)| ReaderScore {
                dimension: it.id.clone(),
                score,
                quote: String::new(),
                comment: String::new(),
            }),
    );
    record_reader_scores(session, 0, reader, &scores, &[]).map_err(|it| it.status)
}

#[test]
fn a_report_without_a_reader_has_no_scores_and_mentions_no_verdict() {
    let session = failed_interview();
    let page = report::markdown(&session);
    let page = page
        .split("## Model answers")
        .next()
        .unwrap()
        .to_lowercase();
    assert!(
        !page.contains("verdict") && !page.contains("score"),
        "{page}"
    );
    assert_eq!(session.scores_by_dimension(), []);
}

#[test]
fn each_reader_keeps_their_own_scores_beside_the_failed_requirement() {
    let mut session = failed_interview();
    give(&mut session, InterviewReader::Candidate, &[4.0; 8]).unwrap();
    give(&mut session, InterviewReader::Assistant, &[1.0; 5]).unwrap();
    // Rounding each of these down would give "lean no hire".
    give(&mut session, InterviewReader::Friend, &[2.5, 3.5].repeat(4)).unwrap();
    let scored = ModelScore {
        model: "tiny",
        dimension: "failures",
        score: 3,
        quote: "Gossip commits the Merkle tree.",
        reason: "",
    };
    session.record_model_score(0, scored).unwrap();
    let sheets = report_outline(&session).sheets;
    assert_eq!(
        Vec::from_iter(
            sheets
                .iter()
                .map(|it| (&*it.title, it.scores.len(), it.verdict))
        ),
        [
            ("Scores from tiny (model-labeled)", 1, None),
            ("Scores from your assistant (model-labeled)", 5, None),
            ("Scores from a friend", 8, Some("hire")),
            ("Your own scores", 8, Some("strong hire")),
        ]
    );
    assert!(
        sheets
            .iter()
            .all(|it| it.unmet[0].contains("no acknowledged add is lost"))
    );
    assert!(report::markdown(&session).contains("**API: 3.5** (assessed by a friend)"));
    // The card has one reader's scores, and nobody else fills its gaps.
    let card = score::score_card(&session);
    assert_eq!(
        (card.scores_by_dimension(), card.verdict),
        (vec![("failures", 3)], None)
    );
    assert!(card.verdict_note.contains("no acknowledged add is lost"));
    let outcome = describe_outcome(&session).unwrap();
    assert!(
        outcome.contains("0 of 1 checks held") && outcome.contains("\"hire\" from a friend"),
        "{outcome}"
    );
}

#[test]
fn a_readers_lowest_score_becomes_something_to_practice() {
    let mut session = failed_interview();
    give(
        &mut session,
        InterviewReader::Friend,
        &[3.0, 2.0, 3.0, 3.0, 1.0],
    )
    .unwrap();
    let fixes = next_fixes(&session);
    assert_eq!(
        Vec::from_iter(fixes[1..].iter().map(|it| &*it.evidence)),
        [
            "The score for \"Deep dives\" from a friend is 1 of 4.",
            "The score for \"API\" from a friend is 2 of 4."
        ]
    );
    assert!(fixes.iter().all(|it| it.unit.is_some()));
}

#[test]
fn invalid_scores_change_nothing() {
    let mut session = failed_interview();
    let before = session.transcript.clone();
    for points in [&[][..], &[3.0, 0.5], &[4.5], &[f64::NAN]] {
        assert_eq!(
            give(&mut session, InterviewReader::Friend, points),
            Err(422)
        );
    }
    assert_eq!(session.transcript, before);
    session.transcript.entries.pop();
    assert_eq!(
        give(&mut session, InterviewReader::Friend, &[3.0]),
        Err(409)
    );
}

#[test]
fn cost_counts_only_if_the_design_is_wasteful() {
    for (nodes, is_wasteful) in [(21, false), (60, true)] {
        let mut candidate = drill(
            "cart",
            Level::Junior,
            Phase::Failures,
            &cart(nodes, "orset"),
        );
        candidate.play();
        let run = measure::runs(&candidate.session).remove(0);
        let failed = Vec::from_iter(run.claims.iter().filter(|it| !it.holds()));
        assert!(
            matches!(failed[..], [it] if it.claim.starts_with("costs at most")),
            "{failed:?}"
        );
        assert_eq!(next_fixes(&candidate.session).is_empty(), !is_wasteful);
    }
}

#[test]
fn cost_counts_if_it_is_the_twist() {
    let design = reference_design(scenario::find("session").unwrap(), 0);
    let mut candidate = drill("session", Level::Senior, Phase::Failures, &design);
    candidate.play();
    assert!(
        next_fixes(&candidate.session)[0]
            .evidence
            .contains("costs at most")
    );
    assert!(report::markdown(&candidate.session).contains("\" after twist 1."));
}

#[test]
fn the_report_and_the_interviewer_name_a_shared_cause() {
    let design = store(
        "kv",
        "kind = 'store', nodes = 60, read = 2, write = 2, sloppy = true, conflict = 'siblings'",
    );
    let mut candidate = drill("kv", Level::Junior, Phase::Failures, &design);
    // With R + W > N, the candidate expects a read to be rejected rather than stale.
    candidate.choose = Box::new(|it| Some((if it.id == "stale" { 1 } else { it.right[0] }, None)));
    candidate.play_until(|it| matches!(it, Step::Ask(say) if say.contains("just failed")));
    let open = candidate.session.step(0);
    for question in [
        "Why?",
        "Why was the read stale? I used quorums. They should overlap.",
    ] {
        candidate.say(question);
        let reply = candidate.session.transcript.events().next_back();
        assert!(
            matches!(reply, Some(Event::Told { say }) if say.starts_with("The sloppy quorum caused")),
            "{reply:?}"
        );
        assert_eq!(candidate.session.step(0), open);
    }
    let fixes = next_fixes(&candidate.session);
    assert!(
        fixes[0]
            .evidence
            .starts_with("The sloppy quorum was a cause of all")
            && fixes[0].read.ends_with("#sloppy-quorums"),
        "{fixes:#?}"
    );
    assert!(
        fixes[0]
            .mistakes
            .iter()
            .any(|it| it.contains("You predicted")),
        "{fixes:#?}"
    );
}

#[test]
fn a_race_for_an_alias_gets_one_fix_and_the_challenge_about_races() {
    let mut candidate = drill(
        "shortener",
        Level::Junior,
        Phase::Failures,
        &reference_design(scenario::find("shortener").unwrap(), 0).replace("raft", "cassandra"),
    );
    candidate.play_until(|it| *it == Step::Mend);
    let run = measure::runs(&candidate.session).remove(0);
    let cures = Vec::from_iter(
        run.details
            .unwrap()
            .searches
            .iter()
            .map(|it| &it.cure)
            .filter(|it| !it.is_empty()),
    );
    assert!(
        cures.len() > 1 && cures.iter().all(|it| *it == cures[0]),
        "{cures:?}"
    );
    let values = Vec::from_iter(cures[0].iter().filter_map(|it| it.value.as_deref()));
    assert!(
        values.contains(&"raft") && !values.contains(&"siblings"),
        "{values:?}"
    );
    let fixes = next_fixes(&candidate.session);
    assert!(
        fixes.iter().any(|it| it.challenge == "last-item")
            && fixes.iter().all(|it| it.challenge != "dead-disk"),
        "{fixes:#?}"
    );
}

#[test]
fn a_fix_names_the_listed_levels_that_it_resets_and_not_those_that_it_keeps() {
    let advice = |level: &str, reset: &[(&str, &str)]| {
        let parts = format!("'hash ring', 'sloppy quorum', 'N = 3', 'R = {level}', 'W = {level}'");
        let text = store("kv", &format!("nodes = 6, parts = [{parts}]"));
        let before = DesignDocument::parse(&text).unwrap().drawing;
        let mut edits = DrawingEdits::new(&before);
        edits.add_part("db", "zones").unwrap();
        edits.set_store_settings("db", reset).unwrap();
        edits.in_authors_lists().unwrap().to_string()
    };
    let reset = advice("1", &[("read", "quorum"), ("write", "quorum")]);
    assert!(reset.contains("remove \"R = 1\" and \"W = 1\""), "{reset}");
    assert_eq!(advice("2", &[]), "add the part Zones in db");
}

#[test]
fn a_fix_names_the_listed_settings_that_it_drops() {
    let text = store(
        "kv",
        "nodes = 6, parts = ['hash ring', 'replication', 'quorums', 'R=1']",
    );
    let before = DesignDocument::parse(&text).unwrap().drawing;
    let mut edits = DrawingEdits::new(&before);
    edits.add_part("db", "raft").unwrap();
    let advice = edits.in_authors_lists().unwrap().to_string();
    assert!(
        advice.contains("remove \"R=1\" from the parts of db"),
        "{advice}"
    );
}
