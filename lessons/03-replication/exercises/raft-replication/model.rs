//! A model of the log replication rules, which judges everything that n1 does in a directed scenario.
//!
//! The model accepts whatever the task leaves open. A leader may send at any time, back up by any distance, and send
//! the next batch before the last one is acknowledged. A follower may drop the entry that fails its consistency check.

use std::collections::BTreeMap;

use super::super::raft::{final_status, int_argument, parse_actions, peer_names, sender};
use crate::whole::raft::{ReportedAction, ReportedEntry, ReportedRole, format_entries};
use crate::{Done, Step, Value, Wrong};

use ReportedRole::{Candidate, Follower, Leader};

const BATCH_ENTRIES_MAX: usize = 3;

/// What the leader knows about one peer.
#[derive(Clone, Copy, Default)]
struct PeerBounds {
    matched: i64,
    /// The highest `prev_log_index` that the next request may have.
    prev_max: i64,
    /// The `prev_log_index` of the latest request in this term.
    prev_sent: Option<i64>,
}

/// The reply that a request requires, and the rule that says so.
struct OwedReply {
    to: String,
    success: bool,
    index: i64,
    why: String,
}

/// What one step requires of n1. Each text states the rule that decides one part of the outcome.
#[derive(Default)]
struct StepDuties {
    reply: Option<OwedReply>,
    sends_to_all: bool,
    /// The length to which n1 may cut its log, although it doesn't have to.
    may_keep: Option<usize>,
    log_rule: String,
    commit_rule: String,
}

struct ReplicationModel {
    peers: BTreeMap<String, PeerBounds>,
    role: ReportedRole,
    term: i64,
    log: Vec<ReportedEntry>,
    disk: Vec<ReportedEntry>,
    /// The term and the vote on disk.
    vote: (i64, Option<String>),
    commit: i64,
}

pub(super) fn matches_model(done: &[Done]) -> Result<(), Wrong> {
    let Some((new, rest)) = done.split_first() else {
        return Ok(());
    };
    let mut model = ReplicationModel::new(&new.step);
    let is_action = |one: &&Done| matches!(one.answer.items(), Some([Value::List(_), ..]));
    let mut steps = rest.iter().filter(is_action);
    steps.try_for_each(|one| model.check_step(one).map_err(Wrong::rule))
}

fn entries_argument(step: &Step, at: usize) -> Vec<ReportedEntry> {
    let entries = step.with.get(at).and_then(ReportedEntry::parse_all);
    entries.unwrap_or_default()
}

impl ReplicationModel {
    fn new(new: &Step) -> Self {
        let log = entries_argument(new, 1);
        let peers = peer_names(int_argument(new, 0)).into_iter();
        Self {
            peers: peers.map(|peer| (peer, PeerBounds::default())).collect(),
            role: Follower,
            term: log.last().map_or(0, |entry| entry.term),
            disk: log.clone(),
            log,
            vote: (0, None),
            commit: 0,
        }
    }

    fn last_index(&self) -> i64 {
        self.log.len() as i64
    }

    fn term_at(&self, index: i64) -> Option<i64> {
        match usize::try_from(index).ok()?.checked_sub(1) {
            Some(at) => self.log.get(at).map(|entry| entry.term),
            None => Some(0),
        }
    }

    fn check_step(&mut self, done: &Done) -> Result<(), String> {
        let (step, actions) = (&done.step, parse_actions(done)?);
        let mut duties = StepDuties {
            log_rule:
                "Rules 3 and 6: only an accepted request or a leader's proposal changes the log."
                    .to_owned(),
            commit_rule: "Rules 5 and 10: nothing in this step commits an entry.".to_owned(),
            ..StepDuties::default()
        };
        if step.method == "restart" {
            (self.role, self.commit) = (Follower, 0);
        }
        let applied = self.commit;
        if step.method.starts_with("append_entries") && int_argument(step, 1) > self.term {
            (self.role, self.term) = (Follower, int_argument(step, 1));
        }
        match step.method {
            "append_entries" => self.on_append_entries(step, &mut duties),
            "append_entries_reply" => self.on_append_entries_reply(step, &mut duties),
            "propose" => self.on_propose(step, &actions, &mut duties)?,
            "time_out" => (self.role, self.term) = (Candidate, self.term + 1),
            "win_election" => {
                (self.role, self.term) = (Leader, self.term + 1);
                let bounds = PeerBounds {
                    prev_max: self.last_index(),
                    ..PeerBounds::default()
                };
                self.peers.values_mut().for_each(|peer| *peer = bounds);
                duties.sends_to_all = true;
            }
            "tick" => duties.sends_to_all = self.role == Leader,
            _ => {}
        }
        if final_status(&actions) != Some((self.role, self.term)) {
            return Err(format!(
                "n1 must now be a {} in term {}. Leave `role` and `current_term` to the election code.",
                self.role.name(),
                self.term
            ));
        }
        self.check_vote(&actions)?;
        self.check_reply(&actions, &duties)?;
        self.check_log(&actions, &duties)?;
        self.check_applied(&actions, applied, &duties)?;
        self.check_requests(&actions, applied, &duties)
    }

    fn on_append_entries(&mut self, step: &Step, duties: &mut StepDuties) {
        let (term, prev, prev_term) = (
            int_argument(step, 1),
            int_argument(step, 2),
            int_argument(step, 3),
        );
        let rejection = match self.term_at(prev) {
            _ if term < self.term => Some(format!(
                "Rule 1: the request is from term {term}, and n1 is in term {}. A stale leader could overwrite \
                 committed entries, which violates Leader Completeness.",
                self.term
            )),
            None => Some(format!(
                "Rule 2, the consistency check: n1's log is {}, so it has no entry at index {prev}. Accepting the \
                 request would violate Log Matching.",
                format_entries(&self.log)
            )),
            Some(own) if own != prev_term => {
                duties.may_keep = usize::try_from(prev - 1).ok();
                Some(format!(
                    "Rule 2, the consistency check: n1's entry at index {prev} is from term {own}, but the leader's is \
                     from term {prev_term}. Accepting the request would violate Log Matching."
                ))
            }
            Some(_) => None,
        };
        if term == self.term {
            self.role = Follower;
        }
        let to = sender(step).to_owned();
        if let Some(why) = rejection {
            duties.log_rule = format!("{why} A rejected request must not change the log.");
            duties.commit_rule = format!("{why} A rejected request must not commit anything.");
            let (success, index) = (false, prev);
            duties.reply = Some(OwedReply {
                to,
                success,
                index,
                why,
            });
            return;
        }
        let new = entries_argument(step, 4);
        let verified = prev + new.len() as i64;
        duties.log_rule = format!(
            "Rule 3: nothing in this request conflicts with n1's log, which was {}, so n1 must only add the entries \
             that it lacks. A request can be late or duplicated. Deleting an acknowledged entry can violate Leader \
             Completeness.",
            format_entries(&self.log)
        );
        for (index, entry) in (prev + 1..).zip(new) {
            match self.term_at(index) {
                Some(own) if own == entry.term => continue,
                Some(own) => {
                    duties.log_rule = format!(
                        "Rule 3: n1's entry at index {index} is from term {own}, but the leader's is from term {}. n1 \
                         must delete that entry and all that follow it. Keeping any of them violates Log Matching.",
                        entry.term
                    );
                    self.log.truncate(index as usize - 1);
                }
                None => {}
            }
            self.log.push(entry);
        }
        let leader_commit = int_argument(step, 5);
        duties.commit_rule = format!(
            "Rule 5: the leader's commit index is {leader_commit}, this request verified the log up to index \
             {verified}, and n1's commit index was {}. Any entry after the verified ones may differ from the leader's, \
             so applying it can violate State Machine Safety.",
            self.commit
        );
        self.commit = self.commit.max(leader_commit.min(verified));
        let why = format!(
            "Rule 4: the request passes the consistency check, and it verifies the log up to index {verified}. The \
             leader counts that index as replicated, so a higher one can violate Leader Completeness."
        );
        duties.reply = Some(OwedReply {
            to,
            success: true,
            index: verified,
            why,
        });
    }

    fn on_append_entries_reply(&mut self, step: &Step, duties: &mut StepDuties) {
        let (term, index) = (int_argument(step, 1), int_argument(step, 3));
        let is_current = self.role == Leader && term == self.term;
        let Some(peer) = self.peers.get_mut(sender(step)).filter(|_| is_current) else {
            duties.commit_rule = format!(
                "Rule 9: n1 isn't the leader of term {term}, so it must ignore this reply."
            );
            return;
        };
        if step.with.get(2) == Some(&Value::Bool(true)) {
            peer.matched = peer.matched.max(index);
        } else if peer.prev_sent == Some(index) {
            peer.prev_max = peer.prev_max.min(index - 1);
        }
        peer.prev_max = peer.prev_max.max(peer.matched);
        let mut stored = vec![("n1", self.last_index())];
        stored.extend(
            self.peers
                .iter()
                .map(|(name, peer)| (name.as_str(), peer.matched)),
        );
        let known = Vec::from_iter(
            stored
                .iter()
                .map(|(name, index)| format!("{name} up to {index}")),
        );
        let known = format!(
            "n1 knows which entries each node has: {}.",
            known.join(", ")
        );
        stored.sort_by_key(|(_, index)| -index);
        let on_majority = stored[stored.len() / 2].1;
        let entry_term = self.term_at(on_majority).unwrap_or(0);
        duties.commit_rule = if on_majority > self.commit && entry_term != self.term {
            format!(
                "Rule 10: a majority has index {on_majority}, but that entry is from term {entry_term}, and n1 leads \
                 term {}. As Figure 8 of the Raft paper shows, a node with a later last term can still win an election \
                 and overwrite it. Committing it now can violate Leader Completeness.",
                self.term
            )
        } else {
            self.commit = self.commit.max(on_majority);
            format!(
                "Rules 7, 9 and 10: from the successful replies in term {}, {known} More than half of the nodes have \
                 the log up to index {on_majority}. Committing more can violate Leader Completeness, and committing \
                 less can violate Liveness.",
                self.term
            )
        };
    }

    fn on_propose(
        &mut self,
        step: &Step,
        actions: &[ReportedAction],
        duties: &mut StepDuties,
    ) -> Result<(), String> {
        let index = (self.role == Leader).then(|| self.last_index() + 1);
        duties.log_rule = match index {
            Some(index) => {
                let command = step.with.first().and_then(Value::text);
                let (term, command) = (self.term, command.unwrap_or_default().to_owned());
                self.log.push(ReportedEntry { term, command });
                format!(
                    "Rule 6: the leader must append the command with term {term}, and return its index, {index}."
                )
            }
            None => format!(
                "Rule 6: n1 is a {}, so it must return no index and leave its log alone. If two nodes create entries \
                 in one term, Log Matching is violated.",
                self.role.name()
            ),
        };
        match actions.contains(&ReportedAction::Return(index)) {
            true => Ok(()),
            false => Err(duties.log_rule.clone()),
        }
    }

    /// Checks that saving the log doesn't erase the vote, which is stored with it.
    fn check_vote(&mut self, actions: &[ReportedAction]) -> Result<(), String> {
        for action in actions {
            let ReportedAction::Save { term, vote, .. } = action else {
                continue;
            };
            if self.vote.0 == *term && self.vote.1.is_some() && self.vote.1 != *vote {
                return Err(format!(
                    "Rule 12: n1 overwrote its saved vote in term {term}, which can violate Election Safety. Save \
                     with `persist()`, and leave `voted_for` to the election code."
                ));
            }
            self.vote = (*term, vote.clone());
        }
        Ok(())
    }

    fn check_reply(&self, actions: &[ReportedAction], duties: &StepDuties) -> Result<(), String> {
        let replies = Vec::from_iter(sent_messages(actions, "AppendEntriesReply"));
        let Some(owed) = &duties.reply else {
            return match replies.is_empty() {
                true => Ok(()),
                false => Err(
                    "n1 sent an AppendEntriesReply, but it had no request to answer.".to_owned(),
                ),
            };
        };
        let fields: [Value; 3] = [self.term.into(), owed.success.into(), owed.index.into()];
        if replies == [(owed.to.as_str(), fields.as_slice())] {
            return Ok(());
        }
        Err(format!(
            "{} n1 must send {} one reply: a {} with term {} and index {}.",
            owed.why,
            owed.to,
            if owed.success { "success" } else { "rejection" },
            self.term,
            owed.index
        ))
    }

    /// Checks the log on disk at the end of the step, and that it was there before a successful reply.
    fn check_log(&mut self, actions: &[ReportedAction], duties: &StepDuties) -> Result<(), String> {
        let (before, mut at_reply) = (self.disk.clone(), None);
        for action in actions {
            match action {
                ReportedAction::Save { log: Some(log), .. } => self.disk.clone_from(log),
                ReportedAction::Send { kind, .. } if kind == "AppendEntriesReply" => {
                    at_reply = Some(self.disk.clone());
                }
                _ => {}
            }
        }
        if duties.may_keep == Some(self.disk.len()) {
            self.log.truncate(self.disk.len());
        }
        let (disk, log) = (format_entries(&self.disk), format_entries(&self.log));
        if self.disk != self.log {
            let unsaved = match self.disk == before {
                true => " The saved log didn't change. If `log` did, call `persist()` (rule 12).",
                false => "",
            };
            return Err(format!(
                "{} Written as command@term, n1's saved log is {disk}, but it must be {log}.{unsaved}",
                duties.log_rule
            ));
        }
        let is_success = duties.reply.as_ref().is_some_and(|reply| reply.success);
        if is_success && at_reply.is_some_and(|disk| disk != self.log) {
            return Err(
                "Rule 12: n1 acknowledged entries before it saved them. If it crashes in between, the leader counts a \
                 copy that doesn't exist, which can violate Leader Completeness."
                    .to_owned(),
            );
        }
        Ok(())
    }

    /// Checks that n1 applied exactly the entries after index `before`, up to the commit index.
    fn check_applied(
        &self,
        actions: &[ReportedAction],
        before: i64,
        duties: &StepDuties,
    ) -> Result<(), String> {
        let applied = actions.iter().filter_map(|action| match action {
            ReportedAction::Apply { index, command } => Some((*index, command.as_str())),
            _ => None,
        });
        let applied: Vec<(i64, &str)> = applied.collect();
        let all = (1..).zip(self.log.iter().map(|entry| entry.command.as_str()));
        let due =
            Vec::from_iter(all.filter(|(index, _)| (before + 1..=self.commit).contains(index)));
        if applied == due {
            return Ok(());
        }
        let text = |commands: &[(i64, &str)]| {
            let each = commands
                .iter()
                .map(|(index, command)| format!("{command} at index {index}"));
            let each: Vec<String> = each.collect();
            if each.is_empty() {
                "nothing".to_owned()
            } else {
                each.join(", then ")
            }
        };
        let is_in_order = applied
            .iter()
            .map(|(index, _)| *index)
            .eq((before + 1..).take(applied.len()));
        let why = match is_in_order && applied.len() != due.len() {
            true => duties.commit_rule.clone(),
            false => format!(
                "Rule 11: n1 had applied its log up to index {before}. State Machine Safety needs it to apply each \
                 later command once, in order, so its commit index must never fall."
            ),
        };
        Err(format!(
            "{why} n1 must apply {} in this step, but it applied {}.",
            text(&due),
            text(&applied)
        ))
    }

    /// Checks every AppendEntries that n1 sent. Its commit index was `commit_before` at the start of the step.
    fn check_requests(
        &mut self,
        actions: &[ReportedAction],
        commit_before: i64,
        duties: &StepDuties,
    ) -> Result<(), String> {
        for (to, fields) in sent_messages(actions, "AppendEntries") {
            self.check_request(to, fields, commit_before)?;
        }
        let is_skipped =
            |peer: &&String| sent_messages(actions, "AppendEntries").all(|(to, _)| to != *peer);
        match self.peers.keys().find(is_skipped) {
            Some(peer) if duties.sends_to_all => Err(format!(
                "Rule 8: n1 sent no AppendEntries to {peer}. Even with no entries, it must send one as a heartbeat. \
                 Otherwise, {peer} starts an election and no leader lasts, which violates Liveness."
            )),
            _ => Ok(()),
        }
    }

    fn check_request(
        &mut self,
        to: &str,
        fields: &[Value],
        commit_before: i64,
    ) -> Result<(), String> {
        let Some(mut peer) = self.peers.get(to).copied().filter(|_| self.role == Leader) else {
            return Err(format!(
                "Rule 9: n1 is a {} in term {}, so it must not send an AppendEntries. {to} would take it for the \
                 leader of that term, which can violate Log Matching.",
                self.role.name(),
                self.term
            ));
        };
        let field = |at: usize| {
            fields
                .get(at)
                .and_then(Value::int)
                .map_or(-1, |it| it as i64)
        };
        let (prev, commit) = (field(1), field(4));
        if peer.prev_sent.is_none() && prev != peer.prev_max {
            return Err(format!(
                "Rule 7: a new leader's first request to {to} must have a `prev_log_index` of {}, the end of its log, \
                 but it had {prev}.",
                peer.prev_max
            ));
        }
        if prev < peer.matched {
            return Err(format!(
                "Rule 9: the match index of {to} is {}, and its next index must stay above that, even after a late \
                 reply. But n1 sent it a `prev_log_index` of {prev}. A leader that keeps going back may never reach \
                 the new entries, which violates Liveness.",
                peer.matched
            ));
        }
        if prev > peer.prev_max {
            return Err(format!(
                "Rule 9: after the replies from {to}, its next index must be at most {}. But n1 sent it a \
                 `prev_log_index` of {prev}, which stands for a next index of {}. Unless the leader backs up to where \
                 the logs match, {to} never catches up, which violates Liveness.",
                peer.prev_max + 1,
                prev + 1
            ));
        }
        let batch = self.log.iter().skip(prev as usize).take(BATCH_ENTRIES_MAX);
        let batch: Vec<ReportedEntry> = batch.cloned().collect();
        let prev_term = self.term_at(prev).unwrap_or(0);
        let has_batch = fields.get(3).and_then(ReportedEntry::parse_all).as_ref() == Some(&batch);
        let has_commit = (commit_before..=self.commit).contains(&commit);
        if (field(0), field(2)) != (self.term, prev_term) || !has_batch || !has_commit {
            return Err(format!(
                "Rule 8: n1's request to {to} has a `prev_log_index` of {prev}. It must then have term {}, a \
                 `prev_log_term` of {prev_term}, the entries {} (as command@term), and a `leader_commit` of {}.",
                self.term,
                format_entries(&batch),
                self.commit
            ));
        }
        peer.prev_sent = Some(prev);
        peer.prev_max = peer.prev_max.max(prev + batch.len() as i64);
        self.peers.insert(to.to_owned(), peer);
        Ok(())
    }
}

/// Returns the receiver and the fields of each message of the type `wanted`.
fn sent_messages<'a>(
    actions: &'a [ReportedAction],
    wanted: &'a str,
) -> impl Iterator<Item = (&'a str, &'a [Value])> {
    actions.iter().filter_map(move |action| match action {
        ReportedAction::Send { to, kind, fields } if kind == wanted => {
            Some((to.as_str(), fields.as_slice()))
        }
        _ => None,
    })
}
