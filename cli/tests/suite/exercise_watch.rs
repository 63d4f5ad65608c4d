//! Tests `kvorum exercise watch`: saves trigger checks, the key bindings work, and the terminal is restored on exit.

#![cfg(unix)]
#![allow(clippy::disallowed_methods, reason = "this saves as editors do")]

use crate::command::Place;
use crate::command::pty::Typist;

const FILE: &str = "kvorum-exercises/2.1-ring/ring.py";
const SOLUTION: &str =
    include_str!("../../../lessons/02-consistent-hashing/exercises/ring/python/solution.py");

/// Saves the solution as most editors do, by writing a temporary file and renaming it.
fn save(place: &Place, text: &str) {
    let part = place.write(&format!("{FILE}.part"), text);
    std::fs::rename(part, place.path(FILE)).unwrap();
}

#[test]
fn watch_rechecks_each_save_and_offers_hints_until_the_exercise_passes() {
    let place = Place::new();
    let mut typist = Typist::start(place.command(&["exercise", "watch", "ring"]), 80);
    typist.sees("ring.py contains the task");
    typist.sees("preference_list returned the wrong result");
    typist.sees("q quit");
    assert!(!typist.is_a_shell_s());

    let no_way_round = SOLUTION.replace(" + self._tokens[:first]", "");
    assert_ne!(no_way_round, SOLUTION);
    save(&place, &no_way_round);
    typist.sees("expected [");
    typist.types("h");
    typist.sees("1. ");
    save(&place, "def f(:\n");
    typist.sees("SyntaxError");
    // The next save must cancel a check that hangs.
    save(&place, "while True: pass\n");
    std::thread::sleep(std::time::Duration::from_millis(500));
    save(&place, SOLUTION);
    typist.sees("2.1 The hash ring: passed");
    typist.sees("Next: ");
    typist.sees("] 1 of ");
    let (rows, is_broken) = typist.rows();
    assert!(!is_broken, "{rows:#?}");
    typist.types("l");
    typist.sees("passed");
    typist.types("q");
    assert_eq!(typist.is_over().0, Some(0));
    assert!(typist.is_a_shell_s());
    let (rows, _) = typist.rows();
    let last = rows.iter().rfind(|row| !row.is_empty()).unwrap();
    assert!(
        last.contains("kvorum exercise start"),
        "the keys are gone: {rows:#?}"
    );

    let progress = place.run(&["progress"]).ends_with(0);
    progress.says("exercises: 1 passed, 1 attempted");
}

#[test]
fn ctrl_c_and_signals_restore_the_terminal() {
    let place = Place::new();
    for end in ["key", "-INT", "-TERM"] {
        let mut typist = Typist::start(place.command(&["exercise", "watch", "2.1"]), 80);
        typist.sees("q quit");
        save(&place, "while True: pass\n");
        match end {
            "key" => typist.types("\u{3}"),
            signal => typist.signals(signal),
        }
        assert_eq!(typist.is_over().0, Some(130), "{end}");
        assert!(typist.is_a_shell_s(), "{end}");
    }
}

#[test]
fn without_a_terminal_results_are_plain_text() {
    use std::io::{BufRead as _, BufReader};
    let place = Place::new();
    place.run(&["exercise", "start", "2.1"]).ends_with(0);
    let mut child = place.command(&["exercise", "watch"]).spawn().unwrap();
    let mut lines = BufReader::new(child.stdout.take().unwrap()).lines();
    let mut sees = |text: &str| {
        let line = lines.find(|line| line.as_ref().is_ok_and(|line| line.contains(text)));
        line.unwrap().unwrap()
    };
    let failed = sees("returned the wrong result");
    assert!(!failed.contains('\u{1b}'), "{failed:?}");
    sees("kvorum exercise hint 2.1");
    save(&place, SOLUTION);
    sees("The hash ring: passed");
    sees("Next: ");
    child.kill().unwrap();
    child.wait().unwrap();
}
