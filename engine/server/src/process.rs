//! The entry point of a node's process.

use std::io;

use kvorum::{Error, NodeId, Result};
use tokio::runtime::Runtime;
use tokio::sync::oneshot;

use crate::cluster::ClusterFolder;
use crate::front::serve;
use crate::leaderless::LeaderlessTable;
use crate::raft::RaftTable;

/// Runs a node until its standard input is closed. This ensures that the node exits with its supervisor, even if the
/// supervisor is killed.
///
/// # Errors
/// Fails if the node can't start or its disk fails.
pub fn run_node(folder: &ClusterFolder, id: NodeId) -> Result<()> {
    let plan = folder.plan()?;
    if !plan.has(id) {
        return Err(Error::invalid(format!("this cluster has no {id}")));
    }
    crash_on_panic();
    match plan.is_raft() {
        true => serve::<RaftTable>(folder, plan, id),
        false => serve::<LeaderlessTable>(folder, plan, id),
    }
}

pub(crate) fn build_tokio_runtime() -> Result<Runtime> {
    let built = tokio::runtime::Builder::new_current_thread()
        .enable_all()
        .build();
    built.map_err(|why| Error::io(format!("cannot wait for sockets: {why}")))
}

/// Aborts the process on a panic in any thread. The cluster tolerates a crash, but not a node
/// that keeps running with corrupt state.
fn crash_on_panic() {
    let report = std::panic::take_hook();
    std::panic::set_hook(Box::new(move |panic| {
        report(panic);
        std::process::abort();
    }));
}

pub(crate) fn watch_stdin_close() -> Result<oneshot::Receiver<io::Result<u64>>> {
    let (tell, ended) = oneshot::channel();
    let watch = move || drop(tell.send(io::copy(&mut io::stdin(), &mut io::sink())));
    match std::thread::Builder::new().spawn(watch) {
        Ok(_) => Ok(ended),
        Err(why) => Err(Error::io(format!("cannot start a thread: {why}"))),
    }
}
