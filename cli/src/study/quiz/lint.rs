//! `kvorum quiz lint`: validates a question bank, for course authors.

use std::io::Write as _;

use kvorum_course::anchor_exists;
use kvorum_quiz::Bank;
use kvorum_quiz::cards::{Card, cards};
use kvorum_quiz::lint::{lint_prompts, lint_with_progress};

use crate::args::LintArgs;
use crate::console::terminal::{Terminal, printable};
use crate::exit::{Exit, Stop};

/// Checks the built-in question bank, or one in a folder, against the authoring rules.
///
/// # Errors
/// Returns [`Stop::Usage`] if the bank can't be read.
pub fn lint(args: &LintArgs, terminal: &mut Terminal) -> Result<Exit, Stop> {
    let read = match &args.bank {
        Some(folder) => {
            Bank::from_folder(folder).and_then(|bank| Ok((bank, Card::from_folder(folder)?)))
        }
        None => Bank::embedded().map(|bank| (bank, cards().to_vec())),
    };
    let (bank, prompts) = read.map_err(|error| Stop::Usage(error.to_string()))?;
    let bar = terminal.bar("{pos}/{len} runs");
    let mut report = lint_with_progress(&bank, &anchor_exists, &mut |done, all| {
        bar.set_length(all as u64);
        bar.set_position(done as u64);
    });
    bar.finish_and_clear();
    // A draft question bank doesn't need to include speaking prompts.
    if !prompts.is_empty() {
        lint_prompts(&prompts, &bank, &anchor_exists, &mut report);
    }
    if args.json {
        writeln!(terminal, "{}", serde_json::json!(report))?;
    } else {
        let text = report.render(terminal.columns());
        for line in text.lines() {
            writeln!(terminal, "{}", printable(line))?;
        }
    }
    Ok(Exit::from_check(report.is_clean()))
}
