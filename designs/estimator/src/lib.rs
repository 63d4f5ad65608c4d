//! The capacity estimation worksheet of lesson 10. It derives a node count from a workload and shows the formula for
//! each step.
//!
//! Rates are for the peak hour, and sizes use decimal units (1 GB is 10^9 bytes). The worksheet includes every
//! constraint, because finding the bottleneck is the point of the exercise.
//!
//! The cluster must carry its peak load with one zone down. That zone's reads move to the surviving replicas, so reads
//! need headroom. Its data and its replicated writes don't move, because the worksheet assumes that the cluster waits
//! for the zone to return instead of re-replicating it. Hints are reported, but aren't added to the load.

#[cfg(test)]
use kvorum_lessons as _;

mod catalog;
mod catalog_field;
mod demand;
mod working_set;

pub use catalog::{
    Catalog, DynamoDbPrices, Hardware, HardwareRole, LoadBalancerPrices, NetworkDiskPrices,
    ObjectStorePrices, RoundTripTimes, TrafficPrices,
};

pub use crate::demand::{CACHE_MEMORY_FRACTION, NodeDemand, UTILIZATION_TARGET};
pub use crate::working_set::{
    KeyBucket, USUAL_SKEW, fit_miss_rate_to_memory, lru_miss_rate, zipf_buckets,
};

/// The assumptions about the workload and the hardware.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Inputs {
    /// The number of daily active users.
    pub users: f64,
    /// The number of requests per user per day.
    pub requests_a_day: f64,
    /// The ratio of peak-hour traffic to average traffic.
    pub peak: f64,
    /// The fraction of requests that are writes, from 0 to 1.
    pub write_share: f64,
    /// The number of stored items.
    pub items: f64,
    /// The size of one item in bytes, including its key and metadata.
    pub item_bytes: f64,
    /// The replication factor, N.
    pub copies: f64,
    /// The number of replicas that a read contacts, R.
    pub read_replicas: f64,
    /// The number of bytes on disk per byte of live data.
    pub space_amplification: f64,
    /// The number of bytes written to disk per byte that clients write.
    pub write_amplification: f64,
    /// The fraction of a replica's reads that miss the cache and go to disk, from 0 to 1.
    pub miss_rate: f64,
    /// The number of bytes read from disk per cache miss.
    pub read_bytes: f64,
    /// The disk capacity of one node, in bytes.
    pub disk_bytes: f64,
    /// The maximum disk utilization, from 0 to 1. The rest is headroom for compaction and for data from a failed node.
    pub disk_fill: f64,
    /// The planned disk throughput of one node, in bytes per second.
    pub disk_rate: f64,
    /// The planned network throughput of one node, in bytes per second.
    pub network_rate: f64,
    /// The rate at which a failed node is rebuilt, in bytes per second.
    pub rebuild_rate: f64,
    /// The number of availability zones that the replicas are spread across.
    pub zones: f64,
    /// How long hints are stored for a node that is down, in seconds.
    pub outage: f64,
}

impl Default for Inputs {
    /// Returns the worked example of lesson 10, which stores 100 million shopping carts.
    fn default() -> Self {
        let hardware = Catalog::built_in().default_hardware(HardwareRole::Store);
        Self {
            users: 100e6,
            requests_a_day: 10.0,
            peak: 3.0,
            write_share: 0.2,
            items: 100e6,
            item_bytes: 2000.0,
            copies: 3.0,
            read_replicas: 2.0,
            space_amplification: 1.14,
            // The compaction benchmark gives 16.3 for about 86 GB per node. The WAL adds 1, and this rounds up.
            write_amplification: 18.0,
            miss_rate: 0.2,
            read_bytes: 4096.0,
            disk_bytes: hardware.disk_bytes,
            disk_fill: 0.6,
            disk_rate: hardware.disk_bytes_per_second,
            network_rate: hardware.network_bytes_per_second,
            rebuild_rate: 100e6,
            zones: 3.0,
            outage: 3.0 * 3600.0,
        }
    }
}

impl Inputs {
    /// Returns these inputs with a machine's disk and network. On a cache node, memory takes the place of the disk.
    #[must_use]
    pub fn with_hardware(mut self, hardware: &Hardware) -> Self {
        self.disk_bytes = hardware.disk_bytes;
        self.disk_rate = hardware.disk_bytes_per_second;
        self.network_rate = hardware.network_bytes_per_second;
        if hardware.role == HardwareRole::Cache {
            self.disk_bytes = hardware.memory_bytes;
        }
        self
    }

    /// Returns the factor by which the reads on each surviving node grow when one zone is down. It is 1 for a single
    /// zone, because no node survives that outage.
    #[must_use]
    pub fn read_load_factor_after_zone_loss(&self) -> f64 {
        match self.zones > 1.0 {
            true => self.zones / (self.zones - 1.0),
            false => 1.0,
        }
    }
}

/// One step of the worksheet.
#[derive(Clone, Debug, PartialEq)]
pub struct Step {
    /// The name of the computed quantity.
    pub name: &'static str,
    /// The formula, in terms of the inputs and earlier steps.
    pub formula: &'static str,
    /// The computed value, in `unit`.
    pub value: f64,
    /// The unit of the value: `/s`, `B`, `B/s`, `nodes`, `s`, or `x` for a factor.
    pub unit: &'static str,
}

/// A completed capacity estimate.
#[derive(Clone, Debug, PartialEq)]
pub struct Worksheet {
    /// The steps, in order.
    pub steps: Vec<Step>,
    /// The total number of nodes, sized to survive the loss of one zone.
    pub nodes: f64,
    /// The name of the bottleneck step that determines the node count.
    pub decisive: &'static str,
}

/// Computes the worksheet from disk space, disk throughput and network throughput. This is the short form for an
/// interview: it treats the rates as planned ones, and counts each byte on the network twice.
///
/// # Errors
/// Returns a message that names the invalid input if a value is not finite, is not positive, or is a fraction above 1.
pub fn estimate(inputs: &Inputs) -> Result<Worksheet, String> {
    fill_worksheet(inputs, None)
}

/// Computes the worksheet with the demands of the load model. It adds the machine's limits on IOPS and on the request rate,
/// and keeps every rate at or below 80% utilization. A cache node does no disk I/O. The other capacities still come from
/// `inputs`: see [`Inputs::with_hardware`].
///
/// # Errors
/// Returns the same errors as [`estimate`].
pub fn estimate_on_hardware(inputs: &Inputs, hardware: &Hardware) -> Result<Worksheet, String> {
    fill_worksheet(inputs, Some(hardware))
}

fn fill_worksheet(inputs: &Inputs, hardware: Option<&Hardware>) -> Result<Worksheet, String> {
    validate_inputs(inputs)?;
    let i = inputs;
    let mut sheet = WorksheetBuilder { steps: Vec::new() };
    let average = sheet.record_step(
        "average requests",
        "users * requests per day / 86,400",
        i.users * i.requests_a_day / 86_400.0,
        "/s",
    );
    let peak = sheet.record_step(
        "peak requests",
        "average * peak factor",
        average * i.peak,
        "/s",
    );
    let writes = sheet.record_step(
        "peak writes",
        "peak * write fraction",
        peak * i.write_share,
        "/s",
    );
    let reads = sheet.record_step("peak reads", "peak - writes", peak - writes, "/s");
    let logical = sheet.record_step(
        "live data",
        "items * item size",
        i.items * i.item_bytes,
        "B",
    );
    let raw = sheet.record_step(
        "data on disks",
        "live data * N * space amplification",
        logical * i.copies * i.space_amplification,
        "B",
    );
    let nodes_needed = sheet.record_nodes_needed_per_resource(i, hardware, [writes, reads], raw);
    let most = nodes_needed
        .iter()
        .fold(i.copies, |most, step| most.max(step.value));
    let decisive = nodes_needed
        .iter()
        .find(|step| step.value >= most)
        .map_or("N", |step| step.name);
    sheet.steps.extend(nodes_needed);
    let nodes = sheet.record_step(
        "nodes, one zone to spare",
        "largest node count or N, rounded up to a multiple of the zones",
        (most / i.zones).ceil() * i.zones,
        "nodes",
    );
    let each = sheet.record_step("data per node", "data on disks / nodes", raw / nodes, "B");
    sheet.record_step(
        "rebuild of one node",
        "data per node / rebuild rate",
        each / i.rebuild_rate,
        "s",
    );
    sheet.record_step(
        "hints for one down node",
        "writes * N * item size / nodes * outage duration",
        writes * i.copies * i.item_bytes / nodes * i.outage,
        "B",
    );
    Ok(Worksheet {
        steps: sheet.steps,
        nodes,
        decisive,
    })
}

struct WorksheetBuilder {
    steps: Vec<Step>,
}

impl WorksheetBuilder {
    /// Records the load on each resource, and returns the node count that each one needs, in tie-breaking order.
    fn record_nodes_needed_per_resource(
        &mut self,
        i: &Inputs,
        hardware: Option<&Hardware>,
        [writes, reads]: [f64; 2],
        stored_bytes: f64,
    ) -> Vec<Step> {
        let uses_disk = hardware.is_none_or(|it| it.role != HardwareRole::Cache);
        let on_writes = NodeDemand::on_replicas(i, uses_disk, [0.0, writes * i.copies]);
        let on_reads = NodeDemand::on_replicas(i, uses_disk, [reads * i.read_replicas, 0.0]);
        let written = self.record_step(
            "disk writes",
            "writes * N * item size * write amplification",
            on_writes.disk_bytes,
            "B/s",
        );
        // The short form reads one block, however large the item is.
        let read = hardware.map_or(on_reads.disk_reads * i.read_bytes, |_| on_reads.disk_bytes);
        self.record_step(
            "disk reads",
            "reads * R * miss rate * bytes per disk read",
            read,
            "B/s",
        );
        self.record_step(
            "network",
            "(writes * N + reads * R) * item size * 2 (in and out)",
            2.0 * (on_writes.received_bytes + on_reads.sent_bytes),
            "B/s",
        );
        let formula = match i.zones > 1.0 {
            true => "zones / (zones - 1), because a failed zone's reads move to the others",
            false => "none, because a single zone can't survive a zone outage",
        };
        let headroom = self.record_step(
            "read headroom",
            formula,
            i.read_load_factor_after_zone_loss(),
            "x",
        );
        let requests = self.record_step(
            "replica requests",
            "writes * N + reads * R * headroom",
            on_writes.requests + on_reads.requests * headroom,
            "/s",
        );
        let nodes = |name, formula, count: f64| Step {
            name,
            formula,
            value: count.ceil(),
            unit: "nodes",
        };
        let disks = (written + read * headroom) / i.disk_rate;
        let by_space = nodes(
            "nodes by space",
            "data on disks / (disk size * max utilization)",
            stored_bytes / (i.disk_bytes * i.disk_fill),
        );
        let Some(hardware) = hardware else {
            return vec![
                nodes(
                    "nodes by disk I/O",
                    "(disk writes + disk reads * headroom) / disk rate",
                    disks,
                ),
                by_space,
                nodes(
                    "nodes by network",
                    "replica requests * item size * 2 / network rate",
                    2.0 * requests * i.item_bytes / i.network_rate,
                ),
            ];
        };
        let margin = self.record_step(
            "margin",
            "1 / 80%, because queues grow quickly above that utilization",
            1.0 / UTILIZATION_TARGET,
            "x",
        );
        // A link carries its full rate in each direction. A coordinator passes each item on once more.
        let links = (requests + (reads + writes) * headroom) * i.item_bytes / i.network_rate;
        vec![
            nodes(
                "nodes by disk I/O",
                "(disk writes + disk reads * headroom) * margin / disk rate",
                disks * margin,
            ),
            by_space,
            nodes(
                "nodes by network",
                "(replica requests + peak * headroom) * item size * margin / network rate",
                links * margin,
            ),
            nodes(
                "nodes by IOPS",
                "reads * R * miss rate * headroom * margin / IOPS per disk",
                on_reads.disk_reads * headroom * margin / hardware.disk_iops,
            ),
            nodes(
                "nodes by requests",
                "replica requests * margin / requests per node",
                requests * margin / hardware.requests_per_second,
            ),
        ]
    }

    fn record_step(
        &mut self,
        name: &'static str,
        formula: &'static str,
        value: f64,
        unit: &'static str,
    ) -> f64 {
        self.steps.push(Step {
            name,
            formula,
            value,
            unit,
        });
        value
    }
}

fn validate_inputs(inputs: &Inputs) -> Result<(), String> {
    let i = inputs;
    let positive = [
        ("users", i.users),
        ("requests per day", i.requests_a_day),
        ("peak factor", i.peak),
        ("items", i.items),
        ("item size", i.item_bytes),
        ("copies", i.copies),
        ("replicas read", i.read_replicas),
        ("space amplification", i.space_amplification),
        ("write amplification", i.write_amplification),
        ("bytes per disk read", i.read_bytes),
        ("disk", i.disk_bytes),
        ("disk fill", i.disk_fill),
        ("disk rate", i.disk_rate),
        ("network rate", i.network_rate),
        ("rebuild rate", i.rebuild_rate),
        ("zones", i.zones),
    ];
    if let Some((name, value)) = positive
        .iter()
        .find(|(_, value)| !(value.is_finite() && *value > 0.0))
    {
        return Err(format!("{name} is {value}: it must be more than 0"));
    }
    let shares = [
        ("write fraction", i.write_share),
        ("miss rate", i.miss_rate),
        ("disk fill", i.disk_fill),
    ];
    if let Some((name, value)) = shares
        .iter()
        .find(|(_, value)| !(0.0..=1.0).contains(value))
    {
        return Err(format!("{name} is {value}: it must be between 0 and 1"));
    }
    if !(i.outage.is_finite() && i.outage >= 0.0) {
        return Err(format!(
            "the outage is {}: it must not be negative",
            i.outage
        ));
    }
    if i.read_replicas > i.copies {
        return Err(format!(
            "a read cannot query {} replicas when the replication factor is {}",
            i.read_replicas, i.copies
        ));
    }
    Ok(())
}

/// Formats a value and its unit for display, such as `34.7k/s`, `684 GB` or `19 min`.
#[must_use]
pub fn format_quantity(value: f64, unit: &str) -> String {
    let scaled = |steps: &[(f64, &str)]| {
        let (size, prefix) = steps
            .iter()
            .find(|(size, _)| value.abs() >= *size)
            .copied()
            .unwrap_or((1.0, ""));
        (value / size, prefix.to_owned())
    };
    let digits = |number: f64| match number.abs() {
        large if large >= 100.0 || number == number.trunc() => format!("{number:.0}"),
        large if large >= 10.0 => format!("{number:.1}"),
        _ => format!("{number:.2}"),
    };
    match unit {
        "s" => {
            let (number, name) = match value {
                long if long >= 5400.0 => (long / 3600.0, "h"),
                long if long >= 90.0 => (long / 60.0, "min"),
                short => (short, "s"),
            };
            format!("{} {name}", digits(number))
        }
        "x" => format!("{}x", digits(value)),
        "nodes" if value == 1.0 => "1 node".to_owned(),
        "nodes" => format!("{value:.0} nodes"),
        "/s" => {
            let (number, prefix) = scaled(&[(1e6, "M"), (1e3, "k")]);
            format!("{}{prefix}/s", digits(number))
        }
        unit => {
            let (number, prefix) = scaled(&[(1e12, "T"), (1e9, "G"), (1e6, "M"), (1e3, "k")]);
            format!("{} {prefix}{unit}", digits(number))
        }
    }
}

#[cfg(test)]
mod tests {
    use super::{Catalog, Inputs, estimate, estimate_on_hardware, format_quantity};

    fn worksheet_value(inputs: &Inputs, name: &str) -> f64 {
        let sheet = estimate(inputs).unwrap();
        sheet
            .steps
            .iter()
            .find(|step| step.name == name)
            .unwrap()
            .value
    }

    #[test]
    fn the_worked_example_matches_the_numbers_in_the_lesson() {
        let inputs = Inputs::default();
        for (name, unit, displayed) in [
            ("average requests", "/s", "11.6k/s"),
            ("peak requests", "/s", "34.7k/s"),
            ("peak writes", "/s", "6.94k/s"),
            ("live data", "B", "200 GB"),
            ("data on disks", "B", "684 GB"),
            ("disk writes", "B/s", "750 MB/s"),
            ("nodes by space", "nodes", "2 nodes"),
            ("nodes by disk I/O", "nodes", "4 nodes"),
        ] {
            assert_eq!(
                format_quantity(worksheet_value(&inputs, name), unit),
                displayed,
                "{name}"
            );
        }
        let sheet = estimate(&inputs).unwrap();
        assert_eq!((sheet.nodes, sheet.decisive), (6.0, "nodes by disk I/O"));
    }

    #[test]
    fn disk_space_sets_the_node_count_with_low_write_amplification_and_small_disks() {
        let inputs = Inputs {
            write_amplification: 6.0,
            disk_bytes: 0.2e12,
            ..Inputs::default()
        };
        assert_eq!(estimate(&inputs).unwrap().decisive, "nodes by space");
    }

    #[test]
    fn a_zone_outage_adds_nodes_for_reads_but_not_for_data_or_writes() {
        // These users send 1.2 million requests per second.
        let busy = Inputs {
            users: 3456e6,
            item_bytes: 1000.0,
            items: 10e9,
            read_bytes: 5000.0,
            ..Inputs::default()
        };
        for (write_share, name, expected) in [
            (0.0, "nodes by space", [57.0; 4]),
            (1.0, "nodes by disk I/O", [260.0; 4]),
            (1.0, "nodes by network", [12.0; 4]),
            (0.0, "nodes by disk I/O", [10.0, 20.0, 15.0, 13.0]),
            (0.0, "nodes by network", [8.0, 16.0, 12.0, 11.0]),
        ] {
            let nodes = [1.0, 2.0, 3.0, 4.0].map(|zones| {
                worksheet_value(
                    &Inputs {
                        write_share,
                        zones,
                        ..busy
                    },
                    name,
                )
            });
            assert_eq!(nodes, expected, "{name}");
        }
        assert_eq!(
            estimate(&Inputs { users: 1e6, ..busy }).unwrap().nodes,
            57.0
        );
    }

    #[test]
    fn the_hardware_decides_which_resource_runs_out_first() {
        let carts = Inputs::default();
        let large = Inputs {
            items: 5e9,
            ..carts
        };
        let uncached = Inputs {
            miss_rate: 1.0,
            write_share: 0.0,
            ..carts
        };
        let counters = Inputs {
            users: 1e9,
            write_share: 1.0,
            item_bytes: 100.0,
            ..carts
        };
        for (inputs, name, expected) in [
            (large, "ssd", (57.0, "nodes by space")),
            (large, "nvme", (18.0, "nodes by space")),
            (uncached, "ssd", (9.0, "nodes by IOPS")),
            (carts, "cache", (18.0, "nodes by space")),
            (counters, "cache", (15.0, "nodes by requests")),
        ] {
            let hardware = Catalog::built_in().find_hardware(name).unwrap();
            let sheet = estimate_on_hardware(&inputs.with_hardware(hardware), hardware).unwrap();
            assert_eq!((sheet.nodes, sheet.decisive), expected, "{name}");
        }
    }

    #[test]
    fn an_invalid_input_is_named_in_the_error() {
        let usual = Inputs::default();
        for (inputs, part) in [
            (
                Inputs {
                    users: 0.0,
                    ..usual
                },
                "users",
            ),
            (
                Inputs {
                    disk_rate: f64::NAN,
                    ..usual
                },
                "disk rate",
            ),
            (
                Inputs {
                    write_share: 1.5,
                    ..usual
                },
                "write fraction",
            ),
            (
                Inputs {
                    read_replicas: 4.0,
                    ..usual
                },
                "4 replicas when the replication factor is 3",
            ),
            (
                Inputs {
                    outage: -1.0,
                    ..usual
                },
                "outage",
            ),
        ] {
            let error = estimate(&inputs).unwrap_err();
            assert!(error.contains(part), "{error}");
        }
    }

    #[test]
    fn values_are_formatted_in_human_readable_units() {
        for (value, unit, text) in [
            (34_722.0, "/s", "34.7k/s"),
            (12.0, "/s", "12/s"),
            (684e9, "B", "684 GB"),
            (1.14e12, "B", "1.14 TB"),
            (1140.0, "s", "19 min"),
            (7200.0, "s", "2 h"),
            (30.0, "s", "30 s"),
            (1.0, "nodes", "1 node"),
        ] {
            assert_eq!(format_quantity(value, unit), text);
        }
    }
}
