//! The capacity estimates that a candidate enters as numbers. [`crate::cost`] compares them with the scenario's load.

mod range;

use std::collections::BTreeMap;

use kvorum_design::format_count;
use serde::{Deserialize, Serialize};

pub(crate) use range::parse_estimate;

use super::cost::{EstimateQuestion, assumed_load, check_estimate, estimate_questions};
use super::scenario::Scenario;

/// The question that asks for the capacity estimates.
pub const PROMPT: &str = "Let's write down your numbers. Within a factor of two is close enough.";
/// The id of the node count, which the design is later compared with.
pub(crate) const NODES: &str = "nodes";

/// An estimate and the result of checking it.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct CheckedEstimate {
    /// The id of the field.
    pub id: String,
    /// What was estimated.
    pub label: String,
    /// The candidate's number, in requests per second, bytes or nodes.
    pub value: Option<f64>,
    /// The candidate's number with its unit.
    pub given: Option<String>,
    /// The computed number with its unit.
    pub expected: String,
    /// Whether the candidate's number is close enough.
    pub right: bool,
    /// How the computed number was obtained.
    pub working: String,
}

impl CheckedEstimate {
    /// Describes the result in one sentence.
    #[must_use]
    pub fn sentence(&self) -> String {
        match &self.given {
            Some(given) => format!(
                "{}: you said {given}, and the load gives {}.",
                self.label, self.expected
            ),
            None => format!(
                "{}: no answer. The load gives {}.",
                self.label, self.expected
            ),
        }
    }
}

/// Returns the load that the estimates are checked against, so that the candidate works from the same numbers.
#[must_use]
pub fn describe_assumed_load(scenario: &Scenario) -> Vec<String> {
    let written = |name: &str| scenario.load.get(name).map_or("?", String::as_str);
    // An edition's counts are scaled, and have no suffix.
    let count = |name: &str| {
        let parsed = kvorum_quiz::typed::parse_count(written(name));
        parsed.map_or_else(|_| written(name).to_owned(), format_count)
    };
    let item = written("item");
    let unit = if item.ends_with('B') { "" } else { " bytes" };
    let assumed = assumed_load(scenario);
    let mut given = vec![
        format!(
            "{} clients, each with {} requests per day",
            count("users"),
            written("requests")
        ),
        format!(
            "Peak traffic is {} times the average, and {} of the requests are writes",
            written("peak"),
            written("writes")
        ),
        format!("{} items of {item}{unit} each", count("items")),
        format!(
            "{} replicas in {} zones, and enough nodes for the peak with one zone down",
            assumed.copies, assumed.zones
        ),
    ];
    if !scenario.load.contains_key("memory") {
        let amplification = kvorum_estimator::Inputs::default().write_amplification;
        given.push(format!(
            "The storage engine has a write amplification of {amplification}, and needs {:.0}% extra space",
            100.0 * (assumed.space_amplification - 1.0)
        ));
    }
    given
}

/// Parses the answer to one question. Blank text is no answer, and a range stands for its geometric mean.
///
/// # Errors
/// Returns a message that names the question and says what to enter.
pub fn read(question: &EstimateQuestion, text: &str) -> Result<Option<f64>, String> {
    let value = match text.trim() {
        "" => return Ok(None),
        text => parse_estimate(&question.id, text),
    };
    match value {
        Ok(value) if value.is_finite() => Ok(Some(value)),
        Ok(_) => Err(format!("{}: that number is too large", question.label)),
        Err(problem) => Err(format!("{}: {problem}", question.label)),
    }
}

/// Compares the typed answers, by field id, with the scenario's load.
///
/// # Errors
/// Returns a message that names the unknown or unreadable field.
pub fn check(
    scenario: &Scenario,
    typed: &BTreeMap<String, String>,
) -> Result<Vec<CheckedEstimate>, String> {
    let questions = estimate_questions(scenario);
    let known: Vec<&str> = questions
        .iter()
        .map(|question| question.id.as_str())
        .collect();
    let unknown = |id: &str| {
        format!(
            "there is no estimate '{id}'; use one of: {}",
            known.join(", ")
        )
    };
    if let Some(id) = typed.keys().find(|id| !known.contains(&id.as_str())) {
        return Err(unknown(id));
    }
    let check = |question: &EstimateQuestion| {
        let text = typed.get(&question.id).map_or("", |text| text.trim());
        let value = read(question, text)?;
        // A blank field is checked with a placeholder, only to obtain the expected value.
        let checked = check_estimate(scenario, None, &question.id, value.unwrap_or(1.0));
        let checked = checked.ok_or_else(|| unknown(&question.id))?;
        Ok(CheckedEstimate {
            id: question.id.clone(),
            label: question.label.clone(),
            value,
            given: value.map(|_| match range::split_range(text) {
                Some(_) => format!("{text} (read as {})", checked.given),
                None => checked.given,
            }),
            expected: checked.expected,
            right: value.is_some() && checked.ok,
            working: checked.explanation,
        })
    };
    questions.iter().map(check).collect()
}
