//! Tests `kvorum exercise replay`, which runs a story with the learner's code as parts of the store.

#![allow(
    clippy::disallowed_methods,
    reason = "tests prepare real files for the command"
)]

use kvorum_design::internal::part_table;
use kvorum_lessons::exercise::internal::Story;
use kvorum_lessons::exercise::{Language, Workshop, find};

use crate::command::{Place, Ran};

const WENT_WELL: &str = "went well";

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

#[test]
fn each_story_goes_wrong_with_the_starter_and_well_with_the_solution() {
    let place = Place::new();
    for id in part_ids() {
        let starter = find(id).unwrap().starter(Language::Python);
        save(&place, id, Language::Python, &starter);
        replay(&place, &[id]).ends_with(1).says("went wrong");
        save(&place, id, Language::Python, solution(id, Language::Python));
        replay(&place, &[id])
            .ends_with(0)
            .says("to your code")
            .says("Only the checks decide");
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
        let mut ran = replay(&place, &ids).ends_with(0).says(WENT_WELL);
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
