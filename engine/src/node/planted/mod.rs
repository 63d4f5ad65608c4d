//! Where [planted bugs](crate::base::mutant) get into a node: not in its parts, but in what these are given, and in what
//! goes in and out of them. Without a bug each seam costs one branch.
//!
//! | seam | what a bug does there |
//! |---|---|
//! | [`given`] | falsifies what the context tells the parts: owners, quorums, the clock, the node's life |
//! | [`inputs`] | changes or swallows a message, a disk's answer or an alarm; gives a part other settings for one of them |
//! | [`operations`] | changes a storage operation that a part asks for, or what follows it |
//! | `replica/planted.rs` | has the disk do something else than it was asked |
//! | `sim/drive.rs` | breaks a duty of the driver: `skip-fsync`, `reuse-dot` |
//!
//! Some bugs are a wrong decision on what one part alone knows, and no seam sees that. They stand where it is taken:
//!
//! | bug | where | what no seam sees |
//! |---|---|---|
//! | `sloppy-as-strict` | `write` | which hints are durable, beside the acknowledgements |
//! | `ignore-session` | `read` | the floor as a test of the answer; it also says whom to ask |
//! | `backward-read-repair` | `read` | the oldest of the replies; that it overwrites is planted here |
//! | `scan-gap` | `scan` | the first key that a page leaves out |
//! | `eager-accept` | `paxos` | a proposer's word to its own acceptor, which never leaves the part |
//! | `leave-proposal` | `paxos` | whether the replies to a read agree |
//! | `apply-twice` | `paxos` | the state that a round goes on from, which may be one kept from the last |
//! | `erase-at-once` | `paxos` | that a register is due to be forgotten; the owners' half is the replica's |
//! | `skip-epoch` | `topology`, `write` | parked messages, documents sent unasked, acknowledgements already counted |

pub(super) mod given;
pub(super) mod inputs;
pub(super) mod operations;
