//! Builds wrapped and optionally colored terminal text. The plain mode for screen readers uses words instead of visual
//! layout.

use std::borrow::Cow;

use anstyle::{AnsiColor, Style};

/// The maximum line width in columns. Longer lines are hard to read, even in a wide terminal.
const WIDTH_MAX: usize = 80;
/// The minimum line width in columns. Wrapping any narrower would split words.
const WIDTH_MIN: usize = 30;

/// The indentation of a code line, and of its continuation if it has to be wrapped.
const CODE_INDENT: &str = "    ";
const CODE_MORE: &str = "        ";

/// The role of a piece of text, which maps to a consistent color.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Tone {
    Strong,
    Good,
    Bad,
}

/// An output buffer with its layout settings.
#[derive(Clone, Debug)]
pub(crate) struct ScreenText {
    width: usize,
    has_colour: bool,
    is_plain: bool,
    text: String,
}

impl ScreenText {
    pub(crate) fn new(width: usize, has_colour: bool) -> Self {
        Self {
            width: width.clamp(WIDTH_MIN, WIDTH_MAX),
            has_colour,
            is_plain: false,
            text: String::new(),
        }
    }

    /// Creates a buffer for screen reader output, without colors or visual layout.
    pub(crate) fn for_screen_reader(width: usize) -> Self {
        Self {
            is_plain: true,
            ..Self::new(width, false)
        }
    }

    pub(crate) fn is_for_screen_reader(&self) -> bool {
        self.is_plain
    }

    pub(crate) fn width(&self) -> usize {
        self.width
    }

    pub(crate) fn into_text(self) -> String {
        self.text
    }

    /// Appends `text` without wrapping it.
    pub(crate) fn push_raw(&mut self, text: &str) -> &mut Self {
        self.text.push_str(text);
        self
    }

    /// Appends a blank line, except in screen reader mode.
    pub(crate) fn push_optional_blank_line(&mut self) -> &mut Self {
        self.push_raw(if self.is_plain { "" } else { "\n" })
    }

    /// Appends `text`, wrapping each of its lines as a paragraph.
    pub(crate) fn push_paragraphs(&mut self, text: &str) -> &mut Self {
        self.push_indented("", "", text)
    }

    /// Appends wrapped paragraphs, with `first` before the first line and `rest` before the others. A line that starts
    /// with four spaces is treated as code, and is wrapped only if it doesn't fit.
    pub(crate) fn push_indented(&mut self, first: &str, rest: &str, text: &str) -> &mut Self {
        let mut lead = first;
        for line in text.lines() {
            match line.strip_prefix(CODE_INDENT) {
                Some(code) => self.push_code(code),
                None => self.push_wrapped_line(lead, rest, line),
            };
            lead = rest;
        }
        self
    }

    fn push_wrapped_line(&mut self, first: &str, rest: &str, line: &str) -> &mut Self {
        let options = textwrap::Options::new(self.width)
            .initial_indent(first)
            .subsequent_indent(rest);
        self.push_raw(&textwrap::fill(line, options)).push_raw("\n")
    }

    /// Appends an indented line of code, wrapping it only if it doesn't fit.
    pub(crate) fn push_code(&mut self, line: &str) -> &mut Self {
        if self.is_plain {
            self.push_wrapped_line("", "", line)
        } else if CODE_INDENT.len() + line.chars().count() <= self.width {
            self.push_raw(CODE_INDENT).push_raw(line).push_raw("\n")
        } else {
            self.push_wrapped_line(CODE_INDENT, CODE_MORE, line)
        }
    }

    /// Appends a command that the user can run.
    pub(crate) fn push_command(&mut self, command: &str) -> &mut Self {
        match self.is_plain {
            true => self.push_paragraphs(&format!("Command: {command}")),
            false => self.push_code(command),
        }
    }

    /// Appends a bold heading.
    pub(crate) fn push_heading(&mut self, text: &str) -> &mut Self {
        self.push_colored(Tone::Strong, text)
    }

    /// Appends a wrapped line in the color of `tone`.
    pub(crate) fn push_colored(&mut self, tone: Tone, text: &str) -> &mut Self {
        let begin = self.text.len();
        self.push_paragraphs(text);
        // Add the color after wrapping, because the escape codes take up no screen width.
        let wrapped = self.text.split_off(begin);
        let toned = self.colorize(tone, wrapped.trim_end()).into_owned();
        self.push_raw(&toned).push_raw("\n")
    }

    /// Appends `label: text`, with the label in bold and a hanging indent.
    pub(crate) fn push_labeled(&mut self, label: &str, text: &str) -> &mut Self {
        let begin = self.text.len();
        let rest = if self.is_plain { "" } else { "  " };
        self.push_indented("", rest, &format!("{label}: {text}"));
        let wrapped = self.text.split_off(begin);
        match wrapped.strip_prefix(label) {
            Some(tail) => {
                let label = self.colorize(Tone::Strong, label).into_owned();
                self.push_raw(&label).push_raw(tail)
            }
            None => self.push_raw(&wrapped),
        }
    }

    /// Appends a list. Each item starts with `lead`, in which `#` is replaced by the item's number. In screen reader
    /// mode, each item starts with `noun` and its number instead.
    pub(crate) fn push_list(
        &mut self,
        noun: &str,
        lead: &str,
        texts: &[impl AsRef<str>],
    ) -> &mut Self {
        for (number, text) in (1..).zip(texts) {
            match self.is_plain {
                true => self.push_paragraphs(&format!("{noun} {number}: {}", text.as_ref())),
                false => {
                    let lead = lead.replace('#', &number.to_string());
                    self.push_indented(&lead, &" ".repeat(lead.len()), text.as_ref())
                }
            };
        }
        self
    }

    /// Appends a prompt that ends with a space instead of a newline, so that the user types on the same line.
    pub(crate) fn push_prompt(&mut self, text: &str) -> &mut Self {
        self.push_paragraphs(text);
        self.text.truncate(self.text.trim_end().len());
        self.push_raw(" ")
    }

    pub(crate) fn colorize<'t>(&self, tone: Tone, text: &'t str) -> Cow<'t, str> {
        if !self.has_colour {
            return Cow::Borrowed(text);
        }
        let style = match tone {
            Tone::Strong => Style::new().bold(),
            Tone::Good => AnsiColor::Green.on_default().bold(),
            Tone::Bad => AnsiColor::Yellow.on_default().bold(),
        };
        Cow::Owned(format!("{style}{text}{style:#}"))
    }
}

/// Formats a path with its control characters escaped, so that it can't move the cursor.
#[cfg(feature = "record")]
pub(crate) fn printable_path(path: &std::path::Path) -> String {
    let escape = |c: char| match c.is_control() {
        true => format!("\\x{:02X}", u32::from(c)),
        false => c.to_string(),
    };
    path.to_string_lossy().chars().map(escape).collect()
}

/// Formats a count with a singular or plural noun, such as `1 question` or `2 questions`.
pub(crate) fn count_with_noun(count: usize, noun: &str) -> String {
    let plural = if count == 1 { "" } else { "s" };
    format!("{count} {noun}{plural}")
}
