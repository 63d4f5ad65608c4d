//! Tests that closing the output pipe early, as in `kvorum ring | head -1`, causes neither an error nor a panic.

use std::io::{BufRead as _, BufReader, Read as _};

use crate::command::Place;

fn leaves_after_one_line(args: &[&str]) {
    let place = Place::new();
    let mut command = place.command(args);
    // If `KVORUM_DB` named a missing file, the command would print a note on standard error.
    let mut child = command.env_remove("KVORUM_DB").spawn().unwrap();
    let mut first = String::new();
    BufReader::with_capacity(1, child.stdout.take().unwrap())
        .read_line(&mut first)
        .unwrap();
    // The reader has been dropped by now, which closed the pipe.
    let code = child.wait().unwrap().code();
    let mut said = String::new();
    child
        .stderr
        .take()
        .unwrap()
        .read_to_string(&mut said)
        .unwrap();
    assert_eq!(code, Some(0), "{args:?}: {said}");
    assert_eq!(said, "", "{args:?}");
}

#[test]
fn commands_exit_cleanly_on_a_broken_pipe() {
    leaves_after_one_line(&["ring", "--nodes", "100", "--tokens", "8"]);
    // This output exceeds the pipe buffer, so the command is still writing when the pipe closes.
    leaves_after_one_line(&["torture", "--seed", "1", "--steps", "16384", "--script"]);
    leaves_after_one_line(&["completions", "bash"]);
    leaves_after_one_line(&["man"]);
    leaves_after_one_line(&["tour"]);
    leaves_after_one_line(&["speak", "--lesson", "2", "--count", "99"]);
    leaves_after_one_line(&["--help"]);
}
