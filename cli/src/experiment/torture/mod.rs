//! `kvorum torture`: runs one simulation per seed with a random workload and random faults, and checks the guarantees
//! after each run.

mod export;
pub mod modes;
pub mod mutants;
mod runs;
mod seeds;
mod summary;

use std::io::Write as _;

use indicatif::ProgressBar;
use kvorum::script::torture::{Failure, Plan};
use serde_json::json;

use crate::args::TortureArgs;
use crate::console::interrupt::Interrupt;
use crate::console::terminal::{BAD, GOOD, Terminal, printable, printable_path};
use crate::exit::{Exit, Stop};
use crate::files::read_script;
use modes::{ScenarioFamily, TortureMode};
use runs::{Runs, RunsEnded};
use seeds::Seeds;
use summary::Total;

/// The default number of seeds to try when searching for an injected bug.
const MUTANT_SEEDS_USUAL: u64 = 500;

/// Runs the seeds, stopping at the first failure.
///
/// # Errors
/// Returns [`Stop::Interrupted`] on Ctrl-C, after printing a summary of the completed runs.
pub(crate) fn run_torture(args: &TortureArgs, terminal: &mut Terminal) -> Result<Exit, Stop> {
    let family = match &args.replay {
        Some(file) => {
            let invalid = |error| Stop::Usage(format!("{}: {error}", file.display()));
            ScenarioFamily::Replay(read_script(file)?.parse().map_err(invalid)?)
        }
        None if args.server => ScenarioFamily::Table,
        None if args.services => ScenarioFamily::Services(args.mode.unwrap_or(TortureMode::Raft)),
        None => args
            .like
            .map_or(ScenarioFamily::Store(args.mode), ScenarioFamily::Like),
    };
    run_scenario_family(args, &family, terminal)
}

fn run_scenario_family(
    args: &TortureArgs,
    family: &ScenarioFamily,
    terminal: &mut Terminal,
) -> Result<Exit, Stop> {
    if args.list_mutants {
        mutants::print_mutants(family.mutants(), terminal)?;
        return Ok(Exit::Done);
    }
    let plan = plan_from_args(args, family);
    let seeds = match family {
        ScenarioFamily::Replay(scenario) => Seeds::One(scenario.seed(), "--replay"),
        _ => Seeds::from_args(args, plan.mutant.map(|_| MUTANT_SEEDS_USUAL))?,
    };
    let one = |what: &str| {
        seeds.single_seed().ok_or_else(|| {
            Stop::Usage(format!(
                "{what} needs a single scenario; choose one with --seed"
            ))
        })
    };
    if args.script {
        let seed = one("--script")?;
        write!(terminal, "{}", family.script_for_seed(seed, &plan)?)?;
        return Ok(Exit::Done);
    }
    if let Some(file) = &args.history {
        let seed = one("--history")?;
        let rows = export::write_history(file, &family.history_for_seed(seed, &plan)?)?;
        writeln!(
            terminal,
            "{rows} operations from seed {seed} written to {}",
            printable_path(file)
        )?;
        return Ok(Exit::Done);
    }
    if !terminal.wants_json() {
        seeds.announce_single_seed(args, terminal)?;
    }
    run_seeds(args, family, &plan, &seeds, terminal)
}

fn run_seeds(
    args: &TortureArgs,
    family: &ScenarioFamily,
    plan: &Plan,
    seeds: &Seeds,
    terminal: &mut Terminal,
) -> Result<Exit, Stop> {
    let bar = match seeds.count() {
        1 => ProgressBar::hidden(),
        _ => terminal.bar("{pos}/{len} seeds"),
    };
    bar.set_length(seeds.count());
    let interrupt = Interrupt::listen();
    let mut total = Total::start();
    let threads = args
        .threads
        .map_or_else(core_count, |threads| threads as usize);
    let runs = Runs::new(seeds.first(), seeds.count(), *plan, family.clone(), threads);
    let ended = runs.run_each_seed(&interrupt, |report| {
        total.add_report(report);
        bar.inc(1);
        if !terminal.is_stdout_terminal() && !terminal.wants_json() && total.poll_progress_due() {
            total.print_progress(terminal)?;
        }
        Ok(())
    })?;
    bar.finish_and_clear();
    if terminal.wants_json() {
        return print_summary_json(&total, seeds, ended, terminal);
    }
    total.print_summary(seeds, threads, terminal)?;
    match ended {
        RunsEnded::Interrupted => Err(Stop::Interrupted),
        RunsEnded::Broken(failure) => {
            show_failure(&failure, args, family, terminal)?;
            Ok(Exit::Failed)
        }
        RunsEnded::Differs(seed, first, second) => {
            writeln!(
                terminal,
                "{BAD}FAILED{BAD:#} seed {seed} is not deterministic: trace {first}, then {second}"
            )?;
            print_replay_command(seed, args, family, terminal)?;
            Ok(Exit::Failed)
        }
        RunsEnded::Panicked(seed, message) => {
            writeln!(
                terminal,
                "{BAD}FAILED{BAD:#} at seed {seed}: the run panicked"
            )?;
            writeln!(terminal, "{}", printable(&message))?;
            print_replay_command(seed, args, family, terminal)?;
            Ok(Exit::Failed)
        }
        RunsEnded::Held => {
            print_no_failures(plan, terminal)?;
            Ok(Exit::Done)
        }
    }
}

/// Prints the summary and the first failure as JSON. An interrupted run has neither passed nor failed.
fn print_summary_json(
    total: &Total,
    seeds: &Seeds,
    ended: RunsEnded,
    terminal: &mut Terminal,
) -> Result<Exit, Stop> {
    let mut report = total.to_json();
    let passed = matches!(ended, RunsEnded::Held);
    let is_interrupted = matches!(ended, RunsEnded::Interrupted);
    let failure = match ended {
        RunsEnded::Held | RunsEnded::Interrupted => None,
        RunsEnded::Broken(failure) => Some((failure.seed, failure.message, Some(failure.script))),
        RunsEnded::Differs(seed, first, second) => Some((
            seed,
            format!("not deterministic: trace {first}, then {second}"),
            None,
        )),
        RunsEnded::Panicked(seed, message) => {
            Some((seed, format!("the run panicked: {message}"), None))
        }
    };
    let failure = failure.map(
        |(seed, message, script)| json!({ "seed": seed, "message": message, "script": script }),
    );
    report["first_seed"] = seeds.first().into();
    report["passed"] = passed.into();
    report["failure"] = failure.into();
    terminal.print_json(&report)?;
    match is_interrupted {
        true => Err(Stop::Interrupted),
        false => Ok(Exit::from_check(passed)),
    }
}

fn print_no_failures(plan: &Plan, terminal: &mut Terminal) -> Result<(), Stop> {
    match plan.mutant {
        Some(mutant) => writeln!(
            terminal,
            "{BAD}not found{BAD:#}: no seed exposed {}; try more seeds",
            mutant.name()
        )?,
        None => writeln!(
            terminal,
            "{GOOD}passed{GOOD:#}: no guarantee was violated, and the replicas converged in every run"
        )?,
    }
    Ok(())
}

fn core_count() -> usize {
    std::thread::available_parallelism().map_or(1, usize::from)
}

fn plan_from_args(args: &TortureArgs, family: &ScenarioFamily) -> Plan {
    let usual = family.default_plan();
    Plan {
        steps: args.steps.unwrap_or(usual.steps),
        nodes: args.nodes.unwrap_or(usual.nodes),
        mutant: args.mutant,
    }
}

fn show_failure(
    failure: &Failure,
    args: &TortureArgs,
    family: &ScenarioFamily,
    terminal: &mut Terminal,
) -> Result<(), Stop> {
    writeln!(terminal, "{BAD}FAILED{BAD:#} at seed {}", failure.seed)?;
    let message = printable(&failure.message);
    // The first line is the checker's message. Any further lines are a diagram, which must not be rewrapped.
    let (words, picture) = message.split_once('\n').unwrap_or((&message, ""));
    terminal.print_prose(words)?;
    if !picture.is_empty() {
        writeln!(terminal, "{picture}")?;
    }
    print_replay_command(failure.seed, args, family, terminal)?;
    if matches!(family, ScenarioFamily::Table) {
        terminal.suggest_command(
            "or save the script and run:  ",
            "kvorum torture --replay FILE",
        )?;
    }
    writeln!(terminal)?;
    terminal.title("Script that reproduces the failure")?;
    writeln!(terminal, "{}", printable(failure.script.trim_end()))?;
    Ok(())
}

/// Prints the command that replays this seed with the same options.
fn print_replay_command(
    seed: u64,
    args: &TortureArgs,
    family: &ScenarioFamily,
    terminal: &mut Terminal,
) -> Result<(), Stop> {
    if matches!(family, ScenarioFamily::Replay(_)) {
        return Ok(());
    }
    let mut command = format!("kvorum torture --seed {seed}");
    command.push_str(&family.replay_option(seed, &plan_from_args(args, family)));
    let given = [
        ("steps", args.steps.map(|steps| steps.to_string())),
        ("nodes", args.nodes.map(|nodes| nodes.to_string())),
        ("mutant", args.mutant.map(|mutant| mutant.name().to_owned())),
    ];
    for (name, value) in given {
        if let Some(value) = value {
            command.push_str(&format!(" --{name} {value}"));
        }
    }
    terminal.suggest_command("replay it:  ", &command)
}
