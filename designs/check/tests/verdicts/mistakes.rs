//! The classic mistakes. The search has to find each from the drawing alone, tell its story, and confirm its usual cure.

use kvorum_design::{DesignDrawing, DesignGraph};
use kvorum_design_check::{CheckContext, ClaimVerdict, FaultClass};

use crate::fixes::{diagnose, fix_for};
use crate::{design, explain, search, search_in};

fn assert_found_and_cured(graph: &DesignGraph, claim: &str, story: &[&str], cure: &str) {
    assert_drawing_is_cured(&graph.drawing, claim, story, cure);
}

fn assert_drawing_is_cured(written: &DesignDrawing, claim: &str, story: &[&str], cure: &str) {
    let graph = &written.read().expect("the drawing must be valid");
    let run = diagnose(graph, claim);
    assert_eq!(run.status, ClaimVerdict::Fails, "{claim}");
    println!("{}", explain(&run));
    assert!(
        run.account.cause.is_some() || run.summary().contains("It is possible because"),
        "{}",
        run.summary()
    );
    let captions: Vec<&str> = run.steps.iter().map(|it| it.caption.as_str()).collect();
    let mut rest = captions.iter();
    assert!(
        story.iter().all(|part| rest.any(|it| it.contains(part))) && captions.len() <= 25,
        "{captions:#?}"
    );
    assert!(
        run.steps
            .iter()
            .flat_map(|it| &it.boxes)
            .all(|id| graph.find_box(id).is_some())
    );

    let (text, fixed) = fix_for(written, &[claim]).expect("there must be a cure");
    assert!(text.contains(cure), "{text}");
    let cured = DesignDrawing::parse(&fixed.to_toml()).and_then(|it| it.read());
    assert_eq!(
        search(&cured.expect("a cure must be a valid file"), claim).status,
        ClaimVerdict::Holds
    );
}

#[test]
fn a_crash_between_two_writes_leaves_the_stores_apart() {
    let graph = design("users -> api -> raft; api -> etcd", "");
    assert_found_and_cured(
        &graph,
        "stores agree",
        &[
            "raft node n2 acknowledges v2",
            "api #2 crashes",
            "raft has v2, but etcd has v1",
        ],
        "change data capture",
    );
}

#[test]
fn a_worker_that_acknowledges_first_loses_a_message() {
    let graph = design(
        "users -> queue -> worker -> raft",
        "worker = { ack = 'before' }",
    );
    assert_found_and_cured(
        &graph,
        "durable",
        &["before processing it", "crashes", "lacks v2"],
        "ack = \"after\"",
    );
}

#[test]
fn a_redelivered_message_is_counted_twice() {
    let graph = design("users -> queue -> worker -> raft", "");
    assert_found_and_cured(
        &graph,
        "exactly once",
        &["crashes", "delivers it again", "twice"],
        "idempotent = \"on\" on worker",
    );
}

#[test]
fn two_workers_reorder_the_updates_of_one_key() {
    let graph = design("users -> sqs -> worker -> raft", "");
    assert_found_and_cured(
        &graph,
        "ordered",
        &["receives v3", "raft has v2"],
        "ordering = \"key\"",
    );
}

#[test]
fn a_user_misses_their_own_write_behind_a_queue() {
    let graph = design("users -> api -> queue -> worker -> raft; api -> raft", "");
    assert_found_and_cured(
        &graph,
        "read-your-writes",
        &["acknowledgment for v2", "reads v1"],
        "add the arrow api -> raft for writes",
    );
}

#[test]
fn a_user_misses_their_own_write_at_a_read_replica() {
    let graph = design("users -> api -> sql -> replica; api -> replica", "");
    assert_found_and_cured(
        &graph,
        "read-your-writes, without failures",
        &["acknowledgment for v2", "reads v1"],
        "read = \"leader\"",
    );
}

#[test]
fn a_slow_fill_leaves_a_stale_value() {
    let graph = design("users -> api -> raft; api -> cache", "");
    assert_found_and_cured(
        &graph,
        "no stale reads",
        &[
            "fill of cache with v1 is delayed",
            "removes the key",
            "is filled with v1",
            "reads v1",
        ],
        "leases = \"on\" on cache",
    );
}

#[test]
fn two_layers_of_caches_both_need_leases() {
    let graph = design("users -> api -> raft; api -> redis; api -> cache", "");
    assert_found_and_cured(
        &graph,
        "no stale reads",
        &["is delayed", "is filled with v1", "reads v1"],
        "leases = \"on\" on redis and cache",
    );
}

#[test]
fn a_write_behind_cache_loses_an_acknowledged_write() {
    let graph = design("users -> cache -> raft", "cache = { policy = 'behind' }");
    assert_found_and_cured(
        &graph,
        "durable",
        &["acknowledgment", "cache #1 crashes", "lacks"],
        "policy = \"through\"",
    );
}

#[test]
fn limiters_that_count_per_instance_admit_too_much() {
    let graph = design(
        "users -> limiter -> api",
        "limiter = { counters = 'local' }",
    );
    assert_found_and_cured(
        &graph,
        "rate limited",
        &[
            "limiter #1 counts request 1",
            "limiter #2 counts request 1",
            "3 get through",
        ],
        "counters = \"shared\"",
    );
}

#[test]
fn last_write_wins_loses_the_later_write() {
    let graph = design("users -> db", "db = { conflict = 'lww' }");
    assert_found_and_cured(
        &graph,
        "durable",
        &["cut off", "30 seconds ahead", "lacks v3"],
        "conflict = \"siblings\"",
    );
}

#[test]
fn a_split_key_has_no_order_and_no_lock() {
    let split = "db = { kind = 'raft', hotsplit = 8 }";
    let graph = design("users -> db", split);
    let story = ["30 seconds ahead", "of the split key"];
    assert_found_and_cured(&graph, "no stale reads", &story, "hotsplit");
    assert_found_and_cured(
        &graph,
        "mutual exclusion",
        &["part 1", "part 2"],
        "hotsplit",
    );
    for claim in ["no stale reads, without failures", "highly available"] {
        assert_eq!(search(&graph, claim).status, ClaimVerdict::Holds, "{claim}");
    }
}

#[test]
fn a_removal_from_an_or_set_needs_no_quorum() {
    let store = |conflict| {
        format!("db = {{ kind = 'store', conflict = '{conflict}', read = 1, write = 2 }}")
    };
    let verdict = |conflict| {
        search(
            &design("users -> db", &store(conflict)),
            "a deleted item stays deleted",
        )
        .status
    };
    assert_eq!(verdict("orset"), ClaimVerdict::Holds);
    assert!(matches!(verdict("siblings"), ClaimVerdict::Fails));
}

#[test]
fn one_acknowledgment_does_not_survive_a_lost_disk() {
    let graph = design("users -> db", "db = { kind = 'store', write = 1 }");
    let mut context = CheckContext::default();
    context.rules.waived = vec![FaultClass::ZoneDestroyed, FaultClass::IsolatedZoneDestroyed];
    let result = search_in(&graph, "durable", &context);
    let held = search_in(&design("users -> raft", ""), "durable", &context);
    assert!(
        held.summary()
            .ends_with("waived here: zone-destroyed, isolated-zone-destroyed.")
    );
    assert_eq!(result.example.unwrap().fault, "system-disk-loss");
}

#[test]
fn a_store_that_uses_paxos_accepts_plain_writes() {
    let graph = design("users -> db", "db = { kind = 'store', conflict = 'cas' }");
    for claim in ["highly available", "a deleted item stays deleted"] {
        let finding = search(&graph, claim);
        assert_eq!(finding.status, ClaimVerdict::Holds, "{}", finding.summary());
    }
}

#[test]
fn drawn_nodes_keep_their_names_and_take_the_fix() {
    let text = "arrows = ['users -> a -> b', 'a -> c']\n[boxes]\nusers = {}\n\
                b = { kind = 'follower', label = 'Beta' }\nc = { kind = 'follower', label = 'Gamma' }\n\
                a = { kind = 'leader', label = 'Alpha', architecture = 'primary' }";
    let drawing = DesignDrawing::parse(text).expect("the file must be valid");
    assert_drawing_is_cured(
        &drawing,
        "durable",
        &["Alpha was the primary", "Alpha acknowledges"],
        "on Beta, Gamma and Alpha",
    );
}
