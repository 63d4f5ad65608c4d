//! Tests the command as the JAR starts it. Messages must suggest commands that work without `kvorum` on the `PATH`, and
//! exercises must default to the package's language.

#![cfg(unix)]

use std::os::unix::process::CommandExt as _;

use crate::command::{Place, Ran};

const JAR: &str = "java -jar kvorum.jar";

/// Runs the command as the JAR does, with no `kvorum` on the `PATH` and no Java compiler.
fn from_jar(place: &Place, args: &[&str]) -> Ran {
    let mut command = place.command(args);
    command
        .arg0(JAR)
        .env("PATH", place.folder())
        .env("KVORUM_JAVA", place.path("java"))
        .env_remove("JAVA_HOME");
    Ran::of(command.output().unwrap())
}

#[test]
fn a_launcher_can_pass_the_display_name_in_the_environment() {
    let place = Place::new();
    let mut command = place.command(&["hunt"]);
    command
        .env("PATH", place.folder())
        .env("KVORUM_COMMAND_NAME", JAR);
    Ran::of(command.output().unwrap())
        .ends_with(0)
        .says(&format!("{JAR} hunt start 1"));
}

#[test]
fn messages_show_commands_with_the_package_launcher() {
    let place = Place::new();
    let cases: [(&[&str], i32, &str); 9] = [
        (&[], 0, "quiz --place"),
        (&["--help"], 0, "[OPTIONS] [COMMAND]"),
        (&["plan-topology", "--help"], 0, "plan-topology --join n6"),
        (&["plan"], 0, "quiz --place"),
        (&["exercise", "list"], 0, "exercise start"),
        (&["hunt"], 0, "hunt start 1"),
        (
            &["exercise", "check", "2.1"],
            2,
            "exercise start 2.1 --lang java",
        ),
        (
            &["quiz", "--poll", "--lesson", "1"],
            0,
            "quiz --poll --lesson 1",
        ),
        (
            &["torture", "--seeds", "1", "--mutant", "none"],
            2,
            "torture --list-mutants",
        ),
    ];
    for (args, code, named) in cases {
        let ran = from_jar(&place, args).ends_with(code);
        let said = ran.out + &ran.err;
        assert!(said.contains(&format!("{JAR} {named}")), "{args:?}: {said}");
        let other = said.replace(JAR, "");
        for command in [
            "exercise", "hunt", "quiz", "learn", "plan", "progress", "--help",
        ] {
            let bare = format!("kvorum {command}");
            assert!(!other.contains(&bare), "{args:?}: {said}");
        }
    }
    from_jar(&place, &["progress"])
        .ends_with(0)
        .says(&format!("\n    {JAR}\n"));
}

#[test]
fn exercises_are_in_the_language_of_the_package() {
    let place = Place::new();
    let started = from_jar(&place, &["exercise", "start", "2.1"]).ends_with(0);
    let started = started
        .says("Ring.java")
        .says(&format!("{JAR} exercise watch"));
    started.complains("JDK 17 or newer is required (javac was not found)");
}
