//! Checks for the capacity estimation exercise. The worksheet behind `kvorum estimate` provides the expected plans.

use kvorum::base::rng::Rng;
use kvorum_estimator::{Inputs, Worksheet, estimate, format_quantity};

use crate::{Checks, Done, Example, Step, Value, Wrong, call, properties, record};

pub(super) mod directed;

pub(super) const CHECKS: Checks = Checks {
    examples,
    fits: is_valid_case,
    properties: properties! {
        rule "The cluster is the smallest one with equal zones":
            150 of generate_workload => check_smallest_node_count;
        rule "The bottleneck is the largest requirement": 150 of generate_workload => check_bottleneck;
        engine "Every plan matches `kvorum estimate`": 300 of generate_workload => check_against_estimator;
    },
    adapters: None,
};

/// The possible values of a plan's `decisive` field, in tie-breaking order.
const NEEDS: [&str; 4] = ["disk", "space", "network", "copies"];

fn examples() -> Vec<Example> {
    let carts = || record!("Workload", 100_000_000, 10, 0.2, 2000);
    [
        (
            "A zone outage adds reads to the other zones, but no data or writes",
            call!("estimate", carts(), record!("Design", 3, 2, 18, 1.11, 3)),
        ),
        (
            "With lower write amplification, the replication factor sets the size",
            call!("estimate", carts(), record!("Design", 3, 2, 6, 1.9, 3)),
        ),
        (
            "With two zones, each must be able to serve all the reads",
            call!("estimate", carts(), record!("Design", 3, 2, 18, 1.11, 2)),
        ),
        (
            "Storage is the bottleneck for large, rarely used items",
            call!(
                "estimate",
                record!("Workload", 100_000_000, 1, 0.1, 20_000),
                record!("Design", 3, 1, 10, 1.11, 3)
            ),
        ),
    ]
    .map(|(name, step)| Example {
        name,
        expected: worksheet_for(&step).map_or(Value::Nothing, |(inputs, sheet)| {
            expected_plan(&inputs, &sheet)
        }),
        steps: vec![step],
    })
    .into()
}

fn is_valid_case(steps: &[Step]) -> bool {
    steps.iter().all(|step| {
        let Some((i, sheet)) = worksheet_for(step) else {
            return false;
        };
        let within = |value: f64, low: f64, high: f64| (low..=high).contains(&value);
        within(i.users, 1.0, 1e9)
            && within(i.requests_a_day, 1.0, 100.0)
            && within(i.item_bytes, 100.0, 100e3)
            && within(i.copies, 1.0, 5.0)
            && within(i.read_replicas, 1.0, i.copies)
            && within(i.write_amplification, 1.0, 40.0)
            && within(i.space_amplification, 1.0, 3.0)
            && within(i.zones, 2.0, 4.0)
            && values_to_round_up(&i, &sheet)
                .into_iter()
                .all(is_safe_to_round_up)
    })
}

/// Returns whether rounding `number` up is safe from floating-point error.
fn is_safe_to_round_up(number: f64) -> bool {
    number < 0.5 || (number - number.round()).abs() > 1e-6
}

/// Returns the values that a plan rounds up: the node counts required by disk I/O, space and network, and the rebuild
/// time in minutes.
fn values_to_round_up(i: &Inputs, sheet: &Worksheet) -> [f64; 4] {
    [
        (worksheet_value(sheet, "disk writes")
            + worksheet_value(sheet, "disk reads") * i.read_load_factor_after_zone_loss())
            / i.disk_rate,
        worksheet_value(sheet, "data on disks") / (i.disk_bytes * i.disk_fill),
        2.0 * worksheet_value(sheet, "replica requests") * i.item_bytes / i.network_rate,
        worksheet_value(sheet, "rebuild of one node") / 60.0,
    ]
}

fn worksheet_value(sheet: &Worksheet, name: &str) -> f64 {
    let step = sheet.steps.iter().find(|step| step.name == name);
    step.map_or(f64::NAN, |step| step.value)
}

/// Computes the worksheet for a call's workload and design. Returns `None` if the arguments are invalid.
fn worksheet_for(step: &Step) -> Option<(Inputs, Worksheet)> {
    let [workload, design] = step.with.as_slice() else {
        return None;
    };
    let numbers = |record: &Value| -> Option<Vec<f64>> {
        record.items()?.iter().map(Value::number).collect()
    };
    let (workload, design) = (numbers(workload)?, numbers(design)?);
    let (
        &[users, requests_a_day, write_share, item_bytes],
        &[
            copies,
            read_replicas,
            write_amplification,
            space_amplification,
            zones,
        ],
    ) = (workload.as_slice(), design.as_slice())
    else {
        return None;
    };
    let inputs = Inputs {
        users,
        requests_a_day,
        write_share,
        items: users,
        item_bytes,
        copies,
        read_replicas,
        write_amplification,
        space_amplification,
        zones,
        ..Inputs::default()
    };
    Some((inputs, estimate(&inputs).ok()?))
}

/// Returns the `Plan` record that the learner's function must return.
fn expected_plan(inputs: &Inputs, sheet: &Worksheet) -> Value {
    let [by_disk, by_space, by_network, minutes] =
        values_to_round_up(inputs, sheet).map(|number| number.ceil() as u64);
    let decisive = match sheet.decisive {
        "nodes by disk I/O" => NEEDS[0],
        "nodes by space" => NEEDS[1],
        "nodes by network" => NEEDS[2],
        _ => NEEDS[3],
    };
    let nodes = sheet.nodes as u64;
    record!(
        "Plan", by_disk, by_space, by_network, nodes, decisive, minutes
    )
}

// Generators for random test cases.

fn random_choice<T: Copy>(rng: &mut Rng, items: &[T]) -> T {
    items[rng.index(items.len())]
}

fn generate_workload(rng: &mut Rng) -> Vec<Step> {
    loop {
        let users = random_choice(rng, &[1, 2, 3, 5, 7]) * 10_u64.pow(rng.between(4, 8) as u32);
        let workload = record!(
            "Workload",
            users,
            random_choice(rng, &[1, 3, 10, 40, 100]),
            random_choice(rng, &[0.01, 0.1, 0.2, 0.5, 0.9]),
            random_choice(rng, &[100, 2000, 7000, 100_000]),
        );
        let copies = rng.between(1, 5);
        let design = record!(
            "Design",
            copies,
            rng.between(1, copies),
            random_choice(rng, &[1, 6, 12, 33]),
            random_choice(rng, &[1.14, 1.5, 2.0]),
            rng.between(2, 4),
        );
        let steps = vec![call!("estimate", workload, design)];
        if is_valid_case(&steps) {
            return steps;
        }
    }
}

// Property checks, which validate the results of the learner's code.

/// The plan that the learner's function returned.
struct LearnerCapacityPlan<'a> {
    /// The number of nodes that each constraint requires, in the order of [`NEEDS`].
    needs: [u64; 4],
    nodes: u64,
    decisive: &'a str,
    zones: u64,
}

impl LearnerCapacityPlan<'_> {
    fn largest_required_node_count(&self) -> u64 {
        self.needs.into_iter().max().unwrap_or(0)
    }

    fn describe(&self) -> String {
        let [disk, space, network, copies] = self.needs;
        format!(
            "Your plan requires these node counts: disk {disk}, space {space}, network {network}, copies {copies}."
        )
    }
}

fn parse_plan(done: &[Done]) -> Result<Option<LearnerCapacityPlan<'_>>, Wrong> {
    let Some(Done { step, answer }) = done.last() else {
        return Ok(None);
    };
    let Some((inputs, _)) = worksheet_for(step) else {
        return Ok(None);
    };
    let to_u64 = |value: &Value| value.int().and_then(|number| u64::try_from(number).ok());
    let read = || {
        let [disk, space, network, nodes, decisive, _] = answer.items()? else {
            return None;
        };
        let needs = [
            to_u64(disk)?,
            to_u64(space)?,
            to_u64(network)?,
            inputs.copies as u64,
        ];
        Some(LearnerCapacityPlan {
            needs,
            nodes: to_u64(nodes)?,
            decisive: decisive.text()?,
            zones: inputs.zones as u64,
        })
    };
    let wrong = "`estimate` must return a `Plan` in which `decisive` is a string and the other fields are integers.";
    read().map(Some).ok_or_else(|| Wrong::rule(wrong))
}

fn check_smallest_node_count(done: &[Done]) -> Result<(), Wrong> {
    let Some(plan) = parse_plan(done)? else {
        return Ok(());
    };
    let (nodes, zones, needed) = (plan.nodes, plan.zones, plan.largest_required_node_count());

    let wrong = if nodes % zones != 0 {
        format!("{nodes} nodes cannot be divided evenly among {zones} zones.")
    } else if nodes < needed {
        format!("The cluster has {nodes} nodes, but you need {needed}.")
    } else if nodes - needed >= zones {
        format!(
            "The cluster is too large. With one fewer node per zone, it would still have at least {needed}. Only reads \
             need headroom for a zone outage, so don't multiply the node count."
        )
    } else {
        return Ok(());
    };
    Err(Wrong::rule(format!("{wrong} {}", plan.describe())))
}

fn check_bottleneck(done: &[Done]) -> Result<(), Wrong> {
    let Some(plan) = parse_plan(done)? else {
        return Ok(());
    };
    let most = plan.largest_required_node_count();
    let first = plan.needs.iter().position(|need| *need == most);
    let decisive = NEEDS[first.unwrap_or(0)];
    if plan.decisive == decisive {
        return Ok(());
    }
    Err(Wrong::rule(format!(
        "`decisive` is \"{}\" but should be \"{decisive}\". Choose the largest requirement, and the first one in a \
         tie. {}",
        plan.decisive,
        plan.describe()
    )))
}

fn check_against_estimator(done: &[Done]) -> Result<(), Wrong> {
    let Some(Done { step, answer }) = done.last() else {
        return Ok(());
    };
    let Some((inputs, sheet)) = worksheet_for(step) else {
        return Ok(());
    };
    let expected = expected_plan(&inputs, &sheet);
    if expected.is_met_by(answer) {
        return Ok(());
    }
    let requirements = [
        "peak writes",
        "peak reads",
        "disk writes",
        "disk reads",
        "data on disks",
        "network",
        "read headroom",
        "replica requests",
    ]
    .map(|name| {
        let unit = sheet.steps.iter().find(|step| step.name == name);
        let unit = unit.map_or("", |step| step.unit);
        format!(
            "{name} {}",
            format_quantity(worksheet_value(&sheet, name), unit)
        )
    });
    let why = format!(
        "Check your intermediate values against these: {}.",
        requirements.join(", ")
    );
    Err(Wrong::answer(expected, why))
}
