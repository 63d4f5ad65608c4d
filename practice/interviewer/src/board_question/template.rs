//! The format of `predictions.toml`.

use std::collections::BTreeMap;
use std::sync::LazyLock;

use kvorum_design::WrittenSettings;
use serde::Deserialize;

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct TemplateFile {
    pub(super) prediction: Vec<QuestionTemplate>,
    pub(super) faults: BTreeMap<String, StatedFaults>,
    pub(super) assumption: Vec<StatedAssumption>,
}

/// The only faults in a question's runs, with the sentence that states them.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct StatedFaults {
    pub(super) say: Option<String>,
    pub(super) only: Vec<String>,
}

/// How a box behaves, if a drawing doesn't show that and the answers to these questions depend on it.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct StatedAssumption {
    pub(super) questions: Vec<String>,
    pub(super) when: BTreeMap<String, Vec<String>>,
    pub(super) say: String,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct QuestionTemplate {
    pub(super) id: String,
    /// Whether it is left out of the questions before the first run.
    #[serde(default)]
    pub(super) is_deep_dive_only: bool,
    /// The accepted values of the properties of the box that the question is about.
    #[serde(default)]
    pub(super) when: BTreeMap<String, Vec<String>>,
    pub(super) say: String,
    pub(super) hint: String,
    #[serde(default)]
    pub(super) workload: WrittenSettings,
    /// The request rate, as a fraction of the peak.
    pub(super) traffic: Option<f64>,
    /// The name of the faults in its searches.
    pub(super) faults: Option<String>,
    /// A claim without which the question makes no sense.
    pub(super) requires: Option<String>,
    pub(super) measure: Measurement,
}

/// How runs produce a question's options and its answer.
#[derive(Deserialize)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub(super) enum Measurement {
    /// The kinds of request that keep failing after these events.
    FailingRequests(Vec<String>),
    FirstThatHolds(Vec<ClaimOption>),
}

/// An option that is right if its claim is the first to hold. The last option has no claim.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct ClaimOption {
    pub(super) say: String,
    pub(super) claim: Option<String>,
    /// A second claim that has to hold.
    pub(super) also: Option<String>,
}

pub(super) static TEMPLATES: LazyLock<TemplateFile> =
    LazyLock::new(|| crate::data::parse_shared_file("predictions.toml"));
