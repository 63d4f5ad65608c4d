//! Practice and review sessions, which show feedback after each answer.

use super::page::{self, Heading, describe_scope};
use super::session::{Interruption, QuizSession, ScoreSheet, to_ending};
use super::{Ending, Summary};
use crate::bank::Bank;
use crate::choose::{Chooser, QuestionPool};
use crate::error::QuizError;
use crate::path::PathProgress;
use crate::path_plan::PathPlan;
use crate::progress::NextStep;
use crate::screen_text::{ScreenText, count_with_noun, printable_path};

pub(super) fn run_practice(
    mut session: QuizSession<'_>,
    bank: &Bank,
    pool: QuestionPool,
    headings: &[String],
) -> Result<Summary, QuizError> {
    let options = session.options;
    let now_ms = session.clock.now_ms();
    let chooser = Chooser::new(
        bank,
        session.record,
        pool,
        options.lesson,
        options.seed,
        now_ms,
    )?
    .with_exercise_priorities(options.calls)
    .with_topic_first(headings);
    let all = match pool {
        QuestionPool::Review => chooser.due_count(session.clock.now_ms()),
        QuestionPool::Practice | QuestionPool::Exam => chooser.candidate_count(),
    };
    let mut practice = Practice {
        chooser,
        pool,
        chosen: all.min(options.count),
        score: ScoreSheet::default(),
    };
    if practice.chosen > 0 {
        practice.print_welcome(&mut session)?;
    }
    let ending = to_ending(practice.ask_all_questions(&mut session))?;
    let now_ms = session.clock.now_ms();
    let has_run_out = practice.chooser.is_on_path()
        && ending == Ending::Done
        && practice.chooser.next(now_ms).is_none();
    let next_unit = match has_run_out {
        true => PathPlan::load(session.record, bank, now_ms, &[])?.next_unit(),
        false => None,
    };
    let next = next_unit.map_or_else(NextStep::continue_path, NextStep::continue_with);
    let Practice { chosen, score, .. } = practice;
    let summary = score.into_summary(chosen, ending, next);
    let mut text = session.new_screen_text();
    match (pool, chosen) {
        (QuestionPool::Review, 0) => {
            text.push_heading(&format!(
                "Nothing is due: {}.",
                describe_scope(options.lesson)
            ));
            text.push_paragraphs(
                "Questions come up for review when you are likely to start forgetting them.",
            );
        }
        (_, 0) if has_run_out => {}
        _ => render_score(&mut text, &summary),
    }
    if has_run_out {
        text.push_paragraphs(
            "The units that you have done have no more questions today. To look ahead, add --lesson.",
        );
    }
    let path = PathProgress::load(session.record, bank, now_ms)?;
    text.push_paragraphs(&path.figure(session.record, bank)?.to_string());
    page::render_next_step(&mut text, &summary.next);
    session.write(text)?;
    Ok(summary)
}

struct Practice<'b> {
    chooser: Chooser<'b>,
    pool: QuestionPool,
    /// The current estimate of the total number of questions in this session.
    chosen: usize,
    score: ScoreSheet,
}

impl Practice<'_> {
    fn print_welcome(&self, session: &mut QuizSession<'_>) -> Result<(), QuizError> {
        let topic = describe_scope(session.options.lesson);
        let path = printable_path(session.record.path());
        let how = format!(
            "Type an answer and press Enter. Use ? for a hint and q to stop. Each answer is saved immediately in {path}."
        );
        let mut text = session.new_screen_text();
        text.push_heading(&format!(
            "Kvorum quiz: {topic}, {}",
            count_with_noun(self.chosen, "question")
        ));
        text.push_paragraphs(&how);
        session.write(text)
    }

    fn ask_all_questions(&mut self, session: &mut QuizSession<'_>) -> Result<(), Interruption> {
        let count = session.options.count;
        let mut number = 0;
        while number < count {
            let now_ms = session.clock.now_ms();
            if self.pool == QuestionPool::Review {
                self.chosen = (number + self.chooser.due_count(now_ms)).min(count);
            }
            let Some(pick) = self.chooser.next(now_ms) else {
                break;
            };
            number += 1;
            // Repeating missed questions can push the count above the estimate.
            self.chosen = self.chosen.max(number);
            let heading = Heading::Numbered {
                number,
                of: self.chosen,
                reason: Some(&pick.reason),
            };
            let Some(mut answered) = session.ask_question(pick.question, &heading, true)? else {
                continue;
            };
            let mut read = session.show_feedback(&mut answered);
            let now_ms = session.clock.now_ms();
            // Look ahead on a copy of the chooser to see whether this is the last question, because a missed one may be
            // repeated.
            let mut ahead = self.chooser.clone();
            ahead.record_answer(pick.question, !answered.is_missed(), answered.hints, now_ms);
            let is_last = number == count || ahead.next(now_ms).is_none();
            if read.is_ok() {
                read = session.pause_after_feedback(is_last, &mut answered);
            }
            self.score.count_answer(&answered);
            self.chooser.record_answer(
                pick.question,
                !answered.is_missed(),
                answered.hints,
                now_ms,
            );
            match read {
                // Quitting after the last question still counts as completing the session.
                Err(Interruption::Learner(Ending::Stopped)) if is_last => break,
                read => read?,
            }
        }
        Ok(())
    }
}

fn render_score(text: &mut ScreenText, summary: &Summary) {
    text.push_raw("\n").push_heading(&match summary.answered {
        0 => "No questions answered.".to_owned(),
        answered => format!("{answered} answered, {} correct. All saved.", summary.right),
    });
    if !summary.missed.is_empty() {
        text.push_raw("Missed questions to review:\n");
    }
    text.push_list("Missed", "  - ", &summary.missed);
}
