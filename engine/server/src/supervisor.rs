//! Starts one process per node, and restarts any process that exits.
//!
//! ```text
//!  Down --restart delay passed--> Starting --PID file appears--> Serving
//!    ^-------------------------------'------- process exited -------'
//! ```

use core::time::Duration;
use std::collections::{BTreeMap, BTreeSet};
use std::fs::{self, File};
use std::io;
use std::pin::pin;
use std::process::{Child, Command, ExitStatus, Stdio};
use std::time::Instant;

use kvorum::{Error, NodeId, Result};

use crate::cluster::{ClusterFolder, LivePlan};
use crate::driver::CANNOT_OPEN_STORE;
use crate::limits::LOG_BYTES_MAX;
use crate::process::{build_tokio_runtime, watch_stdin_close};

const LOOK_EVERY: Duration = Duration::from_millis(25);
/// The delay before retrying a failed start. It doubles after each further failure.
const RETRY_MIN: Duration = Duration::from_secs(1);
const RETRY_MAX: Duration = Duration::from_secs(30);
/// How long the nodes get to shut down cleanly before they are killed.
const END_WITHIN: Duration = Duration::from_secs(5);
/// How long a starting Raft cluster that seems to have lost its majority gets to prove otherwise.
const LOST_MAJORITY_WAIT: Duration = Duration::from_secs(3);

/// An event that the supervisor reports to its caller.
#[derive(Debug)]
pub enum ProcessNews {
    /// The cluster has started: every node serves, except for a minority whose stores can't be opened.
    AllServe,
    /// A node exited for the given reason, and restarts after the given delay. The delay is `None` if an injected fault
    /// keeps the node down.
    Ended(NodeId, String, Option<Duration>),
    /// A node has restarted and is serving again.
    Back(NodeId),
}

#[derive(Debug)]
enum ProcessPhase {
    Down { until: Instant },
    Starting(Child),
    Serving(Child),
}

#[derive(Debug)]
struct NodeProcess {
    id: NodeId,
    phase: ProcessPhase,
    retry_after: Duration,
}

/// Manages the node processes of a cluster. Dropping the supervisor stops them.
#[derive(Debug)]
pub struct Supervisor {
    folder: ClusterFolder,
    plan: LivePlan,
    restart_after: Duration,
    processes: Vec<NodeProcess>,
    stops_on_eof: bool,
    _lock: File,
}

impl Supervisor {
    /// Locks the data directory, and creates a cluster in it if there is none.
    ///
    /// # Errors
    /// Returns [`Error::InvalidArgument`] for invalid settings, and [`Error::Io`] if the directory can't be accessed or
    /// locked.
    pub fn claim(
        folder: ClusterFolder,
        settings: BTreeMap<String, String>,
        restart_after: Duration,
    ) -> Result<Self> {
        let (plan, lock) = folder.open_or_create(settings)?;
        Ok(Self {
            processes: plan.nodes().map(NodeProcess::new).collect(),
            folder,
            plan,
            restart_after,
            stops_on_eof: false,
            _lock: lock,
        })
    }

    /// Returns the cluster's configuration.
    #[must_use]
    pub fn plan(&self) -> &LivePlan {
        &self.plan
    }

    /// Makes [`run`](Self::run) also return when this process's standard input is closed.
    pub fn stop_on_eof(&mut self) {
        self.stops_on_eof = true;
    }

    /// Keeps the nodes running until Ctrl-C or SIGTERM. `command` builds the command that calls
    /// [`run_node`](crate::process::run_node) in a child process.
    ///
    /// # Errors
    /// Returns [`Error::Io`] if a node fails its first start. A node that can't open its store is tolerated, as long as
    /// a majority of the nodes can open theirs. Also fails if a Raft cluster has lost the data of too many nodes.
    pub fn run(
        mut self,
        command: &dyn Fn(NodeId) -> Command,
        tell: &mut dyn FnMut(ProcessNews),
    ) -> Result<()> {
        let mut eof = self.stops_on_eof.then(watch_stdin_close).transpose()?;
        build_tokio_runtime()?.block_on(async {
            let mut asked_to_end = pin!(wait_for_shutdown_signal());
            let (mut has_served, mut kept_down) = (false, BTreeSet::new());
            let (mut damaged, mut settled_at) = (BTreeMap::new(), None);
            loop {
                tokio::select! {
                    biased;
                    asked = &mut asked_to_end => {
                        return asked.map_err(|why| Error::io(format!("cannot listen for signals: {why}")));
                    }
                    () = tokio::time::sleep(LOOK_EVERY) => {}
                }
                if eof.as_mut().is_some_and(|eof| eof.try_recv().is_ok()) {
                    return Ok(());
                }
                self.reconcile_members();
                if let Ok(faults) = self.folder.faults(&self.plan) {
                    kept_down = faults.down;
                }
                for process in &mut self.processes {
                    let event = match kept_down.contains(&process.id) {
                        true => process.ensure_stopped(&self.folder),
                        false => process.ensure_running(&self.folder, command, self.restart_after),
                    };
                    match event {
                        Some(event) if has_served => tell(event),
                        Some(ProcessNews::Ended(id, why, Some(pause))) => {
                            let is_damaged = why.starts_with(CANNOT_OPEN_STORE);
                            let failure = Error::io(format!("{id} failed to start: {why}"));
                            damaged.insert(id, ProcessNews::Ended(id, why, Some(pause)));
                            if !is_damaged || 2 * damaged.len() >= self.plan.nodes().count() {
                                return Err(failure);
                            }
                        }
                        Some(ProcessNews::Back(id)) => drop(damaged.remove(&id)),
                        _ => {}
                    }
                }
                let is_settled = |process: &NodeProcess| {
                    matches!(process.phase, ProcessPhase::Serving(_)) || damaged.contains_key(&process.id)
                };
                if !has_served && self.processes.iter().all(is_settled) {
                    if let Some(lost) = self.folder.describe_lost_majority(&self.plan) {
                        match settled_at.get_or_insert_with(Instant::now).elapsed() < LOST_MAJORITY_WAIT {
                            true => continue,
                            false => return Err(Error::io(lost)),
                        }
                    }
                    has_served = true;
                    core::mem::take(&mut damaged).into_values().for_each(&mut *tell);
                    tell(ProcessNews::AllServe);
                }
            }
        })
    }

    /// Starts managing the nodes that `kvorum node` has added, and kills those that it has removed.
    fn reconcile_members(&mut self) {
        let Some(Ok(plan)) = self.plan.is_raft().then(|| self.folder.plan()) else {
            return;
        };
        for mut removed in self
            .processes
            .extract_if(.., |process| !plan.has(process.id))
        {
            removed.ensure_stopped(&self.folder);
        }
        let added = plan.nodes().filter(|node| !self.plan.has(*node));
        self.processes.extend(added.map(NodeProcess::new));
        self.plan = plan;
    }
}

impl Drop for Supervisor {
    fn drop(&mut self) {
        for child in self.processes.iter_mut().filter_map(NodeProcess::child) {
            child.stdin = None;
        }
        let until = Instant::now() + END_WITHIN;
        for process in &mut self.processes {
            let runs = |child: &mut Child| matches!(child.try_wait(), Ok(None));
            while process.child().is_some_and(runs) && Instant::now() < until {
                std::thread::sleep(LOOK_EVERY);
            }
            process.ensure_stopped(&self.folder);
        }
    }
}

impl NodeProcess {
    fn new(id: NodeId) -> Self {
        Self {
            id,
            phase: ProcessPhase::Down {
                until: Instant::now(),
            },
            retry_after: RETRY_MIN,
        }
    }

    fn child(&mut self) -> Option<&mut Child> {
        match &mut self.phase {
            ProcessPhase::Down { .. } => None,
            ProcessPhase::Starting(child) | ProcessPhase::Serving(child) => Some(child),
        }
    }

    fn ensure_stopped(&mut self, folder: &ClusterFolder) -> Option<ProcessNews> {
        let child = self.child()?;
        let status = child.kill().and_then(|()| child.wait()).ok()?;
        folder.remove_pid_file(self.id);
        self.phase = ProcessPhase::Down {
            until: Instant::now(),
        };
        Some(ProcessNews::Ended(self.id, status.to_string(), None))
    }

    fn ensure_running(
        &mut self,
        folder: &ClusterFolder,
        command: &dyn Fn(NodeId) -> Command,
        restart_after: Duration,
    ) -> Option<ProcessNews> {
        let (id, now) = (self.id, Instant::now());
        rotate_log_if_large(folder, id);
        let status = self
            .child()
            .and_then(|child| child.try_wait().ok().flatten());
        let before = core::mem::replace(&mut self.phase, ProcessPhase::Down { until: now });
        let (why, pause) = match (before, status) {
            (ProcessPhase::Serving(_), Some(status)) => {
                (exit_reason(folder, id, status), restart_after)
            }
            (_, Some(status)) => (exit_reason(folder, id, status), self.next_restart_delay()),
            (ProcessPhase::Down { until }, None) if until <= now => {
                match spawn_node_process(folder, id, command(id)) {
                    Err(why) => (why.to_string(), self.next_restart_delay()),
                    Ok(child) => {
                        self.phase = ProcessPhase::Starting(child);
                        return None;
                    }
                }
            }
            (ProcessPhase::Starting(child), None) if folder.pid(id).is_some() => {
                (self.phase, self.retry_after) = (ProcessPhase::Serving(child), RETRY_MIN);
                return Some(ProcessNews::Back(id));
            }
            (same, None) => {
                self.phase = same;
                return None;
            }
        };
        folder.remove_pid_file(id);
        self.phase = ProcessPhase::Down { until: now + pause };
        Some(ProcessNews::Ended(id, why, Some(pause)))
    }

    fn next_restart_delay(&mut self) -> Duration {
        let next = (2 * self.retry_after).min(RETRY_MAX);
        core::mem::replace(&mut self.retry_after, next)
    }
}

fn spawn_node_process(
    folder: &ClusterFolder,
    id: NodeId,
    mut command: Command,
) -> io::Result<Child> {
    folder.remove_pid_file(id);
    let log = File::options()
        .create(true)
        .append(true)
        .open(folder.log(id))?;
    // Use a separate process group, so that Ctrl-C reaches only the supervisor, which then stops the nodes cleanly.
    #[cfg(unix)]
    std::os::unix::process::CommandExt::process_group(&mut command, 0);
    command
        .stdin(Stdio::piped())
        .stdout(Stdio::null())
        .stderr(log)
        .spawn()
}

/// Returns the reason for a node's exit: the error on the last line of its log if it exited on its own, and otherwise
/// its exit status.
fn exit_reason(folder: &ClusterFolder, id: NodeId, status: ExitStatus) -> String {
    let log = fs::read_to_string(folder.log(id)).unwrap_or_default();
    let said = log
        .lines()
        .last()
        .and_then(|line| line.strip_prefix("error: "));
    status
        .code()
        .and(said)
        .map_or_else(|| status.to_string(), str::to_owned)
}

fn rotate_log_if_large(folder: &ClusterFolder, id: NodeId) {
    let log = folder.log(id);
    if fs::metadata(&log).is_ok_and(|log| log.len() > LOG_BYTES_MAX) {
        // Ignore errors, because the next poll tries the rotation again.
        drop(fs::copy(&log, log.with_extension("log.old")));
        drop(File::create(&log));
    }
}

#[cfg(unix)]
async fn wait_for_shutdown_signal() -> io::Result<()> {
    use tokio::signal::unix::{SignalKind, signal};

    let mut terminated = signal(SignalKind::terminate())?;
    tokio::select! {
        pressed = tokio::signal::ctrl_c() => pressed,
        _ = terminated.recv() => Ok(()),
    }
}

#[cfg(not(unix))]
async fn wait_for_shutdown_signal() -> io::Result<()> {
    tokio::signal::ctrl_c().await
}
