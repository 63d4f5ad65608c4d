//! Interprets a script of `requirements.toml`, and records it as a plain script with captions.

use std::collections::BTreeMap;

use kvorum::NodeId;
use kvorum::blocking::{Cluster, LoadReport};
use kvorum::script::ScriptError;
use kvorum::sim::trace::TraceKeep;
use kvorum_design::capitalize;

use super::badges::OutcomeBadge;
use super::cluster::STORY_KEY;
use super::figures::Counters;
use super::{RequirementStep, StoreScript, StoreStory};
use crate::finding::ClaimVerdict::{Fails, Holds, Unknown};
use crate::scripts::fault::format_duration;
use crate::scripts::placeholders::{Placeholders, fullest_zone};
use crate::scripts::setup::SmallCluster;
use crate::scripts::store::ScriptedStore;
use crate::scripts::written_script::ScriptRecorder;

/// The time for anti-entropy to reach one more peer twice, at the interval that the scripts set.
const REPAIR_SECONDS_PER_NODE: usize = 20;

/// Why a script ends early.
pub(super) enum Halt {
    /// The store broke the requirement, and the last step says how.
    Violation,
    Broken(String),
}

pub(super) type Played<T = ()> = Result<T, Halt>;

impl From<ScriptError> for Halt {
    fn from(error: ScriptError) -> Self {
        Self::Broken(error.message)
    }
}

impl From<kvorum::Error> for Halt {
    fn from(error: kvorum::Error) -> Self {
        Self::Broken(error.to_string())
    }
}

pub(super) struct StoreRun<'a> {
    script: &'a StoreScript,
    /// The number of the script's line that is running.
    pub(super) move_number: usize,
    pub(super) store: ScriptedStore<'static>,
    pub(super) small: SmallCluster,
    pub(super) recorder: ScriptRecorder,
    pub(super) steps: Vec<RequirementStep>,
    pub(super) outcome_badges: Vec<OutcomeBadge>,
    pub(super) key: String,
    /// The key's replicas, with the leader first. They don't follow a failover until `@find-leader`.
    pub(super) replicas: Vec<NodeId>,
    /// The key's last acknowledged value, and those of the later writes whose outcome is unknown.
    pub(super) value: Option<String>,
    pub(super) unconfirmed: Vec<String>,
    /// The values of earlier writes whose outcome is unknown, which a read may return beside a current one.
    pub(super) possible_siblings: Vec<String>,
    /// The other acknowledged keys, which are written only once.
    pub(super) other_keys: Vec<String>,
    /// The customers who saw the item in stock, and the one who has bought it since the last plain write.
    pub(super) shoppers: Vec<String>,
    pub(super) buyer: Option<String>,
    /// Whether nodes may be installed in other zones than usual, and whether that could make this run fail.
    pub(super) may_rezone: bool,
    pub(super) could_rezone: bool,
    /// Whether the run ends because a write that had to succeed reached too few nodes.
    pub(super) is_outage: bool,
    pub(super) load: Option<LoadReport>,
    pub(super) mark: Counters,
    pub(super) figures: BTreeMap<&'static str, f64>,
}

impl<'a> StoreRun<'a> {
    pub(super) fn new(store: &ScriptedStore<'static>, script: &'a StoreScript, seed: u64) -> Self {
        let store = script.scale_store(store);
        Self {
            script,
            move_number: 0,
            small: script.plan_cluster(&store, seed),
            store,
            recorder: ScriptRecorder::new(TraceKeep::Nothing),
            steps: Vec::new(),
            outcome_badges: Vec::new(),
            key: STORY_KEY.to_owned(),
            replicas: Vec::new(),
            value: None,
            unconfirmed: Vec::new(),
            possible_siblings: Vec::new(),
            other_keys: Vec::new(),
            shoppers: Vec::new(),
            buyer: None,
            may_rezone: false,
            could_rezone: false,
            is_outage: false,
            load: None,
            mark: Counters::default(),
            figures: BTreeMap::new(),
        }
    }

    pub(super) fn play(&mut self) -> Played {
        self.small.start(&mut self.recorder)?;
        self.act("clients retries=2")?;
        self.replicas = self.cluster().owners(self.key.as_bytes());
        let mut is_skipping = false;
        for template in self.script.script.lines() {
            self.move_number += 1;
            let line = self.placeholders().and_then(|it| it.fill(template));
            if template.starts_with(['#', '@']) {
                is_skipping = line.is_none();
            }
            let Some(line) = line else { continue };
            match line.split_once(' ').unwrap_or((&line, "")) {
                ("#", caption) => self.begin_step("step", caption),
                ("#!", caption) => self.begin_step("fault", caption),
                (verb, rest) if verb.starts_with('@') => self.run_verb(verb, rest)?,
                _ if is_skipping => {}
                (sign @ ("=" | "=!" | "=+" | "=-"), rest) => self.add_written_badge(sign, rest)?,
                _ => self.act(&line)?,
            }
        }
        Ok(())
    }

    fn run_verb(&mut self, verb: &str, rest: &str) -> Played {
        let contact = self.contact().to_string();
        match (verb, &Vec::from_iter(rest.split_whitespace())[..]) {
            ("@write", [value]) => self.write(value, &contact, true),
            ("@write", [value, via, ..]) => self.write(value, via, true),
            ("@try-write", [value, via]) => self.write(value, via, false),
            ("@fill", []) => self.write_other_keys(&contact, true),
            ("@fill", [via, ..]) => self.write_other_keys(via, true),
            ("@try-fill", []) => self.write_other_keys(&contact, false),
            ("@delete", []) => self.delete(&contact, true),
            ("@try-delete", [via]) => self.delete(via, false),
            ("@read", []) => self.read_all_keys(&contact, false),
            ("@audit", []) => self.read_all_keys(&contact, true),
            ("@try-read", [via]) => self.read(via, "", false),
            ("@show-read", [via]) => self.show_read(via),
            ("@time", []) => self.show_latency(),
            ("@read-everywhere", []) => self.read_through_each_node(),
            ("@edit-twice", []) => self.edit_concurrently(),
            ("@both-edits", []) => self.check_both_edits(),
            ("@follow", [key]) => {
                (*key).clone_into(&mut self.key);
                self.run_verb("@find-leader", "")
            }
            ("@check-stock", [customer, via]) => self.check_stock(customer, via),
            ("@buy", [customer, via]) => self.buy(customer, via),
            ("@retry", []) => self.retry_late(),
            ("@load", _) => self.run_load(rest),
            ("@grow", [size]) if size.parse::<usize>().is_ok() => {
                self.grow(size.parse().unwrap_or(0))
            }
            ("@accepted", []) => self.check_load_was_accepted(),
            ("@kept", []) => self.check_every_copy_is_kept(),
            // The next writer hasn't seen the current value, so a store may keep both.
            ("@new-client", []) => {
                self.possible_siblings.extend(self.value.take());
                Ok(())
            }
            ("@overwrite", []) => self.check_space_is_reclaimed(),
            ("@spread", []) => self.check_keys_are_spread(),
            ("@join", []) => self.check_join(),
            ("@caught-up", []) => self.check_caught_up(),
            ("@worst-key", []) => self.follow_worst_placed_key(),
            ("@find-leader", []) => {
                self.replicas = self.cluster().owners(self.key.as_bytes());
                Ok(())
            }
            ("@divide", []) => self.divide_network(),
            // A leader drops its log after a number of writes, and a leaderless store's hint window and hints end after a time.
            ("@outlast", []) if self.store.has_leaders() => {
                self.run_load("120 size=10 mix=0% rate=200")
            }
            ("@outlast", []) => self.act("run 90s"),
            ("@route", []) if self.store.options.has_partition_map => self.act("metadata"),
            ("@route", []) => self.act("balancer healthcheck=1s"),
            ("@mark", []) => {
                self.mark = self.counters();
                Ok(())
            }
            ("@measure", [id]) => self.measure(id),
            _ => Err(Halt::Broken(format!("'{verb} {rest}' is not a step"))),
        }
    }

    /// Returns what the placeholders stand for now, or `None` if the key has no replicas.
    fn placeholders(&self) -> Option<Placeholders> {
        let (store, replicas, all) = (&self.store, &self.replicas[..], self.cluster().nodes());
        let ((first, peers), (last, earlier)) = (replicas.split_first()?, replicas.split_last()?);
        let failover = format_duration(self.small.failover);
        let repair = match store.has_leaders() {
            true => failover.clone(),
            false => format!("{}s", REPAIR_SECONDS_PER_NODE * self.small.nodes),
        };
        let is_outsider = |it: &&NodeId| !replicas.contains(it) && !peers.is_empty();
        let (outsider, insiders) = match all.iter().find(is_outsider) {
            Some(outsider) => (*outsider, replicas),
            None => (*last, earlier),
        };
        // A leader can be replaced, and fallback nodes can complete a quorum, so those stores need no second replica.
        let quorum = match store.has_leaders() || store.options.sloppy {
            true => 1,
            false => store.size().write_quorum.clamp(1, replicas.len()),
        };
        let mut beyond_quorum = replicas[quorum..].to_vec();
        if store.options.sloppy && !store.has_leaders() {
            // With fallback nodes, that side can have a read quorum of its own.
            let read = store.usual_operation(true);
            let needed = read.map_or(1, |it| store.replicas_needed_for_operation(it));
            let missing = needed.saturating_sub(beyond_quorum.len());
            let others = all.iter().filter(|it| !replicas.contains(it));
            beyond_quorum.extend(others.take(missing));
        }
        let entry = match store.options.has_partition_map {
            true => *first,
            false => outsider,
        };
        let [_, majority] = self.sides();
        Some(Placeholders {
            words: vec![
                ("{key}", self.key.clone()),
                ("{failover}", failover),
                ("{repair}", repair),
            ],
            nodes: vec![
                ("{beyond quorum}", beyond_quorum),
                ("{first}", vec![*first]),
                ("{last}", vec![*last]),
                ("{others of first}", peers.to_vec()),
                ("{others of last}", earlier.to_vec()),
                ("{outsider}", vec![outsider]),
                ("{others of outsider}", insiders.to_vec()),
                ("{entry}", vec![entry]),
                ("{zone}", fullest_zone(self.cluster(), replicas)),
                ("{majority}", majority),
                ("{all}", all),
            ],
        })
    }

    pub(super) fn cluster(&self) -> &Cluster {
        self.recorder.cluster()
    }

    pub(super) fn act(&mut self, line: &str) -> Played {
        Ok(self.recorder.run_action(line)?)
    }

    /// Returns the running node that a client contacts. With a partition map, it knows the key's replicas.
    pub(super) fn contact(&self) -> NodeId {
        let known = self
            .replicas
            .iter()
            .filter(|_| self.store.options.has_partition_map);
        let mut nodes = known.copied().chain(self.cluster().nodes());
        nodes
            .find(|it| self.cluster().is_up(*it))
            .unwrap_or(NodeId(1))
    }

    /// Starts a step at the next line of the script.
    pub(super) fn begin_step(&mut self, kind: &str, caption: &str) {
        let line = self.recorder.line_count() + 1;
        self.steps.push(RequirementStep {
            first_line: line,
            last_line: line,
            kind: kind.to_owned(),
            caption: caption.to_owned(),
            node: self.replicas.first().map(NodeId::to_string),
            move_number: self.move_number,
            ..RequirementStep::default()
        });
    }

    /// Names the device that acts in the current step.
    pub(super) fn name_client(&mut self, device: &str) {
        if let Some(step) = self.steps.last_mut() {
            step.client = Some(capitalize(device));
        }
    }

    /// Adds what happened to the current step's caption, and ends the run unless that `is_allowed`.
    pub(super) fn report(&mut self, is_allowed: bool, sentence: &str) -> Played {
        if let Some(step) = self.steps.last_mut() {
            step.caption = format!("{} {sentence}", step.caption).trim().to_owned();
            if !is_allowed {
                "violation".clone_into(&mut step.kind);
            }
        }
        is_allowed.then_some(()).ok_or(Halt::Violation)
    }

    pub(super) fn into_result(mut self, outcome: Played, goal: &str) -> StoreStory {
        let mut end = self.recorder.line_count();
        for step in self.steps.iter_mut().rev() {
            (step.last_line, end) = (end, step.first_line - 1);
        }
        let (status, summary) = match (outcome, self.steps.last()) {
            (Ok(()), _) => (Holds, goal.to_owned()),
            (Err(Halt::Violation), last) => {
                (Fails, last.map(|it| it.caption.clone()).unwrap_or_default())
            }
            (Err(Halt::Broken(why)), _) => (
                Unknown,
                format!(
                    "The simulator couldn't finish this run: {why}. That is a bug in Kvorum, and says nothing about your design."
                ),
            ),
        };
        for it in self.outcome_badges {
            if it.status == status {
                self.steps[it.step].badges.push(it.badge);
            }
        }
        StoreStory {
            status,
            summary,
            script: self.recorder.script(),
            failing_line: self.recorder.fell,
            key: self.key,
            steps: self.steps,
            lens: self.script.lens,
            id: None,
            is_narrated: false,
            is_outage: self.is_outage,
        }
    }
}
