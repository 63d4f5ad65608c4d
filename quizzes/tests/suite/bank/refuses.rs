//! Checks that an invalid bank file is rejected on load, with a message that names the file, the entry and the field.

use kvorum_quiz::{Bank, BankFile};

use super::mistakes;
use super::small_bank::{MISCONCEPTIONS, NUMBER, NUMERIC, ORDERING, POLL, SINGLE, completed};

fn read(questions: &str, polls: &str) -> Result<Bank, String> {
    let file = |name, text| BankFile { name, text };
    Bank::read(
        &[file("bank/x.toml", questions)],
        &file("misconceptions.toml", MISCONCEPTIONS),
        &file("polls.toml", polls),
    )
    .map_err(|error| error.to_string())
}

#[test]
fn an_edit_changes_only_the_revision() {
    let text = completed(&format!("{NUMERIC}{SINGLE}"));
    let before = read(&text, "").unwrap();
    let after = read(
        &text.replace("coordinator is slow?", "coordinator waits?"),
        "",
    )
    .unwrap();
    let moved = "difficulty = 2 # same\nlesson = 3";
    let moved = read(&text.replace("lesson = 3\ndifficulty = 2", moved), "").unwrap();
    assert_eq!(before.questions().len(), 2);
    for (at, is_edited) in [(0, false), (1, true)] {
        let [before, after, moved] = [&before, &after, &moved].map(|bank| &bank.questions()[at]);
        assert_eq!(before.id, after.id);
        assert_eq!(before.revision != after.revision, is_edited);
        assert_eq!(before.revision, moved.revision);
    }
}

#[test]
fn a_question_error_names_the_file_question_and_field() {
    for (name, question) in [
        ("numeric", NUMERIC),
        ("single", SINGLE),
        ("ordering", ORDERING),
        ("predict", NUMBER),
    ] {
        let sound = completed(question);
        read(&sound, "").unwrap();
        for [find, put, expected] in mistakes("refused", name) {
            assert!(sound.contains(&find), "{find}");
            let message = read(&sound.replacen(&find, &put, 1), "").unwrap_err();
            assert!(message.contains("bank/x.toml: question 1 ("), "{message}");
            assert!(message.contains(&expected), "{put}: {message}");
        }
    }
}

#[test]
fn a_valid_poll_loads_and_an_invalid_one_is_rejected_with_the_reason() {
    let questions = completed(NUMERIC);
    let bank = read(&questions, POLL).unwrap();
    assert!(bank.poll(2).is_none() && bank.polls().count() == 1);
    let poll = bank.poll(3).unwrap();
    assert!(poll.opening.options[1].holds && poll.closing.options[0].holds);
    for [find, put, expected] in mistakes("refused", "poll") {
        assert!(POLL.contains(&find), "{find}");
        let message = read(&questions, &POLL.replacen(&find, &put, 1)).unwrap_err();
        assert!(message.contains("polls.toml: poll 1 ("), "{message}");
        assert!(message.contains(&expected), "{put}: {message}");
    }
    let twice = format!("{POLL}{}", POLL.replace("5a01", "5a02"));
    let message = read(&questions, &twice).unwrap_err();
    assert!(message.contains("poll 2 (7a4e2f0c-"), "{message}");
    assert!(
        message.contains("'lesson': this lesson already has a poll"),
        "{message}"
    );
    for (find, put) in [
        ("{ text = \"Yes\", holds = false }, ", ""),
        ("because", "becuase"),
    ] {
        let message = read(&questions, &POLL.replacen(find, put, 1)).unwrap_err();
        assert!(message.starts_with("polls.toml: "), "{message}");
        assert!(message.contains("line "), "{message}");
    }
}

#[test]
fn too_many_parameter_combinations_are_rejected() {
    let values: Vec<String> = (1..=65).map(|value| value.to_string()).collect();
    let values = values.join(", ");
    let params = format!("nodes = [{values}], more = [{values}]");
    let many = completed(NUMERIC).replace("nodes = [4, 5, 6, 7, 8, 9]", &params);
    let message = read(&many, "").unwrap_err();
    assert!(
        message.contains("field 'params': more than 4096"),
        "{message}"
    );
}

#[test]
#[expect(
    clippy::disallowed_methods,
    reason = "a test writes the files that it reads"
)]
fn a_folder_is_read_in_the_order_of_its_names() {
    let folder = tempfile::tempdir().unwrap();
    let read = || Bank::from_folder(folder.path()).map_err(|error| error.to_string());
    let write = |name: &str, text: &[u8]| std::fs::write(folder.path().join(name), text).unwrap();
    let refuses = |expected: &str| {
        let message = read().unwrap_err();
        assert!(message.contains(expected), "{message}");
    };
    refuses("misconceptions.toml: it is missing");
    write("misconceptions.toml", MISCONCEPTIONS.as_bytes());
    refuses("polls.toml: it is missing");
    write("polls.toml", POLL.as_bytes());
    refuses("bank: it is missing");
    std::fs::create_dir(folder.path().join("bank")).unwrap();
    refuses("bank: no .toml file in it");
    write("bank/03-b.toml", completed(SINGLE).as_bytes());
    write("bank/02-a.toml", completed(NUMERIC).as_bytes());
    write("bank/notes.txt", b"not read");
    let bank = read().unwrap();
    let kinds: Vec<_> = bank.questions().iter().map(|q| q.body.kind()).collect();
    assert_eq!(kinds, ["numeric", "single"]);
    write("bank/04-c.toml", b"\xff");
    refuses("04-c.toml: line 1, column 1: not UTF-8 text");
    let unfilled = completed(ORDERING).replace("a handover", "{{node}}");
    write("bank/04-c.toml", unfilled.as_bytes());
    refuses("04-c.toml: question 1 (");
}

#[test]
fn a_missing_or_misspelled_field_is_named_in_the_error() {
    let sound = completed(NUMERIC);
    let message = read(&sound.replace("difficulty =", "dificulty ="), "").unwrap_err();
    assert!(
        message.contains("line 5") && message.contains("dificulty"),
        "{message}"
    );
    let message = read(&sound.replace("source = \"Calculation\"", ""), "").unwrap_err();
    assert!(message.contains("source"), "{message}");
    for text in ["question = 3", "[question]\nid = \"x\"", "other = 1", ""] {
        let message = read(text, "").unwrap_err();
        assert!(message.starts_with("bank/x.toml: "), "{message}");
    }
    let message = read("not toml", "").unwrap_err();
    assert!(message.contains("line 1"), "{message}");
}

#[test]
fn duplicate_question_ids_are_rejected() {
    let message = read(&completed(&NUMERIC.repeat(2)), "").unwrap_err();
    assert!(message.contains("question 2"), "{message}");
    assert!(message.contains("this id is already in use"), "{message}");
}
