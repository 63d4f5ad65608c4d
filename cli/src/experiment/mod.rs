//! The commands under "Experiment" in the help, which run the simulator and the capacity models.

pub(crate) mod design;
pub(crate) mod design_api;
mod design_input;
mod design_library;
mod design_live;
mod design_overview;
mod design_parts;
mod design_record;
mod design_review;
mod design_store;
mod design_tables;
pub mod estimate;
pub(crate) mod play;
pub mod repl;
pub mod ring;
pub mod run;
pub mod session;
pub mod topology;
pub mod torture;
pub mod tour;

use anstyle::Style;

use crate::console::terminal::Terminal;
use crate::exit::Stop;

impl Terminal {
    /// Prints a plain `lead`, and wraps `text` in the columns to its right.
    fn print_beside(&mut self, lead: &str, style: Style, text: &str) -> Result<(), Stop> {
        self.print_item(lead, lead.chars().count(), style, text)
    }

    /// Prints an indented row of a table, whose first column has a name.
    fn print_named(&mut self, name: &str, columns: usize, text: &str) -> Result<(), Stop> {
        let lead = format!("  {name:columns$}");
        self.print_item(lead, columns + 2, Style::new(), text)
    }
}
