//! Splits answers into sentences, so that scoring can match phrases and quote the candidate.

use std::borrow::Cow;

use kvorum_quiz::phrase::{denies, has, normal};

/// A sentence from an answer, normalized for phrase matching.
#[derive(Clone, Debug)]
pub struct Sentence<'t> {
    /// The original text of the sentence.
    pub text: &'t str,
    plain: String,
    /// The normalized text with every number replaced by `0`.
    counted: String,
}

impl<'t> Sentence<'t> {
    fn new(text: &'t str) -> Self {
        let plain = normal(text);
        let word = |word: &str| match word.starts_with(|c: char| c.is_ascii_digit()) {
            true => "0 ".to_owned(),
            false => format!("{word} "),
        };
        let counted = plain.split_whitespace().map(word).collect::<String>();
        Self {
            text,
            counted: format!(" {counted}"),
            plain,
        }
    }

    /// Returns whether the sentence contains `phrase`. The phrase's last word matches as a prefix unless it ends with a
    /// space, so `log ` doesn't match `login`. `#` matches any number, as in `# nodes`.
    #[must_use]
    pub fn says(&self, phrase: &str) -> bool {
        let (text, phrase) = match phrase.contains('#') {
            true => (&self.counted, Cow::Owned(phrase.replace('#', "0"))),
            false => (&self.plain, Cow::Borrowed(phrase)),
        };
        match phrase.ends_with(' ') {
            true => text.contains(&normal(&phrase)),
            false => has(text, &phrase),
        }
    }

    /// Returns whether the sentence contains `phrase` without negating it.
    #[must_use]
    pub fn claims(&self, phrase: &str) -> bool {
        self.says(phrase) && !denies(&self.plain, phrase)
    }

    /// Returns the words that start with a digit, such as `28k` or `200`.
    pub fn numbers(&self) -> impl Iterator<Item = &str> {
        let words = self.plain.split_whitespace();
        words.filter(|word| word.starts_with(|c: char| c.is_ascii_digit()))
    }

    /// Returns whether the sentence ends with a question mark.
    #[must_use]
    pub fn asks(&self) -> bool {
        self.text.ends_with('?')
    }
}

/// Splits `text` into sentences. A decimal point doesn't end a sentence.
#[must_use]
pub fn sentences(text: &str) -> Vec<Sentence<'_>> {
    let mut found = Vec::new();
    let mut begin = 0;
    let mut signs = text.char_indices().peekable();
    while let Some((at, sign)) = signs.next() {
        let is_last = signs.peek().is_none_or(|(_, next)| next.is_whitespace());
        if sign == '\n' || "?!.".contains(sign) && is_last {
            let end = at + sign.len_utf8();
            found.push(&text[begin..end]);
            begin = end;
        }
    }
    found.push(&text[begin..]);
    let whole = found.into_iter().map(str::trim);
    let whole = whole.filter(|sentence| sentence.chars().any(char::is_alphanumeric));
    whole.map(Sentence::new).collect()
}

#[cfg(test)]
mod tests {
    use super::sentences;

    #[test]
    fn a_text_is_cut_where_a_sentence_ends() {
        let text = "We write 1.4 GB a second. So 6 nodes, and 9 to spare! Agreed?\n- no scans";
        let texts: Vec<_> = sentences(text).iter().map(|one| one.text).collect();
        let told = [
            "We write 1.4 GB a second.",
            "So 6 nodes, and 9 to spare!",
            "Agreed?",
            "- no scans",
        ];
        assert_eq!(texts, told);
        assert!(sentences(" ...\n").is_empty());
    }

    #[test]
    fn a_number_stands_for_any() {
        let said = &sentences("At peak 28k reads, on 9 nodes.")[0];
        assert!(said.says("# reads") && said.says("on # node") && !said.says("# writes"));
        assert_eq!(said.numbers().collect::<Vec<_>>(), ["28k", "9"]);
    }

    #[test]
    fn a_blank_ends_a_word() {
        let said = &sentences("The login times out.")[0];
        assert!(said.says("log") && !said.says("log ") && said.says("login "));
    }

    #[test]
    fn what_is_denied_is_not_claimed() {
        assert!(sentences("The last write wins.")[0].claims("last write wins"));
        assert!(!sentences("I would not let the last write win.")[0].claims("last write win"));
    }
}
