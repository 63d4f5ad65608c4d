//! The leader's part of `CONFIG`, for `notify-keyspace-events`, which is stored with the data.
//!
//! These forms aren't in the command table. A session builds them from a client's `CONFIG` command.

use bytes::Bytes;

use super::{KeyspaceCommand, read_command, write_command};
use crate::data::{EVENTS_SETTING, EventFlags, EventSetting, Fallible, Keyspace};
use crate::resp::Resp;
use crate::resp::words::{integer, pairs};

static GET: KeyspaceCommand = read_command("config", -2, "Reads the setting", get).keyless();
static SET: KeyspaceCommand = write_command("config", -3, "Changes the setting", set).keyless();

pub(super) fn find_subcommand(words: &[Bytes]) -> Option<&'static KeyspaceCommand> {
    match (&words.first()?[..], &words.get(1)?[..]) {
        (b"config", b"get") => Some(&GET),
        (b"config", b"set") => Some(&SET),
        _ => None,
    }
}

/// `config get [name value ...]` adds the setting to those that the client's node has found.
fn get(keyspace: &mut Keyspace<'_>, words: &[Bytes]) -> Fallible<Resp> {
    let letters = keyspace.event_setting()?.flags.to_letters();
    let mut settings = vec![[Resp::text(EVENTS_SETTING), Resp::text(letters)]];
    for [name, value] in pairs(words, 2)? {
        settings.push([name.into(), value.into()]);
    }
    Ok(Resp::Map(settings))
}

/// `config set flags [version]` changes the setting. The first of several shards replies with a new version. The others
/// receive that version and keep the highest one, so all shards agree even after concurrent changes.
fn set(keyspace: &mut Keyspace<'_>, words: &[Bytes]) -> Fallible<Resp> {
    let (flags, stored) = (EventFlags::parse(&words[2])?, keyspace.event_setting()?);
    let given = words.get(3).map(|word| integer(word)).transpose()?;
    let version = given.map_or(stored.version.saturating_add(1), i64::cast_unsigned);
    if version > stored.version {
        keyspace.save_event_setting(EventSetting { version, flags })?;
    }
    Ok(match (keyspace.context.slots, given) {
        (Some(_), None) => Resp::Integer(version.cast_signed()),
        _ => Resp::OK,
    })
}
