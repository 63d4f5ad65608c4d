//! End-to-end tests of `kvorum exercise` in each language: starting, failing, passing and saving the result.

#![allow(
    clippy::disallowed_methods,
    reason = "tests prepare real files for the command"
)]

use kvorum_course::exercise::{Language, find};
use serde_json::Value;

use crate::command::{Place, Ran};

const FOLDER: &str = "kvorum-exercises/2.1-ring";

fn has(program: &str) -> bool {
    let version = std::process::Command::new(program)
        .arg("--version")
        .output();
    version.is_ok_and(|output| output.status.success())
}

fn solved_in(language: &str, folder: &str, file: &str, solution: &str) {
    let place = Place::new();
    place
        .run(&["exercise", "check", "2.1"])
        .ends_with(2)
        .complains("exercise start 2.1");
    let start = ["exercise", "start", "ring", "--lang", language];
    place.run(&start).ends_with(0).says(file);
    let failing = place.run(&["exercise", "check"]).ends_with(1);
    let failing = failing
        .says("returned the wrong result")
        .says("expected [\"n");
    assert!(
        failing.out.lines().all(|line| line.chars().count() <= 80),
        "{failing:#?}"
    );
    let results = || -> Value {
        serde_json::from_str(&place.read(&format!("{FOLDER}/results.json"))).unwrap()
    };
    assert_eq!(
        (&results()["version"], &results()["status"]),
        (&3.into(), &"fail".into())
    );

    place.write(&format!("{folder}/{file}"), "");
    let empty = place.run(&["exercise", "check"]).ends_with(1);
    empty.says("has no class Ring").says("reset 2.1");

    let hint = place.run(&["exercise", "hint"]).ends_with(0);
    assert!(!hint.says("1. ").out.contains("2. "), "one at a time");
    place
        .run(&["exercise", "hint", "2.1"])
        .ends_with(0)
        .says("2. ");
    place
        .run(&["exercise", "solution"])
        .ends_with(2)
        .complains("--show-me");
    place
        .run(&["exercise", "solution", "--show-me"])
        .ends_with(0)
        .says(solution);
    place.run(&["exercise", "reset"]).ends_with(0).says(file);

    place.write(&format!("{folder}/{file}"), solution);
    place.run(&start).ends_with(0).says("already exists");
    place
        .run(&["exercise", "check", "--seed", "7"])
        .ends_with(0)
        .says("passed")
        .says("strong answer")
        .says("Next: ");
    assert_eq!(results()["status"], "pass");
    place.run(&["exercise", "list"]).ends_with(0).says("passed");
    // Viewing the solution counted as using every hint, so the quiz prefers related questions.
    let quiz = place.feed(&["quiz", "--lesson", "2", "--count", "1"], "q\n");
    quiz.says("related to exercise 2.1");
    let plan = place.run(&["plan", "--minutes", "1440"]).ends_with(0);
    plan.says("Solve exercise");
    let progress = place.run(&["progress", "--json"]).ends_with(0);
    let progress: Value = serde_json::from_str(&progress.out).unwrap();
    let lessons = progress["lessons"].as_array().unwrap();
    let second = lessons.iter().find(|lesson| lesson["lesson"] == 2).unwrap();
    assert_eq!(
        (&second["exercises_tried"], &second["exercises_passed"]),
        (&1.into(), &1.into())
    );

    // Windows tools save files with a byte order mark, and often as UTF-16.
    let marked = format!("\u{feff}{solution}");
    let utf16: Vec<u8> = marked.encode_utf16().flat_map(u16::to_le_bytes).collect();
    for saved in [marked.into_bytes(), utf16] {
        place.write(&format!("{folder}/{file}"), saved);
        place.run(&["exercise", "check", "2.1"]).ends_with(0);
    }
}

#[test]
fn an_unknown_exercise_name_suggests_the_closest_matches() {
    let place = Place::new();
    for (name, near) in [
        ("rign", "2.1 (ring)"),
        ("2.9", "2.1 (ring)"),
        ("tokens?", "exercise list"),
    ] {
        let refused = place.run(&["exercise", "start", name]).ends_with(2);
        refused.complains(near);
    }
    place
        .run(&["exercise", "list", "2", "ring"])
        .ends_with(0)
        .says("The hash ring");
    place
        .run(&["exercise", "list", "nothing"])
        .ends_with(2)
        .complains("a lesson number");
}

#[test]
fn an_exercise_can_be_solved_in_python() {
    if has("python3") {
        solved_in("python", FOLDER, "ring.py", solution(Language::Python));
    }
}

#[test]
fn an_exercise_can_be_solved_in_java() {
    if has("javac") {
        solved_in(
            "java",
            "kvorum-exercises/java/src/main/java",
            "Ring.java",
            solution(Language::Java),
        );
    }
}

const PYTHON_FILE: &str = "kvorum-exercises/2.1-ring/ring.py";
const JAVA_FILE: &str = "kvorum-exercises/java/src/main/java/Ring.java";
/// Removes what Python lacks on Windows, when it is saved as `sitecustomize.py`.
const LIKE_WINDOWS: &str = "import signal, sys
for name in 'SIGALRM SIGPROF setitimer ITIMER_PROF ITIMER_REAL'.split():
    delattr(signal, name)
sys.modules['resource'] = None
";

fn solution(language: Language) -> &'static str {
    find("2.1").unwrap().solution(language)
}

/// A folder in which exercise 2.1 has a correct solution that has not been checked yet.
fn with_solution(language: Language) -> Place {
    let place = Place::new();
    place
        .run(&["exercise", "start", "2.1", "--lang", language.name()])
        .ends_with(0);
    let file = match language {
        Language::Python => PYTHON_FILE,
        Language::Java => JAVA_FILE,
    };
    place.write(file, solution(language));
    place
}

fn check_with(place: &Place, variables: &[(&str, &str)]) -> Ran {
    let mut command = place.command(&["exercise", "check", "2.1"]);
    command
        // These tests cover compiling the harness, so they can't share one.
        .env_remove("KVORUM_CACHE_DIR")
        .env_remove("VIRTUAL_ENV")
        .env_remove("KVORUM_PYTHON");
    Ran::of(command.envs(variables.iter().copied()).output().unwrap())
}

/// Checks the exercise with a Python that runs `code` at startup.
fn check_after(place: &Place, code: &str) -> Ran {
    std::fs::create_dir_all(place.path("site")).unwrap();
    place.write("site/sitecustomize.py", code);
    check_with(
        place,
        &[("PYTHONPATH", place.path("site").to_str().unwrap())],
    )
}

/// Deletes the compiled harness, so that the next check has to run `javac`.
fn clear_java_cache(place: &Place) {
    for entry in place.path("kvorum-exercises/.kvorum").read_dir().unwrap() {
        let path = entry.unwrap().path();
        if path.is_dir() {
            std::fs::remove_dir_all(path).unwrap();
        }
    }
}

#[cfg(unix)]
fn write_script(place: &Place, name: &str, body: &str) {
    use std::os::unix::fs::PermissionsExt as _;
    std::fs::create_dir_all(place.path(name).parent().unwrap()).unwrap();
    let script = place.write(name, format!("#!/bin/sh\n{body}\n"));
    std::fs::set_permissions(script, std::fs::Permissions::from_mode(0o755)).unwrap();
}

#[test]
fn a_pass_is_recorded_again_after_a_progress_reset() {
    let place = with_solution(Language::Python);
    let attempts = || {
        let record = kvorum_quiz::Record::open_to_read(&place.record()).unwrap();
        record
            .items(kvorum_quiz::AttemptKind::Exercise)
            .unwrap()
            .get("ring")
            .map(|state| state.answers)
    };
    for _ in 0..2 {
        check_with(&place, &[]).ends_with(0);
        assert_eq!(attempts(), Some(1), "a repeated result is recorded once");
    }
    place
        .run(&["progress", "reset", "--lesson", "2"])
        .ends_with(0);
    assert_eq!(attempts(), None);
    check_with(&place, &[]).ends_with(0);
    assert_eq!(attempts(), Some(1));
}

#[test]
fn files_in_the_current_folder_do_not_replace_standard_modules() {
    let place = with_solution(Language::Python);
    for name in [
        "heapq.py",
        "json.py",
        "string.py",
        "token.py",
        "__future__.py",
    ] {
        place.write(name, "raise SystemExit('a practice file was imported')");
    }
    check_with(&place, &[]).ends_with(0);
    check_with(&place, &[("PYTHONPATH", ".")]).ends_with(0);
}

#[test]
fn python_without_alarms_passes_and_still_stops_a_slow_call() {
    let place = with_solution(Language::Python);
    check_after(&place, LIKE_WINDOWS).ends_with(0);
    for endless in [
        "while True: pass",
        "import threading; threading.Event().wait()",
    ] {
        let class = format!("class Ring:\n    def __init__(self, *_):\n        {endless}\n");
        place.write(PYTHON_FILE, class);
        check_after(&place, LIKE_WINDOWS)
            .ends_with(1)
            .says("ring.py:3")
            .says("did not finish");
    }
}

#[test]
fn a_python_solution_can_start_many_threads() {
    let place = with_solution(Language::Python);
    let threads = "
import threading
barrier = threading.Barrier(101)
for _ in range(100):
    threading.Thread(target=barrier.wait, daemon=True).start()
barrier.wait()
";
    place.write(
        PYTHON_FILE,
        format!("{}{threads}", solution(Language::Python)),
    );
    check_with(&place, &[]).ends_with(0);
}

#[cfg(target_os = "linux")]
#[test]
fn a_python_solution_cannot_exceed_the_memory_limit() {
    let place = with_solution(Language::Python);
    place.write(PYTHON_FILE, "large = bytearray(600 << 20)\n");
    check_with(&place, &[]).ends_with(1).says("MemoryError");
}

#[test]
fn a_python_that_fails_to_start_shows_the_cause_and_records_nothing() {
    let place = with_solution(Language::Python);
    let failed = check_after(&place, "import signal\ndel signal.SIGPROF\n").ends_with(3);
    failed
        .complains("could not start python3")
        .complains("no attribute 'SIGPROF'");
    assert!(!place.record().exists());
}

#[cfg(unix)]
#[test]
fn python_is_found_under_its_other_names() {
    let mut python = std::process::Command::new("python3");
    let python = Ran::of(
        python
            .args(["-c", "import sys; print(sys.executable)"])
            .output()
            .unwrap(),
    );
    for name in ["path/py", "path/python3.14", "venv/Scripts/python"] {
        let place = with_solution(Language::Python);
        let (path, venv) = (place.path("path"), place.path("venv"));
        let variables = [
            ("PATH", path.to_str().unwrap()),
            ("VIRTUAL_ENV", venv.to_str().unwrap()),
        ];
        write_script(&place, "path/python3", r#"echo '{"version": [3, 9]}'"#);
        check_with(&place, &variables)
            .ends_with(3)
            .complains("python3 is 3.9");
        write_script(
            &place,
            name,
            &format!("exec '{}' \"$@\"", python.out.trim()),
        );
        check_with(&place, &variables).ends_with(0);
    }
}

#[test]
fn java_options_in_the_environment_do_not_prevent_a_check() {
    let place = with_solution(Language::Java);
    // `-Xshare:off` behaves like a JDK that has no `classes.jsa`.
    for options in [
        "-XX:+UseG1GC",
        "-Xshare:off",
        "-Xms1g -XX:+PrintCommandLineFlags",
    ] {
        clear_java_cache(&place);
        check_with(&place, &[("JAVA_TOOL_OPTIONS", options)]).ends_with(0);
    }
}

#[test]
fn a_jdk_that_fails_to_start_shows_the_cause_and_records_nothing() {
    let place = with_solution(Language::Java);
    check_with(&place, &[("KVORUM_DB", "other.sqlite")]).ends_with(0);
    let fails = |options: &str, cause: &str| {
        let failed = check_with(&place, &[("JAVA_TOOL_OPTIONS", options)]).ends_with(3);
        failed.complains("could not start").complains(cause);
        assert!(!place.record().exists());
    };
    fails(
        "-Djava.io.tmpdir=missing",
        "cannot create a temporary folder",
    );
    fails(
        "-XX:+UseG1GC -XX:+UseParallelGC",
        "Multiple garbage collectors",
    );
    clear_java_cache(&place);
    fails("-XX:+NoSuchOption", "Unrecognized VM option");
}

#[cfg(unix)]
#[test]
fn an_old_jdk_in_java_home_is_skipped() {
    let place = with_solution(Language::Java);
    clear_java_cache(&place);
    write_script(
        &place,
        "old/bin/javac",
        "echo 'javac 1.8.0_402' >&2; [ \"$1\" = -version ]",
    );
    let home = place.path("old");
    let home = ("JAVA_HOME", home.to_str().unwrap());
    check_with(&place, &[home, ("PATH", "")])
        .ends_with(3)
        .complains("is version 8");
    check_with(&place, &[home]).ends_with(0);
}

#[cfg(unix)]
#[test]
fn java_works_in_a_folder_with_a_colon_in_its_name() {
    let place = Place::new();
    let folder = place.path("week 1: hashing");
    std::fs::create_dir(&folder).unwrap();
    let run = |args: &[&str]| {
        let mut command = place.command(args);
        command.current_dir(&folder).env_remove("KVORUM_CACHE_DIR");
        Ran::of(command.output().unwrap())
    };
    run(&["exercise", "start", "2.1", "--lang", "java"]).ends_with(0);
    let file = folder.join(JAVA_FILE);
    std::fs::write(file.with_file_name("Helper.java"), "class Helper {}").unwrap();
    let uses_helper = format!(
        "{}\nclass Other extends Helper {{}}\n",
        solution(Language::Java)
    );
    std::fs::write(file, uses_helper).unwrap();
    run(&["exercise", "check", "2.1"]).ends_with(0);
}
