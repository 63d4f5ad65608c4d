//! Normalization of text from external sources.

use std::borrow::Cow;

/// The Unicode byte-order mark. Editors and spreadsheets write it at the start of a file, and it ends up in the middle
/// when files are concatenated.
#[doc(hidden)]
pub const MARK: char = '\u{feff}';

/// Strips a leading byte-order mark from `text` and converts all line endings to LF.
#[must_use]
pub fn normalize_text(text: &str) -> Cow<'_, str> {
    let text = text.strip_prefix(MARK).unwrap_or(text);
    match text.contains('\r') {
        true => Cow::Owned(text.replace("\r\n", "\n").replace('\r', "\n")),
        false => Cow::Borrowed(text),
    }
}

/// Formats a value in script syntax: bare if possible, and otherwise quoted and escaped.
#[doc(hidden)]
pub fn format_script_word(bytes: &[u8]) -> String {
    let plain = |c: char| c.is_alphanumeric() || "-_./:+@".contains(c);
    if let Ok(text) = core::str::from_utf8(bytes)
        && !text.is_empty()
        && text.chars().all(plain)
        && !text.contains("->")
    {
        return text.to_owned();
    }
    let mut out = String::from('"');
    for chunk in bytes.utf8_chunks() {
        for c in chunk.valid().chars() {
            match c {
                '\n' => out.push_str("\\n"),
                '"' => out.push_str("\\\""),
                '\\' => out.push_str("\\\\"),
                c if c.is_control() => {
                    c.encode_utf8(&mut [0; 4])
                        .bytes()
                        .for_each(|byte| out.push_str(&format!("\\x{byte:02x}")));
                }
                c => out.push(c),
            }
        }
        chunk
            .invalid()
            .iter()
            .for_each(|byte| out.push_str(&format!("\\x{byte:02x}")));
    }
    out.push('"');
    out
}

/// Formats `bytes` as a single line of text, truncated to `chars_max` characters plus an ellipsis.
#[doc(hidden)]
pub fn format_on_one_line(bytes: &[u8], chars_max: usize) -> String {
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
