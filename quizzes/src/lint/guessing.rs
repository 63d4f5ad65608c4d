//! Measures how far a learner can beat chance by looking only at the length or the position of the options.
//!
//! A guessing rule ranks a question's options by a *cue*, breaks ties at random, and keeps a subset of the ranks. For
//! example, "drop the longest and the shortest of four" keeps ranks 2 and 3. Each figure is the lead of the best rule.

use std::collections::{BTreeMap, BTreeSet};

use super::report::{BankFigure, LintReport};
use crate::bank::{Bank, Body, Question};
use crate::drawn::DrawnQuestion;

/// How far a guessing rule may beat chance, in percentage points.
const LEAD_POINTS_MAX: f64 = 5.0;
/// The number of shuffles that are sampled for each question, to measure the displayed positions.
const SHUFFLES: u64 = 32;
/// The number of ranks that a multiple-choice rule can select. Another lint rule rejects more options than this.
const RANKS_MAX: usize = 6;

/// A question's options in display order. Each has its text, and whether it is correct.
type DisplayedOptions = Vec<(String, bool)>;

/// A property of an option that a learner can see without understanding it.
#[derive(Clone, Copy)]
enum Cue {
    Characters,
    Words,
    Position,
}

impl Cue {
    const LENGTHS: [Self; 2] = [Self::Characters, Self::Words];

    fn measure_option(self, position: usize, text: &str) -> usize {
        match self {
            Self::Characters => text.chars().count(),
            Self::Words => text.split_whitespace().count(),
            Self::Position => position,
        }
    }

    /// Sorts the options by this cue, and returns whether each is correct, in groups of tied options.
    fn correctness_by_rank(self, options: &[(String, bool)]) -> Vec<Vec<bool>> {
        let mut ties: BTreeMap<usize, Vec<bool>> = BTreeMap::new();
        for (position, (text, is_right)) in options.iter().enumerate() {
            let tie = ties.entry(self.measure_option(position, text)).or_default();
            tie.push(*is_right);
        }
        ties.into_values().collect()
    }

    /// Reports the best `rule`, which gains `gain` correct answers over chance in `count` questions.
    fn to_statistic(self, group: &str, gain: f64, count: usize, rule: Vec<String>) -> BankFigure {
        let cue = match self {
            Self::Characters => "characters",
            Self::Words => "words",
            Self::Position => "position",
        };
        let points = (1000.0 * gain / count.max(1) as f64).round() / 10.0;
        BankFigure {
            name: format!("{group}: guessing by {cue}"),
            value: format!("{points:+.1} points"),
            limit: format!("at most +{LEAD_POINTS_MAX}"),
            holds: points <= LEAD_POINTS_MAX,
            against: rule,
        }
    }
}

/// Returns how far the best rule beats chance by characters, by words and by position, for questions with one correct
/// option and a fixed order. Each question lists its options as displayed, with `true` for the correct one.
#[must_use]
pub fn measure_guessing_advantage(
    group: &str,
    questions: &[Vec<(String, bool)>],
) -> Vec<BankFigure> {
    [Cue::Characters, Cue::Words, Cue::Position]
        .map(|cue| best_single_choice_strategy(group, cue, questions))
        .into()
}

pub(super) fn check_guessability(bank: &Bank, report: &mut LintReport) {
    let draw = |seeds: u64, keep: fn(&Question) -> bool| -> Vec<DisplayedOptions> {
        let kept = bank.questions().iter().filter(|question| keep(question));
        kept.flat_map(|question| {
            (0..seeds).filter_map(move |seed| displayed_options(question, seed))
        })
        .collect()
    };
    let singles = draw(1, |it| matches!(it.body, Body::Single(_)));
    let exam = draw(1, |it| it.is_exam && matches!(it.body, Body::Single(_)));
    let multiples = draw(1, |it| matches!(it.body, Body::Multiple(_)));
    let polls: Vec<DisplayedOptions> = (1..=crate::lesson::STAFF_CHAPTER)
        .filter_map(|lesson| bank.poll(lesson))
        .flat_map(|poll| [&poll.opening, &poll.closing])
        .map(|vote| vote.options.clone().map(|it| (it.text, it.holds)).into())
        .collect();

    let mut figures = Vec::new();
    figures.extend(Cue::LENGTHS.map(|cue| best_single_choice_strategy("single", cue, &singles)));
    figures
        .extend(Cue::LENGTHS.map(|cue| best_single_choice_strategy("single, in exam", cue, &exam)));
    figures.extend(Cue::LENGTHS.map(|cue| best_multiple_select_strategy(cue, &multiples)));
    figures.extend(Cue::LENGTHS.map(|cue| best_ordering_strategy(cue, bank)));
    figures.push(best_single_choice_strategy(
        "all choices",
        Cue::Position,
        &draw(SHUFFLES, |_| true),
    ));
    figures.extend(measure_guessing_advantage("polls", &polls));
    for figure in figures {
        report.add_statistic("guessing", figure);
    }
}

fn displayed_options(question: &Question, seed: u64) -> Option<DisplayedOptions> {
    let (Body::Single(options) | Body::Multiple(options)) = &question.body else {
        return None;
    };
    let drawn = DrawnQuestion::new(question, seed);
    (1..)
        .zip(drawn.options())
        .map(|(position, text)| {
            Some((
                text,
                options[drawn.option_index_in_bank(position)?].is_right(),
            ))
        })
        .collect()
}

fn count_true(flags: &[bool]) -> usize {
    flags.iter().filter(|flag| **flag).count()
}

fn fraction_true(flags: &[bool]) -> f64 {
    count_true(flags) as f64 / flags.len() as f64
}

/// Finds the best rule that picks one option. A guess among several ranks scores their mean, so no subset beats the
/// best single rank. The rule may use a different rank for each number of options.
fn best_single_choice_strategy(
    group: &str,
    cue: Cue,
    questions: &[DisplayedOptions],
) -> BankFigure {
    let (mut total, mut rule) = (0.0, Vec::new());
    for size in BTreeSet::from_iter(questions.iter().map(Vec::len)) {
        let mut gains = vec![0.0; size];
        for options in questions.iter().filter(|options| options.len() == size) {
            let ties = cue.correctness_by_rank(options);
            let chance = fraction_true(&ties.concat());
            let scores = ties
                .iter()
                .flat_map(|tie| vec![fraction_true(tie); tie.len()]);
            for (gain, score) in gains.iter_mut().zip(scores) {
                *gain += score - chance;
            }
        }
        if let Some((rank, gain)) = (1..).zip(gains).max_by(|a, b| a.1.total_cmp(&b.1)) {
            total += gain;
            rule.push(format!("pick rank {rank} of {size}, in ascending order"));
        }
    }
    cue.to_statistic(group, total, questions.len(), rule)
}

/// Finds the best rule that selects a subset of ranks, counted from either end, under either score of
/// [`exact_and_partial_scores`]. Chance is the score for selecting as many options at random.
fn best_multiple_select_strategy(cue: Cue, questions: &[DisplayedOptions]) -> BankFigure {
    let mut ranked: Vec<_> = questions
        .iter()
        .map(|options| cue.correctness_by_rank(options))
        .collect();
    let (mut best, mut rule) = (0.0, Vec::new());
    for order in ["ascending", "descending"] {
        for mask in 0..1_u32 << RANKS_MAX {
            let ranks =
                Vec::from_iter((1..=RANKS_MAX).filter(|rank| mask & (1 << (rank - 1)) != 0));
            let (mut exact, mut partial) = (0.0, 0.0);
            for ties in &ranked {
                let score = exact_and_partial_scores(ties, &ranks);
                let chance = exact_and_partial_scores(&[ties.concat()], &ranks);
                exact += score.0 - chance.0;
                partial += score.1 - chance.1;
            }
            let gain = f64::max(exact, partial);
            if gain > best {
                best = gain;
                rule = vec![format!("select ranks {ranks:?}, in {order} order")];
            }
        }
        ranked.iter_mut().for_each(|ties| ties.reverse());
    }
    cue.to_statistic("multiple", best, questions.len(), rule)
}

/// Returns the probability that selecting `ranks` is exactly right, and the expected fraction of options that it gets
/// right.
fn exact_and_partial_scores(ties: &[Vec<bool>], ranks: &[usize]) -> (f64, f64) {
    let (mut exact, mut hits, mut seen) = (1.0, 0.0, 0);
    for tie in ties {
        let (size, right) = (tie.len(), count_true(tie));
        let selected = (seen + 1..=seen + size)
            .filter(|rank| ranks.contains(rank))
            .count();
        exact *= match selected == right {
            true => factorial(right) * factorial(size - right) / factorial(size),
            false => 0.0,
        };
        hits += (selected * right + (size - selected) * (size - right)) as f64 / size as f64;
        seen += size;
    }
    (exact, hits / seen as f64)
}

/// Scores sorting the items of each ordering question by length, in the better of the two directions.
fn best_ordering_strategy(cue: Cue, bank: &Bank) -> BankFigure {
    let (mut gains, mut count) = ([0.0_f64; 2], 0);
    for question in bank.questions() {
        let Body::Ordering { items, .. } = &question.body else {
            continue;
        };
        count += 1;
        let drawn = DrawnQuestion::new(question, 0);
        let mut lengths = Vec::from_iter(
            items
                .iter()
                .map(|item| cue.measure_option(0, &drawn.fill_placeholders(item))),
        );
        for gain in &mut gains {
            if lengths.is_sorted() {
                let ties = lengths.chunk_by(|a, b| a == b);
                *gain += 1.0 / ties.map(|tie| factorial(tie.len())).product::<f64>();
            }
            *gain -= 1.0 / factorial(items.len());
            lengths.reverse();
        }
    }
    let rule = vec!["sort the items by length".to_owned()];
    cue.to_statistic("ordering", gains[0].max(gains[1]), count, rule)
}

fn factorial(n: usize) -> f64 {
    (1..=n).map(|factor| factor as f64).product()
}

#[cfg(test)]
mod tests {
    use super::{Cue, DisplayedOptions, best_multiple_select_strategy, measure_guessing_advantage};

    /// Parses options that are separated by `|`. The correct ones are in capitals.
    fn parse(questions: &[&str]) -> Vec<DisplayedOptions> {
        let option = |text: &str| (text.to_owned(), text.contains('X'));
        Vec::from_iter(
            questions
                .iter()
                .map(|it| it.split('|').map(option).collect()),
        )
    }

    #[test]
    fn each_cue_is_measured_separately_and_ties_are_random() {
        let cases: [(&[&str], [f64; 3]); 5] = [
            (&["x|XX|xxx|xxxx", "x|xx|XXX|xxxx"], [25.0, 0.0, 25.0]),
            (&["X X|xxx", "xxx|X X"], [0.0, 50.0, 0.0]),
            (&["X|xx", "XX|x"], [0.0, 0.0, 50.0]),
            (&["X|x|xx|xx"], [25.0, 0.0, 75.0]),
            (&["X|xx", "x|x|x|XX"], [62.5, 0.0, 62.5]),
        ];
        for (questions, leads) in cases {
            for (figure, lead) in measure_guessing_advantage("test", &parse(questions))
                .iter()
                .zip(leads)
            {
                assert_eq!(figure.value, format!("{lead:+.1} points"), "{questions:?}");
                assert_eq!(figure.holds, lead < 5.0);
            }
        }
    }

    #[test]
    fn a_winning_subset_is_found_even_if_each_rank_is_balanced() {
        // Each of the two subsets scores 1/2, and two random options out of four score 1/6.
        let figure = best_multiple_select_strategy(
            Cue::Characters,
            &parse(&["x|XX|XXX|xxxx", "X|xx|xxx|XXXX"]),
        );
        assert_eq!(figure.value, "+33.3 points");
    }
}
