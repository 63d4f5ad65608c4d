//! The Redis commands. Commands that operate on keys are plain functions of a `KeyGroup`, with no knowledge of the
//! cluster.
//!
//! Each file starts with its part of the command table, which drives dispatch, `COMMAND` and `kvorum serve --commands`.

mod expiry;
mod generic;
mod hashes;
mod lists;
mod of_node;
mod sets;
mod sorted;
mod sorted_range;
mod strings;

use std::sync::LazyLock;

use bytes::Bytes;
pub(crate) use kvorum_keyspace::resp::{pattern, words};

use crate::keys::KeyGroup;
use crate::resp::Resp;

/// A command's reply. A command that runs on a `KeyGroup` must not change anything before it returns `Err`.
pub(crate) type CommandResult = Result<Resp, Resp>;
/// The implementation of a command on keys. The slice holds the command name and then its arguments, and its length has
/// been checked against the command's arity.
type KeyCommandHandler = fn(&mut KeyGroup, &[Bytes]) -> CommandResult;

/// The command table, organized by Redis command group.
pub const GROUPS: [(&str, &[&[RedisCommand]]); 9] = [
    ("string", &[strings::COMMANDS]),
    (
        "generic",
        &[generic::COMMANDS, expiry::COMMANDS, of_node::KEYSPACE],
    ),
    ("hash", &[hashes::COMMANDS]),
    ("set", &[sets::COMMANDS]),
    ("sorted-set", &[sorted::COMMANDS, sorted_range::COMMANDS]),
    ("list", &[lists::COMMANDS]),
    ("transactions", &[of_node::TRANSACTIONS]),
    ("connection", &[of_node::CONNECTION]),
    ("server", &[of_node::SERVER]),
];

/// How a command runs when its keys are stored in different registers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum CrossRegisterStrategy {
    /// The command runs once per key, and the replies are combined.
    KeyByKey,
    /// The server reads all of the registers, runs the command, and writes back the registers that changed.
    Gathered,
    /// The command moves data from its first key to its second key. A `cas` table uses two-phase commit, and the other
    /// tables treat it as `Gathered`.
    Moved,
    /// The command is rejected, because it is useful only if it is atomic.
    Refused,
}

/// One entry in the command table.
#[derive(Debug)]
pub struct RedisCommand {
    /// The command's name, in lowercase.
    pub name: &'static str,
    pub(crate) summary: &'static str,
    /// The number of arguments, including the command name. A negative value `-n` means at least `n`.
    pub(crate) arity: i64,
    pub(crate) writes: bool,
    /// The index of the last key argument: -1 means the final argument, and 0 means that the command has no keys. The
    /// first key is always at index 1.
    pub(crate) last_key: i64,
    pub(crate) key_step: usize,
    pub(crate) across: CrossRegisterStrategy,
    /// The command's implementation, or `None` if the front end handles the command itself.
    pub(crate) on_keys: Option<KeyCommandHandler>,
}

const fn front_end_command(name: &'static str, arity: i64, summary: &'static str) -> RedisCommand {
    RedisCommand {
        name,
        summary,
        arity,
        writes: false,
        last_key: 0,
        key_step: 1,
        across: CrossRegisterStrategy::Refused,
        on_keys: None,
    }
}

const fn read_command(
    name: &'static str,
    arity: i64,
    summary: &'static str,
    run: KeyCommandHandler,
) -> RedisCommand {
    RedisCommand {
        last_key: 1,
        on_keys: Some(run),
        ..front_end_command(name, arity, summary)
    }
}

const fn write_command(
    name: &'static str,
    arity: i64,
    summary: &'static str,
    run: KeyCommandHandler,
) -> RedisCommand {
    read_command(name, arity, summary, run).with_write_flag()
}

impl RedisCommand {
    const fn with_write_flag(self) -> Self {
        Self {
            writes: true,
            ..self
        }
    }

    const fn with_keys(
        self,
        last_key: i64,
        key_step: usize,
        across: CrossRegisterStrategy,
    ) -> Self {
        Self {
            last_key,
            key_step,
            across,
            ..self
        }
    }

    /// Returns every command, paired with the name of its group.
    pub(crate) fn all() -> impl Iterator<Item = (&'static str, &'static Self)> {
        GROUPS
            .into_iter()
            .flat_map(|(group, parts)| parts.iter().copied().flatten().map(move |one| (group, one)))
    }

    pub(crate) fn find(name: &[u8]) -> Option<&'static Self> {
        static SORTED: LazyLock<Vec<&RedisCommand>> = LazyLock::new(|| {
            let mut all: Vec<_> = RedisCommand::all().map(|(_, command)| command).collect();
            all.sort_by_key(|command| command.name);
            all
        });
        let order = |command: &&Self| {
            command
                .name
                .bytes()
                .cmp(name.iter().map(u8::to_ascii_lowercase))
        };
        Some(SORTED[SORTED.binary_search_by(order).ok()?])
    }
}

/// A command and its arguments, whose count has been checked against the command's arity.
#[derive(Clone, Debug)]
pub(crate) struct CommandCall {
    pub(crate) command: &'static RedisCommand,
    pub(crate) words: Vec<Bytes>,
}

impl CommandCall {
    pub(crate) fn new(words: Vec<Bytes>) -> Result<Self, Resp> {
        let Some(command) = RedisCommand::find(&words[0]) else {
            let quoted = |word: &Bytes| format!("'{}' ", words::display_argument(word));
            let first: String = words[1..].iter().take(4).map(quoted).collect();
            let name = words::display_argument(&words[0]);
            return Err(Resp::err(format_args!(
                "unknown command '{name}', with args beginning with: {first}"
            )));
        };
        let count = words.len() as i64;
        match count == command.arity || command.arity < 0 && count >= -command.arity {
            true => Ok(Self { command, words }),
            false => Err(words::wrong_arity_error(&words[0])),
        }
    }

    pub(crate) fn keys(&self) -> impl Iterator<Item = &Bytes> {
        let count = usize::try_from(self.command.last_key).unwrap_or(usize::MAX);
        self.words[1..]
            .iter()
            .take(count)
            .step_by(self.command.key_step)
    }

    /// Returns whether this is a blind write: neither its reply nor its effect depends on the key's previous value.
    pub(crate) fn is_blind_write(&self) -> bool {
        match (self.command.name, &self.words[..]) {
            ("set" | "mset", [_, _, _]) | ("setex" | "psetex", _) => true,
            ("set", [_, _, _, unit, _]) => {
                kvorum_keyspace::resp::deadlines::TimeUnit::of_option(unit).is_some()
            }
            _ => false,
        }
    }

    pub(crate) fn run(&self, keys: &mut KeyGroup) -> Resp {
        let run = self
            .command
            .on_keys
            .expect("a command that runs on keys must have an `on_keys` handler");
        run(keys, &self.words).unwrap_or_else(|error| error)
    }
}
