//! Implements the operations on compare-and-set registers, and on leases, which are stored in registers.

use bytes::Bytes;
use kvorum::base::limits::{KEY_BYTES_MAX, VALUE_BYTES_MAX};
use kvorum::base::time::Mono;
use kvorum::blocking::{Cluster, Lease};
use kvorum::node::{Condition, Edit};

use crate::cluster::{encode_read_result, read_put_options};
use crate::failure::Failure;
use crate::op::Op;
use crate::request::Request;
use crate::response::Response;

/// The kinds of compare-and-set condition, in the same order as in `dev.kvorum.Condition`.
#[derive(Clone, Copy, Debug)]
enum ConditionKind {
    Absent,
    Exists,
    Version,
    Value,
}

/// Increments, sets or deletes a register if all of the request's conditions hold.
pub(crate) fn update_register(
    op: Op,
    cluster: &mut Cluster,
    request: &mut Request<'_>,
) -> Result<Response, Failure> {
    let key = request.read_key()?;
    if op == Op::Increment {
        let by = request.read_number("by")?;
        let (conditions, options) = (read_conditions(request)?, read_put_options(request)?);
        let read = cluster.increment(key, by, &conditions, &options)?;
        return Ok(encode_read_result(read, cluster));
    }
    let edit = match op {
        Op::Cas => Edit::Put(Bytes::copy_from_slice(
            request.read_bytes("value", VALUE_BYTES_MAX)?,
        )),
        _ => Edit::Delete,
    };
    let (conditions, options) = (read_conditions(request)?, read_put_options(request)?);
    let read = cluster.cas(key, &conditions, edit, &options)?;
    Ok(encode_read_result(read, cluster))
}

pub(crate) fn read_conditions(request: &mut Request<'_>) -> Result<Vec<Condition>, Failure> {
    request.read_list(|request| {
        const KINDS: [ConditionKind; 4] = [
            ConditionKind::Absent,
            ConditionKind::Exists,
            ConditionKind::Version,
            ConditionKind::Value,
        ];
        Ok(match request.read_enum(&KINDS)? {
            ConditionKind::Absent => Condition::Absent,
            ConditionKind::Exists => Condition::Exists,
            ConditionKind::Version => Condition::Version(request.read_number("version")?),
            ConditionKind::Value => Condition::Value(Bytes::copy_from_slice(
                request.read_bytes("value", VALUE_BYTES_MAX)?,
            )),
        })
    })
}

/// Acquires, renews or releases a lease.
pub(crate) fn handle_lease_op(
    op: Op,
    cluster: &mut Cluster,
    request: &mut Request<'_>,
) -> Result<Response, Failure> {
    let name = request.read_str("lease name", KEY_BYTES_MAX)?;
    let holder = request.read_str("holder", VALUE_BYTES_MAX)?;
    if op == Op::AcquireLease {
        let (ttl, options) = (request.read_duration("ttl")?, read_put_options(request)?);
        return Ok(write_lease(
            &cluster.acquire_lease(name, holder, ttl, &options)?,
        ));
    }
    let lease = Lease {
        name: name.to_owned(),
        holder: holder.to_owned(),
        token: request.read_number("token")?,
        version: request.read_number("version")?,
        until: Mono(0),
    };
    if op == Op::RenewLease {
        let (ttl, options) = (request.read_duration("ttl")?, read_put_options(request)?);
        return Ok(write_lease(&cluster.renew_lease(&lease, ttl, &options)?));
    }
    cluster.release_lease(&lease, &read_put_options(request)?)?;
    Ok(Response::new())
}

fn write_lease(lease: &Lease) -> Response {
    Response::new()
        .put_str(&lease.name)
        .put_str(&lease.holder)
        .put_number(lease.token)
        .put_number(lease.version)
        .put_number(lease.until.0)
}
