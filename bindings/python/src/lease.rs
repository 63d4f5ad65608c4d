//! The Python `Lease` class, which is the holder's view of a lease.

use core::time::Duration;

use kvorum::blocking;
use pyo3::prelude::*;

/// The holder's view of a lease, returned by acquire_lease() and renew_lease(). After a pause, or with clock skew, the
/// holder may wrongly believe that it still has the lease. The protected resource must therefore reject any fencing
/// ``token`` lower than the highest one it has seen.
#[pyclass(frozen, eq, module = "kvorum", name = "Lease")]
#[derive(PartialEq, Eq)]
pub struct PyLease {
    pub lease: blocking::Lease,
}

#[pymethods]
impl PyLease {
    /// The name of the lease.
    #[getter]
    fn name(&self) -> &str {
        &self.lease.name
    }

    /// The name of the lease's holder.
    #[getter]
    fn holder(&self) -> &str {
        &self.lease.holder
    }

    /// The fencing token. It increases with every acquisition and is unchanged by a renewal.
    #[getter]
    fn token(&self) -> u64 {
        self.lease.token
    }

    /// The version of the register that stores the lease. The next renewal starts from this version.
    #[getter]
    fn version(&self) -> u64 {
        self.lease.version
    }

    /// The time until which the holder can rely on the lease, in seconds on the same clock as ``cluster.now``.
    #[getter]
    fn until(&self) -> f64 {
        Duration::from_nanos(self.lease.until.0).as_secs_f64()
    }

    fn __repr__(&self) -> String {
        let lease = &self.lease;
        format!(
            "<kvorum.Lease '{}' of '{}', token {}>",
            lease.name, lease.holder, lease.token
        )
    }
}
