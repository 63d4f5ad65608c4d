//! A model of ordinary quorum reads and writes while a key moves to a new replica set.
//!
//! - **Topologies.** A move goes from `Stable(A)` to `Moving(A, B)`, and then to `Stable(B)` or back to `Stable(A)`.
//!   Topologies are decided outside this model, and nodes adopt them one at a time.
//! - **Put.** A put needs W replicas, or during a move W of A and W of B. A replica accepts it only in the
//!   coordinator's epoch. A coordinator that adopts the next topology resends the put and recomputes the required
//!   quorum. It keeps the acknowledgments of the nodes in that topology's set A, but keeps none if it skipped a
//!   topology.
//! - **Get.** A get needs R replicas, or during a move R of A and R of B. It starts over if its coordinator adopts a
//!   newer epoch.
//! - **Move.** A new replica drops any old data, then merges concurrent writes and a stream from every node of A, each
//!   sent in the current epoch. The move can commit once all new replicas have done so.
//!
//! The model has one writer with increasing versions, and readers that each read once. Every coordinator has its own
//! epoch. The model makes three simplifications:
//!
//! - The writer's coordinator never skips a topology. Dropping acknowledgments, whether after a skip or because they
//!   are more than one epoch late, could only make it wait longer.
//! - A read stays in one epoch. A restarted read discards its responses, so it is equivalent to one that began in the
//!   newer epoch.
//! - The last read does not perform read repair, because no later read could observe it.

use state::{Document, Get, NODES, Node, Reader, State, Writer, has, quorum};

mod explore;
mod state;

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Bug {
    /// A replica accepts a put that was sent in an older epoch.
    EpochUnchecked,
    /// A coordinator that adopts a newer epoch keeps using the quorum requirement of the epoch in which the put began.
    NeedKept,
    /// During a move, a put needs a quorum of only the new replicas.
    NewOwnersOnly,
    /// An old replica streams the data that it had before it adopted the move's epoch.
    StreamedEarly,
    /// During a move, a get needs a quorum of only the old replicas.
    OldOwnersRead,
    /// The coordinator keeps counting an acknowledgment from a node that has since dropped its data.
    LeaverCounted,
    /// A coordinator that skips epochs keeps the acknowledgments of the nodes that are replicas in the epoch it adopts.
    SkipperCounted,
    /// A get returns before its read repair has finished.
    RepairSkipped,
    /// During a move, read repair updates a quorum of only the old replicas.
    OldOwnersRepaired,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Reads {
    /// A read must see every write that was acknowledged before the read began.
    Regular,
    /// Reads use blocking read repair, and overlap a write that is never acknowledged. A read must not return an older
    /// version than any read that finished before it began.
    Repaired,
}

/// A set of nodes, stored as one bit per node.
pub type Nodes = u8;

/// The configuration and bounds for one run of the quorum read and write model.
#[derive(Clone)]
pub struct Plain {
    pub bug: Option<Bug>,
    pub reads: Reads,
    /// The initial replica set, followed by the target replica set of each move.
    pub owners: Vec<Nodes>,
    /// The maximum number of moves that can be canceled.
    pub cancels: u8,
    pub writes: u8,
    pub readers: usize,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Action {
    BeginMove,
    Commit,
    Cancel,
    Adopt {
        node: usize,
    },
    /// Node `to` receives a data stream that node `from` sent when it held `version`. The stream may have been delayed.
    Merge {
        from: usize,
        to: usize,
        version: u8,
    },
    Write,
    Put {
        node: usize,
        version: u8,
    },
    /// The coordinator, having adopted `epoch`, acknowledges the write to the client if that epoch's quorum is met.
    Acknowledge {
        epoch: u8,
    },
    BeginRead {
        reader: usize,
        epoch: u8,
    },
    Read {
        reader: usize,
        node: usize,
    },
    Repair {
        reader: usize,
        node: usize,
    },
    Answer {
        reader: usize,
    },
}

impl Plain {
    fn begin_move(&self, state: &mut State) -> Option<()> {
        let to = *self.owners.get(usize::from(state.moves) + 1)?;
        let last = state.last();
        if last.moving() {
            return None;
        }
        state.documents.push(Document {
            old: last.old,
            new: to,
        });
        Some(())
    }

    fn end_move(&self, state: &mut State, commits: bool) -> Option<()> {
        let last = state.last();
        if !last.moving() {
            return None;
        }
        let epoch = state.newest();
        let moved = |(index, node): (usize, &Node)| {
            !last.gains(index) || node.epoch == epoch && node.merged == last.old
        };
        let owners = if commits {
            if !state.nodes.iter().enumerate().all(moved) {
                return None;
            }
            state.moves += 1;
            last.new
        } else {
            if state.cancels == self.cancels {
                return None;
            }
            state.cancels += 1;
            last.old
        };
        state.documents.push(Document {
            old: owners,
            new: owners,
        });
        Some(())
    }

    fn adopt(&self, state: &mut State, index: usize) -> Option<()> {
        let epoch = state.nodes[index].epoch + 1;
        if epoch > state.newest() {
            return None;
        }
        let document = state.document(epoch);
        let kept = document.owns(index) && !document.gains(index);
        let version = if kept { state.nodes[index].version } else { 0 };
        let entered = if document.moving() { version } else { 0 };
        state.nodes[index] = Node {
            epoch,
            version,
            entered,
            merged: 0,
        };
        Some(())
    }

    fn merge(&self, state: &mut State, from: usize, to: usize, version: u8) -> Option<()> {
        let (epoch, document, old) = (state.newest(), state.last(), state.nodes[from]);
        let early = self.bug == Some(Bug::StreamedEarly);
        let sent = old.epoch == epoch && old.entered <= version || early;
        if !sent || version > old.version || !has(document.old, from) {
            return None;
        }
        let gaining = &mut state.nodes[to];
        if gaining.epoch != epoch || !document.gains(to) || has(gaining.merged, from) {
            return None;
        }
        gaining.version = gaining.version.max(version);
        gaining.merged |= 1 << from;
        Some(())
    }

    fn write(&self, state: &mut State) -> Option<()> {
        let writer = &mut state.writer;
        if writer.under_way || writer.version == self.writes {
            return None;
        }
        writer.version += 1;
        writer.under_way = true;
        Some(())
    }

    fn put(&self, state: &mut State, index: usize, version: u8) -> Option<()> {
        let (writer, node) = (&mut state.writer, &mut state.nodes[index]);
        let document = state.documents[usize::from(node.epoch) - 1];
        let current = version == writer.version && writer.under_way;
        let sent = if current {
            node.epoch >= writer.epoch
        } else {
            node.epoch <= writer.epoch
        };
        let unchecked = self.bug == Some(Bug::EpochUnchecked);
        if version > writer.version || !sent && !unchecked || !document.owns(index) {
            return None;
        }
        node.version = node.version.max(version);
        if current && self.reads == Reads::Regular {
            writer.acks[index] = if unchecked { writer.epoch } else { node.epoch };
        }
        Some(())
    }

    /// Returns whether a coordinator in epoch `until` may count the acknowledgment that `node` sent in `epoch`. The
    /// node must have remained a replica in between, because otherwise it dropped the write.
    fn counts(&self, state: &State, node: usize, epoch: u8, until: u8) -> bool {
        let skips = self.bug == Some(Bug::SkipperCounted);
        let first = if skips { until } else { 0 };
        let mut adopted = first.max(epoch + 1)..=until;
        let left = adopted.any(|epoch| !has(state.document(epoch).old, node));
        epoch != 0 && (!left || self.bug == Some(Bug::LeaverCounted))
    }

    fn acknowledge(&self, state: &mut State, epoch: u8) -> Option<()> {
        let writer = state.writer;
        if !writer.under_way
            || writer.acks.iter().any(|acked| *acked > epoch)
            || epoch < writer.epoch
        {
            return None;
        }
        let begun = self.bug == Some(Bug::NeedKept);
        let document = state.document(if begun { writer.epoch } else { epoch });
        let acks = writer.acks.iter().enumerate();
        let acks = acks.filter(|(node, acked)| self.counts(state, *node, **acked, epoch));
        let acks = acks.fold(0, |nodes, (node, _)| nodes | 1 << node);
        let old = quorum(document.old, acks) || self.bug == Some(Bug::NewOwnersOnly);
        if !old || !quorum(document.new, acks) {
            return None;
        }
        state.answered = state.answered.max(writer.version);
        state.writer = Writer {
            epoch,
            version: writer.version,
            ..Writer::default()
        };
        Some(())
    }

    fn begin_read(&self, state: &mut State, index: usize, epoch: u8) -> Option<()> {
        // Skip the last read if nothing has been acknowledged or read yet. It could return any version, and no later
        // read depends on it.
        let vain = index + 1 == state.readers.len() && state.answered == 0;
        if state.readers[index].get != Get::Idle || vain {
            return None;
        }
        state.readers[index].epoch = epoch;
        state.readers[index].version_min = state.answered;
        state.readers[index].get = Get::Reading {
            heard: 0,
            version: 0,
            holders: 0,
        };
        Some(())
    }

    fn read(&self, state: &mut State, index: usize, node: usize) -> Option<()> {
        let answering = state.nodes[node];
        let epoch = state.readers[index].epoch;
        let Get::Reading {
            heard,
            version,
            holders,
        } = &mut state.readers[index].get
        else {
            return None;
        };
        let document = state.documents[usize::from(epoch) - 1];
        // Ignore responses beyond the quorum. They could only raise the version that the read returns.
        let enough = quorum(document.old, *heard) && quorum(document.new, *heard);
        if answering.epoch != epoch || !document.owns(node) || has(*heard, node) || enough {
            return None;
        }
        *heard |= 1 << node;
        if answering.version > *version {
            *version = answering.version;
            *holders = 0;
        }
        if answering.version == *version {
            *holders |= 1 << node;
        }
        Some(())
    }

    /// Delivers reader `index`'s read repair write to `node`.
    fn repair(&self, state: &mut State, index: usize, node: usize) -> Option<()> {
        let epoch = state.readers[index].epoch;
        let Get::Repairing { version, holders } = &mut state.readers[index].get else {
            return None;
        };
        let owns = state.documents[usize::from(epoch) - 1].owns(node);
        if state.nodes[node].epoch != epoch || !owns || has(*holders, node) {
            return None;
        }
        *holders |= 1 << node;
        state.nodes[node].version = state.nodes[node].version.max(*version);
        Some(())
    }

    fn answer(&self, state: &mut State, index: usize) -> Option<()> {
        let document = state.document(state.readers[index].epoch);
        let reader = &mut state.readers[index];
        let version = match reader.get {
            Get::Reading {
                heard,
                version,
                holders,
            } => {
                let new = quorum(document.new, heard) || self.bug == Some(Bug::OldOwnersRead);
                if !new || !quorum(document.old, heard) {
                    return None;
                }
                let last = index + 1 == self.readers;
                let repairs = self.reads == Reads::Repaired && self.bug != Some(Bug::RepairSkipped);
                if repairs && !last {
                    reader.get = Get::Repairing { version, holders };
                    return Some(());
                }
                version
            }
            Get::Repairing { version, holders } => {
                let new = quorum(document.new, holders) || self.bug == Some(Bug::OldOwnersRepaired);
                if !new || !quorum(document.old, holders) {
                    return None;
                }
                version
            }
            Get::Idle | Get::Done => return None,
        };
        state.wrong |= version < reader.version_min;
        *reader = Reader {
            epoch: 1,
            get: Get::Done,
            version_min: 0,
        };
        if self.reads == Reads::Repaired {
            state.answered = state.answered.max(version);
        }
        Some(())
    }

    fn step(&self, state: &mut State, action: Action) -> Option<()> {
        match action {
            Action::BeginMove => self.begin_move(state),
            Action::Commit => self.end_move(state, true),
            Action::Cancel => self.end_move(state, false),
            Action::Adopt { node } => self.adopt(state, node),
            Action::Merge { from, to, version } => self.merge(state, from, to, version),
            Action::Write => self.write(state),
            Action::Put { node, version } => self.put(state, node, version),
            Action::Acknowledge { epoch } => self.acknowledge(state, epoch),
            Action::BeginRead { reader, epoch } => self.begin_read(state, reader, epoch),
            Action::Read { reader, node } => self.read(state, reader, node),
            Action::Repair { reader, node } => self.repair(state, reader, node),
            Action::Answer { reader } => self.answer(state, reader),
        }
    }
}
