//! Holds a file's exact bytes in an item, which is a string.
//!
//! Code declares its own encoding, so decoding it would change the program. A byte that isn't part of valid UTF-8 becomes
//! one of the last 128 private-use characters instead, much as with Python's `surrogateescape`.

use std::ops::RangeInclusive;

/// The characters for the bytes 0x80 to 0xFF. Each one's code point ends with its byte.
const ESCAPES: RangeInclusive<char> = '\u{10FF80}'..='\u{10FFFF}';

/// Returns the string that stands for `bytes`. For ordinary UTF-8, that is the same text.
#[must_use]
pub fn escape_bytes(bytes: &[u8]) -> String {
    let escape = |byte: &u8| char::from_u32(0x10_FF00 | u32::from(*byte));
    let mut text = String::with_capacity(bytes.len());
    for chunk in bytes.utf8_chunks() {
        for character in chunk.valid().chars() {
            if ESCAPES.contains(&character) {
                text.extend(character.to_string().as_bytes().iter().filter_map(escape));
            } else {
                text.push(character);
            }
        }
        text.extend(chunk.invalid().iter().filter_map(escape));
    }
    text
}

/// Reverses [`escape_bytes`].
#[must_use]
pub fn unescape_bytes(text: &str) -> Vec<u8> {
    let mut bytes = Vec::with_capacity(text.len());
    for character in text.chars() {
        if ESCAPES.contains(&character) {
            bytes.push(u32::from(character).to_le_bytes()[0]);
        } else {
            bytes.extend(character.encode_utf8(&mut [0; 4]).bytes());
        }
    }
    bytes
}
