//! Helpers from version 0.2.0. Each one now calls the standard library, which new code should use instead.

use core::cmp::Ordering;
use core::fmt;
use core::ops::{Deref, DerefMut};
use std::collections::{BTreeMap, BTreeSet};

pub trait ColdSort<T> {
    fn cold_sort_by(&mut self, compare: impl FnMut(&T, &T) -> Ordering);

    fn cold_sort_by_key<K: Ord>(&mut self, mut key: impl FnMut(&T) -> K) {
        self.cold_sort_by(|a, b| key(a).cmp(&key(b)));
    }

    fn cold_sort(&mut self)
    where
        T: Ord,
    {
        self.cold_sort_by(T::cmp);
    }
}

impl<T> ColdSort<T> for [T] {
    fn cold_sort_by(&mut self, compare: impl FnMut(&T, &T) -> Ordering) {
        self.sort_by(compare);
    }
}

pub trait ColdCollect: Iterator + Sized {
    fn cold_set(self) -> BTreeSet<Self::Item>
    where
        Self::Item: Ord,
    {
        self.collect()
    }

    fn cold_map<K: Ord, V>(self) -> BTreeMap<K, V>
    where
        Self: Iterator<Item = (K, V)>,
    {
        self.collect()
    }
}

impl<I: Iterator> ColdCollect for I {}

pub struct ColdDrop<T>(Option<T>);

const PRESENT: &str = "only into_inner takes the value";

impl<T> ColdDrop<T> {
    pub fn new(value: T) -> Self {
        Self(Some(value))
    }

    pub fn into_inner(mut self) -> T {
        self.0.take().expect(PRESENT)
    }
}

impl<T> Deref for ColdDrop<T> {
    type Target = T;

    fn deref(&self) -> &T {
        self.0.as_ref().expect(PRESENT)
    }
}

impl<T> DerefMut for ColdDrop<T> {
    fn deref_mut(&mut self) -> &mut T {
        self.0.as_mut().expect(PRESENT)
    }
}

// The released type implements `Drop`.
impl<T> Drop for ColdDrop<T> {
    fn drop(&mut self) {}
}

impl<T: fmt::Debug> fmt::Debug for ColdDrop<T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        T::fmt(self, f)
    }
}
