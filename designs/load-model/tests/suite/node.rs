//! A node's processors, memory, disk and network all count, and the estimator plans for the same node.

use kvorum::base::rng::Rng;
use kvorum_estimator::{Catalog, Inputs, estimate_on_hardware};
use kvorum_estimator::{UTILIZATION_TARGET, fit_miss_rate_to_memory};
use kvorum_load_model::LoadResult;

use crate::{assert_within, box_load, cost_of, run, run_drawn, seeds};

fn utilization(result: &LoadResult) -> f64 {
    box_load(result, "store").utilization[119]
}

fn run_store(settings: &str) -> LoadResult {
    run_drawn(&format!("client>store skew=0 {settings}"))
}

#[test]
fn an_estimated_cluster_stays_below_the_target_with_a_zone_down() {
    for seed in seeds(20) {
        let mut rng = Rng::from_seed(seed);
        let mut pick = |values: [f64; 3]| values[rng.index(3)];
        let hardware = &Catalog::built_in().hardware[seed as usize % 3];
        let (users, write_share, items, item_bytes) = (
            pick([2e4, 1e5, 3e5]),
            pick([0.0, 0.1, 0.6]),
            pick([1e7, 1e8, 1e9]),
            pick([100.0, 1e3, 2e4]),
        );
        let inputs = Inputs {
            users,
            requests_a_day: 86_400.0,
            peak: 1.0,
            write_share,
            items,
            item_bytes,
            ..Inputs::default()
        };
        let inputs =
            fit_miss_rate_to_memory(inputs.with_hardware(hardware), hardware, 0.0).unwrap();
        let nodes = estimate_on_hardware(&inputs, hardware).unwrap().nodes;
        // The estimator plans for a store in memory on this hardware.
        let in_memory = match hardware.name == "cache" {
            true => "durability=memory",
            false => "",
        };
        let result = run(&format!(
            "nodes={nodes} {in_memory} store.hardware={} balancer.healthcheck=10ms workload.rate={users} workload.reads={} workload.keys={items} \
             workload.size={item_bytes}B workload.skew=0 workload.duration=5s; 0s: fail zone 1",
            hardware.name,
            1.0 - write_share
        ));
        assert!(
            utilization(&result) <= UTILIZATION_TARGET + 0.005 && result.settled.error_ratio == 0.0,
            "SEED={seed}"
        );
    }
}

#[test]
fn durability_and_not_the_hardware_decides_whether_writes_use_the_disk() {
    let writes = "rate=30k reads=0% keys=1M store.hardware=cache";
    assert_within(
        0.01,
        utilization(&run_store(writes)),
        10e3 * 18e3 / 125e6,
        "disk",
    );
    assert_within(
        0.01,
        utilization(&run_store(&format!("{writes} store.durability=memory"))),
        0.1,
        "CPU",
    );
}

#[test]
fn reads_go_to_disk_if_the_working_set_exceeds_the_memory() {
    let reads = |keys| {
        utilization(&run_store(&format!(
            "store.architecture=raft rate=180k reads=100% keys={keys}"
        )))
    };
    assert_within(0.01, reads("100M"), 0.4, "CPU");
    assert_within(0.01, reads("1728M"), 20e3 * 0.75 / 16e3, "IOPS");
}

#[test]
fn a_full_disk_rejects_writes_and_a_larger_one_costs_more() {
    let full = run_store("rate=10k keys=5000M").overall;
    assert_eq!((full.read_error_ratio, full.write_error_ratio), (0.0, 1.0));
    let larger =
        run("workload.duration=5s workload.keys=5000M store.disk=4TB store.diskrate=500MB/s");
    assert_eq!(larger.overall.error_ratio, 0.0);
    assert_eq!(cost_of(&larger, "Storage"), 9.0 * (320.0 + 65.0 + 15.0));
}

#[test]
fn a_link_sends_while_it_receives() {
    let result =
        run_store("store.nodes=1 store.durability=memory rate=8k reads=50% size=100KB keys=1000");
    assert_within(0.01, utilization(&result), 400.0 / 600.0, "network");
}

#[test]
fn a_short_queue_rejects_what_it_does_not_delay() {
    let result = run_store("store.nodes=1 rate=1350 reads=0% size=10KB keys=1M store.queue=1ms");
    assert!(result.overall.error_ratio > 0.1);
}

#[test]
fn a_pause_also_delays_the_requests_behind_it() {
    let result = run_store("store.read=1 store.paused=0.5% rate=360k reads=100% duration=20s");
    assert_within(0.1, result.overall.p99_ms.unwrap(), 60.0, "p99");
}

#[test]
fn zone_aware_reads_stay_in_their_zone() {
    for path in ["client>db", "client>api api>db"] {
        let traffic = |more| {
            cost_of(
                &run_drawn(&format!("{path} reads=100% db.read=1 {more}")),
                "Cross-zone traffic",
            )
        };
        assert!(traffic("") > 1000.0);
        assert_eq!(traffic("db.zonereads=on"), 0.0);
    }
}

#[test]
fn a_rebuild_loads_the_other_nodes_until_the_data_is_copied() {
    let result = run_store("store.nodes=3 rate=1 keys=250k; 1s: rebuild node 2");
    assert_within(
        0.01,
        box_load(&result, "store").utilization[60],
        50.0 / 250.0,
        "disk",
    );
    assert_within(0.01, result.events[0].end_seconds, 1.0 + 2.85, "end");
    assert!(utilization(&result) < 0.01);
}

#[test]
fn fewer_virtual_nodes_spread_the_load_less_evenly() {
    let [one, many, even] = ["1", "256", "auto"].map(|it| {
        utilization(&run_store(&format!(
            "store.nodes=20 store.zones=1 store.replication=1 store.vnodes={it}"
        )))
    });
    // The longest of n random arcs is the nth harmonic number times the average.
    assert_within(0.05, one / even, 3.6, "one virtual node");
    assert!((1.05..1.2).contains(&(many / even)));
}

#[test]
fn serial_writes_to_one_key_contend() {
    let serial = "store.conflict=cas rate=10k reads=0%";
    assert_eq!(run_store(serial).overall.error_ratio, 0.0);
    let hot = run_store(&format!("{serial} hotkey=50%"));
    assert!(hot.overall.error_ratio > 0.4 && hot.bottleneck.sentence.contains("contend"));
}

#[test]
fn one_partition_is_not_called_a_hot_key() {
    assert!(
        run_store("store.architecture=raft store.partitions=1")
            .bottleneck
            .sentence
            .contains("the busiest store node")
    );
}

#[test]
fn a_lone_replica_takes_over_but_cannot_satisfy_minreplicas() {
    let settled = |more| {
        run(&format!("architecture=primary replication=2 balancer.healthcheck=100ms workload.duration=5s {more}; 0s: fail zone 1")).settled
    };
    assert_eq!(settled("").error_ratio, 0.0);
    assert_within(
        0.02,
        settled("minreplicas=1").write_error_ratio,
        2.0 / 3.0,
        "writes",
    );
}

#[test]
fn a_failed_regions_users_spread_over_the_others() {
    let result = run(
        "regions.count=5 layout=active-active regions.failover=1s workload.duration=5s; 0s: fail region 1",
    );
    for region in result
        .boxes
        .iter()
        .filter(|it| it.region > 1 && it.zone.is_none())
    {
        assert_within(0.001, region.throughput[119], 50e3 / 4.0, "throughput");
    }
}

#[test]
fn the_bill_ignores_the_seed_and_dynamodb_keeps_the_cache_and_its_traffic() {
    let [first, second] = [1, 2].map(|seed| {
        run_store(&format!(
            "client>cache rate=500k reads=100% keys=1M seed={seed}"
        ))
    });
    assert_eq!(first.cost, second.cost);
    let kept = cost_of(&first, "Cache nodes") + cost_of(&first, "Cross-zone traffic");
    assert_within(0.001, first.cost.dynamodb_provisioned_usd, kept, "DynamoDB");
    assert!(run_store("hotkey=50%").notes.concat().contains("throttle"));
}
