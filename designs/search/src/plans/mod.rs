//! A plan lists a run's requests and faults. `sweep` goes through the single faults of a design, `lag` adds the
//! races with slow replicas, `pairs` lines up two events, `random` combines more, and `builder` adds the reads that would
//! show any damage.

mod builder;
mod lag;
mod pairs;
mod random;
mod sweep;

use kvorum_design::{BehaviorKind, BoxIndex, StoreArchitecture, SystemGuarantee};

use crate::executor::{Millis, millis};
use crate::fault_table::FaultClass;
use crate::faults::FaultDomain::{self, Everything, Region, Servers, Zone};
use crate::faults::LastingFault::{
    self, Crash, CutArrow, Destroy, Isolate, Lag, LeaseExpiry, Skew,
};
use crate::faults::{MessageFault, PAUSE_MAX};
use crate::interpreter::FlowCall;
use crate::network::{BoxServer, MessageSite};
use crate::subject::{RequestSource, SearchSubject};

/// One step of a plan. It waits for the open requests first, except those that a delay has struck.
#[derive(Clone, Debug, PartialEq, Hash)]
pub(crate) enum PlanAction {
    Send(FlowCall),
    /// Takes the next step after this time, even if requests are still open.
    Overlap(Millis),
    Inject(LastingFault),
    FailOver,
    Heal,
    /// Waits until all background work has finished.
    Drain,
    /// Ends the preparation, which a story leaves out.
    Begin,
    /// Evicts the key from this many layers of caches, starting with the outermost.
    Evict(usize),
    /// Waits until this box has accepted a write, and has yet to pass it on.
    Reach(BoxIndex),
    /// Waits until this store has acknowledged the last write, if it does so soon.
    Arrive(BoxIndex),
    /// Waits for the delayed requests too, and at most this long for the queued messages.
    Settle(Millis),
    /// Waits until one of the delayed requests ends.
    Resume,
    /// Lets the current outage last until the hints have expired.
    Outlast,
    /// Waits until this long after the last write.
    AfterWrite(Millis),
    /// Waits until the caches' TTLs have passed.
    Expire,
    /// Waits as long as a failover may take for every queued message to be processed.
    AwaitConsumers,
    /// Reads the stored state.
    Inspect,
}

#[derive(Clone, Debug, Default, PartialEq, Hash)]
pub(crate) struct RunPlan {
    pub(crate) actions: Vec<PlanAction>,
    /// The number of actions before the recovery that the claim is entitled to. Shrinking may remove waits only there.
    pub(crate) optional_actions: usize,
    pub(crate) traps: Vec<(MessageSite, MessageFault)>,
    /// The route that every write takes.
    pub(crate) route: usize,
    /// The seed of the stores' simulators, which decides the leaders and the placement of the key.
    pub(crate) seed: u64,
}

impl RunPlan {
    pub(crate) fn lasting_faults(&self) -> impl Iterator<Item = &LastingFault> {
        self.actions.iter().filter_map(|it| match it {
            PlanAction::Inject(fault) => Some(fault),
            _ => None,
        })
    }

    /// Returns the kind of each fault in the plan.
    pub(crate) fn faults(&self) -> Vec<FaultClass> {
        let has_outage = self
            .lasting_faults()
            .any(|it| matches!(it, Crash(_) | Isolate(_)));
        let lasting = self.lasting_faults().map(|it| match it.class() {
            FaultClass::ZoneDestroyed if has_outage => FaultClass::IsolatedZoneDestroyed,
            FaultClass::Divide if self.outlasts_hints() => FaultClass::LongOutage,
            class => class,
        });
        lasting
            .chain(self.traps.iter().map(|it| it.1.class()))
            .collect()
    }

    fn with_traps(&self, traps: &[(MessageSite, MessageFault)]) -> Self {
        let traps = traps.to_vec();
        Self {
            traps,
            ..self.clone()
        }
    }

    pub(crate) fn outlasts_hints(&self) -> bool {
        self.actions.contains(&PlanAction::Outlast)
    }

    /// Returns whether it matters how much time passes in a store, even once its replicas agree.
    pub(crate) fn depends_on_store_time(&self) -> bool {
        self.outlasts_hints() || self.lasting_faults().any(|it| matches!(it, Skew(_)))
    }

    pub(crate) fn worst_fault(&self) -> FaultClass {
        self.faults().into_iter().max().unwrap_or(FaultClass::Quiet)
    }
}

#[derive(Clone, Copy)]
struct RequestSender {
    user: BoxServer,
    /// Selects the server of each box that gets the user's request.
    lane: usize,
}

/// Plans the runs in which the writes take one route.
#[derive(Clone, Copy)]
pub(crate) struct RunPlanner<'a> {
    pub(crate) subject: &'a SearchSubject,
    pub(crate) route: usize,
    /// The routes of the tested operation, and then those of each reader.
    pub(crate) routes: &'a [Vec<usize>],
    /// If outer caches refill from inner ones while a run waits, the time from the write until the inner copy starts.
    pub(crate) refill_offset: Option<Millis>,
}

impl RunPlanner<'_> {
    fn guarantee(self) -> SystemGuarantee {
        self.subject.claim.guarantee
    }

    /// Returns enough senders to use every user of a client and every server of the boxes behind it.
    fn senders(self, source: RequestSource) -> Vec<RequestSender> {
        let users = &self.subject.servers[source.client];
        let lanes = self
            .subject
            .machines()
            .map(|it| it.slot + 1)
            .fold(users.len(), usize::max);
        (0..lanes)
            .map(|lane| RequestSender {
                user: users[lane % users.len()],
                lane,
            })
            .collect()
    }

    /// Returns the senders of the tested operation.
    fn writers(self) -> Vec<RequestSender> {
        self.senders(self.subject.source)
    }

    /// Returns a sender inside a domain, and one outside it. Either is the first sender if there is none.
    fn sides(self, domain: &FaultDomain) -> [RequestSender; 2] {
        let senders = self.writers();
        let is_inside = |&RequestSender { user, lane }: &RequestSender| match domain {
            Servers(servers) => servers.iter().any(|it| it.slot == lane),
            _ => domain.contains(user),
        };
        [true, false].map(|side| {
            senders
                .iter()
                .copied()
                .find(|it| is_inside(it) == side)
                .unwrap_or(senders[0])
        })
    }

    /// Returns whether a fault can strike a message, and make a difference.
    fn can_strike(self, fault: MessageFault, site: MessageSite, call: FlowCall) -> bool {
        use BehaviorKind::{Client, Queue, Store, Worker};
        let graph = &self.subject.graph;
        let (source, target) = (graph.source(site.arrow).kind(), graph.target(site.arrow));
        match fault {
            MessageFault::Delay(..) => true,
            // A read that fails changes nothing, unless it goes around a cache.
            MessageFault::Lose(_) => call.write.is_some() || target.as_cache().is_some(),
            _ if call.write.is_none() => false,
            // A worker pulls its messages, so it is late only with what it sends on.
            MessageFault::Late { .. } => {
                target.kind() != Worker || !matches!(source, Queue | Store)
            }
            MessageFault::SlowCoordinator => target
                .as_store()
                .is_some_and(|it| it.architecture == StoreArchitecture::Leaderless),
            MessageFault::LateReplicas(_) => target.as_store().is_some_and(|it| it.replication > 1),
            MessageFault::Pause => source == Worker,
            MessageFault::CrashSender if !graph.arrows[site.arrow].options.is_async => false,
            MessageFault::CrashSender | MessageFault::CrashCaller => {
                !matches!(source, Client | Queue | Store)
            }
            MessageFault::CrashTarget => target.kind() == Worker,
        }
    }

    /// Returns the timeouts and TTLs on the requests' paths. A race usually opens or closes at one of them.
    fn deadlines(self) -> impl Iterator<Item = Millis> {
        let subject = self.subject;
        subject.arrows.iter().flat_map(move |&arrow| {
            let ttl = subject
                .graph
                .target(arrow)
                .as_cache()
                .map(|it| millis(it.ttl));
            ttl.into_iter().chain([subject.timeout(arrow)])
        })
    }

    /// Returns every lasting fault of the design, whether or not the claim has to survive it.
    fn lasting_faults(self) -> Vec<LastingFault> {
        let (subject, graph, mut faults) = (self.subject, &self.subject.graph, Vec::new());
        let is_in_first_cluster = |it: &BoxServer| {
            it.region == graph.regions_of(it.index).start || subject.spans_regions(it.index)
        };
        for server in subject.machines().filter(is_in_first_cluster) {
            let (kind, alone) = (subject.kind(server), Servers(vec![server]));
            // The servers of other boxes are interchangeable.
            if kind == BehaviorKind::Store || server.slot == 0 {
                faults.push(Crash(alone.clone()));
                faults.extend(
                    matches!(kind, BehaviorKind::Store | BehaviorKind::Queue)
                        .then_some(Destroy(alone)),
                );
            }
            let Some(store) = graph.boxes[server.index].as_store() else {
                continue;
            };
            let peers = Vec::from_iter(subject.peers(server));
            let neighbors =
                |size| Vec::from_iter(peers.iter().cycle().skip(server.slot).take(size).copied());
            let pairs = peers[server.slot + 1..]
                .iter()
                .filter(|_| peers.len() > 3)
                .map(|&it| vec![server, it]);
            for group in (1..=peers.len() / 2)
                .filter(|it| *it != 2)
                .map(neighbors)
                .chain(pairs)
            {
                faults.extend([Lag(group.clone()), Isolate(Servers(group))]);
            }
            faults.extend(subject.may_use_clocks(server.index).then_some(Skew(server)));
            let is_lease =
                self.guarantee() == SystemGuarantee::OneWinner && millis(store.ttl) <= PAUSE_MAX;
            faults.extend((is_lease && server.slot == 0).then_some(LeaseExpiry(server)));
        }
        // A client that can't reach its only target changes nothing.
        let matters = |&it: &usize| {
            graph.source(it).kind() != BehaviorKind::Client || !subject.layers.is_empty()
        };
        faults.extend(subject.arrows.iter().copied().filter(matters).map(CutArrow));
        for zone in 0..subject.zones {
            faults.extend([Crash(Zone(zone)), Destroy(Zone(zone))]);
            let is_majority = self.guarantee() == SystemGuarantee::MinorityRejects
                && subject.has_most_replicas(zone);
            faults.extend((subject.zones > 1 && !is_majority).then_some(Isolate(Zone(zone))));
        }
        let (count, loses_disks) = (
            graph.regions.count,
            FaultClass::DiskLoss.threatens(self.guarantee()),
        );
        for region in (0..count).filter(|_| count > 1 || subject.rules.loses_only_region) {
            faults.push(if loses_disks { Destroy } else { Crash }(Region(region)));
            faults.extend((count > 1).then_some(Isolate(Region(region))));
        }
        faults.push(Crash(Everything));
        faults
    }
}
