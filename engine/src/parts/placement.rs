//! Adapts a learner's partitioner, which chooses the replicas of each key.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, PoisonError};

use super::call::Caller;
use super::value::PartValue;
use crate::base::limits::OWNER_LISTS_MAX;
use crate::ring::{Member, Placement, Rendezvous};
use crate::{NodeId, Result};

/// A cache of replica lists, keyed by key and replication factor. The learner's function must be deterministic, so its
/// results can be reused.
type Known = Mutex<BTreeMap<(Box<[u8]>, usize), Vec<NodeId>>>;

#[derive(Debug)]
struct OwnPlacement {
    caller: Caller,
    /// The cluster's members. This also serves as the fallback placement if the learner's object fails.
    members: Rendezvous,
    known: Known,
}

/// Builds a placement of `members` that calls the learner's object. Returns `None` if the member list is invalid.
pub(super) fn place(caller: &Caller, members: &[Member]) -> Option<Arc<dyn Placement>> {
    let members = Rendezvous::new(members.to_vec()).ok()?;
    Some(Arc::new(OwnPlacement::of(caller.clone(), members)))
}

/// Converts a member to the `Member` record that the learner's code receives.
fn member(member: &Member) -> PartValue {
    let zone = PartValue::Text(member.zone.to_string());
    let weight = PartValue::Int(member.weight.into());
    PartValue::Record("Member", vec![PartValue::node(member.node), zone, weight])
}

impl OwnPlacement {
    fn of(caller: Caller, members: Rendezvous) -> Self {
        Self {
            caller,
            members,
            known: Known::default(),
        }
    }

    fn ask(&self, key: &[u8], copies: usize) -> Option<Vec<NodeId>> {
        let members = self.members();
        let asked = [
            PartValue::Bytes(bytes::Bytes::copy_from_slice(key)),
            PartValue::Int(copies as i64),
            PartValue::List(members.iter().map(member).collect()),
        ];
        let wanted = format!("a list of {copies} distinct members, like [\"n1\", \"n2\"]");
        self.caller.ask("owners", &asked, &wanted, |answer| {
            let list = answer.each(PartValue::as_node)?;
            let is_member = |node: &NodeId| members.iter().any(|member| member.node == *node);
            let mut once = list.clone();
            once.sort_unstable();
            once.dedup();
            (once.len() == copies && list.len() == copies && list.iter().all(is_member))
                .then_some(list)
        })
    }
}

impl Placement for OwnPlacement {
    fn name(&self) -> &'static str {
        "a part"
    }

    fn members(&self) -> &[Member] {
        self.members.members()
    }

    fn owners(&self, key: &[u8], copies: usize) -> Vec<NodeId> {
        let copies = copies.min(self.members().len());
        let asked = (key.into(), copies);
        let known = || self.known.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(list) = known().get(&asked) {
            return list.clone();
        }
        // Don't hold the lock while calling the learner's object, because the call may be slow.
        let Some(list) = self.ask(key, copies) else {
            return self.members.owners(key, copies);
        };
        let mut known = known();
        if known.len() >= OWNER_LISTS_MAX {
            known.clear();
        }
        known.insert(asked, list.clone());
        list
    }

    fn with(&self, member: Member) -> Result<Box<dyn Placement>> {
        let mut members = self.members().to_vec();
        members.push(member);
        Ok(Box::new(Self::of(
            self.caller.clone(),
            Rendezvous::new(members)?,
        )))
    }

    fn without(&self, node: NodeId) -> Result<Box<dyn Placement>> {
        // The built-in placement returns an error if the node can't be removed.
        let rest = self.members.without(node)?;
        let members = Rendezvous::new(rest.members().to_vec())?;
        Ok(Box::new(Self::of(self.caller.clone(), members)))
    }
}
