//! Secondary indexes, which find keys by their values.
//!
//! A global index is partitioned by the indexed value, so a query reads one partition. A write would need a transaction
//! to update it, so the change stream does that later instead. A local index is stored with its keys and updated in the
//! same log entry. It never lags, but a query has to ask every partition.

use bytes::Bytes;
use kvorum_base::{Error, Result};
use kvorum_node::node::contents::display_bytes;
use kvorum_node::node::service_call::{
    KeyChange, ServiceQuery, ServiceWrite, index_list_name, indexed_term,
};
use kvorum_node::node::{PartitionId, full_key};

use super::runtime::Io;
use super::store::{ATTEMPTS_MAX, PartitionPage, UNTIL_DONE};
use super::{IndexSettings, ServiceReply, stream};
use crate::events::{DataServiceEvent, index_list_id};

pub(super) async fn create_index(io: &Io, name: &str, settings: &IndexSettings) -> Result<()> {
    if !settings.is_local {
        return stream::subscribe_to_changes(io, name).await;
    }
    io.broadcast_to_partitions(
        ServiceWrite::EnableLocalIndex(settings.field.clone()),
        UNTIL_DONE,
    )
    .await?;
    io.with_worker(name, |it| it.is_backfilled = true);
    Ok(())
}

/// Returns the list of a global index for one value, and its place in the hash space. A rebuilt index has a new
/// generation, so that it doesn't inherit the entries whose removal it missed.
fn locate_index_list(
    io: &Io,
    (name, generation): (&str, u64),
    term: &[u8],
) -> (Bytes, PartitionId) {
    let list = index_list_name(format!("{name}/{generation}").as_bytes(), term);
    let point = PartitionId::of_key(&full_key(0, &list), io.store.partitions);
    (list, point)
}

/// Moves each key from its old value's list to its new value's list. Each write carries the key's revision, so the
/// writes may be repeated and may arrive in any order.
pub(super) async fn apply_changes_to_index(
    io: &Io,
    index: (&str, u64),
    settings: &IndexSettings,
    changes: &[KeyChange],
) -> Result<()> {
    let mut writes = Vec::new();
    for change in changes {
        let [old, new] =
            [change.old_value(), change.new_value()].map(|it| indexed_term(it?, &settings.field));
        let (old, new) = (old.as_deref(), new.as_deref());
        for (term, is_live) in [(old.filter(|_| old != new), false), (new, true)] {
            let Some(term) = term else { continue };
            let ((list, point), key) = (locate_index_list(io, index, term), change.key.clone());
            io.report(DataServiceEvent::IndexUpdateSent {
                worker: io.worker_name(index.0),
                list: index_list_id(&list),
                term: display_bytes(term),
                key: display_bytes(&key),
                is_live,
            });
            let entry = ServiceWrite::IndexEntry {
                list,
                key,
                revision: change.revision(),
                is_live,
            };
            writes.push(io.build_partition_write_request(point, &entry));
        }
    }
    io.send_all_with_retries(writes, UNTIL_DONE).await.map(drop)
}

pub(super) async fn query_index(
    io: &Io,
    name: &str,
    settings: &IndexSettings,
    term: &[u8],
) -> Result<ServiceReply> {
    let (is_ready, generation) = io.with_worker(name, |it| (it.is_backfilled, it.gaps));
    if !is_ready {
        let detail = format!(
            "the index {name} is still being backfilled; let some time pass, and try again"
        );
        return Err(Error::Unavailable { detail });
    }
    let mut pages = Vec::new();
    if settings.is_local {
        pages = io
            .query_all_partitions(
                ServiceQuery::LocalIndex(index_list_name(&settings.field, term)),
                ATTEMPTS_MAX,
            )
            .await?;
    } else {
        let (list, point) = locate_index_list(io, (name, generation), term);
        let (query, mut next) = (ServiceQuery::GlobalIndex(list), Some(Bytes::new()));
        while let Some(from) = next {
            let page = PartitionPage::decode(
                point,
                io.send_with_retries(io.build_query_request(&query, point, &from), ATTEMPTS_MAX)
                    .await?,
            )?;
            next = page.next.clone();
            pages.push(page);
        }
    }
    let partitions = pages.iter().filter(|page| page.next.is_none()).count();
    io.with_worker(name, |it| it.queried_partitions = partitions);
    let mut keys: Vec<Bytes> = pages
        .into_iter()
        .flat_map(|page| page.rows)
        .map(|(key, _)| key)
        .collect();
    keys.sort();
    Ok(ServiceReply::Keys(keys))
}
