//! The phi value: a suspicion level for one peer that grows with the time since its last heartbeat.

use core::f64::consts::LN_10;
use core::fmt;
use core::time::Duration;

use super::settings::PhiSettings;
use super::window::IntervalWindow;
use crate::base::time::{Mono, nanos};

/// A pluggable component that computes one peer's suspicion level from its heartbeat arrival times.
/// [`PhiAccrual`](super::PhiAccrual) keeps one instance per peer and handles the gossip of heartbeats.
pub trait Suspicion: fmt::Debug + Clone + Send {
    /// The configuration from which an instance is created.
    type Settings: fmt::Debug + Clone + Send;

    /// Creates the state for a peer whose last heartbeat arrived at `now`.
    fn of(settings: &Self::Settings, now: Mono) -> Self;

    /// Records a heartbeat from the peer at `now`.
    fn heartbeat(&mut self, now: Mono);

    /// Records the first heartbeat after the peer restarted. The preceding gap is not used as an interval sample.
    fn restart(&mut self, now: Mono);

    /// Excludes `span` from the time since the last heartbeat, because the local node was paused for that long.
    fn skip(&mut self, span: Duration);

    /// Returns the peer's suspicion level at `now`. 0 means no suspicion.
    fn phi(&self, now: Mono) -> f64;

    /// Returns the time at which the peer will be marked dead if no heartbeat arrives.
    fn convict_at(&self) -> Mono;
}

/// The phi accrual suspicion level of one peer (Hayashibara et al. 2004), using Cassandra's exponential model.
///
/// If heartbeat intervals are exponentially distributed with the measured mean, a gap of at least `t` has probability
/// `exp(-t / mean)`. Phi is the negative base-10 logarithm of that probability: `t / (mean * ln 10)`.
///
/// A phi of 8 means that such a gap has probability 10^-8 under this model. That is not the probability that the peer
/// is alive. With a mean of 1 s, phi reaches 8 after 18.4 s.
///
/// ```
/// use core::time::Duration;
/// use kvorum::base::time::Mono;
/// use kvorum::membership::{PhiDetector, PhiSettings};
///
/// let second = Duration::from_secs(1);
/// let mut peer = PhiDetector::new(&PhiSettings::default(), Mono(0));
/// let mut now = Mono(0);
/// for _ in 0..100 {
///     now = now.after(second);
///     peer.heartbeat(now);
/// }
/// assert!(peer.phi(now.after(Duration::from_millis(18_400))) < 8.0);
/// assert!(peer.phi(now.after(Duration::from_millis(18_500))) > 8.0);
/// ```
#[derive(Clone, Debug)]
pub struct PhiDetector {
    window: IntervalWindow,
    mean_min_ns: f64,
    threshold: f64,
    last: Mono,
}

impl PhiDetector {
    /// Creates a detector for a peer whose last heartbeat arrived at `now`.
    #[must_use]
    pub fn new(settings: &PhiSettings, now: Mono) -> Self {
        Self {
            window: IntervalWindow::new(settings.window),
            mean_min_ns: nanos(settings.mean_min) as f64,
            threshold: settings.threshold,
            last: now,
        }
    }

    /// Records a heartbeat from the peer at `now`.
    ///
    /// A gap long enough to mark the peer dead is an outage, so it is not used as an interval sample. It would inflate
    /// the mean and delay detection of the next outage.
    pub fn heartbeat(&mut self, now: Mono) {
        if now < self.convict_at() {
            self.window.push(now.since(self.last));
        }
        self.restart(now);
    }

    /// Records the first heartbeat after the peer restarted. The preceding gap is not used as an interval sample.
    pub fn restart(&mut self, now: Mono) {
        self.last = self.last.max(now);
    }

    /// Returns phi at `now`. It starts at 0 after a heartbeat and grows linearly until the next one.
    #[must_use]
    pub fn phi(&self, now: Mono) -> f64 {
        nanos(now.since(self.last)) as f64 / (self.mean_ns() * LN_10)
    }

    /// The time at which phi reaches the threshold if no heartbeat arrives, within a few nanoseconds.
    #[must_use]
    pub fn convict_at(&self) -> Mono {
        let silence_ns = self.threshold * (self.mean_ns() * LN_10);
        // The cast saturates at the largest `u64`.
        self.last.after(Duration::from_nanos(silence_ns as u64))
    }

    /// Returns the mean heartbeat interval in nanoseconds, but no less than the configured minimum.
    #[must_use]
    pub fn mean_ns(&self) -> f64 {
        let mean = self.window.mean_ns().unwrap_or(self.mean_min_ns);
        mean.max(self.mean_min_ns)
    }
}

impl Suspicion for PhiDetector {
    type Settings = PhiSettings;

    fn of(settings: &PhiSettings, now: Mono) -> Self {
        Self::new(settings, now)
    }

    fn heartbeat(&mut self, now: Mono) {
        Self::heartbeat(self, now);
    }

    fn restart(&mut self, now: Mono) {
        Self::restart(self, now);
    }

    fn skip(&mut self, span: Duration) {
        self.last = self.last.after(span);
    }

    fn phi(&self, now: Mono) -> f64 {
        Self::phi(self, now)
    }

    fn convict_at(&self) -> Mono {
        Self::convict_at(self)
    }
}
