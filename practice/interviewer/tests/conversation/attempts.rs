//! The interviewer asks the scenario's real question, follows the drawing, and doesn't repeat an earlier attempt.

use std::collections::BTreeSet;
use std::env;

use kvorum_design::{PartLookup, find_part, find_preset, look_up_part};
use kvorum_design_check::CheckEffort;
use kvorum_interviewer::calls;
use kvorum_interviewer::design::Design;
use kvorum_interviewer::measure;
use kvorum_interviewer::phase::{Level, Phase};
use kvorum_interviewer::requirements::{Requirements, reference_design, scenario_twists};
use kvorum_interviewer::scenario::{self, Scenario};
use kvorum_interviewer::session::{Session, Step};
use kvorum_interviewer::stored::StoredJournal;
use kvorum_interviewer::transcript::line_role::LineRole;
use kvorum_interviewer::transcript::{Claimed, Event};
use kvorum_interviewer::trial::ClaimVerdict;
use kvorum_interviewer::{estimates, facts, probe, review};
use kvorum_interviewer::{run_design_without_random_runs, validated_editions};
use serde_json::{Value, json};

const STORES: [&str; 4] = ["kv", "cache", "cart", "locks"];
const DYNAMO: &str = "'LSM tree', 'consistent hashing', 'virtual nodes', '3 replicas', 'zones', 'quorums', 'sloppy quorums', \
    'vector clocks', 'gossip', 'hinted handoff', 'read repair', 'Merkle trees'";
const RAFT: &str = "'LSM tree', 'partition map', '3 replicas', 'zones', 'Raft'";
const INSIDE: &str = "How does it work inside?";

fn is_exhaustive() -> bool {
    env::var_os("EXHAUSTIVE").is_some()
}

fn chosen_scenarios() -> impl Iterator<Item = &'static Scenario> {
    scenario::all()
        .iter()
        .filter(|it| env::var("SCENARIO").ok().is_none_or(|id| id == it.id))
}

fn call(name: &str, sent: &Value, past: &[Session]) -> calls::InterviewReply {
    let journals = (1..).zip(past).map(|(number, it)| {
        StoredJournal::new(
            format!("{}-{number}", it.scenario.id),
            it.transcript.entries.clone(),
        )
    });
    calls::call(name, sent, journals.collect(), &|| past.len() as i64).unwrap()
}

fn begin(sent: &Value, past: &[Session]) -> Session {
    Session::from_entries(call("begin", sent, past).change.unwrap().entries).unwrap()
}

fn drill(scenario: &str, phase: Phase) -> Session {
    begin(&json!({ "scenario": scenario, "phase": phase }), &[])
}

fn interview(scenario: &str, past: &[Session]) -> Session {
    begin(&json!({ "scenario": scenario, "minutes": 45 }), past)
}

fn store(scenario: &str, settings: &str) -> String {
    format!(
        "scenario = '{scenario}'\narrows = ['users -> store']\n[boxes]\nusers = {{ kind = 'client' }}\nstore = {{ {settings} }}"
    )
}

/// Lets the interviewer go on, as if no run of the design gave a question.
fn advance_without_runs(session: &mut Session) {
    let none_left = match session.step(0) {
        Step::Ask(_) if session.unanswered_question().is_none() && session.design().is_some() => {
            Event::NoBoardQuestion
        }
        Step::Run => Event::Posed {
            predictions: Vec::new(),
        },
        _ => return session.advance(0),
    };
    session.record_event(0, none_left);
    session.advance(0);
}

/// Sends a message, and returns all that the interviewer says next.
fn say(session: &mut Session, text: &str) -> String {
    let from = session.transcript.entries.len();
    session.say(0, text).unwrap();
    advance_without_runs(session);
    let lines = session
        .transcript
        .events()
        .skip(from)
        .filter_map(|event| match event {
            Event::Told { say } | Event::Asked { say } => Some(say.as_str()),
            _ => None,
        });
    Vec::from_iter(lines).join(" ")
}

fn submit(session: &mut Session, design: &str) {
    session.submit_design(0, Some(design)).unwrap();
    session.advance(0);
}

/// Answers until the end, with the reference design, which is recorded as passing. Returns the questions without their
/// options, and without the prompts that only keep a turn going.
fn answer_everything(session: &mut Session, with_runs: bool) -> Vec<String> {
    let mut questions = Vec::new();
    for turn in 0..200 {
        match session.step(0) {
            Step::Ask(say) => {
                let answer = match say.lines().last().unwrap() {
                    "Answer with a letter." => "A, because of the replicas.".to_owned(),
                    line if line.starts_with("Answer with") => {
                        "A 50k, because of the replicas.".to_owned()
                    }
                    "Is that right?" => "Yes.".to_owned(),
                    _ => format!("I'd keep {turn} replicas of each key, in different zones."),
                };
                questions.extend(say.lines().next().map(str::to_owned));
                session
                    .say(
                        0,
                        if session.transcript.phase() == Some(Phase::Requirements) {
                            ""
                        } else {
                            &answer
                        },
                    )
                    .unwrap();
            }
            Step::Design => session
                .submit_design(0, Some(&reference_design(session.scenario, 0)))
                .unwrap(),
            Step::Mend => session.submit_design(0, None).unwrap(),
            Step::Run => {
                questions.extend(session.open_predictions().into_iter().map(|it| it.question));
                let claims = measure::required_claims(session.scenario)
                    .into_iter()
                    .map(|claim| Claimed {
                        claim,
                        status: ClaimVerdict::Holds,
                        why: String::new(),
                        script: String::new(),
                        steps: Vec::new(),
                        instead: None,
                    });
                session.record_event(
                    0,
                    Event::Tried {
                        claims: claims.collect(),
                        changes: Vec::new(),
                    },
                );
                advance_without_runs(session);
            }
            _ => return questions,
        }
        match with_runs {
            true => session.advance(0),
            false => advance_without_runs(session),
        }
    }
    panic!("the interview doesn't end: {questions:#?}");
}

/// Without `EXHAUSTIVE=1`, every third scenario runs at one level, and only one has the questions that need a run of the design.
#[test]
fn a_second_attempt_has_other_numbers_another_twist_and_new_questions() {
    let mut too_alike = Vec::new();
    let cases = chosen_scenarios()
        .step_by(if is_exhaustive() { 1 } else { 3 })
        .enumerate()
        .flat_map(|(index, it)| {
            let levels = Level::ALL.into_iter().cycle().skip(index);
            levels
                .take(if is_exhaustive() { 3 } else { 1 })
                .map(move |level| (it, level))
        });
    for (scenario, level) in cases {
        let with_runs = is_exhaustive() || scenario.id == "session";
        let mut past = Vec::new();
        let [first, second] = [(); 2].map(|()| {
            let mut session = begin(
                &json!({ "scenario": scenario.id, "level": level, "minutes": 45 }),
                &past,
            );
            let questions = answer_everything(&mut session, with_runs);
            past.push(session);
            // Other numbers don't make a question new.
            BTreeSet::from_iter(
                questions
                    .iter()
                    .map(|it| it.replace(|it: char| it.is_numeric() || it == ',', "")),
            )
        });
        let (new, all) = (second.difference(&first).count(), second.len());
        println!("{} {}: {new} of {all} are new", scenario.id, level.name());
        if new < 4 || all < 12 {
            too_alike.push((
                &scenario.id,
                level,
                Vec::from_iter(second.intersection(&first).cloned()),
            ));
        }
        assert_ne!(past[0].scenario.load, past[1].scenario.load);
        let twist = |it: &Session| {
            scenario_twists(it.scenario)
                .next()
                .unwrap()
                .1
                .strong_answer()
        };
        assert!(
            level == Level::Junior || twist(&past[0]) != twist(&past[1]),
            "{}",
            scenario.id
        );
        for asked in [first, second] {
            assert!(
                STORES.contains(&&*scenario.id)
                    || asked
                        .iter()
                        .any(|it| it.contains("data model") && it.contains("partition key"))
            );
            let is_internal = |it: &&String| {
                [
                    "Raft leader",
                    "Raft group is",
                    "follower",
                    "leader pauses",
                    "election",
                ]
                .iter()
                .any(|word| it.contains(word))
            };
            assert_eq!(
                asked
                    .iter()
                    .find(is_internal)
                    .filter(|_| !STORES.contains(&&*scenario.id)),
                None
            );
        }
    }
    assert!(too_alike.is_empty(), "{too_alike:#?}");
}

fn unmet_requirements(
    scenario: &'static Scenario,
    twists: usize,
    text: &str,
    only: &[&str],
) -> Vec<(String, String)> {
    let (design, requirements) = (
        Design::read_for(scenario, text).unwrap(),
        Requirements::new(scenario, twists),
    );
    let checks = requirements
        .checks()
        .iter()
        .filter(|it| only.is_empty() || only.contains(&it.requirement_id()));
    let findings = checks
        .map(|it| it.run(&design, &mut |_| {}))
        .filter(|it| it.status != ClaimVerdict::Holds);
    findings
        .map(|it| (it.claim.clone(), it.explanation()))
        .collect()
}

#[test]
fn each_textbook_answer_wins_its_own_variant_and_loses_the_other() {
    for (name, winner, loser, (id, claim)) in [
        (
            "kv.always-writable",
            DYNAMO,
            RAFT,
            ("availability", "no put is refused"),
        ),
        (
            "kv.never-stale",
            RAFT,
            DYNAMO,
            ("consistency", "get shows every acknowledged put"),
        ),
    ] {
        let unmet = |parts, only: &[&str]| {
            unmet_requirements(
                scenario::find(name).unwrap(),
                0,
                &store(name, &format!("nodes = 57, parts = [{parts}]")),
                only,
            )
        };
        assert_eq!(unmet(winner, &[]), [], "{name}");
        assert_eq!(
            Vec::from_iter(unmet(loser, &[id]).into_iter().map(|it| it.0)),
            [claim]
        );
    }
}

/// `interview_requirements` covers each scenario as it is written. Here, `EXHAUSTIVE=1` adds the load to the budget, and
/// `FULL=1` adds every other requirement.
#[test]
fn every_edition_is_valid_and_has_a_design_for_each_twist() {
    let mut unmet = Vec::new();
    for scenario in chosen_scenarios() {
        let mut seen = BTreeSet::new();
        for (index, edition) in validated_editions(scenario)
            .unwrap()
            .into_iter()
            .enumerate()
        {
            let only: &[&str] = match (env::var_os("FULL"), edition.load == scenario.load) {
                (Some(_), true) => &[],
                _ if is_exhaustive() => &["budget", "throughput"],
                (_, true) => &["budget"],
                (_, false) => continue,
            };
            for twists in 0..=scenario_twists(edition).count() {
                let text = reference_design(edition, twists);
                let names = BTreeSet::from_iter(
                    Requirements::new(edition, twists)
                        .checks()
                        .iter()
                        .map(|it| it.name().to_owned()),
                );
                if seen.insert((names, text.split_once('\n').unwrap().1.to_owned())) && index > 0 {
                    let found = unmet_requirements(edition, twists, &text, only).into_iter();
                    unmet.extend(
                        found.map(|it| {
                            format!("{} (#{index}) after {twists}: {it:?}", edition.name())
                        }),
                    );
                }
            }
        }
    }
    assert!(unmet.is_empty(), "{unmet:#?}");
}

#[test]
fn only_a_cache_may_evict_a_value_before_its_time() {
    for (id, ttl, holds) in [
        ("cache", "12h", true),
        ("cache", "1h", false),
        ("cart", "100d", false),
    ] {
        let text = store(id, &format!("ttl = '{ttl}', parts = ['TTL', 'LRU']"));
        let unmet = unmet_requirements(scenario::find(id).unwrap(), 0, &text, &["retention"]);
        assert_eq!(unmet.is_empty(), holds, "{id} {ttl}: {unmet:?}");
    }
    assert!(
        drill("locks", Phase::HighLevel)
            .starting_design()
            .contains("fencing")
    );
}

#[test]
fn the_candidate_finds_the_variant_by_asking() {
    let mut past = Vec::new();
    for expected in ["must never be stale", "must always accept writes"] {
        let mut session = interview("kv", &past);
        assert_eq!(
            session.unanswered_question(),
            Some(&*scenario::find("kv").unwrap().prompt)
        );
        let shown = |it: &Session| it.requirement_titles().join("\n") + &it.starting_design();
        assert!(
            !["refused", "shows every", "stale", "writable"]
                .iter()
                .any(|it| shown(&session).contains(it))
        );
        let reply = say(
            &mut session,
            "Which matters more, consistency or availability?",
        );
        assert!(reply.contains(expected), "{reply}");
        assert!(shown(&session).contains("no put is refused"));
        session.skip(0).unwrap();
        session.advance(0);
        assert_eq!(session.revealed_key_requirement(), None);
        past.push(session);
    }
    assert_eq!(
        drill("cart", Phase::HighLevel).revealed_key_requirement(),
        None
    );
    assert!(
        drill("kv.2", Phase::HighLevel)
            .revealed_key_requirement()
            .unwrap()
            .contains("never be rejected")
    );
    assert_eq!(
        interview("kv.always-writable", &past).scenario.name(),
        "kv.4"
    );
    for name in ["kv.0", "kv.7", "kv.", "kv.2.2", "cart.never-stale"] {
        assert!(scenario::find(name).is_none(), "{name}");
    }
}

#[test]
fn an_editions_words_agree_with_its_numbers() {
    let edition = scenario::find("session.2").unwrap();
    assert!(
        edition.prompt.contains("for 8 million users"),
        "{}",
        edition.prompt
    );
    assert!(
        facts::sheet(edition)
            .iter()
            .any(|it| it.say.contains("8 GB"))
    );
    for scenario in scenario::all() {
        let users = scenario.load["users"].replace('M', " million");
        assert!(
            !scenario::find(&format!("{}.2", scenario.id))
                .unwrap()
                .prompt
                .contains(&users),
            "{}",
            scenario.id
        );
    }
    // A file from another attempt is judged by this one's requirements.
    let mut session = interview("kv.2", &[]);
    submit(&mut session, &store("kv", "nodes = 3"));
    assert_eq!(session.design().unwrap().load.items, 4e9);
}

#[test]
fn a_store_starts_without_parts_and_a_product_is_no_answer() {
    for id in STORES {
        let session = drill(id, Phase::HighLevel);
        assert_eq!(
            Design::read(&session.starting_design())
                .unwrap()
                .store()
                .options
                .replication,
            1
        );
        let view = call("look", &json!({}), &[session]).body;
        assert_eq!(view["interview"]["builds_store"], true);
    }
    for (settings, opening) in [
        ("kind = 'dynamodb'", Some("You drew DynamoDB.")),
        ("parts = ['Cassandra']", Some("You drew Cassandra.")),
        ("parts = ['Redis Cluster', 'TTL']", Some("You drew Redis.")),
        ("parts = ['3 replicas', 'Dynamo-style quorums']", None),
        ("kind = 'store'", Some("Your store is one closed box.")),
        ("label = 'My Cassandra', parts = ['commit log']", None),
    ] {
        let mut session = drill("kv", Phase::HighLevel);
        submit(&mut session, &store("kv", settings));
        if session
            .unanswered_question()
            .unwrap()
            .ends_with("Is that right?")
        {
            say(&mut session, "Yes.");
        }
        let question = session.unanswered_question().unwrap().to_owned();
        assert_eq!(question.split_once(INSIDE).map(|it| it.0.trim()), opening);
        assert!(probe::strong_answer(&session, &question).is_some());
        assert!(!say(&mut session, "Cassandra and Redis keep replicas.").contains(INSIDE));
    }
}

#[test]
fn a_converted_design_is_a_closed_store_too() {
    let mut session = drill("kv", Phase::HighLevel);
    submit(
        &mut session,
        "scenario = 'kv'\nclaims = ['durable']\nnodes = 60",
    );
    if (session.unanswered_question().unwrap()).ends_with("Is that right?") {
        say(&mut session, "Yes.");
    }
    assert!(session.unanswered_question().unwrap().contains(INSIDE));
}

#[test]
fn the_interviewer_and_the_report_say_what_runs_differently() {
    let mut session = drill("kv", Phase::HighLevel);
    submit(
        &mut session,
        &store("kv", "parts = ['Zab', 'erasure coding']"),
    );
    session.say(0, "A write goes to the leader.").unwrap();
    session.advance(0);
    let report = kvorum_interviewer::report::markdown(&session);
    assert!(!report.contains("I ran the peak load"), "{report}");
    for note in ["'Zab' runs as Raft", "leave out 'erasure coding'"] {
        assert!(report.contains(note), "{report}");
    }
    let design = session.design().unwrap();
    for check in Requirements::new(session.scenario, 0).checks() {
        let finding = check.check(&design, CheckEffort::WithoutRandomRuns, &mut || {});
        let is_about_one_node = ["memory", "space", "is kept"]
            .iter()
            .any(|it| check.name().contains(it));
        assert_eq!(
            finding.status == ClaimVerdict::Unknown,
            !is_about_one_node,
            "{finding:?}"
        );
    }
}

#[test]
fn no_reference_design_is_only_a_products_name() {
    for id in STORES {
        let mut session = drill(id, Phase::HighLevel);
        submit(
            &mut session,
            &reference_design(scenario::find(id).unwrap(), 0),
        );
        let question = session.unanswered_question().unwrap();
        assert!(!question.contains("You drew"), "{id}: {question}");
    }
}

#[test]
fn deep_dives_follow_the_parts_that_are_drawn_and_missing() {
    let ask_about = |id: &str, parts: &str| {
        let mut session = interview(id, &[]);
        submit(
            &mut session,
            &store(id, &format!("nodes = 57, parts = [{parts}]")),
        );
        session.record_event(
            0,
            Event::Phase {
                phase: Phase::DeepDive,
            },
        );
        session.advance(0);
        answer_everything(&mut session, false).join(" ")
    };
    for (id, parts, asked, not_asked) in [
        ("kv", "'hash ring'", "only in memory", "Raft"),
        ("kv.1", RAFT, "One member of a Raft group", "nobody reads"),
        ("kv", "'hash ring', 'pmem'", "ring", "only in memory"),
        (
            "kv.2",
            DYNAMO,
            "both sides write the same key",
            "nobody reads",
        ),
        (
            "kv.2",
            &DYNAMO.replace(", 'Merkle trees'", ""),
            "nobody reads",
            "You use Merkle",
        ),
        ("kv.2", RAFT, "can reach only one", "your sloppy quorum"),
        (
            "cache",
            "'hash mod N'",
            "from 10 nodes to 11",
            "power failure",
        ),
    ] {
        let questions = ask_about(id, parts);
        assert!(
            questions.contains(asked) && !questions.contains(not_asked),
            "{parts}: {questions}"
        );
    }
    let mut file: toml::Table = toml::from_str(include_str!(
        "../../../../lessons/10-mock-interview/interview/deep-dives.toml"
    ))
    .unwrap();
    let parts = &kvorum_design::part_table().parts;
    file["part"]
        .as_array_mut()
        .unwrap()
        .extend(parts.iter().flat_map(|it| it.questions.clone()));
    for (kind, dives) in &file {
        let lists = dives
            .as_array()
            .unwrap()
            .iter()
            .flat_map(|it| [it.get("has"), it.get("lacks")])
            .flatten();
        for name in lists
            .flat_map(|it| it.as_array().unwrap())
            .map(|it| it.as_str().unwrap())
        {
            let exists = if kind == "part" {
                find_part(name).is_some()
            } else {
                find_preset(name).unwrap().behavior.word() == name
            };
            assert!(exists, "{name}");
        }
    }
}

#[test]
fn every_other_scenario_checks_its_central_decision() {
    for scenario in scenario::all() {
        let mut drills = [Phase::Api, Phase::DeepDive].map(|it| drill(&scenario.id, it));
        drills
            .iter_mut()
            .for_each(|it| drop(answer_everything(it, false)));
        let choices = drills.iter().flat_map(|it| it.transcript.events()).filter(
            |it| matches!(it, Event::Asked { say } if say.ends_with("Answer with a letter.")),
        );
        assert_eq!(
            choices.count(),
            usize::from(!STORES.contains(&&*scenario.id)),
            "{}",
            scenario.id
        );
    }
    for (id, choice, is_right) in [
        ("shortener", "Encode a counter", true),
        ("shortener", "Hash the URL", false),
        ("chat", "Partition by conversation", true),
        ("limiter", "A counter that resets", false),
    ] {
        let mut session = drill(id, Phase::Api);
        let question = say(&mut session, "There's one call to write, and one to read.");
        let line = question.lines().find(|it| it.contains(choice)).unwrap();
        let reply = say(&mut session, &line[..1]);
        assert!(
            reply.contains("You were right") == is_right
                && !reply.contains("I ran it")
                && !reply.contains("run it"),
            "{reply}"
        );
    }
}

#[test]
fn the_paths_are_confirmed_before_a_run_and_can_be_corrected() {
    let design = reference_design(scenario::find("shortener").unwrap(), 0);
    let mut asked = drill("shortener", Phase::Failures);
    submit(&mut asked, &design);
    let question = asked.unanswered_question().unwrap();
    assert!(
        question.contains("For redirect:") && question.contains("looks in Link cache"),
        "{question}"
    );
    assert!(asked.clone().run_design(&|| 0, &mut |_| {}).is_err());
    for (reply, next) in [
        ("Yes.", Step::Run),
        ("That's right, no changes.", Step::Run),
        ("Yep, that should work", Step::Run),
        ("", Step::Run),
        ("(said aloud)\nyes", Step::Run),
        ("Looks good", Step::Run),
        ("Yes, it waits for two.", Step::Run),
        ("No changes.", Step::Run),
        ("yes that's right", Step::Run),
        ("Not quite.", Step::Design),
        ("Not sure.", Step::Ask(question.to_owned())),
        ("no", Step::Design),
        ("That isn't right.", Step::Design),
        ("Yes, but the cache is only for redirects.", Step::Design),
        (
            "Yes. It costs more, but it's faster.",
            Step::Ask(question.to_owned()),
        ),
        ("Redirects skip the store.", Step::Ask(question.to_owned())),
        ("Can you repeat that?", Step::Ask(question.to_owned())),
    ] {
        let mut session = asked.clone();
        say(&mut session, reply);
        assert_eq!(session.step(0), next, "{reply}");
    }
    let mut session = asked.clone();
    for explanation in [
        "A put goes to a coordinator which sends it to three replicas and waits for two.",
        "No replica is special.",
        "Right after the write, the cache drops the key.",
        "The store keeps the correct value.",
        "OK, so a put goes to the leader.",
        "(said aloud)",
        "Good point, the cache comes first.",
    ] {
        let reply = say(&mut session, explanation);
        assert!(
            reply.contains("Say yes, or say no"),
            "{explanation}: {reply}"
        );
        assert_eq!(session.step(0), Step::Ask(question.to_owned()));
    }
    say(&mut asked, "No.");
    for (revised, is_asked_again) in [
        (design.clone(), false),
        (design.replace("12h", "6h"), false),
        (design.replace("\"api -> cache\",", ""), true),
    ] {
        let mut session = asked.clone();
        session.submit_design(0, Some(&revised)).unwrap();
        assert_eq!(session.step(0) != Step::Run, is_asked_again, "{revised}");
    }
}

#[test]
fn a_program_that_records_each_question_is_asked_about_the_paths_once() {
    let design = reference_design(scenario::find("shortener").unwrap(), 0);
    let mut session = drill("shortener", Phase::Failures);
    session.submit_design(0, Some(&design)).unwrap();
    // Other paths need a new confirmation.
    for revised in [None, Some(design.replace("\"api -> cache\",", ""))] {
        if let Some(revised) = revised {
            session.submit_design(0, Some(&revised)).unwrap();
        }
        let Step::Ask(say) = session.step(0) else {
            panic!("the paths weren't read back");
        };
        assert!(say.ends_with("Is that right?"), "{say}");
        session.record_event(0, Event::Asked { say });
        session.record_event(
            0,
            Event::Said {
                text: "Yes.".to_owned(),
            },
        );
        assert_eq!(session.step(0), Step::Run);
    }
}

#[test]
fn a_reply_that_resembles_a_question_is_an_answer() {
    for (text, is_answer) in [
        ("With clock skew, yes. I would use version vectors.", true),
        ("for large values, yeah", true),
        ("Retries are safe, acknowledged or not.", true),
        ("Should be under the latency target.", true),
        ("So the clocks can be skewed, right?", false),
        ("Should we support a TTL.", false),
    ] {
        let mut session = drill("kv", Phase::Api);
        let question = session.unanswered_question().map(str::to_owned);
        let reply = say(&mut session, text);
        let has_moved_on = session.unanswered_question() != question.as_deref();
        assert_eq!(has_moved_on, is_answer, "{text}: {reply}");
    }
}

#[test]
fn a_list_gets_each_fact_and_scans_settle_the_scope() {
    let mut session = interview("kv.2", &[]);
    let reply = say(
        &mut session,
        "how much data and traffic are we talking about?",
    );
    assert!(
        reply.contains("On total data size") && reply.contains("On traffic"),
        "{reply}"
    );
    for topic in [
        "consistency",
        "availability",
        "durability",
        "latency",
        "scans",
    ] {
        session.choose_topic(0, topic).unwrap();
    }
    let reply = say(&mut session, "Is there anything I haven't asked about?");
    assert!(
        reply.starts_with("You've asked about the essentials"),
        "{reply}"
    );
    let given = estimates::describe_assumed_load(session.scenario).join("\n");
    assert!(
        given.contains("40 million clients") && given.contains("4 billion items"),
        "{given}"
    );
}

#[test]
fn a_store_without_a_listed_part_is_tested_only_after_a_yes() {
    let mut session = drill("kv", Phase::HighLevel);
    submit(
        &mut session,
        &store("kv", "parts = ['LSM tree', 'chain replication']"),
    );
    let question = session.unanswered_question().unwrap();
    assert!(
        question.contains("leave out 'chain replication'"),
        "{question}"
    );
    let reply = say(&mut session, "No, that's not my design.");
    assert!(reply.contains("nearest part"), "{reply}");
    assert_eq!(session.step(0), Step::Design);
}

#[test]
fn ordinary_words_for_a_store_with_leaders_run() {
    for entry in ["one replica per AZ", "1 replica in each zone"] {
        let parts = format!(
            "nodes = 40, parts = ['Raft group per range', '{entry}', 'placement service', '4096 fixed slots', '40 nodes']"
        );
        let design = Design::read(&store("kv", &parts)).unwrap();
        assert_eq!(design.unrun_notes(), [""; 0]);
        assert_eq!(
            ["replication", "partitions"].map(|it| design.store().setting(it)),
            ["3", "4096"]
        );
    }
    for (entry, advice) in [
        ("admission control", "overload"),
        ("12 machines", "field called nodes"),
    ] {
        let PartLookup::NotRun { note, nearest } = look_up_part(entry) else {
            panic!("{entry} is unclear");
        };
        assert!(note.contains(advice) && nearest.is_empty(), "{note}");
    }
}

#[test]
fn a_failure_is_explained_once_and_by_its_own_cause() {
    let parts = "nodes = 60, parts = ['LSM tree', 'hash ring', '2 replicas', 'W = 1', 'R = 1']";
    let text = store("kv", parts);
    let unmet = unmet_requirements(scenario::find("kv").unwrap(), 0, &text, &["repair"]);
    assert_eq!(
        unmet[0].1.matches("Hinted handoff covers").count(),
        1,
        "{unmet:?}"
    );

    let mut session = drill("kv", Phase::Failures);
    submit(&mut session, &text);
    say(&mut session, "A zone outage takes both replicas.");
    session.run_design(&|| 0, &mut |_| {}).unwrap();
    session.advance(0);
    let reply = say(&mut session, "Why?");
    let blamed = reply.lines().find(|it| it.contains("no get is refused"));
    assert!(
        blamed
            .unwrap()
            .starts_with("Placing replicas in the same zone"),
        "{reply}"
    );

    // Only the client and the store take part, so the page plays the run on the store's nodes.
    let view = call("look", &json!({}), &[session]).body;
    let lines = view["interview"]["said"].as_array().unwrap();
    let lost = &lines.iter().find(|it| it["who"] == "run").unwrap()["claims"][0];
    let steps = lost["store_steps"].as_array().unwrap();
    assert!(
        steps.iter().all(|it| it["boxes"] == json!(["store"])),
        "{lost}"
    );
    assert_eq!(steps.last().unwrap()["kind"], "violation");
}

#[test]
fn a_message_gets_one_menu_at_most_and_k_has_a_limit() {
    let reply = say(
        &mut interview("kv", &[]),
        "What about zebras on the moon? Who paints the fence purple? Does the tuba float?",
    );
    assert_eq!(reply.matches("The closest topics").count(), 1, "{reply}");
    let reply = say(&mut interview("views", &[]), "How big can K get?");
    assert!(reply.contains("K is at most 100"), "{reply}");
}

#[test]
fn the_board_and_the_costs_follow_a_tenfold_twist() {
    let mut session = drill("session", Phase::Failures);
    let mut figures = Vec::new();
    submit(
        &mut session,
        &reference_design(scenario::find("session").unwrap(), 2),
    );
    // The second twist of this scenario raises the traffic.
    for twists in [0, 2] {
        let mut session = session.clone();
        for (words, _) in scenario_twists(session.scenario).take(twists) {
            session.record_event(
                0,
                Event::Role {
                    role: LineRole::Twist,
                },
            );
            session.record_event(
                0,
                Event::Asked {
                    say: format!("Now a requirement changes. {words}"),
                },
            );
        }
        say(&mut session, "I'd add nodes.");
        session.submit_design(0, None).unwrap();
        run_design_without_random_runs(&mut session, 0).unwrap();
        let nodes = measure::runs(&session)[0].details.unwrap().costs[0]
            .value
            .clone();
        advance_without_runs(&mut session);
        figures.push((
            nodes,
            call("look", &json!({}), &[session]).body["interview"]["peak_rate"]
                .as_f64()
                .unwrap(),
        ));
    }
    assert!(
        figures[0].0 != figures[1].0 && (figures[1].1 / figures[0].1).round() == 10.0,
        "{figures:?}"
    );
}

#[test]
fn a_deep_dive_lets_a_product_be_a_comparison() {
    let mut session = drill("kv", Phase::DeepDive);
    submit(&mut session, &store("kv", &format!("parts = [{DYNAMO}]")));
    let mut heard = session.unanswered_question().unwrap().to_owned();
    for number in 0..30 {
        if session.unanswered_question().is_none() {
            break;
        }
        let text = format!("I'd write the key to {number} replicas, like Cassandra.");
        heard += &say(&mut session, &text);
    }
    assert!(session.is_past(Phase::DeepDive), "{heard}");
    assert!(!heard.contains(INSIDE), "{heard}");
}

#[test]
fn a_protocol_that_does_not_run_gets_no_default_quorums_and_no_praise() {
    let mut session = drill("kv", Phase::Failures);
    let parts = "parts = ['LSM tree', 'hash slots', '3 replicas', 'zones', 'chain replication'], nodes = 60";
    submit(&mut session, &store("kv", parts));
    let reading = session.unanswered_question().unwrap();
    assert!(
        reading.contains("chain replication") && !reading.contains("1 of 3"),
        "{reading}"
    );
    say(&mut session, "Yes");
    run_design_without_random_runs(&mut session, 0).unwrap();
    let next = probe::question(&session, Phase::Failures).unwrap_or_default();
    assert!(!next.contains("All your claims"), "{next}");
    let run = kvorum_interviewer::measure::runs(&session).remove(0);
    assert_eq!(run.details.unwrap().costs, []);
}

#[test]
fn a_review_repeats_the_options_without_asking_for_an_answer() {
    let mut asked = Vec::new();
    for phase in [Phase::Api, Phase::DeepDive] {
        let mut session = drill("shortener", phase);
        answer_everything(&mut session, false);
        let reviews = session
            .dimensions()
            .filter_map(|it| review::review_dimension(&session, &it.id));
        asked.extend(reviews.flat_map(|it| it.answers).map(|it| it.ask));
    }
    let asked = asked.join("\n");
    assert!(
        asked.contains("\nA. ") && !asked.contains("Answer with"),
        "{asked}"
    );
}

#[test]
fn the_starting_design_shows_how_one_read_gets_its_own_level() {
    let start = drill("cart", Phase::HighLevel).starting_design();
    let edited = start.replace("# levels.checkout = 1", "levels.checkout = 2");
    let edited = edited.replace(
        "parts = []",
        "parts = ['3 replicas', 'quorums', 'R = 1']\nnodes = 6",
    );
    let design = Design::read(&edited).unwrap();
    let store = design.store();
    assert_eq!(
        [store.level("page"), store.level("checkout")].map(|it| it == "2"),
        [false, true]
    );
}
