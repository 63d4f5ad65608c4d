//! A ZooKeeper box is a directory beside other stores, and a store where it holds the design's data.

use crate::drawing::{DesignDrawing, DrawnBox};
use crate::graph::{BoxIndex, DesignGraph};
use crate::guess::{mentions, split_words};
use crate::level::ReplicaLevel;
use crate::options::BehaviorKind::{self, Balancer, Cache, Client, Queue, Store};
use crate::part::{CheckSubject, UnrunPart};

/// The kind of a ZooKeeper box that is a store, which is also the name of its protocol.
pub(crate) const ENSEMBLE_KIND: &str = "zab";

pub(crate) fn names_zookeeper(text: &str) -> bool {
    split_words(text).concat().contains("zookeeper")
}

pub(crate) fn can_hold_data(kind: BehaviorKind) -> bool {
    matches!(kind, Store | Cache | Queue)
}

fn behavior_of(drawn: &DrawnBox) -> Option<BehaviorKind> {
    Some(drawn.preset().ok()?.behavior)
}

impl DesignDrawing {
    /// Makes a store of each ZooKeeper box that has to be one, and returns a note on each.
    pub fn settle_zookeepers(&mut self) -> Vec<String> {
        let stores = (0..self.boxes.len()).filter(|&it| self.is_ensemble(&self.boxes[it]));
        let stores = Vec::from_iter(stores);
        let convert = |index: usize| {
            let drawn = &mut self.boxes[index];
            ENSEMBLE_KIND.clone_into(&mut drawn.kind);
            format!(
                "{} holds data, so it runs as a store and not as a partition map.",
                drawn.name()
            )
        };
        stores.into_iter().map(convert).collect()
    }

    fn is_ensemble(&self, drawn: &DrawnBox) -> bool {
        if !names_zookeeper(&drawn.kind) || behavior_of(drawn) != Some(Balancer) {
            return false;
        }
        let has_setting_beyond = |kind: BehaviorKind| {
            let mut names = drawn.settings.keys();
            names.any(|it| kind.find_setting(it).is_none())
        };
        let calls = |other: &DrawnBox| {
            let mut arrows = self.arrows.iter();
            arrows.any(|it| it.from == drawn.id && it.to == other.id)
        };
        let needs_directory = |other: &DrawnBox| {
            behavior_of(other).is_some_and(|it| can_hold_data(it) || it != Client && calls(other))
        };
        // A store's `refresh` has another meaning than a directory's.
        let is_directory = has_setting_beyond(Store) || drawn.settings.contains_key("refresh");
        has_setting_beyond(Balancer) || !is_directory && !self.boxes.iter().any(needs_directory)
    }
}

impl DesignGraph {
    /// Returns what ZooKeeper has and the runs of a store lack, if that store is ZooKeeper or uses its protocol.
    pub(crate) fn unrun_zookeeper_parts(&self, index: BoxIndex) -> Vec<UnrunPart> {
        let each = &self.boxes[index];
        let is_ensemble = each.preset.name == ENSEMBLE_KIND;
        let lists_protocol = (each.unrun.iter())
            .any(|it| it.runs_as.is_some() && mentions(&split_words(&it.entry), ENSEMBLE_KIND));
        let Some(store) = each.as_store().filter(|_| is_ensemble || lists_protocol) else {
            return Vec::new();
        };
        let mut inputs = (0..self.arrows.len()).filter(|&it| self.arrows[it].to == index);
        let reads_replicas = inputs.any(|arrow| {
            let mut reads = self.reads();
            reads.any(|it| self.level(arrow, it) == Some(ReplicaLevel::Count(1)))
        });
        let sessions = reads_replicas.then(|| UnrunPart {
            entry: "sessions".to_owned(),
            reason: "A ZooKeeper client never reads from a server that is behind what it has seen or written, but Kvorum's \
                     simulated clients read from any replica."
                .to_owned(),
            could_help: &[CheckSubject::Sessions],
            ..UnrunPart::default()
        });
        let snapshots = (is_ensemble && !store.has_sstables).then(|| UnrunPart {
            entry: "snapshots".to_owned(),
            reason: "ZooKeeper can delete its old log after a snapshot, but a store without SSTables keeps all of it here."
                .to_owned(),
            could_help: &[CheckSubject::Space],
            ..UnrunPart::default()
        });
        sessions.into_iter().chain(snapshots).collect()
    }
}
