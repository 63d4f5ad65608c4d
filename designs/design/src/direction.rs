//! Decides which way requests travel. It drops replies, turns pulls around, finds write-backs, and rejects real loops.

use crate::drawing::{DEPTH_MAX, DrawingError};
use crate::graph::{ArrowIndex, BoxIndex, DesignGraph, GraphArrow};
use crate::guess::{mentions, split_words};
use crate::options::BehaviorKind::{Cache, Client, Queue, Service, Store, Worker};
use crate::options::{BalancerRole, BoxBehavior, CachingPolicy};

/// The words in an arrow's label which say that a worker reports on its work.
const STATUS_WORDS: [&str; 6] = [
    "status",
    "done",
    "mark",
    "complete",
    "completed",
    "finished",
];

pub(crate) fn orient_arrows(graph: &mut DesignGraph) -> Result<(), DrawingError> {
    let clients = graph.boxes_of_kind(Client);
    if clients.is_empty() {
        return Err(DrawingError::new(
            "nothing sends requests; add a box with kind = \"client\", and draw an arrow from it",
        ));
    }
    let replies = "These arrows are replies";
    drop_arrows(graph, replies, &|graph, it| {
        graph.arrows[it].options.is_reply
    });
    turn_around(graph, &|graph, it| {
        let is_readable = !matches!(graph.source(it).kind(), Client | Queue | Worker);
        let source = graph.arrows[it].from;
        let has_data = graph
            .distances(&[source], &|_| true)
            .iter()
            .zip(&graph.boxes)
            .any(|(far, it)| far.is_some() && matches!(it.kind(), Store | Cache));
        graph.target(it).kind() == Client
            && is_readable
            && has_data
            && graph.arrows_from(graph.arrows[it].to).is_empty()
    });
    drop_arrows(graph, replies, &|graph, it| {
        graph.target(it).kind() == Client
    });
    drop_arrows(
        graph,
        "These arrows keep a partition map current, and carry no requests",
        &|graph, it| {
            let is_map = |index: BoxIndex| matches!(&graph.boxes[index].behavior, BoxBehavior::Balancer(it) if it.role == BalancerRole::Map);
            let (from, to) = (graph.arrows[it].from, graph.arrows[it].to);
            is_map(to) && matches!(graph.source(it).kind(), Store | Queue | Cache)
                || is_map(from) && graph.distances(&clients, &|other| other != it)[to].is_some()
        },
    );
    turn_pulls_around(graph);
    let mut write_backs = take_write_backs(graph, &|graph, it| {
        let words = split_words(&graph.arrows[it].options.label);
        STATUS_WORDS.iter().any(|it| mentions(&words, it))
    });
    // A store or a queue calls nobody, so a box that requests reach without it is the caller.
    let direct = graph.distances(&clients, &|it| {
        !matches!(graph.source(it).kind(), Store | Queue)
    });
    let distances = graph.distances(&clients, &|_| true);
    drop_arrows(graph, replies, &|graph, index| {
        let arrow = &graph.arrows[index];
        let Some(reverse) = graph
            .arrows
            .iter()
            .position(|it| (it.from, it.to) == (arrow.to, arrow.from))
        else {
            return false;
        };
        let rank = |index: ArrowIndex| {
            let (from, to) = (graph.arrows[index].from, graph.arrows[index].to);
            let is_only_input =
                graph.distances(&clients, &|it| graph.arrows[it].from != from)[to].is_none();
            let passivity = [Queue, Cache, Store]
                .iter()
                .position(|it| *it == graph.source(index).kind());
            (
                !is_only_input,
                passivity,
                distances[from].unwrap_or(usize::MAX),
                index,
            )
        };
        rank(index) > rank(reverse)
    });
    let serves_requests = |graph: &DesignGraph, it| graph.target(it).kind().forwards_requests();
    drop_arrows(graph, replies, &|graph, it| {
        let (from, to) = (graph.arrows[it].from, graph.arrows[it].to);
        matches!(graph.source(it).kind(), Store | Cache)
            && (serves_requests(graph, it) || graph.target(it).kind() == Cache)
            && graph.distances(&[to], &|it| {
                !matches!(graph.source(it).kind(), Store | Queue)
            })[from]
                .is_some()
    });
    turn_around(graph, &|graph, it| {
        let (from, to) = (graph.arrows[it].from, graph.arrows[it].to);
        let is_passive = graph.source(it).kind() == Store
            || graph.source(it).kind() == Cache && direct[from].is_none();
        is_passive && serves_requests(graph, it) && direct[to].is_some()
    });
    connect_caches(graph);
    write_backs.extend(take_write_backs(graph, &|graph, it| {
        graph.distances(&[graph.arrows[it].to], &|_| true)[graph.arrows[it].from].is_some()
    }));
    sort_boxes(graph)?;
    graph.arrows.extend(write_backs);
    Ok(())
}

/// Removes and returns the matching arrows from a background server to a store that gets the writes without that server.
fn take_write_backs(graph: &mut DesignGraph, matches: ArrowTest<'_>) -> Vec<GraphArrow> {
    let (direct, mut found) = (graph.direct_boxes(), Vec::new());
    for index in (0..graph.arrows.len()).rev() {
        let GraphArrow { from, to, .. } = graph.arrows[index];
        let carries_writes = |arrow: &GraphArrow| {
            arrow.only.as_ref().is_none_or(|only| {
                only.iter()
                    .zip(&graph.operations)
                    .any(|(has, it)| *has && !it.is_read())
            })
        };
        let is_other_write = |it: ArrowIndex| {
            let arrow = &graph.arrows[it];
            arrow.from != from
                && carries_writes(arrow)
                && (direct[arrow.from] || arrow.to != to || !matches(graph, it))
        };
        if matches!(graph.source(index).kind(), Worker | Service)
            && graph.target(index).kind() == Store
            && !direct[from]
            && matches(graph, index)
            && graph.distances(&graph.boxes_of_kind(Client), &is_other_write)[to].is_some()
        {
            // A label such as "status" can also be the name of a read.
            let names_writes = carries_writes(&graph.arrows[index]);
            let mut arrow = graph.arrows.remove(index);
            arrow.only.take_if(|_| !names_writes);
            arrow.is_write_back = true;
            found.insert(0, arrow);
        }
    }
    found
}

impl DesignGraph {
    /// Returns an arrow as it is written in a file.
    #[must_use]
    pub fn arrow_name(&self, arrow: ArrowIndex) -> String {
        format!(
            "{} -> {}",
            self.source(arrow).name(),
            self.target(arrow).name()
        )
    }
}

type ArrowTest<'a> = &'a dyn Fn(&DesignGraph, ArrowIndex) -> bool;

fn drop_arrows(graph: &mut DesignGraph, reason: &str, matches: ArrowTest<'_>) {
    let found: Vec<ArrowIndex> = (0..graph.arrows.len())
        .filter(|&it| matches(graph, it))
        .collect();
    for (removed, arrow) in found.into_iter().enumerate() {
        let name = graph.arrow_name(arrow - removed);
        graph.arrows.remove(arrow - removed);
        match graph.notes.iter_mut().find(|it| it.starts_with(reason)) {
            Some(note) => note.insert_str(note.len() - 1, &format!(", {name}")),
            None => graph.notes.push(format!("{reason}: {name}.")),
        }
    }
}

/// Turns around the arrows that show where data goes, so that they carry reads the other way.
fn turn_around(graph: &mut DesignGraph, matches: ArrowTest<'_>) {
    for arrow in (0..graph.arrows.len())
        .filter(|&it| matches(graph, it))
        .collect::<Vec<_>>()
    {
        graph.notes.push(format!(
            "The arrow {} means that {} reads from {}.",
            graph.arrow_name(arrow),
            graph.target(arrow).name(),
            graph.source(arrow).name()
        ));
        let reads = graph.operations.iter().map(|it| it.is_read()).collect();
        let arrow = &mut graph.arrows[arrow];
        (arrow.from, arrow.to) = (arrow.to, arrow.from);
        arrow.only.get_or_insert(reads);
    }
}

/// Gives an input to each worker or service that nothing points to: the queues that it points to, or else its first store.
fn turn_pulls_around(graph: &mut DesignGraph) {
    // The second stage of a pipeline gets its input only after the first has.
    while let Some(pulls) = next_pulls(graph) {
        for arrow in pulls {
            graph
                .notes
                .push(format!("The arrow {} is a pull.", graph.arrow_name(arrow)));
            let arrow = &mut graph.arrows[arrow];
            (arrow.from, arrow.to) = (arrow.to, arrow.from);
            // A label such as "reads" describes the pull. What it fetches are the writes.
            arrow.only.take_if(|only| {
                only.iter()
                    .zip(&graph.operations)
                    .all(|(has, it)| !has || it.is_read())
            });
        }
    }
}

fn next_pulls(graph: &DesignGraph) -> Option<Vec<ArrowIndex>> {
    let reached = graph.distances(&graph.boxes_of_kind(Client), &|_| true);
    let find = |puller, source, count_max| {
        let mut idle = graph.boxes_of_kind(puller);
        idle.retain(|&it| reached[it].is_none());
        // A worker behind a queue gets its input once the box before that queue has one.
        idle.sort_by_key(|&index| {
            graph
                .arrows
                .iter()
                .any(|it| it.to == index && graph.boxes[it.from].kind() == Queue)
        });
        idle.into_iter()
            .map(|it| graph.arrows_from(it))
            .find_map(|mut arrows| {
                let has_output = source == Queue || arrows.len() > 1;
                arrows.retain(|&it| {
                    graph.target(it).kind() == source && reached[graph.arrows[it].to].is_some()
                });
                arrows.truncate(count_max);
                (has_output && !arrows.is_empty()).then_some(arrows)
            })
    };
    find(Worker, Queue, usize::MAX)
        .or_else(|| find(Service, Queue, usize::MAX))
        .or_else(|| find(Worker, Store, 1))
}

/// Reconciles the two ways to draw a cache: beside its caller, and in front of its store.
fn connect_caches(graph: &mut DesignGraph) {
    let is_behind = |graph: &DesignGraph, index: BoxIndex| {
        graph.boxes[index]
            .as_cache()
            .is_some_and(|it| it.policy == CachingPolicy::Behind)
    };
    let has_arrow = |graph: &DesignGraph, from, to| {
        graph.arrows.iter().any(|it| (it.from, it.to) == (from, to))
    };
    drop_arrows(
        graph,
        "These arrows show a cache miss, which the cache's caller handles",
        &|graph, it| {
            let (cache, origin) = (graph.arrows[it].from, graph.arrows[it].to);
            let mut callers = graph.arrows.iter().filter(|it| {
                it.to == cache && !matches!(graph.boxes[it.from].kind(), Store | Queue | Worker)
            });
            let reads_origin = |caller| {
                graph
                    .arrows
                    .iter()
                    .any(|it| (it.from, it.to) == (caller, origin) && it.only.is_none())
            };
            graph.source(it).kind() == Cache
                && !is_behind(graph, cache)
                && callers.all(|it| reads_origin(it.from))
        },
    );
    // A store may invalidate the cache in front of it. That is no loop, so the cache's callers handle its misses instead.
    let direct = graph.distances(&graph.boxes_of_kind(Client), &|it| {
        !matches!(graph.source(it).kind(), Store | Queue | Cache)
    });
    for arrow in (0..graph.arrows.len()).rev() {
        let (cache, origin) = (graph.arrows[arrow].from, graph.arrows[arrow].to);
        if graph.source(arrow).kind() == Cache
            && !is_behind(graph, cache)
            && cache != origin
            && graph.distances(&[origin], &|_| true)[cache].is_some()
        {
            let callers = Vec::from_iter(
                graph
                    .arrows
                    .iter()
                    .filter(|it| it.to == cache && direct[it.from].is_some())
                    .map(|it| (it.from, it.only.clone())),
            );
            let miss = graph.arrows.remove(arrow);
            graph
                .arrows
                .extend(callers.into_iter().map(|(from, only)| GraphArrow {
                    from,
                    only: miss.only.clone().or(only),
                    ..miss.clone()
                }));
        }
    }
    // A write-behind cache writes to the store itself.
    for cache in graph.boxes_of_kind(Cache) {
        if is_behind(graph, cache) && graph.arrows_from(cache).is_empty() {
            for arrow in 0..graph.arrows.len() {
                let mut copy = graph.arrows[arrow].clone();
                let is_caller = !matches!(graph.source(arrow).kind(), Store | Queue)
                    && has_arrow(graph, copy.from, cache);
                if is_caller
                    && graph.target(arrow).kind() == Store
                    && !has_arrow(graph, cache, copy.to)
                {
                    (copy.from, copy.only) = (cache, None);
                    graph.arrows.push(copy);
                }
            }
        }
    }
}

fn sort_boxes(graph: &mut DesignGraph) -> Result<(), DrawingError> {
    let mut inputs = vec![0; graph.boxes.len()];
    graph.arrows.iter().for_each(|it| inputs[it.to] += 1);
    let mut order: Vec<BoxIndex> = (0..inputs.len()).filter(|&it| inputs[it] == 0).collect();
    let (mut depths, mut next) = (vec![0; inputs.len()], 0);
    while let Some(&index) = order.get(next) {
        if depths[index] > DEPTH_MAX {
            return Err(DrawingError::at_box(
                &graph.boxes[index].id,
                &format!(
                    "a request can follow at most {DEPTH_MAX} arrows in a row; shorten the path to this box"
                ),
            ));
        }
        for arrow in graph.arrows.iter().filter(|it| it.from == index) {
            depths[arrow.to] = depths[arrow.to].max(depths[index] + 1);
            inputs[arrow.to] -= 1;
            order.extend((inputs[arrow.to] == 0).then_some(arrow.to));
        }
        next += 1;
    }
    // The arrow that leads furthest back toward the clients closes the loop.
    let distances = graph.distances(&graph.boxes_of_kind(Client), &|_| true);
    let looping = graph.arrows.iter().filter(|it| {
        inputs[it.from] > 0 && graph.distances(&[it.to], &|_| true)[it.from].is_some()
    });
    let closing = looping.max_by_key(|it| {
        distances[it.from].unwrap_or(0) as i64 - distances[it.to].unwrap_or(0) as i64
    });
    if let Some(arrow) = closing {
        let advice = "it closes a loop, so a request would never finish; remove it, or label it \"reply\" if it is one";
        return Err(DrawingError::at_arrow(
            &graph.boxes[arrow.from].id,
            &graph.boxes[arrow.to].id,
            advice,
        ));
    }
    graph.order = order;
    Ok(())
}
