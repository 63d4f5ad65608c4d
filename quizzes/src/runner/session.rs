//! The parts of a quiz session that all modes share: asking a question, reading the answer, hints, self-assessment,
//! pauses and scoring.

use std::collections::BTreeMap;

use uuid::Uuid;

use super::page::{self, Heading};
use super::{Ending, LessonResult, Line, Mode, SessionOptions, Summary, Terminal, diagram};
use crate::answer::{AnswerInput, is_dont_know};
use crate::bank::{Body, Question, is_picture_row, is_step};
use crate::clock::Clock;
use crate::drawn::DrawnQuestion;
use crate::error::QuizError;
use crate::grade::AnswerVerdict;
use crate::keep::{
    Circumstances, grade_and_save_answer, regrade_as_correct, save_and_explain_dont_know,
    save_self_assessment,
};
use crate::progress::NextStep;
use crate::record::{Record, RecordError};
use crate::screen_text::ScreenText;

/// With piped input, a question is skipped after this many lines without a valid answer, so that a session with the
/// wrong input still terminates.
const TRIES_MAX: u32 = 5;
/// The short way to type "I don't know".
const DONT_KNOW_KEY: &str = "n";

/// The reason that a quiz session ends before its last question.
#[derive(Debug)]
pub(super) enum Interruption {
    /// The learner stopped, or the input ended.
    Learner(Ending),
    Error(QuizError),
}

impl From<QuizError> for Interruption {
    fn from(error: QuizError) -> Self {
        Self::Error(error)
    }
}

impl From<RecordError> for Interruption {
    fn from(error: RecordError) -> Self {
        Self::Error(error.into())
    }
}

/// Converts the result of asking questions into an `Ending`. Only real errors remain errors.
pub(super) fn to_ending(part: Result<(), Interruption>) -> Result<Ending, QuizError> {
    match part {
        Ok(()) => Ok(Ending::Done),
        Err(Interruption::Learner(ending)) => Ok(ending),
        Err(Interruption::Error(error)) => Err(error),
    }
}

/// A callback that renders the next hint, given the number of hints already shown.
pub(super) type HintRenderer<'h> = dyn Fn(&mut ScreenText, u32) + 'h;

/// Describes how to prompt for and parse one answer.
pub(super) struct AnswerRequest<'r, T> {
    /// A description of the expected answer format, as a phrase that can follow the word "type".
    pub accepts: String,
    pub parse: &'r dyn Fn(&str) -> Result<T, String>,
    /// Renders a hint, or is `None` if hints aren't allowed.
    pub hint: Option<&'r HintRenderer<'r>>,
}

/// An answered question with its verdict.
pub(super) struct AnsweredQuestion<'a> {
    pub asked: DrawnQuestion<'a>,
    /// The id of the saved attempt in the progress database.
    pub attempt: i64,
    pub verdict: AnswerVerdict,
    pub hints: u32,
}

impl AnsweredQuestion<'_> {
    /// Returns whether the answer was graded as wrong. An ungraded short answer is neither right nor missed.
    pub(super) fn is_missed(&self) -> bool {
        !self.verdict.right && !self.verdict.is_proposed
    }
}

/// The state of a running quiz session.
pub(super) struct QuizSession<'s> {
    pub terminal: &'s mut dyn Terminal,
    pub clock: &'s dyn Clock,
    pub record: &'s Record,
    pub options: &'s SessionOptions<'s>,
    /// The number of times that each question has been asked in this session.
    times: BTreeMap<Uuid, u64>,
    /// The script of the prediction question that was just answered. Pressing `s` shows its run.
    predicted: Option<String>,
    /// Whether the questions are steps of a unit, where `b` otherwise means back.
    pub is_in_unit: bool,
}

impl<'s> QuizSession<'s> {
    pub(super) fn new(
        terminal: &'s mut dyn Terminal,
        clock: &'s dyn Clock,
        record: &'s Record,
        options: &'s SessionOptions<'s>,
    ) -> Self {
        Self {
            terminal,
            clock,
            record,
            options,
            times: BTreeMap::new(),
            predicted: None,
            is_in_unit: false,
        }
    }

    /// Returns an empty output buffer for the terminal's current width, which changes if the window is resized.
    pub(super) fn new_screen_text(&self) -> ScreenText {
        let columns = self.terminal.columns().unwrap_or(self.options.width);
        self.options.new_screen_text(columns)
    }

    pub(super) fn write(&mut self, text: ScreenText) -> Result<(), QuizError> {
        self.write_str(&text.into_text())
    }

    fn write_str(&mut self, text: &str) -> Result<(), QuizError> {
        Ok(self.terminal.write(text)?)
    }

    pub(super) fn print_wrapped(&mut self, words: &str) -> Result<(), QuizError> {
        let mut text = self.new_screen_text();
        text.push_paragraphs(words);
        self.write(text)
    }

    /// Returns the timestamp and elapsed time for an answer given now to a question shown at `begin_ms`.
    pub(super) fn answer_timing_since(&self, begin_ms: i64) -> Circumstances {
        let at_ms = self.clock.now_ms();
        Circumstances {
            at_ms,
            elapsed_ms: u64::try_from(at_ms - begin_ms).unwrap_or(0),
            ..Circumstances::default()
        }
    }

    /// Generates this session's variant of `question`. Asking the question again produces a different variant.
    pub(super) fn generate_variant<'a>(&mut self, question: &'a Question) -> DrawnQuestion<'a> {
        let times = self.times.entry(question.id).or_insert(0);
        *times += 1;
        DrawnQuestion::in_session(question, self.options.seed, *times - 1)
    }

    /// Asks a question and saves the answer, without showing any feedback. Returns `None` if the question was skipped
    /// after too much invalid input.
    pub(super) fn ask_question<'a>(
        &mut self,
        question: &'a Question,
        heading: &Heading<'_>,
        has_hints: bool,
    ) -> Result<Option<AnsweredQuestion<'a>>, Interruption> {
        let asked = self.generate_variant(question);
        let mut text = self.new_screen_text();
        page::render_question(&mut text, &asked, heading);
        self.write(text)?;
        let shown_ms = self.clock.now_ms();
        let paragraph = self.options.paragraph;
        let hint = |text: &mut ScreenText, taken| page::render_hint(text, &asked, paragraph, taken);
        let (is_typed, is_in_unit) = (self.terminal.is_typed_into(), self.is_in_unit);
        let request = AnswerRequest {
            accepts: asked.expected_format(),
            parse: &|line: &str| match is_dont_know(line)
                || line.eq_ignore_ascii_case(DONT_KNOW_KEY)
            {
                true => Ok(None),
                false => {
                    // A program that pipes its answers always means the position.
                    if is_typed {
                        asked.reject_ambiguous_position(line)?;
                    }
                    let input = asked.parse(line)?;
                    if is_in_unit
                        && line.eq_ignore_ascii_case("b")
                        && matches!(input, AnswerInput::Choice(_))
                    {
                        return Err(
                            "b can't go back from a question. Did you mean option 2? Then type 2"
                                .to_owned(),
                        );
                    }
                    Ok(Some(input))
                }
            },
            hint: has_hints.then_some(&hint as &HintRenderer<'_>),
        };
        let Some((input, hints)) = self.read_valid_answer(&request)? else {
            return Ok(None);
        };
        let circumstances = Circumstances {
            hints,
            exam: self.options.mode == Mode::Exam,
            ..self.answer_timing_since(shown_ms)
        };
        let recorded = match input {
            Some(input) => grade_and_save_answer(self.record, &asked, &input, &circumstances)?,
            None => save_and_explain_dont_know(self.record, &asked, &circumstances)?,
        };
        Ok(Some(AnsweredQuestion {
            asked,
            attempt: recorded.attempt,
            verdict: recorded.verdict,
            hints,
        }))
    }

    /// Shows the verdict, after the self-assessment of a short answer. Pressing `s` then shows a prediction's run.
    pub(super) fn show_feedback(
        &mut self,
        answered: &mut AnsweredQuestion<'_>,
    ) -> Result<(), Interruption> {
        self.ask_self_assessment(answered)?;
        let mut verdict = self.new_screen_text();
        page::render_verdict(&mut verdict, answered)?;
        self.print_paged(verdict)?;
        self.predicted = answered.asked.script();
        Ok(())
    }

    /// Prompts until the learner gives a valid answer, and returns it with the number of hints used. With piped input,
    /// returns `None` after `TRIES_MAX` lines.
    pub(super) fn read_valid_answer<T>(
        &mut self,
        request: &AnswerRequest<'_, T>,
    ) -> Result<Option<(T, u32)>, Interruption> {
        let (mut hints, mut tries) = (0, 0);
        loop {
            let mut text = self.new_screen_text();
            page::render_prompt(&mut text, request);
            self.write(text)?;
            let line = self.read_input()?.unwrap_or_default();
            let mut trouble = None;
            match (line.trim(), request.hint) {
                // If an interactive user just presses Enter, repeat the prompt without an error message.
                ("", _) if self.terminal.is_typed_into() => continue,
                ("?", Some(hint)) => {
                    let mut text = self.new_screen_text();
                    hint(&mut text, hints);
                    self.write(text)?;
                    hints += 1;
                }
                ("s" | "S", _) if self.predicted.is_some() => self.print_run_diagram()?,
                (line, _) => match (request.parse)(line) {
                    Ok(input) => return Ok(Some((input, hints))),
                    Err(what) => trouble = Some(page::invalid_input_message(request, &what)),
                },
            }
            tries += 1;
            if tries == TRIES_MAX && !self.terminal.is_typed_into() {
                self.print_wrapped("No valid answer was given, so this question was skipped.")?;
                return Ok(None);
            }
            if let Some(trouble) = trouble {
                self.print_wrapped(&trouble)?;
            }
        }
    }

    /// Prints `text`, pausing after each screen if the terminal is interactive.
    pub(super) fn print_paged(&mut self, text: ScreenText) -> Result<(), Interruption> {
        let text = text.into_text();
        let rows = self.terminal.rows().filter(|_| self.terminal.has_keys());
        let mut rest = text.as_str();
        while let Some((part, later)) = rows.and_then(|rows| page::split_off_first_page(rest, rows))
        {
            self.write_str(part)?;
            self.discard_type_ahead()?;
            self.write_str("Press Enter for more. ")?;
            self.read_input()?;
            rest = later;
        }
        Ok(self.write_str(rest)?)
    }

    /// Waits for an interactive learner to read the feedback. They can also regrade the answer or view a prediction's
    /// run.
    pub(super) fn pause_after_feedback(
        &mut self,
        is_last: bool,
        answered: &mut AnsweredQuestion<'_>,
    ) -> Result<(), Interruption> {
        if !self.terminal.is_typed_into() {
            return Ok(());
        }
        self.discard_type_ahead()?;
        // A short answer can't be regraded here, because the learner has already assessed it.
        let is_short = matches!(answered.asked.question().body, Body::Short { .. });
        loop {
            let can_correct = !answered.verdict.right && !is_short;
            self.prompt_to_continue(is_last, can_correct)?;
            let Some(line) = self.read_input()? else {
                continue;
            };
            match line.trim() {
                "" => return Ok(()),
                "s" | "S" if self.predicted.is_some() => self.print_run_diagram()?,
                "m" | "M" => {
                    let mut more = self.new_screen_text();
                    page::render_more_feedback(&mut more, answered);
                    self.print_paged(more)?;
                }
                "i" | "I" if can_correct => {
                    regrade_as_correct(self.record, answered.attempt)?;
                    answered.verdict.right = true;
                    self.print_wrapped(
                        "Your answer now counts as correct. Both scores are saved.",
                    )?;
                }
                _ => {}
            }
        }
    }

    /// Prints the keys that are available after an answer.
    fn prompt_to_continue(&mut self, is_last: bool, can_correct: bool) -> Result<(), QuizError> {
        let mut others = vec!["m for more"];
        if can_correct {
            others.push("i if you had that");
        }
        if self.predicted.is_some() {
            others.push(match self.options.plain {
                true => "s for the run in words",
                false => "s for the diagram",
            });
        }
        if !is_last {
            others.push("q to stop");
        }
        let (verb, others) = (
            if is_last { "finish" } else { "continue" },
            others.join(", "),
        );
        let mut text = self.new_screen_text();
        text.push_prompt(&format!("\nPress Enter to {verb}, or type {others}."));
        self.write(text)
    }

    /// Lets the learner self-assess a short answer by ticking the key points that it made, and saves the grade.
    /// With piped input, the answer stays ungraded.
    pub(super) fn ask_self_assessment(
        &mut self,
        answered: &mut AnsweredQuestion<'_>,
    ) -> Result<(), Interruption> {
        if !answered.verdict.is_proposed || !self.terminal.is_typed_into() {
            return Ok(());
        }
        let notes = answered.verdict.notes.clone();
        let mut had = vec![false; notes.len()];
        let mut text = self.new_screen_text();
        page::render_model_answer(&mut text, &answered.verdict.interview);
        for (place, note) in (1..).zip(&notes) {
            page::render_key_point(&mut text, place, &note.about, note.right);
        }
        self.write(text)?;
        self.discard_type_ahead()?;
        loop {
            let mut text = self.new_screen_text();
            text.push_prompt(
                "Type the numbers of the points to toggle, or just press Enter to confirm.",
            );
            self.write(text)?;
            let Some(line) = self.read_input()? else {
                continue;
            };
            let words = line.split(|c: char| !c.is_alphanumeric());
            let places = words.filter(|word| !word.is_empty()).map(|word| {
                let place = word.parse().ok();
                place.filter(|place| (1..=notes.len()).contains(place))
            });
            match places.collect::<Option<Vec<usize>>>() {
                Some(places) if places.is_empty() => break,
                Some(places) => {
                    let mut text = self.new_screen_text();
                    for place in places {
                        had[place - 1] = !had[place - 1];
                        page::render_key_point(
                            &mut text,
                            place,
                            &notes[place - 1].about,
                            had[place - 1],
                        );
                    }
                    self.write(text)?;
                }
                None => {}
            }
        }
        let places: Vec<usize> = (1..=had.len()).filter(|place| had[place - 1]).collect();
        answered.verdict =
            save_self_assessment(self.record, &answered.asked, answered.attempt, &places)?;
        Ok(())
    }

    /// Discards type-ahead, so that earlier key presses aren't taken as a response to the text just shown.
    pub(super) fn discard_type_ahead(&mut self) -> Result<(), QuizError> {
        Ok(self.terminal.forget_typed()?)
    }

    /// Reads a line. Returns `None` if it is too long. `q` and the end of the input stop the session.
    ///
    /// Even a one-letter reply waits for Enter. Otherwise, an Enter typed out of habit would answer the next prompt.
    pub(super) fn read_input(&mut self) -> Result<Option<String>, Interruption> {
        Self::input_to_text(self.terminal.read_line().map_err(QuizError::from)?)
    }

    /// Converts terminal input to text, or to `None` if the line was too long. `q`, Ctrl-C and the end of the input
    /// become an `Interruption`.
    pub(super) fn input_to_text(input: Line) -> Result<Option<String>, Interruption> {
        match input {
            Line::End => Err(Interruption::Learner(Ending::Stopped)),
            Line::Interrupted => Err(Interruption::Learner(Ending::Interrupted)),
            Line::Text(line) if line.trim().eq_ignore_ascii_case("q") => {
                Err(Interruption::Learner(Ending::Stopped))
            }
            Line::Text(line) => Ok(Some(line)),
            Line::TooLong => Ok(None),
        }
    }

    fn print_run_diagram(&mut self) -> Result<(), QuizError> {
        let mut text = self.new_screen_text();
        diagram::run_script_and_draw_diagram(
            &mut text,
            self.predicted.as_deref().unwrap_or_default(),
        );
        self.write(text)
    }
}

/// Tallies a session's answers by lesson, and collects the missed questions.
#[derive(Default)]
pub(super) struct ScoreSheet {
    lessons: BTreeMap<u8, LessonResult>,
    missed: Vec<String>,
}

impl ScoreSheet {
    pub(super) fn count_answer(&mut self, answered: &AnsweredQuestion<'_>) {
        let (asked, right) = (&answered.asked, answered.verdict.right);
        let lesson = asked.question().lesson;
        let result = self.lessons.entry(lesson).or_insert(LessonResult {
            lesson,
            answered: 0,
            right: 0,
        });
        result.answered += 1;
        result.right += usize::from(right);
        if answered.is_missed() {
            // The summary names a question by its sentences, without its picture and steps.
            let stem = asked.stem();
            let sentences = stem
                .lines()
                .filter(|it| !is_step(it) && !is_picture_row(it));
            self.missed.push(Vec::from_iter(sentences).join(" "));
        }
    }

    pub(super) fn into_summary(self, chosen: usize, ending: Ending, next: NextStep) -> Summary {
        let lessons: Vec<LessonResult> = self.lessons.into_values().collect();
        Summary {
            chosen,
            answered: lessons.iter().map(|lesson| lesson.answered).sum(),
            right: lessons.iter().map(|lesson| lesson.right).sum(),
            missed: self.missed,
            lessons,
            ending,
            next,
        }
    }
}
