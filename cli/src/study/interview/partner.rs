//! The interviewer's guide for practicing with a partner. It contains the schedule, questions, strong answers and
//! scoring rubric.

use std::io::Write as _;

use kvorum_lessons::interview::phase::{Length, Level, Phase};
use kvorum_lessons::interview::probe::main_questions;
use kvorum_lessons::interview::rubric::rubric;
use kvorum_lessons::interview::scenario::Scenario;
use kvorum_lessons::interview::{facts, follow_up, model_answer, talk};

use crate::console::terminal::{ASIDE, Terminal, wrapped};
use crate::exit::{Exit, Stop};

/// The indentation of a model answer, in columns.
const INDENT: usize = 6;

/// Prints the interviewer's guide for a scenario.
pub(super) fn print_interviewer_guide(
    scenario: &Scenario,
    length: Length,
    level: Level,
    terminal: &mut Terminal,
) -> Result<Exit, Stop> {
    let talk = talk::for_scenario(scenario);
    terminal.title(format_args!(
        "{}: interviewer's guide, {}, {}",
        scenario.title,
        length.describe(),
        level.name()
    ))?;
    let intro = "Ask the questions in this order, and follow up on the candidate's design. Tell the candidate when the \
                 time for a phase is up, but don't interrupt an answer. Share a requirement only when the candidate asks \
                 for it. A strong answer is shown below each question.";
    print_with_hanging_indent("", intro, terminal)?;
    let mut minute = 0;
    for phase in Phase::ALL {
        let end = minute + length.minutes(phase);
        writeln!(terminal)?;
        terminal.title(format_args!("{minute} to {end}  {}", phase.title()))?;
        print_with_hanging_indent(
            "",
            &format!(
                "This phase should cover {}.",
                phase.expected_whiteboard_summary()
            ),
            terminal,
        )?;
        for ask in main_questions(talk, phase).filter(|ask| ask.from <= level) {
            print_question(&ask.say, &ask.strong, terminal)?;
        }
        let follow_ups =
            follow_up::all(scenario).filter(|one| one.phase == phase && one.from <= level);
        for (at, follow_up) in follow_ups.enumerate() {
            if at == 0 {
                print_with_hanging_indent(
                    "",
                    "Follow-up questions. Ask one only if it fits the design:",
                    terminal,
                )?;
            }
            print_question(&follow_up.say, &follow_up.strong, terminal)?;
        }
        print_with_hanging_indent("", "Key points, in the candidate's words:", terminal)?;
        for point in &model_answer::for_phase(scenario, phase).points {
            print_with_hanging_indent("  [ ] ", &point.text, terminal)?;
        }
        minute = end;
    }
    writeln!(terminal)?;
    terminal.title("If the candidate asks")?;
    for fact in facts::sheet(scenario) {
        print_with_hanging_indent(
            "  - ",
            &format!("About {}: {}", fact.topic, fact.say),
            terminal,
        )?;
    }
    writeln!(terminal)?;
    terminal.title("Common mistakes, and why they're wrong")?;
    for trap in &scenario.traps {
        print_with_hanging_indent("  - ", &format!("\"{}\" {}", trap.says, trap.but), terminal)?;
    }
    writeln!(terminal)?;
    terminal.title("Scores: support each one with a quote")?;
    for dimension in &rubric().dimensions {
        writeln!(terminal, "\n[ ] {}", dimension.name)?;
        for (mark, level) in (1..).zip(&dimension.levels) {
            print_with_hanging_indent(&format!("    {mark}  "), level, terminal)?;
        }
    }
    Ok(Exit::Done)
}

fn print_question(say: &str, strong: &str, terminal: &mut Terminal) -> Result<(), Stop> {
    print_with_hanging_indent("  ? ", say, terminal)?;
    for line in wrapped(strong, terminal.columns() - INDENT) {
        writeln!(terminal, "{:INDENT$}{ASIDE}{line}{ASIDE:#}", "")?;
    }
    Ok(())
}

/// Prints wrapped `text` after `lead`, with a hanging indent.
fn print_with_hanging_indent(lead: &str, text: &str, terminal: &mut Terminal) -> Result<(), Stop> {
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
