//! Range scans over registers. Each row holds the value that a serial read would have returned at some point after the
//! page was requested.
//!
//! Most rows are resolved immediately, because a majority of the register's replicas reported the same accepted ballot
//! and none reported a higher one. If the replicas differ, a proposal is in progress or was abandoned. That register
//! then gets its own serial read, which completes or supersedes the proposal. A page is not a snapshot: the values of
//! two rows may never have existed at the same time.

use core::time::Duration;

use bytes::Bytes;

use super::{Acceptor, Ballot, RegisterProposer};
use crate::base::id::{RequestId, TimerId};
use crate::base::time::{Mono, Pretty};
use crate::node::context::{Client, NodeContext};
use crate::node::io::{Answer, Page};
use crate::{Error, NodeId, Result};

/// The maximum number of concurrent serial reads for one scan page.
const READ_AT_ONCE: usize = 16;

/// A scan page that is waiting for serial reads of the registers whose replicas disagreed.
#[derive(Debug)]
pub(in crate::node) struct RegisterPage {
    page: Page,
    /// The indexes of the rows whose serial reads have not started yet.
    unread: Vec<usize>,
    under_way: usize,
    /// The scan's deadline and its original timeout.
    span: (Mono, Duration),
    deadline: TimerId,
}

impl RegisterPage {
    /// Creates a pending page. `unread` lists the indexes of the rows that still need a serial read.
    pub(in crate::node) fn new(
        page: Page,
        unread: Vec<usize>,
        span: (Mono, Duration),
        deadline: TimerId,
    ) -> Self {
        Self {
            page,
            unread,
            under_way: 0,
            span,
            deadline,
        }
    }
}

impl RegisterProposer {
    /// Starts serial reads for the page's unresolved rows. The scan's client gets its response once all of them
    /// complete.
    pub(in crate::node) fn read_page(
        &mut self,
        cx: &mut NodeContext,
        id: RequestId,
        page: RegisterPage,
    ) {
        self.pages.insert(id, page);
        self.read_further(cx, id);
    }

    fn read_further(&mut self, cx: &mut NodeContext, id: RequestId) {
        while let Some(page) = self.pages.get_mut(&id)
            && page.under_way < READ_AT_ONCE
            && let Some(row) = page.unread.pop()
        {
            page.under_way += 1;
            let (key, span) = (page.page.rows[row].0.clone(), page.span);
            self.read_for_page(cx, &key, (id, row), span);
        }
    }

    /// Records the result of one row's serial read. Responds to the client if this was the last row or if the read
    /// failed.
    pub(super) fn on_row_read(
        &mut self,
        cx: &mut NodeContext,
        (id, row): (RequestId, usize),
        found: Result<Answer>,
    ) {
        let Some(page) = self.pages.get_mut(&id) else {
            return;
        };
        let answer = match found {
            Err(error) => Err(error),
            Ok(answer) => {
                page.page.rows[row].1 = answer.values;
                page.under_way -= 1;
                if page.under_way > 0 || !page.unread.is_empty() {
                    return self.read_further(cx, id);
                }
                let mut page = core::mem::take(&mut page.page);
                page.rows.retain(|(_, values)| !values.is_empty());
                Ok(Answer::of_page(page))
            }
        };
        if let Some(page) = self.pages.remove(&id) {
            cx.cancel(page.deadline);
            cx.answer(Client::Here, id, answer);
        }
    }

    /// Fails a scan that timed out while it was waiting for serial reads.
    pub(in crate::node) fn on_page_deadline(&mut self, cx: &mut NodeContext, id: RequestId) {
        let Some(page) = self.pages.remove(&id) else {
            return;
        };
        cx.stats.timeouts += 1;
        let detail = format!(
            "the replicas of {} registers in the range did not agree within {}; try again",
            page.unread.len() + page.under_way,
            Pretty(page.span.1),
        );
        cx.answer(Client::Here, id, Err(Error::Unavailable { detail }));
    }
}

/// Returns the register's chosen value according to the replies from the nodes in `came`. Returns `None` if those
/// replies show no agreement, and `Some(None)` if they agree that the register has no value.
pub(in crate::node) fn agreed_value(
    cx: &NodeContext,
    key: &[u8],
    held: &[(NodeId, Box<Acceptor>)],
    came: &[NodeId],
) -> Option<Option<Bytes>> {
    let of = |node: NodeId| held.iter().find(|(other, _)| *other == node);
    // A node that replied without this register has accepted nothing for it.
    let accepted = |node: &NodeId| {
        let ballot = of(*node).map_or(Ballot::NONE, |(_, acceptor)| acceptor.accepted);
        (*node, ballot)
    };
    let acceptors = cx.acceptors(key);
    let told = came.iter().filter(|node| acceptors.contains(**node));
    let agreed = acceptors.agreed(told.map(accepted))?;
    let mut holders = held.iter().map(|(_, acceptor)| acceptor);
    let holder = holders.find(|acceptor| acceptor.accepted == agreed);
    Some(holder.and_then(|acceptor| acceptor.state.value_at(cx.now.wall).cloned()))
}
