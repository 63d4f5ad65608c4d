//! Shows long text one screen at a time, with the user's pager or a built-in one. Piped output isn't paged.

use std::io::{self, Write as _};
use std::process::{Child, Command, Stdio};

use crate::console::interrupt::Interrupt;
use crate::console::keyboard::Keyboard;
use crate::console::terminal::Terminal;
use crate::exit::Stop;

/// The pager to use if `PAGER` isn't set.
const PAGER_USUAL: &str = "less";
/// The options for `less` if `LESS` isn't set. They make it print short text without paging, and show colors.
const LESS_USUAL: &str = "FRX";
/// The number of rows per screen that don't show new text: the prompt, and one row of overlap with the previous screen.
const ROWS_BESIDE: usize = 2;
/// The screen height in rows if the terminal doesn't report one.
const ROWS_USUAL: usize = 24;

/// The timeout for one wait for a key. The pager waits again when it expires.
const TIMEOUT: std::time::Duration = std::time::Duration::from_secs(3600);

/// The destination for a long text, which is written in parts.
pub enum Pager<'t> {
    /// An external pager program.
    Program {
        /// The pager process, which reads the text from its standard input.
        child: Child,
        /// Whether to keep the color codes in the text.
        is_coloured: bool,
        /// Keeps Ctrl-C from terminating this process, because the pager handles it.
        _interrupt: Interrupt,
    },
    /// The built-in pager, which waits for a key after each screen.
    Keys {
        /// The interactive terminal.
        keyboard: Box<Keyboard<'t>>,
        /// The number of rows that can be printed before waiting for a key.
        room: usize,
    },
    /// No paging. The text is printed directly.
    Whole(&'t mut Terminal),
}

impl<'t> Pager<'t> {
    /// Opens `$PAGER`, falling back to `less` and then to the built-in pager. Output isn't paged unless the terminal is
    /// interactive.
    ///
    /// # Errors
    /// Fails if the built-in pager can't set up the keyboard.
    pub fn open(terminal: &'t mut Terminal) -> Result<Self, Stop> {
        if !terminal.is_interactive() {
            return Ok(Self::Whole(terminal));
        }
        let named = std::env::var("PAGER").unwrap_or_default();
        for name in [named.as_str(), PAGER_USUAL] {
            let mut words = name.split_whitespace();
            let Some(program) = words.next() else {
                continue;
            };
            let mut command = Command::new(program);
            command.args(words).stdin(Stdio::piped());
            if std::env::var_os("LESS").is_none() {
                command.env("LESS", LESS_USUAL);
            }
            // If this pager can't be started, try the next one.
            if let Ok(child) = command.spawn() {
                return Ok(Self::Program {
                    child,
                    is_coloured: terminal.is_coloured(),
                    _interrupt: Interrupt::listen(),
                });
            }
        }
        Self::for_keyboard(terminal)
    }

    fn for_keyboard(terminal: &'t mut Terminal) -> Result<Self, Stop> {
        // `Keyboard::open` keeps the terminal borrowed even when it returns `None`, so this check comes first.
        if !Keyboard::is_supported() {
            return Ok(Self::Whole(terminal));
        }
        match Keyboard::open(terminal)? {
            Some(keyboard) => Ok(Self::Keys {
                room: rows_per_page(&keyboard),
                keyboard: Box::new(keyboard),
            }),
            None => Err(Stop::Environment(
                "cannot read key presses from this terminal; pipe the output into a pager"
                    .to_owned(),
            )),
        }
    }

    /// Shows the next part of the text. Returns `false` if the user has quit the pager.
    ///
    /// # Errors
    /// Fails if the output can't be written.
    pub fn show(&mut self, text: &str) -> Result<bool, Stop> {
        match self {
            Self::Program {
                child, is_coloured, ..
            } => {
                let Some(input) = &mut child.stdin else {
                    return Ok(false);
                };
                let written = match is_coloured {
                    true => input.write_all(text.as_bytes()),
                    false => write!(input, "{}", anstream::adapter::strip_str(text)),
                };
                match written {
                    Err(error) if error.kind() == io::ErrorKind::BrokenPipe => Ok(false),
                    other => Ok(other.map(|()| true)?),
                }
            }
            Self::Keys { keyboard, room } => page_with_keyboard(keyboard, room, text),
            Self::Whole(terminal) => {
                terminal.write_all(text.as_bytes())?;
                Ok(true)
            }
        }
    }

    /// Waits until the user quits the external pager, if there is one.
    ///
    /// # Errors
    /// Fails if waiting for the pager process fails.
    pub fn close(self) -> Result<(), Stop> {
        if let Self::Program { mut child, .. } = self {
            drop(child.stdin.take());
            child.wait()?;
        }
        Ok(())
    }
}

/// Returns the number of text rows to show per screen.
fn rows_per_page(keyboard: &Keyboard<'_>) -> usize {
    let rows = kvorum_quiz::Terminal::rows(keyboard).unwrap_or(ROWS_USUAL);
    rows.saturating_sub(ROWS_BESIDE).max(1)
}

fn page_with_keyboard(
    keyboard: &mut Keyboard<'_>,
    left: &mut usize,
    text: &str,
) -> Result<bool, Stop> {
    use kvorum_quiz::{Line, Terminal as _};

    for line in text.split_inclusive('\n') {
        if *left == 0 {
            keyboard.write_footer("Press Enter for more, q to quit")?;
            let key = loop {
                if let Some(key) = keyboard.read_key_within(TIMEOUT)? {
                    break key;
                }
            };
            keyboard.write_footer("")?;
            match key {
                Line::End | Line::Interrupted => return Ok(false),
                Line::Text(key) if key.eq_ignore_ascii_case("q") => return Ok(false),
                _ => *left = rows_per_page(keyboard),
            }
        }
        keyboard.write(line)?;
        *left -= 1;
    }
    Ok(true)
}
