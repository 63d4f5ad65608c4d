//! Checks that subscriptions are linearizable: each receives exactly the messages that are published while it lasts,
//! and all receive them in the same order. A subscription may miss its last messages if its connection closes,
//! or if it ends after a fault other than a failover, because `UNSUBSCRIBE` succeeds even without a leader.

use std::collections::{BTreeMap, BTreeSet};

use kvorum::check::Verdict;
use kvorum_keyspace::resp::Resp;

use super::{RunPromises, check_real_time_order, fail_with_evidence, find_write};
use crate::clients::{TableCall, TableOp};

const RULE: &str = "subscriptions";

pub(super) fn check_subscriptions(calls: &[&TableCall], promises: RunPromises) -> Verdict {
    let of_kind = |op| calls.iter().copied().filter(move |call| call.op == op);
    let publishes = Vec::from_iter(of_kind(TableOp::Publish));
    let mut successors = BTreeMap::new();
    // The lowest and the highest number of subscribers that each message can have had.
    let mut audiences = vec![(0, 0); publishes.len()];
    for subscribe in of_kind(TableOp::Subscribe) {
        let unsubscribe = of_kind(TableOp::Unsubscribe(subscribe.number)).next();
        let (mut received, mut numbers) = (Vec::new(), BTreeSet::new());
        for message in &subscribe.messages {
            let publish = find_write(calls, TableOp::Publish, message);
            let Some(publish) = publish.filter(|publish| !publish.is_rejected()) else {
                return fail_with_evidence(
                    RULE,
                    "a message was delivered without being published",
                    publish.into_iter().chain([subscribe]),
                );
            };
            if publish.succeeded_before(subscribe) {
                return fail_with_evidence(
                    RULE,
                    "a subscriber received a message from before it subscribed",
                    [publish, subscribe],
                );
            }
            if !numbers.insert(publish.number) {
                return fail_with_evidence(
                    RULE,
                    "a subscriber received a message twice",
                    [subscribe, publish],
                );
            }
            received.push(publish);
        }
        check_real_time_order(RULE, received.iter().copied())?;
        for pair in received.windows(2) {
            let other = *successors.entry(pair[0].number).or_insert(pair[1]);
            let is_reversed = successors
                .get(&pair[1].number)
                .is_some_and(|next| next.number == pair[0].number);
            if other.number != pair[1].number || is_reversed {
                return fail_with_evidence(
                    RULE,
                    "two subscribers received different sequences",
                    [pair[0], pair[1], other],
                );
            }
        }
        // The subscription certainly still existed when this request was sent.
        let end = unsubscribe
            .filter(|call| {
                call.successful_reply().is_some() && call.ended_ms <= promises.available_until_ms
            })
            .or(received.iter().copied().max_by_key(|call| call.called_ms));
        for (&publish, (fewest, most)) in publishes.iter().zip(&mut audiences) {
            if let Some(end) = end
                .filter(|end| subscribe.succeeded_before(publish) && publish.succeeded_before(end))
            {
                if !numbers.contains(&publish.number) {
                    return fail_with_evidence(
                        RULE,
                        "a subscriber missed a message",
                        [subscribe, publish, end],
                    );
                }
                *fewest += 1;
            }
            *most += i64::from(
                !publish.succeeded_before(subscribe)
                    && !unsubscribe.is_some_and(|call| call.succeeded_before(publish)),
            );
        }
    }
    // A leader doesn't count the subscribers of a node that it can't reach, so other faults make the count an estimate.
    for (publish, (fewest, most)) in publishes.into_iter().zip(audiences) {
        if let Some(Resp::Integer(count)) = publish.successful_reply()
            && publish.ended_ms <= promises.available_until_ms
            && !(fewest..=most).contains(count)
        {
            return fail_with_evidence(
                RULE,
                format!(
                    "PUBLISH miscounted its subscribers: it had at least {fewest} and at most {most}"
                ),
                [publish],
            );
        }
    }
    Ok(())
}
