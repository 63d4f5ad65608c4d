//! The settings and measurements of a dial's positions, and the sentences and conditions that name them.

use std::collections::BTreeMap;

use serde::Deserialize;
use toml::Value;

/// Each unit, the text that follows its number, and its size in the sources' units, which are bytes, seconds and fractions.
const UNITS: [(&str, &str, f64); 6] = [
    ("%", "%", 0.01),
    ("x", "×", 1.0),
    ("ms", " ms", 1e-3),
    ("s", " s", 1.0),
    ("GB", " GB", 1e9),
    ("TB", " TB", 1e12),
];

/// What to measure. A script measures it after the line that has the label `line`.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct ReadingSpec {
    pub of: String,
    pub line: Option<String>,
    unit: Option<String>,
}

/// What a source measured, before it is rounded.
pub(super) enum Measurement {
    Number(f64),
    /// A number for each node. The largest stands for all in sentences and conditions.
    PerNode(Vec<f64>),
    Text(String),
}

/// A setting or a measurement. Its number is rounded as its text is, so a verdict can't contradict what the learner sees.
#[derive(Clone, Debug, Default)]
pub(super) struct Reading {
    pub text: String,
    pub number: Option<f64>,
    pub per_node: Vec<f64>,
}

pub(super) type Readings = BTreeMap<String, Reading>;

/// Keeps two significant digits of a number below ten, and rounds any other to a whole number.
fn round(number: f64) -> f64 {
    let scale = match number {
        ..1.0 => 100.0,
        1.0..10.0 => 10.0,
        _ => 1.0,
    };
    (number * scale).round() / scale
}

fn with_commas(number: f64) -> String {
    let mut text = number.to_string();
    let mut end = text.find('.').unwrap_or(text.len());
    while end > 3 {
        end -= 3;
        text.insert(end, ',');
    }
    text
}

impl Reading {
    pub(super) fn setting(value: &Value) -> Self {
        let text = (value.as_str()).map_or_else(|| value.to_string(), str::to_owned);
        Self {
            number: text.replace(',', "").parse().ok(),
            per_node: Vec::new(),
            text,
        }
    }
}

impl ReadingSpec {
    pub(super) fn read(&self, measurement: Measurement) -> Result<Reading, String> {
        let (_, suffix, size) = match &self.unit {
            None => ("", "", 1.0),
            Some(unit) => (UNITS.into_iter().find(|it| it.0 == unit)).ok_or_else(|| {
                let names = UNITS.map(|it| it.0).join(", ");
                format!("unknown unit '{unit}'; use one of: {names}")
            })?,
        };
        let (number, per_node) = match measurement {
            Measurement::Text(text) => return Ok(Reading::setting(&text.into())),
            Measurement::Number(number) => (number, Vec::new()),
            Measurement::PerNode(all) => (all.iter().copied().fold(0.0, f64::max), all),
        };
        let number = round(number / size);
        Ok(Reading {
            text: with_commas(number) + suffix,
            number: Some(number),
            per_node: per_node.into_iter().map(|it| round(it / size)).collect(),
        })
    }
}

/// Reads each of `specs` from a source that has already measured everything.
pub(super) fn read_all(
    specs: &BTreeMap<String, ReadingSpec>,
    measure: impl Fn(&str) -> Result<Measurement, String>,
) -> Result<Readings, String> {
    let read = |spec: &ReadingSpec| spec.read(measure(&spec.of)?);
    let specs = specs.iter();
    specs
        .map(|(name, spec)| Ok((name.clone(), read(spec)?)))
        .collect()
}

/// The readings that a name can mean: `memory` is that of one position, and `memory@2` is that of the second.
#[derive(Clone, Copy)]
pub(super) struct Scope<'a> {
    pub own: &'a Readings,
    pub all: &'a [Readings],
}

impl<'a> Scope<'a> {
    pub(super) fn alone(own: &'a Readings) -> Self {
        Self { own, all: &[] }
    }

    pub(super) fn find(self, name: &str) -> Result<&'a Reading, String> {
        let found = match name.split_once('@') {
            None => self.own.get(name),
            Some((name, number)) => {
                let mut numbered = (1..).zip(self.all);
                let position = numbered.find(|it| number.parse::<usize>() == Ok(it.0));
                position.and_then(|it| it.1.get(name))
            }
        };
        found.ok_or_else(|| format!("'{name}' is no value, constant or reading"))
    }

    /// Returns the number of a reading, or the one that `word` spells.
    pub(super) fn number(self, word: &str) -> Result<f64, String> {
        word.parse().or_else(|_| {
            let number = self.find(word)?.number;
            number.ok_or_else(|| format!("'{word}' isn't a number"))
        })
    }

    /// Replaces each `{{name}}` with the text of its reading.
    pub(super) fn fill(self, template: &str) -> Result<String, String> {
        let mut pieces = template.split("{{");
        let mut text = pieces.next().unwrap_or_default().to_owned();
        for piece in pieces {
            let (name, rest) = piece.split_once("}}").ok_or("a '{{' has no '}}'")?;
            text.extend([self.find(name)?.text.as_str(), rest]);
        }
        Ok(text)
    }

    pub(super) fn fill_table(self, table: &toml::Table) -> Result<Readings, String> {
        let fill = |value| self.fill(&Reading::setting(value).text);
        let entries = table.iter();
        entries
            .map(|(name, value)| Ok((name.clone(), Reading::setting(&fill(value)?.into()))))
            .collect()
    }

    /// Fills a sentence for the learner. It must not spell a number, because no run would check that.
    pub(super) fn sentence(self, template: &str) -> Result<String, String> {
        let prose = template.split("{{").map(|it| it.rsplit("}}").next());
        let mut words = prose
            .flatten()
            .flat_map(|it| it.split(|c: char| !c.is_alphanumeric()));
        match words.find(|it| it.starts_with(|c: char| c.is_ascii_digit())) {
            Some(number) => Err(format!(
                "the number {number} comes from no run; name a reading instead, in: {template}"
            )),
            None => self.fill(template),
        }
    }

    /// Evaluates comparisons that are joined by `and`, such as `memory > limit and cart has tea`. An empty condition holds.
    pub(super) fn holds(self, condition: &str) -> Result<bool, String> {
        let mut comparisons = condition.split(" and ").filter(|it| !it.is_empty());
        comparisons.try_fold(true, |holds, it| Ok(self.compare(it)? && holds))
    }

    fn compare(self, comparison: &str) -> Result<bool, String> {
        let invalid = || format!("'{comparison}' needs one of <, <=, =, >=, >, has or lacks");
        let words = Vec::from_iter(comparison.trim().splitn(3, ' '));
        let [left, operator, right] = words[..] else {
            return Err(invalid());
        };
        if let "has" | "lacks" = operator {
            return Ok(self.find(left)?.text.contains(right) == (operator == "has"));
        }
        let order = self.number(left)?.total_cmp(&self.number(right)?);
        match operator {
            "<" => Ok(order.is_lt()),
            "<=" => Ok(order.is_le()),
            "=" => Ok(order.is_eq()),
            ">=" => Ok(order.is_ge()),
            ">" => Ok(order.is_gt()),
            _ => Err(invalid()),
        }
    }
}
