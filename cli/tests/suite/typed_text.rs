//! Tests that typed text stays text: an interview loses none of it, and a file name can't control the terminal.

use std::fs;

use crate::command::pty::Typist;
use crate::command::{Place, Ran};

const INTERVIEW: [&str; 5] = ["interview", "--scenario", "kv", "--phase", "api"];
const JOURNAL: &str = "interviews/kv-1/answers.jsonl";

fn saved_answers(place: &Place) -> Vec<String> {
    let journals = kvorum_lessons::interview::journal::Journal::all(&place.path("interviews"));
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
fn an_answer_is_the_same_in_every_encoding_whether_piped_or_edited() {
    let text = "#1 is “café”.\r\n# €5";
    let utf16 = Vec::from_iter(
        format!("\u{feff}{text}")
            .encode_utf16()
            .flat_map(u16::to_le_bytes),
    );
    for (text, bytes) in [
        (text, text.as_bytes()),
        (text, &utf16),
        (text, b"#1 is \x93caf\xE9\x94.\r# \x805"),
        // Shift-JIS, EUC-JP, GBK, EUC-KR, Windows-1251, and three lines in Windows-1252.
        ("キーをハッシュで分散します。", b"\x83L\x81[\x82\xF0\x83n\x83b\x83V\x83\x85\x82\xC5\x95\xAA\x8EU\x82\xB5\x82\xDC\x82\xB7\x81B"),
        ("Raft で複製します。", b"Raft \xA4\xC7\xCA\xA3\xC0\xBD\xA4\xB7\xA4\xDE\xA4\xB9\xA1\xA3"),
        ("我会使用一致性哈希。", b"\xCE\xD2\xBB\xE1\xCA\xB9\xD3\xC3\xD2\xBB\xD6\xC2\xD0\xD4\xB9\xFE\xCF\xA3\xA1\xA3"),
        ("복제본은 세 개입니다.", b"\xBA\xB9\xC1\xA6\xBA\xBB\xC0\xBA \xBC\xBC \xB0\xB3\xC0\xD4\xB4\xCF\xB4\xD9."),
        ("Три реплики на ключ.", b"\xD2\xF0\xE8 \xF0\xE5\xEF\xEB\xE8\xEA\xE8 \xED\xE0 \xEA\xEB\xFE\xF7."),
        ("“Déjà vu” — naïve, £5 ± ½", b"\x93D\xE9j\xE0 vu\x94 \x97 na\xEFve, \xA35 \xB1 \xBD"),
        ("São três réplicas, ¿señor?", b"S\xE3o tr\xEAs r\xE9plicas, \xBFse\xF1or?"),
        ("———— ÄÖÜß", b"\x97\x97\x97\x97 \xC4\xD6\xDC\xDF"),
    ] {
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
