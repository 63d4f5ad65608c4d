//! Follows one request through its facts: its messages, the replies that counted, and what it waited for.

use kvorum::base::id::RequestId;
use kvorum::base::time::Mono;
use kvorum::blocking::internal::{CountedReplies, Fact, FactEvent, HintFate, Refusal};
use kvorum::{Code, NodeId};

use crate::frame::{RequestOutcome, RequestTime, SceneRequest, WaitKind, WirePurpose};
use crate::writes::{WriteHistory, Written, text_of, texts_of};

/// The simulator's clients are inside the nodes, so each latency gets the round trip of a client in the same zone.
pub const CLIENT_ROUND_TRIP_MS: f64 = 1.0;
const CLIENT: NodeId = NodeId(0);

/// A message whose values get their age at the end of the step.
#[derive(Debug)]
pub(crate) struct KnownWire {
    pub(crate) from: NodeId,
    pub(crate) to: NodeId,
    pub(crate) purpose: WirePurpose,
    pub(crate) values: Option<Vec<Written>>,
    pub(crate) is_lost: bool,
}

impl KnownWire {
    pub(crate) fn new(
        from: NodeId,
        to: NodeId,
        purpose: WirePurpose,
        values: Option<Vec<Written>>,
    ) -> Self {
        Self {
            from,
            to,
            purpose,
            values,
            is_lost: false,
        }
    }
}

#[derive(Debug)]
pub(crate) struct KnownRequest {
    pub(crate) id: RequestId,
    pub(crate) is_write: bool,
    pub(crate) is_new: bool,
    via: NodeId,
    pub(crate) outcome: Option<RequestOutcome>,
    pub(crate) values: Vec<Written>,
    /// The node that coordinated it, the replies that it counted, and when.
    counted: Option<(NodeId, CountedReplies, Mono)>,
    /// The node that stored its write first and sent it to the others, and when.
    pub(crate) origin: Option<(NodeId, Mono)>,
    /// The nodes that it reached or missed, each with the purpose of the message and whether that was lost.
    pub(crate) reached: Vec<(NodeId, WirePurpose, bool)>,
    token: Option<u64>,
    is_skipped: bool,
    /// Whether the Raft leader that took this read had a lease, and when it took it.
    pub(crate) lease: Option<(bool, Mono)>,
    pub(crate) sent_at: Mono,
    hedged_at: Option<Mono>,
    answered_at: Mono,
}

pub(crate) fn milliseconds(from: Mono, to: Mono) -> f64 {
    to.0.saturating_sub(from.0) as f64 / 1e6
}

impl KnownRequest {
    pub(crate) fn new(fact: &Fact, id: RequestId, is_write: bool, values: Vec<Written>) -> Self {
        Self {
            id,
            is_write,
            is_new: true,
            via: fact.node,
            outcome: None,
            values,
            counted: None,
            origin: None,
            reached: Vec::new(),
            token: None,
            is_skipped: false,
            lease: None,
            sent_at: fact.at,
            hedged_at: None,
            answered_at: fact.at,
        }
    }

    pub(crate) fn apply(&mut self, fact: &Fact, writes: &mut WriteHistory) {
        let node = fact.node;
        match &fact.event {
            FactEvent::Counted(counted)
                if self.outcome.is_none() && counted.is_write == self.is_write =>
            {
                self.counted = Some((node, (**counted).clone(), fact.at));
                if let Some((text, version)) = self.values.first().zip(counted.version) {
                    writes.note_version(text, version);
                }
            }
            FactEvent::Identified(token) => self.token = Some(*token),
            FactEvent::Repeated => self.is_skipped = true,
            FactEvent::Hedged if self.outcome.is_none() => self.hedged_at = Some(fact.at),
            FactEvent::CheckedLeadership { has_lease } => self.lease = Some((*has_lease, fact.at)),
            FactEvent::Missed { .. } => self.reached.push((node, WirePurpose::Request, true)),
            FactEvent::Refused(Refusal::Silent(silent)) if self.origin.is_none() => {
                self.reached.push((*silent, WirePurpose::Request, true));
            }
            FactEvent::Hint {
                fate: HintFate::Stored(_),
                ..
            } => self.reached.push((node, WirePurpose::Hint, false)),
            FactEvent::Answered(result) => {
                self.answered_at = fact.at;
                self.outcome = Some(match result {
                    Ok(_) => RequestOutcome::Ok,
                    Err(Code::Ambiguous) => RequestOutcome::Timeout,
                    Err(Code::Conflict) => RequestOutcome::Conflict,
                    Err(_) => RequestOutcome::Error,
                });
                if let Ok(values) = result {
                    if !self.is_write {
                        self.values = Vec::from_iter(values.iter().map(|it| Some(text_of(it))));
                    }
                    self.values.iter().for_each(|it| writes.confirm(it));
                }
            }
            _ => {}
        }
    }

    fn coordinator(&self) -> NodeId {
        let counter = self.counted.as_ref().map(|it| it.0);
        counter.or(self.origin.map(|it| it.0)).unwrap_or(self.via)
    }

    pub(crate) fn wires(&self) -> Vec<KnownWire> {
        use WirePurpose::{Reply, Request};
        let carried = || self.is_write.then(|| self.values.clone());
        let coordinator = self.coordinator();
        let mut wires = vec![
            KnownWire::new(CLIENT, self.via, Request, carried()),
            KnownWire::new(self.via, coordinator, Request, carried()),
        ];
        wires.extend(
            self.reached
                .iter()
                .map(|&(to, purpose, is_lost)| KnownWire {
                    is_lost,
                    ..KnownWire::new(coordinator, to, purpose, carried())
                }),
        );
        if !self.is_write {
            for (from, copy) in self.counted.iter().flat_map(|it| &it.1.copies) {
                let values = Some(texts_of(copy));
                wires.push(KnownWire::new(*from, coordinator, Reply, values));
            }
            if self.outcome == Some(RequestOutcome::Ok) {
                let result = || Some(self.values.clone());
                wires.push(KnownWire::new(coordinator, self.via, Reply, result()));
                wires.push(KnownWire::new(self.via, CLIENT, Reply, result()));
            }
        }
        wires
    }

    /// Divides the latency of a request that has succeeded.
    fn time(&self) -> Option<RequestTime> {
        let (coordinator, counted, counted_at) = self.counted.as_ref()?;
        let mut nodes = counted.replicas.iter().chain(counted.fallback_nodes.iter());
        let has_missed = self.reached.iter().any(|it| it.2);
        let (wait, from, to) = match (self.lease, self.hedged_at) {
            (Some((false, at)), _) => (Some(WaitKind::Confirmation), at, *counted_at),
            (_, Some(at)) if has_missed => (Some(WaitKind::Silence), self.sent_at, at),
            _ if nodes.any(|it| it != coordinator) => {
                let start = self.origin.map_or(self.sent_at, |it| it.1);
                (Some(WaitKind::Replicas), start, *counted_at)
            }
            _ => (None, self.sent_at, self.sent_at),
        };
        let (inside_ms, wait_ms) = (
            milliseconds(self.sent_at, self.answered_at),
            milliseconds(from, to),
        );
        (self.outcome == Some(RequestOutcome::Ok)).then_some(RequestTime {
            total_ms: inside_ms + CLIENT_ROUND_TRIP_MS,
            wait,
            wait_ms,
            detour_ms: match *coordinator == self.via {
                true => 0.0,
                false => inside_ms - wait_ms,
            },
        })
    }

    /// Returns `None` until the request has its answer.
    pub(crate) fn describe(&self, writes: &WriteHistory) -> Option<SceneRequest> {
        let (outcome, counted) = (self.outcome?, self.counted.as_ref().map(|it| &it.1));
        let nodes = counted
            .iter()
            .flat_map(|it| it.replicas.iter().chain(it.fallback_nodes.iter()));
        let nodes = Vec::from_iter(nodes.copied());
        let reply = |node: &NodeId| {
            let (_, copy) = counted?.copies.iter().find(|it| it.0 == *node)?;
            Some(writes.values(&texts_of(copy)))
        };
        let missed = self.reached.iter().filter(|it| it.2);
        Some(SceneRequest {
            id: self.id.0,
            client: None,
            is_write: self.is_write,
            is_new: self.is_new,
            via: self.via.0,
            coordinator: self.coordinator().0,
            outcome,
            values: match self.is_write || outcome == RequestOutcome::Ok {
                true => writes.values(&self.values),
                false => Vec::new(),
            },
            counted: nodes.iter().map(|it| it.0).collect(),
            needed: counted.map(|it| it.needed),
            replies: Vec::from_iter(nodes.iter().map(|it| reply(it).unwrap_or_default())),
            missed: missed.map(|it| it.0.0).collect(),
            token: self.token,
            is_skipped: self.is_skipped,
            has_lease: self.lease.map(|it| it.0),
            time: self.time(),
        })
    }
}
