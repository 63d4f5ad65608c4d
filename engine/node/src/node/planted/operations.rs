//! Injected bugs that alter a storage operation before it reaches the storage layer.

use crate::base::mutant::Mutant;
use crate::base::time::Wall;
use crate::node::context::{Issued, NodeContext};
use crate::node::pending::Continuation;
use crate::node::replica::StoreOp;
use crate::node::write::{WriteMessage, WriteStep};

/// Applies `bug` to a storage operation that is about to be issued, or to its continuation.
#[cold]
pub(in crate::node) fn issue(
    cx: &mut NodeContext,
    bug: Mutant,
    op: &mut StoreOp,
    issued: &mut Issued,
) {
    match (bug, &mut *op, &issued.step) {
        (Mutant::EarlyAck, _, &Continuation::Write(WriteStep::For(peer, id))) => {
            cx.send(peer, WriteMessage::Ack(id));
            issued.step = Continuation::Nothing;
        }
        (
            Mutant::LocalDeadline,
            StoreOp::MergeOne(_, cell),
            Continuation::Write(WriteStep::For(..)),
        ) => {
            let now = cx.now.wall.0;
            *cell = core::mem::take(cell).with_deadlines(|deadline, stamp| {
                Wall(now + deadline.0.saturating_sub(stamp.wall_ms))
            });
        }
        (
            Mutant::IgnoreToken,
            StoreOp::Write { writer, .. }
            | StoreOp::Update { writer, .. }
            | StoreOp::Remove { writer, .. },
            _,
        ) => writer.token = None,
        (Mutant::BackwardRepair, StoreOp::Merge(cells), Continuation::Nothing) => {
            *op = StoreOp::Overwrite(core::mem::take(cells));
        }
        (Mutant::ForgetAcceptors, StoreOp::Import(page, _), _) => page.registers.clear(),
        (Mutant::SkipEpoch, ..) => issued.counts_in = None,
        _ => {}
    }
}
