//! Tests that a failed check leaves a test that a debugger can stop in, and that scripts run on the learner's code.
//!
//! With `FULL=1`, every mutant of every exercise is tried. `EXERCISE=3.4` limits that to one exercise, and `SEED=`
//! changes the random cases.

#![allow(
    clippy::disallowed_methods,
    reason = "tests prepare real files for the command"
)]

use std::io::Write as _;
use std::path::PathBuf;
use std::process::{Command, Stdio};

use kvorum_course::exercise::{Exercise, Language, Layer, Workshop, exercises, find};

use crate::command::{Place, Ran};

/// The parts of JUnit that the generated tests use, and a runner for one class.
const JUNIT: [(&str, &str); 3] = [
    (
        "Test.java",
        "package org.junit.jupiter.api; import java.lang.annotation.*;
         @Retention(RetentionPolicy.RUNTIME) public @interface Test {}",
    ),
    (
        "Timeout.java",
        "package org.junit.jupiter.api;
         public @interface Timeout { enum ThreadMode { SEPARATE_THREAD } long value(); ThreadMode threadMode(); }",
    ),
    (
        "Run.java",
        "class Run { public static void main(String[] names) throws Exception {
           var make = Class.forName(names[0]).getDeclaredConstructor();
           make.setAccessible(true);
           for (var method : make.getDeclaringClass().getDeclaredMethods()) {
             if (method.isAnnotationPresent(org.junit.jupiter.api.Test.class)) {
               method.setAccessible(true);
               try { method.invoke(make.newInstance()); System.out.println(\"1 passed\"); }
               catch (java.lang.reflect.InvocationTargetException failed) {
                 failed.getCause().printStackTrace(System.out);
                 System.out.println(\"1 failed\");
                 System.exit(1);
         }}} System.exit(0); }}",
    ),
];

/// Returns a Python that has pytest: the one that `tests/run` sets up, if it exists.
fn python_with_pytest() -> &'static str {
    let own = concat!(env!("CARGO_MANIFEST_DIR"), "/../.venv/bin/python");
    match std::path::Path::new(own).exists() {
        true => own,
        false => "python3",
    }
}

/// A learner's folder with one exercise.
struct Desk {
    place: Place,
    exercise: &'static Exercise,
    language: Language,
}

impl Desk {
    /// Returns `None` if the language's tools aren't installed.
    fn new(number: &str, language: Language) -> Option<Self> {
        let tool: &[&str] = match language {
            Language::Python => &[python_with_pytest(), "-m", "pytest", "--version"],
            Language::Java => &["javac", "--version"],
        };
        let version = Command::new(tool[0]).args(&tool[1..]).output().ok()?;
        let desk = version.status.success().then(|| Self {
            place: Place::new(),
            exercise: find(number).unwrap(),
            language,
        })?;
        let start = ["exercise", "start", number, "--lang", language.name()];
        desk.place.run(&start).ends_with(0);
        Some(desk)
    }

    fn workshop(&self) -> Workshop {
        Workshop::discover(&self.place.path(""), 0).unwrap()
    }

    fn save(&self, code: &str) {
        std::fs::write(self.workshop().file(self.exercise, self.language), code).unwrap();
    }

    fn solution(&self) -> &'static str {
        self.exercise.solution(self.language)
    }

    /// Returns the first mutant that `layer` catches.
    fn mutant(&self, layer: Layer) -> String {
        let mut mutants = self.exercise.card.mutants.iter();
        let mutant = mutants.find(|mutant| mutant.caught_by == layer).unwrap();
        mutant
            .apply_to_solution(self.solution(), self.language)
            .unwrap()
    }

    fn check(&self) -> Ran {
        let seed = std::env::var("SEED").unwrap_or_else(|_| "1".to_owned());
        let number = &self.exercise.card.number;
        self.place
            .run(&["exercise", "check", number, "--seed", &seed])
    }

    fn failure_test(&self) -> PathBuf {
        let test = self.workshop().failure_test(self.exercise, self.language);
        test.expect("a failed check saves a test")
    }

    fn python(&self) -> Command {
        let mut python = Command::new(python_with_pytest());
        python.arg("-B").env("PYTHONHASHSEED", "0");
        python.current_dir(self.place.path(""));
        python
    }

    fn run_failure_test(&self) -> Ran {
        let test = self.failure_test();
        if self.language == Language::Python {
            let pytest = self
                .python()
                .args(["-m", "pytest", "-q"])
                .arg(test)
                .output();
            return Ran::of(pytest.unwrap());
        }
        let (project, classes) = (self.workshop().maven_project(), self.place.path("classes"));
        let tests = project.join("src/test/java");
        let mut javac = Command::new("javac");
        javac.args([
            "-nowarn",
            "-J-XX:TieredStopAtLevel=1",
            "-encoding",
            "UTF-8",
            "-d",
        ]);
        javac
            .arg(&classes)
            .arg("-sourcepath")
            .arg(&tests)
            .arg(&test);
        javac.arg(tests.join("kvorum/Harness.java"));
        javac.args(JUNIT.map(|(name, text)| self.place.write(name, text)));
        javac.arg(self.workshop().file(self.exercise, self.language));
        Ran::of(javac.output().unwrap()).ends_with(0);
        let class = test.strip_prefix(&tests).unwrap().with_extension("");
        let class = class
            .to_str()
            .unwrap()
            .replace(std::path::MAIN_SEPARATOR, ".");
        let mut java = Command::new("java");
        java.args(["-ea", "-cp"]).arg(classes).args(["Run", &class]);
        Ran::of(java.current_dir(project).output().unwrap())
    }

    /// Checks `wrong`, and returns the test that fails on it and passes on the reference solution.
    #[track_caller]
    fn reproduces(&self, wrong: &str) -> String {
        self.save(wrong);
        let mut checked = self.check().ends_with(1);
        // The first check of an exercise in levels may only reveal the level that has the mistake.
        if !checked.out.contains("Debug: ") {
            checked = self.check().ends_with(1);
        }
        checked.says("Debug: ");
        let test = std::fs::read_to_string(self.failure_test()).unwrap();
        let failed = self.run_failure_test();
        assert!(failed.out.contains("1 failed"), "{test}\n{failed:#?}");
        let is_rejected = [
            "the rule can't judge",
            "there is no rule",
            "invalid request",
        ];
        assert!(
            !is_rejected.iter().any(|it| failed.out.contains(it)),
            "{failed:#?}"
        );
        self.save(self.solution());
        let fixed = self.run_failure_test();
        assert!(fixed.out.contains("1 passed"), "{test}\n{fixed:#?}");
        test
    }

    fn run_script(&self, script: &str, more: &[&str]) -> Ran {
        self.place.write("my.kv", script);
        let run = ["exercise", "run", &self.exercise.card.number, "my.kv"];
        self.place.run(&[&run, more].concat())
    }
}

#[test]
fn each_kind_of_failure_becomes_a_pytest_test_that_passes_after_the_fix() {
    for (number, layer, shape) in [
        ("2.1", Layer::Examples, "assert_result(result, "),
        ("7.4", Layer::Properties, "solution.assert_rule("),
        ("5.1", Layer::Cluster, "solution.run_script("),
        ("9.4", Layer::Growth, "solution.assert_time_complexity()"),
        ("4.6", Layer::Engine, "solution.assert_thread_safe("),
    ] {
        let Some(desk) = Desk::new(number, Language::Python) else {
            return;
        };
        let test = desk.reproduces(&desk.mutant(layer));
        assert!(test.contains(shape), "{test}");
    }
}

#[test]
fn a_failed_single_node_test_of_raft_can_be_played() {
    for (number, language, layer) in [
        ("3.4", Language::Python, Layer::Properties),
        ("3.5", Language::Python, Layer::Examples),
        ("3.5", Language::Java, Layer::Properties),
    ] {
        let Some(desk) = Desk::new(number, language) else {
            continue;
        };
        desk.save(&desk.mutant(layer));
        let command = format!("exercise run {number} --play");
        desk.check().ends_with(1).says(&command);
        let run = ["exercise", "run", number, "--html", "run.html"];
        desk.place.run(&run).ends_with(1).says("wrong result");
        let page = std::fs::read_to_string(desk.place.path("run.html")).unwrap();
        for shown in [r#""kind":"failure""#, r#""role":"follower""#, "(term="] {
            assert!(page.contains(shown), "{number} lacks {shown}");
        }
        desk.save(desk.solution());
        desk.place.run(&run).ends_with(0);
        if language == Language::Python {
            desk.run_script("test Nothing", &[])
                .ends_with(2)
                .complains("no single-node test");
            desk.run_script("test Nothing\nheal", &[])
                .ends_with(2)
                .complains("only command");
        }
    }
}

#[test]
fn a_failure_that_torture_finds_in_a_raft_cluster_becomes_a_test() {
    let Some(desk) = Desk::new("3.4", Language::Python) else {
        return;
    };
    desk.save(&format!(
        "{}\nRaftElection.on_message = lambda *_: None\n",
        desk.solution()
    ));
    let torture = desk.place.run(&["exercise", "torture", "3.4"]);
    torture
        .ends_with(1)
        .says("RequestVote(term=")
        .says("Debug: ");
    desk.run_failure_test().says("Liveness is violated");
    desk.save(desk.solution());
    desk.run_failure_test().says("1 passed");
}

#[test]
fn a_failure_of_a_java_node_in_a_package_becomes_a_junit_test() {
    let Some(desk) = Desk::new("10.3", Language::Java) else {
        return;
    };
    let packaged = |code: &str| format!("package my.store;\n{code}");
    desk.save(&packaged(&desk.mutant(Layer::Cluster)));
    desk.check()
        .ends_with(1)
        .says("test -Dtest=TinyDynamoFailureTest");
    desk.run_failure_test().says("violated a guarantee");
    desk.save(&packaged(desk.solution()));
    desk.run_failure_test().says("1 passed");
}

#[test]
fn every_mutant_becomes_a_test_that_passes_after_the_fix() {
    if std::env::var_os("FULL").is_none() {
        return;
    }
    let chosen = std::env::var("EXERCISE").ok();
    let all = exercises().iter().map(|exercise| &exercise.card);
    for card in all.filter(|card| chosen.as_ref().is_none_or(|it| *it == card.number)) {
        let desks = Language::ALL.map(|language| Desk::new(&card.number, language));
        for desk in desks.iter().flatten() {
            // Each Java test needs a compiler run, so only the last mutant is tried there.
            let count = if desk.language == Language::Java {
                1
            } else {
                usize::MAX
            };
            for mutant in card.mutants.iter().rev().take(count) {
                desk.reproduces(
                    &mutant
                        .apply_to_solution(desk.solution(), desk.language)
                        .unwrap(),
                );
            }
        }
    }
}

#[test]
fn a_failure_that_needs_earlier_cases_is_reproduced_too() {
    let Some(desk) = Desk::new("9.4", Language::Python) else {
        return;
    };
    let shared = "\n_Right, _made = LruCache, []\n\n\
                  def LruCache(size):\n    _made.append(size)\n    return _Right(size + (len(_made) > 30))\n";
    let test = desk.reproduces(&format!("{}{shared}", desk.solution()));
    assert!(test.contains("solution.run_checks("), "{test}");
}

#[test]
fn a_call_that_is_only_too_slow_fails_its_test_too() {
    let Some(desk) = Desk::new("2.2", Language::Python) else {
        return;
    };
    let slow = "\nimport time\n_right = jump_hash\ndef jump_hash(*all):\n    end = time.process_time() + 3\n    \
                while time.process_time() < end: pass\n    return _right(*all)\n";
    desk.reproduces(&format!("{}{slow}", desk.solution()));
}

#[test]
fn a_check_ignores_a_breakpoint_that_is_left_in_the_code() {
    let Some(desk) = Desk::new("2.1", Language::Python) else {
        return;
    };
    desk.save(&format!("{}\nbreakpoint()\n", desk.solution()));
    desk.check().ends_with(0);
}

#[test]
fn pdb_stops_inside_the_learners_node_on_a_failure_from_the_capstone() {
    let Some(desk) = Desk::new("10.3", Language::Python) else {
        return;
    };
    let majority = "if 2 * len(pending.answers) <= len(self.env.owners(pending.cart)):";
    let wrong = desk.solution().replace(majority, "if not pending.answers:");
    desk.save(&wrong);
    desk.check()
        .ends_with(1)
        .says("pytest kvorum-exercises/10.3-tiny-dynamo/test_failure_10_3.py")
        .says("The last messages:")
        .says("Held(request=")
        .says("exercise run 10.3 --play")
        .says("exercise torture 10.3");
    desk.place
        .run(&["exercise", "run", "10.3"])
        .ends_with(1)
        .says("violated a guarantee");

    let stop = "if pending.op == \"get\" or";
    desk.save(&wrong.replace(stop, &format!("breakpoint()\n        {stop}")));
    let mut pytest = desk.python();
    pytest.args(["-m", "pytest", "-q"]).arg(desk.failure_test());
    let pytest = pytest.env_remove("PYTHONBREAKPOINT").stdin(Stdio::piped());
    let mut pytest = pytest.stdout(Stdio::piped()).spawn().unwrap();
    let typed = "p f'{type(self).__name__} has {len(pending.answers)} answer'\n\
                 !import sys; sys.breakpointhook = lambda: None\ncontinue\n";
    let mut keyboard = pytest.stdin.take().unwrap();
    keyboard.write_all(typed.as_bytes()).unwrap();
    drop(keyboard);
    Ran::of(pytest.wait_with_output().unwrap())
        .says("tiny_dynamo.py(")
        .says(")answered()")
        .says("TinyDynamo has 1 answer")
        .says("violated a guarantee");

    desk.save(desk.solution());
    desk.run_failure_test().says("1 passed");
    desk.place.run(&["exercise", "run", "10.3"]).ends_with(0);
}

#[test]
fn the_supplied_tests_accept_the_types_that_the_check_accepts() {
    let Some(desk) = Desk::new("2.1", Language::Python) else {
        return;
    };
    let generator = "\n__all__ = []\n_list = Ring.preference_list\n\
                     Ring.preference_list = lambda *all: (node for node in _list(*all))\n";
    let supplied = || {
        let mut pytest = desk.python();
        pytest.args([
            "-m",
            "pytest",
            "-q",
            "-k",
            "not whole_check",
            "kvorum-exercises",
        ]);
        Ran::of(pytest.output().unwrap())
    };
    supplied().ends_with(1);
    desk.save(&format!("{}{generator}", desk.solution()));
    desk.check().ends_with(0);
    supplied().ends_with(0);
}

#[test]
fn a_learners_script_runs_on_their_node() {
    let Some(desk) = Desk::new("10.3", Language::Python) else {
        return;
    };
    desk.place
        .run(&["exercise", "run", "10.3"])
        .ends_with(2)
        .complains("name a script");
    let script = "isolate n1\nadd cart1 tea via n4 -> ok\nget cart1 via n5 -> tea\nsettle\n";
    desk.run_script(script, &[])
        .ends_with(1)
        .says("did not respond");
    desk.save(desk.solution());
    desk.run_script(script, &["--html", "run.html"])
        .ends_with(0)
        .says("passed");
    assert!(
        desk.place
            .read("run.html")
            .contains("Read(request=1, cart='cart1')")
    );
    desk.run_script(&script.replace("-> tea", "-> milk"), &[])
        .ends_with(1)
        .says("my.kv:3");
    desk.run_script("heal\nkill n9", &[])
        .ends_with(2)
        .complains("my.kv:2")
        .complains("n1 to n5");
}

#[test]
fn a_learners_script_runs_through_their_cache() {
    let Some(desk) = Desk::new("9.2", Language::Python) else {
        return;
    };
    desk.save(desk.solution());
    desk.run_script("put k1 a\nkill n2\nget k1", &[])
        .ends_with(0);
    for invalid in ["get k1\nget cart", "get k1\nkill n77"] {
        desk.run_script(invalid, &[])
            .ends_with(2)
            .complains("my.kv:2");
    }
}

#[test]
fn a_learners_script_runs_on_their_part_of_a_node() {
    let Some(desk) = Desk::new("2.1", Language::Python) else {
        return;
    };
    let script = "cluster nodes=5\nput cart milk -> ok\nget cart -> milk\n";
    desk.run_script(script, &[]).ends_with(1).says("ring.py");
    desk.save(desk.solution());
    desk.run_script(script, &[]).ends_with(0).says("-> milk");
    desk.run_script("gte cart", &[])
        .ends_with(2)
        .complains("my.kv:1");
    desk.place
        .run(&["exercise", "run", "2.2"])
        .ends_with(2)
        .complains("10.3");
}

#[test]
fn a_failure_of_one_raft_node_suggests_torture() {
    let Some(desk) = Desk::new("3.5", Language::Python) else {
        return;
    };
    let torture = "kvorum exercise torture 3.5";
    let refused = desk.place.run(&["exercise", "run", "3.5"]);
    refused.ends_with(2).complains(torture);
    desk.check().ends_with(1).says(torture);
}

#[test]
fn a_recording_of_raft_nodes_has_their_states_and_named_fields() {
    let desks = Language::ALL.map(|language| Desk::new("3.5", language));
    for desk in desks.iter().flatten() {
        desk.save(desk.solution());
        desk.run_script("settle", &["--html", "run.html"])
            .ends_with(0);
        let page = desk.place.read("run.html");
        for part in [
            r#""role":"leader""#,
            r#""commit":1"#,
            "prevIndex=0 prevTerm=0 entries=1 commit=0",
        ] {
            assert!(page.contains(part), "{part}");
        }
    }
}
