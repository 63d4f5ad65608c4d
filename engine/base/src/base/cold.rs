//! Sorting, collecting and dropping that compile to little machine code, for code where speed does not matter.
//!
//! The standard library compiles a separate sort, about 7 KB of optimized code, for every element type and comparison
//! closure. `collect()` into a `BTreeMap` or `BTreeSet` and `BTreeMap::from` contain such a sort too. Those copies were
//! a fifth of the engine's machine code, and optimizing them lengthened every build. The sorts here share one copy, and
//! the collections are built by insertion.
//!
//! These sorts allocate and make an indirect call for each comparison, and insertion is slower than a bulk build. Use
//! the standard methods in code that runs for every request, message or key.

use core::cmp::Ordering;
use core::fmt;
use core::mem::ManuallyDrop;
use core::ops::{Deref, DerefMut};
use std::collections::{BTreeMap, BTreeSet};

/// Stable sorts that share one copy of the sorting algorithm.
pub trait ColdSort<T> {
    /// Gives the same result as [`slice::sort_by`].
    fn cold_sort_by(&mut self, compare: impl FnMut(&T, &T) -> Ordering);

    /// Gives the same result as [`slice::sort_by_key`].
    fn cold_sort_by_key<K: Ord>(&mut self, mut key: impl FnMut(&T) -> K) {
        self.cold_sort_by(|a, b| key(a).cmp(&key(b)));
    }

    /// Gives the same result as [`slice::sort`].
    fn cold_sort(&mut self)
    where
        T: Ord,
    {
        self.cold_sort_by(T::cmp);
    }
}

impl<T> ColdSort<T> for [T] {
    fn cold_sort_by(&mut self, mut compare: impl FnMut(&T, &T) -> Ordering) {
        let swaps = sorting_swaps(self.len(), &mut |a, b| compare(&self[a], &self[b]));
        for (index, &other) in swaps.iter().enumerate() {
            self.swap(index, other);
        }
    }
}

/// Returns the index to swap each element with, from the first element to the last, to sort a slice of length `len`.
#[inline(never)]
fn sorting_swaps(len: usize, compare: &mut dyn FnMut(usize, usize) -> Ordering) -> Vec<usize> {
    if len < 2 {
        return Vec::new();
    }
    let mut swaps: Vec<usize> = (0..len).collect();
    swaps.sort_by(|&a, &b| compare(a, b));
    // An element whose index is below `index` was moved by an earlier swap, so follow those swaps to find it. Each swap
    // moves one element out of the way and is followed at most once, so this takes linear time.
    for index in 0..len {
        while swaps[index] < index {
            swaps[index] = swaps[swaps[index]];
        }
    }
    swaps
}

/// Collects into B-trees by insertion, which needs no sort.
pub trait ColdCollect: Iterator + Sized {
    /// Collects the items into a set.
    fn cold_set(self) -> BTreeSet<Self::Item>
    where
        Self::Item: Ord,
    {
        let mut set = BTreeSet::new();
        set.extend(self);
        set
    }

    /// Collects the pairs into a map. As with `collect`, the last value of a repeated key wins.
    fn cold_map<K: Ord, V>(self) -> BTreeMap<K, V>
    where
        Self: Iterator<Item = (K, V)>,
    {
        let mut map = BTreeMap::new();
        map.extend(self);
        map
    }
}

impl<I: Iterator> ColdCollect for I {}

/// Owns a value whose destructor is compiled only in the crate that calls [`ColdDrop::new`].
///
/// The compiler normally generates a type's destructor, and those of all its fields, in every crate that drops it. For a
/// simulated cluster, that includes every collection in the node and the storage engine.
pub struct ColdDrop<T> {
    /// This is `None` only after `into_inner` or `drop` has taken the value.
    value: ManuallyDrop<Option<T>>,
    clear: fn(&mut Option<T>),
}

impl<T> ColdDrop<T> {
    /// Takes ownership of `value`.
    pub fn new(value: T) -> Self {
        Self {
            value: ManuallyDrop::new(Some(value)),
            clear: |value| *value = None,
        }
    }

    /// Returns the value.
    pub fn into_inner(mut self) -> T {
        self.value
            .take()
            .expect("the value is present until it is dropped")
    }
}

impl<T> Deref for ColdDrop<T> {
    type Target = T;

    fn deref(&self) -> &T {
        self.value
            .as_ref()
            .expect("the value is present until it is dropped")
    }
}

impl<T> DerefMut for ColdDrop<T> {
    fn deref_mut(&mut self) -> &mut T {
        self.value
            .as_mut()
            .expect("the value is present until it is dropped")
    }
}

impl<T> Drop for ColdDrop<T> {
    fn drop(&mut self) {
        (self.clear)(&mut self.value);
    }
}

impl<T: fmt::Debug> fmt::Debug for ColdDrop<T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        T::fmt(self, f)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_wrapped_value_is_dropped_unless_it_is_taken() {
        use std::rc::Rc;

        let shared = Rc::new(());
        drop(ColdDrop::new(Rc::clone(&shared)));
        assert_eq!(Rc::strong_count(&shared), 1);
        let taken = ColdDrop::new(Rc::clone(&shared)).into_inner();
        assert_eq!(Rc::strong_count(&taken), 2);
    }

    #[test]
    fn matches_the_standard_library_on_all_short_inputs() {
        for len in 0..=6_u32 {
            for digits in 0..len.pow(len) {
                let pairs = (0..len).map(|index| (digits / len.pow(index) % len, index));
                let mut sorted: Vec<_> = pairs.clone().collect();
                let mut expected = sorted.clone();
                sorted.cold_sort_by_key(|pair| pair.0);
                expected.sort_by_key(|pair| pair.0);
                assert_eq!(sorted, expected);
                assert_eq!(pairs.clone().cold_map(), pairs.clone().collect());
                let keys = pairs.map(|pair| pair.0);
                assert_eq!(keys.clone().cold_set(), keys.collect());
            }
        }
    }

    #[test]
    fn sorts_a_long_rotated_slice() {
        for shift in [1, 99_999] {
            let mut numbers: Vec<u32> = (0..100_000).collect();
            numbers.rotate_left(shift);
            numbers.cold_sort();
            assert!(numbers.into_iter().eq(0..100_000));
        }
    }
}
