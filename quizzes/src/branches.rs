//! The branches of the store that the main challenges build.

use serde::{Deserialize, Serialize};

use crate::design_challenges::{
    CHALLENGE_LIST, ChallengeOutline, ChallengeTrack, challenge_outlines,
};

/// The store that a challenge adds to.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum StoreBranch {
    /// The parts that the stores share.
    Trunk,
    /// A store in the style of Dynamo.
    Leaderless,
    /// A store in the style of DynamoDB.
    Leader,
    /// A cache in the style of Redis.
    Cache,
}

impl StoreBranch {
    /// The two branches that start in the lesson on consistency.
    pub const FORK: [Self; 2] = [Self::Leaderless, Self::Leader];

    /// Returns the challenges that belong to this branch alone.
    pub fn challenges(self) -> impl Iterator<Item = &'static ChallengeOutline> {
        challenge_outlines()
            .iter()
            .filter(move |it| branch_of(&it.id) == Some(self))
    }
}

/// Returns the ID of the challenge that replaced a released one, or else `id`.
#[must_use]
pub fn current_id(id: &str) -> &str {
    CHALLENGE_LIST.successors.get(id).map_or(id, |it| it)
}

/// Returns each released ID that was replaced, and the ID of its successor.
pub fn successor_ids() -> impl Iterator<Item = (&'static str, &'static str)> {
    let all = CHALLENGE_LIST.successors.iter();
    all.map(|(old, new)| (old.as_str(), new.as_str()))
}

/// Returns a challenge's branch. A system challenge has none.
#[must_use]
pub fn branch_of(id: &str) -> Option<StoreBranch> {
    let outline = challenge_outlines().iter().find(|it| it.id == id)?;
    match outline.track {
        _ if CHALLENGE_LIST.cache.contains(&outline.id) => Some(StoreBranch::Cache),
        ChallengeTrack::Trunk => Some(StoreBranch::Trunk),
        ChallengeTrack::Leaderless => Some(StoreBranch::Leaderless),
        ChallengeTrack::Leader => Some(StoreBranch::Leader),
        ChallengeTrack::Next => None,
    }
}

/// Returns all challenges that build a branch's store, in order.
#[must_use]
pub fn branch_path(branch: StoreBranch) -> Vec<&'static ChallengeOutline> {
    let mut is_forked = false;
    let path = challenge_outlines().iter().filter(|it| {
        let is_trunk = it.track == ChallengeTrack::Trunk;
        is_forked |= !is_trunk;
        branch_of(&it.id) == Some(branch)
            || is_trunk && !(is_forked && branch == StoreBranch::Cache)
    });
    path.collect()
}

/// Returns the main challenges, in the order of the course.
pub fn course_order() -> impl Iterator<Item = &'static ChallengeOutline> {
    let all = challenge_outlines().iter();
    all.filter(|it| it.closes_lesson().is_some())
}
