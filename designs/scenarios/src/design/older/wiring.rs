//! Draws the usual arrows for a box that was just added, and closes the gap that a deleted box leaves.
//!
//! ```text
//!   client --> [load balancer] --> [coordinator] --> partition --> replicas and other regions
//! ```
//!
//! The coordinator calls the cache and the metadata service. If there is no coordinator, the client does.
//! Transactions and large values are further routes from that caller to the partition, which feeds the other services.

use super::board::{BoardBox, BoardGraph, BoxKind};

/// The boxes that a request passes through, in order. The load balancer and the coordinator are optional.
const REQUEST_PATH: [BoxKind; 4] = [
    BoxKind::Client,
    BoxKind::Balancer,
    BoxKind::Coordinator,
    BoxKind::Partition,
];

/// Returns the kind of box that calls the cache and the metadata service.
fn cache_caller_kind(board: &BoardGraph) -> BoxKind {
    match board.has_kind(BoxKind::Coordinator) {
        true => BoxKind::Coordinator,
        false => BoxKind::Client,
    }
}

/// Returns the IDs at the ends of each usual arrow, other than those from a partition to its replicas.
fn usual_arrows(board: &BoardGraph) -> Vec<(String, String)> {
    let ids = |kind| {
        board
            .boxes_of_kind(board.kind_shown_for(kind))
            .map(|it| &it.id)
    };
    let path: Vec<BoxKind> = REQUEST_PATH
        .into_iter()
        .filter(|kind| ids(*kind).next().is_some())
        .collect();
    let beside = [
        (cache_caller_kind(board), BoxKind::Cache),
        (cache_caller_kind(board), BoxKind::Metadata),
        (BoxKind::Partition, BoxKind::Region),
        (cache_caller_kind(board), BoxKind::Transactions),
        (BoxKind::Transactions, BoxKind::Partition),
        (cache_caller_kind(board), BoxKind::Blobs),
        (BoxKind::Blobs, BoxKind::Partition),
        (BoxKind::Partition, BoxKind::Stream),
        (BoxKind::Partition, BoxKind::Index),
        (BoxKind::Partition, BoxKind::Migration),
    ];
    path.windows(2)
        .map(|pair| (pair[0], pair[1]))
        .chain(beside)
        .flat_map(|(source, target)| {
            ids(source).flat_map(move |from| ids(target).map(move |to| (from.clone(), to.clone())))
        })
        .collect()
}

/// Returns the boxes that `from` points to, directly or through free-form boxes.
fn arrow_targets<'a>(board: &'a BoardGraph, from: &BoardBox) -> Vec<&'a BoardBox> {
    let between = board.reachable_boxes(&from.id, |kind| kind == BoxKind::Box);
    let is_source = |id: &str| id == from.id || between.iter().any(|it| it.id == id);
    let arrows = board.arrows.iter().filter(|arrow| is_source(&arrow.from));
    arrows
        .filter_map(|arrow| board.find_box(&arrow.to))
        .filter(|to| !to.kind.is_free_form())
        .collect()
}

/// Changes the arrows that the boxes added or removed since `before` affect. All others stay as they were drawn.
pub(super) fn redraw_arrows(before: &BoardGraph, board: &mut BoardGraph) {
    let (old, new) = (usual_arrows(before), usual_arrows(board));
    board.arrows.retain(|arrow| {
        let ends = (arrow.from.clone(), arrow.to.clone());
        !old.contains(&ends) || new.contains(&ends)
    });
    for (from, to) in new.iter().filter(|it| !old.contains(it)) {
        let targets = board.find_box(from).map(|it| arrow_targets(board, it));
        if !targets.iter().flatten().any(|it| it.id == *to) {
            board.add_arrow(from, to);
        }
    }
}
