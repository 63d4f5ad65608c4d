//! Checks the rules that involve the units of all lessons.

use std::collections::BTreeSet;

use kvorum_quiz::concepts::concepts;
use kvorum_quiz::design_challenges::challenge_outlines;

use super::parse::{Step, Unit};
use super::{LessonSource, PathError};

pub(super) fn check_course(lessons: &[LessonSource], units: &[Unit<'_>]) -> Result<(), PathError> {
    check_unit_ids(units)?;
    let placed = list_challenges(units)?;
    for lesson in lessons {
        check_no_challenge_is_missing(lesson, &placed)?;
        check_concepts(lesson, units)?;
    }
    check_challenge_order(&placed)
}

/// A `{{#challenge}}` directive.
struct PlacedChallenge<'u> {
    id: &'u str,
    /// The challenge whose store this one continues.
    after: Option<&'static str>,
    lesson: &'u LessonSource,
    line: usize,
}

/// Checks that each unit has its own ID, and builds only on an earlier unit.
fn check_unit_ids(units: &[Unit<'_>]) -> Result<(), PathError> {
    let mut earlier = BTreeSet::new();
    for unit in units {
        if let Some(base) = unit.builds_on.as_ref().filter(|it| !earlier.contains(*it)) {
            let message = format!("no earlier unit has the ID '{base}'; correct builds-on=");
            return Err(unit.lesson.error(unit.line, message));
        }
        if !earlier.insert(&unit.id) {
            let message = format!("an earlier unit has the ID '{}'; choose another", unit.id);
            return Err(unit.lesson.error(unit.line, message));
        }
    }
    Ok(())
}

/// Returns the challenges in the order of the path, and rejects any that is unknown or repeated.
fn list_challenges<'u>(units: &'u [Unit<'_>]) -> Result<Vec<PlacedChallenge<'u>>, PathError> {
    let mut placed: Vec<PlacedChallenge<'u>> = Vec::new();
    for unit in units {
        for step in &unit.steps {
            let Step::Challenge { id, line, .. } = step else {
                continue;
            };
            let (lesson, line) = (unit.lesson, *line);
            let mut outlines = challenge_outlines().iter();
            let Some(outline) = outlines.find(|it| it.id == *id && it.closes_lesson().is_some())
            else {
                let message = format!("no main challenge '{id}'; see quizzes/challenges.toml");
                return Err(lesson.error(line, message));
            };
            if placed.iter().any(|earlier| earlier.id == id) {
                let message = format!("challenge '{id}' is already on the path; keep one");
                return Err(lesson.error(line, message));
            }
            placed.push(PlacedChallenge {
                id,
                after: outline.after.as_deref(),
                lesson,
                line,
            });
        }
    }
    Ok(placed)
}

fn check_no_challenge_is_missing(
    lesson: &LessonSource,
    placed: &[PlacedChallenge<'_>],
) -> Result<(), PathError> {
    let is_here = |id: &str| {
        let mut placed = placed.iter();
        placed.any(|it| it.id == id && it.lesson.number == lesson.number)
    };
    let mut outlines = challenge_outlines().iter();
    let missing = outlines.find(|it| it.closes_lesson() == Some(lesson.number) && !is_here(&it.id));
    missing.map_or(Ok(()), |missing| {
        Err(lesson.omission(format!(
            "challenge '{0}' is in none of this lesson's units; add {{{{#challenge {0}}}}}",
            missing.id
        )))
    })
}

fn check_challenge_order(placed: &[PlacedChallenge<'_>]) -> Result<(), PathError> {
    for (at, challenge) in placed.iter().enumerate() {
        let is_later = |id: &&str| placed[..at].iter().all(|earlier| earlier.id != *id);
        if let Some(after) = challenge.after.filter(is_later) {
            let message = format!(
                "challenge '{}' continues '{after}'; move it after that one",
                challenge.id
            );
            return Err(challenge.lesson.error(challenge.line, message));
        }
    }
    Ok(())
}

/// Checks that the path shows at least one section of each core concept of `lesson`.
fn check_concepts(lesson: &LessonSource, units: &[Unit<'_>]) -> Result<(), PathError> {
    let own = units.iter().filter(|it| it.lesson.number == lesson.number);
    let shown = own.flat_map(Unit::anchors);
    let shown = BTreeSet::from_iter(shown.map(|anchor| format!("{}/{anchor}", lesson.number)));
    let mut concepts = concepts().iter().filter(|it| it.lesson == lesson.number);
    let uncovered = concepts.find(|it| !it.sections.iter().any(|id| shown.contains(id)));
    uncovered.map_or(Ok(()), |concept| {
        Err(lesson.omission(format!(
            "no unit teaches the concept '{}'; put one of these on the path: {}",
            concept.name,
            concept.sections.join(", ")
        )))
    })
}
