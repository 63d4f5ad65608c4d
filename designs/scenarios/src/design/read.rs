//! Parses a design file and reports all of its errors at once, each with its line number.

use core::ops::Range;
use std::borrow::Cow;

use kvorum::base::internal::toml_advice::syntax_advice;
use kvorum::script::nearest;
use kvorum_design::{DesignDrawing, SystemClaim, check_graph_version, line_number_at};
use toml::Spanned;
use toml::de::{DeTable, DeValue};
use toml_parser::lexer::TokenKind;

use super::{Design, Problem, older, parse_claim};
use crate::scenario::{self, Scenario};

pub(super) type Value<'a> = Spanned<DeValue<'a>>;

pub(super) struct DesignReader<'a> {
    pub(super) text: &'a str,
    pub(super) problems: Vec<Problem>,
}

/// Returns the text of a design file with boxes and arrows, as this release writes it. Whatever parses a design's text
/// itself, and not through [`Design::read`], calls this first.
///
/// # Errors
/// Returns the problems of a file that an earlier release stored, if they keep it from being converted.
pub fn open_design_file(text: &str) -> Result<Cow<'_, str>, Vec<Problem>> {
    Ok(older::convert(text, None)?.map_or(Cow::Borrowed(text), Cow::Owned))
}

/// Returns what the author of a file has to do before the fixes for it apply to its text, if anything.
#[must_use]
pub fn advice_before_fixes(text: &str) -> Option<&'static str> {
    older::convert(text, None).ok()?.map(|_| older::FIX_ADVICE)
}

/// Parses a design for `scenario`, or for the scenario that the file names if it is `None`.
pub(super) fn parse_design(
    text: &str,
    scenario: Option<&'static Scenario>,
) -> Result<Design, Vec<Problem>> {
    check_version(text).map_err(|problem| vec![problem])?;
    let mut reader = DesignReader::new(text);
    let (table, errors) = DeTable::parse_recoverable(text);
    for error in errors {
        let span = error.span().unwrap_or_default();
        let advice = syntax_advice(text, span.start);
        reader.add_problem(span, advice.as_deref().unwrap_or(error.message()));
    }
    reader.problems.dedup();
    let table = table.into_inner();
    // Stop after TOML syntax errors, because the rest of the file may have been parsed incorrectly.
    let design = match reader.problems.is_empty() {
        true => reader.read_design(&table, scenario),
        false => None,
    };
    reader.finish(design)
}

impl<'a> DesignReader<'a> {
    pub(super) fn new(text: &'a str) -> Self {
        Self {
            text,
            problems: Vec::new(),
        }
    }

    /// Returns what was read, or else the problems, sorted by line.
    pub(super) fn finish<T>(mut self, read: Option<T>) -> Result<T, Vec<Problem>> {
        self.problems.sort_by_key(|problem| problem.line);
        read.filter(|_| self.problems.is_empty())
            .ok_or(self.problems)
    }

    pub(super) fn add_problem(&mut self, span: Range<usize>, message: impl Into<String>) {
        let (line, message) = (line_number_at(self.text, span.start), message.into());
        self.problems.push(Problem { line, message });
    }

    fn read_design(
        &mut self,
        table: &DeTable<'_>,
        scenario: Option<&'static Scenario>,
    ) -> Option<Design> {
        let scenario = scenario.or_else(|| self.read_scenario(table))?;
        let claims = match table.get("claims") {
            Some(list) => self.read_claims(scenario, list)?,
            None => Vec::new(),
        };
        let converted = older::convert(self.text, Some(scenario))
            .map_err(|problems| self.problems.extend(problems))
            .ok()?;
        let read = DesignDrawing::parse(converted.as_deref().unwrap_or(self.text))
            .and_then(|it| Design::from_file(scenario, claims, it));
        read.map_err(|error| {
            let line = error.box_id.and_then(|id| {
                // The message starts with the box, and then names the setting.
                let words = error.message.split([' ', '\'']).skip(3);
                let mut keys = words
                    .map(|it| format!("boxes.{id}.{it}"))
                    .chain([format!("boxes.{id}")]);
                keys.find_map(|it| find_setting_line_number(self.text, &it))
            });
            self.problems.push(Problem {
                line: line.unwrap_or(1),
                message: error.message,
            });
        })
        .ok()
    }

    pub(super) fn read_scenario(&mut self, table: &DeTable<'_>) -> Option<&'static Scenario> {
        let ids = Vec::from_iter(scenario::all().iter().map(|it| it.id.as_str()));
        let Some(value) = table.get("scenario") else {
            let message = format!(
                "the design doesn't name a scenario; add scenario = \"{}\", or use one of: {}",
                ids[0],
                ids.join(", ")
            );
            self.add_problem(0..0, message);
            return None;
        };
        let id = scalar_to_text(value.get_ref()).unwrap_or_default();
        let found = scenario::find(&id);
        if found.is_none() {
            let message = unknown_name_message("scenario", &id, &ids);
            self.add_problem(value.span(), message);
        }
        found
    }

    /// Returns `None` unless the claims are a list of texts, because the drawing's reader would report that again.
    fn read_claims(&mut self, scenario: &Scenario, value: &Value<'_>) -> Option<Vec<SystemClaim>> {
        let DeValue::Array(claims) = value.get_ref() else {
            self.add_problem(
                value.span(),
                "claims must be a list: claims = [\"...\", \"...\"]",
            );
            return None;
        };
        let read = claims.iter().filter_map(|claim| {
            let text = claim.get_ref().as_str();
            text.ok_or_else(|| "each claim must be a sentence in quotes".to_owned())
                .and_then(|it| parse_claim(scenario, it))
                .map_err(|message| self.add_problem(claim.span(), message))
                .ok()
        });
        Some(read.collect()).filter(|_| claims.iter().all(|it| it.get_ref().is_str()))
    }
}

/// Converts a TOML scalar to the syntax of scenario scripts. Returns `None` for other values, such as arrays and
/// tables.
pub(super) fn scalar_to_text(value: &DeValue<'_>) -> Option<String> {
    Some(match value {
        DeValue::String(text) => text.to_string(),
        DeValue::Integer(number) => number.to_string(),
        DeValue::Float(number) => number.to_string(),
        DeValue::Boolean(true) => "on".to_owned(),
        DeValue::Boolean(false) => "off".to_owned(),
        _ => return None,
    })
}

pub(super) fn unknown_name_message(what: &str, word: &str, known: &[&str]) -> String {
    match nearest(word, known.iter().copied()) {
        Some(near) => format!("there is no {what} '{word}'; did you mean '{near}'?"),
        None => format!(
            "there is no {what} '{word}'; use one of: {}",
            known.join(", ")
        ),
    }
}

/// Rejects a design file from a newer release, whose drawing would be misread, and then overwritten by the next edit.
pub fn check_version(text: &str) -> Result<(), Problem> {
    check_graph_version(text).map_err(|newer| Problem {
        line: find_setting_line_number(text, "version").unwrap_or(1),
        message: newer.message,
    })
}

/// Returns the 1-based line that sets `name`, if there is one.
pub fn find_setting_line_number(text: &str, name: &str) -> Option<usize> {
    let root = DeTable::parse_recoverable(text).0.into_inner();
    let (mut table, mut rest) = (&root, name);
    loop {
        if let Some((key, _)) = table.get_key_value(rest) {
            return Some(line_number_at(text, key.span().start));
        }
        let (section, inner) = rest.split_once('.')?;
        (table, rest) = (table.get(section)?.get_ref().as_table()?, inner);
    }
}

/// Returns the comments of a TOML file, in their order.
pub fn extract_comments(text: &str) -> Vec<String> {
    let tokens = toml_parser::Source::new(text).lex();
    let comments = tokens.filter(|token| token.kind() == TokenKind::Comment);
    let spans = comments.filter_map(|token| text.get(token.span().start()..token.span().end()));
    spans.map(|comment| comment.trim_end().to_owned()).collect()
}
