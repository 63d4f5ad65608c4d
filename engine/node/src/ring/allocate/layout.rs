//! The token allocator's model of a ring: each node's current load, and how adding a token would change it.

use std::collections::BTreeSet;

use smallvec::SmallVec;

use super::super::members::MemberList;
use super::super::sweep::{MemberIndex, ReplicaIndexList, ZoneRule, move_member_to_front};
use super::cost::{Deviations, LoadIndex, SplitCost};
use super::fair::fair_replica_fractions;

/// The length of the ring in the allocator's units. It is 2^32, because the allocator uses only the upper 32 bits of
/// each position.
const UNITS: f64 = 4_294_967_296.0;

/// The weight of even segment lengths in the cost function, relative to even node loads. Without this term, balance
/// degrades after a few dozen joins: some segments get so long that splitting one moves too much data, and others get
/// too short to split.
const EVENNESS: f64 = 1e-3;

/// The allocator skips a segment only if its estimated gain is below the best gain so far by this fraction of the
/// largest possible cost. That is far more than the estimate's rounding error, so skipping never changes which segment
/// wins.
const ROUNDING_MARGIN: f64 = 1e-11;

/// 2^32 divided by the golden ratio. Steps of this size spread samples evenly, whatever their number.
const SAMPLE_STEP: u32 = 0x9E37_79B9;

/// A token's position (its upper 32 bits) and the member that owns it.
pub(super) type PlacedToken = (u32, MemberIndex);

/// A candidate position for the joining node's next token.
#[derive(Clone, Copy, Debug)]
pub(super) struct Candidate {
    /// The upper 32 bits of the token's position.
    position: u32,
    /// How much a token here would reduce the sum of squared deviations from the fair shares. Higher is better.
    gain: f64,
}

/// A token and the range of the ring that ends at it.
#[derive(Default)]
struct LayoutSegment {
    cut: PlacedToken,
    /// Its length in units, as counted in the members' holdings.
    length: f64,
    /// Its preference list.
    list: SmallVec<[SegmentReplica; 4]>,
    /// The number of further tokens that the clockwise walk visits to build `list`. It is `None` until `refresh_segments_from` has
    /// run.
    reach: Option<usize>,
    /// The joining node for which `cost` is up to date. Adding or removing a nearby token resets this to `None`.
    cost_for: Option<MemberIndex>,
    /// The cached effect of a new token in this segment.
    cost: SplitCost,
}

/// The holding that counts all of a member's replicas.
fn replica_load_index(member: MemberIndex) -> LoadIndex {
    2 * member
}

/// The holding that counts a member's primary ranges.
fn primary_load_index(member: MemberIndex) -> LoadIndex {
    2 * member + 1
}

/// A ring, and each member's loads (holdings) on it. The joining node (joiner) is a member even before it has tokens.
///
/// A segment's preference list is built by a clockwise walk. Adding or removing a token updates only the segments whose
/// walks reach that token. Holdings are sums of integers far below 2^53, so these updates give exactly the same result
/// as a full recount.
pub(super) struct RingLayout {
    rule: ZoneRule,
    members: usize,
    copies: usize,
    joiner: MemberIndex,
    /// The positions of the joiner's tokens.
    own: BTreeSet<u32>,
    /// Indexes into `segments`, in ring order. Shifting these is much cheaper than shifting the segments.
    ring: Vec<u32>,
    segments: Vec<LayoutSegment>,
    /// The index in `segments` that the last removal freed.
    vacant: Option<u32>,
    /// The size of each [`LoadIndex`], in units.
    held: Vec<f64>,
    /// The fair size of each holding, indexed like `held`.
    fair: Vec<f64>,
    /// The position of the last sampled segment, as a fraction of 2^32.
    sampled: u32,
}

/// The load changes that a new token causes. Each entry names a holding, a fixed change from whole segments, and a
/// change per unit of the new token's offset within the segment it splits.
#[derive(Default)]
struct LoadChanges(SmallVec<[(LoadIndex, f64, f64); 12]>);

impl LoadChanges {
    fn add_load_change(&mut self, holding: LoadIndex, whole: f64, each_unit: f64) {
        match self.0.iter_mut().find(|(other, ..)| *other == holding) {
            Some((_, wholes, units)) => {
                *wholes += whole;
                *units += each_unit;
            }
            None => self.0.push((holding, whole, each_unit)),
        }
    }

    /// Moves replicas from one member to another.
    fn transfer_load(
        &mut self,
        from: Option<MemberIndex>,
        to: MemberIndex,
        whole: f64,
        each_unit: f64,
    ) {
        if let Some(from) = from {
            self.add_load_change(replica_load_index(from), -whole, -each_unit);
        }
        self.add_load_change(replica_load_index(to), whole, each_unit);
    }
}

/// One replica of a segment, and the distance in tokens at which the clockwise walk from that segment first meets it.
type SegmentReplica = (MemberIndex, usize);

/// The effect that a new token has on the replica list of a segment that precedes it.
enum PreferenceListChange {
    /// The clockwise walk finds all its replicas before it reaches the new token, and so does every walk that starts
    /// earlier.
    Unreached,
    /// The joining node is already a replica of the segment, so the load does not change.
    Same,
    /// The joining node becomes a replica of the segment. It replaces the given member, or nobody if the list was too
    /// short.
    Takes(Option<MemberIndex>),
}

/// Returns the fair size of each [`LoadIndex`], in units.
fn fair_loads(members: &MemberList, rule: &ZoneRule, copies: usize) -> Vec<f64> {
    let list = members.as_slice();
    assert!(
        list.len() <= 128,
        "the member count must not exceed 128, the width of the member bitmask"
    );
    let weight: u32 = list.iter().map(|member| member.weight).sum();
    let shares = fair_replica_fractions(members, rule, copies)
        .into_iter()
        .zip(list);
    shares
        .flat_map(|(share, member)| {
            let primaries = UNITS * f64::from(member.weight) / f64::from(weight);
            [share * UNITS, primaries]
        })
        .collect()
}

impl RingLayout {
    pub(super) fn new(
        members: &MemberList,
        cuts: impl Iterator<Item = PlacedToken>,
        copies: usize,
        joiner: MemberIndex,
    ) -> Self {
        let rule = ZoneRule::from_members(members);
        let list = members.as_slice();
        let segments: Vec<LayoutSegment> = cuts
            .map(|cut| LayoutSegment {
                cut,
                ..LayoutSegment::default()
            })
            .collect();
        let mut layout = Self {
            members: list.len(),
            copies: copies.min(list.len()),
            joiner,
            own: BTreeSet::new(),
            fair: fair_loads(members, &rule, copies),
            rule,
            vacant: None,
            ring: (0..segments.len() as u32).collect(),
            segments,
            held: vec![0.0; 2 * list.len()],
            sampled: 0,
        };
        layout.refresh_segments_from(0);
        layout
    }

    /// Adds the next joining node to the layout, without any tokens yet. `members` must list the current members,
    /// followed by that node.
    ///
    /// The result is the same as that of [`new`](Self::new), but this method usually avoids recomputing the preference
    /// lists. A node without tokens can affect them only if the ring had fewer nodes or zones than the replication
    /// factor `copies`.
    pub(super) fn add_joiner(&mut self, members: &MemberList, copies: usize) {
        assert_eq!(members.as_slice().len(), self.members + 1);
        let (rule, joiner) = (ZoneRule::from_members(members), self.members as MemberIndex);
        let adds_needed_zone =
            rule.zone_count() > self.rule.zone_count() && rule.zone_count() <= copies;
        if self.members < copies || adds_needed_zone {
            let cuts = (0..self.ring.len()).map(|token| self.segment(token).cut);
            *self = Self::new(members, cuts, copies, joiner);
            return;
        }
        self.members += 1;
        self.joiner = joiner;
        self.own.clear();
        self.fair = fair_loads(members, &rule, copies);
        self.held.resize(self.fair.len(), 0.0);
        self.rule = rule;
        self.sampled = 0;
    }

    /// The number of tokens in the ring.
    pub(super) fn token_count(&self) -> usize {
        self.ring.len()
    }

    fn segment(&self, token: usize) -> &LayoutSegment {
        &self.segments[self.ring[token] as usize]
    }

    fn segment_mut(&mut self, token: usize) -> &mut LayoutSegment {
        &mut self.segments[self.ring[token] as usize]
    }

    /// The token that is `back` places before `token`, wrapping around the ring.
    fn token_before(&self, token: usize, back: usize) -> usize {
        token
            .checked_sub(back)
            .unwrap_or_else(|| token + self.ring.len() - back)
    }

    /// Returns the length of the segment that ends at `token`, out of a total of `UNITS`. If all tokens share one
    /// position, the first token gets the whole ring.
    fn segment_length(&self, token: usize) -> f64 {
        let before = self.segment(self.token_before(token, 1)).cut.0;
        match (self.segment(token).cut.0.wrapping_sub(before), token) {
            (0, 0) => UNITS,
            (length, _) => f64::from(length),
        }
    }

    /// Adds a segment to its owners' holdings, or subtracts it if `sign` is -1.
    fn apply_segment_to_loads(&mut self, token: usize, sign: f64) {
        let segment = &self.segments[self.ring[token] as usize];
        if let Some((primary, _)) = segment.list.first() {
            self.held[usize::from(primary_load_index(*primary))] += sign * segment.length;
        }
        for (member, _) in &segment.list {
            self.held[usize::from(replica_load_index(*member))] += sign * segment.length;
        }
    }

    /// Updates lists and holdings after a token was added or removed just before the token `start`.
    ///
    /// Like [`for_each_preference_list`](super::super::sweep::for_each_preference_list), this moves backward through
    /// the ring. It stops at the first segment whose walk ends before the change, because the walks from earlier
    /// segments end no later.
    fn refresh_segments_from(&mut self, start: usize) {
        let tokens = self.ring.len();
        // `order` lists the members in the order in which the current walk meets them. `next` holds the index at which
        // the walk first meets each member. Indexes are shifted so that the token `start` has the index `tokens`.
        let (mut order, mut next) = (Vec::new(), vec![usize::MAX; self.members]);
        let mut list = ReplicaIndexList::new();
        let walk = (0..tokens).filter_map(|ahead| {
            let member = self.segment((start + ahead) % tokens).cut.1;
            (next[usize::from(member)] == usize::MAX).then(|| {
                next[usize::from(member)] = tokens + ahead;
                order.push(member);
                member
            })
        });
        self.rule.select_replicas(walk, self.copies, &mut list);

        let mut stale_ahead = self.segment(start).reach.unwrap_or(0);
        for back in 0..tokens {
            let (token, here) = (self.token_before(start, back), tokens - back);
            let LayoutSegment { cut, reach, .. } = *self.segment(token);
            if reach.is_some_and(|reach| reach + 1 < back) {
                break;
            }
            move_member_to_front(&mut order, cut.1);
            next[usize::from(cut.1)] = here;
            let ahead = |member: MemberIndex| next[usize::from(member)] - here;
            let looked_at =
                self.rule
                    .select_replicas(order.iter().copied(), self.copies, &mut list);
            let reach = looked_at.map_or(tokens, |count| ahead(order[count - 1]));
            stale_ahead = stale_ahead.max(reach.saturating_sub(back));
            self.apply_segment_to_loads(token, -1.0);
            let length = self.segment_length(token);
            let segment = self.segment_mut(token);
            segment.length = length;
            segment.list = list
                .iter()
                .map(|member| (*member, ahead(*member)))
                .collect();
            segment.reach = Some(reach);
            segment.cost_for = None;
            self.apply_segment_to_loads(token, 1.0);
        }
        // Invalidate the cached costs ahead of the change. A segment's cost depends on every preference list whose walk
        // reaches that segment, or reached it before the change.
        for ahead in 1..=stale_ahead.min(tokens) {
            self.segment_mut((start + ahead) % tokens).cost_for = None;
        }
    }

    /// The joiner's positions, in ring order.
    pub(super) fn joiner_positions(&self) -> Vec<u32> {
        self.own.iter().copied().collect()
    }

    /// The number of tokens at or before `position`.
    fn count_tokens_through(&self, position: u32) -> usize {
        self.ring
            .partition_point(|index| self.segments[*index as usize].cut.0 <= position)
    }

    /// Adds a token of the joiner.
    pub(super) fn insert_joiner_token(&mut self, candidate: Candidate) {
        let token = self.count_tokens_through(candidate.position);
        let index = self.vacant.take().unwrap_or_else(|| {
            self.segments.push(LayoutSegment::default());
            self.segments.len() as u32 - 1
        });
        self.ring.insert(token, index);
        *self.segment_mut(token) = LayoutSegment {
            cut: (candidate.position, self.joiner),
            ..LayoutSegment::default()
        };
        self.own.insert(candidate.position);
        self.refresh_segments_from((token + 1) % self.ring.len());
    }

    /// Removes the joiner's token at `position`, and returns the segment that now contains that position.
    pub(super) fn remove_joiner_token(&mut self, position: u32) -> usize {
        let token = self.count_tokens_through(position) - 1;
        assert_eq!(self.segment(token).cut, (position, self.joiner));
        self.apply_segment_to_loads(token, -1.0);
        self.vacant = Some(self.ring.remove(token));
        self.own.remove(&position);
        let merged = token % self.ring.len();
        self.refresh_segments_from(merged);
        merged
    }

    /// Returns the best position in the whole ring for the joiner's next token. `part` is the fraction of its fair
    /// share that the joiner should hold with that token.
    pub(super) fn best_token_position(&mut self, part: f64) -> Candidate {
        self.best_position_in_segments(0..self.ring.len(), part)
            .expect("the ring must have a segment wide enough to split for a new token")
    }

    /// Like [`best_token_position`](Self::best_token_position), but compares only a sample of `samples` segments, plus the segment `also` if it is
    /// given. Each call takes a new sample.
    pub(super) fn best_sampled_position(
        &mut self,
        part: f64,
        samples: u32,
        also: Option<usize>,
    ) -> Candidate {
        let (tokens, last) = (self.ring.len() as u64, self.sampled);
        let fraction = move |index: u32| last.wrapping_add(index.wrapping_mul(SAMPLE_STEP));
        self.sampled = fraction(samples);
        let sample =
            (1..=samples).map(|index| ((u64::from(fraction(index)) * tokens) >> 32) as usize);
        self.best_position_in_segments(also.into_iter().chain(sample), part)
            .unwrap_or_else(|| self.best_token_position(part))
    }

    /// The best place in the given segments. The earlier segment wins a tie.
    fn best_position_in_segments(
        &mut self,
        segments: impl Iterator<Item = usize>,
        part: f64,
    ) -> Option<Candidate> {
        let deviations = self.deviations_from_fair_load(part);
        let mean = UNITS / self.ring.len() as f64;
        let shape = 2.0 * EVENNESS / mean / mean;
        // No holding exceeds the ring, so no summand of a cost is much larger than `scale`.
        let least_fair = self.fair.iter().copied().fold(UNITS, f64::min);
        let scale = (1.0 / least_fair / least_fair + shape) * UNITS * UNITS;
        let (mut best, mut to_beat) = (None::<Candidate>, f64::NEG_INFINITY);
        for token in segments {
            if self.segment(token).cost_for != Some(self.joiner) {
                self.cache_split_cost(token);
            }
            let LayoutSegment {
                cut,
                length,
                ref cost,
                ..
            } = *self.segment(token);
            if length < 2.0 || cost.is_max_gain_below(to_beat, &deviations, shape, length) {
                continue;
            }
            let (offset, gain) = cost.best_offset_and_gain(&deviations, shape, length);
            if best.is_none_or(|best| gain > best.gain) {
                let position = cut.0.wrapping_sub(length as u32).wrapping_add(offset);
                best = Some(Candidate { position, gain });
                to_beat = gain - ROUNDING_MARGIN * scale;
            }
        }
        best
    }

    /// How far each holding is from its fair size, if the joiner should hold `part` of its fair share.
    fn deviations_from_fair_load(&self, part: f64) -> Deviations {
        let mut deviations = [0.0; _];
        for ((deviation, held), fair) in deviations.iter_mut().zip(&self.held).zip(&self.fair) {
            *deviation = (held - fair) / fair;
        }
        for holding in [
            replica_load_index(self.joiner),
            primary_load_index(self.joiner),
        ]
        .map(usize::from)
        {
            let fair = self.fair[holding];
            deviations[holding] = (self.held[holding] - part * fair) / fair;
        }
        deviations
    }

    /// Caches the [`load_changes_for_token`](Self::load_changes_for_token) of a new token in the segment `token`, relative to the fair shares.
    #[cold]
    fn cache_split_cost(&mut self, token: usize) {
        let effects = self.load_changes_for_token(token, self.joiner);
        let segment = &mut self.segments[self.ring[token] as usize];
        segment.cost.clear();
        for (holding, whole, each_unit) in &effects.0 {
            let fair = self.fair[usize::from(*holding)];
            segment
                .cost
                .add_deviation_change(*holding, whole / fair, each_unit / fair);
        }
        segment.cost_for = Some(self.joiner);
    }

    /// Returns how the members' replica loads and primary ranges change if `joiner` gets a token in the segment that
    /// ends at the token `before`.
    ///
    /// Keys in that segment that precede the new token now reach `joiner` first. An earlier segment is affected too if
    /// its clockwise walk extends as far as `before`. Walks that start earlier also end earlier, so the backward scan
    /// stops at the first walk that falls short.
    fn load_changes_for_token(&self, before: usize, joiner: MemberIndex) -> LoadChanges {
        let mut effects = LoadChanges::default();
        if let PreferenceListChange::Takes(from) = self.preference_list_change(before, 0, joiner) {
            effects.transfer_load(from, joiner, 0.0, 1.0);
        }
        for back in 1..self.ring.len() {
            let token = self.token_before(before, back);
            if self.segment(token).reach < Some(back) {
                break;
            }
            match self.preference_list_change(token, back, joiner) {
                PreferenceListChange::Unreached => break,
                PreferenceListChange::Same => {}
                PreferenceListChange::Takes(from) => {
                    effects.transfer_load(from, joiner, self.segment(token).length, 0.0)
                }
            }
        }
        let first = self.segment(before).list[0].0;
        if first != joiner {
            effects.add_load_change(primary_load_index(first), 0.0, -1.0);
            effects.add_load_change(primary_load_index(joiner), 0.0, 1.0);
        }
        effects
    }

    /// Returns how a new token of `joiner` changes the preference list of the segment that ends at `token`. The walk
    /// from that segment passes `before` other tokens and then meets the new one.
    ///
    /// If there are at least as many zones as replicas, the list holds the first node from each of the first zones on
    /// the walk. Otherwise it holds the first node from every zone, followed by other nodes in walk order.
    fn preference_list_change(
        &self,
        token: usize,
        before: usize,
        joiner: MemberIndex,
    ) -> PreferenceListChange {
        let list = self.segment(token).list.as_slice();
        let zone = self.rule.zone_of(joiner);
        let of_zone = list
            .iter()
            .find(|(member, _)| self.rule.zone_of(*member) == zone);
        let seen = |met: &SegmentReplica| met.1 < before;
        let full = list.len() == self.copies;
        if list
            .iter()
            .any(|(member, at)| *member == joiner && *at < before)
        {
            return PreferenceListChange::Unreached;
        }
        let holds = list.iter().any(|(member, _)| *member == joiner);
        if self.rule.zone_count() >= self.copies {
            return match of_zone {
                Some(met) if seen(met) => PreferenceListChange::Unreached,
                _ if holds => PreferenceListChange::Same,
                Some((member, _)) => PreferenceListChange::Takes(Some(*member)),
                None if full => {
                    let farthest = list.iter().max_by_key(|(_, at)| *at);
                    PreferenceListChange::Takes(farthest.map(|(member, _)| *member))
                }
                None => PreferenceListChange::Takes(None),
            };
        }
        if holds {
            return PreferenceListChange::Same;
        }
        if !full {
            return PreferenceListChange::Takes(None);
        }
        // The joining node displaces the last replica on the walk that is not the first of its zone. A full list has
        // more replicas than there are zones, so it ends with that replica. If the joining node now precedes the first
        // replica of its own zone, that replica can be displaced too.
        let last = &list[list.len() - 1];
        match of_zone {
            Some(first) if seen(first) && seen(last) => PreferenceListChange::Unreached,
            Some(first) if !seen(first) && first.1 > last.1 => {
                PreferenceListChange::Takes(Some(first.0))
            }
            _ => PreferenceListChange::Takes(Some(last.0)),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::base::hash::hash64_with;
    use crate::ring::Member;
    use crate::{NodeId, Zone};

    /// Builds a layout of `nodes` members in `zones` zones. The last member is the joiner, and the others share
    /// `tokens` random tokens.
    fn layout(nodes: u32, zones: u32, tokens: u32, copies: usize) -> (MemberList, RingLayout) {
        let member = |id| Member {
            node: NodeId(id),
            zone: Zone(1 + id % zones),
            weight: 1 + id % 2,
        };
        let members = MemberList::new((1..=nodes).map(member).collect()).unwrap();
        let cut = |index: u32| {
            let position = hash64_with(nodes.into(), &index.to_le_bytes()) as u32;
            (position, (index % (nodes - 1)) as MemberIndex)
        };
        let mut cuts: Vec<PlacedToken> = (0..tokens).map(cut).collect();
        cuts.sort_unstable();
        let layout = RingLayout::new(&members, cuts.into_iter(), copies, nodes as MemberIndex - 1);
        (members, layout)
    }

    #[test]
    fn incremental_updates_match_a_full_recount() {
        for (nodes, zones, copies) in [
            (2, 1, 3),
            (3, 3, 3),
            (6, 1, 1),
            (6, 2, 3),
            (9, 4, 3),
            (9, 2, 5),
        ] {
            let (members, mut layout) = layout(nodes, zones, 4 * nodes, copies);
            for step in 0..60 {
                let own = layout.joiner_positions();
                if step % 3 == 1 {
                    layout.remove_joiner_token(own[step % own.len()]);
                } else {
                    let best = layout.best_token_position(1.0);
                    layout.insert_joiner_token(best);
                }
                let tokens = 0..layout.ring.len();
                let cuts = tokens.clone().map(|token| layout.segment(token).cut);
                let mut fresh = RingLayout::new(&members, cuts, copies, layout.joiner);
                assert_eq!(layout.held, fresh.held);
                for token in tokens {
                    assert_eq!(layout.segment(token).list, fresh.segment(token).list);
                    if layout.segment(token).cost_for.is_some() {
                        fresh.cache_split_cost(token);
                        assert_eq!(layout.segment(token).cost, fresh.segment(token).cost);
                    }
                }
            }
        }
    }

    #[test]
    fn skipping_segments_does_not_change_the_winner() {
        for (nodes, zones) in [(2, 1), (9, 2), (60, 1), (60, 3)] {
            let (_, mut layout) = layout(nodes, zones, 8 * nodes, 3);
            for step in 1..=16 {
                let part = f64::from(step) / 16.0;
                // Given a single segment, `best_position_in_segments` has no earlier gain to beat, so it skips nothing.
                let expected = (0..layout.token_count())
                    .filter_map(|token| layout.best_position_in_segments(token..=token, part))
                    .reduce(|best, other| if other.gain > best.gain { other } else { best });
                let best = layout.best_token_position(part);
                assert_eq!(best.position, expected.unwrap().position);
                layout.insert_joiner_token(best);
            }
        }
    }

    #[test]
    fn the_work_for_one_sampled_token_does_not_grow_with_the_ring() {
        let cached = |layout: &RingLayout| {
            layout
                .segments
                .iter()
                .filter(|segment| segment.cost_for.is_some())
                .count()
        };
        for tokens in [800, 8000] {
            let (_, mut layout) = layout(10, 1, tokens, 3);
            let best = layout.best_sampled_position(1.0, 64, None);
            assert_eq!(cached(&layout), 64);
            layout.best_token_position(1.0);
            layout.insert_joiner_token(best);
            assert!(layout.segments.len() - cached(&layout) < 20);
        }
    }
}
