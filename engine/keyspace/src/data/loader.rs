//! The driver's service that reads a key from a slow disk while the leader runs other commands.

use core::fmt::Debug;
use std::sync::{Arc, OnceLock};

use bytes::Bytes;
use kvorum::Result;

/// Is set when a load has ended, whether or not it succeeded.
pub type LoadSignal = Arc<OnceLock<()>>;

/// Reads keys of the node's store. A load only warms the store's cache and returns no value, so it can't be stale.
pub trait KeyLoader: Debug + Send + Sync {
    /// Reads a key, or returns `None` if that would wait for a slow disk.
    fn try_get(&self, key: &[u8]) -> Option<Result<Option<Bytes>>>;

    /// Starts loading a key, or returns `None` if too many loads are waiting. The driver polls the host after each load.
    fn start_load(&self, key: &[u8]) -> Option<LoadSignal>;
}
