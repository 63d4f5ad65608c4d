//! The terminal dialog of a mock interview: prints the interviewer's questions and reads the candidate's timed answers.

use std::io;
use std::path::Path;
use std::process::Command;
use std::time::Duration;

use anstyle::Style;
use kvorum::live::read_text;
use kvorum_lessons::interview::journal::Journal;
use kvorum_lessons::interview::phase::Phase;
use kvorum_lessons::interview::probe::replies;
use kvorum_lessons::interview::session::Session;
use kvorum_lessons::interview::transcript::Event;
use kvorum_quiz::{Clock as _, Ending, Line, SystemClock, Terminal};

use crate::exit::Stop;
use crate::files::{unwritable, write_file};
use crate::name::quoted;
use crate::record::refused;
use crate::terminal::{ASIDE, TITLE, printable, wrapped};

/// The maximum size of an answer written in an editor, in bytes.
const ANSWER_BYTES_MAX: usize = 64 * 1024;
/// The interval between timer updates while the candidate is speaking.
const TICK: Duration = Duration::from_secs(1);

/// The minimum duration that counts as a spoken answer, in milliseconds.
const SPEECH_MS_MIN: i64 = 2000;

/// The help text that lists the commands available while answering.
const HELP: &str = "Finish an answer with an empty line. Type /next to skip to the next phase, /pause to pause the \
                    timer, /edit to open your editor, or /stop to save and quit.";

/// An interview in progress, with its terminal, session state and on-disk journal.
pub(super) struct Room<'r> {
    pub(super) terminal: &'r mut dyn Terminal,
    pub(super) session: Session,
    pub(super) journal: Journal,
    /// Whether to use plain output for a screen reader.
    pub(super) is_plain: bool,
    pub(super) columns: usize,
}

/// The candidate's response to a question.
pub(super) enum Heard {
    /// The answer's text. It is empty if the candidate skipped the question.
    Said(String),
    /// The candidate asked to skip to the next phase.
    Next,
    /// The candidate stopped the interview.
    Stopped(Ending),
}

/// Converts a terminal I/O error, which may just mean that the terminal or pipe was closed.
pub(super) fn gone(error: io::Error) -> Stop {
    refused(error.into())
}

pub(super) fn now_ms() -> i64 {
    SystemClock.now_ms()
}

/// Formats milliseconds as minutes and seconds, such as `4:05`, or `-0:40` for overtime.
pub(super) fn minutes(ms: i64) -> String {
    let sign = if ms < 0 { "-" } else { "" };
    let seconds = ms.unsigned_abs() / 1000;
    format!("{sign}{}:{:02}", seconds / 60, seconds % 60)
}

impl Room<'_> {
    /// Adds an event to the session and appends it to the journal.
    pub(super) fn note(&mut self, event: Event) -> Result<(), Stop> {
        let entry = self.session.note(now_ms(), event);
        let kept = self.journal.keep(entry);
        kept.map_err(|error| unwritable(&self.journal.path(""), &error))
    }

    pub(super) fn write(&mut self, text: &str) -> Result<(), Stop> {
        self.terminal.write(text).map_err(gone)
    }

    /// Prints text wrapped to the terminal width.
    pub(super) fn say(&mut self, text: &str) -> Result<(), Stop> {
        self.block("", Style::new(), text)
    }

    /// Prints wrapped text in the given style.
    pub(super) fn styled(&mut self, style: Style, text: &str) -> Result<(), Stop> {
        self.block("", style, text)
    }

    /// Prints wrapped `text` after `lead`, with a hanging indent. Plain output for screen readers has no indentation.
    pub(super) fn block(&mut self, lead: &str, style: Style, text: &str) -> Result<(), Stop> {
        let (lead, indent) = match self.is_plain {
            true => (lead.trim_start(), 0),
            false => (lead, lead.chars().count()),
        };
        let mut out = String::new();
        for (at, line) in wrapped(&printable(text), self.columns - lead.chars().count())
            .iter()
            .enumerate()
        {
            let line = self.painted(style, line);
            out.push_str(&match at {
                0 => format!("{lead}{line}\n"),
                _ => format!("{:indent$}{line}\n", ""),
            });
        }
        self.write(&out)
    }

    pub(super) fn painted(&self, style: Style, text: &str) -> String {
        match self.is_plain || style == Style::new() {
            true => text.to_owned(),
            false => format!("{style}{text}{style:#}"),
        }
    }

    /// Starts a phase, and prints its title, time limit and goal.
    pub(super) fn begin(&mut self, phase: Phase) -> Result<(), Stop> {
        self.note(Event::Phase { phase })?;
        let phases = self.session.length.phases();
        let number = phases.iter().position(|one| *one == phase).unwrap_or(0) + 1;
        let whole = self.session.length.minutes(phase);
        let spent = self.session.transcript.spent_ms(now_ms());
        let spent = minutes(i64::try_from(spent).unwrap_or(i64::MAX));
        let title = match phases.len() {
            1 => format!("{}, {whole} minutes", phase.title()),
            all => format!(
                "{number} of {all}: {}, {whole} minutes  ({spent} elapsed)",
                phase.title()
            ),
        };
        self.write("\n")?;
        self.styled(TITLE, &title)?;
        self.styled(
            ASIDE,
            &format!("This phase should cover {}.", phase.board()),
        )
    }

    /// Prints a line of the interviewer's dialog.
    pub(super) fn interviewer(&mut self, say: &str) -> Result<(), Stop> {
        self.write("\n")?;
        let lead = "Interviewer: ";
        let lines = wrapped(&format!("{lead}{say}"), self.columns);
        let first = self.painted(TITLE, lead.trim_end());
        let rest = lines[0].strip_prefix(lead.trim_end()).unwrap_or_default();
        let mut out = format!("{first}{rest}\n");
        for line in &lines[1..] {
            out.push_str(&format!("{line}\n"));
        }
        self.write(&out)
    }

    /// Asks a question and records the answer. If the candidate asks a clarifying question, the interviewer replies and
    /// the candidate continues.
    pub(super) fn ask(&mut self, say: &str) -> Result<Option<Ending>, Stop> {
        self.interviewer(say)?;
        if self.session.pending().is_none() {
            self.note(Event::Asked {
                say: say.to_owned(),
            })?;
        }
        loop {
            let text = match self.hear(say)? {
                Heard::Stopped(ending) => return Ok(Some(ending)),
                Heard::Next => {
                    self.note(Event::Passed)?;
                    return Ok(None);
                }
                Heard::Said(text) => text,
            };
            let replies = replies(self.session.scenario, &text);
            self.note(Event::Said { text })?;
            for say in replies.say {
                self.interviewer(&say)?;
                self.note(Event::Told { say })?;
            }
            if !replies.waits {
                return self.warn().map(|()| None);
            }
        }
    }

    /// Prints a warning if the current phase has run out of time.
    fn warn(&mut self) -> Result<(), Stop> {
        let left = self.session.left_ms(now_ms());
        if left > 0 {
            return Ok(());
        }
        let over = minutes(-left);
        let text =
            format!("You're {over} over the time for this phase, so the interviewer is moving on.");
        self.styled(ASIDE, &text)
    }

    /// Reads an answer, which is either typed and ended with an empty line, or spoken aloud.
    pub(super) fn hear(&mut self, question: &str) -> Result<Heard, Stop> {
        let mut lines: Vec<String> = Vec::new();
        loop {
            let left = minutes(self.session.left_ms(now_ms()));
            let prompt = match (self.is_plain, lines.is_empty()) {
                (true, true) => format!("Your answer, {left} left: "),
                (true, false) => String::new(),
                (false, _) => format!("{left:>6} > "),
            };
            self.write(&prompt)?;
            let line = match self.terminal.read_line().map_err(gone)? {
                Line::Text(line) => line,
                Line::TooLong => {
                    self.say("That line is too long, so it was ignored.")?;
                    continue;
                }
                Line::End if !lines.is_empty() => return Ok(Heard::Said(lines.join("\n"))),
                Line::End => return Ok(Heard::Stopped(Ending::Stopped)),
                Line::Interrupted => return Ok(Heard::Stopped(Ending::Interrupted)),
            };
            match line.trim() {
                "" if lines.is_empty() && self.terminal.has_keys() => {
                    let begin_ms = now_ms();
                    if let Some(ending) = self.listen()? {
                        return Ok(Heard::Stopped(ending));
                    }
                    // Pressing Enter twice in quick succession doesn't count as a spoken answer.
                    if now_ms() - begin_ms >= SPEECH_MS_MIN {
                        let text = "Now type your main points, one per line. Your scores are based on what you type.";
                        self.styled(ASIDE, text)?;
                        lines.push("(said aloud)".to_owned());
                    }
                }
                "" => return Ok(Heard::Said(lines.join("\n"))),
                "/stop" | "q" => return Ok(Heard::Stopped(Ending::Stopped)),
                "/next" => return Ok(Heard::Next),
                "/pause" => {
                    if let Some(ending) = self.pause()? {
                        return Ok(Heard::Stopped(ending));
                    }
                }
                "/edit" => match self.written(question)? {
                    text if text.is_empty() => {
                        self.say("The file was empty, so no answer was recorded.")?
                    }
                    text => return Ok(Heard::Said(text)),
                },
                "/help" | "?" => self.styled(ASIDE, HELP)?,
                command if command.starts_with('/') && !command.contains(' ') => {
                    self.say(&format!("Unknown command {command}. {HELP}"))?;
                }
                line => lines.push(line.to_owned()),
            }
        }
    }

    /// Shows a running timer while the candidate speaks, until they press Enter.
    fn listen(&mut self) -> Result<Option<Ending>, Stop> {
        let begin_ms = now_ms();
        let ending = loop {
            if !self.is_plain {
                let spoken = minutes(now_ms() - begin_ms);
                let left = minutes(self.session.left_ms(now_ms()));
                let footer = format!("Speaking for {spoken}, {left} left. Press Enter to stop.");
                self.terminal.write_footer(&footer).map_err(gone)?;
            }
            match self.terminal.read_key_within(TICK).map_err(gone)? {
                Some(Line::Interrupted) => break Some(Ending::Interrupted),
                Some(Line::End) => break Some(Ending::Stopped),
                Some(Line::Text(text)) if text.trim().is_empty() => break None,
                _ => {}
            }
        };
        self.terminal.write_footer("").map_err(gone)?;
        Ok(ending)
    }

    /// Pauses the timer until the candidate presses Enter.
    fn pause(&mut self) -> Result<Option<Ending>, Stop> {
        self.note(Event::Paused)?;
        self.write("The timer is paused. Press Enter to continue. ")?;
        let line = self.terminal.read_line().map_err(gone)?;
        self.note(Event::Resumed)?;
        Ok(match line {
            Line::End => Some(Ending::Stopped),
            Line::Interrupted => Some(Ending::Interrupted),
            Line::Text(_) | Line::TooLong => None,
        })
    }

    /// Lets the candidate write an answer in their editor, and returns it without the comment lines.
    fn written(&mut self, question: &str) -> Result<String, Stop> {
        let path = self.journal.path("answer.txt");
        let head = wrapped(question, 76).join("\n# ");
        write_file(&path, &format!("# {head}\n\n"))?;
        self.edit(&path)?;
        let text = read_text(&path, ANSWER_BYTES_MAX);
        let text = text.map_err(|error| Stop::Usage(format!("{}: {error}", path.display())))?;
        let said = text.lines().filter(|line| !line.starts_with('#'));
        Ok(said.collect::<Vec<_>>().join("\n").trim().to_owned())
    }

    /// Opens a file in the candidate's editor. Returns `false` if neither `VISUAL` nor `EDITOR` is set.
    pub(super) fn edit(&mut self, path: &Path) -> Result<bool, Stop> {
        let named = ["VISUAL", "EDITOR"].into_iter().find_map(|name| {
            let value = std::env::var(name).ok()?;
            (!value.trim().is_empty()).then_some(value)
        });
        let Some(editor) = named else {
            self.say("No editor is configured. Set EDITOR, for example EDITOR=nano.")?;
            return Ok(false);
        };
        // Start the editor through a shell, because the variable may include arguments, as in `code --wait`.
        let command = format!("{editor} {}", quoted(&path.to_string_lossy()));
        let mut ended = Ok(());
        let mut open = || {
            ended = Command::new("sh")
                .arg("-c")
                .arg(&command)
                .status()
                .map(drop);
            Ok(())
        };
        self.terminal.lend(&mut open).map_err(gone)?;
        ended.map_err(|error| Stop::Environment(format!("cannot start {editor}: {error}")))?;
        Ok(true)
    }
}
