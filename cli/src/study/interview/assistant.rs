//! Works with an assistant that the candidate already has: the exported prompt, its reply, and the skill file.

use std::io::{self, Write as _};
use std::path::Path;

use kvorum::live::{read_text, text};
use kvorum_course::interview::journal::Journal;
use kvorum_course::interview::model;
use kvorum_course::interview::session::Session;
use kvorum_course::interview::{PASTED_BYTES_MAX, import_reply};

use super::dialog::{InterviewDialog, now_ms};
use super::reopen_interview;
use crate::args::InterviewArgs;
use crate::console::terminal::{Terminal, printable};
use crate::exit::{Exit, Stop};
use crate::files::STANDARD;
use crate::study::quiz::run_interactive;
use crate::study::record;

pub(super) const SKILL: &str = include_str!("../../../skills/kvorum-interview/SKILL.md");

fn open_named_or_newest(root: &Path, id: Option<&str>) -> Result<(Journal, Session), Stop> {
    let none =
        || Stop::Usage("there is no interview yet; to take one, run: kvorum interview".to_owned());
    match id {
        Some(id) => reopen_interview(root, id),
        None => Journal::all(root).pop().ok_or_else(none),
    }
}

/// Prints an interview as a prompt for a chat assistant.
pub(super) fn export_prompt(
    root: &Path,
    id: Option<&str>,
    terminal: &mut Terminal,
) -> Result<Exit, Stop> {
    let (_, session) = open_named_or_newest(root, id)?;
    for line in model::export(&session).lines() {
        writeln!(terminal, "{}", printable(line))?;
    }
    Ok(Exit::Done)
}

/// Adds the reply in the file at `path` to an interview, and prints the new report.
pub(super) fn import_reply_file(
    path: &Path,
    root: &Path,
    args: &InterviewArgs,
    db: Option<&Path>,
    terminal: &mut Terminal,
) -> Result<Exit, Stop> {
    let (journal, mut session) = open_named_or_newest(root, args.open.as_deref())?;
    let reply = match path == Path::new(STANDARD) {
        true => text::read(io::stdin().lock(), PASTED_BYTES_MAX),
        false => read_text(path, PASTED_BYTES_MAX),
    };
    let reply = reply.map_err(|error| Stop::Usage(format!("{}: {error}", path.display())))?;
    let stored = session.transcript.entries.len();
    let message = import_reply(&mut session, now_ms(), &reply)
        .map_err(|why| Stop::Usage(format!("nothing was added to {}: {why}", journal.id())))?;
    let (record, columns) = (record::open(db, terminal)?, terminal.columns());
    run_interactive(terminal, true, |terminal| {
        let mut dialog = InterviewDialog {
            terminal,
            session,
            journal,
            record: &record,
            model: None,
            compared: None,
            was_last_line_text: false,
            is_plain: args.plain,
            columns,
        };
        dialog.save_entries_since(stored)?;
        dialog.print_welcome(false)?;
        dialog.print_report()?;
        dialog.write("\n")?;
        dialog.print_wrapped(&message)
    })?;
    Ok(Exit::Done)
}
