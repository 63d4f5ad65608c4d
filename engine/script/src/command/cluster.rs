//! Parses the settings of the `cluster` and `table` commands.

use super::show_partitions::require_leaderless;
use super::words::{ArgumentCursor, Parsed, parse_choice, parse_setting_value};
use super::{ClusterAction, action_printing_ok, request};
use crate::base::internal::units;
use crate::blocking::internal::all_setting_specs;
use crate::blocking::{ClusterConfig, Conflict, SettingSpec, SettingValue};
use crate::nearest::unknown_word_message;
use crate::node::Hedge;
use crate::syntax::{ScriptLine, SourceLocation};
use crate::values::{count, duration, share, span_range, strip_rate_unit, switch};

fn find_setting(name: &str) -> Option<&'static SettingSpec> {
    all_setting_specs().find(|spec| spec.setting.name == name)
}

pub(super) fn parse_cluster_config(
    place: SourceLocation<'_>,
    line: &ScriptLine,
) -> Parsed<ClusterConfig> {
    let mut config = ClusterConfig::default();
    let named = |name: &str| line.settings.iter().any(|setting| setting.name == name);
    // A real store replaces every setting, so it comes first, wherever the line has it.
    let (store, others): (Vec<_>, Vec<_>) = line.settings.iter().partition(|it| it.name == "like");
    for given in store.into_iter().chain(others) {
        if let Some(SettingSpec { setting, .. }) = find_setting(&given.name) {
            parse_setting_value(place, given, |text| {
                parse_and_store_setting((setting.value)(&mut config), text)
            })?;
        }
    }
    // `ClusterConfig::check` can't tell that a setting of another mode was given if it has its default value.
    let mode = config.leaders.mode;
    for given in &line.settings {
        if let Some(spec) = find_setting(&given.name) {
            spec.check_mode(mode)
                .map_err(|error| place.error(given.column, error.to_string()))?;
        }
    }
    config.scale_real_store(named);
    if !named("replication") {
        config.fit_default_replication();
    }
    config
        .check()
        .map_err(|error| place.error(line.verb.column, error.to_string()))?;
    Ok(config)
}

/// Sets one cluster setting from its script syntax, for example the name `sloppy` and the text `on`. The setting `like`
/// replaces all the others, so set it first.
///
/// # Errors
/// Returns [`Error::InvalidArgument`](crate::Error::InvalidArgument) if the name is unknown or the value is invalid.
pub fn set_cluster(config: &mut ClusterConfig, name: &str, text: &str) -> crate::Result<()> {
    let known = find_setting(name).map(|spec| spec.setting);
    let setting = known.ok_or_else(|| {
        let names: Vec<&str> = all_setting_specs().map(|spec| spec.setting.name).collect();
        crate::Error::invalid(unknown_word_message("cluster setting", name, &names))
    })?;
    let set = parse_and_store_setting((setting.value)(config), strip_rate_unit(name, text));
    set.map_err(|wrong| crate::Error::invalid(format!("{name}: {wrong}")))
}

/// Parses `text` according to the setting's type and stores the result in `value`.
fn parse_and_store_setting(value: SettingValue<'_>, text: &str) -> Result<(), String> {
    match value {
        SettingValue::Small(value) => *value = count(text)?,
        SettingValue::Count(value) => *value = count(text)?,
        SettingValue::Large(value) => *value = count(text)?,
        SettingValue::Bytes(value) => *value = units::parse_whole_bytes(text)?,
        SettingValue::Level(value) => *value = request::parse_level(text)?,
        SettingValue::Span(value) | SettingValue::Period(value) => *value = duration(text)?,
        SettingValue::Pause(value) => {
            *value = if units::is_choice(text, "off") {
                duration("0")
            } else {
                duration(text)
            }?;
        }
        SettingValue::Lifetime(value) => *value = Some(duration(text)?),
        SettingValue::Delay(shortest, longest) => {
            (*shortest, *longest) = span_range(text)?;
        }
        SettingValue::Share(value) => *value = share(text)?,
        SettingValue::Switch(mut choice) => {
            choice.choose(if switch(text)? { "on" } else { "off" });
        }
        SettingValue::Word(mut choice) => {
            let words = choice.words();
            let index = units::parse_choice(text, &words)
                .ok_or_else(|| unknown_word_message("choice", text, &words))?;
            choice.choose(words[index]);
        }
        SettingValue::Hedge(value) => {
            *value = match text.to_ascii_lowercase().as_str() {
                "off" => Hedge::Off,
                "p99" => Hedge::Percentile99,
                _ => Hedge::After(duration(text).map_err(|_| {
                    format!("'{text}' is not a hedge delay: use off, p99, or a time like 10ms")
                })?),
            }
        }
        SettingValue::Mutant(value) => {
            let describe = |error: crate::Error| error.to_string();
            *value = Some(text.parse().map_err(describe)?);
        }
    }
    Ok(())
}

pub(super) fn parse_table_command(words: &mut ArgumentCursor<'_>) -> Parsed<ClusterAction> {
    let name = words.next_word("a name")?.text();
    let conflict = words.parse_setting("conflict", |text| parse_choice(text, Conflict::NAMED))?;
    let replication = words.parse_setting("replication", count)?;
    let ttl = words.parse_setting("ttl", duration)?;
    Ok(action_printing_ok(move |cluster| {
        // `add_table` can't tell an explicit `conflict=siblings` from the default.
        if conflict == Some(Conflict::Siblings) {
            require_leaderless(
                cluster,
                "conflict=siblings",
                "a leader orders all writes, so remove it",
            )?;
        }
        cluster.add_table(&name, conflict.unwrap_or_default(), replication, ttl)
    }))
}
