//! The boxes and settings that a challenge lets the learner use.

use std::collections::BTreeMap;

use kvorum_design::{
    ArrowOptions, BehaviorKind, BoxPreset, OptionRange, OptionSpec, RegionOptions, TableOptions,
    find_preset,
};
use serde::{Deserialize, Serialize};
use toml::Value;

use super::value_text;

/// The owner of the settings of arrows.
pub(crate) const ARROW: &str = "arrow";
/// The owner of the settings in `[regions]`.
pub(crate) const REGIONS: &str = "regions";
/// The owner of the settings of tables.
pub(crate) const TABLE: &str = "table";

#[derive(Clone, Debug, Default, PartialEq, Serialize)]
pub struct ChallengeOffer {
    /// The kinds of box that the learner may add.
    pub kinds: Vec<String>,
    /// The allowed values of each setting, by its owner and its name. The owner is a behavior such as `store`, or
    /// `arrow`, `table` or `regions`. An empty list allows every value.
    pub settings: BTreeMap<String, BTreeMap<String, Vec<String>>>,
}

/// The `[offer]` section of a file.
#[derive(Debug, Default, Deserialize)]
pub(crate) struct WrittenOffer {
    #[serde(default)]
    kinds: Vec<String>,
    #[serde(flatten)]
    settings: BTreeMap<String, BTreeMap<String, Vec<Value>>>,
}

impl ChallengeOffer {
    pub(crate) fn new(written: &WrittenOffer) -> Result<Self, String> {
        let mut offer = Self::default();
        for kind in &written.kinds {
            let preset = find_preset(kind).ok_or_else(|| format!("there is no kind '{kind}'"))?;
            offer.kinds.push(preset.name.clone());
        }
        for (owner, settings) in &written.settings {
            for (name, values) in settings {
                find_spec(owner, name).ok_or_else(|| format!("{owner} has no setting '{name}'"))?;
                let own = offer.settings.entry(owner.clone()).or_default();
                own.insert(name.clone(), values.iter().map(value_text).collect());
            }
        }
        Ok(offer)
    }

    pub(crate) fn presets(&self) -> impl Iterator<Item = &'static BoxPreset> {
        self.kinds.iter().filter_map(|it| find_preset(it))
    }

    /// Returns the allowed values of a setting, or `None` if the learner can't change it.
    pub(crate) fn choices(&self, owner: &str, name: &str) -> Option<&[String]> {
        Some(self.settings.get(owner)?.get(name)?)
    }

    pub(crate) fn allows(&self, owner: &str, name: &str, value: &str) -> bool {
        self.choices(owner, name).is_some_and(|choices| {
            // The word `default` stands for one of the choices, such as `quorum`.
            choices.is_empty()
                || value == "default"
                || choices.iter().any(|it| is_same(owner, name, it, value))
        })
    }

    /// Lists the settings of an owner, each with its allowed values. The list is empty for a setting that takes a number.
    #[must_use]
    pub fn describe(&self, owner: &str) -> Vec<(&'static str, Vec<String>)> {
        let settings = self.settings.get(owner).into_iter().flatten();
        let describe = |(name, choices): (&String, &Vec<String>)| {
            let spec = find_spec(owner, name)?;
            let choices = match spec.range {
                OptionRange::Choice(words) if choices.is_empty() => {
                    words.iter().map(|it| (*it).to_owned()).collect()
                }
                OptionRange::Text if owner == TABLE => vec!["a list of attributes".to_owned()],
                OptionRange::Time(..) if owner == TABLE && choices.is_empty() => {
                    vec!["a time, such as 1h".to_owned()]
                }
                _ => choices.clone(),
            };
            Some((spec.name, choices))
        };
        settings.filter_map(describe).collect()
    }
}

pub(crate) fn find_spec(owner: &str, name: &str) -> Option<&'static OptionSpec> {
    let tables = match owner {
        ARROW => vec![ArrowOptions::SPECS],
        TABLE => vec![TableOptions::SPECS],
        REGIONS => vec![RegionOptions::SPECS],
        _ => {
            let kind = BehaviorKind::ALL.iter().find(|it| it.word() == owner)?;
            kind.tables().to_vec()
        }
    };
    tables.into_iter().flatten().find(|it| it.name == name)
}

pub(crate) fn default_value(owner: &str, name: &str) -> &'static str {
    find_spec(owner, name).map_or("", |it| it.default)
}

/// Returns whether two texts are the same value of a setting, such as `1s` and `1000 ms`.
pub(crate) fn is_same(owner: &str, name: &str, one: &str, other: &str) -> bool {
    let number = |text: &str| {
        let spec = find_spec(owner, name).filter(|it| !matches!(it.range, OptionRange::Text))?;
        spec.range.parse(text.trim()).ok()
    };
    one.trim().eq_ignore_ascii_case(other.trim())
        || number(one).is_some_and(|it| Some(it) == number(other))
}
