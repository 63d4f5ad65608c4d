//! Turns each expanded lesson into pages. The lesson's own page keeps the essentials and the interview section, as a sequence
//! of steps with questions between them. Each deep dive, the code and the sources move to pages of their own.

use std::path::Path;

use kvorum_labs::html::escape;
use kvorum_quiz::{Bank, Question};
use mdbook_preprocessor::book::{Book, BookItem, Chapter};

use super::headings::{PageHeading, parse_headings};
use super::moved_links::HeadingAddresses;
use super::question_places::{ReadingStep, is_in_chapter, place_questions};
use super::quiz::render_page_question;
use crate::BookError;

const ESSENTIALS: &str = "Essentials";
const DEEP_DIVES: &str = "Deep dives";
/// The sections that are cut into steps, with the name of their part in the chapter's contents and the lowest level of
/// heading that starts a step. All other sections are in the last step.
const STEPPED_SECTIONS: [(&str, &str, usize); 3] = [
    (ESSENTIALS, ESSENTIALS, 4),
    ("In the interview", "Interview", 3),
    ("Quiz", "Quiz", 2),
];
/// The sections that move as a whole, with the text that follows the link to each.
const MOVED_SECTIONS: [(&str, &str); 2] = [
    ("Code", "Try the ideas in Python, Java or Rust."),
    ("Sources", "Papers and documentation to read next."),
];
/// The start of the label that `{{#level}}` produces.
const LEVEL_LABEL: &str = "<p class=\"level\">For ";

/// Splits every lesson of `book`, and updates all links to the sections that move.
pub(super) fn split_lessons(book: &mut Book, bank: &Bank) -> Result<(), BookError> {
    let mut addresses = HeadingAddresses::default();
    let mut outcome = Ok(());
    book.for_each_chapter_mut(|chapter| {
        let stem = file_stem(chapter.path.as_deref());
        let Some(lesson) = LessonText::new(&stem, &chapter.content) else {
            return;
        };
        let (content, pages) = match lesson.split_into_pages(&mut addresses, bank) {
            Ok(split) => split,
            Err(error) => {
                outcome = Err(error);
                return;
            }
        };
        chapter.content = content;
        for page in pages {
            let path = format!("{}.md", page.stem);
            let mut own = Chapter::new(&page.title, page.text, path, vec![chapter.name.clone()]);
            own.source_path.clone_from(&chapter.source_path);
            chapter.sub_items.push(BookItem::Chapter(own));
        }
    });
    book.for_each_chapter_mut(|chapter| {
        let written_for = file_stem(chapter.source_path.as_deref());
        let page = file_stem(chapter.path.as_deref());
        chapter.content = addresses.rewrite_links(&chapter.content, &written_for, &page);
    });
    outcome
}

fn file_stem(path: Option<&Path>) -> String {
    let stem = path.and_then(Path::file_stem).unwrap_or_default();
    stem.to_string_lossy().into_owned()
}

/// Returns the part and the text of each step, with a step for each question after the step that it follows.
fn insert_questions(
    steps: Vec<(&'static str, ReadingStep<'_>)>,
    questions: &[&Question],
) -> Result<Vec<(&'static str, String)>, BookError> {
    let (parts, steps): (Vec<_>, Vec<_>) = steps.into_iter().unzip();
    let places = place_questions(&steps, questions);
    let mut all = Vec::new();
    for ((part, step), asked) in parts.into_iter().zip(steps).zip(places) {
        all.push((part, step.text.to_owned()));
        for question in asked {
            all.push((part, render_page_question(question, 3)?));
        }
    }
    Ok(all)
}

/// A section that has become a page.
struct SectionPage {
    stem: String,
    title: String,
    text: String,
    /// The anchors that the section's headings had in the lesson, each with its new address.
    anchors: Vec<(String, String)>,
}

impl SectionPage {
    /// Returns the page's entry in a list of links. It has the old anchors, so that an old address leads to the link, and
    /// the page's script follows it from there.
    fn render_list_item(&self, note: &str) -> String {
        let anchors = self.anchors.iter();
        let anchors: String = anchors
            .map(|(anchor, address)| {
                format!("<span id=\"{anchor}\" data-moved=\"{address}\"></span>")
            })
            .collect();
        format!(
            "<li>{anchors}<a href=\"{}.html\"><b>{}</b> <small>{note}</small></a></li>\n",
            self.stem,
            escape(&self.title)
        )
    }

    /// Returns the level of a deep dive, such as "senior interviews".
    fn audience_level(&self) -> &str {
        let rest = self.text.split_once(LEVEL_LABEL).unwrap_or_default().1;
        rest.split_once('<').unwrap_or_default().0
    }
}

/// The expanded Markdown of a lesson. A section is named by the index of its heading.
struct LessonText<'a> {
    stem: &'a str,
    number: u8,
    text: &'a str,
    headings: Vec<PageHeading>,
}

impl<'a> LessonText<'a> {
    /// Returns `None` if the page is not a lesson.
    fn new(stem: &'a str, text: &'a str) -> Option<Self> {
        let lesson = Self {
            stem,
            number: stem.split_once('-')?.0.parse().ok()?,
            text,
            headings: parse_headings(text),
        };
        let is_lesson = lesson
            .find_section_index(ESSENTIALS)
            .and(lesson.find_section_index(DEEP_DIVES));
        is_lesson.map(|_| lesson)
    }

    fn find_section_index(&self, title: &str) -> Option<usize> {
        let mut headings = self.headings.iter();
        headings.position(|heading| heading.level == 2 && heading.title == title)
    }

    /// Returns the indexes of the headings inside a section.
    fn subsection_indexes(&self, section: usize) -> std::ops::Range<usize> {
        let level = self.headings[section].level;
        let later = self.headings[section + 1..].iter();
        section + 1..section + 1 + later.take_while(|it| it.level > level).count()
    }

    /// Returns the text from one heading up to another, which can be one past the last heading.
    fn text_between(&self, from: usize, to: usize) -> &'a str {
        let end = self
            .headings
            .get(to)
            .map_or(self.text.len(), |it| it.span.start);
        &self.text[self.headings[from].span.start..end]
    }

    /// Returns the lesson's own page and the new pages, and adds the address of each heading to `addresses`.
    fn split_into_pages(
        &self,
        addresses: &mut HeadingAddresses,
        bank: &Bank,
    ) -> Result<(String, Vec<SectionPage>), BookError> {
        let questions = Vec::from_iter(bank.questions().iter().filter(|it| is_in_chapter(it)));
        let mut steps = vec![(ESSENTIALS, self.reading_step(0..1))];
        let (mut last_step, mut links, mut pages) = (String::new(), String::new(), Vec::new());
        for (section, heading) in self.headings.iter().enumerate() {
            let address = format!("{}.html#{}", self.stem, heading.anchor);
            addresses.insert(self.stem, &heading.anchor, address);
            if heading.level != 2 {
                continue;
            }
            let title = heading.title.as_str();
            if let Some((_, part, level)) = STEPPED_SECTIONS.iter().find(|it| it.0 == title) {
                let own = self.split_into_steps(section, *level);
                steps.extend(own.into_iter().map(|step| (*part, step)));
            } else if let Some((_, note)) = MOVED_SECTIONS.iter().find(|it| it.0 == title) {
                let mut page = self.build_section_page(section, &heading.anchor);
                page.text = format!("{}{}", self.render_breadcrumbs("more", ""), page.text);
                links.push_str(&page.render_list_item(note));
                pages.push(page);
            } else if title == DEEP_DIVES {
                let dives = self.deep_dive_pages(section, &questions)?;
                let items: String = dives
                    .iter()
                    .map(|it| it.render_list_item(it.audience_level()))
                    .collect();
                let introduction = self.text_between(section, section + 1);
                last_step.push_str(&format!(
                    "{introduction}<ul class=\"link-list\">\n{items}</ul>\n\n"
                ));
                pages.extend(dives);
            } else {
                last_step
                    .push_str(self.text_between(section, self.subsection_indexes(section).end));
            }
        }
        for (anchor, address) in pages.iter().flat_map(|page| &page.anchors) {
            addresses.insert(self.stem, anchor, address.clone());
        }
        let mut steps = insert_questions(steps, &questions)?;
        steps.push((
            "Finish",
            format!(
                "<div class=\"lesson-end\" id=\"finish\" data-number=\"{}\"></div>\n\n{last_step}\n\
                 ## More\n\n<ul class=\"link-list\">\n{links}</ul>\n",
                self.number
            ),
        ));
        let sections = steps.iter().map(|(part, text)| {
            format!(
                "<section class=\"lesson-step\" data-part=\"{part}\">\n\n{text}\n\n</section>\n\n"
            )
        });
        Ok((sections.collect(), pages))
    }

    /// Returns the text and the anchors of a range of headings.
    fn reading_step(&self, headings: std::ops::Range<usize>) -> ReadingStep<'a> {
        let anchor = |heading: &PageHeading| format!("{}#{}", self.stem, heading.anchor);
        ReadingStep {
            text: self.text_between(headings.start, headings.end),
            anchors: self.headings[headings].iter().map(anchor).collect(),
        }
    }

    /// Cuts a section at each heading down to `level`. A heading without text of its own stays with the next one.
    fn split_into_steps(&self, section: usize, level: usize) -> Vec<ReadingStep<'a>> {
        let inside = self.subsection_indexes(section);
        let (mut steps, mut start) = (Vec::new(), section);
        for next in inside.clone() {
            let before = self.headings[next - 1].span.end..self.headings[next].span.start;
            if self.headings[next].level <= level && !self.text[before].trim().is_empty() {
                steps.push(self.reading_step(start..next));
                start = next;
            }
        }
        steps.push(self.reading_step(start..inside.end));
        steps
    }

    /// Returns a page for each deep dive, with its questions and links to its neighbors.
    fn deep_dive_pages(
        &self,
        section: usize,
        questions: &[&Question],
    ) -> Result<Vec<SectionPage>, BookError> {
        let dives = self.subsection_indexes(section);
        let dives = dives.filter(|dive| self.headings[*dive].level == 3);
        let mut pages = Vec::new();
        for dive in dives {
            let mut page =
                self.build_section_page(dive, &format!("dive-{}", self.headings[dive].anchor));
            let whole = self.reading_step(dive..self.subsection_indexes(dive).end);
            for question in place_questions(&[whole], questions).concat() {
                page.text
                    .push_str(&format!("\n\n{}", render_page_question(question, 2)?));
            }
            pages.push(page);
        }
        let count = pages.len();
        for at in 0..count {
            let neighbors = [
                ("prev", "Previous", at.checked_sub(1)),
                ("next", "Next", Some(at + 1)),
            ];
            let links = neighbors.into_iter().filter_map(|(relation, label, at)| {
                let page = pages.get(at?)?;
                Some(format!(
                    "<a rel=\"{relation}\" href=\"{}.html\"><small>{label} deep dive</small> <b>{}</b></a>",
                    page.stem,
                    escape(&page.title)
                ))
            });
            let position = format!(" · Deep dive {} of {count}", at + 1);
            pages[at].text = format!(
                "{}{}\n\n<nav class=\"pager\" aria-label=\"Deep dives\">{}</nav>\n",
                self.render_breadcrumbs("deep-dives", &position),
                pages[at].text,
                links.collect::<String>()
            );
        }
        Ok(pages)
    }

    fn render_breadcrumbs(&self, anchor: &str, position: &str) -> String {
        format!(
            "<p class=\"breadcrumbs\"><a href=\"{}.html#{anchor}\">Lesson {}: {}</a>{position}</p>\n\n",
            self.stem,
            self.number,
            escape(&self.headings[0].title)
        )
    }

    /// Makes a page of a section, whose heading becomes the page's title.
    fn build_section_page(&self, section: usize, name: &str) -> SectionPage {
        let stem = format!("{:02}-{name}", self.number);
        let all = section..self.subsection_indexes(section).end;
        let raised_levels = self.headings[section].level - 1;
        let text: String = all
            .clone()
            .map(|at| {
                let text = self.text_between(at, at + 1);
                text.strip_prefix(&"#".repeat(raised_levels))
                    .unwrap_or(text)
            })
            .collect();
        let anchors = all.zip(parse_headings(&text)).map(|(at, moved)| {
            let address = match at == section {
                true => format!("{stem}.html"),
                false => format!("{stem}.html#{}", moved.anchor),
            };
            (self.headings[at].anchor.clone(), address)
        });
        SectionPage {
            anchors: anchors.collect(),
            title: self.headings[section].title.clone(),
            stem,
            text,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const LESSON: &str = "# Replication\n\nSummary.\n\n## Essentials\n\nA poll.\n\n### Leaders\n\nSee [Raft](#raft).\n\n\
        #### Lab\n\n```text\n### Not a heading\n```\n\n## In the interview\n\n### What to draw\n\nBoxes.\n\n\
        ## Deep dives\n\n### Raft\n\n<p class=\"level\">For staff interviews</p>\n\nSee [leaders](#leaders).\n\n\
        #### Lab\n\nThis [lab](#lab-1).\n\n### `WAIT` & friends\n\nText.\n\n## Code\n\nCode.\n\n## Quiz\n\nQuestions.\n\n\
        ## Sources\n\nPapers.\n";

    fn page(name: &str) -> String {
        let other =
            "[a](03-replication.md#raft) <a href=\"03-replication.html#lab-1\">b</a> [c](#raft)";
        let mut book = Book::new_with_items(vec![
            Chapter::new("Replication", LESSON.into(), "03-replication.md", vec![]).into(),
            Chapter::new("Other", other.into(), "other.md", vec![]).into(),
        ]);
        let (_, misconceptions, polls) = Bank::embedded_files();
        let no_questions = Bank::load(&[], &misconceptions, &polls).unwrap();
        split_lessons(&mut book, &no_questions).unwrap();
        let mut chapters = book.chapters();
        let found = chapters.find(|it| file_stem(it.path.as_deref()) == name);
        found.unwrap().content.clone()
    }

    #[test]
    fn headings_of_the_essentials_start_steps() {
        let lesson = page("03-replication");
        let steps = lesson.split("data-part=\"").skip(1);
        let starts: Vec<String> = steps
            .map(|step| step.lines().take(3).collect::<String>())
            .collect();
        assert_eq!(
            starts[..6],
            [
                "Essentials\"># Replication",
                "Essentials\">## Essentials",
                "Essentials\">### Leaders",
                "Essentials\">#### Lab",
                "Interview\">## In the interview",
                "Quiz\">## Quiz",
            ]
        );
        assert!(starts.len() == 7 && starts[6].starts_with("Finish"));
    }

    #[test]
    fn a_deep_dive_becomes_a_page_and_leaves_its_anchors_behind() {
        let dive = page("03-dive-raft");
        assert!(dive.contains("\n# Raft\n") && dive.contains("\n## Lab\n"));
        assert!(dive.contains("rel=\"next\" href=\"03-dive-wait--friends.html\""));
        let lesson = page("03-replication");
        assert!(lesson.contains("<span id=\"lab-1\" data-moved=\"03-dive-raft.html#lab\">"));
        assert!(lesson.contains("<b>Raft</b> <small>staff interviews</small>"));
        assert!(lesson.contains("<b>WAIT &amp; friends</b>"));
        assert!(!lesson.contains("Papers.") && page("03-sources").contains("Papers."));
    }

    #[test]
    fn links_follow_the_sections_that_moved() {
        assert!(page("03-replication").contains("[Raft](03-dive-raft.html)"));
        let dive = page("03-dive-raft");
        assert!(dive.contains("[leaders](03-replication.html#leaders)"));
        assert!(dive.contains("[lab](#lab)"));
        assert_eq!(
            page("other"),
            "[a](03-dive-raft.html) <a href=\"03-dive-raft.html#lab\">b</a> [c](#raft)"
        );
    }
}
