//! Everything that earlier releases stored for a learner opens complete.

use std::sync::Arc;

use kvorum_challenges::{ChallengeProgress, store_sheets};
use kvorum_cli::answer_design_call;
use kvorum_course::interview::design::{Design, board};
use kvorum_course::interview::journal::Journal;
use kvorum_quiz::Record;
use kvorum_quiz::designs;
use kvorum_quiz::drills::DrillHistory;
use serde_json::{Value, json};

use super::interviews::assert_every_line_is_kept;
use super::{GRAPH_LEARNER, LEARNER, PARTS_LEARNER, PATH_LEARNER, SPOKEN_LEARNER, run, unpack};
use crate::command::Place;

pub(super) fn parse(text: &str) -> Value {
    serde_json::from_str(text).unwrap()
}

#[test]
fn the_progress_database_and_its_export_keep_every_line() {
    for (archive, answers) in [(LEARNER, 21), (GRAPH_LEARNER, 26), (PARTS_LEARNER, 44)] {
        let (released, fresh) = (unpack(archive), Place::new());
        let export = released.read("export.jsonl");
        fresh
            .feed(&["progress", "import", "-"], &export)
            .ends_with(0);
        for place in [released, fresh] {
            run(&place, "progress check")
                .ends_with(0)
                .says(&format!("healthy, {answers} answers"));
            assert_eq!(place.exported_log(), export);
        }
    }
}

#[test]
fn a_record_of_each_release_keeps_its_credit_on_the_path() {
    for (archive, done, built) in [
        ("tests/fixtures/learner-f963d352.tar.xz", &[][..], ""),
        (LEARNER, &[], ""),
        (GRAPH_LEARNER, &["power-failure"], "1 challenge passed, "),
        (
            PARTS_LEARNER,
            &["power-failure"],
            "2 challenges passed, 2 drawings from memory, ",
        ),
    ] {
        let place = unpack(archive);
        let report = parse(&run(&place, "progress --json").ends_with(0).out);
        let units = report["units"].as_array().unwrap().iter();
        let ticked = units.filter(|unit| unit["is_done"] == true);
        assert_eq!(Vec::from_iter(ticked.map(|it| it["id"].clone())), done);
        assert_eq!(report["lessons"][1]["asked"], 5, "{archive}");
        run(&place, "progress")
            .ends_with(0)
            .says(&format!("In all: {built}1 mock interview."))
            .says("exercises: 1 passed, 1 attempted");
    }
}

#[test]
fn interviews_keep_every_entry_and_their_scores_and_can_be_resumed() {
    for (archive, interviews) in [(LEARNER, 2), (GRAPH_LEARNER, 3), (PARTS_LEARNER, 3)] {
        let place = unpack(archive);
        let journals = Journal::stored(&place.path("interviews"));
        assert_eq!(journals.len(), interviews);
        for (journal, stored) in journals {
            let text = place.read(&format!("interviews/{}/answers.jsonl", journal.id()));
            assert_every_line_is_kept(&text, &stored.entries);
        }
        let scores = |report: &str| {
            let report = parse(report);
            let rows = report["scores"].as_array().unwrap().iter();
            Vec::from_iter(
                rows.map(|row| (row["dimension"].clone(), row["score"].as_u64().unwrap())),
            )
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
    let opened = board::call("edit", &json!({ "text": text })).unwrap();
    assert_eq!(
        (&opened["text"], &opened["problems"]),
        (&json!(text), &json!([]))
    );
    let boxes = opened["sketch"]["boxes"].as_array().unwrap().iter();
    assert_eq!(
        Vec::from_iter(boxes.map(|it| &it["id"])),
        ["client", "balancer", "cache", "store"]
    );
    let saved = board::call("edit", &json!({ "text": text, "sketch": opened["sketch"] }));
    assert_eq!(saved.unwrap()["sketch"], opened["sketch"]);
}

#[test]
fn exercises_and_hunts_keep_their_solutions_hints_and_levels() {
    for archive in [
        LEARNER,
        GRAPH_LEARNER,
        PARTS_LEARNER,
        PATH_LEARNER,
        SPOKEN_LEARNER,
    ] {
        let place = unpack(archive);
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
}

#[test]
fn an_exercise_folder_of_53f1c7c_keeps_its_solutions_and_hints() {
    let place = unpack("tests/fixtures/exercises-53f1c7c.tar.xz");
    run(&place, "exercise list")
        .says("2.1  begun")
        .says("2.2  passed");
    run(&place, "exercise hint 2.1").ends_with(0).says("\n2. ");
    for language in ["python", "java"] {
        run(&place, &format!("exercise check 2.2 --lang {language}")).ends_with(0);
    }
}

#[test]
fn a_project_keeps_its_stages_hints_and_last_failure_and_still_passes() {
    for archive in [
        LEARNER,
        GRAPH_LEARNER,
        PARTS_LEARNER,
        PATH_LEARNER,
        SPOKEN_LEARNER,
    ] {
        let place = unpack(archive);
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
}

#[test]
fn graph_files_keep_their_drawing_and_can_run() {
    for archive in [GRAPH_LEARNER, PARTS_LEARNER, PATH_LEARNER, SPOKEN_LEARNER] {
        let place = unpack(archive);
        let open = |text: &Value| board::call("edit", &json!({ "text": text })).unwrap();
        for (file, sketch) in parse(&place.read("sketches.json")).as_object().unwrap() {
            let mut opened = open(&place.read(file).into());
            // These fields are newer than the first releases.
            let is_newer = |name: &str| ["attributes", "operations"].contains(&name);
            let fields = opened["sketch"].as_object_mut().unwrap();
            fields.retain(|name, _| !is_newer(name) || sketch.get(name).is_some());
            assert_eq!(
                (&opened["sketch"], &opened["problems"]),
                (sketch, &json!([])),
                "{file}"
            );
        }
        run(&place, "design graph.mmd --save imported.toml").ends_with(0);
        let [imported, graph] =
            ["imported.toml", "graph.toml"].map(|it| open(&place.read(it).into()));
        assert_eq!(imported["sketch"], graph["sketch"]);
    }
}

#[test]
fn an_edit_keeps_a_stated_version_and_adds_none() {
    let released = unpack(GRAPH_LEARNER).read("kv.toml");
    for entry in ["", "version = 1\n"] {
        let text = format!("{entry}{released}");
        let fix = json!([{ "key": "boxes.db.nodes", "value": "77" }]);
        let drawn = board::call("edit", &json!({ "text": text, "fix": fix })).unwrap();
        assert_eq!(drawn["problems"], json!([]));
        let request = json!({ "call": "edit", "text": text, "edit": "box", "id": "db", "settings": { "nodes": "77" } });
        let coded = parse(&answer_design_call(&request.to_string(), &Arc::default()));
        for edited in [&drawn, &coded["result"]].map(|it| it["text"].as_str().unwrap()) {
            assert!(
                edited.starts_with(&format!("{entry}scenario")) && edited.contains("nodes = 77"),
                "{edited}"
            );
        }
    }
}

#[test]
fn the_database_and_its_export_keep_saved_designs_and_challenges() {
    for archive in [GRAPH_LEARNER, PARTS_LEARNER] {
        let (released, fresh) = (unpack(archive), Place::new());
        fresh
            .feed(&["progress", "import", "-"], released.read("export.jsonl"))
            .ends_with(0);
        for place in [&released, &fresh] {
            let saved = designs::list(&Record::open(&place.record()).unwrap()).unwrap();
            assert_eq!(json!(saved), parse(&released.read("designs.json")));
            let list = parse(&run(place, "challenge list --json").out);
            let statuses = [0, 1, 2].map(|at| list["challenges"][at]["status"].as_str().unwrap());
            // A passed challenge becomes due for review as the archive ages.
            assert!(
                matches!(statuses, ["passed" | "due", "begun", "new"]),
                "{statuses:?}"
            );
        }
        run(&fresh, "challenge start power-failure");
        assert!(
            fresh
                .read("kvorum-challenges/power-failure.toml")
                .contains("users -> shop")
        );
    }
}

#[test]
fn a_started_challenge_keeps_its_file_and_hints_and_can_be_passed() {
    let (place, file) = (
        unpack(GRAPH_LEARNER),
        "kvorum-challenges/double-charge.toml",
    );
    run(&place, "challenge hint").says("Hint 2 of 3");
    place.write(
        file,
        place
            .read(file)
            .replace("retries =", "idempotent = true, retries ="),
    );
    run(&place, "challenge check").ends_with(0);
}

#[test]
fn an_interview_about_a_graph_resumes_at_its_open_question() {
    let (place, journal) = (unpack(GRAPH_LEARNER), "interviews/kv-1/answers.jsonl");
    let before = place.read(journal);
    place
        .feed(&["interview", "--open", "kv-1"], "Reads miss.\n\n")
        .ends_with(0)
        .says("You were right: \"The disk\"");
    let after = place.read(journal);
    assert!(after.strip_prefix(&before).unwrap().contains("Reads miss."));
    assert_eq!(
        place.read("interviews/kv-1/design.toml"),
        place.read("kv.toml")
    );
}

#[test]
fn the_database_and_its_export_keep_built_stores_and_drills() {
    let (released, fresh) = (unpack(PARTS_LEARNER), Place::new());
    fresh
        .feed(&["progress", "import", "-"], released.read("export.jsonl"))
        .ends_with(0);
    let pick = |rows: &Value, fields: [&str; 3]| {
        Vec::from_iter(
            rows.as_array()
                .unwrap()
                .iter()
                .map(|row| fields.map(|it| row[it].clone())),
        )
    };
    let stores = |all: Value| pick(&all, ["text", "done", "last"]);
    let sheets = |all: Value| {
        Vec::from_iter(all.as_array().unwrap().iter().map(|it| {
            (
                it["text"].clone(),
                pick(&it["parts"], ["name", "recall", "explain"]),
            )
        }))
    };
    // At this time, nothing is due for review, as when the archive was made.
    let now_ms = 1_798_853_106_000;
    for place in [&released, &fresh] {
        let record = Record::open(&place.record()).unwrap();
        let progress = ChallengeProgress::load(&record, now_ms).unwrap();
        let history = DrillHistory::load(&record).unwrap();
        assert_eq!(history.drills.len(), 2);
        assert_eq!(
            stores(json!(progress.stores())),
            stores(parse(&released.read("stores.json")))
        );
        assert_eq!(
            sheets(json!(store_sheets(&progress, &history, now_ms))),
            sheets(parse(&released.read("sheets.json")))
        );
    }
}

#[test]
fn an_unfinished_store_keeps_its_parts_and_hints_and_can_be_passed() {
    let place = unpack(PARTS_LEARNER);
    run(&place, "challenge hint").says("Hint 2 of 3");
    run(&place, "challenge start double-charge").says("SSTables");
    run(&place, "challenge answer idempotency keys").says("double-charge.toml.1");
    assert!(
        place
            .read("kvorum-challenges/double-charge.toml.1")
            .contains("sstables")
    );
    run(&place, "challenge check").ends_with(0);
}

#[test]
fn an_interview_resumes_with_its_prepared_question_and_without_the_time_since() {
    unpack(PARTS_LEARNER)
        .feed(&["interview", "--open", "kv-1"], "B 2M\n\nReads miss.\n\n")
        .ends_with(0)
        .says("(0:00 elapsed)")
        .says("You were right: \"The disk\"");
}
