//! Merges the fields of the interview plan one by one, so that each field has its latest change from any device.
//!
//! A saved plan has every field, but it *changes* only those that differ from the plan before it. An import can put
//! another device's plan between the two, so it then adds a *note*, which is a document that names the changed fields.
//!
//! For example, a laptop sets a date on Monday, and a phone without a date sets the minutes on Tuesday. After Monday's
//! plan, Tuesday's would seem to clear the date, so a note says that it changes only the minutes.

use std::collections::BTreeMap;

use super::documents::{is_document, split};
use super::transfer::RecordLine;
use super::{
    AT_MS_MAX, Attempt, AttemptFilter, InterviewPlan, ParsedExport, RecordError, StudyStore,
};
use crate::plan::MINUTES_USUAL;

/// A note's item is `plan/changes/INTERVIEW_MS/MINUTES`, and its time is that of the plan.
const NOTE_PREFIX: &str = "plan/changes/";

/// The fields before the learner saves a plan.
const NO_PLAN: InterviewPlan = InterviewPlan {
    at_ms: 0,
    interview_ms: 0,
    minutes: MINUTES_USUAL,
};

/// The fields that a saved plan changes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
struct Changes {
    date: bool,
    minutes: bool,
}

impl Changes {
    fn between(before: InterviewPlan, after: InterviewPlan) -> Self {
        Self {
            date: before.interview_ms != after.interview_ms,
            minutes: before.minutes != after.minutes,
        }
    }

    fn add(&mut self, other: Self) {
        self.date |= other.date;
        self.minutes |= other.minutes;
    }

    fn apply(self, plan: InterviewPlan, current: &mut InterviewPlan) {
        current.at_ms = plan.at_ms;
        if self.date {
            current.interview_ms = plan.interview_ms;
        }
        if self.minutes {
            current.minutes = plan.minutes;
        }
    }

    fn to_note(self, plan: InterviewPlan) -> Vec<Attempt> {
        let text = match (self.date, self.minutes) {
            (true, true) => "date minutes",
            (true, false) => "date",
            (false, true) => "minutes",
            (false, false) => "nothing",
        };
        let item = format!("{NOTE_PREFIX}{}/{}", plan.interview_ms, plan.minutes);
        split(&item, text, plan.at_ms)
    }
}

fn parse_note(entry: &Attempt) -> Option<(InterviewPlan, Changes)> {
    let rest = entry.item.strip_prefix(NOTE_PREFIX);
    let (interview_ms, minutes) = rest.filter(|_| is_document(entry))?.split_once('/')?;
    let plan = InterviewPlan {
        at_ms: entry.at_ms,
        interview_ms: interview_ms.parse().ok()?,
        minutes: minutes.parse().ok()?,
    };
    let changes = Changes {
        date: entry.answer.contains("date"),
        minutes: entry.answer.contains("minutes"),
    };
    Some((plan, changes))
}

type ChangesByPlan = BTreeMap<InterviewPlan, Changes>;

/// Adds the notes among `entries`. Notes about the same plan add up, so their order doesn't matter.
fn add_notes<'a>(notes: &mut ChangesByPlan, entries: impl Iterator<Item = &'a Attempt>) {
    for (plan, changes) in entries.filter_map(parse_note) {
        notes.entry(plan).or_default().add(changes);
    }
}

fn saved_notes(store: &(impl StudyStore + ?Sized)) -> Result<ChangesByPlan, RecordError> {
    let entries = store.attempts(&AttemptFilter {
        item_prefix: Some(NOTE_PREFIX.to_owned()),
        ..AttemptFilter::default()
    })?;
    let mut notes = ChangesByPlan::new();
    add_notes(&mut notes, entries.iter().map(|it| &it.attempt));
    Ok(notes)
}

/// Applies `plans`, which are oldest first, and tells `visit` what each one changes. Returns the resulting plan.
fn replay(
    plans: &[InterviewPlan],
    notes: &ChangesByPlan,
    mut visit: impl FnMut(InterviewPlan, Changes),
) -> Option<InterviewPlan> {
    let mut current = None;
    for &plan in plans {
        let current = current.get_or_insert(NO_PLAN);
        let noted = notes.get(&plan).copied();
        let changes = noted.unwrap_or(Changes::between(*current, plan));
        changes.apply(plan, current);
        visit(plan, changes);
    }
    current
}

/// Returns the latest value of each field, or `None` if the learner hasn't made a plan.
pub(crate) fn current_plan(
    store: &(impl StudyStore + ?Sized),
) -> Result<Option<InterviewPlan>, RecordError> {
    Ok(replay(&store.plans()?, &saved_notes(store)?, |_, _| {}))
}

/// Returns `plan` with a time that sorts after every saved plan, even after one from a fast clock.
pub(crate) fn after_saved_plans(
    store: &dyn StudyStore,
    plan: InterviewPlan,
) -> Result<InterviewPlan, RecordError> {
    let at_ms = match store.plans()?.pop() {
        Some(last) if last.at_ms >= AT_MS_MAX => last.at_ms,
        Some(last) => plan.at_ms.max(last.at_ms + 1),
        None => plan.at_ms,
    };
    Ok(InterviewPlan { at_ms, ..plan })
}

/// Returns the notes to add with `export`, so that each plan still changes what it changed on its own device.
pub(crate) fn notes_for_import(
    store: &dyn StudyStore,
    export: &ParsedExport,
) -> Result<Vec<Attempt>, RecordError> {
    let mut imported = Vec::from_iter(export.lines.iter().filter_map(|(_, line)| match line {
        RecordLine::Plan(plan) => Some(*plan),
        RecordLine::Attempt(_) | RecordLine::Reset(_) => None,
    }));
    imported.sort_by_key(|plan| plan.at_ms);
    let (mut plans, mut notes) = (store.plans()?, saved_notes(store)?);

    let mut meant = ChangesByPlan::new();
    replay(&plans, &notes, |plan, changes| {
        meant.entry(plan).or_default().add(changes);
    });
    add_notes(&mut notes, export.attempts());
    replay(&imported, &notes, |plan, changes| {
        if !meant.contains_key(&plan) {
            plans.push(plan);
        }
        meant.entry(plan).or_default().add(changes);
    });
    plans.sort_by_key(|plan| plan.at_ms);

    let (mut current, mut added) = (NO_PLAN, Vec::new());
    for plan in plans {
        let changes = meant[&plan];
        let noted = notes.get(&plan).copied();
        if noted.unwrap_or(Changes::between(current, plan)) != changes {
            added.extend(changes.to_note(plan));
            notes.insert(plan, changes);
        }
        changes.apply(plan, &mut current);
    }
    Ok(added)
}
