//! Builds the links from the plan and from feedback to the book's pages. They are relative to the site's root.

use kvorum_quiz::internal::path_plan::Task;
use kvorum_quiz::plan::StudyBlock;
use kvorum_quiz::{Bank, anchor_heading, lesson_title};
use serde::Serialize;
use serde_json::{Value, json};

/// Returns the link to a lesson's page. The page's name is taken from a question's anchor into that lesson.
pub(super) fn lesson_href(bank: &Bank, lesson: u8) -> String {
    let prefix = format!("{lesson:02}-");
    let anchors = bank.questions().iter().map(|question| &question.anchor);
    let page = anchors
        .filter(|anchor| anchor.starts_with(&prefix))
        .find_map(|anchor| anchor.split('#').next());
    format!("{}.html", page.unwrap_or("index"))
}

pub(super) fn lesson_link(bank: &Bank, lesson: u8) -> Value {
    json!({ "lesson": lesson, "title": lesson_title(lesson), "href": lesson_href(bank, lesson) })
}

/// Returns `value` with the `href` and the `heading` of the section that `anchor` names.
pub(super) fn with_section_link(value: impl Serialize, anchor: &str) -> Value {
    let mut value = json!(value);
    value["href"] = json!(match anchor.split_once('#') {
        Some((page, section)) => format!("{page}.html#{section}"),
        None => format!("{anchor}.html"),
    });
    let lesson = anchor
        .get(..2)
        .and_then(|number| lesson_title(number.parse().ok()?));
    value["heading"] = json!(anchor_heading(anchor).as_deref().or(lesson));
    value
}

pub(super) fn practice_href(lesson: u8) -> String {
    format!("review.html?mode=practice&lesson={lesson}")
}

/// Returns the released form of `task`, with the name of its `activity` and the `href` of the page that starts it.
pub(super) fn block_json_with_href(block: &StudyBlock, task: &Task) -> Value {
    let mut linked = json!(block);
    linked["activity"] = json!(task.activity.name());
    linked["href"] = json!(task.href);
    linked
}
