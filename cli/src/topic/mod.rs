//! Resolves the argument of every command that takes a lesson or an exercise. It can be a number, a name, or a topic
//! such as `bloom` or `consistent-hashing`.

mod index;

use kvorum::script::nearest;
use kvorum_course::exercise::{Card, Exercise, exercises, find};
use kvorum_course::{Lesson, by_slug, chapters, lesson};
use kvorum_quiz::path::units;

pub(crate) use self::index::Topic;
use self::index::{TopicLookup, has_all, has_letters, look_up, nearest_term, stems};
use crate::exit::Stop;

/// Finds a lesson by its number or by a unique part of its name.
fn named_lesson(name: &str) -> Option<&'static Lesson> {
    let wanted = name.trim().to_lowercase().replace(' ', "-");
    let by_number = wanted.parse().ok().and_then(lesson);
    let by_part = || {
        let mut found =
            chapters().filter(|lesson| !wanted.is_empty() && lesson.folder().contains(&wanted));
        found.next().filter(|_| found.next().is_none())
    };
    by_number.or_else(|| by_slug(&wanted)).or_else(by_part)
}

/// Finds a lesson, and also the topic in it if `name` is one. The error lists the choices.
pub(crate) fn find_lesson(name: &str) -> Result<(&'static Lesson, Option<&'static Topic>), String> {
    if let Some(lesson) = named_lesson(name) {
        return Ok((lesson, None));
    }
    let unknown = || {
        let lessons = Vec::from_iter(chapters().map(|it| format!("{} {}", it.number, it.slug)));
        let advice = match nearest_term(name) {
            Some(term) => format!("did you mean {term}? Otherwise,"),
            None => "name a term from the glossary, or".to_owned(),
        };
        format!(
            "there is no such lesson or topic; {advice} choose one of: {}",
            lessons.join(", ")
        )
    };
    match look_up(name) {
        TopicLookup::Found(topic) => Ok((lesson(topic.lesson).ok_or_else(unknown)?, Some(topic))),
        TopicLookup::Ambiguous(topics) => {
            let choices = topics.iter();
            let choices = choices.map(|it| format!("{} (lesson {})", it.argument(), it.lesson));
            Err(format!(
                "several lessons cover that topic; choose one of: {}",
                Vec::from_iter(choices).join(", ")
            ))
        }
        TopicLookup::Unknown => Err(unknown()),
    }
}

pub(crate) fn parse_lesson_number(name: &str) -> Result<u8, String> {
    find_lesson(name).map(|(lesson, _)| lesson.number)
}

/// Returns whether `name` is exactly one topic of the course.
pub(crate) fn is_topic(name: &str) -> bool {
    matches!(look_up(name), TopicLookup::Found(_))
}

/// Finds an exercise by its number, its ID or its topic. The error lists the choices.
pub(crate) fn find_exercise(name: &str) -> Result<&'static Exercise, Stop> {
    if let Some(exercise) = find(name) {
        return Ok(exercise);
    }
    let problem = match exercises_about(name).as_slice() {
        [exercise] if !is_only_part_of_a_concept(&exercise.card, name) => return Ok(exercise),
        near @ [_] => format!(
            "no exercise '{name}'; did you mean {}?",
            list(near, |card| &card.id)
        ),
        [] => match exercises_near(name).as_slice() {
            [] => format!("no exercise '{name}'."),
            near => format!(
                "no exercise '{name}'; did you mean {}?",
                list(near, |card| &card.id)
            ),
        },
        several => format!(
            "several exercises cover '{name}'; choose one of: {}.",
            list(several, |card| &card.title)
        ),
    };
    Err(Stop::Usage(format!(
        "{problem} To list all the exercises, run `kvorum exercise list`"
    )))
}

fn list(exercises: &[&Exercise], name: fn(&Card) -> &String) -> String {
    let cards = exercises.iter().map(|it| &it.card);
    Vec::from_iter(cards.map(|card| format!("{} ({})", card.number, name(card)))).join(", ")
}

fn exercises_where(is_wanted: impl Fn(&Card) -> bool) -> Vec<&'static Exercise> {
    Vec::from_iter(exercises().iter().filter(|it| is_wanted(&it.card)))
}

/// Returns the exercises that practice a topic. If the path offers only one of them for that topic, it is the answer.
fn exercises_about(name: &str) -> Vec<&'static Exercise> {
    if !has_letters(name) {
        return Vec::new();
    }
    let topic = match look_up(name) {
        TopicLookup::Found(topic) => Some(topic),
        _ => None,
    };
    let is_offered = |card: &Card| topic.is_some_and(|topic| is_offered_for(card, topic));
    // A synonym such as `2pc` finds its exercises through the topic's standard name.
    let name_or_title = match topic {
        Some(topic) if exercises_where(|card| mentions(card, name)).is_empty() => &topic.title,
        _ => name,
    };
    let is_mentioned = |card: &Card| mentions(card, name_or_title);
    let shares_word = |card: &Card| stems(name).iter().any(|it| stems(&card.title).contains(it));
    let lesson = named_lesson(name).map(|it| it.number);
    let searches = [
        exercises_where(|card| is_mentioned(card) && is_offered(card)),
        exercises_where(|card| is_mentioned(card) || Some(card.lesson()) == lesson),
        exercises_where(|card| is_offered(card) && shares_word(card)),
        exercises_where(is_offered),
    ];
    let mut searches = searches.into_iter();
    searches.find(|it| !it.is_empty()).unwrap_or_default()
}

fn mentions(card: &Card, name: &str) -> bool {
    let wanted = stems(name);
    let mut texts = [&card.id, &card.title].into_iter().chain(&card.concepts);
    texts.any(|text| has_all(&stems(text), &wanted))
}

/// Returns whether `name` matches only some words of a concept, as "tokens" does in "token bucket". That may be a coincidence.
fn is_only_part_of_a_concept(card: &Card, name: &str) -> bool {
    let wanted = stems(name);
    let is_named = [&card.id, &card.title]
        .iter()
        .any(|it| has_all(&stems(it), &wanted))
        || card.concepts.iter().any(|it| stems(it) == wanted)
        || matches!(look_up(name), TopicLookup::Found(topic) if is_offered_for(card, topic));
    mentions(card, name) && !is_named
}

/// Returns whether a unit that teaches `topic` ends with a link to this exercise.
fn is_offered_for(card: &Card, topic: &Topic) -> bool {
    units().iter().any(|unit| {
        unit.lesson == topic.lesson
            && unit.exercises.contains(&card.number)
            && unit.sections().any(|id| topic.sections.contains(id))
    })
}

/// Returns the exercise with a similar ID, or else those of its lesson.
fn exercises_near(name: &str) -> Vec<&'static Exercise> {
    let ids = exercises().iter().map(|it| it.card.id.as_str());
    if let Some(id) = nearest(&name.to_lowercase(), ids) {
        return exercises_where(|card| card.id == id);
    }
    let lesson = parse_lesson_number(name.split('.').next().unwrap_or_default());
    exercises_where(|card| lesson == Ok(card.lesson()))
}

#[cfg(test)]
mod tests {
    use super::parse_lesson_number;

    #[test]
    fn a_lesson_is_found_by_number_name_or_topic() {
        for (name, number) in [
            ("3", 3),
            ("replication", 3),
            ("LSM", 5),
            ("staff", 11),
            ("mock interview", 10),
            ("raft", 3),
            ("Bloom Filters", 5),
            ("commit-log", 1),
            ("vnodes", 2),
            ("2PC", 4),
            ("A deleted key returns", 8),
        ] {
            assert_eq!(parse_lesson_number(name), Ok(number), "{name}");
        }
        for name in ["0", "12", "", "i", "-", "zebra"] {
            let message = parse_lesson_number(name).expect_err(name);
            assert!(message.contains("10 mock-interview"), "{message}");
        }
    }
}
