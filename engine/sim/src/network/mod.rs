//! The simulated network, which delays, drops and duplicates messages.
//!
//! When a message is sent, the network decides when it arrives, whether it is lost, and whether a duplicate follows.
//! The message is checked again on arrival, because its link may be partitioned or held by then. The network has its
//! own random number generator, so activity elsewhere in the simulation doesn't change its decisions.

mod config;
mod delay;
mod held;
mod order;
mod reach;

use std::collections::BTreeMap;

use crate::NodeId;
use crate::base::rng::Rng;
use crate::base::time::nanos;
use crate::counts::FaultKind;
use crate::node::RegionSettings;

pub use config::{LinkConfig, NetworkConfig};
pub use delay::Delay;
pub(crate) use held::{HeldLinks, HeldMessage};
pub(crate) use order::ReorderDetector;
pub(crate) use reach::Connectivity;

use config::LinkBehavior;

/// The delay, loss and duplication of one message, chosen randomly when it is sent.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct MessageFate {
    /// The time until the message arrives or is reported lost, in nanoseconds.
    pub(crate) takes_ns: u64,
    /// The part of `takes_ns` that was added to let later messages overtake this one, in nanoseconds.
    pub(crate) held_up_ns: u64,
    /// The fault that drops the message in transit, if any.
    pub(crate) lost: Option<FaultKind>,
    /// The time until a duplicate arrives, in nanoseconds, or `None` if the message is not duplicated.
    pub(crate) copy_ns: Option<u64>,
}

#[derive(Debug)]
pub(crate) struct Network {
    pub(crate) config: NetworkConfig,
    whole: LinkBehavior,
    pub(crate) links: BTreeMap<(NodeId, NodeId), LinkConfig>,
    rng: Rng,
    pub(crate) regions: RegionSettings,
    pub(crate) reach: Connectivity,
    pub(crate) holds: HeldLinks,
    pub(crate) order: ReorderDetector,
}

impl Network {
    pub(crate) fn new(config: NetworkConfig, rng: Rng) -> Self {
        let mut network = Self {
            config,
            whole: LinkBehavior::new(&config, None),
            links: BTreeMap::new(),
            rng,
            regions: RegionSettings::default(),
            reach: Connectivity::default(),
            holds: HeldLinks::default(),
            order: ReorderDetector::default(),
        };
        network.set_config(config);
        network
    }

    pub(crate) fn set_config(&mut self, config: NetworkConfig) {
        self.config = config;
        self.whole = LinkBehavior::new(&config, None);
        self.order.enable_tracking_if(config.reorder > 0.0);
    }

    pub(crate) fn set_link(&mut self, from: NodeId, to: NodeId, config: LinkConfig) {
        self.order.enable_tracking_if(config.reorder.is_some());
        if config == LinkConfig::default() {
            self.links.remove(&(from, to));
        } else {
            self.links.insert((from, to), config);
        }
    }

    /// Decides the delay, loss and duplication of a message that is sent now. A message sent across a network partition
    /// is always lost.
    pub(crate) fn sample_message_fate(&mut self, from: NodeId, to: NodeId) -> MessageFate {
        let link = match self.links.is_empty() {
            true => self.whole,
            false => LinkBehavior::new(&self.config, self.links.get(&(from, to))),
        };
        let regions = self.regions;
        let distance_ns =
            match regions.is_multi_region() && regions.region_of(from) != regions.region_of(to) {
                true => nanos(regions.delay),
                false => 0,
            };
        let takes_ns = distance_ns + link.delay.sample_nanos(&mut self.rng);
        let dropped = random_bool(link.loss, &mut self.rng);
        let copied = random_bool(link.duplicate, &mut self.rng);
        let held_up = random_bool(link.reorder, &mut self.rng);
        let copy_ns = copied.then(|| distance_ns + link.delay.sample_nanos(&mut self.rng));
        let lost = self
            .reach
            .blocking_fault(from, to)
            .or(dropped.then_some(FaultKind::Loss));
        let held_up_ns = if held_up { link.reorder_by_ns } else { 0 };
        MessageFate {
            takes_ns: takes_ns + held_up_ns,
            held_up_ns,
            lost,
            copy_ns: copy_ns.filter(|_| lost.is_none()),
        }
    }
}

/// Returns true with probability `share`. A disabled fault, with probability 0, doesn't consume a random number.
fn random_bool(share: f64, rng: &mut Rng) -> bool {
    share > 0.0 && rng.chance(share)
}
