//! Normalization of text from external sources.

use std::borrow::Cow;

/// The Unicode byte-order mark. Editors and spreadsheets write it at the start of a file, and it ends up in the middle
/// when files are concatenated.
#[doc(hidden)]
pub const MARK: char = '\u{feff}';

/// Strips a leading byte-order mark from `text` and converts all line endings to LF.
#[must_use]
pub fn plain(text: &str) -> Cow<'_, str> {
    let text = text.strip_prefix(MARK).unwrap_or(text);
    match text.contains('\r') {
        true => Cow::Owned(text.replace("\r\n", "\n").replace('\r', "\n")),
        false => Cow::Borrowed(text),
    }
}

/// Formats `bytes` as a single line of text, truncated to `chars_max` characters plus an ellipsis.
#[doc(hidden)]
pub fn one_line(bytes: &[u8], chars_max: usize) -> String {
    // Decode only a prefix (at most 4 bytes per character), so that a long value is as cheap as a short one.
    let head = &bytes[..bytes.len().min(4 * chars_max + 4)];
    let text = String::from_utf8_lossy(head);
    let mut line: String = text
        .chars()
        .take(chars_max)
        .map(|c| if c.is_control() { '\u{fffd}' } else { c })
        .collect();
    if text.chars().count() > chars_max {
        line.push('…');
    }
    line
}
