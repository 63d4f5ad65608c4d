//! Adapts a learner's read resolver, which picks the reply that a read returns and the replicas to repair.

use super::call::PartCaller;
use super::clock::to_stamp_record;
use super::value::PartValue;
use crate::NodeId;
use crate::base::id::Nodes;
use crate::causal::Cell;
use crate::node::ResolveRead;

#[derive(Debug)]
pub(super) struct Resolver(pub(super) PartCaller);

/// Converts one replica's response to the `Reply` record that the learner's code receives.
fn to_reply_record((node, cell): &(NodeId, &Cell)) -> PartValue {
    let values = cell
        .values_ignoring_expiry()
        .into_iter()
        .map(PartValue::Bytes);
    let fields = vec![
        PartValue::node(*node),
        PartValue::List(values.collect()),
        to_stamp_record(cell.stamp()),
        PartValue::Vector(cell.seen().clone()),
    ];
    PartValue::Record("Reply", fields)
}

impl ResolveRead for Resolver {
    fn resolve(&mut self, replies: &[(NodeId, &Cell)]) -> Option<(usize, Nodes)> {
        let asked = [PartValue::List(
            replies.iter().map(to_reply_record).collect(),
        )];
        let wanted = "the node whose reply the client gets and a list of the nodes to repair with it, like (\"n1\", [\"n3\"]), or nothing to merge the replies";
        let place = |node: NodeId| replies.iter().position(|(known, _)| *known == node);
        let answer = self
            .0
            .call_and_convert("resolve", &asked, wanted, |answer| match answer {
                PartValue::Nothing => Some(None),
                answer => {
                    let [winner, stale] = answer.items()? else {
                        return None;
                    };
                    let stale = stale.map_items(PartValue::as_node)?;
                    Some(Some((place(winner.as_node()?)?, stale.into())))
                }
            });
        answer.flatten()
    }
}
