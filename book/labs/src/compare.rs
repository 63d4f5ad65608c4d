//! Implements the `compare` call, which runs one workload and one fault in each replication mode.

use core::time::Duration;

use kvorum::NodeId;
use kvorum::base::stop::Stop;
use kvorum::blocking::{Cluster, TRAFFIC_INTERVAL};
use kvorum::check::RunOutcome;
use kvorum::script::{self, RunOptions, StepResult};
use kvorum::sim::trace::TraceKeep;
use serde::{Deserialize, Serialize};

use crate::html::escape;
use crate::{Declined, check_range};

const NODES: usize = 3;
const SEED_MAX: usize = 9_999;
/// When the fault starts, when it ends and when the traffic stops, in seconds from the start of the traffic.
const FAULT_FROM_S: u64 = 2;
const FAULT_UNTIL_S: u64 = 6;
const TRAFFIC_S: u64 = 9;
/// The latency above which a timeline marks an acknowledged write as slow.
const SLOW_WRITE: Duration = Duration::from_millis(50);

/// A fault that the reader can choose, with the script lines that start and end it. The first script label in `start`,
/// such as `target:`, identifies the affected node.
struct ComparedFault {
    name: &'static str,
    label: &'static str,
    /// What the timeline says about the node while the fault lasts.
    state: &'static str,
    start: &'static str,
    end: &'static str,
}

const FAULTS: [ComparedFault; 4] = [
    ComparedFault {
        name: "none",
        label: "No fault",
        state: "",
        start: "",
        end: "",
    },
    ComparedFault {
        name: "crash",
        label: "The leader or first replica crashes",
        state: "is down",
        start: "target: owner cart\nkill target\n",
        end: "restart target\n",
    },
    ComparedFault {
        name: "partition",
        label: "The leader or first replica is partitioned",
        state: "and its clients are cut off",
        start: "target: owner cart\npartition target | rest\n",
        end: "heal\n",
    },
    ComparedFault {
        name: "slow",
        label: "A follower or other replica is slow",
        state: "has 40 ms of network delay",
        start: "target: node other(owner(cart))\nfirst: owner cart\nthird: node other(first,target)\n\
                link target first delay=40ms\nlink target third delay=40ms\n",
        end: "link target first\nlink target third\n",
    },
];

#[derive(Deserialize)]
#[serde(default, deny_unknown_fields)]
pub(crate) struct CompareRequest {
    fault: String,
    seed: usize,
    /// R and W of the leaderless cluster.
    read: usize,
    write: usize,
    /// The read consistency of the Raft cluster: `strong` or `eventual`.
    consistency: String,
    /// The number of replicas that the primary waits for.
    wait: usize,
}

impl Default for CompareRequest {
    fn default() -> Self {
        Self {
            fault: "partition".to_owned(),
            seed: 7,
            read: 2,
            write: 2,
            consistency: "strong".to_owned(),
            wait: 0,
        }
    }
}

#[derive(Serialize)]
pub(crate) struct CompareReply {
    html: String,
    runs: Vec<ComparedMetrics>,
    controls: Vec<CompareControl>,
}

#[derive(Serialize)]
struct ComparedMetrics {
    name: &'static str,
    script: String,
    /// The p50 and the p99 of the acknowledged writes.
    latency_ms: Option<[f64; 2]>,
    unavailable_ms: [f64; 2],
    failed: usize,
    stale: usize,
    lost: usize,
}

/// An input of the page. It has either a list of values with their labels, or a maximum.
#[derive(Serialize)]
struct CompareControl {
    name: &'static str,
    label: &'static str,
    value: ControlValue,
    #[serde(skip_serializing_if = "Option::is_none")]
    choices: Option<Vec<[ControlValue; 2]>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    most: Option<usize>,
}

#[derive(Clone, Serialize)]
#[serde(untagged)]
enum ControlValue {
    Word(String),
    Number(usize),
}

/// The finished run of one architecture.
struct ComparedRun {
    name: &'static str,
    /// The settings that the reader chose, in words.
    settings: String,
    script: String,
    /// The node that the fault hit.
    target: Option<NodeId>,
    cluster: Cluster,
    outcome: RunOutcome,
}

pub(crate) fn compare_modes(stop: &Stop, asked: &CompareRequest) -> Result<CompareReply, Declined> {
    let CompareRequest {
        seed,
        read,
        write,
        ref consistency,
        wait,
        ..
    } = *asked;
    let fault = FAULTS.iter().find(|fault| fault.name == asked.fault);
    let fault = fault.ok_or_else(|| {
        let names = FAULTS.map(|fault| fault.name).join(", ");
        Declined::impossible(format!(
            "unknown fault '{}'; use one of: {names}",
            asked.fault
        ))
    })?;
    check_range("seed", seed, 0, SEED_MAX)?;
    check_range("R", read, 1, NODES)?;
    check_range("W", write, 1, NODES)?;
    check_range("WAIT", wait, 0, NODES - 1)?;
    if !["strong", "eventual"].contains(&consistency.as_str()) {
        return Err(Declined::impossible(format!(
            "unknown read consistency '{consistency}'; use strong or eventual"
        )));
    }
    let run = |name, settings, cluster: String| {
        ComparedRun::new(name, settings, build_script(&cluster, seed, fault), stop)
    };
    let runs = [
        run(
            "Leaderless",
            format!("R={read}, W={write}"),
            format!("mode=leaderless conflict=lww read={read} write={write}"),
        )?,
        run(
            "Raft",
            format!("{consistency} reads"),
            format!("mode=raft partitions=1 read={consistency}"),
        )?,
        run(
            "Primary",
            format!("WAIT {wait}"),
            format!("mode=primary partitions=1 wait={wait}"),
        )?,
    ];
    let timelines: String = runs.iter().map(|run| run.render_timeline(fault)).collect();
    let scripts: String = runs
        .iter()
        .map(|run| format!("<pre><code>{}</code></pre>", escape(run.script.trim_end())))
        .collect();
    let html = format!(
        "<p class=\"compare-fault\">{}. Seed {seed}.</p>{}{timelines}{}\
         <details><summary>Show the three scripts</summary>{scripts}</details>",
        fault.label,
        render_table(&runs),
        render_legend(),
    );
    Ok(CompareReply {
        html,
        runs: runs.iter().map(ComparedRun::metrics).collect(),
        controls: list_controls(asked),
    })
}

fn list_controls(asked: &CompareRequest) -> Vec<CompareControl> {
    use ControlValue::Number;
    let word = |text: &str| ControlValue::Word(text.to_owned());
    let numbers = |least, most: usize| (least..=most).map(|it| [Number(it), Number(it)]).collect();
    let faults = FAULTS.iter().map(|it| [word(it.name), word(it.label)]);
    let reads = ["strong", "eventual"].iter().map(|it| [word(it), word(it)]);
    let choice = |name, label, value, choices| CompareControl {
        name,
        label,
        value,
        choices: Some(choices),
        most: None,
    };
    vec![
        choice("fault", "Fault", word(&asked.fault), faults.collect()),
        choice(
            "read",
            "Leaderless R",
            Number(asked.read),
            numbers(1, NODES),
        ),
        choice(
            "write",
            "Leaderless W",
            Number(asked.write),
            numbers(1, NODES),
        ),
        choice(
            "consistency",
            "Raft reads",
            word(&asked.consistency),
            reads.collect(),
        ),
        choice(
            "wait",
            "Primary WAIT",
            Number(asked.wait),
            numbers(0, NODES - 1),
        ),
        CompareControl {
            name: "seed",
            label: "Seed",
            value: Number(asked.seed),
            choices: None,
            most: Some(SEED_MAX),
        },
    ]
}

fn build_script(settings: &str, seed: usize, fault: &ComparedFault) -> String {
    format!(
        "cluster nodes={NODES} {settings} seed={seed}\ntraffic {FAULT_FROM_S}s\n{}traffic {}s\n{}traffic {}s\n\
         run 2s\nshow outcome\n",
        fault.start,
        FAULT_UNTIL_S - FAULT_FROM_S,
        fault.end,
        TRAFFIC_S - FAULT_UNTIL_S,
    )
}

impl ComparedRun {
    fn new(
        name: &'static str,
        settings: String,
        script: String,
        stop: &Stop,
    ) -> Result<Self, Declined> {
        let options = RunOptions {
            keep: TraceKeep::Nothing,
            stop: stop.clone(),
            ..RunOptions::default()
        };
        let (report, results) =
            script::run_typed(name, &script, &options).map_err(Declined::impossible)?;
        if let Some(step) = report.steps.iter().find(|step| !step.ok) {
            let (source, printed) = (&step.source, &step.printed);
            return Err(Declined::impossible(format!(
                "{name}: '{source}' failed with {printed}; try another seed"
            )));
        }
        let target = results.iter().find_map(|result| match result {
            StepResult::Nodes(nodes) => nodes.first().copied(),
            _ => None,
        });
        Ok(Self {
            name,
            settings,
            script,
            target,
            outcome: report.cluster.outcome()?,
            cluster: report.cluster,
        })
    }

    fn longest_unavailability(&self) -> Duration {
        let worst = self.outcome.worst_node.map(|(_, time)| time);
        worst.unwrap_or_default().max(self.outcome.unavailable)
    }

    fn metrics(&self) -> ComparedMetrics {
        let outcome = &self.outcome;
        ComparedMetrics {
            name: self.name,
            script: self.script.clone(),
            latency_ms: outcome
                .write_latency
                .map(|(p50, p99)| [to_millis(p50), to_millis(p99)]),
            unavailable_ms: [
                to_millis(outcome.unavailable),
                to_millis(self.longest_unavailability()),
            ],
            failed: outcome.failed,
            stale: outcome.stale_reads.len(),
            lost: outcome.lost_writes.len(),
        }
    }

    /// Draws one lane per node, with a mark at the time when each request was sent to that node. The x axis is in
    /// milliseconds. Each kind of mark has its own height, so that color isn't needed to tell them apart.
    fn render_timeline(&self, fault: &ComparedFault) -> String {
        let operations = self.cluster.history().operations();
        let lane = |node: NodeId| {
            let mut marks: [Vec<u128>; MARKS.len()] = Default::default();
            let sent = operations.iter().enumerate();
            for (place, request) in sent.filter(|(_, request)| request.via == node) {
                let took = request.ended.map(|ended| ended.since(request.called));
                let kind = match (request.writes(), request.answer()) {
                    (false, _) if self.outcome.stale_reads.contains(&place) => STALE,
                    (false, _) => continue,
                    (true, None) => FAILED,
                    (true, _) if self.outcome.lost_writes.contains(&place) => LOST,
                    (true, _) if took > Some(SLOW_WRITE) => SLOW,
                    (true, _) => ACKNOWLEDGED,
                };
                marks[kind].push(request.called.since(operations[0].called).as_millis());
            }
            let band = match self.target == Some(node) {
                true => format!(
                    "<path class=\"mark-fault\" d=\"M{},0H{}V24H{0}z\"/>",
                    FAULT_FROM_S * 1_000,
                    FAULT_UNTIL_S * 1_000
                ),
                false => String::new(),
            };
            let paths = MARKS.iter().zip(&marks).filter(|(_, at)| !at.is_empty());
            let paths: String = paths.map(|(mark, at)| mark.render_svg_path(at)).collect();
            format!(
                "<span>{node}</span><svg viewBox=\"0 0 {} 24\" preserveAspectRatio=\"none\">{band}{paths}</svg>",
                TRAFFIC_S * 1_000
            )
        };
        let lanes: String = self.cluster.nodes().into_iter().map(lane).collect();
        let ticks: String = (0..TRAFFIC_S).map(|it| format!("<i>{it} s</i>")).collect();
        let what = self.target.map_or_else(String::new, |node| {
            let state = fault.state;
            format!("{node} {state} from {FAULT_FROM_S} s to {FAULT_UNTIL_S} s")
        });
        let (name, outcome) = (self.name, &self.outcome);
        format!(
            "<p class=\"compare-name\"><b>{name}</b> {what}</p><div class=\"compare-lanes\" role=\"img\" \
             aria-label=\"{name} timeline: {} writes acknowledged, {} failed and {} lost\">{lanes}\
             <div class=\"compare-ticks\">{ticks}</div></div>",
            outcome.acknowledged,
            outcome.failed,
            outcome.lost_writes.len(),
        )
    }
}

/// One kind of mark in a lane, which is 24 units tall.
struct TimelineMark {
    class: &'static str,
    label: &'static str,
    top: u8,
    bottom: u8,
}

const ACKNOWLEDGED: usize = 0;
const SLOW: usize = 1;
const FAILED: usize = 2;
const LOST: usize = 3;
const STALE: usize = 4;
const MARKS: [TimelineMark; 5] = [
    TimelineMark::new("ok", "acknowledged write", 13, 18),
    TimelineMark::new("slow", "slow write", 9, 18),
    TimelineMark::new("failed", "failed write", 5, 18),
    TimelineMark::new("lost", "acknowledged, then lost", 1, 18),
    TimelineMark::new("stale", "stale read", 20, 23),
];

impl TimelineMark {
    const fn new(class: &'static str, label: &'static str, top: u8, bottom: u8) -> Self {
        Self {
            class,
            label,
            top,
            bottom,
        }
    }

    /// Draws a mark at each of the ascending `times`. A mark is as wide as the interval between two requests to the
    /// same node, and marks that touch become one rectangle.
    fn render_svg_path(&self, times: &[u128]) -> String {
        let width = TRAFFIC_INTERVAL.as_millis() * NODES as u128;
        let Self { top, bottom, .. } = self;
        let runs = times.chunk_by(|one, next| *next <= one + width);
        let runs = runs.map(|run| {
            let (from, to) = (run[0], run[run.len() - 1] + width);
            format!("M{from},{top}H{to}V{bottom}H{from}z")
        });
        let runs: String = runs.collect();
        format!("<path class=\"mark-{}\" d=\"{runs}\"/>", self.class)
    }
}

fn render_legend() -> String {
    let item = |class: &str, label: &str, top: u8, bottom: u8| {
        format!(
            "<span><svg viewBox=\"0 0 18 24\" aria-hidden=\"true\"><path class=\"mark-{class}\" \
             d=\"M1,{top}H17V{bottom}H1z\"/></svg>{label}</span>"
        )
    };
    let marks = MARKS.map(|mark| item(mark.class, mark.label, mark.top, mark.bottom));
    format!(
        "<p class=\"compare-legend\">{}{}</p>",
        marks.concat(),
        item("fault", "fault", 0, 24)
    )
}

fn to_millis(span: Duration) -> f64 {
    span.as_secs_f64() * 1e3
}

fn render_table(runs: &[ComparedRun]) -> String {
    let row = |name: &str, notes: &str, cell: &dyn Fn(&ComparedRun) -> [String; 2]| {
        let cells = runs.iter().map(cell);
        let cells =
            cells.map(|[main, note]| format!("<td><b>{main}</b><small>{note}</small></td>"));
        let cells: String = cells.collect();
        format!("<tr><th scope=\"row\">{name}<small>{notes}</small></th>{cells}</tr>")
    };
    let seconds = |span: Duration| match span.is_zero() {
        true => "0 s".to_owned(),
        false => format!("{:.1} s", span.as_secs_f64()),
    };
    let counted = |some: &[usize], all: usize| [some.len().to_string(), format!("of {all}")];
    let heads = runs.iter().map(|run| {
        let (name, settings) = (run.name, &run.settings);
        format!("<th scope=\"col\">{name}<small>{settings}</small></th>")
    });
    let rows = [
        row("Write latency", "p50", &|run| {
            let latency = run.outcome.write_latency;
            latency.map_or_else(Default::default, |(p50, p99)| {
                [
                    format!("{:.1} ms", to_millis(p50)),
                    format!("p99 {:.0} ms", to_millis(p99)),
                ]
            })
        }),
        row("Time unavailable", "for all clients", &|run| {
            let some = format!("{} for some", seconds(run.longest_unavailability()));
            [seconds(run.outcome.unavailable), some]
        }),
        row("Stale reads", "", &|run| {
            counted(&run.outcome.stale_reads, run.outcome.reads)
        }),
        row("Lost writes", "", &|run| {
            counted(&run.outcome.lost_writes, run.outcome.acknowledged)
        }),
    ];
    format!(
        "<table class=\"compare-figures\"><thead><tr><td></td>{}</tr></thead><tbody>{}</tbody></table>",
        heads.collect::<String>(),
        rows.concat()
    )
}
