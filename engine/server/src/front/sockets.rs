//! The incoming connections. Peers and clients share one port, and a connection's first byte tells them apart.

use core::time::Duration;
use std::collections::{BTreeMap, VecDeque};
use std::io::{self, Read as _, Write as _};
use std::net::{Shutdown, SocketAddr};
use std::rc::Rc;

use bytes::{Buf as _, BytesMut};
use kvorum::NodeId;
use kvorum::base::time::Mono;
use kvorum_keyspace::session::{ClientSession, ClientSessions};
use mio::event::Event;
use mio::net::{TcpListener, TcpStream};
use mio::{Interest, Registry, Token};

use super::delay::DelayedReplies;
use super::latency::CommandTimer;
use super::{FrontEnd, LiveTable, PeerInput};
use crate::driver::frame::{GREETING_BYTES, MAGIC, parse_greeting_for_version, take_frame_body};
use crate::driver::log;
use crate::limits::{SILENCE_MAX, STALL_MAX};

const TOO_MANY_CLIENTS: &[u8] = b"-ERR max number of clients reached\r\n";
/// The tokens below this one belong to the listener, the waker and the outgoing links.
pub(super) const FIRST_SOCKET: usize = 1 << 20;
/// The most that one connection can send in one turn of the event loop, in bytes.
const READ_BYTES: usize = 256 << 10;
/// The number of commands after which a turn reads no further socket. The disk, the peers and the clients can then work
/// on these commands while the node runs the next ones.
const TURN_COMMANDS_MAX: u64 = 256;
/// The time allowed for a connection that exceeds the client limit to identify itself as a peer.
const PEER_GREETING_WAIT: Duration = Duration::from_secs(1);
/// How long to keep reading from a connection that is closing. Closing with unread input would reset the connection, and
/// the client could lose the last reply.
const LINGER: Duration = Duration::from_secs(1);

#[derive(Debug)]
enum SocketRole {
    /// The connection hasn't sent anything yet. If `is_client` is set, it counts as a client, so that idle connections
    /// can't lock out the peers.
    Silent {
        is_client: bool,
    },
    Client,
    /// A peer, which is known once its greeting is complete.
    Peer(Option<NodeId>, BytesMut),
    Closing,
}

#[derive(Debug)]
struct IncomingSocket {
    stream: TcpStream,
    from: SocketAddr,
    role: SocketRole,
    /// Whether the socket may have more input. Events only report changes, so this must be remembered.
    is_readable: bool,
    /// Whether the other side has closed the connection, so that reading must go on until it reports the end.
    is_hung_up: bool,
    active_at: Mono,
    /// The size of the replies that the socket didn't accept or that are delayed, in bytes.
    unread: usize,
    delayed: DelayedReplies,
    timer: CommandTimer,
    /// The session's count of writes at the last flush.
    writes: u64,
}

/// The parts of a node that handle input.
#[derive(Debug)]
pub(super) struct ServingNode<T> {
    pub(super) table: T,
    pub(super) sessions: ClientSessions,
    pub(super) front: Rc<FrontEnd>,
    /// When the current turn began.
    pub(super) now: Mono,
}

#[derive(Debug)]
pub(super) struct IncomingSockets {
    listener: TcpListener,
    sockets: BTreeMap<u64, IncomingSocket>,
    last_id: u64,
    clients: usize,
    clients_max: usize,
    connections_max: usize,
    buffer: Vec<u8>,
    /// The sockets to read in this turn. Peers come first, so that a node that was paused hears from them before it
    /// decides that it is isolated.
    to_read: [VecDeque<u64>; 2],
    /// The clients whose sessions may have replies to send.
    pub(super) to_flush: Vec<u64>,
    /// The clients whose replies an injected delay holds back, each with its next release time.
    delayed: BTreeMap<u64, Mono>,
}

fn socket_token(id: u64) -> Token {
    Token(FIRST_SOCKET + id as usize)
}

impl IncomingSockets {
    pub(super) fn new(listener: TcpListener, clients_max: usize, connections_max: usize) -> Self {
        Self {
            listener,
            sockets: BTreeMap::new(),
            last_id: 0,
            clients: 0,
            clients_max,
            connections_max,
            buffer: vec![0; READ_BYTES],
            to_read: Default::default(),
            to_flush: Vec::new(),
            delayed: BTreeMap::new(),
        }
    }

    pub(super) fn next_reply_release_time(&self) -> Option<Mono> {
        self.delayed.values().min().copied()
    }

    /// Returns whether a socket must be read or flushed without a further event.
    pub(super) fn has_work(&self) -> bool {
        !self.to_flush.is_empty() || self.to_read.iter().any(|ids| !ids.is_empty())
    }

    pub(super) fn accept(&mut self, now: Mono, registry: &Registry) {
        loop {
            let (mut stream, from) = match self.listener.accept() {
                Ok(accepted) => accepted,
                Err(why) if why.kind() == io::ErrorKind::WouldBlock => return,
                // The periodic check tries again.
                Err(why) => return log(format_args!("cannot accept a connection: {why}")),
            };
            if self.sockets.len() >= self.connections_max {
                drop(stream.write(TOO_MANY_CLIENTS));
                continue;
            }
            self.last_id += 1;
            let registered = registry.register(
                &mut stream,
                socket_token(self.last_id),
                Interest::READABLE | Interest::WRITABLE,
            );
            if registered.and_then(|()| stream.set_nodelay(true)).is_ok() {
                let is_client = self.clients < self.clients_max;
                self.clients += usize::from(is_client);
                let role = SocketRole::Silent { is_client };
                let socket = IncomingSocket {
                    stream,
                    from,
                    role,
                    is_readable: false,
                    is_hung_up: false,
                    active_at: now,
                    unread: 0,
                    delayed: DelayedReplies::default(),
                    timer: CommandTimer::default(),
                    writes: 0,
                };
                self.sockets.insert(self.last_id, socket);
            }
        }
    }

    pub(super) fn on_event(&mut self, event: &Event) {
        let id = (event.token().0 - FIRST_SOCKET) as u64;
        let Some(socket) = self.sockets.get_mut(&id) else {
            return;
        };
        socket.is_hung_up |= event.is_read_closed() || event.is_error();
        if (event.is_readable() || socket.is_hung_up)
            && !core::mem::replace(&mut socket.is_readable, true)
        {
            self.to_read[usize::from(!matches!(socket.role, SocketRole::Peer(..)))].push_back(id);
        }
        if socket.unread > 0 {
            self.to_flush.push(id);
        }
    }

    /// Reads once from each socket that has input, until the turn is full. The remaining sockets go first in the next turn.
    pub(super) fn read_ready_sockets(&mut self, node: &mut ServingNode<impl LiveTable>) {
        let full_at = node.sessions.stats().commands + TURN_COMMANDS_MAX;
        for list in 0..self.to_read.len() {
            for _ in 0..self.to_read[list].len() {
                let has_room = node.sessions.stats().commands < full_at;
                let Some(id) = self.to_read[list].pop_front_if(|_| has_room) else {
                    break;
                };
                match self.read_socket(id, node) {
                    Ok(true) => self.to_read[list].push_back(id),
                    Ok(false) => {}
                    Err(why) => self.close(id, node, Some(why)),
                }
            }
        }
    }

    /// Returns whether the socket must be read again without a further event.
    fn read_socket(&mut self, id: u64, node: &mut ServingNode<impl LiveTable>) -> io::Result<bool> {
        let Some(socket) = self
            .sockets
            .get_mut(&id)
            .filter(|socket| socket.is_readable)
        else {
            return Ok(false);
        };
        // `flush` resumes reading once the session has room again.
        if node
            .sessions
            .get(id)
            .is_some_and(|session| !session.wants_input())
        {
            return Ok(false);
        }
        let count = match socket.stream.read(&mut self.buffer) {
            Err(why) if why.kind() == io::ErrorKind::WouldBlock => {
                socket.is_readable = false;
                return Ok(false);
            }
            read => read?,
        };
        // On Unix, a short read has emptied the socket, which saves a second system call to find that out.
        socket.is_readable = count > 0 && (count == READ_BYTES || socket.is_hung_up || !cfg!(unix));
        let (input, now) = (&self.buffer[..count], node.now);
        if let (&SocketRole::Silent { is_client }, Some(first)) = (&socket.role, input.first()) {
            if *first == MAGIC[0] {
                self.clients -= usize::from(is_client);
                socket.role = SocketRole::Peer(None, BytesMut::new());
            } else if is_client {
                node.sessions.connect(id, socket.from.to_string());
                socket.role = SocketRole::Client;
            } else {
                socket.send_and_close(TOO_MANY_CLIENTS, now);
            }
        }
        match (&mut socket.role, node.sessions.get(id)) {
            (SocketRole::Client, Some(session)) => {
                session.input.extend_from_slice(input);
                session.input_ended = count == 0;
                socket.active_at = now;
                node.sessions.stats().input_bytes += count as u64;
                node.table.advance(&mut node.sessions, id);
                self.to_flush.push(id);
            }
            _ if count == 0 => {
                self.close(id, node, None);
                return Ok(false);
            }
            (SocketRole::Peer(_, received), _) => {
                received.extend_from_slice(input);
                socket.active_at = now;
                socket.read_peer_messages(node)?;
            }
            _ => {}
        }
        Ok(socket.is_readable)
    }

    /// Sends the replies of the clients in `to_flush`.
    pub(super) fn flush_all(&mut self, node: &mut ServingNode<impl LiveTable>) {
        self.to_flush
            .extend(core::mem::take(&mut self.delayed).into_keys());
        if self.to_flush.is_empty() {
            return;
        }
        let (mut ids, now) = (core::mem::take(&mut self.to_flush), node.front.now());
        for id in ids.drain(..) {
            if let Err(why) = self.flush(id, node, now) {
                self.close(id, node, Some(why));
            }
        }
        ids.append(&mut self.to_flush);
        self.to_flush = ids;
    }

    fn flush(
        &mut self,
        id: u64,
        node: &mut ServingNode<impl LiveTable>,
        now: Mono,
    ) -> io::Result<()> {
        let stats = *node.sessions.stats();
        let (Some(socket), Some(session)) = (self.sockets.get_mut(&id), node.sessions.get(id))
        else {
            return Ok(());
        };
        if let Some(path) = session.http_path.take() {
            session.send(
                node.front
                    .http_response(&stats, &path, &|| node.table.metrics(&stats))
                    .as_bytes(),
            );
        }
        let (progress, front) = (session.progress(), &*node.front);
        let mut figures = front.figures.borrow_mut();
        socket
            .timer
            .record_answered_commands(progress, [node.now, now], &mut figures.latencies);
        let drops_reply = core::mem::replace(&mut socket.writes, progress.writes) < progress.writes
            && front.take_reply_drop();
        let (waiting, was_paused) = (session.unsent().len(), session.is_output_full());
        if drops_reply {
            log(format_args!(
                "client {}: dropped a reply, as `kvorum fault` asked",
                socket.from
            ));
        } else {
            // `kvorum fault` and `kvorum top` don't use the data, so they keep working.
            socket.send_replies(
                session,
                now,
                front.reply_delay().filter(|_| progress.uses_data),
            )?;
            self.delayed
                .extend(socket.delayed.next_release_time().map(|at| (id, at)));
        }
        let unread = session.unsent().len();
        let (resumes, is_finished) = (
            was_paused && !session.is_output_full(),
            unread == 0 && session.is_finished()
                || session.eviction_reason().is_some()
                || drops_reply,
        );
        figures.unread_bytes -= socket.unread;
        socket.unread = if is_finished { 0 } else { unread };
        figures.unread_bytes += socket.unread;
        if let Some(why) = session.eviction_reason() {
            log(format_args!("client {}: {why}", socket.from));
            figures.evicted += 1;
        }
        drop(figures);
        if socket.is_readable && session.wants_input() && !self.to_read[1].contains(&id) {
            self.to_read[1].push_back(id);
        }
        node.sessions.stats().output_bytes += (waiting - unread) as u64;
        if resumes {
            node.table.advance(&mut node.sessions, id);
            self.to_flush.push(id);
        } else if is_finished {
            node.table.disconnect(&mut node.sessions, id);
            self.clients -= 1;
            socket.send_and_close(b"", node.now);
            socket.is_readable = true;
            self.to_read[1].push_back(id);
        }
        Ok(())
    }

    /// Closes the connections that have been silent or stalled for too long.
    pub(super) fn close_stalled(&mut self, node: &mut ServingNode<impl LiveTable>) {
        let (now, mut closed) = (node.now, Vec::new());
        for (&id, socket) in &mut self.sockets {
            let idle = now.since(socket.active_at);
            match (&socket.role, node.sessions.get(id)) {
                (SocketRole::Silent { is_client: false }, _) if idle >= PEER_GREETING_WAIT => {
                    socket.send_and_close(TOO_MANY_CLIENTS, now);
                }
                (SocketRole::Silent { is_client: true }, _) if idle >= SILENCE_MAX => {
                    self.clients -= 1;
                    let why = format!(
                        "-ERR no command within {} seconds\r\n",
                        SILENCE_MAX.as_secs()
                    );
                    socket.send_and_close(why.as_bytes(), now);
                }
                (SocketRole::Client, Some(session))
                    if idle >= STALL_MAX
                        && session.waits_for_client()
                        && !self.delayed.contains_key(&id) =>
                {
                    let why = format!(
                        "a request was left unfinished, or a reply unread, for {}s",
                        STALL_MAX.as_secs()
                    );
                    session.close_with(&why);
                    match socket.unread {
                        0 => self.to_flush.push(id),
                        _ => closed.push((id, Some(io::Error::other(why)))),
                    }
                }
                (SocketRole::Peer(_, received), _) if idle >= STALL_MAX && !received.is_empty() => {
                    closed.push((id, None))
                }
                (SocketRole::Closing, _) if idle >= LINGER => closed.push((id, None)),
                _ => {}
            }
        }
        closed
            .into_iter()
            .for_each(|(id, why)| self.close(id, node, why));
    }

    fn close(&mut self, id: u64, node: &mut ServingNode<impl LiveTable>, why: Option<io::Error>) {
        let Some(socket) = self.sockets.remove(&id) else {
            return;
        };
        if let SocketRole::Peer(Some(peer), _) = socket.role {
            // An error would only close the connection.
            drop(node.table.on_peer(peer, PeerInput::Disconnected));
        }
        node.front.figures.borrow_mut().unread_bytes -= socket.unread;
        self.clients -= usize::from(matches!(
            socket.role,
            SocketRole::Client | SocketRole::Silent { is_client: true }
        ));
        node.table.disconnect(&mut node.sessions, id);
        if let Some(why) = why.filter(|why| why.kind() == io::ErrorKind::Other) {
            log(format_args!(
                "closed the connection from {}: {why}",
                socket.from
            ));
        }
    }
}

impl IncomingSocket {
    /// Sends as many of the replies as are due and the socket accepts.
    fn send_replies(
        &mut self,
        session: &mut ClientSession,
        now: Mono,
        delay: Option<Duration>,
    ) -> io::Result<()> {
        let new_bytes = session.unsent().len().saturating_sub(self.unread);
        let held = self.delayed.update_held_bytes(now, delay, new_bytes);
        while let due @ 1.. = session.unsent().len().saturating_sub(held) {
            match self.stream.write(&session.unsent()[..due]) {
                Ok(count) => session.mark_sent(count),
                Err(why) if why.kind() == io::ErrorKind::WouldBlock => break,
                Err(why) => return Err(why),
            }
            self.active_at = now;
        }
        Ok(())
    }

    /// Sends a few last bytes and starts closing. Errors are ignored, because the other side may be gone already.
    fn send_and_close(&mut self, bytes: &[u8], now: Mono) {
        drop(
            self.stream
                .write_all(bytes)
                .and_then(|()| self.stream.shutdown(Shutdown::Write)),
        );
        (self.role, self.active_at) = (SocketRole::Closing, now);
    }

    fn read_peer_messages<T: LiveTable>(&mut self, node: &mut ServingNode<T>) -> io::Result<()> {
        let SocketRole::Peer(peer, received) = &mut self.role else {
            return Ok(());
        };
        if let (None, Some(greeting)) = (*peer, received.first_chunk::<GREETING_BYTES>()) {
            let from = parse_greeting_for_version(
                T::WIRE_VERSION,
                greeting,
                node.front.plan.id,
                node.front.id,
            );
            match from.and_then(|from| {
                node.table
                    .on_peer(from, PeerInput::Connected)
                    .map(|()| from)
            }) {
                Ok(from) => {
                    *peer = Some(from);
                    node.front.links.lock().reset_reconnect_delay(from);
                }
                Err(why) => {
                    log(format_args!(
                        "closed the connection from {}: {why}",
                        self.from
                    ));
                    self.send_and_close(format!("\0\0\0\0{why}").as_bytes(), node.now);
                    return Ok(());
                }
            }
            received.advance(GREETING_BYTES);
            self.stream.write_all(&T::WIRE_VERSION.to_le_bytes())?;
        }
        while let Some(from) = *peer
            && let Some(body) = take_frame_body(received).map_err(io::Error::other)?
        {
            node.table
                .on_peer(from, PeerInput::Frame(body))
                .map_err(io::Error::other)?;
        }
        Ok(())
    }
}
