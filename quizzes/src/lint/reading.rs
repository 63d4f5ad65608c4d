//! Lint rules for readability: text lengths, plain ASCII, spacing and final punctuation.

use super::report::LintReport;
use super::written::{self, FieldText};
use crate::bank::Bank;

/// The maximum number of words in each of these fields.
const WORDS_MAX: [(&str, usize); 7] = [
    ("stem", 70),
    ("step", 25),
    ("options.text", 20),
    ("explanation", 100),
    ("ask", 30),
    ("points", 25),
    ("weak", 30),
];
/// The minimum number of words in an explanation.
const EXPLANATION_WORDS_MIN: usize = 40;
/// The maximum number of characters in any text.
const CHARS_MAX: usize = 600;
/// The maximum number of sentences in a question's `interview` field, which is meant to be said aloud.
const INTERVIEW_SENTENCES_MAX: usize = 2;

pub(super) fn check_readability(bank: &Bank, report: &mut LintReport) {
    for written in written::all_texts(bank) {
        for message in written.texts.iter().flat_map(readability_problems) {
            report.add_finding("reading", &written.id, &written.head, message);
        }
    }
}

/// Returns a message for each readability problem in one text.
pub(super) fn readability_problems(FieldText { field, text }: &FieldText) -> Vec<String> {
    let mut found = length_problems(field, text);
    found.extend(forbidden_content_problems(text).map(|what| format!("{field}: {what}: {text}")));
    if (field.ends_with("stem") || *field == "ask")
        && !text
            .trim_end_matches(['\'', '"', ')'])
            .ends_with(['.', '?'])
    {
        found.push(format!("{field}: expected '.' or '?' at its end"));
    }
    found
}

fn length_problems(field: &str, text: &str) -> Vec<String> {
    let mut found = Vec::new();
    let words = text.split_whitespace().count();
    for (_, most) in WORDS_MAX.into_iter().filter(|(name, _)| *name == field) {
        if words > most {
            found.push(format!(
                "{field}: {words} words, expected at most {most}: {text}"
            ));
        }
    }
    if field == "explanation" && words < EXPLANATION_WORDS_MIN {
        found.push(format!(
            "{field}: {words} words, expected at least {EXPLANATION_WORDS_MIN}"
        ));
    }
    let chars = text.chars().count();
    if chars > CHARS_MAX {
        found.push(format!(
            "{field}: {chars} characters, expected at most {CHARS_MAX}"
        ));
    }
    let sentences = count_sentences(text);
    if field == "interview" && sentences > INTERVIEW_SENTENCES_MAX {
        found.push(format!(
            "{field}: {sentences} sentences, expected at most {INTERVIEW_SENTENCES_MAX}"
        ));
    }
    found
}

/// Counts the sentences in `text`. A sentence boundary is `.`, `?` or `!` followed by a capitalized word.
fn count_sentences(text: &str) -> usize {
    let words: Vec<&str> = text.split_whitespace().collect();
    let is_border = |pair: &&[&str]| {
        let ends = pair[0]
            .trim_end_matches(['"', '\'', ')'])
            .ends_with(['.', '?', '!']);
        ends && pair[1]
            .trim_start_matches(['"', '\'', '('])
            .starts_with(char::is_uppercase)
    };
    1 + words.windows(2).filter(is_border).count()
}

/// Returns whether `word` is a lone punctuation mark, which means that there is a stray space before it.
fn is_stray_punctuation(word: &str) -> bool {
    matches!(word, "." | "," | ";" | ":" | "?" | "!")
}

/// Returns a message for each kind of forbidden content in `text`, such as non-ASCII characters, URLs or extra spaces.
fn forbidden_content_problems(text: &str) -> impl Iterator<Item = String> {
    let mut found = Vec::new();
    let is_plain = |c: char| c == ' ' || c == '\n' || c.is_ascii_graphic();
    if let Some(odd) = text.chars().find(|c| !is_plain(*c)) {
        found.push(format!("{odd:?} is not plain ASCII"));
    }
    let lower = text.to_lowercase();
    if ["http:", "https:", "www."]
        .iter()
        .any(|part| lower.contains(part))
    {
        found.push("a web address".to_owned());
    }
    if text.trim() != text {
        found.push("leading or trailing space".to_owned());
    }
    if text.contains("  ") {
        found.push("two spaces".to_owned());
    }
    if text.contains(" -- ") {
        found.push("'--' as a dash".to_owned());
    }
    if text.split_whitespace().skip(1).any(is_stray_punctuation) {
        found.push("a space before punctuation".to_owned());
    }
    found.into_iter()
}
