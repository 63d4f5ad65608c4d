//! Converts a scenario to a script and back, so that a learner can save, edit and write scenarios.
//!
//! ```text
//!   cluster nodes=5 seed=7
//!   replicas cart1 n1 n2 n3
//!   isolate n3
//!   add cart1 milk via n4   -> ok
//!   settle
//! ```

use core::time::Duration;
use std::collections::{BTreeMap, BTreeSet};

use kvorum::NodeId;
use kvorum::base::rng::Rng;
use kvorum::script::values;
use kvorum::sim::{ClockFault, Delay, NetworkConfig};

use super::raft::LEADER;
use super::run::FinalPhase;
use super::scenario::{Act, Scene, format_nodes};
use super::{NodeFaultProfile, USUAL};
use crate::catalogue::Exercise;
use crate::form::Step;

/// The maximum number of nodes in a script.
const NODES_MAX: u32 = 9;
/// The maximum number of actions in a script.
const ACTS_MAX: usize = 2_000;
/// The limit on the sum of a script's `run` and `pause` lines, and on a message's delay.
const SIMULATED_TIME_MAX: Duration = Duration::from_secs(600);
/// The number of random scenarios of each stage that show which requests and keys an exercise has.
const SAMPLES: usize = 20;
/// The commands other than requests.
const COMMANDS: &str = "cluster nodes=5 seed=1, replicas KEY n1 n2 n3, run 500ms, kill n1 [after=3], restart n1, \
                        pause n1 2s, isolate n1, partition n1 n2 | n3 n4 n5, heal, clock n1 +5s, \
                        network delay=10ms..200ms loss=10% duplicate=10%, settle";

/// A parsed script.
#[derive(Debug)]
pub(super) struct ScenarioScript {
    pub(super) scenario: Scene,
    pub(super) then: FinalPhase,
    /// For each action, its line number and the result after `->`.
    pub(super) lines: Vec<(usize, Option<String>)>,
    /// The number of the last line that has a command.
    pub(super) last_line: usize,
}

/// Formats an action. The current leader is written as `leader`, because which node leads depends on the learner's
/// code.
pub(super) fn format_script_line(act: &Act) -> String {
    let (line, leader) = (act.to_string(), LEADER.to_string());
    let words = line
        .split(' ')
        .map(|word| if word == leader { "leader" } else { word });
    Vec::from_iter(words).join(" ")
}

impl Scene {
    /// Returns the lines that describe the cluster.
    pub(super) fn script_header(&self) -> Vec<String> {
        let cluster = format!("cluster nodes={} seed={}", self.nodes, self.seed);
        let replicas = self.owners.iter();
        let replicas =
            replicas.map(|(key, nodes)| format!("replicas {key} {}", format_nodes(nodes)));
        [cluster].into_iter().chain(replicas).collect()
    }

    /// Returns the script of the first `acts` actions.
    pub(super) fn to_script(&self, acts: usize, then: FinalPhase) -> Vec<String> {
        let mut lines = self.script_header();
        lines.extend(self.acts.iter().take(acts).map(format_script_line));
        lines.extend((then == FinalPhase::Settle).then(|| "settle".to_owned()));
        lines
    }
}

/// The requests, keys and other inputs that an exercise's own scenarios use. A learner's script is limited to these,
/// because the exercise's judge assumes them.
#[derive(Debug)]
pub(super) struct ScriptVocabulary {
    nodes: BTreeSet<u32>,
    /// The number of replicas of each key.
    keys: BTreeMap<String, usize>,
    /// For each operation, the words that occur as each of its arguments.
    requests: BTreeMap<&'static str, Vec<BTreeSet<String>>>,
}

fn sample_random_scenarios(profile: &NodeFaultProfile) -> Vec<Scene> {
    let mut rng = Rng::from_seed(1);
    let stages = profile.stages.iter().flat_map(|stage| [stage; SAMPLES]);
    stages.map(|stage| (stage.draw)(&mut rng)).collect()
}

impl ScriptVocabulary {
    pub(super) fn for_exercise(exercise: &Exercise) -> Self {
        let mut known = Self {
            nodes: BTreeSet::new(),
            keys: BTreeMap::new(),
            requests: BTreeMap::new(),
        };
        for scenario in exercise.sample_scenarios() {
            known.nodes.insert(scenario.nodes);
            for (key, nodes) in &scenario.owners {
                let count = known.keys.entry(key.clone()).or_default();
                *count = nodes.len().max(*count);
            }
            for act in &scenario.acts {
                let Act::Ask { step, .. } = act else { continue };
                let arguments = known.requests.entry(step.method).or_default();
                arguments.resize(step.with.len(), BTreeSet::new());
                for (words, argument) in arguments.iter_mut().zip(&step.with) {
                    words.extend(argument.text().map(str::to_owned));
                }
            }
        }
        known
    }

    /// Parses a script. An error has the line number and a message that says what to write instead.
    pub(super) fn parse(&self, text: &str) -> Result<ScenarioScript, (usize, String)> {
        let mut script = ScenarioScript {
            scenario: Scene {
                nodes: self.nodes.last().copied().unwrap_or(1),
                owners: BTreeMap::new(),
                acts: Vec::new(),
                seed: 1,
            },
            then: FinalPhase::Stop,
            lines: Vec::new(),
            last_line: 0,
        };
        for (number, line) in (1..).zip(text.trim_start_matches('\u{feff}').lines()) {
            let code = line.split('#').next().unwrap_or_default();
            let (command, expected) = match code.split_once("->") {
                Some((command, expected)) => (command, Some(expected.trim().to_owned())),
                None => (code, None),
            };
            let words: Vec<&str> = command.split_whitespace().collect();
            if words.is_empty() && expected.is_none() {
                continue;
            }
            let act = self.parse_line(&words, &mut script);
            let act = act.map_err(|wrong| (number, wrong))?;
            if expected.is_some() && !matches!(act, Some(Act::Ask { .. })) {
                return Err((
                    number,
                    "only a request has a result; remove the `->`".into(),
                ));
            }
            script.last_line = number;
            if let Some(act) = act {
                script.scenario.acts.push(act);
                script.lines.push((number, expected));
            }
            check_limits(&script.scenario.acts).map_err(|wrong| (number, wrong))?;
        }
        match script.last_line {
            0 => Err((1, format!("empty script; {}", self.help_text()))),
            _ => Ok(script),
        }
    }

    /// Returns the action of a line, or applies the line to `script` if it isn't an action.
    fn parse_line(
        &self,
        words: &[&str],
        script: &mut ScenarioScript,
    ) -> Result<Option<Act>, String> {
        if script.then == FinalPhase::Settle {
            return Err("`settle` must be the last line".to_owned());
        }
        let scenario = &mut script.scenario;
        let size = scenario.nodes;
        let node = |word: &&str| {
            let node = word.parse().ok();
            node.filter(|node: &NodeId| (1..=size).contains(&node.0))
                .ok_or_else(|| format!("there is no node '{word}'; use n1 to n{size}"))
        };
        // `leader` is valid only in exercises without keys, where the whole cluster has a single leader.
        let target = |word: &&str| match *word {
            "leader" if self.keys.is_empty() => Ok(LEADER),
            _ => node(word),
        };
        let nodes = |words: &[&str]| -> Result<Vec<NodeId>, String> {
            let nodes: Vec<NodeId> = words.iter().map(target).collect::<Result<_, _>>()?;
            match BTreeSet::from_iter(&nodes).len() == nodes.len() {
                true => Ok(nodes),
                false => Err("name each node only once".to_owned()),
            }
        };
        Ok(Some(match words {
            ["cluster", settings @ ..] if script.last_line == 0 => {
                return self
                    .apply_cluster_settings(settings, scenario)
                    .map(|()| None);
            }
            ["cluster", ..] => return Err("`cluster` must be the first line".to_owned()),
            ["replicas", key, replicas @ ..] if !replicas.is_empty() => {
                check_allowed_word(key, self.keys.keys())?;
                return match scenario.owners.insert((*key).to_owned(), nodes(replicas)?) {
                    None => Ok(None),
                    Some(_) => Err(format!(
                        "set the replicas of {key} once, before its first request"
                    )),
                };
            }
            ["settle"] => {
                script.then = FinalPhase::Settle;
                return Ok(None);
            }
            ["run", span] => Act::Run(values::duration(span)?),
            ["kill", name] => Act::Kill(target(name)?, 0),
            ["kill", name, after] if after.starts_with("after=") => {
                Act::Kill(target(name)?, values::count(&after["after=".len()..])?)
            }
            ["restart", name] => Act::Restart(node(name)?),
            ["pause", name, span] => Act::Pause(target(name)?, values::duration(span)?),
            ["isolate", name] => Act::Isolate(target(name)?),
            ["partition", sides @ ..] if sides.contains(&"|") => {
                let bar = sides.iter().position(|word| *word == "|").unwrap_or(0);
                let mut left = nodes(&[&sides[..bar], &sides[bar + 1..]].concat())?;
                let right = left.split_off(bar);
                if right.contains(&LEADER) {
                    return Err("write `leader` to the left of the bar".to_owned());
                }
                Act::Partition(left, right)
            }
            ["heal"] => Act::Heal,
            ["clock", name, fault] => Act::Clock(node(name)?, parse_clock_fault(fault)?),
            ["network", settings @ ..] => Act::Network(parse_network(settings)?),
            [request @ .., "via", name] => {
                let started = request.strip_prefix(&["start"]);
                Act::Ask {
                    via: target(name)?,
                    step: self.parse_request(started.unwrap_or(request), scenario)?,
                    waits: started.is_none(),
                }
            }
            _ => return Err(format!("invalid line; {}", self.help_text())),
        }))
    }

    fn apply_cluster_settings(
        &self,
        settings: &[&str],
        scenario: &mut Scene,
    ) -> Result<(), String> {
        for setting in settings {
            match setting.split_once('=') {
                Some(("nodes", count)) => scenario.nodes = values::count(count)?,
                Some(("seed", seed)) => scenario.seed = values::count(seed)?,
                _ => return Err(format!("unknown setting '{setting}'; use nodes= or seed=")),
            }
        }
        let least = self.nodes.first().copied().unwrap_or(1);
        match (least..=NODES_MAX).contains(&scenario.nodes) {
            true => Ok(()),
            false => Err(format!("use {least} to {NODES_MAX} nodes")),
        }
    }

    /// Parses a request. A key without a `replicas` line is stored on the first nodes.
    fn parse_request(&self, words: &[&str], scenario: &mut Scene) -> Result<Step, String> {
        let known = words.split_first().and_then(|(method, with)| {
            let (method, allowed) = self.requests.get_key_value(*method)?;
            (with.len() == allowed.len()).then_some((*method, with, allowed))
        });
        let (method, with, allowed) =
            known.ok_or_else(|| format!("invalid request; {}", self.help_text()))?;
        // Without keys, the arguments are opaque commands, and any word will do.
        if !self.keys.is_empty() {
            for (word, allowed) in with.iter().zip(allowed) {
                check_allowed_word(word, allowed.iter())?;
            }
        }
        if let Some((key, count)) = with.first().and_then(|key| self.keys.get_key_value(*key)) {
            let first = (1..=scenario.nodes).map(NodeId).take(*count).collect();
            scenario.owners.entry(key.clone()).or_insert(first);
        }
        Ok(Step::new(
            method,
            with.iter().map(|word| (*word).into()).collect(),
        ))
    }

    fn help_text(&self) -> String {
        let requests = self.requests.iter().map(|(method, arguments)| {
            let words = arguments.iter().filter_map(BTreeSet::first);
            let words = String::from_iter(words.map(|word| format!(" {word}")));
            format!("[start] {method}{words} via n1, ")
        });
        format!(
            "write lines like these: {}{COMMANDS}",
            String::from_iter(requests)
        )
    }
}

fn check_allowed_word<'a>(
    word: &str,
    allowed: impl Iterator<Item = &'a String>,
) -> Result<(), String> {
    let allowed: Vec<&str> = allowed.map(String::as_str).collect();
    match allowed.as_slice() {
        [] => Err("this exercise has no keys; remove the line".to_owned()),
        all if all.contains(&word) => Ok(()),
        all => Err(format!(
            "the task has no '{word}'; use one of {}",
            all.join(", ")
        )),
    }
}

fn parse_clock_fault(text: &str) -> Result<ClockFault, String> {
    match text.split_at_checked(1) {
        Some(("+", span)) => values::duration(span).map(ClockFault::Ahead),
        Some(("-", span)) => values::duration(span).map(ClockFault::Behind),
        _ if text == "fine" => Ok(ClockFault::Fine),
        _ => Err("set a clock with +5s, -5s or fine".to_owned()),
    }
}

/// Parses the settings of a `network` line. A setting that is omitted has its healthy value.
fn parse_network(settings: &[&str]) -> Result<NetworkConfig, String> {
    let mut config = USUAL;
    for setting in settings {
        match setting.split_once('=') {
            Some(("loss", share)) => config.loss = values::share(share)?,
            Some(("duplicate", share)) => config.duplicate = values::share(share)?,
            Some(("delay", range)) => {
                let (floor, cap) = values::span_range(range)?;
                if floor < USUAL.delay_min || cap < floor || cap > SIMULATED_TIME_MAX {
                    return Err(
                        "use delays from 10ms to 10m, with the shorter one first".to_owned()
                    );
                }
                match floor == cap {
                    true => (config.delay, config.delay_min, config.delay_max) = (None, floor, cap),
                    false => config.delay = Some(Delay::HeavyTail { floor, cap }),
                }
            }
            _ => {
                return Err(format!(
                    "unknown setting '{setting}'; use delay=, loss= or duplicate="
                ));
            }
        }
    }
    Ok(config)
}

fn check_limits(acts: &[Act]) -> Result<(), String> {
    let spans = acts.iter().filter_map(|act| match act {
        Act::Run(span) | Act::Pause(_, span) => Some(*span),
        _ => None,
    });
    if spans.fold(Duration::ZERO, Duration::saturating_add) > SIMULATED_TIME_MAX {
        let seconds = SIMULATED_TIME_MAX.as_secs();
        return Err(format!(
            "a script can run and pause for {seconds} s in all; shorten it"
        ));
    }
    match acts.len() > ACTS_MAX {
        true => Err(format!("a script can have {ACTS_MAX} actions; shorten it")),
        false => Ok(()),
    }
}

impl Exercise {
    /// Returns the directed scenarios and a sample of the random ones.
    fn sample_scenarios(&self) -> Vec<Scene> {
        let directed = self.directed.unwrap_or_default().iter();
        let directed = directed.flat_map(|test| (test.scenarios)());
        directed
            .chain(self.ordeal.iter().flat_map(sample_random_scenarios))
            .collect()
    }

    /// Returns a lint finding if a scenario's script doesn't parse back to the same scenario. The test for a failure in
    /// that scenario would then run something else.
    pub(crate) fn lint_script_round_trip(&self) -> Option<String> {
        let vocabulary = ScriptVocabulary::for_exercise(self);
        self.sample_scenarios().into_iter().find_map(|scenario| {
            let text = scenario
                .to_script(scenario.acts.len(), FinalPhase::Settle)
                .join("\n");
            let what = match vocabulary.parse(&text) {
                Ok(parsed) if parsed.scenario == scenario => return None,
                Ok(_) => "it leaves out a setting".to_owned(),
                Err((line, wrong)) => format!("line {line}: {wrong}"),
            };
            Some(format!(
                "a script can't reproduce a scenario ({what}):\n{text}"
            ))
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parse_dynamo_script(text: &str) -> Result<ScenarioScript, (usize, String)> {
        ScriptVocabulary::for_exercise(crate::find("10.3").unwrap()).parse(text)
    }

    #[test]
    fn a_short_script_gets_a_default_cluster() {
        let script =
            parse_dynamo_script("# note\n  start add cart2 tea via n5 -> ok # why\nsettle")
                .unwrap();
        assert_eq!(script.lines, [(2, Some("ok".to_owned()))]);
        let full_script =
            "cluster nodes=5 seed=1\nreplicas cart2 n1 n2 n3\nstart add cart2 tea via n5\nsettle";
        assert_eq!(
            script.scenario.to_script(1, script.then).join("\n"),
            full_script
        );
    }

    #[test]
    fn an_invalid_line_is_rejected_with_its_number_and_advice() {
        for (text, line, advice) in [
            ("", 1, "[start] add cart1 bread via n1"),
            ("heal\nkill n6", 2, "use n1 to n5"),
            ("kill n0", 1, "use n1 to n5"),
            ("add cart1 jam via n1", 1, "bread, eggs, milk, tea"),
            ("get via n1", 1, "invalid request"),
            ("via n1", 1, "invalid request"),
            ("cluster nodes=0", 1, "1 to 9 nodes"),
            ("heal\ncluster nodes=3", 2, "first line"),
            ("settle\nheal", 2, "last line"),
            ("heal -> ok", 1, "only a request"),
            ("network delay=1ms..5ms", 1, "from 10ms"),
            ("partition n1 | n1", 1, "only once"),
            ("partition n1 | n2 | n3", 1, "no node '|'"),
            ("run 400s\nrun 400s", 2, "600 s"),
            ("clock n1 é", 1, "+5s"),
            ("get cart1 via n1\nreplicas cart1 n4", 2, "before its first"),
        ] {
            let (number, wrong) = parse_dynamo_script(text).unwrap_err();
            assert!(number == line && wrong.contains(advice), "{text}: {wrong}");
        }
    }
}
