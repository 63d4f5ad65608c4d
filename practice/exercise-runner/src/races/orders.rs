//! Decides whether a few concurrent calls are linearizable, by trying their orders against a sequential model (Wing and
//! Gong 1993). The number of orders is exponential, but three threads with two calls each have at most 90.

use super::TimedCall;
use crate::form::{Done, Wrong};

type SequentialJudge = fn(&[Done]) -> Result<(), Wrong>;

/// Returns whether `judge` accepts the calls in some order in which no call precedes one that returned before it began.
/// As in a property, `judge` validates the last call that it is given.
pub(crate) fn find_legal_order(calls: &[TimedCall], judge: SequentialJudge) -> bool {
    extend_order(&mut Vec::new(), &Vec::from_iter(calls), judge)
}

fn extend_order(order: &mut Vec<Done>, left: &[&TimedCall], judge: SequentialJudge) -> bool {
    let Some(first_end) = left.iter().map(|call| call.ended).min() else {
        return true;
    };
    let mut next = (0..left.len()).filter(|at| left[*at].called < first_end);
    next.any(|at| {
        order.push(Done {
            step: left[at].step.clone(),
            answer: left[at].answer.clone(),
        });
        let rest = [&left[..at], &left[at + 1..]].concat();
        let is_legal = judge(order).is_ok() && extend_order(order, &rest, judge);
        order.pop();
        is_legal
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::call;

    /// Each call returns its own position.
    fn check_counter(done: &[Done]) -> Result<(), Wrong> {
        let is_right = done.last().is_some_and(|it| it.answer == done.len().into());
        is_right.then_some(()).ok_or_else(|| Wrong::rule(""))
    }

    fn is_linearizable(calls: &[(u64, u64, usize)]) -> bool {
        let timed = calls.iter().map(|&(called, ended, answer)| TimedCall {
            step: call!("next"),
            answer: answer.into(),
            called,
            ended,
        });
        find_legal_order(&Vec::from_iter(timed), check_counter)
    }

    #[test]
    fn only_calls_that_overlap_can_change_places() {
        assert!(is_linearizable(&[(1, 3, 2), (2, 4, 1)]));
        assert!(!is_linearizable(&[(1, 2, 2), (3, 4, 1)]));
        assert!(!is_linearizable(&[(1, 3, 1), (2, 4, 1)]));
        assert!(is_linearizable(&[(1, 6, 2), (2, 3, 1), (4, 5, 3)]));
        assert!(!is_linearizable(&[(1, 6, 2), (2, 3, 3), (4, 5, 1)]));
    }
}
