//! What a node waits for: storage operations, timers, and what one part has to tell another.
//!
//! Each part says in its own folder what it waits for; here stands whose it is.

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

/// An enum of the parts' own types, made from each of them.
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
    /// How a part goes on when a storage operation is done.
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
        /// Nobody waits for it.
        Nothing,
        /// A node of one's own has kept something.
        Saved,
        /// The repair epoch is durable, and the write that was refused for an earlier one can go to that peer again.
        RepairEpoch(u64, Option<(NodeId, RequestId)>),
    }
}

of_parts! {
    /// What a timer was armed for.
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

/// What a part tells when it is done, for another to go on with.
#[derive(Debug)]
pub(super) enum PartEvent {
    /// A read has learnt what a removal takes away.
    Learnt(RequestId, Box<(Request, Cell, Promise)>),
    /// How the decision on a document of the topology ended.
    Decided(RequestId, Box<Result<Answer>>),
    /// The node has back what its lost disk held.
    Rebuilt,
    /// All that the move since this epoch brings is here.
    Gained(u64),
    /// The node knows what time it is.
    TimeKnown,
    /// Anti-entropy found that two replicas differ on these registers.
    RegistersDiffer(Vec<bytes::Bytes>),
}
