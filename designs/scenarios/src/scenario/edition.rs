//! Derives the editions of a scenario from its `attempts.toml`, so that a second attempt isn't the same problem.
//!
//! An edition is an ordinary [`Scenario`] that is read from edited copies of the files. Its name, such as `kv.2`, gives
//! its scale and its variant. It is a number so that a design file doesn't give the variant away.

use std::collections::BTreeMap;
use std::sync::{Mutex, PoisonError};

use kvorum::base::internal::units;
use serde::Deserialize;
use toml::{Table, Value};

use super::{PerScenario, Scenario};
use crate::design::scenario_workload;
use crate::figures::{format_count, round_to_two_significant_digits};
use crate::requirements::Requirements;

/// What separates a scenario's id from its edition in a name.
pub(super) const EDITION_SEPARATOR: char = '.';
/// The most scales, variants or orders of twists in one scenario.
const CHOICES_MAX: usize = 4;
/// The smallest scale, as a fraction of the standard load.
const SCALE_MIN: f64 = 0.1;
/// The largest fraction of a scaled peak that one key gets.
const HOT_KEY_FRACTION_MAX: f64 = 2.0 / 3.0;
/// The files that an edition can change, without their extension.
const EDITED_FILES: [&str; 6] = [
    "scenario",
    "data",
    "requirements",
    "facts",
    "answers",
    "follow-ups",
];

/// The contents of `attempts.toml`.
#[derive(Debug, Default, PartialEq, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct AttemptsFile {
    /// The products that would solve the problem. With any, the task is to build such a store from parts.
    pub products: Vec<String>,
    /// The other numbers of users and items, as fractions of those in `[load]`. They are below 1, so that the reference
    /// designs and the budgets still apply.
    scales: Vec<f64>,
    /// The phrases whose first number changes with the scale.
    scaled_phrases: Vec<String>,
    /// The other sequences of twists. A step with a `number` changes that twist, and any other step is a new one.
    twist_orders: Vec<Vec<Table>>,
    /// The ids of the requirements that depend on the variant.
    pub varying: Vec<String>,
    variant: Vec<ScenarioVariant>,
    /// The central decisions, which only the interviewer reads.
    pub decision: Vec<Table>,
}

#[derive(Debug, PartialEq, Deserialize)]
#[serde(deny_unknown_fields)]
struct ScenarioVariant {
    id: String,
    /// The requirement that sets it apart, for a drill that has no requirements phase.
    given: String,
    twist_orders: Option<Vec<Vec<Table>>>,
    /// The changes to each of the [`EDITED_FILES`].
    files: BTreeMap<String, Table>,
}

/// The default is the scenario as it is written.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Edition {
    /// Selects the scale and the variant, counting from 1.
    pub number: usize,
    /// Selects one of the `twist_orders`, counting from 1.
    pub twist_order: usize,
}

impl AttemptsFile {
    pub(super) fn parse(text: &str) -> Result<Self, String> {
        let file: Self = toml::from_str(text).map_err(|it| it.to_string())?;
        let orders = file
            .variant
            .iter()
            .flat_map(|it| &it.twist_orders)
            .map(Vec::len);
        let mut counts = orders.chain([
            file.scales.len(),
            file.variant.len(),
            file.twist_orders.len(),
        ]);
        let mut edited = file.variant.iter().flat_map(|it| it.files.keys());
        if counts.any(|it| it > CHOICES_MAX) {
            Err(format!(
                "list at most {CHOICES_MAX} scales, variants and twist_orders"
            ))
        } else if file.scales.iter().any(|it| !(SCALE_MIN..1.0).contains(it)) {
            Err(format!(
                "every scale must be at least {SCALE_MIN}, and below 1"
            ))
        } else if let Some(name) = edited.find(|it| !EDITED_FILES.contains(&it.as_str())) {
            Err(format!(
                "a variant can't change '{name}'; use one of: {}",
                EDITED_FILES.join(", ")
            ))
        } else {
            Ok(file)
        }
    }

    pub fn edition_count(&self) -> usize {
        (self.scales.len() + 1) * self.variant.len().max(1)
    }

    /// Returns the edition of a first attempt, which has the standard scale.
    pub fn first_edition(&self) -> usize {
        usize::from(!self.variant.is_empty())
    }

    pub fn scale(&self, number: usize) -> Option<f64> {
        let position = number.checked_sub(1)? % (self.scales.len() + 1);
        Some(self.scales[position.checked_sub(1)?])
    }

    /// The second edition differs from the first in both its scale and its variant.
    fn variant(&self, number: usize) -> Option<&ScenarioVariant> {
        let (index, scales) = (number.checked_sub(1)?, self.scales.len() + 1);
        self.variant
            .get((index / scales + index % scales).checked_rem(self.variant.len())?)
    }

    pub fn twist_orders(&self, number: usize) -> &[Vec<Table>] {
        let own = self.variant(number).and_then(|it| it.twist_orders.as_ref());
        own.unwrap_or(&self.twist_orders)
    }
}

impl Scenario {
    /// Returns the name by which a design file refers to this edition, such as `kv.2`.
    #[doc(hidden)]
    #[must_use]
    pub fn name(&self) -> String {
        match self.edition.number {
            0 => self.id.clone(),
            number => format!("{}{EDITION_SEPARATOR}{number}", self.id),
        }
    }

    /// Finds an edition by its number, or the one that has the standard scale by the id of its variant.
    pub(super) fn find_edition(&'static self, name: &str) -> Option<&'static Self> {
        let file = &self.attempts;
        let number = (1..=file.edition_count()).find(|&number| {
            number.to_string() == name
                || file.scale(number).is_none()
                    && file.variant(number).is_some_and(|it| it.id == name)
        })?;
        self.with_edition(Edition {
            number,
            twist_order: 0,
        })
        .ok()
    }

    fn edit_file(&self, name: &str, text: &str, edition: Edition) -> Result<String, String> {
        let plan = &self.attempts;
        let mut table: Table = toml::from_str(text).map_err(|it| it.to_string())?;
        if let Some(changes) = plan
            .variant(edition.number)
            .and_then(|it| it.files.get(name))
        {
            apply_changes(&mut table, changes);
        }
        if let ("requirements", Some(index)) = (name, edition.twist_order.checked_sub(1)) {
            let order = plan.twist_orders(edition.number).get(index);
            reorder_twists(&mut table, order.ok_or("there is no such order of twists")?)?;
        }
        let Some(scale) = plan.scale(edition.number) else {
            return Ok(table.to_string());
        };
        match name {
            "scenario" => scale_load(&mut table, scale)?,
            "requirements" => {
                scale_rates(&mut table, scale, Requirements::new(self, 0).peak_rate())
            }
            "data" => scale_attributes(&mut table, scale, self),
            "answers" => return Ok(with_note_on_scale(table, scale).to_string()),
            _ => {}
        }
        plan.scaled_phrases
            .iter()
            .try_fold(table.to_string(), |text, phrase| {
                let scaled = scale_phrase(phrase, scale).ok_or_else(|| {
                    format!("scaled_phrases: {phrase:?} needs a number that is a word of its own")
                })?;
                Ok(text.replace(phrase, &scaled))
            })
    }

    pub fn attempts(&self) -> &AttemptsFile {
        &self.attempts
    }

    pub fn edition(&self) -> Edition {
        self.edition
    }

    /// Returns whether the task is to build a store, as opposed to a system that uses one.
    pub fn designs_store(&self) -> bool {
        !self.attempts.products.is_empty()
    }

    pub fn variant_requirement(&self) -> Option<&str> {
        Some(&self.attempts.variant(self.edition.number)?.given)
    }

    /// Returns every edition of a scenario that is as it was written.
    pub fn editions(&self) -> impl Iterator<Item = Edition> {
        (0..=self.attempts.edition_count()).flat_map(|number| {
            (0..=self.attempts.twist_orders(number).len()).map(move |twist_order| Edition {
                number,
                twist_order,
            })
        })
    }

    /// Returns an edition of a scenario that is as it was written.
    pub fn with_edition(&'static self, edition: Edition) -> Result<&'static Self, String> {
        static DERIVED: PerScenario<Mutex<BTreeMap<Edition, &Scenario>>> = PerScenario::new();
        let derived = DERIVED.get_or_init(self, || Mutex::new([(Edition::default(), self)].into()));
        let mut derived = derived.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(known) = derived.get(&edition) {
            return Ok(known);
        }
        let mut files = self.sources.clone();
        for name in EDITED_FILES {
            if let Some(text) = files.get_mut(&format!("{}/{name}.toml", self.id)) {
                *text = self.edit_file(name, text, edition)?.leak();
            }
        }
        let read = Self::read(&self.id, &|path| files.get(path).copied())?;
        Ok(derived
            .entry(edition)
            .or_insert(Box::leak(Box::new(Self { edition, ..read }))))
    }
}

/// Merges tables by key, and lists of tables by `id`. Any other value replaces the old one.
fn apply_changes(table: &mut Table, changes: &Table) {
    for (key, value) in changes {
        match (table.get_mut(key), value) {
            (Some(Value::Table(old)), Value::Table(new)) => apply_changes(old, new),
            (Some(Value::Array(old)), Value::Array(new))
                if new.iter().any(|it| it.get("id").is_some()) =>
            {
                for entry in new {
                    match (
                        old.iter_mut().find(|it| it.get("id") == entry.get("id")),
                        entry,
                    ) {
                        (Some(Value::Table(same)), Value::Table(entry)) => {
                            apply_changes(same, entry)
                        }
                        _ => old.push(entry.clone()),
                    }
                }
            }
            _ => drop(table.insert(key.clone(), value.clone())),
        }
    }
}

fn reorder_twists(requirements: &mut Table, order: &[Table]) -> Result<(), String> {
    let written = |number: &Value| {
        let index = usize::try_from(number.as_integer()?).ok()?.checked_sub(1)?;
        requirements.get("twist")?.get(index)?.as_table().cloned()
    };
    let mut twists = Vec::new();
    for mut step in order.iter().cloned() {
        let mut twist = match step.remove("number") {
            Some(number) => written(&number).ok_or_else(|| {
                format!("twist_orders: requirements.toml has no twist {number}; remove that step")
            })?,
            None => Table::new(),
        };
        twist.extend(step);
        twists.push(twist);
    }
    requirements.insert("twist".to_owned(), twists.into());
    Ok(())
}

fn entries<'t>(table: &'t mut Table, key: &str) -> impl Iterator<Item = &'t mut Value> {
    table
        .get_mut(key)
        .and_then(Value::as_array_mut)
        .into_iter()
        .flatten()
}

fn scale_load(scenario: &mut Table, scale: f64) -> Result<(), String> {
    for name in ["users", "items"] {
        if let Some(Value::String(count)) = scenario.get_mut("load").and_then(|it| it.get_mut(name))
        {
            *count = scale_count(units::parse_count(count)?, scale);
        }
    }
    Ok(())
}

/// Scales the attributes that have a value for each user or item, because they decide the size of a table.
fn scale_attributes(data: &mut Table, scale: f64, standard: &Scenario) {
    let load = scenario_workload(standard);
    let attributes = data
        .get_mut("attributes")
        .and_then(Value::as_table_mut)
        .into_iter()
        .flatten();
    for values in attributes.filter_map(|it| it.1.get_mut("values")) {
        let written = values
            .as_str()
            .map_or_else(|| values.to_string(), str::to_owned);
        if let Some(count) = units::parse_count(&written)
            .ok()
            .filter(|&it| it >= load.users.min(load.items))
        {
            *values = scale_count(count, scale).into();
        }
    }
}

fn scale_count(count: f64, scale: f64) -> String {
    round_to_two_significant_digits(count * scale)
        .ceil()
        .to_string()
}

/// A hot key is often the point of a scenario, so it keeps its rate as far as the smaller peak allows. All hot keys then
/// shrink alike, so that a twist still makes one hotter.
fn scale_rates(requirements: &mut Table, scale: f64, standard_peak: f64) {
    let number = |it: &Value| {
        it.as_float()
            .or(it.as_integer().map(|it| it as f64))
            .unwrap_or_default()
    };
    let multiply = |it: &mut Value, factor: f64| {
        *it = round_to_two_significant_digits(number(it) * factor).into()
    };
    let mut hot_keys = Vec::new();
    for (name, value) in requirements.iter_mut() {
        match (name.as_str(), value) {
            ("store_rate", rate) => multiply(rate, scale),
            ("hot_key", rate) => hot_keys.push(rate),
            ("twist", Value::Array(twists)) => hot_keys.extend(
                twists
                    .iter_mut()
                    .filter_map(|it| it.get_mut("change")?.get_mut("celebrity-key")),
            ),
            _ => {}
        }
    }
    let hottest = hot_keys.iter().map(|it| number(it)).fold(1.0, f64::max);
    let factor = (HOT_KEY_FRACTION_MAX * standard_peak * scale / hottest).clamp(scale, 1.0);
    hot_keys.into_iter().for_each(|it| multiply(it, factor));
}

/// The model answers work through the standard figures, so those that use them say how this edition's differ.
fn with_note_on_scale(mut answers: Table, scale: f64) -> Table {
    for phase in entries(&mut answers, "phase") {
        let has_figures = matches!(
            phase.get("id").and_then(Value::as_str),
            Some("requirements" | "estimation")
        );
        if let (true, Some(Value::String(answer))) = (has_figures, phase.get_mut("answer")) {
            *answer = format!(
                "(The model answers use this problem's standard size. You had {:.0}% of its users and data, so multiply their rates and totals by {scale}.)\n\n{answer}",
                scale * 100.0
            );
        }
    }
    answers
}

fn scale_phrase(phrase: &str, scale: f64) -> Option<String> {
    let (word, number) = phrase
        .split(' ')
        .find_map(|it| Some((it, it.replace(',', "").parse::<f64>().ok()?)))?;
    Some(phrase.replacen(word, &format_count(number * scale), 1))
}
