//! Tests `kvorum cluster` in a terminal: Ctrl-C interrupts only the current command, Tab completes words, and the
//! history is saved.

#![cfg(unix)]

use crate::command::Place;
use crate::command::pty::Typist;

const PROMPT: &str = "kvorum> ";

/// Starts `kvorum cluster` and waits for its first prompt.
fn session(place: &Place) -> Typist {
    let mut typist = Typist::start(place.command(&["cluster"]), 80);
    typist.sees(PROMPT);
    typist
}

#[test]
fn ctrl_c_interrupts_the_command_and_keeps_the_cluster_running() {
    let place = Place::new();
    let mut typist = session(&place);
    typist.types("put cart milk\r");
    typist.sees("-> ok");
    // Interrupt twice, to check that the handler still works after the first Ctrl-C.
    for long in ["run 10d", "load 1000000"] {
        typist.types(&format!("{long}\r"));
        typist.sees(long);
        std::thread::sleep(std::time::Duration::from_millis(500));
        typist.interrupts();
        typist.sees("interrupted; the cluster keeps its current state");
        typist.sees(PROMPT);
        typist.types("get cart\r");
        typist.sees("-> milk");
    }
    typist.types("exit\r");
    assert_eq!(typist.ends().0, Some(0));
}

#[test]
fn history_is_saved_after_each_line_and_stays_bounded() {
    let place = Place::new();
    let old: String = (0..1_000).map(|line| format!("put old {line}\n")).collect();
    place.write("cluster-history.txt", format!("#V2\n{old}"));
    let mut typist = session(&place);
    for value in ["milk", "eggs"] {
        typist.types(&format!("put cart {value}\r"));
        typist.sees("-> ok");
    }
    // Kill the session. Its lines must already be in the history file.
    drop(typist);
    let kept = place.read("cluster-history.txt");
    assert!(kept.ends_with("put cart milk\nput cart eggs\n"), "{kept}");
    assert_eq!(kept.lines().count(), 1_001, "the version, and 1000 lines");
}

#[test]
fn lines_fit_a_narrow_terminal_and_stay_at_80_columns_on_a_wide_one() {
    let place = Place::new();
    for args in [&[][..], &["ring"], &["progress"]] {
        for (columns, most) in [(52, 52), (240, 80)] {
            let mut typist = Typist::start(place.command(args), columns);
            let mut shown = String::new();
            if args.is_empty() {
                // The path waits for a choice, so answer with Ctrl-D.
                shown = typist.sees("> ");
                typist.types("\u{4}");
            }
            let (code, rest) = typist.ends();
            shown.push_str(&rest.replace("\u{1b}[?2004l", ""));
            let shown = shown.replace("\u{1b}[?2004h", "");
            assert_eq!(code, Some(0), "{shown}");
            let widest = shown.lines().map(|line| line.trim_end().chars().count());
            let widest = widest.max().unwrap();
            assert!(widest <= most, "{args:?} at {columns} columns: {shown}");
            assert!(widest > most / 2, "{args:?} at {columns} columns: {shown}");
        }
    }
}

#[test]
fn a_question_fits_a_narrow_terminal() {
    let place = Place::new();
    let command = place.command(&["quiz", "--lesson", "2", "--seed", "1"]);
    let mut typist = Typist::start(command, 50);
    let mut shown = typist.sees("> ");
    typist.types("\u{4}");
    shown.push_str(&typist.ends().1);
    assert!(shown.lines().count() > 5, "{shown}");
    // Remove the escape code that enables bracketed paste, because it takes up no screen width.
    for line in shown.replace("\u{1b}[?2004h", "").lines() {
        assert!(line.trim_end().chars().count() <= 50, "{line:?} in {shown}");
    }
}

#[test]
fn tab_completes_keywords_and_nodes_of_the_current_cluster() {
    let place = Place::new();
    let mut typist = session(&place);
    typist.types("show mem\t\r");
    typist.sees("n5");
    typist.sees(PROMPT);
    typist.types("cluster nodes=1\r");
    typist.sees("-> ok");
    typist.types("kill \t\r");
    typist.sees("kill n1");
    typist.sees("-> ok");
}

#[test]
fn aliases_run_and_show_the_canonical_command() {
    let place = Place::new();
    let mut typist = session(&place);
    typist.types("put cart milk W=1\r");
    typist.sees("same as put cart milk write=1");
    typist.sees("-> ok");
    typist.types("partition n1 | n2 n3 n4 n5\r");
    typist.sees("-> ok");
    typist.types("status\r");
    typist.sees("same as show members");
    typist.sees("Active faults:");
    typist.sees("partition n1 | n2 n3 n4 n5.");
    typist.types("del cart\r");
    typist.sees("same as delete cart");
}
