//! Transactions across partitions, with two-phase commit.
//!
//! ```text
//!  coordinator record          participants (the partitions of the keys)
//!  1. create it as pending
//!                              2. prepare: check the conditions, lock the key, vote
//!  3. set it to committed      <- the commit point: one compare-and-set in a Raft log
//!                              4. commit: apply the write, unlock the key
//!  5. delete it
//! ```
//!
//! The record is in the replicated store, so any coordinator can finish a transaction. It follows the decision if there
//! is one, and otherwise decides to abort. The record of a transaction with an idempotency key stays for ten minutes.
//!
//! This follows "Distributed Transactions at Scale in Amazon DynamoDB" (USENIX ATC 2023), except that participants use
//! locks instead of timestamp ordering.

use core::time::Duration;

use bytes::Bytes;
use kvorum_base::codec::{Reader, put_slice, put_varint};
use kvorum_base::hash::hash64_with;
use kvorum_base::id::RequestId;
use kvorum_base::limits::IDEMPOTENCY_WINDOW_MS;
use kvorum_base::mutant::Mutant;
use kvorum_base::{Error, Result};
use kvorum_node::node::service_call::{
    KEY_CALLS, KeyChange, ServiceWrite, read_length_prefixed_bytes,
};
use kvorum_node::node::{Answer, Edit, PartitionId, RegionId, Request, RequestKind, full_key};

use super::migration::connect_to_active_cluster;
use super::runtime::{Io, Process};
use super::store::{ATTEMPTS_MAX, PartitionScan, RETRY_PAUSE, UNTIL_DONE, record_prefix_query};
use super::{
    CrashPoint, ServiceEffect, ServicePlace, ServiceReply, TransactionItem, VersionedValue,
};
use crate::events::DataServiceEvent;

const FOLDER: &str = "txn/";

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Phase {
    Pending,
    Committed,
    Aborted,
    /// Every participant has committed. The record only answers retries.
    Finished,
}

/// The coordinator record.
#[derive(Clone, Debug)]
struct CoordinatorRecord {
    phase: Phase,
    transaction: u64,
    /// A hash of the items, if the transaction has an idempotency key. Otherwise 0.
    fingerprint: u64,
    /// Each key, with its result once the transaction has committed.
    keys: Vec<(Bytes, VersionedValue)>,
}

impl CoordinatorRecord {
    fn to_edit(&self) -> Edit {
        let mut out = vec![self.phase as u8];
        put_varint(&mut out, self.transaction);
        put_varint(&mut out, self.fingerprint);
        for (key, result) in &self.keys {
            put_slice(&mut out, key);
            put_varint(&mut out, result.version);
            put_slice(&mut out, result.value.as_deref().unwrap_or_default());
        }
        Edit::Put(out.into())
    }

    fn decode(bytes: &[u8]) -> Result<Self> {
        let input = &mut Reader::new(bytes);
        let phases = [
            Phase::Pending,
            Phase::Committed,
            Phase::Aborted,
            Phase::Finished,
        ];
        let phase = phases.get(usize::from(input.byte()?));
        let phase = *phase.ok_or_else(|| Error::corruption("a coordinator record is malformed"))?;
        let mut record = Self {
            phase,
            transaction: input.varint()?,
            fingerprint: input.varint()?,
            keys: Vec::new(),
        };
        while !input.rest().is_empty() {
            let (key, version, sum) = (
                read_length_prefixed_bytes(input)?,
                input.varint()?,
                read_length_prefixed_bytes(input)?,
            );
            let value = (!sum.is_empty()).then_some(sum);
            record.keys.push((key, VersionedValue { version, value }));
        }
        Ok(record)
    }

    fn is_committed(&self) -> bool {
        matches!(self.phase, Phase::Committed | Phase::Finished)
    }

    fn to_reply(&self) -> ServiceReply {
        ServiceReply::Committed(self.keys.iter().map(|(_, result)| result.clone()).collect())
    }
}

/// A coordinator record, with its name and version in the store.
struct StoredTransaction {
    name: Bytes,
    version: u64,
    record: CoordinatorRecord,
}

impl StoredTransaction {
    async fn load(io: &Io, name: &Bytes) -> Result<Option<Self>> {
        let Answer {
            values, version, ..
        } = io
            .send_with_retries(io.build_record_read(name), UNTIL_DONE)
            .await?;
        let record = values
            .first()
            .map(|it| CoordinatorRecord::decode(it))
            .transpose()?;
        Ok(record.map(|record| Self {
            name: name.clone(),
            version,
            record,
        }))
    }

    /// Proposes a decision for a pending transaction. If another coordinator decided first, this adopts its decision.
    async fn propose_decision(&mut self, io: &Io, proposal: Phase) -> Result<()> {
        let transaction = self.record.transaction;
        self.record.phase = proposal;
        let write = io.build_record_write(&self.name, Some(self.version), self.record.to_edit());
        match io.send_with_retries(write, UNTIL_DONE).await {
            Ok(answer) => self.version = answer.version,
            Err(_) => match Self::load(io, &self.name).await? {
                Some(stored) if stored.record.transaction == transaction => *self = stored,
                // Without its record, the transaction has been aborted or has no locks left.
                _ => self.record.phase = Phase::Aborted,
            },
        }
        let commits = self.record.is_committed();
        io.report(DataServiceEvent::TransactionDecided {
            transaction,
            commits,
        });
        Ok(())
    }

    /// Sends the decision to these participants once, and returns the ones that haven't confirmed it.
    async fn send_decision_once(&self, io: &Io, keys: Vec<Bytes>) -> Vec<Bytes> {
        let decision = match self.record.phase {
            Phase::Committed => ServiceWrite::Commit(self.record.transaction),
            Phase::Aborted => ServiceWrite::Abort(self.record.transaction),
            Phase::Pending | Phase::Finished => return Vec::new(),
        };
        let calls = keys
            .iter()
            .map(|key| io.build_service_write_request(key, &decision, &[], Edit::Delete));
        let (results, mut unconfirmed) = (io.send_all(calls.collect()).await, Vec::new());
        for (key, result) in keys.into_iter().zip(results) {
            if self.record.is_committed() {
                io.send_to_caches(ServiceEffect::Written(key.clone()));
            }
            unconfirmed.extend(result.is_err().then_some(key));
        }
        unconfirmed
    }

    /// Sends the decision to these participants until all of them have applied it.
    async fn send_decision_until_applied(&self, io: &Io, mut keys: Vec<Bytes>) {
        loop {
            keys = self.send_decision_once(io, keys).await;
            if keys.is_empty() {
                return;
            }
            io.sleep(RETRY_PAUSE).await;
        }
    }

    fn participant_keys(&self) -> Vec<Bytes> {
        self.record
            .keys
            .iter()
            .map(|(key, _)| key.clone())
            .collect()
    }

    async fn delete_or_expire_record(&mut self, io: &Io) {
        let write = match self.record.phase {
            Phase::Finished => return,
            Phase::Committed if self.record.fingerprint != 0 => {
                self.record.phase = Phase::Finished;
                let ttl = Some(Duration::from_millis(IDEMPOTENCY_WINDOW_MS));
                Request {
                    ttl,
                    ..io.build_record_write(&self.name, Some(self.version), self.record.to_edit())
                }
            }
            _ => io.build_record_write(&self.name, Some(self.version), Edit::Delete),
        };
        // A conflict means that the record has already been cleaned up.
        let _ = io.send_with_retries(write, UNTIL_DONE).await;
    }

    /// Finishes a transaction that another coordinator, or an earlier attempt, has started.
    async fn finish_abandoned(&mut self, io: &Io) -> Result<()> {
        if self.record.phase == Phase::Pending {
            self.propose_decision(io, Phase::Aborted).await?;
        }
        self.send_decision_until_applied(io, self.participant_keys())
            .await;
        self.delete_or_expire_record(io).await;
        Ok(())
    }
}

/// Runs a write transaction. It answers the client as soon as all keys are unlocked, before it removes the record.
pub(super) async fn run_write_transaction(
    io: &Io,
    (client, transaction): (RequestId, u64),
    items: &[TransactionItem],
    token: Option<u64>,
) -> Result<ServiceReply> {
    let mut stored = begin_transaction(io, transaction, items, token).await?;
    if stored.record.is_committed() {
        io.report(DataServiceEvent::TransactionRepeated {
            transaction,
            original: stored.record.transaction,
        });
        return Ok(stored.record.to_reply());
    }

    // A prepare is sent only once. A second copy could arrive after the commit, and lock the key again.
    let prepare = |item: &TransactionItem| {
        let call = ServiceWrite::Prepare {
            transaction,
            is_check: item.edit.is_none(),
            minimum: item.minimum,
        };
        io.build_service_write_request(
            &item.key,
            &call,
            &item.conditions,
            item.edit.clone().unwrap_or(Edit::Delete),
        )
    };
    let votes = io.send_all(items.iter().map(prepare).collect()).await;
    let mut rejection = None;
    for ((key, result), vote) in stored.record.keys.iter_mut().zip(votes) {
        match vote {
            Ok(answer) => *result = answer.into(),
            Err(error) => {
                rejection = rejection.or(Some(to_abort_error(
                    &format!("the key '{}'", escape_key(key)),
                    error,
                )))
            }
        }
    }
    crash_if_armed(io, CrashPoint::Prepare).await;

    let proposal = if rejection.is_none() {
        Phase::Committed
    } else {
        Phase::Aborted
    };
    stored.propose_decision(io, proposal).await?;
    crash_if_armed(io, CrashPoint::Decision).await;
    let commits = stored.record.is_committed();
    if commits && io.service_status().coordinator.crash_point == Some(CrashPoint::FirstCommit) {
        stored
            .send_decision_until_applied(io, vec![items[0].key.clone()])
            .await;
        crash_if_armed(io, CrashPoint::FirstCommit).await;
    }

    let detail = "a retry with the same idempotency key aborted this attempt".to_owned();
    let result = match commits {
        true => Ok(stored.record.to_reply()),
        false => Err(rejection.unwrap_or(Error::Unavailable { detail })),
    };
    let unconfirmed = stored
        .send_decision_once(io, stored.participant_keys())
        .await;
    if !commits {
        // An abort changes nothing, so the client needn't wait for a participant that is down.
        io.reply(client, result.clone());
    }
    stored.send_decision_until_applied(io, unconfirmed).await;
    io.reply(client, result.clone());
    stored.delete_or_expire_record(io).await;
    result
}

/// Creates the pending record, or returns the record of an earlier attempt that has committed.
async fn begin_transaction(
    io: &Io,
    transaction: u64,
    items: &[TransactionItem],
    token: Option<u64>,
) -> Result<StoredTransaction> {
    let hash = |hash, item: &TransactionItem| hash64_with(hash, item.to_string().as_bytes());
    let (name, fingerprint) = match token {
        Some(token) => (
            format!("{FOLDER}token-{token}"),
            items.iter().fold(0, hash) | 1,
        ),
        None => (format!("{FOLDER}T{transaction}"), 0),
    };
    let keys = items
        .iter()
        .map(|item| (item.key.clone(), VersionedValue::default()))
        .collect();
    let (name, record) = (
        Bytes::from(name),
        CoordinatorRecord {
            phase: Phase::Pending,
            transaction,
            fingerprint,
            keys,
        },
    );
    io.report(DataServiceEvent::TransactionBegan { transaction });
    for _ in 0..ATTEMPTS_MAX {
        match io
            .send_with_retries(
                io.build_record_write(&name, Some(0), record.to_edit()),
                ATTEMPTS_MAX,
            )
            .await
        {
            Ok(Answer { version, .. }) => {
                return Ok(StoredTransaction {
                    name,
                    version,
                    record,
                });
            }
            Err(Error::Conflict { .. }) => {}
            Err(_) if token.is_some() => break,
            Err(error) => return Err(to_abort_error("the coordinator record", error)),
        }
        let Some(mut earlier) = StoredTransaction::load(io, &name).await? else {
            continue;
        };
        if (earlier.record.transaction, earlier.record.phase) == (transaction, Phase::Pending) {
            return Ok(earlier);
        }
        if earlier.record.fingerprint != fingerprint && earlier.record.phase != Phase::Aborted {
            return Err(Error::invalid(
                "a different transaction has used this idempotency key; choose a new token=",
            ));
        }
        earlier.finish_abandoned(io).await?;
        if earlier.record.is_committed() {
            return Ok(earlier);
        }
    }
    Err(Error::Ambiguous { detail: "this attempt could not start, and another one may have committed; try again with the same token".to_owned(),
    })
}

/// Percent-encodes what a quoted key can't show. [`Error::Conflict`] can't gain a field, so the bindings decode this.
fn escape_key(key: &[u8]) -> String {
    let (is_text, mut escaped) = (str::from_utf8(key).is_ok(), Vec::new());
    for &byte in key {
        match byte.is_ascii_control() || b"%'".contains(&byte) || !(is_text || byte.is_ascii()) {
            true => escaped.extend_from_slice(format!("%{byte:02x}").as_bytes()),
            false => escaped.push(byte),
        }
    }
    String::from_utf8_lossy(&escaped).into_owned()
}

/// Explains an abort. A timeout isn't ambiguous here, because the coordinator's decision settles it.
fn to_abort_error(cause: &str, error: Error) -> Error {
    let explain =
        |detail: &str| format!("the transaction changed nothing, because of {cause}: {detail}");
    match error {
        Error::Conflict { detail } => Error::Conflict {
            detail: explain(&detail),
        },
        Error::InvalidArgument { detail } => Error::invalid(explain(&detail)),
        Error::Unavailable { detail } => Error::Unavailable {
            detail: explain(&detail),
        },
        Error::Ambiguous { .. } => Error::Unavailable {
            detail: explain("its partition did not answer; try again"),
        },
        other => Error::Unavailable {
            detail: explain(&other.to_string()),
        },
    }
}

/// Reads all keys twice. If none was locked or has changed, they all had these values between the two reads.
pub(super) async fn run_read_transaction(io: &Io, keys: &[Bytes]) -> Result<ServiceReply> {
    let reads: Vec<Request> = keys
        .iter()
        .map(|key| io.build_request(full_key(KEY_CALLS, key), RequestKind::Get))
        .collect();
    let mut previous = Vec::new();
    for _ in 0..=ATTEMPTS_MAX {
        let answers = io
            .send_all_with_retries(reads.clone(), ATTEMPTS_MAX)
            .await?;
        let values: Vec<VersionedValue> = answers.into_iter().map(Into::into).collect();
        if values == previous || keys.len() == 1 || io.has_injected_bug(Mutant::ReadOnce) {
            return Ok(ServiceReply::Values(values));
        }
        previous = values;
    }
    Err(Error::Unavailable {
        detail: "concurrent writes kept the transaction from confirming what it read; try again"
            .to_owned(),
    })
}

async fn crash_if_armed(io: &Io, point: CrashPoint) {
    if io
        .service_status()
        .coordinator
        .crash_point
        .take_if(|armed| *armed == point)
        .is_some()
    {
        kill_coordinator(io);
        core::future::pending::<()>().await;
    }
}

/// Crashes the coordinator. With recovery on, a standby takes over after a while.
pub(super) fn kill_coordinator(io: &Io) {
    io.report(DataServiceEvent::CoordinatorCrashed);
    io.crash_process(Process::COORDINATORS);
    io.service_status().coordinator.is_down = true;
    io.service_status().coordinator.running.clear();
    start_standby(io);
}

/// Crashes the coordinator's instance in one region. The other instances keep running.
pub(super) fn kill_coordinator_in(io: &Io, region: RegionId) {
    let (place, mut has_orphans) = (Some(ServicePlace::Region(region)), false);
    io.crash_process(Process::Coordinator(place));
    io.service_status()
        .coordinator
        .running
        .retain(|&transaction, at| {
            if *at == place {
                has_orphans = true;
                io.report(DataServiceEvent::TransactionOrphaned {
                    transaction,
                    region,
                });
            }
            *at != place
        });
    if has_orphans {
        io.service_status().coordinator.has_orphans = true;
        start_standby(io);
    }
}

/// Lets a standby take over from whatever has crashed, if recovery is on.
pub(super) fn start_standby(io: &Io) {
    let status = io.service_status().coordinator.clone();
    if status.settings.recovery && (status.is_down || status.has_orphans) {
        io.spawn(Process::COORDINATORS, |io| async move {
            io.sleep(status.settings.takeover).await;
            if status.is_down {
                start_coordinator(&io, DataServiceEvent::StandbyTookOver);
            } else {
                io.report(DataServiceEvent::StandbyTookOver);
                recover_abandoned_transactions(&io);
            }
            Ok(())
        });
    }
}

/// Starts a coordinator, which finishes the transactions of its predecessors while it accepts new ones.
pub(super) fn start_coordinator(io: &Io, event: DataServiceEvent) {
    io.report(event);
    io.crash_process(Process::COORDINATORS);
    io.service_status().coordinator.is_down = false;
    io.service_status().coordinator.running.clear();
    recover_abandoned_transactions(io);
}

fn recover_abandoned_transactions(io: &Io) {
    let io = &io.moved_to(io.place.and(Some(ServicePlace::AnyHealthyRegion)));
    let cluster = connect_to_active_cluster(io);
    let coordinator = &mut io.service_status().coordinator;
    coordinator.has_orphans = false;
    let last = coordinator.last_transaction;
    // Each partition is searched separately, so one that is down doesn't delay the transactions of the others.
    for partition in PartitionId::initial(cluster.store.partitions) {
        let running = coordinator.running.clone();
        let (cluster, mut sweep) = (
            cluster.clone(),
            PartitionScan::for_partitions(vec![partition], record_prefix_query(FOLDER)),
        );
        io.spawn(Process::COORDINATORS, move |io| async move {
            while !sweep.is_done() {
                for (name, state) in sweep
                    .next_pages(&cluster, UNTIL_DONE)
                    .await?
                    .into_iter()
                    .flat_map(|page| page.rows)
                {
                    let row =
                        KeyChange::from_row([FOLDER.as_bytes(), &name].concat().into(), &state)?;
                    let record = CoordinatorRecord::decode(row.new_value().map_or(&[], |it| it))?;
                    if record.transaction <= last
                        && !running.contains_key(&record.transaction)
                        && record.phase != Phase::Finished
                    {
                        let stored = StoredTransaction {
                            name: row.key,
                            version: row.new.map_or(0, |it| it.version),
                            record,
                        };
                        io.spawn(Process::COORDINATORS, |io| recover_transaction(io, stored));
                    }
                }
            }
            Ok(())
        });
    }
}

async fn recover_transaction(io: Io, mut stored: StoredTransaction) -> Result<()> {
    io.report(DataServiceEvent::TransactionRecovered {
        transaction: stored.record.transaction,
    });
    if io.has_injected_bug(Mutant::ForgetDecision) {
        stored.record.phase = Phase::Pending;
    }
    stored.finish_abandoned(&io).await
}
