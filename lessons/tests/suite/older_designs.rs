//! Reads the samples, reference designs and templates that releases shipped in the older format.

use std::collections::BTreeMap;
use std::sync::LazyLock;

use serde::Deserialize;

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct OlderDesign {
    pub(crate) text: String,
    /// What changes with each twist.
    #[serde(default)]
    pub(crate) revisions: Vec<toml::Table>,
}

/// The designs by scenario, and then by a sample's id, `reference` or `template`.
pub(crate) static OLDER_DESIGNS: LazyLock<BTreeMap<String, BTreeMap<String, OlderDesign>>> =
    LazyLock::new(|| toml::from_str(include_str!("../fixtures/older-designs.toml")).unwrap());

pub(crate) fn older_text(scenario: &str, id: &str) -> Option<&'static str> {
    Some(&OLDER_DESIGNS.get(scenario)?.get(id)?.text)
}
