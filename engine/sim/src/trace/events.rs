//! The typed form of a recording's responses and notes. The player draws from these, and never from text.

use core::fmt::Display;

use super::internal::{DataServiceEvent, EventType, GatewayEvent, event_type};
use crate::node::contents::display_bytes;
use crate::node::{Answer, Note, ReplicaNote};
use crate::{NodeId, Result};

/// An event that enters the trace as a note.
pub(crate) trait ReportedEvent: EventType + Display {
    /// The data services have their own limit in a recording, so that other notes can't crowd them out.
    fn is_from_data_service(&self) -> bool;
}

impl ReportedEvent for GatewayEvent {
    fn is_from_data_service(&self) -> bool {
        false
    }
}

impl ReportedEvent for DataServiceEvent {
    fn is_from_data_service(&self) -> bool {
        true
    }
}

event_type! {
    /// Something that the recorder observes, and that the trace doesn't have.
    pub enum RecorderEvent {
        LockChanged { transaction: u64, key: String, is_locked: bool } =>
            ("lock: T{transaction} {} {key}", if *is_locked { "locks" } else { "unlocks" }),
        TargetStored { key: String, value: String } => ("target: stores {key} = {value}"),
        TargetDeleted { key: String } => ("target: deletes {key}"),
        ServiceEventsHidden => ("services: some events are hidden"),
    }
}

event_type! {
    /// Something that a node reports. `detail` is only for display.
    pub enum NodeNote {
        PeerSeen { node: NodeId, peer: NodeId, liveness: String },
        EpochEntered { node: NodeId, detail: String },
        DiskFailed { node: NodeId, detail: String },
        PartitionSplit { node: NodeId, child: String },
        ReplicaChanged { node: NodeId },
        NodeRemarked { node: NodeId, detail: String },
    }
}

event_type! {
    /// A node's response to a request.
    pub enum ResponseEvent {
        Acknowledged,
        Found { values: Vec<String> },
        Scanned { count: u64 },
        Rejected { code: String },
    }
}

event_type! {
    /// A note that repeats a script line for the diagrams of a trace.
    pub enum ScriptNote {
        LineEchoed,
    }
}

impl NodeNote {
    /// Reduces a node's note to what the player draws.
    pub(crate) fn new(node: NodeId, note: &Note) -> Self {
        let detail = note.to_string();
        match note {
            Note::PeerSeen(peer, liveness) => Self::PeerSeen {
                node,
                peer: *peer,
                liveness: liveness.name().to_owned(),
            },
            Note::EpochEntered { .. } => Self::EpochEntered { node, detail },
            Note::DiskFailed(_) => Self::DiskFailed { node, detail },
            Note::Replica(_, ReplicaNote::Split(child)) => Self::PartitionSplit {
                node,
                child: child.to_string(),
            },
            Note::Replica(..) => Self::ReplicaChanged { node },
            _ => Self::NodeRemarked { node, detail },
        }
    }
}

impl ResponseEvent {
    /// Summarizes the result of a request.
    pub(crate) fn from_result(is_write: bool, result: &Result<Answer>) -> Self {
        match result {
            Err(error) => Self::Rejected {
                code: error.code().name().to_owned(),
            },
            Ok(_) if is_write => Self::Acknowledged,
            Ok(Answer {
                page: Some(page), ..
            }) => Self::Scanned {
                count: page.rows.len() as u64,
            },
            Ok(answer) => Self::Found {
                values: answer.values.iter().map(|it| display_bytes(it)).collect(),
            },
        }
    }
}
