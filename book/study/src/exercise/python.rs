//! The functions that this module imports from `book/modules/core/static/exercises/runner.js`, which holds Pyodide.
#![cfg_attr(
    target_arch = "wasm32",
    expect(unsafe_code, reason = "WebAssembly imports are foreign functions")
)]

use kvorum_course::exercise::EmbeddedPython;

pub(super) use host::notify_test_started;

pub(super) const PYODIDE: EmbeddedPython = EmbeddedPython {
    exchange: host::call_pyodide,
    clock: crate::clock::uptime,
};

#[cfg(target_arch = "wasm32")]
mod host {
    #[link(wasm_import_module = "exercise")]
    unsafe extern "C" {
        /// Sends a request to Python. Returns the length of the response, negated if it describes a crash.
        fn python_call(request: *const u8, bytes: usize) -> isize;
        /// Copies the last response.
        fn python_response(into: *mut u8);
        fn report_test(name: *const u8, bytes: usize);
    }

    pub(super) fn call_pyodide(request: &str) -> Result<String, String> {
        // SAFETY: The host only reads the given range.
        let length = unsafe { python_call(request.as_ptr(), request.len()) };
        let mut response = vec![0; length.unsigned_abs()];
        // SAFETY: The host writes exactly as many bytes as it announced.
        unsafe { python_response(response.as_mut_ptr()) };
        let response = String::from_utf8_lossy(&response).into_owned();
        if length < 0 {
            Err(response)
        } else {
            Ok(response)
        }
    }

    /// Tells the page which test is running.
    pub(crate) fn notify_test_started(name: &str) {
        // SAFETY: The host only reads the given range.
        unsafe { report_test(name.as_ptr(), name.len()) };
    }
}

/// Native unit tests have no Pyodide.
#[cfg(not(target_arch = "wasm32"))]
mod host {
    pub(super) fn call_pyodide(_: &str) -> Result<String, String> {
        Err("Pyodide runs only in WebAssembly".to_owned())
    }

    pub(crate) fn notify_test_started(_: &str) {}
}
