//! Converts between Python keyword arguments and the cluster settings in the engine's table.

use kvorum::base::mutant::Mutant;
use kvorum::blocking::internal::all_setting_specs;
use kvorum::blocking::{ClusterConfig, Conflict, SETTINGS, SettingChoice, SettingValue};
use kvorum::node::{Hedge, Level};
use kvorum::parts::PARTS;
use kvorum::script::nearest;
use pyo3::exceptions::PyTypeError;
use pyo3::prelude::*;
use pyo3::types::{PyBool, PyDict, PyString};

use crate::convert::{
    extract_bool, extract_choice, extract_consistency_level, extract_duration, extract_seed,
    extract_ttl, extract_unsigned, float, parse_name,
};
use crate::errors::wrong_type_error;
use crate::parts::{GivenParts, custom_part_name};

const HEDGES: [(&str, Hedge); 2] = [("off", Hedge::Off), ("p99", Hedge::Percentile99)];

/// Builds a cluster configuration from keyword arguments, using the engine's defaults for omitted settings. Also
/// returns any user-supplied components.
pub fn build_config(
    nodes: Option<&Bound<'_, PyAny>>,
    settings: Option<&Bound<'_, PyDict>>,
) -> PyResult<(ClusterConfig, GivenParts)> {
    let mut parts = GivenParts::new();
    let mut config = ClusterConfig::default();
    // A real store replaces every setting, so it comes first, wherever the call has it.
    let store = settings.map(|it| it.get_item("like")).transpose()?;
    if let Some(store) = store.flatten().filter(|it| !it.is_none()) {
        apply_setting(&mut config, "like", &store)?;
    }
    if let Some(nodes) = nodes {
        config.nodes = extract_unsigned("nodes", nodes)?;
    }
    for (name, value) in settings.into_iter().flatten() {
        let name = name.extract::<String>()?;
        match custom_part_name(&name, &value) {
            Some(part) => parts.push((part, value.unbind())),
            None if name == "like" => {}
            // Passing `None` for a component selects the built-in implementation.
            None if value.is_none() && defaults_to_none(&name) => {}
            None => apply_setting(&mut config, &name, &value)?,
        }
    }
    if parts.iter().any(|(part, _)| *part == "conflict") {
        config.conflict = Conflict::Merge;
    }
    let is_given = |name: &str| settings.is_some_and(|it| it.contains(name).unwrap_or(true));
    config.scale_real_store(is_given);
    if !is_given("replication") {
        config.fit_default_replication();
    }
    Ok((config, parts))
}

/// Returns whether `name` is a pluggable component whose keyword is `None` by default. A setting such as `compaction`
/// can share that keyword.
fn defaults_to_none(name: &str) -> bool {
    PARTS.iter().any(|part| part.name == name) && !SETTINGS.iter().any(|it| it.name == name)
}

fn apply_setting(config: &mut ClusterConfig, name: &str, given: &Bound<'_, PyAny>) -> PyResult<()> {
    // Scripts have a single `delay` range, which Python splits into `delay_min` and `delay_max`.
    match name {
        "delay_min" => config.delay_min = extract_duration(name, given)?,
        "delay_max" => config.delay_max = extract_duration(name, given)?,
        "delay" => {
            return Err(PyTypeError::new_err(
                "Cluster() has no setting 'delay'; use delay_min and delay_max",
            ));
        }
        "vnodes" | "virtual_nodes" | "num_tokens" => {
            return Err(PyTypeError::new_err(format!(
                "Cluster() has no setting '{name}'; use tokens, the number of virtual nodes per node"
            )));
        }
        _ => {
            let known = all_setting_specs()
                .map(|spec| spec.setting)
                .find(|setting| setting.name == name);
            let setting = known.ok_or_else(|| unknown_setting_error(name))?;
            set_value((setting.value)(config), name, given)?;
        }
    }
    Ok(())
}

fn unknown_setting_error(name: &str) -> PyErr {
    let settings = all_setting_specs().map(|spec| spec.setting.name);
    let keywords = settings
        .filter(|it| *it != "delay")
        .chain(["delay_min", "delay_max"]);
    let advice = match nearest(name, keywords.chain(PARTS.iter().map(|it| it.name))) {
        Some(near) => format!("did you mean '{near}'?"),
        None => "see help(kvorum.Cluster) for the list".to_owned(),
    };
    PyTypeError::new_err(format!("Cluster() has no setting '{name}'; {advice}"))
}

fn set_value(value: SettingValue<'_>, name: &str, given: &Bound<'_, PyAny>) -> PyResult<()> {
    match value {
        SettingValue::Small(value) => *value = extract_unsigned(name, given)?,
        SettingValue::Count(value) => *value = extract_unsigned(name, given)?,
        SettingValue::Large(value) if name == "seed" => *value = extract_seed(given)?,
        SettingValue::Large(value) | SettingValue::Bytes(value) => {
            *value = extract_unsigned(name, given)?
        }
        SettingValue::Level(value) => *value = extract_consistency_level(name, given)?,
        SettingValue::Span(value) | SettingValue::Period(value) | SettingValue::Pause(value) => {
            *value = extract_duration(name, given)?;
        }
        SettingValue::Lifetime(value) => {
            *value = extract_optional(given, |it| extract_ttl(name, it))?
        }
        SettingValue::Delay(shortest, longest) => {
            *longest = extract_duration(name, given)?;
            *shortest = *longest;
        }
        SettingValue::Share(value) => *value = float(name, given)?,
        SettingValue::Switch(mut choice) => {
            choice.choose(if extract_bool(name, given)? {
                "on"
            } else {
                "off"
            });
        }
        SettingValue::Word(choice) => set_choice(choice, name, given)?,
        SettingValue::Hedge(value) => {
            *value = match given.cast::<PyBool>() {
                Ok(truth) if truth.is_true() => Hedge::Percentile99,
                Ok(_) => Hedge::Off,
                Err(_) if given.is_instance_of::<PyString>() => {
                    extract_choice(name, given, &HEDGES)?
                }
                Err(_) => Hedge::After(extract_duration(name, given)?),
            }
        }
        SettingValue::Mutant(value) => *value = extract_optional(given, |it| parse_name(name, it))?,
    }
    Ok(())
}

/// Returns a cluster's settings as a Python dict.
pub fn config_to_dict<'py>(
    py: Python<'py>,
    config: &ClusterConfig,
) -> PyResult<Bound<'py, PyDict>> {
    let settings = PyDict::new(py);
    let (mut config, mut default) = (config.clone(), ClusterConfig::default());
    for setting in all_setting_specs().map(|spec| spec.setting) {
        let (name, value) = (setting.name, (setting.value)(&mut config));
        if (name == "like" || defaults_to_none(name))
            && value.to_string() == (setting.value)(&mut default).to_string()
        {
            settings.set_item(name, py.None())?;
            continue;
        }
        match value {
            SettingValue::Small(value) => settings.set_item(name, *value)?,
            SettingValue::Count(value) | SettingValue::Level(Level::Count(value)) => {
                settings.set_item(name, *value)?;
            }
            SettingValue::Large(value) | SettingValue::Bytes(value) => {
                settings.set_item(name, *value)?;
            }
            SettingValue::Span(span)
            | SettingValue::Period(span)
            | SettingValue::Pause(span)
            | SettingValue::Hedge(Hedge::After(span)) => {
                settings.set_item(name, span.as_secs_f64())?;
            }
            SettingValue::Lifetime(span) => {
                settings.set_item(name, span.map(|span| span.as_secs_f64()))?;
            }
            SettingValue::Delay(shortest, longest) => {
                settings.set_item("delay_min", shortest.as_secs_f64())?;
                settings.set_item("delay_max", longest.as_secs_f64())?;
            }
            SettingValue::Share(share) => settings.set_item(name, *share)?,
            SettingValue::Switch(choice) => settings.set_item(name, choice.word() == "on")?,
            SettingValue::Mutant(mutant) => settings.set_item(name, mutant.map(Mutant::name))?,
            word => settings.set_item(name, word.to_string())?,
        }
    }
    Ok(settings)
}

/// Parses the name of a conflict resolution mode.
pub fn parse_conflict_mode(name: &str, value: &Bound<'_, PyAny>) -> PyResult<Conflict> {
    extract_choice(name, value, Conflict::NAMED)
}

/// Returns `None` if `given` is Python's `None`, and otherwise converts it with `read`.
fn extract_optional<'a, 'py, T>(
    given: &'a Bound<'py, PyAny>,
    read: impl FnOnce(&'a Bound<'py, PyAny>) -> PyResult<T>,
) -> PyResult<Option<T>> {
    if given.is_none() {
        return Ok(None);
    }
    read(given).map(Some)
}

/// Sets an enum-valued setting from one of its names. If `on` is one of the names, `True` and `False` select `on` and
/// `off`.
fn set_choice(
    mut choice: Box<dyn SettingChoice + '_>,
    name: &str,
    given: &Bound<'_, PyAny>,
) -> PyResult<()> {
    let mut words = choice.words();
    if words.contains(&"on") {
        if given.is_instance_of::<PyBool>() {
            choice.choose(if extract_bool(name, given)? {
                "on"
            } else {
                "off"
            });
            return Ok(());
        }
        if !given.is_instance_of::<PyString>() {
            return Err(wrong_type_error(name, "True, False or a str", given));
        }
        words.retain(|word| *word != "on");
    }
    let words: Vec<(&str, &str)> = words.into_iter().map(|word| (word, word)).collect();
    choice.choose(extract_choice(name, given, &words)?);
    Ok(())
}
