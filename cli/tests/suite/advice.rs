//! An ordinary mistake points to the right command.

use crate::command::Place;

#[test]
fn an_ordinary_mistake_names_the_command_that_was_meant() {
    let place = Place::new();
    place.write("design.toml", "arrows = ['users -> db']\n");
    let run = |line: &str| place.run(&Vec::from_iter(line.split(' '))).ends_with(2);
    for (typed, meant) in [
        ("quiz 3", "quiz --lesson 3"),
        ("quiz 3 --count 3", "quiz --lesson 3 --count 3"),
        ("quiz --count 3 3", "quiz --count 3 --lesson 3"),
        ("quiz replication", "quiz --lesson replication"),
        ("quiz lesson 3", "quiz --lesson 3"),
        ("quiz 20", "quiz --count 20"),
        ("quiz review", "quiz --review"),
        ("speak 3", "speak --lesson 3"),
        ("review", "quiz --review"),
        ("whiteboard", "learn"),
        ("export", "progress export"),
        (
            "--db mine import saved.jsonl",
            "--db mine progress import saved.jsonl",
        ),
        ("drill", "challenge draw"),
        ("drill", "interview --phase requirements"),
        ("check", "challenge check"),
        ("check 2.1", "exercise check 2.1"),
        ("hint", "exercise hint"),
        ("puzzle stale", "challenge puzzle stale"),
        ("raft", "read raft"),
        ("exercise ring", "exercise start ring"),
        ("quiz read repair", "quiz --lesson read-repair"),
        ("read last write wins", "read last-write-wins"),
        (
            "exercise start consistent hashing --lang java",
            "exercise start consistent-hashing --lang java",
        ),
        ("exercise test", "exercise check"),
        ("stats", "progress"),
        ("version", "--version"),
        ("reset", "progress reset"),
        ("start", "exercise start"),
        ("plan tomorrow", "plan --interview tomorrow"),
        ("run design.toml", "design design.toml"),
    ] {
        run(typed).complains(&format!("`kvorum {meant}`"));
    }
    assert!(!run("review").err.contains("interview"));
    assert!(!run("quiz zebra").err.contains("tip: run"));
    run("next").complains("run `kvorum` to continue");
    assert!(!run("hint").err.contains("similar"));
    run("unit 5").complains("run `kvorum`, and type 5");
    for typed in ["unit", "exercise best", "stat 3", "plan zebra"] {
        assert!(!run(typed).err.contains("tip:"), "{typed}");
    }
    run("prog").complains("'progress'");
    run("quizz").complains("'quiz'");
    assert!(!place.record().exists());
}
