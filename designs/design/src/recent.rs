//! A bounded cache for the results of runs, which all threads share.

use std::collections::VecDeque;
use std::sync::{Mutex, MutexGuard, PoisonError};

/// The latest results of one kind of run. A key must have everything that its result depends on, so that reusing the
/// result can't change a verdict. A lookup compares the keys in turn, which costs far less than a run.
#[derive(Debug)]
pub struct RecentResults<K, V> {
    results_max: usize,
    /// The newest entry comes first.
    entries: Mutex<VecDeque<(K, V)>>,
}

impl<K: PartialEq, V: Clone> RecentResults<K, V> {
    #[must_use]
    pub const fn new(results_max: usize) -> Self {
        Self {
            results_max,
            entries: Mutex::new(VecDeque::new()),
        }
    }

    pub fn get(&self, key: &K) -> Option<V> {
        Self::find(&self.lock(), key)
    }

    /// Remembers a result and returns it. If the key already has one, it keeps and returns that one instead.
    pub fn insert(&self, key: K, result: V) -> V {
        let mut entries = self.lock();
        Self::find(&entries, &key).unwrap_or_else(|| {
            entries.truncate(self.results_max - 1);
            entries.push_front((key, result.clone()));
            result
        })
    }

    fn find(entries: &VecDeque<(K, V)>, key: &K) -> Option<V> {
        let (_, result) = entries.iter().find(|(known, _)| known == key)?;
        Some(result.clone())
    }

    fn lock(&self) -> MutexGuard<'_, VecDeque<(K, V)>> {
        self.entries.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

#[cfg(test)]
mod tests {
    use super::RecentResults;

    #[test]
    fn a_key_keeps_its_first_result_until_it_is_the_oldest_in_a_full_cache() {
        let recent = RecentResults::new(2);
        let entries = [('a', 1), ('b', 2), ('a', 3), ('c', 4)];
        let returned = entries.map(|(key, result)| recent.insert(key, result));
        assert_eq!(returned, [1, 2, 1, 4]);
        let kept = ['a', 'b', 'c'].map(|key| recent.get(&key));
        assert_eq!(kept, [None, Some(2), Some(4)]);
    }
}
