//! Message delay distributions, in whole nanoseconds. Sampling uses only integer arithmetic, with no logarithms or
//! powers, so it gives the same results on every machine.

use core::time::Duration;

use crate::base::limits::RUN_SECONDS_MAX;
use crate::base::rng::Rng;
use crate::base::time::nanos;
use crate::{Error, Result};

/// The cap on an exponential sample, as a multiple of the mean. Only about 1 in 10^17 samples would exceed it.
const EXPONENTIAL_MEANS_MAX: u64 = 40;

/// A probability distribution of message delays.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Delay {
    /// Every message has the same delay.
    Fixed(Duration),
    /// Delays are uniformly distributed between `min` and `max`.
    Uniform {
        /// The minimum delay.
        min: Duration,
        /// The maximum delay.
        max: Duration,
    },
    /// Delays are `floor` plus an exponentially distributed part, with an overall average of `mean`. The exponential
    /// part exceeds twice its average for about 1 in 7 messages, and four times its average for about 1 in 50.
    Exponential {
        /// The minimum delay.
        floor: Duration,
        /// The average delay, which must be at least `floor`.
        mean: Duration,
    },
    /// Delays follow a bounded Pareto distribution with exponent 1, from `floor` to `cap`. About 1 in 10 messages takes
    /// at least 10 times `floor`, and 1 in 100 takes at least 100 times `floor`, if the cap allows.
    HeavyTail {
        /// The minimum delay.
        floor: Duration,
        /// The maximum delay.
        cap: Duration,
    },
}

impl Delay {
    /// Checks that the distribution's bounds are valid.
    ///
    /// # Errors
    /// Returns [`Error::InvalidArgument`] if the lower bound exceeds the upper bound, or if a delay exceeds
    /// [`RUN_SECONDS_MAX`].
    pub fn check(&self) -> Result<()> {
        let (low, high) = match *self {
            Self::Fixed(delay) => (delay, delay),
            Self::Uniform { min, max } => (min, max),
            Self::Exponential { floor, mean } => (floor, mean),
            Self::HeavyTail { floor, cap } => (floor, cap),
        };
        if low > high {
            return Err(Error::invalid(
                "the minimum delay is greater than the maximum",
            ));
        }
        if high > Duration::from_secs(RUN_SECONDS_MAX) {
            return Err(Error::invalid(format!(
                "delay must be at most {RUN_SECONDS_MAX}s"
            )));
        }
        Ok(())
    }

    /// Samples one delay, in nanoseconds.
    pub(super) fn sample_nanos(&self, rng: &mut Rng) -> u64 {
        match *self {
            Self::Fixed(delay) => nanos(delay),
            Self::Uniform { min, max } => rng.between(nanos(min), nanos(max)),
            Self::Exponential { floor, mean } => {
                nanos(floor) + sample_exponential(nanos(mean) - nanos(floor), rng)
            }
            Self::HeavyTail { floor, cap } => {
                sample_pareto(nanos(floor).max(1), nanos(cap).max(1), rng)
            }
        }
    }
}

/// Samples an exponential distribution using only comparisons (von Neumann, "Various techniques used in connection with
/// random digits", 1951). A decreasing run of uniform samples that starts at x has odd length with probability e^-x. An
/// odd run accepts x, and each even run adds one `mean` to the result.
fn sample_exponential(mean: u64, rng: &mut Rng) -> u64 {
    for whole in 0..EXPONENTIAL_MEANS_MAX {
        let first = rng.next_u64();
        let (mut last, mut length) = (first, 1_u32);
        loop {
            let next = rng.next_u64();
            if next >= last {
                break;
            }
            (last, length) = (next, length + 1);
        }
        if length % 2 == 1 {
            return whole * mean + scale_by_fraction(mean, first);
        }
    }
    EXPONENTIAL_MEANS_MAX * mean
}

/// Returns `span * fraction / 2^64`.
fn scale_by_fraction(span: u64, fraction: u64) -> u64 {
    ((u128::from(span) * u128::from(fraction)) >> 64) as u64
}

/// Samples a bounded Pareto distribution by inverting its CDF, `F(x) = (1 - low/x) / (1 - low/high)`. For a uniform
/// sample `u`, the result is `low * high / (high - u * (high - low))`.
fn sample_pareto(low: u64, high: u64, rng: &mut Rng) -> u64 {
    let drawn = rng.between(0, high - low);
    (u128::from(low) * u128::from(high) / u128::from(high - drawn)) as u64
}

#[cfg(test)]
mod tests {
    use super::*;

    const DRAWS: usize = 200_000;

    fn draws(delay: Delay) -> Vec<u64> {
        delay.check().unwrap();
        let mut rng = Rng::from_seed(1);
        let mut drawn: Vec<u64> = (0..DRAWS).map(|_| delay.sample_nanos(&mut rng)).collect();
        drawn.sort_unstable();
        drawn
    }

    fn share_above(drawn: &[u64], bound: u64) -> f64 {
        drawn.iter().filter(|ns| **ns > bound).count() as f64 / drawn.len() as f64
    }

    fn ms(number: u64) -> Duration {
        Duration::from_millis(number)
    }

    #[test]
    fn an_exponential_delay_has_the_expected_mean_and_tail() {
        let drawn = draws(Delay::Exponential {
            floor: ms(2),
            mean: ms(5),
        });
        assert!(drawn[0] >= 2_000_000);
        let mean = drawn.iter().sum::<u64>() as f64 / DRAWS as f64;
        assert!((mean - 5_000_000.0).abs() < 30_000.0, "{mean}");
        // The fractions e^-1, e^-3 and e^-5 of the samples should be more than 1, 3 and 5 means above the minimum.
        for (means, share) in [(1, 0.3679), (3, 0.0498), (5, 0.0067)] {
            let found = share_above(&drawn, 2_000_000 + means * 3_000_000);
            assert!((found - share).abs() < 0.004, "{means}: {found}");
        }
    }

    #[test]
    fn a_heavy_tailed_delay_has_the_expected_tail_and_respects_its_cap() {
        let drawn = draws(Delay::HeavyTail {
            floor: ms(1),
            cap: ms(10_000),
        });
        assert!(drawn[0] >= 1_000_000 && drawn[DRAWS - 1] <= 10_000_000_000);
        for (times, share) in [(2, 0.5), (10, 0.1), (100, 0.01)] {
            let found = share_above(&drawn, times * 1_000_000);
            assert!((found / share - 1.0).abs() < 0.1, "{times}: {found}");
        }
    }

    #[test]
    fn fixed_and_uniform_delays_match_their_distributions() {
        assert!(draws(Delay::Fixed(ms(3))).iter().all(|ns| *ns == 3_000_000));
        let drawn = draws(Delay::Uniform {
            min: ms(1),
            max: ms(3),
        });
        assert!(drawn[0] >= 1_000_000 && drawn[DRAWS - 1] <= 3_000_000);
        assert!((share_above(&drawn, 2_000_000) - 0.5).abs() < 0.01);
    }

    #[test]
    fn seeded_delay_samples_match_golden_values() {
        let mut rng = Rng::from_seed(7);
        let (floor, long) = (ms(1), ms(1_000));
        let delays = [
            Delay::Exponential { floor, mean: long },
            Delay::HeavyTail { floor, cap: long },
            Delay::HeavyTail {
                floor: Duration::ZERO,
                cap: Duration::ZERO,
            },
        ];
        let drawn: Vec<u64> = delays
            .iter()
            .map(|delay| delay.sample_nanos(&mut rng))
            .collect();
        assert_eq!(drawn, DRAWN);
    }

    const DRAWN: [u64; 3] = [56_305_076, 3_531_803, 1];

    #[test]
    fn invalid_delay_bounds_are_rejected() {
        for delay in [
            Delay::Uniform {
                min: ms(2),
                max: ms(1),
            },
            Delay::Exponential {
                floor: ms(2),
                mean: ms(1),
            },
            Delay::HeavyTail {
                floor: ms(2),
                cap: ms(1),
            },
            Delay::Fixed(Duration::MAX),
        ] {
            assert!(delay.check().is_err(), "{delay:?}");
        }
    }
}
