//! Garbage collection for commit records.

use core::time::Duration;
use std::rc::Rc;

use kvorum::Result;
use kvorum::node::{RequestKind, client_key, full_key};

use super::{CommitRecord, PENDING, RECORD_TAG, compare_and_swap, read_unlocked};
use crate::leaderless::{SharedCommandState, table};

/// The time between two sweeps for abandoned records.
const SWEEP_INTERVAL: Duration = Duration::from_secs(60);
/// The time until a sweep that failed is tried again.
const SWEEP_RETRY: Duration = Duration::from_secs(1);
/// The number of records that a sweep reads with one request.
const SWEEP_PAGE_RECORDS: usize = 16;

/// Deletes the records that this node's moves have left behind after a crash or a timeout. It never returns.
///
/// A node sweeps only its own records. A coordinator whose commit timed out reads the record to learn the outcome, so
/// it would mistake a commit for an abort if another node had deleted the record.
pub(in crate::leaderless) async fn sweep_move_records(shared: Rc<SharedCommandState>) {
    loop {
        let pause = sweep_once(&shared)
            .await
            .map_or(SWEEP_RETRY, |()| SWEEP_INTERVAL);
        shared.node.sleep(pause).await;
    }
}

async fn sweep_once(shared: &SharedCommandState) -> Result<()> {
    let node = &shared.node;
    // The semicolon is the character after the colon.
    let [start, end] =
        [':', ';'].map(|mark| format!("{RECORD_TAG}{}{mark}", node.id.0).into_bytes());
    let mut next = Some(start);
    while let Some(from) = next {
        let scan = RequestKind::Scan {
            to: Some(full_key(0, &end)),
            limit: SWEEP_PAGE_RECORDS,
        };
        let answer =
            table::submit_request(node, &from, scan, None, table::command_deadline(node)).await?;
        let page = answer.page.unwrap_or_default();
        next = page.after.map(|last| [client_key(&last), &[0]].concat());
        for (full, _) in &page.rows {
            let (name, until) = (client_key(full), table::command_deadline(node));
            let seen = table::read_register(node, name, until).await?;
            // The check follows the read, so the move that wrote this version has ended if the name is free.
            let is_abandoned = !shared.moves.reserved.borrow().contains(name);
            let Some(stored) = seen.values.first().filter(|_| is_abandoned) else {
                continue;
            };
            if stored != PENDING {
                for register in CommitRecord::decode_committed(stored)?.0 {
                    read_unlocked(node, &register, until).await?;
                }
            }
            compare_and_swap(node, name, seen.version, None, None, until).await?;
        }
    }
    Ok(())
}
