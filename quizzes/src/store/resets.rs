//! Decides which answers a reset covers, and what an import does to resets.
//!
//! A reset is local. It covers the answers that its device had, and only importing its backup undoes it. A [`Reset`] is
//! just a lesson and a time, so the other facts about it are *notes*, which are documents in the answer log.
//!
//! For example, a laptop resets lesson 3 on Tuesday, and then imports an answer that a phone gave on Monday. The import
//! adds a note that spares this answer from the reset.

use std::collections::{BTreeMap, BTreeSet};

use super::documents::{is_document, split};
use super::rules::{AttemptIdentity, attempt_identity};
use super::tally::is_answer;
use super::transfer::{ExportSource, RecordLine};
use super::{Attempt, AttemptFilter, ParsedExport, RecordError, Reset, StudyStore};
use crate::bank::revision::hash_text;
use crate::learner::memory::CLOCK_SKEW_MS_MAX;
use crate::plan_options::is_plan_option;

/// A note's item is `reset/KIND/LESSON`, and its time is that of the reset.
const NOTE_PREFIX: &str = "reset/";
/// The number of answers that one note lists. Their IDs fit into one entry of the log.
const SPARED_PER_NOTE: usize = 200;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum NoteKind {
    /// The reset doesn't cover the answers that the note lists.
    Spared,
    /// The reset has a backup that names it.
    BackedUp,
    /// Another device made the reset, and this one took it over with that device's whole history.
    Adopted,
}

impl NoteKind {
    fn name(self) -> &'static str {
        match self {
            Self::Spared => "spared",
            Self::BackedUp => "backed-up",
            Self::Adopted => "adopted",
        }
    }

    fn entries(self, reset: Reset, text: &str) -> Vec<Attempt> {
        let item = format!("{NOTE_PREFIX}{}/{}", self.name(), reset.lesson);
        split(&item, &format!("{text}\n"), reset.at_ms)
    }
}

fn parse_note(entry: &Attempt) -> Option<(NoteKind, Reset)> {
    let rest = entry.item.strip_prefix(NOTE_PREFIX);
    let (name, lesson) = rest.filter(|_| is_document(entry))?.split_once('/')?;
    let kinds = [NoteKind::Spared, NoteKind::BackedUp, NoteKind::Adopted];
    let (at_ms, lesson) = (entry.at_ms, lesson.parse().ok()?);
    let kind = kinds.into_iter().find(|it| it.name() == name)?;
    Some((kind, Reset { at_ms, lesson }))
}

/// Returns whether `entry` says where a reset came from, which is true only on this device.
pub(crate) fn is_local_note(entry: &Attempt) -> bool {
    parse_note(entry).is_some_and(|(kind, _)| kind != NoteKind::Spared)
}

/// Returns the note that keeps every import but its own backup from undoing `reset`.
pub(crate) fn backup_note(reset: Reset) -> Vec<Attempt> {
    NoteKind::BackedUp.entries(reset, "")
}

/// Identifies an answer, with its regrades, on every device.
fn answer_id(answer: &Attempt) -> String {
    let (at_ms, seed, item, kind) = attempt_identity(answer);
    hash_text(&format!("{at_ms} {seed} {kind} {item}"))
}

/// The resets that are in effect, with their notes.
#[derive(Debug, Default)]
pub(crate) struct ResetRules {
    resets: Vec<Reset>,
    spared: BTreeMap<Reset, BTreeSet<String>>,
    origins: BTreeMap<Reset, NoteKind>,
}

impl ResetRules {
    pub(crate) fn new<'a>(resets: Vec<Reset>, log: impl IntoIterator<Item = &'a Attempt>) -> Self {
        let mut rules = Self {
            resets,
            ..Self::default()
        };
        for entry in log {
            match parse_note(entry) {
                Some((NoteKind::Spared, reset)) => {
                    let ids = entry.answer.split_whitespace().map(str::to_owned);
                    rules.spared.entry(reset).or_default().extend(ids);
                }
                Some((origin, reset)) => drop(rules.origins.insert(reset, origin)),
                None => {}
            }
        }
        rules
    }

    /// Returns whether no reset covers `answer`.
    pub(crate) fn counts(&self, answer: &Attempt) -> bool {
        self.covering(answer).next().is_none()
    }

    fn covering(&self, answer: &Attempt) -> impl Iterator<Item = Reset> {
        let resets = self.resets.iter().copied();
        resets.filter(move |reset| self.covers(*reset, answer))
    }

    fn covers(&self, reset: Reset, answer: &Attempt) -> bool {
        let is_spared = |ids: &BTreeSet<String>| ids.contains(&answer_id(answer));
        reset.lesson == answer.lesson
            && reset.at_ms >= answer.at_ms
            && !self.spared.get(&reset).is_some_and(is_spared)
    }

    fn has_notes(&self, reset: Reset) -> bool {
        self.spared.contains_key(&reset) || self.origins.contains_key(&reset)
    }
}

fn read_log(store: &dyn StudyStore) -> Result<(Vec<Attempt>, ResetRules), RecordError> {
    let saved = store.attempts(&AttemptFilter::default())?;
    let log = Vec::from_iter(saved.into_iter().map(|it| it.attempt));
    let rules = ResetRules::new(store.resets()?, &log);
    Ok((log, rules))
}

/// Returns the resets that start `lessons` over at `now_ms`, and the number of answers that then stop counting.
pub(crate) fn plan_resets(
    store: &dyn StudyStore,
    lessons: impl Iterator<Item = u8>,
    now_ms: i64,
) -> Result<(Vec<Reset>, usize), RecordError> {
    let (_, rules) = read_log(store)?;
    // A reset also covers answers from a slightly fast clock. It can't cover answers that are dated far in the future,
    // because every new answer is dated after the reset and would then be in the future too.
    let mut answers = store.counted_attempts()?;
    answers.retain(|it| it.at_ms <= now_ms.saturating_add(CLOCK_SKEW_MS_MAX));
    let (mut resets, mut count) = (Vec::new(), 0);
    for lesson in lessons {
        let own = answers.iter().filter(|it| it.lesson == lesson);
        count += own.clone().filter(|it| is_answer(it)).count();
        let at_ms = own.map(|it| it.at_ms).fold(now_ms, i64::max);
        // The notes about an earlier reset must not apply to this one.
        let mut candidates = (at_ms..=i64::MAX).map(|at_ms| Reset { at_ms, lesson });
        let unused = candidates.find(|it| !rules.has_notes(*it));
        resets.push(unused.unwrap_or(Reset { at_ms, lesson }));
    }
    Ok((resets, count))
}

/// Which of an import's resets, and notes about them, a store takes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
enum TakenResets {
    #[default]
    None,
    /// The store has no history of its own, so it continues the export's.
    Adopted,
    Own,
}

/// What an import does to a store's resets.
#[derive(Debug, Default)]
pub(crate) struct ResetChanges<'a> {
    taken: TakenResets,
    /// The entries to add to the log.
    pub notes: Vec<Attempt>,
    /// The resets that stop being in effect.
    pub undone: Vec<Reset>,
    /// The lessons in which answers count again because of that.
    pub restored: Vec<u8>,
    /// The entries that count in the export, but that a reset here goes on covering.
    pub still_reset: BTreeSet<AttemptIdentity<'a>>,
}

impl<'a> ResetChanges<'a> {
    pub(crate) fn for_import(
        store: &dyn StudyStore,
        export: &'a ParsedExport,
    ) -> Result<Self, RecordError> {
        let mut changes = Self::default();
        if matches!(export.source, ExportSource::OwnLog) {
            changes.taken = TakenResets::Own;
            return Ok(changes);
        }
        let (log, own) = read_log(store)?;
        let imported = Vec::from_iter(export.attempts());
        let theirs = ResetRules::new(export.resets().collect(), imported.iter().copied());
        if own.resets.is_empty() {
            if log.iter().all(|it| is_document(it) || is_plan_option(it)) {
                let notes = theirs.resets.iter();
                changes.taken = TakenResets::Adopted;
                changes.notes = notes
                    .flat_map(|it| NoteKind::Adopted.entries(*it, ""))
                    .collect();
            }
            return Ok(changes);
        }
        changes.undone = match export.header() {
            Some(header) => header.undoes.clone(),
            None => resets_right_after(&imported, &theirs, &log, &own),
        };
        changes.undone.retain(|it| own.resets.contains(it));

        let known = BTreeSet::from_iter(log.iter().map(attempt_identity));
        let is_undone = |reset: &Reset| changes.undone.contains(reset);
        let is_adopted = |reset: &Reset| own.origins.get(reset) == Some(&NoteKind::Adopted);
        let mut spared: BTreeMap<Reset, BTreeSet<String>> = BTreeMap::new();
        let mut restored = BTreeSet::new();
        for answer in imported {
            let covering = Vec::from_iter(own.covering(answer));
            let counted_there = theirs.counts(answer);
            let is_restored = counted_there && covering.iter().any(is_undone);
            restored.extend(is_restored.then_some(answer.lesson));
            if is_restored
                || !known.contains(&attempt_identity(answer))
                || counted_there && covering.iter().all(is_adopted)
            {
                for reset in covering.into_iter().filter(|it| !is_undone(it)) {
                    spared.entry(reset).or_default().insert(answer_id(answer));
                }
            } else if counted_there {
                changes.still_reset.insert(attempt_identity(answer));
            }
        }
        for (reset, ids) in spared {
            for some in Vec::from_iter(ids).chunks(SPARED_PER_NOTE) {
                let note = NoteKind::Spared.entries(reset, &some.join(" "));
                changes.notes.extend(note);
            }
        }
        changes.restored = restored.into_iter().collect();
        Ok(changes)
    }

    /// Returns whether the store takes this line of the import.
    pub(crate) fn takes(&self, line: &RecordLine) -> bool {
        match line {
            RecordLine::Attempt(entry) if is_local_note(entry) => self.taken == TakenResets::Own,
            RecordLine::Attempt(entry) if parse_note(entry).is_none() => true,
            RecordLine::Attempt(_) | RecordLine::Reset(_) => self.taken != TakenResets::None,
            RecordLine::Plan(_) => true,
        }
    }
}

/// Returns the resets that an export without a header is the backup of. Earlier releases marked neither a reset nor its
/// backup, so this looks for resets at which the log had exactly the export's answers.
fn resets_right_after(
    imported: &[&Attempt],
    theirs: &ResetRules,
    log: &[Attempt],
    own: &ResetRules,
) -> Vec<Reset> {
    let answers = imported.iter().filter(|it| !is_document(it));
    let exported = BTreeSet::from_iter(answers.map(|it| attempt_identity(it)));
    let is_exported = |it: &&Attempt| exported.contains(&attempt_identity(it));
    let saved = log.iter().filter(|it| !is_document(it));
    let start = saved.clone().take_while(is_exported).map(attempt_identity);
    if BTreeSet::from_iter(start) != exported {
        return Vec::new();
    }
    let mut resets = own.resets.clone();
    resets.retain(|it| !own.origins.contains_key(it) && !theirs.resets.contains(it));
    // Resetting the whole course gives every lesson's reset the same time.
    let later = saved.filter(|it| !is_exported(it));
    let too_late = BTreeSet::from_iter(later.flat_map(|it| own.covering(it)).map(|it| it.at_ms));
    resets.retain(|it| !too_late.contains(&it.at_ms));
    resets
}
