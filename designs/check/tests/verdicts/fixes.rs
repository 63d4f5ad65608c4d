//! A fix is a setting if one will do, then a part, and only then another architecture.

use core::cell::Cell;

use kvorum_design::{DesignDrawing, DesignGraph, SystemClaim};
use kvorum_design_check::{
    CheckContext, CheckEffort, CheckResult, ClaimVerdict, DrawingEdits, EditableDesign,
    FixableDesign, check, find_fix,
};

use crate::search;

thread_local! {
    static FULL_CHECKS: Cell<u32> = const { Cell::new(0) };
}

/// A graph, its claims, and the drawing as it was written.
struct ClaimedGraph(DesignGraph, Vec<SystemClaim>, DrawingEdits);

impl EditableDesign for ClaimedGraph {
    fn drawing(&self) -> &DesignDrawing {
        self.2.drawing()
    }

    fn graph(&self) -> &DesignGraph {
        &self.0
    }

    fn edits(&self) -> DrawingEdits {
        self.2.clone()
    }

    fn edited(&self, edits: &DrawingEdits) -> Option<Self> {
        Some(Self(
            edits.drawing().read().ok()?,
            self.1.clone(),
            edits.clone(),
        ))
    }
}

impl FixableDesign for ClaimedGraph {
    fn goal_count(&self) -> usize {
        self.1.len()
    }

    fn claim(&self, goal: usize) -> Option<&SystemClaim> {
        self.1.get(goal)
    }

    fn check_goal(
        &self,
        goal: usize,
        effort: CheckEffort,
        progress: &mut dyn FnMut(),
    ) -> CheckResult {
        FULL_CHECKS.set(FULL_CHECKS.get() + u32::from(matches!(effort, CheckEffort::Full { .. })));
        let context = CheckContext {
            effort,
            ..CheckContext::default()
        };
        check(&self.0, &self.1[goal], &context, progress)
    }
}

/// Checks a claim, and looks for the cause of its failure.
pub(crate) fn diagnose(graph: &DesignGraph, claim: &str) -> CheckResult {
    let claim = SystemClaim::parse(claim, graph).expect("the claim must be valid");
    let design = ClaimedGraph(graph.clone(), vec![claim], graph.edits());
    design.check_and_explain(0, &CheckEffort::default(), &mut || {})
}

/// Returns the advice for the first claim, and the edited drawing.
pub(crate) fn fix_for(written: &DesignDrawing, claims: &[&str]) -> Option<(String, DesignDrawing)> {
    fix_for_goals(written, claims, &[0])
}

fn fix_for_goals(
    written: &DesignDrawing,
    claims: &[&str],
    failed: &[usize],
) -> Option<(String, DesignDrawing)> {
    let graph = written.read().expect("the drawing must be valid");
    let parse = |it: &&str| SystemClaim::parse(it, &graph).expect("the claim must be valid");
    let claims = Vec::from_iter(claims.iter().map(parse));
    let design = ClaimedGraph(graph, claims, DrawingEdits::new(written));
    let fix = find_fix(&design, failed, &CheckEffort::default(), &mut |_| {})?;
    Some((fix.design.2.to_string(), fix.design.drawing().clone()))
}

fn store(settings: &str) -> DesignDrawing {
    let text = format!(
        "arrows = ['users -> db']\nboxes = {{ users = 'client', db = {{ kind = 'store', {settings} }} }}"
    );
    DesignDrawing::parse(&text).expect("the file must be valid")
}

/// Each case is a claim, the settings of a store that fails it, and the whole advice.
#[track_caller]
fn assert_fixes(cases: &[(&str, &str, &str)]) {
    let mut wrong = Vec::new();
    for &(claim, settings, expected) in cases {
        let (advice, fixed) = fix_for(&store(settings), &[claim]).unwrap_or_default();
        let saved = || DesignDrawing::parse(&fixed.to_toml()).and_then(|it| it.read());
        if advice != expected
            || search(&saved().expect("the test data must be valid"), claim).status
                != ClaimVerdict::Holds
        {
            wrong.push(format!("{claim} / {settings}: {advice}"));
        }
    }
    assert!(wrong.is_empty(), "{wrong:#?}");
}

const RING: &str =
    "'LSM tree', 'hash ring', 'replication', 'zones', 'quorums', 'version vectors', 'merkle trees'";

#[test]
fn quorums_that_do_not_overlap_get_another_r_or_w_and_nothing_else() {
    let claim = "no stale reads, without failures";
    for parts in [format!("parts = [{RING}]"), "nodes = 9".to_owned()] {
        for (copies, read, write) in [
            (2, 1, 1),
            (3, 1, 2),
            (3, 2, 1),
            (4, 2, 2),
            (5, 2, 2),
            (5, 3, 1),
        ] {
            let settings =
                format!("{parts}, replication = {copies}, read = {read}, write = {write}");
            let (advice, fixed) = fix_for(&store(&settings), &[claim]).expect(&settings);
            let graph = fixed.read().unwrap();
            let options = graph.boxes[1].as_store().unwrap();
            let count = |level: &str| level.parse().unwrap_or(copies / 2 + 1);
            assert!(
                count(&options.read_level) + count(&options.write_level) > copies
                    && options.replication == copies
                    && options.architecture.word() == "leaderless",
                "{settings}: {advice}"
            );
        }
    }
}

#[test]
fn a_setting_comes_before_a_part() {
    let (fresh, failover) = (
        "a read that follows a write sees it",
        "a write outlives the node that acknowledged it",
    );
    let small_write = format!("parts = [{RING}], write = 1");
    assert_fixes(&[
        (fresh, &small_write, "set write = \"quorum\" on db"),
        (failover, &small_write, "set write = \"quorum\" on db"),
        (
            fresh,
            "parts = ['Raft per partition'], read = 'replica'",
            "set read = \"leader\" on db",
        ),
        (
            "highly available",
            "parts = ['Cassandra'], write = 'all'",
            "set write = \"quorum\" on db",
        ),
        (
            "highly available",
            "architecture = 'raft', zones = 2",
            "set zones = \"3\" on db",
        ),
        (
            "highly available",
            "architecture = 'raft', replication = 4",
            "set replication = \"3\" on db",
        ),
        (
            "no stale reads, even with a zone down",
            "architecture = 'primary', nodes = 3",
            "set write = \"quorum\" on db",
        ),
    ]);
}

#[test]
fn a_part_comes_before_another_architecture() {
    let without = |part: &str| format!("parts = [{}]", RING.replace(&format!(", '{part}'"), ""));
    let fresh = "a read that follows a write sees it";
    assert_fixes(&[
        (fresh, &without("quorums"), "add the part Quorums in db"),
        (
            fresh,
            "parts = ['Dynamo']",
            "remove the part Sloppy quorums in db",
        ),
        (
            "highly available",
            &without("zones"),
            "add the part Zones in db",
        ),
        (
            "a replica catches up after a long outage",
            &without("merkle trees"),
            "add the part Merkle trees in db",
        ),
        (
            "the store holds more data than fits on one machine",
            "parts = []",
            "add the part Hash ring in db",
        ),
        // The bundle's own replication factor is written out, but that is no advice.
        (
            "the store survives a power failure",
            "parts = ['Redis Cluster', 'quorums']",
            "add the part Write-ahead log in db",
        ),
    ]);
}

#[test]
fn a_hash_map_gets_several_parts_before_it_gets_raft() {
    let (advice, _) = fix_for(&store("parts = []"), &["durable"]).unwrap();
    assert!(
        advice.contains("Quorums") && !advice.contains("Raft"),
        "{advice}"
    );
    // Without this edit, all three replicas would be in one zone.
    assert!(advice.to_lowercase().contains("zones"), "{advice}");
}

#[test]
fn another_architecture_is_the_fix_if_nothing_smaller_is() {
    assert_fixes(&[
        (
            "linearizable, without failures",
            "nodes = 9",
            "set architecture = \"raft\" on db",
        ),
        (
            "no put is refused",
            "architecture = 'raft'",
            "set architecture = \"leaderless\", read = \"1\" and write = \"1\" on db",
        ),
    ]);
}

#[test]
fn a_fix_keeps_another_claim_if_it_can() {
    let written = store("replication = 2, read = 1, write = 1");
    let claims = [
        "no stale reads, without failures",
        "get is highly available",
    ];
    let advice = |claims| fix_for(&written, claims).unwrap().0;
    assert_eq!(advice(&claims[..1]), "set read = \"quorum\" on db");
    assert_eq!(advice(&claims), "set write = \"quorum\" on db");
}

#[test]
fn the_fix_that_leaves_the_fewest_failures_wins() {
    let written = store("replication = 2, read = 1, write = 1");
    let claims = [
        "no stale reads, without failures",
        "a write outlives the node that acknowledged it",
    ];
    let advice = |failed| fix_for_goals(&written, &claims, failed).unwrap().0;
    assert_eq!(advice(&[0]), "set read = \"quorum\" on db");
    assert_eq!(advice(&[0, 1]), "set write = \"quorum\" on db");
}

#[test]
fn a_store_that_gives_up_its_leader_gets_the_parts_that_replace_it() {
    let claims = [
        "the store accepts writes on both sides of a partition",
        "a write outlives the node that acknowledged it",
    ];
    let (advice, _) = fix_for(&store("parts = ['Raft per partition']"), &claims).unwrap();
    assert!(
        advice.contains("Sloppy quorums") && advice.contains("remove the part"),
        "{advice}"
    );
}

#[test]
fn a_new_part_comes_without_settings_that_change_nothing() {
    let claims = [
        "the store accepts writes on both sides of a partition",
        "a write outlives the node that acknowledged it",
    ];
    let (advice, _) = fix_for(&store("parts = ['Cassandra']"), &claims).unwrap();
    assert_eq!(advice, "add the part Sloppy quorums in db");
}

#[test]
fn waiting_for_every_replica_comes_before_raft_unless_that_breaks_a_claim() {
    let written = store("architecture = 'primary', nodes = 9");
    let claims = ["no stale reads", "highly available"];
    let advice = |claims| fix_for(&written, claims).unwrap().0;
    assert_eq!(advice(&claims[..1]), "set write = \"all\" on db");
    assert_eq!(advice(&claims), "set architecture = \"raft\" on db");
}

#[test]
fn only_the_chosen_fix_gets_its_two_full_checks() {
    FULL_CHECKS.set(0);
    let written = store(&format!("parts = [{RING}], write = 1"));
    fix_for(&written, &["a read that follows a write sees it"]).unwrap();
    // The first one finds the counterexample.
    assert_eq!(FULL_CHECKS.get(), 3);
}

#[test]
fn a_sloppy_store_with_uneven_quorums_gets_strict_majorities_and_not_raft() {
    let settings =
        format!("parts = [{RING}, 'sloppy quorums', 'hinted handoff', 'gossip', 'W = 3', 'R = 1']");
    let claims = ["no stale reads", "highly available"];
    let (advice, fixed) = fix_for(&store(&settings), &claims).expect("there is a fix");
    let graph = fixed.read().unwrap();
    let options = graph.boxes[1].as_store().unwrap();
    assert_eq!(options.architecture.word(), "leaderless", "{advice}");
    for claim in claims {
        assert_eq!(
            search(&graph, claim).status,
            ClaimVerdict::Holds,
            "{advice}"
        );
    }
}

#[test]
fn the_verified_design_is_the_authors_own_file_after_the_edits() {
    let written = store("nodes = 6, parts = ['consistent hashing', 'WAL', 'N = 3']");
    let (advice, fixed) = fix_for(&written, &["a read that follows a write sees it"]).unwrap();
    let parts = fixed.boxes.iter().find_map(|it| it.settings.get("parts"));
    let parts = parts.unwrap();
    assert!(
        parts.starts_with("consistent hashing, WAL, N = 3"),
        "{advice}: {parts}"
    );
}
