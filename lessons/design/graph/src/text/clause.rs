//! The negation rule. It splits text into clauses, and follows each one word by word, with the words in `grammar.toml`.

use std::collections::BTreeSet;
use std::sync::LazyLock;

use serde::Deserialize;

use super::mention::Stance;
use super::words::{Tokenizer, Typo, find_typo};
use crate::part::{PartName, find_name, find_whole_name, part_table};
use ClauseMood::{Adding, Aside, Negated, Removing};

/// A longer clause is read in pieces, because each word looks back over the earlier ones.
const CLAUSE_WORDS_MAX: usize = 300;
/// The most entries before the "or" of a denied list, as in "no TLS, backups or compaction".
const DENIED_ENTRIES_MAX: usize = 8;
/// A shorter word is often one letter from another real word, as "faster" is from "master".
const MISTYPED_LETTERS_MIN: usize = 8;
/// Swapping two letters rarely gives a real word, so it is corrected in shorter ones too.
const SWAPPED_LETTERS_MIN: usize = 6;

/// The contents of `grammar.toml`, which explains the fields.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Grammar {
    spellings: Spellings,
    pub padding: BTreeSet<String>,
    pub auxiliaries: BTreeSet<String>,
    neutral: BTreeSet<String>,
    pub remove: BTreeSet<String>,
    pub(super) absent: BTreeSet<String>,
    lacking: BTreeSet<String>,
    pub negated: BTreeSet<String>,
    off: BTreeSet<String>,
    conditions: BTreeSet<String>,
    pub resumed: BTreeSet<String>,
    pub verbs: BTreeSet<String>,
    skipped: BTreeSet<String>,
    dismissals: Vec<Phrase>,
    pub(super) aside: BTreeSet<String>,
    pub(super) subordinators: BTreeSet<String>,
    pub(super) plans: Vec<Phrase>,
    pub(super) plan_headings: Vec<Phrase>,
}

#[must_use]
pub fn grammar() -> &'static Grammar {
    static GRAMMAR: LazyLock<Grammar> = LazyLock::new(|| {
        toml::from_str(include_str!("../../grammar.toml")).expect("grammar.toml must be valid")
    });
    &GRAMMAR
}

#[derive(Deserialize)]
#[serde(from = "String")]
pub(super) struct Phrase(pub(super) Vec<String>);

impl From<String> for Phrase {
    fn from(text: String) -> Self {
        Self(split_tokens(&text))
    }
}

/// Phrases, each with the one to read in its place.
#[derive(Default, Deserialize)]
pub struct Spellings(Vec<(Phrase, Phrase)>);

/// Returns the words and the punctuation of a text. A semicolon stands for the end of a sentence.
fn split_tokens(text: &str) -> Vec<String> {
    let tokenizer = Tokenizer {
        joiners: "-_.>+",
        marks: ",;:()!?—|=",
        aliases: &[
            ("let's", "lets"),
            ("one", "1"),
            ("two", "2"),
            ("three", "3"),
            ("four", "4"),
            ("five", "5"),
        ],
    };
    let spaced = format!(" {text} ").replace('\n', " ; ").replace(',', " , ");
    tokenizer.split(&spaced.replace(". ", " ; ").replace(" - ", " , "))
}

/// Splits text into clauses of lowercase words, with small numbers as digits and the names of parts spelled right.
#[must_use]
pub fn split_clauses(text: &str, own: &Spellings) -> Vec<Vec<String>> {
    let mut tokens = split_tokens(text);
    for (Phrase(from), Phrase(to)) in grammar().spellings.0.iter().chain(&own.0) {
        let mut at = 0;
        while let Some(offset) = tokens[at..].windows(from.len()).position(|it| it == from) {
            tokens.splice(at + offset..at + offset + from.len(), to.iter().cloned());
            at += offset + to.len();
        }
    }
    tokens.iter_mut().for_each(correct_spelling);
    for at in 0..tokens.len() {
        let object = || trim_entry(&tokens[at + 1..], |it| grammar().padding.contains(it));
        if grammar().lacking.contains(&tokens[at]) && find_name(object()).is_some() {
            "without".clone_into(&mut tokens[at]);
        }
    }
    let sentences = tokens.split(|it| it == ";").flat_map(|sentence| {
        let is_mark = |token: &String| ",:()!?—|".contains(token.as_str());
        let mut pieces = Vec::<&[String]>::new();
        for piece in sentence.split_inclusive(is_mark) {
            let (words, mark) = piece.split_at(piece.iter().take_while(|it| !is_mark(it)).count());
            if mark != [")"]
                || !pieces
                    .last()
                    .is_some_and(|it| repeats_denied_name(it, words))
            {
                pieces.extend(words.chunks(CLAUSE_WORDS_MAX));
            }
        }
        join_denials(&pieces)
    });
    sentences.collect()
}

/// Returns whether some words only repeat the name at the end of a denial, as in "no write-ahead log (WAL)".
fn repeats_denied_name(clause: &[String], words: &[String]) -> bool {
    let parts = |words: &[String]| find_whole_name(words).map(|it| it.parts(Stance::Denied));
    let own = parts(words).filter(|it| !it.is_empty() && clause.iter().any(is_denial));
    own.is_some() && (0..clause.len()).any(|at| parts(&clause[at..]) == own)
}

/// Replaces a word that is a misspelling of one in a part's name.
fn correct_spelling(word: &mut String) {
    static NAME_WORDS: LazyLock<BTreeSet<String>> = LazyLock::new(|| {
        let names = part_table()
            .parts
            .iter()
            .flat_map(|it| it.names.iter().chain([&it.name]));
        let words = names.flat_map(|it| it.split([' ', '-']));
        let singulars = words.map(|it| it.strip_suffix('s').unwrap_or(it));
        singulars
            .flat_map(|it| [it.to_owned(), format!("{it}s")])
            .collect()
    });
    if word.len() < SWAPPED_LETTERS_MIN || NAME_WORDS.contains(word) {
        return;
    }
    let is_meant = |known: &&String| match find_typo(word, known) {
        // Another last letter makes an inflection, as in "replicated".
        Some(Typo::OneLetter) => {
            let but_last = ..word.len().max(known.len()) - 1;
            word.len() >= MISTYPED_LETTERS_MIN
                && word.as_bytes()[but_last] != known.as_bytes()[but_last]
        }
        typo => typo.is_some(),
    };
    if let Some(meant) = NAME_WORDS.iter().find(is_meant) {
        word.clone_from(meant);
    }
}

/// Joins the pieces of a sentence that one denial covers, as in "no TLS, backups or compaction" and "compaction: none".
fn join_denials(pieces: &[&[String]]) -> Vec<Vec<String>> {
    let Grammar {
        absent,
        auxiliaries,
        padding,
        ..
    } = grammar();
    let is_entry = |words: &[String]| {
        let entry = trim_entry(words, |it| padding.contains(it));
        entry.len() <= 1 || find_whole_name(entry).is_some()
    };
    let is_list = |rest: &[&[String]]| {
        let entries = rest.iter().take(DENIED_ENTRIES_MAX);
        let mut entries = entries.take_while(|it| it.split(|it| it == "or").all(is_entry));
        entries.any(|it| it.iter().any(|it| it == "or"))
    };
    // A bare "not" often starts a contrast, as in "not timestamps, vector clocks or CRDTs".
    let starts_list = |clause: &[String]| {
        clause.iter().any(|it| absent.contains(it))
            || clause
                .windows(2)
                .any(|it| auxiliaries.contains(&it[0]) && it[1] == "not")
    };
    let mut clauses = Vec::<Vec<String>>::new();
    for (at, piece) in pieces.iter().enumerate() {
        match clauses.last_mut().filter(|it| it.len() < CLAUSE_WORDS_MAX) {
            Some(last) if find_closing_denial(piece) == Some(0) && are_names(last) => {
                last.extend_from_slice(piece)
            }
            Some(last) if starts_list(last) && is_list(&pieces[at..]) => {
                last.push("or".to_owned());
                last.extend_from_slice(piece);
            }
            _ => clauses.push(piece.to_vec()),
        }
    }
    clauses
}

pub(super) fn is_neutral(word: &String) -> bool {
    let Grammar {
        neutral,
        padding,
        auxiliaries,
        ..
    } = grammar();
    [neutral, padding, auxiliaries]
        .iter()
        .any(|it| it.contains(word))
}

pub(super) fn is_denial(word: &String) -> bool {
    let Grammar {
        absent,
        negated,
        off,
        ..
    } = grammar();
    [absent, negated, off].iter().any(|it| it.contains(word))
}

/// Returns an entry of a list without the neutral words after it, and without those before it that are `is_leading`.
pub(super) fn trim_entry(words: &[String], is_leading: impl Fn(&String) -> bool) -> &[String] {
    let words = &words[words.iter().take_while(|it| is_leading(it)).count()..];
    let end = words
        .iter()
        .rposition(|it| !is_neutral(it))
        .map_or(0, |it| it + 1);
    &words[..end.max(find_name(words).map_or(0, |it| it.length))]
}

fn are_names(words: &[String]) -> bool {
    let mut entries = words.split(|it| it == "and" || it == "or");
    entries.all(|it| find_whole_name(trim_entry(it, is_neutral)).is_some())
}

/// Returns where the last words start, if they say no more than "is not implemented".
fn find_closing_denial(words: &[String]) -> Option<usize> {
    let others = words
        .iter()
        .rposition(|it| !is_neutral(it) && !is_denial(it));
    Some(others.map_or(0, |it| it + 1)).filter(|&start| words[start..].iter().any(is_denial))
}

/// Finds a verdict such as "won't help" on the words before it, unless that is only a reason or a condition.
fn find_verdict(clause: &[String]) -> Option<core::ops::Range<usize>> {
    if let Some(start) = find_closing_denial(clause).filter(|&it| are_names(&clause[..it])) {
        return Some(start..clause.len());
    }
    let Grammar {
        dismissals,
        aside,
        subordinators,
        ..
    } = grammar();
    let main = clause
        .iter()
        .take_while(|it| !aside.contains(*it) && !subordinators.contains(*it));
    (1..=main.count()).find_map(|end| {
        let Phrase(verdict) = dismissals
            .iter()
            .find(|it| clause[..end].ends_with(&it.0))?;
        Some(end - verdict.len()..end)
    })
}

/// What a clause does with the words at some point.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ClauseMood {
    Adding,
    /// They follow "no" or "remove".
    Removing,
    /// They follow "not".
    Negated,
    /// They are a reason or an alternative.
    Aside,
}

pub enum SpanRole<T> {
    /// A subject of this many words, and a verdict against it.
    Dismissal(usize),
    Negation,
    /// A negation that describes a failure.
    Condition,
    /// A verb such as "drop".
    Removal,
    /// A word such as "because".
    Aside,
    /// What the caller has read itself.
    Own(T),
    Name(PartName),
    /// A word that could matter, but that the reader doesn't know.
    Unread,
    Other,
}

/// Some words of a clause that have one role.
pub struct ClauseSpan<T> {
    pub range: core::ops::Range<usize>,
    pub role: SpanRole<T>,
    pub mood: ClauseMood,
    /// Whether no earlier negation applies to these words.
    pub is_affirmed: bool,
}

/// Divides a clause into spans. `read_own` returns the length and the meaning of anything else that starts at a position.
pub fn read_clause<T>(
    clause: &[String],
    read_own: impl Fn(&[String], usize) -> Option<(usize, T)>,
) -> Vec<ClauseSpan<T>> {
    let all = grammar();
    let mut spans = Vec::from_iter(find_verdict(clause).map(|verdict| ClauseSpan {
        range: 0..verdict.end,
        role: SpanRole::Dismissal(verdict.start),
        mood: Negated,
        is_affirmed: false,
    }));
    let start = spans.first().map_or(0, |it| it.range.end);
    let (words, mut mood, mut at, mut is_at_verb) = (&clause[start..], Adding, 0, true);
    while at < words.len() {
        let (before, rest) = words.split_at(at);
        let mut length = match rest {
            [first, second, ..] if all.auxiliaries.contains(first) && second == "not" => 2,
            _ => 1,
        };
        let (word, name) = (&rest[length - 1], find_name(rest));
        let is_negative = matches!(mood, Removing | Negated);
        let is_negation = all.absent.contains(word) || all.negated.contains(word);
        let previous = before.iter().rfind(|it| !all.padding.contains(*it));
        let is_skipped = name.is_some() && previous.is_some_and(|it| all.skipped.contains(it));
        let is_removal = is_at_verb && all.remove.contains(word) && name.is_none();
        let role = if is_negation && !is_at_verb && is_condition(before, word, &rest[length..]) {
            SpanRole::Condition
        } else if is_removal || all.absent.contains(word) {
            mood = if mood == Aside { Negated } else { Removing };
            if is_removal {
                SpanRole::Removal
            } else {
                SpanRole::Negation
            }
        } else if is_negation {
            mood = Negated;
            SpanRole::Negation
        } else if all.aside.contains(word) && !is_negative {
            mood = Aside;
            SpanRole::Aside
        } else if mood != Adding && starts_addition(words, at, mood, is_at_verb) {
            mood = Adding;
            SpanRole::Other
        } else if let Some((count, own)) = read_own(words, at) {
            length = count;
            SpanRole::Own(own)
        } else if let Some(name) = name {
            length = name.length;
            SpanRole::Name(name)
        } else if all.padding.contains(word) || mood == Aside {
            SpanRole::Other
        } else if mood == Removing {
            // "Drop old SSTables" describes what a part does, and doesn't remove one.
            let is_absent = before.iter().any(|it| all.absent.contains(it));
            mood = if is_absent { Negated } else { Aside };
            SpanRole::Other
        } else {
            SpanRole::Unread
        };
        spans.push(ClauseSpan {
            range: start + at..start + at + length,
            role,
            mood: if is_skipped { Negated } else { mood },
            is_affirmed: matches!(mood, Adding | Aside) && !is_skipped
                || !is_negative && (is_negation || all.remove.contains(word)),
        });
        is_at_verb = word == "and"
            || word == "but"
            || is_at_verb && (all.padding.contains(word) || all.auxiliaries.contains(word));
        at += length;
    }
    spans
}

/// Returns whether a negation describes a failure, as in "a node that doesn't answer".
fn is_condition(before: &[String], negation: &str, after: &[String]) -> bool {
    let is_relative = before
        .last()
        .is_some_and(|it| ["that", "which", "who"].contains(&it.as_str()));
    let is_failure = after
        .first()
        .is_some_and(|it| grammar().conditions.contains(it));
    (is_relative && negation != "no" || is_failure) && find_name(after).is_none()
}

/// Returns whether the word at a position ends a negation or an aside.
fn starts_addition(words: &[String], at: usize, mood: ClauseMood, is_at_verb: bool) -> bool {
    let Grammar {
        verbs,
        negated,
        resumed,
        ..
    } = grammar();
    match words[at].as_str() {
        "add" | "use" | "keep" | "set" if is_at_verb => true,
        // In "instead of X use Y", the comma is often missing.
        word if verbs.contains(word) => {
            words[0] == "without" && at > 1 && find_name(&words[at - 1..]).is_none()
        }
        "with" | "to" | "for" | "by" => {
            let mut affirmed = words[..at].iter().take_while(|it| !negated.contains(*it));
            mood == Removing || affirmed.any(|it| it == "replace")
        }
        word => resumed.contains(word) && words[..at].last().is_none_or(|it| !negated.contains(it)),
    }
}
