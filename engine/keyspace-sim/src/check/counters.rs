//! Checks that every acknowledged increment counts exactly once, and every other increment at most once.

use kvorum::check::Verdict;
use kvorum_keyspace::resp::Resp;

use super::{check_real_time_order, fail_with_evidence, final_read};
use crate::clients::{TableCall, TableOp, error_code};
use crate::cluster::format_reply;

const RULE: &str = "counters";

pub(super) fn check_counters(calls: &[&TableCall]) -> Verdict {
    let (mut acknowledged, mut unknown_since_ms) = (Vec::new(), Vec::new());
    for &call in calls {
        let TableOp::Incr { count } = call.op else {
            continue;
        };
        let first = acknowledged.len();
        for index in 0..count {
            match call.replies.get(index) {
                Some(Resp::Integer(value)) => acknowledged.push((*value, call)),
                Some(reply) if error_code(reply).is_none() => {
                    return fail_with_evidence(RULE, "an increment didn't return a number", [call]);
                }
                Some(reply) if error_code(reply) != Some("AMBIGUOUS") => {}
                _ => unknown_since_ms.push(call.called_ms),
            }
        }
        if !acknowledged[first..].is_sorted_by_key(|(value, _)| *value) {
            return fail_with_evidence(RULE, "a pipeline ran out of order", [call]);
        }
    }
    acknowledged.sort_by_key(|(value, _)| *value);
    // The final read is checked as if it were one more increment.
    let (read, total) = final_read(calls, TableOp::ReadCounter);
    acknowledged.push((format_reply(total).parse().unwrap_or(0) + 1, read));
    let mut previous = (0, acknowledged[0].1);
    for (count, &(value, call)) in (1..).zip(&acknowledged) {
        if value <= previous.0 {
            return fail_with_evidence(
                RULE,
                "an acknowledged increment was lost",
                [previous.1, call],
            );
        }
        let unknown = unknown_since_ms.partition_point(|since_ms| *since_ms < call.ended_ms);
        if value > count + unknown as i64 {
            return fail_with_evidence(
                RULE,
                "the counter skipped a value, so an increment counted twice or after it was rejected",
                [previous.1, call],
            );
        }
        previous = (value, call);
    }
    check_real_time_order(RULE, acknowledged.into_iter().map(|(_, call)| call))
}
