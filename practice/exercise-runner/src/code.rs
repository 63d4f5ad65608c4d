//! Formats test steps as Python or Java code that a learner can read in a failure report and paste into a program.

use super::card::Card;
use super::catalogue::Exercise;
use super::form::{Example, Step};
use super::language::Language;
use super::value::Value;

/// The maximum line length in characters, which leaves room for a comment prefix or indentation.
const LINE_CHARS_MAX: usize = 72;

impl Card {
    /// Formats a step as a call, such as `ring.add("n1")`.
    pub(super) fn format_call(&self, step: &Step, language: Language) -> String {
        let with: Vec<String> = step.with.iter().map(|value| value.code(language)).collect();
        let with = with.join(", ");
        let object = self.receiver_name(step.on, language);
        match (step.method, &self.class) {
            ("new", Some(class)) if language == Language::Java => {
                format!("{class} {object} = new {class}({with})")
            }
            ("new", Some(class)) => format!("{object} = {class}({with})"),
            (method, None) if language == Language::Python => format!("{method}({with})"),
            (method, _) => format!("{object}.{}({with})", language.convert_identifier(method)),
        }
    }

    /// Returns the receiver's name. A lone object is named after its class, such as `ttl_map` or `ttlMap`.
    pub(super) fn receiver_name(&self, number: u64, language: Language) -> String {
        if number > 0 {
            return Value::Object(number).code(language);
        }
        let Some(class) = &self.class else {
            return self.file_stem(language).to_owned();
        };
        let mut name = String::with_capacity(class.len());
        for (at, c) in class.char_indices() {
            match language {
                Language::Java if at > 0 => name.push(c),
                Language::Python if at > 0 && c.is_ascii_uppercase() => {
                    name.extend(['_', c.to_ascii_lowercase()]);
                }
                _ => name.push(c.to_ascii_lowercase()),
            }
        }
        name
    }

    /// Formats the steps as lines of code, wrapping long lines.
    pub(super) fn format_program(&self, steps: &[Step], language: Language) -> Vec<String> {
        let calls = self.format_calls(steps, language);
        calls.iter().flat_map(|call| wrap_line(call)).collect()
    }

    /// Formats each step as one line of code, without wrapping.
    pub(super) fn format_calls(&self, steps: &[Step], language: Language) -> Vec<String> {
        let end = match language {
            Language::Python => "",
            Language::Java => ";",
        };
        let lines = steps
            .iter()
            .map(|step| self.format_call(step, language) + end);
        lines.collect()
    }
}

impl Exercise {
    /// Formats an example as code, with the expected result in a trailing comment.
    pub(super) fn format_example(&self, example: &Example, language: Language) -> Vec<String> {
        let lines = self.card.format_program(&example.steps, language);
        self.with_result_comment(lines, example, language)
    }

    /// Adds a comment with the example's result to its `lines`.
    pub(super) fn with_result_comment(
        &self,
        mut lines: Vec<String>,
        example: &Example,
        language: Language,
    ) -> Vec<String> {
        let comment = match language {
            Language::Python => "#",
            Language::Java => "//",
        };
        let method = example.steps.last().map_or("", |it| it.method);
        let expected = self.format_result(method, &example.expected, language);
        match lines.last_mut() {
            Some(last) if last.len() + expected.len() < LINE_CHARS_MAX => {
                last.push_str(&format!("  {comment} {expected}"));
            }
            _ => {
                let result_lines = wrap_line(&expected);
                lines.extend(result_lines.iter().map(|line| format!("{comment} {line}")));
            }
        }
        lines
    }
}

/// Wraps a long line after commas. It never breaks inside a string, a record, or brackets nested three deep.
pub(super) fn wrap_line(line: &str) -> Vec<String> {
    let (mut lines, mut written, mut piece) = (Vec::new(), String::new(), String::new());
    let (mut quoted, mut escaped) = (false, false);
    // For each open bracket, whether it belongs to a record constructor.
    let mut open: Vec<bool> = Vec::new();
    for c in line.chars() {
        match c {
            '"' if !escaped => quoted = !quoted,
            '(' if !quoted => open.push(!open.is_empty() && !piece.ends_with(".of")),
            '[' | '{' if !quoted => open.push(false),
            ')' | ']' | '}' if !quoted => drop(open.pop()),
            _ => {}
        }
        escaped = c == '\\' && !escaped;
        piece.push(c);
        let is_whole = open.len() <= 2 && !open.contains(&true);
        if !quoted && is_whole && piece.ends_with(", ") {
            append_wrapped(&mut lines, &mut written, &piece);
            piece.clear();
        }
    }
    append_wrapped(&mut lines, &mut written, &piece);
    lines.push(written.trim_end().to_owned());
    lines
}

/// Appends `piece` to the current line, or starts a new line if it doesn't fit.
fn append_wrapped(lines: &mut Vec<String>, written: &mut String, piece: &str) {
    let chars = written.chars().count() + piece.trim_end().chars().count();
    if chars > LINE_CHARS_MAX && !written.is_empty() {
        lines.push(written.trim_end().to_owned());
        *written = " ".repeat(8);
    }
    written.push_str(piece);
}

#[cfg(test)]
mod tests {
    use super::super::catalogue::find;
    use super::*;
    use crate::call;

    #[test]
    fn steps_are_rendered_as_python_or_java_statements() {
        let exercise = find("ring").unwrap();
        let steps = [
            call!("new"),
            call!("add", "n1", 2),
            call!("preference_list", b"cart", 3),
        ];
        assert_eq!(
            exercise.card.format_program(&steps, Language::Python),
            [
                "ring = Ring()",
                "ring.add(\"n1\", 2)",
                "ring.preference_list(b\"cart\", 3)"
            ]
        );
        assert_eq!(
            exercise.card.format_program(&steps, Language::Java),
            [
                "Ring ring = new Ring();",
                "ring.add(\"n1\", 2);",
                "ring.preferenceList(\"cart\".getBytes(), 3);"
            ]
        );
        let steps = [call!("new").on(1), call!("merge", Value::Object(2)).on(1)];
        assert_eq!(
            exercise.card.format_program(&steps, Language::Java),
            ["Ring a = new Ring();", "a.merge(b);"]
        );
    }

    #[test]
    fn long_lines_wrap_between_records_and_never_inside_a_record_or_string() {
        let line = "resolve([Held(\"n1\", 10, \"milk, eggs, tea\"), Held(\"n2\", 20, \"(\"), Held(\"n3\", 30, \"\")], 2)";
        assert_eq!(
            wrap_line(line),
            [
                "resolve([Held(\"n1\", 10, \"milk, eggs, tea\"), Held(\"n2\", 20, \"(\"),",
                "        Held(\"n3\", 30, \"\")], 2)"
            ]
        );
        assert_eq!(wrap_line("ring.add(\"n1\", 2)"), ["ring.add(\"n1\", 2)"]);
        let line = "MergeMember.mergeMember(new Belief(4, \"alive\"), new Belief(4, \"suspect\"));";
        assert_eq!(
            wrap_line(line),
            [
                "MergeMember.mergeMember(new Belief(4, \"alive\"),",
                "        new Belief(4, \"suspect\"));"
            ]
        );
    }
}
