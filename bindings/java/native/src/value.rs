//! Encodes the arguments and results of component method calls as a type tag followed by the value.
//! `dev.kvorum.internal.Values` implements the same format in Java.

use bytes::Bytes;
use kvorum::causal::{Actor, Dot, VersionVector};
use kvorum::parts::PartValue;

use crate::failure::Failure;
use crate::parts::open_owners;
use crate::request::{FIELD_BYTES_SENT_MAX, Request, TEXT_BYTES_MAX};
use crate::response::Response;

/// The maximum nesting depth of lists.
const DEPTH_MAX: u32 = 8;

pub(crate) fn write(response: Response, value: &PartValue) -> Response {
    match value {
        PartValue::Nothing => response.choice(0),
        PartValue::Bool(truth) => response.choice(1).flag(*truth),
        PartValue::Int(number) => response.choice(2).number(number.cast_unsigned()),
        PartValue::Bits(number) => response.choice(2).number(*number),
        PartValue::Float(number) => response.choice(3).float(*number),
        PartValue::Text(text) | PartValue::Other(text) => response.choice(4).text(text),
        PartValue::Bytes(bytes) => response.choice(5).bytes(bytes),
        PartValue::List(items) => response.choice(6).list(items, write),
        PartValue::Vector(vector) => write_vector(response.choice(7), vector),
        PartValue::Owners(owners) => response.choice(8).number(open_owners(owners.clone())),
        PartValue::Record(name, fields) => response.choice(9).text(name).list(fields, write),
    }
}

pub(crate) fn write_all(values: &[PartValue]) -> Vec<u8> {
    Response::new().list(values, write).into_fields()
}

pub(crate) fn read(request: &mut Request<'_>) -> Result<PartValue, Failure> {
    read_within(request, DEPTH_MAX)
}

fn read_within(request: &mut Request<'_>, depth: u32) -> Result<PartValue, Failure> {
    let depth = depth.checked_sub(1).ok_or_else(|| {
        Failure::invalid(format!(
            "lists are nested more than {DEPTH_MAX} levels deep"
        ))
    })?;
    let tag = request.choice(&[0, 1, 2, 3, 4, 5, 6, 7, 8])?;
    Ok(match tag {
        0 => PartValue::Nothing,
        1 => PartValue::Bool(request.flag()?),
        2 => PartValue::Int(request.handle()?.cast_signed()),
        3 => PartValue::Float(request.float()?),
        4 => PartValue::Text(request.text("text", TEXT_BYTES_MAX)?.to_owned()),
        5 => {
            let bytes = request.bytes("bytes", FIELD_BYTES_SENT_MAX)?;
            PartValue::Bytes(Bytes::copy_from_slice(bytes))
        }
        6 => PartValue::List(request.list(|request| read_within(request, depth))?),
        7 => PartValue::Vector(read_vector(request)?),
        _ => PartValue::Other(request.text("text", TEXT_BYTES_MAX)?.to_owned()),
    })
}

fn write_vector(response: Response, vector: &VersionVector) -> Response {
    let counters: Vec<(Actor, u64)> = vector.counters().collect();
    let beyond: Vec<Dot> = vector.beyond().collect();
    response
        .list(counters, |response, (actor, counter)| {
            response.text(&actor.to_string()).number(counter)
        })
        .list(beyond, |response, dot| {
            response.text(&dot.actor.to_string()).number(dot.counter)
        })
}

fn read_vector(request: &mut Request<'_>) -> Result<VersionVector, Failure> {
    let dot = |request: &mut Request<'_>| {
        let actor = request.text("actor", TEXT_BYTES_MAX)?.parse::<Actor>()?;
        let counter = request.number("a counter")?;
        Ok(Dot { actor, counter })
    };
    let mut vector = VersionVector::default();
    for Dot { actor, counter } in request.list(dot)? {
        vector.see_up_to(actor, counter);
    }
    for beyond in request.list(dot)? {
        vector.see(beyond);
    }
    Ok(vector)
}
