//! Language-neutral values that are passed to and returned from the learner's code.

use serde_json::{Number, Value as Json, json};

use super::language::Language;

/// An argument or a return value of a call to the learner's code.
#[derive(Clone, Debug, PartialEq)]
pub enum Value {
    /// Python's `None` or Java's `null`.
    Nothing,
    /// A boolean.
    Bool(bool),
    /// An integer of up to 64 bits.
    Int(i128),
    /// A floating-point number.
    Float(f64),
    /// A string.
    Text(String),
    /// A byte string.
    Bytes(Vec<u8>),
    /// A list or a tuple. A record that the learner's code returns also becomes a list of its fields.
    List(Vec<Value>),
    /// A record argument, given as the name of a class in the learner's file and its fields. See
    /// [`record!`](crate::record).
    Record(&'static str, Vec<Value>),
    /// A map. In a map that the learner's code returns, the entries are sorted by key.
    Map(Vec<(Value, Value)>),
    /// A function argument that looks up its input in these key-value pairs.
    Lookup(Vec<(Value, Value)>),
    /// A reference to the object that a `new` step created [on](super::Step::on) this object number.
    Object(u64),
    /// A return value of any other type, as formatted by Python or Java.
    Other(String),
}

impl Value {
    /// Returns the string if this value is `Text`.
    #[must_use]
    pub fn text(&self) -> Option<&str> {
        match self {
            Self::Text(text) => Some(text),
            _ => None,
        }
    }

    /// Returns the integer if this value is an `Int`.
    #[must_use]
    pub fn int(&self) -> Option<i128> {
        match self {
            Self::Int(number) => Some(*number),
            _ => None,
        }
    }

    /// Returns the value as an `f64` if it is an `Int` or a `Float`.
    #[must_use]
    pub fn number(&self) -> Option<f64> {
        match self {
            Self::Int(number) => Some(*number as f64),
            Self::Float(number) => Some(*number),
            _ => None,
        }
    }

    /// Returns whether `answer` matches this expected value. Floats are compared to nine significant digits, because
    /// correct solutions can round differently.
    #[must_use]
    pub fn is_met_by(&self, answer: &Self) -> bool {
        match (self, answer) {
            (Self::Float(number), Self::Int(_) | Self::Float(_)) => {
                let off = (number - answer.number().unwrap_or(f64::NAN)).abs();
                off <= f64::max(1e-9 * number.abs(), 1e-12)
            }
            (Self::List(items) | Self::Record(_, items), Self::List(answers)) => {
                let mut pairs = items.iter().zip(answers);
                items.len() == answers.len() && pairs.all(|(item, answer)| item.is_met_by(answer))
            }
            _ => self.with_records_as_lists() == *answer,
        }
    }

    /// Returns the items of a list or the fields of a record.
    #[must_use]
    pub fn items(&self) -> Option<&[Self]> {
        match self {
            Self::List(items) | Self::Record(_, items) => Some(items),
            _ => None,
        }
    }

    /// Converts records to lists of their fields, which is the form in which the learner's code returns them.
    #[must_use]
    pub fn with_records_as_lists(&self) -> Self {
        let all = |pairs: &[(Self, Self)]| {
            let pairs = pairs
                .iter()
                .map(|(key, item)| (key.with_records_as_lists(), item.with_records_as_lists()));
            pairs.collect()
        };
        match self {
            Self::List(items) | Self::Record(_, items) => {
                Self::List(items.iter().map(Self::with_records_as_lists).collect())
            }
            Self::Map(pairs) => Self::Map(all(pairs)),
            other => other.clone(),
        }
    }

    /// Returns the strings if this value is a list of strings.
    #[must_use]
    pub fn texts(&self) -> Option<Vec<&str>> {
        match self {
            Self::List(items) => items.iter().map(Self::text).collect(),
            _ => None,
        }
    }

    /// Returns slightly simpler values for shrinking to try in place of this one, simplest first.
    pub(super) fn shrink_candidates(&self) -> Vec<Self> {
        let without = |len: usize| (0..len).rev();
        match self {
            Self::Int(number) => {
                let mut fewer = vec![0, 1, number / 2, number - number.signum()];
                fewer.dedup();
                let simpler = |other: &i128| other.unsigned_abs() < number.unsigned_abs();
                fewer.into_iter().filter(simpler).map(Self::Int).collect()
            }
            Self::Bytes(bytes) => {
                let halves = [0, bytes.len() / 2, bytes.len().saturating_sub(1)];
                let shorter = halves.into_iter().filter(|len| *len < bytes.len());
                shorter
                    .map(|len| Self::Bytes(bytes[..len].to_vec()))
                    .collect()
            }
            Self::List(items) => {
                let fewer = without(items.len()).map(|at| without_index(items, at));
                fewer
                    .chain(variants_with_one_item_shrunk(items))
                    .map(Self::List)
                    .collect()
            }
            Self::Record(name, fields) => variants_with_one_item_shrunk(fields)
                .map(|fields| Self::Record(name, fields))
                .collect(),
            Self::Map(pairs) => without(pairs.len())
                .map(|at| Self::Map(without_index(pairs, at)))
                .collect(),
            Self::Lookup(pairs) => without(pairs.len())
                .map(|at| Self::Lookup(without_index(pairs, at)))
                .collect(),
            _ => Vec::new(),
        }
    }

    pub(super) fn to_json(&self) -> Json {
        let pairs = |pairs: &[(Self, Self)]| -> Json {
            let pair = |(key, item): &(Self, Self)| json!([key.to_json(), item.to_json()]);
            pairs.iter().map(pair).collect()
        };
        match self {
            Self::Nothing => Json::Null,
            Self::Bool(truth) => json!(truth),
            Self::Int(number) => Number::from_i128(*number).map_or(Json::Null, Json::Number),
            Self::Float(number) => json!(number),
            Self::Text(text) | Self::Other(text) => json!(text),
            Self::Bytes(bytes) => json!({ "bytes": to_hex(bytes) }),
            Self::List(items) => items.iter().map(Self::to_json).collect(),
            Self::Record(name, fields) => {
                let fields: Json = fields.iter().map(Self::to_json).collect();
                json!({ "record": [name, fields] })
            }
            Self::Map(map) => json!({ "map": pairs(map) }),
            Self::Lookup(map) => json!({ "lookup": pairs(map) }),
            Self::Object(number) => json!({ "object": number }),
        }
    }

    pub(super) fn from_json(json: &Json) -> Self {
        match json {
            Json::Null => Self::Nothing,
            Json::Bool(truth) => Self::Bool(*truth),
            Json::Number(number) => match number.as_i128() {
                Some(number) => Self::Int(number),
                None => Self::Float(number.as_f64().unwrap_or(f64::NAN)),
            },
            Json::String(text) => Self::Text(text.clone()),
            Json::Array(items) => Self::List(items.iter().map(Self::from_json).collect()),
            Json::Object(object) => match object.iter().next() {
                Some((kind, Json::String(hex))) if kind == "bytes" => Self::Bytes(from_hex(hex)),
                Some((kind, Json::Array(pairs))) if kind == "map" => {
                    let pair = |pair: &Json| (Self::from_json(&pair[0]), Self::from_json(&pair[1]));
                    let mut pairs: Vec<_> = pairs.iter().map(pair).collect();
                    // Sort by key, because map iteration order differs between languages.
                    pairs.sort_by_cached_key(|(key, _)| key.code(Language::Python));
                    Self::Map(pairs)
                }
                Some((_, Json::String(text))) => Self::Other(text.clone()),
                _ => Self::Other(json.to_string()),
            },
        }
    }

    /// Formats the value as a source code expression in `language`.
    #[must_use]
    pub fn code(&self, language: Language) -> String {
        let is_python = language == Language::Python;
        let all = |items: &[Self]| join_with_commas(items.iter().map(|item| item.code(language)));
        let pairs =
            |pairs: &[(Self, Self)], colon: &str| {
                join_with_commas(pairs.iter().map(|(key, item)| {
                    format!("{}{colon}{}", key.code(language), item.code(language))
                }))
            };
        match self {
            Self::Nothing if is_python => "None".to_owned(),
            Self::Nothing => "null".to_owned(),
            Self::Bool(true) if is_python => "True".to_owned(),
            Self::Bool(false) if is_python => "False".to_owned(),
            Self::Bool(truth) => truth.to_string(),
            // Java requires the `L` suffix on a literal that doesn't fit in an `int`.
            Self::Int(number) if !is_python && i32::try_from(*number).is_err() => {
                format!("{}L", *number as i64)
            }
            Self::Int(number) => number.to_string(),
            Self::Float(number) => format!("{number:?}"),
            Self::Text(text) => string_literal(text),
            Self::Bytes(bytes) if is_python => format!("b\"{}\"", bytes.escape_ascii()),
            Self::Bytes(bytes) if bytes.iter().all(|byte| (b' '..=b'~').contains(byte)) => {
                format!("\"{}\".getBytes()", bytes.escape_ascii())
            }
            Self::Bytes(bytes) => {
                let bytes = bytes.iter().map(|byte| (*byte as i8).to_string());
                format!("new byte[] {{{}}}", join_with_commas(bytes))
            }
            Self::List(items) if is_python => format!("[{}]", all(items)),
            Self::List(items) => format!("List.of({})", all(items)),
            Self::Record(name, fields) if is_python => format!("{name}({})", all(fields)),
            Self::Record(name, fields) => format!("new {name}({})", all(fields)),
            Self::Map(map) if is_python => format!("{{{}}}", pairs(map, ": ")),
            Self::Map(map) => format!("Map.of({})", pairs(map, ", ")),
            Self::Lookup(map) if is_python => format!("{{{}}}.get", pairs(map, ": ")),
            Self::Lookup(map) => format!("Map.of({})::get", pairs(map, ", ")),
            Self::Object(number) => {
                let letter = number.saturating_sub(1) % 26;
                char::from(b'a' + letter as u8).to_string()
            }
            Self::Other(text) => text.clone(),
        }
    }

    /// Formats the value for a failure report. Lists and records are shown in square brackets in both languages.
    #[must_use]
    pub fn format_for_report(&self, language: Language) -> String {
        match self {
            Self::List(items) | Self::Record(_, items) => {
                format!(
                    "[{}]",
                    join_with_commas(items.iter().map(|item| item.format_for_report(language)))
                )
            }
            other => other.code(language),
        }
    }
}

fn without_index<T: Clone>(items: &[T], at: usize) -> Vec<T> {
    let mut fewer = items.to_vec();
    fewer.remove(at);
    fewer
}

/// Yields every variant of `items` in which exactly one item is simplified.
fn variants_with_one_item_shrunk(items: &[Value]) -> impl Iterator<Item = Vec<Value>> {
    items.iter().enumerate().flat_map(move |(at, item)| {
        let changed = move |other| {
            let mut items = items.to_vec();
            items[at] = other;
            items
        };
        item.shrink_candidates().into_iter().map(changed)
    })
}

fn join_with_commas(parts: impl Iterator<Item = String>) -> String {
    parts.collect::<Vec<_>>().join(", ")
}

/// Formats `text` as a double-quoted string literal. For printable text, the literal is valid in both Python and Java.
fn string_literal(text: &str) -> String {
    let mut quoted = String::from("\"");
    for c in text.chars() {
        match c {
            '"' | '\\' => quoted.extend(['\\', c]),
            c if c.is_control() => quoted.push_str(&format!("\\x{:02x}", u32::from(c))),
            c => quoted.push(c),
        }
    }
    quoted.push('"');
    quoted
}

fn to_hex(bytes: &[u8]) -> String {
    bytes.iter().map(|byte| format!("{byte:02x}")).collect()
}

fn from_hex(text: &str) -> Vec<u8> {
    let digits = text.as_bytes().chunks(2);
    let byte = |pair: &[u8]| u8::from_str_radix(core::str::from_utf8(pair).ok()?, 16).ok();
    digits.filter_map(byte).collect()
}

impl From<&str> for Value {
    fn from(text: &str) -> Self {
        Self::Text(text.to_owned())
    }
}

impl From<String> for Value {
    fn from(text: String) -> Self {
        Self::Text(text)
    }
}

impl From<&[u8]> for Value {
    fn from(bytes: &[u8]) -> Self {
        Self::Bytes(bytes.to_vec())
    }
}

impl<const N: usize> From<&[u8; N]> for Value {
    fn from(bytes: &[u8; N]) -> Self {
        Self::Bytes(bytes.to_vec())
    }
}

impl From<bool> for Value {
    fn from(truth: bool) -> Self {
        Self::Bool(truth)
    }
}

impl From<f64> for Value {
    fn from(number: f64) -> Self {
        Self::Float(number)
    }
}

impl<T: Into<Value>> From<Vec<T>> for Value {
    fn from(items: Vec<T>) -> Self {
        Self::List(items.into_iter().map(Into::into).collect())
    }
}

impl<T: Into<Value>> From<Option<T>> for Value {
    fn from(item: Option<T>) -> Self {
        item.map_or(Self::Nothing, Into::into)
    }
}

macro_rules! from_integers {
    ($($integer:ty),*) => {
        $(impl From<$integer> for Value {
            fn from(number: $integer) -> Self {
                Self::Int(number as i128)
            }
        })*
    };
}

from_integers!(i32, i64, u32, u64, usize);

#[cfg(test)]
mod tests {
    use super::{Language, Value};

    #[test]
    fn values_are_rendered_as_python_and_java_literals() {
        let table = [
            (Value::from("a\"b"), "\"a\\\"b\"", "\"a\\\"b\""),
            (Value::from(b"cart"), "b\"cart\"", "\"cart\".getBytes()"),
            (
                Value::from(b"\xff\x00"),
                "b\"\\xff\\x00\"",
                "new byte[] {-1, 0}",
            ),
            // Non-ASCII bytes are shown as bytes, even if they are valid UTF-8.
            (
                Value::from(b"\xce\x9d"),
                "b\"\\xce\\x9d\"",
                "new byte[] {-50, -99}",
            ),
            (Value::from(u64::MAX), "18446744073709551615", "-1L"),
            (Value::from(vec![1, 2]), "[1, 2]", "List.of(1, 2)"),
            (Value::Nothing, "None", "null"),
            (Value::from(true), "True", "true"),
            (
                Value::Lookup(vec![("n1".into(), "a".into())]),
                "{\"n1\": \"a\"}.get",
                "Map.of(\"n1\", \"a\")::get",
            ),
            (
                crate::record!("Reply", "n1", 3, None::<&str>),
                "Reply(\"n1\", 3, None)",
                "new Reply(\"n1\", 3, null)",
            ),
        ];
        for (value, python, java) in table {
            assert_eq!(value.code(Language::Python), python);
            assert_eq!(value.code(Language::Java), java);
        }
    }

    #[test]
    fn values_round_trip_through_json() {
        let map = vec![(Value::from("a"), Value::from(b"\x00\xfe"))];
        for value in [
            Value::Nothing,
            Value::from(u64::MAX),
            Value::from(-7),
            Value::from(0.25),
            Value::from(vec!["a", "ü"]),
            Value::Map(map),
        ] {
            assert_eq!(Value::from_json(&value.to_json()), value);
        }
    }

    #[test]
    fn answers_are_compared_by_field_with_a_floating_point_tolerance() {
        let plan = crate::record!("Plan", 9, 0.3);
        let answer = |fill: f64| Value::List(vec![9.into(), fill.into()]);
        assert!(plan.is_met_by(&answer(0.1 + 0.2)));
        assert!(!plan.is_met_by(&answer(0.300_001)));
        assert!(Value::from(2.0).is_met_by(&2.into()));
        assert!(!Value::from(2).is_met_by(&2.5.into()));
    }

    #[test]
    fn shrinking_a_value_terminates() {
        let zones = vec![("n1".into(), "a".into()), ("n2".into(), "b".into())];
        let record = crate::record!("Reply", 5, vec![1, 2]);
        let lists = Value::from(vec![vec![1, 2], vec![3]]);
        for mut value in [
            Value::from(-50),
            Value::from(b"cart"),
            Value::Lookup(zones),
            record,
            lists,
        ] {
            let mut steps = 0;
            while let Some(simpler) = value.shrink_candidates().pop() {
                value = simpler;
                steps += 1;
                assert!(steps <= 50, "{value:?}");
            }
            assert!(steps > 0);
        }
    }
}
