//! The interviewer's guide, for a friend or an assistant. It contains the schedule, questions, strong answers, twists and
//! scoring rubric.

use std::collections::BTreeMap;
use std::io::Write as _;

use kvorum_design_scenarios::internal::requirements::{reference_design, scenario_twists};
use kvorum_lessons::interview::internal::all_deep_dives;
use kvorum_lessons::interview::phase::{Length, Level, Phase};
use kvorum_lessons::interview::probe::main_questions;
use kvorum_lessons::interview::rubric::rubric;
use kvorum_lessons::interview::scenario::Scenario;
use kvorum_lessons::interview::{estimates, facts, follow_up, model_answer, talk};

use crate::console::terminal::{ASIDE, Terminal, wrapped};
use crate::exit::{Exit, Stop};

/// The indentation of a model answer, in columns.
const INDENT: usize = 6;

/// The interviewer who reads the guide.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum GuideReader {
    /// A friend gets the questions for every design.
    Friend,
    /// An assistant asks Kvorum for the questions that fit the candidate's design.
    Assistant,
}

/// Prints the interviewer's guide for a scenario.
pub(super) fn print_interviewer_guide(
    scenario: &'static Scenario,
    length: Length,
    level: Level,
    reader: GuideReader,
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
                 for it. A strong answer is shown below each question, but another sound design is just as good. If an \
                 explanation is vague or false, ask the candidate to trace one request through it, step by step.";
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
        if reader == GuideReader::Friend {
            print_design_questions(scenario, phase, level, terminal)?;
        }
        match phase {
            Phase::Estimation => print_estimates(scenario, terminal)?,
            Phase::Failures => print_twists(scenario, level, terminal)?,
            _ => {}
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
    if reader == GuideReader::Assistant {
        terminal.title("One design that passes. Take only the names of settings from it")?;
        writeln!(terminal, "{}", reference_design(scenario, 0))?;
    }
    terminal.title("Scores: support each one with a quote")?;
    for dimension in &rubric().dimensions {
        match reader {
            GuideReader::Friend => writeln!(terminal, "\n[ ] {}", dimension.name)?,
            GuideReader::Assistant => {
                writeln!(terminal, "\n{} (id: {})", dimension.name, dimension.id)?;
            }
        }
        for (mark, level) in (1..).zip(&dimension.levels) {
            print_with_hanging_indent(&format!("    {mark}  "), level, terminal)?;
        }
    }
    Ok(Exit::Done)
}

/// Prints the questions of a phase that fit only some designs.
fn print_design_questions(
    scenario: &'static Scenario,
    phase: Phase,
    level: Level,
    terminal: &mut Terminal,
) -> Result<(), Stop> {
    if phase == Phase::DeepDive {
        let lead = "Deep dives, most important first. Ask about four that fit the design:";
        print_with_hanging_indent("", lead, terminal)?;
        for question in all_deep_dives(scenario, level) {
            print_question(&question.say, question.strong, terminal)?;
        }
    }
    let follow_ups = follow_up::all(scenario).filter(|one| one.phase == phase && one.from <= level);
    for (at, follow_up) in follow_ups.enumerate() {
        if at == 0 {
            let lead = "Follow-up questions. Ask one only if it fits the design:";
            print_with_hanging_indent("", lead, terminal)?;
        }
        print_question(&follow_up.say, &follow_up.strong, terminal)?;
    }
    Ok(())
}

fn print_estimates(scenario: &Scenario, terminal: &mut Terminal) -> Result<(), Stop> {
    let assumed = estimates::describe_assumed_load(scenario).join(". ");
    let lead = format!("Compare the estimates with these, which assume this load: {assumed}.");
    print_with_hanging_indent("", &lead, terminal)?;
    for it in estimates::check(scenario, &BTreeMap::new()).map_err(Stop::Usage)? {
        let text = format!("{}. {}", it.label, it.working);
        print_with_hanging_indent("  - ", &text, terminal)?;
    }
    Ok(())
}

fn print_twists(scenario: &Scenario, level: Level, terminal: &mut Terminal) -> Result<(), Stop> {
    let (count, lead) = match level {
        Level::Junior => (0, "A junior interview has no twist."),
        Level::Senior => (1, "Then change a requirement, with this twist:"),
        Level::Staff => (
            usize::MAX,
            "Then change the requirements. Each twist adds to the earlier ones:",
        ),
    };
    print_with_hanging_indent("", lead, terminal)?;
    for (words, twist) in scenario_twists(scenario).take(count) {
        print_question(&words, twist.strong_answer(), terminal)?;
    }
    Ok(())
}

pub(super) fn print_question(say: &str, strong: &str, terminal: &mut Terminal) -> Result<(), Stop> {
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
