//! Converts between RESP replies and Lua values, by the rules in Redis's "Lua API reference".

use bytes::Bytes;
use mlua::{IntoLua, Lua, Result, Table, Value};

use super::budget::{ScriptBudget, VALUE_NS};
use super::library::{NESTING_MAX, as_number, format_number};
use crate::resp::{Protocol, Resp};

/// Converts values for a script that has chosen a protocol version with `redis.setresp`.
pub(super) struct ReplyConverter<'a> {
    pub(super) lua: &'a Lua,
    pub(super) budget: &'a ScriptBudget,
    pub(super) protocol: Protocol,
}

/// Creates a table with one field, such as `{ok = "OK"}`.
pub(super) fn single_field_table(lua: &Lua, tag: &str, value: impl IntoLua) -> Result<Value> {
    lua.create_table_from([(tag, value)]).map(Value::Table)
}

/// Returns a field of a table if it is a string, as one line of text.
pub(super) fn field_as_single_line(table: &Table, name: &str) -> Result<Option<String>> {
    Ok(table
        .raw_get::<Value>(name)?
        .as_string()
        .map(|text| text.to_string_lossy().replace(['\r', '\n'], " ")))
}

impl ReplyConverter<'_> {
    pub(super) fn to_lua(&self, reply: &Resp) -> Result<Value> {
        self.budget.charge(VALUE_NS)?;
        let lua = self.lua;
        match (reply, self.protocol) {
            (Resp::Status(text), _) => single_field_table(lua, "ok", &**text),
            (Resp::Error(text), _) => single_field_table(lua, "err", &**text),
            (Resp::Integer(number), _) => Ok(Value::Number(*number as f64)),
            (Resp::Bulk(bytes), _) => lua.create_string(bytes).map(Value::String),
            (Resp::Double(number), Protocol::Resp2) => format_number(*number, 17).into_lua(lua),
            (Resp::Double(number), Protocol::Resp3) => single_field_table(lua, "double", *number),
            (Resp::Nil | Resp::NilArray, Protocol::Resp2) => Ok(Value::Boolean(false)),
            (Resp::Nil | Resp::NilArray, Protocol::Resp3) => Ok(Value::Nil),
            (Resp::Set(members), Protocol::Resp3) => {
                let table = lua.create_table()?;
                members
                    .iter()
                    .try_for_each(|member| table.raw_set(self.to_lua(member)?, true))?;
                single_field_table(lua, "set", table)
            }
            (Resp::Array(items) | Resp::Set(items), _) => {
                self.sequence_to_lua(items, |item| self.to_lua(item))
            }
            (Resp::Map(pairs) | Resp::Pairs(pairs), Protocol::Resp2) => {
                self.sequence_to_lua(pairs.as_flattened(), |item| self.to_lua(item))
            }
            (Resp::Map(pairs), Protocol::Resp3) => {
                let table = lua.create_table()?;
                pairs.iter().try_for_each(|[key, value]| {
                    table.raw_set(self.to_lua(key)?, self.to_lua(value)?)
                })?;
                single_field_table(lua, "map", table)
            }
            (Resp::Pairs(pairs), Protocol::Resp3) => self.sequence_to_lua(pairs, |pair| {
                self.sequence_to_lua(pair, |item| self.to_lua(item))
            }),
        }
    }

    pub(super) fn sequence_to_lua<T>(
        &self,
        items: &[T],
        convert: impl Fn(&T) -> Result<Value>,
    ) -> Result<Value> {
        let table = self.lua.create_table_with_capacity(items.len(), 0)?;
        for (index, item) in items.iter().enumerate() {
            table.raw_seti(index + 1, convert(item)?)?;
        }
        Ok(Value::Table(table))
    }

    /// Converts a script's result. `bytes` accumulates the size of the reply, which can be much larger than the result
    /// because tables can share their contents.
    pub(super) fn to_reply(&self, value: &Value, depth: usize, bytes: &mut usize) -> Result<Resp> {
        self.budget.charge(VALUE_NS)?;
        let reply = match (value, as_number(value)) {
            // Redis casts to an integer in C, which gives the lowest integer for any number that is out of range.
            (_, Some(number)) => Resp::Integer(if number < i64::MAX as f64 {
                number as i64
            } else {
                i64::MIN
            }),
            (Value::String(text), _) => Resp::Bulk(Bytes::copy_from_slice(&text.as_bytes())),
            (Value::Boolean(holds), _) if self.protocol == Protocol::Resp3 => Resp::from(*holds),
            (Value::Boolean(true), _) => Resp::Integer(1),
            (Value::Table(_), _) if depth == NESTING_MAX => Resp::err("reached lua stack limit"),
            (Value::Table(table), _) => match Self::table_to_scalar_reply(table)? {
                Some(reply) => reply,
                None => return self.table_to_collection_reply(table, depth, bytes),
            },
            _ => Resp::Nil,
        };
        *bytes += reply.bytes()
            + if let Resp::Status(text) = &reply {
                text.len()
            } else {
                0
            };
        self.budget.check_buffer_size(*bytes)?;
        Ok(reply)
    }

    fn table_to_scalar_reply(table: &Table) -> Result<Option<Resp>> {
        Ok(if let Some(text) = field_as_single_line(table, "err")? {
            Some(Resp::Error(text))
        } else if let Value::String(text) = table.raw_get("ok")? {
            Some(Resp::status_from_bytes(&text.as_bytes()))
        } else if let Some(number) = as_number(&table.raw_get("double")?) {
            Some(Resp::Double(number))
        } else if let Some(digits) = field_as_single_line(table, "big_number")? {
            Some(Resp::Bulk(digits.into()))
        } else if let Value::Table(verbatim) = table.raw_get("verbatim_string")? {
            let text: Value = verbatim.raw_get("string")?;
            text.as_string()
                .map(|text| Resp::Bulk(Bytes::copy_from_slice(&text.as_bytes())))
        } else {
            None
        })
    }

    fn table_to_collection_reply(
        &self,
        table: &Table,
        depth: usize,
        bytes: &mut usize,
    ) -> Result<Resp> {
        self.budget.charge(8 * VALUE_NS)?;
        let mut convert = |value: Value| self.to_reply(&value, depth + 1, bytes);
        if let Value::Table(map) = table.raw_get("map")? {
            let pairs = map
                .pairs()
                .map(|pair| pair.and_then(|(key, value)| Ok([convert(key)?, convert(value)?])));
            return pairs.collect::<Result<_>>().map(Resp::Map);
        }
        if let Value::Table(set) = table.raw_get("set")? {
            return set
                .pairs::<Value, Value>()
                .map(|pair| convert(pair?.0))
                .collect::<Result<_>>()
                .map(Resp::Set);
        }
        table
            .sequence_values()
            .map(|item| convert(item?))
            .collect::<Result<_>>()
            .map(Resp::Array)
    }
}
