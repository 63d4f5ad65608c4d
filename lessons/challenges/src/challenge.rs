//! Reads a challenge's file. `README.md` describes the format.

use std::collections::BTreeMap;

use kvorum::script::nearest;
use kvorum_design::internal::DesignDrawing;
use kvorum_quiz::design_challenges::{ChallengeOutline, challenge_outlines};
use kvorum_quiz::internal::DataFiles;
use serde::Deserialize;
use toml::{Table, Value};

use crate::goal::ChallengeGoal;
use crate::offer::{ChallengeOffer, OfferChange};

/// The files in `data`.
pub const CHALLENGE_DATA: DataFiles =
    DataFiles::new(include!(concat!(env!("OUT_DIR"), "/files.rs")));

/// A challenge with the numbers of one round.
#[derive(Clone, Debug)]
pub struct DesignChallenge {
    pub outline: &'static ChallengeOutline,
    /// 0 the first time, and from 1 for the reviews.
    pub round: u32,
    /// The number of sets of numbers. Round 0 has the first, and the reviews take turns with the others.
    pub variant_count: usize,
    /// What has happened to the product.
    pub story: String,
    /// The most that a design may cost, in US dollars per month.
    pub budget_usd: f64,
    /// Each hint reveals more than the one before.
    pub hints: Vec<String>,
    /// The sentence to say in an interview.
    pub say: String,
    pub offer: ChallengeOffer,
    /// The boxes and arrows for a learner who brings no design.
    pub start: DesignDrawing,
    /// Designs that pass, starting with the one that the hints lead to.
    pub solutions: Vec<KnownDesign>,
    /// Tempting designs that fail.
    pub mistakes: Vec<KnownDesign>,
    pub(crate) goals: Vec<ChallengeGoal>,
    /// The workload, the operations and the events, without any boxes.
    pub(crate) world: DesignDrawing,
    /// The kinds of box that each operation has to reach.
    pub(crate) reaches: BTreeMap<String, Vec<String>>,
    /// What the previous challenge offered. The learner chose only those settings.
    pub(crate) earlier_offer: ChallengeOffer,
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
    budget: f64,
    hints: Vec<String>,
    say: String,
    goals: Vec<ChallengeGoal>,
    workload: Table,
    #[serde(default)]
    operations: Table,
    #[serde(default)]
    reaches: BTreeMap<String, Vec<String>>,
    #[serde(default)]
    offer: OfferChange,
    start: Table,
    solutions: Vec<Table>,
    mistakes: Vec<Table>,
}

/// Finds a challenge in the course's list, or returns advice.
pub fn find_outline(id: &str) -> Result<&'static ChallengeOutline, String> {
    let all = challenge_outlines();
    all.iter().find(|it| it.id == id).ok_or_else(|| {
        let advice = match nearest(id, all.iter().map(|it| it.id.as_str())) {
            Some(similar) => format!("did you mean '{similar}'?"),
            None => format!("the first one is '{}'", all[0].id),
        };
        format!("there is no challenge {id:?}; {advice}")
    })
}

impl DesignChallenge {
    /// Loads a built-in challenge.
    pub fn load(id: &str, round: u32) -> Result<Self, String> {
        let files = CHALLENGE_DATA.texts_in("lessons/challenges/data/");
        let files = files.filter_map(|(name, text)| Some((name.strip_suffix(".toml")?, text)));
        Self::load_from(&Vec::from_iter(files), id, round)
    }

    /// Loads a challenge from `files`, which has the ID and the text of it and of those that it continues.
    pub fn load_from(files: &[(&str, &str)], id: &str, round: u32) -> Result<Self, String> {
        let outline = find_outline(id)?;
        Self::parse(files, outline, round).map_err(|message| format!("{id}.toml: {message}"))
    }

    fn parse(
        files: &[(&str, &str)],
        outline: &'static ChallengeOutline,
        round: u32,
    ) -> Result<Self, String> {
        let (file, variant_count) = parse_file(files, &outline.id, round)?;
        let earlier_offer = offer_before(files, outline)?;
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
        let world = [("workload", file.workload), ("operations", file.operations)];
        let world = world.map(|(name, section)| (name.to_owned(), Value::Table(section)));
        Ok(Self {
            outline,
            round,
            variant_count,
            story: one_line(&file.story),
            budget_usd: file.budget,
            hints: file.hints.iter().map(|it| one_line(it)).collect(),
            say: one_line(&file.say),
            offer: earlier_offer.changed_by(&file.offer)?,
            solutions: known(file.solutions)?,
            mistakes: known(file.mistakes)?,
            start,
            goals: file.goals,
            world: parse_drawing(&Table::from_iter(world))?,
            reaches: file.reaches,
            earlier_offer,
        })
    }

    /// Returns the settings that the previous challenge didn't offer, such as `store.zones`.
    #[must_use]
    pub fn new_settings(&self) -> Vec<String> {
        let mut paths = Vec::new();
        for (owner, settings) in &self.offer.settings {
            let is_new = |name: &&String| self.earlier_offer.choices(owner, name).is_none();
            let names = settings.keys().filter(is_new);
            paths.extend(names.map(|name| format!("{owner}.{name}")));
        }
        paths
    }

    /// Returns the challenge that follows this one in its lesson, or among the further topics.
    #[must_use]
    pub fn next_in_lesson(&self) -> Option<&'static ChallengeOutline> {
        let mut later = challenge_outlines()
            .iter()
            .skip_while(|it| *it != self.outline);
        later
            .nth(1)
            .filter(|it| it.closes_lesson() == self.outline.closes_lesson())
    }

    /// Returns the boxes and arrows of `design`, with the challenge's workload and operations.
    #[must_use]
    pub fn with_workload(&self, design: &DesignDrawing) -> DesignDrawing {
        DesignDrawing {
            workload: self.world.workload.clone(),
            operations: self.world.operations.clone(),
            ..without_workload(design)
        }
    }

    /// Does the same for a file. A file that can't be read stays as it is, so that the learner sees its error.
    pub(crate) fn text_with_workload(&self, text: &str) -> String {
        DesignDrawing::parse(text)
            .map_or_else(|_| text.to_owned(), |it| self.with_workload(&it).to_toml())
    }
}

/// Returns the part of a design that the learner owns.
pub(crate) fn without_workload(design: &DesignDrawing) -> DesignDrawing {
    DesignDrawing {
        version: design.version,
        boxes: design.boxes.clone(),
        arrows: design.arrows.clone(),
        regions: design.regions.clone(),
        ..DesignDrawing::default()
    }
}

fn offer_before(
    files: &[(&str, &str)],
    outline: &ChallengeOutline,
) -> Result<ChallengeOffer, String> {
    match &outline.after {
        Some(id) => {
            let (file, _) = parse_file(files, id, 0)?;
            offer_before(files, find_outline(id)?)?.changed_by(&file.offer)
        }
        None => Ok(ChallengeOffer::default()),
    }
}

/// Returns a file with the numbers of a round, and the number of its variants.
fn parse_file(
    files: &[(&str, &str)],
    id: &str,
    round: u32,
) -> Result<(ChallengeFile, usize), String> {
    let (_, text) = files
        .iter()
        .find(|it| it.0 == id)
        .ok_or("the file is missing")?;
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

/// Adds the boxes and settings of `change` to a design. Its arrows, if it has any, replace the design's, and a box
/// without an arrow is removed.
fn apply_change(design: &DesignDrawing, change: &Table) -> Result<DesignDrawing, String> {
    let (mut design, change) = (design.clone(), parse_drawing(change)?);
    for each in change.boxes {
        match design.box_index(&each.id) {
            Some(index) => design.boxes[index].settings.extend(each.settings),
            None => design.boxes.push(each),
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
