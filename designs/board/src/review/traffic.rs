//! Asks how much traffic and data there is. The review assumes the problem's typical figures until the user answers.

use kvorum::base::internal::units::parse_size;
use kvorum_design::{
    SettingsByName, WorkloadOptions, WrittenSettings, format_bytes, format_percent, round_to_digits,
};

use super::draft::ReviewDraft;
use super::records::{AnswerChoice, AnswerField};
use super::rules::problem_rule;
use super::subject::{mark_value, problem_of, states_workload};
use crate::design::load::workload_defaults;
use crate::design::{load, scenario_workload};
use crate::scenario;

/// Rounds to two digits, so that an assumed rate doesn't look like a measured one.
fn format_rough_rate(rate: f64) -> String {
    format!("{:.0}", round_to_digits(rate, 2).clamp(1.0, 1e9))
}

fn format_size(bytes: f64) -> String {
    format_bytes(bytes).replace(' ', "")
}

impl ReviewDraft<'_> {
    /// Returns the workload of the problem, which stands in for whatever nobody states.
    fn usual_workload(&self) -> WrittenSettings {
        let (problem, mut usual) = (problem_of(&self.document.drawing), WrittenSettings::new());
        if let Some(scenario) = scenario::find(problem) {
            let defaults = workload_defaults(
                &load::store_workload(scenario, scenario_workload(scenario)),
                self.catalog,
            );
            usual.extend(defaults.into_iter().filter_map(|(name, value)| {
                Some((name.strip_prefix("workload.")?.to_owned(), value))
            }));
        }
        usual.extend(problem_rule(problem).workload.clone());
        usual
    }

    /// Takes the given answer, or else the file's own value, or else the typical one.
    fn choose_figure(
        &mut self,
        [name, label]: [&str; 2],
        written: Option<String>,
        typical: &str,
    ) -> AnswerField {
        let (given, setting) = (
            self.answers.remove(name),
            if name == "data" { "keys" } else { name },
        );
        let is_stated = given.is_some() || states_workload(&self.document.drawing, setting);
        let value = given.or(written).unwrap_or(typical.to_owned());
        let choices = vec![AnswerChoice::new(typical, "Typical for this problem")];
        AnswerField {
            text: value.clone(),
            ..AnswerField::new(name, label, &value, is_stated, choices)
        }
    }

    fn set_workload(
        &mut self,
        name: &str,
        value: &str,
        is_stated: bool,
    ) -> Result<WorkloadOptions, String> {
        let drawing = &mut self.document.drawing;
        drawing.workload.set(name, value);
        mark_value(drawing, name, value, is_stated);
        WorkloadOptions::parse(&drawing.workload)
    }

    pub(super) fn ask_traffic(&mut self) -> Result<Vec<AnswerField>, String> {
        let (drawing, settings) = (self.document.drawing.clone(), self.usual_workload());
        if drawing
            .operations
            .iter()
            .any(|it| it.1.contains_key("rate"))
        {
            return Ok(Vec::new());
        }
        let (usual, written) = (WorkloadOptions::parse(&settings)?, |name: &str| {
            drawing.workload.get(name).cloned()
        });
        for (name, value) in settings
            .iter()
            .filter(|it| matches!(it.0.as_str(), "peak" | "skew") && written(it.0).is_none())
        {
            self.set_workload(name, value, false)?;
        }
        let graph = self.subject().map(|it| it.graph);
        let sends = |reads| {
            graph.iter().all(|graph| {
                graph
                    .operations
                    .iter()
                    .any(|it| it.is_read() == reads && !it.clients.is_empty())
            })
        };
        // Without a path for its reads, a design gets only the problem's writes, and the other way around.
        let sent_fraction = match [sends(true), sends(false)] {
            [true, true] => 1.0,
            [true, false] => usual.reads,
            [false, _] => 1.0 - usual.reads,
        };
        let mut figures = vec![
            (
                ["rate", "Requests per second at the peak"],
                format_rough_rate(usual.rate * sent_fraction),
            ),
            (
                ["reads", "Reads, as a fraction of the requests"],
                format_percent(usual.reads),
            ),
        ];
        figures.truncate(if sends(true) && sends(false) { 2 } else { 1 });
        let mut fields = Vec::new();
        for (names @ [name, _], typical) in figures {
            let field = self.choose_figure(names, written(name), &typical);
            self.set_workload(name, &field.value, field.is_stated)?;
            fields.push(field);
        }
        let size = self.choose_figure(
            ["size", "Size of one item"],
            written("size"),
            &format_size(usual.value_bytes),
        );
        let WorkloadOptions {
            value_bytes, keys, ..
        } = self.set_workload("size", &size.value, size.is_stated)?;
        let is_kept = written("keys").is_some() && !self.answers.contains_key("data");
        let total = written("keys").map(|_| format_size(keys * value_bytes));
        let data = self.choose_figure(
            ["data", "Stored data, before replication"],
            total,
            &format_size(usual.keys * usual.value_bytes),
        );
        if !is_kept {
            let bytes = parse_size(&data.value).map_err(|it| format!("data: {it}"))?;
            self.set_workload(
                "keys",
                &format!("{:.0}", (bytes / value_bytes).clamp(2.0, 1e14)),
                data.is_stated,
            )?;
        }
        fields.extend([data, size]);
        Ok(fields)
    }
}
