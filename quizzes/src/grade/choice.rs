//! Grades single-choice and multiple-select questions.

use super::{Grading, Note, Partial};
use crate::bank::AnswerOption;
use crate::drawn::DrawnQuestion;

/// The separator between chosen options in the saved text of an answer.
pub(crate) const SEPARATOR: &str = " | ";

pub(super) fn grade_single_choice(
    asked: &DrawnQuestion<'_>,
    choices: &[AnswerOption],
    chosen: usize,
) -> Grading {
    let picked = &choices[asked
        .option_index_in_bank(chosen)
        .expect("the chosen option must exist")];
    let right = choices
        .iter()
        .find(|choice| choice.is_right())
        .expect("a single-choice question must have a correct option");
    Grading {
        right: picked.is_right(),
        answer: asked.fill_placeholders(&picked.text),
        key: asked.fill_placeholders(&right.text),
        told: asked.fill_placeholders(&right.text),
        notes: vec![feedback_note(asked, picked, picked.is_right())],
        misconceptions: picked.misconception.iter().cloned().collect(),
        ..Grading::default()
    }
}

/// Grades a multiple-select answer as all or nothing, with feedback on each chosen or correct option.
pub(super) fn grade_multiple_select(
    asked: &DrawnQuestion<'_>,
    choices: &[AnswerOption],
    chosen: &[usize],
) -> Grading {
    let picked: Vec<usize> = chosen
        .iter()
        .map(|&position| {
            asked
                .option_index_in_bank(position)
                .expect("the chosen option must exist")
        })
        .collect();
    let mut notes = Vec::new();
    let mut misconceptions = Vec::new();
    let mut hit = 0;
    for position in 1..=choices.len() {
        let index = asked
            .option_index_in_bank(position)
            .expect("every displayed position must map to an option");
        let choice = &choices[index];
        let is_picked = picked.contains(&index);
        let is_judged_right = is_picked == choice.is_right();
        hit += usize::from(is_judged_right);
        if is_picked || choice.is_right() {
            notes.push(feedback_note(asked, choice, is_judged_right));
        }
        if is_picked {
            misconceptions.extend(choice.misconception.iter().cloned());
        }
    }
    let texts = |keep: &dyn Fn(usize) -> bool| -> String {
        let kept = (0..choices.len()).filter(|&index| keep(index));
        let texts: Vec<String> = kept
            .map(|index| asked.fill_placeholders(&choices[index].text))
            .collect();
        texts.join(SEPARATOR)
    };
    let key = texts(&|index| choices[index].is_right());
    Grading {
        right: hit == choices.len(),
        partial: Some(Partial {
            hit,
            of: choices.len(),
        }),
        answer: texts(&|index| picked.contains(&index)),
        told: key.clone(),
        key,
        notes,
        misconceptions,
        ..Grading::default()
    }
}

fn feedback_note(asked: &DrawnQuestion<'_>, choice: &AnswerOption, right: bool) -> Note {
    Note {
        about: asked.fill_placeholders(&choice.text),
        right,
        text: choice.feedback.clone(),
    }
}
