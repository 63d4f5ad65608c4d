//! Implements the operations on hash rings. A ring is immutable, so it needs no lock.

use kvorum::base::limits::{NODES_MAX, SAMPLE_KEYS_MAX};
use kvorum::draw;
use kvorum::ring::{Member, NodeNames, Placement, Ring, movement};
use kvorum::{NodeId, Zone};

use crate::failure::Failure;
use crate::op::Op;
use crate::registry::Registry;
use crate::request::{Request, TEXT_BYTES_MAX};
use crate::response::Response;

static RINGS: Registry<NamedRing> = Registry::new();

/// A hash ring, plus the custom names of any nodes that are not named `n1`, `n2` and so on.
struct NamedRing {
    ring: Ring,
    names: NodeNames,
}

/// Performs a ring operation: creates a ring, closes one, or dispatches the request to an open one.
pub(crate) fn handle_ring_op(op: Op, request: &mut Request<'_>) -> Result<Response, Failure> {
    match op {
        Op::RingOf => {
            let nodes: u32 = request.read_number("nodes")?;
            if !(1..=NODES_MAX).contains(&nodes) {
                return Err(Failure::invalid(format!(
                    "{nodes} nodes: use 1 to {NODES_MAX}"
                )));
            }
            let alike = |node| Member {
                node: NodeId(node),
                zone: Zone(1),
                weight: 1,
            };
            let tokens = request.read_number("tokens")?;
            let seed = request.read_handle()?;
            Ok(register_unnamed_ring(Ring::new(
                (1..=nodes).map(alike).collect(),
                tokens,
                seed,
            )?))
        }
        Op::RingOpen => {
            let mut names = NodeNames::default();
            let members = request.read_list(|request| read_named_member(&mut names, request))?;
            let tokens = request.read_number("tokens")?;
            let seed = request.read_handle()?;
            Ok(register_ring(Ring::new(members, tokens, seed)?, names))
        }
        Op::RingClose => {
            RINGS.unregister(request.read_handle()?);
            Ok(Response::new())
        }
        _ => {
            let ring = RINGS.find_by_handle(request.read_handle()?)?;
            dispatch_ring_op(op, &ring, request)
        }
    }
}

fn dispatch_ring_op(
    op: Op,
    named: &NamedRing,
    request: &mut Request<'_>,
) -> Result<Response, Failure> {
    let response = Response::new();
    let (ring, mut names) = (&named.ring, named.names.clone());
    Ok(match op {
        Op::RingAdd => {
            let member = read_named_member(&mut names, request)?;
            register_ring(ring.with(member)?, names)
        }
        Op::RingRemove => {
            let node = names.id(request.read_str("node name", TEXT_BYTES_MAX)?)?;
            register_ring(ring.without(node)?, names)
        }
        Op::RingMembers => response.put_list(ring.members(), |response, member| {
            response
                .put_str(&names.name(member.node))
                .put_str(&member.zone.to_string())
                .put_number(u64::from(member.weight))
        }),
        Op::RingPreferenceList => {
            let key = request.read_key()?;
            let copies: u32 = request.read_number("the number of nodes")?;
            let owners = ring.owners(key, copies.min(NODES_MAX) as usize);
            response.put_list(owners, |response, node| response.put_str(&names.name(node)))
        }
        Op::RingShares => response.put_list(ring.shares(), |response, (node, share)| {
            response.put_str(&names.name(node)).put_float(share)
        }),
        Op::RingMoved => {
            let other = RINGS.find_by_handle(request.read_handle()?)?;
            let keys: u64 = request.read_number("the number of keys")?;
            if !(1..=SAMPLE_KEYS_MAX).contains(&keys) {
                return Err(Failure::invalid(format!(
                    "{keys} keys: use 1 to {SAMPLE_KEYS_MAX}"
                )));
            }
            let copies = match request.read_number("the number of nodes")? {
                0_u32 => return Err(Failure::invalid("the number of nodes must be at least 1")),
                copies => copies.min(NODES_MAX) as usize,
            };
            let sample = (0..keys).map(|index| format!("key-{index}").into_bytes());
            response.put_float(movement(ring, &other.ring, copies, sample).replica_share())
        }
        Op::RingSvg => {
            let marked = request.read_option(|request| {
                let key = request.read_key()?;
                let copies: u32 = request.read_number("the number of nodes")?;
                Ok((key, copies.min(NODES_MAX) as usize))
            })?;
            response.put_str(&names.substitute_names(draw::ring_svg(ring, marked), draw::escape))
        }
        other => {
            let name = other.name();
            return Err(Failure::internal(format!("{name} is not a ring operation")));
        }
    })
}

/// Registers a ring and returns a response that contains its handle.
pub(crate) fn register_unnamed_ring(ring: Ring) -> Response {
    register_ring(ring, NodeNames::default())
}

fn register_ring(ring: Ring, names: NodeNames) -> Response {
    Response::new().put_number(RINGS.register(NamedRing { ring, names }))
}

pub(crate) fn write_members(response: Response, members: &[Member]) -> Response {
    response.put_list(members, |response, member| {
        response
            .put_str(&member.node.to_string())
            .put_str(&member.zone.to_string())
            .put_number(u64::from(member.weight))
    })
}

pub(crate) fn read_member(request: &mut Request<'_>) -> Result<Member, Failure> {
    Ok(Member {
        node: request.read_node()?,
        zone: request.read_zone()?,
        weight: request.read_number("weight")?,
    })
}

/// Reads a ring member whose node may have any name, and records that name in `names`.
fn read_named_member(names: &mut NodeNames, request: &mut Request<'_>) -> Result<Member, Failure> {
    Ok(Member {
        node: names.id(request.read_str("node name", TEXT_BYTES_MAX)?)?,
        zone: request.read_zone()?,
        weight: request.read_number("weight")?,
    })
}
