//! The data services add their work to the store, and their machines to the bill.

use kvorum::script::{self, RunOptions};

use crate::{assert_within, design, run};

/// With small values and fast disks, the processors are the bottleneck, so utilization counts requests.
const STORE: &str = "architecture=raft partitions=100 store.hardware=nvme workload.size=10B workload.keys=1M workload.skew=0 workload.duration=5s";

fn work_factor(workload: &str, service: &str) -> f64 {
    let [without, with] = ["", service].map(|it| {
        run(&format!("{STORE} {workload} {it}"))
            .bottleneck
            .utilization
    });
    with / without
}

#[test]
fn a_transaction_takes_as_many_writes_as_in_the_engine() {
    let count_log_entries = |line: &str| {
        let script = format!("cluster nodes=3 mode=raft partitions=1\nput a 0\n{line}\nrun 500ms");
        let cluster = script::run("test", &script, &RunOptions::default())
            .unwrap()
            .cluster;
        cluster.partitions().unwrap()[0].replicas[0].commit as f64
    };
    let writes = count_log_entries("transact put a 1, put b 1, put c 1") - count_log_entries("");
    let factor = work_factor(
        "workload.reads=0%",
        "transactions.fraction=100% transactions.keys=3",
    );
    assert_within(0.01, 3.0 * factor, writes, "writes per transaction");
}

#[test]
fn a_global_index_multiplies_writes_and_a_local_one_multiplies_queries() {
    for (reads, scope, factor) in [
        ("0%", "global", 3.0),
        ("0%", "local", 1.0),
        ("100%", "global", 1.01),
        ("100%", "local", 2.0),
    ] {
        let measured = work_factor(
            &format!("workload.reads={reads}"),
            &format!("index.scope={scope}"),
        );
        assert_within(0.02, measured, factor, scope);
    }
}

#[test]
fn services_take_space_and_money_and_need_raft() {
    let plain = run(STORE);
    for (service, space, cost) in [
        ("stream.retention=24h", 865.0, 1.01),
        ("blobs.count=1", 201.0, 1.5),
        ("migration.method=dual-writes", 1.0, 1.5),
    ] {
        let result = run(&format!("{STORE} {service}"));
        assert_within(0.01, result.mean_fill / plain.mean_fill, space, service);
        assert!(
            result.cost.total_usd > cost * plain.cost.total_usd,
            "{service}"
        );
        assert!(
            design(service)
                .read()
                .unwrap_err()
                .message
                .contains("architecture = \"raft\"")
        );
    }
}
