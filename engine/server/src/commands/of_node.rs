//! The commands that the front end handles itself, because they concern a connection, the node or the whole keyspace.

use super::AcrossRegisters::Refused;
use super::{RedisCommand, of_front};

#[rustfmt::skip]
pub(super) const KEYSPACE: &[RedisCommand] = &[
    of_front("scan", -2, "Returns the next page of keys, in key order"),
    of_front("keys", 2, "Returns all keys that match a pattern"),
    of_front("randomkey", 1, "Returns a random key"),
    of_front("wait", 3, "Returns how many replicas beyond the first have every acknowledged write"),
];

#[rustfmt::skip]
pub(super) const TRANSACTIONS: &[RedisCommand] = &[
    of_front("multi", 1, "Starts a transaction on one key, or on keys that share a hash tag"),
    of_front("exec", 1, "Runs the queued commands atomically"),
    of_front("discard", 1, "Discards the queued commands"),
    of_front("watch", -2, "Aborts the next EXEC if any of these keys changes").keys(-1, 1, Refused),
    of_front("unwatch", 1, "Stops watching all keys"),
];

#[rustfmt::skip]
pub(super) const CONNECTION: &[RedisCommand] = &[
    of_front("ping", -1, "Checks that this node responds"),
    of_front("echo", 2, "Returns the given message"),
    of_front("hello", -1, "Chooses RESP2 or RESP3"),
    of_front("auth", -2, "Accepts the user 'default', which has no password"),
    of_front("select", 2, "Selects database 0, the only database"),
    of_front("client", -2, "ID, GETNAME, SETNAME, SETINFO, INFO"),
    of_front("readonly", 1, "Has no effect, because every node serves reads"),
    of_front("readwrite", 1, "Has no effect, because every node accepts writes"),
    of_front("reset", 1, "Resets the connection to its initial state"),
    of_front("quit", -1, "Closes the connection"),
];

#[rustfmt::skip]
pub(super) const SERVER: &[RedisCommand] = &[
    of_front("dbsize", 1, "Counts all keys"),
    of_front("flushdb", -1, "Deletes all keys, one at a time").writing(),
    of_front("flushall", -1, "The same as FLUSHDB").writing(),
    of_front("info", -1, "Returns information and statistics about this node"),
    of_front("time", 1, "Returns this node's clock time"),
    of_front("config", -2, "GET"),
    of_front("command", -1, "Describes the commands; COUNT, LIST, INFO, DOCS, GETKEYS"),
    of_front("cluster", -2, "INFO, SHARDS, SLOTS, NODES, MYID, KEYSLOT"),
    of_front("kvorum", -2, "OWNERS lists a key's replicas; FAULTS reloads the faults file"),
];
