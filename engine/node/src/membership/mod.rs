//! Layer 2: failure detection (lesson 6).
//!
//! Kvorum separates three concepts that are easy to confuse. Membership is which nodes belong to the cluster, liveness
//! is which nodes are responding, and ownership is which nodes store which data. This module handles only liveness.
//! Given the member list, a detector reports whether each member appears to be alive.
//!
//! ```text
//!   time, messages from peers --> Detector --> messages to peers
//!                                    |---> liveness(node), for every request
//!                                    '---> changes, for the trace and hinted handoff
//! ```
//!
//! A change in liveness never moves data. A suspect or dead node keeps its position in the ring and its ranges.
//! Liveness affects only which replicas a coordinator contacts and which it stores hints for. Ownership changes only
//! through an explicit topology change; otherwise a flapping network would make the cluster copy data back and forth.
//!
//! No node's view is authoritative. In an asynchronous network, no detector is both complete (it detects every failed
//! node) and accurate (it suspects no healthy node); see Chandra and Toueg 1996. Two nodes may disagree, and a node
//! marked dead may be marked alive again.
//!
//! | Detector | Detects failures by | A verdict is | A message carries |
//! |---|---|---|---|
//! | [`Swim`] | direct and indirect round-robin probes, and gossip | cluster-wide, until refuted | at most 18 records |
//! | [`PhiAccrual`] | missing gossiped heartbeats | local to each node | one heartbeat per member |
//! | [`Off`] | nothing | - | - |
//!
//! All detectors are sans-IO: they read no clock, start no threads, and derive their randomness from one seed. A tick
//! allocates only the messages it sends, and [`Detector::liveness`] is a binary search. `tests/figures.rs` measures
//! each detector's network load and detection time.

mod detector;
mod gossip;
mod incarnation;
mod logarithm;
pub mod phi;
mod roster;
pub mod swim;
#[cfg(test)]
mod tests;

pub use detector::{CHANGES_MAX, Change, Detector, Envelope, Health, MemberView, Off, Phase};
pub use gossip::{
    Gossip, Heartbeat, News, RECORDS_PER_MESSAGE_MAX, UPDATES_PER_MESSAGE_MAX, Update,
};
pub use incarnation::{Incarnation, Liveness, MemberState, merge_member};
pub use phi::{PhiAccrual, PhiDetector, PhiSettings, Suspicion, WINDOW_SAMPLES_MAX};
pub use swim::{CONFIRMATIONS_MAX, HEALTH_SCORE_MAX, HELPERS_MAX, Swim, SwimSettings};
