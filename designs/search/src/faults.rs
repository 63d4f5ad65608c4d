//! The faults of a run, and their effect on every kind of box.

use std::rc::Rc;

use kvorum_design::{ArrowIndex, BehaviorKind};

use crate::executor::{Millis, millis};
use crate::fault_table::FaultClass;
use crate::interpreter::FlowCall;
use crate::network::BoxServer;
use crate::run::SystemRun;
use crate::story::RunEvent;

/// The longest failover that still counts as available.
pub(crate) const FAILOVER_MAX: Millis = 60_000;
/// How far ahead a wrong clock is.
pub(crate) const SKEW: Millis = 30_000;
const RESTART_TIME: Millis = 2_000;

/// The total of a run's delays. Several other requests finish meanwhile, but no usual timeout expires.
pub(crate) const DELAY_MAX: Millis = 700;
/// The one-way delay between replicas that lag.
pub(crate) const REPLICA_LAG: Millis = 60;
/// How long after its sender has given up a message can arrive. This leaves time for a redelivery and a further write.
pub(crate) const LATENESS_MAX: Millis = 3_000;
/// A request that arrives as late as one can, after a connection reset.
pub(crate) const LATEST_WRITE: MessageFault = MessageFault::Late {
    by: LATENESS_MAX,
    is_reset: true,
};
/// The longest pause of a process.
pub(crate) const PAUSE_MAX: Millis = 3_600_000;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) enum MessageLeg {
    Request,
    Reply,
}

/// A fault that strikes one message.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) enum MessageFault {
    Delay(MessageLeg, Millis),
    Lose(MessageLeg),
    /// The request arrives after its caller has given up, because of a timeout or a connection reset.
    Late {
        by: Millis,
        is_reset: bool,
    },
    /// The links of the store node that gets the write are slow, while it passes the write to the other replicas.
    SlowCoordinator,
    /// The replicas that a write waits for get it at once, and the others after this time.
    LateReplicas(Millis),
    /// A worker pauses before it sends the request, until its message has gone to another worker.
    Pause,
    /// The target crashes after it receives the request.
    CrashTarget,
    /// The caller crashes before it sends a request that nobody waits for.
    CrashSender,
    /// The caller crashes after it receives the reply.
    CrashCaller,
}

/// The servers that fail together.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) enum FaultDomain {
    /// Some servers of one cluster. If they are cut off from the others, callers can still reach them.
    Servers(Vec<BoxServer>),
    /// A zone of the first region.
    Zone(usize),
    Region(usize),
    Everything,
}

impl FaultDomain {
    pub(crate) fn contains(&self, server: BoxServer) -> bool {
        match self {
            Self::Servers(servers) => servers.contains(&server),
            Self::Zone(zone) => (server.region, server.zone) == (0, *zone),
            Self::Region(region) => server.region == *region,
            Self::Everything => true,
        }
    }
}

/// A fault that lasts until the run heals it.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) enum LastingFault {
    Crash(FaultDomain),
    /// A crash that also erases the disks. A destroyed region doesn't come back.
    Destroy(FaultDomain),
    Isolate(FaultDomain),
    CutArrow(ArrowIndex),
    /// A store node's clock is ahead for the rest of the run.
    Skew(BoxServer),
    /// The links between these store nodes and the others are slow.
    Lag(Vec<BoxServer>),
    /// The links of a cluster are too slow for an election to finish. Those of this node recover first.
    SlowElection(BoxServer),
    /// A lock's holder pauses for longer than the TTL of this store.
    LeaseExpiry(BoxServer),
}

impl MessageFault {
    pub(crate) fn class(self) -> FaultClass {
        match self {
            Self::Delay(..) => FaultClass::Delay,
            Self::Lose(_) => FaultClass::Loss,
            Self::Late { .. } => FaultClass::Late,
            Self::SlowCoordinator => FaultClass::SlowLinks,
            Self::LateReplicas(_) => FaultClass::SlowReplication,
            Self::Pause => FaultClass::Pause,
            Self::CrashTarget | Self::CrashSender | Self::CrashCaller => FaultClass::Crash,
        }
    }
}

impl LastingFault {
    pub(crate) fn class(&self) -> FaultClass {
        use FaultDomain::{Everything, Region, Servers, Zone};
        match self {
            Self::Crash(Region(_)) | Self::Destroy(Region(_)) => FaultClass::RegionLoss,
            Self::Crash(Servers(_)) => FaultClass::Node,
            Self::Crash(Zone(_)) => FaultClass::Zone,
            Self::Crash(Everything) => FaultClass::Power,
            Self::Destroy(Servers(servers)) if servers.len() == 1 => FaultClass::DiskLoss,
            Self::Destroy(_) => FaultClass::ZoneDestroyed,
            Self::Isolate(Servers(_)) => FaultClass::Divide,
            Self::Isolate(Region(_)) => FaultClass::RegionCut,
            Self::Isolate(_) => FaultClass::Cut,
            Self::CutArrow(_) => FaultClass::Arrow,
            Self::Skew(_) => FaultClass::Clock,
            Self::Lag(_) | Self::SlowElection(_) => FaultClass::SlowLinks,
            Self::LeaseExpiry(_) => FaultClass::Pause,
        }
    }

    pub(crate) fn domain(&self) -> Option<FaultDomain> {
        match self {
            Self::Crash(domain) | Self::Destroy(domain) | Self::Isolate(domain) => {
                Some(domain.clone())
            }
            Self::Lag(servers) => Some(FaultDomain::Servers(servers.clone())),
            Self::Skew(server) | Self::SlowElection(server) => {
                Some(FaultDomain::Servers(vec![*server]))
            }
            Self::CutArrow(_) | Self::LeaseExpiry(_) => None,
        }
    }
}

#[derive(Default)]
pub(crate) struct ActiveFaults {
    down: Vec<BoxServer>,
    crashes: Vec<BoxServer>,
    pub(crate) wiped: Vec<BoxServer>,
    pub(crate) isolated: Option<FaultDomain>,
    pub(crate) cut_arrow: Option<ArrowIndex>,
    lagging: Vec<BoxServer>,
    pub(crate) skewed: Option<BoxServer>,
    pub(crate) failed_region: Option<usize>,
    /// The failed region, if it never returns.
    pub(crate) lost_region: Option<usize>,
    /// The region that serves everyone, if the others are standbys.
    pub(crate) active_region: usize,
    /// Whether the failover between regions has had its time.
    pub(crate) has_moved_users: bool,
    /// Whether health checks have had time to notice the faults.
    pub(crate) are_known: bool,
    pub(crate) heal_count: usize,
}

impl ActiveFaults {
    pub(crate) fn is_up(&self, server: BoxServer) -> bool {
        !self.down.contains(&server)
    }

    pub(crate) fn crash_count(&self, server: BoxServer) -> usize {
        self.crashes.iter().filter(|it| **it == server).count()
    }

    /// Returns whether a call fails at once, as with an open circuit breaker, instead of timing out.
    pub(crate) fn is_known_unreachable(&self, from: BoxServer, to: BoxServer) -> bool {
        self.are_known && self.is_up(to) && !self.are_connected(from, to)
    }

    pub(crate) fn are_connected(&self, a: BoxServer, b: BoxServer) -> bool {
        match &self.isolated {
            Some(FaultDomain::Servers(_)) if a.index != b.index => true,
            Some(domain) => domain.contains(a) == domain.contains(b),
            None => true,
        }
    }
}

impl SystemRun {
    pub(crate) async fn inject(&self, fault: &LastingFault) {
        self.record_general(RunEvent::Fault(fault.clone()));
        match fault {
            LastingFault::Crash(domain) | LastingFault::Destroy(domain) => {
                let erases = matches!(fault, LastingFault::Destroy(_));
                self.subject
                    .machines()
                    .filter(|&it| domain.contains(it))
                    .for_each(|it| self.crash(it, erases));
                if let FaultDomain::Region(region) = *domain {
                    let mut faults = self.faults.borrow_mut();
                    faults.failed_region = Some(region);
                    faults.lost_region = erases.then_some(region).or(faults.lost_region);
                }
            }
            LastingFault::Isolate(domain) => {
                self.faults.borrow_mut().isolated = Some(domain.clone());
                self.partition_stores(Some(domain));
            }
            LastingFault::CutArrow(arrow) => self.faults.borrow_mut().cut_arrow = Some(*arrow),
            LastingFault::Lag(servers) => {
                self.faults.borrow_mut().lagging.clone_from(servers);
                self.set_replica_lag(servers, Some(REPLICA_LAG));
            }
            LastingFault::SlowElection(server) => self.hold_up_election(*server).await,
            LastingFault::LeaseExpiry(server) => self.expire_lease(*server).await,
            LastingFault::Skew(server) => {
                self.faults.borrow_mut().skewed = Some(*server);
                self.skew_store_node(*server);
            }
        }
    }

    fn crash(&self, server: BoxServer, erases: bool) {
        self.record_crash(server, erases);
        let mut faults = self.faults.borrow_mut();
        faults.down.push(server);
        faults.crashes.push(server);
        faults.wiped.extend(erases.then_some(server));
        self.drop_cached_copies(|_, holder| holder == server);
        self.crash_store_node(server, erases);
    }

    fn restart(&self, server: BoxServer) {
        let is_owner = |it: BoxServer| {
            it.slot > server.slot && (it.index, it.region) == (server.index, server.region)
        };
        self.faults.borrow_mut().down.retain(|it| *it != server);
        // A cache node that took over the key gives it back.
        self.drop_cached_copies(|cache, holder| cache == server.index && is_owner(holder));
        self.restart_store_node(server);
    }

    pub(crate) fn crash_briefly(self: &Rc<Self>, server: BoxServer, call: FlowCall) {
        let fault = LastingFault::Crash(FaultDomain::Servers(vec![server]));
        self.record(call, RunEvent::Fault(fault));
        self.crash(server, false);
        let (run, crashes) = (Rc::clone(self), self.faults.borrow().crash_count(server));
        self.spawn(async move {
            run.executor.sleep(RESTART_TIME).await;
            // A lasting fault may have struck the server meanwhile.
            if run.faults.borrow().crash_count(server) == crashes {
                run.restart(server);
            }
        });
    }

    /// Gives the system time to notice the current faults, and to fail over.
    pub(crate) async fn fail_over(&self) {
        self.record_general(RunEvent::FailedOver);
        self.executor.sleep(RESTART_TIME).await;
        self.wait_for_stores(FAILOVER_MAX).await;
        // A cache node that the majority can't reach stops serving, and later rejoins empty.
        let is_ejected = |&it: &BoxServer| {
            self.subject.kind(it) == BehaviorKind::Cache
                && self.subject.peers(it).any(|peer| self.has_majority(peer))
                && !self.has_majority(it)
        };
        self.subject
            .machines()
            .filter(is_ejected)
            .for_each(|it| self.crash(it, false));
        let (regions, mut faults) = (&self.subject.graph.regions, self.faults.borrow_mut());
        faults.are_known = true;
        faults.has_moved_users = millis(regions.failover) <= FAILOVER_MAX;
        let is_healthy = |&region: &usize| {
            let mut machines = self.subject.machines().filter(|it| it.region == region);
            faults.isolated != Some(FaultDomain::Region(region))
                && machines.any(|it| faults.is_up(it))
        };
        let healthy = (faults.active_region..regions.count).find(is_healthy);
        if let Some(region) = healthy.filter(|_| faults.has_moved_users) {
            faults.active_region = region;
        }
    }

    pub(crate) fn heal(&self) {
        let mut faults = self.faults.borrow_mut();
        let mut down = faults.down.clone();
        down.retain(|it| Some(it.region) != faults.lost_region);
        if faults.isolated.take().is_some() | faults.cut_arrow.take().is_some() || !down.is_empty()
        {
            self.record_general(RunEvent::Healed);
        }
        faults.heal_count += 1;
        faults.failed_region = None;
        faults.are_known = false;
        self.set_replica_lag(&core::mem::take(&mut faults.lagging), None);
        drop(faults);
        self.partition_stores(None);
        down.into_iter().for_each(|it| self.restart(it));
    }
}
