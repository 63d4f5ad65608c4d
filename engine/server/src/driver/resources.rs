//! The operating system resources that a node needs: file descriptors and disk space.

use std::path::Path;

use crate::limits::{CLIENTS_MAX, CONNECTIONS_MAX, FILES_RESERVED, TABLES_OPEN_MAX};

/// The file descriptors that a node needs to reach all of its limits.
const FILES_WANTED: usize = FILES_RESERVED + TABLES_OPEN_MAX + CONNECTIONS_MAX;

/// Divides the process's file descriptors, so that clients can't take the ones that the store needs.
#[derive(Clone, Copy, Debug)]
pub(crate) struct FileBudget {
    /// The maximum number of open SSTables.
    pub(crate) tables: usize,
    /// The maximum number of incoming connections, from clients and peers combined.
    pub(crate) connections: usize,
    /// The part of `connections` that clients may use.
    pub(crate) clients: usize,
}

impl FileBudget {
    /// Raises the limit on open files as far as needed and allowed, and divides the result.
    pub(crate) fn raise_limit_and_allocate() -> Self {
        let files = raise_file_limit();
        let available = files - FILES_RESERVED.min(files / 2);
        let tables = (available / 4).clamp(1, TABLES_OPEN_MAX);
        let connections = available.saturating_sub(tables);
        let for_peers = (connections / 4).min(CONNECTIONS_MAX - CLIENTS_MAX);
        Self {
            tables,
            connections,
            clients: connections - for_peers,
        }
    }

    /// Logs a warning if the limit on open files has lowered the number of clients.
    pub(crate) fn warn_if_limit_is_low(self) {
        if self.clients < CLIENTS_MAX {
            super::log(format_args!(
                "the limit on open files allows only {} clients; raise it to {FILES_WANTED} (ulimit -n) to allow {CLIENTS_MAX}",
                self.clients
            ));
        }
    }
}

/// Returns how many files the process may open, up to [`FILES_WANTED`].
#[cfg(unix)]
fn raise_file_limit() -> usize {
    use rustix::process::{Resource, Rlimit, getrlimit, setrlimit};

    let capped = |limit: Option<u64>| limit.unwrap_or(u64::MAX).min(FILES_WANTED as u64);
    let limit = getrlimit(Resource::Nofile);
    let (soft, hard) = (capped(limit.current), capped(limit.maximum));
    let raised = Rlimit {
        current: Some(hard),
        ..limit
    };
    match soft < hard && setrlimit(Resource::Nofile, raised).is_ok() {
        true => hard as usize,
        false => soft as usize,
    }
}

#[cfg(not(unix))]
fn raise_file_limit() -> usize {
    FILES_WANTED
}

/// Returns the free space on the disk that holds `path`, if the operating system reports it.
#[cfg(unix)]
pub(crate) fn free_disk_bytes(path: &Path) -> Option<u64> {
    let disk = rustix::fs::statvfs(path).ok()?;
    (disk.f_blocks > 0).then(|| disk.f_bavail.saturating_mul(disk.f_frsize))
}

#[cfg(not(unix))]
pub(crate) fn free_disk_bytes(_: &Path) -> Option<u64> {
    None
}
