//! The real stores that a cluster can imitate by name, as in `cluster like=cassandra`.
//!
//! [`rows`] has each store's rules and their sources. Scripts, the bindings and the designs' presets all read them, and
//! the book's page is generated from them.

mod rows;

use core::fmt;
use core::str::FromStr;

use super::setting_spec::{SettingChoice, SettingValue};
use super::settings::ClusterConfig;
use super::switches::all_setting_specs;
use crate::node::ReplicationMode;
use crate::{Error, Result};

/// The value of `like=` for a cluster that imitates no store.
const NO_STORE: &str = "none";

/// A real store whose documented behavior and defaults a simulated cluster can start with.
///
/// ```
/// use kvorum::blocking::{Cluster, ClusterConfig, RealStore};
///
/// let cluster = Cluster::simulated(ClusterConfig { seed: 7, ..RealStore::Cassandra.config() })?;
/// assert!(cluster.config().repair.is_zero());
/// # Ok::<(), kvorum::Error>(())
/// ```
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RealStore {
    /// The store of Amazon's 2007 paper.
    Dynamo,
    /// Apache Cassandra, at `QUORUM`.
    Cassandra,
    /// Redis Cluster.
    Redis,
    /// etcd.
    Etcd,
    /// Amazon DynamoDB.
    DynamoDb,
}

/// One rule of a real store, and the settings that implement it.
#[derive(Clone, Copy, Debug)]
pub struct StoreRule {
    /// The names of the settings that the rule sets.
    pub settings: &'static [&'static str],
    /// What the real store does, in Markdown. It is empty in a browser.
    pub rule: &'static str,
    /// Where the store's source code, manual or paper says so, in Markdown. It is empty in a browser.
    pub source: &'static str,
    apply: fn(&mut ClusterConfig),
}

impl RealStore {
    /// Every store, in the order of the manual.
    pub const ALL: [Self; 5] = [
        Self::Dynamo,
        Self::Cassandra,
        Self::Redis,
        Self::Etcd,
        Self::DynamoDb,
    ];

    /// Returns the name that follows `like=`.
    #[must_use]
    pub fn name(self) -> &'static str {
        self.row().name
    }

    /// Returns the name as it is written in a sentence.
    #[must_use]
    pub fn title(self) -> &'static str {
        self.row().title
    }

    /// Returns the rules that the cluster follows.
    #[must_use]
    pub fn rules(self) -> &'static [StoreRule] {
        self.row().rules
    }

    /// Returns how the real store differs from the cluster, in Markdown. It is empty in a browser.
    #[must_use]
    pub fn not_modeled(self) -> &'static str {
        self.row().not_modeled
    }

    /// Returns the settings of a cluster that behaves like this store.
    #[must_use]
    pub fn config(self) -> ClusterConfig {
        let mut config = ClusterConfig {
            like: Some(self),
            ..ClusterConfig::default()
        };
        for rule in self.rules() {
            (rule.apply)(&mut config);
        }
        config
    }

    /// Returns each setting that a rule sets, with its value in script syntax.
    #[must_use]
    pub fn settings(self) -> Vec<(&'static str, String)> {
        let mut config = self.config();
        let names = self.rules().iter().flat_map(|rule| rule.settings);
        let settings = names.filter_map(|name| {
            let spec = all_setting_specs().find(|spec| spec.setting.name == *name)?;
            Some((*name, (spec.setting.value)(&mut config).to_string()))
        });
        settings.collect()
    }

    /// Returns how the store replicates its keys.
    #[must_use]
    pub fn mode(self) -> ReplicationMode {
        self.config().leaders.mode
    }

    fn row(self) -> &'static rows::StoreRow {
        match self {
            Self::Dynamo => &rows::DYNAMO,
            Self::Cassandra => &rows::CASSANDRA,
            Self::Redis => &rows::REDIS,
            Self::Etcd => &rows::ETCD,
            Self::DynamoDb => &rows::DYNAMODB,
        }
    }
}

impl fmt::Display for RealStore {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(self.name())
    }
}

impl FromStr for RealStore {
    type Err = Error;

    fn from_str(name: &str) -> Result<Self> {
        let found = Self::ALL.into_iter().find(|store| store.name() == name);
        found.ok_or_else(|| {
            let names = Self::ALL.map(Self::name).join(", ");
            Error::invalid(format!("there is no store '{name}'; use one of: {names}"))
        })
    }
}

impl ClusterConfig {
    /// Returns the settings that this cluster started from, which are those of its real store or else the defaults.
    #[must_use]
    pub fn defaults(&self) -> Self {
        self.like.map_or_else(Self::default, RealStore::config)
    }

    /// Scales a real store to the number of nodes. `is_given` says which settings the user chose, and those stay.
    pub fn scale_real_store(&mut self, is_given: impl Fn(&str) -> bool) {
        match self.like {
            Some(RealStore::Etcd) if !is_given("replication") => {
                self.replication = self.nodes as usize;
            }
            Some(RealStore::Redis) if !is_given("partitions") => {
                let shards = self.nodes as usize / self.replication.max(1);
                self.leaders.partitions = shards.max(1) as u32;
            }
            Some(RealStore::DynamoDb) if !is_given("zones") => {
                // Each region has zones of its own.
                let zones = self.zones.saturating_mul(self.leaders.regions.count);
                let fewest = self.leaders.regions.count.max(1);
                self.zones = zones.min(self.nodes / fewest * fewest).max(1);
            }
            _ => {}
        }
    }

    /// Rejects a replication mode that the cluster's real store doesn't have.
    pub(super) fn check_real_store(&self) -> Result<()> {
        match self.like {
            Some(store) if store.mode() != self.leaders.mode => Err(Error::invalid(format!(
                "like={store} has mode={}, and this cluster has mode={}; remove one of the two settings",
                store.mode(),
                self.leaders.mode
            ))),
            _ => Ok(()),
        }
    }
}

/// The value of `like=`. A choice replaces every setting, so it must be applied before the others.
struct StoreChoice<'a>(&'a mut ClusterConfig);

impl SettingChoice for StoreChoice<'_> {
    fn words(&self) -> Vec<&'static str> {
        let names = RealStore::ALL.map(RealStore::name);
        names.into_iter().chain([NO_STORE]).collect()
    }

    fn word(&self) -> &'static str {
        self.0.like.map_or(NO_STORE, RealStore::name)
    }

    fn choose(&mut self, word: &str) -> bool {
        *self.0 = match word.parse::<RealStore>() {
            Ok(store) => store.config(),
            Err(_) if word == NO_STORE => ClusterConfig::default(),
            Err(_) => return false,
        };
        true
    }
}

pub(super) fn store_value(config: &mut ClusterConfig) -> SettingValue<'_> {
    SettingValue::Word(Box::new(StoreChoice(config)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_rule_sets_only_the_settings_that_it_names() {
        for rule in RealStore::ALL.iter().flat_map(|store| store.rules()) {
            let (mut before, mut after) = (ClusterConfig::default(), ClusterConfig::default());
            (rule.apply)(&mut after);
            for setting in all_setting_specs().map(|spec| spec.setting) {
                let value = |config| (setting.value)(config).to_string();
                let is_changed = value(&mut before) != value(&mut after);
                assert!(
                    !is_changed || rule.settings.contains(&setting.name),
                    "{}: {}",
                    setting.name,
                    rule.rule
                );
            }
        }
    }
}
