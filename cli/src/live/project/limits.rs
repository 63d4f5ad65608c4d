//! The limits and timeouts of a live cluster of the learner's nodes.

use core::time::Duration;

/// The connections of one node, including those from its peers. Each has a thread.
pub(super) const CONNECTIONS_MAX: usize = 256;
/// The size of a client's command. A snapshot of the whole store must fit in one step's output.
pub(super) const COMMAND_BYTES_MAX: usize = 64 << 10;
/// The events that wait for the learner's program. A connection isn't read while this queue is full.
pub(super) const INBOX_EVENTS_MAX: usize = 64;
/// The messages that wait for one peer. Further messages are dropped, which the protocol allows.
pub(super) const LINK_MESSAGES_MAX: usize = 4_096;
pub(super) const LINK_BYTES_MAX: usize = 32 << 20;
pub(super) const TIMERS_MAX: usize = 10_000;

/// The time for all attempts of a request. It covers several elections.
pub(super) const REQUEST_TIMEOUT: Duration = Duration::from_secs(5);
/// The wait for the first reply to a request that is safe to repeat. It doubles after each timeout.
pub(super) const ATTEMPT_TIMEOUT: Duration = Duration::from_millis(500);
pub(super) const RETRY_PAUSE: Duration = Duration::from_millis(25);
/// The time after which a connection that makes no progress is closed.
pub(super) const SOCKET_TIMEOUT: Duration = Duration::from_secs(6);
