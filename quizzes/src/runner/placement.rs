//! The placement test. It asks an easy question from each lesson that has no answers yet, then a harder one for each
//! correct answer, until the learner misses two of those. Feedback is brief, because the lessons provide the
//! explanations.

use super::Summary;
use super::page::{self, Heading};
use super::session::{Interruption, QuizSession, ScoreSheet, ending};
use crate::bank::{Bank, Question};
use crate::choose::{Depth, is_known, placing};
use crate::error::QuizError;
use crate::lesson::lesson_title;
use crate::progress::NextStep;
use crate::screen_text::counted;

/// The placement test stops after this many of the harder questions are missed.
const MISSES_MAX: u32 = 2;

pub(super) fn run(mut session: QuizSession<'_>, bank: &Bank) -> Result<Summary, QuizError> {
    let learner = session.record.learner()?;
    let has_answer = |lesson: &u8| {
        let mut questions = bank.lesson_questions(*lesson).into_iter();
        questions.any(|question| learner.state(question).is_some())
    };
    let unmet = bank
        .lessons()
        .into_iter()
        .filter(|lesson| !has_answer(lesson));
    let easy: Vec<&Question> = unmet
        .filter_map(|lesson| placing(bank, lesson, Depth::Easy))
        .collect();
    if !easy.is_empty() {
        let mut text = session.text();
        text.heading(&format!(
            "Placement test: {}",
            counted(easy.len(), "easy question")
        ));
        text.say(
            "You get one question from each lesson. It's fine to guess. If you do well, a few harder questions \
             follow.",
        );
        session.write(text)?;
    }
    let mut placement = PlacementRound {
        score: ScoreSheet::default(),
        asked: 0,
        of: easy.len(),
    };
    let ending = ending(placement.ask_all(&mut session, bank, &easy))?;
    let learner = session.record.learner()?;
    let mut lessons = bank.lessons().into_iter();
    let begins = match lessons.find(|lesson| !is_known(&learner, bank, *lesson)) {
        Some(lesson) => {
            let title = lesson_title(lesson).unwrap_or_default();
            format!("start with lesson {lesson}, {title}.")
        }
        None => "you already know the basics of every lesson.".to_owned(),
    };
    let next = NextStep {
        text: format!("{begins} Your study plan shows what to do today."),
        command: "kvorum plan".to_owned(),
    };
    let summary = placement.score.summary(placement.asked, ending, next);
    let mut text = session.text();
    text.raw("\n").heading(&match summary.answered {
        0 if summary.chosen == 0 => {
            "You have already answered questions from every lesson.".to_owned()
        }
        0 => "No questions answered.".to_owned(),
        answered => format!("{} of {answered} correct. All saved.", summary.right),
    });
    page::next(&mut text, &summary.next);
    session.write(text)?;
    Ok(summary)
}

struct PlacementRound {
    score: ScoreSheet,
    asked: usize,
    of: usize,
}

impl PlacementRound {
    fn ask_all(
        &mut self,
        session: &mut QuizSession<'_>,
        bank: &Bank,
        easy: &[&Question],
    ) -> Result<(), Interruption> {
        let mut known = Vec::new();
        for question in easy {
            if self.ask(session, question)? == Some(true) {
                known.push(question.lesson);
            }
        }
        let mut misses = 0;
        for lesson in known {
            if let Some(question) = placing(bank, lesson, Depth::Hard)
                && misses < MISSES_MAX
            {
                self.of = self.asked + 1;
                misses += u32::from(self.ask(session, question)? == Some(false));
            }
        }
        Ok(())
    }

    /// Asks one question and shows brief feedback. Returns whether the answer was correct, or `None` if the question
    /// was skipped.
    fn ask(
        &mut self,
        session: &mut QuizSession<'_>,
        question: &Question,
    ) -> Result<Option<bool>, Interruption> {
        self.asked += 1;
        let heading = Heading {
            number: self.asked,
            of: self.of.max(self.asked),
            reason: None,
        };
        let Some(answered) = session.ask(question, &heading, false)? else {
            return Ok(None);
        };
        self.score.count(&answered);
        let mut text = session.text();
        if answered.verdict.right {
            text.say("Right.");
        } else {
            page::truth(&mut text, &answered)?;
        }
        session.write(text)?;
        Ok(Some(answered.verdict.right))
    }
}
