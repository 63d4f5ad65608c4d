//! Measures what the clients of a run experienced: write latency, time unavailable, stale reads and lost writes.
//!
//! The definitions don't depend on the replication mode, so the figures of different modes can be compared.

use core::fmt;
use core::time::Duration;
use std::collections::{BTreeMap, BTreeSet};

use bytes::Bytes;

use super::client_requests::ClientRequest;
use super::history::{Asked, Edge, Effect, History, HistoryEvent, Moment, Operation};
use crate::NodeId;
use crate::base::limits::IDEMPOTENCY_WINDOW_MS;
use crate::base::time::{Mono, Pretty};
use crate::node::{Edit, RegionId};

/// The shortest wait for an acknowledgment that counts as an outage. A shorter wait only counts as latency.
pub const OUTAGE_MIN: Duration = Duration::from_millis(250);

/// What the clients of a run experienced.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct RunOutcome {
    /// The number of acknowledged writes, including those that were lost later. Each key that a transaction writes counts.
    pub acknowledged: usize,
    /// The number of writes that returned an error. Some of them may have taken effect.
    pub failed: usize,
    /// The p50 and p99 latency of the acknowledged writes, by nearest rank. `None` if there are none.
    pub write_latency: Option<(Duration, Duration)>,
    /// The total length of the outages. An outage starts when a write is sent, ends when any write is acknowledged, and
    /// lasts at least [`OUTAGE_MIN`]. If no write is acknowledged again, it ends with the last failure.
    pub unavailable: Duration,
    /// The node whose clients had the most time unavailable, counting only the writes sent to that node, and that time.
    /// A write that ended because its node crashed doesn't count, because its client moves to another node.
    /// Clients of a load balancer, a metadata service or a region aren't tied to a node, so they don't count either.
    pub worst_node: Option<(NodeId, Duration)>,
    /// The region whose clients had the most time unavailable, and that time, if writes came from several regions.
    pub worst_region: Option<(RegionId, Duration)>,
    /// The number of successful reads that were checked for staleness. Reads of counters and CRDTs aren't checked.
    pub reads: usize,
    /// The history indexes of the reads that missed a write which was acknowledged before they started.
    pub stale_reads: Vec<usize>,
    /// The history indexes of the acknowledged writes that the cluster no longer has.
    pub lost_writes: Vec<usize>,
    /// The writes that may or may not be lost, as one phrase per reason. `lost_writes` is complete only if this is empty.
    pub not_checked: Vec<String>,
}

impl RunOutcome {
    /// Measures `history`. A history can't show which writes the cluster still has, so the caller passes the indexes of
    /// the lost ones.
    #[must_use]
    pub fn of(history: &History, lost_writes: Vec<usize>) -> Self {
        let mut writes = history.client_requests();
        writes.retain(|it| it.writes > 0);
        let (mut latencies, mut failed, mut large_writes, mut events) =
            (Vec::new(), 0, 0, Vec::new());
        for (place, write) in writes.iter().enumerate() {
            events.push(HistoryEvent {
                moment: write.called,
                place,
                edge: Edge::Call,
            });
            let Some(moment) = write.ended else { continue };
            events.push(HistoryEvent {
                moment,
                place,
                edge: Edge::Return,
            });
            if write.error.is_some() {
                failed += write.writes;
            } else {
                latencies.resize(
                    latencies.len() + write.writes,
                    moment.at.since(write.called.at),
                );
                large_writes += usize::from(write.operations.is_empty());
            }
        }
        events.sort();
        latencies.sort();
        let rank = |percent: usize| {
            let rank = (latencies.len() * percent).div_ceil(100);
            latencies.get(rank.checked_sub(1)?).copied()
        };

        let (mut cluster, mut nodes) = (OutageClock::default(), BTreeMap::new());
        let mut regions: BTreeMap<RegionId, OutageClock> = BTreeMap::new();
        for event in &events {
            let write = &writes[event.place];
            cluster.record_write_event(event, write);
            if let Some(region) = write.region {
                regions
                    .entry(region)
                    .or_default()
                    .record_write_event(event, write);
            } else if write.description.is_none()
                && !history.was_ended_by_coordinator_crash(write.operations.start)
            {
                let node: &mut OutageClock = nodes
                    .entry(history[write.operations.start].via)
                    .or_default();
                node.record_write_event(event, write);
            }
        }
        let (reads, stale_reads) = count_reads_and_find_stale(history, &history.events());
        let mut not_checked = Vec::new();
        if large_writes > 0 && history.left_out().is_none() {
            not_checked.push(
                "whether large values were lost or stale, which 'expect blobs' checks".to_owned(),
            );
        }
        if history.described.left_out > 0 {
            not_checked.push(format!(
                "{} scans, commands and rejected requests that didn't fit in the history",
                history.described.left_out
            ));
        }
        Self {
            acknowledged: latencies.len(),
            failed,
            write_latency: rank(50).zip(rank(99)),
            unavailable: cluster.total_outage(),
            worst_node: longest_outage(nodes),
            worst_region: Some(regions)
                .filter(|it| it.len() > 1)
                .and_then(longest_outage),
            reads,
            stale_reads,
            lost_writes,
            not_checked,
        }
    }
}

/// Formats the outcome as the table that `show outcome` prints.
impl fmt::Display for RunOutcome {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (acknowledged, failed) = (self.acknowledged, self.failed);
        writeln!(
            f,
            "writes            {acknowledged} acknowledged, {failed} failed"
        )?;
        match self.write_latency {
            Some((p50, p99)) => writeln!(
                f,
                "write latency     p50 {}, p99 {}",
                Pretty(p50),
                Pretty(p99)
            )?,
            None => writeln!(f, "write latency     no write was acknowledged")?,
        }
        let mut outages = Vec::new();
        if !self.unavailable.is_zero() {
            outages.push(format!("{} for all clients", Pretty(self.unavailable)));
        }
        if let Some((node, time)) = self.worst_node {
            outages.push(format!("{} for the clients of {node}", Pretty(time)));
        }
        if let Some((region, time)) = self.worst_region {
            outages.push(format!("{} for the clients of {region}", Pretty(time)));
        }
        match outages.is_empty() {
            true => writeln!(f, "time unavailable  none")?,
            false => writeln!(f, "time unavailable  {}", outages.join(", "))?,
        }
        let (stale, lost) = (self.stale_reads.len(), self.lost_writes.len());
        writeln!(f, "stale reads       {stale} of {}", self.reads)?;
        write!(f, "lost writes       {lost} of {acknowledged}")?;
        self.not_checked
            .iter()
            .try_for_each(|reason| write!(f, "\nnot checked       {reason}"))
    }
}

fn longest_outage<K>(clocks: BTreeMap<K, OutageClock>) -> Option<(K, Duration)> {
    let totals = clocks
        .into_iter()
        .map(|(key, clock)| (key, clock.total_outage()));
    let outages = totals.filter(|(_, time)| !time.is_zero());
    outages.max_by_key(|(_, time)| *time)
}

/// Adds up the outages in a sequence of write events.
#[derive(Default)]
struct OutageClock {
    /// When the first write since the last acknowledgment was sent.
    waiting_since: Option<Mono>,
    last_failure: Option<Mono>,
    ended_outages: Duration,
}

impl OutageClock {
    fn record_write_event(&mut self, event: &HistoryEvent, write: &ClientRequest) {
        let at = event.moment.at;
        match event.edge {
            Edge::Call => self.waiting_since = self.waiting_since.or(Some(at)),
            Edge::Return if write.was_served() => self.end_outage(at),
            Edge::Return => self.last_failure = Some(at),
        }
    }

    fn end_outage(&mut self, at: Mono) {
        let waited = self.waiting_since.take().map(|since| at.since(since));
        self.ended_outages += waited.filter(|it| *it >= OUTAGE_MIN).unwrap_or_default();
    }

    fn total_outage(mut self) -> Duration {
        if let Some(at) = self.last_failure {
            self.end_outage(at);
        }
        self.ended_outages
    }
}

/// The writes that may have given one key one value.
#[derive(Default)]
struct ValueWrites {
    /// The number of those writes that may still take effect: they are in flight, or their outcome is unknown.
    unsettled: usize,
    last_acknowledged: Option<Moment>,
}

/// Returns the value that a put or a delete leaves. The outer `None` is for reads, increments and CRDT updates.
pub(super) fn value_written(operation: &Operation) -> Option<Option<&Bytes>> {
    match &operation.asked {
        Asked::Put { value, .. } => Some(Some(value)),
        Asked::Delete { .. } => Some(None),
        Asked::Cas { edit, .. } => match edit {
            Edit::Put(value) => Some(Some(value)),
            Edit::Delete => Some(None),
            Edit::Add(_) => None,
        },
        Asked::Get | Asked::Update(_) => None,
    }
}

/// Maps each write among `places` that repeats an earlier one, with the same idempotency key, to the first attempt.
pub(super) fn first_attempt_indexes(
    history: &History,
    places: impl Iterator<Item = usize>,
) -> BTreeMap<usize, usize> {
    let mut firsts = BTreeMap::new();
    let retries = places.filter_map(|place| {
        let write = &history[place];
        let token = write.token.filter(|_| write.effect() != Effect::Never)?;
        let first = firsts
            .entry((&write.key, token, value_written(write)))
            .or_insert(place);
        let age = write
            .ended
            .unwrap_or(write.called)
            .since(history[*first].called);
        if age.as_millis() >= IDEMPOTENCY_WINDOW_MS.into() {
            *first = place;
        }
        (*first != place).then_some((place, *first))
    });
    retries.collect()
}

/// Returns the number of reads that were checked, and the stale ones. A read is stale if some write was acknowledged
/// before it started, and everything it returned had been written before that write started. Writes are identified by
/// their values, so a workload that repeats a value can hide a stale read.
pub(crate) fn count_reads_and_find_stale(
    history: &History,
    events: &[HistoryEvent],
) -> (usize, Vec<usize>) {
    let computed = history.operations().iter();
    let computed = computed.filter(|it| it.writes() && value_written(it).is_none());
    let computed: BTreeSet<&Bytes> = computed.map(|it| &it.key).collect();
    let mut writes: BTreeMap<(&Bytes, Option<&Bytes>), ValueWrites> = BTreeMap::new();
    // For each key, the latest start of an acknowledged write. A read must be at least as new as that write.
    let mut newest: BTreeMap<&Bytes, Moment> = BTreeMap::new();
    let mut required = vec![None; history.operations().len()];
    let retries = first_attempt_indexes(history, 0..required.len());
    let (mut reads, mut stale) = (0, Vec::new());
    for event in events {
        let operation = &history[event.place];
        let key = &operation.key;
        if computed.contains(key) {
            continue;
        }
        match (value_written(operation), event.edge) {
            (Some(value), Edge::Call) => {
                writes.entry((key, value)).or_default().unsettled += 1;
                // A TTL acts like a delete that can take effect at any later time.
                writes.entry((key, None)).or_default().unsettled += usize::from(operation.expires);
            }
            (Some(value), Edge::Return) => {
                let same = writes.entry((key, value)).or_default();
                same.unsettled -= usize::from(operation.effect() != Effect::Unknown);
                if operation.effect() == Effect::Certain {
                    same.last_acknowledged = Some(event.moment);
                    let called = history.called(*retries.get(&event.place).unwrap_or(&event.place));
                    let newest = newest.entry(key).or_insert(called);
                    *newest = called.max(*newest);
                }
            }
            (None, Edge::Call) => required[event.place] = newest.get(key).copied(),
            (None, Edge::Return) => {
                let Some(answer) = operation.answer() else {
                    continue;
                };
                let required = required[event.place];
                // A value that no client wrote is the result of a merge, and its age is unknown.
                let is_old = |value: Option<&Bytes>| {
                    let same = writes.get(&(key, value));
                    same.is_some_and(|it| it.unsettled == 0 && it.last_acknowledged < required)
                };
                let is_stale = match answer.values.is_empty() {
                    true => is_old(None),
                    false => answer.values.iter().all(|value| is_old(Some(value))),
                };
                reads += 1;
                stale.extend(is_stale.then_some(event.place));
            }
        }
    }
    (reads, stale)
}
