//! Whiteboard diagrams: boxes, arrows and numbered steps, drawn as SVG for the book and as text for a terminal.
//!
//! Each lesson keeps its diagrams in a `diagrams.toml`. `book/DIAGRAMS.md` describes the format.

mod canvas;
mod geometry;
mod marks;
mod stages;
mod statement;

use std::collections::BTreeMap;
use std::fmt::Write as _;
use std::ops::RangeInclusive;

use kvorum_course::board::split_marks;
use kvorum_labs::html::{escape, text_to_html};
use kvorum_quiz::cards::BoardLine;
use serde::Deserialize;

use crate::Arguments;
use canvas::DiagramCanvas;
pub(crate) use marks::card_board_html;

/// The widest line of a text form, in columns. With its indent it fits a terminal of 80 columns.
const TEXT_COLUMNS_MAX: usize = 76;

/// A diagram as its file defines it.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct WhiteboardDiagram {
    caption: String,
    #[serde(rename = "panel")]
    panels: Vec<DiagramPanel>,
    /// The numbered steps of a path that the reader can step through.
    #[serde(default)]
    steps: Vec<String>,
    /// For a diagram that grows during the course: what each lesson adds, starting with lesson 1.
    #[serde(default)]
    additions: Vec<String>,
    /// For a whiteboard that grows during an interview: the name and the caption of each stage.
    #[serde(default)]
    stages: Vec<(String, String)>,
    /// For the board that the cards fill: the label of each mark.
    #[serde(default)]
    marks: BTreeMap<String, String>,
    /// The stages whose additions are highlighted. The diagram is drawn as it is after the last of them.
    #[serde(skip)]
    new_stages: Option<RangeInclusive<usize>>,
    text: String,
    /// Which stage to draw, for a diagram that gains parts with each lesson. For example,
    /// `lesson=3` in the `{{#diagram}}` directive gives `Some(3)`, which draws the diagram as of
    /// lesson 3 and highlights that lesson's additions. `None` draws the finished diagram.
    #[serde(skip)]
    lesson: Option<usize>,
}

/// One drawing. Panels are side by side on a wide screen and stacked on a phone.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
struct DiagramPanel {
    title: Option<String>,
    /// What a screen reader says in place of the drawing.
    description: String,
    draw: String,
}

impl WhiteboardDiagram {
    /// Loads the diagram that a `{{#diagram 03-replication/write-path}}` directive names. `read` returns the text
    /// of a file, given its path in `lessons/`.
    ///
    /// # Errors
    /// Returns a message if the directive is malformed, the file can't be read or parsed, or it has no such diagram.
    pub fn load(
        arguments: &Arguments,
        read: impl FnOnce(&str) -> Result<String, String>,
    ) -> Result<Self, String> {
        arguments.reject_unknown_settings(&["lesson", "stage"])?;
        let [id] = arguments.words.as_slice() else {
            return Err("name one diagram, such as {{#diagram 03-replication/write-path}}".into());
        };
        let (folder, name) = id.split_at(id.rfind('/').map_or(0, |slash| slash + 1));
        let path = format!("{folder}diagrams.toml");
        let mut diagrams: BTreeMap<String, Self> =
            toml::from_str(&read(&path)?).map_err(|error| format!("lessons/{path}: {error}"))?;
        let mut diagram = diagrams.remove(name).ok_or_else(|| {
            let names = diagrams.into_keys().collect::<Vec<_>>().join(", ");
            format!("lessons/{path} has no diagram '{name}'; it has {names}")
        })?;
        if let Some(lesson) = arguments.setting("lesson") {
            let known = 1..=diagram.additions.len();
            let number = lesson.parse().ok().filter(|number| known.contains(number));
            diagram.lesson =
                Some(number.ok_or_else(|| format!("'{id}' has no addition for lesson {lesson}"))?);
        }
        diagram.select_stages(arguments.setting("stage"))?;
        let is_too_wide = |line: &&str| line.chars().count() > TEXT_COLUMNS_MAX;
        if let Some(line) = diagram.text_lines().find(is_too_wide) {
            return Err(format!(
                "'{id}': this line of the text form is wider than {TEXT_COLUMNS_MAX} columns: {line}"
            ));
        }
        Ok(diagram)
    }

    /// The text form as Markdown: the drawing in a code block, then the caption and the steps.
    #[must_use]
    pub fn markdown(&self) -> String {
        let drawing = self.text_lines().collect::<Vec<_>>().join("\n");
        let mut out = format!(
            "```text\n{}\n```\n\nDiagram: {}\n\n",
            drawing.trim_end(),
            self.caption
        );
        for item in self.steps.iter().chain(self.additions_so_far()) {
            let _ = writeln!(out, "1. {item}");
        }
        out
    }

    /// The diagram as a `<figure>`. It contains no blank line, because that would end an HTML block in Markdown.
    pub(crate) fn to_html(&self) -> Result<String, String> {
        let board = if self.stages.is_empty() { "" } else { " board" };
        let mut html =
            format!("<figure class=\"lesson-diagram{board}\">\n<div class=\"diagram-body\">\n");
        html.push_str(&self.render_panels(|_| String::new())?);
        let additions = match self.lesson {
            Some(_) => "diagram-additions has-new",
            None => "diagram-additions",
        };
        html.push_str(&render_list("diagram-steps", &self.steps));
        html.push_str(&render_list(additions, self.additions_so_far()));
        let caption = text_to_html(&self.caption);
        let _ = write!(html, "</div>\n<figcaption>{caption}</figcaption></figure>");
        Ok(html)
    }

    /// Draws the panels. `attributes` returns the further attributes of a shape, given its marks.
    fn render_panels(
        &self,
        mut attributes: impl FnMut(BoardLine) -> String,
    ) -> Result<String, String> {
        let mut html = String::new();
        for panel in &self.panels {
            html.push_str("<div class=\"diagram-panel\">");
            if let Some(title) = &panel.title {
                let _ = write!(
                    html,
                    "<p class=\"diagram-title\">{}</p>",
                    text_to_html(title)
                );
            }
            let mut canvas = DiagramCanvas::new(self.steps.len());
            for (line, is_new) in self.visible_lines(&panel.draw) {
                let (line, marks) = split_marks(line);
                canvas
                    .draw_statement(line, is_new, &attributes(marks))
                    .map_err(|error| format!("{error}, in the line: {}", line.trim()))?;
            }
            html.push_str(&canvas.into_svg(&escape(&panel.description)));
            html.push_str("</div>\n");
        }
        Ok(html)
    }

    fn additions_so_far(&self) -> &[String] {
        &self.additions[..self.lesson.unwrap_or(self.additions.len())]
    }

    fn text_lines(&self) -> impl Iterator<Item = &str> {
        let lines = self.visible_lines(&self.text);
        lines.map(|(line, _)| split_marks(line).0)
    }

    /// The lines that belong to the lesson being shown, and whether that lesson added each of them. A line that
    /// ends in `lesson=3` appears from lesson 3 on; with `lesson=3-4` it disappears again after lesson 4.
    fn visible_lines<'a>(&self, lines: &'a str) -> impl Iterator<Item = (&'a str, bool)> {
        let shown = self.lesson.unwrap_or(usize::MAX);
        lines.lines().filter_map(move |line| {
            if !self.stages.is_empty() {
                return self.line_at_stage(line);
            }
            let Some((line, first, last)) = split_lesson_range(line) else {
                return Some((line, false));
            };
            (first..=last)
                .contains(&shown)
                .then_some((line, first == shown))
        })
    }
}

/// Splits a trailing `lesson=FIRST` or `lesson=FIRST-LAST` from a line.
fn split_lesson_range(line: &str) -> Option<(&str, usize, usize)> {
    let (line, range) = line.rsplit_once("lesson=")?;
    let (first, last) = match range.trim().split_once('-') {
        Some((first, last)) => (first.parse().ok()?, last.parse().ok()?),
        None => (range.trim().parse().ok()?, usize::MAX),
    };
    Some((line.trim_end(), first, last))
}

fn render_list(class: &str, items: &[String]) -> String {
    if items.is_empty() {
        return String::new();
    }
    // Explicit values keep the numbers right on a phone, which shows only the current step.
    let items = (1..).zip(items);
    let items =
        items.map(|(number, item)| format!("<li value=\"{number}\">{}</li>", text_to_html(item)));
    format!(
        "<div class=\"{class}\"><ol>{}</ol></div>\n",
        items.collect::<String>()
    )
}

#[cfg(test)]
mod tests;
