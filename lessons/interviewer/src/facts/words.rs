//! Splits text into word stems, and corrects typos against a known vocabulary.

use std::collections::BTreeSet;

/// The shortest word in which a missing, extra or swapped letter is corrected.
const TYPO_LETTERS_MIN: usize = 5;
/// The shortest word in which a wrong letter is corrected. In shorter words, that usually makes another real word.
const WRONG_LETTER_LETTERS_MIN: usize = 7;
/// The word that stands for any number.
const NUMBER: &str = "#";
/// The words before which `'s` means "is", as in "the limiter's down", and isn't a possessive.
const PREDICATES: &[&str] = &[
    "a",
    "an",
    "the",
    "no",
    "not",
    "down",
    "over",
    "still",
    "already",
    "gone",
    "unreachable",
];

/// Returns the lowercase words of `text`. Commas are words, contractions are expanded, and numbers become `#`.
pub(super) fn split_words(text: &str) -> Vec<String> {
    let mut spaced = String::new();
    let letters: Vec<char> = text.to_lowercase().chars().collect();
    for (at, &letter) in letters.iter().enumerate() {
        let in_number = at > 0
            && letters[at - 1].is_ascii_digit()
            && letters.get(at + 1).is_some_and(char::is_ascii_digit);
        match letter {
            ',' | '.' if in_number => {}
            '\'' | '’' => spaced.push('\''),
            ',' | '(' | ')' | '—' | '–' => spaced.push_str(" , "),
            '-' if at > 0 && letters[at - 1] == ' ' => spaced.push_str(" , "),
            '&' => spaced.push_str(" and "),
            '%' => spaced.push_str(" percent "),
            _ if letter.is_alphanumeric() || letter == '#' => spaced.push(letter),
            _ => spaced.push(' '),
        }
    }
    let mut words = Vec::new();
    let mut typed = spaced.split_whitespace().peekable();
    while let Some(word) = typed.next() {
        let word = word.trim_matches('\'');
        let unit = word.trim_start_matches(|letter: char| letter.is_ascii_digit());
        let parts = match word {
            "can't" | "cant" | "cannot" => ["can", "not"],
            "won't" | "wont" => ["will", "not"],
            "dont" | "doesnt" | "didnt" | "isnt" => [&word[..word.len() - 2], "not"],
            "whats" | "hows" | "whos" => [&word[..word.len() - 1], "is"],
            "i'd" => ["i", "would"],
            "im" | "ive" => ["i", ""],
            "thats" => ["that", "is"],
            "u" => ["you", ""],
            "r" if !spaced.contains("r w") => ["are", ""],
            "arent" | "havent" | "wasnt" | "shouldnt" | "wouldnt" => {
                [&word[..word.len() - 2], "not"]
            }
            _ if unit.len() < word.len() => [NUMBER, unit],
            _ => match word.split_once('\'') {
                Some((verb, "t")) => [verb.strip_suffix('n').unwrap_or(verb), "not"],
                Some((pronoun @ ("what" | "how" | "who" | "where" | "it" | "that"), "s")) => {
                    [pronoun, "is"]
                }
                Some((noun, "s")) if typed.peek().is_some_and(|next| PREDICATES.contains(next)) => {
                    [noun, "is"]
                }
                Some((first, _)) => [first, ""],
                None => [word, ""],
            },
        };
        let parts = parts.into_iter().filter(|part| !part.is_empty());
        words.extend(parts.map(str::to_owned));
    }
    words
}

/// Removes a word's inflection, so that `expire`, `expires` and `expiring` compare equal.
pub(super) fn stem(word: &str) -> String {
    /// The shortest stem that removing a suffix may leave.
    const LETTERS_MIN: usize = 3;
    fn strip_suffix<'w>(word: &'w str, suffix: &str) -> Option<&'w str> {
        word.strip_suffix(suffix)
            .filter(|rest| rest.len() >= LETTERS_MIN)
    }
    // Without their endings, these would be "CAS", "NIC" and "not".
    if let whole @ ("case" | "nice" | "note" | "noted") = word.trim_end_matches('s') {
        return whole.to_owned();
    }
    if matches!(word, "goes" | "going") {
        return "go".to_owned();
    }
    if let Some(rest) = strip_suffix(word, "ies").or_else(|| strip_suffix(word, "ied")) {
        return format!("{rest}y");
    }
    let singular = strip_suffix(word, "s").filter(|rest| !rest.ends_with('s'));
    let word = singular.unwrap_or(word);
    let mut suffixes = ["ing", "ed", "e"].into_iter();
    let word = suffixes
        .find_map(|suffix| strip_suffix(word, suffix))
        .unwrap_or(word);
    let mut doubled = ["gg", "pp", "tt", "nn", "rr", "mm"].into_iter();
    match word.len() > LETTERS_MIN && doubled.any(|pair| word.ends_with(pair)) {
        true => word[..word.len() - 1].to_owned(),
        false => word.to_owned(),
    }
}

/// The words that the fact sheet knows.
#[derive(Debug, Default)]
pub(super) struct KnownWords {
    spellings: BTreeSet<String>,
    stems: BTreeSet<String>,
}

impl KnownWords {
    /// Adds a word, and returns its stem.
    pub(super) fn add_word_and_get_stem(&mut self, word: &str) -> String {
        self.spellings.insert(word.to_owned());
        self.allow_spelling(word)
    }

    /// Adds a word that is accepted as correctly spelled but is never used as a correction. Returns its stem.
    pub(super) fn allow_spelling(&mut self, word: &str) -> String {
        let stem = stem(word);
        self.stems.insert(stem.clone());
        stem
    }

    /// Returns whether a pattern or a list of related words has this word.
    pub(super) fn contains(&self, word: &str) -> bool {
        self.spellings.contains(word) || self.spellings.contains(word.trim_end_matches('s'))
    }

    /// Returns the known word that `word` is a typo of. Returns `word` itself if it's known, or if no single known
    /// word is one edit away.
    pub(super) fn correct_typo(&self, word: &str) -> String {
        if !word.is_ascii() || self.stems.contains(&stem(word)) {
            return word.to_owned();
        }
        let singular = word.strip_suffix('s').unwrap_or(word);
        let is_near = |known: &&String| is_typo(word, known) || is_typo(singular, known);
        let near: Vec<&String> = self.spellings.iter().filter(is_near).collect();
        match near.split_first() {
            Some((first, rest)) if rest.iter().all(|other| stem(other) == stem(first)) => {
                (*first).clone()
            }
            _ => word.to_owned(),
        }
    }
}

/// Returns whether a single typing error after the first letter turns `known` into `typed`.
fn is_typo(typed: &str, known: &str) -> bool {
    let same = typed.bytes().zip(known.bytes());
    let same = same.take_while(|(one, other)| one == other).count();
    let is_long = |letters| known.len() >= letters;
    same > 0
        && match (&typed.as_bytes()[same..], &known.as_bytes()[same..]) {
            ([a, b, rest @ ..], [c, d, others @ ..]) if a == d && b == c && rest == others => true,
            ([_, rest @ ..], others) if rest == others => is_long(TYPO_LETTERS_MIN),
            (rest, [_, others @ ..]) if rest == others => is_long(TYPO_LETTERS_MIN),
            ([_, rest @ ..], [_, others @ ..]) if rest == others => {
                is_long(WRONG_LETTER_LETTERS_MIN)
            }
            _ => false,
        }
}
