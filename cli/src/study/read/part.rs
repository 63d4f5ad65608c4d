//! Splits a lesson into prose and book directives, and renders each part as terminal text.

use kvorum::draw::{SpacetimeOptions, spacetime_text};
use kvorum::script::{Report, RunOptions, Step, run};
use kvorum_book::Dial;
use kvorum_book::{
    Arguments, Directive, WhiteboardDiagram, directive_on, exercise_outlines, source_lines,
};
use kvorum_course::exercise::overview;
use kvorum_course::{expand_measured_directives, files, follow_up_cards};
use kvorum_quiz::cards::find_card;
use kvorum_quiz::design_challenges::challenge_outlines;
use kvorum_quiz::{Bank, PollRound, STAFF_CHAPTER};

use crate::console::markdown;
use crate::console::name::with_program_name;
use crate::console::terminal::{ASIDE, COMMAND, GOOD, TITLE, wrapped};
use crate::experiment::session::ARROW_COLUMN;

/// The maximum number of lines in a lab's space-time diagram.
const PICTURE_LINES_MAX: usize = 60;
/// The language to show when the book has the same code in several language tabs.
const LANGUAGE: &str = "python";

/// What separates a lab's script from its result when both are on one page.
const PREDICTION_PROMPT: &str = "\nMake your prediction before you read on.\n\n";

/// A part of a lesson's text.
#[derive(Debug, PartialEq, Eq)]
pub enum Part {
    /// A run of Markdown text.
    Prose(String),
    /// A line that contains a book directive, such as `{{#quiz 2}}`.
    Directive(String),
}

impl Part {
    /// Returns the arguments of the directive, if this part is one with this name.
    fn arguments_of(&self, name: &str) -> Option<Arguments> {
        let Self::Directive(line) = self else {
            return None;
        };
        let directive = directive_on(line).filter(|it| it.name == name)?;
        Arguments::parse(directive.rest).ok()
    }
}

/// Splits a lesson into parts and inlines the included source files. For code in language tabs, keeps one language and
/// mentions the others.
pub fn split_into_parts(text: &str) -> Vec<Part> {
    let text = expand_measured_directives(text);
    let mut parts = Vec::new();
    let mut prose = String::new();
    let mut is_left_out = false;
    for line in text.lines() {
        if let Some(info) = line.strip_prefix("```") {
            let language = info.strip_suffix(" tab");
            if is_left_out {
                is_left_out = false;
                continue;
            }
            is_left_out = language.is_some_and(|language| language != LANGUAGE);
            if language == Some(LANGUAGE) {
                prose.push_str("In Python (`kvorum learn` shows it in Java and Rust, too):\n\n");
            }
        }
        match directive_on(line) {
            _ if is_left_out => {}
            Some(Directive {
                name: "include",
                rest,
            }) => {
                prose.push_str(included_file_text(rest).unwrap_or_default());
            }
            Some(_) => {
                parts.push(Part::Prose(std::mem::take(&mut prose)));
                parts.push(Part::Directive(line.to_owned()));
            }
            None => {
                prose.push_str(line);
                prose.push('\n');
            }
        }
    }
    parts.push(Part::Prose(prose));
    parts.retain(|part| !matches!(part, Part::Prose(text) if text.trim().is_empty()));
    parts
}

/// Renders Markdown. Commands get the program's name first, because a command that wraps is no longer recognized.
fn render(text: &str, columns: usize) -> String {
    markdown::render(&with_program_name(text), columns)
}

/// Returns the label of a lab's line, if another line refers to it. The other labels only serve the pages.
fn referenced_label<'s>(step: &'s Step, report: &Report) -> Option<&'s str> {
    let label = step.label.as_deref()?;
    let later = report.steps.iter().filter(|it| it.line > step.line);
    let mut words = later.flat_map(|it| it.source.split([' ', '(', ')', ',', '=', '|']));
    words.any(|it| it == label).then_some(label)
}

/// Returns the contents of the embedded lesson file that an `include` directive refers to.
fn included_file_text(path: &str) -> Option<&'static str> {
    let mut files = files();
    let found = files.find(|(name, _)| path.trim().ends_with(&format!("lessons/{name}")));
    found.map(|(_, text)| text)
}

fn read_lesson_file(path: &str) -> Result<String, String> {
    let file = files().find(|(name, _)| *name == path);
    file.map(|(_, text)| text.to_owned())
        .ok_or_else(|| format!("there is no file lessons/{path}"))
}

/// Returns the text version of a whiteboard diagram, as Markdown.
pub fn diagram(arguments: &Arguments) -> String {
    WhiteboardDiagram::load(arguments, read_lesson_file)
        .map_or_else(|error| error, |found| found.markdown())
}

/// Lists the exercise and the bug hunts of the staff-level chapter, as Markdown.
fn render_staff_practice() -> String {
    let outlines = exercise_outlines().into_iter();
    outlines
        .filter(|one| one.lesson == STAFF_CHAPTER)
        .map(|one| {
            format!(
                "- {} ({} min): `{}`\n",
                one.title,
                one.minutes,
                one.command()
            )
        })
        .collect()
}

/// Lists a lesson's follow-up questions, as Markdown.
fn render_follow_ups(lesson: u8) -> String {
    let items = follow_up_cards(lesson).map(|card| format!("- {}\n", card.ask));
    format!(
        "{}\nTo answer them and see a strong answer's points, run `kvorum speak --lesson {lesson}`.",
        String::from_iter(items)
    )
}

/// Returns the title of the challenge with this ID and the command that starts it, as Markdown.
fn render_challenge(id: &str) -> Option<String> {
    let title = &challenge_outlines().iter().find(|it| it.id == id)?.title;
    Some(format!(
        "**Challenge: {title}.** To try it, run `kvorum challenge start {id}`."
    ))
}

/// Renders the parts of one lesson for a given terminal width.
/// The text that a unit shows before it waits.
#[derive(Debug, Default)]
pub(crate) struct Page {
    pub text: String,
    /// The output that the learner was asked to predict, if this page starts with a lab's result.
    pub outcome: Option<String>,
    /// The dial to play after the text.
    pub dial: Option<Dial>,
}

impl From<String> for Page {
    fn from(text: String) -> Self {
        Self {
            text,
            ..Self::default()
        }
    }
}

pub struct Reader<'a> {
    pub lesson: u8,
    pub columns: usize,
    pub bank: &'a Bank,
}

impl Reader<'_> {
    /// Renders one part as terminal text.
    pub fn render_part(&self, part: &Part) -> String {
        match part {
            Part::Prose(text) => render(text, self.columns),
            Part::Directive(line) => {
                let Some(Directive { name, rest }) = directive_on(line) else {
                    return String::new();
                };
                let arguments = Arguments::parse(rest).unwrap_or_default();
                self.render_directive(name, &arguments)
            }
        }
    }

    /// Renders `markdown` as terminal text. A lab's result starts a new page, so that the reader can predict it first.
    pub(super) fn render_pages(&self, markdown: &str) -> Vec<Page> {
        let (mut pages, mut page) = (Vec::new(), Page::default());
        for part in split_into_parts(markdown) {
            let dial = part.arguments_of("dial");
            if let Some(Ok(dial)) = dial.map(|it| Dial::load(&it, read_lesson_file)) {
                page.dial = Some(dial);
                continue;
            }
            let pieces = match part.arguments_of("lab") {
                Some(arguments) => self.render_lab(&arguments),
                None => vec![self.render_part(&part).into()],
            };
            for (at, piece) in pieces.into_iter().enumerate() {
                if at > 0 {
                    pages.push(std::mem::replace(&mut page, piece));
                    continue;
                }
                if !page.text.is_empty() && !piece.text.is_empty() {
                    page.text.push('\n');
                }
                page.text.push_str(&piece.text);
            }
        }
        pages.push(page);
        pages
    }

    fn render_directive(&self, name: &str, arguments: &Arguments) -> String {
        let lesson = self.lesson;
        let told = match name {
            "lab" => {
                let pages = self.render_lab(arguments).into_iter();
                return Vec::from_iter(pages.map(|it| it.text)).join(PREDICTION_PROMPT);
            }
            "ring" => return self.render_ring(arguments),
            "challenge" | "challenges" => {
                arguments.words.first().and_then(|id| render_challenge(id))
            }
            "puzzle" => (arguments.words.first())
                .map(|id| format!("Puzzle: `kvorum challenge puzzle {id}`")),
            "card" | "probe" => (arguments.words.first())
                .and_then(|name| find_card(name))
                .map(|card| format!("**Interviewer:** {}\n\n> {}", card.ask, card.strong)),
            "cards" => Some(render_follow_ups(lesson)),
            "diagram" => Some(diagram(arguments)),
            "dial" => {
                let dial = Dial::load(arguments, read_lesson_file);
                Some(dial.map_or_else(|error| error, |it| it.markdown()))
            }
            "level" => Some(format!("*For {} interviews*", arguments.words.join(" "))),
            "toy" | "curve" => {
                Some("In the browser (`kvorum learn`), this is an interactive figure.".to_owned())
            }
            "poll" => self.render_poll(arguments),
            "misconceptions" => self.render_misconceptions(arguments),
            "exercises" if lesson == STAFF_CHAPTER => Some(render_staff_practice()),
            "exercises" => overview(lesson),
            "source" => source_lines(arguments).ok().map(|(lines, from)| {
                let file = arguments.words.first().map_or("", String::as_str);
                format!("```rust\n{lines}\n```\n\n`{file}`, from line {from}")
            }),
            "quiz" => Some(format!(
                "- `kvorum quiz --lesson {lesson}` quizzes you on this lesson.\n- `kvorum speak --lesson {lesson}` \
                 lets you practice answering aloud."
            )),
            _ => None,
        };
        told.map_or_else(String::new, |told| render(&told, self.columns))
    }

    fn render_poll(&self, arguments: &Arguments) -> Option<String> {
        let poll = self.bank.poll(self.lesson)?;
        let vote = PollRound::from_name(arguments.words.last()?)?.vote(poll);
        let [one, two] = &vote.options;
        Some(format!(
            "**Quick poll.** {}\n\n1. {}\n2. {}\n\nTo vote and see the explanation, run `kvorum quiz --poll --lesson {}`.",
            vote.stem, one.text, two.text, self.lesson
        ))
    }

    fn render_misconceptions(&self, arguments: &Arguments) -> Option<String> {
        let told = arguments.words.iter().filter_map(|id| {
            let wrong = self.bank.misconception(id)?;
            Some(format!("- **{}** {}\n", wrong.name, wrong.truth))
        });
        Some(told.collect())
    }

    fn render_ring(&self, arguments: &Arguments) -> String {
        let script = arguments.ring_script();
        let ran = run("ring", &script, &RunOptions::default());
        let drawn = ran
            .ok()
            .and_then(|report| report.steps.into_iter().next_back());
        let title = arguments.setting("title").unwrap_or_default();
        let title = render(title, self.columns);
        format!(
            "{title}{}\n",
            drawn.map_or_else(String::new, |step| step.printed)
        )
    }

    /// Runs a lab. Returns its question and script, and then its results if it ran.
    fn render_lab(&self, arguments: &Arguments) -> Vec<Page> {
        let path = arguments.words.first().map_or("", String::as_str);
        let script = files().find(|(name, _)| *name == path);
        let Some((_, script)) = script else {
            return Vec::new();
        };
        let title = arguments.setting("title").unwrap_or(path);
        let mut out = format!("{TITLE}Lab: {title}{TITLE:#}\n");
        if let Some(question) = arguments.setting("question") {
            out.push_str(&render(question, self.columns));
        }
        let report = match run(path, script, &RunOptions::default()) {
            Ok(report) => report,
            Err(error) => return vec![format!("{out}{}\n", error.message).into()],
        };
        let mut outcome = None;
        for (number, line) in (1..).zip(script.lines()) {
            if let Some(step) = report.steps.iter().find(|step| step.line == number) {
                // An `expect` line would give the result away.
                if !step.source.starts_with("expect ") {
                    let is_asked = step
                        .label
                        .as_deref()
                        .is_some_and(|it| arguments.setting("ask") == Some(it));
                    if is_asked {
                        outcome = Some(step.printed.clone());
                    }
                    out.push_str(&match is_asked {
                        true => self.render_step(step, "?", &report),
                        false => format!("{}\n", self.render_command(step, &report).0),
                    });
                }
            } else if let Some(comment) = line.trim_start().strip_prefix('#') {
                for line in wrapped(comment, self.columns - 2) {
                    out.push_str(&format!("{ASIDE}# {line}{ASIDE:#}\n"));
                }
            }
        }
        let mut result = String::from("Result:\n");
        let has_result = |step: &Step| {
            step.label.is_some()
                || !matches!(step.printed.trim(), "" | "ok")
                || step.source.starts_with("expect ")
        };
        // The routine lines between two results explain why those differ.
        let end = report
            .steps
            .iter()
            .rposition(has_result)
            .map_or(0, |last| last + 1);
        for step in report.steps[..end].iter().skip_while(|it| !has_result(it)) {
            result.push_str(&match has_result(step) {
                true => self.render_step(step, &step.printed, &report),
                false => format!("{}\n", self.render_command(step, &report).0),
            });
        }
        if arguments.setting("picture") == Some("trace") {
            result.push_str(&self.render_spacetime_diagram(&report));
        }
        vec![
            out.into(),
            Page {
                text: result,
                outcome,
                ..Page::default()
            },
        ]
    }

    /// A step's command, wrapped and styled, and its width in columns before wrapping.
    fn render_command(&self, step: &Step, report: &Report) -> (String, usize) {
        let label = referenced_label(step, report).map(|label| format!("{label}: "));
        let source = format!("{}{}", label.unwrap_or_default(), step.source);
        let width = source.chars().count();
        let source = match width > self.columns {
            true => wrapped(&source, self.columns - 4).join("\n    "),
            false => source,
        };
        (format!("{COMMAND}{source}{COMMAND:#}"), width)
    }

    fn render_step(&self, step: &Step, printed: &str, report: &Report) -> String {
        let (source, taken) = self.render_command(step, report);
        let (columns, printed) = (self.columns, printed.trim_end());
        if printed.contains('\n') {
            return format!("{source}\n{printed}\n");
        }
        let gap = ARROW_COLUMN.saturating_sub(taken).max(1);
        let arrow = format!("{ASIDE}->{ASIDE:#}");
        if taken + gap + 3 + printed.chars().count() <= columns {
            return format!("{source}{:gap$}{arrow} {GOOD}{printed}{GOOD:#}\n", "");
        }
        let lines = wrapped(printed, columns.saturating_sub(7));
        let lines = lines.join(&format!("\n{:7}", ""));
        format!("{source}\n    {arrow} {GOOD}{lines}{GOOD:#}\n")
    }

    /// Renders the run's space-time diagram. Returns an empty string if the screen is too narrow for it.
    fn render_spacetime_diagram(&self, report: &Report) -> String {
        let options = SpacetimeOptions {
            max_lines: Some(PICTURE_LINES_MAX),
            ..SpacetimeOptions::default()
        };
        let picture = spacetime_text(report.cluster.trace(), &options, self.columns);
        let widest = picture.lines().map(|line| line.chars().count()).max();
        match widest.is_some_and(|widest| widest <= self.columns) {
            true => format!(
                "\nThe messages of this run (time runs downward):\n{}\n",
                picture.trim_end()
            ),
            false => String::new(),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::{Part, split_into_parts};

    #[test]
    fn one_language_tab_is_shown_and_directives_become_separate_parts() {
        let text = "# One\n\n```python tab\n{{#include ../../lessons/02-consistent-hashing/ring.py}}\n```\n\n\
                    ```rust tab\nlet x;\n```\n\n{{#quiz 2}}\n\nIt is {{#measured 5 ms lab=a.kv}}.\n";
        let parts = split_into_parts(text);
        let [Part::Prose(first), quiz, Part::Prose(last)] = &parts[..] else {
            panic!("{parts:?}");
        };
        assert!(
            first.contains("from kvorum import Ring") && !first.contains("let x"),
            "{first}"
        );
        assert_eq!(*quiz, Part::Directive("{{#quiz 2}}".to_owned()));
        assert_eq!(last.trim(), "It is 5 ms.");
    }
}
