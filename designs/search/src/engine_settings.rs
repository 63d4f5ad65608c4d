//! Converts a store's mechanisms to the engine's settings. The search and the scripts both use it, so a mechanism that a
//! store lacks is off in every run.

use kvorum_design::{StoreArchitecture, StoreCompaction, StoreOptions, StoreReadRepair};

/// Returns the settings of a `cluster` line that differ from the engine's defaults. They override a run's own timers.
///
/// It leaves out the storage of a store that is only in memory, because each kind of run has its own way to empty that.
#[must_use]
pub fn mechanism_settings(store: &StoreOptions, uses_paxos: bool) -> Vec<(&'static str, String)> {
    let (has_disk, is_leaderless) = (
        !store.is_in_memory,
        store.architecture == StoreArchitecture::Leaderless,
    );
    let fsync = format!("{}ms", crate::executor::millis(store.fsync_interval));
    let is_strict = is_leaderless && !uses_paxos && !store.sloppy;
    let settings = [
        ("wal", "off", has_disk && !store.has_wal),
        ("sstables", "off", has_disk && !store.has_sstables),
        (
            "compaction",
            store.compaction.word(),
            store.has_sstables && store.compaction != StoreCompaction::Leveled,
        ),
        (
            "fsync",
            fsync.as_str(),
            store.has_wal && store.fsync_interval > 0.0,
        ),
        (
            "failfast",
            "on",
            is_strict && store.has_gossip && store.fails_fast,
        ),
        ("bloom", "off", store.has_sstables && !store.has_bloom),
        ("eviction", "lru", store.evicts && !uses_paxos),
        ("zoneaware", "off", !store.is_zone_aware),
        (
            "evenzones",
            "off",
            is_leaderless && store.is_zone_aware && !store.has_even_zones,
        ),
        // With consensus, a delete is an ordinary change that every replica applies in order.
        (
            "tombstones",
            "off",
            is_leaderless && !uses_paxos && !store.has_tombstones,
        ),
        ("detector", "off", is_leaderless && !store.has_gossip),
        ("hints", "off", is_leaderless && !store.has_hints),
        (
            "readrepair",
            store.read_repair.word(),
            is_leaderless && store.read_repair != StoreReadRepair::Background,
        ),
        ("repair", "off", is_leaderless && !store.has_anti_entropy),
    ];
    Vec::from_iter(
        settings
            .into_iter()
            .filter(|it| it.2)
            .map(|it| (it.0, it.1.to_owned())),
    )
}
