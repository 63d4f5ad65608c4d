//! Checks a candidate's capacity estimates against the scenario's load and against their own design.

use kvorum_design::format_count;
use kvorum_estimator::{
    Catalog, Hardware, Inputs, Worksheet, estimate, estimate_on_hardware, format_quantity,
};
use kvorum_quiz::typed;
use serde::{Deserialize, Serialize};

use crate::design::load::{assumed_hardware, is_in_memory_workload};
use crate::design::{Design, scenario_workload};
use crate::scenario::Scenario;

/// How far an estimate may be from the computed one, as a factor in either direction.
const TOLERANCE: f64 = 2.0;
/// The factor by which a design may have too few nodes under the rules that scored it.
const NODES_TOLERANCE: f64 = 3.0;
/// The smallest number without a unit that is accepted as a size in bytes. A smaller number most likely lacks its unit
/// by mistake, and the candidate can't correct an estimate once it has been graded.
const BARE_BYTES_MIN: f64 = 100_000.0;

/// The quantities to estimate, as id, label, unit and the name of the worksheet's step.
#[rustfmt::skip]
const QUANTITIES: [(&str, &str, &str, &str); 5] = [
    ("peak_reads", "Peak reads per second", "/s", "peak reads"),
    ("peak_writes", "Peak writes per second", "/s", "peak writes"),
    ("data", "Size of one copy of the data", "B", "live data"),
    ("stored", "Total storage, with replicas", "B", "data on disks"),
    ("nodes", "Number of nodes", "nodes", "nodes, one zone to spare"),
];

/// A quantity for the candidate to estimate.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct EstimateQuestion {
    /// The quantity's id, such as `peak_reads`.
    pub id: String,
    /// The name to display.
    pub label: String,
    /// The unit: `/s`, `B` or `nodes`.
    pub unit: String,
    /// How to type the answer, and what to assume.
    pub hint: String,
}

/// The result of checking one number.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct EstimateCheck {
    /// The id of the quantity or check.
    pub id: String,
    /// The name to display.
    pub label: String,
    /// Whether the number is close enough.
    pub ok: bool,
    /// The candidate's number, with its unit.
    pub given: String,
    /// The computed number, with its unit.
    pub expected: String,
    /// How the number was computed, and how close it has to be.
    pub explanation: String,
}

/// Lists the quantities to estimate in a scenario.
#[must_use]
pub fn estimate_questions(scenario: &Scenario) -> Vec<EstimateQuestion> {
    let load = scenario_workload(scenario);
    let question = |(id, label, unit, _): (&str, &str, &str, &str)| EstimateQuestion {
        id: id.to_owned(),
        label: label.to_owned(),
        unit: unit.to_owned(),
        hint: match unit {
            "/s" => "A number such as 500 or 40k, or a range such as 30k-50k.".to_owned(),
            "B" => "A size such as 50 GB or 2 TB.".to_owned(),
            _ => format!(
                "Assume that {}.",
                describe_hardware(&load, assumed_hardware(&load))
            ),
        },
    };
    QUANTITIES.map(question).into()
}

/// Returns what the estimates assume before there is a design: the scenario's load, with one replica in each zone.
/// There are three zones unless the scenario fixes their number.
pub(crate) fn assumed_load(scenario: &Scenario) -> Inputs {
    let load = scenario_workload(scenario);
    let given = |name: &str| scenario.given.get(name)?.parse::<f64>().ok();
    let zones = given("zones").unwrap_or(load.zones);
    Inputs {
        zones,
        copies: given("replication").unwrap_or(zones),
        ..load
    }
}

/// Parses the candidate's answer for a quantity, such as `35k/s` or `200 GB`.
///
/// # Errors
/// Returns a message with examples if the text isn't a positive number in the quantity's unit.
pub fn read_estimate(id: &str, text: &str) -> Result<f64, String> {
    let known = QUANTITIES.iter().find(|known| known.0 == id);
    let (.., unit, _) = known.ok_or_else(|| format!("there is no estimate called '{id}'"))?;
    let text = text.trim();
    let (counted, suffixes): (&str, &[&str]) = match *unit {
        "B" if text
            .parse::<f64>()
            .is_ok_and(|bytes| (0.0..BARE_BYTES_MIN).contains(&bytes)) =>
        {
            return Err(format!("'{text}' needs a unit, as in 50 GB or 2 TB"));
        }
        "B" => return typed::parse_size(text).map(|size| size.bytes),
        "/s" => ("requests/s", &["/s", "/sec", "per second", "qps", "rps"]),
        _ => ("nodes", &["nodes", "node", "servers", "machines"]),
    };
    let number = suffixes.iter().find_map(|unit| {
        let (number, rest) = text.split_at_checked(text.len().checked_sub(unit.len())?)?;
        rest.eq_ignore_ascii_case(unit).then_some(number)
    });
    let value = typed::parse_count(number.unwrap_or(text))
        .or_else(|problem| typed::parse_in_unit(text, counted).map_err(|_| problem));
    match value? {
        value if value > 0.0 && value.is_finite() => Ok(value),
        _ => Err(format!("'{text}' must be more than 0")),
    }
}

/// Compares an estimate with the scenario's load. Storage and node counts use the design's replicas, zones and read
/// path, or one replica in each zone if there is no design yet. Returns `None` for an unknown id.
#[must_use]
pub fn check_estimate(
    scenario: &Scenario,
    design: Option<&Design>,
    id: &str,
    value: f64,
) -> Option<EstimateCheck> {
    let (id, label, unit, step) = *QUANTITIES.iter().find(|known| known.0 == id)?;
    let load = assumed_load(scenario);
    let inputs = design.map_or(load, |design| design.estimator_inputs_for_load(load));
    let sheet = compute_worksheet(&inputs).ok()?;
    let expected = sheet.steps.iter().find(|it| it.name == step)?.value;
    let rate = |share: f64, what: &str| {
        format!(
            "{} users × {} requests per day ÷ 86,400 s × {} at peak × {}% {what}",
            format_count(inputs.users),
            format_count(inputs.requests_a_day),
            inputs.peak,
            (share * 1e6).round() / 1e4
        )
    };
    let data = format!(
        "{} items × {}",
        format_count(inputs.items),
        format_quantity(inputs.item_bytes, "B")
    );
    let working = match id {
        "peak_reads" => rate(1.0 - inputs.write_share, "reads"),
        "peak_writes" => rate(inputs.write_share, "writes"),
        "data" => data,
        "stored" => format!(
            "{data} × a replication factor of {} × {} for overhead",
            inputs.copies, inputs.space_amplification
        ),
        _ => explain_node_count(&inputs, assumed_hardware(&inputs), &sheet),
    };
    let fewest = match id {
        "nodes" => node_count_ignoring_request_limits(&inputs, &sheet),
        _ => expected,
    };
    let lacks_replicas = id == "nodes" && value < inputs.copies;
    let exception = match lacks_replicas {
        true => ", but each replica needs its own node",
        false => "",
    };
    Some(EstimateCheck {
        id: id.to_owned(),
        label: label.to_owned(),
        ok: (fewest / TOLERANCE..=expected * TOLERANCE).contains(&value) && !lacks_replicas,
        given: format_quantity(value, unit),
        expected: format_quantity(expected, unit),
        explanation: format!(
            "The computed value is {}. {working}. An answer within a factor of {TOLERANCE} counts{exception}.",
            format_quantity(expected, unit)
        ),
    })
}

/// Checks that a design has enough nodes for the scenario's load and, given the candidate's estimate of the node count,
/// that the design follows that estimate. Both checks allow for the machines that the design uses.
#[must_use]
pub fn check_capacity(design: &Design, estimated_nodes: Option<f64>) -> Vec<EstimateCheck> {
    let assumed = design.estimator_inputs_for_load(scenario_workload(design.scenario));
    let (inputs, hardware) =
        apply_chosen_hardware(design, assumed).unwrap_or((assumed, assumed_hardware(&assumed)));
    let store = design.store();
    let nodes = store.nodes as f64;
    let mut checks = Vec::new();
    let mut hardware_factor = 1.0;
    if let Ok(sheet) = estimate_on_hardware(&inputs, hardware) {
        hardware_factor =
            compute_worksheet(&assumed).map_or(1.0, |usual| sheet.nodes / usual.nodes);
        let mut explanation = format!(
            "{}. Hardware varies, so at least 1/{NODES_TOLERANCE} of that counts. Your design has {}.",
            explain_node_count(&inputs, hardware, &sheet),
            format_quantity(nodes, "nodes")
        );
        let replicas = store.options.partitions as f64 * inputs.copies;
        let mut usable = nodes;
        if store.architecture().has_leaders() && replicas < nodes {
            usable = replicas;
            explanation.push_str(&format!(
                " Your partitions have {replicas} replicas in all, so the other nodes are idle. Add partitions."
            ));
        }
        checks.push(EstimateCheck {
            id: "capacity".to_owned(),
            label: "The design can carry the load".to_owned(),
            ok: usable * NODES_TOLERANCE >= node_count_ignoring_request_limits(&inputs, &sheet)
                && usable >= inputs.copies,
            given: format_quantity(usable, "nodes"),
            expected: format_quantity(sheet.nodes, "nodes"),
            explanation,
        });
    }
    if let Some(estimated) = estimated_nodes {
        let converted = estimated * hardware_factor;
        let [given, expected, equivalent] =
            [nodes, estimated, converted.ceil()].map(|it| format_quantity(it, "nodes"));
        let conversion = match hardware_factor == 1.0 {
            true => String::new(),
            false => format!(", which corresponds to {equivalent} with your hardware"),
        };
        checks.push(EstimateCheck {
            id: "consistency".to_owned(),
            label: "The design follows your estimate".to_owned(),
            ok: (estimated.min(converted) / TOLERANCE..=estimated.max(converted) * TOLERANCE).contains(&nodes),
            explanation: format!(
                "Your design has {given}, and you estimated {expected}{conversion}. They should be within a factor of {TOLERANCE}."
            ),
            given,
            expected,
        });
    }
    checks
}

/// Returns the inputs for the machines and disks of a design's main store, and their profile.
fn apply_chosen_hardware(
    design: &Design,
    mut inputs: Inputs,
) -> Option<(Inputs, &'static Hardware)> {
    let graph = design.to_graph(Catalog::built_in()).ok()?;
    let main = &graph.boxes[graph.main_store()?];
    let (store, assumed) = (main.as_store()?, assumed_hardware(&inputs));
    let hardware = Catalog::built_in()
        .find_hardware(&main.machines.hardware)
        .unwrap_or(assumed);
    if hardware.name != assumed.name {
        inputs = inputs.with_hardware(hardware);
        if is_in_memory_workload(&inputs) {
            inputs.disk_bytes = hardware.memory_bytes;
        }
    }
    if !is_in_memory_workload(&inputs) {
        inputs.disk_bytes = store.disk_bytes.unwrap_or(inputs.disk_bytes);
        inputs.disk_rate = store.disk_rate.unwrap_or(inputs.disk_rate);
    }
    Some((inputs, hardware))
}

/// Computes the estimate on the machines that the interview assumes.
pub(super) fn compute_worksheet(inputs: &Inputs) -> Result<Worksheet, String> {
    estimate_on_hardware(inputs, assumed_hardware(inputs))
}

/// Returns the node count without the limits on requests and IOPS, which a candidate can avoid by caching or batching.
fn node_count_ignoring_request_limits(inputs: &Inputs, sheet: &Worksheet) -> f64 {
    estimate(inputs).map_or(sheet.nodes, |bytes| bytes.nodes.min(sheet.nodes))
}

fn describe_hardware(inputs: &Inputs, hardware: &Hardware) -> String {
    let size = format_quantity(inputs.disk_bytes, "B");
    let fill = (inputs.disk_fill * 100.0).round();
    let requests = format_quantity(hardware.requests_per_second, "/s").replace("/s", " requests/s");
    let storage = match is_in_memory_workload(inputs) {
        true => format!("{size} of memory"),
        false => format!(
            "a {size} disk that sustains {}",
            format_quantity(inputs.disk_rate, "B/s")
        ),
    };
    format!("a node handles {requests}, has {storage}, and is at most {fill}% full")
}

/// Explains what decides the node count.
fn explain_node_count(inputs: &Inputs, hardware: &Hardware, sheet: &Worksheet) -> String {
    let limit = match sheet.decisive {
        "N" => "the replication factor",
        "nodes by space" if is_in_memory_workload(inputs) => "memory",
        "nodes by space" => "disk space",
        "nodes by network" => "network bandwidth",
        "nodes by IOPS" => "random disk reads",
        "nodes by requests" => "the request rate",
        _ => "disk throughput, including compaction",
    };
    let spare = match inputs.zones > 1.0 {
        true => format!(
            ", including read headroom for losing one of {} zones",
            inputs.zones
        ),
        false => String::new(),
    };
    let fewest = node_count_ignoring_request_limits(inputs, sheet);
    let reduced = match fewest < sheet.nodes {
        true => format!(
            ". Caching or batching could reduce that to {}",
            format_quantity(fewest, "nodes")
        ),
        false => String::new(),
    };
    format!(
        "If {}, the load needs {}{spare}. The deciding factor is {limit}{reduced}",
        describe_hardware(inputs, hardware),
        format_quantity(sheet.nodes, "nodes")
    )
}

#[cfg(test)]
mod tests {
    use super::read_estimate;

    #[test]
    fn an_estimate_may_name_what_it_counts() {
        for (id, text, value) in [
            ("peak_reads", "28k reads/s", 28_000.0),
            ("peak_reads", "28K req/s", 28_000.0),
            ("peak_writes", "7,000 writes per second", 7_000.0),
            ("nodes", "9 instances", 9.0),
        ] {
            assert_eq!(read_estimate(id, text), Ok(value), "{text}");
        }
        assert!(read_estimate("peak_reads", "28 GB").is_err());
    }

    #[test]
    fn a_small_size_needs_its_unit() {
        let problem = read_estimate("data", "200").unwrap_err();
        assert!(problem.contains("needs a unit"), "{problem}");
        assert_eq!(read_estimate("data", "200 B"), Ok(200.0));
        assert_eq!(read_estimate("data", "200000000000"), Ok(2e11));
    }
}
