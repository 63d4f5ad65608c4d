//! Ends a leader-based scenario: heals all faults, checks that the cluster recovers, and then runs the checkers.

use std::collections::BTreeMap;

use super::super::surroundings::is_promised;
use super::requests::{SHARED_KEYS, WRITTEN_ONCE};
use super::runner::{LeaderRun, WAIT_FOR_SCRUB};
use crate::blocking::{MIGRATION_WORKER, MigrationMethod, WorkerKind};
use crate::check::Asked;
use crate::node::{Edit, PartitionId, PartitionRange, ReplicationMode, client_key, full_key};
use crate::{Code, NodeId, Result};

/// The time allowed for each step of the recovery, in seconds.
const RECOVERY_SECONDS: u32 = 60;
/// The number of attempts at a request that must succeed. A primary rejects requests until its peers have reconnected.
const ATTEMPTS_MAX: usize = 100;
/// The checks of what clients have seen, for runs that must not lose or reorder any write.
const HISTORY_CHECKS: [&str; 3] = ["linearizable stale=yes", "causal", "sessions"];

impl LeaderRun {
    pub(super) fn heal_and_run_final_checks(&mut self) -> Result<()> {
        if self
            .cluster()?
            .raft_safety()
            .is_err_and(|it| !it.is_unknown())
        {
            // A group in this state may never recover. Report what clients saw if possible, because it says more.
            self.run_checks(&HISTORY_CHECKS);
            self.run_checks(&["raft-safe"]);
        }
        self.heal_all_faults()?;
        let service_checks = self.heal_services_and_list_checks()?;
        self.check_liveness()?;
        self.check_services(&service_checks)?;
        let cluster = self.cluster()?;
        if cluster.mode() == ReplicationMode::Raft {
            self.run_checks(&HISTORY_CHECKS);
            self.run_checks(&["no-lost-writes", "no-resurrection", "stays-absent"]);
            self.run_checks(&["raft-safe"]);
        } else {
            let has_failed_over = cluster.partitions()?.iter().any(|it| it.term > 1);
            if !has_failed_over && !self.has_lost_disks {
                self.run_checks(&HISTORY_CHECKS);
            }
            // A handover that no fault disturbs loses nothing either.
            if !self.has_had_faults || !has_failed_over && !self.has_lost_disks {
                self.run_checks(&["no-lost-writes"]);
            }
            self.check_list_of_lost_writes()?;
        }
        // Without a WAL, a crash can reset a counter without any failover.
        if self.cluster()?.config().switches.has_wal || !self.has_lost_disks {
            self.run_checks(&["applied-once"]);
        }
        self.run_checks(&["bounded", "scan"]);
        Ok(())
    }

    fn run_checks(&mut self, checks: &[&str]) {
        for check in checks {
            if is_promised(&self.script, check) {
                self.run_required_line(&format!("expect {check}"));
            }
        }
    }

    fn heal_all_faults(&mut self) -> Result<()> {
        self.run_required_line("heal");
        self.run_required_line("network loss=0% duplicate=0% reorder=0%");
        for reset in core::mem::take(&mut self.resets) {
            self.run_required_line(&reset);
        }
        self.track_replaced_stores()?;
        let mut needs_scrub = false;
        for node in self.cluster()?.world().all_nodes() {
            let keeps_running = self.cluster()?.is_up(node) && !self.poisoned.contains(&node);
            if keeps_running && self.flipped.contains_key(&node) {
                needs_scrub = true;
            } else if self.spoiled.contains(&node) {
                self.run_required_line(&format!("wipe {node}"));
            } else if self.poisoned.contains(&node) && self.cluster()?.is_up(node) {
                self.run_required_line(&format!("kill {node}"));
            }
            if !self.cluster()?.is_up(node) {
                self.run_required_line(&format!("restart {node}"));
            }
        }
        self.run_required_line("settle");
        if needs_scrub {
            self.run_required_line(WAIT_FOR_SCRUB);
            self.run_required_line("settle");
        }
        Ok(())
    }

    /// Restarts the data services' processes, and returns the checks for the services that the scenario has used.
    fn heal_services_and_list_checks(&mut self) -> Result<Vec<String>> {
        let (mut restarts, mut checks) = (Vec::new(), Vec::new());
        if self.cluster()?.mode() != ReplicationMode::Raft {
            return Ok(checks);
        }
        let has_run = |command: &str| self.script.iter().any(|line| line.contains(command));
        let has_transactions = has_run("transact ");
        checks.extend(has_run("blob put ").then(|| "blobs".to_owned()));
        let status = self.session.cluster_mut()?.services().status()?;
        for (name, worker) in &status.workers {
            let (verb, check) = match worker.kind {
                WorkerKind::Consumer(_) => ("consumer", Some("stream")),
                WorkerKind::Index(_) => ("index", Some("indexes")),
                _ => ("migration", None),
            };
            let has_finished = name == MIGRATION_WORKER && status.cutover_took.is_some();
            restarts.extend(
                (worker.is_down && !has_finished).then(|| format!("{verb} restart {name}")),
            );
            checks.extend(check.map(|check| format!("{check} within={RECOVERY_SECONDS}s")));
        }
        checks.dedup();
        if has_transactions {
            // A transaction that is still running may yet reach a crash point.
            restarts.push("coordinator recovery=on".to_owned());
            checks.splice(
                ..0,
                [
                    format!("unlocked within={RECOVERY_SECONDS}s"),
                    "serializable".to_owned(),
                ],
            );
        }
        restarts
            .iter()
            .for_each(|line| self.run_required_line(line.trim_end()));
        Ok(checks)
    }

    /// Runs the services' checks, before and after a migration finishes.
    fn check_services(&mut self, checks: &[String]) -> Result<()> {
        let checks = Vec::from_iter(checks.iter().map(String::as_str));
        self.run_checks(&checks);
        if self.finish_migration()? {
            self.retry_until_success("put k0 moved")?;
            self.run_checks(&checks);
        }
        Ok(())
    }

    /// Cuts over, and returns whether a migration was in progress. Only dual writes may have left the clusters different,
    /// and then a second migration must succeed.
    fn finish_migration(&mut self) -> Result<bool> {
        for attempt in 1..=RECOVERY_SECONDS {
            let services = self.session.cluster_mut()?.services().status();
            let status = services.unwrap_or_default();
            let worker = status.workers.get(MIGRATION_WORKER);
            let Some(WorkerKind::Migration(settings)) = worker
                .filter(|_| status.cutover_took.is_none())
                .map(|it| &it.kind)
            else {
                return Ok(attempt > 1);
            };
            let has_diverged = attempt < RECOVERY_SECONDS
                && self
                    .execute_line("migration cutover")?
                    .is_some_and(|it| it.error_code() == Some(Code::Conflict));
            if has_diverged && settings.method == MigrationMethod::DualWrites {
                self.run_required_line("migration cancel -> ok");
                self.run_required_line("migration start -> ok");
            } else if has_diverged || attempt == RECOVERY_SECONDS {
                self.run_required_line("migration cutover -> ok");
            }
            self.run_required_line("run 1s");
        }
        Ok(true)
    }

    /// Checks that topology changes finish, that every partition and every member serves requests, and that the
    /// replicas converge.
    fn check_liveness(&mut self) -> Result<()> {
        self.run_required_line(&format!("expect moved within={RECOVERY_SECONDS}s"));
        self.run_required_line("expect topology");
        let cluster = self.cluster()?;
        let settings = cluster.config().leaders;
        let partitions = cluster.partitions()?.into_iter();
        let keys = partitions.filter_map(|it| {
            unused_key_in_range(it.range, cluster.world().initial_partition_count())
        });
        let writes: Vec<String> = keys.map(|key| format!("put {key} end")).collect();
        let reads = SHARED_KEYS.iter().map(|key| format!("get {key}"));
        let topology = cluster.topology();
        let members: Vec<NodeId> = topology.members.iter().map(|it| it.node).collect();
        for (request, via) in writes.into_iter().chain(reads).zip(members.iter().cycle()) {
            self.retry_until_success(&format!("{request} via {via}"))?;
        }
        // Followers learn of the last commit from the next heartbeat.
        self.run_required_line(&format!("run {}ms", settings.heartbeat.as_millis() * 3 / 2));
        self.run_required_line(&format!("expect converged within={RECOVERY_SECONDS}s"));
        Ok(())
    }

    /// Repeats a request until it succeeds, and reports a violation if it never does.
    fn retry_until_success(&mut self, request: &str) -> Result<()> {
        let pause = format!(
            "run {}ms",
            self.cluster()?.config().leaders.heartbeat.as_millis()
        );
        for _ in 1..ATTEMPTS_MAX {
            match self.execute_line(request)? {
                Some(result) if result.error_code().is_some() => self.run_required_line(&pause),
                _ => return Ok(()),
            }
        }
        match request.strip_prefix("get ") {
            Some(read) => {
                let key = read.split(' ').next().unwrap_or(read);
                self.run_required_line(&format!("expect available {key}"));
            }
            None => self.run_required_line(&format!("{request} -> ok")),
        }
        Ok(())
    }

    /// Compares [`Cluster::lost_writes`](crate::blocking::Cluster::lost_writes) with what clients can read. A key that
    /// was written only once must be empty if the list has that write, and must hold its value otherwise.
    fn check_list_of_lost_writes(&mut self) -> Result<()> {
        // With a cluster-wide TTL, an empty key may just have expired.
        if self.has_violation() || self.cluster()?.config().ttl.is_some() {
            return Ok(());
        }
        let cluster = self.cluster()?;
        let text = |bytes: &[u8]| String::from_utf8_lossy(bytes).into_owned();
        let mut expected = BTreeMap::new();
        for write in cluster.history().operations() {
            let key = text(client_key(&write.key));
            if let Asked::Cas {
                edit: Edit::Put(value),
                ..
            } = &write.asked
                && key.starts_with(WRITTEN_ONCE)
                && write.answer().is_some()
            {
                expected.insert(key, text(value));
            }
        }
        for lost in cluster.lost_writes()? {
            if let Some(value) = expected.get_mut(&text(&lost.key)) {
                "(nothing)".clone_into(value);
            }
        }
        if !expected.is_empty() {
            let (keys, values): (Vec<String>, Vec<String>) = expected.into_iter().unzip();
            let read = format!("mget {} timeout={RECOVERY_SECONDS}s", keys.join(" "));
            self.run_required_line(&format!("{read} -> {}", values.join("; ")));
        }
        Ok(())
    }
}

/// Returns a key in `range` that the scenario hasn't used.
fn unused_key_in_range(range: PartitionRange, partitions: u32) -> Option<String> {
    let mut keys = (0..u32::MAX).map(|number| format!("z{number}"));
    keys.find(|key| {
        range.covers(PartitionId::of_key(
            &full_key(0, key.as_bytes()),
            partitions,
        ))
    })
}
