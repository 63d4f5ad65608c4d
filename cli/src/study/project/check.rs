//! `kvorum project check`: builds the learner's program, checks its stages in order, and reports the result.

use std::io::Write as _;
use std::path::Path;

use kvorum_project::check::{Failure, StageChecker};
use kvorum_project::cost::CostComparison;
use kvorum_project::error::ProjectError;
use kvorum_project::stages::{ProjectStage, STAGES};
use kvorum_project::{node_to_replay, summary_lines};
use serde_json::json;

use super::progress::{record_check, record_working_time};
use super::{format_program_options, named_or_next_stage, open_workspace, project_error};
use crate::args::{ProjectCheckArgs, ProjectProgram};
use crate::console::numbers::count_with_noun;
use crate::console::terminal::{BAD, GOOD, Terminal, printable};
use crate::exit::{Exit, Stop};

/// The default number of seeds for the stage that the learner is working on.
const SEEDS: u32 = 5;

pub(super) fn check_stages(
    args: &ProjectCheckArgs,
    db: Option<&Path>,
    terminal: &mut Terminal,
) -> Result<Exit, Stop> {
    let workspace = open_workspace(args.program.dir.as_deref(), args.program.command.as_deref())?;
    let target = named_or_next_stage(args.stage, db, terminal)?;
    let spinner = terminal.spinner("Building".to_owned());
    let built = workspace.build();
    spinner.finish_and_clear();
    let mut checker = match built {
        Err(ProjectError::Build(output)) => return report_build_failure(target, &output, terminal),
        built => StageChecker::new(built.map_err(project_error)?),
    };
    let first = if args.only { target.number } else { 1 };
    let (mut stages, mut failure) = (Vec::new(), None);
    for stage in &STAGES[usize::from(first) - 1..usize::from(target.number)] {
        let seeds = args.seeds.unwrap_or(if stage.number == target.number {
            SEEDS
        } else {
            1
        });
        failure = check_seeds(&mut checker, stage, args.seed, seeds, terminal)?;
        stages.push(json!({"stage": stage.number, "seeds": seeds, "passed": failure.is_none()}));
        if let Some(failure) = &failure {
            workspace.save_failure(failure).map_err(project_error)?;
            break;
        }
    }
    let cost = failure
        .is_none()
        .then(|| checker.compare_cost(target))
        .transpose()
        .map_err(project_error)?;
    drop(checker);
    if args.json {
        let failure = failure.as_ref().map(|it| json!({
            "stage": it.stage, "scenario": it.scenario, "seed": it.seed, "rule": it.rule, "message": it.message,
            "actions": it.actions,
        }));
        terminal.print_json(&json!({
            "stage": target.number, "passed": failure.is_none(), "stages": stages, "failure": failure, "cost": cost,
        }))?;
    } else if let Some(failure) = &failure {
        print_failure(failure, &args.program, terminal)?;
    } else if let Some(cost) = &cost {
        print_cost(cost, terminal)?;
        if let Some(next) = STAGES
            .get(usize::from(target.number))
            .filter(|_| !args.only)
        {
            terminal
                .suggest_command("\nNext: ", &format!("kvorum project show {}", next.number))?;
        }
    }
    // This comes last, so that a problem with the database doesn't hide the result.
    match args.only {
        true => record_working_time(&workspace)?,
        false => record_check(
            &workspace,
            target,
            args.seed.into(),
            failure.as_ref(),
            db,
            terminal,
        )?,
    }
    Ok(Exit::from_check(failure.is_none()))
}

fn report_build_failure(
    stage: &ProjectStage,
    output: &str,
    terminal: &mut Terminal,
) -> Result<Exit, Stop> {
    if terminal.wants_json() {
        let failure = json!({"rule": "Build", "message": output});
        terminal.print_json(&json!({"stage": stage.number, "passed": false, "stages": [], "failure": failure, "cost": null}))?;
    } else {
        output
            .lines()
            .try_for_each(|line| writeln!(terminal, "{}", printable(line)))?;
    }
    Ok(Exit::Failed)
}

fn check_seeds(
    checker: &mut StageChecker,
    stage: &ProjectStage,
    first: u32,
    count: u32,
    terminal: &mut Terminal,
) -> Result<Option<Failure>, Stop> {
    let name = format!("Stage {}: {}", stage.number, stage.title());
    let spinner = terminal.spinner(name.clone());
    let found = (u64::from(first)..).take(count as usize).find_map(|seed| {
        spinner.set_message(format!("{name}, seed {seed}"));
        checker.check_stage(stage, seed).transpose()
    });
    spinner.finish_and_clear();
    let failure = found.transpose().map_err(project_error)?;
    match &failure {
        _ if terminal.wants_json() => {}
        Some(failure) => writeln!(
            terminal,
            "{BAD}FAILED{BAD:#}  {name} (seed {})",
            failure.seed
        )?,
        None => writeln!(
            terminal,
            "{GOOD}passed{GOOD:#}  {name} ({})",
            count_with_noun(count, "seed")
        )?,
    }
    terminal.flush()?;
    Ok(failure)
}

fn print_failure(
    failure: &Failure,
    program: &ProjectProgram,
    terminal: &mut Terminal,
) -> Result<(), Stop> {
    let nodes = count_with_noun(failure.trace.layout.node_count(), "node");
    terminal.title(format_args!("\nScenario: {} ({nodes})", failure.scenario))?;
    let mut next = 0;
    for at in summary_lines(failure) {
        if at > next {
            writeln!(
                terminal,
                "{:11}({}, which --json lists)",
                "",
                count_with_noun(at - next, "more line")
            )?;
        }
        writeln!(terminal, "{}", printable(&failure.actions[at]))?;
        next = at + 1;
    }
    writeln!(terminal, "\n{BAD}Broken rule: {}{BAD:#}", failure.rule)?;
    for line in failure.message.lines().map(printable) {
        match line.starts_with(' ') {
            true => writeln!(terminal, "{line}")?,
            false => terminal.print_prose(&line)?,
        }
    }
    let options = format_program_options(program.dir.as_deref(), program.command.as_deref());
    let node = node_to_replay(failure);
    let again = format!(
        "kvorum project check {} --only --seed {} --seeds 1{options}",
        failure.stage, failure.seed
    );
    terminal.suggest_command("\nRun it again: ", &again)?;
    // With --command, the failure is saved in the current folder, which may not be the nearest project.
    let dir = program
        .dir
        .as_deref()
        .or(program.command.as_ref().map(|_| Path::new(".")));
    terminal.suggest_command(
        "Play the run: ",
        &format!("kvorum project play{}", format_program_options(dir, None)),
    )?;
    terminal.suggest_command(
        "Replay a node: ",
        &format!("kvorum project replay {node}{options}"),
    )
}

fn print_cost(cost: &CostComparison, terminal: &mut Terminal) -> Result<(), Stop> {
    let heading = format!("Cost on {}", count_with_noun(cost.nodes, "node"));
    terminal.title(format_args!(
        "\n{heading:18}{:>12}{:>10}",
        "Your store", "Kvorum"
    ))?;
    for (request, yours, kvorum) in [
        ("put", cost.yours.put, cost.kvorum.put),
        ("get", cost.yours.get, cost.kvorum.get),
    ] {
        writeln!(
            terminal,
            "Messages per {request}  {:12.1}{:10.1}",
            yours.messages, kvorum.messages
        )?;
        writeln!(
            terminal,
            "Fsyncs per {request}    {:12.1}{:10.1}",
            yours.fsyncs, kvorum.fsyncs
        )?;
    }
    terminal
        .print_prose("The last column is Kvorum's own engine in Raft mode. Costs aren't graded.")
}
