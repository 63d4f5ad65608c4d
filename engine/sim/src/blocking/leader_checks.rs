//! Runs the checkers against a leader-based cluster, whose data is in partitions instead of per-key replicas.

use std::collections::{BTreeMap, BTreeSet};

use bytes::Bytes;

use super::checks::{CheckKind, NO_DURABLE_WRITE, unreadable_disks_violation};
use super::cluster::Cluster;
use crate::base::hash::hash64_with;
use crate::base::text::format_on_one_line;
use crate::base::time::{Mono, Wall};
use crate::check::versions::{self, AppliedKeys};
use crate::check::{
    LossCount, SkippedKeys, StandingKey, Stands, Survivors, Verdict, Violation, indexes_by_key,
    shown_key,
};
use crate::clusters::ClusterId;
use crate::node::{PartitionId, RegisterState, ReplicationMode, TableId, client_key};
use crate::replication::LogPosition;
use crate::sim::{
    BranchPoint, GroupDetail, GroupFacts, ReplicaData, World, index_of_group_containing,
};
use crate::{NodeId, Result};

/// The maximum number of characters of a value in a violation.
const VALUE_CHARS_MAX: usize = 40;

/// An acknowledged write that the cluster no longer has.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct LostWrite {
    /// The key, without its table.
    pub key: Bytes,
    /// The value that was written, the sum that an increment returned, or `None` for a delete.
    pub value: Option<Bytes>,
    /// The version that the client received. After a failover in primary mode, another write can get the same one.
    pub version: u64,
    /// When the client received the acknowledgment.
    pub acknowledged: Mono,
    /// The write's index in [`Cluster::history`].
    pub operation: usize,
}

/// One partition, with the state machine of each replica that is on a member's disk.
struct StoredGroup {
    cluster: ClusterId,
    group: GroupFacts,
    data: BTreeMap<NodeId, ReplicaData>,
}

impl StoredGroup {
    fn newest_replica(&self) -> Option<(&NodeId, &ReplicaData)> {
        self.data.iter().max_by_key(|(_, data)| data.applied)
    }
}

/// The checks that read the partitions of a cluster.
pub(super) struct PartitionChecks<'a>(pub(super) &'a Cluster);

impl<'a> PartitionChecks<'a> {
    pub(super) fn count_losses(&self) -> Result<LossCount<'a>> {
        let (history, keys) = (&self.0.history, self.applied_keys()?);
        let mut losses = LossCount::new(history, self.0.tolerated_data_loss(), self.0.now());
        if self.0.mode() == ReplicationMode::Primary {
            losses.lost.extend(self.lost_write_indexes(&keys));
            return Ok(losses);
        }
        for (key, places) in indexes_by_key(history) {
            match keys.pending.contains(key) {
                true => losses
                    .skipped
                    .add("partitions with unapplied log entries", key),
                false => losses.add_register_losses(&places, keys.held.get(key)),
            }
        }
        Ok(losses)
    }

    pub(super) fn lost_writes(&self) -> Result<Vec<LostWrite>> {
        let lost = self.count_losses()?.lost.into_iter();
        let lost = lost.filter_map(|operation| {
            let write = &self.0.history[operation];
            let (version, value) = versions::version_and_value_after(write)?;
            Some(LostWrite {
                key: write.key.slice(1..),
                value: value.cloned(),
                version,
                acknowledged: write.ended?,
                operation,
            })
        });
        Ok(lost.collect())
    }

    pub(super) fn check_no_lost_writes(&self) -> Verdict {
        let keys = self.applied_keys().map_err(unreadable_disks_violation)?;
        versions::check_none_lost(&self.0.history, &self.lost_write_indexes(&keys))?;
        let can_judge =
            |key: &Bytes| self.0.mode() == ReplicationMode::Primary || !keys.pending.contains(key);
        self.0
            .require_covered_request(NO_DURABLE_WRITE, &|table, it| {
                table.is_covered_by_lost_writes(it) && can_judge(&it.key)
            })
            .or_else(|unknown| {
                // Damaged disks would excuse any loss, but the property still holds if every write has survived.
                let mut requests = self.0.history.operations().iter();
                let has_writes = requests.any(|it| {
                    it.writes() && it.answer().is_some() && !it.expires && can_judge(&it.key)
                });
                let missing = versions::missing_write_indexes(
                    &self.0.history,
                    &keys,
                    self.0.config.replication,
                    &Survivors::default(),
                );
                (has_writes && missing.is_empty())
                    .then_some(())
                    .ok_or(unknown)
            })
    }

    pub(super) fn check_no_resurrection(&self) -> Verdict {
        versions::check_no_resurrection(
            &self.0.history,
            &self.applied_keys().map_err(unreadable_disks_violation)?,
        )
    }

    pub(super) fn check_applied_once(&self, counts_lost: bool) -> Verdict {
        let keys = self.applied_keys().map_err(unreadable_disks_violation)?;
        let (discarded, survivors) = (self.discarded_write_indexes(), self.0.tolerated_data_loss());
        versions::check_applied_once(&self.0.history, &keys, counts_lost, |place| {
            let write = &self.0.history[place];
            write.answer().is_some()
                && match self.0.mode() {
                    ReplicationMode::Primary => !discarded.contains(&place),
                    _ => {
                        survivors.lost_since(write.called) * 2
                            < self.0.world.serving_cluster().initial_replication()
                    }
                }
        })
    }

    fn lost_write_indexes(&self, keys: &AppliedKeys) -> Vec<usize> {
        if self.0.mode() == ReplicationMode::Raft {
            let (replication, survivors) = (
                self.0.world.serving_cluster().initial_replication(),
                self.0.tolerated_data_loss(),
            );
            return versions::missing_write_indexes(&self.0.history, keys, replication, &survivors);
        }
        let mut discarded = self.discarded_write_indexes();
        if !self.0.config.switches.has_wal {
            // A primary that restarts without its log reuses positions in the same epoch, so only its data shows the loss.
            let (history, copies) = (&self.0.history, self.0.config.replication);
            discarded.extend(versions::missing_write_indexes(
                history,
                keys,
                copies,
                &Survivors::default(),
            ));
        }
        let operations = self.0.history.operations().iter().enumerate();
        let kept =
            operations.filter(|(place, it)| it.answer().is_some() && !discarded.contains(place));
        let mut retries: BTreeSet<_> = kept
            .filter_map(|(_, it)| Some((&it.key, it.token?)))
            .collect();
        // The attempts with one idempotency key are one write, which is lost only if all of them are.
        let is_lost = |place: &usize| {
            let write = &self.0.history[*place];
            write
                .token
                .is_none_or(|token| retries.insert((&write.key, token)))
        };
        let held = versions::writes_in_applied_state(&self.0.history, keys);
        let gone = discarded.difference(&held).copied();
        gone.filter(is_lost).collect()
    }

    /// Returns the acknowledged writes whose log entries a failover has discarded, in primary mode.
    pub(super) fn discarded_write_indexes(&self) -> BTreeSet<usize> {
        if self.0.mode() != ReplicationMode::Primary {
            return BTreeSet::new();
        }
        let groups = self.0.world.partition_groups(GroupDetail::Logs);
        let is_discarded = |place: &usize| {
            let write = &self.0.history[*place];
            let group = &groups
                [index_of_group_containing(&groups, key_hash_position(&self.0.world, &write.key))];
            let authority = group
                .authoritative_replica()
                .map(|it| (it.id.node, it.last));
            let (node, last) = authority.unwrap_or((write.via, LogPosition::default()));
            write.dot().is_some_and(|dot| {
                let position = LogPosition {
                    term: u64::from(dot.actor.epoch),
                    index: dot.counter,
                };
                let primary = dot.actor.node;
                let entry = BranchPoint { position, primary };
                self.0.world.lineage().is_entry_discarded_by_log(
                    (group.range.id, node),
                    last,
                    entry,
                )
            })
        };
        let places = 0..self.0.history.operations().len();
        places.filter(is_discarded).collect()
    }

    fn read_partitions_in_use(&self) -> Result<Vec<StoredGroup>> {
        let mut groups = Vec::new();
        for cluster in self.0.world.cluster_ids_in_use() {
            groups.append(&mut Self::read_stored_partitions(&self.0.world, cluster)?);
        }
        Ok(groups)
    }

    fn read_stored_partitions(world: &World, cluster: ClusterId) -> Result<Vec<StoredGroup>> {
        let mut disks = BTreeMap::new();
        let topology = &world.cluster(cluster).topology_view().topology;
        let members = topology
            .current_and_joining_members()
            .map(|member| member.node);
        // After a canceled join, a draining node may still have replicas that count.
        for node in members.chain(topology.draining.iter().copied()) {
            disks.insert(node, world.stored_replica_data(node)?);
        }
        let stored = |group: GroupFacts| {
            let replicas = disks.iter_mut().filter_map(|(node, disk)| {
                let mut data: ReplicaData = disk.remove(&group.range.id)?;
                // A replica that hasn't applied a split yet still has the keys of the other half.
                data.keys.retain(|key, _| {
                    world.cluster_id_for_key(key) == cluster
                        && group.range.covers(key_hash_position(world, key))
                });
                Some((*node, data))
            });
            let data: BTreeMap<_, _> = replicas.collect();
            StoredGroup {
                cluster,
                group,
                data,
            }
        };
        let groups = world.partition_groups_of(cluster, GroupDetail::Logs);
        Ok(groups.into_iter().map(stored).collect())
    }

    /// Returns the keys that clients see. After a migration's cutover, the default table is in the new cluster.
    pub(super) fn applied_keys(&self) -> Result<AppliedKeys> {
        let world = &self.0.world;
        let (mut keys, mut behind) = (AppliedKeys::default(), Vec::new());
        for stored in self.read_partitions_in_use()? {
            let (range, newest) = (stored.group.range, stored.newest_replica());
            let applied = newest.map(|(_, data)| data.applied).unwrap_or_default();
            let last = stored
                .group
                .authoritative_replica()
                .map_or(applied, |it| it.last);
            let is_behind = match self.0.mode() {
                ReplicationMode::Raft => {
                    applied.index
                        < world
                            .cluster(stored.cluster)
                            .raft
                            .commit_index(range.id)
                            .min(last.index)
                }
                _ => applied != last,
            };
            behind.extend(is_behind.then_some((stored.cluster, range)));
            let locks = newest.into_iter().flat_map(|(_, data)| data.locks.clone());
            keys.locks
                .extend(locks.filter(|(key, _)| range.covers(key_hash_position(world, key))));
            keys.held
                .extend(newest.into_iter().flat_map(|(_, data)| data.keys.clone()));
        }
        for operation in self.0.history.operations() {
            if behind.iter().any(|(cluster, range)| {
                *cluster == world.cluster_id_for_key(&operation.key)
                    && range.covers(key_hash_position(world, &operation.key))
            }) {
                keys.pending.insert(operation.key.clone());
            }
        }
        Ok(keys)
    }

    pub(super) fn add_skipped_partitions(&self, check: CheckKind, skipped: &mut SkippedKeys) {
        let reads_disks = match check {
            CheckKind::NoLostWrites => self.0.mode() == ReplicationMode::Raft,
            CheckKind::NoResurrection | CheckKind::AppliedOnce => true,
            _ => false,
        };
        // If a disk can't be read, the check itself fails.
        if reads_disks && let Ok(keys) = self.applied_keys() {
            for key in &keys.pending {
                skipped.add(
                    "partitions with log entries that no replica has applied yet",
                    key,
                );
            }
        }
    }

    pub(super) fn check_partitions_converged(&self) -> Verdict {
        let broken = |words: String| Err(Violation::new("convergence", words));
        for stored in self
            .read_partitions_in_use()
            .map_err(unreadable_disks_violation)?
        {
            let id = stored.group.range.id;
            let Some((first, newest)) = stored.newest_replica() else {
                return broken(format!("every replica of {id} has lost its data"));
            };
            let cluster = self.0.world.cluster(stored.cluster);
            let (voters, topology) = (
                stored.group.voters().len(),
                &cluster.topology_view().topology,
            );
            let copies = cluster
                .topology_view()
                .copies(&[0], cluster.initial_replication());
            if topology.coming.is_none() && voters < copies.min(topology.members.len()) {
                return broken(format!("{id} has only {voters} of its {copies} replicas"));
            }
            for node in stored.group.members().map(|member| member.node) {
                let Some(data) = stored.data.get(&node) else {
                    return broken(format!(
                        "{node} should have a replica of {id}, but has no data for it"
                    ));
                };
                if let Some(key) = differing_keys(newest, data).next() {
                    return broken(format!(
                        "{first} and {node} differ on key {} in {id}: {} versus {}",
                        shown_key(key),
                        describe_state(newest.keys.get(key)),
                        describe_state(data.keys.get(key)),
                    ));
                }
            }
        }
        Ok(())
    }

    pub(super) fn count_stale_key_copies(&self) -> Result<u64> {
        let (mut behind, empty) = (0, ReplicaData::default());
        for stored in self.read_partitions_in_use()? {
            let newest = stored.newest_replica().map_or(&empty, |(_, data)| data);
            for member in stored.group.members() {
                let data = stored.data.get(&member.node).unwrap_or(&empty);
                behind += differing_keys(newest, data).count() as u64;
            }
        }
        Ok(behind)
    }

    /// Returns the current state of each key in a table, for the scan check.
    pub(super) fn partition_key_states(&self, table: TableId) -> Result<Stands> {
        let mut latest = Wall(0);
        for node in self.0.world.all_nodes() {
            latest = latest.max(self.0.world.wall(node)?);
        }
        let held = self.applied_keys()?.held.into_iter();
        let held = held.filter(|(key, _)| key.first() == Some(&table));
        let standing = |(key, held): (Bytes, RegisterState)| {
            // The leader's clock decides whether a key has expired, and any node may become the leader. If the key has
            // expired on any node's clock, mix the current time into its state, so that the scan check sees it as
            // changing.
            let changing = held.value_at(latest).map_or(self.0.now().0, |_| 0);
            let standing = StandingKey {
                state: hash64_with(changing, &held.version.to_le_bytes()),
                values: Some(held.value.into_iter().collect()),
            };
            (Bytes::copy_from_slice(client_key(&key)), standing)
        };
        Ok(held.map(standing).collect())
    }
}

fn key_hash_position(world: &World, key: &[u8]) -> PartitionId {
    PartitionId::of_key(
        key,
        world
            .cluster(world.cluster_id_for_key(key))
            .leader_settings()
            .partitions,
    )
}

/// Returns the keys on which two replicas differ.
fn differing_keys<'a>(
    one: &'a ReplicaData,
    other: &'a ReplicaData,
) -> impl Iterator<Item = &'a Bytes> {
    let changed = one
        .keys
        .iter()
        .filter(|(key, state)| other.keys.get(*key) != Some(state));
    let extra = other.keys.keys().filter(|key| !one.keys.contains_key(*key));
    changed.map(|(key, _)| key).chain(extra)
}

fn describe_state(state: Option<&RegisterState>) -> String {
    match state.and_then(|state| Some((state.value.as_ref()?, state.version))) {
        Some((value, version)) => {
            format!(
                "{} at version {version}",
                format_on_one_line(value, VALUE_CHARS_MAX)
            )
        }
        None => "no value".to_owned(),
    }
}
