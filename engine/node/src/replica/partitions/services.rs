//! The part of a partition's state machine that the services use: locks, the change stream and index entries.
//!
//! All of it is applied from the log and stored beside the values, so it survives a failover, travels in snapshots and
//! follows its key in a split.

use core::ops::Bound;

use bytes::Bytes;

use super::QueryResult;
use super::layout::{
    ABORTED, CHANGE, GLOBAL_ENTRY, HEADER, IMPORTED, LOCAL_ENTRY, LOCK, RETRY, ReplicaHeader,
    SECTION_BYTES, ServiceState, VALUE, WriteOutcome, section_prefix,
};
use super::machine::PartitionMachine;
use super::read::read_value;
use crate::base::codec::{Reader, put_slice, put_varint};
use crate::base::limits::SCAN_BYTES_MAX;
use crate::base::mutant::Mutant;
use crate::base::text::format_on_one_line;
use crate::base::time::Wall;
use crate::storage::Store;
use crate::types::service_call::{
    AppliedEvent, KeyChange, PARTITION_CALLS, POINT_KEY_BYTES, PartitionStatus, ServiceQuery,
    ServiceWrite, index_list_name, indexed_term, key_revision,
};
use crate::types::{
    Answer, Condition, Edit, KeyWrite, OperationId, Page, PartitionId, RegisterState, client_key,
    full_key,
};
use crate::{Error, Result};

/// The maximum number of rows in the answer to a service's query.
const PAGE_ROWS_MAX: usize = 128;
const SHOWN_KEY_CHARS_MAX: usize = 40;
pub(super) const FENCED: &str =
    "a migration's cutover has paused writes and strong reads; try again";

/// A prepared transaction's hold on one key.
struct Lock {
    transaction: u64,
    /// The state that a commit gives the key, or `None` if the transaction only checks it.
    result: Option<RegisterState>,
}

impl Lock {
    fn encode(&self) -> Vec<u8> {
        let mut out = encode_number(self.transaction);
        self.result.iter().for_each(|it| it.encode(&mut out));
        out
    }

    fn decode(input: &mut Reader<'_>) -> Result<Self> {
        let transaction = input.varint()?;
        let result = (!input.rest().is_empty()).then(|| RegisterState::decode(input));
        Ok(Self {
            transaction,
            result: result.transpose()?,
        })
    }

    fn locked_key_message(&self, key: &[u8]) -> String {
        let key = format_on_one_line(client_key(key), SHOWN_KEY_CHARS_MAX);
        format!(
            "{key} is locked by transaction T{}; try again after it ends",
            self.transaction
        )
    }
}

fn encode_number(number: u64) -> Vec<u8> {
    let mut out = Vec::new();
    put_varint(&mut out, number);
    out
}

/// Returns the start of the names of one index list's entries.
fn index_list_prefix(start: &[&[u8]], list: &[u8]) -> Vec<u8> {
    let mut name = start.concat();
    put_slice(&mut name, list);
    name
}

impl PartitionMachine<'_> {
    fn service_state_mut(&mut self) -> &mut ServiceState {
        self.header.machine.services.get_or_insert_default()
    }

    fn record_event(&mut self, event: impl FnOnce() -> AppliedEvent) {
        if let Some(events) = &mut self.observed {
            events.push((self.header.partition(), self.header.applied.index, event()));
        }
    }

    fn get_number(&self, key: &[u8]) -> Result<u64> {
        Ok(self.read_record(key, |input| input.varint())?.unwrap_or(0))
    }

    /// Returns why a table-prefixed key can't be written now, if a lock or a fence prevents it.
    pub(super) fn write_blocked_reason(&self, key: &[u8]) -> Result<Option<String>> {
        match (&self.header.machine.services, key) {
            (Some(services), [table, ..]) if services.is_fenced(*table) => {
                Ok(Some(FENCED.to_owned()))
            }
            (Some(_), [0, ..]) => {
                let lock = self.read_record(&self.stored_key(&[&[LOCK], key]), Lock::decode)?;
                Ok(lock.map(|lock| lock.locked_key_message(key)))
            }
            _ => Ok(None),
        }
    }

    /// Applies a service's call. Except for a prepare, the result's version is the depth of the partition's range, from
    /// which a caller that wants to reach every partition finds the next one.
    pub(super) fn apply_service_call(&mut self, write: &KeyWrite) -> Result<WriteOutcome> {
        let (call, conditions) = match ServiceWrite::from_conditions(&write.conditions) {
            Ok(decoded) => decoded,
            Err(error) => return Ok(WriteOutcome::from_error(error)),
        };
        let key = full_key(0, client_key(&write.key));
        self.service_state_mut();
        match call {
            ServiceWrite::Prepare {
                transaction,
                is_check,
                minimum,
            } => {
                let edit = (!is_check).then_some(&write.edit);
                return self.prepare_transaction_key(transaction, &key, conditions, edit, minimum);
            }
            ServiceWrite::Commit(transaction) => {
                self.unlock_transaction_key(transaction, &key, true)?
            }
            ServiceWrite::Abort(transaction) => {
                self.unlock_transaction_key(transaction, &key, false)?
            }
            ServiceWrite::Import(table, revision, deadline) => {
                let key = full_key(table, client_key(&key));
                let current = self.read_live_state(&self.stored_key(&[&[VALUE], &key]))?;
                if current.check(conditions, self.now).is_ok() {
                    self.import_value(&key, &write.edit, revision, deadline)?;
                }
            }
            ServiceWrite::ImportRetry(token) => {
                if let Edit::Put(record) = &write.edit
                    && let Ok(outcome) = WriteOutcome::decode(&mut Reader::new(record))
                {
                    self.store_outcome_for_retries(
                        self.stored_key(&[&[RETRY], &key, &token.to_be_bytes()]),
                        &outcome,
                    );
                }
            }
            ServiceWrite::IndexEntry {
                list,
                key,
                revision,
                is_live,
            } => {
                // A removed entry stays as a tombstone, so that an older write can't bring it back.
                let entry = self.stored_key(&[
                    &index_list_prefix(&[&[GLOBAL_ENTRY], &write.key], &list),
                    &key,
                ]);
                if revision > self.get_number(&entry)?
                    || self.mutant == Some(Mutant::BackfillOverwrites)
                {
                    let mut record = encode_number(revision);
                    record.push(u8::from(is_live));
                    self.put_or_delete(entry, Some(record));
                }
            }
            ServiceWrite::EnableStream(retention_ms) => {
                self.service_state_mut().retention_ms = Some(retention_ms)
            }
            ServiceWrite::EnableLocalIndex(field) => self.build_local_index(field)?,
            ServiceWrite::Fence(number) => {
                self.service_state_mut().fence = self.service_state_mut().fence.max(number)
            }
            ServiceWrite::RaiseVersions(version) => self.raise_version_floor(version),
        }
        let depth = u64::from(self.header.machine.range.depth);
        Ok(WriteOutcome::Applied(depth, None, self.header.applied))
    }

    fn raise_version_floor(&mut self, version: u64) {
        let machine = &mut self.header.machine;
        machine.removed_version = machine.removed_version.max(version);
    }

    /// Votes on one key of a transaction. A yes vote is a promise, so everything that can fail is done here.
    fn prepare_transaction_key(
        &mut self,
        transaction: u64,
        key: &Bytes,
        conditions: &[Condition],
        edit: Option<&Edit>,
        minimum: Option<i64>,
    ) -> Result<WriteOutcome> {
        // A transaction never waits for a lock, so two of them can't deadlock.
        if let Some(reason) = self.write_blocked_reason(key)? {
            return Ok(WriteOutcome::Blocked(reason));
        }
        if transaction <= self.get_number(&self.stored_key(&[&[ABORTED], key]))? {
            return Ok(WriteOutcome::Blocked(
                "an abort overtook the prepare; try again".to_owned(),
            ));
        }
        let before = self.read_live_state(&self.stored_key(&[&[VALUE], key]))?;
        if before.deadline.is_some() {
            let reason =
                "it has a TTL, and could expire while it is locked; write it without ttl= first";
            return Ok(WriteOutcome::Invalid(reason.to_owned()));
        }
        let apply =
            |edit| before.edited(edit, OperationId::from_idempotency_key(0), None, self.now);
        let mut result = match before
            .check(conditions, self.now)
            .and_then(|()| edit.map(apply).transpose())
        {
            Ok(result) => result,
            Err(error) => return Ok(WriteOutcome::from_error(error)),
        };
        let sum = result.as_mut().and_then(|state| state.done.pop()?.sum);
        if let Some((sum, minimum)) = sum.zip(minimum).filter(|(sum, minimum)| sum < minimum) {
            return Ok(WriteOutcome::Conflict(format!(
                "the result would be {sum}, which is below min={minimum}"
            )));
        }
        let version = result.as_ref().unwrap_or(&before).version;
        let read = key_revision(before.version, before.value.is_some());
        self.record_event(|| {
            AppliedEvent::Prepared(transaction, key.slice(1..), read, before.value)
        });
        let lock = Lock {
            transaction,
            result,
        };
        self.put_or_delete(self.stored_key(&[&[LOCK], key]), Some(lock.encode()));
        if edit.is_none() && self.mutant == Some(Mutant::UnlockEarly) {
            self.unlock_transaction_key(transaction, key, false)?;
        }
        Ok(WriteOutcome::Applied(version, sum, self.header.applied))
    }

    fn unlock_transaction_key(
        &mut self,
        transaction: u64,
        key: &Bytes,
        commits: bool,
    ) -> Result<()> {
        let lock_key = self.stored_key(&[&[LOCK], key]);
        let lock = self.read_record(&lock_key, Lock::decode)?;
        let Some(lock) = lock.filter(|lock| lock.transaction == transaction) else {
            // A prepare that arrived after its abort would take a lock that nobody releases.
            let marker = self.stored_key(&[&[ABORTED], key]);
            if !commits && transaction > self.get_number(&marker)? {
                self.put_or_delete(marker, Some(encode_number(transaction)));
            }
            return Ok(());
        };
        self.put_or_delete(lock_key, None);
        if let Some(result) = lock.result.filter(|_| commits) {
            self.overwrite_value(key, &result, Some(transaction))?;
        }
        self.record_event(|| AppliedEvent::Unlocked(transaction, key.slice(1..), commits));
        Ok(())
    }

    fn overwrite_value(
        &mut self,
        key: &[u8],
        state: &RegisterState,
        transaction: Option<u64>,
    ) -> Result<()> {
        let key = self.stored_key(&[&[VALUE], key]);
        let current = self.read_record(&key, RegisterState::decode)?;
        if state.value.is_none() {
            self.raise_version_floor(state.version);
        }
        self.replace_value(
            key,
            current.as_ref(),
            state.value.is_some().then_some(state),
            transaction,
        );
        Ok(())
    }

    fn import_value(
        &mut self,
        key: &[u8],
        edit: &Edit,
        revision: u64,
        deadline: Option<Wall>,
    ) -> Result<()> {
        let (marker, version) = (self.stored_key(&[&[IMPORTED], key]), revision / 2);
        let imported = self.get_number(&marker)?;
        // After the cutover, a client may have overwritten the imported value. A late import must not undo that.
        let current =
            self.read_record(&self.stored_key(&[&[VALUE], key]), RegisterState::decode)?;
        if revision <= imported || imported > 0 && current.is_some_and(|it| it.version > version) {
            return Ok(());
        }
        self.put_or_delete(marker, Some(encode_number(revision)));
        let value = match edit {
            Edit::Put(value) => Some(value.clone()),
            Edit::Delete | Edit::Add(_) => None,
        };
        self.overwrite_value(
            key,
            &RegisterState {
                value,
                version,
                deadline,
                ..RegisterState::default()
            },
            None,
        )
    }

    /// Indexes the existing values. The entries are written in the same batch as the header that lists the index.
    fn build_local_index(&mut self, field: Bytes) -> Result<()> {
        if self.service_state_mut().local_indexes.contains(&field) {
            return Ok(());
        }
        let prefix = self.stored_key(&[&[VALUE, 0]]);
        let staged = self.staged.keys().filter(|key| key.starts_with(&prefix));
        let mut keys: Vec<Vec<u8>> = staged.cloned().collect();
        let mut records = self.store.prefix(&prefix)?;
        while let Some((key, _)) = records.next()? {
            keys.push(key.to_vec());
        }
        for key in keys {
            let state = self.read_record(&key, RegisterState::decode)?;
            if let Some(entry) =
                self.local_index_entry(&field, &key[SECTION_BYTES + 1..], state.as_ref())
            {
                self.batch.put(entry, []);
            }
        }
        self.service_state_mut().local_indexes.push(field);
        Ok(())
    }

    fn local_index_entry(
        &self,
        field: &[u8],
        key: &[u8],
        state: Option<&RegisterState>,
    ) -> Option<Vec<u8>> {
        let list = index_list_name(field, &indexed_term(state?.value.as_ref()?, field)?);
        Some(self.stored_key(&[&index_list_prefix(&[&[LOCAL_ENTRY]], &list), key]))
    }

    /// Updates the local indexes and appends to the change stream, atomically with the write of a table-prefixed key.
    pub(super) fn update_indexes_and_change_stream(
        &mut self,
        key: &[u8],
        old: Option<&RegisterState>,
        new: Option<&RegisterState>,
        transaction: Option<u64>,
    ) {
        if key.first() != Some(&0) || old.is_none() && new.is_none() {
            return;
        }
        let change = || KeyChange {
            key: Bytes::copy_from_slice(client_key(key)),
            old: old.cloned(),
            new: new.cloned(),
        };
        self.record_event(|| AppliedEvent::Changed(Box::new(change()), transaction));
        let Some(services) = &self.header.machine.services else {
            return;
        };
        for field in &services.local_indexes {
            if let Some(entry) = self.local_index_entry(field, key, old) {
                self.batch.delete(entry);
            }
            if let Some(entry) = self.local_index_entry(field, key, new) {
                self.batch.put(entry, []);
            }
        }
        if let Some(retention_ms) = services.retention_ms {
            let sequence = services.last_change + 1;
            self.service_state_mut().last_change = sequence;
            let record = self.stored_key(&[&[CHANGE], &sequence.to_be_bytes(), key]);
            self.schedule_expiry(Wall(self.now.0.saturating_add(retention_ms)), &record);
            self.batch.put(record, change().encode());
        }
    }

    /// Remembers that the record with this name has expired, if it is a change, so that a slow consumer notices the gap.
    pub(super) fn record_trimmed_change(&mut self, name: &[u8]) {
        if let [CHANGE, rest @ ..] = name
            && let Some(sequence) = rest.first_chunk()
        {
            let services = self.service_state_mut();
            services.trimmed_through = services.trimmed_through.max(u64::from_be_bytes(*sequence));
        }
    }
}

/// Answers a service's read. A key without a value gets the partition's highest removed version, which shows a read
/// transaction whether the key was created and deleted between its two reads.
pub(super) fn answer_service_query(
    store: &Store,
    header: &ReplicaHeader,
    key: &[u8],
    has_expired: impl Fn(&RegisterState) -> bool,
) -> Result<QueryResult> {
    let machine = &header.machine;
    if key.first() == Some(&PARTITION_CALLS) {
        let result = match ServiceQuery::from_key(key) {
            Ok((query, from)) => Ok(read_service_query_page(
                store,
                header,
                &key[..POINT_KEY_BYTES],
                &query,
                from,
            )?),
            Err(error) => Err(error),
        };
        return Ok(QueryResult::Found(machine.range, result));
    }
    // The new cluster continues from the removed version as of the fence, so a later one can't be compared with its own.
    if machine.services.as_ref().is_some_and(|it| it.is_fenced(0)) {
        let detail = FENCED.to_owned();
        return Ok(QueryResult::Found(
            machine.range,
            Err(Error::Unavailable { detail }),
        ));
    }
    let key = full_key(0, client_key(key));
    if let Some(lock) = store.get(&[&header.record_prefix()[..], &[LOCK], &key].concat())? {
        let detail = Lock::decode(&mut Reader::new(&lock))?.locked_key_message(&key);
        return Ok(QueryResult::Found(
            machine.range,
            Err(Error::Unavailable { detail }),
        ));
    }
    let (value, version) = match read_value(store, header, &key)? {
        Some(state) if has_expired(&state) => return Ok(QueryResult::Expired),
        Some(state) => (state.value, state.version),
        None => (None, machine.removed_version),
    };
    let answer = Answer {
        values: value.into_iter().collect(),
        version,
        ..Answer::default()
    };
    Ok(QueryResult::Found(machine.range, Ok(answer)))
}

/// Returns each table-prefixed key that is locked in a stored partition, with the transaction that holds it.
///
/// # Errors
/// Returns [`Error::Corruption`] if stored data is malformed.
pub fn scan_partition_locks(store: &Store, partition: PartitionId) -> Result<Vec<(Bytes, u64)>> {
    let mut locks = Vec::new();
    let Some(header) = store.get(&section_prefix(partition, HEADER))? else {
        return Ok(locks);
    };
    let prefix = [
        &ReplicaHeader::decode(&header)?.record_prefix()[..],
        &[LOCK],
    ]
    .concat();
    let mut records = store.prefix(&prefix)?;
    while let Some((key, record)) = records.next()? {
        let lock = Lock::decode(&mut Reader::new(record))?;
        locks.push((
            Bytes::copy_from_slice(&key[prefix.len()..]),
            lock.transaction,
        ));
    }
    Ok(locks)
}

fn read_service_query_page(
    store: &Store,
    header: &ReplicaHeader,
    point: &[u8],
    query: &ServiceQuery,
    from: &[u8],
) -> Result<Answer> {
    let name = match query {
        ServiceQuery::Status => None,
        ServiceQuery::Changes => Some(vec![CHANGE]),
        ServiceQuery::Rows(prefix) => Some([&[VALUE], &prefix[..]].concat()),
        ServiceQuery::Retries => Some(vec![RETRY, 0]),
        ServiceQuery::Locks => Some(vec![LOCK, 0]),
        ServiceQuery::GlobalIndex(list) => Some(index_list_prefix(&[&[GLOBAL_ENTRY], point], list)),
        ServiceQuery::LocalIndex(list) => {
            Some([index_list_prefix(&[&[LOCAL_ENTRY]], list), vec![0]].concat())
        }
    };
    let (mut page, mut bytes) = (Page::default(), 0);
    if let Some(name) = name {
        let prefix = [&header.record_prefix()[..], &name].concat();
        let (start, end) = (
            [&prefix, from].concat(),
            [&header.record_prefix()[..], &[name[0] + 1]].concat(),
        );
        let mut records = store.range(Bound::Included(&start), Bound::Excluded(&end))?;
        while let Some((key, value)) = records.next()?
            && let Some(key) = key.strip_prefix(prefix.as_slice())
        {
            if page.rows.len() == PAGE_ROWS_MAX || bytes > SCAN_BYTES_MAX {
                page.after = page.rows.last().map(|(last, _)| last.clone());
                break;
            }
            let is_tombstone = name[0] == GLOBAL_ENTRY && value.last() == Some(&0);
            if !is_tombstone {
                bytes += key.len() + value.len();
                page.rows.push((
                    Bytes::copy_from_slice(key),
                    vec![Bytes::copy_from_slice(value)],
                ));
            }
        }
    }
    let services = header.machine.services.as_ref();
    let status = PartitionStatus {
        depth: header.machine.range.depth,
        last_change: services.map_or(0, |it| it.last_change),
        trimmed_through: services.map_or(0, |it| it.trimmed_through),
        removed_version: header.machine.removed_version,
    };
    Ok(Answer {
        values: vec![status.encode()],
        ..Answer::from_page(page)
    })
}
