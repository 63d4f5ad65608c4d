//! Tests that typed text stays text: an interview loses none of it, and a file name can't control the terminal.
#![expect(clippy::disallowed_methods, reason = "these tests read real files")]

use std::fs;

use crate::command::pty::Typist;
use crate::command::{Place, Ran};

const INTERVIEW: [&str; 5] = ["interview", "--scenario", "kv", "--phase", "api"];
const JOURNAL: &str = "interviews/kv-1/answers.jsonl";

fn saved_answers(place: &Place) -> Vec<String> {
    let journals = kvorum_course::interview::journal::Journal::all(&place.path("interviews"));
    let answers = journals[0].1.transcript.answers();
    answers
        .iter()
        .map(|answer| answer.text.to_owned())
        .collect()
}

/// Runs the interview with a shell script as the editor.
fn with_editor(place: &Place, script: &str, input: &str) -> Ran {
    place.write("editor", script);
    let input = fs::File::options()
        .read(true)
        .open(place.write("input", input))
        .unwrap();
    let mut command = place.command(&INTERVIEW);
    Ran::of(
        command
            .env("VISUAL", "sh editor")
            .stdin(input)
            .output()
            .unwrap(),
    )
    .ends_with(0)
}

#[test]
fn every_line_that_is_not_a_command_is_part_of_the_answer() {
    let place = Place::new();
    let answer = format!(
        "/v1/kv/{{key}}\n/carts\n# note\n    indented\nq\n?\n{}",
        "x".repeat(20_000)
    );
    let ran = place.feed(
        &INTERVIEW,
        format!("{answer}\n/pause\nwhile paused\n/stop\n"),
    );
    ran.ends_with(0).says("/carts isn't a command");
    assert_eq!(saved_answers(&place), [format!("{answer}\nwhile paused")]);
}

#[test]
fn an_answer_is_the_same_in_utf8_and_utf16_whether_piped_or_edited() {
    let text = "#1 is “café”.\r\n# €5";
    let utf16 = Vec::from_iter(
        format!("\u{feff}{text}")
            .encode_utf16()
            .flat_map(u16::to_le_bytes),
    );
    for bytes in [text.as_bytes(), &utf16] {
        let (piped, edited) = (Place::new(), Place::new());
        piped.feed(&INTERVIEW, bytes).ends_with(0);
        edited.write("text", bytes);
        with_editor(&edited, "cp text \"$1\"", "/edit\n");
        for place in [piped, edited] {
            assert_eq!(saved_answers(&place), [text.replace('\r', "")]);
        }
    }
}

#[test]
fn an_answer_in_a_legacy_encoding_is_reported_and_not_lost() {
    let (piped, edited, bytes) = (Place::new(), Place::new(), b"caf\xE9 au lait");
    piped
        .feed(&INTERVIEW, bytes)
        .ends_with(0)
        .says("Save the input as UTF-8");
    assert_eq!(saved_answers(&piped), ["caf\u{fffd} au lait"]);

    edited.write("text", bytes);
    with_editor(
        &edited,
        "cp text \"$1\"; printf %s \"$1\" >name",
        "Typed\n/edit\n",
    )
    .says("line 1, column 4: not UTF-8 text");
    assert_eq!(saved_answers(&edited), ["Typed"]);
    let draft = edited.path(&edited.read("name"));
    assert_eq!(fs::read(draft).unwrap(), bytes);
}

#[test]
fn the_editor_starts_on_a_system_without_sh() {
    let place = Place::new();
    place.write("editor", "echo 'Written without sh.' >>\"$1\"");
    let input = place.write("input", "/edit\n/stop\n");
    let mut command = place.command(&["interview", "--scenario", "kv", "--phase", "api"]);
    command
        .env("PATH", place.path("empty"))
        .env("VISUAL", "/bin/sh editor")
        .stdin(fs::File::options().read(true).open(input).unwrap());
    Ran::of(command.output().unwrap()).ends_with(0);
    place
        .run(&["interview", "--export-prompt"])
        .says("Written without sh.");
}

#[test]
fn a_draft_survives_an_editor_that_fails_or_saves_late() {
    let place = Place::new();
    with_editor(&place, "printf %s \"$1\" >name; exit 1", "/edit\n")
        .says("failed")
        .says("There's no answer in");
    let draft = place.read("name");
    place.write(&draft, format!("# Above\n{}# Below\n", place.read(&draft)));
    with_editor(&place, "", "Typed\n/edit\n/edit\n");
    assert_eq!(saved_answers(&place), ["Typed\n# Above\n\n# Below"]);
}

#[test]
fn an_answer_over_the_limit_can_be_shortened() {
    let place = Place::new();
    let input = format!("First\n{}\nLast\n\n/edit\n", "x".repeat(70_000));
    with_editor(&place, "grep -v xxx \"$1\" >short; mv short \"$1\"", &input)
        .says("longer than 65536 bytes");
    assert_eq!(saved_answers(&place), ["First\nLast"]);
}

#[test]
fn a_write_that_is_torn_inside_a_character_loses_no_earlier_answer() {
    let place = Place::new();
    place.feed(&INTERVIEW, "Two calls.\n\n").ends_with(0);
    place.write(
        JOURNAL,
        [place.read(JOURNAL).as_bytes(), b"{\"text\":\"caf\xC3"].concat(),
    );
    assert_eq!(saved_answers(&place), ["Two calls."]);
}

#[test]
fn text_that_is_typed_or_pasted_while_the_speaking_timer_runs_is_kept() {
    for keys in ["Two calls.\r", "\x1b[200~Two calls.\x1b[201~\r"] {
        let place = Place::new();
        let mut typist = Typist::start(place.command(&INTERVIEW), 80);
        typist.sees(" > ");
        typist.types("\r");
        typist.sees("Speaking for");
        typist.types(keys);
        typist.sees(" > ");
        typist.types("/stop\r");
        assert_eq!(typist.ends().0, Some(0));
        assert_eq!(saved_answers(&place), ["Two calls."]);
    }
}

#[test]
fn no_command_prints_the_control_characters_of_a_file_name() {
    for line in [
        "ring --svg NAME",
        "ring NAME",
        "run script.kv --svg NAME",
        "run script.kv --html NAME",
        "run NAME",
        "man --out NAME",
        "torture --seed 1 --history NAME",
        "store verify NAME",
        "restore backup --nodes 1 --data NAME",
        "serve --nodes 1 --port 0 --stop-on-eof --data NAME",
        "progress import NAME",
        "--db NAME quiz --lesson 2",
        "--db NAME quiz --exam",
        "--db NAME speak",
        "--db NAME/db interview --phase failures",
    ] {
        let place = Place::new();
        place.write("script.kv", "put cart milk\n");
        place.write(
            "backup",
            include_bytes!("../../../tests/live/fixtures/raft-1/cluster.backup"),
        );
        let named = line.replace("NAME", "§\x1b[2J\x07\u{9b}");
        let mut command = place.command(&Vec::from_iter(named.split(' ')));
        let ran = Ran::of(command.env("CLICOLOR_FORCE", "1").output().unwrap());
        let shown = ran.out + &ran.err;
        assert!(shown.contains('§'), "{line}: {shown:?}");
        assert!(
            !shown.contains("\x1b[2J") && !shown.contains(['\x07', '\u{9b}']),
            "{line}: {shown:?}"
        );
    }
}

#[test]
fn an_import_in_another_format_names_the_cause() {
    let plan = r#"{"plan":{"at_ms":1,"interview_ms":2,"minutes":30}}"#;
    for (text, cause) in [
        (format!("[\n{plan}\n]"), "JSON array"),
        (format!("[{}]", vec![plan; 2000].join(",")), "longer than"),
        (plan.replace('{', "{\n"), "several lines"),
        (format!("{plan},\n{plan}"), "a comma"),
        ("at_ms,minutes\n1,30".to_owned(), "not a JSON object"),
    ] {
        let ran = Place::new().feed(&["progress", "import", "-"], text);
        ran.ends_with(2).complains(cause).complains("JSON Lines");
    }
    let ran = Place::new().feed(&["progress", "import", "-"], plan.replace("30", "NaN"));
    ran.ends_with(2)
        .complains("column 47: this is not valid JSON");
}
