//! The tokenizer, the stemmer and the typo check.
//!
//! The interviewer's classifier was trained on their output, so a change here needs new weights.

/// The shortest word in which a missing or extra letter is a typo.
const TYPO_LETTERS_MIN: usize = 5;
/// The shortest word in which a wrong letter is a typo. In shorter words, that usually makes another real word.
const WRONG_LETTER_LETTERS_MIN: usize = 7;
/// The words before which `'s` means "is", as in "the limiter's down", and isn't a possessive.
const PREDICATES: &str = "a an the no not down over still already gone unreachable";

/// Splits text into lowercase words, and expands contractions. A number such as `1,000` is one word.
#[derive(Default)]
pub struct Tokenizer<'a> {
    /// The punctuation that counts as letters.
    pub joiners: &'a str,
    /// The punctuation that counts as words of its own. Any other only separates words.
    pub marks: &'a str,
    /// Words, each with the one to return in its place.
    pub aliases: &'a [(&'a str, &'a str)],
}

impl Tokenizer<'_> {
    #[must_use]
    pub fn split(&self, text: &str) -> Vec<String> {
        let (letters, mut spaced) = (Vec::from_iter(text.to_lowercase().chars()), String::new());
        for (at, &letter) in letters.iter().enumerate() {
            let is_digit = |at: usize| letters.get(at).is_some_and(char::is_ascii_digit);
            match letter {
                ',' | '.' if at > 0 && is_digit(at - 1) && is_digit(at + 1) => spaced.push(letter),
                '\'' | '’' => spaced.push('\''),
                _ if letter.is_alphanumeric() || self.joiners.contains(letter) => {
                    spaced.push(letter)
                }
                _ if self.marks.contains(letter) => spaced.extend([' ', letter, ' ']),
                _ => spaced.push(' '),
            }
        }
        let (mut words, mut typed) = (Vec::new(), spaced.split_whitespace().peekable());
        while let Some(word) = typed.next() {
            let word = word.trim_matches('\'');
            let parts = match self.aliases.iter().find(|(from, _)| *from == word) {
                Some((_, to)) => [*to, ""],
                None => expand_contraction(word, typed.peek().copied()),
            };
            words.extend(
                parts
                    .into_iter()
                    .filter(|it| !it.is_empty())
                    .map(str::to_owned),
            );
        }
        words
    }
}

/// Returns the words of a text, without any punctuation.
#[must_use]
pub fn split_words(text: &str) -> Vec<String> {
    Tokenizer::default().split(text)
}

fn expand_contraction<'w>(word: &'w str, next: Option<&str>) -> [&'w str; 2] {
    match word {
        "can't" | "cant" | "cannot" => ["can", "not"],
        "won't" | "wont" => ["will", "not"],
        "dont" | "doesnt" | "didnt" | "isnt" | "arent" | "havent" | "wasnt" | "shouldnt"
        | "wouldnt" => [&word[..word.len() - 2], "not"],
        "whats" | "hows" | "whos" | "thats" => [&word[..word.len() - 1], "is"],
        "i'd" => ["i", "would"],
        "im" | "ive" => ["i", ""],
        _ if word.starts_with(|it: char| it.is_ascii_digit()) => [word, ""],
        _ => match word.split_once('\'') {
            Some((verb, "t")) => [verb.strip_suffix('n').unwrap_or(verb), "not"],
            Some((pronoun @ ("what" | "how" | "who" | "where" | "it" | "that"), "s")) => {
                [pronoun, "is"]
            }
            Some((noun, "s")) if PREDICATES.split(' ').any(|it| Some(it) == next) => [noun, "is"],
            Some((first, _)) => [first, ""],
            None => [word, ""],
        },
    }
}

/// Removes a word's inflection, so that `expire`, `expires` and `expiring` compare equal.
#[must_use]
pub fn stem(word: &str) -> String {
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

/// Returns whether a single typing error after the first letter turns `known` into `typed`.
#[must_use]
pub fn is_misspelling(typed: &str, known: &str) -> bool {
    let pairs = typed.bytes().zip(known.bytes());
    let same = pairs.take_while(|(one, other)| one == other).count();
    let letters_min = match (&typed.as_bytes()[same..], &known.as_bytes()[same..]) {
        _ if same == 0 => return false,
        ([a, b, rest @ ..], [c, d, others @ ..]) if (a, b, rest) == (d, c, others) => return true,
        ([_, rest @ ..], others) | (rest, [_, others @ ..]) if rest == others => TYPO_LETTERS_MIN,
        ([_, rest @ ..], [_, others @ ..]) if rest == others => WRONG_LETTER_LETTERS_MIN,
        _ => return false,
    };
    known.len() >= letters_min
}
