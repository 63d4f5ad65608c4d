//! Identical machines with equal load, and the queues in front of their processors, disks and network links.

use kvorum::base::rng::Rng;
use kvorum_estimator::{Hardware, HardwareRole, Inputs};

use crate::event::{EventAction, EventTarget, LoadEvent};
use crate::result::MachineTier;

/// The names of a machine's resources, in the order of every array of them.
pub(crate) const RESOURCES: [&str; 3] = ["CPU", "disk", "network"];
/// The steady-state wait is infinite at full utilization. Above this value, the backlog accounts for the wait instead.
const STEADY_UTILIZATION_MAX: f64 = 0.995;
/// The longest that one request holds a disk or network link before another gets a turn, in seconds.
const TRANSFER_SLICE_SECONDS: f64 = 0.001;
/// The maximum number of cores that are modeled separately. More cores count as this many faster ones.
const CORES_MAX: f64 = 256.0;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Access {
    Read,
    Write,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Location {
    pub(crate) region: usize,
    pub(crate) zone: usize,
}

/// What requests cost on one kind of machine. Times are in seconds.
#[derive(Clone, Debug)]
pub(crate) struct ServiceTimes {
    cores: usize,
    /// How long a read and a write would occupy the whole of each resource.
    pub(crate) demand: [[f64; 3]; 2],
    /// For a read and a write, the probability that it uses the disk, and the disk's latency.
    disk: [(f64, f64); 2],
    queue_limit: f64,
}

impl ServiceTimes {
    /// Derives the times from the same assumptions as the capacity estimator.
    pub(crate) fn new(
        hardware: &Hardware,
        tier: MachineTier,
        value_bytes: f64,
        queue_limit: f64,
    ) -> Self {
        let assumed = Inputs::default();
        let uses_disk =
            f64::from(tier == MachineTier::Store && hardware.role == HardwareRole::Store);
        let cpu = 1.0 / hardware.requests_per_second;
        let network = 2.0 * value_bytes / hardware.network_bytes_per_second;
        let disk_read = (value_bytes.max(assumed.read_bytes) / hardware.disk_bytes_per_second)
            .max(1.0 / hardware.disk_iops);
        let disk_write = value_bytes * assumed.write_amplification / hardware.disk_bytes_per_second;
        let transfer = value_bytes / hardware.disk_bytes_per_second;
        let misses = uses_disk * assumed.miss_rate;
        Self {
            cores: hardware.cores.clamp(1.0, CORES_MAX) as usize,
            demand: [
                [cpu, misses * disk_read, network],
                [cpu, uses_disk * disk_write, network],
            ],
            disk: [
                (misses, hardware.read_latency_ms / 1e3 + transfer),
                (uses_disk, hardware.fsync_latency_ms / 1e3 + transfer),
            ],
            queue_limit,
        }
    }
}

#[derive(Clone, Debug)]
pub(crate) struct MachinePool {
    pub(crate) tier: MachineTier,
    pub(crate) location: Location,
    pub(crate) machines: f64,
    /// The target by which an event names this machine, if it has a pool to itself for that reason.
    pub(crate) named: Option<EventTarget>,
    pub(crate) has_hot_key: bool,
    /// How long the machines have been unreachable, in seconds.
    pub(crate) down_for: Option<f64>,
    pub(crate) has_crashed: bool,
    /// The fraction of clients whose partition map shows that the machines are down.
    pub(crate) known_down: f64,
    /// The demand for each resource, as a fraction of its capacity. It exceeds 1 during an overload.
    pub(crate) utilization: [f64; 3],
    /// The fraction of requests that find the queue full.
    pub(crate) rejected: f64,
    /// The average number of requests that wait on one machine.
    pub(crate) queue_length: f64,
    times: ServiceTimes,
    slowdown: f64,
    /// The reads and writes that have arrived in this step.
    arrivals: [f64; 2],
    /// The data services' requests in this step, and the seconds for which their work occupies each resource.
    service_work: (f64, [f64; 3]),
    /// The work left over from an overload, in seconds.
    backlog: f64,
    /// For each resource, the probability that a request finds it busy, and the mean wait if it does.
    waits: [(f64, f64); 3],
}

impl MachinePool {
    pub(crate) fn new(tier: MachineTier, location: Location, times: &ServiceTimes) -> Self {
        Self {
            tier,
            location,
            machines: 0.0,
            named: None,
            has_hot_key: false,
            down_for: None,
            has_crashed: false,
            known_down: 0.0,
            utilization: [0.0; 3],
            rejected: 0.0,
            queue_length: 0.0,
            times: times.clone(),
            slowdown: 1.0,
            arrivals: [0.0; 2],
            service_work: Default::default(),
            backlog: 0.0,
            waits: [(0.0, 0.0); 3],
        }
    }

    pub(crate) fn is_up(&self) -> bool {
        self.down_for.is_none()
    }

    /// Returns the fraction of requests that the machines accept.
    pub(crate) fn accepted_fraction(&self) -> f64 {
        if self.is_up() {
            1.0 - self.rejected
        } else {
            0.0
        }
    }

    fn matches_target(&self, target: EventTarget) -> bool {
        match target {
            EventTarget::Region(region) => self.location.region == region,
            _ if self.location.region > 0 => false,
            EventTarget::Zone(zone) => self.location.zone == zone,
            EventTarget::Cache => self.tier == MachineTier::Cache,
            EventTarget::Store => self.tier == MachineTier::Store,
            _ => self.named == Some(target),
        }
    }

    /// Updates the machines' health from the events that are in progress.
    pub(crate) fn apply_events(&mut self, events: &[&LoadEvent], step: f64) {
        let was_down_for = self.down_for.take();
        (self.slowdown, self.has_crashed) = (1.0, false);
        for event in events {
            match event.action {
                _ if !self.matches_target(event.target) => {}
                EventAction::Slow(factor) => self.slowdown = self.slowdown.max(factor),
                action => {
                    self.down_for = Some(was_down_for.map_or(0.0, |time| time + step));
                    self.has_crashed |= action == EventAction::Fail;
                }
            }
        }
    }

    /// Adds requests to the current step.
    pub(crate) fn add_requests(&mut self, access: Access, requests: f64) {
        self.arrivals[access as usize] += requests;
    }

    /// Adds a data service's operations to the current step. Each occupies the resources for `demand` seconds.
    pub(crate) fn add_service_work(&mut self, demand: [f64; 3], operations: f64) {
        let (requests, seconds) = &mut self.service_work;
        *requests += operations * f64::from(demand[0] > 0.0);
        for (total, each) in seconds.iter_mut().zip(demand) {
            *total += operations * each;
        }
    }

    /// Serves the requests that arrived during a step of this length.
    pub(crate) fn serve_step_requests(&mut self, step: f64) {
        if !self.is_up() {
            (self.arrivals, self.backlog) = ([0.0; 2], 0.0);
        }
        let [reads, writes] =
            core::mem::take(&mut self.arrivals).map(|count| count / self.machines / step);
        let ServiceTimes {
            cores,
            demand: [read, write],
            queue_limit,
            ..
        } = self.times;
        let (service_requests, service_seconds) = core::mem::take(&mut self.service_work);
        let rate =
            (reads + writes + service_requests / self.machines / step).max(f64::MIN_POSITIVE);
        for (resource, servers) in [cores, 1, 1].into_iter().enumerate() {
            let services = service_seconds[resource] / self.machines / step;
            let utilization =
                (reads * read[resource] + writes * write[resource] + services) * self.slowdown;
            let steady = utilization.min(STEADY_UTILIZATION_MAX);
            let slice = if resource == 0 {
                f64::INFINITY
            } else {
                TRANSFER_SLICE_SECONDS * self.slowdown
            };
            self.utilization[resource] = utilization;
            self.waits[resource] = (
                erlang_c(servers, steady),
                (utilization / rate).min(slice) / (1.0 - steady),
            );
        }
        let busiest = self.utilization.into_iter().fold(0.0, f64::max);
        let backlog = self.backlog + (busiest - 1.0) * step;
        self.backlog = backlog.clamp(0.0, queue_limit);
        self.rejected = (backlog - queue_limit).max(0.0) / (busiest.max(1.0) * step);
        let wait: f64 = self
            .waits
            .iter()
            .map(|(probability, mean)| probability * mean)
            .sum();
        self.queue_length = (self.backlog + wait).min(queue_limit) * rate / busiest.max(1.0);
    }

    /// Samples the time that one request spends on a machine.
    pub(crate) fn sample_latency(&self, access: Access, rng: &mut Rng) -> f64 {
        let mut wait = self.backlog;
        for (probability, mean) in self.waits {
            let draw = 1.0 - rng.unit();
            if draw < probability {
                wait -= mean * libm::log(draw / probability);
            }
        }
        let [cpu, _, network] = self.times.demand[access as usize];
        let (uses_disk, disk_latency) = self.times.disk[access as usize];
        let disk = if rng.unit() < uses_disk {
            disk_latency
        } else {
            0.0
        };
        let processing = -cpu * self.times.cores as f64 * libm::log(1.0 - rng.unit());
        wait.min(self.times.queue_limit) + (processing + disk + network) * self.slowdown
    }
}

/// Returns the probability that a request finds all servers busy in an M/M/c queue.
fn erlang_c(servers: usize, utilization: f64) -> f64 {
    let load = servers as f64 * utilization;
    let blocked = (1..=servers).fold(1.0, |blocked, count| {
        load * blocked / (count as f64 + load * blocked)
    });
    blocked / (1.0 - utilization * (1.0 - blocked))
}
