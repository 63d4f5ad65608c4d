//! The commands that need no register queue, because they concern a connection, the node or the whole keyspace.

use super::CrossRegisterStrategy::Refused;
use super::{RedisCommand, front_end_command};

#[rustfmt::skip]
pub(super) const KEYSPACE: &[RedisCommand] = &[
    front_end_command("scan", -2, "Returns the next page of keys, in key order"),
    front_end_command("keys", 2, "Returns all keys that match a pattern"),
    front_end_command("randomkey", 1, "Returns a random key"),
    front_end_command("wait", 3, "Returns how many replicas beyond the first have every acknowledged write"),
];

#[rustfmt::skip]
pub(super) const TRANSACTIONS: &[RedisCommand] = &[
    front_end_command("multi", 1, "Starts a transaction on one key, or on keys that share a hash tag"),
    front_end_command("exec", 1, "Runs the queued commands atomically"),
    front_end_command("discard", 1, "Discards the queued commands"),
    front_end_command("watch", -2, "Aborts the next EXEC if any of these keys changes").with_keys(-1, 1, Refused),
    front_end_command("unwatch", 1, "Stops watching all keys"),
];

#[rustfmt::skip]
pub(super) const CONNECTION: &[RedisCommand] = &[
    front_end_command("ping", -1, "Checks that this node responds"),
    front_end_command("echo", 2, "Returns the given message"),
    front_end_command("hello", -1, "Chooses RESP2 or RESP3"),
    front_end_command("auth", -2, "Authenticates the connection"),
    front_end_command("select", 2, "Selects database 0, the only database"),
    front_end_command("client", -2, "ID, GETNAME, SETNAME, SETINFO, INFO, LIST, NO-EVICT"),
    front_end_command("readonly", 1, "Has no effect, because every node serves reads"),
    front_end_command("readwrite", 1, "Has no effect, because every node accepts writes"),
    front_end_command("reset", 1, "Resets the connection to its initial state"),
    front_end_command("quit", -1, "Closes the connection"),
];

#[rustfmt::skip]
pub(super) const SERVER: &[RedisCommand] = &[
    front_end_command("dbsize", 1, "Counts all keys"),
    front_end_command("flushdb", -1, "Deletes all keys, one at a time").with_write_flag(),
    front_end_command("flushall", -1, "The same as FLUSHDB").with_write_flag(),
    front_end_command("info", -1, "Returns information and statistics about this node"),
    front_end_command("time", 1, "Returns this node's clock time"),
    front_end_command("config", -2, "GET"),
    front_end_command("command", -1, "Describes the commands; COUNT, LIST, INFO, DOCS, GETKEYS"),
    front_end_command("cluster", -2, "INFO, SHARDS, SLOTS, NODES, MYID, KEYSLOT"),
    front_end_command("kvorum", -2, "OWNERS lists a key's replicas; FAULTS reloads the faults file"),
];
