//! The design part of a mock interview. The candidate edits a design file, which is validated on every save.

use std::path::PathBuf;
use std::time::Duration;

use anstyle::Style;
use kvorum::live::read_text;
use kvorum_course::estimate::Catalog;
use kvorum_course::interview::design::{Design, Problem};
use kvorum_course::interview::drawing;
use kvorum_course::interview::journal::DESIGN;
use kvorum_course::interview::read_submission;
use kvorum_course::interview::scenario::Scenario;
use kvorum_quiz::{Ending, Line};

use super::dialog::{InterviewDialog, now_ms, terminal_error};
use crate::console::terminal::{ASIDE, BAD, COMMAND, GOOD, TITLE};
use crate::exit::Stop;
use crate::files::write_file;

/// The maximum size of a design file, in bytes.
pub(super) const DESIGN_BYTES_MAX: usize = 64 * 1024;
/// The polling interval for changes to the design file.
const LOOK: Duration = Duration::from_millis(300);
/// An example of the lines that add a box to a design file.
const ADDED_BOX: [&str; 3] = [
    r#"arrows = ["users -> lb", "lb -> store"]"#,
    "[boxes]",
    r#"lb = { kind = "balancer" }"#,
];
/// The reply to input that the design prompt doesn't recognize.
const DESIGN_HELP: &str = "Your design hasn't been submitted. Press Enter to submit it, or type e to edit it, d to draw \
                           it, h for a hint, /fix for a fix, /say TEXT to talk, /pause to pause the timer, \
                           /stop to save and quit, or /end to end the interview.";

type ParsedDesign = Result<Design, Vec<Problem>>;

/// Parses a design. If `meant` is given, the design must be for that scenario.
///
/// # Errors
/// Returns every problem in the file, each with its line number.
pub(super) fn parse_design(text: &str, meant: Option<&Scenario>) -> Result<Design, Vec<Problem>> {
    let design = read_submission(text)?;
    match meant.filter(|meant| meant.id != design.scenario.id) {
        None => Ok(design),
        Some(meant) => {
            let is_it = |line: &str| line.trim_start().starts_with("scenario");
            let message = format!(
                "this design is for '{}'; the interview is about '{}'",
                design.scenario.id, meant.id
            );
            Err(vec![Problem {
                line: text.lines().position(is_it).unwrap_or(0) + 1,
                message,
            }])
        }
    }
}

impl InterviewDialog<'_> {
    fn design_file_path(&self) -> PathBuf {
        self.journal.path(DESIGN)
    }

    /// Asks the candidate to fill in the design file, and waits until they submit a valid design.
    pub(super) fn ask_for_design(&mut self) -> Result<Option<Ending>, Stop> {
        self.print_interviewer_line(
            "Write your design in this file. Later, I'll test it against every requirement.",
        )?;
        self.print_styled(TITLE, "What I'll check")?;
        for title in self.session.requirement_titles() {
            self.print_with_hanging_indent("  - ", Style::new(), &title)?;
        }
        self.watch_design_file()
    }

    /// Lets the candidate revise or keep a design that failed its tests.
    pub(super) fn offer_revision(&mut self) -> Result<Option<Ending>, Stop> {
        self.print_interviewer_line(self.session.revision_prompt())?;
        self.watch_design_file()
    }

    /// Validates the design file on every save until the candidate submits it. Then records the new design, or that it
    /// is unchanged.
    fn watch_design_file(&mut self) -> Result<Option<Ending>, Stop> {
        let path = self.design_file_path();
        // The design may have been drawn in the browser instead.
        let submitted = self.session.transcript.design();
        if !path.exists() {
            write_file(
                &path,
                &submitted.map_or_else(|| self.session.starting_design(), str::to_owned),
            )?;
        }
        self.print_styled(COMMAND, &path.display().to_string())?;
        if self
            .read_design_file()
            .is_some_and(|it| it.contains("\n[boxes]"))
        {
            self.print_styled(
                ASIDE,
                "To add a balancer, a service or a cache, extend the arrows and the boxes:",
            )?;
            for line in ADDED_BOX {
                self.print_with_hanging_indent("  ", ASIDE, line)?;
            }
        }
        if self.terminal.has_keys() {
            let keys = "The file is checked each time you save it. Press Enter to submit the design. Or type a question, e to open your editor, d to draw the design, or h for a hint.";
            self.print_styled(ASIDE, keys)?;
        }
        let (mut seen, mut checked) = self.check_design_file()?;
        loop {
            let line = match self.terminal.is_typed_into() {
                true => self.wait_for_line_or_save(seen.as_deref())?,
                // With piped input, nobody is editing the file, so submit it as it is.
                false => Some(Line::Text(String::new())),
            };
            if self.read_design_file() != seen {
                (seen, checked) = self.check_design_file()?;
            }
            match line {
                None | Some(Line::TooLong) => {}
                Some(Line::End) => return Ok(Some(Ending::Stopped)),
                Some(Line::Interrupted) => return Ok(Some(Ending::Interrupted)),
                Some(Line::Text(key)) => match (key.trim(), &checked) {
                    ("e" | "/edit", _) => self.open_in_editor(&path)?,
                    ("d", Ok(design)) => self.draw_design(design)?,
                    ("h" | "/hint", _) => self.submit_clarification("Can I have a hint?")?,
                    ("/fix", _) => self.ask_for_fixes()?,
                    ("/details", _) => self.print_run_details()?,
                    (line, _) if line.split(' ').next() == Some("/tick") => {
                        self.tick_latest_answer(line.trim_start_matches("/tick").trim())?
                    }
                    (line, _) if line.starts_with("/say ") => {
                        self.talk_while_drawing(line.trim_start_matches("/say "))?
                    }
                    (line, _)
                        if line.contains([' ', '?']) && line != "?" && !line.starts_with('/') =>
                    {
                        self.talk_while_drawing(line)?
                    }
                    ("q" | "/stop", _) => return Ok(Some(Ending::Stopped)),
                    ("/end", _) => return self.end_interview(),
                    ("/pause", _) => match self.pause_until_enter()? {
                        Some(Line::End) => return Ok(Some(Ending::Stopped)),
                        Some(Line::Interrupted) => return Ok(Some(Ending::Interrupted)),
                        _ => {}
                    },
                    (other, _) if !["", "/next", "d"].contains(&other) => {
                        self.print_styled(ASIDE, DESIGN_HELP)?;
                    }
                    ("", _)
                        if self.terminal.is_typed_into()
                            && seen == Some(self.session.starting_design()) =>
                    {
                        self.print_wrapped("You haven't changed the file yet. Edit it, or type /next to submit it as it is.")?;
                    }
                    (_, Ok(_)) => {
                        self.apply_action(|session, now_ms| {
                            session.submit_design(now_ms, seen.as_deref())
                        })?;
                        return Ok(None);
                    }
                    (_, Err(_)) if self.terminal.is_typed_into() => {
                        self.print_wrapped("The design has errors. Fix the lines listed above.")?;
                    }
                    (_, Err(_)) => {
                        let path = path.display();
                        return Err(Stop::Usage(format!(
                            "{path} has errors; fix the lines listed above"
                        )));
                    }
                },
            }
        }
    }

    pub(super) fn read_design_file(&self) -> Option<String> {
        read_text(&self.design_file_path(), DESIGN_BYTES_MAX).ok()
    }

    /// Replaces the submitted design if its file no longer has the text `before`, or says why it can't be replaced.
    pub(super) fn follow_design_file(&mut self, before: Option<&str>) -> Result<(), Stop> {
        let is_changed = |text: &String| before.is_some_and(|before| before != text);
        let Some(text) = self.read_design_file().filter(is_changed) else {
            return Ok(());
        };
        let from = self.session.transcript.entries.len();
        let note = match self.session.submit_design(now_ms(), Some(&text)) {
            Ok(()) => {
                "Your design file has changed. The next questions use the new design.".to_owned()
            }
            Err(why) => {
                format!("Your design file has changed, but the earlier design still applies: {why}")
            }
        };
        self.save_entries_since(from)?;
        self.print_styled(ASIDE, &note)
    }

    /// Reads and validates the design file, and prints the result. The text is `None` if the file can't be read.
    fn check_design_file(&mut self) -> Result<(Option<String>, ParsedDesign), Stop> {
        let text = read_text(&self.design_file_path(), DESIGN_BYTES_MAX);
        let design = match &text {
            Ok(text) => parse_design(text, Some(self.session.scenario)),
            // Some editors remove the file for a moment while they save it.
            Err(error) => {
                let message = format!("cannot read the file: {error}");
                Err(vec![Problem { line: 1, message }])
            }
        };
        self.print_validation(&design)?;
        if text
            .as_ref()
            .is_ok_and(|it| *it == self.session.starting_design())
        {
            self.print_wrapped(
                "It's only a starting point, though. I test the file and not what you said, so edit it first.",
            )?;
        }
        Ok((text.ok(), design))
    }

    /// Shows the prompt and reads a line. Returns `None` if the design file stops having the text `seen` before the
    /// candidate types anything.
    fn wait_for_line_or_save(&mut self, seen: Option<&str>) -> Result<Option<Line>, Stop> {
        let (prompt, shown_ms) = (self.format_prompt("Your design"), now_ms());
        if !self.is_plain {
            self.terminal
                .write_footer(&prompt)
                .map_err(terminal_error)?;
        }
        let key = loop {
            let key = self
                .terminal
                .read_key_within(LOOK)
                .map_err(terminal_error)?;
            if key.is_some() || self.read_design_file().as_deref() != seen {
                break key;
            }
        };
        self.terminal.write_footer("").map_err(terminal_error)?;
        let line = match key {
            Some(Line::Text(key)) if !key.is_empty() && self.terminal.has_keys() => {
                self.write(&prompt)?;
                Some(self.read_rest_of_line(key)?)
            }
            line => line,
        };
        Ok(line.filter(|line| !self.is_double_enter(line, shown_ms)))
    }

    /// Prints all validation errors in the design, or confirms that it is valid.
    fn print_validation(&mut self, design: &ParsedDesign) -> Result<(), Stop> {
        match design {
            Ok(design) => {
                let text = match design.claim_sentences().len() {
                    0 => "The design is valid.".to_owned(),
                    claims => format!(
                        "The design is valid and has {}.",
                        crate::console::numbers::count_with_noun(claims, "claim")
                    ),
                };
                self.print_styled(GOOD, &text)?;
                for note in design.unrun_notes() {
                    self.print_with_hanging_indent("  ", Style::new(), &note)?;
                }
                Ok(())
            }
            Err(problems) => {
                for problem in problems {
                    self.print_with_hanging_indent("  ", BAD, &problem.to_string())?;
                }
                Ok(())
            }
        }
    }

    /// Prints a whiteboard diagram of the design with the paths of a put and a get, and saves it as SVG.
    fn draw_design(&mut self, design: &Design) -> Result<(), Stop> {
        let graph = design.to_graph(Catalog::built_in());
        if graph.is_ok_and(|it| it.runs_another_store()) {
            let notes = design.unrun_notes().join(" ");
            return self.print_styled(ASIDE, &format!("Kvorum can't draw this store. {notes}"));
        }
        let drawing = drawing::text(design);
        self.write(&format!("\n{}\n", drawing.trim_end()))?;
        let svg = self.journal.path("design.svg");
        write_file(&svg, &drawing::svg(design))?;
        self.print_styled(ASIDE, &format!("Diagram saved to {}", svg.display()))
    }
}
