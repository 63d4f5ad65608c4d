//! The services' client of the store: it builds requests, retries them, and follows partitions through their splits.

use core::time::Duration;

use bytes::Bytes;
use kvorum_base::{Code, Result};
use kvorum_node::node::service_call::{
    KEY_CALLS, PartitionStatus, SERVICE_DATA, ServiceQuery, ServiceWrite, key_for_partition_point,
};
use kvorum_node::node::{
    Answer, Condition, Edit, Level, PartitionId, PartitionRange, Request, RequestKind, full_key,
};

use super::runtime::Io;

/// The pause before a failed request is sent again.
pub(super) const RETRY_PAUSE: Duration = Duration::from_millis(50);
/// The number of attempts at a request that a client is waiting for.
pub(super) const ATTEMPTS_MAX: usize = 3;
/// The number of attempts at a request that background work can't do without.
pub(super) const UNTIL_DONE: usize = usize::MAX;
/// The number of requests that one task sends at once, which keeps it within a node's admission limit.
const BATCH_REQUESTS_MAX: usize = 256;

/// A partition, and the first row that hasn't been read from it.
pub(super) type Cursor = (PartitionId, Bytes);

/// One partition's answer to a query.
pub(super) struct PartitionPage {
    pub(super) range: PartitionRange,
    pub(super) status: PartitionStatus,
    pub(super) rows: Vec<(Bytes, Bytes)>,
    /// Where the next page starts, if there is one.
    pub(super) next: Option<Bytes>,
}

impl PartitionPage {
    pub(super) fn decode(id: PartitionId, answer: Answer) -> Result<Self> {
        let status = PartitionStatus::decode(answer.values.first().map_or(&[], |it| it))?;
        let page = answer.page.unwrap_or_default();
        let rows = page
            .rows
            .into_iter()
            .filter_map(|(key, mut values)| Some((key, values.pop()?)));
        Ok(Self {
            range: PartitionRange {
                id,
                depth: status.depth,
            },
            status,
            rows: rows.collect(),
            next: page.after.map(|last| successor_key(&last)),
        })
    }
}

/// A read of all partitions, page by page, that also finds the partitions that split off while it runs.
pub(super) struct PartitionScan {
    query: ServiceQuery,
    cursors: Vec<Cursor>,
    known: Vec<PartitionId>,
}

impl PartitionScan {
    pub(super) fn new(io: &Io, query: ServiceQuery) -> Self {
        Self::for_partitions(PartitionId::initial(io.store.partitions).collect(), query)
    }

    /// Reads only these initial partitions, and those that have split off them.
    pub(super) fn for_partitions(known: Vec<PartitionId>, query: ServiceQuery) -> Self {
        let cursors = known.iter().map(|id| (*id, Bytes::new())).collect();
        Self {
            query,
            cursors,
            known,
        }
    }

    pub(super) fn is_done(&self) -> bool {
        self.cursors.is_empty()
    }

    /// Reads the next page of every partition that has one.
    pub(super) async fn next_pages(
        &mut self,
        io: &Io,
        attempts: usize,
    ) -> Result<Vec<PartitionPage>> {
        let reads = self
            .cursors
            .iter()
            .map(|(id, from)| io.build_query_request(&self.query, *id, from));
        let answers = io.send_all_with_retries(reads.collect(), attempts).await?;
        let mut pages = Vec::new();
        for ((id, from), answer) in core::mem::take(&mut self.cursors).into_iter().zip(answers) {
            let page = PartitionPage::decode(id, answer)?;
            if let Some(child) = page.range.next().filter(|it| !self.known.contains(it)) {
                self.known.push(child);
                self.cursors.push((child, from));
            }
            self.cursors
                .extend(page.next.clone().map(|next| (id, next)));
            pages.push(page);
        }
        Ok(pages)
    }
}

/// Returns the query for the services' records whose names start with `folder`. Its rows have the rest of each name.
pub(super) fn record_prefix_query(folder: &str) -> ServiceQuery {
    ServiceQuery::Rows(full_key(SERVICE_DATA, folder.as_bytes()))
}

/// Returns the smallest key that sorts after `key`.
fn successor_key(key: &[u8]) -> Bytes {
    [key, &[0]].concat().into()
}

impl Io {
    pub(super) fn build_request(&self, key: Bytes, kind: RequestKind) -> Request {
        Request {
            key,
            kind,
            level: Level::Serial,
            timeout: self.store.timeout,
            pinned: Default::default(),
            floor: Default::default(),
            token: None,
            ttl: None,
        }
    }

    /// Builds a read of one of the services' own records.
    pub(super) fn build_record_read(&self, name: &[u8]) -> Request {
        self.build_request(full_key(SERVICE_DATA, name), RequestKind::Get)
    }

    /// Builds a write of one of the services' own records. With a `version`, it is a compare-and-set.
    pub(super) fn build_record_write(
        &self,
        name: &[u8],
        version: Option<u64>,
        edit: Edit,
    ) -> Request {
        let conditions = version.map(Condition::Version).into_iter().collect();
        self.build_request(
            full_key(SERVICE_DATA, name),
            RequestKind::Cas { conditions, edit },
        )
    }

    pub(super) fn build_service_write_request(
        &self,
        key: &[u8],
        call: &ServiceWrite,
        conditions: &[Condition],
        edit: Edit,
    ) -> Request {
        self.build_request(full_key(KEY_CALLS, key), call.to_request(conditions, edit))
    }

    pub(super) fn build_partition_write_request(
        &self,
        point: PartitionId,
        call: &ServiceWrite,
    ) -> Request {
        self.build_request(
            key_for_partition_point(point),
            call.to_request(&[], Edit::Delete),
        )
    }

    pub(super) fn build_query_request(
        &self,
        query: &ServiceQuery,
        point: PartitionId,
        from: &[u8],
    ) -> Request {
        self.build_request(query.to_key(point, from), RequestKind::Get)
    }

    /// Sends requests that are safe to repeat, each up to `attempts` times until it has a definite result.
    pub(super) async fn send_all_with_retries(
        &self,
        requests: Vec<Request>,
        attempts: usize,
    ) -> Result<Vec<Answer>> {
        let mut answers = vec![Answer::default(); requests.len()];
        let mut open: Vec<usize> = (0..requests.len()).collect();
        let mut attempts_left = attempts;
        loop {
            let (round, mut failure) = (core::mem::take(&mut open), None);
            for batch in round.chunks(BATCH_REQUESTS_MAX) {
                let sent = batch.iter().map(|index| requests[*index].clone()).collect();
                for (index, result) in batch.iter().zip(self.send_all(sent).await) {
                    match result {
                        Ok(answer) => answers[*index] = answer,
                        Err(error) if error.code() == Code::Conflict => return Err(error),
                        Err(error) => {
                            open.push(*index);
                            failure = Some(error);
                        }
                    }
                }
            }
            let Some(error) = failure else {
                return Ok(answers);
            };
            // A rate limit admits only part of a large batch each time, which is progress and not a failed attempt.
            attempts_left -=
                usize::from(error.code() != Code::Overloaded || open.len() == round.len());
            if attempts_left == 0 {
                return Err(error);
            }
            self.sleep(RETRY_PAUSE).await;
        }
    }

    pub(super) async fn send_with_retries(
        &self,
        request: Request,
        attempts: usize,
    ) -> Result<Answer> {
        Ok(self
            .send_all_with_retries(vec![request], attempts)
            .await?
            .remove(0))
    }

    /// Applies a write to every partition. A partition that splits afterward passes the result on to both halves.
    pub(super) async fn broadcast_to_partitions(
        &self,
        call: ServiceWrite,
        attempts: usize,
    ) -> Result<()> {
        let mut points: Vec<PartitionId> = PartitionId::initial(self.store.partitions).collect();
        while !points.is_empty() {
            let calls = points
                .iter()
                .map(|point| self.build_partition_write_request(*point, &call));
            let answers = self
                .send_all_with_retries(calls.collect(), attempts)
                .await?;
            let next = |(id, answer): (PartitionId, Answer)| {
                PartitionRange {
                    id,
                    depth: answer.version as u8,
                }
                .next()
            };
            points = points.into_iter().zip(answers).filter_map(next).collect();
        }
        Ok(())
    }

    /// Returns all pages of all partitions.
    pub(super) async fn query_all_partitions(
        &self,
        query: ServiceQuery,
        attempts: usize,
    ) -> Result<Vec<PartitionPage>> {
        let (mut sweep, mut pages) = (PartitionScan::new(self, query), Vec::new());
        while !sweep.is_done() {
            pages.extend(sweep.next_pages(self, attempts).await?);
        }
        Ok(pages)
    }
}
