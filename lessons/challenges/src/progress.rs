//! Connects the challenges to the progress database, for both the page and the terminal.

use std::collections::BTreeMap;

use kvorum_design::internal::DesignDrawing;
use kvorum_design_check::internal::ClaimStatus;
use kvorum_quiz::design_challenges::{ChallengeOutline, challenge_outlines};
use kvorum_quiz::internal::challenges::{
    ChallengeAttempt, ChallengeState, SOLUTION_SHOWN, StoreBranch, branch_of, branch_path,
    challenge_id, current_id, states_in,
};
use kvorum_quiz::internal::provisional::{UnconfirmedAttempt, awaiting_search};
use kvorum_quiz::{RecordError, StudyStore};
use serde::Serialize;

use crate::challenge::{DesignChallenge, DesignOrigin, OpeningDesign, Subject, find_outline};
use crate::search::{read_unmet, save_unmet};
use crate::store::course::{COURSE, CourseStage, course_stages, model_design};
use crate::store::design::StoreDesign;
use crate::store::{RefutedDesign, StoreChallenge};
use crate::system::SystemChallenge;
use crate::verdict::ChallengeVerdict;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum ChallengeStatus {
    New,
    /// The learner has checked a design, but none has passed.
    Begun,
    /// The solution was shown, so the challenge will return.
    Seen,
    Passed,
    /// It is time to do a seen or passed challenge again.
    Due,
}

/// One of the three stores, as far as the learner has built it.
#[derive(Clone, Debug, Serialize)]
pub struct BuiltStore {
    pub branch: StoreBranch,
    pub title: &'static str,
    /// The learner's latest design, and the course's finished one.
    pub text: String,
    pub model: String,
    /// The numbers of passed challenges and of all challenges, including the trunk's.
    pub done: usize,
    pub total: usize,
    /// The challenge that `text` passed.
    pub last: Option<&'static str>,
}

/// The learner's progress in all challenges.
#[derive(Debug, Default)]
pub struct ChallengeProgress {
    states: BTreeMap<String, ChallengeState>,
    unconfirmed: Vec<UnconfirmedAttempt>,
}

impl ChallengeProgress {
    pub fn load(store: &dyn StudyStore, now_ms: i64) -> Result<Self, RecordError> {
        let attempts = store.counted_attempts()?;
        Ok(Self {
            states: states_in(&attempts, now_ms),
            unconfirmed: UnconfirmedAttempt::find_all(&attempts),
        })
    }

    fn unconfirmed<'a>(&'a self, id: &'a str) -> impl Iterator<Item = &'a UnconfirmedAttempt> {
        let all = self.unconfirmed.iter();
        all.filter(move |it| challenge_id(&it.attempt) == Some(id))
    }

    /// Returns whether the search behind a pass of this challenge is unfinished.
    #[must_use]
    pub fn awaits_search(&self, id: &str) -> bool {
        self.unconfirmed(id).any(|it| it.counterexample.is_none())
    }

    /// Returns the latest design for a challenge, if the search has refuted it. `previous` are the stages before it.
    fn refuted_design(&self, id: &str, previous: &[&CourseStage]) -> Option<RefutedDesign> {
        let (saved, goal) = self
            .unconfirmed(id)
            .find_map(|it| Some((it, read_unmet(it)?)))?;
        // A learner who has since repaired the store in an earlier challenge continues that one.
        let mut built = previous
            .iter()
            .filter_map(|it| self.states.get(&it.id)?.built);
        Some(RefutedDesign {
            text: saved.attempt.answer.clone(),
            goal,
            is_opening: saved.goal_ids().is_some() && built.all(|it| it.1 < saved.position),
        })
    }

    #[must_use]
    pub fn status(&self, id: &str) -> ChallengeStatus {
        match self.states.get(current_id(id)) {
            None => ChallengeStatus::New,
            Some(state) if state.is_due => ChallengeStatus::Due,
            Some(state) if state.is_passed => ChallengeStatus::Passed,
            Some(state) if state.is_seen => ChallengeStatus::Seen,
            Some(_) => ChallengeStatus::Begun,
        }
    }

    fn is_passed(&self, id: &str) -> bool {
        self.states.get(id).is_some_and(|it| it.is_passed)
    }

    /// Returns the position among all attempts of the first design for one of a branch's own challenges.
    pub(crate) fn first_built(&self, branch: StoreBranch) -> Option<usize> {
        let built = branch
            .challenges()
            .filter_map(|it| self.states.get(&it.id)?.built);
        built.map(|it| it.0).min()
    }

    /// Returns the first challenge that is still to do, or else the first one that is due for review.
    #[must_use]
    pub fn recommend(&self) -> Option<&'static ChallengeOutline> {
        let all = || challenge_outlines().iter();
        let open = all()
            .find(|it| !self.is_passed(&it.id) && self.status(&it.id) != ChallengeStatus::Seen);
        open.or_else(|| all().find(|it| self.status(&it.id) == ChallengeStatus::Due))
    }

    /// Returns the round to offer: a review if one is wanted or due, and otherwise the challenge itself.
    #[must_use]
    pub fn round(&self, id: &str, wants_review: bool) -> u32 {
        let id = current_id(id);
        match wants_review || self.is_passed(id) && self.status(id) == ChallengeStatus::Due {
            true => self.states.get(id).map_or(1, |it| it.round.max(1)),
            false => 0,
        }
    }

    /// Loads a challenge. One of the trunk applies to the cart store, unless the learner passed it with another.
    pub fn challenge(&self, id: &str, round: u32) -> Result<DesignChallenge, String> {
        let outline = find_outline(id)?;
        let subject = match branch_of(&outline.id) {
            Some(own) => {
                let branch = match own {
                    StoreBranch::Trunk => self
                        .solved_on(&outline.id)
                        .unwrap_or(StoreBranch::Leaderless),
                    _ => own,
                };
                let path = course_stages(branch, &outline.id);
                let (stage, previous) = path.split_last().ok_or("the course has no challenges")?;
                // A store that went on without this challenge, in a release's order, is the one to continue.
                let overtaken = stage.formerly_after.iter().filter(|id| {
                    self.states
                        .get(*id)
                        .is_some_and(|it| stage.is_missing_from(&it.summary))
                });
                let mut sources = previous.to_vec();
                sources.extend(overtaken.map(|id| &COURSE.challenges[id]));
                let earlier = self.latest_design(branch, &sources);
                let refuted = self.refuted_design(&outline.id, previous);
                Subject::Store(Box::new(StoreChallenge::new(path, earlier, refuted)))
            }
            None => Subject::System(Box::new(SystemChallenge::load(&outline.id, round)?)),
        };
        Ok(DesignChallenge::new(outline, round, subject))
    }

    /// Returns the store with which a challenge of the trunk was passed. Releases let the learner choose it.
    fn solved_on(&self, id: &str) -> Option<StoreBranch> {
        let state = self.states.get(id)?;
        let (last, design) = (state.built?.1, StoreDesign::parse(&state.summary, id).ok()?);
        let had_begun = |branch| self.first_built(branch).is_some_and(|it| it < last);
        Some(
            if design.orders_writes() && had_begun(StoreBranch::Leader) {
                StoreBranch::Leader
            } else if design.stays_writable() || had_begun(StoreBranch::Leaderless) {
                StoreBranch::Leaderless
            } else {
                StoreBranch::Trunk
            },
        )
    }

    /// Returns the last of these stages that has a design for this branch, and that design.
    fn latest_design(
        &self,
        branch: StoreBranch,
        path: &[&'static CourseStage],
    ) -> Option<(&'static str, &str)> {
        let (mut is_forked, mut forked_at) = (false, None);
        let mut latest: Option<(&'static CourseStage, &str, usize)> = None;
        for &stage in path {
            let is_shared = branch_of(&stage.id) == Some(StoreBranch::Trunk);
            is_forked |= !is_shared;
            let Some(ChallengeState {
                built: Some((first, last)),
                summary,
                ..
            }) = self.states.get(&stage.id)
            else {
                continue;
            };
            if !is_shared {
                forked_at = Some(first);
            }
            // A shared challenge may have been solved on another store, or before this one got its latest part.
            let is_own = || {
                self.solved_on(&stage.id) == Some(branch) && forked_at.is_none_or(|it| it < last)
            };
            // In a release's order, an earlier stage's design continued this one.
            let is_continued = |(earlier, text, built): (&CourseStage, &str, usize)| {
                earlier.came_after(&stage.id) && built > *last && !stage.is_missing_from(text)
            };
            if !summary.is_empty()
                && (!is_shared || !is_forked || is_own())
                && !latest.is_some_and(is_continued)
            {
                latest = Some((stage, summary, *last));
            }
        }
        latest.map(|(stage, text, _)| (stage.id.as_str(), text))
    }

    /// Returns the leaderless store, the one with leaders, and the cache.
    #[must_use]
    pub fn stores(&self) -> Vec<BuiltStore> {
        Vec::from_iter(COURSE.stores.iter().map(|(&branch, title)| {
            let (path, latest) = (
                branch_path(branch),
                self.latest_design(branch, &course_stages(branch, "")),
            );
            BuiltStore {
                branch,
                title,
                text: match latest {
                    Some((id, text))
                        if StoreDesign::parse(text, id).is_ok_and(|it| !it.is_from_settings()) =>
                    {
                        text.to_owned()
                    }
                    Some((id, _)) => model_design(branch, id).to_toml(),
                    None => COURSE.start.clone(),
                },
                model: model_design(branch, "").to_toml(),
                done: path.iter().filter(|it| self.is_passed(&it.id)).count(),
                total: path.len(),
                last: latest.map(|it| it.0),
            }
        }))
    }

    /// Returns the learner's own solution if they have one, and otherwise the design that the challenge opens with.
    #[must_use]
    pub fn opening_design(&self, challenge: &DesignChallenge) -> OpeningDesign {
        if let Some(refuted) = challenge.refuted_opening() {
            return refuted;
        }
        let state = self.states.get(&challenge.outline.id);
        let Some(state) =
            state.filter(|it| it.is_passed && !it.summary.is_empty() && challenge.round == 0)
        else {
            return challenge.opening();
        };
        // A file that can't be read stays as it is, so that the learner sees its error.
        let updated = match (&challenge.subject, DesignDrawing::parse(&state.summary)) {
            (Subject::System(system), Ok(design)) => {
                Some((system.with_workload(&design).to_toml(), Vec::new()))
            }
            (Subject::Store(store), Ok(_)) => store.update_solved(&state.summary),
            _ => None,
        };
        let (text, changes) = updated.unwrap_or_else(|| (state.summary.clone(), Vec::new()));
        OpeningDesign {
            text,
            origin: DesignOrigin::Solved,
            changes,
        }
    }
}

/// Returns the challenge that follows `id` on its store in its lesson, or among the system challenges.
#[must_use]
pub fn next_challenge(id: &str) -> Option<&'static ChallengeOutline> {
    let mut later = challenge_outlines()
        .iter()
        .skip_while(|it| it.id != current_id(id));
    let (own, next) = (later.next()?, later.next()?);
    (next.closes_lesson() == own.closes_lesson() && next.track == own.track).then_some(next)
}

impl DesignChallenge {
    /// Records that the solution was shown, so that a pass in this sitting counts only as seen.
    pub fn record_solution(&self, store: &dyn StudyStore, now_ms: i64) -> Result<(), RecordError> {
        let shown = ChallengeVerdict {
            design: SOLUTION_SHOWN.to_owned(),
            ..ChallengeVerdict::default()
        };
        self.record(store, &shown, 0, 0, now_ms)
    }

    /// Saves a check, with its design. A design that couldn't run isn't an attempt, and a provisional pass awaits its search.
    pub fn record(
        &self,
        store: &dyn StudyStore,
        verdict: &ChallengeVerdict,
        hints: u32,
        elapsed_ms: u64,
        now_ms: i64,
    ) -> Result<(), RecordError> {
        if !verdict.problems.is_empty() {
            return Ok(());
        }
        let attempt = ChallengeAttempt {
            id: self.outline.id.clone(),
            lesson: self.outline.lesson,
            passed: verdict.is_passed,
            round: self.round,
            hints,
            elapsed_ms,
            summary: verdict.design.clone(),
        };
        let mut attempt = attempt.to_attempt(now_ms);
        if verdict.awaits_search && verdict.is_passed {
            let ids = Vec::from_iter(verdict.goals.iter().map(|it| it.id.as_str()));
            attempt = awaiting_search(attempt, &ids);
        }
        store.append(&attempt)?;
        // The hints run no search, so they need to know about a failure that only the search finds.
        let unmet = verdict
            .goals
            .iter()
            .find(|it| it.status != ClaimStatus::Held);
        let passes_stories = || self.store().is_some_and(|it| it.passes(&verdict.design));
        match unmet.filter(|_| !verdict.awaits_search && passes_stories()) {
            Some(goal) => save_unmet(store, &attempt, goal),
            None => Ok(()),
        }
    }
}
