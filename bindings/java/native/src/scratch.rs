//! The fast path from Java to an embedded store. A Java thread writes a key into its own off-heap scratch buffer and
//! reads the value back from the same buffer. This avoids passing arrays through JNI, because copying an array costs
//! more than the lookup itself.

use std::panic::{AssertUnwindSafe, catch_unwind};

use jni::objects::{JByteBuffer, JClass};
use jni::sys::{jint, jlong};
use jni::{EnvUnowned, jni_mangle};

use crate::failure::Failure;
use crate::response::encode;
use crate::store::{with_scan, with_store};

/// The return code for a key that has no value, or for a scan that has no more entries.
const NONE: jint = -1;
/// The return code for a result that doesn't fit in the scratch buffer. Java must then use the regular call path.
const NO_ROOM: jint = -2;
/// The base return code for errors. A return value of `FAILED - n` means that the buffer holds an encoded error of `n`
/// bytes.
const FAILED: jint = -3;

/// The operation codes, which match the constants in `dev.kvorum.internal.Scratch`.
const GET: jint = 0;
const PUT: jint = 1;
const DELETE: jint = 2;

/// The JNI entry point for `static native long address(ByteBuffer buffer)` in `dev.kvorum.internal.Scratch`. Returns
/// the address of a direct buffer, or 0 if the buffer has none.
#[jni_mangle("dev.kvorum.internal.Scratch", "address")]
pub fn scratch_address<'local>(
    mut env: EnvUnowned<'local>,
    _class: JClass<'local>,
    buffer: JByteBuffer<'local>,
) -> jlong {
    env.with_env(|env| -> Result<jlong, jni::errors::Error> {
        Ok(env.get_direct_buffer_address(&buffer)? as jlong)
    })
    .resolve::<jni::errors::LogErrorAndDefault>()
}

/// The JNI entry point for `static native int perform(int op, long number, long address, int room, int key, int value)`
/// in `dev.kvorum.internal.Scratch`.
///
/// The buffer at `address` holds the key followed by the value. The result is written to the same buffer. Returns the
/// result's length in bytes, or a negative return code.
#[jni_mangle("dev.kvorum.internal.Scratch", "perform")]
pub fn perform_in_scratch<'local>(
    _env: EnvUnowned<'local>,
    _class: JClass<'local>,
    op: jint,
    number: jlong,
    address: jlong,
    room: jint,
    key: jint,
    value: jint,
) -> jint {
    let length = |length: jint| usize::try_from(length).unwrap_or(0);
    let (Ok(address), room) = (usize::try_from(address), length(room)) else {
        return NO_ROOM;
    };
    if address == 0 {
        return NO_ROOM;
    }
    #[expect(unsafe_code, reason = "the Java buffer is passed as a raw address")]
    // SAFETY: Each Java thread has its own `Scratch` buffer of `room` bytes, created by `allocateDirect` and kept alive
    // as long as the thread. That thread is inside this call, so nothing else reads or writes the buffer.
    let scratch = unsafe { core::slice::from_raw_parts_mut(address as *mut u8, room) };
    let done = catch_unwind(AssertUnwindSafe(|| {
        run_store_op(
            op,
            number.cast_unsigned(),
            scratch,
            length(key),
            length(value),
        )
    }));
    let done = done.unwrap_or_else(|_| Err(Failure::internal("a bug in Kvorum, please report it")));
    done.unwrap_or_else(|failure| {
        let bytes = encode(Err(failure));
        let fits = bytes.len().min(scratch.len());
        scratch[..fits].copy_from_slice(&bytes[..fits]);
        FAILED - to_jint(fits)
    })
}

fn to_jint(length: usize) -> jint {
    jint::try_from(length).unwrap_or(jint::MAX)
}

fn run_store_op(
    op: jint,
    number: u64,
    scratch: &mut [u8],
    key: usize,
    value: usize,
) -> Result<jint, Failure> {
    if op > DELETE {
        return copy_scan_entries(number, scratch, key);
    }
    let beyond = || Failure::internal("a key is longer than its buffer");
    let (key, rest) = scratch.split_at_checked(key).ok_or_else(beyond)?;
    let value = rest.get(..value).ok_or_else(beyond)?;
    match op {
        GET => {
            let Some(found) = with_store(number, |store| store.get(key))? else {
                return Ok(NONE);
            };
            let Some(room) = scratch.get_mut(..found.len()) else {
                return Ok(NO_ROOM);
            };
            room.copy_from_slice(&found);
            Ok(to_jint(found.len()))
        }
        PUT => with_store(number, |store| store.put(key, value)).map(|_| 0),
        _ => with_store(number, |store| store.delete(key)).map(|_| 0),
    }
}

/// Copies up to `pairs` entries from a scan into the scratch buffer. Each entry is a 4-byte key length, a 4-byte value
/// length, the key and the value.
fn copy_scan_entries(number: u64, scratch: &mut [u8], pairs: usize) -> Result<jint, Failure> {
    let (mut end, mut count) = (0, 0);
    let more = with_scan(number, |scan| {
        scan.for_each_while(|key, value| {
            let next = end + 8 + key.len() + value.len();
            if count == pairs || next > scratch.len() {
                return false;
            }
            let lengths = [key.len() as u32, value.len() as u32].map(u32::to_ne_bytes);
            for part in [&lengths[0], &lengths[1], key, value] {
                scratch[end..end + part.len()].copy_from_slice(part);
                end += part.len();
            }
            count += 1;
            true
        })
    })?;
    Ok(match (count, more) {
        (0, true) => NO_ROOM,
        (0, false) => NONE,
        _ => to_jint(end),
    })
}
