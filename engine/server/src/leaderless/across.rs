//! Commands whose keys are in several registers. Each register changes atomically, but the command as a whole isn't
//! atomic.

use std::collections::BTreeSet;
use std::rc::Rc;

use bytes::Bytes;
use kvorum::Error;
use kvorum::base::time::Mono;

use super::queue::{AtomicStep, PendingReply, enqueue_step};
use super::{SharedCommandState, moves, table};
use crate::commands::words::wrong_arity_error;
use crate::commands::{CommandCall, CommandResult, CrossRegisterStrategy};
use crate::driver::LiveNode;
use crate::keys::KeyGroup;
use crate::limits::{PIPELINE_COMMANDS_MAX, REGISTERS_GATHERED_MAX, REPLY_BYTES_MAX};
use crate::resp::Resp;

pub(super) async fn execute_across_registers(
    shared: &Rc<SharedCommandState>,
    call: &CommandCall,
) -> CommandResult {
    if !(call.words.len() - 1).is_multiple_of(call.command.key_step) {
        return Err(wrong_arity_error(&call.words[0]));
    }
    match call.command.across {
        CrossRegisterStrategy::KeyByKey => execute_per_key(shared, call).await,
        CrossRegisterStrategy::Moved if shared.node.plan.has_registers() => {
            Ok(moves::execute_move(shared, call).await?)
        }
        CrossRegisterStrategy::Gathered | CrossRegisterStrategy::Moved => {
            gather_and_execute(&shared.node, call).await
        }
        CrossRegisterStrategy::Refused => Err(table::cross_slot_error()),
    }
}

fn partial_failure_error(why: impl core::fmt::Display) -> Resp {
    Resp::Error(format!(
        "AMBIGUOUS some of the keys may have changed, and one failed: {why}"
    ))
}

async fn execute_per_key(shared: &Rc<SharedCommandState>, call: &CommandCall) -> CommandResult {
    let command = call.command;
    let begin = |part: &[Bytes]| {
        let name = part[0].slice_ref(table::register_name(&shared.node, &part[0]));
        let words = [&call.words[..1], part].concat();
        enqueue_step(
            shared,
            name,
            AtomicStep::One(CommandCall { command, words }),
        )
    };
    let (mut joined, mut bytes) = (Resp::Nil, 0);
    for window in call.words[1..].chunks(PIPELINE_COMMANDS_MAX * command.key_step) {
        let begun: Vec<PendingReply> = window.chunks(command.key_step).map(begin).collect();
        for later in begun {
            let reply = later.wait().await;
            bytes += reply.bytes();
            match (&mut joined, reply) {
                (Resp::Error(_), _) => {}
                (Resp::Integer(sum), Resp::Integer(more)) => *sum += more,
                (Resp::Array(all), Resp::Array(more)) => all.extend(more),
                (_, reply) => joined = reply,
            }
        }
        match joined {
            Resp::Error(why) if command.writes => return Err(partial_failure_error(why)),
            Resp::Error(_) => return Err(joined),
            _ if bytes > REPLY_BYTES_MAX => return Err(Resp::too_long()),
            _ => {}
        }
    }
    Ok(joined)
}

async fn gather_and_execute(node: &LiveNode, call: &CommandCall) -> CommandResult {
    let (mut known, until) = (BTreeSet::new(), table::command_deadline(node));
    let names = call
        .keys()
        .map(|key| key.slice_ref(table::register_name(node, key)));
    let mut names: Vec<Bytes> = names.filter(|name| known.insert(name.clone())).collect();
    if names.len() > REGISTERS_GATHERED_MAX {
        return Err(Resp::err(format_args!(
            "this command takes at most {REGISTERS_GATHERED_MAX} keys"
        )));
    }
    // RENAME and SMOVE list the source key first. Writing it last means that a failure can't lose the data.
    names.reverse();
    loop {
        if let Some(reply) = try_gather_and_execute(node, call, &names, until).await? {
            return Ok(reply);
        }
    }
}

/// Reads the registers, runs the command and writes back the changes. Returns `None` if a concurrent write caused a
/// conflict before anything was written, so the caller can retry.
async fn try_gather_and_execute(
    node: &LiveNode,
    call: &CommandCall,
    names: &[Bytes],
    until: Mono,
) -> Result<Option<Resp>, Resp> {
    let reads: Vec<_> = names
        .iter()
        .map(|name| moves::read_unlocked(node, name, until))
        .collect();
    let (now, mut read) = (node.now(), Vec::new());
    let mut all = KeyGroup::empty(now);
    for (name, seen) in names.iter().zip(reads) {
        let seen = seen.await?;
        let before = KeyGroup::decode(name, &seen.values, now)?.entries;
        all.entries.extend(before.clone());
        read.push((name, seen, before));
    }
    let (reply, mut has_written) = (call.run(&mut all), false);
    for (name, seen, before) in read {
        let mut after = KeyGroup::empty(now);
        after.entries.extend(
            all.entries
                .extract_if(.., |key, _| table::register_name(node, key) == name),
        );
        if after.entries == before {
            continue;
        }
        let change = table::build_write(node, Some(&seen), after.encode(name));
        match table::submit_request(node, name, change, after.longest_ttl(), until).await {
            Ok(_) => has_written = true,
            Err(why) if has_written => return Err(partial_failure_error(why.code().name())),
            Err(Error::Conflict { .. }) => return Ok(None),
            Err(why) => return Err(why.into()),
        }
    }
    Ok(Some(reply))
}
