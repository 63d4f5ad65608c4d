//! The settings of an older file without a scenario, and of the sections of any older file.

use kvorum::base::internal::units;
use kvorum_design::OptionRange::{
    self, Bytes, Choice, Fraction, Integer, Number, Rate, Text, Time,
};

use super::store_setting;

pub(super) struct SystemSetting {
    /// The name, with its section if it has one, such as `cache.ttl`.
    pub(super) name: &'static str,
    pub(super) default: &'static str,
    range: OptionRange,
}

const SWITCH: OptionRange = Choice(&["off", "on"]);

/// The course's other names for a choice.
const SYNONYMS: [(&str, &str); 8] = [
    ("cache-aside", "aside"),
    ("write-through", "through"),
    ("primary-replica", "primary"),
    ("active-passive", "standby"),
    ("true", "on"),
    ("false", "off"),
    ("yes", "on"),
    ("no", "off"),
];

impl SystemSetting {
    /// Returns a value's number, or the index of the chosen word. A limit that is turned off is infinite.
    pub(super) fn parse(&self, text: &str) -> Result<f64, String> {
        match self.range {
            Choice(_) => self.range.parse(text).or_else(|advice| {
                let synonym = SYNONYMS.iter().find(|it| units::is_choice(text, it.0));
                self.range.parse(synonym.ok_or(advice)?.1)
            }),
            _ if matches!(self.default, "off" | "auto") && units::is_choice(text, self.default) => {
                Ok(f64::INFINITY)
            }
            _ => self.range.parse(text),
        }
    }

    /// Checks a value and returns it with the standard spelling of a word, so that readers can compare it.
    pub(super) fn normalize(&self, text: &str) -> Result<String, String> {
        let number = self.parse(text)?;
        Ok(match self.range {
            Choice(words) => words[number as usize].to_owned(),
            _ if units::is_choice(text, self.default) => self.default.to_owned(),
            Text if self.name.starts_with("levels.") => text.trim().to_ascii_lowercase(),
            _ => text.to_owned(),
        })
    }

    /// Returns whether a normalized value means the same as the default.
    pub(super) fn is_default(&self, text: &str) -> bool {
        match self.range {
            Text => text == self.default,
            _ => self.parse(text) == self.parse(self.default),
        }
    }
}

/// Returns the top-level keys that only this table has, such as `cache` and `election`.
pub(super) fn own_keys() -> Vec<&'static str> {
    let mut keys = Vec::from_iter(SETTINGS.iter().filter_map(|it| it.name.split('.').next()));
    keys.retain(|key| *key != "levels" && store_setting::find(key).is_none());
    keys.dedup();
    keys
}

macro_rules! settings {
    ($($name:literal, $default:literal, $range:expr;)*) => {
        pub(super) const SETTINGS: &[SystemSetting] =
            &[$(SystemSetting { name: $name, default: $default, range: $range }),*];
    };
}

settings! {
    "architecture", "leaderless", Choice(&["leaderless", "raft", "primary"]);
    "nodes", "9", Integer("1", "10,000");
    "zones", "3", Integer("1", "9");
    "replication", "3", Integer("1", "9");
    "partitions", "1024", Integer("1", "1M");
    "election", "500ms", Time("10ms", "60s");
    "leasereads", "off", SWITCH;
    "sloppy", "off", SWITCH;
    "minreplicas", "0", Integer("0", "8");
    "durability", "synced", Choice(&["synced", "memory"]);
    "levels.get", "default", Text;
    "levels.put", "default", Text;

    "workload.rate", "50k", Rate("1", "1000M");
    "workload.reads", "90%", Fraction("0%", "100%");
    "workload.size", "1KB", Bytes("1B", "100MB");
    "workload.keys", "100M", Integer("2", "100T");
    "workload.skew", "0.8", Number("0", "3");
    "workload.hotkey", "0%", Fraction("0%", "99%");
    "workload.fanout", "1", Integer("1", "200");
    "workload.peak", "1", Number("1", "1,000");
    "workload.duration", "60s", Time("5s", "10m");
    "workload.seed", "0", Integer("0", "1000M");

    "client.timeout", "1s", Time("1ms", "60s");
    "client.retries", "0", Integer("0", "10");
    "client.backoff", "0", Time("0", "60s");
    "client.jitter", "off", SWITCH;
    "client.budget", "off", Fraction("0%", "100%");
    "client.hedge", "off", Time("0", "60s");

    "balancer.healthcheck", "2s", Time("10ms", "10m");
    "metadata.refresh", "5s", Time("10ms", "1h");

    "coordinator.nodes", "0", Integer("0", "10,000");
    "coordinator.hardware", "default", Text;
    "coordinator.queue", "2s", Time("1ms", "60s");

    "cache.nodes", "3", Integer("1", "10,000");
    "cache.hardware", "default", Text;
    "cache.capacity", "off", Integer("1", "100T");
    "cache.policy", "aside", Choice(&["aside", "through"]);
    "cache.ttl", "off", Time("1ms", "365d");
    "cache.invalidate", "on", SWITCH;
    "cache.leases", "off", SWITCH;
    "cache.coalesce", "off", SWITCH;
    "cache.failure", "closed", Choice(&["closed", "open"]);
    "cache.hotcopies", "1", Integer("1", "10,000");

    "store.hardware", "default", Text;
    "store.disk", "auto", Bytes("1GB", "1000TB");
    "store.diskrate", "auto", Bytes("1MB/s", "100GB/s");
    "store.iops", "auto", Integer("1", "10M");
    "store.zonereads", "off", SWITCH;
    "store.vnodes", "auto", Integer("1", "1024");
    "store.managed", "off", Choice(&["off", "dynamodb", "objects"]);
    "store.queue", "2s", Time("1ms", "60s");
    "store.hotsplit", "1", Integer("1", "100");
    "store.paused", "0%", Fraction("0%", "10%");
    "store.pause", "100ms", Time("1ms", "10s");

    "regions.count", "1", Integer("1", "5");
    "regions.design", "standby", Choice(&["standby", "consensus", "active-active"]);
    "regions.failover", "10s", Time("0", "1h");
    "regions.lag", "1s", Time("0", "1h");

    "transactions.recovery", "on", SWITCH;
    "transactions.fraction", "10%", Fraction("0%", "100%");
    "transactions.keys", "2", Integer("2", "100");

    "stream.retention", "24h", Time("1s", "7d");
    "stream.invalidate", "off", SWITCH;

    "index.scope", "global", Choice(&["global", "local"]);
    "index.queries", "1%", Fraction("0%", "100%");

    "blobs.manifest", "last", Choice(&["last", "first"]);
    "blobs.size", "2GB", Bytes("1MB", "1TB");
    "blobs.count", "1,000", Integer("1", "1000M");
    "blobs.uploads", "0.02", Rate("0", "1M");
    "blobs.downloads", "0.2", Rate("0", "1M");

    "migration.method", "stream", Choice(&["stream", "dual-writes"]);
    "migration.rate", "1,000", Rate("1", "100M");
}
