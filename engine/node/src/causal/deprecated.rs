//! Deprecated aliases for names that earlier releases used.

use super::Actor;

impl Actor {
    /// The old name of [`Self::same_incarnation`].
    #[deprecated(since = "0.2.0", note = "renamed to `same_incarnation`")]
    #[must_use]
    pub fn same_life(self, other: Self) -> bool {
        self.same_incarnation(other)
    }
}
