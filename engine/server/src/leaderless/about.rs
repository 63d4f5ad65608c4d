//! The commands that report on the server itself, such as `COMMAND`, `CONFIG` and `TIME`.

use bytes::Bytes;
use kvorum::blocking::owners_needed;
use kvorum::node::full_key;

use super::table;
use crate::cluster::SyncWhen;
use crate::commands::pattern::KeyPattern;
use crate::commands::words::{display_argument, integer, lowercase_argument};
use crate::commands::{CommandCall, CommandResult, RedisCommand};
use crate::driver::LiveNode;
use crate::limits::REQUEST_BYTES_MAX;
use crate::resp::Resp;

pub(super) fn unknown_subcommand_error(words: &[Bytes]) -> Resp {
    let (command, asked) = (
        display_argument(&words[0]).to_uppercase(),
        display_argument(&words[1]),
    );
    Resp::err(format_args!(
        "unknown subcommand or wrong number of arguments for '{asked}'. Try COMMAND DOCS {command}."
    ))
}

/// Implements `WAIT`, which returns the write quorum minus one without blocking. An acknowledged write already has its
/// quorum, and the other replicas aren't tracked.
pub(super) fn wait_command(node: &LiveNode, words: &[Bytes]) -> CommandResult {
    integer(&words[1])?;
    if integer(&words[2])? < 0 {
        return Err(Resp::err("timeout is negative"));
    }
    let config = &node.plan.config;
    Ok(owners_needed(config.write, config.replication)
        .saturating_sub(1)
        .into())
}

pub(super) fn time_command(node: &LiveNode) -> Resp {
    let ms = node.now().wall.0;
    Resp::array([ms / 1000, ms % 1000 * 1000].map(Resp::text))
}

pub(super) fn config_command(node: &LiveNode, words: &[Bytes]) -> CommandResult {
    if lowercase_argument(&words[1]) != "get" || words.len() < 3 {
        return Err(unknown_subcommand_error(words));
    }
    let patterns = words[2..]
        .iter()
        .map(|word| KeyPattern::new(&lowercase_argument(word).into()));
    let patterns = patterns.collect::<Result<Vec<_>, _>>()?;
    let sync = match node.plan.sync {
        SyncWhen::Always => "always",
        SyncWhen::EverySecond => "everysec",
    };
    let address = node.plan.address(node.id);
    let all = [
        ("appendonly", Resp::text("yes")),
        ("appendfsync", Resp::text(sync)),
        ("save", Resp::text("")),
        ("bind", Resp::text(address.ip())),
        ("port", Resp::text(address.port())),
        ("databases", Resp::text(1)),
        ("maxclients", Resp::text(node.front.files.clients)),
        ("maxmemory", Resp::text(0)),
        ("maxmemory-policy", Resp::text("noeviction")),
        ("proto-max-bulk-len", Resp::text(REQUEST_BYTES_MAX)),
    ];
    let is_asked = |name: &str| {
        patterns
            .iter()
            .any(|pattern| pattern.matches(name.as_bytes()))
    };
    Ok(Resp::fields(
        all.into_iter().filter(|(name, _)| is_asked(name)),
    ))
}

pub(super) fn command_command(words: &[Bytes]) -> CommandResult {
    let all = || RedisCommand::all().map(|(_, command)| command);
    let asked = words
        .get(1)
        .map_or("info".to_owned(), |word| lowercase_argument(word));
    Ok(match (&*asked, words.get(2..).unwrap_or_default()) {
        ("count", []) => all().count().into(),
        ("list", []) => Resp::array(all().map(|command| Resp::text(command.name))),
        ("info", []) => Resp::array(all().map(command_info)),
        ("info", names) => Resp::array(
            names
                .iter()
                .map(|name| RedisCommand::find(name).map(command_info)),
        ),
        ("getkeys", call @ [_, ..]) => match CommandCall::new(call.to_vec())? {
            call if call.command.last_key == 0 => {
                return Err(Resp::err("The command has no key arguments"));
            }
            call => Resp::array(call.keys()),
        },
        ("docs", names) => {
            let is_named = |own: &str| {
                names
                    .iter()
                    .any(|name| name.eq_ignore_ascii_case(own.as_bytes()))
            };
            let named = RedisCommand::all()
                .filter(|(_, command)| names.is_empty() || is_named(command.name));
            Resp::fields(named.map(|(group, command)| {
                let since = env!("CARGO_PKG_VERSION");
                let docs = [
                    ("summary", command.summary),
                    ("since", since),
                    ("group", group),
                ];
                (
                    command.name,
                    Resp::fields(docs.map(|(name, text)| (name, Resp::text(text)))),
                )
            }))
        }
        _ => return Err(unknown_subcommand_error(words)),
    })
}

/// Builds the `COMMAND INFO` entry for a command. Redis Cluster clients use it to find the command's key arguments.
fn command_info(command: &RedisCommand) -> Resp {
    let has_keys = command.last_key != 0;
    let flag = match command.writes {
        true => Some("write"),
        false => command.on_keys.map(|_| "readonly"),
    };
    let fields = [
        Resp::text(command.name),
        Resp::Integer(command.arity),
        Resp::Set(flag.into_iter().map(Resp::status).collect()),
        has_keys.into(),
        Resp::Integer(command.last_key),
        (usize::from(has_keys) * command.key_step).into(),
    ];
    // Append empty lists for the ACL categories, tips, key specifications and subcommands.
    Resp::array(fields.into_iter().chain(vec![Resp::Array(Vec::new()); 4]))
}

pub(super) fn kvorum_command(node: &LiveNode, words: &[Bytes]) -> CommandResult {
    match (&*lowercase_argument(&words[1]), &words[2..]) {
        ("owners", [key]) => {
            let key = full_key(0, table::register_name(node, key));
            let owners = node
                .state_machine()
                .topology_view()
                .owners_of(&key, node.plan.config.replication);
            Ok(Resp::array(owners.iter().map(Resp::text)))
        }
        ("faults", []) => Ok(node.front.reload_faults(&node.plan).map(|()| Resp::OK)?),
        _ => Err(unknown_subcommand_error(words)),
    }
}
