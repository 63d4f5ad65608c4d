//! Lets a caller stop the searches that run on one thread. Kvorum aborts on panic, so they have to return by themselves.

use core::cell::RefCell;
use core::sync::atomic::{AtomicBool, Ordering};
use std::sync::Arc;

thread_local! {
    static FLAG: RefCell<Option<Arc<AtomicBool>>> = const { RefCell::new(None) };
}

/// Runs `work`, whose searches end early once `flag` is set. It then returns `None`, because a search that was cut
/// short has no verdict.
pub fn run_cancelable<T>(flag: &Arc<AtomicBool>, work: impl FnOnce() -> T) -> Option<T> {
    let outer = FLAG.replace(Some(Arc::clone(flag)));
    let result = work();
    FLAG.set(outer);
    (!flag.load(Ordering::Relaxed)).then_some(result)
}

/// Returns whether the result of this thread's work will be discarded.
pub(crate) fn is_canceled() -> bool {
    FLAG.with_borrow(|flag| flag.as_ref().is_some_and(|it| it.load(Ordering::Relaxed)))
}
