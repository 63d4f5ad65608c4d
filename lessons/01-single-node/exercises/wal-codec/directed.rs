//! Directed tests for the WAL codec exercise.

use super::{Entry, ZEROS_MAX, check_codec_result, encode_log, entry_to_value, put_entry};
use crate::check::{DirectedRule, directed_rule};
use crate::{Step, call};

/// Returns a put, a delete, an empty value, and a put whose bytes aren't valid text.
fn sample_entries() -> [Entry; 4] {
    [
        put_entry(b"ab", b"1"),
        (b"ab".to_vec(), None),
        put_entry(b"c", b""),
        put_entry(b"\xff\0\x80d", b"\0\xfe\n\0"),
    ]
}

fn replay_case(log: &[u8]) -> Vec<Step> {
    vec![call!("replay", log)]
}

pub(crate) fn rules() -> Vec<DirectedRule> {
    let intact = encode_log(&sample_entries());
    let padded = |zeros| replay_case(&[intact.clone(), vec![0; zeros]].concat());
    let flipped = |at: usize, bit: u8| {
        let mut log = intact.clone();
        log[at] ^= bit;
        replay_case(&log)
    };
    vec![
        directed_rule(
            "Puts, deletes and empty values each have their own frame",
            check_codec_result,
            sample_entries().map(|entry| vec![call!("encode", entry_to_value(&entry))]),
        ),
        directed_rule(
            "A log that is cut at any byte keeps its complete frames",
            check_codec_result,
            (0..=intact.len()).map(|len| replay_case(&intact[..len])),
        ),
        directed_rule(
            "Zero bytes after the last frame are ignored",
            check_codec_result,
            [1, 11, 12, 13, ZEROS_MAX].map(padded),
        ),
        // The highest bit makes a size negative.
        directed_rule(
            "A flipped bit in any byte stops the replay at its frame",
            check_codec_result,
            (0..intact.len()).flat_map(|at| [flipped(at, 0x01), flipped(at, 0x80)]),
        ),
    ]
}
