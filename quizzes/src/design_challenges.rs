//! The list of design challenges. The challenges themselves are in `kvorum-challenges`, which depends on this crate.

use std::collections::BTreeMap;
use std::sync::LazyLock;

use serde::{Deserialize, Serialize};

/// The part of the course's story that a challenge belongs to.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum ChallengeTrack {
    /// The parts that the branches share.
    Trunk,
    /// The branch that accepts writes during a network partition.
    Leaderless,
    /// The branches with a leader per partition.
    Leader,
    /// The system challenges, which are about the boxes around a store. No lesson ends with these.
    Next,
}

/// What the study plan needs to know about a challenge.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ChallengeOutline {
    /// The name in commands and addresses.
    pub id: String,
    /// What happens to the design.
    pub title: String,
    /// The lesson to read first, starting at 1.
    pub lesson: u8,
    /// The part of the story.
    pub track: ChallengeTrack,
    /// The challenge whose design this one continues. A learner who skipped it gets a starting design.
    pub after: Option<String>,
}

impl ChallengeOutline {
    /// Returns the lesson that ends with this challenge, if any does.
    #[must_use]
    pub fn closes_lesson(&self) -> Option<u8> {
        (self.track != ChallengeTrack::Next).then_some(self.lesson)
    }
}

/// Returns every challenge, in the order of the course.
#[must_use]
pub fn challenge_outlines() -> &'static [ChallengeOutline] {
    &CHALLENGE_LIST.challenges
}

#[derive(Deserialize)]
pub(crate) struct ChallengeList {
    challenges: Vec<ChallengeOutline>,
    pub(crate) cache: Vec<String>,
    pub(crate) successors: BTreeMap<String, String>,
}

pub(crate) static CHALLENGE_LIST: LazyLock<ChallengeList> = LazyLock::new(|| {
    let text = kvorum_data_files::text("quizzes/challenges.toml");
    toml::from_str(text).expect("challenges.toml must be valid")
});

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_lesson_ends_with_one_to_five_challenges() {
        for lesson in 1..=crate::LESSON_COUNT {
            let own = challenge_outlines()
                .iter()
                .filter(|it| it.closes_lesson() == Some(lesson));
            assert!((1..=5).contains(&own.count()), "lesson {lesson}");
        }
    }

    #[test]
    fn a_challenge_continues_an_earlier_one_on_its_own_branch() {
        let all = challenge_outlines();
        for (index, each) in all.iter().enumerate() {
            let find = |id: &str| all[..index].iter().find(|it| it.id == id);
            assert_eq!(find(&each.id), None, "an ID is used twice");
            if let Some(after) = &each.after {
                let track = find(after).expect(after).track;
                assert!([each.track, ChallengeTrack::Trunk].contains(&track));
            }
        }
    }
}
