//! Checks that the built-in question bank passes the linter. Run with `--nocapture` to see the bank's statistics.

use kvorum_course::anchor_exists;
use kvorum_quiz::bank::Body;
use kvorum_quiz::cards::cards;
use kvorum_quiz::lint::{lint, lint_prompts, measure_guessing_advantage};
use kvorum_quiz::{AnswerInput, DrawnQuestion};

use super::{bank, question};

/// The number of variants to sample for each single-choice question.
const DRAWS: u64 = 40;

#[test]
fn every_question_variant_can_be_generated() {
    bank().check_draws().unwrap();
}

#[test]
fn the_shipped_bank_passes_lint() {
    let mut report = lint(&bank(), &anchor_exists);
    lint_prompts(cards(), &bank(), &anchor_exists, &mut report);
    println!("{}", report.render(80));
    assert!(report.whole, "every lesson has questions");
    assert!(report.is_clean(), "{}", report.render(80));
}

#[test]
fn the_correct_option_is_shuffled_evenly_across_positions() {
    let bank = bank();
    let mut shown = [0; 4];
    for question in bank.questions() {
        let Body::Single(options) = &question.body else {
            continue;
        };
        let right = options.iter().find(|option| option.is_right()).unwrap();
        for seed in 0..DRAWS {
            let options = DrawnQuestion::new(question, seed).options();
            let place = options.iter().position(|option| *option == right.text);
            // An option with placeholders no longer matches its template, so it isn't counted. It is shuffled in the
            // same way as the other options.
            if let Some(place) = place {
                shown[place] += 1;
            }
        }
    }
    let total: usize = shown.iter().sum();
    for count in shown {
        assert!((total / 5..=total * 3 / 10).contains(&count), "{shown:?}");
    }
}

/// A lesson page always shows the variant for seed 0, so its options have fixed positions.
#[test]
fn length_and_position_do_not_reveal_the_answers_on_lesson_pages() {
    let mut questions = Vec::new();
    for question in bank().questions() {
        if question.on_page && matches!(question.body, Body::Single(_)) {
            let asked = DrawnQuestion::new(question, 0);
            let is_right = |at| asked.grade(&AnswerInput::Choice(vec![at])).unwrap().right;
            let options = asked.options().into_iter().zip((1..).map(is_right));
            questions.push(Vec::from_iter(options));
        }
    }
    let figures = measure_guessing_advantage("lesson pages", &questions);
    assert!(figures.iter().all(|figure| figure.holds), "{figures:#?}");
}

/// The bank must never teach that quorum overlap (R + W > N) implies linearizability.
#[test]
fn the_quorum_overlap_answer_does_not_claim_linearizability() {
    let bank = bank();
    let question = question(&bank, "N = 3, W = 2, and R = 2. A colleague");
    let Body::Single(options) = &question.body else {
        panic!("{}", question.stem)
    };
    let right = &options
        .iter()
        .find(|option| option.is_right())
        .unwrap()
        .text;
    assert!(!right.to_lowercase().starts_with("yes"), "{right}");
    assert!(right.contains("isn't linearizable"), "{right}");
}

#[test]
fn a_hint_names_the_heading() {
    for question in bank().questions() {
        let hint = DrawnQuestion::new(question, 0).hint();
        let names_heading = question.anchor.contains('#');
        assert_eq!(
            hint.contains("covers this under \""),
            names_heading,
            "{hint}"
        );
    }
}
