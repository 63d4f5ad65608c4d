//! The limits of a live node, in addition to the engine's own limits.

use core::time::Duration;

use kvorum::base::limits::RECORD_BYTES_MAX;
pub use kvorum_keyspace::limits::{
    CLIENT_MEMORY_BYTES_MAX, DRAWS_MAX, LINE_BYTES_MAX, PATTERN_BYTES_MAX, REPLY_BYTES_MAX,
    REQUEST_BYTES_MAX, REQUEST_WORDS_MAX,
};

/// The maximum number of node processes in a cluster.
pub const PROCESSES_MAX: u32 = 16;
/// The maximum number of concurrent clients per node. A low limit on open files reduces this number.
pub const CLIENTS_MAX: usize = 1 << 12;
/// The maximum number of incoming connections per node. It exceeds the client limit, so that peers can always connect.
pub const CONNECTIONS_MAX: usize = CLIENTS_MAX + 256;
/// The maximum number of SSTables that a node keeps open. A low limit on open files reduces this number.
pub const TABLES_OPEN_MAX: usize = 1 << 10;
/// The number of file descriptors that a node reserves for its WAL, manifest, compactions and peer connections.
pub const FILES_RESERVED: usize = 96;
/// The maximum total size of the unread replies of a node's clients, in bytes. They share this limit with the
/// clients' other buffers.
pub const UNREAD_REPLY_BYTES_MAX: usize = CLIENT_MEMORY_BYTES_MAX;
/// The maximum nesting depth of arrays that the client accepts in a reply.
pub const REPLY_DEPTH_MAX: usize = 16;
/// The maximum number of commands in progress per connection. Further commands wait in the socket's buffer.
pub const PIPELINE_COMMANDS_MAX: usize = 128;
/// The maximum number of commands in a transaction.
pub const TRANSACTION_COMMANDS_MAX: usize = 1 << 10;
/// The maximum number of registers that a node processes concurrently. Commands for other registers wait.
pub const REGISTERS_AT_WORK_MAX: usize = 1 << 10;
/// The maximum number of registers that a multi-key command such as `SUNION` can read.
pub const REGISTERS_GATHERED_MAX: usize = 128;
/// How long `WATCH` is sure to keep watching a register that has no keys. After that, `EXEC` may abort.
pub const EMPTY_WATCH_MAX: Duration = Duration::from_secs(30 * 60);
/// The maximum number of unfinished scans that a node remembers. It also remembers this many `SCAN` cursors that were
/// already used.
pub const CURSORS_MAX: usize = 1 << 12;
/// How long a new connection can stay open without sending anything.
pub const SILENCE_MAX: Duration = Duration::from_secs(300);
/// How long a connection can stall in the middle of a request, or leave its replies unread, before it is closed.
pub const STALL_MAX: Duration = Duration::from_secs(30);
/// How long a Raft node that is stuck in one turn of its event loop keeps telling its peers that it is alive. After that,
/// they replace it as their leader.
pub const BUSY_TURN_MAX: Duration = Duration::from_secs(30);
/// The maximum request timeout, and also the maximum delay that a fault can inject.
pub const TIMEOUT_MAX: Duration = Duration::from_secs(60);
/// The maximum size of a message between peers, in bytes.
pub const FRAME_BYTES_MAX: usize = RECORD_BYTES_MAX;
/// The maximum size of the send queue for one peer, in bytes. Further messages to that peer are dropped.
pub const PEER_QUEUE_BYTES_MAX: usize = 32 << 20;
/// The size of that queue, in bytes, up to which a Raft node still adds its clients' requests and replies. Nothing sends
/// those again, so a client would wait for the whole timeout.
pub const FORWARD_QUEUE_BYTES_MAX: usize = 256 << 20;
/// The maximum length of the password, in bytes.
pub const PASSWORD_BYTES_MAX: usize = 512;
/// The maximum number of backups that a node serves at the same time.
pub const BACKUPS_MAX: usize = 4;
/// How long a node keeps a backup open while its client fetches nothing. An open backup holds back compaction.
pub const BACKUP_IDLE_MAX: Duration = Duration::from_secs(120);
/// The size at which a node's log file is rotated, in bytes.
pub const LOG_BYTES_MAX: u64 = 8 << 20;
/// The rate at which a Raft node reads its store to verify the checksums, in bytes per second.
pub const SCRUB_BYTES_PER_SECOND_MAX: u64 = 4 << 20;
/// The rate at which a Raft node flushes and compacts in the background, in bytes of input per second. Only compactions
/// are held back, and if they fall too far behind, the storage thread helps with them.
pub(crate) const COMPACTION_BYTES_PER_SECOND_MAX: u64 = 64 << 20;
