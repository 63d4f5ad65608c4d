//! Implements the operations that query or change a cluster's membership.

use kvorum::blocking::{Cluster, FailedCheck};
use kvorum::ring::{Member, TopologyChange};

use crate::failure::Failure;
use crate::op::Op;
use crate::request::Request;
use crate::response::Response;
use crate::ring::{read_member, write_members};

/// Commits a topology change, waits for range movement to finish, or returns the current members, depending on `op`.
pub(crate) fn handle_topology_op(
    op: Op,
    cluster: &mut Cluster,
    request: &mut Request<'_>,
) -> Result<Response, Failure> {
    let change = match op {
        Op::RunUntilMoved => {
            let within = request.read_duration("the time to wait")?;
            let moved = cluster.run_until_moved(within)?;
            moved.map_err(|violation| {
                Failure::from_failed_check(&FailedCheck::from_violation(cluster, &violation))
            })?;
            return Ok(Response::new());
        }
        Op::Topology => {
            let topology = cluster.topology();
            let pending = topology.coming.as_ref().map(|pending| &pending.members[..]);
            let response = Response::new().put_number(topology.epoch);
            return Ok(
                write_members(response, &topology.members).put_option(pending, write_members)
            );
        }
        Op::Join => {
            let node = request.read_node()?;
            let zone = request.read_option(Request::read_zone)?;
            let weight = request.read_option(|request| request.read_number("weight"))?;
            cluster.prepare_join(node, zone, weight)?
        }
        Op::Leave => {
            let node = request.read_node()?;
            match request.read_bool()? {
                true => TopologyChange::Remove(node),
                false => TopologyChange::Leave(node),
            }
        }
        Op::Replace => cluster.prepare_replacement(request.read_node()?, request.read_node()?)?,
        Op::ChangeMember => {
            let Member { node, zone, weight } = read_member(request)?;
            cluster.prepare_member_update(node, Some(zone), Some(weight))?
        }
        Op::SetCopies => {
            let copies = request.read_number("the replication factor")?;
            let table = request.read_option(|request| request.read_name("table"))?;
            TopologyChange::Copies(cluster.table(table.as_deref())?, copies)
        }
        _ => TopologyChange::Cancel,
    };
    Ok(Response::new().put_number(cluster.change_topology(&change, None)?))
}
