//! Runs the lessons' demonstration scripts and checks that every result that they state is correct.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use kvorum::script::{RunOptions, check, run};

/// The numbers of the lessons that must have a demonstration script.
const LESSONS: [u32; 10] = [1, 2, 3, 4, 5, 6, 7, 8, 9, 10];

/// Returns the paths of each lesson's scripts, keyed by lesson number and sorted by name.
fn scripts() -> BTreeMap<u32, Vec<PathBuf>> {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("../lessons");
    let mut found: BTreeMap<u32, Vec<PathBuf>> = BTreeMap::new();
    for folder in std::fs::read_dir(root).unwrap() {
        let folder = folder.unwrap();
        let name = folder.file_name().into_string().unwrap();
        let number = name
            .split('-')
            .next()
            .and_then(|number| number.parse().ok());
        let Some(number) = number else { continue };
        let files = std::fs::read_dir(folder.path()).unwrap();
        let files = files.map(|file| file.unwrap().path());
        let scripts = files.filter(|path| path.extension().is_some_and(|end| end == "kv"));
        found.entry(number).or_default().extend(scripts);
    }
    found.values_mut().for_each(|paths| paths.sort());
    found
}

/// Returns a script's path as shown in messages, such as `lessons/03-replication/latency.kv`.
fn named(path: &Path) -> String {
    let parts: Vec<_> = path
        .iter()
        .rev()
        .take(2)
        .map(|part| part.to_string_lossy())
        .collect();
    format!("lessons/{}/{}", parts[1], parts[0])
}

#[test]
fn every_lesson_with_a_demonstration_has_its_script() {
    let found = scripts();
    for lesson in LESSONS {
        assert!(
            found.get(&lesson).is_some_and(|paths| !paths.is_empty()),
            "lesson {lesson} has no script"
        );
    }
}

#[test]
fn every_line_of_every_demonstration_passes() {
    let mut broken = Vec::new();
    for path in scripts().values().flatten() {
        let (name, text) = (named(path), std::fs::read_to_string(path).unwrap());
        let report = match run(&name, &text, &RunOptions::default()) {
            Ok(report) => report,
            Err(wrong) => {
                broken.push(wrong.to_string());
                continue;
            }
        };
        for step in report.steps.iter().filter(|step| !step.ok) {
            let expected = step.expected.as_deref().unwrap_or("ok");
            let detail = step.detail.as_deref().unwrap_or_default();
            broken.push(format!(
                "{name}:{}: {}\n  expected {expected}\n  found    {} {detail}",
                step.line, step.source, step.printed
            ));
        }
    }
    assert!(
        broken.is_empty(),
        "{} lines do not hold:\n{}",
        broken.len(),
        broken.join("\n")
    );
}

#[test]
fn every_demonstration_starts_a_cluster_and_states_an_expected_result() {
    for path in scripts().values().flatten() {
        let (name, text) = (named(path), std::fs::read_to_string(path).unwrap());
        check(&name, &text).unwrap_or_else(|wrong| panic!("{wrong}"));
        // A `cluster` line need not set a seed, because the default seed is fixed too.
        let clusters = text.lines().filter(|line| line.starts_with("cluster "));
        assert!(clusters.count() > 0, "{name} starts no cluster");
        let states = |line: &str| line.starts_with("expect ") || line.contains(" -> ");
        assert!(text.lines().any(states), "{name} states no result");
    }
}

#[test]
fn every_demonstration_is_deterministic() {
    for path in scripts().values().flatten() {
        let (name, text) = (named(path), std::fs::read_to_string(path).unwrap());
        let once = || {
            run(&name, &text, &RunOptions::default())
                .unwrap()
                .trace_hash()
        };
        assert_eq!(once(), once(), "{name}");
    }
}
