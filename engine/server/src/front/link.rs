//! The outgoing connection to one peer, with a bounded queue. The node tolerates message loss, so messages are dropped
//! while the peer is unreachable or the queue is full.

use core::time::Duration;
use std::collections::VecDeque;
use std::io::{self, Read as _, Write as _};
use std::net::SocketAddr;
use std::time::Instant;

use mio::net::TcpStream;
use mio::{Interest, Registry, Token};

use crate::driver::frame::put_frame_with;
use crate::driver::log;
use crate::limits::{FORWARD_QUEUE_BYTES_MAX, LINE_BYTES_MAX, PEER_QUEUE_BYTES_MAX};

const RECONNECT_EVERY: Duration = Duration::from_millis(50);
/// The size of the messages to keep for a peer that hasn't started yet, in bytes. They include the vote requests of the
/// first election.
const EARLY_BYTES_MAX: usize = 4 << 10;
/// The capacity that an empty queue keeps, in bytes.
const KEPT_BYTES: usize = 1 << 20;

/// What a frame carries, which decides how full the queue can be for it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum FrameKind {
    Protocol,
    /// A client's forwarded request, or its result.
    Client,
}

#[derive(Debug)]
pub(super) struct PeerLink {
    address: SocketAddr,
    token: Token,
    greeting: Vec<u8>,
    stream: Option<TcpStream>,
    is_connected: bool,
    has_ever_connected: bool,
    /// Whether frames wait for the next attempt to connect, and are dropped if it fails.
    pub(super) queues_for_next_attempt: bool,
    pub(super) dropped_frames: u64,
    retry_at: Instant,
    queue: Vec<u8>,
    sent: usize,
    /// The frames that an injected delay is holding back, each with its release time.
    delayed: VecDeque<(Instant, Vec<u8>)>,
    delayed_bytes: usize,
    /// The peer's answer to the greeting.
    answer: Vec<u8>,
    last_logged: String,
}

impl PeerLink {
    pub(super) fn new(address: SocketAddr, token: Token, greeting: Vec<u8>) -> Self {
        Self {
            address,
            token,
            greeting,
            stream: None,
            is_connected: false,
            has_ever_connected: false,
            queues_for_next_attempt: false,
            dropped_frames: 0,
            retry_at: Instant::now(),
            queue: Vec::new(),
            sent: 0,
            delayed: VecDeque::new(),
            delayed_bytes: 0,
            answer: Vec::new(),
            last_logged: String::new(),
        }
    }

    /// Queues a frame. With a `delay`, it is held back for that long.
    pub(super) fn queue_frame(
        &mut self,
        kind: FrameKind,
        delay: Option<Duration>,
        encode: impl FnOnce(&mut Vec<u8>),
    ) {
        let limit = match (self.is_connected, self.has_ever_connected) {
            (true, _) if kind == FrameKind::Client => FORWARD_QUEUE_BYTES_MAX,
            (true, _) => PEER_QUEUE_BYTES_MAX,
            (false, _) if self.queues_for_next_attempt => PEER_QUEUE_BYTES_MAX,
            (false, false) => EARLY_BYTES_MAX,
            (false, true) => 0,
        };
        if self.queued_bytes() >= limit {
            self.dropped_frames += u64::from(self.is_connected);
            return;
        }
        let Some(delay) = delay else {
            return put_frame_with(&mut self.queue, encode);
        };
        let mut frame = Vec::new();
        put_frame_with(&mut frame, encode);
        self.delayed_bytes += frame.len();
        self.delayed.push_back((Instant::now() + delay, frame));
    }

    pub(super) fn queued_bytes(&self) -> usize {
        self.queue.len() - self.sent + self.delayed_bytes
    }

    pub(super) fn is_handshake_accepted(&self, wire_version: u32) -> bool {
        self.answer == wire_version.to_le_bytes()
    }

    /// Returns the time of the next attempt to connect, or else of the next release of a delayed frame.
    pub(super) fn next_flush_time(&self) -> Option<Instant> {
        match self.stream {
            None => Some(self.retry_at),
            Some(_) => self.delayed.front().map(|(at, _)| *at),
        }
    }

    pub(super) fn reset_reconnect_delay(&mut self) {
        self.retry_at = Instant::now();
    }

    /// Connects if needed, and writes as much as the socket accepts.
    pub(super) fn flush(&mut self, registry: &Registry) {
        while let Some((_, frame)) = self.delayed.pop_front_if(|(at, _)| *at <= Instant::now()) {
            self.delayed_bytes -= frame.len();
            self.queue.extend(frame);
        }
        let flushed = match self.stream {
            None if Instant::now() >= self.retry_at => self.connect(registry),
            _ => self.write_queued_bytes(),
        };
        self.close_on_error(flushed);
    }

    /// Handles an event on the socket: the end of a connection attempt, the peer's answer, or a disconnection.
    pub(super) fn on_event(&mut self, has_input: bool) {
        let checked = self.poll_connection(has_input);
        self.close_on_error(checked);
    }

    fn connect(&mut self, registry: &Registry) -> io::Result<()> {
        let mut stream = TcpStream::connect(self.address)?;
        registry.register(
            &mut stream,
            self.token,
            Interest::READABLE | Interest::WRITABLE,
        )?;
        self.stream = Some(stream);
        Ok(())
    }

    fn poll_connection(&mut self, has_input: bool) -> io::Result<()> {
        let Some(stream) = &mut self.stream else {
            return Ok(());
        };
        if let Some(why) = stream.take_error()? {
            return Err(why);
        }
        if !self.is_connected {
            match stream.peer_addr() {
                Err(_) => return Ok(()),
                // A connection to a free port in the ephemeral range can end up connected to itself.
                Ok(peer) if peer == stream.local_addr()? => {
                    return Err(io::ErrorKind::ConnectionRefused.into());
                }
                Ok(_) => stream.set_nodelay(true)?,
            }
            self.queue.splice(..0, self.greeting.iter().copied());
            (self.is_connected, self.has_ever_connected) = (true, true);
        }
        // On Windows, a read that would block rearms both interests. The socket then reports again that it is
        // writable, so reading after every event would keep an idle node spinning.
        if !has_input {
            return Ok(());
        }
        let room = LINE_BYTES_MAX.saturating_sub(self.answer.len()) as u64;
        match (
            stream.take(room).read_to_end(&mut self.answer),
            self.answer.strip_prefix(&[0; 4]),
        ) {
            (Err(why), _) if why.kind() == io::ErrorKind::WouldBlock => Ok(()),
            (_, Some(reason)) => Err(io::Error::other(String::from_utf8_lossy(reason))),
            (read, None) => read.and(Err(io::ErrorKind::ConnectionReset.into())),
        }
    }

    fn write_queued_bytes(&mut self) -> io::Result<()> {
        let Some(stream) = self.stream.as_mut().filter(|_| self.is_connected) else {
            return Ok(());
        };
        while self.sent < self.queue.len() {
            match stream.write(&self.queue[self.sent..]) {
                Ok(count) => self.sent += count,
                Err(why) if why.kind() == io::ErrorKind::WouldBlock => break,
                Err(why) => return Err(why),
            }
        }
        if 2 * self.sent > self.queue.len() {
            self.queue.drain(..core::mem::take(&mut self.sent));
            self.queue.shrink_to(KEPT_BYTES.max(2 * self.queue.len()));
        }
        Ok(())
    }

    fn close_on_error(&mut self, result: io::Result<()>) {
        let Err(why) = result else {
            return;
        };
        if self.last_logged != why.to_string() {
            self.last_logged = why.to_string();
            log(format_args!("cannot connect to {}: {why}", self.address));
        }
        if self.is_connected || self.queues_for_next_attempt {
            // Discard the queue, because it may start in the middle of a frame, and resending a frame could run a
            // command twice.
            (self.queue, self.sent, self.delayed, self.delayed_bytes) = Default::default();
        }
        (self.stream, self.is_connected, self.retry_at) =
            (None, false, Instant::now() + RECONNECT_EVERY);
        self.answer.clear();
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_link_reads_only_after_an_event_that_reports_input() {
        let listener = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
        let mut poll = mio::Poll::new().unwrap();
        let mut link = PeerLink::new(listener.local_addr().unwrap(), Token(1), Vec::new());
        link.flush(poll.registry());
        let (mut peer, _) = listener.accept().unwrap();
        peer.write_all(b"x").unwrap();
        let mut events = mio::Events::with_capacity(1);
        while !events.iter().any(mio::event::Event::is_readable) {
            poll.poll(&mut events, Some(Duration::from_secs(60)))
                .unwrap();
            assert!(!events.is_empty());
        }
        link.on_event(false);
        assert!(link.is_connected && link.answer.is_empty());
        link.on_event(true);
        assert_eq!(link.answer, b"x");
    }
}
