//! Simulates clients: sends their requests, records the responses, and checks the availability guarantees.

use core::time::Duration;

use kvorum::NodeId;
use kvorum::base::id::RequestId;
use kvorum::base::time::Mono;
use kvorum::sim::Posted;
use kvorum::sim::trace::EventKind;

use super::{Machine, NodeInput, NodeWorld, ScenarioStopReason};
use crate::form::Step;
use crate::value::Value;
use crate::whole::history::{Asked, Ended};
use crate::whole::scenario::{format_request, format_result};

/// The time within which a node must respond to a client.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(2);

/// Tracks whether a request is required to get a response, and whether it is required to succeed.
pub(super) struct RequestGuarantee {
    called: Mono,
    /// Whether the coordinator has been running for the whole request, in which case it must respond.
    owed: bool,
    /// Whether the coordinator could reach a majority of the replicas for the whole request, in which case it must
    /// succeed.
    able: bool,
}

impl NodeWorld<'_> {
    pub(super) fn send_request(
        &mut self,
        via: NodeId,
        step: &Step,
        waits: bool,
    ) -> Result<(), ScenarioStopReason> {
        if !self.is_up(via) {
            return Ok(());
        }
        let request = self.asked.len();
        self.order += 1;
        self.asked.push(Asked {
            via,
            step: step.clone(),
            called: self.order,
            ended: Ended::Open,
        });
        self.guarantees.push(RequestGuarantee {
            called: self.now,
            owed: true,
            able: true,
        });
        let call = EventKind::Call {
            request: RequestId(request as u64 + 1),
            node: via,
            digest: 0,
            text: format_request(step),
        };
        self.trace.push(self.now, call);
        self.relax_open_request_guarantees();
        let posted = Posted {
            from: via,
            to: via,
            body: NodeInput::Request(request),
            lost: None,
        };
        self.deliver_events(vec![(self.now, posted)])?;
        let end = self.now.after(REQUEST_TIMEOUT);
        while waits && self.asked[request].ended == Ended::Open && self.is_up(via) {
            if self.post.next_at().is_none_or(|at| at > end) {
                return self.run_until(end);
            }
            self.deliver_next_event_batch(end)?;
        }
        Ok(())
    }

    /// Validates a key's converged value as if a client had just read it.
    pub(in crate::whole) fn check_converged_value(
        &mut self,
        via: NodeId,
        step: Step,
        answer: Value,
    ) -> Result<(), ScenarioStopReason> {
        self.order += 2;
        self.asked.push(Asked {
            via,
            step,
            called: self.order - 1,
            ended: Ended::Done(answer, self.order),
        });
        (self.judge)(&self.asked, self.asked.len() - 1).map_err(ScenarioStopReason::Broken)
    }

    /// Records and validates a node's response to a client, where `None` means failure. Responses to finished requests
    /// are ignored.
    pub(super) fn record_response(
        &mut self,
        at: Mono,
        node: NodeId,
        request: i128,
        answer: Option<&Value>,
    ) -> Result<(), ScenarioStopReason> {
        let place = usize::try_from(request - 1).unwrap_or(usize::MAX);
        let open = |asked: &&mut Asked| asked.ended == Ended::Open && asked.via == node;
        let Some(asked) = self.asked.get_mut(place).filter(open) else {
            return Ok(());
        };
        self.order += 1;
        asked.ended = match answer {
            Some(answer) => Ended::Done(answer.clone(), self.order),
            None => Ended::Failed,
        };
        let text = match answer {
            Some(answer) if asked.step.method == "get" => format_result(answer),
            Some(_) => "ok".to_owned(),
            None => "failed".to_owned(),
        };
        let what = EventKind::Answer {
            request: RequestId(place as u64 + 1),
            node,
            digest: 0,
            text,
        };
        self.trace.push(at, what);
        if answer.is_none() && self.guarantees[place].able {
            return Err(ScenarioStopReason::Broken(format!(
                "{node} failed the request, although it could reach a majority of the replicas the whole time. If a \
                 message is lost, your node must send it again."
            )));
        }
        (self.judge)(&self.asked, place).map_err(ScenarioStopReason::Broken)
    }

    /// Returns whether `node` has an unanswered client request.
    pub(super) fn has_open_request(&self, node: NodeId) -> bool {
        let mut asked = self.asked.iter();
        asked.any(|asked| asked.via == node && asked.ended == Ended::Open)
    }

    /// Relaxes the guarantees of open requests whose coordinator is down, is paused or can't reach a majority.
    pub(super) fn relax_open_request_guarantees(&mut self) {
        let works = |node: &NodeId| self.machines.get(node).is_some_and(Machine::is_running);
        for (asked, care) in self.asked.iter().zip(&mut self.guarantees) {
            if asked.ended != Ended::Open {
                continue;
            }
            let via = asked.via;
            care.owed &= works(&via);
            let key = asked.step.with.first().and_then(Value::text);
            let owners = key.and_then(|key| self.scenario.owners.get(key));
            let owners = owners.map_or(&[][..], Vec::as_slice);
            let near = owners
                .iter()
                .filter(|owner| works(owner) && self.post.reaches(via, **owner));
            care.able &= care.owed && 2 * near.count() > owners.len();
        }
    }

    /// Returns an error if a request that must get a response has timed out.
    pub(super) fn check_timeouts(&self) -> Result<(), ScenarioStopReason> {
        for (asked, care) in self.asked.iter().zip(&self.guarantees) {
            let is_late = self.now.since(care.called) >= REQUEST_TIMEOUT;
            if is_late && care.owed && asked.ended == Ended::Open {
                return Err(ScenarioStopReason::Broken(format!(
                    "{} was up the whole time, but did not respond within {} s. It must return either a result or a \
                     failure.",
                    asked.via,
                    REQUEST_TIMEOUT.as_secs()
                )));
            }
        }
        Ok(())
    }
}
