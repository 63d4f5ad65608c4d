//! The methods that inspect and control the partitions of a leader-based cluster.

use kvorum::blocking;
use pyo3::prelude::*;

use super::Cluster;
use crate::convert::{extract_bytes, parse_name};
use crate::reports::{PyLostWrite, PyPartitionReport};

#[pymethods]
impl Cluster {
    /// The replication mode: 'leaderless', 'raft' or 'primary'.
    #[getter]
    fn mode(&self, py: Python<'_>) -> PyResult<String> {
        self.with_cluster(py, |cluster| Ok(cluster.mode().to_string()))
    }

    /// Returns the leader of the partition that holds ``key``. If several running nodes believe that they lead it, this
    /// is the one with the highest term. If none does, this advances virtual time until one is elected.
    ///
    /// Raises Unavailable if there is no leader after 10 election timeouts, and InvalidArgument in leaderless mode.
    fn leader(&self, py: Python<'_>, key: &Bound<'_, PyAny>) -> PyResult<String> {
        let key = extract_bytes("key", key)?;
        self.with_cluster(py, |cluster| Ok(cluster.leader(key)?.to_string()))
    }

    /// Returns the lowest-numbered running replica of ``key`` that isn't its leader. Waits and raises as leader() does,
    /// and also raises Unavailable if only the leader is running.
    fn follower(&self, py: Python<'_>, key: &Bound<'_, PyAny>) -> PyResult<String> {
        let key = extract_bytes("key", key)?;
        self.with_cluster(py, |cluster| Ok(cluster.follower(key)?.to_string()))
    }

    /// Describes every partition of the keys, in hash order, without advancing time. Raises InvalidArgument in
    /// leaderless mode. To create a network partition, call partition() instead.
    fn partitions(&self, py: Python<'_>) -> PyResult<Vec<PyPartitionReport>> {
        let reports = self.with_cluster(py, |cluster| Ok(cluster.partitions()?))?;
        Ok(reports.into_iter().map(PyPartitionReport).collect())
    }

    /// Describes the partition that holds ``key``, without advancing time. Raises InvalidArgument in leaderless mode.
    fn partition_of(&self, py: Python<'_>, key: &Bound<'_, PyAny>) -> PyResult<PyPartitionReport> {
        let key = extract_bytes("key", key)?;
        let report = self.with_cluster(py, |cluster| Ok(cluster.partition_of(key)?))?;
        Ok(PyPartitionReport(report))
    }

    /// Splits the partition that holds ``key`` in half, and advances virtual time until both halves have leaders.
    /// Returns the name of the new partition, such as "p2.1".
    ///
    /// Raises InvalidArgument unless the mode is 'raft', and Unavailable if the partition has no leader. Raises
    /// Ambiguous if the split hasn't finished after 10 election timeouts, in which case it may still finish.
    fn split(&self, py: Python<'_>, key: &Bound<'_, PyAny>) -> PyResult<String> {
        let key = extract_bytes("key", key)?;
        self.with_cluster(py, |cluster| Ok(cluster.split(key)?))
    }

    /// Hands leadership of the partition that holds ``key`` to the node ``to``, and advances virtual time until that
    /// node leads. A Raft leader hands leadership back to the partition's preferred leader after 10 seconds.
    ///
    /// Raises InvalidArgument if ``to`` has no voting replica of the partition, and Unavailable if it is down or there
    /// is no leader. Raises Ambiguous if it doesn't lead after 10 election timeouts, in which case it still may.
    fn transfer(
        &self,
        py: Python<'_>,
        key: &Bound<'_, PyAny>,
        to: &Bound<'_, PyAny>,
    ) -> PyResult<()> {
        let (key, to) = (extract_bytes("key", key)?, parse_name("to", to)?);
        self.with_cluster(py, |cluster| Ok(cluster.transfer(key, to)?))
    }

    /// Raises CheckFailed if any step of the run violated one of Raft's safety properties, such as election safety or
    /// leader completeness. In the other modes, it raises CheckFailed with `is_unknown` set.
    fn check_raft_safety(&self, py: Python<'_>) -> PyResult<()> {
        self.run_check(py, "raft-safe", blocking::Cluster::raft_safety)
    }

    /// Lists the acknowledged writes that the cluster has lost, oldest first. In primary mode, these are the writes
    /// that a failover discarded, even if their keys were written again later. Raises InvalidArgument in leaderless
    /// mode; check_no_lost_writes() works in every mode.
    fn lost_writes(&self, py: Python<'_>) -> PyResult<Vec<PyLostWrite>> {
        let lost = self.with_cluster(py, |cluster| Ok(cluster.lost_writes()?))?;
        Ok(lost.into_iter().map(PyLostWrite).collect())
    }
}
