//! Requests that travel together, and their effects on the system.

use kvorum_design::{ArrowIndex, BehaviorKind, BoxBehavior, BoxIndex, DataRole, FlowStep};

use crate::backlog::LaneKey;
use crate::demand::{RequestDemand, demand_index};
use crate::machine::{MachineTask, SizedTask};
use crate::pool::Access;
use crate::protocol::{FirstReplica, RequestProtocol};
use crate::system::LoadSystem;
use crate::topology::KeyRange;

/// Some requests for one key each, at one point of their flow.
#[derive(Clone, Copy, Debug)]
pub(crate) struct RequestBatch {
    pub(crate) operation: usize,
    pub(crate) access: Access,
    pub(crate) count: f64,
    pub(crate) keys: KeyRange,
    /// For a sample, a number from 0 to 1. A lookup hits if it is below the hit ratio, so a retry usually misses again.
    pub(crate) coldness: Option<f64>,
    pub(crate) caller: BoxIndex,
    pub(crate) region: usize,
    /// The site of the last cache that the requests missed.
    pub(crate) missed: Option<usize>,
    /// The shortest hedge delay on the way here, in seconds.
    pub(crate) hedge: f64,
    /// Whether the requests are messages from a backlog.
    pub(crate) is_delivered: bool,
    /// Whether they update a limiter's count, in which case the target takes no steps.
    pub(crate) is_count: bool,
    /// Inside a store, the position of their demand on a table after the first.
    pub(crate) further_demand: Option<u16>,
}

impl RequestBatch {
    pub(crate) fn new(
        operation: usize,
        caller: BoxIndex,
        region: usize,
        is_hot: bool,
        count: f64,
    ) -> Self {
        let keys = KeyRange::all(is_hot);
        Self {
            operation,
            access: Access::Write,
            count,
            keys,
            coldness: None,
            caller,
            region,
            missed: None,
            hedge: f64::INFINITY,
            is_delivered: false,
            is_count: false,
            further_demand: None,
        }
    }

    pub(crate) fn scaled(self, factor: f64) -> Self {
        Self {
            count: self.count * factor,
            ..self
        }
    }

    pub(crate) fn as_count(self) -> Self {
        Self {
            access: Access::Write,
            is_count: true,
            ..self
        }
    }

    /// Returns 1 for the hottest key, and 0 for the others.
    pub(crate) fn class(&self) -> usize {
        usize::from(self.keys.is_hot)
    }

    pub(crate) fn demand(&self) -> usize {
        self.further_demand
            .map_or(demand_index(self.operation, self.access), usize::from)
    }

    pub(crate) fn task(&self) -> SizedTask {
        MachineTask::new(self.access, self.keys.is_hot).for_demand(self.demand())
    }

    /// Returns the fraction of the requests that hit a cache, and the requests as they are if they miss it.
    pub(crate) fn look_up(self, site: usize, hit_ratio: f64) -> (f64, Self) {
        let coldness = self.coldness.map(|it| (it - hit_ratio) / (1.0 - hit_ratio));
        (
            self.coldness
                .map_or(hit_ratio, |it| f64::from(it < hit_ratio)),
            Self {
                coldness,
                missed: Some(site),
                ..self
            },
        )
    }
}

/// Something that requests do to the system.
#[derive(Clone, Copy, Debug)]
pub(crate) enum LoadEffect {
    Work {
        pool: usize,
        task: SizedTask,
    },
    Gate(usize),
    Served {
        site: usize,
        access: Access,
    },
    CacheRead {
        site: usize,
        missed: Option<usize>,
        is_hot: bool,
    },
    CacheWrite {
        site: usize,
        stores: bool,
        is_delivered: bool,
        is_hot: bool,
    },
    Enqueue(LaneKey),
    /// A dashed call fails, and its caller never finds out.
    Dropped {
        arrow: ArrowIndex,
        operation: usize,
    },
}

/// Effects that haven't been applied yet, each with the number of times that it happens.
pub(crate) type EffectList = Vec<(LoadEffect, f64)>;

/// The new requests of one operation that one client sends to one region.
#[derive(Clone, Copy, Debug)]
pub(crate) struct ClientTraffic {
    pub(crate) requests: RequestBatch,
    /// The fraction whose users are in another region.
    pub(crate) remote: f64,
}

/// The fraction of the traffic that an operation without any is given, so that its latency can be measured.
const PROBE_FRACTION: f64 = 1e-15;

impl<'a> LoadSystem<'a> {
    /// Returns the requests that arrive in `seconds` at the workload's rate.
    pub(crate) fn client_traffic(&self, seconds: f64) -> Vec<ClientTraffic> {
        let (graph, hottest, mut traffic) = (self.graph, self.buckets[0].popularity, Vec::new());
        for (index, operation) in graph.operations.iter().enumerate() {
            let count = graph.workload.rate
                * seconds
                * operation.fraction.max(PROBE_FRACTION)
                * self.keys_per_request(index);
            let access = if operation.is_read() {
                Access::Read
            } else {
                Access::Write
            };
            for (&(client, fraction), region) in operation
                .clients
                .iter()
                .flat_map(|it| (0..graph.regions.count).map(move |region| (it, region)))
            {
                let users = graph.regions_of(client);
                let share = |from: usize| {
                    self.regions.served_by[from].share_of(region) / users.len() as f64
                };
                let (all, remote): (f64, f64) = (
                    users.clone().map(share).sum(),
                    users.clone().filter(|&it| it != region).map(share).sum(),
                );
                for (is_hot, popularity) in [(false, 1.0 - hottest), (true, hottest)]
                    .into_iter()
                    .filter(|_| all > 0.0)
                {
                    let requests = RequestBatch {
                        access,
                        ..RequestBatch::new(
                            index,
                            client,
                            region,
                            is_hot,
                            count * fraction * all * popularity,
                        )
                    };
                    traffic.push(ClientTraffic {
                        requests,
                        remote: remote / all,
                    });
                }
            }
        }
        traffic
    }

    pub(crate) fn flow(&self, index: BoxIndex, operation: usize) -> &'a [FlowStep] {
        &self.graph.operations[operation].flows[index]
    }

    pub(crate) fn demand(&self, index: BoxIndex, requests: &RequestBatch) -> &RequestDemand {
        &self.boxes[index].demands[requests.demand()]
    }

    /// Returns the requests once for each of a box's tables that they use, or once if they use none.
    pub(crate) fn per_table(
        &self,
        index: BoxIndex,
        requests: RequestBatch,
    ) -> impl Iterator<Item = RequestBatch> {
        let others = self.demand(index, &requests).others.clone();
        core::iter::once(requests).chain(others.map(move |it| RequestBatch {
            further_demand: Some(it as u16),
            ..requests
        }))
    }

    /// Returns the requests as they travel along an arrow.
    pub(crate) fn on_arrow(&self, arrow: ArrowIndex, requests: RequestBatch) -> RequestBatch {
        let is_message = self.graph.target(arrow).kind() == BehaviorKind::Queue
            || self.graph.operations[requests.operation].roles[self.graph.arrows[arrow].to]
                == DataRole::Event;
        let access = if is_message {
            Access::Write
        } else {
            requests.access
        };
        let merged = match requests.access {
            Access::Write => {
                self.routes[arrow].writes_per_message[requests.operation][requests.class()]
            }
            Access::Read => 1.0,
        };
        RequestBatch {
            access,
            count: requests.count * merged,
            hedge: match self.routes[arrow].repeats.hedges_whole_call {
                true => requests.hedge,
                false => requests.hedge.min(self.graph.arrows[arrow].call.hedge),
            },
            ..requests
        }
    }

    /// Returns the requests as a box passes them on.
    pub(crate) fn leaving_box(&self, index: BoxIndex, requests: RequestBatch) -> RequestBatch {
        let caller = if self.is_caller(index) {
            index
        } else {
            requests.caller
        };
        RequestBatch {
            caller,
            region: self.target_region(index, requests.region),
            ..requests
        }
    }

    pub(crate) fn protocol(&self, arrow: ArrowIndex, requests: &RequestBatch) -> RequestProtocol {
        self.routes[arrow].protocols[requests.operation][requests.access as usize]
    }

    /// Returns whether requests to a store prefer a replica in their own zone, and whether they skip the store's entry node.
    pub(crate) fn store_access(&self, arrow: ArrowIndex, requests: &RequestBatch) -> (bool, bool) {
        let may_choose = requests.access == Access::Read
            && self.protocol(arrow, requests).first == FirstReplica::None;
        let is_zonal = may_choose
            && self
                .graph
                .target(arrow)
                .as_store()
                .is_some_and(|it| it.zone_reads);
        (
            is_zonal,
            self.routes[arrow].is_direct
                || is_zonal && self.boxes[requests.caller].hardware.is_some(),
        )
    }

    /// Returns whether a box is a limiter that admits requests while its count is unavailable.
    pub(crate) fn fails_open(&self, index: BoxIndex) -> bool {
        matches!(&self.graph.boxes[index].behavior, BoxBehavior::Limiter(it) if it.fails_open)
    }

    /// Returns whether a box is a limiter that its callers only ask, and ignore if it doesn't answer.
    pub(crate) fn is_optional(&self, index: BoxIndex, operation: usize) -> bool {
        self.fails_open(index)
            && matches!(self.flow(index, operation).last(), Some(FlowStep::Admit(_)))
    }

    /// Applies every effect, except that it leaves messages to the backlogs.
    pub(crate) fn apply_effects(&mut self, effects: &[(LoadEffect, f64)], scale: f64) {
        for &(effect, count) in effects {
            let count = count * scale;
            match effect {
                LoadEffect::Work { pool, task } => {
                    let pool = &mut self.pools[pool];
                    pool.arrivals.add(&pool.times.work[task.0], count);
                }
                LoadEffect::Gate(gate) => self.gates[gate].arrivals += count,
                LoadEffect::Served { site, access } => {
                    self.sites[site].served[access as usize] += count
                }
                LoadEffect::CacheRead {
                    site,
                    missed,
                    is_hot,
                } => {
                    if let Some(cache) = &mut self.sites[site].cache {
                        cache.reads.entry(missed).or_default()[usize::from(is_hot)] += count;
                    }
                }
                LoadEffect::CacheWrite {
                    site,
                    stores,
                    is_delivered,
                    is_hot,
                } => {
                    if let Some(cache) = &mut self.sites[site].cache {
                        cache.writes[usize::from(stores)][usize::from(is_delivered)]
                            [usize::from(is_hot)] += count;
                    }
                }
                LoadEffect::Dropped { arrow, operation } => {
                    self.routes[arrow].dropped[operation] += count
                }
                LoadEffect::Enqueue(_) => {}
            }
        }
    }

    /// Sets each gate for the arrivals in `effects`, and returns whether any admits a different fraction now.
    pub(crate) fn adapt_gates(&mut self, effects: &[(LoadEffect, f64)], seconds: f64) -> bool {
        self.gates.iter_mut().for_each(|it| it.arrivals = 0.0);
        for &(effect, count) in effects {
            if let LoadEffect::Gate(gate) = effect {
                self.gates[gate].arrivals += count;
            }
        }
        self.gates
            .iter_mut()
            .fold(false, |has_changed, it| it.adapt(seconds) | has_changed)
    }
}
