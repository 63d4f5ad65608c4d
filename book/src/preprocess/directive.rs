//! Parses directives such as `{{#lab 02-consistent-hashing/move.kv picture=trace}}` and the info strings of code
//! fences. Both consist of words and `name=value` settings. Values that contain spaces must be quoted.

use kvorum_course::{split_arguments, split_directive};

/// The words and `name=value` settings after a directive's or a fence's name.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Arguments {
    /// The positional arguments, in order.
    pub words: Vec<String>,
    /// The `name=value` arguments, as pairs.
    pub settings: Vec<(String, String)>,
}

impl Arguments {
    /// Parses `text` into words and settings.
    ///
    /// # Errors
    /// Returns a message if a quote is not closed.
    pub fn parse(text: &str) -> Result<Self, String> {
        let mut arguments = Self::default();
        for token in split_arguments(text)? {
            match token.split_once('=') {
                Some((name, value)) if !name.is_empty() => {
                    arguments.settings.push((name.into(), value.into()));
                }
                _ => arguments.words.push(token),
            }
        }
        Ok(arguments)
    }

    /// Returns the value of the setting called `name`.
    #[must_use]
    pub fn setting(&self, name: &str) -> Option<&str> {
        self.settings
            .iter()
            .find(|(candidate, _)| candidate == name)
            .map(|(_, value)| value.as_str())
    }

    /// Returns a script that draws a hash ring. All settings except `title` configure the cluster, and the words are
    /// the keys to show.
    #[must_use]
    pub fn ring_script(&self) -> String {
        let settings = self.settings.iter().filter(|(name, _)| name != "title");
        let settings = settings.map(|(name, value)| format!("{name}={value}"));
        let settings = settings.collect::<Vec<String>>().join(" ");
        format!("cluster {settings}\nshow ring {}\n", self.words.join(" "))
    }

    /// Returns an error if any setting's name is not in `known`.
    pub(crate) fn reject_unknown_settings(&self, known: &[&str]) -> Result<(), String> {
        match self
            .settings
            .iter()
            .find(|(name, _)| !known.contains(&name.as_str()))
        {
            Some((name, _)) => Err(format!(
                "unknown setting '{name}'; use one of: {}",
                known.join(", ")
            )),
            None => Ok(()),
        }
    }
}

/// A directive that fills a whole line.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Directive<'a> {
    /// The directive's name, such as `lab`.
    pub name: &'a str,
    /// The unparsed arguments after the name.
    pub rest: &'a str,
}

/// Parses `line` as a directive. Returns `None` unless the directive is the only text on the line.
#[must_use]
pub fn directive_on(line: &str) -> Option<Directive<'_>> {
    split_directive(line).map(|(name, rest)| Directive { name, rest })
}

/// An opening code fence.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Fence<'a> {
    mark: char,
    length: usize,
    pub(crate) info: &'a str,
}

impl<'a> Fence<'a> {
    /// Parses `line` as an opening code fence, or returns `None` if it isn't one.
    pub(crate) fn parse_opening(line: &'a str) -> Option<Self> {
        let text = line.trim_start_matches(' ');
        if line.len() - text.len() > 3 {
            return None;
        }
        let mark = text.chars().next().filter(|c| matches!(c, '`' | '~'))?;
        let length = text.chars().take_while(|c| *c == mark).count();
        let info = text[length..].trim();
        (length >= 3 && !(mark == '`' && info.contains('`'))).then_some(Self { mark, length, info })
    }

    /// Parses the fence's info string. Unquoted commas also separate arguments, as in `rust,ignore`.
    pub(crate) fn parse_arguments(&self) -> Result<Arguments, String> {
        let parts = self
            .info
            .split('"')
            .enumerate()
            .map(|(at, part)| match at % 2 {
                0 => part.replace(',', " "),
                _ => part.to_owned(),
            });
        Arguments::parse(&parts.collect::<Vec<_>>().join("\""))
    }

    /// Returns whether `line` closes this fence.
    pub(crate) fn is_closed_by(&self, line: &str) -> bool {
        let text = line.trim();
        text.chars().count() >= self.length && text.chars().all(|c| c == self.mark)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn arguments_parse_into_words_and_quoted_settings() {
        let arguments = Arguments::parse("a/b.kv picture=trace title=\"One more node\"").unwrap();
        assert_eq!(arguments.words, ["a/b.kv"]);
        assert_eq!(arguments.setting("title"), Some("One more node"));
        assert!(
            arguments
                .reject_unknown_settings(&["picture", "title"])
                .is_ok()
        );
        assert!(
            arguments
                .reject_unknown_settings(&["picture"])
                .unwrap_err()
                .contains("title")
        );
        assert!(Arguments::parse("title=\"One").is_err());
    }

    #[test]
    fn a_directive_must_be_alone_on_its_line() {
        assert_eq!(
            directive_on("  {{#quiz 2}} "),
            Some(Directive {
                name: "quiz",
                rest: "2"
            })
        );
        assert_eq!(directive_on("see {{#quiz 2}}"), None);
        assert_eq!(directive_on("\\{{#quiz 2}}"), None);
    }

    #[test]
    fn a_shorter_code_fence_does_not_close_a_longer_one() {
        let fence = Fence::parse_opening("````kv lab=x").unwrap();
        assert_eq!(fence.info, "kv lab=x");
        assert!(!fence.is_closed_by("```"));
        assert!(fence.is_closed_by("````"));
        assert!(Fence::parse_opening("``inline`` code").is_none());
        assert!(Fence::parse_opening("    ```indented code").is_none());
    }
}
