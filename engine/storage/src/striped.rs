//! Striped counters, which reduce contention by giving each thread its own slot. Threads share a stripe only if there
//! are more threads than stripes.

use core::array;
use core::cell::Cell;
use core::sync::atomic::{AtomicU64, AtomicUsize, Ordering};

pub(crate) const STRIPES: usize = 16;

thread_local! {
    /// The index of this thread's stripe, or `usize::MAX` if none has been assigned yet.
    static STRIPE: Cell<usize> = const { Cell::new(usize::MAX) };
}

static STRIPE_NEXT: AtomicUsize = AtomicUsize::new(0);

/// Returns the calling thread's stripe index, assigning one round-robin on first use.
#[inline]
pub(crate) fn thread_stripe_index() -> usize {
    let mut stripe = STRIPE.get();
    if stripe >= STRIPES {
        stripe = STRIPE_NEXT.fetch_add(1, Ordering::Relaxed) % STRIPES;
        STRIPE.set(stripe);
    }
    stripe
}

/// One stripe's counters. The alignment gives each stripe its own cache lines, which prevents false sharing between
/// threads.
#[derive(Debug)]
#[repr(align(128))]
struct Stripe<const N: usize>([AtomicU64; N]);

/// An array of `N` counters, each striped across threads to reduce contention.
#[derive(Debug)]
pub(crate) struct StripedCounts<const N: usize>([Stripe<N>; STRIPES]);

impl<const N: usize> Default for StripedCounts<N> {
    fn default() -> Self {
        Self(array::from_fn(|_| {
            Stripe(array::from_fn(|_| AtomicU64::new(0)))
        }))
    }
}

impl<const N: usize> StripedCounts<N> {
    #[inline]
    pub(crate) fn add(&self, count: usize, more: u64) {
        self.0[thread_stripe_index()].0[count].fetch_add(more, Ordering::Relaxed);
    }

    /// Returns the total of the counter with index `count` across all stripes. Concurrent increments may or may not be
    /// included.
    pub(crate) fn sum(&self, count: usize) -> u64 {
        let stripes = self.0.iter();
        stripes
            .map(|stripe| stripe.0[count].load(Ordering::Relaxed))
            .sum()
    }
}
