//! The command-line arguments of `kvorum`. Clap uses the doc comments in this module as help text.

mod advice;
mod challenge;
#[cfg(test)]
mod conventions;
mod design;
mod engine;
mod examples;
mod exercise;
mod groups;
mod hunt;
mod interview;
mod learner;
mod lenient;
mod live;
mod project;
mod topology;

use std::path::PathBuf;

use clap::builder::styling::{AnsiColor, Styles};
use clap::{CommandFactory as _, Parser, Subcommand, ValueHint};
use kvorum_quiz::typed;

pub(crate) use advice::with_advice;
pub(crate) use challenge::ChallengeOperation;
pub(crate) use design::DesignArgs;
pub(crate) use engine::{
    ClusterArgs, LoadFormat, LoadOptions, PlacementName, RingArgs, RunArgs, SEEDS_USUAL,
    StoreOperation, TortureArgs, TourArgs,
};
pub(crate) use exercise::{ExerciseOperation, ExerciseRunArgs, Which};
pub(crate) use hunt::{HuntArgs, HuntCommand};
pub(crate) use interview::{AssistantStep, InterviewArgs};
pub(crate) use learner::{
    BookAction, BookArgs, CheatsheetArgs, EstimateArgs, LearnArgs, LintArgs, PlanArgs,
    ProgressArgs, ProgressOperation, QUESTIONS_MAX, QuizArgs, QuizCommand, ReadArgs, SimulateArgs,
    SpeakArgs,
};
pub(crate) use live::{
    BackupArgs, DataArgs, FaultArgs, MemberAction, MemberArgs, RestoreArgs, ServeArgs,
    ServeNodeArgs, TopArgs,
};
pub(crate) use project::{
    ProjectArgs, ProjectCheckArgs, ProjectCommand, ProjectNodeArgs, ProjectProgram,
    ProjectServeArgs,
};
pub(crate) use topology::{Joiner, PlanTopologyArgs, parse_node_id, parse_weight};

use self::lenient::Lenient;
use crate::exit::EXIT_CODES_HELP;

pub(crate) const STYLES: Styles = Styles::styled()
    .header(AnsiColor::Yellow.on_default().bold())
    .usage(AnsiColor::Yellow.on_default().bold())
    .literal(AnsiColor::Cyan.on_default())
    .placeholder(AnsiColor::Green.on_default());

/// The version of this release.
pub const RELEASE: &str = env!("CARGO_PKG_VERSION");

/// Prepare for the "design a distributed key-value store" interview.
///
/// With no command, Kvorum plays the course in the terminal. Press Enter to
/// continue on the path, or type a unit's number.
#[derive(Debug, Parser)]
#[command(name = "kvorum", version, styles = STYLES, max_term_width = 80, after_help = EXIT_CODES_HELP)]
pub(crate) struct CommandLine {
    /// The progress database to use [default: record.sqlite in your data folder]
    #[arg(long, global = true, help_heading = "Global options", env = "KVORUM_DB", hide_env_values = true, value_name = "FILE", value_hint = ValueHint::FilePath)]
    pub db: Option<PathBuf>,
    /// The subcommand to run.
    #[command(subcommand)]
    pub command: Option<CliCommand>,
}

/// The subcommands. `groups.rs` says where `--help` lists each.
#[derive(Debug, Subcommand)]
pub(crate) enum CliCommand {
    /// Open the course in your browser
    Learn(LearnArgs),
    /// Read a lesson or a topic in the terminal
    Read(ReadArgs),
    /// Spread the path over the days until your interview
    Plan(PlanArgs),
    /// Fix a failing store, solve a puzzle, or draw a store from memory
    #[command(subcommand, after_help = challenge::CHALLENGE_HELP)]
    Challenge(ChallengeOperation),
    /// Answer quiz questions, with spaced repetition
    Quiz(QuizArgs),
    /// Practice answering interview questions aloud
    Speak(SpeakArgs),
    /// Solve coding exercises in Python or Java
    #[command(subcommand, after_help = EXIT_CODES_HELP)]
    Exercise(ExerciseOperation),
    Project(ProjectArgs),
    /// Write a script that exposes the bug in a broken cluster
    Hunt(HuntArgs),
    /// Take a mock interview that tests your design under faults
    Interview(InterviewArgs),
    /// Show, export, import, reset or check your progress
    Progress(ProgressArgs),
    /// Print the cheat sheet for one lesson or the whole course
    Cheatsheet(CheatsheetArgs),
    /// Watch a cluster survive a failure (about 15 seconds)
    Tour(TourArgs),
    /// Run a scenario script and check its expected results
    Run(RunArgs),
    /// Control a simulated cluster interactively
    Cluster(ClusterArgs),
    /// Draw the hash ring and compare partitioning strategies
    Ring(RingArgs),
    /// Show how much data moves when nodes join or leave
    PlanTopology(PlanTopologyArgs),
    /// Estimate how many nodes a workload needs
    Estimate(Box<EstimateArgs>),
    Design(DesignArgs),
    /// Test the simulated cluster with random workloads and faults
    Torture(TortureArgs),
    /// Start a real cluster that Redis clients can connect to
    Serve(ServeArgs),
    /// Monitor the nodes of a running cluster
    Top(TopArgs),
    /// Inject crashes, network partitions or clock skew
    Fault(FaultArgs),
    /// Add, remove or replace a node of a running cluster
    Node(MemberArgs),
    /// Save a cluster's data to a file
    Backup(BackupArgs),
    /// Create a new cluster from a backup file
    Restore(RestoreArgs),
    /// Load, inspect or repair a key-value store on disk
    #[command(subcommand, after_help = EXIT_CODES_HELP)]
    Store(StoreOperation),
    /// Build the course as a static website
    Book(BookArgs),
    /// Print a shell completion script
    Completions(CompletionsArgs),
    /// Show the manual page, or write all pages to a folder
    Man(ManArgs),
    /// Run as an mdBook preprocessor (called by mdBook)
    #[command(hide = true)]
    MdbookPreprocess(PreprocessArgs),
    /// Run one node of a live cluster (called by `kvorum serve`)
    #[command(hide = true)]
    ServeNode(ServeNodeArgs),
    /// Answer requests about designs (called by the Java library)
    #[command(hide = true)]
    DesignCalls,
}

impl CliCommand {
    /// Returns whether the terminal should print reports as JSON. The other commands read their own `--json` option.
    pub(crate) fn wants_json(&self) -> bool {
        use StoreOperation::{Compact, Repair, Stats, Verify};
        match self {
            Self::Hunt(args) => args.json,
            Self::Top(args) => args.json,
            Self::Fault(args) => args.json,
            Self::Exercise(
                ExerciseOperation::List { json, .. } | ExerciseOperation::Lint { json, .. },
            ) => *json,
            Self::Store(Compact(args) | Repair(args) | Stats(args) | Verify(args)) => args.json,
            Self::Challenge(
                ChallengeOperation::List { json } | ChallengeOperation::Check { json, .. },
            ) => *json,
            Self::Design(args) => args.json,
            Self::Estimate(args) => args.json,
            Self::Interview(args) => args.json,
            Self::Torture(args) => args.json,
            Self::Project(args) => match &args.command {
                ProjectCommand::List { json } | ProjectCommand::Replay { json, .. } => *json,
                ProjectCommand::Check(args) => args.json,
                ProjectCommand::Serve(args) => args.json,
                _ => false,
            },
            _ => false,
        }
    }
}

/// `kvorum completions`
#[derive(Clone, Debug, clap::Args)]
pub(crate) struct CompletionsArgs {
    /// The shell to generate completions for
    #[arg(value_parser = Lenient(clap::value_parser!(clap_complete::Shell)))]
    pub shell: clap_complete::Shell,
}

/// `kvorum man`
#[derive(Clone, Debug, clap::Args)]
#[command(after_help = EXIT_CODES_HELP)]
pub(crate) struct ManArgs {
    /// Write one page per command into this folder
    #[arg(long, value_name = "FOLDER", value_hint = ValueHint::DirPath)]
    pub out: Option<PathBuf>,
}

/// `kvorum mdbook-preprocess`
#[derive(Clone, Debug, clap::Args)]
pub(crate) struct PreprocessArgs {
    /// As mdBook calls it: `supports RENDERER`, or nothing
    pub args: Vec<String>,
}

/// Returns the full clap command, including the hidden subcommands.
#[must_use]
pub fn command() -> clap::Command {
    groups::with_grouped_help(add_examples("", CommandLine::command()))
}

/// Adds the examples to the command at `path` and to all its subcommands, and hides those for the course's authors.
fn add_examples(path: &str, command: clap::Command) -> clap::Command {
    let is_hidden = command.is_hide_set() || groups::AUTHOR_COMMANDS.contains(&path);
    let command = examples::append_examples(path, command).hide(is_hidden);
    command.mut_subcommands(|subcommand| {
        let path = format!("{path} {}", subcommand.get_name());
        add_examples(path.trim_start(), subcommand)
    })
}

/// Returns the clap command without the hidden top-level subcommands, which only other programs call.
#[must_use]
pub fn public_command() -> clap::Command {
    let whole = add_examples("", CommandLine::command());
    let mut public = clap::Command::new("kvorum")
        .version(RELEASE)
        .styles(STYLES)
        .max_term_width(80)
        .after_help(whole.get_after_help().cloned().unwrap_or_default())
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
    groups::with_grouped_help(public)
}

/// Parses a count between 1 and `most`.
fn parse_count(text: &str, most: usize) -> Result<usize, String> {
    to_bounded_count(typed::parse_count(text)?, most)
}

/// Checks that `number` is an integer between 1 and `most`, and converts it.
fn to_bounded_count(number: f64, most: usize) -> Result<usize, String> {
    let is_within = number.fract() == 0.0 && (1.0..=most as f64).contains(&number);
    match is_within {
        true => Ok(number as usize),
        false => Err(format!("{number} is not a whole number from 1 to {most}")),
    }
}

#[cfg(test)]
mod tests {
    use clap::CommandFactory as _;

    #[test]
    fn the_commands_are_consistent() {
        super::CommandLine::command().debug_assert();
        super::public_command().debug_assert();
    }

    #[test]
    fn public_help_matches_the_help_of_the_full_command_definition() {
        let help = |mut command: clap::Command| command.render_long_help().to_string();
        assert_eq!(help(super::public_command()), help(super::command()));
    }

    #[test]
    fn the_help_describes_the_main_commands_and_names_every_other_one() {
        use super::groups::{MAIN_COMMANDS, OTHER_COMMANDS};
        let help = super::command().render_help().to_string();
        let (main, others) = help.split_once("More commands:").expect(&help);
        let public = super::public_command();
        for name in MAIN_COMMANDS {
            let about = public.find_subcommand(name).and_then(|it| it.get_about());
            let line = format!("\n  {name:10}  {}\n", about.expect(name));
            assert!(main.contains(&line), "{line}");
        }
        let mut listed = MAIN_COMMANDS.to_vec();
        for (_, names) in OTHER_COMMANDS {
            assert!(others.contains(&names.join(", ")), "{help}");
            listed.extend(names);
        }
        let mut all = Vec::from_iter(public.get_subcommands().map(clap::Command::get_name));
        listed.sort_unstable();
        all.sort_unstable();
        assert_eq!(listed, all);
    }

    #[test]
    fn the_authors_commands_work_but_the_learners_help_omits_them() {
        for path in super::groups::AUTHOR_COMMANDS {
            let (parent, name) = path.split_once(' ').expect(path);
            let mut root = super::command();
            let help = root.find_subcommand_mut(parent).expect(path);
            let help = help.render_long_help().to_string();
            assert!(!help.contains(&format!("\n  {name} ")), "{help}");
            assert!(root.try_get_matches_from(["kvorum", parent, name]).is_ok());
        }
    }
}
