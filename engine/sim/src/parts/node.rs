//! Adapts a learner's implementation of an entire node. Each incarnation of a node gets its own instance.

use std::sync::Arc;

use bytes::Bytes;

use super::call::PartCaller;
use super::value::{OwnersOf, PartValue};
use crate::base::id::RequestId;
use crate::base::time::Now;
use crate::crdt::Change;
use crate::node::{NodeAction, OwnNode, Request, RequestKind, client_key};
use crate::sim::WholeStart;
use crate::{Error, NodeId};

#[derive(Debug)]
pub(super) struct CustomNode {
    class: PartCaller,
    object: Option<PartCaller>,
    start: WholeStart,
}

const WANTED: &str =
    "a list of actions, like [(\"send\", \"n2\", b\"...\"), (\"reply\", 7, [b\"milk\"])]";

impl CustomNode {
    pub(super) fn new(class: PartCaller, start: &WholeStart) -> Self {
        Self {
            class,
            object: None,
            start: start.clone(),
        }
    }

    fn call_for_actions(
        &self,
        method: &'static str,
        now: Now,
        more: Vec<PartValue>,
    ) -> Vec<NodeAction> {
        let asked = [vec![PartValue::ms(now.wall.0)], more].concat();
        let object = self.object.as_ref();
        let actions = object.and_then(|it| {
            it.call_and_convert(method, &asked, WANTED, |answer| {
                answer.map_items(parse_action)
            })
        });
        actions.unwrap_or_default()
    }
}

fn parse_action(description: &PartValue) -> Option<NodeAction> {
    let [PartValue::Text(what), rest @ ..] = description.items()? else {
        return None;
    };
    let request = |id: &PartValue| Some(RequestId(id.as_u64()?));
    Some(match (what.as_str(), rest) {
        ("send", [to, message]) => NodeAction::Send(to.as_node()?, message.bytes()?),
        ("save", [key, value]) => NodeAction::Save(key.bytes()?, value.bytes()?),
        ("reply", [id, values]) => {
            NodeAction::Reply(request(id)?, Ok(values.map_items(PartValue::bytes)?))
        }
        ("fail", [id]) => {
            let detail = "the node does not know whether it took effect".to_owned();
            NodeAction::Reply(request(id)?, Err(Error::Ambiguous { detail }))
        }
        _ => return None,
    })
}

/// Returns the operation name and the value or set element that the learner's node receives for a request.
fn operation_name_and_argument(kind: &RequestKind) -> (&'static str, PartValue) {
    let bytes = |bytes: &Bytes| PartValue::Bytes(bytes.clone());
    let changed = |change: &Change| match change {
        Change::Insert(element) => ("add", bytes(element)),
        Change::Remove(element) => ("remove", bytes(element)),
        _ => ("change", PartValue::Nothing),
    };
    match kind {
        RequestKind::Put { value, .. } => ("put", bytes(value)),
        RequestKind::Delete { .. } => ("delete", PartValue::Nothing),
        RequestKind::Update(change) => changed(change),
        RequestKind::Remove { part, .. } => changed(part),
        RequestKind::Get
        | RequestKind::Cas { .. }
        | RequestKind::Reshape(_)
        | RequestKind::Scan { .. } => ("get", PartValue::Nothing),
    }
}

impl OwnNode for CustomNode {
    fn on_start(&mut self, now: Now, saved: &[(Bytes, Bytes)]) -> Vec<NodeAction> {
        let (placement, copies) = (Arc::clone(&self.start.placement), self.start.copies);
        let owners = OwnersOf(Arc::new(move |key| placement.owners(key, copies)));
        let saved = saved.iter().map(|(key, value)| {
            PartValue::List([key, value].map(|it| PartValue::Bytes(it.clone())).to_vec())
        });
        self.object = self.class.instantiate(&[
            PartValue::node(self.start.node),
            PartValue::Owners(owners),
            PartValue::List(saved.collect()),
            PartValue::Bits(self.start.seed),
        ]);
        self.call_for_actions("on_start", now, Vec::new())
    }

    fn on_request(&mut self, now: Now, id: RequestId, request: &Request) -> Vec<NodeAction> {
        let (what, value) = operation_name_and_argument(&request.kind);
        let key = Bytes::copy_from_slice(client_key(&request.key));
        let asked = vec![
            PartValue::ms(id.0),
            PartValue::Text(what.to_owned()),
            PartValue::Bytes(key),
            value,
        ];
        self.call_for_actions("on_request", now, asked)
    }

    fn on_message(&mut self, now: Now, from: NodeId, message: &Bytes) -> Vec<NodeAction> {
        let values = vec![PartValue::node(from), PartValue::Bytes(message.clone())];
        self.call_for_actions("on_message", now, values)
    }

    fn on_timer(&mut self, now: Now) -> Vec<NodeAction> {
        self.call_for_actions("on_timer", now, Vec::new())
    }
}
