//! Tests the coding round track: its place in the list and the plan, its complexity checks and its follow-up questions.

use kvorum_course::exercise::{Language, coding_round, exercises, find};

use crate::command::Place;

/// An LRU cache that returns the right results, but searches a list on every hit.
const LRU_WITH_A_LIST: &str = "
class LruCache:
    def __init__(self, capacity):
        self.capacity, self.values, self.order = capacity, {}, []

    def get(self, key):
        if key in self.values:
            self.order.remove(key)
            self.order.append(key)
        return self.values.get(key)

    def put(self, key, value):
        self.delete(key)
        self.values[key] = value
        self.order.append(key)
        if len(self.order) > self.capacity:
            oldest = self.order[0]
            self.delete(oldest)
            return oldest

    def delete(self, key):
        if key not in self.values:
            return False
        del self.values[key]
        self.order.remove(key)
        return True

    def size(self):
        return len(self.values)
";

#[test]
fn the_list_leads_with_the_two_tracks() {
    let place = Place::new();
    let numbers = |text: &str| -> Vec<String> {
        let rows = text.lines().filter(|line| line.contains("difficulty"));
        let first_words = rows.filter_map(|row| row.split_whitespace().next());
        first_words.map(str::to_owned).collect()
    };
    let track = Vec::from_iter(coding_round().iter().map(|one| one.card.number.clone()));
    assert_eq!(track, ["4.7", "1.4", "9.8", "4.4", "9.6"]);
    let all = place.run(&["exercise", "list"]).ends_with(0).out;
    let (store, rest) = all.split_once("The coding round\n").unwrap();
    let (round, others) = rest.split_once("More exercises\n").unwrap();
    assert!(store.starts_with("Write your store\n") && store.contains("exercise replay store"));
    let store = numbers(store);
    assert_eq!(store, ["2.1", "5.1", "7.1", "8.1", "3.2", "8.2"]);
    assert_eq!(numbers(round), track);
    for moved in [
        "1.1", "1.3", "4.5", "4.6", "5.4", "9.4", "9.5", "9.7", "10.4",
    ] {
        assert!(numbers(others).iter().any(|one| one == moved), "{moved}");
    }
    assert!(
        numbers(others)
            .iter()
            .all(|one| !track.contains(one) && !store.contains(one))
    );
    assert!(others.contains("The project") && others.contains("Next: 2.1"));
    let json = place.run(&["exercise", "list", "--json"]).ends_with(0).out;
    let json: serde_json::Value = serde_json::from_str(&json).unwrap();
    assert_eq!(
        json["exercises"].as_array().unwrap().len(),
        exercises().len()
    );
    let filtered = place.run(&["exercise", "list", "coding", "round"]);
    assert_eq!(numbers(&filtered.ends_with(0).out), track);
}

#[test]
fn the_plan_includes_the_track_only_on_request() {
    let place = Place::new();
    let exercises = |place: &Place, more: &[&str]| {
        let ran = place.run(&[&["plan", "--json"], more].concat());
        let plan: serde_json::Value = serde_json::from_str(&ran.ends_with(0).out).unwrap();
        plan["exercises"].as_u64().unwrap()
    };
    // With this much time, the plan finishes every exercise that it is offered.
    let without = exercises(&place, &["--interview", "in 9 weeks", "--minutes", "240"]);
    let track = coding_round();
    let with = without + track.len() as u64;
    let progress = |place: &Place| {
        let ran = place.run(&["progress", "--json"]).ends_with(0);
        serde_json::from_str::<serde_json::Value>(&ran.out).unwrap()["trend"].clone()
    };
    let trend = progress(&place);
    assert!(trend.is_object());
    assert_eq!(exercises(&place, &["--coding-round", "on"]), with);
    assert_eq!(exercises(&place, &[]), with);
    assert_eq!(progress(&place), trend, "the choice is not an answer");

    let other = Place::new();
    let export = place.run(&["progress", "export"]).ends_with(0).out;
    other.write("export.jsonl", export);
    let imported = other.run(&["progress", "import", "export.jsonl"]);
    imported.ends_with(0);
    assert_eq!(exercises(&other, &[]), with);

    assert_eq!(exercises(&place, &["--coding-round", "off"]), without);
    let rejected = place.run(&["plan", "--coding-round", "maybe"]);
    rejected.ends_with(2).complains("on, off");
}

#[test]
fn levels_are_revealed_one_at_a_time_and_the_file_is_kept() {
    for (language, file, [scan, set_time, backup]) in [
        (
            Language::Python,
            "kvorum-exercises/9.6-in-memory-db/database.py",
            ["scan", "set_time", "backup"],
        ),
        (
            Language::Java,
            "kvorum-exercises/java/src/main/java/Database.java",
            ["scan", "setTime", "backup"],
        ),
    ] {
        let place = Place::new();
        let start = ["exercise", "start", "9.6", "--lang", language.name()];
        place.run(&start).ends_with(0).says("exercise clock 9.6");
        let clock = place.run(&["exercise", "clock"]).ends_with(0);
        clock.says("The clock is running");
        let starter = place.read(file);
        assert!(starter.contains("Level 1:") && !starter.contains(scan));
        let level_file = |level: u8| {
            let name = language.name();
            place.path(&format!(
                "kvorum-exercises/9.6-in-memory-db/level-{level}-{name}.md"
            ))
        };
        let solution = find("9.6").unwrap().solution(language);
        let check_without = |method: &str| {
            let code = solution.replacen(&format!(" {method}("), " other(", 1);
            place.write(file, &code);
            let ran = place.run(&["exercise", "check"]).ends_with(1);
            assert_eq!(place.read(file), code);
            let fits = |line: &str| line.chars().count() <= 80 || line.starts_with("Debug:");
            assert!(ran.out.lines().all(fits), "{}", ran.out);
            ran
        };

        let first = check_without(scan).says("Level 1 of 4: passed");
        let first = first.says("Level 2: Prefix scans").says("minutes");
        assert!(!first.out.contains("TTL") && !first.out.contains("Rerun"));
        assert!(level_file(2).is_file() && !level_file(3).exists());
        let hint = place.run(&["exercise", "hint"]).ends_with(0);
        hint.says("1. You don't need a trie");
        check_without(set_time).says("Level 3: TTLs");
        // A regression is reported as a failure, and doesn't hide a level again.
        let broken = check_without("size").says("level 3 of 4").says("Rerun");
        assert!(!broken.out.contains("passed") && !level_file(4).exists());
        check_without(backup).says("Level 4: Backup and restore");

        place.write(file, solution);
        let passed = place.run(&["exercise", "check"]).ends_with(0);
        passed.says("levels: passed").says("within the limit of 90");
        place.run(&["exercise", "reset"]).ends_with(0);
        assert!((2..=4).all(|level| !level_file(level).exists()));
        let again = place.run(&start).ends_with(0).says("level 1 of 4");
        again.says("exercise clock 9.6");
    }
    let untimed = Place::new().run(&["exercise", "clock", "2.1"]);
    untimed.ends_with(2).complains("has no clock");
}

#[test]
fn a_linear_solution_fails_and_a_pass_shows_the_follow_ups() {
    let place = Place::new();
    let file = "kvorum-exercises/9.4-lru-cache/lru_cache.py";
    let start = ["exercise", "start", "9.4", "--lang", "python"];
    place.run(&start).ends_with(0);
    place.write(file, LRU_WITH_A_LIST);
    let slow = place.run(&["exercise", "check"]).ends_with(1);
    let slow = slow.says("get is too slow").says("# The timed loop");
    assert!(slow.out.lines().all(|line| line.chars().count() <= 80));

    place.write(file, find("9.4").unwrap().solution(Language::Python));
    let passed = place.run(&["exercise", "check"]).ends_with(0);
    let passed = passed.says("exercise follow-up 9.4").says("Next: ");
    assert!(passed.out.lines().count() < 24 && !passed.out.contains("mutex"));
    let asked = place
        .run(&["exercise", "follow-up"])
        .ends_with(0)
        .says("mutex");
    assert_eq!(asked.out.matches("Follow-up question:").count(), 3);
}

#[test]
fn a_round_runs_against_the_clock_and_ends_with_two_cards() {
    let place = Place::new();
    let file = "kvorum-exercises/9.8-cache-round/cache.py";
    let start = ["exercise", "start", "9.8", "--lang", "python"];
    place.run(&start).ends_with(0).says("45 minutes left");
    let solution = find("9.8").unwrap().solution(Language::Python);
    place.write(file, solution.replace("with self._lock:", "if True:"));
    // The race belongs to the last level, so the learner first gets that level's task.
    let revealed = place.run(&["exercise", "check"]).ends_with(1);
    let revealed = revealed
        .says("Level 2 of 3: passed")
        .says("Level 3: Threads");
    assert!(!revealed.out.contains("thread 1"));
    let race = place.run(&["exercise", "check"]).ends_with(1);
    race.says("thread 1").says("level 3 of 3");

    place.write(file, solution);
    let passed = place.run(&["exercise", "check"]).ends_with(0);
    let passed = passed.says("Level 1 took 0:").says("ahead of pace");
    let passed = passed.says("exercise follow-up 9.8");
    assert!(passed.out.lines().count() < 24 && !passed.out.contains("O(log n)"));
    let cards = place.run(&["exercise", "follow-up"]).ends_with(0);
    cards.says("Question 2 of 2").says("bottleneck");
    let other_language = place.run(&["exercise", "start", "9.8", "--lang", "java"]);
    other_language.ends_with(0).says("exercise reset 9.8");
    place.run(&start).ends_with(0);

    place
        .run(&["exercise", "reset"])
        .ends_with(0)
        .says("level 1 of 3");
    let folder = std::fs::read_dir(place.path("kvorum-exercises/9.8-cache-round")).unwrap();
    for name in folder.map(|entry| entry.unwrap().file_name().display().to_string()) {
        assert!(
            !name.contains("level") && !name.contains("failure"),
            "{name}"
        );
    }
}

#[test]
fn reaching_the_stretch_level_counts_as_the_plans_sitting() {
    let place = Place::new();
    let plan = ["plan", "--interview", "in 1 day", "--coding-round", "on"];
    place.run(&plan).ends_with(0).says("gets 1 sitting");
    let start = ["exercise", "start", "4.7", "--lang", "python"];
    place.run(&start).ends_with(0);
    place.run(&["plan"]).ends_with(0).says("gets 1 sitting");
    let solution = find("4.7").unwrap().solution(Language::Python);
    let file = "kvorum-exercises/4.7-transaction-round/tx_store.py";
    place.write(file, solution.replacen(" snapshot(", " other(", 1));
    let check = place.run(&["exercise", "check"]).ends_with(1);
    check.says("Level 3 of 4: passed");
    let after = place.run(&["plan"]).ends_with(0);
    assert!(
        after.out.contains("done  Do coding round 4.7"),
        "{after:#?}"
    );
}

#[test]
fn every_round_ends_with_two_cards_of_the_deck() {
    let rounds = Vec::from_iter(exercises().iter().filter(|one| one.is_round()));
    assert_eq!(rounds.len(), 3);
    for round in rounds {
        let names = round.follow_up_cards().iter();
        let found = names.filter_map(|name| kvorum_quiz::cards::find_card(name));
        assert_eq!(found.count(), 2, "{}", round.card.id);
    }
}
