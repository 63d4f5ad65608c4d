use kvorum_design_check::internal::{CheckEffort, FAULT_TABLE};

use super::experiment::build_question;
use super::saving::find_affordable_saving;
use super::subject::QuestionSubject;
use super::template::{Measurement, TEMPLATES};
use super::{BoardQuestion, BoardTurn, EXPLAIN_CHOICE, asked_questions};
use crate::phase::{Length, Level, Phase};
use crate::report::fixes::next_fixes;
use crate::requirements::{reference_design, scenario_twists};
use crate::session::Session;
use crate::transcript::record::JournalRecord;
use crate::transcript::rules::CURRENT_VERSION;
use crate::transcript::{Claimed, Entry, Event};
use crate::{measure, scenario};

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

/// Answers the spoken questions that come before one about the design.
fn reach_question(session: &mut Session) {
    for text in ["Yes, the store does.", "Yes, the replicas do."].repeat(3) {
        if session.board_turn().is_none() && session.unanswered_question().is_some() {
            say(session, text);
        }
    }
}

fn open_question(session: &Session) -> BoardQuestion {
    match session.board_turn() {
        Some(BoardTurn::Choice(question)) => question,
        _ => panic!("no choice is due at {:?}", session.step(0)),
    }
}

fn typed(question: &BoardQuestion, choice: usize, rate: Option<f64>) -> String {
    let rate = question.rate.and(rate).map(|it| format!("{it:.0}"));
    format!(
        "{} {}",
        char::from(b'A' + choice as u8),
        rate.unwrap_or_default()
    )
}

fn answer(question: &BoardQuestion, is_right: bool) -> String {
    let choice = question
        .options
        .iter()
        .position(|it| it.is_right == is_right)
        .unwrap();
    typed(
        question,
        choice,
        if is_right { question.rate } else { Some(1.0) },
    )
}

#[test]
fn the_runs_give_the_answers_that_theory_predicts() {
    let store = |settings: &str| {
        format!(
            "scenario = 'kv'\narrows = ['client -> db']\nboxes.client = {{}}\nboxes.db = {{ nodes = 60, {settings} }}"
        )
    };
    let queued = QUEUED.replace(
        "'api -> db'",
        "{ from = 'api', to = 'db', operations = 'reads' }",
    );
    for (design, id, target, expected) in [
        (queued.clone(), "saturation", "db", "api"),
        (queued.clone(), "store-dies", "db", "Only reads"),
        (queued.clone(), "queue-dies", "events", "Only writes"),
        (queued.clone(), "queue-dies", "counter", "No requests"),
        (queued, "own-write", "db", "Not always"),
        (store("write = 'all'"), "node-dies", "db", "Only writes"),
        (store("read = 1"), "two-zones", "db", "Only writes"),
        (
            store(
                "parts = ['lsm tree', 'hash ring', 'virtual nodes', 'replication', 'zones', 'gossip']",
            ),
            "write-all",
            "db",
            "Requests keep failing",
        ),
        (
            store("sloppy = true, conflict = 'siblings'"),
            "acknowledge-quorum",
            "db",
            "A majority has fsynced",
        ),
        (store("read = 1"), "stale-read", "db", "A slow message"),
        (store("read = 2"), "read-one", "db", "A read can miss"),
        (
            store("architecture = 'raft'"),
            "acknowledge-leader",
            "db",
            "A majority has fsynced",
        ),
        (
            store("architecture = 'raft'"),
            "fewer-replicas",
            "db",
            "Requests keep failing",
        ),
    ] {
        let scenario = design.split('\'').nth(1).unwrap();
        let subject =
            QuestionSubject::new(&begin(scenario, &design, Length::Minutes45, 0)).unwrap();
        let (template, index) = (
            TEMPLATES.question.iter().find(|it| it.id == id).unwrap(),
            subject.graph.find_box(target).unwrap(),
        );
        assert!(subject.matches(index, &template.when), "{id}");
        let question = build_question(&subject, template, index).expect(id);
        assert!(
            question
                .options
                .iter()
                .all(|it| it.is_right == it.text.starts_with(expected)),
            "{id}: {:?}",
            question.options
        );
        crate::design::board::RunnableDesign::parse(
            &question.run.unwrap().design,
            kvorum_estimator::Catalog::built_in(),
        )
        .unwrap();
    }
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
        let posed = super::build_predictions(&begin(scenario, &design, Length::Minutes45, 0));
        let answers = Vec::from_iter(posed.iter().map(|it| &it.open.options[it.actual]));
        assert_eq!(answers.len(), expected.len(), "{design}\n{posed:#?}");
        for (answer, start) in answers.iter().zip(expected) {
            assert!(answer.starts_with(start), "{design}\n{posed:#?}");
        }
    }
}

fn ask(scenario: &str, design: &str, id: &str, target: &str) -> BoardQuestion {
    let subject = QuestionSubject::new(&begin(scenario, design, Length::Minutes45, 0)).unwrap();
    let template = TEMPLATES.question.iter().find(|it| it.id == id).unwrap();
    build_question(&subject, template, subject.graph.find_box(target).unwrap()).expect(id)
}

#[test]
fn a_zone_question_states_what_the_drawing_does_not_show() {
    let design = "scenario = 'kv'\narrows = ['users -> db']\nboxes.users = 'client'\n\
        boxes.db = { kind = 'store', nodes = 60, parts = ['lsm tree', 'hash ring', 'virtual nodes', 'replication'] }";
    let question = ask("kv", design, "two-zones", "db");
    assert!(question.given.concat().contains("replicas can share one"));
    assert!(question.why.contains("adds a load balancer"));

    let question = ask("kv", design, "minority", "db");
    assert!(question.given.concat().contains("replicas can share one"));
    let both =
        "rules out \"The clients on both sides\" and \"Only the clients on the larger side\".";
    assert!(question.why.contains(both), "{}", question.why);
}

#[test]
fn a_run_that_loses_the_whole_key_says_so() {
    let design = "scenario = 'kv'\narrows = ['users -> db']\nboxes.users = 'client'\n\
        boxes.db = { architecture = 'raft', nodes = 60 }";
    let question = ask("kv", design, "acknowledge-leader", "db");
    let (story, _) = question.options[1].refutation.as_ref().unwrap();
    assert!(story.ends_with("It has no value at all."), "{story}");
}

fn right_letters(question: &BoardQuestion) -> String {
    ('A'..)
        .zip(&question.options)
        .filter(|it| it.1.is_right)
        .map(|it| it.0)
        .collect()
}

#[test]
fn the_run_for_an_answer_has_only_the_faults_that_the_answer_names() {
    let store = |settings| {
        format!(
            "scenario = 'kv'\narrows = ['client -> db']\nboxes.client = {{}}\nboxes.db = {{ nodes = 60, {settings} }}"
        )
    };
    let mildest = ask(
        "kv",
        &store("conflict = 'siblings', tombstones = false"),
        "stale-read",
        "db",
    );
    assert_eq!(right_letters(&mildest), "C");
    let (story, _) = mildest.options[0].refutation.as_ref().unwrap();
    assert!(!story.contains("partition"), "{story}");
    let strict = ask(
        "kv",
        &store("sloppy = true, zoneaware = false"),
        "strict-quorum",
        "db",
    );
    assert!(strict.why.contains("network partition"), "{}", strict.why);
}

#[test]
fn a_key_follows_from_what_the_question_states() {
    let sloppy = "scenario = 'kv'\narrows = ['client -> db']\nboxes.client = {}\nboxes.db = { nodes = 60, sloppy = true }";
    // Fallback nodes count toward both quorums, so no request fails.
    assert_eq!(right_letters(&ask("kv", sloppy, "two-zones", "db")), "A");
    let stale = ask("kv", sloppy, "stale-read", "db");
    assert_eq!(
        stale.options[0].cause.as_ref().unwrap().name,
        "The sloppy quorum"
    );
    assert!(
        ask("kv", sloppy, "saturation", "db")
            .full_text()
            .contains("After hits in memory")
    );
    let shortener = reference_design(scenario::find("shortener").unwrap(), 0);
    assert!(
        ask("shortener", &shortener, "cache-dies", "cache")
            .full_text()
            .contains("random reads per second")
    );
    // A power failure would empty the sorted sets, but the question is about a worker's crash.
    let leaderboard = reference_design(scenario::find("leaderboard").unwrap(), 0);
    assert_eq!(
        right_letters(&ask("leaderboard", &leaderboard, "delivery", "indexer")),
        "B"
    );
}

#[test]
fn a_question_needs_more_than_one_sensible_answer() {
    let template = TEMPLATES.question.iter().find(|it| it.id == "store-dies");
    let alone = "scenario = 'cart'\narrows = ['users -> api -> db']\nboxes = { users = {}, api = {}, db = {} }";
    for (design, is_asked) in [(alone, false), (QUEUED, true)] {
        let subject = QuestionSubject::new(&begin("cart", design, Length::Minutes45, 0)).unwrap();
        let store = subject.graph.find_box("db").unwrap();
        assert_eq!(subject.matches(store, &template.unwrap().when), is_asked);
    }
}

fn savings() -> &'static [super::template::SavingOption] {
    let template = TEMPLATES.question.iter().find(|it| it.id == "saving");
    let Measurement::AffordableSaving(savings) = &template.unwrap().measure else {
        panic!("the template has another measure");
    };
    savings
}

#[test]
fn a_saving_without_headroom_is_not_offered() {
    // After the tenfold twist, 60 nodes survive a zone outage at nearly all of their CPU, and a spike overloads 90.
    for (nodes, is_offered) in [("120", false), ("180", false), ("228", true)] {
        let design = reference_design(scenario::find("kv").unwrap(), 1).replace("114", nodes);
        let session = meet_twist("kv", 1, [&design, &design], None);
        let mut subject = QuestionSubject::new(&session).unwrap();
        subject.effort = CheckEffort::WithoutRandomRuns;
        let question = find_affordable_saving(&subject, &savings()[..1]);
        assert_eq!(
            question.options.len(),
            1 + usize::from(is_offered),
            "{}",
            question.why
        );
        assert!(question.options[0].is_right, "{}", question.why);
    }
}

#[test]
fn a_saving_that_fills_the_disks_is_not_blamed_on_a_hot_key() {
    let design =
        "scenario = 'kv'\narrows = ['client -> db']\nboxes.client = {}\nboxes.db = { nodes = 12 }";
    let session = begin("kv", design, Length::Minutes45, 0);
    let mut subject = QuestionSubject::new(&session).unwrap();
    subject.effort = CheckEffort::WithoutRandomRuns;
    let why = find_affordable_saving(&subject, &savings()[..1]).why;
    assert!(why.contains("fails \"stores the data"), "{why}");
}

#[test]
fn the_templates_name_only_known_faults_and_variants() {
    for id in TEMPLATES.faults.values().flat_map(|it| &it.only) {
        assert!(FAULT_TABLE.iter().any(|it| it.id == id), "{id}");
    }
    for it in &TEMPLATES.question {
        let is_complete = !it.dimension.is_empty() && !it.topic.is_empty() && it.difficulty > 0;
        assert!(is_complete, "{}", it.id);
    }
    for it in TEMPLATES.question.iter().chain(&TEMPLATES.prediction) {
        let mut variants = it.variants.clone();
        if let Measurement::FirstThatHolds(options) = &it.measure {
            variants.extend(options.iter().flat_map(|it| it.variants.clone()));
        }
        assert!(
            variants
                .iter()
                .all(|it| TEMPLATES.variants.contains_key(it)),
            "{}",
            it.id
        );
        assert!(
            it.faults.iter().all(|it| TEMPLATES.faults.contains_key(it)),
            "{}",
            it.id
        );
    }
}

#[test]
fn the_result_follows_the_explanation_and_decides_the_next_difficulty() {
    // With few workers, a backfill saturates another box, so that harder question is still open.
    let design = QUEUED.replace("nodes = 30", "nodes = 4");
    let mut start = begin("cart", &design, Length::Drill(Phase::HighLevel), 0);
    say(&mut start, "Writes go through a queue.");
    reach_question(&mut start);
    let first = open_question(&start);
    for aside in [
        "A node can only do so much.",
        "Can I have a hint?",
        "What is the latency target?",
    ] {
        say(&mut start, aside);
        assert_eq!(open_question(&start), first, "{aside}");
    }
    for (is_right, difficulty) in [(true, 3), (false, 1)] {
        let mut session = start.clone();
        say(&mut session, &answer(&first, is_right));
        assert_eq!(session.unanswered_question(), Some(EXPLAIN_CHOICE));
        assert!(
            asked_questions(&session.transcript)[0]
                .result_entry
                .is_none()
        );
        say(&mut session, "Every request passes through those nodes.");
        assert_eq!(open_question(&session).difficulty, difficulty);
        while let Some(BoardTurn::Choice(question)) = session.board_turn() {
            say(
                &mut session,
                &format!("{} because of the replicas", answer(&question, is_right)),
            );
        }
        let asked = asked_questions(&session.transcript);
        assert!((1..asked.len()).all(|it| !asked[it].question.repeats_answer_of(&asked[..it])));
        let fixes = next_fixes(&session);
        assert_eq!(fixes.len(), if is_right { 0 } else { 3 });
        assert!(fixes.iter().all(|it| matches!(
            session.transcript.entries[it.entry].event,
            Event::Asked { .. }
        )));
    }
}

fn restore(scenario: &str, length: Length, version: u8) -> Session {
    let began = Event::Began {
        scenario: scenario.to_owned(),
        level: Level::Staff,
        length,
    };
    let entries =
        [began, JournalRecord::Version(version).encode()].map(|event| Entry { at_ms: 0, event });
    let mut session = Session::from_entries(entries.into()).unwrap();
    session.advance(0);
    session
}

#[test]
fn a_drill_without_a_drawing_step_asks_about_the_reference_design() {
    for phase in [Phase::DeepDive, Phase::WrapUp] {
        let mut session = restore("payments", Length::Drill(phase), CURRENT_VERSION);
        say(&mut session, "The leader waits for a majority.");
        reach_question(&mut session);
        assert_eq!(
            Phase::for_dimension(&open_question(&session).dimension),
            phase
        );
    }
}

/// With `FULL=1`, this covers every scenario and every phase that asks about the design.
#[test]
fn a_design_with_the_default_sizes_gets_questions() {
    let (is_full, mut unasked) = (std::env::var_os("FULL").is_some(), Vec::new());
    for scenario::Scenario { id, .. } in scenario::all() {
        let zones = if id == "flags" { 5 } else { 3 };
        let design = format!(
            "scenario = '{id}'\narrows = ['users -> lb -> api -> db']\nboxes = {{ users = {{}}, lb = {{}}, api = {{}}, db = {{ zones = {zones} }} }}"
        );
        let phases = [Phase::HighLevel, Phase::DeepDive, Phase::WrapUp].into_iter();
        for phase in phases.filter(|&it| is_full || id == "shortener" && it == Phase::HighLevel) {
            let mut session = begin(id, &design, Length::Drill(phase), 0);
            say(&mut session, "The servers call the store.");
            reach_question(&mut session);
            while let Some(BoardTurn::Choice(it)) = session.board_turn() {
                say(
                    &mut session,
                    &format!("{} because of the replicas", answer(&it, true)),
                );
            }
            let asked = asked_questions(&session.transcript);
            unasked.extend(asked.is_empty().then_some((id, phase)));
        }
    }
    assert_eq!(unasked, []);
}

#[test]
fn only_version_4_depends_on_the_wording_of_results_and_revisits() {
    for version in [4, CURRENT_VERSION] {
        let mut session = restore("cart", Length::Minutes45, version);
        session.submit_design(0, Some(QUEUED)).unwrap();
        session.record_event(
            0,
            Event::Phase {
                phase: Phase::HighLevel,
            },
        );
        session.ask_board_question(0, &mut |_, _, _| Some(BoardQuestion::default()));
        session.go_back(0, "requirements").unwrap();
        for text in ["Search is out of scope.", "So are wish lists.", "done"] {
            assert_eq!(session.revisited_phase(), Some(Phase::Requirements));
            session.say(0, text).unwrap();
        }
        session.say(0, "").unwrap();
        for entry in &mut session.transcript.entries {
            if let (Event::Told { say }, CURRENT_VERSION) = (&mut entry.event, version) {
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
}

#[test]
fn only_earlier_versions_depend_on_the_wording_of_twists_and_hints() {
    for version in [5, CURRENT_VERSION] {
        let mut session = restore("kv", Length::Drill(Phase::Failures), version);
        session
            .submit_design(0, Some(&reference_design(session.scenario, 0)))
            .unwrap();
        record_run(&mut session, None);
        // When the time is up, the twist is the only question left.
        let late_ms = 3_600_000;
        for text in ["hint", "hint"] {
            session.advance(late_ms);
            session.say(late_ms, text).unwrap();
        }
        session.advance(late_ms);
        for entry in &mut session.transcript.entries {
            if let (Event::Told { say } | Event::Asked { say }, CURRENT_VERSION) =
                (&mut entry.event, version)
            {
                say.clear();
            }
        }
        assert_eq!(session.twist_count(), 1);
        assert_eq!(crate::hint::hints_received(&session).len(), 2);
    }
}

#[test]
fn a_double_charge_leads_to_the_lesson_on_concurrent_writes() {
    let mut session = restore("payments", Length::Drill(Phase::Failures), CURRENT_VERSION);
    let claims = vec![Claimed {
        claim: "two clients cannot both charge".to_owned(),
        held: false,
        why: String::new(),
        script: "cluster nodes=3".to_owned(),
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
        crate::internal::next_fixes(&session)[0].read,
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
            held: fix.is_none(),
            why: String::new(),
            script: String::new(),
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

/// Returns an interview in which the design `before` was changed to `after` for the twist with this number.
fn meet_twist(id: &str, twist: usize, [before, after]: [&str; 2], fix: Option<&str>) -> Session {
    let mut session = restore(id, Length::Drill(Phase::Failures), CURRENT_VERSION);
    session.submit_design(0, Some(before)).unwrap();
    let open = measure::OpenPrediction {
        id: "zone".to_owned(),
        question: String::new(),
        options: Vec::new(),
    };
    let given = [(open.id.clone(), 0)].into();
    let predictions = vec![measure::PosedPrediction {
        open,
        actual: 0,
        why: String::new(),
        script: String::new(),
    }];
    session.record_event(0, Event::Posed { predictions });
    session.record_event(0, Event::Predicted { given });
    for _ in 0..twist {
        record_run(&mut session, None);
        let say = session.next_twist().unwrap();
        session.record_event(0, Event::Asked { say });
        session.say(0, "").unwrap();
    }
    if fix.is_some() {
        record_run(&mut session, fix);
    }
    session.submit_design(0, Some(after)).unwrap();
    record_run(&mut session, None);
    session
}

/// With `FULL=1`, this covers every twist of every scenario, and with `SCENARIO=cart,chat`, of those.
/// `--nocapture` shows the results of the savings.
#[test]
fn every_twist_takes_a_change_or_a_graded_trade_off() {
    let named = std::env::var("SCENARIO").unwrap_or_default();
    let is_full = std::env::var_os("FULL").is_some();
    for scenario @ scenario::Scenario { id, .. } in scenario::all() {
        let twists = 1..=scenario_twists(scenario).count();
        for twist in twists.filter(|&it| {
            is_full
                || named.split(',').any(|it| it == id)
                || named.is_empty() && id == "kv" && it == 1
        }) {
            let [old, new] = [twist - 1, twist].map(|it| reference_design(scenario, it));
            let mut changed = meet_twist(id, twist, [&old, &new], None);
            changed.advance(0);
            assert!(changed.board_turn().is_none(), "{id} {twist}");
            assert!(!meet_twist(id, twist, [&old, &new], Some("Add nodes.")).twist_took_decision());

            let mut overbuilt = meet_twist(id, twist, [&new, &format!("{new}# An edit.")], None);
            overbuilt.advance(0);
            let question = open_question(&overbuilt);
            println!("{id} {twist}: {}", question.why);
            assert_eq!(question.options.iter().filter(|it| it.is_right).count(), 1);
            // Half of this store is the design that the twist has just defeated.
            assert!(
                id != "kv"
                    || twist > 1
                    || question
                        .why
                        .contains("to 57, the design fails \"keeps up while a zone is down\"")
            );
            for (text, is_right) in [
                (answer(&question, true), true),
                (answer(&question, false), false),
                (String::new(), false),
            ] {
                let mut session = overbuilt.clone();
                session.say(0, &text).unwrap();
                let asked = asked_questions(&session.transcript);
                assert_eq!(asked.last().unwrap().is_right(), is_right, "{id} {twist}");
            }
        }
    }
}

#[test]
fn a_choice_in_loose_words_is_offered_for_confirmation() {
    let options = ["The disk", "The CPU", "The network", "It crashed"];
    let question = BoardQuestion {
        options: options
            .map(|it| super::experiment::option(it, false))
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
