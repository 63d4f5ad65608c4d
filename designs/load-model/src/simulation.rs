//! The main loop: faults, arrivals, backlogs, queues, sampled requests and retries.

use kvorum::base::rng::Rng;
use kvorum_design::{DesignGraph, StoreLayout};
use kvorum_estimator::Catalog;

use crate::background::{add_rebuild_work, add_service_work, schedule_rebuilds};
use crate::backlog::Backlogs;
use crate::cost::{dynamodb_notes, monthly_cost};
use crate::error::DesignError;
use crate::event::{EventAction, read_events};
use crate::fluid::{FlowOutcome, FluidWalk};
use crate::machine::choose_hardware;
use crate::managed::check_product_limits;
use crate::notes::model_notes;
use crate::pace::RunPace;
use crate::pool::Access;
use crate::recorder::{LoadRecorder, WINDOWS};
use crate::result::LoadResult;
use crate::retry_budget::RetryBudgets;
use crate::sample::{
    DueRetry, JournalEntry, RETRIES_PER_REQUEST_MAX, RequestSample, SampleCursor, SampleWalk,
};
use crate::sizing::{size_graph, sizing_note};
use crate::steady::settle;
use crate::storage::storage_notes;
use crate::system::LoadSystem;
use crate::traffic::{ClientTraffic, EffectList, RequestBatch};

/// The number of windows that run before time zero, so that the charts start with requests in flight.
const WARM_UP_WINDOWS: usize = 4;
/// The most times that a step's load is computed while the limiters adapt to it.
const GATE_ROUNDS_MAX: usize = 4;
/// The smallest fraction of failing requests that counts as a lasting problem if a machine is down.
const LASTING_ERROR_RATIO_MIN: f64 = 1e-5;

/// Checks a design's events and hardware, without running it.
///
/// # Errors
/// Returns the first problem. Its setting is `workload.events`, or a box's ID and setting, such as `db.hardware`.
pub fn validate_graph(graph: &DesignGraph, catalog: &Catalog) -> Result<(), DesignError> {
    for (index, each) in graph.boxes.iter().enumerate() {
        choose_hardware(each, catalog)?;
        check_product_limits(graph, index)?;
        let Some(store) = each.as_store() else {
            continue;
        };
        if store.layout == StoreLayout::Consensus
            && store.election * 1e3 < 2.0 * catalog.round_trip.cross_region_ms
        {
            return Err(DesignError::at_box(
                each,
                "election",
                "an election can't finish in this time; allow at least two round trips between regions",
            ));
        }
    }
    read_events(graph).map(drop)
}

/// Returns the monthly cost that [`run_graph`] would report, in US dollars, without sampling any requests.
///
/// # Errors
/// Returns the errors of [`validate_graph`].
pub fn monthly_cost_usd(graph: &DesignGraph, catalog: &Catalog) -> Result<f64, DesignError> {
    validate_graph(graph, catalog)?;
    let graph = &size_graph(graph, catalog)?;
    let mut system = LoadSystem::new(graph, catalog)?;
    let usage = settle(&mut system);
    Ok(monthly_cost(&system, &usage).total_usd)
}

/// Runs a design's workload, with the hardware and prices in `catalog`.
///
/// # Errors
/// Returns the errors of [`validate_graph`].
pub fn run_graph(graph: &DesignGraph, catalog: &Catalog) -> Result<LoadResult, DesignError> {
    validate_graph(graph, catalog)?;
    let graph = &size_graph(graph, catalog)?;
    let mut system = LoadSystem::new(graph, catalog)?;
    let usage = settle(&mut system);
    let cost = monthly_cost(&system, &usage);
    let mut notes: Vec<String> = system
        .boxes
        .iter()
        .filter_map(|it| it.services.describe())
        .collect();
    notes.extend(sizing_note(graph));
    notes.extend(storage_notes(&system));
    notes.extend(dynamodb_notes(&system));
    notes.extend(schedule_rebuilds(&mut system));
    notes.extend(model_notes(&system));

    let pace = RunPace::new(&system, usage.effect_count);
    let steps = pace.steps_per_window * (WARM_UP_WINDOWS + WINDOWS);
    let has_retries = graph
        .arrows
        .iter()
        .any(|it| it.call.retries > 0 && system.boxes[it.to].is_reached);
    let mut run = LoadSimulation {
        recorder: LoadRecorder::new(&system),
        system,
        pace,
        step_index: 0,
        backlogs: Backlogs::default(),
        budgets: RetryBudgets::default(),
        retries: (0..steps).map(|_| Vec::new()).collect(),
        retries_per_request: if has_retries {
            RETRIES_PER_REQUEST_MAX
        } else {
            0
        },
        effects: Vec::new(),
        journal: Vec::new(),
        failure_ratio: 0.0,
        unreplicated_writes: None,
        rng: Rng::from_seed(graph.workload.seed as u64),
    };
    (0..steps).for_each(|index| run.run_step(index));

    let mut result = run.recorder.build_result(&run.system, &run.backlogs, cost);
    result.messages_per_request =
        usage.boxes.iter().map(|it| it.messages).sum::<f64>() / graph.workload.rate;
    // The samples can miss the few requests that still go to one dead server in a large cluster.
    if !has_retries
        && run.failure_ratio > LASTING_ERROR_RATIO_MIN
        && run.system.pools.iter().any(|it| !it.is_up())
    {
        result.recovery_seconds = None;
    }
    (result.unreplicated_writes, result.notes) = (run.unreplicated_writes, notes);
    Ok(result)
}

struct LoadSimulation<'a> {
    system: LoadSystem<'a>,
    pace: RunPace,
    step_index: usize,
    backlogs: Backlogs,
    budgets: RetryBudgets,
    /// The retries that are due in each step.
    retries: Vec<Vec<(RequestSample, DueRetry)>>,
    retries_per_request: usize,
    /// Buffers that are kept for their memory.
    effects: EffectList,
    journal: Vec<JournalEntry>,
    /// The fraction of the latest step's requests that the fluid walk expects to fail.
    failure_ratio: f64,
    unreplicated_writes: Option<f64>,
    recorder: LoadRecorder,
    rng: Rng,
}

impl LoadSimulation<'_> {
    fn now(&self) -> f64 {
        (self.step_index as f64 + 0.5 - (WARM_UP_WINDOWS * self.pace.steps_per_window) as f64)
            * self.pace.step
    }

    fn run_step(&mut self, index: usize) {
        self.step_index = index;
        if index == WARM_UP_WINDOWS * self.pace.steps_per_window {
            for route in &mut self.system.routes {
                route.dropped.fill(0.0);
            }
        }
        let (now, step) = (self.now(), self.pace.step);
        let spike = self
            .system
            .events
            .iter()
            .fold(1.0_f64, |largest, event| match event.action {
                EventAction::Spike(factor) if event.is_active(now) => largest.max(factor),
                _ => largest,
            });
        self.system.apply_faults(now, step);
        self.count_unreplicated_writes();
        self.system.advance_caches(step);
        self.system.update_concurrency(step);

        let (traffic, due) = (
            self.system.client_traffic(step * spike),
            core::mem::take(&mut self.retries[index]),
        );
        let outcomes = self.add_load(&traffic, &due);
        add_service_work(&mut self.system, step * spike);
        add_rebuild_work(&mut self.system, now, step);
        self.backlogs.deliver(&mut self.system, step);
        self.system
            .pools
            .iter_mut()
            .for_each(|pool| pool.serve_step_requests(step));
        self.system.measure_cache_traffic(step);
        self.recorder
            .record_load(now, step, &self.system, &self.backlogs);
        self.system.measure_concurrency(step);
        self.system.autoscale(now);

        let total: f64 = traffic.iter().map(|it| it.requests.count).sum();
        self.failure_ratio = 0.0;
        for (traffic, outcome) in traffic.iter().zip(outcomes) {
            self.failure_ratio += traffic.requests.count / total * (1.0 - outcome.succeeded);
            self.sample_new_requests(
                traffic,
                outcome.cached.min(1.0),
                total / self.pace.samples_per_step,
            );
        }
        for (sample, retry) in due {
            self.recorder.record_retries(now, &retry.requests);
            self.follow_sample(sample);
        }
        self.sample_deliveries();
        self.budgets.expire_tokens(step);
        for route in &mut self.system.routes {
            route.repeats.finish_step();
        }
        self.system
            .boxes
            .iter_mut()
            .for_each(|it| it.hedged.finish_step());
    }

    /// Counts the writes that a region, if it has just failed, hadn't sent to the others yet.
    fn count_unreplicated_writes(&mut self) {
        let (system, graph) = (&self.system, self.system.graph);
        for region in
            (0..graph.regions.count).filter(|&it| system.regions.down_for[it] == Some(0.0))
        {
            for (index, each) in system.reached_boxes() {
                if let Some(store) = each
                    .as_store()
                    .filter(|_| graph.regions_of(index).len() > system.cluster_regions(index))
                {
                    let lag = store.region_lag + system.catalog.round_trip.cross_region_ms / 2e3;
                    *self.unreplicated_writes.get_or_insert(0.0) +=
                        system.site(index, region).served[Access::Write as usize] / self.pace.step
                            * lag;
                }
            }
        }
    }

    /// Adds the work of the new requests and the retries, and returns what becomes of the new ones.
    fn add_load(
        &mut self,
        traffic: &[ClientTraffic],
        due: &[(RequestSample, DueRetry)],
    ) -> Vec<FlowOutcome> {
        let mut outcomes = Vec::new();
        for _ in 0..GATE_ROUNDS_MAX {
            let mut walk = FluidWalk::new(&self.system, core::mem::take(&mut self.effects));
            outcomes = traffic
                .iter()
                .map(|it| walk.send_from_client(it.requests))
                .collect();
            for (_, retry) in due {
                walk.attempt(retry.arrow, retry.requests);
            }
            self.effects = walk.effects;
            if !self.system.adapt_gates(&self.effects, self.pace.step) {
                break;
            }
        }
        self.system
            .sites
            .iter_mut()
            .for_each(|it| it.served = [0.0; 2]);
        self.system.apply_effects(&self.effects, 1.0);
        self.backlogs.enqueue(&self.system, &self.effects);
        outcomes
    }

    /// Samples the cache hits, and the misses of each range of keys, so that even a rare kind of request is seen.
    fn sample_new_requests(&mut self, traffic: &ClientTraffic, cached: f64, count_max: f64) {
        let (all, now) = (traffic.requests, self.now());
        self.recorder.record_arrivals(now, &all, cached);
        for stratum in 0..=self.pace.key_ranges[all.class()].len() {
            let (keys, warmest, spread) = match self.pace.key_ranges[all.class()].get(stratum) {
                Some(&keys) => (keys, cached, 1.0 - cached),
                None => (all.keys, 0.0, cached),
            };
            let count = all.count * spread * (keys.end - keys.start);
            let samples = (count / count_max).ceil();
            for _ in 0..samples as usize {
                let requests = RequestBatch {
                    count: count / samples,
                    keys,
                    coldness: Some(warmest + spread * self.rng.unit()),
                    ..all
                };
                let is_remote = traffic.remote > 0.0 && self.rng.unit() < traffic.remote;
                let travel =
                    f64::from(is_remote) * self.system.catalog.round_trip.cross_region_ms / 1e3;
                let start = SampleCursor::new(&self.system, requests, travel, &mut self.rng);
                let journal = core::mem::take(&mut self.journal);
                self.follow_sample(RequestSample {
                    began: now,
                    start,
                    background: None,
                    retries_left: self.retries_per_request,
                    journal,
                });
            }
        }
    }

    /// Follows a sample until it ends or has to wait for a retry.
    fn follow_sample(&mut self, mut sample: RequestSample) {
        let mut walk = SampleWalk::new(
            &mut self.system,
            &mut self.rng,
            &mut self.budgets,
            &mut sample,
        );
        let reply = walk.run();
        let SampleWalk {
            has_timed_out,
            retry,
            detached,
            ..
        } = walk;
        if let Some(reply) = reply.filter(|_| sample.background.is_none()) {
            // An immediate rejection has no latency worth counting. It would make an overloaded system look fast.
            let latency = (reply.is_success() || has_timed_out).then_some(reply.at);
            self.recorder.record_completions(
                self.now().max(sample.began + reply.at),
                &sample.start.requests,
                reply.status,
                latency,
            );
        }
        match retry {
            Some(retry) => self.schedule_retry(sample, retry),
            None => {
                self.journal = sample.journal;
                self.journal.clear();
            }
        }
        for (sample, retry) in detached {
            match retry {
                Some(retry) => self.schedule_retry(sample, retry),
                None => self.follow_sample(sample),
            }
        }
    }

    fn schedule_retry(&mut self, sample: RequestSample, retry: DueRetry) {
        let steps = ((sample.began + retry.at - self.now()) / self.pace.step).round() as usize;
        if let Some(due) = self
            .retries
            .get_mut(self.step_index.saturating_add(steps.max(1)))
        {
            due.push((sample, retry));
        }
    }

    /// Times one delivery from each backlog. One that times out is delivered again.
    fn sample_deliveries(&mut self) {
        for (key, lane) in self
            .backlogs
            .lanes
            .iter_mut()
            .filter(|it| it.1.is_healthy())
        {
            let (requests, steps) = (key.messages(0.0), key.steps(&self.system));
            let start = SampleCursor::new(&self.system, requests, 0.0, &mut self.rng);
            let mut sample = RequestSample {
                began: 0.0,
                start,
                background: None,
                retries_left: self.retries_per_request,
                journal: Vec::new(),
            };
            let mut walk = SampleWalk::new(
                &mut self.system,
                &mut self.rng,
                &mut self.budgets,
                &mut sample,
            );
            let Some(reply) = walk.take_steps(requests.caller, steps, start) else {
                continue;
            };
            for (average, value) in [
                (&mut lane.latency, reply.at),
                (&mut lane.late, f64::from(!reply.is_success())),
            ] {
                average.add(value, 1.0);
                average.finish_step();
            }
        }
    }
}
