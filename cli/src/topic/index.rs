//! Finds where the course teaches a topic. The names come from the course's own data, so there is no list to maintain.

use std::sync::LazyLock;

use kvorum_course::chapters;
use kvorum_course::{moved_sections, syllabus};
use kvorum_design::{part_table, stem};
use kvorum_quiz::concepts::concepts;
use kvorum_quiz::path::units;
use kvorum_quiz::syllabus::section_id;

/// The maximum number of topics that an ambiguous name offers.
const CHOICES_MAX: usize = 8;
/// A name with fewer letters, such as a number, is not a topic.
const NAME_LETTERS_MIN: usize = 2;

/// Something that one lesson teaches.
#[derive(Debug)]
pub(crate) struct Topic {
    pub(crate) title: String,
    pub(crate) lesson: u8,
    /// The anchors of the sections that teach it. There are none if the whole lesson does.
    pub(crate) sections: Vec<String>,
    /// Its title and its other names, as [`stems`].
    names: Vec<Vec<String>>,
}

impl Topic {
    /// `sections` are IDs such as `5/bloom-filters`. Only those in the lesson of the first one are kept.
    fn new(title: &str, other_names: &[&str], sections: &[String]) -> Option<Self> {
        let (lesson, _) = sections.first()?.split_once('/')?;
        let anchors = sections.iter().filter_map(|id| {
            let (own, anchor) = id.split_once('/')?;
            (own == lesson && !anchor.is_empty()).then(|| anchor.to_owned())
        });
        let names = other_names.iter().copied().chain([title]);
        Some(Self {
            title: title.to_owned(),
            lesson: kvorum_course::lesson(lesson.parse().ok()?)?.number,
            sections: anchors.collect(),
            names: names.map(stems).collect(),
        })
    }

    /// Returns its title as one argument of a command.
    pub(super) fn argument(&self) -> String {
        Vec::from_iter(words(&self.title)).join("-")
    }
}

/// The result of looking a name up.
#[derive(Debug)]
pub(super) enum TopicLookup {
    Found(&'static Topic),
    /// The name fits these topics, which are in several lessons.
    Ambiguous(Vec<&'static Topic>),
    Unknown,
}

/// The standard terms of the field, with the most important first.
static TERMS: LazyLock<Vec<Topic>> = LazyLock::new(|| {
    let core = concepts().iter();
    let core = core.filter_map(|it| Topic::new(&it.name, &[], &it.sections));
    core.chain(glossary_topics()).collect()
});

/// The titles of the lessons and units, and the wordings of a store's parts. They are full of ordinary words, so only
/// a whole name matches.
static TITLES: LazyLock<Vec<Topic>> = LazyLock::new(|| {
    let lessons = chapters().map(|it| Topic::new(it.title, &[], &[format!("{}/", it.number)]));
    let units = units().iter().map(|unit| {
        // A follow-up's card has no text of its own in the chapter.
        let sections = unit.sections().filter(|id| !id.starts_with("probe-"));
        let sections = sections.map(|id| format!("{}/{id}", unit.lesson));
        Topic::new(&unit.title, &[&unit.id], &Vec::from_iter(sections))
    });
    let parts = part_table().parts.iter().map(|part| {
        let names = Vec::from_iter(part.names.iter().map(String::as_str));
        Topic::new(&part.title, &names, &[section_id(&part.lesson)])
    });
    lessons.chain(units).chain(parts).flatten().collect()
});

static HEADINGS: LazyLock<Vec<Topic>> = LazyLock::new(|| {
    let mut sections = syllabus().sections;
    for moved in moved_sections() {
        sections.remove(&section_id(&moved.from));
    }
    let topics = sections.keys().filter_map(|id| {
        let (_, anchor) = id.split_once('/')?;
        Topic::new(&anchor.replace('-', " "), &[], core::slice::from_ref(id))
    });
    topics.collect()
});

/// Reads entries such as "write-ahead log (WAL)", each of which links to the section that teaches it.
fn glossary_topics() -> impl Iterator<Item = Topic> {
    let entries = kvorum_book::GLOSSARY.split("\n### ").skip(1);
    entries.filter_map(|entry| {
        let (heading, text) = entry.split_once('\n')?;
        let mut names = heading.split(['(', ')']).map(str::trim);
        let (title, other_name) = (names.next()?, names.next());
        let mut links = text.split("](").skip(1);
        let link = links.find(|link| chapters().any(|it| link.starts_with(&it.folder())))?;
        let (address, _) = link.split_once(')')?;
        Topic::new(title, other_name.as_slice(), &[section_id(address)])
    })
}

fn words(text: &str) -> impl Iterator<Item = String> {
    let words = text.split(|c: char| !c.is_alphanumeric());
    words.filter(|it| !it.is_empty()).map(str::to_lowercase)
}

/// Returns the words of `text` in a form that ignores letter case, punctuation and inflection.
pub(super) fn stems(text: &str) -> Vec<String> {
    words(text).map(|word| stem(&word)).collect()
}

/// Returns whether `name` could be a topic at all.
pub(super) fn has_letters(name: &str) -> bool {
    name.chars().filter(|c| c.is_alphabetic()).count() >= NAME_LETTERS_MIN
}

/// Returns whether every one of the `wanted` words is in `name`.
pub(super) fn has_all(name: &[String], wanted: &[String]) -> bool {
    wanted.iter().all(|word| name.contains(word))
}

/// Looks for a whole name first, and then for some of the words of a term or a heading.
pub(super) fn look_up(name: &str) -> TopicLookup {
    if !has_letters(name) {
        return TopicLookup::Unknown;
    }
    let wanted = stems(name);
    let is_named = |topic: &&Topic| topic.names.contains(&wanted);
    let is_mentioned = |topic: &&Topic| topic.names.iter().any(|it| has_all(it, &wanted));
    if let Some(topic) = TERMS.iter().chain(TITLES.iter()).find(is_named) {
        return TopicLookup::Found(topic);
    }
    let searches: [Vec<&Topic>; 3] = [
        TERMS.iter().filter(is_mentioned).collect(),
        HEADINGS.iter().filter(is_named).collect(),
        HEADINGS.iter().filter(is_mentioned).collect(),
    ];
    let Some(found) = searches.into_iter().find(|it| !it.is_empty()) else {
        return TopicLookup::Unknown;
    };
    if found.iter().all(|it| it.lesson == found[0].lesson) {
        return TopicLookup::Found(found[0]);
    }
    // Offer the best topic of each lesson.
    let mut choices = found;
    choices.sort_by_key(|it| it.lesson);
    choices.dedup_by_key(|it| it.lesson);
    choices.truncate(CHOICES_MAX);
    TopicLookup::Ambiguous(choices)
}

/// Returns the term that `name` may be a misspelling of.
pub(super) fn nearest_term(name: &str) -> Option<String> {
    let terms = Vec::from_iter(TERMS.iter().map(Topic::argument));
    let nearest = kvorum::script::nearest(&name.to_lowercase(), terms.iter().map(String::as_str));
    nearest.filter(|_| has_letters(name)).map(str::to_owned)
}

#[cfg(test)]
mod tests {
    use kvorum_course::section_text;

    use super::*;

    #[test]
    fn every_term_and_title_is_found_and_leads_to_text() {
        assert!(TERMS.len() > 300 && TITLES.len() > 60 && HEADINGS.len() > 300);
        for topic in TERMS.iter().chain(TITLES.iter()) {
            let found = look_up(&topic.argument());
            assert!(matches!(found, TopicLookup::Found(_)), "{topic:?}");
            let lesson = kvorum_course::lesson(topic.lesson).unwrap();
            for anchor in &topic.sections {
                assert!(section_text(lesson, anchor).is_some(), "{topic:?}");
            }
        }
    }
}
