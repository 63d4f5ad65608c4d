//! Recognizes remarks about the conversation itself, such as checking in, asking for a hint, and "I don't know".

use super::lookup::word_stems;
use super::sheet::{FactSheet, SheetTopic, TopicRole};
use super::{grammar, words};
use crate::phase::Phase;

impl FactSheet {
    /// Returns the first topic that has a `remark` phrase in these words.
    pub(super) fn find_remark_topic(&self, words: &[String]) -> Option<&SheetTopic> {
        let stems = word_stems(words);
        self.topics.iter().find(|topic| {
            topic
                .remarks
                .iter()
                .any(|one| one.find_match(&stems).is_some())
        })
    }

    /// Returns whether a message's last sentence asks to move on.
    pub(super) fn ends_with_request_to_move_on(&self, text: &str) -> bool {
        let last = grammar::split_sentences(text).pop().unwrap_or_default();
        let words = words::split_words(last);
        let role = self.find_remark_topic(&words).map(|topic| topic.role);
        role == Some(TopicRole::MoveOn) && self.is_remark_with_filler(&words)
    }

    /// In the requirements phase, the candidate asks the questions, so "next question" announces one of theirs. Returns
    /// the topic that invites it.
    pub(super) fn find_invitation_to_ask(&self, text: &str, phase: Phase) -> Option<&SheetTopic> {
        let announces = phase == Phase::Requirements
            && grammar::turns_to_another_question(&words::split_words(text))
            && self.is_remark_only_message(text);
        self.topics
            .iter()
            .find(|topic| announces && topic.role == TopicRole::Invite)
    }

    /// Returns whether the words are a remark with little but filler around it.
    pub(super) fn is_remark_with_filler(&self, words: &[String]) -> bool {
        /// A longer sentence says something, even if all of its words are common.
        const WORDS_MAX: usize = 18;
        let Some(topic) = self
            .find_remark_topic(words)
            .filter(|_| words.len() <= WORDS_MAX)
        else {
            return false;
        };
        let stems = word_stems(words);
        let remarks = self.topics.iter().flat_map(|topic| &topic.remarks);
        let matched = remarks.fold(0, |all, one| all | one.find_match(&stems).unwrap_or(0));
        let mut others = stems.iter().enumerate().filter(|(at, stem)| {
            matched >> at & 1 == 0
                && !self.neutral.contains(*stem)
                && !topic.related.contains(*stem)
        });
        // In "I'm done with the easy questions", a stray word limits what the candidate is done with.
        let is_limit = |at: usize| {
            topic.role == TopicRole::MoveOn
                && words[..at]
                    .iter()
                    .any(|it| matches!(it.as_str(), "with" | "for" | "about"))
        };
        // One stray word doesn't make an answer, unless it's a technical one.
        others
            .next()
            .is_none_or(|(at, _)| !self.known.contains(&words[at]) && !is_limit(at))
            && others.next().is_none()
    }

    /// Returns whether a whole message consists of remarks.
    pub(super) fn is_remark_only_message(&self, text: &str) -> bool {
        /// The length of a sentence such as "Hmm, okay", which adds nothing to a remark.
        const FILLER_WORDS_MAX: usize = 3;
        let sentences = grammar::split_sentences(text)
            .into_iter()
            .map(words::split_words);
        let (remarks, others): (Vec<_>, Vec<_>) =
            sentences.partition(|words| self.is_remark_with_filler(words));
        !remarks.is_empty()
            && others
                .iter()
                .all(|words| words.len() <= FILLER_WORDS_MAX && self.is_only_filler(words))
    }

    /// Returns the role of the conversational topic whose reply is `say`.
    pub(super) fn reply_role(&self, say: &str) -> Option<TopicRole> {
        let mut topics = self.topics.iter().filter(|topic| !topic.is_fact());
        Some(topics.find(|topic| topic.fact.say == say)?.role)
    }
}
