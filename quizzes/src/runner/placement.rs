//! Runs the placement test in a terminal. Feedback is brief, because the units provide the explanations.

use super::Summary;
use super::page::{self, Heading};
use super::session::{Interruption, QuizSession, ScoreSheet, to_ending};
use crate::bank::{Bank, Question};
use crate::choose::{PlacementStep, next_placement};
use crate::error::QuizError;
use crate::learner::Learner;
use crate::path::{PathProgress, mark_placement_asked, units};
use crate::progress::NextStep;
use crate::screen_text::count_with_noun;

pub(super) fn run_placement_test(
    mut session: QuizSession<'_>,
    bank: &Bank,
) -> Result<Summary, QuizError> {
    let learner = session.record.learner()?;
    if let Some(first) = next_placement(bank, &learner, &[]) {
        let length = count_with_noun(first.of, "question");
        let mut text = session.new_screen_text();
        text.push_heading(&format!("Placement test: {length}"));
        text.push_paragraphs(
            "These are an interviewer's follow-ups on the main units. A right answer takes its unit off your path, so \
             don't guess. Type n if you don't know.",
        );
        session.write(text)?;
    }
    let mut placement = PlacementRound::default();
    let ending = to_ending(placement.ask_all_questions(&mut session, bank, &learner))?;
    let summary = placement
        .score
        .into_summary(placement.shown, ending, NextStep::continue_path());
    let mut text = session.new_screen_text();
    text.push_raw("\n").push_heading(&match summary.answered {
        0 if summary.chosen == 0 => {
            "You have already answered every question of the placement test.".to_owned()
        }
        0 => "No questions answered.".to_owned(),
        answered => format!("{} of {answered} correct. All saved.", summary.right),
    });
    let path = PathProgress::load(session.record, bank, session.clock.now_ms())?;
    let done = units().iter().filter(|it| it.is_short && path.is_done(it));
    let done = Vec::from_iter(done.map(|unit| &unit.title));
    if !done.is_empty() {
        text.push_paragraphs("Your path skips these units, and reviews will ask about them:")
            .push_list("Unit", "  - ", &done);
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
        let id = step.question.id.to_string();
        mark_placement_asked(session.record, &id, session.clock.now_ms())?;
        let heading = Heading::Numbered {
            number: step.number,
            of: step.of,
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
