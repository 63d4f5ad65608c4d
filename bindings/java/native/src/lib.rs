//! The Java binding of Kvorum: the JNI layer between the classes in `dev.kvorum` and the engine.
//!
//! ```text
//!  Java thread ── Native.call(op, request bytes) ──► call_native ──► cluster | ring | scenario
//!              ◄── response bytes: a status, then ──┘                    (the engine's facade)
//!                  the operation's result
//! ```
//!
//! Invariants:
//! - Work runs on the caller's thread. No Rust thread is ever attached to the JVM, no array is held in a JNI critical
//!   section, and two clusters never share a lock while they work. A long call therefore neither blocks other Java
//!   threads nor delays a safepoint.
//! - Java holds numeric handles, never pointers (see `registry`). A handle that is closed, forged, or used while
//!   another thread closes it produces a `closed` error, not a crash. The only address that Java passes in is that of
//!   the calling thread's `scratch` buffer.
//! - A panic never unwinds into the JVM. It becomes an `InternalException` (see `Policy`).
//! - Every length and number from Java is validated here or in the engine before it is used.

use kvorum_lessons as _;

mod cluster;
#[cfg(target_os = "linux")]
mod command;
mod data_services;
mod describe;
mod failure;
mod leaders;
mod op;
mod parts;
mod pieces;
mod registers;
mod registry;
mod request;
mod response;
mod ring;
mod scenario;
mod scratch;
mod sent;
mod services;
mod store;
mod topology;
mod value;
#[path = "../../../vectors.rs"]
mod vectors;

use std::any::Any;

use jni::errors::{Error as JniError, ErrorPolicy};
use jni::objects::{JByteArray, JClass};
use jni::strings::JNIString;
use jni::{Env, EnvUnowned, jni_mangle, jni_str};

use failure::Failure;
use op::Op;
use request::Request;
use response::Response;

/// The JNI entry point for `static native byte[] call(int op, byte[] request)` in `dev.kvorum.internal.Native`.
#[jni_mangle("dev.kvorum.internal.Native", "call")]
pub fn call_native<'local>(
    mut env: EnvUnowned<'local>,
    _class: JClass<'local>,
    op: jni::sys::jint,
    request: JByteArray<'local>,
) -> JByteArray<'local> {
    env.with_env(|env| -> Result<JByteArray<'local>, JniError> {
        let request = env.convert_byte_array(request)?;
        let mut notices = Vec::new();
        let answer = response::encode(dispatch_op(op, &request, &mut notices));
        env.byte_array_from_slice(&response::prepend_notices(&notices, answer))
    })
    .resolve::<Policy>()
}

/// Decodes and performs one operation. Every error is returned as a [`Failure`].
fn dispatch_op(op: i32, request: &[u8], notices: &mut Vec<String>) -> Result<Response, Failure> {
    let op = Op::from_number(op)?;
    let mut request = Request::new(request);
    let response = match op {
        Op::Describe => describe::describe_library(),
        Op::ContextText => {
            let context = request.read_bytes("context", request::FIELD_BYTES_SENT_MAX)?;
            Response::new().put_str(&vectors::describe_context(context))
        }
        Op::ScenarioRun => scenario::run_scenario(&mut request)?,
        #[cfg(target_os = "linux")]
        Op::Command => command::exec_kvorum(&mut request)?,
        #[cfg(not(target_os = "linux"))]
        Op::Command => {
            return Err(Failure::internal(
                "here Java runs the command beside itself",
            ));
        }
        Op::OwnersOf | Op::OwnersClose => parts::handle_owners_op(op, &mut request)?,
        Op::PieceMake | Op::PieceCall | Op::PieceClose => {
            pieces::handle_piece_op(op, &mut request)?
        }
        op if op.is_store_op() => store::handle_store_op(op, &mut request)?,
        op if op.is_ring_op() => ring::handle_ring_op(op, &mut request)?,
        op => cluster::handle_cluster_op(op, &mut request, notices)?,
    };
    request.check_fully_read()?;
    Ok(response)
}

/// The JNI error policy, which turns a panic or a failed JVM call into an `InternalException` on the calling Java
/// thread.
struct Policy;

impl Policy {
    fn throw<'local>(env: &mut Env<'local>, text: &str) -> JByteArray<'local> {
        // Keep an exception that is already pending, such as an `OutOfMemoryError`. It is more informative than ours.
        if !env.exception_check() {
            let class = jni_str!("dev/kvorum/InternalException");
            // `throw_new` returns an error even when it succeeds. Ignore the result, since only the pending exception
            // matters.
            let _thrown = env.throw_new(class, JNIString::from(text));
        }
        JByteArray::null()
    }
}

impl<'local> ErrorPolicy<JByteArray<'local>, JniError> for Policy {
    type Captures<'frame: 'native, 'native> = ();

    fn on_error<'frame: 'native, 'native>(
        env: &mut Env<'frame>,
        _captures: &mut Self::Captures<'frame, 'native>,
        error: JniError,
    ) -> jni::errors::Result<JByteArray<'local>> {
        Self::throw(
            env,
            &format!("internal: a call to the Java virtual machine failed: {error}"),
        );
        Ok(JByteArray::null())
    }

    fn on_panic<'frame: 'native, 'native>(
        env: &mut Env<'frame>,
        _captures: &mut Self::Captures<'frame, 'native>,
        payload: Box<dyn Any + Send + 'static>,
    ) -> jni::errors::Result<JByteArray<'local>> {
        let text = payload
            .downcast_ref::<&'static str>()
            .map(|text| (*text).to_owned())
            .or_else(|| payload.downcast_ref::<String>().cloned())
            .unwrap_or_else(|| "a panic without a message".to_owned());
        Self::throw(
            env,
            &format!("internal: a bug in Kvorum, please report it: {text}"),
        );
        Ok(JByteArray::null())
    }
}
