//! Types the answers to every built-in question in many forms. A right answer is never graded as wrong: it is accepted,
//! or it is asked again. A wrong answer is never accepted.

use kvorum_quiz::bank::{Body, PrintReading};
use kvorum_quiz::{AnswerInput, DrawnQuestion};

use super::bank;

const SEEDS: u64 = 4;

/// Returns whether `line` is graded as right, or `None` if the learner is asked again.
fn grade(asked: &DrawnQuestion<'_>, line: &str) -> Option<bool> {
    Some(asked.grade(&asked.parse(line).ok()?).unwrap().right)
}

fn two_digits(value: f64) -> f64 {
    format!("{value:.1e}").parse().unwrap()
}

/// Returns ways to type `value`. All of them must be understood.
fn plain_forms(value: f64, unit: &str, is_exact: bool) -> Vec<String> {
    let mut forms = vec![
        format!("{value} {unit}"),
        format!("about {value}{unit}"),
        format!("I think {value} {unit}."),
    ];
    let others: &[(&str, f64)] = match unit {
        "ms" => &[("s", 1e3), ("milliseconds", 1.0)],
        "s" => &[("min", 60.0), ("seconds", 1.0)],
        "minutes" => &[("hours", 60.0), ("seconds", 1.0 / 60.0), ("days", 1440.0)],
        "hours" => &[("min", 1.0 / 60.0), ("days", 24.0)],
        "MB" => &[("GB", 1e3)],
        "GB" => &[("TB", 1e3)],
        "MB/s" => &[("GB/s", 1e3), ("Mbps", 0.125)],
        _ => &[],
    };
    for (other, size) in others.iter().filter(|_| !is_exact) {
        forms.push(format!("{} {other}", two_digits(value / size)));
    }
    if unit == "dollars" {
        forms.extend([format!("${value}"), format!("${}k/month", value / 1e3)]);
    }
    forms
}

#[test]
fn a_right_number_is_accepted_in_any_unit_and_a_far_one_is_not() {
    let mut misgraded = Vec::new();
    for question in bank().questions() {
        let Body::Numeric { answer, scale, .. } = &question.body else {
            continue;
        };
        for seed in 0..SEEDS {
            let asked = DrawnQuestion::new(question, seed);
            let key = asked.evaluate(answer).unwrap();
            let mut check = |line: String, expected: &[Option<bool>]| {
                let found = grade(&asked, &line);
                if !expected.contains(&found) {
                    misgraded.push(format!(
                        "{} is {key}, but {line:?} is {found:?}",
                        question.id
                    ));
                }
            };
            let unit = &scale.unit;
            for line in plain_forms(key, unit, scale.tolerance == 0.0) {
                check(line, &[Some(true)]);
            }
            for line in [
                format!("{key} {unit}, because that is the total"),
                format!("{key} {unit} (see the formula)"),
                format!("it's going to be {key}"),
                format!("between {} and {}", key * 0.99, key * 1.01),
                format!("{key}-ish"),
                format!("at least {key} {unit}"),
                format!("1 x {key} = {key}"),
                "a couple".to_owned(),
                "twenty five".to_owned(),
                "two and a half".to_owned(),
                "one third".to_owned(),
            ] {
                check(line, &[Some(true), None]);
            }
            let far = 3.0 * (key + scale.tolerance) + 1.0;
            check(format!("{far} {unit}"), &[Some(false)]);
            check(format!("not {key}"), &[Some(false), None]);
        }
    }
    assert!(misgraded.is_empty(), "{misgraded:#?}");
}

/// Returns ways in which people describe the output `printed`.
fn descriptions(printed: &str) -> Vec<String> {
    let own: &[&str] = match printed {
        "(nothing)" => &[
            "no results",
            "Nothing.",
            "it's gone",
            "key not found",
            "N/A",
            "a miss",
        ],
        "ok" => &["it succeeds", "OK!", "it works", "no error", "accepted"],
        "error unavailable" => &[
            "it fails, no quorum",
            "an error",
            "fails",
            "rejected",
            "503",
        ],
        "error ambiguous" => &[
            "we can't tell",
            "timeout",
            "it may or may not be applied",
            "an error",
        ],
        _ => &[],
    };
    let general = [
        format!("${printed}"),
        format!("probably {printed}"),
        format!("{} I guess", printed.to_uppercase()),
        format!("{printed}, since that is the newest"),
        format!("it should be {}", printed.replace(", ", " and ")),
        format!("the value: {}", printed.replace("; ", " then ")),
    ];
    own.iter().map(ToString::to_string).chain(general).collect()
}

#[test]
fn a_prediction_has_choices_and_a_description_of_its_result_is_never_wrong() {
    let (mut misgraded, mut understood) = (Vec::new(), 0);
    for question in bank().questions() {
        let Body::Predict { reads, .. } = &question.body else {
            continue;
        };
        let asked = DrawnQuestion::new(question, 1);
        let view = asked.view();
        assert!(
            view.script.is_none() && view.input == "choice",
            "{}",
            question.id
        );
        assert!(
            view.stem.lines().any(|it| it.ends_with(']')),
            "{} has no picture",
            question.id
        );
        let key = asked.grade(&AnswerInput::Choice(vec![1])).unwrap().key;
        for option in &view.options {
            assert_eq!(
                grade(&asked, option),
                Some(*option == key),
                "{}: {option}",
                question.id
            );
        }
        assert_eq!(grade(&asked, "purple monkey"), None);
        if *reads != PrintReading::Text {
            continue;
        }
        let printed = asked.run_prediction_script().unwrap().unwrap();
        assert_eq!(grade(&asked, &printed), Some(true), "{}", question.id);
        for line in descriptions(&printed) {
            match grade(&asked, &line) {
                Some(false) => misgraded.push(format!("{} is {printed}: {line}", question.id)),
                found => understood += usize::from(found.is_some()),
            }
        }
    }
    assert!(misgraded.is_empty(), "{misgraded:#?}");
    assert!(understood > 200, "{understood}");
}

#[test]
fn no_prediction_mentions_the_script() {
    for question in bank()
        .questions()
        .iter()
        .filter(|it| it.body.kind() == "predict")
    {
        let asked = DrawnQuestion::new(question, 0);
        let mut shown = vec![asked.stem(), asked.hint(), question.explanation.clone()];
        shown.extend(asked.options());
        for syntax in [
            "script",
            "print",
            "(nothing)",
            "`error",
            "$",
            " via ",
            "last line",
        ] {
            assert!(
                !shown.iter().any(|it| it.contains(syntax)),
                "{}: {syntax}",
                question.id
            );
        }
    }
}
