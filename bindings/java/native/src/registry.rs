//! Maps the numeric handles that Java holds to Rust objects. A handle is not a pointer and is never reused, so looking
//! up a closed or forged handle fails safely. An object that one thread closes stays alive until all other threads have
//! finished using it.

use std::collections::BTreeMap;
use std::sync::{Arc, PoisonError, RwLock};

use kvorum::Error;

use crate::failure::Failure;

/// The open objects of one type, by handle. The lock is held only to access the map, never while an object is in use.
#[derive(Debug)]
pub(crate) struct Registry<T> {
    open: RwLock<Open<T>>,
}

#[derive(Debug)]
struct Open<T> {
    /// The most recently issued handle. Handles start at 1.
    last: u64,
    by_number: BTreeMap<u64, Arc<T>>,
}

impl<T> Registry<T> {
    pub(crate) const fn new() -> Self {
        Self {
            open: RwLock::new(Open {
                last: 0,
                by_number: BTreeMap::new(),
            }),
        }
    }

    /// Stores an object and returns its new handle.
    pub(crate) fn register(&self, object: T) -> u64 {
        let mut open = self.open.write().unwrap_or_else(PoisonError::into_inner);
        open.last += 1;
        let number = open.last;
        open.by_number.insert(number, Arc::new(object));
        number
    }

    /// Returns the object with the given handle.
    ///
    /// # Errors
    /// Returns a `closed` error if the handle was never issued or has been closed.
    pub(crate) fn find_by_handle(&self, number: u64) -> Result<Arc<T>, Failure> {
        let open = self.open.read().unwrap_or_else(PoisonError::into_inner);
        let found = open.by_number.get(&number).cloned();
        found.ok_or_else(|| Error::Closed.into())
    }

    /// Closes a handle. The object is dropped here, or by the last thread that is still using it. Closing a handle
    /// twice has no effect.
    pub(crate) fn unregister(&self, number: u64) {
        let mut open = self.open.write().unwrap_or_else(PoisonError::into_inner);
        let closed = open.by_number.remove(&number);
        // Release the lock first. Freeing a large cluster is slow and should not block other threads.
        drop(open);
        drop(closed);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_handle_resolves_until_it_is_closed_and_is_never_reused() {
        let registry = Registry::new();
        let first = registry.register("a");
        assert_eq!(*registry.find_by_handle(first).expect("open"), "a");
        registry.unregister(first);
        registry.unregister(first);
        assert_eq!(
            registry.find_by_handle(first).expect_err("closed"),
            Failure::from(Error::Closed)
        );
        assert_ne!(registry.register("b"), first);
        assert!(registry.find_by_handle(0).is_err());
        assert!(registry.find_by_handle(u64::MAX).is_err());
    }

    #[test]
    fn a_closed_object_stays_alive_while_it_is_still_referenced() {
        let registry = Registry::new();
        let number = registry.register(vec![7]);
        let used = registry.find_by_handle(number).expect("open");
        registry.unregister(number);
        assert_eq!(*used, [7]);
        assert_eq!(Arc::strong_count(&used), 1);
    }
}
