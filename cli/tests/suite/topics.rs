//! A topic works wherever a lesson or an exercise is expected.

use crate::command::Place;

#[test]
fn reading_a_topic_shows_its_sections_and_names_the_lesson() {
    let ran = Place::new().run(&["read", "bloom"]).ends_with(0);
    assert!(ran.out.starts_with("Bloom filters\n"), "{}", ran.out);
    assert!(!ran.out.contains("In the interview"), "{}", ran.out);
    assert!(!ran.out.contains("challenge start"), "{}", ran.out);
    ran.says("kvorum read 5");
    let cap = Place::new().run(&["read", "cap"]).ends_with(0).out;
    assert!(cap.starts_with("The network splits\n"), "{cap}");
    assert!(cap.contains("\nThe CAP theorem\n"), "{cap}");
}

#[test]
fn a_topic_selects_the_lesson_of_a_quiz_or_a_cheat_sheet() {
    let place = Place::new();
    let out = |line: &[&str]| place.feed(line, "q\n").ends_with(0).out;
    let quiz = out(&["quiz", "--lesson", "raft"]);
    assert!(quiz.contains("quiz: lesson 3, Replication"), "{quiz}");
    assert_eq!(out(&["cheatsheet", "merkle"]), out(&["cheatsheet", "8"]));
}

#[test]
fn a_quiz_starts_with_the_topic_that_names_its_lesson() {
    for (topic, sections) in [
        ("quorums", ["quorum", "write path"]),
        ("bloom", ["Bloom", "false positive"]),
    ] {
        let args = ["quiz", "--lesson", topic, "--count", "3", "--seed", "7"];
        let out = Place::new().feed(&args, "n\nn\nn\n").ends_with(0).out;
        let sources = Vec::from_iter(out.lines().filter(|it| it.starts_with("Read more: ")));
        assert_eq!(sources.len(), 3, "{out}");
        assert!(
            sources
                .iter()
                .all(|it| sections.iter().any(|name| it.contains(name))),
            "{sources:#?}"
        );
    }
}

#[test]
fn a_topic_starts_its_exercise() {
    let place = Place::new();
    for (topic, number) in [
        ("consistent-hashing", "2.1 "),
        ("Bloom filters", "5.1 "),
        ("commit-log", "1.1 "),
        ("2pc", "10.5 "),
        ("vector-clocks", "7.1 "),
    ] {
        let ran = place.run(&["exercise", "start", topic]).ends_with(0);
        assert!(ran.out.starts_with(number), "{topic}: {}", ran.out);
    }
}

#[test]
fn an_ambiguous_or_unknown_topic_lists_the_choices_and_changes_nothing() {
    let place = Place::new();
    for (line, choices) in [
        ("read read", &["read-repair (lesson 8)", "(lesson 4)"][..]),
        ("read tombstne", &["tombstone?"]),
        ("progress reset --lesson read", &["read-repair"]),
        ("exercise start replication", &["3.1", "3.5"]),
        ("exercise start 2.9", &["2.1", "2.3"]),
        ("exercise start merkel", &["8.2"]),
        ("exercise start zebra", &["no exercise 'zebra'"]),
    ] {
        let ran = place.run(&Vec::from_iter(line.split(' '))).ends_with(2);
        assert!(choices.iter().all(|it| ran.err.contains(it)), "{ran:#?}");
    }
    assert!(!place.record().exists() && !place.path("kvorum-exercises").exists());
}
