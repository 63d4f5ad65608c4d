//! Tests the validation and linting of speaking prompts, which the learner answers aloud.

use kvorum_quiz::cards::Card;
use kvorum_quiz::lint::{lint, lint_prompts};
use tempfile::TempDir;

use super::small_bank::{MISCONCEPTIONS, POLL, SINGLE, completed, exists, read};

const PROMPTS: &str = r#"
[[prompt]]
id = "7a4e2f0c-3d55-4a0e-9f6b-0d2c8b1e5b01"
lesson = 3
ask = "Why are there three copies?"
points = ["A disk dies.", "Two are left.", "They still agree."]
weak = "Three is more than two."
anchor = "03-replication"
"#;

/// Writes `text` to a temporary `prompts.toml` and loads the prompts from it.
fn written(text: &str) -> Result<Vec<Card>, String> {
    let folder = TempDir::new().unwrap();
    #[expect(clippy::disallowed_methods, reason = "a test makes a real folder")]
    std::fs::write(folder.path().join("prompts.toml"), text).unwrap();
    Card::from_folder(folder.path()).map_err(|error| error.to_string())
}

#[test]
fn a_prompt_error_names_the_invalid_field() {
    let none = TempDir::new().unwrap();
    assert_eq!(Card::from_folder(none.path()), Ok(Vec::new()));
    assert_eq!(written(PROMPTS).unwrap().len(), 1);
    for (find, put, expected) in [
        ("-4a0e-", "-1a0e-", "field 'id': not a random"),
        (
            "lesson = 3",
            "lesson = 12",
            "field 'lesson': expected 1 to 11",
        ),
        (
            "\"Two are left.\", ",
            "",
            "field 'points': expected 3 to 5 points",
        ),
        ("Three is more than two.", " ", "field 'weak': it is empty"),
        (
            "\"Two are left.\"",
            "{ id = \"1\", text = \"Two are left.\" }",
            "two points have the same id",
        ),
        (
            "\"Two are left.\"",
            "{ text = \"Two are left.\" }",
            "a table with its id and text",
        ),
        ("weak =", "unit = 3\nweak =", "field 'unit': remove it"),
        ("weak =", "week =", "unknown field `week`"),
    ] {
        let refused = written(&PROMPTS.replace(find, put)).unwrap_err();
        assert!(refused.contains(expected), "{refused}");
    }
    let twice = written(&PROMPTS.repeat(2)).unwrap_err();
    assert!(twice.contains("prompt 2 (7a4e2f0c-"), "{twice}");
}

#[test]
fn a_prompt_needs_no_weak_answer_and_its_points_are_its_strong_one() {
    let text = PROMPTS.replace("weak = \"Three is more than two.\"", "");
    let card = written(&text).unwrap().remove(0);
    assert_eq!(card.strong, "A disk dies. Two are left. They still agree.");
    assert_eq!((card.name.as_str(), card.weak), ("7a4e2f0c", None));
    let point = &card.points[1];
    assert_eq!((point.id.as_str(), &point.anchor), ("2", &card.anchor));
}

#[test]
fn each_prompt_lint_rule_detects_its_violations() {
    let bank = read(&completed(SINGLE), MISCONCEPTIONS, POLL);
    let findings = |text: &str| {
        let mut report = lint(&bank, &exists);
        lint_prompts(&written(text).unwrap(), &bank, &exists, &mut report);
        let found = report.findings.into_iter();
        found.map(|finding| finding.message).collect::<Vec<_>>()
    };
    assert_eq!(findings(PROMPTS), Vec::<String>::new());
    let long = "word ".repeat(26);
    for (find, put, expected) in [
        ("copies?", "copies", "expected '.' or '?'"),
        ("A disk dies.", long.trim(), "points: 26 words"),
        ("They still", "They  still", "two spaces"),
        (
            "\"03-replication\"",
            "\"03-nowhere\"",
            "unknown anchor '03-nowhere'",
        ),
        ("lesson = 3", "lesson = 4", "is not in lesson 4"),
        ("5b01", "5a01", "a question or a poll already uses this id"),
    ] {
        let found = findings(&PROMPTS.replace(find, put));
        let is_it = |message: &String| message.contains(expected);
        assert!(found.iter().any(is_it), "{expected}: {found:?}");
    }
    let twin = PROMPTS.to_owned() + &PROMPTS.replace("5b01", "5b02");
    assert!(findings(&twin)[0].starts_with("100% of its words"));
}

/// The words that name each architecture. A leaderless store is not one with a leader, so those words come first.
const ARCHITECTURES: [(&str, &[&str]); 5] = [
    ("leaderless", &["leaderless", "quorum", "w = ", "r + w"]),
    ("leader", &["leader", "raft", "paxos", "consensus"]),
    ("primary", &["primary", "standby"]),
    ("LSM tree", &["lsm", "sstable"]),
    ("B-tree", &["b-tree"]),
];

fn architectures_in(text: &str) -> Vec<&'static str> {
    let mut text = text.to_lowercase();
    let named = ARCHITECTURES.into_iter().filter(|(_, words)| {
        let is_named = words.iter().any(|word| text.contains(word));
        text = text.replace(words[0], "");
        is_named
    });
    named.map(|(name, _)| name).collect()
}

fn model_answer(lesson: u8) -> &'static str {
    let text = kvorum_course::lesson(lesson).unwrap().text().unwrap();
    let (_, rest) = text.split_once("### A 60-second answer").unwrap();
    rest.split("\n#").next().unwrap()
}

#[test]
fn prompts_credit_the_architectures_of_their_lessons_model_answer() {
    let mut uncredited = Vec::new();
    for prompt in Card::from_folder(env!("CARGO_MANIFEST_DIR").as_ref()).unwrap() {
        let model = model_answer(prompt.lesson);
        let credited = architectures_in(&prompt.strong);
        let mut expected = architectures_in(model);
        // A prompt that picks no architecture must not assume a leaderless store if the lesson presents a choice.
        let assumes_leaderless = credited.contains(&"leaderless")
            && architectures_in(&prompt.ask).is_empty()
            && ["go leaderless", "switch to a leader"]
                .iter()
                .any(|choice| model.contains(choice));
        if !prompt.anchor.ends_with("#a-60-second-answer") {
            expected.retain(|name| assumes_leaderless && *name == "leader");
        }
        expected.retain(|name| !credited.contains(name));
        if !expected.is_empty() {
            uncredited.push((prompt.ask, expected));
        }
    }
    assert!(uncredited.is_empty(), "{uncredited:#?}");
}
