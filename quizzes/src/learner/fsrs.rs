//! The formulas of FSRS-6, the Free Spaced Repetition Scheduler, with its default weights.
//!
//! Given a memory state, the days since the last review and a grade, the formulas return the next memory state. The
//! Open Spaced Repetition project publishes the formulas and weights. We don't use its crate, because that also fits
//! weights to a learner, with matrix and threading dependencies that would slow down Kvorum's build.

use super::memory::Grade;

/// FSRS weights 0 to 2: the initial stability in days after a first answer, indexed by grade.
const FIRST_STABILITY_DAYS: [f32; 3] = [0.212, 1.2931, 2.3065];
const STABILITY_DAYS: (f32, f32) = (0.001, 36_500.0);
const DIFFICULTY: (f32, f32) = (1.0, 10.0);
/// FSRS weight 20: the decay exponent of the forgetting curve.
const DECAY: f32 = 0.1542;

/// The FSRS state of one item. Stability is the number of days until the probability of recall falls to 90%, and
/// difficulty ranges from 1 to 10.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct MemoryState {
    pub stability_days: f32,
    pub difficulty: f32,
}

/// Converts a grade to its FSRS rating. Kvorum has no grade for rating 4, which means "easy".
fn fsrs_rating(grade: Grade) -> f32 {
    match grade {
        Grade::Again => 1.0,
        Grade::Hard => 2.0,
        Grade::Good => 3.0,
    }
}

/// Returns the probability of recalling an item with the given stability after `days` days.
pub(super) fn recall_probability(stability_days: f32, days: f32) -> f32 {
    let factor = 0.9_f32.powf(1.0 / -DECAY) - 1.0;
    (days / stability_days * factor + 1.0).powf(-DECAY)
}

/// Returns the memory state after the first answer to an item.
pub(super) fn initial_state(grade: Grade) -> MemoryState {
    MemoryState {
        stability_days: FIRST_STABILITY_DAYS[grade as usize],
        difficulty: initial_difficulty(fsrs_rating(grade)).clamp(DIFFICULTY.0, DIFFICULTY.1),
    }
}

/// Returns the memory state after another answer, given `days` whole days after the previous one.
pub(super) fn next_state(state: MemoryState, days: u32, grade: Grade) -> MemoryState {
    let before = MemoryState {
        stability_days: state
            .stability_days
            .clamp(STABILITY_DAYS.0, STABILITY_DAYS.1),
        difficulty: state.difficulty.clamp(DIFFICULTY.0, DIFFICULTY.1),
    };
    let stability_days = match (days, grade) {
        (0, _) => same_day_stability(before, grade),
        (_, Grade::Again) => stability_after_lapse(before, days),
        _ => stability_after_recall(before, days, grade),
    };
    MemoryState {
        stability_days: stability_days.clamp(STABILITY_DAYS.0, STABILITY_DAYS.1),
        difficulty: next_difficulty(before.difficulty, grade),
    }
}

fn same_day_stability(before: MemoryState, grade: Grade) -> f32 {
    let growth =
        (0.5425 * (fsrs_rating(grade) - 3.0 + 0.0912)).exp() * before.stability_days.powf(-0.0658);
    let least = if grade == Grade::Again { 0.0 } else { 1.0 };
    before.stability_days * growth.max(least)
}

fn stability_after_lapse(before: MemoryState, days: u32) -> f32 {
    let recall = recall_probability(before.stability_days, days as f32);
    let left = 1.4835
        * before.difficulty.powf(-0.0614)
        * ((before.stability_days + 1.0).powf(0.2629) - 1.0)
        * ((1.0 - recall) * 1.6483).exp();
    left.min(before.stability_days / (0.5425_f32 * 0.0912).exp())
}

fn stability_after_recall(before: MemoryState, days: u32, grade: Grade) -> f32 {
    let recall = recall_probability(before.stability_days, days as f32);
    let growth = 1.8722_f32.exp()
        * (11.0 - before.difficulty)
        * before.stability_days.powf(-0.1666)
        * (((1.0 - recall) * 0.796).exp() - 1.0)
        * if grade == Grade::Hard { 0.6014 } else { 1.0 };
    before.stability_days * (growth + 1.0)
}

fn initial_difficulty(rating: f32) -> f32 {
    6.4133 - (0.8334 * (rating - 1.0)).exp() + 1.0
}

/// Returns the item's new difficulty. The change depends on the grade and shrinks near the maximum, and the result
/// reverts slightly toward the difficulty of an easy item.
fn next_difficulty(difficulty: f32, grade: Grade) -> f32 {
    let change = -3.0194 * (fsrs_rating(grade) - 3.0);
    let moved = difficulty + (10.0 - difficulty) * change / 9.0;
    let reverted = 0.001 * (initial_difficulty(4.0) - moved) + moved;
    reverted.clamp(DIFFICULTY.0, DIFFICULTY.1)
}

#[cfg(test)]
mod tests {
    use super::{Grade, MemoryState, initial_state, next_state, recall_probability};

    const GRADES: [Grade; 3] = [Grade::Again, Grade::Hard, Grade::Good];

    /// The expected values come from the reference implementation, the `fsrs` crate version 6.6.2.
    #[test]
    fn results_match_the_reference_fsrs_implementation() {
        let told = |state: MemoryState| (state.stability_days, state.difficulty);
        assert_eq!(
            GRADES.map(|grade| told(initial_state(grade))),
            [(0.212, 6.4133), (1.2931, 5.1121707), (2.3065, 2.118104)]
        );
        let before = MemoryState {
            stability_days: 12.5,
            difficulty: 5.5,
        };
        for (days, stabilities) in [
            (0, [3.7584689, 12.5, 12.5]),
            (1, [1.3376737, 14.133891, 15.216812]),
            (12, [1.5404899, 26.702324, 36.115437]),
            (100, [2.100868, 57.528175, 87.372246]),
        ] {
            let difficulties = [8.506108, 6.9979186, 5.4897285];
            for ((grade, stability), difficulty) in
                GRADES.into_iter().zip(stabilities).zip(difficulties)
            {
                assert_eq!(
                    told(next_state(before, days, grade)),
                    (stability, difficulty)
                );
            }
        }
        let chances =
            [0.5, 12.5, 200.0].map(|days| recall_probability(before.stability_days, days));
        assert_eq!(chances, [0.9940863, 0.9, 0.6479106]);
    }
}
