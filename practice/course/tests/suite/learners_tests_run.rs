//! Tests that the generated `pytest` and JUnit files compile and pass with the reference solutions.
#![expect(
    clippy::disallowed_methods,
    reason = "this prepares a learner's folder"
)]

use std::path::Path;
use std::process::Command;

use kvorum_course::exercise::{
    ExerciseLevels, Language, Workshop, exercises, find, write_level_files,
};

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
    let venv = concat!(env!("CARGO_MANIFEST_DIR"), "/../../.venv/bin/python");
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

/// Compiles the tests of every exercise and level, and returns the names of their classes.
fn compile_java_tests(workshop: &Workshop) -> Vec<String> {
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
        let levels = (2..=ExerciseLevels::for_exercise(exercise).map_or(1, ExerciseLevels::count))
            .map(|level| format!("{}Level{level}Test", class.trim_end_matches("Test")));
        for class in levels.chain([class.clone()]) {
            names.push(class.replace(std::path::MAIN_SEPARATOR, "."));
            files.push(tests.join(class + ".java"));
        }
        files.push(solution);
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
    names
}

#[test]
fn the_java_exercise_tests_compile_with_the_starters_and_pass_on_the_solutions() {
    if !has(&["javac"]) {
        return;
    }
    let folder = tempfile::tempdir().unwrap();
    let mut workshop = Workshop::discover(folder.path(), 7).unwrap();
    for exercise in exercises() {
        workshop.start(exercise, Language::Java).unwrap();
        if let Some(levels) = ExerciseLevels::for_exercise(exercise) {
            levels.advance(levels.count() - 1, &mut workshop.settings, 0);
            write_level_files(&workshop, exercise, Language::Java).unwrap();
        }
    }
    let tests = workshop.maven_project().join("src/test/java");
    let read = |name: &str| std::fs::read_to_string(tests.join(name)).unwrap();
    assert!(read("LruCacheTest.java").contains(r#"lruCache.put("a", "milk");"#));
    assert!(read("DatabaseLevel2Test.java").contains(".call("));
    compile_java_tests(&workshop);

    let edited = read("DatabaseLevel3Test.java") + "// My own line.\n";
    std::fs::write(tests.join("DatabaseLevel3Test.java"), &edited).unwrap();
    for exercise in exercises() {
        let file = workshop.file(exercise, Language::Java);
        let first_tests = |workshop: &Workshop| {
            let file = workshop.file(exercise, Language::Java);
            let path = file.strip_prefix(workshop.maven_project().join("src/main/java"));
            read(
                &path
                    .unwrap()
                    .to_str()
                    .unwrap()
                    .replace(".java", "Test.java"),
            )
        };
        let for_starter = first_tests(&workshop);
        std::fs::write(file, exercise.solution(Language::Java)).unwrap();
        workshop.start(exercise, Language::Java).unwrap();
        assert_eq!(
            first_tests(&workshop),
            for_starter,
            "the starter lacks a signature"
        );
    }
    assert!(!read("DatabaseLevel2Test.java").contains(".call("));
    assert_eq!(read("DatabaseLevel3Test.java"), edited);
    let names = compile_java_tests(&workshop);
    runs(
        Command::new("java")
            .arg("-cp")
            .arg(workshop.maven_project().join("classes"))
            .arg("Run")
            .args(names),
    );

    workshop
        .reset(find("9.6").unwrap(), Language::Java)
        .unwrap();
    assert!(!tests.join("DatabaseLevel2Test.java").exists());
    assert!(!tests.join("DatabaseLevel2Test.java.1").exists());
    assert_eq!(read("DatabaseLevel3Test.java.1"), edited);
}
