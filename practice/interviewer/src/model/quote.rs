//! Verifies the quote that a model gives as evidence for its score.

use std::collections::BTreeSet;

use crate::transcript::Answer;

/// The minimum number of different meaningful words in a quote.
const MEANINGFUL_WORDS_MIN: usize = 4;
/// The highest score that a very short answer can support. The model must quote the whole answer.
const TERSE_SCORE_MAX: u8 = 2;
/// The words that say nothing about a design.
const FILLER: &str = "a about all also am an and any are as at be because been but by can could did do does don't for \
    from go going guess had has have i i'd i'll i'm if in is it it's its just know let let's like maybe me mean my no \
    not of ok okay on or our really said say should so some that that's the their them then there these they thing \
    things think this to uh um us very was we we'd we'll well were what when which will with would yeah yes you your";

/// Ignores the differences that models introduce when they copy: case, typography, Markdown and outer punctuation.
pub(super) fn normalize_word(word: &str) -> String {
    let word = word.trim_matches(|c: char| !c.is_alphanumeric());
    let plain = word.chars().filter_map(|c| match c {
        '\u{2010}'..='\u{2015}' | '\u{2212}' => Some('-'),
        '‘' | '’' | '“' | '”' | '"' => Some('\''),
        '\\' | '*' | '`' | '\u{ad}' => None,
        _ => Some(c),
    });
    String::from_iter(plain).to_lowercase().replace('…', "...")
}

/// Replaces each accented Latin letter with one mark, because an accent can be stored in its letter or after it.
fn mask_accents(text: &str) -> String {
    const MARK: char = 'é';
    text.chars().fold(String::new(), |mut masked, c| {
        let is_combining = ('\u{300}'..='\u{36f}').contains(&c);
        if is_combining {
            masked.pop();
        }
        let is_accented =
            c.is_alphabetic() && matches!(c, '\u{c0}'..='\u{24f}' | '\u{1e00}'..='\u{1eff}');
        masked.push(if is_combining || is_accented { MARK } else { c });
        masked
    })
}

fn normalized_words(text: &str) -> Vec<String> {
    text.split_whitespace()
        .map(|it| normalize_word(&mask_accents(it)))
        .collect()
}

/// Finds `quote` in one of the answers, and returns it as the candidate wrote it. An error is a clause that says why not.
pub(super) fn verify_quote(
    answers: &[Answer<'_>],
    quote: &str,
    score: u8,
) -> Result<String, &'static str> {
    let wanted = normalized_words(mask_accents(quote).trim_matches(|c: char| !c.is_alphanumeric()));
    if wanted.is_empty() {
        return Err("it quoted nothing that you said");
    }
    let is_filler = |word: &str| word.is_empty() || FILLER.split(' ').any(|filler| filler == word);
    let meaningful: BTreeSet<&String> = wanted.iter().filter(|word| !is_filler(word)).collect();
    let find = |text: &str| {
        let words = normalized_words(text);
        words.windows(wanted.len()).position(|run| run == wanted)
    };
    let mut problem = "its quote isn't in your answers";
    for answer in answers {
        let Some(start) = find(answer.text) else {
            continue;
        };
        let words: Vec<&str> = answer.text.split_whitespace().collect();
        let is_substantial = meaningful.len() >= MEANINGFUL_WORDS_MIN && find(answer.ask).is_none();
        if is_substantial || (words.len() == wanted.len() && score <= TERSE_SCORE_MAX) {
            return Ok(words[start..start + wanted.len()].join(" "));
        }
        problem = "its quote says too little to support the score";
    }
    Err(problem)
}
