//! The time by which keys expire. A node follows its wall clock only while a majority of the nodes agrees with it.
//!
//! The monotonic clock has no date, but it never jumps. A node therefore keeps time by adding an *origin* to it: the
//! Unix time at which the monotonic clock was at zero. A jump of the wall clock changes nothing until a majority of the
//! clocks shows the new time.
//!
//! A node that has just started has no origin that it can trust, so it runs no commands until it has one.

use std::collections::{BTreeMap, BTreeSet};

use kvorum_base::NodeId;

use crate::limits::CLOCK_OFFSET_MS_MAX;

/// The longest round trip that measures a peer's clock precisely enough for a vote, in milliseconds.
const ROUND_TRIP_MS_MAX: u64 = CLOCK_OFFSET_MS_MAX / 2;
/// How long a measurement counts, in milliseconds.
const SAMPLE_AGE_MS_MAX: u64 = 1000;
/// How long a node that knows a leader waits for the clocks to agree before it guesses the time, in milliseconds.
const AGREEMENT_WAIT_MS: u64 = 2000;
/// How far an origin can appear to move because the two clocks are rounded separately, in milliseconds.
const ROUNDING_MS: u64 = 2;

/// A time on the monotonic clock of one process. Another process of the same node has a different clock.
#[derive(Clone, Copy, Debug)]
pub(super) struct ProcessTime {
    pub(super) process: u64,
    pub(super) ms: u64,
}

/// What a node tells one peer about its clocks.
#[derive(Clone, Copy, Debug)]
pub(super) struct ClockReading {
    pub(super) sent: ProcessTime,
    /// The uncorrected wall clock. Only this one votes, so that a wrong time can't gain votes by being adopted.
    pub(super) wall_ms: u64,
    /// The time that the sender uses, if it goes back to a majority.
    pub(super) confirmed_ms: Option<u64>,
    /// The `sent` of the recipient's latest reading, and the milliseconds since it arrived. As in NTP, they give the
    /// recipient the network delay.
    pub(super) echo: Option<(ProcessTime, u64)>,
}

/// A measurement of a peer's clocks.
#[derive(Debug)]
struct ClockSample {
    sent: ProcessTime,
    received_ms: u64,
    origin: i64,
    confirmed_origin: Option<i64>,
    is_precise: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum ClockTrust {
    Unknown,
    Guessed,
    Confirmed,
}

#[derive(Debug)]
pub(super) struct MajorityClock {
    now: ProcessTime,
    wall_ms: u64,
    origin: i64,
    trust: ClockTrust,
    is_alone: bool,
    has_leader_since_ms: Option<u64>,
    samples: BTreeMap<NodeId, ClockSample>,
}

fn clock_origin(wall_ms: u64, mono_ms: u64) -> i64 {
    wall_ms.wrapping_sub(mono_ms).cast_signed()
}

fn clocks_agree(one: i64, other: i64) -> bool {
    one.abs_diff(other) <= CLOCK_OFFSET_MS_MAX
}

impl MajorityClock {
    pub(super) fn new(process: u64) -> Self {
        Self {
            now: ProcessTime { process, ms: 0 },
            wall_ms: 0,
            origin: 0,
            trust: ClockTrust::Unknown,
            is_alone: false,
            has_leader_since_ms: None,
            samples: BTreeMap::new(),
        }
    }

    /// Takes the readings of the local clocks. With `is_trusted`, the wall clock needs no majority.
    pub(super) fn set_local_time(&mut self, mono_ms: u64, wall_ms: u64, is_trusted: bool) {
        (self.now.ms, self.wall_ms) = (mono_ms, wall_ms);
        if is_trusted || self.is_alone {
            (self.origin, self.trust) = (self.local_origin(), ClockTrust::Confirmed);
        }
    }

    fn local_origin(&self) -> i64 {
        clock_origin(self.wall_ms, self.now.ms)
    }

    pub(super) fn is_known(&self) -> bool {
        self.trust != ClockTrust::Unknown
    }

    pub(super) fn is_guessed(&self) -> bool {
        self.trust == ClockTrust::Guessed
    }

    /// Returns the corrected Unix time in milliseconds.
    pub(super) fn corrected_time_ms(&self) -> u64 {
        match self.is_known() && self.origin.abs_diff(self.local_origin()) > ROUNDING_MS {
            true => self.now.ms.saturating_add_signed(self.origin),
            false => self.wall_ms,
        }
    }

    /// Returns how far the wall clock is ahead of the corrected time, or 0 if they agree.
    pub(super) fn wall_clock_error_ms(&self) -> i64 {
        let error_ms = self
            .wall_ms
            .wrapping_sub(self.corrected_time_ms())
            .cast_signed();
        if clocks_agree(error_ms, 0) {
            0
        } else {
            error_ms
        }
    }

    pub(super) fn reading_for(&self, peer: NodeId) -> ClockReading {
        let echo =
            |sample: &ClockSample| (sample.sent, self.now.ms.saturating_sub(sample.received_ms));
        ClockReading {
            sent: self.now,
            wall_ms: self.wall_ms,
            confirmed_ms: (self.trust == ClockTrust::Confirmed).then(|| self.corrected_time_ms()),
            echo: self.samples.get(&peer).map(echo),
        }
    }

    pub(super) fn receive_reading(&mut self, peer: NodeId, reading: ClockReading) {
        // A reading that waited in a queue, or for a paused process, looks like one from a wrong clock.
        let delay_ms = reading.echo.and_then(|(asked, held_ms)| {
            let round_trip_ms = self.now.ms.checked_sub(asked.ms)?;
            (asked.process == self.now.process && round_trip_ms.max(held_ms) <= ROUND_TRIP_MS_MAX)
                .then_some(round_trip_ms.saturating_sub(held_ms) / 2)
        });
        let read_at_ms = self.now.ms - delay_ms.unwrap_or(0);
        let sample = ClockSample {
            sent: reading.sent,
            received_ms: self.now.ms,
            origin: clock_origin(reading.wall_ms, read_at_ms),
            confirmed_origin: reading.confirmed_ms.map(|ms| clock_origin(ms, read_at_ms)),
            is_precise: delay_ms.is_some(),
        };
        self.samples.insert(peer, sample);
    }

    /// Adopts the time of a majority of this node and its `peers`. Without a majority, a confirmed time keeps running.
    pub(super) fn adopt_majority_time(&mut self, peers: &BTreeSet<NodeId>, has_leader: bool) {
        let (now_ms, local) = (self.now.ms, self.local_origin());
        self.is_alone = peers.is_empty();
        self.has_leader_since_ms = has_leader.then(|| self.has_leader_since_ms.unwrap_or(now_ms));
        self.samples
            .retain(|_, sample| now_ms <= sample.received_ms + SAMPLE_AGE_MS_MAX);
        let samples = || peers.iter().filter_map(|peer| self.samples.get(peer));
        let precise = || samples().filter(|sample| sample.is_precise);

        // The local clock comes first, because it has no measurement error.
        let votes = || {
            [local]
                .into_iter()
                .chain(precise().map(|sample| sample.origin))
        };
        let has_majority = |one: &i64| {
            2 * votes().filter(|other| clocks_agree(*one, *other)).count() > peers.len() + 1
        };
        let has_waited = self
            .has_leader_since_ms
            .is_some_and(|since| now_ms >= since + AGREEMENT_WAIT_MS);
        (self.origin, self.trust) = if let Some(origin) = votes().find(has_majority) {
            (origin, ClockTrust::Confirmed)
        } else if self.trust == ClockTrust::Confirmed {
            return;
        } else if let Some(origin) = precise().find_map(|sample| sample.confirmed_origin) {
            (origin, ClockTrust::Confirmed)
        } else if has_waited && (!self.is_known() || samples().next().is_some()) {
            // Of two clocks, this picks the earlier one, because a time that is ahead deletes the stored keys.
            let mut origins = Vec::from_iter(samples().map(|sample| sample.origin).chain([local]));
            origins.sort_unstable();
            let confirmed = samples().filter_map(|sample| sample.confirmed_origin).max();
            (
                confirmed.unwrap_or(origins[(origins.len() - 1) / 2]),
                ClockTrust::Guessed,
            )
        } else {
            return;
        };
    }
}
