//! Twists: changes to one requirement, after which the candidate's design has to run again.

use core::time::Duration;

use kvorum_design::{ClaimScope, ServiceClaim, StoreOptions};
use serde::Deserialize;

use super::file::{RequirementEntry, format_spoken_duration};
use super::load::{LoadCase, LoadTarget, format_dollars, format_request_rate};
use crate::design::load::{peak_rate, scenario_workload};
use crate::scenario::Scenario;

/// How much the traffic grows with ten times the load.
const LOAD_FACTOR: f64 = 10.0;
/// How much each latency limit grows with several regions, which allows for forwarding and replicating across regions.
const REGION_LATENCY: Duration = Duration::from_millis(150);

#[derive(Clone, Copy, Debug, PartialEq, Deserialize)]
#[serde(rename_all = "kebab-case")]
enum TwistChange {
    TenTimesTheLoad,
    LoseARegion,
    /// One key gets this many requests per second.
    CelebrityKey(f64),
    HalfTheBudget,
    AtomicUpdate,
    /// A downstream system needs every change, and can be down for this many hours.
    DownstreamFeed(u32),
    LookupByAttribute,
    LargeValues,
    LiveMigration,
    /// Only the twist's own requirements change.
    NewRequirement,
}

/// A change to the requirements.
#[derive(Debug, PartialEq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct RequirementTwist {
    change: TwistChange,
    /// Why the requirement changes, in the scenario's own terms.
    reason: Option<String>,
    /// The new budget, in US dollars per month, if it grows with the change.
    budget: Option<f64>,
    /// What a strong candidate would change, and why.
    strong: String,
    /// The settings that change in the reference design, so that it meets the new requirements.
    #[serde(default)]
    reference: toml::Table,
    /// The requirements that the twist adds or replaces.
    #[serde(default)]
    pub(super) requirement: Vec<RequirementEntry>,
    /// The topics of the fact sheet that the twist outdates, besides those in `twist-facts.toml`.
    #[serde(default)]
    outdates: Vec<String>,
}

/// The figures that twists can change.
#[derive(Clone, Copy, Debug)]
pub(super) struct RequirementTargets {
    pub(super) target: LoadTarget,
    pub(super) budget: Option<f64>,
    pub(super) extra_latency: Duration,
    pub(super) survives_region: bool,
}

impl RequirementTargets {
    pub(super) fn new(scenario: &Scenario) -> Self {
        let (file, peak) = (
            &scenario.requirements,
            peak_rate(&scenario_workload(scenario)),
        );
        Self {
            target: LoadTarget {
                rate: file.store_rate.unwrap_or(peak),
                hot_key: file.hot_key,
            },
            budget: file.budget,
            extra_latency: Duration::ZERO,
            survives_region: false,
        }
    }

    pub(super) fn load_cases(self) -> impl Iterator<Item = LoadCase> {
        [
            Some(LoadCase::Peak),
            Some(LoadCase::ZoneDown),
            Some(LoadCase::Spike),
            self.target.hot_key.map(|_| LoadCase::HotKey),
            self.survives_region.then_some(LoadCase::RegionDown),
        ]
        .into_iter()
        .flatten()
    }

    /// Returns the cases in which a latency limit with this scope applies. A spike only has to be survived.
    pub(super) fn latency_cases(self, scope: ClaimScope) -> Vec<LoadCase> {
        let has_failures = scope != ClaimScope::Healthy;
        let cases = [
            Some(LoadCase::Peak),
            self.target.hot_key.map(|_| LoadCase::HotKey),
            has_failures.then_some(LoadCase::ZoneDown),
            (has_failures && self.survives_region).then_some(LoadCase::RegionDown),
        ];
        cases.into_iter().flatten().collect()
    }
}

impl RequirementTwist {
    pub(super) fn amounts(&self) -> [Option<f64>; 2] {
        let own = match self.change {
            TwistChange::CelebrityKey(rate) => Some(rate),
            TwistChange::DownstreamFeed(hours) => Some(hours.into()),
            _ => None,
        };
        [self.budget, own]
    }

    pub(super) fn changes_nothing(&self) -> bool {
        self.change == TwistChange::NewRequirement && self.requirement.is_empty()
    }

    pub(super) fn apply(&self, terms: &mut RequirementTargets) {
        match self.change {
            TwistChange::TenTimesTheLoad => terms.target.rate *= LOAD_FACTOR,
            TwistChange::LoseARegion => {
                (terms.survives_region, terms.extra_latency) = (true, REGION_LATENCY)
            }
            TwistChange::CelebrityKey(rate) => terms.target.hot_key = Some(rate),
            TwistChange::HalfTheBudget => terms.budget = terms.budget.map(|it| it / 2.0),
            _ => {}
        }
        terms.budget = self.budget.or(terms.budget);
    }

    /// Returns what a strong candidate would change, and why.
    #[must_use]
    pub fn strong_answer(&self) -> &str {
        &self.strong
    }

    /// Returns the name of the twist's table in `twist-facts.toml`.
    pub fn kind(&self) -> &'static str {
        match self.change {
            TwistChange::TenTimesTheLoad => "ten-times-the-load",
            TwistChange::LoseARegion => "lose-a-region",
            TwistChange::CelebrityKey(_) => "celebrity-key",
            TwistChange::HalfTheBudget => "half-the-budget",
            TwistChange::AtomicUpdate => "atomic-update",
            TwistChange::DownstreamFeed(_) => "downstream-feed",
            TwistChange::LookupByAttribute => "lookup-by-attribute",
            TwistChange::LargeValues => "large-values",
            TwistChange::LiveMigration => "live-migration",
            TwistChange::NewRequirement => "new-requirement",
        }
    }

    /// Returns the guarantee that the twist adds, if it needs a data service.
    pub fn service_claim(&self) -> Option<ServiceClaim> {
        Some(match self.change {
            TwistChange::AtomicUpdate => ServiceClaim::Atomic,
            TwistChange::DownstreamFeed(hours) => {
                ServiceClaim::Delivered(f64::from(hours) * 3_600.0)
            }
            TwistChange::LookupByAttribute => ServiceClaim::IndexConverges,
            TwistChange::LargeValues => ServiceClaim::NeverTorn,
            TwistChange::LiveMigration => ServiceClaim::Migrated,
            _ => return None,
        })
    }

    pub fn outdates(&self) -> &[String] {
        &self.outdates
    }
}

/// Returns a scenario's twists in order, each with the words in which the interviewer announces it.
pub fn scenario_twists(scenario: &Scenario) -> impl Iterator<Item = (String, &RequirementTwist)> {
    let mut terms = RequirementTargets::new(scenario);
    scenario.requirements.twist.iter().map(move |twist| {
        twist.apply(&mut terms);
        let budget = terms.budget.map_or_else(String::new, format_dollars);
        let demand = |name| {
            let setting = StoreOptions::SPECS.iter().find(|it| it.name == name);
            setting.map_or("", |it| it.default)
        };
        let words = match twist.change {
            TwistChange::TenTimesTheLoad => format!(
                "Traffic grows tenfold, so the store has to handle {} at the peak. The budget is now {budget} per month.",
                format_request_rate(terms.target.rate)
            ),
            TwistChange::LoseARegion => format!(
                "The service now has to survive the loss of a whole region, with all the other requirements. Requests may \
                 take {} longer, and the budget is now {budget} per month.",
                format_spoken_duration(REGION_LATENCY)
            ),
            TwistChange::CelebrityKey(rate) => format!(
                "One key goes viral, and gets {} of the peak traffic. The budget is {budget} per month.",
                format_request_rate(rate)
            ),
            TwistChange::HalfTheBudget => format!("Finance has cut the budget in half, to {budget} per month."),
            TwistChange::NewRequirement => format!("The budget is {budget} per month."),
            TwistChange::AtomicUpdate => format!(
                "{} of the writes now belong to updates of {} keys, which must change together or not at all, whatever \
                 crashes. The budget is now {budget} per month.",
                demand("transactions.fraction"),
                demand("transactions.keys")
            ),
            TwistChange::DownstreamFeed(hours) => format!(
                "That system must get every change, in order for each key, even after it has been down for {}. The budget \
                 is now {budget} per month.",
                format_spoken_duration(Duration::from_hours(hours.into()))
            ),
            TwistChange::LookupByAttribute => format!(
                "These queries add {} to the reads. Their results may lag, but must never stay wrong. The budget is now \
                 {budget} per month.",
                demand("index.queries")
            ),
            TwistChange::LargeValues => format!(
                "The store has to hold {} values of {} each, with {} uploads and {} downloads per second. A reader must \
                 never get a mix of two uploads. The budget is now {budget} per month.",
                demand("blobs.count"),
                demand("blobs.size"),
                demand("blobs.uploads"),
                demand("blobs.downloads")
            ),
            TwistChange::LiveMigration => format!(
                "Clients keep writing while the data moves, apart from a brief pause at the cutover, and the new cluster \
                 must get every acknowledged write. The budget for both clusters is {budget} per month."
            ),
        };
        let added = twist.requirement.iter().map(|it| it.describe(scenario));
        let reason = String::from_iter(twist.reason.iter().cloned().chain(added).map(|it| it + " "));
        (format!("{reason}{words} What do you change?"), twist)
    })
}

/// Returns the file of a design that meets a scenario's requirements after its first `twists` twists.
#[must_use]
pub fn reference_design(scenario: &Scenario, twists: usize) -> String {
    let file = &scenario.requirements;
    let mut design: toml::Table = toml::from_str(&file.reference).unwrap_or_default();
    for twist in file.twist.iter().take(twists) {
        merge_tables(&mut design, &twist.reference);
    }
    format!(
        "scenario = {:?}\nclaims = {:?}\n{design}",
        scenario.name(),
        scenario.must
    )
}

fn merge_tables(table: &mut toml::Table, changes: &toml::Table) {
    for (key, value) in changes {
        match (table.get_mut(key), value) {
            (Some(toml::Value::Table(inner)), toml::Value::Table(changes)) => {
                merge_tables(inner, changes)
            }
            _ => drop(table.insert(key.clone(), value.clone())),
        }
    }
}
