//! Checks that transactions are atomic and strictly serializable.
//!
//! Each transaction is first checked alone: it applied all of its writes or none, the response to its client matches
//! that outcome, and its writes follow from what it read.
//!
//! Then a dependency graph orders the transactions and the single-key writes, as in Elle
//! (Kingsbury and Alvaro, 2020). If the graph has no cycle, any topological order is a serial execution that explains the
//! run. The version order of each key is known, so no search is needed, and the check takes O(n log n) time.

use std::collections::BTreeMap;

use bytes::Bytes;

use super::graph::find_cycle;
use super::{AppliedChange, Participant, ServiceHistory, WriteTransaction, format_optional_value};
use crate::Code;
use crate::base::limits::IDEMPOTENCY_WINDOW_MS;
use crate::base::time::{Mono, format_instant};
use crate::check::{History, Verdict, Violation, versions};
use crate::node::contents::display_bytes;
use crate::node::service_call::key_revision;
use crate::node::{Condition, Edit, client_key};

const ATOMIC: &str = "transactions are atomic";
const SERIALIZABLE: &str = "transactions are serializable";

/// Why one transaction must come before another.
#[derive(Clone, Copy, Debug)]
enum DependencyReason<'a> {
    WriteWrite(&'a Bytes),
    WriteRead(&'a Bytes),
    ReadWrite(&'a Bytes),
    RealTime,
}

impl WriteTransaction {
    fn has_committed(&self) -> bool {
        self.participants
            .iter()
            .any(|it| it.committed == Some(true))
    }

    fn acknowledged_at(&self) -> Option<Mono> {
        self.ended
            .and_then(|(at, error)| error.is_none().then_some(at))
    }
}

/// The dependency graph. Its nodes are the write transactions, the read transactions, the changes and the points in time.
struct Graph<'a> {
    history: &'a ServiceHistory,
    nodes: usize,
    edges: Vec<[u32; 2]>,
    /// The reason for each edge. It is kept only when there is a cycle to explain.
    reasons: Option<Vec<DependencyReason<'a>>>,
    calls: Vec<(Mono, usize)>,
    ends: Vec<(Mono, usize)>,
}

impl ServiceHistory {
    /// `requests` supplies the times of the single-key writes.
    pub(crate) fn check_serializable(&self, requests: &History) -> Verdict {
        self.check_atomic()?;
        let graph = Graph::build(self, requests, None)?;
        let Some(cycle) = find_cycle(graph.nodes, &graph.edges) else {
            return Ok(());
        };
        let words = Graph::build(self, requests, Some(Vec::new()))?.describe_cycle(cycle);
        Err(Violation::new(SERIALIZABLE, words))
    }

    pub(crate) fn skipped_by_serializable(&self, requests: &History) -> Vec<String> {
        let reads = requests
            .operations()
            .iter()
            .filter(|it| !it.writes() && it.answer().is_some());
        let has_plain_reads = reads.count() > self.reads.iter().map(|it| it.values.len()).sum();
        let phrases = [
            (
                has_plain_reads,
                "reads outside transactions, which 'expect linearizable' checks",
            ),
            (
                !self.locked_keys().is_empty(),
                "the outcome of transactions that still hold locks",
            ),
        ];
        phrases
            .iter()
            .filter(|(applies, _)| *applies)
            .map(|(_, phrase)| (*phrase).to_owned())
            .collect()
    }

    fn describe_write(&self, index: usize) -> String {
        let items: Vec<String> = self.writes[index]
            .participants
            .iter()
            .map(|it| it.item.to_string())
            .collect();
        format!(
            "T{} ({})",
            index + 1,
            crate::base::text::format_on_one_line(items.join(", ").as_bytes(), 80)
        )
    }

    /// Checks that at most one attempt of each client's transaction committed an edit that `is_selected` accepts.
    pub(crate) fn check_committed_once(&self, is_selected: fn(&Edit) -> bool) -> Verdict {
        let mut committed = BTreeMap::new();
        for (&index, origin) in &self.origins {
            let attempt = &self.writes[index];
            if attempt.has_committed()
                && attempt
                    .participants
                    .iter()
                    .any(|it| it.item.edit.as_ref().is_some_and(is_selected))
                && let Some(first) = committed.insert(origin, index)
            {
                let words = format!(
                    "{} committed, and so did its retry, T{}",
                    self.describe_write(first),
                    index + 1
                );
                return Err(Violation::new(versions::ONCE, words));
            }
        }
        Ok(())
    }

    fn check_atomic(&self) -> Verdict {
        let fail = |index, words: String| {
            Err(Violation::new(
                ATOMIC,
                format!("{} {words}", self.describe_write(index)),
            ))
        };
        let mut by_token: BTreeMap<u64, usize> = BTreeMap::new();
        for (index, transaction) in self
            .writes
            .iter()
            .enumerate()
            .filter(|(_, it)| it.has_committed())
        {
            let mut writes = transaction
                .participants
                .iter()
                .filter(|it| it.item.edit.is_some());
            let may_be_in_doubt = transaction.acknowledged_at().is_none();
            if let Some(missing) =
                writes.find(|it| it.committed != Some(true) && !(may_be_in_doubt && it.is_locked()))
            {
                return fail(
                    index,
                    format!(
                        "committed on some keys, but not on {}",
                        display_bytes(&missing.item.key)
                    ),
                );
            }
            if let Some((_, Some(code))) = transaction
                .ended
                .filter(|(_, code)| *code != Some(Code::Ambiguous))
            {
                return fail(
                    index,
                    format!("committed, although its client got 'error {}'", code.name()),
                );
            }
            if let Some(earlier) = transaction
                .token
                .and_then(|token| by_token.insert(token, index))
                && transaction
                    .called
                    .since(self.writes[earlier].called)
                    .as_millis()
                    < IDEMPOTENCY_WINDOW_MS.into()
            {
                return fail(
                    index,
                    format!(
                        "committed, although T{} committed with the same idempotency key",
                        earlier + 1
                    ),
                );
            }
        }
        let is_lost = |it: &WriteTransaction| {
            let is_retry = it.token.is_some_and(|token| by_token.contains_key(&token));
            it.acknowledged_at().is_some() && !it.has_committed() && !is_retry
        };
        let lost = self.writes.iter().position(is_lost);
        lost.map_or(Ok(()), |index| {
            fail(index, "was acknowledged, but never committed".to_owned())
        })
    }
}

/// Returns the value that an item must leave, or `None` if what it read should have aborted the transaction. This doesn't
/// share the partition's code, so that a bug there can't hide.
fn expected_value(participant: &Participant) -> Option<Option<Bytes>> {
    let (item, (revision, value)) = (&participant.item, participant.read.as_ref()?);
    let holds = |condition: &Condition| match condition {
        Condition::Absent => value.is_none(),
        Condition::Exists => value.is_some(),
        Condition::Version(version) => *version == value.as_ref().map_or(0, |_| revision / 2),
        Condition::Value(expected) => value.as_ref() == Some(expected),
    };
    item.conditions.iter().all(holds).then_some(())?;
    Some(match &item.edit {
        None => value.clone(),
        Some(Edit::Put(value)) => Some(value.clone()),
        Some(Edit::Delete) => None,
        Some(Edit::Add(by)) => {
            let before: i64 = value
                .as_ref()
                .map_or(Some(0), |it| str::from_utf8(it).ok()?.parse().ok())?;
            let sum = before
                .checked_add(*by)
                .filter(|sum| Some(*sum) >= item.minimum)?;
            Some(sum.to_string().into())
        }
    })
}

/// Returns the last change up to a revision, and the first one after it.
fn changes_around_revision(
    changes: &[AppliedChange],
    revision: u64,
) -> (Option<&AppliedChange>, Option<&AppliedChange>) {
    let (before, after) = changes.split_at(changes.partition_point(|it| it.revision <= revision));
    (before.last(), after.first())
}

impl<'a> Graph<'a> {
    fn build(
        history: &'a ServiceHistory,
        requests: &History,
        reasons: Option<Vec<DependencyReason<'a>>>,
    ) -> Result<Self, Violation> {
        let mut graph = Self {
            history,
            nodes: 0,
            edges: Vec::new(),
            reasons,
            calls: Vec::new(),
            ends: Vec::new(),
        };
        graph.add_transactions()?;
        graph.add_changes(requests);
        graph.nodes = graph.add_real_time_edges();
        Ok(graph)
    }

    fn first_change_node(&self) -> usize {
        self.history.writes.len() + self.history.reads.len()
    }

    fn first_time_node(&self) -> usize {
        self.first_change_node() + self.history.change_count
    }

    fn writer_node(&self, change: &AppliedChange) -> usize {
        change
            .transaction
            .map_or(self.first_change_node() + change.order, |number| {
                number as usize - 1
            })
    }

    fn changes_to_key(&self, key: &[u8]) -> &'a [AppliedChange] {
        self.history.changes.get(key).map_or(&[], Vec::as_slice)
    }

    fn add_edge(&mut self, from: usize, to: usize, reason: DependencyReason<'a>) {
        if from != to {
            self.edges.push([from as u32, to as u32]);
            self.reasons.iter_mut().for_each(|it| it.push(reason));
        }
    }

    fn add_interval(&mut self, node: usize, called: Mono, ended: Option<Mono>) {
        self.calls.push((called, node));
        self.ends.extend(ended.map(|at| (at, node)));
    }

    /// Orders a reader after the write that it saw, and before the next one.
    fn add_read_edges(
        &mut self,
        node: usize,
        key: &'a Bytes,
        revision: u64,
        value: Option<&Bytes>,
    ) -> Verdict {
        let (seen, next) = changes_around_revision(self.changes_to_key(key), revision);
        let stored = seen
            .map(|it| it.change.new_value())
            .or(next.map(|it| it.change.old_value()));
        if stored.is_some_and(|stored| stored != value) {
            let words = format!(
                "{} read {}={}, which was never committed",
                self.describe_node(node),
                display_bytes(key),
                format_optional_value(value)
            );
            return Err(Violation::new(SERIALIZABLE, words));
        }
        if let Some(seen) = seen {
            self.add_edge(
                self.writer_node(seen),
                node,
                DependencyReason::WriteRead(key),
            );
        }
        if let Some(next) = next {
            self.add_edge(
                node,
                self.writer_node(next),
                DependencyReason::ReadWrite(key),
            );
        }
        Ok(())
    }

    fn add_transactions(&mut self) -> Verdict {
        let history = self.history;
        for (node, transaction) in history
            .writes
            .iter()
            .enumerate()
            .filter(|(_, it)| it.has_committed())
        {
            self.add_interval(node, transaction.called, transaction.acknowledged_at());
            for participant in &transaction.participants {
                let key = &participant.item.key;
                let (Some((revision, read)), Some(expected)) =
                    (&participant.read, expected_value(participant))
                else {
                    let words = format!(
                        "{} committed without a valid vote from {}",
                        self.describe_node(node),
                        display_bytes(key)
                    );
                    return Err(Violation::new(ATOMIC, words));
                };
                let written = participant.written.as_ref();
                let left = written.unwrap_or(read).as_ref();
                if !participant.is_locked() && left != expected.as_ref() {
                    let (left, expected) = (
                        format_optional_value(left),
                        format_optional_value(expected.as_ref()),
                    );
                    let words = format!(
                        "{} left {}={left} instead of {expected}",
                        self.describe_node(node),
                        display_bytes(key)
                    );
                    return Err(Violation::new(ATOMIC, words));
                }
                self.add_read_edges(node, key, *revision, read.as_ref())?;
            }
        }
        for (node, transaction) in (history.writes.len()..).zip(&history.reads) {
            self.add_interval(node, transaction.called, Some(transaction.ended));
            for (key, it) in &transaction.values {
                self.add_read_edges(
                    node,
                    key,
                    key_revision(it.version, it.value.is_some()),
                    it.value.as_ref(),
                )?;
            }
        }
        Ok(())
    }

    fn add_changes(&mut self, requests: &History) {
        let mut has_single_writes = false;
        for (key, changes) in &self.history.changes {
            has_single_writes |= changes.iter().any(|it| it.transaction.is_none());
            for pair in changes.windows(2) {
                self.add_edge(
                    self.writer_node(&pair[0]),
                    self.writer_node(&pair[1]),
                    DependencyReason::WriteWrite(key),
                );
            }
        }
        // A retry with an idempotency key returns the version of an attempt that may have ended before it began.
        let writes = requests
            .operations()
            .iter()
            .take_while(|_| has_single_writes);
        for write in
            writes.filter(|it| it.writes() && it.token.is_none() && it.key.first() == Some(&0))
        {
            if let Some((version, Some(_))) = versions::version_and_value_after(write)
                && let (Some(change), _) = changes_around_revision(
                    self.changes_to_key(client_key(&write.key)),
                    key_revision(version, true),
                )
                && change.transaction.is_none()
            {
                self.add_interval(self.writer_node(change), write.called, write.ended);
            }
        }
    }

    /// Orders each node after all that had ended when it began, through a chain of points in time instead of an edge for
    /// each pair. Returns the number of nodes.
    fn add_real_time_edges(&mut self) -> usize {
        let (mut ends, first) = (core::mem::take(&mut self.ends), self.first_time_node());
        ends.sort_unstable();
        for (point, (_, node)) in (first..).zip(&ends) {
            self.add_edge(*node, point + 1, DependencyReason::RealTime);
            self.add_edge(point, point + 1, DependencyReason::RealTime);
        }
        for (called, node) in core::mem::take(&mut self.calls) {
            self.add_edge(
                first + ends.partition_point(|(ended, _)| *ended <= called),
                node,
                DependencyReason::RealTime,
            );
        }
        first + ends.len() + 1
    }

    fn describe_node(&self, node: usize) -> String {
        let history = self.history;
        let Some(index) = node.checked_sub(history.writes.len()) else {
            return history.describe_write(node);
        };
        if let Some(read) = history.reads.get(index) {
            return format!("the read transaction at {}", format_instant(read.called));
        }
        let found = history
            .changes
            .values()
            .flatten()
            .find(|it| self.writer_node(it) == node);
        found.map_or_else(String::new, |it| {
            format!(
                "the write {}={}",
                display_bytes(&it.change.key),
                format_optional_value(it.change.new_value())
            )
        })
    }

    fn describe_cycle(&self, mut cycle: Vec<usize>) -> String {
        let source = |edge: &usize| self.edges[*edge][0] as usize;
        let reasons = self.reasons.as_deref().unwrap_or_default();
        cycle.retain(|edge| source(edge) < self.first_time_node());
        let steps = cycle
            .iter()
            .zip(cycle.iter().cycle().skip(1))
            .map(|(edge, next)| {
                let (first, second) = (
                    self.describe_node(source(edge)),
                    self.describe_node(source(next)),
                );
                match reasons[*edge] {
                    DependencyReason::WriteWrite(key) => {
                        format!("{first} wrote {} before {second} did", display_bytes(key))
                    }
                    DependencyReason::WriteRead(key) => {
                        format!(
                            "{first} wrote {} before {second} read it",
                            display_bytes(key)
                        )
                    }
                    DependencyReason::ReadWrite(key) => {
                        format!(
                            "{first} read {} before {second} changed it",
                            display_bytes(key)
                        )
                    }
                    DependencyReason::RealTime => format!("{first} ended before {second} began"),
                }
            });
        format!(
            "no serial order explains this cycle: {}",
            steps.collect::<Vec<_>>().join("; ")
        )
    }
}
