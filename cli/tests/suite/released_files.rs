//! Tests that everything that release f963d352 stored for a learner opens complete. `fixtures/make-learner.sh` made the
//! archive with that release.

use std::process::Command;

use crate::command::Place;
use crate::stored_formats::interviews::assert_every_line_is_kept;

fn released_folder() -> Place {
    let place = Place::new();
    let archive = concat!(
        env!("CARGO_MANIFEST_DIR"),
        "/tests/fixtures/learner-f963d352.tar.xz"
    );
    let unpacked = Command::new("tar")
        .args(["-xf", archive])
        .current_dir(place.folder())
        .status();
    assert!(unpacked.unwrap().success());
    place
}

#[test]
fn the_progress_database_and_its_export_keep_every_line() {
    let (released, fresh) = (released_folder(), Place::new());
    let export = released.read("export.jsonl");
    fresh
        .feed(&["progress", "import", "-"], &export)
        .ends_with(0);
    for place in [released, fresh] {
        place
            .run(&["progress", "check"])
            .ends_with(0)
            .says("healthy, 18 answers");
        assert_eq!(place.exported_log(), export);
    }
}

#[test]
fn interviews_keep_every_entry_and_their_verdict_and_can_be_resumed() {
    let place = released_folder();
    let journals = kvorum_course::interview::journal::Journal::stored(&place.path("interviews"));
    assert_eq!(journals.len(), 2);
    for (journal, stored) in journals {
        let text = place.read(&format!("interviews/{}/answers.jsonl", journal.id()));
        assert_every_line_is_kept(&text, &stored.entries);
    }
    let finished = place.run(&["interview", "--open", "cart-1"]).ends_with(0);
    finished
        .says("lean no hire, 2.2 of 4")
        .says("2 checked, 6 self-assessed")
        .says("5 of 5");
    let resumed = place.feed(
        &["interview", "--open", "locks-1"],
        "Three copies.\n/next\n",
    );
    resumed
        .ends_with(0)
        .says("One Raft group — no café.")
        .says("    Three copies.");
    place
        .run(&["run", "interviews/cart-1/fell-1.kv"])
        .ends_with(1);
}

#[test]
fn design_files_keep_their_claims() {
    let place = released_folder();
    for design in ["design.toml", "interviews/locks-1/design.toml"] {
        let design = kvorum_course::interview::design::Design::read(&place.read(design)).unwrap();
        assert_eq!(design.claims.len(), 2);
    }
}

#[test]
fn exercises_and_hunts_keep_their_solutions_hints_and_levels() {
    let place = released_folder();
    place
        .run(&["exercise", "list"])
        .says("2.2  passed")
        .says("9.6  passed");
    place
        .run(&["exercise", "hint", "2.1"])
        .ends_with(0)
        .says("\n2. ");
    place.run(&["hunt", "hint", "1"]).ends_with(0).says("\n2. ");
    let solution = "kvorum-exercises/9.6-in-memory-db/database.py";
    let before = place.read(solution);
    place.run(&["exercise", "start", "9.6"]).ends_with(0);
    assert_eq!(place.read(solution), before);
    assert!(
        place
            .read("kvorum-exercises/.kvorum/settings.toml")
            .contains("in-memory-db/level-4")
    );
    for language in ["python", "java"] {
        place
            .run(&["exercise", "check", "2.2", "--lang", language])
            .ends_with(0);
    }
}
