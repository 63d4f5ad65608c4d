//! Answers "Why?" after a run.

use kvorum_design::capitalize;
use kvorum_design_check::join_with_and;

use super::{ReviewedRun, reviewed_runs};
use crate::board_question::asked_questions;
use crate::cause::NamedCause;
use crate::measure;
use crate::session::Session;
use crate::transcript::Event;

const OPENINGS: [&str; 7] = [
    "why",
    "how come",
    "what caused",
    "what went wrong",
    "what happened",
    "can you explain why",
    "i don't understand why",
];
const FILLERS: [&str; 7] = ["but", "wait", "so", "hmm", "ok", "okay", "and"];
/// The words by which a longer question is about a result, and not about the problem.
const RESULT_WORDS: &str = "did didn't was wasn't were that this fail fails failed failing stale lost lose wrong rejected happen answer";
/// The fix itself waits until the candidate asks for it, because the first try is their own.
const NEXT_STEP: &str =
    "I'd name the change that removes this cause, and say what that change costs.";
/// The most causes and unexplained failures in one reply.
const EXPLANATIONS_MAX: usize = 4;

fn asks_why(text: &str) -> bool {
    let text = text.to_lowercase().replace('’', "'");
    // "Why? Because..." is the candidate's own explanation.
    !text.contains("? because")
        && text.split(['.', '?', '!', '\n', ',']).any(|clause| {
            let words = Vec::from_iter(
                clause
                    .split_whitespace()
                    .skip_while(|it| FILLERS.contains(it)),
            );
            OPENINGS.iter().any(|opening| {
                words
                    .strip_prefix(&Vec::from_iter(opening.split(' '))[..])
                    .is_some_and(|rest| {
                        matches!(rest, [] | ["not" | "though" | "so" | "there" | "here"])
                            || RESULT_WORDS.split(' ').any(|it| rest.contains(&it))
                    })
            })
        })
}

impl Session {
    /// Explains the latest result, if `text` asks for that and the conversation hasn't moved on.
    pub(crate) fn explain_last_result(&self, text: &str) -> Option<String> {
        if !asks_why(text) {
            return None;
        }
        let answers_since = |entry: usize| {
            self.transcript
                .events()
                .skip(entry)
                .filter(|it| matches!(it, Event::Said { .. }))
                .count()
        };
        let run = reviewed_runs(self).pop();
        let mut asked = asked_questions(&self.transcript).into_iter();
        match asked.rfind(|it| it.result_entry > run.as_ref().map(|it| it.entry)) {
            Some(it) => {
                (answers_since(it.result_entry?) == 0).then(|| it.question.explain_answer())
            }
            // The one answer is the candidate's own explanation.
            None => self.explain_run(&run.filter(|it| answers_since(it.entry) <= 1)?),
        }
    }

    /// Returns the points of a strong explanation of the failure that leads the last run before `entry`.
    pub(crate) fn explain_first_failure(&self, entry: usize) -> Option<Vec<String>> {
        let earlier = self.transcript.events().take(entry);
        let count = earlier
            .filter(|it| matches!(it, Event::Tried { .. }))
            .count();
        let run = measure::runs(self).into_iter().take(count).next_back();
        let mut run = run.filter(measure::RecordedRun::has_briefs)?;
        // The candidate saw the failures in the order that they have without their fixes.
        run.hides_cures = true;
        let first = run.overview().failures.into_iter().next()?;
        let brief = first.rows.into_iter().next()?.brief;
        let reviewed = reviewed_runs(self).into_iter().rfind(|it| it.entry < entry);
        let mut checks = reviewed.into_iter().flat_map(|it| it.review.checks);
        let cause = checks
            .find(|it| it.name == brief.claim)
            .and_then(|it| it.cause);
        let points = [
            Some(format!(
                "\"{}\" fails. {}",
                capitalize(&brief.claim),
                brief.text
            )),
            cause.map(|it| it.explain("it")).or(brief.cause),
            Some(NEXT_STEP.to_owned()),
        ];
        Some(points.into_iter().flatten().collect())
    }

    fn explain_run(&self, reviewed: &ReviewedRun) -> Option<String> {
        let (run, review) = (measure::runs(self).pop()?, &reviewed.review);
        let failed = run.claims.iter().filter(|it| !it.holds()).map(|claim| {
            let check = review.checks.iter().find(|it| it.name == claim.claim);
            (
                check.and_then(|it| it.cause.as_ref()),
                format!("the failure of \"{}\"", claim.claim),
                format!("\"{}\" didn't hold. {}", claim.claim, claim.why),
            )
        });
        let wrong = run
            .predictions
            .iter()
            .filter(|it| !it.right && it.given.is_some())
            .map(|it| {
                (
                    review.predictions.get(&it.posed.open.id),
                    "a result that you didn't predict".to_owned(),
                    format!("{} {}", it.sentence(), it.posed.why),
                )
            });
        let (mut groups, mut others) = (Vec::<(&NamedCause, Vec<String>)>::new(), Vec::new());
        for (cause, effect, story) in failed.chain(wrong) {
            match (
                cause,
                groups
                    .iter_mut()
                    .find(|it| Some(&it.0.name) == cause.map(|it| &it.name)),
            ) {
                (_, Some((_, effects))) => {
                    effects.extend((!effects.contains(&effect)).then_some(effect))
                }
                (Some(cause), _) => groups.push((cause, vec![effect])),
                (None, _) => others.push(story),
            }
        }
        let named = groups
            .iter()
            .map(|(cause, effects)| cause.explain(&join_with_and(effects)));
        let lines = Vec::from_iter(named.chain(others).take(EXPLANATIONS_MAX));
        Some(match lines.is_empty() {
            true => "Every requirement held, because no run found a counterexample. Each result lists the faults that I tried.".to_owned(),
            false => lines.join("\n"),
        })
    }
}
