//! The rules about progress and resources, and the conditions under which each applies.

use super::{NetworkQuality, ProjectSim};
use crate::limits::{CLIENT_TIMEOUT_MS, IDLE_MESSAGES_PER_SECOND_MAX, PROGRESS_MS_MAX};
use crate::protocol::{Role, group_name, node_name};
use crate::rules::history::StoreRequest;
use crate::rules::{RuleResult, require};
use crate::scenarios::random_text;

/// How many requests are sent to see whether each one adds a log entry.
const PROBE_REQUESTS: usize = 4;

impl ProjectSim<'_> {
    fn is_running(&self, node: usize) -> bool {
        self.nodes[node].is_up && !self.nodes[node].is_paused
    }

    /// Returns a group's running nodes on one side of the partition, if they are a majority. Otherwise, it's empty.
    pub(super) fn connected_majority(&self, group: usize) -> Vec<usize> {
        let running = self
            .layout
            .group_members(group)
            .filter(|node| self.is_running(*node));
        let (left, right): (Vec<_>, Vec<_>) =
            running.partition(|node| self.nodes[*node].is_split_off);
        [left, right]
            .into_iter()
            .find(|side| 2 * side.len() > self.layout.group_size)
            .unwrap_or_default()
    }

    pub(super) fn leader(&self, group: usize) -> Option<usize> {
        let leaders = self
            .connected_majority(group)
            .into_iter()
            .filter(|node| self.reported_state(*node).role == Role::Leader);
        leaders.max_by_key(|node| self.reported_state(*node).term)
    }

    /// Returns the leader and its term, if the rest of the quorum follows it.
    fn agreed_leader_and_term(&self, group: usize) -> Option<(usize, u64)> {
        let leader = self.leader(group)?;
        let term = self.reported_state(leader).term;
        let follows = |node| {
            (
                self.reported_state(node).role,
                self.reported_state(node).term,
            ) == (Role::Follower, term)
        };
        self.connected_majority(group)
            .into_iter()
            .all(|node| node == leader || follows(node))
            .then_some((leader, term))
    }

    /// Returns the best node of a group to send a request to.
    pub(super) fn best_contact_node(&self, group: usize) -> usize {
        self.leader(group)
            .unwrap_or(self.layout.group_members(group).start)
    }

    /// Random faults can stall any program, and a faulty link can stall Raft without pre-vote and check-quorum.
    fn can_require_progress(&self) -> bool {
        self.network != NetworkQuality::Faulty
            && self.links.is_empty()
            && self.nodes.iter().all(|node| node.trigger.is_none())
    }

    fn describe_nodes(&self) -> String {
        let describe = |node| {
            let (name, state) = (node_name(node), self.reported_state(node));
            let role = format!("{:?}", state.role).to_lowercase();
            match self.is_running(node) {
                true => format!(
                    "\n    {name}: {role}, term {}, last index {}, commit index {}",
                    state.term,
                    state.log.len(),
                    state.commit_index
                ),
                false => format!("\n    {name}: not running"),
            }
        };
        (0..self.nodes.len())
            .filter(|_| self.is_replicated())
            .map(describe)
            .collect()
    }

    pub(super) fn expect_leader(&mut self, group: usize) -> RuleResult<Option<usize>> {
        if !self.is_replicated() || self.connected_majority(group).is_empty() {
            return Ok(None);
        }
        let is_required = self.can_require_progress();
        let is_elected = self.run_until(PROGRESS_MS_MAX, |sim| {
            sim.agreed_leader_and_term(group).is_some()
        })?;
        require!(
            is_elected || !is_required,
            "Leader election",
            "A majority of {} was connected for 10 seconds, but didn't agree on a leader.{}",
            group_name(group),
            self.describe_nodes()
        );
        Ok(self.leader(group))
    }

    /// Returns the rule that requires this request to finish under the current faults, if there is one.
    fn applicable_liveness_rule(&self, via: usize, request: &StoreRequest) -> Option<&'static str> {
        let side = |group| {
            self.connected_majority(group)
                .first()
                .map(|node| self.nodes[*node].is_split_off)
        };
        if !self.can_require_progress() {
            return None;
        }
        if self.layout.groups == 1 {
            return side(0).map(|_| "Availability");
        }
        if let StoreRequest::Move { from, to, .. } = *request {
            return (side(from)? == side(to)?).then_some("Shard handoff");
        }
        let shard = self.shards[self.layout.shard_for_key(request.key()?)];
        let reaches = |group| side(group) == Some(self.nodes[via].is_split_off);
        if shard.is_moving || !self.is_running(via) || !reaches(shard.owner) {
            None
        } else if shard.epoch == 0 || (0..self.layout.groups).all(reaches) {
            Some("Routing")
        } else {
            (self.layout.group_for_node(via) == shard.owner).then_some("Shard handoff")
        }
    }

    pub(super) fn send_and_expect_result(
        &mut self,
        mut via: usize,
        request: &StoreRequest,
        loses_result: bool,
    ) -> RuleResult {
        let rule = self.applicable_liveness_rule(via, request);
        let deadline = self.now_ms + rule.map_or(2 * CLIENT_TIMEOUT_MS, |_| PROGRESS_MS_MAX);
        loop {
            let client = self.start_request(via, request.clone(), loses_result)?;
            let has_result = |sim: &Self| sim.clients[client].result.is_some();
            self.run_until(deadline - self.now_ms, |sim| {
                has_result(sim) || sim.clients[client].open.is_none()
            })?;
            let Some(rule) = rule.filter(|_| !has_result(self)) else {
                return Ok(());
            };
            // Before stage 5, a client that has given up tries again with a new request.
            self.run_for(CLIENT_TIMEOUT_MS.min(deadline - self.now_ms))?;
            require!(
                self.now_ms < deadline,
                rule,
                "{}",
                self.describe_stall(request)
            );
            via = self.best_contact_node(0);
        }
    }

    fn describe_stall(&self, request: &StoreRequest) -> String {
        let shard = request
            .key()
            .filter(|_| self.layout.groups > 1)
            .map(|key| self.layout.shard_for_key(key));
        let owner = shard.map(|shard| {
            format!(
                " The key is in shard {shard}, which {} owns.",
                group_name(self.shards[shard].owner)
            )
        });
        format!(
            "`{request}` got no result in 10 seconds, although the nodes that it needs were available.{}{}",
            owner.unwrap_or_default(),
            self.describe_nodes()
        )
    }

    /// Sends a request `count` times to the leader of the group that owns its key.
    fn send_to_owning_group(&mut self, request: &StoreRequest, count: usize) -> RuleResult {
        let owner = self.shards[self.layout.shard_for_key(request.key().unwrap_or_default())].owner;
        (0..count).try_for_each(|_| {
            self.send_and_expect_result(self.best_contact_node(owner), request, false)
        })
    }

    /// Ends all faults, and waits for leaders, open requests and lagging followers.
    fn end_faults_and_converge(&mut self) -> RuleResult {
        self.end_all_faults()?;
        for group in 0..self.layout.groups {
            self.expect_leader(group)?;
        }
        self.retry_lost_results();
        // Requests for a moving shard may wait, so their time starts when the moves have finished.
        if self.run_until(PROGRESS_MS_MAX, |sim| {
            sim.shards.iter().all(|shard| !shard.is_moving)
        })? {
            self.run_until(PROGRESS_MS_MAX, |sim| {
                sim.clients.iter().all(|client| client.open.is_none())
            })?;
        }
        for open in self
            .clients
            .iter()
            .filter_map(|client| client.open.as_ref())
        {
            let rule = self.applicable_liveness_rule(open.via, &open.request);
            require!(
                rule.is_none(),
                rule.unwrap_or_default(),
                "{}",
                self.describe_stall(&open.request)
            );
        }
        for group in (0..self.layout.groups).filter(|_| self.layout.group_size > 1) {
            let index = self
                .reported_state(self.best_contact_node(group))
                .commit_index;
            let find_lagging = |sim: &Self| {
                sim.layout
                    .group_members(group)
                    .find(|node| sim.stage >= 4 && sim.reported_state(*node).commit_index < index)
            };
            self.run_until(PROGRESS_MS_MAX, |sim| find_lagging(sim).is_none())?;
            let lagging = find_lagging(self);
            self.timeline.stalled_node = lagging;
            require!(
                lagging.is_none(),
                "Catch-up",
                "After 10 seconds without faults, {} still hasn't committed index {index}.{}",
                node_name(lagging.unwrap_or_default()),
                self.describe_nodes()
            );
        }
        Ok(())
    }

    pub(super) fn read_back_and_check_history(&mut self) -> RuleResult {
        self.end_faults_and_converge()?;
        if self.stage == 4 {
            // This stage promises that reads follow an acknowledged write.
            self.send_to_owning_group(
                &StoreRequest::Put("last".to_owned(), "write".to_owned()),
                1,
            )?;
            self.end_faults_and_converge()?;
        }
        for key in self.history.keys() {
            self.send_to_owning_group(&StoreRequest::Get(key), 1)?;
        }
        self.history.check_linearizability()
    }

    pub(super) fn expect_small_appends(&mut self) -> RuleResult {
        const APPENDED_BYTES_MAX: usize = 180_000;
        let before = self.nodes[0].disk.appended_bytes;
        for number in 0..60 {
            let value = random_text(&mut self.rng, 200);
            self.send_to_owning_group(&StoreRequest::Put(format!("key{number}"), value), 1)?;
        }
        let bytes = self.nodes[0].disk.appended_bytes - before;
        require!(
            bytes <= APPENDED_BYTES_MAX,
            "Write amplification",
            "60 puts of 200 bytes appended {bytes} bytes, and the limit is {APPENDED_BYTES_MAX}. Append only the change."
        );
        Ok(())
    }

    pub(super) fn expect_stable_leader(&mut self) -> RuleResult {
        const RULE: &str = "Stable leadership";
        const WATCHED_SECONDS: usize = 4;
        let deadline = self.now_ms + PROGRESS_MS_MAX;
        let leader = loop {
            self.end_faults_and_converge()?;
            let leader = self.agreed_leader_and_term(0);
            if !self.run_until(1_000, |sim| sim.agreed_leader_and_term(0) != leader)?
                || self.now_ms > deadline
            {
                break leader;
            }
        };
        let before = self.messages;
        require!(
            !self.run_until(WATCHED_SECONDS as u64 * 1_000, |sim| sim
                .agreed_leader_and_term(0)
                != leader)?,
            RULE,
            "A node left its leader, although nothing had failed. Check that heartbeats keep resetting each \
             follower's election timer, and that a leader doesn't time out.{}",
            self.describe_nodes()
        );
        let rate = (self.messages - before) / WATCHED_SECONDS / (self.layout.group_size - 1);
        require!(
            rate <= IDLE_MESSAGES_PER_SECOND_MAX,
            RULE,
            "The idle group sent {rate} messages per second for each follower, and the limit is \
             {IDLE_MESSAGES_PER_SECOND_MAX}. Send fewer heartbeats."
        );
        Ok(())
    }

    /// Sends a request several times, and returns the groups whose logs grew by at least an entry each time.
    fn send_and_find_logging_groups(&mut self, request: &StoreRequest) -> RuleResult<Vec<usize>> {
        self.end_faults_and_converge()?;
        let length = |sim: &Self, group| sim.reported_state(sim.best_contact_node(group)).log.len();
        let before = Vec::from_iter((0..self.layout.groups).map(|group| length(self, group)));
        for _ in 0..PROBE_REQUESTS {
            self.send_and_expect_result(self.best_contact_node(0), request, false)?;
        }
        self.run_for(super::DELAY_MS_MAX)?;
        Ok((0..before.len())
            .filter(|group| length(self, *group) >= before[*group] + PROBE_REQUESTS)
            .collect())
    }

    pub(super) fn expect_unlogged_reads(&mut self) -> RuleResult {
        require!(
            self.send_and_find_logging_groups(&StoreRequest::Get("a".to_owned()))?
                .is_empty(),
            "Reads skip the log",
            "Each get added an entry to the log. Confirm leadership with a round of heartbeats instead."
        );
        Ok(())
    }

    pub(super) fn expect_key_in_owning_group(&mut self, key: String) -> RuleResult {
        let shard = self.layout.shard_for_key(&key);
        let groups =
            self.send_and_find_logging_groups(&StoreRequest::Put(key.clone(), "x".to_owned()))?;
        let names = Vec::from_iter(groups.iter().copied().map(group_name)).join(" and ");
        let owner = self.shards[shard].owner;
        require!(
            groups == [owner],
            "Placement",
            "{key:?} is in shard {shard} of {}, which {} owns. But its writes went into the log of {}.",
            self.shards.len(),
            group_name(owner),
            if names.is_empty() { "no group" } else { &names }
        );
        Ok(())
    }

    pub(super) fn expect_bounded_disk(&mut self) -> RuleResult {
        self.end_faults_and_converge()?;
        let put = StoreRequest::Put("a".to_owned(), random_text(&mut self.rng, 20));
        self.send_to_owning_group(&put, 30)?;
        let peaks = Vec::from_iter(self.nodes.iter().map(|node| node.disk.peak_bytes));
        self.send_to_owning_group(&put, 70)?;
        for (node, peak) in peaks.into_iter().enumerate() {
            let bytes = self.nodes[node].disk.used_bytes();
            require!(
                bytes <= 2 * peak,
                "Bounded disk",
                "The files of {} peaked at {peak} bytes during 30 writes to one key, and have {bytes} bytes after 100. \
                 Delete the records that a snapshot covers, and older snapshots.",
                node_name(node)
            );
        }
        Ok(())
    }

    pub(super) fn expect_moved_shard_cleanup(&mut self, moved: String, kept: String) -> RuleResult {
        const SHARD_BYTES: usize = 32_000;
        self.end_faults_and_converge()?;
        let shard = self.layout.shard_for_key(&moved);
        let (from, value) = (
            self.shards[shard].owner,
            random_text(&mut self.rng, SHARD_BYTES),
        );
        self.send_to_owning_group(&StoreRequest::Put(moved, value), 1)?;
        self.move_shard(shard, (from + 1) % self.layout.groups, true)?;
        self.run_for(1_000)?;
        self.send_to_owning_group(&StoreRequest::Put(kept, "x".to_owned()), 40)?;
        for node in self.layout.group_members(from) {
            let bytes = self.nodes[node].disk.used_bytes();
            require!(
                bytes < SHARD_BYTES,
                "Shard cleanup",
                "{} still has {bytes} bytes of files, long after shard {shard} left its group. Delete the shard's data \
                 once the new owner has committed it.",
                node_name(node)
            );
        }
        Ok(())
    }
}
