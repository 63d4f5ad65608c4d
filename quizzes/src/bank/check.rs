//! Validates the questions in a bank file, stopping at the first error.

use std::collections::{BTreeMap, BTreeSet};

use uuid::Uuid;

use super::body;
use super::entry::{BankEntry, EntryLocation, parse_entries};
use super::misconception::Misconceptions;
use super::question::TextUse;
use super::table::QuestionTable;
use super::{BankError, BankFile, ParamValue, Question};
use crate::drawn::bind_parameters;
use crate::formula;
use crate::template::fill_placeholders;

/// The maximum number of parameter combinations per question. There is a limit because validation tries every
/// combination.
const COMBINATIONS_MAX: usize = 4096;

/// Parses one file of questions.
pub(super) fn parse_tables(
    file: &BankFile<'_>,
) -> Result<Vec<BankEntry<QuestionTable>>, BankError> {
    let tables = parse_entries::<QuestionTable>(file, "question")?;
    if tables.is_empty() {
        return Err(BankError::File {
            file: file.name.to_owned(),
            message: "no [[question]] in it".to_owned(),
        });
    }
    Ok(tables)
}

/// Runs the checks that don't depend on parameter values. `ids` collects the ids from all files, to detect duplicates.
pub(super) fn validate_questions(
    tables: Vec<BankEntry<QuestionTable>>,
    misconceptions: &Misconceptions,
    ids: &mut BTreeSet<Uuid>,
) -> Result<Vec<(EntryLocation, Question)>, BankError> {
    let mut questions = Vec::new();
    for entry in tables {
        entry
            .place
            .check_id_and_lesson(entry.fields.id, entry.fields.lesson, ids)?;
        questions.push(validate_question(entry, misconceptions)?);
    }
    Ok(questions)
}

fn validate_question(
    entry: BankEntry<QuestionTable>,
    misconceptions: &Misconceptions,
) -> Result<(EntryLocation, Question), BankError> {
    let BankEntry {
        place,
        revision,
        fields: mut table,
    } = entry;
    if !(1..=5).contains(&table.difficulty) {
        return Err(place.error("difficulty", "expected 1 to 5"));
    }
    place.require_nonblank([
        ("stem", &table.stem),
        ("explanation", &table.explanation),
        ("interview", &table.interview),
        ("source", &table.source),
    ])?;
    let folder = format!("{:02}-", table.lesson);
    // The staff-level chapter has the deep dives on some topics of the other lessons.
    let staff_folder = format!("{}-", crate::STAFF_CHAPTER);
    if !table.anchor.starts_with(&folder) && !table.anchor.starts_with(&staff_folder) {
        let message = format!("expected a section of the lesson: {folder}NAME#HEADING");
        return Err(place.error("anchor", message));
    }
    if table.page && table.exam {
        return Err(place.error("exam", "an exam question cannot appear on a lesson page"));
    }
    let body = body::take_body_from_table(&mut table, misconceptions, &place)?;
    validate_parameters(&table.params, &place)?;
    let question = Question {
        id: table.id,
        revision,
        lesson: table.lesson,
        difficulty: table.difficulty,
        tags: table.tags,
        on_page: table.page,
        is_exam: table.exam,
        stem: table.stem,
        hint: table.hint,
        explanation: table.explanation,
        interview: table.interview,
        source: table.source,
        anchor: table.anchor,
        params: table.params,
        derived: table.derive,
        body,
    };
    Ok((place, question))
}

/// Checks that every parameter has at least one value, and that there are at most `COMBINATIONS_MAX` combinations.
fn validate_parameters(
    params: &BTreeMap<String, Vec<ParamValue>>,
    place: &EntryLocation,
) -> Result<(), BankError> {
    if let Some((name, _)) = params.iter().find(|(_, values)| values.is_empty()) {
        return Err(place.error(format!("params.{name}"), "it has no values"));
    }
    let mut counts = params.values().map(Vec::len);
    match counts.try_fold(1, usize::checked_mul) {
        Some(..=COMBINATIONS_MAX) => Ok(()),
        _ => Err(place.error(
            "params",
            format!("more than {COMBINATIONS_MAX} combinations"),
        )),
    }
}

/// Checks that every template and formula in the question works with every combination of parameter values.
pub(super) fn check_every_variant(
    question: &Question,
    place: &EntryLocation,
) -> Result<(), BankError> {
    for number in 0..question.combinations() {
        let drawn = question.parameter_combination(number);
        let (words, numbers) = bind_parameters(drawn.into_iter(), &question.derived)
            .map_err(|error| place.error("derive", error.to_string()))?;
        let mut words_after = words.clone();
        words_after.insert("answer".to_owned(), String::new());
        for (field, text, text_use) in question.all_texts() {
            let drawn = match text_use {
                TextUse::Asked | TextUse::Run => fill_placeholders(text, &words).map(drop),
                TextUse::Told => fill_placeholders(text, &words_after).map(drop),
                TextUse::Formula => {
                    let value = formula::evaluate_formula(text, &numbers);
                    value.map(drop).map_err(|error| error.to_string())
                }
            };
            drawn.map_err(|message| place.error(field, message))?;
        }
    }
    Ok(())
}
