//! All of the store's limits, with their units. They keep memory use bounded. An operation that would exceed one fails
//! with [`Error::TooLarge`], [`Error::Overloaded`] or [`Error::InvalidArgument`].
//!
//! [`Error::TooLarge`]: crate::Error::TooLarge
//! [`Error::Overloaded`]: crate::Error::Overloaded
//! [`Error::InvalidArgument`]: crate::Error::InvalidArgument

/// The maximum length of a key, in bytes.
pub const KEY_BYTES_MAX: usize = 1 << 10;
/// The maximum length of a value, in bytes.
pub const VALUE_BYTES_MAX: usize = 1 << 20;
/// The maximum number of concurrent versions (siblings) that a write may leave on a key. A merge may exceed it.
pub const SIBLINGS_MAX: usize = 64;
/// The number of recent idempotency keys that are remembered for each key.
pub const TOKENS_MAX: usize = 32;
/// The maximum number of actors (node, incarnation and epoch) that a write may leave in a key's version vector. A merge
/// may exceed it.
pub const ACTORS_MAX: usize = 1 << 10;
/// The maximum size of an encoded causal context, in bytes.
pub const CONTEXT_BYTES_MAX: usize = 1 << 16;
/// The maximum size of a WAL record, in bytes. It is large enough for a key with all of its siblings.
pub const RECORD_BYTES_MAX: usize = 1 << 27;
/// The maximum number of items in any one list in a message between nodes.
pub const MESSAGE_ITEMS_MAX: usize = 1 << 18;
/// The maximum number of nodes in a cluster.
pub const NODES_MAX: u32 = 128;
/// The maximum number of ring tokens (virtual nodes) for a node of weight 1.
pub const TOKENS_PER_NODE_MAX: u32 = 1 << 10;
/// The maximum number of tokens in a ring. That many tokens take 16 MiB.
pub const RING_TOKENS_MAX: u64 = 1 << 20;
/// Tokens of a ring whose tokens are allocated. Each join surveys all of them.
pub const ALLOCATION_TOKENS_MAX: u64 = 1 << 13;
/// The maximum number of partitions in a ring that is divided into fixed, equal partitions.
pub const PARTITIONS_MAX: u32 = 1 << 14;
/// The maximum number of keys that consistent hashing with bounded loads can place.
pub const BOUNDED_KEYS_MAX: usize = 1 << 20;
/// The maximum placement weight of a node.
pub const WEIGHT_MAX: u32 = 64;
/// The maximum number of requests that one node coordinates at a time.
pub const REQUESTS_PENDING_MAX: usize = 1 << 12;
/// The minimum memtable size of a simulated node, in bytes. It must be able to hold a key of the maximum length.
pub const MEMTABLE_BYTES_MIN: u64 = 2 << 10;
/// The maximum number of actions recorded in a cluster's journal.
pub const JOURNAL_ENTRIES_MAX: usize = 1 << 17;
/// The maximum total size of the keys and values in a cluster's journal, in bytes.
pub const JOURNAL_BYTES_MAX: usize = 64 << 20;
/// The maximum number of replica lists that a cluster caches for a user-supplied placement.
pub const OWNER_LISTS_MAX: usize = 1 << 16;
/// The maximum number of actions that a user-supplied node may queue while it waits for its disk.
pub const NODE_ACTIONS_MAX: usize = 1 << 16;
/// The maximum number of requests per cluster that have been started but not yet awaited.
pub const TICKETS_MAX: usize = 1 << 16;
/// The maximum number of pending messages and timers in the simulator's event queue.
pub const WORLD_QUEUE_MAX: usize = 1 << 20;
/// The maximum number of trace events kept for drawing diagrams. Later events still contribute to the trace hash.
pub const TRACE_EVENTS_MAX: usize = 1 << 18;
/// The maximum number of frames in a recording of a simulation.
pub const RECORDING_FRAMES_MAX: usize = 1 << 14;
/// The maximum number of keys that a recording tracks.
pub const RECORDING_KEYS_MAX: usize = 8;
/// The maximum number of requests in one segment (take) of a recording.
pub const TAKE_CALLS_MAX: usize = 12;
/// The maximum number of messages of each type in one segment (take) of a recording. The same limit applies to fsyncs
/// and to notes.
pub const TAKE_ALIKE_MAX: usize = 36;
/// The maximum number of node state changes in one segment (take) of a recording. Every node's state is captured once
/// more at the end of the segment.
pub const TAKE_SIGHTS_MAX: usize = 256;
/// The maximum number of faults and requests that can be scheduled for a later time.
pub const PLANNED_MAX: usize = 1 << 10;
/// The maximum number of keys listed in one repair message.
pub const REPAIR_KEYS_MAX: usize = 1 << 10;
/// The maximum total size of the cells in one repair message, in bytes. A larger cell is sent in a message of its own.
pub const REPAIR_BYTES_MAX: usize = 1 << 22;
/// The maximum size of a scenario script, in bytes.
pub const SCRIPT_BYTES_MAX: usize = 1 << 20;
/// The maximum length of one line of a scenario script, in bytes.
pub const SCRIPT_LINE_BYTES_MAX: usize = 1 << 16;
/// The maximum virtual time that one command may simulate, in seconds (10 days).
pub const RUN_SECONDS_MAX: u64 = 864_000;
/// The maximum total virtual time of a run, in seconds (100 years). This is well below the point at which the 64-bit
/// nanosecond clock saturates.
pub const TIME_SECONDS_MAX: u64 = 100 * 365 * 86_400;
/// The maximum number of requests per run that are recorded for the consistency checkers.
pub const HISTORY_OPERATIONS_MAX: usize = 1 << 21;
/// The maximum number of named requests, or of variables, that a script may have at one time.
pub const SCRIPT_NAMES_MAX: usize = 1 << 12;
/// The maximum number of steps (script lines) in one torture test scenario.
pub const TORTURE_STEPS_MAX: usize = 1 << 14;
/// The maximum number of operations in one `load` command.
pub const LOAD_OPERATIONS_MAX: u64 = 1_000_000;
/// The maximum number of keys sampled to measure key movement or load balance.
pub const SAMPLE_KEYS_MAX: u64 = 1_000_000;
/// The largest memtable size that can be configured, in bytes.
pub const MEMTABLE_BYTES_MAX: usize = 2_usize.saturating_pow(32);
/// The largest block cache size that can be configured, in bytes.
pub const CACHE_BYTES_MAX: usize = 2_usize.saturating_pow(40);
/// The maximum number of snapshots that a store keeps open at a time.
pub const SNAPSHOTS_MAX: usize = 1 << 16;
/// The number of recent operations that a Paxos register remembers so that none is applied twice.
pub const REGISTER_OPS_REMEMBERED: usize = 64;
/// The maximum number of past member lists that a topology keeps for placements that depend on membership history.
pub const TOPOLOGY_PAST_MAX: usize = 1 << 9;
/// The highest valid topology epoch. A topology with a higher epoch is rejected.
pub const TOPOLOGY_EPOCH_MAX: u64 = 1 << 56;
/// The highest valid Paxos ballot round. A proposal with a higher round is rejected, because it could leave no higher
/// round for other proposers to use.
pub const BALLOT_ROUND_MAX: u64 = 1 << 56;
/// The maximum number of messages from future topology epochs that a node buffers until it learns the new topology.
/// Further messages are dropped.
pub const PARKED_MESSAGES_MAX: usize = 1 << 10;
/// The number of registers that a node purges concurrently while it keeps up with its clients.
pub const COLLECTED_AT_ONCE: usize = 16;
/// The number of registers that a node purges concurrently when it has fallen behind.
pub const COLLECTED_AT_ONCE_MAX: usize = 1 << 9;
/// The maximum number of purged registers that wait to be erased. Further ones are erased without a delay.
pub const ERASES_DELAYED_MAX: usize = 1 << 12;
/// The number of registers whose stale replicas a node updates concurrently.
pub const CATCH_UPS_AT_ONCE: usize = 1 << 6;
/// The maximum number of registers that wait to have their stale replicas updated.
pub const CATCH_UP_QUEUE_MAX: usize = 1 << 14;
/// The pause after a page of keys that had nothing to purge, in milliseconds.
pub const PURGE_PAGE_PAUSE_MS: u64 = 10;
/// The maximum number of registers that one garbage collection pass scans for deletes.
pub const REGISTERS_LOOKED_AT: usize = 1 << 10;
/// The maximum number of conditions on one register update.
pub const REGISTER_CONDITIONS_MAX: usize = 16;
/// The maximum number of updates to one register that are batched into a single Paxos proposal.
pub const REGISTER_BATCH_MAX: usize = 8;
/// The maximum number of registers for which a node caches an already prepared Paxos ballot for its next proposal.
pub const REGISTERS_PREPARED_MAX: usize = 1 << 10;
/// The maximum number of conditions on one conditional write.
pub const CONDITIONS_MAX: usize = 1 << 10;
/// The maximum number of tables in a cluster.
pub const TABLES_MAX: usize = 200;
/// The maximum TTL of a value, in milliseconds (100 years).
pub const TTL_MS_MAX: u64 = 100 * 365 * 86_400_000;
/// The number of in-flight storage operations at which a node starts to reject operations from its peers.
pub const OPERATIONS_PENDING_MAX: usize = 1 << 12;
/// The number of keys for which a node counts requests in order to detect hot keys.
pub const HOT_KEYS_TRACKED: usize = 16;
/// The size limit for the hints sent in one hinted handoff message, in bytes.
pub const HINT_BATCH_BYTES: usize = 1 << 18;
/// The maximum number of hints that a node accepts in one hinted handoff message.
pub const REPLAY_CELLS_MAX: usize = 1 << 14;
/// The maximum number of keys in one page of a range scan.
pub const SCAN_KEYS_MAX: usize = 1 << 10;
/// The maximum size of one page of a range scan, and of the cells that one node sends for that page, in bytes. A larger
/// cell is sent on its own.
pub const SCAN_BYTES_MAX: usize = 1 << 22;
/// Tombstones of one round of purging.
pub const PURGE_KEYS_MAX: usize = 1 << 13;
/// The maximum number of keys examined in one scan for tombstones to purge.
pub const PURGE_KEYS_LOOKED_AT: usize = 1 << 12;
/// The highest valid repair epoch. Higher values are rejected.
pub const REPAIR_EPOCH_MAX: u64 = 1 << 56;
/// The maximum number of client sessions in a cluster.
pub const SESSIONS_MAX: usize = 1 << 12;
/// The maximum number of keys that one client session tracks.
pub const SESSION_KEYS_MAX: usize = 1 << 16;
/// The maximum number of keys in one batch of gets or puts.
pub const BATCH_KEYS_MAX: usize = 1 << 12;
/// The maximum rate of a `load` command, in requests per second.
pub const LOAD_RATE_MAX: u64 = 1_000_000;
/// The maximum total size of the keys, values and contexts in a run's recorded request history, in bytes (1 GiB).
pub const HISTORY_BYTES_MAX: usize = 1 << 30;
/// The maximum number of search steps that the linearizability checker takes for one key, including steps that it later
/// backtracks. Beyond this, the result is "not decided".
pub const LINEARIZABLE_STEPS_MAX: u64 = 1 << 24;
/// The maximum size of the linearizability checker's memoization table, in bytes. Beyond this, the result is "not
/// decided".
pub const LINEARIZABLE_MEMO_BYTES_MAX: usize = 1 << 28;
/// The maximum number of messages queued on simulated network links that are holding back delivery.
pub const HELD_MESSAGES_MAX: usize = 1 << 16;
/// The maximum number of inputs queued for a paused node in the simulator. Further messages to that node are dropped.
pub const PAUSED_INPUTS_MAX: usize = 1 << 14;
/// The maximum number of operations queued for one simulated disk. Further operations are rejected.
pub const DISK_QUEUE_MAX: usize = 1 << 16;
/// The maximum number of keys that one repair step scans.
pub const REPAIR_LOOKS_MAX: usize = 1 << 14;
/// The maximum number of Merkle tree roots (one per replica set) in one repair message.
pub const REPAIR_ROOTS_MAX: usize = 1 << 10;
/// The maximum number of replica sets whose Merkle trees are compared below the root in one repair round.
pub const REPAIR_GROUPS_MAX: usize = 1 << 6;
/// The maximum number of Merkle tree rows in one repair message. Each row has 32 leaves, for a total of 64 KiB.
pub const REPAIR_ROWS_MAX: usize = 1 << 8;
/// The maximum number of hints that a node stores for one target node.
pub const HINTS_PER_TARGET_MAX: usize = 1 << 17;
/// The maximum number of hints for one target node that are held in memory while the disk is full.
pub const HINTS_UNWRITTEN_MAX: usize = 1 << 10;
/// The maximum disk space that a node uses for hints, in bytes (256 MiB).
pub const HINT_BYTES_MAX: u64 = 1 << 28;
/// The maximum number of set elements or map fields (including removed fields) that an update may leave in a CRDT. A
/// merge may exceed it.
pub const CRDT_ENTRIES_MAX: usize = 1 << 12;
/// The maximum encoded size that an update may leave a counter, set or map at, in bytes. It is half the value size
/// limit, so that two full states from either side of a network partition can still be merged, stored and then emptied.
pub const CRDT_BYTES_MAX: usize = VALUE_BYTES_MAX / 2;
/// The maximum number of increments with an idempotency key that a counter stores individually to detect retries.
pub const COUNTER_RECENT_MAX: usize = 1 << 8;
/// How long after the first attempt a write with an idempotency key can be retried and still count only once, in
/// milliseconds (10 minutes).
pub const IDEMPOTENCY_WINDOW_MS: u64 = 600_000;
/// The age, in milliseconds (1 hour), after which any node may compact an increment with an idempotency key into the
/// counter's sums. Before that, only the node that wrote the increment may do so. The limit exists because that node
/// may never come back.
pub const COUNTER_ADOPT_MS: u64 = 6 * IDEMPOTENCY_WINDOW_MS;

/// The maximum number of partitions that a leader-based cluster starts with.
pub const LEADER_PARTITIONS_MAX: u32 = 1 << 10;
/// The maximum number of times that one initial partition can be halved.
pub const SPLIT_DEPTH_MAX: u8 = 10;
/// The maximum number of expired keys and idempotency keys that one log entry removes.
pub const EXPIRED_PER_ENTRY_MAX: usize = 1 << 10;
/// The number of bytes of applied commands after which a replica compacts its whole log.
pub const APPLIED_LOG_BYTES_MAX: usize = 1 << 24;
/// The maximum number of messages that a node holds for replicas that it is about to create.
pub const EARLY_MESSAGES_MAX: usize = 1 << 10;
/// The number of a peer's most recent forwarded requests in which a node can recognize duplicates. It drops older ones.
pub const FORWARDS_REMEMBERED: usize = 1 << 13;

/// The maximum number of keys in one transaction. DynamoDB has the same limit.
pub const TRANSACTION_KEYS_MAX: usize = 100;
/// The maximum total size of a transaction's keys and values, in bytes.
pub const TRANSACTION_BYTES_MAX: usize = 4 << 20;
/// The maximum number of indexes and stream consumers of one cluster.
pub const STREAM_READERS_MAX: usize = 20;
/// The maximum length of the name of an index, an indexed field, a consumer or a large value, in bytes.
pub const SERVICE_NAME_BYTES_MAX: usize = 255;
/// The maximum size of a large value, in bytes. The simulator keeps every replica of it in memory.
pub const BLOB_BYTES_MAX: usize = 64 << 20;
/// The maximum number of chunks of one large value.
pub const BLOB_CHUNKS_MAX: usize = 1 << 12;
/// The maximum memory of the events that the checks of the services examine, in bytes. Past it, they reach no verdict.
pub const SERVICE_HISTORY_BYTES_MAX: usize = 1 << 29;
