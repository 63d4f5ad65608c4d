//! Captions a move. This file words only the move itself, and the engine's narrator words what came of it.

use kvorum::blocking::internal::Narration;
use kvorum::{Code, NodeId};
use kvorum_design::join_with_and;

use super::moves::{MoveKind, StoreMove};
use super::names::describe_holdings;
use super::{BULK_WRITES, CLOCK_SKEW_SECONDS, Experiment, MoveFacts};

/// Returns what the client got, in a word or two.
pub(super) fn describe_reply(facts: &MoveFacts) -> Option<String> {
    Some(match facts.result.as_ref()? {
        Err(Code::Ambiguous) => "timeout".to_owned(),
        Err(_) => "error".to_owned(),
        Ok(_) if facts.kind.is_write() => "ok".to_owned(),
        Ok(values) if values.is_empty() => "nothing".to_owned(),
        Ok(values) => join_with_and(values),
    })
}

impl Experiment {
    /// Returns a move's claim, followed by its evidence.
    pub(super) fn caption(
        &self,
        (wanted, node): (&StoreMove, NodeId),
        facts: &MoveFacts,
        mut told: Narration,
    ) -> String {
        let last = told.requests.pop();
        // An attempt that was retried needs no evidence of its own. An edit's read isn't a move that the learner made.
        let earlier = told.requests.into_iter();
        let earlier = earlier.filter(|it| wanted.kind != MoveKind::Edit || !it.is_read);
        let mut sentences = Vec::from_iter(earlier.map(|it| it.claim));
        match last {
            // The evidence says which replicas took part, and a single node has none to choose from.
            Some(request) if self.cluster().nodes().len() == 1 => sentences.push(request.claim),
            Some(request) => sentences.extend([request.claim].into_iter().chain(request.evidence)),
            None => sentences.push(self.describe_move(wanted, node, facts)),
        }
        if wanted.kind == MoveKind::Edit && facts.written.is_none() {
            sentences.push("The edit writes nothing".to_owned());
        }
        if matches!(wanted.kind, MoveKind::Wait | MoveKind::Day) && told.background.is_empty() {
            let holdings = describe_holdings(&self.names, &facts.state, ["has", "have"]);
            sentences.push(format!("No value changes: {holdings}"));
        }
        sentences.extend(told.background.into_iter().map(|it| it.text));
        sentences.join(". ") + "."
    }

    fn describe_move(&self, wanted: &StoreMove, node: NodeId, facts: &MoveFacts) -> String {
        use MoveKind::*;
        let name = self.names.of(node);
        match wanted.kind {
            Cut => format!("{name} is cut off from the other nodes. Clients can still reach it"),
            Link => {
                let other = NodeId(wanted.other.unwrap_or_default());
                format!("The link between {} is cut", self.names.list(&[node, other]))
            }
            Zone => {
                let subject = self.names.with_verb(&self.zone_of(node), "is", "are");
                format!("{subject} cut off from the other zones. Clients can still reach every node")
            }
            Heal => "All links work again".to_owned(),
            Crash => format!("{name} is down"),
            Restart => match facts.state.replicas.get(&node) {
                Some(held) => format!("{name} is running again, and has {}", held.describe()),
                None => format!("{name} is running again"),
            },
            Wipe => format!("{name} restarts with an empty disk"),
            Skew => format!("{name}'s clock is now {CLOCK_SKEW_SECONDS} seconds ahead"),
            Day => "One day passes".to_owned(),
            Wait => format!("{} seconds pass", self.wait_time().as_secs()),
            Join if facts.is_healthy => "The cluster has accepted the new node".to_owned(),
            Join => "The cluster has accepted the new node. The handover may not finish until every node is reachable".to_owned(),
            Load => format!("Clients have sent {BULK_WRITES} writes of other keys"),
            // The request never reached a node, or a cache answered it.
            Put | Get | Delete | Edit => format!("The client gets “{}”", describe_reply(facts).unwrap_or_default()),
        }
    }
}
