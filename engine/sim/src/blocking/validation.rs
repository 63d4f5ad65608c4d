//! Checks that the settings of a cluster or a request are within their limits.

use core::time::Duration;

use super::setting_spec::{SettingValue, check_mode, mutant_modes};
use super::settings::{ClusterConfig, SETTINGS};
use super::switches::{all_setting_specs, check_switches};
use crate::base::limits::{
    LEADER_PARTITIONS_MAX, MEMTABLE_BYTES_MAX, MEMTABLE_BYTES_MIN, NODES_MAX, RUN_SECONDS_MAX,
    TTL_MS_MAX,
};
use crate::node::{Level, ReplicationMode};
use crate::sim::DetectorKind;
use crate::{Error, Result};

/// The minimum value of a duration setting that must be nonzero.
const SPAN_MIN: Duration = Duration::from_millis(1);
/// The longest interval between rounds that the failure detectors support.
const GOSSIP_INTERVAL_MAX: Duration = Duration::from_secs(3_600);
/// The minimum election timeout, in heartbeat intervals. With fewer, one lost heartbeat can start an election.
const ELECTION_HEARTBEATS_MIN: u32 = 3;
/// The maximum election timeout, in heartbeat intervals. It bounds the work of simulating one election.
const ELECTION_HEARTBEATS_MAX: u32 = 1_000;

impl ClusterConfig {
    /// Validates each setting and checks that the settings are consistent with each other.
    ///
    /// # Errors
    /// Returns [`Error::InvalidArgument`] with the name of the invalid setting and its allowed values.
    pub fn check(&self) -> Result<()> {
        self.check_real_store()?;
        check_range("nodes", u64::from(self.nodes), 1, u64::from(NODES_MAX))?;
        check_range("zones", u64::from(self.zones), 1, u64::from(self.nodes))?;
        check_within_replication(
            "replication",
            self.replication,
            self.nodes as usize,
            "number of nodes",
        )?;
        self.check_regions()?;
        self.check_settings_apply_to_mode()?;
        check_switches(self, self.conflict)?;
        if self.detector != DetectorKind::Off && self.gossip > GOSSIP_INTERVAL_MAX {
            return Err(Error::invalid(
                "gossip must be at most 1h; to turn failure detection off, use detector=off",
            ));
        }
        check_read_level(self.read, self.replication)?;
        check_level("write", self.write, self.replication)?;
        check_range(
            "memtable",
            self.memtable,
            MEMTABLE_BYTES_MIN,
            MEMTABLE_BYTES_MAX as u64,
        )?;
        check_range("burst", self.burst, 1, u64::from(u32::MAX))?;
        let mut config = self.clone();
        let mut settings = SETTINGS.iter();
        settings.try_for_each(|setting| (setting.value)(&mut config).validate(setting.name))?;
        self.check_leader_settings()
    }

    fn check_regions(&self) -> Result<()> {
        let (regions, zones, replication) =
            (self.leaders.regions.count, self.zones, self.replication);
        check_within_replication(
            "regions",
            regions as usize,
            self.nodes as usize,
            "number of nodes",
        )?;
        if zones > 1 && !zones.is_multiple_of(regions) {
            return Err(Error::invalid(format!(
                "zones={zones} must be a multiple of regions={regions}, because it counts the zones of all regions"
            )));
        }
        // A Raft group works without a replica in every region, but a standby or a local quorum doesn't.
        if replication < regions as usize && self.leaders.mode != ReplicationMode::Raft {
            return Err(Error::invalid(format!(
                "replication={replication} must be at least regions={regions}, because it counts the replicas in all regions"
            )));
        }
        Ok(())
    }

    /// Rejects an injected bug or a changed setting that has no effect in the cluster's mode.
    fn check_settings_apply_to_mode(&self) -> Result<()> {
        let mode = self.leaders.mode;
        let (mut config, mut default) = (self.clone(), Self::default());
        for spec in all_setting_specs().filter(|spec| !spec.applies_to(mode)) {
            let value = spec.setting.value;
            if value(&mut config).to_string() != value(&mut default).to_string() {
                spec.check_mode(mode)?;
            }
        }
        self.mutant.map_or(Ok(()), |mutant| {
            let what = format!("mutant={}", mutant.name());
            check_mode(&what, mutant_modes(mutant), mode)
        })
    }

    fn check_leader_settings(&self) -> Result<()> {
        let leaders = &self.leaders;
        let partitions = u64::from(leaders.partitions);
        check_range(
            "partitions",
            partitions,
            1,
            u64::from(LEADER_PARTITIONS_MAX),
        )?;
        check_range("backlog", leaders.backlog, 1, u64::from(u32::MAX))?;
        let shortest = leaders.heartbeat * ELECTION_HEARTBEATS_MIN;
        let longest = leaders.heartbeat * ELECTION_HEARTBEATS_MAX;
        if !(shortest..=longest).contains(&leaders.election) {
            let text = |mut span: Duration| SettingValue::Span(&mut span).to_string();
            return Err(Error::invalid(format!(
                "election={} must be between {ELECTION_HEARTBEATS_MIN} and {ELECTION_HEARTBEATS_MAX} heartbeat \
                 intervals, which is {} to {} with heartbeat={}",
                text(leaders.election),
                text(shortest),
                text(longest),
                text(leaders.heartbeat),
            )));
        }
        for (name, count) in [
            ("wait", leaders.wait),
            ("minreplicas", leaders.min_replicas),
        ] {
            if count >= self.replication {
                return Err(Error::invalid(format!(
                    "{name}={count} must be between 0 and {}, because replication={} includes the primary",
                    self.replication - 1,
                    self.replication
                )));
            }
        }
        Ok(())
    }
}

impl SettingValue<'_> {
    /// Rejects a value that is out of range for its kind of setting.
    fn validate(&self, name: &str) -> Result<()> {
        let (shortest, span) = match self {
            Self::Share(share) if !(0.0..=1.0).contains(&**share) => {
                return Err(Error::invalid(format!(
                    "{name}={share} must be between 0 and 1 (100%)"
                )));
            }
            Self::Delay(shortest, longest) if shortest > longest => {
                return Err(Error::invalid(
                    "the minimum delay is greater than the maximum",
                ));
            }
            Self::Lifetime(ttl) => return check_ttl(**ttl),
            Self::Pause(span) if span.is_zero() => return Ok(()),
            Self::Pause(span) | Self::Period(span) => (SPAN_MIN, **span),
            Self::Span(span) | Self::Delay(_, span) => (Duration::ZERO, **span),
            _ => return Ok(()),
        };
        if span > Duration::from_secs(RUN_SECONDS_MAX) {
            let words = format!("{name} must be at most {RUN_SECONDS_MAX}s");
            return Err(Error::invalid(words));
        }
        if span >= shortest {
            return Ok(());
        }
        Err(Error::invalid(match self {
            Self::Pause(_) => format!("{name} must be at least 1ms; 0 turns {name} off"),
            _ => format!("{name} must be at least 1ms"),
        }))
    }
}

pub(super) fn check_within_replication(
    what: &str,
    value: usize,
    limit: usize,
    name: &str,
) -> Result<()> {
    if (1..=limit).contains(&value) {
        return Ok(());
    }
    Err(Error::invalid(format!(
        "{what}={value} must be between 1 and the {name}, {limit}"
    )))
}

/// Checks that a consistency level doesn't require more replicas than the replication factor.
pub(super) fn check_level(what: &str, level: Level, replication: usize) -> Result<()> {
    match level {
        Level::Count(count) => {
            check_within_replication(what, count, replication, "replication factor")
        }
        _ => Ok(()),
    }
}

pub(super) fn check_read_level(level: Level, replication: usize) -> Result<()> {
    if level == Level::Any {
        return Err(Error::invalid(
            "read=any is not allowed, because hints cannot serve reads; use read=one",
        ));
    }
    check_level("read", level, replication)
}

pub(super) fn check_ttl(ttl: Option<Duration>) -> Result<()> {
    match ttl.map(|ttl| ttl.as_millis()) {
        Some(0) => Err(Error::invalid("ttl must be at least 1ms")),
        Some(ms) if ms > u128::from(TTL_MS_MAX) => Err(Error::invalid(format!(
            "ttl must be at most {TTL_MS_MAX} ms"
        ))),
        _ => Ok(()),
    }
}

fn check_range(what: &str, value: u64, low: u64, high: u64) -> Result<()> {
    if (low..=high).contains(&value) {
        return Ok(());
    }
    Err(Error::invalid(format!(
        "{what}={value} must be between {low} and {high}"
    )))
}
