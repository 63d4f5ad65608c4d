//! Bytes that wait for a socket.

use std::io;

use tokio::net::TcpStream;

/// Memory that an empty one keeps, bytes.
const KEPT_BYTES: usize = 256 << 10;

#[derive(Debug, Default)]
pub(crate) struct SendBacklog {
    bytes: Vec<u8>,
    sent: usize,
}

impl SendBacklog {
    pub(crate) fn len(&self) -> usize {
        self.bytes.len() - self.sent
    }

    /// Where more is appended.
    pub(crate) fn end(&mut self) -> &mut Vec<u8> {
        &mut self.bytes
    }

    /// Sends as much as the socket takes without waiting.
    pub(crate) fn send(&mut self, stream: &TcpStream) -> io::Result<()> {
        while self.len() > 0 {
            match stream.try_write(&self.bytes[self.sent..]) {
                Ok(count) => self.sent += count,
                Err(why) if why.kind() == io::ErrorKind::WouldBlock => break,
                Err(why) => return Err(why),
            }
        }
        // No more is moved than was sent.
        if self.sent > self.len() {
            self.bytes.drain(..core::mem::take(&mut self.sent));
            self.bytes.shrink_to(KEPT_BYTES.max(2 * self.bytes.len()));
        }
        Ok(())
    }
}
