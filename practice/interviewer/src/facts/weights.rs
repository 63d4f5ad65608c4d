//! Reads the classifier's weights, which `classifier/train.py` generates. All arithmetic is on integers, so every
//! platform gives the same reply.
//!
//! The file is a list of records, sorted by key. Each has the 32-bit FNV-1a hash of its key, a 16-bit length and a value.
//!
//! | Key | Value |
//! |---|---|
//! | `feature NAME` | Pairs of a topic's column and a weight |
//! | `topic ID` | The topic's column |
//! | `signals` | A weight for each signal |
//! | `scenario ID` | The scenario's number, from 1 |
//! | `word STEM` | The word's rarity, and the 16-bit index of each example that has it |
//! | `examples` | For each example, its vector's length, its scenario's number or 0 for all, and three topics' columns |

use std::sync::LazyLock;

/// The lead in score that makes one topic twice as likely as another.
const UNITS_PER_DOUBLING: i64 = 22;

static RECORDS: LazyLock<Vec<(u32, &[u8])>> = LazyLock::new(|| {
    let mut bytes = kvorum_data_files::bytes("practice/interviewer/src/facts/weights.bin");
    let mut records = Vec::new();
    while let Some((hash, [low, high, rest @ ..])) = bytes.split_first_chunk() {
        let value;
        (value, bytes) = rest.split_at(usize::from(u16::from_le_bytes([*low, *high])));
        records.push((u32::from_le_bytes(*hash), value));
    }
    records
});

pub(super) fn find_record(kind: &str, name: &str) -> Option<&'static [u8]> {
    let key = kind.bytes().chain(name.bytes());
    let hash = key.fold(0x811c_9dc5_u32, |hash, byte| {
        (hash ^ u32::from(byte)).wrapping_mul(0x0100_0193)
    });
    let at = RECORDS.binary_search_by_key(&hash, |it| it.0).ok()?;
    Some(RECORDS[at].1)
}

/// Returns whether the classifier was trained on examples from this scenario.
pub(super) fn has_scenario(id: &str) -> bool {
    find_record("scenario ", id).is_some()
}

/// Returns a topic's column, if the classifier was trained on examples of it.
pub(super) fn topic_column(id: &str) -> Option<usize> {
    find_record("topic ", id)?.first().copied().map(usize::from)
}

/// Returns what a topic's signals add to its score.
pub(super) fn score_signals(signals: &[i64]) -> i64 {
    let weights = find_record("signals", "").unwrap_or_default().iter();
    weights
        .zip(signals)
        .map(|(weight, value)| i64::from(weight.cast_signed()) * value)
        .sum()
}

/// Returns the relative odds of a topic whose score is `gap` below the best. They're linear between powers of two.
pub(super) fn odds_behind(gap: i64) -> i64 {
    const DOUBLINGS_MAX: i64 = 24;
    (2 * UNITS_PER_DOUBLING - gap % UNITS_PER_DOUBLING)
        << (DOUBLINGS_MAX - gap / UNITS_PER_DOUBLING).max(0)
}

/// What the wording of one text says about each topic.
pub(super) struct WordingScores {
    by_column: [i64; 256],
}

impl WordingScores {
    pub(super) fn new(features: &[String]) -> Self {
        let mut by_column = [0; 256];
        for record in features.iter().filter_map(|it| find_record("feature ", it)) {
            for [column, weight] in record.as_chunks().0 {
                by_column[usize::from(*column)] += i64::from(weight.cast_signed());
            }
        }
        Self { by_column }
    }

    pub(super) fn score(&self, topic_id: &str) -> i64 {
        topic_column(topic_id).map_or(0, |it| self.by_column[it])
    }
}
