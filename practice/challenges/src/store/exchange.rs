//! The exchange about one answer. Exact text runs at once, and any other text gets the challenge's options.
//!
//! The caller keeps the open question, and sends it back with the next words. Those can pick one of its choices, by the
//! number or the full text. Any other words replace the question.

use kvorum_design::{ANSWER_CHARS_MAX, StoreEdit, is_same_text, suggest_parts};
use serde::{Deserialize, Serialize};

use super::StoreChallenge;
use super::answer::AnswerEdit;
use super::choice::{Choice, find_question};

/// A question with another version is dropped, because its numbers stood for other choices. Those of 0.5.0 have none.
const PENDING_VERSION: u32 = 1;
const HELP_REQUESTS: [(&str, HelpRequest); 3] = [
    ("hint", HelpRequest::Hint),
    ("give me a hint", HelpRequest::Hint),
    ("teach me", HelpRequest::Teach),
];
const SOMETHING_ELSE: &str = "something else";

/// The help that a learner can ask for instead of answering.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum HelpRequest {
    Hint,
    Teach,
}

/// The question that a challenge has asked. Callers only store it and send it back.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct PendingQuestion {
    version: u32,
    challenge: String,
    /// The question's ID. It is empty during a search of the parts.
    question: String,
    /// The exact text of the choices that led here, which haven't run yet.
    chosen: Vec<String>,
    /// The exact text for each part that the search has found.
    found: Vec<String>,
    /// Whether the question is about a change that exact text has already made.
    has_edits: bool,
}

/// What a challenge says to the learner's words.
#[derive(Clone, Debug, Default, Serialize)]
pub struct ChallengeReply {
    #[serde(flatten)]
    pub edit: AnswerEdit,
    /// Whether the design is a whole try, which should run now.
    pub is_ready: bool,
    /// The learner's words, if they changed nothing and picked nothing.
    pub idea: Option<String>,
    /// The open question, and its choices.
    pub question: String,
    pub choices: Vec<String>,
    /// Whether that question asks for a part's name.
    pub is_search: bool,
    pub pending: Option<PendingQuestion>,
    /// The help that the learner asked for, in which case nothing changes.
    pub wants_help: Option<HelpRequest>,
    /// Whether this was a wrong pick or a search of the parts. Either counts as a hint.
    pub counts_as_hint: bool,
    /// Whether the new design was made from another one than the learner was looking at.
    #[serde(skip)]
    pub is_replacing: bool,
}

impl From<AnswerEdit> for ChallengeReply {
    fn from(edit: AnswerEdit) -> Self {
        Self {
            is_ready: edit.is_changed,
            edit,
            ..Self::default()
        }
    }
}

impl ChallengeReply {
    fn unchanged(text: &str, message: &str) -> Self {
        AnswerEdit::declined(text, message).into()
    }

    /// Ends this reply with a question.
    fn asking(mut self, open: PendingQuestion) -> Self {
        match find_question(&open.question) {
            Some(question) => {
                (self.choices, self.edit.rows) = (question.texts(), question.rows());
                question.ask().clone_into(&mut self.question);
            }
            None => {
                (self.choices, self.is_search) = (open.found.clone(), true);
                "Which part do you have in mind?".clone_into(&mut self.question);
            }
        }
        self.pending = Some(open);
        self
    }
}

impl StoreChallenge {
    /// Replies to the learner's words while they look at the design in `text`. `pending` is from the previous reply.
    pub(crate) fn reply(
        &self,
        text: &str,
        words: &str,
        pending: Option<&PendingQuestion>,
    ) -> ChallengeReply {
        let open = pending.filter(|it| {
            let is_known = it.question.is_empty() || find_question(&it.question).is_some();
            it.version == PENDING_VERSION && it.challenge == self.stage.id && is_known
        });
        // "Hints" is a short name of hinted handoff, so here the final "s" matters.
        let plain = words.trim().trim_end_matches('.').to_lowercase();
        if let Some((_, help)) = HELP_REQUESTS.iter().find(|it| it.0 == plain) {
            return ChallengeReply {
                pending: open.cloned(),
                wants_help: Some(*help),
                ..ChallengeReply::unchanged(text, "You asked for help, so the store is unchanged.")
            };
        }
        if plain == SOMETHING_ELSE {
            let reply = ChallengeReply::unchanged(text, "").asking(self.question(""));
            return ChallengeReply {
                counts_as_hint: true,
                ..reply
            };
        }
        if let Ok(number) = plain.trim_end_matches(')').parse::<usize>() {
            return self.pick_number(text, number, open);
        }
        if let Some((choice, asked)) = self.find_choice(words, open) {
            return self.pick(text, &choice, asked);
        }
        if let Some(edits) = self.stage.read(words) {
            return self.answer_exactly(text, words, &edits);
        }
        if open.is_none_or(|it| !it.question.is_empty()) || plain.is_empty() {
            return self.offer_options(ChallengeReply::unchanged(text, ""), words);
        }
        match Vec::from_iter(suggest_parts(words).into_iter().map(|it| it.text)) {
            found if found.is_empty() => {
                let reply = ChallengeReply::unchanged(text, "No part has a name like that.");
                self.offer_options(reply, words)
            }
            found => ChallengeReply::unchanged(text, "").asking(PendingQuestion {
                found,
                ..self.question("")
            }),
        }
    }

    fn question(&self, id: &str) -> PendingQuestion {
        PendingQuestion {
            version: PENDING_VERSION,
            challenge: self.stage.id.clone(),
            question: id.to_owned(),
            ..PendingQuestion::default()
        }
    }

    /// Shows the options below the learner's words, which affect neither their order nor their look.
    fn offer_options(&self, reply: ChallengeReply, words: &str) -> ChallengeReply {
        let idea = format!("{:.ANSWER_CHARS_MAX$}", words.trim());
        ChallengeReply {
            idea: Some(idea).filter(|it| !it.is_empty()),
            ..reply.asking(self.question(&self.stage.id))
        }
    }

    /// Finds a choice by its full text, in the open question or else in any other question of this challenge.
    fn find_choice(
        &self,
        words: &str,
        open: Option<&PendingQuestion>,
    ) -> Option<(Choice, PendingQuestion)> {
        let own = find_question(&self.stage.id)?.choices().into_iter();
        let mut others = Vec::from_iter(own.filter_map(|it| it.then));
        others.push(self.stage.id.clone());
        // Outside its row, "W = 2" is a whole answer.
        others.retain(|id| find_question(id).is_some_and(|it| !it.is_row));
        let others = others.iter().map(|id| self.question(id));
        let mut questions = open.cloned().into_iter().chain(others);
        questions.find_map(|it| Some((find_question(&it.question)?.find_choice(words)?, it)))
    }

    fn pick_number(
        &self,
        text: &str,
        number: usize,
        open: Option<&PendingQuestion>,
    ) -> ChallengeReply {
        let Some(open) = open.filter(|it| !it.question.is_empty() || !it.found.is_empty()) else {
            return self.offer_options(ChallengeReply::unchanged(text, ""), "");
        };
        let choices = find_question(&open.question).map_or(Vec::new(), |it| it.choices());
        let index = number.wrapping_sub(1);
        if let Some(choice) = choices.get(index) {
            return self.pick(text, choice, open.clone());
        }
        match open.found.get(index) {
            Some(found) => match self.stage.read(found) {
                Some(edits) => self.answer_exactly(text, found, &edits),
                None => self.reply(text, found, Some(&self.question(""))),
            },
            None => {
                let count = choices.len().max(open.found.len());
                let advice = format!("Type a number from 1 to {count}.");
                ChallengeReply::unchanged(text, &advice).asking(open.clone())
            }
        }
    }

    /// A pick is a whole idea, so it applies to the opening store and never joins an earlier try.
    fn pick(&self, text: &str, choice: &Choice, mut open: PendingQuestion) -> ChallengeReply {
        let chosen = Vec::from_iter(open.chosen.iter().chain(&choice.means).cloned());
        if let Some(next) = &choice.then {
            return ChallengeReply::unchanged(text, "").asking(PendingQuestion {
                chosen,
                ..self.question(next)
            });
        }
        let opening = self.opening_text();
        let mut reply = match (&choice.means, &choice.reason) {
            // The choice only settles a detail of the change that the learner has typed.
            (_, None) if open.has_edits => ChallengeReply {
                is_ready: true,
                ..ChallengeReply::unchanged(text, &format!("You chose: {}.", choice.text))
            },
            (Some(_), _) => {
                let edits = chosen.iter().filter_map(|it| self.stage.read(it)).flatten();
                let mut reply = self.stage.apply(&opening, &Vec::from_iter(edits));
                if choice.reason.is_some() {
                    // The reason says more than the notes on the parts would.
                    reply.message = self.changes(&reply.text).join(" ");
                }
                ChallengeReply {
                    is_ready: true,
                    ..reply.into()
                }
            }
            // The typed change was meant in this wrong way, so it must not stay and pass.
            (None, _) if open.has_edits => ChallengeReply::unchanged(&opening, ""),
            (None, _) => ChallengeReply::unchanged(text, ""),
        };
        reply.edit.is_changed = reply.edit.text != text;
        reply.is_replacing = reply.edit.is_changed && text != opening;
        match &choice.reason {
            Some(reason) => reply.edit.add_sentence(reason),
            None if self.is_pass(&reply.edit.text) => return reply,
            // Only the run says what is wrong with a pair of numbers.
            None => open = self.question(&self.stage.id),
        }
        (reply.counts_as_hint, open.has_edits) = (true, false);
        reply.asking(open)
    }

    fn answer_exactly(&self, text: &str, words: &str, edits: &[StoreEdit]) -> ChallengeReply {
        let reply = self.make_try(text, edits);
        if !reply.edit.is_changed {
            return self.offer_options(reply, words);
        }
        let stage = self.stage;
        let has_model_answer = |text: &str| !stage.apply_model(text).is_changed;
        match &stage.then {
            Some(detail)
                if !is_same_text(words, &stage.answers[0].0)
                    && has_model_answer(&reply.edit.text)
                    && (reply.is_replacing || !has_model_answer(text)) =>
            {
                let unfinished = ChallengeReply {
                    is_ready: false,
                    ..reply
                };
                unfinished.asking(PendingQuestion {
                    has_edits: true,
                    ..self.question(detail)
                })
            }
            _ => reply,
        }
    }
}
