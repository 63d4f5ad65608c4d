//! The exchange about one answer. A challenge can ask something back, and the caller keeps that question for the next words.

use kvorum_design::internal::{
    ANSWER_CHARS_MAX, PartSpec, find_part, find_parts, has_other_numbers, named_parts,
    negates_a_name,
};
use kvorum_design_check::internal::join_with_and;
use serde::{Deserialize, Serialize};

use super::answer::{AnswerEdit, answer_in};
use super::choice::{
    Choice, HelpRequest, describe_parts, find_question, find_wrong_choice, match_choice,
    match_standing_choice, standing_choices,
};
use super::course::CourseStage;
use super::design::StoreDesign;
use super::doubt::{is_mostly_known, is_question, without_ambiguous_names};

/// The IDs of the questions that confirm an answer, and a removal.
const INTENT_QUESTION: &str = "intent";
const REMOVAL_QUESTION: &str = "removal";
const NO_MATCH: &str = "That doesn't clearly match one choice.";

/// The question that a challenge has asked. Callers only store it and send it back.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct PendingQuestion {
    challenge: String,
    question: String,
    /// The names of the parts that are nearest to an unreadable answer, which follow the question's own choices.
    nearest: Vec<String>,
    /// The answer that the question confirms.
    answer: String,
    /// The question that was open when the learner gave that answer.
    earlier: Option<Box<PendingQuestion>>,
    /// Whether the learner needed the challenge's own choices to get here.
    is_prompted: bool,
    /// The messages of the try so far, if there are other stores to repeat them about.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(super) said: Vec<String>,
    /// Whether the try has already changed the store.
    pub(super) has_edits: bool,
}

/// What a challenge says to the learner's words.
#[derive(Clone, Debug, Default, Serialize)]
pub struct ChallengeReply {
    #[serde(flatten)]
    pub edit: AnswerEdit,
    /// The choices for the question that the message ends with, if it does.
    pub choices: Vec<String>,
    pub pending: Option<PendingQuestion>,
    /// The help that the learner chose, in which case nothing changes.
    pub wants_help: Option<HelpRequest>,
    /// Whether the words picked a change that Kvorum had suggested, which counts as a hint.
    pub is_picked: bool,
    /// Whether the new design was made from another one than the learner was looking at.
    #[serde(skip)]
    pub is_replacing: bool,
}

impl From<AnswerEdit> for ChallengeReply {
    fn from(mut edit: AnswerEdit) -> Self {
        edit.suggestions.clear();
        Self {
            edit,
            ..Self::default()
        }
    }
}

impl PendingQuestion {
    /// A question from another challenge or another release is no longer open.
    pub(super) fn is_about(&self, stage: &CourseStage) -> bool {
        self.challenge == stage.id && !self.ask().is_empty()
    }

    /// Returns the text of the choice that the words pick by its number.
    pub(super) fn text_of_number(&self, words: &str) -> Option<String> {
        let index = read_number(words)?.checked_sub(1)?;
        Some(self.numbered_choices().into_iter().nth(index)?.text)
    }

    fn ask(&self) -> &'static str {
        find_question(&self.question).map_or("", |it| &it.ask)
    }

    fn choices(&self) -> Vec<Choice> {
        let own = find_question(&self.question).map(|it| it.choices());
        let nearest = self.nearest.iter().filter_map(|it| find_part(it));
        let nearest = nearest.map(|it| Choice::from_answer(&format!("Add {}", it.title)));
        own.into_iter().flatten().chain(nearest).collect()
    }

    fn numbered_choices(&self) -> Vec<Choice> {
        [&self.choices()[..], standing_choices()].concat()
    }

    /// Asks this question after an edit.
    fn after(self, mut edit: AnswerEdit) -> ChallengeReply {
        edit.add_sentence(self.ask());
        ChallengeReply {
            choices: self
                .numbered_choices()
                .into_iter()
                .map(|it| it.text)
                .collect(),
            pending: Some(self),
            ..edit.into()
        }
    }
}

impl CourseStage {
    /// Replies to the learner's words about the design in `text`. `open` is the question of the previous reply.
    pub(super) fn reply(
        &self,
        text: &str,
        words: &str,
        open: Option<&PendingQuestion>,
    ) -> ChallengeReply {
        let design = match StoreDesign::parse(text, &self.id) {
            Ok(design) if words.chars().count() <= ANSWER_CHARS_MAX => design,
            _ => return self.apply(text, words).into(),
        };
        if let Some(choice) = match_standing_choice(words) {
            return request_help(text, choice, open);
        }
        let confirming = open.filter(|it| it.question == INTENT_QUESTION);
        if let Some(reply) = confirming.and_then(|it| self.choose(text, words, it)) {
            return reply;
        }
        // Any other words replace the answer that was to be confirmed.
        let open = confirming.map_or(open, |it| it.earlier.as_deref());
        let reply = self.read(text, words, open);
        let others = without_ambiguous_names(words);
        // A remark that the store can't have hinted handoff is no reply to a request for a hint either.
        // One that depends on the other words, as in "keep the hints longer", shows that they are about the part.
        let is_about_name = |others: &String| {
            let mut names = Vec::from_iter(words.split_whitespace());
            names.retain(|name| others.split(' ').all(|it| it != *name));
            self.read(text, &names.join(" "), open).edit.message == reply.edit.message
        };
        let is_acted_on = reply.edit.is_changed
            || reply.pending.is_none() && others.as_ref().is_some_and(is_about_name);
        let edited = match StoreDesign::parse(&reply.edit.text, &self.id) {
            Ok(edited) if is_acted_on => edited,
            _ => return reply,
        };
        let change = describe_edit(&design, &edited);
        let unknown = self.unknown_words(words, &open.map_or(Vec::new(), |it| it.choices()));
        let is_same = |others: &str| self.read(text, others, open).edit.text == reply.edit.text;
        let remark = if others.is_some_and(|it| !reply.edit.is_changed || !is_same(&it)) {
            // Naming the change would give a part away to a learner who only wants a hint.
            "That could be a request for a hint, or the name of a part. Yes means the part."
                .to_owned()
        } else if is_question(words) {
            format!(
                "That is a question, so the store is unchanged. As an answer, it would {change}."
            )
        } else if let Some((before, after)) = design.quorum_sizes().zip(edited.quorum_sizes())
            && has_other_numbers(words, before, after)
            && open.is_none_or(|it| self.choose(text, words, it).is_none())
        {
            format!("Kvorum would {change}, which may not be what your numbers mean.")
        } else if self.is_guess(words, &design, &edited.parts_beyond(&design))
            && [open, Some(&self.question(&self.id))]
                .into_iter()
                .flatten()
                .all(|it| self.choose(text, words, it).is_none())
        {
            // The learner may not know the part by its name yet.
            match describe_parts(&edited.parts_beyond(&design)) {
                Some(idea) => format!("The nearest idea that Kvorum found is \"{idea}\"."),
                None => format!("The nearest change that Kvorum found is to {change}."),
            }
        } else if unknown.is_empty()
            || self.then.is_none() && is_mostly_known(words, &unknown)
            || self.gives_detail(words) && !self.opens_with(words, &unknown)
        {
            return reply;
        } else if let Some(next) = reply
            .pending
            .filter(|it| self.then.as_ref() == Some(&it.question))
        {
            // The unknown words are probably about this detail, so its choices are the better confirmation.
            return next.after(AnswerEdit::declined(text, ""));
        } else {
            let quoted = Vec::from_iter(unknown.iter().map(|it| format!("\"{it}\"")));
            let ignored = join_with_and(&quoted);
            format!(
                "Kvorum would {change}. It can't tell whether you meant anything more by {ignored}."
            )
        };
        let intent = PendingQuestion {
            answer: words.to_owned(),
            earlier: open.cloned().map(Box::new),
            ..self.question(INTENT_QUESTION)
        };
        intent.after(AnswerEdit::declined(text, &remark))
    }

    /// Returns whether the words settle the detail that the model answer has, so that nothing is left to confirm.
    fn gives_detail(&self, words: &str) -> bool {
        let detail = self.then.as_deref().map(|it| self.question(it));
        detail.is_some_and(|it| match_choice(words, it.ask(), &it.choices()).is_some())
    }

    /// Replies to words as if they were a definite answer.
    fn read(&self, text: &str, words: &str, open: Option<&PendingQuestion>) -> ChallengeReply {
        if let Some(reply) = open.and_then(|it| self.choose(text, words, it)) {
            return reply;
        }
        let edit = self.apply(text, words);
        if self.asks_for_removal
            && let Some(reply) = self.read_removal(text, words, &edit)
        {
            return reply;
        }
        if !edit.is_changed {
            return self.decline(words, edit, open);
        }
        if let Some(reply) = open.and_then(|it| self.compare_with_choices(text, words, &edit, it)) {
            return reply;
        }
        if let Some(detail) = self.then.as_deref().map(|it| self.question(it))
            && open.is_none_or(|it| it.question != detail.question)
            && self.is_missing_from(text)
            && !self.is_missing_from(&edit.text)
        {
            let chosen = self.choose(text, words, &detail);
            return chosen.unwrap_or_else(|| detail.after(edit));
        }
        self.follow_up(edit, false)
    }

    fn apply(&self, text: &str, words: &str) -> AnswerEdit {
        answer_in(text, words, &self.id)
    }

    /// Returns whether a design lacks what the model answer adds.
    fn is_missing_from(&self, text: &str) -> bool {
        self.apply(text, &self.answers[0].0).is_changed
    }

    fn question(&self, id: &str) -> PendingQuestion {
        PendingQuestion {
            challenge: self.id.clone(),
            question: id.to_owned(),
            is_prompted: id == self.id,
            ..PendingQuestion::default()
        }
    }

    /// Returns the reply if the words are a number, or match a choice.
    fn choose(&self, text: &str, words: &str, open: &PendingQuestion) -> Option<ChallengeReply> {
        let (choices, own) = (open.numbered_choices(), open.choices());
        let choice = match read_number(words) {
            Some(number) => number.checked_sub(1).and_then(|it| choices.get(it)),
            None => Some(match_choice(words, open.ask(), &own)?),
        };
        Some(match choice {
            Some(choice) => self.pick(text, choice, open),
            None => {
                let advice = format!("Type a number from 1 to {}.", choices.len());
                open.clone().after(AnswerEdit::declined(text, &advice))
            }
        })
    }

    fn pick(&self, text: &str, choice: &Choice, open: &PendingQuestion) -> ChallengeReply {
        if choice.help.is_some() {
            return request_help(text, choice, Some(open));
        }
        if open.question == INTENT_QUESTION {
            let earlier = open.earlier.as_deref();
            return match choice.means {
                Some(_) => self.read(text, &open.answer, earlier),
                None => (earlier.cloned().unwrap_or_else(|| self.question(&self.id)))
                    .after(AnswerEdit::declined(text, "The store is unchanged.")),
            };
        }
        let means = choice.means.as_deref().unwrap_or_default();
        let mut edit = match means {
            "" => AnswerEdit::declined(text, ""),
            _ => self.apply(text, &means.replace("{answer}", &open.answer)),
        };
        if edit.is_unread && self.then.as_ref() == Some(&open.question) {
            // The earlier answer has added the part.
            edit.message = format!("You chose: {}.", choice.text);
        }
        edit.add_sentence(choice.reply.as_deref().unwrap_or_default());
        let then = find_question(&open.question).and_then(|it| it.then.as_ref());
        edit.asks = choice.then.as_ref().or(then).cloned().or(edit.asks);
        let is_picked = open.is_prompted && edit.is_changed;
        let is_unanswered = means.is_empty() || !edit.is_changed && open.question == self.id;
        let reply = match is_unanswered && edit.asks.is_none() {
            true => open.clone().after(edit),
            false => self.follow_up(edit, open.is_prompted),
        };
        ChallengeReply { is_picked, ..reply }
    }

    /// Asks what an edit leaves open, unless the store shows that the learner has already chosen.
    fn follow_up(&self, mut edit: AnswerEdit, is_prompted: bool) -> ChallengeReply {
        let Some(mut next) = edit.asks.take().map(|it| self.question(&it)) else {
            return edit.into();
        };
        next.is_prompted |= is_prompted;
        let is_given = |choice: &Choice| {
            let given = choice.given.as_ref();
            given.is_some_and(|it| !self.apply(&edit.text, it).is_changed)
        };
        let Some(means) = next
            .choices()
            .into_iter()
            .find(is_given)
            .and_then(|it| it.means)
        else {
            return next.after(edit);
        };
        let more = self.apply(&edit.text, &means);
        if more.is_changed {
            edit.add_sentence(&more.message);
            (edit.text, edit.is_changed) = (more.text, true);
        } else if !edit.is_changed {
            edit.add_sentence("Your store already does that.");
        }
        edit.into()
    }

    /// Returns the reply to an answer that makes the same change as a choice, if the open question alters what it means.
    fn compare_with_choices(
        &self,
        text: &str,
        words: &str,
        edit: &AnswerEdit,
        open: &PendingQuestion,
    ) -> Option<ChallengeReply> {
        let is_same = |other: &str| self.apply(text, other).text == edit.text;
        let choices = open.choices();
        if choices
            .iter()
            .filter_map(|it| it.means.as_deref())
            .any(is_same)
        {
            // A plain name takes back the earlier answer, and is also what the last hint says to type.
            let is_vague = find_question(&open.question)?.is_strict && find_parts(words).is_none();
            return is_vague.then(|| open.clone().after(AnswerEdit::declined(text, NO_MATCH)));
        }
        // "The leader" names the same part as the choice "A primary", which also means what the learner said earlier.
        let named = choices
            .iter()
            .find(|it| it.means.is_some() && !open.is_prompted && is_same(&it.text))?;
        Some(self.pick(text, named, open))
    }

    /// Replies to words that change nothing.
    fn decline(
        &self,
        words: &str,
        mut edit: AnswerEdit,
        open: Option<&PendingQuestion>,
    ) -> ChallengeReply {
        if edit.asks.is_some() {
            return self.follow_up(edit, false);
        }
        let text = edit.text.clone();
        if !edit.is_unread {
            return match open {
                Some(open) => open.clone().after(edit),
                None => edit.into(),
            };
        }
        // The answer may give only the detail, and leave the part implied.
        if let Some(detail) = self.then.as_deref().map(|it| self.question(it))
            && let Some(choice) = match_choice(words, detail.ask(), &detail.choices())
        {
            return self.pick(&text, choice, &detail);
        }
        // The learner may have thought of one of the challenge's choices without seeing them.
        let mut own = self.question(&self.id);
        if let Some(choice) = match_choice(words, own.ask(), &own.choices()) {
            return ChallengeReply {
                is_picked: false,
                ..self.pick(&text, choice, &own)
            };
        }
        if let Some(open) = open.filter(|it| it.question != self.id) {
            NO_MATCH.clone_into(&mut edit.message);
            return open.clone().after(edit);
        }
        if !self.is_missing_from(&text) {
            return edit.into();
        }
        if let Some(Choice {
            text,
            reply: Some(reply),
            ..
        }) = find_wrong_choice(words, &own.choices())
        {
            edit.message = format!("That sounds like \"{text}\". {reply}");
        }
        let offered = Vec::from_iter(own.choices().into_iter().filter_map(|it| it.means));
        let offered = Vec::from_iter(offered.iter().map(|it| self.apply(&text, it).text));
        own.nearest = core::mem::take(&mut edit.suggestions);
        own.nearest.retain(|name| {
            let added = self.apply(&text, name);
            added.is_changed && !offered.contains(&added.text)
        });
        own.after(edit)
    }

    /// If the challenge asks what to remove, a part's name is the answer. Beside other words, it may be the part to keep.
    fn read_removal(&self, text: &str, words: &str, edit: &AnswerEdit) -> Option<ChallengeReply> {
        let design = StoreDesign::parse(text, &self.id).ok()?;
        let confirm = |answer: &str, remark: &str| {
            let question = PendingQuestion {
                answer: answer.to_owned(),
                ..self.question(REMOVAL_QUESTION)
            };
            question.after(AnswerEdit::declined(text, remark))
        };
        let edited = StoreDesign::parse(&edit.text, &self.id).ok()?;
        if let [removed, ..] = design.parts_beyond(&edited)[..] {
            let remark = format!(
                "That could also mean that this part stays: {}.",
                removed.title
            );
            return negates_a_name(words).then(|| confirm(words, &remark));
        }
        let (mut parts, is_plain) = named_parts(words);
        parts.retain(|it| design.parts().contains(it));
        let answer =
            Vec::from_iter(parts.iter().map(|it| format!("remove {}", it.name))).join(", ");
        let removal = Some(self.apply(text, &answer)).filter(|it| it.is_changed)?;
        Some(match is_plain {
            true => removal.into(),
            false => {
                let titles = Vec::from_iter(parts.iter().map(|it| it.title.clone()));
                confirm(&answer, &format!("You named {}.", join_with_and(&titles)))
            }
        })
    }
}

fn read_number(words: &str) -> Option<usize> {
    words.trim().trim_end_matches(['.', ')']).parse().ok()
}

/// Returns what an edit does to a store, as in "add Raft and remove Quorums".
fn describe_edit(before: &StoreDesign, after: &StoreDesign) -> String {
    let list = |verb: &str, parts: Vec<&PartSpec>| {
        let titles = Vec::from_iter(parts.iter().map(|it| it.title.clone()));
        (!titles.is_empty()).then(|| format!("{verb} {}", join_with_and(&titles)))
    };
    let sizes = (before.quorum_sizes().zip(after.quorum_sizes())).filter(|it| it.0 != it.1);
    let changes = [
        list("add", after.parts_beyond(before)),
        list("remove", before.parts_beyond(after)),
        sizes.map(|(_, [n, w, r])| format!("set N = {n}, W = {w} and R = {r}")),
    ];
    let changes = Vec::from_iter(changes.into_iter().flatten());
    match changes.is_empty() {
        true => "change a setting".to_owned(),
        false => changes.join(", and "),
    }
}

fn request_help(text: &str, choice: &Choice, open: Option<&PendingQuestion>) -> ChallengeReply {
    ChallengeReply {
        pending: open.cloned(),
        wants_help: choice.help,
        ..AnswerEdit::declined(text, "You asked for help, so the store is unchanged.").into()
    }
}
