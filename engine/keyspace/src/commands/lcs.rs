//! `LCS`, which finds the longest common subsequence of two strings by dynamic programming.

use bytes::Bytes;

use crate::data::{Fallible, Keyspace, ValueType};
use crate::limits::LCS_CELLS_MAX;
use crate::resp::Resp;
use crate::resp::words::{integer, keyword, syntax_error};

/// The number of table cells that take about as long to fill as one stored key takes to read.
const CELLS_PER_OPERATION: usize = 256;

pub(super) fn lcs_command(keyspace: &mut Keyspace<'_>, words: &[Bytes]) -> Fallible<Resp> {
    let mut string = |key| match keyspace.get(key)? {
        Some(record) if record.kind == ValueType::String => Ok(record.body),
        Some(_) => Err(Resp::err("The specified keys must contain string values")),
        None => Ok(Bytes::new()),
    };
    let (one, other) = (string(&words[1])?, string(&words[2])?);
    let (mut wants_length, mut wants_indexes, mut with_lengths, mut shortest) =
        (false, false, false, 0);
    let mut options = words[3..].iter();
    while let Some(word) = options.next() {
        match &keyword(word)[..] {
            b"len" => wants_length = true,
            b"idx" => wants_indexes = true,
            b"withmatchlen" => with_lengths = true,
            b"minmatchlen" => shortest = integer(options.next().ok_or_else(syntax_error)?)?,
            _ => return Err(syntax_error()),
        }
    }
    if wants_length && wants_indexes {
        return Err(Resp::err(
            "If you want both the length and indexes, please just use IDX.",
        ));
    }
    let cells = one.len().saturating_mul(other.len());
    if cells > LCS_CELLS_MAX {
        return Err(Resp::err(format_args!(
            "the strings are too long for LCS: the product of their lengths can be at most {LCS_CELLS_MAX}"
        )));
    }
    keyspace.charge(cells / CELLS_PER_OPERATION);
    let matched = matched_offsets(&one, &other);
    if wants_length {
        return Ok(matched.len().into());
    }
    if !wants_indexes {
        return Ok(Resp::Bulk(
            matched
                .iter()
                .rev()
                .map(|[offset, _]| one[*offset])
                .collect(),
        ));
    }
    let runs = matched.chunk_by(|later, earlier| *later == earlier.map(|offset| offset + 1));
    let describe = |run: &[[usize; 2]]| {
        let ranges = [0, 1].map(|side| Resp::array([run[run.len() - 1][side], run[0][side]]));
        Resp::array(
            ranges
                .into_iter()
                .chain(with_lengths.then(|| run.len().into())),
        )
    };
    let matches = Resp::array(
        runs.filter(|run| run.len() as i64 >= shortest)
            .map(describe),
    );
    Ok(Resp::fields([
        ("matches", matches),
        ("len", matched.len().into()),
    ]))
}

/// Returns the offsets in both strings of each byte of the subsequence, from the last byte to the first.
fn matched_offsets(one: &[u8], other: &[u8]) -> Vec<[usize; 2]> {
    // Each cell holds the LCS length of two prefixes. That length is at most the square root of the number of cells, so
    // it fits in a `u16`.
    const _: () = assert!(LCS_CELLS_MAX.isqrt() <= u16::MAX as usize);
    let width = other.len() + 1;
    let mut table = vec![0_u16; (one.len() + 1) * width];
    for (row, byte) in one.iter().enumerate() {
        for (column, other_byte) in other.iter().enumerate() {
            let diagonal = row * width + column;
            table[diagonal + width + 1] = match byte == other_byte {
                true => table[diagonal] + 1,
                false => table[diagonal + 1].max(table[diagonal + width]),
            };
        }
    }
    let (mut row, mut column, mut matched) = (one.len(), other.len(), Vec::new());
    while row > 0 && column > 0 {
        if one[row - 1] == other[column - 1] {
            (row, column) = (row - 1, column - 1);
            matched.push([row, column]);
        } else if table[(row - 1) * width + column] > table[row * width + column - 1] {
            row -= 1;
        } else {
            column -= 1;
        }
    }
    matched
}
