//! The limit on the requests that a service or worker has open, which is how a slow dependency exhausts its callers.
//!
//! By Little's law, the open requests are the rate times the time for each. So the limit is a gate whose units are seconds.

use crate::system::{LoadSystem, MovingAverage};

/// The open requests of one box in one region.
#[derive(Debug)]
pub(crate) struct OpenRequests {
    pub(crate) gate: usize,
    /// The box's own time for a request, in seconds.
    pub(crate) time: f64,
    per_machine: f64,
    /// The number of machines that the latest demand would fill.
    pub(crate) busy_machines: f64,
    /// How long each operation's samples wait for the box's calls.
    pub(crate) sampled_waits: Vec<MovingAverage>,
    /// How long the open requests have waited so far.
    waits: Vec<f64>,
}

impl OpenRequests {
    pub(crate) fn new(gate: usize, (time, per_machine): (f64, f64), operations: usize) -> Self {
        Self {
            gate,
            time,
            per_machine,
            busy_machines: 0.0,
            sampled_waits: vec![MovingAverage::default(); operations],
            waits: vec![0.0; operations],
        }
    }

    /// Returns how long a request stays open.
    pub(crate) fn seconds(&self, operation: usize) -> f64 {
        self.time + self.waits[operation]
    }
}

impl LoadSystem<'_> {
    /// Measures the demand of the requests that have arrived in `seconds`, for autoscaling.
    pub(crate) fn measure_concurrency(&mut self, seconds: f64) {
        for open in self.sites.iter_mut().flat_map(|it| &mut it.open) {
            open.busy_machines = self.gates[open.gate].arrivals / seconds / open.per_machine;
        }
    }

    pub(crate) fn update_concurrency(&mut self, step: f64) {
        for site in &mut self.sites {
            let Some(open) = &mut site.open else { continue };
            let running = site
                .pools
                .iter()
                .map(|&it| &self.pools[it])
                .filter(|it| it.is_up());
            self.gates[open.gate].capacity =
                open.per_machine * running.map(|it| it.machines).sum::<f64>().max(1.0);
            for (wait, sampled) in open.waits.iter_mut().zip(&mut open.sampled_waits) {
                sampled.finish_step();
                // A sample knows at once that it will wait for 20 seconds, but real requests take that long to pile up.
                *wait = sampled.value.min(*wait + step);
            }
        }
    }
}
