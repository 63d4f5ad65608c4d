//! `RENAME`, `RENAMENX` and `SMOVE` between two registers of a `cas` table, with two-phase commit.
//!
//! 1. The node creates a commit record, which is a register that clients can't name. The move is now pending.
//! 2. It locks both registers in name order. A lock keeps the register's keys and points to the record.
//! 3. It commits with one compare-and-set, which stores the destination's new value in the record.
//! 4. It replaces each lock with the register's new value, and then it deletes the record.
//!
//! As in Percolator (Peng and Dabek 2010), any command that finds a lock can finish the move, so a crash neither loses
//! nor duplicates data. If the move stays pending for too long, that command aborts it by deleting the record.
//! A record that its move failed to delete is removed later by [`sweep_move_records`].
//!
//! Record names are reused, but a register's versions never are. A move whose record was created at version `v` is
//! pending at `v` and committed at `v + 1`. In any other state, the move was aborted or has no locks left.

mod sweep;

use core::cell::{Cell, RefCell};
use core::time::Duration;
use std::collections::BTreeSet;

use bytes::Bytes;
use kvorum::base::codec::{Reader, put_slice, put_varint};
use kvorum::base::limits::KEY_BYTES_MAX;
use kvorum::base::rng::Rng;
use kvorum::base::time::Mono;
use kvorum::node::{Answer, Condition, Edit, RequestKind};
use kvorum::ring::slot;
use kvorum::{Error, Result};
use tokio::sync::Mutex;

use super::{SharedCommandState, table};
use crate::commands::CommandCall;
use crate::driver::LiveNode;
use crate::keys::{KeyGroup, LOCK_PREFIX, SetMembers};
use crate::resp::Resp;
pub(super) use sweep::sweep_move_records;

/// A key that starts with this hash tag is stored in the register `{move}`, so longer names are free for records.
const RECORD_TAG: &str = "{move}";
/// The number of record names that a node picks from at first. The range doubles after each collision.
const RECORD_NAMES: u64 = 64;
/// The value of a record whose move is pending.
const PENDING: &[u8] = b"pending";
/// The number of mutexes that the keys of a node's moves are hashed to.
const STRIPES: usize = 1 << 10;
/// The shortest pause between two reads of a pending record.
const PAUSE_MIN: Duration = Duration::from_millis(1);
/// The longest pause between two reads of a pending record.
const PAUSE_MAX: Duration = Duration::from_millis(16);

/// The moves that this node coordinates.
#[derive(Debug)]
pub(super) struct ActiveKeyMoves {
    running: Cell<usize>,
    rng: RefCell<Rng>,
    /// The names of the records that belong to running moves.
    reserved: RefCell<BTreeSet<Bytes>>,
    /// Moves on the same register take turns here, which is much cheaper than competing for its lock.
    stripes: Vec<Mutex<()>>,
}

impl ActiveKeyMoves {
    pub(super) fn new(node: &LiveNode) -> Self {
        Self {
            running: Cell::new(0),
            rng: Rng::from_seed(node.now().wall.0).into(),
            reserved: RefCell::default(),
            stripes: (0..STRIPES).map(|_| Mutex::new(())).collect(),
        }
    }

    pub(super) fn is_any_running(&self) -> bool {
        self.running.get() > 0
    }
}

/// Keeps the sweep away from a record until it is dropped.
struct RecordReservation<'a>(&'a ActiveKeyMoves, Bytes);

impl Drop for RecordReservation<'_> {
    fn drop(&mut self) {
        self.0.reserved.borrow_mut().remove(&self.1);
    }
}

/// Returns whether a register is a commit record, which holds no keys.
pub(super) fn is_commit_record(node: &LiveNode, name: &[u8]) -> bool {
    table::register_name(node, name) != name
}

/// A commit record, with the version at which its move is pending.
#[derive(Clone, Debug)]
struct CommitRecord {
    name: Bytes,
    version: u64,
}

impl CommitRecord {
    async fn create(
        shared: &SharedCommandState,
        until: Mono,
    ) -> Result<(Self, RecordReservation<'_>)> {
        let (node, mut names) = (&shared.node, RECORD_NAMES);
        loop {
            let number = shared.moves.rng.borrow_mut().below(names);
            let name = Bytes::from(format!("{RECORD_TAG}{}:{number}", node.id.0));
            if shared.moves.reserved.borrow_mut().insert(name.clone()) {
                let reservation = RecordReservation(&shared.moves, name.clone());
                match compare_and_swap(node, &name, 0, Some(PENDING.into()), None, until).await {
                    Ok(version) => return Ok((Self { name, version }, reservation)),
                    Err(Error::Conflict { .. }) => {}
                    Err(why) => return Err(why),
                }
            }
            names = names.saturating_mul(2);
        }
    }

    /// Encodes a committed record: the names of both registers, and then the destination's new value.
    fn encode_committed(names: &[Bytes; 2], value: &[u8]) -> Bytes {
        let mut out = Vec::new();
        for name in names {
            put_slice(&mut out, name);
        }
        out.extend_from_slice(value);
        out.into()
    }

    fn decode_committed(stored: &Bytes) -> Result<([Bytes; 2], Bytes)> {
        let mut input = Reader::new(stored);
        let names = [input.slice(KEY_BYTES_MAX)?, input.slice(KEY_BYTES_MAX)?];
        Ok((
            names.map(|name| stored.slice_ref(name)),
            stored.slice_ref(input.rest()),
        ))
    }

    /// Returns the destination's new value if the move committed. A move that is pending at `abort_at` is aborted.
    async fn await_outcome_or_abort(
        &self,
        node: &LiveNode,
        abort_at: Mono,
        until: Mono,
    ) -> Result<Option<Bytes>> {
        let mut pause = PAUSE_MIN;
        loop {
            let seen = table::read_register(node, &self.name, until).await?;
            if seen.version != self.version {
                let committed = seen
                    .values
                    .first()
                    .filter(|_| seen.version == self.version + 1);
                return committed
                    .map(|stored| Ok(Self::decode_committed(stored)?.1))
                    .transpose();
            }
            if node.now().mono < abort_at {
                node.sleep(pause).await;
                pause = PAUSE_MAX.min(pause * 2);
            } else {
                none_if_retryable(
                    compare_and_swap(node, &self.name, self.version, None, None, until).await,
                )?;
            }
        }
    }
}

/// What a committed move does to a locked register.
#[derive(Debug)]
enum MoveEffect {
    /// The register gets the value in the record.
    Receive,
    RemoveKey(Bytes),
    /// The set loses the member at this position. A position keeps the lock small even if the member is large.
    RemoveMember(Bytes, usize),
}

/// The value of a locked register.
#[derive(Debug)]
struct MoveLock {
    record: CommitRecord,
    effect: MoveEffect,
    /// The encoded keys that the register had when it was locked.
    before: Bytes,
}

impl MoveLock {
    fn encode(&self) -> Bytes {
        let mut out = LOCK_PREFIX.to_vec();
        put_slice(&mut out, &self.record.name);
        put_varint(&mut out, self.record.version);
        let (kind, key) = match &self.effect {
            MoveEffect::Receive => (0, &[][..]),
            MoveEffect::RemoveKey(key) => (1, &key[..]),
            MoveEffect::RemoveMember(key, position) => (2 + *position as u64, &key[..]),
        };
        put_varint(&mut out, kind);
        put_slice(&mut out, key);
        out.extend_from_slice(&self.before);
        out.into()
    }

    fn decode(stored: &Bytes) -> Result<Self> {
        let mut input = Reader::new(&stored[LOCK_PREFIX.len()..]);
        let name = stored.slice_ref(input.slice(KEY_BYTES_MAX)?);
        let (version, kind) = (input.varint()?, input.varint()?);
        let key = stored.slice_ref(input.slice(KEY_BYTES_MAX)?);
        Ok(Self {
            record: CommitRecord { name, version },
            effect: match kind {
                0 => MoveEffect::Receive,
                1 => MoveEffect::RemoveKey(key),
                _ => MoveEffect::RemoveMember(key, (kind - 2) as usize),
            },
            before: stored.slice_ref(input.rest()),
        })
    }

    /// Replaces the lock, which is at `version`, with the result of the move. After `Ok`, the lock is gone.
    async fn release(
        &self,
        node: &LiveNode,
        name: &Bytes,
        version: u64,
        outcome: Option<&Bytes>,
        until: Mono,
    ) -> Result<()> {
        let stored = match (&self.effect, outcome) {
            (MoveEffect::Receive, Some(value)) => value,
            _ => &self.before,
        };
        let mut keys = KeyGroup::decode(name, core::slice::from_ref(stored), node.now())?;
        match (&self.effect, outcome) {
            (MoveEffect::Receive, _) | (_, None) => {}
            (MoveEffect::RemoveKey(key), _) => drop(keys.entries.remove(key)),
            (MoveEffect::RemoveMember(key, position), _) => {
                let remove = |all: &mut SetMembers| {
                    let member = all.iter().nth(*position).cloned();
                    member.map(|member| all.remove(&member))
                };
                keys.edit_collection(key, remove)
                    .map_err(|_| Error::corruption("the source of an SMOVE is not a set"))?;
            }
        }
        loop {
            match compare_and_swap(
                node,
                name,
                version,
                keys.encode(name),
                keys.longest_ttl(),
                until,
            )
            .await
            {
                Ok(_) | Err(Error::Conflict { .. }) => return Ok(()),
                Err(Error::Ambiguous { .. }) => {}
                Err(why) => return Err(why),
            }
        }
    }
}

/// Sets or deletes a register that is at `version`, and returns its new version.
pub(super) async fn compare_and_swap(
    node: &LiveNode,
    name: &[u8],
    version: u64,
    value: Option<Bytes>,
    ttl: Option<Duration>,
    until: Mono,
) -> Result<u64> {
    let change = RequestKind::Cas {
        conditions: vec![Condition::Version(version)],
        edit: value.map_or(Edit::Delete, Edit::Put),
    };
    Ok(table::submit_request(node, name, change, ttl, until)
        .await?
        .version)
}

/// Turns a lost race or an unknown result into `None`. Use it only for a write that is safe to try again.
pub(super) fn none_if_retryable<T>(result: Result<T>) -> Result<Option<T>> {
    match result {
        Err(Error::Conflict { .. } | Error::Ambiguous { .. }) => Ok(None),
        result => result.map(Some),
    }
}

pub(super) fn is_locked(values: &[Bytes]) -> bool {
    matches!(values, [stored] if stored.starts_with(LOCK_PREFIX))
}

/// Starts to read a register. If the register is locked, the read first finishes or aborts the move.
pub(super) fn read_unlocked<'a>(
    node: &'a LiveNode,
    name: &'a Bytes,
    until: Mono,
) -> impl Future<Output = Result<Answer>> {
    let first = table::read_register(node, name, until);
    async move {
        let mut seen = first.await?;
        while is_locked(&seen.values) {
            let (lock, now) = (MoveLock::decode(&seen.values[0])?, node.now().mono);
            // Wait for the move for only half of the remaining time. If its coordinator has crashed, this command still
            // has time to run.
            let abort_at = now.after(until.since(now) / 2);
            let outcome = lock
                .record
                .await_outcome_or_abort(node, abort_at, until)
                .await?;
            lock.release(node, name, seen.version, outcome.as_ref(), until)
                .await?;
            seen = table::read_register(node, name, until).await?;
        }
        Ok(seen)
    }
}

/// Runs a command that moves data from its first key to its second key, which is in another register.
pub(super) async fn execute_move(shared: &SharedCommandState, call: &CommandCall) -> Result<Resp> {
    let (running, until) = (&shared.moves.running, table::command_deadline(&shared.node));
    let stripes: BTreeSet<_> = call.keys().map(|key| slot(key) % STRIPES).collect();
    let mut turns = Vec::new();
    for stripe in stripes {
        turns.push(shared.moves.stripes[stripe].lock().await);
    }
    running.set(running.get() + 1);
    let result = loop {
        if let Some(result) = try_move(shared, call, until).await.transpose() {
            break result;
        }
    };
    running.set(running.get() - 1);
    result
}

/// Returns `None` if the move was aborted and can be tried again.
async fn try_move(
    shared: &SharedCommandState,
    call: &CommandCall,
    until: Mono,
) -> Result<Option<Resp>> {
    let node = &shared.node;
    let name_of = |key: &Bytes| key.slice_ref(table::register_name(node, key));
    let mut names = [name_of(&call.words[1]), name_of(&call.words[2])];
    names.sort();

    // A command that changes nothing takes no locks, because a lock would abort transactions that watch the keys.
    // Its reply is valid only if a second read shows that both registers had these values at the same time.
    let (versions, keys) = read_both_registers(node, &names, until).await?;
    if let (reply, None) = compute_move(node, call, keys)
        && read_both_registers(node, &names, until).await?.0 == versions
    {
        return Ok(Some(reply));
    }

    let Some((record, _reservation)) =
        none_if_retryable(CommitRecord::create(shared, until).await)?
    else {
        return Ok(None);
    };
    let mut held = Vec::new();
    let prepared = lock_and_compute_move(node, call, &names, &record, &mut held, until).await;
    // The remaining steps get their own time limits, so that a slow move still releases its locks.
    let (result, value) = match none_if_retryable(prepared) {
        Ok(Some(Some((reply, value)))) => (Ok(Some(reply)), value),
        other => (other.map(|_| None), None),
    };
    let commit = compare_and_swap(
        node,
        &record.name,
        record.version,
        value
            .as_ref()
            .map(|value| CommitRecord::encode_committed(&names, value)),
        None,
        table::command_deadline(node),
    )
    .await;
    let (result, outcome) = match commit {
        Ok(_) => (result, value),
        Err(_) if value.is_none() => (result, None),
        Err(Error::Conflict { .. }) => (Ok(None), None),
        Err(why) => match record
            .await_outcome_or_abort(node, node.now().mono, table::command_deadline(node))
            .await
        {
            Ok(Some(value)) => (result, Some(value)),
            Ok(None) => (none_if_retryable(Err(why)), None),
            Err(_) => return Err(why),
        },
    };

    // The outcome is final. If a step below fails, the next command that finds the lock releases it.
    let until = table::command_deadline(node);
    let mut is_released = true;
    for (name, version, lock) in held {
        is_released &= lock
            .release(node, name, version, outcome.as_ref(), until)
            .await
            .is_ok();
    }
    if is_released && outcome.is_some() {
        drop(compare_and_swap(node, &record.name, record.version + 1, None, None, until).await);
    }
    result
}

/// Reads the versions and the keys of both registers, without locking them.
async fn read_both_registers(
    node: &LiveNode,
    names: &[Bytes; 2],
    until: Mono,
) -> Result<(Vec<u64>, KeyGroup)> {
    let (mut versions, mut keys) = (Vec::new(), KeyGroup::empty(node.now()));
    let reads = names
        .each_ref()
        .map(|name| (name, read_unlocked(node, name, until)));
    for (name, read) in reads {
        let seen = read.await?;
        versions.push(seen.version);
        keys.entries
            .extend(KeyGroup::decode(name, &seen.values, node.now())?.entries);
    }
    Ok((versions, keys))
}

/// Locks both registers and returns the result of calling [`compute_move`] on their keys, or `None` if a lock was lost.
async fn lock_and_compute_move<'a>(
    node: &LiveNode,
    call: &CommandCall,
    names: &'a [Bytes; 2],
    record: &CommitRecord,
    held: &mut Vec<(&'a Bytes, u64, MoveLock)>,
    until: Mono,
) -> Result<Option<(Resp, Option<Bytes>)>> {
    let (source, mut all) = (&call.words[1], KeyGroup::empty(node.now()));
    for name in names {
        loop {
            let seen = read_unlocked(node, name, until).await?;
            let keys = KeyGroup::decode(name, &seen.values, node.now())?;
            let effect = match call.words.get(3) {
                _ if table::register_name(node, source) != name => MoveEffect::Receive,
                None => MoveEffect::RemoveKey(source.clone()),
                // If the member is missing, the move never commits and the position isn't used.
                Some(member) => {
                    let members = keys
                        .get::<SetMembers>(source)
                        .ok()
                        .flatten()
                        .into_iter()
                        .flatten();
                    MoveEffect::RemoveMember(
                        source.clone(),
                        members.take_while(|other| *other < member).count(),
                    )
                }
            };
            let lock = MoveLock {
                record: record.clone(),
                effect,
                before: keys.encode(name).unwrap_or_default(),
            };
            match compare_and_swap(node, name, seen.version, Some(lock.encode()), None, until).await
            {
                Err(Error::Conflict { .. }) => continue,
                version => held.push((name, version?, lock)),
            }
            all.entries.extend(keys.entries);
            break;
        }
    }
    // A plain SET doesn't read, so it can overwrite a lock. If it does so after both locks were held at the same time,
    // the result is the same as if it had run after the move.
    let is_held = table::read_register(node, &names[0], until).await?.version == held[0].1;
    // A key of the first register may have expired while the second one was being locked.
    all.advance_clock_and_expire(node.now());
    Ok(is_held.then(|| compute_move(node, call, all)))
}

/// Returns the command's reply and, if it moved anything, the new value of the destination register.
fn compute_move(node: &LiveNode, call: &CommandCall, mut keys: KeyGroup) -> (Resp, Option<Bytes>) {
    let before = keys.entries.get(&call.words[1]).cloned();
    let reply = call.run(&mut keys);
    if keys.entries.get(&call.words[1]) == before.as_ref() {
        return (reply, None);
    }
    let destination = table::register_name(node, &call.words[2]);
    keys.entries
        .retain(|key, _| table::register_name(node, key) == destination);
    (reply, keys.encode(destination))
}
