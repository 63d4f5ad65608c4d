//! Finds the resource that runs out first, and describes it.

use kvorum_design::{BehaviorKind, BoxIndex, ManagedStore, format_count};
use kvorum_estimator::format_quantity;

use crate::backlog::Backlogs;
use crate::gate::{GateLimit, RateGate};
use crate::pool::{Access, RESOURCES};
use crate::recorder::LoadWindow;
use crate::result::{Bottleneck, LoadMetrics, MachineTier};
use crate::system::LoadSystem;

/// The nodes count as equally full if none stores more than this multiple of the average.
const EVEN_STORAGE_FACTOR_MAX: f64 = 1.01;
/// A machine is a hot spot if its utilization exceeds its box's average by this factor.
const HOT_SPOT_FACTOR: f64 = 1.75;
/// The hottest key is to blame for a hot spot if it causes at least this fraction of the machine's load.
const HOT_KEY_FRACTION_MIN: f64 = 0.25;
/// The utilization from which a resource counts as saturated. A consumer stops just short of 1.
const SATURATED_MIN: f64 = 0.95;
/// A timeout is to blame if it cuts off this fraction of an arrow's calls while nothing is saturated.
const LATE_FRACTION_MIN: f64 = 0.05;
/// The highest utilization that is written as a percentage.
const PERCENTAGE_UTILIZATION_MAX: f64 = 1000.0;

/// Returns the bottleneck. `growing` has the backlogs if one keeps growing, in which case no machine shows an overload.
pub(crate) fn find_bottleneck(
    system: &LoadSystem<'_>,
    windows: &[LoadWindow],
    timeline: &[LoadMetrics],
    growing: Option<&Backlogs>,
) -> Bottleneck {
    let is_behind = growing.is_some();
    let reached = || system.reached_boxes().map(|it| it.0);
    let worst = |a: Bottleneck, b: Bottleneck| if b.utilization > a.utilization { b } else { a };
    let machines =
        reached().filter_map(|it| busiest_machine(system, it, windows, timeline, is_behind));
    let peaks = Vec::from_iter(
        system
            .gates
            .iter()
            .enumerate()
            .filter(|it| system.boxes[it.1.owner].is_reached)
            .map(|(at, gate)| {
                (
                    gate,
                    windows.iter().map(|it| it.gates[at]).fold(0.0, f64::max),
                )
            }),
    );
    let mut busiest = machines
        .chain(
            peaks
                .iter()
                .filter_map(|it| describe_gate(system, it.0, it.1, is_behind)),
        )
        .reduce(worst)
        .unwrap_or_else(|| {
            describe(
                system,
                reached().next().unwrap_or(0),
                RESOURCES[0],
                0.0,
                "No box on the requests' path has a limit in this model.".to_owned(),
            )
        });
    if busiest.utilization < SATURATED_MIN {
        if let Some(cause) =
            describe_timeout(system).or_else(|| describe_rejections(system, &peaks))
        {
            busiest.sentence = format!("{cause} {}", busiest.sentence);
        } else if let Some(order) = growing
            .and_then(|it| ordered_key(system, it).or_else(|| too_few_partitions(system, it)))
        {
            busiest = order;
        }
    }
    let fullest = reached()
        .filter_map(|it| fullest_node(system, it))
        .reduce(worst);
    fullest
        .filter(|it| it.utilization > busiest.utilization.min(1.0))
        .unwrap_or(busiest)
}

fn describe(
    system: &LoadSystem<'_>,
    index: BoxIndex,
    resource: &'static str,
    utilization: f64,
    sentence: String,
) -> Bottleneck {
    let each = &system.graph.boxes[index];
    Bottleneck {
        id: each.id.clone(),
        tier: MachineTier::of_box(each),
        resource,
        utilization,
        sentence,
    }
}

/// Returns the name of one of a box's machines, such as `store node` or `server in 'api'`. `ending` follows the noun.
fn machine_name(system: &LoadSystem<'_>, index: BoxIndex, ending: &str) -> String {
    let each = &system.graph.boxes[index];
    match MachineTier::of_box(each).machine_name() {
        noun if noun.split(' ').next() == Some(each.name()) => format!("{noun}{ending}"),
        noun => format!("{noun}{ending} in '{}'", each.name()),
    }
}

fn verdict(subject: &str, utilization: f64, is_behind: bool) -> String {
    let percent = utilization * 100.0;
    match utilization > 1.0 {
        true if utilization > PERCENTAGE_UTILIZATION_MAX => format!(
            "The bottleneck is {subject}, where demand is more than 1,000 times the capacity."
        ),
        true => {
            format!("The bottleneck is {subject}, where demand reaches {percent:.0}% of capacity.")
        }
        false if is_behind && utilization > SATURATED_MIN => {
            format!("The bottleneck is {subject}, which runs at {percent:.0}% utilization.")
        }
        false => format!(
            "The first bottleneck would be {subject}, which peaks at {percent:.0}% utilization."
        ),
    }
}

fn busiest_machine(
    system: &LoadSystem<'_>,
    index: BoxIndex,
    windows: &[LoadWindow],
    timeline: &[LoadMetrics],
    is_behind: bool,
) -> Option<Bottleneck> {
    system.boxes[index].hardware.as_ref()?;
    let mut highest = (-1.0, 0, 0, 0);
    for (time, window) in windows.iter().enumerate() {
        for pool in system.boxes[index].pools.clone() {
            for (resource, utilization) in window.pools[pool].utilization.into_iter().enumerate() {
                if utilization > highest.0 {
                    highest = (utilization, time, pool, resource);
                }
            }
        }
    }
    let (utilization, time, pool, resource) = highest;
    let (pool, resource, machine) = (
        &system.pools[pool],
        RESOURCES[resource],
        machine_name(system, index, ""),
    );
    let (each, mean) = (
        &system.graph.boxes[index],
        windows[time].mean_utilization(system, &system.site(index, pool.location.region).pools),
    );
    let is_hot_spot = utilization > HOT_SPOT_FACTOR * mean;
    let copies = each.as_store().map_or(1, |it| it.replication) as f64;
    let other_keys =
        (system.boxes[index].fullest_node_fraction / copies).max(1.0 / each.machines.nodes as f64);
    let hot_key = system.buckets[0].popularity;
    let mut place = match is_hot_spot {
        true if pool.has_hot_key
            && pool.named.is_none()
            && system.boxes[index]
                .demands
                .iter()
                .any(|it| !it.placed.is_empty()) =>
        {
            format!("the {machine} with a hot partition")
        }
        true if pool.has_hot_key
            && pool.named.is_none()
            && hot_key > HOT_KEY_FRACTION_MIN * (hot_key + other_keys) =>
        {
            format!("the {machine} with the hottest key")
        }
        true => format!("the busiest {machine}"),
        false => format!("the {}", machine_name(system, index, "s")),
    };
    if system.graph.regions.count > 1 {
        place += &format!(" in region {}", pool.location.region + 1);
    }
    let mut sentence = verdict(
        &format!("the {resource} of {place}"),
        utilization,
        is_behind,
    );
    if is_hot_spot && mean < 1.0 {
        sentence += &format!(" The average {machine} is at {:.0}%.", mean * 100.0);
    }
    let LoadMetrics {
        retries, offered, ..
    } = timeline[time];
    if retries > 0.25 * offered {
        sentence += &format!(
            " At that point, {:.0}% of the requests are retries.",
            retries / (retries + offered) * 100.0
        );
    }
    Some(describe(system, index, resource, utilization, sentence))
}

/// Returns a gate's utilization if it counts toward its box's. A limit that nobody sizes counts only once it is reached.
pub(crate) fn shown_utilization(
    system: &LoadSystem<'_>,
    gate: &RateGate,
    utilization: f64,
) -> Option<f64> {
    let each = &system.graph.boxes[gate.owner];
    let is_sized = match gate.limit {
        GateLimit::Own => return each.as_store().map(|_| utilization),
        GateLimit::Partitions(table, _) => {
            table.is_some() || system.boxes[gate.owner].hardware.is_none()
        }
        GateLimit::Quota => each.kind() != BehaviorKind::Store && utilization > 0.0,
        GateLimit::Concurrency(_) => ["time", "concurrency"]
            .iter()
            .any(|it| each.settings.contains_key(*it)),
    };
    (is_sized || utilization > SATURATED_MIN).then_some(utilization)
}

fn describe_gate(
    system: &LoadSystem<'_>,
    gate: &RateGate,
    utilization: f64,
    is_behind: bool,
) -> Option<Bottleneck> {
    let (each, utilization) = (
        &system.graph.boxes[gate.owner],
        shown_utilization(system, gate, utilization)?,
    );
    let name = each.name();
    let (resource, subject) = match gate.limit {
        GateLimit::Own => ("key", format!("the hottest key of '{name}'")),
        GateLimit::Partitions(None, _) => (
            "key",
            format!("the throughput of each popular key of '{name}'"),
        ),
        GateLimit::Partitions(Some(table), Access::Read)
            if system.boxes[gate.owner]
                .demands
                .iter()
                .any(|it| it.is_scan && it.table == Some(table)) =>
        {
            (
                "key",
                format!("scanning the table '{}'", system.graph.tables[table].name),
            )
        }
        GateLimit::Partitions(Some(table), access) => {
            let verb = if access == Access::Read {
                "reading"
            } else {
                "writing"
            };
            (
                "key",
                format!(
                    "{verb} the hottest partition of the table '{}'",
                    system.graph.tables[table].name
                ),
            )
        }
        GateLimit::Quota => ("quota", format!("the throughput quota of '{name}'")),
        GateLimit::Concurrency(_) => ("concurrency", format!("the concurrency of '{name}'")),
    };
    let managed = each.as_store().map(|it| it.managed);
    let [reads, writes] = managed.map_or_else(Default::default, |it| {
        it.limits().key_rates().map(format_count)
    });
    let reason = match (gate.limit, managed) {
        (GateLimit::Concurrency(_), _) => {
            " A request stays open for its own time and while it waits for its calls.".to_owned()
        }
        (_, None) => String::new(),
        (GateLimit::Quota, _) => {
            " On demand, DynamoDB serves at most twice its previous peak at once.".to_owned()
        }
        (GateLimit::Partitions(None, _), Some(ManagedStore::None)) => {
            " More nodes don't make one key faster.".to_owned()
        }
        (_, Some(ManagedStore::None)) => {
            " Serial writes to one key contend, because Paxos decides them one at a time."
                .to_owned()
        }
        (_, Some(ManagedStore::DynamoDb)) => {
            format!(
                " DynamoDB throttles a key beyond {reads} read units or {writes} write units per second."
            )
        }
        (_, Some(ManagedStore::Objects)) => {
            format!(
                " An object store throttles a key beyond {reads} reads or {writes} writes per second."
            )
        }
    };
    Some(describe(
        system,
        gate.owner,
        resource,
        utilization,
        verdict(&subject, utilization, is_behind) + &reason,
    ))
}

fn ordered_key(system: &LoadSystem<'_>, backlogs: &Backlogs) -> Option<Bottleneck> {
    let lanes = backlogs
        .lanes
        .iter()
        .map(|(key, it)| (usize::from(key.holder), it.order_utilization));
    let (index, utilization) = lanes
        .filter(|it| it.1 > SATURATED_MIN)
        .max_by(|a, b| a.1.total_cmp(&b.1))?;
    let subject = format!(
        "the ordering of the hottest key in '{}'",
        system.graph.boxes[index].name()
    );
    let reason =
        " One key's messages are processed one batch at a time, so more workers don't help.";
    Some(describe(
        system,
        index,
        "order",
        utilization,
        verdict(&subject, utilization, true) + reason,
    ))
}

fn too_few_partitions(system: &LoadSystem<'_>, backlogs: &Backlogs) -> Option<Bottleneck> {
    let (key, _) = backlogs.lanes.iter().find(|it| it.1.lacks_partitions())?;
    let index = usize::from(key.holder);
    let sentence = format!(
        "The bottleneck is the number of partitions in '{}'. Each feeds one machine, so more workers don't help.",
        system.graph.boxes[index].name()
    );
    Some(describe(system, index, "key", 1.0, sentence))
}

fn describe_timeout(system: &LoadSystem<'_>) -> Option<String> {
    let late = system
        .routes
        .iter()
        .map(|it| it.late_calls / it.calls.max(f64::MIN_POSITIVE))
        .enumerate();
    let (arrow, fraction) = late
        .filter(|it| it.1 >= LATE_FRACTION_MIN)
        .max_by(|a, b| a.1.total_cmp(&b.1))?;
    Some(format!(
        "The timeout from '{}' to '{}' cuts off {:.0}% of the calls.",
        system.graph.source(arrow).name(),
        system.graph.target(arrow).name(),
        fraction * 100.0
    ))
}

fn describe_rejections(system: &LoadSystem<'_>, peaks: &[(&RateGate, f64)]) -> Option<String> {
    let mut exceeded = peaks
        .iter()
        .filter(|it| it.0.limit == GateLimit::Own && it.1 > 1.0 / SATURATED_MIN);
    exceeded.find_map(|(gate, utilization)| {
        let each = &system.graph.boxes[gate.owner];
        match each.kind() {
            BehaviorKind::Limiter => Some(format!(
                "Demand reaches {:.0}% of the rate limit of '{}'.",
                utilization * 100.0,
                each.name()
            )),
            BehaviorKind::Queue => Some(format!(
                "The queue '{}' fills up, and rejects messages.",
                each.name()
            )),
            _ => None,
        }
    })
}

fn fullest_node(system: &LoadSystem<'_>, index: BoxIndex) -> Option<Bottleneck> {
    let model = &system.boxes[index];
    let [needed, mean, available] = model.space.filter(|_| model.evicted_fraction == 0.0)?;
    let which = if needed > EVEN_STORAGE_FACTOR_MAX * mean {
        "the fullest"
    } else {
        "each"
    };
    let sizes = format!(
        "{which} {} needs {} and has {}",
        machine_name(system, index, ""),
        format_quantity(needed, "B"),
        format_quantity(available, "B")
    );
    let sentence = match needed > available {
        true => format!("The data doesn't fit: {sizes}. A full store rejects writes."),
        false => format!("The first bottleneck would be storage space: {sizes}."),
    };
    Some(describe(
        system,
        index,
        "space",
        needed / available,
        sentence,
    ))
}
