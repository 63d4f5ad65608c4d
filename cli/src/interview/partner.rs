//! The interviewer's guide for practicing with a partner. It contains the schedule, questions, strong answers and
//! scoring rubric.

use std::io::Write as _;

use kvorum_lessons::interview::phase::{Length, Level, Phase};
use kvorum_lessons::interview::probe::main_line;
use kvorum_lessons::interview::rubric::rubric;
use kvorum_lessons::interview::scenario::Scenario;
use kvorum_lessons::interview::talk::{self, Ask, Shown, shared};

use crate::exit::{Exit, Stop};
use crate::terminal::{ASIDE, Terminal, wrapped};

/// The indentation of a model answer, in columns.
const INDENT: usize = 6;

/// Prints the interviewer's guide for a scenario.
pub(super) fn sheet(
    scenario: &Scenario,
    length: Length,
    level: Level,
    terminal: &mut Terminal,
) -> Result<Exit, Stop> {
    let talk = talk::of(scenario);
    terminal.title(format_args!(
        "{}: interviewer's guide, {}, {}",
        scenario.title,
        length.told(),
        level.name()
    ))?;
    let intro = "Ask the questions in this order, and follow up on what the candidate says. Tell the candidate when the \
                 time for a phase is up, but don't interrupt an answer. Share a requirement only when the candidate asks \
                 for it. A strong answer is shown below each question.";
    prose("", intro, terminal)?;
    let mut minute = 0;
    for phase in Phase::ALL {
        let end = minute + length.minutes(phase);
        writeln!(terminal)?;
        terminal.title(format_args!("{minute} to {end}  {}", phase.title()))?;
        prose(
            "",
            &format!("This phase should cover {}.", phase.board()),
            terminal,
        )?;
        for ask in main_line(talk, phase).filter(|ask| ask.from <= level) {
            question(ask, terminal)?;
        }
        minute = end;
    }
    writeln!(terminal)?;
    terminal.title("Follow-up questions")?;
    let follow_ups = talk.asks.iter().chain(&shared().asks);
    for ask in follow_ups.filter(|ask| ask.phase.is_none() && ask.from <= level) {
        let heard = match ask.when.run {
            Some(Shown::Fell) => "If a claim failed".to_owned(),
            Some(Shown::Held) => "If all claims passed".to_owned(),
            Some(Shown::Mended) => "If all claims pass after a change".to_owned(),
            None => format!("If you hear \"{}\"", ask.when.says.join("\", \"")),
        };
        writeln!(terminal)?;
        prose("", &format!("{heard}:"), terminal)?;
        question(ask, terminal)?;
    }
    writeln!(terminal)?;
    terminal.title("If the candidate asks")?;
    for answer in &scenario.answers {
        prose(
            "  - ",
            &format!("{} {}", answer.asked, answer.said),
            terminal,
        )?;
    }
    writeln!(terminal)?;
    terminal.title("Common mistakes, and why they're wrong")?;
    for trap in &scenario.traps {
        prose("  - ", &format!("\"{}\" {}", trap.says, trap.but), terminal)?;
    }
    writeln!(terminal)?;
    terminal.title("Scores: support each one with a quote")?;
    for dimension in &rubric().dimensions {
        writeln!(terminal, "\n[ ] {}", dimension.name)?;
        for (mark, level) in (1..).zip(&dimension.levels) {
            prose(&format!("    {mark}  "), level, terminal)?;
        }
    }
    Ok(Exit::Done)
}

fn question(ask: &Ask, terminal: &mut Terminal) -> Result<(), Stop> {
    prose("  ? ", &ask.say, terminal)?;
    for line in wrapped(&ask.strong, terminal.columns() - INDENT) {
        writeln!(terminal, "{:INDENT$}{ASIDE}{line}{ASIDE:#}", "")?;
    }
    Ok(())
}

/// Prints wrapped `text` after `lead`, with a hanging indent.
fn prose(lead: &str, text: &str, terminal: &mut Terminal) -> Result<(), Stop> {
    let indent = lead.chars().count();
    for (at, line) in wrapped(text, terminal.columns() - indent)
        .iter()
        .enumerate()
    {
        match at {
            0 => writeln!(terminal, "{lead}{line}")?,
            _ => writeln!(terminal, "{:indent$}{line}", "")?,
        }
    }
    Ok(())
}
