//! Judges a claim by the design's own load run. The search sends too few requests to see overload or a backlog.

use kvorum_design::{
    ArrowIndex, BehaviorKind, DataRole, DesignGraph, FlowStep, SystemClaim, SystemGuarantee,
};
use kvorum_estimator::Catalog;
use kvorum_load_model::{LoadMetrics, LoadResult, format_latency};
use kvorum_load_model::{is_spike, run_or_reuse};

use crate::account::ResultAccount;
use crate::capacity::{FAILED_RATIO_MAX, LoadStrain, LoadVerdict, P99_ERROR_RATIO_MAX};
use crate::check::sent_operations;
use crate::finding::{ClaimVerdict, ExampleRun, FaultFootprint};
use crate::scripts::format_seconds;
use crate::verdict::{CheckResult, RefutingRun};

/// How the fault id of a load run starts. The `script` of such a run is a design file for `kvorum design`.
pub const LOAD_FAULT_PREFIX: &str = "load-";

/// Runs a graph's workload. `judge` says whether the run passes, and why.
pub fn judge_load_run(
    graph: &DesignGraph,
    catalog: &Catalog,
    [id, title]: [&str; 2],
    judge: &dyn Fn(&LoadResult) -> LoadVerdict,
) -> CheckResult {
    let ((passes, why), strain) = match run_or_reuse(graph, catalog) {
        Ok(result) => (judge(&result), LoadStrain::new(id, &result)),
        Err(error) => {
            return CheckResult::untested(&format!(
                "The load model can't run this design. {}.",
                error.message
            ));
        }
    };
    let run = ExampleRun {
        fault: format!("{LOAD_FAULT_PREFIX}{id}"),
        title: title.to_owned(),
        why,
        script: graph.drawing.to_toml(),
        step: None,
        hit: FaultFootprint::default(),
    };
    let result = CheckResult {
        account: ResultAccount::from_evidence("This result comes from the load model."),
        strain: (!passes).then_some(strain),
        ..CheckResult::from_run(run, (!passes).then_some(RefutingRun::Load))
    };
    crate::unrun::qualify_load(graph, result)
}

/// Returns the verdict on a latency. For any other claim, the load run can only speak against it.
pub(crate) fn test_under_load(
    graph: &DesignGraph,
    catalog: &Catalog,
    claim: &SystemClaim,
) -> Option<CheckResult> {
    let sent = sent_operations(graph, claim);
    let run = |keeps_event: &dyn Fn(&str) -> bool, judge: &dyn Fn(&LoadResult) -> LoadVerdict| {
        let mut graph = graph.clone();
        graph.drawing.events.retain(|it| keeps_event(it));
        judge_load_run(
            &graph,
            catalog,
            ["own", "The design's workload runs."],
            judge,
        )
    };
    let judge_each = |result: &LoadResult, judge: &dyn Fn(&str, &LoadMetrics) -> LoadVerdict| {
        let named = result.operations.iter().filter(|it| {
            sent.iter()
                .any(|&index| graph.operations[index].name == it.name)
        });
        let (passes, reasons): (Vec<bool>, Vec<String>) =
            named.map(|it| judge(&it.name, &it.overall)).unzip();
        (
            passes.len() == sent.len() && !passes.contains(&false),
            reasons.join(" "),
        )
    };
    let result = match claim.guarantee {
        SystemGuarantee::Durable
        | SystemGuarantee::AtLeastOnce
        | SystemGuarantee::ExactlyOnce
        | SystemGuarantee::StoresAgree
            if has_background_work(graph) =>
        {
            run(&|it| is_spike(it, graph), &|result| {
                let why = (0..graph.operations.len()).find_map(|it| {
                    let is_write = sent.contains(&it) && !graph.operations[it].is_read();
                    let event = claim
                        .is_about_event(&graph.operations, it)
                        .then(|| graph.with_event_as_write(it))
                        .flatten();
                    let mut views = is_write.then_some(graph).into_iter().chain(&event);
                    views.find_map(|view| find_lost_writes(view, it, claim.guarantee, result))
                });
                (why.is_none(), why.unwrap_or_default())
            })
        }
        _ if sent.is_empty() => return None,
        SystemGuarantee::Latency(limit) => {
            let keeps_event =
                |it: &str| claim.scope > kvorum_design::ClaimScope::Healthy || is_spike(it, graph);
            let mut result = run(&keeps_event, &|it| {
                judge_each(it, &|name, metrics| judge_latency(name, metrics, "", limit))
            });
            if let (ClaimVerdict::Holds, Some(run)) = (result.status, &result.example) {
                result.account.evidence.insert(0, run.why.clone());
            }
            return Some(result);
        }
        // The claim allows errors until a failover ends, and the search judges what happens after that.
        SystemGuarantee::Available(_) => run(&|_| false, &|it| {
            judge_each(it, &|name, metrics| judge_availability(name, metrics, ""))
        }),
        SystemGuarantee::Fresh(limit) if limit > 0.0 => run(&|it| is_spike(it, graph), &|it| {
            judge_backlogs(graph, &sent, it, limit)
        }),
        SystemGuarantee::EventuallyConsistent => run(&|_| false, &|it| {
            judge_backlogs(graph, &sent, it, f64::INFINITY)
        }),
        _ => return None,
    };
    (result.status != ClaimVerdict::Holds).then_some(result)
}

/// Returns whether a box may pass a write on after acknowledging it.
fn has_background_work(graph: &DesignGraph) -> bool {
    let mut arrows = graph.arrows.iter();
    arrows.any(|it| it.options.is_async || graph.boxes[it.from].kind().has_log())
}

fn name_backlog(holder: &str, consumer: &str) -> String {
    format!("The backlog from '{holder}' to '{consumer}'")
}

/// Says where the load run loses an operation's acknowledged writes, if that breaks the guarantee.
fn find_lost_writes(
    graph: &DesignGraph,
    write: usize,
    guarantee: SystemGuarantee,
    result: &LoadResult,
) -> Option<String> {
    let operation = &graph.operations[write];
    let describe_loss = |arrow: ArrowIndex| {
        let (from, to) = (&graph.source(arrow).id, &graph.target(arrow).id);
        let dropped = result
            .dropped
            .iter()
            .find(|it| (&it.operation, &it.from, &it.to) == (&operation.name, from, to));
        let loses = result
            .backlogs
            .iter()
            .any(|it| (&it.id, &it.consumer) == (from, to) && it.lost > 0.0);
        dropped
            .map(|it| it.describe())
            .or_else(|| loses.then(|| name_backlog(from, to) + " loses messages."))
    };
    // These boxes get every write. The arrows come in the order in which a request follows them.
    let mut complete = Vec::from_iter(operation.clients.iter().map(|it| it.0));
    let mut first_loss = None;
    for arrow in graph.arrows_used(write, &complete) {
        let loss = describe_loss(arrow);
        if loss.is_none() && complete.contains(&graph.arrows[arrow].from) {
            complete.push(graph.arrows[arrow].to);
        }
        first_loss = first_loss.or(loss);
    }
    let mut homes = graph.reached_boxes(write).into_iter().filter(|&it| {
        graph.boxes[it].as_store().is_some() && operation.roles[it] == DataRole::Home
    });
    first_loss.filter(|_| match guarantee {
        SystemGuarantee::Durable => !homes.any(|it| complete.contains(&it)),
        SystemGuarantee::StoresAgree => !homes.all(|it| complete.contains(&it)),
        _ => true,
    })
}

/// Checks that no backlog or dropped call keeps a write from the reads in `operations` for more than `limit` seconds.
fn judge_backlogs(
    graph: &DesignGraph,
    operations: &[usize],
    result: &LoadResult,
    limit: f64,
) -> LoadVerdict {
    let (reads, mut writes): (Vec<usize>, Vec<usize>) = operations
        .iter()
        .partition(|&&it| graph.operations[it].is_read());
    let mut read = Vec::new();
    for index in reads {
        let (operation, reached) = (&graph.operations[index], graph.reached_boxes(index));
        read.extend(
            reached
                .into_iter()
                .filter(|&it| operation.roles[it] == DataRole::Home),
        );
        writes.extend((0..graph.operations.len()).filter(|&it| {
            let emits = &graph.operations[it].pattern.emits;
            emits.is_some() && *emits == operation.pattern.data
        }));
    }
    let is_read = |consumer: usize| {
        let onward = writes.iter().flat_map(|&it| graph.targets(it, &[consumer]));
        onward.chain([consumer]).any(|it| read.contains(&it))
    };
    let dropped = result.dropped.iter().find(|it| {
        writes
            .iter()
            .any(|&write| graph.operations[write].name == it.operation)
            && graph.find_box(&it.to).is_some_and(is_read)
    });
    if let Some(calls) = dropped {
        return (false, calls.describe() + " Reads never see those writes.");
    }
    let mut relevant = result
        .backlogs
        .iter()
        .filter(|it| graph.find_box(&it.consumer).is_some_and(is_read));
    let behind = relevant.find(|it| it.is_growing || it.lost > 0.0 || it.wait_seconds > limit);
    let why = behind.map(|it| {
        let (backlog, wait) = (name_backlog(&it.id, &it.consumer), it.wait_seconds);
        match it.is_growing {
            true => backlog + " keeps growing, so reads fall behind without limit.",
            false if it.lost > 0.0 => backlog + " loses messages, so reads never see those writes.",
            false => format!("{backlog} leaves reads about {wait:.1} seconds behind."),
        }
    });
    (why.is_none(), why.unwrap_or_default())
}

/// Says whether an operation's requests succeed, and why. `when` is empty, or a phrase after a space.
#[must_use]
pub fn judge_availability(name: &str, metrics: &LoadMetrics, when: &str) -> LoadVerdict {
    let failed = metrics.error_ratio - metrics.limited_ratio;
    let share = match 100.0 * failed {
        ..=0.0 => "none".to_owned(),
        ..0.1 => "fewer than 0.1%".to_owned(),
        percent => format!("{percent:.1}%"),
    };
    (
        failed <= FAILED_RATIO_MAX,
        format!(
            "With the design's timeouts, pauses and queue limits, {share} of the {name} requests fail{when}."
        ),
    )
}

/// Says whether an operation's p99 is below a limit in seconds, and why. `when` is empty, or a phrase after a space.
#[must_use]
pub fn judge_latency(name: &str, metrics: &LoadMetrics, when: &str, limit: f64) -> LoadVerdict {
    let (error_ratio, limit_text) = (metrics.error_ratio, format_seconds(limit));
    match metrics.p99_ms {
        Some(p99_ms) if error_ratio <= P99_ERROR_RATIO_MAX => (
            p99_ms < limit * 1e3,
            format!(
                "At p99{when}, {name} takes {}, and the limit is {limit_text}.",
                format_latency(p99_ms)
            ),
        ),
        // The check of availability gives the percentage, which it measures in its own run.
        _ => (
            false,
            format!(
                "More than 1% of the {name} requests fail{when}, so fewer than 99% are served within {limit_text}."
            ),
        ),
    }
}

/// Returns whether every request that takes `steps` reaches a worker that its caller doesn't wait for.
fn reaches_worker(
    graph: &DesignGraph,
    flows: &[Vec<FlowStep>],
    steps: &[FlowStep],
    is_async: bool,
) -> bool {
    let follow = |arrow: usize, is_async: bool| {
        let arrow = &graph.arrows[arrow];
        is_async && graph.boxes[arrow.to].kind() == BehaviorKind::Worker
            || reaches_worker(graph, flows, &flows[arrow.to], is_async)
    };
    let carries_all = |arrow: usize| graph.arrows[arrow].options.fan_out >= 1.0;
    steps.iter().any(|step| match step {
        FlowStep::Call(arrow) => carries_all(*arrow) && follow(*arrow, is_async),
        FlowStep::Send(arrow) => carries_all(*arrow) && follow(*arrow, true),
        FlowStep::Choose(arrows) => arrows.iter().all(|&it| follow(it, is_async)),
        FlowStep::Parallel(steps) => reaches_worker(graph, flows, steps, is_async),
        FlowStep::Deliver(step) => reaches_worker(graph, flows, core::slice::from_ref(step), true),
        _ => false,
    })
}

/// Checks that workers get every request of an operation, and keep up with them.
#[must_use]
pub fn judge_background_work(graph: &DesignGraph, result: &LoadResult, name: &str) -> LoadVerdict {
    let operation = graph.operations.iter().find(|it| it.name == name);
    let has_workers = operation.is_some_and(|it| {
        let mut clients = it.clients.iter();
        clients.all(|&(client, _)| reaches_worker(graph, &it.flows, &it.flows[client], false))
    });
    let growing = result.backlogs.iter().find(|it| it.is_growing);
    let why = match growing {
        _ if !has_workers => format!(
            "Nothing does the work of a {name} after the caller has its reply. Draw a worker, and what feeds it."
        ),
        Some(it) => name_backlog(&it.id, &it.consumer) + " keeps growing.",
        None => format!("Every {name} reaches a worker, and no backlog grows."),
    };
    (has_workers && growing.is_none(), why)
}
