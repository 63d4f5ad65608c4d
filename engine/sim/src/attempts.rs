//! Records what became of each attempt of a retried write. A client ignores the response to an attempt that it has
//! abandoned, but the simulator still sees it.

use std::collections::BTreeMap;

use kvorum_services::ServiceCall;

use crate::base::id::RequestId;
use crate::base::limits::HISTORY_OPERATIONS_MAX;
use crate::causal::Dot;
use crate::check::History;
use crate::node::Answer;
use crate::{Code, Result};

/// The attempts of one write.
#[derive(Debug, Default)]
pub(crate) struct WriteAttempts {
    pub(crate) has_token: bool,
    /// The dot of each attempt that succeeded.
    pub(crate) applied: Vec<Option<Dot>>,
    /// The number of attempts that took effect or may have.
    possible: usize,
    /// The write's number in the history, once its client has a result.
    number: Option<usize>,
}

#[derive(Debug, Default)]
pub(crate) struct AttemptLog {
    writes: BTreeMap<RequestId, WriteAttempts>,
    /// The write of each attempt that has no response yet, by the client's tag.
    in_flight: BTreeMap<u64, RequestId>,
}

impl AttemptLog {
    pub(crate) fn record_attempt(&mut self, tag: u64, call: &ServiceCall) {
        if call.request.kind.writes() {
            let write = self.writes.entry(call.origin).or_default();
            write.has_token = call.request.token.is_some();
            write.possible += 1;
            self.in_flight.insert(tag, call.origin);
        }
    }

    pub(crate) fn record_response(&mut self, tag: u64, result: &Result<Answer>) {
        if let Some(write) = self
            .in_flight
            .remove(&tag)
            .and_then(|id| self.writes.get_mut(&id))
        {
            match result {
                Ok(answer) => write.applied.push(answer.dot),
                Err(error) => write.possible -= usize::from(error.code() != Code::Ambiguous),
            }
        }
    }

    /// Forgets a write whose client has its result, unless it may take effect twice.
    pub(crate) fn finish_write(
        &mut self,
        id: RequestId,
        number: Option<usize>,
        history: &mut History,
    ) {
        let retried = self.writes.remove(&id).filter(|it| it.possible > 1);
        if let Some((write, known)) = retried.zip(number) {
            history.mark_retried_write(known);
            self.writes.insert(id, WriteAttempts { number, ..write });
        }
        if self.writes.len() > 2 * HISTORY_OPERATIONS_MAX {
            self.writes
                .retain(|_, it| it.number.is_none_or(|it| history.index_of(it).is_some()));
        }
    }

    /// Returns the writes of which several attempts may have taken effect, by history index.
    pub(crate) fn retried_writes(&self, history: &History) -> BTreeMap<usize, &WriteAttempts> {
        let retried = self.writes.values().filter(|it| it.possible > 1);
        retried
            .filter_map(|it| Some((history.index_of(it.number?)?, it)))
            .collect()
    }
}
