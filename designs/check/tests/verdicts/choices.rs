//! A choice is named as a cause only if undoing it removes the failure.

use kvorum_design::{BehaviorKind, DesignGraph, SystemClaim, part_table};
use kvorum_design_check::{
    CheckContext, ClaimVerdict, DesignHarm, FoundCause, design_choices, find_cause,
    find_cause_of_run,
};

use crate::{design, search, search_in};

/// Returns the faults of a counterexample, and its cause.
fn explain(graph: &DesignGraph, claim: &str) -> (String, FoundCause<DesignGraph>) {
    let parsed = SystemClaim::parse(claim, graph).expect("the claim must be valid");
    let (shown, harm) = (search(graph, claim), DesignHarm::of(parsed.guarantee));
    let check = &mut |graph: &DesignGraph, effort| {
        let context = CheckContext {
            effort,
            ..CheckContext::default()
        };
        Some(search_in(graph, claim, &context))
    };
    let cause = find_cause_of_run(graph, &shown, &|it, _| it.is_named_cause_of(harm), check);
    let cause = cause.unwrap_or_else(|| panic!("{claim}: {}", crate::explain(&shown)));
    (shown.example.expect("the claim must fail").title, cause)
}

fn store(settings: &str) -> DesignGraph {
    design(
        "users -> db",
        &format!("db = {{ kind = 'store', {settings} }}"),
    )
}

#[test]
fn the_named_cause_is_that_of_the_run_shown_and_not_another_flaw() {
    let graph = design(
        "users -> api -> db; api -> cache",
        "db = { kind = 'store', replication = 2, read = 1, write = 1 }",
    );
    let (fault, cause) = explain(&graph, "no stale reads");
    assert!(fault.contains("The fill of cache"), "{fault}");
    assert_eq!(cause.choice.name, "A stale cache fill");
    let (_, cause) = explain(&graph, "no get is refused");
    assert_eq!(cause.choice.name, "Keeping only two replicas");
    assert!(!cause.choice.why.contains("write"), "{cause:?}");
}

/// A caption shows a reason without its choice's name.
#[test]
fn no_reason_opens_by_pointing_back_to_its_name() {
    for choice in design_choices() {
        let opening = choice.why.split([',', '.']).next().unwrap_or_default();
        let words = Vec::from_iter(opening.split(' '));
        let points_back = ["It", "They", "That", "This", "Those"].contains(&words[0])
            || words.contains(&"then")
            || opening == "Without them";
        assert!(!points_back, "{}", choice.why);
    }
}

#[test]
fn each_flaw_of_a_store_gets_its_own_name() {
    let fresh = "no stale reads, without failures";
    #[rustfmt::skip]
    let cases = [
        ("levels.get = 1", fresh, "The small read quorum"),
        ("replication = 5, write = 2", "a read that follows a write sees it", "The small write quorum"),
        ("architecture = 'raft', read = 'follower'", fresh, "Reading from followers"),
        ("replication = 5, write = 5", "put is highly available", "Waiting for every replica"),
        ("nodes = 9, replication = 5, write = 4", "put is highly available", "Waiting for more than a majority"),
        ("architecture = 'raft', zones = 1", "highly available", "Placing replicas in the same zone"),
        ("architecture = 'raft', election = '40s'", "highly available", "The long election timeout"),
        ("architecture = 'primary', nodes = 3", "no stale reads", "Asynchronous replication"),
        ("architecture = 'primary', nodes = 3, write = 2", "durable", "A failover without consensus"),
        ("parts = []", "the store survives a power failure", "Acknowledging writes from memory"),
        ("parts = ['write-ahead log']", "the store survives a dead disk", "Keeping only one copy"),
        ("durability = 'memory'", "the store holds more data than fits in memory", "Keeping all data in memory"),
        ("antientropy = false", "a replica catches up after a long outage", "The lack of anti-entropy"),
        ("conflict = 'lww'", "the store keeps both of two concurrent edits", "Last write wins"),
    ];
    let names =
        cases.map(|(settings, claim, _)| explain(&store(settings), claim).1.choice.name.as_str());
    assert_eq!(names, cases.map(|(_, _, name)| name));
}

#[test]
fn a_failure_with_two_causes_gets_the_more_basic_one_and_a_design_without_either() {
    let claim = "no stale reads, without failures";
    let cause = find_cause(
        &store("read = 1, write = 1"),
        &|it, _| it.is_named_cause_of(DesignHarm::Stale),
        &mut |it| search(it, claim).status == ClaimVerdict::Holds,
    );
    let cause = cause.expect("overlapping quorums must pass");
    assert_eq!(cause.choice.setting, "write");
    let fixed = cause.undone.boxes[cause.index].as_store();
    assert!(fixed.is_some_and(|it| it.read_level == "quorum" && it.write_level == "quorum"));
}

#[test]
fn a_part_without_a_row_can_be_a_cause() {
    let graph = store("parts = ['LSM tree', 'replication', 'quorums']");
    let has_part = &mut |it: &DesignGraph| {
        let mut stores = it.boxes_of_kind(BehaviorKind::Store).into_iter();
        stores.any(|index| {
            it.store_parts(index)
                .iter()
                .any(|it| it.part.name == "read repair")
        })
    };
    let cause = find_cause(
        &graph,
        &|it, _| it.is_named_cause_of(DesignHarm::Stale),
        has_part,
    );
    let cause = cause.expect("the part must be tried");
    assert_eq!(cause.choice.name, "The lack of the part Read repair");
}

#[test]
fn a_missing_part_takes_no_credit_for_the_parts_that_it_would_bring() {
    let graph = store("parts = ['LSM tree', 'hash ring', 'replication', 'quorums']");
    let has_raft = &mut |it: &DesignGraph| {
        let mut stores = it.boxes.iter().filter_map(|it| it.as_store());
        stores.any(|it| it.architecture.word() == "raft")
    };
    let cause = find_cause(
        &graph,
        &|it, _| it.is_named_cause_of(DesignHarm::Stale),
        has_raft,
    );
    let name = cause.map(|it| it.choice.name.as_str());
    assert_eq!(name, Some("The lack of a leader"));
}

#[test]
fn a_store_that_is_drawn_as_its_nodes_can_get_more_replicas() {
    let graph = design("users -> a; a -> b", "a = 'leader', b = 'follower'");
    let index = graph.main_store().expect("the nodes must form a store");
    let mut undone = design_choices()
        .iter()
        .filter_map(|it| it.undone(&graph, index));
    assert!(undone.any(|it| {
        it.boxes[index]
            .as_store()
            .is_some_and(|it| it.replication == 3)
    }));
}

#[test]
fn every_row_names_real_settings_and_is_of_use() {
    for choice in design_choices() {
        let mut names = choice.safe.keys().chain([&choice.setting]);
        let is_known = |name: &String| {
            let tables = BehaviorKind::ALL.iter().flat_map(|it| it.tables());
            tables.flatten().any(|it| it.name == name)
                || part_table().has_setting(name)
                || ["", "route"].contains(&name.as_str())
        };
        assert!(!choice.safe.is_empty() && names.all(is_known), "{choice:?}");
        let is_worded = !choice.name.is_empty() || !choice.condition.is_empty();
        assert_eq!(is_worded, !choice.harms.is_empty(), "{choice:?}");
        let undoes = |name: &str| choice.safe.contains_key(name);
        assert!(choice.condition.is_empty() || undoes(&choice.setting) || undoes("route"));
    }
}

#[test]
fn a_read_that_misses_a_delete_is_blamed_on_missing_tombstones() {
    let graph = crate::store_with_deletes("conflict = 'siblings', tombstones = false");
    let (_, cause) = explain(&graph, "no stale reads");
    assert_eq!(cause.choice.name, "The lack of lasting tombstones");
}
