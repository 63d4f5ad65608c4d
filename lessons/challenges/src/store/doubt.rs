//! Finds the answers that Kvorum shouldn't apply without asking: questions, and names among words that it doesn't understand.
//!
//! No list decides this. The known words and the ways to start a question both come from the challenges' own texts.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::LazyLock;

use kvorum_design::internal::{ignored_words, phrase_key, split_words, stem};

use super::choice::{Choice, key_words, standing_choices};
use super::course::{COURSE, CourseStage, course_words};

/// A word that this many challenges use, such as "each" or "node", says nothing about an idea.
const COMMON_CHALLENGES_MIN: usize = 6;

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

impl CourseStage {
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
