//! Plays a user's own requests and faults on a small cluster, and explains each result. The whiteboard's experiments and
//! the "Show me" puzzles share it.
//!
//! Only waiting passes much time, so the order of the moves decides a result, and no hidden pause does.

mod caption;
mod moves;
mod names;
mod state;

use core::time::Duration;
use std::collections::{BTreeMap, BTreeSet};

use kvorum::base::text::format_script_word;
pub use kvorum::blocking::internal::NodeNames;
use kvorum::blocking::internal::{Narration, Narrator};
use kvorum::blocking::{Cluster, Conflict};
use kvorum::node::full_key;
use kvorum::script::{RunOptions, Session, StepResult};
use kvorum::sim::trace::TraceKeep;
use kvorum::{Code, NodeId};
use kvorum_scene::{SceneFrame, SceneRecorder};
use serde::Serialize;

pub use self::moves::{FIRST_KEY, FIRST_VALUE, MoveKind, StoreMove};
use self::names::{describe_holdings, label_move};
pub use self::state::{Holding, KeyState};

/// The most moves in one experiment.
const MOVES_MAX: usize = 200;
/// The most nodes that the picture has room for.
const NODES_MAX: usize = 9;
/// The longest key or value.
const WORD_CHARS_MAX: usize = 16;
const BULK_WRITES: usize = 200;
const CLOCK_SKEW_SECONDS: u32 = 30;
/// A replica that is in reach stores a write within the first pause. The second only keeps two faults apart.
const AFTER_REQUEST: &str = "run 20ms";
const AFTER_FAULT: &str = "run 1ms";
/// A wait outlasts failure detection and hinted handoff, or with leaders, this many election timeouts.
const LEADERLESS_WAIT: Duration = Duration::from_secs(60);
const WAIT_ELECTIONS: u32 = 8;
/// Simulating a whole day would take too long. So whatever expires within a day lasts only `SHORTENED_PERIOD`, and the
/// move outlasts that.
const DAY: Duration = Duration::from_secs(24 * 3_600);
const SHORTENED_PERIOD: Duration = Duration::from_secs(600);
const SIMULATED_DAY: Duration = Duration::from_secs(660);

/// A move, and what came of it.
#[derive(Clone, Debug, Serialize)]
pub struct PlayedMove {
    /// The move in a few words.
    pub label: String,
    /// What the client got, if it sent a request.
    pub reply: Option<String>,
    /// What happened and why, or why the move is impossible.
    pub caption: String,
    /// An impossible move changes nothing.
    pub is_impossible: bool,
    /// The key of the latest request.
    pub key: String,
    /// The move's lines in the script, starting at 1.
    pub first_line: usize,
    pub last_line: usize,
    /// The key after the move.
    pub scene: SceneFrame,
    #[serde(skip)]
    pub facts: MoveFacts,
}

/// The values that a request returned, or its error.
pub type RequestResult = Result<Vec<String>, Code>;

/// What a judge needs to know about a move.
#[derive(Clone, Debug)]
pub struct MoveFacts {
    pub kind: MoveKind,
    /// The value that it tried to write.
    pub written: Option<String>,
    pub result: Option<RequestResult>,
    /// Where the key is afterward.
    pub state: KeyState,
    /// Whether all nodes and links work afterward.
    pub is_healthy: bool,
}

/// A script, and the moves that its lines play.
#[derive(Clone, Debug, Serialize)]
pub struct ExperimentRun {
    pub script: String,
    /// The first key before any move.
    pub opening: SceneFrame,
    pub moves: Vec<PlayedMove>,
}

impl ExperimentRun {
    /// Returns the index of the first move whose reply differs from `earlier`, or else of the first that leaves other
    /// values on the replicas, and a sentence about it.
    #[must_use]
    pub fn first_difference(&self, earlier: &Self, names: &NodeNames) -> Option<(usize, String)> {
        let pairs = || self.moves.iter().zip(&earlier.moves).enumerate();
        let reply = pairs().find_map(|(at, (now, then))| {
            let (number, label) = (at + 1, &now.label);
            let outcome = match (&now.reply, &then.reply) {
                _ if now.is_impossible && !then.is_impossible => "is now impossible".to_owned(),
                (Some(now), Some(then)) if now != then => {
                    format!("now gets “{now}” instead of “{then}”")
                }
                _ => return None,
            };
            Some((at, format!("Move {number} ({label}) {outcome}.")))
        });
        reply.or_else(|| {
            pairs().find_map(|(at, (now, then))| {
                let (now, then) = (&now.facts.state, &then.facts.state);
                (now.sorted_holdings() != then.sorted_holdings()).then(|| {
                    let (now, then) = (describe_holdings(names, now, ["has", "have"]), describe_holdings(names, then, ["had"; 2]));
                    let sentence = format!(
                        "The replies stay the same, but the replicas don't. After move {}, {now}. Before the change, {then}.",
                        at + 1
                    );
                    (at, sentence)
                })
            })
        })
    }
}

/// What an experiment remembers about one key.
#[derive(Debug)]
struct KeyHistory {
    /// The script's variable with the causal context that the client saw last.
    context: Option<String>,
    narrator: Narrator,
    scene: SceneRecorder,
}

/// A cluster on which moves are played.
#[derive(Debug)]
pub struct Experiment {
    session: Session,
    lines: Vec<String>,
    /// The first and the last words of a write.
    write_words: [&'static str; 2],
    pub names: NodeNames,
    key: String,
    keys: BTreeMap<String, KeyHistory>,
    /// The links that are cut, in both directions.
    cuts: BTreeSet<(NodeId, NodeId)>,
    /// A node in each zone that is cut off.
    cut_zones: Vec<NodeId>,
    skewed: BTreeSet<NodeId>,
    opening: SceneFrame,
    played: Vec<PlayedMove>,
}

impl Experiment {
    /// Runs `script`, which must start a cluster, write the first key and keep that write's causal context in `$c`.
    ///
    /// # Errors
    /// Returns the error of the first invalid line.
    pub fn start(script: &str, write_words: [&'static str; 2]) -> Result<Self, String> {
        let options = RunOptions {
            keep: TraceKeep::Nothing,
            ..RunOptions::default()
        };
        let mut experiment = Self {
            session: Session::new(&options),
            lines: Vec::new(),
            write_words,
            names: NodeNames::default(),
            key: FIRST_KEY.to_owned(),
            keys: BTreeMap::new(),
            cuts: BTreeSet::new(),
            cut_zones: Vec::new(),
            skewed: BTreeSet::new(),
            opening: SceneFrame::default(),
            played: Vec::new(),
        };
        for line in script.lines() {
            experiment.run_line(line)?;
        }
        experiment.follow_key(FIRST_KEY)?;
        experiment.history().context = Some("$c".to_owned());
        experiment.opening = experiment.next_frame();
        Ok(experiment)
    }

    /// Works like [`start`](Self::start), but first shortens the periods that the move [`MoveKind::Day`] must outlast.
    ///
    /// # Errors
    /// Returns the error of the first invalid line.
    pub fn start_for_days(script: &str, write_words: [&'static str; 2]) -> Result<Self, String> {
        let unchanged = Self::start(script, write_words)?;
        if unchanged.cluster().mode().has_leaders() {
            return Ok(unchanged);
        }
        let config = unchanged.cluster().config();
        let periods = [
            ("hintwindow=", config.hint_window),
            ("grace=", config.grace),
            ("ttl=", config.ttl.unwrap_or_default()),
        ];
        let (first, rest) = script.split_once('\n').unwrap_or((script, ""));
        let mut words = Vec::from_iter(first.split(' ').map(str::to_owned));
        for (name, period) in periods {
            if SHORTENED_PERIOD < period && period <= DAY {
                words.retain(|word| !word.starts_with(name));
                words.push(format!("{name}{}s", SHORTENED_PERIOD.as_secs()));
            }
        }
        Self::start(&format!("{}\n{rest}", words.join(" ")), write_words)
    }

    /// # Panics
    /// Panics if the opening script was empty.
    #[must_use]
    pub fn cluster(&self) -> &Cluster {
        let cluster = self.session.cluster();
        cluster.expect("the opening must start a cluster")
    }

    #[must_use]
    pub fn moves(&self) -> &[PlayedMove] {
        &self.played
    }

    #[must_use]
    pub fn to_run(&self) -> ExperimentRun {
        ExperimentRun {
            script: self.lines.join("\n"),
            opening: self.opening.clone(),
            moves: self.played.clone(),
        }
    }

    /// Returns where the key of the latest request is now.
    #[must_use]
    pub fn key_state(&self) -> KeyState {
        KeyState::observe(self.cluster(), &self.key, &self.keys[&self.key].narrator)
    }

    /// Returns the nodes in the zone of `node`, including itself.
    #[must_use]
    pub fn zone_of(&self, node: NodeId) -> Vec<NodeId> {
        let members = || self.cluster().topology().current_and_joining_members();
        let zone = members().find(|it| it.node == node).map(|it| it.zone);
        let own = members().filter(|it| Some(it.zone) == zone);
        own.map(|it| it.node).collect()
    }

    /// Returns whether a message from a running node would arrive at `to`.
    #[must_use]
    pub fn reaches(&self, from: NodeId, to: NodeId) -> bool {
        self.cluster().is_up(to) && !self.cuts.contains(&(from, to))
    }

    /// Returns the links that a move would cut.
    fn links_cut_by(&self, wanted: &StoreMove, node: NodeId) -> Vec<(NodeId, NodeId)> {
        let side = match wanted.kind {
            MoveKind::Link => return Vec::from_iter(wanted.other.map(|it| (node, NodeId(it)))),
            MoveKind::Zone => self.zone_of(node),
            MoveKind::Cut => vec![node],
            _ => Vec::new(),
        };
        let mut rest = self.cluster().nodes();
        rest.retain(|it| !side.contains(it));
        let links = side
            .iter()
            .map(|&from| rest.iter().map(move |&to| (from, to)));
        links.flatten().collect()
    }

    /// Returns the node that a move acts on, or the reason why it is impossible now.
    ///
    /// # Errors
    /// Returns that reason.
    pub fn check_move(&self, wanted: &StoreMove) -> Result<NodeId, String> {
        use MoveKind::*;
        let (cluster, kind) = (self.cluster(), wanted.kind);
        let nodes = cluster.nodes();
        let mut named = wanted.node.iter().chain(&wanted.other).copied().map(NodeId);
        if let Some(unknown) = named.find(|it| !nodes.contains(it)) {
            return Err(format!("This store has no node {unknown}."));
        }
        let running = nodes.iter().copied().find(|it| cluster.is_up(*it));
        let node = wanted.node.map(NodeId).or(running).unwrap_or(NodeId(1));
        let (name, is_up) = (self.names.of(node), cluster.is_up(node));
        let is_unfit = |word: &String| {
            !(1..=WORD_CHARS_MAX).contains(&word.chars().count()) || word.contains(char::is_control)
        };
        let links = self.links_cut_by(wanted, node);
        Err(match kind {
            _ if self.played.len() >= MOVES_MAX => {
                format!("An experiment can have {MOVES_MAX} moves. Start over to try more.")
            }
            _ if wanted.key.iter().chain(&wanted.value).any(is_unfit) => {
                format!("A key or a value needs 1 to {WORD_CHARS_MAX} characters on one line.")
            }
            Put | Edit if wanted.value.is_none() => "A write needs a value.".to_owned(),
            _ if kind.has_node() && !kind.is_request() && wanted.node.is_none() => {
                "Choose a node for that move.".to_owned()
            }
            _ if kind.is_request() && !is_up && self.cluster().nodes().len() == 1 => {
                format!("{name} is down, so nothing can take a request. Restart it first.")
            }
            _ if kind.is_request() && !is_up => {
                format!(
                    "{name} is down, so it can't take a request. Choose another node, or restart it."
                )
            }
            Crash | Skew if !is_up => format!("{name} is already down."),
            Restart if is_up => format!("{name} is running, so it needs no restart."),
            Skew if self.skewed.contains(&node) => format!("{name}'s clock is already ahead."),
            Cut | Link | Zone if links.iter().all(|(from, to)| from == to) => {
                format!("{name} has no such link to cut.")
            }
            Cut | Link | Zone if links.iter().all(|it| self.cuts.contains(it)) => {
                "Those links are already cut.".to_owned()
            }
            Heal if self.cuts.is_empty() => {
                "No link is cut, so there is nothing to heal.".to_owned()
            }
            Day if cluster.mode().has_leaders() => {
                "This store has no hints or grace periods that a day would outlast. Use Wait instead.".to_owned()
            }
            Join if nodes.len() >= NODES_MAX => {
                format!("The picture has room for {NODES_MAX} nodes.")
            }
            _ => return Ok(node),
        })
    }

    /// Plays a move. An impossible one is listed with its reason.
    ///
    /// # Errors
    /// Returns the engine's error if it rejects one of the move's lines.
    pub fn play(&mut self, wanted: &StoreMove) -> Result<(), String> {
        let node = match self.check_move(wanted) {
            Ok(node) => node,
            Err(reason) => {
                self.skip(wanted, reason);
                return Ok(());
            }
        };
        if let Some(key) = &wanted.key {
            self.follow_key(key)?;
        }
        let first_line = self.lines.len() + 1;
        let (written, result) = match wanted.kind {
            kind if kind.is_request() => self.send(wanted, node)?,
            MoveKind::Day => self.pass_day().map(|()| (None, None))?,
            _ => self.cause(wanted, node).map(|()| (None, None))?,
        };
        let told = self.narrate();
        let facts = MoveFacts {
            written,
            result,
            ..self.idle_facts(wanted.kind)
        };
        let scene = self.next_frame();
        self.played.push(PlayedMove {
            label: label_move(&self.names, wanted),
            reply: caption::describe_reply(&facts),
            caption: self.caption((wanted, node), &facts, told),
            is_impossible: false,
            key: self.key.clone(),
            first_line,
            last_line: self.lines.len(),
            scene,
            facts,
        });
        Ok(())
    }

    /// Lists a move that can't be played, and changes nothing else.
    pub fn skip(&mut self, wanted: &StoreMove, reason: String) {
        let scene = self.next_frame();
        self.played.push(PlayedMove {
            label: label_move(&self.names, wanted),
            reply: None,
            caption: reason,
            is_impossible: true,
            key: self.key.clone(),
            first_line: self.lines.len() + 1,
            last_line: self.lines.len(),
            scene,
            facts: self.idle_facts(wanted.kind),
        });
    }

    fn idle_facts(&self, kind: MoveKind) -> MoveFacts {
        let cluster = self.cluster();
        let are_all_up = cluster.nodes().iter().all(|it| cluster.is_up(*it));
        MoveFacts {
            kind,
            written: None,
            result: None,
            state: self.key_state(),
            is_healthy: self.cuts.is_empty() && are_all_up,
        }
    }

    fn history(&mut self) -> &mut KeyHistory {
        let history = self.keys.get_mut(&self.key);
        history.expect("the current key is followed")
    }

    /// Makes `key` the current one, and watches it from now on.
    fn follow_key(&mut self, key: &str) -> Result<(), String> {
        if !self.keys.contains_key(key) {
            let cluster = self.session.cluster_mut().map_err(|it| it.to_string())?;
            let narrator = Narrator::watch(cluster, full_key(0, key.as_bytes()));
            self.keys.insert(
                key.to_owned(),
                KeyHistory {
                    context: None,
                    narrator,
                    scene: SceneRecorder::new(full_key(0, key.as_bytes()).to_vec()),
                },
            );
        }
        key.clone_into(&mut self.key);
        Ok(())
    }

    /// Returns what has happened to the current key since the previous move. The other keys' news is stale by the time
    /// that they are current, so it is dropped.
    fn narrate(&mut self) -> Narration {
        let cluster = self
            .session
            .cluster()
            .expect("the opening must start a cluster");
        let mut current = Narration::default();
        for (key, history) in &mut self.keys {
            let told = history.narrator.tell(cluster, &self.names);
            if *key == self.key {
                current = told;
            }
        }
        current
    }

    /// Returns the scene of the current key, with what has happened to it since its previous one.
    fn next_frame(&mut self) -> SceneFrame {
        let (cluster, history) = (self.session.cluster(), self.keys.get_mut(&self.key));
        let frame = cluster
            .zip(history)
            .map(|(cluster, it)| it.scene.frame(cluster));
        frame.unwrap_or_default()
    }

    fn wait_time(&self) -> Duration {
        match self.cluster().mode().has_leaders() {
            true => self.cluster().config().leaders.election * WAIT_ELECTIONS,
            false => LEADERLESS_WAIT,
        }
    }

    fn run_line(&mut self, line: &str) -> Result<StepResult, String> {
        self.lines.push(line.to_owned());
        let step = self
            .session
            .execute_typed("moves.kv", self.lines.len(), line);
        let step = step.map_err(|error| error.message)?;
        Ok(step.map_or(StepResult::Done, |it| it.result))
    }

    /// Sends a move's requests, and returns the value that it tried to write and the last result. An edit whose read fails
    /// writes nothing.
    fn send(
        &mut self,
        wanted: &StoreMove,
        via: NodeId,
    ) -> Result<(Option<String>, Option<RequestResult>), String> {
        let ([verb, suffix], key) = (self.write_words, format_script_word(self.key.as_bytes()));
        let (mut written, mut result) = (None, Ok(Vec::new()));
        if matches!(wanted.kind, MoveKind::Get | MoveKind::Edit) {
            result = self.request(format!("get {key} via {via}"), false)?;
        }
        if wanted.kind == MoveKind::Delete {
            result = self.request(format!("delete {key}{suffix} via {via}"), true)?;
        } else if let Some(value) = wanted.value.clone()
            && wanted.kind.is_write()
            && result.is_ok()
        {
            let word = format_script_word(value.as_bytes());
            result = self.request(format!("{verb} {key} {word}{suffix} via {via}"), true)?;
            written = Some(value);
        }
        self.run_line(AFTER_REQUEST)?;
        Ok((written, Some(result)))
    }

    fn request(&mut self, mut line: String, is_write: bool) -> Result<RequestResult, String> {
        // With version vectors, a write replaces only the versions that its client has seen.
        let cluster = self.cluster();
        let has_contexts =
            !cluster.mode().has_leaders() && cluster.config().conflict == Conflict::Siblings;
        let variable = format!("$c{}", self.lines.len() + 1);
        if has_contexts {
            if let Some(context) = self.history().context.as_ref().filter(|_| is_write) {
                line += &format!(" context={context}");
            }
            line += &format!(" as {variable}");
        }
        let result = self.run_line(&line)?;
        if let Some(code) = result.error_code() {
            return Ok(Err(code));
        }
        self.history().context = Some(variable);
        let values = result.values().into_iter();
        Ok(Ok(values
            .map(|it| String::from_utf8_lossy(it).into())
            .collect()))
    }

    /// Lets the hint window close, and hints and short grace periods expire. It then runs any anti-entropy.
    fn pass_day(&mut self) -> Result<(), String> {
        self.run_line(&format!("run {}s", SIMULATED_DAY.as_secs()))?;
        let repair = match self.cluster().config().repair.is_zero() {
            true => &[][..],
            false => &["repair", "run 2s"],
        };
        for line in repair.iter().chain(&["purge", AFTER_FAULT]) {
            // A repair that reaches no peer fails, and the script must expect that.
            if let StepResult::Error(error) = self.run_line(line)?
                && let Some(line) = self.lines.last_mut()
            {
                *line += &format!(" -> error {}", error.code().name());
            }
        }
        Ok(())
    }

    /// Causes a fault, ends one, or lets time pass.
    fn cause(&mut self, wanted: &StoreMove, node: NodeId) -> Result<(), String> {
        use MoveKind::*;
        let links = self.links_cut_by(wanted, node);
        let other = NodeId(wanted.other.unwrap_or_default());
        let script = match wanted.kind {
            Cut => format!("isolate {node}"),
            Link => format!("oneway {node} {other}\noneway {other} {node}"),
            Zone => {
                self.cut_zones.push(node);
                self.partition_line()
            }
            Heal => "heal".to_owned(),
            Crash => format!("kill {node}"),
            Restart => format!("restart {node}"),
            Wipe => format!("wipe {node}\nrestart {node}"),
            Skew => format!("clock {node} +{CLOCK_SKEW_SECONDS}s"),
            Wait => format!("run {}ms", self.wait_time().as_millis()),
            Join => format!("join n{}\nrun 5s", self.cluster().nodes().len() + 1),
            Load => format!(
                "load {BULK_WRITES} mix=0% size=200 prefix=item{}-\nrun 1s",
                self.lines.len()
            ),
            Put | Get | Delete | Edit | Day => String::new(),
        };
        for line in script.lines().chain([AFTER_FAULT]) {
            if let StepResult::Error(error) = self.run_line(line)? {
                return Err(format!("the store can't do that now: {error}"));
            }
        }
        self.cuts.extend(
            links
                .into_iter()
                .flat_map(|(from, to)| [(from, to), (to, from)]),
        );
        self.skewed.extend((wanted.kind == Skew).then_some(node));
        if wanted.kind == Heal {
            self.cuts.clear();
            self.cut_zones.clear();
        }
        Ok(())
    }

    /// A partition replaces the earlier one, so its line has every zone that is cut off.
    fn partition_line(&self) -> String {
        let zones = BTreeSet::from_iter(self.cut_zones.iter().map(|&it| self.zone_of(it)));
        let names = |zone: &Vec<NodeId>| Vec::from_iter(zone.iter().map(ToString::to_string));
        let mut sides = Vec::from_iter(zones.iter().map(|it| names(it).join(" ")));
        let has_rest = zones.iter().flatten().count() < self.cluster().nodes().len();
        sides.extend(has_rest.then(|| "rest".to_owned()));
        format!("partition {}", sides.join(" | "))
    }
}
