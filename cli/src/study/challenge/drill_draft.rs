//! Saves a drill after each step, so that it continues later in the terminal or in the browser.

use std::path::Path;

use kvorum_challenges::{Drill, DrillAnswers, empty_store};
use kvorum_quiz::work::conflict_copy;
use kvorum_quiz::{Clock as _, Record, SystemClock};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::elapsed_ms_since;
use crate::exit::Stop;
use crate::study::record::with_work;

const PREFIX: &str = "drill/";

/// A drill in progress. The drill page has the same type.
#[derive(Default, Serialize, Deserialize)]
pub(super) struct DrillDraft {
    pub(super) text: String,
    /// Whether the learner has moved on to the questions.
    pub(super) is_drawn: bool,
    pub(super) traces: Vec<Vec<String>>,
    pub(super) failures: Vec<(String, String)>,
    elapsed_ms: u64,
}

pub(super) struct SavedDrill<'a> {
    pub(super) draft: DrillDraft,
    record: &'a Record,
    db: Option<&'a Path>,
    key: String,
    /// An unfinished drill that a script hasn't asked to continue. While it exists, nothing is saved over it.
    pub(super) unopened: Option<DrillDraft>,
    /// The value that this process last read or wrote, and when.
    stored: Value,
    stored_ms: i64,
}

impl<'a> SavedDrill<'a> {
    /// Continues an unfinished drill with this brief and lesson, or else starts the one that `choose` returns. A script
    /// can't see where a drill stopped, so it always starts one.
    pub(super) fn open(
        record: &'a Record,
        db: Option<&'a Path>,
        brief: Option<&str>,
        lesson: Option<u8>,
        is_interactive: bool,
        choose: impl Fn(Option<&str>, Option<u8>) -> Result<Drill, String>,
    ) -> Result<(Drill, Self), Stop> {
        let mut drafts = with_work(record, db, |work| work.read(PREFIX))?;
        let unfinished = drafts.keys().find_map(|key| {
            let (own_brief, own_lesson) = key[PREFIX.len()..].split_once('/')?;
            let own = (Some(own_brief), own_lesson.parse().ok());
            let is_wanted = is_interactive && (brief.or(own.0), lesson.or(own.1)) == own;
            is_wanted.then(|| choose(own.0, own.1).ok())?
        });
        let drill = unfinished
            .map_or_else(|| choose(brief, lesson), Ok)
            .map_err(Stop::Usage)?;
        let key = format!("{PREFIX}{}/{}", drill.id.brief, drill.id.lesson);
        let stored = drafts.remove(&key).unwrap_or_default();
        let mut unopened = DrillDraft::deserialize(&stored).ok();
        let draft = unopened
            .take_if(|_| is_interactive)
            .unwrap_or_else(|| DrillDraft {
                text: empty_store(),
                ..DrillDraft::default()
            });
        let stored_ms = SystemClock.now_ms();
        Ok((
            drill,
            Self {
                draft,
                record,
                db,
                key,
                unopened,
                stored,
                stored_ms,
            },
        ))
    }

    /// Replaces the drawing, and drops the answers about the previous one.
    pub(super) fn set_drawing(&mut self, text: String, is_drawn: bool) -> Result<(), Stop> {
        self.change(|draft| {
            *draft = DrillDraft {
                text,
                is_drawn,
                elapsed_ms: draft.elapsed_ms,
                ..DrillDraft::default()
            };
        })
    }

    pub(super) fn change(&mut self, change: impl FnOnce(&mut DrillDraft)) -> Result<(), Stop> {
        change(&mut self.draft);
        self.draft.elapsed_ms = self
            .draft
            .elapsed_ms
            .saturating_add(elapsed_ms_since(self.stored_ms));
        self.write(json!(self.draft))
    }

    pub(super) fn remove(&mut self) -> Result<(), Stop> {
        self.write(Value::Null)
    }

    pub(super) fn answers(&self) -> DrillAnswers {
        DrillAnswers {
            text: self.draft.text.clone(),
            traces: [0, 1].map(|at| self.draft.traces.get(at).cloned().unwrap_or_default()),
            failures: self.draft.failures.clone(),
            elapsed_ms: self.draft.elapsed_ms,
        }
    }

    /// If the browser has changed the draft in the meantime, its version becomes a copy.
    fn write(&mut self, value: Value) -> Result<(), Stop> {
        if self.unopened.is_some() {
            self.stored_ms = SystemClock.now_ms();
            return Ok(());
        }
        with_work(self.record, self.db, |work| {
            while let Some(other) = work.swap(&self.key, &self.stored, &value)? {
                if !other.is_null() {
                    let (key, copy) = conflict_copy(&self.key, &other);
                    work.swap(&key, &Value::Null, &copy)?;
                }
                self.stored = other;
            }
            Ok(())
        })?;
        (self.stored, self.stored_ms) = (value, SystemClock.now_ms());
        Ok(())
    }
}
