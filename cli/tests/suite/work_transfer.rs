//! Exports, imports and resets code, interviews and drafts. `tests/browser/work.test.js` adds the static site.
#![expect(clippy::disallowed_methods, reason = "these tests compare real files")]

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};

use serde_json::{Value, json};

use crate::command::{Place, Ran};

const CHALLENGE: &str = "kvorum-challenges/power-failure.toml";
const PYTHON: &str = "kvorum-exercises/2.1-ring/ring.py";
const JOURNAL: &str = "interviews/kv-1/answers.jsonl";

#[track_caller]
fn run(place: &Place, line: &str) -> Ran {
    place.run(&Vec::from_iter(line.split(' '))).ends_with(0)
}

fn export(place: &Place) -> String {
    run(place, "progress export").out
}

fn import(place: &Place, text: &str) -> Ran {
    place.feed(&["progress", "import", "-"], text)
}

fn say_in_interview(place: &Place, words: &str) {
    let choice = match place.path(JOURNAL).exists() {
        true => ["--open", "kv-1"],
        false => ["--minutes", "45"],
    };
    let args = [&["interview", "--no-model"][..], &choice].concat();
    place
        .feed(&args, format!("{words}\n\n/stop\n"))
        .ends_with(0);
}

fn draw(place: &Place, words: &str) -> Ran {
    place
        .feed(&["challenge", "draw", "--lesson", "2"], words)
        .ends_with(0)
}

/// Returns a learner who has started one of each kind of work, in these words.
fn learner(words: &str) -> Place {
    let place = Place::new();
    run(&place, "challenge start");
    run(&place, "challenge hint");
    place.run(&["challenge", "check"]).ends_with(1);
    place.write(CHALLENGE, format!("# {words}\n{}", place.read(CHALLENGE)));
    run(&place, "exercise start 2.1");
    run(&place, "exercise hint");
    place.write(
        PYTHON,
        format!("# “{words}” 🍊\u{7f}\u{feff}\r\n").repeat(500),
    );
    say_in_interview(&place, words);
    draw(&place, "wal\n");
    place
}

/// Returns the values in an export, by key.
fn work(export: &str) -> BTreeMap<String, Value> {
    let lines = export.lines().filter(|it| it.contains(r#""item":"work/"#));
    let parts = lines.map(|it| serde_json::from_str::<Value>(it).unwrap());
    let text =
        String::from_iter(parts.map(|it| it["attempt"]["answer"].as_str().unwrap().to_owned()));
    let documents = serde_json::Deserializer::from_str(&text).into_iter::<Value>();
    let entry = |it: Value| (it["key"].as_str().unwrap().to_owned(), it["value"].clone());
    documents.map(|it| entry(it.unwrap())).collect()
}

fn files(folder: &Path) -> BTreeMap<PathBuf, Vec<u8>> {
    let paths = fs::read_dir(folder).unwrap().map(|it| it.unwrap().path());
    let read = |path: PathBuf| match path.is_dir() {
        true => files(&path),
        false => [(path.clone(), fs::read(path).unwrap())].into(),
    };
    paths.flat_map(read).collect()
}

/// Returns an export's lines for one item, without a checksum.
fn document(key: &str, value: &Value) -> String {
    let text = json!({ "key": key, "value": value }).to_string();
    String::from_iter(text.as_bytes().chunks(4000).enumerate().map(|(seed, part)| {
        let attempt = json!({
            "at_ms": 0, "kind": "poll", "item": "work/1", "revision": "", "lesson": 99, "seed": seed,
            "answer": str::from_utf8(part).unwrap(), "right": false, "elapsed_ms": 0, "hints": 0, "misconceptions": [],
        });
        format!("{}\n", json!({ "attempt": attempt }))
    }))
}

#[test]
fn all_work_continues_on_another_computer_and_comes_back() {
    let (one, other) = (learner("marmalade"), Place::new());
    import(&other, &export(&one))
        .ends_with(0)
        .says("1 challenge draft, 1 code file, 1 interview and 1 unfinished drawing");
    assert_eq!(work(&export(&other)), work(&export(&one)));
    assert_eq!(other.read(PYTHON), one.read(PYTHON));
    assert!(
        other
            .path("kvorum-exercises/2.1-ring/test_ring.py")
            .exists()
    );
    run(&other, "challenge start power-failure");
    assert_eq!(other.read(CHALLENGE), one.read(CHALLENGE));
    run(&other, "challenge hint").says("Hint 2 of 3");
    run(&other, "exercise hint").says("\n2. ");
    draw(&other, "wal\n").says("Added: Write-ahead log");
    draw(&other, "continue\nvnodes\n").says("Your store so far");
    say_in_interview(&other, "quince");

    let before = work(&export(&one));
    import(&one, &export(&other)).ends_with(0);
    let mut after = work(&export(&one));
    let copies = Vec::from_iter(after.extract_if(.., |key, _| key.starts_with("copy/")));
    assert_eq!(after, work(&export(&other)));
    let (key, drawing) = before.iter().find(|it| it.0.starts_with("drill/")).unwrap();
    let copies = Vec::from_iter(copies.into_iter().map(|it| it.1));
    assert_eq!(copies, [json!({ "key": key, "value": drawing })]);
    run(&one, "interview --export-prompt kv-1")
        .says("marmalade")
        .says("quince");
}

#[test]
fn an_import_keeps_both_versions_and_adds_them_only_once() {
    let (one, other) = (learner("marmalade"), learner("quince"));
    let own = [PYTHON, CHALLENGE, JOURNAL].map(|it| one.read(it));
    import(&one, &export(&other))
        .ends_with(0)
        .says("ring.py.imported-1")
        .says("kv-2");
    assert_eq!([PYTHON, CHALLENGE, JOURNAL].map(|it| one.read(it)), own);
    for file in [PYTHON, CHALLENGE] {
        assert_eq!(one.read(&format!("{file}.imported-1")), other.read(file));
    }
    run(&one, "interview --export-prompt kv-2").says("quince");
    let before = (export(&one), files(one.folder()).len());
    import(&one, &export(&other)).ends_with(0);
    assert_eq!((export(&one), files(one.folder()).len()), before);
}

#[test]
fn a_file_that_changed_on_one_side_wins_in_both_directions() {
    let (one, other) = (Place::new(), Place::new());
    run(&one, "exercise start 2.1");
    let mut earlier = Vec::new();
    // The last edit returns to the first text.
    for (from, to, text) in [
        (&one, &other, "first"),
        (&one, &other, "second"),
        (&other, &one, "third"),
        (&one, &other, "first"),
    ] {
        from.write(PYTHON, text);
        earlier.insert(0, export(from));
        for file in &earlier {
            let ran = import(to, file).ends_with(0);
            assert_eq!(to.read(PYTHON), text);
            assert!(!ran.out.contains("different"), "{ran:#?}");
        }
    }
    assert_eq!(one.read(&format!("{PYTHON}.1")), "second");
}

#[test]
fn an_import_never_brings_the_reset_of_another_device() {
    let (laptop, phone) = (Place::new(), Place::new());
    let is_solved = || run(&laptop, "challenge puzzle").out.contains("solved");
    assert!(!is_solved());
    let solve =
        |place: &Place| place.feed(&["challenge", "puzzle", "stale"], "cut A\nput B\nget A\n");
    solve(&laptop);
    import(&phone, &export(&laptop)).ends_with(0);
    run(&phone, "progress reset --all");
    let reset = export(&phone);
    for text in [&reset, reset.split_once('\n').unwrap().1] {
        import(&laptop, text).ends_with(0);
        assert!(is_solved());
    }

    // The laptop's own reset covers only the answers that it had.
    solve(&phone);
    run(&laptop, "progress reset --all");
    import(&laptop, &reset).ends_with(0);
    assert!(!is_solved());
    import(&laptop, &export(&phone)).ends_with(0);
    assert!(is_solved());
}

#[test]
fn an_ordinary_import_brings_back_no_work_that_a_reset_removed() {
    let (one, other) = (learner("marmalade"), Place::new());
    import(&other, &export(&one)).ends_with(0);
    say_in_interview(&one, "quince");
    run(&one, "progress reset --all");
    let after = work(&export(&one));
    import(&one, &export(&other))
        .ends_with(0)
        .says("Skipped 1 challenge draft, 1 interview");
    assert_eq!(work(&export(&one)), after);
    say_in_interview(&other, "damson");
    import(&one, &export(&other))
        .ends_with(0)
        .says("Imported 1 interview.");
}

#[test]
fn an_export_that_is_cut_between_any_two_lines_is_rejected() {
    let (good, place) = (export(&learner("marmalade")), Place::new());
    let lines = Vec::from_iter(good.split_inclusive('\n'));
    for count in 1..lines.len() {
        import(&place, &lines[..count].concat())
            .ends_with(2)
            .complains("the export is incomplete");
    }
    import(
        &place,
        &good.replacen(r#""version":3"#, r#""version":4"#, 1),
    )
    .ends_with(2)
    .complains("Use the newer Kvorum");
    assert_eq!(export(&place).lines().count(), 1);
    import(&place, &good.repeat(2)).ends_with(0);
    assert_eq!(work(&export(&place)), work(&good));
}

#[test]
fn an_export_has_the_learners_modules_and_tests_and_names_their_other_files() {
    let (one, other) = (Place::new(), Place::new());
    for line in [
        "2.1",
        "2.1 --lang java",
        "3.1 --lang python",
        "3.1 --lang java",
        "9.6 --lang java",
    ] {
        run(&one, &format!("exercise start {line}"));
    }
    run(&one, "exercise reset 2.1 --lang python");
    one.write(PYTHON, "import _hashing");
    one.run(&["exercise", "check", "2.1", "--lang", "python"]);
    let stock = run(&one, "progress export");
    assert_eq!((work(&stock.out).len(), &*stock.err), (2, ""), "{stock:#?}");

    let own = [
        "2.1-ring/_hashing.py",
        "2.1-ring/test_ring.py",
        "java/src/main/java/Hashing.java",
        "java/src/test/java/RingTest.java",
    ]
    .map(|it| format!("kvorum-exercises/{it}"));
    for file in &own {
        one.write(file, format!("mine: {file}"));
    }
    one.write("kvorum-exercises/2.1-ring/notes.txt", "mine");
    say_in_interview(&one, "marmalade");
    one.write("interviews/kv-1/feedback.md", "mine");
    run(&one, "project start");
    run(&one, "interview --copy-scenario mine");
    let ran = run(&one, "progress export")
        .complains("2.1-ring/notes.txt")
        .complains("kv-1/feedback.md")
        .complains("your project in kvorum-project")
        .complains("your scenario in mine");
    import(&other, &ran.out).ends_with(0).says("5 code files");
    for file in &own {
        assert_eq!(other.read(file), one.read(file));
    }
}

#[test]
fn an_incomplete_export_is_written_and_fails() {
    let place = learner("marmalade");
    place.write(PYTHON, "#".repeat(5 << 20));
    let ran = place.run(&["progress", "export", "all.jsonl"]).ends_with(1);
    assert!(!ran.out.contains("code file"), "{ran:#?}");
    ran.says("1 interview")
        .complains("ring.py is larger than 4 MB");
    import(&Place::new(), &place.read("all.jsonl"))
        .ends_with(0)
        .says("This export was incomplete");
}

#[test]
fn a_moved_database_says_that_its_interviews_are_missing() {
    let (old, moved, other) = (Place::new(), Place::new(), Place::new());
    say_in_interview(&old, "marmalade");
    let first: Value = serde_json::from_str(old.read(JOURNAL).lines().next().unwrap()).unwrap();
    let begun_ms = first["at_ms"].as_i64().unwrap();
    let completed = kvorum_quiz::mock_completed("kv", false, begun_ms, begun_ms);
    let record = kvorum_quiz::Record::open(&old.record()).unwrap();
    record.append(&completed).unwrap();
    assert_eq!(run(&old, "progress export").err, "");
    fs::copy(old.record(), moved.record()).unwrap();
    let ran = moved.run(&["progress", "export"]).ends_with(1);
    // A computer that never had the interview can't be blamed for its absence.
    import(&other, &ran.complains("it lacks 1 interview").out).ends_with(0);
    run(&other, "progress export").complains("leaves out 1 interview");
}

#[test]
fn a_damaged_or_oversized_import_changes_nothing() {
    let (good, place) = (export(&learner("marmalade")), Place::new());
    run(&place, "challenge start");
    let before = files(place.folder());
    let without_a_part = good
        .lines()
        .filter(|it| !it.contains(r#""lesson":99,"seed":1,"#));
    let with = |key, value| good.clone() + &document(key, &value);
    for (text, error) in [
        (good[..good.len() - 40].to_owned(), "truncated"),
        (good.replacen("marmalade", "marmelade", 1), "was changed"),
        (Vec::from_iter(without_a_part).join("\n"), "incomplete"),
        (
            with("exercise/draft/bloom", json!("x".repeat(5 << 20))),
            "larger than 4 MB",
        ),
        (with("challenge/full-disk/0", json!(7)), "expected contents"),
        (with("interview/journal/..", json!([1])), "not a name"),
        (with("exercise/file/../a.py", json!("")), "not a name"),
        (
            with("file/challenge/power-failure/0", json!("notes.txt")),
            "not a name",
        ),
    ] {
        import(&place, &text)
            .ends_with(2)
            .complains("line ")
            .complains(error);
        assert!(files(place.folder()) == before, "{error}");
    }
}

#[test]
fn a_reset_reaches_drafts_and_its_backup_undoes_it() {
    let place = learner("marmalade");
    let before = work(&export(&place));
    run(&place, "progress reset --lesson 1").says("backups/before-reset-1.jsonl");
    let mut others = before.clone();
    others.remove("challenge/power-failure/0").unwrap();
    assert_eq!(work(&export(&place)), others);
    run(&place, "challenge start power-failure").says("This is the starting design");
    run(&place, "progress import backups/before-reset-1.jsonl");
    assert_eq!(work(&export(&place)), before);
    assert!(place.read(CHALLENGE).contains("marmalade"));

    place.write("interviews/kv-1/notes.txt", "mine");
    run(&place, "progress reset --all").says("Your code files are unchanged");
    assert_eq!(
        Vec::from_iter(work(&export(&place)).into_keys()),
        ["exercise/draft/ring", "exercise/settings"]
    );
    assert!(!run(&place, "challenge list").out.contains("begun"));
    run(&place, "progress import backups/before-reset-2.jsonl");
    assert_eq!(work(&export(&place)), before);
    run(&place, "challenge list").says("begun");
    assert!(place.read(CHALLENGE).contains("marmalade"));
    assert_eq!(place.read("interviews/kv-1/notes.txt"), "mine");
}

#[test]
fn an_export_names_the_code_that_it_cannot_find() {
    let place = Place::new();
    run(&place, "hunt start 1");
    let file = format!("kvorum-hunts/{}", kvorum_course::hunt::hunts()[0].file());
    place.write(&file, run(&place, "hunt solution --show-me").out);
    run(&place, "hunt check");
    assert_eq!(run(&place, "progress export").err, "");
    fs::rename(place.path("kvorum-hunts"), place.path("elsewhere")).unwrap();
    let ran = place.run(&["progress", "export"]).ends_with(1);
    ran.complains("the export is incomplete: your code for hunt-");
}

#[test]
fn a_program_that_knows_only_answers_passes_the_work_on() {
    let (text, place, other) = (export(&learner("marmalade")), Place::new(), Place::new());
    let (record, mut passed_on) = (
        kvorum_quiz::Record::open(&place.record()).unwrap(),
        Vec::new(),
    );
    assert_eq!(record.import(&mut text.as_bytes()).unwrap().answers, 1);
    record.export(&mut passed_on).unwrap();
    import(&other, str::from_utf8(&passed_on).unwrap()).ends_with(0);
    assert_eq!(work(&export(&other)), work(&text));
}

#[test]
fn a_copied_folder_has_its_own_challenge_files() {
    let (original, copy) = (Place::new(), Place::new());
    run(&original, "challenge start");
    fs::copy(original.record(), copy.record()).unwrap();
    fs::create_dir(copy.path("kvorum-challenges")).unwrap();
    copy.write(CHALLENGE, "# quince");
    assert!(export(&copy).contains("quince"));
    run(&copy, "progress reset --lesson 1");
    assert!(original.path(CHALLENGE).exists() && !copy.path(CHALLENGE).exists());
}

#[test]
fn deleting_the_file_of_a_challenge_starts_it_over() {
    let place = Place::new();
    for _ in 0..2 {
        run(&place, "challenge start").says("This is the starting design");
        run(&place, "challenge answer wal");
        fs::remove_dir_all(place.path("kvorum-challenges")).unwrap();
    }
}

#[test]
fn the_terminal_finishes_an_answer_that_was_started_in_the_browser() {
    let (place, key) = (Place::new(), "interview/draft/kv-1/answer");
    say_in_interview(&place, "marmalade");
    import(&place, &document(key, &json!("quince"))).ends_with(0);
    let input = fs::File::open(place.write("input", "/edit\n/stop\n")).unwrap();
    let mut command = place.command(&["interview", "--no-model", "--open", "kv-1"]);
    command
        .env_remove("VISUAL")
        .env_remove("EDITOR")
        .stdin(input);
    Ran::of(command.output().unwrap()).says("You started an answer in the browser");
    assert!(place.read(JOURNAL).contains("quince"));
    assert!(!work(&export(&place)).contains_key(key));
}
