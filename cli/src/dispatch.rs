//! Routes a parsed command line to the function that implements the subcommand.

use crate::args::{Args, Command, QuizCommand};
use crate::console::terminal::Terminal;
use crate::exit::{Exit, Stop};
use crate::experiment::{estimate, repl, ring, run, topology, torture, tour};
use crate::other::{completions, man};
use crate::study::{
    cheatsheet, exercise, hunt, interview, learn, maintenance, plan, progress, quiz, read, record,
    speak, welcome,
};
use crate::{live, store};

/// Runs the requested subcommand. Without a subcommand, shows the welcome screen with the learner's progress.
///
/// # Errors
/// Returns the subcommand's error.
pub fn dispatch(args: &Args, terminal: &mut Terminal) -> Result<Exit, Stop> {
    let db = args.db.as_deref();
    match &args.command {
        None => welcome::welcome(db, terminal),
        Some(Command::Tour(tour)) => tour::tour(tour, terminal),
        Some(Command::Run(run)) => run::run(run, terminal),
        Some(Command::Cluster(cluster)) => repl::cluster(
            cluster,
            record::sibling_path(db, repl::HISTORY_FILE),
            terminal,
        ),
        Some(Command::Ring(ring)) => ring::ring(ring, terminal),
        Some(Command::PlanTopology(plan)) => topology::plan(plan, terminal),
        Some(Command::Store(store)) => store::store(store, terminal),
        Some(Command::Serve(args)) => live::serve::serve(args, terminal),
        Some(Command::ServeNode(args)) => live::serve::serve_node(args),
        Some(Command::Top(args)) => live::top::top(args, terminal),
        Some(Command::Fault(args)) => live::fault::fault(args, terminal),
        Some(Command::Node(args)) => live::members::change_membership(args, terminal),
        Some(Command::Backup(args)) => live::backup::backup(args, terminal),
        Some(Command::Restore(args)) => live::backup::restore(args, terminal),
        Some(Command::Quiz(quiz)) => match &quiz.command {
            Some(QuizCommand::Lint(lint)) => quiz::lint::lint(lint, terminal),
            Some(QuizCommand::Simulate(args)) => quiz::simulate::simulate(args, terminal),
            None => quiz::quiz(quiz, db, terminal),
        },
        Some(Command::Speak(args)) => speak::speak(args, db, terminal),
        Some(Command::Interview(args)) => interview::interview(args, db, terminal),
        Some(Command::Exercise(args)) => exercise::exercise(args, db, terminal),
        Some(Command::Hunt(args)) => hunt::hunt(args, db, terminal),
        Some(Command::Progress(progress)) => progress::progress(progress, db, terminal),
        Some(Command::Read(read)) => read::read(read, terminal),
        Some(Command::Plan(plan)) => plan::plan(plan, db, terminal),
        Some(Command::Record(action)) => {
            maintenance::check_or_rebuild_database(action, db, terminal)
        }
        Some(Command::Cheatsheet(sheet)) => cheatsheet::print(sheet, terminal),
        Some(Command::Estimate(inputs)) => estimate::estimate(inputs, terminal),
        Some(Command::Book(book)) => learn::book(book, terminal),
        Some(Command::Learn(learn)) => learn::learn(learn, args.db.clone(), terminal),
        Some(Command::Torture(torture)) => torture::torture(torture, terminal),
        Some(Command::Completions(completions)) => completions::completions(completions, terminal),
        Some(Command::Man(man)) => man::man(man, terminal),
        Some(Command::MdbookPreprocess(preprocess)) => learn::mdbook_preprocess(preprocess),
    }
}
