//! Tests that a cluster can run with user-supplied components, and that the checkers catch the bugs in faulty ones.

use core::time::Duration;
use std::sync::Arc;

use kvorum::NodeId;
use kvorum::base::time::Wall;
use kvorum::causal::{
    Actor, Causality, Cell, Dot, KeepSiblings, KeepStanding, RawWall, Stamp, StampClock, Standing,
    Token, Version, VersionVector,
};
use kvorum::node::{DiffRows, Hint, HintStore, HintWindow, PlaceByPlace, TreeRow};
use kvorum::ring::{Member, Placement, Ring};
use kvorum::script::torture::{FaultProfile, run_lines};
use kvorum::script::{RunOptions, run};
use kvorum::sim::OwnParts;

/// Supplies a hash ring to each node. If `agree` is false, each node uses a different seed, so the nodes disagree on
/// key placement.
#[derive(Debug)]
struct Rings {
    agree: bool,
}

impl OwnParts for Rings {
    fn placement(&self, node: NodeId, members: &[Member]) -> Option<Arc<dyn Placement>> {
        let seed = if self.agree { 7 } else { node.0.into() };
        Some(Arc::new(Ring::new(members.to_vec(), 16, seed).ok()?))
    }
}

/// Supplies clocks that use the raw wall-clock time and ignore timestamps from other nodes.
#[derive(Debug)]
struct WallClocks;

impl OwnParts for WallClocks {
    fn clock(&self, _node: NodeId, _seen: Stamp) -> Option<Box<dyn StampClock>> {
        Some(Box::new(RawWall::default()))
    }
}

/// Supplies the engine's built-in components through the interface for user-supplied ones.
#[derive(Debug)]
struct BuiltIn;

impl OwnParts for BuiltIn {
    fn hint_store(&self, _node: NodeId, window: Duration) -> Option<Box<dyn HintStore>> {
        Some(Box::new(HintWindow(window)))
    }

    fn diff_rows(&self, _node: NodeId) -> Option<Box<dyn DiffRows>> {
        Some(Box::new(PlaceByPlace))
    }
}

#[test]
fn built_in_components_produce_the_same_trace_when_used_as_plugins() {
    let profile = FaultProfile {
        settings: "repair=1s",
        steps: 30,
        kills: true,
        cuts: true,
        loss: true,
        ..FaultProfile::default()
    };
    for seed in 0..3 {
        let hash = |parts| {
            let options = RunOptions {
                parts,
                ..RunOptions::default()
            };
            let ran = run_lines(&profile.scenario(seed), &options).unwrap();
            ran.cluster.trace_hash()
        };
        assert_eq!(hash(None), hash(Some(Arc::new(BuiltIn))), "SEED={seed}");
    }
}

/// Supplies a hint store that drops every hint, and a Merkle tree comparison that never finds a difference.
#[derive(Debug)]
struct Blind;

impl OwnParts for Blind {
    fn hint_store(&self, _node: NodeId, _window: Duration) -> Option<Box<dyn HintStore>> {
        Some(Box::new(Self))
    }

    fn diff_rows(&self, _node: NodeId) -> Option<Box<dyn DiffRows>> {
        Some(Box::new(Self))
    }
}

impl HintStore for Blind {
    fn add(&mut self, _: NodeId, _: (&[u8], &Cell), _: Option<Wall>, _: Wall) -> bool {
        false
    }

    fn replay(&mut self, _: NodeId, _: &[Hint], _: Wall) -> Vec<usize> {
        Vec::new()
    }

    fn delivered(&mut self, _: NodeId, _: &[u64]) {}
}

impl DiffRows for Blind {
    fn differing(&mut self, _mine: &TreeRow, _theirs: &TreeRow) -> Vec<usize> {
        Vec::new()
    }
}

#[test]
fn a_replica_catches_up_by_hints_or_anti_entropy_unless_the_plugin_is_broken() {
    for by in ["hints=on repair=off", "hints=off repair=1s"] {
        let script = format!(
            "cluster nodes=3 readrepair=off {by} seed=7
kill n3
put x 1
run 3s
restart n3
expect converged within=30s"
        );
        for (parts, holds) in [(None, true), (Some(Blind), false)] {
            let options = RunOptions {
                parts: parts.map(|blind| Arc::new(blind) as Arc<dyn OwnParts>),
                ..RunOptions::default()
            };
            let ran = run("missed.kv", &script, &options).unwrap();
            assert_eq!(ran.passed(), holds, "{by}");
        }
    }
}

fn broken(profile: &FaultProfile, seed: u64, parts: Option<Arc<dyn OwnParts>>) -> Option<String> {
    let options = RunOptions {
        parts,
        ..RunOptions::default()
    };
    let ran = run_lines(&profile.scenario(seed), &options).unwrap();
    ran.broken
}

#[test]
fn custom_partitioners_violate_a_guarantee_only_when_they_disagree() {
    let profile = FaultProfile {
        steps: 30,
        kills: true,
        cuts: true,
        moves: true,
        ..FaultProfile::default()
    };
    for seed in 0..5 {
        assert_eq!(broken(&profile, seed, None), None, "SEED={seed}");
        let agree = |agree| broken(&profile, seed, Some(Arc::new(Rings { agree })));
        assert_eq!(agree(true), None, "SEED={seed}");
        assert!(agree(false).is_some(), "SEED={seed}");
    }
}

/// A script in which the second write happens later, but its coordinator's clock is behind that of the first write.
const LATER: &str = "cluster nodes=3 conflict=lww delay=1ms seed=7
clock n1 +30s
put x 1 write=all via n1
run 10s
put x 2 write=all via n2
get x read=all -> 2";

#[test]
fn a_clock_that_ignores_remote_timestamps_loses_a_write() {
    for (parts, holds) in [(None, true), (Some(WallClocks), false)] {
        let options = RunOptions {
            parts: parts.map(|clocks| Arc::new(clocks) as Arc<dyn OwnParts>),
            ..RunOptions::default()
        };
        assert_eq!(run("later.kv", LATER, &options).unwrap().passed(), holds);
    }
}

/// Supplies the wrapped `Causality` implementation, which decides which versions are siblings.
#[derive(Debug)]
struct Siblings(Arc<dyn Causality>);

impl OwnParts for Siblings {
    fn causality(&self) -> Option<Arc<dyn Causality>> {
        Some(Arc::clone(&self.0))
    }
}

/// A faulty `Causality` that keeps the versions that a write should have replaced.
#[derive(Debug)]
struct KeepAll;

impl Causality for KeepAll {
    fn update(&self, cell: &Cell, dot: Dot, context: &VersionVector) -> Standing {
        Standing {
            live: cell.live().dots().chain([dot]).collect(),
            ..KeepSiblings.update(cell, dot, context)
        }
    }

    fn sync(&self, cell: &Cell, other: &Cell) -> Standing {
        KeepSiblings.sync(cell, other)
    }
}

#[test]
fn a_correct_sibling_plugin_matches_the_built_in_trace_and_a_broken_one_is_caught() {
    let profile = FaultProfile {
        steps: 40,
        kills: true,
        cuts: true,
        loss: true,
        moves: true,
        ..FaultProfile::default()
    };
    for seed in 0..3 {
        let run = |own: Option<Arc<dyn Causality>>| {
            let options = RunOptions {
                parts: own.map(|own| Arc::new(Siblings(own)) as Arc<dyn OwnParts>),
                ..RunOptions::default()
            };
            let ran = run_lines(&profile.scenario(seed), &options).unwrap();
            (ran.broken, ran.cluster.trace_hash())
        };
        let built_in = run(None);
        assert_eq!(built_in.0, None, "SEED={seed}");
        assert_eq!(run(Some(Arc::new(KeepSiblings))), built_in, "SEED={seed}");
        assert!(run(Some(Arc::new(KeepAll))).0.is_some(), "SEED={seed}");
    }
}

/// A faulty `Causality` that records no writes as seen and discards every version.
#[derive(Debug)]
struct Forgets;

impl Causality for Forgets {
    fn update(&self, _cell: &Cell, _dot: Dot, _context: &VersionVector) -> Standing {
        Standing::default()
    }

    fn sync(&self, _cell: &Cell, _other: &Cell) -> Standing {
        Standing::default()
    }
}

#[test]
fn a_lossy_causality_plugin_never_reuses_a_dot_and_its_cells_round_trip() {
    let forgets = KeepStanding(Arc::new(Forgets));
    let (mut cell, mut other) = (Cell::default(), Cell::default());
    for number in 1..=2 {
        let version = Version::new("milk".into(), Stamp::default());
        let (actor, token) = (Actor::new(NodeId(1), 1), Some(Token(number)));
        let wrote = cell.write(actor, &VersionVector::default(), version, token, &forgets);
        assert_eq!(wrote.unwrap().dot.counter, number);
    }
    other.merge(&cell, &forgets);
    for cell in [cell, other] {
        assert_eq!(Cell::decode(&cell.encode()).unwrap(), cell);
    }
}
