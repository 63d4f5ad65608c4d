//! Checks that transactions and scripts are strictly serializable. Each appends a unique value to two strings, so the
//! final strings give the order of all writes.

use std::collections::BTreeMap;

use kvorum::check::Verdict;
use kvorum_keyspace::resp::Resp;

use super::{check_real_time_order, fail_with_evidence, final_read};
use crate::clients::{TableCall, TableOp, VALUE_BYTES};

const RULE: &str = "transactions";
const PARTIAL: &str = "a read saw part of a transaction";

/// Returns the contents of the two strings, if they are equal.
fn contents_if_equal(reply: &Resp) -> Option<&[u8]> {
    let Resp::Array(values) = reply else {
        return None;
    };
    match &values[..] {
        [Resp::Nil, Resp::Nil] => Some(&[]),
        [Resp::Bulk(first), Resp::Bulk(second)] if first == second => Some(first),
        _ => None,
    }
}

pub(super) fn check_transactions(calls: &[&TableCall]) -> Verdict {
    let (last, reply) = final_read(calls, TableOp::Read);
    let Some(all) = contents_if_equal(reply) else {
        return fail_with_evidence(RULE, PARTIAL, [last]);
    };
    let mut positions: BTreeMap<&[u8], Vec<usize>> = BTreeMap::new();
    for (position, value) in (1..).zip(all.chunks(VALUE_BYTES)) {
        positions.entry(value).or_default().push(position);
    }
    // The write at position `n` has rank `2n`, and a read that saw exactly `n` writes has rank `2n + 1`.
    let mut ranked = Vec::new();
    let mut explained = 0;
    for &call in calls {
        match (call.op, call.successful_reply()) {
            (TableOp::Read | TableOp::Watch, Some(reply)) => match contents_if_equal(reply) {
                Some(seen) if all.starts_with(seen) => {
                    ranked.push((2 * (seen.len() / VALUE_BYTES) + 1, call))
                }
                Some(_) => {
                    return fail_with_evidence(
                        RULE,
                        "a read saw a write that was later lost",
                        [call, last],
                    );
                }
                None => return fail_with_evidence(RULE, PARTIAL, [call]),
            },
            (TableOp::Append | TableOp::Bulk | TableOp::AppendAfter { .. }, _) => {
                let found = positions
                    .get(call.unique_value().as_bytes())
                    .cloned()
                    .unwrap_or_default();
                if let Some(problem) = find_write_anomaly(call, &found) {
                    return fail_with_evidence(RULE, problem, [call, last]);
                }
                explained += found.len();
                ranked.extend(found.iter().map(|position| (2 * position, call)));
            }
            _ => {}
        }
    }
    if explained * VALUE_BYTES != all.len() {
        return fail_with_evidence(
            RULE,
            "the strings contain a value that no client wrote",
            [last],
        );
    }
    // The sort is stable, so reads of the same state stay in the order in which they were sent.
    ranked.sort_by_key(|(rank, _)| *rank);
    check_real_time_order(RULE, ranked.into_iter().map(|(_, call)| call))
}

fn find_write_anomaly(write: &TableCall, positions: &[usize]) -> Option<&'static str> {
    let length = match write.successful_reply() {
        Some(Resp::NilArray) => None,
        Some(Resp::Array(replies)) => replies.last(),
        other => other,
    };
    match (positions, length, write.op) {
        ([_, _, ..], ..) => Some("a write was applied twice"),
        ([], Some(_), _) => Some("an acknowledged write was lost"),
        ([_], None, _) if !write.is_outcome_unknown() => Some("a rejected write took effect"),
        ([position], Some(length), _) if *length != Resp::from(position * VALUE_BYTES) => {
            Some("a write's reply doesn't match its place in the order")
        }
        ([position], _, TableOp::AppendAfter { writes }) if *position != writes + 1 => {
            Some("WATCH missed a change")
        }
        _ => None,
    }
}
