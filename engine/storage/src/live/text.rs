//! Reads text that is in UTF-8, or in UTF-16 with a byte-order mark (BOM). Lines may end with LF, CRLF or CR.

use core::mem;
use std::fs::OpenOptions;
use std::io::{self, BufRead, BufReader};
use std::path::Path;

use encoding_rs::{Decoder, DecoderResult, UTF_8};

use crate::base::text::MARK;

/// The maximum number of bytes of text that are decoded ahead of the line that is being read.
const DECODED_BYTES_MAX: usize = 8 << 10;

/// An error while reading text.
#[derive(Debug, thiserror::Error)]
pub enum TextError {
    /// Reading from the underlying source failed.
    #[error("{0}")]
    Source(#[from] io::Error),
    /// A line, or the whole text, is too long.
    #[error("longer than {bytes_max} bytes")]
    TooLong {
        /// The limit that was exceeded, in bytes.
        bytes_max: usize,
    },
    /// The input has bytes that aren't valid in its encoding, usually because it was saved in a legacy encoding.
    #[error(
        "line {line}, column {column}: not {encoding} text; the file may use an older encoding such as \
         Windows-1252: save it again as UTF-8"
    )]
    Malformed {
        /// The number of the line with the invalid bytes, starting at 1.
        line: usize,
        /// The column of the invalid bytes, in characters and starting at 1.
        column: usize,
        /// The name of the encoding that the byte-order mark gave, or `UTF-8` if there was none.
        encoding: &'static str,
    },
}

/// Reads text one line at a time. When reading from a pipe, it returns each line as soon as the line is complete.
#[derive(Debug)]
pub struct TextLines<R> {
    input: R,
    decoder: Decoder,
    /// Decoded text, of which the first `consumed` bytes have been returned.
    decoded: String,
    consumed: usize,
    /// Whether invalid bytes follow `decoded`.
    is_malformed_next: bool,
    is_input_finished: bool,
    /// Whether the last line ended with CR. If an LF follows, it is part of the same line ending.
    is_after_return: bool,
    /// Whether the last line's ending has been read.
    has_line_ended: bool,
    is_lenient: bool,
    line_number: usize,
}

impl<R: BufRead> TextLines<R> {
    /// Creates a line reader that starts at the current position of `input`.
    pub fn new(input: R) -> Self {
        Self {
            input,
            decoder: UTF_8.new_decoder(),
            decoded: String::with_capacity(DECODED_BYTES_MAX),
            consumed: 0,
            is_malformed_next: false,
            is_input_finished: false,
            is_after_return: false,
            has_line_ended: true,
            is_lenient: false,
            line_number: 0,
        }
    }

    /// Reads invalid bytes as the replacement character, U+FFFD, for text in which a wrong character is better than a
    /// lost line.
    #[must_use]
    pub fn with_lenient_decoding(self) -> Self {
        Self {
            is_lenient: true,
            ..self
        }
    }

    fn read_to_end(mut self, bytes_max: usize) -> Result<String, TextError> {
        let mut text = String::new();
        while text.len() <= bytes_max {
            match self.next_line(bytes_max - text.len()) {
                Ok(Some(line)) => text.push_str(&line),
                Ok(None) => return Ok(text),
                Err(TextError::TooLong { .. }) => break,
                Err(error) => return Err(error),
            }
            if self.has_line_ended {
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
        // Skip the rest of a rejected line only now that the next line is needed, because the line may never end.
        while !self.has_line_ended && self.fill_decoded()? {
            self.take_rest_of_line();
            self.is_malformed_next &= self.has_line_ended;
        }
        self.line_number += 1;
        self.has_line_ended = false;
        let mut line = String::new();
        while !self.has_line_ended && self.fill_decoded()? {
            if self.consumed < self.decoded.len() {
                let (is_start, text) = (line.is_empty(), self.take_rest_of_line());
                // Each of several concatenated files can start with a byte-order mark.
                line.push_str(text.strip_prefix(MARK).filter(|_| is_start).unwrap_or(text));
            } else if self.is_lenient {
                (self.is_malformed_next, self.is_after_return) = (false, false);
                line.push(char::REPLACEMENT_CHARACTER);
            } else {
                self.is_after_return = false;
                return Err(TextError::Malformed {
                    line: self.line_number,
                    column: line.chars().count() + 1,
                    encoding: self.decoder.encoding().name(),
                });
            }
            if line.len() > bytes_max {
                return Err(TextError::TooLong { bytes_max });
            }
        }
        Ok((self.has_line_ended || !line.is_empty()).then_some(line))
    }

    /// Consumes the decoded text up to and including the next line ending, and returns it without that ending.
    fn take_rest_of_line(&mut self) -> &str {
        if mem::take(&mut self.is_after_return) && self.decoded[self.consumed..].starts_with('\n') {
            self.consumed += 1;
        }
        let rest = &self.decoded[self.consumed..];
        let Some(end) = rest.bytes().position(|byte| matches!(byte, b'\n' | b'\r')) else {
            self.consumed = self.decoded.len();
            return rest;
        };
        self.consumed += end + 1;
        self.has_line_ended = true;
        self.is_after_return = rest[end..].starts_with('\r');
        &rest[..end]
    }

    /// Decodes input until there is text or invalid bytes to consume. Returns `false` at the end of the input.
    fn fill_decoded(&mut self) -> io::Result<bool> {
        while self.consumed == self.decoded.len() && !self.is_malformed_next {
            if self.is_input_finished {
                return Ok(false);
            }
            let bytes = match self.input.fill_buf() {
                Err(error) if error.kind() == io::ErrorKind::Interrupted => continue,
                other => other?,
            };
            // Later lines stay in the input, because each prompt of a command can have its own reader of standard input.
            let bytes = &bytes[..bytes.len().min(DECODED_BYTES_MAX)];
            let mut lines = bytes.split_inclusive(|byte| *byte == b'\n');
            let bytes = lines.next().unwrap_or_default();
            let is_last = bytes.is_empty();
            self.decoded.clear();
            self.consumed = 0;
            let (result, read) = self.decoder.decode_to_string_without_replacement(
                bytes,
                &mut self.decoded,
                is_last,
            );
            self.input.consume(read);
            self.is_malformed_next = matches!(result, DecoderResult::Malformed(..));
            self.is_input_finished = is_last;
        }
        Ok(true)
    }
}

/// Reads the whole input as text, converting line endings to LF.
///
/// # Errors
/// Can return any [`TextError`]. Returns [`TextError::TooLong`] as soon as the limit is exceeded, without reading the
/// rest of the input.
pub fn read(input: impl BufRead, bytes_max: usize) -> Result<String, TextError> {
    TextLines::new(input).read_to_end(bytes_max)
}

/// Reads a text file in the same way as [`read`].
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
    use std::io::Read;

    use proptest::prelude::*;

    use super::*;
    use crate::base::text::normalize_text;
    use crate::seeded::cases;

    const TEXT: &str = "put cart milk\n\n# Grüße, 🛒\nget cart -> milk\n";

    fn utf16(text: &str, order: fn(u16) -> [u8; 2]) -> Vec<u8> {
        text.encode_utf16().flat_map(order).collect()
    }

    /// Returns `text` in UTF-8, and with a byte-order mark in UTF-8, UTF-16LE and UTF-16BE.
    fn saved(text: &str) -> Vec<Vec<u8>> {
        let marked = format!("{MARK}{text}");
        let (le, be) = (u16::to_le_bytes, u16::to_be_bytes);
        vec![
            text.into(),
            marked.clone().into(),
            utf16(&marked, le),
            utf16(&marked, be),
        ]
    }

    #[test]
    fn a_reader_leaves_the_later_lines_in_its_input() {
        let mut input = &b"one\ntwo\r\nthree"[..];
        for expected in ["one", "two", "three"] {
            let line = super::TextLines::new(&mut input).next_line(10).unwrap();
            assert_eq!(line.as_deref(), Some(expected));
        }
    }

    #[test]
    fn text_reads_the_same_across_encodings_and_line_endings() {
        for end in ["\n", "\r\n", "\r"] {
            for text in [TEXT, TEXT.trim_end()] {
                let written = text.replace('\n', end);
                assert_eq!(normalize_text(&written), text);
                for bytes in saved(&written) {
                    assert_eq!(read(&bytes[..], 1000).unwrap(), text, "{end:?} {bytes:?}");
                    let byte_by_byte = BufReader::with_capacity(1, &bytes[..]);
                    assert_eq!(read(byte_by_byte, 1000).unwrap(), text, "{end:?} {bytes:?}");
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
        assert!(older.starts_with("line 2, column 7: not UTF-8 text"));
        assert!(older.ends_with("save it again as UTF-8"), "{older}");
        let cut = &utf16("\u{feff}ab", u16::to_le_bytes)[..5];
        assert!(error(cut).starts_with("line 1, column 2: not UTF-16LE text"));
        assert!(error(&[0xFF, 0xFE, 0, 0xD8]).starts_with("line 1, column 1: not UTF-16LE text"));
    }

    #[test]
    fn the_line_after_invalid_bytes_can_still_be_read() {
        let bytes = &b"a\r\xFCb\xFC\n\xFC\nc\xC3"[..];
        let mut lines = TextLines::new(bytes);
        assert_eq!(lines.next_line(9).unwrap().as_deref(), Some("a"));
        for place in ["line 2, column 1", "line 3, column 1", "line 4, column 2"] {
            assert!(
                lines
                    .next_line(9)
                    .unwrap_err()
                    .to_string()
                    .starts_with(place)
            );
        }
        assert_eq!(lines.next_line(9).unwrap(), None);
        let lenient = TextLines::new(bytes).with_lenient_decoding();
        assert_eq!(
            lenient.read_to_end(99).unwrap(),
            "a\n\u{fffd}b\u{fffd}\n\u{fffd}\nc\u{fffd}"
        );
    }

    #[test]
    fn a_line_is_returned_without_waiting_for_more_input() {
        struct SilentPipe;
        impl Read for SilentPipe {
            fn read(&mut self, _: &mut [u8]) -> io::Result<usize> {
                panic!("this read would block")
            }
        }
        for typed in ["\n", "y\n", "y\r"] {
            let mut lines = TextLines::new(BufReader::new(typed.as_bytes().chain(SilentPipe)));
            assert_eq!(lines.next_line(9).unwrap().as_deref(), Some(typed.trim()));
        }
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
