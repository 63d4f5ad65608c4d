//! Makes guesses free. A *try* is one answer, and it ends when it runs.
//!
//! A typed try starts from the store that the challenge opens with. If it doesn't pass there, its edits are also made to each
//! recent try, and the first store that passes counts. So the two halves of an answer can come one at a time, and so can a
//! correction, but a wrong idea never stays behind a right one.

use kvorum_design::StoreEdit;
use kvorum_design_check::CheckEffort;

use super::StoreChallenge;
use super::answer::AnswerEdit;
use super::course::COURSE;
use super::design::StoreDesign;
use super::exchange::ChallengeReply;
use crate::challenge::without_workload;

/// The number of earlier tries that a new one is combined with.
pub(super) const RECENT_TRIES_MAX: usize = 3;
/// The ID of the goal that needs overlapping quorums.
const FRESH_READS: &str = "fresh";

const REPLACED: &str = "This replaces your last try.";
const COMBINED: &str = "That works together with your earlier try.";
const TAKEN_BACK: &str = "Your other changes didn't work with that, so they were taken back.";
const RESTORED: &str = "That leaves the store as it was before your tries.";

impl StoreChallenge {
    /// Makes the edits that the learner has typed while they look at the design in `text`.
    pub(super) fn make_try(&self, text: &str, edits: &[StoreEdit]) -> ChallengeReply {
        let (opening, is_new_try) = (self.opening_text(), self.has_run(text));
        let start = if is_new_try { &opening } else { text };
        let mut edit = self.stage.apply(start, edits);
        if (!self.tries.is_empty() || text != opening)
            && !self.is_pass(&edit.text)
            && let Some(other) = self.find_passing_store(edits, text)
        {
            return other;
        }
        if is_new_try && edit.is_changed {
            edit.message = format!("{REPLACED} {}", edit.message);
        } else if is_new_try && self.stage.apply(text, edits).is_changed {
            // The edits leave the opening as it is, so they undo the try.
            edit = AnswerEdit::changed(&self.before, &[RESTORED.to_owned()]);
        } else if is_new_try {
            text.clone_into(&mut edit.text);
        }
        ChallengeReply {
            is_replacing: is_new_try && edit.is_changed,
            ..edit.into()
        }
    }

    /// Returns whether the design in `text` is one of the tries that have ended.
    fn has_run(&self, text: &str) -> bool {
        let recorded = self
            .read(text)
            .map(|it| without_workload(&it.drawing).to_toml());
        let is_listed = |own: &str| self.tries.iter().any(|it| it == own);
        is_listed(text) || recorded.is_ok_and(|it| is_listed(&it))
    }

    /// Makes the same edits to the opening and to each recent try, and returns the first result that passes.
    fn find_passing_store(&self, edits: &[StoreEdit], text: &str) -> Option<ChallengeReply> {
        let opening = self.opening_text();
        let tries = self.tries.iter().map(|it| (it, COMBINED));
        let mut stores = [(&opening, TAKEN_BACK)].into_iter().chain(tries);
        stores.find_map(|(start, remark)| {
            let mut edit = self.stage.apply(start, edits);
            (self.is_pass(&edit.text) && self.is_repaired(start, &edit.text)).then(|| {
                edit.add_sentence(remark);
                ChallengeReply {
                    is_replacing: start != text,
                    ..edit.into()
                }
            })
        })
    }

    /// Returns whether the design in `text` passes, as far as Kvorum knows without a search.
    pub(super) fn is_pass(&self, text: &str) -> bool {
        let is_sound =
            |it: StoreDesign| !self.lacks_overlap(&it) && self.first_unmet(&it).is_none();
        self.read(text).is_ok_and(is_sound)
    }

    /// Returns whether the search is bound to find a stale read that the story may miss.
    fn lacks_overlap(&self, design: &StoreDesign) -> bool {
        self.goals().iter().any(|it| it.id == FRESH_READS)
            && matches!(design.quorum_sizes(), Some([count, write, read]) if write + read <= count)
    }

    /// Returns whether the step from `earlier` to the passing design in `text` removed a failure. Any edit would
    /// otherwise pass together with a try that has passed, or with one that fails only in the search.
    fn is_repaired(&self, earlier: &str, text: &str) -> bool {
        let (Ok(earlier), Ok(design)) = (self.read(earlier), self.read(text)) else {
            return false;
        };
        let Some(unmet) = self.known_failure(&earlier) else {
            return self.lacks_overlap(&earlier) || self.first_unmet(&earlier).is_some();
        };
        let goal = COURSE.goals.get(&unmet.id);
        goal.is_some_and(|it| it.judge(&design, &CheckEffort::default()).is_met())
    }
}
