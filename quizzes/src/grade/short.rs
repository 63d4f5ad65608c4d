//! Grades short answers by the key points that they make. Keyword matching can't follow an argument, so it only
//! suggests a score. The learner sees all the points and makes the final decision.

use super::phrase::{DENIALS, denies, has, normal};
use super::{Grading, Note, Partial, SEVERAL};
use crate::bank::KeyPoint;

/// Words that qualify a claim in the same sentence, as in "they help, but not here".
const CONTRASTS: [&str; 5] = ["but", "however", "although", "though", "only"];

/// Suggests a grade for `text` by matching the keywords of each key point.
pub(super) fn judge(points: &[KeyPoint], need: usize, text: &str) -> Grading {
    let sentences: Vec<String> = text.split(['.', '!', '?', ';', '\n']).map(normal).collect();
    let made: Vec<bool> = points
        .iter()
        .map(|point| is_made(point, &sentences))
        .collect();
    let judged = by_points(points, need, &made);
    let missed = points.iter().zip(&made).filter(|(_, made)| !**made);
    Grading {
        is_proposed: true,
        answer: text.trim().to_owned(),
        misconceptions: missed
            .filter(|(point, _)| !judged.right && shows_misconception(point, &sentences))
            .filter_map(|(point, _)| point.misconception.clone())
            .collect(),
        ..judged
    }
}

/// Grades by the learner's self-assessment. `had` lists the 1-based numbers of the key points that they made.
pub(super) fn marked(points: &[KeyPoint], need: usize, had: &[usize]) -> Grading {
    let made: Vec<bool> = (1..=points.len()).map(|at| had.contains(&at)).collect();
    let told = points.iter().zip(&made).filter(|(_, made)| **made);
    let told: Vec<&str> = told.map(|(point, _)| point.point.as_str()).collect();
    Grading {
        answer: match told.is_empty() {
            true => "(none of the points)".to_owned(),
            false => told.join(SEVERAL),
        },
        ..by_points(points, need, &made)
    }
}

fn by_points(points: &[KeyPoint], need: usize, made: &[bool]) -> Grading {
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

fn is_made(point: &KeyPoint, sentences: &[String]) -> bool {
    let is_said = |sentence: &String| {
        point.any.iter().any(|phrase| has(sentence, phrase))
            || point.denied.iter().any(|phrase| denies(sentence, phrase))
    };
    sentences.iter().any(is_said) && !claims_opposite(point, sentences)
}

/// Returns whether missing this point reveals its misconception. A learner may omit a point just to be brief, so if the
/// bank lists opposite claims, the answer must make one of them.
fn shows_misconception(point: &KeyPoint, sentences: &[String]) -> bool {
    point.opposite.is_empty() || claims_opposite(point, sentences)
}

fn claims_opposite(point: &KeyPoint, sentences: &[String]) -> bool {
    sentences.iter().any(|sentence| {
        let is_taken_back = sentence
            .split(' ')
            .any(|word| DENIALS.contains(&word) || CONTRASTS.contains(&word));
        !is_taken_back && point.opposite.iter().any(|phrase| has(sentence, phrase))
    })
}
