//! Turns the typed events of a counterexample into steps on the design's own boxes and arrows.

pub(crate) mod names;
mod narration;

use std::collections::BTreeSet;

use kvorum_design::{
    ArrowIndex, BehaviorKind, BoxIndex, OperationEffect, ReplicaLevel, StoreArchitecture,
    SystemGuarantee, join_with_and,
};

use crate::executor::Millis;
use crate::faults::{FaultDomain, LastingFault, MessageFault, MessageLeg, SKEW};
use crate::hot_key::part_of;
use crate::interpreter::{
    BoxMessage, CallFailure, CallResult, FlowCall, KeyValue, KeyWrite, SCALED_LIMIT, WriteEffect,
};
use crate::judge::ClaimViolation;
use crate::network::BoxServer;
use crate::run::{SeenRequest, SystemHistory, TimedEvent};
use crate::store_scripts::{ReplayScript, StorePosition};
use crate::subject::SearchSubject;

/// The number of steps from which a story no longer gives each hop of a request its own.
const LONG_STORY_STEPS: usize = 20;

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
    Outlasted,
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
    /// The line of the request whose answer the step gives, if that is certain.
    answered_line: Option<usize>,
    /// Whether the step belongs to a read.
    is_read: bool,
    /// The server and the request, if the step says only that one has received the other.
    hop: Option<(String, String)>,
}

enum StoryPlace {
    Arrow(ArrowIndex),
    Boxes(Vec<BoxIndex>),
}

pub(crate) struct Storyteller<'a> {
    pub(crate) subject: &'a SearchSubject,
    pub(crate) history: &'a SystemHistory,
}

/// Returns the steps of a run, of which the last is the violation, and a script that replays it.
pub(crate) fn tell_story(
    subject: &SearchSubject,
    history: &SystemHistory,
    violation: &ClaimViolation,
) -> (Vec<StoryStep>, ReplayScript) {
    let teller = Storyteller { subject, history };
    let (witness, mut boxes) = (violation.witness(), teller.boxes_of_violation(violation));
    let conclusion = teller.describe_violation(violation);
    let end = witness.and_then(|it| it.end).map_or(Millis::MAX, |it| it.0);
    let events = history.events_after_preparation();
    let events = Vec::from_iter(events.filter(|it| it.0 <= end));
    let graph = &subject.graph;
    let mut store = 0;
    let mut step = |time: Millis, kind, place, caption, [event, shown]: [Option<&RunEvent>; 2]| {
        let (is_arrow, boxes) = match place {
            // A store and its index are one drawn box.
            StoryPlace::Arrow(it) if graph.source(it).id == graph.target(it).id => {
                (false, vec![graph.arrows[it].to])
            }
            StoryPlace::Arrow(it) => (true, vec![graph.arrows[it].from, graph.arrows[it].to]),
            StoryPlace::Boxes(boxes) => (false, boxes),
        };
        let seconds = time.saturating_sub(events.first().map_or(0, |it| it.0)) as f64 / 1e3;
        store = teller.store_of_step(event, &boxes, store);
        let boxes = teller.drawn_ids(&boxes, shown);
        StoryStep {
            inside: teller.position_in(store, event, time, end),
            answered_line: teller.answered_line(store, event, time),
            is_read: false,
            hop: None,
            seconds,
            kind,
            is_arrow: is_arrow && boxes.len() == 2,
            boxes,
            caption,
        }
    };
    let mut steps: Vec<StoryStep> = Vec::new();
    let mut told_until = 0;
    for (position, (time, call, event)) in events.iter().enumerate() {
        if position < told_until {
            continue;
        }
        if let (RunEvent::Redelivered(arrow), (count @ 2.., length)) =
            (event, count_failed_deliveries(&events[position..]))
        {
            let caption = format!(
                "{} delivers the message {count} more times, and each attempt fails.",
                graph.source(*arrow).name()
            );
            let place = StoryPlace::Arrow(*arrow);
            steps.push(step(
                *time,
                StoryKind::Step,
                place,
                caption,
                [Some(event); 2],
            ));
            told_until = position + length;
            continue;
        }
        let kind = match event {
            RunEvent::Fault(_) | RunEvent::Struck(..) => StoryKind::Fault,
            _ => StoryKind::Step,
        };
        let is_idle = matches!(event, RunEvent::FailedOver)
            && steps.iter().all(|it| it.kind != StoryKind::Fault);
        let direct = call.and_then(|it| teller.without_relay(*time, &it, event));
        let shown = direct.as_ref().unwrap_or(event);
        let told = teller
            .describe_general(*time, event)
            .or_else(|| teller.describe(*time, call.as_ref()?, shown))
            .filter(|_| !is_idle);
        let hop = match (shown, call) {
            (RunEvent::Received(_, at), Some(call)) => {
                Some((teller.server(*at), teller.request(call)))
            }
            _ => None,
        };
        steps.extend(told.map(|(place, caption)| StoryStep {
            hop,
            is_read: call.is_some_and(|it| it.write.is_none()),
            ..step(*time, kind, place, caption, [event, shown].map(Some))
        }));
    }
    steps.dedup_by(|a, b| a.caption == b.caption);
    if steps.len() >= LONG_STORY_STEPS {
        steps = join_hops(&steps);
    }
    // The conclusion repeats what the last read returned.
    let repeated = steps.pop_if(|it| conclusion.starts_with(it.caption.trim_end_matches('.')));
    // If only undrawn nodes of a store have answered, the conclusion shows that the store took part.
    for (_, _, event) in &events {
        if let RunEvent::Stored(_, at, _) | RunEvent::Cached(_, at, ..) = *event
            && teller.is_undrawn(at)
            && !boxes.contains(&at.index)
            && steps
                .iter()
                .flat_map(|it| &it.boxes)
                .all(|it| graph.find_box(it) != Some(at.index))
        {
            boxes.push(at.index);
        }
    }
    let (time, place) = (events.last().map_or(0, |it| it.0), StoryPlace::Boxes(boxes));
    let mut last = step(time, StoryKind::Violation, place, conclusion, [None; 2]);
    let store_of = |step: &StoryStep| step.inside.as_ref().map(|it| it.store.clone());
    let repeated = repeated.filter(|it| store_of(it) == store_of(&last));
    if let Some(repeated) = repeated {
        (last.answered_line, last.is_read) = (repeated.answered_line, repeated.is_read);
    }
    steps.push(last);
    let mut sent = BTreeSet::new();
    for inside in steps.iter_mut().filter_map(|it| it.inside.as_mut()) {
        if !sent.insert(inside.store.clone()) {
            inside.script = None;
            inside.drawn_nodes.clear();
        }
    }
    let script = ReplayScript::new(&steps, history.scripts.get(store), violation, &|it| {
        teller.script_value(it)
    });
    (steps, script)
}

/// Tells in one step how a request passes several servers in a row.
fn join_hops(steps: &[StoryStep]) -> Vec<StoryStep> {
    let continues = |a: &StoryStep, b: &StoryStep| {
        let hops = a.hop.as_ref().zip(b.hop.as_ref());
        hops.is_some_and(|(a, b)| a.1 == b.1) && a.boxes.last() == b.boxes.first()
    };
    Vec::from_iter(steps.chunk_by(continues).map(|path| {
        let mut step = path[0].clone();
        if let (Some((_, request)), [_, further @ ..]) = (&path[0].hop, path)
            && !further.is_empty()
        {
            let servers = Vec::from_iter(path.iter().filter_map(|it| Some(it.hop.clone()?.0)));
            step.caption = format!("{} receive {request} in turn.", join_with_and(&servers));
            (step.boxes).extend(further.iter().filter_map(|it| it.boxes.last().cloned()));
            step.is_arrow = false;
        }
        step
    }))
}

/// Counts the redeliveries of one message with which some events start, as long as nothing else happens and each fails.
/// Also returns the number of their events.
fn count_failed_deliveries(events: &[&TimedEvent]) -> (usize, usize) {
    use RunEvent::{FoundDown, Lost, Received, Redelivered, Stored, TimedOut};
    let write = |it: &TimedEvent| it.1.and_then(|it| it.write);
    let (mut count, mut length) = (0, 0);
    for attempt in events.chunk_by(|_, next| !matches!(next.2, Redelivered(_))) {
        let is_futile = |it: &&TimedEvent| match (&it.2, &events[0].2) {
            _ if write(it) != write(events[0]) => false,
            (Redelivered(arrow), Redelivered(first)) => arrow == first,
            (Received(..) | Stored(_, _, Err(_)) | TimedOut(_) | FoundDown(_) | Lost(..), _) => {
                true
            }
            _ => false,
        };
        // Only another delivery shows that an attempt has failed.
        if length + attempt.len() == events.len() || !attempt.iter().all(is_futile) {
            break;
        }
        (count, length) = (count + 1, length + attempt.len());
    }
    (count, length)
}

fn total_count(value: KeyValue) -> u64 {
    value.to_le_bytes().map(u64::from).iter().sum()
}

fn format_time(time: Millis) -> String {
    match time {
        0 => "less than 1 ms".to_owned(),
        1..1_000 => format!("{time} ms"),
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

    /// Returns whether the stores keep a counter only to trace the writes of another kind of value, such as a cart.
    fn has_stand_in_counter(&self) -> bool {
        self.subject.counts && self.subject.operation().effect != OperationEffect::Count
    }

    /// Names the writes that a node loses in a crash, because it has them only in memory.
    fn describe_forgotten(&self, time: Millis, server: BoxServer) -> Option<String> {
        (self.subject.store(server.index)).filter(|it| it.is_in_memory)?;
        let (replicas, requests) = (&self.history.replicas, self.history.requests.iter());
        let writes = requests.filter_map(|it| it.call.write);
        let held = writes.filter(|&it| replicas.holders(server.index, it, time).contains(&server));
        let held = Vec::from_iter(held.map(|it| self.write(it)));
        (!held.is_empty()).then(|| format!(" It loses its copy of {}.", join_with_and(&held)))
    }

    fn script_value(&self, value: KeyValue) -> String {
        match value {
            0 => "(nothing)".to_owned(),
            _ if self.subject.counts => total_count(value).to_string(),
            _ => self.value(value),
        }
    }

    fn answered_line(&self, store: usize, event: Option<&RunEvent>, time: Millis) -> Option<usize> {
        let (script, Some(RunEvent::Stored(_, at, _))) = (self.history.scripts.get(store)?, event)
        else {
            return None;
        };
        script
            .answered_line(time, at.slot)
            .filter(|_| script.servers.contains(at))
    }

    fn position_in(
        &self,
        store: usize,
        event: Option<&RunEvent>,
        time: Millis,
        end: Millis,
    ) -> Option<StorePosition> {
        let via = match event {
            Some(RunEvent::Stored(_, at, _)) => format!(" via n{}", at.slot + 1),
            _ => String::new(),
        };
        let script = self.history.scripts.get(store)?;
        Some(StorePosition {
            store: self.cluster_name(&script.servers),
            line: self
                .answered_line(store, event, time)
                .unwrap_or_else(|| script.line_at(time, end, &via)),
            script: Some(script.text(end, &|it| self.script_value(it))),
            drawn_nodes: self.drawn_node_numbers(&script.servers),
        })
    }

    /// Numbers the writes that remain after shrinking from 1.
    fn rank(&self, number: u64) -> usize {
        let writes = self.history.requests.iter().filter_map(|it| it.call.write);
        writes.filter(|it| it.number <= number).count()
    }

    fn value(&self, value: KeyValue) -> String {
        match value {
            0 => "no value".to_owned(),
            _ if self.subject.counts => {
                let applied = (1..).zip(value.to_le_bytes()).filter(|it| it.1 > 0);
                let writes = Vec::from_iter(applied.map(|(number, times)| match times {
                    1 => self.counted_write(number),
                    _ => format!("{} ({times} times)", self.counted_write(number)),
                }));
                format!("a value that includes {}", join_with_and(&writes))
            }
            _ => format!("v{}", self.rank(value)),
        }
    }

    /// Names a write that adds to a value. An operation's name is often a verb, so it needs a noun after it.
    fn counted_write(&self, number: u64) -> String {
        let operation = self.subject.operation();
        match &self.subject.claim.event {
            Some(event) if *event != operation.name => format!("{event} #{}", self.rank(number)),
            _ => format!("{} request #{}", operation.name, self.rank(number)),
        }
    }

    /// Returns the name of the operation for which the users compete, unless the story is about a lock.
    fn contested_operation(&self) -> Option<&str> {
        let operation = self.subject.operation();
        let mut events = self.history.events.iter();
        let is_lock = operation.effect != OperationEffect::Take
            && !self.subject.is_conditional_put()
            || operation.name == "lock"
            || events.any(|it| matches!(it.2, RunEvent::Fault(LastingFault::LeaseExpiry(_))));
        (!is_lock).then_some(&operation.name)
    }

    pub(crate) fn write(&self, write: KeyWrite) -> String {
        match write.effect {
            WriteEffect::Take if self.subject.claim.guarantee == SystemGuarantee::OneWinner => {
                let name = self.contested_operation().unwrap_or("lock");
                format!("{name} request {}", self.rank(write.number))
            }
            WriteEffect::Put | WriteEffect::Take => self.value(write.number),
            WriteEffect::Increment => self.counted_write(write.number),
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
                let first = self.history.requests.first().filter(|it| it.start < time)?;
                let value = self.value(first.call.write?.apply(0).ok()?);
                general(&format!("The key already has {value}."))
            }
            RunEvent::FailedOver => general("The system has time to fail over."),
            RunEvent::Outlasted => general("The outage lasts too long for hints to cover it."),
            RunEvent::Elected(server) => {
                let (name, title) = (self.server(*server), self.leader_title(*server));
                let caption = format!("{name} becomes the {title}.");
                Some((StoryPlace::Boxes(vec![server.index]), caption))
            }
            RunEvent::Healed => general("The fault ends."),
            RunEvent::Evicted(cache) if self.subject.claim.guarantee.needs_reads() => Some((
                StoryPlace::Boxes(vec![*cache]),
                format!("{} evicts the key.", self.name(*cache)),
            )),
            RunEvent::Fault(fault) => Some(self.describe_fault(time, fault)),
            _ => None,
        }
    }

    pub(crate) fn leader_title(&self, server: BoxServer) -> &str {
        match self.subject.store(server.index) {
            Some(store) if store.architecture == StoreArchitecture::Primary => "primary",
            _ => "leader",
        }
    }

    /// Returns the leaders that a server's cluster has had by `time`, in order.
    pub(crate) fn leaders_until(
        &self,
        server: BoxServer,
        time: Millis,
    ) -> impl Iterator<Item = BoxServer> {
        self.history.events.iter().filter_map(move |it| match it.2 {
            RunEvent::Elected(leader)
                if it.0 <= time && self.subject.peers(server).any(|it| it == leader) =>
            {
                Some(leader)
            }
            _ => None,
        })
    }

    fn is_leader(&self, server: BoxServer, time: Millis) -> bool {
        self.subject.peers(server).count() > 1
            && self.leaders_until(server, time).last() == Some(server)
    }

    fn needs_leader(&self, arrow: ArrowIndex, call: &FlowCall) -> bool {
        let level = self.subject.graph.level(arrow, call.operation);
        call.write.is_some() || matches!(level, Some(ReplicaLevel::Leader | ReplicaLevel::Lease))
    }

    /// Returns whether a server only relays a request, because it hasn't led yet and the request needs the leader.
    fn relays(&self, time: Millis, server: BoxServer, arrow: ArrowIndex, call: &FlowCall) -> bool {
        let leaders = Vec::from_iter(self.leaders_until(server, time));
        self.needs_leader(arrow, call) && !leaders.is_empty() && !leaders.contains(&server)
    }

    /// Credits a relayed answer to the drawn leader that gave it. Once that leader has failed, the relay can matter.
    fn without_relay(&self, time: Millis, call: &FlowCall, event: &RunEvent) -> Option<RunEvent> {
        let RunEvent::Stored(arrow, at, result @ (Ok(_) | Err(CallFailure::Rejected))) = *event
        else {
            return None;
        };
        let [leader] = Vec::from_iter(self.leaders_until(at, time))[..] else {
            return None;
        };
        let mut failures = self.history.failed_domains();
        let has_failed = failures.any(|(since, it)| since <= time && it.contains(leader));
        (self.has_drawn_leader(at.index) && self.needs_leader(arrow, call) && !has_failed)
            .then_some(RunEvent::Stored(arrow, leader, result))
    }

    fn describe_fault(&self, time: Millis, fault: &LastingFault) -> (StoryPlace, String) {
        let (domain, verb) = match fault {
            LastingFault::CutArrow(arrow) => {
                let caption = format!("The link {} fails.", self.subject.graph.arrow_name(*arrow));
                return (StoryPlace::Arrow(*arrow), caption);
            }
            LastingFault::Skew(server) => {
                let (name, seconds) = (self.server(*server), SKEW / 1_000);
                let caption = format!("The clock of {name} is {seconds} seconds ahead.");
                return (StoryPlace::Boxes(vec![server.index]), caption);
            }
            LastingFault::Crash(domain @ FaultDomain::Servers(_)) => (domain, "crashes"),
            LastingFault::Crash(domain) => (domain, "loses power"),
            LastingFault::Destroy(domain) => (domain, "is destroyed, with all its data"),
            LastingFault::Lag(servers) => (
                &FaultDomain::Servers(servers.clone()),
                "can reach the other replicas only slowly",
            ),
            LastingFault::SlowElection(server) => {
                let (store, node) = (self.name(server.index), self.server(*server));
                let caption = format!(
                    "Slow links inside {store} hold up the failover. Those of {node} recover first."
                );
                return (StoryPlace::Boxes(vec![server.index]), caption);
            }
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
            FaultDomain::Servers(servers) => {
                join_with_and(&Vec::from_iter(servers.iter().map(|&it| self.server(it))))
            }
            FaultDomain::Zone(zone) => format!("Zone {}", zone + 1),
            FaultDomain::Region(_) if self.subject.graph.regions.count == 1 => {
                "The design's only region".to_owned()
            }
            FaultDomain::Region(region) => format!("Region {}", region + 1),
            FaultDomain::Everything => "Every machine".to_owned(),
        };
        let struck = || self.subject.machines().filter(|&it| domain.contains(it));
        let mut boxes = Vec::from_iter(struck().map(|it| it.index));
        boxes.dedup();
        let mut caption = format!("{name} {verb}.");
        let is_partial = *domain != FaultDomain::Everything;
        for leader in struck().filter(|&it| is_partial && self.is_leader(it, time)) {
            let (name, title) = (self.server(leader), self.leader_title(leader));
            caption += &format!(" {name} was the {title}.");
        }
        if let LastingFault::Crash(FaultDomain::Servers(servers)) = fault
            && let [server] = servers[..]
            && self.has_stand_in_counter()
        {
            caption.extend(self.describe_forgotten(time, server));
        }
        (StoryPlace::Boxes(boxes), caption)
    }

    fn describe(
        &self,
        time: Millis,
        call: &FlowCall,
        event: &RunEvent,
    ) -> Option<(StoryPlace, String)> {
        use RunEvent::{Finished, Limited, Replicated, Started};
        let (request, user) = (self.request(call), self.server(call.user));
        let operation = &self.subject.graph.operations[call.operation];
        let by_user = |action: String| (call.user, format!("{user} {action}."));
        let (at, caption) = match *event {
            Started => by_user(match call.write {
                None => format!("starts a read ({})", operation.name),
                // A test of a delete also sends the item's earlier values along the delete's path.
                Some(write) if !operation.stores_data() && write.effect != WriteEffect::Delete => {
                    format!("sends {request}")
                }
                Some(write) if write.effect == WriteEffect::Increment => {
                    let event = self.subject.claim.event.as_deref().unwrap_or("send");
                    match operation.name == "send" && event == "send" {
                        true => format!("makes {request}"),
                        false => format!("sends {request}"),
                    }
                }
                Some(_)
                    if self.subject.claim.guarantee == SystemGuarantee::OneWinner
                        && self.contested_operation() == Some(&operation.name) =>
                {
                    format!("sends {request}")
                }
                Some(_) => format!("sends {request} ({})", operation.name),
            }),
            Finished(result) => by_user(match result {
                Err(_) => format!("gets an error for {request}"),
                Ok(_) if call.write.is_some() => {
                    format!("receives an acknowledgment for {request}")
                }
                Ok(reply) => format!("reads {}", self.value(reply.value.unwrap_or(0))),
            }),
            Replicated(to) => {
                let (store, region) = (self.name(to.index), to.region + 1);
                (to, format!("{store} copies {request} to region {region}."))
            }
            Limited(at, count, is_admitted) => {
                let object = count.map_or("the request", |_| "it");
                let count = count.map_or("can't get the count".to_owned(), |it| {
                    format!("counts request {it}")
                });
                let verb = if is_admitted { "admits" } else { "rejects" };
                (
                    at,
                    format!("{} {count}, and {verb} {object}.", self.server(at)),
                )
            }
            _ => return self.describe_on_arrow(time, call, event),
        };
        Some((StoryPlace::Boxes(vec![at.index]), caption))
    }

    fn describe_on_arrow(
        &self,
        time: Millis,
        call: &FlowCall,
        event: &RunEvent,
    ) -> Option<(StoryPlace, String)> {
        use RunEvent::*;
        let arrow = match *event {
            Received(it, _) | Stored(it, ..) | Cached(it, ..) | Struck(it, ..) | Lost(it, ..) => it,
            AcknowledgedFirst(it) | Redelivered(it) | Dropped(it) => it,
            TimedOut(it) | FoundDown(it) => it,
            _ => return None,
        };
        let (graph, request) = (&self.subject.graph, self.request(call));
        let (from, to) = (graph.source(arrow).name(), graph.target(arrow).name());
        let in_transit = |message, leg| match message {
            _ if leg == MessageLeg::Reply => format!("The reply from {to} to {from}"),
            BoxMessage::Fill(value, _) => {
                format!("The fill of {to} with {}", self.value(value.unwrap_or(0)))
            }
            BoxMessage::Count if graph.arrows[arrow].is_write_back => {
                format!("The status update from {from} to {to}")
            }
            BoxMessage::Invalidate => format!("The invalidation from {from} to {to}"),
            _ => format!("On its way from {from} to {to}, {request}"),
        };
        let caption = match *event {
            Received(_, at) => format!("{} receives {request}.", self.server(at)),
            Stored(_, at, result) => {
                let action = match result {
                    Ok(reply) if call.write.is_none() => match reply.value {
                        Some(value) => format!("returns {}", self.value(value)),
                        None => "returns other data".to_owned(),
                    },
                    Ok(_) if self.subject.splits_value(at.index) => format!(
                        "stores {request} in part {} of the split key",
                        call.write.map_or(0, part_of) + 1
                    ),
                    Ok(_) if call.is_async && graph.source(arrow).as_store().is_some() => {
                        format!("stores a background copy of {request} from {from}")
                    }
                    Ok(_) => format!("acknowledges {request}"),
                    Err(CallFailure::Rejected) => format!("rejects {request}"),
                    Err(_) => format!("can't reach enough replicas for {request}"),
                };
                let (name, title) = (self.server(at), self.leader_title(at));
                match result {
                    Ok(_) | Err(CallFailure::Rejected) if self.relays(time, at, arrow, call) => {
                        format!("{name} {action} on behalf of the {title}.")
                    }
                    Ok(_)
                        if self.has_drawn_leader(at.index)
                            && self.is_leader(at, time)
                            && !self.needs_leader(arrow, call) =>
                    {
                        format!(
                            "{name}, which shares the reads with its replicas in this model, {action}."
                        )
                    }
                    _ => format!("{name} {action}."),
                }
            }
            Cached(_, at, message, value) => {
                use BoxMessage::{Fill, Lookup};
                let action = match (message, value.map(|it| self.value(it))) {
                    (Lookup, _) if call.write.is_some() => "grants the writer a lease".to_owned(),
                    (Lookup, Some(value)) => format!("has a hit, and returns {value}"),
                    (Lookup, None) => "has a miss".to_owned(),
                    (Fill(offered, _), _) if offered != value => {
                        "rejects the fill, because a write has revoked its lease".to_owned()
                    }
                    (Fill(..), value) => format!("is filled with {}", value?),
                    (_, Some(value)) => format!("stores {value}"),
                    (_, None) => "removes the key".to_owned(),
                };
                match at.index == graph.arrows[arrow].to {
                    true => format!("{} {action}.", self.server(at)),
                    false => format!("{to} in {} {action}.", self.server(at)),
                }
            }
            AcknowledgedFirst(_) => format!(
                "{to} acknowledges {request} before processing it, so {from} won't send it again."
            ),
            Redelivered(_) if graph.source(arrow).as_store().is_some() => {
                format!(
                    "{to} hasn't recorded {request} as processed, so it gets it from {from} again."
                )
            }
            Redelivered(_) => {
                format!("{to} hasn't recorded {request} as processed, so {from} delivers it again.")
            }
            Dropped(_) => {
                format!(
                    "{from} loses its copy of {request}, so it can't send or resend it to {to}."
                )
            }
            Lost(_, message, leg) | Struck(_, message, MessageFault::Lose(leg)) => {
                format!("{} is lost.", in_transit(message, leg))
            }
            Struck(_, message, fault) => match fault {
                MessageFault::Delay(leg, _) => format!("{} is delayed.", in_transit(message, leg)),
                MessageFault::Pause => format!("{from} pauses before it sends {request} to {to}."),
                MessageFault::SlowCoordinator => format!("{to} is slow to replicate {request}."),
                MessageFault::LateReplicas(_) => format!(
                    "{to} is slow to send {request} to the replicas that it doesn't wait for."
                ),
                _ => format!(
                    "{} is delayed until {from} has given up.",
                    in_transit(message, MessageLeg::Request)
                ),
            },
            TimedOut(_) => format!("The call from {from} to {to} gets no reply."),
            FoundDown(_) => format!("The call to {to} finds no server that it can reach."),
            _ => return None,
        };
        Some((StoryPlace::Arrow(arrow), caption))
    }

    fn boxes_of_violation(&self, violation: &ClaimViolation) -> Vec<BoxIndex> {
        use ClaimViolation::*;
        match *violation {
            Lost(_, Some((it, _))) | Repeated(_, it, _) | Reordered(_, it, _) => vec![it],
            Diverged([a, b]) if a.0 == b.0 => vec![a.0],
            Diverged([a, b]) => vec![a.0, b.0],
            Stalled(arrow) => vec![self.subject.graph.arrows[arrow].to],
            OverLimit(_) => self.subject.graph.boxes_of_kind(BehaviorKind::Limiter),
            _ => Vec::from_iter(violation.witness().map(|it| it.call.user.index)),
        }
    }

    fn describe_violation(&self, violation: &ClaimViolation) -> String {
        use ClaimViolation::*;
        let witness = violation.witness();
        let user = witness.map_or(String::new(), |it| self.server(it.call.user));
        let seen = self.value(witness.map_or(0, |it| it.value()));
        let age = |read: SeenRequest, write: SeenRequest| {
            format_time(read.start - write.succeeded_at().unwrap_or(0))
        };
        let holds = |(index, value)| format!("{} has {}", self.name(index), self.value(value));
        match *violation {
            Lost(write, None) => format!(
                "No box stores {}, although it was acknowledged.",
                self.write(write)
            ),
            Lost(write, Some(kept)) if write.effect == WriteEffect::Delete => {
                format!(
                    "In the end, {}, although the delete was acknowledged.",
                    holds(kept)
                )
            }
            Lost(write, Some((index, _))) if self.history.replicas.is_stranded(index, write) => {
                let (name, write) = (self.name(index), self.write(write));
                format!(
                    "In the end, {name} can't serve any read, although it acknowledged {write}."
                )
            }
            Lost(write, Some((index, value))) => {
                let instead = match value {
                    0 if self.rank(write.number) > 1 => " It has no value at all.".to_owned(),
                    _ if value == 0 || self.subject.counts => String::new(),
                    _ => format!(" It has {} instead.", self.value(value)),
                };
                let (name, write) = (self.name(index), self.write(write));
                format!(
                    "In the end, {name} lacks {write}, although that write was acknowledged.{instead}"
                )
            }
            Repeated(write, index, value) => {
                let (name, repeated) = (self.name(index), self.write(write));
                match write.count_in(value) {
                    2 => format!("In the end, {name} has applied {repeated} twice."),
                    count => format!("In the end, {name} has applied {repeated} {count} times."),
                }
            }
            Reordered(write, index, value) => format!(
                "In the end, {}, although {} was sent after that write was acknowledged.",
                holds((index, value)),
                self.write(write)
            ),
            Diverged([a, b]) if a.0 == b.0 => {
                let (first, second) = (holds(a), self.value(b.1));
                format!("In the end, {first} in one region, but {second} in another.")
            }
            Diverged(pair) => {
                let [first, second] = pair.map(holds);
                format!("In the end, {first}, but {second}, and nothing repairs that.")
            }
            Stale(read, write) => {
                let (missed, age) = (self.request(&write.call), age(read, write));
                match write.call.write.map(|it| it.effect) {
                    Some(WriteEffect::Increment) => format!(
                        "{user} reads a value without {missed}, which was acknowledged {age} earlier."
                    ),
                    _ => format!(
                        "{user} reads {seen}, although {missed} was acknowledged {age} earlier."
                    ),
                }
            }
            Inconsistent(_, value) => format!(
                "{user} reads {seen} instead of {}, although no write is in progress.",
                self.value(value)
            ),
            Outlived(read, write) => format!(
                "{user} still reads {seen}, {} after it was written.",
                age(read, write)
            ),
            Regressed(_, value) => format!(
                "{user} reads {seen}, although an earlier read returned {}.",
                self.value(value)
            ),
            Stalled(arrow) => format!(
                "The messages along {} wait for as long as the outage lasts.",
                self.subject.graph.arrow_name(arrow)
            ),
            Failed(request) => format!(
                "The \"{}\" request of {user} fails, even after the failover and a retry.",
                self.subject.graph.operations[request.call.operation].name
            ),
            AcceptedByMinority(_) => {
                format!("{user} writes successfully on the minority side of the network partition.")
            }
            SecondWinner(_)
                if self.contested_operation().is_some() && self.subject.is_conditional_put() =>
            {
                format!(
                    "{user} succeeds, although another request has already replaced the version that it expects."
                )
            }
            SecondWinner(_) if self.contested_operation().is_some() => {
                format!(
                    "{user} succeeds, although another request has already claimed the same key."
                )
            }
            SecondWinner(_) => format!("{user} gets a lock that was already granted."),
            OverLimit(count) => format!(
                "With the limit scaled down to {SCALED_LIMIT} requests per window, {count} get through."
            ),
        }
    }
}
