//! One live node: it passes events to the learner's process, one at a time, and executes their effects in order.

use core::fmt::Display;
use core::time::Duration;
use std::collections::BTreeMap;
use std::hash::{BuildHasher as _, RandomState};
use std::io::{self, Write as _};
use std::net::TcpListener;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::mpsc::{Receiver, SyncSender, sync_channel};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::thread;
use std::time::Instant;

use kvorum::NodeId;
use kvorum_project::process::{NodeProcess, Program};
use kvorum_project::protocol::{Effect, Event, StateReport};
use kvorum_server::cluster::{ClusterFolder, LivePlan};
use serde_json::Value;

use super::commands::accept_connections;
use super::files::{NodeFiles, write_json_atomically};
use super::folder::{ProjectCluster, node_id_from_index};
use super::gateway::ClientSession;
use super::limits::{INBOX_EVENTS_MAX, TIMERS_MAX};
use super::peers::{LinkFaults, PeerLink};
use crate::args::ProjectNodeArgs;
use crate::exit::{Exit, Stop};
use crate::live::to_cli_error;

enum HostInput {
    Message { src: String, body: Value },
    Stop,
}

/// The state that a node's threads share.
pub(super) struct LiveHost {
    pub folder: ClusterFolder,
    pub plan: LivePlan,
    pub cluster: ProjectCluster,
    /// This node's index in the layout.
    pub node: usize,
    pub faults: Mutex<LinkFaults>,
    /// The Raft state, once the program has reported it.
    pub state: Mutex<Option<StateReport>>,
    /// The sessions that no request is using. There is at most one per connection.
    pub idle_sessions: Mutex<Vec<ClientSession>>,
    pub fsyncs: AtomicU64,
    inbox: SyncSender<HostInput>,
    /// The attempts that wait for a reply, by client and `msg_id`. Each connection has at most one.
    waiting: Mutex<BTreeMap<(String, u64), SyncSender<Value>>>,
}

impl LiveHost {
    pub(super) fn id(&self) -> NodeId {
        node_id_from_index(self.node)
    }

    /// Queues a message for the learner's program. It blocks while the queue is full.
    pub(super) fn enqueue_message(&self, src: &str, body: Value) {
        // This fails only while the process is exiting.
        drop(self.inbox.send(HostInput::Message {
            src: src.to_owned(),
            body,
        }));
    }

    /// Delivers a client's request, and returns the reply if it comes within `timeout`.
    pub(super) fn deliver_and_await_reply(
        &self,
        client: &str,
        body: Value,
        timeout: Duration,
    ) -> Option<Value> {
        let key = (client.to_owned(), body["msg_id"].as_u64()?);
        let (sender, receiver) = sync_channel(1);
        lock(&self.waiting).insert(key.clone(), sender);
        self.enqueue_message(client, body);
        let reply = receiver.recv_timeout(timeout).ok();
        lock(&self.waiting).remove(&key);
        reply
    }

    pub(super) fn reload_faults(&self) -> kvorum::Result<()> {
        let mut faults = lock(&self.faults);
        *faults = LinkFaults::new(self.folder.faults(&self.plan)?, self.id());
        Ok(())
    }
}

/// Runs one node until the supervisor closes its standard input.
pub(crate) fn run_node(args: &ProjectNodeArgs) -> Result<Exit, Stop> {
    let folder = ClusterFolder(args.data.clone());
    let unknown = || {
        Stop::Usage("there is no such node; start a cluster with `kvorum project serve`".to_owned())
    };
    let cluster = ProjectCluster::read(&folder)?.ok_or_else(unknown)?;
    let (inbox, inputs) = sync_channel(INBOX_EVENTS_MAX);
    let host = Arc::new(LiveHost {
        plan: folder.plan().map_err(to_cli_error)?,
        node: cluster.layout.find_node(&args.node).ok_or_else(unknown)?,
        folder,
        cluster,
        faults: Mutex::default(),
        state: Mutex::default(),
        idle_sessions: Mutex::default(),
        fsyncs: AtomicU64::new(0),
        inbox,
        waiting: Mutex::default(),
    });
    let program = Program::new(args.program.clone(), args.workdir.clone());
    let ended =
        HostDriver::start(&host, &program).and_then(|mut driver| driver.run_event_loop(&inputs));
    drop(std::fs::remove_file(host.folder.pid_file(host.id())));
    ended.map(|()| Exit::Done).map_err(|error| {
        // The supervisor reports only the last line of the log.
        let text = error.to_string();
        drop(writeln!(io::stderr(), "{text}"));
        let summary = text.lines().next().unwrap_or_default();
        let summary = summary.split(". ").next().unwrap_or(summary);
        Stop::Environment(format!(
            "{summary}; see {}",
            host.folder.log(host.id()).display()
        ))
    })
}

struct HostDriver<'a> {
    host: &'a LiveHost,
    process: NodeProcess,
    files: NodeFiles,
    links: Vec<PeerLink>,
    started: Instant,
    /// The deadline of each timer, in milliseconds since `started`.
    timers: BTreeMap<String, u64>,
}

impl<'a> HostDriver<'a> {
    fn start(host: &'a Arc<LiveHost>, program: &Program) -> io::Result<Self> {
        let address = host.plan.address(host.id());
        let listener = TcpListener::bind(address).map_err(|why| {
            io::Error::other(format!(
                "cannot listen on {address}: {why}; choose other ports with --port"
            ))
        })?;
        let links = host.plan.nodes().map(|peer| PeerLink::start(host, peer));
        let mut driver = Self {
            host,
            process: NodeProcess::spawn(program).map_err(io::Error::other)?,
            files: NodeFiles(host.folder.store(host.id())),
            links: links.collect::<io::Result<_>>()?,
            started: Instant::now(),
            timers: BTreeMap::new(),
        };
        driver.log(format_args!("{} starts on {address}", host.id()));
        let init = Event::init(
            &host.cluster.layout,
            host.node,
            0,
            random_number(),
            &driver.files.recover_contents()?,
        );
        let effects = driver
            .process
            .deliver_event(&init)
            .map_err(io::Error::other)?;
        // `kvorum fault` notifies only the nodes that have a PID file, so the faults are read after it exists.
        write_json_atomically(&host.folder.pid_file(host.id()), &std::process::id())?;
        host.reload_faults().map_err(io::Error::other)?;
        effects
            .into_iter()
            .try_for_each(|effect| driver.execute_effect(effect))?;
        let (shared, inbox) = (Arc::clone(host), host.inbox.clone());
        thread::Builder::new().spawn(move || accept_connections(&listener, &shared))?;
        thread::Builder::new().spawn(move || {
            drop(io::copy(&mut io::stdin(), &mut io::sink()));
            drop(inbox.send(HostInput::Stop));
        })?;
        Ok(driver)
    }

    /// Alternates between messages and timers, so that neither can starve the other.
    fn run_event_loop(&mut self, inputs: &Receiver<HostInput>) -> io::Result<()> {
        loop {
            let wait = self.timers.values().min().map_or(Duration::MAX, |due_ms| {
                Duration::from_millis(due_ms.saturating_sub(self.now_ms()))
            });
            match inputs.recv_timeout(wait) {
                Ok(HostInput::Stop) => return Ok(()),
                Ok(HostInput::Message { src, body }) => {
                    self.handle_event(&Event::message(&src, self.host.node, self.now_ms(), body))?;
                }
                Err(_) => {}
            }
            let next = self.timers.iter().min_by_key(|(_, due_ms)| **due_ms);
            if let Some((name, _)) = next.filter(|(_, due_ms)| **due_ms <= self.now_ms()) {
                let name = name.clone();
                self.timers.remove(&name);
                self.handle_event(&Event::timer(self.host.node, self.now_ms(), &name))?;
            }
        }
    }

    /// Any error ends the node, so nothing is acknowledged after a failed write or fsync.
    fn handle_event(&mut self, event: &Event) -> io::Result<()> {
        let effects = self
            .process
            .deliver_event(event)
            .map_err(io::Error::other)?;
        effects
            .into_iter()
            .try_for_each(|effect| self.execute_effect(effect))
    }

    fn execute_effect(&mut self, effect: Effect) -> io::Result<()> {
        match effect {
            Effect::Send { dest, body } => self.send_message(dest, body)?,
            Effect::SetTimer { name, after_ms } => {
                self.timers.insert(name, self.now_ms() + after_ms);
                if self.timers.len() > TIMERS_MAX {
                    return Err(io::Error::other(format!(
                        "the node has more than {TIMERS_MAX} pending timers; reuse their names or cancel them"
                    )));
                }
            }
            Effect::CancelTimer { name } => drop(self.timers.remove(&name)),
            Effect::Log { text } => self.log(text),
            Effect::State(report) => {
                let mut state = lock(&self.host.state);
                if state.as_ref().map(|it| (it.role, it.term)) != Some((report.role, report.term)) {
                    self.log(format_args!("{:?} in term {}", report.role, report.term));
                }
                state
                    .get_or_insert_default()
                    .apply(&report)
                    .map_err(io::Error::other)?;
            }
            effect => {
                self.files.apply_disk_effect(&effect)?;
                let is_fsync = matches!(effect, Effect::Fsync { .. });
                self.host
                    .fsyncs
                    .fetch_add(is_fsync.into(), Ordering::Relaxed);
            }
        }
        Ok(())
    }

    fn send_message(&self, dest: String, body: Value) -> io::Result<()> {
        let peer = self.host.cluster.layout.find_node(&dest);
        match (
            peer.and_then(|peer| self.links.get(peer)),
            body["in_reply_to"].as_u64(),
        ) {
            (Some(link), _) => link.send(self.host, &body),
            (None, Some(msg_id)) if dest.starts_with('c') => {
                // Clients ignore late and repeated replies.
                if let Some(client) = lock(&self.host.waiting).remove(&(dest, msg_id)) {
                    drop(client.try_send(body));
                }
            }
            _ => {
                return Err(io::Error::other(format!(
                    "the node sent a message to {dest:?}; send to a node, or to a client with `in_reply_to`"
                )));
            }
        }
        Ok(())
    }

    fn now_ms(&self) -> u64 {
        self.started.elapsed().as_millis() as u64
    }

    fn log(&self, text: impl Display) {
        // A node keeps serving if its log can't be written.
        drop(io::stderr().write_all(format!("{:>8} ms  {text}\n", self.now_ms()).as_bytes()));
    }
}

/// Returns a random number below 2^52, which every language's JSON library represents exactly.
pub(super) fn random_number() -> u64 {
    RandomState::new().hash_one(std::process::id()) >> 12
}

pub(super) fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}
