//! The things that a node waits for: storage completions, timers, and events between components.
//!
//! Each component defines its own steps and timers. The enums here combine them so that the node can dispatch each to
//! its component.

use super::clock::TimeAlarm;
use super::hints::{HintAlarm, HintStep};
use super::io::{Answer, Promise, Request};
use super::paxos::{RegisterAlarm, RegisterStep};
use super::purge::{PurgeAlarm, PurgeStep};
use super::read::{ReadAlarm, ReadStep};

use super::repair::{RepairStep, StreamStep};
use super::scan::ScanStep;
use super::topology::{TopologyAlarm, TopologyStep};
use super::whole::WholeAlarm;
use super::write::{WriteAlarm, WriteStep};
use crate::base::id::RequestId;
use crate::causal::Cell;
use crate::{NodeId, Result};

/// Defines an enum that wraps the components' own types, with a `From` impl for each wrapped type.
macro_rules! of_parts {
    ($(#[$doc:meta])* $visible:vis enum $name:ident {
        $($(#[$part_doc:meta])* $part:ident($type:ty),)+
        $(; $($rest:tt)*)?
    }) => {
        $(#[$doc])*
        #[derive(Debug)]
        $visible enum $name {
            $($(#[$part_doc])* $part($type),)+
            $($($rest)*)?
        }

        $(impl From<$type> for $name {
            fn from(part: $type) -> Self {
                Self::$part(part)
            }
        })+
    };
}

of_parts! {
    /// The step to run when a storage operation completes, tagged with the component that issued the operation.
    pub(super) enum Continuation {
        Write(WriteStep),
        Read(ReadStep),
        Scan(ScanStep),
        Hint(HintStep),
        Register(RegisterStep),
        Repair(RepairStep),
        Stream(StreamStep),
        Purge(PurgeStep),
        Topology(TopologyStep),
        ;
        /// No component is waiting for the result. Errors are only logged.
        Nothing,
        /// Resume a custom node's queued actions, now that its save has completed.
        Saved,
        /// Enter this repair epoch, which is now durable. If a peer rejected a write for its older epoch, resend that
        /// write to the peer.
        RepairEpoch(u64, Option<(NodeId, RequestId)>),
    }
}

of_parts! {
    /// The purpose of a timer, tagged with the component that set it.
    pub(super) enum Alarm {
        Write(WriteAlarm),
        Read(ReadAlarm),
        Hint(HintAlarm),
        Register(RegisterAlarm),
        Purge(PurgeAlarm),
        Topology(TopologyAlarm),
        Time(TimeAlarm),
        ;
        ScanDeadline(RequestId),
        Gossip,
        Repair,
        Stream,
        Whole(WholeAlarm),
    }
}

/// An event that one component raises when it finishes work that another component is waiting for.
#[derive(Debug)]
pub(super) enum PartEvent {
    /// The read that precedes a removal has completed. Carries the request, the merged cell, and whether the read
    /// quorum was strict.
    Learnt(RequestId, Box<(Request, Cell, Promise)>),
    /// A proposal of a topology document has completed, with the chosen document or an error.
    Decided(RequestId, Box<Result<Answer>>),
    /// The node has finished rebuilding its data after a disk loss.
    Rebuilt,
    /// The node has received all of its new ranges for the topology change that began in this epoch.
    Gained(u64),
    /// The time query has completed, so delayed writes can be timestamped.
    TimeKnown,
    /// Anti-entropy found that two replicas differ on these registers.
    RegistersDiffer(Vec<bytes::Bytes>),
}
