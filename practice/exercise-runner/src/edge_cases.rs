//! Inputs that small random cases never contain, for the directed tests of the coding round.

use kvorum::base::rng::Rng;

use super::form::{Done, Step, Wrong};

/// Distinct keys that collide if a solution joins them with a number, splits, trims, parses or truncates them, or
/// ignores their case. `Aa` and `BB` have the same hash code in Java.
pub(crate) const SIMILAR_KEYS: [&str; 14] = [
    "k",
    "k1",
    "1k",
    "k:1",
    "k_1",
    "K",
    "k ",
    "1",
    "01",
    "Aa",
    "BB",
    "head",
    "session:0123456789abcdef0123456789:a",
    "session:0123456789abcdef0123456789:b",
];

/// Values that a solution might reserve to mean "missing" or "deleted", or damage by splitting or trimming.
pub(crate) const MARKER_VALUES: [&str; 16] = [
    "None",
    "null",
    "NULL",
    "-1",
    "0",
    " ",
    "deleted",
    "DELETED",
    "<deleted>",
    "__deleted__",
    "__DELETED__",
    "TOMBSTONE",
    "<tombstone>",
    "__tombstone__",
    "__TOMBSTONE__",
    "a:b,c|d=e",
];

/// Times that a `float`, an `int` and an unsigned 32-bit integer can't count past, and one near the tasks' limit.
pub(crate) const LARGE_TIMES: [i64; 4] = [1 << 24, 1 << 31, 1 << 32, 9_999_999_000_000];

/// A count above the integers that Java (127) and Python (256) cache, so that comparing them by identity fails.
pub(crate) const MANY: usize = 260;

/// Applies `judge` only after the first [`MANY`] steps. Replaying a model after each of them would be slow.
pub(crate) fn check_after_many_steps(
    done: &[Done],
    judge: fn(&[Done]) -> Result<(), Wrong>,
) -> Result<(), Wrong> {
    match done.len() > MANY {
        true => judge(done),
        false => Ok(()),
    }
}

/// Returns fixed cases from `generate`, which takes a start time and a time unit. Some cases cross one of the
/// [`LARGE_TIMES`] in small steps. In the others, the difference between two times overflows 32 bits.
pub(crate) fn cases_with_large_times(
    generate: fn(&mut Rng, i64, i64) -> Vec<Step>,
) -> Vec<Vec<Step>> {
    let crossings = LARGE_TIMES.map(|time| (time - 8, 1));
    let scales = crossings
        .into_iter()
        .chain([(0, 1_000_000_000), (0, 1 << 32)]);
    let mut rng = Rng::from_seed(1);
    let scales = scales.flat_map(|scale| [scale; 3]);
    scales
        .map(|(start, unit)| generate(&mut rng, start, unit))
        .collect()
}
