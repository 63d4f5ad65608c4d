//! Sends a node's messages to its peers over TCP, and applies the network faults to them.

use core::time::Duration;
use std::collections::BTreeSet;
use std::io::{self, Write as _};
use std::net::TcpStream;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::mpsc::{Receiver, SyncSender, sync_channel};
use std::thread;
use std::time::Instant;

use kvorum::NodeId;
use kvorum::script::values::duration;
use kvorum_server::cluster::LiveFaults;
use kvorum_server::resp::{Protocol, Resp};
use serde_json::Value;

use super::host::{LiveHost, lock};
use super::limits::{LINK_BYTES_MAX, LINK_MESSAGES_MAX, SOCKET_TIMEOUT};

/// The network faults, as one node sees them.
#[derive(Debug, Default)]
pub(super) struct LinkFaults {
    pub all: LiveFaults,
    /// The delay of this node's messages.
    pub delay: Duration,
    /// The peers that don't receive this node's messages.
    unreachable: BTreeSet<String>,
}

impl LinkFaults {
    pub(super) fn new(all: LiveFaults, node: NodeId) -> Self {
        let (text, node) = (all.to_string(), node.to_string());
        let mut faults = Self {
            all,
            ..Self::default()
        };
        // `LiveFaults` exposes directions and delays only as the commands that recreate them.
        for line in text.lines() {
            match Vec::from_iter(line.split(' '))[..] {
                ["cut" | "oneway", from, to] | ["cut", to, from] if from == node => {
                    faults.unreachable.insert(to.to_owned());
                }
                ["slow", from, delay] if from == node => {
                    faults.delay = duration(delay).unwrap_or_default()
                }
                _ => {}
            }
        }
        faults
    }
}

/// The queue of messages for one peer. Its own thread writes them, so a slow peer never blocks the node.
pub(super) struct PeerLink {
    peer: NodeId,
    queue: SyncSender<(Instant, Vec<u8>)>,
    queued_bytes: Arc<AtomicUsize>,
}

impl PeerLink {
    pub(super) fn start(host: &Arc<LiveHost>, peer: NodeId) -> io::Result<Self> {
        let (queue, messages) = sync_channel(LINK_MESSAGES_MAX);
        let queued_bytes = Arc::new(AtomicUsize::new(0));
        let (host, counter) = (Arc::clone(host), Arc::clone(&queued_bytes));
        thread::Builder::new().spawn(move || write_messages(&host, peer, &messages, &counter))?;
        Ok(Self {
            peer,
            queue,
            queued_bytes,
        })
    }

    pub(super) fn send(&self, host: &LiveHost, body: &Value) {
        let faults = lock(&host.faults);
        if faults.unreachable.contains(&self.peer.to_string())
            || self.queued_bytes.load(Ordering::Relaxed) > LINK_BYTES_MAX
        {
            return;
        }
        let delay = if self.peer == host.id() {
            Duration::ZERO
        } else {
            faults.delay
        };
        let words = [
            "kvorum",
            "message",
            &host.plan.id.to_string(),
            &host.id().to_string(),
            &body.to_string(),
        ];
        let mut bytes = Vec::new();
        Resp::array(words.map(Resp::text)).encode(Protocol::Resp2, &mut bytes);
        let size = bytes.len();
        self.queued_bytes.fetch_add(size, Ordering::Relaxed);
        if self
            .queue
            .try_send((Instant::now() + delay, bytes))
            .is_err()
        {
            self.queued_bytes.fetch_sub(size, Ordering::Relaxed);
        }
    }
}

fn write_messages(
    host: &LiveHost,
    peer: NodeId,
    messages: &Receiver<(Instant, Vec<u8>)>,
    queued_bytes: &AtomicUsize,
) {
    /// How often a delayed message checks whether the delay has been removed.
    const HEAL_POLL_INTERVAL: Duration = Duration::from_millis(20);
    let connect = || {
        // While a node is down, another process could have its port.
        host.folder.pid(peer)?;
        let stream = TcpStream::connect_timeout(&host.plan.address(peer), SOCKET_TIMEOUT).ok()?;
        stream.set_nodelay(true).ok()?;
        stream.set_write_timeout(Some(SOCKET_TIMEOUT)).ok()?;
        Some(stream)
    };
    let mut stream = None;
    for (due, bytes) in messages {
        while Instant::now() < due && !lock(&host.faults).delay.is_zero() {
            thread::sleep(HEAL_POLL_INTERVAL.min(due.saturating_duration_since(Instant::now())));
        }
        // A message that can't be written is lost, and the next one reconnects.
        stream = stream
            .or_else(connect)
            .and_then(|mut it| it.write_all(&bytes).ok().map(|()| it));
        queued_bytes.fetch_sub(bytes.len(), Ordering::Relaxed);
    }
}

#[cfg(test)]
mod tests {
    use kvorum_server::cluster::ClusterFolder;
    use kvorum_server::supervisor::Supervisor;

    use super::*;

    #[test]
    fn each_node_applies_the_faults_on_its_outgoing_links() {
        let data = tempfile::tempdir().unwrap();
        let folder = ClusterFolder(data.path().to_owned());
        let supervisor = Supervisor::claim(folder, [].into(), Duration::ZERO).unwrap();
        let mut all = LiveFaults::default();
        for line in ["cut n1 n2", "oneway n1 n3", "slow n3 20ms"] {
            all.apply_command(line, supervisor.plan()).unwrap();
        }
        for (node, unreachable, delay_ms) in [(1, "n2n3", 0), (2, "n1", 0), (3, "", 20)] {
            let faults = LinkFaults::new(all.clone(), NodeId(node));
            assert_eq!(faults.delay.as_millis(), delay_ms);
            assert_eq!(String::from_iter(faults.unreachable), unreachable);
        }
    }
}
