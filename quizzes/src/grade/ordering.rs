//! Grades ordering questions. The whole order must be correct, and the feedback points to the first misplaced item.
//! Only reversing one designated pair counts as the misconception, so other slips aren't mistaken for it.

use super::{Grading, Note, Partial};
use crate::bank::WrongAnswer;
use crate::drawn::DrawnQuestion;

/// The separator between items in the saved text of an answer.
pub(crate) const SEPARATOR: &str = " > ";

pub(super) fn grade_ordering(
    asked: &DrawnQuestion<'_>,
    items: &[String],
    swapped: [usize; 2],
    wrong: &WrongAnswer,
    order: &[usize],
) -> Grading {
    let given: Vec<usize> = order
        .iter()
        .map(|&position| {
            asked
                .option_index_in_bank(position)
                .expect("the chosen item must exist")
        })
        .collect();
    let hit = given
        .iter()
        .enumerate()
        .filter(|(place, index)| place == *index)
        .count();
    let right = hit == items.len();
    let [earlier, later] = swapped.map(|place| given.iter().position(|index| index + 1 == place));
    let shows_misconception = later < earlier;
    let texts = |indices: &[usize]| -> String {
        let texts: Vec<String> = indices
            .iter()
            .map(|&index| asked.fill_placeholders(&items[index]))
            .collect();
        texts.join(SEPARATOR)
    };
    let key = texts(&Vec::from_iter(0..items.len()));
    let mut notes = Vec::new();
    if let Some((place, &index)) = given
        .iter()
        .enumerate()
        .find(|(place, index)| place != *index)
    {
        notes.push(Note {
            about: format!("position {}", place + 1),
            right: false,
            text: format!(
                "You put \"{}\" where \"{}\" belongs.",
                asked.fill_placeholders(&items[index]),
                asked.fill_placeholders(&items[place])
            ),
        });
    }
    if let (true, Some(note)) = (shows_misconception, notes.last_mut()) {
        note.text = format!("{} {}", note.text, wrong.feedback);
    }
    Grading {
        right,
        partial: Some(Partial {
            hit,
            of: items.len(),
        }),
        answer: texts(&given),
        told: key.clone(),
        key,
        notes,
        misconceptions: if shows_misconception {
            vec![wrong.misconception.clone()]
        } else {
            Vec::new()
        },
        ..Grading::default()
    }
}
