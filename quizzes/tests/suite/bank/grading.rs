//! Grades typed answers to every question in the bank, with many seeds.

use std::collections::BTreeSet;
use std::sync::LazyLock;

use kvorum_quiz::bank::Body;
use kvorum_quiz::{AnswerInput, AnswerVerdict, Bank, DrawnQuestion, GradeError, Question};
use proptest::prelude::*;

use super::{bank, question};

const DRAWS: u64 = 20;

fn places(asked: &DrawnQuestion<'_>, keep: impl Fn(&str) -> bool) -> Vec<usize> {
    let options = asked.options();
    (1..=options.len())
        .filter(|at| keep(&options[at - 1]))
        .collect()
}

/// Returns whether `text` is the template `written` with its `{{...}}` placeholders filled in.
fn is_filled(text: &str, written: &str) -> bool {
    let mut parts = written.split("{{").map(|part| match part.split_once("}}") {
        Some((_, after)) => after,
        None => part,
    });
    let first = parts.next().unwrap_or_default();
    let Some(mut rest) = text.strip_prefix(first) else {
        return false;
    };
    let is_whole = !written.contains("{{");
    for part in parts {
        let Some(at) = rest.find(part) else {
            return false;
        };
        rest = &rest[at + part.len()..];
    }
    rest.is_empty() || (!is_whole && written.ends_with("}}"))
}

#[test]
fn correct_options_are_graded_correct_in_any_shuffle() {
    for question in bank().questions() {
        let (Body::Single(choices) | Body::Multiple(choices)) = &question.body else {
            continue;
        };
        for seed in 0..DRAWS {
            let asked = DrawnQuestion::new(question, seed);
            let is_right = |text: &str| {
                choices
                    .iter()
                    .any(|c| c.is_right() && is_filled(text, &c.text))
            };
            let right = places(&asked, is_right);
            let verdict = asked.grade(&AnswerInput::Choice(right)).unwrap();
            assert!(
                verdict.right && verdict.misconceptions.is_empty(),
                "{}",
                question.stem
            );
        }
    }
}

#[test]
fn a_wrong_option_reports_its_own_feedback_and_misconception() {
    for question in bank().questions() {
        let Body::Single(choices) = &question.body else {
            continue;
        };
        for choice in choices.iter().filter(|c| !c.is_right()) {
            let asked = DrawnQuestion::new(question, 7);
            let at = places(&asked, |text| is_filled(text, &choice.text));
            let verdict = asked.grade(&AnswerInput::Choice(at)).unwrap();
            assert!(!verdict.right);
            assert!(
                is_filled(&verdict.answer, &choice.text),
                "{}",
                verdict.answer
            );
            let note = &verdict.notes[0].text;
            assert!(is_filled(note, &choice.feedback), "{note}");
            let id = &choice.misconception.as_ref().unwrap().id;
            assert_eq!(
                verdict.misconceptions.first().map(|shown| &shown.id),
                Some(id).filter(|id| !id.is_empty())
            );
        }
    }
}

#[test]
fn a_multi_select_answer_is_all_or_nothing_and_reports_partial_matches() {
    let bank = bank();
    for question in bank.questions() {
        let Body::Multiple(choices) = &question.body else {
            continue;
        };
        let asked = DrawnQuestion::new(question, 3);
        let first_right = choices.iter().find(|c| c.is_right()).unwrap();
        let one = places(&asked, |text| text == first_right.text);
        let verdict = asked.grade(&AnswerInput::Choice(one)).unwrap();
        let partial = verdict.partial.unwrap();
        assert!(!verdict.right);
        let missed = choices.iter().filter(|c| c.is_right()).count() - 1;
        assert_eq!(
            (partial.hit, partial.of),
            (choices.len() - missed, choices.len())
        );

        let every = Vec::from_iter(1..=choices.len());
        let verdict = asked.grade(&AnswerInput::Choice(every)).unwrap();
        let wrong = choices.iter().filter(|c| !c.is_right()).count();
        assert!(!verdict.right && verdict.misconceptions.len() <= wrong);
        assert!(!verdict.misconceptions.is_empty());
    }
}

/// The linter ensures that a listed wrong number is wrong in every variant of its question. A listed wrong prediction
/// may be correct in some variants, and then reports no misconception.
#[test]
fn a_known_wrong_answer_names_its_misconception() {
    for question in bank().questions() {
        let (Body::Numeric { wrong, .. } | Body::Predict { wrong, .. }) = &question.body else {
            continue;
        };
        let asked = DrawnQuestion::new(question, 7);
        let mut anticipated = asked.anticipated_wrong_answers();
        assert!((2..=wrong.len()).contains(&anticipated.len()));
        // In a variant in which two entries are the same answer, the first one applies.
        let mut seen = Vec::new();
        anticipated.retain(|(input, _)| {
            let is_new = !seen.contains(input);
            seen.push(input.clone());
            is_new
        });
        for (input, misconception) in anticipated {
            let verdict = asked.grade(&input).unwrap();
            let named = verdict.misconceptions.first().map(|shown| &shown.id);
            assert_eq!(
                named,
                Some(&misconception.id).filter(|id| !verdict.right && !id.is_empty()),
                "{}",
                asked.stem()
            );
        }
    }
}

#[test]
fn an_ordering_question_accepts_only_the_correct_order_and_is_shown_shuffled() {
    let bank = bank();
    for question in bank.questions() {
        let Body::Ordering {
            items,
            swapped,
            wrong,
        } = &question.body
        else {
            continue;
        };
        for seed in 0..DRAWS {
            let asked = DrawnQuestion::new(question, seed);
            assert_ne!(asked.options(), *items);
            let mut order: Vec<usize> = items
                .iter()
                .map(|item| places(&asked, |text| text == item)[0])
                .collect();
            assert!(
                asked
                    .grade(&AnswerInput::Order(order.clone()))
                    .unwrap()
                    .right
            );
            for first in 0..items.len() {
                for second in first + 1..items.len() {
                    let mut order = order.clone();
                    order.swap(first, second);
                    let verdict = asked.grade(&AnswerInput::Order(order.clone())).unwrap();
                    assert!(!verdict.right);
                    let note = &verdict.notes[0].text;
                    assert!(note.contains(&items[second]), "{note}");
                    let place = |item: usize| {
                        let shown = places(&asked, |text| *text == items[item - 1])[0];
                        order.iter().position(|at| *at == shown)
                    };
                    let is_named = place(swapped[1]) < place(swapped[0]);
                    assert_eq!(!verdict.misconceptions.is_empty(), is_named, "{order:?}");
                    assert_eq!(note.contains(&wrong.feedback), is_named, "{note}");
                }
            }
            // Swapping a different pair of items is also wrong, but doesn't indicate the misconception.
            let slip = (0..items.len() - 1)
                .find(|first| !swapped.contains(&(first + 1)) && !swapped.contains(&(first + 2)))
                .or_else(|| (0..items.len() - 1).find(|first| [first + 1, first + 2] != *swapped))
                .unwrap();
            order.swap(slip, slip + 1);
            let verdict = asked.grade(&AnswerInput::Order(order)).unwrap();
            assert!(!verdict.right && verdict.misconceptions.is_empty());
        }
    }
}

/// Returns whether the events can occur in `order` on three replicas. They come from the ordering question in which one
/// read returns the new value and a later read returns the old one.
fn can_happen(order: &[&String]) -> bool {
    let mut is_new = [false; 3];
    let mut a_is_done = false;
    order.iter().all(|item| {
        let (is_legal, reached): (bool, &[usize]) = if item.contains("reaches only replica 1") {
            (!is_new[1] && !is_new[2], &[0])
        } else if item.contains("reaches replicas 2 and 3") {
            (is_new[0], &[1, 2])
        } else if item.starts_with("Client A reads from replicas 1 and 2 and gets the new") {
            a_is_done = true;
            (is_new[0] || is_new[1], &[])
        } else {
            assert!(
                item.contains("B reads from replicas 2 and 3 and gets the old"),
                "{item}"
            );
            (a_is_done && !is_new[1] && !is_new[2], &[])
        };
        for &replica in reached {
            is_new[replica] = true;
        }
        is_legal
    })
}

#[test]
fn the_new_then_old_ordering_has_one_legal_order_only() {
    let bank = bank();
    let question = question(&bank, "older value than an earlier read");
    let Body::Ordering { items, .. } = &question.body else {
        panic!("{}", question.stem)
    };
    let count = items.len();
    let codes = 0..count.pow(u32::try_from(count).unwrap());
    let legal: Vec<Vec<usize>> = codes
        .map(|code| {
            (0..count as u32)
                .map(|place| code / count.pow(place) % count)
                .collect::<Vec<_>>()
        })
        .filter(|order| (0..count).all(|at| order.contains(&at)))
        .filter(|order| can_happen(&order.iter().map(|&at| &items[at]).collect::<Vec<_>>()))
        .collect();
    assert_eq!(legal, [Vec::from_iter(0..count)]);
}

fn judged(question: &Question, text: &str) -> AnswerVerdict {
    let input = AnswerInput::Text(text.to_owned());
    DrawnQuestion::new(question, 0).grade(&input).unwrap()
}

#[test]
fn no_text_makes_a_short_answer_right_or_ticks_a_point() {
    let mut checked = 0;
    for question in bank().questions() {
        let Body::Short { points, .. } = &question.body else {
            continue;
        };
        let keywords: Vec<&str> = points.iter().map(|point| point.point.as_str()).collect();
        for text in [
            &keywords.join(". "),
            &question.interview,
            "Yes, it is enough: two concurrent clients can never both read it as free, so there is no race and no \
             need for compare-and-set or consensus.",
            "It is safe: a pause cannot make the lease expire, so fencing tokens are unnecessary and the storage \
             need not reject anything.",
            "{{nodes}} }} {{",
        ] {
            let verdict = judged(question, text);
            assert!(verdict.is_proposed && !verdict.right, "{text}");
            assert_eq!(verdict.notes.len(), points.len());
            assert!(verdict.notes.iter().all(|note| !note.right), "{text}");
            assert!(verdict.misconceptions.is_empty(), "{text}");
        }
        let all: Vec<usize> = (1..=points.len()).collect();
        assert!(
            DrawnQuestion::new(question, 0)
                .grade_self_assessment(&all)
                .unwrap()
                .right
        );
        checked += 1;
    }
    assert!(checked > 0);
}

#[test]
fn the_ticks_decide_a_short_answer() {
    let bank = bank();
    let asked = DrawnQuestion::new(question(&bank, "product page"), 0);
    let brief = asked.grade_self_assessment(&[1, 2]).unwrap();
    assert!(brief.right && brief.misconceptions.is_empty());
    // The first key point is required, however many other points the answer covers.
    let beside = asked.grade_self_assessment(&[2, 3]).unwrap();
    assert!(!beside.right && beside.partial.unwrap().hit == 2);
    assert_eq!(beside.misconceptions[0].id, "vnodes-cure-hot-key");
}

/// Grades `line` for the first variant of a question whose answer starts with `key`.
fn is_right_where(id: &str, key: &str, line: &str) -> bool {
    let bank = bank();
    let mut questions = bank.questions().iter();
    let question = questions.find(|one| one.id.to_string().starts_with(id));
    let mut verdicts = (0..200).filter_map(|seed| {
        let asked = DrawnQuestion::new(question.unwrap(), seed);
        asked.grade(&asked.parse(line).ok()?).ok()
    });
    let verdict = verdicts.find(|verdict| verdict.key.starts_with(key));
    verdict
        .unwrap_or_else(|| panic!("{id} is never {key}"))
        .right
}

#[test]
fn a_rounded_answer_is_right_and_a_different_number_is_not() {
    for (id, key, line, is_right) in [
        ("52d08eb0", "33.33", "33/s", true),
        ("52d08eb0", "33.33", "34/s", true),
        ("52d08eb0", "33.33", "29 pages per second", false),
        ("b47d1c6f", "14.21", "14 months", true),
        ("b47d1c6f", "14.21", "about 1.18 years", true),
        ("b47d1c6f", "14.21", "15 months", true),
        ("b47d1c6f", "14.21", "16 months", false),
        ("fbcef632", "133.3", "2.2 hours", true),
        ("bfa68db5", "14.29", "15%", true),
        ("bfa68db5", "14.29", "one in seven", true),
        ("bfa68db5", "14.29", "1 in 6", false),
        ("f52fcae7", "100 ", "100 qps", true),
        ("f52fcae7", "100 ", "1k qps", false),
        ("7b32f235", "99.", "100%", false),
        ("7b32f235", "99.", "99%", false),
        (
            "2d419217",
            "3 hints on n1, for n2",
            "n1 keeps 3 hints for n2",
            true,
        ),
    ] {
        assert_eq!(is_right_where(id, key, line), is_right, "{id}: {line}");
    }
}

#[test]
fn a_decimal_fraction_for_a_percentage_question_prompts_for_clarification() {
    let mut checked = 0;
    for question in bank().questions() {
        for seed in 0..3 {
            let asked = DrawnQuestion::new(question, seed);
            if asked.view().unit.as_deref() != Some("%") {
                continue;
            }
            let message = asked.parse("0.6667").unwrap_err();
            assert!(
                message.contains("a percentage, so did you mean 66.67?"),
                "{message}"
            );
            assert_eq!(asked.parse("1/2"), Ok(AnswerInput::Number(50.0)));
            for (line, number) in [
                ("0.6667%", 0.6667),
                ("66.67", 66.67),
                ("0", 0.0),
                ("1", 1.0),
            ] {
                assert_eq!(asked.parse(line), Ok(AnswerInput::Number(number)), "{line}");
            }
            checked += 1;
        }
    }
    assert!(checked >= 8 * 3, "{checked}");
}

#[test]
fn a_malformed_answer_is_rejected() {
    for question in bank().questions() {
        let asked = DrawnQuestion::new(question, 0);
        let count = asked.options().len();
        for input in [
            AnswerInput::Choice(Vec::new()),
            AnswerInput::Choice(vec![0]),
            AnswerInput::Choice(vec![count + 1]),
            AnswerInput::Choice(vec![1, 1]),
            AnswerInput::Choice(vec![usize::MAX]),
            AnswerInput::Order(vec![1]),
            AnswerInput::Number(f64::NAN),
            AnswerInput::Text("  ".to_owned()),
        ] {
            let error = asked.grade(&input).unwrap_err();
            assert!(
                matches!(error, GradeError::DoesNotFit { .. }),
                "{input:?}: {error}"
            );
        }
    }
}

#[test]
fn the_question_view_does_not_leak_the_answer_key() {
    for question in bank().questions() {
        let asked = DrawnQuestion::new(question, 5);
        let shown = serde_json::to_string(&asked.view()).unwrap();
        assert!(!shown.contains(&question.explanation), "{shown}");
        for secret in [
            "correct",
            "misconception",
            "feedback",
            "tolerance",
            "keywords",
        ] {
            assert!(!shown.contains(&format!("\"{secret}\"")), "{shown}");
        }
    }
}

#[test]
fn consecutive_seeds_generate_every_variant_of_a_template() {
    for question in bank().questions() {
        if !matches!(question.body, Body::Numeric { .. } | Body::Predict { .. }) {
            continue;
        }
        let count = question.combinations();
        for first in [0, 17, u64::MAX - 5_000] {
            let draws = (first..first + count as u64).map(|seed| {
                let asked = DrawnQuestion::new(question, seed);
                (asked.stem(), asked.script())
            });
            let shown = draws.collect::<BTreeSet<_>>().len();
            assert_eq!(shown, count, "{} from {first}", question.stem);
        }
    }
}

#[test]
fn answers_round_trip_through_json() {
    for (json, input) in [
        (r#"{"choice":[2]}"#, AnswerInput::Choice(vec![2])),
        (r#"{"number":83.3}"#, AnswerInput::Number(83.3)),
        (r#"{"order":[3,1,2]}"#, AnswerInput::Order(vec![3, 1, 2])),
        (r#"{"text":"milk"}"#, AnswerInput::Text("milk".to_owned())),
    ] {
        assert_eq!(serde_json::from_str::<AnswerInput>(json).unwrap(), input);
        assert_eq!(serde_json::to_string(&input).unwrap(), json);
    }
}

proptest! {
    /// Any input either parses as an answer or produces an error that describes the accepted format.
    #[test]
    fn any_input_parses_or_gets_an_error_describing_the_accepted_format(line in "\\PC{0,40}|[0-9 ,a-i./%-]{0,12}", seed in 0_u64..1000) {
        static BANK: LazyLock<Bank> = LazyLock::new(bank);
        for question in BANK.questions() {
            let asked = DrawnQuestion::new(question, seed);
            match asked.parse(&line) {
                Ok(input) if question.body.kind() != "predict" => {
                    asked.grade(&input).unwrap();
                }
                Ok(_) => {}
                Err(message) => prop_assert!(message.contains(&asked.expected_format()), "{}", message),
            }
        }
    }
}

/// A formula can choose between cases by multiplying with zero, which nobody can read as a calculation.
#[test]
fn no_shown_calculation_multiplies_by_a_difference_of_equal_numbers() {
    for question in super::bank().questions() {
        if !["numeric", "predict"].contains(&question.body.kind()) {
            continue;
        }
        for seed in 0..4 {
            let verdict = DrawnQuestion::new(question, seed).grade(&AnswerInput::Number(1.0));
            let Some(way) = verdict.ok().and_then(|it| it.way) else {
                break;
            };
            assert!(
                (0..10).all(|it| !way.contains(&format!("* ({it} - {it})"))),
                "{way}"
            );
        }
    }
}

#[test]
fn the_explanation_of_a_stale_replica_names_only_the_repair_that_ran() {
    let bank = super::bank();
    let question = super::question(&bank, "from n3 alone return?");
    for seed in 0..20 {
        let asked = DrawnQuestion::new(question, seed);
        let told = asked
            .grade(&AnswerInput::Choice(vec![1]))
            .unwrap()
            .explanation;
        assert_eq!(
            told.contains("anti-entropy"),
            asked.stem().contains("anti-entropy"),
            "{told}"
        );
    }
}
