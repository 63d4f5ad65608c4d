//! # Kvorum for Python
//!
//! ```text
//!   kvorum (Python: names, errors, types)  ->  kvorum._native (here)  ->  kvorum::blocking, script, ring, draw
//! ```
//!
//! Each function parses its arguments, makes one call into the engine and converts the result. All functions follow
//! these rules:
//!
//! - A call that may take longer than about a microsecond releases the GIL.
//! - A thread never waits for one of this crate's locks while it holds the GIL, and no Python code runs while such a
//!   lock is held.
//! - A panic becomes `kvorum.InternalError`, and the object in which it happened is closed.
//! - An invalid argument raises an exception before any state changes.

mod caught;
mod cli;
mod cluster;
mod convert;
mod design;
mod errors;
mod fork;
mod lease;
mod log;
mod options;
mod parts;
mod pieces;
mod player;
mod read;
mod reports;
mod ring;
mod script;
mod service_command;
mod settings;
mod trace;
#[path = "../../vectors.rs"]
mod vectors;

use pyo3::prelude::*;

/// The native extension behind the `kvorum` package. Import `kvorum` instead of this module.
#[pymodule]
mod _native {
    use pyo3::prelude::*;

    #[pymodule_export]
    use crate::cli::cli_main;
    #[pymodule_export]
    use crate::cluster::{Cluster, Pending};
    #[pymodule_export]
    use crate::design::_design_call;
    #[pymodule_export]
    use crate::fork::_after_fork;
    #[pymodule_export]
    use crate::lease::PyLease;
    #[pymodule_export]
    use crate::pieces::{
        PyBloomFilter, PyCache, PyCounter, PyHybridClock, PyMerkleTree, PyOrSet, PyPhiDetector,
        PyScan, PyStore, StoreSnapshot, Vector, hash64,
    };
    #[pymodule_export]
    use crate::player::Player;
    #[pymodule_export]
    use crate::read::{_read, Context, Read};
    #[pymodule_export]
    use crate::reports::{PyEntryReport, PyLostWrite, PyPartitionReport, PyReplicaReport};
    #[pymodule_export]
    use crate::ring::PyRing;
    #[pymodule_export]
    use crate::script::{Report, Step, run_script};
    #[pymodule_export]
    use crate::trace::PyTrace;
    #[pymodule_export]
    use crate::{_panic_for_test, error_codes};

    #[pymodule_init]
    fn init(module: &Bound<'_, PyModule>) -> PyResult<()> {
        module.add("__version__", env!("CARGO_PKG_VERSION"))
    }
}

/// Returns the exception class name, stable name and retryable flag of each engine error code.
#[pyfunction]
fn error_codes() -> Vec<(&'static str, &'static str, bool)> {
    kvorum::Code::ALL
        .into_iter()
        .map(|code| (code.class_name(), code.name(), code.retryable()))
        .collect()
}

/// Panics inside a call on `cluster`, or on a worker thread if no cluster is given, so that tests can check panic
/// handling.
#[pyfunction]
#[pyo3(signature = (cluster=None))]
fn _panic_for_test(py: Python<'_>, cluster: Option<&cluster::Cluster>) -> PyResult<()> {
    match cluster {
        Some(cluster) => cluster.with_cluster(py, |_| panic!("asked for by a test")),
        None => caught::run_interruptible(py, || panic!("asked for by a test")),
    }
}
