//! The commands that a node answers itself, and `COMMAND`, which describes all commands.

use bytes::Bytes;

use crate::commands::{COMMAND_GROUPS, KeyPositions, KeyspaceCall, KeyspaceCommand};
use crate::data::Fallible;
use crate::resp::Resp;
use crate::resp::words::{display_argument, lowercase_argument, wrong_arity_error};

/// A command that doesn't go to a shard's leader.
#[derive(Debug)]
pub struct SessionCommand {
    /// The command's name, in lowercase.
    pub name: &'static str,
    /// The number of arguments, including the command name. A negative value `-n` means at least `n`.
    pub arity: i64,
    /// The Redis command group.
    pub group: &'static str,
    /// One sentence that says what the command does.
    pub summary: &'static str,
}

const fn session_command(
    name: &'static str,
    arity: i64,
    group: &'static str,
    summary: &'static str,
) -> SessionCommand {
    SessionCommand {
        name,
        arity,
        group,
        summary,
    }
}

/// The commands that a node answers itself.
pub const SESSION_COMMANDS: &[SessionCommand] = &[
    session_command("multi", 1, "transactions", "Starts a transaction."),
    session_command(
        "exec",
        1,
        "transactions",
        "Runs the queued commands atomically.",
    ),
    session_command("discard", 1, "transactions", "Drops the queued commands."),
    session_command(
        "watch",
        -2,
        "transactions",
        "Makes the next transaction abort if one of the keys changes.",
    ),
    session_command("unwatch", 1, "transactions", "Stops watching all keys."),
    session_command(
        "subscribe",
        -2,
        "pubsub",
        "Receives the messages of channels.",
    ),
    session_command(
        "unsubscribe",
        -1,
        "pubsub",
        "Stops receiving the messages of channels.",
    ),
    session_command(
        "psubscribe",
        -2,
        "pubsub",
        "Receives the messages of the channels that match patterns.",
    ),
    session_command(
        "punsubscribe",
        -1,
        "pubsub",
        "Stops receiving the messages that match patterns.",
    ),
    session_command(
        "ssubscribe",
        -2,
        "pubsub",
        "Receives the messages of shard channels.",
    ),
    session_command(
        "sunsubscribe",
        -1,
        "pubsub",
        "Stops receiving the messages of shard channels.",
    ),
    session_command(
        "pubsub",
        -2,
        "pubsub",
        "Lists the channels and counts their subscribers.",
    ),
    session_command(
        "hello",
        -1,
        "connection",
        "Selects the protocol version, and can also authenticate.",
    ),
    session_command("auth", -2, "connection", "Authenticates the connection."),
    session_command(
        "client",
        -2,
        "connection",
        "Names or describes connections.",
    ),
    session_command(
        "reset",
        1,
        "connection",
        "Returns the connection to its initial state.",
    ),
    session_command("quit", -1, "connection", "Closes the connection."),
    session_command(
        "readonly",
        1,
        "cluster",
        "Marks a cluster client's connection to a replica. The leader still serves all reads.",
    ),
    session_command("readwrite", 1, "cluster", "Undoes READONLY."),
    session_command(
        "asking",
        1,
        "cluster",
        "Has no effect, because hash slots never move.",
    ),
    session_command(
        "cluster",
        -2,
        "cluster",
        "Describes the shards and their leaders.",
    ),
    session_command(
        "wait",
        3,
        "server",
        "Returns the number of followers that are sure to have every acknowledged write.",
    ),
    session_command("command", -1, "server", "Describes the commands."),
    session_command(
        "info",
        -1,
        "server",
        "Reports the node's state and statistics.",
    ),
    session_command(
        "config",
        -2,
        "server",
        "Reads the settings, and turns keyspace notifications on or off.",
    ),
    session_command(
        "role",
        1,
        "server",
        "Reports the node's role in replication.",
    ),
    session_command(
        "lastsave",
        1,
        "server",
        "Returns when the data was last made durable.",
    ),
    session_command(
        "backup",
        -2,
        "server",
        "Reads a consistent copy of the data, for `kvorum backup`.",
    ),
    session_command(
        "kvorum",
        -2,
        "server",
        "Serves requests from the `kvorum` command.",
    ),
];

impl SessionCommand {
    pub(super) fn find(name: &[u8]) -> Option<&'static Self> {
        SESSION_COMMANDS
            .iter()
            .find(|command| name.eq_ignore_ascii_case(command.name.as_bytes()))
    }

    pub(super) fn check_arity(&self, words: &[Bytes]) -> Fallible<()> {
        let count = words.len() as i64;
        match count == self.arity || self.arity < 0 && count >= -self.arity {
            true => Ok(()),
            false => Err(wrong_arity_error(&words[0])),
        }
    }
}

/// Returns the error for a subcommand that doesn't exist or has the wrong number of arguments.
#[must_use]
pub fn unknown_subcommand(words: &[Bytes]) -> Resp {
    Resp::err(format_args!(
        "unknown subcommand or wrong number of arguments for '{}'. `kvorum serve --commands` lists the commands.",
        words
            .get(1)
            .map(|word| display_argument(word))
            .unwrap_or_default()
    ))
}

/// Returns every command's description, with its entry in the keyspace's table if it has one.
fn all_commands() -> impl Iterator<Item = (SessionCommand, Option<&'static KeyspaceCommand>)> {
    let of_keyspace = COMMAND_GROUPS.iter().flat_map(|(group, commands)| {
        commands.iter().map(|one| {
            (
                session_command(one.name, one.arity, group, one.summary),
                Some(one),
            )
        })
    });
    of_keyspace.chain(
        SESSION_COMMANDS
            .iter()
            .map(|one| (SessionCommand { ..*one }, None)),
    )
}

pub(super) fn describe_commands(words: &[Bytes]) -> Fallible<Resp> {
    let named = |name: &Bytes| {
        all_commands().find(|(command, _)| name.eq_ignore_ascii_case(command.name.as_bytes()))
    };
    let subcommand = words
        .get(1)
        .map_or("info".to_owned(), |word| lowercase_argument(word));
    Ok(match (&*subcommand, words.get(2..).unwrap_or_default()) {
        ("count", []) => all_commands().count().into(),
        ("list", []) => Resp::array(all_commands().map(|(command, _)| Resp::text(command.name))),
        ("info", []) => Resp::array(all_commands().map(command_info_entry)),
        ("info", names) => {
            Resp::array(names.iter().map(|name| named(name).map(command_info_entry)))
        }
        ("docs", []) => Resp::fields(all_commands().map(command_docs_entry)),
        ("docs", names) => Resp::fields(names.iter().filter_map(named).map(command_docs_entry)),
        ("getkeys", [watch, keys @ ..]) if watch.eq_ignore_ascii_case(b"watch") => {
            Resp::array(keys)
        }
        ("getkeys", call @ [name, ..]) => match named(name) {
            None => return Err(Resp::err("Invalid command specified")),
            Some((_, Some(command))) if command.keys != KeyPositions::None => {
                let call = KeyspaceCall::for_command(command, call.to_vec())
                    .map_err(|_| Resp::err("Invalid number of arguments specified for command"))?;
                if command.keys == KeyPositions::AfterStreams && call.keys().is_empty() {
                    return Err(Resp::err("Invalid arguments specified for command"));
                }
                Resp::array(call.keys())
            }
            Some(_) => return Err(Resp::err("The command has no key arguments")),
        },
        _ => return Err(unknown_subcommand(words)),
    })
}

fn command_docs_entry(
    (command, _): (SessionCommand, Option<&KeyspaceCommand>),
) -> (&'static str, Resp) {
    let docs = [
        ("summary", command.summary),
        ("since", env!("CARGO_PKG_VERSION")),
        ("group", command.group),
    ];
    (
        command.name,
        Resp::fields(docs.map(|(name, text)| (name, Resp::text(text)))),
    )
}

/// Builds a `COMMAND INFO` entry. Redis Cluster clients use it to find a command's keys.
fn command_info_entry((command, entry): (SessionCommand, Option<&KeyspaceCommand>)) -> Resp {
    let keys = match command.name {
        "watch" | "ssubscribe" | "sunsubscribe" => KeyPositions::Range {
            first: 1,
            last: -1,
            step: 1,
        },
        _ => entry.map_or(KeyPositions::None, |entry| entry.keys),
    };
    let positions = match keys {
        KeyPositions::Range { first, last, step } => [first as i64, last as i64, step as i64],
        KeyPositions::Counted {
            destination: true, ..
        } => [1; 3],
        _ => [0; 3],
    };
    let flags = [
        entry.map(|entry| if entry.writes { "write" } else { "readonly" }),
        entry.and_then(|entry| entry.waits_for).map(|_| "blocking"),
        matches!(
            keys,
            KeyPositions::Counted { .. } | KeyPositions::AfterStreams
        )
        .then_some("movablekeys"),
        (command.group == "pubsub").then_some("pubsub"),
    ];
    let flags = Resp::Set(flags.into_iter().flatten().map(Resp::status).collect());
    let head = [
        Resp::text(command.name),
        Resp::Integer(command.arity),
        flags,
    ];
    // The empty lists are the ACL categories, tips, key specifications and subcommands.
    Resp::array(
        head.into_iter()
            .chain(positions.map(Resp::Integer))
            .chain(vec![Resp::Array(Vec::new()); 4]),
    )
}
