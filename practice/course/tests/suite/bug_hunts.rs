//! Validates the bug hunts: the starter script passes, the solution finds the bug, and the report and hints don't give
//! it away.

use std::collections::BTreeSet;

use kvorum::node::ReplicationMode;
use kvorum_course::hunt::{Hunt, Verdict, find, hunts, judge, play, run_incident_script};

/// Technical terms that an incident report must avoid, because it should describe only what customers see.
const MECHANISMS: [&str; 17] = [
    "ack",
    "cache",
    "clock",
    "epoch",
    "flush",
    "fsync",
    "gossip",
    "hint",
    "log",
    "quorum",
    "replica",
    "ring",
    "session",
    "stamp",
    "token",
    "tombstone",
    "version",
];
/// The maximum number of lines in a solution, so that a learner can reasonably write it.
const SOLUTION_LINES_MAX: usize = 15;
/// The maximum width of a title in columns, so that the list of hunts fits a terminal.
const TITLE_COLUMNS_MAX: usize = 36;

fn words(text: &str) -> BTreeSet<String> {
    let words = text.split(|c: char| !c.is_alphanumeric());
    words.map(str::to_lowercase).collect()
}

#[test]
fn a_starter_script_does_not_expose_the_bug() {
    for hunt in hunts() {
        let judged = judge(hunt, "first.kv", &hunt.first).unwrap();
        let id = &hunt.id;
        assert!(
            matches!(judged.verdict, Verdict::Nothing),
            "{id}: {:#?}",
            judged.broken.steps
        );
        assert!(judged.broken.has_claims(), "{id} claims nothing");
    }
}

#[test]
fn a_solution_fails_on_the_buggy_cluster_and_passes_on_the_healthy_one() {
    for hunt in hunts() {
        let judged = judge(hunt, "solution.kv", &hunt.solution).unwrap();
        let id = &hunt.id;
        assert!(
            matches!(judged.verdict, Verdict::Found),
            "{id}: {:#?}",
            judged.sound.steps
        );
        assert!(hunt.solution.lines().count() <= SOLUTION_LINES_MAX, "{id}");
    }
}

#[test]
fn an_incident_script_fails_only_on_the_buggy_cluster() {
    for hunt in hunts() {
        let broken = run_incident_script(hunt).unwrap();
        assert!(broken.failed_steps().next().is_some(), "{}", hunt.id);
        let sound = play("incident.kv", &hunt.incident, None, None).unwrap();
        assert!(
            sound.failed_steps().next().is_none(),
            "{}: {:#?}",
            hunt.id,
            sound.steps
        );
    }
}

#[test]
fn hints_do_not_contain_the_solution() {
    for hunt in hunts() {
        let commands = hunt.solution.lines().map(|line| {
            let command = line.split(" ->").next().unwrap_or_default();
            command.trim().to_owned()
        });
        for command in commands.filter(|command| command.contains(' ')) {
            let tells = |hint: &&String| hint.contains(&command);
            let told = hunt.hints.iter().find(tells);
            assert!(told.is_none(), "{}: '{command}' in {told:?}", hunt.id);
        }
    }
}

#[test]
fn a_report_names_neither_the_bug_nor_a_mechanism() {
    for hunt in hunts() {
        let symptom = words(&hunt.symptom);
        let name = hunt.mutant.name();
        let of_bug = name.split('-').filter(|word| word.len() > 4);
        for word in of_bug.chain(MECHANISMS) {
            assert!(!symptom.contains(word), "{}: '{word}'", hunt.id);
        }
        assert!(!hunt.title.contains(name) && !hunt.id.contains(name));
    }
}

#[test]
fn there_are_fourteen_from_easy_to_hard_in_each_group_for_lessons_two_to_ten() {
    let all = hunts();
    assert_eq!(all.len(), 14);
    let is_raft = |hunt: &Hunt| hunt.mode() == ReplicationMode::Raft;
    assert_eq!(all.iter().filter(|hunt| is_raft(hunt)).count(), 4);
    assert!(all.is_sorted_by_key(|hunt| (is_raft(hunt), hunt.lesson == 10, hunt.difficulty)));
    let distinct = |of: fn(&Hunt) -> String| all.iter().map(of).collect::<BTreeSet<_>>().len();
    assert_eq!(distinct(|hunt| hunt.id.clone()), 14);
    assert_eq!(distinct(|hunt| hunt.mutant.name().to_owned()), 14);
    let lessons: BTreeSet<u8> = all.iter().map(|hunt| hunt.lesson).collect();
    assert_eq!(lessons, (2..=10).collect());
    // The position of the correct cause must vary, so that always picking the same number doesn't work.
    let place = |hunt: &Hunt| hunt.causes().iter().position(|(_, but)| but.is_none());
    let places: BTreeSet<_> = all.iter().map(place).collect();
    assert!(places.len() >= 3, "{places:?}");
    for hunt in all {
        assert!((1..=5).contains(&hunt.difficulty), "{}", hunt.id);
        let title = hunt.title.chars().count();
        assert!(title <= TITLE_COLUMNS_MAX, "{}", hunt.id);
    }
}

#[test]
fn a_raft_solution_finds_its_bug_whichever_node_leads() {
    for id in [
        "back-online",
        "blocked-card",
        "half-a-transfer",
        "wrong-city",
    ] {
        let hunt = find(id).unwrap();
        for seed in 1..=20 {
            let run = |mutant| play("solution.kv", &hunt.solution, mutant, Some(seed)).unwrap();
            let (broken, sound) = (run(Some(hunt.mutant)), run(None));
            assert_eq!(broken.mode(), hunt.mode());
            assert_eq!(broken.failed_steps().count(), 1, "{id}, seed {seed}");
            assert_eq!(sound.failed_steps().count(), 0, "{id}, seed {seed}");
        }
    }
}

#[test]
fn the_advice_asks_for_a_fault_only_if_one_is_needed_and_missing() {
    let advice = |id| {
        let hunt = find(id).unwrap();
        let judged = judge(hunt, "first.kv", &hunt.first).unwrap();
        judged.report(hunt).advice
    };
    assert!(advice("half-a-transfer").starts_with("These faults don't"));
    assert!(advice("wrong-city").starts_with("These steps don't"));
    assert!(advice("just-saved").contains("doesn't inject any faults"));
}

#[test]
fn the_last_events_of_a_busy_run_reach_the_failure() {
    let hunt = find("wrong-city").unwrap();
    let judged = judge(hunt, "solution.kv", &hunt.solution).unwrap();
    let end = judged.broken.render_last_events(80, 30);
    assert!(end.contains("query bycity Oslo"), "{end}");
}

#[test]
fn a_script_in_another_mode_is_rejected_without_naming_the_bug() {
    for (id, mode, wanted) in [
        ("back-online", "", "raft"),
        ("confirmed", " mode=raft", "leaderless"),
    ] {
        let script = format!("# A comment\ncluster nodes=3{mode}\nput a b\n");
        let error = judge(find(id).unwrap(), "other.kv", &script).unwrap_err();
        let message = format!("this hunt needs a `cluster` line with mode={wanted}");
        assert_eq!((error.line, error.message), (2, message));
    }
}

#[test]
fn a_failure_that_a_healthy_cluster_can_produce_does_not_count_as_finding_the_bug() {
    // With R = W = 1, a read right after a write can be stale even on a healthy cluster.
    let hasty = "cluster nodes=3 read=1 write=1 seed=SEED\nput a b via n1\nget a via n2 -> b\n";
    for seed in 0..40 {
        let script = hasty.replace("SEED", &seed.to_string());
        let judged = judge(&hunts()[0], "hasty.kv", &script).unwrap();
        assert!(!matches!(judged.verdict, Verdict::Found), "seed {seed}");
    }
}

#[test]
fn a_script_that_finds_the_bug_only_with_another_seed_is_a_near_miss() {
    let hunt = find("new-disk").unwrap();
    // The second replica that n1 reads from depends on the key.
    let other_key = hunt.solution.replace("order-7", "order-1");
    let judged = judge(hunt, "other.kv", &other_key).unwrap();
    let Verdict::Nearly(seed, _) = judged.verdict else {
        panic!("{:#?}", judged.broken.steps);
    };
    let other_seed = other_key.replace("seed=7", &format!("seed={seed}"));
    let judged = judge(hunt, "other.kv", &other_seed).unwrap();
    assert!(matches!(judged.verdict, Verdict::Found));
}

#[test]
fn a_check_with_nothing_to_check_neither_finds_a_bug_nor_overclaims() {
    let hunt = find("confirmed").unwrap();
    let judged = judge(hunt, "empty.kv", "expect no-lost-writes").unwrap();
    assert!(matches!(judged.verdict, Verdict::Nothing));
    assert!(judged.report(hunt).advice.contains("nothing to check"));
    // The healthy cluster acknowledges no write of this script.
    let script = hunt.solution.replace("put order-6 paid via n1\n", "");
    assert!(judge(hunt, "one.kv", &script).unwrap().is_found());
}
