//! Arguments of the study commands: `quiz`, `speak`, `learn`, `read`, `plan`, `progress`, `cheatsheet`,
//! `estimate` and `book`.

use std::path::PathBuf;
use std::time::Duration;

use clap::{Subcommand, ValueHint};
use kvorum::base::internal::units::parse_integer;
use kvorum_quiz::record::PLAN_MINUTES_MAX;
use kvorum_quiz::simulate::{DAYS_MAX, LEARNERS_MAX};
use kvorum_quiz::typed;

use super::lenient::{Lenient, choice};
use super::{parse_count, to_bounded_count};
use crate::exit::EXIT_CODES_HELP;
use crate::topic::{Topic, find_lesson, parse_lesson_number};

/// The maximum number of questions in one quiz session.
pub const QUESTIONS_MAX: usize = 500;

/// `kvorum quiz`
#[derive(Clone, Debug, clap::Args)]
#[command(after_help = EXIT_CODES_HELP, after_long_help = QUIZ_HELP, args_conflicts_with_subcommands = true)]
pub struct QuizArgs {
    /// The subcommand to run instead of a quiz session.
    #[command(subcommand)]
    pub command: Option<QuizCommand>,
    /// Ask only questions from one lesson. Give its number, its name, or a topic to start with
    #[arg(long, value_parser = parse_lesson_and_topic)]
    pub lesson: Option<(u8, Option<&'static Topic>)>,
    /// The number of questions [default: 10, or all of them with --exam]
    #[arg(long, value_parser = parse_question_count)]
    pub count: Option<usize>,
    /// The random seed for choosing the questions and the numbers in them
    #[arg(long, value_parser = parse_integer::<u64>)]
    pub seed: Option<u64>,
    /// Ask only questions that are due for review
    #[arg(long, conflicts_with_all = ["exam", "poll"])]
    pub review: bool,
    /// Take an exam with questions that never appear in practice quizzes. You see your results at the end
    #[arg(long, conflicts_with = "poll")]
    pub exam: bool,
    /// Answer a lesson's poll question. Do this before and after you read the lesson
    #[arg(long, requires = "lesson", conflicts_with = "count")]
    pub poll: bool,
    /// Take a short placement test to find out where to start
    #[arg(long, conflicts_with_all = ["lesson", "count", "review", "exam", "poll"])]
    pub place: bool,
    /// Use plain sentences that work well with a screen reader
    #[arg(long)]
    pub plain: bool,
}

const QUIZ_HELP: &str = "\
Once you have done a unit of the path, the quiz asks about your finished units,
and ends when their questions run out. Use --lesson to look ahead.

Type your answer and press Enter. Choose options by number or letter, as in 2,
b, \"1 4\" or 1-3.

You can also type:
  n       say that you don't know, which counts as wrong and shows the answer
  ?       show a hint, or the next hint (Kvorum records that you used it)
  i       \"I had that\": count your last answer as correct (both scores are kept)
  s       after a prediction question, show the run as a space-time diagram
  q       quit (Ctrl-C also quits, with exit code 130)

Piped input is read line by line. Each answer is saved before you see the
feedback, so you can quit at any time without losing progress.

Exit codes:
  0    finished, quit with q, or reached the end of the input
  2    the lesson has no questions or no poll
  3    the progress database can't be used
  130  interrupted";

/// The subcommands of `kvorum quiz`.
#[derive(Clone, Debug, Subcommand)]
pub enum QuizCommand {
    /// Check the question bank and run every variant of its prediction questions (for course authors)
    Lint(LintArgs),
    /// Compare spaced repetition schedules using simulated learners
    Simulate(SimulateArgs),
}

/// `kvorum quiz simulate`
#[derive(Clone, Debug, clap::Args)]
#[command(after_help = EXIT_CODES_HELP)]
pub struct SimulateArgs {
    /// The number of learners to simulate for each forgetting model
    #[arg(long, default_value_t = 200, value_parser = Lenient(clap::value_parser!(u32).range(2..=i64::from(LEARNERS_MAX))))]
    pub learners: u32,
    /// The number of days until the interview
    #[arg(long, default_value_t = 30, value_parser = Lenient(clap::value_parser!(u32).range(1..=i64::from(DAYS_MAX))))]
    pub days: u32,
    /// The daily study time in minutes
    #[arg(long, default_value_t = 20, value_parser = parse_minutes)]
    pub minutes: u32,
    /// The random seed for the simulation
    #[arg(long, default_value_t = 1, value_parser = parse_integer::<u64>)]
    pub seed: u64,
    /// Print the output as JSON
    #[arg(long)]
    pub json: bool,
    /// Write a chart of the results to this SVG file
    #[arg(long, value_name = "FILE", value_hint = ValueHint::FilePath)]
    pub svg: Option<PathBuf>,
}

/// `kvorum quiz lint`
#[derive(Clone, Debug, clap::Args)]
#[command(after_help = EXIT_CODES_HELP)]
pub struct LintArgs {
    /// Check the question bank in this folder instead of the built-in one. The folder must contain misconceptions.toml,
    /// polls.toml and bank/*.toml. It can also contain prompts.toml
    #[arg(long, value_name = "FOLDER", value_hint = ValueHint::DirPath)]
    pub bank: Option<PathBuf>,
    /// Print the findings and statistics as JSON
    #[arg(long)]
    pub json: bool,
}

/// `kvorum speak`
#[derive(Clone, Debug, clap::Args)]
#[command(after_help = EXIT_CODES_HELP, after_long_help = SPEAK_HELP)]
pub struct SpeakArgs {
    /// Ask only questions from one lesson. Give its number, its name, or a topic that it teaches
    #[arg(long, value_parser = parse_lesson_number)]
    pub lesson: Option<u8>,
    /// The number of questions
    #[arg(long, default_value_t = 5, value_parser = parse_question_count)]
    pub count: usize,
    /// Rehearse your interview so far: the main questions of your finished units, in the interview's order
    #[arg(long, conflicts_with_all = ["lesson", "count"])]
    pub interview: bool,
    /// Switch the answer that you rehearse. Your plan's mock interview follows it
    #[arg(long, requires = "interview", value_parser = choice(["leaderless", "raft"]))]
    pub mode: Option<String>,
    /// The time limit for each answer, in seconds. You can also include a unit, as in `2min`
    #[arg(long, default_value = "60", value_parser = parse_speaking_time)]
    pub seconds: Duration,
    /// Use plain sentences that work well with a screen reader
    #[arg(long)]
    pub plain: bool,
}

const SPEAK_HELP: &str = "\
Answer each question aloud or by typing, as you would in an interview. When the
time is up or you press Enter, you see the points of a strong answer. Type one
of these, and press Enter:
  1 3     the numbers of the points that you made, or 0 for none
  g       good: you made every point
  h, a    hard or again: you missed some points, without saying which
  w       show the whole answer
  s       skip the question
  q       quit (Ctrl-C also quits, with exit code 130)

Your ticks are saved, but your words aren't. Questions that are due come first,
and one with a missed point is due the next day. If you pipe the output, Kvorum
prints the questions with their points and saves nothing.

Exit codes:
  0    finished, or quit with q
  3    the progress database can't be used
  130  interrupted";

/// `kvorum learn`
#[derive(Clone, Debug, clap::Args)]
#[command(after_help = EXIT_CODES_HELP)]
pub struct LearnArgs {
    /// The port to listen on at 127.0.0.1. Use 0 to pick any free port
    #[arg(long, default_value_t = 4004)]
    pub port: u16,
    /// Don't open a browser
    #[arg(long)]
    pub no_open: bool,
    /// Serve the course from this source folder instead of the built-in one
    #[arg(long, hide = true, value_name = "FOLDER", value_hint = ValueHint::DirPath)]
    pub book: Option<PathBuf>,
    /// Write a static website to this folder instead of starting a server (same as `kvorum book build`)
    #[arg(long, value_name = "FOLDER", value_hint = ValueHint::DirPath, conflicts_with_all = ["port", "no_open"])]
    pub out: Option<PathBuf>,
    #[command(flatten)]
    pub own: super::interview::ScenarioFolderArgs,
}

/// `kvorum read`
#[derive(Clone, Debug, clap::Args)]
#[command(after_help = EXIT_CODES_HELP, after_long_help = READ_HELP)]
pub struct ReadArgs {
    /// The lesson's number or part of its name, such as `replication` or `staff`, or a topic, such as `bloom`. Add a
    /// heading to read one section, as in `3/in-the-interview`. Use `overview` for the whole design in five minutes, and
    /// `source` for a guide to the engine's code
    pub lesson: String,
}

const READ_HELP: &str = "\
In a terminal, the lesson opens in your pager (`$PAGER` or `less`). If you don't
have a pager, Kvorum shows the lesson one screen at a time. If you pipe the
output, you get plain text.

Kvorum runs each lab and shows the actual results. To predict the results first
or to edit the labs, use `kvorum learn`.

Exit codes:
  0    success
  2    the lesson or topic doesn't exist, or several lessons cover it";

/// `kvorum plan`
#[derive(Clone, Debug, clap::Args)]
#[command(after_help = EXIT_CODES_HELP)]
pub struct PlanArgs {
    /// Set and save your interview date, such as 2027-01-19, "Jan 19" or "in 3 weeks". To remove it, use "none"
    #[arg(long, value_name = "DATE")]
    pub interview: Option<String>,
    /// Set your daily study time in minutes. You can also include a unit, as in `1h`. The time is saved with your
    /// interview date [default: 30]
    #[arg(long, value_parser = parse_minutes)]
    pub minutes: Option<u32>,
    /// Set and save whether the plan reserves 45-minute sittings for timed coding rounds. In a terminal, Kvorum asks if
    /// you set a date without this option [default: off]
    #[arg(long, value_name = "on|off", value_parser = choice(["on", "off"]), hide_possible_values = true)]
    pub coding_round: Option<String>,
    /// Print the output as JSON
    #[arg(long)]
    pub json: bool,
    /// Set and save your interview's level. `senior` adds deep dives, and `staff` adds more of them and the chapter
    /// "Staff-level follow-ups" [default: senior]
    #[arg(long, value_name = "LEVEL", value_parser = choice(["mid", "senior", "staff"]))]
    pub level: Option<String>,
    /// Set and save whether the plan includes the stages of `kvorum project` [default: off]
    #[arg(long, value_name = "on|off", value_parser = choice(["on", "off"]), hide_possible_values = true)]
    pub project: Option<String>,
    /// Set and save whether you have only two hours. The plan then starts with the 12 most important units and
    /// your interview so far, in one day [default: off]
    #[arg(long, value_name = "on|off", value_parser = choice(["on", "off"]), hide_possible_values = true)]
    pub short: Option<String>,
    /// Check off today's first unfinished unit or reading task
    #[arg(long)]
    pub done: bool,
    /// Write the plan to a calendar file, such as plan.ics. To write to standard output, use `-`
    #[arg(long, value_name = "FILE", value_hint = ValueHint::FilePath, conflicts_with = "json")]
    pub calendar: Option<PathBuf>,
}

/// `kvorum progress`
#[derive(Clone, Debug, clap::Args)]
#[command(after_help = EXIT_CODES_HELP, args_conflicts_with_subcommands = true)]
pub(crate) struct ProgressArgs {
    /// Print the output as JSON
    #[arg(long)]
    pub json: bool,
    /// The subcommand to run.
    #[command(subcommand)]
    pub action: Option<ProgressOperation>,
}

/// The subcommands of `kvorum progress`.
#[derive(Clone, Debug, Subcommand)]
pub(crate) enum ProgressOperation {
    /// Export your answers, designs, code, interviews and drafts as JSON Lines
    ///
    /// The command names anything that it leaves out, such as a project. If work that belongs in the export is too large
    /// or can't be found, it writes the rest and exits with code 1.
    Export {
        /// The file to create. To write to standard output, omit it or use `-`
        #[arg(value_name = "FILE", value_hint = ValueHint::FilePath)]
        file: Option<PathBuf>,
    },
    /// Import a file created by `export`, without losing your own work
    Import {
        /// The file to import. Use `-` to read from standard input
        #[arg(value_name = "FILE", value_hint = ValueHint::FilePath)]
        file: PathBuf,
    },
    /// Start a lesson or the whole course over, after saving a backup
    #[command(group = clap::ArgGroup::new("scope").required(true))]
    Reset {
        /// The lesson to reset in full. Give its number, its name, or a topic that it teaches
        #[arg(long, value_parser = parse_lesson_number, group = "scope")]
        lesson: Option<u8>,
        /// Reset every lesson, and remove your interviews
        #[arg(long, group = "scope")]
        all: bool,
    },
    /// Check the database for corruption, and show its location and how many answers it contains
    Check {
        /// Print the report as JSON
        #[arg(long)]
        json: bool,
    },
    /// Recompute your statistics and review schedule from your saved answers
    Rebuild,
}

/// `kvorum cheatsheet`
#[derive(Clone, Debug, clap::Args)]
#[command(after_help = EXIT_CODES_HELP)]
pub struct CheatsheetArgs {
    /// The lesson's number or name, or a topic that it teaches. Omit it to print the cheat sheet for the whole course
    #[arg(value_parser = parse_lesson_number)]
    pub lesson: Option<u8>,
}

/// `kvorum estimate`. The bindings send the options in the group `inputs` as JSON.
#[derive(Clone, Debug, clap::Args, serde::Deserialize)]
#[command(after_help = ESTIMATE_HELP, group = clap::ArgGroup::new("inputs").multiple(true))]
#[serde(deny_unknown_fields)]
pub struct EstimateArgs {
    /// The number of daily active users
    #[arg(long, group = "inputs", value_name = "COUNT")]
    pub users: Option<String>,
    /// The number of requests that each user makes per day
    #[arg(long, group = "inputs", value_name = "COUNT")]
    pub requests: Option<String>,
    /// The ratio of peak traffic to average traffic
    #[arg(long, group = "inputs", value_name = "FACTOR")]
    pub peak: Option<String>,
    /// The fraction of requests that are writes, such as 20% or 0.2 (the rest are `workload.reads` in a design)
    #[arg(long, group = "inputs", value_name = "SHARE")]
    pub writes: Option<String>,
    /// The number of stored items (`workload.keys` in a design) [default: one per user]
    #[arg(long, group = "inputs", value_name = "COUNT")]
    pub items: Option<String>,
    /// The size of one item, including its key (`workload.size` in a design)
    #[arg(long, group = "inputs", value_name = "BYTES")]
    pub item: Option<String>,
    /// The replication factor
    #[arg(long = "replication", group = "inputs", value_name = "N")]
    #[serde(rename = "replication")]
    pub copies: Option<String>,
    /// The number of replicas that each read queries
    #[arg(long, group = "inputs", value_name = "R")]
    pub read: Option<String>,
    /// The space amplification (bytes on disk for each byte of live data)
    #[arg(long, group = "inputs", value_name = "FACTOR")]
    pub space_amp: Option<String>,
    /// The write amplification (bytes written to disk for each byte that a client writes)
    #[arg(long, group = "inputs", value_name = "FACTOR")]
    pub write_amp: Option<String>,
    /// The cache miss rate, such as 20% or 0.2. This is the fraction of a replica's reads that go to disk
    #[arg(long, group = "inputs", value_name = "SHARE")]
    pub miss: Option<String>,
    /// The disk capacity of each node
    #[arg(long, group = "inputs", value_name = "BYTES")]
    pub disk: Option<String>,
    /// The disk throughput that each node can use, such as 250MB/s or 2Gbps
    #[arg(long, group = "inputs", value_name = "RATE")]
    pub disk_rate: Option<String>,
    /// The network throughput that each node can use, such as 250MB/s or 2Gbps
    #[arg(long, group = "inputs", value_name = "RATE")]
    pub network_rate: Option<String>,
    /// The rate at which a failed node is rebuilt, such as 250MB/s or 2Gbps
    #[arg(long, group = "inputs", value_name = "RATE")]
    pub rebuild_rate: Option<String>,
    /// The number of availability zones
    #[arg(long, group = "inputs", value_name = "COUNT")]
    pub zones: Option<String>,
    /// The hardware profile: ssd, nvme, cache, or a name from your catalog [default: the first store profile]
    #[arg(long, value_name = "NAME")]
    #[serde(skip)]
    pub hardware: Option<String>,
    /// A TOML file of hardware profiles and prices to use instead of the built-in ones
    #[arg(long, value_name = "FILE", value_hint = ValueHint::FilePath)]
    #[serde(skip)]
    pub catalog: Option<PathBuf>,
    /// Print the built-in catalog with its sources, as a template for your own
    #[arg(long, conflicts_with_all = ["hardware", "catalog", "inputs"])]
    #[serde(skip)]
    pub print_catalog: bool,
    /// Print the worksheet as JSON
    #[arg(long, conflicts_with = "print_catalog")]
    #[serde(skip)]
    pub json: bool,
}

const ESTIMATE_HELP: &str = "\
The defaults come from the example in lesson 10, which has 100 million shopping
carts. Values can include thousands separators and units, as in 200,000,000,
200m, 1.5TB or 250MB/s.

Exit codes:
  0    success
  2    a value is invalid";

/// `kvorum book`
#[derive(Clone, Debug, clap::Args)]
#[command(after_help = EXIT_CODES_HELP)]
pub struct BookArgs {
    /// The subcommand to run.
    #[command(subcommand)]
    pub action: BookAction,
}

/// The subcommands of `kvorum book`.
#[derive(Clone, Debug, Subcommand)]
pub enum BookAction {
    /// Run every lab and write the website to a folder (same result as `mdbook build`)
    Build {
        /// The output folder. If it already exists, it must either be empty or contain an earlier build. Only the files
        /// from the earlier build are replaced
        #[arg(long, value_name = "FOLDER", default_value = "kvorum-book", value_hint = ValueHint::DirPath)]
        out: PathBuf,
        /// Build the course from this source folder instead of the built-in one
        #[arg(long, value_name = "FOLDER", value_hint = ValueHint::DirPath)]
        book: Option<PathBuf>,
        /// The folder of Pyodide's npm package, which runs Python exercises in the browser. The default is the nearest
        /// `node_modules/pyodide`
        #[arg(long, value_name = "FOLDER", value_hint = ValueHint::DirPath)]
        pyodide: Option<PathBuf>,
    },
}

fn parse_lesson_and_topic(name: &str) -> Result<(u8, Option<&'static Topic>), String> {
    find_lesson(name).map(|(lesson, topic)| (lesson.number, topic))
}

fn parse_question_count(text: &str) -> Result<usize, String> {
    parse_count(text, QUESTIONS_MAX)
}

/// The allowed range for the time limit of a spoken answer, in seconds.
const SPEAKING_SECONDS: std::ops::RangeInclusive<f64> = 5.0..=1800.0;

fn parse_speaking_time(text: &str) -> Result<Duration, String> {
    let seconds = typed::parse_in_unit(text, "s")?.round();
    match SPEAKING_SECONDS.contains(&seconds) {
        true => Ok(Duration::from_secs(seconds as u64)),
        false => Err(format!(
            "the time must be between {} and {} seconds, but you gave {seconds}",
            SPEAKING_SECONDS.start(),
            SPEAKING_SECONDS.end()
        )),
    }
}

fn parse_minutes(text: &str) -> Result<u32, String> {
    let minutes = to_bounded_count(
        typed::parse_in_unit(text, "min")?.round(),
        PLAN_MINUTES_MAX as usize,
    )?;
    u32::try_from(minutes).map_err(|error| error.to_string())
}
