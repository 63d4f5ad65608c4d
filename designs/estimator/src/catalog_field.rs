//! Reads the catalog's fields. A quantity is a number in the unit that its name gives, or a string with its own unit.

use kvorum_base::internal::units;
use serde::de::Error as _;
use serde::{Deserialize, Deserializer};
use toml::Value;

use crate::HardwareRole;

type FieldParser = fn(&str) -> Result<f64, String>;

pub(crate) fn count<'de, D: Deserializer<'de>>(field: D) -> Result<f64, D::Error> {
    positive(field, units::parse_count)
}

pub(crate) fn rate<'de, D: Deserializer<'de>>(field: D) -> Result<f64, D::Error> {
    positive(field, units::parse_rate)
}

pub(crate) fn size<'de, D: Deserializer<'de>>(field: D) -> Result<f64, D::Error> {
    positive(field, units::parse_size)
}

pub(crate) fn data_rate<'de, D: Deserializer<'de>>(field: D) -> Result<f64, D::Error> {
    positive(field, units::parse_data_rate)
}

pub(crate) fn milliseconds<'de, D: Deserializer<'de>>(field: D) -> Result<f64, D::Error> {
    non_negative(field, |text| match units::parse_numeral(text.trim()) {
        Some((number, "")) => Ok(number),
        _ => Ok(units::parse_seconds(text)? * 1e3),
    })
}

pub(crate) fn price<'de, D: Deserializer<'de>>(field: D) -> Result<f64, D::Error> {
    non_negative(field, |text| {
        units::parse_count(text.trim().trim_start_matches('$'))
    })
}

pub(crate) fn date<'de, D: Deserializer<'de>>(field: D) -> Result<String, D::Error> {
    match Value::deserialize(field)? {
        Value::String(text) => Ok(text),
        Value::Datetime(date) => Ok(date.to_string()),
        _ => Err(D::Error::custom("use a date such as 2026-12-28")),
    }
}

pub(crate) fn role<'de, D: Deserializer<'de>>(field: D) -> Result<HardwareRole, D::Error> {
    let name = String::deserialize(field)?.trim().to_ascii_lowercase();
    HardwareRole::deserialize(serde::de::value::StringDeserializer::new(name))
}

fn positive<'de, D: Deserializer<'de>>(field: D, parse: FieldParser) -> Result<f64, D::Error> {
    match to_number(&Value::deserialize(field)?, parse).map_err(D::Error::custom)? {
        value if value.is_finite() && value > 0.0 => Ok(value),
        _ => Err(D::Error::custom("use a finite number that is more than 0")),
    }
}

fn non_negative<'de, D: Deserializer<'de>>(field: D, parse: FieldParser) -> Result<f64, D::Error> {
    match to_number(&Value::deserialize(field)?, parse).map_err(D::Error::custom)? {
        value if value.is_finite() && value >= 0.0 => Ok(value),
        _ => Err(D::Error::custom("use a finite number that is 0 or more")),
    }
}

fn to_number(value: &Value, parse: FieldParser) -> Result<f64, String> {
    match value {
        Value::Integer(number) => Ok(*number as f64),
        Value::Float(number) => Ok(*number),
        Value::String(text) => parse(text),
        _ => Err("use a number, or a string such as \"64GB\"".to_owned()),
    }
}
