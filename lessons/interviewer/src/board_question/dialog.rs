//! Decides when the interviewer asks about the board. A right answer leads to a harder question, and a wrong one to a
//! simpler one.

use kvorum::base::hash::hash64;
use kvorum_design_scenarios::internal::methods::*;

use super::BoardQuestion;
use super::answer::BoardAnswer;
use super::experiment::build_question;
use super::record::{AskedQuestion, asked_questions};
use super::subject::QuestionSubject;
use super::template::{QuestionTemplate, TEMPLATES};
use crate::phase::{Level, Phase};
use crate::probe::UNANSWERED_MAX;
use crate::session::Session;
use crate::transcript::Event;
use crate::transcript::line_role::LineRole;
use crate::transcript::record::{JournalRecord, StoredJson};

pub(crate) const QUESTIONS_PER_PHASE: usize = 3;
/// The number of questions that are asked even if the phase's time is up. Drawing often takes all of it.
const QUESTIONS_MIN: usize = 2;
/// The most templates to run in search of one question.
const TRIES_MAX: usize = 8;
/// The number of messages without a choice after which the interviewer gives the answer.
const REMINDERS_MAX: usize = 3;
/// What [`Session::step`] asks until [`Session::advance`] has run the design and found a question.
pub(crate) const PREPARING: &str = "Let me take a look at your design.";
pub(crate) const EXPLAIN_CHOICE: &str = "Why? Talk me through it, and then I'll run it.";
pub(crate) const EXPLAIN_DECISION: &str = "Why? Tell me where the other options go wrong.";

type QuestionBuilder<'a> =
    &'a mut dyn FnMut(&QuestionSubject, &QuestionTemplate, usize) -> Option<BoardQuestion>;

/// What the interviewer is waiting for.
pub(crate) enum BoardTurn {
    Choice(BoardQuestion),
    Explanation(BoardQuestion),
}

impl Session {
    /// Returns this phase's questions since the latest twist.
    fn board_questions_in_phase(&self) -> Vec<AskedQuestion> {
        let mut asked = asked_questions(&self.transcript);
        asked.retain(|it| {
            Some(it.phase) == self.transcript.phase() && it.entry >= self.round_start()
        });
        asked
    }

    pub(crate) fn board_turn(&self) -> Option<BoardTurn> {
        let open = self.unanswered_question()?;
        let last = self.board_questions_in_phase().pop()?;
        match last.answer {
            None if open.starts_with(&last.question.question) => {
                Some(BoardTurn::Choice(last.question))
            }
            Some(_) if [EXPLAIN_CHOICE, EXPLAIN_DECISION].contains(&open) => {
                Some(BoardTurn::Explanation(last.question))
            }
            _ => None,
        }
    }

    pub(crate) fn is_board_question_due(&self, phase: Phase, has_time: bool) -> bool {
        if phase == Phase::Failures {
            return self.rules().asks_about_savings
                && !self.current_round_entries().iter().any(|it| {
                    matches!(
                        it.event.record(),
                        JournalRecord::BoardQuestion(_) | JournalRecord::NoBoardQuestion
                    )
                })
                && self.has_met_twist();
        }
        let is_possible = self.rules().asks_about_board
            && TEMPLATES
                .question
                .iter()
                .any(|it| Phase::for_dimension(&it.dimension) == phase)
            && self.transcript.design().is_some()
            && self.phase_has_event(|it| matches!(it, Event::Said { .. }));
        if !is_possible {
            return false;
        }
        let all = asked_questions(&self.transcript);
        let count = all.iter().filter(|it| it.phase == phase).count();
        // Someone who keeps skipping gets one question in each later phase.
        let skipped = all.iter().rev().take_while(|it| !it.is_answered()).count();
        // The puzzles take the place of one question.
        count
            < if has_time && self.suited_puzzles(phase).is_empty() {
                QUESTIONS_PER_PHASE
            } else {
                QUESTIONS_MIN
            }
            && (count == 0 || skipped < UNANSWERED_MAX)
            && !self.phase_has_event(|it| matches!(it.record(), JournalRecord::NoBoardQuestion))
    }

    /// Runs the design to find the next question, and asks it.
    pub(crate) fn ask_about_board(&mut self, now_ms: i64) {
        self.ask_board_question(now_ms, &mut build_question);
    }

    pub(super) fn ask_board_question(&mut self, now_ms: i64, build: QuestionBuilder<'_>) {
        let decision = self
            .transcript
            .phase()
            .and_then(|it| self.due_decision(it, self.left_ms(now_ms) > 0));
        let question = decision
            .map(|it| it.to_question(self.begun_ms()))
            .or_else(|| self.find_board_question(build));
        let stored = question.as_ref().map(StoredJson::new);
        let record = stored.map_or(JournalRecord::NoBoardQuestion, JournalRecord::BoardQuestion);
        self.record_event(now_ms, record.encode());
        if let Some(question) = question {
            self.ask(now_ms, question.full_text());
        }
    }

    fn find_board_question(&self, build: QuestionBuilder<'_>) -> Option<BoardQuestion> {
        if self.transcript.phase() == Some(Phase::Failures) && self.twist_took_decision() {
            return None;
        }
        let (subject, asked) = (QuestionSubject::new(self)?, self.board_questions_in_phase());
        let wanted = match asked.last() {
            Some(last) if last.is_right() => last.question.difficulty.saturating_add(1),
            Some(last) => last.question.difficulty.saturating_sub(1),
            None if self.level == Level::Junior => 1,
            None => 2,
        };
        let is_open = |it: &&QuestionTemplate| {
            Some(Phase::for_dimension(&it.dimension)) == self.transcript.phase()
                && asked
                    .iter()
                    .all(|old| old.question.is_decision() || !it.opens && old.question.id != it.id)
                && (!it.internals || self.scenario.designs_store())
        };
        // The start time varies the questions from one interview to the next.
        let shuffled = |id: &str| hash64(format!("{id} {}", self.begun_ms()).as_bytes());
        let mut templates = Vec::from_iter(TEMPLATES.question.iter().filter(is_open));
        templates.sort_by_key(|it| {
            (
                self.recency(&it.id),
                !it.opens,
                it.difficulty.abs_diff(wanted),
                shuffled(&it.id),
            )
        });
        let mut boxes = subject.used_boxes();
        boxes.sort_by_key(|&it| shuffled(&subject.graph.boxes[it].id));
        let targets = templates.into_iter().filter_map(|it| {
            Some((
                it,
                *boxes
                    .iter()
                    .find(|&&index| subject.matches(index, &it.when))?,
            ))
        });
        targets.take(TRIES_MAX).find_map(|(template, index)| {
            build(&subject, template, index).filter(|it| !it.repeats_answer_of(&asked))
        })
    }

    /// Handles a message that answers or explains the open board question. Returns false for any other message.
    pub(crate) fn respond_at_board(&mut self, now_ms: i64, text: &str) -> bool {
        let Some(turn) = self.board_turn() else {
            return false;
        };
        let answer = match &turn {
            BoardTurn::Choice(question) => question.read_answer(text),
            BoardTurn::Explanation(_) => None,
        };
        if answer.is_none() && self.prepare_response(text).waits {
            return false;
        }
        let text = text.to_owned();
        if let (BoardTurn::Choice(question), None) = (&turn, answer) {
            let opening = match question.guess_choice(&text) {
                Some(at) => format!(
                    "Do you mean {}, \"{}\"?",
                    char::from(b'A' + at as u8),
                    question.options[at].text
                ),
                None => "Go on, and choose one of the options when you're ready.".to_owned(),
            };
            let say = format!("{opening} {}", question.how_to_answer());
            let has_given_up = text.is_empty()
                || self.is_conversational_remark(&text)
                || self.repeats_last_message(&text)
                || self
                    .replies_since_question()
                    .filter(|it| it.ends_with(question.how_to_answer()))
                    .count()
                    >= REMINDERS_MAX;
            if !has_given_up {
                self.record_event(now_ms, Event::Inquired { text });
                self.tell(now_ms, say);
                return true;
            }
        }
        self.record_event(now_ms, Event::Said { text });
        if let Some((answer, has_reason)) = answer {
            self.record_event(now_ms, JournalRecord::BoardAnswer(answer).encode());
            if !has_reason {
                let say = match &turn {
                    BoardTurn::Choice(it) if it.is_decision() => EXPLAIN_DECISION,
                    _ => EXPLAIN_CHOICE,
                };
                self.ask(now_ms, say);
                return true;
            }
        }
        self.give_board_result(now_ms);
        true
    }

    /// Gives the result of the latest question, unless that has been done.
    pub(crate) fn give_board_result(&mut self, now_ms: i64) {
        let Some(last) = self
            .board_questions_in_phase()
            .pop()
            .filter(|it| it.result_entry.is_none())
        else {
            return;
        };
        if last.answer.is_none() {
            self.record_event(
                now_ms,
                JournalRecord::BoardAnswer(BoardAnswer::default()).encode(),
            );
        }
        let result = last
            .question
            .describe_result(last.answer.unwrap_or_default());
        let opening = if last.question.is_decision() {
            ""
        } else {
            "I ran it. "
        };
        let mut say = format!("{opening}{result} {}", last.question.why);
        if let Some(cause) = last.mistake_cause() {
            say += &format!("\n{}", cause.explain("that"));
        } else if !last.is_right() {
            say += &format!("\n{}", last.question.hint);
        }
        self.tell_with_role(now_ms, LineRole::BoardResult, say);
    }
}
