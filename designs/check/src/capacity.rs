//! Decides whether a load run shows enough capacity, and stays within a budget or a limit. A scenario, a challenge and a
//! review each choose the workload and the events, but share these rules.

use kvorum_design::{OptionRange, SystemClaim, SystemGuarantee, format_count, format_dollars};
use kvorum_estimator::Inputs;
use kvorum_load_model::{LoadMetrics, LoadResult, format_latency};
use serde::Deserialize;

/// The fraction of the requests that may fail in a design that counts as available.
pub(crate) const FAILED_RATIO_MAX: f64 = 0.001;
/// If more than this fraction of the requests fail, fewer than 99% of them meet any latency limit.
pub(crate) const P99_ERROR_RATIO_MAX: f64 = 0.01;
/// The fraction by which floating-point rounding may put an exact fit above the fill limit.
const FILL_ROUNDING_MAX: f64 = 1e-9;
/// The factor by which a figure of a failed run can grow without counting as worse, because the model samples.
const NOISE_FACTOR: f64 = 1.05;
const TIME: OptionRange = OptionRange::Time("0s", "10m");
const FRACTION: OptionRange = OptionRange::Fraction("0%", "100%");
const RATE: OptionRange = OptionRange::Rate("1", "1000M");

/// Whether a run passes, and why.
pub type LoadVerdict = (bool, String);

/// What a load run asks of a design.
#[derive(Clone, Copy, Debug)]
pub struct LoadDemand {
    /// Whether the data has to fit. Space doesn't depend on the events, so only one of a design's runs needs this.
    pub includes_space: bool,
    /// Whether the workload can have abusive traffic, so that a limiter's rejections aren't failures.
    pub may_rate_limit: bool,
}

/// Returns the fraction of its disks, or of its memory, that a store may fill on average.
#[must_use]
pub fn fill_ratio_max() -> f64 {
    Inputs::default().disk_fill
}

fn is_full(load: &LoadResult) -> bool {
    load.bottleneck.resource == "space" && load.bottleneck.utilization > 1.0
}

fn lacks_headroom(load: &LoadResult) -> bool {
    load.mean_fill > fill_ratio_max() + FILL_ROUNDING_MAX
}

impl LoadDemand {
    fn failed_ratio(self, metrics: &LoadMetrics) -> f64 {
        metrics.error_ratio - metrics.limited_ratio * f64::from(self.may_rate_limit)
    }

    #[must_use]
    pub fn lacks_space(self, load: &LoadResult) -> bool {
        self.includes_space && (is_full(load) || lacks_headroom(load))
    }

    /// Returns whether the design serves its load by the end of the run, even if an event made it fail for a while.
    fn keeps_up(self, load: &LoadResult) -> bool {
        let is_limiting = self.may_rate_limit && load.overall.limited_ratio > 0.0;
        (load.recovery_seconds.is_some() || is_limiting)
            && self.failed_ratio(&load.settled) <= FAILED_RATIO_MAX
            && !load.is_overloaded()
            && !(self.includes_space && is_full(load))
    }

    /// Checks that the data fits with headroom, and that the design keeps up.
    #[must_use]
    pub fn judge(self, load: &LoadResult) -> LoadVerdict {
        let (keeps_up, busiest) = (self.keeps_up(load), &load.bottleneck.sentence);
        if keeps_up && self.lacks_space(load) {
            let [fill, limit] =
                [load.mean_fill, fill_ratio_max()].map(|it| (1e3 * it).round() / 10.0);
            let why = format!(
                "The data fills the store nodes to {fill}% on average, and the limit is {limit}%, which leaves room for \
                 compaction, growth and a failed node's data. Add nodes, or choose larger ones."
            );
            return (false, why);
        }
        let failed = self.failed_ratio(&load.settled);
        let errors = format!("At the end, {} of the requests fail.", percent(failed));
        let why = match (failed > FAILED_RATIO_MAX, load.bottleneck.utilization > 1.0) {
            (true, true) => format!("{busiest} {errors}"),
            (true, false) => errors,
            _ if load.backlogs.iter().any(|it| it.is_growing) => {
                format!("A backlog keeps growing. {busiest}")
            }
            (false, false) if !keeps_up && load.recovery_seconds.is_none() => {
                "Some requests are still failing or waiting when the run ends.".to_owned()
            }
            _ => busiest.clone(),
        };
        (keeps_up, why)
    }

    /// Gives the same verdict with the run's whole summary, for a reader who sees none of its other figures.
    #[must_use]
    pub fn judge_in_detail(self, load: &LoadResult) -> LoadVerdict {
        match self.judge(load) {
            (false, why) if self.keeps_up(load) => (false, why),
            (passes, _) => {
                // A resource with room to spare doesn't explain a failure.
                let is_unrelated =
                    !passes && !load.is_overloaded() && load.bottleneck.utilization < 1.0;
                (
                    passes,
                    load.summary()[usize::from(is_unrelated)..].join(" "),
                )
            }
        }
    }
}

/// How far a failed load run is from a pass.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct LoadStrain {
    /// The ID of the run's events.
    pub(crate) fault: String,
    /// The ID of the box that is shortest of machines, or `None` if the stores are above their fill limit by even more.
    pub(crate) busiest: Option<String>,
    /// That box's demand over its capacity.
    pub(crate) demand: f64,
    failed_ratio: f64,
    p99_ms: Option<f64>,
    cost_usd: f64,
}

impl LoadStrain {
    pub(crate) fn new(fault: &str, load: &LoadResult) -> Self {
        let (bottleneck, fill) = (&load.bottleneck, load.mean_fill / fill_ratio_max());
        let is_busiest = bottleneck.resource == "space" || bottleneck.utilization > fill;
        Self {
            fault: fault.to_owned(),
            busiest: is_busiest.then(|| bottleneck.id.clone()),
            demand: bottleneck.utilization.max(fill),
            failed_ratio: load.settled.error_ratio,
            p99_ms: load.settled.p99_ms,
            cost_usd: load.cost.total_usd,
        }
    }

    pub(crate) fn costs_more_than(&self, earlier: &Self) -> bool {
        self.cost_usd.round() > earlier.cost_usd.round()
    }

    /// Compares the figures that a claim is about, or else those of capacity, with the same run of an earlier design.
    pub(crate) fn is_worse_than(&self, earlier: &Self, claim: Option<&SystemClaim>) -> bool {
        let has_grown = |now: f64, before: f64| now > before * NOISE_FACTOR;
        let is_worse = match (
            claim.map(|it| it.guarantee),
            self.p99_ms.zip(earlier.p99_ms),
        ) {
            (None, _) => has_grown(self.demand, earlier.demand.max(1.0)),
            // The latency of the requests that get through says little while many fail.
            (Some(SystemGuarantee::Latency(_)), Some((now, before))) => {
                earlier.failed_ratio <= P99_ERROR_RATIO_MAX && has_grown(now, before)
            }
            _ => false,
        };
        let fails_more = has_grown(
            self.failed_ratio,
            earlier.failed_ratio.max(FAILED_RATIO_MAX),
        );
        self.fault == earlier.fault && (is_worse || fails_more)
    }
}

/// Compares a monthly cost with a budget, in the whole US dollars that the user sees.
#[must_use]
pub fn judge_budget(cost_usd: f64, budget_usd: f64) -> LoadVerdict {
    let excess_usd = cost_usd.round() - budget_usd;
    let excess = match excess_usd > 0.0 {
        true => format!(", which is {} over the budget", format_dollars(excess_usd)),
        false => String::new(),
    };
    let why = format!(
        "The design costs {} per month{excess}.",
        format_dollars(cost_usd)
    );
    (excess_usd <= 0.0, why)
}

/// A figure of a load run that can have a limit.
#[derive(Clone, Copy, Debug, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum LoadMeasure {
    Errors,
    Median,
    P99,
    Recovery,
    Utilization,
    Throughput,
    Backlog,
}

impl LoadMeasure {
    /// Checks that the run stays within `limit`. An error says why that can't be decided.
    pub fn judge(
        self,
        load: &LoadResult,
        demand: LoadDemand,
        limit: &str,
    ) -> Result<LoadVerdict, String> {
        let (overall, bottleneck) = (&load.overall, &load.bottleneck);
        let latency = |name: &str, milliseconds: Option<f64>| {
            let milliseconds = milliseconds.ok_or("No request was answered.")?;
            let why = format!("The {name} latency is {}.", format_latency(milliseconds));
            Ok((milliseconds < 1e3 * TIME.parse(limit)?, why))
        };
        let failed = demand.failed_ratio(overall);
        let errors = format!("{} of the requests fail", percent(failed));
        Ok(match self {
            Self::Median => return latency("median", overall.p50_ms),
            Self::P99 if failed > P99_ERROR_RATIO_MAX => (
                false,
                format!("{errors}, so fewer than 99% are served within {limit}."),
            ),
            Self::P99 => return latency("p99", overall.p99_ms),
            Self::Errors => (failed <= FRACTION.parse(limit)?, errors + "."),
            Self::Recovery => match load.recovery_seconds {
                Some(0.0) => (true, "No errors are visible.".to_owned()),
                Some(seconds) => (
                    seconds <= TIME.parse(limit)?,
                    format!("The errors stop after {seconds:.1} s."),
                ),
                None => {
                    let reason = match bottleneck.utilization > 1.0 {
                        true => bottleneck.sentence.as_str(),
                        false => {
                            "No machine is overloaded, so look for requests that still go to one that has failed."
                        }
                    };
                    (false, format!("The errors never stop. {reason}"))
                }
            },
            Self::Utilization => (
                bottleneck.utilization <= FRACTION.parse(limit)?,
                bottleneck.sentence.clone(),
            ),
            Self::Throughput => (
                overall.throughput >= RATE.parse(limit)?,
                format!("{} succeed per second.", format_count(overall.throughput)),
            ),
            Self::Backlog => {
                let backlogs = load.backlogs.iter().filter(|it| it.peak > 0.0);
                let ends = backlogs.map(|it| it.drained_seconds.unwrap_or(f64::INFINITY));
                let last = ends.fold(0.0, f64::max);
                let why = match last {
                    0.0 => "No backlog builds up.".to_owned(),
                    f64::INFINITY => "Messages are still waiting when the run ends.".to_owned(),
                    _ => format!("The backlog is gone after {last:.0} s."),
                };
                (last <= TIME.parse(limit)?, why)
            }
        })
    }
}

fn percent(ratio: f64) -> String {
    match 100.0 * ratio {
        ..=0.0 => "0%".to_owned(),
        percent @ ..1.0 => format!("{percent:.2}%"),
        percent => format!("{percent:.1}%"),
    }
}

#[cfg(test)]
mod tests {
    use super::{LoadStrain, judge_budget};

    impl LoadStrain {
        pub(crate) fn with_demand(demand: f64) -> Self {
            Self {
                fault: "peak".to_owned(),
                busiest: None,
                demand,
                failed_ratio: 0.0,
                p99_ms: None,
                cost_usd: 0.0,
            }
        }
    }

    #[test]
    fn a_run_is_worse_if_it_is_further_over_capacity_or_more_requests_fail() {
        let before = LoadStrain::with_demand(1.02);
        let is_worse = |demand| LoadStrain::with_demand(demand).is_worse_than(&before, None);
        assert_eq!([0.9, 1.03, 1.27].map(is_worse), [false, false, true]);
        let failing = LoadStrain {
            failed_ratio: 0.1,
            ..before.clone()
        };
        assert!(failing.is_worse_than(&before, None) && !before.is_worse_than(&failing, None));
    }

    #[test]
    fn a_budget_counts_whole_dollars_and_names_any_excess() {
        let (passes, why) = judge_budget(18_240.0, 18_000.0);
        assert!(!passes && why.contains("$240 over"), "{why}");
        for cost_usd in [18_000.0, 18_000.4] {
            let (passes, why) = judge_budget(cost_usd, 18_000.0);
            assert!(passes && !why.contains("over"), "{why}");
        }
    }
}
