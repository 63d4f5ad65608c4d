//! Makes guesses free. A *try* is one answer, with the replies to its questions, and it ends when it runs.
//!
//! A try starts from the store that the challenge opens with. If it doesn't pass there, its words are also said about each
//! recent try, and the first store that passes counts. So the two halves of an answer can come one at a time, and so can a
//! correction, but a wrong idea never stays behind a right one.

use kvorum_design_check::internal::{CheckEffort, ClaimStatus};

use super::StoreChallenge;
use super::answer::AnswerEdit;
use super::course::COURSE;
use super::design::StoreDesign;
use super::exchange::{ChallengeReply, PendingQuestion};
use crate::challenge::without_workload;

/// The number of earlier tries that a new one is combined with.
pub(super) const RECENT_TRIES_MAX: usize = 3;
/// The number of a try's latest messages that are said again about other stores.
const REPEATED_MESSAGES_MAX: usize = 8;
/// The ID of the goal that needs overlapping quorums.
const FRESH_READS: &str = "fresh";

const REPLACED: &str = "This replaces your last try.";
const COMBINED: &str = "That works together with your earlier try.";
const TAKEN_BACK: &str = "Your other changes didn't work with that, so they were taken back.";
const RESTORED: &str = "That leaves the store as it was before your tries.";

impl StoreChallenge {
    /// Replies to the learner's words while they look at the design in `text`. `pending` is from the previous reply.
    pub(crate) fn reply(
        &self,
        text: &str,
        words: &str,
        pending: Option<&PendingQuestion>,
    ) -> ChallengeReply {
        let (opening, pending) = (
            self.opening_text(),
            pending.filter(|it| it.is_about(self.stage)),
        );
        let has_begun = pending.is_some_and(|it| it.has_edits);
        let is_new_try = !has_begun && self.has_run(text);
        let start = if is_new_try { &opening } else { text };
        let mut reply = self.stage.reply(start, words, pending);

        let mut said = pending.map_or(Vec::new(), |it| it.said.clone());
        // Without another store, there is nothing to repeat the words about.
        let has_others =
            !said.is_empty() || !self.tries.is_empty() || !has_begun && text != opening;
        if has_others && reply.wants_help.is_none() {
            // On another store, a number could pick the choice of another question.
            let chosen = pending.and_then(|it| it.text_of_number(words));
            said.push(chosen.unwrap_or_else(|| words.to_owned()));
            said.drain(..said.len().saturating_sub(REPEATED_MESSAGES_MAX));
            if !self.is_pass(&reply)
                && let Some(other) = self.find_passing_store(&said, text)
            {
                return ChallengeReply {
                    is_picked: reply.is_picked || other.is_picked,
                    ..other
                };
            }
        }
        if is_new_try && reply.edit.is_changed {
            reply.edit.message = format!("{REPLACED} {}", reply.edit.message);
            reply.is_replacing = true;
        } else if is_new_try && self.takes_back(text, words, &reply) {
            let edit = AnswerEdit::changed(&self.before, &[RESTORED.to_owned()]);
            return ChallengeReply {
                is_replacing: true,
                ..edit.into()
            };
        } else if is_new_try {
            text.clone_into(&mut reply.edit.text);
        }
        if let Some(next) = reply
            .pending
            .as_mut()
            .filter(|_| reply.wants_help.is_none())
        {
            (next.said, next.has_edits) = (said, has_begun || reply.edit.is_changed);
        }
        reply
    }

    /// Returns whether the design in `text` is one of the tries that have ended.
    fn has_run(&self, text: &str) -> bool {
        let recorded = self
            .read(text)
            .map(|it| without_workload(&it.drawing).to_toml());
        let is_listed = |own: &str| self.tries.iter().any(|it| it == own);
        is_listed(text) || recorded.is_ok_and(|it| is_listed(&it))
    }

    /// Returns whether words that leave the opening as it is were meant to undo the try in `text`.
    fn takes_back(&self, text: &str, words: &str, reply: &ChallengeReply) -> bool {
        reply.wants_help.is_none() && {
            let own = self.stage.reply(text, words, None);
            own.edit.is_changed && own.pending.is_none()
        }
    }

    /// Says the same words about the opening and about each recent try, and returns the first reply that passes.
    fn find_passing_store(&self, said: &[String], text: &str) -> Option<ChallengeReply> {
        let opening = self.opening_text();
        let tries = self.tries.iter().map(|it| (it, COMBINED));
        let mut stores = [(&opening, TAKEN_BACK)].into_iter().chain(tries);
        stores.find_map(|(start, remark)| {
            let mut reply = self.repeat(start, said);
            (self.is_pass(&reply) && self.is_repaired(start, &reply.edit.text)).then(|| {
                reply.edit.add_sentence(remark);
                reply.is_replacing = start != text;
                reply
            })
        })
    }

    /// Returns the last reply to an exchange about the design in `start`, as if its messages were one edit.
    fn repeat(&self, start: &str, said: &[String]) -> ChallengeReply {
        let mut reply = ChallengeReply::from(AnswerEdit::declined(start, ""));
        for words in said {
            reply = self
                .stage
                .reply(&reply.edit.text, words, reply.pending.as_ref());
        }
        reply.edit.is_changed = reply.edit.text != start;
        reply
    }

    /// Returns whether a reply leaves no question open, and its store passes as far as Kvorum knows without a search.
    fn is_pass(&self, reply: &ChallengeReply) -> bool {
        let is_sound =
            |it: StoreDesign| !self.lacks_overlap(&it) && self.first_unmet(&it).is_none();
        reply.pending.is_none() && self.read(&reply.edit.text).is_ok_and(is_sound)
    }

    /// Returns whether the search is bound to find a stale read that the story may miss.
    fn lacks_overlap(&self, design: &StoreDesign) -> bool {
        self.goals().iter().any(|it| it.id == FRESH_READS)
            && matches!(design.quorum_sizes(), Some([count, write, read]) if write + read <= count)
    }

    /// Returns whether the step from `earlier` to the passing design in `text` removed a failure. Any words would
    /// otherwise pass together with a try that has passed, or with one that fails only in the search.
    fn is_repaired(&self, earlier: &str, text: &str) -> bool {
        let (Ok(earlier), Ok(design)) = (self.read(earlier), self.read(text)) else {
            return false;
        };
        let Some(unmet) = self.known_failure(&earlier) else {
            return self.lacks_overlap(&earlier) || self.first_unmet(&earlier).is_some();
        };
        let goal = COURSE.goals.get(&unmet.id);
        goal.is_some_and(|it| {
            it.judge(&design, &CheckEffort::default()).status == ClaimStatus::Held
        })
    }
}
