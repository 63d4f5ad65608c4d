//! The report that each node sends to its peers on every tick, and its wire format.

use kvorum_base::Result;
use kvorum_base::codec::{Reader, put_slice};
use kvorum_replication::LogPosition;

use super::clock::{ClockReading, ProcessTime};
use super::message::put_varints;

/// The first byte of a report. No [`HostMessage`](super::HostMessage) starts with it.
const TAG: u8 = 127;

/// What a node tells a peer about its clocks and its store. It travels on the same link as the
/// [`HostMessage`](super::HostMessage)s, and may be lost or delayed like them.
#[derive(Debug)]
pub struct HealthReport {
    pub(super) clock: ClockReading,
    /// The damage in the sender's store, if any.
    pub(super) damage: Option<String>,
    /// The shards that the sender leads and that no longer need the recipient's damaged replica, each with the end of
    /// the sender's log.
    pub(super) released: Vec<(usize, LogPosition)>,
}

impl HealthReport {
    /// Appends the report to `out`.
    pub fn encode(&self, out: &mut Vec<u8>) {
        let ClockReading {
            sent,
            wall_ms,
            confirmed_ms,
            echo,
        } = self.clock;
        out.push(TAG);
        put_varints(
            out,
            &[
                sent.process,
                sent.ms,
                wall_ms,
                confirmed_ms.unwrap_or(0),
                echo.is_some().into(),
            ],
        );
        if let Some((asked, held_ms)) = echo {
            put_varints(out, &[asked.process, asked.ms, held_ms]);
        }
        put_slice(out, self.damage.as_deref().unwrap_or_default().as_bytes());
        for (shard, last) in &self.released {
            out.push(*shard as u8);
            last.encode(out);
        }
    }

    /// Decodes a whole report. Returns `None` if the input is some other kind of message.
    ///
    /// # Errors
    /// Returns [`Error::Corruption`](kvorum_base::Error::Corruption) if the report is malformed.
    pub fn decode(input: &[u8]) -> Result<Option<Self>> {
        let Some(mut reader) = input.strip_prefix(&[TAG]).map(Reader::new) else {
            return Ok(None);
        };
        let clock = ClockReading {
            sent: read_time(&mut reader)?,
            wall_ms: reader.varint()?,
            confirmed_ms: Some(reader.varint()?).filter(|ms| *ms > 0),
            echo: match reader.varint()? {
                0 => None,
                _ => Some((read_time(&mut reader)?, reader.varint()?)),
            },
        };
        let damage = String::from_utf8_lossy(reader.slice(input.len())?);
        let damage = (!damage.is_empty()).then(|| damage.into_owned());
        let mut released = Vec::new();
        while !reader.rest().is_empty() && released.len() < crate::limits::SHARDS_MAX {
            released.push((reader.byte()?.into(), LogPosition::decode(&mut reader)?));
        }
        reader.end().map(|()| {
            Some(Self {
                clock,
                damage,
                released,
            })
        })
    }
}

fn read_time(reader: &mut Reader<'_>) -> Result<ProcessTime> {
    Ok(ProcessTime {
        process: reader.varint()?,
        ms: reader.varint()?,
    })
}
