//! Turns a panic into a violation, so that a failed assertion in a node is shrunk like any other failure.

use core::cell::Cell;
use core::panic::AssertUnwindSafe;
use std::panic::{catch_unwind, set_hook, take_hook};
use std::sync::Once;

use kvorum::check::{Verdict, Violation};

thread_local! {
    /// Set while this thread is in `catch_panic`. The panic hook puts its message here.
    static MESSAGE: Cell<Option<String>> = const { Cell::new(None) };
}

/// Runs `check` without printing its panic, which shrinking would repeat hundreds of times. Other panics still print.
pub(crate) fn catch_panic(check: impl FnOnce() -> Verdict) -> Verdict {
    static HOOK: Once = Once::new();
    HOOK.call_once(|| {
        let print = take_hook();
        set_hook(Box::new(move |panic| match MESSAGE.try_with(Cell::take) {
            Ok(Some(_)) => MESSAGE.set(Some(panic.to_string())),
            _ => print(panic),
        }));
    });
    MESSAGE.set(Some("panicked".to_owned()));
    let result = catch_unwind(AssertUnwindSafe(check));
    let message = MESSAGE.take().unwrap_or_default();
    result.unwrap_or_else(|_| Err(Violation::new("assertions", format!("the run {message}"))))
}
