//! What can be typed after `kvorum`. The doc comments here are the help texts.

mod engine;
mod exercise;
mod hunt;
mod interview;
mod learner;
mod live;
mod topology;

use std::path::PathBuf;

use clap::builder::styling::{AnsiColor, Styles};
use clap::{CommandFactory as _, Parser, Subcommand, ValueHint};
use kvorum_quiz::typed;

pub use engine::{
    ClusterArgs, PlacementName, RingArgs, RunArgs, SEEDS_USUAL, StoreAction, StoreArgs,
    TortureArgs, TourArgs,
};
pub use exercise::{ExerciseArgs, ExerciseCommand, Which};
pub use hunt::{HuntArgs, HuntCommand};
pub use interview::InterviewArgs;
pub use learner::{
    BookAction, BookArgs, CheatsheetArgs, EstimateArgs, LearnArgs, LintArgs, PlanArgs,
    ProgressAction, ProgressArgs, QUESTIONS_MAX, QuizArgs, QuizCommand, ReadArgs, RecordAction,
    RecordArgs, SimulateArgs, SpeakArgs,
};
pub use live::{DataArgs, FaultArgs, ServeArgs, ServeNodeArgs, TopArgs};
pub use topology::{Joiner, PlanTopologyArgs};
pub(crate) use topology::{node, weight};

use crate::exit::EXIT_CODES_HELP;

const STYLES: Styles = Styles::styled()
    .header(AnsiColor::Yellow.on_default().bold())
    .usage(AnsiColor::Yellow.on_default().bold())
    .literal(AnsiColor::Cyan.on_default())
    .placeholder(AnsiColor::Green.on_default());

/// This release.
pub const RELEASE: &str = env!("CARGO_PKG_VERSION");

/// A distributed key-value store that you learn by running, breaking and rebuilding it.
///
/// Without a command it shows today's plan, and does its next step when you press
/// Enter.
#[derive(Debug, Parser)]
#[command(name = "kvorum", version, styles = STYLES, max_term_width = 80, after_help = EXIT_CODES_HELP)]
pub struct Args {
    /// Where your answers are recorded [default: record.sqlite in your data folder]
    #[arg(long, global = true, help_heading = "For every command", env = "KVORUM_DB", hide_env_values = true, value_name = "FILE", value_hint = ValueHint::FilePath)]
    pub db: Option<PathBuf>,
    /// What to do.
    #[command(subcommand)]
    pub command: Option<Command>,
}

/// The commands.
#[derive(Debug, Subcommand)]
pub enum Command {
    /// See a cluster live through a failure, in about 15 seconds
    Tour(TourArgs),
    /// Run a scenario script, and check what it expects
    Run(RunArgs),
    /// Type scenario lines into a cluster of your own
    Cluster(ClusterArgs),
    /// Draw the hash ring, and compare ways to place keys
    Ring(RingArgs),
    /// Show what a join, a leave or another change of members would move
    PlanTopology(PlanTopologyArgs),
    /// Fill a store on your disk, and look after its folder
    Store(StoreArgs),
    /// Run a cluster of real processes, for any Redis client
    Serve(ServeArgs),
    /// Show what each node of a live cluster does
    Top(TopArgs),
    /// Kill nodes of a live cluster, cut its links, set its clocks wrong
    Fault(FaultArgs),
    /// Answer questions; predictions are checked by running them
    Quiz(QuizArgs),
    /// Answer an interviewer's questions aloud, in a minute each, and compare
    Speak(SpeakArgs),
    /// Take a mock interview: your answers are followed up, and your design is run
    Interview(InterviewArgs),
    /// Build parts of the store yourself, in Python or Java, and have them checked
    Exercise(ExerciseArgs),
    /// Find the bug of a broken cluster: write the script that brings it to light
    Hunt(HuntArgs),
    /// Read the course in your browser, with live labs
    Learn(LearnArgs),
    /// Read a lesson here in the terminal, its labs run
    Read(ReadArgs),
    /// Say what to do today: reading, questions, exercises and speaking, in the minutes that you have
    Plan(PlanArgs),
    /// Show how ready you are, lesson by lesson; export, import or reset it
    Progress(ProgressArgs),
    /// Look after the file of your record
    Record(RecordArgs),
    /// Print a lesson's cheat sheet, or the one for all of them
    Cheatsheet(CheatsheetArgs),
    /// From a workload to a number of nodes, each formula shown
    Estimate(Box<EstimateArgs>),
    /// Build the book as plain pages
    Book(BookArgs),
    /// Run random workloads under random faults, and check every run
    Torture(TortureArgs),
    /// Print the completion script of your shell
    Completions(CompletionsArgs),
    /// Print the manual page, or write all of them into a folder
    Man(ManArgs),
    /// Serve mdBook as a preprocessor: the course's book calls this
    #[command(hide = true)]
    MdbookPreprocess(PreprocessArgs),
    /// Be one node of a live cluster: `kvorum serve` calls this
    #[command(hide = true)]
    ServeNode(ServeNodeArgs),
}
/// `kvorum completions`
#[derive(Clone, Debug, clap::Args)]
#[command(after_help = COMPLETIONS_HELP)]
pub struct CompletionsArgs {
    /// The shell
    #[arg(value_enum)]
    pub shell: clap_complete::Shell,
}

const COMPLETIONS_HELP: &str = "\
For bash:  kvorum completions bash > ~/.local/share/bash-completion/completions/kvorum
For zsh:   kvorum completions zsh > ~/.zfunc/_kvorum    (with ~/.zfunc in fpath)
For fish:  kvorum completions fish > ~/.config/fish/completions/kvorum.fish";

/// `kvorum man`
#[derive(Clone, Debug, clap::Args)]
#[command(after_help = EXIT_CODES_HELP)]
pub struct ManArgs {
    /// Write one page per command into this folder
    #[arg(long, value_name = "FOLDER", value_hint = ValueHint::DirPath)]
    pub out: Option<PathBuf>,
}

/// `kvorum mdbook-preprocess`
#[derive(Clone, Debug, clap::Args)]
pub struct PreprocessArgs {
    /// As mdBook calls it: `supports RENDERER`, or nothing
    pub args: Vec<String>,
}

/// The command as people use it: without the subcommands that only programs call.
#[must_use]
pub fn public_command() -> clap::Command {
    let whole = Args::command();
    let mut public = clap::Command::new("kvorum")
        .version(RELEASE)
        .styles(STYLES)
        .max_term_width(80)
        .after_help(EXIT_CODES_HELP)
        .args(whole.get_arguments())
        .subcommands(
            whole
                .get_subcommands()
                .filter(|command| !command.is_hide_set()),
        );
    if let Some(about) = whole.get_about() {
        public = public.about(about.clone());
    }
    if let Some(about) = whole.get_long_about() {
        public = public.long_about(about.clone());
    }
    public
}

/// A count from 1 to `most`.
fn within(text: &str, most: usize) -> Result<usize, String> {
    whole(typed::count(text)?, most)
}

/// A number that was read, if it is a whole one from 1 to `most`.
fn whole(number: f64, most: usize) -> Result<usize, String> {
    let is_within = number.fract() == 0.0 && (1.0..=most as f64).contains(&number);
    match is_within {
        true => Ok(number as usize),
        false => Err(format!("{number} is not in 1..={most}")),
    }
}

#[cfg(test)]
mod tests {
    use clap::CommandFactory as _;

    #[test]
    fn the_commands_are_consistent() {
        super::Args::command().debug_assert();
        super::public_command().debug_assert();
    }

    #[test]
    fn the_readme_lists_the_commands_as_their_help_does() {
        let public = super::public_command();
        let row = |command: &clap::Command| {
            let about = command.get_about().map(ToString::to_string);
            format!(
                "| `kvorum {}` | {} |\n",
                command.get_name(),
                about.unwrap_or_default()
            )
        };
        let table: String = public.get_subcommands().map(row).collect();
        let readme = include_str!("../../README.md");
        assert!(
            readme.contains(&table),
            "README.md is to have this table:\n{table}"
        );
    }

    #[test]
    fn people_see_the_same_help_without_the_hidden_commands() {
        let help = |mut command: clap::Command| command.render_long_help().to_string();
        assert_eq!(help(super::public_command()), help(super::Args::command()));
    }
}
