//! Tests the progress database through the CLI. Read-only commands don't create it, quizzes save answers in it, and
//! corruption is reported.

#![allow(clippy::disallowed_methods, reason = "a test damages a real file")]

use serde_json::Value;

use crate::command::Place;

/// Returns enough input lines for a few questions. The lines are valid for some question types, and are mostly wrong
/// answers.
fn answers() -> String {
    "1\n".repeat(60)
}

#[test]
fn no_arguments_shows_the_path_and_creates_no_database() {
    let place = Place::new();
    place
        .run(&[])
        .ends_with(0)
        .says("Design a distributed key-value store")
        .says("0 of 30 learned")
        .says("kvorum quiz --place")
        .says("Continue: Unit 1, Requirements");
    assert!(!place.record().exists());
}

#[test]
fn quiz_results_are_saved_and_shown_on_the_home_screen() {
    let place = Place::new();
    let args = ["quiz", "--lesson", "2", "--count", "8", "--seed", "3"];
    place.feed(&args, answers()).ends_with(0);
    let ran = place
        .run(&[])
        .ends_with(0)
        .says(" of 30 learned")
        .says("Continue: ");
    assert!(!ran.out.contains("Design a distributed"), "{ran:#?}");
    let progress = place.run(&["progress", "--json"]).ends_with(0);
    let progress: Value = serde_json::from_str(&progress.out).unwrap();
    let lessons = progress["lessons"].as_array().unwrap();
    let second = lessons.iter().find(|lesson| lesson["lesson"] == 2).unwrap();
    assert!(second["asked"].as_u64().unwrap() > 0, "{progress}");
}

#[test]
fn progress_is_text_or_json() {
    let place = Place::new();
    let ran = place.run(&["progress"]).ends_with(0);
    assert!(ran.out.starts_with("0 of 30 learned"), "{ran:#?}");
    assert_eq!(ran.out.matches(" to do\n").count(), 30, "{ran:#?}");
    assert!(!ran.out.contains('%'), "{ran:#?}");
    let ran = place.run(&["progress", "--json"]).ends_with(0);
    let report: Value = serde_json::from_str(&ran.out).unwrap();
    assert!(
        report["learned"] == 0 && report["ready"] == 0 && report["unit_count"] == 30,
        "{report}"
    );
    assert!(report["readiness"].is_null(), "no answer gives no score");
}

#[test]
fn the_db_option_overrides_the_environment_variable() {
    let place = Place::new();
    place
        .feed(
            &[
                "--db",
                "other.sqlite",
                "quiz",
                "--count",
                "1",
                "--seed",
                "1",
            ],
            answers(),
        )
        .ends_with(0);
    assert!(place.path("other.sqlite").exists());
    assert!(!place.record().exists());
}

#[test]
fn a_corrupt_progress_database_is_reported_and_quarantined_unchanged() {
    let place = Place::new();
    place
        .feed(&["quiz", "--count", "12", "--seed", "1"], answers())
        .ends_with(0);
    let mut damaged = std::fs::read(place.record()).unwrap();
    damaged[5 * 4096..][..64].fill(0xA5);
    place.write("record.sqlite", &damaged);
    let read = |name: &str| std::fs::read(place.path(name)).unwrap();
    // Read-only commands report the corruption and leave the file unchanged.
    for args in [&["progress"][..], &["plan"], &["progress", "check"], &[]] {
        place
            .run(args)
            .ends_with(3)
            .complains("record.sqlite cannot be read")
            .complains("Nothing in it was overwritten");
        assert!(read("record.sqlite") == damaged, "{args:?}");
    }
    // The welcome screen still suggests first steps.
    place.run(&[]).ends_with(3).says("First steps");
    // A quiz moves the damaged file to the location that it reports, and creates a new database.
    place
        .feed(&["quiz", "--count", "3", "--seed", "1"], answers())
        .ends_with(0)
        .complains("moved it, unchanged, to")
        .complains("record.sqlite.damaged-1")
        .complains(" and recovered ");
    assert!(read("record.sqlite.damaged-1/record.sqlite") == damaged);
    place
        .run(&["progress", "check"])
        .ends_with(0)
        .says("healthy, ");
}

#[test]
fn a_study_plan_is_saved_and_lists_the_tasks_for_today() {
    let place = Place::new();
    place
        .run(&["plan"])
        .ends_with(0)
        .says("Today")
        .says("kvorum quiz --place")
        .complains("--interview DATE");
    assert!(!place.record().exists(), "looking makes no record");
    for (day, part) in [("soon", "write it as"), ("2020-01-01", "is in the past")] {
        place
            .run(&["plan", "--interview", day])
            .ends_with(2)
            .complains(part);
    }
    place.run(&["plan", "--minutes", "0"]).ends_with(2);
    let day = in_days(20);
    place
        .run(&["plan", "--interview", &day, "--minutes", "40"])
        .ends_with(0)
        .says("in 20 days; 40 minutes per day")
        .says("Coming up");
    let again = place.run(&["plan", "--json"]).ends_with(0);
    let again: Value = serde_json::from_str(&again.out).unwrap();
    assert_eq!(
        (&again["days"], &again["minutes"]),
        (&20.into(), &40.into())
    );
    assert_eq!(again["ahead"].as_array().unwrap().len(), 20, "{again}");
    place.run(&["progress"]).ends_with(0).says("in 20 days");
}

/// Returns the UTC date `days` days from now, as `YYYY-MM-DD`.
fn in_days(days: u32) -> String {
    let day = std::process::Command::new("date")
        .args(["-u", "-d", &format!("+{days} days"), "+%Y-%m-%d"])
        .output()
        .unwrap();
    String::from_utf8(day.stdout).unwrap().trim().to_owned()
}

#[test]
fn progress_can_be_exported_and_imported_into_another_database() {
    let place = Place::new();
    place
        .feed(&["quiz", "--count", "6", "--seed", "5"], answers())
        .ends_with(0);
    place
        .run(&["progress", "export", "mine.jsonl"])
        .ends_with(0)
        .says("written to mine.jsonl");
    place
        .run(&["progress", "export", "mine.jsonl"])
        .ends_with(2)
        .complains("already exists");
    let piped = place.run(&["progress", "export"]).ends_with(0);
    assert_eq!(piped.out, place.read("mine.jsonl"));
    let other = ["--db", "other.sqlite"];
    let run = |rest: &[&str]| place.run(&[&other[..], rest].concat());
    run(&["progress", "import", "mine.jsonl"])
        .ends_with(0)
        .says("imported");
    run(&["progress", "import", "mine.jsonl"])
        .ends_with(0)
        .says("0 answers imported");
    run(&["progress", "import", "none.jsonl"])
        .ends_with(2)
        .complains("cannot read none.jsonl");
    place.write("bad.jsonl", "{\"attempt\": 1}\n");
    run(&["progress", "import", "bad.jsonl"])
        .ends_with(2)
        .complains("line 1");
    run(&["progress", "import", "record.sqlite"])
        .ends_with(2)
        .complains("record.sqlite is a progress database, not an export");
    place.write("empty.jsonl", "");
    run(&["progress", "import", "empty.jsonl"])
        .ends_with(2)
        .complains("empty.jsonl is empty");
    let same = run(&["progress", "export"]).ends_with(0);
    assert_eq!(same.out, piped.out);
    run(&["progress", "rebuild"])
        .ends_with(0)
        .says("rebuilt from");
    run(&["progress", "reset", "--lesson", "2"])
        .ends_with(0)
        .says("Lesson 2 was reset");
    run(&["progress", "reset"]).ends_with(2);
}

#[test]
fn an_unusable_database_path_exits_with_an_environment_error() {
    let place = Place::new();
    place.write("file", "");
    place
        .run(&["progress", "--db", "file/record.sqlite"])
        .ends_with(3)
        .complains("--db");
}

#[test]
fn an_import_counts_only_answers_and_names_those_that_were_reset_here() {
    let place = Place::new();
    let entry = |kind: &str, item: &str, right: bool| {
        let attempt = serde_json::json!({
            "at_ms": 1_000, "kind": kind, "item": item, "revision": "", "lesson": 1, "seed": 0, "answer": "",
            "right": right, "elapsed_ms": 0, "hints": 0, "misconceptions": [],
        });
        format!("{}\n", serde_json::json!({ "attempt": attempt }))
    };
    let entries = [
        entry("quiz", "first", false),
        entry("quiz", "first", true),
        entry("quiz", "second", true),
        entry("poll", "unit/requirements/follow-up", true),
        entry("poll", "plan/short-path", true),
        entry("mock", "part/wal", true),
    ];
    let import = |text: &str| place.feed(&["progress", "import", "-"], text);
    import(" \n").ends_with(2).complains("is empty");
    import(&entries.concat()).says("2 answers imported, plus changes");
    import(&entries.concat()).says("0 answers imported, 2 already present.");
    place
        .run(&["progress", "reset", "--lesson", "1"])
        .says("keeps its 2 answers");
    import(&entries.concat())
        .says("0 answers imported.")
        .says("has 2 answers that you reset on this computer")
        .says("backups");
}
