//! The state machine of an interview, which derives the next step from the transcript.

use super::phase::{Length, Level, Phase};
use super::probe;
use super::rubric::{Dimension, rubric};
use super::scenario::{self, Scenario};
use super::talk::{self, Talk};
use super::transcript::{Entry, Event, Transcript};

/// The maximum number of simulation runs per interview, counting the first run and one after each revision.
const RUNS_MAX: usize = 3;

/// The state of an interview.
#[derive(Clone, Debug)]
pub struct Session {
    /// The interviewer's questions and scoring phrases for this scenario.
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
    /// The interviewer asks this question.
    Ask(String),
    /// The candidate fills in the design file.
    Design,
    /// The simulator tests the design under the interviewer's faults.
    Run,
    /// The candidate may revise the design or keep it unchanged.
    Mend,
    /// The candidate scores their own performance on this dimension.
    Mark(&'static str),
    /// The candidate says whether they volunteered a real limitation of the design.
    OwnLimit,
    /// All dimensions are scored, and the interview is over.
    Over,
}

impl Session {
    /// Restores a session from its journal entries. Returns `None` if there is no `Began` event or the scenario is
    /// unknown.
    #[must_use]
    pub fn of(entries: Vec<Entry>) -> Option<Self> {
        let began = entries.iter().find_map(|entry| match &entry.event {
            Event::Began {
                scenario,
                level,
                length,
            } => Some((scenario::find(scenario)?, *level, *length)),
            _ => None,
        });
        let (scenario, level, length) = began?;
        Some(Self {
            talk: talk::of(scenario),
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
    pub fn note(&mut self, at_ms: i64, event: Event) -> &Entry {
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

    /// Returns the next step at the time `now_ms`. When a phase runs out of time, no new question is asked, but the
    /// candidate can finish the current answer.
    #[must_use]
    pub fn step(&self, now_ms: i64) -> Step {
        let phases = self.length.phases();
        let Some(phase) = self.transcript.phase() else {
            return Step::Begin(phases[0]);
        };
        if let Some(say) = self.pending() {
            return Step::Ask(say.to_owned());
        }
        let is_passed = self.is_passed();
        // Run the design even if the candidate skips ahead, so that they still see the results for their claims.
        let owes_run = phase == Phase::Failures && self.transcript.trials().is_empty();
        if (!is_passed || owes_run)
            && let Some(action) = self.action(phase)
        {
            return action;
        }
        if !is_passed {
            let ask = || probe::next(self.talk, &self.transcript, phase, self.level);
            if self.left_ms(now_ms) > 0
                && let Some(ask) = ask()
            {
                return Step::Ask(ask.say.clone());
            }
        }
        let next = phases.iter().skip_while(|one| **one != phase).nth(1);
        match next {
            Some(next) => Step::Begin(*next),
            None => self.marking(),
        }
    }

    /// Returns the question that is still unanswered, for example after the program was killed.
    #[must_use]
    pub fn pending(&self) -> Option<&str> {
        let since = self.transcript.of_phase().iter().rev();
        let mut last = since
            .map(|entry| &entry.event)
            .filter(|event| !matches!(event, Event::Paused | Event::Resumed));
        match last.next() {
            Some(Event::Asked { say }) => Some(say),
            _ => None,
        }
    }

    /// Returns whether the candidate has skipped the rest of this phase or has started scoring.
    fn is_passed(&self) -> bool {
        let mut events = self.transcript.of_phase().iter().map(|entry| &entry.event);
        events.any(|event| {
            matches!(
                event,
                Event::Passed | Event::Marked { .. } | Event::OwnLimit { .. }
            )
        })
    }

    /// Returns the design or simulation step that is due in `phase`, if any. The design is written after the first
    /// high-level answer, and it is simulated after the candidate has predicted what will fail.
    fn action(&self, phase: Phase) -> Option<Step> {
        let since = self.transcript.of_phase();
        let has_answered = since
            .iter()
            .any(|entry| matches!(entry.event, Event::Said { .. } | Event::Passed));
        let has_design = self.transcript.design().is_some();
        match phase {
            Phase::HighLevel if has_answered && !has_design => Some(Step::Design),
            Phase::Failures if !has_design => Some(Step::Design),
            Phase::Failures if has_answered => self.run(since),
            _ => None,
        }
    }

    fn run(&self, since: &[Entry]) -> Option<Step> {
        let is_action = |entry: &&Entry| {
            matches!(
                entry.event,
                Event::Designed { .. } | Event::Kept | Event::Tried { .. }
            )
        };
        let runs = self.transcript.trials().len();
        let last = since.iter().rfind(is_action).map(|entry| &entry.event);
        let Some(Event::Tried { claims, .. }) = last else {
            let is_kept = last == Some(&Event::Kept);
            return (!is_kept && runs < RUNS_MAX).then_some(Step::Run);
        };
        // The candidate must explain a failed claim before revising the design.
        let is_said = since
            .iter()
            .rev()
            .take_while(|entry| !matches!(entry.event, Event::Tried { .. }))
            .any(|entry| matches!(entry.event, Event::Said { .. }));
        let fell = claims.iter().any(|claim| !claim.held);
        (fell && is_said && runs < RUNS_MAX).then_some(Step::Mend)
    }

    /// Returns the dimensions on which this interview is scored, in rubric order.
    pub fn dimensions(&self) -> impl Iterator<Item = &'static Dimension> {
        let length = self.length;
        rubric().dimensions.iter().filter(move |one| match length {
            Length::Drill(phase) => phase.shows(&one.id),
            _ => true,
        })
    }

    /// Returns the candidate's latest self-assigned score for each dimension.
    #[must_use]
    pub fn marks(&self) -> Vec<(&'static str, u8)> {
        let set = |id: &str| {
            self.transcript
                .events()
                .rev()
                .find_map(|event| match event {
                    Event::Marked { dimension, mark } if dimension == id => Some(*mark),
                    _ => None,
                })
        };
        let marks = self.dimensions();
        marks
            .filter_map(|one| Some((one.id.as_str(), set(&one.id)?)))
            .collect()
    }

    /// Returns whether the candidate volunteered a real limitation of the design, or `None` if they haven't been asked
    /// yet.
    #[must_use]
    pub fn own_limit(&self) -> Option<bool> {
        self.transcript
            .events()
            .rev()
            .find_map(|event| match event {
                Event::OwnLimit { named } => Some(*named),
                _ => None,
            })
    }

    fn marking(&self) -> Step {
        let marks = self.marks();
        let is_open = |one: &&Dimension| !marks.iter().any(|(id, _)| *id == one.id);
        if let Some(dimension) = self.dimensions().find(is_open) {
            return Step::Mark(&dimension.id);
        }
        let is_whole = !matches!(self.length, Length::Drill(_));
        match is_whole && self.own_limit().is_none() {
            true => Step::OwnLimit,
            false => Step::Over,
        }
    }
}
