//! Computes the preference lists of all ring segments in a single pass, instead of walking the ring once per segment.
//!
//! A segment is the range that ends at a token, and all of its keys have the same replicas. When the pass steps back by
//! one token, the clockwise node order changes in only one way: that token's node moves to the front. Each list
//! therefore takes only a few steps to compute, however long its walk would be.

use smallvec::SmallVec;

use super::members::MemberList;

/// A member's index in the member list, which is sorted by node ID. A `u8` is enough for [`NODES_MAX`] members.
///
/// [`NODES_MAX`]: crate::base::limits::NODES_MAX
pub(super) type MemberIndex = u8;

/// A preference list, stored as member indices.
pub(super) type ReplicaIndexList = SmallVec<[MemberIndex; 8]>;

/// The zone of each member and the number of zones, as needed for zone-aware replica selection.
#[derive(Clone, Debug)]
pub(super) struct ZoneRule {
    zone_of: Vec<u8>,
    zones: u32,
}

impl ZoneRule {
    pub(super) fn from_members(members: &MemberList) -> Self {
        let list = members.as_slice();
        let mut zones: Vec<_> = list.iter().map(|member| member.zone).collect();
        zones.sort();
        zones.dedup();
        let number = |zone| zones.iter().position(|other| *other == zone);
        let zone_of = list
            .iter()
            .map(|member| number(member.zone).expect("every member's zone must be listed") as u8);
        Self {
            zone_of: zone_of.collect(),
            zones: zones.len() as u32,
        }
    }

    /// Returns the index of the member's zone.
    pub(super) fn zone_of(&self, member: MemberIndex) -> usize {
        usize::from(self.zone_of[usize::from(member)])
    }

    /// Returns the number of distinct zones.
    pub(super) fn zone_count(&self) -> usize {
        self.zones as usize
    }

    /// Fills `list` with the `wanted` replicas that [`MemberList::select_across_zones`] would select from `order`. `order` must not
    /// contain duplicates, and `wanted` must not be 0.
    ///
    /// Returns the number of entries consumed from `order`, or `None` if `order` ran out before the selection finished.
    pub(super) fn select_replicas(
        &self,
        order: impl Iterator<Item = MemberIndex>,
        wanted: usize,
        list: &mut ReplicaIndexList,
    ) -> Option<usize> {
        list.clear();
        let mut passed_over = ReplicaIndexList::new();
        let (mut used, mut looked_at) = (0_u128, None);
        for (index, member) in order.enumerate() {
            let zone = 1 << self.zone_of[usize::from(member)];
            match used & zone {
                0 => list.push(member),
                _ => passed_over.push(member),
            }
            used |= zone;
            let found = match used.count_ones() == self.zones {
                true => list.len() + passed_over.len(),
                false => list.len(),
            };
            if found >= wanted {
                looked_at = Some(index + 1);
                break;
            }
        }
        let missing = wanted.saturating_sub(list.len());
        list.extend(passed_over.into_iter().take(missing));
        looked_at
    }
}

/// Calls `segment` for each token of a ring, the last first, with the token's number and the members of its list.
///
/// The callback receives the token's index, the preference list, the index of the token at which the clockwise walk
/// first reaches each member, and the index of the token at which the walk ends. The last two do not wrap around, so
/// they may exceed the number of tokens. A walk that finds too few replicas ends after one full lap.
///
/// `owners` holds the member index of each token in ring order, and `members` is the number of members.
pub(super) fn for_each_preference_list(
    owners: &[MemberIndex],
    members: usize,
    rule: &ZoneRule,
    wanted: usize,
    mut segment: impl FnMut(usize, &[MemberIndex]),
) {
    let mut order: Vec<MemberIndex> = Vec::with_capacity(members);
    // Once around without a list, so that the last token's walk knows what follows it.
    for owner in owners.iter().rev() {
        move_member_to_front(&mut order, *owner);
    }
    let mut list = ReplicaIndexList::new();
    for (token, owner) in owners.iter().enumerate().rev() {
        move_member_to_front(&mut order, *owner);
        rule.select_replicas(order.iter().copied(), wanted, &mut list);
        segment(token, &list);
    }
}

/// Makes `member` the first that a walk meets.
pub(super) fn move_member_to_front(order: &mut Vec<MemberIndex>, member: MemberIndex) {
    match order.iter().position(|other| *other == member) {
        Some(place) => order[..=place].rotate_right(1),
        None => order.insert(0, member),
    }
}
