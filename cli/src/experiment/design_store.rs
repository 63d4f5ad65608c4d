//! The part of `kvorum design --requirements` that is about a store with a list of parts.

use std::io::Write as _;

use kvorum_design_check::{ResultOverview, SCALE_NOTE};
use serde_json::{Value, json};

use super::design_api::requirements::StoreReport;
use super::design_overview::print_uncounted;
use super::design_record::print_findings;
use crate::console::terminal::Terminal;
use crate::exit::Stop;

const TITLE_COLUMNS: usize = 46;
const EXTRAS_TITLE: &str = "More requirements of a store (the scenario doesn't count these)";
const TRADE_OFFS_TITLE: &str = "Trade-offs (a sound store can give these up)";

impl StoreReport {
    pub(super) fn to_json(&self) -> Value {
        json!({
            "requirements": self.requirements,
            "trade_offs": self.trade_offs,
            "figures": self.figures,
        })
    }

    /// Prints the verdicts that the overview leaves out, because they don't count.
    pub(super) fn print_briefly(
        &self,
        has_scenario: bool,
        terminal: &mut Terminal,
    ) -> Result<(), Stop> {
        if has_scenario {
            let overview = ResultOverview::of(&self.requirements);
            print_uncounted(EXTRAS_TITLE, &overview, terminal)?;
        }
        let overview = ResultOverview::of(&self.trade_offs);
        print_uncounted(TRADE_OFFS_TITLE, &overview, terminal)
    }

    pub(super) fn print(&self, has_scenario: bool, terminal: &mut Terminal) -> Result<(), Stop> {
        let required = match has_scenario {
            true => EXTRAS_TITLE,
            false => "Requirements of the store",
        };
        for (title, findings) in [
            (required, &self.requirements),
            (TRADE_OFFS_TITLE, &self.trade_offs),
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
