//! Rewrites the `kvorum` commands in messages to match the way that the user started the program.
//!
//! Messages are written with commands such as `kvorum quiz`. If `kvorum` isn't on the user's `PATH`, for example
//! because they only have the JAR, [`with_program_name`] turns this into `java -jar kvorum.jar quiz`.

use std::borrow::Cow;
use std::ffi::OsStr;
use std::io::{self, Write};
use std::path::Path;
use std::sync::{LazyLock, OnceLock};

use anstyle::Style;
use clap::CommandFactory as _;
use kvorum_course::exercise::on_path;

use crate::args::CommandLine;
use crate::console::shell::ShellSyntax;
use crate::console::terminal::{COMMAND, Terminal};
use crate::exit::Stop;

/// The program name that messages use before they are rewritten.
const WRITTEN: &str = "kvorum";
/// A launcher that can't set the first argument, such as the JAR on Windows, passes the name in this variable.
const NAME_VARIABLE: &str = "KVORUM_COMMAND_NAME";
/// The minimum width of the command in a list of commands, in columns.
const COMMAND_COLUMNS: usize = 26;
/// The minimum width of a command's description, in columns. With less space, the description moves to its own line.
const ABOUT_COLUMNS_MIN: usize = 24;

static TYPED: OnceLock<String> = OnceLock::new();
/// The subcommands and options that can follow the program's name.
static FIRST_ARGUMENTS: LazyLock<Vec<String>> = LazyLock::new(|| {
    let whole = CommandLine::command();
    let names = whole.get_subcommands().map(|one| one.get_name().to_owned());
    let options = whole.get_arguments().filter_map(clap::Arg::get_long);
    let options = options.chain(["help", "version"]);
    names.chain(options.map(|it| format!("--{it}"))).collect()
});

/// Records the text that starts the program. This is `kvorum` if that is on the `PATH`, and `started_by` otherwise.
pub(crate) fn set_program_name(started_by: &OsStr) {
    let given = std::env::var_os(NAME_VARIABLE).filter(|name| !name.is_empty());
    let started_by = given.as_deref().unwrap_or(started_by);
    let text = started_by.to_string_lossy();
    let name = match on_path(WRITTEN) {
        Some(_) => WRITTEN.to_owned(),
        None if Path::new(started_by).is_file() => ShellSyntax::current().quote_program(&text),
        None => text.into_owned(),
    };
    // If the name is already set, keep it, because a process is only started once.
    drop(TYPED.set(name));
}

/// Quotes `word` for the user's shell, if necessary. Control characters are escaped in the `$'...'` form, so the result
/// is safe to print.
#[must_use]
pub fn quoted(word: &str) -> Cow<'_, str> {
    ShellSyntax::current().quote_argument(word)
}

/// Returns the text that the user types to start the program.
#[must_use]
pub fn name() -> &'static str {
    TYPED.get().map_or(WRITTEN, String::as_str)
}

/// Replaces `kvorum` in each command in `text` with the text that the user types to start the program.
#[must_use]
pub fn with_program_name(text: &str) -> Cow<'_, str> {
    match name() {
        WRITTEN => Cow::Borrowed(text),
        name => Cow::Owned(replace_program_name(text, name)),
    }
}

fn replace_program_name(text: &str, name: &str) -> String {
    let mut told = String::with_capacity(text.len() + name.len());
    // This prefix marks a command that was already rewritten, as in `python -m kvorum`.
    let lead = name.strip_suffix(WRITTEN).filter(|lead| !lead.is_empty());
    let mut rest = text;
    while let Some(at) = rest.find(WRITTEN) {
        told.push_str(&rest[..at]);
        rest = &rest[at + WRITTEN.len()..];
        let is_renamed = lead.is_some_and(|lead| told.ends_with(lead));
        let is_command = starts_with_command_or_option(rest) || is_bare_command(&told, rest);
        told.push_str(match is_command && !is_renamed {
            true => name,
            false => WRITTEN,
        });
    }
    told + rest
}

/// Returns whether the `kvorum` between `before` and `rest` is a command without arguments, on a line of its own.
fn is_bare_command(before: &str, rest: &str) -> bool {
    let start = before.rsplit('\n').next().unwrap_or_default();
    ["    ", "Command: "].contains(&start) && rest.starts_with('\n')
}

/// Returns whether `rest`, the text after `kvorum`, starts with one of its own subcommands or options. If it doesn't,
/// the word refers to the store or the crate, and must not be rewritten.
fn starts_with_command_or_option(rest: &str) -> bool {
    let Some(rest) = rest.strip_prefix(' ') else {
        return false;
    };
    let is_part = |c: char| c.is_ascii_lowercase() || c == '-';
    let word = rest.split(|c| !is_part(c)).next().unwrap_or_default();
    FIRST_ARGUMENTS.iter().any(|argument| argument == word)
}

/// Prints the named subcommands, each with its summary from `--help`.
///
/// # Errors
/// Fails if the output can't be written.
pub fn print_command_summaries(names: &[&str], terminal: &mut Terminal) -> Result<(), Stop> {
    let whole = CommandLine::command();
    let about = |name: &&str| {
        let command = whole.find_subcommand(name)?;
        Some((
            format!("{WRITTEN} {name}"),
            command.get_about()?.to_string(),
        ))
    };
    let rows: Vec<(String, String)> = names.iter().filter_map(about).collect();
    let rows: Vec<(&str, &str)> = rows
        .iter()
        .map(|(name, about)| (&**name, &**about))
        .collect();
    list_commands(&rows, terminal)
}

/// Prints an aligned list of commands and their descriptions.
///
/// # Errors
/// Fails if the output can't be written.
pub fn list_commands(commands: &[(&str, &str)], terminal: &mut Terminal) -> Result<(), Stop> {
    let commands: Vec<_> = commands
        .iter()
        .map(|(command, what)| (with_program_name(command), what))
        .collect();
    let widest = commands
        .iter()
        .map(|(command, _)| command.chars().count())
        .max();
    let width = widest.unwrap_or(0).max(COMMAND_COLUMNS);
    let column = width + 3;
    let has_room = terminal.columns() >= column + ABOUT_COLUMNS_MIN;
    for (command, what) in commands {
        write!(terminal, "  {COMMAND}{command}{COMMAND:#}")?;
        match has_room {
            true => {
                let gap = column - 2 - command.chars().count();
                terminal.print_item(format_args!("{:gap$}", ""), column, Style::new(), what)?;
            }
            false => terminal.print_item("\n      ", 6, Style::new(), what)?,
        }
    }
    Ok(())
}

/// A writer that applies [`with_program_name`] to its input. A command must not be split across two writes.
#[derive(Debug)]
pub struct Typed<W>(pub W);

impl<W: Write> Write for Typed<W> {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        match std::str::from_utf8(bytes) {
            Ok(text) => self.0.write_all(with_program_name(text).as_bytes())?,
            Err(_) => self.0.write_all(bytes)?,
        }
        Ok(bytes.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        self.0.flush()
    }
}

#[cfg(test)]
mod tests {
    use super::replace_program_name;

    #[test]
    fn the_program_name_is_replaced_in_commands_but_not_in_prose_or_paths() {
        let text = "kvorum store verify a; `kvorum --help`, in kvorum that is /tmp/kvorum or kvorum-exercises";
        let told = "java -jar kvorum.jar store verify a; `java -jar kvorum.jar --help`, in kvorum that is \
                    /tmp/kvorum or kvorum-exercises";
        assert_eq!(replace_program_name(text, "java -jar kvorum.jar"), told);
        assert_eq!(replace_program_name(told, "java -jar kvorum.jar"), told);
    }

    #[test]
    fn the_program_name_alone_is_replaced_only_on_a_commands_line() {
        let text = "This is kvorum\n    kvorum\nCommand: kvorum\n";
        let told = "This is kvorum\n    ./kv\nCommand: ./kv\n";
        assert_eq!(replace_program_name(text, "./kv"), told);
    }

    #[test]
    fn the_crate_keeps_its_name_in_a_cargo_command() {
        let text = "cargo run --release -p kvorum --example lsm; cargo add kvorum --path engine";
        assert_eq!(replace_program_name(text, "./kv"), text);
        assert_eq!(replace_program_name("kvorum --db a", "./kv"), "./kv --db a");
    }

    #[test]
    fn renaming_is_idempotent() {
        let once = replace_program_name("Then: kvorum exercise watch", "python -m kvorum");
        assert_eq!(once, "Then: python -m kvorum exercise watch");
        assert_eq!(replace_program_name(&once, "python -m kvorum"), once);
    }
}
