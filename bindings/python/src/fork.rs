//! Counts forks, so that a child process can detect objects that its parent created.

use core::sync::atomic::{AtomicU64, Ordering};

use pyo3::prelude::*;

static FORKS: AtomicU64 = AtomicU64::new(0);

/// The number of forks between this process and the ancestor that first loaded the module.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Generation(u64);

impl Generation {
    /// Returns the fork generation of the current process.
    pub fn current() -> Self {
        Self(FORKS.load(Ordering::Relaxed))
    }
}

/// Called by Python in the child after a fork.
#[pyfunction]
pub fn _after_fork() {
    FORKS.fetch_add(1, Ordering::Relaxed);
}
