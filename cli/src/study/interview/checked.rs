//! The answers that the interview checks: the numbers of the capacity estimate, and predictions about the design.

use std::collections::BTreeMap;

use anstyle::Style;
use kvorum_course::interview::cost::estimate_questions;
use kvorum_course::interview::estimates::{self, CheckedEstimate};
use kvorum_course::interview::measure;
use kvorum_course::interview::phase::Phase;
use kvorum_quiz::Ending;

use super::dialog::{CandidateInput, InterviewDialog};
use crate::console::terminal::{ASIDE, TITLE};
use crate::exit::Stop;

/// Returns whether a line is the candidate's reasoning, and not a mistyped number.
fn is_sentence(line: &str) -> bool {
    let words = line.split_whitespace();
    words.filter(|it| !it.contains(char::is_numeric)).count() > 1
}

impl InterviewDialog<'_> {
    /// Asks for the numbers of the capacity estimate, one line each.
    pub(super) fn ask_for_estimate(&mut self) -> Result<Option<Ending>, Stop> {
        for given in estimates::describe_assumed_load(self.session.scenario) {
            self.print_with_hanging_indent("  - ", Style::new(), &given)?;
        }
        self.print_styled(
            ASIDE,
            "Type each number on one line, or press Enter to skip it. A range is fine.",
        )?;
        let (mut typed, mut has_just_spoken) = (BTreeMap::new(), false);
        'questions: for question in estimate_questions(self.session.scenario) {
            self.write("\n")?;
            self.print_styled(TITLE, &question.label)?;
            self.print_styled(ASIDE, &question.hint)?;
            loop {
                let input = self.read_input("Your estimate")?;
                let follows_words = std::mem::take(&mut has_just_spoken);
                match input {
                    // Piped input ends a spoken answer with an empty line.
                    CandidateInput::Text(line)
                        if line.is_empty() && follows_words && !self.terminal.is_typed_into() => {}
                    CandidateInput::Stopped(ending) => return Ok(Some(ending)),
                    CandidateInput::Exhausted => return Ok(Some(Ending::Stopped)),
                    CandidateInput::Quit => return self.end_interview(),
                    CandidateInput::Next => break 'questions,
                    CandidateInput::Text(line) => match estimates::read(&question, &line) {
                        Ok(_) => {
                            typed.insert(question.id.clone(), line);
                            break;
                        }
                        Err(_)
                            if line.ends_with('?') && !line.starts_with(char::is_numeric)
                                || self.session.is_conversational_remark(&line) =>
                        {
                            self.submit_clarification(&line)?
                        }
                        Err(_) if is_sentence(&line) && self.awaits_reasoning() => {
                            has_just_spoken = true;
                            self.talk_while_drawing(&line)?;
                            if !self.session.wants_estimates() {
                                return Ok(None);
                            }
                        }
                        Err(problem) => self.print_wrapped(&problem)?,
                    },
                }
            }
        }
        self.apply_action(|session, now_ms| session.estimate(now_ms, &typed))
            .map(|()| None)
    }

    /// Returns whether the estimation has just begun. The candidate can then explain once, and a second answer would skip the numbers.
    fn awaits_reasoning(&self) -> bool {
        let transcript = &self.session.transcript;
        transcript.phase() == Some(Phase::Estimation)
            && transcript
                .answers()
                .iter()
                .all(|it| it.phase != Phase::Estimation)
    }

    pub(super) fn print_estimates(&mut self, estimates: &[CheckedEstimate]) -> Result<(), Stop> {
        self.write("\n")?;
        self.print_styled(TITLE, "Your estimates")?;
        for one in estimates {
            self.print_graded_line(one.value.map(|_| one.right), &one.sentence())?;
            if !one.right {
                self.print_with_hanging_indent("         ", ASIDE, &one.working)?;
            }
        }
        Ok(())
    }

    pub(super) fn print_predictions(&mut self) -> Result<(), Stop> {
        let session = self.session.clone();
        let all = measure::made_predictions(&session);
        self.print_interviewer_line(&measure::respond_to_predictions(&all))?;
        for one in all {
            self.print_graded_line(one.given.map(|_| one.right), &one.sentence())?;
            if !one.right {
                self.print_with_hanging_indent("         ", ASIDE, &one.posed.why)?;
            }
        }
        Ok(())
    }

    /// Asks what the design will do under a few faults, before its first run.
    pub(super) fn ask_for_predictions(&mut self) -> Result<Option<Ending>, Stop> {
        let open = self.session.open_predictions();
        if open.is_empty() {
            return Ok(None);
        }
        self.print_interviewer_line("Before I run your design, tell me what you expect it to do.")?;
        self.print_styled(
            ASIDE,
            "Type the number of your prediction, or press Enter to skip it.",
        )?;
        let mut given = BTreeMap::new();
        'questions: for prediction in open {
            self.write("\n")?;
            self.print_wrapped(&prediction.question)?;
            for (number, option) in (1..).zip(&prediction.options) {
                self.print_with_hanging_indent(&format!("  {number}  "), Style::new(), option)?;
            }
            let options = prediction.options.len();
            loop {
                match self.read_input("Your prediction")? {
                    CandidateInput::Stopped(ending) => return Ok(Some(ending)),
                    CandidateInput::Quit => return self.end_interview(),
                    // Piped input that ends here still gets the results of the run.
                    CandidateInput::Next | CandidateInput::Exhausted => break 'questions,
                    CandidateInput::Text(line) if line.is_empty() => break,
                    CandidateInput::Text(line) => match line.parse::<usize>() {
                        Ok(number) if (1..=options).contains(&number) => {
                            given.insert(prediction.id.clone(), number - 1);
                            break;
                        }
                        _ => self.print_wrapped(&format!(
                            "Type a number from 1 to {options}, or press Enter to skip."
                        ))?,
                    },
                }
            }
        }
        self.apply_action(|session, now_ms| session.predict(now_ms, given))
            .map(|()| None)
    }
}
