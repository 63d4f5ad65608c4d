# Generated from the Rust types by bindings/generate_records.py. Don't edit this file.
"""The records of ``kvorum.design``. A later release can add fields."""

from dataclasses import dataclass
from enum import StrEnum
from typing import TypedDict


@dataclass(frozen=True, kw_only=True)
class DesignBox:
    """One box of a design."""

    id: str
    """The name that arrows and events use."""
    kind: str
    """What the box models, such as `cache` or `raft`."""
    settings: dict[str, str]
    """The settings, such as `nodes`."""


@dataclass(frozen=True, kw_only=True)
class DesignArrow:
    """One arrow of a design."""

    source: str
    """The ID of the box where the arrow starts."""
    target: str
    """The ID of the box that it points to."""
    settings: dict[str, str]
    """The settings, such as `retries`."""


@dataclass(frozen=True, kw_only=True)
class DesignEntry:
    """One operation, attribute or table of a design."""

    name: str
    """The name."""
    settings: dict[str, str]
    """The settings, such as a table's `partition`."""


@dataclass(frozen=True, kw_only=True)
class DesignContents:
    """The contents of a design file. Settings are text, and those that the file leaves at their defaults are
    missing."""

    text: str
    """The design file, in TOML."""
    scenario: str | None
    """The ID of the interview scenario that the design answers, if any."""
    boxes: list[DesignBox]
    """The boxes."""
    arrows: list[DesignArrow]
    """The arrows. A box writes to its targets in this order."""
    operations: list[DesignEntry]
    """The operations. Without any, the design has `get` and `put`."""
    attributes: list[DesignEntry]
    """The attributes that keys can use."""
    tables: list[DesignEntry]
    """The tables."""
    claims: list[str]
    """The guarantees that the design claims."""
    workload: dict[str, str]
    """The settings of the traffic."""
    regions: dict[str, str]
    """The settings of the regions."""
    events: list[str]
    """The faults and spikes of the load run."""
    import_notes: list[str]
    """What Kvorum guessed or left out, if it has just imported the design from Mermaid or Excalidraw."""


@dataclass(frozen=True, kw_only=True)
class LoadMetrics:
    """What clients experienced during some period. A latency includes all retries. Requests that timed out are
    counted, and those that were rejected at once are not. It is `None` if that leaves no requests."""

    end_seconds: float
    """The end of the period, in seconds from the start of the run."""
    offered: float
    """New requests per second."""
    throughput: float
    """Successful requests per second."""
    retries: float
    """Retries per second."""
    error_ratio: float
    """The fraction of the finished requests that failed."""
    limited_ratio: float
    """The part of that fraction that a limiter rejected."""
    read_error_ratio: float
    """The fraction of the finished reads that failed."""
    write_error_ratio: float
    """The fraction of the finished writes that failed."""
    mean_ms: float | None
    """The mean latency, in milliseconds."""
    p50_ms: float | None
    """The median latency, in milliseconds."""
    p99_ms: float | None
    """The 99th percentile of the latency, in milliseconds."""
    read_p99_ms: float | None
    """The 99th percentile of the reads alone, in milliseconds."""
    write_p99_ms: float | None
    """The 99th percentile of the writes alone, in milliseconds."""
    hit_ratio: float | None
    """The fraction of reads that the cache served, if there is a cache."""


@dataclass(frozen=True, kw_only=True)
class OperationLoad:
    """What the clients of one operation experienced. An operation without any traffic still has latencies and
    error ratios."""

    name: str
    """The operation's name."""
    overall: LoadMetrics
    """The figures of the whole run."""
    settled: LoadMetrics
    """The figures of the last sixth of the run."""


@dataclass(frozen=True, kw_only=True)
class TimelineEvent:
    """An event, for marking on a chart."""

    text: str
    """What happens, such as `fail zone 1`."""
    start_seconds: float
    """The time at which it starts."""
    end_seconds: float
    """The time at which it ends, or the end of the run."""


class MachineTier(StrEnum):
    """A set of machines with the same job."""

    COORDINATOR = "coordinator"
    """The stateless servers between the clients and the store."""
    CACHE = "cache"
    """The cache nodes."""
    STORE = "store"
    """The nodes that hold the replicas."""
    SERVICE = "service"
    """Stateless application servers."""
    LIMITER = "limiter"
    """The servers of a rate limiter."""
    QUEUE = "queue"
    """The brokers of a queue."""
    WORKER = "worker"
    """The servers that process messages."""
    BALANCER = "balancer"
    """A load balancer or a directory, which has no machines of its own."""


@dataclass(frozen=True, kw_only=True)
class BoxLoad:
    """The load on some machines, with one value per window. Utilization is demand over capacity, so it can exceed
    1."""

    id: str
    """The box's ID."""
    tier: MachineTier
    """The machines' job."""
    region: int
    """The region, counted from 1."""
    zone: int | None
    """The zone, counted from 1, or `None` for the whole region."""
    machines: int
    """The number of machines when the run ends. It is 0 for a managed service or an in-process cache."""
    throughput: list[float]
    """The requests or messages that the box accepts per second."""
    utilization: list[float]
    """The utilization of the busiest machine's busiest resource."""
    mean_utilization: list[float]
    """The average of that figure over all the machines."""
    queue: list[float]
    """The number of requests in the longest queue, or of messages in the box's longest backlog."""


@dataclass(frozen=True, kw_only=True)
class BacklogLoad:
    """The messages that a queue, a change stream or a write-behind cache holds for one consumer."""

    id: str
    """The ID of the box that holds the messages."""
    consumer: str
    """The ID of the box that gets them."""
    peak: float
    """The most messages that waited."""
    last: float
    """The messages that wait when the run ends."""
    is_growing: bool
    """Whether the backlog grows during the last sixth of the run."""
    drained_seconds: float | None
    """The time by which the backlog is gone, if there was one and it drained."""
    lost: float
    """The acknowledged messages that will never be processed."""


@dataclass(frozen=True, kw_only=True)
class Bottleneck:
    """The resource with the highest utilization at any time in a run."""

    id: str
    """The ID of the box that has the resource."""
    tier: MachineTier
    """The machines that have the resource."""
    resource: str
    """`CPU`, `disk`, `network`, `space`, `concurrency`, a product's `quota`, `key` for the throughput of one key
    or partition, or `order` for that of one key's messages."""
    utilization: float
    """Demand over capacity."""
    sentence: str
    """A description for the user."""


@dataclass(frozen=True, kw_only=True)
class CostItem:
    """One line of the bill."""

    name: str
    """What is paid for."""
    id: str | None
    """The ID of the box, or `None` for the traffic of all boxes."""
    usd: float
    """The price per month."""


@dataclass(frozen=True, kw_only=True)
class MonthlyCost:
    """Prices per month, in US dollars. They don't include staff, backups or discounts."""

    items: list[CostItem]
    """The parts of the design that cost something."""
    total_usd: float
    """The sum of the items."""
    dynamodb_on_demand_usd: float
    """The price with on-demand DynamoDB in place of each key-value store. It includes the other boxes and their
    traffic."""
    dynamodb_provisioned_usd: float
    """The same, with capacity that is provisioned for the peak."""
    prices: str
    """The region and date of the prices."""


@dataclass(frozen=True, kw_only=True)
class LoadRun:
    """A design's latency, errors and cost under its workload. They come from a queueing model, not from a
    measurement."""

    overall: LoadMetrics
    """The averages and percentiles of the whole run."""
    settled: LoadMetrics
    """The same figures for the last sixth of the run, which shows the state that the system settles in after its
    events."""
    timeline: list[LoadMetrics]
    """The same figures for consecutive windows of equal length."""
    operations: list[OperationLoad]
    """The figures of each operation that some client can send."""
    events: list[TimelineEvent]
    """The faults and spikes."""
    boxes: list[BoxLoad]
    """The load on each box in each region, followed by that box's zones. Clients have no entry."""
    backlogs: list[BacklogLoad]
    """The messages that wait for each consumer."""
    bottleneck: Bottleneck
    """The resource that runs out first."""
    recovery_seconds: float | None
    """The time from the first event until the errors stop. It is 0 without errors, and `None` if they never stop."""
    unreplicated_writes: float | None
    """If a region with asynchronous replication failed, the acknowledged writes that no other region had received."""
    messages_per_request: float
    """The average number of messages to and from replicas, before any event."""
    cost: MonthlyCost
    """The monthly cost."""
    notes: list[str]
    """Further findings, and what the figures leave out."""
    is_overloaded: bool
    """Whether, in the last sixth of the run, a backlog grows or a box other than a cache can't keep up."""
    description: str
    """The main findings, one per line."""
    svg: str
    """The charts of the run, as an SVG document."""


class ClaimVerdict(StrEnum):
    """The outcome of a check."""

    HOLDS = "holds"
    """No run contradicted the claim. This is evidence, not proof."""
    FAILS = "fails"
    """A run contradicted the claim."""
    UNKNOWN = "unknown"
    """The runs couldn't test the claim. This never passes."""


@dataclass(frozen=True, kw_only=True)
class StoreMoment:
    """A place in the scenario script that replays what a store's nodes did in a counterexample."""

    store: str
    """The store's name, with its region if each region has its own cluster."""
    line: int
    """The line's number, from 1."""
    script: str | None
    """The script. Only the first of the steps that are in one store has it."""


@dataclass(frozen=True, kw_only=True)
class CounterexampleStep:
    """One step of a counterexample, on the design's own boxes."""

    seconds: float
    """The virtual time since the first step."""
    kind: str
    """`step`, `fault` or `violation`."""
    boxes: list[str]
    """The IDs of the boxes to highlight."""
    arrow: bool
    """Whether `boxes` are the two ends of an arrow."""
    caption: str
    """What happens."""
    inside: StoreMoment | None
    """The same moment inside the nearest store, unless the run has no store."""


@dataclass(frozen=True, kw_only=True)
class DesignCounterexample:
    """A run that breaks a claim."""

    description: str
    """The fault, and what the clients observed."""
    steps: list[CounterexampleStep]
    """The steps, if this is a run of the whole design."""
    script: str | None
    """The scenario script that replays what the store did, unless this is a load run."""
    svg: str | None
    """The charts as an SVG document, if this is a load run."""


@dataclass(frozen=True, kw_only=True)
class SettingEdit:
    """One changed line of a design file."""

    key: str
    """The name of a setting, such as `zones` or `index.scope`, or `levels.` followed by the name of an operation."""
    value: str | None
    """The new value in script syntax, or `None` to remove the line."""


@dataclass(frozen=True, kw_only=True)
class VerifiedCure:
    """A fix for a failed claim: a design change with which the claim passed every planned simulator run."""

    text: str
    """A sentence that describes the change."""
    changes: list[SettingEdit]
    """The lines of the design file to change."""
    breaks: str | None
    """A claim that held before the change and fails after it, if there is one."""
    runs: int
    """The number of runs that tested the claim with the fix applied."""


@dataclass(frozen=True, kw_only=True)
class ClaimResult:
    """The result of checking one claim or requirement."""

    claim: str
    """The text of the claim or requirement."""
    verdict: ClaimVerdict
    """Whether it holds, fails or is unknown."""
    runs: int
    """The number of runs that were tried."""
    summary: str
    """The extent of the search, or the reason why the verdict is unknown."""
    counterexample: DesignCounterexample | None
    """The run that breaks the claim, if it fails."""
    fix: VerifiedCure | None
    """A change that makes a failed claim hold, if one was found."""
    description: str
    """The verdict, the counterexample and the fix, as text."""


@dataclass(frozen=True, kw_only=True)
class EstimateStep:
    """One step of a capacity estimate."""

    name: str
    """The name of the computed quantity."""
    formula: str
    """The formula, in terms of the inputs and earlier steps."""
    value: float
    """The computed value."""
    unit: str
    """The unit of the value: `/s`, `B`, `B/s`, `nodes`, `s`, or `x` for a factor."""


@dataclass(frozen=True, kw_only=True)
class CapacityEstimate:
    """The number of nodes that a workload needs, and the arithmetic behind it."""

    nodes: int
    """The number of nodes. With several zones, it leaves room for the loss of one."""
    deciding_factor: str
    """The name of the step that determines that number, or `N` for the replication factor."""
    hardware: str
    """The name of the hardware profile."""
    miss_rate: float
    """The fraction of the reads that go to disk. Unless you set it, it rises if the working set doesn't fit in
    memory."""
    steps: list[EstimateStep]
    """The steps, in order."""
    description: str
    """The steps and the result, as text."""


@dataclass(frozen=True, kw_only=True)
class StorePart:
    """One part of a store, such as its write-ahead log."""

    name: str
    """The name in a design file, such as `merkle trees`."""
    purpose: str
    """What the part does."""
    price: str
    """What the part costs the store."""
    settings: list[str]
    """The names of the store's settings that tune it."""
    idle_reason: str | None
    """Why the part has nothing to do in this store, if that is so."""


@dataclass(frozen=True, kw_only=True)
class StoreFigure:
    """One measurement of a small, simulated copy of a store. A lower value is better."""

    id: str
    """The figure's ID, such as `write-latency`."""
    title: str
    """What the figure measures."""
    value: float | None
    """The value, unless the store has nothing to measure or the requests failed."""
    unit: str
    """The unit of the value, such as `ms`. It is empty for a count."""
    text: str
    """The value with its unit."""


@dataclass(frozen=True, kw_only=True)
class AnswerChoice:
    """One possible answer."""

    value: str
    """The text to answer with."""
    label: str
    """What it means."""


@dataclass(frozen=True, kw_only=True)
class AnswerField:
    """One value that a question asks for."""

    name: str
    """The answer's name, such as `problem`, `values`, `rate`, `path.get`, `part.write-ahead-log` or `db.write`."""
    label: str
    """What the value means."""
    value: str
    """The given answer, or else the suggested one, or else empty. A path and `values` are lists of box IDs with
    commas."""
    text: str
    """That answer in words."""
    is_stated: bool
    """Whether an answer or a design file gave the value. A drawing only suggests one."""
    is_required: bool
    """Whether the review checks nothing until this value is stated."""
    quotes: list[str]
    """The drawing's labels that state the value. If they disagree, nothing is suggested."""
    choices: list[AnswerChoice]
    """The possible answers. For traffic these are only offers, and for a path they are the boxes."""


@dataclass(frozen=True, kw_only=True)
class DrawingQuestion:
    """One question about a drawing."""

    id: str
    """`diagram`, `problem`, `kinds`, `values`, `replication`, `copies`, `quorums`, `paths`, `waits`, `traffic`,
    `parts` or `details`."""
    text: str
    """The question."""
    fields: list[AnswerField]
    """The values that answer it."""


@dataclass(frozen=True, kw_only=True)
class ReviewQuestions:
    """The questions about a drawing, and the design that the answers so far give."""

    questions: list[DrawingQuestion]
    """The questions, in order. An answer can change the questions after it."""
    design: str
    """The design file, with the given and the suggested answers applied."""
    obstacle: str | None
    """Why that design can't run yet, if it can't."""


@dataclass(frozen=True, kw_only=True)
class ReviewFinding:
    """A way in which a design fails."""

    text: str
    """What goes wrong. If that rests on an assumption, the text says so."""
    assumption: str | None
    """The assumption, as a clause that follows "if"."""
    claim: str
    """The requirement that fails."""
    why: str
    """Why it fails."""
    steps: list[CounterexampleStep]
    """The replay's steps. A load run has none."""
    script: str | None
    """The scenario script that replays what the store did."""
    load_design: str | None
    """The design file whose load run shows the failure, if a load run found it."""
    fix: str
    """What to change, and how far that was verified."""
    fixed_design: str | None
    """The design file with that change, if Kvorum can make it."""
    question: str
    """What an interviewer would ask."""


@dataclass(frozen=True, kw_only=True)
class ReviewCheck:
    """The verdict on one requirement of a review."""

    claim: str
    """The requirement."""
    verdict: ClaimVerdict
    """Whether it holds, fails or is unknown, with the review's stated and assumed values."""
    assumption: str | None
    """The assumption that decides the verdict, as a clause that follows "if"."""
    summary: str
    """The extent of the search, the cause of the failure, or the reason why the verdict is unknown."""


@dataclass(frozen=True, kw_only=True)
class ReviewValue:
    """A value that a review uses."""

    box_id: str | None
    """The ID of the box that has the value, if a box does."""
    subject: str
    """What the value is about, such as the traffic or a box's name."""
    text: str
    """The value, in words."""
    is_stated: bool
    """Whether an answer or a design file gave the value. Otherwise, it is assumed."""


@dataclass(frozen=True, kw_only=True)
class DesignReview:
    """The review of a design."""

    headline: str
    """The outcome, in a sentence."""
    findings: list[ReviewFinding]
    """At most three findings, with the worst first."""
    warnings: list[str]
    """What the runs leave out, and the questions that this design raises."""
    checks: list[ReviewCheck]
    """The verdict on each requirement."""
    capacity: list[str]
    """Sentences about the first limit and the bill, or about what has to be confirmed first."""
    values: list[ReviewValue]
    """The paths and values that the results rest on."""
    design: str
    """The design file that was reviewed, with the answers applied."""
    description: str
    """The whole review, as text."""
    standard_questions: list[str]
    """The questions that an interviewer asks about any design for this problem."""
    is_confirmed: bool
    """Whether the required answers, the kinds, the rate and the data are confirmed. A design file confirms them."""


class CapacityInputs(TypedDict, total=False):
    """The inputs of a capacity estimate. Each is a number, or text such as `200m`, `2KB` or `20%`."""

    users: str | float
    """The number of daily active users."""
    requests: str | float
    """The number of requests that each user makes per day."""
    peak: str | float
    """The ratio of peak traffic to average traffic."""
    writes: str | float
    """The fraction of requests that are writes, such as 20% or 0.2 (the rest are `workload.reads` in a design)."""
    items: str | float
    """The number of stored items (`workload.keys` in a design) [default: one per user]."""
    item: str | float
    """The size of one item, including its key (`workload.size` in a design)."""
    replication: str | float
    """The replication factor."""
    read: str | float
    """The number of replicas that each read queries."""
    space_amp: str | float
    """The space amplification (bytes on disk for each byte of live data)."""
    write_amp: str | float
    """The write amplification (bytes written to disk for each byte that a client writes)."""
    miss: str | float
    """The cache miss rate, such as 20% or 0.2. This is the fraction of a replica's reads that go to disk."""
    disk: str | float
    """The disk capacity of each node."""
    disk_rate: str | float
    """The disk throughput that each node can use, such as 250MB/s or 2Gbps."""
    network_rate: str | float
    """The network throughput that each node can use, such as 250MB/s or 2Gbps."""
    rebuild_rate: str | float
    """The rate at which a failed node is rebuilt, such as 250MB/s or 2Gbps."""
    zones: str | float
    """The number of availability zones."""
