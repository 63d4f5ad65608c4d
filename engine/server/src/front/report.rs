//! `INFO` and `/metrics`. Both report the same metrics, and each table adds its own fields.

use core::fmt::{Display, Write as _};
use core::net::SocketAddr;

use bytes::Bytes;
use kvorum::Result;
use kvorum_keyspace::resp::Resp;
use kvorum_keyspace::resp::words::lowercase_argument;
use kvorum_keyspace::session::{REDIS_VERSION, SessionStats};

use super::FrontEnd;
use super::latency::CommandLatencies;

const INFO_SECTIONS: [&str; 11] = [
    "Server",
    "Clients",
    "Memory",
    "Persistence",
    "Stats",
    "Replication",
    "Cluster",
    "Raft",
    "Kvorum",
    "Latency",
    "Keyspace",
];

/// What the event loop measures about the clients.
#[derive(Debug, Default)]
pub(super) struct ClientMetrics {
    pub(super) memory_bytes: usize,
    pub(super) unread_bytes: usize,
    pub(super) evicted: u64,
    pub(super) latencies: CommandLatencies,
}

/// A gauge, or a counter if its name ends in `_total`.
#[derive(Debug)]
pub(crate) struct NodeMetric {
    pub(crate) name: String,
    pub(crate) help: &'static str,
    /// The values, each with its labels in braces. `INFO` shows only a value without labels.
    pub(crate) samples: Vec<(String, u64)>,
}

impl NodeMetric {
    /// Creates a metric with one value per node.
    pub(crate) fn new((name, value, help): (impl Into<String>, u64, &'static str)) -> Self {
        Self {
            name: name.into(),
            help,
            samples: vec![(String::new(), value)],
        }
    }
}

pub(crate) fn info_field(name: impl Display, value: impl Display) -> String {
    format!("{name}:{value}\r\n")
}

/// Returns the fields of `INFO replication` for a node that cluster clients see as a replica.
pub(crate) fn replica_info_fields(master: SocketAddr, is_link_up: bool) -> String {
    [
        info_field("role", "slave"),
        info_field("master_host", master.ip()),
        info_field("master_port", master.port()),
        info_field("master_link_status", if is_link_up { "up" } else { "down" }),
        info_field("slave_read_only", 0),
    ]
    .concat()
}

impl FrontEnd {
    /// Runs `INFO`. `table_fields` returns the table's part of the section with a title, if it has one.
    pub(crate) fn info_command(
        &self,
        stats: &SessionStats,
        asked: &[Bytes],
        table_metrics: &dyn Fn() -> Result<Vec<NodeMetric>>,
        table_fields: &dyn Fn(&str) -> Result<Option<String>>,
    ) -> Result<Resp> {
        let mut shown = Vec::new();
        for title in INFO_SECTIONS {
            let names = ["all", "default", "everything", &title.to_lowercase()];
            if !asked.is_empty()
                && !asked
                    .iter()
                    .any(|word| names.contains(&&*lowercase_argument(word)))
            {
                continue;
            }
            let mut fields = match title {
                "Kvorum" => metric_info_fields(&self.with_common_metrics(table_metrics()?, stats)),
                _ => self.common_info_fields(title, stats),
            };
            fields.extend(table_fields(title)?);
            if !fields.is_empty() {
                shown.push(format!("# {title}\r\n{}", fields.concat()));
            }
        }
        Ok(Resp::text(shown.join("\r\n")))
    }

    fn common_info_fields(&self, title: &str, stats: &SessionStats) -> Vec<String> {
        let (uptime, latencies) = (
            self.started.elapsed().as_secs(),
            &self.figures.borrow().latencies,
        );
        // Some libraries enforce the hash slot rules themselves when they see `cluster` here.
        let mode = match self.plan.is_raft() && self.plan.shards() == 1 {
            true => "standalone",
            false => "cluster",
        };
        match title {
            "Server" => vec![
                info_field("redis_version", REDIS_VERSION),
                info_field("kvorum_version", env!("CARGO_PKG_VERSION")),
                info_field("redis_mode", mode),
                info_field("os", std::env::consts::OS),
                info_field("arch_bits", usize::BITS),
                info_field("process_id", std::process::id()),
                info_field("tcp_port", self.address().port()),
                info_field("uptime_in_seconds", uptime),
                info_field("uptime_in_days", uptime / 86_400),
                info_field("node", self.id),
                info_field("table", self.plan.table()),
            ],
            "Clients" => vec![
                info_field("connected_clients", stats.clients),
                info_field("maxclients", self.files.clients),
            ],
            "Persistence" => vec![info_field("loading", 0)],
            "Stats" => vec![
                info_field("total_connections_received", stats.connections),
                info_field("total_commands_processed", stats.commands),
                info_field("total_net_input_bytes", stats.input_bytes),
                info_field("total_net_output_bytes", stats.output_bytes),
                info_field("evicted_keys", 0),
            ],
            "Cluster" => vec![info_field("cluster_enabled", 1)],
            "Latency" => latencies
                .cumulative_buckets()
                .map(|(end_us, count)| info_field(format_args!("within_us_{end_us}"), count))
                .chain([info_field("timed_commands", latencies.count())])
                .collect(),
            _ => Vec::new(),
        }
    }

    /// Adds the metrics that every node has to those of its table.
    #[rustfmt::skip]
    fn with_common_metrics(&self, mut metrics: Vec<NodeMetric>, stats: &SessionStats) -> Vec<NodeMetric> {
        let (figures, links) = (self.figures.borrow(), self.links.lock());
        let percentile = |per_thousand| figures.latencies.recent_percentile_us(per_thousand);
        metrics.extend([
            ("uptime_seconds", self.started.elapsed().as_secs(), "Time since the node started."),
            ("clients", stats.clients as u64, "Connected clients."),
            ("client_memory_bytes", figures.memory_bytes as u64, "Memory for the clients' requests, transactions, subscriptions and unread replies."),
            ("unread_reply_bytes", figures.unread_bytes as u64, "Size of the replies that clients haven't read."),
            ("peer_queue_bytes", links.queued_bytes() as u64, "Size of the messages queued for peers."),
            ("latency_p50_us", percentile(500), "Upper bound on the median latency in the last 30 to 60 seconds, or 0 without commands."),
            ("latency_p99_us", percentile(990), "Upper bound on the p99 latency in the last 30 to 60 seconds, or 0 without commands."),
            ("latency_p999_us", percentile(999), "Upper bound on the p99.9 latency in the last 30 to 60 seconds, or 0 without commands."),
            ("commands_total", stats.commands, "Commands that clients have sent to this node."),
            ("connections_total", stats.connections, "Client connections that this node has accepted."),
            ("input_bytes_total", stats.input_bytes, "Bytes received from clients."),
            ("output_bytes_total", stats.output_bytes, "Bytes sent to clients."),
            ("evicted_clients_total", figures.evicted, "Clients that were disconnected because of the limit on their total memory."),
            ("messages_dropped_total", links.dropped_frames(), "Messages that were dropped because the queue for a connected peer was full."),
        ].map(NodeMetric::new));
        metrics
    }

    /// Builds the complete HTTP response to a `GET` request for `path`.
    pub(super) fn http_response(
        &self,
        stats: &SessionStats,
        path: &[u8],
        table_metrics: &dyn Fn() -> Result<Vec<NodeMetric>>,
    ) -> String {
        let is_metrics = path.split(|byte| *byte == b'?').next() == Some(b"/metrics");
        let (status, body) = match is_metrics.then(table_metrics) {
            Some(Ok(metrics)) => {
                let metrics = self.with_common_metrics(metrics, stats);
                (
                    "200 OK",
                    prometheus_text(&metrics, &self.figures.borrow().latencies),
                )
            }
            Some(Err(why)) => ("500 Internal Server Error", format!("{why}\n")),
            None => (
                "404 Not Found",
                "This port serves the Redis protocol and GET /metrics.\n".to_owned(),
            ),
        };
        let head = "Content-Type: text/plain; version=0.0.4\r\nConnection: close";
        format!(
            "HTTP/1.1 {status}\r\n{head}\r\nContent-Length: {}\r\n\r\n{body}",
            body.len()
        )
    }
}

fn metric_info_fields(metrics: &[NodeMetric]) -> Vec<String> {
    let field = |metric: &NodeMetric| {
        let (_, value) = metric
            .samples
            .iter()
            .find(|(labels, _)| labels.is_empty())?;
        Some(info_field(metric.name.trim_end_matches("_total"), value))
    };
    metrics.iter().filter_map(field).collect()
}

fn prometheus_text(metrics: &[NodeMetric], latencies: &CommandLatencies) -> String {
    const LATENCY: &str = "kvorum_command_seconds";
    let mut text = String::new();
    for NodeMetric {
        name,
        help,
        samples,
    } in metrics
    {
        let kind = match name.ends_with("_total") {
            true => "counter",
            false => "gauge",
        };
        _ = writeln!(
            text,
            "# HELP kvorum_{name} {help}\n# TYPE kvorum_{name} {kind}"
        );
        for (labels, value) in samples {
            _ = writeln!(text, "kvorum_{name}{labels} {value}");
        }
    }
    _ = writeln!(
        text,
        "# HELP {LATENCY} The time taken to answer a command.\n# TYPE {LATENCY} histogram"
    );
    for (end_us, count) in latencies.cumulative_buckets() {
        _ = writeln!(
            text,
            "{LATENCY}_bucket{{le=\"{}\"}} {count}",
            end_us as f64 / 1e6
        );
    }
    let (all, seconds) = (latencies.count(), latencies.sum_us as f64 / 1e6);
    text + &format!(
        "{LATENCY}_bucket{{le=\"+Inf\"}} {all}\n{LATENCY}_sum {seconds}\n{LATENCY}_count {all}\n"
    )
}
