//! Parses the `if=` setting, which lists the conditions of a compare-and-set write.

use super::request::Variable;
use super::words::{ArgumentCursor, Parsed, parse_variable};
use crate::node::Condition;
use crate::syntax::Assignment;
use crate::values::count;

/// A compare-and-set condition as written in a script, before variables are resolved.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum ScriptCondition {
    /// A literal condition that uses no variable.
    Holds(Condition),
    /// A condition on the version stored in a variable, written as `version:$c`.
    VersionOf(Variable),
}

/// Parses a comma-separated list of the conditions `absent`, `exists`, `version:3`, `version:$c` and `value:milk`. The
/// word `any` means no conditions. `value:` consumes the rest of the text, so the value may contain commas.
pub(super) fn parse_conditions(
    words: &ArgumentCursor<'_>,
    setting: &Assignment,
) -> Parsed<Vec<ScriptCondition>> {
    let wrong = |message: String| {
        let column = setting.value.column;
        words.place.error(column, format!("if: {message}"))
    };
    let mut left = setting.value.bytes.as_slice();
    if left == b"any" {
        return Ok(Vec::new());
    }
    let mut found = Vec::new();
    loop {
        if let Some(value) = left.strip_prefix(b"value:") {
            found.push(ScriptCondition::Holds(Condition::Value(
                value.to_vec().into(),
            )));
            return Ok(found);
        }
        let (one, rest) = match left.iter().position(|byte| *byte == b',') {
            Some(at) => (&left[..at], Some(&left[at + 1..])),
            None => (left, None),
        };
        let one = String::from_utf8_lossy(one);
        found.push(match one.as_ref() {
            "absent" => ScriptCondition::Holds(Condition::Absent),
            "exists" => ScriptCondition::Holds(Condition::Exists),
            "any" => return Err(wrong("'any' cannot be combined with other conditions".to_owned())),
            other => match other.strip_prefix("version:") {
                Some(text) if text.starts_with('$') => {
                    let name = parse_variable(text).map_err(wrong)?;
                    ScriptCondition::VersionOf((name, setting.value.column))
                }
                Some(text) => ScriptCondition::Holds(Condition::Version(count(text).map_err(wrong)?)),
                None => {
                    return Err(wrong(format!(
                        "'{other}' is not a condition: use absent, exists, version:3, version:$c, value:milk or any"
                    )));
                }
            },
        });
        match rest {
            Some(rest) => left = rest,
            None => return Ok(found),
        }
    }
}
