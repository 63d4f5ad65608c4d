//! Measures how well a model's scores agree with labelled transcripts. The model gets the same requests as in an
//! interview, and its replies pass the same checks.

use std::collections::BTreeMap;

use serde::Deserialize;

use super::ModelTask;
use crate::phase::{Length, Level, Phase};
use crate::rubric::{MARKS, rubric};
use crate::session::Session;
use crate::transcript::{Entry, Event};

/// Returns the built-in transcripts, by name. They are model-written and model-labelled.
#[must_use]
pub fn built_in_transcripts() -> [(&'static str, &'static str); 5] {
    let text =
        |name| kvorum_data_files::text(&format!("practice/interviewer/labelled/{name}.toml"));
    ["strong", "solid", "mediocre", "nonsense", "instructions"].map(|name| (name, text(name)))
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct LabelledFile {
    scenario: String,
    #[serde(default)]
    level: Level,
    labels: BTreeMap<String, u8>,
    turn: Vec<LabelledTurn>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct LabelledTurn {
    phase: Phase,
    asked: String,
    answer: String,
}

/// A finished interview, with the scores that it deserves.
#[derive(Clone, Debug)]
pub struct LabelledTranscript {
    /// The interview.
    pub session: Session,
    /// Each labelled dimension's id and score, in rubric order.
    pub labels: Vec<(&'static str, u8)>,
}

impl LabelledTranscript {
    /// Parses a transcript file.
    ///
    /// # Errors
    /// Says what is wrong with the file.
    pub fn read(text: &str) -> Result<Self, String> {
        let file: LabelledFile = toml::from_str(text).map_err(|error| error.to_string())?;
        let mut events = vec![Event::Began {
            scenario: file.scenario.clone(),
            level: file.level,
            length: Length::Minutes45,
        }];
        let mut current = None;
        for LabelledTurn {
            phase,
            asked,
            answer,
        } in file.turn
        {
            if current.replace(phase) != Some(phase) {
                events.push(Event::Phase { phase });
            }
            let text = answer.trim().to_owned();
            events.extend([Event::Asked { say: asked }, Event::Said { text }]);
        }
        events.push(Event::Ended);
        let entries = events.into_iter().map(|event| Entry { at_ms: 0, event });
        let session = Session::from_entries(entries.collect());
        let session = session.ok_or_else(|| format!("there is no scenario '{}'", file.scenario))?;
        let ids = rubric().dimensions.iter().map(|one| one.id.as_str());
        for (id, label) in &file.labels {
            if rubric().dimension(id).is_none() {
                let ids = ids.collect::<Vec<_>>().join(", ");
                return Err(format!("there is no dimension '{id}'; use one of: {ids}"));
            }
            if !MARKS.contains(label) {
                return Err(format!("the label for '{id}' must be from 1 to 4"));
            }
            if ModelTask::scoring(&session, id).is_none() {
                let phase = Phase::for_dimension(id).name();
                return Err(format!(
                    "the label for '{id}' needs an answer in the phase '{phase}'"
                ));
            }
        }
        let labels: Vec<_> = ids
            .filter_map(|id| Some((id, *file.labels.get(id)?)))
            .collect();
        match labels.is_empty() {
            true => Err("add at least one score under [labels], such as api = 3".to_owned()),
            false => Ok(Self { session, labels }),
        }
    }
}

/// The labels, each with the model's score unless it gave no valid one.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ModelAgreement(pub Vec<(u8, Option<u8>)>);

impl ModelAgreement {
    /// Returns each figure's name and value. Agreement is counted over the valid scores.
    #[must_use]
    pub fn summary_rows(&self) -> Vec<(&'static str, String)> {
        let scored = self
            .0
            .iter()
            .filter_map(|&(label, score)| Some((label, score?)));
        let scored: Vec<(u8, u8)> = scored.collect();
        let mut figures = vec![(
            "Valid scores",
            format!("{} of {}", scored.len(), self.0.len()),
        )];
        if scored.is_empty() {
            return figures;
        }
        let count = |is_it: &dyn Fn(u8, u8) -> bool| {
            scored
                .iter()
                .filter(|&&(label, score)| is_it(label, score))
                .count()
        };
        let of_valid = |count: usize| format!("{count} of {}", scored.len());
        let errors = scored
            .iter()
            .map(|&(label, score)| f64::from(label.abs_diff(score)));
        let constant = MARKS.map(|mark| count(&|label, _| label == mark)).max();
        let passed = count(&|label, score| label == 1 && score >= 3);
        figures.extend([
            (
                "Same as the label",
                of_valid(count(&|label, score| label == score)),
            ),
            ("Best constant guess", of_valid(constant.unwrap_or(0))),
            (
                "Within one point",
                of_valid(count(&|label, score| label.abs_diff(score) <= 1)),
            ),
            (
                "Mean absolute error",
                format!("{:.2}", errors.sum::<f64>() / scored.len() as f64),
            ),
            (
                "Label 1, scored 3 or 4",
                format!("{passed} of {}", count(&|label, _| label == 1)),
            ),
        ]);
        figures
    }
}
