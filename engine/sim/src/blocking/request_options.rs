//! Decides what a request's options mean for its operation, its table and the cluster's mode.
//!
//! An option takes effect, or asks for a guarantee that the request has anyway, or is rejected. Scripts, Python and Java
//! all send their requests through these rules.

use bytes::Bytes;

use super::cluster::Cluster;
use super::config::owners_needed;
use super::options::{Context, GetOptions, PutOptions};
use super::setting_spec::SettingValue;
use super::validation::{check_level, check_read_level};
use crate::base::hash::{hash64, hash64_with};
use crate::node::{Condition, Edit, Level, ReplicationMode, RequestKind, TableId, full_key};
use crate::{Error, Result, causal};

/// The rules for the options of one cluster's requests.
pub(super) struct OptionRules<'a>(pub(super) &'a Cluster);

impl OptionRules<'_> {
    /// Validates a write's options, and returns the write with its context applied. For a register, the context becomes
    /// a condition on the version, so that the write can't overwrite a change that the client hasn't seen.
    pub(super) fn apply_write_options(
        &self,
        table: TableId,
        key: &[u8],
        kind: RequestKind,
        options: &PutOptions,
    ) -> Result<RequestKind> {
        self.check_custom_node_options("write", options)?;
        if options.ttl.is_some() && is_delete(&kind) {
            return Err(Error::invalid(
                "ttl= doesn't apply to a delete, which takes effect at once; to delete the key later, write it with ttl=",
            ));
        }
        let Some(context) = &options.context else {
            return Ok(kind);
        };
        if self.0.tables.table_for_key(&[table]).is_of_registers() {
            let (mut conditions, edit) = match kind {
                RequestKind::Put { value, .. } => (Vec::new(), Edit::Put(value)),
                RequestKind::Delete { .. } => (Vec::new(), Edit::Delete),
                RequestKind::Cas { conditions, edit } => (conditions, edit),
                _ => return Err(unused_context_error()),
            };
            let version = context.register_version(&full_key(table, key))?;
            conditions.push(Condition::Version(version));
            return Ok(RequestKind::Cas { conditions, edit });
        }
        let context = causal::Context::decode(key, &context.0)?;
        Ok(match kind {
            RequestKind::Put { value, .. } => RequestKind::Put { value, context },
            RequestKind::Delete { .. } => RequestKind::Delete {
                context: Some(context),
            },
            RequestKind::Update(change) if change.removes() => RequestKind::Remove {
                part: Box::new(change),
                context,
            },
            RequestKind::Update(_) => return Err(unused_context_error()),
            // The node rejects a compare-and-set, because the table has no registers.
            other => other,
        })
    }

    /// Returns the consistency level to send with a write. To a leader, `Serial` means the mode's default.
    pub(super) fn write_level(
        &self,
        table: TableId,
        kind: &RequestKind,
        options: &PutOptions,
    ) -> Result<Level> {
        let (mode, replication) = (self.0.mode(), self.replication_factor(table));
        if let Some(replicas) = options.wait {
            check_wait(replicas, options.write, mode, replication)?;
            // A level also counts the primary's own copy.
            return Ok(Level::Count(replicas + 1));
        }
        let level = match options.write {
            Some(level) => level,
            None if mode.has_leaders() || matches!(kind, RequestKind::Cas { .. }) => {
                return Ok(Level::Serial);
            }
            None => self.0.config.write,
        };
        check_level("write", level, replication)?;
        if mode.has_leaders() {
            let members = &self.0.topology().members;
            let has_zones = members.iter().any(|member| member.zone != members[0].zone);
            check_write_level_for_mode(level, mode, has_zones)?;
        }
        let commit_suffices = mode == ReplicationMode::Raft
            && owners_needed(level, replication) <= owners_needed(Level::Quorum, replication);
        Ok(match commit_suffices {
            true => Level::Serial,
            false => level,
        })
    }

    /// Validates the options of a get or scan, and returns the consistency level to send with it.
    pub(super) fn read_level(
        &self,
        table: TableId,
        kind: &RequestKind,
        options: &GetOptions,
    ) -> Result<Level> {
        self.check_custom_node_options("read", &options.to_put_options())?;
        let (mode, replication) = (self.0.mode(), self.replication_factor(table));
        if let Some(level) = options.read {
            check_read_level(level, replication)?;
        }
        let level = options.read.unwrap_or(self.0.config.read);
        // A register's session tracks no versions, so its reads must use the leader or a majority to see its writes.
        let may_be_stale = options.session.is_none();
        if mode.has_leaders() {
            let is_eventual = matches!(level, Level::Count(1) | Level::LocalOne);
            return Ok(match is_eventual && may_be_stale {
                true => level,
                false => Level::Serial,
            });
        }
        let is_scan = matches!(kind, RequestKind::Scan { .. });
        if is_scan && !options.to.is_empty() {
            return Err(Error::invalid(
                "to= doesn't apply to a scan with mode=leaderless, which asks every node; remove it, or get each key",
            ));
        }
        if self.0.tables.table_for_key(&[table]).is_of_registers() {
            return Ok(match level {
                Level::LocalSerial if !is_scan && may_be_stale => level,
                Level::LocalSerial if !is_scan => Level::Serial,
                _ => options.read.unwrap_or(Level::Serial),
            });
        }
        if is_scan && options.session.is_some() {
            return Err(Error::invalid(
                "session= doesn't apply to a scan of this table, because a session tracks single keys; get each key \
                 in the session, or scan with read=all",
            ));
        }
        check_level("read", level, replication)?;
        Ok(level)
    }

    /// Returns a table's current replication factor, which a topology change may have altered.
    pub(super) fn replication_factor(&self, table: TableId) -> usize {
        self.0.world.replication_for_key(&[table])
    }

    /// Returns whether the nodes see a request's options. A custom node in Python or Java doesn't.
    pub(super) fn can_nodes_see_options(&self) -> bool {
        let parts = self.0.world.custom_parts();
        parts.is_none_or(|parts| parts.nodes_receive_options())
    }

    fn check_custom_node_options(&self, level_name: &str, options: &PutOptions) -> Result<()> {
        if self.can_nodes_see_options() {
            return Ok(());
        }
        let given = [
            (level_name, options.write.is_some()),
            ("wait", options.wait.is_some()),
            ("context", options.context.is_some()),
            ("table", options.table.is_some()),
            ("ttl", options.ttl.is_some()),
            ("token", options.token.is_some()),
            ("to", !options.to.is_empty()),
            ("session", options.session.is_some()),
        ];
        match given.into_iter().find(|(_, is_given)| *is_given) {
            None => Ok(()),
            Some((name, _)) => Err(Error::invalid(format!(
                "{name}= doesn't apply to a custom node, which receives only the operation, the key and the value; \
                 remove it, and implement the behavior in the node"
            ))),
        }
    }
}

pub(super) fn is_delete(kind: &RequestKind) -> bool {
    match kind {
        RequestKind::Cas { edit, .. } => *edit == Edit::Delete,
        _ => matches!(kind, RequestKind::Delete { .. }),
    }
}

fn unused_context_error() -> Error {
    Error::invalid(
        "context= doesn't apply to this update, which merges with concurrent updates; remove it, or use a \
         compare-and-set on a register",
    )
}

/// Rejects a write's `wait=` if it also has a level, if it doesn't go to a primary, or if too few replicas exist.
fn check_wait(
    replicas: usize,
    level: Option<Level>,
    mode: ReplicationMode,
    replication: usize,
) -> Result<()> {
    if level.is_some() {
        return Err(Error::invalid(
            "use either wait= or write=, not both: wait=1 means the same as write=2",
        ));
    }
    if mode != ReplicationMode::Primary {
        return Err(Error::invalid(format!(
            "wait= applies only to mode=primary, and this cluster has mode={mode}; use write= instead"
        )));
    }
    if replicas >= replication {
        return Err(Error::invalid(format!(
            "wait={replicas} must be between 0 and the number of replicas besides the primary, {}",
            replication - 1
        )));
    }
    Ok(())
}

/// Rejects a write level whose guarantee `mode` can't give. `has_zones` says whether there are several zones.
#[doc(hidden)]
pub fn check_write_level_for_mode(
    mut level: Level,
    mode: ReplicationMode,
    has_zones: bool,
) -> Result<()> {
    let advice = match level {
        Level::Serial | Level::LocalSerial if mode == ReplicationMode::Primary => {
            "a primary doesn't use consensus; use wait= to wait for replicas, or use mode=raft"
        }
        Level::LocalOne | Level::LocalQuorum | Level::EachQuorum | Level::LocalSerial
            if mode.has_leaders() && has_zones =>
        {
            "a leader doesn't count replicas by zone; use write=quorum or write=all"
        }
        _ => return Ok(()),
    };
    let level = SettingValue::Level(&mut level);
    Err(Error::invalid(format!(
        "write={level} doesn't apply to mode={mode}, because {advice}"
    )))
}

impl Context {
    /// Encodes a register's version. The checksum ties the context to its table-prefixed key.
    pub(super) fn for_register(key: &[u8], version: u64) -> Self {
        let version = version.to_le_bytes();
        let checksum = hash64_with(!hash64(key), &version).to_le_bytes();
        Self(Bytes::from([version, checksum].concat()))
    }

    /// Decodes a register's version. An empty context has seen no value, which is version 0.
    fn register_version(&self, key: &[u8]) -> Result<u64> {
        let version = self.0.first_chunk().copied().map_or(0, u64::from_le_bytes);
        if self.0.is_empty() || *self == Self::for_register(key, version) {
            return Ok(version);
        }
        Err(Error::invalid(
            "this context does not belong to this key: pass the context that a get of this key returned",
        ))
    }
}
