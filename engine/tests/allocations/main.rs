//! Tests that count allocations. They have their own executable because they replace the global allocator.
#![expect(clippy::unwrap_used, reason = "a test fails by panicking")]
#![expect(
    unsafe_code,
    reason = "an allocator is unsafe to implement; this one passes every call on"
)]

mod causal;
mod node;

use std::alloc::{GlobalAlloc, Layout, System};
use std::backtrace::Backtrace;
use std::cell::Cell as Slot;

struct Counting;

thread_local! {
    static COUNT: Slot<u64> = const { Slot::new(0) };
    static TRACED: Slot<bool> = const { Slot::new(false) };
}

fn count() {
    COUNT.with(|count| count.set(count.get() + 1));
    // Turn tracing off while printing, because printing a backtrace allocates and would recurse.
    if TRACED.with(|traced| traced.replace(false)) {
        eprintln!("{}", Backtrace::force_capture());
        TRACED.with(|traced| traced.set(true));
    }
}

// SAFETY: Every call is forwarded to the system allocator with its arguments unchanged.
unsafe impl GlobalAlloc for Counting {
    unsafe fn alloc(&self, layout: Layout) -> *mut u8 {
        count();
        // SAFETY: The caller upholds the contract of `GlobalAlloc::alloc`, and `layout` is passed on unchanged.
        unsafe { System.alloc(layout) }
    }

    unsafe fn realloc(&self, at: *mut u8, layout: Layout, bytes: usize) -> *mut u8 {
        count();
        // SAFETY: The caller upholds the contract of `GlobalAlloc::realloc`, and `at` was allocated by `System`.
        unsafe { System.realloc(at, layout, bytes) }
    }

    unsafe fn dealloc(&self, at: *mut u8, layout: Layout) {
        // SAFETY: The caller guarantees that `at` came from this allocator, and thus from `System`, with this `layout`.
        unsafe { System.dealloc(at, layout) }
    }
}

#[global_allocator]
static ALLOCATOR: Counting = Counting;
