//! Checks that a key with a TTL expires on time and never comes back.

use std::collections::BTreeMap;

use kvorum::check::Verdict;
use kvorum_keyspace::limits::CLOCK_OFFSET_MS_MAX;
use kvorum_keyspace::resp::Resp;

use super::{RunPromises, fail_with_evidence};
use crate::clients::{TableCall, TableOp};

const RULE: &str = "expiry";
/// Both the leader that sets a deadline and the leader that checks it may have a clock that is slightly wrong.
const SLACK_MS: u64 = 2 * CLOCK_OFFSET_MS_MAX;

pub(super) fn check_leases(calls: &[TableCall], promises: RunPromises) -> Verdict {
    let mut first_miss: BTreeMap<usize, &TableCall> = BTreeMap::new();
    for read in calls {
        let (TableOp::CheckLease(lease), Some(reply)) = (read.op, read.successful_reply()) else {
            continue;
        };
        let set = &calls[lease];
        let TableOp::Lease { ttl_ms } = set.op else {
            continue;
        };
        if *reply == Resp::Integer(0) {
            if promises.are_ttls_accurate && read.ended_ms + SLACK_MS < set.called_ms + ttl_ms {
                return fail_with_evidence(RULE, "a key disappeared before its TTL", [set, read]);
            }
            if first_miss
                .get(&lease)
                .is_none_or(|miss| read.ended_ms < miss.ended_ms)
            {
                first_miss.insert(lease, read);
            }
        } else if let Some(miss) = first_miss
            .get(&lease)
            .filter(|miss| miss.succeeded_before(read))
        {
            return fail_with_evidence(RULE, "an expired key came back", [set, miss, read]);
        } else if promises.are_ttls_accurate && read.called_ms > set.ended_ms + ttl_ms + SLACK_MS {
            return fail_with_evidence(RULE, "a key outlived its TTL", [set, read]);
        }
    }
    Ok(())
}
