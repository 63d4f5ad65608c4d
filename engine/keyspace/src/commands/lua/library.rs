//! What the Lua libraries that are written in Rust have in common: argument checks, error positions and costs.

use std::rc::Rc;

use mlua::{Error, IntoLuaMulti, Lua, LuaString, MultiValue, Result, Table, Value};

use super::budget::{ScriptBudget, ScriptLimit, VALUE_NS};

/// The name of a script in error messages.
pub(super) const SCRIPT_NAME: &str = "@user_script";
/// The maximum nesting of the tables that are encoded, decoded or returned. Each level takes some of the thread's stack.
pub(super) const NESTING_MAX: usize = 128;
/// The maximum number of values that a function returns. Lua's stack has room for 8,000.
pub(super) const RESULTS_MAX: usize = 7000;

pub(super) type LibraryFn = fn(&LibraryCall<'_>) -> Result<MultiValue>;

/// One call from a script to a library function. Argument indexes start at 0.
pub(super) struct LibraryCall<'a> {
    pub(super) lua: &'a Lua,
    pub(super) budget: &'a ScriptBudget,
    pub(super) arguments: MultiValue,
    name: &'static str,
}

impl LibraryCall<'_> {
    pub(super) fn value_argument(&self, index: usize) -> Value {
        self.arguments.get(index).cloned().unwrap_or(Value::Nil)
    }

    pub(super) fn string_argument(&self, index: usize) -> Result<LuaString> {
        self.lua
            .coerce_string(self.value_argument(index))?
            .ok_or_else(|| self.type_error(index, "string"))
    }

    pub(super) fn number_argument(&self, index: usize) -> Result<f64> {
        self.lua
            .coerce_number(self.value_argument(index))?
            .ok_or_else(|| self.type_error(index, "number"))
    }

    pub(super) fn integer_argument_or(&self, index: usize, default: i64) -> Result<i64> {
        match self.value_argument(index) {
            Value::Nil => Ok(default),
            _ => Ok(self.number_argument(index)? as i64),
        }
    }

    pub(super) fn bad_argument_error(&self, index: usize, why: &str) -> Error {
        Error::runtime(format!(
            "bad argument #{} to '{}' ({why})",
            index + 1,
            self.name
        ))
    }

    fn type_error(&self, index: usize, kind: &str) -> Error {
        let got = self.arguments.get(index).map_or("no value", type_name);
        self.bad_argument_error(index, &format!("{kind} expected, got {got}"))
    }

    pub(super) fn return_values(&self, values: impl IntoLuaMulti) -> Result<MultiValue> {
        values.into_lua_multi(self.lua)
    }

    /// Creates a Lua string, and charges for copying it.
    pub(super) fn new_string(&self, bytes: &[u8]) -> Result<Value> {
        self.budget.charge(VALUE_NS + bytes.len() / 4)?;
        self.lua.create_string(bytes).map(Value::String)
    }
}

/// Creates a table of functions.
pub(super) fn create_library(
    lua: &Lua,
    budget: &Rc<ScriptBudget>,
    functions: &[(&'static str, LibraryFn)],
) -> Result<Table> {
    let table = lua.create_table()?;
    for &(name, run) in functions {
        let budget = Rc::clone(budget);
        let function = lua.create_function(move |lua, arguments: MultiValue| {
            budget.charge(VALUE_NS * (1 + arguments.len()))?;
            run(&LibraryCall {
                lua,
                budget: &budget,
                arguments,
                name,
            })
            .map_err(|error| match error {
                Error::RuntimeError(why) => Error::runtime(prefix_with_script_line(lua, &why)),
                Error::MemoryError(_) => {
                    budget.mark_exceeded(ScriptLimit::Memory);
                    error
                }
                _ => error,
            })
        })?;
        table.raw_set(name, function)?;
    }
    Ok(table)
}

/// Returns the line of the script that is running.
pub(super) fn current_script_line(lua: &Lua) -> Option<usize> {
    // Only a few frames of library code can be above the script's own.
    (0..8).find_map(|level| {
        lua.inspect_stack(level, |frame| {
            frame
                .current_line()
                .filter(|_| frame.source().source.as_deref() == Some(SCRIPT_NAME))
        })?
    })
}

/// Puts the script's current line in front of an error message, as Lua does.
pub(super) fn prefix_with_script_line(lua: &Lua, message: &str) -> String {
    current_script_line(lua).map_or_else(
        || message.to_owned(),
        |line| format!("user_script:{line}: {message}"),
    )
}

/// Returns what Lua's `type` function returns.
pub(super) fn type_name(value: &Value) -> &'static str {
    match value {
        Value::Integer(_) => "number",
        Value::LightUserData(_) => "userdata",
        _ => value.type_name(),
    }
}

/// Returns a value if it is a number. Lua 5.1 has one type of number, which mlua presents as two.
pub(super) fn as_number(value: &Value) -> Option<f64> {
    match value {
        Value::Integer(number) => Some(*number as f64),
        Value::Number(number) => Some(*number),
        _ => None,
    }
}

/// Returns a table's number of keys, and its highest key if all keys are positive integers.
pub(super) fn key_count_and_max_index(
    table: &Table,
    budget: &ScriptBudget,
) -> Result<(usize, Option<usize>)> {
    let (mut count, mut highest) = (0, Some(0));
    table.for_each(|key: Value, _: Value| {
        count += 1;
        highest = match key {
            Value::Integer(index @ 1..) => {
                highest.map(|highest: usize| highest.max(index as usize))
            }
            _ => None,
        };
        budget.charge(VALUE_NS)
    })?;
    Ok((count, highest))
}

/// Formats a number as C's `printf("%.*g", digits, number)` does.
pub(super) fn format_number(number: f64, digits: usize) -> String {
    let scientific = format!("{number:.*e}", digits - 1);
    let Some((mantissa, Ok(exponent))) = scientific
        .split_once('e')
        .map(|(left, right)| (left, right.parse::<i64>()))
    else {
        return scientific.to_ascii_lowercase();
    };
    let trimmed = |text: &str| match text.contains('.') {
        true => text.trim_end_matches('0').trim_end_matches('.').to_owned(),
        false => text.to_owned(),
    };
    match (-4..digits as i64).contains(&exponent) {
        true => trimmed(&format!(
            "{number:.*}",
            (digits as i64 - 1 - exponent) as usize
        )),
        false => format!("{}e{exponent:+03}", trimmed(mantissa)),
    }
}
