//! Sanitizes, truncates and wraps external text, such as keys and values, for use in diagrams.

use unicode_width::UnicodeWidthChar as _;

pub(super) use crate::base::time::format_instant;

/// Returns the width of a character in terminal columns.
fn char_width(c: char) -> usize {
    c.width().unwrap_or(0)
}

/// Returns the width of `text` in terminal columns.
pub(crate) fn display_width(text: &str) -> usize {
    text.chars().map(char_width).sum()
}

/// Returns true for characters that are unsafe to display: line breaks, invisible or combining characters, text
/// direction controls, and characters that are invalid in XML.
fn is_unprintable(c: char) -> bool {
    c.is_control()
        || char_width(c) == 0
        || matches!(c, '\u{200b}'..='\u{200f}' | '\u{2028}'..='\u{202e}' | '\u{2060}'..='\u{206f}' | '\u{feff}' | '\u{fffe}' | '\u{ffff}')
}

/// Replaces unsafe characters in `text` with `·` and truncates it to `columns_max` columns. Truncated text ends with an
/// ellipsis.
pub(crate) fn fit_to_width(text: &str, columns_max: usize) -> String {
    let mut fitted = String::new();
    let (mut taken, mut keep) = (0, 0);
    for c in text.chars() {
        let c = if is_unprintable(c) { '·' } else { c };
        taken += char_width(c);
        if taken > columns_max {
            fitted.truncate(keep);
            if columns_max > 0 {
                fitted.push('…');
            }
            return fitted;
        }
        fitted.push(c);
        if taken < columns_max {
            keep = fitted.len();
        }
    }
    fitted
}

/// Wraps `text` at whitespace into at most `lines_max` lines of `columns_max` columns, truncating any overflow.
pub(super) fn wrap_text(text: &str, columns_max: usize, lines_max: usize) -> Vec<String> {
    let mut lines: Vec<String> = vec![String::new()];
    for word in text.split_whitespace() {
        let room = lines.last().map_or(0, |line| display_width(line));
        if room > 0 && room + 1 + display_width(word) > columns_max && lines.len() < lines_max {
            lines.push(String::new());
        }
        if let Some(line) = lines.last_mut() {
            if !line.is_empty() {
                line.push(' ');
            }
            line.push_str(word);
        }
    }
    lines
        .iter()
        .map(|line| fit_to_width(line, columns_max))
        .collect()
}

/// Formats a key as at most `columns_max` columns of text, replacing invalid UTF-8.
pub(super) fn format_key(key: &[u8], columns_max: usize) -> String {
    // Decode only enough bytes to fill the columns, so that a long key costs no more than a short one.
    let head = &key[..key.len().min(4 * columns_max + 4)];
    match key {
        [] => "(empty key)".to_owned(),
        _ => fit_to_width(&String::from_utf8_lossy(head), columns_max),
    }
}

/// Formats a number as an English ordinal, such as `1st`, `2nd`, `3rd` or `4th`.
pub(super) fn format_ordinal(number: usize) -> String {
    let ending = match (number % 10, number % 100) {
        (_, 11..=13) => "th",
        (1, _) => "st",
        (2, _) => "nd",
        (3, _) => "rd",
        _ => "th",
    };
    format!("{number}{ending}")
}

/// Formats a count with a singular or plural noun, such as `1 message` or `2 messages`.
pub(super) fn format_count_with_noun(number: usize, what: &str) -> String {
    let ending = if number == 1 { "" } else { "s" };
    format!("{number} {what}{ending}")
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::base::time::Mono;

    #[test]
    fn long_texts_end_in_an_ellipsis_within_their_columns() {
        assert_eq!(fit_to_width("milk", 4), "milk");
        assert_eq!(fit_to_width("milks", 4), "mil…");
        assert_eq!(fit_to_width("牛奶牛奶", 5), "牛奶…");
        assert_eq!(fit_to_width("牛奶", 4), "牛奶");
        assert_eq!(fit_to_width("x", 0), "");
        for columns_max in 0..12 {
            assert!(display_width(&fit_to_width("a牛b奶c\u{1}d🥛e", columns_max)) <= columns_max);
        }
    }

    #[test]
    fn control_and_bidi_characters_are_replaced() {
        assert_eq!(fit_to_width("a\nb\u{202e}c\u{0}\u{ffff}", 20), "a·b·c··");
    }

    #[test]
    fn wrapping_keeps_every_word_until_the_last_line_is_full() {
        assert_eq!(
            wrap_text("one two three four", 9, 3),
            ["one two", "three", "four"]
        );
        assert_eq!(
            wrap_text("one two three four", 9, 2),
            ["one two", "three fo…"]
        );
        assert_eq!(wrap_text("", 9, 2), [""]);
    }

    #[test]
    fn empty_binary_and_long_keys_are_displayed() {
        assert_eq!(format_key(b"", 9), "(empty key)");
        assert_eq!(format_key(b"\xff\x00a", 9), "\u{fffd}·a");
        assert!(display_width(&format_key(&[b'x'; 5000], 9)) <= 9);
    }

    #[test]
    fn time_labels_keep_sub_millisecond_precision_late_in_a_run() {
        assert_eq!(format_instant(Mono(1_250_000)), "1.25ms");
        assert_eq!(format_instant(Mono(10_001_200_000)), "10.0012s");
    }
}
