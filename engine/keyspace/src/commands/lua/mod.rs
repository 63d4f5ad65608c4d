//! The Lua 5.1 interpreter that runs scripts.
//!
//! A script runs on the node's only thread, so it must end well before followers start an election. If it reaches a limit,
//! all of its writes are undone. After any other error they stay, as in Redis.

mod bit;
mod budget;
mod cjson;
mod cmsgpack;
mod header;
mod library;
mod patterns;
mod redis;
mod replies;
mod structs;

use core::cell::{Cell, RefCell};
use std::rc::Rc;

use bytes::Bytes;
use kvorum_base::rng::Rng;
use mlua::chunk::ChunkMode;
use mlua::{
    Error, Function, HookTriggers, Lua, LuaOptions, MultiValue, Result, StdLib, Table, Value,
    VmState,
};

pub use self::budget::ScriptClock;
use self::budget::{INSTRUCTIONS_PER_CHECK, OPERATION_NS, ScriptBudget, ScriptLimit, VALUE_NS};
use self::header::ScriptHeader;
use self::library::{
    LibraryCall, LibraryFn, SCRIPT_NAME, create_library, current_script_line,
    prefix_with_script_line,
};
use self::redis::RaisedReply;
use self::replies::{ReplyConverter, field_as_single_line, single_field_table};
use crate::data::{Fallible, Keyspace, RunsScripts, ScriptCall};
use crate::limits::{
    COMPILED_BYTES_MAX, SCRIPT_BYTES_MAX, SCRIPT_JUMPS_MAX, SCRIPT_MEMORY_BYTES_MAX,
};
use crate::resp::{Protocol, Resp};

/// The size of the heap, in bytes, above which the interpreter is replaced after a script to release its garbage.
const IDLE_HEAP_BYTES_MAX: usize = 4 * COMPILED_BYTES_MAX;
/// The start of the messages of errors that Lua raises inside `sandbox.lua`.
const SANDBOX_POSITION: &str = "sandbox:";

/// The functions that only `sandbox.lua` can call.
const HOST_FUNCTIONS: &[(&str, LibraryFn)] = &[
    ("spend", |call| {
        call.return_values(call.budget.charge(call.number_argument(0)? as usize)?)
    }),
    ("caught", |call| {
        call.return_values(error_to_lua_value(
            call.lua,
            call.budget,
            call.value_argument(0),
        )?)
    }),
    ("fail", |call| {
        Err(Error::runtime(call.string_argument(0)?.to_string_lossy()))
    }),
    ("random", |call| {
        call.return_values(call.lua.app_data_mut::<Rng>().map(|mut rng| rng.unit()))
    }),
    ("randomseed", seed_random),
];

pub(super) fn sha1_hex(bytes: &[u8]) -> String {
    sha1_smol::Sha1::from(bytes).digest().to_string()
}

/// A node's interpreter, which is created when a script first needs it.
#[derive(Debug, Default)]
pub(crate) struct LuaScripts {
    pub(crate) clock: Option<ScriptClock>,
    interpreter: RefCell<Option<LuaInterpreter>>,
}

impl LuaScripts {
    fn with_interpreter<T>(&self, run: impl FnOnce(&LuaInterpreter) -> Fallible<T>) -> Fallible<T> {
        let interpreter = self
            .interpreter
            .take()
            .map_or_else(LuaInterpreter::new, Ok)
            .map_err(internal_error)?;
        let result = run(&interpreter);
        if interpreter.budget.exceeded_limit().is_none()
            && interpreter.lua.used_memory() <= IDLE_HEAP_BYTES_MAX
        {
            self.interpreter.replace(Some(interpreter));
        }
        result
    }
}

impl RunsScripts for LuaScripts {
    fn compile(&self, digest: &[u8], source: &[u8]) -> Fallible<()> {
        let header = ScriptHeader::parse(source)?;
        self.with_interpreter(|interpreter| {
            interpreter.get_or_compile(digest, header.body).map(drop)
        })
    }

    fn run(&self, keyspace: &mut Keyspace<'_>, mut call: ScriptCall<'_>) -> Fallible<Resp> {
        let header = ScriptHeader::parse(call.source)?;
        call.read_only = match header
            .validate_and_resolve_read_only(call.read_only, keyspace.context.slots.is_some())
        {
            Ok(read_only) => read_only,
            // Return the error reply as `Ok`, because `Err` would undo storing the script. Redis keeps the script too.
            Err(refusal) => return Ok(refusal),
        };
        self.with_interpreter(|interpreter| {
            let script = interpreter.get_or_compile(call.digest, header.body)?;
            let (db, protocol, operations) =
                (keyspace.db, keyspace.protocol, keyspace.operations());
            interpreter.budget.start(
                &interpreter.lua,
                operations as usize * OPERATION_NS,
                self.clock,
            );
            let reply = interpreter.run_with_limits(keyspace, &script, call);
            (keyspace.db, keyspace.protocol) = (db, protocol);
            let counted = (keyspace.operations() - operations) as usize;
            keyspace.charge((interpreter.budget.spent_ns() / OPERATION_NS).saturating_sub(counted));
            if let Err(Error::MemoryError(_)) = reply.as_ref().map_err(root_cause) {
                interpreter.budget.mark_exceeded(ScriptLimit::Memory);
            }
            match (interpreter.budget.exceeded_limit(), reply) {
                (Some(limit), _) => Err(limit.into()),
                // The depth of calls is a limit too, but Lua enforces it and reports it only as text.
                (None, Ok(Resp::Error(text))) if text.contains("stack overflow script: ") => {
                    Err(Resp::Error(text))
                }
                (None, reply) => reply.map_err(internal_error),
            }
        })
    }
}

#[derive(Debug)]
struct LuaInterpreter {
    budget: Rc<ScriptBudget>,
    /// The tables behind the read-only `_G` and `redis` that scripts see.
    globals: Table,
    redis: Table,
    xpcall: Function,
    /// The error handler, which stores the line of an error in `failed_line` before the stack unwinds.
    note_line: Function,
    failed_line: Rc<Cell<Option<usize>>>,
    /// The compiled scripts by digest, and an estimate of their total size in bytes.
    cache: Table,
    cached_bytes: Cell<usize>,
    lua: Lua,
}

impl LuaInterpreter {
    fn new() -> Result<Self> {
        let lua = Lua::new_with(
            StdLib::TABLE | StdLib::STRING | StdLib::MATH,
            LuaOptions::default(),
        )?;
        let (budget, failed_line) = (Rc::new(ScriptBudget::default()), Rc::new(Cell::new(None)));
        let new = |functions| create_library(&lua, &budget, functions);
        let (redis, cjson) = (new(redis::FUNCTIONS)?, new(cjson::FUNCTIONS)?);
        cjson.raw_set("null", Value::NULL)?;
        let globals = lua
            .load(include_str!("sandbox.lua"))
            .set_name("=sandbox")
            .call((
                new(HOST_FUNCTIONS)?,
                new(patterns::FUNCTIONS)?,
                &redis,
                cjson,
                new(cmsgpack::FUNCTIONS)?,
                new(structs::FUNCTIONS)?,
                new(bit::FUNCTIONS)?,
            ))?;
        let noted_line = Rc::clone(&failed_line);
        let note_line = lua.create_function(move |lua, error: Value| {
            noted_line.set(current_script_line(lua));
            Ok(error)
        })?;
        let (xpcall, cache) = (lua.globals().raw_get("xpcall")?, lua.create_table()?);
        Ok(Self {
            budget,
            globals,
            redis,
            xpcall,
            note_line,
            failed_line,
            cache,
            cached_bytes: Cell::new(0),
            lua,
        })
    }

    fn get_or_compile(&self, digest: &[u8], source: &[u8]) -> Fallible<Function> {
        let digest = self.lua.create_string(digest).map_err(internal_error)?;
        if let Some(script) = self.cache.raw_get(&digest).map_err(internal_error)? {
            return Ok(script);
        }
        if source.len() > SCRIPT_BYTES_MAX {
            return Err(Resp::err(format_args!(
                "a script can have at most {SCRIPT_BYTES_MAX} bytes; pass data in ARGV"
            )));
        }
        let words = source.split(|byte| !byte.is_ascii_alphanumeric() && *byte != b'_');
        let jumps = words.filter(|word| matches!(*word, b"and" | b"or" | b"elseif" | b"break"));
        if jumps.count() > SCRIPT_JUMPS_MAX {
            return Err(Resp::err(format_args!(
                "a script can use 'and', 'or', 'elseif' and 'break' at most {SCRIPT_JUMPS_MAX} times; look values up in a table"
            )));
        }
        // Add a fixed overhead, because even an empty script takes memory. A full cache is simply cleared, and scripts
        // that are still in use are recompiled from their source.
        let bytes = 512 + source.len();
        if self.cached_bytes.replace(self.cached_bytes.get() + bytes) > COMPILED_BYTES_MAX {
            self.cache.clear().map_err(internal_error)?;
            self.cached_bytes.set(bytes);
        }
        let environment = self.globals.raw_get("_G").map_err(internal_error)?;
        let chunk = self
            .lua
            .load(source)
            .set_name(SCRIPT_NAME)
            .set_mode(ChunkMode::Text)
            .set_environment(environment);
        // Lua 5.1's parser doesn't protect the chunk's name from the garbage collector (CVE-2025-49844).
        self.lua.gc_stop();
        let script = chunk.into_function();
        self.lua.gc_restart();
        let script = script.map_err(|error| match error {
            Error::SyntaxError { message, .. } => Resp::err(format_args!(
                "Error compiling script (new function): {message}"
            )),
            other => internal_error(other),
        })?;
        self.cache
            .raw_set(digest, &script)
            .map_err(internal_error)?;
        Ok(script)
    }

    /// Runs a script with its limits in force.
    fn run_with_limits(
        &self,
        keyspace: &mut Keyspace<'_>,
        script: &Function,
        call: ScriptCall<'_>,
    ) -> Result<Resp> {
        let (lua, budget) = (&self.lua, Rc::clone(&self.budget));
        lua.set_app_data(keyspace.data.rng.fork());
        lua.set_memory_limit(lua.used_memory() + SCRIPT_MEMORY_BYTES_MAX)?;
        // Coroutines inherit a global hook.
        lua.set_global_hook(
            HookTriggers::new().every_nth_instruction(INSTRUCTIONS_PER_CHECK),
            move |lua, _| {
                budget
                    .charge_for_instructions(lua)
                    .map(|()| VmState::Continue)
            },
        )?;
        let reply = self.call_script(keyspace, script, call);
        lua.remove_global_hook();
        lua.set_memory_limit(0)?;
        reply
    }

    fn call_script(
        &self,
        keyspace: &mut Keyspace<'_>,
        script: &Function,
        call: ScriptCall<'_>,
    ) -> Result<Resp> {
        let (lua, budget) = (&self.lua, &*self.budget);
        budget.charge(4 * OPERATION_NS + VALUE_NS * (call.keys.len() + call.arguments.len()))?;
        let mut converter = ReplyConverter {
            lua,
            budget,
            protocol: Protocol::Resp2,
        };
        for (name, words) in [("KEYS", call.keys), ("ARGV", call.arguments)] {
            let string = |word: &Bytes| lua.create_string(word).map(Value::String);
            self.globals
                .raw_set(name, converter.sequence_to_lua(words, string)?)?;
        }
        keyspace.protocol = Protocol::Resp2;
        self.failed_line.set(None);
        // These functions never call back into Lua, so the keyspace is borrowed by one of them at a time.
        let keyspace = &RefCell::new(keyspace);
        let (is_ok, result): (bool, Value) = lua.scope(|scope| {
            for (name, raises) in [("call", true), ("pcall", false)] {
                let run = move |lua: &Lua, arguments: MultiValue| {
                    redis::call_command(
                        (lua, budget),
                        &mut keyspace.borrow_mut(),
                        &arguments,
                        call.read_only,
                        raises,
                    )
                };
                self.redis.raw_set(name, scope.create_function(run)?)?;
            }
            let set_protocol = |lua: &Lua, arguments: MultiValue| {
                keyspace.borrow_mut().protocol = redis::parse_protocol(lua, &arguments)?;
                Ok(())
            };
            self.redis
                .raw_set("setresp", scope.create_function(set_protocol)?)?;
            self.xpcall.call((script, &self.note_line))
        })?;
        converter.protocol = keyspace.borrow().protocol;
        match is_ok {
            true => converter.to_reply(&result, 0, &mut 0),
            false => self.error_reply(result, call.digest),
        }
    }

    fn error_reply(&self, error: Value, digest: &[u8]) -> Result<Resp> {
        let line = self.failed_line.get();
        let position = line.map_or_else(String::new, |line| format!("user_script:{line}: "));
        let mut text = match error_to_lua_value(&self.lua, &self.budget, error)? {
            Value::Table(table) => field_as_single_line(&table, "err")?
                .unwrap_or_else(|| "ERR unknown error".to_owned()),
            Value::String(text) => {
                let text = text.to_string_lossy();
                match text
                    .strip_prefix(SANDBOX_POSITION)
                    .and_then(|rest| rest.split_once(": "))
                {
                    Some((_, message)) => format!("ERR {position}{message}"),
                    None => format!("ERR {text}"),
                }
            }
            other => format!("ERR {}", other.to_string()?),
        };
        text += &format!(" script: {}", String::from_utf8_lossy(digest));
        text += &line.map_or_else(String::new, |line| format!(", on {SCRIPT_NAME}:{line}."));
        Ok(Resp::Error(text))
    }
}

/// Converts a caught error to the value that a script would see in Redis. Fails if the script has reached a limit, so
/// that a script can't catch the limit error and keep running.
fn error_to_lua_value(lua: &Lua, budget: &ScriptBudget, error: Value) -> Result<Value> {
    let is_out_of_memory = match &error {
        Value::String(text) => *text == "not enough memory",
        Value::Error(error) => matches!(root_cause(error), Error::MemoryError(_)),
        _ => false,
    };
    if is_out_of_memory {
        budget.mark_exceeded(ScriptLimit::Memory);
    }
    budget.charge(4 * OPERATION_NS)?;
    let Value::Error(error) = &error else {
        return Ok(error);
    };
    match (root_cause(error), root_cause(error).downcast_ref()) {
        (_, Some(RaisedReply(text))) => single_field_table(lua, "err", &**text),
        (Error::RuntimeError(text), _) => lua.create_string(text).map(Value::String),
        (other, _) => lua
            .create_string(prefix_with_script_line(lua, &other.to_string()))
            .map(Value::String),
    }
}

fn root_cause(mut error: &Error) -> &Error {
    while let Error::CallbackError { cause, .. } = error {
        error = cause;
    }
    error
}

fn seed_random(call: &LibraryCall<'_>) -> Result<MultiValue> {
    call.lua
        .set_app_data(Rng::from_seed(call.number_argument(0)?.to_bits()));
    call.return_values(())
}

fn internal_error(error: Error) -> Resp {
    Resp::err(format_args!(
        "the script could not run, so nothing was changed: {}",
        root_cause(&error)
    ))
}
