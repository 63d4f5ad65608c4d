//! The actions that scenarios are made of.
//!
//! A correct program passes *any* list of actions, because an action requires progress only if the faults at that
//! moment allow it. So shrinking can remove any action without blaming the program for something that isn't a bug.

use core::ops::Range;
use std::collections::BTreeMap;

use super::crash::CrashTrigger;
use super::{DELAY_MS_MAX, InFlightMessage, NetworkQuality, ProjectSim, QueuedEvent};
use crate::limits::{ELECTION_WAIT_MS, PROGRESS_MS_MAX};
use crate::protocol::{KVORUM, Role, node_name};
use crate::rules::RuleResult;
use crate::rules::history::StoreRequest;
use crate::trace::Record;

/// The most requests that run in the background, which keeps the search for a linearization short.
const OPEN_REQUESTS_MAX: usize = 6;

/// One action. It names nodes by *slot*, because a scenario can't know which node will win an election. Slot `i` starts
/// as node `i`, and always refers to a node of the same group.
#[derive(Clone, Debug)]
pub(crate) enum ScenarioAction {
    /// Lets this many milliseconds pass.
    Run(u64),
    /// Waits until the slot's group agrees on a leader, and swaps that node into the slot.
    Elect(usize),
    /// Like `Elect`, but stops at the instant when a node wins.
    AwaitWinner(usize),
    /// Gives the node time to become a candidate.
    AwaitCandidate(usize),
    /// Gives any node of the slot's group time to become a candidate, and swaps it into the slot.
    AwaitAnyCandidate(usize),
    Crash(Range<usize>),
    /// Crashes a node, which loses every byte that it hasn't fsynced.
    CrashLosingUnsynced(usize),
    Restart(Range<usize>),
    /// Makes each node crash once, in the next step that matches, and restart soon after.
    Arm(Range<usize>, CrashTrigger),
    Pause(Range<usize>),
    Resume,
    /// Separates these nodes from the others, in place of any earlier partition or cut.
    Partition(Range<usize>),
    /// Cuts only the link between two nodes, in place of any earlier partition or cut.
    CutLink(usize, usize),
    /// Holds back the messages from the first node to the second, including those in flight.
    Hold(usize, usize),
    /// Gives the nodes time to send a message that is held back.
    AwaitHeld,
    /// Delivers the held messages, even across a partition, and stops holding.
    Release,
    /// Loses the held messages, and stops holding.
    DropHeld,
    /// Keeps delivering the first node's latest message to the second, so that a vote is cast as early as possible.
    RepeatUntilElected(usize, usize),
    Network(NetworkQuality),
    /// Delivers late copies of earlier messages of every type.
    Redeliver,
    /// Ends all faults.
    Heal,
    /// Sends a request to a slot, and waits for its result.
    Call(usize, StoreRequest),
    /// Sends a request without waiting.
    Start(usize, StoreRequest),
    /// Like `Start`, but the client ignores replies, and retries only in `Verify`. Each request needs its own key.
    StartOnce(usize, StoreRequest),
    /// Sends puts to a slot, one after another, until its node compacts its log or should have done so.
    WriteUntilSnapshot(usize),
    /// Starts a get at every node that reports itself as a leader.
    ReadAtLeaders(String),
    /// Like `Call`, but the result is lost, and the client retries only in `Verify`.
    LoseResult(usize, StoreRequest),
    /// Moves a shard to a group, and waits for that.
    Move(usize, usize),
    StartMove(usize, usize),
    /// Ends all faults, waits for the cluster to recover, and reads every key.
    Verify,
    ExpectSmallAppends,
    ExpectStableLeader,
    ExpectUnloggedReads,
    ExpectBoundedDisk,
    ExpectPlacement(String),
    /// Moves the shard of the first key away, and then writes to the second key, which has the same owner.
    ExpectCleanup(String, String),
}

impl ProjectSim<'_> {
    pub(crate) fn perform_action(&mut self, action: &ScenarioAction) -> RuleResult {
        use ScenarioAction as A;
        match action.clone() {
            A::Run(span_ms) => self.run_for(span_ms)?,
            A::Elect(slot) => {
                let leader = self.expect_leader(self.layout.group_for_node(slot))?;
                self.move_to_slot(slot, leader);
            }
            A::AwaitWinner(slot) => {
                let group = self.layout.group_for_node(slot);
                self.run_until(PROGRESS_MS_MAX, |sim| {
                    sim.connected_majority(group).is_empty() || sim.leader(group).is_some()
                })?;
                self.move_to_slot(slot, self.leader(group));
            }
            A::AwaitCandidate(slot) => {
                self.run_until(ELECTION_WAIT_MS, |sim| {
                    sim.reported_state(sim.slots[slot]).role == Role::Candidate
                })?;
            }
            A::AwaitAnyCandidate(slot) => {
                let members = self.layout.group_members(self.layout.group_for_node(slot));
                let find = |sim: &Self| {
                    members
                        .clone()
                        .find(|node| sim.reported_state(*node).role == Role::Candidate)
                };
                self.run_until(ELECTION_WAIT_MS, |sim| find(sim).is_some())?;
                self.move_to_slot(slot, find(self));
            }
            A::CrashLosingUnsynced(slot) => self.crash_node(self.slots[slot], "", true)?,
            A::Crash(mut slots) => {
                slots.try_for_each(|slot| self.crash_node(self.slots[slot], "", false))?
            }
            A::Restart(mut slots) => {
                slots.try_for_each(|slot| self.start_node(self.slots[slot]))?
            }
            A::Arm(slots, trigger) => {
                slots.for_each(|slot| self.nodes[self.slots[slot]].trigger = Some(trigger))
            }
            A::Pause(slots) => slots.for_each(|slot| self.pause_node(self.slots[slot])),
            A::Resume => self.resume_paused_nodes(),
            A::Partition(slots) => self.partition_network(self.slots[slots].to_vec()),
            A::CutLink(left, right) => self.cut_link([self.slots[left], self.slots[right]]),
            A::Hold(from, to) => self.hold_messages([self.slots[from], self.slots[to]]),
            A::AwaitHeld => {
                self.run_until(ELECTION_WAIT_MS, |sim| !sim.links.held.is_empty())?;
            }
            A::Release => self.release_messages(),
            A::DropHeld => self.drop_held_messages(),
            A::RepeatUntilElected(from, to) => {
                self.repeat_until_elected(self.slots[from], self.slots[to])?
            }
            A::Network(quality) => self.set_network_quality(quality),
            A::Redeliver => self.redeliver_old_messages()?,
            A::Heal => self.end_all_faults()?,
            A::Call(slot, request) => {
                self.send_and_expect_result(self.slots[slot], &request, false)?
            }
            A::LoseResult(slot, request) => {
                self.send_and_expect_result(self.slots[slot], &request, true)?
            }
            A::Start(slot, request) => {
                if self
                    .clients
                    .iter()
                    .filter(|client| client.open.is_some())
                    .count()
                    < OPEN_REQUESTS_MAX
                {
                    self.start_request(self.slots[slot], request, false)?;
                }
            }
            A::StartOnce(slot, request) => {
                self.start_request_without_retries(self.slots[slot], request)?
            }
            A::WriteUntilSnapshot(slot) => self.write_until_snapshot(self.slots[slot])?,
            A::ReadAtLeaders(key) => {
                for node in 0..self.nodes.len() {
                    if self.reported_state(node).role == Role::Leader {
                        self.start_request(node, StoreRequest::Get(key.clone()), false)?;
                    }
                }
            }
            A::Move(shard, to) => self.move_shard(shard, to, true)?,
            A::StartMove(shard, to) => self.move_shard(shard, to, false)?,
            A::Verify => self.read_back_and_check_history()?,
            A::ExpectSmallAppends => self.expect_small_appends()?,
            A::ExpectStableLeader => self.expect_stable_leader()?,
            A::ExpectUnloggedReads => self.expect_unlogged_reads()?,
            A::ExpectBoundedDisk => self.expect_bounded_disk()?,
            A::ExpectPlacement(key) => self.expect_key_in_owning_group(key)?,
            A::ExpectCleanup(moved, kept) => self.expect_moved_shard_cleanup(moved, kept)?,
        }
        Ok(())
    }

    pub(super) fn add_to_trace_and_timeline(&mut self, text: String) {
        self.add_milestone(&text);
        self.records.push(Record::Note {
            at_ms: self.now_ms,
            text,
        });
    }

    fn write_until_snapshot(&mut self, node: usize) -> RuleResult {
        let before = self.reported_state(node).snapshot_index;
        for number in 0..=self.layout.log_entries_max {
            if self.reported_state(node).snapshot_index > before {
                break;
            }
            let put = StoreRequest::Put("filler".to_owned(), number.to_string());
            self.send_and_expect_result(node, &put, false)?;
        }
        Ok(())
    }

    fn move_to_slot(&mut self, slot: usize, node: Option<usize>) {
        if let Some(old) = self.slots.iter().position(|it| Some(*it) == node) {
            self.slots.swap(slot, old);
        }
    }

    fn pause_node(&mut self, node: usize) {
        if self.nodes[node].is_up && !core::mem::replace(&mut self.nodes[node].is_paused, true) {
            self.add_to_trace_and_timeline(format!("{} pauses", node_name(node)));
        }
    }

    /// Resumes the paused nodes. Each handles its messages before its overdue timers.
    fn resume_paused_nodes(&mut self) {
        for node in 0..self.nodes.len() {
            if core::mem::take(&mut self.nodes[node].is_paused) {
                self.add_to_trace_and_timeline(format!("{} resumes", node_name(node)));
            }
            for event in core::mem::take(&mut self.nodes[node].held) {
                if let QueuedEvent::Timer(_, name) = event {
                    self.set_timer(node, name, 1);
                } else {
                    self.schedule(0, event);
                }
            }
        }
    }

    pub(super) fn partition_network(&mut self, mut side: Vec<usize>) {
        self.restore_link(&side);
        if side.is_empty() && self.nodes.iter().all(|node| !node.is_split_off) {
            return;
        }
        for (index, node) in self.nodes.iter_mut().enumerate() {
            node.is_split_off = side.contains(&index);
        }
        side.sort_unstable();
        let names = Vec::from_iter(side.iter().copied().map(node_name)).join(", ");
        self.add_milestone(&match side.is_empty() {
            true => "The partition heals".to_owned(),
            false => format!("A partition separates {names} from the other nodes"),
        });
        self.records.push(Record::Partition {
            at_ms: self.now_ms,
            side,
        });
    }

    fn set_network_quality(&mut self, quality: NetworkQuality) {
        if core::mem::replace(&mut self.network, quality) != quality {
            let behavior = match quality {
                NetworkQuality::Reliable => "is back to normal",
                NetworkQuality::Fast => "starts to deliver messages in 1 ms",
                NetworkQuality::Duplicating => "starts to duplicate messages",
                NetworkQuality::Faulty => "starts to lose, duplicate and delay messages",
            };
            self.add_to_trace_and_timeline(format!("The network {behavior}"));
        }
    }

    pub(super) fn end_all_faults(&mut self) -> RuleResult {
        self.partition_network(Vec::new());
        self.set_network_quality(NetworkQuality::Reliable);
        self.resume_paused_nodes();
        self.release_messages();
        (0..self.nodes.len()).try_for_each(|node| {
            self.nodes[node].trigger = None;
            self.start_node(node)
        })
    }

    /// For each sender, receiver and type, delivers the first, the last and a random message again.
    fn redeliver_old_messages(&mut self) -> RuleResult {
        self.add_to_trace_and_timeline("Late copies of earlier messages arrive".to_owned());
        let mut kinds: BTreeMap<_, Vec<_>> = BTreeMap::new();
        for record in &self.records {
            if let Record::Step(step) = record
                && step.event.src != KVORUM
                && (step.cause.is_some() || self.should_clients_retry())
                && let Some(node) = self.layout.find_node(&step.event.dest)
            {
                kinds
                    .entry((node, &step.event.src, step.event.body["type"].as_str()))
                    .or_default()
                    .push(step);
            }
        }
        let mut copies = Vec::new();
        for ((node, src, _), steps) in kinds {
            let mut chosen = vec![0, self.rng.index(steps.len()), steps.len() - 1];
            chosen.dedup();
            copies.extend(chosen.into_iter().map(|at| InFlightMessage {
                src: src.clone(),
                node,
                body: steps[at].event.body.clone(),
                cause: steps[at].cause,
            }));
        }
        for copy in copies {
            let delay = self.rng.between(1, DELAY_MS_MAX);
            self.schedule(delay, QueuedEvent::Message(copy));
        }
        self.run_for(5 * DELAY_MS_MAX)
    }

    pub(super) fn move_shard(&mut self, shard: usize, to: usize, waits: bool) -> RuleResult {
        let placement = &mut self.shards[shard];
        let (from, epoch) = (placement.owner, placement.epoch + 1);
        if from == to || core::mem::replace(&mut placement.is_moving, true) {
            return Ok(());
        }
        let (via, request) = (
            self.best_contact_node(from),
            StoreRequest::Move {
                shard,
                from,
                to,
                epoch,
            },
        );
        match waits {
            true => self.send_and_expect_result(via, &request, false),
            false => self.start_request(via, request, false).map(drop),
        }
    }
}
