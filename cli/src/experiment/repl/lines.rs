//! Reads the REPL's input, from a line editor with history in a terminal, or as plain lines from a pipe.

use std::io::{self, StdinLock};
use std::path::PathBuf;

use kvorum::base::limits::SCRIPT_LINE_BYTES_MAX;
use kvorum::live::text::{TextError, TextLines};
use kvorum::script::Session;
use rustyline::error::ReadlineError;
use rustyline::history::FileHistory;
use rustyline::{ColorMode, CompletionType, Config, Editor};

use crate::console::terminal::{Terminal, printable_path};
use crate::exit::Stop;
use crate::experiment::repl::completer::ScenarioCompleter;

/// The maximum number of lines in the history file.
pub const HISTORY_LINES_MAX: usize = 1_000;
/// The REPL's prompt.
const PROMPT: &str = "kvorum> ";

/// The result of reading one line of input.
#[derive(Debug, PartialEq, Eq)]
pub enum TypedLines {
    /// A line, without its line terminator.
    Line(String),
    /// The user discarded the line with Ctrl-C.
    Abandoned,
    /// The user pressed Ctrl-D, or the piped input ended.
    End,
}

/// The source of the REPL's input lines.
pub enum ReplLines {
    /// An interactive terminal with line editing.
    Editor {
        /// The line editor.
        editor: Box<Editor<ScenarioCompleter, FileHistory>>,
        /// The path of the history file, or `None` if history isn't saved.
        history: Option<PathBuf>,
    },
    /// Piped standard input.
    Plain(TextLines<StdinLock<'static>>),
}

impl ReplLines {
    /// Opens a line editor if `typed` is true, and plain standard input otherwise. If the history can't be loaded,
    /// prints a warning and continues without it.
    ///
    /// # Errors
    /// Returns [`Stop::Environment`] if the terminal can't be set up.
    pub fn open(
        typed: bool,
        history: Option<PathBuf>,
        terminal: &mut Terminal,
    ) -> Result<Self, Stop> {
        if !typed {
            return Ok(Self::Plain(TextLines::new(io::stdin().lock())));
        }
        let colour = if terminal.is_coloured() {
            ColorMode::Enabled
        } else {
            ColorMode::Disabled
        };
        let config = Config::builder()
            .max_history_size(HISTORY_LINES_MAX)
            .and_then(|config| config.history_ignore_dups(true))
            .map_err(|error| readline_error(&error))?
            .auto_add_history(true)
            .completion_type(CompletionType::List)
            .color_mode(colour)
            .build();
        let mut editor = Editor::with_config(config).map_err(|error| readline_error(&error))?;
        editor.set_helper(Some(ScenarioCompleter::default()));
        if let Some(path) = history.as_ref().filter(|path| path.exists())
            && let Err(error) = editor.load_history(path)
        {
            terminal.print_to_stderr(format_args!(
                "(cannot load the command history from {}: {error})",
                printable_path(path)
            ));
        }
        Ok(Self::Editor {
            editor: Box::new(editor),
            history,
        })
    }

    /// Updates the node names and labels used for tab completion.
    pub fn update_completions(&mut self, session: &Session) {
        if let Self::Editor { editor, .. } = self
            && let Some(completer) = editor.helper_mut()
            && let Some(cluster) = session.cluster()
        {
            let nodes = cluster.nodes().into_iter().map(|node| node.to_string());
            completer.nodes = nodes
                .chain(session.node_labels().map(str::to_owned))
                .collect();
            completer.has_leaders = cluster.mode().has_leaders();
        }
    }

    /// Reads the next line.
    ///
    /// # Errors
    /// Returns [`Stop::Usage`] if the input isn't text or a line is too long.
    pub fn read_line(&mut self) -> Result<TypedLines, Stop> {
        match self {
            Self::Plain(lines) => read_plain_line(lines),
            Self::Editor { editor, .. } => match editor.readline(PROMPT) {
                Ok(line) => Ok(TypedLines::Line(line)),
                Err(ReadlineError::Interrupted) => Ok(TypedLines::Abandoned),
                Err(ReadlineError::Eof) => Ok(TypedLines::End),
                Err(error) => Err(readline_error(&error)),
            },
        }
    }

    /// Appends the latest line to the history file right away, so that it survives a crash. The file holds at most
    /// [`HISTORY_LINES_MAX`] lines. If the write fails, prints one warning and stops saving history.
    pub fn save_history(&mut self, terminal: &mut Terminal) {
        let Self::Editor { editor, history } = self else {
            return;
        };
        let Some(path) = history else { return };
        let folder = path.parent().map_or(Ok(()), std::fs::create_dir_all);
        let kept = folder
            .map_err(ReadlineError::Io)
            .and_then(|()| editor.append_history(path));
        if let Err(error) = kept {
            terminal.print_to_stderr(format_args!(
                "(cannot save the command history to {}: {error})",
                printable_path(path)
            ));
            *history = None;
        }
    }
}

fn read_plain_line(lines: &mut TextLines<StdinLock<'static>>) -> Result<TypedLines, Stop> {
    match lines.next_line(SCRIPT_LINE_BYTES_MAX) {
        Ok(line) => Ok(line.map_or(TypedLines::End, TypedLines::Line)),
        Err(TextError::Source(error)) => Err(Stop::Environment(format!(
            "standard input cannot be read: {error}"
        ))),
        Err(error @ TextError::TooLong { .. }) => {
            Err(Stop::Usage(format!("a line is {error}; split it")))
        }
        Err(error) => Err(Stop::Usage(format!("standard input, {error}"))),
    }
}

fn readline_error(error: &ReadlineError) -> Stop {
    Stop::Environment(format!(
        "cannot read from this terminal: {error}; pipe the commands in instead"
    ))
}
