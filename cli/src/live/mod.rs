//! `kvorum serve`, `top`, `fault`, `node`, `backup` and `restore`: the commands for a live cluster of real processes.
#![expect(clippy::disallowed_methods, reason = "real processes run in real time")]

mod access;
pub mod backup;
pub mod fault;
pub mod members;
pub(crate) mod mode;
pub(crate) mod project;
mod roles;
mod scratch;
pub mod serve;
pub mod top;

use kvorum::Error;
use kvorum_server::cluster::ClusterFolder;

use crate::console::name::quoted;
use crate::exit::Stop;

/// Returns the `--data` option that a suggested command needs, with a leading space, or nothing for the default folder.
fn format_data_option(folder: &ClusterFolder) -> String {
    match &*folder.0.to_string_lossy() {
        "kvorum-data" => String::new(),
        other => format!(" --data {}", quoted(other)),
    }
}

fn to_cli_error(error: Error) -> Stop {
    match error {
        Error::InvalidArgument { detail } => Stop::Usage(detail),
        Error::Io { detail } => Stop::Environment(detail),
        other => Stop::Environment(other.to_string()),
    }
}
