//! Everything that release 3c2402d7 stored for a learner opens complete.

use kvorum_lessons::interview::design::{Design, board};
use kvorum_lessons::interview::journal::Journal;
use serde_json::{Value, json};

use super::{LEARNER, run, unpack};
use crate::command::Place;

fn parse(text: &str) -> Value {
    serde_json::from_str(text).unwrap()
}

#[test]
fn the_progress_database_and_its_export_keep_every_line() {
    let (released, fresh) = (unpack(LEARNER), Place::new());
    let export = released.read("export.jsonl");
    fresh
        .feed(&["progress", "import", "-"], &export)
        .ends_with(0);
    for place in [released, fresh] {
        run(&place, "progress check")
            .ends_with(0)
            .says("healthy, 21 answers");
        assert_eq!(run(&place, "progress export").out, export);
    }
}

#[test]
fn interviews_keep_every_entry_and_their_scores_and_can_be_resumed() {
    let place = unpack(LEARNER);
    let journals = Journal::stored(&place.path("interviews"));
    assert_eq!(journals.len(), 2);
    for (journal, entries) in journals {
        let text = place.read(&format!("interviews/{}/answers.jsonl", journal.id()));
        assert_eq!(json!(entries), Value::from_iter(text.lines().map(parse)));
    }
    let scores = |report: &str| {
        let report = parse(report);
        let rows = report["scores"].as_array().unwrap().iter();
        Vec::from_iter(rows.map(|row| (row["dimension"].clone(), row["score"].as_u64().unwrap())))
    };
    let report = run(&place, "interview --open cart-1 --json").ends_with(0);
    assert_eq!(scores(&report.out), scores(&place.read("report.json")));
    run(&place, "run interviews/cart-1/fell-1.kv").ends_with(1);

    let before = place.read("interviews/locks-1/answers.jsonl");
    place
        .feed(&["interview"], "I'd add nodes.\n\n")
        .ends_with(0)
        .says("Resuming the interview");
    let after = place.read("interviews/locks-1/answers.jsonl");
    assert!(
        after
            .strip_prefix(&before)
            .unwrap()
            .contains("I'd add nodes.")
    );
}

#[test]
fn design_files_keep_their_claims_and_drawing() {
    let place = unpack(LEARNER);
    for (file, claims) in [
        ("design.toml", 2),
        ("interviews/locks-1/design.toml", 2),
        ("drawn.toml", 1),
    ] {
        assert_eq!(
            Design::read(&place.read(file)).unwrap().claims.len(),
            claims
        );
    }
    let text = place.read("drawn.toml");
    let opened = board::call(&json!({ "sandbox": "edit", "text": text })).unwrap();
    assert_eq!(opened["problems"], json!([]));
    assert_eq!(opened["board"]["boxes"].as_array().unwrap().len(), 10);
    let saved = board::call(&json!({ "sandbox": "edit", "text": text, "board": opened["board"] }));
    assert_eq!(saved.unwrap()["text"], text);
}

#[test]
fn exercises_and_hunts_keep_their_solutions_hints_and_levels() {
    let place = unpack(LEARNER);
    run(&place, "exercise list")
        .says("2.2  passed")
        .says("9.6  passed");
    for line in ["exercise hint 2.1", "hunt hint 1"] {
        run(&place, line).ends_with(0).says("\n2. ");
    }
    let solution = "kvorum-exercises/9.6-in-memory-db/database.py";
    let before = place.read(solution);
    run(&place, "exercise start 9.6").ends_with(0);
    assert_eq!(place.read(solution), before);
    let settings = place.read("kvorum-exercises/.kvorum/settings.toml");
    assert!(settings.contains("in-memory-db/level-4"));
    for language in ["python", "java"] {
        run(&place, &format!("exercise check 2.2 --lang {language}")).ends_with(0);
    }
}

#[test]
fn a_project_keeps_its_stages_hints_and_last_failure_and_still_passes() {
    let place = unpack(LEARNER);
    let list = parse(&run(&place, "project list --json").out);
    assert_eq!(
        [0, 1, 2].map(|at| list["stages"][at]["passed"] == true),
        [true, true, false]
    );
    run(&place, "project hint 3").ends_with(0).says("\n2. ");
    assert_eq!(
        parse(&place.read("kvorum-project/.kvorum/work.json"))["outcome"],
        "2 passed"
    );
    run(&place, "project play --html run.html").ends_with(0);
    assert!(
        place
            .read("run.html")
            .contains("report its role, term and vote")
    );
    run(&place, "project replay n1")
        .ends_with(0)
        .says("set timer election");
    run(&place, "project check 1 --seeds 1").ends_with(0);
}
