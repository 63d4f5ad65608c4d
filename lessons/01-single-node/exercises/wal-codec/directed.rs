//! Directed tests for the WAL codec exercise.

use super::{Entry, ZEROS_MAX, log, put, right, written};
use crate::check::{DirectedRule, rule};
use crate::{Step, call};

/// Returns a put, a delete, an empty value, and a put whose bytes aren't valid text.
fn entries() -> [Entry; 4] {
    [
        put(b"ab", b"1"),
        (b"ab".to_vec(), None),
        put(b"c", b""),
        put(b"\xff\0\x80d", b"\0\xfe\n\0"),
    ]
}

fn replay(log: &[u8]) -> Vec<Step> {
    vec![call!("replay", log)]
}

pub(crate) fn rules() -> Vec<DirectedRule> {
    let whole = log(&entries());
    let padded = |zeros| replay(&[whole.clone(), vec![0; zeros]].concat());
    let flipped = |at: usize, bit: u8| {
        let mut log = whole.clone();
        log[at] ^= bit;
        replay(&log)
    };
    vec![
        rule(
            "Puts, deletes and empty values each have their own frame",
            right,
            entries().map(|entry| vec![call!("encode", written(&entry))]),
        ),
        rule(
            "A log that is cut at any byte keeps its complete frames",
            right,
            (0..=whole.len()).map(|len| replay(&whole[..len])),
        ),
        rule(
            "Zero bytes after the last frame are ignored",
            right,
            [1, 11, 12, 13, ZEROS_MAX].map(padded),
        ),
        // The highest bit makes a size negative.
        rule(
            "A flipped bit in any byte stops the replay at its frame",
            right,
            (0..whole.len()).flat_map(|at| [flipped(at, 0x01), flipped(at, 0x80)]),
        ),
    ]
}
