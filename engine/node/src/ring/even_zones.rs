//! Makes a built-in placement spread each key's replicas evenly over the zones.

use super::{Jump, Modulo, Partitions, Placement, Rendezvous, Ring, Slots};

/// A placement that can spread replicas evenly. On its own, a placement guarantees only one replica in each zone, so five
/// replicas in three zones can be 3, 1 and 1.
pub trait EvenZones: Placement + Sized {
    /// Returns this placement with replicas that take the zones in turn, as in 2, 2 and 1. Joins and leaves keep that rule.
    #[must_use]
    fn with_even_zones(self, is_even: bool) -> Self;
}

macro_rules! implement_even_zones {
    ($($placement:ty: $($members:ident).+;)*) => {$(
        impl EvenZones for $placement {
            fn with_even_zones(mut self, is_even: bool) -> Self {
                self.$($members).+.is_even = is_even;
                self
            }
        }
    )*};
}

implement_even_zones! {
    Ring: members;
    Modulo: members;
    Jump: members;
    Rendezvous: members;
    Partitions: table.members;
    Slots: table.members;
}
