//! Tests that `kvorum exercise check` accepts what a Java programmer does in a Maven project: packages, enums, `assert`
//! and libraries.

#![allow(
    clippy::disallowed_methods,
    reason = "tests prepare real files for the command"
)]

use std::path::Path;
use std::process::Command;

use kvorum_course::exercise::{Language, exercises, find};

use crate::command::{Place, Ran};

const SOURCES: &str = "kvorum-exercises/java/src/main/java";

/// Returns a folder in which `exercise` has been started in Java, or `None` if there is no JDK.
fn started(exercise: &str) -> Option<Place> {
    Command::new("javac").arg("--version").output().ok()?;
    let place = Place::new();
    start(&place, exercise);
    Some(place)
}

fn start(place: &Place, exercise: &str) {
    let start = ["exercise", "start", exercise, "--lang", "java"];
    place.run(&start).ends_with(0);
}

fn write(place: &Place, file: &str, text: &str) {
    let file = format!("{SOURCES}/{file}");
    std::fs::create_dir_all(place.path(&file).parent().unwrap()).unwrap();
    place.write(&file, text);
}

fn check(place: &Place, exercise: &str) -> Ran {
    place.run(&["exercise", "check", exercise, "--lang", "java"])
}

fn solution(exercise: &str) -> &'static str {
    find(exercise).unwrap().solution(Language::Java)
}

/// The fixtures are the released solutions of the exercises whose starters now have enums or a package.
#[test]
fn solutions_for_the_released_starters_still_pass() {
    let Some(place) = started("2.1") else { return };
    let fixtures =
        Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/fixtures/java-solutions-0.1.0");
    let mut checked = 0;
    for exercise in exercises() {
        if let Ok(mut released) = std::fs::read_to_string(fixtures.join(&exercise.card.java)) {
            if exercise.card.id == "estimate" {
                // The released formula was wrong: it applied zone headroom to every resource. The types still work.
                released = released
                    .replace("(design.zones() - 1)", "design.zones()")
                    .replace(
                        "design.readReplicas();",
                        "design.readReplicas() * design.zones() / (design.zones() - 1);",
                    );
            }
            write(&place, &exercise.card.java, &released);
            check(&place, &exercise.card.id).ends_with(0);
            checked += 1;
        }
    }
    assert_eq!(checked, fixtures.read_dir().unwrap().count());
}

#[test]
fn a_failure_shows_enums_only_if_the_file_has_them() {
    let Some(place) = started("6.2") else { return };
    check(&place, "6.2").ends_with(1).says("Status.SUSPECT");
    let released = include_str!("../fixtures/java-solutions-0.1.0/MergeMember.java");
    let wrong = released.replace(">= 0 ? a : b", ">= 0 ? a : a");
    write(&place, "MergeMember.java", &wrong);
    check(&place, "6.2").ends_with(1).says("\"suspect\"");
    let renamed = solution("6.2").replace("SUSPECT", "DOUBTFUL");
    write(&place, "MergeMember.java", &renamed);
    check(&place, "6.2").ends_with(1).says("has no constant");
}

#[test]
fn a_class_can_be_in_a_package_with_or_without_its_folder() {
    let Some(place) = started("3.1") else { return };
    let in_package = |text: &str| format!("/* package wrong; */\npackage my.store;\n{text}");
    // Exercise 3.1 has an adapter, and 9.4 has a growth test.
    for (exercise, folder) in [("3.1", ""), ("9.4", "my/store/")] {
        let helper = format!("Helper{}", exercise.replace('.', ""));
        let text = format!("{}class Uses extends {helper} {{}}", solution(exercise));
        let name = &find(exercise).unwrap().card.java;
        write(&place, &format!("{folder}{name}"), &in_package(&text));
        let class = in_package(&format!("class {helper} {{}}"));
        write(&place, &format!("{folder}{helper}.java"), &class);
        start(&place, exercise);
        check(&place, exercise).ends_with(0);
    }
    assert!(!place.path(SOURCES).join("LruCache.java").exists());
}

#[test]
fn all_starters_compile_together_as_they_do_in_maven() {
    let Some(place) = started("2.1") else { return };
    let mut javac = Command::new("javac");
    javac.args(["-nowarn", "-encoding", "UTF-8", "-d"]);
    javac.arg(place.path("classes"));
    for exercise in exercises() {
        javac.arg(place.write(&exercise.card.java, exercise.starter(Language::Java)));
    }
    Ran::of(javac.output().unwrap()).ends_with(0);
}

#[test]
fn assertions_are_enabled() {
    let Some(place) = started("2.2") else { return };
    let text = "class JumpHash {\n static int jumpHash(long key, int buckets) {\n assert key != key : \"mine\";\n return 0; } }";
    write(&place, "JumpHash.java", text);
    check(&place, "2.2")
        .ends_with(1)
        .says("JumpHash.java:3  jumpHash threw AssertionError: mine");
}

/// Maven needs the network, so a script takes its place. It resolves every dependency to the folder `library`.
#[cfg(unix)]
#[test]
fn dependencies_in_the_pom_are_resolved_once_and_used() {
    use std::os::unix::fs::PermissionsExt as _;
    const MAVEN: &str = r#"#!/bin/sh
echo run >> "$MAVEN_HOME/runs"
grep -q missing pom.xml && { echo '[ERROR] Could not find artifact missing -> [Help 1]'; exit 1; }
for argument; do
    case $argument in -Dmdep.outputFile=*) printf %s "$MAVEN_HOME/library" > "${argument#*=}" ;; esac
done
"#;
    let Some(place) = started("2.2") else { return };
    std::fs::create_dir_all(place.path("bin")).unwrap();
    let maven = place.write("bin/mvn", MAVEN);
    std::fs::set_permissions(maven, std::fs::Permissions::from_mode(0o755)).unwrap();
    let library = solution("2.2").replace("static int", "public static int");
    let library = place.write("JumpHash.java", format!("package lib;\n{library}"));
    let mut javac = Command::new("javac");
    javac.arg("-d").arg(place.path("library")).arg(library);
    Ran::of(javac.output().unwrap()).ends_with(0);
    let text = "class JumpHash { static int jumpHash(long key, int n) { return lib.JumpHash.jumpHash(key, n); } }";
    write(&place, "JumpHash.java", text);

    let check = || {
        let mut command = place.command(&["exercise", "check", "2.2"]);
        Ran::of(command.env("MAVEN_HOME", place.folder()).output().unwrap())
    };
    let pom = place.read("kvorum-exercises/java/pom.xml");
    let depend_on = |name: &str| {
        let added =
            format!("<dependencies><dependency><artifactId>{name}</artifactId></dependency>");
        let pom = pom.replace("<dependencies>", &added);
        place.write("kvorum-exercises/java/pom.xml", pom);
    };
    check().ends_with(1).says("package lib does not exist");
    assert!(!place.path("runs").exists());
    depend_on("jump");
    check().ends_with(0);
    check().ends_with(0);
    assert_eq!(place.read("runs"), "run\n");
    depend_on("missing");
    check()
        .ends_with(3)
        .complains("Could not find artifact missing");
}
