//! Connects the challenges to the progress database, for both the page and the terminal.

use std::collections::BTreeMap;

use kvorum_design::DesignDrawing;
use kvorum_quiz::challenges::{
    ChallengeAttempt, ChallengeState, SOLUTION_SHOWN, StoreBranch, branch_of, branch_path,
    challenge_id, current_id, states_in,
};
use kvorum_quiz::design_challenges::{ChallengeOutline, challenge_outlines};
use kvorum_quiz::provisional::{UnconfirmedAttempt, awaiting_search};
use kvorum_quiz::{RecordError, StudyStore};
use serde::Serialize;

use crate::challenge::{DesignChallenge, DesignOrigin, OpeningDesign, Subject, find_outline};
use crate::search::{read_unmet, save_unmet};
use crate::store::course::{COURSE, course_stages, model_design};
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

/// One of the three stores, as far as the learner has passed its challenges.
#[derive(Clone, Debug, Serialize)]
pub struct BuiltStore {
    pub branch: StoreBranch,
    pub title: &'static str,
    /// The learner's own design for the furthest challenge that they have passed.
    pub text: String,
    /// The course's store after that challenge, and after the last one.
    pub course: String,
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
    /// The designs that have run in each round of a main challenge, oldest first.
    tries: BTreeMap<(String, u64), Vec<String>>,
}

impl ChallengeProgress {
    pub fn load(store: &dyn StudyStore, now_ms: i64) -> Result<Self, RecordError> {
        let attempts = store.counted_attempts()?;
        let mut tries = BTreeMap::<_, Vec<_>>::new();
        for attempt in attempts
            .iter()
            .filter(|it| !["", SOLUTION_SHOWN].contains(&&*it.answer))
        {
            if let Some(id) = challenge_id(attempt).filter(|it| branch_of(it).is_some()) {
                let own = tries.entry((id.to_owned(), attempt.seed)).or_default();
                own.retain(|it| *it != attempt.answer);
                own.push(attempt.answer.clone());
            }
        }
        Ok(Self {
            tries,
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

    /// Returns the latest design for a challenge, if the search has refuted it.
    fn refuted_design(&self, id: &str) -> Option<RefutedDesign> {
        self.unconfirmed(id).find_map(|saved| {
            Some(RefutedDesign {
                goal: read_unmet(saved)?,
                text: saved.attempt.answer.clone(),
                is_opening: saved.goal_ids().is_some(),
            })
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

    /// Returns whether the learner has built a design for one of a branch's own challenges.
    pub(crate) fn has_built(&self, branch: StoreBranch) -> bool {
        let mut states = branch.challenges().filter_map(|it| self.states.get(&it.id));
        states.any(|it| it.built.is_some())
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

    /// Loads a challenge. One of the trunk applies to the cart store.
    pub fn challenge(&self, id: &str, round: u32) -> Result<DesignChallenge, String> {
        let outline = find_outline(id)?;
        let Some(own) = branch_of(&outline.id) else {
            let system = SystemChallenge::load(&outline.id, round)?;
            return Ok(DesignChallenge::new(
                outline,
                round,
                Subject::System(Box::new(system)),
            ));
        };
        let branch = match own {
            StoreBranch::Trunk => StoreBranch::Leaderless,
            _ => own,
        };
        let tries = self.tries.get(&(outline.id.clone(), round.into()));
        let store = StoreChallenge::new(
            course_stages(branch, &outline.id),
            tries.map_or(&[], Vec::as_slice),
            self.refuted_design(&outline.id),
        );
        Ok(DesignChallenge::new(
            outline,
            round,
            Subject::Store(Box::new(store)),
        ))
    }

    /// Returns the ID of the furthest challenge with a passing design on a branch's store, and that design.
    fn furthest_pass(&self, branch: StoreBranch) -> Option<(&'static str, &str)> {
        let path = branch_path(branch);
        let is_shared = |id: &str| branch_of(id) == Some(StoreBranch::Trunk);
        let fork = path.iter().take_while(|it| is_shared(&it.id)).count();
        // The shared challenges after the fork are played on the cart store.
        let is_own =
            |at: usize, id: &str| at < fork || !is_shared(id) || branch == StoreBranch::Leaderless;
        let mut own = path
            .iter()
            .enumerate()
            .rev()
            .filter(|(at, it)| is_own(*at, &it.id));
        own.find_map(|(_, outline)| {
            let design = self.states.get(&outline.id)?.summary.as_str();
            (!design.is_empty()).then_some((outline.id.as_str(), design))
        })
    }

    /// Returns the leaderless store, the one with leaders, and the cache.
    #[must_use]
    pub fn stores(&self) -> Vec<BuiltStore> {
        Vec::from_iter(COURSE.stores.iter().map(|(&branch, title)| {
            let (path, furthest) = (branch_path(branch), self.furthest_pass(branch));
            let course = furthest.map(|it| model_design(branch, it.0).to_toml());
            BuiltStore {
                branch,
                title,
                text: furthest.map_or(&*COURSE.start, |it| it.1).to_owned(),
                course: course.unwrap_or_else(|| COURSE.start.clone()),
                model: model_design(branch, "").to_toml(),
                done: path.iter().filter(|it| self.is_passed(&it.id)).count(),
                total: path.len(),
                last: furthest.map(|it| it.0),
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
        let text = match (&challenge.subject, DesignDrawing::parse(&state.summary)) {
            (Subject::System(system), Ok(design)) => system.with_workload(&design).to_toml(),
            _ => state.summary.clone(),
        };
        OpeningDesign {
            text,
            origin: DesignOrigin::Solved,
            changes: Vec::new(),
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
        let unmet = verdict.goals.iter().find(|it| !it.is_met());
        let passes_stories = || self.store().is_some_and(|it| it.passes(&verdict.design));
        match unmet.filter(|_| !verdict.awaits_search && passes_stories()) {
            Some(goal) => save_unmet(store, &attempt, goal),
            None => Ok(()),
        }
    }
}
