//! The result of a load run.

use kvorum_design::{BoxBehavior, GraphBox};
use kvorum_estimator::format_quantity;
use serde::Serialize;

use crate::cost::MonthlyCost;
use crate::recorder::SETTLED_WINDOWS;

/// What a load run measured.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[non_exhaustive]
pub struct LoadResult {
    /// The averages and percentiles of the whole run.
    pub overall: LoadMetrics,
    /// The same figures for the last sixth of the run, which shows the state that the system settles in after its events.
    pub settled: LoadMetrics,
    /// The same figures for consecutive windows of equal length.
    pub timeline: Vec<LoadMetrics>,
    /// The figures of each operation that some client can send.
    pub operations: Vec<OperationLoad>,
    /// The faults and spikes.
    pub events: Vec<TimelineEvent>,
    /// The load on each box in each region, followed by that box's zones. Clients have no entry.
    pub boxes: Vec<BoxLoad>,
    /// The messages that wait for each consumer.
    pub backlogs: Vec<BacklogLoad>,
    /// The dashed calls that fail.
    #[doc(hidden)]
    #[serde(skip)]
    pub dropped: Vec<DroppedCalls>,
    /// The resource that runs out first.
    pub bottleneck: Bottleneck,
    /// The fraction of the fullest store's disk space, or memory, that the data fills on average.
    #[serde(skip)]
    pub mean_fill: f64,
    /// The time from the first event until the errors stop. It is 0 without errors, and `None` if they never stop.
    pub recovery_seconds: Option<f64>,
    /// If a region with asynchronous replication failed, the acknowledged writes that no other region had received.
    pub unreplicated_writes: Option<f64>,
    /// The average number of messages to and from replicas, before any event.
    pub messages_per_request: f64,
    /// The monthly cost.
    pub cost: MonthlyCost,
    /// Further findings, and what the figures leave out.
    pub notes: Vec<String>,
}

/// The calls of one operation that fail on a dashed arrow.
#[derive(Clone, Debug, PartialEq)]
#[non_exhaustive]
pub struct DroppedCalls {
    /// The operation's name.
    pub operation: String,
    /// The ID of the caller.
    pub from: String,
    /// The ID of the target.
    pub to: String,
    /// Both boxes by their labels.
    pub(crate) path: String,
    /// The number of calls in the whole run.
    pub count: f64,
}

pub(crate) fn name_path(from: &GraphBox, to: &GraphBox) -> String {
    format!("from '{}' to '{}'", from.name(), to.name())
}

impl DroppedCalls {
    /// Describes the loss in a sentence.
    #[must_use]
    pub fn describe(&self) -> String {
        format!(
            "About {} asynchronous {} calls {} are dropped.",
            format_quantity(self.count, "").replace(' ', ""),
            self.operation,
            self.path
        )
    }
}

/// What the clients of one operation experienced. An operation without any traffic still has latencies and error ratios.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[non_exhaustive]
pub struct OperationLoad {
    /// The operation's name.
    pub name: String,
    /// The figures of the whole run.
    pub overall: LoadMetrics,
    /// The figures of the last sixth of the run.
    pub settled: LoadMetrics,
}

/// The messages that a queue, a change stream or a write-behind cache holds for one consumer.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[non_exhaustive]
pub struct BacklogLoad {
    /// The ID of the box that holds the messages.
    pub id: String,
    /// The ID of the box that gets them.
    pub consumer: String,
    /// Both boxes by their labels, as the rest of a summary names them.
    #[serde(skip)]
    pub(crate) path: String,
    /// The most messages that waited.
    pub peak: f64,
    /// The time that the consumer needs for that many messages, at the highest rate that it reached, and to fill a batch.
    #[serde(skip)]
    pub wait_seconds: f64,
    /// The age of the oldest message that waited.
    #[serde(skip)]
    pub(crate) age_seconds: f64,
    /// The messages that wait when the run ends.
    pub last: f64,
    /// Whether the backlog grows during the last sixth of the run.
    pub is_growing: bool,
    /// Whether messages outlive the retention when the run ends.
    #[serde(skip)]
    pub(crate) is_expiring: bool,
    /// The time by which the backlog is gone, if there was one and it drained.
    pub drained_seconds: Option<f64>,
    /// The acknowledged messages that will never be processed.
    pub lost: f64,
}

impl BacklogLoad {
    fn describe(&self) -> Vec<String> {
        let [peak, last, lost] =
            [self.peak, self.last, self.lost].map(|it| format_quantity(it, "").replace(' ', ""));
        let path = &self.path;
        let mut size = match self.drained_seconds {
            Some(seconds) => format!(
                "The backlog {path} grows to {peak} messages, and has drained {seconds:.1} s into the run."
            ),
            None if self.is_growing => format!(
                "The backlog {path} has {last} messages when the run ends, and is still growing."
            ),
            None => format!(
                "The backlog {path} grows to {peak} messages, and still has {last} when the run ends."
            ),
        };
        if self.age_seconds >= 1.0 {
            size += &format!(" Its oldest message waits about {:.0} s.", self.age_seconds);
        }
        let loss = (self.lost > 0.0)
            .then(|| format!("About {lost} acknowledged messages {path} are lost."));
        (self.peak > 0.0)
            .then_some(size)
            .into_iter()
            .chain(loss)
            .collect()
    }
}

/// What clients experienced during some period.
///
/// A latency includes all retries. Requests that timed out are counted, and those that were rejected at once are not.
/// It is `None` if that leaves no requests.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[non_exhaustive]
pub struct LoadMetrics {
    /// The end of the period, in seconds from the start of the run.
    pub end_seconds: f64,
    /// New requests per second.
    pub offered: f64,
    /// Successful requests per second.
    pub throughput: f64,
    /// Retries per second.
    pub retries: f64,
    /// The fraction of the finished requests that failed.
    pub error_ratio: f64,
    /// The part of that fraction that a limiter rejected.
    pub limited_ratio: f64,
    /// The fraction of the finished reads that failed.
    pub read_error_ratio: f64,
    /// The fraction of the finished writes that failed.
    pub write_error_ratio: f64,
    /// The mean latency, in milliseconds.
    pub mean_ms: Option<f64>,
    /// The median latency, in milliseconds.
    pub p50_ms: Option<f64>,
    /// The 99th percentile of the latency, in milliseconds.
    pub p99_ms: Option<f64>,
    /// The 99th percentile of the reads alone, in milliseconds.
    pub read_p99_ms: Option<f64>,
    /// The 99th percentile of the writes alone, in milliseconds.
    pub write_p99_ms: Option<f64>,
    /// The fraction of reads that the cache served, if there is a cache.
    pub hit_ratio: Option<f64>,
}

/// An event, for marking on a chart.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[non_exhaustive]
pub struct TimelineEvent {
    /// What happens, such as `fail zone 1`.
    pub text: String,
    /// The time at which it starts.
    pub start_seconds: f64,
    /// The time at which it ends, or the end of the run.
    pub end_seconds: f64,
}

/// A set of machines with the same job.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "lowercase")]
#[non_exhaustive]
pub enum MachineTier {
    /// The stateless servers between the clients and the store.
    Coordinator,
    /// The cache nodes.
    Cache,
    /// The nodes that hold the replicas.
    Store,
    /// Stateless application servers.
    Service,
    /// The servers of a rate limiter.
    Limiter,
    /// The brokers of a queue.
    Queue,
    /// The servers that process messages.
    Worker,
    /// A load balancer or a directory, which has no machines of its own.
    Balancer,
}

impl MachineTier {
    /// Returns the name of one of the machines, such as `cache node`.
    #[must_use]
    pub fn machine_name(self) -> &'static str {
        self.names().0
    }

    /// Returns the name of one machine, and that of the machines' line in the bill.
    pub(crate) fn names(self) -> (&'static str, &'static str) {
        match self {
            Self::Coordinator => ("coordinator", "Coordinators"),
            Self::Cache => ("cache node", "Cache nodes"),
            Self::Store => ("store node", "Store nodes"),
            Self::Service => ("server", "Servers"),
            Self::Limiter => ("limiter", "Limiters"),
            Self::Queue => ("broker", "Brokers"),
            Self::Worker => ("worker", "Workers"),
            Self::Balancer => ("balancer", "Load balancer"),
        }
    }

    pub(crate) fn of_box(each: &GraphBox) -> Self {
        match &each.behavior {
            BoxBehavior::Service(it) if it.coordinates => Self::Coordinator,
            BoxBehavior::Service(_) | BoxBehavior::Client(_) => Self::Service,
            BoxBehavior::Balancer(_) => Self::Balancer,
            BoxBehavior::Limiter(_) => Self::Limiter,
            BoxBehavior::Cache(_) => Self::Cache,
            BoxBehavior::Queue(_) => Self::Queue,
            BoxBehavior::Worker(_) => Self::Worker,
            BoxBehavior::Store(_) => Self::Store,
        }
    }
}

/// The load on some machines, with one value per window. Utilization is demand over capacity, so it can exceed 1.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[non_exhaustive]
pub struct BoxLoad {
    /// The box's ID.
    pub id: String,
    /// The machines' job.
    pub tier: MachineTier,
    /// The region, counted from 1.
    pub region: usize,
    /// The zone, counted from 1, or `None` for the whole region.
    pub zone: Option<usize>,
    /// The number of machines when the run ends. It is 0 for a managed service or an in-process cache.
    pub machines: usize,
    /// The requests or messages that the box accepts per second.
    pub throughput: Vec<f64>,
    /// The utilization of the busiest machine's busiest resource.
    pub utilization: Vec<f64>,
    /// The average of that figure over all the machines.
    pub mean_utilization: Vec<f64>,
    /// The number of requests in the longest queue, or of messages in the box's longest backlog.
    pub queue: Vec<f64>,
}

/// The resource with the highest utilization at any time in a run.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[non_exhaustive]
pub struct Bottleneck {
    /// The ID of the box that has the resource.
    pub id: String,
    /// The machines that have the resource.
    pub tier: MachineTier,
    /// `CPU`, `disk`, `network`, `space`, `concurrency`, a product's `quota`, `key` for the throughput of one key or
    /// partition, or `order` for that of one key's messages.
    pub resource: &'static str,
    /// Demand over capacity.
    pub utilization: f64,
    /// A description for the user.
    pub sentence: String,
}

impl LoadResult {
    /// Returns whether, in the last sixth of the run, a backlog grows or a box has more work than it can do. An overloaded
    /// cache doesn't count, because it passes its requests on.
    #[must_use]
    pub fn is_overloaded(&self) -> bool {
        let is_busy = |it: &BoxLoad| {
            it.utilization
                .iter()
                .skip(SETTLED_WINDOWS.start)
                .sum::<f64>()
                >= SETTLED_WINDOWS.len() as f64
        };
        self.backlogs
            .iter()
            .any(|it| it.is_growing || it.is_expiring)
            || self
                .boxes
                .iter()
                .any(|it| it.tier != MachineTier::Cache && is_busy(it))
    }

    /// Describes the bottleneck, the latency, the errors and any lost writes, in a sentence or two each.
    #[must_use]
    pub fn summary(&self) -> Vec<String> {
        let mut lines = vec![self.bottleneck.sentence.clone()];
        if let (Some(p50), Some(p99)) = (self.overall.p50_ms, self.overall.p99_ms) {
            let worst = self
                .timeline
                .iter()
                .filter_map(|window| window.p99_ms)
                .fold(p99, f64::max);
            let peak = match !self.events.is_empty() && worst > 2.0 * p99 {
                true => format!(" At its worst, p99 reaches {}.", format_latency(worst)),
                false => String::new(),
            };
            let span = match self.events.is_empty() {
                true => "",
                false => " over the whole run",
            };
            lines.push(format!(
                "The median latency is {}, and p99 is {}{span}.{peak}",
                format_latency(p50),
                format_latency(p99)
            ));
        }
        let failed = match self.overall.error_ratio * 100.0 {
            0.0 => "No requests fail".to_owned(),
            ..0.1 => "Fewer than 0.1% of the requests fail".to_owned(),
            percent => format!("{percent:.1}% of the requests fail"),
        };
        let unanswered = 1.0 - self.overall.throughput / self.overall.offered;
        lines.push(match self.recovery_seconds {
            None if self.overall.error_ratio < 0.001 && unanswered > 0.001 => format!(
                "{:.1}% of the requests are still waiting or retrying when the run ends.",
                100.0 * unanswered
            ),
            None => format!("{failed}, and requests are still failing when the run ends."),
            Some(0.0) => format!("{failed}."),
            Some(seconds) => {
                format!("{failed}. The errors stop {seconds:.1} s after the first event.")
            }
        });
        if self.overall.limited_ratio > 0.0 {
            lines.push(format!(
                "Rate limiting causes {:.0}% of those failures.",
                100.0 * self.overall.limited_ratio / self.overall.error_ratio
            ));
        }
        lines.extend(self.backlogs.iter().flat_map(BacklogLoad::describe));
        lines.extend(self.dropped.iter().map(DroppedCalls::describe));
        let is_overloaded = |load: &BoxLoad| {
            load.tier != MachineTier::Cache && load.utilization.last() > Some(&1.0)
        };
        if self.recovery_seconds.is_some() && self.boxes.iter().any(is_overloaded) {
            lines.push("Some nodes are still overloaded when the run ends, so a longer run may have more errors.".to_owned());
        }
        if let Some(writes) = self.unreplicated_writes.filter(|writes| *writes >= 1.0) {
            lines.push(format!("About {writes:.0} acknowledged writes had not left the region when it failed. Destroying the region would lose them."));
        }
        lines
    }
}

/// Formats a latency that is given in milliseconds, such as `1.4 ms`, `85 ms` or `2.0 s`.
#[must_use]
pub fn format_latency(milliseconds: f64) -> String {
    match milliseconds {
        ..10.0 => format!("{milliseconds:.1} ms"),
        10.0..990.0 => format!("{milliseconds:.0} ms"),
        _ => format!("{:.1} s", milliseconds / 1e3),
    }
}
