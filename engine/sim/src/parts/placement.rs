//! Adapts a learner's partitioner, which chooses the replicas of each key.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use super::call::PartCaller;
use super::value::PartValue;
use crate::base::limits::OWNER_LISTS_MAX;
use crate::ring::{Member, Placement, Rendezvous};
use crate::{NodeId, Result};

/// A cache of replica lists, keyed by key and replication factor. The learner's function must be deterministic, so its
/// results can be reused.
type ReplicaListCache = Mutex<BTreeMap<(Box<[u8]>, usize), Vec<NodeId>>>;

/// For each key, the replication factors and member lists for which the object failed.
type FailedCalls = BTreeMap<Box<[u8]>, Vec<(usize, Vec<Member>)>>;

/// The failures that were already reported, shared by all nodes.
///
/// Background work asks about a stored key again and again. Reporting each failure would interrupt requests for other
/// keys, so the built-in placement answers instead until a client next uses the key.
#[derive(Clone, Debug, Default)]
pub(super) struct ReportedPlacementFailures(Arc<Mutex<FailedCalls>>);

impl ReportedPlacementFailures {
    fn lock(&self) -> MutexGuard<'_, FailedCalls> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn contains(&self, key: &[u8], copies: usize, members: &[Member]) -> bool {
        let is_same = |call: &(usize, Vec<Member>)| call.0 == copies && call.1 == members;
        self.lock()
            .get(key)
            .is_some_and(|calls| calls.iter().any(is_same))
    }

    fn insert(&self, key: &[u8], copies: usize, members: &[Member]) {
        let mut failed = self.lock();
        if failed.len() >= OWNER_LISTS_MAX {
            failed.clear();
        }
        failed
            .entry(key.into())
            .or_default()
            .push((copies, members.to_vec()));
    }

    pub(super) fn remove(&self, key: &[u8]) {
        self.lock().remove(key);
    }
}

#[derive(Debug)]
struct CustomPlacement {
    caller: PartCaller,
    unplaced: ReportedPlacementFailures,
    /// The cluster's members. This also serves as the fallback placement if the learner's object fails.
    members: Rendezvous,
    known: ReplicaListCache,
}

/// The placement of `members`; none where they make none.
pub(super) fn build_placement(
    caller: &PartCaller,
    unplaced: &ReportedPlacementFailures,
    members: &[Member],
) -> Option<Arc<dyn Placement>> {
    let members = Rendezvous::new(members.to_vec()).ok()?;
    Some(Arc::new(CustomPlacement::new(caller, unplaced, members)))
}

/// Converts a member to the `Member` record that the learner's code receives.
fn to_member_record(member: &Member) -> PartValue {
    let zone = PartValue::Text(member.zone.to_string());
    let weight = PartValue::Int(member.weight.into());
    PartValue::Record("Member", vec![PartValue::node(member.node), zone, weight])
}

impl CustomPlacement {
    fn new(caller: &PartCaller, unplaced: &ReportedPlacementFailures, members: Rendezvous) -> Self {
        Self {
            caller: caller.clone(),
            unplaced: unplaced.clone(),
            members,
            known: ReplicaListCache::default(),
        }
    }

    fn call_owners_method(&self, key: &[u8], copies: usize) -> Option<Vec<NodeId>> {
        let members = self.members();
        let asked = [
            PartValue::Bytes(bytes::Bytes::copy_from_slice(key)),
            PartValue::Int(copies as i64),
            PartValue::List(members.iter().map(to_member_record).collect()),
        ];
        let wanted = format!("a list of {copies} distinct members, like [\"n1\", \"n2\"]");
        self.caller
            .call_and_convert("owners", &asked, &wanted, |answer| {
                let list = answer.map_items(PartValue::as_node)?;
                let is_member = |node: &NodeId| members.iter().any(|member| member.node == *node);
                let mut once = list.clone();
                once.sort_unstable();
                once.dedup();
                (once.len() == copies && list.len() == copies && list.iter().all(is_member))
                    .then_some(list)
            })
    }
}

impl Placement for CustomPlacement {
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
        if self.caller.is_stopped() || self.unplaced.contains(key, copies, self.members()) {
            return self.members.owners(key, copies);
        }
        // Don't hold the lock while calling the learner's object, because the call may be slow.
        let Some(list) = self.call_owners_method(key, copies) else {
            self.unplaced.insert(key, copies, self.members());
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
        Ok(Box::new(Self::new(
            &self.caller,
            &self.unplaced,
            Rendezvous::new(members)?,
        )))
    }

    fn without(&self, node: NodeId) -> Result<Box<dyn Placement>> {
        // The built-in placement returns an error if the node can't be removed.
        let rest = self.members.without(node)?;
        let members = Rendezvous::new(rest.members().to_vec())?;
        Ok(Box::new(Self::new(&self.caller, &self.unplaced, members)))
    }
}
