//! The languages that exercises are solved in.

use serde::{Deserialize, Serialize};

use super::host::configured_runtime;

/// A language that exercises are solved in.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Language {
    /// Python 3.10 or newer.
    Python,
    /// Java 17 or newer.
    Java,
}

impl Default for Language {
    /// Returns Python, unless `KVORUM_JAVA` is set, as it is when the command runs from the JAR.
    fn default() -> Self {
        match configured_runtime(Self::Java) {
            Some(_) => Self::Java,
            None => Self::Python,
        }
    }
}

impl Language {
    /// All supported languages.
    pub const ALL: [Self; 2] = [Self::Python, Self::Java];

    /// Returns the lowercase name, which is used for exercise subfolders and the `--lang` option.
    #[must_use]
    pub fn name(self) -> &'static str {
        match self {
            Self::Python => "python",
            Self::Java => "java",
        }
    }

    /// Returns the capitalized name, for use in messages.
    #[must_use]
    pub fn title(self) -> &'static str {
        match self {
            Self::Python => "Python",
            Self::Java => "Java",
        }
    }

    /// Converts a snake case identifier such as `preference_list` to this language's naming style.
    #[must_use]
    pub fn convert_identifier(self, name: &str) -> String {
        match self {
            Self::Python => name.to_owned(),
            Self::Java => to_camel_case(name),
        }
    }

    /// Replaces each `{{Python wording|Java wording}}` in `text` with this language's wording.
    pub(super) fn select_wording(self, text: &str) -> String {
        let (mut worded, mut rest) = (String::new(), text);
        while let Some((before, after)) = rest.split_once("{{")
            && let Some((choice, after)) = after.split_once("}}")
            && let Some((python, java)) = choice.split_once('|')
        {
            worded.extend([before, if self == Self::Python { python } else { java }]);
            rest = after;
        }
        worded + rest
    }

    /// Returns a task or a hint in this language's wording and naming style.
    #[must_use]
    pub fn adapt_text(self, text: &str) -> String {
        self.convert_inline_code(&self.select_wording(text))
    }

    /// Converts every identifier between backticks in `text` to this language's naming style.
    #[must_use]
    pub fn convert_inline_code(self, text: &str) -> String {
        let parts = text.split('`').enumerate();
        let converted = parts.map(|(at, part)| match at % 2 {
            1 => self.convert_identifier(part),
            _ => part.to_owned(),
        });
        converted.collect::<Vec<_>>().join("`")
    }
}

/// Converts snake case names such as `preference_list` to camel case, leaving other text unchanged.
fn to_camel_case(text: &str) -> String {
    let mut written = String::with_capacity(text.len());
    let mut chars = text.chars().peekable();
    while let Some(c) = chars.next() {
        let joins = c == '_' && written.ends_with(|before: char| before.is_ascii_lowercase());
        match chars.peek() {
            Some(next) if joins && next.is_ascii_lowercase() => {
                written.push(next.to_ascii_uppercase());
                chars.next();
            }
            _ => written.push(c),
        }
    }
    written
}

#[cfg(test)]
mod tests {
    use super::Language;

    #[test]
    fn a_task_has_each_languages_own_wording() {
        let text = "Return {{None|null}} or {a|b}{{|, as a `long`}}.";
        assert_eq!(
            Language::Python.select_wording(text),
            "Return None or {a|b}."
        );
        assert_eq!(
            Language::Java.select_wording(text),
            "Return null or {a|b}, as a `long`."
        );
    }

    #[test]
    fn names_in_backticks_follow_the_naming_convention_of_the_language() {
        let text = "`preference_list(key, n, zone_of)` and snake_case, `2**64 - 1`";
        assert_eq!(Language::Python.convert_inline_code(text), text);
        assert_eq!(
            Language::Java.convert_inline_code(text),
            "`preferenceList(key, n, zoneOf)` and snake_case, `2**64 - 1`"
        );
    }
}
