//! Arguments of `kvorum project`.

use std::path::PathBuf;

use clap::builder::PossibleValuesParser;
use clap::{Parser, Subcommand, ValueHint, value_parser};
use kvorum_project::stages::{ProjectStage, STAGES};
use kvorum_project::workspace::{DEFAULT_FOLDER, languages};

use crate::exit::EXIT_CODES_HELP;

/// Build your own store in eight stages, in any language
#[derive(Clone, Debug, Parser)]
#[command(name = ProjectArgs::NAME, after_help = EXIT_CODES_HELP)]
pub(crate) struct ProjectArgs {
    #[command(subcommand)]
    pub(crate) command: ProjectCommand,
}

impl ProjectArgs {
    pub(crate) const NAME: &str = "project";
}

#[derive(Clone, Debug, Subcommand)]
pub(crate) enum ProjectCommand {
    /// Create a starter program
    Start {
        /// The programming language
        #[arg(long, alias = "lang", default_value = "python", ignore_case = true, value_parser = PossibleValuesParser::new(languages()))]
        language: String,
        /// The folder to create it in
        #[arg(long, default_value = DEFAULT_FOLDER, value_name = "FOLDER", value_hint = ValueHint::DirPath)]
        dir: PathBuf,
    },
    /// List the stages and your progress
    List {
        /// Print the list as JSON
        #[arg(long)]
        json: bool,
    },
    /// Print a stage's task, or the node protocol
    Show {
        /// A stage from 1 to 8, or `protocol` [default: your next stage]
        #[arg(value_name = "STAGE", value_parser = parse_page)]
        page: Option<&'static str>,
    },
    /// Reveal a stage's next hint
    Hint {
        /// A stage from 1 to 8 [default: your next stage]
        #[arg(value_parser = parse_stage)]
        stage: Option<&'static ProjectStage>,
        /// The project's folder [default: the nearest project]
        #[arg(long, value_name = "FOLDER", value_hint = ValueHint::DirPath)]
        dir: Option<PathBuf>,
    },
    /// Test a stage and all earlier ones in the simulator
    Check(ProjectCheckArgs),
    /// Run one node alone on its inputs from a failure
    Replay {
        /// A node of the last failure, such as n2, or a file of events
        #[arg(value_name = "NODE|FILE", value_hint = ValueHint::FilePath)]
        inputs: String,
        #[command(flatten)]
        program: ProjectProgram,
        /// For a debugger: pass the file as the command's last argument, and give it the terminal and no time limit
        #[arg(long, conflicts_with = "json")]
        attach: bool,
        /// Print the steps as JSON
        #[arg(long)]
        json: bool,
    },
}

/// Where the learner's program is.
#[derive(Clone, Debug, clap::Args)]
pub(crate) struct ProjectProgram {
    /// The project's folder [default: the nearest project]
    #[arg(long, value_name = "FOLDER", value_hint = ValueHint::DirPath)]
    pub(crate) dir: Option<PathBuf>,
    /// Start each node with this command, in --dir or the current folder, and skip the build
    #[arg(long, value_hint = ValueHint::CommandString)]
    pub(crate) command: Option<String>,
}

#[derive(Clone, Debug, clap::Args)]
pub(crate) struct ProjectCheckArgs {
    /// A stage from 1 to 8 [default: your next stage]
    #[arg(value_parser = parse_stage)]
    pub(crate) stage: Option<&'static ProjectStage>,
    #[command(flatten)]
    pub(crate) program: ProjectProgram,
    /// The first seed
    #[arg(long, default_value_t = 1)]
    pub(crate) seed: u32,
    /// The number of seeds for each stage [default: 5, and 1 for earlier stages]
    #[arg(long, value_name = "COUNT", value_parser = value_parser!(u32).range(1..))]
    pub(crate) seeds: Option<u32>,
    /// Skip the earlier stages, and don't record the result
    #[arg(long)]
    pub(crate) only: bool,
    /// Print the report as JSON
    #[arg(long)]
    pub(crate) json: bool,
}

fn parse_stage(text: &str) -> Result<&'static ProjectStage, String> {
    let found = STAGES.iter().find(|stage| text.parse() == Ok(stage.number));
    found.ok_or_else(|| format!("choose a stage from 1 to {}", STAGES.len()))
}

/// Returns the Markdown of the page that `text` names.
fn parse_page(text: &str) -> Result<&'static str, String> {
    match text {
        "protocol" => Ok(kvorum_project::stages::PROTOCOL_PAGE),
        _ => parse_stage(text)
            .map(ProjectStage::contract)
            .map_err(|why| why + ", or `protocol`"),
    }
}
