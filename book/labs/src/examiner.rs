//! Grades and records the answers submitted from a page. Grading happens here and not in JavaScript, so that the
//! terminal and the book agree.

use std::collections::BTreeMap;

use kvorum_page_calls::dispatch_call;
use kvorum_quiz::bank::PollSide;
use kvorum_quiz::{
    AnswerStore, AnswerVerdict, Bank, Circumstances, DrawnQuestion, LabLine, Misconception,
    PollRound, QuizError, RecalledAnswer, RecordedVerdict, STAFF_CHAPTER, TOLERANCE,
    prediction_matches,
};
use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::guesses::WrongGuess;
use crate::{Declined, malformed_error, unknown_call_error};

/// The seed for the parameters and option order of a page's questions. It is fixed so that a page always asks the same
/// questions.
pub const PAGE_SEED: u64 = 0;

/// The cap on the recorded answer time, in milliseconds (one day), because a page may be left open.
const ELAPSED_MS_MAX: u64 = 86_400_000;

/// The cap on the reported number of hints. It exceeds the number that any question has.
const HINTS_MAX: u32 = 100;

/// The placeholder lesson number for predictions on pages that don't belong to a lesson.
const BESIDE_LESSONS: u8 = 99;

/// A line of a lab script whose output the reader is asked to predict.
#[derive(Clone, Debug, Deserialize, Serialize)]
pub struct AskedLine {
    /// The lab's path.
    pub lab: String,
    /// The line's label.
    pub step: String,
    /// The line's actual output.
    pub printed: String,
    /// Common wrong predictions for this line.
    pub wrong: Vec<WrongGuess>,
}

impl AskedLine {
    fn to_lab_line(&self) -> LabLine<'_> {
        let number = self.lab.get(..2).and_then(|number| number.parse().ok());
        let lesson = number.filter(|number| (1..=STAFF_CHAPTER).contains(number));
        LabLine {
            lesson: lesson.unwrap_or(BESIDE_LESSONS),
            lab: &self.lab,
            step: &self.step,
            printed: &self.printed,
        }
    }

    fn find_wrong_guess(&self, prediction: &str) -> Option<&WrongGuess> {
        self.wrong
            .iter()
            .find(|wrong| prediction_matches(&wrong.answer, prediction))
    }
}

#[derive(Deserialize)]
struct PageAnswerRequest {
    id: String,
    answer: String,
    #[serde(default)]
    hints: u32,
    #[serde(default)]
    elapsed_ms: u64,
}

/// Without `id` and `had`, the answer counts as correct.
#[derive(Deserialize)]
struct PageMarkRequest {
    attempt: i64,
    id: Option<String>,
    /// The 1-based numbers of the key points that the answer had.
    had: Option<Vec<usize>>,
}

#[derive(Deserialize)]
struct VoteRequest {
    lesson: u8,
    vote: PollRound,
    /// 1 or 2.
    side: usize,
    #[serde(default)]
    elapsed_ms: u64,
}

#[derive(Deserialize)]
struct PredictRequest {
    lab: String,
    step: String,
    prediction: String,
    #[serde(default)]
    elapsed_ms: u64,
}

#[derive(Serialize)]
struct VoteReply {
    chosen: String,
    /// The reader's opening vote, if this is the closing one.
    opening: Option<PollSide>,
}

#[derive(Serialize)]
struct GradedPrediction<'a> {
    prediction: String,
    right: bool,
    attempt: i64,
    printed: &'a str,
    /// How far off a number may be, if the output has one.
    tolerance: Option<&'a str>,
    feedback: Option<&'a str>,
    misconception: Option<&'a Misconception>,
}

#[derive(Deserialize)]
struct RecallRequest {
    labs: Vec<String>,
    questions: Option<Vec<String>>,
}

#[derive(Serialize)]
struct RecallReply<'a> {
    /// The saved answers by ID, if the request lists `questions`.
    #[serde(skip_serializing_if = "Option::is_none")]
    questions: Option<BTreeMap<String, RecalledAnswer>>,
    #[serde(flatten)]
    labs: BTreeMap<String, GradedPrediction<'a>>,
}

/// Grades answers against the question bank, and predictions against the labs' actual output.
#[derive(Debug)]
pub struct Examiner {
    bank: Bank,
    asked: Vec<AskedLine>,
}

impl Examiner {
    /// Creates an examiner for the given question bank and lab lines.
    #[must_use]
    pub fn new(bank: Bank, asked: Vec<AskedLine>) -> Self {
        Self { bank, asked }
    }

    /// Handles an API call. Any attempt is stored in `answers` before the response is returned.
    ///
    /// # Errors
    /// Returns [`Declined`] if the request is invalid or the attempt can't be stored.
    pub fn handle_call(
        &self,
        call: &str,
        sent: &Value,
        answers: &dyn AnswerStore,
        at_ms: i64,
    ) -> Result<Value, Declined> {
        dispatch_call!(Answers, call, sent, (self, answers, at_ms), malformed_error)
            .ok_or_else(|| unknown_call_error(call))
    }

    /// Records a poll vote. The response to a closing vote includes the reader's opening vote, for comparison.
    fn record_vote(
        &self,
        answers: &dyn AnswerStore,
        at_ms: i64,
        request: &VoteRequest,
    ) -> Result<VoteReply, Declined> {
        let (lesson, when, side) = (request.lesson, request.vote, request.side);
        let poll = self.bank.poll(lesson);
        let poll = poll.ok_or_else(|| not_found_error(format!("lesson {lesson} has no poll")))?;
        if !(1..=2).contains(&side) {
            return Err(Declined::impossible("side must be 1 or 2"));
        }
        let how = clamped_circumstances(at_ms, request.elapsed_ms, 0);
        let chosen = kvorum_quiz::vote(answers, poll, when, side - 1, &how)?;
        let opening = kvorum_quiz::latest_vote(answers, poll, PollRound::Opening)?;
        Ok(VoteReply {
            chosen: chosen.text,
            opening: opening.filter(|_| when == PollRound::Closing),
        })
    }

    fn grade_prediction(
        &self,
        answers: &dyn AnswerStore,
        at_ms: i64,
        request: &PredictRequest,
    ) -> Result<GradedPrediction<'_>, Declined> {
        let (lab, step, told) = (&*request.lab, &*request.step, &*request.prediction);
        let how = &clamped_circumstances(at_ms, request.elapsed_ms, 0);
        let asked = self
            .asked
            .iter()
            .find(|asked| asked.lab == lab && asked.step == step);
        let asked = asked
            .ok_or_else(|| not_found_error(format!("lab {lab} has no line labeled {step}")))?;
        let shown = asked
            .find_wrong_guess(told)
            .and_then(|guess| guess.misconception.as_deref());
        let predicted = asked
            .to_lab_line()
            .grade_and_save_prediction(answers, told, shown, how)?;
        Ok(self.describe_prediction(asked, told, predicted.attempt, predicted.right))
    }

    /// Returns the most recent graded prediction for each of the request's labs, and the saved answers to its questions.
    fn latest_predictions(
        &self,
        answers: &dyn AnswerStore,
        _at_ms: i64,
        request: &RecallRequest,
    ) -> Result<RecallReply<'_>, Declined> {
        let (mut questions, mut labs) = (BTreeMap::new(), BTreeMap::new());
        for id in request.questions.iter().flatten() {
            if let Some(saved) = kvorum_quiz::recall_answer(answers, &self.find_question(id)?)? {
                questions.insert(id.clone(), saved);
            }
        }
        for asked in self
            .asked
            .iter()
            .filter(|asked| request.labs.contains(&asked.lab))
        {
            if let Some(kept) = asked.to_lab_line().latest_prediction(answers)? {
                let graded = self.describe_prediction(
                    asked,
                    &kept.attempt.answer,
                    kept.id,
                    kept.attempt.right,
                );
                labs.insert(asked.lab.clone(), graded);
            }
        }
        let questions = request.questions.is_some().then_some(questions);
        Ok(RecallReply { questions, labs })
    }

    fn describe_prediction<'a>(
        &'a self,
        asked: &'a AskedLine,
        prediction: &str,
        attempt: i64,
        right: bool,
    ) -> GradedPrediction<'a> {
        let guess = asked.find_wrong_guess(prediction).filter(|_| !right);
        let has_number = asked.printed.contains(|c: char| c.is_ascii_digit());
        GradedPrediction {
            prediction: prediction.to_owned(),
            right,
            attempt,
            printed: &asked.printed,
            tolerance: has_number.then_some(TOLERANCE),
            feedback: guess.map(|guess| guess.feedback.as_str()),
            misconception: guess
                .and_then(|guess| self.bank.misconception(guess.misconception.as_ref()?)),
        }
    }

    fn grade_answer(
        &self,
        answers: &dyn AnswerStore,
        at_ms: i64,
        request: &PageAnswerRequest,
    ) -> Result<RecordedVerdict, Declined> {
        let asked = self.find_question(&request.id)?;
        let input = asked.parse(&request.answer).map_err(Declined::impossible)?;
        let how = &clamped_circumstances(at_ms, request.elapsed_ms, request.hints);
        Ok(kvorum_quiz::grade_and_save_answer(
            answers, &asked, &input, how,
        )?)
    }

    /// Records the learner's self-assessment: either the key points that a short answer covered, or that an answer was
    /// correct.
    fn record_self_assessment(
        &self,
        answers: &dyn AnswerStore,
        _at_ms: i64,
        request: &PageMarkRequest,
    ) -> Result<Option<AnswerVerdict>, Declined> {
        let attempt = request.attempt;
        let (Some(id), Some(had)) = (&request.id, &request.had) else {
            kvorum_quiz::regrade_as_correct(answers, attempt)?;
            return Ok(None);
        };
        Ok(Some(kvorum_quiz::save_self_assessment(
            answers,
            &self.find_question(id)?,
            attempt,
            had,
        )?))
    }

    fn find_question(&self, id: &str) -> Result<DrawnQuestion<'_>, Declined> {
        let question = id.parse().ok().and_then(|id| self.bank.question(id));
        let question = question.ok_or_else(|| not_found_error(format!("unknown question {id}")))?;
        Ok(DrawnQuestion::new(question, PAGE_SEED))
    }
}

/// Clamps the numbers that the page reports, because they can't be trusted.
fn clamped_circumstances(at_ms: i64, elapsed_ms: u64, hints: u32) -> Circumstances {
    Circumstances {
        at_ms,
        elapsed_ms: elapsed_ms.min(ELAPSED_MS_MAX),
        hints: hints.min(HINTS_MAX),
        ..Circumstances::default()
    }
}

fn not_found_error(message: String) -> Declined {
    Declined::new(Declined::UNKNOWN, message)
}

impl From<QuizError> for Declined {
    fn from(wrong: QuizError) -> Self {
        match wrong {
            QuizError::Grade(_) => Self::impossible(wrong),
            QuizError::NoAnswer => not_found_error(wrong.to_string()),
            _ => Self::new(Self::BROKEN, format!("could not save the answer: {wrong}")),
        }
    }
}
