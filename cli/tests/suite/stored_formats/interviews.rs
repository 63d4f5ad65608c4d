//! Tests the conversion of the journals that earlier releases wrote. `fixtures/make-reports.sh` recorded their reports.
#![expect(clippy::disallowed_methods, reason = "these tests read real files")]

use std::fs;
use std::path::Path;

use kvorum_course::interview::transcript::Entry;
use serde_json::{Value, json};

use super::released::parse;
use super::{PARTS_LEARNER, PATH_LEARNER, run, unpack};
use crate::command::Place;

const REPORTS: &str = "tests/fixtures/reports-18a8fc54.tar.xz";
const FIRST_RELEASE: &str = "interviews-0.1.0";

fn names_in(folder: &Path) -> Vec<String> {
    let all = fs::read_dir(folder).unwrap();
    let mut names = Vec::from_iter(all.map(|it| it.unwrap().file_name().into_string().unwrap()));
    names.sort();
    names
}

fn journal_of(id: &str) -> String {
    format!("interviews/{id}/answers.jsonl")
}

fn unpack_interview(fixture: &str, id: &str) -> Place {
    if fixture != FIRST_RELEASE {
        return unpack(&format!("tests/fixtures/{fixture}.tar.xz"));
    }
    let place = Place::new();
    let fixtures = Path::new(env!("CARGO_MANIFEST_DIR")).join("../practice/course/tests/fixtures");
    let journal = fs::read(fixtures.join(fixture).join(id).join("answers.jsonl"));
    fs::create_dir_all(place.path("interviews").join(id)).unwrap();
    place.write(&journal_of(id), journal.unwrap());
    place
}

/// Returns what a report says about the interview. That leaves out the course's material for self-assessment, whether
/// readers can still add scores, and the position of each moment in the journal, whose time stays.
fn contents(report: &str) -> Value {
    let mut report = parse(report);
    let remove = |from: &mut Value, field: &str| drop(from.as_object_mut().unwrap().remove(field));
    remove(&mut report, "reviews");
    remove(&mut report["outline"], "takes_readers");
    for fix in report["outline"]["fixes"].as_array_mut().unwrap() {
        remove(fix, "entry");
    }
    report
}

/// Removes the settings that the conversion may add to a script.
fn without_earlier_defaults(script: &str) -> String {
    let added = [
        " read=2",
        " write=2",
        " sloppyreads=off",
        " hintfrom=write",
        " evenzones=off",
    ];
    added
        .iter()
        .fold(script.to_owned(), |script, it| script.replace(it, ""))
}

/// An earlier run's claims said only whether they held, and had their steps in a comment of the script.
fn is_same_run(line: &Value, entry: &Value) -> bool {
    let agree =
        |names: [&str; 3], old: &Value, new: &Value| names.iter().all(|it| old[it] == new[it]);
    let is_same_claim = |(old, new): (&Value, &Value)| {
        let [stored, script] =
            [old, new].map(|it| without_earlier_defaults(it["script"].as_str().unwrap()));
        let rest = stored.strip_prefix(&script);
        let steps = new["steps"].as_array().map_or(0, Vec::len);
        agree(["claim", "why", "instead"], old, new)
            && old["held"] == (new["status"] == "holds")
            && rest.is_some_and(|it| {
                it.is_empty() == (steps == 0) && it.matches("\"caption\":").count() == steps
            })
    };
    agree(["event", "at_ms", "changes"], line, entry) && {
        let [old, new] = [line, entry].map(|it| it["claims"].as_array().unwrap());
        old.len() == new.len() && old.iter().zip(new).all(is_same_claim)
    }
}

/// Checks that each line of an earlier journal, apart from its version, has an entry, in the same order.
pub(crate) fn assert_every_line_is_kept(journal: &str, entries: &[Entry]) {
    let mut entries = entries.iter().map(|it| json!(it));
    let lines = journal.lines().map(parse);
    for line in lines.filter(|it| it["dimension"] != "rules") {
        let holds_record = [
            "marked",
            "own-limit",
            "posed",
            "predicted",
            "offered",
            "model-scored",
        ];
        let is_kept = match holds_record.iter().any(|it| line["event"] == *it) {
            true => entries.any(|it| it["at_ms"] == line["at_ms"]),
            false if line["event"] == "tried" => entries.any(|it| is_same_run(&line, &it)),
            false => entries.any(|it| it == line),
        };
        assert!(is_kept, "{line}");
    }
}

#[test]
fn every_finished_interview_converts_once_and_keeps_its_report() {
    let recorded = unpack(REPORTS);
    let mut compared = 0;
    for fixture in names_in(recorded.folder()) {
        for file in names_in(&recorded.path(&fixture)) {
            let Some(id) = file.strip_suffix(".json") else {
                continue;
            };
            let expected = contents(&recorded.read(&format!("{fixture}/{file}")));
            let place = unpack_interview(&fixture, id);
            let bytes = |name: &str| fs::read(place.path(name)).ok();
            let (journal, report) = (journal_of(id), format!("interviews/{id}/verdict.md"));
            let (original, original_report) = (bytes(&journal).unwrap(), bytes(&report));
            // The report is the same before the conversion is stored, and after that.
            for _ in 0..2 {
                let shown = run(&place, &format!("interview --open {id} --json")).ends_with(0);
                assert_eq!(contents(&shown.out), expected, "{fixture}/{id}");
                run(&place, &format!("interview --open {id}")).ends_with(0);
                let stored = bytes(&journal).unwrap();
                let added = str::from_utf8(stored.strip_prefix(&*original).unwrap()).unwrap();
                assert_eq!(added.lines().count(), 1, "{fixture}/{id}");
                assert_eq!(bytes(&report), original_report, "{fixture}/{id}");
            }
            compared += 1;
        }
    }
    assert!(compared >= 10, "{compared}");
}

#[test]
fn a_conversion_that_a_crash_tore_is_repeated() {
    let (place, journal) = (unpack(PARTS_LEARNER), journal_of("cart-1"));
    let report = run(&place, "interview --open cart-1").ends_with(0).out;
    let whole = place.read(&journal);
    place.write(&journal, &whole.as_bytes()[..whole.len() - 1000]);
    assert_eq!(
        run(&place, "interview --open cart-1").ends_with(0).out,
        report
    );
    assert_eq!(place.read(&journal).lines().last(), whole.lines().last());
}

#[test]
fn an_old_export_duplicates_no_interview_that_was_converted_or_continued() {
    let [one, other] = [(); 2].map(|()| unpack(PATH_LEARNER));
    let ids = names_in(&one.path("interviews"));
    for place in [&one, &other] {
        run(place, "interview --open cart-1").ends_with(0);
    }
    one.feed(&["interview", "--open", "kv-1"], "B 2M\n\n")
        .ends_with(0);
    let continued = one.read(&journal_of("kv-1"));
    let old = one.read("export.jsonl");
    let export = |place| run(place, "progress export").ends_with(0).out;
    for (place, text) in [(&one, old), (&one, export(&other)), (&other, export(&one))] {
        place.feed(&["progress", "import", "-"], &text).ends_with(0);
        assert_eq!(names_in(&place.path("interviews")), ids);
        assert_eq!(place.read(&journal_of("kv-1")), continued);
    }
}
