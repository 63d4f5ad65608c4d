//! Looks into nodes and messages for the [`Film`], and puts what it finds in words. It changes nothing of a run.

use core::time::Duration;

use bytes::Bytes;

use super::trace::{Cargo, Film, MessageId, NodeSight, ShownVersion};
use super::world::World;
use crate::NodeId;
use crate::base::id::RequestId;
use crate::base::text::one_line;
use crate::base::time::{Mono, Wall};
use crate::causal::Cell;
use crate::membership::Liveness;
use crate::node::{
    HintMessage, Message, PaxosMessage, Policy, ReadMessage, ReadReply, RegisterState,
    RepairMessage, Request, RequestKind, WriteMessage, client_key,
};

/// How much of a key or value a film shows, characters.
const SHOWN_CHARS_MAX: usize = 24;

/// A request is about to be handed in.
pub(super) fn call(world: &mut World, id: RequestId, request: &Request) {
    let of_key = !matches!(
        request.kind,
        RequestKind::Scan { .. } | RequestKind::Reshape(_)
    );
    let film = world.trace.film_mut();
    if film.is_some_and(|film| film.call(id, &request.key, of_key)) {
        look_at_all(world);
    }
}

/// A message is about to leave.
pub(super) fn send(world: &mut World, id: MessageId, from: NodeId, message: &Message) {
    // A heartbeat's `ack` takes no room from a write's.
    let kind = if is_routine(message) {
        "routine"
    } else {
        message.label()
    };
    if !world
        .trace
        .film_mut()
        .is_some_and(|film| film.admits_message(kind))
    {
        return;
    }
    let cargo = Lens::on(world, from).map(|lens| lens.cargo(message));
    if let (Some(cargo), Some(film)) = (cargo, world.trace.film_mut()) {
        film.load(id, cargo);
    }
}

pub(super) fn look_at_all(world: &mut World) {
    for node in world.nodes() {
        look_at(world, node);
    }
}

/// A node that is down stays as it was seen last.
pub(super) fn look_at(world: &mut World, node: NodeId) {
    let lens = Lens::on(world, node).filter(|lens| lens.film.has_room_for_sights());
    let (sight, now) = (lens.and_then(|lens| lens.sight()), world.now);
    if let (Some(sight), Some(film)) = (sight, world.trace.film_mut()) {
        film.see(now, node, sight);
    }
}

fn is_routine(message: &Message) -> bool {
    use RepairMessage::{Agreed, Roots};
    matches!(
        message,
        Message::Gossip(_) | Message::Time(_) | Message::Repair(_, Roots { .. } | Agreed { .. })
    )
}

fn shown(bytes: &[u8]) -> String {
    one_line(bytes, SHOWN_CHARS_MAX)
}

fn named(key: &[u8]) -> String {
    shown(client_key(key))
}

/// What a message says, and the versions in it.
type Contents = (String, Vec<ShownVersion>);

fn words(text: impl Into<String>) -> Contents {
    (text.into(), Vec::new())
}

/// The world as one node sees it, by its own clock.
struct Lens<'w> {
    world: &'w World,
    film: &'w Film,
    node: NodeId,
    wall: Wall,
}

impl<'w> Lens<'w> {
    fn on(world: &'w World, node: NodeId) -> Option<Self> {
        let film = world.trace.film()?;
        let wall = world.wall(node).ok()?;
        Some(Self {
            world,
            film,
            node,
            wall,
        })
    }

    fn sight(&self) -> Option<NodeSight> {
        let running = self.world.node(self.node)?;
        let members = running.detector().view(self.world.now).into_iter();
        let doubted = members.filter(|member| member.liveness != Liveness::Alive);
        Some(NodeSight {
            holds: match self.film.still_held(self.node) {
                Some(holds) => holds.to_vec(),
                None => self.film.keys().iter().map(|key| self.held(key)).collect(),
            },
            hints: running
                .hint_counts()
                .filter(|(_, count)| *count > 0)
                .collect(),
            doubts: doubted
                .map(|member| (member.node, member.liveness))
                .collect(),
        })
    }

    fn held(&self, key: &[u8]) -> Vec<ShownVersion> {
        let (world, node) = (self.world, self.node);
        let held = match world.config.settings.tables.of(key).is_of_registers() {
            true => world
                .acceptor(node, key)
                .map(|held| self.register(&held.state)),
            false => world.cell(node, key).map(|cell| self.versions(key, &cell)),
        };
        held.unwrap_or_else(|error| {
            vec![ShownVersion {
                value: Some("(unreadable)".to_owned()),
                name: error.code().name().to_owned(),
                deadline: None,
            }]
        })
    }

    fn versions(&self, key: &[u8], cell: &Cell) -> Vec<ShownVersion> {
        let table = self.world.config.settings.tables.of(key);
        if matches!(table.policy, Policy::Crdt(_)) && !cell.is_empty() {
            let values = table.shown(cell, self.wall).unwrap_or_default();
            let values: Vec<String> = values.iter().map(|value| shown(value)).collect();
            return vec![ShownVersion {
                value: (!values.is_empty()).then(|| values.join(", ")),
                name: cell.seen().to_string(),
                deadline: None,
            }];
        }
        let versions = cell.shown().map(|(dot, version)| {
            let value = version.value.as_deref().filter(|_| !version.is_delete());
            ShownVersion {
                value: value.map(shown),
                name: dot.to_string(),
                deadline: value.and(version.deadline).map(|wall| self.when(wall)),
            }
        });
        versions.collect()
    }

    fn register(&self, state: &RegisterState) -> Vec<ShownVersion> {
        let version = (state.version > 0).then(|| ShownVersion {
            value: state.value.as_deref().map(shown),
            name: state.version.to_string(),
            deadline: state.deadline.map(|wall| self.when(wall)),
        });
        version.into_iter().collect()
    }

    /// When this node's clock shows that time, to the millisecond.
    fn when(&self, wall: Wall) -> Mono {
        let now_ms = self.world.now.0 / 1_000_000;
        let at_ms = now_ms.saturating_add(wall.0).saturating_sub(self.wall.0);
        Mono(0).after(Duration::from_millis(at_ms))
    }

    fn cargo(&self, message: &Message) -> Cargo {
        let repair = self.repair(message);
        let repairs = repair.is_some();
        let (text, versions) = repair.unwrap_or_else(|| match message {
            Message::Write(message) => self.write(message),
            Message::Read(message) => self.read(message),
            Message::Paxos(message) => self.paxos(message),
            Message::Hint(_) => words("the hints have arrived"),
            Message::Scan(_) => words("a range of keys, or what a node has of it"),
            Message::Repair(..) => words("a step in finding what differs between two replicas"),
            Message::Purge(_) => words("a step in agreeing that tombstones can go"),
            Message::Stale(..) => words("this was sent in an earlier epoch"),
            Message::Topology(_) => words("who the members are, and what moves"),
            Message::Gossip(_) => words("who is alive"),
            Message::Time(_) => words("what its clock shows"),
            Message::Own(bytes) => words(shown(bytes)),
        });
        let is_routine = is_routine(message);
        Cargo {
            text,
            versions,
            is_routine,
            repairs,
        }
    }

    fn repair(&self, message: &Message) -> Option<Contents> {
        let one = |key: &Bytes, cell| {
            (
                format!("you missed this of {}", named(key)),
                self.versions(key, cell),
            )
        };
        Some(match message {
            Message::Read(
                ReadMessage::Mend(_, _, key, cell) | ReadMessage::Repair(_, key, cell),
            ) => one(key, cell),
            Message::Hint(HintMessage::Replay(_, _, cells))
            | Message::Repair(_, RepairMessage::Cells(cells)) => match cells.as_slice() {
                [(key, cell)] => one(key, cell),
                _ => words(format!("you missed these {} keys", cells.len())),
            },
            Message::Repair(_, RepairMessage::StreamPage { .. }) => words("a page of your keys"),
            _ => return None,
        })
    }

    fn write(&self, message: &WriteMessage) -> Contents {
        match message {
            WriteMessage::Put(_, _, key, cell) => {
                (format!("store {}", named(key)), self.versions(key, cell))
            }
            WriteMessage::Hold(_, _, owner, key, cell) => (
                format!("keep {} as a hint for {owner}", named(key)),
                self.versions(key, cell),
            ),
            WriteMessage::Ack(_) => words("it is on my disk"),
            WriteMessage::Holding(_, owner) => words(format!("the hint for {owner} is on my disk")),
            WriteMessage::Busy(_) => words("I cannot take it now"),
            WriteMessage::Ask(_, key) => {
                words(format!("will you coordinate a write of {}?", named(key)))
            }
            WriteMessage::Accept(..) => words("I will coordinate it"),
            WriteMessage::Forward(_, _, write) => {
                words(format!("coordinate this write of {}", named(&write.key)))
            }
            WriteMessage::Outcome(_, outcome) => match &**outcome {
                Ok(_) => words("the write has its quorum"),
                Err(error) => words(error.to_string()),
            },
            WriteMessage::Declined(_, error) => words(error.to_string()),
        }
    }

    fn read(&self, message: &ReadMessage) -> Contents {
        match message {
            ReadMessage::Read(_, key, ..) => words(format!("what have you of {}?", named(key))),
            ReadMessage::Value(_, ReadReply::Cell(cell)) if cell.is_empty() => {
                words("I have nothing")
            }
            ReadMessage::Value(request, ReadReply::Cell(cell)) => {
                let key = self.film.key_of(*request).cloned().unwrap_or_default();
                ("I have".to_owned(), self.versions(&key, cell))
            }
            ReadMessage::Value(_, ReadReply::Digest(hash)) => {
                words(format!("what I have hashes to {hash:016x}"))
            }
            ReadMessage::Busy(_) => words("I cannot answer now"),
            ReadMessage::Mend(..) | ReadMessage::Repair(..) | ReadMessage::Mended(_) => {
                words("it is on my disk")
            }
        }
    }

    fn paxos(&self, message: &PaxosMessage) -> Contents {
        match message {
            PaxosMessage::Prepare(_, key, ballot) => {
                words(format!("promise ballot {ballot} for {}", named(key)))
            }
            PaxosMessage::Promised(_, ballot, _, state) => {
                (format!("I promise ballot {ballot}"), self.register(state))
            }
            PaxosMessage::Accept(_, key, ballot, _, state) => (
                format!("accept under ballot {ballot} for {}", named(key)),
                self.register(state),
            ),
            PaxosMessage::Accepted(_, ballot) => words(format!("ballot {ballot} is accepted")),
            PaxosMessage::Refused(_, ballot, higher) => {
                words(format!("not ballot {ballot}: I have promised {higher}"))
            }
            PaxosMessage::Blank(..) => words("I have lost my disk, and know nothing of it"),
            PaxosMessage::Query(_, key) => words(format!("what have you of {}?", named(key))),
            PaxosMessage::Holds(.., state) => {
                ("what I have accepted".to_owned(), self.register(state))
            }
            PaxosMessage::Erase(key, _) => words(format!("forget {}", named(key))),
            PaxosMessage::Chosen(key, ballot) => {
                words(format!("ballot {ballot} is chosen for {}", named(key)))
            }
        }
    }
}
