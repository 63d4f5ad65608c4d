//! A design while the answers are applied to it, and the first two questions: which diagram, and which problem.

use std::collections::BTreeMap;

use kvorum_design::{
    BoxIndex, DesignDocument, DesignDrawing, DrawingFormat, DrawnGroup, ImportedDesign,
    SettingsByName, WrittenSettings, import_diagram,
};
use kvorum_estimator::Catalog;

use super::records::{AnswerChoice, AnswerField, ReviewAnswers};
use super::rules::{OTHER_PROBLEM, problem_rule};
use super::store::{UNKNOWN, part_key};
use super::subject::{
    ALTERED, ASSUMED, PROBLEM, ReviewSubject, SOURCE, UNANSWERED, is_assumed, mark_value,
    problem_of,
};
use crate::design::add_operations;
use crate::file::open_text;
use crate::scenario;

/// The number of boxes that describe a diagram in the list of choices.
const NAMED_BOXES_MAX: usize = 4;
/// The entries of `[review]` in which release 0db0bad0 kept what it had read in the notes.
const OLDER_ENTRIES: [&str; 7] = [
    "lacking",
    "nodes",
    "questions",
    "reads",
    "remedies",
    "unmentioned",
    "writes",
];

pub(super) struct ReviewDraft<'a> {
    pub(super) document: DesignDocument,
    pub(super) imported: Option<ImportedDesign>,
    /// The answers that no question has taken yet.
    pub(super) answers: ReviewAnswers,
    pub(super) catalog: &'a Catalog,
    /// The names of the parts that a saved review assumes to be absent.
    pub(super) lacking_parts: Vec<String>,
    /// The names of the required answers that the design file was saved without.
    unanswered: Vec<String>,
    /// The answers that have been applied as settings.
    pub(super) applied: BTreeMap<BoxIndex, WrittenSettings>,
}

impl AnswerChoice {
    pub(super) fn new(value: &str, label: &str) -> Self {
        Self {
            value: value.to_owned(),
            label: label.to_owned(),
        }
    }

    /// Converts pairs of a value and a label.
    pub(super) fn list(pairs: &[[&str; 2]]) -> Vec<Self> {
        Vec::from_iter(pairs.iter().map(|[value, label]| Self::new(value, label)))
    }
}

impl AnswerField {
    pub(super) fn new(
        name: &str,
        label: &str,
        value: &str,
        is_stated: bool,
        choices: Vec<AnswerChoice>,
    ) -> Self {
        let text = choices
            .iter()
            .find(|it| it.value == value)
            .map_or(value, |it| &it.label)
            .to_owned();
        Self {
            name: name.to_owned(),
            label: label.to_owned(),
            value: value.to_owned(),
            text,
            is_stated,
            is_required: false,
            quotes: Vec::new(),
            choices,
        }
    }

    /// Returns a field that decides the verdicts, and so has no suggestion.
    pub(super) fn required(
        name: &str,
        label: &str,
        answer: Option<&String>,
        choices: Vec<AnswerChoice>,
    ) -> Self {
        let value = answer.map_or("", |it| it);
        Self {
            is_required: true,
            ..Self::new(name, label, value, answer.is_some(), choices)
        }
    }

    /// Returns whether the review can't run for lack of this answer.
    #[must_use]
    pub fn is_missing(&self) -> bool {
        self.is_required && !self.is_stated
    }
}

pub(super) fn problem_title(id: &str) -> String {
    problem_rule(id)
        .title
        .clone()
        .or(scenario::find(id).map(|it| it.title.clone()))
        .unwrap_or_default()
}

/// Returns a drawing that has only the main operations of a problem.
pub(super) fn main_operations(problem: &str) -> DesignDrawing {
    let (mut drawing, named) = (DesignDrawing::default(), &problem_rule(problem).operations);
    let Some(scenario) = scenario::find(problem) else {
        drawing.add_operation("put", &[]);
        drawing.add_operation("get", &[("kind", "read")]);
        return drawing;
    };
    add_operations(&mut drawing, scenario);
    drawing.operations.retain(|(name, settings)| {
        named.contains(name) || named.is_empty() && settings["weight"] != "0"
    });
    drawing.operations.sort_by_key(|it| it.1["kind"] == "read");
    for (_, settings) in &mut drawing.operations {
        // Only a table says which keys the data has, and the answer about traffic sets the rates.
        settings.retain(|name, _| matches!(name.as_str(), "kind" | "reads" | "writes" | "emits"));
    }
    drawing
}

fn ask_diagram(
    text: &str,
    answer: Option<String>,
) -> Result<(ImportedDesign, Vec<AnswerField>), String> {
    let parse = |text: &String| {
        let index = text
            .trim()
            .parse::<usize>()
            .ok()
            .and_then(|it| it.checked_sub(1));
        index.ok_or_else(|| {
            format!("diagram: {text:?} is not a diagram's number; count them from 1")
        })
    };
    let imported =
        import_diagram(text, answer.as_ref().map(parse).transpose()?).map_err(|it| it.message)?;
    let choices = Vec::from_iter(
        (1..)
            .zip(&imported.diagrams)
            .map(|(number, it): (usize, _)| {
                let named = Vec::from_iter(
                    it.boxes
                        .iter()
                        .take(NAMED_BOXES_MAX)
                        .map(|it| format!("{it:.24}")),
                )
                .join(", ");
                AnswerChoice::new(
                    &number.to_string(),
                    &format!("{} ({} boxes: {named})", it.title, it.boxes.len()),
                )
            }),
    );
    let field = (choices.len() > 1).then(|| {
        AnswerField::new(
            "diagram",
            "Diagram",
            &(imported.diagram + 1).to_string(),
            answer.is_some(),
            choices,
        )
    });
    Ok((imported, Vec::from_iter(field)))
}

/// Converts the older entries of `[review]`, and returns the parts that they list as lacking.
fn convert_older_entries(drawing: &mut DesignDrawing) -> Vec<String> {
    let review = drawing.review.clone();
    let list = |entry: &str| review.get(entry).into_iter().flat_map(|it| it.split(", "));
    drawing
        .review
        .retain(|name, _| !OLDER_ENTRIES.contains(&name.as_str()));
    list("unmentioned").for_each(|it| mark_value(drawing, &part_key(it), UNKNOWN, false));
    list("lacking").map(str::to_owned).collect()
}

impl<'a> ReviewDraft<'a> {
    /// Reads the text, and asks which diagram to use if it has several.
    pub(super) fn open(
        text: &str,
        answers: &ReviewAnswers,
        catalog: &'a Catalog,
    ) -> Result<(Self, Vec<AnswerField>), String> {
        let mut answers = answers.clone();
        let (mut document, imported, fields) = if DrawingFormat::detect(text).is_some() {
            let (imported, fields) = ask_diagram(text, answers.remove("diagram"))?;
            (imported.document.clone(), Some(imported), fields)
        } else {
            let file = open_text(text)?;
            (
                DesignDocument::parse(&file).map_err(|it| it.message)?,
                None,
                Vec::new(),
            )
        };
        let lacking_parts = convert_older_entries(&mut document.drawing);
        let is_known = |name: &str| {
            [ALTERED, SOURCE, PROBLEM, UNANSWERED, "diagram"].contains(&name)
                || name.starts_with(ASSUMED)
        };
        if let Some(name) = document.drawing.review.keys().find(|it| !is_known(it)) {
            return Err(format!("review: there is no entry {name:?}; remove it"));
        }
        for field in &fields {
            let value = format!("{} of {}, {}", field.value, field.choices.len(), field.text);
            mark_value(&mut document.drawing, "diagram", &value, field.is_stated);
            document.drawing.review.set("diagram", value);
        }
        if let Some(sketch) = imported.as_ref().filter(|it| !it.guesses.is_empty()) {
            (document.drawing.review).set(SOURCE, sketch.format.name().to_owned());
        }
        let unanswered = document.drawing.review.remove(UNANSWERED);
        let unanswered = unanswered.iter().flat_map(|it| it.split(", "));
        let unanswered = unanswered.map(str::to_owned).collect();
        Ok((
            Self {
                document,
                imported,
                answers,
                catalog,
                lacking_parts,
                unanswered,
                applied: BTreeMap::new(),
            },
            fields,
        ))
    }

    /// Returns the import, unless the text is a design that Kvorum wrote, whose settings are all intended.
    pub(super) fn sketch(&self) -> Option<&ImportedDesign> {
        self.imported.as_ref().filter(|it| !it.guesses.is_empty())
    }

    pub(super) fn subject(&self) -> Result<ReviewSubject<'a>, String> {
        ReviewSubject::new(self.document.drawing.clone(), self.catalog)
    }

    pub(super) fn groups(&self) -> &[DrawnGroup] {
        self.sketch().map_or(&[], |it| &it.groups)
    }

    /// Returns whether the text itself lacks any of the required answers.
    pub(super) fn is_undecided(&self) -> bool {
        self.sketch().is_some() || !self.unanswered.is_empty()
    }

    /// Returns whether the text itself lacks this required answer.
    pub(super) fn is_open(&self, name: &str) -> bool {
        self.sketch().is_some() || self.unanswered.iter().any(|it| it == name)
    }

    /// Takes the answer to a question with fixed choices, each of which is a value and its label.
    pub(super) fn take_choice(
        &mut self,
        name: &str,
        label: &str,
        suggested: &str,
        choices: &[[&str; 2]],
    ) -> Result<AnswerField, String> {
        let (given, values) = (
            self.answers.remove(name),
            Vec::from_iter(choices.iter().map(|[value, _]| *value)),
        );
        let value = given.as_deref().unwrap_or(suggested);
        if !values.contains(&value) {
            return Err(format!(
                "{name}: {value:?} is not an answer; use {}",
                values.join(" or ")
            ));
        }
        let (is_stated, choices) = (given.is_some(), AnswerChoice::list(choices));
        Ok(AnswerField::new(name, label, value, is_stated, choices))
    }

    pub(super) fn ask_problem(&mut self) -> Result<Vec<AnswerField>, String> {
        let (given, drawing) = (self.answers.remove(PROBLEM), &self.document.drawing);
        let earlier = problem_of(drawing).to_owned();
        let usual = main_operations(&earlier).operations;
        let is_fixed = drawing.scenario.is_some()
            || !drawing.tables.is_empty()
            || drawing.operations.iter().any(|it| !usual.contains(it));
        if is_fixed && given.as_ref().is_some_and(|it| *it != earlier) {
            return Err("problem: this design has its own scenario or operations; remove them, or leave out this answer".to_owned());
        }
        let is_known = is_fixed || drawing.review.contains_key(PROBLEM);
        let is_stated = given.is_some() || is_known && !is_assumed(drawing, PROBLEM, &earlier);
        let (is_required, problem) = (self.is_open(PROBLEM), given.unwrap_or(earlier.clone()));
        let ids = Vec::from_iter(
            scenario::all()
                .iter()
                .map(|it| it.id.as_str())
                .chain([OTHER_PROBLEM]),
        );
        if !ids.contains(&problem.as_str()) {
            return Err(format!(
                "there is no problem {problem:?}; use one of: {}",
                ids.join(", ")
            ));
        }
        if is_fixed {
            return Ok(Vec::new());
        }
        let drawing = &mut self.document.drawing;
        if !is_known || problem != earlier {
            drawing.operations = main_operations(&problem).operations;
            rename_operations(drawing, &earlier);
            let marked = drawing.clone();
            drawing
                .workload
                .retain(|name, value| !is_assumed(&marked, name, value));
        }
        mark_value(drawing, PROBLEM, &problem, is_stated);
        drawing.review.set(PROBLEM, problem.clone());
        let choices = ids
            .iter()
            .map(|it| AnswerChoice::new(it, &problem_title(it)))
            .collect();
        let answer = is_stated.then_some(&problem);
        Ok(vec![match is_required {
            true => AnswerField::required(PROBLEM, "Problem", answer, choices),
            false => AnswerField::new(PROBLEM, "Problem", &problem, is_stated, choices),
        }])
    }
}

/// Keeps the meaning of the arrows that name the operations of an `earlier` problem.
fn rename_operations(drawing: &mut DesignDrawing, earlier: &str) {
    let old = main_operations(earlier).operations;
    let rename = |word: &str| {
        let (_, settings) = old
            .iter()
            .find(|it| it.0.eq_ignore_ascii_case(word.trim()))?;
        let is_read = settings.text("kind") == "read";
        Some(if is_read { "reads" } else { "writes" })
    };
    for arrow in &mut drawing.arrows {
        let list = arrow
            .settings
            .get("operations")
            .or(arrow.settings.get("label"));
        if let Some(renamed) =
            list.and_then(|it| it.split([',', '/']).map(rename).collect::<Option<Vec<_>>>())
        {
            arrow.settings.set("operations", renamed.join(", "));
        }
    }
}
