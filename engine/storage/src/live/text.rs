//! Reads text files in UTF-8 or UTF-16, with or without a byte-order mark (BOM), and with LF, CRLF or CR line endings.
//! Every combination yields the same lines.

use core::mem;
use std::fs::OpenOptions;
use std::io::{self, BufRead, BufReader};
use std::path::Path;

use crate::base::text::MARK;

const LF: u16 = 0x0A;
const CR: u16 = 0x0D;
/// The characters of Windows-1252 from 0x80 to 0x9F. Every other byte equals its Unicode code point.
const WINDOWS_1252: &str = "€\u{81}‚ƒ„…†‡ˆ‰Š‹Œ\u{8d}Ž\u{8f}\u{90}‘’“”•–—˜™š›œ\u{9d}žŸ";

/// An error while reading text. Line and column numbers start at 1, and columns count characters.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum TextError {
    /// Reading from the underlying source failed.
    #[error("{0}")]
    Source(#[from] io::Error),
    /// A line, or the whole text, is too long. The next line can still be read.
    #[error("longer than {bytes_max} bytes")]
    TooLong {
        /// The limit that was exceeded, in bytes.
        bytes_max: usize,
    },
    /// The text contains a byte that isn't valid UTF-8, usually because it was saved in a legacy encoding.
    #[error(
        "line {line}, column {column}: not UTF-8 text (byte 0x{byte:02X}); the file may use an older encoding such \
         as Windows-1252: save it again as UTF-8"
    )]
    NotUtf8 {
        /// The number of the line with the invalid data.
        line: usize,
        /// The column of the invalid byte.
        column: usize,
        /// The invalid byte.
        byte: u8,
    },
    /// The text starts as UTF-16 but contains invalid UTF-16 later.
    #[error(
        "line {line}: the file starts as UTF-16 but is not valid UTF-16 here: save it again as UTF-8"
    )]
    NotUtf16 {
        /// The number of the line with the invalid data.
        line: usize,
    },
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Encoding {
    Utf8,
    Utf16Le,
    Utf16Be,
}

/// The next element of the input: a code unit, a line ending or the end of the text.
enum TextUnit {
    Unit(u16),
    LineEnd,
    TextEnd,
}

/// Reads text one line at a time. When reading from a pipe, it returns each line as soon as the line is complete.
#[derive(Debug)]
pub struct TextLines<R> {
    input: R,
    /// The encoding, which is detected from the first bytes of the input.
    encoding: Option<Encoding>,
    /// Bytes that were read during encoding detection and weren't a byte-order mark, in reverse order.
    ahead: Vec<u8>,
    /// Whether the last line ended with CR. If an LF follows, it is part of the same line ending.
    after_return: bool,
    /// Whether the last line had a line ending.
    ended: bool,
    /// Whether the last line was too long, so that its remainder must be skipped.
    overlong: bool,
    is_lenient: bool,
    legacy_decoder: fn(&[u8]) -> Option<String>,
    line: usize,
}

impl<R: BufRead> TextLines<R> {
    /// Creates a line reader that starts at the current position of `input`.
    pub fn new(input: R) -> Self {
        Self {
            input,
            encoding: None,
            ahead: Vec::new(),
            after_return: false,
            ended: true,
            overlong: false,
            is_lenient: false,
            legacy_decoder: |_| None,
            line: 0,
        }
    }

    /// Accepts any bytes, for prose in which a wrong character is better than a lost line. Bytes that aren't UTF-8 are
    /// read as Windows-1252, and invalid UTF-16 becomes U+FFFD.
    #[must_use]
    pub fn with_lenient_decoding(self) -> Self {
        Self {
            is_lenient: true,
            ..self
        }
    }

    /// Like [`with_lenient_decoding`](Self::with_lenient_decoding), but first offers each line that isn't UTF-8 to
    /// `decoder`. The line is read as Windows-1252 only if that returns `None`.
    #[must_use]
    pub fn with_fallback_decoder(self, decoder: fn(&[u8]) -> Option<String>) -> Self {
        Self {
            legacy_decoder: decoder,
            ..self.with_lenient_decoding()
        }
    }

    /// Reads the rest of the input, as [`read`] does.
    ///
    /// # Errors
    /// Same as [`read`].
    pub fn read_to_end(mut self, bytes_max: usize) -> Result<String, TextError> {
        let mut text = String::new();
        while text.len() <= bytes_max {
            match self.next_line(bytes_max - text.len()) {
                Ok(Some(line)) => text.push_str(&line),
                Ok(None) => return Ok(text),
                Err(TextError::TooLong { .. }) => break,
                Err(error) => return Err(error),
            }
            if self.ended {
                text.push('\n');
            }
        }
        Err(TextError::TooLong { bytes_max })
    }

    /// Returns the next line without its line ending, or `None` at the end of the text.
    ///
    /// # Errors
    /// Can return any [`TextError`]. After any error except [`TextError::Source`], the next call reads the next line.
    pub fn next_line(&mut self, bytes_max: usize) -> Result<Option<String>, TextError> {
        let encoding = match self.encoding {
            Some(encoding) => encoding,
            None => *self
                .encoding
                .insert(detect_encoding(&mut self.input, &mut self.ahead)?),
        };
        // Skip the rest of an overlong line only now that the next line is needed, because the line may never end.
        while self.overlong {
            self.overlong = matches!(self.next_text_unit(encoding)?, TextUnit::Unit(_));
        }
        let mut units = Vec::new();
        loop {
            match self.next_text_unit(encoding)? {
                TextUnit::Unit(unit) if units.len() < bytes_max => {
                    units.push(unit);
                    if encoding == Encoding::Utf8
                        && self.ahead.is_empty()
                        && !self.copy_buffered_bytes(&mut units, bytes_max)?
                    {
                        self.ended = false;
                        break;
                    }
                }
                TextUnit::Unit(_) => {
                    self.overlong = true;
                    break;
                }
                TextUnit::TextEnd if units.is_empty() => return Ok(None),
                end => {
                    self.ended = matches!(end, TextUnit::LineEnd);
                    break;
                }
            }
        }
        self.line += 1;
        if self.overlong {
            return Err(TextError::TooLong { bytes_max });
        }
        let text = match self.is_lenient {
            true => decode_leniently(&units, encoding, self.legacy_decoder),
            false => decode_line(&units, encoding, self.line)?,
        };
        match text.strip_prefix(MARK) {
            _ if text.len() > bytes_max => Err(TextError::TooLong { bytes_max }),
            Some(rest) => Ok(Some(rest.to_owned())),
            None => Ok(Some(text)),
        }
    }

    /// Moves the input's buffered bytes to `units`, up to the end of the line or until `units` has `bytes_max` bytes.
    /// Returns `false` at the end of the input, which a terminal reports only once.
    fn copy_buffered_bytes(&mut self, units: &mut Vec<u16>, bytes_max: usize) -> io::Result<bool> {
        let buffered = match self.input.fill_buf() {
            Err(error) if error.kind() == io::ErrorKind::Interrupted => return Ok(true),
            Ok([]) => return Ok(false),
            other => other?,
        };
        let allowed = buffered.iter().take(bytes_max - units.len());
        let count = allowed
            .take_while(|byte| !matches!(byte, b'\n' | b'\r'))
            .count();
        units.extend(buffered[..count].iter().copied().map(u16::from));
        self.input.consume(count);
        Ok(true)
    }

    fn next_text_unit(&mut self, encoding: Encoding) -> Result<TextUnit, TextError> {
        loop {
            let after_return = mem::take(&mut self.after_return);
            return Ok(match self.read_code_unit(encoding)? {
                None => TextUnit::TextEnd,
                Some(LF) if after_return => continue,
                Some(end @ (LF | CR)) => {
                    self.after_return = end == CR;
                    TextUnit::LineEnd
                }
                Some(unit) => TextUnit::Unit(unit),
            });
        }
    }

    /// Reads one code unit: one byte of UTF-8 or two bytes of UTF-16.
    fn read_code_unit(&mut self, encoding: Encoding) -> Result<Option<u16>, TextError> {
        let Some(first) = read_byte(&mut self.input, &mut self.ahead)? else {
            return Ok(None);
        };
        if encoding == Encoding::Utf8 {
            return Ok(Some(first.into()));
        }
        let second = read_byte(&mut self.input, &mut self.ahead)?;
        if second.is_none() && self.is_lenient {
            return Ok(Some(char::REPLACEMENT_CHARACTER as u16));
        }
        let second = second.ok_or(TextError::NotUtf16 {
            line: self.line + 1,
        })?;
        Ok(Some(match encoding {
            Encoding::Utf16Be => u16::from_be_bytes([first, second]),
            _ => u16::from_le_bytes([first, second]),
        }))
    }
}

/// Detects the encoding and consumes the byte-order mark, if there is one. Without a mark, the text is UTF-8 unless
/// exactly one of its first two bytes is zero. That is true of all UTF-16 text that starts with a Latin letter, and of
/// no ordinary UTF-8 text.
fn detect_encoding(input: &mut impl BufRead, ahead: &mut Vec<u8>) -> Result<Encoding, TextError> {
    let mut next = || read_byte(input, &mut Vec::new());
    let mut seen = Vec::from_iter(next()?);
    // Read a second byte only if needed. If a pipe's first line is empty, reading further would block.
    if !matches!(seen[..], [] | [b'\n' | b'\r']) {
        seen.extend(next()?);
    }
    if seen == [0xEF, 0xBB] {
        seen.extend(next()?);
    }
    let (encoding, is_mark) = match seen[..] {
        [0xEF, 0xBB, 0xBF] => (Encoding::Utf8, true),
        [0xFF, 0xFE] => (Encoding::Utf16Le, true),
        [0xFE, 0xFF] => (Encoding::Utf16Be, true),
        [1..=0xFF, 0] => (Encoding::Utf16Le, false),
        [0, 1..=0xFF] => (Encoding::Utf16Be, false),
        _ => (Encoding::Utf8, false),
    };
    if !is_mark {
        ahead.extend(seen.into_iter().rev());
    }
    Ok(encoding)
}

fn read_byte(input: &mut impl BufRead, ahead: &mut Vec<u8>) -> io::Result<Option<u8>> {
    if let Some(byte) = ahead.pop() {
        return Ok(Some(byte));
    }
    loop {
        match input.fill_buf() {
            Ok(bytes) => {
                let first = bytes.first().copied();
                input.consume(usize::from(first.is_some()));
                return Ok(first);
            }
            Err(error) if error.kind() == io::ErrorKind::Interrupted => {}
            Err(error) => return Err(error),
        }
    }
}

fn decode_line(units: &[u16], encoding: Encoding, line: usize) -> Result<String, TextError> {
    if encoding != Encoding::Utf8 {
        return String::from_utf16(units).map_err(|_| TextError::NotUtf16 { line });
    }
    // For UTF-8, each code unit holds a single byte.
    let bytes = units.iter().map(|unit| unit.to_le_bytes()[0]).collect();
    String::from_utf8(bytes).map_err(|error| {
        let (bytes, at) = (error.as_bytes(), error.utf8_error().valid_up_to());
        TextError::NotUtf8 {
            line,
            column: String::from_utf8_lossy(&bytes[..at]).chars().count() + 1,
            byte: bytes[at],
        }
    })
}

fn decode_leniently(
    units: &[u16],
    encoding: Encoding,
    legacy_decoder: fn(&[u8]) -> Option<String>,
) -> String {
    if encoding != Encoding::Utf8 {
        return String::from_utf16_lossy(units);
    }
    let bytes = Vec::from_iter(units.iter().map(|unit| unit.to_le_bytes()[0]));
    if str::from_utf8(&bytes).is_err()
        && let Some(text) = legacy_decoder(&bytes)
    {
        return text;
    }
    let mut text = String::new();
    for chunk in bytes.utf8_chunks() {
        text.push_str(chunk.valid());
        text.extend(chunk.invalid().iter().map(|&byte| {
            WINDOWS_1252
                .chars()
                .nth(usize::from(byte & 0x7F))
                .unwrap_or(byte.into())
        }));
    }
    text
}

/// Reads the whole input as text, converting line endings to LF.
///
/// # Errors
/// Can return any [`TextError`]. Returns [`TextError::TooLong`] as soon as the limit is exceeded, without reading the
/// rest of the input.
pub fn read(input: impl BufRead, bytes_max: usize) -> Result<String, TextError> {
    TextLines::new(input).read_to_end(bytes_max)
}

/// Reads a text file in any supported encoding, in the same way as [`read`].
///
/// # Errors
/// Can return any [`TextError`].
pub fn read_text(path: &Path, bytes_max: usize) -> Result<String, TextError> {
    let file = OpenOptions::new().read(true).open(path)?;
    read(BufReader::new(file), bytes_max)
}

/// Like [`read_text`], but accepts any bytes, as [`TextLines::with_lenient_decoding`] does.
///
/// # Errors
/// Returns [`TextError::Source`] or [`TextError::TooLong`].
pub fn read_text_leniently(path: &Path, bytes_max: usize) -> Result<String, TextError> {
    let file = OpenOptions::new().read(true).open(path)?;
    TextLines::new(BufReader::new(file))
        .with_lenient_decoding()
        .read_to_end(bytes_max)
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;
    use crate::base::text::normalize_text;
    use crate::seeded::cases;

    const TEXT: &str = "put cart milk\n\n# Grüße, 🛒\nget cart -> milk\n";

    fn utf16(text: &str, order: fn(u16) -> [u8; 2]) -> Vec<u8> {
        text.encode_utf16().flat_map(order).collect()
    }

    /// Returns `text` encoded in UTF-8, UTF-16LE and UTF-16BE, each with and without a byte-order mark.
    fn saved(text: &str) -> Vec<Vec<u8>> {
        let marked = format!("{MARK}{text}");
        let (le, be) = (u16::to_le_bytes, u16::to_be_bytes);
        vec![
            text.into(),
            marked.clone().into(),
            utf16(&marked, le),
            utf16(&marked, be),
            utf16(text, le),
            utf16(text, be),
        ]
    }

    #[test]
    fn text_reads_the_same_across_encodings_and_line_endings() {
        for end in ["\n", "\r\n", "\r"] {
            for text in [TEXT, TEXT.trim_end()] {
                let written = text.replace('\n', end);
                assert_eq!(normalize_text(&written), text);
                for bytes in saved(&written) {
                    assert_eq!(read(&bytes[..], 1000).unwrap(), text, "{end:?} {bytes:?}");
                }
            }
        }
    }

    #[test]
    fn every_bom_is_stripped_from_concatenated_files() {
        let joined = format!("{MARK}a\r\n{MARK}b");
        assert_eq!(read(joined.as_bytes(), 100).unwrap(), "a\nb");
    }

    #[test]
    fn empty_input_has_no_lines_and_a_blank_line_counts_as_one() {
        for (text, lines) in [("", 0), ("\n", 1), ("\r\n", 1), ("\r", 1), ("\r\r\n\n", 3)] {
            let mut found = TextLines::new(text.as_bytes());
            for _ in 0..lines {
                assert_eq!(found.next_line(9).unwrap().as_deref(), Some(""), "{text:?}");
            }
            assert_eq!(found.next_line(9).unwrap(), None, "{text:?}");
        }
        assert_eq!(read(&[0xEF, 0xBB, 0xBF][..], 9).unwrap(), "");
    }

    #[test]
    fn an_encoding_error_reports_its_position() {
        let error = |bytes: &[u8]| read(bytes, 1000).unwrap_err().to_string();
        let older = error(b"put cart milk\nput gr\xFC\xDFe x\n");
        assert!(older.starts_with("line 2, column 7: not UTF-8 text (byte 0xFC)"));
        assert!(older.ends_with("save it again as UTF-8"), "{older}");
        let cut = &utf16("\u{feff}ab", u16::to_le_bytes)[..5];
        assert!(error(cut).starts_with("line 1: the file starts as UTF-16"));
        assert!(error(&[0xFF, 0xFE, 0, 0xD8]).starts_with("line 1: the file starts as UTF-16"));
    }

    #[test]
    fn the_size_limit_applies_to_decoded_text_and_stops_endless_input() {
        for bytes in saved("abcd\nef") {
            assert_eq!(read(&bytes[..], 7).unwrap(), "abcd\nef");
            let error = read(&bytes[..], 6).unwrap_err();
            assert_eq!(error.to_string(), "longer than 6 bytes");
        }
        let endless = io::BufReader::new(io::repeat(b'x'));
        assert!(matches!(
            read(endless, 1000),
            Err(TextError::TooLong { bytes_max: 1000 })
        ));
        let mut lines = TextLines::new(&b"far too long\nshort"[..]);
        assert!(matches!(lines.next_line(5), Err(TextError::TooLong { .. })));
        assert_eq!(lines.next_line(5).unwrap().as_deref(), Some("short"));
    }

    proptest! {
        #![proptest_config(cases(300))]
        #[test]
        fn arbitrary_bytes_yield_normalized_text_or_an_error(bytes in prop::collection::vec(
            prop::sample::select(&b"\0a\n\r\xEF\xBB\xBF\xFE\xFF\xD8"[..]), 0..12
        )) {
            if let Ok(text) = read(&bytes[..], 9) {
                prop_assert!(text.len() <= 9 && !text.contains('\r'));
            }
        }
    }
}
