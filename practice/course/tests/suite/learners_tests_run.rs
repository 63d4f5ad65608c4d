//! Tests that the generated `pytest` and JUnit files compile and pass with the reference solutions.
#![expect(
    clippy::disallowed_methods,
    reason = "this prepares a learner's folder"
)]

use std::path::Path;
use std::process::Command;

use kvorum_lessons::exercise::{Language, Workshop, exercises};

/// A stub of JUnit's `@Test` annotation, which is the only part of JUnit that the generated files use.
const TEST: &str = "package org.junit.jupiter.api;
@java.lang.annotation.Retention(java.lang.annotation.RetentionPolicy.RUNTIME) public @interface Test {}";
/// A minimal Java test runner that runs the example tests of the classes named in its arguments.
const RUN: &str = "import org.junit.jupiter.api.Test;
class Run {
    public static void main(String[] names) throws Exception {
        for (String name : names) {
            for (var method : Class.forName(name).getDeclaredMethods()) {
                if (method.isAnnotationPresent(Test.class) && !method.getName().equals(\"theWholeCheck\")) {
                    method.setAccessible(true);
                    var make = Class.forName(name).getDeclaredConstructor();
                    make.setAccessible(true);
                    method.invoke(make.newInstance());
                }
            }
        }
    }
}";

fn has(command: &[&str]) -> bool {
    let version = Command::new(command[0])
        .args(&command[1..])
        .arg("--version")
        .output();
    version.is_ok_and(|output| output.status.success())
}

/// Creates an exercise folder in which every exercise has its reference solution.
fn solved(folder: &Path, language: Language) -> Workshop {
    let mut workshop = Workshop::discover(folder, 7).unwrap();
    for exercise in exercises() {
        let (file, _) = workshop.start(exercise, language).unwrap();
        std::fs::write(file, exercise.solution(language)).unwrap();
    }
    workshop
}

#[track_caller]
fn runs(command: &mut Command) {
    let done = command.output().unwrap();
    assert!(
        done.status.success(),
        "{}{}",
        String::from_utf8_lossy(&done.stdout),
        String::from_utf8_lossy(&done.stderr)
    );
}

#[test]
fn the_python_exercise_tests_pass_on_the_solutions() {
    // `tests/run` installs pytest in this virtual environment, so the test is never skipped there.
    let venv = concat!(env!("CARGO_MANIFEST_DIR"), "/../.venv/bin/python");
    let has_pytest = |python: &&str| has(&[python, "-m", "pytest"]);
    let Some(python) = [venv, "python3"].into_iter().find(has_pytest) else {
        return;
    };
    let folder = tempfile::tempdir().unwrap();
    let workshop = solved(folder.path(), Language::Python);
    runs(
        Command::new(python)
            .args(["-B", "-m", "pytest", "-q", "-k", "not the_whole_check"])
            .current_dir(workshop.root()),
    );
}

#[test]
fn the_java_exercise_tests_pass_on_the_solutions() {
    if !has(&["javac"]) {
        return;
    }
    let folder = tempfile::tempdir().unwrap();
    let workshop = solved(folder.path(), Language::Java);
    let java = workshop.root().join("java");
    let tests = java.join("src/test/java");
    let stub = tests.join("org/junit/jupiter/api");
    std::fs::create_dir_all(&stub).unwrap();
    std::fs::write(stub.join("Test.java"), TEST).unwrap();
    std::fs::write(tests.join("Run.java"), RUN).unwrap();
    let (mut names, mut files) = (Vec::new(), Vec::new());
    for exercise in exercises() {
        // A test is in the package of its solution.
        let solution = workshop.file(exercise, Language::Java);
        let path = solution.strip_prefix(java.join("src/main/java")).unwrap();
        let class = path.to_str().unwrap().replace(".java", "Test");
        names.push(class.replace(std::path::MAIN_SEPARATOR, "."));
        files.extend([tests.join(class + ".java"), solution]);
    }
    runs(
        Command::new("javac")
            .args(["--release", "17", "-nowarn", "-encoding", "UTF-8", "-d"])
            .arg(java.join("classes"))
            .arg("-sourcepath")
            .arg(std::env::join_paths([java.join("src/main/java"), tests.clone()]).unwrap())
            .arg(tests.join("Run.java"))
            .args(files),
    );
    runs(
        Command::new("java")
            .arg("-cp")
            .arg(java.join("classes"))
            .arg("Run")
            .args(names),
    );
}
