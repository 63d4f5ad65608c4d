//! Describes this native library, so that the Java side can check its operation and error tables against the engine's.

use kvorum::Code;

use crate::failure::status_byte;
use crate::op::Op;
use crate::request::FIELD_BYTES_SENT_MAX;
use crate::response::Response;

/// Returns the operation names, the library version, the maximum field size in bytes, and the error codes.
pub(crate) fn describe_library() -> Response {
    Response::new()
        .put_list(Op::ALL, |response, op| response.put_str(op.name()))
        .put_str(env!("CARGO_PKG_VERSION"))
        .put_number(FIELD_BYTES_SENT_MAX as u64)
        .put_list(Code::ALL, |response, code| {
            response
                .put_enum(status_byte(code))
                .put_str(code.name())
                .put_str(code.class_name())
                .put_bool(code.retryable())
        })
}
