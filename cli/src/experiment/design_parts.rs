//! Prints the parts of each store that lists them.

use std::io::Write as _;

use anstyle::Style;
use kvorum_design::{DesignGraph, ListedPart};

use crate::console::terminal::{ASIDE, TITLE, Terminal};
use crate::exit::Stop;

/// The width of a part's title, in characters.
const TITLE_COLUMNS: usize = 18;

pub(super) fn print_parts(graph: &DesignGraph, terminal: &mut Terminal) -> Result<(), Stop> {
    for (index, store) in graph.boxes.iter().enumerate().filter(|it| it.1.is_open()) {
        writeln!(terminal)?;
        terminal.print_item("  ", 2, TITLE, &format!("The parts of {}", store.name()))?;
        let parts = graph.store_parts(index);
        if parts.is_empty() && store.unrun.is_empty() {
            let text = "It has none, so it is a hash map in one machine's memory.";
            terminal.print_item("   ", 3, Style::new(), text)?;
        }
        for ListedPart {
            part,
            idle,
            stands_in_for,
        } in parts
        {
            let lead = format!("   {:TITLE_COLUMNS$}", part.title);
            if idle.is_some() {
                terminal.print_beside(&lead, ASIDE, "Has nothing to do. A note says why.")?;
            } else if let Some(entry) = stands_in_for {
                let text = format!("Runs for '{entry:.60}'. A note says why.");
                terminal.print_beside(&lead, ASIDE, &text)?;
            } else {
                terminal.print_beside(&lead, Style::new(), &part.purpose)?;
                let price = format!("Price: {}", part.price);
                terminal.print_beside(&" ".repeat(lead.len()), ASIDE, &price)?;
            }
        }
    }
    Ok(())
}
