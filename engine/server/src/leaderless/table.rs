//! Builds the node's read and write requests for the cluster's table type. In `lww` and `siblings` tables, a "register"
//! is just a plain key, and writes are unconditional.

use core::time::Duration;

use bytes::Bytes;
use kvorum::base::limits::KEY_BYTES_MAX;
use kvorum::base::time::{Mono, Pretty};
use kvorum::node::{Answer, Condition, Edit, Level, Request, RequestKind, full_key};
use kvorum::{Error, Result};

use crate::commands::CommandCall;
use crate::driver::LiveNode;
use crate::keys::hash_tag_with_braces;
use crate::resp::Resp;

/// Returns the name of the register that stores `key`. Keys with the same hash tag share a register only in a `cas`
/// table, because without compare-and-set, a write to one key could undo a write to another.
pub(super) fn register_name<'a>(node: &LiveNode, key: &'a [u8]) -> &'a [u8] {
    hash_tag_with_braces(key)
        .filter(|_| node.plan.has_registers())
        .unwrap_or(key)
}

/// Returns the register that stores all of a command's keys, or `None` if there is no single such register.
pub(super) fn common_register(node: &LiveNode, call: &CommandCall) -> Option<Bytes> {
    let mut keys = call.keys();
    let first = keys.next()?;
    let name = register_name(node, first);
    keys.all(|key| register_name(node, key) == name)
        .then(|| first.slice_ref(name))
}

pub(super) fn check_key_lengths(call: CommandCall) -> core::result::Result<CommandCall, Resp> {
    let wrong = call
        .keys()
        .map(Bytes::len)
        .find(|bytes| !(1..=KEY_BYTES_MAX).contains(bytes));
    match wrong {
        Some(bytes) => Err(Resp::err(format_args!(
            "a key must have 1 to {KEY_BYTES_MAX} bytes, but this one has {bytes}"
        ))),
        None => Ok(call),
    }
}

pub(super) fn cross_slot_error() -> Resp {
    let why = "CROSSSLOT Keys in request don't hash to the same slot: keys can change atomically only if they share a hash tag, like {cart}:a and {cart}:b, and only with --table cas; a pipeline without MULTI accepts any keys";
    Resp::Error(why.to_owned())
}

/// Returns the deadline for a command that starts now.
pub(super) fn command_deadline(node: &LiveNode) -> Mono {
    node.now().mono.after(node.plan.config.timeout)
}

/// Submits a request to the node immediately. If the deadline `until` has already passed, the future returns an error
/// instead.
pub(super) fn submit_request(
    node: &LiveNode,
    name: &[u8],
    kind: RequestKind,
    ttl: Option<Duration>,
    until: Mono,
) -> impl Future<Output = Result<Answer>> + use<> {
    let level = match kind.writes() {
        _ if node.plan.has_registers() => Level::Serial,
        true => node.plan.config.write,
        false => node.plan.config.read,
    };
    let (timeout, whole) = (until.since(node.now().mono), node.plan.config.timeout);
    let (pinned, floor, token) = Default::default();
    let request = Request {
        key: full_key(0, name),
        kind,
        level,
        timeout,
        pinned,
        floor,
        token,
        ttl,
    };
    let asked = (!timeout.is_zero()).then(|| node.submit(request));
    let too_late = move || Error::Overloaded {
        detail: format!(
            "timed out after {} waiting behind other commands; nothing was changed",
            Pretty(whole)
        ),
    };
    async move { asked.ok_or_else(too_late)?.await }
}

pub(super) fn read_register(
    node: &LiveNode,
    name: &[u8],
    until: Mono,
) -> impl Future<Output = Result<Answer>> + use<> {
    submit_request(node, name, RequestKind::Get, None, until)
}

/// Builds a write that replaces the version in `seen` with `value`, or deletes it if `value` is `None`. Without `seen`,
/// the write is unconditional.
pub(super) fn build_write(
    node: &LiveNode,
    seen: Option<&Answer>,
    value: Option<Bytes>,
) -> RequestKind {
    if node.plan.has_registers() {
        return RequestKind::Cas {
            conditions: seen
                .iter()
                .map(|seen| Condition::Version(seen.version))
                .collect(),
            edit: value.map_or(Edit::Delete, Edit::Put),
        };
    }
    let context = seen.map(|seen| seen.context.clone());
    match value {
        Some(value) => RequestKind::Put {
            value,
            context: context.unwrap_or_default(),
        },
        None => RequestKind::Delete { context },
    }
}
