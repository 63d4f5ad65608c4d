//! The suspicion timeout: how long a suspect member has to refute a suspicion before it is marked dead.

use core::time::Duration;

use super::settings::SwimSettings;
use crate::NodeId;
use crate::base::time::{Mono, nanos};
use crate::membership::logarithm::ln;

/// The largest allowed value for the `confirmations` setting.
pub const CONFIRMATIONS_MAX: u32 = 8;

/// The suspicion timeout for each number of confirmations (Lifeguard 2017, section IV.B).
///
/// After `c` of the `k` expected confirmations, the timeout is `max - (max - min) ln(c + 1) / ln(k + 1)`. A single
/// accuser may itself be faulty, so the timeout starts long. Each independent confirmation shortens it, and the first
/// one shortens it most.
#[derive(Clone, Debug)]
pub(super) struct SuspicionTimeout {
    by_confirmations: Vec<Duration>,
}

impl SuspicionTimeout {
    /// Computes the suspicion timeouts for a cluster of `members` nodes.
    pub(super) fn new(settings: &SwimSettings, members: u32) -> Self {
        let scale = f64::from(settings.suspicion_mult) * ln(members.max(1)).max(1.0);
        let min_ns = nanos(settings.period) as f64 * scale;
        let max_ns = min_ns * f64::from(settings.suspicion_max_mult);
        // Cap the expected confirmations at `members - 2`, because neither the suspect nor the first accuser can
        // confirm.
        let counted = settings.confirmations.min(members.saturating_sub(2));
        let timeout = |confirmations: u32| {
            let share = if counted == 0 {
                1.0
            } else {
                ln(confirmations + 1) / ln(counted + 1)
            };
            Duration::from_nanos((max_ns - (max_ns - min_ns) * share) as u64)
        };
        Self {
            by_confirmations: (0..=counted).map(timeout).collect(),
        }
    }

    /// Returns the maximum number of accusers that affect the timeout, including the first accuser.
    fn accusers_max(&self) -> usize {
        self.by_confirmations.len()
    }

    /// Returns the suspicion timeout for the given number of accusers, which is at least 1.
    pub(super) fn timeout_for_accusers(&self, accusers: usize) -> Duration {
        self.by_confirmations[accusers.clamp(1, self.accusers_max()) - 1]
    }
}

/// An active suspicion of one member at one incarnation, with its accusers and its deadline.
#[derive(Clone, Debug)]
pub(super) struct Suspicion {
    accusers: Vec<NodeId>,
    since: Mono,
    due: Mono,
}

impl Suspicion {
    pub(super) fn new(now: Mono, accuser: NodeId, timeout: &SuspicionTimeout) -> Self {
        Self {
            accusers: vec![accuser],
            since: now,
            due: now.after(timeout.timeout_for_accusers(1)),
        }
    }

    /// Returns the time at which the suspect will be marked dead.
    pub(super) fn deadline(&self) -> Mono {
        self.due
    }

    /// Returns the number of distinct accusers so far.
    pub(super) fn accuser_count(&self) -> usize {
        self.accusers.len()
    }

    /// Adds an accuser and shortens the timeout. Returns `false` if the accuser is already known or the maximum number
    /// of accusers has been reached.
    ///
    /// The new deadline is never earlier than `now`, because a deadline in the past would look as if this node had been
    /// paused.
    pub(super) fn add_accuser(
        &mut self,
        now: Mono,
        accuser: NodeId,
        timeout: &SuspicionTimeout,
    ) -> bool {
        let counts =
            self.accusers.len() < timeout.accusers_max() && !self.accusers.contains(&accuser);
        if counts {
            self.accusers.push(accuser);
            self.due = now.max(
                self.since
                    .after(timeout.timeout_for_accusers(self.accusers.len())),
            );
        }
        counts
    }

    /// Extends the deadline by `span`, the time for which the local node was paused.
    pub(super) fn extend_deadline(&mut self, span: Duration) {
        self.since = self.since.after(span);
        self.due = self.due.after(span);
    }
}
