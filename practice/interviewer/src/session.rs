//! The state machine of an interview, which derives the next step from the transcript.

use std::sync::{Mutex, PoisonError};

use super::design::Design;
use super::phase::{Length, Level, Phase};
use super::rubric::{Dimension, rubric};
use super::scenario::{self, Scenario};
use super::talk::{self, Talk};
use super::transcript::line_role::LineRole;
use super::transcript::{Claimed, Entry, Event, Transcript};
use super::{attempt, estimates, measure, probe, score};

/// The maximum number of simulation runs before any twist, counting the first run and one after each revision.
const RUNS_MAX: usize = 3;
/// The maximum number of runs after each twist.
const TWIST_RUNS_MAX: usize = 2;

/// The state of an interview.
#[derive(Clone, Debug)]
pub struct Session {
    /// The interviewer's questions for this scenario.
    pub talk: &'static Talk,
    /// The design problem being discussed.
    pub scenario: &'static Scenario,
    /// The seniority level, which determines the questions that are asked.
    pub level: Level,
    /// The planned length of the interview.
    pub length: Length,
    /// All events so far.
    pub transcript: Transcript,
}

/// The next step of an interview.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Step {
    /// This phase begins.
    Begin(Phase),
    /// The interviewer asks this question. If [`Session::wants_estimates`], the answer is a set of numbers.
    Ask(String),
    /// The candidate fills in the design file.
    Design,
    /// The candidate makes any [`Session::open_predictions`], and the simulator tests the design.
    Run,
    /// The candidate may revise the design or keep it unchanged.
    Mend,
    /// The candidate compares their answers with the model answer for this dimension.
    Mark(&'static str),
    /// The interview is over.
    Over,
}

impl Session {
    /// Restores a session from its journal entries. Returns `None` if there is no `Began` event, or if the scenario
    /// is unknown.
    #[must_use]
    pub fn from_entries(entries: Vec<Entry>) -> Option<Self> {
        let began = entries.iter().find_map(|entry| match &entry.event {
            Event::Began {
                scenario,
                level,
                length,
            } => Some((scenario::find(scenario)?, *level, *length)),
            _ => None,
        });
        let (scenario, level, length) = began?;
        let scenario = attempt::scenario_for_journal(scenario, &entries);
        Some(Self {
            talk: talk::for_scenario(scenario),
            scenario,
            level,
            length,
            transcript: Transcript { entries },
        })
    }

    /// Returns the interview's start time, in milliseconds since the Unix epoch.
    #[must_use]
    pub fn begun_ms(&self) -> i64 {
        let first = self.transcript.entries.first();
        first.map_or(0, |entry| entry.at_ms)
    }

    /// Appends an event to the transcript and returns the new entry.
    pub fn record_event(&mut self, at_ms: i64, event: Event) -> &Entry {
        let entries = &mut self.transcript.entries;
        // Keep timestamps monotonic, even if the system clock was set back.
        let last = entries.last().map_or(at_ms, |last| last.at_ms);
        let at_ms = at_ms.max(last);
        entries.push(Entry { at_ms, event });
        &entries[entries.len() - 1]
    }

    /// Returns the time left in the current phase, in milliseconds. The result is negative if the phase has overrun.
    #[must_use]
    pub fn left_ms(&self, now_ms: i64) -> i64 {
        let spent = self.transcript.phases_ms(now_ms);
        let on = spent.last().copied();
        on.map_or(0, |(phase, spent)| {
            let whole = self.length.minutes(phase) * 60_000;
            whole as i64 - i64::try_from(spent).unwrap_or(i64::MAX)
        })
    }

    /// Returns the next step at the time `now_ms`. When a phase runs out of time, the candidate can finish the current
    /// answer. Only practice mode then goes on to the phase's other prompts.
    #[must_use]
    pub fn step(&self, now_ms: i64) -> Step {
        if self.has_ended() {
            return Step::Over;
        }
        let Some(phase) = self.transcript.phase() else {
            return Step::Begin(self.length.phases()[0]);
        };
        if self.is_reviewing() {
            return self.step_after_phase(phase);
        }
        if let Some(say) = self.unanswered_question() {
            return Step::Ask(say.to_owned());
        }
        let is_passed = self.phase_has_event(|event| *event == Event::Passed);
        if self.is_redrawing() {
            return Step::Design;
        }
        let after_confirming_paths = |step| match self.unconfirmed_paths() {
            Some(reading) if reading.needs_reply() && !is_passed => Step::Ask(reading.question()),
            _ => step,
        };
        // Run the design even if the candidate skips ahead, so that they still see the results for their claims.
        let owes_run =
            phase == Phase::Failures && self.transcript.claim_outcomes_by_run().is_empty();
        if (!is_passed || owes_run)
            && let Some(action) = self.required_step(phase)
        {
            return match action {
                Step::Run => after_confirming_paths(action),
                _ => action,
            };
        }
        // A twist comes after the questions about the run, and even if the time is up.
        let question = || {
            self.next_inside_question(phase)
                .or_else(|| self.next_prompt(phase, self.left_ms(now_ms) > 0))
                .or_else(|| self.next_twist().filter(|_| phase == Phase::Failures))
        };
        match (!is_passed).then(question).flatten() {
            Some(say) if phase >= Phase::HighLevel => after_confirming_paths(Step::Ask(say)),
            Some(say) => Step::Ask(say),
            None => self.step_after_phase(phase),
        }
    }

    /// Returns the question that is still unanswered. A clarifying question and its reply leave it open.
    #[must_use]
    pub fn unanswered_question(&self) -> Option<&str> {
        self.open_line().map(|(say, _)| say)
    }

    /// Returns the unanswered question, with the earlier phase that it goes back to, if any.
    pub(crate) fn open_line(&self) -> Option<(&str, Option<Phase>)> {
        let mut is_in_finished_revisit = false;
        let entries = self.transcript.current_phase_entries().iter().rev();
        for (entry, role) in entries.zip(self.transcript.line_roles().rev()) {
            match &entry.event {
                _ if role == Some(LineRole::ClosesRevisit) => is_in_finished_revisit = true,
                Event::Told { say } if let Some(LineRole::OpensRevisit(phase)) = role => {
                    if !std::mem::take(&mut is_in_finished_revisit) {
                        return Some((say, Some(phase)));
                    }
                }
                _ if is_in_finished_revisit => {}
                _ if let Some(say) = entry.event.question() => return Some((say, None)),
                Event::Paused
                | Event::Resumed
                | Event::Inquired { .. }
                | Event::Told { .. }
                | Event::Offered { .. }
                | Event::Designed { .. }
                | Event::Assessed { .. }
                | Event::ModelSaid { .. }
                | Event::ModelScored { .. }
                | Event::Role { .. }
                | Event::PracticeChosen
                | Event::HandedToAssistant
                | Event::Puzzle { .. }
                | Event::RunReviewed { .. }
                | Event::Ticked { .. }
                | Event::ReaderScored { .. }
                | Event::Advised { .. } => {}
                _ => return None,
            }
        }
        None
    }

    /// Returns whether the open question asks for the numbers of the capacity estimate.
    #[must_use]
    pub fn wants_estimates(&self) -> bool {
        self.unanswered_question() == Some(estimates::PROMPT) || self.is_estimating_late()
    }

    /// Returns whether the interview has ended, early or not.
    #[must_use]
    pub fn has_ended(&self) -> bool {
        self.transcript.has(&Event::Ended)
    }

    /// Returns whether this is a drill of a single phase.
    #[must_use]
    pub fn is_drill(&self) -> bool {
        matches!(self.length, Length::Drill(_))
    }

    /// Returns whether this is a drill that asks about a design, but has no step for drawing one.
    #[doc(hidden)]
    #[must_use]
    pub fn starts_with_design(&self) -> bool {
        matches!(self.length, Length::Drill(Phase::DeepDive | Phase::WrapUp))
    }

    /// Returns whether the model answer for `phase` can be shown without giving away a later phase.
    pub(crate) fn can_reveal_answer(&self, phase: Phase) -> bool {
        let is_over = || {
            let last = self.length.phases().pop();
            self.has_ended() || last.is_some_and(|last| self.is_past(last))
        };
        self.is_past(phase) && is_over()
    }

    /// Returns whether `phase` took place and its questions are over.
    #[must_use]
    pub fn is_past(&self, phase: Phase) -> bool {
        let is_current = self.transcript.phase() == Some(phase) && !self.is_reviewing();
        self.transcript.has(&Event::Phase { phase }) && !is_current
    }

    /// Returns the requirement that drives the design, once the candidate no longer has to find it.
    #[must_use]
    pub fn revealed_key_requirement(&self) -> Option<&'static str> {
        let is_given = !self.length.phases().contains(&Phase::Requirements);
        // It includes the main insight, so it waits for the end. A drill only has to say which variant it is about.
        if !self.has_ended() {
            return self.scenario.variant_requirement().filter(|_| is_given);
        }
        (is_given || self.is_past(Phase::Requirements)).then_some(self.scenario.deciding.as_str())
    }

    /// Returns whether the fixes from the latest run are still withheld, because the candidate has neither explained
    /// the failure nor skipped the question, or is trying a fix of their own.
    #[must_use]
    pub fn should_hide_fixes(&self) -> bool {
        self.owes_explanation() || self.is_fixing_alone()
    }

    /// The candidate explains only the first run that fails.
    pub(crate) fn owes_explanation(&self) -> bool {
        let runs = self.transcript.claim_outcomes_by_run().into_iter();
        let failed = runs.filter(|claims| claims.iter().any(Claimed::is_refuted));
        let last = self.transcript.events().rev().find(|event| {
            matches!(
                event,
                Event::Tried { .. }
                    | Event::Said { .. }
                    | Event::Passed
                    | Event::Reviewing
                    | Event::Phase { .. }
                    | Event::Ended
            )
        });
        failed.count() == 1
            && matches!(last, Some(Event::Tried { claims, .. }) if claims.iter().any(Claimed::is_refuted))
    }

    /// Returns the latest design, or `None` if there is none or it no longer parses.
    #[must_use]
    pub fn design(&self) -> Option<Design> {
        self.read_design(self.transcript.design()?)
    }

    /// Parses a design for this interview's edition of the scenario, whichever edition its file names.
    pub(crate) fn read_design(&self, text: &str) -> Option<Design> {
        // Finding the next step asks for the same design many times.
        static LATEST: Mutex<Option<(String, Design)>> = Mutex::new(None);
        let latest = || LATEST.lock().unwrap_or_else(PoisonError::into_inner);
        let known = latest()
            .as_ref()
            .filter(|it| it.0 == text && core::ptr::eq(it.1.scenario, self.scenario))
            .map(|it| it.1.clone());
        known.or_else(|| {
            let design = Design::read_for(self.scenario, text).ok()?;
            *latest() = Some((text.to_owned(), design.clone()));
            Some(design)
        })
    }

    /// Returns the last design that was submitted before the entry at `end`.
    pub(crate) fn design_before(&self, end: usize) -> Option<Design> {
        let texts = self
            .transcript
            .events()
            .take(end)
            .filter_map(|event| match event {
                Event::Designed { text } => Some(text),
                _ => None,
            });
        self.read_design(texts.last()?)
    }

    /// Returns whether the latest design is the one that the interviewer drew for a drill.
    pub(crate) fn has_given_design(&self) -> bool {
        self.starts_with_design()
            && self.transcript.design()
                == Some(&crate::requirements::reference_design(self.scenario, 0))
    }

    pub(crate) fn has_answered_in_phase(&self) -> bool {
        self.phase_has_event(|it| matches!(it, Event::Said { .. }))
    }

    /// Returns whether the current phase's questions are over.
    pub(crate) fn is_reviewing(&self) -> bool {
        self.phase_has_event(Event::ends_questions)
    }

    pub(crate) fn phase_has_event(&self, is_it: impl Fn(&Event) -> bool) -> bool {
        self.transcript
            .current_phase_entries()
            .iter()
            .any(|entry| is_it(&entry.event))
    }

    /// Returns the step that is due in `phase` regardless of the clock, if any. The capacity estimate, the design and
    /// its simulation each open their phase.
    fn required_step(&self, phase: Phase) -> Option<Step> {
        match phase {
            Phase::Estimation => {
                let was_asked = self.phase_has_event(
                    |event| matches!(event, Event::Asked { say } if say == estimates::PROMPT),
                );
                (!was_asked).then(|| Step::Ask(estimates::PROMPT.to_owned()))
            }
            Phase::HighLevel if self.transcript.design().is_none() => Some(Step::Design),
            // A design from an earlier release may no longer parse. The candidate then has to correct it.
            Phase::Failures
                if self.transcript.claim_outcomes_by_run().is_empty()
                    && self.design().is_none() =>
            {
                Some(Step::Design)
            }
            Phase::Failures => self.next_test_step(),
            _ => None,
        }
    }

    /// Returns how often the design can still run against the current requirements.
    pub(crate) fn runs_left(&self) -> usize {
        let round = self.current_round_entries().iter();
        let runs = round.filter(|it| matches!(it.event, Event::Tried { .. }));
        let runs_max = match self.twist_count() {
            0 => RUNS_MAX,
            _ => TWIST_RUNS_MAX,
        };
        runs_max.saturating_sub(runs.count())
    }

    /// Returns the next step of the current round of runs, or `None` once that round is over.
    fn next_test_step(&self) -> Option<Step> {
        let round = self
            .current_round_entries()
            .iter()
            .map(|entry| &entry.event);
        let has_run = round.clone().any(|it| matches!(it, Event::Tried { .. }));
        let can_run = self.runs_left() > 0;
        let last = round.rev().find(|event| {
            matches!(
                event,
                Event::Designed { .. } | Event::Kept | Event::Tried { .. }
            )
        });
        match last {
            None if self.has_untested_twist() => Some(Step::Mend),
            _ if !has_run => Some(Step::Run),
            Some(Event::Designed { .. }) => {
                (can_run && self.design().is_some()).then_some(Step::Run)
            }
            Some(Event::Tried { .. }) if self.owes_explanation() => Some(Step::Ask(
                probe::failure_explanation_question(self).to_owned(),
            )),
            Some(Event::Tried { claims, .. }) => {
                let is_flawed = claims.iter().any(|claim| !claim.holds())
                    || !measure::unclaimed(self.scenario, claims).is_empty();
                (is_flawed && can_run).then_some(Step::Mend)
            }
            _ => None,
        }
    }

    /// Returns the step after the questions of `phase`: the next phase, or any self-assessment that is due.
    fn step_after_phase(&self, phase: Phase) -> Step {
        if let Some(next) = self.length.phases().into_iter().find(|next| *next > phase) {
            return Step::Begin(next);
        }
        let is_open = |one: &&Dimension| {
            let mut events = self.transcript.events();
            !events.any(
                |event| matches!(event, Event::Assessed { dimension, .. } if *dimension == one.id),
            )
        };
        let open = self.dimensions().find(is_open);
        open.map_or(Step::Over, |it| Step::Mark(&it.id))
    }

    /// Returns the dimensions on which this interview is scored, in rubric order.
    pub fn dimensions(&self) -> impl Iterator<Item = &'static Dimension> + use<> {
        let phases = self.length.phases();
        let all = rubric().dimensions.iter();
        all.filter(move |one| phases.contains(&Phase::for_dimension(&one.id)))
    }

    /// Returns the score of each dimension that has one. [`score::score_card`] also says where each score came from.
    #[must_use]
    pub fn scores_by_dimension(&self) -> Vec<(&'static str, u8)> {
        score::score_card(self).scores_by_dimension()
    }

    /// Returns whether the candidate says that they volunteered a real limitation of the design, or `None` if they
    /// haven't said.
    #[must_use]
    pub fn volunteered_limitation(&self) -> Option<bool> {
        let points = &super::model_answer::for_phase(self.scenario, Phase::WrapUp).points;
        let point = points.iter().find(|point| point.own_limit);
        self.transcript.find_last(|event| match event {
            Event::Assessed {
                dimension,
                covered: Some(covered),
                ..
            } => {
                let point = point.filter(|point| point.dimension == *dimension)?;
                Some(covered.contains(&point.id))
            }
            _ => None,
        })
    }
}
