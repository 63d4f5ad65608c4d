//! Explains a violation inside one store, from where its leader was, which replicas a request could reach, and which of
//! them had the write. A setting appears in a cause only if it decided one of those facts.

use kvorum_design::ReplicaLevel::{Count, Leader, Lease, Serial};
use kvorum_design::StoreArchitecture::{Leaderless, Primary, Raft};
use kvorum_design::{BoxIndex, ReplicaLevel, StoreOptions};

use super::join_with_and;
use crate::executor::{Millis, millis};
use crate::faults::{FAILOVER_MAX, FaultDomain};
use crate::interpreter::{KeyWrite, WriteEffect};
use crate::judge::ClaimViolation::{self, *};
use crate::network::BoxServer;
use crate::run::SystemHistory;
use crate::stores::RECOVERY_ELECTIONS;
use crate::stores::replicas::{NodeState, ReplicaHistory, StoreVisit};
use crate::story::Storyteller;
use crate::subject::SearchSubject;

pub(super) struct StoreInquiry<'a> {
    teller: Storyteller<'a>,
    replicas: &'a ReplicaHistory,
    index: BoxIndex,
    name: &'a str,
    store: &'a StoreOptions,
}

fn replicas_where(nodes: &[NodeState], matches: impl Fn(&NodeState) -> bool) -> Vec<BoxServer> {
    let replicas = nodes.iter().filter(|it| it.is_replica && matches(it));
    Vec::from_iter(replicas.map(|it| it.server))
}

impl<'a> StoreInquiry<'a> {
    /// Returns `None` if the box isn't a store.
    pub(super) fn new(
        subject: &'a SearchSubject,
        history: &'a SystemHistory,
        index: BoxIndex,
    ) -> Option<Self> {
        Some(Self {
            teller: Storyteller { subject, history },
            replicas: &history.replicas,
            index,
            name: subject.graph.boxes[index].name(),
            store: subject.store(index)?,
        })
    }

    /// Returns `None` if the replicas did their part, and the store then chose the wrong one of two writes.
    pub(super) fn explain(&self, violation: ClaimViolation) -> Option<String> {
        let request = violation.witness().map(|it| it.call.request);
        let visit = self.visits().rfind(|it| Some(it.call.request) == request);
        let mut writes = self.visits().filter(|it| it.call.write.is_some());
        match violation {
            Failed(_) => self.explain_error(visit?),
            AcceptedByMinority(_) if self.has_regional_copies() => self.explain_conflict(),
            AcceptedByMinority(_) => Some(self.write_rule(visit?)? + ", even on a minority side"),
            Stale(_, missed) => self.explain_read(visit?, missed.call.write?),
            Inconsistent(read, value) | Regressed(read, value) => {
                let is_missed =
                    |it: &KeyWrite| it.count_in(value) > 0 && it.count_in(read.value()) == 0;
                let missed = writes.filter_map(|it| it.call.write).rfind(is_missed);
                self.explain_read(visit?, missed?)
            }
            Lost(write, _) | Reordered(write, ..) => self.explain_loss(write),
            SecondWinner(_) => self.explain_loss(writes.find(|it| it.result.is_ok())?.call.write?),
            _ => None,
        }
    }

    fn explain_error(&self, visit: &StoreVisit) -> Option<String> {
        let (store, contact) = (self.store, self.teller.server(visit.at));
        let (level, title) = (self.level(visit)?, self.teller.leader_title(visit.at));
        let missing = replicas_where(&visit.after, |it| !it.is_reachable);
        let state = match replicas_where(&visit.after, |it| it.value.is_none()) == missing {
            true => "down".to_owned(),
            false => format!("on the other side of the network partition from {contact}"),
        };
        let needs_leader = store.architecture != Leaderless
            && (visit.call.write.is_some() || matches!(level, Leader | Lease));
        let (copies, operation) = (store.replication, self.operation(visit));
        let needed = match (store.architecture, level) {
            (Raft, _) if needs_leader => copies / 2 + 1,
            (_, Serial) => copies / 2 + 1,
            (Primary, Count(count)) if needs_leader => count.max(store.min_replicas + 1),
            (_, Count(count)) => count,
            _ => 1,
        };
        let lost_leader = replicas_where(&visit.after, |it| it.is_leader && !it.is_reachable);
        let facts = format!("{} {state}", self.subject_with(&missing, ["is", "are"]));
        let facts = facts + self.shared_zone(&missing);
        Some(match (store.architecture, &lost_leader[..]) {
            _ if copies == 1 => format!("{} keeps only one copy, and {facts}", self.name),
            (Primary, &[primary]) if needs_leader => format!(
                "each {operation} needs the primary, {}, which is {state}",
                self.teller.server(primary)
            ),
            (Raft, _) if needs_leader && copies - missing.len() < needed => format!(
                "a Raft leader needs a majority, which is {needed} of the {copies} replicas, and {facts}"
            ),
            _ if copies - missing.len() < needed => {
                let in_reach = visit.after.iter().filter(|it| it.is_reachable).count();
                let fallback = match store.sloppy && level != Serial {
                    true if in_reach >= needed => return None,
                    true => ". Too few fallback nodes are reachable",
                    false => "",
                };
                format!(
                    "each {operation} needs {needed} of the {copies} replicas, and {facts}{fallback}"
                )
            }
            _ if needs_leader && self.can_outlast_failover(visit) => format!(
                "no new {title} had been elected within a minute, with an election timeout of {} seconds",
                store.election
            ),
            _ if needs_leader => {
                format!("{contact} can't reach enough of the other nodes to have a {title}")
            }
            // A level can count the replicas of each zone, and a write can depend on a read.
            _ if !missing.is_empty() => {
                format!("{facts}, and this {operation} can't finish with the other replicas alone")
            }
            _ => return None,
        })
    }

    /// Returns whether a request could reach enough nodes for an election, but didn't wait as long as one may take.
    fn can_outlast_failover(&self, visit: &StoreVisit) -> bool {
        let in_reach = visit.after.iter().filter(|it| it.is_reachable).count();
        (self.store.architecture == Raft || 2 * in_reach > visit.after.len())
            && RECOVERY_ELECTIONS * millis(self.store.election) > FAILOVER_MAX
    }

    fn explain_read(&self, read: &StoreVisit, write: KeyWrite) -> Option<String> {
        if read.is_unrefreshed {
            return Some(format!(
                "{} shows a write only after its next refresh",
                self.name
            ));
        }
        let (title, missed) = (self.teller.leader_title(read.at), self.teller.write(write));
        let holders = self
            .replicas
            .holders(self.index, write, read.before[0].time);
        let is_local = |it: BoxServer| !self.has_regional_copies() || it.region == read.at.region;
        if !self.visit_of(write).is_none_or(|it| is_local(it.at))
            && !holders.iter().any(|&it| is_local(it))
        {
            let (name, region) = (self.name, read.at.region + 1);
            return Some(format!(
                "{name} replicates asynchronously between regions, and {missed} hadn't reached region {region}"
            ));
        }
        let Count(count) = self.level(read)? else {
            let successor = replicas_where(&read.before, |it| it.is_leader && !it.is_reachable);
            return match successor.first().filter(|it| holders.contains(it)) {
                Some(&leader) => Some(format!(
                    "the old {title} served the read without checking that it still led, and {} had replaced it",
                    self.teller.server(leader)
                )),
                None => self.explain_loss(write),
            };
        };
        if self.store.sloppy && replicas_where(&read.before, |it| it.is_reachable).len() < count {
            return Some(format!(
                "the read couldn't reach enough replicas, and the fallback nodes that stood in didn't have {missed}"
            ));
        }
        let lacks = |it: &NodeState| it.value.is_some_and(|it| write.count_in(it) == 0);
        let mut asked = replicas_where(&read.before, |it| it.is_reachable && lacks(it));
        let former = Vec::from_iter(asked.iter().copied().filter(|it| holders.contains(it)));
        if let Some(cause) = self.explain_forgetting(write, &former) {
            return Some(cause);
        }
        if self.store.sloppy && asked.len() < count {
            return Some(format!(
                "too few replicas answered the read in time, and the fallback nodes that stood in didn't have {missed}"
            ));
        }
        // A leaderless replica that once had the write has since replaced it.
        asked.retain(|it| self.store.architecture != Leaderless || !former.contains(it));
        let asked = match asked.len() {
            0 => return self.explain_loss(write),
            // A coordinator asks itself first.
            _ if count == 1 && asked.contains(&read.at) => self.teller.server(read.at),
            length if length <= count => self.names(&asked),
            _ => format!("{count} of the {} replicas", self.store.replication),
        };
        Some(match self.store.architecture {
            Leaderless => {
                let holders = match &holders[..] {
                    [] => "no replica".to_owned(),
                    all => format!("only {}", self.names(all)),
                };
                let gap = self.explain_gap(read, count, write);
                format!("the read asked {asked}, and {holders} had {missed}")
                    + &gap.map_or(String::new(), |it| format!(". {it}"))
            }
            _ => format!(
                "a read may go to any replica, and this one went to {asked}, which hadn't applied {missed}"
            ),
        })
    }

    /// Returns a sentence about why a leaderless read of `count` replicas could miss the ones that had a write.
    fn explain_gap(&self, read: &StoreVisit, count: usize, write: KeyWrite) -> Option<String> {
        let (store, written, start) = (self.store, self.visit_of(write)?, read.before[0].time);
        let repairs = [
            (store.has_hints, "hinted handoff"),
            (store.has_anti_entropy, "anti-entropy with Merkle trees"),
        ];
        let missing = Vec::from_iter(repairs.iter().filter(|it| !it.0).map(|it| it.1));
        let has_settled = (written.after[0].time..=start).contains(&self.teller.history.settled_at);
        let (copies, name) = (store.replication, self.name);
        let acknowledged = self
            .replicas
            .holders(self.index, write, written.after[0].time);
        Some(match self.level(written)? {
            _ if has_settled && !missing.is_empty() => format!(
                "Nothing had repaired that, because {name} has no {}",
                missing.join(" or ")
            ),
            _ if written.result.is_err() || written.after[0].time > start => {
                "The earlier read returned that write before a quorum had it".to_owned()
            }
            _ if self.used_fallbacks(written) => {
                "Fallback nodes had counted toward that write's quorum".to_owned()
            }
            Count(waited) if count + waited <= copies => format!(
                "With R = {count}, W = {waited} and N = {copies}, the two quorums don't have to overlap"
            ),
            // A fallback node also stands in for a replica that is only slow.
            Count(waited) if store.sloppy && acknowledged.len() < waited => {
                "Fallback nodes had counted toward that write's quorum".to_owned()
            }
            _ => return None,
        })
    }

    fn explain_loss(&self, write: KeyWrite) -> Option<String> {
        let (name, lost, written) = (self.name, self.teller.write(write), self.visit_of(write)?);
        let holders = self.replicas.holders(self.index, write, Millis::MAX);
        let destroyed = replicas_where(&written.after, |it| self.replicas.was_destroyed(it.server));
        let stranded = self.replicas.stranded_holders(self.index, write);
        if !stranded.is_empty() {
            return Some(format!(
                "{name} has lost its majority for good: of its {} replicas, {} destroyed{}. {} {lost}, \
                 but only a manual recovery can get it back",
                self.store.replication,
                self.subject_with(&destroyed, ["was", "were"]),
                self.shared_zone(&destroyed),
                self.subject_with(&stranded, ["still has", "still have"]),
            ));
        }
        let mut nodes = written.after.iter();
        if nodes.any(|it| self.replicas.was_destroyed(it.server))
            && holders.iter().all(|it| destroyed.contains(it))
        {
            let rule = self.write_rule(written);
            return Some(match &holders[..] {
                _ if self.has_regional_copies()
                    && self.has_lost(&FaultDomain::Region(written.at.region)) =>
                {
                    format!(
                        "{name} replicates asynchronously between regions, and no other region had {lost} yet"
                    )
                }
                _ if self.used_fallbacks(written) => format!(
                    "{}, so every copy of {lost} could be on the side that was destroyed",
                    rule?
                ),
                [] => format!(
                    "{}, and no replica had {lost} when they were destroyed",
                    rule?
                ),
                _ if self.store.replication == 1 => format!("{name} keeps only one copy"),
                all if all.len() == self.store.replication => {
                    format!(
                        "all of its replicas were destroyed{}",
                        self.shared_zone(all)
                    )
                }
                all => {
                    let they = if all.len() == 1 {
                        "it was"
                    } else {
                        "they were"
                    };
                    let (names, zone) = (self.names(all), self.shared_zone(all));
                    format!(
                        "{}, so only {names} had {lost} when {they} destroyed{zone}",
                        rule?
                    )
                }
            });
        }
        self.explain_forgetting(write, &holders).or_else(|| {
            let leaders = self.teller.leaders_until(written.at, Millis::MAX);
            let successor = leaders.skip(1).find(|it| !holders.contains(it))?;
            (self.store.architecture == Primary && !holders.is_empty()).then(|| {
                let (successor, holders) = (self.teller.server(successor), self.names(&holders));
                format!("{successor} became the primary without {lost}, which only {holders} had")
            })
        })
    }

    /// Explains how some replicas that had a write could lose it, although they kept their disks.
    fn explain_forgetting(&self, write: KeyWrite, holders: &[BoxServer]) -> Option<String> {
        let mut crashed = holders.to_vec();
        crashed.retain(|&it| self.replicas.has_crashed(it));
        let (lack, crash) = match self.store {
            _ if crashed.is_empty() => return None,
            store if store.is_in_memory => ("keeps its data only in memory", "a crash"),
            store if !store.has_wal => ("has no write-ahead log", "a crash"),
            // The operating system would keep the writes of a process that crashes.
            store if store.fsync_interval > 0.0 => {
                ("fsyncs only periodically", "a crash of the whole machine")
            }
            _ => return None,
        };
        let is_unreplicated = self.store.architecture == Primary
            && self.store.replication > 1
            && self.replicas.holders(self.index, write, Millis::MAX).len() == 1;
        let (crashed, lost) = (self.names(&crashed), self.teller.write(write));
        // A disk or a second copy may each have saved it, so only the judge's experiment can blame one.
        if is_unreplicated {
            return Some(format!("only {crashed} had {lost}, and lost it in {crash}"));
        }
        Some(format!(
            "{} {lack}, so {crashed} lost {lost} in {crash}",
            self.name
        ))
    }

    /// Explains why the store settled on the wrong one of two writes.
    pub(super) fn explain_conflict(&self) -> Option<String> {
        use WriteEffect::{Delete, Increment, Take};
        let has = |effect| {
            let mut writes = self.visits().filter_map(|it| it.call.write);
            writes.any(|it| it.effect == effect)
        };
        let conflict = self.store.conflict.as_deref().unwrap_or_default();
        let flaw = match conflict {
            _ if self.teller.subject.splits_value(self.index) => {
                "splits the key, and nothing orders the writes to its different parts"
            }
            _ if self.has_regional_copies() => {
                "replicates asynchronously between regions, so each region decides without the others"
            }
            _ if self.store.architecture != Leaderless || conflict == "cas" => return None,
            _ if self.teller.subject.is_conditional_put() => {
                "has no consensus on the key, so two requests can both find the version that they expect"
            }
            _ if has(Take) => "has no consensus on the key, so two requests can both find it free",
            _ if has(Delete) && !self.store.has_tombstones => {
                "deletes without tombstones, so an old copy looks like a write that the other replicas missed"
            }
            "lww" | "lww-wall" if has(Increment) => {
                "keeps only the last write, so one update replaces another that it didn't read"
            }
            "lww" | "lww-wall" => {
                "orders writes by their timestamps, which different nodes assign without asking each other"
            }
            _ => "replaces only the versions that a write has read, and this write missed one",
        };
        Some(format!("{} {flaw}", self.name))
    }

    /// Says how few nodes had to store a write.
    fn write_rule(&self, written: &StoreVisit) -> Option<String> {
        let (operation, copies) = (self.operation(written), self.store.replication);
        Some(match self.level(written)? {
            _ if self.used_fallbacks(written) => {
                format!("fallback nodes count toward the quorum of each {operation}")
            }
            Count(count) => format!("each {operation} waits for {count} of the {copies} replicas"),
            _ => format!("each {operation} waits for a majority of the replicas"),
        })
    }

    fn used_fallbacks(&self, written: &StoreVisit) -> bool {
        let reached = replicas_where(&written.before, |it| it.is_reachable).len();
        self.store.sloppy && matches!(self.level(written), Some(Count(count)) if reached < count)
    }

    fn visits(&self) -> impl DoubleEndedIterator<Item = &'a StoreVisit> {
        let index = self.index;
        let visits = self.replicas.visits.iter();
        visits.filter(move |it| it.at.index == index)
    }

    /// Returns the attempt at a write that the store acknowledged, or else the first one.
    fn visit_of(&self, write: KeyWrite) -> Option<&'a StoreVisit> {
        let attempts = self.visits().filter(|it| it.call.write == Some(write));
        attempts.min_by_key(|it| it.result.is_err())
    }

    fn level(&self, visit: &StoreVisit) -> Option<ReplicaLevel> {
        let graph = &self.teller.subject.graph;
        graph.level(visit.arrow, visit.call.operation)
    }

    fn operation(&self, visit: &StoreVisit) -> &str {
        &self.teller.subject.graph.operations[visit.call.operation].name
    }

    fn has_regional_copies(&self) -> bool {
        self.teller.subject.has_regional_copies(self.index)
    }

    fn has_lost(&self, domain: &FaultDomain) -> bool {
        let mut failures = self.teller.history.failed_domains();
        failures.any(|(_, it)| it == domain)
    }

    /// Returns a remark if the failure of one zone has struck all of several replicas.
    fn shared_zone(&self, servers: &[BoxServer]) -> &'static str {
        match servers {
            [first, _, ..]
                if servers.iter().all(|it| it.zone == first.zone)
                    && self.has_lost(&FaultDomain::Zone(first.zone)) =>
            {
                ". Those replicas share a zone"
            }
            _ => "",
        }
    }

    fn names(&self, servers: &[BoxServer]) -> String {
        let names = servers.iter().map(|&it| self.teller.server(it));
        join_with_and(&Vec::from_iter(names))
    }

    /// Names some servers, followed by the singular or the plural of a verb.
    fn subject_with(&self, servers: &[BoxServer], verbs: [&str; 2]) -> String {
        let verb = verbs[usize::from(servers.len() > 1)];
        format!("{} {verb}", self.names(servers))
    }
}
