//! Models of the consensus protocols. The model checker explores every state that a model's bounds allow.
//!
//! The network is modeled as the set of all messages sent, so a message may arrive late, twice or never. Two reductions
//! keep the state space small. Messages that can no longer have any effect are removed from the set. Interchangeable
//! acceptors are sorted, so that symmetric states compare equal. Sorting is disabled when searching for an injected
//! bug, so that acceptors keep their identities in the counterexample.

pub mod ballot;
pub mod check;
pub mod collecting;
pub mod epochs;
pub mod history;
pub mod messages;
pub mod moving;
pub mod plain;
pub mod register;
