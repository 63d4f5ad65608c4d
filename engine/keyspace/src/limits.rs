//! The limits of the Redis protocol and of the replicated keyspace.

pub use kvorum_base::limits::KEY_BYTES_MAX;

/// The maximum length of an inline request, in bytes.
pub const LINE_BYTES_MAX: usize = 64 << 10;
/// The maximum length of a `KEYS` or `MATCH` pattern, in bytes. Matching time is proportional to the pattern length
/// times the key length.
pub const PATTERN_BYTES_MAX: usize = 1 << 10;
/// The maximum size of a reply, in bytes. The node also stops reading from a client that has more unsent bytes than
/// this.
pub const REPLY_BYTES_MAX: usize = 64 << 20;
/// The maximum size of one request, or of all commands queued in one transaction, in bytes.
pub const REQUEST_BYTES_MAX: usize = 16 << 20;
/// The maximum number of arguments in a request, including the command name.
pub const REQUEST_WORDS_MAX: usize = 1 << 18;
/// The maximum number of random picks that a command such as `SRANDMEMBER` returns for a negative count, which allows
/// repeats.
pub const DRAWS_MAX: u64 = 1 << 16;
/// The maximum number of members that a union, an intersection or a difference reads or looks up. A long member counts
/// several times.
pub const COMBINE_STEPS_MAX: usize = 1 << 24;
/// The maximum size of the members that a command such as `ZUNIONSTORE` holds in memory as its result, in bytes.
pub(crate) const COMBINE_BYTES_MAX: usize = 256 << 20;
/// The size of the examined elements, in bytes, at which a page of `HSCAN`, `SSCAN` or `ZSCAN` ends, whatever its `COUNT`.
pub const SCAN_PAGE_BYTES_MAX: usize = 8 << 20;
/// The number of databases that `SELECT` can choose from.
pub const DATABASES: usize = 16;
/// The maximum number of Raft groups in a cluster.
pub const SHARDS_MAX: usize = 64;
/// The maximum size of a string, in bytes.
pub const STRING_BYTES_MAX: usize = 16 << 20;
/// The maximum size of the key under which a collection stores an element, in bytes.
pub const ELEMENT_KEY_BYTES_MAX: usize = KEY_BYTES_MAX + 32;
/// The maximum amount of data that one command, transaction or script can write, in bytes.
pub const WRITE_BYTES_MAX: usize = 256 << 20;
/// The size of a batch of changes, in bytes, above which it is split into several log entries.
pub const UNSPLIT_BATCH_BYTES_MAX: usize = 8 << 20;
/// The size of a batch of changes, in bytes, at which a leader stops adding commands to it.
pub const BATCH_BYTES_MAX: usize = 4 << 20;
/// The maximum number of batches that a leader has proposed and not yet applied. Later commands share the next batch.
pub const BATCHES_IN_FLIGHT_MAX: usize = 2;
/// The maximum number of a client's pipelined commands that go to the leader together.
pub const WORK_STEPS_MAX: usize = 512;
/// The size of the replies, in bytes, at which the leader returns the rest of a pipeline to its connection.
pub const WORK_REPLY_BYTES_MAX: usize = 1 << 20;
/// The maximum total size of the replies that a leader holds until a majority confirms them, in bytes.
pub const HELD_REPLY_BYTES_MAX: usize = 256 << 20;
/// The maximum size of a write's reply that a leader saves for a retry, in bytes. The retry of a larger one gets an error.
pub const SAVED_REPLY_BYTES_MAX: usize = 20 << 20;
/// The total size of the replies that a leader has saved for one node, in bytes, at which that node's writes wait.
pub const SAVED_REPLIES_BYTES_MAX: usize = 256 << 20;
/// The size of the data in one piece of a snapshot, in bytes. The leader serves clients between two pieces.
pub const SNAPSHOT_PIECE_BYTES: usize = 64 << 10;
/// The maximum number of pieces of a snapshot that have been sent and not yet stored. The shards share this
/// number, but each can always send two pieces.
pub const SNAPSHOT_PIECES_IN_FLIGHT_MAX: usize = 64;
/// The size of the row caches of all leaders on one node, in bytes.
pub const ROW_CACHE_BYTES_MAX: usize = 32 << 20;
/// The number of watched keys that a leader is sure to remember. If it has forgotten one, `EXEC` aborts.
pub const WATCHED_KEYS_MAX: usize = 1 << 16;
/// The size of the applied log entries that a replica keeps for followers that fall behind, in bytes.
pub const KEPT_LOG_BYTES_MAX: usize = 32 << 20;
/// The number of applied log entries that a replica keeps for followers that fall behind.
pub const KEPT_LOG_ENTRIES_MAX: u64 = 1 << 15;
/// The maximum product of the lengths of the two strings that `LCS` compares. Its time and memory grow with this number.
pub const LCS_CELLS_MAX: usize = 1 << 25;
/// The size of a client's pipelined commands, in bytes, at which a session stops adding commands to one `ClientWork`.
/// The remaining commands go to the leader later.
pub const WORK_REQUEST_BYTES_MAX: usize = 1 << 20;
/// The amount of input that a session reads ahead while it waits for the leader or for its client, in bytes.
pub const INPUT_AHEAD_BYTES_MAX: usize = 1 << 20;
/// The maximum number of different channels and patterns that one node's clients subscribe to.
pub const SUBSCRIPTIONS_MAX: usize = 1 << 15;
/// The maximum size of a script's source code, in bytes.
pub const SCRIPT_BYTES_MAX: usize = 256 << 10;
/// The work that a script can do, in milliseconds on a typical machine. It is estimated from counts, without a clock.
pub const SCRIPT_WORK_MS_MAX: usize = 250;
/// The real time after which a live node stops a script whose work was underestimated, in milliseconds.
pub const SCRIPT_ELAPSED_MS_MAX: u64 = 500;
/// The real time after which a live leader with followers stops a command or a transaction, in milliseconds.
pub const STEP_ELAPSED_MS_MAX: u64 = 20_000;
/// The maximum time by which slow commands can extend a request's timeout, in milliseconds.
pub const BUSY_WAIT_MS_MAX: u64 = 60_000;
/// The maximum number of times that the words `and`, `or`, `elseif` and `break` occur in a script. Lua compiles a chain of
/// them in quadratic time, and can't be interrupted while it does.
pub const SCRIPT_JUMPS_MAX: usize = 1 << 13;
/// The maximum number of forwarded requests that wait for a busy leader's next turn. Further ones are sent again later.
pub const DEFERRED_FORWARDS_MAX: usize = 1 << 12;
/// The maximum amount of memory that a script can use, including garbage that isn't collected yet, in bytes.
pub const SCRIPT_MEMORY_BYTES_MAX: usize = 64 << 20;
/// The total size of the scripts that a node keeps in compiled form, in bytes of source code.
pub const COMPILED_BYTES_MAX: usize = 2 << 20;
/// The number of operations on stored keys, or a script's equivalent work, at which the leader returns the rest of a
/// pipeline to its connection, and leaves other work for its next turn. Heartbeats can then go out between slow commands.
pub const WORK_OPERATIONS_MAX: u64 = 50_000;
/// The largest difference at which two wall clocks still agree, in milliseconds.
pub const CLOCK_OFFSET_MS_MAX: u64 = 1000;
/// The maximum memory that all clients of a node hold together, in bytes. It covers unfinished and running requests, open
/// transactions, watched keys, subscriptions and unread replies. Above it, the node disconnects the largest clients.
pub const CLIENT_MEMORY_BYTES_MAX: usize = 512 << 20;
/// The maximum number of times that one command is parked without getting further than the time before. After that, it
/// waits for the disk instead.
pub(crate) const PARKS_PER_COMMAND_MAX: usize = 16;
/// The same limit for the operations of all its attempts, because a parked command starts over each time.
pub(crate) const PARKED_OPERATIONS_MAX: u64 = 500_000;
/// The operations that a command's undone attempts may always use.
pub(crate) const PARKED_OPERATIONS_MIN: u64 = 1 << 14;
/// Beyond that, they may use this many times the operations of the longest attempt, which keeps the total work linear.
pub(crate) const PARKED_REPEATS_MAX: u64 = 8;
/// The maximum number of keys and ranges that are loaded each time a command is parked.
pub(crate) const LOAD_READS_MAX: usize = 1 << 14;
/// The size of the writes that wait for the storage thread, in bytes, at which the replicas stop adding more. The parts of
/// one batch are always added together.
pub(crate) const QUEUED_WRITE_BYTES_MAX: usize = 8 << 20;
/// The size of the applied log entries that a replica keeps in its store, in bytes. It can have up to twice as much.
pub(crate) const STORED_LOG_BYTES_MIN: usize = 1 << 20;
