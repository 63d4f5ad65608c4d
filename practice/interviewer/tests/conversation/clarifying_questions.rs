//! Clarifying questions get their own fact, or an offer of the closest topics, but never another question's fact.

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;

use kvorum_interviewer::WorkedInterview;
use kvorum_interviewer::facts::{self, AskedIn, ClarificationKind, Clarified, FactSheet};
use kvorum_interviewer::phase::Phase;
use kvorum_interviewer::scenario;

/// The fraction of answerable questions that must get their fact directly.
const DIRECT_FRACTION_MIN: f64 = 0.9;

const OPENING: AskedIn<'static> = AskedIn {
    phase: Phase::Requirements,
    prompt: "Design it.",
    previous: None,
};

fn read(path: &str) -> String {
    fs::read_to_string(Path::new(env!("CARGO_MANIFEST_DIR")).join(path)).unwrap()
}

/// Loads every sheet from disk, so that an author can edit patterns without rebuilding.
fn sheets() -> BTreeMap<&'static str, &'static FactSheet> {
    let shared = read("../../lessons/10-mock-interview/interview/topics.toml");
    let load = |scenario: &'static scenario::Scenario| {
        let own = read(&format!(
            "../../lessons/10-mock-interview/interview/{}/facts.toml",
            scenario.id
        ));
        let sheet = FactSheet::read(scenario, &shared, &own).unwrap();
        (scenario.id.as_str(), &*Box::leak(Box::new(sheet)))
    };
    scenario::all().iter().map(load).collect()
}

fn ids(clarified: &Clarified) -> Vec<&'static str> {
    let replies = clarified.replies.iter();
    replies
        .map(|reply| match reply.kind {
            ClarificationKind::Fact(fact) => fact.id.as_str(),
            ClarificationKind::Unsure(_) => "?",
            ClarificationKind::Repeat => "repeat",
            ClarificationKind::GoAhead => "go",
        })
        .collect()
}

fn ask(id: &str, text: &str, asked_in: &AskedIn<'_>) -> Clarified {
    facts::respond(scenario::find(id).unwrap(), text, asked_in)
}

/// Runs a file of questions, and prints those that don't get the expected reply. The head of `questions.tsv` describes
/// the format. Returns the number of wrong replies, and the fraction of answerable questions that were answered.
fn measure(text: &str) -> (usize, f64) {
    let sheets = sheets();
    let (mut answerable, mut direct, mut wrong) = (0_u32, 0_u32, 0);
    for line in text
        .lines()
        .filter(|line| !line.is_empty() && !line.starts_with('#'))
    {
        let fields: Vec<&str> = line.split('\t').collect();
        let clarified = sheets[fields[0]].respond(fields[1], &OPENING);
        let got = ids(&clarified);
        let Some(expected) = fields.get(2) else {
            println!("{line}\n    {got:?}");
            clarified
                .replies
                .iter()
                .for_each(|reply| println!("    {}", reply.say));
            continue;
        };
        let is_allowed = |id: &&str| {
            expected.split(['+', '|']).any(|one| one == *id) || *id == "?" && *expected != "-"
        };
        let is_given = |any: &str| any.split('|').any(|one| got.contains(&one));
        let is_answerable = *expected != "-" && !expected.contains('?');
        answerable += u32::from(is_answerable);
        if !got.iter().all(is_allowed) {
            wrong += 1;
            println!("WRONG  {line} -> {got:?}");
        } else if expected.split('+').all(is_given) {
            direct += u32::from(is_answerable);
        } else if *expected != "-" {
            println!("missed {line} -> {got:?}");
        }
    }
    println!("{direct} of {answerable} answered directly, {wrong} wrong");
    (wrong, f64::from(direct) / f64::from(answerable))
}

#[test]
fn no_question_gets_a_wrong_fact_and_most_get_the_right_one() {
    let (wrong, direct) = measure(&read("tests/conversation/questions.tsv"));
    assert_eq!(wrong, 0);
    assert!(direct >= DIRECT_FRACTION_MIN, "{direct}");
}

#[test]
#[ignore = "prints the replies to the file of questions that QUESTIONS names"]
fn replies_to_a_file() {
    measure(&read(
        &std::env::var("QUESTIONS").expect("set QUESTIONS to the absolute path of a file"),
    ));
}

#[test]
fn every_fact_is_filled_in_and_can_be_asked_for_by_name() {
    for scenario in scenario::all() {
        for fact in facts::sheet(scenario) {
            assert!(!fact.say.contains('{'), "{}: {}", scenario.id, fact.say);
            assert!(
                !fact.open || fact.say.contains("yours to decide"),
                "{}",
                fact.say
            );
            assert_eq!(
                ids(&ask(&scenario.id, &fact.topic, &OPENING)),
                [fact.id.as_str()]
            );
        }
    }
}

#[test]
fn the_plainest_questions_work_in_every_scenario() {
    for scenario in scenario::all() {
        for (text, id) in [
            ("How many users are there?", "users"),
            ("What's the QPS?", "traffic"),
            ("What's the read/write ratio?", "ratio"),
            ("How much data is there?", "total"),
            ("What's the latency target?", "latency"),
            ("What availability do we need?", "availability"),
            ("Can we lose data?", "durability"),
            ("Do we need strong consistency?", "consistency"),
            ("What's out of scope?", "scope"),
        ] {
            assert_eq!(
                ids(&ask(&scenario.id, text, &OPENING)),
                [id],
                "{}: {text}",
                scenario.id
            );
        }
    }
}

#[test]
fn a_new_topic_needs_only_a_pattern() {
    let own = read("../../lessons/10-mock-interview/interview/cart/facts.toml")
        + "[[topic]]\nid = 'gifts'\nname = 'gifts'\nsay = 'No gifts.'\nexact = 'gift wrap|card'";
    let shared = read("../../lessons/10-mock-interview/interview/topics.toml");
    let sheet = FactSheet::read(scenario::find("cart").unwrap(), &shared, &own).unwrap();
    let text = "Do we offer gift wrapping? How long do we keep a cart?";
    assert_eq!(
        ids(&Box::leak(Box::new(sheet)).respond(text, &OPENING)),
        ["gifts", "retention"]
    );
}

#[test]
fn numbers_come_from_the_load() {
    let say = |id, text| ask(id, text, &OPENING).replies[0].say.clone();
    assert!(say("cart", "What's the peak QPS?").contains("35,000 requests per second"));
    assert!(say("chat", "How many messages a day are there?").contains("1 billion messages"));
    assert!(say("kv", "How much data is there?").contains("10 TB"));
    assert!(say("flags", "What's the read/write ratio?").contains("only 1,000 changes"));
}

#[test]
fn an_offered_topic_can_be_picked_by_its_position() {
    let unclear = "Is the replica's clock in the same rack as the espresso machine downstairs near reception?";
    let offer = ask("kv", unclear, &OPENING);
    let ClarificationKind::Unsure(offered) = &offer.replies[0].kind else {
        panic!("{offer:?}");
    };
    assert!(offer.waits);
    let after = AskedIn {
        previous: Some(unclear),
        ..OPENING
    };
    assert_eq!(
        ids(&ask("kv", "the second one, please", &after)),
        [offered[1].id.as_str()]
    );
    assert_eq!(ids(&ask("kv", "1", &after)), [offered[0].id.as_str()]);
    assert_eq!(ask("kv", "1", &OPENING), Clarified::default());
}

#[test]
fn the_current_question_is_repeated() {
    let clarified = ask("cart", "Sorry, could you repeat the question?", &OPENING);
    assert!(clarified.waits && clarified.replies[0].say.ends_with(OPENING.prompt));
}

#[test]
fn everyday_wordings_are_recognized() {
    let questions = "kv\tCould you say the problem again please?\trepeat\n\
        chat\tCan you read the prompt again?\trepeat\n\
        cart\tHow fast does the cart page have to load?\tlatency\n\
        cart\tHow quickly should the page load?\tlatency\n\
        session\tDoes the 30 minute timeout reset on activity?\tretention\n\
        session\tDoes activity reset the timeout?\tretention";
    assert_eq!(measure(questions), (0, 1.0));
}

#[test]
fn an_answer_that_opens_like_a_question_gets_no_reply() {
    let later = AskedIn {
        phase: Phase::Failures,
        ..OPENING
    };
    for answer in [
        "Any two quorums overlap, so reads see the latest write.",
        "Anything older than the TTL is dropped",
        "Have the client retry with the same key.",
        "Do consistent hashing with vnodes.",
        "So confirm the write after two replicas have it.",
        "R + W > N with strict quorums.",
        "R = 2 and W = 2.",
        "Quorum. R plus W greater than N.",
    ] {
        assert_eq!(ask("kv", answer, &later), Clarified::default(), "{answer}");
    }
    for question in [
        "any latency targets",
        "Do we have a latency target.",
        "Do reads have to be strongly consistent?",
        "Repeat the question.",
    ] {
        assert!(ask("kv", question, &later).waits, "{question}");
    }
}

#[test]
fn later_phases_ignore_rhetorical_questions_and_move_on_after_a_check_in() {
    let later = AskedIn {
        phase: Phase::Failures,
        ..OPENING
    };
    assert_eq!(
        ask(
            "kv",
            "What if a node fails? Then a follower takes over.",
            &later
        ),
        Clarified::default()
    );
    assert_eq!(
        ask("kv", "hot keys and latency", &later),
        Clarified::default()
    );
    assert_eq!(
        ids(&ask(
            "kv",
            "What's the peak QPS? I need it for this.",
            &later
        )),
        ["peak"]
    );
    let check_in = ask(
        "kv",
        "I'd hedge reads to cut latency. Does that make sense?",
        &later,
    );
    assert_eq!((ids(&check_in), check_in.waits), (vec!["go"], false));
}

#[test]
fn odd_input_gets_a_bounded_reply() {
    let long = "how many users and what latency ".repeat(500);
    let many = "Why? ".repeat(2000);
    let unbroken = format!("what {}?", "latency key ".repeat(400));
    for text in [
        "",
        "?",
        " , ?",
        "'t ' n't?",
        "多少用户？",
        "İ'ß? é.",
        "a,?",
        "and, what",
        &long,
        &many,
        &unbroken,
    ] {
        assert!(ask("kv", text, &OPENING).replies.len() <= 4, "{text}");
    }
}

#[test]
fn a_question_after_a_condition_needs_no_punctuation() {
    for (id, text) in [
        ("kv", "if the network splits do we keep taking writes"),
        ("kv", "if a disk dies is it ok that some data is gone"),
        ("kv", "so if a zone goes down can we reject writes"),
        ("kv", "if a node dies what happens to its data"),
        ("kv", "if a read is stale is that acceptable"),
        ("kv", "if a write times out does the client retry"),
        (
            "cache",
            "if the underlying row changes how does the cache find out",
        ),
        ("limiter", "if the limiter is down should we fail open"),
        ("cart", "during a partition can we reject an add"),
    ] {
        let plain = ask(id, text, &OPENING);
        assert!(plain.waits && !plain.replies.is_empty(), "{text}");
        assert_eq!(ids(&plain), ids(&ask(id, &format!("{text}?"), &OPENING)));
    }
    for text in [
        "if a zone goes down we can reject writes",
        "if the leader is the bottleneck I would split the partition",
        "if the primary node is the bottleneck we add partitions",
        "if a write times out the client does a retry",
        "if a node is down we do a read repair later",
        "if there is a partition the minority will reject writes",
        "if a node dies the cache loses what was in memory",
        "if both replicas are down the result is that reads fail",
        "if a write fails clients do it again",
        "in this design the leader is the only writer",
    ] {
        assert_eq!(ids(&ask("kv", text, &OPENING)), [""; 0], "{text}");
    }
}

#[test]
fn the_first_half_of_an_either_or_question_names_its_topic() {
    let sheet = sheets()["kv"];
    for question in [
        "Must a read always see the latest write?",
        "Must a read always see the latest write, or can we trade that for availability in a partition?",
    ] {
        let replies = sheet.respond(question, &OPENING).replies;
        assert!(
            matches!(replies[0].kind, ClarificationKind::Fact(it) if it.id == "consistency"),
            "{replies:?}"
        );
    }
}

#[test]
fn the_worked_interviews_own_questions_are_understood() {
    let worked = WorkedInterview::for_scenario(scenario::find("kv").unwrap()).unwrap();
    let opening = worked.beats.iter().filter(|it| it.branch.is_none());
    let spoken = opening.filter(|it| it.phase == Phase::Requirements);
    let sentences = spoken.flat_map(|it| it.strong.split_inclusive(['.', '?']));
    let questions = Vec::from_iter(sentences.filter(|it| it.ends_with('?')));
    assert!(questions.len() >= 4, "{questions:?}");
    for question in questions {
        let got = ids(&ask("kv", question.trim(), &OPENING));
        assert!(!got.is_empty() && !got.contains(&"?"), "{question} {got:?}");
    }
}
