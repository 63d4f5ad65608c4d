//! The monotonic clock, which every worker that loads this module provides.
#![cfg_attr(
    target_arch = "wasm32",
    expect(unsafe_code, reason = "WebAssembly imports are foreign functions")
)]

use std::time::Duration;

/// Returns the time since the worker started.
#[cfg(target_arch = "wasm32")]
pub(crate) fn uptime() -> Duration {
    #[link(wasm_import_module = "exercise")]
    unsafe extern "C" {
        safe fn clock_ms() -> f64;
    }
    Duration::from_secs_f64(clock_ms() / 1000.0)
}

/// Native unit tests have no worker.
#[cfg(not(target_arch = "wasm32"))]
pub(crate) fn uptime() -> Duration {
    Duration::ZERO
}
