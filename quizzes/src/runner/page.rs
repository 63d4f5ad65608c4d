//! Renders questions, input prompts and feedback, both for a terminal and for a screen reader.

use super::session::{AnswerRequest, AnsweredQuestion};
use crate::bank::{Body, Misconception, is_picture_row, is_step};
use crate::drawn::DrawnQuestion;
use crate::error::QuizError;
use crate::grade::{DONT_KNOW, Note, SEVERAL, THEN};
use crate::lesson::{lesson_title, reading_reference};
use crate::progress::NextStep;
use crate::screen_text::{ScreenText, Tone, count_with_noun};

/// The number of rows reserved below a page of text for the prompt and the cursor.
const ROWS_BESIDE: usize = 4;
/// The minimum number of text rows per page, even on a very short screen.
const ROWS_MIN: usize = 8;
/// The indentation of feedback beside its mark, such as "missed".
const NOTE_INDENT: &str = "          ";

/// The heading above a question.
pub(super) enum Heading<'h> {
    /// A place in a session, such as "Question 2 of 10".
    Numbered {
        number: usize,
        of: usize,
        /// The reason that this question was chosen, if it should be shown.
        reason: Option<&'h str>,
    },
    /// The title of a unit's step.
    Titled(&'h str),
}

/// Describes a session's scope, such as `lesson 2, Consistent Hashing` or `all lessons`.
pub(super) fn describe_scope(lesson: Option<u8>) -> String {
    match lesson {
        Some(lesson) => {
            let title = lesson_title(lesson).unwrap_or_default();
            format!("lesson {lesson}, {title}")
        }
        None => "all lessons".to_owned(),
    }
}

/// Renders the input prompt, with the expected answer format.
pub(super) fn render_prompt<T>(text: &mut ScreenText, request: &AnswerRequest<'_, T>) {
    let accepts = &request.accepts;
    let others = match request.hint {
        Some(_) => "? for a hint, or q to stop",
        None => "q to stop",
    };
    let asks = match text.is_for_screen_reader() {
        false => format!("\nType {accepts}."),
        true => format!("\nType {accepts}, then press Enter. Or type {others}."),
    };
    text.push_paragraphs(&asks);
    text.push_raw(match text.is_for_screen_reader() {
        true => "Your answer: ",
        false => "> ",
    });
}

/// Returns the error message for input that isn't a valid answer.
pub(super) fn invalid_input_message<T>(request: &AnswerRequest<'_, T>, trouble: &str) -> String {
    let hint = request.hint.map_or("", |_| ", ? for a hint");
    format!("That isn't a valid answer: {trouble}{hint}, or q to stop.")
}

pub(super) fn render_question(
    text: &mut ScreenText,
    asked: &DrawnQuestion<'_>,
    heading: &Heading<'_>,
) {
    let (lesson, difficulty) = (asked.question().lesson, asked.question().difficulty);
    text.push_raw("\n");
    text.push_heading(&match heading {
        Heading::Titled(title) => (*title).to_owned(),
        Heading::Numbered { number, of, .. } if text.is_for_screen_reader() => {
            format!("Question {number} of {of}. Lesson {lesson}. Difficulty {difficulty} of 5.")
        }
        Heading::Numbered { number, of, .. } => {
            format!("Question {number} of {of}  (lesson {lesson}, difficulty {difficulty} of 5)")
        }
    });
    if let Heading::Numbered {
        reason: Some(reason),
        ..
    } = heading
    {
        text.push_paragraphs(&format!("Why now: {reason}."));
    }
    text.push_optional_blank_line();
    render_stem(text, &asked.stem());
    if let Some(code) = asked.displayed_script() {
        render_script(text, code.trim_matches('\n'));
    }
    let options = asked.options();
    if !options.is_empty() {
        text.push_optional_blank_line();
    }
    let noun = match asked.question().body {
        Body::Ordering { .. } => "Item",
        _ => "Option",
    };
    text.push_list(noun, "  #  ", &options);
}

/// Renders a stem, with its picture and its steps set apart.
pub(super) fn render_stem(text: &mut ScreenText, stem: &str) {
    for line in stem.lines() {
        if is_step(line) && !text.is_for_screen_reader() {
            text.push_indented("  ", "    ", line);
        } else if !is_picture_row(line) {
            text.push_paragraphs(line);
        } else if text.is_for_screen_reader() {
            let row = line.replace("-x-", "is cut off from").replace("->", "to");
            text.push_paragraphs(&format!("Picture: {row}"));
        } else {
            text.push_code(line);
        }
    }
}

/// Renders a prediction question's script.
fn render_script(text: &mut ScreenText, code: &str) {
    let lines: Vec<&str> = code.lines().collect();
    if text.is_for_screen_reader() {
        text.push_raw(&format!(
            "The script has {}.\n",
            count_with_noun(lines.len(), "line")
        ));
        text.push_list("Line", "", &lines);
    } else {
        text.push_raw("\n");
        for line in lines {
            text.push_code(line);
        }
    }
}

/// Renders the next hint, given the number of hints already `taken`. Hints alternate between the lesson's paragraph and
/// the question's own hint.
pub(super) fn render_hint(
    text: &mut ScreenText,
    asked: &DrawnQuestion<'_>,
    paragraph: &dyn Fn(&str) -> Option<String>,
    taken: u32,
) {
    let question = asked.question();
    let Some(lesson) = paragraph(&question.anchor).filter(|_| taken.is_multiple_of(2)) else {
        text.push_labeled("Hint", &asked.hint());
        return;
    };
    let place = reading_reference(question.lesson, &question.anchor);
    text.push_raw("\n")
        .push_heading(&format!("Hint, from {place}:"));
    text.push_paragraphs(&lesson);
    if question.hint.is_some() && taken == 0 {
        text.push_raw("\nUse ? again for another hint.\n");
    }
}

/// Renders the model answer to a short-answer question, and asks the learner to assess their own answer.
pub(super) fn render_model_answer(text: &mut ScreenText, interview: &str) {
    text.push_raw("\n")
        .push_labeled("A model answer", &format!("\"{interview}\""));
    text.push_paragraphs(
        "Which of these points did your answer make? Your ticks decide the grade.",
    );
}

/// Renders one key point as a checkbox, which is checked if the learner `had` the point.
pub(super) fn render_key_point(text: &mut ScreenText, place: usize, point: &str, had: bool) {
    if text.is_for_screen_reader() {
        let mark = if had { "covered" } else { "missing" };
        text.push_paragraphs(&format!("Point {place}, marked as {mark}: {point}"));
    } else {
        let mark = if had { 'x' } else { ' ' };
        text.push_indented(&format!("  {place} [{mark}] "), "        ", point);
    }
}

/// Splits `text` into a first page that fits in `rows` rows and the remainder. Returns `None` if it all fits. The split
/// falls at the start of a paragraph if possible.
pub(super) fn split_off_first_page(text: &str, rows: usize) -> Option<(&str, &str)> {
    let room = rows.saturating_sub(ROWS_BESIDE).max(ROWS_MIN);
    let ends = text.match_indices('\n').map(|(at, _)| at + 1);
    let starts: Vec<usize> = [0]
        .into_iter()
        .chain(ends)
        .filter(|at| *at < text.len())
        .collect();
    if starts.len() <= room {
        return None;
    }
    let is_paragraph = |start: &usize| !text[*start..].starts_with([' ', '\n']);
    let fitting = &starts[ROWS_MIN / 2..=room];
    let end = fitting.iter().rev().copied().find(is_paragraph);
    Some(text.split_at(end.unwrap_or(starts[room])))
}

/// Returns the notes that make the feedback's point: those on the mistakes, or else the only one. Without any, the
/// explanation makes it. An ordering's notes only compare positions, which its key already shows.
fn main_notes<'a>(answered: &'a AnsweredQuestion<'_>) -> Vec<&'a Note> {
    let (notes, body) = (&answered.verdict.notes, &answered.asked.question().body);
    if answered.verdict.is_proposed || matches!(body, Body::Ordering { .. }) {
        return Vec::new();
    }
    Vec::from_iter(notes.iter().filter(|it| !it.right || notes.len() == 1))
}

/// Renders whether the answer was correct, and one reason.
pub(super) fn render_verdict(
    text: &mut ScreenText,
    answered: &AnsweredQuestion<'_>,
) -> Result<(), QuizError> {
    let verdict = &answered.verdict;
    let is_short = matches!(answered.asked.question().body, Body::Short { .. });
    // After self-assessment, the learner has already seen the key points and the model answer, so don't repeat them.
    let is_marked = is_short && !verdict.is_proposed && verdict.answer != DONT_KNOW;
    text.push_raw("\n");
    match verdict.partial.filter(|partial| partial.hit > 0) {
        _ if verdict.is_proposed => text.push_heading("Not graded."),
        _ if verdict.answer == DONT_KNOW => text.push_heading("Here is the answer."),
        _ if verdict.by_magnitude => text.push_colored(Tone::Good, "Right order of magnitude."),
        _ if verdict.right => text.push_colored(Tone::Good, "Right."),
        None => text.push_colored(Tone::Bad, "Not quite."),
        Some(partial) => {
            let (hit, of) = (partial.hit, partial.of);
            text.push_colored(
                Tone::Bad,
                &format!("Not quite: {hit} of {of} parts are correct."),
            )
        }
    };
    if verdict.is_proposed {
        text.push_paragraphs(
            "You grade a short answer yourself, in an interactive terminal or in the browser. This one doesn't \
             count as correct.",
        );
    }
    let notes = main_notes(answered);
    for note in &notes {
        render_note(text, note, answered);
    }
    text.push_raw("\n");
    if !is_marked {
        render_correct_answer(text, answered)?;
    }
    if notes.is_empty() {
        text.push_labeled("Why", &verdict.explanation);
    }
    text.push_labeled(
        "Read more",
        &reading_reference(verdict.lesson, &verdict.anchor),
    );
    Ok(())
}

/// Renders the feedback that [`render_verdict`] leaves out.
pub(super) fn render_more_feedback(text: &mut ScreenText, answered: &AnsweredQuestion<'_>) {
    let verdict = &answered.verdict;
    text.push_raw("\n");
    if !main_notes(answered).is_empty() {
        text.push_labeled("Why", &verdict.explanation);
    }
    render_misconceptions(text, &verdict.misconceptions);
    text.push_labeled("In an interview", &format!("\"{}\"", verdict.interview));
    text.push_labeled("Source", &verdict.source);
}

/// Renders the feedback on one part of an answer.
fn render_note(text: &mut ScreenText, note: &Note, answered: &AnsweredQuestion<'_>) {
    // A right option that wasn't chosen is a true statement, so it must not be marked as wrong.
    let is_missed = match answered.asked.question().body {
        Body::Short { .. } => true,
        Body::Multiple(_) => answered
            .verdict
            .key
            .split(SEVERAL)
            .any(|it| it == note.about),
        _ => {
            text.push_paragraphs(&note.text);
            return;
        }
    };
    let (lead, rest) = match (text.is_for_screen_reader(), note.right) {
        (true, true) => ("Right about ", ""),
        (true, false) => ("Wrong about ", ""),
        (false, true) => ("  right   ", NOTE_INDENT),
        (false, false) if is_missed => ("  missed  ", NOTE_INDENT),
        (false, false) => ("  wrong   ", NOTE_INDENT),
    };
    let about = note.about.trim_end_matches('.');
    text.push_indented(lead, rest, &format!("{about}: {}", note.text));
}

/// Renders the correct answer. For a prediction that shows its script, this includes the engine's actual output.
pub(super) fn render_correct_answer(
    text: &mut ScreenText,
    answered: &AnsweredQuestion<'_>,
) -> Result<(), QuizError> {
    let AnsweredQuestion { asked, verdict, .. } = answered;
    if let Body::Ordering { items, .. } = &asked.question().body {
        let items: Vec<String> = items
            .iter()
            .map(|item| asked.fill_placeholders(item))
            .collect();
        text.push_labeled("Answer", "in this order");
        text.push_list("Position", "  #. ", &items);
        return Ok(());
    }
    let printed = match asked.question().has_steps() {
        true => None,
        false => asked.run_prediction_script()?,
    };
    if printed.as_ref() != Some(&verdict.key) {
        text.push_labeled("Answer", &format_saved_answer(asked, &verdict.key));
    }
    if let Some(way) = &verdict.way {
        text.push_labeled("Calculation", way);
    }
    if let Some(printed) = printed {
        text.push_labeled("The engine returned", &printed);
    }
    Ok(())
}

/// Replaces the separators in the saved text of a multiple-select or ordering answer with readable ones.
pub(super) fn format_saved_answer(asked: &DrawnQuestion<'_>, words: &str) -> String {
    match asked.question().body {
        Body::Multiple(_) => words.replace(SEVERAL, "; "),
        Body::Ordering { .. } => words.replace(THEN, "; then "),
        _ => words.to_owned(),
    }
}

/// Renders each misconception, with the reason that it is tempting and its correction.
pub(super) fn render_misconceptions(text: &mut ScreenText, shown: &[Misconception]) {
    for misconception in shown {
        text.push_labeled("Misconception", &format!("\"{}\"", misconception.name));
        text.push_labeled("Why it's tempting", &misconception.tempting);
        text.push_labeled("In fact", &misconception.truth);
    }
}

/// Renders the recommended next step and its command.
pub(super) fn render_next_step(text: &mut ScreenText, next: &NextStep) {
    text.push_labeled("Next", &next.text)
        .push_command(&next.command);
}
