//! The commands that the front end carries out itself: they are about a connection, the node or all keys.

use super::AcrossRegisters::Refused;
use super::{RedisCommand, of_front};

#[rustfmt::skip]
pub(super) const KEYSPACE: &[RedisCommand] = &[
    of_front("scan", -2, "The next page of all keys, in their order"),
    of_front("keys", 2, "All keys that match a pattern"),
    of_front("randomkey", 1, "One of all keys"),
    of_front("wait", 3, "How many copies beyond the first every acknowledged write has"),
];

#[rustfmt::skip]
pub(super) const TRANSACTIONS: &[RedisCommand] = &[
    of_front("multi", 1, "Begins to queue commands on one key, or on the keys of one hash tag"),
    of_front("exec", 1, "Runs what is queued as one change"),
    of_front("discard", 1, "Drops what is queued"),
    of_front("watch", -2, "Lets the next EXEC run only while these keys stay as they are").keys(-1, 1, Refused),
    of_front("unwatch", 1, "Ends every WATCH"),
];

#[rustfmt::skip]
pub(super) const CONNECTION: &[RedisCommand] = &[
    of_front("ping", -1, "Shows that this node answers"),
    of_front("echo", 2, "Gives its word back"),
    of_front("hello", -1, "Chooses RESP2 or RESP3"),
    of_front("auth", -2, "Takes the user default, who has no password"),
    of_front("select", 2, "Takes 0, the only database"),
    of_front("client", -2, "ID, GETNAME, SETNAME, SETINFO, INFO"),
    of_front("readonly", 1, "Changes nothing: every node reads"),
    of_front("readwrite", 1, "Changes nothing: every node writes"),
    of_front("reset", 1, "Makes the connection as it was at first"),
    of_front("quit", -1, "Ends the connection"),
];

#[rustfmt::skip]
pub(super) const SERVER: &[RedisCommand] = &[
    of_front("dbsize", 1, "Counts all keys"),
    of_front("flushdb", -1, "Deletes all keys, one after the other").writing(),
    of_front("flushall", -1, "The same as FLUSHDB").writing(),
    of_front("info", -1, "What this node is, and what it has counted"),
    of_front("time", 1, "The time that this node goes by"),
    of_front("config", -2, "GET"),
    of_front("command", -1, "This table; COUNT, LIST, INFO, DOCS, GETKEYS"),
    of_front("cluster", -2, "INFO, SHARDS, SLOTS, NODES, MYID, KEYSLOT"),
    of_front("kvorum", -2, "OWNERS of a key; FAULTS reads the file of faults anew"),
];
