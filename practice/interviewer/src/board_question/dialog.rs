//! Asks a question about the board, reads the choice, and gives the result.

use super::BoardQuestion;
use super::answer::BoardAnswer;
use super::record::{AskedQuestion, asked_questions};
use crate::session::Session;
use crate::transcript::Event;
use crate::transcript::line_role::LineRole;

/// The number of messages without a choice after which the interviewer gives the answer.
const REMINDERS_MAX: usize = 3;
/// What [`Session::step`] asks until [`Session::advance`] has run the design and found a question.
pub(crate) const PREPARING: &str = "Let me take a look at your design.";
/// Earlier releases asked one of these two questions after a choice.
pub(crate) const EXPLAIN_CHOICE: &str = "Why? Talk me through it, and then I'll run it.";
pub(crate) const EXPLAIN_DECISION: &str = "Why? Tell me where the other options go wrong.";

impl Session {
    /// Returns this phase's questions since the latest twist.
    fn board_questions_in_phase(&self) -> Vec<AskedQuestion> {
        let mut asked = asked_questions(&self.transcript);
        asked.retain(|it| {
            Some(it.phase) == self.transcript.phase() && it.entry >= self.round_start()
        });
        asked
    }

    /// Returns the question that waits for the candidate's choice.
    pub(crate) fn open_board_question(&self) -> Option<BoardQuestion> {
        let open = self.unanswered_question()?;
        let last = self.board_questions_in_phase().pop()?;
        (last.answer.is_none() && open.starts_with(&last.question.question))
            .then_some(last.question)
    }

    pub(crate) fn ask_board_question(&mut self, now_ms: i64, question: &BoardQuestion) {
        let event = Event::BoardQuestion {
            question: Box::new(question.clone()),
        };
        self.record_event(now_ms, event);
        self.ask(now_ms, question.full_text());
    }

    /// Handles a message that answers the open board question. Returns false for any other message.
    pub(crate) fn respond_at_board(&mut self, now_ms: i64, text: &str) -> bool {
        let Some(question) = self.open_board_question() else {
            return false;
        };
        let answer = question.read_answer(text);
        if answer.is_none() && self.prepare_response(text).waits {
            return false;
        }
        let text = text.to_owned();
        if answer.is_none() {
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
        if let Some(answer) = answer {
            self.record_event(now_ms, Event::BoardAnswered { answer });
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
                Event::BoardAnswered {
                    answer: BoardAnswer::default(),
                },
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
