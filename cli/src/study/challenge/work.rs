//! What the learner can do with a challenge that they have started.

use std::io::Write as _;
use std::path::Path;

use kvorum_challenges::{
    ChallengeProgress, ChallengeVerdict, DesignChallenge, HelpRequest, HintStyle, next_challenge,
};
use kvorum_course::exercise::rename_to_backup;
use kvorum_course::work::{ChallengeDraft, challenge_key};
use kvorum_quiz::challenges::states;
use kvorum_quiz::{Clock as _, Record, SystemClock};
use serde_json::json;

use super::folder::StartedChallenge;
use super::{elapsed_ms_since, load_progress, report};
use crate::console::terminal::{Terminal, printable_path};
use crate::exit::{Exit, Stop};
use crate::files::{Existing, unwritable_file_error, write_atomically, write_file};
use crate::study::record::{self, database_error, with_work};
use crate::study::watching::InputMode;

pub(super) struct OpenChallenge<'a> {
    pub(super) started: StartedChallenge,
    pub(super) challenge: DesignChallenge,
    /// The design that the challenge opens with.
    pub(super) opening: String,
    pub(super) db: Option<&'a Path>,
}

/// Judges a design. Unless the verdict `is_full`, a store gets only its stories.
pub(super) fn judge(
    challenge: &DesignChallenge,
    text: &str,
    is_full: bool,
    terminal: &Terminal,
) -> ChallengeVerdict {
    let spinner = terminal.spinner("Running the design".to_owned());
    let verdict = match is_full {
        true => challenge.judge(text),
        false => challenge.judge_without_search(text),
    };
    spinner.finish_and_clear();
    verdict
}

/// Saves a check that the learner has worked toward since `since_ms`, and returns its time.
pub(super) fn record_check(
    challenge: &DesignChallenge,
    verdict: &ChallengeVerdict,
    hints: u32,
    since_ms: i64,
    db: Option<&Path>,
    terminal: &mut Terminal,
) -> Result<i64, Stop> {
    let (record, now_ms) = (record::open(db, terminal)?, SystemClock.now_ms());
    let saved = challenge.record(&record, verdict, hints, elapsed_ms_since(since_ms), now_ms);
    saved.map(|()| now_ms).map_err(database_error)
}

impl<'a> OpenChallenge<'a> {
    pub(super) fn find(name: Option<&str>, db: Option<&'a Path>) -> Result<Self, Stop> {
        let started = StartedChallenge::find(name)?;
        // `start` has already said if the database is new.
        let record = Record::open_to_read(&record::path(db)?).map_err(database_error)?;
        let progress =
            ChallengeProgress::load(&record, SystemClock.now_ms()).map_err(database_error)?;
        let challenge = progress
            .challenge(&started.id, started.round)
            .map_err(Stop::Usage)?;
        let mut open = Self {
            started,
            opening: progress.opening_design(&challenge).text,
            challenge,
            db,
        };
        open.load_draft()?;
        Ok(open)
    }

    /// Returns the draft that the browser shares, and counts the help that the learner took there. A learner who has
    /// deleted the draft's file wants to start over.
    pub(super) fn load_draft(&mut self) -> Result<Option<ChallengeDraft>, Stop> {
        let record = Record::open_to_read(&record::path(self.db)?).map_err(database_error)?;
        let key = challenge_key(&self.started.id, self.started.round);
        let path = self.started.path();
        let stored = with_work(&record, self.db, |work| {
            let is_deleted = !path.exists() && work.is_attached(&key, &path)?;
            Ok(work.read(&key)?.remove(&key).filter(|_| !is_deleted))
        })?;
        let draft = stored.and_then(|it| serde_json::from_value::<ChallengeDraft>(it).ok());
        if let Some(draft) = &draft {
            self.started.hints = self.started.hints.max(draft.hints);
            self.started.has_picked |= draft.has_picked;
            self.started.has_seen_solution |= draft.solution.is_some();
        }
        Ok(draft)
    }

    /// Makes this the latest challenge, and its file the shared draft. The file has the work even if sharing it fails.
    pub(super) fn save(
        &self,
        terminal: &mut Terminal,
        change: impl FnOnce(&mut ChallengeDraft),
    ) -> Result<(), Stop> {
        let started = &self.started;
        started.save()?;
        let (key, path) = (challenge_key(&started.id, started.round), started.path());
        let update = |draft: &mut ChallengeDraft| {
            (draft.opening, draft.hints) = (Some(self.opening.clone()), started.hints);
            draft.has_picked = started.has_picked;
            draft.solution.take_if(|_| !started.has_seen_solution);
            change(draft);
        };
        let shared = record::open(self.db, terminal).and_then(|record| {
            with_work(&record, self.db, |work| {
                work.attach_challenge(&key, &path, update)
            })
        });
        match shared {
            Ok(false) => {}
            Ok(true) => terminal.note(
                "you had a different draft of this challenge; it is under \"Other versions\" on the Settings page",
            ),
            Err(error) => terminal.note(&format!("the browser won't show this draft: {error}")),
        }
        Ok(())
    }

    /// Applies an answer, or a reply to the question that the previous one led to. It fails if nothing changes.
    pub(super) fn answer(&mut self, words: &str, terminal: &mut Terminal) -> Result<Exit, Stop> {
        let (text, pending) = (self.started.read_design()?, self.started.pending.take());
        let reply = self.challenge.reply(&text, words, pending.as_ref());
        self.started.pending.clone_from(&reply.pending);
        self.started.has_picked |= reply.counts_as_hint;
        self.started.idea = reply.idea.clone().or(self.started.idea.take());
        if reply.edit.is_changed {
            // A try that only answers have made can be had again, unlike a file that the learner has edited.
            let has_own_edits = text != self.challenge.opening().text
                && self.started.written.as_ref() != Some(&text);
            match has_own_edits && reply.is_replacing {
                true => self.replace_file(&reply.edit.text, "", terminal)?,
                false => write_file(&self.started.path(), &reply.edit.text)?,
            }
            self.started.written =
                (!has_own_edits || reply.is_replacing).then(|| reply.edit.text.clone());
        }
        self.save(terminal, |_| {})?;
        if let Some(help) = reply.wants_help {
            let advice = match help {
                HelpRequest::Hint => "For a hint, run `kvorum challenge hint`.".to_owned(),
                HelpRequest::Teach => format!(
                    "For the lesson that explains this, run `kvorum read {}`.",
                    self.challenge.outline.lesson
                ),
            };
            terminal.note(&format!("{} {advice}", reply.edit.message));
            return Ok(Exit::Usage);
        }
        if !reply.edit.is_changed && !reply.is_ready {
            report::note_reply(&reply, terminal);
            return Ok(Exit::Usage);
        }
        report::print_remarks(&reply, terminal)?;
        if reply.is_ready {
            writeln!(terminal)?;
            report::print_store("Your store", &reply.edit.text, terminal)?;
            terminal.suggest_command("To run it: ", "kvorum challenge check")?;
        }
        report::print_question(&reply, true, terminal)?;
        Ok(Exit::Done)
    }

    /// Runs the file and records the result.
    pub(super) fn check(
        &mut self,
        mode: InputMode,
        is_full: bool,
        terminal: &mut Terminal,
    ) -> Result<Exit, Stop> {
        let text = self.started.read_design()?;
        let verdict = judge(&self.challenge, &text, is_full, terminal);
        if !verdict.problems.is_empty() {
            let path = printable_path(&self.started.path());
            let mut lines =
                Vec::from_iter(verdict.problems.iter().map(|it| format!("{path}: {it}")));
            lines.push("Fix the file, or run `kvorum challenge reset` to start over.".to_owned());
            return Err(Stop::Usage(lines.join("\n")));
        }
        let started = &mut self.started;
        let hints = started.hints.max(started.has_picked.into());
        started.since_ms = record_check(
            &self.challenge,
            &verdict,
            hints,
            started.since_ms,
            self.db,
            terminal,
        )?;
        self.save(terminal, |draft| {
            if verdict.is_passed {
                draft.passed = Some(text.clone());
            }
        })?;
        if terminal.wants_json() {
            terminal.print_json(&json!(verdict))?;
        } else {
            terminal.title(&self.challenge.outline.title)?;
            report::print_goals(&verdict.goals, verdict.awaits_search, terminal)?;
            writeln!(terminal)?;
            let is_failed_try = !verdict.is_passed && text != self.challenge.opening().text;
            if let Some(note) = self.challenge.next_try_note().filter(|_| is_failed_try) {
                terminal.print_prose(&note)?;
            }
            self.print_outcome(&verdict, mode, terminal)?;
        }
        Ok(Exit::from_check(verdict.is_passed))
    }

    fn print_outcome(
        &self,
        verdict: &ChallengeVerdict,
        mode: InputMode,
        terminal: &mut Terminal,
    ) -> Result<(), Stop> {
        let Some(debrief) = &verdict.debrief else {
            return match mode {
                InputMode::ByKey => terminal.suggest_command("Not yet. For a hint, press ", "h"),
                InputMode::ByCommand => {
                    terminal.suggest_command("Not yet. For a hint, run ", "kvorum challenge hint")
                }
            };
        };
        let (progress, id) = (
            load_progress(self.db, terminal)?,
            &self.challenge.outline.id,
        );
        report::print_pass(
            progress.status(id),
            debrief,
            verdict.awaits_search,
            self.started.idea.as_deref(),
            terminal,
        )?;
        report::offer_exercise(id, terminal)?;
        if verdict.awaits_search && mode == InputMode::ByCommand {
            terminal.suggest_command("\nTo finish the search now: ", "kvorum challenge check")?;
        }
        match (next_challenge(id).or(progress.recommend()), mode) {
            (None, _) => Ok(()),
            (Some(_), InputMode::ByKey) => {
                terminal.suggest_command("\nFor the next challenge, press ", "n")
            }
            (Some(next), _) => {
                terminal.suggest_command("\nNext: ", &format!("kvorum challenge start {}", next.id))
            }
        }
    }

    pub(super) fn hint(&mut self, mode: InputMode, terminal: &mut Terminal) -> Result<Exit, Stop> {
        let hints = self
            .challenge
            .hints(&self.started.read_design()?, HintStyle::Terminal);
        let count = hints.len() as u32;
        self.started.hints = self.started.hints.min(count) + 1;
        self.save(terminal, |_| {})?;
        report::print_hints(&hints, self.started.hints as usize, terminal)?;
        writeln!(terminal)?;
        if self.started.hints > count {
            terminal.title("One solution")?;
            return self.solution(true, terminal);
        }
        let lead = if self.started.hints < count {
            "More: "
        } else {
            "For a solution, which doesn't count as a pass: "
        };
        terminal.suggest_command(
            lead,
            if mode == InputMode::ByKey {
                "h"
            } else {
                "kvorum challenge hint"
            },
        )?;
        Ok(Exit::Done)
    }

    pub(super) fn solution(
        &mut self,
        is_forced: bool,
        terminal: &mut Terminal,
    ) -> Result<Exit, Stop> {
        let (record, now_ms, id) = (
            record::open(self.db, terminal)?,
            SystemClock.now_ms(),
            &self.challenge.outline.id,
        );
        if !is_forced
            && !states(&record, now_ms)
                .map_err(database_error)?
                .get(id)
                .is_some_and(|it| it.is_passed)
        {
            return Err(Stop::Usage(format!(
                "you haven't passed {id} yet; run `kvorum challenge hint` for a hint, or add --show-me to see the solution anyway"
            )));
        }
        let solution = self.challenge.solution();
        self.challenge
            .record_solution(&record, now_ms)
            .map_err(database_error)?;
        self.started.has_seen_solution = true;
        self.save(terminal, |draft| draft.solution = Some(solution.clone()))?;
        write!(terminal, "{solution}")?;
        Ok(Exit::Done)
    }

    pub(super) fn reset(&mut self, terminal: &mut Terminal) -> Result<Exit, Stop> {
        let done = format!("Reset {}.", printable_path(&self.started.path()));
        self.replace_file(&self.challenge.opening().text, &done, terminal)?;
        (self.started.pending, self.started.idea) = (None, None);
        self.save(terminal, |_| {})?;
        Ok(Exit::Done)
    }

    /// Replaces the design's file, and keeps the old one. It prints `done`, and then where the old one is.
    fn replace_file(&self, text: &str, done: &str, terminal: &mut Terminal) -> Result<(), Stop> {
        let (path, mut backup) = (self.started.path(), None);
        // The new file is written before the old one is renamed, so a full disk leaves the old one in place.
        let written = write_atomically(&path, Existing::Replaced, |out| {
            let written = out.write_all(text.as_bytes());
            written.map_err(|error| unwritable_file_error(&path, &error))?;
            let renamed = path.exists().then(|| rename_to_backup(&path)).transpose();
            backup = renamed.map_err(|it| Stop::Environment(it.to_string()))?;
            Ok(())
        });
        let done = if written.is_ok() { done } else { "" };
        let kept =
            backup.map(|it| format!("Your previous version is saved as {}.", printable_path(&it)));
        terminal.print_prose(format!("{done} {}", kept.unwrap_or_default()).trim())?;
        written
    }
}
