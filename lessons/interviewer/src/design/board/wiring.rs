//! The arrows that the load model follows. This module draws them, and finds the boxes and arrows that differ from them.
//!
//! ```text
//!   client --> [load balancer] --> [coordinator] --> partition --> replicas and other regions
//! ```
//!
//! The coordinator calls the cache and the metadata service. If there is no coordinator, the client does.
//! Transactions and large values are further routes from that caller to the partition, which feeds the other services.

use super::BoardProblem;
use super::check::{REQUEST_PATH, problem_on_box};
use super::graph::{BoardBox, BoardGraph, BoxKind};

/// Returns the kind of box that calls the cache and the metadata service.
pub(super) fn cache_caller_kind(board: &BoardGraph) -> BoxKind {
    match board.has_kind(BoxKind::Coordinator) {
        true => BoxKind::Coordinator,
        false => BoxKind::Client,
    }
}

/// Returns the arrows that a drawing needs, other than those to replicas.
fn required_arrows(board: &BoardGraph) -> Vec<(BoxKind, BoxKind)> {
    let path: Vec<BoxKind> = REQUEST_PATH
        .into_iter()
        .filter(|kind| board.has_kind(*kind))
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
        .collect()
}

fn is_arrow_modeled(board: &BoardGraph, from: &BoardBox, to: &BoardBox) -> bool {
    let is_first = |replica| {
        board
            .boxes_of_kind(BoxKind::Partition)
            .any(|it| board.has_arrow(it, replica))
    };
    match (from.kind, to.kind) {
        (BoxKind::Partition, BoxKind::Replica) => true,
        // A leader may point to its followers.
        (BoxKind::Replica, BoxKind::Replica) => is_first(from) && !is_first(to),
        // A miss continues along the path of the cache's caller.
        (BoxKind::Cache, next) => {
            REQUEST_PATH.contains(&next)
                && required_arrows(board).contains(&(cache_caller_kind(board), next))
        }
        link => required_arrows(board).contains(&link),
    }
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

/// Redraws the arrows in front of the store, after a box was added or removed.
pub(super) fn redraw_arrows(board: &mut BoardGraph) {
    let before = board.clone();
    let is_in_front = |it: &&BoardBox| !it.kind.is_free_form() && it.kind != BoxKind::Replica;
    board.arrows.retain(|arrow| {
        let [from, to] = [&arrow.from, &arrow.to].map(|id| before.find_box(id).filter(is_in_front));
        from.zip(to)
            .is_none_or(|(from, to)| is_arrow_modeled(&before, from, to))
    });
    for (source, target) in required_arrows(&before) {
        for from in before.boxes_of_kind(source) {
            for to in before.boxes_of_kind(target) {
                if !arrow_targets(board, from).iter().any(|it| it.id == to.id) {
                    board.add_arrow(&from.id, &to.id);
                }
            }
        }
    }
}

/// Returns the free-form boxes that a request can reach, or that send requests of their own.
pub(super) fn free_form_boxes_on_request_path(board: &BoardGraph) -> Vec<&BoardBox> {
    let clients = board.boxes_of_kind(BoxKind::Client);
    // No request waits for what comes after the change stream.
    let visited: Vec<&BoardBox> = clients
        .flat_map(|it| {
            board.reachable_boxes(&it.id, |kind| {
                !matches!(kind, BoxKind::Note | BoxKind::Stream)
            })
        })
        .collect();
    let is_on_path = |each: &&BoardBox| {
        visited.iter().any(|it| it.id == each.id) || !arrow_targets(board, each).is_empty()
    };
    board
        .boxes_of_kind(BoxKind::Box)
        .filter(is_on_path)
        .collect()
}

/// Reports the most recently drawn arrow that closes a cycle.
pub(super) fn find_cycle(board: &BoardGraph) -> Option<BoardProblem> {
    board.arrows.iter().rev().find_map(|arrow| {
        let to = board.find_box(&arrow.to).filter(|to| to.kind != BoxKind::Note)?;
        let onward = board.reachable_boxes(&to.id, |kind| kind != BoxKind::Note);
        let from = onward.into_iter().find(|it| it.id == arrow.from)?;
        let message = format!(
            "The arrow from {} to {} closes a cycle, so a request would never finish. Remove it. Replies need no arrow.",
            from.name(),
            to.name()
        );
        Some(problem_on_box(from, message))
    })
}

/// Reports the boxes and arrows that would have no effect on the load run.
pub(super) fn find_unmodeled_boxes_and_arrows(board: &BoardGraph) -> Vec<BoardProblem> {
    let mut problems = Vec::new();
    let (on_path, links) = (
        free_form_boxes_on_request_path(board),
        required_arrows(board),
    );
    let source = |to: &BoardBox| {
        let link = links.iter().find(|(_, target)| *target == to.kind);
        let kind = link
            .map(|link| link.0)
            .or((to.kind == BoxKind::Replica).then_some(BoxKind::Partition));
        board.boxes_of_kind(kind?).next()
    };
    for each in &board.boxes {
        let name = each.name();
        let mut report = |message: String| problems.push(problem_on_box(each, message));
        let first = board.boxes_of_kind(each.kind).next().unwrap_or(each);
        match each.kind {
            BoxKind::Box
                if board
                    .boxes_of_kind(BoxKind::Stream)
                    .any(|it| board.has_arrow(it, each)) => {}
            BoxKind::Box if !on_path.iter().any(|it| it.id == each.id) => report(format!(
                "{name} isn't on a request's path. Draw an arrow to it, or use a note instead."
            )),
            BoxKind::Box | BoxKind::Note | BoxKind::Zone | BoxKind::Replica | BoxKind::Region => {}
            _ if first.id != each.id => report(format!(
                "{} already stands for all boxes of its kind. Delete {name}, and change the settings of the first.",
                first.name()
            )),
            _ => {}
        }
        if (matches!(each.kind, BoxKind::Metadata | BoxKind::Region) || each.kind.is_service())
            && let Some(from) = source(each)
            && !arrow_targets(board, from).iter().any(|it| it.id == each.id)
        {
            report(format!(
                "Nothing reaches {name}. Draw an arrow from {} to {name}.",
                from.name()
            ));
        }
        if each.kind.is_free_form() {
            continue;
        }
        for to in arrow_targets(board, each)
            .into_iter()
            .filter(|to| !is_arrow_modeled(board, each, to))
        {
            let usual = source(to)
                .map(|from| format!(" {} gets its requests from {}.", to.name(), from.name()));
            report(format!(
                "The load run sends nothing from {name} to {}, so remove that arrow.{}",
                to.name(),
                usual.unwrap_or_default()
            ));
        }
    }
    problems
}
