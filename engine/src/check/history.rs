//! What clients asked, and what they were told.
//!
//! In go calls and answers as a driver sees them; out comes a list that the checkers judge and a picture
//! draws. Invariant: its events, calls and ends, stand in one order. Virtual time often stands still between
//! an answer and the next call, so that time alone would make two requests overlap that did not.

use core::fmt;
use std::collections::BTreeSet;

use bytes::Bytes;

use crate::base::hash::hash64_with;
use crate::base::limits::{HISTORY_BYTES_MAX, HISTORY_OPERATIONS_MAX};
use crate::base::time::Mono;
use crate::causal::{Context, Dot, VersionVector};
use crate::crdt::Change;
use crate::node::{self, Answer, Condition, Edit, Level, TableId};
use crate::{Code, NodeId, Result};

/// So that which keys are left out has nothing to do with who owns them.
const SAMPLE_SEED: u64 = 0x5eed;
/// What one counter or single dot of a context takes in memory, bytes, roughly.
const DOT_BYTES: usize = 48;

/// What a client asked.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Asked {
    /// To read.
    Get,
    /// To write a value over what it had seen.
    Put {
        /// The value.
        value: Bytes,
        /// What it had seen.
        context: Context,
    },
    /// To delete what it had seen, or, with no context, whatever stood there.
    Delete {
        /// What it had seen.
        context: Option<Context>,
    },
    /// To change a replicated data type.
    Update(Change),
    /// To change a register, where all conditions hold.
    Cas {
        /// What must hold.
        conditions: Vec<Condition>,
        /// The change.
        edit: Edit,
    },
}

/// What a client was told.
#[derive(Clone, Debug, PartialEq, Eq)]
#[expect(
    clippy::large_enum_variant,
    reason = "most requests of a run succeed, and a box would cost each of them an allocation"
)]
pub enum Outcome {
    /// Nothing yet.
    Open,
    /// Success.
    Done(Answer),
    /// An error. Whether a write took effect all the same, [`Operation::effect`] says.
    Failed(Code),
}

/// Which replicas R or W was counted over: what the answer promises.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Promise {
    /// Over the owners of the key alone: where R + W > N the two sets meet.
    #[default]
    Strict,
    /// Stand-ins and their hints counted too (Dynamo 2007, section 4.6): the write reaches the owners later,
    /// and a read meanwhile may miss it.
    Sloppy,
    /// Nothing durable is promised.
    None,
}

/// Whether what was asked has happened.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Effect {
    /// It has: the client was told so.
    Certain,
    /// It has or will, or never: the client cannot know.
    Unknown,
    /// It has not, and never will.
    Never,
}

/// One request of one client.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Operation {
    /// Who asked, from 1: a client asks one thing after the other. 0 where nobody says.
    pub client: u32,
    /// The session that the request belongs to, if any.
    pub session: Option<u32>,
    /// The node that took it.
    pub via: NodeId,
    /// The full key.
    pub key: Bytes,
    /// What was asked.
    pub asked: Asked,
    /// The idempotency key of a write.
    pub token: Option<u64>,
    /// The level that was asked for.
    pub level: Level,
    /// R or W.
    pub quorum: usize,
    /// Whether what is written expires: it then goes as a deleted value does, by itself.
    pub expires: bool,
    /// What R or W was counted over.
    pub promise: Promise,
    /// When it was asked.
    pub called: Mono,
    /// When it was answered.
    pub ended: Option<Mono>,
    /// What was told.
    pub outcome: Outcome,
}

impl Operation {
    /// True for what changes the key.
    #[must_use]
    pub fn writes(&self) -> bool {
        !matches!(self.asked, Asked::Get)
    }

    /// The answer, where there is one.
    #[must_use]
    pub fn answer(&self) -> Option<&Answer> {
        match &self.outcome {
            Outcome::Done(answer) => Some(answer),
            Outcome::Open | Outcome::Failed(_) => None,
        }
    }

    /// The dot of a write that was acknowledged.
    #[must_use]
    pub fn dot(&self) -> Option<Dot> {
        self.answer().and_then(|answer| answer.dot)
    }

    /// What a write supersedes, as far as its client knows: its context or, of a delete without one, what
    /// its answer says that it read.
    #[must_use]
    pub fn supersedes(&self) -> Option<&VersionVector> {
        match &self.asked {
            Asked::Get | Asked::Update(_) | Asked::Cas { .. } => None,
            Asked::Put { context, .. }
            | Asked::Delete {
                context: Some(context),
            } => Some(&context.seen),
            Asked::Delete { context: None } => self.answer().map(|answer| &answer.context.seen),
        }
    }

    /// Whether what was asked has happened. Only codes after which nothing has been sent say never; all
    /// others leave it open, also where the store would know better.
    #[must_use]
    pub fn effect(&self) -> Effect {
        match &self.outcome {
            Outcome::Done(_) => Effect::Certain,
            Outcome::Open => Effect::Unknown,
            Outcome::Failed(
                Code::Unavailable
                | Code::Conflict
                | Code::TooLarge
                | Code::InvalidArgument
                | Code::Overloaded,
            ) => Effect::Never,
            Outcome::Failed(_) => Effect::Unknown,
        }
    }

    fn bytes(&self) -> usize {
        let asked = match &self.asked {
            Asked::Get | Asked::Delete { context: None } => 0,
            Asked::Put { value, context } => value.len().saturating_add(context_bytes(context)),
            Asked::Delete {
                context: Some(context),
            } => context_bytes(context),
            Asked::Update(change) => change.bytes(),
            Asked::Cas { conditions, edit } => cas_bytes(conditions, edit),
        };
        size_of::<Self>()
            .saturating_add(self.key.len())
            .saturating_add(asked)
            .saturating_add(self.answer().map_or(0, answer_bytes))
    }
}

/// Leaves out of a list what is not kept.
fn keep<T>(list: &mut Vec<T>, kept: &[bool]) {
    let mut kept = kept.iter();
    list.retain(|_| kept.next().copied().unwrap_or_default());
}

fn cas_bytes(conditions: &[Condition], edit: &Edit) -> usize {
    let compared = conditions.iter().map(|condition| match condition {
        Condition::Value(value) => value.len(),
        Condition::Absent | Condition::Exists | Condition::Version(_) => 0,
    });
    let put = match edit {
        Edit::Put(value) => value.len(),
        Edit::Delete | Edit::Add(_) => 0,
    };
    compared.fold(put, usize::saturating_add)
}

fn context_bytes(context: &Context) -> usize {
    let seen = context.seen.len().saturating_mul(DOT_BYTES);
    seen.saturating_add(context.counted.len())
}

fn answer_bytes(answer: &Answer) -> usize {
    let values = answer.values.iter().map(Bytes::len);
    values.fold(context_bytes(&answer.context), usize::saturating_add)
}

/// A place in the one order of a history's events: by time and, at one time, as recorded.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Moment {
    /// The time.
    pub at: Mono,
    event: u64,
}

/// Which end of a request an event is.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Edge {
    /// It was asked.
    Call,
    /// It was answered.
    Return,
}

/// A call or an end.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct HistoryEvent {
    /// When.
    pub moment: Moment,
    /// The operation's place.
    pub place: usize,
    /// Which of the two.
    pub edge: Edge,
}

/// Every request of a run, in the order of asking.
///
/// A run may be longer than its record: past [`HISTORY_OPERATIONS_MAX`] or [`HISTORY_BYTES_MAX`] half of the keys, by
/// their hash, are left out with all their requests, and as often again as it takes. Every check judges keys one by
/// one, so what it says of the others stands.
#[derive(Clone, Debug, Default)]
pub struct History {
    operations: Vec<Operation>,
    /// For each operation the numbers of its two events.
    events: Vec<(u64, u64)>,
    /// For each operation its number among all that were opened.
    numbers: Vec<usize>,
    opened: usize,
    recorded: u64,
    bytes: usize,
    /// How often half of the keys were left out.
    halvings: u32,
    /// The call events of the writes whose coordinator crashed before it answered.
    orphaned: BTreeSet<u64>,
}

/// What of a run its history has left out.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LeftOut {
    /// Requests of the keys that are not judged.
    pub requests: usize,
    /// How often half of the keys were left out.
    pub halvings: u32,
}

impl fmt::Display for LeftOut {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "only the requests of about one key in {} were checked: the other {} requests did not fit in this run's \
             history",
            1_u64 << self.halvings.min(63),
            self.requests
        )
    }
}

/// An operation by its place.
impl core::ops::Index<usize> for History {
    type Output = Operation;

    fn index(&self, place: usize) -> &Operation {
        &self.operations[place]
    }
}

impl History {
    /// The requests so far, without those of keys that are [left out](Self::left_out).
    #[must_use]
    pub fn operations(&self) -> &[Operation] {
        &self.operations
    }

    /// What found no room; none where all requests are here.
    #[must_use]
    pub fn left_out(&self) -> Option<LeftOut> {
        (self.halvings > 0).then(|| LeftOut {
            requests: self.opened - self.operations.len(),
            halvings: self.halvings,
        })
    }

    /// Whether the requests of a full key are here.
    #[must_use]
    pub fn keeps(&self, key: &[u8]) -> bool {
        hash64_with(SAMPLE_SEED, key).leading_zeros() >= self.halvings
    }

    /// The part of it that is about one table's keys, with the places that its operations have here.
    #[must_use]
    pub fn of_table(&self, id: TableId) -> (Self, Vec<usize>) {
        let mut places = Vec::new();
        let mut part = Self {
            halvings: self.halvings,
            orphaned: self.orphaned.clone(),
            ..Self::default()
        };
        for (place, operation) in self.operations.iter().enumerate() {
            if operation.key.first() == Some(&id) {
                part.operations.push(operation.clone());
                part.events.push(self.events[place]);
                places.push(place);
            }
        }
        (part, places)
    }

    /// Records a request, and returns its number for [`History::close`]. It may have ended already. As long as nothing
    /// is left out the number is its place among [`History::operations`].
    ///
    /// # Errors
    /// None: a history that is full leaves keys out.
    pub fn open(&mut self, operation: Operation) -> Result<usize> {
        let number = self.opened;
        self.opened += 1;
        let bytes = operation.bytes();
        while self.keeps(&operation.key)
            && (self.operations.len() >= HISTORY_OPERATIONS_MAX
                || self.bytes.saturating_add(bytes) > HISTORY_BYTES_MAX)
        {
            self.leave_half_out();
        }
        if self.keeps(&operation.key) {
            self.bytes = self.bytes.saturating_add(bytes);
            self.events.push((self.recorded, self.recorded + 1));
            self.numbers.push(number);
            self.operations.push(operation);
        }
        self.recorded += 2;
        Ok(number)
    }

    fn leave_half_out(&mut self) {
        self.halvings += 1;
        let kept: Vec<bool> = self
            .operations
            .iter()
            .map(|operation| self.keeps(&operation.key))
            .collect();
        keep(&mut self.operations, &kept);
        keep(&mut self.events, &kept);
        keep(&mut self.numbers, &kept);
        let calls = self.events.iter().map(|(call, _)| *call);
        self.orphaned = calls.filter(|call| self.orphaned.contains(call)).collect();
        self.bytes = self.operations.iter().map(Operation::bytes).sum();
    }

    /// Records how the request of a number ended. Past [`HISTORY_BYTES_MAX`] the next [`History::open`] makes room: the
    /// overrun is at most the answers of what is open.
    pub fn close(&mut self, number: usize, at: Mono, result: &Result<Answer>) {
        if let Some(place) = self.place_of(number)
            && let Some(operation) = self.operations.get_mut(place)
        {
            operation.ended = Some(at);
            if let (Ok(answer), Promise::Strict) = (result, operation.promise)
                && answer.promise == node::Promise::Sloppy
            {
                operation.promise = Promise::Sloppy;
            }
            operation.outcome = match result {
                Ok(answer) => Outcome::Done(answer.clone()),
                Err(error) => Outcome::Failed(error.code()),
            };
            let answer = operation.answer().map_or(0, answer_bytes);
            self.bytes = self.bytes.saturating_add(answer);
            self.events[place].1 = self.recorded;
            self.recorded += 1;
        }
    }

    fn place_of(&self, number: usize) -> Option<usize> {
        match self.halvings {
            0 => Some(number),
            _ => self.numbers.binary_search(&number).ok(),
        }
    }

    /// Records that the coordinator of the request with this number crashed before it answered.
    pub(crate) fn mark_lost_coordinator(&mut self, number: usize) {
        if let Some(place) = self.place_of(number) {
            self.orphaned.insert(self.events[place].0);
        }
    }

    /// Whether an operation ended because its coordinator crashed.
    pub(super) fn lost_coordinator(&self, place: usize) -> bool {
        self.orphaned.contains(&self.events[place].0)
    }

    /// When an operation was asked; `place` is one that [`History::open`] returned.
    #[must_use]
    pub fn called(&self, place: usize) -> Moment {
        Moment {
            at: self.operations[place].called,
            event: self.events[place].0,
        }
    }

    /// When an operation ended, never before it was asked.
    #[must_use]
    pub fn ended(&self, place: usize) -> Option<Moment> {
        let operation = &self.operations[place];
        operation.ended.map(|ended| Moment {
            at: ended.max(operation.called),
            event: self.events[place].1,
        })
    }

    /// Whether the first operation had ended when the second was asked.
    #[must_use]
    pub fn precedes(&self, first: usize, second: usize) -> bool {
        self.ended(first)
            .is_some_and(|ended| ended < self.called(second))
    }

    /// Every call and every end, in their order.
    #[must_use]
    pub fn events(&self) -> Vec<HistoryEvent> {
        let places = 0..self.operations.len();
        let edges = places.flat_map(|place| {
            let call = (Some(self.called(place)), Edge::Call);
            [call, (self.ended(place), Edge::Return)]
                .into_iter()
                .filter_map(move |(moment, edge)| {
                    moment.map(|moment| HistoryEvent {
                        moment,
                        place,
                        edge,
                    })
                })
        });
        let mut events: Vec<HistoryEvent> = edges.collect();
        events.sort_unstable();
        events
    }
}
