//! Checks throughput, latency under load and cost with the load model.
//!
//! The workload always comes from the scenario, so a design can't pass by describing a lighter one.

use core::time::Duration;

use kvorum_estimator::{Catalog, HardwareRole, format_quantity};
use kvorum_load_model::{
    BoxLoad, DesignError, LoadResult, MachineTier, SystemDesign, format_latency,
};

use crate::design::{Design, format_duration, load};
use crate::facts::figures::format_count;
use crate::scenario::{ClientOperation, OperationKind, Scenario};
use crate::trial::{ClaimFinding, ClaimStatus, ExampleRun, FaultFootprint};

/// How the fault id of a load run starts. The `script` of such a run is a design file for `kvorum design`.
pub const LOAD_FAULT_PREFIX: &str = "load-";
/// The part of a run, at its end, in which no machine may be overloaded.
const SETTLED_FRACTION: usize = 6;
/// If more than this fraction of an operation's requests fail, fewer than 99% of them meet any latency limit.
const P99_ERROR_RATIO_MAX: f64 = 0.01;
/// The fraction by which floating-point rounding may put an exact fit above the fill limit.
const FILL_ROUNDING_MAX: f64 = 1e-9;

/// The traffic that a design must carry, in requests per second.
#[derive(Clone, Copy, Debug)]
pub(super) struct LoadTarget {
    pub(super) rate: f64,
    pub(super) hot_key: Option<f64>,
}

/// What happens while the peak load runs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum LoadCase {
    Peak,
    ZoneDown,
    /// The traffic doubles for a moment, and then any cache restarts empty.
    Spike,
    HotKey,
    RegionDown,
}

pub(super) fn format_dollars(amount: f64) -> String {
    format!("${}", format_count(amount))
}

pub(super) fn format_request_rate(rate: f64) -> String {
    format!("{} requests per second", format_count(rate))
}

pub(super) fn throughput_sentence(scenario: &Scenario, target: LoadTarget) -> String {
    let share = match scenario.requirements.store_rate {
        Some(_) => format!(
            "Clients answer most requests from memory, so {} reach the store. ",
            format_request_rate(target.rate)
        ),
        None => String::new(),
    };
    format!(
        "{share}The store must keep up with that and meet its latency targets, even while a zone is down. It must also \
         recover by itself after a short spike to twice as much, or after a cache restarts."
    )
}

/// Describes the machine that the checks run and price unless a design names another.
pub(super) fn hardware_sentence(scenario: &Scenario) -> String {
    let inputs = load::scenario_workload(scenario);
    let machine = crate::cost::assumed_hardware(&inputs);
    let memory = format_quantity(machine.memory_bytes, "B");
    let (storage, space) = match machine.role {
        HardwareRole::Store => (
            format!(
                "{memory} of RAM and a {} SSD that sustains {}",
                format_quantity(machine.disk_bytes, "B"),
                format_quantity(machine.disk_bytes_per_second, "B/s")
            ),
            "disks",
        ),
        _ => (
            format!("{memory} of RAM that holds all of the data"),
            "memory",
        ),
    };
    format!(
        "Assume cloud machines of the '{}' type, with {} cores and {storage}. Each costs about {} per month, and handles \
         about {} and {} of network traffic. Each copy of the data takes {:.0}% more space than its raw size, and the \
         data may fill the {space} to at most {:.0}% on average.",
        machine.name,
        machine.cores,
        format_dollars(machine.usd_per_month()),
        format_request_rate(machine.requests_per_second),
        format_quantity(machine.network_bytes_per_second, "B/s"),
        100.0 * (inputs.space_amplification - 1.0),
        100.0 * inputs.disk_fill
    )
}

pub(super) fn hot_key_sentence(target: LoadTarget) -> String {
    let rate = target.hot_key.map(format_request_rate);
    rate.map_or_else(String::new, |rate| {
        format!(
            "The hottest key can get {rate}. The latency targets still apply then, but you can assume that all zones are up."
        )
    })
}

impl LoadCase {
    pub(super) fn name(self, target: LoadTarget) -> String {
        match self {
            Self::Peak => format!(
                "stores the data and serves {}",
                format_request_rate(target.rate)
            ),
            Self::ZoneDown => "keeps up while a zone is down".to_owned(),
            Self::Spike => "recovers from a spike and a cold cache".to_owned(),
            Self::HotKey => format!(
                "serves {} for one key",
                format_request_rate(target.hot_key.unwrap_or_default())
            ),
            Self::RegionDown => "keeps up while a region is down".to_owned(),
        }
    }

    /// Returns the case's id, its description and the length of its run.
    fn id_title_and_duration(self) -> (&'static str, &'static str, &'static str) {
        match self {
            Self::Peak => ("peak", "The peak load runs without failures.", "5s"),
            Self::ZoneDown => ("zone", "A zone goes down at the peak.", "20s"),
            Self::Spike => (
                "spike",
                "Traffic doubles for two seconds, and then any cache restarts.",
                "30s",
            ),
            Self::HotKey => (
                "hot-key",
                "One key gets a large part of the peak load.",
                "5s",
            ),
            Self::RegionDown => ("region", "A region goes down at the peak.", "60s"),
        }
    }

    fn configure_workload(
        self,
        system: &mut SystemDesign,
        target: LoadTarget,
    ) -> Result<(), DesignError> {
        system.set("workload.rate", &format!("{:.0}", target.rate.max(1.0)))?;
        system.set("workload.duration", self.id_title_and_duration().2)?;
        match self {
            Self::Peak => Ok(()),
            Self::ZoneDown => {
                // The simulator's clients avoid dead nodes too, whether or not the design says how.
                if !system.has_section("metadata") {
                    system.add_section("balancer")?;
                }
                system.add_event("2s: fail zone 1")
            }
            Self::Spike => {
                system.add_event("1s..3s: spike 2x")?;
                match system.has_section("cache") {
                    true => system.add_event("5s: restart cache"),
                    false => Ok(()),
                }
            }
            Self::HotKey => {
                let share = (target.hot_key.unwrap_or_default() / target.rate).min(0.99);
                system.set("workload.hotkey", &format!("{:.2}%", 100.0 * share))
            }
            Self::RegionDown => system.add_event("2s: fail region 1"),
        }
    }
}

/// Runs one case, and judges its result with `judge`, which returns whether it passes and why. With an `operation`, the
/// requests of its kind use its consistency level.
fn run_load_case(
    design: &Design,
    target: LoadTarget,
    case: LoadCase,
    operation: Option<&ClientOperation>,
    judge: impl FnOnce(&LoadResult) -> (bool, String),
) -> ClaimFinding {
    let catalog = Catalog::built_in();
    let run = design
        .system_at_scenario_load(catalog)
        .and_then(|mut system| {
            case.configure_workload(&mut system, target)?;
            if let Some(operation) = operation {
                design.apply_operation_consistency(&mut system, operation, target.rate)?;
            }
            if matches!(case, LoadCase::ZoneDown | LoadCase::RegionDown) {
                design.apply_minimum_replicas(&mut system)?;
            }
            Ok((system.run(catalog)?, system))
        });
    let (result, system) = match run {
        Ok(run) => run,
        Err(error) => {
            return ClaimFinding::untested(format!(
                "The load model can't run this design. {error}."
            ));
        }
    };
    let ((passes, why), (id, title, _)) = (judge(&result), case.id_title_and_duration());
    if let Some(reason) = design.free_form_untested_reason().filter(|_| passes) {
        return ClaimFinding::untested(format!("{reason} {why}"));
    }
    let example = ExampleRun {
        fault: format!("{LOAD_FAULT_PREFIX}{id}"),
        title: title.to_owned(),
        why,
        script: system.to_toml(),
        step: None,
        hit: FaultFootprint::default(),
    };
    let status = if passes {
        ClaimStatus::Held
    } else {
        ClaimStatus::Fell
    };
    let mut summary = "This result comes from the load model.".to_owned();
    if let Some(note) = system
        .describe_service_load()
        .filter(|_| case == LoadCase::Peak || !passes)
    {
        summary += &format!(" {note}");
    }
    ClaimFinding::from_one_run(status, &summary, example)
}

/// Withdraws a pass if it relies on an even spread of keys that the design doesn't have.
fn require_even_placement(design: &Design, finding: ClaimFinding) -> ClaimFinding {
    match design.uneven_placement_untested_reason() {
        Some(reason) if finding.status == ClaimStatus::Held => ClaimFinding::untested(reason),
        _ => finding,
    }
}

pub(super) fn test_throughput(design: &Design, target: LoadTarget, case: LoadCase) -> ClaimFinding {
    let finding = run_load_case(design, target, case, None, |result| {
        // A cache that is overloaded passes its requests on to the store.
        let is_overloaded = |load: &BoxLoad| {
            let settled = load.utilization.len() / SETTLED_FRACTION;
            let total: f64 = load.utilization.iter().rev().take(settled).sum();
            load.tier != MachineTier::Cache && total >= settled as f64
        };
        let is_full = result.bottleneck.resource == "space" && result.bottleneck.utilization > 1.0;
        let may_fail_briefly = !matches!(case, LoadCase::Peak | LoadCase::HotKey);
        let has_recovered = result
            .recovery_seconds
            .is_some_and(|it| may_fail_briefly || it == 0.0);
        let passes = has_recovered
            && !result.boxes.iter().any(is_overloaded)
            && !(is_full && case == LoadCase::Peak);
        let fill_max = load::scenario_workload(design.scenario).disk_fill;
        if passes && case == LoadCase::Peak && result.mean_fill > fill_max + FILL_ROUNDING_MAX {
            let [fill, fill_max] = [result.mean_fill, fill_max].map(|it| 100.0 * it);
            let why = format!(
                "The data fills the store nodes to {fill:.1}% on average, and the limit is {fill_max:.0}%. Add nodes, or choose larger ones."
            );
            return (false, why);
        }
        (passes, result.summary().join(" "))
    });
    require_even_placement(design, finding)
}

/// Checks an operation's p99 in each of `cases`. Returns the first failure, or else the last finding.
pub(super) fn test_latency(
    design: &Design,
    target: LoadTarget,
    cases: &[LoadCase],
    operation: &ClientOperation,
    limit: Duration,
) -> ClaimFinding {
    let mut finding = ClaimFinding::untested("No load run tests this requirement.".to_owned());
    for &case in cases {
        finding = run_load_case(design, target, case, Some(operation), |result| {
            judge_latency(result, case, operation, limit)
        });
        if finding.status == ClaimStatus::Fell {
            break;
        }
    }
    require_even_placement(design, finding)
}

fn judge_latency(
    result: &LoadResult,
    case: LoadCase,
    operation: &ClientOperation,
    limit: Duration,
) -> (bool, String) {
    // A p99 describes the steady state, and not the moment of a failover.
    let (metrics, when) = match case {
        LoadCase::Peak | LoadCase::HotKey => (&result.overall, "At p99"),
        _ => (&result.settled, "At p99 after the failover"),
    };
    let (p99_ms, error_ratio) = match operation.kind {
        OperationKind::Read => (metrics.read_p99_ms, metrics.read_error_ratio),
        _ => (metrics.write_p99_ms, metrics.write_error_ratio),
    };
    let (name, limit_text) = (&operation.name, format_duration(limit));
    // A kind of request that is too rare to be sampled shares the queues of the others.
    match p99_ms.or(metrics.p99_ms) {
        Some(p99_ms) if error_ratio <= P99_ERROR_RATIO_MAX => (
            p99_ms < limit.as_secs_f64() * 1e3,
            format!(
                "{when}, {name} takes {}, and the limit is {limit_text}.",
                format_latency(p99_ms)
            ),
        ),
        _ => (
            false,
            format!(
                "{:.0}% of the {name} requests fail, so fewer than 99% are served within {limit_text}.",
                100.0 * error_ratio
            ),
        ),
    }
}

pub(super) fn test_budget(design: &Design, target: LoadTarget, budget: f64) -> ClaimFinding {
    run_load_case(design, target, LoadCase::Peak, None, |result| {
        let cost = result.cost.total_usd;
        (
            cost <= budget,
            format!("The design costs about {} per month.", format_dollars(cost)),
        )
    })
}
