//! Prints the review of a design's tables. Their problems are among the report's warnings.

use std::io::Write as _;

use anstyle::Style;
use kvorum_load_model::TableReview;

use crate::console::terminal::{TITLE, Terminal};
use crate::exit::Stop;

pub(super) fn print_tables(tables: &[TableReview], terminal: &mut Terminal) -> Result<(), Stop> {
    for table in tables {
        writeln!(terminal)?;
        terminal.print_item("  ", 2, TITLE, &format!("Table {}", table.name))?;
        let captions = table.heat.iter().map(|it| &it.caption);
        for text in [&table.keys, &table.size]
            .into_iter()
            .chain(&table.accesses)
            .chain(captions)
        {
            terminal.print_item("    - ", 6, Style::new(), text)?;
        }
    }
    Ok(())
}
