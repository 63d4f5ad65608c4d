//! Interprets the flows for one sampled request, which gives a latency and decides on retries.
//!
//! A retry has to meet the system as it is when the retry is due. So a walk stops at each retry, and starts over in that
//! later step. It replays what it has already observed from a journal, and continues from there.

use kvorum::base::rng::Rng;
use kvorum_design::{ArrowIndex, BoxIndex, FlowStep};

use crate::gate::RateGate;
use crate::hop::{HopKind, RequestPlace, SampledHop};
use crate::pool::Access;
use crate::request::NO_ANSWER;
use crate::retry_budget::RetryBudgets;
use crate::system::LoadSystem;
use crate::topology::KeyRange;
use crate::traffic::RequestBatch;

/// The most parallel calls that one sample follows on arrows with a `fanout`. Their load is always counted in full.
pub(crate) const SAMPLED_CALLS_MAX: f64 = 64.0;
/// The most retries that one request causes, in all layers together.
pub(crate) const RETRIES_PER_REQUEST_MAX: usize = 256;
/// The weight in averages of a sampled delivery, which stands for no requests.
const WEIGHT_MIN: f64 = 1e-30;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum ReplyStatus {
    Succeeded,
    /// A limiter rejected the request.
    Limited,
    Failed,
}

#[derive(Clone, Copy, Debug)]
pub(crate) struct SampledReply {
    pub(crate) status: ReplyStatus,
    /// The seconds since the request began.
    pub(crate) at: f64,
}

impl SampledReply {
    fn success(at: f64) -> Self {
        Self {
            status: ReplyStatus::Succeeded,
            at,
        }
    }

    fn failure(at: f64) -> Self {
        Self {
            status: ReplyStatus::Failed,
            at,
        }
    }

    pub(crate) fn is_success(&self) -> bool {
        self.status == ReplyStatus::Succeeded
    }

    /// Waits for another reply as well.
    fn join(self, other: Self) -> Self {
        Self {
            status: self.status.max(other.status),
            at: self.at.max(other.at),
        }
    }
}

/// A sample at one point of its flow.
#[derive(Clone, Copy, Debug)]
pub(crate) struct SampleCursor {
    pub(crate) requests: RequestBatch,
    place: RequestPlace,
    position: f64,
    /// The seconds since the request began.
    pub(crate) at: f64,
    /// The time at which the first of the waiting callers gives up.
    deadline: f64,
    /// The number of parallel calls that may still be sampled.
    width: f64,
    /// Whether this is the second copy of a hedged read, whose own calls aren't hedged again.
    is_hedge: bool,
}

impl SampleCursor {
    pub(crate) fn new(
        system: &LoadSystem<'_>,
        requests: RequestBatch,
        at: f64,
        rng: &mut Rng,
    ) -> Self {
        let place = RequestPlace::of_caller(system, &requests, rng);
        Self {
            requests,
            place,
            position: requests.keys.position(rng.unit()),
            at,
            deadline: f64::INFINITY,
            width: SAMPLED_CALLS_MAX,
            is_hedge: false,
        }
    }
}

/// Something that a walk learned from the system or drew at random.
#[derive(Clone, Copy, Debug)]
pub(crate) struct JournalEntry {
    value: Option<f64>,
    place: RequestPlace,
}

/// A sample that stands for many real requests.
#[derive(Debug)]
pub(crate) struct RequestSample {
    /// The time of the run at which the request began.
    pub(crate) began: f64,
    pub(crate) start: SampleCursor,
    /// The arrow and the attempt to start with, if no client is waiting for the result.
    pub(crate) background: Option<(ArrowIndex, usize)>,
    pub(crate) retries_left: usize,
    pub(crate) journal: Vec<JournalEntry>,
}

/// The attempt that a sample is waiting to make.
#[derive(Clone, Copy, Debug)]
pub(crate) struct DueRetry {
    pub(crate) arrow: ArrowIndex,
    pub(crate) requests: RequestBatch,
    pub(crate) at: f64,
}

/// A walk's reply, or `None` if the walk has stopped for a retry.
type WalkResult = Option<SampledReply>;

pub(crate) struct SampleWalk<'s, 'a> {
    system: &'s mut LoadSystem<'a>,
    rng: &'s mut Rng,
    budgets: &'s mut RetryBudgets,
    sample: &'s mut RequestSample,
    replayed: usize,
    pub(crate) has_timed_out: bool,
    pub(crate) retry: Option<DueRetry>,
    /// The calls that continue without a caller, each with its retry if that is what it starts with.
    pub(crate) detached: Vec<(RequestSample, Option<DueRetry>)>,
}

impl<'s, 'a> SampleWalk<'s, 'a> {
    pub(crate) fn new(
        system: &'s mut LoadSystem<'a>,
        rng: &'s mut Rng,
        budgets: &'s mut RetryBudgets,
        sample: &'s mut RequestSample,
    ) -> Self {
        Self {
            system,
            rng,
            budgets,
            sample,
            replayed: 0,
            has_timed_out: false,
            retry: None,
            detached: Vec::new(),
        }
    }

    pub(crate) fn run(&mut self) -> WalkResult {
        let start = self.sample.start;
        match self.sample.background {
            Some((arrow, attempt)) => self.call(arrow, attempt, start),
            None => self.take_steps(
                start.requests.caller,
                self.system
                    .flow(start.requests.caller, start.requests.operation),
                start,
            ),
        }
    }

    /// Returns whether the walk is past everything that it did in earlier steps.
    fn is_live(&self) -> bool {
        self.replayed == self.sample.journal.len()
    }

    fn observe_entry(&mut self, observe: impl FnOnce(&mut Self) -> JournalEntry) -> JournalEntry {
        if self.is_live() {
            let entry = observe(self);
            self.sample.journal.push(entry);
        }
        self.replayed += 1;
        self.sample.journal[self.replayed - 1]
    }

    fn observe(&mut self, observe: impl FnOnce(&mut Self) -> Option<f64>) -> Option<f64> {
        self.observe_entry(|walk| JournalEntry {
            value: observe(walk),
            place: RequestPlace::default(),
        })
        .value
    }

    fn draw(&mut self) -> f64 {
        self.observe(|walk| Some(walk.rng.unit())).unwrap_or(0.0)
    }

    /// Follows one arrow, and returns when and where the target starts its own steps.
    fn hop(
        &mut self,
        arrow: ArrowIndex,
        kind: HopKind,
        cursor: &SampleCursor,
    ) -> (SampledReply, RequestPlace) {
        let entry = self.observe_entry(|walk| {
            let mut hop = SampledHop::new(
                walk.system,
                walk.rng,
                &cursor.requests,
                cursor.position,
                cursor.place,
            );
            let entry = JournalEntry {
                value: hop.sample(arrow, kind).ok(),
                place: hop.place,
            };
            let (count, was_hedged) = (cursor.requests.count, hop.was_hedged);
            if cursor.requests.access == Access::Read {
                walk.system.boxes[walk.system.graph.arrows[arrow].to]
                    .hedged
                    .add(count * f64::from(was_hedged), count);
            }
            entry
        });
        let reply = match entry.value {
            Some(seconds) if seconds.is_finite() => SampledReply::success(cursor.at + seconds),
            seconds => SampledReply::failure(cursor.at + seconds.unwrap_or(0.0)),
        };
        (reply, entry.place)
    }

    fn apply_timeout(
        &mut self,
        arrow: ArrowIndex,
        sent_at: f64,
        reply: SampledReply,
    ) -> SampledReply {
        let limit = sent_at + self.system.graph.arrows[arrow].call.timeout;
        self.has_timed_out |= reply.at > limit;
        if reply.at > limit {
            SampledReply::failure(limit)
        } else {
            reply
        }
    }

    pub(crate) fn take_steps(
        &mut self,
        index: BoxIndex,
        steps: &[FlowStep],
        mut cursor: SampleCursor,
    ) -> WalkResult {
        let (graph, mut is_counted) = (self.system.graph, true);
        for step in steps {
            let reply = match step {
                FlowStep::Call(arrow) => self.fan_out(*arrow, cursor)?,
                FlowStep::Choose(arrows) => self.call_one(arrows, 0, cursor)?,
                FlowStep::Parallel(steps) => steps
                    .chunks(1)
                    .try_fold(SampledReply::success(cursor.at), |all, step| {
                        Some(all.join(self.take_steps(index, step, cursor)?))
                    })?,
                FlowStep::Send(arrow) => {
                    let requests = RequestBatch {
                        access: Access::Write,
                        ..cursor.requests.scaled(graph.arrows[*arrow].options.fan_out)
                    };
                    if self.is_live() && self.sample.retries_left > 0 {
                        self.detach(*arrow, 0, SampleCursor { requests, ..cursor });
                    }
                    continue;
                }
                FlowStep::Lookup(arrow, steps) => {
                    let (cache, reply) = (
                        graph.arrows[*arrow].to,
                        self.hop(*arrow, HopKind::Lookup, &cursor).0,
                    );
                    let at = self.apply_timeout(*arrow, cursor.at, reply).at;
                    self.read_cache(cache, index, steps, SampleCursor { at, ..cursor })?
                }
                FlowStep::UpdateCache(arrow, stores) => {
                    let reply = self.hop(*arrow, HopKind::Update(*stores), &cursor).0;
                    if graph.arrows[*arrow].options.is_async {
                        continue;
                    }
                    self.apply_timeout(*arrow, cursor.at, reply)
                }
                FlowStep::Count(arrow) => {
                    let reply = self.fan_out(
                        *arrow,
                        SampleCursor {
                            requests: cursor.requests.as_count(),
                            ..cursor
                        },
                    )?;
                    is_counted &= reply.is_success();
                    if self.system.fails_open(index) {
                        SampledReply::success(reply.at)
                    } else {
                        reply
                    }
                }
                FlowStep::Admit(overflow) => {
                    let admitted = self.observe(|walk| {
                        Some(
                            walk.system.gates[RateGate::index(index, Access::Write)]
                                .admitted_fraction(),
                        )
                    });
                    match overflow {
                        _ if !is_counted || Some(self.draw()) < admitted => continue,
                        Some(queue) => return self.call(*queue, 0, cursor),
                        None => SampledReply {
                            status: ReplyStatus::Limited,
                            at: cursor.at,
                        },
                    }
                }
                FlowStep::Resolve(_) | FlowStep::Deliver(_) => continue,
            };
            if !reply.is_success() {
                return Some(reply);
            }
            cursor.at = reply.at;
        }
        Some(SampledReply::success(cursor.at))
    }

    /// Decides whether a lookup hits. If not, the box at `index` takes `steps`, and their result fills the cache.
    fn read_cache(
        &mut self,
        cache: BoxIndex,
        index: BoxIndex,
        steps: &[FlowStep],
        cursor: SampleCursor,
    ) -> WalkResult {
        let (is_first_walk, class, count) = (
            self.is_live(),
            cursor.requests.class(),
            cursor.requests.count,
        );
        let site = self.system.site_index(
            cache,
            self.system.target_region(cache, cursor.requests.region),
        );
        let [hit_ratio, fetch_ratio] = self.system.lookup_ratios(site, class, cache == index);
        let (hits, misses) = cursor
            .requests
            .look_up(site, self.observe(|_| Some(hit_ratio)).unwrap_or(0.0));
        if hits > 0.0 {
            return Some(SampledReply::success(cursor.at));
        }
        let reply = self.take_steps(
            index,
            steps,
            SampleCursor {
                requests: misses.scaled(fetch_ratio),
                ..cursor
            },
        );
        let has_filled = self.is_live() && reply.is_some_and(|it| it.is_success());
        let ended = reply
            .map(|it| it.at)
            .or(self.retry.map(|it| it.at))
            .unwrap_or(cursor.at)
            .min(cursor.deadline);
        if let Some(cache) = &mut self.system.sites[site].cache {
            let weight = count * f64::from(is_first_walk);
            cache.fill_success[class].add(count * f64::from(has_filled), weight);
            cache.fill_latency[class].add(weight * (ended - cursor.at).max(0.0), weight);
        }
        reply
    }

    /// Makes as many calls as the arrow's `fanout` says, each for another key, and waits for all of them.
    fn fan_out(&mut self, arrow: ArrowIndex, mut cursor: SampleCursor) -> WalkResult {
        let average = self.system.graph.arrows[arrow].options.fan_out;
        if average == 1.0 {
            return self.call(arrow, 0, cursor);
        }
        let calls = (average + self.draw()).floor();
        let (sampled, mut all) = (
            calls.min(cursor.width.floor()),
            SampledReply::success(cursor.at),
        );
        (cursor.requests, cursor.width) = (
            cursor.requests.scaled(calls / sampled.max(1.0)),
            cursor.width / sampled.max(1.0),
        );
        for _ in 0..sampled as usize {
            all = all.join(self.call(arrow, 0, cursor)?);
            (cursor.position, cursor.requests.coldness) = (self.draw(), Some(self.draw()));
            cursor.requests.keys = KeyRange::all(cursor.requests.keys.is_hot);
        }
        Some(all)
    }

    fn call(&mut self, arrow: ArrowIndex, attempt: usize, cursor: SampleCursor) -> WalkResult {
        self.call_one(&[arrow], attempt, cursor)
    }

    fn choose(&mut self, arrows: &[ArrowIndex], region: usize) -> Option<ArrowIndex> {
        match arrows {
            [only] => Some(*only),
            _ => Some(self.observe(|walk| {
                Some(walk.system.choose_shares(arrows, region).pick(walk.rng)? as f64)
            })? as usize),
        }
    }

    /// Calls one of `arrows`, with the arrow's timeout and retries. Each retry chooses again.
    fn call_one(
        &mut self,
        arrows: &[ArrowIndex],
        mut attempt: usize,
        mut cursor: SampleCursor,
    ) -> WalkResult {
        let graph = self.system.graph;
        let Some(mut arrow) = self.choose(arrows, cursor.requests.region) else {
            return Some(SampledReply::failure(cursor.at));
        };
        loop {
            let options = &graph.arrows[arrow].call;
            if attempt == 0 && self.is_live() {
                self.budgets.deposit(arrow, options, &cursor.requests);
            }
            let reply = self.hedged_attempt(
                arrow,
                SampleCursor {
                    deadline: cursor.deadline.min(cursor.at + options.timeout),
                    ..cursor
                },
            )?;
            if self.is_live() {
                let (route, weight) = (
                    &mut self.system.routes[arrow],
                    cursor.requests.count.max(WEIGHT_MIN),
                );
                route.calls += weight;
                route.late_calls += weight
                    * f64::from(reply.is_success() && reply.at > cursor.at + options.timeout);
            }
            let reply = self.apply_timeout(arrow, cursor.at, reply);
            if cursor.requests.is_delivered {
                let retries = &mut self.system.routes[arrow].repeats.retries;
                retries.add(f64::from(attempt > 0), f64::from(attempt == 0));
            }
            if reply.is_success() || attempt >= options.retries {
                return Some(reply);
            }
            let is_new = self.is_live();
            let backoff = self.observe(|walk| {
                walk.sample.retries_left = walk.sample.retries_left.checked_sub(1)?;
                let jitter = if options.jitter { walk.rng.unit() } else { 1.0 };
                let is_allowed = match cursor.requests.is_delivered {
                    true => walk.system.routes[arrow].repeats.retries.value < options.retry_budget,
                    false => walk.budgets.withdraw(arrow, options, &cursor.requests),
                };
                is_allowed.then(|| options.backoff * f64::from(1_u32 << attempt) * jitter)
            });
            let Some(backoff) = backoff else {
                return Some(reply);
            };
            (cursor.at, attempt) = (reply.at + backoff, attempt + 1);
            arrow = self.choose(arrows, cursor.requests.region).unwrap_or(arrow);
            // A server doesn't know that its caller has given up, so it keeps retrying.
            if cursor.at > cursor.deadline {
                if is_new {
                    self.detach(arrow, attempt, cursor);
                }
                return Some(SampledReply::failure(NO_ANSWER));
            }
            // A sampled delivery only measures, so it doesn't wait for a later step.
            if is_new && !cursor.requests.is_delivered {
                self.retry = Some(DueRetry {
                    arrow,
                    requests: cursor.requests,
                    at: cursor.at,
                });
                return None;
            }
            // A client's retry follows a failover to another region.
            if graph.regions.count > 1 && cursor.place.pool.is_none() {
                let region = self.observe(|walk| {
                    Some(
                        walk.system.regions.served_by[cursor.requests.region].pick(walk.rng)?
                            as f64,
                    )
                });
                cursor.requests.region = region.map_or(cursor.requests.region, |it| it as usize);
            }
        }
    }

    /// Makes an attempt. If it is a read that outlasts the arrow's hedge delay, sends a copy and takes the first success.
    fn hedged_attempt(&mut self, arrow: ArrowIndex, cursor: SampleCursor) -> WalkResult {
        let first = self.attempt(arrow, cursor)?;
        let is_live = self.is_live();
        let repeats = &mut self.system.routes[arrow].repeats;
        if !repeats.hedges_whole_call || cursor.is_hedge || cursor.requests.access != Access::Read {
            return Some(first);
        }
        let at = cursor.at + self.system.graph.arrows[arrow].call.hedge;
        let weight = cursor.requests.count * f64::from(is_live);
        repeats
            .hedges
            .add(weight * f64::from(first.at > at), weight);
        if first.at <= at {
            return Some(first);
        }
        let second = self.attempt(
            arrow,
            SampleCursor {
                at,
                is_hedge: true,
                ..cursor
            },
        )?;
        let wins = second.is_success() && (second.at < first.at || !first.is_success());
        Some(if wins { second } else { first })
    }

    fn detach(&mut self, arrow: ArrowIndex, attempt: usize, cursor: SampleCursor) {
        let retries_left = self.sample.retries_left / 4;
        self.sample.retries_left -= retries_left;
        let start = SampleCursor {
            deadline: f64::INFINITY,
            ..cursor
        };
        let sample = RequestSample {
            began: self.sample.began,
            start,
            background: Some((arrow, attempt)),
            retries_left,
            journal: Vec::new(),
        };
        self.detached.push((
            sample,
            (attempt > 0).then_some(DueRetry {
                arrow,
                requests: cursor.requests,
                at: cursor.at,
            }),
        ));
    }

    /// Records how long a service or worker kept a request open for its calls.
    fn record_wait(&mut self, index: BoxIndex, start: &SampleCursor, reply: SampledReply) {
        let (site, is_live) = (
            self.system.site_index(index, start.requests.region),
            self.is_live(),
        );
        if let Some(open) = self.system.sites[site].open.as_mut().filter(|_| is_live) {
            let end = if reply.at.is_finite() {
                reply.at
            } else {
                start.deadline
            };
            let weight = start.requests.count.max(WEIGHT_MIN);
            open.sampled_waits[start.requests.operation]
                .add(weight * (end - start.at).max(0.0), weight);
        }
    }

    fn attempt(&mut self, arrow: ArrowIndex, mut cursor: SampleCursor) -> WalkResult {
        let (graph, operation) = (self.system.graph, cursor.requests.operation);
        let index = graph.arrows[arrow].to;
        cursor.requests = self.system.on_arrow(arrow, cursor.requests);
        let (reply, place) = self.hop(arrow, HopKind::Request, &cursor);
        let (steps, limit) = (
            self.system.flow(index, operation),
            cursor.at + graph.arrows[arrow].call.timeout,
        );
        let inner = SampleCursor {
            requests: self.system.leaving_box(index, cursor.requests),
            place,
            at: reply.at,
            ..cursor
        };
        let reply = match graph.boxes[index].as_cache() {
            _ if !reply.is_success() || steps.is_empty() || cursor.requests.is_count => reply,
            Some(_) if cursor.requests.access == Access::Read => {
                self.read_cache(index, index, steps, inner)?
            }
            _ => {
                let reply = self.take_steps(index, steps, inner)?;
                self.record_wait(index, &inner, reply);
                reply
            }
        };
        let is_ignored = (reply.status == ReplyStatus::Failed || reply.at > limit)
            && self.system.is_optional(index, operation);
        Some(if is_ignored {
            SampledReply::success(reply.at.min(limit))
        } else {
            reply
        })
    }
}
