//! Compares the expected result after `->` with a line's output. The expectation is normalized first, because users
//! quote values differently than the output does.

use crate::syntax::{Scanner, SourceLocation, format_script_word};

/// Returns whether `expected` matches `printed`, ignoring missing or unnecessary quotes around values.
pub(crate) fn matches_output(expected: &str, printed: &str) -> bool {
    // Try both sets of separators, because `a=b` can be a single value or a key with its value.
    expected == printed
        || !expected.starts_with("error ")
            && [",;", ",;|="]
                .iter()
                .any(|between| normalize_expected_values(expected, between) == printed)
}

/// Splits `expected` at the separator characters in `between`, and reformats each value the way the output would print
/// it.
fn normalize_expected_values(expected: &str, between: &str) -> String {
    let mut scanner = Scanner::new(SourceLocation { file: "", line: 0 }, expected);
    let (mut text, mut bare) = (String::new(), String::new());
    while let Some(c) = scanner.peek() {
        if c == '"' && bare.trim().is_empty() {
            // The parser has already checked that every quote is closed.
            let value = scanner
                .read_quoted_word()
                .map_or(Vec::new(), |word| word.bytes);
            text.push_str(&format_script_word(&value));
            continue;
        }
        scanner.advance();
        if !between.contains(c) {
            bare.push(c);
            continue;
        }
        text.push_str(&format_value_like_output(&bare));
        bare.clear();
        text.push(c);
        if matches!(c, ',' | ';') {
            text.push(' ');
        }
    }
    text + &format_value_like_output(&bare)
}

fn format_value_like_output(text: &str) -> String {
    match text.trim() {
        text if text.is_empty() || text.starts_with('(') => text.to_owned(),
        text => format_script_word(text.as_bytes()),
    }
}
