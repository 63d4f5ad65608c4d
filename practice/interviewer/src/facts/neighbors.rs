//! Finds each topic's most similar training example. The similarity is the cosine of the two sets of words, with each word
//! weighted by its rarity (inverse document frequency).

use super::weights::{self, find_record};

/// The rarity of a word that no example has.
const UNKNOWN_WORD_RARITY: i64 = 66;
/// How much an example counts if it was written for another scenario.
const OTHER_SCENARIO_PERCENT: i64 = 80;

/// A topic's most similar example.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct ClosestExample {
    pub(super) percent: i64,
    index: usize,
}

impl ClosestExample {
    pub(super) const IDENTICAL: Self = Self {
        percent: 100,
        index: 0,
    };
}

/// The similarity of one text to each topic's examples.
pub(super) struct ExampleSimilarity {
    by_column: [ClosestExample; 256],
}

impl ExampleSimilarity {
    /// `words` must have no duplicates.
    pub(super) fn new(scenario_id: &str, words: &[&str]) -> Self {
        let examples: &[[u8; 5]] = find_record("examples", "")
            .unwrap_or_default()
            .as_chunks()
            .0;
        let (mut products, mut squares) = (vec![0; examples.len()], 0);
        for word in words {
            let Some([rarity, users @ ..]) = find_record("word ", word) else {
                squares += UNKNOWN_WORD_RARITY.pow(2);
                continue;
            };
            let square = i64::from(*rarity).pow(2);
            squares += square;
            for index in users.as_chunks().0 {
                products[usize::from(u16::from_le_bytes(*index))] += square;
            }
        }
        let own = find_record("scenario ", scenario_id).and_then(<[u8]>::first);
        let text_length = squares.isqrt().max(1);
        let mut by_column = [ClosestExample::default(); 256];
        for (index, [length, scenario, columns @ ..]) in examples.iter().enumerate() {
            let is_relevant = *scenario == 0 || Some(scenario) == own;
            let scale = if is_relevant {
                100
            } else {
                OTHER_SCENARIO_PERCENT
            };
            let percent = scale * products[index] / (text_length * i64::from(*length));
            for column in columns {
                let best = &mut by_column[usize::from(*column)];
                *best = ClosestExample { percent, index }.max(*best);
            }
        }
        Self { by_column }
    }

    pub(super) fn closest(&self, topic_id: &str) -> ClosestExample {
        weights::topic_column(topic_id)
            .map(|it| self.by_column[it])
            .unwrap_or_default()
    }
}
