//! Parses the keyword arguments of client requests. They have the same names as the options in scenario scripts.

use bytes::Bytes;
use kvorum::blocking::{GetOptions, PutOptions};
use kvorum::node::Condition;
use pyo3::exceptions::PyTypeError;
use pyo3::prelude::*;
use pyo3::types::{PyDict, PyString};

use crate::convert::{
    extract_bool, extract_bytes, extract_consistency_level, extract_duration, extract_nodes,
    extract_ttl, extract_unsigned, parse_name,
};
use crate::errors::{invalid_argument, wrong_type_error};
use crate::read::Context;

/// The `**kwargs` dict of a Python call, or `None` if there were no keyword arguments.
pub type Keywords<'a, 'py> = Option<&'a Bound<'py, PyDict>>;

/// The conditions that take a value from an earlier read.
const VALUED_CONDITIONS: [&str; 2] = ["if_value", "if_version"];

/// Parses the keyword arguments of `put()` and `delete()`. `delete()` does not accept `ttl`.
pub fn parse_write_options(method: &str, keywords: Keywords<'_, '_>) -> PyResult<PutOptions> {
    let mut options = PutOptions::default();
    for_each_keyword(keywords, |name, value| {
        set_put_option(&mut options, method, name, value)
    })?;
    Ok(options)
}

/// Parses the keyword arguments of a CRDT update, which are the write options except `context`, `ttl` and `wait`.
pub fn parse_update_options(method: &str, keywords: Keywords<'_, '_>) -> PyResult<PutOptions> {
    for_each_keyword(keywords, |name, _| match name {
        "context" | "wait" => Err(unexpected_keyword_error(method, name)),
        _ => Ok(()),
    })?;
    parse_write_options(method, keywords)
}

/// Parses the keyword arguments of `incr()`: the `if_*` conditions, and the write options except `context`.
pub fn parse_incr_options(
    method: &str,
    keywords: Keywords<'_, '_>,
) -> PyResult<(Vec<Condition>, PutOptions)> {
    let (mut conditions, mut options) = (Vec::new(), PutOptions::default());
    for_each_keyword(keywords, |name, value| match name {
        _ if name.starts_with("if_") => parse_condition(&mut conditions, method, name, value),
        "context" => Err(unexpected_keyword_error(method, name)),
        _ => set_put_option(&mut options, method, name, value),
    })?;
    Ok((conditions, options))
}

/// Parses the keyword arguments of `cas()` and `cas_delete()`: the `if_*` conditions, and the write options that apply
/// to a consensus write.
pub fn parse_cas_options(
    method: &str,
    keywords: Keywords<'_, '_>,
) -> PyResult<(Vec<Condition>, PutOptions)> {
    for_each_keyword(keywords, |name, _| match name {
        "write" | "to" | "session" => Err(unexpected_keyword_error(method, name)),
        _ => Ok(()),
    })?;
    parse_incr_options(method, keywords)
}

/// Parses the keyword arguments of the lease methods, which accept only `via`, `timeout` and `table`.
pub fn parse_lease_options(method: &str, keywords: Keywords<'_, '_>) -> PyResult<PutOptions> {
    for_each_keyword(keywords, |name, _| match name {
        "via" | "timeout" | "table" => Ok(()),
        _ => Err(unexpected_keyword_error(method, name)),
    })?;
    parse_write_options(method, keywords)
}

fn set_put_option(
    options: &mut PutOptions,
    method: &str,
    name: &str,
    value: &Bound<'_, PyAny>,
) -> PyResult<()> {
    match name {
        "via" => options.via = Some(parse_name(name, value)?),
        "write" => options.write = Some(extract_consistency_level(name, value)?),
        "wait" => options.wait = Some(extract_unsigned(name, value)?),
        "context" => options.context = Some(extract_context(name, value)?),
        "timeout" => options.timeout = Some(extract_duration(name, value)?),
        "table" => options.table = Some(extract_string(name, value)?),
        "ttl" if ["put", "cas", "incr"].contains(&method) => {
            options.ttl = Some(extract_ttl(name, value)?)
        }
        "token" => options.token = Some(extract_unsigned(name, value)?),
        "to" => options.to = extract_nodes(name, value)?,
        "session" => options.session = Some(extract_string(name, value)?),
        _ => return Err(unexpected_keyword_error(method, name)),
    }
    Ok(())
}

/// Parses one `if_*` argument and appends it to `conditions`. `if_absent=False` and `if_exists=False` add nothing.
pub fn parse_condition(
    conditions: &mut Vec<Condition>,
    method: &str,
    name: &str,
    value: &Bound<'_, PyAny>,
) -> PyResult<()> {
    let condition = match name {
        "if_absent" if extract_bool(name, value)? => Condition::Absent,
        "if_exists" if extract_bool(name, value)? => Condition::Exists,
        "if_absent" | "if_exists" => return Ok(()),
        // This is the value that a read of a missing key returns.
        "if_value" if value.is_none() => Condition::Absent,
        "if_version" if value.is_none() => {
            return Err(invalid_argument(
                "if_version can't be None; pass the version of a read, which a missing key also has, or leave it out",
            ));
        }
        "if_version" => Condition::Version(extract_unsigned(name, value)?),
        "if_value" => Condition::Value(Bytes::copy_from_slice(extract_bytes(name, value)?)),
        _ => return Err(unexpected_keyword_error(method, name)),
    };
    conditions.push(condition);
    Ok(())
}

/// Parses the keyword arguments of `get()`, `mget()` and `scan()`. `scan()` does not accept `to` or `session`.
pub fn parse_read_options(method: &str, keywords: Keywords<'_, '_>) -> PyResult<GetOptions> {
    let mut options = GetOptions::default();
    for_each_keyword(keywords, |name, value| {
        match name {
            "via" => options.via = Some(parse_name(name, value)?),
            "read" => options.read = Some(extract_consistency_level(name, value)?),
            "timeout" => options.timeout = Some(extract_duration(name, value)?),
            "table" => options.table = Some(extract_string(name, value)?),
            "to" if method != "scan" => options.to = extract_nodes(name, value)?,
            "session" if method != "scan" => options.session = Some(extract_string(name, value)?),
            _ => return Err(unexpected_keyword_error(method, name)),
        }
        Ok(())
    })?;
    Ok(options)
}

/// Calls `take` for each keyword argument. An argument set to `None` counts as omitted and is skipped, unless
/// skipping it would remove a write's condition.
pub fn for_each_keyword(
    keywords: Keywords<'_, '_>,
    mut take: impl FnMut(&str, &Bound<'_, PyAny>) -> PyResult<()>,
) -> PyResult<()> {
    for (name, value) in keywords.into_iter().flatten() {
        let name = name.extract::<String>()?;
        if !value.is_none() || VALUED_CONDITIONS.contains(&name.as_str()) {
            take(&name, &value)?;
        }
    }
    Ok(())
}

/// Returns the error for a keyword argument that `method` does not accept.
pub fn unexpected_keyword_error(method: &str, name: &str) -> PyErr {
    if VALUED_CONDITIONS.contains(&name) {
        return invalid_argument(format!(
            "{method}() has no conditions, so it can't take {name}; use cas(), cas_delete() or incr()"
        ));
    }
    PyTypeError::new_err(format!(
        "Cluster.{method}() got an unexpected keyword argument '{name}'"
    ))
}

fn extract_context(name: &str, value: &Bound<'_, PyAny>) -> PyResult<kvorum::blocking::Context> {
    match value.cast::<Context>() {
        Ok(context) => Ok(context.get().context.clone()),
        Err(_) => Err(wrong_type_error(name, "a Context", value)),
    }
}

fn extract_string(name: &str, value: &Bound<'_, PyAny>) -> PyResult<String> {
    match value.cast::<PyString>() {
        Ok(text) => Ok(text.to_string_lossy().into_owned()),
        Err(_) => Err(wrong_type_error(name, "a str", value)),
    }
}
