//! Takes a frame after each line of a script, and joins those frames into the steps that a learner watches.

use std::collections::BTreeMap;

use kvorum::NodeId;
use kvorum::base::stop::Stop;
use kvorum::blocking::Cluster;
use kvorum::blocking::internal::watch_key;
use kvorum::node::full_key;
use kvorum::script::internal::outline_line;
use kvorum::script::{RunOptions, ScriptError, Session, StepResult};
use kvorum::sim::trace::TraceKeep;
use serde::{Deserialize, Serialize};

use crate::claims::claim_about;
use crate::frame::{
    HintState, OtherRequests, RequestOutcome, SceneFrame, SceneLens, SceneRequest, SceneWire,
    ValueAge, WirePurpose,
};
use crate::inside::SceneInside;
use crate::recorder::SceneRecorder;
use crate::ring::SceneRing;

const REPLICA_LETTERS: &str = "ABCDEFGHIJKLMNOPQRSTUVWXYZ";
/// N, R and W are left out, because they are the sizes of quorums.
const OTHER_LETTERS: &str = "XYZVUTSQPM";
const REQUEST_VERBS: [&str; 8] = [
    "get", "put", "delete", "add", "incr", "mget", "mput", "load",
];

/// A script, and how to tell it.
#[derive(Clone, Debug, Deserialize)]
pub struct SceneRun {
    pub script: String,
    /// The key to follow. Without one, it is the key of the line that fails, or else the first that a line names.
    pub key: Option<String>,
    /// Without one, the store's architecture decides.
    pub lens: Option<SceneLens>,
    pub steps: Vec<ScriptStep>,
    /// The node to look inside. By default, it is the key's first replica.
    pub inside_node: Option<u32>,
    /// Whether the replicas are called A, B and C, and the other nodes X, Y and Z.
    #[serde(default)]
    pub has_letters: bool,
}

/// Some lines of a script that are told together.
#[derive(Clone, Debug, Default, Deserialize)]
pub struct ScriptStep {
    /// Its first line, counted from 1. It ends before the next step.
    pub first_line: usize,
    pub caption: String,
    /// The device that sends its requests.
    pub client: Option<String>,
    /// Whether its client never gets the reply.
    #[serde(default)]
    pub is_reply_lost: bool,
    /// Replaces the run's lens.
    pub lens: Option<SceneLens>,
}

/// A whole run, as a page plays it.
#[derive(Clone, Debug, Default, Serialize)]
pub struct ScenePlay {
    pub key: String,
    /// The name of each node, from n1.
    pub names: Vec<String>,
    /// The key before the first step.
    pub opening: SceneFrame,
    pub steps: Vec<SceneStep>,
}

#[derive(Clone, Debug, Serialize)]
pub struct SceneStep {
    pub lens: SceneLens,
    pub frame: SceneFrame,
    /// What the lens shows, in one sentence.
    pub claim: Option<String>,
    pub caption: String,
}

/// Collects the frames of a script that something else runs. The cluster must watch the key.
#[derive(Debug)]
pub struct ScenePlayer {
    key: String,
    /// The lenses that the next line's frame has to serve. The first is that of any step that names none.
    pub lenses: Vec<SceneLens>,
    /// The node to look inside. By default, it is the key's first replica.
    pub inside_node: Option<NodeId>,
    /// Whether the cluster calls a learner's code to place its keys.
    pub has_own_placement: bool,
    /// Another key, which the next line makes all of its replicas read.
    pub read_key: Option<String>,
    /// The first line of the first step. The lenses skip all but the last of the lines before it.
    first_line: usize,
    recorder: SceneRecorder,
    first_ring: Option<SceneRing>,
    /// Each line's number, its frame, and the key's replicas with the leader first.
    lines: Vec<(usize, SceneFrame, Vec<NodeId>)>,
}

/// Counts the requests of a line.
fn count_requests(verb: &str, result: &StepResult) -> Option<OtherRequests> {
    let has_failed = |it: &StepResult| it.error_code().is_some();
    let (count, failures) = match result {
        StepResult::Load(report) => (report.ok + report.errors, report.errors),
        StepResult::Many(all) => (
            all.len() as u64,
            all.iter().filter(|it| has_failed(it)).count() as u64,
        ),
        single => (1, has_failed(single).into()),
    };
    REQUEST_VERBS
        .contains(&verb)
        .then_some(OtherRequests { count, failures })
}

/// Returns the number in a name such as n1.
fn number_of(word: &str) -> Option<usize> {
    word.strip_prefix('n')?.parse().ok()
}

/// Removes what a caption says about the nodes that its scene leaves out. The first sentence is the step's move, and stays.
fn fit_caption(caption: &str, frame: &SceneFrame, lens: SceneLens) -> String {
    let inside = frame.inside.as_ref().filter(|_| lens.is_inside());
    let is_drawn = |sentence: &&str| {
        let words = sentence.split(|it: char| !it.is_alphanumeric());
        let mut named = words.filter_map(number_of).map(|it| it as u32);
        match inside {
            Some(inside) => named.all(|it| it == inside.node),
            // Gossip involves every node, but only the ring draws those that have nothing to do with the key.
            None if sentence.starts_with("Through gossip") && lens != SceneLens::Ring => {
                named.all(|node| frame.replicas().any(|it| it.node == node))
            }
            None => true,
        }
    };
    let mut sentences = caption.split_inclusive(". ");
    let first = sentences.next();
    let mut kept = String::from_iter(first.into_iter().chain(sentences.filter(is_drawn)));
    for request in &frame.requests {
        if inside.is_some_and(|it| it.node != request.via) {
            kept = kept.replace(&format!(" through n{}.", request.via), ".");
        }
    }
    kept.trim_end().to_owned()
}

/// Sorts each list such as "B, A and C".
fn sort_lists(text: &str, names: &[String]) -> String {
    let mut words = Vec::from_iter(text.split(' ').map(str::to_owned));
    let name_in = |word: &str| {
        let name = word.trim_end_matches([',', '.', ':']);
        names.iter().find(|it| *it == name)
    };
    for and in 1..words.len().saturating_sub(1) {
        if words[and] != "and" || !names.contains(&words[and - 1]) {
            continue;
        }
        let is_item = |at: &usize| words[*at].ends_with(',') && name_in(&words[*at]).is_some();
        let first = (0..and - 1).rev().take_while(is_item).last();
        let places = Vec::from_iter((first.unwrap_or(and - 1)..and).chain([and + 1]));
        let listed: Option<Vec<_>> = places.iter().map(|it| name_in(&words[*it])).collect();
        let Some(listed) = listed else { continue };
        let mut sorted = listed.clone();
        sorted.sort_by_key(|it| (it.len(), *it));
        for ((at, old), new) in places.into_iter().zip(listed).zip(sorted) {
            words[at].replace_range(..old.len(), new);
        }
    }
    words.join(" ")
}

/// Replaces names such as n1 in a caption.
fn rename_nodes(text: &str, names: &[String]) -> String {
    let is_separator = |it: char| !it.is_alphanumeric();
    let rename = |piece: &str| {
        let word = piece.trim_end_matches(is_separator);
        let number = number_of(word)?;
        Some(names.get(number.checked_sub(1)?)?.clone() + &piece[word.len()..])
    };
    let pieces = text.split_inclusive(is_separator);
    let renamed = pieces.map(|it| rename(it).unwrap_or_else(|| it.to_owned()));
    sort_lists(&String::from_iter(renamed), names)
}

/// Names the replicas from A, in their order, and then one other node of each replica's zone from X.
fn letters_for(last: &SceneFrame, replicas: &[NodeId]) -> Vec<String> {
    let zone_of = |node: u32| {
        last.nodes
            .iter()
            .find(|it| it.node == node)
            .map(|it| it.zone)
    };
    let mut others = Vec::from_iter(last.nodes.iter().map(|it| it.node));
    others.retain(|it| !replicas.contains(&NodeId(*it)));
    let unsorted = others.clone();
    others.sort_by_key(|&node| {
        let earlier = unsorted
            .iter()
            .filter(|it| **it < node && zone_of(**it) == zone_of(node));
        let beside = replicas
            .iter()
            .position(|it| zone_of(it.0) == zone_of(node));
        (earlier.count(), beside.unwrap_or(usize::MAX))
    });
    let mut letters = BTreeMap::from_iter(others.into_iter().zip(OTHER_LETTERS.chars()));
    letters.extend(replicas.iter().map(|it| it.0).zip(REPLICA_LETTERS.chars()));
    let count = last.nodes.iter().map(|it| it.node).max().unwrap_or(0);
    Vec::from_iter((1..=count).map(|it| letters.get(&it).map_or(format!("n{it}"), char::to_string)))
}

/// Joins the frames of a step's lines. It keeps the messages of the last request, and all background work.
fn join_frames(frames: &[&SceneFrame], latest: &SceneFrame) -> SceneFrame {
    let mut joined = latest.clone();
    let requests = || {
        frames
            .iter()
            .flat_map(|it| &it.requests)
            .filter(|it| it.is_new)
    };
    for request in &mut joined.requests {
        request.is_new = requests().any(|it| it.id == request.id);
    }
    let asking = frames
        .iter()
        .rposition(|it| it.requests.iter().any(|it| it.is_new));
    let wires = frames.iter().enumerate().flat_map(|(at, frame)| {
        let is_kept = move |it: &&SceneWire| it.request.is_none() || Some(at) >= asking;
        frame.wires.iter().filter(is_kept).cloned()
    });
    joined.wires = wires.collect();
    let others = frames.iter().filter_map(|it| it.others);
    joined.others = others.reduce(|a, b| OtherRequests {
        count: a.count + b.count,
        failures: a.failures + b.failures,
    });
    let mut lookups = frames.iter().rev().filter_map(|it| it.inside.as_ref());
    if let Some(inside) = lookups.find(|it| it.sought.is_some()) {
        joined.inside = Some(inside.clone());
    }
    joined
}

/// Gives the last frame what explains it: the latest request if it has none, and the background work before it.
fn keep_explanation(frames: &mut [SceneFrame], lens: SceneLens) {
    let Some((last, earlier)) = frames.split_last_mut() else {
        return;
    };
    let as_earlier = |wire: &SceneWire| SceneWire {
        is_earlier: true,
        ..wire.clone()
    };
    // No request explains where the keys are.
    let is_idle = lens != SceneLens::Ring
        && last.wires.iter().all(|it| it.purpose == WirePurpose::Log)
        && last.others.is_none();
    if let Some(previous) = earlier.last().filter(|_| is_idle) {
        last.wires
            .splice(..0, previous.wires.iter().map(as_earlier));
        for request in &mut last.requests {
            request.is_new = previous
                .requests
                .iter()
                .any(|it| it.id == request.id && it.is_new);
        }
        last.others = previous.others;
        if let Some(inside) = previous.inside.as_ref().filter(|it| it.sought.is_some()) {
            last.inside = Some(inside.clone());
        }
    }
    let is_work = |it: &&SceneWire| lens.is_explained_by(it.purpose);
    let mut work = earlier
        .iter()
        .rev()
        .map(|it| Vec::from_iter(it.wires.iter().filter(is_work)));
    if !last.wires.iter().any(|it| is_work(&it))
        && let Some(work) = work.find(|it| !it.is_empty())
    {
        // A read only shows the result, and its messages would hide the work.
        // They stay if the node that answers needs another's value.
        let stale = last.stale_replicas();
        if last.requests.last().is_some_and(|it| {
            !it.is_write
                && (!stale.contains(&it.via) || it.values.iter().all(|it| it.age == ValueAge::Old))
        }) {
            last.wires.retain(|it| it.from == 0 || it.to == 0);
        }
        last.wires.splice(..0, work.into_iter().map(as_earlier));
    }
}

/// Marks a value as old if a client's retry has stored it again, over a later write of another client.
fn mark_late_retry(frame: &mut SceneFrame) {
    let writes = Vec::from_iter(frame.requests.iter().filter(|it| it.is_write));
    let [.., first, other, retry] = writes[..] else {
        return;
    };
    let texts = |it: &SceneRequest| Vec::from_iter(it.values.iter().map(|it| it.text.clone()));
    let is_retry = first.outcome == RequestOutcome::Timeout
        && first.client.is_some()
        && first.client == retry.client;
    if !is_retry
        || texts(first) != texts(retry)
        || texts(other) == texts(retry)
        || other.outcome != RequestOutcome::Ok
    {
        return;
    }
    let repeated = texts(retry);
    let stored = frame.nodes.iter_mut().map(|it| &mut it.values);
    let sent = frame.wires.iter_mut().map(|it| &mut it.values);
    let all = stored
        .chain(sent)
        .chain(frame.requests.iter_mut().map(|it| &mut it.values));
    for value in all.flatten().filter(|it| repeated.contains(&it.text)) {
        value.age = ValueAge::Old;
    }
}

impl ScenePlayer {
    /// Follows a key of the default table, for these lenses.
    #[must_use]
    pub fn new(key: &str, lenses: Vec<SceneLens>) -> Self {
        Self {
            key: key.to_owned(),
            lenses,
            inside_node: None,
            has_own_placement: false,
            read_key: None,
            recorder: SceneRecorder::new(full_key(0, key.as_bytes()).to_vec()),
            first_line: 0,
            first_ring: None,
            lines: Vec::new(),
        }
    }

    /// Adds the frame after a line that has just run.
    pub fn add_line(
        &mut self,
        number: usize,
        source: &str,
        result: &StepResult,
        cluster: &Cluster,
    ) {
        let (line, replicas) = (outline_line(source), cluster.owners(self.key.as_bytes()));
        self.recorder.note_line(source);
        self.recorder.has_gossip = self.lenses.contains(&SceneLens::Liveness);
        let mut frame = self.recorder.frame(cluster);
        if frame.requests.iter().all(|it| !it.is_new) {
            frame.others = count_requests(&line.verb, result);
        }
        if number + 1 < self.first_line {
            self.lines.clear();
            return self.lines.push((number, frame, replicas));
        }
        if self.lenses.contains(&SceneLens::Ring) {
            let ring =
                SceneRing::observe(cluster, self.first_ring.as_ref(), self.has_own_placement);
            self.first_ring.get_or_insert_with(|| ring.clone());
            frame.ring = Some(ring);
        }
        if self.lenses.contains(&SceneLens::Trees) {
            frame.trees = self.recorder.trees(cluster);
        }
        if self.lenses.iter().any(|it| it.is_inside())
            && let Some(&first) = replicas.first()
        {
            let node = *self.inside_node.get_or_insert(first);
            let own = frame.nodes.iter().find(|it| it.node == node.0);
            let values = own.map_or(&[][..], |it| &it.values);
            let read = frame.requests.last().filter(|it| it.is_new && !it.is_write);
            let is_asked = read.is_some_and(|it| it.counted.contains(&node.0));
            let sought = is_asked
                .then_some(&self.key)
                .or(self.read_key.as_ref())
                .map(String::as_str);
            frame.inside = Some(SceneInside {
                age_ms: self.recorder.age_ms(cluster),
                ..SceneInside::observe(cluster, node, (&self.key, values), sought)
            });
        }
        self.lines.push((number, frame, replicas));
    }

    /// Joins the frames into steps. There are none if no cluster has started.
    #[must_use]
    pub fn finish(self, steps: &[ScriptStep], has_letters: bool) -> ScenePlay {
        let before = |line| {
            self.lines
                .iter()
                .rfind(|it| it.0 < line)
                .or(self.lines.first())
        };
        let start = steps.first().and_then(|it| before(it.first_line));
        let (Some((_, opening, replicas)), Some((_, last, _))) = (start, self.lines.last()) else {
            return ScenePlay::default();
        };
        let lens = self.lenses.first().copied().unwrap_or(match () {
            () if last.has_leaders => SceneLens::Log,
            () if last.nodes.iter().any(|it| !it.hints.is_empty()) => SceneLens::Hints,
            () => SceneLens::Count,
        });
        let all = Vec::from_iter(last.nodes.iter().map(|it| NodeId(it.node)));
        let names = match lens {
            _ if !has_letters => {
                let count = all.iter().map(|it| it.0).max().unwrap_or(0);
                Vec::from_iter((1..=count).map(|it| format!("n{it}")))
            }
            SceneLens::Ring => letters_for(last, &all),
            _ => letters_for(last, replicas),
        };
        let (mut frames, mut clients) = (Vec::new(), BTreeMap::new());
        for (at, step) in steps.iter().enumerate() {
            let end = steps.get(at + 1).map_or(usize::MAX, |it| it.first_line);
            let own = self
                .lines
                .iter()
                .filter(|it| (step.first_line..end).contains(&it.0));
            let own = Vec::from_iter(own.map(|it| &it.1));
            let mut frame = join_frames(&own, before(end).map_or(opening, |it| &it.1));
            for request in &mut frame.requests {
                let sender = *clients.entry(request.id).or_insert(step);
                request.client.clone_from(&sender.client);
                if sender.is_reply_lost {
                    request.outcome = RequestOutcome::Timeout;
                }
            }
            mark_late_retry(&mut frame);
            if !matches!(lens, SceneLens::Hints | SceneLens::Handoff) {
                for node in &mut frame.nodes {
                    node.hints.retain(|it| it.state != HintState::Skipped);
                }
            }
            frames.push(frame);
        }
        keep_explanation(&mut frames, lens);
        let steps = steps.iter().zip(frames).map(|(step, frame)| {
            let lens = step.lens.unwrap_or(lens);
            let claim = claim_about(lens, &frame, &self.key);
            SceneStep {
                claim: claim.map(|it| rename_nodes(&it, &names)),
                caption: rename_nodes(&fit_caption(&step.caption, &frame, lens), &names),
                lens,
                frame,
            }
        });
        ScenePlay {
            steps: steps.collect(),
            opening: join_frames(&[], opening),
            key: self.key.clone(),
            names,
        }
    }
}

impl SceneRun {
    /// Returns the key of the last request that the script expects a result of, or else of its first request.
    fn find_key(&self) -> String {
        let key_of = |line: &str| {
            let line = outline_line(line);
            line.subject
                .filter(|_| REQUEST_VERBS[..5].contains(&line.verb.as_str()))
        };
        let last = self.script.lines().rev().find_map(key_of);
        last.unwrap_or_default()
    }

    /// Runs the script, whatever its assertions expect.
    ///
    /// # Errors
    /// Returns the error of the first invalid line.
    pub fn play(&self, stop: &Stop) -> Result<ScenePlay, ScriptError> {
        let key = self.key.clone().unwrap_or_else(|| self.find_key());
        let lenses = self
            .lens
            .into_iter()
            .chain(self.steps.iter().filter_map(|it| it.lens));
        let mut player = ScenePlayer::new(&key, lenses.collect());
        player.inside_node = self.inside_node.map(NodeId);
        let line_count = self.script.trim_end().lines().count();
        player.first_line = self
            .steps
            .first()
            .map_or(0, |it| it.first_line.min(line_count + 1));
        let options = RunOptions {
            keep: TraceKeep::Nothing,
            stop: stop.clone(),
            ..RunOptions::default()
        };
        // Only a recording knows the records of a node's log.
        let mut session = match player.lenses.iter().any(|it| it.is_inside()) {
            true => Session::recorded(&RunOptions {
                stop: stop.clone(),
                ..RunOptions::default()
            }),
            false => Session::new(&options),
        };
        for (number, line) in (1..).zip(self.script.lines()) {
            let verb = outline_line(line).verb;
            // Asking for a cluster creates the default one, which a first request needs in order to be watched.
            if !verb.is_empty()
                && verb != "cluster"
                && let Ok(cluster) = session.cluster_mut()
            {
                watch_key(cluster.world_mut(), full_key(0, key.as_bytes()));
            }
            let Some(done) = session.execute_typed("scene.kv", number, line)? else {
                continue;
            };
            if verb == "cluster" {
                player.recorder.change_cluster();
            }
            if let Some(cluster) = session.cluster() {
                player.add_line(number, line, &done.result, cluster);
            }
        }
        Ok(player.finish(&self.steps, self.has_letters))
    }
}
