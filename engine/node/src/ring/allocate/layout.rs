//! The token allocator's model of a ring: each node's current load, and how adding a token would change it.

use smallvec::SmallVec;

use super::super::members::MemberList;
use super::super::sweep::{Indices, MemberIndex, ZoneRule, to_front};
use super::fair::fair_copies;

/// The length of the ring in search units. The allocator uses only the upper 32 bits of each position.
const UNITS: f64 = 4_294_967_296.0;

/// The weight of even segment lengths in the cost function, relative to even node loads. Without this term, balance
/// degrades after a few dozen joins: some segments get so long that splitting one moves too much data, and others get
/// too short to split.
const EVENNESS: f64 = 1e-3;

/// 2^32 divided by the golden ratio. Steps of this size spread samples evenly, whatever their number.
const SAMPLE_STEP: u32 = 0x9E37_79B9;

/// A token's position (its upper 32 bits) and the member that owns it.
pub(super) type Cut = (u32, MemberIndex);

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
    cut: Cut,
    /// Its length in units, as counted in the members' holdings.
    length: f64,
    /// Its preference list.
    list: SmallVec<[MetMember; 4]>,
    /// How many tokens past this one the walk that builds the list ends. It is `None` until the first survey.
    reach: Option<usize>,
    /// The cached effect of a new token in this segment. A change nearby clears it.
    terms: Option<CostTerms>,
}

/// How a new token changes each affected holding: the holding's index, then the `step` and `slope` of [`Parabola::add`].
type CostTerms = SmallVec<[(usize, f64, f64); 6]>;

/// A ring, and each member's holdings on it. The joiner is a member from the start.
///
/// Adding or removing a token updates only the segments whose walks reach it. Holdings are sums of whole numbers far
/// below 2^53, so these updates give exactly the same result as a full recount.
pub(super) struct RingLayout {
    rule: ZoneRule,
    members: usize,
    copies: usize,
    joiner: MemberIndex,
    /// Indexes into `segments`, in ring order. Shifting these is much cheaper than shifting the segments.
    ring: Vec<u32>,
    segments: Vec<LayoutSegment>,
    /// What each member holds, in units: first its copies, then, from index `members` on, its primary ranges.
    held: Vec<f64>,
    /// What each member should hold, in the same order.
    fair: Vec<f64>,
    /// The position of the last sampled segment, as a fraction of 2^32.
    sampled: u32,
}

/// The load changes that a new token causes. Each entry holds a member, a fixed change from whole segments, and a
/// change per unit of the new token's offset within the segment it splits.
#[derive(Default)]
struct Effects(SmallVec<[(MemberIndex, f64, f64); 12]>);

impl Effects {
    fn add(&mut self, member: MemberIndex, whole: f64, each_unit: f64) {
        match self.0.iter_mut().find(|(other, ..)| *other == member) {
            Some((_, wholes, units)) => {
                *wholes += whole;
                *units += each_unit;
            }
            None => self.0.push((member, whole, each_unit)),
        }
    }

    fn exchange(&mut self, from: Option<MemberIndex>, to: MemberIndex, whole: f64, each_unit: f64) {
        if let Some(from) = from {
            self.add(from, -whole, -each_unit);
        }
        self.add(to, whole, each_unit);
    }
}

/// One owner of a segment, and how many tokens ahead the walk from that segment first meets it.
type MetMember = (MemberIndex, usize);

/// The effect that a new token has on the replica list of a segment that precedes it.
enum CutEffect {
    /// The clockwise walk finds all its replicas before it reaches the new token, and so does every walk that starts
    /// earlier.
    Unreached,
    /// The joining node is already a replica of the segment, so the load does not change.
    Same,
    /// The joining node becomes a replica of the segment. It replaces the given member, or nobody if the list was too
    /// short.
    Takes(Option<MemberIndex>),
}

/// The change in the sum of squared deviations, as a quadratic function of the offset `x` at which a segment is split.
#[derive(Default)]
struct Parabola {
    square: f64,
    line: f64,
    constant: f64,
}

impl Parabola {
    /// Adds the cost of one member's deviation changing from `now` to `now + step + slope * x`.
    fn add(&mut self, now: f64, step: f64, slope: f64) {
        let start = now + step;
        self.square += slope * slope;
        self.line += 2.0 * start * slope;
        self.constant += start * start - now * now;
    }

    fn lowest(&self) -> f64 {
        -self.line / (2.0 * self.square)
    }

    fn at(&self, x: f64) -> f64 {
        (self.square * x + self.line) * x + self.constant
    }
}

impl RingLayout {
    pub(super) fn new(
        members: &MemberList,
        cuts: impl Iterator<Item = Cut>,
        copies: usize,
        joiner: MemberIndex,
    ) -> Self {
        let rule = ZoneRule::of(members);
        let list = members.as_slice();
        assert!(
            list.len() <= 128,
            "members are numbered by the bits of a u128"
        );
        let copies_fair = fair_copies(members, &rule, copies)
            .into_iter()
            .map(|share| share * UNITS);
        let weight: u32 = list.iter().map(|member| member.weight).sum();
        let primaries_fair = list
            .iter()
            .map(|member| UNITS * f64::from(member.weight) / f64::from(weight));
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
            rule,
            ring: (0..segments.len() as u32).collect(),
            segments,
            held: vec![0.0; 2 * list.len()],
            fair: copies_fair.chain(primaries_fair).collect(),
            sampled: 0,
        };
        layout.survey(0);
        layout
    }

    fn segment(&self, token: usize) -> &LayoutSegment {
        &self.segments[self.ring[token] as usize]
    }

    fn segment_mut(&mut self, token: usize) -> &mut LayoutSegment {
        &mut self.segments[self.ring[token] as usize]
    }

    /// The token that is `back` places before `token`, wrapping around the ring.
    fn behind(&self, token: usize, back: usize) -> usize {
        token
            .checked_sub(back)
            .unwrap_or_else(|| token + self.ring.len() - back)
    }

    /// Returns the length of the segment that ends at `token`, in search units. If all tokens share one position, the
    /// first token gets the whole ring.
    fn length(&self, token: usize) -> f64 {
        let before = self.segment(self.behind(token, 1)).cut.0;
        match (self.segment(token).cut.0.wrapping_sub(before), token) {
            (0, 0) => UNITS,
            (length, _) => f64::from(length),
        }
    }

    /// Adds a segment to its owners' holdings, or subtracts it if `sign` is -1.
    fn count(&mut self, token: usize, sign: f64) {
        let segment = &self.segments[self.ring[token] as usize];
        if let Some((primary, _)) = segment.list.first() {
            self.held[self.members + usize::from(*primary)] += sign * segment.length;
        }
        for (member, _) in &segment.list {
            self.held[usize::from(*member)] += sign * segment.length;
        }
    }

    /// Updates lists and holdings after a token was added or removed just before the token `start`.
    ///
    /// Like [`sweep`](super::super::sweep::sweep), this moves backward through the ring. It stops at the first segment
    /// whose walk ends before the change, because the walks from earlier segments end no later.
    fn survey(&mut self, start: usize) {
        let tokens = self.ring.len();
        // The members in the order in which the current walk meets them, and where it does. `start` is at `tokens`.
        let (mut order, mut next) = (Vec::new(), vec![usize::MAX; self.members]);
        let mut list = Indices::new();
        let walk = (0..tokens).filter_map(|ahead| {
            let member = self.segment((start + ahead) % tokens).cut.1;
            (next[usize::from(member)] == usize::MAX).then(|| {
                next[usize::from(member)] = tokens + ahead;
                order.push(member);
                member
            })
        });
        self.rule.take(walk, self.copies, &mut list);

        let mut stale_ahead = self.segment(start).reach.unwrap_or(0);
        for back in 0..tokens {
            let (token, here) = (self.behind(start, back), tokens - back);
            let LayoutSegment { cut, reach, .. } = *self.segment(token);
            if reach.is_some_and(|reach| reach + 1 < back) {
                break;
            }
            to_front(&mut order, cut.1);
            next[usize::from(cut.1)] = here;
            let ahead = |member: MemberIndex| next[usize::from(member)] - here;
            let looked_at = self
                .rule
                .take(order.iter().copied(), self.copies, &mut list);
            let reach = looked_at.map_or(tokens, |count| ahead(order[count - 1]));
            stale_ahead = stale_ahead.max(reach.saturating_sub(back));
            self.count(token, -1.0);
            *self.segment_mut(token) = LayoutSegment {
                cut,
                length: self.length(token),
                list: list
                    .iter()
                    .map(|member| (*member, ahead(*member)))
                    .collect(),
                reach: Some(reach),
                terms: None,
            };
            self.count(token, 1.0);
        }
        // A segment's terms depend on every list whose walk reaches it, or did before the change.
        for ahead in 1..=stale_ahead.min(tokens) {
            self.segment_mut((start + ahead) % tokens).terms = None;
        }
    }

    /// The joiner's positions, in ring order.
    pub(super) fn own(&self) -> Vec<u32> {
        let cuts = (0..self.ring.len()).map(|token| self.segment(token).cut);
        cuts.filter(|(_, member)| *member == self.joiner)
            .map(|(position, _)| position)
            .collect()
    }

    /// The number of tokens at or before `position`.
    fn tokens_through(&self, position: u32) -> usize {
        self.ring
            .partition_point(|index| self.segments[*index as usize].cut.0 <= position)
    }

    /// Adds a token of the joiner.
    pub(super) fn insert(&mut self, candidate: Candidate) {
        let token = self.tokens_through(candidate.position);
        self.ring.insert(token, self.segments.len() as u32);
        self.segments.push(LayoutSegment {
            cut: (candidate.position, self.joiner),
            ..LayoutSegment::default()
        });
        self.survey((token + 1) % self.ring.len());
    }

    /// Removes the joiner's token at `position`, and returns the segment that now contains that position.
    pub(super) fn remove(&mut self, position: u32) -> usize {
        let token = self.tokens_through(position) - 1;
        assert_eq!(self.segment(token).cut, (position, self.joiner));
        self.count(token, -1.0);
        self.ring.remove(token);
        let merged = token % self.ring.len();
        self.survey(merged);
        merged
    }

    /// The best place in the whole ring for one more token of the joiner, which should then hold `part` of its fair share.
    pub(super) fn best(&mut self, part: f64) -> Candidate {
        self.best_of(0..self.ring.len(), part)
            .expect("so few tokens leave a segment of two units")
    }

    /// Like [`best`](Self::best), but compares only the segment `also` and `samples` others. Each call samples new ones.
    pub(super) fn best_sampled(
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
        self.best_of(also.into_iter().chain(sample), part)
            .unwrap_or_else(|| self.best(part))
    }

    /// The best place in the given segments. The earlier segment wins a tie.
    fn best_of(&mut self, segments: impl Iterator<Item = usize>, part: f64) -> Option<Candidate> {
        let mut deviations: Vec<f64> = (self.held.iter().zip(&self.fair))
            .map(|(held, fair)| (held - fair) / fair)
            .collect();
        for place in [0, self.members].map(|first| first + usize::from(self.joiner)) {
            deviations[place] = (self.held[place] - part * self.fair[place]) / self.fair[place];
        }
        let mean = UNITS / self.ring.len() as f64;
        let shape = 2.0 * EVENNESS / mean / mean;
        let all = segments.filter_map(|before| self.weigh(before, &deviations, shape));
        all.reduce(|best, other| match other.gain > best.gain {
            true => other,
            false => best,
        })
    }

    /// The best place within the segment that ends at the token `before`; none if the segment is too short.
    fn weigh(&mut self, before: usize, deviations: &[f64], shape: f64) -> Option<Candidate> {
        let LayoutSegment { cut, length, .. } = *self.segment(before);
        if length < 2.0 {
            return None;
        }
        if self.segment(before).terms.is_none() {
            self.segment_mut(before).terms = Some(self.terms(before));
        }
        let mut cost = Parabola::default();
        for (place, step, slope) in self.segment(before).terms.as_deref()? {
            cost.add(deviations[*place], *step, *slope);
        }
        // Two segments of `x` and `length - x` in place of one of `length`, in means: their squares sum up
        // to less by `2 * x * (length - x)`.
        cost.square += shape;
        cost.line -= shape * length;

        let units = cost.lowest().clamp(1.0, length - 1.0) as u32;
        let start = cut.0.wrapping_sub(length as u32);
        Some(Candidate {
            position: start.wrapping_add(units),
            gain: -cost.at(f64::from(units)),
        })
    }

    /// The [`effects`](Self::effects) of a new token, relative to each member's fair share.
    fn terms(&self, before: usize) -> CostTerms {
        let (copies, primaries) = self.effects(before, self.joiner);
        let mut terms = CostTerms::new();
        for (effects, first) in [(&copies, 0), (&primaries, self.members)] {
            for (member, whole, each_unit) in &effects.0 {
                let place = first + usize::from(*member);
                terms.push((
                    place,
                    whole / self.fair[place],
                    each_unit / self.fair[place],
                ));
            }
        }
        terms
    }

    /// What a token of `joiner` in the segment that ends at `before` does to copies and to first owners.
    ///
    /// Keys in that segment that precede the new token now reach `joiner` first. An earlier segment is affected too if
    /// its clockwise walk extends as far as `before`. Walks that start earlier also end earlier, so the backward scan
    /// stops at the first walk that falls short.
    fn effects(&self, before: usize, joiner: MemberIndex) -> (Effects, Effects) {
        let (mut copies, mut primaries) = (Effects::default(), Effects::default());
        let first = self.segment(before).list[0].0;
        if first != joiner {
            primaries.exchange(Some(first), joiner, 0.0, 1.0);
        }
        if let CutEffect::Takes(from) = self.change(before, 0, joiner) {
            copies.exchange(from, joiner, 0.0, 1.0);
        }
        for back in 1..self.ring.len() {
            let token = self.behind(before, back);
            if self.segment(token).reach < Some(back) {
                break;
            }
            match self.change(token, back, joiner) {
                CutEffect::Unreached => break,
                CutEffect::Same => {}
                CutEffect::Takes(from) => {
                    copies.exchange(from, joiner, self.segment(token).length, 0.0)
                }
            }
        }
        (copies, primaries)
    }

    /// What a token of `joiner` does to the segment at `token`, if the walk meets it after `before` other tokens.
    ///
    /// If there are at least as many zones as replicas, the list holds the first node from each of the first zones on
    /// the walk. Otherwise it holds the first node from every zone, followed by other nodes in walk order.
    fn change(&self, token: usize, before: usize, joiner: MemberIndex) -> CutEffect {
        let list = &self.segment(token).list;
        let zone = self.rule.zone_of(joiner);
        let of_zone = list
            .iter()
            .find(|(member, _)| self.rule.zone_of(*member) == zone);
        let seen = |met: &MetMember| met.1 < before;
        let full = list.len() == self.copies;
        let last = |among: &[MetMember]| {
            among
                .iter()
                .max_by_key(|(_, at)| *at)
                .map(|(member, _)| *member)
        };
        if list
            .iter()
            .any(|(member, at)| *member == joiner && *at < before)
        {
            return CutEffect::Unreached;
        }
        let holds = list.iter().any(|(member, _)| *member == joiner);
        if self.rule.zones() >= self.copies {
            return match of_zone {
                Some(met) if seen(met) => CutEffect::Unreached,
                _ if holds => CutEffect::Same,
                Some((member, _)) => CutEffect::Takes(Some(*member)),
                None if full => CutEffect::Takes(last(list)),
                None => CutEffect::Takes(None),
            };
        }
        if holds {
            return CutEffect::Same;
        }
        // The joining node displaces the last replica on the walk that is not the first of its zone. If the joining
        // node now precedes the first replica of its own zone, that replica can be displaced too.
        let firsts = list.iter().enumerate().filter(|(place, (member, _))| {
            let zone = self.rule.zone_of(*member);
            !list[..*place]
                .iter()
                .any(|(other, _)| self.rule.zone_of(*other) == zone)
        });
        let mut others: SmallVec<[MetMember; 4]> = list.clone();
        for (_, first) in firsts {
            let replaced = self.rule.zone_of(first.0) == zone && !seen(first);
            if !replaced {
                others.retain(|other| other.0 != first.0);
            }
        }
        let joins_firsts = !of_zone.is_some_and(seen);
        match (full, joins_firsts) {
            (false, _) => CutEffect::Takes(None),
            (true, true) => CutEffect::Takes(last(&others)),
            (true, false) if others.iter().all(seen) => CutEffect::Unreached,
            (true, false) => CutEffect::Takes(last(&others)),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::base::hash::hash64_with;
    use crate::ring::Member;
    use crate::{NodeId, Zone};

    /// Members in `zones` zones, of which the last is the joiner, and `tokens` random tokens of the others.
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
        let mut cuts: Vec<Cut> = (0..tokens).map(cut).collect();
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
                let own = layout.own();
                if step % 3 == 1 {
                    layout.remove(own[step % own.len()]);
                } else {
                    let best = layout.best(1.0);
                    layout.insert(best);
                }
                let tokens = 0..layout.ring.len();
                let cuts = tokens.clone().map(|token| layout.segment(token).cut);
                let fresh = RingLayout::new(&members, cuts, copies, layout.joiner);
                assert_eq!(layout.held, fresh.held);
                for token in tokens {
                    assert_eq!(layout.segment(token).list, fresh.segment(token).list);
                    if let Some(terms) = &layout.segment(token).terms {
                        assert_eq!(*terms, fresh.terms(token));
                    }
                }
            }
        }
    }

    #[test]
    fn the_work_for_one_sampled_token_does_not_grow_with_the_ring() {
        let cached = |layout: &RingLayout| {
            layout
                .segments
                .iter()
                .filter(|segment| segment.terms.is_some())
                .count()
        };
        for tokens in [800, 8000] {
            let (_, mut layout) = layout(10, 1, tokens, 3);
            let best = layout.best_sampled(1.0, 64, None);
            assert_eq!(cached(&layout), 64);
            layout.best(1.0);
            layout.insert(best);
            assert!(layout.segments.len() - cached(&layout) < 20);
        }
    }
}
