//! What the ending of a unit shows if the unit has no challenge.

use kvorum_challenges::{Puzzle, PuzzleRequest, PuzzleView};
use kvorum_labs::Declined;
use kvorum_quiz::path::{Unit, UnitStep, find_unit};
use serde::{Deserialize, Serialize};

use super::StudyContext;
use crate::unknown;

#[derive(Deserialize)]
pub(super) struct SolvedPuzzleRequest {
    unit: String,
}

#[derive(Serialize)]
pub(super) struct SolvedPuzzle {
    puzzle: Option<PuzzleView>,
}

/// Plays the solution of the unit's first puzzle that has moves, if there is one. It records nothing.
///
/// # Errors
/// Returns a message if the puzzle can't be played.
pub fn solve_unit_puzzle(unit: &Unit) -> Result<Option<PuzzleView>, String> {
    let mut puzzles = unit.steps.iter().filter_map(|step| match step {
        UnitStep::Puzzle { id } => Puzzle::find(id).ok(),
        _ => None,
    });
    let request = puzzles
        .find(|it| !it.is_pointing())
        .map(|it| PuzzleRequest {
            id: it.id.clone(),
            moves: it.solution_moves().map(str::to_owned).collect(),
            ..PuzzleRequest::default()
        });
    request.as_ref().map(PuzzleRequest::play).transpose()
}

pub(super) fn show_solved_puzzle(
    _: &StudyContext<'_>,
    request: &SolvedPuzzleRequest,
) -> Result<SolvedPuzzle, Declined> {
    let id = &request.unit;
    let unit = find_unit(id)
        .ok_or_else(|| unknown(format!("there is no unit {id:.60}; reload the page")))?;
    let puzzle = solve_unit_puzzle(unit).map_err(Declined::impossible)?;
    Ok(SolvedPuzzle { puzzle })
}
