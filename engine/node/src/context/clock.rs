//! Lesson 7: clock skew. A node trusts its wall clock unless a majority of the members disagrees with that clock.
//!
//! ```text
//!  wall clock       12:00:00 ─────── 13:00:01 ──────────────────── 13:00:02   jumps ahead by an hour
//!  monotonic clock  12:00:00 ─────── 12:00:01 ──────────────────── 12:00:02   the node follows this clock
//!                                       |---- what time is it? ----> all peers
//!                                       <---- 12:00:01 ------------- a majority
//! ```
//!
//! The monotonic clock has no date, but it never jumps. A node can therefore detect on its own that its wall clock has
//! jumped, and keep time with the monotonic clock instead. Only its peers can tell whether the jump was an error or a
//! correction, so the node adopts the time that a majority of the members agrees on, whether or not its own clock is in
//! that majority. TigerBeetle keeps cluster time this way. CockroachDB measures the same offsets and stops a node whose
//! clock is off.
//!
//! A node that was down doesn't know what happened to its clock in the meantime, so it asks its peers for the time
//! before it timestamps a write.
//!
//! If no peer can answer, for example during a network partition, the node may still issue wrong timestamps, and its
//! hybrid logical clock continues from them. Until real time catches up, the node has other nodes timestamp its
//! clients' writes.
//!
//! The threshold for a jump is [`HLC_AHEAD_MS_MAX`], the skew at which peers reject a timestamp. Smaller errors are not
//! corrected, because [`Hlc`](crate::causal::Hlc) timestamps tolerate them. Tables that are configured to use the raw
//! wall clock get the uncorrected time.

use core::time::Duration;

use super::timers::ClockTimer;
use super::{NodeContext, ProtocolEvent};
use crate::base::id::Nodes;
use crate::base::limits::TTL_MS_MAX;
use crate::base::time::{Mono, Now, Pretty, Wall};
use crate::causal::{HLC_AHEAD_MS_MAX, RawWall, Stamp, StampClock};
use crate::messages::{Message, TimeMessage};
use crate::types::{Level, StampedBy, StampedWrite};
use crate::{Error, NodeId, Result};

use super::injected_bugs;

/// The timeout for replies to a time query, which is also the minimum interval between two queries.
const TIME_QUERY_INTERVAL: Duration = Duration::from_secs(1);

/// How long a restarted node delays writes while it waits for its peers to report the time.
const RESTART_WAIT: Duration = Duration::from_millis(100);

/// How long a node whose wall clock is still wrong relies on the majority's time before it queries its peers again.
const AGREEMENT_TTL: Duration = Duration::from_secs(60);

const MS: u64 = 1_000_000;

/// A node's timestamp source, and its estimate of its own and its peers' clock offsets.
///
/// Each wall clock is represented by its *origin*: the time, in milliseconds, that it showed when this node's monotonic
/// clock was at zero. A clock's origin changes only if that clock drifts or jumps.
#[derive(Debug)]
pub(crate) struct NodeClock {
    stamps: Box<dyn StampClock>,
    /// The timestamp source for tables that use the raw wall clock.
    raw_stamps: RawWall,
    /// The origin of the time that this node trusts. It comes from the local wall clock when that was last known to be
    /// correct, or from a majority of the members' clocks.
    origin: i64,
    /// The latest uncorrected reading of the local wall clock.
    raw: Wall,
    /// When the outstanding time query was sent, if there is one. `replies` holds the replies: each peer with the
    /// origins of its raw wall clock and of its corrected time.
    asked: Option<Mono>,
    replies: Vec<(NodeId, i64, i64)>,
    /// When the last majority agreement on the time expires, or `None` if there has been no agreement yet.
    agreed_until: Option<Mono>,
    /// The members whose clocks are so far behind that they would reject this node's timestamps.
    behind: Nodes,
    /// Whether this node has restarted and is still waiting for its peers to report the time.
    unsure: bool,
}

impl NodeClock {
    pub(crate) fn new(stamps: Box<dyn StampClock>, now: Now) -> Self {
        Self {
            stamps,
            raw_stamps: RawWall::default(),
            origin: clock_origin(now),
            raw: now.wall,
            asked: None,
            replies: Vec::new(),
            agreed_until: None,
            behind: Nodes::new(),
            unsure: false,
        }
    }

    /// Returns whether writes must wait until peers have reported the time or that wait has timed out.
    pub(crate) fn is_waiting_for_peer_times(&self) -> bool {
        self.unsure
    }

    /// Ends the outstanding time query. Replies that arrive later are ignored because their delay makes them
    /// inaccurate. A node that still doubts its clock sends a new query.
    pub(crate) fn end_time_query(&mut self) {
        self.asked = None;
    }

    /// Converts a monotonic time to wall clock time, using the trusted origin.
    fn to_wall(&self, mono: Mono) -> Wall {
        let ms = i64::try_from(mono.0 / MS).unwrap_or(i64::MAX);
        Wall(self.origin.saturating_add(ms).max(0).unsigned_abs())
    }

    /// Returns a clock origin on which at least `majority` clocks agree, counting the local clock and the peers that
    /// replied. Prefers the local origin, `local`.
    fn majority_clock_origin(&self, local: i64, majority: usize) -> Option<i64> {
        let replies = self.replies.iter().map(|(_, shown, _)| *shown);
        let all = core::iter::once(local).chain(replies);
        all.clone().find(|one| {
            all.clone()
                .filter(|other| is_within_skew_limit(*one, *other))
                .count()
                >= majority
        })
    }
}

fn clock_origin(now: Now) -> i64 {
    let wall = i64::try_from(now.wall.0).unwrap_or(i64::MAX);
    wall.saturating_sub_unsigned(now.mono.0 / MS)
}

fn is_within_skew_limit(one: i64, other: i64) -> bool {
    one.abs_diff(other) <= HLC_AHEAD_MS_MAX
}

impl NodeContext {
    /// Sets the node's current time from its raw clock readings, correcting the wall clock time if it has jumped.
    pub(crate) fn set_now(&mut self, shown: Now) {
        self.clock.raw = shown.wall;
        self.now = shown;
        let local = clock_origin(shown);
        if is_within_skew_limit(local, self.clock.origin) {
            return;
        }
        if self.other_members().next().is_none() {
            // A single-node cluster has no peers to compare with, so trust the local clock.
            self.clock.origin = local;
            return;
        }
        let agreed_until = self.clock.agreed_until;
        if agreed_until.is_none_or(|until| until <= shown.mono) {
            self.query_peer_clocks();
        }
        self.now.wall = self.clock.to_wall(shown.mono);
    }

    /// Delays writes after a restart until peers have reported the time or `RESTART_WAIT` has elapsed.
    pub(crate) fn start_clock_check(&mut self) {
        if self.other_members().next().is_some() {
            self.clock.unsure = true;
            self.set_timer(self.now.mono.after(RESTART_WAIT), ClockTimer::Unsure);
            self.query_peer_clocks();
        }
    }

    /// Ends the wait after a restart, so that the node timestamps writes again.
    pub(crate) fn mark_clock_trusted(&mut self) {
        self.clock.unsure = false;
        self.set_now(Now {
            wall: self.clock.raw,
            ..self.now
        });
    }

    pub(crate) fn query_peer_clocks(&mut self) {
        if self.clock.asked.is_some() {
            return;
        }
        let now = self.now.mono;
        self.clock.asked = Some(now);
        self.clock.replies.clear();
        // The monotonic clock restarts at zero with each process. Tag the query with the incarnation so that a reply to
        // a query from before a restart can't match it.
        let asked = Mono(self.tag_with_incarnation(now.0));
        self.send_to_others(Message::Time(TimeMessage::Ask(asked, self.clock.raw)));
        self.set_timer(now.after(TIME_QUERY_INTERVAL), ClockTimer::Asked);
    }

    pub(crate) fn on_time_message(&mut self, from: NodeId, message: TimeMessage) {
        let raw = self.clock.raw;
        match message {
            TimeMessage::Ask(asked, theirs) => {
                self.send(
                    from,
                    Message::Time(TimeMessage::Tell(asked, raw, self.now.wall)),
                );
                let differ = raw.0.abs_diff(theirs.0) > HLC_AHEAD_MS_MAX;
                if differ && self.clock.agreed_until.is_none() {
                    // One of the two clocks is wrong, and no majority has confirmed the local clock yet.
                    self.query_peer_clocks();
                }
            }
            TimeMessage::Tell(asked, shown, corrected) => {
                let asked = Mono(self.tag_with_incarnation(asked.0));
                if self.clock.asked != Some(asked) {
                    return;
                }
                let mono = asked.after(self.now.mono.since(asked) / 2);
                let [shown, corrected] =
                    [shown, corrected].map(|wall| clock_origin(Now { mono, wall }));
                self.clock.replies.retain(|(node, ..)| *node != from);
                self.clock.replies.push((from, shown, corrected));
                let mono = self.now.mono;
                self.adopt_majority_time(clock_origin(Now { mono, wall: raw }));
            }
        }
    }

    /// Adopts the time that a majority of the members agrees on, if there is one, and records which peers are too far
    /// behind.
    fn adopt_majority_time(&mut self, local: i64) {
        let members = 1 + self.other_members().count();
        let clock = &mut self.clock;
        let agreed = clock.majority_clock_origin(local, members / 2 + 1);
        if let Some(origin) = agreed {
            clock.origin = origin;
            clock.agreed_until = Some(self.now.mono.after(AGREEMENT_TTL));
        }
        let here = clock.origin;
        let replies = clock.replies.iter();
        let behind =
            replies.filter(|(.., other)| *other < here && !is_within_skew_limit(*other, here));
        clock.behind = behind.map(|(node, ..)| *node).collect();
        if agreed.is_some() || clock.replies.len() + 1 == members {
            self.raise_event(ProtocolEvent::TimeKnown);
        }
    }

    /// Returns a new timestamp for a write to `key`, using the clock that the key's table is configured with.
    pub(crate) fn new_timestamp(&mut self, key: &[u8]) -> Stamp {
        let stamped_by = injected_bugs::timestamp_source_with_bug(
            self,
            self.tables.table_for_key(key).stamped_by,
        );
        let clock = &mut self.clock;
        match stamped_by {
            StampedBy::Hybrid => clock.stamps.stamp(self.now.wall, self.id),
            StampedBy::Wall => clock.raw_stamps.stamp(clock.raw, self.id),
        }
    }

    /// Advances the hybrid logical clock past a timestamp that a peer or client sent for `key`. Does nothing if the
    /// key's table uses the raw wall clock.
    ///
    /// # Errors
    /// Returns the errors of [`StampClock::observe`].
    pub(crate) fn observe_stamp(&mut self, key: &[u8], stamp: Stamp) -> Result<()> {
        match self.tables.table_for_key(key).stamped_by {
            StampedBy::Hybrid => self.clock.stamps.observe(stamp, self.now.wall),
            StampedBy::Wall => Ok(()),
        }
    }

    /// Returns whether the write's timestamp is so far in the future that peers would reject it. This happens when the
    /// hybrid logical clock has continued from a wall clock that was ahead.
    pub(crate) fn is_timestamp_too_far_ahead(&self, write: &StampedWrite) -> bool {
        self.tables.table_for_key(&write.key).stamped_by == StampedBy::Hybrid
            && write.stamp.wall_ms.saturating_sub(self.now.wall.0) > HLC_AHEAD_MS_MAX
    }

    /// Rejects a write if so many replicas would reject its timestamp that the consistency level can't be met. When no
    /// majority agrees on the time, the node whose clock is ahead stops coordinating such writes.
    ///
    /// # Errors
    /// Returns [`Error::Unavailable`] in that case. The write has not been sent to any replica.
    pub(crate) fn check_clock_skew(&mut self, level: Level, owners: &[NodeId]) -> Result<()> {
        let behind = &self.clock.behind;
        let Some(slow) = behind.first().copied() else {
            return Ok(());
        };
        let need = self.required_responses(self.zone_of(self.id), level, owners)?;
        let taking = owners.iter().copied().filter(|node| !behind.contains(node));
        if need.met(taking, |node| self.zone_of(node)) {
            return Ok(());
        }
        self.query_peer_clocks();
        Err(Error::Unavailable {
            detail: format!(
                "the clock of {} is more than {} ahead of the clock of {slow}, and no majority of the members can \
                 tell which is right: correct the clocks, or write through {slow}",
                self.id,
                Pretty(Duration::from_millis(HLC_AHEAD_MS_MAX)),
            ),
        })
    }
}

/// Returns the expiry time of a value written now, using `ttl` or else the table's default TTL. The time is computed
/// once and replicated with the value, so that it doesn't depend on any replica's clock.
pub(crate) fn expiry_for_write(
    cx: &NodeContext,
    key: &[u8],
    ttl: Option<Duration>,
) -> Result<Option<Wall>> {
    let Some(ttl) = ttl.or(cx.tables.table_for_key(key).ttl) else {
        return Ok(None);
    };
    let ms = u64::try_from(ttl.as_millis()).unwrap_or(u64::MAX);
    if !(1..=TTL_MS_MAX).contains(&ms) {
        return Err(Error::invalid(format!(
            "ttl must be between 1 ms and {TTL_MS_MAX} ms"
        )));
    }
    let deadline = cx
        .now
        .wall
        .0
        .checked_add(injected_bugs::ttl_ms_with_bug(cx, ms));
    deadline.map(|ms| Some(Wall(ms))).ok_or_else(|| {
        Error::invalid("ttl: the expiry time is out of range; this node's clock is wrong")
    })
}
