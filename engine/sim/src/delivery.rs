//! Delivers simulated messages and events, and queues the inputs of paused nodes.

use core::time::Duration;

use crate::base::limits::{PAUSED_INPUTS_MAX, WORLD_QUEUE_MAX};
use crate::base::time::Mono;
use crate::counts::FaultKind;
use crate::event_queue::{Arrival, SimEvent};
use crate::network::HeldMessage;
use crate::node::{Input, Message};
use crate::recorder;
use crate::refill;
use crate::trace::{EventKind, MessageId, MessagePurpose};
use crate::world::World;
use crate::{Error, NodeId, Result};

impl World {
    /// Processes an event at the current virtual time. An event for a paused node is queued until the node resumes.
    pub(crate) fn process_event(&mut self, due: SimEvent) {
        let node = match &due {
            SimEvent::Arrive(_) | SimEvent::Service(_) => None,
            SimEvent::Timer { node, .. }
            | SimEvent::Disk { node, .. }
            | SimEvent::Fsync { node }
            | SimEvent::Refused { node, .. }
            | SimEvent::Request { node, .. } => Some(*node),
            SimEvent::Resume { node } => return self.resume_paused_node(*node),
            SimEvent::CheckStore { node } => return refill::scrub_or_replace_store(self, *node),
        };
        if let Some(node) = node
            && self.is_paused(node)
        {
            self.defer_while_paused(node, due);
            return;
        }
        match due {
            SimEvent::Arrive(arrival) => self.on_arrival(arrival),
            SimEvent::Timer { node, timer } => self.fire_timer(node, timer),
            SimEvent::Disk { node, incarnation } => self.complete_disk_batch(node, incarnation),
            SimEvent::Fsync { node } => self.run_periodic_fsync(node),
            SimEvent::Refused {
                node,
                incarnation,
                op,
                result,
            } => {
                let host = self.hosts.get(node);
                if host.is_some_and(|host| host.incarnation == incarnation) {
                    self.handle_input(node, Input::Stored(op, result));
                }
            }
            SimEvent::Request {
                node,
                request,
                body,
            } => self.handle_input(node, Input::Client(request, body)),
            SimEvent::Service(event) => crate::services::handle_service_event(self, *event),
            SimEvent::Resume { .. } | SimEvent::CheckStore { .. } => {
                unreachable!("these events must be handled before this dispatch")
            }
        }
    }

    pub(crate) fn send_message(&mut self, from: NodeId, to: NodeId, epoch: u64, body: Message) {
        let message = MessageId(self.message_next);
        self.message_next += 1;
        if self.trace.recording().is_some() {
            recorder::record_message(self, message, from, to, &body);
        }
        let purpose = if body.is_maintenance() {
            MessagePurpose::Upkeep
        } else {
            MessagePurpose::Request
        };
        self.trace.push(
            self.now,
            EventKind::Send {
                message,
                from,
                to,
                label: body.label().into(),
                purpose,
            },
        );
        let flight = self.network.sample_message_fate(from, to);
        let mut arrival = Arrival {
            message,
            from,
            to,
            epoch,
            body,
            lost: flight.lost,
            held_up_ns: flight.held_up_ns,
            is_copy: false,
        };
        if self.event_queue.len() >= WORLD_QUEUE_MAX {
            // An overloaded network drops messages, as a real one does.
            self.unsettled += foreground_message_count(&arrival.body);
            return self.lose_message(&arrival, FaultKind::QueueFull);
        }
        if let Some(copy_ns) = flight.copy_ns {
            arrival = self.schedule_duplicate(arrival, copy_ns);
        }
        self.schedule_arrival(flight.takes_ns, arrival);
    }

    /// Drops an in-flight message, along with its duplicate if it has one.
    ///
    /// # Errors
    /// Returns [`Error::InvalidArgument`] if the message is not in flight.
    pub fn drop_message(&mut self, message: MessageId) -> Result<()> {
        for (_, due) in self.take_in_flight_message(message)? {
            if let SimEvent::Arrive(arrival) = due {
                self.lose_message(&arrival, FaultKind::Loss);
            }
        }
        Ok(())
    }

    /// Delays the arrival of an in-flight message by the duration `by`.
    ///
    /// # Errors
    /// Returns the same errors as [`World::drop_message`].
    pub fn delay_message(&mut self, message: MessageId, by: Duration) -> Result<()> {
        for (at, due) in self.take_in_flight_message(message)? {
            self.counts.increment(FaultKind::Hold);
            self.event_queue.push(at.after(by), due);
        }
        Ok(())
    }

    fn take_in_flight_message(&mut self, message: MessageId) -> Result<Vec<(Mono, SimEvent)>> {
        let is_it = |due: &SimEvent| matches!(due, SimEvent::Arrive(it) if it.message == message);
        let taken = self.event_queue.remove_matching(is_it);
        if taken.is_empty() {
            return Err(Error::invalid(format!(
                "m{} is not in flight; the player shows which messages are",
                message.0
            )));
        }
        Ok(taken)
    }

    fn schedule_duplicate(&mut self, arrival: Arrival, takes_ns: u64) -> Arrival {
        let copy = Arrival {
            body: arrival.body.clone(),
            held_up_ns: 0,
            is_copy: true,
            ..arrival
        };
        self.schedule_arrival(takes_ns, copy);
        arrival
    }

    fn schedule_arrival(&mut self, takes_ns: u64, arrival: Arrival) {
        self.unsettled += foreground_message_count(&arrival.body);
        let at = Mono(self.now.0.saturating_add(takes_ns));
        self.event_queue.push(at, SimEvent::Arrive(arrival));
    }

    /// Handles a message that has reached its destination. Faults are checked again, because they may have changed in
    /// transit.
    fn on_arrival(&mut self, arrival: Arrival) {
        let (from, to) = (arrival.from, arrival.to);
        let taken = arrival
            .lost
            .or_else(|| self.network.reach.blocking_fault(from, to));
        if let Some(kind) = taken {
            return self.lose_message(&arrival, kind);
        }
        if self.network.holds.is_held(from, to) {
            return self.queue_on_held_link(arrival);
        }
        if !self.is_up(to) {
            return self.lose_message(&arrival, FaultKind::Down);
        }
        if self.is_paused(to) {
            return self.defer_while_paused(to, SimEvent::Arrive(arrival));
        }
        self.deliver_message(arrival);
    }

    fn deliver_message(&mut self, arrival: Arrival) {
        let Arrival {
            message, from, to, ..
        } = arrival;
        self.unsettled -= foreground_message_count(&arrival.body);
        let order = &mut self.network.order;
        if order.record_arrival_and_detect_reorder(
            (from, to),
            message,
            self.now,
            arrival.held_up_ns,
        ) {
            self.counts.increment(FaultKind::Reorder);
        }
        if arrival.is_copy {
            self.counts.increment(FaultKind::Duplicate);
        }
        self.trace
            .push(self.now, EventKind::Deliver { message, from, to });
        if let Some(recording) = self.trace.recording_mut() {
            recording.origins.begin_delivery(message);
        }
        self.handle_input(to, Input::Peer(from, arrival.epoch, arrival.body));
    }

    pub(crate) fn lose_message(&mut self, arrival: &Arrival, kind: FaultKind) {
        self.unsettled -= foreground_message_count(&arrival.body);
        self.counts.increment(kind);
        if let Some(log) = self.fact_log().filter(|_| !arrival.is_copy) {
            log.note_lost_message(arrival.to, &arrival.body, kind);
        }
        let why = kind.into();
        let Arrival {
            message, from, to, ..
        } = *arrival;
        self.trace.push(
            self.now,
            EventKind::Drop {
                message,
                from,
                to,
                why,
            },
        );
    }

    /// Queues a message on a held link. A held message doesn't count as in flight, because its release time is unknown.
    fn queue_on_held_link(&mut self, arrival: Arrival) {
        if !self.network.holds.has_capacity() {
            return self.lose_message(&arrival, FaultKind::QueueFull);
        }
        self.unsettled -= foreground_message_count(&arrival.body);
        self.counts.increment(FaultKind::Hold);
        self.network.holds.enqueue(HeldMessage {
            message: arrival.message,
            from: arrival.from,
            to: arrival.to,
            epoch: arrival.epoch,
            body: arrival.body,
            is_copy: arrival.is_copy,
        });
    }

    /// Schedules previously held messages for immediate delivery, in order.
    pub(crate) fn release_held_messages(&mut self, held: Vec<HeldMessage>) {
        for message in held {
            let arrival = Arrival {
                message: message.message,
                from: message.from,
                to: message.to,
                epoch: message.epoch,
                body: message.body,
                lost: None,
                held_up_ns: 0,
                is_copy: message.is_copy,
            };
            self.schedule_arrival(0, arrival);
        }
    }

    pub(crate) fn is_paused(&self, node: NodeId) -> bool {
        let host = self.hosts.get(node);
        host.is_some_and(|host| host.paused_until.is_some())
    }

    /// Queues an event for a paused node. Messages beyond the queue limit are dropped. Timers and disk completions need
    /// no limit, because the node requested them itself.
    pub(crate) fn defer_while_paused(&mut self, node: NodeId, due: SimEvent) {
        let Some(host) = self.hosts.get_mut(node) else {
            return;
        };
        match &due {
            SimEvent::Arrive(arrival) if host.waiting.len() >= PAUSED_INPUTS_MAX => {
                return self.lose_message(arrival, FaultKind::QueueFull);
            }
            SimEvent::Timer { timer, .. } => {
                if let Some(process) = host.process.as_mut() {
                    process.timers.mark_deferred(*timer);
                }
            }
            _ => {}
        }
        self.counts.increment(FaultKind::Pause);
        host.waiting.push_back(due);
    }

    /// If the node's pause is over, delivers its queued events in arrival order.
    fn resume_paused_node(&mut self, node: NodeId) {
        let now = self.now;
        let Some(host) = self.hosts.get_mut(node) else {
            return;
        };
        if host.paused_until.is_none_or(|until| until > now) {
            return;
        }
        host.paused_until = None;
        for due in core::mem::take(&mut host.waiting) {
            match due {
                // Network faults were already checked when the message arrived.
                SimEvent::Arrive(arrival) => self.deliver_message(arrival),
                other => self.process_event(other),
            }
        }
    }
}

/// Returns 1 if [`World::settle`] waits for this message, or 0 for a background maintenance message.
fn foreground_message_count(body: &Message) -> usize {
    usize::from(!body.is_maintenance())
}
