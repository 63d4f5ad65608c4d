//! Goes through the combinations of one store's settings. No claim may hold if counting replicas shows that it's false.

use kvorum_design_check::ClaimVerdict;

use crate::sample::OneIn as _;
use crate::{design, search};

/// Without `FULL=1`, only one combination in this many runs.
const STRIDE: usize = 13;

/// Returns each combination of settings with a claim that it must fail.
fn false_claims() -> Vec<(String, &'static str)> {
    let mut cases = Vec::new();
    for (replicas, zones) in [
        (1, 1),
        (2, 2),
        (3, 1),
        (3, 2),
        (3, 3),
        (4, 3),
        (5, 3),
        (5, 5),
        (7, 3),
    ] {
        let (majority, in_one_zone) = (replicas / 2 + 1, usize::div_ceil(replicas, zones));
        let mut add = |settings: String, rules: &[(bool, &'static str)]| {
            let store =
                format!("nodes = 15, replication = {replicas}, zones = {zones}, {settings}");
            cases.extend(
                rules
                    .iter()
                    .filter(|it| it.0)
                    .map(|it| (store.clone(), it.1)),
            );
        };
        for write in 1..=replicas {
            let by_write = [
                (write <= in_one_zone, "durable"),
                (write > replicas - in_one_zone, "put is highly available"),
                (write > replicas / zones, "no put is refused"),
            ];
            add(format!("write = {write}"), &by_write);
            add(
                format!("architecture = 'primary', write = {write}"),
                &by_write,
            );
            let stale = [
                "no stale reads",
                "read-your-writes",
                "no stale reads without failures",
                "at most 5s stale",
            ];
            let stale = stale.map(|it| (write < replicas, it));
            add(
                format!("write = {write}, read = {}", replicas - write),
                &stale,
            );
            add(
                format!("architecture = 'primary', write = {write}, read = 'replica'"),
                &stale,
            );
            add(
                format!("write = {write}, conflict = 'lww-wall'"),
                &[(replicas > 1, "ordered")],
            );
            if write == majority {
                add("architecture = 'raft'".to_owned(), &by_write);
                add("architecture = 'raft', read = 'replica'".to_owned(), &stale);
                add(
                    "sloppy = true".to_owned(),
                    &[(zones == 3, "durable"), (true, "no stale reads")],
                );
            }
        }
    }
    cases
}

fn fails(store: &str, claim: &str) -> bool {
    let graph = design("users -> db", &format!("db = {{ {store} }}"));
    matches!(search(&graph, claim).status, ClaimVerdict::Fails)
}

#[test]
fn no_claim_holds_against_the_count_of_replicas() {
    let stride = std::env::var_os("FULL").map_or(STRIDE, |_| 1);
    let missed = false_claims()
        .into_iter()
        .one_in(stride)
        .filter(|(store, claim)| !fails(store, claim));
    let missed = Vec::from_iter(missed.map(|(store, claim)| format!("{claim}: {store}")));
    assert!(missed.is_empty(), "{}", missed.join("\n"));
}

#[test]
fn no_store_in_memory_is_durable() {
    for (architecture, write) in [
        ("raft", "quorum"),
        ("primary", "all"),
        ("leaderless", "all"),
    ] {
        for replication in [1, 3, 5] {
            let store = format!(
                "architecture = '{architecture}', write = '{write}', replication = {replication}, durability = 'memory'"
            );
            assert!(fails(&store, "durable"), "{store}");
        }
    }
}

#[test]
fn flaws_that_need_their_own_plan_are_found() {
    assert!(fails(
        "write = 1, read = 2",
        "no stale reads without failures"
    ));
    assert!(fails("write = 'all', conflict = 'lww-wall'", "ordered"));
    assert!(!fails("write = 3, sloppy = true", "no put is refused"));
}

#[test]
fn a_copy_behind_the_change_stream_adds_no_durability() {
    for store in [
        "architecture = 'primary'",
        "write = 1",
        "durability = 'memory'",
    ] {
        let graph = design(
            "users -> db -> worker -> raft",
            &format!("db = {{ {store} }}"),
        );
        assert!(
            matches!(search(&graph, "durable").status, ClaimVerdict::Fails),
            "{store}"
        );
    }
}

/// None of these boxes waits for another copy or reads elsewhere, so none can hide a store's flaw.
#[test]
fn a_flaw_stays_when_boxes_are_added_around_the_store() {
    let surroundings = [
        "users -> balancer -> api -> db",
        "users -> limiter -> api -> db",
        "users -> api -> db; api -> cache",
        "users -> cache -> db",
        "users -> db -> queue -> worker",
        "users -> api -> db; api -> queue -> worker",
        "users -> db -> worker -> cache; users -> cache",
    ];
    let flaws = [
        ("architecture = 'primary'", "durable"),
        ("architecture = 'raft', durability = 'memory'", "durable"),
        ("architecture = 'raft', zones = 1", "durable"),
        ("architecture = 'raft', zones = 2", "highly available"),
        (
            "architecture = 'raft', read = 'replica'",
            "read-your-writes",
        ),
        ("write = 1, read = 2", "no stale reads without failures"),
        ("write = 'all', conflict = 'lww-wall'", "ordered"),
        ("write = 1", "at least once"),
    ];
    let stride = std::env::var_os("FULL").map_or(STRIDE, |_| 1);
    let pairs = surroundings
        .iter()
        .flat_map(|arrows| flaws.map(|flaw| (arrows, flaw)));
    let missed = Vec::from_iter(pairs.one_in(stride).filter(|(arrows, (store, claim))| {
        let graph = design(arrows, &format!("db = {{ {store} }}"));
        !matches!(search(&graph, claim).status, ClaimVerdict::Fails)
    }));
    assert!(missed.is_empty(), "{missed:#?}");
}
