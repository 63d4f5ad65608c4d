//! A result says how the design that ran differs from the drawn one, and a row says only what limits a pass.

use kvorum_design_check::{CheckContext, CheckEffort, ClaimVerdict, FaultClass};

use crate::fixes::diagnose;
use crate::{design, search_in};

fn store(settings: &str) -> kvorum_design::DesignGraph {
    design(
        "users -> db",
        &format!("db = {{ kind = 'store', {settings} }}"),
    )
}

#[test]
fn a_summary_names_each_setting_that_the_runs_changed() {
    let context = CheckContext {
        effort: CheckEffort::WithoutRandomRuns,
        ..CheckContext::default()
    };
    #[rustfmt::skip]
    let cases = [
        ("nodes = 60, write = 1", "no stale reads", "nodes instead of 60 and no background read repair"),
        ("nodes = 3, ttl = '1d', readrepair = 'off'", "durable, without failures", "db ran with no TTL."),
        ("architecture = 'raft', nodes = 3, partitions = 64", "durable, without failures", "db ran with 1 partition instead of 64."),
        ("nodes = 60", "the store survives a dead disk", "nodes instead of 60"),
    ];
    for (settings, claim, words) in cases {
        let result = search_in(&store(settings), claim, &context);
        assert!(result.summary().contains(words), "{}", result.summary());
        assert_eq!(result.account.limits(), None);
    }
    let same = store("architecture = 'raft', nodes = 3, partitions = 1");
    let result = search_in(&same, "durable, without failures", &context);
    assert_eq!(result.account.differences, []);
}

#[test]
fn a_row_shows_a_waiver_and_how_long_requests_failed() {
    let mut context = CheckContext::default();
    context.rules.waived = vec![FaultClass::Cut];
    let graph = store("architecture = 'raft', nodes = 9");
    let result = search_in(&graph, "highly available", &context);
    assert_eq!(result.status, ClaimVerdict::Holds, "{}", result.summary());
    let limits = result.account.limits().unwrap_or_default();
    assert!(limits.starts_with("Requests failed for about"), "{limits}");
    assert!(limits.ends_with(FaultClass::Cut.row().description));
}

#[test]
fn a_failed_script_gets_its_cause_by_experiment() {
    #[rustfmt::skip]
    let cases = [
        ("nodes = 3", "a value expires within 1h", "The lack of a TTL"),
        ("ttl = '1d'", "a value expires within 1h", "The long TTL"),
        ("ttl = '1h'", "a value is kept for 12h", "The store's TTL"),
        ("parts = []", "the store survives a power failure", "Acknowledging writes from memory"),
        ("placement = 'modulo'", "a new node takes its share of the keys", "Hash mod N"),
    ];
    for (settings, claim, name) in cases {
        let summary = diagnose(&store(settings), claim).summary();
        assert!(summary.contains(&format!("{name} caused it.")), "{summary}");
    }
}
