//! The token allocator's cost function: how splitting a segment changes the sum of squared deviations from the fair
//! shares.

use smallvec::SmallVec;

/// The index of a load that the allocator balances. Each member has two: all of its replicas, and its primary ranges.
pub(super) type LoadIndex = u8;

/// How far each [`LoadIndex`] is from its fair size, as a fraction of that size.
pub(super) type Deviations = [f64; LoadIndex::MAX as usize + 1];

/// The cost of a new token in one segment, as a function of the current deviations and the token's offset `x`.
///
/// The methods take the segment's `length` and a weight `shape` that rewards even segment lengths. Replacing one
/// segment with two lowers the sum of squared lengths by `2 * x * (length - x)`, and the reward is proportional to
/// that.
#[derive(Debug, Default, PartialEq)]
pub(super) struct SplitCost {
    /// The cost if all deviations were zero.
    balanced: Parabola,
    /// Each affected holding, with the `step` and `slope` of [`Parabola::add_deviation_change`].
    terms: SmallVec<[(LoadIndex, f64, f64); 6]>,
}

impl SplitCost {
    pub(super) fn clear(&mut self) {
        self.balanced = Parabola::default();
        self.terms.clear();
    }

    /// Records that the new token changes the deviation of `holding` by `step + slope * x`.
    pub(super) fn add_deviation_change(&mut self, holding: LoadIndex, step: f64, slope: f64) {
        self.balanced.add_deviation_change(0.0, step, slope);
        self.terms.push((holding, step, slope));
    }

    /// Returns the best offset for the new token, and how much it lowers the cost. `length` must be at least 2.
    ///
    /// Reordering this arithmetic would change its rounding, and therefore the tokens that a seed produces.
    pub(super) fn best_offset_and_gain(
        &self,
        deviations: &Deviations,
        shape: f64,
        length: f64,
    ) -> (u32, f64) {
        let mut cost = Parabola::default();
        for (holding, step, slope) in &self.terms {
            cost.add_deviation_change(deviations[usize::from(*holding)], *step, *slope);
        }
        cost.square += shape;
        cost.line -= shape * length;
        let offset = cost.argmin().clamp(1.0, length - 1.0) as u32;
        (offset, -cost.value_at(f64::from(offset)))
    }

    /// Returns `true` if no offset, even one outside the segment, lowers the cost by as much as `gain`.
    ///
    /// This is much cheaper than [`best_offset_and_gain`](Self::best_offset_and_gain), but rounds differently, so `gain` needs a margin.
    pub(super) fn is_max_gain_below(
        &self,
        gain: f64,
        deviations: &Deviations,
        shape: f64,
        length: f64,
    ) -> bool {
        let (mut steps, mut slopes) = (0.0, 0.0);
        for (holding, step, slope) in &self.terms {
            let deviation = deviations[usize::from(*holding)];
            steps += deviation * step;
            slopes += deviation * slope;
        }
        let square = self.balanced.square + shape;
        let line = self.balanced.line + 2.0 * slopes - shape * length;
        let constant = self.balanced.constant + 2.0 * steps;
        // The equation `cost(x) + gain = 0` has no solution if its discriminant is negative.
        line * line < 4.0 * square * (constant + gain)
    }
}

/// The change in the sum of squared deviations, as a quadratic function of the offset `x` at which a segment is split.
#[derive(Debug, Default, PartialEq)]
struct Parabola {
    square: f64,
    line: f64,
    constant: f64,
}

impl Parabola {
    /// Adds the cost of one member's deviation changing from `now` to `now + step + slope * x`.
    fn add_deviation_change(&mut self, now: f64, step: f64, slope: f64) {
        let start = now + step;
        self.square += slope * slope;
        self.line += 2.0 * start * slope;
        self.constant += start * start - now * now;
    }

    fn argmin(&self) -> f64 {
        -self.line / (2.0 * self.square)
    }

    fn value_at(&self, x: f64) -> f64 {
        (self.square * x + self.line) * x + self.constant
    }
}
