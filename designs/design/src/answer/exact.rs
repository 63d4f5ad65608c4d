//! The grammar of exact text. It ignores case, hyphens, a final period and a name's final "s", and never corrects a typo.
//!
//! ```text
//! text    = ["I'd" | "I would"] ["just"] edit {("," | "and" | "with") edit}     A setting needs no separator after it.
//! edit    = [verb] name ["instead of" name] | [verb] setting | "remove" name | "replace" name "with" name
//! verb    = "add" | "use" | "set"                                               A verb carries over to the next edits.
//! setting = ("N" | "W" | "R") "=" {("N" | "W" | "R") "="} number
//! name    = ["a" | "an" | "the"] (a part's name, title or term, or a bundle's name)
//! ```
//!
//! A part's other `names` are for design files. Here they would misread "add a zone" and "add 2 replicas".

use std::sync::LazyLock;

use super::ANSWER_CHARS_MAX;
use crate::part::{PartBundle, PartSpec, find_parts, part_table};

/// To add one of these isn't to spread the replicas over several.
const PLURAL_ONLY: &str = "zones";

/// One change to a store. A part has a wording that a design file accepts.
#[derive(Clone, Debug, PartialEq)]
pub enum StoreEdit {
    Remove(String),
    Add(String),
    Set(String, String),
}

impl StoreEdit {
    #[must_use]
    pub fn added_parts(&self) -> Vec<&'static PartSpec> {
        match self {
            Self::Add(wording) => find_parts(wording).unwrap_or_default(),
            _ => Vec::new(),
        }
    }

    /// Returns whether this sets W or R.
    #[must_use]
    pub fn sets_quorum(&self) -> bool {
        matches!(self, Self::Set(name, _) if name == "write" || name == "read")
    }

    /// Returns the edit's place in the order of application. Parts follow the table, where Raft comes after a primary.
    pub(super) fn rank(&self) -> u32 {
        match self {
            Self::Remove(_) => 0,
            Self::Add(_) => 1 + self.added_parts().first().map_or(0, |it| it.order),
            Self::Set(..) => u32::MAX,
        }
    }
}

/// Returns the words of a text in lowercase. A comma, an equals sign and a percent sign are words too.
pub(super) fn split_exact(text: &str) -> Vec<String> {
    let (text, mut spaced) = (text.trim().to_lowercase(), String::new());
    for letter in text.strip_suffix('.').unwrap_or(&text).chars() {
        match letter {
            '-' => spaced.push(' '),
            '’' => spaced.push('\''),
            ',' | '=' | '%' => spaced.extend([' ', letter, ' ']),
            _ => spaced.push(letter),
        }
    }
    spaced.split_whitespace().map(str::to_owned).collect()
}

pub(super) fn singular(word: &str) -> &str {
    let stem = word.strip_suffix('s').filter(|_| word != PLURAL_ONLY);
    stem.unwrap_or(word)
}

fn is_number(word: &str) -> bool {
    word.bytes().all(|it| it.is_ascii_digit()) && word.parse::<u32>().is_ok()
}

fn are_same_words(one: &[String], other: &[String]) -> bool {
    match (one.split_last(), other.split_last()) {
        (Some((last, rest)), Some((other_last, others))) => {
            rest == others && singular(last) == singular(other_last)
        }
        _ => false,
    }
}

/// Returns whether two texts differ only in what the grammar ignores.
#[must_use]
pub fn is_same_text(one: &str, other: &str) -> bool {
    are_same_words(&split_exact(one), &split_exact(other))
}

/// Returns the bundle that the wording of an edit names.
#[must_use]
pub fn find_bundle(wording: &str) -> Option<&'static PartBundle> {
    let (wording, mut bundles) = (wording.to_lowercase(), part_table().bundles.iter());
    bundles.find(|it| it.name == wording || it.names.contains(&wording))
}

/// The words of each name, and its wording for a design file.
static NAMES: LazyLock<Vec<(Vec<String>, &str)>> = LazyLock::new(|| {
    let (table, mut all) = (part_table(), Vec::new());
    for part in &table.parts {
        all.extend([&part.name, &part.title].map(|it| (split_exact(it), part.name.as_str())));
        all.extend(part.terms.iter().map(|it| (split_exact(it), it.as_str())));
    }
    let bundles = table.bundles.iter();
    all.extend(bundles.map(|it| (split_exact(&it.name), it.name.as_str())));
    all
});

/// Returns the length and the wording of a name, if `words` start with it. A number at its start stands for any number.
fn match_name(words: &[String], name: &[String], wording: &str) -> Option<(usize, String)> {
    let typed = words.get(..name.len())?;
    if is_number(name.first()?) && is_number(&typed[0]) {
        let wording = wording.replacen(&name[0], &typed[0], 1);
        return are_same_words(&typed[1..], &name[1..]).then_some((name.len(), wording));
    }
    are_same_words(typed, name).then(|| (name.len(), wording.to_owned()))
}

/// The words that remain to be read.
struct Cursor<'a>(&'a [String]);

impl Cursor<'_> {
    /// Skips one of the phrases, and returns whether there was one.
    fn skip(&mut self, phrases: &[&str]) -> bool {
        phrases.iter().any(|phrase| {
            let length = phrase.split(' ').count();
            let is_next = (self.0.get(..length)).is_some_and(|it| it.join(" ") == *phrase);
            if is_next {
                self.0 = &self.0[length..];
            }
            is_next
        })
    }

    fn read_name(&mut self, own_names: &[String]) -> Option<String> {
        self.skip(&["a", "an", "the"]);
        let known = NAMES
            .iter()
            .filter_map(|it| match_name(self.0, &it.0, it.1));
        let own = (own_names.iter()).filter_map(|it| match_name(self.0, &split_exact(it), it));
        let (length, wording) = known.chain(own).max_by_key(|it| it.0)?;
        self.0 = &self.0[length..];
        Some(wording)
    }

    fn read_setting(&mut self) -> Option<Vec<StoreEdit>> {
        let (mut rest, mut names) = (self.0, Vec::new());
        while let [letter, sign, more @ ..] = rest
            && sign == "="
        {
            names.push(match letter.as_str() {
                "n" => "replication",
                "w" => "write",
                "r" => "read",
                _ => return None,
            });
            rest = more;
        }
        let (number, rest) = rest.split_first()?;
        if names.is_empty() || !is_number(number) {
            return None;
        }
        self.0 = rest;
        let set = |name: &str| StoreEdit::Set(name.to_owned(), number.clone());
        Some(names.into_iter().map(set).collect())
    }
}

/// The verb that carries over to an edit without one of its own.
#[derive(Clone, Copy, PartialEq)]
enum CarriedVerb {
    None,
    Add,
    Remove,
    /// In "A instead of B and C", C could be on either side.
    Unclear,
}

/// What a challenge adds to the grammar.
#[derive(Clone, Copy, Debug, Default)]
pub struct ExactReader<'a> {
    /// Further names, each of which is its own wording.
    pub own_names: &'a [String],
    /// Whether a name without any verb means its removal.
    pub asks_for_removal: bool,
}

impl ExactReader<'_> {
    /// Returns the edits that a text states, if all of it fits the grammar.
    #[must_use]
    pub fn read(&self, text: &str) -> Option<Vec<StoreEdit>> {
        if text.chars().count() > ANSWER_CHARS_MAX {
            return None;
        }
        let words = split_exact(text);
        let (mut rest, mut verb, mut edits) = (Cursor(&words), CarriedVerb::None, Vec::new());
        rest.skip(&["i'd", "i would"]);
        rest.skip(&["just"]);
        loop {
            edits.extend(self.read_edit(&mut rest, &mut verb)?);
            if rest.0.is_empty() {
                return (!has_contradiction(&edits)).then_some(edits);
            }
            // "Remove the log with replication" could keep the replicas, or not.
            let is_separated = rest.skip(&[", and", ",", "and"])
                || !matches!(edits.last(), Some(StoreEdit::Remove(_))) && rest.skip(&["with"]);
            if !is_separated && !matches!(edits.last(), Some(StoreEdit::Set(..))) {
                return None;
            }
        }
    }

    fn read_edit(&self, rest: &mut Cursor<'_>, verb: &mut CarriedVerb) -> Option<Vec<StoreEdit>> {
        if rest.skip(&["replace"]) {
            *verb = CarriedVerb::Add;
            let old = rest.read_name(self.own_names)?;
            rest.skip(&["with"]).then_some(())?;
            let new = rest.read_name(self.own_names)?;
            return Some(vec![StoreEdit::Remove(old), StoreEdit::Add(new)]);
        }
        if rest.skip(&["add", "use", "set"]) {
            *verb = CarriedVerb::Add;
        } else if rest.skip(&["remove"]) {
            *verb = CarriedVerb::Remove;
        }
        if let Some(settings) = rest.read_setting() {
            return (*verb != CarriedVerb::Remove).then_some(settings);
        }
        let name = rest.read_name(self.own_names)?;
        match *verb {
            CarriedVerb::Unclear => None,
            CarriedVerb::Remove => Some(vec![StoreEdit::Remove(name)]),
            CarriedVerb::None if self.asks_for_removal => Some(vec![StoreEdit::Remove(name)]),
            _ if rest.skip(&["instead of"]) => {
                *verb = CarriedVerb::Unclear;
                let old = rest.read_name(self.own_names)?;
                Some(vec![StoreEdit::Remove(old), StoreEdit::Add(name)])
            }
            _ => Some(vec![StoreEdit::Add(name)]),
        }
    }
}

/// Returns whether one setting gets two values.
fn has_contradiction(edits: &[StoreEdit]) -> bool {
    let mut pairs = (edits.iter()).flat_map(|one| edits.iter().map(move |other| (one, other)));
    pairs.any(
        |pair| matches!(pair, (StoreEdit::Set(a, x), StoreEdit::Set(b, y)) if a == b && x != y),
    )
}

/// Returns the edits that a text states outside a challenge, if all of it fits the grammar.
#[must_use]
pub fn read_exact(text: &str) -> Option<Vec<StoreEdit>> {
    ExactReader::default().read(text)
}
