//! The buffer that a page shares with a WebAssembly module. The page resizes it, writes a JSON request into it, and
//! reads the response from the same place.

use std::cell::RefCell;

use serde_json::{Value, json};

use crate::Declined;

thread_local! {
    pub(crate) static BYTES: RefCell<Vec<u8>> = RefCell::default();
}

/// Resizes the buffer to `bytes` bytes, preserving its contents, and returns a pointer to it.
#[must_use]
pub fn resize(bytes: usize) -> *mut u8 {
    BYTES.with_borrow_mut(|buffer| {
        buffer.resize(bytes, 0);
        buffer.as_mut_ptr()
    })
}

/// Passes the request in the buffer to `handler`, replaces it with the response, and returns the response's length in
/// bytes. An error becomes `{"error": "..."}`.
pub fn respond(handler: fn(&Value) -> Result<Value, Declined>) -> usize {
    let request = serde_json::from_slice(&BYTES.take()).map_err(Declined::impossible);
    let response = request.and_then(|request| handler(&request));
    let response = response.unwrap_or_else(|declined| json!({ "error": declined.message }));
    BYTES.set(response.to_string().into_bytes());
    BYTES.with_borrow(Vec::len)
}
