//! The interviewer responds to remarks, to missing answers and to the board, and is honest about self-assessment.

use kvorum_design_check::ClaimVerdict;
use std::collections::BTreeMap;

use kvorum_interviewer::design::Design;
use kvorum_interviewer::measure::{OpenPrediction, PosedPrediction};
use kvorum_interviewer::phase::{Length, Level, Phase};
use kvorum_interviewer::session::{Session, Step};
use kvorum_interviewer::transcript::line_role::LineRole;
use kvorum_interviewer::transcript::{Claimed, Entry, Event};
use kvorum_interviewer::{
    cost, facts, model_answer, probe, report, requirements, review, scenario,
};

const ANSWER: &str = "I'd keep three replicas of each key, in different zones.";
const CART: &str = "scenario = 'cart'\nclaims = ['no add is refused']\nnodes = 30\nzones = 3\n";

fn restore(scenario: &str, length: Length, events: Vec<Event>) -> Session {
    let began = Event::Began {
        scenario: scenario.to_owned(),
        level: Level::Senior,
        length,
    };
    let events = [began].into_iter().chain(events);
    let mut session =
        Session::from_entries(events.map(|event| Entry { at_ms: 0, event }).collect()).unwrap();
    session.advance(0);
    session
}

/// Starts an interview that has reached the first step of `phase`.
fn at(scenario: &str, phase: Phase) -> Session {
    let mut session = restore(scenario, Length::Minutes45, Vec::new());
    if phase == Phase::Failures {
        session.submit_design(0, Some(CART)).unwrap();
    }
    if phase != Phase::Requirements {
        session.record_event(0, Event::Phase { phase });
    }
    session.advance(0);
    session
}

/// Sends a message, and returns the interviewer's replies.
fn say(session: &mut Session, text: &str) -> String {
    let from = session.transcript.entries.len();
    session.say(0, text).unwrap();
    session.advance(0);
    let replies = session
        .transcript
        .events()
        .skip(from)
        .filter_map(|event| match event {
            Event::Told { say } => Some(say.as_str()),
            _ => None,
        });
    replies.collect::<Vec<_>>().join(" ")
}

#[test]
fn a_remark_gets_a_reply_and_leaves_the_question_open_in_every_phase() {
    for phase in Phase::ALL {
        for (text, reply) in [
            ("Can you give me a hint?", "Hint 1 of"),
            ("hint", "Hint 1 of"),
            ("I'm stuck. A nudge please.", "Hint 1 of"),
            ("I don't know.", "That's okay."),
            ("Hmm, no idea", "That's okay."),
            ("Sorry, could you repeat that?", "Sure. "),
            ("How are we doing on time?", "We have about"),
            ("Got it, thanks.", "Good."),
            ("Oops, ignore that.", "No problem."),
            ("Let me think for a moment.", "Of course."),
        ] {
            let mut session = at("cart", phase);
            let step = session.step(0);
            let got = say(&mut session, text);
            assert!(got.starts_with(reply), "{phase:?}: {text}: {got}");
            assert_eq!(session.step(0), step, "{text}");
        }
    }
}

#[test]
fn a_check_in_about_the_requirements_says_what_is_missing() {
    let mut session = at("kv", Phase::Requirements);
    let reply = say(&mut session, "Am I on the right track?");
    assert!(
        reply.ends_with("the traffic or the total data size yet."),
        "{reply}"
    );
    let mut other = at("kv", Phase::Requirements);
    say(&mut other, "How many users are there?");
    let reply = say(&mut other, "Am I on the right track?");
    assert!(
        reply.ends_with("the total data size or consistency yet."),
        "{reply}"
    );
    say(&mut session, "What's the scale?");
    let reply = say(&mut session, "Is there anything I haven't asked about?");
    assert_eq!(
        reply,
        "You haven't asked about consistency or availability yet."
    );
    let reply = say(
        &mut session,
        "Should I go into more detail or keep it high level?",
    );
    assert!(reply.starts_with("Keep it high level"), "{reply}");
    assert!(!say(&mut session, "hint").contains(Phase::Requirements.expected_whiteboard_summary()));
    assert_eq!(
        session.unanswered_question(),
        Some(session.scenario.prompt.as_str())
    );
}

#[test]
fn the_time_left_comes_from_the_clock() {
    let mut session = restore("kv", Length::Drill(Phase::Requirements), Vec::new());
    session
        .say(180_000, "how much time do I have left")
        .unwrap();
    session.advance(180_000);
    let say = "We have about 7 minutes left in this phase.".to_owned();
    assert_eq!(
        session.transcript.events().last(),
        Some(&Event::Told { say })
    );
}

#[test]
fn the_last_reply_is_repeated_unless_the_question_is_asked_for() {
    let mut session = at("kv", Phase::Requirements);
    let prompt = format!("Sure. {}", session.scenario.prompt);
    assert_eq!(say(&mut session, "Could you repeat that?"), prompt);
    let fact = say(&mut session, "How much data is there?");
    say(&mut session, "Give me a second.");
    assert_eq!(
        say(&mut session, "Can you put that another way?"),
        format!("I can only repeat it, but ask me about any part that's unclear. {fact}")
    );
    assert_eq!(
        say(&mut session, "Could you repeat that last bit?"),
        format!("Sure. {fact}")
    );
    assert_eq!(say(&mut session, "Could you repeat the question?"), prompt);
}

#[test]
fn an_assumption_is_confirmed_or_corrected_from_the_fact_sheet() {
    for phase in [Phase::Requirements, Phase::Api] {
        for (text, words) in [
            (
                "I'm assuming read receipts are out of scope, is that fair?",
                "Other services handle",
            ),
            (
                "I'll assume that messages expire after a week. OK?",
                "kept forever",
            ),
            (
                "I'm assuming that we don't need emoji, is that fair?",
                "The closest topics",
            ),
            (
                "I'm assuming that it's cheap enough to fetch whole years, is that fair?",
                "The closest topics",
            ),
        ] {
            let reply = say(&mut at("chat", phase), text);
            assert!(reply.contains(words), "{phase:?}: {text}: {reply}");
        }
    }
}

#[test]
fn a_guess_about_the_finished_design_is_not_a_clarifying_question() {
    for phase in [Phase::Api, Phase::DeepDive, Phase::Failures, Phase::WrapUp] {
        let mut session = at("cart", phase);
        let reply = say(
            &mut session,
            "I assumed R+W>N. I guess it's just eventual consistency.",
        );
        let has_fact = reply.contains("what to assume");
        assert_eq!(has_fact, phase == Phase::Api, "{phase:?}: {reply}");
    }
}

#[test]
fn a_reply_names_its_topic_and_a_bare_assumption_gets_one() {
    for (text, start) in [
        (
            "How quick do reads have to be?",
            "On latency targets: At p99",
        ),
        (
            "I'll assume that keys expire after a day.",
            "Here's what to assume about retention and expiration: A key stays",
        ),
        (
            "I'll assume one region. What's the budget?",
            "Here's what to assume about regions and zones:",
        ),
        (
            "Let's say the peak is 500k QPS.",
            "Here's what to assume about peak traffic:",
        ),
    ] {
        let mut session = at("kv", Phase::Requirements);
        let reply = say(&mut session, text);
        assert!(
            reply.starts_with(start) && !reply.contains("170,000"),
            "{reply}"
        );
        assert_eq!(
            session.unanswered_question(),
            Some(session.scenario.prompt.as_str())
        );
    }
}

#[test]
fn an_answer_is_not_mistaken_for_a_remark() {
    for (text, reply) in [
        ("I'd use hinted handoff.", ""),
        ("The fallback node keeps a hint.", ""),
        ("I'd use hints.", ""),
        ("I don't know, maybe Raft with leases.", ""),
        ("The client doesn't know.", ""),
        ("I'd use Aerospike.", ""),
        ("(said aloud)", ""),
        ("三个副本", ""),
        (
            "I'd shard by user. Does that match what you had in mind?",
            "Go ahead. We'll test it as we go.",
        ),
    ] {
        let mut session = at("kv", Phase::DeepDive);
        assert_eq!(say(&mut session, text), reply, "{text}");
        let question = session.unanswered_question().unwrap();
        assert!(
            !question.starts_with("Let's go deep on replication"),
            "{text}"
        );
    }
}

#[test]
fn hints_come_in_steps_and_the_report_lists_them() {
    for scenario in scenario::all() {
        for phase in Phase::ALL.into_iter().filter(|one| *one != Phase::Failures) {
            let mut session = at(&scenario.id, phase);
            let hints = [(); 4].map(|()| say(&mut session, "Another hint?"));
            let has_second = !matches!(phase, Phase::Requirements | Phase::DeepDive);
            assert!(hints[0].starts_with("Hint 1 of"));
            assert_eq!(hints[1].starts_with("Hint 2 of"), has_second, "{hints:?}");
            assert!(hints[3].starts_with("That's all the hints"));
            assert!(
                !hints
                    .concat()
                    .contains(&model_answer::for_phase(scenario, phase).answer)
            );
            session.end(0).unwrap();
            assert_eq!(report::hints_received(&session)[0].text, hints[0]);
            assert!(report::markdown(&session).contains("## Hints that you used"));
        }
    }
}

#[test]
fn no_key_point_can_be_ticked_without_an_answer() {
    for (text, is_allowed) in [
        ("", false),
        ("...", false),
        ("I don't know", false),
        ("hint", false),
        (ANSWER, true),
    ] {
        let mut session = restore("kv", Length::Drill(Phase::Api), Vec::new());
        say(&mut session, text);
        session.end(0).unwrap();
        let ticked = session.assess(0, "api", Some(vec!["api-1".to_owned()]));
        assert_eq!(ticked.is_ok(), is_allowed, "{text}");
    }
}

#[test]
fn only_a_drill_shows_a_model_answer_after_its_phase() {
    let phase = Phase::Requirements;
    for (length, is_shown) in [(Length::Minutes45, false), (Length::Drill(phase), true)] {
        let mut session = restore("kv", length, Vec::new());
        session.skip(0).unwrap();
        session.advance(0);
        assert_eq!(session.step(0) == Step::Mark("requirements"), is_shown);
        assert_eq!(
            review::review_dimension(&session, "requirements").is_some(),
            is_shown
        );
        assert_eq!(session.assess(0, "requirements", None).is_ok(), is_shown);
        session.end(0).unwrap();
        assert!(review::review_dimension(&session, "requirements").is_some());
    }
}

/// Returns the questions of a drill of the high-level design.
fn questions_about(design: &str) -> String {
    let mut session = restore("cart", Length::Drill(Phase::HighLevel), Vec::new());
    session.submit_design(0, Some(design)).unwrap();
    session.advance(0);
    let mut questions = String::new();
    while let Some(question) = session.unanswered_question() {
        questions += &format!("{question}\n");
        let reply = match question.ends_with("Is that right?") {
            true => "Yes.",
            false => ANSWER,
        };
        say(&mut session, reply);
    }
    questions
}

#[test]
fn the_interviewer_asks_about_the_boxes_and_the_bottleneck() {
    let plain = questions_about(CART);
    // Only a resource that is nearly used up is worth a question.
    assert!(!plain.contains("when that runs out"), "{plain}");
    assert!(!plain.contains("one box fewer") && !plain.contains("only one"));
    let cached = questions_about(&format!("{CART}[cache]\nnodes = 1\n"));
    assert!(cached.contains("You have only one cache node."), "{cached}");
    assert!(
        cached.contains("Without the cache, no requests fail"),
        "{cached}"
    );
    let drawn = questions_about(
        "scenario = 'cart'\narrows = ['users -> memcached -> db']\n\
         boxes = { users = {}, memcached = { kind = 'cache', nodes = 3 }, db = { nodes = 30 } }",
    );
    assert!(
        drawn.contains("Without the cache, no requests fail"),
        "{drawn}"
    );
    let needed = questions_about(&format!(
        "{CART}[cache]\nnodes = 9\n[workload]\nrate = 5000000\n"
    ));
    assert!(needed.contains("when that runs out"), "{needed}");
    assert!(!needed.contains("one box fewer") && !needed.contains("only one"));
}

#[test]
fn the_interviewer_asks_about_a_wrong_prediction() {
    for (given, is_asked) in [(0, true), (1, false)] {
        let mut session = restore("cart", Length::Drill(Phase::Failures), Vec::new());
        session.submit_design(0, Some(CART)).unwrap();
        let posed = PosedPrediction {
            open: OpenPrediction {
                id: "zone".to_owned(),
                question: "Does an add succeed?".to_owned(),
                options: vec!["Yes".to_owned(), "No".to_owned()],
            },
            actual: 1,
            why: String::new(),
            script: String::new(),
        };
        for event in [
            Event::Said {
                text: ANSWER.to_owned(),
            },
            Event::Posed {
                predictions: vec![posed],
            },
            Event::Predicted {
                given: BTreeMap::from([("zone".to_owned(), given)]),
            },
            Event::Tried {
                claims: Vec::new(),
                changes: Vec::new(),
            },
            Event::Kept,
        ] {
            session.record_event(0, event);
        }
        session.advance(0);
        say(&mut session, ANSWER);
        let question = session.unanswered_question().unwrap();
        assert_eq!(
            question.contains("You predicted \"Yes\", but"),
            is_asked,
            "{question}"
        );
    }
}

#[test]
fn hints_are_available_while_drawing() {
    let mut session = at("kv", Phase::HighLevel);
    for _ in 0..4 {
        assert_eq!(session.step(0), Step::Design);
        session.clarify(0, "Can I have a hint?").unwrap();
        session.advance(0);
    }
    assert_eq!(session.step(0), Step::Design);
    let hints = report::hints_received(&session);
    assert_eq!(hints.len(), 3);
    assert!(hints[0].text.starts_with("Hint 1 of 3"));
    assert!(hints[2].text.contains("3 replicas in 3 zones"));
    assert_eq!(hints[0].question, "Draw your design.");
}

#[test]
fn the_interviewer_blames_a_claim_only_if_the_candidate_made_it() {
    for (failed, opening) in [
        ("no add is refused", "One of your claims just failed."),
        (
            "no page is refused",
            "Your design just failed a requirement.",
        ),
    ] {
        let mut session = at("cart", Phase::Failures);
        say(&mut session, ANSWER);
        let claims = vec![Claimed {
            claim: failed.to_owned(),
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
        session.advance(0);
        let question = session.unanswered_question().unwrap();
        assert!(question.starts_with(opening), "{question}");
        assert!(probe::strong_answer(&session, question).is_some());
    }
}

#[test]
fn an_unfamiliar_wording_never_denies_a_requirement() {
    for (id, text, words) in [
        (
            "payments",
            "Do I need to handle a blackout?",
            "power failure",
        ),
        (
            "payments",
            "Do I need to handle a hurricane?",
            "closest topics",
        ),
        (
            "cart",
            "Is it a big deal if something I removed pops back up?",
            "reappears",
        ),
    ] {
        let reply = say(&mut at(id, Phase::Requirements), text);
        assert!(reply.contains(words), "{text}: {reply}");
    }
}

/// Returns the answer to a topic's button.
fn answer_to_topic(session: &Session, id: &str) -> String {
    let mut session = session.clone();
    session.choose_topic(0, id).unwrap();
    match session.transcript.entries.pop().unwrap().event {
        Event::Told { say } => say,
        other => panic!("{other:?}"),
    }
}

#[test]
fn a_number_is_withheld_until_its_estimate_is_graded() {
    for (phase, is_told) in [
        (Phase::Requirements, false),
        (Phase::Estimation, false),
        (Phase::Api, true),
    ] {
        let mut session = at("kv", phase);
        let mut heard = String::from_iter(
            facts::sheet(session.scenario)
                .iter()
                .map(|it| answer_to_topic(&session, &it.id)),
        );
        for text in ["What's the peak QPS?", "hint", "hint", "hint"] {
            heard += &say(&mut session, text);
        }
        for number in ["160,000", "17,000", "170,000", "10 TB"] {
            assert_eq!(heard.contains(number), is_told, "{phase:?}: {number}");
        }
    }
    for scenario in scenario::all() {
        let peak = answer_to_topic(&at(&scenario.id, Phase::Estimation), "peak");
        assert!(peak.contains("times the average"), "{peak}");
    }
}

fn after_twists(id: &str, count: usize) -> Session {
    let mut session = at(id, Phase::DeepDive);
    for (words, _) in requirements::scenario_twists(session.scenario).take(count) {
        session.record_event(
            0,
            Event::Role {
                role: LineRole::Twist,
            },
        );
        let say = format!("Now a requirement changes. {words}");
        session.record_event(0, Event::Asked { say });
    }
    session
}

#[test]
fn facts_follow_every_twist() {
    for (id, twists, text, words) in [
        ("payments", 1, "What's the latency target now?", "200 ms"),
        ("payments", 2, "What's the budget now?", "$10,000"),
        ("payments", 3, "How many regions can I use?", "whole region"),
        ("kv", 2, "What's the peak QPS?", "1.7 million"),
        ("kv", 3, "Do we need range scans?", "by an attribute"),
        ("cache", 1, "Are there hot keys?", "300,000"),
    ] {
        let reply = say(&mut after_twists(id, twists), text);
        assert!(reply.contains(words), "{text}: {reply}");
    }
    for scenario in scenario::all() {
        for (count, (words, _)) in (1..).zip(requirements::scenario_twists(scenario)) {
            let session = after_twists(&scenario.id, count);
            let budget = words.split(' ').find(|it| it.starts_with('$')).unwrap();
            assert!(answer_to_topic(&session, "budget").contains(budget));
            assert!(!answer_to_topic(&session, "requirements").contains('$'));
        }
    }
}

#[test]
fn the_candidate_talks_while_drawing_and_needs_no_claims() {
    let mut session = at("kv", Phase::HighLevel);
    say(&mut session, ANSWER);
    assert_eq!(
        say(&mut session, "The cache cuts the latency."),
        "Okay, keep going."
    );
    assert!(say(&mut session, "What's the latency target?").contains("10 ms"));
    assert_eq!(session.step(0), Step::Design);
    assert_eq!(session.transcript.answers().len(), 3);
    assert!(
        session
            .stated_requirements()
            .iter()
            .any(|it| it.starts_with("costs at most"))
    );
    let titles = session.requirement_titles();
    assert_eq!(titles[0], "durable (no acknowledged put is lost)");
    session
        .submit_design(0, Some("scenario = 'kv'\nclaims = []\narrows = ['users -> db']\nboxes = { users = 'client', db = 'store' }"))
        .unwrap();
}

#[test]
fn the_node_count_is_judged_on_the_designs_own_hardware() {
    let graph = |store: &str| {
        format!("arrows = ['users -> db']\nboxes = {{ users = {{}}, db = {{ {store} }} }}")
    };
    for (lines, is_ok) in [
        ("nodes = 18\nzones = 3".to_owned(), false),
        (
            "nodes = 18\nzones = 3\nstore.hardware = 'nvme'".to_owned(),
            true,
        ),
        (graph("nodes = 18, hardware = 'nvme'"), true),
        (graph("nodes = 3, hardware = 'nvme'"), false),
    ] {
        let design = Design::read(&format!("scenario = 'kv'\n{lines}")).unwrap();
        let checks = cost::check_capacity(&design, Some(57.0));
        assert!(
            checks.iter().all(|it| it.ok == is_ok),
            "{lines}: {checks:?}"
        );
    }
}

#[test]
fn the_candidate_moves_on_and_goes_back_in_their_own_words() {
    let mut session = at("shortener", Phase::Requirements);
    say(&mut session, "How many users are there?");
    say(&mut session, "let's move on");
    assert_ne!(
        session
            .unanswered_question()
            .map(|it| it.contains("anything else")),
        Some(true)
    );
    let mut session = at("shortener", Phase::Api);
    let reply = say(
        &mut session,
        "If we go back to the requirements, reads dominate.",
    );
    assert!(!reply.contains("Let's go back"), "{reply}");
    let reply = say(
        &mut session,
        "Sorry, can we go back to requirements for a second?",
    );
    assert!(reply.starts_with("Let's go back"), "{reply}");
}

#[test]
fn only_a_check_with_a_network_partition_is_named_after_one() {
    for (scenario, has_partition) in [("shortener", false), ("cart", true)] {
        let titles = at(scenario, Phase::Api).requirement_titles().concat();
        assert_eq!(titles.contains("both sides"), has_partition, "{titles}");
    }
}

#[test]
fn a_summary_that_ends_with_a_check_in_gets_no_fact_about_its_last_sentence() {
    let mut session = at("kv", Phase::Requirements);
    let summary = "So we need get and put on small values. It must be durable and highly available. No scans or transactions. Sound right?";
    let reply = say(&mut session, summary);
    assert!(reply.starts_with("I'm with you so far."), "{reply}");
}
