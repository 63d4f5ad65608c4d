//! A durability model for stores under power failures. The store must act as a plain map, except that an interrupted
//! call may or may not take effect.
//!
//! The model tracks `put(key, value)`, `delete(key)` and `get(key)`. No other call may change a value. A call that a
//! power failure interrupted returns [`CUT`].

use core::ops::RangeInclusive;
use std::collections::BTreeMap;

use super::form::{Done, Wrong};
use super::value::Value;

/// The result that an adapter returns for a call that a power failure interrupted.
pub(super) const CUT: &str = "power cut";

/// The set of values that each key may legally have.
#[derive(Debug, Default)]
pub(super) struct DurabilityModel<'a> {
    keys: BTreeMap<&'a [u8], KeyState>,
}

#[derive(Debug)]
struct KeyState {
    may_be: Vec<Option<Vec<u8>>>,
    /// The index of the last call that wrote or read this key.
    by: usize,
}

impl<'a> DurabilityModel<'a> {
    /// Replays the calls, validates each `get`, and returns the possible values of every key.
    ///
    /// # Errors
    /// Returns [`Wrong`] if a `get` returned a value that the key can't have.
    pub(super) fn from_calls(done: &'a [Done]) -> Result<Self, Wrong> {
        let mut store = Self::default();
        for (at, Done { step, answer }) in done.iter().enumerate() {
            let [Value::Bytes(key), value @ ..] = step.with.as_slice() else {
                continue;
            };
            let known = store.keys.entry(key).or_insert_with(|| KeyState {
                may_be: vec![None],
                by: 0,
            });
            match step.method {
                "put" | "delete" => {
                    if answer.text() != Some(CUT) {
                        known.may_be.clear();
                    }
                    known.may_be.push(value.first().and_then(to_bytes));
                    known.by = at;
                }
                "get" => {
                    let found = to_bytes(answer);
                    if !known.may_be.contains(&found) {
                        return Err(known.wrong_value_error(&done[known.by..at], key));
                    }
                    // Once a read has observed a value, that value must persist.
                    known.may_be = vec![found];
                    known.by = at;
                }
                _ => {}
            }
        }
        Ok(store)
    }

    /// Returns the minimum and maximum possible number of live keys.
    pub(super) fn live_key_count_range(&self) -> RangeInclusive<usize> {
        let surely = |known: &&KeyState| known.may_be.iter().all(Option::is_some);
        let perhaps = |known: &&KeyState| known.may_be.iter().any(Option::is_some);
        self.keys.values().filter(surely).count()..=self.keys.values().filter(perhaps).count()
    }
}

impl KeyState {
    /// Explains why a `get` returned the wrong value. `since` starts at the last call that wrote or read the key.
    fn wrong_value_error(&self, since: &[Done], key: &[u8]) -> Wrong {
        let key = String::from_utf8_lossy(key);
        let opened =
            |done: &&Done| done.step.method == "restart" || done.answer.text() == Some(CUT);
        let opened = match since.iter().rfind(opened) {
            Some(Done { step, .. }) if step.method == "restart" => {
                " Then the store was restarted.".to_owned()
            }
            Some(Done { step, .. }) => format!(" Then the power failed during `{}`.", step.method),
            None => String::new(),
        };
        let value = |value: &Option<Vec<u8>>| match value {
            Some(value) => String::from_utf8_lossy(value).into_owned(),
            None => "no value".to_owned(),
        };
        let explanation = match (
            self.may_be.as_slice(),
            since.first().map(|done| done.step.method),
        ) {
            ([only], Some("get")) => {
                format!("The previous `get` of {key} returned {}.", value(only))
            }
            ([None], Some("delete")) => {
                format!("{key} was deleted, and the delete was acknowledged.")
            }
            ([None], _) => format!("{key} was never written."),
            ([only], _) => format!(
                "{key} was set to {}, and the write was acknowledged.",
                value(only)
            ),
            (several, _) => {
                let several: Vec<String> = several.iter().map(value).collect();
                format!("A `get` of {key} must return {}.", several.join(" or "))
            }
        };
        let was_deleted = since
            .first()
            .is_some_and(|done| done.step.method == "delete");
        match self.may_be.as_slice() {
            [None] if was_deleted && !opened.is_empty() => Wrong::answer(
                Value::Nothing,
                format!(
                    "{explanation}{opened} Check that `delete` writes a tombstone to disk, and that the tombstone \
                     still hides the old value when the store is opened."
                ),
            ),
            [only] => Wrong::answer(only.as_deref(), explanation + &opened),
            _ => Wrong::rule(explanation + &opened),
        }
    }
}

fn to_bytes(value: &Value) -> Option<Vec<u8>> {
    match value {
        Value::Bytes(value) => Some(value.clone()),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Step;
    use crate::call;

    fn completed_call(step: Step, answer: impl Into<Value>) -> Done {
        Done {
            step,
            answer: answer.into(),
        }
    }

    #[test]
    fn an_interrupted_put_is_indeterminate_until_the_first_read() {
        let put = |value: &[u8]| call!("put", b"a", value);
        let mut calls = vec![
            completed_call(put(b"1"), Value::Nothing),
            completed_call(put(b"2"), CUT),
        ];
        for (seen, is_right) in [(b"1", true), (b"2", true), (b"3", false)] {
            calls.truncate(2);
            calls.push(completed_call(call!("get", b"a"), &seen[..]));
            assert_eq!(DurabilityModel::from_calls(&calls).is_ok(), is_right);
            // A second read must return the same value as the first.
            calls.push(completed_call(call!("get", b"a"), &b"1"[..]));
            assert_eq!(DurabilityModel::from_calls(&calls).is_ok(), seen == b"1");
        }
    }

    #[test]
    fn a_key_may_or_may_not_exist_after_an_interrupted_delete() {
        let calls = [
            completed_call(call!("put", b"a", b"1"), Value::Nothing),
            completed_call(call!("put", b"b", b"1"), Value::Nothing),
            completed_call(call!("delete", b"a"), CUT),
        ];
        let store = DurabilityModel::from_calls(&calls).unwrap();
        assert_eq!(store.live_key_count_range(), 1..=2);
    }
}
