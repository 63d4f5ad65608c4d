//! The steps that a request takes through a store, for the learner to put in order. They are in `traces.toml` and the parts' files.

use std::collections::BTreeMap;
use std::sync::LazyLock;

use kvorum::base::rng::Rng;
use kvorum_design::{BoxIndex, DesignGraph, ReplicaLevel, find_part, part_table};
use serde::{Deserialize, Serialize};

type StepRules = BTreeMap<TracedRequest, Vec<StepRule>>;

static RULES: LazyLock<StepRules> = LazyLock::new(|| {
    let text = kvorum_data_files::text("lessons/challenges/traces.toml");
    let mut all: StepRules = toml::from_str(text).expect("traces.toml must be valid");
    for part in &part_table().parts {
        let own: StepRules = part
            .steps
            .clone()
            .try_into()
            .expect("each part's steps must be valid");
        for (request, steps) in own {
            let rules = all.entry(request).or_default();
            for step in steps {
                let previous = rules.iter().rposition(|it| it.id == step.after);
                rules.insert(
                    1 + previous.expect("a part's step must follow a known one"),
                    step,
                );
            }
        }
    }
    all
});

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Deserialize, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum TracedRequest {
    Write,
    Read,
}

#[derive(Debug, Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
struct StepRule {
    id: String,
    after: String,
    when: Vec<String>,
    text: String,
    any_order: bool,
    optional: bool,
    #[serde(rename = "false")]
    why_false: Option<String>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct TraceStep {
    pub id: String,
    pub text: String,
}

#[derive(Clone, Debug, Serialize)]
pub struct RequestTrace {
    pub prompt: String,
    /// The steps and one decoy, shuffled.
    pub options: Vec<TraceStep>,
    /// The steps in order.
    #[serde(skip)]
    pub steps: Vec<TraceStep>,
    /// The rules of the steps, and then that of the decoy.
    #[serde(skip)]
    rules: Vec<&'static StepRule>,
}

/// What decides the path of a request.
struct StoreFacts {
    parts: Vec<&'static str>,
    is_partitioned: bool,
    request: TracedRequest,
    level: ReplicaLevel,
}

impl StoreFacts {
    fn new(graph: &DesignGraph, store: BoxIndex, request: TracedRequest) -> Self {
        let options = graph.boxes[store]
            .as_store()
            .expect("only a store has a trace");
        let level = match request {
            TracedRequest::Write => options.parse_level(&options.write_level, false),
            TracedRequest::Read => options.parse_level(&options.read_level, true),
        };
        let running = graph
            .store_parts(store)
            .into_iter()
            .filter(|it| it.idle.is_none());
        Self {
            parts: running.map(|it| it.part.name.as_str()).collect(),
            is_partitioned: options.is_partitioned,
            request,
            level: match level {
                Ok(ReplicaLevel::Serial) | Err(_) => {
                    ReplicaLevel::Count(options.replication / 2 + 1)
                }
                Ok(level) => level,
            },
        }
    }

    fn replica_count(&self) -> usize {
        match self.level {
            ReplicaLevel::Count(count) => count,
            _ => 1,
        }
    }

    fn holds(&self, condition: &str) -> bool {
        if let Some(opposite) = condition.strip_prefix('!') {
            return !self.holds(opposite);
        }
        let has_leader = || self.holds("raft") || self.holds("primary");
        match condition {
            "partitioned" => self.is_partitioned,
            "leaderless" => self.holds("replication") && !has_leader(),
            "leader" => {
                has_leader()
                    && (self.request, self.level) != (TracedRequest::Read, ReplicaLevel::Count(1))
            }
            "waits" => self.replica_count() > 1,
            "leases" => self.level == ReplicaLevel::Lease,
            part => {
                assert!(
                    find_part(part).is_some(),
                    "traces.toml has the unknown condition '{part}'"
                );
                self.parts.contains(&part)
            }
        }
    }

    fn to_step(&self, rule: &StepRule) -> TraceStep {
        let node = match (self.holds("leader"), self.holds("replication")) {
            (true, _) if self.holds("raft") => "The leader",
            (true, _) => "The primary",
            (_, true) if self.request == TracedRequest::Write || self.holds("waits") => {
                "Each replica"
            }
            (_, true) => "The replica",
            _ => "The node",
        };
        TraceStep {
            id: rule.id.clone(),
            text: rule
                .text
                .replace("{node}", node)
                .replace("{count}", &self.replica_count().to_string()),
        }
    }
}

pub(crate) fn shuffle<T>(items: &mut [T], rng: &mut Rng) {
    for last in (1..items.len()).rev() {
        items.swap(last, rng.index(last + 1));
    }
}

impl RequestTrace {
    /// The seed chooses the decoy and the order of the options.
    ///
    /// # Panics
    /// Panics if the box isn't a store.
    #[must_use]
    pub fn new(graph: &DesignGraph, store: BoxIndex, request: TracedRequest, seed: u64) -> Self {
        let (facts, mut rng) = (StoreFacts::new(graph, store, request), Rng::from_seed(seed));
        let applying = RULES[&request]
            .iter()
            .filter(|rule| rule.when.iter().all(|it| facts.holds(it)));
        let (mut rules, mut decoys): (Vec<_>, Vec<_>) =
            applying.partition(|it| it.why_false.is_none());
        let steps = Vec::from_iter(rules.iter().map(|it| facts.to_step(it)));
        shuffle(&mut decoys, &mut rng);
        rules.extend(decoys.pop());
        let mut options = Vec::from_iter(rules.iter().map(|it| facts.to_step(it)));
        while options.iter().filter(|it| steps.contains(it)).eq(&steps) {
            shuffle(&mut options, &mut rng);
        }
        let what = match request {
            TracedRequest::Write => "a write",
            TracedRequest::Read if facts.holds("sstables") => "a read of an old key",
            TracedRequest::Read => "a read",
        };
        Self {
            prompt: format!("Trace {what} through your store."),
            options,
            steps,
            rules,
        }
    }

    /// Returns whether `chosen` has the IDs of all required steps, in a possible order.
    #[must_use]
    pub fn is_right(&self, chosen: &[String]) -> bool {
        self.find_mistake(chosen).is_none()
    }

    /// Describes the first mistake, or else says why the decoy doesn't happen.
    #[must_use]
    pub fn explain(&self, chosen: &[String]) -> String {
        let decoy = self.rules.last().and_then(|it| it.why_false.clone());
        self.find_mistake(chosen).or(decoy).unwrap_or_default()
    }

    fn find_mistake(&self, chosen: &[String]) -> Option<String> {
        let place = |id: &String| chosen.iter().position(|it| it == id);
        let mut picked = self.rules.iter().filter(|it| place(&it.id).is_some());
        if let Some(why) = picked.find_map(|it| it.why_false.clone()) {
            return Some(why);
        }
        let steps = || self.steps.iter().zip(&self.rules);
        if let Some((step, _)) = steps().find(|it| place(&it.0.id).is_none() && !it.1.optional) {
            return Some(format!("You left out this step: {}", step.text));
        }
        let taken = || {
            self.steps
                .iter()
                .enumerate()
                .filter(|it| place(&it.1.id).is_some())
        };
        for (index, late) in taken() {
            let earlier = &self.steps[..index - usize::from(self.rules[index].any_order)];
            if let Some(early) = earlier.iter().find(|it| place(&it.id) > place(&late.id)) {
                let [early, late] = [early, late].map(|it| it.text.trim_end_matches('.'));
                return Some(format!("\"{early}\" comes before \"{late}\"."));
            }
        }
        (chosen.len() != taken().count()).then(|| "Each step happens only once.".to_owned())
    }
}
