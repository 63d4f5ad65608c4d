use std::path::Path;

use super::*;

const SPEC: &str = r#"
[carts]
control = "Carts"
values = [1e6, 4e7, 5e7]
constants = { limit = 64 }
source.estimate = { items = "{{value}}" }
readings.data = { of = "live data", unit = "GB" }
figure.gauges = [{ kind = "bar", title = "Data", reading = "data", limit = ["limit", "full"] }]
goal = { text = "Exceed {{limit}} GB.", when = "data > limit" }
captions = [{ text = "It needs {{data}}." }, { text = "It fits.", when = "data <= limit" }]
insight = { text = "It grows from {{data@1}} to {{data@3}}.", when = "data@1 < data@3" }
"#;

fn load(text: &str) -> Result<Dial, String> {
    Dial::load(&Arguments::parse("01-x/carts")?, |_| Ok(text.to_owned()))
}

#[track_caller]
fn rejects(spec: &str, old: &str, new: &str, message: &str) {
    assert!(spec.contains(old), "{old}");
    let error = load(&spec.replace(old, new)).unwrap_err();
    assert!(error.contains(message), "{error}");
}

#[test]
fn the_runs_give_every_number_and_verdict() {
    let dial = load(SPEC).unwrap();
    let captions = Vec::from_iter(dial.positions.iter().map(|it| it.caption.as_str()));
    let expected = [
        "It needs 2 GB. It fits.",
        "It needs 80 GB.",
        "It needs 100 GB.",
    ];
    assert_eq!(captions, expected);
    assert_eq!(dial.goal_index, 1);
    assert_eq!(dial.insight, "It grows from 2 GB to 100 GB.");
    let gauge = &dial.positions[0].gauges[0];
    assert_eq!((gauge.value, gauge.max), (2.0, 100.0));
}

#[test]
fn a_goal_must_be_missed_at_first_and_met_later() {
    rejects(SPEC, "limit = 64", "limit = 1", "already meets the goal");
    rejects(SPEC, "limit = 64", "limit = 100", "no position meets");
}

#[test]
fn a_verdict_uses_the_number_that_the_learner_sees() {
    let dial = load(&SPEC.replace("4e7", "3.21e7")).unwrap();
    assert_eq!(dial.positions[1].caption, "It needs 64 GB. It fits.");
    assert!(!dial.positions[1].meets_goal);
}

#[test]
fn a_sentence_that_no_run_confirms_is_rejected() {
    rejects(SPEC, "{{data@3}}.", "100 GB.", "100 comes from no run");
    rejects(SPEC, "It fits.", "It fits in 64.", "64 comes from no run");
    rejects(SPEC, "data@1 < data@3", "data@1 > data@3", "needs a `when`");
    rejects(SPEC, "data@1 < data@3", "", "needs a `when`");
    rejects(
        SPEC,
        "{ text = \"It needs {{data}}.\" }, ",
        "",
        "no caption is true",
    );
    rejects(SPEC, "{{data@3}}", "{{data@4}}", "'data@4' is no value");
    rejects(SPEC, "data > limit", "data >> limit", "needs one of");
    rejects(SPEC, "{ items =", "{ carts =", "unknown input 'carts'");
    rejects(SPEC, "\"GB\" }", "\"GiB\" }", "unknown unit 'GiB'");
}

#[test]
fn a_script_must_give_the_results_that_it_expects() {
    let spec = SPEC
        .replace(
            "estimate = { items = \"{{value}}\" }",
            "script = \"cluster nodes=3\\nput cart {{value}}\\nread: get cart -> {{value}}\"",
        )
        .replace(
            "of = \"live data\", unit = \"GB\"",
            "of = \"result\", line = \"read\"",
        )
        .replace("[1e6, 4e7, 5e7]", "[1, 65, 70]");
    assert_eq!(load(&spec).unwrap().insight, "It grows from 1 to 70.");
    rejects(&spec, "-> {{value}}", "-> 1", "gives '65'");
    rejects(&spec, "read: ", "", "needs the label of a line");
}

#[test]
fn every_dial_of_the_course_is_shown_once_and_starts_short_of_its_goal() {
    let lessons = Path::new(env!("CARGO_MANIFEST_DIR")).join("../lessons");
    let read =
        |path: &str| std::fs::read_to_string(lessons.join(path)).map_err(|it| it.to_string());
    let mut count = 0;
    for lesson in kvorum_course::lessons() {
        let (folder, text) = (lesson.folder(), lesson.text().unwrap());
        let Ok(specs) = read(&format!("{folder}/dials.toml")) else {
            continue;
        };
        for name in specs.parse::<toml::Table>().unwrap().keys() {
            let path = format!("{folder}/{name}");
            let dial = Dial::load(&Arguments::parse(&path).unwrap(), read).unwrap();
            println!("{path}: {}\n", dial.markdown());
            assert!(!dial.positions[0].meets_goal, "{path}");
            assert!(dial.positions[dial.goal_index].meets_goal, "{path}");
            let directive = format!("{{{{#dial {path}}}}}");
            assert_eq!(text.matches(&directive).count(), 1, "{path}");
            count += 1;
        }
    }
    assert!(count >= 8, "{count}");
}
