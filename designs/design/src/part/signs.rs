//! Recognizes parts in a store's settings.

use super::list::StoredData;
use super::table::{PartSpec, part_table};
use crate::drawing::WrittenSettings;
use crate::options::BehaviorKind;
use crate::setting::OptionRange;

/// The consistency levels that wait for only one replica.
const SINGLE_LEVELS: [&str; 7] = [
    "1",
    "one",
    "local_one",
    "any",
    "replica",
    "follower",
    "eventual",
];
/// The further levels that do so in a store with a primary.
const PRIMARY_LEVELS: [&str; 4] = ["default", "leader", "primary", "strong"];

/// Returns a store's setting or its default, in one spelling for each value.
pub(super) fn value_of(settings: &WrittenSettings, name: &str) -> String {
    let mut specs = BehaviorKind::Store.tables().into_iter().flatten();
    let spec = specs.find(|it| it.name == name);
    match spec.and_then(|it| Some((it.range, it.value(settings).ok()?))) {
        Some((OptionRange::Integer(..), (number, _))) if number.is_finite() => number.to_string(),
        Some((_, (_, text))) => text.to_lowercase(),
        None => settings
            .get(name)
            .map_or(String::new(), |it| it.to_lowercase()),
    }
}

/// Returns whether a setting is a consistency level of the store, of an operation or of an arrow.
pub(super) fn is_level(name: &str) -> bool {
    matches!(
        name.split(['.', ' ']).next(),
        Some("read" | "write" | "levels")
    )
}

/// Returns the value that a sign tests. Some facts can be written in several ways, such as one replica with `nodes = 1`.
fn sign_value(settings: &WrittenSettings, name: &str, data: StoredData) -> String {
    let is = |name: &str, value: &str| value_of(settings, name) == value;
    let levels = || {
        let names = settings
            .keys()
            .map(String::as_str)
            .filter(|it| is_level(it));
        names
            .chain(["read", "write"])
            .map(|it| (it, value_of(settings, it)))
    };
    let waits_for_several = |(name, level): (&str, String)| {
        let is_at_primary = name.starts_with("read") || PRIMARY_LEVELS.contains(&level.as_str());
        !SINGLE_LEVELS.contains(&level.as_str())
            && (is("architecture", "leaderless") || is("architecture", "primary") && !is_at_primary)
    };
    let value = match name {
        "wal" | "sstables" if is("durability", "memory") => "off",
        "wal" if settings.contains_key("durability") => "on",
        "replication" if is("nodes", "1") && !is("layout", "consensus") => "1",
        "zones" if !is("zone", "all") => "1",
        "partitioned" if is("partitions", "1") && is("splitting", "off") => "off",
        "conflict" if is("conflict", "auto") && data == StoredData::Counts => "counter",
        "conflict" if is("conflict", "auto") => "siblings",
        "leasereads" if levels().any(|it| it.1 == "lease") => "on",
        "quorum" if levels().any(waits_for_several) => "on",
        _ => return value_of(settings, name),
    };
    value.to_owned()
}

/// Returns the parts that the settings turn on, whether or not they have anything to do.
pub(super) fn shown_parts(settings: &WrittenSettings, data: StoredData) -> Vec<&'static PartSpec> {
    let matches = |(name, pattern): (&String, &String)| {
        let value = sign_value(settings, name, data);
        match pattern.strip_prefix('!') {
            Some(other) => value != other,
            None => pattern.split(' ').any(|it| it == value),
        }
    };
    let optional = part_table().parts.iter().filter(|it| !it.is_built_in);
    optional
        .filter(|it| it.signs.as_ref().unwrap_or(&it.sets).iter().all(matches))
        .collect()
}
