//! Plugs the learner's hash ring into a simulated cluster. Each node has its own ring instance and uses it to find a
//! key's replicas.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, PoisonError};

use kvorum::base::limits::OWNER_LISTS_MAX;
use kvorum::ring::{Member, Placement, Rendezvous};
use kvorum::script::torture::FaultProfile;
use kvorum::sim::OwnParts;
use kvorum::{NodeId, Result};

use crate::{Object, Part, Stage, Step, Value, Wrong, call};

pub(crate) const PART: Part = Part {
    name: "A five-node cluster that uses your ring works correctly as nodes join and leave",
    ordeal: FaultProfile {
        settings: "zones=3",
        steps: 30,
        kills: true,
        cuts: true,
        loss: false,
        clocks: false,
        moves: true,
    },
    then: &[],
    cases: 6,
    made: |stage| {
        Arc::new(Rings {
            stage: stage.clone(),
            lists: Arc::default(),
        })
    },
};

/// Every this many lookups, a cached preference list is requested again, to detect a ring whose results change.
const ASKED_AGAIN: u32 = 16;

/// The first preference list returned for each membership, key and list length, and the node that returned it.
type Lists = BTreeMap<(Vec<(u32, u32, u32)>, Vec<u8>, usize), (NodeId, Vec<NodeId>)>;

/// A cache of one ring's preference lists, keyed by key and list length, with a lookup count for each.
type LookupCache = BTreeMap<(Vec<u8>, usize), (Vec<NodeId>, u32)>;

#[derive(Debug)]
struct Rings {
    stage: Stage,
    lists: Arc<Mutex<Lists>>,
}

impl OwnParts for Rings {
    fn placement(&self, node: NodeId, members: &[Member]) -> Option<Arc<dyn Placement>> {
        let mut steps = vec![call!("new")];
        steps.extend(members.iter().map(add_step));
        Some(Arc::new(LearnerRing {
            node,
            members: Rendezvous::new(members.to_vec()).ok()?,
            ring: self.stage.create_object(steps),
            stage: self.stage.clone(),
            lists: Arc::clone(&self.lists),
            known: Mutex::default(),
        }))
    }
}

fn add_step(member: &Member) -> Step {
    let name = member.node.to_string();
    match member.weight {
        1 => call!("add", name.as_str()),
        weight => call!("add", name.as_str(), weight),
    }
}

/// An adapter for the learner's ring on one node, for one set of members.
#[derive(Debug)]
struct LearnerRing {
    node: NodeId,
    /// Stores the members, and provides fallback preference lists after the run has been stopped.
    members: Rendezvous,
    ring: Object,
    stage: Stage,
    lists: Arc<Mutex<Lists>>,
    known: Mutex<LookupCache>,
}

impl LearnerRing {
    fn learner_preference_list(&self, key: &[u8], copies: usize) -> Option<Vec<NodeId>> {
        let members = self.members();
        let zones = members.iter().map(|member| {
            let zone = format!("z{}", member.zone.0);
            (member.node.to_string().into(), zone.into())
        });
        let zones = Value::Lookup(zones.collect());
        let due = copies.min(members.len());
        let read = |answer: &Value| {
            let names = answer.texts().unwrap_or_default();
            let nodes = names.iter().filter_map(|name| name.parse::<NodeId>().ok());
            let mut list: Vec<NodeId> = Vec::new();
            for node in nodes {
                if members.iter().any(|member| member.node == node) && !list.contains(&node) {
                    list.push(node);
                }
            }
            match list.len() == due && names.len() == due {
                true => Ok(list),
                false => Err(Wrong::rule(format!(
                    "The cluster looked up a key's replicas. The list must contain exactly {due} of the ring's nodes, \
                     with no duplicates."
                ))),
            }
        };
        let list = self
            .ring
            .call_read_only(call!("preference_list", key, copies, zones), read)?;
        self.check_lookup_consistency(key, copies, &list);
        Some(list)
    }

    /// Records a diagnostic if an earlier lookup with the same members, on any node, returned a different list.
    fn check_lookup_consistency(&self, key: &[u8], copies: usize, list: &[NodeId]) {
        let members = self.members().iter();
        let members = members.map(|member| (member.node.0, member.zone.0, member.weight));
        let asked = (members.collect(), key.to_vec(), copies);
        let mut lists = self.lists.lock().unwrap_or_else(PoisonError::into_inner);
        if lists.len() >= OWNER_LISTS_MAX {
            lists.clear();
        }
        let (first, listed) = lists
            .entry(asked)
            .or_insert_with(|| (self.node, list.to_vec()));
        if listed != list {
            self.stage.record_diagnostic(|| {
                let other = match *first == self.node {
                    true => "the same ring later returned".to_owned(),
                    false => format!("the ring on {} returned", self.node),
                };
                format!(
                    "The lookups for key \"{}\" disagree. The ring on {first} returned {}. With the same \
                     members, {other} {}.",
                    key.escape_ascii(),
                    format_nodes(listed),
                    format_nodes(list),
                )
            });
        }
    }

    /// Returns a new ring object with the membership change applied. `self` continues to serve the old topology.
    fn with_membership_change(&self, members: Rendezvous, change: Step) -> Box<dyn Placement> {
        let mut steps = self.ring.history();
        steps.push(change);
        Box::new(Self {
            node: self.node,
            members,
            ring: self.stage.create_object(steps),
            stage: self.stage.clone(),
            lists: Arc::clone(&self.lists),
            known: Mutex::default(),
        })
    }
}

fn format_nodes(nodes: &[NodeId]) -> String {
    let names: Vec<String> = nodes.iter().map(ToString::to_string).collect();
    names.join(", ")
}

impl Placement for LearnerRing {
    fn name(&self) -> &'static str {
        "a custom ring"
    }

    fn members(&self) -> &[Member] {
        self.members.members()
    }

    fn owners(&self, key: &[u8], copies: usize) -> Vec<NodeId> {
        // The lock isn't held while the learner's code runs, because that code may wait for Python's own lock.
        let lock_known = || self.known.lock().unwrap_or_else(PoisonError::into_inner);
        let asked = (key.to_vec(), copies);
        if let Some((list, times)) = lock_known().get_mut(&asked) {
            *times += 1;
            if !times.is_multiple_of(ASKED_AGAIN) {
                return list.clone();
            }
        }
        let Some(list) = self.learner_preference_list(key, copies) else {
            return self.members.owners(key, copies);
        };
        let mut known = lock_known();
        if known.len() >= OWNER_LISTS_MAX {
            known.clear();
        }
        known
            .entry(asked)
            .or_insert((Vec::new(), 0))
            .0
            .clone_from(&list);
        list
    }

    fn with(&self, member: Member) -> Result<Box<dyn Placement>> {
        let mut members = self.members().to_vec();
        members.push(member);
        Ok(self.with_membership_change(Rendezvous::new(members)?, add_step(&member)))
    }

    fn without(&self, node: NodeId) -> Result<Box<dyn Placement>> {
        // Return an error if the node is not allowed to leave.
        self.members.without(node)?;
        let members = self.members().iter();
        let others = members.filter(|member| member.node != node).copied();
        let members = Rendezvous::new(others.collect())?;
        Ok(self.with_membership_change(members, call!("remove", node.to_string().as_str())))
    }
}
