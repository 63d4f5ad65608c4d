//! The questions in `data/store-course.toml`, and the comparison of a reply with their choices.

use kvorum_design::internal::{
    PartSpec, has_negation, is_padding, named_parts, phrase_key, split_answer, stem,
};
use serde::{Deserialize, Serialize};

use super::course::COURSE;

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Question {
    pub(super) ask: String,
    #[serde(default)]
    pub(super) is_strict: bool,
    pub(super) then: Option<String>,
    choices: Vec<WrittenChoice>,
}

#[derive(Deserialize)]
#[serde(untagged)]
enum WrittenChoice {
    Answer(String),
    Table(Choice),
}

#[derive(Clone, Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub(super) struct Choice {
    pub(super) text: String,
    /// Another way to say it, which may be among other words.
    also: Option<String>,
    pub(super) means: Option<String>,
    pub(super) reply: Option<String>,
    pub(super) given: Option<String>,
    pub(super) then: Option<String>,
    pub(super) help: Option<HelpRequest>,
}

/// The help that a learner can choose instead of answering.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum HelpRequest {
    Hint,
    Teach,
}

pub(super) fn find_question(id: &str) -> Option<&'static Question> {
    COURSE.questions.get(id)
}

impl Question {
    pub(super) fn choices(&self) -> Vec<Choice> {
        Vec::from_iter(self.choices.iter().map(|it| match it {
            WrittenChoice::Answer(words) => Choice::from_answer(words),
            WrittenChoice::Table(choice) => choice.clone(),
        }))
    }
}

impl Choice {
    pub(super) fn from_answer(words: &str) -> Self {
        Self {
            text: words.to_owned(),
            means: Some(words.to_owned()),
            ..Self::default()
        }
    }
}

/// Returns the words of each clause, without padding and plural endings.
fn key_clauses(text: &str) -> Vec<Vec<String>> {
    let to_key = |word: &String| match word.strip_suffix('s') {
        Some(singular) if singular.len() > 2 => singular.to_owned(),
        _ => word.clone(),
    };
    let keys = |clause: &Vec<String>| {
        Vec::from_iter(clause.iter().filter(|it| !is_padding(it)).map(to_key))
    };
    split_answer(text).iter().map(keys).collect()
}

pub(super) fn key_words(text: &str) -> Vec<String> {
    key_clauses(text).concat()
}

fn is_subsequence(part: &[String], whole: &[String]) -> bool {
    let mut rest = whole.iter();
    part.iter().all(|word| rest.any(|it| it == word))
}

/// Returns the choice that a reply clearly matches.
///
/// One changed word can reverse a choice, so similar words aren't enough. A reply has only words of the choice, in their
/// order, or else the whole choice and few others. It may also repeat the question's words. It must have most of the words
/// that tell the choice apart, and must not fit a second one.
pub(super) fn match_choice<'a>(
    reply: &str,
    ask: &str,
    choices: &'a [Choice],
) -> Option<&'a Choice> {
    let (said, asked) = (key_words(reply), key_words(ask));
    let all = Vec::from_iter(choices.iter().map(|it| key_words(&it.text)));
    if let Some(exact) = all.iter().position(|it| *it == said) {
        return Some(&choices[exact]);
    }
    if has_negation(reply) {
        return None;
    }
    let contains = |phrase: &str| {
        let own = split_answer(phrase).concat();
        said == key_words(phrase)
            || split_answer(reply)
                .concat()
                .windows(own.len())
                .any(|it| it == own)
    };
    if let Some(choice) = choices
        .iter()
        .find(|it| it.also.as_deref().is_some_and(contains))
    {
        return Some(choice);
    }
    let is_offered = |word: &String| all.iter().any(|it| it.contains(word));
    let said = Vec::from_iter(
        said.into_iter()
            .filter(|it| is_offered(it) || !asked.contains(it)),
    );
    let mut fitting = all.iter().zip(choices).filter(|(own, _)| {
        let extra = Vec::from_iter(said.iter().filter(|it| !own.contains(it)));
        is_subsequence(&said, own)
            || said.windows(own.len()).any(|it| it == own.as_slice())
                && 2 * extra.len() <= own.len()
                && !extra.into_iter().any(is_offered)
    });
    let (own, choice) = fitting.next()?;
    // A word that several choices share, such as "add", doesn't tell them apart.
    let is_telling = |word: &&String| all.iter().filter(|it| it.contains(word)).count() == 1;
    let telling = Vec::from_iter(own.iter().filter(is_telling));
    let covered = telling.iter().filter(|it| said.contains(it)).count();
    let is_clear = 2 * covered > telling.len();
    (is_clear && fitting.next().is_none()).then_some(choice)
}

/// Returns the only wrong choice whose words are all in a reply. That changes no store, so a loose match is enough.
pub(super) fn find_wrong_choice<'a>(reply: &str, choices: &'a [Choice]) -> Option<&'a Choice> {
    let stems = |text: &str| {
        // "Use" only makes a choice an instruction.
        let words = split_answer(text.trim_start_matches("Use "))
            .concat()
            .into_iter();
        Vec::from_iter(words.filter(|it| !is_padding(it)).map(|it| stem(&it)))
    };
    let said = stems(reply);
    let mut fitting = choices
        .iter()
        .filter(|it| it.means.is_none() && stems(&it.text).iter().all(|word| said.contains(word)));
    fitting
        .next()
        .filter(|_| fitting.next().is_none() && !has_negation(reply))
}

/// Returns the text of a challenge's choice that adds one of the parts without naming it.
pub(super) fn describe_parts(parts: &[&PartSpec]) -> Option<String> {
    let questions = COURSE.challenges.keys().filter_map(|id| find_question(id));
    let adds_part = |choice: &Choice| {
        let means = choice.means.as_ref().filter(|it| **it != choice.text);
        let added = means.and_then(|it| it.strip_prefix("Add "));
        added.is_some_and(|it| named_parts(it).0.iter().any(|it| parts.contains(it)))
    };
    let mut choices = questions.flat_map(|it| it.choices());
    choices.find(adds_part).map(|it| it.text)
}

/// Returns the choices that follow those of every question.
pub(super) fn standing_choices() -> &'static [Choice] {
    &COURSE.standing
}

/// Returns the standing choice that a reply starts with, or is a part of.
pub(super) fn match_standing_choice(reply: &str) -> Option<&'static Choice> {
    // "Hints" is the usual short name of hinted handoff, although "hint" asks for help.
    if reply.trim_end_matches(['.', '!', ' ']).ends_with('s') && phrase_key(reply).is_some() {
        return None;
    }
    let said = key_words(reply);
    let mut fitting = standing_choices().iter().filter(|it| {
        let own = key_words(&it.text);
        said.starts_with(&own) || is_subsequence(&said, &own)
    });
    fitting.next().filter(|_| fitting.next().is_none())
}
