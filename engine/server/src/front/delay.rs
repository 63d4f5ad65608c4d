//! The `slowclients` fault, which holds back a client's replies as a slow network would.

use core::time::Duration;
use std::collections::VecDeque;

use kvorum::base::time::Mono;

/// Release times are rounded up to a millisecond, so the longest delay bounds the queue.
const RELEASE_STEP_NS: u64 = 1_000_000;

/// Which bytes at the end of a session's output are held back.
#[derive(Debug, Default)]
pub(super) struct DelayedReplies {
    /// The release time and size of each piece, oldest first.
    pieces: VecDeque<(Mono, usize)>,
    bytes: usize,
}

impl DelayedReplies {
    /// Holds back `new_bytes` more, releases the pieces that are due, and returns the number of bytes that are still held.
    /// Without a delay, this releases everything.
    pub(super) fn update_held_bytes(
        &mut self,
        now: Mono,
        delay: Option<Duration>,
        new_bytes: usize,
    ) -> usize {
        let Some(delay) = delay else {
            *self = Self::default();
            return 0;
        };
        let at = Mono(now.after(delay).0.next_multiple_of(RELEASE_STEP_NS));
        match self.pieces.back_mut() {
            Some((last, bytes)) if *last >= at => *bytes += new_bytes,
            _ if new_bytes > 0 => self.pieces.push_back((at, new_bytes)),
            _ => {}
        }
        self.bytes += new_bytes;
        while let Some((_, bytes)) = self.pieces.pop_front_if(|(at, _)| *at <= now) {
            self.bytes -= bytes;
        }
        self.bytes
    }

    pub(super) fn next_release_time(&self) -> Option<Mono> {
        self.pieces.front().map(|(at, _)| *at)
    }
}
