//! The settings that remove parts of a simulated store. Scripts accept them, but the live server doesn't.

use core::time::Duration;

use super::policy::Conflict;
use super::setting_spec::SettingSection::{Nodes, Repair, Requests};
use super::setting_spec::{
    LEADERLESS, SettingSpec, SettingValue, define_setting, enum_value, switch_value,
};
use super::settings::{ClusterConfig, ON_OFF, SETTING_SPECS};
use crate::base::limits::RUN_SECONDS_MAX;
use crate::node::CompactionKind;
use crate::{Error, Result};

/// The smallest memory limit, in bytes.
const MEMORY_BYTES_MIN: u64 = 16 << 10;

/// The settings that a `cluster` line accepts in addition to [`SETTING_SPECS`].
#[rustfmt::skip]
pub const SWITCH_SPECS: &[SettingSpec] = &[
    define_setting("wal", "whether writes go to a write-ahead log", |c| switch_value(&mut c.switches.has_wal, ON_OFF))
        .with_documentation(Nodes, "off",
            "With `off`, writes don't wait for an fsync, and a crash loses everything since the last flush, including \
             Raft's log and votes. The node still knows its cluster, so it restarts and serves what it has left."),
    define_setting("fsync", "interval between fsyncs; 0 to fsync before each acknowledgment", |c| SettingValue::Span(&mut c.switches.fsync_every))
        .with_documentation(Nodes, "10s",
            "With an interval, a replica acknowledges a write before its fsync, and a crash loses the writes since the \
             last one. With 0, it waits for the fsync, as it always does in a `cas` table.")
        .only_in_modes(LEADERLESS),
    define_setting("sstables", "whether a full memtable is flushed to disk", |c| switch_value(&mut c.switches.has_sstables, ON_OFF))
        .with_documentation(Nodes, "off",
            "With `off`, all data stays in memory, and a restart replays the whole write-ahead log."),
    define_setting("compaction", "how SSTables are merged", |c| {
        const WORDS: &[(&str, CompactionKind)] =
            &[("leveled", CompactionKind::Leveled), ("tiered", CompactionKind::Tiered), ("off", CompactionKind::Off)];
        enum_value(&mut c.switches.compaction, WORDS)
    })
        .with_documentation(Nodes, "tiered",
            "Use `leveled`, `tiered` or `off`. With `off`, SSTables pile up, and a node that has 4,096 rejects writes."),
    define_setting("bloom", "whether SSTables have Bloom filters", |c| switch_value(&mut c.switches.has_bloom, ON_OFF))
        .with_documentation(Nodes, "off", "With `off`, a read can't use Bloom filters to skip SSTables."),
    define_setting("tombstones", "whether replicas remember deletes", |c| switch_value(&mut c.switches.has_tombstones, ON_OFF))
        .with_documentation(Repair, "off",
            "With `off`, a delete erases the key, so a replica that missed the delete can bring the value back.")
        .only_in_modes(LEADERLESS),
    define_setting("zoneaware", "whether replicas are spread over zones", |c| switch_value(&mut c.switches.is_zone_aware, ON_OFF))
        .with_documentation(Requests, "off", "With `off`, several replicas of a key can be in the same zone."),
    define_setting("memory", "memory per node in bytes; 0 for no limit", |c| SettingValue::Bytes(&mut c.switches.memory_bytes))
        .with_documentation(Nodes, "64KiB",
            "Each node's memory, or 0 for no limit. Without SSTables, a node rejects a write if its keys and values \
             would exceed this size, although a follower accepts whatever its leader sends. With SSTables, the \
             memtable gets at most a quarter of it."),
    define_setting("eviction", "which keys a node evicts when its memory is full", |c| {
        enum_value(&mut c.switches.evicts, &[("off", false), ("lru", true)])
    })
        .with_documentation(Nodes, "lru",
            "With `lru`, a node that is out of memory evicts its least recently used keys instead of rejecting writes. \
             A leader evicts through its log, and gives each partition on its node an equal part of the memory."),
];

/// Returns every setting of a `cluster` line.
pub fn all_setting_specs() -> impl Iterator<Item = &'static SettingSpec> {
    SETTING_SPECS.iter().chain(SWITCH_SPECS)
}

/// Checks the switches for a table with this conflict policy.
pub(super) fn check_switches(config: &ClusterConfig, conflict: Conflict) -> Result<()> {
    let switches = &config.switches;
    if (1..MEMORY_BYTES_MIN).contains(&switches.memory_bytes) {
        return Err(Error::invalid(format!(
            "memory must be at least {}KiB, or 0 for no limit",
            MEMORY_BYTES_MIN >> 10
        )));
    }
    if switches.fsync_every > Duration::from_secs(RUN_SECONDS_MAX) {
        return Err(Error::invalid(format!(
            "fsync must be at most {RUN_SECONDS_MAX}s"
        )));
    }
    let uses_paxos = conflict == Conflict::Cas && !config.leaders.mode.has_leaders();
    if uses_paxos && (switches.evicts || !switches.has_tombstones) {
        return Err(Error::invalid(
            "conflict=cas needs tombstones=on and eviction=off, because a Paxos replica must remember what it accepted",
        ));
    }
    Ok(())
}
