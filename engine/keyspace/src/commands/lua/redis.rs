//! The `redis` library, through which a script runs commands.

use core::fmt;

use bytes::Bytes;
use mlua::{Error, Lua, MultiValue, Result, Value};

use super::budget::{OPERATION_NS, ScriptBudget, VALUE_NS};
use super::library::{LibraryCall, LibraryFn, format_number};
use super::replies::{ReplyConverter, single_field_table};
use super::sha1_hex;
use crate::commands::{KeyspaceCall, KeyspaceCommand, scripting, streams};
use crate::data::{Fallible, Keyspace};
use crate::limits::REQUEST_BYTES_MAX;
use crate::resp::{Protocol, Resp};
use crate::session::SESSION_COMMANDS;

/// The functions that don't depend on the running script.
pub(super) const FUNCTIONS: &[(&str, LibraryFn)] = &[
    ("sha1hex", sha1hex),
    ("error_reply", |call| status_or_error_table(call, "err")),
    ("status_reply", |call| status_or_error_table(call, "ok")),
    ("log", validate_log_call),
];

/// An error reply that was raised in a script. It has its own error code, unlike Lua's errors.
#[derive(Debug)]
pub(super) struct RaisedReply(pub(super) String);

impl fmt::Display for RaisedReply {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

impl core::error::Error for RaisedReply {}

pub(super) fn script_error(message: &str) -> Error {
    Error::external(RaisedReply(format!("ERR {message}")))
}

/// Runs a command for `redis.call`, which raises an error reply, or for `redis.pcall`, which returns it.
pub(super) fn call_command(
    (lua, budget): (&Lua, &ScriptBudget),
    keyspace: &mut Keyspace<'_>,
    arguments: &MultiValue,
    read_only: bool,
    raises: bool,
) -> Result<Value> {
    budget.charge(OPERATION_NS + VALUE_NS * arguments.len())?;
    let before = keyspace.operations();
    let reply = parse_command(arguments, read_only).map_or_else(
        |error| error,
        |call| {
            keyspace.charge(call.words().iter().map(Bytes::len).sum::<usize>() / OPERATION_NS);
            call.run(keyspace)
        },
    );
    keyspace.wait = None;
    budget.charge((keyspace.operations() - before) as usize * OPERATION_NS)?;
    budget.check_time_limit()?;
    match reply {
        Resp::Error(text) if raises => Err(Error::external(RaisedReply(text))),
        reply => ReplyConverter {
            lua,
            budget,
            protocol: keyspace.protocol,
        }
        .to_lua(&reply),
    }
}

fn parse_command(arguments: &MultiValue, read_only: bool) -> Fallible<KeyspaceCall> {
    let (mut words, mut bytes) = (Vec::with_capacity(arguments.len()), 0);
    for argument in arguments {
        let word = match argument {
            Value::String(text) => Bytes::copy_from_slice(&text.as_bytes()),
            Value::Integer(number) if number.unsigned_abs() < 1 << 53 => number.to_string().into(),
            Value::Integer(number) => format_number(*number as f64, 17).into(),
            Value::Number(number) => format_number(*number, 17).into(),
            _ => {
                return Err(Resp::err(
                    "Lua redis lib command arguments must be strings or integers",
                ));
            }
        };
        bytes += word.len();
        if bytes > REQUEST_BYTES_MAX {
            return Err(Resp::err(format_args!(
                "a command can have at most {REQUEST_BYTES_MAX} bytes"
            )));
        }
        words.push(word);
    }
    let name = words
        .first()
        .ok_or_else(|| Resp::err("Please specify at least one argument for this redis lib call"))?;
    let forbidden = || Resp::err("This Redis command is not allowed from script");
    let Some(command) = KeyspaceCommand::named(name) else {
        return Err(
            match SESSION_COMMANDS
                .iter()
                .any(|command| name.eq_ignore_ascii_case(command.name.as_bytes()))
            {
                true => forbidden(),
                false => Resp::err("Unknown Redis command called from script"),
            },
        );
    };
    let call = KeyspaceCall::for_command(command, words)
        .map_err(|_| Resp::err("Wrong number of args calling Redis command from script"))?;
    if scripting::COMMANDS
        .iter()
        .any(|scripting| scripting.name == command.name)
    {
        return Err(forbidden());
    }
    if read_only && command.writes {
        return Err(Resp::err(
            "Write commands are not allowed from read-only scripts.",
        ));
    }
    streams::reject_block_in_script(call.words())?;
    Ok(call)
}

/// Parses the argument of `redis.setresp`.
pub(super) fn parse_protocol(lua: &Lua, arguments: &MultiValue) -> Result<Protocol> {
    let Some(version) = arguments.front().filter(|_| arguments.len() == 1) else {
        return Err(script_error("redis.setresp() requires one argument."));
    };
    match lua
        .coerce_number(version.clone())?
        .map(|version| version as i64)
    {
        Some(2) => Ok(Protocol::Resp2),
        Some(3) => Ok(Protocol::Resp3),
        _ => Err(script_error("RESP version must be 2 or 3.")),
    }
}

fn sha1hex(call: &LibraryCall<'_>) -> Result<MultiValue> {
    if call.arguments.len() != 1 {
        return Err(script_error("wrong number of arguments"));
    }
    let text = call
        .lua
        .coerce_string(call.value_argument(0))?
        .map(|text| text.as_bytes());
    let text = text.as_deref().unwrap_or_default();
    call.budget.charge(OPERATION_NS + 8 * text.len())?;
    call.return_values(sha1_hex(text))
}

fn status_or_error_table(call: &LibraryCall<'_>, tag: &str) -> Result<MultiValue> {
    let (Value::String(text), 1) = (call.value_argument(0), call.arguments.len()) else {
        return call.return_values(single_field_table(
            call.lua,
            "err",
            "ERR wrong number or type of arguments",
        )?);
    };
    if tag == "ok" {
        return call.return_values(single_field_table(call.lua, tag, text)?);
    }
    call.budget.charge(text.as_bytes().len())?;
    let text = text.to_string_lossy();
    let text = text.strip_prefix('-').unwrap_or(&text);
    let (code, message) = text.split_once(' ').unwrap_or(("ERR", text));
    call.return_values(single_field_table(
        call.lua,
        tag,
        format!("{code} {}", message.trim_matches(['\r', '\n'])),
    )?)
}

/// Checks the arguments of `redis.log` and drops the message, because commands do no I/O.
fn validate_log_call(call: &LibraryCall<'_>) -> Result<MultiValue> {
    match call.number_argument(0).map(|level| level as i64) {
        _ if call.arguments.len() < 2 => {
            Err(script_error("redis.log() requires two arguments or more."))
        }
        Ok(0..=3) => call.return_values(()),
        Ok(_) => Err(script_error("Invalid debug level.")),
        Err(_) => Err(script_error("First argument must be a number (log level).")),
    }
}
