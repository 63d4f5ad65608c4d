//! `kvorum project replay`: runs one node on recorded inputs.

use std::io::Write as _;
use std::path::{Path, PathBuf};

use kvorum_project::process::{NodeProcess, Program};
use kvorum_project::replay::{describe_effect, describe_event, parse_inputs};
use serde_json::json;

use super::{open_workspace, project_error};
use crate::args::ProjectProgram;
use crate::console::interrupt::Interrupt;
use crate::console::terminal::{Terminal, printable, printable_path};
use crate::exit::{Exit, Stop};
use crate::study::exercise::working_directory;

pub(super) fn replay_node(
    inputs: &str,
    program: &ProjectProgram,
    attaches: bool,
    as_json: bool,
    terminal: &mut Terminal,
) -> Result<Exit, Stop> {
    let workspace = open_workspace(program.dir.as_deref(), program.command.as_deref())?;
    let is_node = inputs
        .strip_prefix('n')
        .is_some_and(|number| number.parse::<u32>().is_ok());
    let file = if is_node {
        workspace.inputs_file(inputs)
    } else {
        PathBuf::from(inputs)
    };
    let name = printable_path(&file);
    let text = std::fs::read_to_string(&file).map_err(|error| {
        Stop::Usage(format!(
            "cannot read {name}: {error}. Name a node of the last failed check, or a file of events"
        ))
    })?;
    let events = parse_inputs(&text).map_err(|error| Stop::Usage(format!("{name}: {error}")))?;
    let program = workspace.build().map_err(project_error)?;
    if attaches {
        return run_attached(&program, &working_directory()?.join(file));
    }
    let mut process = NodeProcess::spawn(&program).map_err(|error| project_error(error.into()))?;
    let (mut steps, mut failure) = (Vec::new(), None);
    for event in &events {
        let effects = process.deliver_event(event).unwrap_or_else(|error| {
            failure = Some(error.to_string());
            Vec::new()
        });
        if as_json {
            steps.push(json!({"event": event, "effects": effects}));
        } else {
            writeln!(terminal, "{}", printable(&describe_event(event)))?;
            effects.iter().try_for_each(|effect| {
                writeln!(terminal, "{:13}{}", "", describe_effect(effect))
            })?;
        }
        if failure.is_some() {
            break;
        }
    }
    match &failure {
        _ if as_json => {
            terminal.print_json(&json!({"file": name, "steps": steps, "failure": failure}))?
        }
        Some(message) => writeln!(terminal, "\n{message}")?,
        None => writeln!(
            terminal,
            "\nIn a debugger, run your program with this argument:\n    {name}"
        )?,
    }
    Ok(Exit::from_check(failure.is_none()))
}

fn run_attached(program: &Program, file: &Path) -> Result<Exit, Stop> {
    // Ctrl-C is for the debugger, so it must not end this process.
    let _interrupt = Interrupt::listen();
    let status = program.command().arg(file).status();
    let status = status.map_err(|error| Stop::Environment(program.describe_start_error(&error)))?;
    Ok(Exit::from_check(status.success()))
}
