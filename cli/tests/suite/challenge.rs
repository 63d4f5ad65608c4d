//! End-to-end tests of `kvorum challenge`.

use serde_json::Value;

use crate::command::{Place, Ran};

const FIRST: &str = "kvorum-challenges/power-failure.toml";
const SECOND: &str = "kvorum-challenges/double-charge.toml";

#[track_caller]
fn fits(ran: &Ran) {
    let wide = ran.out.lines().find(|line| line.chars().count() > 80);
    assert!(wide.is_none(), "wider than 80 columns: {wide:?}");
}

fn first_status(place: &Place) -> Value {
    let listed = place.run(&["challenge", "list", "--json"]).ends_with(0);
    serde_json::from_str::<Value>(&listed.out).unwrap()["challenges"][0]["status"].take()
}

#[test]
fn a_passing_design_is_recorded_and_the_next_challenge_opens_on_the_courses_store() {
    let place = Place::new();
    let (start, check) = (["challenge", "start"], ["challenge", "check"]);
    fits(&place.run(&["challenge", "list"]).says("The power fails"));
    fits(&place.run(&start).ends_with(0).says("missed").says(FIRST));
    assert_eq!(first_status(&place), "new");
    fits(&place.run(&check).ends_with(1).says("challenge hint"));
    assert_eq!(first_status(&place), "begun");

    let own = place.read(FIRST).replace("db", "shop");
    place.write(FIRST, own.replace("memory", "WAL"));
    place.run(&start).says("you were working on");
    let passed = place.run(&check).ends_with(0).says("Passed.");
    fits(&passed.says("Say this in the interview"));
    assert_eq!(first_status(&place), "passed");

    place.run(&start).ends_with(0).says("the starting design");
    assert!(place.read(SECOND).contains("users -> db"));
    let verdict = place.run(&["challenge", "check", "--json"]).ends_with(1);
    let verdict: Value = serde_json::from_str(&verdict.out).unwrap();
    assert_eq!(verdict["goals"][0]["status"], "fails");

    let review = place.run(&["challenge", "start", "power-failure", "--review"]);
    review.says("missed").says("power-failure-review-1.toml");
}

#[test]
fn the_start_creates_a_new_database_and_says_so() {
    let place = Place::new();
    let run = |operation| place.run(&["--db", "new.sqlite", "challenge", operation]);
    run("start").ends_with(0).complains("creating a new");
    run("check").ends_with(1);
    run("list").says("begun");
}

#[test]
fn hints_come_one_at_a_time_and_end_with_a_solution() {
    let place = Place::new();
    place.run(&["challenge", "start"]).ends_with(0);
    let hint = || place.run(&["challenge", "hint"]).ends_with(0);
    assert!(!hint().says("Hint 1 of 3").out.contains("Hint 2"));
    hint();
    assert!(!hint().says("Hint 3 of 3").out.contains("One solution"));
    let solved = hint();
    place.write(FIRST, solved.out.split_once("One solution").unwrap().1);
    place
        .run(&["challenge", "check"])
        .ends_with(0)
        .says("will come back");
    assert_eq!(first_status(&place), "seen");
}

#[test]
fn bad_input_gets_advice_and_is_not_an_attempt() {
    let place = Place::new();
    let check = || place.run(&["challenge", "check"]).ends_with(2);
    check().complains("kvorum challenge start");
    let misspelled = place.run(&["challenge", "start", "power-failur"]);
    misspelled.ends_with(2).complains("'power-failure'");
    place.run(&["challenge", "start"]).ends_with(0);
    let start = place.read(FIRST);
    place.write(FIRST, start.replace("memory", "ring, mod N"));
    check()
        .complains("can't have both")
        .complains("kvorum challenge reset");
    for (args, advice) in [
        (&["check", "mine.toml"][..], "kvorum design"),
        (
            &["check", "elsewhere/full-disk.toml"],
            "challenge start full-disk",
        ),
        (&["solution"], "--show-me"),
        (&["draw", "cart"], "carts"),
        (&["draw", "carts", "--lesson", "2"], "starts at lesson 4"),
    ] {
        place
            .run(&[&["challenge"], args].concat())
            .ends_with(2)
            .complains(advice);
    }
    place.write(FIRST, "arrows = [");
    check().complains(FIRST);
    assert_eq!(first_status(&place), "new");
}

#[test]
fn a_challenge_works_from_inside_its_folder_and_by_its_path() {
    let place = Place::new();
    place.run(&["challenge", "start"]).ends_with(0);
    let inside = |args: &[&str]| {
        let mut command = place.command(&[&["challenge"], args].concat());
        Ran::of(
            command
                .current_dir(place.path("kvorum-challenges"))
                .output()
                .unwrap(),
        )
    };
    inside(&["answer", "xyzzy"])
        .ends_with(2)
        .complains("You said: xyzzy");
    fits(&inside(&["answer", "a", "commit log"]).says("Added: Write-ahead log"));
    inside(&["check"]).ends_with(0);
    inside(&["start"]).ends_with(0).says("\ndouble-charge.toml");
    inside(&["check", "power-failure.toml"]).ends_with(0);
    place.run(&["challenge", "check", SECOND]).ends_with(1);
    assert!(!place.path("kvorum-challenges/kvorum-challenges").exists());

    inside(&["solution", "power-failure"]).says("write-ahead log");
    fits(&inside(&["reset", "power-failure"]).ends_with(0));
    assert!(
        place
            .read(&format!("{FIRST}.1"))
            .contains("write-ahead log")
    );
    inside(&["check"]).ends_with(1);
    assert_eq!(first_status(&place), "passed");
}

#[test]
fn a_folder_from_an_earlier_release_keeps_working() {
    let place = Place::new();
    place.run(&["challenge", "start"]).ends_with(0);
    let entry = |id| format!(r#"{{"id":"{id}","round":0,"hints":1,"since_ms":0}}"#);
    place.write(
        "kvorum-challenges/.started.json",
        format!("[{},{}]", entry("clock-skew"), entry("power-failure")),
    );
    let design = "arrows = ['users -> db']\n[boxes]\nusers = { kind = 'client' }\n\
                  db = { kind = 'store', nodes = 1, replication = 1, durability = 'synced' }";
    place.write(FIRST, design);
    place.write("kvorum-challenges/clock-skew.toml", design);
    place.run(&["challenge", "hint"]).says("Hint 2");
    place.run(&["challenge", "check"]).ends_with(0);
    place
        .run(&["challenge", "check", "clock-skew"])
        .ends_with(1);
}

#[test]
fn a_branch_says_what_it_gives_up_and_a_system_challenge_lists_its_settings() {
    let place = Place::new();
    fits(
        &place
            .run(&["challenge", "start", "accept-writes"])
            .says("given up"),
    );
    fits(
        &place
            .run(&["challenge", "start", "retry-storm"])
            .says("What you can change"),
    );
    place
        .run(&["challenge", "answer", "wal"])
        .ends_with(2)
        .complains("edit the design");
}

fn last_attempt(place: &Place) -> Value {
    let export = place.run(&["progress", "export"]).out;
    let line = export
        .lines()
        .rfind(|it| it.contains(r#""item":"challenge/"#));
    serde_json::from_str::<Value>(line.unwrap()).unwrap()["attempt"].take()
}

#[test]
fn a_question_stays_open_between_commands_and_a_wrong_pick_counts_as_a_hint() {
    let place = Place::new();
    let answer = |words| place.run(&["challenge", "answer", words]);
    place.run(&["challenge", "start"]).ends_with(0);
    let start = place.read(FIRST);
    answer("xyzzy")
        .ends_with(2)
        .complains("3. Append each write to a file");
    place.run(&["challenge", "reset"]).ends_with(0);
    answer("3").ends_with(2).complains("closest");
    answer("what is a write-ahead log?")
        .ends_with(2)
        .complains("closest");
    answer("hint").ends_with(2).complains("challenge hint");
    answer("1").ends_with(2).complains("since the last save");
    assert_eq!(place.read(FIRST), start);
    fits(&answer("3").ends_with(0).says("Added: Write-ahead log"));
    let check = place.run(&["challenge", "check"]).ends_with(0);
    check.says("what is a write-ahead log?");
    assert_eq!(last_attempt(&place)["hints"], 1);

    place
        .run(&["challenge", "start", "stale-read"])
        .ends_with(0);
    place
        .run(&["challenge", "answer"])
        .ends_with(2)
        .complains("2. W = 2");
    answer("2").ends_with(2).complains("2. R = 2");
    answer("2").ends_with(0);
    place.run(&["challenge", "check"]).ends_with(0);
    assert_eq!(last_attempt(&place)["hints"], 0);
}

#[test]
fn a_drawing_numbers_the_matching_parts_and_asks_for_w_and_r() {
    let lines = "ring\n3 replicas\n9\n1\nhinted handoff, sloppy quorum\n2\n2\nshow\n";
    let drawn = Place::new().feed(&["challenge", "draw", "carts", "--lesson", "8"], lines);
    fits(
        &drawn
            .says("1. Replication")
            .says("Type a number from 1")
            .says("N = 3, W = 2, R = 2"),
    );
}

#[test]
fn a_failed_try_is_replaced_and_a_file_that_the_learner_edited_is_kept() {
    let place = Place::new();
    let (answer, check) = (
        |words| place.run(&["challenge", "answer", words]),
        ["challenge", "check"],
    );
    place.run(&["challenge", "start"]).ends_with(0);
    answer("replication").ends_with(0);
    fits(
        &place
            .run(&check)
            .ends_with(1)
            .says("starts from the course's cart store"),
    );
    fits(&answer("SSTables").says("replaces your last try"));
    assert!(!place.path(&format!("{FIRST}.1")).exists());
    let own = format!("# Mine\n{}", place.read(FIRST));
    place.write(FIRST, &own);
    place.run(&check).ends_with(1);
    fits(&answer("a write-ahead log").says("previous version is saved"));
    assert_eq!(place.read(&format!("{FIRST}.1")), own);
    assert!(!place.read(FIRST).contains("sstables"));
    place.run(&check).ends_with(0);
}

#[test]
fn another_right_answer_passes_no_later_challenge() {
    let place = Place::new();
    place.run(&["challenge", "start", "full-disk"]).ends_with(0);
    place
        .run(&["challenge", "answer", "hash slots"])
        .ends_with(0);
    fits(
        &place
            .run(&["challenge", "check"])
            .ends_with(0)
            .says("continues with Hash mod N"),
    );
    place
        .run(&["challenge", "start", "node-joins"])
        .ends_with(0);
    place.run(&["challenge", "check"]).ends_with(1);
}

#[test]
fn a_drill_counts_only_once_it_has_run() {
    let place = Place::new();
    let drill = |input: &str| place.feed(&["challenge", "draw", "--lesson", "2"], input);
    let saved = || place.run(&["progress", "export"]).out;
    drill("wal\ndone\n")
        .ends_with(0)
        .says("counts only after its run");
    assert!(!saved().contains("part/"));

    let failed = drill("dynamo\nwal, ring, vnodes\ndone\n1 1\n9\n1 2\n\n1\n2\n3\n").ends_with(1);
    fits(
        &failed
            .says("several parts")
            .says("- Idempotency keys")
            .says("recalled: 3 of 4"),
    );
    assert!(saved().contains("part/idempotency keys/recall"));
    let passed = drill("wal, hash slots\nidempotency keys\ndone\n\n\n\n\n\n").ends_with(0);
    fits(
        &passed
            .says("Warehouse stock")
            .says("meets the brief")
            .says("traced: 0 of 2"),
    );
}

#[cfg(unix)]
#[test]
fn watching_runs_each_save_and_a_check_asks_nothing() {
    use crate::command::pty::Typist;

    let place = Place::new();
    let mut watch = Typist::start(place.command(&["challenge", "watch"]), 80);
    watch.sees("q quit");
    watch.types("h");
    watch.sees("Hint 1 of 3");
    let start = place.read(FIRST);
    place.write(FIRST, "arrows = [");
    watch.sees("Fix the file");
    place.write(FIRST, start.replace("memory", "commit log"));
    watch.sees("Passed so far.");
    watch.sees("For the next challenge");
    watch.sees("found no counterexample");
    watch.types("n");
    watch.sees("double-charge.toml to run it again");
    watch.types("q");
    assert_eq!(watch.ends().0, Some(0));

    let mut check = Typist::start(place.command(&["challenge", "check", FIRST]), 80);
    check.sees("Passed.");
    assert_eq!(check.ends().0, Some(0));
}

#[cfg(unix)]
#[test]
fn watching_shows_the_run_that_refutes_a_provisional_pass() {
    use crate::command::pty::Typist;

    let place = Place::new();
    place.run(&["challenge", "start", "stale-read"]);
    place.run(&["challenge", "answer", "a primary with W = 2"]);
    let mut watch = Typist::start(place.command(&["challenge", "watch"]), 80);
    watch.sees("Passed so far.");
    watch.sees("The search found a run");
    watch.sees("challenge start stale-read");
    watch.types("q");
    assert_eq!(watch.ends().0, Some(0));
    place.run(&["challenge", "list"]).says("begun   stale-read");
    let start = place.run(&["challenge", "start", "stale-read"]);
    fits(&start.says("missed    A read sees"));
}
