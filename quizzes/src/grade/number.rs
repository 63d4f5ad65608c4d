//! Grades numeric answers against a tolerance, and recognizes anticipated wrong answers. As in an interview, an
//! estimate only needs to be roughly right.

use super::{Grading, Note};
use crate::bank::{Scale, WrongAnswer};
use crate::drawn::DrawnQuestion;
use crate::template::format_number;

/// The relative slack for floating-point rounding, so that a tolerance of 0.1 accepts 0.3 when the answer is 0.2.
const ROUNDING: f64 = 1e-9;

/// An estimate is accepted if it is within this factor of the correct answer.
const MAGNITUDE_FACTOR: f64 = 2.0;

/// The relative error of mental arithmetic, which covers rounding in any unit.
const CLOSE_ENOUGH: f64 = 0.1;
/// A percentage is compared by its remainder to 100% once it is this many times as large. So 80% is close to 83.3%.
const REMAINDER_WEIGHT: f64 = 2.5;

impl Scale {
    /// Returns whether `given` is within `CLOSE_ENOUGH` of `target`. A question without a tolerance asks for an exact
    /// count.
    fn is_close(&self, target: f64, given: f64) -> bool {
        // Near 100%, the remainder is what matters: an availability of 99.5% is not "about 100%".
        let size = match self.unit.as_str() {
            "%" => target.abs().min(REMAINDER_WEIGHT * (100.0 - target).abs()),
            _ => target.abs(),
        };
        self.tolerance > 0.0 && (given - target).abs() <= (CLOSE_ENOUGH + ROUNDING) * size
    }

    /// Returns whether `given` is within the tolerance of `target`.
    pub(crate) fn is_within_tolerance(&self, target: f64, given: f64) -> bool {
        (given - target).abs() <= self.tolerance + ROUNDING * target.abs().max(1.0)
    }

    /// Returns whether the question asks for an estimate and `given` is within `MAGNITUDE_FACTOR` of `target`.
    fn is_right_order_of_magnitude(&self, target: f64, given: f64) -> bool {
        let factor = given / target;
        let most = MAGNITUDE_FACTOR + ROUNDING;
        self.is_estimate && (1.0 / most..=most).contains(&factor)
    }
}

pub(super) fn grade_number(
    asked: &DrawnQuestion<'_>,
    key: f64,
    scale: &Scale,
    wrong: &[WrongAnswer],
    given: f64,
) -> Grading {
    let near = |target: f64| scale.is_within_tolerance(target, given);
    let is_good_estimate = scale.is_right_order_of_magnitude(key, given);
    let is_known = |wrong: &WrongAnswer| {
        let value = asked.evaluate_validated(&wrong.answer);
        near(value) || !is_good_estimate && scale.is_close(value, given)
    };
    let off = |wrong: &WrongAnswer| (given - asked.evaluate_validated(&wrong.answer)).abs();
    // A close answer is right unless it could just as well come from a known mistake.
    let is_likelier = |wrong: &WrongAnswer| {
        near(asked.evaluate_validated(&wrong.answer)) || off(wrong) <= (given - key).abs()
    };
    let exact = near(key) || scale.is_close(key, given) && !wrong.iter().any(is_likelier);
    let known = wrong
        .iter()
        .filter(|wrong| !exact && is_known(wrong))
        .min_by(|one, other| off(one).total_cmp(&off(other)));
    let by_magnitude = !exact && known.is_none() && is_good_estimate;
    let answer = format_with_unit(given, scale);
    let told = format_with_unit(key, scale);
    let text = match known {
        Some(wrong) => Some(wrong.feedback.clone()),
        None if by_magnitude => Some(format!(
            "You are within a factor of {MAGNITUDE_FACTOR}, which is close enough for an estimate."
        )),
        None if exact && !near(key) => Some(format!("That is close enough to {told}.")),
        None => None,
    };
    let notes = text.map(|text| Note {
        about: answer.clone(),
        right: exact || by_magnitude,
        text,
    });
    let mut accepted = told.clone();
    // A known mistake is wrong even within that factor, so the rule would contradict its verdict.
    if scale.is_estimate && !(known.is_some() && is_good_estimate) {
        accepted.push_str(&format!(
            "; an estimate within a factor of {MAGNITUDE_FACTOR} also counts"
        ));
    }
    Grading {
        right: exact || by_magnitude,
        by_magnitude,
        key: accepted,
        told,
        answer,
        notes: notes.into_iter().collect(),
        misconceptions: known
            .map(|wrong| wrong.misconception.clone())
            .into_iter()
            .collect(),
        ..Grading::default()
    }
}

/// Returns the worked solution: the formula with this variant's values, and its result. Returns `None` if the formula
/// has no operators.
pub(super) fn worked_solution(
    asked: &DrawnQuestion<'_>,
    formula: &str,
    scale: &Scale,
) -> Option<String> {
    let is_worked = formula.contains(|c: char| "+-*/^(".contains(c));
    let result = || format_with_unit(asked.evaluate_validated(formula), scale);
    is_worked.then(|| format!("{} = {}", asked.substitute_values(formula), result()))
}

pub(crate) fn format_with_unit(number: f64, scale: &Scale) -> String {
    let number = format_number(number);
    match scale.unit.as_str() {
        "" => number,
        "%" => format!("{number}%"),
        unit => format!("{number} {unit}"),
    }
}
