//! Routes a parsed command line to the function that implements the subcommand.

use std::path::Path;

use kvorum_design_check::check_random_runs_variable;

use crate::args::{CliCommand, QuizCommand};
use crate::console::terminal::Terminal;
use crate::exit::{Exit, Stop};
use crate::experiment::{design, design_api, estimate, repl, ring, run, topology, torture, tour};
use crate::other::{completions, man};
use crate::study::{
    challenge, cheatsheet, exercise, hunt, interview, learn, plan, progress, project, quiz, read,
    record, scenario_folder, speak, welcome,
};
use crate::{live, store};

/// Runs the requested subcommand. Without a subcommand, plays the path.
///
/// # Errors
/// Returns the subcommand's error.
pub(crate) fn run_command(
    command: Option<&CliCommand>,
    db: Option<&Path>,
    terminal: &mut Terminal,
) -> Result<Exit, Stop> {
    check_random_runs_variable().map_err(Stop::Usage)?;
    let Some(command) = command else {
        return welcome::welcome(db, terminal);
    };
    terminal.set_json(command.wants_json());
    scenario_folder::load_scenarios(match command {
        CliCommand::Interview(args) if args.copy_scenario.is_none() => {
            args.own.scenario_folder.as_deref()
        }
        CliCommand::Design(args) => args.own.scenario_folder.as_deref(),
        CliCommand::Learn(args) => args.own.scenario_folder.as_deref(),
        _ => None,
    })?;
    match command {
        CliCommand::Tour(tour) => tour::tour(tour, terminal),
        CliCommand::Run(run) => run::run(run, terminal),
        CliCommand::Cluster(cluster) => repl::cluster(
            cluster,
            record::sibling_path(db, repl::HISTORY_FILE),
            terminal,
        ),
        CliCommand::Ring(ring) => ring::ring(ring, terminal),
        CliCommand::PlanTopology(plan) => topology::plan(plan, terminal),
        CliCommand::Store(store) => store::run_store(store, terminal),
        CliCommand::Serve(args) => live::serve::serve(&live::mode::apply_mode(args)?, terminal),
        CliCommand::ServeNode(args) => live::serve::serve_node(args),
        CliCommand::DesignCalls => design_api::serve_design_calls(),
        CliCommand::Top(args) => live::top::top(args, terminal),
        CliCommand::Fault(args) => live::fault::fault(args, terminal),
        CliCommand::Node(args) => live::members::change_membership(args, terminal),
        CliCommand::Backup(args) => live::backup::backup(args, terminal),
        CliCommand::Restore(args) => live::backup::run_restore(args, terminal),
        CliCommand::Quiz(quiz) => match &quiz.command {
            Some(QuizCommand::Lint(lint)) => quiz::lint::lint(lint, terminal),
            Some(QuizCommand::Simulate(args)) => quiz::simulate::simulate(args, terminal),
            None => quiz::run_quiz(quiz, db, terminal),
        },
        CliCommand::Challenge(args) => challenge::run_challenge(args, db, terminal),
        CliCommand::Speak(args) => speak::speak(args, db, terminal),
        CliCommand::Interview(args) => match &args.copy_scenario {
            Some(folder) => {
                scenario_folder::copy_scenario(args.scenario.as_deref(), folder, terminal)
            }
            None => interview::interview(args, db, terminal),
        },
        CliCommand::Exercise(args) => exercise::run_exercise(args, db, terminal),
        CliCommand::Project(args) => project::run(args, db, terminal),
        CliCommand::Design(args) => design::run_design_command(args, db, terminal),
        CliCommand::Hunt(args) if args.json && args.command.is_some() => Err(Stop::Usage(
            "--json can't be used with a subcommand of hunt; remove it".to_owned(),
        )),
        CliCommand::Hunt(args) => hunt::hunt(args, db, terminal),
        CliCommand::Progress(progress) => progress::run_progress(progress, db, terminal),
        CliCommand::Read(read) => read::read(read, terminal),
        CliCommand::Plan(plan) => plan::run_plan(plan, db, terminal),
        CliCommand::Cheatsheet(sheet) => cheatsheet::print(sheet, terminal),
        CliCommand::Estimate(inputs) => estimate::run_estimate(inputs, terminal),
        CliCommand::Book(book) => learn::book(book, terminal),
        CliCommand::Learn(args) => learn::learn(args, db.map(Path::to_path_buf), terminal),
        CliCommand::Torture(torture) => torture::run_torture(torture, terminal),
        CliCommand::Completions(completions) => completions::completions(completions, terminal),
        CliCommand::Man(man) => man::man(man, terminal),
        CliCommand::MdbookPreprocess(preprocess) => learn::mdbook_preprocess(preprocess),
    }
}
