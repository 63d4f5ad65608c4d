//! Generates one variant of a question by choosing its parameters, filling in its placeholders and shuffling its
//! options. Everything derives from one seed, so a saved answer identifies exactly what was asked.

use std::collections::BTreeMap;

use kvorum::base::hash::hash64_with;
use kvorum::base::rng::Rng;

use crate::answer::AnswerInput;
use crate::bank::{Body, Misconception, ParamValue, PrintReading, Question, WrongAnswer};
use crate::formula::{self, FormulaError};
use crate::lesson::hint_reference;
use crate::template::{INDEX_SUFFIX, fill_placeholders, format_number};

/// Starts a comment in a prediction's script that quotes its stem. Only the linter reads it.
pub(crate) const CITATION_PREFIX: &str = "# stated ";

/// The variant of a question that one seed generates.
#[derive(Clone, Debug)]
pub struct DrawnQuestion<'a> {
    question: &'a Question,
    seed: u64,
    words: BTreeMap<String, String>,
    numbers: BTreeMap<String, f64>,
    /// The shuffled option order. `order[i]` is the index in the bank of the option shown at position `i`.
    order: Vec<usize>,
}

impl<'a> DrawnQuestion<'a> {
    /// Generates the variant of `question` for `seed`. The same seed and revision always give the same variant. If
    /// there are N parameter combinations, any N consecutive seeds cover all of them.
    #[must_use]
    pub fn new(question: &'a Question, seed: u64) -> Self {
        let mut rng = Rng::from_seed(hash64_with(seed, question.id.as_bytes()));
        let drawn = question.parameter_combination(combination_index(question, seed));
        let (words, numbers) = bind_parameters(drawn.into_iter(), &question.derived)
            .expect("a validated question must accept every parameter combination");
        let order = shuffled_order(&question.body, &mut rng);
        Self {
            question,
            seed,
            words,
            numbers,
            order,
        }
    }

    /// Generates the variant of `question` for a session that has already asked it `times` times. Its seed has 32
    /// bits, so that JavaScript can represent it exactly.
    #[must_use]
    pub fn in_session(question: &'a Question, session_seed: u64, times: u64) -> Self {
        let seed = hash64_with(session_seed, question.id.as_bytes()).wrapping_add(times);
        Self::new(question, seed & u64::from(u32::MAX))
    }

    /// Returns the underlying question from the bank.
    #[must_use]
    pub fn question(&self) -> &'a Question {
        self.question
    }

    /// Returns the seed that generated this variant.
    #[must_use]
    pub fn seed(&self) -> u64 {
        self.seed
    }

    /// Returns the question's text with its placeholders filled in.
    #[must_use]
    pub fn stem(&self) -> String {
        let filled = self.fill_placeholders(&self.question.stem);
        // A step is blank in the variants that it doesn't apply to.
        Vec::from_iter(filled.split('\n').filter(|line| *line != "- ")).join("\n")
    }

    /// Returns the scenario script of a prediction question, or `None` for other types.
    #[must_use]
    pub fn script(&self) -> Option<String> {
        match &self.question.body {
            Body::Predict { script, .. } => {
                let filled = self.fill_placeholders(script);
                let lines = filled.split_inclusive('\n');
                let kept = lines.filter(|line| !line.trim_start().starts_with(CITATION_PREFIX));
                Some(kept.collect())
            }
            _ => None,
        }
    }

    /// Returns the script if the learner has to read it, because the stem doesn't tell its steps in words.
    pub(crate) fn displayed_script(&self) -> Option<String> {
        self.script().filter(|_| !self.question.has_steps())
    }

    /// Returns the options, ordering items or outcomes in display order. Answers refer to the first one as position 1.
    #[must_use]
    pub fn options(&self) -> Vec<String> {
        let texts: Vec<&String> = match &self.question.body {
            Body::Single(choices) | Body::Multiple(choices) => {
                choices.iter().map(|choice| &choice.text).collect()
            }
            Body::Ordering { items, .. } => items.iter().collect(),
            _ => return self.outcomes().into_iter().map(|it| it.label).collect(),
        };
        self.order
            .iter()
            .map(|&at| self.fill_placeholders(texts[at]))
            .collect()
    }

    /// Returns the question's hint, if it has one, followed by a pointer to the relevant lesson section.
    #[must_use]
    pub fn hint(&self) -> String {
        let place = hint_reference(self.question.lesson, &self.question.anchor);
        match &self.question.hint {
            Some(hint) => format!("{} {place}", self.fill_placeholders(hint)),
            None => place,
        }
    }

    /// Formats the chosen parameter values for error messages, such as `nodes=4, dead=n2`.
    pub(crate) fn format_parameters(&self) -> String {
        let named = self.question.params.keys();
        let told: Vec<String> = named
            .map(|name| format!("{name}={}", self.words[name]))
            .collect();
        told.join(", ")
    }

    /// Returns the index in the bank of the option shown at the 1-based `position`.
    pub(crate) fn option_index_in_bank(&self, position: usize) -> Option<usize> {
        self.order.get(position.checked_sub(1)?).copied()
    }

    /// Fills in the `{{name}}` placeholders in `text`.
    pub(crate) fn fill_placeholders(&self, text: &str) -> String {
        fill_placeholders(text, &self.words)
            .expect("a validated question must define every placeholder")
    }

    /// Fills in the placeholders in a feedback text, replacing `{{answer}}` with the correct answer `key`.
    pub(crate) fn fill_feedback(&self, text: &str, key: &str) -> String {
        let mut words = self.words.clone();
        words.insert("answer".to_owned(), key.to_owned());
        fill_placeholders(text, &words).expect("a validated question must define every placeholder")
    }

    /// Returns the anticipated wrong answers of a numeric or prediction question, each with its misconception.
    #[must_use]
    pub fn anticipated_wrong_answers(&self) -> Vec<(AnswerInput, &'a Misconception)> {
        let (wrong, is_print): (&'a [WrongAnswer], bool) = match &self.question.body {
            Body::Numeric { wrong, .. } => (wrong, false),
            Body::Predict { reads, wrong, .. } => (wrong, *reads == PrintReading::Text),
            _ => (&[], false),
        };
        let known = wrong.iter().map(|wrong| {
            let answer = match is_print {
                true => AnswerInput::Text(self.fill_placeholders(&wrong.answer)),
                false => AnswerInput::Number(self.evaluate_validated(&wrong.answer)),
            };
            (answer, wrong.misconception.as_ref())
        });
        let applies =
            |answer: &AnswerInput| !matches!(answer, AnswerInput::Text(text) if text.is_empty());
        known.filter(|(answer, _)| applies(answer)).collect()
    }

    /// Evaluates a formula using this variant's parameters and derived values.
    ///
    /// # Errors
    /// Returns [`FormulaError`] if the formula is invalid or uses an unknown name.
    pub fn evaluate(&self, formula: &str) -> Result<f64, FormulaError> {
        formula::evaluate_formula(formula, &self.numbers)
    }

    /// Returns the text of `formula` with this variant's values substituted for the names.
    pub(crate) fn substitute_values(&self, formula: &str) -> String {
        formula::substitute_values(formula, &self.numbers)
    }

    /// Evaluates one of the question's own formulas, which were validated with the bank.
    pub(crate) fn evaluate_validated(&self, formula: &str) -> f64 {
        self.evaluate(formula)
            .expect("a validated question's formula must evaluate for all parameter values")
    }
}

/// Maps `seed` to the index of a parameter combination, as `(step * seed + offset) % count`. `step` is coprime to
/// `count`, so consecutive seeds cycle through every combination.
fn combination_index(question: &Question, seed: u64) -> usize {
    let count = question.combinations() as u64;
    let mut rng = Rng::from_seed(hash64_with(count, question.id.as_bytes()));
    let offset = rng.below(count);
    let mut step = 1 + rng.below(count);
    while greatest_common_divisor(step, count) != 1 {
        step += 1;
    }
    // This can't overflow, because a question has at most a few thousand combinations.
    ((seed % count * step + offset) % count) as usize
}

fn greatest_common_divisor(mut a: u64, mut b: u64) -> u64 {
    while b != 0 {
        (a, b) = (b, a % b);
    }
    a
}

type Bindings = (BTreeMap<String, String>, BTreeMap<String, f64>);

/// Computes the derived values from the chosen parameters. Returns the text of every name for templates, and the
/// numeric values for formulas.
pub(crate) fn bind_parameters<'v>(
    drawn: impl Iterator<Item = (&'v str, usize, &'v ParamValue)>,
    derived: &BTreeMap<String, String>,
) -> Result<Bindings, FormulaError> {
    let mut words = BTreeMap::new();
    let mut numbers = BTreeMap::new();
    for (name, index, value) in drawn {
        words.insert(format!("{name}{INDEX_SUFFIX}"), index.to_string());
        match value {
            ParamValue::Number(number) => {
                words.insert(name.to_owned(), format_number(*number));
                numbers.insert(name.to_owned(), *number);
            }
            ParamValue::Word(word) => {
                words.insert(name.to_owned(), word.clone());
            }
        }
    }
    let parameters = numbers.clone();
    for (name, formula) in derived {
        let value = formula::evaluate_formula(formula, &parameters)?;
        words.insert(name.clone(), format_number(value));
        numbers.insert(name.clone(), value);
    }
    Ok((words, numbers))
}

fn shuffled_order(body: &Body, rng: &mut Rng) -> Vec<usize> {
    let (count, is_ordering) = match body {
        Body::Single(choices) | Body::Multiple(choices) => (choices.len(), false),
        Body::Ordering { items, .. } => (items.len(), true),
        _ => (0, false),
    };
    let mut order: Vec<usize> = (0..count).collect();
    for end in (1..count).rev() {
        order.swap(end, rng.index(end + 1));
    }
    // Never show ordering items in the correct order, because that would give the answer away.
    if is_ordering && order.is_sorted() {
        order.rotate_left(1);
    }
    order
}
