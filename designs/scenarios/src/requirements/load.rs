//! Sets up a scenario's load runs, for the judge to check their throughput, latency and cost.
//!
//! The workload always comes from the scenario, so a design can't pass by describing a lighter one.

use core::cell::Cell;

use kvorum_design::{BalancerRole, BehaviorKind, BoxBehavior, DesignGraph, DrawingError, GraphBox};
use kvorum_design_check::{
    CheckResult, ClaimVerdict, FaultClass, LoadDemand, LoadVerdict, RunDifference,
    describe_shortage, fill_ratio_max, judge_availability, judge_background_work, judge_budget,
    judge_latency, judge_load_run,
};
use kvorum_estimator::{Catalog, HardwareRole, format_quantity};
use kvorum_load_model::run_or_reuse;
use kvorum_load_model::{LoadResult, SERVICE_SECTIONS};

use crate::design::{Design, load};
use crate::figures::format_count;
use crate::scenario::Scenario;

/// The traffic that a design must carry, in requests per second.
#[derive(Clone, Copy, Debug)]
pub(super) struct LoadTarget {
    pub(super) rate: f64,
    pub(super) hot_key: Option<f64>,
}

/// What happens while the peak load runs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LoadCase {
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

pub fn format_request_rate(rate: f64) -> String {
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
    let machine = load::assumed_hardware(&inputs);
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
            format!(
                "{memory} of RAM that holds all of the data (a design that syncs its writes also uses a disk that sustains {}, \
                 and one with SSTables handles only {})",
                format_quantity(machine.disk_bytes_per_second, "B/s"),
                format_request_rate(
                    Catalog::built_in()
                        .default_hardware(HardwareRole::Store)
                        .requests_per_second
                )
            ),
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
        100.0 * fill_ratio_max()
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

    /// Returns the case's fault in the table, or `None` if it only changes the traffic.
    pub(super) fn fault(self) -> Option<FaultClass> {
        match self {
            Self::Peak => Some(FaultClass::Quiet),
            Self::ZoneDown => Some(FaultClass::Zone),
            Self::RegionDown => Some(FaultClass::RegionLoss),
            Self::Spike | Self::HotKey => None,
        }
    }

    /// Returns the case's id, its description and the length of its run.
    fn id_title_and_duration(self) -> (&'static str, &'static str, &'static str) {
        match self {
            Self::Peak => ("peak", "The peak load runs with every machine up.", "5s"),
            Self::ZoneDown => ("zone", "A zone goes down at the peak.", "20s"),
            Self::Spike => (
                "spike",
                "Traffic doubles for two seconds, and then any cache restarts.",
                "30s",
            ),
            Self::HotKey => (
                "hot-key",
                "One key gets far more of the peak load than any other.",
                "5s",
            ),
            Self::RegionDown => ("region", "A region goes down at the peak.", "60s"),
        }
    }

    /// Returns the design's graph with this case's workload and events.
    fn configure(self, design: &Design, target: LoadTarget) -> Result<DesignGraph, DrawingError> {
        let mut graph = design.graph_at_scenario_load()?;
        if self == Self::ZoneDown {
            graph = with_health_checks(&graph).unwrap_or(graph);
        }
        let has_cache = !graph.boxes_of_kind(BehaviorKind::Cache).is_empty();
        let mut drawing = graph.drawing;
        let mut set = |name: &str, value| drawing.workload.insert(name.to_owned(), value);
        set("rate", format!("{:.0}", target.rate.max(1.0)));
        set("duration", self.id_title_and_duration().2.to_owned());
        let events: &[&str] = match self {
            Self::Peak => &[],
            Self::ZoneDown => &["2s: fail zone 1"],
            Self::Spike if has_cache => &["1s..3s: spike 2x", "5s: restart cache"],
            Self::Spike => &["1s..3s: spike 2x"],
            Self::HotKey => {
                let share = (target.hot_key.unwrap_or_default() / target.rate).min(0.99);
                set("hotkey", format!("{:.2}%", 100.0 * share));
                &[]
            }
            Self::RegionDown => &["2s: fail region 1"],
        };
        drawing.events = events.iter().map(|&it| it.to_owned()).collect();
        drawing.read()
    }
}

const HEALTH_CHECKS_ID: &str = "health-checks";

/// Puts a load balancer in front of the clients' one target, if the design has none. The simulator's clients avoid dead
/// nodes too, whether or not the design says how.
pub fn with_health_checks(graph: &DesignGraph) -> Option<DesignGraph> {
    let kind = |index: usize| graph.boxes[index].kind();
    let entries =
        Vec::from_iter(graph.arrows.iter().filter(|it| {
            kind(it.from) == BehaviorKind::Client && kind(it.to) != BehaviorKind::Cache
        }));
    let first = entries.first()?;
    if !graph.boxes_of_kind(BehaviorKind::Balancer).is_empty()
        || entries.iter().any(|it| it.to != first.to)
    {
        return None;
    }
    let (mut drawing, target) = (graph.drawing.clone(), &graph.boxes[first.to]);
    drawing.add_box(
        HEALTH_CHECKS_ID,
        "balancer",
        &[
            ("zones", &target.common.zones.to_string()),
            ("timeout", &format!("{}s", first.call.timeout)),
        ],
    );
    for entry in entries {
        let mut onward = drawing.arrows[entry.drawn].clone();
        onward
            .settings
            .retain(|name, _| matches!(name.as_str(), "read" | "write" | "label" | "operations"));
        HEALTH_CHECKS_ID.clone_into(&mut onward.from);
        let inward = &mut drawing.arrows[entry.drawn];
        inward
            .settings
            .retain(|name, _| name != "read" && name != "write");
        HEALTH_CHECKS_ID.clone_into(&mut inward.to);
        if !drawing.arrows.contains(&onward) {
            drawing.arrows.push(onward);
        }
    }
    drawing.read().ok()
}

fn run_load_case(
    design: &Design,
    target: LoadTarget,
    case: LoadCase,
    judge: &dyn Fn(&DesignGraph, &LoadResult) -> LoadVerdict,
) -> CheckResult {
    let graph = match case.configure(design, target) {
        Ok(graph) => graph,
        Err(error) => {
            return CheckResult::untested(&format!(
                "The load model can't run this design. {error}."
            ));
        }
    };
    let (id, title, _) = case.id_title_and_duration();
    let mut result = judge_load_run(&graph, Catalog::built_in(), [id, title], &|it| {
        judge(&graph, it)
    });
    if result.status == ClaimVerdict::Fails && graph.find_box(HEALTH_CHECKS_ID).is_some() {
        let added = RunDifference::AddedBalancer(HEALTH_CHECKS_ID.to_owned());
        result.account.differences.push(added);
    }
    let has_services = graph.boxes.iter().any(|each| {
        SERVICE_SECTIONS
            .iter()
            .any(|it| each.settings.contains_key(*it))
    });
    if has_services
        && (case == LoadCase::Peak || result.status == ClaimVerdict::Fails)
        && let Ok(run) = run_or_reuse(&graph, Catalog::built_in())
    {
        result.account.caveats.extend(run.notes);
    }
    result
}

pub(super) fn test_throughput(design: &Design, target: LoadTarget, case: LoadCase) -> CheckResult {
    let demand = LoadDemand {
        includes_space: case == LoadCase::Peak,
        may_rate_limit: false,
    };
    let shortage = Cell::new(None);
    let result = run_load_case(design, target, case, &|graph, load| {
        shortage.set(describe_shortage(graph, load, demand));
        demand.judge_in_detail(load)
    });
    result.with_symptom(shortage.take())
}

/// Checks an operation's p99 in each of `cases`. Returns the first finding that isn't a pass, or else the last one.
pub(super) fn test_latency(
    design: &Design,
    target: LoadTarget,
    cases: &[LoadCase],
    operation: usize,
    limit: f64,
) -> CheckResult {
    let mut finding = CheckResult::untested("No load run tests this requirement.");
    for &case in cases {
        let name = &design.scenario.operations[operation].name;
        finding = run_load_case(design, target, case, &|_, result| match (
            result.operations.iter().find(|it| it.name == *name),
            case,
        ) {
            (None, _) => (false, format!("No client can send a {name} request.")),
            (Some(it), LoadCase::Peak | LoadCase::HotKey) => {
                judge_latency(name, &it.overall, "", limit)
            }
            // A p99 describes the steady state, and not the moment of a failover.
            (Some(it), _) => judge_latency(name, &it.settled, " after the failover", limit),
        });
        if finding.status != ClaimVerdict::Holds {
            break;
        }
    }
    finding
}

/// Returns the first of `cases` that ends while requests of the `operations` still fail.
pub(super) fn find_rejections(
    design: &Design,
    target: LoadTarget,
    cases: &[LoadCase],
    operations: &[&str],
) -> Option<CheckResult> {
    let mut results = cases.iter().map(|&case| {
        let when = match case {
            LoadCase::Peak => "",
            _ => " after the failover",
        };
        run_load_case(design, target, case, &|_, result| {
            let named = result.operations.iter();
            let named = named.filter(|it| operations.contains(&it.name.as_str()));
            let mut verdicts = named.map(|it| judge_availability(&it.name, &it.settled, when));
            match (verdicts.find(|it| !it.0), &result.bottleneck) {
                (None, _) => (true, String::new()),
                (Some((_, why)), busiest) if busiest.utilization > 1.0 => {
                    (false, format!("{why} {}", busiest.sentence))
                }
                (Some(failure), _) => failure,
            }
        })
    });
    results.find(|it| it.status == ClaimVerdict::Fails)
}

pub(super) fn test_background_work(design: &Design, target: LoadTarget, name: &str) -> CheckResult {
    run_load_case(design, target, LoadCase::Peak, &|graph, result| {
        judge_background_work(graph, result, name)
    })
}

pub(super) fn test_budget(design: &Design, target: LoadTarget, budget: f64) -> CheckResult {
    let is_existing = |each: &GraphBox| {
        design.scenario.requirements.existing_servers
            && match &each.behavior {
                // A coordinator does part of the store's work.
                BoxBehavior::Service(service) => !service.coordinates,
                _ => matches!(each.kind(), BehaviorKind::Balancer | BehaviorKind::Worker),
            }
    };
    let bill = Cell::new(None);
    let result = run_load_case(design, target, LoadCase::Peak, &|graph, result| {
        let existing = result.cost.items.iter().filter(|item| {
            let mut boxes = graph.boxes.iter();
            boxes.any(|it| item.id.as_ref() == Some(&it.id) && is_existing(it))
        });
        let excluded: f64 = existing.map(|it| it.usd).sum();
        let cost_usd = result.cost.total_usd - excluded;
        let (passes, mut why) = judge_budget(cost_usd, budget);
        let cost = kvorum_design::format_dollars(cost_usd);
        bill.set(Some(format!("the design costs {cost} per month")));
        let traffic = result.cost.items.iter().filter(|it| it.id.is_none());
        let traffic_usd: f64 = traffic.map(|it| it.usd).sum();
        if traffic_usd >= 1.0 {
            why += &format!(
                " Of that bill, {} is for network traffic.",
                format_dollars(traffic_usd)
            );
        }
        if excluded > 0.0 {
            why += &format!(
                " The bill leaves out about {} for the stateless servers and balancers, which already exist.",
                format_dollars(excluded)
            );
        }
        let is_directory = |each: &&GraphBox| matches!(&each.behavior, BoxBehavior::Balancer(it) if it.role != BalancerRole::Proxy);
        for directory in graph.boxes.iter().filter(is_directory) {
            why += &format!(
                " Kvorum has no price for \"{}\", so the bill leaves it out.",
                directory.name()
            );
        }
        (passes, why)
    });
    result.with_symptom(bill.take())
}
