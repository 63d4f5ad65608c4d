//! Grades short answers by the key points that the learner says they made. The text itself is never scored, because a
//! wrong argument uses the same words as a right one.

use super::{Grading, Note, Partial, SEVERAL};
use crate::bank::KeyPoint;

/// Returns the key points for the learner to assess `text` against. None is ticked, and the answer isn't right yet.
pub(super) fn pending_self_assessment(points: &[KeyPoint], need: usize, text: &str) -> Grading {
    Grading {
        right: false,
        is_proposed: true,
        partial: None,
        answer: text.trim().to_owned(),
        ..grade_by_key_points(points, need, &vec![false; points.len()])
    }
}

/// Grades by the learner's self-assessment. `had` lists the 1-based numbers of the key points that they made.
pub(super) fn grade_self_assessment(points: &[KeyPoint], need: usize, had: &[usize]) -> Grading {
    let made: Vec<bool> = (1..=points.len()).map(|at| had.contains(&at)).collect();
    let told = points.iter().zip(&made).filter(|(_, made)| **made);
    let told: Vec<&str> = told.map(|(point, _)| point.point.as_str()).collect();
    let judged = grade_by_key_points(points, need, &made);
    let missed = points.iter().zip(&made).filter(|(_, made)| !**made);
    Grading {
        answer: match told.is_empty() {
            true => "(none of the points)".to_owned(),
            false => told.join(SEVERAL),
        },
        // A passing answer may leave out a point just to be brief, so only a failing one reveals a misconception.
        misconceptions: missed
            .filter(|_| !judged.right)
            .filter_map(|(point, _)| point.misconception.clone())
            .collect(),
        ..judged
    }
}

fn grade_by_key_points(points: &[KeyPoint], need: usize, made: &[bool]) -> Grading {
    let hit = made.iter().filter(|made| **made).count();
    let has_required = points
        .iter()
        .zip(made)
        .all(|(point, made)| *made || !point.required);
    let notes = points.iter().zip(made).map(|(point, made)| Note {
        about: point.point.clone(),
        right: *made,
        text: match made {
            true => "You made this point.".to_owned(),
            false => point.missing.clone(),
        },
    });
    let key: Vec<&str> = points.iter().map(|point| point.point.as_str()).collect();
    let key = key.join("; ");
    Grading {
        right: hit >= need && has_required,
        partial: Some(Partial {
            hit,
            of: points.len(),
        }),
        told: key.clone(),
        key,
        notes: notes.collect(),
        ..Grading::default()
    }
}
