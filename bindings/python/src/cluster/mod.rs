//! The Python `Cluster` class, which runs, injects faults into and inspects a simulated cluster. The cluster is behind
//! a mutex, and a thread always releases the GIL before waiting for that mutex.
//!
//! The list of settings in the class's docstring and its `text_signature` are generated from the engine's table of
//! settings by `BLESS=1 cargo test --release -p kvorum --test suite generated_settings`.

mod data_services;
mod faults;
mod keys;
mod leaders;
mod requests;
mod services;
mod topology;

pub use requests::Pending;

use core::time::Duration;
use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, OnceLock, PoisonError};

use kvorum::base::stop::Stop;
use kvorum::blocking::{self, EndedRun, FailedCheck};
use kvorum::check::Verdict;
use kvorum::parts::PARTS;
use kvorum::ring::NodeNames;
use kvorum::script::{Session, replay};
use kvorum::{Error, NodeId};
use pyo3::prelude::*;
use pyo3::types::{PyBytes, PyDict, PyTuple};

use crate::caught::catch_panic;
use crate::convert::{self, extract_bytes, node_names, parse_name};
use crate::errors::{Failure, invalid_argument};
use crate::fork::Generation;
use crate::log;
use crate::parts::{self, GivenParts, RaisedError, reject_reentrant_call};
use crate::ring::PyRing;
use crate::script::Step;
use crate::settings;
use crate::trace::PyTrace;

/// A simulated cluster of nodes "n1", "n2", … with virtual time, a seeded network and in-memory disks. The same seed
/// and the same calls produce an identical run in every language binding.
///
/// Keys and values are bytes, or str encoded as UTF-8. Values are returned as bytes. Times are float seconds of virtual
/// time, and every duration can also be given as a ``datetime.timedelta``. Use the cluster in a ``with`` statement, or
/// call close(). Threads may share a cluster, and their calls run one at a time. A cluster created before a fork is
/// closed in the child process.
///
/// ``mode`` selects the architecture: 'leaderless', 'raft' (a Raft group per partition) or 'primary' (a primary with
/// asynchronous replicas). A setting that doesn't apply to the mode raises InvalidArgument unless it has its default.
///
/// Unless you set it, ``replication`` shrinks to fit a small cluster, as in a script.
///
/// A setting that has no effect, and an event such as a region failover, logs a warning to the "kvorum" logger.
///
/// Six exercises plug in unchanged: ``placement=Ring``, ``resolver=resolve_read``, ``filter=Bloom``,
/// ``versions=version_vector``, ``hints=HintStore`` and ``difference=Merkle``. For other code, see ``kvorum.parts``.
///
/// The cluster takes these settings, whose defaults appear in the signature:
///
/// like         a real store to imitate; other settings override its defaults
/// nodes        number of nodes, named n1 to nN
/// zones        number of zones; nodes are assigned round-robin
/// evenzones    whether a key's replicas are spread evenly over the zones
/// tokens       virtual nodes (tokens) per node on the ring
/// replication  N: the replication factor
/// read         R: replicas that must answer a read, or a consistency level
/// write        W: replicas that must acknowledge a write, or a consistency level
/// conflict     how concurrent writes are resolved
/// ttl          default time to live (TTL) of a value
/// placement    how keys are assigned to nodes
/// sloppy       whether fallback nodes count toward a quorum
/// sloppyreads  whether fallback nodes also count toward a read quorum
/// failfast     whether a request fails at once if too few replicas are known to be up
/// readrepair   how a read repairs a stale replica
/// digests      whether the other replicas in a read send only a digest first
/// hedge        when a slow read is also sent to an extra replica
/// hints        whether hinted handoff stores writes for unreachable replicas
/// hintwindow   how long hints are stored for a node that is down
/// hintfrom     whether the hint window starts with the outage or with each write
/// hintrate     hint replay limit in bytes per second; 0 for no limit
/// repair       interval between a node's anti-entropy rounds
/// repairrate   anti-entropy limit in bytes per second; 0 for no limit
/// purge        when tombstones are purged
/// purgeevery   interval between tombstone purges
/// grace        minimum age of a tombstone before it can be purged
/// detector     which failure detector to use
/// gossip       interval between failure detector rounds
/// health       whether a node that is itself slow waits longer to suspect others
/// memtable     memtable size in bytes before a flush to an SSTable
/// rate         requests per second that a node admits; 0 for no limit
/// burst        requests admitted in a burst before the rate limit applies
/// timeout      request timeout
/// delay_min    minimum network delay of a message, in seconds
/// delay_max    maximum network delay of a message, in seconds
/// loss         fraction of messages that are lost
/// duplicate    fraction of messages that are delivered twice
/// reorder      fraction of messages that are delivered out of order
/// seed         seed for all random choices
/// mutant       a deliberate bug to turn on
/// mode         how keys are replicated
/// partitions   initial number of partitions, each with its own leader
/// heartbeat    interval between a leader's heartbeats
/// election     minimum time without a leader before an election
/// backlog      applied log entries that a replica keeps
/// prevote      whether a Raft candidate first checks that it could win
/// checkquorum  whether a Raft leader steps down without a majority
/// leasereads   whether a Raft leader with a lease reads without a round trip
/// splitsize    size in bytes at which a partition splits; 0 for never
/// splitrate    requests per second at which a partition splits; 0 for never
/// wait         replicas that a primary waits for before it acknowledges
/// minreplicas  connected replicas that a primary needs to accept writes
/// regions      number of regions; zones are assigned round-robin
/// regiondelay  extra one-way delay between regions
/// failover     how long a region is down before the others take over
/// wal          whether writes go to a write-ahead log
/// fsync        interval between fsyncs; 0 to fsync before each acknowledgment
/// sstables     whether a full memtable is flushed to disk
/// compaction   how SSTables are merged; can also be a custom component
/// bloom        whether SSTables have Bloom filters
/// tombstones   whether replicas remember deletes
/// zoneaware    whether replicas are spread over zones
/// memory       memory per node in bytes; 0 for no limit
/// eviction     which keys a node evicts when its memory is full; can also be a custom component
/// resolver     your code that decides which reply a read returns, and which replicas it repairs
/// filter       your code that decides which SSTables may contain a key
/// versions     your code that decides which versions are concurrent, and which were overwritten
/// clock        your code that decides the timestamps that last-write-wins compares
/// difference   your code that decides which leaves of two Merkle trees differ
/// node         your code that decides the entire behavior of a node
#[pyclass(frozen, module = "kvorum", name = "Cluster")]
pub struct Cluster {
    /// The running cluster's script session, or `None` after `close` or a panic.
    state: Mutex<Option<Box<Session>>>,
    /// The configuration, journal and trace of the run, kept after the cluster is closed.
    ended: OnceLock<EndedRun>,
    generation: Generation,
    parts: GivenParts,
    raised: RaisedError,
    stop: Stop,
}

impl Cluster {
    /// Runs `work` on the cluster with the GIL released, and then logs the engine's notices. If `work` panics, the
    /// cluster is closed.
    pub fn with_cluster<T: Send>(
        &self,
        py: Python<'_>,
        work: impl FnOnce(&mut blocking::Cluster) -> Result<T, Failure> + Send,
    ) -> PyResult<T> {
        self.with_session(py, |session| work(session.cluster_mut()?))
    }

    fn with_session<T: Send>(
        &self,
        py: Python<'_>,
        work: impl FnOnce(&mut Session) -> Result<T, Failure> + Send,
    ) -> PyResult<T> {
        if self.generation != Generation::current() {
            return Err(Failure::Forked.into());
        }
        reject_reentrant_call()?;
        let mut notices = Vec::new();
        let outcome = py.detach(|| {
            let mut state = self.lock();
            let session = state.as_deref_mut().ok_or(Error::Closed)?;
            let outcome = catch_panic(|| work(session));
            if let Err(Failure::Panic(_)) = outcome {
                Self::discard(state.take());
                return outcome;
            }
            let world = session.cluster_mut()?.world_mut();
            notices = world.take_notices();
            // Check whether a user-supplied component failed. The call may not have noticed if the failure happened in
            // its last event, or if no virtual time passed.
            world.check_not_stopped()?;
            outcome
        });
        let outcome = outcome.map_err(|failure| self.raised.to_exception(py, failure));
        log::warn(py, notices)?;
        outcome
    }

    /// Runs the check with this name, and logs what it skipped.
    fn run_check(
        &self,
        py: Python<'_>,
        name: &str,
        check: fn(&blocking::Cluster) -> Verdict,
    ) -> PyResult<()> {
        let note = self.with_cluster(py, |cluster| {
            check(cluster).map_err(|violation| {
                Failure::Check(Box::new(FailedCheck::from_violation(cluster, &violation)))
            })?;
            Ok(cluster.skipped_note(name.parse()?))
        })?;
        log::warn(py, note.map(|note| format!("{name}: ok, but {note}")))
    }

    fn lock(&self) -> MutexGuard<'_, Option<Box<Session>>> {
        // Panics are caught while the lock is held, so even a poisoned mutex holds either a consistent cluster or
        // `None`.
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn discard(cluster: Option<Box<Session>>) {
        // Dropping an inconsistent cluster may panic again. Ignore that panic, since the cluster is being discarded.
        drop(catch_panic(|| {
            drop(cluster);
            Ok(())
        }));
    }

    fn was_created_before_fork(&self) -> bool {
        self.generation != Generation::current()
    }
}

impl Drop for Cluster {
    fn drop(&mut self) {
        let cluster = self
            .state
            .get_mut()
            .unwrap_or_else(PoisonError::into_inner)
            .take();
        if self.was_created_before_fork() {
            // This is a forked child. A thread that no longer exists may have been modifying the cluster, so leak the
            // cluster instead of dropping it.
            core::mem::forget(cluster);
        } else {
            Self::discard(cluster);
        }
    }
}

#[pymethods]
impl Cluster {
    #[new]
    #[pyo3(
        signature = (nodes=None, **settings),
        text_signature = "(nodes=5, *, seed=0, like=None, zones=1, evenzones=True, tokens=16, replication=3, read='quorum', \
            write='quorum', conflict='siblings', ttl=None, placement='ring', sloppy=False, sloppyreads=True, \
            failfast=False, readrepair='async', digests=True, hedge='p99', hints=True, hintwindow=10800.0, \
            hintfrom='outage', hintrate=1048576, repair=1.0, repairrate=0, purge='safe', purgeevery=60.0, \
            grace=60.0, detector='swim', gossip=1.0, health=True, memtable=262144, rate=0, burst=100, \
            timeout=0.5, delay_min=0.001, delay_max=0.005, loss=0.0, duplicate=0.0, reorder=0.0, mutant=None, \
            mode='leaderless', partitions=4, heartbeat=0.1, election=0.5, backlog=1000, prevote=True, \
            checkquorum=True, leasereads=False, splitsize=67108864, splitrate=0, wait=0, minreplicas=0, \
            regions=1, regiondelay=0.025, failover=10.0, wal=True, fsync=0.0, sstables=True, compaction=None, \
            bloom=True, tombstones=True, zoneaware=True, memory=0, eviction=None, resolver=None, filter=None, \
            versions=None, clock=None, difference=None, node=None)"
    )]
    fn new(
        py: Python<'_>,
        nodes: Option<&Bound<'_, PyAny>>,
        settings: Option<&Bound<'_, PyDict>>,
    ) -> PyResult<Self> {
        let (config, given) = settings::build_config(nodes, settings)?;
        let raised = RaisedError::default();
        let stop = raised.stop_signal();
        let own = parts::wrap_custom_parts(py, &given, &stop, &raised)?;
        let mut notices = Vec::new();
        let cluster = py.detach(|| {
            catch_panic(|| {
                let mut cluster = blocking::Cluster::with_parts(config, own, stop.clone())?;
                cluster.world().check_not_stopped()?;
                cluster.keep_journal();
                notices = cluster.world_mut().take_notices();
                Ok(Box::new(Session::on(cluster)))
            })
        });
        let cluster = Self {
            state: Mutex::new(Some(
                cluster.map_err(|failure| raised.to_exception(py, failure))?,
            )),
            ended: OnceLock::new(),
            generation: Generation::current(),
            parts: given,
            raised,
            stop,
        };
        log::warn(py, notices)?;
        Ok(cluster)
    }

    /// Advances virtual time by ``seconds``. Ctrl-C stops it early and leaves the cluster usable.
    fn run_for(&self, py: Python<'_>, seconds: &Bound<'_, PyAny>) -> PyResult<()> {
        let span = convert::extract_duration("seconds", seconds)?;
        self.with_cluster(py, |cluster| Ok(cluster.run_for(span)?))
    }

    /// Runs until no request and no message is in flight.
    fn settle(&self, py: Python<'_>) -> PyResult<()> {
        self.with_cluster(py, |cluster| Ok(cluster.settle()?))
    }

    /// Adds a note to the trace. The note appears in the space-time diagram.
    fn note(&self, py: Python<'_>, text: &str) -> PyResult<()> {
        self.with_cluster(py, |cluster| {
            cluster.note(text);
            Ok(())
        })
    }

    /// Returns the replicas of a key, primary first.
    #[pyo3(signature = (key, *, table=None))]
    fn owners(
        &self,
        py: Python<'_>,
        key: &Bound<'_, PyAny>,
        table: Option<&str>,
    ) -> PyResult<Vec<String>> {
        let key = extract_bytes("key", key)?;
        self.with_cluster(py, |cluster| {
            Ok(node_names(&cluster.owners_in(key, table)?))
        })
    }

    /// Returns the values that one node stores for a key, read directly from that node without a quorum.
    #[pyo3(signature = (node, key, *, table=None))]
    fn peek<'py>(
        &self,
        py: Python<'py>,
        node: &Bound<'py, PyAny>,
        key: &Bound<'py, PyAny>,
        table: Option<&str>,
    ) -> PyResult<Vec<Bound<'py, PyBytes>>> {
        let (node, key) = (parse_name("node", node)?, extract_bytes("key", key)?);
        let values = self.with_cluster(py, |cluster| Ok(cluster.peek_in(node, key, table)?))?;
        Ok(values.iter().map(|value| PyBytes::new(py, value)).collect())
    }

    /// Whether a node is running.
    fn is_up(&self, py: Python<'_>, node: &Bound<'_, PyAny>) -> PyResult<bool> {
        let node: NodeId = parse_name("node", node)?;
        self.with_cluster(py, |cluster| {
            if cluster.world().all_nodes().contains(&node) {
                Ok(cluster.is_up(node))
            } else {
                Err(Error::invalid(format!("the cluster has no node {node}")).into())
            }
        })
    }

    /// Returns the counters of all running nodes, summed by name: reads, writes, timeouts, hints_stored, read_repairs,
    /// repair_bytes, ... A node's counters reset when it restarts.
    fn stats(&self, py: Python<'_>) -> PyResult<BTreeMap<&'static str, u64>> {
        self.with_cluster(py, |cluster| Ok(cluster.stats().total.named().collect()))
    }

    /// Raises CheckFailed unless all replicas of every key hold the same versions, no hints are pending, and every node
    /// that lost its disk has recovered its data.
    fn check_converged(&self, py: Python<'_>) -> PyResult<()> {
        self.run_check(py, "converged", blocking::Cluster::check_converged)
    }

    /// Raises CheckFailed unless every acknowledged write is still stored, or was overwritten by a write
    /// that had seen it.
    fn check_no_lost_writes(&self, py: Python<'_>) -> PyResult<()> {
        self.run_check(
            py,
            "no-lost-writes",
            blocking::Cluster::check_no_lost_writes,
        )
    }

    /// Raises CheckFailed unless the history of every key that holds plain values is linearizable.
    fn check_linearizable(&self, py: Python<'_>) -> PyResult<()> {
        self.run_check(py, "linearizable", blocking::Cluster::check_linearizable)
    }

    /// Raises CheckFailed if an overwritten value reappeared, or if a strict quorum read missed a write that was
    /// acknowledged before the read began.
    fn check_causal(&self, py: Python<'_>) -> PyResult<()> {
        self.run_check(py, "causal", blocking::Cluster::check_causal)
    }

    /// Raises CheckFailed if a deleted value reappeared.
    fn check_no_resurrection(&self, py: Python<'_>) -> PyResult<()> {
        self.run_check(
            py,
            "no-resurrection",
            blocking::Cluster::check_no_resurrection,
        )
    }

    /// Lists what a check would skip if it ran now, such as the results of scans. ``check`` is the check's
    /// name in a script, such as "linearizable". A check that passes but skips something also logs a warning
    /// to the "kvorum" logger.
    fn skipped(&self, py: Python<'_>, check: &str) -> PyResult<Vec<String>> {
        self.with_cluster(py, |cluster| Ok(cluster.skipped(check.parse()?)))
    }

    /// Raises CheckFailed if two nodes ever had different topologies for the same epoch.
    fn check_topology(&self, py: Python<'_>) -> PyResult<()> {
        self.run_check(py, "topology", blocking::Cluster::check_topology)
    }

    /// The names of the nodes, starting with "n1".
    #[getter]
    fn nodes(&self, py: Python<'_>) -> PyResult<Vec<String>> {
        self.with_cluster(py, |cluster| Ok(node_names(&cluster.nodes())))
    }

    /// Virtual seconds since the cluster started.
    #[getter]
    fn now(&self, py: Python<'_>) -> PyResult<f64> {
        let now = self.with_cluster(py, |cluster| Ok(cluster.now()))?;
        Ok(Duration::from_nanos(now.0).as_secs_f64())
    }

    /// The cluster's settings, as a dict keyed by setting name.
    #[getter]
    fn config<'py>(&self, py: Python<'py>) -> PyResult<Bound<'py, PyDict>> {
        let config = self.with_cluster(py, |cluster| Ok(cluster.config().clone()))?;
        let settings = settings::config_to_dict(py, &config)?;
        for part in PARTS
            .iter()
            .filter(|part| !settings.contains(part.name).unwrap_or(true))
        {
            settings.set_item(part.name, py.None())?;
        }
        for (name, part) in &self.parts {
            settings.set_item(name, part)?;
        }
        Ok(settings)
    }

    /// Runs any single line of a scenario script on this cluster, for example ``script("clock n2 +30s")``. Returns the
    /// Step, which is falsy if the expectation after ``->`` or ``expect`` did not hold.
    fn script(&self, py: Python<'_>, line: &str) -> PyResult<Step> {
        if line.trim().contains('\n') {
            return Err(invalid_argument(
                "script() runs one line at a time; run_script() takes a whole script",
            ));
        }
        let step =
            self.with_session(py, |session| Ok(session.execute_typed("<line>", 1, line)?))?;
        let typed = step.ok_or_else(|| invalid_argument("this line has no command"))?;
        // The session has already moved the engine's notices into the step.
        log::warn(py, typed.notices)?;
        Ok(Step::from(&typed.step))
    }

    /// Returns a scenario script that reproduces this run on a new cluster. Also works after close(). The script does
    /// not include custom components.
    fn to_script(&self, py: Python<'_>) -> PyResult<String> {
        if let Some(ended) = self.ended.get() {
            return Ok(py.detach(|| replay(&ended.config, &ended.journal)));
        }
        self.with_cluster(py, |cluster| {
            Ok(replay(cluster.config(), cluster.journal()))
        })
    }

    /// Returns a Player that replays the script from ``to_script()``. Also works after close().
    fn play(&self, py: Python<'_>) -> PyResult<crate::player::Player> {
        crate::player::Player::new(&self.to_script(py)?)
    }

    /// A copy of the trace of all events so far. Also available after close().
    #[getter]
    fn trace(&self, py: Python<'_>) -> PyResult<PyTrace> {
        if let Some(ended) = self.ended.get() {
            let trace = py.detach(|| Arc::new(ended.trace.clone()));
            return Ok(PyTrace { trace });
        }
        let trace = self.with_cluster(py, |cluster| Ok(Arc::new(cluster.trace().clone())))?;
        Ok(PyTrace { trace })
    }

    /// The hash ring that places the keys. Raises InvalidArgument if the cluster's ``placement`` does not use a ring.
    #[getter]
    fn ring(&self, py: Python<'_>) -> PyResult<PyRing> {
        let ring = self.with_cluster(py, |cluster| {
            let placement = cluster.placement();
            let none = || {
                Error::invalid(format!(
                    "this cluster places keys by {}, and only the built-in ring can be shown; use owners(key) to see a key's replicas",
                    placement.name()
                ))
            };
            Ok(Arc::new(placement.as_ring().ok_or_else(none)?.clone()))
        })?;
        Ok(PyRing {
            ring,
            names: NodeNames::default(),
        })
    }

    /// Whether the cluster is closed.
    #[getter]
    fn closed(&self, py: Python<'_>) -> bool {
        self.was_created_before_fork() || py.detach(|| self.lock().is_none())
    }

    /// Shuts the cluster down. Later operations on it raise Closed. Closing it again has no effect.
    fn close(&self, py: Python<'_>) {
        if !self.was_created_before_fork() {
            // Stop any call that is running on another thread, so that it releases the lock.
            self.stop.stop();
            py.detach(|| {
                let session = self.lock().take();
                // Catch panics here: a cluster that already panicked is inconsistent and may panic again.
                let ended = catch_panic(|| {
                    let cluster = session.map(|session| session.into_cluster()).transpose()?;
                    Ok(cluster.map(blocking::Cluster::into_run))
                });
                if let Ok(Some(ended)) = ended {
                    // If two threads close the cluster concurrently, the first result is kept.
                    let _ = self.ended.set(ended);
                }
            });
        }
    }

    fn __enter__<'py>(slf: Bound<'py, Self>) -> PyResult<Bound<'py, Self>> {
        slf.get().with_cluster(slf.py(), |_| Ok(()))?;
        Ok(slf)
    }

    #[pyo3(signature = (*_exception))]
    fn __exit__(&self, py: Python<'_>, _exception: &Bound<'_, PyTuple>) {
        self.close(py);
    }

    fn __repr__(&self, py: Python<'_>) -> String {
        match self.with_cluster(py, |cluster| {
            Ok((cluster.nodes().len(), cluster.config().seed))
        }) {
            Ok((nodes, seed)) => format!("<kvorum.Cluster of {nodes} nodes, seed {seed}>"),
            Err(_) => "<kvorum.Cluster, closed>".to_owned(),
        }
    }
}
