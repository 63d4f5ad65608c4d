//! Turns the typed events of a counterexample into steps on the design's own boxes and arrows.

use std::collections::BTreeSet;

use kvorum_design::internal::{
    ArrowIndex, BehaviorKind, BoxIndex, StoreArchitecture, SystemGuarantee,
};

use crate::executor::Millis;
use crate::faults::{FaultDomain, LastingFault, MessageFault, MessageLeg, SKEW};
use crate::hot_key::part_of;
use crate::interpreter::{
    BoxMessage, CallFailure, CallResult, FlowCall, KeyValue, KeyWrite, SCALED_LIMIT, WriteEffect,
};
use crate::judge::ClaimViolation;
use crate::network::BoxServer;
use crate::run::{SeenRequest, SystemHistory};
use crate::store_scripts::{ReplayScript, StorePosition};
use crate::subject::SearchSubject;

#[derive(Clone, Debug)]
pub(crate) enum RunEvent {
    Began,
    Started,
    Finished(CallResult),
    Received(ArrowIndex, BoxServer),
    Stored(ArrowIndex, BoxServer, CallResult),
    /// A cache has handled a message, and now has this value.
    Cached(ArrowIndex, BoxServer, BoxMessage, Option<KeyValue>),
    Evicted(BoxIndex),
    /// A limiter has this count, if any, and admits the request or not.
    Limited(BoxServer, Option<u64>, bool),
    AcknowledgedFirst(ArrowIndex),
    Redelivered(ArrowIndex),
    Replicated(BoxServer),
    /// A box has lost a write that it had yet to pass on.
    Dropped(ArrowIndex),
    Struck(ArrowIndex, BoxMessage, MessageFault),
    /// A lasting fault has dropped a message.
    Lost(ArrowIndex, BoxMessage, MessageLeg),
    Elected(BoxServer),
    TimedOut(ArrowIndex),
    FoundDown(ArrowIndex),
    Fault(LastingFault),
    FailedOver,
    Healed,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum StoryKind {
    Step,
    Fault,
    Violation,
}

/// One step of a counterexample.
#[derive(Clone, Debug, PartialEq)]
pub struct StoryStep {
    /// The virtual time since the first step.
    pub seconds: f64,
    pub kind: StoryKind,
    /// The IDs of the boxes to highlight.
    pub boxes: Vec<String>,
    /// Whether `boxes` are the two ends of an arrow, in the direction of the request.
    pub is_arrow: bool,
    pub caption: String,
    /// The same moment inside the nearest store, unless the run has none.
    pub inside: Option<StorePosition>,
}

enum StoryPlace {
    Arrow(ArrowIndex),
    Boxes(Vec<BoxIndex>),
}

struct Storyteller<'a> {
    subject: &'a SearchSubject,
    history: &'a SystemHistory,
}

/// Returns the steps of a run, of which the last is the violation, and a script that replays it.
pub(crate) fn tell_story(
    subject: &SearchSubject,
    history: &SystemHistory,
    violation: &ClaimViolation,
) -> (Vec<StoryStep>, ReplayScript) {
    let teller = Storyteller { subject, history };
    let (witness, (boxes, conclusion)) =
        (violation.witness(), teller.describe_violation(violation));
    let end = witness.and_then(|it| it.end).map_or(Millis::MAX, |it| it.0);
    let events: Vec<_> = history
        .events
        .iter()
        .skip_while(|it| !matches!(it.2, RunEvent::Began))
        .filter(|it| it.0 <= end)
        .collect();
    let mut store = 0;
    let mut step = |time: Millis, kind, place, caption, event: Option<&RunEvent>| {
        let (is_arrow, boxes) = match place {
            StoryPlace::Arrow(arrow) => (
                true,
                vec![
                    subject.graph.arrows[arrow].from,
                    subject.graph.arrows[arrow].to,
                ],
            ),
            StoryPlace::Boxes(boxes) => (false, boxes),
        };
        let seconds = time.saturating_sub(events.first().map_or(0, |it| it.0)) as f64 / 1e3;
        store = teller.store_of_step(event, &boxes, store);
        StoryStep {
            inside: teller.position_in(store, time, end),
            seconds,
            kind,
            boxes: boxes
                .into_iter()
                .map(|it| subject.graph.boxes[it].id.clone())
                .collect(),
            is_arrow,
            caption,
        }
    };
    let mut steps: Vec<StoryStep> = Vec::new();
    for (time, call, event) in &events {
        let is_fault = matches!(event, RunEvent::Fault(_) | RunEvent::Struck(..));
        let is_idle = matches!(event, RunEvent::FailedOver)
            && steps.iter().all(|it| it.kind != StoryKind::Fault);
        let told = teller
            .describe_general(*time, event)
            .or_else(|| teller.describe(call.as_ref()?, event))
            .filter(|_| !is_idle);
        steps.extend(told.map(|(place, caption)| {
            step(
                *time,
                if is_fault {
                    StoryKind::Fault
                } else {
                    StoryKind::Step
                },
                place,
                caption,
                Some(event),
            )
        }));
    }
    steps.dedup_by(|a, b| a.caption == b.caption);
    // The conclusion repeats what the last read returned.
    steps.pop_if(|it| conclusion.starts_with(it.caption.trim_end_matches('.')));
    steps.push(step(
        events.last().map_or(0, |it| it.0),
        StoryKind::Violation,
        StoryPlace::Boxes(boxes),
        conclusion,
        None,
    ));
    let mut sent = BTreeSet::new();
    for inside in steps.iter_mut().filter_map(|it| it.inside.as_mut()) {
        inside
            .script
            .take_if(|_| !sent.insert(inside.store.clone()));
    }
    let script = ReplayScript::new(&steps, history.scripts.get(store), violation, &|it| {
        teller.script_value(it)
    });
    (steps, script)
}

fn total_count(value: KeyValue) -> u64 {
    value.to_le_bytes().map(u64::from).iter().sum()
}

fn format_time(time: Millis) -> String {
    match time {
        ..1_000 => format!("{time} ms"),
        1_000..120_000 => format!("{:.1} seconds", time as f64 / 1e3),
        _ => format!("{} minutes", time / 60_000),
    }
}

impl Storyteller<'_> {
    fn name(&self, index: BoxIndex) -> &str {
        self.subject.graph.boxes[index].name()
    }

    /// Returns the cluster that a step is about. A step that is about none stays with the `previous` one.
    fn store_of_step(
        &self,
        event: Option<&RunEvent>,
        boxes: &[BoxIndex],
        previous: usize,
    ) -> usize {
        let is_involved = |server: &BoxServer| match event {
            Some(RunEvent::Stored(_, at, _) | RunEvent::Replicated(at)) => at == server,
            _ => boxes.contains(&server.index),
        };
        let scripts = &self.history.scripts;
        (previous..scripts.len())
            .chain(0..previous)
            .find(|&it| scripts[it].servers.iter().any(is_involved))
            .unwrap_or(previous)
    }

    fn script_value(&self, value: KeyValue) -> String {
        match value {
            0 => "(nothing)".to_owned(),
            _ if self.subject.counts => total_count(value).to_string(),
            _ => self.value(value),
        }
    }

    fn position_in(&self, store: usize, time: Millis, end: Millis) -> Option<StorePosition> {
        let script = self.history.scripts.get(store)?;
        let BoxServer { index, region, .. } = script.servers[0];
        let (boxes, name) = (&self.subject.graph.boxes, self.name(index));
        let name = match boxes.iter().filter(|it| it.name() == name).count() {
            1 => name,
            _ => &boxes[index].id,
        };
        Some(StorePosition {
            store: match script.servers.len() < self.subject.servers[index].len() {
                true => format!("{name} in region {}", region + 1),
                false => name.to_owned(),
            },
            line: script.line_at(time, end),
            script: Some(script.text(end, &|it| self.script_value(it))),
        })
    }

    fn server(&self, server: BoxServer) -> String {
        let region = if self.subject.graph.regions.count > 1 {
            format!(" in region {}", server.region + 1)
        } else {
            String::new()
        };
        match self.subject.kind(server) {
            BehaviorKind::Client => format!("User {}{region}", server.slot + 1),
            _ if self.subject.servers[server.index].len() == 1 => {
                self.name(server.index).to_owned()
            }
            _ => format!("{} #{}{region}", self.name(server.index), server.slot + 1),
        }
    }

    /// Numbers the writes that remain after shrinking from 1.
    fn rank(&self, number: u64) -> usize {
        self.history
            .requests
            .iter()
            .filter(|it| it.call.write.is_some_and(|it| it.number <= number))
            .count()
    }

    fn value(&self, value: KeyValue) -> String {
        match value {
            _ if self.subject.counts => format!("a count of {}", total_count(value)),
            0 => "no value".to_owned(),
            _ => format!("v{}", self.rank(value)),
        }
    }

    fn write(&self, write: KeyWrite) -> String {
        match write.effect {
            WriteEffect::Take if self.subject.claim.guarantee == SystemGuarantee::OneWinner => {
                format!("lock request {}", self.rank(write.number))
            }
            WriteEffect::Put | WriteEffect::Take => self.value(write.number),
            WriteEffect::Increment => format!("increment #{}", self.rank(write.number)),
            WriteEffect::Delete => "the delete".to_owned(),
        }
    }

    fn request(&self, call: &FlowCall) -> String {
        call.write
            .map_or("the read".to_owned(), |it| self.write(it))
    }

    fn describe_general(&self, time: Millis, event: &RunEvent) -> Option<(StoryPlace, String)> {
        let general = |text: &str| Some((StoryPlace::Boxes(Vec::new()), text.to_owned()));
        match event {
            RunEvent::Began => {
                let first = self
                    .history
                    .requests
                    .first()
                    .filter(|it| it.start < time)?
                    .call
                    .write?;
                general(&format!(
                    "An earlier write has given the key {}.",
                    self.value(first.apply(0).ok()?)
                ))
            }
            RunEvent::FailedOver => general("The system has time to fail over."),
            RunEvent::Elected(server) => Some((
                StoryPlace::Boxes(vec![server.index]),
                format!(
                    "{} becomes the {}.",
                    self.server(*server),
                    self.leader_title(*server)
                ),
            )),
            RunEvent::Healed => general("The fault ends."),
            RunEvent::Evicted(cache) if self.subject.claim.guarantee.needs_reads() => Some((
                StoryPlace::Boxes(vec![*cache]),
                format!("{} evicts the key.", self.name(*cache)),
            )),
            RunEvent::Fault(fault) => Some(self.describe_fault(time, fault)),
            _ => None,
        }
    }

    fn leader_title(&self, server: BoxServer) -> &str {
        match self.subject.graph.boxes[server.index].as_store() {
            Some(store) if store.architecture == StoreArchitecture::Primary => "primary",
            _ => "leader",
        }
    }

    fn is_leader(&self, server: BoxServer, time: Millis) -> bool {
        let mut leaders = self.history.events.iter().filter_map(|it| match it.2 {
            RunEvent::Elected(leader)
                if it.0 <= time && self.subject.peers(server).any(|it| it == leader) =>
            {
                Some(leader)
            }
            _ => None,
        });
        self.subject.peers(server).count() > 1 && leaders.next_back() == Some(server)
    }

    fn describe_fault(&self, time: Millis, fault: &LastingFault) -> (StoryPlace, String) {
        let (domain, verb) = match fault {
            LastingFault::CutArrow(arrow) => {
                return (
                    StoryPlace::Arrow(*arrow),
                    format!("The link {} fails.", self.subject.graph.arrow_name(*arrow)),
                );
            }
            LastingFault::Skew(server) => {
                return (
                    StoryPlace::Boxes(vec![server.index]),
                    format!(
                        "The clock of {} is {} seconds ahead.",
                        self.server(*server),
                        SKEW / 1_000
                    ),
                );
            }
            LastingFault::Crash(domain @ FaultDomain::Servers(_)) => (domain, "crashes"),
            LastingFault::Crash(domain) => (domain, "loses power"),
            LastingFault::Destroy(domain) => (domain, "is destroyed, with all its data"),
            LastingFault::Lag(servers) => (
                &FaultDomain::Servers(servers.clone()),
                "can reach the other replicas only slowly",
            ),
            LastingFault::LeaseExpiry(server) => {
                let caption = format!(
                    "The lock's holder pauses until its lease in {} has expired.",
                    self.name(server.index)
                );
                return (StoryPlace::Boxes(vec![server.index]), caption);
            }
            LastingFault::Isolate(domain @ FaultDomain::Servers(servers)) if servers.len() > 1 => {
                (domain, "are cut off from the other nodes")
            }
            LastingFault::Isolate(domain) => (domain, "is cut off by a network partition"),
        };
        let name = match domain {
            FaultDomain::Servers(servers) => servers
                .iter()
                .map(|&it| self.server(it))
                .collect::<Vec<_>>()
                .join(" and "),
            FaultDomain::Zone(zone) => format!("Zone {}", zone + 1),
            FaultDomain::Region(_) if self.subject.graph.regions.count == 1 => {
                "The design's only region".to_owned()
            }
            FaultDomain::Region(region) => format!("Region {}", region + 1),
            FaultDomain::Everything => "Every machine".to_owned(),
        };
        let mut boxes: Vec<BoxIndex> = self
            .subject
            .machines()
            .filter(|&it| domain.contains(it))
            .map(|it| it.index)
            .collect();
        boxes.dedup();
        let mut caption = format!("{name} {verb}.");
        for leader in self.subject.machines().filter(|&it| {
            *domain != FaultDomain::Everything && domain.contains(it) && self.is_leader(it, time)
        }) {
            caption += &format!(
                " {} was the {}.",
                self.server(leader),
                self.leader_title(leader)
            );
        }
        (StoryPlace::Boxes(boxes), caption)
    }

    fn describe(&self, call: &FlowCall, event: &RunEvent) -> Option<(StoryPlace, String)> {
        let (request, user) = (self.request(call), self.server(call.user));
        let operation = &self.subject.graph.operations[call.operation].name;
        let (at, caption) = match *event {
            RunEvent::Started if call.write.is_none() => {
                (call.user, format!("{user} starts a read ({operation})."))
            }
            // A test of a delete also sends the item's earlier values along the delete's path.
            RunEvent::Started
                if !self.subject.graph.operations[call.operation].stores_data()
                    && call
                        .write
                        .is_some_and(|it| it.effect != WriteEffect::Delete) =>
            {
                (call.user, format!("{user} sends {request}."))
            }
            RunEvent::Started => (call.user, format!("{user} sends {request} ({operation}).")),
            RunEvent::Finished(Err(_)) => {
                (call.user, format!("{user} gets an error for {request}."))
            }
            RunEvent::Finished(Ok(_)) if call.write.is_some() => (
                call.user,
                format!("{user} receives an acknowledgment for {request}."),
            ),
            RunEvent::Finished(Ok(reply)) => (
                call.user,
                format!("{user} reads {}.", self.value(reply.value.unwrap_or(0))),
            ),
            RunEvent::Replicated(to) => (
                to,
                format!(
                    "{} copies {request} to region {}.",
                    self.name(to.index),
                    to.region + 1
                ),
            ),
            RunEvent::Limited(at, count, is_admitted) => {
                let count = count.map_or("can't get the count".to_owned(), |it| {
                    format!("counts request {it}")
                });
                (
                    at,
                    format!(
                        "{} {count}, and {} it.",
                        self.server(at),
                        if is_admitted { "admits" } else { "rejects" }
                    ),
                )
            }
            _ => {
                return self
                    .describe_on_arrow(call, event)
                    .map(|(arrow, caption)| (StoryPlace::Arrow(arrow), caption));
            }
        };
        Some((StoryPlace::Boxes(vec![at.index]), caption))
    }

    fn describe_on_arrow(&self, call: &FlowCall, event: &RunEvent) -> Option<(ArrowIndex, String)> {
        let (graph, request) = (&self.subject.graph, self.request(call));
        let (from, to) = (
            |arrow| graph.source(arrow).name(),
            |arrow| graph.target(arrow).name(),
        );
        let in_transit = |arrow, message, leg| match message {
            _ if leg == MessageLeg::Reply => {
                format!("The reply from {} to {}", to(arrow), from(arrow))
            }
            BoxMessage::Fill(value, _) => format!(
                "The fill of {} with {}",
                to(arrow),
                self.value(value.unwrap_or(0))
            ),
            BoxMessage::Invalidate => {
                format!("The invalidation from {} to {}", from(arrow), to(arrow))
            }
            _ => format!(
                "On its way from {} to {}, {request}",
                from(arrow),
                to(arrow)
            ),
        };
        Some(match *event {
            RunEvent::Received(arrow, at) => {
                (arrow, format!("{} receives {request}.", self.server(at)))
            }
            RunEvent::Stored(arrow, at, result) => {
                let action = match result {
                    Ok(reply) if call.write.is_none() => format!(
                        "returns {}",
                        reply
                            .value
                            .map_or("other data".to_owned(), |it| self.value(it))
                    ),
                    Ok(_) if self.subject.splits_value(at.index) => format!(
                        "stores {request} in part {} of the split key",
                        call.write.map_or(0, part_of) + 1
                    ),
                    Ok(_) => format!("acknowledges {request}"),
                    Err(CallFailure::Rejected) => format!("rejects {request}"),
                    Err(_) => format!("can't reach enough replicas for {request}"),
                };
                (arrow, format!("{} {action}.", self.server(at)))
            }
            RunEvent::Cached(arrow, at, message, value) => {
                let action = match (message, value) {
                    (BoxMessage::Lookup, _) if call.write.is_some() => {
                        "grants the writer a lease".to_owned()
                    }
                    (BoxMessage::Lookup, Some(value)) => {
                        format!("has a hit, and returns {}", self.value(value))
                    }
                    (BoxMessage::Lookup, None) => "has a miss".to_owned(),
                    (BoxMessage::Fill(offered, _), _) if offered != value => {
                        "rejects the fill, because a write has revoked its lease".to_owned()
                    }
                    (BoxMessage::Fill(..), value) => {
                        format!("is filled with {}", self.value(value?))
                    }
                    (_, Some(value)) => format!("stores {}", self.value(value)),
                    (_, None) => "removes the key".to_owned(),
                };
                let owner = if at.index == graph.arrows[arrow].to {
                    String::new()
                } else {
                    format!("{} in ", to(arrow))
                };
                (arrow, format!("{owner}{} {action}.", self.server(at)))
            }
            RunEvent::AcknowledgedFirst(arrow) => (
                arrow,
                format!(
                    "{} acknowledges {request} before processing it, so {} won't send it again.",
                    to(arrow),
                    from(arrow)
                ),
            ),
            RunEvent::Redelivered(arrow) => (
                arrow,
                format!(
                    "{} has no acknowledgment for {request}, so it delivers it again.",
                    from(arrow)
                ),
            ),
            RunEvent::Dropped(arrow) => (
                arrow,
                format!(
                    "{} loses {request}, which it will no longer pass on to {}.",
                    from(arrow),
                    to(arrow)
                ),
            ),
            RunEvent::Lost(arrow, message, leg)
            | RunEvent::Struck(arrow, message, MessageFault::Lose(leg)) => (
                arrow,
                format!("{} is lost.", in_transit(arrow, message, leg)),
            ),
            RunEvent::Struck(arrow, message, fault) => (
                arrow,
                match fault {
                    MessageFault::Delay(leg, _) => {
                        format!("{} is delayed.", in_transit(arrow, message, leg))
                    }
                    MessageFault::Pause => format!(
                        "{} pauses before it sends {request} to {}.",
                        from(arrow),
                        to(arrow)
                    ),
                    MessageFault::SlowReplication => {
                        format!("{} is slow to replicate {request}.", to(arrow))
                    }
                    _ => format!(
                        "{} is delayed until {} has given up.",
                        in_transit(arrow, message, MessageLeg::Request),
                        from(arrow)
                    ),
                },
            ),
            RunEvent::TimedOut(arrow) => (
                arrow,
                format!(
                    "The call from {} to {} gets no reply.",
                    from(arrow),
                    to(arrow)
                ),
            ),
            RunEvent::FoundDown(arrow) => (
                arrow,
                format!(
                    "The call to {} finds no server that it can reach.",
                    to(arrow)
                ),
            ),
            _ => return None,
        })
    }

    /// Returns the boxes concerned and a sentence.
    fn describe_violation(&self, violation: &ClaimViolation) -> (Vec<BoxIndex>, String) {
        let seen = |request: SeenRequest, text: &str| {
            (
                vec![request.call.user.index],
                format!("{} {text}.", self.server(request.call.user)),
            )
        };
        let age = |read: SeenRequest, write: SeenRequest| {
            format_time(read.start - write.succeeded_at().unwrap_or(0))
        };
        let holds = |(index, value): (BoxIndex, KeyValue)| {
            format!("{} has {}", self.name(index), self.value(value))
        };
        match *violation {
            ClaimViolation::Lost(write, None) => (
                Vec::new(),
                format!(
                    "No box stores {}, although it was acknowledged.",
                    self.write(write)
                ),
            ),
            ClaimViolation::Lost(write, Some(kept)) => (
                vec![kept.0],
                format!(
                    "In the end, {}, so it lacks {}, which was acknowledged.",
                    holds(kept),
                    self.write(write)
                ),
            ),
            ClaimViolation::Repeated(write, index, value) => (
                vec![index],
                format!(
                    "In the end, {} has applied {} {}.",
                    self.name(index),
                    self.write(write),
                    match write.count_in(value) {
                        2 => "twice".to_owned(),
                        count => format!("{count} times"),
                    }
                ),
            ),
            ClaimViolation::Reordered(write, index, value) => (
                vec![index],
                format!(
                    "In the end, {}, although {} was sent after that was acknowledged.",
                    holds((index, value)),
                    self.write(write)
                ),
            ),
            ClaimViolation::Diverged([a, b]) if a.0 == b.0 => (
                vec![a.0],
                format!(
                    "In the end, {} in one region, but {} in another.",
                    holds(a),
                    self.value(b.1)
                ),
            ),
            ClaimViolation::Diverged([a, b]) => (
                vec![a.0, b.0],
                format!(
                    "In the end, {}, but {}, and nothing repairs that.",
                    holds(a),
                    holds(b)
                ),
            ),
            ClaimViolation::Stale(read, write) => seen(
                read,
                &format!(
                    "reads {}, although {} was acknowledged {} earlier",
                    self.value(read.value()),
                    self.request(&write.call),
                    age(read, write)
                ),
            ),
            ClaimViolation::Inconsistent(read, value) => seen(
                read,
                &format!(
                    "reads {} instead of {}, although no write is in progress",
                    self.value(read.value()),
                    self.value(value)
                ),
            ),
            ClaimViolation::Outlived(read, write) => seen(
                read,
                &format!(
                    "still reads {}, {} after it was written",
                    self.value(read.value()),
                    age(read, write)
                ),
            ),
            ClaimViolation::Regressed(read, value) => seen(
                read,
                &format!(
                    "reads {}, although an earlier read returned {}",
                    self.value(read.value()),
                    self.value(value)
                ),
            ),
            ClaimViolation::Stalled(arrow) => (
                vec![self.subject.graph.arrows[arrow].to],
                format!(
                    "The messages along {} wait for as long as the outage lasts.",
                    self.subject.graph.arrow_name(arrow)
                ),
            ),
            ClaimViolation::Failed(request) => seen(
                request,
                &format!(
                    "gets an error for {}, even after the failover and a retry",
                    self.subject.graph.operations[request.call.operation].name
                ),
            ),
            ClaimViolation::AcceptedByMinority(request) => seen(
                request,
                "writes successfully on the minority side of the network partition",
            ),
            ClaimViolation::SecondWinner(request) => {
                seen(request, "gets a lock that was already granted")
            }
            ClaimViolation::OverLimit(count) => (
                self.subject.graph.boxes_of_kind(BehaviorKind::Limiter),
                format!(
                    "With the limit scaled down to {SCALED_LIMIT} requests per window, {count} get through."
                ),
            ),
        }
    }
}
