//! Faults and traffic spikes that happen during a run.

use core::ops::Range;

use kvorum_design::{BehaviorKind, BoxIndex, DesignGraph, OptionRange, find_preset};

use crate::error::DesignError;
use crate::machine::has_machines;
use crate::pool::MachinePool;

const EVENTS: &str = "workload.events";
/// The maximum number of events in one run.
const EVENTS_MAX: usize = 16;
/// The maximum number of words that name a part.
const PART_WORDS_MAX: usize = 16;
/// How long a machine is down when it restarts, in seconds.
const RESTART_SECONDS: f64 = 3.0;
const TIME: OptionRange = OptionRange::Time("0s", "10m");
const FACTOR: OptionRange = OptionRange::Number("1x", "1000x");

#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) enum EventAction {
    /// The target crashes, and loses what it has in memory.
    Fail,
    /// The target is unreachable, but keeps its memory.
    Isolate,
    /// A store node is replaced by an empty one, which the other nodes fill.
    Rebuild,
    Slow(f64),
    Spike(f64),
}

/// What an event affects. A zone is in the first region, and a box is affected in the first region that has it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum EventTarget {
    Clients,
    Boxes(Vec<BoxIndex>),
    /// Some of a box's machines, counted from 0.
    Node(BoxIndex, Range<usize>),
    Zone(usize),
    Region(usize),
}

#[derive(Clone, Debug, PartialEq)]
pub(crate) struct LoadEvent {
    /// The event as it was written, without its times.
    pub(crate) text: String,
    pub(crate) start: f64,
    /// The time at which the event ends, which is infinite for a permanent one.
    pub(crate) end: f64,
    pub(crate) action: EventAction,
    pub(crate) target: EventTarget,
}

impl LoadEvent {
    pub(crate) fn parse(written: &str, graph: &DesignGraph) -> Result<Self, DesignError> {
        Self::parse_words(written, graph).map_err(|advice| {
            let message = format!("'{written}' is not a valid event; {advice}");
            DesignError::new(EVENTS, message.replace(char::is_control, " "))
        })
    }

    fn parse_words(written: &str, graph: &DesignGraph) -> Result<Self, String> {
        let (times, text) = written
            .split_once(':')
            .ok_or("start with a time, as in '20s: fail zone 1'")?;
        let range = ["..", " to ", "\u{2013}", "-"]
            .iter()
            .find_map(|separator| times.split_once(separator).filter(|it| !it.0.is_empty()));
        let (start, mut end) = match range {
            Some((start, end)) => (TIME.parse(start.trim())?, TIME.parse(end.trim())?),
            None => (TIME.parse(times.trim())?, f64::INFINITY),
        };
        if end <= start {
            return Err("it must end after it starts".to_owned());
        }
        let lower = text.to_ascii_lowercase();
        let words: Vec<&str> = lower.split_whitespace().collect();
        let (action, target) = match &words[..] {
            ["spike", factor] => (
                EventAction::Spike(FACTOR.parse(factor)?),
                EventTarget::Clients,
            ),
            ["fail" | "kill" | "crash" | "restart", target @ ..] => {
                (EventAction::Fail, parse_target(target, graph)?)
            }
            ["rebuild" | "replace", target @ ..] => (EventAction::Rebuild, parse_target(target, graph)?),
["isolate", target @ ..] => (EventAction::Isolate, parse_target(target, graph)?),
            ["slow", target @ .., factor] => (
                EventAction::Slow(FACTOR.parse(factor)?),
                parse_target(target, graph)?,
            ),
            _ => return Err(
                "use 'fail PART', 'restart PART', 'isolate PART', 'slow PART 10x', 'rebuild node 1' or 'spike 3x'"
                    .to_owned(),
            ),
        };
        if words[0] == "restart" && end.is_infinite() {
            end = start + RESTART_SECONDS;
        }
        Ok(Self {
            text: words.join(" "),
            start,
            end,
            action,
            target,
        })
    }

    pub(crate) fn affects(&self, graph: &DesignGraph, pool: &MachinePool) -> bool {
        let (each, location) = (&graph.boxes[pool.owner], pool.location);
        // A managed service outlives a zone, unless it is drawn in only one or as a single machine.
        let is_zonal = has_machines(each) || each.zones().len() == 1 || each.machines.nodes == 1;
        match &self.target {
            EventTarget::Clients => false,
            EventTarget::Region(region) => location.region == *region,
            EventTarget::Zone(zone) => is_zonal && (location.region, location.zone) == (0, *zone),
            _ if location.region != graph.regions_of(pool.owner).start => false,
            EventTarget::Boxes(boxes) => boxes.contains(&pool.owner),
            EventTarget::Node(owner, nodes) => {
                pool.owner == *owner && pool.named.is_some_and(|it| nodes.contains(&it))
            }
        }
    }

    fn find_problem(&self, graph: &DesignGraph) -> Option<&'static str> {
        let is_kind = |index: &BoxIndex, kind| graph.boxes[*index].kind() == kind;
        let exists = match &self.target {
            EventTarget::Clients => true,
            EventTarget::Boxes(boxes) => !boxes.is_empty(),
            EventTarget::Node(index, nodes) => {
                has_machines(&graph.boxes[*index])
                    && !nodes.is_empty()
                    && nodes.end <= graph.boxes[*index].machines.nodes
            }
            EventTarget::Zone(zone) => graph.boxes.iter().any(|it| it.zones().contains(zone)),
            EventTarget::Region(region) => *region < graph.regions.count,
        };
        Some(match (self.action, &self.target) {
            _ if !exists => "names a part that this design doesn't have",
            _ if self.start >= graph.workload.duration => "starts after the run ends",
            (_, EventTarget::Boxes(boxes))
                if boxes.iter().any(|it| is_kind(it, BehaviorKind::Client)) =>
            {
                "names a client, which only sends requests"
            }
            (EventAction::Slow(_), EventTarget::Boxes(boxes))
                if !boxes.iter().any(|it| {
                    has_machines(&graph.boxes[*it])
                        || is_kind(it, BehaviorKind::Store)
                        || graph.boxes[*it].managed_product().is_some()
                }) =>
            {
                "slows a part that has no queue"
            }
            (EventAction::Rebuild, EventTarget::Node(index, nodes))
                if nodes.len() == 1
                    && graph.boxes[*index]
                        .as_store()
                        .is_some_and(|it| it.replication > 1) =>
            {
                return None;
            }
            (EventAction::Rebuild, _) => {
                "needs one node of a replicated store, as in 'rebuild node 2'"
            }
            _ => return None,
        })
    }

    pub(crate) fn is_active(&self, now: f64) -> bool {
        (self.start..self.end).contains(&now)
    }

    pub(crate) fn is_outage(&self) -> bool {
        matches!(self.action, EventAction::Fail | EventAction::Isolate)
    }
}

/// Returns whether an event only changes the traffic.
#[must_use]
pub fn is_spike(event: &str, graph: &DesignGraph) -> bool {
    LoadEvent::parse(event, graph).is_ok_and(|it| matches!(it.action, EventAction::Spike(_)))
}

fn check_event_count(count: usize) -> Result<(), DesignError> {
    match count > EVENTS_MAX {
        true => Err(DesignError::new(
            EVENTS,
            format!("a run can have {EVENTS_MAX} events; remove some"),
        )),
        false => Ok(()),
    }
}

pub(crate) fn read_events(graph: &DesignGraph) -> Result<Vec<LoadEvent>, DesignError> {
    check_event_count(graph.drawing.events.len())?;
    let read = |written: &String| {
        let event = LoadEvent::parse(written, graph)?;
        match event.find_problem(graph) {
            Some(problem) => Err(DesignError::new(
                EVENTS,
                format!("'{}' {problem}; change it or remove it", event.text),
            )),
            None => Ok(event),
        }
    };
    graph.drawing.events.iter().map(read).collect()
}

fn parse_target(words: &[&str], graph: &DesignGraph) -> Result<EventTarget, String> {
    let (name, boxes) = (words.join(" "), &graph.boxes);
    let is_named = |id: &str| id.eq_ignore_ascii_case(&name);
    let index =
        |number| Ok::<_, String>(OptionRange::Integer("1", "10,000").parse(number)? as usize - 1);
    let node_of = |target, node| match target {
        EventTarget::Boxes(found) if !found.is_empty() => EventTarget::Node(found[0], node),
        EventTarget::Node(owner, _) => EventTarget::Node(owner, node),
        _ => EventTarget::Boxes(Vec::new()),
    };
    // The bare word `coordinator` has always meant one of the coordinators.
    let whole = |found| {
        if name == "coordinator" {
            node_of(EventTarget::Boxes(found), 0..1)
        } else {
            EventTarget::Boxes(found)
        }
    };
    if let Some(found) = boxes
        .iter()
        .position(|it| is_named(&it.id))
        .or_else(|| boxes.iter().position(|it| is_named(it.name())))
    {
        return Ok(whole(vec![found]));
    }
    for (owner, each) in boxes.iter().enumerate() {
        if let Some(node) = each
            .drawn_nodes
            .iter()
            .find(|it| is_named(&it.id) || is_named(&it.name))
        {
            return Ok(EventTarget::Node(owner, node.machines.clone()));
        }
    }
    // Any other piece of a store, such as a disk, takes its first node down.
    if let Some(owner) = boxes
        .iter()
        .position(|it| it.parts.iter().any(|it| is_named(it)))
    {
        return Ok(EventTarget::Node(owner, 0..1));
    }
    if let Some(preset) = find_preset(&name).filter(|it| it.part.is_none()) {
        // The name of a behavior covers all of its presets, except that a directory isn't a load balancer.
        let is_general =
            preset.name == preset.behavior.word() && preset.behavior != BehaviorKind::Balancer;
        return Ok(whole(
            (0..boxes.len())
                .filter(|&it| {
                    boxes[it].preset == preset || is_general && boxes[it].kind() == preset.behavior
                })
                .collect(),
        ));
    }
    // Scripts write `n1`, `z1` and `region1`.
    let (kind, number) = name.split_at(
        name.trim_end_matches(|it: char| it.is_ascii_digit() || matches!(it, ',' | '.'))
            .len(),
    );
    let (first, last) = number.split_once("..").unwrap_or((number, number));
    let nodes = || Ok::<_, String>(index(first)?..index(last)? + 1);
    match kind.split_whitespace().collect::<Vec<_>>()[..] {
        ["zone" | "z"] => Ok(EventTarget::Zone(index(number)?)),
        ["region"] => Ok(EventTarget::Region(index(number)?)),
        ["node" | "n"] => Ok(node_of(parse_target(&["store"], graph)?, nodes()?)),
        [ref owner @ .., "node" | "n"] if words.len() <= PART_WORDS_MAX => {
            Ok(node_of(parse_target(owner, graph)?, nodes()?))
        }
        _ => {
            let ids: Vec<&str> = boxes
                .iter()
                .filter(|it| it.kind() != BehaviorKind::Client)
                .map(|it| it.id.as_str())
                .collect();
            let ids = ids.join(", ");
            Err(format!("the parts are {ids}, node N, zone N and region N"))
        }
    }
}
