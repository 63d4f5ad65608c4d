//! The ordered log of an interview's events. All other state is derived from it, so an interrupted interview can resume
//! where it stopped.

pub mod line_role;

use std::collections::BTreeMap;

use kvorum_design_check::{ClaimVerdict, CounterexampleStep};
use serde::{Deserialize, Serialize};

use super::board_question::{BoardAnswer, BoardQuestion};
use super::estimates::CheckedEstimate;
use super::measure::{PosedPrediction, RunDetails};
use super::phase::{Length, Level, Phase};
use super::practice::AnswerTicks;
use super::reader::StoredReading;
use super::report::changes::AttemptTally;
use super::report::stored::StoredReport;
use super::run_review::RunReview;
use super::show_me::PuzzleAttempt;
use line_role::LineRole;

/// A timestamped event in an interview.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Entry {
    /// The time of the event, in milliseconds since the Unix epoch.
    pub at_ms: i64,
    /// The event that occurred.
    #[serde(flatten)]
    pub event: Event,
}

/// An event in an interview.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(tag = "event", rename_all = "kebab-case")]
pub enum Event {
    /// The interview began.
    Began {
        /// The id of the scenario.
        scenario: String,
        /// The seniority level, which determines the questions that are asked.
        level: Level,
        /// The planned length of the interview.
        length: Length,
    },
    /// A phase began.
    Phase {
        /// The phase that began.
        phase: Phase,
    },
    /// The interviewer asked a question.
    Asked {
        /// The text of the question.
        say: String,
    },
    /// The interviewer answered a question.
    Told {
        /// The text of the interviewer's reply.
        say: String,
    },
    /// The candidate answered a question.
    Said {
        /// The text of the answer, which is empty if the candidate skipped the question.
        text: String,
    },
    /// The candidate skipped ahead to the next phase.
    Passed,
    /// The interview timer was paused until the next [`Event::Resumed`].
    Paused,
    /// The interview timer resumed. The time since the previous event isn't counted.
    Resumed,
    /// The candidate submitted a new or revised design.
    Designed {
        /// The contents of the design file.
        text: String,
    },
    /// The candidate kept the design unchanged.
    Kept,
    /// The simulator tested the design under the interviewer's faults.
    Tried {
        /// The outcome of each claim.
        claims: Vec<Claimed>,
        /// The differences from the previous run.
        changes: Vec<Change>,
    },
    /// The interview ended.
    Ended,
    /// The candidate asked a clarifying question, which leaves the interviewer's question open.
    Inquired {
        /// The candidate's message.
        text: String,
    },
    /// The interviewer offered the closest topics, because a clarifying question matched no single fact.
    Offered {
        /// The ids of the facts.
        topics: Vec<String>,
    },
    /// The candidate entered capacity estimates.
    Estimated {
        /// Each estimate, with the value that it was compared with.
        estimates: Vec<CheckedEstimate>,
    },
    /// The interviewer prepared questions about the latest design's behavior.
    Posed {
        /// The questions, with the answers that are withheld until the run.
        predictions: Vec<PosedPrediction>,
    },
    /// The candidate predicted how the design would behave, before its first run.
    Predicted {
        /// The index of the chosen option, by prediction id. Skipped predictions are absent.
        given: BTreeMap<String, usize>,
    },
    /// The details of the run whose [`Event::Tried`] follows.
    Measured {
        /// The searches and the costs.
        details: RunDetails,
    },
    /// The phase's questions are over. The clock stops for self-assessment until the next phase begins.
    Reviewing,
    /// The candidate assessed one rubric dimension, or skipped it.
    Assessed {
        /// The id of the rubric dimension.
        dimension: String,
        /// The ids of the key points that the candidate ticked, or `None` if they didn't use the checklist.
        covered: Option<Vec<String>>,
        /// The score from 1 to 4, or `None` if the candidate skipped the assessment.
        score: Option<u8>,
    },
    /// A language model spoke as the interviewer.
    ModelSaid {
        /// The name of the model.
        model: String,
        /// What the model said.
        say: String,
        /// Whether this is a question for the candidate, as opposed to a reply.
        asks: bool,
    },
    /// A language model scored one rubric dimension.
    ModelScored {
        /// The name of the model.
        model: String,
        /// The id of the rubric dimension.
        dimension: String,
        /// The score, from 1 to 4.
        score: u8,
        /// The candidate's words that support the score. They were verified against the transcript.
        quote: String,
        /// The model's explanation.
        reason: String,
    },
    /// The candidate ended the interview before its last phase was over. [`Event::Ended`] follows.
    EndedEarly,
    /// What the interviewer's next line does.
    Role {
        /// The line's role.
        role: LineRole,
    },
    /// The next question has another wording in today's data files, where its text is what identifies it.
    Reworded {
        /// The question as the candidate heard it.
        asked: String,
        /// The question as the interviewer would now ask it.
        current: String,
    },
    /// The candidate put the whole interview in practice mode.
    PracticeChosen,
    /// The candidate's own assistant holds the whole interview.
    HandedToAssistant,
    /// A summary of the candidate's earlier interviews about this scenario.
    EarlierAttempts {
        /// The fingerprints of the questions that they asked.
        fingerprints: String,
        /// The order of this attempt's twists.
        twist_order: usize,
    },
    /// The candidate's previous attempt at the same problem.
    LastAttempt {
        /// Its figures.
        tally: AttemptTally,
    },
    /// The interviewer's next line asks about the candidate's design.
    BoardQuestion {
        /// The question, with its answer.
        question: Box<BoardQuestion>,
    },
    /// The design offers no further question in this phase.
    NoBoardQuestion,
    /// The candidate answered or skipped the latest [`Event::BoardQuestion`].
    BoardAnswered {
        /// Their choice.
        answer: BoardAnswer,
    },
    /// A puzzle was posed, or the candidate played it.
    Puzzle {
        /// Its state.
        attempt: PuzzleAttempt,
    },
    /// The review of the run whose [`Event::Tried`] follows, or of a drill's design.
    RunReviewed {
        /// Each check's requirement and cause.
        review: RunReview,
    },
    /// The candidate saw the fixes of the preceding run without asking for them.
    FixesShown,
    /// The candidate compared one of their answers with a strong one.
    Ticked {
        /// The points that they made and missed.
        ticks: AnswerTicks,
    },
    /// A reader scored the answers.
    ReaderScored {
        /// The scores and the advice.
        reading: StoredReading,
    },
    /// A language model suggested what to practice.
    Advised {
        /// The name of the model.
        model: String,
        /// One suggestion per line.
        text: String,
    },
    /// The report of the interview so far, which takes the place of all earlier scores.
    Reported {
        /// Its scores and advice.
        report: Box<StoredReport>,
    },
}

/// The outcome of testing one claim, as stored in the transcript.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Claimed {
    /// The text of the claim.
    pub claim: String,
    /// The judge's verdict.
    pub status: ClaimVerdict,
    /// An explanation of the outcome.
    pub why: String,
    /// The script that reproduces the outcome.
    pub script: String,
    /// The steps of a counterexample, on the design's own boxes. The script then replays only the store's part.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub steps: Vec<CounterexampleStep>,
    /// A suggested design change that would make a failed claim pass.
    pub instead: Option<String>,
}

impl Claimed {
    /// Returns whether the claim passed under every fault.
    #[must_use]
    pub fn holds(&self) -> bool {
        self.status == ClaimVerdict::Holds
    }

    /// Returns whether a counterexample was found.
    #[must_use]
    pub fn is_refuted(&self) -> bool {
        self.status == ClaimVerdict::Fails
    }

    /// Returns the verdict in the words of a run's changes: `held`, `fell` or `untested`.
    #[must_use]
    pub fn outcome(&self) -> &'static str {
        match self.status {
            ClaimVerdict::Holds => "held",
            ClaimVerdict::Fails => "fell",
            ClaimVerdict::Unknown => "untested",
        }
    }
}

/// A claim result or cost metric that changed when the design was revised.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Change {
    /// The name of the claim or cost metric being compared.
    pub what: String,
    /// The value before the revision.
    pub before: String,
    /// The value after the revision.
    pub after: String,
}

/// A candidate's answer, together with its question.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Answer<'t> {
    /// The phase in which the answer was given.
    pub phase: Phase,
    /// The interviewer's question.
    pub ask: &'t str,
    /// The candidate's answer.
    pub text: &'t str,
    /// The time of the answer, in milliseconds since the interview began, excluding pauses.
    pub at_ms: u64,
}

/// All events of an interview so far.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Transcript {
    /// The entries, oldest first.
    pub entries: Vec<Entry>,
}

impl Event {
    /// Returns the text, if this is a question from the interviewer or from a language model.
    pub(crate) fn question(&self) -> Option<&str> {
        match self {
            Self::Asked { say }
            | Self::ModelSaid {
                say, asks: true, ..
            } => Some(say),
            _ => None,
        }
    }

    /// Returns whether the event shows that the current phase's questions are over.
    pub(crate) fn ends_questions(&self) -> bool {
        matches!(self, Self::Reviewing | Self::Ended)
    }
}

impl Transcript {
    /// Returns the time of the newest entry.
    pub(crate) fn last_ms(&self) -> Option<i64> {
        self.entries.last().map(|it| it.at_ms)
    }

    /// Returns what `read` finds in the newest event in which it finds anything.
    pub(crate) fn find_last<'t, T>(
        &'t self,
        read: impl FnMut(&'t Event) -> Option<T>,
    ) -> Option<T> {
        self.events().rev().find_map(read)
    }

    /// Returns one of this interview's questions as the data files word it.
    pub(crate) fn current_wording<'t>(&'t self, question: &'t str) -> &'t str {
        let reworded = self.find_last(|event| match event {
            Event::Reworded { asked, current } if asked == question => Some(current.as_str()),
            _ => None,
        });
        reworded.unwrap_or(question)
    }

    /// Returns the events, oldest first.
    pub fn events(&self) -> impl DoubleEndedIterator<Item = &Event> {
        self.entries.iter().map(|entry| &entry.event)
    }

    /// Returns the current phase, or `None` if no phase has begun.
    #[must_use]
    pub fn phase(&self) -> Option<Phase> {
        self.find_last(|event| match event {
            Event::Phase { phase } => Some(*phase),
            _ => None,
        })
    }

    /// Returns the candidate's non-empty answers and clarifying questions.
    #[must_use]
    pub fn answers(&self) -> Vec<Answer<'_>> {
        let (mut phase, mut ask) = (Phase::Requirements, "");
        let (mut answers, mut revisited) = (Vec::new(), None);
        for ((entry, at_ms), role) in self.timed_entries().zip(self.line_roles()) {
            match &entry.event {
                Event::Phase { phase: next } => (phase, revisited) = (*next, None),
                _ if role == Some(LineRole::ClosesRevisit) => revisited = None,
                Event::Told { say } if let Some(LineRole::OpensRevisit(earlier)) = role => {
                    revisited = Some((earlier, say.as_str()))
                }
                _ if let Some(say) = entry.event.question() => ask = say,
                Event::Said { text } | Event::Inquired { text } if !text.trim().is_empty() => {
                    let (phase, ask) = revisited.unwrap_or((phase, ask));
                    answers.push(Answer {
                        phase,
                        ask,
                        text,
                        at_ms,
                    });
                }
                _ => {}
            }
        }
        answers
    }

    /// Returns the entries after the event that began the current phase.
    #[must_use]
    pub fn current_phase_entries(&self) -> &[Entry] {
        let is_begin = |entry: &Entry| matches!(entry.event, Event::Phase { .. });
        let begin = self.entries.iter().rposition(is_begin);
        &self.entries[begin.map_or(0, |at| at + 1)..]
    }

    /// Returns the text of the latest design.
    #[must_use]
    pub fn design(&self) -> Option<&str> {
        self.find_last(|event| match event {
            Event::Designed { text } => Some(text.as_str()),
            _ => None,
        })
    }

    /// Returns the claim outcomes of each simulation run, oldest run first.
    #[must_use]
    pub fn claim_outcomes_by_run(&self) -> Vec<&[Claimed]> {
        let tried = self.events().filter_map(|event| match event {
            Event::Tried { claims, .. } => Some(claims.as_slice()),
            _ => None,
        });
        tried.collect()
    }

    /// Returns each entry with the elapsed interview time in milliseconds. Pauses, self-assessment and the time that
    /// the simulator takes aren't counted.
    pub fn timed_entries(&self) -> impl Iterator<Item = (&Entry, u64)> {
        let mut spent: u64 = 0;
        let mut last = self.entries.first().map_or(0, |first| first.at_ms);
        let mut clock = ClockState::Running;
        self.entries.iter().map(move |entry| {
            let is_counted = !matches!(entry.event, Event::Resumed | Event::Measured { .. });
            if clock == ClockState::Running && is_counted {
                spent = spent.saturating_add(elapsed_ms(last, entry.at_ms));
            }
            clock = clock.after_event(&entry.event);
            last = entry.at_ms;
            (entry, spent)
        })
    }

    /// Returns whether the clock is running. It stops for a pause, for self-assessment and at the end.
    #[must_use]
    pub fn is_clock_running(&self) -> bool {
        self.events()
            .fold(ClockState::Running, ClockState::after_event)
            == ClockState::Running
    }

    /// Returns whether the candidate has paused the clock.
    #[must_use]
    pub fn is_paused(&self) -> bool {
        self.events().next_back() == Some(&Event::Paused)
    }

    /// Returns whether the event has occurred.
    #[must_use]
    pub fn has(&self, event: &Event) -> bool {
        self.events().any(|one| one == event)
    }

    /// Returns the elapsed interview time at `now_ms`, in milliseconds, counted as in [`Transcript::timed_entries`].
    #[must_use]
    pub fn spent_ms(&self, now_ms: i64) -> u64 {
        let last = self.timed_entries().last();
        last.map_or(0, |(entry, spent)| match self.is_clock_running() {
            true => spent.saturating_add(elapsed_ms(entry.at_ms, now_ms)),
            false => spent,
        })
    }

    /// Returns the time spent in each phase, in milliseconds. The current phase is counted up to `now_ms`.
    #[must_use]
    pub fn phases_ms(&self, now_ms: i64) -> Vec<(Phase, u64)> {
        let begun = self
            .timed_entries()
            .filter_map(|(entry, spent)| match entry.event {
                Event::Phase { phase } => Some((phase, spent)),
                _ => None,
            });
        let begun: Vec<(Phase, u64)> = begun.collect();
        let end = self.spent_ms(now_ms);
        let ends: Vec<u64> = begun.iter().skip(1).map(|(_, at)| *at).collect();
        let ends = ends.into_iter().chain([end]);
        let spans = begun.iter().zip(ends);
        spans
            .map(|((phase, at), end)| (*phase, end.saturating_sub(*at)))
            .collect()
    }

    /// Returns the number of times that the candidate paused the interview.
    #[must_use]
    pub fn pauses(&self) -> usize {
        self.events()
            .filter(|event| **event == Event::Paused)
            .count()
    }
}

/// Whether time counts against the candidate.
#[derive(Clone, Copy, PartialEq, Eq)]
enum ClockState {
    Running,
    /// Stopped until the next event.
    Paused,
    /// Stopped until the next phase.
    BetweenPhases,
}

impl ClockState {
    fn after_event(self, event: &Event) -> Self {
        match event {
            Event::Phase { .. } => Self::Running,
            _ if event.ends_questions() => Self::BetweenPhases,
            _ if self == Self::BetweenPhases => self,
            Event::Paused => Self::Paused,
            _ => Self::Running,
        }
    }
}

/// Returns the time from `from_ms` to `to_ms`, or 0 if the system clock went backward.
fn elapsed_ms(from_ms: i64, to_ms: i64) -> u64 {
    u64::try_from(to_ms.saturating_sub(from_ms)).unwrap_or(0)
}

#[cfg(test)]
mod tests {
    use super::{Entry, Event, Phase, Transcript};

    fn transcript(events: impl IntoIterator<Item = (i64, Event)>) -> Transcript {
        let entries = events
            .into_iter()
            .map(|(at_ms, event)| Entry { at_ms, event });
        Transcript {
            entries: entries.collect(),
        }
    }

    #[test]
    fn elapsed_time_excludes_pauses_and_downtime_after_a_kill() {
        let said = |text: &str| Event::Said {
            text: text.to_owned(),
        };
        let phase = |phase| Event::Phase { phase };
        let transcript = transcript([
            (1000, phase(Phase::Requirements)),
            (3000, said("one")),
            (4000, Event::Paused),
            (90_000, Event::Resumed),
            (91_000, said("two")),
            (92_000, phase(Phase::Estimation)),
            // The program was killed here, so no `Paused` event precedes this `Resumed`.
            (500_000, Event::Resumed),
            (501_000, said("three")),
        ]);
        assert_eq!(transcript.spent_ms(502_000), 7000);
        let spans = [(Phase::Requirements, 5000), (Phase::Estimation, 2000)];
        assert_eq!(transcript.phases_ms(502_000), spans);
        let at: Vec<_> = transcript.answers().iter().map(|one| one.at_ms).collect();
        assert_eq!(at, [2000, 4000, 6000]);
    }

    #[test]
    fn an_entry_is_one_line_of_json() {
        let entry = Entry {
            at_ms: 7,
            event: Event::Said {
                text: "a\nb".to_owned(),
            },
        };
        let line = serde_json::to_string(&entry).unwrap();
        assert_eq!(line, r#"{"at_ms":7,"event":"said","text":"a\nb"}"#);
        assert_eq!(serde_json::from_str::<Entry>(&line).unwrap(), entry);
    }
}
