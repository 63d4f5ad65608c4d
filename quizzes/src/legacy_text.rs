//! Decodes typed text that is in a legacy encoding, such as Shift-JIS, GBK or Windows-1251.

use std::fs::OpenOptions;
use std::io::BufReader;
use std::path::Path;

use chardetng::{EncodingDetector, Iso2022JpDetection, Utf8Detection};
use encoding_rs::WINDOWS_1252;
use kvorum::live::text::{TextError, TextLines};

/// The number of non-ASCII bytes that a line needs before its encoding is guessed.
const EVIDENCE_BYTES_MIN: usize = 4;

/// Reads a file that a learner has typed, in UTF-8, UTF-16 or a legacy encoding.
///
/// # Errors
/// Returns [`TextError::Source`] or [`TextError::TooLong`].
pub fn read_typed_file(path: &Path, bytes_max: usize) -> Result<String, TextError> {
    let file = BufReader::new(OpenOptions::new().read(true).open(path)?);
    let lines = TextLines::new(file).with_fallback_decoder(decode_non_utf8_line);
    lines.read_to_end(bytes_max)
}

/// Decodes a line that isn't UTF-8. Returns `None` if it may be Windows-1252, or UTF-8 with a few stray bytes.
pub(crate) fn decode_non_utf8_line(line: &[u8]) -> Option<String> {
    let non_ascii = line.iter().filter(|byte| !byte.is_ascii()).count();
    let invalid: usize = line.utf8_chunks().map(|chunk| chunk.invalid().len()).sum();
    if non_ascii < EVIDENCE_BYTES_MIN || 4 * invalid < non_ascii {
        return None;
    }
    let mut detector = EncodingDetector::new(Iso2022JpDetection::Deny);
    detector.feed(line, true);
    let encoding = detector.guess(None, Utf8Detection::Deny);
    if encoding == WINDOWS_1252 {
        return None;
    }
    let text = encoding.decode_without_bom_handling_and_without_replacement(line)?;
    // One line can't tell the Latin code pages apart, so only a word in another script overrules Windows-1252.
    let is_non_latin = |letter: char| letter.is_alphabetic() && letter >= '\u{370}';
    let mut words = text.split(|letter| !is_non_latin(letter) || letter.is_uppercase());
    words.any(is_plausible_word).then(|| text.into_owned())
}

/// Returns whether a run of letters has two CJK characters or three others, not all the same. A row of dashes in
/// Windows-1252 decodes to one repeated letter.
fn is_plausible_word(letters: &str) -> bool {
    let first = letters.chars().next();
    letters.len() >= 6 && letters.chars().any(|letter| Some(letter) != first)
}
