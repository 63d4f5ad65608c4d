//! Converts a store's mechanisms to the engine's settings. The search and the scripts both use it, so a mechanism that a
//! store lacks is off in every run, and one that it has follows the rule of the real systems.

use kvorum_design::internal::{StoreArchitecture, StoreCompaction, StoreOptions, StoreReadRepair};

/// Returns the settings of a `cluster` line that differ from the engine's defaults. They override a run's own timers.
///
/// It leaves out the storage of a store that is only in memory, because each kind of run has its own way to empty that.
#[must_use]
pub fn mechanism_settings(
    store: &StoreOptions,
    zones: usize,
    uses_paxos: bool,
) -> Vec<(&'static str, &'static str)> {
    let (has_disk, is_leaderless) = (
        !store.is_in_memory,
        store.architecture == StoreArchitecture::Leaderless,
    );
    let uses_hints = is_leaderless && !uses_paxos && store.has_hints;
    // A ring puts one replica in each zone anyway, and a single further one can't make the spread uneven.
    let can_be_uneven = store.is_zone_aware && zones > 1 && store.replication >= zones + 2;
    let settings = [
        ("sloppyreads", "on", uses_hints && store.sloppy),
        ("hintfrom", "outage", uses_hints && store.replication > 1),
        ("evenzones", "on", is_leaderless && can_be_uneven),
        ("wal", "off", has_disk && !store.has_wal),
        ("sstables", "off", has_disk && !store.has_sstables),
        (
            "compaction",
            store.compaction.word(),
            store.has_sstables && store.compaction != StoreCompaction::Leveled,
        ),
        ("bloom", "off", store.has_sstables && !store.has_bloom),
        ("eviction", "lru", store.evicts && !uses_paxos),
        ("zoneaware", "off", !store.is_zone_aware),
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
            .map(|it| (it.0, it.1)),
    )
}
