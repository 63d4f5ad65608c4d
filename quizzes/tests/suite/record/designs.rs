//! Tests the saved designs and the challenge attempts, in both stores.

use kvorum_quiz::challenges::{self, ChallengeAttempt};
use kvorum_quiz::designs::{
    self, DESIGN_BYTES_MAX, DESIGN_NAME_CHARS_MAX, DESIGNS_MAX, DesignError, SaveMode,
};
use kvorum_quiz::learner::memory::DAY_MS;
use kvorum_quiz::store::{ParsedExport, Reset, export_lines};
use kvorum_quiz::{MemoryStudyStore, StudyStore};

use super::fresh;

/// Runs `test` with the database as one device and the browser's log as the other, in both orders.
fn on_two_devices(test: impl Fn(&dyn StudyStore, &dyn StudyStore)) {
    let (_folder, record) = fresh();
    test(&record, &MemoryStudyStore::default());
    let (_folder, record) = fresh();
    test(&MemoryStudyStore::default(), &record);
}

fn save(store: &dyn StudyStore, name: &str, text: &str) -> String {
    let saved = designs::save(store, name, text, SaveMode::Replace, 1000);
    saved.unwrap().version
}

fn listed(store: &dyn StudyStore) -> Vec<String> {
    let designs = designs::list(store).unwrap().into_iter();
    let mut lines = Vec::from_iter(designs.map(|it| format!("{}: {}", it.name, it.text)));
    lines.sort();
    lines
}

fn export(store: &dyn StudyStore) -> Vec<String> {
    export_lines(store).unwrap().collect()
}

fn import(store: &dyn StudyStore, lines: &[String]) {
    let parsed = ParsedExport::parse(&lines.join("\n"));
    assert_eq!(parsed.bad_lines(), []);
    assert_eq!(store.merge(&parsed).unwrap().answers, 0);
}

#[test]
fn designs_are_saved_renamed_and_deleted_separately() {
    on_two_devices(|store, _| {
        save(store, " cart ", "one");
        save(store, "feed", "two");
        save(store, "cart", "three");
        let lines = export(store).len();
        save(store, "cart", "three");
        assert_eq!(export(store).len(), lines);
        let taken = designs::rename(store, "cart", "feed", 1000);
        assert!(matches!(taken, Err(DesignError::Taken(_))));
        designs::rename(store, "cart", "<b>shop</b>", 1000).unwrap();
        designs::delete(store, "feed", 1000).unwrap();
        assert_eq!(listed(store), ["<b>shop</b>: three"]);
        let unknown = designs::delete(store, "feed", 1000);
        assert!(matches!(unknown, Err(DesignError::Unknown(_))));
        save(store, "feed", "two");
        assert_eq!(listed(store), ["<b>shop</b>: three", "feed: two"]);
    });
}

#[test]
fn a_new_design_or_a_stale_edit_never_replaces_one() {
    on_two_devices(|store, _| {
        let opened = save(store, "cart", "one");
        for (text, mode) in [
            ("first tab", SaveMode::Edit(&opened)),
            ("second tab", SaveMode::Edit(&opened)),
            ("link", SaveMode::New),
        ] {
            designs::save(store, "cart", text, mode, 1000).unwrap();
        }
        let all = ["cart (2): second tab", "cart (3): link", "cart: first tab"];
        assert_eq!(listed(store), all);
    });
}

#[test]
fn an_import_keeps_both_designs_of_one_name_and_the_local_one_keeps_it() {
    on_two_devices(|here, there| {
        save(there, "cart", "theirs");
        save(here, "cart", "mine");
        for store in [here, there] {
            save(store, "same", "same");
        }
        import(here, &export(there));
        import(here, &export(there));
        save(here, "cart", "still mine");
        save(here, "same", "edited");
        let all = ["cart (2): theirs", "cart: still mine", "same: edited"];
        assert_eq!(listed(here), all);
    });
}

#[test]
fn an_import_brings_later_edits_and_keeps_conflicting_ones() {
    on_two_devices(|here, there| {
        save(here, "cart", "one");
        let old = export(here);
        import(there, &old);
        save(there, "cart", "two");
        import(here, &export(there));
        import(here, &old);
        assert_eq!(listed(here), ["cart: two"]);
        save(there, "cart", "theirs");
        save(here, "cart", "mine");
        import(here, &export(there));
        import(there, &export(here));
        assert_eq!(listed(here), ["cart (2): theirs", "cart: mine"]);
        assert_eq!(listed(there), ["cart (2): mine", "cart: theirs"]);
    });
}

#[test]
fn an_import_deletes_nothing_and_a_backup_restores_a_deleted_design() {
    on_two_devices(|here, there| {
        save(here, "cart", "one");
        let backup = export(here);
        import(there, &backup);
        designs::delete(there, "cart", 2000).unwrap();
        save(there, "cart", "another");
        import(here, &export(there));
        assert_eq!(listed(here), ["cart (2): another", "cart: one"]);
        import(there, &backup);
        save(there, "cart (2)", "edited");
        import(there, &backup);
        assert_eq!(listed(there), ["cart (2): edited", "cart: another"]);
    });
}

#[test]
fn a_large_design_travels_whole_and_a_partly_written_one_leaves_the_previous_version() {
    on_two_devices(|here, there| {
        save(here, "cart", "small");
        let large = "\"\0é\r\n😀".repeat(DESIGN_BYTES_MAX / 10);
        save(here, "cart", &large);
        let lines = export(here);
        import(there, &lines[..lines.len() - 1]);
        assert_eq!(listed(there), ["cart: small"]);
        import(there, &lines);
        assert!(listed(there) == [format!("cart: {large}")]);
    });
}

#[test]
fn a_design_past_a_limit_is_rejected_and_nothing_changes() {
    let store = MemoryStudyStore::default();
    let attempt = |name: &str, text: &str| designs::save(&store, name, text, SaveMode::New, 1);
    let longest = "é".repeat(DESIGN_NAME_CHARS_MAX);
    for name in [" ", "a\nb", &format!("{longest}é")] {
        assert!(matches!(attempt(name, ""), Err(DesignError::BadName)));
    }
    let large = "x".repeat(DESIGN_BYTES_MAX + 1);
    assert!(matches!(
        attempt("a", &large),
        Err(DesignError::TooLarge(_))
    ));
    for number in 0..DESIGNS_MAX {
        let saved = attempt(&longest, &number.to_string()).unwrap();
        assert_eq!(saved.name.chars().count(), DESIGN_NAME_CHARS_MAX);
    }
    assert!(matches!(attempt("a", ""), Err(DesignError::TooMany)));
    save(&store, &longest, "an edit still fits");
    assert_eq!(listed(&store).len(), DESIGNS_MAX);
}

#[test]
fn designs_are_not_answers_and_survive_a_reset() {
    let (_folder, mut record) = fresh();
    save(&record, "cart", "one");
    for lesson in 1..=11 {
        let at_ms = 5000;
        record.reset_lesson(Reset { at_ms, lesson }).unwrap();
    }
    assert_eq!(listed(&record), ["cart: one"]);
    assert_eq!(
        (record.count().unwrap(), record.days().unwrap()),
        (0, vec![])
    );
}

#[test]
fn a_passed_challenge_comes_back_with_the_next_round_however_many_checks_failed() {
    on_two_devices(|store, _| {
        let check = |passed, round, at_ms| {
            let attempt = ChallengeAttempt {
                id: "zone".to_owned(),
                lesson: 3,
                passed,
                round,
                ..ChallengeAttempt::default()
            };
            challenges::record(store, &attempt, at_ms).unwrap();
        };
        let state = |day: i64| {
            let state = &challenges::states(store, day * DAY_MS).unwrap()["zone"];
            (state.is_passed, state.is_due, state.round)
        };
        (1..=5).for_each(|at_ms| check(false, 0, at_ms));
        assert_eq!(state(9), (false, false, 0));
        check(true, 0, 6);
        assert_eq!((state(1), state(5)), ((true, false, 1), (true, true, 1)));
        check(true, 1, 5 * DAY_MS);
        assert_eq!(state(10), (true, false, 2));
    });
}
