//! Lists the variants of a design that the search for a cure tries.

use crate::design::{Claim, Design, DesignArchitecture, SETTINGS, compatible_conflict_policies};
use crate::scenario::OperationKind;

/// The alternative values to try for each setting, cheapest changes first.
const VALUES: &[(&str, &[&str])] = &[
    ("retries", &["token"]),
    ("fencing", &["on"]),
    ("writers", &["one"]),
    ("split", &["16", "64"]),
    ("partitioning", &["hash"]),
    ("partitions", &["64"]),
    ("purge", &["safe"]),
    ("durability", &["synced", "memory"]),
    ("minreplicas", &["0", "1"]),
    ("sloppy", &["off", "on"]),
    ("zones", &["3"]),
    ("replication", &["3", "5"]),
];
/// The TTLs to try for a claim that depends on when values expire, longest first.
const TTLS: &[&str] = &["7d", "12h", "25m", "10m"];

/// Returns the variants of a design to try, with the smallest changes first. `claim` is the claim to cure, if the
/// failed check is one.
pub(super) fn candidate_fixes(design: &Design, claim: Option<&Claim>) -> Vec<Design> {
    let scenario = design.scenario;
    let mut variants = Vec::new();
    let ttls = matches!(claim, Some(Claim::Ends(_) | Claim::OneWins(_))).then_some(&("ttl", TTLS));
    for (name, values) in VALUES.iter().chain(ttls) {
        let mut settings = SETTINGS.iter();
        if settings.any(|it| {
            it.name == *name && it.applies_to_scenario(scenario) && design.uses_setting(it)
        }) {
            // Giving up durability is worth suggesting only for a latency target.
            let is_sensible =
                |value: &&&str| **value != "memory" || matches!(claim, Some(Claim::Fast(..)));
            let values = values.iter().filter(is_sensible);
            variants.extend(values.map(|value| design.with_setting(name, value)));
        }
    }
    if matches!(claim, Some(Claim::Kept(_)) | None) {
        variants.push(design.with_setting("ttl", ""));
    }
    for operation in &scenario.operations {
        let levels: &[&str] = match (design.architecture(), operation.kind) {
            (DesignArchitecture::Leaderless, _) => {
                &["1", "quorum", "all", "local_serial", "serial"]
            }
            (_, OperationKind::Read) => &["leader", "replica"],
            _ => &["1", "quorum", "all"],
        };
        let changed = |level: &&str| design.with_consistency_level(&operation.name, level);
        variants.extend(levels.iter().map(changed));
    }
    let mut operations = scenario.operations.iter();
    variants.push(operations.try_fold(design.clone(), |all, it| {
        all.with_consistency_level(&it.name, "quorum")
    }));
    if !design.architecture().has_leaders() {
        let sloppy = scenario
            .first_write_operation()
            .and_then(|write| design.with_consistency_level(&write.name, "quorum"));
        variants.push(sloppy.and_then(|it| it.with_setting("sloppy", "on")));
        let policies = compatible_conflict_policies(scenario).iter();
        variants.extend(policies.map(|policy| design.with_setting("conflict", policy)));
    }
    let spread = ["zones", "replication"]
        .into_iter()
        .try_fold(design.clone(), |wider, name| match wider.number(name) < 3 {
            true => wider.with_setting(name, "3"),
            false => Some(wider),
        });
    for base in [Some(design), spread.as_ref()].into_iter().flatten() {
        variants.push(Some(base.clone()));
        variants.extend(
            ["raft", "leaderless", "primary"].map(|it| base.with_setting("architecture", it)),
        );
    }
    let sound = scenario.designs.iter().filter(|it| it.falls.is_empty());
    let models = sound.filter_map(|sample| Design::read_for(scenario, sample.text).ok());
    let mut models: Vec<Design> = models
        .filter_map(|it| design.with_settings_from(&it))
        .collect();
    models.sort_by_cached_key(|model| design.edits_to_match(model).len());
    // A design that fails several requirements may also need a reference design's number of nodes.
    let resized = design.reference_designs().flat_map(|it| {
        [
            design.with_settings_from(&it),
            design.with_settings_and_size_from(&it),
        ]
    });
    models.extend(resized.flatten());

    let mut seen = vec![Vec::new()];
    let is_new = |variant: &Design| {
        let edits = design.edits_to_match(variant);
        let is_new = !seen.contains(&edits);
        seen.push(edits);
        is_new
    };
    let variants = variants.into_iter().flatten().chain(models);
    let mut variants: Vec<Design> = variants.filter(is_new).collect();
    // A Paxos round for every request fixes almost anything, but it's rarely the answer that an interviewer wants.
    variants.sort_by_key(|variant| {
        variant.uses_leaderless_consensus() && !design.uses_leaderless_consensus()
    });
    variants
}
