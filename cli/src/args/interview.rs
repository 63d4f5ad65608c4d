//! Arguments of `kvorum interview`.

use std::path::PathBuf;

use clap::ValueHint;
use clap::builder::{PossibleValue, TypedValueParser as _};
use kvorum_course::interview::model::chat::{
    REPLY_TOKENS_DEFAULT, REPLY_TOKENS_MAX, TIMEOUT_SECONDS_DEFAULT, TIMEOUT_SECONDS_MAX,
};
use kvorum_course::interview::phase::{Length, Level, Phase};
use kvorum_course::interview::{InterviewReader, model_providers};

use super::lenient::{Lenient, choice};
use crate::exit::EXIT_CODES_HELP;

/// `kvorum interview`
#[derive(Clone, Debug, clap::Args)]
#[command(after_help = EXIT_CODES_HELP, after_long_help = INTERVIEW_HELP)]
pub struct InterviewArgs {
    /// The system to design, such as `kv` or `cart`. To list all scenarios, use --partner without other options
    #[arg(long, value_name = "NAME")]
    pub scenario: Option<String>,
    /// The length of the interview in minutes
    #[arg(long, value_parser = length_parser())]
    pub minutes: Option<Length>,
    /// The seniority level, which determines the questions that you get [default: senior]
    #[arg(long, value_parser = level_parser())]
    pub level: Option<Level>,
    /// Practice one phase of the interview for 10 minutes
    #[arg(long, value_parser = phase_parser(), conflicts_with = "minutes")]
    pub phase: Option<Phase>,
    /// Start with the design in this file
    #[arg(long, value_name = "FILE", value_hint = ValueHint::FilePath)]
    pub design: Option<PathBuf>,
    /// Start a new interview instead of resuming an unfinished one
    #[arg(long)]
    pub new: bool,
    /// Show a strong answer each time you answer. This is the default, unless a language model interviews you
    #[arg(long, conflicts_with_all = ["review", "open", "partner", "export_prompt", "copy_scenario", "test_model", "measure_model"])]
    pub(crate) practice: bool,
    /// Keep the strong answers for the report, and end each phase when its time is up
    #[arg(long, conflicts_with_all = ["practice", "phase", "review", "open", "partner", "export_prompt", "import_reply", "skill", "assistant", "copy_scenario", "test_model", "measure_model"])]
    pub(crate) no_practice: bool,
    /// List your past interviews and show how your scores have changed
    #[arg(long, conflicts_with_all = ["scenario", "minutes", "level", "phase", "design", "new"])]
    pub review: bool,
    /// Show the report of a past interview, or continue an unfinished one. --review lists the ids
    #[arg(long, value_name = "ID", conflicts_with_all = ["scenario", "minutes", "level", "phase", "design", "new", "review", "partner"])]
    pub(crate) open: Option<String>,
    /// Add a friend's scores, or your own, to the report that --open names
    #[arg(long, value_name = "READER", value_parser = reader_parser(), requires = "open", conflicts_with_all = ["practice", "import_reply", "json", "LanguageModelArgs"])]
    pub(crate) score: Option<InterviewReader>,
    /// Print a two-page guide with which a friend or a chat assistant can interview you
    #[arg(long, conflicts_with_all = ["phase", "design", "new", "review"])]
    pub partner: bool,
    /// Use plain output that works with a screen reader
    #[arg(long)]
    pub plain: bool,
    /// Print the rubric, transcript and run results as a prompt for any chat assistant [default: the newest interview]
    #[arg(long, value_name = "ID", conflicts_with_all = ["scenario", "minutes", "level", "phase", "design", "new", "review", "open", "partner", "measure_model"])]
    pub(crate) export_prompt: Option<Option<String>>,
    /// Add the assistant's reply to the report of the newest interview, or the one that --open names. Use - for standard input
    #[arg(long, value_name = "FILE", value_hint = ValueHint::FilePath, conflicts_with_all = ["scenario", "minutes", "level", "phase", "design", "new", "practice", "review", "partner", "export_prompt", "json", "copy_scenario", "LanguageModelArgs"])]
    pub(crate) import_reply: Option<PathBuf>,
    /// Print a skill file with which a coding agent can interview you
    #[arg(long, conflicts_with_all = ["scenario", "minutes", "level", "phase", "design", "new", "practice", "review", "open", "partner", "export_prompt", "import_reply", "json", "copy_scenario", "LanguageModelArgs"])]
    pub(crate) skill: bool,
    /// A step of the interview that a coding agent holds, by following --skill
    #[arg(long, value_name = "STEP", value_parser = Lenient(clap::builder::EnumValueParser::<AssistantStep>::new()), conflicts_with_all = ["phase", "design", "new", "practice", "review", "partner", "export_prompt", "import_reply", "score", "skill", "json", "copy_scenario", "LanguageModelArgs"])]
    pub(crate) assistant: Option<AssistantStep>,
    /// With --review or --open, print JSON
    #[arg(long)]
    pub(crate) json: bool,
    /// Copy the files of a built-in --scenario to a new folder, as a start for your own
    #[arg(long, value_name = "FOLDER", value_hint = ValueHint::DirPath, conflicts_with_all = ["minutes", "level", "phase", "design", "new", "review", "open", "partner", "export_prompt", "json", "test_model", "measure_model"])]
    pub(crate) copy_scenario: Option<PathBuf>,
    #[command(flatten)]
    pub(crate) own: ScenarioFolderArgs,
    #[command(flatten)]
    pub(crate) language_model: LanguageModelArgs,
}

/// What an assistant can do in the interview that it holds.
#[derive(Clone, Copy, Debug, PartialEq, Eq, clap::ValueEnum)]
pub(crate) enum AssistantStep {
    /// Start an interview, and print its guide. With --open, print the guide again
    Start,
    /// Say how Kvorum understands the design, and what has changed in it
    Read,
    /// List the deep dives and follow-ups that fit the design
    Questions,
    /// Run the design, and print a short result
    Run,
    /// Print the fixes for the last run, and record that the candidate had help
    Hint,
    /// Change a requirement for all later runs
    Twist,
}

/// The option of every command that can use the user's own scenarios.
#[derive(Clone, Debug, Default, clap::Args)]
pub(crate) struct ScenarioFolderArgs {
    /// Add your own interview scenario in this folder, or those in its subfolders
    #[arg(long, env = "KVORUM_SCENARIO_FOLDER", hide_env_values = true, value_name = "FOLDER", value_hint = ValueHint::DirPath)]
    pub(crate) scenario_folder: Option<PathBuf>,
}

/// The options for a language model.
#[derive(Clone, Debug, clap::Args)]
#[command(next_help_heading = "Language model (optional)")]
pub(crate) struct LanguageModelArgs {
    /// The base URL of an OpenAI-compatible endpoint, such as `http://localhost:11434/v1`. Overrides KVORUM_MODEL_URL
    #[arg(long, value_name = "URL", value_hint = ValueHint::Url)]
    pub(crate) model_url: Option<String>,
    /// Use the usual endpoint of this provider or local server, instead of --model-url
    #[arg(long, value_name = "NAME", value_parser = choice(model_providers().iter().map(|it| it.id.as_str())), conflicts_with_all = ["model_url", "no_model"])]
    pub(crate) model_provider: Option<String>,
    /// The name of the model at that endpoint. Overrides KVORUM_MODEL
    #[arg(long, value_name = "NAME")]
    pub(crate) model: Option<String>,
    /// How long to wait for each reply
    #[arg(long, value_name = "SECONDS", default_value_t = TIMEOUT_SECONDS_DEFAULT, value_parser = parse_timeout)]
    pub(crate) model_timeout: u64,
    /// The token limit for each reply, including the model's reasoning
    #[arg(long, value_name = "TOKENS", default_value_t = REPLY_TOKENS_DEFAULT, value_parser = Lenient(clap::value_parser!(u32).range(1..=i64::from(REPLY_TOKENS_MAX))))]
    pub(crate) model_max_tokens: u32,
    /// The model's context window. Longer work is split into several requests [default: 65536 for a hosted model, and otherwise 4096, or 3072 more than a raised --model-max-tokens]
    #[arg(long, value_name = "TOKENS", value_parser = Lenient(clap::value_parser!(u32)))]
    pub(crate) model_context_tokens: Option<u32>,
    /// Agree to send your text to the endpoint, instead of being asked
    #[arg(long)]
    pub(crate) allow_sending: bool,
    /// Don't use the model that the environment configures
    #[arg(long, conflicts_with_all = ["model_url", "model", "allow_sending", "measure_model"])]
    pub(crate) no_model: bool,
    /// Send the model a test message, and explain any failure
    #[arg(long, conflicts_with_all = ["scenario", "minutes", "level", "phase", "design", "new", "review", "open", "partner", "export_prompt", "no_model", "measure_model"])]
    pub(crate) test_model: bool,
    /// Compare the model's scores with the labelled transcripts in a folder [default: the built-in ones]
    #[arg(long, value_name = "FOLDER", value_hint = ValueHint::DirPath, conflicts_with_all = ["scenario", "minutes", "level", "phase", "design", "new", "review", "open", "partner"])]
    pub(crate) measure_model: Option<Option<PathBuf>>,
}

const INTERVIEW_HELP: &str = "\
The interviewer asks questions and follows up on your design. Type each answer
as you would say it, and press Enter. To add another line first, end the line
with a backslash. To answer aloud, press Enter without typing. You can ask
clarifying questions to learn the requirements, or type these commands:
  /next    skip to the next phase
  /back    return to an earlier phase, as in /back requirements
  /hint    get a hint
  /topics  list the topics that you can ask about
  /pause   pause the timer until you press Enter
  /edit    write the answer in your editor (VISUAL or EDITOR)
  /stop    save and quit (Ctrl-C does the same, with exit code 130)
  /end     end the interview now and see the report
With piped input, an empty line ends each answer, and any line that isn't a
command is part of it, even if it starts with / or #.

In the high-level design phase, you describe your design in a file, and /say
lets you talk meanwhile. In the failure phase, you predict what it will do, and
the simulator tests each requirement. The report states what Kvorum checked.
Scores come only from someone who reads your answers: an assistant, a friend or
you. The timer never interrupts an answer. Every answer is saved immediately,
so you can run the same command later to resume.

With --model-url and --model, a language model also asks follow-up questions
and scores your answers. Kvorum first says what it will send, and asks you. If
the endpoint needs an API key, set KVORUM_MODEL_KEY, or name a file that
contains it in KVORUM_MODEL_KEY_FILE.

Exit codes:
  0    finished, or stopped by /stop or the end of the input
  2    unknown scenario or interview, or invalid design, reply or model setting
  3    a file or the progress database could not be read or written, or
       the model failed during --test-model or --measure-model
  130  interrupted";

fn parse_timeout(text: &str) -> Result<u64, String> {
    let seconds = kvorum_quiz::typed::parse_in_unit(text, "s")?;
    super::to_bounded_count(seconds, TIMEOUT_SECONDS_MAX as usize).map(|seconds| seconds as u64)
}

fn length_parser() -> impl clap::builder::TypedValueParser<Value = Length> {
    choice(["45", "60"]).map(|minutes| match minutes.as_str() {
        "60" => Length::Minutes60,
        _ => Length::Minutes45,
    })
}

fn reader_parser() -> impl clap::builder::TypedValueParser<Value = InterviewReader> {
    choice(["friend", "me"]).map(|name| match name.as_str() {
        "me" => InterviewReader::Candidate,
        _ => InterviewReader::Friend,
    })
}

fn level_parser() -> impl clap::builder::TypedValueParser<Value = Level> {
    // `kvorum plan --level` calls the first level "mid".
    let mid = PossibleValue::new("mid").help("The same as junior");
    let [junior, senior, staff] = Level::ALL
        .map(|it| PossibleValue::new(it.name()).help(format!("{}: {}", it.title(), it.about())));
    choice([junior, mid, senior, staff]).map(|name| {
        let mut all = Level::ALL.into_iter();
        all.find(|level| level.name() == name).unwrap_or_default()
    })
}

fn phase_parser() -> impl clap::builder::TypedValueParser<Value = Phase> {
    choice(Phase::ALL.map(Phase::name)).map(|name| {
        let mut all = Phase::ALL.into_iter();
        all.find(|phase| phase.name() == name)
            .unwrap_or(Phase::Requirements)
    })
}
