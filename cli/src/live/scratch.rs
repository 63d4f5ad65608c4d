//! Free ports and a temporary data folder, for a cluster that a test starts with `kvorum serve --port 0 --temporary`.

use core::ops::Range;
use std::hash::{BuildHasher as _, RandomState};
use std::net::{IpAddr, TcpListener, UdpSocket};

use kvorum_server::cluster::ClusterFolder;
use kvorum_server::limits::PROCESSES_MAX;
use tempfile::TempDir;

use crate::exit::Stop;

/// The ports to choose from. They are below the ephemeral ranges of Linux, macOS and Windows, so an outgoing connection
/// can't take a node's port while the node is down.
const PORTS: Range<u16> = 20_000..32_000;
/// The number of consecutive ports that each cluster reserves, which is enough for the largest cluster.
const BLOCK_PORTS: u16 = PROCESSES_MAX as u16;
/// The start of the name of every temporary data folder.
const FOLDER_PREFIX: &str = "kvorum-temporary-cluster-";

/// A block of consecutive free ports, which no other `kvorum serve --port 0` chooses while this value exists.
#[derive(Debug)]
pub(super) struct ReservedPorts {
    /// The port for node n1.
    pub first: u16,
    /// The nodes must bind the TCP ports themselves, so the UDP port with the first number serves as the block's lock.
    _lock: UdpSocket,
}

impl ReservedPorts {
    /// Reserves a block on `address`. The search starts at a random block, so that a client that outlives its cluster
    /// is unlikely to reach the next one.
    pub(super) fn reserve(address: IpAddr) -> Result<Self, Stop> {
        let mut blocks: Vec<u16> = PORTS.step_by(BLOCK_PORTS.into()).collect();
        let start = RandomState::new().hash_one(address) % blocks.len() as u64;
        blocks.rotate_left(start as usize);
        let mut cause = String::new();
        for first in blocks {
            match Self::reserve_from_port(address, first) {
                Ok(reserved) => return Ok(reserved),
                Err(error) => cause = error.to_string(),
            }
        }
        Err(Stop::Environment(format!(
            "cannot find {BLOCK_PORTS} consecutive free ports on {address} between {} and {} ({cause}); choose \
             the ports with --port",
            PORTS.start, PORTS.end
        )))
    }

    fn reserve_from_port(address: IpAddr, first: u16) -> std::io::Result<Self> {
        let lock = UdpSocket::bind((address, first))?;
        for port in first..first + BLOCK_PORTS {
            TcpListener::bind((address, port))?;
        }
        Ok(Self { first, _lock: lock })
    }
}

/// Creates a data folder that is deleted when the returned value is dropped.
pub(super) fn create_temporary_folder() -> Result<TempDir, Stop> {
    delete_abandoned_folders();
    let created = tempfile::Builder::new().prefix(FOLDER_PREFIX).tempdir();
    created.map_err(|why| {
        Stop::Environment(format!(
            "cannot create a temporary folder: {why}; set TMPDIR to a writable folder, or use --data"
        ))
    })
}

/// Deletes the temporary folders of supervisors that were killed before they could do it themselves.
fn delete_abandoned_folders() {
    let entries = std::fs::read_dir(std::env::temp_dir());
    for entry in entries.into_iter().flatten().flatten() {
        let folder = ClusterFolder(entry.path());
        let name = entry.file_name();
        // A supervisor takes the lock before it writes the plan, so this never matches a cluster that is starting.
        if name.to_string_lossy().starts_with(FOLDER_PREFIX)
            && folder.plan().is_ok()
            && !folder.is_served()
        {
            // Ignore errors, because the folder may belong to another user.
            drop(std::fs::remove_dir_all(&folder.0));
        }
    }
}
