//! Converts an interview's scores and things to practice to the form that the progress database stores.

use kvorum_quiz::challenges::assignment;
use kvorum_quiz::interview::Mark;
use kvorum_quiz::path::{find_unit, review_assignment};
use kvorum_quiz::store::{RecordError, StudyStore};
use kvorum_quiz::{Attempt, mock_completed};

use super::phase::Level;
use super::reader::readings;
use super::report::fixes::{NextFix, next_fixes};
use super::session::Session;
use super::transcript::Event;

/// What an interview adds to the progress database.
#[derive(Clone, Debug, Default)]
pub struct InterviewProgress {
    marks: Vec<Mark>,
    /// Tells the study plan that the interview was completed, even if nothing was scored.
    completed: Option<Attempt>,
    /// Puts the report's units into Review, and its challenges into the study plan.
    assignments: Vec<Attempt>,
    at_ms: i64,
}

impl InterviewProgress {
    /// Returns what the entries from index `from` on have added or changed. Nothing is saved until the interview has
    /// ended.
    #[must_use]
    pub fn since(session: &Session, from: usize) -> Self {
        let (old, new) = session
            .transcript
            .entries
            .split_at(from.min(session.transcript.entries.len()));
        let Some(last) = new.last().filter(|_| session.has_ended()) else {
            return Self::default();
        };
        let before = Session::from_entries(old.to_vec()).filter(Session::has_ended);
        let is_completed = before.is_none() && !session.transcript.has(&Event::EndedEarly);
        let known = before.as_ref().map(next_fixes).unwrap_or_default();
        let assignments = assign_practice(&next_fixes(session), &known, last.at_ms);
        let before = before.as_ref().map(score_records).unwrap_or_default();
        Self {
            marks: score_records(session)
                .into_iter()
                .filter(|mark| !before.contains(mark))
                .collect(),
            completed: is_completed.then(|| {
                mock_completed(
                    &session.scenario.id,
                    session.is_drill(),
                    session.begun_ms(),
                    last.at_ms,
                )
            }),
            assignments,
            at_ms: last.at_ms,
        }
    }

    /// Returns whether there is nothing to save.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.marks.is_empty() && self.completed.is_none() && self.assignments.is_empty()
    }

    /// Saves the scores.
    ///
    /// # Errors
    /// Returns [`RecordError`] if a write fails.
    pub fn save(&self, store: &dyn StudyStore) -> Result<(), RecordError> {
        for mark in &self.marks {
            kvorum_quiz::interview::save_score(store, mark, self.at_ms)?;
        }
        self.completed
            .iter()
            .chain(&self.assignments)
            .try_for_each(|attempt| store.append(attempt).map(drop))
    }
}

/// Returns the records for the things to practice, unless all of them are `known`. A reader's scores can add some.
fn assign_practice(fixes: &[NextFix], known: &[NextFix], at_ms: i64) -> Vec<Attempt> {
    let is_new = |fix: &&NextFix| known.iter().all(|it| it.title != fix.title);
    let new = fixes.iter().filter(is_new);
    let units = new.clone().filter_map(|it| find_unit(it.unit.as_ref()?.id));
    // The plan keeps only the challenges that were assigned last, so they are assigned together.
    let has_new_challenge = new.clone().any(|it| !it.challenge.is_empty());
    let challenges = fixes
        .iter()
        .filter(|it| has_new_challenge && !it.challenge.is_empty());
    let challenges = challenges.map(|it| assignment(it.challenge, at_ms));
    Vec::from_iter(challenges.chain(units.map(|it| review_assignment(it, at_ms))))
}

/// Returns the database entry for each score. Its text names the score's source.
fn score_records(session: &Session) -> Vec<Mark> {
    let readings = readings(session).into_iter().rev();
    readings
        .flat_map(|it| it.scores)
        .map(|it| it.details)
        .filter_map(|one| {
            let text = format!(
                "({}) {}",
                one.source_label,
                one.quote.unwrap_or(one.summary)
            );
            Some(score_record(session, one.dimension, one.score?, text))
        })
        .collect()
}

fn score_record(session: &Session, dimension: &str, mark: u8, quote: String) -> Mark {
    Mark {
        begun_ms: session.begun_ms(),
        scenario: session.scenario.id.clone(),
        dimension: dimension.to_owned(),
        mark,
        // Map the interview level to the quiz's difficulty scale of 1 to 5.
        difficulty: match session.level {
            Level::Junior => 2,
            Level::Senior => 3,
            Level::Staff => 4,
        },
        quote,
    }
}
