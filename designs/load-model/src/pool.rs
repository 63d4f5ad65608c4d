//! Identical machines with equal load, and the queues in front of their processors, disks and network links.

use kvorum::base::rng::Rng;
use kvorum_design::BoxIndex;

use crate::event::{EventAction, LoadEvent};
use crate::machine::{MachineWork, ServiceTimes, SizedTask};

/// The names of a machine's devices, in the order of every array of them.
pub(crate) const RESOURCES: [&str; 3] = ["CPU", "disk", "network"];
/// The steady-state wait is infinite at full utilization. Above this value, the backlog accounts for the wait instead.
const STEADY_UTILIZATION_MAX: f64 = 0.995;
/// The longest that one request holds a disk or network link before another gets a turn, in seconds.
const TRANSFER_SLICE_SECONDS: f64 = 0.001;
/// A queue that holds this many mean waits never overflows by chance.
const OVERFLOW_WAITS_MAX: f64 = 20.0;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Access {
    Read,
    Write,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Location {
    pub(crate) region: usize,
    pub(crate) zone: usize,
}

/// The wait for one device in the steady state.
#[derive(Clone, Copy, Debug, Default)]
struct DeviceWait {
    /// The probability that a request finds the device busy.
    busy: f64,
    /// The mean wait if it does.
    mean: f64,
    /// The probability that the wait would exceed the queue's limit.
    too_long: f64,
}

/// A box without machines has one pool per region, which has health but no queues.
#[derive(Clone, Debug, Default)]
pub(crate) struct MachinePool {
    pub(crate) owner: BoxIndex,
    pub(crate) location: Location,
    pub(crate) machines: f64,
    /// The machine's number, if it has a pool to itself because an event names it.
    pub(crate) named: Option<usize>,
    pub(crate) has_hot_key: bool,
    /// The positions of the events that affect the machines.
    pub(crate) events: Vec<usize>,
    /// How long the machines have been unreachable, in seconds.
    pub(crate) down_for: Option<f64>,
    pub(crate) has_crashed: bool,
    /// The demand for each device, as a fraction of its capacity. It exceeds 1 during an overload.
    pub(crate) utilization: [f64; 3],
    /// The fraction of requests that find the queue full.
    pub(crate) rejected: f64,
    /// The average number of requests that wait on one machine.
    pub(crate) queue_length: f64,
    /// The number of requests that the machines together accept per second.
    pub(crate) request_rate: f64,
    pub(crate) times: ServiceTimes,
    pub(crate) slowdown: f64,
    /// The work that has arrived in this step.
    pub(crate) arrivals: MachineWork,
    /// The work left over from an overload, in seconds.
    backlog: f64,
    waits: [DeviceWait; 3],
    /// The probability that a request meets a pause, or the requests that piled up during one.
    delayed: f64,
}

impl MachinePool {
    pub(crate) fn new(owner: BoxIndex, location: Location) -> Self {
        Self {
            owner,
            location,
            slowdown: 1.0,
            ..Self::default()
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

    /// Returns the fraction of requests that the machines accept and get to within `timeout`.
    pub(crate) fn timely_fraction(&self, timeout: f64) -> f64 {
        self.accepted_fraction() * f64::from(self.backlog < timeout)
    }

    /// Returns the seconds of work that each resource can do per second.
    pub(crate) fn capacity(&self) -> f64 {
        self.machines * (1.0 - self.times.paused) / self.slowdown
    }

    pub(crate) fn max_utilization(&self) -> f64 {
        self.utilization.into_iter().fold(0.0, f64::max)
    }

    /// Updates the machines' health from the events that are in progress.
    pub(crate) fn apply_events(&mut self, events: &[LoadEvent], now: f64, step: f64) {
        let was_down_for = self.down_for.take();
        (self.slowdown, self.has_crashed) = (1.0, false);
        for event in self
            .events
            .iter()
            .map(|&it| &events[it])
            .filter(|it| it.is_active(now))
        {
            match event.action {
                EventAction::Slow(factor) => self.slowdown = self.slowdown.max(factor),
                action => {
                    self.down_for = Some(was_down_for.map_or(0.0, |time| time + step));
                    self.has_crashed |= action != EventAction::Isolate;
                }
            }
        }
    }

    /// Serves the requests that arrived during a step of this length.
    pub(crate) fn serve_step_requests(&mut self, step: f64) {
        let mut work = core::mem::take(&mut self.arrivals);
        let ServiceTimes {
            cores,
            queue_limit,
            paused,
            ..
        } = self.times;
        if !self.is_up() {
            (work, self.backlog) = (MachineWork::default(), 0.0);
        }
        let rate = (work.requests / self.machines / step).max(f64::MIN_POSITIVE);
        let (mut overflow, mut wait, seconds) = (0.0_f64, 0.0, work.by_device());
        for (device, servers) in [cores, 1, 1].into_iter().enumerate() {
            let utilization = seconds[device] / (self.capacity() * step);
            let steady = utilization.min(STEADY_UTILIZATION_MAX);
            let slice = if device == 0 {
                f64::INFINITY
            } else {
                TRANSFER_SLICE_SECONDS * self.slowdown
            };
            let (busy, mean) = (
                erlang_c(servers, steady),
                (utilization / rate).min(slice) / (1.0 - steady),
            );
            let too_long = match queue_limit < OVERFLOW_WAITS_MAX * mean {
                true => busy * libm::exp(-queue_limit / mean),
                false => 0.0,
            };
            // This is the loss of an M/M/c queue with a bounded wait. Each rejection shortens the queue for the others.
            overflow = overflow.max((1.0 - steady) * too_long / (1.0 - steady * too_long));
            wait += busy * mean;
            (self.utilization[device], self.waits[device]) = (
                utilization,
                DeviceWait {
                    busy,
                    mean,
                    too_long,
                },
            );
        }
        let busiest = self.max_utilization();
        let backlog = self.backlog + (busiest - 1.0) * step;
        self.backlog = backlog.clamp(0.0, queue_limit);
        self.rejected = overflow.max((backlog - queue_limit) / (busiest.max(1.0) * step));
        self.delayed = paused / (1.0 - busiest.min(STEADY_UTILIZATION_MAX) * (1.0 - paused));
        self.queue_length = (self.backlog + wait).min(queue_limit) * rate / busiest.max(1.0);
        self.request_rate = work.requests / step * (1.0 - self.rejected);
    }

    /// Samples the time that one accepted request spends on a machine.
    pub(crate) fn sample_latency(&self, task: SizedTask, rng: &mut Rng) -> f64 {
        let times = &self.times;
        if times.cores == 0 {
            return 0.0;
        }
        let mut wait = self.backlog;
        for DeviceWait {
            busy,
            mean,
            too_long,
        } in self.waits
        {
            let draw = 1.0 - rng.unit() * (1.0 - too_long);
            if draw < busy {
                wait -= mean * libm::log(draw / busy);
            }
        }
        let pause = if self.delayed > 0.0 && rng.unit() < self.delayed {
            times.pause * rng.unit()
        } else {
            0.0
        };
        let [cpu, _, network] = times.work[task.0].by_device();
        let (uses_disk, disk_latency) = times.disk[task.0];
        let disk = if uses_disk > 0.0 && rng.unit() < uses_disk {
            disk_latency
        } else {
            0.0
        };
        let processing = -cpu * times.cores as f64 * libm::log(1.0 - rng.unit());
        pause + wait.min(times.queue_limit) + (processing + disk + network) * self.slowdown
    }
}

/// Returns the probability that a request finds all servers busy in an M/M/c queue.
fn erlang_c(servers: usize, utilization: f64) -> f64 {
    if servers <= 1 {
        return utilization;
    }
    let (load, mut term, mut sum) = (servers as f64 * utilization, 1.0, 0.0);
    for count in 1..=servers {
        sum += term;
        term *= load / count as f64;
    }
    term / (term + (1.0 - utilization) * sum)
}

/// Pools, regions or arrows, each with the fraction of the requests that it gets.
#[derive(Clone, Debug, Default)]
pub(crate) struct TrafficShares(pub(crate) Vec<(usize, f64)>);

impl TrafficShares {
    /// Divides the requests in proportion to the weights. The result is empty if none is positive.
    pub(crate) fn new(weights: impl Iterator<Item = (usize, f64)>) -> Self {
        let mut shares: Vec<_> = weights.filter(|it| it.1 > 0.0).collect();
        let total: f64 = shares.iter().map(|it| it.1).sum();
        shares.iter_mut().for_each(|it| it.1 /= total);
        Self(shares)
    }

    pub(crate) fn share_of(&self, index: usize) -> f64 {
        self.0
            .iter()
            .find(|it| it.0 == index)
            .map_or(0.0, |it| it.1)
    }

    pub(crate) fn pick(&self, rng: &mut Rng) -> Option<usize> {
        let mut draw = rng.unit();
        let chosen = self.0.iter().find(|(_, share)| {
            draw -= share;
            draw < 0.0
        });
        chosen.or(self.0.last()).map(|it| it.0)
    }
}
