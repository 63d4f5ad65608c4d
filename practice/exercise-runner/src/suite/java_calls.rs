//! Formats an example as plain Java calls, such as `lruCache.put("a", "milk")`.
//!
//! Maven compiles all tests together, so one call that doesn't compile would stop the tests of every exercise. The
//! arguments are therefore written for the reference solution's signatures, and only if the learner's file has the same.

use std::collections::BTreeSet;

use super::java_members::{JavaMember, JavaMemberKind, split_at_commas};
use crate::catalogue::Exercise;
use crate::form::Step;
use crate::language::Language;
use crate::value::Value;

/// The most entries that `Map.of` takes.
const MAP_OF_ENTRIES_MAX: usize = 10;

/// The statements of one example.
pub(super) struct DirectJavaCalls {
    pub lines: Vec<String>,
    /// Whether the last call returns a value.
    pub has_result: bool,
    /// The helpers of `Solution.java` that the lines use.
    pub helpers: BTreeSet<&'static str>,
}

/// Writes calls to the members that the reference solution shares with the learner's files.
pub(super) struct JavaCallWriter<'a> {
    exercise: &'a Exercise,
    members: Vec<JavaMember>,
    /// The methods that the checks call through the exercise's adapter.
    adapted: Vec<JavaMember>,
}

impl<'a> JavaCallWriter<'a> {
    /// The calls will compile with each of `sources`.
    pub(super) fn new(exercise: &'a Exercise, sources: &[&str]) -> Self {
        let class = exercise.card.file_stem(Language::Java);
        let mut members = JavaMember::parse_all(exercise.solution(Language::Java), class);
        for source in sources {
            let declared = JavaMember::parse_all(source, class);
            members.retain(|member| member.is_visible_to_tests() && declared.contains(member));
        }
        let adapter = exercise.checks.adapters.map_or("", |it| it.java);
        Self {
            exercise,
            members,
            adapted: JavaMember::parse_all(adapter, "Adapter"),
        }
    }

    /// Returns `None` if one of the steps needs the harness.
    pub(super) fn format_calls(&self, steps: &[Step]) -> Option<DirectJavaCalls> {
        let mut calls = DirectJavaCalls {
            lines: Vec::new(),
            has_result: false,
            helpers: BTreeSet::new(),
        };
        let (card, mut created) = (&self.exercise.card, BTreeSet::new());
        let class = card.file_stem(Language::Java);
        for step in steps {
            let method = Language::Java.convert_identifier(step.method);
            let (name, adapted) = match step.method {
                "new" => (class, "make"),
                _ => (method.as_str(), method.as_str()),
            };
            if step.may_raise || self.adapted.iter().any(|it| it.name == adapted) {
                return None;
            }
            let member = self.find_member(name, step.with.len())?;
            let with = self.format_arguments(member, &step.with, &mut calls.helpers)?;
            let object = card.receiver_name(step.on, Language::Java);
            calls.has_result = matches!(member.kind, JavaMemberKind::Method { is_void: false, .. });
            calls.lines.push(match member.kind {
                JavaMemberKind::Constructor if created.insert(step.on) => {
                    format!("{class} {object} = new {class}({with});")
                }
                JavaMemberKind::Constructor => format!("{object} = new {class}({with});"),
                _ => format!("{object}.{name}({with});"),
            });
        }
        Some(calls)
    }

    fn find_member(&self, name: &str, parameter_count: usize) -> Option<&JavaMember> {
        let mut members = self.members.iter();
        members.find(|it| it.name == name && it.parameters.len() == parameter_count)
    }

    fn format_arguments(
        &self,
        member: &JavaMember,
        values: &[Value],
        helpers: &mut BTreeSet<&'static str>,
    ) -> Option<String> {
        self.format_each(
            values,
            member.parameters.iter().map(String::as_str),
            helpers,
        )
    }

    fn format_each<'t>(
        &self,
        values: &[Value],
        types: impl Iterator<Item = &'t str>,
        helpers: &mut BTreeSet<&'static str>,
    ) -> Option<String> {
        let typed = values.iter().zip(types);
        let formatted = typed.map(|(value, declared)| self.format_value(value, declared, helpers));
        Some(formatted.collect::<Option<Vec<_>>>()?.join(", "))
    }

    /// Formats a value as an expression of the type `declared`. Lists and maps can be changed, as the checks' can.
    fn format_value(
        &self,
        value: &Value,
        declared: &str,
        helpers: &mut BTreeSet<&'static str>,
    ) -> Option<String> {
        let generic = declared.strip_suffix('>').and_then(|it| it.split_once('<'));
        let (raw, inner) = generic.unwrap_or((declared, ""));
        let inner = split_at_commas(inner).into_iter().cycle();
        let class = self.exercise.card.file_stem(Language::Java);
        Some(match (raw, value) {
            ("String", Value::Text(text)) => serde_json::Value::from(text.as_str()).to_string(),
            ("int" | "Integer", Value::Int(number)) => i32::try_from(*number).ok()?.to_string(),
            ("Long", Value::Int(number)) => format!("{}L", i64::try_from(*number).ok()?),
            ("long", Value::Int(_))
            | ("double", Value::Int(_) | Value::Float(_))
            | ("boolean", Value::Bool(_))
            | ("byte[]", Value::Bytes(_))
            | ("String" | "byte[]" | "Integer" | "Long", Value::Nothing) => {
                value.code(Language::Java)
            }
            (_, Value::Object(_)) if raw == class => value.code(Language::Java),
            ("Random", Value::Record(_, seed)) => {
                format!(
                    "new java.util.Random({})",
                    seed.first()?.code(Language::Java)
                )
            }
            ("List", Value::List(items)) if *items != [Value::Nothing] => {
                helpers.insert("list");
                format!("list({})", self.format_each(items, inner, helpers)?)
            }
            ("Map", Value::Map(pairs)) => {
                helpers.insert("map");
                let flat = Vec::from_iter(pairs.iter().cloned().flat_map(<[Value; 2]>::from));
                format!("map({})", self.format_each(&flat, inner, helpers)?)
            }
            ("Function" | "UnaryOperator", Value::Lookup(pairs))
                if pairs.len() <= MAP_OF_ENTRIES_MAX =>
            {
                let flat = Vec::from_iter(pairs.iter().cloned().flat_map(<[Value; 2]>::from));
                format!(
                    "java.util.Map.of({})::get",
                    self.format_each(&flat, inner, helpers)?
                )
            }
            (_, Value::Text(word)) => {
                let constant = word.to_ascii_uppercase().replace('-', "_");
                let mut enums = self
                    .members
                    .iter()
                    .filter(|it| it.kind == JavaMemberKind::Enum);
                enums.find(|it| it.name == raw && it.parameters.contains(&constant))?;
                format!("{class}.{raw}.{constant}")
            }
            (_, Value::Record(_, fields) | Value::List(fields)) => {
                let record = self.find_member(raw, fields.len())?;
                let fields = self.format_arguments(record, fields, helpers)?;
                format!("new {class}.{raw}({fields})")
            }
            _ => return None,
        })
    }
}
