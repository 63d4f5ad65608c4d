//! The node's only thread for requests. Each turn reads the sockets that have input, lets the table handle all of it with
//! one fsync, and then writes to each socket once.

use core::cell::RefCell;
use core::sync::atomic::{AtomicBool, Ordering};
use core::time::Duration;
use std::io;
use std::rc::Rc;
use std::sync::Arc;
use std::time::Instant;

use bytes::Bytes;
use kvorum::base::time::Mono;
use kvorum::{Error, NodeId, Result};
use kvorum_keyspace::session::ClientSessions;
use mio::net::TcpListener;
use mio::{Events, Interest, Poll, Token, Waker};

use super::latency::LATENCY_WINDOW;
use super::links::SharedLinks;
use super::sockets::{FIRST_SOCKET, IncomingSockets, ServingNode};
use super::watchdog::TurnWatchdog;
use super::{FrontEnd, LiveTable};
use crate::cluster::{ClusterFolder, ClusterPassword, LivePlan, PASSWORD_VARIABLE};
use crate::driver::FileBudget;

/// The listener's poll token. Low tokens are reserved for outgoing links: the link to node `n` has token `n`.
const LISTENER: Token = Token(FIRST_SOCKET - 1);
const WAKER: Token = Token(FIRST_SOCKET - 2);
const EVENTS_PER_TURN: usize = 1024;
const CHECK_SOCKETS_EVERY: Duration = Duration::from_millis(250);
/// How long a busy node without peers polls for the next request before it sleeps. Waking a thread takes longer than
/// running a simple command, especially in a virtual machine.
const SPIN_MAX: Duration = Duration::from_micros(100);
/// The longest wait for input after which a node still counts as busy. It includes the time to wake up.
const BUSY_WAIT_MAX: Duration = Duration::from_micros(200);

fn event_loop_error(why: io::Error) -> Error {
    Error::io(format!("cannot wait for sockets: {why}"))
}

/// Returns whether a periodic task is due, and if so schedules its next run.
pub(crate) fn reschedule_if_due(at: &mut Mono, now: Mono, every: Duration) -> bool {
    let is_due = now >= *at;
    if is_due {
        *at = now.after(every);
    }
    is_due
}

/// Runs a node until standard input is closed, which happens when the supervisor stops or is killed.
pub(crate) fn serve<T: LiveTable>(
    folder: &ClusterFolder,
    plan: LivePlan,
    id: NodeId,
) -> Result<()> {
    let mut event_loop = NodeEventLoop::<T>::open(folder, plan, id)?;
    let ran = event_loop.run();
    // Nothing rereads the faults from here on, so an injected hang would never end.
    event_loop.node.front.disk.set_fault(None);
    let ended = ran.and_then(|()| {
        drop(event_loop.sockets);
        event_loop.node.table.close()
    });
    folder.remove_pid_file(id);
    ended
}

fn read_password(plan: &LivePlan) -> Result<Option<Bytes>> {
    if !plan.requires_password() {
        return Ok(None);
    }
    match ClusterPassword::read(None)? {
        Some(password) => Ok(Some(password.expose().to_owned().into())),
        None => Err(Error::invalid(format!(
            "this cluster requires a password; set {PASSWORD_VARIABLE}"
        ))),
    }
}

fn watch_stdin_close(waker: Arc<Waker>) -> io::Result<Arc<AtomicBool>> {
    let ended = Arc::new(AtomicBool::new(false));
    let flag = Arc::clone(&ended);
    std::thread::Builder::new().spawn(move || {
        // Both errors can be ignored. A read error means that the supervisor is gone, just as the end of input does. If
        // the wakeup fails, the event loop sees the flag on its next tick.
        drop(io::copy(&mut io::stdin(), &mut io::sink()));
        flag.store(true, Ordering::Relaxed);
        drop(waker.wake());
    })?;
    Ok(ended)
}

struct NodeEventLoop<T> {
    node: ServingNode<T>,
    sockets: IncomingSockets,
    poll: Poll,
    check_sockets_at: Mono,
    next_window_at: Mono,
    /// Whether the last wait for input was short.
    is_busy: bool,
}

impl<T: LiveTable> NodeEventLoop<T> {
    fn open(folder: &ClusterFolder, plan: LivePlan, id: NodeId) -> Result<Self> {
        let address = plan.address(id);
        let mut listener = TcpListener::bind(address).map_err(|why| {
            Error::io(format!(
                "cannot listen on {address}: {why}; choose other ports with --port"
            ))
        })?;
        let (files, poll) = (
            FileBudget::raise_limit_and_allocate(),
            Poll::new().map_err(event_loop_error)?,
        );
        files.warn_if_limit_is_low();
        let registry = poll.registry().try_clone().map_err(event_loop_error)?;
        registry
            .register(&mut listener, LISTENER, Interest::READABLE)
            .map_err(event_loop_error)?;
        let front = Rc::new(FrontEnd {
            id,
            folder: folder.clone(),
            files,
            links: SharedLinks::new(&plan, id, T::WIRE_VERSION, registry),
            waker: Arc::new(Waker::new(poll.registry(), WAKER).map_err(event_loop_error)?),
            disk: Arc::default(),
            plan: plan.clone(),
            started: Instant::now(),
            faults: RefCell::default(),
            figures: RefCell::default(),
        });
        Ok(Self {
            node: ServingNode {
                sessions: ClientSessions::new(read_password(&plan)?),
                table: T::open(&front, plan)?,
                now: front.now(),
                front,
            },
            sockets: IncomingSockets::new(listener, files.clients, files.connections),
            poll,
            check_sockets_at: Mono(0),
            next_window_at: Mono(0),
            is_busy: false,
        })
    }

    fn run(&mut self) -> Result<()> {
        let (front, watchdog) = (Rc::clone(&self.node.front), TurnWatchdog::default());
        if let Some(notice) = self.node.table.busy_notice() {
            watchdog.start(&front, notice).map_err(event_loop_error)?;
        }
        let input_ended = watch_stdin_close(Arc::clone(&front.waker)).map_err(event_loop_error)?;
        let mut events = Events::with_capacity(EVENTS_PER_TURN);
        front.reload_faults(&front.folder.plan()?)?;
        watchdog.run_monitored(|| self.run_once(&events))?;
        front.folder.write_pid_file(front.id)?;
        while !input_ended.load(Ordering::Relaxed) {
            self.wait_for_events(&mut events)?;
            watchdog.run_monitored(|| self.run_once(&events))?;
        }
        Ok(())
    }

    fn run_once(&mut self, events: &Events) -> Result<()> {
        let Self {
            node,
            sockets,
            poll,
            ..
        } = self;
        node.now = node.front.now();
        for event in events {
            match event.token() {
                WAKER => {}
                LISTENER => sockets.accept(node.now, poll.registry()),
                Token(FIRST_SOCKET..) => sockets.on_event(event),
                Token(_) => node.front.links.lock().on_event(event),
            }
        }
        node.table.begin_turn(node.now)?;
        sockets.read_ready_sockets(node);
        node.table
            .finish_turn(&mut node.sessions, &mut sockets.to_flush)?;
        sockets.flush_all(node);
        // This comes last, so that a connection doesn't look stalled after the node itself was.
        if reschedule_if_due(&mut self.check_sockets_at, node.now, CHECK_SOCKETS_EVERY) {
            sockets.close_stalled(node);
            sockets.accept(node.now, poll.registry());
            let mut figures = node.front.figures.borrow_mut();
            figures.memory_bytes = node.sessions.count_memory_bytes();
            if reschedule_if_due(&mut self.next_window_at, node.now, LATENCY_WINDOW) {
                figures.latencies.start_window();
            }
        }
        Ok(())
    }

    fn wait_for_events(&mut self, events: &mut Events) -> Result<()> {
        let began = Instant::now();
        let wait = self.poll_timeout(began);
        // The nodes of a cluster share one machine, so a node that spins would take the processor from its peers.
        let may_spin = self.is_busy && !wait.is_zero() && self.node.front.links.lock().is_empty();
        loop {
            let spins = may_spin && began.elapsed() < SPIN_MAX;
            match self
                .poll
                .poll(events, Some(if spins { Duration::ZERO } else { wait }))
            {
                Err(why) if why.kind() != io::ErrorKind::Interrupted => {
                    return Err(event_loop_error(why));
                }
                _ if spins && events.is_empty() => std::thread::yield_now(),
                _ => break,
            }
        }
        self.is_busy = began.elapsed() <= BUSY_WAIT_MAX;
        Ok(())
    }

    fn poll_timeout(&mut self, now: Instant) -> Duration {
        let node = &mut self.node;
        if node.sessions.take_submitted() || self.sockets.has_work() {
            return Duration::ZERO;
        }
        let for_sockets = self
            .sockets
            .next_reply_release_time()
            .into_iter()
            .fold(self.check_sockets_at, Mono::min);
        let for_links = node.front.links.lock().next_flush_time();
        let for_links = for_links.map_or(Duration::MAX, |at| at.saturating_duration_since(now));
        node.table
            .idle_time()
            .min(for_sockets.since(node.now))
            .min(for_links)
    }
}
