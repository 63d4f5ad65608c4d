//! Lint rules for speaking prompts.

use std::collections::BTreeSet;

use super::duplicates::{ALIKE_MIN, similarity_percent, word_set};
use super::report::{BankFigure, LintReport, truncate_stem};
use super::{missing_anchor_message, reading, written};
use crate::bank::Bank;
use crate::cards::Card;
use crate::lesson::LESSON_COUNT;

/// The minimum numbers of prompts in the whole course and in each lesson.
const PROMPTS_MIN: usize = 60;
const LESSON_PROMPTS_MIN: usize = 5;
/// The maximum total number of words in a prompt's key points. This fits in a one-minute answer, with time to think.
const POINTS_WORDS_MAX: usize = 110;

/// Checks a bank's speaking prompts and adds the findings to `report`. `places` has the same meaning as in
/// [`super::lint`].
pub fn lint_prompts(
    prompts: &[Card],
    bank: &Bank,
    places: &dyn Fn(&str) -> bool,
    report: &mut LintReport,
) {
    let count = prompts.len();
    report.add_statistic(
        "prompts",
        BankFigure::from_count("speaking prompts", count, PROMPTS_MIN),
    );
    let whole = report.whole;
    for lesson in (1..=LESSON_COUNT).filter(|_| whole) {
        let count = prompts.iter().filter(|one| one.lesson == lesson).count();
        let name = format!("lesson {lesson}: speaking prompts");
        report.add_statistic(
            "prompts",
            BankFigure::from_count(name, count, LESSON_PROMPTS_MIN),
        );
    }
    for (at, prompt) in prompts.iter().enumerate() {
        for message in prompt_problems(prompt, &prompts[..at], bank, places) {
            report.add_finding("prompts", prompt.id, &prompt.ask, message);
        }
    }
    #[cfg(any(test, feature = "spelling"))]
    super::spelling::check_spelling(prompts.iter().map(written::prompt_texts), report);
}

fn prompt_problems(
    prompt: &Card,
    earlier: &[Card],
    bank: &Bank,
    places: &dyn Fn(&str) -> bool,
) -> Vec<String> {
    let texts = written::prompt_texts(prompt).texts;
    let mut found: Vec<String> = texts
        .iter()
        .flat_map(reading::readability_problems)
        .collect();
    let words: usize = prompt
        .points
        .iter()
        .map(|point| point.text.split_whitespace().count())
        .sum();
    if words > POINTS_WORDS_MAX {
        found.push(format!(
            "points: {words} words in total, expected at most {POINTS_WORDS_MAX} to fit in one minute"
        ));
    }
    let anchors = prompt.points.iter().map(|point| &point.anchor);
    for anchor in BTreeSet::from_iter(anchors.chain([&prompt.anchor])) {
        found.extend(missing_anchor_message(anchor, places));
    }
    let is_own = |folder: &str| folder.parse() == Ok(prompt.lesson);
    if !prompt.anchor.split('-').next().is_some_and(is_own) {
        found.push(format!(
            "anchor '{}' is not in lesson {}",
            prompt.anchor, prompt.lesson
        ));
    }
    if bank.question(prompt.id).is_some() || bank.polls().any(|poll| poll.id == prompt.id) {
        found.push("a question or a poll already uses this id".to_owned());
    }
    let words = word_set(&prompt.ask);
    for other in earlier {
        let shared = similarity_percent(&word_set(&other.ask), &words);
        if shared >= ALIKE_MIN {
            let like = truncate_stem(&other.ask);
            found.push(format!(
                "{shared}% of its words are shared with {}: {like}",
                other.id
            ));
        }
    }
    found
}
