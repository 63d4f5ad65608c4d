//! Each stage's scenarios. Directed ones set up the situation that a rule is about, and random ones mix all faults.
//!
//! Every run starts all nodes before its actions, and ends with [`ScenarioAction::Verify`].

mod compaction;
mod leases;
mod replicated;
mod sharded;
mod single_node;

use kvorum::base::rng::Rng;

use crate::protocol::Layout;
use crate::rules::history::StoreRequest;
use crate::sim::NetworkQuality;
use crate::sim::actions::ScenarioAction::{self, *};
use crate::sim::crash::CrashTrigger;

/// The value of `log_entries_max` from stage 6 on.
const SHORT_LOG_ENTRIES: u64 = 10;

#[derive(Clone, Debug)]
pub(crate) struct StageScenario {
    pub(crate) name: &'static str,
    pub(crate) layout: Layout,
    pub(crate) actions: Vec<ScenarioAction>,
    pub(crate) seed: u64,
}

/// Returns the scenarios of a stage.
pub(crate) fn generate_scenarios(stage: u8, seed: u64) -> Vec<StageScenario> {
    let rng = Rng::from_seed(seed ^ (u64::from(stage) << 56));
    let mut writer = ScenarioWriter {
        stage,
        rng,
        scenarios: Vec::new(),
        written: Vec::new(),
    };
    let stages = [
        single_node::add_basic_store_scenarios,
        single_node::add_write_ahead_log_scenarios,
        replicated::add_election_scenarios,
        replicated::add_replication_scenarios,
        replicated::add_read_and_retry_scenarios,
        replicated::add_snapshot_scenarios,
        sharded::add_routing_scenarios,
        sharded::add_shard_move_scenarios,
    ];
    stages[usize::from(stage) - 1](&mut writer);
    writer.scenarios
}

pub(crate) fn random_text(rng: &mut Rng, bytes: usize) -> String {
    (0..bytes)
        .map(|_| char::from(b'a' + rng.below(26) as u8))
        .collect()
}

fn get(key: &str) -> StoreRequest {
    StoreRequest::Get(key.to_owned())
}

fn put(key: &str, value: &str) -> StoreRequest {
    StoreRequest::Put(key.to_owned(), value.to_owned())
}

fn delete(key: &str) -> StoreRequest {
    StoreRequest::Delete(key.to_owned())
}

fn cas(key: &str, from: Option<&str>, to: &str) -> StoreRequest {
    StoreRequest::Cas {
        key: key.to_owned(),
        from: from.map(str::to_owned),
        to: to.to_owned(),
    }
}

struct ScenarioWriter {
    stage: u8,
    rng: Rng,
    scenarios: Vec<StageScenario>,
    /// The keys and values of the current scenario's generated writes.
    written: Vec<(String, String)>,
}

impl ScenarioWriter {
    /// Starts a scenario with one group.
    fn begin_scenario(&mut self, name: &'static str, nodes: usize) {
        self.begin_scenario_with_layout(name, Layout::new(1, nodes));
    }

    fn begin_scenario_with_layout(&mut self, name: &'static str, mut layout: Layout) {
        if self.stage >= 6 {
            layout.log_entries_max = SHORT_LOG_ENTRIES;
        }
        self.written.clear();
        self.scenarios.push(StageScenario {
            name,
            layout,
            actions: Vec::new(),
            seed: self.rng.next_u64(),
        });
    }

    fn add_actions(&mut self, actions: impl IntoIterator<Item = ScenarioAction>) {
        if let Some(scenario) = self.scenarios.last_mut() {
            scenario.actions.extend(actions);
        }
    }

    fn allocate_unique_value(&mut self, key: &str) -> String {
        let value = format!("v{}", self.written.len() + 1);
        self.written.push((key.to_owned(), value.clone()));
        value
    }

    /// Adds `count` puts of distinct values, one after another.
    fn add_puts(&mut self, slot: usize, key: &str, count: usize) {
        for _ in 0..count {
            let value = self.allocate_unique_value(key);
            self.add_actions([Call(slot, put(key, &value))]);
        }
    }

    fn random_request(&mut self, keys: &[impl AsRef<str>]) -> StoreRequest {
        let key = keys[self.rng.index(keys.len())].as_ref();
        let latest = self
            .written
            .iter()
            .rfind(|(written, _)| written == key)
            .map(|(_, value)| value.clone());
        match self.rng.below(10) {
            0..=2 if self.stage != 4 => get(key),
            3 => delete(key),
            4 => cas(key, None, &self.allocate_unique_value(key)),
            5 | 6 => cas(key, latest.as_deref(), &self.allocate_unique_value(key)),
            _ => put(key, &self.allocate_unique_value(key)),
        }
    }

    /// Adds overlapping requests to random nodes.
    fn add_traffic(&mut self, nodes: usize, keys: &[impl AsRef<str>], count: usize) {
        for _ in 0..count {
            let actions = [
                Start(self.rng.index(nodes), self.random_request(keys)),
                Run(self.rng.below(25)),
            ];
            self.add_actions(actions);
        }
    }

    /// Adds a random fault, often at a leader, with requests before, during and after it.
    fn add_fault_round(&mut self, layout: &Layout, keys: &[impl AsRef<str>]) {
        let (group, nodes) = (
            layout.group_members(self.rng.index(layout.groups)),
            layout.node_count(),
        );
        let requests = if keys.is_empty() { 0 } else { 3 };
        let first = group.start + usize::from(self.rng.chance(0.3));
        let minority = first..first + 1 + self.rng.index(group.len() / 2);
        self.add_actions([AwaitWinner(group.start)]);
        self.add_traffic(nodes, keys, requests);
        let tests_reads = self.stage >= 5 && layout.groups == 1;
        let fault = match self.rng.below(if tests_reads { 10 } else { 8 }) {
            0 => Crash(minority),
            1 => Crash(group),
            2 | 3 => Partition(minority),
            4 => Pause(minority),
            5 => Arm(group, CrashTrigger::AnyWrite),
            6 => Arm(group, CrashTrigger::TornWrite),
            7 => Network(NetworkQuality::Faulty),
            8 => CutLink(first, group.end - 1),
            _ => Hold(group.end - 1, first),
        };
        self.add_actions([fault]);
        if self.rng.chance(0.3) {
            self.add_actions([Network(NetworkQuality::Faulty)]);
        }
        self.add_traffic(nodes, keys, requests);
        let span_ms = self.rng.between(200, 900);
        self.add_actions([Run(span_ms)]);
        self.add_traffic(nodes, keys, requests);
        if tests_reads {
            let key = keys[self.rng.index(keys.len())].as_ref();
            self.add_actions([ReadAtLeaders(key.to_owned()), Run(1)]);
        }
        if self.rng.chance(0.75) {
            self.add_actions([Heal]);
        }
    }

    fn add_random_scenario(&mut self, keys: &[&str], rounds: usize) {
        let layout = Layout::new(1, [3, 3, 4, 5][self.rng.index(4)]);
        self.begin_scenario_with_layout("Random faults", layout.clone());
        for _ in 0..rounds {
            self.add_fault_round(&layout, keys);
        }
        self.add_actions([Redeliver]);
    }
}
