//! Plugs a learner's Java object into a cluster's nodes as a custom component (a "part"). Java stores the objects under
//! numeric handles, and this module calls back into them.

use core::time::Duration;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Instant;

use jni::errors::Error as JniError;
use jni::objects::{JByteArray, JValue};
use jni::{JavaVM, jni_sig, jni_str};
use kvorum::base::stop::Stop;
use kvorum::parts::{ObjectParts, OwnersOf, PartObject, PartValue, Raised};
use kvorum::sim::OwnParts;
use kvorum_exercise_runner::Language;
use kvorum_exercise_runner::{PluggableExercise, combine_parts};

use crate::failure::Failure;
use crate::op::Op;
use crate::registry::Registry;
use crate::request::{Request, TEXT_BYTES_MAX};
use crate::response::Response;
use crate::value;

/// How often a running cluster checks whether its Java thread has been interrupted.
const LOOK_EVERY: Duration = Duration::from_millis(20);

/// The callbacks that custom Java node implementations use to look up a key's replicas.
static OWNERS: Registry<OwnersOf> = Registry::new();

pub(crate) fn register_owners_handle(owners: OwnersOf) -> u64 {
    OWNERS.register(owners)
}

/// Calls a registered replica lookup callback with a key, or releases the callback if `op` is `OwnersClose`.
pub(crate) fn handle_owners_op(op: Op, request: &mut Request<'_>) -> Result<Response, Failure> {
    let number = request.read_handle()?;
    if op == Op::OwnersClose {
        OWNERS.unregister(number);
        return Ok(Response::new());
    }
    let nodes = (OWNERS.find_by_handle(number)?.0)(request.read_key()?);
    Ok(Response::new().put_list(nodes, |response, node| response.put_str(&node.to_string())))
}

/// A shared flag that records whether the Java thread running a cluster was interrupted.
#[derive(Clone, Debug, Default)]
pub(crate) struct Interrupts(Arc<AtomicBool>);

impl Interrupts {
    /// Returns a stop signal that polls the Java thread's interrupt status while the cluster runs.
    pub(crate) fn stop_signal(&self) -> Stop {
        let (noticed, looked) = (self.clone(), Mutex::new(None::<Instant>));
        Stop::with_watcher(move || {
            #[expect(
                clippy::disallowed_methods,
                reason = "interrupts are polled in real time"
            )]
            let now = Instant::now();
            let mut looked = looked.lock().unwrap_or_else(PoisonError::into_inner);
            if looked.is_some_and(|looked| now.duration_since(looked) < LOOK_EVERY) {
                return Ok(());
            }
            *looked = Some(now);
            match is_interrupted() {
                Ok(true) => {
                    noticed.0.store(true, Ordering::Relaxed);
                    Err(kvorum::Error::Closed)
                }
                // An error means that the caller is not a Java thread, which cannot be interrupted.
                Ok(false) | Err(_) => Ok(()),
            }
        })
    }

    /// Returns whether an interrupt was detected since the last call, and clears the flag.
    pub(crate) fn take_interrupted(&self) -> bool {
        self.0.swap(false, Ordering::Relaxed)
    }
}

fn is_interrupted() -> Result<bool, JniError> {
    JavaVM::singleton()?.attach_current_thread(|env| {
        let class = jni_str!("dev/kvorum/internal/Parts");
        env.call_static_method(class, jni_str!("isInterrupted"), jni_sig!("()Z"), &[])?
            .z()
    })
}

/// Reads the list of custom components from a request. Each entry has a component's name, the handle of its Java
/// object, and whether that object wraps the solution to an exercise.
pub(crate) fn read_custom_parts(
    request: &mut Request<'_>,
    stop: &Stop,
) -> Result<Option<Arc<dyn OwnParts>>, Failure> {
    let named = request.read_list(|request| {
        let name = request.read_str("part", TEXT_BYTES_MAX)?;
        let number = request.read_handle()?.cast_signed();
        Ok((name, Arc::new(JavaPart { number }), request.read_bool()?))
    })?;
    if named.is_empty() {
        return Ok(None);
    }
    let mut hooks = ObjectParts::new(stop.clone());
    let mut parts = Vec::new();
    for (name, object, is_solution) in named {
        match PluggableExercise::for_setting(name).filter(|_| is_solution) {
            Some(exercise) => parts.push(exercise.adapt(Language::Java, object, stop)?),
            None => hooks = hooks.with(name, object)?,
        }
    }
    parts.push(Arc::new(hooks));
    Ok(Some(combine_parts(parts)))
}

/// A Java object, identified by its handle in `dev.kvorum.internal.Parts`. Dropping this value releases the object.
#[derive(Debug)]
struct JavaPart {
    number: i64,
}

impl JavaPart {
    /// Invokes `method` on the Java object through `Parts.call`, which never throws, and returns the encoded result.
    fn upcall(&self, method: &str, arguments: &[PartValue]) -> Result<Vec<u8>, JniError> {
        let asked = Response::new().put_str(method).into_fields();
        let asked = [asked, value::encode_part_values(arguments)].concat();
        JavaVM::singleton()?.attach_current_thread(|env| {
            let asked = env.byte_array_from_slice(&asked)?;
            let class = jni_str!("dev/kvorum/internal/Parts");
            let answer = env.call_static_method(
                class,
                jni_str!("call"),
                jni_sig!("(J[B)[B"),
                &[JValue::Long(self.number), JValue::Object(&asked)],
            )?;
            let answer = env.cast_local::<JByteArray<'_>>(answer.l()?)?;
            env.convert_byte_array(answer)
        })
    }

    fn call_method(&self, method: &str, arguments: &[PartValue]) -> Result<PartValue, Raised> {
        let refused = |error: JniError| {
            Raised(format!(
                "a call to the Java virtual machine failed: {error}"
            ))
        };
        let answer = self.upcall(method, arguments).map_err(refused)?;
        let mut answer = Request::new(&answer);
        let raised = answer.read_bool().map_err(|failure| Raised(failure.text))?;
        match (raised, value::read_part_value(&mut answer)) {
            (false, Ok(value)) => Ok(value),
            (true, Ok(PartValue::Text(words))) => Err(Raised(words)),
            (_, Ok(value)) => Err(Raised(value.to_string())),
            (_, Err(failure)) => Err(Raised(failure.text)),
        }
    }
}

impl PartObject for JavaPart {
    fn has(&self, _method: &str) -> bool {
        // The Java interface guarantees that the object has every method.
        true
    }

    fn call(&self, method: &'static str, arguments: &[PartValue]) -> Result<PartValue, Raised> {
        self.call_method(method, arguments)
    }

    fn make(&self, arguments: &[PartValue]) -> Result<Arc<dyn PartObject>, Raised> {
        match self.call_method("new", arguments)? {
            PartValue::Int(number) => Ok(Arc::new(Self { number })),
            other => Err(Raised(format!("the factory returned {other}"))),
        }
    }
}

impl Drop for JavaPart {
    fn drop(&mut self) {
        // Ignore errors: if the JVM is shutting down, there is nothing left to release.
        let _ = self.upcall("close", &[]);
    }
}
