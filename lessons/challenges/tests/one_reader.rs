//! A sentence means the same in an author's notes, a challenge, the drill, the whiteboard and a design file's list of parts.
#![allow(clippy::unwrap_used, reason = "a test fails by panicking")]

#[path = "../../../tests/runner/sample.rs"]
mod sample;

use kvorum_allocator as _;
use kvorum_challenges::internal::{answer_from_memory, apply_answer, course_words, empty_store};
use kvorum_design::internal::Stance::{self, Affirmed, Denied, Planned};
use kvorum_design::internal::{
    DesignDrawing, PartLookup, look_up_part, mentioned_parts, mentioned_phrase, part_table,
};
use kvorum_design_board::internal::handle_page_call;
use serde_json::json;

use crate::sample::OneIn as _;

fn is_exhaustive() -> bool {
    std::env::var_os("EXHAUSTIVE").is_some()
}

fn stance(text: &str, part: &str) -> Option<Stance> {
    let mut mentions = mentioned_parts(text).into_iter();
    Some(mentions.find(|it| it.part.name == part)?.stance)
}

/// Returns whether a challenge, the drill and a list of parts each give an empty store a part for some words.
fn is_added(words: &str, part: &str) -> [bool; 3] {
    let has_part = |design: &str| {
        let listed = DesignDrawing::parse(design).unwrap().list_parts("db");
        listed.unwrap().iter().any(|it| it.part.name == part)
    };
    [
        has_part(&apply_answer(&empty_store(), words).text),
        has_part(&answer_from_memory(&empty_store(), words, 8).text),
        matches!(look_up_part(words), PartLookup::Parts(all) if all.iter().any(|it| it.name == part)),
    ]
}

#[test]
fn every_caller_reads_a_sentence_in_the_same_way() {
    let mut flaws = Vec::new();
    for line in include_str!("sentences.txt")
        .lines()
        .filter(|it| it.contains(" | "))
    {
        let [words, part, expected] = Vec::from_iter(line.split(" | "))[..] else {
            panic!("{line}")
        };
        let (found, added) = (stance(words, part), is_added(words, part));
        let is_right = match expected {
            // A list of parts has to understand every word, so it may decline a sentence.
            "affirmed" => found == Some(Affirmed) && added[0] && added[1],
            "denied" => found == Some(Denied) && added == [false; 3],
            // To plan a part answers the question "What would you add?".
            "planned" => found == Some(Planned),
            _ => found.is_none() && added == [false; 3],
        };
        flaws.extend((!is_right).then(|| format!("{line}: {found:?} {added:?}")));
    }
    assert!(flaws.is_empty(), "{}", flaws.join("\n"));
}

#[test]
fn a_denial_applies_to_every_name_of_every_part() {
    let mut flaws = Vec::new();
    for part in &part_table().parts {
        for name in part.names.iter().chain([&part.name]) {
            for denial in ["We don't use", "There is no", "We dropped the"] {
                let words = format!("{denial} {name}.");
                // In an answer, to drop the least recently used is to describe eviction.
                let is_answer = !part.is_built_in && !words.contains("dropped the least");
                let is_kept = is_answer
                    && (is_exhaustive() || *name == part.name)
                    && is_added(&words, &part.name) != [false; 3];
                flaws.extend(
                    (is_kept || stance(&words, &part.name) != Some(Denied)).then_some(words),
                );
            }
        }
    }
    assert!(flaws.is_empty(), "{}", flaws.join("\n"));
}

#[test]
fn notes_have_one_stance_on_a_part() {
    for (notes, expected) in [
        ("## Compaction\nThere is no compaction.", Some(Denied)),
        (
            "We run compaction at night.\n\nThere is no compaction.",
            None,
        ),
        (
            "## Roadmap\n- Compaction\n## Design\nIt is fast.",
            Some(Planned),
        ),
        ("## Roadmap\n- [x] Compaction", Some(Affirmed)),
        ("Non-goals:\n- Compaction", Some(Planned)),
        ("We use compaction, and plan to add gossip.", Some(Affirmed)),
        ("Do we need compaction?", None),
        ("Compaction is off by default.", None),
    ] {
        assert_eq!(stance(notes, "compaction"), expected, "{notes}");
    }
    assert_eq!(
        stance("Sharding with a hash ring", "fixed partitions"),
        None
    );
    let notes = "Conflicts are settled by last write wins.";
    assert_eq!(stance(notes, "last write wins"), Some(Affirmed));
    assert_eq!(stance("## Consistency", "quorums"), None);
    for (notes, expected) in [
        ("We store it in Postgres.", Affirmed),
        ("We don't use Postgres.", Denied),
    ] {
        assert_eq!(mentioned_phrase(notes, &["postgres"]), Some(expected));
    }
}

fn part_names(design: &str) -> Vec<&'static str> {
    let listed = DesignDrawing::parse(design).unwrap().list_parts("db");
    let own = listed
        .unwrap()
        .into_iter()
        .filter(|it| !it.part.is_built_in);
    own.map(|it| it.part.name.as_str()).collect()
}

/// Types into the whiteboard's field for parts, and returns the new design and the message.
fn add_on_whiteboard(text: &str, words: &str) -> (String, String) {
    let call = |request| handle_page_call(&request, course_words).unwrap();
    let reply = call(json!({ "action": "add-part", "text": text, "store": "db", "name": words }));
    let view = call(json!({ "action": "edit", "text": text, "fix": reply["edits"] }));
    [&view["text"], &reply["message"]]
        .map(|it| it.as_str().unwrap().to_owned())
        .into()
}

#[test]
fn words_that_add_a_part_in_a_drawing_from_memory_add_it_on_the_whiteboard() {
    let answers = [
        include_str!("answers.txt"),
        include_str!("wrong-answers.txt"),
    ];
    let lines = answers.iter().flat_map(|it| it.lines());
    let replicated = answer_from_memory(&empty_store(), "hash ring, replicas", 10).text;
    let (mut flaws, mut count) = (Vec::new(), 0);
    let step = if is_exhaustive() { 1 } else { 10 };
    for words in lines.filter_map(|it| it.split(" | ").nth(1)).one_in(step) {
        for text in [&empty_store(), &replicated] {
            let mut added = part_names(&answer_from_memory(text, words, 10).text);
            added.retain(|it| !part_names(text).contains(it));
            if !added.is_empty() {
                let (edited, message) = add_on_whiteboard(text, words);
                added.retain(|it| !part_names(&edited).contains(it));
                flaws.extend(
                    (!added.is_empty()).then(|| format!("{words}: no {added:?}: {message}")),
                );
                count += 1;
            }
        }
    }
    assert!(flaws.is_empty(), "{}", flaws.join("\n"));
    assert!(count > 100 / step, "only {count} answers added a part");
}

#[test]
fn the_whiteboard_adds_nothing_for_a_mistake_or_a_repeated_description() {
    let words = "give each request a unique id";
    let (text, message) = add_on_whiteboard(&empty_store(), words);
    assert_eq!(message, "Added: Idempotency keys.");
    assert_eq!(
        add_on_whiteboard(&text, words).1,
        "The store already has that."
    );
    for words in ["three copies on the same disk", "don't add a WAL", "xyzzy"] {
        assert_eq!(add_on_whiteboard(&text, words).0, text, "{words}");
    }
}
