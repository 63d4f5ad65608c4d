//! The exam, which asks questions that never appear in practice, with no hints and no feedback until the end. Each
//! answer is saved immediately, so leaving early loses nothing.

use super::page::{self, Heading, describe_scope};
use super::session::{AnsweredQuestion, Interruption, QuizSession, ScoreSheet, to_ending};
use super::{Ending, LessonResult, Summary};
use crate::bank::Bank;
use crate::choose::{Chooser, QuestionPool};
use crate::error::QuizError;
use crate::lesson::{lesson_title, reading_reference};
use crate::progress::NextStep;
use crate::screen_text::{ScreenText, Tone, count_with_noun, printable_path};

const BAR_COLUMNS: usize = 12;
/// The columns that a result row needs besides the title and the bar, for the lesson number, spacing and counts.
const COUNT_COLUMNS: usize = 21;
const TITLE_MIN: usize = 6;

pub(super) fn run_exam(mut session: QuizSession<'_>, bank: &Bank) -> Result<Summary, QuizError> {
    let options = session.options;
    let mut chooser = Chooser::new(
        bank,
        session.record,
        QuestionPool::Exam,
        options.lesson,
        options.seed,
        session.clock.now_ms(),
    )?;
    let chosen = chooser.candidate_count().min(options.count);
    if chosen > 0 {
        print_welcome(&mut session, chosen)?;
    }
    let mut all = Vec::new();
    let mut ending = to_ending(ask_all_questions(
        &mut session,
        &mut chooser,
        chosen,
        &mut all,
    ))?;
    let mut score = ScoreSheet::default();
    for answered in &mut all {
        // Short answers are self-assessed only now, when the model answers can no longer give anything away.
        if ending == Ending::Done {
            ending = super::session::to_ending(session.ask_self_assessment(answered))?;
        }
        score.count_answer(answered);
    }
    let next = NextStep::continue_path();
    let summary = score.into_summary(chosen, ending, next);
    let mut text = session.new_screen_text();
    render_report(&mut text, &summary);
    for (number, missed) in (1..).zip(all.iter().filter(|answered| answered.is_missed())) {
        render_missed_question(&mut text, number, missed)?;
    }
    if chosen > 0 {
        text.push_raw("\n");
    }
    page::render_next_step(&mut text, &summary.next);
    session.write(text)?;
    Ok(summary)
}

fn print_welcome(session: &mut QuizSession<'_>, chosen: usize) -> Result<(), QuizError> {
    let topic = describe_scope(session.options.lesson);
    let mut text = session.new_screen_text();
    text.push_heading(&format!(
        "Kvorum exam: {topic}, {}",
        count_with_noun(chosen, "question")
    ));
    text.push_paragraphs(&format!(
        "There are no hints, and you see your results at the end. Use q to finish early. Each answer is saved \
         immediately in {}.",
        printable_path(session.record.path())
    ));
    session.write(text)
}

fn ask_all_questions<'b>(
    session: &mut QuizSession<'_>,
    chooser: &mut Chooser<'b>,
    chosen: usize,
    all: &mut Vec<AnsweredQuestion<'b>>,
) -> Result<(), Interruption> {
    for number in 1..=chosen {
        let Some(pick) = chooser.next(session.clock.now_ms()) else {
            break;
        };
        let heading = Heading::Numbered {
            number,
            of: chosen,
            reason: None,
        };
        if let Some(answered) = session.ask_question(pick.question, &heading, false)? {
            let now_ms = session.clock.now_ms();
            chooser.record_answer(pick.question, answered.verdict.right, 0, now_ms);
            session.print_wrapped("Saved.")?;
            all.push(answered);
        }
    }
    Ok(())
}

/// Renders the exam's overall score and the score for each lesson.
fn render_report(text: &mut ScreenText, summary: &Summary) {
    let (chosen, answered, right) = (summary.chosen, summary.answered, summary.right);
    if chosen == 0 {
        text.push_heading("There are no exam questions for this selection.");
        return;
    }
    text.push_raw("\n");
    if answered == 0 {
        text.push_heading("No questions answered.");
        return;
    }
    text.push_heading(&format!("Exam: {right} of {answered} correct. All saved."));
    if answered < chosen {
        let open = count_with_noun(chosen - answered, "question");
        text.push_paragraphs(&format!("You left {open} of {chosen} unanswered."));
    }
    let ungraded = answered - right - summary.missed.len();
    if ungraded > 0 {
        let ungraded = count_with_noun(ungraded, "short answer");
        text.push_paragraphs(&format!(
            "Not graded: {ungraded}. You grade those yourself, at the end of an interactive exam."
        ));
    }
    text.push_optional_blank_line();
    for lesson in &summary.lessons {
        let title = lesson_title(lesson.lesson).unwrap_or_default();
        render_lesson_row(text, &format!("{:>2} {title}", lesson.lesson), lesson);
    }
    if summary.lessons.len() > 1 && !text.is_for_screen_reader() {
        let all = LessonResult {
            lesson: 0,
            answered,
            right,
        };
        render_lesson_row(text, "   all", &all);
    }
}

/// Renders one lesson's result, such as ` 2 Consistent Hashing  #########...   3 of  4   75%`.
fn render_lesson_row(text: &mut ScreenText, name: &str, result: &LessonResult) {
    let LessonResult {
        lesson,
        answered,
        right,
    } = *result;
    let share = 100 * right / answered.max(1);
    if text.is_for_screen_reader() {
        let title = lesson_title(lesson).unwrap_or_default();
        text.push_paragraphs(&format!(
            "Lesson {lesson}, {title}: {right} of {answered} correct, {share} percent."
        ));
        return;
    }
    let columns = text.width().saturating_sub(BAR_COLUMNS + COUNT_COLUMNS);
    let columns = columns.clamp(TITLE_MIN, 42);
    let name = match name.chars().count() > columns {
        true => format!("{}..", name.chars().take(columns - 2).collect::<String>()),
        false => name.to_owned(),
    };
    let filled = BAR_COLUMNS * right / answered.max(1);
    let full = "#".repeat(filled);
    let empty = ".".repeat(BAR_COLUMNS - filled);
    let bar = text.colorize(Tone::Good, &full);
    let row = format!("{name:<columns$}  {bar}{empty}  {right:>3} of {answered:<3} {share:>3}%\n");
    text.push_raw(&row);
}

/// Renders a missed question with the feedback that was withheld during the exam.
fn render_missed_question(
    text: &mut ScreenText,
    number: usize,
    missed: &AnsweredQuestion<'_>,
) -> Result<(), QuizError> {
    let verdict = &missed.verdict;
    text.push_raw("\n");
    text.push_colored(
        Tone::Bad,
        &format!("Missed {number} (lesson {})", verdict.lesson),
    );
    page::render_stem(text, &missed.asked.stem());
    text.push_labeled(
        "You answered",
        &page::format_saved_answer(&missed.asked, &verdict.answer),
    );
    page::render_correct_answer(text, missed)?;
    text.push_labeled("Why", &verdict.explanation);
    page::render_misconceptions(text, &verdict.misconceptions);
    text.push_labeled(
        "Read more",
        &reading_reference(verdict.lesson, &verdict.anchor),
    );
    Ok(())
}
