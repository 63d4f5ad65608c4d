//! Expands Kvorum's directives in a page, line by line. Ordinary code fences are left unchanged.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use kvorum::live::read_text;
use kvorum_labs::AskedLine;
use kvorum_labs::guesses::LabGuesses;

use super::directive::{Arguments, Directive, Fence, directive_on};
use super::lab::{self, Lab, Pictures, ScriptRunCache};
use super::lesson_files::{LESSON_BYTES_MAX, read_lesson};
use super::measured::render_measurement;
use super::place::SourceLocation;
use super::tabs::Tab;
use super::{
    cards, challenges, exercises, figures, interactive_figure, poll, quiz, source, tabs, titles,
    units, worked,
};
use crate::dial::Dial;
use crate::{BookError, WhiteboardDiagram};

/// Directives that mdBook handles itself.
const MDBOOK_DIRECTIVES: [&str; 5] = [
    "include",
    "rustdoc_include",
    "playground",
    "title",
    "template",
];

/// Kvorum's whole-line directives, which are listed in the error for an unknown directive.
const DIRECTIVES: [&str; 27] = [
    "#lesson",
    "#beat",
    "#short-answer",
    "#narration",
    "#card",
    "#cards",
    "#lab",
    "#challenges",
    "#diagram",
    "#dial",
    "#level",
    "#ring",
    "#toy",
    "#curve",
    "#quiz",
    "#poll",
    "#exercises",
    "#misconceptions",
    "#source",
    "#bank",
    "#simulation",
    "#titles",
    "#unit",
    "#challenge",
    "#summary",
    "#optional",
    "#follow-up",
];

/// The opening of a `#measured` directive, which can appear anywhere in a line.
const MEASURED: &str = "{{#measured ";

/// The maximum depth of nested `#lesson` includes.
const NESTING_MAX: usize = 4;

/// A lab's script and its source location.
#[derive(Clone, Copy, Debug)]
struct LabText<'a> {
    file: &'a str,
    /// The number of lines in `file` before the script starts.
    line_base: usize,
    name: &'a str,
    script: &'a str,
    /// The key under which predictions for this lab are recorded: its path in `lessons/`, or its page and name.
    path: &'a str,
}

/// The totals of one build.
#[derive(Debug, Default, serde::Deserialize, serde::Serialize)]
pub(crate) struct Tally {
    pub(crate) asked: Vec<AskedLine>,
    pub(crate) pages: usize,
    pub(crate) labs: usize,
    pub(crate) expectations: usize,
}

/// The state shared while expanding all pages of a book.
#[derive(Debug)]
pub(crate) struct Expansion {
    lessons: PathBuf,
    tally: Tally,
    /// The multiple-choice predictions, keyed by lab path.
    guesses: BTreeMap<String, LabGuesses>,
    runs: ScriptRunCache,
    depth: usize,
}

impl Expansion {
    pub(crate) fn new(lessons: PathBuf) -> Self {
        Self {
            lessons,
            tally: Tally::default(),
            guesses: BTreeMap::new(),
            runs: ScriptRunCache::default(),
            depth: 0,
        }
    }

    /// Loads the labs' multiple-choice predictions from `file`, if it exists.
    pub(crate) fn load_prediction_choices(&mut self, file: &Path) -> Result<(), BookError> {
        if file.exists() {
            let text = read_text(file, LESSON_BYTES_MAX).map_err(|wrong| wrong.to_string());
            self.guesses = text
                .and_then(|text| LabGuesses::read(&text))
                .map_err(|wrong| BookError::Render(format!("{}: {wrong}", file.display())))?;
        }
        Ok(())
    }

    pub(crate) fn into_totals(self) -> Tally {
        self.tally
    }

    /// Returns `text` with all Kvorum directives and fences expanded. `file` is used in error messages.
    pub(crate) fn expand_directives(
        &mut self,
        file: &str,
        text: &str,
    ) -> Result<String, BookError> {
        self.expand_lines_from(file, &text.lines().collect::<Vec<_>>(), 0)
    }

    /// Expands `lines` from the index `at` to their end.
    fn expand_lines_from(
        &mut self,
        file: &str,
        lines: &[&str],
        mut at: usize,
    ) -> Result<String, BookError> {
        let mut out = String::new();
        while at < lines.len() {
            let place = SourceLocation { file, line: at + 1 };
            if let Some(fence) = Fence::parse_opening(lines[at]) {
                at = self.expand_fence(place, &fence, lines, &mut out)?;
                continue;
            }
            match directive_on(lines[at]) {
                Some(Directive { name: "result", .. }) => {
                    at = self.expand_lab_result(place, lines, &mut out)?;
                }
                Some(directive) if !MDBOOK_DIRECTIVES.contains(&directive.name) => {
                    out.push_str(&self.expand_directive(place, &directive)?);
                    out.push_str("\n\n");
                }
                _ => {
                    let line = self.expand_measurements(lines[at]);
                    push_line(&mut out, &line.map_err(|wrong| place.error(wrong))?);
                }
            }
            at += 1;
        }
        Ok(out)
    }

    /// Moves the text between `{{#result}}` and `{{#end}}` into the fold of the lab before it, so that it stays hidden
    /// until the reader answers or skips. Returns the index of the `{{#end}}` line.
    fn expand_lab_result(
        &mut self,
        place: SourceLocation<'_>,
        lines: &[&str],
        out: &mut String,
    ) -> Result<usize, BookError> {
        let is_end = |at: &usize| directive_on(lines[*at]).is_some_and(|line| line.name == "end");
        let end = (place.line..lines.len()).find(is_end);
        let end = end.ok_or_else(|| place.error("this {{#result}} has no {{#end}}"))?;
        let text = self.expand_lines_from(place.file, &lines[..end], place.line)?;
        match lab::add_explanation(out, &text) {
            true => Ok(end),
            false => Err(place.error("a {{#result}} must come right after its lab")),
        }
    }

    fn expand_directive(
        &mut self,
        place: SourceLocation<'_>,
        directive: &Directive<'_>,
    ) -> Result<String, BookError> {
        let locate = |wrong| place.error(wrong);
        let arguments = Arguments::parse(directive.rest).map_err(locate)?;
        match directive.name {
            "lesson" => {
                let (path, text) = self.read_lesson_file(&arguments).map_err(locate)?;
                if self.depth == NESTING_MAX {
                    return Err(place.error(format!("{path} includes itself")));
                }
                self.depth += 1;
                let expanded = self.expand_directives(&format!("lessons/{path}"), &text);
                self.depth -= 1;
                let expanded = expanded?;
                Ok(match path.rsplit('/').next() {
                    Some("cheatsheet.md") => {
                        format!("<div class=\"cheatsheet\">\n\n{expanded}\n</div>")
                    }
                    _ => expanded,
                })
            }
            "lab" => {
                arguments
                    .reject_unknown_settings(&[
                        "ask", "lens", "picture", "question", "sites", "title",
                    ])
                    .map_err(locate)?;
                let (path, script) = self.read_lesson_file(&arguments).map_err(locate)?;
                let name = path.rsplit('/').next().unwrap_or(&path).to_owned();
                let file = format!("lessons/{path}");
                let text = LabText {
                    file: &file,
                    line_base: 0,
                    name: &name,
                    script: &script,
                    path: &path,
                };
                self.expand_lab(place, text, &arguments)
            }
            "beat" | "short-answer" | "narration" => {
                let text = worked::to_markdown(&self.lessons, directive).map_err(locate)?;
                let origin = format!("{}:{}, as expanded", place.file, place.line);
                self.expand_directives(&origin, &text)
            }
            "unit" => units::render_unit(place, &arguments.words),
            "challenge" => units::render_challenge(place, &arguments.words),
            "puzzle" => units::render_puzzle(place, &arguments.words),
            name => self.render_directive(name, &arguments).map_err(locate),
        }
    }

    /// Renders a directive whose errors are all on its own line.
    fn render_directive(&self, name: &str, arguments: &Arguments) -> Result<String, String> {
        let words = arguments.words.as_slice();
        let read = |path: &str| read_lesson(&self.lessons, path);
        match name {
            "challenges" => challenges::render_challenges(words),
            "card" => cards::render_card(words),
            "cards" => cards::render_list(words),
            "probe" => cards::render_probe(words),
            "your-turn" => cards::render_turn(words),
            "summary" | "optional" | "follow-up" => Ok(String::new()),
            "diagram" => WhiteboardDiagram::load(arguments, read)?.to_html(),
            "dial" => Dial::load(arguments, read)?.to_html(),
            "level" => match words.join(" ").as_str() {
                level @ ("senior" | "staff") => {
                    Ok(format!("<p class=\"level\">For {level} interviews</p>"))
                }
                _ => Err("write {{#level senior}} or {{#level staff}}".into()),
            },
            "ring" => lab::render_ring(&arguments.ring_script(), arguments.setting("title")),
            "toy" => interactive_figure::render_interactive_figure(words),
            "curve" => interactive_figure::render_curve(arguments),
            "poll" => poll::render_bank_poll(words),
            "exercises" => exercises::render_lesson_exercises(words),
            "misconceptions" => quiz::render_misconceptions(words),
            "source" => source::render_excerpt(arguments),
            "quiz" => match words {
                [lesson] => quiz::render_practice_link(lesson),
                _ => Err("expected a lesson number, as in {{#quiz 2}}".into()),
            },
            "bank" => figures::render_bank_statistics(),
            "titles" => Ok(titles::render_titles()),
            "simulation" => Ok(figures::render_quiz_simulation()),
            other => Err(format!(
                "unknown directive '#{other}'; use an mdBook directive or one of: {}",
                DIRECTIVES.join(", ")
            )),
        }
    }

    /// Replaces each `{{#measured ...}}` in `line` with its number, after checking the number against a lab run.
    fn expand_measurements(&mut self, line: &str) -> Result<String, String> {
        let mut out = String::new();
        let mut rest = line;
        while let Some(start) = rest.find(MEASURED) {
            let after = &rest[start + MEASURED.len()..];
            let end = after
                .find("}}")
                .ok_or("'{{#measured' has no closing '}}'")?;
            let arguments = Arguments::parse(&after[..end])?;
            out.push_str(&rest[..start]);
            out += &render_measurement(&mut self.runs, &self.lessons, &arguments)?;
            rest = &after[end + 2..];
        }
        out.push_str(rest);
        Ok(out)
    }

    /// Handles the fence that opens at `place`; returns the index of the line after it.
    fn expand_fence(
        &mut self,
        place: SourceLocation<'_>,
        fence: &Fence<'_>,
        lines: &[&str],
        out: &mut String,
    ) -> Result<usize, BookError> {
        let start = place.line - 1;
        let end = (start + 1..lines.len()).find(|at| fence.is_closed_by(lines[*at]));
        let Some(end) = end else {
            return Err(place.error("this code fence is not closed"));
        };
        let body = lines[start + 1..end].join("\n");
        let arguments = fence.parse_arguments().unwrap_or_default();
        let language = arguments.words.first().map_or("", String::as_str);
        if let Some(tab) = Tab::from_fence(&arguments, &body) {
            return Ok(expand_tab_group(lines, end + 1, tab, out));
        }
        match (language, arguments.setting("lab")) {
            ("kv", Some(name)) => {
                let path = format!("{}/{name}", place.file);
                let text = LabText {
                    file: place.file,
                    line_base: place.line,
                    name,
                    script: &body,
                    path: &path,
                };
                let html = self.expand_lab(place, text, &arguments)?;
                out.push_str(&html);
                out.push_str("\n\n");
            }
            ("poll", _) => {
                out.push_str(&poll::render_inline_poll(place, &body)?);
                out.push_str("\n\n");
            }
            _ => lines[start..=end]
                .iter()
                .for_each(|line| push_line(out, line)),
        }
        Ok(end + 1)
    }

    /// Runs a lab and returns its HTML.
    fn expand_lab(
        &mut self,
        place: SourceLocation<'_>,
        text: LabText<'_>,
        arguments: &Arguments,
    ) -> Result<String, BookError> {
        let pictures = match arguments.setting("picture") {
            None | Some("show") => Pictures::Shown,
            Some("trace") => Pictures::Trace,
            Some(other) => {
                return Err(place.error(format!("unknown picture '{other}'; use show or trace")));
            }
        };
        let lab = Lab {
            file: text.file,
            line_base: text.line_base,
            name: text.name,
            title: arguments.setting("title"),
            script: text.script,
            pictures,
            path: text.path,
            ask: arguments.setting("ask"),
            question: arguments.setting("question"),
            sites: arguments.setting("sites"),
            lens: arguments.setting("lens"),
            guesses: self.guesses.get(text.path),
        };
        let ran = lab.run(&mut self.runs)?;
        self.tally.labs += 1;
        self.tally.asked.extend(ran.line_to_predict());
        self.tally.expectations += ran.count_expectations();
        Ok(ran.to_html())
    }

    /// Returns the path and text of the file in `lessons/` that the directive's only positional argument names.
    fn read_lesson_file(&self, arguments: &Arguments) -> Result<(String, String), String> {
        let [path] = arguments.words.as_slice() else {
            return Err(
                "expected one path inside lessons/, such as 02-consistent-hashing/move.kv".into(),
            );
        };
        Ok((path.clone(), read_lesson(&self.lessons, path)?))
    }
}

/// Renders `first` and the tab fences that follow it, separated only by blank lines, as one tab group. Returns the
/// index of the line after the group.
fn expand_tab_group(lines: &[&str], mut after: usize, first: Tab, out: &mut String) -> usize {
    let next_tab = |after: usize| {
        let at = (after..lines.len()).find(|at| !lines[*at].trim().is_empty())?;
        let fence = Fence::parse_opening(lines[at])?;
        let end = (at + 1..lines.len()).find(|line| fence.is_closed_by(lines[*line]))?;
        let arguments = fence.parse_arguments().ok()?;
        let tab = Tab::from_fence(&arguments, &lines[at + 1..end].join("\n"))?;
        Some((tab, end + 1))
    };
    let mut group = vec![first];
    while let Some((tab, end)) = next_tab(after) {
        group.push(tab);
        after = end;
    }
    out.push_str(&tabs::render_tab_group(&group));
    after
}

fn push_line(out: &mut String, line: &str) {
    out.push_str(line);
    out.push('\n');
}
