//! Reads the change stream, for consumers, global indexes and migrations.
//!
//! Each partition numbers its changes and stores them atomically with its writes. A reader polls every partition,
//! processes the new records, and only then saves its positions as a checkpoint. After a crash it repeats the records
//! since that checkpoint, so delivery is at least once. A key belongs to one partition, so its records are in order.

use core::time::Duration;
use std::collections::BTreeMap;

use kvorum_base::Result;
use kvorum_base::codec::{Reader, put_varint};
use kvorum_base::mutant::Mutant;
use kvorum_node::node::contents::display_bytes;
use kvorum_node::node::service_call::{KeyChange, ServiceQuery, ServiceWrite};
use kvorum_node::node::{Edit, PartitionId};

use super::runtime::{Io, Process};
use super::store::{PartitionPage, PartitionScan, UNTIL_DONE};
use super::{
    ClusterRole, ConsumerSettings, MigrationMethod, ServiceEffect, WorkerKind, WorkerStatus, index,
    migration,
};
use crate::events::{DataServiceEvent, WorkerName};

/// The number of batches per second into which a backfill divides its rate.
const BACKFILL_BATCHES_PER_SECOND: u32 = 10;

/// The sequence number of the last record that a reader has processed in each partition.
pub(super) type Positions = BTreeMap<PartitionId, u64>;

/// The result of polling every partition once.
#[derive(Default)]
struct Batch {
    changes: Vec<KeyChange>,
    /// Whether records expired before the reader got to them.
    has_gap: bool,
    has_more: bool,
    has_failed: bool,
}

impl Io {
    pub(super) fn with_worker<T>(
        &self,
        name: &str,
        update: impl FnOnce(&mut WorkerStatus) -> T,
    ) -> T {
        update(
            self.service_status()
                .workers
                .get_mut(name)
                .expect("a worker must outlive its tasks"),
        )
    }

    pub(super) fn worker_name(&self, name: &str) -> WorkerName {
        self.with_worker(name, |it| it.worker_name(name))
    }
}

/// Makes every partition record its changes, with the current retention.
pub(super) async fn enable_change_stream(io: &Io, attempts: usize) -> Result<()> {
    let retention_ms = io.service_status().retention.as_millis() as u64;
    io.broadcast_to_partitions(ServiceWrite::EnableStream(retention_ms), attempts)
        .await
}

/// Enables the stream, and returns the positions after which a reader gets every later change.
pub(super) async fn find_stream_end(io: &Io, attempts: usize) -> Result<Positions> {
    enable_change_stream(io, attempts).await?;
    let pages = io
        .query_all_partitions(ServiceQuery::Status, attempts)
        .await?;
    let ends = pages.iter().map(|it| (it.range.id, it.status.last_change));
    Ok(ends.collect())
}

/// Starts a new reader at the current end of the stream. A backfill starts later, so no change falls between the two.
pub(super) async fn subscribe_to_changes(io: &Io, name: &str) -> Result<()> {
    let start = find_stream_end(io, UNTIL_DONE).await?;
    io.with_worker(name, |it| {
        (it.start, it.caught_up_at) = (Some(start), io.now())
    });
    io.emit(ServiceEffect::Subscribed(name.to_owned()));
    spawn_worker(io, name);
    Ok(())
}

/// Crashes a worker, and restarts it from its checkpoint unless it stays down.
pub(super) fn crash_worker(io: &Io, name: &str, stays_down: bool) {
    io.crash_process(Process::Worker(name.to_owned()));
    io.with_worker(name, |it| it.is_down = stays_down);
    let worker = io.worker_name(name);
    io.report(match stays_down {
        true => DataServiceEvent::WorkerCrashed { worker },
        false => DataServiceEvent::WorkerRestarted { worker },
    });
    spawn_worker(io, name);
}

pub(super) fn spawn_worker(io: &Io, name: &str) {
    let worker = io.with_worker(name, |it| it.clone());
    let io = &migration::connect_to_active_cluster(io).moved_to(worker.place);
    let Some(start) = worker.start.filter(|_| !worker.is_down) else {
        return;
    };
    io.with_worker(name, |it| it.started_at = io.now());
    if !worker.is_backfilled {
        spawn_backfill(io, name);
    }
    let settings = match worker.kind {
        WorkerKind::Consumer(settings) => settings,
        WorkerKind::Index(index) => ConsumerSettings {
            poll: index.poll,
            ..ConsumerSettings::default()
        },
        WorkerKind::Migration(it) if it.method == MigrationMethod::DualWrites => return,
        WorkerKind::Migration(_) => ConsumerSettings::default(),
    };
    let name = name.to_owned();
    io.spawn(Process::Worker(name.clone()), |io| {
        follow_change_stream(io, name, settings, start)
    });
}

async fn follow_change_stream(
    io: Io,
    name: String,
    settings: ConsumerSettings,
    start: Positions,
) -> Result<()> {
    // A migration copies the old cluster's checkpoints, whose positions don't apply to the new cluster's stream.
    let folder = match io.role {
        ClusterRole::Serving => "checkpoint",
        ClusterRole::Target => "new-checkpoint",
    };
    let record = format!("{folder}/{name}").into_bytes();
    let checkpoint = io
        .send_with_retries(io.build_record_read(&record), UNTIL_DONE)
        .await?;
    let mut positions = checkpoint
        .values
        .first()
        .map_or(Ok(start), |it| decode_positions(it))?;
    let (mut saved, mut saved_at) = (positions.clone(), io.now());
    let save = |positions: &Positions| {
        io.send_with_retries(
            io.build_record_write(&record, None, encode_positions(positions)),
            1,
        )
    };
    loop {
        let polled_at = io.now();
        let batch = poll_changes(&io, &mut positions).await?;
        if io.has_injected_bug(Mutant::CheckpointFirst) && !batch.changes.is_empty() {
            let _ = save(&positions).await;
        }
        if batch.has_gap {
            handle_stream_gap(&io, &name, &settings);
        }
        process_changes(&io, &name, &batch.changes).await?;
        io.with_worker(&name, |worker| {
            worker.records += batch.changes.len() as u64;
            if !batch.has_more && !batch.has_failed {
                worker.caught_up_at = polled_at;
            }
        });
        if positions != saved
            && io.now().since(saved_at) >= settings.checkpoint
            && save(&positions).await.is_ok()
        {
            (saved, saved_at) = (positions.clone(), io.now());
            io.report(DataServiceEvent::CheckpointSaved {
                worker: io.worker_name(&name),
            });
        }
        if !batch.has_more {
            io.sleep(settings.poll).await;
        }
    }
}

/// Reads one page from each partition, and advances `positions` past it.
async fn poll_changes(io: &Io, positions: &mut Positions) -> Result<Batch> {
    let polled: Vec<(PartitionId, u64)> = positions.iter().map(|(id, at)| (*id, *at)).collect();
    let reads = polled.iter().map(|(id, at)| {
        io.build_query_request(
            &ServiceQuery::Changes,
            *id,
            &at.saturating_add(1).to_be_bytes(),
        )
    });
    let results = io.send_all(reads.collect()).await;
    let mut batch = Batch::default();
    for ((id, mut position), result) in polled.into_iter().zip(results) {
        let Ok(answer) = result else {
            batch.has_failed = true;
            continue;
        };
        let page = PartitionPage::decode(id, answer)?;
        // A split gives the new partition its keys' records with their numbers, so it starts at the parent's position.
        if let Some(child) = page.range.next().filter(|it| !positions.contains_key(it)) {
            positions.insert(
                child,
                if io.has_injected_bug(Mutant::SkipAfterSplit) {
                    u64::MAX
                } else {
                    position
                },
            );
            batch.has_more = true;
        }
        batch.has_gap |= position < page.status.trimmed_through;
        position = position.max(page.status.trimmed_through);
        for (row, change) in &page.rows {
            let sequence = row.first_chunk().map_or(0, |it| u64::from_be_bytes(*it));
            if sequence > position {
                position = sequence;
                batch.changes.push(KeyChange::decode(change)?);
            }
        }
        batch.has_more |= page.next.is_some();
        positions.insert(
            id,
            if page.next.is_some() {
                position
            } else {
                page.status.last_change
            },
        );
    }
    Ok(batch)
}

/// Reacts to records that are gone. Whatever was derived from the stream can no longer be trusted.
fn handle_stream_gap(io: &Io, name: &str, settings: &ConsumerSettings) {
    io.report(DataServiceEvent::RecordsMissed {
        worker: io.worker_name(name),
    });
    let rebuilds = io.with_worker(name, |worker| {
        worker.gaps += 1;
        matches!(worker.kind, WorkerKind::Index(_))
    });
    if rebuilds {
        spawn_backfill(io, name);
    }
    if settings.invalidate {
        io.send_to_caches(ServiceEffect::Evict(None));
    }
}

async fn process_changes(io: &Io, name: &str, changes: &[KeyChange]) -> Result<()> {
    let (kind, gaps) = io.with_worker(name, |it| (it.kind.clone(), it.gaps));
    match kind {
        WorkerKind::Index(settings) => {
            index::apply_changes_to_index(io, (name, gaps), &settings, changes).await?
        }
        WorkerKind::Migration(settings) => {
            migration::copy_changes_to_target(io, &settings, changes).await?
        }
        WorkerKind::Consumer(settings) => {
            for change in changes {
                let value = change.new_value().map(|it| display_bytes(it));
                io.report(DataServiceEvent::ChangeReceived {
                    worker: io.worker_name(name),
                    key: display_bytes(&change.key),
                    value,
                });
                io.emit(ServiceEffect::Delivered(
                    name.to_owned(),
                    Box::new(change.clone()),
                ));
                if settings.invalidate {
                    io.send_to_caches(ServiceEffect::Evict(Some(change.key.clone())));
                }
            }
        }
    }
    Ok(())
}

fn spawn_backfill(io: &Io, name: &str) {
    io.with_worker(name, |it| {
        (it.is_backfilled, it.backfilled_keys) = (false, 0)
    });
    io.spawn(Process::Worker(name.to_owned()), |io| {
        backfill_existing_keys(io, name.to_owned())
    });
}

/// Processes every existing key as if it had just been created, while the stream is being followed. A row can be out of
/// date by the time that it is written, so the write must lose to a later revision from the stream.
async fn backfill_existing_keys(io: Io, name: String) -> Result<()> {
    let (rate, generation) = match io.with_worker(&name, |it| (it.kind.clone(), it.gaps)) {
        (WorkerKind::Index(settings), gaps) => (settings.rate, Some(gaps)),
        (WorkerKind::Migration(settings), _) => (settings.rate, None),
        (WorkerKind::Consumer(_), _) => return Ok(()),
    };
    let is_replaced =
        || generation.is_some_and(|it| it != io.with_worker(&name, |worker| worker.gaps));
    let mut sweep = PartitionScan::new(&io, ServiceQuery::Rows(vec![0].into()));
    while !sweep.is_done() {
        let mut rows = Vec::new();
        for (key, state) in sweep
            .next_pages(&io, UNTIL_DONE)
            .await?
            .into_iter()
            .flat_map(|page| page.rows)
        {
            rows.push(KeyChange::from_row(key, &state)?);
        }
        for batch in rows.chunks(rate.div_ceil(BACKFILL_BATCHES_PER_SECOND) as usize) {
            io.sleep(Duration::from_secs(batch.len() as u64) / rate)
                .await;
            if is_replaced() {
                return Ok(());
            }
            process_changes(&io, &name, batch).await?;
            io.with_worker(&name, |it| it.backfilled_keys += batch.len() as u64);
        }
    }
    if !is_replaced() {
        io.with_worker(&name, |it| it.is_backfilled = true);
        io.report(DataServiceEvent::BackfillFinished {
            worker: io.worker_name(&name),
        });
    }
    Ok(())
}

fn encode_positions(positions: &Positions) -> Edit {
    let mut out = Vec::new();
    for (id, position) in positions {
        for number in [u64::from(id.root), u64::from(id.offset), *position] {
            put_varint(&mut out, number);
        }
    }
    Edit::Put(out.into())
}

fn decode_positions(bytes: &[u8]) -> Result<Positions> {
    let (mut input, mut positions) = (Reader::new(bytes), Positions::new());
    while !input.rest().is_empty() {
        let (root, offset) = (input.varint()? as u16, input.varint()? as u16);
        positions.insert(PartitionId { root, offset }, input.varint()?);
    }
    Ok(positions)
}
