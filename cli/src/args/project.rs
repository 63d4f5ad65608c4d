//! Arguments of `kvorum project`.

use std::path::PathBuf;

use clap::{Parser, Subcommand, ValueHint, value_parser};
use kvorum::base::internal::units::parse_integer;
use kvorum_project::stages::{ProjectStage, STAGES};
use kvorum_project::workspace::{DEFAULT_FOLDER, languages};

use super::DataArgs;
use super::lenient::{Lenient, choice};
use crate::exit::EXIT_CODES_HELP;

/// Build your own store in eight stages, in any language
#[derive(Clone, Debug, Parser)]
#[command(name = "project", after_help = EXIT_CODES_HELP)]
pub(crate) struct ProjectArgs {
    #[command(subcommand)]
    pub(crate) command: ProjectCommand,
}

/// Someone who runs the command from the JAR may have no other language installed.
fn default_language() -> &'static str {
    std::env::var_os("KVORUM_JAR").map_or("python", |_| "java")
}

#[derive(Clone, Debug, Subcommand)]
pub(crate) enum ProjectCommand {
    /// Create a starter program
    Start {
        /// The programming language
        #[arg(long, alias = "lang", default_value = default_language(), value_parser = choice(languages()))]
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
        #[arg(value_name = "STAGE", value_parser = find_page_markdown)]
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
    /// Step through the last failure in your browser
    Play {
        /// The project's folder [default: the nearest project]
        #[arg(long, value_name = "FOLDER", value_hint = ValueHint::DirPath)]
        dir: Option<PathBuf>,
        /// Save the player as a standalone HTML file, instead of opening it
        #[arg(long, value_name = "FILE", value_hint = ValueHint::FilePath)]
        html: Option<PathBuf>,
    },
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
    /// Run your store as a live cluster that answers redis-cli
    Serve(ProjectServeArgs),
    /// Run one node of a live cluster
    #[command(hide = true)]
    ServeNode(ProjectNodeArgs),
}

#[derive(Clone, Debug, clap::Args)]
pub(crate) struct ProjectServeArgs {
    /// The stage that your program implements [default: the highest that you have passed]
    #[arg(value_parser = parse_stage)]
    pub(crate) stage: Option<&'static ProjectStage>,
    #[command(flatten)]
    pub(crate) program: ProjectProgram,
    /// The number of nodes in each group [default: 1, or 3 from stage 4]
    #[arg(long, value_name = "COUNT", value_parser = Lenient(value_parser!(u8).range(1..)))]
    pub(crate) nodes: Option<u8>,
    /// The number of Raft groups [default: 1, or 2 from stage 7]
    #[arg(long, value_name = "COUNT", value_parser = Lenient(value_parser!(u8).range(1..)))]
    pub(crate) groups: Option<u8>,
    #[command(flatten)]
    pub(crate) folder: DataArgs,
    /// The port for node n1. The other nodes use the ports that follow it. Use 0 to choose free ports
    #[arg(long, default_value_t = 7379)]
    pub(crate) port: u16,
    /// When the cluster is ready, print its folder and addresses as one line of JSON
    #[arg(long)]
    pub(crate) json: bool,
}

#[derive(Clone, Debug, clap::Args)]
pub(crate) struct ProjectNodeArgs {
    /// The node to run
    pub(crate) node: String,
    /// The cluster's data folder
    pub(crate) data: PathBuf,
    /// The folder in which the program runs
    pub(crate) workdir: PathBuf,
    /// The program and its arguments
    #[arg(required = true)]
    pub(crate) program: Vec<String>,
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
    #[arg(long, default_value_t = 1, value_parser = parse_integer::<u32>)]
    pub(crate) seed: u32,
    /// The number of seeds for each stage [default: 5, and 1 for earlier stages]
    #[arg(long, value_name = "COUNT", value_parser = Lenient(value_parser!(u32).range(1..)))]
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
fn find_page_markdown(text: &str) -> Result<&'static str, String> {
    match text {
        "protocol" => Ok(kvorum_project::stages::PROTOCOL_PAGE),
        _ => parse_stage(text)
            .map(ProjectStage::text_without_hints)
            .map_err(|why| why + ", or `protocol`"),
    }
}
