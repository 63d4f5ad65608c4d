//! Generates the scenario of a seed. Each seed uses a random subset of the workloads and the faults (swarm testing).

use kvorum::base::mutant::Mutant;
use kvorum::base::rng::Rng;
use kvorum::script::torture::Plan;
use kvorum::{Error, Result};

use crate::clients::KEY_GROUPS;
use crate::scenario::{FOUNDERS_MAX, TableScenario, parse_mutant};

/// The maximum number of steps. Some checks take quadratic time, so many short runs test more than one long run.
const STEPS_MAX: usize = 100;

/// The clients that work on the same keys.
const WORKLOADS: [&[&str]; 7] = [
    &["set", "set", "get", "get", "get"],
    &["incr", "incr", "incr"],
    &["append", "append", "watch", "read", "read"],
    &["append", "bulk", "read", "read"],
    &["push", "push", "pop", "pop", "pop"],
    &["lease", "lease"],
    &["publish", "publish", "subscribe", "subscribe", "subscribe"],
];

// A step is a template with semicolons between its lines. `expand_template_word` replaces the words in capitals, and
// chooses among the words that bars separate.
const FAILOVER: &str = "failover MOMENT|SPAN|ELECTION|2800ms";
const POWER_FAILURE: &str = "crash all;restart all;run ELECTION";
const UNSYNCED_FOLLOWERS: &str = "heal;disk-slow all;run SPAN;crash all;heal;run ELECTION";
/// The acknowledgments that were in transit make the old leader believe that it still has a majority.
const DEPOSED_LEADER: &str = "heal;network delay=30ms loss=0%;run 200ms;pause leader;isolate leader;run 2s;resume all;run SPAN;heal";
const STALE_CANDIDATE: &str = "heal;isolate follower;run SPAN;crash leader;heal;run ELECTION";
const LOST_REPLIES: &str = "heal;oneway leader follower;run 150ms;kill leader;heal;run ELECTION";
const STEPS: [&str; 24] = [
    FAILOVER,
    POWER_FAILURE,
    UNSYNCED_FOLLOWERS,
    DEPOSED_LEADER,
    STALE_CANDIDATE,
    LOST_REPLIES,
    "heal;isolate leader;run ELECTION;kill leader;heal;run ELECTION",
    "heal;run SPAN;start-bulk;run INSTANT;kill|crash|isolate|disk-full NODE|all;run MOMENT|ELECTION;heal",
    "kill|crash NODE",
    "kill NODE;restart all",
    "isolate NODE",
    "oneway NODE NODE|all",
    "disconnect NODE|all NODE|all;run MOMENT;disconnect all all",
    "pause NODE;run SPAN|ELECTION;resume all",
    "disk-slow|disk-full NODE",
    "network delay=5ms|delay=30ms|delay=200ms loss=0%|loss=2%|loss=10%",
    "clock WRONG SKEW",
    "heal;run SPAN;wipe|disk-flip NODE",
    "heal;run SPAN;add;run MOMENT|SPAN;remove NODE",
    // The remaining steps interrupt a snapshot. A leader keeps its log for a follower until an election timeout passes.
    "heal;kill follower;run 800ms;fill 24;heal;await-snapshot PIECES;kill|crash sender|receiver|all;run MOMENT|ELECTION;restart all",
    "heal;isolate follower;run 800ms;fill 24;heal;await-snapshot PIECES;isolate|pause|disk-full|disk-slow sender|receiver;run ELECTION;heal",
    "heal;fill 24;wipe NODE;heal;await-snapshot PIECES;disconnect all all;await-snapshot PIECES;crash sender|receiver",
    "heal;kill follower;run 800ms;fill 24;heal;network delay=30ms loss=10%;await-snapshot PIECES;fill 24",
    "heal;kill follower;run 800ms;fill 24;heal;await-snapshot PIECES;start-bulk;run INSTANT;kill|disk-full sender;run ELECTION;heal",
];

impl TableScenario {
    /// Generates the scenario of a seed. With an injected bug, it uses the faults that are likely to expose the bug.
    ///
    /// # Errors
    /// Fails if the plan's size is out of range, or if its bug isn't one of [`MUTANTS`](crate::MUTANTS).
    pub fn generate(seed: u64, plan: &Plan) -> Result<Self> {
        let Plan {
            nodes,
            steps,
            mutant,
        } = *plan;
        if !(3..=FOUNDERS_MAX).contains(&nodes) || !(1..=STEPS_MAX).contains(&steps) {
            return Err(Error::invalid(format!(
                "torture of the raft table needs from 3 to {FOUNDERS_MAX} nodes, and from 1 to {STEPS_MAX} steps"
            )));
        }
        if let Some(mutant) = mutant {
            parse_mutant(mutant.name()).map_err(Error::invalid)?;
        }
        let mut rng = Rng::from_seed(seed);
        let shards = pick_random(&mut rng, &[1, 1, 1, 2, 3]);
        let header = Self {
            nodes,
            shards,
            seed,
            mutant,
            lines: Vec::new(),
        }
        .header_line();
        let wrong_clock = 1 + rng.below(nodes.into());
        let mut writer = ScenarioWriter {
            rng,
            nodes: nodes.into(),
            wrong_clock,
            lines: vec![header],
        };
        writer.add_clients();
        writer.add_faults(steps, mutant);
        writer.lines.join("\n").parse()
    }
}

struct ScenarioWriter {
    rng: Rng,
    nodes: u64,
    /// The only node whose clock is ever wrong.
    wrong_clock: u64,
    lines: Vec<String>,
}

impl ScenarioWriter {
    fn add_clients(&mut self) {
        for workload in random_nonempty_subset(&mut self.rng, &WORKLOADS) {
            let (group, first) = (self.rng.below(KEY_GROUPS), self.rng.below(self.nodes));
            for (node, kind) in (first..).zip(workload) {
                let every_ms = match *kind {
                    "bulk" => 2000,
                    _ => pick_random(&mut self.rng, &[20, 80, 250]),
                };
                self.lines.push(format!(
                    "client {kind} via n{} keys={group} every={every_ms}ms",
                    1 + node % self.nodes
                ));
            }
        }
    }

    fn add_faults(&mut self, steps: usize, mutant: Option<Mutant>) {
        let enabled = match mutant {
            Some(Mutant::SkipFsync) => vec![POWER_FAILURE],
            Some(Mutant::EarlyAppendAck) => vec![UNSYNCED_FOLLOWERS],
            Some(Mutant::DeposedRead) => vec![DEPOSED_LEADER],
            Some(Mutant::VoteForStaleLog) => vec![STALE_CANDIDATE],
            Some(Mutant::IgnoreToken) => vec![LOST_REPLIES],
            // Availability is checked only until the first fault that isn't a failover.
            _ if self.rng.chance(0.2) => vec![FAILOVER],
            _ => random_nonempty_subset(&mut self.rng, &STEPS),
        };
        self.add_template_lines("run SPAN");
        for _ in 0..steps {
            let step = pick_random(&mut self.rng, &enabled);
            self.add_template_lines(step);
            self.add_template_lines("run SPAN");
            if enabled.len() > 1 && self.rng.chance(0.4) {
                self.add_template_lines("heal;run SPAN");
            }
        }
    }

    fn add_template_lines(&mut self, template: &str) {
        for line in template.split(';') {
            let words = Vec::from_iter(line.split(' ').map(|word| self.expand_template_word(word)));
            self.lines.push(words.join(" "));
        }
    }

    fn expand_template_word(&mut self, choices: &str) -> String {
        let rng = &mut self.rng;
        match pick_random(rng, &Vec::from_iter(choices.split('|'))) {
            "INSTANT" => format!("{}ms", rng.below(12)),
            "MOMENT" => format!("{}ms", rng.below(100)),
            "SPAN" => format!("{}ms", rng.between(100, 1000)),
            "ELECTION" => format!("{}ms", rng.between(1000, 2000)),
            "PIECES" => rng.between(1, 25).to_string(),
            "NODE" if rng.chance(0.7) => {
                pick_random(rng, &["leader", "leader", "follower"]).to_owned()
            }
            "NODE" => format!("n{}", 1 + rng.below(self.nodes)),
            "WRONG" => format!("n{}", self.wrong_clock),
            "SKEW" => {
                let range_ms = pick_random(rng, &[2000, 60_000, 36_000_000]);
                format!("{}{}ms", pick_random(rng, &['+', '-']), rng.below(range_ms))
            }
            word => word.to_owned(),
        }
    }
}

fn pick_random<T: Copy>(rng: &mut Rng, choices: &[T]) -> T {
    choices[rng.index(choices.len())]
}

/// Returns a random subset that isn't empty.
fn random_nonempty_subset<T: Copy>(rng: &mut Rng, choices: &[T]) -> Vec<T> {
    let certain = rng.index(choices.len());
    let chosen = (0..choices.len()).filter(|index| *index == certain || rng.chance(0.35));
    chosen.map(|index| choices[index]).collect()
}
