//! Runs a speaking session. Each prompt is followed by a timer, the key points of a strong answer, and the learner's
//! self-assessment.

use std::time::Duration;

use super::page::describe_scope;
use super::session::{AnswerRequest, Interruption, QuizSession, to_ending};
use super::{Ending, SessionOptions, Terminal};
use crate::bank::Prompt;
use crate::clock::Clock;
use crate::error::QuizError;
use crate::lesson::reading_reference;
use crate::record::Record;
use crate::screen_text::{ScreenText, count_with_noun, printable_path};
use crate::speak::{SpokenMark, choose, save_score};

/// The self-assessment keys, as a phrase that can follow the word "press".
const MARKS: &str = "g for good, h for hard, a for again";
/// The columns that the timer line needs besides its bar.
const CLOCK_COLUMNS: usize = 14;

/// Runs a speaking session. For each prompt, the learner speaks for at most `span`, then sees the key points and gives
/// a score, which is saved.
///
/// # Errors
/// Returns [`QuizError`] if the session can't continue. All scores given before the error have been saved.
pub fn run_speaking(
    terminal: &mut dyn Terminal,
    clock: &dyn Clock,
    prompts: &[Prompt],
    record: &Record,
    span: Duration,
    options: &SessionOptions<'_>,
) -> Result<Ending, QuizError> {
    let now_ms = clock.now_ms();
    let picks = choose(prompts, record, options.lesson, options.count, now_ms)?;
    let mut session = QuizSession::new(terminal, clock, record, options);
    let mut text = session.new_screen_text();
    let topic = describe_scope(options.lesson);
    let count = count_with_noun(picks.len(), "question");
    text.push_heading(&format!("Kvorum speak: {topic}, {count}"));
    text.push_paragraphs(&format!(
        "Answer each question aloud in {} seconds, as you would in an interview. Then compare your answer with the \
         key points and score yourself. Use q to stop. Each score is saved immediately in {}.",
        span.as_secs(),
        printable_path(record.path())
    ));
    session.write(text)?;
    let mut marks = Vec::new();
    let mut speak_all = || {
        for (number, pick) in (1..).zip(&picks) {
            let mut text = session.new_screen_text();
            render_question(
                &mut text,
                pick.prompt,
                number,
                picks.len(),
                Some(&pick.reason),
            );
            session.write(text)?;
            let mark = run_speaking_prompt(&mut session, pick.prompt, span)?;
            marks.extend(mark.map(|mark| (pick.prompt, mark)));
        }
        Ok(())
    };
    let ending = to_ending(speak_all())?;
    let mut text = session.new_screen_text();
    render_summary(&mut text, &marks);
    session.write(text)?;
    Ok(ending)
}

/// Renders the prompts with their key points, for piped output. Nothing is saved.
///
/// # Errors
/// Returns [`QuizError::Record`] if the progress database can't be read.
pub fn speaking_sheet(
    prompts: &[Prompt],
    record: &Record,
    options: &SessionOptions<'_>,
    now_ms: i64,
) -> Result<String, QuizError> {
    let mut text = options.new_screen_text(options.width);
    let picks = choose(prompts, record, options.lesson, options.count, now_ms)?;
    for (number, pick) in (1..).zip(&picks) {
        render_question(&mut text, pick.prompt, number, picks.len(), None);
        render_key_points(&mut text, pick.prompt);
    }
    Ok(text.into_text().trim_start().to_owned())
}

/// Times the learner's answer to one prompt, then saves and returns their score. Returns `None` if they gave no score.
fn run_speaking_prompt(
    session: &mut QuizSession<'_>,
    prompt: &Prompt,
    span: Duration,
) -> Result<Option<SpokenMark>, Interruption> {
    let begin_ms = session.clock.now_ms();
    let is_time_up = run_countdown(session, span)?;
    let circumstances = session.answer_timing_since(begin_ms);
    match is_time_up {
        true => session.print_wrapped("Time is up.")?,
        false => {
            let seconds = (circumstances.elapsed_ms + 500) / 1000;
            session.print_wrapped(&format!("You took {seconds} s."))?;
        }
    }
    let mut text = session.new_screen_text();
    render_key_points(&mut text, prompt);
    session.print_paged(text)?;
    // Discard the keys pressed while speaking, so that they aren't read as the score.
    session.discard_type_ahead()?;
    let request = AnswerRequest {
        accepts: MARKS.to_owned(),
        parse: &|line: &str| SpokenMark::from_name(line).ok_or_else(|| format!("type {MARKS}")),
        hint: None,
    };
    let Some((mark, _)) = session.read_valid_answer(&request)? else {
        return Ok(None);
    };
    let days = save_score(session.record, prompt, mark, &circumstances)?;
    let when = match days.round() as u32 {
        0 => "later today".to_owned(),
        1 => "tomorrow".to_owned(),
        days => format!("in {days} days"),
    };
    session.print_wrapped(&format!("Saved. This question is due again {when}."))?;
    Ok(Some(mark))
}

/// Shows a countdown until the learner finishes or the time runs out. Returns `true` if the time ran out.
fn run_countdown(session: &mut QuizSession<'_>, span: Duration) -> Result<bool, Interruption> {
    let has_keys = session.terminal.has_keys();
    let seconds = span.as_secs();
    session.print_wrapped(&match has_keys {
        true => format!("\nSpeak now. You have {seconds} seconds. Press Enter to finish early."),
        false => format!("\nSpeak for {seconds} seconds, then press Enter. Or type q to stop."),
    })?;
    let end_ms = session.clock.now_ms() + i64::try_from(span.as_millis()).unwrap_or(i64::MAX);
    let mut is_half_told = false;
    let heard = loop {
        let left_ms = u64::try_from(end_ms - session.clock.now_ms()).unwrap_or(0);
        if left_ms == 0 {
            break Ok(true);
        }
        let left = left_ms.div_ceil(1000);
        if !session.options.plain {
            let bar = countdown_bar(session.new_screen_text().width(), seconds, left);
            session
                .terminal
                .write_footer(&bar)
                .map_err(QuizError::from)?;
        } else if has_keys && !is_half_told && left * 2 <= seconds {
            is_half_told = true;
            session.print_wrapped(&format!("{left} seconds left."))?;
        }
        // Wait only until the next whole second, when the countdown has to be redrawn.
        let timeout = Duration::from_millis((left_ms - 1) % 1000 + 1);
        let input = session.terminal.read_key_within(timeout);
        let Some(input) = input.map_err(QuizError::from)? else {
            continue;
        };
        match QuizSession::input_to_text(input) {
            Ok(Some(line)) if line.trim().is_empty() || !has_keys => break Ok(false),
            Ok(_) => {}
            Err(interruption) => break Err(interruption),
        }
    };
    session.terminal.write_footer("").map_err(QuizError::from)?;
    heard
}

/// Formats the countdown bar, such as `[######......]  42 s left`.
fn countdown_bar(width: usize, seconds: u64, left: u64) -> String {
    let columns = width - CLOCK_COLUMNS;
    let share = (seconds - left.min(seconds)) as f64 / seconds.max(1) as f64;
    let over = (columns as f64 * share) as usize;
    let (over, rest) = ("#".repeat(over), ".".repeat(columns - over));
    format!("[{over}{rest}] {left:>3} s left")
}

fn render_question(
    text: &mut ScreenText,
    prompt: &Prompt,
    number: usize,
    of: usize,
    why: Option<&str>,
) {
    let lesson = prompt.lesson;
    text.push_raw("\n");
    text.push_heading(&match text.is_for_screen_reader() {
        true => format!("Question {number} of {of}. Lesson {lesson}."),
        false => format!("Question {number} of {of}  (lesson {lesson})"),
    });
    if let Some(why) = why {
        text.push_paragraphs(&format!("Why now: {why}."));
    }
    text.push_optional_blank_line().push_paragraphs(&prompt.ask);
}

/// Renders the key points of a strong answer, an example of a weak answer, and a reading reference.
fn render_key_points(text: &mut ScreenText, prompt: &Prompt) {
    text.push_raw("\n").push_heading("A strong answer:");
    text.push_list("Point", "  #  ", &prompt.points);
    text.push_labeled("A weak answer", &format!("\"{}\"", prompt.weak));
    text.push_labeled(
        "Read more",
        &reading_reference(prompt.lesson, &prompt.anchor),
    );
}

fn render_summary(text: &mut ScreenText, marks: &[(&Prompt, SpokenMark)]) {
    let marked = |wanted| marks.iter().filter(move |(_, mark)| *mark == wanted);
    text.push_raw("\n").push_heading(&match marks.len() {
        0 => "No answers scored.".to_owned(),
        all => format!(
            "{all} answered aloud: {} good, {} hard, {} again. All saved.",
            marked(SpokenMark::Good).count(),
            marked(SpokenMark::Hard).count(),
            marked(SpokenMark::Again).count()
        ),
    });
    let again = marked(SpokenMark::Again).map(|(prompt, _)| {
        let place = reading_reference(prompt.lesson, &prompt.anchor);
        format!("{} Read {place}.", prompt.ask)
    });
    text.push_list("Again", "  - ", &again.collect::<Vec<_>>());
}
