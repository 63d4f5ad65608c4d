//! Describes the messages between the replicas of a partition in plain words for the player.

use kvorum_node::internal::FailoverMessage;

use crate::node::{Message, PartitionId, describe_entry};
use crate::replication::internal::{VoteRefusal, vote_details};
use crate::replication::primary::PrimaryMessage;
use crate::replication::{GroupMessage, LogEntry, RaftMessage};
use crate::trace::GroupCaption;

/// Returns the partition that `message` is about, and its contents if it is a message between two replicas.
pub(crate) fn message_partition(message: &Message) -> Option<(PartitionId, Option<&GroupMessage>)> {
    match message {
        Message::Partition(message) => message.group(),
        _ => None,
    }
}

/// Returns the caption of a message about one partition.
pub(crate) fn message_caption(message: &Message) -> Option<GroupCaption> {
    let (partition, contents) = message_partition(message)?;
    let label = message.label();
    let (label, phrase, ballot) = match contents {
        Some(GroupMessage::Raft(message)) => (
            label,
            describe_raft_message(message),
            election_term(message),
        ),
        Some(GroupMessage::Primary(message)) => (label, describe_primary_message(message), None),
        None => describe_node_message(message),
    };
    Some(GroupCaption {
        partition,
        label,
        phrase,
        ballot,
    })
}

/// Returns a clause about the voter that can follow "because".
#[must_use]
pub fn describe_vote_refusal(refusal: VoteRefusal) -> String {
    match refusal {
        VoteRefusal::BetterLog => "its own log is more up to date".to_owned(),
        VoteRefusal::LaterTerm(term) => format!("it is already in term {term}"),
        VoteRefusal::Voted(node) => format!("it has already voted for {node}"),
        VoteRefusal::HasLeader => "it already follows a leader".to_owned(),
    }
}

fn election_term(message: &RaftMessage) -> Option<u64> {
    match *message {
        RaftMessage::RequestVote { term, .. }
        | RaftMessage::Vote {
            term,
            granted: true,
            ..
        } => Some(term),
        _ => None,
    }
}

fn describe_entries(entries: &[LogEntry]) -> String {
    match entries {
        [] => "an append without entries".to_owned(),
        [only] => format!("entry {} ({})", only.position.index, describe_entry(only)),
        [first, .., last] => format!(
            "entries {} to {}",
            first.position.index, last.position.index
        ),
    }
}

fn describe_raft_message(message: &RaftMessage) -> String {
    let vote = |pre_vote: &bool| if *pre_vote { "pre-vote" } else { "vote" };
    match message {
        RaftMessage::RequestVote { term, pre_vote, .. } => {
            format!("a {} request for term {term}", vote(pre_vote))
        }
        RaftMessage::Vote {
            term,
            pre_vote,
            granted,
        } => match granted {
            true => format!("its {} for term {term}", vote(pre_vote)),
            false => format!("a rejection of the {} request", vote(pre_vote)),
        },
        RaftMessage::AppendEntries { entries, .. } => describe_entries(entries),
        RaftMessage::Appended { matched, .. } => {
            format!("an acknowledgment that it has the log through entry {matched}")
        }
        RaftMessage::AppendRejected { previous, .. } => {
            format!("a rejection, because it doesn't have the leader's entry {previous}")
        }
        RaftMessage::Heartbeat { for_read, .. } => match for_read {
            true => {
                "a heartbeat, to confirm that it still leads before it serves a read".to_owned()
            }
            false => "a heartbeat".to_owned(),
        },
        RaftMessage::HeartbeatReply { term, .. } => {
            format!("a confirmation that it follows the leader of term {term}")
        }
        RaftMessage::InstallSnapshot { chunk, .. } => {
            format!("a snapshot of the log through entry {}", chunk.last.index)
        }
        RaftMessage::SnapshotReceived { .. } => NEXT_CHUNK.to_owned(),
        RaftMessage::TimeoutNow { .. } => "a request to start an election and take over".to_owned(),
        RaftMessage::StaleTerm { term } => format!("a notice that term {term} has begun"),
    }
}

const NEXT_CHUNK: &str = "a request for the next part of the snapshot";

fn describe_primary_message(message: &PrimaryMessage) -> String {
    match message {
        PrimaryMessage::Continue { shared, .. } => {
            format!("an offer to resynchronize from the last entry that they share, {shared}")
        }
        PrimaryMessage::Append { entries, .. } => describe_entries(entries),
        PrimaryMessage::Snapshot { chunk, .. } => {
            format!("a full copy of its data through entry {}", chunk.last.index)
        }
        PrimaryMessage::Handover { .. } => "a request to take over as the primary".to_owned(),
        PrimaryMessage::Ack { index, .. } => {
            format!("an acknowledgment that it has the log through entry {index}")
        }
        PrimaryMessage::SnapshotAck(_) => NEXT_CHUNK.to_owned(),
        PrimaryMessage::Superseded { epoch, primary } => {
            format!("a notice that {primary} is the primary in epoch {epoch}")
        }
        other => format!("a {}", other.name()),
    }
}

/// Describes a message to or from a node that may have no replica.
fn describe_node_message(message: &Message) -> (&'static str, String, Option<u64>) {
    let failover = match message {
        Message::Partition(message) => FailoverMessage::from_message(message),
        _ => None,
    };
    let (label, phrase) = match (failover, message.label()) {
        (Some(FailoverMessage::Request(it)), _) if it.epoch == 0 => {
            ("down?", "a poll that asks whether the primary is down")
        }
        (Some(FailoverMessage::Request(it)), _) => {
            return (
                "vote?",
                format!("a vote request for epoch {}", it.epoch),
                Some(it.epoch),
            );
        }
        (Some(FailoverMessage::Vote(it)), label) => match vote_details(it) {
            (0, true) => ("up", "a report that the primary is up"),
            (0, _) => ("down", "a report that it can't reach the primary"),
            (epoch, _) if it.granted => {
                return (label, format!("its vote for epoch {epoch}"), Some(epoch));
            }
            _ => (label, "a rejection of the vote request"),
        },
        (None, label @ "add replica") => (label, "a request to create a replica"),
        (None, label @ "replica ready") => (label, "a notice that its new replica is ready"),
        (None, label) => (label, "a notice that it has no such replica"),
    };
    (label, phrase.to_owned(), None)
}
