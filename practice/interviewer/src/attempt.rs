//! Makes an interview differ from the candidate's earlier ones, in its numbers, its twists and its questions.
//!
//! A journal starts with a summary of what those interviews asked, so that it never depends on another journal.

use kvorum::base::hash::hash64;

use crate::board_question::asked_questions;
use crate::phase::{Length, Level};
use crate::report::changes::record_last_attempt;
use crate::requirements::scenario_twists;
use crate::scenario::edition::Edition;
use crate::scenario::{self, Scenario};
use crate::session::Session;
use crate::transcript::{Entry, Event};

/// A summary lists each earlier interview, oldest first, as the fingerprints of its questions.
const ATTEMPT_SEPARATOR: &str = "/";
/// The most earlier interviews that a new one avoids repeating.
const REMEMBERED_ATTEMPTS_MAX: usize = 8;

/// Identifies a question by its ID or its text. Other numbers don't make it a new question.
fn fingerprint(question: &str) -> String {
    let letters = question.replace(|it: char| !it.is_alphabetic(), "");
    format!("{:08x} ", hash64(letters.as_bytes()) as u32)
}

fn recency_in(summary: &str, question: &str) -> usize {
    let wanted = fingerprint(question);
    let attempts = (1..).zip(summary.split(ATTEMPT_SEPARATOR));
    attempts
        .filter(|it| it.1.contains(&wanted))
        .last()
        .map_or(0, |it| it.0)
}

fn first_twist_kind(scenario: &Scenario) -> &'static str {
    scenario_twists(scenario)
        .next()
        .map_or("", |it| it.1.kind())
}

/// Returns the scenario of a journal that names `named`. If its author has since removed the order of twists, the
/// journal still opens.
pub(crate) fn scenario_for_journal(
    named: &'static Scenario,
    entries: &[Entry],
) -> &'static Scenario {
    let reordered = entries.iter().find_map(|it| {
        let Event::EarlierAttempts { twist_order, .. } = it.event else {
            return None;
        };
        scenario::find(&named.id)?
            .with_edition(Edition {
                twist_order,
                ..named.edition()
            })
            .ok()
    });
    reordered.unwrap_or(named)
}

/// The first two attempts show both variants. After that, the candidate can't tell which one comes next.
fn next_edition(scenario: &Scenario, earlier: &[&Session], at_ms: i64) -> usize {
    let plan = scenario.attempts();
    let Some(last) = earlier.last().map(|it| it.scenario.edition().number) else {
        return plan.first_edition();
    };
    let mut others = Vec::from_iter((1..=plan.edition_count()).filter(|&it| it != last.max(1)));
    others.sort_by_key(|&it| {
        let shuffled = (earlier.len() > 1).then(|| hash64(format!("{it} {at_ms}").as_bytes()));
        (plan.scale(it) == plan.scale(last), shuffled)
    });
    others.first().copied().unwrap_or(last)
}

/// What the candidate asks for when they start an interview.
#[derive(Clone, Copy, Debug)]
pub struct AttemptRequest {
    /// The problem. If it is an edition, the interview uses that one.
    pub scenario: &'static Scenario,
    /// Whether the candidate brings a design for exactly these requirements, so that they must not change.
    pub has_design: bool,
    /// The candidate's seniority.
    pub level: Level,
    /// The length of the interview.
    pub length: Length,
}

impl AttemptRequest {
    /// Returns the first entries of an interview that follows those in `past`.
    pub(crate) fn opening_entries(&self, past: &[Session], at_ms: i64) -> Vec<Entry> {
        let written = scenario::find(&self.scenario.id).unwrap_or(self.scenario);
        let mut earlier = Vec::from_iter(
            past.iter()
                .filter(|it| it.scenario.id == written.id && it.has_got_under_way()),
        );
        earlier.sort_by_key(|it| it.begun_ms());
        let earlier = &earlier[earlier.len().saturating_sub(REMEMBERED_ATTEMPTS_MAX)..];
        let summary = Vec::from_iter(earlier.iter().map(|it| it.summarize_questions()))
            .join(ATTEMPT_SEPARATOR);
        let number = match self.scenario.edition().number {
            0 if !self.has_design => next_edition(written, earlier, at_ms),
            chosen => chosen,
        };
        let orders = written.editions().filter(|it| it.number == number);
        let scenario = orders
            .filter_map(|it| written.with_edition(it).ok())
            .min_by_key(|it| recency_in(&summary, first_twist_kind(it)))
            .unwrap_or(self.scenario);
        let began = Event::Began {
            scenario: scenario.name(),
            level: self.level,
            length: self.length,
        };
        let summary = (!earlier.is_empty()).then_some(Event::EarlierAttempts {
            fingerprints: summary,
            twist_order: scenario.edition().twist_order,
        });
        let events = [began]
            .into_iter()
            .chain(summary)
            .chain(record_last_attempt(earlier, self.length));
        events.map(|event| Entry { at_ms, event }).collect()
    }
}

impl Session {
    /// An interview that was left at its first question doesn't count as an attempt.
    fn has_got_under_way(&self) -> bool {
        self.transcript.events().any(|it| {
            matches!(
                it,
                Event::Said { .. } | Event::Inquired { .. } | Event::Passed | Event::Tried { .. }
            )
        })
    }

    fn summarize_questions(&self) -> String {
        let at_board = asked_questions(&self.transcript);
        let mut asked = Vec::from_iter(at_board.iter().map(|it| it.question.id.as_str()));
        asked.extend((self.twist_count() > 0).then(|| first_twist_kind(self.scenario)));
        for event in self.transcript.events() {
            match event {
                Event::Asked { say } => asked.push(say),
                Event::Posed { predictions } => {
                    asked.extend(predictions.iter().map(|it| it.open.id.as_str()))
                }
                _ => {}
            }
        }
        asked.sort_unstable();
        asked.dedup();
        asked.into_iter().map(fingerprint).collect()
    }

    fn earlier_questions(&self) -> &str {
        let summary = self.transcript.events().find_map(|it| match it {
            Event::EarlierAttempts { fingerprints, .. } => Some(fingerprints.as_str()),
            _ => None,
        });
        summary.unwrap_or_default()
    }

    /// Returns 0 if no earlier attempt asked the question with this ID or text, and otherwise a number that is larger
    /// for a later attempt.
    pub(crate) fn recency(&self, question: &str) -> usize {
        recency_in(self.earlier_questions(), question)
    }

    pub(crate) fn was_asked_last_time(&self, question: &str) -> bool {
        self.recency(question) == self.earlier_questions().split(ATTEMPT_SEPARATOR).count()
    }
}
