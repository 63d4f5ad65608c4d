//! Translates `kvorum serve --mode` and `--replication` into the table type and the settings that a cluster stores.

use kvorum_server::cluster::ClusterFolder;

use crate::args::ServeArgs;
use crate::exit::Stop;

const RAFT: &str = "raft";
/// The table type of a new leaderless cluster. Like Raft, it is linearizable.
const LEADERLESS_TABLE_DEFAULT: &str = "cas";

/// Returns the cluster's arguments with the table type and the settings that `options` ask for.
pub(crate) fn apply_mode(options: &ServeArgs) -> Result<ServeArgs, Stop> {
    let mut args = options.clone();
    if let Some(factor) = options.replication {
        if args.settings.iter().any(|(name, _)| name == "replication") {
            let why = "--replication and replication= set the same thing; remove one of them";
            return Err(Stop::Usage(why.to_owned()));
        }
        args.settings
            .push(("replication".to_owned(), factor.to_string()));
    }
    match (options.mode.as_deref(), args.table.as_deref()) {
        (None, _) => {}
        (Some(RAFT), Some(table)) => {
            return Err(Stop::Usage(format!(
                "--table {table} can't be used with --mode raft; remove one of them"
            )));
        }
        (Some(_), Some(_)) => {}
        (Some(RAFT), None) => args.table = Some(RAFT.to_owned()),
        (Some(_), None) => {
            let folder = ClusterFolder(args.folder.data.clone());
            let existing = folder
                .plan()
                .ok()
                .filter(|plan| !args.temporary && !plan.is_raft());
            let table = existing
                .as_ref()
                .map_or(LEADERLESS_TABLE_DEFAULT, |plan| plan.table());
            args.table = Some(table.to_owned());
        }
    }
    Ok(args)
}
