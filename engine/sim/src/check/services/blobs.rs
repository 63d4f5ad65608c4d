//! Checks that each read of a large value returns one whole upload, which nothing had replaced when the read began.

use std::collections::BTreeMap;

use bytes::Bytes;
use kvorum_services::ServiceReply;

use super::format_optional_value;
use crate::base::hash::hash64;
use crate::base::time::{Mono, format_instant};
use crate::check::{Verdict, Violation};
use crate::node::contents::display_bytes;
use crate::{Code, Error, Result};

#[derive(Debug)]
struct BlobWrite {
    /// A hash of the value, or `None` for a delete.
    hash: Option<u64>,
    called: Mono,
    acknowledged: Option<Mono>,
    is_rejected: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum WrongRead {
    Torn,
    Stale,
    Deleted,
}

#[derive(Debug, Default)]
pub(crate) struct BlobHistory {
    writes: BTreeMap<Bytes, Vec<BlobWrite>>,
    /// The first wrong read of each kind for each key, with the time at which it ended.
    wrong_reads: BTreeMap<(Bytes, WrongRead), (Mono, String)>,
}

impl BlobHistory {
    pub(crate) fn keys(&self) -> Vec<Bytes> {
        self.writes.keys().cloned().collect()
    }

    pub(crate) fn verdict(&self) -> Verdict {
        self.verdict_for(None)
    }

    pub(crate) fn verdict_for(&self, key: Option<&[u8]>) -> Verdict {
        self.check_reads(|other, _| key.is_none_or(|it| it == other))
    }

    /// Checks that no read missed an acknowledged write or, with `only_deletes`, an acknowledged delete.
    pub(crate) fn check_no_stale_reads(&self, only_deletes: bool) -> Verdict {
        self.check_reads(|_, kind| {
            kind == WrongRead::Deleted || kind == WrongRead::Stale && !only_deletes
        })
    }

    fn check_reads(&self, is_selected: impl Fn(&[u8], WrongRead) -> bool) -> Verdict {
        let reads = self
            .wrong_reads
            .iter()
            .filter(|((key, kind), _)| is_selected(key, *kind));
        reads
            .map(|(_, read)| read)
            .min()
            .map_or(Ok(()), |(_, words)| {
                Err(Violation::new("large values are read whole", words))
            })
    }

    /// Records the start of an upload or a delete, and returns its number among the key's writes.
    pub(super) fn check_and_record_read(
        &mut self,
        key: &Bytes,
        value: Option<&Bytes>,
        called: Mono,
    ) -> usize {
        let writes = self.writes.entry(key.clone()).or_default();
        writes.push(BlobWrite {
            hash: value.map(|it| hash64(it)),
            called,
            acknowledged: None,
            is_rejected: false,
        });
        writes.len() - 1
    }

    pub(super) fn record_outcome(
        &mut self,
        key: &Bytes,
        number: usize,
        at: Mono,
        result: &Result<ServiceReply>,
    ) {
        if let Some(write) = self.writes.get_mut(key).and_then(|it| it.get_mut(number)) {
            write.acknowledged = result.is_ok().then_some(at);
            write.is_rejected = result
                .as_ref()
                .is_err_and(|error| error.code() != Code::Ambiguous);
        }
    }

    pub(super) fn check_read(
        &mut self,
        key: &Bytes,
        (called, ended): (Mono, Mono),
        result: &Result<ServiceReply>,
    ) {
        let problem = match result {
            Ok(ServiceReply::Blob(value)) => self.find_read_violation(key, called, value.as_ref()),
            Err(Error::Corruption { detail }) => {
                Some((WrongRead::Torn, format!("failed, because {detail}")))
            }
            _ => None,
        };
        if let Some((kind, problem)) = problem {
            let words = format!(
                "at {}, 'blob get {}' {problem}",
                format_instant(ended),
                display_bytes(key)
            );
            self.wrong_reads
                .entry((key.clone(), kind))
                .or_insert((ended, words));
        }
    }

    fn find_read_violation(
        &self,
        key: &Bytes,
        called: Mono,
        value: Option<&Bytes>,
    ) -> Option<(WrongRead, String)> {
        let (writes, hash) = (
            self.writes.get(key).map_or(&[][..], Vec::as_slice),
            value.map(|it| hash64(it)),
        );
        let latest = writes
            .iter()
            .rfind(|it| it.acknowledged.is_some_and(|at| at <= called));
        let is_current = |write: &BlobWrite| {
            !write.is_rejected
                && write
                    .acknowledged
                    .zip(latest)
                    .is_none_or(|(at, latest)| at > latest.called)
        };
        let mut sources = writes.iter().filter(|it| it.hash == hash).peekable();
        let (kind, reason) = if value.is_some() && sources.peek().is_none() {
            (WrongRead::Torn, "mixes the chunks of different uploads")
        } else if sources.any(is_current) || value.is_none() && latest.is_none() {
            return None;
        } else {
            let kind = match latest.is_some_and(|it| it.hash.is_none()) {
                true => WrongRead::Deleted,
                false => WrongRead::Stale,
            };
            (kind, "is not the latest acknowledged value")
        };
        Some((
            kind,
            format!("returned {}, which {reason}", format_optional_value(value)),
        ))
    }
}
