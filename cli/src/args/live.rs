//! Arguments of the commands that start, monitor and inject faults into a live cluster.

use core::time::Duration;
use std::net::IpAddr;
use std::path::PathBuf;

use clap::ValueHint;
use kvorum::NodeId;
use kvorum::base::internal::units::parse_integer;
use kvorum::script::values::duration;
use kvorum_server::cluster::{FAULT_WORDS, LIVE_SETTINGS};

use super::lenient::choice;

/// The argument that selects a live cluster by its data folder.
#[derive(Clone, Debug, clap::Args)]
pub struct DataArgs {
    /// The cluster's data folder
    #[arg(long, default_value = "kvorum-data", value_name = "FOLDER", value_hint = ValueHint::DirPath)]
    pub data: PathBuf,
}

/// The argument that supplies a live cluster's password.
#[derive(Clone, Debug, clap::Args)]
pub struct PasswordArgs {
    /// A file that holds the cluster's password. You can also set `KVORUM_PASSWORD`
    #[arg(long, value_name = "FILE", value_hint = ValueHint::FilePath)]
    pub password_file: Option<PathBuf>,
}

/// `kvorum serve`
#[derive(Clone, Debug, clap::Args)]
#[command(
    after_help = "After you first start a cluster in a folder, you can't change its mode, table type, number of \
         shards or replication factor. To change the nodes of a `raft` cluster, use `kvorum node`."
)]
pub struct ServeArgs {
    /// The cluster settings, in the same format as in a script, such as `write=1 hints=off`. Raft mode has only
    /// `timeout`
    #[arg(value_name = "NAME=VALUE", value_parser = parse_setting)]
    pub settings: Vec<(String, String)>,
    /// The number of nodes. Each node runs in its own process [default: 3]
    #[arg(long, value_name = "COUNT", value_parser = parse_integer::<u32>)]
    pub nodes: Option<u32>,
    /// The cluster's data folder.
    #[command(flatten)]
    pub folder: DataArgs,
    /// How a leaderless cluster handles concurrent writes, like `conflict=` in a script.
    /// With `cas`, each key's replicas agree on each write. With
    /// `lww`, the last write wins. With `siblings`, all versions are kept. Implies --mode leaderless [default: cas]
    #[arg(long, value_parser = choice(["cas", "lww", "siblings"]))]
    pub table: Option<String>,
    /// The number of Raft groups. With more than one, the keys of a command must share a hash slot, as in Redis Cluster
    /// [default: 1]
    #[arg(long, value_name = "COUNT", value_parser = parse_integer::<usize>)]
    pub shards: Option<usize>,
    /// The cluster's password.
    #[command(flatten)]
    pub password: PasswordArgs,
    /// Remove the cluster's password, so that any client can use its data. Otherwise, a cluster that had a password
    /// doesn't start without one
    #[arg(long, conflicts_with = "password_file")]
    pub remove_password: bool,
    /// The port for node n1. The other nodes use the ports that follow it. Use 0 to choose free ports
    #[arg(long, default_value_t = 7379)]
    pub port: u16,
    /// The loopback address to listen on
    #[arg(long, default_value = "127.0.0.1", value_name = "ADDRESS")]
    pub bind: IpAddr,
    /// The fsync policy for the write-ahead log. Use `always` to sync before each write is acknowledged, or `second` to
    /// sync once per second
    #[arg(long, default_value = "always", value_parser = choice(["always", "second"]), value_name = "WHEN")]
    pub sync: String,
    /// The time to wait before restarting a crashed node
    #[arg(long, default_value = "2s", value_parser = duration, value_name = "TIME")]
    pub restart_after: Duration,
    /// Allow fault injection with `kvorum fault`
    #[arg(long)]
    pub faults: bool,
    /// Keep the data in a new temporary folder, and delete it when the cluster stops
    #[arg(long, conflicts_with = "data")]
    pub temporary: bool,
    /// Stop when standard input is closed. If a program starts the cluster with a pipe as its input, the cluster stops
    /// even if that program is killed
    #[arg(long)]
    pub stop_on_eof: bool,
    /// When the cluster is ready, print its folder and addresses as one line of JSON. Other messages go to standard
    /// error
    #[arg(long)]
    pub json: bool,
    /// List the Redis commands that the mode supports, and exit
    #[arg(long)]
    pub commands: bool,
    /// Not supported. The option is parsed only so that the error message can explain why.
    #[arg(long, hide = true)]
    pub join: Option<String>,
    /// The replication mode [default: raft, or leaderless if you pass a setting that Raft doesn't have]
    #[arg(long, value_parser = choice(["raft", "leaderless"]), display_order = 0)]
    pub mode: Option<String>,
    /// The replication factor of a leaderless cluster. With Raft, every node stores every key
    #[arg(long, value_name = "N", display_order = 0, value_parser = parse_integer::<usize>)]
    pub replication: Option<usize>,
}

/// `kvorum serve-node`
#[derive(Clone, Debug, clap::Args)]
pub struct ServeNodeArgs {
    /// The node to run
    pub node: NodeId,
    /// The cluster's data folder
    pub data: PathBuf,
}

/// `kvorum top`
#[derive(Clone, Debug, clap::Args)]
pub struct TopArgs {
    /// The cluster's data folder.
    #[command(flatten)]
    pub folder: DataArgs,
    /// The cluster's password.
    #[command(flatten)]
    pub password: PasswordArgs,
    /// Collect statistics for one second, print them and exit. This is the default when the output is piped
    #[arg(long)]
    pub once: bool,
    /// Like --once, but print JSON
    #[arg(long)]
    pub json: bool,
}

const ROLES_HELP: &str = "In Raft mode, you can also name nodes by their role for a key:
  kill \"leader(cart)\"      also follower(cart) and followers(cart)
  which \"leader(cart)\"     print the node's name, and inject nothing";

/// `kvorum fault`
#[derive(Clone, Debug, clap::Args)]
#[command(after_help = format!("{FAULT_WORDS}\n\n{ROLES_HELP}"))]
pub struct FaultArgs {
    /// The cluster's data folder.
    #[command(flatten)]
    pub folder: DataArgs,
    /// The cluster's password.
    #[command(flatten)]
    pub password: PasswordArgs,
    /// The fault to inject (see the list below). Omit it to show the active faults
    pub fault: Option<String>,
    /// The target node
    pub node: Option<String>,
    /// The other node or the duration, if the fault needs one
    // This is separate from `more` so that it can accept a value such as `-30s`. A list that accepted leading hyphens
    // would also swallow the options that follow it.
    #[arg(allow_hyphen_values = true)]
    pub with: Option<String>,
    /// The remaining nodes, if the fault involves more than two
    pub more: Vec<String>,
    /// Print the active faults as JSON
    #[arg(long)]
    pub json: bool,
}

/// `kvorum node`
#[derive(Clone, Debug, clap::Args)]
#[command(
    after_help = "The cluster must be running in Raft mode. It keeps serving clients during the change. If \
         you interrupt the command, the change continues, and `kvorum node wait` finishes it. To list the nodes, \
         use `kvorum top`."
)]
pub struct MemberArgs {
    /// The change to make.
    #[command(subcommand)]
    pub action: MemberAction,
    /// The cluster's data folder
    #[arg(long, global = true, default_value = "kvorum-data", value_name = "FOLDER", value_hint = ValueHint::DirPath)]
    pub data: PathBuf,
    /// A file that holds the cluster's password. You can also set `KVORUM_PASSWORD`
    #[arg(long, global = true, value_name = "FILE", value_hint = ValueHint::FilePath)]
    pub password_file: Option<PathBuf>,
    /// The maximum time to wait for the change
    #[arg(long, global = true, default_value = "10m", value_parser = duration, value_name = "TIME")]
    pub timeout: Duration,
}

/// The subcommands of `kvorum node`.
#[derive(Clone, Copy, Debug, clap::Subcommand)]
pub enum MemberAction {
    /// Start a new node, copy the data to it and make it a voter
    Add {
        /// The name of the new node, such as n4 [default: the first unused name]
        node: Option<NodeId>,
    },
    /// Remove a node, stop it and delete its store
    Remove {
        /// The node to remove, such as n2. It can be up or down
        node: NodeId,
    },
    /// Add a new node, and then remove an existing one
    Replace {
        /// The node to replace, such as n2. It can be up or down
        node: NodeId,
    },
    /// Finish an interrupted change, or wait until a node is refilled
    Wait,
}

/// `kvorum backup`
#[derive(Clone, Debug, clap::Args)]
#[command(
    after_help = "The cluster must use Raft mode. If it is running, it keeps serving, and the backup has every \
         write that was acknowledged before the command started. If it is stopped, the backup comes from the most \
         recent of its readable stores, which works even if a majority of them is lost."
)]
pub struct BackupArgs {
    /// The file to create
    #[arg(value_hint = ValueHint::FilePath)]
    pub file: PathBuf,
    /// The cluster's data folder.
    #[command(flatten)]
    pub folder: DataArgs,
    /// The cluster's password.
    #[command(flatten)]
    pub password: PasswordArgs,
}

/// `kvorum restore`
#[derive(Clone, Debug, clap::Args)]
#[command(
    after_help = "The data folder must be new or empty. With several shards, only database 0 can have keys. Start the cluster \
         with `kvorum serve`. If the restore is interrupted, run it again."
)]
pub struct RestoreArgs {
    /// A file that `kvorum backup` has created
    #[arg(value_hint = ValueHint::FilePath)]
    pub file: PathBuf,
    /// The cluster's data folder.
    #[command(flatten)]
    pub folder: DataArgs,
    /// The number of nodes in the new cluster
    #[arg(long, default_value_t = 3, value_name = "COUNT", value_parser = parse_integer::<u32>)]
    pub nodes: u32,
    /// The number of shards in the new cluster [default: as many as in the backup]
    #[arg(long, value_name = "COUNT", value_parser = parse_integer::<usize>)]
    pub shards: Option<usize>,
}

fn parse_setting(text: &str) -> Result<(String, String), String> {
    match text.split_once('=') {
        Some((name, value)) if LIVE_SETTINGS.contains(&name) => {
            Ok((name.to_owned(), value.to_owned()))
        }
        _ => {
            let lines: Vec<String> = LIVE_SETTINGS
                .chunks(8)
                .map(|names| names.join("= "))
                .collect();
            Err(format!(
                "a live cluster supports these settings:\n  {}=",
                lines.join("=\n  ")
            ))
        }
    }
}
