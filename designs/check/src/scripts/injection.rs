//! Injects a fault at the planned moment of a run, and tracks what it has hit.

use core::time::Duration;

use kvorum::NodeId;
use kvorum::script::ScriptError;

use super::fault::format_duration;
use super::fixture::{Client, DesignFixture};
use super::run_spec::FaultTiming;
use crate::finding::FaultFootprint;

/// How far a run has got through its fault's script, and what the fault has done.
#[derive(Debug, Default)]
pub(super) struct Injection {
    /// Whether the fault is waiting for the first write.
    is_deferred: bool,
    is_past_between: bool,
    has_ended: bool,
    /// The nodes that a network partition currently separates from the others.
    cut_off: Vec<NodeId>,
    hit: Vec<NodeId>,
    links: Vec<[NodeId; 2]>,
}

impl DesignFixture<'_> {
    /// Returns whether the cluster is large enough for the fault. For example, one node can't be partitioned.
    pub(super) fn can_inject_fault(&self) -> bool {
        let mut faults = self.fault.strikes.iter().filter(|line| !is_wait_line(line));
        let is_possible = |line: &String| {
            self.roles.placeholders.fill(line).is_some()
                && (self.roles.all.len() > 1 || !line.contains("{leader}"))
        };
        self.fault.strikes.is_empty() || faults.any(is_possible)
    }

    /// Injects the fault, or arranges for the first write to trigger it.
    pub(super) fn inject_fault(&mut self) -> Result<(), ScriptError> {
        let strikes = self.fault.strikes.as_slice();
        let before_wait = match strikes.split_last() {
            Some((last, before)) if is_wait_line(last) => before,
            _ => strikes,
        };
        match self.run_spec.timing {
            FaultTiming::Settled => self.run_fault_lines(strikes),
            FaultTiming::AtOnce => self.run_fault_lines(before_wait),
            FaultTiming::Midway => {
                self.run_fault_lines(before_wait)?;
                // Nodes time out and hold an election after about 12% to 24% of the failover time.
                let percent = 12 + (self.run_spec.seed % 5) as u32 * 3;
                self.wait(self.setup.failover * percent / 100)
            }
            FaultTiming::AfterAnswer | FaultTiming::InFlight => {
                self.injection.is_deferred = true;
                Ok(())
            }
        }
    }

    /// Returns whether the fault is due while the next write is in flight.
    pub(super) fn is_fault_due_in_flight(&self) -> bool {
        self.injection.is_deferred && self.run_spec.timing == FaultTiming::InFlight
    }

    /// Lets the started requests travel for up to four hops, and then injects the fault if it is due.
    pub(super) fn inject_fault_in_flight(&mut self) -> Result<(), ScriptError> {
        if !self.is_fault_due_in_flight() {
            return Ok(());
        }
        let half_hops = 1 + 2 * (self.run_spec.seed % 4) as u32;
        self.wait(self.design.network_delay() * half_hops / 2)?;
        self.inject_deferred_fault()
    }

    /// Injects a fault that was waiting for the first write, without any pause.
    pub(super) fn inject_deferred_fault(&mut self) -> Result<(), ScriptError> {
        match core::mem::take(&mut self.injection.is_deferred) {
            true => {
                self.run_fault_lines(self.fault.strikes.iter().filter(|line| !is_wait_line(line)))
            }
            false => Ok(()),
        }
    }

    /// Runs the fault's lines that come between the two clients' requests, unless they have run.
    pub(super) fn inject_between_requests(&mut self) -> Result<(), ScriptError> {
        self.inject_deferred_fault()?;
        match core::mem::replace(&mut self.injection.is_past_between, true) {
            true => Ok(()),
            false => self.run_fault_lines(&self.fault.between),
        }
    }

    /// Ends the fault and lets the cluster recover.
    pub(super) fn end_fault(&mut self) -> Result<(), ScriptError> {
        self.inject_between_requests()?;
        // A fault that struck just before the requests has to last long enough for another node to take over.
        let was_cut_short = self.run_spec.timing == FaultTiming::AtOnce
            && self
                .fault
                .strikes
                .last()
                .is_some_and(|line| is_wait_line(line));
        if was_cut_short && self.design.has_leaders() {
            self.wait(self.setup.failover)?;
        }
        self.run_fault_end_lines(self.fault.ends.len())
    }

    /// Ends the fault, but doesn't wait for the cluster to recover.
    pub(super) fn end_fault_without_recovery(&mut self) -> Result<(), ScriptError> {
        let ends = &self.fault.ends;
        let waits = ends.last().is_some_and(|line| is_wait_line(line));
        self.run_fault_end_lines(ends.len() - usize::from(waits))
    }

    fn run_fault_end_lines(&mut self, lines: usize) -> Result<(), ScriptError> {
        self.inject_between_requests()?;
        match core::mem::replace(&mut self.injection.has_ended, true) {
            true => Ok(()),
            false => self.run_fault_lines(&self.fault.ends[..lines]),
        }
    }

    pub(super) fn wait(&mut self, time: Duration) -> Result<(), ScriptError> {
        self.play
            .run_action(&format!("run {}", format_duration(time)))
    }

    /// Fills in the placeholders of each line and runs it, unless one of them matches no nodes.
    fn run_fault_lines<'l>(
        &mut self,
        lines: impl IntoIterator<Item = &'l String>,
    ) -> Result<(), ScriptError> {
        for line in lines {
            let places = &self.roles.placeholders;
            let with_nodes = places.fill(&line.replace("{region}", "{rack}"));
            if let Some((line, with_nodes)) = places.fill(line).zip(with_nodes) {
                self.play.run_action(&line)?;
                self.injection
                    .record_fault_line(&with_nodes, &self.roles.all);
                self.reconnect_clients();
            }
        }
        Ok(())
    }

    /// Moves each client whose node is down to the next running node, as a load balancer would.
    fn reconnect_clients(&mut self) {
        let contacts = self.contacts.map(|node| {
            let later = self.roles.all.iter().filter(|other| **other >= node);
            let mut nodes = later.chain(&self.roles.all).copied();
            let running = nodes.find(|node| self.cluster().is_up(*node));
            running.unwrap_or(node)
        });
        self.contacts = contacts;
    }

    /// Moves a client away from a node that is running but unhealthy, as a driver does when it retries. A client can't
    /// escape a network partition this way.
    pub(super) fn avoid_unhealthy_node(&mut self, client: Client) {
        let hit = &self.injection.hit;
        if self.injection.cut_off.is_empty() && hit.contains(&self.contact_node(client)) {
            let healthy = self.roles.all.iter().find(|node| !hit.contains(node));
            self.contacts[client as usize] = healthy.copied().unwrap_or(self.contact_node(client));
        }
    }

    /// Compares the number of running nodes that a client can reach with half of the cluster. Returns `None` if there
    /// is no network partition.
    pub(super) fn compare_reachable_to_half(&self, client: Client) -> Option<core::cmp::Ordering> {
        let cut_off = &self.injection.cut_off;
        let side = cut_off.contains(&self.contact_node(client));
        let reachable =
            |node: &&NodeId| cut_off.contains(node) == side && self.cluster().is_up(**node);
        let reachable = self.roles.all.iter().filter(reachable).count();
        (!cut_off.is_empty()).then(|| (2 * reachable).cmp(&self.roles.all.len()))
    }

    pub(super) fn fault_footprint(&self) -> FaultFootprint {
        let layout = self.roles.layout.clone();
        let nodes: Vec<String> = self.injection.hit.iter().map(NodeId::to_string).collect();
        let is_hit = |zone: &String| {
            let mut members = layout.iter().filter(|it| it.zone == *zone);
            members.all(|it| nodes.contains(&it.node))
        };
        let zones = layout.iter().map(|it| it.zone.clone());
        let mut zones: Vec<String> = zones.filter(is_hit).collect();
        zones.sort();
        zones.dedup();
        let links = self.injection.links.iter();
        let client = |side| {
            [
                self.client_name(side).to_owned(),
                self.contact_node(side).to_string(),
            ]
        };
        FaultFootprint {
            nodes,
            zones,
            links: links.map(|link| link.map(|end| end.to_string())).collect(),
            layout,
            clients: Client::BOTH.map(client).into(),
        }
    }
}

impl Injection {
    /// Notes the effect of a line of the fault's script. The last group of a `partition` is the one that is cut off.
    fn record_fault_line(&mut self, line: &str, all: &[NodeId]) {
        let verb = line.split(' ').next().unwrap_or_default();
        let words = line.rsplit('|').next().unwrap_or_default().split(' ');
        let named = words.filter_map(|word| word.strip_prefix('n')?.parse().ok());
        let named: Vec<NodeId> = named.map(NodeId).collect();
        match verb {
            "heal" => self.cut_off.clear(),
            "restart" | "from" => return,
            "partition" | "isolate" => {
                for other in all.iter().filter(|node| !named.contains(node)) {
                    self.links.extend(named.iter().map(|node| [*node, *other]));
                }
                self.cut_off.clone_from(&named);
            }
            _ => {}
        }
        self.hit.extend(named);
        self.hit.sort();
        self.hit.dedup();
    }
}

fn is_wait_line(line: &str) -> bool {
    line.starts_with("run ")
}
