//! Derives the syllabus that the study plan follows from the headings of the lessons.

use kvorum_quiz::plan::ReadingLength;
use kvorum_quiz::syllabus::{DeepDive, LessonPart, Syllabus, section_id};
use kvorum_quiz::{Bank, BankError};

use crate::catalogue::{Lesson, chapters};
use crate::moved::moved_sections;
use crate::place::heading_to_slug;

const DEEP_DIVES: &str = "Deep dives";
/// Even a short deep dive takes this many minutes, because it has a table or a diagram to study.
const DIVE_MINUTES_MIN: u32 = 3;
const MODEL_ANSWER: &str = "In the interview";

/// A heading with all the text below it, including its subsections.
struct Section<'t> {
    level: usize,
    title: &'t str,
    text: &'t str,
}

/// Returns the built-in question bank with the syllabus attached.
///
/// # Errors
/// Returns [`BankError`] if the built-in files are invalid, which the tests rule out.
pub fn course_bank() -> Result<Bank, BankError> {
    Ok(syllabus().attach_to(Bank::embedded()?))
}

/// Returns the structure of the lessons.
#[must_use]
pub fn syllabus() -> Syllabus {
    let mut syllabus = Syllabus::default();
    for lesson in chapters() {
        add_lesson(&mut syllabus, lesson);
    }
    for moved in moved_sections() {
        let part = syllabus.part_for(&moved.to);
        syllabus.sections.insert(section_id(&moved.from), part);
    }
    syllabus
}

/// Returns the text of the section of `lesson` whose heading has this slug, or had it in an earlier release.
#[must_use]
pub fn section_text(lesson: &Lesson, slug: &str) -> Option<(u8, &'static str)> {
    let anchor = format!("{}#{slug}", lesson.folder());
    let (folder, slug) = crate::moved::current_anchor(&anchor).split_once('#')?;
    let lesson = chapters().find(|lesson| lesson.folder() == folder)?;
    let mut sections = sections(lesson.text()?).into_iter();
    let section = sections.find(|section| heading_to_slug(section.title) == slug)?;
    Some((lesson.number, section.text))
}

/// Returns the anchors of the deep dives in a lesson's text.
#[cfg(feature = "live")]
pub(crate) fn deep_dive_anchors(text: &str) -> Vec<String> {
    let mut chapters = sections(text).into_iter();
    let dives = chapters.find(|it| it.level == 2 && it.title == DEEP_DIVES);
    let dives = sections(dives.map_or("", |it| it.text)).into_iter();
    let dives = dives.filter(|it| it.level == 3);
    dives.map(|it| heading_to_slug(it.title)).collect()
}

fn add_lesson(syllabus: &mut Syllabus, lesson: &Lesson) {
    let essentials = LessonPart::Essentials(lesson.number);
    let (mut part, mut chapter) = (essentials.clone(), "");
    for section in sections(lesson.text().unwrap_or_default()) {
        let id = format!("{}/{}", lesson.number, heading_to_slug(section.title));
        if section.level == 2 {
            chapter = section.title;
            part = match chapter {
                MODEL_ANSWER => LessonPart::ModelAnswer(lesson.number),
                _ => essentials.clone(),
            };
        } else if section.level == 3 && chapter == DEEP_DIVES {
            part = LessonPart::DeepDive(id.clone());
            let length = ReadingLength {
                words: section.text.split_whitespace().count() as u32,
                labs: section.text.matches("{{#lab ").count() as u32,
            };
            syllabus.deep_dives.push(DeepDive {
                id: id.clone(),
                title: section.title.replace('`', ""),
                lesson: lesson.number,
                is_staff: section.text.contains("{{#level staff}}"),
                minutes: length.minutes().max(DIVE_MINUTES_MIN),
            });
        }
        // If a heading is repeated, its anchor belongs to the first one.
        syllabus.sections.entry(id).or_insert_with(|| part.clone());
    }
}

fn sections(text: &str) -> Vec<Section<'_>> {
    let (mut headings, mut start, mut is_code) = (Vec::new(), 0, false);
    for line in text.split_inclusive('\n') {
        is_code ^= line.starts_with("```");
        let title = line.trim_start_matches('#');
        if !is_code && line.starts_with('#') && title.starts_with(' ') {
            headings.push((line.len() - title.len(), title.trim(), start));
        }
        start += line.len();
    }
    let sections = (1..).zip(&headings).map(|(next, &(level, title, start))| {
        let end = headings[next..].iter().find(|later| later.0 <= level);
        let text = &text[start..end.map_or(text.len(), |later| later.2)];
        Section { level, title, text }
    });
    sections.collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_section_ends_at_the_next_heading_of_its_level_outside_code() {
        let found = sections("## A\n### B\n```\n## no\n```\n#### C\nc\n### D\n## E\n");
        let titles = Vec::from_iter(found.iter().map(|section| section.title));
        assert_eq!(titles, ["A", "B", "C", "D", "E"]);
        assert_eq!(found[1].text, "### B\n```\n## no\n```\n#### C\nc\n");
    }

    #[test]
    fn every_question_and_every_old_heading_belongs_to_a_part() {
        let (bank, syllabus) = (course_bank().unwrap(), syllabus());
        let anchors = bank.questions().iter().map(|question| &question.anchor);
        for anchor in anchors.filter(|anchor| anchor.contains('#')) {
            assert!(
                syllabus.sections.contains_key(&section_id(anchor)),
                "{anchor}"
            );
        }
        for moved in moved_sections() {
            assert_eq!(syllabus.part_for(&moved.from), syllabus.part_for(&moved.to));
        }
        let levels = crate::chapters().map(|it| it.text().unwrap().matches("{{#level ").count());
        assert_eq!(syllabus.deep_dives.len(), levels.sum::<usize>());
    }
}
