//! Fits the engine's narration into a recording, so that each sentence is shown with the frame that it is about.

use std::collections::{BTreeMap, BTreeSet};

use kvorum::NodeId;
use kvorum::base::id::RequestId;
use kvorum::base::time::Mono;
use kvorum::blocking::Cluster;
use kvorum::blocking::internal::{Happening, Narrator, NodeNames};
use kvorum::node::client_key;
use kvorum::node::contents::display_bytes;
use kvorum::script::Step;
use kvorum::script::internal::outline_line;
use kvorum::sim::trace::{EventKind, Recording, RecordingFrame};
use kvorum_scene::{KeyMoment, SceneRecorder};

/// A node's new state is recorded once it is on the disk, which takes at most this many nanoseconds on a healthy one.
const FSYNC_NS_MAX: u64 = 100_000_000;
/// These lines send too many requests to explain each one.
const BULK_VERBS: [&str; 4] = ["load", "traffic", "mput", "mget"];
/// The most moments that are kept of one key. Its values have no age after that.
const MOMENTS_MAX: usize = 400;

/// What the narrator has said about one cluster's run.
#[derive(Debug, Default)]
pub(crate) struct SceneNarration {
    /// One for each tracked key.
    narrators: Vec<Narrator>,
    recorders: Vec<SceneRecorder>,
    /// What a scene's lens draws of each tracked key.
    pub(crate) moments: Vec<Vec<KeyMoment>>,
    /// The indexes of the keys that lines have named, with the latest one last. The background sentences are only about that one.
    named: Vec<usize>,
    /// The number of frames before the current line.
    frames_told: usize,
    /// How each request got its result.
    pub(crate) evidence: BTreeMap<RequestId, Vec<String>>,
    /// What a message did, by the index of the frame that sends it.
    pub(crate) effects: BTreeMap<usize, String>,
    /// The other sentences, by the index of the frame that they follow.
    pub(crate) notes: BTreeMap<usize, Vec<String>>,
}

impl SceneNarration {
    /// Narrates the line that has just run.
    pub(crate) fn add_line(&mut self, step: &Step, cluster: &Cluster) {
        let Some(recording) = cluster.trace().recording() else {
            return;
        };
        let outline = outline_line(&step.source);
        let is_bulk = BULK_VERBS.contains(&outline.verb.as_str());
        let mut names = recording
            .keys()
            .iter()
            .map(|key| Some(display_bytes(client_key(key))));
        if let Some(index) = names.rposition(|it| !is_bulk && it == outline.subject) {
            self.named.retain(|it| *it != index);
            self.named.push(index);
        }
        for (index, key) in recording.keys().iter().enumerate() {
            if index == self.narrators.len() {
                self.narrators.push(Narrator::new(key.clone()));
                self.recorders.push(SceneRecorder::new(key.to_vec()));
                self.moments.push(Vec::new());
            }
            self.recorders[index].note_line(&step.source);
            let mut moments = self.recorders[index].moments(cluster, step.line);
            let (kept, is_workload) = (&mut self.moments[index], outline.verb == "load");
            // An empty moment keeps the earlier ones from describing what the recording leaves out.
            if let Some(first) = moments
                .first()
                .filter(|_| is_workload || kept.len() + moments.len() > MOMENTS_MAX)
            {
                moments = Vec::from_iter((kept.len() <= MOMENTS_MAX).then(|| KeyMoment {
                    line: first.line,
                    at: first.at,
                    ..KeyMoment::default()
                }));
            }
            kept.extend(moments);
            let told = self.narrators[index].tell(cluster, &NodeNames::default());
            // A full recording lacks the frames that the sentences are about.
            if is_bulk || recording.is_full() {
                continue;
            }
            let requests = told.requests.into_iter().filter(|_| told.is_replicated);
            self.evidence
                .extend(requests.map(|it| (it.id, it.evidence)));
            // The player has frames of its own for roles, logs and failure detection.
            let is_shown = self.named.last() == Some(&index);
            for it in told
                .background
                .iter()
                .filter(|it| is_shown && !it.nodes.is_empty())
            {
                self.place(it, key, recording);
            }
        }
        self.frames_told = recording.frames().len();
    }

    /// Returns, for each tracked key, the nodes whose hints of it have all expired.
    pub(crate) fn expired_hints(&self, cluster: &Cluster) -> Vec<BTreeSet<NodeId>> {
        let narrators = self.narrators.iter();
        Vec::from_iter(narrators.map(|it| it.holders_of_expired_hints(cluster)))
    }

    fn place(&mut self, happening: &Happening, key: &[u8], recording: &Recording) {
        let Happening { at, nodes, .. } = happening;
        let text = match self.named.len() {
            1 => happening.text.clone(),
            _ => format!(
                "{} (key {})",
                happening.text,
                display_bytes(client_key(key))
            ),
        };
        let frames = || recording.frames().iter().enumerate().skip(self.frames_told);
        let message = sending_frame(happening, recording);
        if let Some(index) = message.filter(|it| !self.effects.contains_key(it)) {
            self.effects.insert(index, text);
            return;
        }
        // The sentence waits until the picture shows the change.
        let shows_it = |(seen, frame): &(Mono, RecordingFrame)| {
            matches!(frame, RecordingFrame::Sight(node, _) if nodes.last() == Some(node))
                && (at.0..=at.0 + FSYNC_NS_MAX).contains(&seen.0)
        };
        let before = frames().find(|it| shows_it(it.1));
        if let Some((index, _)) = before.or_else(|| frames().rfind(|it| it.1.0 <= *at)) {
            self.notes.entry(index).or_default().push(text);
        }
    }
}

/// Returns the index of the frame that sends the repair or the hint behind a change, if it was recorded.
fn sending_frame(happening: &Happening, recording: &Recording) -> Option<usize> {
    let frames = recording.frames();
    let past = frames.iter().rev().skip_while(|it| it.0 > happening.at);
    let mut recent = past.take_while(|it| it.0.0 + FSYNC_NS_MAX >= happening.at.0);
    let delivered = recent.find_map(|(_, frame)| match frame {
        RecordingFrame::Event(EventKind::Deliver { message, from, to })
            if Some(*from) == happening.sender && happening.nodes.contains(to) =>
        {
            recording
                .message_contents(*message)?
                .repairs
                .then_some(message)
        }
        _ => None,
    })?;
    frames.iter().rposition(|(_, frame)| {
        matches!(frame, RecordingFrame::Event(EventKind::Send { message, .. }) if message == delivered)
    })
}
