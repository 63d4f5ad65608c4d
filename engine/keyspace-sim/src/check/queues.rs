//! Checks that a list delivers each job once and in order, and that a blocking pop waits for its whole timeout.

use std::collections::BTreeMap;

use kvorum::check::Verdict;
use kvorum_keyspace::resp::Resp;

use super::{check_real_time_order, fail_with_evidence, final_read, find_write};
use crate::clients::{TableCall, TableOp};

const RULE: &str = "queues";

pub(super) fn check_queue(calls: &[&TableCall]) -> Verdict {
    let (last, reply) = final_read(calls, TableOp::ReadQueue);
    let Resp::Array(remaining) = reply else {
        return fail_with_evidence(RULE, "the queue isn't a list", [last]);
    };
    let mut received = Vec::from_iter(remaining.iter().map(|job| (job, last)));
    let (mut timed_out, mut unknown_pops) = (Vec::new(), 0);
    for &pop in calls {
        let TableOp::Pop { timeout_ms } = pop.op else {
            continue;
        };
        match pop.successful_reply() {
            Some(Resp::Array(popped)) => received.extend(popped.last().map(|job| (job, pop))),
            Some(_) if timeout_ms == 0 || pop.ended_ms < pop.called_ms + timeout_ms => {
                return fail_with_evidence(
                    RULE,
                    "a blocking pop gave up before its timeout",
                    [pop],
                );
            }
            Some(_) => timed_out.push(pop),
            None => unknown_pops += usize::from(pop.is_outcome_unknown()),
        }
    }
    // Each job's push, and the pop or the final read that returned it.
    let mut jobs = BTreeMap::new();
    for (job, pop) in received {
        let push = find_write(calls, TableOp::Push, job);
        let Some(push) = push.filter(|push| !push.is_rejected() && !pop.succeeded_before(push))
        else {
            return fail_with_evidence(
                RULE,
                "a job was delivered without being pushed",
                push.into_iter().chain([pop]),
            );
        };
        if let Some((_, other)) = jobs.insert(push.number, (push, pop)) {
            return fail_with_evidence(RULE, "a job was delivered twice", [push, pop, other]);
        }
    }
    let is_missing = |call: &&TableCall| {
        call.op == TableOp::Push
            && call.successful_reply().is_some()
            && !jobs.contains_key(&call.number)
    };
    let missing = Vec::from_iter(calls.iter().copied().filter(is_missing));
    if missing.len() > unknown_pops {
        let words = format!(
            "jobs were lost: {} missing, and pops with an unknown outcome explain {unknown_pops}",
            missing.len()
        );
        return fail_with_evidence(RULE, words, missing);
    }
    let jobs = Vec::from_iter(jobs.into_values());
    for (index, &(push, pop)) in jobs.iter().enumerate() {
        if let Some(empty) = timed_out
            .iter()
            .find(|empty| push.succeeded_before(empty) && empty.succeeded_before(pop))
        {
            return fail_with_evidence(
                RULE,
                "a pop timed out while a job was waiting",
                [push, empty, pop],
            );
        }
        let mut later = jobs[index..]
            .iter()
            .take_while(|(later, _)| later.called_ms < pop.called_ms);
        if let Some(&(later_push, earlier_pop)) = later.find(|(other_push, other_pop)| {
            other_pop.succeeded_before(pop) && push.succeeded_before(other_push)
        }) {
            return fail_with_evidence(
                RULE,
                "a job overtook an earlier one",
                [push, later_push, earlier_pop, pop],
            );
        }
    }
    check_real_time_order(
        RULE,
        remaining
            .iter()
            .filter_map(|job| find_write(calls, TableOp::Push, job)),
    )
}
