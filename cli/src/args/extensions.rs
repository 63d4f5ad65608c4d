//! The options and subcommands that the released argument types can't hold, because a new field or variant would break
//! programs that construct or match them. This module adds them to the clap command and reads them back.

use clap::error::ErrorKind;
use clap::{Arg, ArgAction, ArgMatches, Args as _, FromArgMatches as _, Subcommand as _};

use super::engine::TortureTableArgs;
use super::{
    Args, Command, DesignArgs, HardwareArgs, PlanActionArgs, ProjectArgs, RecordAction, RecordArgs,
    ServeModeArgs,
};

const JSON: &str = "json";
const SERVICES: &str = "services";
const REPORT_AS_JSON: &str = "Print the report as JSON";

/// The commands that get `--json` from this module, each with the option's help. They read it from the terminal.
const JSON_OPTIONS: [(&str, &str); 13] = [
    ("estimate", "Print the worksheet as JSON"),
    ("exercise lint", REPORT_AS_JSON),
    ("exercise list", "Print the list as JSON"),
    ("fault", "Print the active faults as JSON"),
    ("hunt", "Print the list of hunts as JSON"),
    ("interview", "With --review or --open, print JSON"),
    ("progress check", REPORT_AS_JSON),
    ("store compact", REPORT_AS_JSON),
    ("store repair", REPORT_AS_JSON),
    ("store stats", REPORT_AS_JSON),
    ("store verify", REPORT_AS_JSON),
    ("top", "Like --once, but print JSON"),
    ("torture", "Print the summary or list of mutants as JSON"),
];

/// Extends the command at `path`, such as `store stats`.
pub(super) fn extend_command(path: &str, command: clap::Command) -> clap::Command {
    let command = match path {
        "estimate" => HardwareArgs::augment_args(command),
        "plan" => PlanActionArgs::augment_args(command),
        "restore" => command.arg(
            Arg::new("shards")
                .long("shards")
                .value_name("COUNT")
                .value_parser(clap::value_parser!(usize))
                .help("The number of shards in the new cluster [default: as many as in the backup]"),
        ),
        "serve" => ServeModeArgs::augment_args(command),
        "torture" => TortureTableArgs::augment_args(command).arg(
            Arg::new(SERVICES)
                .long(SERVICES)
                .action(ArgAction::SetTrue)
                .conflicts_with("list_mutants")
                .help("Also test transactions, streams, indexes, large values and migrations, in raft mode"),
        ),
        // The enum's doc comment would replace the command's own summary.
        "progress" => {
            let maintenance = RecordAction::augment_subcommands(clap::Command::new("progress"));
            let after_the_others = |one: &clap::Command| one.clone().display_order(100);
            command.subcommands(maintenance.get_subcommands().map(after_the_others))
        }
        _ => command,
    };
    let Some((_, help)) = JSON_OPTIONS.iter().find(|(known, _)| *known == path) else {
        return command;
    };
    let json = Arg::new(JSON).long(JSON).action(ArgAction::SetTrue);
    let json = json.help(*help).help_heading(None).display_order(100);
    command.arg(match path {
        "estimate" => json.conflicts_with("print_catalog"),
        "torture" => json.conflicts_with_all(["script", "history"]),
        _ => json,
    })
}

/// A parsed command line.
#[derive(Debug)]
pub(crate) struct CommandLine {
    pub(crate) args: Args,
    pub(crate) extension: CommandExtension,
    /// Whether `--json` was given.
    pub(crate) json: bool,
}

/// The arguments of a subcommand that [`Args`] doesn't hold.
#[derive(Debug)]
pub(crate) enum CommandExtension {
    None,
    Design(DesignArgs),
    Estimate(HardwareArgs),
    Plan(PlanActionArgs),
    RestoreShards(Option<usize>),
    Project(ProjectArgs),
    Serve(ServeModeArgs),
    TortureServices,
    TortureTable(TortureTableArgs),
}

impl CommandLine {
    /// Reads the matches of [`command`](super::command).
    pub(crate) fn from_matches(matches: &ArgMatches) -> Result<Self, clap::Error> {
        let mut args = Args::from_arg_matches(matches)?;
        let extension = match matches.subcommand() {
            Some((DesignArgs::NAME, own)) => {
                CommandExtension::Design(DesignArgs::from_arg_matches(own)?)
            }
            Some(("estimate", own)) => {
                CommandExtension::Estimate(HardwareArgs::from_arg_matches(own)?)
            }
            Some(("plan", own)) => CommandExtension::Plan(PlanActionArgs::from_arg_matches(own)?),
            Some(("restore", own)) => {
                CommandExtension::RestoreShards(own.get_one("shards").copied())
            }
            Some((ProjectArgs::NAME, own)) => {
                CommandExtension::Project(ProjectArgs::from_arg_matches(own)?)
            }
            Some(("serve", own)) => CommandExtension::Serve(ServeModeArgs::from_arg_matches(own)?),
            Some(("torture", own)) if own.get_flag(SERVICES) => CommandExtension::TortureServices,
            Some(("torture", own)) if own.get_flag("server") || own.contains_id("replay") => {
                CommandExtension::TortureTable(TortureTableArgs::from_arg_matches(own)?)
            }
            Some(("progress", own))
                if own
                    .subcommand_name()
                    .is_some_and(RecordAction::has_subcommand) =>
            {
                args.command = Some(Command::Record(RecordArgs::from_arg_matches(own)?));
                CommandExtension::None
            }
            _ => CommandExtension::None,
        };
        Ok(Self {
            args,
            extension,
            json: wants_json(matches)?,
        })
    }
}

/// Returns whether the innermost subcommand was given `--json`.
fn wants_json(matches: &ArgMatches) -> Result<bool, clap::Error> {
    let is_given = matches!(matches.try_get_one::<bool>(JSON), Ok(Some(true)));
    match matches.subcommand() {
        None => Ok(is_given),
        Some((name, _)) if is_given => Err(clap::Error::raw(
            ErrorKind::ArgumentConflict,
            format!("--json can't be used with the subcommand '{name}'\n"),
        )),
        Some((_, inner)) => wants_json(inner),
    }
}
