//! Connects the challenges to the progress database, for both the page and the terminal.

use std::collections::BTreeMap;

use kvorum_quiz::design_challenges::{ChallengeOutline, challenge_outlines};
use kvorum_quiz::internal::challenges::{ChallengeAttempt, ChallengeState, record, states};
use kvorum_quiz::{RecordError, StudyStore};
use serde::Serialize;

use crate::carry::{DesignOrigin, OpeningDesign};
use crate::challenge::DesignChallenge;
use crate::judge::ChallengeVerdict;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum ChallengeStatus {
    New,
    /// The learner has checked a design, but none has passed.
    Begun,
    Passed,
    /// The challenge was passed long enough ago to review it.
    Due,
}

/// The learner's progress in all challenges.
#[derive(Debug)]
pub struct ChallengeProgress(BTreeMap<String, ChallengeState>);

impl ChallengeProgress {
    pub fn load(store: &dyn StudyStore, now_ms: i64) -> Result<Self, RecordError> {
        states(store, now_ms).map(Self)
    }

    #[must_use]
    pub fn status(&self, id: &str) -> ChallengeStatus {
        match self.0.get(id) {
            None => ChallengeStatus::New,
            Some(state) if !state.is_passed => ChallengeStatus::Begun,
            Some(state) if state.is_due => ChallengeStatus::Due,
            Some(_) => ChallengeStatus::Passed,
        }
    }

    /// Returns the first challenge that isn't passed, or else the first one that is due for review.
    #[must_use]
    pub fn recommend(&self) -> Option<&'static ChallengeOutline> {
        let first = |wanted: &[ChallengeStatus]| {
            let mut all = challenge_outlines().iter();
            all.find(|it| wanted.contains(&self.status(&it.id)))
        };
        first(&[ChallengeStatus::New, ChallengeStatus::Begun])
            .or_else(|| first(&[ChallengeStatus::Due]))
    }

    /// Returns the round to offer: a review if one is wanted or due, and otherwise the challenge itself.
    #[must_use]
    pub fn round(&self, id: &str, wants_review: bool) -> u32 {
        match wants_review || self.status(id) == ChallengeStatus::Due {
            true => self.0.get(id).map_or(1, |it| it.round.max(1)),
            false => 0,
        }
    }

    fn passing_design(&self, id: &str) -> Option<&str> {
        Some(self.0.get(id)?.summary.as_str()).filter(|it| !it.is_empty())
    }

    /// Returns the learner's own solution if they have one, and otherwise the design that the challenge opens with.
    #[must_use]
    pub fn opening_design(&self, challenge: &DesignChallenge) -> OpeningDesign {
        let outline = challenge.outline;
        match self.passing_design(&outline.id) {
            Some(text) if challenge.round == 0 => OpeningDesign {
                text: challenge.text_with_workload(text),
                origin: DesignOrigin::Solved,
                changes: Vec::new(),
            },
            _ => {
                let earlier = outline.after.as_deref();
                challenge.opening_design(earlier.and_then(|it| self.passing_design(it)))
            }
        }
    }
}

impl DesignChallenge {
    /// Saves a check, with its design. A design that couldn't run isn't an attempt.
    pub fn record(
        &self,
        store: &dyn StudyStore,
        verdict: &ChallengeVerdict,
        hints: u32,
        elapsed_ms: u64,
        now_ms: i64,
    ) -> Result<(), RecordError> {
        let attempt = ChallengeAttempt {
            id: self.outline.id.clone(),
            lesson: self.outline.lesson,
            passed: verdict.is_passed,
            round: self.round,
            hints,
            elapsed_ms,
            summary: verdict.design.clone(),
        };
        match verdict.problems.is_empty() {
            true => record(store, &attempt, now_ms),
            false => Ok(()),
        }
    }
}
