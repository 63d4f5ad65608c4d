//! The methods that query and change a cluster's membership.

use core::time::Duration;

use kvorum::blocking::{self, FailedCheck};
use kvorum::ring::{Member, TopologyChange};
use pyo3::prelude::*;
use pyo3::types::PyDict;

use super::Cluster;
use crate::convert::{extract_bool, extract_duration, extract_unsigned, parse_name};
use crate::errors::Failure;

/// The default timeout of `run_until_moved`, in virtual time.
const MOVED_WITHIN: Duration = Duration::from_secs(60);

/// Converts members to `(node, zone, weight)` tuples for Python.
fn member_tuples(members: &[Member]) -> Vec<(String, String, u32)> {
    let row = |member: &Member| {
        (
            member.node.to_string(),
            member.zone.to_string(),
            member.weight,
        )
    };
    members.iter().map(row).collect()
}

fn members_to_dicts<'py>(
    py: Python<'py>,
    members: Vec<(String, String, u32)>,
) -> PyResult<Vec<Bound<'py, PyDict>>> {
    let dict = |(node, zone, weight)| {
        let dict = PyDict::new(py);
        dict.set_item("node", node)?;
        dict.set_item("zone", zone)?;
        dict.set_item("weight", weight)?;
        Ok(dict)
    };
    members.into_iter().map(dict).collect()
}

impl Cluster {
    /// Commits a topology change through consensus, and returns the epoch in which its token ranges start to move.
    fn change_topology(
        &self,
        py: Python<'_>,
        via: Option<&Bound<'_, PyAny>>,
        change: impl FnOnce(&mut blocking::Cluster) -> kvorum::Result<TopologyChange> + Send,
    ) -> PyResult<u64> {
        let via = via.map(|via| parse_name("via", via)).transpose()?;
        self.with_cluster(py, |cluster| {
            let change = change(cluster)?;
            Ok(cluster.change_topology(&change, via)?)
        })
    }
}

#[pymethods]
impl Cluster {
    /// Adds a node to the cluster, starting a machine for it if needed. Once the members agree on the change, token
    /// ranges start moving to the new node while reads and writes continue. Returns the epoch in which the move starts;
    /// call run_until_moved() to wait for it to finish. ``zone`` defaults to the zone with the fewest members, and
    /// ``weight`` to 1.
    ///
    /// Raises Conflict if another move is in progress, and Ambiguous if the request timed out after the change was
    /// proposed.
    #[pyo3(signature = (node, zone=None, weight=None, *, via=None))]
    fn join(
        &self,
        py: Python<'_>,
        node: &Bound<'_, PyAny>,
        zone: Option<&Bound<'_, PyAny>>,
        weight: Option<&Bound<'_, PyAny>>,
        via: Option<&Bound<'_, PyAny>>,
    ) -> PyResult<u64> {
        let node = parse_name("node", node)?;
        let zone = zone.map(|zone| parse_name("zone", zone)).transpose()?;
        let weight = weight
            .map(|weight| extract_unsigned("weight", weight))
            .transpose()?;
        self.change_topology(py, via, |cluster| cluster.prepare_join(node, zone, weight))
    }

    /// Decommissions a node, which hands off its ranges and then leaves. With ``dead=True``, the cluster does not wait
    /// for the node, and the other replicas stream its data instead. Returns the epoch, as join() does.
    #[pyo3(signature = (node, dead=None, *, via=None), text_signature = "($self, node, dead=False, *, via=None)")]
    fn leave(
        &self,
        py: Python<'_>,
        node: &Bound<'_, PyAny>,
        dead: Option<&Bound<'_, PyAny>>,
        via: Option<&Bound<'_, PyAny>>,
    ) -> PyResult<u64> {
        let node = parse_name("node", node)?;
        let dead = dead.map_or(Ok(false), |dead| extract_bool("dead", dead))?;
        self.change_topology(py, via, |_| {
            Ok(match dead {
                true => TopologyChange::Remove(node),
                false => TopologyChange::Leave(node),
            })
        })
    }

    /// Replaces the dead node ``old`` with ``new``, which takes over its zone and weight. Returns the epoch, as join()
    /// does.
    #[pyo3(signature = (old, new, *, via=None))]
    fn replace(
        &self,
        py: Python<'_>,
        old: &Bound<'_, PyAny>,
        new: &Bound<'_, PyAny>,
        via: Option<&Bound<'_, PyAny>>,
    ) -> PyResult<u64> {
        let (old, new) = (parse_name("old", old)?, parse_name("new", new)?);
        self.change_topology(py, via, |cluster| cluster.prepare_replacement(old, new))
    }

    /// Changes a member's zone or weight. An omitted setting keeps its value. Returns the epoch, as join() does.
    #[pyo3(signature = (node, zone=None, weight=None, *, via=None))]
    fn change_member(
        &self,
        py: Python<'_>,
        node: &Bound<'_, PyAny>,
        zone: Option<&Bound<'_, PyAny>>,
        weight: Option<&Bound<'_, PyAny>>,
        via: Option<&Bound<'_, PyAny>>,
    ) -> PyResult<u64> {
        let node = parse_name("node", node)?;
        let zone = zone.map(|zone| parse_name("zone", zone)).transpose()?;
        let weight = weight
            .map(|weight| extract_unsigned("weight", weight))
            .transpose()?;
        self.change_topology(py, via, |cluster| {
            cluster.prepare_member_update(node, zone, weight)
        })
    }

    /// Changes the replication factor of a table, by default the cluster's first table. Returns the epoch, as join()
    /// does.
    #[pyo3(signature = (copies, table=None, *, via=None))]
    fn set_copies(
        &self,
        py: Python<'_>,
        copies: &Bound<'_, PyAny>,
        table: Option<&str>,
        via: Option<&Bound<'_, PyAny>>,
    ) -> PyResult<u64> {
        let copies = extract_unsigned("copies", copies)?;
        self.change_topology(py, via, |cluster| {
            Ok(TopologyChange::Copies(cluster.table(table)?, copies))
        })
    }

    /// Cancels the topology change in progress, keeps the previous topology, and returns the epoch. Raises Conflict if
    /// no change is in progress.
    #[pyo3(signature = (*, via=None))]
    fn cancel_move(&self, py: Python<'_>, via: Option<&Bound<'_, PyAny>>) -> PyResult<u64> {
        self.change_topology(py, via, |_| Ok(TopologyChange::Cancel))
    }

    /// Advances virtual time until all ranges have moved and every running member knows that. Raises CheckFailed if
    /// this takes longer than ``within`` seconds. Ctrl-C stops it early and leaves the cluster usable.
    #[pyo3(signature = (within=None), text_signature = "($self, within=60.0)")]
    fn run_until_moved(&self, py: Python<'_>, within: Option<&Bound<'_, PyAny>>) -> PyResult<()> {
        let within = within.map_or(Ok(MOVED_WITHIN), |within| {
            extract_duration("within", within)
        })?;
        self.with_cluster(py, |cluster| {
            let moved = cluster.run_until_moved(within)?;
            moved.map_err(|violation| {
                Failure::Check(Box::new(FailedCheck::from_violation(cluster, &violation)))
            })
        })
    }

    /// Returns the latest topology as a dict with the keys ``epoch``, ``members``, ``moving`` and ``coming``. While
    /// ranges are moving, ``coming`` lists the members of the pending topology; otherwise it is None. Each member is a
    /// dict with the keys ``node``, ``zone`` and ``weight``.
    fn topology<'py>(&self, py: Python<'py>) -> PyResult<Bound<'py, PyDict>> {
        let (epoch, members, pending) = self.with_cluster(py, |cluster| {
            let topology = cluster.topology();
            let pending = topology.coming.as_ref();
            let pending = pending.map(|pending| member_tuples(&pending.members));
            Ok((topology.epoch, member_tuples(&topology.members), pending))
        })?;
        let dict = PyDict::new(py);
        dict.set_item("epoch", epoch)?;
        dict.set_item("members", members_to_dicts(py, members)?)?;
        dict.set_item("moving", pending.is_some())?;
        let pending = pending
            .map(|pending| members_to_dicts(py, pending))
            .transpose()?;
        dict.set_item("coming", pending)?;
        Ok(dict)
    }

    /// The epoch (version number) of the latest topology. A new cluster starts at epoch 1.
    #[getter]
    fn epoch(&self, py: Python<'_>) -> PyResult<u64> {
        self.with_cluster(py, |cluster| Ok(cluster.epoch()))
    }
}
