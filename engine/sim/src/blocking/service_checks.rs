//! Runs the checks of the data services.

use core::time::Duration;
use std::collections::BTreeMap;

use bytes::Bytes;
use kvorum_services::{ServiceCommand, ServiceReply, WorkerKind};

use super::checks::unreadable_disks_violation;
use super::data_services::ServicesHandle;
use super::evidence::RunEvidence;
use super::leader_checks::PartitionChecks;
use crate::base::time::ExactMicros;
use crate::check::verdict::{allow_empty, combine_verdicts, require_coverage};
use crate::check::{NOT_DECIDED, SkippedKeys, Verdict, Violation};
use crate::node::contents::display_bytes;
use crate::node::service_call::indexed_term;
use crate::{Error, Result};

/// How much virtual time passes between two attempts of a check that may wait.
const RECHECK_INTERVAL: Duration = Duration::from_millis(250);
/// The number of queries that the index check has in flight.
const CONCURRENT_QUERIES: usize = 16;

/// A property of the data services.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum ServiceCheck {
    /// Transactions are atomic, and they and the single-key writes appear to run one at a time, in real-time order.
    /// The replicas still store what the transactions committed.
    Serializable,
    /// No transaction holds a lock.
    Unlocked,
    /// Every consumer has received every change since it was created, in order for each key.
    Stream,
    /// Every index agrees with the table. The check queries each value that the table has or had.
    Indexes,
    /// Every read of a large value has returned one whole, current upload. The check also reads each value once more.
    Blobs,
}

impl ServiceCheck {
    /// Every check, with its name in a script.
    pub const NAMED: &[(&str, Self)] = &[
        ("serializable", Self::Serializable),
        ("unlocked", Self::Unlocked),
        ("stream", Self::Stream),
        ("indexes", Self::Indexes),
        ("blobs", Self::Blobs),
    ];
}

impl ServicesHandle<'_> {
    /// Checks a property, and returns the verdict with a phrase for each thing that it skipped. The checks of locks, the
    /// stream and indexes advance virtual time for up to `within`, until they pass.
    ///
    /// # Errors
    /// Returns [`Error::InvalidArgument`] if the cluster doesn't use Raft, if the service is unused, or if `within`
    /// is given for a property that waiting can't repair.
    pub fn check_within(
        &mut self,
        check: ServiceCheck,
        within: Duration,
    ) -> Result<(Verdict, Vec<String>)> {
        if !within.is_zero() && matches!(check, ServiceCheck::Serializable | ServiceCheck::Blobs) {
            return Err(Error::invalid(
                "within= doesn't apply to this check, because a violation is permanent",
            ));
        }
        super::Cluster::check_run_duration(within)?;
        self.get_or_create_host()?;
        let until = self.0.now().after(within);
        let line = || {
            let name = ServiceCheck::NAMED
                .iter()
                .find(|(_, it)| *it == check)
                .map_or("", |(name, _)| name);
            format!("expect {name} within={}", ExactMicros(within))
        };
        self.0.record_as_line(line, |cluster| {
            loop {
                cluster.record_finished_requests();
                let mut skipped = Vec::new();
                let verdict = cluster.services().check_now(check, &mut skipped)?;
                if allow_empty(verdict.clone()).is_ok() || cluster.now() >= until {
                    return Ok((verdict, skipped));
                }
                cluster.run_for(RECHECK_INTERVAL.min(until.since(cluster.now())))?;
            }
        })
    }

    fn check_now(&mut self, check: ServiceCheck, skipped: &mut Vec<String>) -> Result<Verdict> {
        let workers = self.status()?.workers;
        let history = &self
            .0
            .world
            .services
            .data
            .as_ref()
            .ok_or(Error::Closed)?
            .history;
        if let Err(violation) = history.check_complete() {
            return Ok(Err(violation));
        }
        let mut verdicts = Vec::new();
        let stored = || {
            PartitionChecks(self.0)
                .applied_keys()
                .map_err(unreadable_disks_violation)
        };
        let example = match check {
            ServiceCheck::Serializable => {
                skipped.extend(history.skipped_by_serializable(&self.0.history));
                let (requests, mut keys) = (&self.0.history, SkippedKeys::default());
                let verdict = history.check_serializable(requests).and_then(|()| {
                    RunEvidence(self.0).check_no_visible_repeats()?;
                    history.check_commits_are_stored(requests, &stored()?, &mut keys)
                });
                skipped.extend(keys.describe_by_reason());
                return Ok(verdict);
            }
            ServiceCheck::Unlocked => {
                return Ok(stored().and_then(|it| history.check_no_locked_keys(&it)));
            }
            ServiceCheck::Stream => {
                let consumers = workers
                    .iter()
                    .filter(|(_, it)| matches!(it.kind, WorkerKind::Consumer(_)));
                verdicts.extend(consumers.map(|(name, _)| history.check_stream_delivery(name)));
                "consumer create audit"
            }
            ServiceCheck::Indexes => {
                for (name, worker) in &workers {
                    if let WorkerKind::Index(settings) = &worker.kind {
                        verdicts.push(self.check_index(name, &settings.field)?);
                        skipped.extend(self.describe_unindexed_keys(name, &settings.field)?);
                    }
                }
                "index create byvalue"
            }
            ServiceCheck::Blobs => {
                for key in history.blobs.keys() {
                    let read = self.run(ServiceCommand::GetBlob(key.clone()));
                    verdicts.push(self.get_or_create_host()?.history.blobs.verdict());
                    verdicts.push(read.map(drop).map_err(|error| {
                        Violation::new(
                            NOT_DECIDED,
                            format!("{} can't be read now: {error}", display_bytes(&key)),
                        )
                    }));
                }
                "blob put video size=1MiB"
            }
        };
        combine_verdicts(verdicts).ok_or_else(|| {
            Error::invalid(format!(
                "there is nothing to check yet; begin with a line like: {example}"
            ))
        })
    }

    /// Names the keys that an index leaves out. A misspelled field would otherwise look like a correct, empty index.
    fn describe_unindexed_keys(&self, name: &str, field: &[u8]) -> Result<Vec<String>> {
        let mut keys = SkippedKeys::default();
        for (key, state) in PartitionChecks(self.0).applied_keys()?.held {
            if key.first() == Some(&0)
                && state
                    .value
                    .is_some_and(|it| indexed_term(&it, field).is_none())
            {
                keys.add(format!("values that lack the field of index {name}"), &key);
            }
        }
        Ok(keys.describe_by_reason())
    }

    /// Returns the keys that an index must list for each value that the table has or had.
    fn expected_index_entries(&mut self, field: &[u8]) -> Result<BTreeMap<Bytes, Vec<Bytes>>> {
        let term = |value: &Bytes| indexed_term(value, field);
        let mut entries = BTreeMap::new();
        entries.extend(
            self.get_or_create_host()?
                .history
                .former_values()
                .filter_map(term)
                .map(|it| (it, Vec::new())),
        );
        for (key, state) in PartitionChecks(self.0).applied_keys()?.held {
            if let Some(term) = state
                .value
                .as_ref()
                .and_then(term)
                .filter(|_| key.first() == Some(&0))
            {
                entries.entry(term).or_default().push(key.slice(1..));
            }
        }
        Ok(entries)
    }

    fn check_index(&mut self, name: &str, field: &[u8]) -> Result<Verdict> {
        let expected = self.expected_index_entries(field)?;
        for batch in expected
            .iter()
            .collect::<Vec<_>>()
            .chunks(CONCURRENT_QUERIES)
        {
            let mut tickets = Vec::new();
            for (term, _) in batch {
                tickets
                    .push(self.start(ServiceCommand::Query(name.to_owned(), Bytes::clone(term)))?);
            }
            let results: Vec<_> = tickets
                .into_iter()
                .map(|ticket| self.wait(ticket))
                .collect();
            for ((term, keys), result) in batch.iter().zip(results) {
                let found = match result {
                    Ok(ServiceReply::Keys(found)) => found,
                    Ok(other) => unreachable!("a query must return keys, but not {other:?}"),
                    Err(error) => {
                        return Ok(Err(Violation::new(
                            NOT_DECIDED,
                            format!("a query failed: {error}"),
                        )));
                    }
                };
                let only_in = |one: &[Bytes], other: &[Bytes]| {
                    one.iter()
                        .find(|it| other.binary_search(it).is_err())
                        .map(|it| display_bytes(it))
                };
                let words = match (only_in(&found, keys), only_in(keys, &found)) {
                    (Some(key), _) => format!(
                        "index {name} lists {key} under {}, but {key} no longer has that value",
                        display_bytes(term)
                    ),
                    (_, Some(key)) => format!(
                        "index {name} doesn't list {key} under its value, {}",
                        display_bytes(term)
                    ),
                    (None, None) => continue,
                };
                return Ok(Err(
                    match self.expected_index_entries(field)?.get(*term) == Some(keys) {
                        true => Violation::new("indexes converge", words),
                        false => Violation::new(
                            NOT_DECIDED,
                            "the table changed during the check; add within=5s",
                        ),
                    },
                ));
            }
        }
        Ok(require_coverage(
            !expected.is_empty(),
            &format!("no key has had a value that index {name} covers"),
        ))
    }
}
