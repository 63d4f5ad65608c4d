//! Decodes the lines of versions 1 to 9, which stored newer records in older kinds of event, under reserved names.

use serde::Deserialize as _;
use serde_json::{Value, from_str, from_value};

use super::defaults::pin_earlier_defaults;
use super::verdicts::{convert_check, convert_claim};
use crate::board_question::BoardAnswer;
use crate::phase::Phase;
use crate::reader::{InterviewReader, ReaderScore, StoredReading};
use crate::run_review::RunReview;
use crate::transcript::Event;
use crate::transcript::line_role::LineRole;

pub(super) const KEYWORD_SUMMARY: &str =
    "Keyword matching suggested a score, which you accepted or changed.";

/// What a journal says that no event of today records.
#[derive(Default)]
pub(super) struct RetiredFacts {
    /// Each dimension's score from the keyword matching of release 0.1.0, oldest first.
    pub(super) keyword_scores: Vec<(String, u8)>,
    /// Whether a later release than 0.1.0 assessed or ended the interview.
    pub(super) has_later_events: bool,
    /// The candidate's reply when asked whether they had volunteered a limitation.
    pub(super) named_limitation: Option<bool>,
    /// Whether the first design that was reviewed only named a product.
    pub(super) named_product: Option<bool>,
}

/// Returns the events that a line stands for, or `None` if it is damaged. A line whose record is unreadable has none.
pub(super) fn decode_line(line: &Value, retired: &mut RetiredFacts) -> Option<Vec<Event>> {
    let mut line = line.clone();
    pin_earlier_defaults(&mut line);
    let line = &line;
    let (posed, given) = (&line["predictions"][0], &line["given"]);
    let number = |name: &str| usize::deserialize(&given[name]).ok();
    let event = match line["event"].as_str()? {
        "marked" => {
            let mark = u8::deserialize(&line["mark"]).ok()?;
            return Some(decode_mark(line["dimension"].as_str()?, mark, retired));
        }
        "own-limit" => {
            retired.named_limitation = Some(line["named"].as_bool()?);
            Some(Event::Reviewing)
        }
        "posed" if posed["id"] == "board" => match posed["script"].as_str()? {
            "null" => Some(Event::NoBoardQuestion),
            text => from_str(text)
                .ok()
                .and_then(|mut question| {
                    pin_earlier_defaults(&mut question);
                    from_value(question).ok()
                })
                .map(|question| Event::BoardQuestion { question }),
        },
        "predicted" if number("board").or(number("board-skipped")).is_some() => {
            let (choice, rate) = (number("board"), number("board-rate"));
            Some(Event::BoardAnswered {
                answer: BoardAnswer { choice, rate },
            })
        }
        "offered"
            if let Some(
                name @ ("show-me" | "run-review" | "reading" | "last-attempt" | "ticks"),
            ) = line["topics"][0].as_str() =>
        {
            decode_topic(name, line["topics"][1].as_str()?, retired)
        }
        "tried" => {
            let mut line = line.clone();
            line["claims"]
                .as_array_mut()?
                .iter_mut()
                .try_for_each(convert_claim)?;
            Some(Event::deserialize(&line).ok()?)
        }
        "model-scored" if line["dimension"] == "advice" => Some(Event::Advised {
            model: line["model"].as_str()?.to_owned(),
            text: line["reason"].as_str()?.to_owned(),
        }),
        kind => {
            retired.has_later_events |= matches!(kind, "reviewing" | "ended-early" | "assessed");
            Some(Event::deserialize(line).ok()?)
        }
    };
    Some(Vec::from_iter(event))
}

fn decode_mark(name: &str, mark: u8, retired: &mut RetiredFacts) -> Vec<Event> {
    let role = |role| Event::Role { role };
    vec![match name {
        "rules" => return Vec::new(),
        "opens-revisit" => match Phase::ALL.get(usize::from(mark)) {
            Some(&phase) => role(LineRole::OpensRevisit(phase)),
            None => return Vec::new(),
        },
        "closes-revisit" => role(LineRole::ClosesRevisit),
        "board-result" => role(LineRole::BoardResult),
        "hint" => role(LineRole::Hint),
        "reads-paths" => role(LineRole::ReadsPaths),
        "asks-to-redraw" => role(LineRole::AsksToRedraw),
        "twist" => role(LineRole::Twist),
        "practice" => Event::PracticeChosen,
        "held-by-assistant" => Event::HandedToAssistant,
        _ if let Some(fingerprints) = name.strip_prefix("earlier-attempts:") => {
            Event::EarlierAttempts {
                fingerprints: fingerprints.to_owned(),
                twist_order: usize::from(mark),
            }
        }
        dimension => {
            retired.keyword_scores.push((dimension.to_owned(), mark));
            return vec![Event::Reviewing, keyword_reading(dimension, mark)];
        }
    }]
}

/// The candidate had the last word on such a score, so it stays theirs if the interview goes on.
fn keyword_reading(dimension: &str, mark: u8) -> Event {
    let score = ReaderScore {
        dimension: dimension.to_owned(),
        score: mark.into(),
        quote: String::new(),
        comment: KEYWORD_SUMMARY.to_owned(),
    };
    let reading = StoredReading {
        reader: InterviewReader::Candidate,
        scores: vec![score],
        practice: Vec::new(),
    };
    Event::ReaderScored { reading }
}

fn decode_topic(name: &str, text: &str, retired: &mut RetiredFacts) -> Option<Event> {
    Some(match name {
        "show-me" => Event::Puzzle {
            attempt: from_str(text).ok()?,
        },
        "run-review" => {
            let mut stored: Value = from_str(text).ok()?;
            let checks = stored.get_mut("checks")?.as_array_mut()?;
            checks.iter_mut().try_for_each(convert_check)?;
            let review = RunReview::deserialize(&stored).ok()?;
            let is_product = stored["is_product"] == true;
            retired.named_product.get_or_insert(is_product);
            Event::RunReviewed { review }
        }
        "reading" => Event::ReaderScored {
            reading: from_str(text).ok()?,
        },
        "last-attempt" => Event::LastAttempt {
            tally: from_str(text).ok()?,
        },
        _ => Event::Ticked {
            ticks: from_str(text).ok()?,
        },
    })
}
