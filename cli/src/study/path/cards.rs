//! Plays a unit's cards, and offers the interviewer's further follow-ups after them.

use std::io::Write as _;

use anstyle::Style;
use kvorum_quiz::cards::{Branch, Card, CardEnd, ask_unit_card, find_card};
use kvorum_quiz::path::{Unit, UnitStep};
use kvorum_quiz::{Ending, Record, SessionOptions, SystemClock};

use super::input::{Reply, read_reply};
use crate::console::terminal::Terminal;
use crate::exit::Stop;
use crate::study::quiz::run_quiz_session;

/// Asks `card`. Returns [`Reply::Enter`] once it is answered or skipped, or else where the learner wants to go.
pub(super) fn play_card(
    unit: &Unit,
    card: &Card,
    record: &Record,
    terminal: &mut Terminal,
) -> Result<Reply, Stop> {
    let options = SessionOptions {
        colour: terminal.is_coloured(),
        width: terminal.columns(),
        ..SessionOptions::default()
    };
    let branch = unit.own_card().branch.unwrap_or(Branch::Dynamo);
    let end = run_quiz_session(terminal, true, |typist| {
        ask_unit_card(typist, &SystemClock, record, &options, card, branch)
    })?;
    Ok(match end {
        CardEnd::Answered(_) | CardEnd::Skipped => Reply::Enter,
        CardEnd::Back => Reply::Back,
        CardEnd::KnowIt => Reply::KnowIt,
        CardEnd::Left(Ending::Interrupted) => return Err(Stop::Interrupted),
        CardEnd::Left(Ending::Done | Ending::Stopped) => Reply::Quit,
    })
}

/// Returns the optional cards that follow `step`, or without one, those that follow the unit's closing card.
pub(super) fn probes_after(unit: &Unit, step: Option<&UnitStep>) -> Vec<&'static Card> {
    let follows = |after: &str| match step {
        Some(UnitStep::Card { id, .. } | UnitStep::Section { id }) => id == after,
        Some(_) => false,
        None => unit.sections().all(|it| it != after),
    };
    let probes = unit.probes.iter().filter(|it| follows(&it.after));
    probes.filter_map(|it| find_card(&it.card)).collect()
}

/// Lists the `probes`, and plays those that the learner picks, until they type one of the `keys`.
pub(super) fn offer_probes(
    unit: &Unit,
    mut probes: Vec<&Card>,
    keys: &[&str],
    record: &Record,
    terminal: &mut Terminal,
) -> Result<Reply, Stop> {
    loop {
        writeln!(terminal)?;
        let mut keys = keys.to_vec();
        if !probes.is_empty() {
            terminal.title("The interviewer may go on to ask")?;
            for (number, probe) in (1..).zip(&probes) {
                terminal.print_item(format!("  {number}. "), 5, Style::new(), &probe.ask)?;
            }
            writeln!(terminal)?;
            keys.insert(1, "a number to answer it");
        }
        let word = match read_reply(&keys, terminal)? {
            Reply::Other(word) => word,
            reply => return Ok(reply),
        };
        let at = word.parse::<usize>().ok().and_then(|it| it.checked_sub(1));
        let Some(at) = at.filter(|at| *at < probes.len()) else {
            terminal.print_prose("This step needs no answer.")?;
            continue;
        };
        writeln!(terminal)?;
        match play_card(unit, probes[at], record, terminal)? {
            Reply::Enter => drop(probes.remove(at)),
            Reply::Back => {}
            reply => return Ok(reply),
        }
    }
}
