//! The raw TOML form of a question before validation, with the fields of all question types combined.

use std::collections::BTreeMap;

use serde::Deserialize;
use uuid::Uuid;

use super::ParamValue;

#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct QuestionTable {
    pub id: Uuid,
    #[serde(rename = "type")]
    pub kind: String,
    pub lesson: u8,
    pub difficulty: u8,
    pub tags: Vec<String>,
    #[serde(default)]
    pub page: bool,
    #[serde(default)]
    pub exam: bool,
    pub stem: String,
    pub hint: Option<String>,
    pub explanation: String,
    pub interview: String,
    pub source: String,
    pub anchor: String,
    #[serde(default)]
    pub params: BTreeMap<String, Vec<ParamValue>>,
    #[serde(default)]
    pub derive: BTreeMap<String, String>,

    pub options: Option<Vec<OptionTable>>,
    pub answer: Option<NumberOrText>,
    pub unit: Option<String>,
    pub tolerance: Option<f64>,
    pub estimate: Option<bool>,
    pub items: Option<Vec<String>>,
    pub keywords: Option<Vec<KeywordTable>>,
    pub need: Option<usize>,
    pub script: Option<String>,
    pub ask: Option<String>,
    pub reads: Option<String>,
    pub fair: Option<NumberOrText>,
    pub wrong: Option<Vec<WrongAnswerTable>>,
}

#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct OptionTable {
    pub text: String,
    pub correct: bool,
    pub misconception: Option<String>,
    pub feedback: String,
}

#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct KeywordTable {
    #[serde(default)]
    pub any: Vec<String>,
    #[serde(default)]
    pub denied: Vec<String>,
    #[serde(default)]
    pub opposite: Vec<String>,
    #[serde(default)]
    pub required: bool,
    pub point: String,
    pub missing: String,
    pub misconception: Option<String>,
}

#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct WrongAnswerTable {
    pub answer: Option<NumberOrText>,
    pub swapped: Option<[usize; 2]>,
    pub misconception: Option<String>,
    pub feedback: String,
}

#[derive(Clone, Debug, PartialEq, Deserialize)]
#[serde(untagged)]
pub(super) enum NumberOrText {
    Number(f64),
    Text(String),
}

impl NumberOrText {
    pub(super) fn into_text(self) -> String {
        match self {
            Self::Number(number) => number.to_string(),
            Self::Text(text) => text,
        }
    }
}
