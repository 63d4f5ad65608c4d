//! Replicates a store's changes asynchronously to its clusters in the other regions, where the last write wins.

use std::rc::Rc;

use kvorum_design::FlowStep;

use crate::executor::{FOREVER, Millis, millis};
use crate::interpreter::{FlowCall, WriteEffect};
use crate::network::BoxServer;
use crate::run::SystemRun;
use crate::stores::{SubmittedWrite, conflict_named};
use crate::story::RunEvent;

impl SystemRun {
    /// Returns the timestamp that a write gets from its coordinator's clock, if the store's regions compare those.
    /// The region breaks a tie, so that all regions pick the same winner.
    fn clock_timestamp(&self, at: BoxServer, clock: Millis) -> Option<Millis> {
        let conflict = self.store_at(at).engine.config().conflict;
        let uses_clocks = ["lww", "lww-wall"].map(conflict_named).contains(&conflict);
        (uses_clocks && self.subject.has_regional_copies(at.index))
            .then(|| clock * self.subject.graph.regions.count as Millis + at.region as Millis)
    }

    /// Notes that a write is on its way into a store. Returns false if it has already lost to one with a later timestamp.
    pub(crate) fn note_submission(&self, at: BoxServer, call: FlowCall) -> bool {
        let clock = self.clock_at(at);
        let (timestamp, mut cluster) = (self.clock_timestamp(at, clock), self.store_at(at));
        if let Some(timestamp) = timestamp {
            if timestamp < cluster.timestamp {
                return false;
            }
            cluster.last_given = timestamp;
        }
        let is_passed_on = !cluster.is_followed;
        cluster.submitted.push(SubmittedWrite {
            call,
            clock,
            is_passed_on,
        });
        true
    }

    pub(crate) fn copy_to_other_regions(
        self: &Rc<Self>,
        from: BoxServer,
        call: FlowCall,
        clock: Millis,
    ) {
        if self.subject.is_async_index(from.index) {
            return;
        }
        let (regions, latest) = (
            self.subject.graph.regions.count as Millis,
            self.store_at(from).timestamp,
        );
        // A write keeps its own timestamp, however late it is shipped. Without one, timestamps follow the order of commit.
        let own = self.clock_timestamp(from, clock);
        let timestamp =
            own.unwrap_or((latest / regions + 1).max(clock) * regions + from.region as Millis);
        self.store_at(from).timestamp = latest.max(timestamp);
        // If the engine got an older write while this one was cut off, this region needs the winner again too.
        let was_replaced = own.is_some_and(|it| it > self.store_at(from).last_given);
        for &to in self.subject.servers[from.index]
            .iter()
            .filter(|it| it.slot == 0 && (**it != from || was_replaced))
        {
            let (run, crashes) = (Rc::clone(self), self.faults.borrow().crash_count(from));
            self.spawn(async move {
                let is_lost = || {
                    run.has_lost_messages(from, crashes)
                        || run.faults.borrow().lost_region == Some(to.region)
                };
                run.executor
                    .unless(&is_lost, Box::pin(run.replicate(from, to, call, timestamp)))
                    .await;
            });
        }
    }

    async fn replicate(
        self: &Rc<Self>,
        from: BoxServer,
        to: BoxServer,
        call: FlowCall,
        timestamp: Millis,
    ) {
        let (Some(mut write), Some(store)) = (call.write, self.subject.store(from.index)) else {
            return;
        };
        self.executor
            .sleep(millis(store.region_lag) + crate::deliveries::ASYNC_LAG)
            .await;
        if write.effect == WriteEffect::Take {
            write.effect = WriteEffect::Put;
        }
        let mut delay = 0;
        while delay < FOREVER {
            // Writes from other regions take turns, so that the cluster applies them in the order of this comparison.
            self.wait_for_turn(to).await;
            if write.effect != WriteEffect::Increment && timestamp < self.store_at(to).timestamp {
                return;
            }
            let [sender, receiver] =
                [from, to].map(|it| self.subject.peers(it).find(|&it| self.has_majority(it)));
            let link = sender
                .zip(receiver)
                .filter(|it| self.faults.borrow().are_connected(it.0, it.1));
            if let Some((_, receiver)) = link {
                let newest = self.store_at(to).timestamp.max(timestamp);
                self.store_at(to).timestamp = newest;
                self.store_at(to).last_given = timestamp;
                let token = if call.is_idempotent {
                    write.number
                } else {
                    timestamp << 8 | write.number
                };
                if self
                    .write_store(receiver, write, &store.write_level, Some(token))
                    .await
                    .is_ok()
                {
                    for arrow in self.subject.index_feeds(to.index, call.operation) {
                        let write = Some(write);
                        self.deliver_later(
                            to,
                            &FlowStep::Call(arrow),
                            arrow,
                            FlowCall { write, ..call },
                        );
                    }
                    return self.record(call, RunEvent::Replicated(to));
                }
            }
            self.back_off(&mut delay).await;
        }
    }
}
