//! Logs the calls to the learner's code during a replay, and picks the ones that explain each step.

use std::collections::BTreeSet;

use serde::Serialize;

use crate::catalogue::Exercise;
use crate::failure::truncate;
use crate::form::Step;
use crate::harness::{Raised, Reply};
use crate::java_file::JavaFile;
use crate::language::Language;
use crate::value::Value;

/// The most calls to one part that are kept for a step. Later ones are only counted.
const CALLS_KEPT_MAX: usize = 2_000;
/// The most calls that a step shows, apart from one that stops the run.
const CALLS_SHOWN_MAX: usize = 6;
/// The most calls that one entry of a step's `calls` selects.
const SIMILAR_CALLS_MAX: usize = 3;
/// The most items of a collection that an argument shows, and that a result shows.
const ARGUMENT_ITEMS_MAX: usize = 3;
const RESULT_ITEMS_MAX: usize = 8;
/// The most characters of a call, of a result and of a printed line.
const TEXT_CHARS_MAX: usize = 240;
/// The most printed lines that a step shows for each part.
const PRINTED_LINES_MAX: usize = 10;

const ELLIPSIS: &str = "...";

/// A call to the learner's code, in their language.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct ShownCall {
    /// The call as an expression, or as an assignment if it creates an object.
    pub code: String,
    /// What it returned, or why it didn't. It is empty if the call returned nothing.
    pub result: String,
    /// Whether it stopped the run.
    pub is_wrong: bool,
}

/// What the learner's code did during one step.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct StepCalls {
    /// A sentence that counts the calls of each method.
    pub summary: String,
    /// The calls that explain the step, in their order.
    pub shown: Vec<ShownCall>,
    /// The first lines that the code printed.
    pub printed: Vec<String>,
}

#[derive(Clone, Debug)]
struct LoggedCall {
    method: &'static str,
    /// Its arguments, followed by its result.
    values: Vec<Value>,
    /// The numbers of its receiver and of the objects among its arguments.
    objects: Vec<u64>,
    shown: ShownCall,
}

/// The calls to one part since the last step.
#[derive(Debug)]
pub(crate) struct CallLog {
    exercise: &'static Exercise,
    language: Language,
    /// The enums that a Java solution returns. It has none for Python.
    enums: JavaFile,
    /// Whether the calls come from the replay's own measurements, which the cluster didn't need.
    pub(super) is_muted: bool,
    /// The number of calls of each method, in the order of their first calls.
    counts: Vec<(String, usize)>,
    kept: Vec<LoggedCall>,
    /// The latest call, even if it is muted or past the limit.
    latest: Option<ShownCall>,
    printed: Vec<String>,
    unprinted_lines: u64,
}

impl CallLog {
    pub(super) fn new(exercise: &'static Exercise, language: Language) -> Self {
        Self {
            exercise,
            language,
            enums: match language {
                Language::Python => JavaFile::default(),
                Language::Java => exercise.parse_java_starter(),
            },
            is_muted: false,
            counts: Vec::new(),
            kept: Vec::new(),
            latest: None,
            printed: Vec::new(),
            unprinted_lines: 0,
        }
    }

    pub(crate) fn record(&mut self, step: &Step, reply: &Reply) {
        let shown = ShownCall {
            code: truncate(&self.format_call(step), TEXT_CHARS_MAX),
            result: truncate(&self.format_result(step, &reply.answer), TEXT_CHARS_MAX),
            is_wrong: false,
        };
        self.latest = Some(shown.clone());
        if self.is_muted {
            return;
        }
        let method = match (step.method, &self.exercise.card.class) {
            ("new", Some(class)) => class.clone(),
            (method, _) => self.language.convert_identifier(method),
        };
        match self.counts.iter_mut().find(|(name, _)| *name == method) {
            Some((_, count)) => *count += 1,
            None => self.counts.push((method, 1)),
        }
        if self.kept.len() < CALLS_KEPT_MAX {
            let arguments = step.with.iter().filter_map(|argument| match argument {
                Value::Object(number) => Some(*number),
                _ => None,
            });
            self.kept.push(LoggedCall {
                method: step.method,
                values: step.with.iter().chain(&reply.answer).cloned().collect(),
                objects: [step.on].into_iter().chain(arguments).collect(),
                shown,
            });
        }
        self.unprinted_lines += reply.more;
        for line in reply.printed.lines() {
            match self.printed.len() < PRINTED_LINES_MAX {
                true => self.printed.push(truncate(line, TEXT_CHARS_MAX)),
                false => self.unprinted_lines += 1,
            }
        }
    }

    /// Names an object after its class and its number, as in `merkle3`.
    fn object_name(&self, number: u64) -> String {
        let stem = self.exercise.card.receiver_name(0, self.language);
        format!("{stem}{number}")
    }

    fn format_call(&self, step: &Step) -> String {
        let (card, language) = (&self.exercise.card, self.language);
        let arguments = step.with.iter().map(|argument| match argument {
            Value::Object(number) => self.object_name(*number),
            other => merge_ellipses(&shorten(other, ARGUMENT_ITEMS_MAX).code(language)),
        });
        let arguments = Vec::from_iter(arguments).join(", ");
        let (object, method) = (
            self.object_name(step.on),
            language.convert_identifier(step.method),
        );
        match (step.method, &card.class, language) {
            (_, None, _) => format!("{method}({arguments})"),
            ("new", Some(class), Language::Python) => format!("{object} = {class}({arguments})"),
            ("new", Some(class), Language::Java) => format!("{object} = new {class}({arguments})"),
            _ => format!("{object}.{method}({arguments})"),
        }
    }

    fn format_result(&self, step: &Step, answer: &Result<Value, Raised>) -> String {
        match (answer, self.language) {
            (Ok(Value::Nothing), _) => String::new(),
            (Ok(value), language) => {
                let text = self.exercise.format_result(
                    step.method,
                    &shorten(value, RESULT_ITEMS_MAX),
                    language,
                );
                self.enums.substitute_enum_constants(&merge_ellipses(&text))
            }
            (Err(Raised::Exception { text, .. }), Language::Python) => format!("raised {text}"),
            (Err(Raised::Exception { text, .. }), Language::Java) => format!("threw {text}"),
            (Err(Raised::Stuck { .. }), _) => "did not finish".to_owned(),
            (Err(Raised::Gone { .. }), _) => "terminated the process".to_owned(),
        }
    }

    /// Returns the calls so far, and starts again.
    pub(super) fn take(&mut self) -> Self {
        let empty = Self::new(self.exercise, self.language);
        core::mem::replace(self, empty)
    }

    /// Returns the indices of the calls that an entry of a step's `calls` selects. Those with a new result come first.
    fn find_calls(&self, entry: &str) -> Vec<usize> {
        let (method, word) = entry
            .split_once(' ')
            .map_or((entry, None), |(method, word)| (method, Some(word)));
        let (mut calls, mut results, mut found) = (BTreeSet::new(), BTreeSet::new(), Vec::new());
        for (index, call) in self.kept.iter().enumerate() {
            let ShownCall { code, result, .. } = &call.shown;
            // Without a result, the same call to another object shows nothing new.
            let code = match result.is_empty() {
                true => code.split_once('(').map_or("", |it| it.1),
                false => code.as_str(),
            };
            let has_word = word.is_none_or(|word| call.values.iter().any(|it| mentions(it, word)));
            if call.method == method && has_word && calls.insert((code, result)) {
                found.push((!results.insert(result), index));
            }
        }
        found.sort_unstable();
        found
            .into_iter()
            .map(|(_, index)| index)
            .take(SIMILAR_CALLS_MAX)
            .collect()
    }

    /// Picks the calls that the `wanted` entries select, with their objects' constructors if those have arguments.
    /// The entries take turns.
    fn pick_calls(&self, wanted: &[String]) -> Vec<ShownCall> {
        let mut ranked = Vec::from_iter(
            wanted
                .iter()
                .flat_map(|it| self.find_calls(it).into_iter().enumerate()),
        );
        ranked.sort_by_key(|(rank, _)| *rank);
        let mut picked = BTreeSet::new();
        for (_, index) in ranked {
            let objects = &self.kept[index].objects;
            let calls = self.kept.iter().enumerate();
            let constructors = calls.filter(|(_, it)| {
                it.method == "new" && it.values.len() > 1 && objects.contains(&it.objects[0])
            });
            let mut more = picked.clone();
            more.extend(constructors.map(|(index, _)| index).chain([index]));
            if more.len() <= CALLS_SHOWN_MAX {
                picked = more;
            }
        }
        picked
            .into_iter()
            .map(|index| self.kept[index].shown.clone())
            .collect()
    }
}

/// Returns whether `value` is `word`, or a list or record that contains it.
fn mentions(value: &Value, word: &str) -> bool {
    match value {
        Value::Text(text) => text == word,
        Value::Bytes(bytes) => bytes == word.as_bytes(),
        other => other
            .items()
            .unwrap_or_default()
            .iter()
            .any(|it| mentions(it, word)),
    }
}

impl StepCalls {
    /// Sums up the logs of all parts, and shows the `wanted` calls to the exercise called `about`. `failed` is the index of
    /// the part whose latest call stopped the run.
    pub(super) fn from_logs(
        logs: &[CallLog],
        about: &str,
        wanted: &[String],
        failed: Option<usize>,
    ) -> Self {
        let log = logs.iter().find(|log| log.exercise.card.id == about);
        let mut shown = log.map(|it| it.pick_calls(wanted)).unwrap_or_default();
        if let Some(latest) = failed.and_then(|part| logs[part].latest.clone()) {
            shown.retain(|it| *it != latest);
            shown.push(ShownCall {
                is_wrong: true,
                ..latest
            });
        }
        let mut printed = Vec::from_iter(logs.iter().flat_map(|it| it.printed.clone()));
        match logs.iter().map(|it| it.unprinted_lines).sum::<u64>() {
            0 => {}
            1 => printed.push("... and 1 more line".to_owned()),
            lines => printed.push(format!("... and {lines} more lines")),
        }
        Self {
            summary: summarize(logs, !shown.is_empty()),
            shown,
            printed,
        }
    }
}

/// Counts the calls of each method or, if there are several parts, of each file.
fn summarize(logs: &[CallLog], shows_calls: bool) -> String {
    let count_all = |log: &CallLog| {
        let file = log.exercise.card.file(log.language).to_owned();
        (file, log.counts.iter().map(|(_, count)| count).sum())
    };
    let mut counts: Vec<(String, usize)> = match logs {
        [only] => only.counts.clone(),
        _ => logs.iter().map(count_all).collect(),
    };
    counts.retain(|(_, count)| *count > 0);
    let total: usize = counts.iter().map(|(_, count)| count).sum();
    let list = Vec::from_iter(
        counts
            .iter()
            .map(|(name, count)| format!("{name} ({count})")),
    );
    match (total, shows_calls) {
        (0, false) => "This step doesn't call your code.".to_owned(),
        (0, true) => "The replay called your code to locate a key.".to_owned(),
        (1, _) => "1 call to your code.".to_owned(),
        _ => format!("{total} calls to your code: {}.", list.join(", ")),
    }
}

/// Replaces all but the first `items_max` items of each collection with an ellipsis.
fn shorten(value: &Value, items_max: usize) -> Value {
    let ellipsis = || Value::Other(ELLIPSIS.to_owned());
    let pairs = |pairs: &[(Value, Value)]| {
        let kept = pairs.iter().take(items_max);
        let kept = kept.map(|(key, item)| (key.clone(), shorten(item, items_max)));
        let rest = (pairs.len() > items_max).then(|| (ellipsis(), ellipsis()));
        kept.chain(rest).collect()
    };
    match value {
        Value::List(items) => {
            let kept = items.iter().take(items_max);
            let kept = kept.map(|item| shorten(item, items_max));
            Value::List(
                kept.chain((items.len() > items_max).then(ellipsis))
                    .collect(),
            )
        }
        Value::Map(map) => Value::Map(pairs(map)),
        Value::Lookup(map) => Value::Lookup(pairs(map)),
        other => other.clone(),
    }
}

/// Turns the two ellipses that [`shorten`] puts in a map into one.
fn merge_ellipses(code: &str) -> String {
    code.replace("...: ...", ELLIPSIS)
        .replace("..., ...", ELLIPSIS)
}
