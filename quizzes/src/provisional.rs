//! Records a store that has passed the stories of its requirements, while the search for a counterexample goes on.
//!
//! Such a pass is saved as a failed attempt, so no release can mistake it for a final one. Its revision lists the goals
//! to search. The search then regrades it as right, or saves a counterexample as a document with the attempt's time.

use std::collections::BTreeSet;

use super::path::PATH_REVISION;
use crate::store::documents::{is_document, split};
use crate::store::{Attempt, RecordError, StudyStore};

const REVISION_PREFIX: &str = "provisional ";
/// One of these and an attempt's item name a document about that attempt.
const REFUTED_PREFIX: &str = "refuted/";
const DISMISSED_PREFIX: &str = "dismissed/";

/// Returns the provisional form of a passing attempt.
#[must_use]
pub fn awaiting_search(attempt: Attempt, goal_ids: &[&str]) -> Attempt {
    Attempt {
        revision: format!("{REVISION_PREFIX}{}", goal_ids.join(" ")),
        right: false,
        ..attempt
    }
}

/// Saves the run that refutes the design of `attempt`.
///
/// # Errors
/// Returns [`RecordError`] if the write fails.
pub fn save_counterexample(
    store: &dyn StudyStore,
    attempt: &Attempt,
    text: &str,
) -> Result<(), RecordError> {
    save_document(store, REFUTED_PREFIX, attempt, text)
}

/// A document exists once its first part does, so that part is saved last.
fn save_document(
    store: &dyn StudyStore,
    prefix: &str,
    attempt: &Attempt,
    text: &str,
) -> Result<(), RecordError> {
    let parts = split(&format!("{prefix}{}", attempt.item), text, attempt.at_ms);
    let mut last_first = parts.iter().rev();
    last_first.try_for_each(|it| store.append(it).map(drop))
}

/// The attempts that have a document of one kind, by their time and item.
pub(crate) struct MarkedAttempts<'a>(BTreeSet<(i64, &'a str)>);

impl<'a> MarkedAttempts<'a> {
    fn new(attempts: impl IntoIterator<Item = &'a Attempt>, prefix: &str) -> Self {
        let starts = attempts
            .into_iter()
            .filter(|it| is_document(it) && it.seed == 0);
        let keys = starts.filter_map(|it| Some((it.at_ms, it.item.strip_prefix(prefix)?)));
        Self(keys.collect())
    }

    pub(crate) fn refuted(attempts: impl IntoIterator<Item = &'a Attempt>) -> Self {
        Self::new(attempts, REFUTED_PREFIX)
    }

    fn contains(&self, attempt: &Attempt) -> bool {
        self.0.contains(&(attempt.at_ms, &attempt.item))
    }
}

/// Returns whether an attempt has passed, for good or so far.
pub(crate) fn has_passed(attempt: &Attempt, refuted: &MarkedAttempts<'_>) -> bool {
    attempt.right || passed_stories(attempt) && !refuted.contains(attempt)
}

/// Returns whether an attempt has passed at least its stories, whatever the search found afterward.
pub(crate) fn passed_stories(attempt: &Attempt) -> bool {
    attempt.right || attempt.revision.starts_with(REVISION_PREFIX)
}

/// An attempt whose design has passed its stories, but not the search.
#[derive(Clone, Debug)]
pub struct UnconfirmedAttempt {
    /// The attempt. Its answer is the design.
    pub attempt: Attempt,
    /// Its position among all attempts.
    pub position: usize,
    /// What the search found. There is none until it has finished.
    pub counterexample: Option<String>,
    /// Whether the learner has seen that the pass was withdrawn.
    pub is_dismissed: bool,
}

impl UnconfirmedAttempt {
    /// Returns the unfinished searches, and each refuted design that the learner hasn't replaced, oldest first.
    #[must_use]
    pub fn find_all(attempts: &[Attempt]) -> Vec<Self> {
        let refuted = MarkedAttempts::refuted(attempts);
        let dismissed = MarkedAttempts::new(attempts, DISMISSED_PREFIX);
        let mut found = Vec::<Self>::new();
        for (position, attempt) in attempts.iter().enumerate() {
            let is_refuted = refuted.contains(attempt);
            if !is_refuted && !has_passed(attempt, &refuted) {
                continue;
            }
            found.retain(|it| it.counterexample.is_none() || it.attempt.item != attempt.item);
            if !attempt.right {
                found.push(Self {
                    attempt: attempt.clone(),
                    position,
                    counterexample: is_refuted.then(|| read_counterexample(attempts, attempt)),
                    is_dismissed: dismissed.contains(attempt),
                });
            }
        }
        found
    }

    /// Returns the IDs of the goals to search, or `None` if the attempt never counted as a pass.
    #[must_use]
    pub fn goal_ids(&self) -> Option<Vec<&str>> {
        let ids = self.attempt.revision.strip_prefix(REVISION_PREFIX)?;
        Some(ids.split_whitespace().collect())
    }

    /// Makes the pass final.
    ///
    /// # Errors
    /// Returns [`RecordError`] if the write fails.
    pub fn confirm(&self, store: &dyn StudyStore) -> Result<(), RecordError> {
        let regraded = Attempt {
            revision: PATH_REVISION.to_owned(),
            right: true,
            ..self.attempt.clone()
        };
        store.append(&regraded).map(drop)
    }

    /// Notes that the learner has seen the refutation.
    ///
    /// # Errors
    /// Returns [`RecordError`] if the write fails.
    pub fn dismiss(&self, store: &dyn StudyStore) -> Result<(), RecordError> {
        save_document(store, DISMISSED_PREFIX, &self.attempt, "seen")
    }
}

fn read_counterexample(attempts: &[Attempt], about: &Attempt) -> String {
    let mut parts = Vec::from_iter(attempts.iter().filter(|it| {
        it.at_ms == about.at_ms && it.item.strip_prefix(REFUTED_PREFIX) == Some(&about.item)
    }));
    parts.sort_by_key(|it| it.seed);
    parts.iter().map(|it| it.answer.as_str()).collect()
}
