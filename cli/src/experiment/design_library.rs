//! The designs that `kvorum design` can run by name: the examples, and those that the whiteboard has saved.

use std::io::Write as _;
use std::path::Path;

use anstyle::Style;
use kvorum_design::{DesignDocument, gallery};
use kvorum_quiz::designs::{self, SavedDesign};
use serde_json::json;

use crate::console::terminal::Terminal;
use crate::exit::{Exit, Stop};
use crate::study::record;

/// The width of an example's name in the list, in characters.
const NAME_COLUMNS: usize = 22;

fn saved_designs(db: Option<&Path>, terminal: &mut Terminal) -> Result<Vec<SavedDesign>, Stop> {
    designs::list(&record::open_to_read(db, terminal)?)
        .map_err(|it| Stop::Environment(it.to_string()))
}

pub(super) fn example_text(name: &str) -> Result<&'static str, String> {
    gallery()
        .iter()
        .find(|it| it.id == name)
        .map(|it| it.text)
        .ok_or_else(|| {
            let names = Vec::from_iter(gallery().iter().map(|it| it.id)).join(", ");
            format!("there is no example '{name}'; choose one of {names}")
        })
}

pub(super) fn saved_text(
    name: &str,
    db: Option<&Path>,
    terminal: &mut Terminal,
) -> Result<String, Stop> {
    let found = saved_designs(db, terminal)?
        .into_iter()
        .find(|it| it.name == name);
    found.map(|it| it.text).ok_or_else(|| {
        Stop::Usage(format!(
            "there is no saved design '{name}'; run `kvorum design --list` for the names"
        ))
    })
}

pub(super) fn list_designs(db: Option<&Path>, terminal: &mut Terminal) -> Result<Exit, Stop> {
    let saved = Vec::from_iter(saved_designs(db, terminal)?.into_iter().map(|it| it.name));
    let examples = gallery().iter().map(|it| {
        (
            it.id,
            DesignDocument::parse(it.text)
                .ok()
                .and_then(|it| it.description)
                .unwrap_or_default(),
        )
    });
    if terminal.wants_json() {
        let examples = Vec::from_iter(
            examples.map(|(name, description)| json!({ "name": name, "description": description })),
        );
        terminal.print_json(&json!({ "examples": examples, "saved": saved }))?;
        return Ok(Exit::Done);
    }
    terminal.title("Examples (run one with --example NAME)")?;
    for (name, description) in examples {
        terminal.print_named(name, NAME_COLUMNS, &description)?;
    }
    writeln!(terminal)?;
    terminal.title("Saved designs (run one with --saved NAME)")?;
    let advice = saved
        .is_empty()
        .then(|| "You have none yet. Save one on the whiteboard of `kvorum learn`.".to_owned());
    for line in saved.iter().chain(&advice) {
        terminal.print_item("  ", 2, Style::new(), line)?;
    }
    Ok(Exit::Done)
}
