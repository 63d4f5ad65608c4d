//! The Redis commands that run on a shard's leader. Each is a plain function of a [`Keyspace`] and its arguments, and
//! knows nothing about replication.
//!
//! Each file starts with its part of the command table, which drives dispatch, routing and `COMMAND`.

mod bitmaps;
mod collections;
mod config;
mod contents;
mod databases;
mod dump;
mod expiry;
mod generic;
mod hashes;
mod lcs;
mod lists;
mod lua;
mod memory;
mod scripting;
mod sets;
mod sort;
mod sorted_sets;
mod streams;
mod strings;

use std::sync::LazyLock;

use bytes::Bytes;
use kvorum_base::internal::slot::slot;
use smallvec::SmallVec;

pub(crate) use self::databases::parse_select_argument;
pub(crate) use self::lua::LuaScripts;
pub use self::lua::ScriptClock;
use crate::data::{Fallible, Keyspace, ValueType};
use crate::resp::{Resp, words};

/// A command's implementation. The slice holds the command name and then its arguments, and its length has been checked
/// against the arity. Returning `Err` undoes everything that the command has changed.
type CommandFn = fn(&mut Keyspace<'_>, &[Bytes]) -> Fallible<Resp>;

/// The command table, organized by Redis command group.
pub const COMMAND_GROUPS: &[(&str, &[KeyspaceCommand])] = &[
    ("string", strings::COMMANDS),
    ("bitmap", bitmaps::COMMANDS),
    ("generic", generic::COMMANDS),
    ("generic", expiry::COMMANDS),
    ("server", databases::SERVER_COMMANDS),
    ("server", memory::COMMANDS),
    ("connection", databases::CONNECTION_COMMANDS),
    ("pubsub", databases::PUBSUB_COMMANDS),
    ("hash", hashes::COMMANDS),
    ("list", lists::COMMANDS),
    ("set", sets::COMMANDS),
    ("sorted-set", sorted_sets::COMMANDS),
    ("stream", streams::COMMANDS),
    ("scripting", scripting::COMMANDS),
];

/// Where the keys are among a command's arguments. The command name has index 0.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum KeyPositions {
    /// The command has no keys.
    None,
    /// Every `step`-th argument from `first` to `last`. A negative `last` counts from the end.
    Range {
        /// The index of the first key.
        first: usize,
        /// The index of the last key, or -1 for the final argument.
        last: isize,
        /// The distance between two keys.
        step: usize,
    },
    /// The argument at `count_at` is the number of keys that follow it.
    Counted {
        /// The index of the count.
        count_at: usize,
        /// Whether the first argument is also a key, as in `ZUNIONSTORE`.
        destination: bool,
    },
    /// The first half of the arguments after the word `STREAMS`.
    AfterStreams,
}

/// One entry in the command table.
#[derive(Debug)]
pub struct KeyspaceCommand {
    /// The command's name, in lowercase.
    pub name: &'static str,
    /// One sentence that says what the command does.
    pub summary: &'static str,
    /// The number of arguments, including the command name. A negative value `-n` means at least `n`.
    pub arity: i64,
    /// Whether the command can have an effect. If it can't, a node may safely run it again after a failover.
    pub writes: bool,
    /// The type of value that a blocking command waits for.
    pub waits_for: Option<ValueType>,
    /// Where the command's keys are.
    pub keys: KeyPositions,
    run: CommandFn,
}

/// Defines a command that reads the key in its first argument.
const fn read_command(
    name: &'static str,
    arity: i64,
    summary: &'static str,
    run: CommandFn,
) -> KeyspaceCommand {
    let keys = KeyPositions::Range {
        first: 1,
        last: 1,
        step: 1,
    };
    KeyspaceCommand {
        name,
        summary,
        arity,
        writes: false,
        waits_for: None,
        keys,
        run,
    }
}

/// Defines a command that writes the key in its first argument.
const fn write_command(
    name: &'static str,
    arity: i64,
    summary: &'static str,
    run: CommandFn,
) -> KeyspaceCommand {
    KeyspaceCommand {
        writes: true,
        ..read_command(name, arity, summary, run)
    }
}

impl KeyspaceCommand {
    /// Allows the command to call [`Keyspace::block`].
    const fn blocking_on(self, kind: ValueType) -> Self {
        Self {
            waits_for: Some(kind),
            ..self
        }
    }

    const fn keyless(self) -> Self {
        Self {
            keys: KeyPositions::None,
            ..self
        }
    }

    const fn with_keys(self, first: usize, last: isize, step: usize) -> Self {
        Self {
            keys: KeyPositions::Range { first, last, step },
            ..self
        }
    }

    const fn with_counted_keys(self, count_at: usize, destination: bool) -> Self {
        Self {
            keys: KeyPositions::Counted {
                count_at,
                destination,
            },
            ..self
        }
    }

    const fn with_stream_keys(self) -> Self {
        Self {
            keys: KeyPositions::AfterStreams,
            ..self
        }
    }

    /// Returns whether a blocked command must fail when its key is deleted or gets another type. A consumer group
    /// disappears with its stream, so its readers would wait forever.
    pub(crate) fn needs_key_while_blocked(&self) -> bool {
        self.waits_for == Some(ValueType::Stream) && self.writes
    }

    /// Finds a command by its name, in any case.
    #[must_use]
    pub fn named(name: &[u8]) -> Option<&'static Self> {
        static SORTED: LazyLock<Vec<(u128, &KeyspaceCommand)>> = LazyLock::new(|| {
            let all = COMMAND_GROUPS.iter().flat_map(|(_, commands)| *commands);
            let pack = |command: &KeyspaceCommand| {
                name_to_lookup_key(command.name.as_bytes())
                    .expect("a command name must fit in 16 bytes")
            };
            let mut all: Vec<_> = all.map(|command| (pack(command), command)).collect();
            all.sort_unstable_by_key(|(name, _)| *name);
            all
        });
        let (_, command) = SORTED[SORTED
            .binary_search_by_key(&name_to_lookup_key(name)?, |(name, _)| *name)
            .ok()?];
        // Leading zero bytes don't change the packed name.
        (command.name.len() == name.len()).then_some(command)
    }
}

/// Converts a name to a number, so that a lookup compares numbers instead of strings.
fn name_to_lookup_key(name: &[u8]) -> Option<u128> {
    let append = |packed: u128, byte: &u8| packed << 8 | u128::from(byte.to_ascii_lowercase());
    (name.len() <= 16).then(|| name.iter().fold(0, append))
}

/// A command and its arguments, whose count has been checked against the command's arity.
#[derive(Clone, Debug)]
pub struct KeyspaceCall {
    command: &'static KeyspaceCommand,
    words: Vec<Bytes>,
}

impl KeyspaceCall {
    /// Looks up the command that the first word names.
    ///
    /// # Errors
    /// Returns the reply for an unknown command or a wrong number of arguments.
    pub fn new(words: Vec<Bytes>) -> Fallible<Self> {
        let name = words.first().map_or(&[][..], |name| name);
        match KeyspaceCommand::named(name).or_else(|| config::find_subcommand(&words)) {
            Some(command) => Self::for_command(command, words),
            None => {
                let quoted = |word: &Bytes| format!("'{}' ", words::display_argument(word));
                let first: String = words.iter().skip(1).take(4).map(quoted).collect();
                let name = words::display_argument(name);
                Err(Resp::err(format_args!(
                    "unknown command '{name}', with args beginning with: {first}"
                )))
            }
        }
    }

    /// Like [`new`](Self::new), for a command that the caller has already looked up.
    ///
    /// # Errors
    /// Returns the reply for a wrong number of arguments.
    pub fn for_command(command: &'static KeyspaceCommand, words: Vec<Bytes>) -> Fallible<Self> {
        let count = words.len() as i64;
        match count == command.arity || command.arity < 0 && count >= -command.arity {
            true => Ok(Self { command, words }),
            false => Err(words::wrong_arity_error(command.name.as_bytes())),
        }
    }

    /// Returns the command's entry in the table.
    #[must_use]
    pub fn command(&self) -> &'static KeyspaceCommand {
        self.command
    }

    /// Returns the command name and the arguments.
    #[must_use]
    pub fn words(&self) -> &[Bytes] {
        &self.words
    }

    /// Returns the keys that the command names.
    #[must_use]
    pub fn keys(&self) -> SmallVec<[&Bytes; 4]> {
        let words = self.words.iter();
        match self.command.keys {
            KeyPositions::None => SmallVec::new(),
            KeyPositions::Range { first, last, step } => {
                let end = match usize::try_from(last) {
                    Ok(last) => last + 1,
                    Err(_) => self.words.len().saturating_add_signed(last + 1),
                };
                words.take(end).skip(first).step_by(step).collect()
            }
            KeyPositions::Counted {
                count_at,
                destination,
            } => {
                // When it looks for keys, Redis accepts a count such as `+1`, although the command then rejects it.
                let count = self
                    .words
                    .get(count_at)
                    .and_then(|count| str::from_utf8(count).ok()?.parse().ok())
                    .unwrap_or(0);
                let destination = self.words.get(1).filter(|_| destination);
                destination
                    .into_iter()
                    .chain(words.skip(count_at + 1).take(count))
                    .collect()
            }
            KeyPositions::AfterStreams => {
                let mut rest = words;
                while let Some(word) = rest.next()
                    && !word.eq_ignore_ascii_case(b"streams")
                {
                    // The group or the consumer could also be named "streams".
                    if word.eq_ignore_ascii_case(b"group") {
                        rest.nth(1);
                    }
                }
                let count = rest.len() / 2;
                rest.take(count).collect()
            }
        }
    }

    /// Runs the command. If it fails, it changes nothing, and the result is its error reply.
    pub fn run(&self, keyspace: &mut Keyspace<'_>) -> Resp {
        // Only a script can get here with a key of another shard, because sessions route commands by their keys.
        if let Some(slots) = keyspace.context.slots
            && self.keys().iter().any(|key| !slots.contains(&slot(key)))
        {
            return Resp::err(
                "Script attempted to access a non local key in a cluster node; pass every key in KEYS",
            );
        }
        let start = keyspace.savepoint();
        (self.command.run)(keyspace, &self.words).unwrap_or_else(|error| {
            keyspace.roll_back(start);
            error
        })
    }
}
