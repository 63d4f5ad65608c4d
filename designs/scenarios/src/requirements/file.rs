//! Parses a scenario's `requirements.toml`. `book/text/writing-scenarios.md` describes the format.

use core::time::Duration;

use kvorum_design::SystemGuarantee::{Expires, Fresh, Latency};
use kvorum_design::{ClaimScope, SystemClaim};
use kvorum_design_check::{FaultClass, parse_duration};
use serde::Deserialize;

use super::twists::RequirementTwist;
use crate::design::parse_claim;
use crate::scenario::Scenario;

/// The most twists that an interview has time for.
const TWISTS_MAX: usize = 3;
/// The units in which a sentence states a time, largest first. Two days are still "48 hours".
const SPOKEN_UNITS: [(Duration, u32, &str); 5] = [
    (Duration::from_secs(86_400), 3, "day"),
    (Duration::from_secs(3_600), 1, "hour"),
    (Duration::from_secs(60), 1, "minute"),
    (Duration::from_secs(1), 1, "second"),
    (Duration::from_millis(1), 1, "ms"),
];

#[derive(Debug, Default, PartialEq, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub(crate) struct RequirementFile {
    /// The most that a design may cost per month, in US dollars.
    pub(super) budget: Option<f64>,
    /// Whether the stateless servers already exist, so that the budget leaves them out.
    pub(super) existing_servers: bool,
    /// Whether the store is a cache, so that a value has to last only while there is room for it.
    pub(super) may_evict: bool,
    /// The requests per second that reach the store, if that is less than the scenario's peak.
    pub(crate) store_rate: Option<f64>,
    /// The requests per second for the hottest key.
    pub(super) hot_key: Option<f64>,
    /// The built-in faults under which the requirements conflict, and which the fact sheet therefore excuses.
    pub(crate) waived: Vec<String>,
    /// A design that meets every requirement, without its `scenario` and `claims`.
    pub(super) reference: String,
    pub(super) requirement: Vec<RequirementEntry>,
    pub(super) twist: Vec<RequirementTwist>,
}

#[derive(Debug, PartialEq, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct RequirementEntry {
    pub(super) id: String,
    /// The sentence. `{1}` stands for the first time in `claims` and `keeps`, `{2}` for the second, and so on.
    say: String,
    #[serde(default)]
    claims: Vec<String>,
    #[serde(default)]
    pub(super) scope: ClaimScope,
    /// The faults that only this requirement excuses.
    #[serde(default)]
    pub(super) waived: Vec<String>,
    /// How long a value must last, or `forever`.
    keeps: Option<String>,
    /// An operation whose work a worker must do, after the caller has its reply.
    pub(super) background: Option<String>,
    /// Whether it is enough that the claims hold for the reads of one client box.
    #[serde(default)]
    pub(super) some_callers: bool,
}

impl RequirementFile {
    /// Checks that the file has everything that an interview needs.
    pub(crate) fn check_complete(&self) -> Result<(), String> {
        let reference: toml::Table =
            toml::from_str(&self.reference).map_err(|it| format!("reference: {it}"))?;
        let of_twists = self.twist.iter().flat_map(RequirementTwist::amounts);
        let mut amounts = [self.budget, self.store_rate, self.hot_key]
            .into_iter()
            .chain(of_twists)
            .flatten();
        Err(
            if reference.is_empty()
                || reference.contains_key("scenario")
                || reference.contains_key("claims")
            {
                "reference must be a design that meets the requirements, without its scenario and claims".to_owned()
            } else if self.budget.is_none() || self.requirement.is_empty() {
                "a budget and at least one [[requirement]] are needed".to_owned()
            } else if amounts.any(|it| !it.is_finite() || it < 1.0) {
                "every budget, rate and number of hours must be at least 1".to_owned()
            } else if let Some(entry) = self.requirement.iter().find(|it| it.say.trim().is_empty())
            {
                format!("the requirement '{}' needs a sentence to say", entry.id)
            } else if self.twist.len() > TWISTS_MAX {
                format!("an interview has at most {TWISTS_MAX} twists; remove the others")
            } else if self.twist.iter().any(RequirementTwist::changes_nothing) {
                "a new-requirement twist needs a [[twist.requirement]]".to_owned()
            } else {
                return Ok(());
            },
        )
    }

    /// Returns the requirements after some twists. A twist's requirement replaces an earlier one with the same id.
    pub(super) fn entries(&self, twists: usize) -> Vec<&RequirementEntry> {
        let mut entries = Vec::from_iter(&self.requirement);
        for new in self
            .twist
            .iter()
            .take(twists)
            .flat_map(|it| &it.requirement)
        {
            entries.retain(|it| it.id != new.id);
            entries.push(new);
        }
        entries
    }

    /// Returns the first mistake in the file.
    pub(crate) fn validate(&self, scenario: &Scenario) -> Result<(), String> {
        for entry in self
            .requirement
            .iter()
            .chain(self.twist.iter().flat_map(|it| &it.requirement))
        {
            let claims = entry.claims.iter();
            let mut problem = claims
                .filter_map(|it| parse_claim(scenario, it).err())
                .next();
            if let Some(name) = entry
                .background
                .as_ref()
                .filter(|it| scenario.operation(it).is_none())
            {
                problem = Some(format!("background: there is no operation '{name}'"));
            } else if entry.claims.is_empty() && entry.keeps.is_none() && entry.background.is_none()
            {
                problem = Some("it has nothing to check; add claims or keeps".to_owned());
            } else if entry
                .keeps
                .as_ref()
                .is_some_and(|it| it != "forever" && parse_duration(it).is_none())
            {
                problem = Some("keeps must be a time such as 30m, or forever".to_owned());
            } else if problem.is_none() && entry.describe(scenario).contains('{') {
                problem = Some("its sentence has a placeholder without a time".to_owned());
            }
            if let Some(problem) = problem {
                return Err(format!("the requirement '{}': {problem}", entry.id));
            }
        }
        match self
            .waived
            .iter()
            .chain(
                (0..=self.twist.len())
                    .flat_map(|it| self.entries(it))
                    .flat_map(|it| &it.waived),
            )
            .find(|id| FaultClass::named(id).is_none())
        {
            Some(id) => Err(format!("waived: there is no built-in fault '{id}'")),
            None => Ok(()),
        }
    }
}

impl RequirementEntry {
    pub(super) fn claims(&self, scenario: &Scenario) -> Vec<SystemClaim> {
        let claims = self.claims.iter();
        claims
            .filter_map(|it| parse_claim(scenario, it).ok())
            .collect()
    }

    /// Returns `None` if the requirement isn't about retention, and `Some(None)` if values must last forever.
    pub(super) fn retention(&self) -> Option<Option<Duration>> {
        self.keeps.as_deref().map(parse_duration)
    }

    pub(super) fn describe(&self, scenario: &Scenario) -> String {
        let times = self
            .claims(scenario)
            .into_iter()
            .filter_map(|claim| match claim.guarantee {
                Latency(time) | Expires(time) | Fresh(time) => Some(Duration::from_secs_f64(time)),
                _ => None,
            });
        let times = times
            .filter(|it| !it.is_zero())
            .chain(self.retention().flatten());
        (1..)
            .zip(times)
            .fold(self.say.clone(), |say, (number, time)| {
                say.replace(&format!("{{{number}}}"), &format_spoken_duration(time))
            })
    }
}

/// Formats a time as the interviewer says it, such as `5 ms` or `30 minutes`.
pub(super) fn format_spoken_duration(time: Duration) -> String {
    let fits = |(unit, least, _): &&(Duration, u32, &str)| {
        time >= *unit * *least && time.as_nanos().is_multiple_of(unit.as_nanos())
    };
    let (unit, _, name) = SPOKEN_UNITS.iter().find(fits).unwrap_or(&SPOKEN_UNITS[4]);
    match (time.as_nanos() / unit.as_nanos(), *name) {
        (count, "ms") => format!("{count} ms"),
        (1, name) => format!("one {name}"),
        (count, name) => format!("{count} {name}s"),
    }
}
