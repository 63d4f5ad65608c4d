//! Finds the attempts of a write. Attempts on one key with the same idempotency key are one write.

use std::collections::BTreeMap;

use super::history::History;

/// The history indexes of one key's operations, grouped by idempotency key.
pub(super) struct AttemptsByToken<'a> {
    history: &'a History,
    attempts: BTreeMap<u64, Vec<usize>>,
}

impl<'a> AttemptsByToken<'a> {
    pub(super) fn new(history: &'a History, places: &[usize]) -> Self {
        let mut attempts: BTreeMap<u64, Vec<usize>> = BTreeMap::new();
        for &place in places {
            if let Some(token) = history[place].token {
                attempts.entry(token).or_default().push(place);
            }
        }
        for places in attempts.values_mut() {
            places.sort_by_key(|place| history.called(*place));
        }
        Self { history, attempts }
    }

    /// Returns all attempts of the operation at `place`, including that one, in call order.
    pub(super) fn of<'b>(&'b self, place: &'b usize) -> &'b [usize] {
        let token = self.history[*place].token;
        let attempts = token.and_then(|token| self.attempts.get(&token));
        attempts.map_or(core::slice::from_ref(place), Vec::as_slice)
    }
}
