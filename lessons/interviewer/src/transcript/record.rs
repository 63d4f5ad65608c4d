//! What each event of a journal means.
//!
//! [`Event`] is released, and can't gain a variant or a field. Newer records are therefore stored in its variants, under
//! names that those never use otherwise. Only this module knows these forms. A program can push entries at any time, so
//! a record is a view of its event, and nothing is cached.

use std::borrow::Cow;
use std::marker::PhantomData;

use serde::Serialize;
use serde::de::DeserializeOwned;

use super::line_role::LineRole;
use super::{Event, Transcript};
use crate::board_question::{BoardAnswer, BoardQuestion};
use crate::measure::{OpenPrediction, PosedPrediction};
use crate::phase::Phase;
use crate::practice::AnswerTicks;
use crate::reader::StoredReading;
use crate::report::changes::AttemptTally;
use crate::run_review::RunReview;
use crate::show_me::PuzzleAttempt;

const VERSION_KEY: &str = "rules";
const ATTEMPTS_PREFIX: &str = "earlier-attempts:";
const OPENS_REVISIT_KEY: &str = "opens-revisit";
const ROLE_KEYS: [(LineRole, &str); 8] = [
    (LineRole::BoardResult, "board-result"),
    (LineRole::ClosesRevisit, "closes-revisit"),
    (LineRole::HeldByAssistant, "held-by-assistant"),
    (LineRole::Hint, "hint"),
    (LineRole::Practice, "practice"),
    (LineRole::ReadsPaths, "reads-paths"),
    (LineRole::AsksToRedraw, "asks-to-redraw"),
    (LineRole::Twist, "twist"),
];
const BOARD_KEY: &str = "board";
const RATE_KEY: &str = "board-rate";
const SKIPPED_KEY: &str = "board-skipped";
const NO_QUESTION: &str = "null";
const PUZZLE_KEY: &str = "show-me";
const REVIEW_KEY: &str = "run-review";
const ADVICE_KEY: &str = "advice";
const READING_KEY: &str = "reading";
const TICKS_KEY: &str = "ticks";
const LAST_ATTEMPT_KEY: &str = "last-attempt";

pub(crate) enum JournalRecord<'a> {
    /// The version of the interview's rules.
    Version(u8),
    /// What the interviewer's next line does.
    Role(LineRole),
    EarlierAttempts {
        /// The fingerprints of the questions that they asked.
        fingerprints: &'a str,
        /// The order of this attempt's twists.
        twist_order: usize,
    },
    BoardQuestion(StoredJson<'a, BoardQuestion>),
    /// The design offers no further question in this phase.
    NoBoardQuestion,
    BoardAnswer(BoardAnswer),
    Puzzle(StoredJson<'a, PuzzleAttempt>),
    RunReview(StoredJson<'a, RunReview>),
    /// What a language model suggests practicing, with one suggestion per line.
    Advice {
        model: &'a str,
        text: &'a str,
    },
    /// The scores that a reader gave after the interview.
    Reading(StoredJson<'a, StoredReading>),
    /// The figures of the candidate's previous attempt at the same problem.
    LastAttempt(StoredJson<'a, AttemptTally>),
    /// The points of a strong answer that the candidate says they made.
    Ticks(StoredJson<'a, AnswerTicks>),
    /// An event that means what its variant says.
    Plain(&'a Event),
}

/// A large value that is parsed on demand, because most passes over a journal need only the kind of each record.
pub(crate) struct StoredJson<'a, T>(Cow<'a, str>, PhantomData<T>);

impl<'a, T: Serialize + DeserializeOwned> StoredJson<'a, T> {
    pub(crate) fn new(value: &T) -> Self {
        Self(serde_json::json!(value).to_string().into(), PhantomData)
    }

    fn from_text(text: &'a str) -> Self {
        Self(text.into(), PhantomData)
    }

    pub(crate) fn parse(&self) -> Option<T> {
        serde_json::from_str(&self.0).ok()
    }
}

impl<'a> JournalRecord<'a> {
    fn decode(event: &'a Event) -> Option<Self> {
        Some(match event {
            Event::Marked { dimension, mark } => match dimension.as_str() {
                VERSION_KEY => Self::Version(*mark),
                OPENS_REVISIT_KEY => {
                    Self::Role(LineRole::OpensRevisit(*Phase::ALL.get(usize::from(*mark))?))
                }
                key if let Some(fingerprints) = key.strip_prefix(ATTEMPTS_PREFIX) => {
                    Self::EarlierAttempts {
                        fingerprints,
                        twist_order: usize::from(*mark),
                    }
                }
                key => Self::Role(ROLE_KEYS.iter().find(|(_, it)| *it == key)?.0),
            },
            Event::Posed { predictions } => {
                let posed = predictions.first().filter(|it| it.open.id == BOARD_KEY)?;
                match posed.script.as_str() {
                    NO_QUESTION => Self::NoBoardQuestion,
                    text => Self::BoardQuestion(StoredJson::from_text(text)),
                }
            }
            Event::Predicted { given }
                if given.contains_key(BOARD_KEY) || given.contains_key(SKIPPED_KEY) =>
            {
                Self::BoardAnswer(BoardAnswer {
                    choice: given.get(BOARD_KEY).copied(),
                    rate: given.get(RATE_KEY).copied(),
                })
            }
            Event::Offered { topics } if topics.first()? == PUZZLE_KEY => {
                Self::Puzzle(StoredJson::from_text(topics.get(1)?))
            }
            Event::Offered { topics } if topics.first()? == REVIEW_KEY => {
                Self::RunReview(StoredJson::from_text(topics.get(1)?))
            }
            Event::Offered { topics } if topics.first()? == READING_KEY => {
                Self::Reading(StoredJson::from_text(topics.get(1)?))
            }
            Event::Offered { topics } if topics.first()? == LAST_ATTEMPT_KEY => {
                Self::LastAttempt(StoredJson::from_text(topics.get(1)?))
            }
            Event::Offered { topics } if topics.first()? == TICKS_KEY => {
                Self::Ticks(StoredJson::from_text(topics.get(1)?))
            }
            Event::ModelScored {
                model,
                dimension,
                reason: text,
                ..
            } if dimension == ADVICE_KEY => Self::Advice { model, text },
            _ => return None,
        })
    }

    pub(crate) fn encode(self) -> Event {
        let marked = |key: &str, mark| Event::Marked {
            dimension: key.to_owned(),
            mark,
        };
        let posed = |script: &str| Event::Posed {
            predictions: vec![PosedPrediction {
                open: OpenPrediction {
                    id: BOARD_KEY.to_owned(),
                    question: String::new(),
                    options: vec![String::new()],
                },
                actual: 0,
                why: String::new(),
                script: script.to_owned(),
            }],
        };
        match self {
            Self::Version(version) => marked(VERSION_KEY, version),
            Self::Role(LineRole::OpensRevisit(phase)) => marked(OPENS_REVISIT_KEY, phase as u8),
            Self::Role(role) => {
                let row = ROLE_KEYS.iter().find(|(it, _)| *it == role);
                marked(row.expect("every other role has a key").1, 0)
            }
            Self::EarlierAttempts {
                fingerprints,
                twist_order,
            } => marked(&[ATTEMPTS_PREFIX, fingerprints].concat(), twist_order as u8),
            Self::BoardQuestion(question) => posed(&question.0),
            Self::NoBoardQuestion => posed(NO_QUESTION),
            Self::BoardAnswer(answer) => {
                let choice = answer.choice.map_or((SKIPPED_KEY, 0), |it| (BOARD_KEY, it));
                let rate = answer.rate.map(|it| (RATE_KEY, it));
                let parts = rate.into_iter().chain([choice]);
                Event::Predicted {
                    given: parts.map(|(id, value)| (id.to_owned(), value)).collect(),
                }
            }
            Self::Puzzle(attempt) => Event::Offered {
                topics: vec![PUZZLE_KEY.to_owned(), attempt.0.into_owned()],
            },
            Self::RunReview(review) => Event::Offered {
                topics: vec![REVIEW_KEY.to_owned(), review.0.into_owned()],
            },
            Self::Advice { model, text } => Event::ModelScored {
                model: model.to_owned(),
                dimension: ADVICE_KEY.to_owned(),
                score: 0,
                quote: String::new(),
                reason: text.to_owned(),
            },
            Self::Reading(reading) => Event::Offered {
                topics: vec![READING_KEY.to_owned(), reading.0.into_owned()],
            },
            Self::LastAttempt(tally) => Event::Offered {
                topics: vec![LAST_ATTEMPT_KEY.to_owned(), tally.0.into_owned()],
            },
            Self::Ticks(ticks) => Event::Offered {
                topics: vec![TICKS_KEY.to_owned(), ticks.0.into_owned()],
            },
            Self::Plain(event) => event.clone(),
        }
    }
}

impl Event {
    pub(crate) fn record(&self) -> JournalRecord<'_> {
        JournalRecord::decode(self).unwrap_or(JournalRecord::Plain(self))
    }

    /// Returns whether the event means what its variant says.
    pub(crate) fn is_plain(&self) -> bool {
        JournalRecord::decode(self).is_none()
    }
}

impl Transcript {
    /// Returns the record of each entry, oldest first.
    pub(crate) fn records(&self) -> impl DoubleEndedIterator<Item = JournalRecord<'_>> {
        self.events().map(Event::record)
    }

    /// Returns the events that mean what their variants say, oldest first.
    pub(crate) fn plain_events(&self) -> impl DoubleEndedIterator<Item = &Event> {
        self.events().filter(|it| it.is_plain())
    }
}

#[cfg(test)]
mod tests {
    use super::Event;

    #[test]
    fn each_record_keeps_the_form_that_the_releases_stored() {
        let records = r#"{"event":"marked","dimension":"rules","mark":7}
{"event":"marked","dimension":"opens-revisit","mark":2}
{"event":"marked","dimension":"asks-to-redraw","mark":0}
{"event":"marked","dimension":"earlier-attempts:0a1b2c3d /","mark":1}
{"event":"posed","predictions":[{"id":"board","question":"","options":[""],"actual":0,"why":"","script":"null"}]}
{"event":"posed","predictions":[{"id":"board","question":"","options":[""],"actual":0,"why":"","script":"{}"}]}
{"event":"predicted","given":{"board":1,"board-rate":50000}}
{"event":"predicted","given":{"board-skipped":0}}
{"event":"offered","topics":["show-me","{}"]}
{"event":"offered","topics":["run-review","{}"]}
{"event":"offered","topics":["reading","{}"]}
{"event":"offered","topics":["last-attempt","{}"]}
{"event":"offered","topics":["ticks","{}"]}
{"event":"model-scored","model":"m","dimension":"advice","score":0,"quote":"","reason":"Practice."}"#;
        let plain = r#"{"event":"marked","dimension":"api","mark":3}
{"event":"posed","predictions":[]}
{"event":"predicted","given":{"zone":1}}
{"event":"offered","topics":[]}"#;
        for (lines, is_plain) in [(records, false), (plain, true)] {
            for line in lines.lines() {
                let event: Event = serde_json::from_str(line).unwrap();
                assert_eq!(event.is_plain(), is_plain, "{line}");
                let stored = serde_json::to_string(&event.record().encode()).unwrap();
                assert_eq!(stored, line);
            }
        }
    }
}
