//! The path, the drafts and the interviews of releases 8c3e581a and 18a8fc54 open complete, in their own folders and from
//! their exports.

use std::collections::BTreeMap;

use kvorum_course::interview::journal::Journal;
use kvorum_quiz::Record;
use kvorum_quiz::designs;
use kvorum_quiz::drills::DrillHistory;
use kvorum_quiz::work::read_rows;
use serde_json::{Value, json};

use super::interviews::assert_every_line_is_kept;
use super::released::parse;
use super::{PATH_LEARNER, SPOKEN_LEARNER, run, unpack};
use crate::command::Place;

/// Returns the release's folder, and a new one that has imported its export.
pub(super) fn released_and_imported(archive: &str) -> [Place; 2] {
    let (released, fresh) = (unpack(archive), Place::new());
    fresh
        .feed(&["progress", "import", "-"], released.read("export.jsonl"))
        .ends_with(0);
    [released, fresh]
}

/// Returns the answers in an export, and its items by key.
fn contents(export: &str) -> (Vec<Value>, BTreeMap<String, Value>) {
    let (mut answers, mut documents) = (Vec::new(), BTreeMap::<String, String>::new());
    for line in export.lines().map(parse) {
        match line["attempt"]["item"].as_str() {
            Some(item) if item.starts_with("work/") => {
                let part = line["attempt"]["answer"].as_str().unwrap();
                documents.entry(item.to_owned()).or_default().push_str(part);
            }
            Some(_) => answers.push(line),
            None => {}
        }
    }
    // Release 18a8fc54 stored one line twice if two of a report's topics had the same unit, and an import keeps one.
    answers.dedup();
    let items = documents.values().map(|text| parse(text));
    let items = items.map(|it| (it["key"].as_str().unwrap().to_owned(), it["value"].clone()));
    (answers, items.collect())
}

/// Returns some fields of each object in an array.
pub(super) fn pick(rows: &Value, fields: &[&str]) -> Vec<Value> {
    let rows = rows.as_array().unwrap().iter();
    Vec::from_iter(rows.map(|row| Value::from_iter(fields.iter().map(|it| row[it].clone()))))
}

#[test]
fn the_work_table_keeps_every_row() {
    let place = unpack(PATH_LEARNER);
    let rows = read_rows(&Record::open(&place.record()).unwrap(), "").unwrap();
    assert_eq!(json!(rows), parse(&place.read("rows.json")));

    // This release's last export added versions after its rows were listed.
    let place = unpack(SPOKEN_LEARNER);
    let rows = read_rows(&Record::open(&place.record()).unwrap(), "").unwrap();
    for (key, value) in parse(&place.read("rows.json")).as_object().unwrap() {
        assert!(
            key.starts_with("versions/") || rows.get(key) == Some(value),
            "{key}"
        );
    }
}

#[test]
fn a_new_export_has_every_answer_and_item_of_the_released_one() {
    for (archive, counts) in [(PATH_LEARNER, (68, 19)), (SPOKEN_LEARNER, (108, 22))] {
        let places = released_and_imported(archive);
        let (answers, items) = contents(&places[0].read("export.jsonl"));
        assert_eq!((answers.len(), items.len()), counts);
        for place in &places {
            run(place, "progress check").ends_with(0).says("healthy");
            let now = contents(&run(place, "progress export").ends_with(0).out);
            assert_eq!(now.0, answers);
            for (key, value) in &items {
                assert_eq!(now.1.get(key), Some(value), "{key}");
            }
        }
    }
}

#[test]
fn the_path_keeps_its_units_puzzles_drawings_designs_and_plan() {
    for archive in [PATH_LEARNER, SPOKEN_LEARNER] {
        let places = released_and_imported(archive);
        let then = parse(&places[0].read("progress.json"));
        let done = |report: &Value| {
            let mut units = pick(&report["units"], &["is_done", "id"]);
            units.retain(|unit| unit[0] == true);
            units
        };
        for place in &places {
            let now = parse(&run(place, "progress --json").ends_with(0).out);
            assert_eq!((done(&now), &now["plan"]), (done(&then), &then["plan"]));
            let puzzles = run(place, "challenge puzzle").ends_with(0).out;
            assert_eq!(puzzles.matches("solved").count(), 2);
            place
                .feed(
                    &["challenge", "draw", "tickets", "--lesson", "3"],
                    "continue\nshow\n",
                )
                .says("Write-ahead log");
            run(place, "challenge start double-charge").says("SSTables");
            run(place, "challenge hint").says("Hint 2 of 3");
            let record = Record::open(&place.record()).unwrap();
            assert_eq!(DrillHistory::load(&record).unwrap().drills.len(), 2);
            let saved = designs::list(&record).unwrap();
            assert_eq!(json!(saved), parse(&places[0].read("designs.json")));
        }
    }
}

#[test]
fn an_unfinished_unit_continues_at_its_step() {
    let last_screen = |place: &Place, lines: &str| {
        let transcript = place.feed(&[], lines).ends_with(0).out;
        let screen = transcript.rsplit("\n> ").nth(1).unwrap().to_owned();
        screen.rsplit("\n\n").take(3).collect::<String>()
    };
    let expected = last_screen(&Place::new(), "4\n\n\n\nq\n");
    for archive in [PATH_LEARNER, SPOKEN_LEARNER] {
        assert_eq!(last_screen(&unpack(archive), "4\nq\n"), expected);
    }
}

#[test]
fn a_reset_holds_until_its_backup_is_imported() {
    for archive in [PATH_LEARNER, SPOKEN_LEARNER] {
        let place = unpack(archive);
        let asked = |lesson: usize| {
            parse(&run(&place, "progress --json").out)["lessons"][lesson - 1]["asked"].clone()
        };
        let in_lesson_2 = parse(&place.read("progress.json"))["lessons"][1]["asked"].clone();
        assert_eq!([asked(2), asked(4)], [in_lesson_2.clone(), json!(0)]);
        run(&place, "progress import backups/before-reset-1.jsonl").ends_with(0);
        assert_eq!([asked(2), asked(4)], [in_lesson_2, json!(2)]);
    }
}

#[test]
fn interviews_keep_every_entry_and_their_readers_scores_and_can_be_resumed() {
    let places = released_and_imported(PATH_LEARNER);
    let untouched = unpack(PATH_LEARNER);
    let scores = |report: &str| {
        pick(
            &parse(report)["scores"],
            &["dimension", "score", "quote", "source"],
        )
    };
    for place in &places {
        let journals = Journal::stored(&place.path("interviews"));
        assert_eq!(journals.len(), 5);
        for (journal, stored) in journals {
            let path = format!("interviews/{}/answers.jsonl", journal.id());
            let text = untouched.read(&path);
            assert_every_line_is_kept(&text, &stored.entries);
        }
        for (id, file) in [
            ("cart-1", "report.json"),
            ("cart-2", "assisted-report.json"),
        ] {
            let report = run(place, &format!("interview --open {id} --json")).ends_with(0);
            assert_eq!(scores(&report.out), scores(&places[0].read(file)));
        }
        // The first interview stopped at a prediction, and the second after a puzzle's first move.
        place
            .feed(&["interview", "--open", "kv-1"], "B 2M\n\nReads miss.\n\n")
            .ends_with(0)
            .says("You were right: \"The disk\"");
        place
            .feed(&["interview", "--open", "kv-2"], "/play\nput B, get A\n")
            .ends_with(0)
            .says("3. get via A")
            .says("Solved.");
    }
}
