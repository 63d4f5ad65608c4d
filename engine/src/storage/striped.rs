//! Counts that many threads add to: each thread in a stripe of its own, as far as they go round.

use core::array;
use core::cell::Cell;
use core::sync::atomic::{AtomicU64, AtomicUsize, Ordering};

pub(super) const STRIPES: usize = 16;

thread_local! {
    /// The stripe that this thread counts in.
    static STRIPE: Cell<usize> = const { Cell::new(usize::MAX) };
}

static STRIPE_NEXT: AtomicUsize = AtomicUsize::new(0);

/// The stripe of this thread.
#[inline]
pub(super) fn stripe() -> usize {
    let mut stripe = STRIPE.get();
    if stripe >= STRIPES {
        stripe = STRIPE_NEXT.fetch_add(1, Ordering::Relaxed) % STRIPES;
        STRIPE.set(stripe);
    }
    stripe
}

/// On cache lines of its own: a count that two threads share costs either of them a trip to the other's
/// cache.
#[derive(Debug)]
#[repr(align(128))]
struct Stripe<const N: usize>([AtomicU64; N]);

/// Several counts, by their numbers.
#[derive(Debug)]
pub(super) struct StripedCounts<const N: usize>([Stripe<N>; STRIPES]);

impl<const N: usize> Default for StripedCounts<N> {
    fn default() -> Self {
        Self(array::from_fn(|_| {
            Stripe(array::from_fn(|_| AtomicU64::new(0)))
        }))
    }
}

impl<const N: usize> StripedCounts<N> {
    #[inline]
    pub(super) fn add(&self, count: usize, more: u64) {
        self.0[stripe()].0[count].fetch_add(more, Ordering::Relaxed);
    }

    /// The sum now. What threads add meanwhile may be in it or not.
    pub(super) fn sum(&self, count: usize) -> u64 {
        let stripes = self.0.iter();
        stripes
            .map(|stripe| stripe.0[count].load(Ordering::Relaxed))
            .sum()
    }
}
