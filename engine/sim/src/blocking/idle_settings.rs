//! Finds the settings and the custom components that belong to a mechanism which another setting has turned off.
//!
//! They aren't errors, because a lab or a test often turns one mechanism off and leaves the rest of the line alone.

use core::time::Duration;

use super::config::PlacementKind;
use super::policy::Conflict;
use super::settings::ClusterConfig;
use super::switches::all_setting_specs;
use crate::NodeId;
use crate::node::{Hints, Purge, Quorum};
use crate::sim::{DetectorKind, OwnParts};
use crate::storage::Options;
use crate::storage::table::FilterChoice;

/// Returns one sentence for each changed setting that has no effect.
pub(super) fn describe_ineffective_settings(config: &ClusterConfig) -> Vec<String> {
    let has_ring = matches!(
        config.placement,
        PlacementKind::Ring | PlacementKind::Allocated
    );
    let switches = &config.switches;
    let mechanisms: [(&[&str], bool, &str); 16] = [
        (
            &["memtable", "compaction", "bloom"],
            !switches.has_sstables,
            "sstables",
        ),
        (&["eviction"], switches.has_sstables, "sstables"),
        (&["eviction"], switches.memory_bytes == 0, "memory"),
        (&["zoneaware", "evenzones"], config.zones == 1, "zones"),
        (&["evenzones"], !switches.is_zone_aware, "zoneaware"),
        (&["sloppyreads"], config.quorum == Quorum::Strict, "sloppy"),
        (
            &["failfast"],
            config.quorum == Quorum::Sloppy && config.hints == Hints::On,
            "sloppy",
        ),
        (
            &["failfast"],
            config.detector == DetectorKind::Off,
            "detector",
        ),
        (&["fsync"], !switches.has_wal, "wal"),
        (&["tokens"], !has_ring, "placement"),
        (
            &["hintwindow", "hintfrom", "hintrate", "sloppyreads"],
            config.hints == Hints::Off,
            "hints",
        ),
        (&["purgeevery"], config.purge == Purge::Off, "purge"),
        (
            &["grace"],
            config.purge == Purge::Off && !(config.hints_from_outage && config.hints == Hints::On),
            "purge",
        ),
        (
            &["gossip", "health"],
            config.detector == DetectorKind::Off,
            "detector",
        ),
        (&["burst"], config.rate == 0, "rate"),
        (
            &["regiondelay", "failover"],
            !config.leaders.regions.is_multi_region(),
            "regions",
        ),
    ];
    let (mut notes, default) = (Vec::new(), config.defaults());
    for (names, _, cause) in mechanisms.into_iter().filter(|(_, is_off, _)| *is_off) {
        let changed = names
            .iter()
            .filter(|name| format_setting(config, name) != format_setting(&default, name));
        let cause = format_setting(config, cause);
        notes.extend(changed.map(|name| {
            format!(
                "{} has no effect with {cause}",
                format_setting(config, name)
            )
        }));
    }
    notes
}

/// Returns one sentence for each custom component that the settings keep the cluster from calling.
pub(super) fn describe_idle_components(own: &dyn OwnParts, config: &ClusterConfig) -> Vec<String> {
    let (node, switches) = (NodeId(1), &config.switches);
    let has_filter = || {
        matches!(
            own.storage(node, Options::default()).filter,
            FilterChoice::Custom(_)
        )
    };
    let keeps_siblings = matches!(config.conflict, Conflict::Siblings | Conflict::Merge);
    // Asking for a component may create it, so each row checks the setting first.
    let components = [
        (
            "versions",
            !keeps_siblings && own.causality().is_some(),
            "conflict",
            ", except in a table that keeps siblings",
        ),
        (
            "filter",
            !switches.has_sstables && has_filter(),
            "sstables",
            "",
        ),
        ("filter", !switches.has_bloom && has_filter(), "bloom", ""),
        (
            "hints",
            config.hints == Hints::Off && own.hint_store(node, Duration::ZERO).is_some(),
            "hints",
            "",
        ),
        (
            "difference",
            config.repair.is_zero() && own.diff_rows(node).is_some(),
            "repair",
            ", except in a repair that you start",
        ),
    ];
    let idle = components.into_iter().filter(|(_, is_idle, ..)| *is_idle);
    idle.map(|(name, _, cause, exception)| {
        let cause = format_setting(config, cause);
        format!("your code for {name} has no effect with {cause}{exception}")
    })
    .collect()
}

fn format_setting(config: &ClusterConfig, name: &str) -> String {
    let setting = all_setting_specs()
        .map(|spec| spec.setting)
        .find(|setting| setting.name == name);
    let setting = setting.expect("every name above must be in the settings table");
    format!("{name}={}", (setting.value)(&mut config.clone()))
}
