//! The system challenges, which are about the boxes around a store. Each is a file in `data`, which `README.md` describes.
//! The learner owns the boxes, arrows and tables, and the challenge owns the workload, the faults and the goals.

pub(crate) mod goal;
mod hint;
mod judge;
pub(crate) mod offer;
mod rules;
mod sizing;
mod table_goal;

use std::collections::BTreeMap;

use kvorum_design::{DesignDrawing, WrittenSettings};
use serde::Deserialize;
use toml::{Table, Value};

use crate::challenge::without_workload;
use goal::ChallengeGoal;
use offer::{ChallengeOffer, WrittenOffer};

/// A system challenge with the numbers of one round.
#[derive(Clone, Debug)]
pub struct SystemChallenge {
    /// The number of sets of numbers. Round 0 has the first, and the reviews take turns with the others.
    pub variant_count: usize,
    /// What has happened to the product.
    pub story: String,
    /// The most that a design may cost, in US dollars per month, if sizing is the subject.
    pub budget_usd: Option<f64>,
    /// The hints before the last one, which depends on the learner's design.
    hints: [String; 2],
    /// The sentence to say in an interview.
    pub say: String,
    pub offer: ChallengeOffer,
    /// The boxes and arrows to begin with.
    pub start: DesignDrawing,
    /// Designs that pass, starting with the one to show.
    pub solutions: Vec<KnownDesign>,
    /// Tempting designs that fail.
    pub mistakes: Vec<KnownDesign>,
    pub(crate) goals: Vec<ChallengeGoal>,
    /// The workload, the operations and the events, without any boxes.
    pub(crate) world: DesignDrawing,
    /// The values that the workload had in an earlier release, and still has in the files that learners saved then.
    pub(crate) earlier_workload: WrittenSettings,
    /// The kinds of box that each operation has to reach.
    pub(crate) reaches: BTreeMap<String, Vec<String>>,
    /// The multiple of the usual traffic that the boxes are sized for.
    burst: f64,
}

#[derive(Clone, Debug)]
pub struct KnownDesign {
    /// What the design changes, and why that works or doesn't.
    pub about: String,
    pub drawing: DesignDrawing,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct ChallengeFile {
    story: String,
    budget: Option<f64>,
    burst: Option<f64>,
    hints: [String; 2],
    say: String,
    goals: Vec<ChallengeGoal>,
    workload: Table,
    #[serde(default)]
    earlier_workload: WrittenSettings,
    #[serde(default)]
    attributes: Table,
    #[serde(default)]
    operations: Table,
    #[serde(default)]
    reaches: BTreeMap<String, Vec<String>>,
    #[serde(default)]
    offer: WrittenOffer,
    start: Table,
    solutions: Vec<Table>,
    mistakes: Vec<Table>,
}

impl SystemChallenge {
    /// Loads a built-in challenge.
    pub fn load(id: &str, round: u32) -> Result<Self, String> {
        let (name, mut files) = (
            format!("{id}.toml"),
            kvorum_data_files::texts_in("lessons/challenges/data/"),
        );
        let (_, text) = files
            .find(|it| it.0 == name)
            .ok_or_else(|| format!("{name} is missing"))?;
        Self::parse(text, round).map_err(|message| format!("{name}: {message}"))
    }

    pub fn parse(text: &str, round: u32) -> Result<Self, String> {
        let (file, variant_count) = parse_file(text, round)?;
        let start = apply_change(&DesignDrawing::default(), &file.start)?;
        let known = |changes: Vec<Table>| {
            let read = |mut change: Table| match change.remove("about") {
                Some(Value::String(about)) => Ok(KnownDesign {
                    about: one_line(&about),
                    drawing: apply_change(&start, &change)?,
                }),
                _ => Err("each solution and mistake needs an `about` text".to_owned()),
            };
            changes.into_iter().map(read).collect::<Result<Vec<_>, _>>()
        };
        let world = [
            ("workload", file.workload),
            ("attributes", file.attributes),
            ("operations", file.operations),
        ];
        let world = world.map(|(name, section)| (name.to_owned(), Value::Table(section)));
        Ok(Self {
            variant_count,
            story: one_line(&file.story),
            budget_usd: file.budget,
            hints: file.hints.map(|it| one_line(&it)),
            say: one_line(&file.say),
            offer: ChallengeOffer::new(&file.offer)?,
            solutions: known(file.solutions)?,
            mistakes: known(file.mistakes)?,
            start,
            goals: file.goals,
            world: parse_drawing(&Table::from_iter(world))?,
            earlier_workload: file.earlier_workload,
            reaches: file.reaches,
            burst: file.burst.unwrap_or(1.0),
        })
    }

    /// Returns the boxes and arrows of `design`, with the challenge's workload and operations.
    #[must_use]
    pub fn with_workload(&self, design: &DesignDrawing) -> DesignDrawing {
        DesignDrawing {
            workload: self.world.workload.clone(),
            attributes: self.world.attributes.clone(),
            operations: self.world.operations.clone(),
            ..without_workload(design)
        }
    }
}

/// Returns a file with the numbers of a round, and the number of its variants.
fn parse_file(text: &str, round: u32) -> Result<(ChallengeFile, usize), String> {
    let mut table: Table = toml::from_str(text).map_err(|error| error.to_string())?;
    let numbers: BTreeMap<String, Vec<Value>> = table
        .remove("numbers")
        .ok_or("add a [numbers] section, so that a review has other numbers")?
        .try_into()
        .map_err(|error| format!("numbers: {error}"))?;
    let count = numbers.values().map(Vec::len).max().unwrap_or(0);
    if count < 2 || numbers.values().any(|it| it.len() != count) {
        return Err("give each entry of [numbers] equally many values, and at least two".into());
    }
    let variant = round
        .checked_sub(1)
        .map_or(0, |review| 1 + review as usize % (count - 1));
    let mut file = Value::Table(table);
    for (name, values) in &numbers {
        fill_in(&mut file, &format!("{{{{{name}}}}}"), &values[variant]);
    }
    let file = ChallengeFile::deserialize(file).map_err(|error| error.to_string())?;
    Ok((file, count))
}

/// Replaces a placeholder in every string. A string that is only the placeholder takes the number's type.
fn fill_in(value: &mut Value, placeholder: &str, number: &Value) {
    match value {
        Value::String(text) if text == placeholder => *value = number.clone(),
        Value::String(text) => *text = text.replace(placeholder, &value_text(number)),
        Value::Array(items) => items
            .iter_mut()
            .for_each(|it| fill_in(it, placeholder, number)),
        Value::Table(table) => table
            .iter_mut()
            .for_each(|(_, it)| fill_in(it, placeholder, number)),
        _ => {}
    }
}

pub(crate) fn value_text(value: &Value) -> String {
    value
        .as_str()
        .map_or_else(|| value.to_string(), str::to_owned)
}

fn one_line(text: &str) -> String {
    Vec::from_iter(text.split_whitespace()).join(" ")
}

fn parse_drawing(table: &Table) -> Result<DesignDrawing, String> {
    DesignDrawing::parse(&table.to_string()).map_err(|error| error.message)
}

/// Adds the boxes, tables and settings of `change` to a design. Its arrows, if it has any, replace the design's, and a box
/// without an arrow is removed.
fn apply_change(design: &DesignDrawing, change: &Table) -> Result<DesignDrawing, String> {
    let (mut design, change) = (design.clone(), parse_drawing(change)?);
    for each in change.boxes {
        match design.box_index(&each.id) {
            Some(index) => design.boxes[index].settings.extend(each.settings),
            None => design.boxes.push(each),
        }
    }
    for (name, settings) in change.tables {
        match design.tables.iter_mut().find(|it| it.0 == name) {
            Some(table) => table.1.extend(settings),
            None => design.tables.push((name, settings)),
        }
    }
    design.regions.extend(change.regions);
    if !change.arrows.is_empty() {
        design.arrows = change.arrows;
    }
    let ends = Vec::from_iter(design.arrows.iter().flat_map(|it| [&it.from, &it.to]));
    design.boxes.retain(|it| ends.contains(&&it.id));
    design
        .boxes
        .sort_by_key(|each| ends.iter().position(|it| **it == each.id));
    Ok(design)
}
