//! The input and output interface of a quiz session, which can be a keyboard, a pipe or a test.

use std::io::{self, BufRead, Write};
use std::time::Duration;

use kvorum::live::text::{TextError, TextLines};

/// The maximum length of an input line, in bytes. A longer line is discarded.
const LINE_BYTES_MAX: usize = 1 << 20;

/// The result of reading a line or a key.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Line {
    /// The text that was read, without the line terminator.
    Text(String),
    /// The line was discarded because it was too long.
    TooLong,
    /// The input has ended.
    End,
    /// The user pressed Ctrl-C, or a signal asked the program to exit.
    Interrupted,
}

/// A terminal from which a quiz session reads lines and keys, and to which it writes text.
pub trait Terminal {
    /// Reads the next line.
    ///
    /// # Errors
    /// Fails if the input can't be read.
    fn read_line(&mut self) -> io::Result<Line>;

    /// Writes `text` and flushes it.
    ///
    /// # Errors
    /// Fails if the output can't be written.
    fn write(&mut self, text: &str) -> io::Result<()>;

    /// Reads one key and returns it as a one-character line, or as an empty line for Enter. A terminal without
    /// single-key input reads a whole line instead.
    ///
    /// # Errors
    /// Fails if the input can't be read.
    fn read_key(&mut self) -> io::Result<Line> {
        self.read_line()
    }

    /// Like [`Terminal::read_key`], but doesn't echo the key, and returns `None` after the timeout `timeout`. A
    /// terminal without single-key input ignores the timeout.
    ///
    /// # Errors
    /// Fails if the input can't be read.
    fn read_key_within(&mut self, timeout: Duration) -> io::Result<Option<Line>> {
        let _ = timeout;
        self.read_key().map(Some)
    }

    /// Shows a status line below the output, replacing the previous one. An empty line removes it. A terminal without
    /// single-key input ignores this.
    ///
    /// # Errors
    /// Fails if the output can't be written.
    fn write_footer(&mut self, line: &str) -> io::Result<()> {
        let _ = line;
        Ok(())
    }

    /// Returns whether the terminal delivers single keys without Enter. A running timer needs that.
    fn has_keys(&self) -> bool {
        false
    }

    /// Returns whether the input is interactive. If so, a session pauses between questions and allows any number of
    /// invalid answers.
    fn is_typed_into(&self) -> bool {
        false
    }

    /// Discards type-ahead, including an Enter that directly follows a single-key answer, so that the learner can read
    /// the text just shown.
    ///
    /// # Errors
    /// Fails if the input can't be read.
    fn forget_typed(&mut self) -> io::Result<()> {
        Ok(())
    }

    /// Releases the keyboard and screen while `action` runs, so that it can start another program such as an editor.
    ///
    /// # Errors
    /// Returns the error from `action`.
    fn lend(&mut self, action: &mut dyn FnMut() -> io::Result<()>) -> io::Result<()> {
        action()
    }

    /// Returns the terminal's current width in columns, if it is known.
    fn columns(&self) -> Option<usize> {
        None
    }

    /// Returns the terminal's current height in rows, or `None` if long text doesn't need paging.
    fn rows(&self) -> Option<usize> {
        None
    }
}

/// A line-based `Terminal` over any reader and writer, such as standard input and output or two buffers.
#[derive(Debug)]
pub struct Lines<R, W> {
    input: TextLines<R>,
    output: W,
    echoes: bool,
    typed: bool,
}

impl<R: BufRead, W: Write> Lines<R, W> {
    /// Creates a terminal that reads from `input` and writes to `output`.
    pub fn new(input: R, output: W) -> Self {
        Self {
            input: TextLines::new(input).with_lenient_decoding(),
            output,
            echoes: false,
            typed: false,
        }
    }

    /// Echoes each input line to the output. Use this for piped input, which wouldn't otherwise appear on the screen.
    #[must_use]
    pub fn echoing(self) -> Self {
        Self {
            echoes: true,
            ..self
        }
    }

    /// Treats the input as coming from an interactive user.
    #[must_use]
    pub fn with_interactive_input(self) -> Self {
        Self {
            typed: true,
            ..self
        }
    }
}

impl<R: BufRead, W: Write> Terminal for Lines<R, W> {
    fn read_line(&mut self) -> io::Result<Line> {
        let text = match self.input.next_line(LINE_BYTES_MAX) {
            Ok(Some(text)) => text,
            Ok(None) => return Ok(Line::End),
            Err(TextError::Source(error)) => return Err(error),
            Err(_) => return Ok(Line::TooLong),
        };
        if self.echoes {
            let shown: String = text.chars().filter(|c| !c.is_control()).collect();
            self.write(&format!("{shown}\n"))?;
        }
        if text.contains(char::REPLACEMENT_CHARACTER) {
            self.write(
                "Part of that line isn't UTF-8 text, and was read as \u{fffd}. Save the input as UTF-8, or set the \
                 terminal to UTF-8.\n",
            )?;
        }
        Ok(Line::Text(text))
    }

    fn write(&mut self, text: &str) -> io::Result<()> {
        self.output.write_all(text.as_bytes())?;
        self.output.flush()
    }

    fn is_typed_into(&self) -> bool {
        self.typed
    }
}
