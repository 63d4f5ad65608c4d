//! The commands of a live cluster.

use core::time::Duration;
use std::net::IpAddr;
use std::path::PathBuf;

use clap::ValueHint;
use kvorum::NodeId;
use kvorum::script::values::duration;
use kvorum_server::cluster::{FAULT_WORDS, LIVE_SETTINGS};

/// Which live cluster is meant.
#[derive(Clone, Debug, clap::Args)]
pub struct DataArgs {
    /// The cluster's folder
    #[arg(long, default_value = "kvorum-data", value_name = "FOLDER", value_hint = ValueHint::DirPath)]
    pub data: PathBuf,
}

/// `kvorum serve`
#[derive(Clone, Debug, clap::Args)]
#[command(
    after_help = "A folder keeps the nodes, the table and the replication of its first start."
)]
pub struct ServeArgs {
    /// Settings as a script's cluster line has them: write=1 hints=off
    #[arg(value_name = "NAME=VALUE", value_parser = setting)]
    pub settings: Vec<(String, String)>,
    /// How many processes [default: 3]
    #[arg(long, value_name = "COUNT")]
    pub nodes: Option<u32>,
    /// Its folder.
    #[command(flatten)]
    pub folder: DataArgs,
    /// Owners agree on each write, the last write wins, or concurrent ones all stay [default: cas]
    #[arg(long, value_parser = ["cas", "lww", "siblings"])]
    pub table: Option<String>,
    /// The port of n1; each further node takes the next
    #[arg(long, default_value_t = 7379)]
    pub port: u16,
    /// The loopback address to listen on
    #[arg(long, default_value = "127.0.0.1", value_name = "ADDRESS")]
    pub bind: IpAddr,
    /// Sync before each acknowledgement, or once a second
    #[arg(long, default_value = "always", value_parser = ["always", "second"], value_name = "WHEN")]
    pub sync: String,
    /// How long a node that has died stays down
    #[arg(long, default_value = "2s", value_parser = duration, value_name = "TIME")]
    pub restart_after: Duration,
    /// Let `kvorum fault` strike this cluster
    #[arg(long)]
    pub faults: bool,
    /// Print the table of Redis' commands that are served, and end
    #[arg(long)]
    pub commands: bool,
    /// Known so that it is refused with a reason.
    #[arg(long, hide = true)]
    pub join: Option<String>,
}

/// `kvorum serve-node`
#[derive(Clone, Debug, clap::Args)]
pub struct ServeNodeArgs {
    /// Which node
    pub node: NodeId,
    /// The cluster's folder
    pub data: PathBuf,
}

/// `kvorum top`
#[derive(Clone, Debug, clap::Args)]
pub struct TopArgs {
    /// Its folder.
    #[command(flatten)]
    pub folder: DataArgs,
    /// Show one second and end, as into a pipe
    #[arg(long)]
    pub once: bool,
}

/// `kvorum fault`
#[derive(Clone, Debug, clap::Args)]
#[command(after_help = FAULT_WORDS)]
pub struct FaultArgs {
    /// Its folder.
    #[command(flatten)]
    pub folder: DataArgs,
    /// One of those below; without one, the faults that hold are shown
    pub fault: Option<String>,
    /// The node that it strikes
    pub node: Option<String>,
    /// A second node, or a time
    // By itself, for -30s: a list that took hyphens would take the options behind it too.
    #[arg(allow_hyphen_values = true)]
    pub with: Option<String>,
    /// Further nodes
    pub more: Vec<String>,
}

fn setting(text: &str) -> Result<(String, String), String> {
    match text.split_once('=') {
        Some((name, value)) if LIVE_SETTINGS.contains(&name) => {
            Ok((name.to_owned(), value.to_owned()))
        }
        _ => {
            let lines: Vec<String> = LIVE_SETTINGS
                .chunks(8)
                .map(|names| names.join("= "))
                .collect();
            Err(format!("a live cluster takes\n  {}=", lines.join("=\n  ")))
        }
    }
}
