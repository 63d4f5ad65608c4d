//! The terminal dialog of a mock interview: prints the interviewer's questions and reads the candidate's timed answers.

use std::io;
use std::path::Path;
use std::time::Duration;

use anstyle::Style;
use kvorum_course::interview::actions::{InterviewRefusal, TEXT_BYTES_MAX};
use kvorum_course::interview::journal::{Journal, REPORT};
use kvorum_course::interview::keep::InterviewProgress;
use kvorum_course::interview::model::ModelTask;
use kvorum_course::interview::phase::Phase;
use kvorum_course::interview::session::{Session, Step};
use kvorum_course::interview::transcript::Event;
use kvorum_course::interview::{board_question_run, open_puzzle, strong_answers, tick_points};
use kvorum_course::interview::{facts, report};
use kvorum_design_check::caption_with_wait;
use kvorum_quiz::cards::{parse_point_numbers, render_strong_answer};
use kvorum_quiz::{Clock as _, Ending, Line, Record, SessionOptions, SystemClock, Terminal};

use super::draft::{AnswerDraft, unsent_answer};
use super::editor::run_editor;
use super::model::{AgreedModel, consult_model};
use crate::console::name::{name, quoted, with_program_name};
use crate::console::terminal::{ASIDE, BAD, GOOD, TITLE, printable, wrapped};
use crate::exit::Stop;
use crate::files::{unwritable_file_error, write_file};
use crate::study::record::{database_error, quiz_error};

/// The interval between timer updates while the candidate is speaking.
const TICK: Duration = Duration::from_secs(1);

/// The minimum duration that counts as a spoken answer, in milliseconds.
const SPEECH_MS_MIN: i64 = 2000;

/// An empty line that comes this soon after a prompt is the second half of a double Enter, in milliseconds.
const DOUBLE_ENTER_MS_MAX: i64 = 700;

/// The help text that lists the commands available while answering.
const HELP: &str = "Enter sends your answer, unless the line ends with a backslash. \
                    Type /hint for a hint, /skip to skip the question, /next to skip to the next phase, \
                    /tick 1 3 to tick the points that you made in the last strong answer, \
                    /back PHASE to add to an earlier one, /topics to list what you can ask about, \
                    /details to see the latest run in full, /fix to see a fix for it, \
                    /pause to pause the timer, /edit to open your editor, \
                    /stop to save and quit, or /end to end the interview and see the report.";

/// An interview in progress, with its terminal, session state and on-disk journal.
pub(super) struct InterviewDialog<'r> {
    pub(super) terminal: &'r mut dyn Terminal,
    pub(super) session: Session,
    pub(super) journal: Journal,
    pub(super) record: &'r Record,
    pub(super) model: Option<AgreedModel>,
    /// The phase whose model answer was shown last.
    pub(super) compared: Option<Phase>,
    /// Whether the line that was read last had any text.
    pub(super) was_last_line_text: bool,
    /// Whether to use plain output for a screen reader.
    pub(super) is_plain: bool,
    pub(super) columns: usize,
}

/// One line of input.
pub(super) enum CandidateInput {
    /// The line, which may be empty.
    Text(String),
    /// The candidate asked to skip ahead.
    Next,
    /// The candidate asked to end the interview.
    Quit,
    /// Piped input has run out.
    Exhausted,
    /// The candidate stopped, and can continue later.
    Stopped(Ending),
}

/// Converts a terminal I/O error, which may just mean that the terminal or pipe was closed.
pub(super) fn terminal_error(error: io::Error) -> Stop {
    quiz_error(error.into())
}

pub(super) fn now_ms() -> i64 {
    SystemClock.now_ms()
}

/// Formats milliseconds as minutes and seconds, such as `4:05`, or `-0:40` for overtime.
pub(super) fn format_clock(ms: i64) -> String {
    let sign = if ms < 0 { "-" } else { "" };
    let seconds = ms.unsigned_abs() / 1000;
    format!("{sign}{}:{:02}", seconds / 60, seconds % 60)
}

/// Returns whether a line may be a mistyped command. A route such as /carts looks just the same.
fn looks_like_command(line: &str) -> bool {
    line.strip_prefix('/')
        .is_some_and(|word| word.chars().all(char::is_alphabetic))
}

impl InterviewDialog<'_> {
    /// Carries out an action, then saves and shows its new transcript entries. If the action is rejected, shows why.
    pub(super) fn apply_action(
        &mut self,
        action: impl FnOnce(&mut Session, i64) -> Result<(), InterviewRefusal>,
    ) -> Result<(), Stop> {
        let (from, hid_cures) = (
            self.session.transcript.entries.len(),
            self.session.should_hide_fixes(),
        );
        if let Err(refusal) = action(&mut self.session, now_ms()) {
            self.print_styled(BAD, &format!("That wasn't recorded: {refusal}."))?;
        }
        self.save_entries_since(from)?;
        if hid_cures && !self.session.should_hide_fixes() {
            self.print_fixes()?;
        }
        self.show_entries_since(from)
    }

    /// Shows the entries from index `from` on.
    pub(super) fn show_entries_since(&mut self, from: usize) -> Result<(), Stop> {
        let entries = self.session.transcript.entries[from..].to_vec();
        for (index, entry) in (from..).zip(&entries) {
            self.show_event(&entry.event)?;
            self.show_board_run(index)?;
            if matches!(entry.event, Event::Said { .. }) {
                self.show_strong_answer(index)?;
            }
        }
        Ok(())
    }

    /// In practice mode, shows a strong answer after the answer at `index`.
    fn show_strong_answer(&mut self, index: usize) -> Result<(), Stop> {
        let all = strong_answers(&self.session);
        let Some(answer) = all.iter().find(|it| it.entry == index) else {
            return Ok(());
        };
        let title = match answer.text {
            Some(_) => "One strong answer, with its own design and numbers",
            None => "One strong answer",
        };
        let options = SessionOptions {
            colour: true,
            width: self.columns,
            plain: self.is_plain,
            ..SessionOptions::default()
        };
        // A learner's own scenario may have control characters.
        let clean = |text: &str| printable(&with_program_name(text)).to_string();
        let whole = answer
            .text
            .map(|it| Vec::from_iter(it.lines().map(clean)).join("\n"));
        let points = Vec::from_iter(answer.points.iter().map(|it| clean(it)));
        self.write(&render_strong_answer(
            &options,
            title,
            whole.as_deref(),
            &points,
        ))?;
        if all[0].entry == index {
            let how = "To have the report list what you missed, tick the points that you made, as in /tick 1 3.";
            self.print_styled(ASIDE, how)?;
        }
        Ok(())
    }

    /// Handles `/tick`, whose `numbers` are points of the latest strong answer.
    pub(super) fn tick_latest_answer(&mut self, numbers: &str) -> Result<(), Stop> {
        let Some(answer) = strong_answers(&self.session).pop() else {
            return self.print_wrapped("You haven't seen a strong answer yet.");
        };
        let count = answer.points.len();
        let Some(ticked) = parse_point_numbers(numbers, count) else {
            return self.print_wrapped(&format!(
                "After /tick, type numbers from 1 to {count}, or 0 for none."
            ));
        };
        self.apply_action(|session, now_ms| tick_points(session, now_ms, answer.entry, &ticked))?;
        self.print_styled(ASIDE, &format!("You ticked {} of {count}.", ticked.len()))
    }

    /// Shows the run behind a question about the design, if the entry at `index` gives that question's result.
    fn show_board_run(&mut self, index: usize) -> Result<(), Stop> {
        let Some((design, steps)) = board_question_run(&self.session, index) else {
            return Ok(());
        };
        if steps.is_empty() {
            let path = self.journal.path(&format!("question-{index}.toml"));
            write_file(&path, &design)?;
            self.print_styled(ASIDE, "To see the charts, run:")?;
            let command = format!("kvorum design {}", quoted(&path.to_string_lossy()));
            return self.print_command("  ", &command);
        }
        (1..=steps.len()).try_for_each(|number| {
            let caption = caption_with_wait(&steps, number - 1);
            self.print_with_hanging_indent(&format!("{number:4}. "), ASIDE, &caption)
        })
    }

    /// Saves the entries from index `from` on. For a finished interview, also saves the scores and the report.
    pub(super) fn save_entries_since(&mut self, from: usize) -> Result<(), Stop> {
        let entries = &self.session.transcript.entries[from..];
        InterviewProgress::since(&self.session, from)
            .save(self.record)
            .map_err(database_error)?;
        self.journal
            .append(entries)
            .map_err(|error| unwritable_file_error(&self.journal.path(""), &error))?;
        if self.session.has_ended() && !entries.is_empty() {
            let mut text = report::markdown(&self.session);
            // The report's commands are code, and may have no arguments.
            for end in [' ', '`'] {
                text = text.replace(&format!("`kvorum{end}"), &format!("`{}{end}", name()));
            }
            write_file(&self.journal.path(REPORT), &text)?;
        }
        Ok(())
    }

    fn show_event(&mut self, event: &Event) -> Result<(), Stop> {
        match event {
            Event::Phase { .. } => self.print_phase(now_ms()),
            Event::Asked { say } | Event::Told { say } => self.print_interviewer_line(say),
            Event::ModelSaid { model, say, .. } => {
                self.print_interviewer_line(&format!("{say} ({model})"))
            }
            Event::Offered { .. } => self.print_styled(
                ASIDE,
                match self.session.unanswered_question() {
                    Some(_) => "Type a number to choose a topic, or go on with your answer.",
                    None => "To choose a topic, type /say and its number.",
                },
            ),
            Event::Designed { text } if self.session.starts_with_design() => {
                self.write("\n")?;
                let mut lines = text.lines().filter(|it| !it.is_empty());
                lines.try_for_each(|it| self.print_with_hanging_indent("  ", ASIDE, it))
            }
            Event::Predicted { .. } => self.print_predictions(),
            Event::Estimated { estimates } => self.print_estimates(estimates),
            _ => Ok(()),
        }
    }

    /// Ends the interview, so that the report follows.
    pub(super) fn end_interview(&mut self) -> Result<Option<Ending>, Stop> {
        match self.session.has_ended() {
            true => Ok(Some(Ending::Stopped)),
            false => self.apply_action(Session::end).map(|()| None),
        }
    }

    /// Prints whether an estimate or a prediction was right. `None` means that the candidate left it blank.
    pub(super) fn print_graded_line(
        &mut self,
        is_right: Option<bool>,
        text: &str,
    ) -> Result<(), Stop> {
        let (style, word) = match is_right {
            Some(true) => (GOOD, "right"),
            Some(false) => (BAD, "wrong"),
            None => (ASIDE, "blank"),
        };
        self.print_labeled(style, word, text)
    }

    /// Prints a styled word, followed by wrapped text with a hanging indent.
    pub(super) fn print_labeled(
        &mut self,
        style: Style,
        word: &str,
        text: &str,
    ) -> Result<(), Stop> {
        let indent = word.len() + 4;
        let margin = format!("\n{:1$}", "", if self.is_plain { 0 } else { indent });
        let text = wrapped(&printable(text), self.columns - indent).join(&margin);
        let word = self.apply_style(style, word);
        self.write(&format!("  {word}  {text}\n"))
    }

    pub(super) fn write(&mut self, text: &str) -> Result<(), Stop> {
        self.terminal.write(text).map_err(terminal_error)
    }

    /// Prints text wrapped to the terminal width.
    pub(super) fn print_wrapped(&mut self, text: &str) -> Result<(), Stop> {
        self.print_with_hanging_indent("", Style::new(), text)
    }

    /// Prints wrapped text in the given style.
    pub(super) fn print_styled(&mut self, style: Style, text: &str) -> Result<(), Stop> {
        self.print_with_hanging_indent("", style, text)
    }

    /// Prints wrapped `text` after `lead`, with a hanging indent. Plain output for screen readers has no indentation.
    pub(super) fn print_with_hanging_indent(
        &mut self,
        lead: &str,
        style: Style,
        text: &str,
    ) -> Result<(), Stop> {
        let (lead, indent) = match self.is_plain {
            true => (lead.trim_start(), 0),
            false => (lead, lead.chars().count()),
        };
        let mut out = String::new();
        for (at, line) in wrapped(
            &printable(&with_program_name(text)),
            self.columns - lead.chars().count(),
        )
        .iter()
        .enumerate()
        {
            let line = self.apply_style(style, line);
            out.push_str(&match at {
                0 => format!("{lead}{line}\n"),
                _ => format!("{:indent$}{line}\n", ""),
            });
        }
        self.write(&out)
    }

    pub(super) fn apply_style(&self, style: Style, text: &str) -> String {
        match self.is_plain || style == Style::new() {
            true => text.to_owned(),
            false => format!("{style}{text}{style:#}"),
        }
    }

    /// Prints the current phase's title, time limit and goal.
    pub(super) fn print_phase(&mut self, at_ms: i64) -> Result<(), Stop> {
        let Some(phase) = self.session.transcript.phase() else {
            return Ok(());
        };
        let phases = self.session.length.phases();
        let number = phases.iter().position(|one| *one == phase).unwrap_or(0) + 1;
        let whole = self.session.length.minutes(phase);
        let spent = self.session.transcript.spent_ms(at_ms);
        let spent = format_clock(i64::try_from(spent).unwrap_or(i64::MAX));
        let title = match phases.len() {
            1 => format!("{}, {whole} minutes", phase.title()),
            all => format!(
                "{number} of {all}: {}, {whole} minutes  ({spent} elapsed)",
                phase.title()
            ),
        };
        self.write("\n")?;
        self.print_styled(TITLE, &title)?;
        self.print_styled(
            ASIDE,
            &format!(
                "This phase should cover {}.",
                phase.expected_whiteboard_summary()
            ),
        )
    }

    /// Prints a line of the interviewer's dialog.
    pub(super) fn print_interviewer_line(&mut self, say: &str) -> Result<(), Stop> {
        self.write("\n")?;
        let lead = "Interviewer: ";
        let text = format!("{lead}{}", printable(say));
        let lines = Vec::from_iter(text.lines().flat_map(|it| wrapped(it, self.columns)));
        let first = self.apply_style(TITLE, lead.trim_end());
        let rest = lines[0].strip_prefix(lead.trim_end()).unwrap_or_default();
        let mut out = format!("{first}{rest}\n");
        for line in &lines[1..] {
            out.push_str(&format!("{line}\n"));
        }
        self.write(&out)
    }

    /// Reads and records the candidate's response to the open question: an answer, a clarifying question or a topic.
    pub(super) fn read_and_record_response(
        &mut self,
        question: &str,
    ) -> Result<Option<Ending>, Stop> {
        let mut lines: Vec<String> = Vec::new();
        let (mut edited, mut ahead) = (String::new(), None);
        let design_before = self.read_design_file();
        if let Some(text) = unsent_answer(self.record, &self.journal) {
            self.print_styled(
                ASIDE,
                &format!("You started an answer in the browser. Type /edit to finish it: {text}"),
            )?;
        }
        let puzzle = open_puzzle(&self.session);
        if puzzle.is_some() {
            self.print_styled(ASIDE, "Type /play to make your moves on that store.")?;
        } else if question == self.session.scenario.prompt
            && self.session.transcript.answers().is_empty()
        {
            let how = "Ask your questions. When you have no more, type /skip.";
            self.print_styled(ASIDE, how)?;
        }
        let is_typed = self.terminal.is_typed_into();
        let after = loop {
            let label = if lines.is_empty() { "Your answer" } else { "" };
            let line = match self.read_indented_input(label, ahead.take()) {
                Ok(CandidateInput::Text(line)) => line,
                other => break other,
            };
            let offered = self.session.offered_topics();
            let topic = line
                .trim()
                .parse::<usize>()
                .ok()
                .and_then(|number| offered.get(number.checked_sub(1)?));
            if let Some(fact) = topic.filter(|_| lines.is_empty()) {
                return self
                    .apply_action(|session, now_ms| session.choose_topic(now_ms, &fact.id))
                    .map(|()| None);
            }
            match line.trim() {
                "" if lines.is_empty() && self.terminal.has_keys() => {
                    let begin_ms = now_ms();
                    ahead = self.time_spoken_answer()?;
                    // Pressing Enter twice in quick succession doesn't count as a spoken answer.
                    if ahead.is_none() && now_ms() - begin_ms >= SPEECH_MS_MIN {
                        self.print_styled(ASIDE, "Now type your main points, to compare with the model answer, and press Enter.")?;
                        lines.push("(said aloud)".to_owned());
                    }
                }
                "" | "/skip" => break Ok(CandidateInput::Text(line)),
                "/play" if let Some(start) = puzzle.as_ref().filter(|_| lines.is_empty()) => {
                    return self.play_puzzle(start);
                }
                text if lines.is_empty() && text.split(' ').next() == Some("/back") => {
                    let name = text.trim_start_matches("/back").trim();
                    return self
                        .apply_action(|session, now_ms| session.go_back(now_ms, name))
                        .map(|()| None);
                }
                "/edit" => match self.edit_answer(question) {
                    Ok(text) if text.is_empty() => {}
                    Ok(text) => {
                        edited = text;
                        break Ok(CandidateInput::Text(line));
                    }
                    Err(why) => {
                        self.print_styled(BAD, &format!("{why}. Type /edit to try again."))?
                    }
                },
                text if is_typed && lines.is_empty() && looks_like_command(text) => {
                    self.print_styled(
                        ASIDE,
                        &format!("{text} isn't a command here. Type /help for commands."),
                    )?;
                }
                text => {
                    if looks_like_command(text) {
                        let note = format!(
                            "{text} isn't a command, so it's part of your answer. Type /help for commands."
                        );
                        self.print_styled(ASIDE, &note)?;
                    }
                    // Enter sends a typed answer, as at every other prompt. Piped input ends it with an empty line.
                    match line.strip_suffix('\\') {
                        _ if !is_typed => lines.push(line),
                        Some(start) => lines.push(start.trim_end().to_owned()),
                        None => {
                            lines.push(line);
                            break Ok(CandidateInput::Text(String::new()));
                        }
                    }
                }
            }
        };
        if after.is_ok() {
            self.follow_design_file(design_before.as_deref())?;
        }
        // Whatever was typed before a command or a terminal error is kept as the answer.
        let typed = lines.join("\n");
        let answer = format!("{typed}\n{edited}");
        let answer = answer.trim();
        let has_answer = !answer.is_empty();
        if answer.len() > TEXT_BYTES_MAX {
            let draft = AnswerDraft::open_or_create(&self.journal, &self.session, question)?;
            draft.prepend(&typed)?;
            self.print_styled(BAD, &format!(
                "That wasn't recorded, because it's longer than {TEXT_BYTES_MAX} bytes. It's saved in {}. Type /edit \
                 to shorten it.",
                draft.path.display()
            ))?;
            if matches!(after, Ok(CandidateInput::Text(_) | CandidateInput::Next)) {
                return Ok(None);
            }
        } else if has_answer || matches!(after, Ok(CandidateInput::Text(_))) {
            self.apply_action(|session, now_ms| session.say(now_ms, answer))?;
        }
        match after? {
            CandidateInput::Text(_) => {
                let task = ModelTask::for_last_message(&self.session);
                consult_model(self, task).map(|()| None)
            }
            CandidateInput::Next
                if has_answer && matches!(self.session.step(now_ms()), Step::Mark(_)) =>
            {
                Ok(None)
            }
            CandidateInput::Next => self.apply_action(Session::skip).map(|()| None),
            CandidateInput::Quit => self.end_interview(),
            CandidateInput::Exhausted => Ok((!has_answer).then_some(Ending::Stopped)),
            CandidateInput::Stopped(ending) => Ok(Some(ending)),
        }
    }

    /// Records a question or a remark, and shows the reply. The interviewer's question stays open.
    pub(super) fn submit_clarification(&mut self, text: &str) -> Result<(), Stop> {
        self.apply_action(|session, now_ms| {
            session.clarify(now_ms, text)?;
            session.advance(now_ms);
            Ok(())
        })
    }

    /// Records what the candidate says while a design is due, and shows the reply.
    pub(super) fn talk_while_drawing(&mut self, text: &str) -> Result<(), Stop> {
        self.apply_action(|session, now_ms| session.say(now_ms, text))?;
        let task = ModelTask::for_last_message(&self.session);
        consult_model(self, task)?;
        self.apply_action(|session, now_ms| {
            session.advance(now_ms);
            Ok(())
        })
    }

    /// Reads one line, and handles the commands that work at every prompt, such as `/pause`. The prompt normally shows
    /// the time left in the phase. In plain (screen reader) mode, the prompt starts with `label`, and an empty `label`
    /// means no prompt.
    pub(super) fn read_input(&mut self, label: &str) -> Result<CandidateInput, Stop> {
        Ok(match self.read_indented_input(label, None)? {
            CandidateInput::Text(line) => CandidateInput::Text(line.trim_start().to_owned()),
            other => other,
        })
    }

    /// Like [`Self::read_input`], but keeps the line's indentation. `ahead` is a line that has already been read.
    fn read_indented_input(
        &mut self,
        label: &str,
        mut ahead: Option<Line>,
    ) -> Result<CandidateInput, Stop> {
        loop {
            let shown_ms = now_ms();
            let line = match ahead.take() {
                Some(line) => line,
                None => {
                    self.write(&self.format_prompt(label))?;
                    self.terminal.read_line().map_err(terminal_error)?
                }
            };
            if self.is_double_enter(&line, shown_ms) && !label.is_empty() {
                continue;
            }
            let line = match line {
                Line::Text(line) => line,
                Line::TooLong => {
                    self.print_wrapped("That line wasn't read, because it's too long or isn't UTF-8. Type /edit to write it in a file.")?;
                    continue;
                }
                Line::End if self.terminal.is_typed_into() => {
                    return Ok(CandidateInput::Stopped(Ending::Stopped));
                }
                Line::End => return Ok(CandidateInput::Exhausted),
                Line::Interrupted => return Ok(CandidateInput::Stopped(Ending::Interrupted)),
            };
            match line.trim() {
                // In the middle of an answer, these are text and not shortcuts.
                "q" | "?" if label.is_empty() => return Ok(CandidateInput::Text(line)),
                "/stop" | "q" => return Ok(CandidateInput::Stopped(Ending::Stopped)),
                "/next" => return Ok(CandidateInput::Next),
                "/end" => return Ok(CandidateInput::Quit),
                "/pause" => ahead = self.pause_until_enter()?,
                "/hint" if self.session.unanswered_question().is_some() => {
                    self.submit_clarification("Can I have a hint?")?
                }
                "/hint" => self.print_wrapped("Hints are available while a question is open.")?,
                "/fix" => self.ask_for_fixes()?,
                "/details" => self.print_run_details()?,
                "/topics" => {
                    let topics = facts::sheet(self.session.scenario)
                        .iter()
                        .map(|fact| fact.topic.as_str());
                    self.print_wrapped(&format!(
                        "You can ask about: {}.",
                        topics.collect::<Vec<_>>().join("; ")
                    ))?;
                }
                text if text.split(' ').next() == Some("/tick") => {
                    self.tick_latest_answer(text.trim_start_matches("/tick").trim())?
                }
                "/help" | "?" => self.print_styled(ASIDE, HELP)?,
                _ => return Ok(CandidateInput::Text(line.trim_end().to_owned())),
            }
        }
    }

    pub(super) fn format_prompt(&self, label: &str) -> String {
        let left = format_clock(self.session.left_ms(now_ms()));
        match self.is_plain {
            true if label.is_empty() => String::new(),
            true if self.session.transcript.is_clock_running() => format!("{label}, {left} left: "),
            true => format!("{label}: "),
            false => format!("{left:>6} > "),
        }
    }

    /// Returns whether `line` only repeats the Enter that sent the previous line. It must not skip a question or submit
    /// a design. The prompt appeared at `shown_ms`.
    pub(super) fn is_double_enter(&mut self, line: &Line, shown_ms: i64) -> bool {
        let is_empty = matches!(line, Line::Text(text) if text.is_empty());
        let follows_text = std::mem::replace(&mut self.was_last_line_text, !is_empty);
        is_empty
            && follows_text
            && self.terminal.is_typed_into()
            && now_ms() - shown_ms < DOUBLE_ENTER_MS_MAX
    }

    /// Shows a running timer while the candidate speaks, until they press Enter. If they type something else instead,
    /// returns that line.
    fn time_spoken_answer(&mut self) -> Result<Option<Line>, Stop> {
        let begin_ms = now_ms();
        let key = loop {
            if !self.is_plain {
                let spoken = format_clock(now_ms() - begin_ms);
                let left = format_clock(self.session.left_ms(now_ms()));
                let footer = format!("Speaking for {spoken}, {left} left. Press Enter to stop.");
                self.terminal
                    .write_footer(&footer)
                    .map_err(terminal_error)?;
            }
            if let Some(key) = self
                .terminal
                .read_key_within(TICK)
                .map_err(terminal_error)?
            {
                break key;
            }
        };
        self.terminal.write_footer("").map_err(terminal_error)?;
        match key {
            Line::Text(text) if text.trim().is_empty() => Ok(None),
            Line::Text(text) => self.read_rest_of_line(text).map(Some),
            other => Ok(Some(other)),
        }
    }

    /// Reads the rest of a line whose start arrived as a single key.
    pub(super) fn read_rest_of_line(&mut self, mut start: String) -> Result<Line, Stop> {
        // The line editor can't see the keys that arrived together with the first one, so take those first.
        while let Some(key) = self
            .terminal
            .read_key_within(Duration::ZERO)
            .map_err(terminal_error)?
        {
            match key {
                Line::Text(key) if key.is_empty() => {
                    self.write(&format!("{start}\n"))?;
                    return Ok(Line::Text(start));
                }
                Line::Text(key) => start.push_str(&key),
                other => return Ok(other),
            }
        }
        self.write(&start)?;
        Ok(match self.terminal.read_line().map_err(terminal_error)? {
            Line::Text(rest) => Line::Text(start + &rest),
            other => other,
        })
    }

    /// Pauses the timer until the candidate presses Enter. Returns their input, unless it's an empty line.
    pub(super) fn pause_until_enter(&mut self) -> Result<Option<Line>, Stop> {
        self.apply_action(|session, now_ms| session.set_paused(now_ms, true))?;
        self.write("The timer is paused. Press Enter to continue. ")?;
        let line = self.terminal.read_line().map_err(terminal_error)?;
        self.apply_action(|session, now_ms| session.set_paused(now_ms, false))?;
        Ok(match line {
            Line::Text(text) if ["", "/pause"].contains(&text.trim()) => None,
            other => Some(other),
        })
    }

    /// Lets the candidate write an answer in their editor, and returns it.
    fn edit_answer(&mut self, question: &str) -> Result<String, Stop> {
        let draft = AnswerDraft::open_or_create(&self.journal, &self.session, question)?;
        draft.take_unsent(self.record, &self.journal)?;
        self.open_in_editor(&draft.path)?;
        let text = draft.read()?;
        if text.is_empty() {
            self.print_wrapped(&format!(
                "There's no answer in {} yet. Save one there and type /edit again, or type it here.",
                draft.path.display()
            ))?;
        }
        Ok(text)
    }

    /// Opens a file in the editor that `VISUAL` or `EDITOR` names, or says why that failed.
    pub(super) fn open_in_editor(&mut self, path: &Path) -> Result<(), Stop> {
        let named = ["VISUAL", "EDITOR"].into_iter().find_map(|name| {
            let value = std::env::var(name).ok()?;
            (!value.trim().is_empty()).then_some(value)
        });
        let Some(editor) = named else {
            let example = if cfg!(windows) { "notepad" } else { "nano" };
            return self.print_wrapped(&format!(
                "No editor is configured. Set EDITOR, for example EDITOR={example}."
            ));
        };
        let mut problem = None;
        let mut open = || {
            problem = match run_editor(&editor, path) {
                Ok(status) if status.success() => None,
                Ok(status) => Some(format!("The editor {editor} failed ({status}).")),
                Err(error) => Some(format!("Cannot start {editor}: {error}.")),
            };
            Ok(())
        };
        self.terminal.lend(&mut open).map_err(terminal_error)?;
        problem.map_or(Ok(()), |problem| self.print_styled(BAD, &problem))
    }
}
