//! Conflict resolution policies for concurrent versions.

use core::fmt;

use super::causality::Causality;
use super::dot::Dot;
use super::live::{Live, Version};

/// A pluggable conflict resolution policy, which decides which concurrent versions of a key to keep.
///
/// The decision must depend only on the versions, and not on the order in which they were merged. Otherwise replicas
/// never converge.
pub trait Resolve: fmt::Debug + Send + Sync {
    /// Removes the losing versions from `live`, leaving at least one. It is called only when `live` holds more than one
    /// version.
    fn resolve(&self, live: &mut Live);
    /// An allocation-free fast path for two versions. Returns the dot of the only version that
    /// [`resolve`](Self::resolve) would keep, or `None` to fall back to `resolve`.
    fn winner(&self, _one: (Dot, &Version), _other: (Dot, &Version)) -> Option<Dot> {
        None
    }
    /// Returns `true` if concurrent writes are kept as siblings, or `false` if one of them wins.
    fn keeps_siblings(&self) -> bool;
    /// Returns a custom policy for detecting concurrent versions, or `None` to use the built-in dotted version vectors.
    fn causality(&self) -> Option<&dyn Causality> {
        None
    }
}

/// Keeps all concurrent versions as siblings, for the next writer to merge (Dynamo 2007, section 4.4).
#[derive(Clone, Copy, Debug, Default)]
pub struct KeepSiblings;

impl Resolve for KeepSiblings {
    fn resolve(&self, _live: &mut Live) {}

    fn keeps_siblings(&self) -> bool {
        true
    }
}

/// Last-write-wins: keeps only the version with the highest timestamp.
#[derive(Clone, Copy, Debug, Default)]
pub struct KeepLatest;

impl Resolve for KeepLatest {
    fn resolve(&self, live: &mut Live) {
        let latest = live.iter().map(|(dot, version)| (version.stamp, dot)).max();
        live.retain(|dot, version| Some((version.stamp, dot)) == latest);
    }

    fn winner(&self, one: (Dot, &Version), other: (Dot, &Version)) -> Option<Dot> {
        let (one, other) = ((one.1.stamp, one.0), (other.1.stamp, other.0));
        Some(one.max(other).1)
    }

    fn keeps_siblings(&self) -> bool {
        false
    }
}
