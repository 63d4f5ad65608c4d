//! Runs the placement test in a terminal. Feedback is brief, because the lessons provide the explanations.

use super::Summary;
use super::page::{self, Heading};
use super::session::{Interruption, QuizSession, ScoreSheet, to_ending};
use crate::bank::{Bank, Question};
use crate::choose::{PlacementStep, is_known, next_placement};
use crate::error::QuizError;
use crate::learner::Learner;
use crate::plan_options::bank_for_level;
use crate::progress::NextStep;
use crate::screen_text::count_with_noun;

pub(super) fn run_placement_test(
    mut session: QuizSession<'_>,
    bank: &Bank,
) -> Result<Summary, QuizError> {
    let bank = &*bank_for_level(session.record, bank)?;
    let learner = session.record.learner()?;
    if let Some(first) = next_placement(bank, &learner, &[]) {
        let most = count_with_noun(first.of, "question");
        let mut text = session.new_screen_text();
        text.push_heading(&match first.at_least == first.of {
            true => format!("Placement test: {most}"),
            false => format!("Placement test: {} to {most}", first.at_least),
        });
        text.push_paragraphs(
            "You get an easy question from each lesson, then a harder one for each that you got right. The test ends \
             early if you miss two of the harder ones. It's fine to guess.",
        );
        session.write(text)?;
    }
    let mut placement = PlacementRound::default();
    let ending = to_ending(placement.ask_all_questions(&mut session, bank, &learner))?;
    let learner = session.record.learner()?;
    let lessons = bank.lessons();
    let known = lessons
        .iter()
        .filter(|lesson| is_known(&learner, bank, **lesson));
    let known: Vec<String> = known.map(u8::to_string).collect();
    let skipped = match known.as_slice() {
        [] => String::new(),
        all if all.len() == lessons.len() => {
            "You already know the basics of every lesson.".to_owned()
        }
        [one] => format!("Your plan shortens lesson {one} to its cheat sheet."),
        [most @ .., last] => format!(
            "Your plan shortens lessons {} and {last} to their cheat sheets.",
            most.join(", ")
        ),
    };
    let summary = placement
        .score
        .into_summary(placement.shown, ending, NextStep::follow_plan());
    let mut text = session.new_screen_text();
    text.push_raw("\n").push_heading(&match summary.answered {
        0 if summary.chosen == 0 => {
            "You have already answered questions from every lesson.".to_owned()
        }
        0 => "No questions answered.".to_owned(),
        answered => format!("{} of {answered} correct. All saved.", summary.right),
    });
    if !skipped.is_empty() {
        text.push_paragraphs(&skipped);
    }
    page::render_next_step(&mut text, &summary.next);
    session.write(text)?;
    Ok(summary)
}

#[derive(Default)]
struct PlacementRound {
    score: ScoreSheet,
    /// The number of questions shown, answered or not.
    shown: usize,
}

impl PlacementRound {
    fn ask_all_questions(
        &mut self,
        session: &mut QuizSession<'_>,
        bank: &Bank,
        learner: &Learner,
    ) -> Result<(), Interruption> {
        let mut asked: Vec<(&Question, Option<bool>)> = Vec::new();
        while let Some(step) = next_placement(bank, learner, &asked) {
            asked.push((step.question, self.ask_question(session, step)?));
        }
        Ok(())
    }

    /// Asks one question and shows brief feedback. Returns whether the answer was correct, or `None` if the question
    /// was skipped.
    fn ask_question(
        &mut self,
        session: &mut QuizSession<'_>,
        step: PlacementStep<'_>,
    ) -> Result<Option<bool>, Interruption> {
        self.shown = step.number;
        let heading = Heading {
            number: step.number,
            of: step.of,
            is_upper_bound: step.at_least < step.of,
            reason: None,
        };
        let Some(answered) = session.ask_question(step.question, &heading, false)? else {
            return Ok(None);
        };
        self.score.count_answer(&answered);
        let mut text = session.new_screen_text();
        if answered.verdict.right {
            text.push_paragraphs("Right.");
        } else {
            page::render_correct_answer(&mut text, &answered)?;
        }
        session.write(text)?;
        Ok(Some(answered.verdict.right))
    }
}
