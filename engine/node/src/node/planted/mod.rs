//! The hooks through which [injected bugs](crate::base::mutant) enter a node. The hooks alter the components' inputs
//! and outputs instead of the components themselves. With no bug enabled, each hook costs one branch.
//!
//! | Hook | What a bug does there |
//! |---|---|
//! | [`given`] | falsifies values from the context: replicas, quorums, the clock, the node's incarnation |
//! | [`inputs`] | alters or drops a message, storage result or timer, or handles it under different settings |
//! | [`operations`] | alters a storage operation or its continuation |
//! | `replica/planted.rs` | makes the storage layer execute an operation incorrectly |
//! | `sim/drive.rs` | violates a guarantee of the driver: `skip-fsync`, `reuse-dot` |
//!
//! Some bugs are wrong decisions based on a component's private state, which no hook can see. These bugs are written
//! inline, where the decision is made:
//!
//! | Bug | Module | Private state involved |
//! |---|---|---|
//! | `sloppy-as-strict` | `write` | which hints are durable, in addition to the acknowledgments |
//! | `ignore-session` | `read` | the check of the result against the session token, which also determines the replicas to contact |
//! | `backward-read-repair` | `read` | the oldest reply; the overwrite itself is injected by a hook |
//! | `scan-gap` | `scan` | the first key that a page leaves out |
//! | `eager-accept` | `paxos` | a proposer's message to its local acceptor, which never leaves the component |
//! | `leave-proposal` | `paxos` | whether the replies to a read agree |
//! | `apply-twice` | `paxos` | the state that a round builds on, which may be cached from the previous round |
//! | `erase-at-once` | `paxos` | whether a register is due for garbage collection; the acceptors' half of the bug is in `replica` |
//! | `skip-epoch` | `topology`, `write` | buffered messages, unsolicited topology documents, acknowledgments already counted |

pub(super) mod given;
pub(super) mod inputs;
pub(super) mod operations;
