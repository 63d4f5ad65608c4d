//! Follows one sampled attempt from its coordinator to a store's replicas and back.

use kvorum::base::rng::Rng;
use kvorum::node::FORWARD_TIMEOUT;
use kvorum_design::{StoreArchitecture, StoreOptions};
use kvorum_estimator::RoundTripTimes;

use crate::pool::{Access, Location, MachinePool};
use crate::protocol::{FirstReplica, RequestProtocol, failover_seconds};
use crate::traffic::RequestBatch;

/// The size of a message without a value, including the TCP and IP headers, in bytes.
pub(crate) const HEADER_BYTES: f64 = 100.0;
/// The highest replication factor that the settings allow.
const REPLICAS_MAX: usize = 16;
/// How long a Paxos read waits for the last writer before it runs a full round instead, in seconds.
const LAST_WRITER_TIMEOUT_SECONDS: f64 = 0.02;
/// How long a read waits for a silent replica before it asks another, in seconds. It is the engine's initial hedge delay.
const SILENT_REPLICA_SECONDS: f64 = 0.02;
/// The latency of a request that never gets an answer.
pub(crate) const NO_ANSWER: f64 = f64::INFINITY;

/// An immediate error, because a queue is full or too few replicas are up.
#[derive(Clone, Copy, Debug)]
pub(crate) struct FastFailure;

/// The network use of one or more requests.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct NetworkUse {
    /// The messages to and from replicas.
    pub(crate) messages: f64,
    pub(crate) cross_zone_bytes: f64,
    pub(crate) cross_region_bytes: f64,
}

impl NetworkUse {
    pub(crate) fn add(&mut self, each: Self, count: f64) {
        self.messages += each.messages * count;
        self.cross_zone_bytes += each.cross_zone_bytes * count;
        self.cross_region_bytes += each.cross_region_bytes * count;
    }

    /// Samples a message and its reply, which carry `bytes` of data between them.
    pub(crate) fn sample_round_trip(
        &mut self,
        round_trips: &RoundTripTimes,
        rng: &mut Rng,
        [from, to]: [Location; 2],
        bytes: f64,
    ) -> f64 {
        let bytes = bytes + 2.0 * HEADER_BYTES;
        let mut milliseconds = if from == to {
            round_trips.same_zone_ms
        } else {
            round_trips.cross_zone_ms
        };
        // Each direction varies by half of its local delay. The distance between regions adds no variation.
        milliseconds *= (1.0 + rng.unit() + rng.unit()) / 2.0;
        if from.region != to.region {
            self.cross_region_bytes += bytes;
            milliseconds += round_trips.cross_region_ms;
        } else if from.zone != to.zone {
            self.cross_zone_bytes += bytes;
        }
        milliseconds / 1e3
    }
}

/// The replicas of a key that are up, with those that a request prefers first.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct LiveReplicas {
    pools: [usize; REPLICAS_MAX],
    pub(crate) count: usize,
    /// The number of preferred replicas. A request picks evenly among them.
    preferred: usize,
}

impl LiveReplicas {
    /// Prefers the leader if the request needs one, and otherwise the replicas in the sender's region or zone.
    pub(crate) fn new(
        pools: &[MachinePool],
        replicas: &[usize],
        first: FirstReplica,
        from: Location,
        is_zonal: bool,
    ) -> Self {
        let is_zonal = is_zonal
            && replicas
                .iter()
                .any(|&it| pools[it].is_up() && pools[it].location == from);
        let mut live = Self::default();
        for (position, &pool) in replicas
            .iter()
            .enumerate()
            .filter(|(_, pool)| pools[**pool].is_up())
        {
            live.pools[live.count] = pool;
            let is_preferred = match first {
                FirstReplica::Leader => position == 0,
                _ if is_zonal => pools[pool].location == from,
                _ => pools[pool].location.region == from.region,
            };
            if is_preferred {
                live.pools.swap(live.preferred, live.count);
                live.preferred += 1;
            }
            live.count += 1;
        }
        if live.preferred == 0 {
            live.preferred = live.count;
        }
        live
    }

    /// Returns the fraction of requests that enough replicas accept, and get to within `timeout`.
    pub(crate) fn timely_fraction(
        &self,
        pools: &[MachinePool],
        protocol: RequestProtocol,
        needed: usize,
        timeout: f64,
    ) -> f64 {
        let mut failures = [0.0; REPLICAS_MAX];
        let failures = &mut failures[..self.count];
        for (failure, &pool) in failures.iter_mut().zip(&self.pools) {
            *failure = 1.0 - pools[pool].timely_fraction(timeout);
        }
        if failures.iter().all(|it| *it == 0.0) {
            return 1.0;
        }
        let first = failures[..self.preferred].iter().sum::<f64>() / self.preferred as f64;
        failures.sort_unstable_by(f64::total_cmp);
        1.0 - first.max(failures[needed.min(protocol.working) - 1])
    }

    /// Calls `add` with each pool and its part of `requests` requests, each handled by `working` replicas on average.
    pub(crate) fn distribute_requests(
        &self,
        working: f64,
        requests: f64,
        mut add: impl FnMut(usize, f64),
    ) {
        let (preferred, others) = self.pools[..self.count].split_at(self.preferred);
        for (candidates, working) in [
            (preferred, working),
            (others, working - preferred.len() as f64),
        ] {
            for pool in candidates {
                add(
                    *pool,
                    requests * (working / candidates.len() as f64).clamp(0.0, 1.0),
                );
            }
        }
    }
}

/// The machine that sends a request to the replicas.
#[derive(Clone, Copy, Debug)]
pub(crate) struct RequestOrigin<'a> {
    pub(crate) location: Location,
    /// The machine's pool, or `None` for a client that contacts the replicas itself.
    pub(crate) pool: Option<usize>,
    /// The machine's pool, if it is a store node.
    pub(crate) store_pool: Option<usize>,
    /// If it uses a partition map: the store's first pool, and for each pool, the fraction of maps that show it as down.
    pub(crate) map: Option<(usize, &'a [f64])>,
    /// Whether it prefers a replica in its own zone.
    pub(crate) is_zonal: bool,
}

/// The node that coordinated a key's last write, if a read has to hear from it.
#[derive(Clone, Copy, Debug)]
enum LastWriter {
    /// The replica at this position, which the read contacts anyway.
    Replica(usize),
    /// A machine in this pool that isn't a replica. The read learns of it from the replicas' answers, and then asks it.
    Other(usize),
}

pub(crate) struct SampledAttempt<'a> {
    pub(crate) store: &'a StoreOptions,
    pub(crate) pools: &'a [MachinePool],
    pub(crate) round_trips: &'a RoundTripTimes,
    pub(crate) rng: &'a mut Rng,
    pub(crate) requests: &'a RequestBatch,
    pub(crate) value_bytes: f64,
    /// Whether most of the cluster's nodes are up.
    pub(crate) has_majority: bool,
    pub(crate) network: &'a mut NetworkUse,
    pub(crate) was_hedged: bool,
}

impl SampledAttempt<'_> {
    fn sample_replica_call(&mut self, from: Location, pool: usize, bytes: f64) -> f64 {
        self.network.messages += 2.0;
        self.network.sample_round_trip(
            self.round_trips,
            self.rng,
            [from, self.pools[pool].location],
            bytes,
        )
    }

    /// Samples the time on a replica. Replicas shed load by a common `priority`, so they reject the same requests.
    fn sample_replica_latency(&mut self, pool: usize, priority: f64) -> f64 {
        if priority < self.pools[pool].rejected {
            return NO_ANSWER;
        }
        self.pools[pool].sample_latency(self.requests.task(), self.rng)
    }

    /// Samples the time from `origin` to the replicas and back.
    pub(crate) fn sample_store_call(
        &mut self,
        origin: RequestOrigin<'_>,
        replicas: &[usize],
        mut protocol: RequestProtocol,
    ) -> Result<f64, FastFailure> {
        let (store, pools) = (self.store, self.pools);
        let LiveReplicas {
            pools: mut live,
            count,
            preferred,
        } = LiveReplicas::new(
            pools,
            replicas,
            protocol.first,
            origin.location,
            origin.is_zonal,
        );
        let has_leader = protocol.first == FirstReplica::Leader;
        let intended = replicas[if has_leader {
            0
        } else {
            self.rng.index(replicas.len())
        }];
        protocol.needed = match protocol.answers_needed(
            store,
            count,
            pools[replicas[0]].is_up(),
            self.has_majority,
        ) {
            Some(needed) => needed,
            None if has_leader => return Ok(NO_ANSWER),
            None => return Err(FastFailure),
        };
        let delay = match pools[intended].down_for {
            Some(_)
                if origin.map.is_some_and(|(first, known_down)| {
                    self.rng.unit() >= known_down[intended - first]
                }) =>
            {
                if !has_leader && self.requests.access == Access::Read {
                    self.requests.hedge
                } else {
                    NO_ANSWER
                }
            }
            Some(down_for) if has_leader => (failover_seconds(store) - down_for).max(0.0),
            _ => self.sample_undetected_failure(origin, protocol, replicas.len(), count),
        };

        let live = &mut live[..count];
        live[..preferred].rotate_left(self.rng.index(preferred));
        // A store node that coordinates the request may be one of the replicas itself.
        let own = origin.store_pool.and_then(|own| {
            let machine = self.rng.index(pools[own].machines as usize);
            (0..if has_leader { 1 } else { preferred })
                .filter(|position| live[*position] == own)
                .nth(machine)
        });
        live.swap(0, own.unwrap_or(0));
        let (priority, mut latency) = (self.rng.unit(), 0.0);
        let last_writer = match protocol.asks_last_writer {
            true => self.sample_last_writer(origin, live, own.is_some()),
            false => None,
        };
        for _ in 0..protocol.rounds {
            latency += match protocol.first {
                FirstReplica::None => self.sample_quorum_call(
                    origin.location,
                    live,
                    own.is_some(),
                    protocol,
                    priority,
                    last_writer,
                ),
                _ => self.sample_call_via_first_replica(
                    origin,
                    live,
                    own.is_some(),
                    protocol,
                    priority,
                ),
            };
        }
        if protocol.rounds > 1 {
            // Paxos announces the chosen value without waiting for replies.
            self.network.messages += (count - usize::from(own.is_some())) as f64;
        }
        if latency.is_finite() {
            Ok(delay + latency)
        } else {
            Err(FastFailure)
        }
    }

    /// Samples the wait for a dead replica that the coordinator picks, because no gossip has told it of the failure.
    fn sample_undetected_failure(
        &mut self,
        origin: RequestOrigin<'_>,
        protocol: RequestProtocol,
        replicas: usize,
        live: usize,
    ) -> f64 {
        let is_informed = self.store.has_gossip
            || self.store.architecture != StoreArchitecture::Leaderless
            || origin.map.is_some();
        let (picked, wait) = match protocol.first {
            _ if is_informed || live == replicas => return 0.0,
            FirstReplica::Any => (1, FORWARD_TIMEOUT.as_secs_f64()),
            _ if protocol.contacted == replicas => return 0.0,
            _ => (
                protocol.contacted,
                SILENT_REPLICA_SECONDS.min(self.requests.hedge),
            ),
        };
        let picks_dead =
            (0..picked).any(|earlier| earlier + self.rng.index(replicas - earlier) >= live);
        wait * f64::from(picks_dead)
    }

    /// Picks one of the running machines that coordinate requests. Returns `None` if that is `origin` itself.
    fn sample_last_writer(
        &mut self,
        origin: RequestOrigin<'_>,
        live: &[usize],
        is_first_local: bool,
    ) -> Option<LastWriter> {
        let Some(own_pool) = origin.pool else {
            return Some(LastWriter::Replica(self.rng.index(live.len())));
        };
        let owner = self.pools[own_pool].owner;
        let peers = self.pools.iter().enumerate().filter(|(_, pool)| {
            pool.owner == owner && pool.location.region == origin.location.region && pool.is_up()
        });
        let machines: usize = peers.clone().map(|(_, pool)| pool.machines as usize).sum();
        let mut machine = self.rng.index(machines.max(1));
        for (index, pool) in peers {
            if machine >= pool.machines as usize {
                machine -= pool.machines as usize;
                continue;
            }
            // Within a pool, the key's replicas come first, and then the origin if it isn't one of them.
            let replicas = (0..live.len()).filter(|position| live[*position] == index);
            let is_origin =
                index == own_pool && !is_first_local && machine == replicas.clone().count();
            return match replicas.clone().nth(machine) {
                Some(0) if is_first_local => None,
                Some(position) => Some(LastWriter::Replica(position)),
                None => (!is_origin).then_some(LastWriter::Other(index)),
            };
        }
        None
    }

    /// Contacts the replicas in parallel. A read gets the value from the first, and a digest from the others.
    fn sample_quorum_call(
        &mut self,
        from: Location,
        live: &[usize],
        is_first_local: bool,
        protocol: RequestProtocol,
        priority: f64,
        last_writer: Option<LastWriter>,
    ) -> f64 {
        let mut answers = [NO_ANSWER; REPLICAS_MAX];
        for (position, &pool) in live.iter().enumerate().take(protocol.contacted) {
            let has_value = position == 0 || self.requests.access == Access::Write;
            let bytes = if has_value {
                self.value_bytes / protocol.rounds as f64
            } else {
                0.0
            };
            let network = if position == 0 && is_first_local {
                0.0
            } else {
                self.sample_replica_call(from, pool, bytes)
            };
            answers[position] = network + self.sample_replica_latency(pool, priority);
        }
        let by_position = answers;
        let mut latency = quorum_arrival_time(protocol.needed, &mut answers[..live.len()]);
        let writer_answer = match last_writer {
            Some(LastWriter::Replica(position)) => by_position[position],
            Some(LastWriter::Other(pool)) => latency + self.sample_replica_call(from, pool, 0.0),
            None => 0.0,
        };
        // If the last writer is slow, a prepare round and an accept round replace its answer.
        let full_round = LAST_WRITER_TIMEOUT_SECONDS + 2.0 * latency;
        latency = latency.max(writer_answer.min(full_round));
        match live.get(protocol.contacted) {
            Some(&spare) if latency > self.requests.hedge => {
                self.was_hedged = true;
                let network = self.sample_replica_call(from, spare, self.value_bytes);
                answers[protocol.contacted] =
                    self.requests.hedge + network + self.sample_replica_latency(spare, priority);
                quorum_arrival_time(protocol.needed, &mut answers[..live.len()])
            }
            _ => latency,
        }
    }

    /// Forwards the request to the first replica, which contacts the others.
    fn sample_call_via_first_replica(
        &mut self,
        origin: RequestOrigin<'_>,
        live: &[usize],
        is_first_local: bool,
        protocol: RequestProtocol,
        priority: f64,
    ) -> f64 {
        let (first, value_bytes) = (live[0], self.value_bytes);
        let mut latency = 0.0;
        if !is_first_local {
            latency += self.sample_replica_call(origin.location, first, value_bytes);
            // Before a leaderless node forwards a write, it asks whether the replica will take it.
            if protocol.first == FirstReplica::Any && origin.store_pool.is_some() {
                latency += self.sample_replica_call(origin.location, first, 0.0);
            }
        }
        let from = self.pools[first].location;
        let mut answers = [0.0; REPLICAS_MAX];
        for (position, &pool) in live.iter().enumerate().take(protocol.contacted).skip(1) {
            answers[position] = match position < protocol.working {
                true => {
                    self.sample_replica_call(from, pool, value_bytes)
                        + self.sample_replica_latency(pool, priority)
                }
                false => self.sample_replica_call(from, pool, 0.0),
            };
        }
        let (own, others) = (
            self.sample_replica_latency(first, priority),
            quorum_arrival_time(protocol.needed, &mut answers[..live.len()]),
        );
        // A Raft leader writes its log while it replicates. In the other cases, one step follows the other.
        let overlaps = self.store.architecture == StoreArchitecture::Raft
            && self.requests.access == Access::Write;
        latency
            + if overlaps {
                own.max(others)
            } else {
                own + others
            }
    }
}

/// Returns the time at which `needed` of the answers have arrived.
fn quorum_arrival_time(needed: usize, answers: &mut [f64]) -> f64 {
    answers.sort_unstable_by(f64::total_cmp);
    answers[needed - 1]
}
