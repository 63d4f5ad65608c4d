//! Describes a design as it was understood, so that its author can correct the reading.

use crate::flow::FlowStep;
use crate::format::{count_with_noun, format_bytes, format_count, format_percent, format_scaled};
use crate::graph::{ArrowIndex, BoxIndex, DesignGraph, GraphBox};
use crate::homes::{DataRole, suggests_data};
use crate::level::ReplicaLevel;
use crate::options::{
    BehaviorKind, BoxBehavior, CachingPolicy, ManagedStore, StoreArchitecture, WorkloadOptions,
};
use crate::part::part_table;
use crate::setting::{OptionRange, OptionSpec};

/// What every report starts with.
#[derive(Clone, Debug, PartialEq)]
pub struct DesignReading {
    pub workload: String,
    /// Each box's ID and description.
    pub boxes: Vec<(String, String)>,
    pub operations: Vec<OperationReading>,
    pub notes: Vec<String>,
}

/// The path of one operation.
#[derive(Clone, Debug, PartialEq)]
pub struct OperationReading {
    pub title: String,
    pub name: String,
    /// The fraction of all requests.
    pub fraction: f64,
    /// The steps to number, each with the arrows that it follows.
    pub steps: Vec<(String, Vec<ArrowIndex>)>,
}

impl DesignGraph {
    #[must_use]
    pub fn reading(&self) -> DesignReading {
        let load = &self.workload;
        let mut workload = vec![format!("{} requests per second", format_count(load.rate))];
        // Tables and operations can have sizes of their own.
        if self.tables.is_empty() {
            workload[0] += &format!(" for {} items", format_count(load.keys));
            if (0..self.operations.len()).all(|it| self.item_bytes(it) == load.value_bytes) {
                workload[0] += &format!(" of {}", format_bytes(load.value_bytes));
            }
        }
        workload.extend(describe_settings(
            &self.drawing.workload,
            WorkloadOptions::SPECS,
            &["rate", "keys", "size", "reads"],
        ));
        workload
            .extend((self.regions.count > 1).then(|| format!("in {} regions", self.regions.count)));
        let (mut operations, mut used) = (Vec::new(), Vec::new());
        for (index, operation) in self
            .operations
            .iter()
            .enumerate()
            .filter(|(_, it)| !it.clients.is_empty())
        {
            let mut writer = StepWriter {
                graph: self,
                operation: index,
                is_read: operation.is_read(),
                steps: Vec::new(),
                visited: Vec::new(),
                later: Vec::new(),
                prefix: "",
            };
            operation
                .clients
                .iter()
                .for_each(|it| writer.describe_box(it.0));
            writer.is_read = false;
            while !writer.later.is_empty() {
                let (source, step) = writer.later.remove(0);
                writer.prefix = "Later, ";
                writer.describe_step(source, step);
            }
            used.extend(writer.steps.iter().flat_map(|it| it.1.iter().copied()));
            operations.push(OperationReading {
                title: format!(
                    "{} ({} of requests)",
                    operation.name,
                    format_percent(operation.fraction)
                ),
                name: operation.name.clone(),
                fraction: operation.fraction,
                steps: writer.steps,
            });
        }
        let boxes = self
            .boxes
            .iter()
            .map(|it| (it.id.clone(), describe_box(it)))
            .collect();
        DesignReading {
            workload: workload.join(", "),
            boxes,
            operations,
            notes: self.notes_for_reading(&used),
        }
    }

    fn notes_for_reading(&self, used: &[ArrowIndex]) -> Vec<String> {
        let mut notes = self.notes.clone();
        let mut note = |reason: &str, names: Vec<String>| {
            notes.extend((!names.is_empty()).then(|| format!("{reason}: {}.", names.join(", "))))
        };
        let is_used = |index| {
            used.iter()
                .any(|&it| self.arrows[it].from == index || self.arrows[it].to == index)
        };
        let boxes = |matches: &dyn Fn(BoxIndex) -> bool| {
            (0..self.boxes.len())
                .filter(|&it| matches(it))
                .map(|it| self.boxes[it].name().to_owned())
                .collect()
        };
        let arrows = |matches: &dyn Fn(ArrowIndex) -> bool| {
            (0..self.arrows.len())
                .filter(|&it| matches(it))
                .map(|it| self.arrow_name(it))
                .collect()
        };
        for each in &self.boxes {
            note(
                &format!("These boxes are a close-up of {}", each.name()),
                each.parts.clone(),
            );
        }
        note(
            "No request reaches these boxes, so they only add to the bill",
            boxes(&|it| !is_used(it)),
        );
        note(
            "These boxes have no known behavior, so they run as stateless services",
            boxes(&|it| self.boxes[it].preset.is_opaque),
        );
        let is_idle = |it: ArrowIndex| {
            is_used(self.arrows[it].from)
                && used.iter().all(|&other| {
                    self.arrows[other].drawn != self.arrows[it].drawn
                        && self.arrow_name(other) != self.arrow_name(it)
                })
        };
        note(
            "These arrows carry nothing unless you label them with an operation",
            arrows(&is_idle),
        );
        note(
            "The labels of these arrows name no operation, so they are only text",
            arrows(&|it| {
                self.arrows[it].only.is_none()
                    && !self.arrows[it].is_write_back
                    && !suggests_data(&self.arrows[it].options.label)
                    && !self.arrows[it].options.label.is_empty()
            }),
        );
        let has_data = |index: BoxIndex| {
            matches!(
                self.boxes[index].kind(),
                BehaviorKind::Store | BehaviorKind::Cache | BehaviorKind::Queue
            )
        };
        let without_data = self
            .operations
            .iter()
            .enumerate()
            .filter(|(index, operation)| {
                let arrows = self.arrows_used(
                    *index,
                    &Vec::from_iter(operation.clients.iter().map(|it| it.0)),
                );
                !arrows.is_empty() && !arrows.iter().any(|&it| has_data(self.arrows[it].to))
            });
        note(
            "These operations reach no store, cache or queue",
            without_data.map(|it| it.1.name.clone()).collect(),
        );
        note(
            "The load run assumes that these workers merge a batch's messages for the same key, as for a count",
            boxes(
                &|it| matches!(&self.boxes[it].behavior, BoxBehavior::Worker(worker) if worker.batch > 1.0),
            ),
        );
        note(
            "The run leaves out these operations, because no arrow leads to a box that serves them",
            self.operations
                .iter()
                .filter(|it| it.clients.is_empty())
                .map(|it| it.name.clone())
                .collect(),
        );
        notes
    }
}

/// Lists the settings that differ from their defaults, with the values that they were read as.
fn describe_settings(
    written: &crate::drawing::WrittenSettings,
    specs: &[OptionSpec],
    skipped: &[&str],
) -> Vec<String> {
    let describe = |spec: &OptionSpec| {
        let (number, text) = spec
            .value(written)
            .ok()
            .filter(|it| it.1 != spec.default && !skipped.contains(&spec.name))?;
        let value = match spec.range {
            _ if number.is_infinite() => text.to_owned(),
            OptionRange::Integer(..) if spec.name == "capacity" => format_count(number) + " items",
            OptionRange::Integer(..) | OptionRange::Number(..) => format_count(number),
            OptionRange::Rate(..) => format_count(number) + " per second",
            OptionRange::Fraction(..) => format_percent(number),
            OptionRange::Bytes(..) => format_bytes(number),
            OptionRange::Time(..) => format_scaled(
                number,
                &[
                    (1e-3, " ms"),
                    (1.0, " s"),
                    (60.0, " min"),
                    (3600.0, " h"),
                    (86_400.0, " d"),
                ],
            ),
            OptionRange::Choice(_) | OptionRange::Text => text.to_owned(),
        };
        Some(format!("{} = {value}", spec.name))
    };
    specs.iter().filter_map(describe).collect()
}

fn describe_box(each: &GraphBox) -> String {
    let (title, has_machines) = match &each.behavior {
        BoxBehavior::Store(it) => {
            let architecture = ["leaderless", "Raft", "primary-replica"][it.architecture as usize];
            (
                format!(
                    "{architecture} store, {}",
                    count_with_noun(it.replication, "replica")
                ),
                it.managed == ManagedStore::None,
            )
        }
        BoxBehavior::Cache(it) => (
            ["cache", "write-through cache", "write-behind cache"][it.policy as usize].to_owned(),
            !it.is_local,
        ),
        _ => (
            each.kind().word().to_owned(),
            !matches!(each.kind(), BehaviorKind::Client | BehaviorKind::Balancer)
                || each.settings.contains_key("nodes"),
        ),
    };
    let (nodes, mut parts) = (each.machines.nodes, vec![title]);
    let has_machines = has_machines && each.managed_product().is_none();
    parts.extend(has_machines.then(|| {
        format!(
            "{} in {}",
            match &each.node_range {
                Some(it) if it.start() < it.end() => "sized for the load".to_owned(),
                _ => count_with_noun(nodes, "node"),
            },
            count_with_noun(each.zones().len().min(nodes), "zone")
        )
    }));
    // The list of an open store's parts already says which mechanisms are on.
    let mut settings = each.settings.clone();
    settings.retain(|name, value| {
        !(each.is_open()
            && part_table().bare.contains_key(name)
            && matches!(value.as_str(), "on" | "off"))
    });
    parts.extend(describe_settings(
        &settings,
        &each.kind().tables().concat(),
        &[
            "architecture",
            "replication",
            "policy",
            "nodes",
            "zones",
            "read",
            "write",
        ],
    ));
    parts.join(", ")
}

struct StepWriter<'a> {
    graph: &'a DesignGraph,
    operation: usize,
    is_read: bool,
    steps: Vec<(String, Vec<ArrowIndex>)>,
    visited: Vec<BoxIndex>,
    /// The deliveries, which follow the steps that the client waits for.
    later: Vec<(BoxIndex, &'a FlowStep)>,
    /// The words that start the next sentence.
    prefix: &'static str,
}

impl<'a> StepWriter<'a> {
    fn add(&mut self, index: BoxIndex, action: &str, arrows: &[ArrowIndex]) {
        let prefix = core::mem::take(&mut self.prefix);
        self.steps.push((
            format!("{prefix}{} {action}.", self.graph.boxes[index].name()),
            arrows.to_vec(),
        ));
    }

    /// Adds a step, and then the steps of the boxes that its arrows lead to.
    fn follow(&mut self, index: BoxIndex, action: &str, arrows: &[ArrowIndex]) {
        self.add(index, action, arrows);
        for &arrow in arrows {
            self.describe_box(self.graph.arrows[arrow].to);
        }
    }

    fn describe_box(&mut self, index: BoxIndex) {
        let steps = &self.graph.operations[self.operation].flows[index];
        if self.visited.contains(&index) || steps.is_empty() {
            return;
        }
        self.visited.push(index);
        let cache = self.graph.boxes[index].as_cache();
        if cache.is_some() && self.is_read {
            self.prefix = "On a miss, ";
        }
        steps.iter().for_each(|it| self.describe_step(index, it));
        match cache
            .filter(|it| !self.is_read && it.invalidate)
            .map(|it| it.policy)
        {
            Some(CachingPolicy::Aside) => self.add(index, "removes its copy of the key", &[]),
            Some(CachingPolicy::Through) => self.add(index, "keeps the new value", &[]),
            _ => {}
        }
    }

    fn describe_step(&mut self, index: BoxIndex, step: &'a FlowStep) {
        let graph = self.graph;
        let name = |arrow: &ArrowIndex| graph.target(*arrow).name();
        let waiting = |arrow: &ArrowIndex| match graph.arrows[*arrow].options.is_async
            && !matches!(
                graph.boxes[index].kind(),
                BehaviorKind::Queue | BehaviorKind::Store
            ) {
            true => ", without waiting",
            false => "",
        };
        match step {
            FlowStep::Call(it) | FlowStep::Send(it) => {
                let mut action = self.describe_call(*it);
                if matches!(step, FlowStep::Send(_)) {
                    action += waiting(it);
                }
                self.follow(index, &action, &[*it]);
            }
            FlowStep::Choose(arrows) => {
                let names = Vec::from_iter(arrows.iter().map(name)).join(", ");
                self.follow(index, &format!("picks one of {names}"), arrows);
            }
            FlowStep::Parallel(steps) => {
                for step in steps {
                    self.describe_step(index, step);
                    self.prefix = "In parallel, ";
                }
                self.prefix = "";
            }
            FlowStep::Lookup(it, steps) => {
                self.add(index, &format!("looks in {}", name(it)), &[*it]);
                self.prefix = "On a miss, ";
                steps.iter().for_each(|it| self.describe_step(index, it));
                self.add(index, &format!("then fills {}", name(it)), &[*it]);
            }
            FlowStep::UpdateCache(it, sets) => {
                let action = match sets {
                    true => "stores the new value in",
                    false => "removes the key from",
                };
                let action = format!("{action} {}{}", name(it), waiting(it));
                self.add(index, &action, &[*it]);
            }
            FlowStep::Resolve(it) | FlowStep::Count(it) => {
                let action = match step {
                    FlowStep::Resolve(_) => "uses its cached answer from",
                    _ if graph.arrows[*it].is_write_back => "records the status in",
                    _ => "checks its state in",
                };
                self.add(index, &format!("{action} {}", name(it)), &[*it]);
            }
            FlowStep::Admit(None) => {
                self.add(index, "rejects the request if it is over the limit", &[])
            }
            FlowStep::Admit(Some(it)) => {
                let action = format!(
                    "diverts the request to {} if it is over the limit",
                    name(it)
                );
                self.follow(index, &action, &[*it]);
            }
            FlowStep::Deliver(step) => self.later.push((index, step)),
        }
    }

    fn describe_call(&self, arrow: ArrowIndex) -> String {
        use BehaviorKind::{Cache, Queue, Store};
        let target = self.graph.target(arrow);
        let operation = &self.graph.operations[self.operation];
        let is_read =
            self.is_read && operation.roles[self.graph.arrows[arrow].to] != DataRole::Event;
        let verb = match (self.graph.source(arrow).kind(), target.kind()) {
            (Store, _) => "sends the change to",
            (Queue, _) => "delivers the message to",
            (_, Queue) => "adds a message to",
            (_, Store | Cache) if is_read => "reads from",
            (_, Store | Cache) => "writes to",
            _ => "calls",
        };
        let level = self
            .graph
            .level(arrow, self.operation)
            .filter(|_| is_read == operation.is_read());
        let detail = match target.as_store().zip(level) {
            Some((store, _)) if store.replication == 1 => String::new(),
            Some((store, ReplicaLevel::Count(count))) => {
                // A write goes to every replica, however few it waits for.
                let prefix = if is_read { "" } else { "acknowledged by " };
                format!(" ({prefix}{count} of {} replicas)", store.replication)
            }
            Some((store, ReplicaLevel::Leader))
                if store.architecture == StoreArchitecture::Primary =>
            {
                " (the primary)".to_owned()
            }
            Some((_, ReplicaLevel::Leader)) => " (the leader)".to_owned(),
            Some((_, ReplicaLevel::Lease)) => " (the leader, with a lease)".to_owned(),
            Some((_, ReplicaLevel::Serial)) => " (with Paxos)".to_owned(),
            None => String::new(),
        };
        format!("{verb} {}{detail}", target.name())
    }
}
