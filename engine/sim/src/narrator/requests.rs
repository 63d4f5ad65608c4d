//! Words a client's request: its result, the replies that counted, and the reason for a failure.

use bytes::Bytes;
use kvorum_node::internal::{ChangeCause, CountedReplies, Fact, FactEvent, Refusal, RequestedWork};

use super::names::{describe_copy, describe_values, group_nodes};
use super::{Narrator, RequestNarration, Telling};
use crate::base::id::RequestId;
use crate::base::time::{Mono, Wall};
use crate::clock::wall_offset_ms;
use crate::node::{Edit, Level, Policy, ReplicationMode};
use crate::{Code, NodeId};

/// The smallest lead of a timestamp that is worth a sentence, in milliseconds.
const CLOCK_LEAD_MS_MIN: i64 = 1_000;

/// The facts of one request so far.
#[derive(Debug)]
pub(super) struct OpenRequest {
    pub(super) id: RequestId,
    step: usize,
    via: NodeId,
    at: Mono,
    work: RequestedWork,
    counted: Option<CountedReplies>,
    /// What the counted replies show. It is worded at once, because read repair then changes the copies.
    read_evidence: Vec<String>,
    refusal: Option<Refusal>,
    /// The nodes that its messages didn't reach, each with whether it was down.
    missed: Vec<(bool, NodeId)>,
    /// The replicas that stored its write, or appended it to their logs.
    stored: Vec<NodeId>,
    result: Option<Result<Vec<Bytes>, Code>>,
}

/// Returns a phrase that names a logged write.
pub(super) fn describe_edit(edit: &Edit) -> String {
    match edit {
        Edit::Put(value) => describe_values(core::slice::from_ref(value)),
        Edit::Delete => "the delete".to_owned(),
        Edit::Add(_) => "the increment".to_owned(),
    }
}

impl OpenRequest {
    /// Returns the phrase for this request's entry in a log, if it has one.
    pub(super) fn logged_text(&self) -> Option<String> {
        match &self.work {
            RequestedWork::Read => None,
            RequestedWork::Write(Some(value)) => Some(describe_edit(&Edit::Put(value.clone()))),
            RequestedWork::Write(None) => Some(describe_edit(&Edit::Add(1))),
            RequestedWork::Delete => Some(describe_edit(&Edit::Delete)),
        }
    }

    /// Returns the phrase for what a register has after this request, if that is known.
    pub(super) fn value_after(&self) -> Option<String> {
        match &self.work {
            RequestedWork::Write(Some(_)) => self.logged_text(),
            RequestedWork::Delete => Some(describe_values(&[])),
            RequestedWork::Read | RequestedWork::Write(None) => None,
        }
    }

    fn written(&self) -> String {
        match self.work {
            RequestedWork::Write(None) => "the update".to_owned(),
            _ => self.logged_text().unwrap_or_default(),
        }
    }

    /// Says why a node didn't get this request, as far as its lost messages show.
    fn reason_for_missing(&self, node: NodeId) -> Option<&'static str> {
        let (is_down, _) = self.missed.iter().rfind(|it| it.1 == node)?;
        Some(if *is_down { "down" } else { "unreachable" })
    }
}

/// Returns the nodes that counted, such as "A and the fallback node X".
fn describe_counted(counted: &CountedReplies, telling: &Telling<'_>) -> String {
    let (replicas, fallbacks) = (
        telling.names.list(&counted.replicas),
        telling.names.fallback_nodes(&counted.fallback_nodes),
    );
    match (counted.replicas.len(), counted.fallback_nodes.len()) {
        (_, 0) => replicas,
        (0, _) => format!("T{}", &fallbacks[1..]),
        _ => format!("{replicas} and {fallbacks}"),
    }
}

/// Returns whether a read has asked for every replica's reply, although the store's own R is lower.
fn asks_every_replica(counted: &CountedReplies, telling: &Telling<'_>) -> bool {
    let all = telling.replicas.len();
    let usual = match telling.cluster.config().read {
        Level::Count(count) => count,
        Level::Quorum => all / 2 + 1,
        Level::LocalOne => 1,
        _ => all,
    };
    counted.needed == all && usual < all
}

impl Narrator {
    /// Adds a fact, which hasn't been applied yet, to its request.
    pub(super) fn follow_request(&mut self, fact: &Fact, telling: &Telling<'_>) {
        let read_evidence = match &fact.event {
            FactEvent::Counted(counted) if !counted.is_write => {
                self.describe_replies(counted, telling)
            }
            FactEvent::Logged(write, ChangeCause::Log) => {
                let text = Some(describe_edit(&write.edit));
                let requests = self
                    .requests
                    .values_mut()
                    .filter(|it| it.logged_text() == text);
                return requests.for_each(|it| it.stored.push(fact.node));
            }
            // The node has lost whatever it hadn't made durable.
            FactEvent::Changed(change)
                if matches!(
                    change.cause,
                    ChangeCause::Crash | ChangeCause::Wipe | ChangeCause::FailedSync
                ) && !telling.cluster.mode().has_leaders() =>
            {
                let requests = self.requests.values_mut();
                return requests.for_each(|it| it.stored.retain(|node| *node != fact.node));
            }
            _ => Vec::new(),
        };
        let Some(id) = fact.request else { return };
        if let FactEvent::Requested(work) = &fact.event {
            let request = OpenRequest {
                id,
                step: self.steps,
                via: fact.node,
                at: fact.at,
                work: work.clone(),
                counted: None,
                read_evidence: Vec::new(),
                refusal: None,
                missed: Vec::new(),
                stored: Vec::new(),
                result: None,
            };
            self.requests.insert(id, request);
        }
        let Some(request) = self.requests.get_mut(&id) else {
            return;
        };
        match &fact.event {
            // A reply that comes after the client's answer explains nothing about it.
            FactEvent::Counted(_) | FactEvent::Refused(_) if request.result.is_some() => {}
            FactEvent::Counted(counted) => {
                (request.counted, request.read_evidence) =
                    (Some((**counted).clone()), read_evidence)
            }
            FactEvent::Refused(refusal) => request.refusal = Some(*refusal),
            FactEvent::Missed { is_down } => request.missed.push((*is_down, fact.node)),
            FactEvent::Changed(change) if change.cause == ChangeCause::Write => {
                request.stored.push(fact.node)
            }
            FactEvent::Answered(result) => request.result = Some(result.clone()),
            _ => {}
        }
    }

    pub(super) fn policy<'a>(&self, telling: &Telling<'a>) -> &'a Policy {
        let world = telling.cluster.world();
        &world
            .cluster(world.serving)
            .config
            .settings
            .tables
            .table_for_key(&self.key)
            .policy
    }

    /// Says what the nodes that served a read had, and what the other replicas had instead.
    fn describe_replies(&self, counted: &CountedReplies, telling: &Telling<'_>) -> Vec<String> {
        let names = telling.names;
        if telling.cluster.mode().has_leaders() {
            return Vec::from_iter(
                counted
                    .replicas
                    .iter()
                    .flat_map(|it| self.describe_source(*it, telling)),
            );
        }
        let replies = counted.copies.iter().map(|(node, copy)| {
            (
                (counted.fallback_nodes.contains(node), describe_copy(copy)),
                *node,
            )
        });
        let replies = group_nodes(replies);
        let mut clauses =
            Vec::from_iter(
                replies
                    .iter()
                    .map(|((is_fallback, held), nodes)| match is_fallback {
                        true => format!("{} had {held}", names.fallback_nodes(nodes)),
                        false => format!("{} had {held}", names.list(nodes)),
                    }),
            );
        clauses.sort();
        let subject = match (counted.copies.len(), counted.needed) {
            _ if asks_every_replica(counted, telling) => "The read asks every replica".to_owned(),
            (1, needed) => format!("One reply meets R = {needed}"),
            (_, needed) => format!("The replies meet R = {needed}"),
        };
        let mut sentences = vec![format!("{subject}: {}", clauses.join(", and "))];
        let repaired = counted.replicas.iter().filter_map(|node| {
            let mechanism = match self
                .copies
                .get(node)
                .filter(|it| !it.0.values.is_empty())?
                .1
            {
                ChangeCause::Hint => "Hinted handoff",
                ChangeCause::ReadRepair => "Read repair",
                ChangeCause::AntiEntropy => "Anti-entropy",
                _ => return None,
            };
            // A blocking read repair has already changed this copy, after its reply.
            let replied = &counted.copies.iter().find(|it| it.0 == *node)?.1;
            replied
                .agrees_with(&self.copy_on(*node))
                .then_some((mechanism, *node))
        });
        for (mechanism, nodes) in group_nodes(repaired) {
            sentences.push(format!("{mechanism} had updated {}", names.list(&nodes)));
        }
        let others = telling
            .replicas
            .iter()
            .filter(|it| !counted.replicas.contains(it));
        let others = others.map(|&node| (describe_copy(&self.copy_on(node)), node));
        for (held, nodes) in
            group_nodes(others.filter(|it| replies.iter().all(|reply| reply.0.1 != it.0)))
        {
            sentences.push(format!(
                "The read didn't use {}, which had {held}",
                names.list(&nodes)
            ));
        }
        sentences
    }

    /// Says which replica served a read in a leader-based mode.
    fn describe_source(&self, node: NodeId, telling: &Telling<'_>) -> Vec<String> {
        let (name, title) = (telling.names.of(node), telling.leader_title());
        let source = match self.leader {
            Some((_, leader)) if leader == node => format!("It comes from the {title}, {name}"),
            Some((_, leader)) => format!(
                "It comes from {name}, although the latest {title} is {}",
                telling.names.of(leader)
            ),
            None => format!("It comes from {name}"),
        };
        let unapplied = self.unapplied_write(node);
        let unapplied = unapplied.map(|it| {
            format!(
                "{name} hadn't applied {} from its log yet",
                describe_edit(&it.edit)
            )
        });
        [source].into_iter().chain(unapplied).collect()
    }

    pub(super) fn describe_request(
        &self,
        request: &OpenRequest,
        telling: &Telling<'_>,
    ) -> Option<RequestNarration> {
        let is_read = request.work == RequestedWork::Read;
        let (claim, evidence) = match request.result.as_ref()? {
            Ok(values) if is_read => (
                format!("The read returns {}", describe_values(values)),
                self.explain_read(request, values, telling),
            ),
            Ok(_) => (
                format!("The store acknowledges {}", request.written()),
                self.explain_write(request, telling),
            ),
            Err(_) if is_read => (
                "The read fails".to_owned(),
                explain_refusal(request, telling),
            ),
            Err(code) => {
                let claim = match (code, request.refusal) {
                    (Code::Ambiguous, Some(_)) => "The write times out",
                    (Code::Ambiguous, None) => "The write's outcome is unknown",
                    (Code::Unavailable, _) => "The store rejects the write as unavailable",
                    _ => "The store rejects the write",
                };
                let mut evidence = explain_refusal(request, telling);
                // A replica can log a write, and then reject it when it applies the entry.
                let may_apply = *code == Code::Ambiguous || !telling.cluster.mode().has_leaders();
                if may_apply || request.stored.is_empty() {
                    evidence.extend(self.describe_failed_write(request, telling));
                }
                (claim.to_owned(), evidence)
            }
        };
        Some(RequestNarration {
            id: request.id,
            step: request.step,
            via: request.via,
            is_read,
            has_failed: request.result.as_ref()?.is_err(),
            is_ambiguous: request.result == Some(Err(Code::Ambiguous)),
            claim,
            evidence,
        })
    }

    fn explain_read(
        &self,
        request: &OpenRequest,
        values: &[Bytes],
        telling: &Telling<'_>,
    ) -> Vec<String> {
        let copies = request
            .counted
            .iter()
            .flat_map(|it| &it.copies)
            .map(|it| &it.1);
        let has_loser = copies
            .clone()
            .any(|it| it.values.iter().any(|value| !values.contains(value)));
        let has_winner = copies
            .clone()
            .any(|it| it.values == values && !it.cell.is_empty());
        let now = telling.cluster.world().wall(request.via);
        let mut held = copies.clone().filter(|it| !it.cell.is_empty());
        let has_expired =
            has_loser && held.all(|it| now.as_ref().is_ok_and(|now| it.is_expired(*now)));
        let rule = match self.policy(telling) {
            _ if has_expired && values.is_empty() => Some("The value has expired"),
            Policy::Siblings if values.len() > 1 => {
                Some("These are siblings, because each was written without seeing the other")
            }
            Policy::Siblings if has_loser && has_winner => {
                Some("The version that had seen the other one wins")
            }
            Policy::Latest if has_loser && has_winner => Some("The highest timestamp wins"),
            _ => None,
        };
        let mut evidence = request.read_evidence.clone();
        if let Some(rule) = rule.filter(|_| !evidence.is_empty()) {
            evidence.insert(1, rule.to_owned());
        }
        evidence
    }

    /// Returns the replicas that have a request's write now. With leaders, that includes those that have only logged it.
    fn holders(&self, request: &OpenRequest, telling: &Telling<'_>) -> Vec<NodeId> {
        let version = request.counted.as_ref().and_then(|it| it.version);
        let has_write = |node: &&NodeId| {
            let copy = self.copy_on(**node);
            match version {
                // Without tombstones, a delete leaves no version behind.
                Some(_) if request.work == RequestedWork::Delete && copy.cell.is_empty() => {
                    request.stored.contains(node)
                }
                Some((dot, _)) => copy.cell.live().contains(dot),
                None => request.stored.contains(node),
            }
        };
        telling.replicas.iter().filter(has_write).copied().collect()
    }

    fn explain_write(&self, request: &OpenRequest, telling: &Telling<'_>) -> Vec<String> {
        let Some(counted) = request.counted.as_ref().filter(|it| it.is_write) else {
            return Vec::new();
        };
        let (names, holders) = (telling.names, self.holders(request, telling));
        let (confirmed, needed) = (describe_counted(counted, telling), counted.needed);
        let mut evidence = Vec::from_iter(self.describe_timestamp(request, telling));
        evidence.push(match telling.cluster.mode() {
            ReplicationMode::Primary if needed == 1 => {
                format!("The primary, {confirmed}, doesn't wait for a replica")
            }
            ReplicationMode::Primary => format!(
                "{confirmed} confirmed it, and the primary waits for {} of its replicas",
                needed - 1
            ),
            ReplicationMode::Raft => format!("{confirmed} logged it, which is a majority"),
            _ => format!("{confirmed} confirmed it, which meets W = {needed}"),
        });
        let late = Vec::from_iter(
            holders
                .iter()
                .copied()
                .filter(|it| !counted.replicas.contains(it)),
        );
        if !late.is_empty() {
            evidence.push(match telling.cluster.mode() {
                ReplicationMode::Raft => format!("{} logged it too", names.list(&late)),
                _ => format!("{} it too", names.with_verb(&late, "has", "have")),
            });
        }
        let others = telling.replicas.iter().filter(|it| !holders.contains(it));
        let others = others.map(|&node| {
            let copy = self.copy_on(node);
            let is_overruled = matches!(self.policy(telling), Policy::Latest)
                && counted.version.is_some_and(|(dot, stamp)| {
                    copy.cell.seen().covers(dot) && copy.cell.stamp() > stamp
                });
            (
                (
                    describe_copy(&copy),
                    is_overruled,
                    request.reason_for_missing(node),
                ),
                node,
            )
        });
        // A crashed replica's values are behind its own log, so they say nothing about what it has.
        let (down, others): (Vec<_>, Vec<_>) = others.partition(|(_, node)| {
            telling.cluster.mode().has_leaders() && !telling.cluster.is_up(*node)
        });
        if !down.is_empty() {
            let down = Vec::from_iter(down.into_iter().map(|it| it.1));
            evidence.push(format!("{} down", names.with_verb(&down, "is", "are")));
        }
        for ((held, is_overruled, missing), nodes) in group_nodes(others) {
            let still = names.with_verb(&nodes, "still has", "still have");
            let subject = if nodes.len() == 1 {
                "it is"
            } else {
                "they are"
            };
            evidence.push(match missing {
                _ if is_overruled => format!("{still} {held}, because its timestamp is higher"),
                Some(state) => format!("{still} {held}, because {subject} {state}"),
                None => format!("{still} {held}"),
            });
        }
        evidence
    }

    /// Says so if a timestamp that decides conflicts is ahead of the true time.
    fn describe_timestamp(&self, request: &OpenRequest, telling: &Telling<'_>) -> Option<String> {
        let (_, stamp) = request.counted.as_ref()?.version?;
        let lead_ms = wall_offset_ms(Wall(stamp.wall_ms), request.at);
        (matches!(self.policy(telling), Policy::Latest) && lead_ms >= CLOCK_LEAD_MS_MIN).then(
            || {
                let (name, seconds) = (telling.names.of(stamp.node), (lead_ms + 500) / 1_000);
                format!("{name} gives it a timestamp that is {seconds} seconds ahead")
            },
        )
    }

    /// Says where a failed write is.
    fn describe_failed_write(
        &self,
        request: &OpenRequest,
        telling: &Telling<'_>,
    ) -> Option<String> {
        let (written, mut holders) = (request.written(), self.holders(request, telling));
        // The client's next attempt can replace this one's version with the same value.
        if let RequestedWork::Write(Some(value)) = &request.work {
            let others = telling.replicas.iter().filter(|it| !holders.contains(it));
            let others = others.filter(|it| self.copy_on(**it).values.contains(value));
            let is_leaderless = !telling.cluster.mode().has_leaders();
            holders.extend(Vec::from_iter(others.filter(|_| is_leaderless)));
        }
        let names = telling.names.list(&holders);
        let is_unapplied = |node: &NodeId| {
            let mut logged = self.logged.iter().filter(|it| it.0 == *node);
            logged.any(|it| Some(describe_edit(&it.1.edit)) == request.logged_text())
        };
        Some(match telling.cluster.mode() {
            // The background sentences describe a Paxos proposal's changes.
            ReplicationMode::Leaderless if matches!(self.policy(telling), Policy::Cas) => {
                return None;
            }
            _ if holders.is_empty() => format!("No replica has {written}"),
            ReplicationMode::Leaderless => {
                format!("{names} stored {written} anyway, and nothing rolls that back")
            }
            ReplicationMode::Raft if 2 * holders.len() <= telling.replicas.len() => {
                format!("Only {names} logged {written}, and Raft needs a majority to commit it")
            }
            _ if holders.iter().all(is_unapplied) => {
                format!("{names} logged {written}, but no replica has applied it")
            }
            _ => format!("{names} logged {written} anyway"),
        })
    }
}

/// Gives the engine's reason for a failed request, and names the nodes that it couldn't reach.
fn explain_refusal(request: &OpenRequest, telling: &Telling<'_>) -> Vec<String> {
    let (names, via) = (telling.names, telling.names.of(request.via));
    let down = Vec::from_iter(
        telling
            .replicas
            .iter()
            .copied()
            .filter(|it| !telling.cluster.is_up(*it)),
    );
    let lacks_majority =
        telling.cluster.mode() == ReplicationMode::Raft && 2 * down.len() >= telling.replicas.len();
    let reason = request.refusal.and_then(|refusal| {
        Some(match refusal {
            Refusal::TooFewReplies => {
                let counted = request.counted.as_ref()?;
                let (verb, quorum) = match (counted.is_write, &request.work) {
                    (true, _) => ("confirmed it", "W is"),
                    (false, RequestedWork::Read) if asks_every_replica(counted, telling) => {
                        ("gave a usable reply", "this read needs all")
                    }
                    (false, RequestedWork::Read) => ("gave a usable reply", "R is"),
                    (false, _) => (
                        "gave a usable reply to the read that precedes it",
                        "that needs",
                    ),
                };
                let subject = match counted.replicas.len() + counted.fallback_nodes.len() {
                    0 => "No node".to_owned(),
                    _ => format!(
                        "Only {}",
                        describe_counted(counted, telling).replace("The ", "the ")
                    ),
                };
                format!("{subject} {verb}, and {quorum} {}", counted.needed)
            }
            Refusal::TooFewUp => {
                format!("{via} believes that too few replicas are up, so it rejects it at once")
            }
            Refusal::UnfinishedRepair => {
                "Too few replicas confirmed its read repair in time".to_owned()
            }
            Refusal::BehindSession => "No reply had what this session has already seen".to_owned(),
            Refusal::NoReplica => format!("{via} gets no answer from any replica"),
            Refusal::NoLeader if lacks_majority => {
                format!(
                    "{via} finds no leader. Raft needs a majority to elect one, but {} down",
                    names.with_verb(&down, "is", "are")
                )
            }
            Refusal::NoLeader => format!("{via} finds no {} in time", telling.leader_title()),
            Refusal::Silent(node) if node == request.via => {
                format!("{via} can't complete it in time")
            }
            Refusal::Silent(node) => format!(
                "{via} passes it to {}, and gets no answer in time",
                names.of(node)
            ),
            Refusal::Rejected(node, phrase) => {
                format!("{} rejects it, because it {phrase}", names.of(node))
            }
        })
    });
    let missed = request
        .missed
        .iter()
        .filter_map(|it| Some((request.reason_for_missing(it.1)?, it.1)));
    let missed = group_nodes(missed).into_iter();
    let missed =
        missed.map(|(state, nodes)| format!("{} {state}", names.with_verb(&nodes, "is", "are")));
    reason.into_iter().chain(missed).collect()
}
