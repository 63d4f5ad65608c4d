//! Parses an older file with a scenario, and reports all of its errors at once.

use core::ops::Range;
use std::collections::BTreeMap;

use kvorum_design::line_number_at;
use toml::de::DeTable;

use super::answer::OlderAnswer;
use super::store_setting::{self, SETTINGS};
use super::system::SystemDesign;
use super::system_setting;
use crate::design::read::{DesignReader, Value, scalar_to_text, unknown_name_message};
use crate::design::{Problem, find_setting_line_number, load};
use crate::scenario::Scenario;

/// The top-level keys of a design file that aren't settings.
const PARTS: [&str; 4] = ["scenario", "claims", "levels", "load"];

/// The line number of each setting and each consistency level.
type KeyLines = BTreeMap<String, usize>;

/// Reads `text`. `file` has its values, and the sections that its drawing implies.
pub(super) fn read_answer(
    text: &str,
    file: &toml::Table,
    scenario: Option<&'static Scenario>,
) -> Result<OlderAnswer, Vec<Problem>> {
    let (mut reader, table) = (
        DesignReader::new(text),
        DeTable::parse_recoverable(text).0.into_inner(),
    );
    let Some(scenario) = scenario.or_else(|| reader.read_scenario(&table)) else {
        return Err(reader.problems);
    };
    let (mut design, mut lines) = (OlderAnswer::new(scenario), KeyLines::new());
    let system_keys = system_setting::own_keys();
    for (name, value) in table.iter() {
        let span = name.span();
        match name.get_ref().as_ref() {
            "scenario" | "board" | "claims" => {}
            name if system_keys.contains(&name) => {}
            "levels" => reader.read_consistency_levels(&mut lines, &mut design, value),
            "load" => reader.read_load_section(&mut design, value),
            name => reader.read_setting(&mut lines, &mut design, name, span, value),
        }
    }
    for (name, value) in file
        .iter()
        .filter(|it| system_keys.contains(&it.0.as_str()))
    {
        reader.read_section(&mut lines, &mut design, name, value);
    }
    // Check the combination of settings. Individually invalid settings were discarded above, so they aren't
    // reported again.
    if let Err((name, message)) = design.check_compatibility() {
        let line = lines.get(&name).copied().unwrap_or(1);
        reader.problems.push(Problem { line, message });
    }
    reader.finish(Some(design))
}

impl DesignReader<'_> {
    fn read_section(
        &mut self,
        lines: &mut KeyLines,
        design: &mut OlderAnswer,
        name: &str,
        value: &toml::Value,
    ) {
        lines.extend(find_setting_line_number(self.text, name).map(|line| (name.to_owned(), line)));
        let mut system = SystemDesign::default();
        match system.set_from_toml(name, value) {
            Ok(()) => drop(design.sections.insert(name.to_owned(), value.clone())),
            Err(error) => {
                let mut problem = error.locate(self.text);
                let unknown = (error.setting.split_once('.'))
                    .filter(|_| system.get(&error.setting).is_none());
                if let Some(advice) = unknown.and_then(|(_, key)| misplaced_setting_message(key)) {
                    problem.message = advice;
                }
                self.problems.push(problem);
            }
        }
    }

    fn read_setting(
        &mut self,
        lines: &mut KeyLines,
        design: &mut OlderAnswer,
        name: &str,
        span: Range<usize>,
        value: &Value<'_>,
    ) {
        let line = line_number_at(self.text, span.start);
        let Some(setting) = store_setting::find(name) else {
            let operation = design.scenario.operation(name).is_some();
            let message = match operation {
                true => format!("the consistency level for {name} belongs in the [levels] section"),
                false if name == "mode" => {
                    "there is no setting 'mode'; did you mean 'architecture'?".to_owned()
                }
                false => {
                    let names = SETTINGS.iter().map(|setting| setting.name);
                    let names =
                        Vec::from_iter(names.chain(PARTS).chain(system_setting::own_keys()));
                    unknown_name_message("setting", name, &names)
                }
            };
            return self.add_problem(span, message);
        };
        let Some(text) = scalar_to_text(value.get_ref()) else {
            return self.add_problem(value.span(), format!("{name} must be a word or a number"));
        };
        let text = store_setting::normalize_value(name, &text);
        lines.insert(name.to_owned(), line);
        // `OlderAnswer::check_compatibility` validates `conflict` later, because the valid policies depend on the scenario's
        // data.
        if name != "conflict"
            && let Err(message) = setting.validate_value(&text)
        {
            return self.add_problem(value.span(), message);
        }
        design.settings.insert(setting.name, text);
    }

    fn read_consistency_levels(
        &mut self,
        lines: &mut KeyLines,
        design: &mut OlderAnswer,
        value: &Value<'_>,
    ) {
        let operations = design.scenario.operations.iter();
        let names: Vec<&str> = operations.map(|known| known.name.as_str()).collect();
        let Some(levels) = value.get_ref().as_table() else {
            let message = format!(
                "levels must be a [levels] section, with lines such as {} = 2",
                names[0]
            );
            return self.add_problem(value.span(), message);
        };
        for (name, value) in levels.iter() {
            let operation = name.get_ref().as_ref();
            let text = scalar_to_text(value.get_ref());
            match text {
                _ if !names.contains(&operation) => {
                    let message = misplaced_setting_message(operation)
                        .unwrap_or_else(|| unknown_name_message("operation", operation, &names));
                    self.add_problem(name.span(), message);
                }
                None => self.add_problem(
                    value.span(),
                    "a consistency level must be a number, quorum or all",
                ),
                Some(text) => {
                    let line = line_number_at(self.text, name.span().start);
                    lines.insert(operation.to_owned(), line);
                    let level =
                        store_setting::normalize_value(&format!("levels.{operation}"), &text);
                    design.levels.insert(operation.to_owned(), level);
                }
            }
        }
    }

    fn read_load_section(&mut self, design: &mut OlderAnswer, value: &Value<'_>) {
        let Some(inputs) = value.get_ref().as_table() else {
            return self.add_problem(
                value.span(),
                "load must be a [load] section, with lines such as users = \"1M\"",
            );
        };
        for (name, value) in inputs.iter() {
            let text = scalar_to_text(value.get_ref()).unwrap_or_default();
            if let Err(message) = load::set_workload_input(&mut design.load, name.get_ref(), &text)
            {
                self.add_problem(
                    value.span(),
                    misplaced_setting_message(name.get_ref()).unwrap_or(message),
                );
            }
        }
    }
}

/// Returns advice if `key`, which its section doesn't have, is a top-level key that was added at the end of the file.
fn misplaced_setting_message(key: &str) -> Option<String> {
    (key == "claims" || store_setting::find(key).is_some())
        .then(|| format!("{key} doesn't belong in this section; move it above the first section"))
}

#[cfg(test)]
mod tests {
    use crate::design::{Design, Problem};

    fn read(lines: &str) -> Result<Design, Vec<Problem>> {
        Design::read(&format!("scenario = 'kv'\n{lines}"))
    }

    #[test]
    fn the_spelling_of_a_value_does_not_change_the_design() {
        for (typed, plain) in [
            (
                "architecture = 'Raft'\npartitions = '4k'",
                "architecture = 'raft'\npartitions = 4000",
            ),
            (
                "conflict = 'LWW'\nsloppy = 'Yes'",
                "conflict = 'lww'\nsloppy = true",
            ),
            (
                "durability = 'Memory'\nttl = '30 s'",
                "durability = 'memory'\nttl = '30s'",
            ),
            (
                "zones = 3\nlevels.get = 'Local Quorum'",
                "zones = 3\nlevels.get = 'local_quorum'",
            ),
        ] {
            assert!(read(typed).unwrap() == read(plain).unwrap(), "{typed}");
        }
    }

    #[test]
    fn the_advice_keeps_what_the_author_meant() {
        for (lines, advice) in [
            ("nodes = 3\nmode = 'raft'", "did you mean 'architecture'"),
            ("[cache]\nconflict = 'lww'", "above the first section"),
            ("[levels]\nnodes = 5", "above the first section"),
            ("nodes = 1.5k", "nodes = \"1.5k\""),
            ("ttl = '1M'", "minutes or months"),
        ] {
            let problems = read(lines).unwrap_err();
            assert!(problems[0].message.contains(advice), "{problems:?}");
        }
    }
}
