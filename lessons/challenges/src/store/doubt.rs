//! Finds the answers that Kvorum shouldn't apply without asking: questions, names among words that it doesn't understand,
//! and descriptions that resemble a part from another challenge.
//!
//! No list decides this. The known words and the ways to start a question both come from the challenges' own texts.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::LazyLock;

use kvorum_design::internal::{
    PartSpec, has_negation, ignored_words, mentioned_parts, phrase_key, readings, split_words,
    stem, with_substitutes,
};

use super::choice::{Choice, key_words, standing_choices};
use super::course::{COURSE, CourseStage, course_words};
use super::design::StoreDesign;

/// A word that this many challenges use, such as "each" or "node", says nothing about an idea.
const COMMON_CHALLENGES_MIN: usize = 6;

/// An answer of this many words, with this many for each unknown one, has explained itself.
const EXPLAINED_WORDS_MIN: usize = 10;
const WORDS_PER_UNKNOWN_MIN: usize = 5;

static COMMON_STEMS: LazyLock<BTreeSet<String>> = LazyLock::new(|| {
    let mut counts = BTreeMap::<String, usize>::new();
    for stage in COURSE.challenges.values() {
        for stem in stems(&format!("{} {}", stage.story, stage.explanation())) {
            *counts.entry(stem).or_default() += 1;
        }
    }
    counts.retain(|_, count| *count >= COMMON_CHALLENGES_MIN);
    // The verbs that start the answers, such as "set", apply to every challenge.
    let answers = COURSE.challenges.values().flat_map(|it| &it.answers);
    let verbs = answers.filter_map(|it| Some(stem(split_words(&it.0).first()?)));
    counts.into_keys().chain(verbs).collect()
});

fn stems(text: &str) -> BTreeSet<String> {
    split_words(text).iter().map(|it| stem(it)).collect()
}

/// Returns whether a reply has a question mark, or starts as one of the challenges' questions does.
pub(super) fn is_question(reply: &str) -> bool {
    let words = split_words(reply);
    let mut asked = COURSE.challenges.values().flat_map(|it| &it.ask);
    reply.contains('?') || asked.any(|it| split_words(it).first() == words.first())
}

/// Returns a reply without the words that both name a part and are in a standing choice, if it has any. "Hint" is one.
pub(super) fn without_ambiguous_names(reply: &str) -> Option<String> {
    let standing = standing_choices().iter().flat_map(|it| key_words(&it.text));
    let names = Vec::from_iter(standing.filter(|it| phrase_key(it).is_some()));
    let (ambiguous, others): (Vec<_>, Vec<_>) = reply
        .split_whitespace()
        .partition(|word| key_words(word).iter().any(|it| names.contains(it)));
    (!ambiguous.is_empty()).then(|| others.join(" "))
}

/// Returns whether an answer is so long that its `unknown` words are unlikely to change its meaning.
pub(super) fn is_mostly_known(answer: &str, unknown: &[String]) -> bool {
    let words = split_words(answer);
    // The first word can turn the whole answer into a request, as "explain" does, and a negation can take it back.
    words.len() >= EXPLAINED_WORDS_MIN.max(WORDS_PER_UNKNOWN_MIN * unknown.len())
        && !unknown.contains(&words[0])
        && !has_negation(answer)
}

impl CourseStage {
    /// Returns whether the `added` parts are only Kvorum's guess: the answer names none of them, and no right answer adds one.
    ///
    /// The right answers include those of another challenge that measures the same figure.
    pub(super) fn is_guess(&self, answer: &str, before: &StoreDesign, added: &[&PartSpec]) -> bool {
        let is_named = || {
            let readings = readings(answer, &self.id, before.replication(), course_words());
            let mut named = before.clone();
            named.apply_in_challenge(&with_substitutes(&readings[0], &self.id).0, &self.id);
            !named.changes_since(before).is_empty()
                || mentioned_parts(answer)
                    .iter()
                    .any(|it| added.contains(&it.part))
        };
        let is_added_by = |words: &str| {
            let mut right = before.clone();
            right.answer(words, &self.id);
            added.iter().any(|it| right.has(&it.name))
        };
        let figure = |stage: &Self| COURSE.goals[&stage.goals[0]].figure.as_deref();
        let is_alike = |it: &&Self| {
            it.id == self.id || figure(it).is_some_and(|other| figure(self) == Some(other))
        };
        let alike = COURSE.challenges.values().filter(is_alike);
        !added.is_empty()
            && !is_named()
            && !alike
                .flat_map(|it| &it.answers)
                .any(|it| is_added_by(&it.0))
    }

    /// Returns the question, and the sentences that describe its right answers.
    fn explanation(&self) -> String {
        let answers = self.answers.iter().flat_map(|it| [&it.0, &it.1]);
        let goals = self.goals.iter().map(|it| &COURSE.goals[it].text);
        let texts = answers
            .chain(goals)
            .chain(&self.hints)
            .chain([&self.say])
            .chain(&self.ask);
        Vec::from_iter(texts.map(String::as_str)).join(" ")
    }

    /// Returns whether one of the `unknown` words precedes every word of the right answers, as in "explain how to keep it".
    /// Such a word can turn the whole answer into a request.
    pub(super) fn opens_with(&self, answer: &str, unknown: &[String]) -> bool {
        let right = BTreeSet::from_iter(self.answers.iter().flat_map(|it| stems(&it.0)));
        let words = split_words(answer).into_iter();
        words
            .take_while(|it| !right.contains(&stem(it)))
            .any(|it| unknown.contains(&it))
    }

    /// Returns the ignored words of an answer that aren't common, and that neither the right answers nor the `choices` use.
    pub(super) fn unknown_words(&self, answer: &str, choices: &[Choice]) -> Vec<String> {
        let mut known = stems(&self.explanation());
        known.extend(choices.iter().flat_map(|it| stems(&it.text)));
        let mut words = ignored_words(answer, &self.id, course_words());
        words.retain(|it| !COMMON_STEMS.contains(&stem(it)) && known.insert(stem(it)));
        words
    }
}
