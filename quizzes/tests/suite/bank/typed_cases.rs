//! Checks how the terminal parses and grades the typed answers in `cases.toml`. The tests of the book's server use the
//! same file.

use jiff::civil::date;
use kvorum_quiz::{DrawnQuestion, prediction_matches, typed};
use toml::Value;

fn cases(name: &str) -> Vec<Vec<Value>> {
    super::cases(&include_str!("../../cases.toml").parse().unwrap(), name)
}

/// Asserts that `read` is the expected number or, if `expected` is a string, an error that contains that string.
fn check(told: &str, read: Result<f64, String>, expected: &Value) {
    let number = expected
        .as_float()
        .or_else(|| expected.as_integer().map(|number| number as f64));
    match (read, number, expected.as_str()) {
        (Ok(read), Some(number), _) => {
            assert!(
                (read - number).abs() <= 1e-6 * number.abs().max(1.0),
                "{told:?} is {read}"
            );
        }
        (Err(error), _, Some(part)) => assert!(error.contains(part), "{told:?}: {error}"),
        (read, ..) => panic!("{told:?} is {read:?}, expected {expected}"),
    }
}

/// A parser that converts typed text to a number, or returns an error message.
type Reader = fn(&str) -> Result<f64, String>;

#[test]
fn human_readable_numbers_sizes_fractions_and_durations_are_parsed() {
    let readers: [(&str, Reader); 5] = [
        ("counts", typed::parse_count),
        ("sizes", |text| {
            typed::parse_size(text).map(|size| size.bytes)
        }),
        ("rates", |text| {
            typed::parse_data_rate(text).map(|size| size.bytes)
        }),
        ("shares", typed::parse_fraction),
        ("times", typed::parse_seconds),
    ];
    for (name, read) in readers {
        for case in cases(name) {
            let told = case[0].as_str().unwrap();
            check(told, read(told), &case[1]);
        }
    }
    for case in cases("numbers") {
        let [told, unit] = [0, 1].map(|at| case[at].as_str().unwrap());
        check(told, typed::parse_in_unit(told, unit), &case[2]);
    }
}

#[test]
fn common_date_formats_are_parsed_and_ambiguous_dates_list_both_meanings() {
    for case in cases("days") {
        let [told, expected] = [0, 1].map(|at| case[at].as_str().unwrap());
        match typed::parse_date(told, date(2026, 12, 21)) {
            Ok(day) => assert_eq!(day.to_string(), expected, "{told:?}"),
            Err(error) => assert!(error.contains(expected), "{told:?}: {error}"),
        }
    }
}

#[test]
fn a_prediction_is_compared_by_its_meaning() {
    for case in cases("predictions") {
        let [printed, told] = [0, 1].map(|at| case[at].as_str().unwrap());
        assert_eq!(
            prediction_matches(printed, told),
            case[2].as_bool().unwrap(),
            "{printed:?}: {told:?}"
        );
    }
}

#[test]
fn a_wrong_estimate_is_never_told_that_it_counts() {
    let (bank, mut rejected) = (super::bank(), 0);
    for question in bank.questions() {
        let asked = DrawnQuestion::new(question, 0);
        let grade = |number: f64| asked.grade(&asked.parse(&number.to_string()).ok()?).ok();
        let Some(told) = grade(0.0).filter(|it| it.key.contains("also counts")) else {
            continue;
        };
        let digits = told.key.split([' ', '%', ';']).next().unwrap();
        let key: f64 = digits.replace(',', "").parse().unwrap();
        let near = (51..200).map(|percent| (key * f64::from(percent) / 100.0).round());
        for given in near.filter(|it| (0.51 * key..1.99 * key).contains(it)) {
            if let Some(verdict) = grade(given).filter(|it| !it.right) {
                rejected += 1;
                assert!(!verdict.key.contains("also counts"), "{given}: {verdict:?}");
            }
        }
    }
    assert!(rejected > 0);
}

#[test]
fn typed_answers_get_their_expected_grades() {
    let bank = super::bank();
    let mut otherwise = Vec::new();
    for case in cases("answers") {
        let [id, told, expected] = [0, 1, 2].map(|at| case[at].as_str().unwrap());
        let mut questions = bank.questions().iter();
        let question = questions.find(|question| question.id.to_string().starts_with(id));
        let asked = DrawnQuestion::new(question.unwrap(), 0);
        let verdict = asked.parse(told).map(|input| asked.grade(&input).unwrap());
        let mark = match &verdict {
            Err(_) => "no answer",
            Ok(verdict) if verdict.is_proposed => "proposed",
            Ok(verdict) if verdict.by_magnitude => "magnitude",
            Ok(verdict) if verdict.right => "right",
            Ok(_) => "wrong",
        };
        if mark != expected {
            let (stem, options) = (asked.stem(), asked.options());
            otherwise.push(format!(
                "{id} {told:?} is {mark}: {stem} {options:#?} {verdict:#?}"
            ));
        }
    }
    assert!(otherwise.is_empty(), "{}", otherwise.join("\n"));
}
