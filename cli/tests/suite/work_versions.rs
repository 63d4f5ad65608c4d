//! Checks which text wins an import, and that the other one stays. `two_devices` does the same with random steps.
#![expect(clippy::disallowed_methods, reason = "these tests compare real files")]

use std::fs;

use kvorum_quiz::Record;
use kvorum_quiz::designs::{self, SaveMode};
use kvorum_quiz::work::{read_rows, update_rows};
use serde_json::Value;

use crate::command::{Place, Ran};

const CHALLENGE: &str = "kvorum-challenges/power-failure.toml";
const PYTHON: &str = "kvorum-exercises/2.1-ring/ring.py";

#[track_caller]
fn run(place: &Place, line: &str) -> Ran {
    place.run(&Vec::from_iter(line.split(' '))).ends_with(0)
}

fn export(place: &Place) -> String {
    run(place, "progress export").out
}

/// Returns the import's output on one line.
#[track_caller]
fn import(place: &Place, text: &str) -> String {
    let ran = place.feed(&["progress", "import", "-"], text).ends_with(0);
    Vec::from_iter(ran.out.split_whitespace()).join(" ")
}

fn solving(text: impl AsRef<[u8]>) -> Place {
    let place = Place::new();
    run(&place, "exercise start 2.1 --lang python");
    fs::write(place.path(PYTHON), text).unwrap();
    place
}

#[test]
fn a_backup_restores_a_file_that_was_emptied_or_is_the_starter_again() {
    let place = solving("an evening");
    let backup = export(&place);
    let starter = solving("");
    run(&starter, "exercise reset 2.1 --lang python");
    let starter = starter.read(PYTHON);
    for damage in ["", " \r\n", &starter, &starter.replace('\n', "\r\n")] {
        place.write(PYTHON, damage);
        // Neither does the damage spread.
        let other = Place::new();
        for file in [&backup, &export(&place)] {
            import(&other, file);
        }
        import(&place, &backup);
        assert_eq!([place.read(PYTHON), other.read(PYTHON)], ["an evening"; 2]);
    }
}

#[test]
fn an_overwritten_file_stays_and_its_backup_becomes_one_named_copy() {
    let place = solving("an evening");
    let backup = export(&place);
    place.write(PYTHON, "something else");
    for _ in 0..2 {
        let told = import(&place, &backup);
        assert!(
            told.contains(&format!("{PYTHON}.imported-1. To use")),
            "{told}"
        );
    }
    assert_eq!(place.read(PYTHON), "something else");
    assert_eq!(place.read(&format!("{PYTHON}.imported-1")), "an evening");
    assert!(!place.path(&format!("{PYTHON}.imported-2")).exists());
}

#[test]
fn a_challenges_file_survives_an_emptied_restarted_or_newer_import() {
    let (laptop, desktop) = (Place::new(), Place::new());
    for line in ["challenge start", "challenge hint"] {
        run(&laptop, line);
    }
    let opening = laptop.read(CHALLENGE);
    let notes = format!("# my notes\n{opening}");
    laptop.write(CHALLENGE, &notes);
    import(&desktop, &export(&laptop));
    run(&desktop, "challenge start power-failure");
    for damage in ["", &opening] {
        laptop.write(CHALLENGE, damage);
        import(&desktop, &export(&laptop));
        assert_eq!(desktop.read(CHALLENGE), notes);
    }
    laptop.write(CHALLENGE, "# other notes");
    let told = import(&desktop, &export(&laptop));
    assert!(told.contains(&format!("{CHALLENGE}.1")), "{told}");
    assert_eq!(desktop.read(CHALLENGE), "# other notes");
    assert_eq!(desktop.read(&format!("{CHALLENGE}.1")), notes);
}

#[test]
fn an_empty_module_arrives_but_replaces_nothing() {
    let (laptop, desktop) = (solving("import helpers"), Place::new());
    let [package, module] =
        ["__init__", "helpers"].map(|it| format!("kvorum-exercises/2.1-ring/{it}.py"));
    laptop.write(&package, "");
    for text in ["an evening", ""] {
        laptop.write(&module, text);
        import(&desktop, &export(&laptop));
    }
    assert_eq!(
        [desktop.read(&package), desktop.read(&module)],
        ["", "an evening"]
    );
}

#[test]
fn an_export_carries_the_exact_bytes_of_code() {
    let every_byte = Vec::from_iter(0..=u8::MAX);
    for bytes in [
        &b"# coding: cp1251\nNAME = '\xea\xee\xeb\xfc\xf6\xee'\r\n"[..],
        b"\xff\xfeU\0T\0F\0",
        "\u{feff}caf\u{e9} \u{10ff80}\u{10ffff}\u{fffd}".as_bytes(),
        b"cut \xf0\x9f\x8d",
        &every_byte,
    ] {
        let (new, other) = (Place::new(), solving("different"));
        import(&new, &export(&solving(bytes)));
        assert_eq!(fs::read(new.path(PYTHON)).unwrap(), bytes);
        import(&other, &export(&new));
        let copy = other.path(&format!("{PYTHON}.imported-1"));
        assert_eq!(fs::read(copy).unwrap(), bytes);
    }
}

#[test]
fn a_saved_design_that_loses_an_import_becomes_another_version() {
    let (laptop, desktop) = (Place::new(), Place::new());
    let open = |place: &Place| Record::open(&place.record()).unwrap();
    let exports = [(1, "# monday"), (2, "# tuesday")].map(|(now_ms, text)| {
        designs::save(&open(&laptop), "Cart", text, SaveMode::Replace, now_ms).unwrap();
        export(&laptop)
    });
    import(&desktop, &exports[0]);
    for (place, file) in [(&laptop, 0), (&laptop, 0), (&desktop, 1), (&desktop, 0)] {
        assert!(import(place, &exports[file]).contains("\"Other versions\""));
        let record = open(place);
        assert_eq!(
            designs::find(&record, "Cart").unwrap().unwrap().text,
            "# tuesday"
        );
        let copies = read_rows(&record, "copy/").unwrap().into_values();
        let texts = Vec::from_iter(copies.map(|it| it["value"]["text"].clone()));
        assert_eq!(texts, ["# monday"]);
    }
}

#[test]
fn versions_in_the_database_of_0_5_0_count_only_for_the_file_that_they_end_with() {
    for (text, winner) in [("tuesday", "tuesday"), ("monday, edited", "monday")] {
        let (laptop, desktop) = (solving("monday"), Place::new());
        import(&desktop, &export(&laptop));
        laptop.write(PYTHON, "tuesday");
        export(&laptop);
        let file = "kvorum-exercises/.kvorum/versions.json";
        let rows: Value = serde_json::from_str(&laptop.read(file)).unwrap();
        fs::remove_file(laptop.path(file)).unwrap();
        let record = Record::open(&laptop.record()).unwrap();
        let rows = || Ok::<_, kvorum_quiz::RecordError>(serde_json::from_value(rows).unwrap());
        update_rows(&record, rows).unwrap();
        laptop.write(PYTHON, text);
        import(&desktop, &export(&laptop));
        assert_eq!(desktop.read(PYTHON), winner);
    }
}
