//! Arguments of `kvorum exercise`.

use std::path::PathBuf;

use clap::builder::{EnumValueParser, TypedValueParser};
use clap::{Subcommand, ValueEnum, ValueHint};
use kvorum::base::internal::units::parse_integer;
use kvorum_course::exercise::Language;

use super::lenient::Lenient;

/// The subcommands of `kvorum exercise`.
#[derive(Clone, Debug, Subcommand)]
pub(crate) enum ExerciseOperation {
    /// List the exercises, your progress and what to do next
    List {
        /// Filter by lesson (a number or name), keyword (such as `quorum`) or status (`passed`, `begun` or `open`)
        #[arg(value_name = "WORD")]
        filter: Vec<String>,
        /// Print the list as JSON
        #[arg(long)]
        json: bool,
    },
    /// Create the starter file in the kvorum-exercises folder. Existing files are kept
    Start {
        /// The number or name of the exercise, such as 2.1 or `ring`
        exercise: String,
        /// The programming language. The default is the language that you used last. The first time, it is Python, or
        /// Java if you run Kvorum from the JAR
        #[arg(long, alias = "language", value_parser = language_parser())]
        lang: Option<Language>,
    },
    /// Test your solution and show the first failure
    Check {
        /// The exercise and the programming language.
        #[command(flatten)]
        which: Which,
        /// The random seed for the test cases [default: the seed saved in your exercise folder]
        #[arg(long, value_parser = parse_integer::<u64>)]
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
    /// Start the clock of an exercise in levels, or show the time left
    Clock {
        /// The number or name of the exercise [default: the exercise in the current folder, or the one you started
        /// last]
        exercise: Option<String>,
        /// Stop the clock and discard its time
        #[arg(long)]
        stop: bool,
    },
    /// Answer the interviewer's follow-up questions aloud, and then compare your answers
    FollowUp {
        /// The number or name of the exercise [default: the exercise in the current folder, or the one you started
        /// last]
        exercise: Option<String>,
    },
    /// Start over with a fresh starter file (your old file is kept as a backup)
    Reset(Which),
    /// Check your code and watch a store run on it, with the calls at each step
    Replay {
        /// The number or name of an exercise that builds a part of the store. Name several to run them together, or
        /// `store` for all that you have passed [default: the exercise in the current folder, or the one you started
        /// last]
        #[arg(value_name = "EXERCISE")]
        exercises: Vec<String>,
        /// The programming language [default: the one in which you wrote each part]
        #[arg(long, alias = "language", value_parser = language_parser())]
        lang: Option<Language>,
    },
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
        #[arg(long, default_value_t = 200, value_parser = Lenient(clap::value_parser!(u64).range(1..)))]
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
        #[arg(long, alias = "language", value_parser = language_parser())]
        lang: Option<Language>,
        /// Use the exercises in this lessons folder instead of the built-in exercises
        #[arg(long, value_name = "FOLDER", value_hint = ValueHint::DirPath)]
        lessons: Option<PathBuf>,
        /// Print the report as JSON
        #[arg(long)]
        json: bool,
    },
}

/// `kvorum exercise run`
#[derive(Clone, Debug, clap::Args)]
#[command(after_help = SCRIPT_HELP)]
pub struct ExerciseRunArgs {
    /// The number or name of the exercise
    pub exercise: String,
    /// The script to run, or `-` for standard input [default: failure.kv in the exercise's folder, which the last failed
    /// check saved]
    #[arg(value_hint = ValueHint::FilePath)]
    pub script: Option<PathBuf>,
    /// The programming language [default: the one you used last]
    #[arg(long, alias = "language", value_parser = language_parser())]
    pub lang: Option<Language>,
    /// Open the run in your browser, where you can step through its messages
    #[arg(long)]
    pub play: bool,
    /// Save the player as a standalone HTML file
    #[arg(long, value_name = "FILE", value_hint = ValueHint::FilePath)]
    pub html: Option<PathBuf>,
}

const SCRIPT_HELP: &str = "\
If your solution is one part of a node, such as the hash ring, write the script
as for `kvorum run`. If it is a whole node, use lines like these:

    cluster nodes=5 seed=7
    replicas cart1 n1 n2 n3
    network delay=10ms..200ms loss=10% duplicate=10%
    partition n1 n4 | n2 n3 n5
    start add cart1 milk via n4     # doesn't wait for the response
    run 500ms
    kill n2 after=3                 # after 3 more sends, saves or replies
    add cart1 tea via n5            -> ok
    settle                          # ends all faults, and checks recovery

The other faults are `isolate n1`, `pause n1 2s` and `clock n1 +5s`. Use `heal`
and `restart n1` to end them. The Raft exercises have no `replicas`, their
request is `propose x1 via n1`, and `leader` names the current leader. Their
script can also be one line, `test NAME`, which repeats a single-node test.";

/// The arguments that select an exercise and a programming language.
#[derive(Clone, Debug, clap::Args)]
pub struct Which {
    /// The number or name of the exercise [default: the exercise in the current folder, or the one you started last]
    pub exercise: Option<String>,
    /// The programming language [default: the one you used last]
    #[arg(long, alias = "language", value_parser = language_parser())]
    pub lang: Option<Language>,
}

pub(crate) fn language_parser() -> impl TypedValueParser<Value = Language> {
    Lenient(EnumValueParser::<LanguageName>::new()).map(|name| match name {
        LanguageName::Python => Language::Python,
        LanguageName::Java => Language::Java,
    })
}

/// The values that `--lang` accepts.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
enum LanguageName {
    /// Python 3.10 or newer
    Python,
    /// Java 17 or newer
    Java,
}
