//! Plays one main challenge on the path. The learner types only answers, so the design needs no file.

use std::io::Write as _;
use std::path::Path;

use kvorum_challenges::{
    ChallengeReply, DesignChallenge, HINT_COUNT, HelpRequest, HintStyle, OpeningDesign,
    PendingQuestion,
};
use kvorum_quiz::{Clock as _, SystemClock};

use super::work::{judge, record_check};
use super::{load_progress, report, searches};
use crate::console::terminal::{ASIDE, TITLE, Terminal};
use crate::exit::Stop;
use crate::study::quiz::prompt_for_reply;

/// How the learner left a challenge or a drill on the path.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum ChallengeEnd {
    Passed,
    /// The learner wants the steps that explain it first.
    TeachMe,
    /// The learner wants the unit's follow-up instead.
    KnowIt,
    Skipped,
    Back,
    Quit,
}

struct Attempt<'a> {
    challenge: DesignChallenge,
    db: Option<&'a Path>,
    /// The learner's design.
    text: String,
    pending: Option<PendingQuestion>,
    /// The idea that the learner typed before the options.
    idea: Option<String>,
    hints: usize,
    has_picked: bool,
    /// The time of the start or of the last run, in milliseconds since the Unix epoch.
    since_ms: i64,
}

fn load_challenge(
    id: &str,
    db: Option<&Path>,
    terminal: &mut Terminal,
) -> Result<DesignChallenge, Stop> {
    let progress = load_progress(db, terminal)?;
    progress.challenge(id, 0).map_err(Stop::Usage)
}

/// Prints the hints that don't give the answer, for a challenge that no step explains.
pub(crate) fn print_hints(
    id: &str,
    db: Option<&Path>,
    terminal: &mut Terminal,
) -> Result<(), Stop> {
    let hints = load_challenge(id, db, terminal)?.opening_hints();
    report::print_hints(&hints, HINT_COUNT - 1, terminal)
}

/// Plays a main challenge until the learner passes or leaves it. With `is_taught`, Teach me gives the model answer.
pub(crate) fn play_on_path(
    id: &str,
    is_taught: bool,
    db: Option<&Path>,
    terminal: &mut Terminal,
) -> Result<ChallengeEnd, Stop> {
    let challenge = load_challenge(id, db, terminal)?;
    let opening = challenge
        .refuted_opening()
        .unwrap_or_else(|| challenge.opening());
    let mut attempt = Attempt {
        text: opening.text.clone(),
        challenge,
        db,
        pending: None,
        idea: None,
        hints: 0,
        has_picked: false,
        since_ms: SystemClock.now_ms(),
    };
    attempt.introduce(&opening, terminal)?;
    let keys = format!(
        "Say your idea aloud, or type it. Then press Enter for the options.\nh hint   t {}   k I know this   s skip   b back   q quit",
        if is_taught {
            "model answer"
        } else {
            "teach me"
        }
    );
    let print_keys = |terminal: &mut Terminal| writeln!(terminal, "{ASIDE}{keys}{ASIDE:#}");
    print_keys(terminal)?;
    while let Some(line) = prompt_for_reply("> ", terminal)? {
        let is_passed = match line.trim().to_lowercase().as_str() {
            "q" | "quit" | "exit" => break,
            "k" | "know" | "i know this" => return Ok(ChallengeEnd::KnowIt),
            "s" | "skip" => return Ok(ChallengeEnd::Skipped),
            "b" | "back" => return Ok(ChallengeEnd::Back),
            // Enter shows the options, and then leads on to the teaching.
            "" if attempt.pending.is_none() => {
                let reply = attempt.challenge.reply(&attempt.text, "", None);
                attempt.accept(reply, terminal)?
            }
            "" | "t" | "teach me" if !is_taught => return Ok(ChallengeEnd::TeachMe),
            "" | "t" | "teach me" => {
                return Ok(match attempt.give_model_answer(terminal)? {
                    true => ChallengeEnd::Passed,
                    false => ChallengeEnd::Skipped,
                });
            }
            "h" | "hint" => attempt.give_hint(terminal).map(|()| false)?,
            "r" | "restart" | "start over" => attempt.restart(terminal).map(|()| false)?,
            _ => {
                let (text, pending) = (&attempt.text, attempt.pending.as_ref());
                let reply = attempt.challenge.reply(text, &line, pending);
                match reply.wants_help {
                    None => attempt.accept(reply, terminal)?,
                    Some(HelpRequest::Hint) => attempt.give_hint(terminal).map(|()| false)?,
                    Some(HelpRequest::Teach) if !is_taught => return Ok(ChallengeEnd::TeachMe),
                    Some(HelpRequest::Teach) => print_keys(terminal).map(|()| false)?,
                }
            }
        };
        if is_passed {
            return Ok(ChallengeEnd::Passed);
        }
    }
    Ok(ChallengeEnd::Quit)
}

impl Attempt<'_> {
    /// Shows the story and its failure.
    fn introduce(&self, opening: &OpeningDesign, terminal: &mut Terminal) -> Result<(), Stop> {
        let challenge = &self.challenge;
        terminal.title(&challenge.outline.title)?;
        terminal.print_prose(&challenge.story)?;
        writeln!(terminal)?;
        if !opening.changes.is_empty() {
            terminal.print_prose(&opening.changes.join(" "))?;
            writeln!(terminal)?;
        }
        report::print_store("Your store", &self.text, terminal)?;
        report::print_new_goals(&judge(challenge, &self.text, false, terminal), terminal)?;
        report::print_given_up(challenge, terminal)?;
        writeln!(terminal)?;
        terminal.print_item("", 0, TITLE, &challenge.ask())
    }

    /// Shows a reply, and runs the store if it is a whole try. Returns whether that passed.
    fn accept(&mut self, reply: ChallengeReply, terminal: &mut Terminal) -> Result<bool, Stop> {
        report::print_remarks(&reply, terminal)?;
        (self.text, self.pending) = (reply.edit.text.clone(), reply.pending.clone());
        self.idea = reply.idea.clone().or(self.idea.take());
        self.has_picked |= reply.counts_as_hint;
        if reply.is_ready {
            writeln!(terminal)?;
            if self.run(terminal)? {
                return Ok(true);
            }
        }
        report::print_question(&reply, false, terminal).map(|()| false)
    }

    fn run(&mut self, terminal: &mut Terminal) -> Result<bool, Stop> {
        let verdict = judge(&self.challenge, &self.text, false, terminal);
        let hints = self.hints.max(self.has_picked.into()) as u32;
        self.since_ms = record_check(
            &self.challenge,
            &verdict,
            hints,
            self.since_ms,
            self.db,
            terminal,
        )?;
        for problem in &verdict.problems {
            terminal.print_prose(problem)?;
        }
        report::print_new_goals(&verdict, terminal)?;
        writeln!(terminal)?;
        match &verdict.debrief {
            Some(debrief) => {
                let status = load_progress(self.db, terminal)?.status(&self.challenge.outline.id);
                let idea = self.idea.as_deref();
                report::print_pass(status, debrief, verdict.awaits_search, idea, terminal)?;
                report::offer_exercise(&self.challenge.outline.id, terminal)?;
                searches::resume(self.db)?;
            }
            None => {
                // The challenge reads the tries from the progress log.
                self.challenge = load_challenge(&self.challenge.outline.id, self.db, terminal)?;
                terminal.print_prose(
                    "Not yet. Your next answer replaces this one, unless the fix needs both. Type h for a hint.",
                )?;
            }
        }
        Ok(verdict.is_passed)
    }

    fn give_hint(&mut self, terminal: &mut Terminal) -> Result<(), Stop> {
        self.hints = HINT_COUNT.min(self.hints + 1);
        let hints = self.challenge.hints(&self.text, HintStyle::Page);
        report::print_hints(&hints, self.hints, terminal)
    }

    fn restart(&mut self, terminal: &mut Terminal) -> Result<(), Stop> {
        (self.text, self.pending) = (self.challenge.opening().text, None);
        report::print_store("Your store", &self.text, terminal)?;
        terminal.print_item("", 0, TITLE, &self.challenge.ask())
    }

    fn give_model_answer(&mut self, terminal: &mut Terminal) -> Result<bool, Stop> {
        let (words, edit) = self.challenge.model_answer(&self.text);
        terminal.print_prose(&format!(
            "The model answer is \"{words}\". {}",
            edit.message
        ))?;
        writeln!(terminal)?;
        self.text = edit.text;
        self.run(terminal)
    }
}
