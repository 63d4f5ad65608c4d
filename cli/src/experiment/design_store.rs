//! The part of `kvorum design --requirements` that is about a store with a list of parts.

use std::io::Write as _;

use kvorum_design_check::SCALE_NOTE;
use serde_json::{Value, json};

use super::design::print_findings;
use super::design_api::requirements::StoreReport;
use crate::console::terminal::Terminal;
use crate::exit::Stop;

const TITLE_COLUMNS: usize = 46;

impl StoreReport {
    pub(super) fn to_json(&self) -> Value {
        json!({
            "requirements": self.requirements,
            "trade_offs": self.trade_offs,
            "figures": self.figures,
        })
    }

    pub(super) fn print(&self, has_scenario: bool, terminal: &mut Terminal) -> Result<(), Stop> {
        let required = match has_scenario {
            true => "More requirements of a store (the scenario doesn't count these)",
            false => "Requirements of the store",
        };
        for (title, findings) in [
            (required, &self.requirements),
            (
                "Trade-offs (a sound store can give these up)",
                &self.trade_offs,
            ),
        ] {
            writeln!(terminal)?;
            terminal.title(title)?;
            print_findings(findings, terminal)?;
        }
        writeln!(terminal)?;
        terminal.title("Figures of the store (lower is better)")?;
        if self.figures.iter().all(|it| it.value.is_none()) {
            writeln!(
                terminal,
                "  There are none, because they would describe another store."
            )?;
        }
        for figure in self.figures.iter().filter(|it| it.value.is_some()) {
            writeln!(terminal, "  {:TITLE_COLUMNS$}{}", figure.title, figure.text)?;
        }
        writeln!(terminal)?;
        terminal.print_prose(SCALE_NOTE)
    }
}
