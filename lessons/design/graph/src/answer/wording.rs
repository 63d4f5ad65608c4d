//! Reads an answer in the learner's own words, with the vocabulary in `wordings.toml`.
//!
//! "Append each write to a WAL, so that a replica can recover" mentions two parts, but asks for one. So an answer has
//! several readings, from the most explicit to the least, and the first one that changes the store counts.

use std::sync::LazyLock;

use serde::Deserialize;

use super::description::{AnswerWord, CLAUSE_END, Description, DescriptionRank, NEGATION, Terms};
use super::{ChallengeStory, CourseWords, WORDING_DATA, WORDINGS};
use crate::options::BehaviorKind;
use crate::part::{
    PartLookup, PartSpec, find_equivalent, find_name, find_parts, is_filler, look_up_part,
    part_table, phrase_key,
};
use crate::text::{ClauseMood, SpanRole, Spellings, grammar, read_clause, split_clauses};

/// With more words than this beside the names, an incidental name doesn't answer a challenge.
const UNREAD_WORDS_MAX: usize = 1;
/// Outside a challenge, a shorter answer such as "merge them" says too little to tell which challenge it would answer.
const STANDALONE_WORDS_MIN: usize = 4;
/// Words that start with this many equal letters count as the same. A shorter word says little about a subject.
const STEM_LETTERS: usize = 4;

/// One change to a store. A part can have any wording that a design file accepts.
#[derive(Clone, Debug, PartialEq)]
pub enum StoreEdit {
    Remove(String),
    Reset(String),
    Add(String),
    Set(String, String),
    /// Changes nothing, and says why.
    Reply(String),
    /// Changes nothing, and asks the question with this ID.
    Ask(String),
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Vocabulary {
    spellings: Spellings,
    markers: Markers,
    substitutes: Vec<Substitute>,
    terms: Terms,
    descriptions: Vec<Description>,
}

#[derive(Deserialize)]
struct Markers {
    waits: Vec<String>,
    counted: Vec<String>,
    leaders: Vec<String>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Substitute {
    names: Vec<String>,
    means: String,
    note: String,
    #[serde(rename = "in")]
    challenges: Vec<String>,
}

static VOCABULARY: LazyLock<Vocabulary> = LazyLock::new(|| {
    let text = WORDING_DATA.text(WORDINGS);
    let mut all: Vocabulary = toml::from_str(text).expect("wordings.toml must be valid");
    all.descriptions
        .iter()
        .for_each(|it| it.check_terms(&all.terms));
    for name in all.substitutes.iter_mut().flat_map(|it| &mut it.names) {
        *name = phrase_key(name).expect("each name must be in parts.toml");
    }
    all
});

/// The numbers in an answer.
enum Numbers {
    Setting(Vec<StoreEdit>),
    Wait(Vec<StoreEdit>),
}

#[derive(Default)]
struct Mentions {
    named: Vec<StoreEdit>,
    asides: Vec<StoreEdit>,
    incidental: Vec<StoreEdit>,
    words: Vec<AnswerWord>,
    /// The words that are neither names nor padding.
    unread: Vec<String>,
    has_leader: bool,
}

/// Returns the readings of an answer, starting with the most explicit. `replicas` is the store's replication factor.
pub fn readings(
    answer: &str,
    challenge: &str,
    replicas: usize,
    course: &CourseWords,
) -> Vec<Vec<StoreEdit>> {
    readings_on_topic(answer, challenge, replicas, course, 0)
}

/// Does the same. Outside a challenge, an answer must share `shared_words_min` words with a story to take its topic.
pub(super) fn readings_on_topic(
    answer: &str,
    challenge: &str,
    replicas: usize,
    course: &CourseWords,
    shared_words_min: usize,
) -> Vec<Vec<StoreEdit>> {
    let found = Mentions::find(answer, replicas);
    let (mut named, mut described) = (found.named, Vec::new());
    named.retain(|it| !repeats_the_story(it, answer, challenge, course));
    let mut descriptions = Vec::from_iter(
        VOCABULARY
            .descriptions
            .iter()
            .filter(|it| it.applies(&found.words, challenge, &VOCABULARY.terms)),
    );
    descriptions.sort_by_key(|it| !challenge.is_empty() && !it.is_expected_in(challenge));
    // In "five replicas with majorities", the new replication factor is only a part of the answer.
    let is_resizing =
        replicas > 1 && matches!(&named[..], [StoreEdit::Add(it)] if counts_replicas(it));
    let mut is_answered = false;
    for each in descriptions {
        let mut edits = Mentions::find(&each.means, replicas).named;
        let is_named = !named.is_empty() && named == edits;
        if !challenge.is_empty() && found.words.iter().all(|it| it.text != "2") {
            edits.iter_mut().for_each(StoreEdit::widen_to_majority);
        }
        edits.extend(each.reply.clone().map(StoreEdit::Reply));
        let asks = each
            .asks
            .clone()
            .filter(|_| !challenge.is_empty() && each.is_expected_in(challenge));
        edits.extend(asks.map(StoreEdit::Ask));
        let is_answer =
            !challenge.is_empty() && each.is_expected_in(challenge) && !each.means.is_empty();
        match each.rank_in(challenge) {
            DescriptionRank::Before => return vec![edits, Vec::new()],
            DescriptionRank::Beside => {
                // "No two replicas in one building" describes where they go, and doesn't remove them.
                let is_contradicted = |edit: &StoreEdit| match edit {
                    StoreEdit::Remove(part) => {
                        let removed = StoreEdit::Add(part.clone()).added_parts();
                        challenge.is_empty() && edits.iter().any(|it| it.added_parts() == removed)
                    }
                    _ => false,
                };
                named.retain(|it| !is_contradicted(it));
                // A number that the answer states replaces the one in the description.
                edits.retain(|own| !named.iter().any(|it| own.sets_same_as(it)));
                named.extend(edits);
            }
            // "Two for reads" names the same setting as its description, which also asks about writes.
            DescriptionRank::After if is_named && each.asks.is_some() => {
                named.extend(
                    edits
                        .into_iter()
                        .filter(|it| matches!(it, StoreEdit::Ask(_))),
                );
            }
            DescriptionRank::After if is_answered && !is_answer => {}
            // In "compare hashes of key ranges", the name is about another subject, so it doesn't hide the answer.
            DescriptionRank::After
                if is_answer
                    && !is_answered
                    && described.is_empty()
                    && (is_resizing || are_unrelated(&named, &edits)) =>
            {
                named.retain(|it| !it.added_parts().is_empty());
                named.extend(edits);
            }
            DescriptionRank::After => described.push(edits),
        }
        is_answered |= is_answer;
    }
    if challenge.is_empty() && named.is_empty() && described.is_empty() {
        described.extend(read_as_in_a_challenge(
            answer,
            replicas,
            course,
            shared_words_min,
        ));
    }
    let incidental =
        match challenge.is_empty() || !is_answered && found.unread.len() <= UNREAD_WORDS_MAX {
            true => found.incidental,
            false => Vec::new(),
        };
    [vec![named], described, vec![found.asides, incidental]].concat()
}

/// Returns the words beside an answer's names and settings that its reading ignores. An answer without names has none.
pub fn ignored_words(answer: &str, challenge: &str, course: &CourseWords) -> Vec<String> {
    let Vocabulary {
        descriptions,
        terms,
        ..
    } = &*VOCABULARY;
    let mut found = Mentions::find(answer, usize::MAX);
    if found.unread.len() <= UNREAD_WORDS_MAX {
        found.named.append(&mut found.incidental);
    }
    let is_name = |edit: &StoreEdit| {
        (!matches!(edit, StoreEdit::Add(_)) || !edit.added_parts().is_empty())
            && !repeats_the_story(edit, answer, challenge, course)
    };
    if phrase_key(answer).is_some() || !found.named.iter().chain(&found.asides).any(is_name) {
        return Vec::new();
    }
    let read = Vec::from_iter(
        descriptions
            .iter()
            .filter(|it| !it.means.is_empty() && it.applies(&found.words, challenge, terms)),
    );
    let pieces = found.unread.iter().flat_map(|it| it.split('-'));
    let mut words = Vec::from_iter(pieces.map(|it| it.trim_matches('.').to_owned()));
    words.retain(|word| {
        word.contains(char::is_alphabetic)
            && ![
                &grammar().verbs,
                &grammar().remove,
                &grammar().resumed,
                &grammar().auxiliaries,
            ]
            .iter()
            .any(|it| it.contains(word))
            && !is_filler(word)
            && !read.iter().any(|it| it.has_word(word, terms))
    });
    words
}

/// Returns whether Kvorum may have misread an answer's numbers, as when "wait for fewer, say 2" would set W = 1.
/// `before` and `after` hold the store's N, W and R on each side of the edit.
pub fn has_other_numbers(answer: &str, before: [usize; 3], after: [usize; 3]) -> bool {
    let clauses = split_answer(answer);
    let numbers =
        |words: &[String]| Vec::from_iter(words.iter().flat_map(|it| it.parse::<usize>()));
    let words = clauses.concat();
    let (stated, has_all) = (numbers(&words), words.iter().any(|it| it == "all"));
    let is_stated = |size: usize| {
        stated.contains(&size) || size == after[0] / 2 + 1 || size == after[0] && has_all
    };
    // In "write to 3", the number right after the request is probably its quorum.
    let is_contradicted = |request: &str, size: usize| {
        let mut pieces = clauses.iter().flat_map(|it| it.split(|word| word == "and"));
        pieces.any(|piece| {
            let start = piece.iter().position(|it| it.starts_with(request));
            let near = start.map_or(&[][..], |at| &piece[at..piece.len().min(at + 3)]);
            numbers(near).first().is_some_and(|it| *it != size)
        })
    };
    let is_doubtful = |(at, request): (usize, &str)| {
        before[at] != after[at] && !is_stated(after[at]) || is_contradicted(request, after[at])
    };
    !stated.is_empty()
        && before[1..] != after[1..]
        && [(1, "write"), (2, "read")].into_iter().any(is_doubtful)
}

/// Returns whether an edit only comes from a word that the challenge itself uses, as "zone" does in "use the safest zone".
/// Such a word names a part only in a clause without other ideas.
fn repeats_the_story(
    edit: &StoreEdit,
    answer: &str,
    challenge: &str,
    course: &CourseWords,
) -> bool {
    let story = course.stories.iter().find(|it| it.id == challenge);
    let (StoreEdit::Add(word), Some(story)) = (edit, story) else {
        return false;
    };
    let mut told = story.told.iter();
    let is_plain = |clause: &Vec<String>| {
        let words = Vec::from_iter(
            clause
                .iter()
                .map(String::as_str)
                .filter(|it| !is_padding(it)),
        );
        clause.contains(word) && find_parts(&words.join(" ")).is_some()
    };
    // "One zone" is never such a clause, because it describes a store without that part.
    let stem = word.trim_start_matches("1 ").trim_end_matches('s');
    told.any(|it| it.trim_end_matches('s') == stem) && !split_answer(answer).iter().any(is_plain)
}

/// Returns what a challenge would add for an answer. Of those that can read it, the one with the nearest subject decides.
fn read_as_in_a_challenge(
    answer: &str,
    replicas: usize,
    course: &CourseWords,
    shared_words_min: usize,
) -> Option<Vec<StoreEdit>> {
    let words = split_answer(answer).concat();
    if words.len() < STANDALONE_WORDS_MIN {
        return None;
    }
    let meanings = Vec::from_iter(course.stories.iter().filter_map(|story| {
        let mut all = readings(answer, &story.id, replicas, course);
        // The last reading has only the names that were used in passing.
        all.pop();
        let mut first = all.into_iter().find(|it| !it.is_empty())?;
        first.retain(|it| matches!(it, StoreEdit::Add(_) | StoreEdit::Set(..)));
        Some((count_shared_words(story, &words), first))
    }));
    let most = meanings.iter().map(|it| it.0).max();
    let most = most.filter(|it| *it >= shared_words_min)?;
    let mut nearest = meanings
        .into_iter()
        .filter(|it| it.0 == most)
        .map(|it| it.1);
    let first = nearest.next()?;
    nearest.all(|it| it == first).then_some(first)
}

fn count_shared_words(story: &ChallengeStory, words: &[String]) -> usize {
    let stems = words.iter().filter_map(|it| it.get(..STEM_LETTERS));
    stems
        .filter(|stem| story.subject.iter().any(|it| it.starts_with(stem)))
        .count()
}

/// Returns the parts that the first clause of an answer names, and whether it has no other words.
pub fn named_parts(answer: &str) -> (Vec<&'static PartSpec>, bool) {
    let first = split_answer(answer).into_iter().next().unwrap_or_default();
    let found = Mentions::find(&first.join(" "), 1);
    let edits = found.named.iter().chain(&found.incidental);
    (
        edits.flat_map(StoreEdit::added_parts).collect(),
        found.unread.is_empty() && !has_negation(answer),
    )
}

/// Returns whether an answer negates a part's name, as "not the WAL" does, rather than an action, as in "don't write to disk".
pub fn negates_a_name(answer: &str) -> bool {
    let (negated, verbs) = (&grammar().negated, &grammar().verbs);
    split_answer(answer).into_iter().any(|mut words| {
        words.retain(|it| !is_padding(it));
        (1..words.len()).any(|at| {
            negated.contains(&words[at - 1])
                && !(verbs.contains(&words[at]) && words.get(at + 1).is_some_and(|it| it == "to"))
                && find_name(&words[at..]).is_some()
        })
    })
}

fn counts_replicas(phrase: &str) -> bool {
    ["3 replicas", "3 copies"]
        .map(phrase_key)
        .contains(&phrase_key(phrase))
}

pub fn is_padding(word: &str) -> bool {
    grammar().padding.contains(word)
}

/// Returns whether an answer says what not to do.
pub fn has_negation(answer: &str) -> bool {
    Mentions::find(answer, 1)
        .words
        .iter()
        .any(|it| !it.is_affirmed)
}

/// Returns whether `named` only adds parts or ideas, all from other groups than the `described` parts.
fn are_unrelated(named: &[StoreEdit], described: &[StoreEdit]) -> bool {
    let groups = Vec::from_iter(
        described
            .iter()
            .flat_map(StoreEdit::added_parts)
            .map(|it| &it.group),
    );
    !groups.is_empty()
        && named.iter().all(|edit| {
            let StoreEdit::Add(wording) = edit else {
                return false;
            };
            let (PartLookup::Parts(parts)
            | PartLookup::NotRun { nearest: parts, .. }
            | PartLookup::Unclear { nearest: parts }) = look_up_part(wording);
            parts.iter().all(|it| !groups.contains(&&it.group))
        })
}

/// Replaces each idea that the engine lacks with what runs in its place. Also returns the notes that say so.
pub fn with_substitutes(edits: &[StoreEdit], challenge: &str) -> (Vec<StoreEdit>, Vec<String>) {
    let (mut replaced, mut notes) = (Vec::new(), Vec::new());
    for edit in edits {
        let StoreEdit::Add(wording) = edit else {
            replaced.push(edit.clone());
            continue;
        };
        let key = phrase_key(wording).unwrap_or_default();
        let mut substitutes = VOCABULARY.substitutes.iter();
        if let Some(found) = substitutes
            .find(|it| it.names.contains(&key) && it.challenges.iter().any(|it| it == challenge))
        {
            replaced.extend(Mentions::find(&found.means, 1).named);
            notes.push(found.note.clone());
        } else if let Some((parts, note)) = find_equivalent(wording).filter(|_| !key.is_empty()) {
            replaced.extend(parts.iter().map(|it| StoreEdit::Add(it.name.clone())));
            notes.push(note.to_owned());
        } else {
            replaced.push(edit.clone());
        }
    }
    notes.dedup();
    (replaced, notes)
}

/// Returns the notes on the substitutes for the ideas that an answer names.
pub fn substitute_notes(answer: &str, challenge: &str) -> Vec<String> {
    with_substitutes(&Mentions::find(answer, 1).named, challenge).1
}

/// Says why some of the `added` parts came with another one, unless the answer names them.
pub fn companion_notes(added: &[&PartSpec], answer: &str) -> Vec<String> {
    let companions = added.iter().flat_map(|it| &it.brings);
    let is_unasked = |name: &str| {
        added.iter().any(|it| it.name == name) && !answer.to_lowercase().contains(name)
    };
    companions
        .filter(|it| is_unasked(it.0))
        .map(|it| it.1.clone())
        .collect()
}

/// Says so if an answer has a number that it didn't use, and one of the `added` parts came with a quantity of its own.
pub fn unused_number_note(
    added: &[&PartSpec],
    edits: &[StoreEdit],
    answer: &str,
) -> Option<String> {
    let starts_with_digit = |text: &str| text.starts_with(|it: char| it.is_ascii_digit());
    let is_set = |name: &String| {
        edits
            .iter()
            .any(|it| matches!(it, StoreEdit::Set(own, _) if own == name))
    };
    let (name, value) = added.iter().flat_map(|it| &it.sets).find(|(name, value)| {
        starts_with_digit(value) && value.ends_with(char::is_alphabetic) && !is_set(name)
    })?;
    let mut unread = Mentions::find(answer, 1).unread.into_iter();
    let number = unread.find(|it| starts_with_digit(it) && answer.contains(it.as_str()))?;
    Some(format!(
        "Kvorum didn't use the number {number}, so the setting {name} is {value}. To change it, write \"{name} = \" and a value."
    ))
}

pub fn split_answer(answer: &str) -> Vec<Vec<String>> {
    // Unless it follows a number, a percent sign is the remainder operator.
    let mut text = String::new();
    for piece in answer.split_inclusive('%') {
        match piece.strip_suffix('%') {
            Some(before) if !before.trim_end().ends_with(|it: char| it.is_ascii_digit()) => {
                text += &format!("{before} mod ");
            }
            _ => text += piece,
        }
    }
    split_clauses(&text, &VOCABULARY.spellings)
}

impl Mentions {
    fn note_word(&mut self, word: &str, is_affirmed: bool) {
        let pieces = word.split(['-', '_']).filter(|it| !it.is_empty());
        self.words.extend(pieces.map(|it| AnswerWord {
            text: it.to_owned(),
            is_affirmed,
        }));
    }

    fn find(answer: &str, replicas: usize) -> Self {
        let (mut found, clauses) = (Self::default(), split_answer(answer));
        found.has_leader = clauses
            .iter()
            .flatten()
            .any(|it| VOCABULARY.markers.leaders.contains(it));
        for clause in &clauses {
            found.read_clause(clause, replicas);
            found.note_word(CLAUSE_END, true);
        }
        // In a plain list of names, none is there in passing.
        let is_name = |it: &Vec<String>| {
            phrase_key(&it.join(" ")).is_some()
                || read_setting(it).is_some_and(|found| found.0 == it.len())
        };
        if clauses.len() > 1 && clauses.iter().all(is_name) {
            found.named.append(&mut found.incidental);
        }
        found
    }

    fn read_clause(&mut self, clause: &[String], replicas: usize) {
        use ClauseMood::{Adding, Aside, Negated, Removing};
        let read_numbers = |words: &[String], at: usize| match read_setting(&words[at..]) {
            Some((length, edits)) => Some((length, Numbers::Setting(edits))),
            None => read_wait(words, at).map(|(length, edits)| (length, Numbers::Wait(edits))),
        };
        for span in read_clause(clause, read_numbers) {
            let (words, previous) = (
                &clause[span.range.clone()],
                clause[..span.range.start].last(),
            );
            let is_dismissal = matches!(span.role, SpanRole::Dismissal(_));
            match (span.role, span.mood) {
                (role @ (SpanRole::Negation | SpanRole::Condition), _) => {
                    self.unread.extend(
                        matches!(role, SpanRole::Condition).then(|| words[words.len() - 1].clone()),
                    );
                    self.note_word(NEGATION, span.is_affirmed);
                    continue;
                }
                (SpanRole::Dismissal(_), _) => self.note_word(NEGATION, true),
                (SpanRole::Aside, _) => self.note_word(CLAUSE_END, true),
                (SpanRole::Unread, _) => self.unread.push(words[0].clone()),
                (_, Negated) => {}
                // "Drop W to 1" sets a value, but "drop W = 2" doesn't.
                (SpanRole::Own(Numbers::Setting(edits)), mood)
                    if (mood != Removing || words[1] != "=")
                        && previous.is_none_or(|it| it != "from") =>
                {
                    self.named.extend(edits);
                }
                (SpanRole::Own(Numbers::Wait(edits)), Adding) if !self.has_leader => {
                    self.named.extend(edits)
                }
                (SpanRole::Name(_), Removing) => {
                    self.named.push(StoreEdit::Remove(words.join(" ")))
                }
                (SpanRole::Name(name), mood) => {
                    let phrase = words.join(" ");
                    // In "wait for 2 replicas", the number isn't the replication factor, unless the store has fewer.
                    let mut numbers = words.iter().flat_map(|it| it.parse::<usize>());
                    let is_count = replicas > 1
                        && numbers.all(|it| it <= replicas)
                        && counts_replicas(&phrase);
                    let edits = match mood {
                        _ if is_count || name.is_incidental => &mut self.incidental,
                        Aside => &mut self.asides,
                        _ => &mut self.named,
                    };
                    edits.push(StoreEdit::Add(phrase));
                }
                _ => {}
            }
            words
                .iter()
                .for_each(|it| self.note_word(it, span.is_affirmed));
            if is_dismissal {
                self.note_word(CLAUSE_END, true);
            }
        }
    }
}

/// Reads "R = W = 2", "W from 1 to 2", "vnodes = 64" or "reset vnodes" at the start of `words`, and returns its length.
fn read_setting(words: &[String]) -> Option<(usize, Vec<StoreEdit>)> {
    let words = Vec::from_iter(words.iter().map(String::as_str));
    let is_setting = |name| {
        let mut specs = BehaviorKind::Store.tables().into_iter().flatten();
        name != "parts" && specs.any(|it| it.name == name)
    };
    let set = |name: &str, value: &str| StoreEdit::Set(name.to_owned(), value.to_owned());
    match words[..] {
        ["reset", name, ..] if is_setting(name) => {
            return Some((2, vec![StoreEdit::Reset(name.to_owned())]));
        }
        [name, "=", value, ..] if is_setting(name) => return Some((3, vec![set(name, value)])),
        // A sum, as in "R + W = 4", sets neither.
        ["r" | "w", "+", "r" | "w", "=", ..] => return Some((4, Vec::new())),
        _ => {}
    }
    if let Some(level) = read_quorum_size(&words).or_else(|| read_named_level(&words)) {
        return Some(level);
    }
    let mut names = Vec::new();
    for (at, &word) in words.iter().enumerate() {
        match word {
            "n" if at > 0 && words[at - 1] == "=" => {
                return Some((at + 1, names.into_iter().map(|it| set(it, "all")).collect()));
            }
            "n" | "rf" => names.push("replication"),
            "r" => names.push("read"),
            "w" => names.push("write"),
            _ if at == 0 => return None,
            "=" | "to" | "of" | "is" | "at" | "and" | "both" | "from" | "should" | "be"
            | "back" => {}
            _ if words[at - 1] == "from" => {}
            _ if word.parse::<u32>().is_ok() || ["all", "quorum", "majority"].contains(&word) => {
                return Some((at + 1, names.into_iter().map(|it| set(it, word)).collect()));
            }
            _ => return None,
        }
    }
    None
}

/// Reads "write quorum of 2", "2 for reads" or "3 of the 5 for writes".
fn read_quorum_size(words: &[&str]) -> Option<(usize, Vec<StoreEdit>)> {
    let is_number = |word: &str| word.parse::<u32>().is_ok();
    let (length, request, count) = match *words {
        [request, "quorum", "to" | "of" | "=", count, ..] => (4, request, count),
        [count, "for", requests, ..] => (3, requests.strip_suffix('s')?, count),
        [count, "of", "the", total, "for", requests, ..] if is_number(total) => {
            (6, requests.strip_suffix('s')?, count)
        }
        _ => return None,
    };
    let edit = StoreEdit::Set(request.to_owned(), count.to_owned());
    (["read", "write"].contains(&request) && is_number(count)).then(|| (length, vec![edit]))
}

/// Reads a level other than a quorum in Cassandra's terms, as in "read ONE" or "writes at consistency level ALL".
fn read_named_level(words: &[&str]) -> Option<(usize, Vec<StoreEdit>)> {
    let request = |word: &str| {
        ["read", "write"]
            .into_iter()
            .find(|it| *it == word.trim_end_matches('s'))
    };
    let name = request(words.first()?)?;
    let at = match words[1..] {
        ["to" | "at" | "with", "consistency", "level", ..] => 4,
        ["consistency", "level", ..] => 3,
        ["at", ..] => 2,
        _ => 1,
    };
    let at = at + usize::from(words.get(at) == Some(&"="));
    let level = *words.get(at).filter(|it| ["1", "all"].contains(it))?;
    // In "write all the data" or "read 1 copy", the word counts something.
    let is_whole = words
        .get(at + 1)
        .is_none_or(|it| *it == "and" || request(it).is_some());
    is_whole.then(|| {
        (
            at + 1,
            vec![StoreEdit::Set(name.to_owned(), level.to_owned())],
        )
    })
}

/// Reads the numbers of "writes wait for 2" or "a quorum of 2 out of 3", if they start at `at`, and returns their length.
fn read_wait(clause: &[String], at: usize) -> Option<(usize, Vec<StoreEdit>)> {
    let Markers { waits, counted, .. } = &VOCABULARY.markers;
    let is_count = |word: &String| word.parse::<u32>().is_ok() || word == "all";
    let count = Some(&clause[at]).filter(|it| is_count(it))?;
    let links = clause[at + 1..]
        .iter()
        .take_while(|it| ["out", "of", "the"].contains(&it.as_str()))
        .count();
    let total = clause
        .get(at + 1 + links)
        .filter(|it| is_count(it) && (links > 0 || count == "all"));
    let length = total.map_or(1, |_| links + 2);
    let before = clause[..at].rsplit(is_count).next()?;
    let after = clause[at + length..].split(is_count).next()?;
    // Without a total, "write to 3 nodes" asks only for replicas.
    let is_wait = match total {
        Some(_) if count != "all" => at == 0 || before.iter().any(|it| waits.contains(it)),
        _ => {
            before.last().is_some_and(|it| it == "for")
                && clause[..at].iter().any(|it| it.starts_with("wait"))
        }
    };
    if !is_wait || after.first().is_some_and(|it| !counted.contains(it)) {
        return None;
    }
    let requests = ["write", "read"];
    let named_in = |words: &[String]| {
        Vec::from_iter(
            requests
                .into_iter()
                .filter(|name| words.iter().any(|it| it.starts_with(name))),
        )
    };
    let names = [named_in(before), named_in(after), requests.to_vec()]
        .into_iter()
        .find(|it| !it.is_empty())?;
    let levels = names
        .into_iter()
        .map(|it| StoreEdit::Set(it.to_owned(), count.clone()));
    let replicas = total.map(|it| StoreEdit::Add(format!("{it} replicas")));
    Some((length, levels.chain(replicas).collect()))
}

impl StoreEdit {
    /// The descriptions write a majority as 2, but "most of the replicas" is the default level for any N.
    fn widen_to_majority(&mut self) {
        if let Self::Set(name, value) = self
            && ["write", "read"].contains(&name.as_str())
            && value == "2"
        {
            "default".clone_into(value);
        }
    }

    fn sets_same_as(&self, other: &Self) -> bool {
        matches!((self, other), (Self::Set(own, _), Self::Set(other, _)) if own == other)
    }

    pub fn added_parts(&self) -> Vec<&'static PartSpec> {
        let Self::Add(wording) = self else {
            return Vec::new();
        };
        match look_up_part(wording) {
            PartLookup::Parts(parts) => parts,
            _ => Vec::new(),
        }
    }

    /// Returns the edit's place in the order of application. Parts follow the table, where Raft comes after a primary.
    pub fn rank(&self) -> usize {
        match self {
            Self::Remove(_) | Self::Reset(_) | Self::Reply(_) | Self::Ask(_) => 0,
            Self::Add(wording) => match look_up_part(wording) {
                PartLookup::Parts(parts) => {
                    1 + part_table()
                        .parts
                        .iter()
                        .take_while(|it| **it != *parts[0])
                        .count()
                }
                _ => 1,
            },
            Self::Set(..) => usize::MAX,
        }
    }

    /// Returns words that are read as this edit.
    pub fn to_words(&self) -> String {
        match self {
            Self::Remove(part) => format!("remove {part}"),
            Self::Reset(name) => format!("reset {name}"),
            Self::Reply(_) | Self::Ask(_) => String::new(),
            Self::Add(part) => format!("add {part}"),
            Self::Set(name, value) => match name.as_str() {
                "read" => format!("set R = {value}"),
                "write" => format!("set W = {value}"),
                _ => format!("set {name} = {value}"),
            },
        }
    }
}
