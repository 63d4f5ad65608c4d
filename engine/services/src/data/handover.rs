//! Moves consumers and indexes to the new cluster during a migration's cutover.
//!
//! The two clusters number their changes independently, so a checkpoint means nothing in the other one. While writes are
//! blocked, each reader finishes the old stream, and then continues at the end of the new one. The new cluster builds its
//! local indexes before the switch. A global index is backfilled after it, because its lists are partitioned differently.

use kvorum_base::Result;
use kvorum_base::time::Mono;
use kvorum_node::node::service_call::ServiceWrite;

use super::runtime::{Io, Process};
use super::store::ATTEMPTS_MAX;
use super::stream::{self, Positions};
use super::{WorkerKind, WorkerStatus};

fn follows_stream(worker: &WorkerStatus) -> bool {
    match &worker.kind {
        WorkerKind::Consumer(_) => true,
        WorkerKind::Index(settings) => !settings.is_local,
        WorkerKind::Migration(_) => false,
    }
}

/// Builds the local indexes in the new cluster. Returns the end of its stream, if any reader will follow it.
pub(super) async fn prepare_target(target: &Io) -> Result<Option<Positions>> {
    let workers = target.service_status().workers.clone();
    for worker in workers.values() {
        if let WorkerKind::Index(settings) = &worker.kind
            && settings.is_local
        {
            let build = ServiceWrite::EnableLocalIndex(settings.field.clone());
            target.broadcast_to_partitions(build, ATTEMPTS_MAX).await?;
        }
    }
    if !workers.values().any(follows_stream) {
        return Ok(None);
    }
    stream::find_stream_end(target, ATTEMPTS_MAX)
        .await
        .map(Some)
}

/// Returns whether every reader has processed the old stream as of `time`. One that has restarted is repeating records,
/// and has to reach the end again.
pub(super) fn have_readers_finished(io: &Io, time: Mono) -> bool {
    let status = io.service_status();
    let mut readers = status.workers.values().filter(|it| follows_stream(it));
    readers.all(|it| it.caught_up_at > time.max(it.started_at))
}

/// Restarts each reader on the cluster that now has the data.
pub(super) fn move_readers(io: &Io, start: &Positions) {
    let workers = io.service_status().workers.clone();
    for name in workers
        .iter()
        .filter(|it| follows_stream(it.1))
        .map(|it| it.0)
    {
        io.crash_process(Process::Worker(name.clone()));
        io.with_worker(name, |it| {
            it.start = Some(start.clone());
            it.is_backfilled = matches!(it.kind, WorkerKind::Consumer(_));
        });
        stream::spawn_worker(io, name);
    }
}
