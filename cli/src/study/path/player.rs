//! Plays one unit: its steps, one at a time, and then the interviewer's follow-up and the unit's card.

use std::io::{self, Write as _};
use std::path::Path;

use kvorum_quiz::cards::find_card;
use kvorum_quiz::design_challenges::challenge_outlines;
use kvorum_quiz::path::{
    PathProgress, Unit, UnitStep, ask_follow_up, ask_step_question, find_unit, units,
};
use kvorum_quiz::{
    Bank, Clock as _, Ending, Record, SessionOptions, SystemClock, lesson_title, prediction_matches,
};

use super::bookmarks::{Bookmark, Bookmarks};
use super::cards::{offer_probes, play_card, probes_after};
use super::dial::play_dial;
use super::input::{Reply, read_reply};
use super::picture::print_rule;
use super::refuted::offer_refuted_challenge;
use super::route::{count_explaining_steps, is_reading, order_steps};
use crate::console::terminal::{ASIDE, GOOD, TITLE, Terminal};
use crate::exit::Stop;
use crate::study::challenge::{ChallengeEnd, play_on_path, play_puzzle, print_hints};
use crate::study::quiz::run_quiz_session;
use crate::study::read::step_pages;
use crate::study::record::database_error;

/// The rows of a screen that a text can't use: the rule and the prompt, each with a blank line.
const ROWS_BESIDE: usize = 5;

const STEP_KEYS: &[&str] = &["Enter next", "b back", "k I know this", "q quit"];
const MORE_KEYS: &[&str] = &["Enter more", "b back", "k I know this", "q quit"];
const END_KEYS: &[&str] = &["Enter next", "q quit"];
const QUESTION_KEYS: &str = "Type ? for a hint, n if you don't know, or q to quit.";
const LAB_KEYS: &[&str] = &["Type your prediction, or press Enter to see the result."];

/// How the learner left a unit.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum UnitEnd {
    Finished,
    /// They went back from its first step.
    Left,
    Quit,
}

/// Where to go after a step.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Move {
    Forward,
    /// Play whichever step now has this place.
    Stay,
    Back,
    ToFollowUp,
    Quit,
}

pub(super) struct UnitPlayer<'a> {
    unit: &'static Unit,
    record: &'a Record,
    bookmarks: &'a mut Bookmarks,
    bank: &'a Bank,
    db: Option<&'a Path>,
    place: Bookmark,
}

impl<'a> UnitPlayer<'a> {
    pub(super) fn new(
        unit: &'static Unit,
        record: &'a Record,
        bookmarks: &'a mut Bookmarks,
        bank: &'a Bank,
        db: Option<&'a Path>,
    ) -> Self {
        let saved = bookmarks.find(unit).cloned();
        Self {
            unit,
            record,
            bookmarks,
            bank,
            db,
            place: saved.unwrap_or_else(|| Bookmark::at_start(unit)),
        }
    }

    /// Plays from the bookmark. `previous` is the unit that this sitting played last.
    pub(super) fn play(
        mut self,
        previous: Option<&Unit>,
        terminal: &mut Terminal,
    ) -> Result<UnitEnd, Stop> {
        self.print_heading(previous, terminal)?;
        loop {
            self.bookmarks.save(self.record, &self.place);
            match offer_refuted_challenge(self.db, terminal)? {
                Some(ChallengeEnd::Quit) => return Ok(UnitEnd::Quit),
                Some(_) => continue,
                None => {}
            }
            let steps = order_steps(self.unit, &self.place.taught);
            let Some(step) = steps.get(self.place.step) else {
                print_rule(&self.label("Follow-up"), terminal)?;
                let is_finished = self.ask(None, terminal)?;
                if self.load_progress()?.is_done(self.unit) {
                    self.bookmarks.remove(self.record, self.unit);
                }
                return Ok(match is_finished && self.play_closing_card(terminal)? {
                    true => UnitEnd::Finished,
                    false => UnitEnd::Quit,
                });
            };
            self.place.step = match self.play_step(step, terminal)? {
                Move::Forward => self.place.step + 1,
                Move::Stay => self.place.step,
                Move::ToFollowUp => steps.len(),
                Move::Quit => return Ok(UnitEnd::Quit),
                Move::Back => {
                    let progress = self.load_progress()?;
                    let mut earlier = steps[..self.place.step].iter();
                    match earlier.rposition(|step| !self.is_settled(step, &progress)) {
                        Some(step) => step,
                        None => return Ok(UnitEnd::Left),
                    }
                }
            };
        }
    }

    /// Returns false if the learner quits. The unit is already done, so a card that they leave waits in Review.
    fn play_closing_card(&self, terminal: &mut Terminal) -> Result<bool, Stop> {
        let Some(card) = self.unit.closing_card() else {
            return Ok(true);
        };
        print_rule(&self.label("Say it"), terminal)?;
        let mut reply = play_card(self.unit, card, self.record, terminal)?;
        while reply == Reply::Back {
            terminal
                .print_prose("The unit's steps are over. To go on without this card, type s.")?;
            reply = play_card(self.unit, card, self.record, terminal)?;
        }
        if reply == Reply::Enter {
            let probes = probes_after(self.unit, None);
            reply = offer_probes(self.unit, probes, END_KEYS, self.record, terminal)?;
        }
        Ok(reply != Reply::Quit)
    }

    /// Waits after a step, and offers the follow-ups that belong to it.
    fn pause_after(&self, step: &UnitStep, terminal: &mut Terminal) -> Result<Move, Stop> {
        let probes = probes_after(self.unit, Some(step));
        let reply = offer_probes(self.unit, probes, STEP_KEYS, self.record, terminal)?;
        Ok(to_move(&reply).unwrap_or(Move::Forward))
    }

    fn print_heading(&self, previous: Option<&Unit>, terminal: &mut Terminal) -> Result<(), Stop> {
        let unit = self.unit;
        writeln!(terminal)?;
        let title = format!("Unit {} of {}: {}", unit.number, units().len(), unit.title);
        terminal.print_item("", 0, TITLE, &title)?;
        let lesson = lesson_title(unit.lesson).unwrap_or_default();
        let about = format!("Lesson {}, {lesson} · {} min", unit.lesson, unit.minutes);
        terminal.print_item("", 0, ASIDE, &about)?;
        // A new sitting has no unit to compare with, so the learner may have come from the first or the preceding one.
        let neighbors = [
            &units()[0],
            &units()[usize::from(unit.number).saturating_sub(2)],
        ];
        let is_switch = match previous {
            Some(previous) => previous.store != unit.store,
            None => neighbors.iter().any(|other| other.store != unit.store),
        };
        if is_switch {
            writeln!(terminal)?;
            terminal.print_prose(describe_store_switch(&unit.store))?;
        }
        Ok(())
    }

    fn load_progress(&self) -> Result<PathProgress, Stop> {
        PathProgress::load(self.record, self.bank, SystemClock.now_ms()).map_err(database_error)
    }

    /// Returns whether the step is a passed challenge, a solved puzzle or an answered question, which isn't asked again.
    fn is_settled(&self, step: &UnitStep, progress: &PathProgress) -> bool {
        match step {
            UnitStep::Challenge { id, .. } => progress.has_passed(id),
            UnitStep::Question { id } => self.place.answered.contains(id),
            UnitStep::Puzzle { id } => progress.has_solved(id),
            _ => false,
        }
    }

    fn label(&self, stage: &str) -> String {
        format!("Unit {} · {stage}", self.unit.number)
    }

    fn play_step(&mut self, step: &UnitStep, terminal: &mut Terminal) -> Result<Move, Stop> {
        let is_settled = self.is_settled(step, &self.load_progress()?);
        match step {
            UnitStep::Challenge { id, .. } if is_settled => {
                let outline = challenge_outlines().iter().find(|it| it.id == *id);
                let title = outline.map_or(id, |it| &it.title);
                writeln!(terminal)?;
                terminal.print_item(
                    "",
                    0,
                    GOOD,
                    &format!("You have passed the challenge \"{title}\"."),
                )?;
                Ok(Move::Forward)
            }
            UnitStep::Challenge { id, .. } => self.play_challenge(id, terminal),
            UnitStep::Question { .. } if is_settled => Ok(Move::Forward),
            UnitStep::Question { id } => {
                print_rule(&self.label("How it works"), terminal)?;
                let count_answers = || self.record.count().map_err(database_error);
                let before = count_answers()?;
                let goes_on = self.ask(Some(id), terminal)?;
                // The learner may have quit after the feedback.
                if goes_on || count_answers()? > before {
                    self.place.answered.push(id.clone());
                    self.bookmarks.save(self.record, &self.place);
                }
                Ok(if goes_on { Move::Forward } else { Move::Quit })
            }
            UnitStep::Puzzle { .. } if is_settled => Ok(Move::Forward),
            UnitStep::Puzzle { id } => {
                print_rule(&self.label("Show me"), terminal)?;
                let end = play_puzzle(id, self.db, terminal)?;
                Self::move_after(end, terminal)
            }
            UnitStep::Card { card, .. } => {
                let Some(card) = find_card(card) else {
                    return Ok(Move::Forward);
                };
                print_rule(&self.label("Say it"), terminal)?;
                match play_card(self.unit, card, self.record, terminal)? {
                    Reply::Enter => self.pause_after(step, terminal),
                    reply => Ok(to_move(&reply).unwrap_or(Move::Forward)),
                }
            }
            UnitStep::Section { .. } | UnitStep::Summary => self.read(step, terminal),
        }
    }

    fn play_challenge(&mut self, id: &str, terminal: &mut Terminal) -> Result<Move, Stop> {
        print_rule(&self.label("Fix the failure"), terminal)?;
        let is_taught = self.place.taught.iter().any(|it| it == id);
        let end = play_on_path(id, is_taught, self.db, terminal)?;
        if end != ChallengeEnd::TeachMe {
            return Self::move_after(end, terminal);
        }
        self.place.taught.push(id.to_owned());
        if count_explaining_steps(self.unit, id) > 0 {
            terminal.print_prose("Here is how it works. Then you can fix your store.")?;
            return Ok(Move::Stay);
        }
        print_rule(&self.label("Hints"), terminal)?;
        print_hints(id, self.db, terminal)?;
        if let Some(unit) = self.unit.builds_on.as_deref().and_then(find_unit) {
            writeln!(terminal)?;
            terminal.print_prose(&format!(
                "Unit {}, \"{}\", explains the ideas behind this challenge.",
                unit.number, unit.title
            ))?;
        }
        Ok(match pause(STEP_KEYS, terminal)? {
            Move::Forward | Move::Back => Move::Stay,
            other => other,
        })
    }

    fn move_after(end: ChallengeEnd, terminal: &mut Terminal) -> Result<Move, Stop> {
        Ok(match end {
            ChallengeEnd::Passed => pause(STEP_KEYS, terminal)?,
            ChallengeEnd::TeachMe | ChallengeEnd::Skipped => Move::Forward,
            ChallengeEnd::KnowIt => Move::ToFollowUp,
            ChallengeEnd::Back => Move::Back,
            ChallengeEnd::Quit => Move::Quit,
        })
    }

    /// Shows a text. Each of its pages but the last ends with a lab's or an interviewer's question.
    fn read(&self, step: &UnitStep, terminal: &mut Terminal) -> Result<Move, Stop> {
        let texts = Vec::from_iter(self.unit.steps.iter().filter(|it| is_reading(it)));
        let number = texts.iter().take_while(|it| **it != step).count() + 1;
        let stage = format!("How it works, {number} of {}", texts.len());
        print_rule(&self.label(&stage), terminal)?;
        let pages = step_pages(self.unit.lesson, step, self.bank, terminal.columns())?;
        let mut prediction: Option<String> = None;
        for (at, page) in pages.iter().enumerate() {
            let mut moved = print_by_screen(&page.text, terminal)?;
            if let Some(words) = prediction.take() {
                writeln!(terminal)?;
                // Other words can be right too, so a prediction that doesn't match isn't called wrong.
                let verdict = match &page.outcome {
                    Some(outcome) if prediction_matches(outcome, &words) => {
                        " That's right.".to_owned()
                    }
                    Some(outcome) if !outcome.trim().contains('\n') => {
                        format!(" The result is: {}", outcome.trim())
                    }
                    _ => String::new(),
                };
                terminal.print_prose(&format!(
                    "You predicted: {}.{verdict}",
                    words.trim_end_matches('.')
                ))?;
            }
            if moved == Move::Forward && at + 1 < pages.len() {
                writeln!(terminal)?;
                match read_reply(LAB_KEYS, terminal)? {
                    Reply::Other(words) => prediction = Some(words),
                    reply => moved = to_move(&reply).unwrap_or(Move::Forward),
                }
                writeln!(terminal)?;
            }
            if moved != Move::Forward {
                return Ok(moved);
            }
        }
        match pages.last().and_then(|it| it.dial.as_ref()) {
            Some(dial) => {
                let reply = play_dial(dial, STEP_KEYS, terminal)?;
                Ok(to_move(&reply).unwrap_or(Move::Forward))
            }
            None => self.pause_after(step, terminal),
        }
    }

    /// Asks an inserted question, or without an `id`, the follow-up. Returns false if the learner quits.
    fn ask(&self, id: Option<&str>, terminal: &mut Terminal) -> Result<bool, Stop> {
        terminal.print_item("", 0, ASIDE, QUESTION_KEYS)?;
        let options = SessionOptions {
            seed: SystemClock.now_ms().unsigned_abs(),
            colour: terminal.is_coloured(),
            width: terminal.columns(),
            paragraph: &kvorum_course::paragraph,
            ..SessionOptions::default()
        };
        let (bank, record) = (self.bank, self.record);
        let ending = run_quiz_session(terminal, true, |typist| match id {
            Some(id) => ask_step_question(typist, &SystemClock, bank, record, &options, id),
            None => ask_follow_up(typist, &SystemClock, bank, record, &options, self.unit),
        })?;
        match ending {
            Ending::Interrupted => Err(Stop::Interrupted),
            ending => Ok(ending == Ending::Done),
        }
    }
}

fn describe_store_switch(store: &str) -> &'static str {
    match store {
        "orders" => "This unit switches to your store for orders. Your other stores are saved.",
        "cache" => "This unit switches to your cache. Your other stores are saved.",
        _ => "This unit returns to your store for carts.",
    }
}

fn to_move(reply: &Reply) -> Option<Move> {
    match reply {
        Reply::Enter | Reply::Skip => Some(Move::Forward),
        Reply::Back => Some(Move::Back),
        Reply::KnowIt => Some(Move::ToFollowUp),
        Reply::Quit => Some(Move::Quit),
        Reply::Other(_) => None,
    }
}

/// Waits until the learner chooses where to go.
fn pause(keys: &[&str], terminal: &mut Terminal) -> Result<Move, Stop> {
    writeln!(terminal)?;
    loop {
        match to_move(&read_reply(keys, terminal)?) {
            Some(chosen) => return Ok(chosen),
            None => terminal.print_prose("This step needs no answer.")?,
        }
    }
}

/// Prints `text`, and pauses before a paragraph that would push its start off the screen.
fn print_by_screen(text: &str, terminal: &mut Terminal) -> Result<Move, Stop> {
    let size = terminal_size::terminal_size_of(io::stdout()).filter(|_| terminal.is_interactive());
    let rows_max = size.map_or(usize::MAX, |(_, height)| {
        usize::from(height.0).saturating_sub(ROWS_BESIDE)
    });
    let mut rows = 0;
    for paragraph in text.trim_matches('\n').split("\n\n") {
        let needed = paragraph.lines().count() + 1;
        // A heading stays with the paragraph below it.
        if rows > rows_max / 2 && rows + needed > rows_max {
            match pause(MORE_KEYS, terminal)? {
                Move::Forward => writeln!(terminal)?,
                other => return Ok(other),
            }
            rows = 0;
        }
        writeln!(terminal, "{}{paragraph}", if rows > 0 { "\n" } else { "" })?;
        rows += needed;
    }
    Ok(Move::Forward)
}
