//! The claims and settings of the data services: transactions, the change stream, an index, large values and a migration.

use core::fmt;
use core::time::Duration;

use kvorum_load_model::SERVICE_SECTIONS;
use toml::{Table, Value};

use super::claim::{match_template, parse_duration};
use super::{Design, DesignArchitecture, SettingEdit, format_duration};

/// The settings that describe the demand on a service. Requirements are checked with their defaults, so that a design
/// can't pass by describing a lighter load.
pub(super) const SERVICE_WORKLOAD: [&str; 8] = [
    "transactions.fraction",
    "transactions.keys",
    "index.queries",
    "blobs.size",
    "blobs.count",
    "blobs.uploads",
    "blobs.downloads",
    "migration.rate",
];
/// The choice that decides whether each service works. A stream's retention isn't one, because no value suits every claim.
pub(super) const DECIDING_SETTINGS: [&str; 4] = [
    "transactions.recovery",
    "index.scope",
    "blobs.manifest",
    "migration.method",
];
/// The settings that a cure can change.
const CURE_SETTINGS: [&str; 11] = [
    "cache.leases",
    "cache.invalidate",
    "cache.policy",
    "cache.ttl",
    "cache.nodes",
    "coordinator.nodes",
    "transactions.recovery",
    "stream.retention",
    "index.scope",
    "blobs.manifest",
    "migration.method",
];
const HOUR: Duration = Duration::from_secs(3_600);
/// How much longer than a consumer's outage a cure keeps the records, which leaves time to catch up.
const RETENTION_MARGIN_MIN: Duration = Duration::from_secs(60);
const RETENTION_MARGIN_MAX: Duration = Duration::from_secs(86_400);

/// A guarantee that needs a data service.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum ServiceClaim {
    Atomic,
    /// A consumer that is down for this long misses no change.
    Delivered(Duration),
    IndexConverges,
    IndexIsFresh,
    NeverTorn,
    Migrated,
}

impl ServiceClaim {
    /// One claim of each kind. A service's first claim is its usual one.
    pub(crate) const EXAMPLES: [Self; 6] = [
        Self::Atomic,
        Self::Delivered(HOUR),
        Self::IndexConverges,
        Self::IndexIsFresh,
        Self::NeverTorn,
        Self::Migrated,
    ];

    fn sentence_template(self) -> &'static str {
        match self {
            Self::Atomic => "a transaction changes all of its keys or none",
            Self::Delivered(_) => "a consumer gets every change after {time} offline",
            Self::IndexConverges => "the index converges to the table",
            Self::IndexIsFresh => "a query finds every acknowledged write",
            Self::NeverTorn => "a large value is never torn",
            Self::Migrated => "the new cluster gets every acknowledged write",
        }
    }

    pub(super) fn description(self) -> &'static str {
        match self {
            Self::Atomic => "It finishes and releases its locks, even if its coordinator crashes.",
            Self::Delivered(_) => "Each key's changes arrive in order, at least once.",
            Self::IndexConverges => "Queries may lag, but they are right once the failure is over.",
            Self::IndexIsFresh => "A successful query of the index never lags behind the table.",
            Self::NeverTorn => "A read returns one whole upload, even if an uploader crashes.",
            Self::Migrated => "Clients keep writing during the copy, and the cutover succeeds.",
        }
    }

    /// Returns the section of the service that the claim needs.
    pub(crate) fn service_section(self) -> &'static str {
        match self {
            Self::Atomic => "transactions",
            Self::Delivered(_) => "stream",
            Self::IndexConverges | Self::IndexIsFresh => "index",
            Self::NeverTorn => "blobs",
            Self::Migrated => "migration",
        }
    }

    /// Parses a claim. Returns `None` if the sentence isn't about a service, and an error if its time is invalid.
    pub(crate) fn parse(text: &str) -> Option<Result<Self, String>> {
        let words: Vec<&str> = text.split_whitespace().collect();
        Self::EXAMPLES.into_iter().find_map(|claim| {
            Some(
                match match_template(claim.sentence_template(), &words)?.first() {
                    Some((_, time)) => parse_duration(time).map(Self::Delivered),
                    None => Ok(claim),
                },
            )
        })
    }
}

impl fmt::Display for ServiceClaim {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Delivered(outage) => f.write_str(
                &self
                    .sentence_template()
                    .replace("{time}", &format_duration(*outage)),
            ),
            _ => f.write_str(self.sentence_template()),
        }
    }
}

impl Design {
    pub(crate) fn has_section(&self, name: &str) -> bool {
        self.sections.contains_key(name)
    }

    /// Returns the deciding setting of a claim's service, if the design has the service but leaves the setting out.
    pub(crate) fn undecided_setting(&self, claim: ServiceClaim) -> Option<&'static str> {
        let written = self.sections.get(claim.service_section())?;
        DECIDING_SETTINGS.into_iter().find(|name| {
            name.split_once('.').is_some_and(|(section, key)| {
                section == claim.service_section() && written.get(key).is_none()
            })
        })
    }

    /// Checks that the store supports the services. The error holds the offending section and a message.
    pub(super) fn check_services_supported(&self) -> Result<(), (String, String)> {
        for section in SERVICE_SECTIONS
            .into_iter()
            .filter(|it| self.has_section(it))
        {
            let advice = match section {
                _ if self.architecture() != DesignArchitecture::Raft => {
                    "Kvorum runs this service only on Raft; set architecture = \"raft\", or remove the service"
                }
                "transactions" if self.differs_from_default("ttl") => {
                    "Kvorum's transactions can't write keys that expire; remove the ttl or the service"
                }
                "stream"
                    if self.surrounding_system_settings().get("stream.invalidate")
                        == Some("on")
                        && !self.has_section("cache") =>
                {
                    "there is no cache to invalidate; add one, or turn invalidate off"
                }
                _ => continue,
            };
            return Err((section.to_owned(), format!("{section}: {advice}")));
        }
        Ok(())
    }

    /// Returns a copy with the service and the setting that `claim` needs, or `None` if the store doesn't support it.
    pub(crate) fn with_service_for_claim(&self, claim: ServiceClaim) -> Option<Self> {
        let (key, value) = match claim {
            ServiceClaim::Atomic => ("recovery", "on".to_owned()),
            ServiceClaim::Delivered(outage) => (
                "retention",
                format_duration(outage + outage.clamp(RETENTION_MARGIN_MIN, RETENTION_MARGIN_MAX)),
            ),
            ServiceClaim::IndexConverges => ("scope", "global".to_owned()),
            ServiceClaim::IndexIsFresh => ("scope", "local".to_owned()),
            ServiceClaim::NeverTorn => ("manifest", "last".to_owned()),
            ServiceClaim::Migrated => ("method", "stream".to_owned()),
        };
        let mut other = self.clone();
        let section = other
            .sections
            .entry(claim.service_section())
            .or_insert(Value::Table(Table::new()));
        section.as_table_mut()?.insert(key.to_owned(), value.into());
        super::system::apply_settings(&other.sections, &mut Default::default()).ok()?;
        other.check_services_supported().is_ok().then_some(other)
    }

    /// Returns the edits that give this design the services of `other`, which is one of its cures.
    pub(super) fn service_edits_to_match(&self, other: &Self) -> Vec<SettingEdit> {
        if self.sections == other.sections {
            return Vec::new();
        }
        let systems = [self, other].map(Self::surrounding_system_settings);
        let edit = |name: &str| {
            let (section, _) = name.split_once('.')?;
            let [old, new] = systems
                .each_ref()
                .map(|it| it.get(name).filter(|_| it.has_section(section)));
            (old != new).then(|| SettingEdit {
                key: name.to_owned(),
                value: new.map(str::to_owned),
            })
        };
        CURE_SETTINGS.into_iter().filter_map(edit).collect()
    }
}
