//! The spoken answers, reviews, challenges, interviews and code of release 18a8fc54 open complete, in its own folder and
//! from its export. The archive's JSON files hold what that release showed.

use std::collections::BTreeMap;

use kvorum_quiz::cards::find_card;
use kvorum_quiz::path::PathProgress;
use kvorum_quiz::{AttemptKind, Bank, Clock as _, Record, StudyStore, SystemClock};
use serde_json::Value;

use super::released::parse;
use super::released_work::{pick, released_and_imported};
use super::{GRAPH_LEARNER, LEARNER, PARTS_LEARNER, PATH_LEARNER, SPOKEN_LEARNER, run, unpack};
use crate::command::Place;

/// Returns some fields of each object in each group's array `inner`.
fn pick_inside(groups: &Value, inner: &str, fields: &[&str]) -> Vec<Vec<Value>> {
    let groups = groups.as_array().unwrap().iter();
    Vec::from_iter(groups.map(|group| pick(&group[inner], fields)))
}

#[test]
fn each_spoken_answer_still_counts_for_its_card() {
    let places = released_and_imported(SPOKEN_LEARNER);
    let spoken = parse(&places[0].read("spoken.json"));
    let answers = spoken.as_array().unwrap().iter();
    // A later answer to a prompt replaces an earlier one.
    let passed =
        BTreeMap::from_iter(answers.map(|it| (it["id"].as_str().unwrap(), it["mark"] != "again")));
    assert_eq!(passed.len(), 30);
    let bank = Bank::embedded().unwrap();
    for place in &places {
        let record = Record::open(&place.record()).unwrap();
        let states = StudyStore::items(&record, AttemptKind::Mock).unwrap();
        for (&id, &is_passed) in &passed {
            assert_eq!(states[id].last_right, is_passed, "{id}");
        }
        // The answers were given on one day, so a card has its first one.
        let progress = PathProgress::load(&record, &bank, SystemClock.now_ms()).unwrap();
        for id in passed.keys() {
            let first = spoken
                .as_array()
                .unwrap()
                .iter()
                .find(|it| it["id"] == *id)
                .unwrap();
            let card = find_card(id).unwrap();
            let missed = if first["mark"] == "good" {
                0
            } else {
                card.points.len()
            };
            let state = progress.card_state(card);
            assert_eq!(
                (state.can_say, state.missed.len()),
                (missed == 0, missed),
                "{id}"
            );
        }
    }
}

#[test]
fn every_releases_units_and_ratings_still_count() {
    // What release 18a8fc54 showed for each archive: the numbers of done and of learned units.
    for (archive, done, learned) in [
        (LEARNER, 0, 0),
        (GRAPH_LEARNER, 1, 0),
        (PARTS_LEARNER, 1, 0),
        (PATH_LEARNER, 1, 0),
        (SPOKEN_LEARNER, 1, 0),
    ] {
        let place = unpack(archive);
        let report = parse(&run(&place, "progress --json").ends_with(0).out);
        let units = report["units"].as_array().unwrap().iter();
        assert_eq!(
            units.filter(|it| it["is_done"] == true).count(),
            done,
            "{archive}"
        );
        assert!(report["learned"].as_u64() >= Some(learned), "{archive}");
        let spoken = |export: &str| {
            let lines = export.lines().map(parse);
            Vec::from_iter(lines.filter(|it| it["attempt"]["kind"] == "mock"))
        };
        let kept = spoken(&place.exported_log());
        let released = spoken(&place.read("export.jsonl"));
        assert!(released.iter().all(|it| kept.contains(it)), "{archive}");
    }
}

#[test]
fn a_saved_review_keeps_what_was_stated_and_what_was_assumed() {
    let place = unpack(SPOKEN_LEARNER);
    let answers = |asked: &str| {
        let fields = ["name", "value", "is_stated"];
        pick_inside(&parse(asked)["questions"], "fields", &fields)
    };
    for name in ["links", "ring"] {
        let asked = run(&place, &format!("design {name}.toml --questions --json")).ends_with(0);
        let then = place.read(&format!("{name}-questions.json"));
        assert_eq!(answers(&asked.out), answers(&then), "{name}");
    }
}

#[test]
fn a_review_among_the_saved_designs_keeps_its_finding() {
    let [released, imported] = released_and_imported(SPOKEN_LEARNER);
    let findings = |report: &str| pick(&parse(report)["review"]["findings"], &["claim"]);
    let then = findings(&released.read("links-review.json"));
    assert_eq!(then.len(), 1);
    let now = run(&imported, "design --saved Links --json").ends_with(0);
    assert_eq!(findings(&now.out), then);
}

#[test]
fn begun_challenges_keep_their_edits_and_hints() {
    let untouched = unpack(SPOKEN_LEARNER);
    for place in released_and_imported(SPOKEN_LEARNER) {
        let list = parse(&run(&place, "challenge list --json").ends_with(0).out);
        let mut begun = pick(&list["challenges"], &["status", "id"]);
        begun.retain(|it| it[0] == "begun");
        let begun = Vec::from_iter(begun.iter().map(|it| it[1].clone()));
        assert_eq!(begun, ["double-charge", "retry-storm"]);
        for (id, hint) in [("dead-disk", 1), ("double-charge", 2), ("retry-storm", 2)] {
            run(&place, &format!("challenge start {id}")).ends_with(0);
            let file = format!("kvorum-challenges/{id}.toml");
            assert_eq!(place.read(&file), untouched.read(&file));
            run(&place, &format!("challenge hint {id}")).says(&format!("Hint {hint} of 3"));
        }
    }
}

#[test]
fn a_finished_interview_keeps_its_facts_and_every_readers_scores() {
    let places = released_and_imported(SPOKEN_LEARNER);
    let contents = |report: &str| {
        let outline = &parse(report)["outline"];
        let scores = ["dimension", "points", "source", "quote"];
        (
            outline["facts"].clone(),
            pick(&outline["sheets"], &["title", "headline"]),
            pick_inside(&outline["sheets"], "scores", &scores),
        )
    };
    for (id, file, readers) in [
        ("cart-1", "report.json", 3),
        ("cart-2", "assisted-report.json", 1),
    ] {
        let then = contents(&places[0].read(file));
        assert_eq!(then.1.len(), readers);
        for place in &places {
            let report = run(place, &format!("interview --open {id} --json")).ends_with(0);
            assert_eq!(contents(&report.out), then);
        }
    }
}

#[test]
fn an_open_interview_continues_with_its_answers_ticks_run_and_moves() {
    for place in released_and_imported(SPOKEN_LEARNER) {
        // The first interview stopped after its run, and the second after a puzzle's first move.
        place
            .feed(&["interview", "--open", "kv-1"], "A new leader.\n\n/end\n")
            .ends_with(0)
            .says("The design ran once")
            .says("ticked 2 of 4");
        run(&place, "interview --export-prompt kv-1")
            .says("No write may be lost.")
            .says("A new leader.");
        place
            .feed(&["interview", "--open", "kv-2"], "/play\nput B, get A\n")
            .ends_with(0)
            .says("3. get via A")
            .says("Solved.");
        run(&place, "interview --export-prompt locks-1").says("One Raft group — no café.");
    }
}

#[test]
fn code_keeps_its_module_and_its_versions() {
    let untouched = unpack(SPOKEN_LEARNER);
    let edited = "kvorum-exercises/1.1-wal-codec/wal_codec.py";
    for place in released_and_imported(SPOKEN_LEARNER) {
        // That export has the version that the last edit continued, so it must not replace the edit.
        let earlier = untouched.read("earlier-export.jsonl");
        place
            .feed(&["progress", "import", "-"], earlier)
            .ends_with(0);
        for file in [
            edited,
            "kvorum-exercises/2.1-ring/ring.py",
            "kvorum-exercises/2.1-ring/tuning.py",
            "kvorum-exercises/java/src/main/java/JumpHash.java",
        ] {
            assert_eq!(place.read(file), untouched.read(file), "{file}");
        }
    }
    let older = Place::new();
    for export in ["earlier-export.jsonl", "export.jsonl"] {
        older
            .feed(&["progress", "import", "-"], untouched.read(export))
            .ends_with(0);
    }
    assert!(older.read(edited).ends_with("# A later edit\n"));
}
