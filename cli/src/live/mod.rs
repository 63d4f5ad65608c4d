//! `kvorum serve`, `top` and `fault`: the commands for a live cluster of real processes.
#![expect(clippy::disallowed_methods, reason = "real processes run in real time")]

pub mod fault;
mod scratch;
pub mod serve;
pub mod top;

use kvorum::Error;
use kvorum_server::cluster::{ClusterFolder, LivePlan};

use crate::args::DataArgs;
use crate::exit::Stop;

/// Returns the folder and configuration of the cluster running in `args.data`. Fails if none is running.
fn running(args: &DataArgs) -> Result<(ClusterFolder, LivePlan), Stop> {
    let folder = ClusterFolder(args.data.clone());
    if !folder.is_served() {
        return Err(Stop::Environment(format!(
            "no cluster is running in {}; start one with `kvorum serve`, or pass its folder with --data",
            args.data.display()
        )));
    }
    let plan = folder.plan().map_err(stop)?;
    Ok((folder, plan))
}

fn stop(error: Error) -> Stop {
    match error {
        Error::InvalidArgument { detail } => Stop::Usage(detail),
        Error::Io { detail } => Stop::Environment(detail),
        other => Stop::Environment(other.to_string()),
    }
}
