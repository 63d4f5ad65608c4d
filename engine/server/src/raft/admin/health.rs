//! Tells the operator about a damaged store, a stalled disk or a wrong clock, and stops the node when its store is to be
//! replaced.

use core::time::Duration;

use kvorum::base::time::Pretty;
use kvorum::{Error, NodeId, Result};
use kvorum_keyspace::host::{DiskTrouble, ShardHost};
use kvorum_keyspace::limits::CLOCK_OFFSET_MS_MAX;

use super::RaftAdmin;
use crate::driver::log;

/// Returns the name of the `INFO` field in which any node warns that the disk of `node` has stalled.
#[must_use]
pub fn disk_warning_field(node: NodeId) -> String {
    format!("warning_disk_{node}")
}

/// What the node's log last said about its health.
#[derive(Debug, Default)]
pub(super) struct LoggedHealth {
    is_damaged: bool,
    clock_error_ms: i64,
    is_time_guessed: bool,
}

impl RaftAdmin {
    /// Fails if the groups have removed this node's damaged replicas. The node sets its store aside when it restarts.
    pub(in crate::raft) fn fail_if_replaced(&self, host: &ShardHost) -> Result<()> {
        let Some(damage) = host
            .damage_description()
            .filter(|_| host.should_replace_store())
        else {
            return Ok(());
        };
        self.folder
            .recovery_files(self.id)
            .mark_damaged_store_released(damage)?;
        Err(Error::io(format!(
            "{damage}, so the other nodes will refill it"
        )))
    }

    pub(super) fn refresh_health(&mut self, host: &mut ShardHost) {
        host.set_disk_trouble(self.front.disk.trouble());
        self.front
            .disk
            .set_trouble_reported(host.troubled_disks().next().is_some());
        if let Some(detail) = self.scrubber.detected_damage() {
            host.set_damaged(detail);
        }
        let logged = &mut self.logged_health;
        if logged.is_damaged != host.damage_description().is_some() {
            logged.is_damaged = !logged.is_damaged;
            log(damage_warning(host)
                .unwrap_or_else(|| format!("a scrub has found the store of {} intact", self.id)));
        }
        if logged.clock_error_ms.abs_diff(host.clock_error_ms()) > CLOCK_OFFSET_MS_MAX
            || logged.is_time_guessed != host.is_time_guessed()
        {
            (logged.clock_error_ms, logged.is_time_guessed) =
                (host.clock_error_ms(), host.is_time_guessed());
            log(clock_warning(host).unwrap_or_else(|| {
                format!(
                    "the clock of {} agrees with the cluster's time again",
                    self.id
                )
            }));
        }
    }

    /// Returns the fields of `INFO` that `kvorum top` prints below its table.
    pub(super) fn warning_info_fields(&self, host: &ShardHost) -> Vec<(String, String)> {
        let own = [
            ("warning_damage", damage_warning(host)),
            (
                "warning_replaced_store",
                self.folder.recovery_files(self.id).damage_notice(),
            ),
            ("warning_clock", clock_warning(host)),
        ];
        let own = own
            .into_iter()
            .filter_map(|(name, warning)| Some((name.to_owned(), warning?)));
        // A node whose event loop is blocked can't answer `INFO`, so its peers warn about its disk too.
        let disks = stalled_disks(host).map(|node| (disk_warning_field(node), disk_warning(node)));
        own.chain(disks).collect()
    }
}

/// Returns the nodes that report a stalled disk, including this one.
pub(super) fn stalled_disks(host: &ShardHost) -> impl Iterator<Item = NodeId> {
    host.troubled_disks()
        .filter_map(|(node, trouble)| (trouble == DiskTrouble::Stalled).then_some(node))
}

fn disk_warning(node: NodeId) -> String {
    format!(
        "Warning: the disk of {node} has stalled. Until it recovers, {node} leads only if the other nodes have no healthy \
         majority. Its log names the operation that is slow or has failed."
    )
}

fn damage_warning(host: &ShardHost) -> Option<String> {
    let advice = match host.replicas()[0].members().voters.len() {
        1 => {
            "No other node has its data. Send `KVORUM SCRUB` to check the files again. If the damage remains after that \
             scrub, restore a backup, or see `kvorum store repair --help`."
        }
        _ => {
            "The node keeps it until a healthy leader can refill it and the other nodes have a majority without it."
        }
    };
    Some(format!("Warning: {}. {advice}", host.damage_description()?))
}

fn clock_warning(host: &ShardHost) -> Option<String> {
    let (node, error_ms) = (host.options().id.node, host.clock_error_ms());
    if host.is_time_guessed() {
        return Some(format!(
            "Warning: no majority of the clocks agrees, so {node} has guessed the time. Keys may expire early or late. \
             Correct the clocks, or start the missing nodes."
        ));
    }
    let error = Pretty(Duration::from_secs((error_ms.unsigned_abs() + 500) / 1000));
    let direction = if error_ms > 0 { "ahead of" } else { "behind" };
    (error_ms != 0).then(|| format!("Warning: the clock of {node} is {error} {direction} the cluster's time, so {node} ignores it."))
}
