//! The thread that calls fsync, so that a slow disk delays neither heartbeats nor reads.

use std::sync::Arc;
use std::sync::mpsc::{Receiver, Sender, channel};

use kvorum::storage::Store;
use kvorum::{Error, Result};
use mio::Waker;

/// At most two requests are outstanding: one from the host, and one from the once-per-second timer.
#[derive(Debug)]
pub(super) struct StoreSyncer {
    requests: Sender<SyncReason>,
    results: Receiver<(SyncReason, Result<u64>)>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum SyncReason {
    Host,
    Timer,
}

impl StoreSyncer {
    /// Starts the thread. It ends when this value is dropped.
    pub(super) fn start(store: Arc<Store>, waker: Arc<Waker>) -> std::io::Result<Self> {
        let ((requests, asked), (done, results)) = (channel(), channel());
        std::thread::Builder::new()
            .name("fsync".into())
            .spawn(move || {
                for reason in asked {
                    let sequence = store.visible();
                    if done
                        .send((reason, store.sync().map(|()| sequence)))
                        .is_err()
                        || waker.wake().is_err()
                    {
                        return;
                    }
                }
            })?;
        Ok(Self { requests, results })
    }

    pub(super) fn request(&self, reason: SyncReason) -> Result<()> {
        self.requests.send(reason).map_err(|_| Error::Closed)
    }

    /// Returns the next fsync that has finished, if any, with a sequence number up to which it has made the writes durable.
    pub(super) fn finished(&self) -> Option<(SyncReason, Result<u64>)> {
        self.results.try_recv().ok()
    }
}
