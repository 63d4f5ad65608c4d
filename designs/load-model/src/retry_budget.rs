//! Retry budgets, as token buckets that new requests fill and retries empty.

use std::collections::BTreeMap;

use kvorum_design::{ArrowIndex, CallOptions};

use crate::traffic::RequestBatch;

/// How long an unused token lasts on average, in seconds.
const TOKEN_SECONDS: f64 = 0.2;

/// Each range of keys on each arrow has its own budget. A shared one could be spent entirely on one overloaded node.
#[derive(Debug, Default)]
pub(crate) struct RetryBudgets(BTreeMap<(ArrowIndex, bool, [u64; 2]), f64>);

impl RetryBudgets {
    fn tokens(
        &mut self,
        arrow: ArrowIndex,
        options: &CallOptions,
        requests: &RequestBatch,
    ) -> Option<&mut f64> {
        let key = (
            arrow,
            requests.keys.is_hot,
            [requests.keys.start, requests.keys.end].map(f64::to_bits),
        );
        options
            .retry_budget
            .is_finite()
            .then(|| self.0.entry(key).or_default())
    }

    pub(crate) fn deposit(
        &mut self,
        arrow: ArrowIndex,
        options: &CallOptions,
        requests: &RequestBatch,
    ) {
        if let Some(tokens) = self.tokens(arrow, options, requests) {
            *tokens += options.retry_budget * requests.count;
        }
    }

    /// Returns whether the requests may be retried. A sample can't be split, so it may overdraw the budget.
    pub(crate) fn withdraw(
        &mut self,
        arrow: ArrowIndex,
        options: &CallOptions,
        requests: &RequestBatch,
    ) -> bool {
        self.tokens(arrow, options, requests).is_none_or(|tokens| {
            let is_allowed = *tokens > 0.0;
            *tokens -= requests.count * f64::from(is_allowed);
            is_allowed
        })
    }

    pub(crate) fn expire_tokens(&mut self, step: f64) {
        self.0
            .values_mut()
            .filter(|it| **it > 0.0)
            .for_each(|it| *it /= 1.0 + step / TOKEN_SECONDS);
    }
}
