//! Renders questions, input prompts and feedback, both for a terminal and for a screen reader.

use super::session::{AnswerRequest, Answered};
use crate::bank::{Body, Misconception};
use crate::drawn::DrawnQuestion;
use crate::error::QuizError;
use crate::grade::{AnswerVerdict, SEVERAL, THEN};
use crate::lesson::{lesson_title, reading};
use crate::progress::NextStep;
use crate::screen_text::{ScreenText, Tone, counted};

/// The number of rows reserved below a page of text for the prompt and the cursor.
const ROWS_BESIDE: usize = 4;
/// The minimum number of text rows per page, even on a very short screen.
const ROWS_MIN: usize = 8;

/// The contents of the heading above a question, such as "Question 2 of 10".
pub(super) struct Heading<'h> {
    pub number: usize,
    pub of: usize,
    /// Whether the session may end before question number `of`.
    pub is_upper_bound: bool,
    /// The reason that this question was chosen, if it should be shown.
    pub reason: Option<&'h str>,
}

/// Describes a session's scope, such as `lesson 2, Consistent Hashing` or `all lessons`.
pub(super) fn topic(lesson: Option<u8>) -> String {
    match lesson {
        Some(lesson) => {
            let title = lesson_title(lesson).unwrap_or_default();
            format!("lesson {lesson}, {title}")
        }
        None => "all lessons".to_owned(),
    }
}

/// Renders the input prompt, with the expected answer format. `is_pressed` means that the answer is a single key press.
pub(super) fn prompt<T>(text: &mut ScreenText, request: &AnswerRequest<'_, T>, is_pressed: bool) {
    let accepts = &request.accepts;
    let others = match request.hint {
        Some(_) => "? for a hint, or q to stop",
        None => "q to stop",
    };
    let asks = match (is_pressed, text.is_plain()) {
        (true, _) => format!("\nPress {accepts}."),
        (false, false) => format!("\nType {accepts}."),
        (false, true) => format!("\nType {accepts}, then press Enter. Or type {others}."),
    };
    text.say(&asks);
    text.raw(match text.is_plain() {
        true => "Your answer: ",
        false => "> ",
    });
}

/// Returns the error message for input that isn't a valid answer.
pub(super) fn refusal<T>(
    request: &AnswerRequest<'_, T>,
    is_pressed: bool,
    trouble: &str,
) -> String {
    let trouble = match is_pressed {
        true => format!("press {}", request.accepts),
        false => trouble.to_owned(),
    };
    let hint = request.hint.map_or("", |_| ", ? for a hint");
    format!("That isn't a valid answer: {trouble}{hint}, or q to stop.")
}

pub(super) fn question(text: &mut ScreenText, asked: &DrawnQuestion<'_>, heading: &Heading<'_>) {
    let Heading { number, reason, .. } = heading;
    let of = match heading.is_upper_bound {
        true => format!("at most {}", heading.of),
        false => heading.of.to_string(),
    };
    let (lesson, difficulty) = (asked.question().lesson, asked.question().difficulty);
    text.raw("\n");
    text.heading(&match text.is_plain() {
        true => {
            format!("Question {number} of {of}. Lesson {lesson}. Difficulty {difficulty} of 5.")
        }
        false => {
            format!("Question {number} of {of}  (lesson {lesson}, difficulty {difficulty} of 5)")
        }
    });
    if let Some(reason) = reason {
        text.say(&format!("Why now: {reason}."));
    }
    text.gap().say(&asked.stem());
    if let Some(code) = asked.script() {
        script(text, code.trim_matches('\n'));
    }
    let options = asked.options();
    if !options.is_empty() {
        text.gap();
    }
    let noun = match asked.question().body {
        Body::Ordering { .. } => "Item",
        _ => "Option",
    };
    text.listed(noun, "  #  ", &options);
}

/// Renders a prediction question's script.
fn script(text: &mut ScreenText, code: &str) {
    let lines: Vec<&str> = code.lines().collect();
    if text.is_plain() {
        text.raw(&format!(
            "The script has {}.\n",
            counted(lines.len(), "line")
        ));
        text.listed("Line", "", &lines);
    } else {
        text.raw("\n");
        for line in lines {
            text.code(line);
        }
    }
}

/// Renders the next hint, given the number of hints already `taken`. Hints alternate between the lesson's paragraph and
/// the question's own hint.
pub(super) fn hint(
    text: &mut ScreenText,
    asked: &DrawnQuestion<'_>,
    paragraph: &dyn Fn(&str) -> Option<String>,
    taken: u32,
) {
    let question = asked.question();
    let Some(lesson) = paragraph(&question.anchor).filter(|_| taken.is_multiple_of(2)) else {
        text.labelled("Hint", &asked.hint());
        return;
    };
    let place = reading(question.lesson, &question.anchor);
    text.raw("\n").heading(&format!("Hint, from {place}:"));
    text.say(&lesson);
    if question.hint.is_some() && taken == 0 {
        text.raw("\nUse ? again for another hint.\n");
    }
}

/// Renders the model answer to a short-answer question, and asks the learner to assess their own answer.
pub(super) fn model(text: &mut ScreenText, interview: &str) {
    text.raw("\n")
        .labelled("A model answer", &format!("\"{interview}\""));
    text.say("Which of these points did your answer make? Your ticks decide the grade.");
}

/// Renders one key point as a checkbox, which is checked if the learner `had` the point.
pub(super) fn point(text: &mut ScreenText, place: usize, point: &str, had: bool) {
    if text.is_plain() {
        let mark = if had { "covered" } else { "missing" };
        text.say(&format!("Point {place}, marked as {mark}: {point}"));
    } else {
        let mark = if had { 'x' } else { ' ' };
        text.indented(&format!("  {place} [{mark}] "), "        ", point);
    }
}

/// Splits `text` into a first page that fits in `rows` rows and the remainder. Returns `None` if it all fits. The split
/// falls at the start of a paragraph if possible.
pub(super) fn part(text: &str, rows: usize) -> Option<(&str, &str)> {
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

/// Renders whether the answer was correct, followed by the full feedback.
pub(super) fn verdict(text: &mut ScreenText, answered: &Answered<'_>) -> Result<(), QuizError> {
    let verdict = &answered.verdict;
    let is_short = matches!(answered.asked.question().body, Body::Short { .. });
    // After self-assessment, the learner has already seen the key points and the model answer, so don't repeat them.
    let is_marked = is_short && !verdict.is_proposed;
    text.raw("\n");
    match verdict.partial.filter(|partial| partial.hit > 0) {
        _ if verdict.is_proposed => text.heading("Not graded."),
        _ if verdict.by_magnitude => text.toned(Tone::Good, "Right order of magnitude."),
        _ if verdict.right => text.toned(Tone::Good, "Right."),
        None => text.toned(Tone::Bad, "Not quite."),
        Some(partial) => {
            let (hit, of) = (partial.hit, partial.of);
            text.toned(
                Tone::Bad,
                &format!("Not quite: {hit} of {of} parts are correct."),
            )
        }
    };
    if verdict.is_proposed {
        text.say(
            "You grade a short answer yourself, in an interactive terminal or in the browser. This one doesn't \
             count as correct.",
        );
    } else {
        notes(text, verdict, is_marked);
    }
    text.raw("\n");
    if !is_marked {
        truth(text, answered)?;
    }
    text.labelled("Why", &verdict.explanation);
    misconceptions(text, &verdict.misconceptions);
    if !is_marked {
        text.labelled("In an interview", &format!("\"{}\"", verdict.interview));
    }
    text.labelled("Source", &verdict.source);
    text.labelled("Read more", &reading(verdict.lesson, &verdict.anchor));
    Ok(())
}

/// Renders the feedback on each part of an answer. With `only_missing`, skips the parts that were correct.
fn notes(text: &mut ScreenText, verdict: &AnswerVerdict, only_missing: bool) {
    if let [note] = verdict.notes.as_slice() {
        text.say(&note.text);
        return;
    }
    for note in &verdict.notes {
        let (lead, rest) = match (text.is_plain(), note.right) {
            (_, true) if only_missing => continue,
            (true, true) => ("Right about ", ""),
            (true, false) => ("Wrong about ", ""),
            (false, true) => ("  + ", "    "),
            (false, false) => ("  - ", "    "),
        };
        let about = note.about.trim_end_matches('.');
        text.indented(lead, rest, &format!("{about}: {}", note.text));
    }
}

/// Renders the correct answer. For a prediction, this includes the engine's actual output.
pub(super) fn truth(text: &mut ScreenText, answered: &Answered<'_>) -> Result<(), QuizError> {
    let Answered { asked, verdict, .. } = answered;
    if let Body::Ordering { items, .. } = &asked.question().body {
        let items: Vec<String> = items.iter().map(|item| asked.fill(item)).collect();
        text.labelled("Answer", "in this order");
        text.listed("Position", "  #. ", &items);
        return Ok(());
    }
    let printed = asked.printed()?;
    if printed.as_ref() != Some(&verdict.key) {
        text.labelled("Answer", &apart(asked, &verdict.key));
    }
    if let Some(way) = &verdict.way {
        text.labelled("Calculation", way);
    }
    if let Some(printed) = printed {
        text.labelled("The engine returned", &printed);
    }
    Ok(())
}

/// Replaces the separators in the saved text of a multiple-select or ordering answer with readable ones.
pub(super) fn apart(asked: &DrawnQuestion<'_>, words: &str) -> String {
    match asked.question().body {
        Body::Multiple(_) => words.replace(SEVERAL, "; "),
        Body::Ordering { .. } => words.replace(THEN, "; then "),
        _ => words.to_owned(),
    }
}

/// Renders each misconception, with the reason that it is tempting and its correction.
pub(super) fn misconceptions(text: &mut ScreenText, shown: &[Misconception]) {
    for misconception in shown {
        text.labelled("Misconception", &format!("\"{}\"", misconception.name));
        text.labelled("Why it's tempting", &misconception.tempting);
        text.labelled("In fact", &misconception.truth);
    }
}

/// Renders the recommended next step and its command.
pub(super) fn next(text: &mut ScreenText, next: &NextStep) {
    text.labelled("Next", &next.text).command(&next.command);
}
