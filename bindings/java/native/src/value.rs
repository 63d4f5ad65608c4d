//! Encodes the arguments and results of component method calls as a type tag followed by the value.
//! `dev.kvorum.internal.Values` implements the same format in Java.

use bytes::Bytes;
use kvorum::causal::{Actor, Dot, VersionVector};
use kvorum::parts::PartValue;

use crate::failure::Failure;
use crate::parts::register_owners_handle;
use crate::request::{FIELD_BYTES_SENT_MAX, Request, TEXT_BYTES_MAX};
use crate::response::Response;

/// The maximum nesting depth of lists.
const DEPTH_MAX: u32 = 8;

pub(crate) fn write_part_value(response: Response, value: &PartValue) -> Response {
    match value {
        PartValue::Nothing => response.put_enum(0),
        PartValue::Bool(truth) => response.put_enum(1).put_bool(*truth),
        PartValue::Int(number) => response.put_enum(2).put_number(number.cast_unsigned()),
        PartValue::Bits(number) => response.put_enum(2).put_number(*number),
        PartValue::Float(number) => response.put_enum(3).put_float(*number),
        PartValue::Text(text) | PartValue::Other(text) => response.put_enum(4).put_str(text),
        PartValue::Bytes(bytes) => response.put_enum(5).put_bytes(bytes),
        PartValue::List(items) => response.put_enum(6).put_list(items, write_part_value),
        PartValue::Vector(vector) => write_version_vector(response.put_enum(7), vector),
        PartValue::Owners(owners) => response
            .put_enum(8)
            .put_number(register_owners_handle(owners.clone())),
        PartValue::Record(name, fields) => response
            .put_enum(9)
            .put_str(name)
            .put_list(fields, write_part_value),
    }
}

pub(crate) fn encode_part_values(values: &[PartValue]) -> Vec<u8> {
    Response::new()
        .put_list(values, write_part_value)
        .into_fields()
}

pub(crate) fn read_part_value(request: &mut Request<'_>) -> Result<PartValue, Failure> {
    read_with_depth_limit(request, DEPTH_MAX)
}

fn read_with_depth_limit(request: &mut Request<'_>, depth: u32) -> Result<PartValue, Failure> {
    let depth = depth.checked_sub(1).ok_or_else(|| {
        Failure::invalid(format!(
            "lists are nested more than {DEPTH_MAX} levels deep"
        ))
    })?;
    let tag = request.read_enum(&[0, 1, 2, 3, 4, 5, 6, 7, 8])?;
    Ok(match tag {
        0 => PartValue::Nothing,
        1 => PartValue::Bool(request.read_bool()?),
        2 => PartValue::Int(request.read_handle()?.cast_signed()),
        3 => PartValue::Float(request.read_float()?),
        4 => PartValue::Text(request.read_str("text", TEXT_BYTES_MAX)?.to_owned()),
        5 => {
            let bytes = request.read_bytes("bytes", FIELD_BYTES_SENT_MAX)?;
            PartValue::Bytes(Bytes::copy_from_slice(bytes))
        }
        6 => PartValue::List(request.read_list(|request| read_with_depth_limit(request, depth))?),
        7 => PartValue::Vector(read_version_vector(request)?),
        _ => PartValue::Other(request.read_str("text", TEXT_BYTES_MAX)?.to_owned()),
    })
}

fn write_version_vector(response: Response, vector: &VersionVector) -> Response {
    let counters: Vec<(Actor, u64)> = vector.counters().collect();
    let beyond: Vec<Dot> = vector.dots_after_gaps().collect();
    response
        .put_list(counters, |response, (actor, counter)| {
            response.put_str(&actor.to_string()).put_number(counter)
        })
        .put_list(beyond, |response, dot| {
            response
                .put_str(&dot.actor.to_string())
                .put_number(dot.counter)
        })
}

fn read_version_vector(request: &mut Request<'_>) -> Result<VersionVector, Failure> {
    let dot = |request: &mut Request<'_>| {
        let actor = request
            .read_str("actor", TEXT_BYTES_MAX)?
            .parse::<Actor>()?;
        let counter = request.read_number("a counter")?;
        Ok(Dot { actor, counter })
    };
    let mut vector = VersionVector::default();
    for Dot { actor, counter } in request.read_list(dot)? {
        vector.see_up_to(actor, counter);
    }
    for beyond in request.read_list(dot)? {
        vector.see(beyond);
    }
    Ok(vector)
}
