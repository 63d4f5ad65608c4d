//! Tests the error messages for invalid design files in the mock interview.

use kvorum_course::interview::design::{Design, Problem, template};
use kvorum_course::interview::scenario;

/// The width of a terminal, in columns.
const COLUMNS_MAX: usize = 80;

fn problems(text: &str) -> Vec<Problem> {
    Design::read(text).expect_err("this design is wrong")
}

#[test]
fn every_scenario_template_parses_unmodified() {
    for scenario in scenario::all() {
        let text = template(scenario);
        let read = Design::read(&text);
        let design = read.unwrap_or_else(|wrong| panic!("{}: {wrong:?}\n{text}", scenario.id));
        let claims: Vec<String> = design.claims.iter().map(ToString::to_string).collect();
        assert_eq!(claims, scenario.must);
        let widest = text
            .lines()
            .max_by_key(|line| line.chars().count())
            .unwrap();
        assert!(
            widest.chars().count() <= COLUMNS_MAX,
            "{}: {widest}",
            scenario.id
        );
    }
}

#[test]
fn the_template_has_the_settings_that_a_scenario_gives() {
    let read_file = crate::interview_model_answers::read_file;
    let mut scenario = scenario::Scenario::read("kv", &read_file).unwrap();
    for (name, value) in [("ttl", "24h"), ("tokens", "4"), ("retries", "token")] {
        scenario.settings.push(name.to_owned());
        scenario.given.insert(name.to_owned(), value.to_owned());
    }
    let text = template(&scenario);
    Design::read_for(Box::leak(Box::new(scenario)), &text).unwrap();
}

#[test]
fn all_design_errors_are_reported_together_with_line_numbers() {
    let found = problems(
        "scenario = \"cart\"\nclaims = [\"no add is refuse\", \"p99 pay under 5ms\"]\nreplicaton = 3\nconflict = \"newest\"\n\
         [levels]\nadd = 2\nbuy = 1\n[load]\nusers = \"many\"\n",
    );
    let told: Vec<(usize, &str)> = [
        (2, "did you mean 'no add is refused'?"),
        (2, "no operation 'pay'; use one of: add, remove"),
        (3, "did you mean 'replication'?"),
        (
            4,
            "'newest' is not a conflict policy for this scenario's data",
        ),
        (7, "no operation 'buy'"),
        (9, "many"),
    ]
    .into();
    assert_eq!(found.len(), told.len(), "{found:#?}");
    for ((line, part), problem) in told.iter().zip(&found) {
        assert_eq!(problem.line, *line, "{problem}");
        assert!(problem.message.contains(part), "{problem}");
    }
}

#[test]
fn incompatible_settings_are_reported_with_a_line_number() {
    let claims = "claims = [\"no add is refused\"]\n";
    for (rest, line, part) in [
        (
            "nodes = 3\nreplication = 5\n",
            4,
            "between 1 and the number of nodes, 3",
        ),
        (
            "conflict = \"counter\"\n",
            3,
            "is not a conflict policy for this scenario's data",
        ),
        ("[levels]\nadd = 4\n", 4, "the replication factor, 3"),
        (
            "[levels]\nadd = \"serial\"\n",
            4,
            "only with conflict = \"cas\"",
        ),
        (
            "conflict = \"cas\"\n[levels]\npage = 1\n",
            5,
            "serial or local_serial",
        ),
    ] {
        let found = problems(&format!("scenario = \"cart\"\n{claims}{rest}"));
        assert_eq!(found.len(), 1, "{rest}: {found:#?}");
        assert_eq!(found[0].line, line, "{rest}: {}", found[0]);
        assert!(found[0].message.contains(part), "{rest}: {}", found[0]);
    }
}

#[test]
fn an_empty_or_malformed_design_gets_an_actionable_error() {
    for (text, part) in [
        ("", "scenario = \"kv\""),
        ("scenario = \"card\"", "did you mean 'cart'?"),
        ("scenario = \"cart\"\nclaims = 3", "claims must be a list"),
        (
            "scenario = \"cart\"\nclaims = 3\nnodes = 3",
            "claims must be a list",
        ),
        ("nodes = = 3", "line 1"),
    ] {
        let found = problems(text);
        assert!(found[0].to_string().contains(part), "{text}: {found:?}");
    }
}

#[test]
fn a_problem_in_a_box_has_the_line_of_its_setting() {
    let start =
        "scenario = 'kv'\narrows = ['client -> store']\n[boxes.client]\n[boxes.store]\nnodes = 3\n";
    for setting in ["zones = 'x'", "zonez = 3"] {
        let problems = Design::read(&format!("{start}{setting}")).unwrap_err();
        assert_eq!(problems[0].line, 6, "{problems:?}");
    }
}
