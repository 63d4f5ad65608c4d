//! Checks a run's history and stored state against a claim.

use kvorum_design::SystemGuarantee::*;
use kvorum_design::{ArrowIndex, AvailableTo, BoxIndex, StoreArchitecture};

use crate::executor::{Millis, millis};
use crate::interpreter::{KeyValue, KeyWrite, SCALED_LIMIT, WriteEffect};
use crate::linearizability::is_linearizable;
use crate::run::{SeenRequest, SystemHistory};
use crate::subject::SearchSubject;

use ClaimViolation::*;

/// The way in which a run contradicts a claim.
#[derive(Clone, Copy, Debug)]
pub(crate) enum ClaimViolation {
    /// A box lacks an acknowledged write, or no box keeps writes at all.
    Lost(KeyWrite, Option<(BoxIndex, KeyValue)>),
    Repeated(KeyWrite, BoxIndex, KeyValue),
    Reordered(KeyWrite, BoxIndex, KeyValue),
    Diverged([(BoxIndex, KeyValue); 2]),
    /// A read missed this acknowledged write.
    Stale(SeenRequest, SeenRequest),
    /// A read returned something other than this value, although no write was in progress.
    Inconsistent(SeenRequest, KeyValue),
    /// A read returned the value of this write after its deadline.
    Outlived(SeenRequest, SeenRequest),
    /// A read returned an older value than this one, which an earlier read had returned.
    Regressed(SeenRequest, KeyValue),
    /// The messages along this arrow wait for as long as an outage lasts.
    Stalled(ArrowIndex),
    Failed(SeenRequest),
    AcceptedByMinority(SeenRequest),
    SecondWinner(SeenRequest),
    OverLimit(usize),
}

impl ClaimViolation {
    /// Returns the request whose response shows the violation, unless only the stored state does.
    pub(crate) fn witness(&self) -> Option<SeenRequest> {
        match *self {
            Stale(it, _) | Inconsistent(it, _) | Outlived(it, _) | Regressed(it, _) => Some(it),
            Failed(it) | AcceptedByMinority(it) | SecondWinner(it) => Some(it),
            _ => None,
        }
    }
}

impl SeenRequest {
    fn has_same_user(&self, other: &Self) -> bool {
        let [own, other] = [self, other].map(|it| (it.call.user.region, it.call.user.slot));
        own == other
    }

    pub(crate) fn succeeded_at(&self) -> Option<Millis> {
        self.end.filter(|it| it.1.is_ok()).map(|it| it.0)
    }

    pub(crate) fn value(&self) -> KeyValue {
        self.end.and_then(|it| it.1.ok()?.value).unwrap_or(0)
    }

    /// Returns whether this request succeeded at least `gap` before `other` started.
    fn precedes(&self, other: &Self, gap: Millis) -> bool {
        self.succeeded_at()
            .is_some_and(|end| end + gap <= other.start)
    }
}

struct HistoryJudge<'a> {
    subject: &'a SearchSubject,
    history: &'a SystemHistory,
    writes: Vec<(KeyWrite, SeenRequest)>,
    /// The reads that succeeded.
    reads: Vec<SeenRequest>,
}

/// Returns whether the run had anything to check, or else its violation.
pub(crate) fn judge(
    subject: &SearchSubject,
    history: &SystemHistory,
) -> Result<bool, Box<ClaimViolation>> {
    let requests = || history.requests.iter().copied();
    let (claim, operations) = (&subject.claim, &subject.graph.operations);
    let reads = requests().filter(|it| it.call.write.is_none() && it.succeeded_at().is_some());
    let judge = HistoryJudge {
        subject,
        history,
        writes: Vec::from_iter(requests().filter_map(|it| Some((it.call.write?, it)))),
        reads: Vec::from_iter(reads.filter(|it| claim.is_about(operations, it.call.operation))),
    };
    let writes = || judge.acknowledged();
    let (has_write, has_state) = (writes().next().is_some(), !history.finals.is_empty());
    let has_read =
        |gap| writes().any(|(_, write)| judge.reads.iter().any(|it| write.precedes(it, gap)));
    let (violation, is_tested) = match subject.claim.guarantee {
        Durable => (judge.find_lost_write(false), has_write),
        AtLeastOnce => (judge.find_lost_write(true), has_write),
        ExactlyOnce => {
            let repeated = judge.find_repeated_write();
            (repeated.or_else(|| judge.find_lost_write(true)), has_write)
        }
        Ordered => (judge.find_reordered_write(), has_write && has_state),
        StoresAgree | EventuallyConsistent => (judge.find_disagreement(), has_write && has_state),
        ReadYourWrites => (judge.find_stale_read(0, true), has_read(0)),
        MonotonicReads => (judge.find_session_regression(), has_read(0)),
        Linearizable => {
            let is_linearizable = is_linearizable(&judge.writes, &judge.reads);
            let broken = || {
                (is_linearizable == Some(false))
                    .then(|| find_first_impossible_read(&judge.writes, &judge.reads))?
            };
            let violation = judge
                .find_stale_read(0, false)
                .or_else(broken)
                .or_else(|| judge.find_unseen_value());
            (violation, has_read(0) && is_linearizable.is_some())
        }
        Fresh(seconds) => {
            let gap = millis(seconds);
            let stale = judge.find_stale_read(gap, false);
            let violation = stale.or_else(|| judge.find_changing_reads(gap));
            (violation, has_read(gap))
        }
        StaysDeleted => (
            judge.find_undone_delete(),
            has_state && writes().any(|it| it.0.effect == WriteEffect::Delete),
        ),
        Expires(seconds) => (
            judge.find_outlived_value(millis(seconds)),
            has_read(millis(seconds)),
        ),
        Available(served) => {
            let mut covered =
                requests().filter(|it| served == AvailableTo::BothSides || !it.is_isolated);
            let failed = covered.clone().find(|it| it.succeeded_at().is_none());
            let violation = failed.map(Failed).or(history.stalled.map(Stalled));
            (violation, covered.next().is_some())
        }
        MinorityRejects => (
            writes().find_map(|(_, it)| it.is_isolated.then_some(AcceptedByMinority(it))),
            requests().any(|it| it.is_isolated),
        ),
        OneWinner => {
            let mut winners = writes().filter(|it| !history.fenced.contains(&it.0.number));
            (winners.nth(1).map(|it| SecondWinner(it.1)), has_write)
        }
        Limited(times) => {
            let admitted = history.admitted.len();
            let is_over = admitted as f64 > times * SCALED_LIMIT as f64;
            (is_over.then_some(OverLimit(admitted)), admitted > 0)
        }
        // Scripts and the load run measure the other guarantees.
        _ => (None, false),
    };
    violation.map_or(Ok(is_tested), |it| Err(Box::new(it)))
}

/// Returns the read with which a history stops being linearizable.
fn find_first_impossible_read(
    writes: &[(KeyWrite, SeenRequest)],
    reads: &[SeenRequest],
) -> Option<ClaimViolation> {
    let count =
        (1..=reads.len()).find(|&it| is_linearizable(writes, &reads[..it]) == Some(false))?;
    let (read, earlier) = reads[..count].split_last()?;
    if let Some((repeated, _)) = writes.iter().find(|it| it.0.count_in(read.value()) > 1) {
        return Some(Inconsistent(*read, read.value() - repeated.apply(0).ok()?));
    }
    let other = earlier.iter().rfind(|it| it.value() != read.value());
    Some(Regressed(*read, other.map_or(0, SeenRequest::value)))
}

impl HistoryJudge<'_> {
    fn acknowledged(&self) -> impl DoubleEndedIterator<Item = (KeyWrite, SeenRequest)> {
        self.writes
            .iter()
            .copied()
            .filter(|it| it.1.succeeded_at().is_some())
    }

    /// Returns whether a value has a write, or one that may rightly have replaced it. A write that failed has an
    /// unknown outcome, so it may take effect at any later time.
    fn reflects(&self, value: KeyValue, (write, request): (KeyWrite, SeenRequest)) -> bool {
        let may_replace = |other: &(KeyWrite, SeenRequest)| {
            other.0.count_in(value) > 0 && !other.1.precedes(&request, 0)
        };
        write.count_in(value) > 0 || !self.subject.counts && self.writes.iter().any(may_replace)
    }

    /// If a box got the write that it kept after it got `write`, returns whether that happened in the background.
    fn overtaking(&self, write: KeyWrite, (index, value): (BoxIndex, KeyValue)) -> Option<bool> {
        let applied = self.history.applied.iter();
        let own = applied.filter(|it| it.0 == index && !self.subject.counts);
        // A write that arrived first can still commit second.
        let stored = &self.history.stored;
        let earlier = stored
            .iter()
            .position(|it| *it == (index, write))
            .map(|it| &stored[..it]);
        let is_kept = |it: KeyWrite| it.count_in(value) > 0;
        let attempts = own.clone().filter(|it| it.1.write.is_some_and(is_kept));
        let finished = earlier.map(|all| all.iter().filter(|it| it.0 == index && is_kept(it.1)));
        let commits_later = finished.is_some_and(|it| it.count() < attempts.count());
        let mut later = own
            .map(|it| it.1)
            .skip_while(|it| it.write != Some(write) && !commits_later);
        later
            .find(|it| it.write.is_some_and(is_kept))
            .map(|it| it.is_async)
    }

    fn find_lost_write(&self, needs_every_box: bool) -> Option<ClaimViolation> {
        let finals = &self.history.finals;
        let count = match self.subject.rules.is_about_settled_value {
            true => 1,
            false => usize::MAX,
        };
        let promised = Vec::from_iter(self.acknowledged().take(count));
        promised.into_iter().rev().find_map(|write| {
            // Messages that are applied out of order break the order, but each of them was kept until it was applied.
            let lacks = |it: &(BoxIndex, KeyValue)| {
                !self.reflects(it.1, write) && self.overtaking(write.0, *it) != Some(true)
            };
            // A consumer's side effect, such as an email, doesn't make up for a store's loss.
            let is_store = |it: &&(BoxIndex, KeyValue)| self.subject.store(it.0).is_some();
            let mut keepers = finals
                .iter()
                .filter(|it| is_store(it) || !finals.iter().any(|it| is_store(&it)))
                .filter(|it| !self.is_only_behind_a_store(it.0));
            let first = finals.iter().copied().find(lacks);
            (keepers.all(lacks) || needs_every_box && first.is_some())
                .then_some(Lost(write.0, first))
        })
    }

    /// Returns whether a box gets the writes only from some store's change stream. Its copy can't make up for that
    /// store's loss, because the stream is asynchronous and can be lost too.
    fn is_only_behind_a_store(&self, target: BoxIndex) -> bool {
        let (graph, operation) = (&self.subject.graph, self.subject.source.operation);
        let mut direct = Vec::from_iter(graph.operations[operation].clients.iter().map(|it| it.0));
        // The arrows come in the order in which a request follows them.
        for arrow in graph.arrows_used(operation, &direct) {
            if direct.contains(&graph.arrows[arrow].from)
                && graph.source(arrow).as_store().is_none()
            {
                direct.push(graph.arrows[arrow].to);
            }
        }
        !direct.contains(&target)
    }

    fn find_repeated_write(&self) -> Option<ClaimViolation> {
        self.history.finals.iter().find_map(|&(index, value)| {
            let (write, _) = self.writes.iter().find(|it| it.0.count_in(value) > 1)?;
            Some(Repeated(*write, index, value))
        })
    }

    fn find_reordered_write(&self) -> Option<ClaimViolation> {
        self.history.finals.iter().find_map(|&(index, value)| {
            // A failover can lose the newest write, but a store that compares timestamps has ordered it wrongly.
            let store = self.subject.store(index).filter(|it| !it.is_in_memory);
            let regions = self.history.finals.iter().filter(|it| it.0 == index);
            let uses_timestamps = regions.count() > 1
                || store.is_some_and(|it| it.architecture == StoreArchitecture::Leaderless);
            let was_given = |write| self.history.stored.contains(&(index, write));
            // A primary ignores a repeat of a write that it has stored, so only a failover can have lost the later one.
            let ignores_repeat = |later: KeyWrite| {
                let stored = self.history.stored.iter().filter(|it| it.0 == index);
                let mut earlier = stored.take_while(|it| it.1 != later);
                let mut attempts = self.history.applied.iter().filter(|it| it.0 == index);
                self.subject
                    .store(index)
                    .is_some_and(|it| it.architecture == StoreArchitecture::Primary)
                    && attempts.all(|it| it.1.is_idempotent)
                    && earlier.any(|it| it.1.count_in(value) > 0)
            };
            let is_replaced = |it: &(KeyWrite, SeenRequest)| {
                self.overtaking(it.0, (index, value)).is_some() && !ignores_repeat(it.0)
                    || uses_timestamps && value != 0 && was_given(it.0)
            };
            let (write, _) = self
                .acknowledged()
                .find(|it| !self.reflects(value, *it) && is_replaced(it))?;
            Some(Reordered(write, index, value))
        })
    }

    fn reads_since(&self, time: Millis) -> impl Iterator<Item = SeenRequest> {
        self.reads
            .iter()
            .copied()
            .filter(move |it| it.start >= time)
    }

    fn last_reads(&self) -> impl Iterator<Item = SeenRequest> {
        let expired_at = self.history.expired_at.into_iter();
        expired_at.flat_map(|time| self.reads_since(time))
    }

    fn find_disagreement(&self) -> Option<ClaimViolation> {
        // Adding a member to a set twice is the same as adding it once.
        let is_set = self.subject.operation().effect == kvorum_design::OperationEffect::Add;
        let members = |value| self.writes.iter().map(move |it| it.0.count_in(value) > 0);
        let first = *self.history.finals.first()?;
        let differs = |value| value != first.1 && (!is_set || members(value).ne(members(first.1)));
        if let Some(other) = self.history.finals.iter().find(|it| differs(it.1)) {
            return Some(Diverged([first, *other]));
        }
        let read = self.last_reads().find(|it| differs(it.value()))?;
        Some(Inconsistent(read, first.1))
    }

    fn find_stale_read(&self, gap: Millis, only_own: bool) -> Option<ClaimViolation> {
        self.reads.iter().find_map(|read| {
            let mut due = self.acknowledged().filter(|(_, write)| {
                write.precedes(read, gap) && (!only_own || write.has_same_user(read))
            });
            let (_, missed) = due.rfind(|it| !self.reflects(read.value(), *it))?;
            Some(Stale(*read, missed))
        })
    }

    /// Finds a user who reads a value after one that replaced it.
    fn find_session_regression(&self) -> Option<ClaimViolation> {
        // One user's reads may be stale, so for them any write can take effect late.
        let mut pending = self.writes.clone();
        pending.iter_mut().for_each(|(_, it)| it.end = None);
        self.reads.iter().enumerate().find_map(|(index, read)| {
            let mut own = self.reads[..=index].to_vec();
            own.retain(|it| it.has_same_user(read));
            let earlier = own.iter().filter(|it| it.precedes(read, 0));
            let changed = Vec::from_iter(earlier.filter(|it| it.value() != read.value()));
            let is_newer = |seen: &&&SeenRequest| {
                self.writes
                    .iter()
                    .any(|it| it.0.count_in(seen.value()) > 0 && !self.reflects(read.value(), *it))
            };
            // The order of concurrent writes is open, but all of the user's reads have to agree on it.
            let has_no_order =
                || !self.subject.counts && is_linearizable(&pending, &own) == Some(false);
            let newer = changed
                .iter()
                .find(is_newer)
                .or_else(|| changed.last().filter(|_| has_no_order()))?;
            Some(Regressed(*read, newer.value()))
        })
    }

    /// Finds a read that differs from every store after all work has ended. Any read of a store would contradict it.
    fn find_unseen_value(&self) -> Option<ClaimViolation> {
        let finals = &self.history.finals;
        let stored = finals
            .iter()
            .find(|it| self.subject.store(it.0).is_some())?;
        let mut late = self.reads_since(self.history.settled_at);
        let read = late.find(|read| finals.iter().all(|it| it.1 != read.value()))?;
        Some(Inconsistent(read, stored.1))
    }

    /// Either of two concurrent writes may win, but once both are over, every read has to agree on the winner.
    fn find_changing_reads(&self, gap: Millis) -> Option<ClaimViolation> {
        let mut late = self.reads.iter().filter(|read| {
            !self.subject.counts && self.writes.iter().all(|it| it.1.precedes(read, gap))
        });
        let first = late.next()?.value();
        Some(Inconsistent(*late.find(|it| it.value() != first)?, first))
    }

    fn find_undone_delete(&self) -> Option<ClaimViolation> {
        let delete = self
            .acknowledged()
            .find(|it| it.0.effect == WriteEffect::Delete)?;
        let finals = &self.history.finals;
        // A later put may be concurrent with the delete for the replicas that got it.
        let is_covered = |value| {
            !self.subject.rules.is_about_settled_value || self.writes[0].0.count_in(value) > 0
        };
        let is_back = |value| is_covered(value) && !self.reflects(value, delete);
        if let Some(kept) = finals.iter().find(|it| is_back(it.1)) {
            return Some(Lost(delete.0, Some(*kept)));
        }
        // A cache may serve the old value until its TTL passes, unless the same path has already shown it as deleted.
        let path =
            |it: &SeenRequest| (it.call.operation, it.call.user, it.call.lane, it.call.route);
        let was_gone = |read: &SeenRequest| {
            self.reads
                .iter()
                .any(|it| it.value() == 0 && it.precedes(read, 0) && path(it) == path(read))
        };
        let settled = self.reads_since(self.history.settled_at).filter(was_gone);
        let mut reads = settled.chain(self.last_reads());
        let read = reads.find(|it| is_back(it.value()))?;
        Some(Stale(read, delete.1))
    }

    fn find_outlived_value(&self, gap: Millis) -> Option<ClaimViolation> {
        self.reads.iter().find_map(|read| {
            let (_, write) = self
                .acknowledged()
                .find(|it| it.0.count_in(read.value()) > 0 && it.1.precedes(read, gap))?;
            Some(Outlived(*read, write))
        })
    }
}
