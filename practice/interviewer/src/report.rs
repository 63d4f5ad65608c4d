//! The report after an interview: the candidate's store, what to practice, the facts that Kvorum checked, and the scores
//! of each reader. `outline` lays it out once for the terminal, the page and the Markdown file.

pub(crate) mod changes;
pub(crate) mod escape;
pub(crate) mod facts;
pub(crate) mod fixes;
mod markdown;
pub(crate) mod outline;
pub(crate) mod runs;
pub(crate) mod stored;

pub use super::hint::{GivenHint, hints_received};
pub use markdown::markdown;

use kvorum_quiz::anchor_heading;
use serde::Serialize;

use super::phase::Phase;
use super::review::{self, PhaseReview};
use super::rubric::{MARKS, rubric};
use super::score::{self, DimensionScore, ScoreCard};
use super::session::Session;
use super::talk::{Practise, shared};
use super::transcript::Event;

/// The maximum number of dimensions to recommend study material for.
const STUDY_MAX: usize = 3;

/// The report for one interview.
#[derive(Clone, Debug, Serialize)]
pub struct InterviewReport {
    /// The scores and the verdict.
    #[serde(flatten)]
    pub card: ScoreCard,
    /// Whether the scores come from the keyword matching of version 0.1.0.
    pub legacy: bool,
    /// Whether the candidate ended the interview before its last phase was over.
    pub ended_early: bool,
    /// The requirement that drives the design.
    pub deciding: &'static str,
    /// The self-assessment material for the phases that took place.
    pub reviews: Vec<PhaseReview>,
    /// The key points that the candidate didn't tick, weakest dimension first.
    pub missed: Vec<MissedPoint>,
    /// The phases that took longer than planned.
    pub over_time: Vec<PhaseOverrun>,
    /// The lessons and exercises that would help, weakest dimension first.
    pub study: Vec<StudyPointer>,
    /// The phase to repeat.
    #[serde(skip)]
    pub replay: Phase,
}

/// A key point that the candidate didn't cover.
#[derive(Clone, Copy, Debug, Serialize)]
pub struct MissedPoint {
    /// The id of the rubric dimension.
    pub dimension: &'static str,
    /// The key point.
    pub text: &'static str,
}

/// A phase that took longer than planned.
#[derive(Clone, Copy, Debug, Serialize)]
pub struct PhaseOverrun {
    /// The title of the phase.
    pub phase: &'static str,
    /// The extra time, in milliseconds.
    pub over_ms: u64,
}

/// A lesson section and an exercise that would improve one dimension.
#[derive(Clone, Debug, Serialize)]
pub struct StudyPointer {
    /// The id of the rubric dimension.
    pub dimension: &'static str,
    /// The dimension's display name.
    pub name: &'static str,
    /// The number of the lesson.
    pub lesson: u8,
    /// The section's URL, relative to the book's root.
    pub read: String,
    /// The section's heading.
    pub section: String,
    /// The number of the exercise, such as `2.1`.
    pub exercise: &'static str,
    /// The exercise's URL, relative to the book's root.
    pub exercise_url: String,
}

/// Builds the report.
#[must_use]
pub fn build(session: &Session) -> InterviewReport {
    let card = score::score_card(session);
    let reviews: Vec<PhaseReview> = card
        .scores
        .iter()
        .filter_map(|one| review::review_dimension(session, one.dimension))
        .collect();
    // An unscored dimension ranks between the failing scores and the passing ones.
    let mut weakest: Vec<&DimensionScore> = card.scores.iter().collect();
    weakest.sort_by_key(|one| one.score.map_or(5, |score| 2 * score));
    let reviewed = |one: &&DimensionScore| {
        reviews
            .iter()
            .find(|review| review.dimension == one.dimension)
    };
    let missed = weakest.iter().filter_map(reviewed).flat_map(|review| {
        let is_missed = |id: &str| {
            review
                .covered
                .as_ref()
                .is_some_and(|covered| covered.iter().all(|one| one != id))
        };
        let missed = review
            .points
            .iter()
            .filter(move |point| is_missed(point.id));
        missed.map(|point| MissedPoint {
            dimension: review.dimension,
            text: point.text,
        })
    });
    let to_improve = weakest.iter().filter(|one| one.score != Some(*MARKS.end()));
    InterviewReport {
        legacy: card.rests_on_keywords(),
        ended_early: session.transcript.has(&Event::EndedEarly),
        deciding: &session.scenario.deciding,
        missed: missed.collect(),
        over_time: find_overruns(session),
        study: study_material(to_improve.map(|one| one.dimension))
            .into_iter()
            .map(study_pointer)
            .collect(),
        replay: match session.length.phases()[..] {
            [only] => only,
            _ => Phase::for_dimension(weakest.first().map_or("", |one| one.dimension)),
        },
        reviews,
        card,
    }
}

fn find_overruns(session: &Session) -> Vec<PhaseOverrun> {
    let end_ms = session.transcript.last_ms().unwrap_or(0);
    let spent = session.transcript.phases_ms(end_ms).into_iter();
    Vec::from_iter(spent.filter_map(|(phase, spent_ms)| {
        let over_ms = spent_ms.saturating_sub(session.length.minutes(phase) * 60_000);
        (over_ms > 0).then_some(PhaseOverrun {
            phase: phase.title(),
            over_ms,
        })
    }))
}

/// Returns the study material for the first few of the given dimensions.
fn study_material<'a>(dimensions: impl Iterator<Item = &'a str>) -> Vec<&'static Practise> {
    let find = |id: &str| shared().practise.iter().find(|place| place.dimension == id);
    dimensions.filter_map(find).take(STUDY_MAX).collect()
}

fn format_clock(at_ms: u64) -> String {
    format!("{}:{:02}", at_ms / 60_000, at_ms / 1000 % 60)
}

fn study_pointer(place: &'static Practise) -> StudyPointer {
    StudyPointer {
        dimension: &place.dimension,
        name: rubric()
            .dimension(&place.dimension)
            .map_or("", |one| &one.name),
        lesson: place.lesson,
        read: place.read.replacen('#', ".html#", 1),
        section: anchor_heading(&place.read).unwrap_or_default(),
        exercise: &place.exercise,
        exercise_url: format!("exercises.html#{}", place.exercise),
    }
}
