//! Simulates a new learner following the study plan for several days, to check that every suggested command exists and
//! works.

use serde_json::Value;

use crate::command;
use crate::command::Place;

const DAY_MS: i64 = 24 * 60 * 60 * 1000;

/// Simulates the passing of `days` days by shifting every timestamp in the progress database into the past.
pub(crate) fn let_days_pass(place: &Place, days: i64) {
    fn shift(value: &mut Value, by_ms: i64) {
        match value {
            Value::Object(fields) => {
                for (name, value) in fields {
                    match value.as_i64() {
                        Some(ms) if name == "at_ms" || name == "interview_ms" => {
                            *value = (ms - by_ms).into();
                        }
                        _ => shift(value, by_ms),
                    }
                }
            }
            Value::Array(values) => values.iter_mut().for_each(|value| shift(value, by_ms)),
            _ => {}
        }
    }
    let exported = place.run(&["progress", "export"]).ends_with(0).out;
    let lines = exported.lines().map(|line| {
        let mut line: Value = serde_json::from_str(line).unwrap();
        shift(&mut line, days * DAY_MS);
        format!("{line}\n")
    });
    let lines: String = lines.collect();
    std::fs::remove_file(place.record()).unwrap();
    place.feed(&["progress", "import", "-"], lines).ends_with(0);
}

fn today(place: &Place) -> Vec<Value> {
    let plan = place.run(&["plan", "--json"]).ends_with(0);
    let plan: Value = serde_json::from_str(&plan.out).unwrap();
    plan["today"].as_array().unwrap().clone()
}

/// Returns whether a plan step is a quiz, which piped input can complete.
fn is_asking(block: &Value) -> bool {
    let command = block["command"].as_str().unwrap();
    command.starts_with("kvorum quiz")
}

/// Runs a plan step if piped input can drive it, and otherwise only checks that its command parses. Returns the kind of
/// step.
fn does(place: &Place, block: &Value) -> String {
    let command = block["command"].as_str().unwrap();
    let words: Vec<&str> = command.split_whitespace().collect();
    assert_eq!(words[0], "kvorum");
    if words.len() == 1 {
        // The path's own tests play the units.
        place.run(&["plan", "--done"]).ends_with(0).says("done  ");
        return block["activity"].as_str().unwrap().to_owned();
    }
    let parsed = kvorum_cli::args::command().try_get_matches_from(&words);
    parsed.unwrap_or_else(|refusal| panic!("{command}: {refusal}"));
    if words[1] == "challenge" {
        place.run(&words[1..]).ends_with(0);
    }
    if ["quiz", "cheatsheet", "speak", "read"].contains(&words[1]) {
        // Any five consecutive lines include a valid answer to any question. An ordering question has four to six
        // items.
        let answers = "1\n2 1 3 4\n2 1 3 4 5\n2 1 3 4 5 6\n7\n".repeat(80);
        let mut args = words[1..].to_vec();
        if is_asking(block) {
            args.extend(["--seed", "7"]);
        }
        place.feed(&args, answers).ends_with(0);
    }
    if ["read", "cheatsheet"].contains(&words[1]) {
        place.run(&["plan", "--done"]).ends_with(0).says("done  ");
    }
    block["activity"].as_str().unwrap().to_owned()
}

#[test]
fn commands_from_the_first_and_last_days_of_a_study_plan_work() {
    let place = Place::new();
    let args = ["plan", "--interview", "in 3 weeks", "--minutes", "240"];
    place.run(&args).ends_with(0).says("240 minutes per day");
    let mut kinds = Vec::new();
    for passing in [1, 1, 19, 1] {
        let blocks = today(&place);
        assert!(!blocks.is_empty());
        let progress = place.run(&["progress", "--json"]).ends_with(0);
        let progress: Value = serde_json::from_str(&progress.out).unwrap();
        let next = &progress["next"]["command"];
        assert_eq!(next, &blocks[0]["command"]);
        let printed = place.run(&["plan"]).ends_with(0).out;
        let (_, printed) = printed.rsplit_once("\nNext: ").unwrap();
        assert!(printed.contains(&next.as_str().unwrap()["kvorum".len()..]));
        kinds.extend(blocks.iter().map(|block| does(&place, block)));
        let left = today(&place);
        assert_eq!(left.len(), blocks.len(), "the plan of a day stays");
        let mut asked = left.iter().filter(|block| is_asking(block));
        assert!(asked.all(|block| block["is_done"] == true), "{left:#?}");
        let_days_pass(&place, passing);
    }
    for kind in [
        "unit",
        "sheet",
        "model_answer",
        "review",
        "speaking",
        "run_through",
        "exam",
        "drawing",
        "drill",
        "interview",
    ] {
        assert!(
            kinds.iter().any(|had| had == kind),
            "no {kind} in {kinds:?}"
        );
    }
}

/// Includes time zones 24 hours from UTC, whose date differs from the UTC date no matter when the test runs.
#[cfg(unix)]
#[test]
fn the_interview_date_follows_the_local_calendar() {
    use kvorum_quiz::plan::day_text;
    use kvorum_quiz::{Clock as _, SystemClock};

    for hours_east in [-24_i64, -8, 0, 14, 24] {
        let place = Place::new();
        let run = |args: &[&str], hours_east: i64| {
            let mut command = place.command(args);
            command.env("TZ", format!("ZONE{}", -hours_east));
            command::Ran::of(command.output().unwrap()).ends_with(0)
        };
        let day =
            |days: i64| day_text(SystemClock.now_ms() + hours_east * DAY_MS / 24 + days * DAY_MS);
        run(&["plan"], hours_east).says("No interview date;");
        run(&["plan", "--interview", "in 3 weeks"], hours_east)
            .says(&format!("Interview on {}, in 21 days;", day(21)));
        let today = format!("Interview on {}, today", day(0));
        run(&["plan", "--interview", "today"], hours_east).says(&today);
        place.feed(
            &["quiz", "--seed", "7", "--count", "1"],
            "1\n2 1 3 4\n2 1 3 4 5\n2 1 3 4 5 6\n7\n",
        );
        run(&["progress"], hours_east).says(&today);
        if hours_east <= 0 {
            // One day later, the interview is over.
            let over = format!("Your interview was on {}.", day(0));
            for args in [&["plan"][..], &[]] {
                let after = run(args, hours_east + 24).says(&over);
                assert!(!after.out.contains(" min "), "{}", after.out);
            }
            run(&["plan", "--interview", "none"], hours_east + 24).says("No interview date;");
        }
    }
}

#[test]
fn answers_dated_in_the_future_come_due_and_are_not_counted_as_todays_work() {
    let place = Place::new();
    place
        .run(&["plan", "--interview", "in 3 weeks"])
        .ends_with(0);
    for block in today(&place) {
        does(&place, &block);
    }
    does(
        &place,
        &serde_json::json!({ "command": "kvorum quiz --lesson 1 --count 4", "activity": "questions" }),
    );
    let_days_pass(&place, -400);
    let blocks = today(&place);
    assert!(
        blocks.iter().all(|block| block["is_done"] == false),
        "{blocks:#?}"
    );
    let progress = place.run(&["progress", "--json"]).ends_with(0);
    let progress: Value = serde_json::from_str(&progress.out).unwrap();
    assert!(progress["due"].as_u64().unwrap() > 0, "{progress:#}");
    // A new plan replaces one that is dated in the future.
    place.run(&["plan", "--interview", "tomorrow"]).ends_with(0);
    place.run(&["plan"]).ends_with(0).says(", tomorrow;");
}

#[test]
fn the_plan_is_written_as_a_calendar_file() {
    let place = Place::new();
    let args = ["plan", "--interview", "in 5 days", "--calendar", "plan.ics"];
    place.run(&args).ends_with(0).says("plan.ics");
    let written = std::fs::read_to_string(place.path("plan.ics")).unwrap();
    let piped = place.run(&["plan", "--calendar", "-"]).ends_with(0).out;
    for text in [written, piped] {
        assert_eq!(text.matches("BEGIN:VEVENT\r\n").count(), 6, "{text}");
        assert!(text.starts_with("BEGIN:VCALENDAR\r\n"), "{text}");
    }
    let missing = place.run(&["plan", "--calendar", "no/such/plan.ics"]);
    missing.ends_with(3).complains("cannot be written");
}

#[test]
fn a_calendar_cancels_the_days_that_an_earlier_interview_drops() {
    let place = Place::new();
    for (days, canceled) in [(12, 0), (5, 7), (10, 2)] {
        let date = format!("in {days} days");
        let ran = place.run(&["plan", "--interview", &date, "--calendar", "-"]);
        let text = ran.ends_with(0).out;
        let count = |line: &str| text.matches(line).count();
        assert_eq!(count("STATUS:CONFIRMED\r\n"), days + 1, "{text}");
        assert_eq!(count("STATUS:CANCELLED\r\n"), canceled, "{text}");
        assert_eq!(count("Kvorum: interview day"), 1, "{text}");
    }
}

#[test]
fn the_short_path_is_saved_and_has_twelve_units_and_a_run_through() {
    let place = Place::new();
    let ran = place.run(&["plan", "--short", "on"]).ends_with(0);
    ran.says("skips Raft");
    let activities = Vec::from_iter(today(&place).iter().map(|it| it["activity"].clone()));
    assert_eq!(
        activities,
        [["unit"; 12].as_slice(), &["run_through"]].concat()
    );
    for _ in &activities[1..] {
        place.run(&["plan", "--done"]).ends_with(0);
    }
    let ran = place.run(&["plan", "--done"]).ends_with(2);
    ran.complains("no unit or reading left");
    // Enter starts the run-through, and s puts it off.
    place
        .feed(&[], "s\n")
        .ends_with(0)
        .says("Continue: Your interview so far");
    place.run(&["plan"]).ends_with(0).says("do unit 3,");
    place.run(&["plan", "--short", "off"]).ends_with(0);
    assert!(today(&place).len() < activities.len());
    let ran = place.run(&["plan", "--short", "maybe"]).ends_with(2);
    ran.complains("on, off");
}

#[test]
fn only_the_staff_level_plans_the_staff_chapter_with_its_exercise() {
    let place = Place::new();
    place
        .run(&["plan", "--interview", "in 60 days", "--minutes", "120"])
        .ends_with(0);
    let check = |is_staff: bool| {
        let calendar = place.run(&["plan", "--calendar", "-"]).ends_with(0).out;
        let calendar = calendar.replace("\r\n ", "");
        for task in [
            "Staff-level follow-ups",
            "questions on lesson 11",
            "exercise 10.5",
        ] {
            assert_eq!(calendar.contains(task), is_staff, "{task}: {calendar}");
        }
        assert!(!calendar.contains("bug hunt"), "{calendar}");
    };
    check(false);
    place.run(&["plan", "--level", "staff"]).ends_with(0);
    // The level also has to survive an export and an import.
    let_days_pass(&place, 1);
    check(true);
    place.run(&["plan", "--level", "senior"]).ends_with(0);
    check(false);
    place.run(&["plan", "--level", "boss"]).ends_with(2);
}

#[test]
fn one_section_of_a_lesson_can_be_read_alone() {
    let place = Place::new();
    let text = place.run(&["read", "3/in-the-interview"]).ends_with(0).out;
    assert!(
        text.contains("What to draw") && !text.contains("Essentials"),
        "{text}"
    );
    let missing = place.run(&["read", "3/nowhere"]).ends_with(2);
    missing.complains("no section 'nowhere'");
}

#[test]
fn the_staff_chapter_can_be_read_at_any_level() {
    let text = Place::new().run(&["read", "staff"]).ends_with(0).out;
    for part in [
        "-> BBBBAAAA",
        "kvorum exercise watch 10.5",
        "kvorum hunt start 14",
    ] {
        assert!(text.contains(part), "{part}: {text}");
    }
}

#[test]
fn a_coding_round_gets_whole_sittings_and_the_plan_names_the_units_that_give_way() {
    let place = Place::new();
    let plan = |more: &[&str]| {
        let ran = place.run(&[&["plan", "--interview", "in 2 weeks"], more].concat());
        let text = ran.ends_with(0).out.replace("\r\n ", "");
        Vec::from_iter(text.split_whitespace()).join(" ")
    };
    assert!(plan(&[]).contains("Do you also have a coding round? kvorum plan --coding-round on"));
    let text = plan(&["--coding-round", "on"]);
    assert!(text.contains("gets 2 sittings") && text.contains("leaves out units 25 ("));
    assert!(!plan(&["--minutes", "60"]).contains("leaves out"));
    let calendar = plan(&["--calendar", "-"]);
    let sittings = calendar.split("Run: kvorum exercise watch ").skip(1);
    let rounds = Vec::from_iter(sittings.map(|rest| &rest[..3]));
    assert_eq!(rounds, ["4.7", "1.4", "9.8"], "{calendar}");
    assert!(plan(&["--minutes", "120", "--calendar", "-"]).contains("exercise 9.6"));

    let args = ["plan", "--interview", "in 4 days", "--minutes", "90"];
    place.run(&args).ends_with(0);
    let first = place.run(&[]).ends_with(0);
    first.says("Continue: Do coding round 4.7");
}

#[cfg(unix)]
#[test]
fn setting_a_date_in_a_terminal_asks_about_a_coding_round() {
    let place = Place::new();
    for (keys, reply, has_sittings) in [
        ("[y/N]", "y\r", true),
        ("[Y/n]", "\r", true),
        ("[Y/n]", "no\r", false),
    ] {
        let command = place.command(&["plan", "--interview", "in 2 weeks"]);
        let mut typist = command::pty::Typist::start(command, 80);
        typist.sees(&format!("Do you also have a coding round? {keys}"));
        typist.types(reply);
        typist.sees("Next: ");
        assert_eq!(typist.is_over().0, Some(0));
        let saved = place.run(&["plan"]).ends_with(0).out;
        assert_eq!(saved.contains("gets 2 sittings"), has_sittings, "{saved}");
    }
}

#[test]
fn the_quiz_ends_with_the_finished_units_questions_and_offers_the_next_unit() {
    let place = Place::new();
    place.run(&["plan", "--done"]).ends_with(0);
    let ran = place.feed(&["quiz", "--seed", "1"], "n\n\n".repeat(20));
    let ran = ran.ends_with(0).says("(lesson 1");
    assert!(!ran.out.contains("(lesson 2"), "{}", ran.out);
    ran.says("no more questions today").says("with unit 2,");
}
