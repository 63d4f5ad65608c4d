//! Converts a journal of versions 1 to 9 to today's entries. No other code knows these versions.
//!
//! | Version | What it added |
//! |---|---|
//! | 1 | It has no version line. A run checks only the design's claims, and self-assessment counts toward the verdict. |
//! | 2 | A run checks every requirement, twists change them, and self-assessment is only a checklist. |
//! | 3 | A third twist can require what the design had claimed. |
//! | 4 | Questions about the design, going back, and the list of things to fix |
//! | 5 | Records of the lines that give a result or go back |
//! | 6 | Records of the hints and twists |
//! | 7 | The design is scored by its requirements, and the candidate can try a fix before seeing one. |
//! | 8 | The report states facts, and only readers give scores. |
//! | 9 | Only a hint shows a run's fixes. |
//!
//! An unfinished interview goes on under today's rules. One that Kvorum has scored keeps its report, which is computed
//! here under the rules of its version and stored as an event.

mod defaults;
mod events;
mod report;
mod scores;
mod verdicts;
mod wording;

use std::ops::Deref;

use serde_json::Value;

use crate::session::Session;
use crate::transcript::line_role::LineRole;
use crate::transcript::{Entry, Event};
use events::{RetiredFacts, decode_line};

/// An interview's converted events, with what only the rules of its own version need.
struct EarlierInterview {
    session: Session,
    version: u64,
    retired: RetiredFacts,
}

impl Deref for EarlierInterview {
    type Target = Session;

    fn deref(&self) -> &Session {
        &self.session
    }
}

/// The result depends only on the lines and on the interview's scenario.
pub(super) fn convert(lines: &[Value], version: u64) -> Vec<Entry> {
    let (entries, retired) = decode_lines(lines, version);
    let Some(session) = Session::from_entries(entries.clone()) else {
        return entries;
    };
    let mut interview = EarlierInterview {
        session,
        version,
        retired,
    };
    // Only version 9 has entries that refer to others by their indexes, and it gets no further ones.
    if version < 9 {
        interview.record_shown_fixes();
    }
    if version < 8 && interview.has_ended() {
        let report = Box::new(report::build_report(&interview));
        interview
            .session
            .record_event(i64::MIN, Event::Reported { report });
    }
    interview.session.transcript.entries
}

fn decode_lines(lines: &[Value], version: u64) -> (Vec<Entry>, RetiredFacts) {
    let (mut entries, mut retired) = (Vec::<Entry>::new(), RetiredFacts::default());
    // For each readable line, the index of its last entry.
    let mut new_indexes = Vec::new();
    for line in lines {
        let Some(at_ms) = line["at_ms"].as_i64() else {
            continue;
        };
        let Some(events) = decode_line(line, &mut retired) else {
            continue;
        };
        for mut event in events {
            if let Event::Ticked { ticks } = &mut event
                && let Some(&index) = new_indexes.get(ticks.entry)
            {
                ticks.entry = index;
            }
            entries.extend(wording::find_rewording(&event).map(|event| Entry { at_ms, event }));
            if !matches!(
                entries.last(),
                Some(Entry {
                    event: Event::Role { .. },
                    ..
                })
            ) && let Some(role) = wording::role_of_unmarked_line(&event, version)
            {
                entries.push(Entry {
                    at_ms,
                    event: Event::Role { role },
                });
            }
            entries.push(Entry { at_ms, event });
        }
        new_indexes.push(entries.len().saturating_sub(1));
    }
    (entries, retired)
}

impl EarlierInterview {
    /// Marks the runs whose fixes the candidate saw without asking, so that no report says that they worked unaided.
    fn record_shown_fixes(&mut self) {
        let events = self.transcript.events().enumerate();
        let runs = events.filter(|it| matches!(it.1, Event::Tried { .. }));
        let shown = Vec::from_iter(runs.map(|it| it.0).filter(|&it| self.showed_fixes(it)));
        let entries = &mut self.session.transcript.entries;
        for run in shown.into_iter().rev() {
            let (at_ms, event) = (entries[run].at_ms, Event::FixesShown);
            entries.insert(run + 1, Entry { at_ms, event });
        }
    }

    /// From version 7, a round's first run withheld its fixes, unless the candidate didn't explain the failure.
    fn showed_fixes(&self, run: usize) -> bool {
        let lines = Vec::from_iter(self.transcript.events().zip(self.transcript.line_roles()));
        let before = lines[..run].iter().rev();
        let mut before = before.take_while(|it| it.1 != Some(LineRole::Twist));
        let after = lines[run..].iter().map(|it| it.0);
        let mut after = after.take_while(|it| !matches!(it, Event::Designed { .. }));
        let gives_up = |event: &Event| matches!(event, Event::Said { text } if text.is_empty() || self.is_conversational_remark(text));
        self.version < 7
            || after.any(gives_up)
            || !self.is_held_by_assistant() && before.any(|it| matches!(it.0, Event::Tried { .. }))
    }
}
