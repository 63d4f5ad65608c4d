//! Describes this native library, so that the Java side can check its operation and error tables against the engine's.

use kvorum::Code;

use crate::failure::status_of;
use crate::op::Op;
use crate::request::FIELD_BYTES_SENT_MAX;
use crate::response::Response;

/// Returns the operation names, the library version, the maximum field size in bytes, and the error codes.
pub(crate) fn describe() -> Response {
    Response::new()
        .list(Op::ALL, |response, op| response.text(op.name()))
        .text(env!("CARGO_PKG_VERSION"))
        .number(FIELD_BYTES_SENT_MAX as u64)
        .list(Code::ALL, |response, code| {
            response
                .choice(status_of(code))
                .text(code.name())
                .text(code.class_name())
                .flag(code.retryable())
        })
}
