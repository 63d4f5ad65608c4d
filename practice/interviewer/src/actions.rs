//! What the candidate and a language model can do in an interview. The terminal, the server and the static site all use
//! these methods, and store the entries that they append to the transcript.
//!
//! An action either appends its entries or returns an [`InterviewRefusal`] and changes nothing. Call
//! [`Session::advance`] afterward to let the interviewer respond.

use std::collections::BTreeMap;
use std::fmt;

use kvorum_design_check::CheckEffort;

use super::board_question::{PREPARING, build_predictions};
use super::facts::{self, SheetFact};
use super::measure::{self, OpenPrediction, PosedPrediction};
use super::phase::Phase;
use super::requirements::reference_design;
use super::rubric::{Dimension, MARKS};
use super::score;
use super::session::{Session, Step};
use super::submission::read_submission;
use super::transcript::Event;
use super::transcript::line_role::LineRole;
use super::trial::SearchProgress;
use super::{deep_dive, estimates, practice, probe, review};

/// The maximum size of an answer, a design or a model's line, in bytes.
pub const TEXT_BYTES_MAX: usize = 1 << 16;
/// The maximum size of a language model's name, in bytes.
const MODEL_NAME_BYTES_MAX: usize = 200;
/// The minimum length of the quote that supports a model's score, in words. A shorter quote could match almost any
/// transcript.
const QUOTE_WORDS_MIN: usize = 3;
/// The longest idle time that counts against the clock, in milliseconds. A longer gap is treated as an absence.
const IDLE_MS_MAX: i64 = 30 * 60_000;
/// The shortest absence that is taken off the clock, in milliseconds. Reloading the page takes less.
const ABSENCE_MS_MIN: i64 = 30_000;
const OUT_OF_TIME: &str = "We're out of time for this phase, so let's move on.";
const ENTER_NUMBERS: &str = "Now enter your numbers, so that I can check them.";
const DRILL_DESIGN: &str =
    "I've drawn a design for this drill. Look it over, and defend it as your own.";

/// The reason that an action wasn't carried out.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct InterviewRefusal {
    /// The HTTP status code that classifies the error.
    pub status: u16,
    /// What was wrong, and what to do.
    pub message: String,
}

impl InterviewRefusal {
    pub(crate) fn malformed(message: impl Into<String>) -> Self {
        Self {
            status: 400,
            message: message.into(),
        }
    }

    pub(crate) fn not_found(message: impl Into<String>) -> Self {
        Self {
            status: 404,
            message: message.into(),
        }
    }

    pub(crate) fn wrong_step(message: impl Into<String>) -> Self {
        Self {
            status: 409,
            message: message.into(),
        }
    }

    pub(crate) fn invalid(message: impl Into<String>) -> Self {
        Self {
            status: 422,
            message: message.into(),
        }
    }
}

impl fmt::Display for InterviewRefusal {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.message)
    }
}

impl std::error::Error for InterviewRefusal {}

/// A language model's score for one dimension, before it has been verified.
#[derive(Clone, Copy, Debug)]
pub struct ModelScore<'a> {
    /// The name of the model.
    pub model: &'a str,
    /// The id of the rubric dimension.
    pub dimension: &'a str,
    /// The score, from 1 to 4.
    pub score: u8,
    /// The candidate's words that support the score.
    pub quote: &'a str,
    /// The model's explanation.
    pub reason: &'a str,
}

pub(crate) fn check_length(text: &str, bytes_max: usize) -> Result<&str, InterviewRefusal> {
    match text.len() > bytes_max {
        true => Err(InterviewRefusal {
            status: 413,
            message: format!("the text is too long; the limit is {bytes_max} bytes"),
        }),
        false => Ok(text),
    }
}

impl Session {
    /// Lets the interviewer continue until the candidate has to act: replies to a clarifying question, begins a phase,
    /// asks the next question, or ends the interview.
    pub fn advance(&mut self, now_ms: i64) {
        if self.is_held_by_assistant() {
            return;
        }
        if let Some(response) = self.pending_clarification_replies() {
            self.record_replies(now_ms, response);
        }
        if !self.has_ended() && self.unanswered_question().is_none() {
            self.give_board_result(now_ms);
        }
        while !self.has_ended() {
            let event = match self.step(now_ms) {
                Step::Begin(_) if !self.is_reviewing() => Event::Reviewing,
                Step::Begin(phase) if self.transcript.phase().is_none() => {
                    self.record_event(now_ms, Event::Phase { phase });
                    self.tell(now_ms, practice::describe_judging(self));
                    continue;
                }
                Step::Begin(phase) => Event::Phase { phase },
                Step::Ask(_) if self.starts_with_design() && self.transcript.design().is_none() => {
                    self.tell(now_ms, DRILL_DESIGN);
                    Event::Designed {
                        text: reference_design(self.scenario, 0),
                    }
                }
                Step::Ask(say) if say == PREPARING && self.unanswered_question().is_none() => {
                    self.state_paths(now_ms);
                    if !self.ask_for_decision(now_ms) {
                        self.prepare_deep_dive(now_ms);
                    }
                    continue;
                }
                Step::Ask(say) if self.unanswered_question().is_none() => {
                    if self.next_twist().as_ref() == Some(&say) {
                        self.record_role(now_ms, LineRole::Twist);
                    } else if self
                        .unconfirmed_paths()
                        .is_some_and(|it| it.question() == say)
                    {
                        self.record_role(now_ms, LineRole::ReadsPaths);
                    } else if self.transcript.phase() >= Some(Phase::HighLevel) {
                        self.state_paths(now_ms);
                    }
                    self.begin_puzzle(now_ms, &say);
                    Event::Asked { say }
                }
                Step::Run if self.unconfirmed_paths().is_some() => {
                    self.state_paths(now_ms);
                    continue;
                }
                Step::Mark(_) if !self.is_reviewing() => {
                    self.review_drill_design(now_ms);
                    Event::Reviewing
                }
                Step::Run
                    if self.can_accept_predictions() && self.prediction_questions().is_none() =>
                {
                    Event::Posed {
                        predictions: build_predictions(self),
                    }
                }
                Step::Over => Event::Ended,
                _ => return,
            };
            if event == Event::Reviewing
                && let Some(phase) = self.transcript.phase()
            {
                self.close_phase(now_ms, phase);
            }
            self.record_event(now_ms, event);
        }
    }

    fn close_phase(&mut self, now_ms: i64, phase: Phase) {
        if !self.phase_has_event(|it| *it == Event::Passed)
            && self.left_ms(now_ms) <= 0
            && self.next_prompt(phase, true).is_some()
            && !practice::is_practice(self)
        {
            self.tell(now_ms, OUT_OF_TIME);
        }
    }

    /// Calls [`Session::advance`]. Any time spent simulating its questions doesn't count against the
    /// candidate.
    pub fn advance_with_clock(&mut self, clock: &dyn Fn() -> i64) {
        let (started_ms, known) = (clock(), self.transcript.entries.len());
        self.advance(started_ms);
        let mut added = self.transcript.entries[known..].iter();
        let has_simulated = added.any(|it| {
            deep_dive::opens_topic(&it.event)
                || matches!(
                    it.event,
                    Event::BoardQuestion { .. } | Event::NoBoardQuestion | Event::Posed { .. }
                )
        });
        if has_simulated && !self.has_ended() {
            self.record_event(clock(), Event::Resumed);
        }
    }

    /// Excludes the time since the last event from the interview clock if the gap is so long that the candidate must
    /// have left.
    pub fn exclude_idle_time(&mut self, now_ms: i64) {
        let last_ms = self.transcript.last_ms().unwrap_or(now_ms);
        if self.transcript.is_clock_running() && now_ms.saturating_sub(last_ms) > IDLE_MS_MAX {
            self.resume_after_absence(now_ms);
        }
    }

    /// Records the time since the page closed as a pause. The time before that still counts.
    pub(crate) fn exclude_absence(&mut self, closed_ms: i64, now_ms: i64) {
        let last_ms = self.transcript.last_ms().unwrap_or(now_ms);
        let closed_ms = closed_ms.max(last_ms);
        if !self.transcript.is_clock_running() || now_ms.saturating_sub(closed_ms) < ABSENCE_MS_MIN
        {
            return;
        }
        if (1..=IDLE_MS_MAX).contains(&closed_ms.saturating_sub(last_ms)) {
            // The interviewer may still owe a reply to the last event.
            self.advance(last_ms);
            if self.transcript.is_clock_running() {
                self.record_event(closed_ms, Event::Paused);
            }
        }
        self.resume_after_absence(now_ms);
    }

    /// Restarts the clock without counting the time since the last event.
    pub fn resume_after_absence(&mut self, now_ms: i64) {
        // An unanswered clarifying question must be the last event in order to get its reply.
        if let Some(last) = self.transcript.entries.last()
            && matches!(last.event, Event::Inquired { .. })
        {
            self.advance(last.at_ms);
        }
        if !self.has_ended() {
            self.record_event(now_ms, Event::Resumed);
        }
    }

    /// Records the candidate's message. If it is a clarifying question, the interviewer's question stays open.
    /// Otherwise it answers that question, and an empty message skips it. The candidate can also talk while a
    /// design or a run is due, and once before they enter their estimates.
    ///
    /// # Errors
    /// Fails if the interviewer isn't waiting for an answer, a design or a run, or if the text is too long.
    pub fn say(&mut self, now_ms: i64, text: &str) -> Result<(), InterviewRefusal> {
        if self.is_at_whiteboard(now_ms) && !text.trim().is_empty() {
            self.clarify(now_ms, text)?;
            self.acknowledge_statement(now_ms, text.trim());
            return Ok(());
        }
        let text = self.validate_message(text, false)?;
        if self.revisited_phase().is_some() {
            self.respond_in_revisit(now_ms, text);
            return Ok(());
        }
        if let Some(phase) = self.find_requested_phase(&text) {
            self.record_event(now_ms, Event::Inquired { text });
            return self.go_back(now_ms, phase.name());
        }
        if self.respond_to_paths(now_ms, &text)
            || self.respond_at_board(now_ms, &text)
            || self.respond_to_puzzle(now_ms, &text)
        {
            return Ok(());
        }
        let response = self.prepare_response(&text);
        let precedes_numbers = self.wants_estimates()
            && !text.is_empty()
            && !self.asks_to_move_on(&response)
            && self.replies_since_question().all(|it| it != ENTER_NUMBERS);
        if response.waits {
            self.record_event(now_ms, Event::Inquired { text });
        } else if precedes_numbers {
            self.record_event(now_ms, Event::Inquired { text });
            self.record_replies(now_ms, response);
            self.tell(now_ms, ENTER_NUMBERS);
        } else {
            self.record_event(now_ms, Event::Said { text });
            self.record_replies(now_ms, response);
        }
        Ok(())
    }

    /// Records a clarifying question or a request for a hint, whatever its wording.
    ///
    /// # Errors
    /// Fails if no question is open and no design or run is due, or if the text is empty or too long.
    pub fn clarify(&mut self, now_ms: i64, text: &str) -> Result<(), InterviewRefusal> {
        let text = self.validate_message(text, self.is_at_whiteboard(now_ms))?;
        if text.is_empty() {
            return Err(InterviewRefusal::invalid(
                "type the question that you want to ask",
            ));
        }
        self.record_event(now_ms, Event::Inquired { text });
        Ok(())
    }

    /// Asks for the fact with the given id.
    ///
    /// # Errors
    /// Fails if no question is open or the fact sheet has no such topic.
    pub fn choose_topic(&mut self, now_ms: i64, id: &str) -> Result<(), InterviewRefusal> {
        let fact = facts::sheet(self.scenario)
            .iter()
            .find(|fact| fact.id == id);
        let fact =
            fact.ok_or_else(|| InterviewRefusal::not_found(format!("there is no topic '{id}'")))?;
        self.clarify(now_ms, &format!("What about {}?", fact.topic))?;
        self.tell(now_ms, self.current_answer(fact));
        Ok(())
    }

    /// Returns the topics that the interviewer offered in reply to the candidate's last message.
    #[must_use]
    pub fn offered_topics(&self) -> Vec<&'static SheetFact> {
        let mut events = self.transcript.events().rev();
        let last = events.find(|event| !matches!(event, Event::Paused | Event::Resumed));
        let Some(Event::Offered { topics }) = last else {
            return Vec::new();
        };
        let sheet = facts::sheet(self.scenario);
        topics
            .iter()
            .filter_map(|id| sheet.iter().find(|fact| fact.id == *id))
            .collect()
    }

    fn is_at_whiteboard(&self, now_ms: i64) -> bool {
        matches!(self.step(now_ms), Step::Design | Step::Mend | Step::Run)
    }

    fn validate_message(&self, text: &str, is_drawing: bool) -> Result<String, InterviewRefusal> {
        let text = check_length(text, TEXT_BYTES_MAX)?.trim();
        match is_drawing || self.unanswered_question().is_some() {
            true => Ok(text.to_owned()),
            false => Err(InterviewRefusal::wrong_step(
                "there is no question to answer right now",
            )),
        }
    }

    /// Checks and records the capacity estimates, which are given as typed, by field id. If all are blank, the question
    /// is skipped.
    ///
    /// # Errors
    /// Fails if the interviewer hasn't asked for the numbers, or if a field is unknown or unreadable.
    pub fn estimate(
        &mut self,
        now_ms: i64,
        typed: &BTreeMap<String, String>,
    ) -> Result<(), InterviewRefusal> {
        if !self.wants_estimates() {
            return Err(InterviewRefusal::wrong_step(
                "the interviewer hasn't asked for your estimates",
            ));
        }
        let estimates =
            estimates::check(self.scenario, typed).map_err(InterviewRefusal::invalid)?;
        let is_given = estimates.iter().any(|one| one.given.is_some());
        let event = is_given.then_some(Event::Estimated { estimates });
        if self.revisited_phase().is_some() {
            self.close_revisit(now_ms, event);
        } else {
            self.record_event(
                now_ms,
                event.unwrap_or(Event::Said {
                    text: String::new(),
                }),
            );
        }
        Ok(())
    }

    /// Skips the rest of the phase, or the self-assessment that is due.
    ///
    /// # Errors
    /// Fails if the interview has ended.
    pub fn skip(&mut self, now_ms: i64) -> Result<(), InterviewRefusal> {
        self.require_in_progress()?;
        if let Step::Mark(dimension) = self.step(now_ms) {
            return self.assess(now_ms, dimension, None);
        }
        self.give_board_result(now_ms);
        self.record_event(now_ms, Event::Passed);
        Ok(())
    }

    /// Pauses or resumes the clock.
    ///
    /// # Errors
    /// Fails if the interview has ended.
    pub fn set_paused(&mut self, now_ms: i64, is_paused: bool) -> Result<(), InterviewRefusal> {
        self.require_in_progress()?;
        if is_paused != self.transcript.is_paused() {
            self.record_event(
                now_ms,
                if is_paused {
                    Event::Paused
                } else {
                    Event::Resumed
                },
            );
        }
        Ok(())
    }

    /// Submits a design, or keeps the current one if `text` is `None`. The design can be replaced at any time before
    /// its first run, and after that only when the interviewer offers it.
    ///
    /// # Errors
    /// Fails if the design can't be changed now, is invalid, or is for another scenario.
    pub fn submit_design(
        &mut self,
        now_ms: i64,
        text: Option<&str>,
    ) -> Result<(), InterviewRefusal> {
        self.require_in_progress()?;
        if let Some(text) = text {
            let design =
                read_submission(check_length(text, TEXT_BYTES_MAX)?).map_err(|problems| {
                    let problems: Vec<String> = problems.iter().map(ToString::to_string).collect();
                    InterviewRefusal::invalid(problems.join("\n"))
                })?;
            if design.scenario.id != self.scenario.id {
                return Err(InterviewRefusal::invalid(format!(
                    "this design is for '{}'; the interview is about '{}'",
                    design.scenario.id, self.scenario.id
                )));
            }
        }
        let is_mending = self.step(now_ms) == Step::Mend;
        let is_committed = !self.can_accept_predictions();
        match text.filter(|text| self.transcript.design() != Some(text)) {
            Some(_) if is_committed && !is_mending && self.step(now_ms) != Step::Design => {
                return Err(InterviewRefusal::wrong_step(
                    "the design can't be changed right now",
                ));
            }
            Some(text) => drop(self.record_event(
                now_ms,
                Event::Designed {
                    text: text.to_owned(),
                },
            )),
            // The paths were right after all. Unlike `Kept`, this leaves a revision due for its run.
            None if self.is_redrawing() => {
                let text = self.transcript.design().unwrap_or_default().to_owned();
                self.record_event(now_ms, Event::Designed { text });
            }
            None if is_mending => drop(self.record_event(now_ms, Event::Kept)),
            None if self.design().is_none() => {
                return Err(InterviewRefusal::invalid(
                    "there is no design to keep; submit one first",
                ));
            }
            None => {}
        }
        Ok(())
    }

    fn can_accept_predictions(&self) -> bool {
        !self
            .transcript
            .events()
            .any(|event| matches!(event, Event::Predicted { .. } | Event::Tried { .. }))
    }

    /// Returns the questions that were prepared for the latest design.
    fn prediction_questions(&self) -> Option<&[PosedPrediction]> {
        let mut events = self.transcript.events().rev();
        match events.find(|event| matches!(event, Event::Posed { .. } | Event::Designed { .. }))? {
            Event::Posed { predictions } => Some(predictions),
            _ => None,
        }
    }

    /// Returns the questions about the design's behavior. They are asked once, before the first run.
    #[must_use]
    pub fn open_predictions(&self) -> Vec<OpenPrediction> {
        let posed = self
            .prediction_questions()
            .filter(|_| self.can_accept_predictions())
            .unwrap_or_default();
        posed.iter().map(|one| one.open.clone()).collect()
    }

    /// Records the chosen option for each of the [`Session::open_predictions`]. A prediction that is missing from
    /// `given` earns no credit.
    ///
    /// # Errors
    /// Fails if no run is due, or if a prediction or an option doesn't exist.
    pub fn predict(
        &mut self,
        now_ms: i64,
        given: BTreeMap<String, usize>,
    ) -> Result<(), InterviewRefusal> {
        self.require_run_due(now_ms)?;
        let open = self.open_predictions();
        for (id, option) in &given {
            let prediction = open.iter().find(|one| one.id == *id);
            let prediction = prediction.ok_or_else(|| {
                InterviewRefusal::invalid(format!("there is no open prediction '{id}'"))
            })?;
            if *option >= prediction.options.len() {
                return Err(InterviewRefusal::invalid(format!(
                    "the answer to '{id}' must be from 0 to {}",
                    prediction.options.len() - 1
                )));
            }
        }
        if !open.is_empty() {
            self.record_event(now_ms, Event::Predicted { given });
        }
        Ok(())
    }

    /// Runs the design under the interviewer's faults, and calls `progress` after every simulation. `clock` is read
    /// afterward, so that the simulator's time doesn't count against the candidate.
    ///
    /// # Errors
    /// Fails if no run is due.
    pub fn run_design(
        &mut self,
        clock: &dyn Fn() -> i64,
        progress: &mut dyn FnMut(SearchProgress),
    ) -> Result<(), InterviewRefusal> {
        self.run_design_with(&CheckEffort::default(), clock, progress)
    }

    pub(crate) fn run_design_with(
        &mut self,
        effort: &CheckEffort,
        clock: &dyn Fn() -> i64,
        progress: &mut dyn FnMut(SearchProgress),
    ) -> Result<(), InterviewRefusal> {
        self.predict(clock(), BTreeMap::new())?;
        let events = measure::test_latest_design(self, effort, progress)
            .ok_or_else(no_design_to_run_error)?;
        let now_ms = clock();
        for event in events {
            self.record_event(now_ms, event);
        }
        Ok(())
    }

    pub(crate) fn require_run_due(&self, now_ms: i64) -> Result<(), InterviewRefusal> {
        (self.step(now_ms) == Step::Run)
            .then_some(())
            .ok_or_else(no_design_to_run_error)
    }

    /// Records the key points that the candidate covered. `None` skips the self-assessment.
    ///
    /// # Errors
    /// Fails if the dimension's model answer is still withheld, if a key point doesn't exist, or if one is ticked for a
    /// phase without an answer.
    pub fn assess(
        &mut self,
        now_ms: i64,
        dimension: &str,
        covered: Option<Vec<String>>,
    ) -> Result<(), InterviewRefusal> {
        let points = review::key_points(self, self.self_assessable_dimension(dimension)?);
        if covered.iter().flatten().next().is_some()
            && !review::has_evidence_for_checklist(self, dimension)
        {
            return Err(InterviewRefusal::invalid(
                "you gave no answer in this phase, so no key point can be ticked",
            ));
        }
        if let Some(id) = covered
            .iter()
            .flatten()
            .find(|id| !points.iter().any(|point| point.id == **id))
        {
            return Err(InterviewRefusal::invalid(format!(
                "'{id}' is not a key point of '{dimension}'"
            )));
        }
        let score = covered
            .as_deref()
            .map(|covered| score::score_from_points(&points, covered));
        self.record_event(
            now_ms,
            Event::Assessed {
                dimension: dimension.to_owned(),
                covered,
                score,
            },
        );
        Ok(())
    }

    fn self_assessable_dimension(&self, id: &str) -> Result<&'static Dimension, InterviewRefusal> {
        let dimension = self.assessable_dimension(id)?;
        match self.can_reveal_answer(Phase::for_dimension(id)) {
            true => Ok(dimension),
            false => Err(InterviewRefusal::wrong_step(
                "self-assessment comes at the end of the interview",
            )),
        }
    }

    pub(crate) fn assessable_dimension(
        &self,
        id: &str,
    ) -> Result<&'static Dimension, InterviewRefusal> {
        let dimension = self.dimensions().find(|one| one.id == id);
        let dimension = dimension
            .ok_or_else(|| InterviewRefusal::not_found(format!("unknown dimension '{id}'")))?;
        match self.is_past(Phase::for_dimension(id)) {
            true => Ok(dimension),
            false => Err(InterviewRefusal::wrong_step(format!(
                "'{id}' can be assessed only after its phase"
            ))),
        }
    }

    /// Ends the interview now. The scores so far are kept.
    ///
    /// # Errors
    /// Fails if the interview has already ended.
    pub fn end(&mut self, now_ms: i64) -> Result<(), InterviewRefusal> {
        self.require_in_progress()?;
        if !self
            .length
            .phases()
            .into_iter()
            .all(|phase| self.is_past(phase))
        {
            self.record_event(now_ms, Event::EndedEarly);
        }
        self.record_event(now_ms, Event::Ended);
        Ok(())
    }

    fn require_in_progress(&self) -> Result<(), InterviewRefusal> {
        match self.has_ended() {
            true => Err(InterviewRefusal::wrong_step(
                "this interview has ended; start a new one",
            )),
            false => Ok(()),
        }
    }

    /// Returns whether a language model may ask a follow-up question now. It may do so right after an answer, if the
    /// phase has time left and the next step isn't the capacity estimate, the design or its simulation.
    #[must_use]
    pub fn takes_follow_up(&self, now_ms: i64) -> bool {
        let mut events = self.transcript.events().rev();
        let last = events.find(|event| {
            !matches!(
                event,
                Event::Told { .. }
                    | Event::ModelSaid { asks: false, .. }
                    | Event::Role { .. }
                    | Event::PracticeChosen
            )
        });
        let is_free = match self.step(now_ms) {
            Step::Ask(say) => {
                say != estimates::PROMPT
                    && say != PREPARING
                    && self
                        .unconfirmed_paths()
                        .is_none_or(|it| it.question() != say)
                    && self.revisited_phase().is_none()
            }
            Step::Design | Step::Run | Step::Mend => false,
            _ => true,
        };
        let has_turn = self
            .transcript
            .phase()
            .is_some_and(|phase| probe::may_follow_up(self, phase));
        matches!(last, Some(Event::Said { .. })) && is_free && has_turn && self.left_ms(now_ms) > 0
    }

    /// Records a line that a language model speaks as the interviewer: a follow-up question if `asks`, or else a reply.
    ///
    /// # Errors
    /// Fails if the line is empty or too long, or if it is a question and [`Session::takes_follow_up`] is false.
    pub fn record_model_message(
        &mut self,
        now_ms: i64,
        model: &str,
        text: &str,
        asks: bool,
    ) -> Result<(), InterviewRefusal> {
        self.require_in_progress()?;
        let model = validate_model_name(model)?;
        let say = check_length(text, TEXT_BYTES_MAX)?.trim().to_owned();
        if say.is_empty() {
            return Err(InterviewRefusal::invalid("the model's line is empty"));
        }
        if asks && !self.takes_follow_up(now_ms) {
            return Err(InterviewRefusal::wrong_step(
                "there is no room for a follow-up question right now",
            ));
        }
        self.record_event(now_ms, Event::ModelSaid { model, say, asks });
        Ok(())
    }

    /// Records a language model's score, after verifying that its quote is in the candidate's own words.
    ///
    /// # Errors
    /// Fails if the dimension's phase isn't over, if the score is out of range, or if the
    /// candidate didn't say what is quoted.
    pub fn record_model_score(
        &mut self,
        now_ms: i64,
        scored: ModelScore<'_>,
    ) -> Result<(), InterviewRefusal> {
        let dimension = self.assessable_dimension(scored.dimension)?;
        if !MARKS.contains(&scored.score) {
            return Err(InterviewRefusal::invalid("the score must be from 1 to 4"));
        }
        let spaced = |text: &str| text.split_whitespace().collect::<Vec<_>>().join(" ");
        let quote = spaced(scored.quote);
        let is_quoted = self.transcript.answers().iter().any(|answer| {
            let said = spaced(answer.text);
            said == quote || (quote.split(' ').count() >= QUOTE_WORDS_MIN && said.contains(&quote))
        });
        if !is_quoted {
            return Err(InterviewRefusal::invalid(format!(
                "the quote must be a whole answer, or at least {QUOTE_WORDS_MIN} words of one, exactly as the candidate wrote them"
            )));
        }
        let event = Event::ModelScored {
            model: validate_model_name(scored.model)?,
            dimension: dimension.id.clone(),
            score: scored.score,
            quote,
            reason: check_length(scored.reason, TEXT_BYTES_MAX)?
                .trim()
                .to_owned(),
        };
        self.record_event(now_ms, event);
        Ok(())
    }
}

fn no_design_to_run_error() -> InterviewRefusal {
    InterviewRefusal::wrong_step("there is no design to test right now")
}

pub(crate) fn validate_model_name(name: &str) -> Result<String, InterviewRefusal> {
    match check_length(name, MODEL_NAME_BYTES_MAX)?.trim() {
        "" => Err(InterviewRefusal::invalid("give the name of the model")),
        name => Ok(name.to_owned()),
    }
}
