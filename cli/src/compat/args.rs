//! The released argument types that lack some of today's commands or options. Programs construct and match them, so
//! they never change. `convert.rs` turns them into the types that the command runs.

use std::path::PathBuf;

use clap::CommandFactory as _;
use clap::{Parser, Subcommand, ValueHint};
use kvorum_lessons::exercise::Language;

use crate::args::{
    BackupArgs, BookArgs, CheatsheetArgs, ClusterArgs, CompletionsArgs, DesignArgs, EstimateArgs,
    ExerciseRunArgs, FaultArgs, Folder, HuntArgs, InterviewArgs, LearnArgs, LoadOptions, ManArgs,
    MemberArgs, PlanArgs, PlanTopologyArgs, PreprocessArgs, ProjectArgs, QuizArgs, ReadArgs,
    RestoreArgs, RingArgs, RunArgs, STYLES, ServeArgs, ServeNodeArgs, SpeakArgs, TopArgs,
    TortureArgs, TourArgs, Which, language_parser,
};
use crate::exit::EXIT_CODES_HELP;
use crate::topic::parse_lesson_number;

/// Prepare for the "design a distributed key-value store" interview.
///
/// With no command, Kvorum plays the course in the terminal. Press Enter to
/// continue on the path, or type a unit's number.
#[derive(Debug, Parser)]
#[command(name = "kvorum", version, styles = STYLES, max_term_width = 80, after_help = EXIT_CODES_HELP)]
#[command(subcommands = [DesignArgs::command(), ProjectArgs::command()])]
pub struct Args {
    /// The progress database to use [default: record.sqlite in your data folder]
    #[arg(long, global = true, help_heading = "Global options", env = "KVORUM_DB", hide_env_values = true, value_name = "FILE", value_hint = ValueHint::FilePath)]
    pub db: Option<PathBuf>,
    /// The subcommand to run.
    #[command(subcommand)]
    pub command: Option<Command>,
}

/// The subcommands.
#[derive(Debug, Subcommand)]
pub enum Command {
    /// Open the course in your browser
    Learn(LearnArgs),
    /// Read a lesson in the terminal
    Read(ReadArgs),
    /// Spread the path over the days until your interview
    Plan(PlanArgs),
    /// Answer quiz questions, with spaced repetition
    Quiz(QuizArgs),
    /// Practice answering interview questions aloud
    Speak(SpeakArgs),
    /// Solve coding exercises in Python or Java
    Exercise(ExerciseArgs),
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
    Store(StoreArgs),
    /// The old name of `kvorum progress check` and `kvorum progress rebuild`
    #[command(hide = true)]
    Record(RecordArgs),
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
}

/// `kvorum exercise`
#[derive(Clone, Debug, clap::Args)]
#[command(after_help = EXIT_CODES_HELP)]
pub struct ExerciseArgs {
    /// The subcommand to run.
    #[command(subcommand)]
    pub command: ExerciseCommand,
}

/// The subcommands of `kvorum exercise`.
#[derive(Clone, Debug, Subcommand)]
pub enum ExerciseCommand {
    /// List the exercises, your progress and what to do next
    List {
        /// Filter by lesson (a number or name), keyword (such as `quorum`) or status (`passed`, `begun` or `open`)
        #[arg(value_name = "WORD")]
        filter: Vec<String>,
    },
    /// Create the starter file in the kvorum-exercises folder. Existing files are kept
    Start {
        /// The number or name of the exercise, such as 2.1 or `ring`
        exercise: String,
        /// The programming language. The default is the language that you used last. The first time, it is Python, or
        /// Java if you run Kvorum from the JAR
        #[arg(long, value_parser = language_parser())]
        lang: Option<Language>,
    },
    /// Test your solution and show the first failure
    Check {
        /// The exercise and the programming language.
        #[command(flatten)]
        which: Which,
        /// The random seed for the test cases [default: the seed saved in your exercise folder]
        #[arg(long)]
        seed: Option<u64>,
    },
    /// Test your solution every time you save it
    Watch(Which),
    /// Show the next hint (each one reveals more)
    Hint {
        /// The number or name of the exercise [default: the exercise in the current folder, or the one you started
        /// last]
        exercise: Option<String>,
    },
    /// Print the reference solution after you pass the exercise
    Solution {
        /// The exercise and the programming language.
        #[command(flatten)]
        which: Which,
        /// Show the solution even if you haven't passed yet
        #[arg(long)]
        show_me: bool,
    },
    /// Start the optional 90-minute clock of exercise 9.6, or show the time left
    Clock {
        /// The number or name of the exercise [default: the exercise in the current folder, or the one you started
        /// last]
        exercise: Option<String>,
        /// Stop the clock and discard its time
        #[arg(long)]
        stop: bool,
    },
    /// Start over with a fresh starter file (your old file is kept as a backup)
    Reset(Which),
    /// Run a script on a simulated cluster that uses your solution
    Run(ExerciseRunArgs),
    /// Serve the checks to a test in the exercise folder, which calls the solution in its own process.
    #[command(hide = true)]
    Attach(Which),
    /// Test your node from exercise 3.4, 3.5 or 10.3 with random workloads and faults
    Torture {
        /// The exercise and the programming language.
        #[command(flatten)]
        which: Which,
        /// The number of seeds to run
        #[arg(long, default_value_t = 200, value_parser = clap::value_parser!(u64).range(1..))]
        seeds: u64,
    },
    /// Check the Python solutions on standard input, for mutation testing.
    #[command(hide = true)]
    Judge,
    /// Check that the starter files fail, the solutions pass and the deliberate bugs are caught (for course authors)
    Lint {
        /// Check only this exercise
        exercise: Option<String>,
        /// Check only this language
        #[arg(long, value_parser = language_parser())]
        lang: Option<Language>,
        /// Use the exercises in this lessons folder instead of the built-in exercises
        #[arg(long, value_name = "FOLDER", value_hint = ValueHint::DirPath)]
        lessons: Option<PathBuf>,
    },
}

/// `kvorum progress`
#[derive(Clone, Debug, clap::Args)]
#[command(after_help = EXIT_CODES_HELP, args_conflicts_with_subcommands = true)]
pub struct ProgressArgs {
    /// Print the output as JSON
    #[arg(long)]
    pub json: bool,
    /// The subcommand to run.
    #[command(subcommand)]
    pub action: Option<ProgressAction>,
}

/// The subcommands of `kvorum progress` that copy or reset answers.
#[derive(Clone, Debug, Subcommand)]
pub enum ProgressAction {
    /// Export your answers, study plans and lesson resets in JSON Lines format
    Export {
        /// The file to create. To write to standard output, omit it or use `-`
        #[arg(value_name = "FILE", value_hint = ValueHint::FilePath)]
        file: Option<PathBuf>,
    },
    /// Import a file created by `export`, skipping duplicates
    Import {
        /// The file to import. Use `-` to read from standard input
        #[arg(value_name = "FILE", value_hint = ValueHint::FilePath)]
        file: PathBuf,
    },
    /// Reset your progress in one lesson (old answers are kept but no longer count)
    Reset {
        /// The number or name of the lesson
        #[arg(long, value_parser = parse_lesson_number)]
        lesson: u8,
    },
}

/// `kvorum record`, the old name of two subcommands of `kvorum progress`
#[derive(Clone, Debug, clap::Args)]
#[command(after_help = EXIT_CODES_HELP)]
pub struct RecordArgs {
    /// The subcommand to run.
    #[command(subcommand)]
    pub action: RecordAction,
}

/// The subcommands of `kvorum progress` that maintain the progress database.
#[derive(Clone, Debug, Subcommand)]
pub enum RecordAction {
    /// Check the database for corruption, and show its location and how many answers it contains
    Check,
    /// Recompute your statistics and review schedule from your saved answers
    Rebuild,
}

/// `kvorum store`
#[derive(Clone, Debug, clap::Args)]
#[command(after_help = EXIT_CODES_HELP)]
pub struct StoreArgs {
    /// The store operation to run.
    #[command(subcommand)]
    pub action: StoreAction,
}

/// The subcommands of `kvorum store`.
#[derive(Clone, Debug, Subcommand)]
pub enum StoreAction {
    /// Show the levels, SSTables and disk usage (read-only)
    Stats(Folder),
    /// Verify the checksums of all files (read-only)
    Verify(Folder),
    /// Print the keys and values, separated by tabs (read-only). Non-ASCII bytes are shown as \xNN
    Dump {
        /// The store's folder.
        #[command(flatten)]
        folder: Folder,
        /// Print only the keys that start with this prefix (use \xNN for non-ASCII bytes)
        #[arg(long, default_value = "", hide_default_value = true)]
        prefix: String,
        /// The maximum number of key-value pairs to print
        #[arg(long, value_name = "COUNT", default_value_t = 1_000_000)]
        limit: u64,
    },
    /// Set the value of a key. The store is created if it doesn't exist
    Put {
        /// The store's folder.
        #[command(flatten)]
        folder: Folder,
        /// The key (use \xNN for non-ASCII bytes)
        key: String,
        /// The value (use \xNN for non-ASCII bytes)
        value: String,
    },
    /// Print the value of a key (read-only)
    Get {
        /// The store's folder.
        #[command(flatten)]
        folder: Folder,
        /// The key (use \xNN for non-ASCII bytes)
        key: String,
    },
    /// Load key-value pairs from `dump` output, TSV, CSV or JSON Lines, creating the store if needed
    Load {
        /// The store's folder.
        #[command(flatten)]
        folder: Folder,
        /// The input file, or - for standard input. Each row has a key and a value
        #[arg(default_value = "-", value_hint = ValueHint::FilePath)]
        file: PathBuf,
        /// How to read the input.
        #[command(flatten)]
        options: LoadOptions,
    },
    /// Run a full compaction, which removes overwritten, deleted and expired data
    Compact(Folder),
    /// Recover the intact data from a damaged store. Damaged files are renamed, not deleted
    Repair(Folder),
}
