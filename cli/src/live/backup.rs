//! `kvorum backup` and `kvorum restore`.

use core::time::Duration;

use kvorum::Error;
use kvorum_server::backup::{self, BackupSummary, back_up_running, back_up_stopped};
use kvorum_server::cluster::{ClusterFolder, SyncWhen};

use super::access::RunningCluster;
use super::{format_data_option, to_cli_error};
use crate::args::{BackupArgs, RestoreArgs};
use crate::console::numbers::{bytes, count_with_noun, format_with_commas};
use crate::console::terminal::Terminal;
use crate::exit::{Exit, Stop};

/// How long a node can take to respond, in addition to the cluster's request timeout.
const RESPONSE_MARGIN: Duration = Duration::from_secs(10);

/// Saves the data of a running or stopped cluster to a new file.
///
/// # Errors
/// Fails if the folder holds no Raft cluster, if the data can't be read, or if the file exists or can't be written.
pub fn backup(args: &BackupArgs, terminal: &mut Terminal) -> Result<Exit, Stop> {
    let (folder, file) = (ClusterFolder(args.folder.data.clone()), args.file.display());
    if args.file.as_os_str() == "-" {
        let why = "a backup can't be written to standard output; pass the name of a new file";
        return Err(Stop::Usage(why.to_owned()));
    }
    super::project::reject_project_folder(&folder.0)?;
    if !folder.holds_cluster() {
        let data = folder.0.display();
        return Err(Stop::Environment(format!(
            "there is no cluster in {data}; pass its folder with --data"
        )));
    }
    let plan = folder.plan().map_err(to_cli_error)?;
    if !plan.is_raft() {
        return Err(Stop::Usage(format!(
            "only a cluster with --mode raft can be backed up to a file; to back up this {} cluster, stop it and \
             copy {}",
            plan.table(),
            folder.0.display()
        )));
    }
    if args.file.symlink_metadata().is_ok() {
        return Err(Stop::Usage(format!(
            "{file} already exists; choose another name, or remove it"
        )));
    }
    let spinner = terminal.spinner("Starting the backup".to_owned());
    let progress = |done| spinner.set_message(format!("Saved {}", bytes(done)));
    let saved = match folder.is_served() {
        true => back_up_running_cluster(args, &progress).map(|summary| (summary, Vec::new())),
        false => back_up_stopped_cluster(args, &folder, &progress),
    };
    spinner.finish_and_clear();
    let (summary, remarks) = saved?;
    terminal.print_prose(&format!(
        "Saved {} to {file} ({}).",
        format_key_count(&summary),
        bytes(summary.bytes)
    ))?;
    remarks
        .iter()
        .try_for_each(|remark| terminal.print_prose(remark))?;
    Ok(Exit::Done)
}

fn back_up_running_cluster(
    args: &BackupArgs,
    progress: &dyn Fn(u64),
) -> Result<BackupSummary, Stop> {
    let cluster = RunningCluster::find(&args.folder.data, args.password.password_file.as_deref())?;
    let mut failures = String::new();
    for &node in cluster.plan.members().iter().chain(cluster.plan.leaving()) {
        let why = match cluster.connect(node, cluster.plan.config.timeout + RESPONSE_MARGIN) {
            Ok(mut client) => {
                match back_up_running(&cluster.plan, &mut client, &args.file, progress) {
                    Err(Error::Unavailable { detail }) => detail,
                    result => return result.map_err(to_cli_error),
                }
            }
            Err(why) => why.to_string(),
        };
        failures += &format!("\n  {node}: {why}");
    }
    Err(Stop::Environment(format!(
        "no node could provide a backup. If a majority is gone for good, stop the cluster and run this command \
         again, which then reads the stores directly.{failures}"
    )))
}

/// Backs up a stopped cluster, and says where the data came from and what may be missing.
fn back_up_stopped_cluster(
    args: &BackupArgs,
    folder: &ClusterFolder,
    progress: &dyn Fn(u64),
) -> Result<(BackupSummary, Vec<String>), Stop> {
    let saved = back_up_stopped(folder, &args.file, progress).map_err(to_cli_error)?;
    let sources = Vec::from_iter(saved.sources.iter().map(|path| path.display().to_string()));
    let mut remarks = vec![format!(
        "The cluster is stopped, so the data came from {}.",
        sources.join(" and ")
    )];
    let skipped = saved.unreadable.iter();
    remarks.extend(skipped.map(|(path, why)| format!("Skipped {}: {why}.", path.display())));
    if saved.is_repaired {
        remarks.push("Warning: the data came from a repaired store, so any key may be missing, old or incomplete.".into());
    } else if !saved.is_complete {
        let why = "Warning: half or more of the voters' stores are lost, damaged or out of date, so \
                   the latest acknowledged writes may be missing.";
        remarks.push(why.into());
    } else if folder.plan().map_err(to_cli_error)?.sync == SyncWhen::EverySecond {
        let why = "Warning: the cluster ran with --sync second. If the machine lost power, the last second of \
                   acknowledged writes may be missing.";
        remarks.push(why.into());
    }
    Ok((saved.summary, remarks))
}

/// Creates a cluster from a backup.
///
/// # Errors
/// Fails if the backup is damaged, or if the folder isn't empty or can't be written.
pub(crate) fn run_restore(args: &RestoreArgs, terminal: &mut Terminal) -> Result<Exit, Stop> {
    let folder = ClusterFolder(args.folder.data.clone());
    if args.file.is_dir() {
        return Err(Stop::Usage(format!(
            "{} is a folder; pass a file that `kvorum backup` created, and name the new cluster's folder with --data",
            args.file.display()
        )));
    }
    let spinner = terminal.spinner("Checking the backup".to_owned());
    let progress = |done| spinner.set_message(format!("Wrote {}", bytes(done)));
    let restored = backup::restore(&args.file, &folder, args.nodes, args.shards, &progress);
    spinner.finish_and_clear();
    let summary = restored.map_err(to_cli_error)?;
    terminal.print_prose(&format!(
        "Restored {} to a new cluster in {}, with {} and {}.",
        format_key_count(&summary),
        folder.0.display(),
        count_with_noun(args.nodes, "node"),
        count_with_noun(args.shards.unwrap_or(summary.shards), "shard"),
    ))?;
    let mut start = format!("kvorum serve{}", format_data_option(&folder));
    if summary.requires_password {
        terminal.print_prose("The original cluster required a password, so this one does too.")?;
        start += " --password-file FILE";
    }
    terminal.suggest_command("Start it with: ", &start)?;
    Ok(Exit::Done)
}

fn format_key_count(summary: &BackupSummary) -> String {
    count_with_noun(format_with_commas(summary.keys), "key")
}
