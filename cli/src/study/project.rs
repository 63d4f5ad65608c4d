//! `kvorum project`: the learner builds one key-value store in eight stages.

mod check;
mod progress;
mod replay;

use std::io::Write as _;
use std::path::Path;

use kvorum_project::error::ProjectError;
use kvorum_project::stages::{ProjectStage, STAGES};
use kvorum_project::workspace::Workspace;
use kvorum_quiz::exercise::project_stage_item_id;
use serde_json::json;

use crate::args::{ProjectArgs, ProjectCommand, ProjectServeArgs};
use crate::console::markdown;
use crate::console::name::{list_commands, quoted};
use crate::console::terminal::{GOOD, Terminal, printable};
use crate::exit::{Exit, Stop};
use crate::experiment::play::show_page;
use crate::live;
use crate::study::exercise::{CourseLearner, display_path, working_directory};

/// Runs a subcommand of `kvorum project`.
pub(crate) fn run(
    args: &ProjectArgs,
    db: Option<&Path>,
    terminal: &mut Terminal,
) -> Result<Exit, Stop> {
    match &args.command {
        ProjectCommand::Start { language, dir } => create_project(language, dir, terminal),
        ProjectCommand::List { json } => list_stages(*json, db, terminal),
        ProjectCommand::Show { page: Some(page) } => print_markdown(page, terminal),
        ProjectCommand::Show { page: None } => print_markdown(
            named_or_next_stage(None, db, terminal)?.text_without_hints(),
            terminal,
        ),
        ProjectCommand::Hint { stage, dir } => {
            let stage = named_or_next_stage(*stage, db, terminal)?;
            let workspace = open_workspace(dir.as_deref(), None)?;
            progress::record_working_time(&workspace)?;
            let hints = workspace.reveal_hint(stage).map_err(project_error)?;
            terminal.title(format_args!(
                "Stage {}: {} of {} hints\n",
                stage.number,
                hints.len(),
                stage.hints().len()
            ))?;
            let items = (1..)
                .zip(hints)
                .map(|(number, hint)| format!("{number}. {hint}\n"));
            print_markdown(&String::from_iter(items), terminal)
        }
        ProjectCommand::Check(args) => check::check_stages(args, db, terminal),
        ProjectCommand::Play { dir, html } => {
            play_failure(dir.as_deref(), html.as_deref(), terminal)
        }
        ProjectCommand::Serve(args) => serve(args, db, terminal),
        ProjectCommand::ServeNode(args) => live::project::run_node(args),
        ProjectCommand::Replay {
            inputs,
            program,
            attach,
            json,
        } => replay::replay_node(inputs, program, *attach, *json, terminal),
    }
}

pub(crate) fn project_error(error: ProjectError) -> Stop {
    match error {
        ProjectError::Environment(message) => Stop::Environment(message),
        other => Stop::Usage(other.to_string()),
    }
}

/// Opens `dir`. Without it, opens the nearest project, or the current folder if there is a command or no project.
pub(crate) fn open_workspace(dir: Option<&Path>, command: Option<&str>) -> Result<Workspace, Stop> {
    let current = working_directory()?;
    let nearest = Workspace::locate(&current).filter(|_| command.is_none());
    Workspace::open(dir.or(nearest.as_deref()).unwrap_or(&current), command).map_err(project_error)
}

/// Returns the options that select the same program, for a suggested command.
fn format_program_options(dir: Option<&Path>, command: Option<&str>) -> String {
    let dir = dir.map(|dir| format!(" --dir {}", quoted(&dir.to_string_lossy())));
    let command = command.map(|command| format!(" --command {}", quoted(command)));
    dir.into_iter().chain(command).collect()
}

fn has_passed(learner: &CourseLearner, stage: &ProjectStage) -> bool {
    learner.has_passed(&project_stage_item_id(stage.number))
}

/// Returns `stage`, or else the first stage that the learner hasn't passed, or else the last.
fn named_or_next_stage(
    stage: Option<&'static ProjectStage>,
    db: Option<&Path>,
    terminal: &mut Terminal,
) -> Result<&'static ProjectStage, Stop> {
    if let Some(stage) = stage {
        return Ok(stage);
    }
    let learner = CourseLearner::load(db, terminal)?;
    let [.., last] = &STAGES;
    Ok(STAGES
        .iter()
        .find(|stage| !has_passed(&learner, stage))
        .unwrap_or(last))
}

fn print_markdown(text: &str, terminal: &mut Terminal) -> Result<Exit, Stop> {
    let page = markdown::render(text, terminal.columns());
    write!(terminal, "{page}")?;
    Ok(Exit::Done)
}

fn create_project(language: &str, dir: &Path, terminal: &mut Terminal) -> Result<Exit, Stop> {
    let workspace = Workspace::create(dir, language).map_err(project_error)?;
    progress::record_working_time(&workspace)?;
    writeln!(
        terminal,
        "Your program starts in {}.\n",
        printable(&display_path(&workspace.main_file()))
    )?;
    let is_nearest =
        Workspace::locate(&working_directory()?).as_deref() == Some(workspace.folder());
    let check = format!(
        "kvorum project check 1{}",
        format_program_options((!is_nearest).then_some(dir), None)
    );
    let next = [
        ("kvorum project show protocol", "explains how a node works"),
        ("kvorum project show 1", "describes the first stage"),
        (check.as_str(), "tests your program"),
    ];
    list_commands(&next, terminal)?;
    Ok(Exit::Done)
}

fn play_failure(
    dir: Option<&Path>,
    html: Option<&Path>,
    terminal: &mut Terminal,
) -> Result<Exit, Stop> {
    let failure = open_workspace(dir, None)?
        .last_failure()
        .map_err(project_error)?;
    let path = show_page(
        &kvorum_book::project_player_page(&failure),
        html,
        html.is_none(),
    )?;
    writeln!(terminal, "player  {path}")?;
    Ok(Exit::Done)
}

fn serve(
    args: &ProjectServeArgs,
    db: Option<&Path>,
    terminal: &mut Terminal,
) -> Result<Exit, Stop> {
    let workspace = open_workspace(args.program.dir.as_deref(), args.program.command.as_deref())?;
    let stage = match args.stage {
        Some(stage) => stage,
        None => {
            let learner = CourseLearner::load(db, terminal)?;
            STAGES
                .iter()
                .rfind(|stage| has_passed(&learner, stage))
                .unwrap_or(&STAGES[0])
        }
    };
    let spinner = terminal.spinner("Building".to_owned());
    let built = workspace.build();
    spinner.finish_and_clear();
    live::project::serve(args, stage.number, &built.map_err(project_error)?, terminal)
}

fn list_stages(as_json: bool, db: Option<&Path>, terminal: &mut Terminal) -> Result<Exit, Stop> {
    let learner = CourseLearner::load(db, terminal)?;
    if as_json {
        let stages = STAGES.iter().map(|stage| json!({
            "stage": stage.number, "title": stage.title(), "lesson": stage.lesson, "minutes": stage.minutes,
            "passed": has_passed(&learner, stage),
        }));
        terminal.print_json(&json!({"stages": Vec::from_iter(stages)}))?;
        return Ok(Exit::Done);
    }
    terminal.title("Build your own store\n")?;
    for stage in &STAGES {
        write!(
            terminal,
            "  {}  {:36} lesson {}  {:3} min",
            stage.number,
            stage.title(),
            stage.lesson,
            stage.minutes
        )?;
        if has_passed(&learner, stage) {
            write!(terminal, "  {GOOD}passed{GOOD:#}")?;
        }
        writeln!(terminal)?;
    }
    let next = match STAGES.iter().find(|stage| !has_passed(&learner, stage)) {
        Some(stage) if stage.number == 1 && Workspace::locate(&working_directory()?).is_none() => {
            "start".to_owned()
        }
        Some(stage) => format!("show {}", stage.number),
        None => "serve".to_owned(),
    };
    terminal.suggest_command("\nNext: ", &format!("kvorum project {next}"))?;
    Ok(Exit::Done)
}
