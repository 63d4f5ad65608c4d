//! The messages that wait in a queue, a change stream or a write-behind cache.
//!
//! A consumer pulls, so it never overloads anything. It takes as many messages as the machines behind it have room for.

use std::collections::{BTreeMap, VecDeque};

use kvorum_design::{
    BehaviorKind, BoxBehavior, BoxIndex, FlowStep, WorkerOptions, arrows_of_steps,
};
use kvorum_estimator::CACHE_MEMORY_FRACTION;

use crate::fluid::FluidWalk;
use crate::gate::RateGate;
use crate::machine::{MachineWork, broker_copies, uses_disk};
use crate::pool::Access;
use crate::repeats::retry_seconds;
use crate::system::{LoadSystem, MovingAverage};
use crate::traffic::{EffectList, LoadEffect, RequestBatch};

/// The utilization up to which consumers load a machine while they catch up.
const CATCH_UP_UTILIZATION: f64 = 0.98;
/// A smaller fraction of failures is a rounding error.
pub(crate) const FAILURE_RATIO_MIN: f64 = 1e-9;
/// The time over which the utilization of one key's order is averaged.
const ORDER_AVERAGE_SECONDS: f64 = 1.0;

/// Identifies the messages of one operation that wait for one delivery step in one region.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct LaneKey {
    pub(crate) holder: u16,
    position: u16,
    operation: u8,
    region: u8,
    is_hot: bool,
}

impl LaneKey {
    pub(crate) fn new(holder: BoxIndex, position: usize, requests: &RequestBatch) -> Self {
        Self {
            holder: holder as u16,
            position: position as u16,
            operation: requests.operation as u8,
            region: requests.region as u8,
            is_hot: requests.keys.is_hot,
        }
    }

    pub(crate) fn messages(self, count: f64) -> RequestBatch {
        RequestBatch {
            is_delivered: true,
            ..RequestBatch::new(
                self.operation.into(),
                self.holder.into(),
                self.region.into(),
                self.is_hot,
                count,
            )
        }
    }

    pub(crate) fn steps<'a>(self, system: &LoadSystem<'a>) -> &'a [FlowStep] {
        match &system.flow(self.holder.into(), self.operation.into())[usize::from(self.position)] {
            FlowStep::Deliver(step) => core::slice::from_ref(step),
            _ => unreachable!("only a delivery has a lane"),
        }
    }
}

#[derive(Debug, Default)]
pub(crate) struct BacklogLane {
    consumer: BoxIndex,
    /// The messages that haven't had their first turn yet.
    fresh: f64,
    waiting: f64,
    /// The messages that have failed. Their keys stay unavailable until the failure ratio falls.
    blocked: f64,
    failure_ratio: f64,
    /// The blocked messages that a worker has already acknowledged, by the step in which they first failed.
    retried: VecDeque<f64>,
    /// The messages that left in the last step.
    taken: f64,
    lost: f64,
    /// The number of messages that had arrived by each step within the retention.
    arrived: VecDeque<f64>,
    /// Whether messages outlived the retention in the last step.
    is_expiring: bool,
    /// The fraction of the consumer's running machines that have a partition, if some have none.
    assigned: Option<f64>,
    /// The time that a delivery takes, and the fraction of deliveries that finish but exceed a timeout.
    pub(crate) latency: MovingAverage,
    pub(crate) late: MovingAverage,
    /// The time that the arriving messages need per second, if they are for one key and are processed in order.
    pub(crate) order_utilization: f64,
    /// The effects of delivering one message.
    effects: EffectList,
}

impl BacklogLane {
    pub(crate) fn is_healthy(&self) -> bool {
        self.failure_ratio == 0.0
    }

    /// Returns whether messages wait while some of the consumer's machines have no partition.
    pub(crate) fn lacks_partitions(&self) -> bool {
        self.assigned.is_some() && self.waiting >= 1.0
    }

    /// Drops the messages that have waited for more than `steps`, assuming that the oldest leave first.
    fn expire(&mut self, fresh: f64, steps: f64) {
        let total = self.arrived.back().unwrap_or(&0.0) + fresh;
        self.arrived.push_back(total);
        if self.arrived.len() as f64 > steps.max(1.0) {
            let recent = total - self.arrived.pop_front().unwrap_or(0.0);
            let expired = (self.waiting + self.blocked - recent).max(0.0);
            let blocked = expired.min(self.blocked);
            self.blocked -= blocked;
            self.waiting -= expired - blocked;
            self.lost += expired;
            self.is_expiring = expired > FAILURE_RATIO_MIN * total.max(1.0);
        }
    }

    fn assigned_fraction(
        &self,
        system: &LoadSystem<'_>,
        region: usize,
        partitions: usize,
    ) -> Option<f64> {
        let site = system.site(self.consumer, system.target_region(self.consumer, region));
        let pools = site.pools.iter().map(|&it| &system.pools[it]);
        let running: f64 = pools.filter(|it| it.is_up()).map(|it| it.machines).sum();
        Some(partitions as f64 / running).filter(|it| *it < 1.0 && site.open.is_some())
    }

    fn worker<'a>(&self, system: &LoadSystem<'a>) -> Option<&'a WorkerOptions> {
        match &system.graph.boxes[self.consumer].behavior {
            BoxBehavior::Worker(it) => Some(it),
            _ => None,
        }
    }

    /// Finds out what a delivery would do now, and returns the number of messages that are ready for one.
    fn prepare(&mut self, key: LaneKey, system: &LoadSystem<'_>, step: f64) -> f64 {
        let (index, region) = (usize::from(key.holder), usize::from(key.region));
        let holder = &system.graph.boxes[index];
        let pools = || system.pools_at(index, region);
        let fresh = core::mem::take(&mut self.fresh);
        self.waiting += fresh;
        if let BoxBehavior::Queue(queue) = &holder.behavior {
            self.assigned = queue
                .partitions
                .and_then(|it| self.assigned_fraction(system, region, it));
            if queue.retention.is_finite() {
                self.expire(fresh, queue.retention / step);
            }
        }
        if !uses_disk(holder) && holder.kind() != BehaviorKind::Store {
            let holders = pools().filter(|it| it.down_for.is_none_or(|time| time == 0.0));
            let (crashed, all) = holders.fold((0.0, f64::MIN_POSITIVE), |sum, it| {
                (
                    sum.0 + it.machines * f64::from(it.has_crashed),
                    sum.1 + it.machines,
                )
            });
            for messages in [&mut self.waiting, &mut self.blocked] {
                self.lost += *messages * crashed / all;
                *messages *= 1.0 - crashed / all;
            }
        }
        let mut walk = FluidWalk::new(system, core::mem::take(&mut self.effects));
        let failed = Some(1.0 - walk.deliver(key, 1.0))
            .filter(|it| *it > FAILURE_RATIO_MIN)
            .unwrap_or(0.0);
        self.effects = walk.effects;
        if failed < self.failure_ratio {
            let released = self.blocked * (1.0 - failed / self.failure_ratio);
            (self.blocked, self.waiting) = (self.blocked - released, self.waiting + released);
            for count in &mut self.retried {
                *count *= failed / self.failure_ratio;
            }
        }
        self.failure_ratio = failed;
        match &holder.behavior {
            _ if system.lacks_brokers(index, region) || !pools().any(|it| it.is_up()) => 0.0,
            // The messages of one key are processed one batch at a time.
            BoxBehavior::Queue(it) if key.is_hot && !it.is_unordered => {
                let most =
                    step * self.worker(system).map_or(1.0, |it| it.batch) / self.latency.value;
                self.order_utilization += (fresh / most - self.order_utilization)
                    * (step / ORDER_AVERAGE_SECONDS).min(1.0);
                self.waiting.min(most)
            }
            _ => self.waiting,
        }
    }

    fn finish(&mut self, count: f64, system: &LoadSystem<'_>, step: f64) {
        let (mut failed, mut late) = (
            count * self.failure_ratio,
            count * (1.0 - self.failure_ratio) * self.late.value,
        );
        if self.worker(system).is_some_and(|it| it.acknowledges_first) {
            let is_worker = |site: usize| {
                system.graph.boxes[site / system.graph.regions.count].kind() == BehaviorKind::Worker
            };
            let received: f64 = self
                .effects
                .iter()
                .filter(|it| matches!(it.0, LoadEffect::Served { site, .. } if is_worker(site)))
                .map(|it| it.1)
                .sum();
            let kept = failed.min(count * (1.0 - received).max(0.0));
            // Only the worker has the others now, so they are lost when its retries end.
            self.retried.push_back(failed - kept);
            if self.retried.len() as f64 * step > retry_seconds(system.graph, self.consumer) {
                let abandoned = self
                    .retried
                    .pop_front()
                    .unwrap_or(0.0)
                    .min(self.blocked + failed);
                self.lost += abandoned;
                failed -= abandoned;
            }
            late = 0.0;
        }
        self.waiting -= count - late;
        self.blocked += failed;
        self.taken = count - failed - late;
    }
}

/// The work that deliveries would add to each pool and each gate.
#[derive(Debug, Default)]
struct PlannedWork {
    pools: Vec<MachineWork>,
    gates: Vec<f64>,
}

impl PlannedWork {
    fn add(&mut self, system: &LoadSystem<'_>, effects: &EffectList, scale: f64) {
        for &(effect, count) in effects {
            match effect {
                LoadEffect::Work { pool, task } => {
                    self.pools[pool].add(&system.pools[pool].times.work[task.0], count * scale)
                }
                LoadEffect::Gate(gate) => self.gates[gate] += count * scale,
                _ => {}
            }
        }
    }

    fn clear(&mut self, effects: &EffectList) {
        for (effect, _) in effects {
            match *effect {
                LoadEffect::Work { pool, .. } => self.pools[pool] = MachineWork::default(),
                LoadEffect::Gate(gate) => self.gates[gate] = 0.0,
                _ => {}
            }
        }
    }

    /// Returns the fraction of the work that fits, on the pools and gates that a lane uses.
    fn fitting_fraction(&self, system: &LoadSystem<'_>, lane: &BacklogLane, step: f64) -> f64 {
        let room = |owner: BoxIndex, capacity: f64, used: f64| {
            let assigned = lane.assigned.filter(|_| owner == lane.consumer);
            (capacity - used) * assigned.unwrap_or(1.0)
        };
        let mut fraction = 1.0_f64;
        let mut fit = |planned: f64, room: f64| {
            if planned > room.max(0.0) {
                fraction = fraction.min(room.max(0.0) / planned);
            }
        };
        for (effect, _) in &lane.effects {
            match *effect {
                LoadEffect::Work { pool, .. } if system.pools[pool].is_up() => {
                    let capacity = CATCH_UP_UTILIZATION * system.pools[pool].capacity() * step;
                    for (planned, used) in self.pools[pool]
                        .seconds
                        .iter()
                        .zip(&system.pools[pool].arrivals.seconds)
                    {
                        fit(*planned, room(system.pools[pool].owner, capacity, *used));
                    }
                }
                LoadEffect::Gate(gate) => fit(
                    self.gates[gate],
                    room(
                        system.gates[gate].owner,
                        system.gates[gate].capacity * step,
                        system.gates[gate].arrivals,
                    ),
                ),
                _ => {}
            }
        }
        fraction
    }
}

/// The messages that one box holds for one consumer in one region.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct BacklogSize {
    pub(crate) waiting: f64,
    pub(crate) lost: f64,
    taken: f64,
    /// The messages that the consumer has taken so far.
    pub(crate) total_taken: f64,
    /// The most messages per second that the consumer has taken so far.
    pub(crate) rate_max: f64,
}

#[derive(Debug, Default)]
pub(crate) struct Backlogs {
    pub(crate) lanes: BTreeMap<LaneKey, BacklogLane>,
    /// The totals by holder, consumer and region.
    pub(crate) sizes: BTreeMap<(BoxIndex, BoxIndex, usize), BacklogSize>,
    planned: PlannedWork,
}

impl Backlogs {
    /// Returns whether a consumer is so far behind that its messages expire.
    pub(crate) fn is_expiring(&self, holder: BoxIndex, consumer: BoxIndex) -> bool {
        self.lanes.iter().any(|(key, it)| {
            it.is_expiring && (usize::from(key.holder), it.consumer) == (holder, consumer)
        })
    }

    pub(crate) fn enqueue(&mut self, system: &LoadSystem<'_>, effects: &[(LoadEffect, f64)]) {
        for &(effect, count) in effects {
            let LoadEffect::Enqueue(key) = effect else {
                continue;
            };
            let consumer = || system.graph.arrows[arrows_of_steps(key.steps(system))[0]].to;
            self.lanes
                .entry(key)
                .or_insert_with(|| BacklogLane {
                    consumer: consumer(),
                    ..BacklogLane::default()
                })
                .fresh += count;
        }
    }

    /// Delivers messages with the capacity that this step's requests have left.
    pub(crate) fn deliver(&mut self, system: &mut LoadSystem<'_>, step: f64) {
        let planned = &mut self.planned;
        planned
            .pools
            .resize(system.pools.len(), MachineWork::default());
        planned.gates.resize(system.gates.len(), 0.0);
        // Each lane first asks only for what it could get alone, so that a long backlog doesn't starve the others.
        let mut counts = Vec::new();
        for (&key, lane) in &mut self.lanes {
            let ready = lane.prepare(key, system, step);
            planned.add(system, &lane.effects, ready);
            counts.push(ready * planned.fitting_fraction(system, lane, step));
            planned.clear(&lane.effects);
        }
        self.lanes
            .values()
            .zip(&counts)
            .for_each(|(lane, count)| planned.add(system, &lane.effects, *count));
        self.lanes
            .values()
            .zip(&mut counts)
            .for_each(|(lane, count)| *count *= planned.fitting_fraction(system, lane, step));
        self.sizes
            .values_mut()
            .for_each(|it| (it.waiting, it.lost, it.taken) = (0.0, 0.0, 0.0));
        let mut forwarded = Vec::new();
        for ((key, lane), count) in self.lanes.iter_mut().zip(counts) {
            planned.clear(&lane.effects);
            system.apply_effects(&lane.effects, count);
            forwarded.extend(
                lane.effects
                    .iter()
                    .filter(|it| matches!(it.0, LoadEffect::Enqueue(_)))
                    .map(|it| (it.0, it.1 * count)),
            );
            lane.finish(count, system, step);
            let size = self
                .sizes
                .entry((key.holder.into(), lane.consumer, key.region.into()))
                .or_default();
            *size = BacklogSize {
                waiting: size.waiting + lane.waiting + lane.blocked,
                lost: size.lost + lane.lost,
                taken: size.taken + lane.taken,
                total_taken: size.total_taken + lane.taken,
                rate_max: size.rate_max.max((size.taken + lane.taken) / step),
            };
        }
        self.enqueue(system, &forwarded);
        self.limit_full_queues(system, step);
    }

    /// Lets a full queue accept only as many messages as its slowest consumer takes.
    fn limit_full_queues(&self, system: &mut LoadSystem<'_>, step: f64) {
        for (index, each) in system.graph.boxes.iter().enumerate() {
            let BoxBehavior::Queue(queue) = &each.behavior else {
                continue;
            };
            let model = &system.boxes[index];
            let space =
                model
                    .hardware
                    .as_ref()
                    .map_or(f64::INFINITY, |it| match queue.is_in_memory {
                        true => it.memory_bytes * CACHE_MEMORY_FRACTION,
                        false => it.disk_bytes,
                    });
            let capacity = queue.capacity.min(
                space * each.machines.nodes as f64 / broker_copies(each) as f64 / model.value_bytes,
            );
            let room = |consumer| {
                let sizes = self
                    .sizes
                    .range((index, consumer, 0)..(index, consumer + 1, 0))
                    .map(|it| it.1);
                sizes
                    .map(|it| {
                        if it.waiting < 1.0 {
                            f64::INFINITY
                        } else {
                            (capacity - it.waiting + it.taken).max(0.0)
                        }
                    })
                    .sum::<f64>()
            };
            let least = self
                .sizes
                .range((index, 0, 0)..(index + 1, 0, 0))
                .map(|(key, _)| room(key.1))
                .fold(f64::INFINITY, f64::min);
            system.gates[RateGate::index(index, Access::Write)].capacity = least / step;
        }
    }
}
