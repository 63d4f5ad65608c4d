//! Tests `kvorum exercise replay`, which runs a story with the learner's code as parts of the store.

#![allow(
    clippy::disallowed_methods,
    reason = "tests prepare real files for the command"
)]

use kvorum_course::exercise::Story;
use kvorum_course::exercise::{Language, Workshop, find};
use kvorum_design::part_table;

use crate::command::{Place, Ran};
use crate::sample::OneIn as _;

const ALL_SIX: &str = "This Dynamo-style store runs on your code. You wrote all 6 parts";

fn save(place: &Place, id: &str, language: Language, code: &str) {
    let mut workshop = Workshop::discover(place.folder(), 0).unwrap();
    let (file, _) = workshop.start(find(id).unwrap(), language).unwrap();
    std::fs::write(file, code).unwrap();
}

fn solution(id: &str, language: Language) -> &'static str {
    find(id).unwrap().solution(language)
}

fn part_ids() -> Vec<&'static str> {
    Vec::from_iter(Story::with_exercises().map(|(it, _)| it.card.id.as_str()))
}

/// Joins the output's lines, because the command wraps its sentences.
fn replay(place: &Place, names: &[&str]) -> Ran {
    let mut ran = place.run(&[&["exercise", "replay"], names].concat());
    ran.out = Vec::from_iter(ran.out.split_whitespace()).join(" ");
    ran
}

/// Replays an exercise whose Python solution has one piece replaced.
fn replay_edited(id: &str, from: &str, to: &str) -> (Place, Ran) {
    let (place, code) = (Place::new(), solution(id, Language::Python));
    assert!(code.contains(from), "{id} lacks {from}");
    save(&place, id, Language::Python, &code.replace(from, to));
    let ran = replay(&place, &[id]);
    (place, ran)
}

#[test]
fn each_story_names_parts_of_the_table_and_its_exercise_builds_one() {
    let part = |name: &String| part_table().parts.iter().find(|it| it.name == *name);
    for (exercise, story) in Story::with_exercises() {
        assert_eq!(part(&story.part).unwrap().exercise, exercise.card.id);
        for shown in [story, Story::whole_store()] {
            assert!(shown.parts.contains(&story.part), "{}", shown.id);
            assert!(shown.parts.iter().all(|it| part(it).is_some()));
        }
    }
    assert_eq!(part_ids().len(), 6);
}

/// Calls that each story shows, with its own keys, values and vectors.
#[rustfmt::skip]
const REAL_CALLS: [(&str, &[&str]); 6] = [
    ("ring", &[r#".preference_list(b"cart", 3"#, r#".add("n6")"#]),
    ("bloom", &[r#".add(b"cart")"#, r#".may_contain(b"cart") -> True"#]),
    ("version-vector", &[r#"compare({"n3": 2}, {"n1": 1, "n3": 1}) -> "concurrent""#, r#"compare({"n3": 2}, {"n1": 1, "n3": 3}) -> "before""#]),
    ("hint-store", &[r#", "eggs", "#, r#"-> [Hint(1, "eggs")]"#]),
    ("resolve-read", &[r#"Held("n3", 1, "n1", "milk")], 3) -> ReadPlan("eggs", [Held("n3", 10"#]),
    ("merkle", &[".diff(merkle"]),
];

#[test]
fn each_story_goes_wrong_with_the_starter_and_well_with_the_solution() {
    let place = Place::new();
    for id in part_ids() {
        let starter = find(id).unwrap().starter(Language::Python);
        save(&place, id, Language::Python, &starter);
        replay(&place, &[id]).ends_with(1).says("went wrong");
        save(&place, id, Language::Python, solution(id, Language::Python));
        let ran = replay(&place, &[id])
            .ends_with(0)
            .says("Your code has passed its checks, and the store runs on it. Run all");
        let (_, calls) = REAL_CALLS.iter().find(|(known, _)| *known == id).unwrap();
        calls.iter().fold(ran, |ran, call| ran.says(call));
    }
    assert!(!place.record().exists(), "a replay records nothing");
}

#[test]
fn all_parts_run_together_in_both_languages_and_each_is_called() {
    let python = [
        "preference_list",
        "may_contain",
        "compare",
        "resolve_read",
        "replay",
        "diff",
    ];
    for language in Language::ALL {
        let (place, ids) = (Place::new(), part_ids());
        for id in &ids {
            save(&place, id, language, solution(id, language));
        }
        let mut ran = replay(&place, &ids).ends_with(0).says(ALL_SIX);
        for method in python {
            ran = ran.says(&format!("{}(", language.convert_identifier(method)));
        }
    }
}

#[test]
fn a_starter_among_solutions_changes_the_whole_stores_run() {
    let (place, ids) = (Place::new(), part_ids());
    for id in &ids {
        save(&place, id, Language::Python, solution(id, Language::Python));
    }
    // The Bloom filter's starter only makes reads slower, so this one rules out every key.
    let forgetful =
        solution("bloom", Language::Python).replace("return all(", "return False and all(");
    for id in &ids {
        let starter = find(id).unwrap().starter(Language::Python);
        let broken = if *id == "bloom" { &forgetful } else { &starter };
        save(&place, id, Language::Python, broken);
        let ran = replay(&place, &ids);
        assert!(ran.out.contains("went wrong"), "{id}: {}", ran.out);
        save(&place, id, Language::Python, solution(id, Language::Python));
    }
}

/// A piece of a solution, and what takes its place.
type Replacement = (&'static str, &'static str);

/// A plausible bug in each part's central method, as an edit of the Python and the Java solution, and what the store then does.
#[rustfmt::skip]
const BUGS: [(&str, [Replacement; 2], &str); 6] = [
    ("ring", [
        (r#"bisect_left(self._tokens, (hash64(key), ""))"#, "hash64(key) % max(1, len(self._tokens))"),
        ("long position = hash64(key);", "long position = tokens.keySet().stream().skip(Math.floorMod(hash64(key), Math.max(1, tokens.size()))).findFirst().orElse(0L);"),
    ], "of those move between the old nodes"),
    ("bloom", [("& 1 << bit % 8 for", "== 1 << bit % 8 for"), ("& 1L << bit % 64) != 0", "^ 1L << bit % 64) == 0")],
        "reads the first cart, and gets (nothing) instead of milk"),
    ("version-vector", [(r#"return "concurrent""#, r#"return "after""#), ("return Order.CONCURRENT;", "return Order.AFTER;")],
        "reads the cart, and gets eggs. It should get the two concurrent edits"),
    ("hint-store", [("if not self._is_old(at, now)]", "if self._is_old(at, now)]"), ("removeIf(waiting -> isOld(", "removeIf(waiting -> !isOld(")],
        "and gets milk. No hint has delivered the eggs"),
    ("resolve-read", [("max(replies[:r], key=age)", "min(replies[:r], key=age)"), ("max(replies.subList(0, r)", "min(replies.subList(0, r)")],
        "and gets milk instead of the newest value"),
    ("merkle", [("(2 * node, 2 * node + 1)]", "(2 * node,)]"), ("return differing.stream().map(node -> node - leaves)", "return differing.stream().map(node -> (node - leaves) / 2)")],
        "and gets milk. Anti-entropy hasn't found the difference"),
];

#[test]
fn a_bug_in_each_part_leads_with_its_failed_check_and_changes_what_the_store_does() {
    let place = Place::new();
    let cases = Language::ALL
        .into_iter()
        .enumerate()
        .flat_map(|it| BUGS.map(|bug| (it, bug)));
    let step = std::env::var_os("EXHAUSTIVE").map_or(4, |_| 1);
    for ((at, language), (id, edits, effect)) in cases.one_in(step) {
        let ((from, to), code) = (edits[at], solution(id, language));
        assert!(code.contains(from), "{id} lacks {from}");
        save(&place, id, language, &code.replace(from, to));
        let ran = replay(&place, &[id]).ends_with(1).says(effect);
        let (report, _) = ran.out.split_once("The nodes run your").unwrap();
        assert!(
            report.starts_with(find(id).unwrap().card.file(language))
                && report.contains(" failed: "),
            "{report}"
        );
    }
}

#[test]
fn a_replay_checks_only_code_that_has_changed_since_it_passed() {
    let (id, place) = ("version-vector", Place::new());
    // Only the checks call `siblings`.
    let counted = solution(id, Language::Python).replace(
        "    standing: list",
        "    open('checked', 'w').close()\n    standing: list",
    );
    let counted = counted.replace("'checked'", &format!("{:?}", place.path("checked")));
    save(&place, id, Language::Python, &counted);
    place.run(&["exercise", "check", id]).ends_with(0);
    std::fs::remove_file(place.path("checked")).unwrap();
    replay(&place, &["store"])
        .ends_with(0)
        .says("runs on your code for 1 of its 6 parts");
    assert!(!place.path("checked").exists());

    save(
        &place,
        id,
        Language::Python,
        &counted.replace("return standing", "return versions"),
    );
    for name in [id, "store"] {
        replay(&place, &[name])
            .ends_with(1)
            .says("siblings returned the wrong result")
            .says(
                "Your version_vector.py fails a check. This story's results don't reveal the bug",
            );
    }
}

#[test]
fn a_failure_names_the_right_rule_once_and_never_blames_a_supplied_method() {
    let check = |id: &str, language, from: &str, to: &str| {
        let place = Place::new();
        save(
            &place,
            id,
            language,
            &solution(id, language).replace(from, to),
        );
        let ran = place
            .run(&["exercise", "check", id, "--seed", "1"])
            .ends_with(1);
        Vec::from_iter(ran.out.split_whitespace()).join(" ")
    };
    let boxed = "entry.getValue() != other.get(entry.getKey()) && entry.getValue() >= other";
    let report = check("7.1", Language::Java, "entry.getValue() > other", boxed);
    assert!(
        report.contains("failed: Large counts are compared by their values"),
        "{report}"
    );
    let report = check("5.1", Language::Python, "return all(", "return any(");
    assert!(
        report.starts_with("bloom.py your code fails a check"),
        "{report}"
    );
    let report = check(
        "8.1",
        Language::Python,
        "for _, hint in young]",
        "for _, hint in young[:1]]",
    );
    assert!(
        report.contains(r#"expected [Hint(1, "milk"), Hint(2, "eggs")] got [Hint(1, "milk")]"#),
        "{report}"
    );
    assert_eq!(
        report
            .matches("receives its missed writes in order")
            .count(),
        1,
        "{report}"
    );
}

#[test]
fn parts_in_different_languages_run_together() {
    let place = Place::new();
    for (id, language) in [("ring", Language::Java), ("merkle", Language::Python)] {
        save(&place, id, language, solution(id, language));
    }
    // An untouched starter in the latest language doesn't replace the ring that the learner wrote.
    place.run(&["exercise", "start", "ring"]).ends_with(0);
    replay(&place, &["2.1", "8.2"])
        .ends_with(0)
        .says("Ring.java, merkle.py")
        .says(".preferenceList(\"cart\".getBytes(), 3");
}

#[test]
fn a_ring_that_is_really_hash_mod_n_reshuffles_its_keys() {
    let code = "class Ring:
    def __init__(self): self.nodes = []
    def add(self, node, weight=1): self.nodes.append(node)
    def preference_list(self, key, n, zone_of=str):
        return [self.nodes[(sum(key) + i) % len(self.nodes)] for i in range(n)]
";
    let place = Place::new();
    save(&place, "ring", Language::Python, code);
    replay(&place, &["ring"])
        .ends_with(1)
        .says("of those move between the old nodes");
}

#[test]
fn an_exception_or_an_endless_loop_names_the_method_and_keeps_the_file() {
    let first_line = "differing = self._differing([1], other)";
    let (_, ran) = replay_edited("merkle", first_line, "print('hello'); {}[7]");
    ran.ends_with(1)
        .says("A call to diff stops the run")
        .says("diff raised KeyError: 7")
        .says("Your code printed: hello");
    let (place, ran) = replay_edited("merkle", first_line, "while True: pass");
    ran.ends_with(1).says("diff did not finish within 2 s");
    let kept = place.read("kvorum-exercises/8.2-merkle/merkle.py");
    assert!(kept.contains("while True: pass"));
    let (_, ran) = replay_edited("merkle", first_line, "(");
    ran.ends_with(1).says("SyntaxError");
}

#[test]
fn a_step_shows_only_a_little_of_many_calls_and_long_output() {
    let add = "def add(self, key: bytes) -> None:";
    let (_, ran) = replay_edited("bloom", add, &format!("{add}\n        print('x' * 999)"));
    let ran = ran.ends_with(0).says("more lines");
    assert!(ran.out.len() < 8_000, "{} bytes", ran.out.len());
}

#[test]
fn a_replay_rejects_names_that_it_cannot_run() {
    let place = Place::new();
    for (names, complaint) in [
        (&["2.2"][..], "has no replay"),
        (&["2.1"], "exercise start 2.1"),
        (&["2.1", "ring"], "named twice"),
        (&["store", "2.1"], "name either"),
        (&["store"], "you have passed"),
    ] {
        let mut ran = replay(&place, names);
        ran.err = Vec::from_iter(ran.err.split_whitespace()).join(" ");
        ran.ends_with(2).complains(complaint);
    }
}

#[test]
fn a_passed_challenge_offers_the_exercise_for_its_part() {
    let place = Place::new();
    place.run(&["challenge", "start", "node-joins"]);
    place
        .run(&["challenge", "answer", "Add a hash ring"])
        .ends_with(0);
    place
        .run(&["challenge", "check"])
        .ends_with(0)
        .says("exercise start 2.1");
}
