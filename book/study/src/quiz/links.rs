//! Builds the links from challenges and from feedback to the book's pages. They are relative to the site's root.

use kvorum_quiz::{Bank, anchor_heading, lesson_title};
use serde::Serialize;

#[derive(Serialize)]
pub(super) struct LessonLink {
    lesson: u8,
    title: Option<&'static str>,
    href: String,
}

/// A value with the link to the section that explains it.
#[derive(Serialize)]
pub(super) struct SectionLinked<T> {
    #[serde(flatten)]
    value: T,
    href: String,
    heading: Option<String>,
}

/// Returns the link to a lesson's page. The page's name is taken from a question's anchor into that lesson.
fn lesson_href(bank: &Bank, lesson: u8) -> String {
    let prefix = format!("{lesson:02}-");
    let anchors = bank.questions().iter().map(|question| &question.anchor);
    let page = anchors
        .filter(|anchor| anchor.starts_with(&prefix))
        .find_map(|anchor| anchor.split('#').next());
    format!("{}.html", page.unwrap_or("index"))
}

pub(super) fn lesson_link(bank: &Bank, lesson: u8) -> LessonLink {
    LessonLink {
        lesson,
        title: lesson_title(lesson),
        href: lesson_href(bank, lesson),
    }
}

/// Returns `value` with the `href` and the `heading` of the section that `anchor` names.
pub(super) fn with_section_link<T>(value: T, anchor: &str) -> SectionLinked<T> {
    let (href, heading) = find_section(anchor);
    SectionLinked {
        value,
        href,
        heading,
    }
}

pub(super) fn section_href(anchor: &str) -> String {
    match anchor.split_once('#') {
        Some((page, section)) => format!("{page}.html#{section}"),
        None => format!("{anchor}.html"),
    }
}

fn find_section(anchor: &str) -> (String, Option<String>) {
    let href = section_href(anchor);
    let lesson = anchor
        .get(..2)
        .and_then(|number| lesson_title(number.parse().ok()?));
    (href, anchor_heading(anchor).or(lesson.map(str::to_owned)))
}
