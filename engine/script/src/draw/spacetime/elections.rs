//! Finds the election traffic that would crowd everything else out of a space-time diagram.

use std::collections::{BTreeMap, BTreeSet};

use crate::NodeId;
use crate::sim::trace::{EventKind, MessageId, TraceEvent};

/// The labels of the requests that a candidate repeats until it gets an answer.
const VOTE_REQUESTS: [&str; 3] = ["pre-vote?", "vote?", "failover?"];
/// The words in the note that a node adds when it wins an election.
const ELECTED: &str = ": elected leader in term ";

/// Returns the messages with which the partitions of a new cluster elected their first leaders. Those elections all run
/// at once, so they can't be told apart. The result is empty if there was only one, or if nothing else has happened.
pub(super) fn initial_election_messages(events: &[TraceEvent]) -> BTreeSet<MessageId> {
    let is_from_node = |text: &str| {
        let author = text.split_once(": ");
        author.is_some_and(|(author, _)| author.parse::<NodeId>().is_ok())
    };
    let (mut messages, mut elections) = (BTreeSet::new(), 0);
    for event in events {
        match &event.what {
            EventKind::Send { message, .. } => {
                messages.insert(*message);
            }
            EventKind::Deliver { .. } | EventKind::Drop { .. } | EventKind::Stored { .. } => {}
            EventKind::Note { text } if is_from_node(text) => {
                elections += usize::from(text.contains(ELECTED));
            }
            _ if elections > 1 => return messages,
            _ => break,
        }
    }
    BTreeSet::new()
}

/// Returns the vote requests that were lost just as the previous one between the same two nodes was. A candidate that
/// is cut off repeats its request at every heartbeat, and the first loss already shows why it gets no answer.
pub(super) fn repeatedly_lost_vote_requests(events: &[TraceEvent]) -> BTreeSet<MessageId> {
    let lost = events.iter().filter_map(|event| match &event.what {
        EventKind::Drop { message, .. } => Some(*message),
        _ => None,
    });
    let lost: BTreeSet<_> = lost.collect();
    let mut previous_was_lost = BTreeMap::new();
    let mut repeated = BTreeSet::new();
    for event in events {
        if let EventKind::Send {
            message,
            from,
            to,
            label,
            ..
        } = &event.what
            && let Some(request) = VOTE_REQUESTS.iter().find(|request| *label == **request)
        {
            let is_lost = lost.contains(message);
            if previous_was_lost.insert((*from, *to, request), is_lost) == Some(true) && is_lost {
                repeated.insert(*message);
            }
        }
    }
    repeated
}
