//! Conflict-free replicated data types, or CRDTs (lesson 7).
//!
//! A CRDT stores a *state* instead of a plain value. States of the same key can be merged in any order, in any grouping
//! and any number of times, always with the same result. They form a join semilattice (Shapiro et al. 2011,
//! "Conflict-free Replicated Data Types", section 2.2).
//!
//! ```text
//!   siblings of a cell      merge               apply one change           one version
//!   (encoded states)  --->  one state  ------>  with a new dot  -------->  that supersedes
//!                             |                                            the merged siblings
//!                             +--> values, for a reader
//! ```
//!
//! This module applies one [`Change`], identified by its [`Origin`], to the current state, and computes the values that
//! a read returns. It maintains two invariants:
//!
//! - [`State::merge`] is commutative, associative and idempotent, and equal states have identical encodings.
//! - A change is visible on exactly the replicas that have received it, and on all replicas once their states have been
//!   merged. Changes from both sides of a network partition are preserved.
//!
//! The caller must never reuse a dot (write ID). An actor must apply its changes to a key one at a time, each to the
//! merge of everything its replica stores for that key. If one of the actor's own writes is missing from its latest
//! state, it was therefore removed on purpose. A replica meets this requirement by reading and writing its cell in one
//! atomic step (see [`merged_state`]).
//!
//! A removal affects only the writes it has observed, so concurrent writes survive. Deleting the key removes everything
//! that was observed in it ([`State::clear_seen`]). The delete leaves a state that reads as empty and merges like any
//! other, so a replica that missed the delete cannot bring old data back. For example, if a counter is deleted at 5
//! while another replica adds 1, the merged value is 1. The deleted state is purged with the key once every replica has
//! it.
//!
//! | Type | Concurrent changes | Size of the state |
//! |---|---|---|
//! | [`GCounter`] | are summed | one sum per actor, plus 22 bytes per recent idempotency key |
//! | [`PnCounter`] | are summed | two sums per actor, plus 22 bytes per recent idempotency key |
//! | [`OrSet`] | an insert wins over a remove | each element with its dots, plus one counter per actor |
//! | [`Map`] | last write wins, per field | each field ever set, with its timestamp and dot |
//! | [`Register`] | last write wins | the value, with its timestamp and dot |
//!
//! CRDTs guarantee only convergence. A read may miss changes that another replica has, and a counter cannot be kept
//! from falling below zero. Such guarantees require consensus.
//!
//! ```
//! use kvorum::NodeId;
//! use kvorum::causal::{Actor, Dot, Stamp};
//! use kvorum::crdt::{Change, Kind, Origin, State, join};
//!
//! let origin = |node| Origin {
//!     dot: Dot { actor: Actor { node: NodeId(node), incarnation: 1, epoch: 0 }, counter: 1 },
//!     stamp: Stamp { wall_ms: 1, logical: 0, node: NodeId(node) },
//!     token: None,
//! };
//! let mut left = State::empty(Kind::PnCounter);
//! let mut right = left.clone();
//! left.apply(&Change::Add(5), &origin(1))?;
//! right.apply(&Change::Add(-2), &origin(2))?;
//! let both = join(Kind::PnCounter, [left.encode(), right.encode()].iter())?;
//! assert_eq!(both.values(), ["3"]);
//! # Ok::<(), kvorum::Error>(())
//! ```

mod change;
mod dot_store;
mod g_counter;
mod kind;
mod latest;
mod map;
mod or_set;
mod pn_counter;
mod register;
mod replica;
mod share;
mod state;
#[cfg(test)]
mod tests;
mod wire;

pub use change::{Change, Origin};
pub use g_counter::GCounter;
pub use kind::Kind;
pub use map::Map;
pub use or_set::OrSet;
pub use pn_counter::PnCounter;
pub use register::Register;
pub use replica::StateReplica;
pub use state::{State, join, merged_state};
