//! The token allocator's model of a ring: each node's current load, and how adding a token would change it.

use smallvec::SmallVec;

use super::super::members::MemberList;
use super::super::sweep::{MemberIndex, ZoneRule, sweep};
use super::fair::fair_copies;

/// The length of the ring in search units. The allocator uses only the upper 32 bits of each position.
const UNITS: f64 = 4_294_967_296.0;

/// The weight of even segment lengths in the cost function, relative to even node loads. Without this term, balance
/// degrades after a few dozen joins: some segments get so long that splitting one moves too much data, and others get
/// too short to split.
const EVENNESS: f64 = 1e-3;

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

/// A ring's tokens and each member's load on it. The joining node counts as a member even before it has a token.
pub(super) struct RingLayout {
    rule: ZoneRule,
    members: usize,
    copies: usize,
    cuts: Vec<Cut>,
    lists: Vec<SmallVec<[MetMember; 4]>>,
    ends: Vec<usize>,
    copies_held: Vec<f64>,
    primaries_held: Vec<f64>,
    /// Each member's target replica load, in search units (the whole ring is `UNITS`).
    copies_fair: Vec<f64>,
    primaries_fair: Vec<f64>,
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

/// A replica of a segment, and the index of the token at which a clockwise walk from that segment first reaches it.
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
    pub(super) fn new(members: &MemberList, cuts: Vec<Cut>, copies: usize) -> Self {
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
        let mut layout = Self {
            members: list.len(),
            copies: copies.min(list.len()),
            copies_fair: copies_fair.collect(),
            primaries_fair: primaries_fair.collect(),
            rule,
            cuts,
            lists: Vec::new(),
            ends: Vec::new(),
            copies_held: Vec::new(),
            primaries_held: Vec::new(),
        };
        layout.survey();
        layout
    }

    /// Returns the length of the segment that ends at `token`, in search units. If all tokens share one position, the
    /// first token gets the whole ring.
    fn length(&self, token: usize) -> f64 {
        let before = token.checked_sub(1).unwrap_or(self.cuts.len() - 1);
        let length = self.cuts[token].0.wrapping_sub(self.cuts[before].0);
        match (length, token) {
            (0, 0) => UNITS,
            _ => f64::from(length),
        }
    }

    /// Recomputes every segment's replica list and every member's load.
    fn survey(&mut self) {
        let owners: Vec<MemberIndex> = self.cuts.iter().map(|(_, member)| *member).collect();
        let mut lists: Vec<SmallVec<[MetMember; 4]>> = vec![SmallVec::new(); owners.len()];
        let mut ends = vec![0; owners.len()];
        self.copies_held = vec![0.0; self.members];
        self.primaries_held = vec![0.0; self.members];
        sweep(
            &owners,
            self.members,
            &self.rule,
            self.copies,
            |token, list, next, end| {
                let met = list
                    .iter()
                    .map(|member| (*member, next[usize::from(*member)]));
                lists[token] = met.collect();
                ends[token] = end;
            },
        );
        for (token, list) in lists.iter().enumerate() {
            let length = self.length(token);
            self.primaries_held[usize::from(list[0].0)] += length;
            for (member, _) in list {
                self.copies_held[usize::from(*member)] += length;
            }
        }
        (self.lists, self.ends) = (lists, ends);
    }

    /// Returns all tokens in ring order.
    pub(super) fn cuts(&self) -> &[Cut] {
        &self.cuts
    }

    /// Adds a token for `joiner` at the candidate position and recomputes the loads.
    pub(super) fn insert(&mut self, candidate: Candidate, joiner: MemberIndex) {
        self.cuts.push((candidate.position, joiner));
        self.cuts.sort_by_key(|(position, _)| *position);
        self.survey();
    }

    /// Removes a token and recomputes the loads.
    pub(super) fn remove(&mut self, cut: Cut) {
        self.cuts.retain(|other| *other != cut);
        self.survey();
    }

    /// Returns the best position for the next token of `joiner`. `part` is the fraction of its fair share that `joiner`
    /// should hold with that token.
    pub(super) fn best(&self, joiner: MemberIndex, part: f64) -> Candidate {
        let all = (0..self.cuts.len()).filter_map(|before| self.weigh(before, joiner, part));
        all.reduce(|best, other| match other.gain > best.gain {
            true => other,
            false => best,
        })
        .expect("so few tokens leave a segment of two units")
    }

    /// Returns the best position for a new token within the segment that ends at token `before`, or `None` if the
    /// segment is too short to split.
    fn weigh(&self, before: usize, joiner: MemberIndex, part: f64) -> Option<Candidate> {
        let length = self.length(before);
        if length < 2.0 {
            return None;
        }
        let (copies, primaries) = self.effects(before, joiner);
        let mut cost = Parabola::default();
        for (effects, held, fair) in [
            (copies, &self.copies_held, &self.copies_fair),
            (primaries, &self.primaries_held, &self.primaries_fair),
        ] {
            for (member, whole, each_unit) in effects.0 {
                let place = usize::from(member);
                let target = match member == joiner {
                    true => part * fair[place],
                    false => fair[place],
                };
                let now = (held[place] - target) / fair[place];
                cost.add(now, whole / fair[place], each_unit / fair[place]);
            }
        }
        // Reward even segment lengths. Splitting a segment into `x` and `length - x` reduces the sum of squared lengths
        // by `2 * x * (length - x)`, which is normalized here by the mean segment length.
        let mean = UNITS / self.cuts.len() as f64;
        let shape = 2.0 * EVENNESS / mean / mean;
        cost.square += shape;
        cost.line -= shape * length;

        let units = cost.lowest().clamp(1.0, length - 1.0) as u32;
        let start = self.cuts[before].0.wrapping_sub(length as u32);
        Some(Candidate {
            position: start.wrapping_add(units),
            gain: -cost.at(f64::from(units)),
        })
    }

    /// Returns the changes in replica load and in primary load if `joiner` gets a token in the segment that ends at
    /// token `before`.
    ///
    /// Keys in that segment that precede the new token now reach `joiner` first. An earlier segment is affected too if
    /// its clockwise walk extends as far as `before`. Walks that start earlier also end earlier, so the backward scan
    /// stops at the first walk that falls short.
    fn effects(&self, before: usize, joiner: MemberIndex) -> (Effects, Effects) {
        let (mut copies, mut primaries) = (Effects::default(), Effects::default());
        let first = self.lists[before][0].0;
        if first != joiner {
            primaries.exchange(Some(first), joiner, 0.0, 1.0);
        }
        if let CutEffect::Takes(from) = self.change(before, before, joiner) {
            copies.exchange(from, joiner, 0.0, 1.0);
        }
        for back in 1..self.cuts.len() {
            let token = (before + self.cuts.len() - back) % self.cuts.len();
            if self.ends[token] - token < back {
                break;
            }
            match self.change(token, token + back, joiner) {
                CutEffect::Unreached => break,
                CutEffect::Same => {}
                CutEffect::Takes(from) => copies.exchange(from, joiner, self.length(token), 0.0),
            }
        }
        (copies, primaries)
    }

    /// Returns how the replica list of the segment at `token` changes if `joiner` gets a token just before token
    /// `before`. The index `before` does not wrap around, so it may exceed the number of tokens.
    ///
    /// If there are at least as many zones as replicas, the list holds the first node from each of the first zones on
    /// the walk. Otherwise it holds the first node from every zone, followed by other nodes in walk order.
    fn change(&self, token: usize, before: usize, joiner: MemberIndex) -> CutEffect {
        let list = &self.lists[token];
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
