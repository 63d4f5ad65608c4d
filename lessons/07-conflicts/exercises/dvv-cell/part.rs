//! Plugs the learner's cell into a simulated cluster that keeps siblings. The learner's code decides which versions of
//! a key survive and which causal context a read returns.
//!
//! The engine sends and stores its own cells, because the learner's objects can't be serialized. Each state of an
//! engine cell therefore has a *twin*: an immutable learner object in the same state. To apply an operation, the
//! adapter creates a new object, replays the twin's calls on it, and then makes the new call.
//!
//! ```text
//!   engine   cell on n1 --- put ---> cell on n1 --- message ---> cell on n2
//!   learner  a          a' = copy of a, a'.put(..)               b' = copy of b, b'.sync(a')
//! ```

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, PoisonError};

use kvorum::causal::{Actor, Causality, Cell, Dot, KeepSiblings, Standing, VersionVector};
use kvorum::script::torture::FaultProfile;
use kvorum::sim::OwnParts;

use super::super::vectors::Vector;
use crate::{Object, Part, Stage, Value, Wrong, call};

pub(crate) const PART: Part = Part {
    name: "A five-node cluster with your cells never loses or resurrects a write",
    ordeal: FaultProfile {
        settings: "",
        steps: 40,
        kills: true,
        cuts: true,
        loss: true,
        clocks: false,
        moves: false,
    },
    then: &[],
    cases: 4,
    made: |stage| {
        Arc::new(Cells(Arc::new(Twins {
            stage: stage.clone(),
            known: Mutex::default(),
        })))
    },
};

#[derive(Debug)]
struct Cells(Arc<Twins>);

impl OwnParts for Cells {
    fn causality(&self) -> Option<Arc<dyn Causality>> {
        let twins: Arc<Twins> = Arc::clone(&self.0);
        Some(twins)
    }
}

#[derive(Debug)]
struct Twins {
    stage: Stage,
    known: Mutex<Known>,
}

/// Identifies a state of an engine cell by the replica's own actor id, its version vector and the dots of its live
/// versions.
type State = (Option<Actor>, String, Vec<Dot>);

fn state_key(own: Option<Actor>, standing: &Standing) -> State {
    (own, standing.seen.to_string(), standing.live.clone())
}

fn standing_of(cell: &Cell) -> Standing {
    Standing {
        seen: cell.seen().clone(),
        live: cell.live().dots().collect(),
    }
}

/// An immutable instance of the learner's cell that mirrors one state of an engine cell.
#[derive(Debug)]
struct Twin {
    server: String,
    cell: Object,
    /// Dots that a client saw without their predecessors, because it knew only of its own write. The learner's
    /// version vectors can't represent such gaps.
    alone: VersionVector,
}

/// The twins created so far, and the mapping between the engine's ids and the names that the learner's cells use.
#[derive(Debug, Default)]
struct Known {
    twins: BTreeMap<State, Arc<Twin>>,
    /// A cache of sync results, keyed by the states of the two cells.
    met: BTreeMap<(State, State), Standing>,
    servers: BTreeMap<String, Actor>,
    /// The highest write counter that each server has used for any key.
    taken: BTreeMap<Actor, u64>,
    /// The unique placeholder value assigned to each write.
    values: BTreeMap<Dot, String>,
    /// The number of placeholder names given to replicas that haven't coordinated a write.
    copies: u32,
}

impl Known {
    fn find_twin(&self, cell: &Cell) -> Option<Arc<Twin>> {
        let twin = self
            .twins
            .get(&state_key(cell.local_actor(), &standing_of(cell)));
        twin.cloned()
    }

    /// Returns the server name for an actor. A node becomes a new actor after each restart, and after it has purged a
    /// key.
    fn server_name(&mut self, actor: Actor) -> String {
        let name = match Actor::new(actor.node, 1) == actor {
            true => actor.node.to_string(),
            false => actor.to_string(),
        };
        self.servers.insert(name.clone(), actor);
        name
    }

    fn next_copy_name(&mut self) -> String {
        self.copies += 1;
        format!("copy{}", self.copies)
    }

    /// Returns the placeholder value for a write, which is a base-26 number: `a` to `z`, then `ba`.
    fn placeholder_value(&mut self, dot: Dot) -> String {
        let mut left = self.values.len();
        let value = self.values.entry(dot).or_insert_with(|| {
            let mut letters = Vec::new();
            loop {
                letters.insert(0, char::from(b'a' + (left % 26) as u8));
                left /= 26;
                if left == 0 {
                    return letters.into_iter().collect();
                }
            }
        });
        value.clone()
    }

    fn translate_vector(&mut self, seen: &VersionVector) -> Vector {
        let counters = seen.counters();
        Vector(
            counters
                .map(|(actor, count)| (self.server_name(actor), count))
                .collect(),
        )
    }

    fn read_values(&self, answer: &Value) -> Result<Vec<Dot>, Wrong> {
        let values = answer.texts();
        let values = values.ok_or_else(|| {
            Wrong::rule("A node called `values`, which must return a list of strings.")
        })?;
        let dot = |value: &str| {
            let mut known = self.values.iter();
            let known = known.find(|(_, known)| *known == value);
            let dot = known.map(|(dot, _)| *dot);
            dot.ok_or_else(|| Wrong::rule(format!("\"{value}\" was never written.")))
        };
        values.into_iter().map(dot).collect()
    }

    fn read_context(&self, answer: &Value) -> Result<VersionVector, Wrong> {
        let context = Vector::from_value(answer);
        let context = context.ok_or_else(|| {
            Wrong::rule("A node called `context`, which must return a map from server names to positive counts.")
        })?;
        let mut seen = VersionVector::default();
        for (server, count) in context.0 {
            let actor = self.servers.get(&server).copied();
            let taken = actor.and_then(|actor| self.taken.get(&actor)).copied();
            let taken = taken.unwrap_or(0);
            let actor = actor.filter(|_| count <= taken).ok_or_else(|| {
                Wrong::rule(format!(
                    "The count for {server} is too high. That server has accepted at most {taken} writes so far."
                ))
            })?;
            (1..=count).for_each(|counter| seen.see(Dot { actor, counter }));
        }
        Ok(seen)
    }
}

impl Twins {
    /// Registers a new twin and returns its state. The twin decides which of the candidate dots in `may` survive, and
    /// its context is merged into `seen`. Returns `None` after the run has been stopped.
    fn register_twin(
        &self,
        known: &mut Known,
        own: Option<Actor>,
        twin: Twin,
        (mut seen, may): (VersionVector, BTreeSet<Dot>),
    ) -> Option<Standing> {
        let values = |answer: &Value| known.read_values(answer);
        let values = twin.cell.call_read_only(call!("values"), values)?;
        let context = |answer: &Value| known.read_context(answer);
        seen.join(&twin.cell.call_read_only(call!("context"), context)?);
        seen.join(&twin.alone);
        let stands = |dot: &Dot| values.contains(dot) && !twin.alone.covers(*dot);
        let live: Vec<Dot> = may.into_iter().filter(stands).collect();
        live.iter().for_each(|dot| seen.see(*dot));
        let standing = Standing { seen, live };
        let twins = known.twins.entry(state_key(own, &standing));
        twins.or_insert_with(|| Arc::new(twin));
        Some(standing)
    }

    /// Records a diagnostic if the learner's cell diverges from the engine's, because that is the root cause of any
    /// violation that a checker finds later.
    fn check_against_engine(
        &self,
        known: &mut Known,
        after: &str,
        [got, right]: [&Standing; 2],
        cells: &[&Cell],
    ) {
        if got == right {
            return;
        }
        self.stage.record_diagnostic(|| {
            let value = |dot: &Dot| {
                let version = cells.iter().find_map(|cell| cell.live().get(*dot));
                match version.map(|version| version.value.as_ref()) {
                    Some(Some(value)) => String::from_utf8_lossy(value).into_owned(),
                    Some(None) => "a tombstone".to_owned(),
                    None => "the new value".to_owned(),
                }
            };
            let gone = right.live.iter().find(|dot| !got.live.contains(dot));
            let stays = got.live.iter().find(|dot| !right.live.contains(dot));
            let what = match (gone, stays) {
                (Some(dot), _) => format!(
                    "{} was dropped even though no writer had seen it",
                    value(dot)
                ),
                (None, Some(dot)) => {
                    format!("{} was kept even though it had been replaced", value(dot))
                }
                (None, None) => format!(
                    "the context was {} instead of {}",
                    known.translate_vector(&got.seen),
                    known.translate_vector(&right.seen)
                ),
            };
            format!("The first error occurred after {after}, when {what}.")
        });
    }

    fn put(&self, cell: &Cell, dot: Dot, context: &VersionVector) -> Option<Standing> {
        let known = &mut *self.known.lock().unwrap_or_else(PoisonError::into_inner);
        let server = known.server_name(dot.actor);
        let taken = known.taken.entry(dot.actor).or_default();
        *taken = dot.counter.max(*taken);
        let twin = known.find_twin(cell);
        let mut alone = twin
            .as_ref()
            .map_or_else(VersionVector::default, |twin| twin.alone.clone());
        context.dots_after_gaps().for_each(|dot| alone.see(dot));
        let mut steps = match twin {
            Some(twin) if twin.server == server => twin.cell.history(),
            Some(twin) => vec![
                call!("new", server.as_str()),
                call!("sync", twin.cell.to_argument()),
            ],
            None => vec![call!("new", server.as_str())],
        };
        steps.push(call!(
            "put",
            known.placeholder_value(dot),
            &known.translate_vector(context)
        ));
        let twin = Twin {
            cell: self.stage.create_object(steps),
            server,
            alone,
        };
        let Standing { mut seen, live } = standing_of(cell);
        seen.see(dot);
        let may = live.into_iter().chain([dot]).collect();
        let got = self.register_twin(known, Some(dot.actor), twin, (seen, may))?;
        let right = KeepSiblings.update(cell, dot, context);
        let after = format!("a write through {}", dot.actor.node);
        self.check_against_engine(known, &after, [&got, &right], &[cell]);
        Some(got)
    }

    fn sync_cells(&self, cell: &Cell, other: &Cell) -> Option<Standing> {
        let known = &mut *self.known.lock().unwrap_or_else(PoisonError::into_inner);
        let [ours, theirs] = [cell, other].map(standing_of);
        if ours == theirs || other.is_empty() {
            return Some(ours);
        }
        let meeting = (
            state_key(cell.local_actor(), &ours),
            state_key(other.local_actor(), &theirs),
        );
        if let Some(standing) = known.met.get(&meeting) {
            return Some(standing.clone());
        }
        let twin = known.find_twin(cell);
        let (server, mut steps, mut alone) = match &twin {
            Some(twin) => (twin.server.clone(), twin.cell.history(), twin.alone.clone()),
            None => {
                let server = known.next_copy_name();
                let steps = vec![call!("new", server.as_str())];
                (server, steps, VersionVector::default())
            }
        };
        let from = known.find_twin(other)?;
        alone.join(&from.alone);
        // Both twins have the same server name when a server's own state returns through other replicas. Sync through
        // an intermediate copy with a different name.
        let from = match from.server == server {
            true => {
                let setup_steps = vec![
                    call!("new", known.next_copy_name()),
                    call!("sync", from.cell.to_argument()),
                ];
                self.stage.create_object(setup_steps).to_argument()
            }
            false => from.cell.to_argument(),
        };
        steps.push(call!("sync", from));
        let twin = Twin {
            cell: self.stage.create_object(steps),
            server,
            alone,
        };
        let may = ours.live.iter().chain(&theirs.live).copied().collect();
        let got = self.register_twin(known, cell.local_actor(), twin, (ours.seen, may))?;
        let right = KeepSiblings.sync(cell, other);
        self.check_against_engine(known, "a sync", [&got, &right], &[cell, other]);
        known.met.insert(meeting, got.clone());
        Some(got)
    }
}

impl Causality for Twins {
    fn update(&self, cell: &Cell, dot: Dot, context: &VersionVector) -> Standing {
        let standing = self.put(cell, dot, context);
        standing.unwrap_or_else(|| KeepSiblings.update(cell, dot, context))
    }

    fn sync(&self, cell: &Cell, other: &Cell) -> Standing {
        let standing = self.sync_cells(cell, other);
        standing.unwrap_or_else(|| KeepSiblings.sync(cell, other))
    }
}
