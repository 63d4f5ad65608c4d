//! Parses RESP requests from a byte stream that can be split at any point.

use bytes::{Buf as _, Bytes, BytesMut};

use super::whole_number;
use crate::limits::{LINE_BYTES_MAX, REQUEST_BYTES_MAX, REQUEST_WORDS_MAX};

/// The maximum number of arguments to reserve memory for before they arrive.
const WORDS_RESERVED_MAX: usize = 16;

/// The size from which an argument takes the input buffer with it, in bytes. Arguments share their buffer, so otherwise
/// an idle connection would keep the memory of its largest request.
const LARGE_WORD_BYTES: usize = 32 << 10;

/// An incremental request parser. It keeps the arguments of an incomplete request, so that none is parsed twice.
#[derive(Debug, Default)]
pub struct RequestParser {
    words: Vec<Bytes>,
    missing: usize,
    bytes: usize,
}

impl RequestParser {
    /// Returns whether the parser is in the middle of a request.
    #[must_use]
    pub fn is_within_request(&self) -> bool {
        self.missing > 0
    }

    /// Returns the memory that the finished arguments of an incomplete request use, in bytes.
    #[must_use]
    pub fn buffered_argument_bytes(&self) -> usize {
        match self.is_within_request() {
            true => self.bytes + self.words.capacity() * size_of::<Bytes>(),
            false => 0,
        }
    }

    /// Removes the next request from `input` and returns its arguments, starting with the command name. Returns `None`
    /// if the request is incomplete.
    ///
    /// # Errors
    /// Returns a description of the protocol error. The rest of the stream can't be parsed after an error.
    pub fn parse(&mut self, input: &mut BytesMut) -> Result<Option<Vec<Bytes>>, String> {
        while self.missing == 0 {
            let Some((text, length)) = first_line_and_len(input)? else {
                return Ok(None);
            };
            match text.strip_prefix(b"*") {
                Some(count) => self.begin_array(count)?,
                None => self.words = parse_inline(text).ok_or("unbalanced quotes in request")?,
            }
            input.advance(length);
            if !self.words.is_empty() {
                break;
            }
        }
        while self.missing > 0 {
            let Some(word) = self.parse_bulk(input)? else {
                return Ok(None);
            };
            self.bytes += word.len();
            self.missing -= 1;
            self.words.push(word);
        }
        Ok(Some(core::mem::take(&mut self.words)))
    }

    fn begin_array(&mut self, count: &[u8]) -> Result<(), String> {
        let count = whole_number(count).ok_or("invalid multibulk length")?;
        if count > REQUEST_WORDS_MAX as i64 {
            return Err(format!(
                "invalid multibulk length: a request has at most {REQUEST_WORDS_MAX} words"
            ));
        }
        (self.missing, self.bytes) = (count.max(0) as usize, 0);
        self.words
            .reserve_exact(self.missing.min(WORDS_RESERVED_MAX));
        Ok(())
    }

    fn parse_bulk(&self, input: &mut BytesMut) -> Result<Option<Bytes>, String> {
        let Some((text, head)) = first_line_and_len(input)? else {
            return Ok(None);
        };
        let Some(length) = text.strip_prefix(b"$") else {
            return Err(format!("expected '$', got '{}'", input[0].escape_ascii()));
        };
        let length = whole_number(length).and_then(|length| usize::try_from(length).ok());
        let length = length.ok_or("invalid bulk length")?;
        if length > REQUEST_BYTES_MAX - self.bytes {
            return Err(format!(
                "invalid bulk length: a request has at most {REQUEST_BYTES_MAX} bytes"
            ));
        }
        match input.get(head + length..head + length + 2) {
            None => return Ok(None),
            Some(b"\r\n") => {}
            Some(_) => return Err("a bulk string is longer than its declared length".to_owned()),
        }
        input.advance(head);
        let word = input.split_to(length).freeze();
        input.advance(2);
        if length >= LARGE_WORD_BYTES.max(input.len()) {
            *input = BytesMut::from(&input[..]);
        }
        Ok(Some(word))
    }
}

/// Returns the first line without its line ending, and the line's length including the ending.
fn first_line_and_len(input: &[u8]) -> Result<Option<(&[u8], usize)>, String> {
    let mut bytes = input.iter().take(LINE_BYTES_MAX);
    match bytes.position(|byte| *byte == b'\n') {
        Some(end) => {
            let text = &input[..end];
            Ok(Some((text.strip_suffix(b"\r").unwrap_or(text), end + 1)))
        }
        None if input.len() < LINE_BYTES_MAX => Ok(None),
        None => Err(format!(
            "too big inline request: a line has at most {LINE_BYTES_MAX} bytes"
        )),
    }
}

/// Splits an inline command into arguments. Returns `None` if a quote is unclosed or closes in the middle of an
/// argument.
fn parse_inline(mut rest: &[u8]) -> Option<Vec<Bytes>> {
    let mut words = Vec::new();
    loop {
        rest = rest.trim_ascii_start();
        if rest.is_empty() {
            return Some(words);
        }
        let is_bare = |byte: &&u8| !byte.is_ascii_whitespace() && !b"\"'".contains(byte);
        let mut word: Vec<u8> = rest.iter().take_while(is_bare).copied().collect();
        rest = &rest[word.len()..];
        if let [quote @ (b'"' | b'\''), within @ ..] = rest {
            rest = parse_quoted(within, *quote, &mut word)?;
        }
        words.push(word.into());
    }
}

/// Unescapes a quoted string into `word`, and returns the input after the closing quote.
fn parse_quoted<'a>(mut rest: &'a [u8], quote: u8, word: &mut Vec<u8>) -> Option<&'a [u8]> {
    let digit = |byte: &u8| char::from(*byte).to_digit(16);
    loop {
        let (byte, length) = match (quote, rest) {
            (_, []) => return None,
            (b'"', [b'\\', b'x', high, low, ..]) if digit(high).and(digit(low)).is_some() => {
                ((digit(high)? * 16 + digit(low)?) as u8, 4)
            }
            (b'"', [b'\\', letter, ..]) => {
                let place = b"nrtba".iter().position(|known| known == letter);
                (place.map_or(*letter, |place| b"\n\r\t\x08\x07"[place]), 2)
            }
            (_, [b'\\', b'\'', ..]) => (b'\'', 2),
            (_, [byte, behind @ ..]) if *byte == quote => {
                return behind
                    .first()
                    .is_none_or(u8::is_ascii_whitespace)
                    .then_some(behind);
            }
            (_, [byte, ..]) => (*byte, 1),
        };
        word.push(byte);
        rest = &rest[length..];
    }
}
