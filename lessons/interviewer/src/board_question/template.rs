//! The format of `board-questions.toml`.

use std::collections::BTreeMap;
use std::sync::LazyLock;

use kvorum_design::internal::WrittenSettings;
use serde::Deserialize;

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct TemplateFile {
    pub(super) question: Vec<QuestionTemplate>,
    pub(super) prediction: Vec<QuestionTemplate>,
    pub(super) effects: BTreeMap<String, ChangeEffect>,
    pub(super) faults: BTreeMap<String, StatedFaults>,
    pub(super) assumption: Vec<StatedAssumption>,
    pub(super) variants: BTreeMap<String, RealVariant>,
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

/// The settings with which a box behaves as some other real system does. Its answer is right too.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct RealVariant {
    pub(super) when: BTreeMap<String, Vec<String>>,
    pub(super) set: WrittenSettings,
    pub(super) say: String,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct QuestionTemplate {
    pub(super) id: String,
    /// A prediction has no dimension, difficulty or topic.
    #[serde(default)]
    pub(super) dimension: String,
    #[serde(default)]
    pub(super) difficulty: u8,
    /// Whether the question comes first or not at all, because other runs would give its answer away.
    #[serde(default)]
    pub(super) opens: bool,
    /// Whether it states what the stores can carry without a cache.
    #[serde(default)]
    pub(super) uncached_figures: bool,
    /// Whether it is about a replication protocol, and so only for a scenario that designs a store.
    #[serde(default)]
    pub(super) internals: bool,
    #[serde(default)]
    pub(super) topic: String,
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
    /// The real systems that can fail other requests.
    #[serde(default)]
    pub(super) variants: Vec<String>,
    pub(super) measure: Measurement,
}

/// How runs produce a question's options and its answer.
#[derive(Deserialize)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub(super) enum Measurement {
    Saturation {},
    /// The kinds of request that keep failing after these events.
    FailingRequests(Vec<String>),
    FirstThatHolds(Vec<ClaimOption>),
    AffordableSaving(Vec<SavingOption>),
    WhatWorsens {
        set: WrittenSettings,
        /// Whether the change applies to every box.
        #[serde(default)]
        everywhere: bool,
        effects: Vec<String>,
    },
}

/// An option that is right if its claim is the first to hold. The last option has no claim.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct ClaimOption {
    pub(super) say: String,
    pub(super) claim: Option<String>,
    /// A second claim that has to hold.
    pub(super) also: Option<String>,
    /// The real systems in which the claim may hold after all.
    #[serde(default)]
    pub(super) variants: Vec<String>,
    #[serde(default)]
    pub(super) set: WrittenSettings,
}

/// A cheaper setting for the largest box that matches `when`, or for every box if there is no condition.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct SavingOption {
    pub(super) say: String,
    #[serde(default)]
    pub(super) when: BTreeMap<String, Vec<String>>,
    pub(super) set: WrittenSettings,
}

/// Something that a change can make worse.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct ChangeEffect {
    pub(super) say: String,
    pub(super) test: EffectTest,
    /// The list of faults to test with, if `say` names fewer than the question does.
    pub(super) faults: Option<String>,
}

#[derive(Deserialize)]
#[serde(rename_all = "kebab-case")]
pub(super) enum EffectTest {
    Claim(String),
    Figure(LoadFigure),
}

#[derive(Clone, Copy, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub(super) enum LoadFigure {
    ReadLatency,
    WriteLatency,
    Cost,
    Fill,
}

pub(super) static TEMPLATES: LazyLock<TemplateFile> =
    LazyLock::new(|| crate::data::parse_shared_file("board-questions.toml"));
