//! Compares the search's results for random designs with what theory predicts. The theory is stated here as arithmetic
//! on the design's numbers, and shares no code with the search. `FULL=1` tries 500 designs, and `SEED=` tries one.

use kvorum::base::rng::Rng;
use kvorum::script::{RunOptions, run};
use kvorum_course::interview::design::Design;
use kvorum_course::interview::trial::{ClaimVerdict, ExampleRun, search_claim};

use crate::interview_designs_are_searched::LIGHT_LOAD;

const QUICK_DESIGNS: u64 = 12;
const FULL_DESIGNS: u64 = 500;
const CLAIMS: [&str; 3] = [
    "get shows every acknowledged put",
    "no put is refused by the majority",
    "no acknowledged put is lost",
];

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum DrawnStore {
    Strict,
    Sloppy,
    Paxos,
    Raft,
    Primary,
}

/// A random design for the `kv` scenario.
#[derive(Debug)]
struct DrawnDesign {
    store: DrawnStore,
    nodes: u64,
    zones: u64,
    n: u64,
    /// The number of replicas that answer a read, if there is no leader.
    r: u64,
    /// The number of copies that exist when a write is acknowledged.
    w: u64,
    reads_any_replica: bool,
    in_memory: bool,
    last_write_wins: bool,
    text: String,
}

impl DrawnDesign {
    fn new(seed: u64) -> Self {
        use DrawnStore::{Paxos, Primary, Raft, Sloppy, Strict};

        let mut rng = Rng::from_seed(seed);
        let store = [
            Strict, Strict, Strict, Sloppy, Paxos, Raft, Raft, Primary, Primary,
        ][rng.index(9)];
        let zones: u64 = [1, 2, 3, 3, 3, 4, 5][rng.index(7)];
        let n = 1 + rng.below(5);
        // Every zone has the same size, so the replicas are spread as evenly as possible.
        let nodes = zones * (n.div_ceil(zones) + [0, 1, 10][rng.index(3)]);
        let r = 1 + rng.below(n);
        let w = match store {
            Paxos | Raft => n / 2 + 1,
            _ => 1 + rng.below(n),
        };
        let reads_any_replica = matches!(store, Raft | Primary) && rng.chance(0.3);
        let in_memory = rng.chance(0.1);
        let get = if reads_any_replica {
            "replica"
        } else {
            "leader"
        };
        let conflict = ["siblings", "lww"][rng.index(2)];
        let rest = match store {
            Strict | Sloppy => format!(
                "conflict = \"{conflict}\"\nsloppy = {}\n[levels]\nget = {r}\nput = {w}",
                store == Sloppy
            ),
            Paxos => "conflict = \"cas\"".to_owned(),
            Raft => format!("architecture = \"raft\"\n[levels]\nget = \"{get}\""),
            Primary => format!("architecture = \"primary\"\n[levels]\nget = \"{get}\"\nput = {w}"),
        };
        let text = format!(
            "scenario = \"kv\"\nclaims = {CLAIMS:?}\n{LIGHT_LOAD}nodes = {nodes}\nzones = {zones}\nreplication = {n}\n\
             partitioning = \"{}\"\ndurability = \"{}\"\n{rest}\n",
            ["hash", "range"][rng.index(2)],
            if in_memory { "memory" } else { "synced" },
        );
        Self {
            store,
            nodes,
            zones,
            n,
            r,
            w,
            reads_any_replica,
            in_memory,
            last_write_wins: conflict == "lww" && matches!(store, Strict | Sloppy),
            text,
        }
    }

    /// Returns whether a majority of the nodes can promote a replica that lacks an acknowledged write.
    fn can_promote_a_stale_replica(&self) -> bool {
        self.w < self.n && self.nodes > 2 * self.w
    }

    /// Returns whether a successful read always sees an acknowledged write, or `None` if theory doesn't say.
    fn reads_are_fresh(&self) -> Option<bool> {
        let is_fresh = match self.store {
            DrawnStore::Strict => self.r + self.w > self.n,
            DrawnStore::Sloppy if self.r + self.w <= self.n => false,
            // A write can go entirely to fallback nodes.
            DrawnStore::Sloppy if self.nodes >= self.n + self.w => false,
            DrawnStore::Paxos => true,
            DrawnStore::Raft | DrawnStore::Primary if self.reads_any_replica && self.w < self.n => {
                false
            }
            DrawnStore::Raft if !self.reads_any_replica => true,
            DrawnStore::Primary if self.can_promote_a_stale_replica() => false,
            _ => return None,
        };
        // A crash can erase a write that was only in memory, whatever the quorums are.
        (!is_fresh || !self.in_memory).then_some(is_fresh)
    }

    /// Corrects a prediction for a fast clock: a coordinator that missed a write gives a later one an older timestamp.
    fn despite_clock_skew(&self, holds: Option<bool>) -> Option<bool> {
        let cut_off = if self.zones == 1 {
            1
        } else {
            self.n.div_ceil(self.zones)
        };
        match self.last_write_wins && self.nodes > self.w {
            true if self.w + cut_off <= self.n => Some(false),
            true => holds.filter(|holds| !holds),
            false => holds,
        }
    }

    /// Returns whether writes continue without the zone that has the most replicas.
    fn survives_a_zone(&self) -> Option<bool> {
        let replicas_left = self.n - self.n.div_ceil(self.zones);
        match self.store {
            _ if self.zones == 1 => Some(false),
            DrawnStore::Sloppy => (replicas_left >= self.w).then_some(true),
            // Promoting a replica takes a majority of all nodes.
            DrawnStore::Primary => Some(replicas_left >= self.w && self.zones > 2),
            _ => Some(replicas_left >= self.w),
        }
    }

    /// Returns whether an acknowledged write survives a failover, a power failure and the loss of a disk or a zone.
    fn is_durable(&self) -> Option<bool> {
        let in_one_zone = self.n.div_ceil(self.zones);
        let has_majority_left = 2 * in_one_zone < self.n;
        match self.store {
            _ if self.w == 1 || self.in_memory || self.zones == 1 => Some(false),
            DrawnStore::Primary if self.can_promote_a_stale_replica() => Some(false),
            DrawnStore::Primary => (self.w == self.n && self.zones > 2).then_some(true),
            _ if self.w <= in_one_zone => Some(false),
            DrawnStore::Strict => Some(true),
            // An isolated zone can hold all of a write's copies on fallback nodes.
            DrawnStore::Sloppy if self.nodes < self.w * self.zones => Some(true),
            DrawnStore::Sloppy => (self.w == 2).then_some(false),
            // Otherwise the write may survive, but no majority is left to read it.
            DrawnStore::Paxos | DrawnStore::Raft => has_majority_left.then_some(true),
        }
    }
}

/// Returns whether a run's script fails at the same line when it is run on its own.
fn replays(example: &ExampleRun) -> bool {
    let report = run("example.kv", &example.script, &RunOptions::default());
    report
        .is_ok_and(|report| report.steps.iter().find(|it| !it.ok).map(|it| it.line) == example.step)
}

/// Returns the number of results that were compared with theory, and those that disagree.
fn compare(seed: u64) -> (usize, Vec<String>) {
    let drawn = DrawnDesign::new(seed);
    let design = Design::read(&drawn.text).unwrap_or_else(|wrong| panic!("SEED={seed}: {wrong:?}"));
    let (fresh, available) = (drawn.reads_are_fresh(), drawn.survives_a_zone());
    let (mut compared, mut wrong) = (0, Vec::new());
    let mut check = |agrees: Option<bool>, what: String, example: Option<&ExampleRun>| {
        compared += usize::from(agrees.is_some());
        if agrees == Some(false) || !example.is_none_or(replays) || what.contains("bug in Kvorum") {
            let script = example.map_or("", |it| &it.script);
            wrong.push(format!("SEED={seed}: {what}\n{}{script}", drawn.text));
        }
    };
    for (claim, holds) in design.claims.iter().zip([
        drawn.despite_clock_skew(fresh),
        available,
        drawn.despite_clock_skew(drawn.is_durable()),
    ]) {
        let finding = search_claim(&design, claim, &mut |_| {});
        let status = |holds| {
            if holds {
                ClaimVerdict::Holds
            } else {
                ClaimVerdict::Fails
            }
        };
        let agrees = holds.map(|holds| finding.status == status(holds));
        let what = format!("{claim} should hold: {holds:?}. {}", finding.explanation());
        check(agrees, what, finding.example.as_ref());
    }
    (compared, wrong)
}

#[test]
fn random_designs_agree_with_theory() {
    let seeds = match std::env::var("SEED") {
        Ok(seed) => vec![seed.parse().unwrap()],
        Err(_) if std::env::var_os("FULL").is_some() => (0..FULL_DESIGNS).collect(),
        Err(_) => (0..QUICK_DESIGNS).collect(),
    };
    let check = |seed: &u64| {
        let (compared, wrong) = compare(*seed);
        for disagreement in &wrong {
            println!("{disagreement}");
        }
        (compared, wrong.len())
    };
    let threads = std::thread::available_parallelism().map_or(1, usize::from);
    let counts: Vec<(usize, usize)> = std::thread::scope(|scope| {
        let spawn =
            |seeds| scope.spawn(move || <[u64]>::iter(seeds).map(check).collect::<Vec<_>>());
        let workers: Vec<_> = seeds
            .chunks(seeds.len().div_ceil(threads))
            .map(spawn)
            .collect();
        workers
            .into_iter()
            .flat_map(|it| it.join().unwrap())
            .collect()
    });
    let compared: usize = counts.iter().map(|count| count.0).sum();
    let wrong: usize = counts.iter().map(|count| count.1).sum();
    println!(
        "{} designs, {compared} results compared, {wrong} disagree",
        seeds.len()
    );
    assert_eq!(wrong, 0);
    assert!(compared >= 2 * seeds.len());
}
