//! Keyspace notifications: the messages that announce changes to keys.
//!
//! A notification is a published message in the same batch as its change, so both are committed or both are undone.

use bytes::Bytes;
use kvorum_base::Result;
use kvorum_base::codec::{Reader, put_varint};

use super::{DataKey, Fallible, Keyspace, StoreRegion};
use crate::resp::Resp;

pub(super) const SETTING_KEY: &[u8] = b"n";
/// The name of the setting in `CONFIG`.
pub(crate) const EVENTS_SETTING: &str = "notify-keyspace-events";
/// The letter of each flag, starting at the lowest bit. The order is part of the storage format.
const LETTERS: &[u8] = b"g$lshzxetdnKE";
/// The flags that the letter `A` abbreviates.
const ALL_CLASSES: u16 = (1 << EventClass::New as u16) - 1;
const KEYSPACE_CHANNELS: u16 = 1 << 11;
const KEYEVENT_CHANNELS: u16 = 1 << 12;

/// A group of keyspace notifications that `notify-keyspace-events` turns on or off. Its number is the bit of its flag.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum EventClass {
    /// The commands for keys of any type, such as `DEL` and `EXPIRE`.
    Generic = 0,
    /// The string and bitmap commands.
    String = 1,
    /// The list commands.
    List = 2,
    /// The set commands.
    Set = 3,
    /// The hash commands.
    Hash = 4,
    /// The sorted set commands.
    SortedSet = 5,
    /// The deletion of a key whose deadline has passed.
    Expired = 6,
    /// The stream commands.
    Stream = 8,
    /// The creation of a key.
    New = 10,
}

/// A value of `notify-keyspace-events`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct EventFlags(u16);

impl EventFlags {
    pub(crate) fn parse(letters: &[u8]) -> Fallible<Self> {
        let invalid = |why| {
            Resp::err(format_args!(
                "CONFIG SET failed (possibly related to argument '{EVENTS_SETTING}') - {why}"
            ))
        };
        let mut flags = 0;
        for letter in letters {
            flags |= match (letter, LETTERS.iter().position(|known| known == letter)) {
                (_, Some(bit)) => 1 << bit,
                (b'A', _) => ALL_CLASSES,
                (b'm', _) => {
                    return Err(invalid(
                        "key miss events aren't supported, because reads don't go through the log; leave out 'm'",
                    ));
                }
                _ => {
                    return Err(invalid(
                        "Invalid event class character. Use 'Ag$lshzxeKEtdn'.",
                    ));
                }
            };
        }
        Ok(Self(flags))
    }

    pub(crate) fn to_letters(self) -> String {
        let has_all = self.0 & ALL_CLASSES == ALL_CLASSES;
        let rest = if has_all {
            self.0 & !ALL_CLASSES
        } else {
            self.0
        };
        let bits = (0..LETTERS.len()).filter(|bit| rest & (1 << bit) != 0);
        let letters = bits.map(|bit| char::from(LETTERS[bit]));
        has_all.then_some('A').into_iter().chain(letters).collect()
    }

    pub(super) fn load(region: StoreRegion<'_>) -> Result<Self> {
        Ok(EventSetting::decode(region.get(SETTING_KEY)?.as_deref())?.flags)
    }
}

/// A shard's stored copy of `notify-keyspace-events`.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct EventSetting {
    /// The number of the change that set these flags.
    pub(crate) version: u64,
    pub(crate) flags: EventFlags,
}

impl EventSetting {
    fn decode(stored: Option<&[u8]>) -> Result<Self> {
        let Some(mut reader) = stored.map(Reader::new) else {
            return Ok(Self::default());
        };
        let (version, flags) = (reader.varint()?, EventFlags(reader.varint()? as u16));
        reader.end().map(|()| Self { version, flags })
    }
}

impl Keyspace<'_> {
    /// Announces that a command has changed a key, if that class of events is turned on. Call it after saving the key.
    /// If the command has emptied a collection, a `del` event follows.
    #[inline]
    pub fn notify_key_event(
        &mut self,
        class: EventClass,
        event: &'static str,
        key: &Bytes,
    ) -> Fallible<()> {
        match self.data.header.events.0 {
            0 => Ok(()),
            _ => self.publish_event(class, event, key),
        }
    }

    fn publish_event(
        &mut self,
        class: EventClass,
        event: &'static str,
        key: &Bytes,
    ) -> Fallible<()> {
        use EventClass::{Generic, Hash, List, Set, SortedSet};
        let (EventFlags(flags), db) = (self.data.header.events, self.db);
        let name = Bytes::from(event);
        for (flag, prefix, subject, message) in [
            (KEYSPACE_CHANNELS, "keyspace", key, &name),
            (KEYEVENT_CHANNELS, "keyevent", &name, key),
        ] {
            if flags & flag != 0 && flags & (1 << class as u16) != 0 {
                let mut channel = format!("__{prefix}@{db}__:").into_bytes();
                channel.extend_from_slice(subject);
                self.operations += 1;
                self.data.overlay.publish(channel.into(), message.clone());
            }
        }
        if matches!(class, List | Set | Hash | SortedSet) && self.get(key)?.is_none() {
            self.publish_event(Generic, "del", key)?;
        }
        self.check_write_limit()
    }

    /// Like [`remove`](Self::remove), but also announces a `del` event if the key existed.
    pub(crate) fn remove_and_notify(&mut self, key: &Bytes) -> Fallible<bool> {
        let existed = self.remove(key)?;
        if existed {
            self.notify_key_event(EventClass::Generic, "del", key)?;
        }
        Ok(existed)
    }

    /// Runs `action` with all notifications turned off, for a command that is built from other commands.
    pub(crate) fn without_events<T>(&mut self, action: impl FnOnce(&mut Self) -> T) -> T {
        let flags = core::mem::take(&mut self.data.header.events);
        let result = action(self);
        self.data.header.events = flags;
        result
    }

    pub(crate) fn event_setting(&mut self) -> Fallible<EventSetting> {
        let stored = self.read_raw(&DataKey::from_slice(SETTING_KEY))?;
        Ok(EventSetting::decode(stored.as_deref())?)
    }

    pub(crate) fn save_event_setting(&mut self, setting: EventSetting) -> Fallible<()> {
        let mut stored = Vec::new();
        put_varint(&mut stored, setting.version);
        put_varint(&mut stored, setting.flags.0.into());
        self.data.header.events = setting.flags;
        self.write_raw(DataKey::from_slice(SETTING_KEY), Some(stored.into()))
    }
}
