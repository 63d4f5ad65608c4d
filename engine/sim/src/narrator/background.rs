//! Words what the store does on its own: repairs, hints, elections and failure detection.

use std::collections::BTreeSet;

use bytes::Bytes;
use kvorum_node::internal::{ChangeCause, CopyChange, Fact, FactEvent, HintFate};

use super::names::{describe_copy, describe_values, group_nodes};
use super::requests::{OpenRequest, describe_edit};
use super::{Happening, Narrator, Telling};
use crate::NodeId;
use crate::base::id::RequestId;
use crate::base::time::Mono;
use crate::node::{Policy, Purge, ReplicationMode};

/// Something that a node did. Nodes with the same topic share a sentence.
#[derive(Debug)]
pub(super) struct News {
    node: NodeId,
    at: Mono,
    request: Option<RequestId>,
    topic: Topic,
}

#[derive(Clone, Debug, PartialEq)]
enum Topic {
    Copy {
        cause: ChangeCause,
        sender: Option<NodeId>,
        before: String,
        /// The values that arrived, if they aren't all that the node has now.
        added: Option<String>,
        after: String,
    },
    Logged(String),
    Discarded(String),
    /// A sentence about one node's hint, with the replica to which the node has sent it, if any.
    Hint(String, Option<NodeId>),
    /// Any other sentence about one node.
    Sentence(String),
}

impl Topic {
    fn is_from_log(&self) -> bool {
        matches!(
            self,
            Self::Copy {
                cause: ChangeCause::Log,
                ..
            }
        )
    }
}

impl News {
    /// Returns whether this is a replica storing the write of `request`.
    fn is_part_of(&self, request: &OpenRequest) -> bool {
        match &self.topic {
            Topic::Copy {
                cause: ChangeCause::Write,
                ..
            } => self.request == Some(request.id),
            Topic::Copy {
                cause: ChangeCause::Log,
                after,
                ..
            } => request.value_after().as_ref() == Some(after),
            Topic::Logged(written) => request.logged_text().as_ref() == Some(written),
            _ => false,
        }
    }
}

/// Removes the news that the narrations of `requests` already give. A write stays if it follows another change to that node's
/// copy, because the last sentence about a copy must say what it holds now.
pub(super) fn remove_writes_of(requests: &[OpenRequest], news: &mut Vec<News>) {
    let mut changed = BTreeSet::new();
    news.retain(|it| {
        let is_copy = matches!(it.topic, Topic::Copy { .. });
        let is_kept = is_copy && changed.contains(&it.node)
            || !requests.iter().any(|request| it.is_part_of(request));
        changed.extend((is_copy && is_kept).then_some(it.node));
        is_kept
    });
}

/// Returns whether a change shows in the values, and not only in their versions.
pub(super) fn is_visible(change: &CopyChange) -> bool {
    describe_copy(&change.before) != describe_copy(&change.after)
}

/// With `merges_values`, a copy can get a value that neither it nor the sender had, such as the sum of two counters.
fn topic_of_change(change: &CopyChange, merges_values: bool) -> Option<Topic> {
    let (before, after) = (describe_copy(&change.before), describe_copy(&change.after));
    let is_new = |value: &&Bytes| !change.before.values.contains(value);
    let mut added = Vec::from_iter(change.after.values.iter().filter(is_new).cloned());
    if merges_values && added == change.after.values && !change.before.values.is_empty() {
        added.clear();
    }
    (before != after && change.cause != ChangeCause::Earlier).then(|| Topic::Copy {
        cause: change.cause,
        sender: change.sender,
        before,
        added: (added.len() < change.after.values.len()).then(|| match added.is_empty() {
            true => "a newer version".to_owned(),
            false => describe_values(&added),
        }),
        after,
    })
}

fn describe_expiry(holder: NodeId, target: NodeId, telling: &Telling<'_>) -> String {
    format!(
        "{}'s hint for {} expires",
        telling.names.of(holder),
        telling.names.of(target)
    )
}

impl Narrator {
    /// Returns what there is to say about a fact that hasn't been applied yet.
    pub(super) fn news_of(&self, fact: &Fact, telling: &Telling<'_>) -> Option<News> {
        let (name, title) = (telling.names.of(fact.node), telling.leader_title());
        let topic = match &fact.event {
            FactEvent::Changed(change) => {
                let (logged, had) = (
                    self.unapplied_write(fact.node),
                    describe_copy(&change.before),
                );
                match logged.filter(|it| {
                    change.cause == ChangeCause::Crash && describe_edit(&it.edit) == had
                }) {
                    // A replica doesn't fsync what it applies, because it can apply its log again.
                    Some(_) => Topic::Sentence(format!("{name}'s log keeps {had}")),
                    None => {
                        topic_of_change(change, matches!(self.policy(telling), Policy::Crdt(_)))?
                    }
                }
            }
            FactEvent::Logged(write, ChangeCause::Log)
                if telling.cluster.mode() == ReplicationMode::Raft =>
            {
                Topic::Logged(describe_edit(&write.edit))
            }
            FactEvent::Discarded(write, ChangeCause::Log) => {
                Topic::Discarded(describe_edit(&write.edit))
            }
            FactEvent::Discarded(write, _) => {
                Topic::Sentence(format!("{name}'s log loses {}", describe_edit(&write.edit)))
            }
            FactEvent::Hint { target, fate } => {
                let is_sent = matches!(fate, HintFate::Removed(_, ChangeCause::Hint));
                let sentence = self.describe_hint(fact.node, *target, fate, telling)?;
                Topic::Hint(sentence, is_sent.then_some(*target))
            }
            FactEvent::Leads(None) => Topic::Sentence(format!("{name} steps down as the {title}")),
            FactEvent::Leads(Some(term)) => Topic::Sentence(match self.leader {
                Some((latest, other)) if latest > *term => {
                    let other = telling.names.of(other);
                    format!("{name} acts as the {title} again, although {other} has replaced it")
                }
                Some((_, leader)) if leader == fact.node => format!("{name} is the {title} again"),
                _ => format!("{name} is now the {title}"),
            }),
            _ => return None,
        };
        Some(News {
            node: fact.node,
            at: fact.at,
            request: fact.request,
            topic,
        })
    }

    fn describe_hint(
        &self,
        holder: NodeId,
        target: NodeId,
        fate: &HintFate,
        telling: &Telling<'_>,
    ) -> Option<String> {
        let (name, replica) = (telling.names.of(holder), telling.names.of(target));
        let cause = match fate {
            HintFate::Stored(_) => return Some(format!("{name} keeps a hint for {replica}")),
            HintFate::PastWindow => {
                return Some(format!(
                    "{name} keeps no hint for {replica}, because that outage has outlasted the hint window"
                ));
            }
            HintFate::NoRoom => {
                return Some(format!(
                    "{name} keeps no hint for {replica}, because it has no room"
                ));
            }
            HintFate::Abandoned => {
                // The replica may have the write, with its acknowledgment still on the way.
                let [own, other] = [holder, target].map(|it| self.copy_on(it).cell);
                return (!other.seen().includes(own.seen())).then(|| {
                    format!("{name} hadn't stored a hint for {replica} yet, and now never will")
                });
            }
            HintFate::Removed(number, cause) => {
                let mut hints = self.hints.iter().filter(|it| !it.is_over);
                hints.find(|it| {
                    (it.holder, it.target, it.hint.number) == (holder, target, *number)
                })?;
                cause
            }
        };
        Some(match cause {
            ChangeCause::Hint => {
                format!(
                    "{name} delivers its hint to {replica}, which already has that write or a newer one"
                )
            }
            ChangeCause::HintExpiry => describe_expiry(holder, target, telling),
            ChangeCause::Move => {
                format!("{name} drops its hint for {replica}, because the key has moved")
            }
            _ => format!("{name} loses its hint for {replica}"),
        })
    }

    /// Finds the hints whose deadlines have passed. A node drops such a hint only when it would deliver it.
    pub(super) fn expire_hints(&mut self, telling: &Telling<'_>) -> Vec<News> {
        let mut news = Vec::new();
        for it in self.hints.iter_mut().filter(|it| !it.is_over) {
            it.is_over = it.is_expired(telling.cluster);
            news.extend(it.is_over.then(|| News {
                node: it.holder,
                at: telling.cluster.now(),
                request: None,
                topic: Topic::Hint(describe_expiry(it.holder, it.target, telling), None),
            }));
        }
        news
    }

    /// Says which nodes the failure detectors consider dead or alive, compared with `before`.
    pub(super) fn describe_liveness(
        &self,
        before: &BTreeSet<(NodeId, NodeId)>,
        telling: &Telling<'_>,
    ) -> Vec<String> {
        // Elections don't use the failure detector.
        if telling.cluster.mode().has_leaders() {
            return Vec::new();
        }
        let names = telling.names;
        let describe = |pairs: Vec<&(NodeId, NodeId)>, opinion: &str| {
            let by_observer = group_nodes(pairs.iter().map(|it| (it.0, it.1)));
            let by_observer = group_nodes(
                by_observer
                    .into_iter()
                    .map(|(observer, peers)| (peers, observer)),
            );
            let clauses = by_observer.iter().map(|(peers, observers)| {
                format!(
                    "{} {} {opinion}",
                    names.with_verb(observers, "marks", "mark"),
                    names.list(peers)
                )
            });
            let mut clauses = Vec::from_iter(clauses);
            clauses.sort();
            (!clauses.is_empty()).then(|| format!("Through gossip, {}", clauses.join(", and ")))
        };
        let died = describe(self.dead.difference(before).collect(), "as dead");
        died.into_iter()
            .chain(describe(
                before.difference(&self.dead).collect(),
                "as alive again",
            ))
            .collect()
    }
}

/// Joins the news into sentences, in the order in which their topics came up.
pub(super) fn describe_news(mut news: Vec<News>, telling: &Telling<'_>) -> Vec<Happening> {
    // A node that has also applied a write needs no sentence about its log.
    let applied = Vec::from_iter(news.iter().filter_map(|it| match &it.topic {
        Topic::Copy {
            cause: ChangeCause::Log,
            after,
            ..
        } => Some((it.node, after.clone())),
        _ => None,
    }));
    news.retain(|it| !matches!(&it.topic, Topic::Logged(value) if applied.contains(&(it.node, value.clone()))));
    for it in &mut news {
        if let Topic::Copy {
            cause: ChangeCause::Log | ChangeCause::Paxos,
            sender,
            before,
            ..
        } = &mut it.topic
        {
            (*sender, *before) = (None, String::new());
        }
    }
    let mut groups: Vec<(Topic, Vec<NodeId>, Mono)> = Vec::new();
    for (index, it) in news.iter().enumerate() {
        // Of several log entries that a node applies in a row, only the last matters.
        let mut later = news[index + 1..].iter().filter(|next| next.node == it.node);
        if it.topic.is_from_log() && later.next().is_some_and(|next| next.topic.is_from_log()) {
            continue;
        }
        // A node's own news stays in order.
        let latest = groups.iter().rposition(|group| group.1.contains(&it.node));
        let mut candidates = groups.iter_mut().skip(latest.unwrap_or(0));
        match candidates.find(|group| group.0 == it.topic) {
            Some((_, nodes, _)) if nodes.contains(&it.node) => {}
            Some((_, nodes, at)) => {
                nodes.push(it.node);
                *at = it.at;
            }
            None => groups.push((it.topic.clone(), vec![it.node], it.at)),
        }
    }
    let happenings = groups.into_iter().map(|(topic, nodes, at)| {
        let (changed, sender) = match topic {
            Topic::Copy { sender, .. } => (nodes.clone(), sender),
            Topic::Hint(_, Some(target)) => (vec![target], nodes.first().copied()),
            Topic::Hint(_, None) => (nodes.clone(), None),
            _ => (Vec::new(), None),
        };
        Happening {
            text: describe_topic(topic, &nodes, telling),
            at,
            nodes: changed,
            sender,
        }
    });
    happenings.collect()
}

fn describe_topic(topic: Topic, nodes: &[NodeId], telling: &Telling<'_>) -> String {
    let names = telling.names;
    let (list, verb) = (names.list(nodes), |one: &str, many: &str| {
        names.with_verb(nodes, one, many)
    });
    let (cause, sender, before, added, after) = match topic {
        Topic::Hint(sentence, _) | Topic::Sentence(sentence) => return sentence,
        Topic::Logged(value) => return format!("{} {value} to the log", verb("appends", "append")),
        Topic::Discarded(value) => {
            return format!("{} {value} from the log", verb("discards", "discard"));
        }
        Topic::Copy {
            cause,
            sender,
            before,
            added,
            after,
        } => (cause, sender, before, added, after),
    };
    let from = sender
        .map(|it| format!(" from {}", names.of(it)))
        .unwrap_or_default();
    let now_has = if nodes.len() == 1 {
        "now has"
    } else {
        "now have"
    };
    let moved = |mechanism: &str| match &added {
        Some(added) => format!("{mechanism} {added}{from} to {list}, which {now_has} {after}"),
        None => format!("{mechanism} {after}{from} to {list}"),
    };
    let is_gone = after == "nothing";
    match cause {
        ChangeCause::Write if sender.is_none() => format!(
            "{} the write, and {now_has} {after}",
            verb("applies", "apply")
        ),
        ChangeCause::Write if !is_gone => moved("The write brings"),
        ChangeCause::Hint if !is_gone => moved("Hinted handoff delivers"),
        ChangeCause::ReadRepair if !is_gone => moved("Read repair sends"),
        ChangeCause::AntiEntropy if !is_gone => moved("Anti-entropy copies"),
        ChangeCause::Refill => moved("The refill of an empty disk streams"),
        ChangeCause::Move if !is_gone => moved("The change of replicas streams"),
        ChangeCause::Move => format!(
            "{} {before} along with the key's range",
            verb("gives up", "give up")
        ),
        ChangeCause::Hint => {
            format!("Hinted handoff delivers a delete{from} to {list}, which {now_has} nothing")
        }
        ChangeCause::Paxos => format!(
            "{} a Paxos proposal, and {now_has} {after}",
            verb("accepts", "accept")
        ),
        ChangeCause::Log => format!(
            "{} the {}'s log, and {now_has} {after}",
            verb("applies", "apply"),
            telling.leader_title()
        ),
        ChangeCause::Snapshot => format!(
            "{} a full copy{from}, and {now_has} {after} instead of {before}",
            verb("loads", "load")
        ),
        ChangeCause::Purge => {
            let purged = if before == "a tombstone" {
                "the tombstone"
            } else {
                "the expired value"
            };
            let reason = match telling.cluster.config().purge {
                Purge::Grace => "its grace period is over",
                Purge::Safe | Purge::Off => "every replica has it",
            };
            format!("{} {purged}, because {reason}", verb("purges", "purge"))
        }
        ChangeCause::Eviction => format!("{} {before} to free memory", verb("evicts", "evict")),
        ChangeCause::Crash => format!(
            "{} {before} in the crash, and {now_has} {after}",
            verb("loses", "lose")
        ),
        ChangeCause::Wipe => format!("{} {before} with the disk", verb("loses", "lose")),
        ChangeCause::FailedSync => format!(
            "An fsync fails, so {} to {after}",
            verb("goes back", "go back")
        ),
        _ => format!("{list} {now_has} {after}"),
    }
}
