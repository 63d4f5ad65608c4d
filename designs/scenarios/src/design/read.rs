//! Parses a design file and reports all of its errors at once, each with its line number.

use core::ops::Range;

use kvorum::base::internal::toml_advice::syntax_advice;
use kvorum::script::nearest;
use kvorum_design::internal::{DesignDrawing, check_graph_version, line_number_at};
use toml::Spanned;
use toml::de::{DeTable, DeValue};

use super::{Design, OlderFormat, Problem, load};
use crate::scenario::{self, Scenario};

pub(crate) type Value<'a> = Spanned<DeValue<'a>>;

pub(crate) struct DesignReader<'a> {
    pub(crate) text: &'a str,
    pub(crate) problems: Vec<Problem>,
}

/// Parses a design for `scenario`, or for the scenario that the file names if it is `None`.
pub(super) fn parse_design(
    text: &str,
    scenario: Option<&'static Scenario>,
) -> Result<Design, Vec<Problem>> {
    check_version(text).map_err(|problem| vec![problem])?;
    let mut reader = DesignReader {
        text,
        problems: Vec::new(),
    };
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
        true if DesignDrawing::is_graph_file(text) => reader.read_graph_file(&table, scenario),
        true => OlderFormat::open(&mut reader, &table, scenario),
        false => None,
    };
    match design {
        Some(design) if reader.problems.is_empty() => Ok(design),
        _ => {
            reader.problems.sort_by_key(|problem| problem.line);
            Err(reader.problems)
        }
    }
}

impl DesignReader<'_> {
    pub(crate) fn add_problem(&mut self, span: Range<usize>, message: impl Into<String>) {
        let (line, message) = (line_number_at(self.text, span.start), message.into());
        self.problems.push(Problem { line, message });
    }

    /// Returns a design without a drawing, with its scenario and its claims.
    pub(crate) fn read_outline(
        &mut self,
        table: &DeTable<'_>,
        scenario: Option<&'static Scenario>,
    ) -> Option<Design> {
        let scenario = scenario.or_else(|| self.read_scenario(table))?;
        let mut design = Design {
            scenario,
            claims: Vec::new(),
            other_claims: Vec::new(),
            load: load::scenario_workload(scenario),
            drawing: Ok(DesignDrawing::default()),
            store: None,
            free_form: Vec::new(),
            has_machines: true,
            older: OlderFormat::default(),
        };
        if let Some(claims) = table.get("claims") {
            self.read_claims(&mut design, claims);
        }
        Some(design)
    }

    fn read_graph_file(
        &mut self,
        table: &DeTable<'_>,
        scenario: Option<&'static Scenario>,
    ) -> Option<Design> {
        let design = self.read_outline(table, scenario)?;
        let read = DesignDrawing::parse(self.text).and_then(|it| design.with_graph_file(it));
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

    fn read_scenario(&mut self, table: &DeTable<'_>) -> Option<&'static Scenario> {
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

    fn read_claims(&mut self, design: &mut Design, value: &Value<'_>) {
        let DeValue::Array(claims) = value.get_ref() else {
            return self.add_problem(
                value.span(),
                "claims must be a list: claims = [\"...\", \"...\"]",
            );
        };
        for claim in claims.iter() {
            let Some(text) = claim.get_ref().as_str() else {
                self.add_problem(claim.span(), "each claim must be a sentence in quotes");
                continue;
            };
            if let Err(message) = design.add_claim(text) {
                self.add_problem(claim.span(), message);
            }
        }
    }
}

/// Converts a TOML scalar to the syntax of scenario scripts. Returns `None` for other values, such as arrays and
/// tables.
pub(crate) fn scalar_to_text(value: &DeValue<'_>) -> Option<String> {
    Some(match value {
        DeValue::String(text) => text.to_string(),
        DeValue::Integer(number) => number.to_string(),
        DeValue::Float(number) => number.to_string(),
        DeValue::Boolean(true) => "on".to_owned(),
        DeValue::Boolean(false) => "off".to_owned(),
        _ => return None,
    })
}

pub(crate) fn unknown_name_message(what: &str, word: &str, known: &[&str]) -> String {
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
