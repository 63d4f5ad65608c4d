//! Suggests a fix for a failed claim by simulating the design again with one setting changed at a time.

use super::checks::{concerns, judge};
use crate::design::{Claim, Design, SETTINGS, fitting, written};
use crate::fault::InterviewFault;
use crate::scenario::ClientOperation;

/// The alternative values to try for each setting, cheapest changes first.
const VALUES: &[(&str, &[&str])] = &[
    ("retries", &["token"]),
    ("fencing", &["on"]),
    ("writers", &["one"]),
    ("split", &["16"]),
    ("purge", &["safe"]),
    ("durability", &["synced"]),
    ("ttl", &["25m", "7d"]),
    ("sloppy", &["off", "on"]),
    ("zones", &["3"]),
    ("replication", &["3", "5"]),
];
const LEVELS: &[&str] = &["1", "quorum", "all", "local_serial", "serial"];

/// Returns whether a claim passes under every relevant fault.
fn holds(design: &Design, claim: &Claim) -> bool {
    let faults = &design.scenario.faults;
    let mut concerned = faults.iter().filter(|fault| concerns(claim, fault));
    concerned.all(|fault| holds_under(design, claim, fault))
}

fn holds_under(design: &Design, claim: &Claim, fault: &InterviewFault) -> bool {
    judge(design, claim, fault).is_ok_and(|judged| judged.held)
}

/// Describes a single change that makes a failed claim pass. Prefers a change that keeps all of `others` passing, and
/// otherwise names the claim that would break. Returns `None` if no single change works.
pub(super) fn mend(
    design: &Design,
    claim: &Claim,
    fell: &InterviewFault,
    others: &[Claim],
) -> Option<String> {
    let mut priced = None;
    for (change, other) in changes(design) {
        if !holds_under(&other, claim, fell) || !holds(&other, claim) {
            continue;
        }
        match others.iter().find(|claim| !holds(&other, claim)) {
            None => return Some(format!("The claim passes with {change}.")),
            Some(lost) => {
                let words =
                    || format!("The claim passes with {change}, but then \"{lost}\" fails.");
                priced.get_or_insert_with(words);
            }
        }
    }
    priced
}

/// Returns every variant of the design with one setting or consistency level changed, each with the changed line of the
/// file.
fn changes(design: &Design) -> Vec<(String, Design)> {
    let scenario = design.scenario;
    let is_asked = |name: &str| {
        let of_file = SETTINGS
            .iter()
            .any(|setting| setting.name == name && setting.always);
        of_file || scenario.settings.iter().any(|asked| asked == name)
    };
    let set = |name: &'static str, values: &[&str]| {
        let changes = values.iter().filter_map(|value| {
            let changed = (design.setting(name) != *value).then(|| design.with(name, value))??;
            Some((format!("{name} = {}", written(value)), changed))
        });
        changes.collect::<Vec<_>>()
    };
    let level = |operation: &ClientOperation| {
        let changes = LEVELS.iter().filter_map(|level| {
            let is_other = design.level(&operation.name) != *level;
            let changed = is_other.then(|| design.with_level(operation, level))??;
            Some((format!("{} = {}", operation.name, written(level)), changed))
        });
        changes.collect::<Vec<_>>()
    };
    let asked = VALUES.iter().filter(|(name, _)| is_asked(name));
    let mut changes: Vec<(String, Design)> =
        asked.flat_map(|(name, values)| set(name, values)).collect();
    changes.extend(scenario.operations.iter().flat_map(level));
    // Try other conflict policies last, because they amount to a different design.
    changes.extend(set("conflict", fitting(scenario)));
    changes
}
