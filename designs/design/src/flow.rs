//! Derives the steps that each box takes for each operation. No code below this knows what a typical design looks like.

use crate::drawing::{CALLS_MAX, DrawingError};
use crate::graph::{ArrowIndex, BoxIndex, DesignGraph, GraphBox};
use crate::homes::{DataRole, check_homes_are_reached};
use crate::options::BehaviorKind::{
    self, Balancer, Cache, Client, Limiter, Queue, Service, Store, Worker,
};
use crate::options::{BalancerRole, BoxBehavior, CachingPolicy};

/// The words in a box's name that say whether it is for writes or for reads.
const NAME_HINTS: [&[&str]; 2] = [
    &[
        "write",
        "writer",
        "writers",
        "command",
        "ingest",
        "ingestion",
        "upload",
    ],
    &["read", "reader", "readers", "query"],
];

/// One thing that a box does for a request. Unless a variant says otherwise, its failure fails the request.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum FlowStep {
    /// Passes the request on, and waits. The target takes its own steps. A queue replies once it has the message.
    Call(ArrowIndex),
    /// Calls one of these, in proportion to their `fanout`, and avoids a target that is known to be down.
    Choose(Vec<ArrowIndex>),
    /// Takes these steps at the same time, and waits for all of them.
    Parallel(Vec<FlowStep>),
    /// Calls the target without waiting. Nobody notices a failure.
    Send(ArrowIndex),
    /// Reads a cache beside the caller. On a miss, or if the cache is down, takes the steps and then fills the cache.
    Lookup(ArrowIndex, Vec<FlowStep>),
    /// Removes the key from a cache, or stores the new value if the flag is set. A cache that is down is skipped.
    UpdateCache(ArrowIndex, bool),
    /// Uses addresses or a partition map that the caller has cached from the target.
    Resolve(ArrowIndex),
    /// A box keeps its own state in a cache or a store: a limiter's count, or a worker's status. The target takes no steps.
    Count(ArrowIndex),
    /// A limiter decides. An excess request is rejected, or goes to the given queue, and skips the remaining steps.
    Admit(Option<ArrowIndex>),
    /// A queue, a store or a write-behind cache keeps the write, replies, and later takes the step until it succeeds.
    /// From there on, the request is a write. A read that was sent to a queue is an event to record, such as a click.
    Deliver(Box<FlowStep>),
}

/// Returns every arrow in `steps`.
#[must_use]
pub fn arrows_of_steps(steps: &[FlowStep]) -> Vec<ArrowIndex> {
    let arrows = |step: &FlowStep| match step {
        FlowStep::Call(it)
        | FlowStep::Send(it)
        | FlowStep::UpdateCache(it, _)
        | FlowStep::Resolve(it)
        | FlowStep::Count(it) => vec![*it],
        FlowStep::Choose(arrows) => arrows.clone(),
        FlowStep::Parallel(steps) => arrows_of_steps(steps),
        FlowStep::Lookup(it, steps) => [vec![*it], arrows_of_steps(steps)].concat(),
        FlowStep::Admit(overflow) => Vec::from_iter(*overflow),
        FlowStep::Deliver(step) => arrows_of_steps(core::slice::from_ref(step)),
    };
    steps.iter().flat_map(arrows).collect()
}

pub(crate) fn derive_flows(graph: &mut DesignGraph) -> Result<(), DrawingError> {
    // Reads come first, because a write stores its value in any cache that no read fills.
    let mut operations: Vec<usize> = (0..graph.operations.len()).collect();
    operations.sort_by_key(|&it| !graph.operations[it].is_read());
    let mut is_filled = vec![false; graph.boxes.len()];
    for operation in operations {
        let count = graph.boxes.len();
        let mut planner = FlowPlanner {
            graph,
            operation,
            is_event: false,
            is_filled: &is_filled,
            flows: vec![Vec::new(); count],
            reached: vec![Vec::new(); count],
        };
        planner.plan_boxes()?;
        let (clients, flows) = (planner.clients(), planner.flows);
        (
            graph.operations[operation].clients,
            graph.operations[operation].flows,
        ) = (clients, flows);
        if graph.operations[operation].is_read() {
            mark_filled_caches(graph, operation, &mut is_filled);
        }
    }
    check_homes_are_reached(graph)?;
    divide_workload(graph)
}

fn mark_filled_caches(graph: &DesignGraph, read: usize, is_filled: &mut [bool]) {
    fn looks_up(steps: &[FlowStep], arrow: ArrowIndex) -> bool {
        steps.iter().any(|it| matches!(it, FlowStep::Lookup(cache, inner) if *cache == arrow || looks_up(inner, arrow)))
    }
    let (flows, clients) = (
        &graph.operations[read].flows,
        graph.operations[read].clients.iter().map(|it| it.0),
    );
    for arrow in graph.arrows_used(read, &Vec::from_iter(clients)) {
        let (from, to) = (graph.arrows[arrow].from, graph.arrows[arrow].to);
        is_filled[to] |= looks_up(&flows[from], arrow) || !flows[to].is_empty();
    }
}

/// Turns the operations' weights into fractions of all requests.
fn divide_workload(graph: &mut DesignGraph) -> Result<(), DrawingError> {
    let mut totals = [0.0; 2];
    for operation in &mut graph.operations {
        operation.fraction *= f64::from(!operation.clients.is_empty());
        totals[usize::from(operation.is_read())] += operation.fraction;
    }
    let client = &graph.boxes[graph.boxes_of_kind(Client)[0]].id;
    let reads = match totals {
        [0.0, 0.0] => {
            return Err(DrawingError::at_box(
                client,
                "its requests go nowhere; draw an arrow from it",
            ));
        }
        [0.0, _] => 1.0,
        [_, 0.0] => 0.0,
        _ => graph.workload.reads,
    };
    if reads != graph.workload.reads && graph.drawing.workload.contains_key("reads") {
        let missing = if reads == 0.0 { "reads" } else { "writes" };
        return Err(DrawingError::at_box(
            client,
            &format!(
                "the workload has {missing}, but no client sends any; draw an arrow for them, or change reads"
            ),
        ));
    }
    graph.workload.reads = reads;
    for operation in graph.operations.iter_mut().filter(|it| it.fraction > 0.0) {
        operation.fraction *= if operation.is_read() {
            reads / totals[1]
        } else {
            (1.0 - reads) / totals[0]
        };
    }
    Ok(())
}

/// Plans one operation, from the stores back to the clients.
struct FlowPlanner<'a> {
    graph: &'a DesignGraph,
    operation: usize,
    /// Whether the box that is being planned gets the operation as a message. A read is then an event to record.
    is_event: bool,
    /// Whether some read fills each cache after a miss.
    is_filled: &'a [bool],
    flows: Vec<Vec<FlowStep>>,
    /// For each planned box, itself and the boxes that its steps can reach.
    reached: Vec<Vec<BoxIndex>>,
}

/// Removes and returns the arrows that match.
fn take(arrows: &mut Vec<ArrowIndex>, matches: &dyn Fn(ArrowIndex) -> bool) -> Vec<ArrowIndex> {
    arrows.extract_if(.., |it| matches(*it)).collect()
}

impl FlowPlanner<'_> {
    fn is_read(&self) -> bool {
        self.graph.operations[self.operation].is_read() && !self.is_event
    }

    fn kind(&self, arrow: ArrowIndex) -> BehaviorKind {
        self.graph.target(arrow).kind()
    }

    fn to(&self, arrow: ArrowIndex) -> BoxIndex {
        self.graph.arrows[arrow].to
    }

    fn role(&self, index: BoxIndex) -> DataRole {
        self.graph.operations[self.operation].roles[index]
    }

    fn leads_to_event(&self, index: BoxIndex) -> bool {
        self.graph.operations[self.operation].leads_to_event[index]
    }

    fn is_message(&self, arrow: ArrowIndex) -> bool {
        self.kind(arrow) == Queue || self.is_dashed(arrow) && self.kind(arrow) != Cache
    }

    fn is_labeled(&self, arrow: ArrowIndex) -> bool {
        self.graph.arrows[arrow].only.is_some()
    }

    /// Returns whether the caller doesn't wait. A dashed arrow out of a cache is also a common way to draw a miss.
    fn is_dashed(&self, arrow: ArrowIndex) -> bool {
        let source = self.graph.source(arrow).kind();
        self.graph.arrows[arrow].options.is_async
            && !(matches!(source, Queue | Store) || source == Cache && self.is_read())
    }

    fn handles(&self, each: &GraphBox) -> bool {
        self.graph
            .select_operations(&each.common.operations)
            .is_ok_and(|it| it[self.operation])
    }

    /// Returns whether a box is drawn for other operations: by its name, or by where its arrows lead.
    fn is_for_others(&self, index: BoxIndex) -> bool {
        let each = &self.graph.boxes[index];
        let name = each.name().to_lowercase();
        let hints = NAME_HINTS.map(|hints| {
            name.split(|it: char| !it.is_alphabetic())
                .any(|word| hints.contains(&word))
        });
        let is_named =
            hints == [self.is_read(), !self.is_read()] && !each.settings.contains_key("operations");
        let mut onward = arrows_of_steps(&self.flows[index]);
        onward.retain(|&it| !self.is_side_call(it) && !self.graph.arrows[it].is_write_back);
        let leads_to_others = !onward.is_empty()
            && !each.settings.contains_key("operations")
            && onward
                .iter()
                .all(|&it| !self.is_labeled(it) && self.is_for_others(self.to(it)));
        matches!(each.kind(), Client | Service | Balancer)
            && (is_named || leads_to_others || self.is_dead_end(index))
    }

    fn is_dead_end(&self, index: BoxIndex) -> bool {
        let is_end = |&it: &BoxIndex| {
            matches!(self.graph.boxes[it].kind(), Store | Cache | Queue)
                || self.graph.arrows.iter().all(|arrow| {
                    arrow.from != it
                        || self.role(arrow.to) == DataRole::Absent
                            && self.graph.boxes[arrow.to].kind() != Store
                })
        };
        !self.reached[index].iter().any(is_end)
    }

    fn clients(&self) -> Vec<(BoxIndex, f64)> {
        let weight = |(index, each): (usize, &GraphBox)| match &each.behavior {
            BoxBehavior::Client(options) if self.handles(each) && !self.flows[index].is_empty() => {
                Some((index, options.weight))
            }
            _ => None,
        };
        let mut clients: Vec<_> = self
            .graph
            .boxes
            .iter()
            .enumerate()
            .filter_map(weight)
            .collect();
        let is_required = self.graph.drawing.workload.contains_key("reads")
            && self.graph.workload.reads != f64::from(!self.is_read());
        if clients.iter().any(|it| !self.is_for_others(it.0)) {
            clients.retain(|it| !self.is_for_others(it.0));
        } else if !is_required {
            clients.retain(|it| !self.is_dead_end(it.0));
        }
        let total: f64 = clients.iter().map(|it| it.1).sum();
        clients
            .into_iter()
            .map(|(index, weight)| (index, weight / total))
            .collect()
    }

    fn plan_boxes(&mut self) -> Result<(), DrawingError> {
        let mut calls = vec![0; self.flows.len()];
        let direct = self.graph.direct_boxes();
        for &index in self.graph.order.iter().rev() {
            self.is_event = !direct[index]
                || self.role(index) == DataRole::Event && self.graph.boxes[index].kind() != Client;
            self.flows[index] = self.plan_box(index);
            self.is_event = false;
            let targets: Vec<BoxIndex> = arrows_of_steps(&self.flows[index])
                .into_iter()
                .filter(|&it| !self.graph.arrows[it].is_write_back)
                .map(|it| self.to(it))
                .collect();
            calls[index] = targets.iter().map(|&it| 1 + calls[it]).sum::<usize>();
            if calls[index] > CALLS_MAX {
                let advice = format!(
                    "a request has more than {CALLS_MAX} ways to continue from here; draw each tier as one box with nodes"
                );
                return Err(DrawingError::at_box(&self.graph.boxes[index].id, &advice));
            }
            let mut reached: Vec<BoxIndex> = targets
                .iter()
                .flat_map(|&it| self.reached[it].iter().copied())
                .chain([index])
                .collect();
            reached.sort_unstable();
            reached.dedup();
            self.reached[index] = reached;
        }
        Ok(())
    }

    /// Returns the arrows from a box that make sense for the operation. There is at most one for each target.
    fn candidate_arrows(&self, index: BoxIndex) -> Vec<ArrowIndex> {
        let mut arrows = self.graph.arrows_from(index);
        arrows.retain(|&it| {
            let arrow = &self.graph.arrows[it];
            let is_for_writes = self.kind(it) == Queue
                || self.kind(it) == Worker && self.graph.source(it).kind() != Balancer
                || self.is_dashed(it) && self.kind(it) != Cache;
            let has_event = self.leads_to_event(arrow.to);
            arrow
                .only
                .as_ref()
                .map_or(!(self.is_read() && is_for_writes) || has_event, |only| {
                    only[self.operation]
                })
                && self.handles(self.graph.target(it))
        });
        self.keep_arrows_to_data(index, &mut arrows);
        let all = arrows.clone();
        arrows.retain(|&it| {
            all.iter()
                .filter(|&&other| self.to(other) == self.to(it))
                .min_by_key(|&&other| !self.is_labeled(other))
                == Some(&it)
        });
        let fits = |&it: &ArrowIndex| self.is_labeled(it) || !self.is_for_others(self.to(it));
        if arrows.iter().any(|it| {
            fits(it)
                && self.role(self.to(*it)) == DataRole::Home
                && self.kind(*it) != Cache
                && !self.is_side_call(*it)
        }) {
            arrows.retain(fits);
        }
        arrows
    }

    /// Removes the arrows that lead to neither the operation's data nor its event.
    fn keep_arrows_to_data(&self, index: BoxIndex, arrows: &mut Vec<ArrowIndex>) {
        let (graph, role) = (self.graph, |it| self.role(self.to(it)));
        let kind = graph.boxes[index].kind();
        // A limiter's only store has its counts, whatever else is there.
        let has_state =
            kind == Limiter && arrows.iter().filter(|&&it| self.kind(it) == Store).count() <= 1;
        arrows.retain(|&it| {
            self.role(index) != DataRole::Absent
                && (role(it) != DataRole::Absent
                    || graph.arrows[it].is_write_back
                    || has_state && self.kind(it).holds_values())
        });
        let (all, best) = (arrows.clone(), graph.best_stores(self.operation));
        let reaches_best = |it| self.reached[self.to(it)].iter().any(|it| best.contains(it));
        let has_table = |&store: &BoxIndex| graph.tables_in(store).next().is_some();
        let sends_event = all
            .iter()
            .any(|&it| self.is_message(it) && self.leads_to_event(self.to(it)));
        let routes = self.chooses_one(index) && !kind.has_log();
        arrows.retain(|&it| {
            if self.is_labeled(it) || graph.arrows[it].is_write_back {
                true
            } else if self.is_event && graph.operations[self.operation].is_read() {
                // The other consumers of a shared queue ignore a read's event.
                kind == Store || !self.leads_to_event(index) || self.leads_to_event(self.to(it))
            } else if self.is_message(it) {
                true
            } else if role(it) == DataRole::Home {
                // A read prefers the store whose table fits it.
                reaches_best(it)
                    || !self.reached[self.to(it)].iter().any(has_table)
                    || !all
                        .iter()
                        .any(|&it| !self.is_message(it) && reaches_best(it))
            } else {
                let is_alternative = routes
                    && self.kind(it).forwards_requests()
                    && all
                        .iter()
                        .any(|&it| role(it) == DataRole::Home && self.kind(it).forwards_requests());
                !(is_alternative || role(it) == DataRole::Event && (sends_event || kind == Client))
            }
        });
    }

    /// Returns whether an arrow leads to a directory or a limiter that doesn't pass the request on.
    fn is_side_call(&self, arrow: ArrowIndex) -> bool {
        let steps = &self.flows[self.to(arrow)];
        match &self.graph.target(arrow).behavior {
            BoxBehavior::Balancer(it) => it.role != BalancerRole::Proxy && steps.is_empty(),
            BoxBehavior::Limiter(_) => matches!(steps.last(), Some(FlowStep::Admit(_))),
            _ => false,
        }
    }

    fn plan_box(&self, index: BoxIndex) -> Vec<FlowStep> {
        let (each, mut arrows) = (&self.graph.boxes[index], self.candidate_arrows(index));
        let is_behind = each
            .as_cache()
            .is_some_and(|it| it.policy == CachingPolicy::Behind);
        if !self.is_read() && (matches!(each.kind(), Queue | Store) || is_behind) {
            return self.plan_deliveries(arrows);
        }
        if each.kind() == Store {
            return Vec::new();
        }
        let write_backs = take(&mut arrows, &|it| self.graph.arrows[it].is_write_back);
        let side_calls = take(&mut arrows, &|it| self.is_side_call(it)).into_iter();
        let mut steps: Vec<FlowStep> = side_calls
            .map(|it| {
                if self.kind(it) == Limiter {
                    FlowStep::Call(it)
                } else {
                    FlowStep::Resolve(it)
                }
            })
            .collect();
        if each.kind() == Limiter {
            steps.extend(self.plan_admission(index, &mut arrows));
        }
        steps.extend(if self.is_read() {
            self.plan_read(index, arrows)
        } else {
            self.plan_write(index, arrows)
        });
        steps.extend(write_backs.into_iter().map(FlowStep::Count));
        steps
    }

    fn plan_deliveries(&self, arrows: Vec<ArrowIndex>) -> Vec<FlowStep> {
        let steps = self
            .group_tiers(arrows, false)
            .into_iter()
            .map(|step| match step {
                FlowStep::Call(it) if self.kind(it) == Cache => self.cache_update(it),
                step => step,
            });
        steps.map(|it| FlowStep::Deliver(Box::new(it))).collect()
    }

    /// Takes the arrows that lead to a limiter's own state, and to its queue for excess requests.
    fn plan_admission(&self, index: BoxIndex, arrows: &mut Vec<ArrowIndex>) -> Vec<FlowStep> {
        let all = self.graph.arrows_from(index);
        let has = |kinds: &[BehaviorKind]| all.iter().any(|&it| kinds.contains(&self.kind(it)));
        let mut callers = self.graph.arrows.iter().filter(|it| it.to == index);
        let is_beside = callers.any(|it| {
            self.graph.boxes[it.from].kind() != Client
                && self
                    .graph
                    .arrows_from(it.from)
                    .iter()
                    .any(|&other| !matches!(self.kind(other), Limiter | Cache))
        });
        let has_service = all.iter().any(|&it| self.kind(it).forwards_requests());
        let guarded = all
            .iter()
            .copied()
            .rfind(|&it| self.kind(it) == Store)
            .filter(|_| !is_beside && !has_service && !has(&[Queue, Worker]));
        let mut state = take(arrows, &|it| {
            matches!(self.kind(it), Cache | Store)
                && Some(it) != guarded
                && (has_service || self.kind(it) == Store || self.flows[self.to(it)].is_empty())
        });
        // A limiter doesn't count in the box that has its rules.
        let has_counts = |&it: &ArrowIndex| self.graph.target(it).common.holds != "other";
        if state.iter().any(has_counts) {
            state.retain(has_counts);
        }
        let overflow = arrows
            .iter()
            .position(|&it| has_service && self.kind(it) == Queue)
            .map(|it| arrows.remove(it));
        state
            .into_iter()
            .map(FlowStep::Count)
            .chain([FlowStep::Admit(overflow)])
            .collect()
    }

    fn plan_read(&self, index: BoxIndex, mut arrows: Vec<ArrowIndex>) -> Vec<FlowStep> {
        let graph = self.graph;
        let events = take(&mut arrows, &|it| {
            self.is_message(it) || self.role(self.to(it)) == DataRole::Event
        });
        let mut caches = take(&mut arrows, &|it| {
            self.kind(it) == Cache && self.flows[self.to(it)].is_empty()
        });
        // A read doesn't go to a store if it can go to a cache in front of it, or to a copy of it.
        let all = arrows.clone();
        let is_copy = |copy: ArrowIndex, of: ArrowIndex| {
            [copy, of].map(|it| self.kind(it)) == [Store; 2]
                && graph
                    .arrows
                    .iter()
                    .any(|it| (it.from, it.to) == (self.to(of), self.to(copy)))
        };
        let replaces = |other: ArrowIndex, it: ArrowIndex| {
            other != it
                && self.kind(other) == Cache
                && self.reached[self.to(other)].contains(&self.to(it))
                || is_copy(other, it)
        };
        arrows.retain(|&it| self.is_labeled(it) || !all.iter().any(|&other| replaces(other, it)));
        let mut steps = self.group_tiers(arrows, self.chooses_one(index));
        if steps.len() > 1 {
            steps = vec![FlowStep::Parallel(steps)];
        }
        caches.sort_by_key(|&it| graph.target(it).as_cache().is_some_and(|it| !it.is_local));
        for cache in caches.into_iter().rev() {
            steps = vec![if steps.is_empty() {
                FlowStep::Call(cache)
            } else {
                FlowStep::Lookup(cache, steps)
            }];
        }
        steps.extend(
            events
                .into_iter()
                .map(|it| self.send_if_dashed(FlowStep::Call(it))),
        );
        steps
    }

    fn plan_write(&self, index: BoxIndex, mut arrows: Vec<ArrowIndex>) -> Vec<FlowStep> {
        // A write gets its ID before it stores anything.
        let consulted = take(&mut arrows, &|it| {
            self.role(self.to(it)) == DataRole::Consulted
        });
        let (graph, all) = (self.graph, arrows.clone());
        let has_other_path = all.iter().any(|&it| self.kind(it) != Cache);
        let is_bypassed = |cache: ArrowIndex| {
            let is_shared =
                |it: &BoxIndex| *it != self.to(cache) && self.reached[self.to(cache)].contains(it);
            all.iter()
                .any(|&other| other != cache && self.reached[self.to(other)].iter().any(is_shared))
        };
        let mut caches = take(&mut arrows, &|it| {
            graph.target(it).as_cache().is_some_and(|cache| {
                match self.flows[self.to(it)].is_empty() {
                    true => has_other_path || self.is_filled[self.to(it)],
                    false => {
                        cache.policy == CachingPolicy::Aside
                            && has_other_path
                            && (!cache.invalidate || is_bypassed(it))
                    }
                }
            })
        });
        // A store that gets the write by another path is only read from here.
        let paths = arrows.clone();
        let is_fed = |it: ArrowIndex| {
            paths
                .iter()
                .any(|&other| other != it && self.reached[self.to(other)].contains(&self.to(it)))
        };
        arrows.retain(|&it| self.is_labeled(it) || self.kind(it) != Store || !is_fed(it));
        let only_updates = arrows.is_empty();
        let mut steps: Vec<FlowStep> = [consulted, arrows]
            .into_iter()
            .flat_map(|it| self.group_tiers(it, self.chooses_one(index)))
            .map(|it| self.send_if_dashed(it))
            .collect();
        caches.retain(|&it| {
            let is_wanted = graph.target(it).as_cache().is_some_and(|it| it.invalidate)
                && (self.is_filled[self.to(it)] || !is_fed(it));
            self.is_labeled(it) || only_updates || is_wanted
        });
        // The layer nearest to the store goes first. Otherwise, a read could refill an outer layer from a stale one.
        caches.sort_by_key(|&it| graph.target(it).as_cache().is_some_and(|it| !it.is_local));
        steps.extend(caches.into_iter().rev().map(|it| self.cache_update(it)));
        steps
    }

    fn cache_update(&self, arrow: ArrowIndex) -> FlowStep {
        let is_aside = self
            .graph
            .target(arrow)
            .as_cache()
            .is_some_and(|it| it.policy == CachingPolicy::Aside);
        FlowStep::UpdateCache(arrow, !is_aside || !self.is_filled[self.to(arrow)])
    }

    fn send_if_dashed(&self, step: FlowStep) -> FlowStep {
        match step {
            FlowStep::Call(it) if self.graph.arrows[it].options.is_async => FlowStep::Send(it),
            step => step,
        }
    }

    fn chooses_one(&self, index: BoxIndex) -> bool {
        match &self.graph.boxes[index].behavior {
            BoxBehavior::Service(it) => it.calls_one,
            BoxBehavior::Worker(_) => false,
            _ => true,
        }
    }

    /// Returns one call for each tier. Servers of one kind with the same targets are a tier, as is everything behind a
    /// balancer.
    fn group_tiers(&self, mut arrows: Vec<ArrowIndex>, chooses_one: bool) -> Vec<FlowStep> {
        let is_server = |it| match self.kind(it) {
            kind if kind == Worker || kind.forwards_requests() => true,
            Cache if self.graph.source(it).kind() == Limiter => true,
            _ => self.graph.source(it).kind() == Balancer,
        };
        let behind = |it| {
            self.reached[self.to(it)]
                .iter()
                .filter(move |&&index| index != self.to(it))
        };
        let stem = |it| {
            self.graph
                .target(it)
                .id
                .trim_end_matches(|it: char| it.is_ascii_digit())
        };
        let are_twins = |a, b| {
            self.kind(a) == self.kind(b)
                && behind(a).eq(behind(b))
                && (behind(a).next().is_some() || stem(a) == stem(b))
        };
        let mut steps = Vec::new();
        while let Some(&first) = arrows.first() {
            let tier = take(&mut arrows, &|it| {
                it == first
                    || [first, it]
                        .iter()
                        .all(|&it| is_server(it) && !self.is_dashed(it))
                        && (chooses_one || are_twins(first, it))
            });
            steps.push(if tier.len() == 1 {
                FlowStep::Call(first)
            } else {
                FlowStep::Choose(tier)
            });
        }
        steps
    }
}
