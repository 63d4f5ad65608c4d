//! Parses and lists the names of the injected bugs (mutants).

use std::ffi::OsStr;

use anstyle::Style;
use clap::builder::{PossibleValue, TypedValueParser};
use clap::error::ErrorKind;
use clap::{Arg, Command};
use kvorum::base::mutant::Mutant;
use kvorum::script::nearest;
use serde_json::json;

use crate::console::terminal::{COMMAND, Terminal};
use crate::exit::Stop;

/// The width of a mutant's name in the list, in columns.
const NAME_COLUMNS: usize = 22;

/// A clap value parser for mutant names. It also supplies the names for shell completion.
#[derive(Clone, Copy, Debug)]
pub struct MutantName;

impl TypedValueParser for MutantName {
    type Value = Mutant;

    fn parse_ref(
        &self,
        command: &Command,
        _argument: Option<&Arg>,
        value: &OsStr,
    ) -> Result<Mutant, clap::Error> {
        let name = value.to_string_lossy();
        name.parse().map_err(|_| {
            let near = nearest(&name, Mutant::ALL.iter().map(|mutant| mutant.name()));
            let near = near.map_or_else(String::new, |near| format!("; did you mean '{near}'?"));
            let message = format!(
                "there is no mutant '{name}'{near}\n\nTo list them: kvorum torture --list-mutants\n"
            );
            clap::Error::raw(ErrorKind::InvalidValue, message).with_cmd(command)
        })
    }

    fn possible_values(&self) -> Option<Box<dyn Iterator<Item = PossibleValue> + '_>> {
        let value = |mutant: &Mutant| PossibleValue::new(mutant.name()).help(mutant.breaks());
        Some(Box::new(Mutant::ALL.iter().map(value)))
    }
}

/// Prints each mutant's name and the behavior that it breaks.
///
/// # Errors
/// Fails if the output can't be written.
pub(super) fn print_mutants(mutants: &[Mutant], terminal: &mut Terminal) -> Result<(), Stop> {
    if terminal.wants_json() {
        let describe =
            |mutant: &Mutant| json!({ "name": mutant.name(), "breaks": mutant.breaks() });
        return terminal
            .print_json(&json!({ "mutants": Vec::from_iter(mutants.iter().map(describe)) }));
    }
    for mutant in mutants {
        let name = format!("{COMMAND}{:<NAME_COLUMNS$}{COMMAND:#} ", mutant.name());
        terminal.print_item(name, NAME_COLUMNS + 1, Style::new(), mutant.breaks())?;
    }
    Ok(())
}
