//! The interviewer's guides. A friend or a chat assistant gets two pages, and a coding agent that holds the interview
//! also gets every fact, the strong answers and the rubric.

use std::collections::BTreeMap;
use std::io::Write as _;

use kvorum_course::interview::WorkedInterview;
use kvorum_course::interview::phase::{Length, Level, Phase};
use kvorum_course::interview::probe::main_questions;
use kvorum_course::interview::rubric::rubric;
use kvorum_course::interview::scenario::Scenario;
use kvorum_course::interview::{estimates, facts, model_answer, talk};
use kvorum_design_scenarios::requirements::{reference_design, scenario_twists};

use crate::console::terminal::{ASIDE, Terminal, wrapped};
use crate::exit::{Exit, Stop};

/// The indentation of a model answer, in columns.
const INDENT: usize = 6;

/// The topics of the facts on a friend's guide.
const MAIN_FACTS: [&str; 5] = [
    "operations",
    "latency",
    "durability",
    "consistency",
    "availability",
];

fn print_title(
    scenario: &Scenario,
    length: Length,
    level: Level,
    terminal: &mut Terminal,
) -> Result<(), Stop> {
    terminal.title(format_args!(
        "{}: interviewer's guide, {}, {}",
        scenario.title,
        length.describe(),
        level.name()
    ))?;
    Ok(())
}

/// Prints the two-page guide of `--partner`: the facts, and each phase's questions and points.
pub(super) fn print_partner_guide(
    scenario: &'static Scenario,
    length: Length,
    level: Level,
    terminal: &mut Terminal,
) -> Result<Exit, Stop> {
    print_title(scenario, length, level, terminal)?;
    let intro = "You are the interviewer. Ask one question at a time, and adapt it to the candidate's design. If an \
                 answer is vague, ask them to trace one request. Tick the points that they cover. A phase scores 1, \
                 plus the fraction ticked at each of the levels 2, 3 and 4, rounded down.";
    print_with_hanging_indent("", intro, terminal)?;
    writeln!(terminal)?;
    terminal.title("Facts to share if the candidate asks")?;
    let load = estimates::describe_assumed_load(scenario).join(". ");
    print_with_hanging_indent("  - ", &format!("{load}."), terminal)?;
    for fact in facts::sheet(scenario)
        .iter()
        .filter(|it| MAIN_FACTS.contains(&it.id.as_str()))
    {
        print_with_hanging_indent("  - ", &fact.say, terminal)?;
    }
    let worked = WorkedInterview::for_scenario(scenario).map_err(Stop::Usage)?;
    let mut minute = 0;
    for phase in Phase::ALL {
        let end = minute + length.minutes(phase);
        writeln!(terminal)?;
        terminal.title(format_args!("{minute} to {end}  {}", phase.title()))?;
        for question in partner_questions(scenario, &worked, phase, level) {
            print_with_hanging_indent("  ? ", &question, terminal)?;
        }
        if phase == Phase::Estimation {
            let expected = estimates::check(scenario, &BTreeMap::new()).map_err(Stop::Usage)?;
            let expected = Vec::from_iter(
                expected
                    .iter()
                    .map(|it| format!("{}: {}.", it.label, it.expected)),
            );
            print_with_hanging_indent("  = ", &expected.join(" "), terminal)?;
        }
        for point in &model_answer::for_phase(scenario, phase).points {
            print_with_hanging_indent(&format!("  [ ] {} ", point.level), &point.text, terminal)?;
        }
        minute = end;
    }
    Ok(Exit::Done)
}

/// Returns a phase's questions from the worked interview, or the main questions if the scenario has none.
fn partner_questions(
    scenario: &'static Scenario,
    worked: &WorkedInterview,
    phase: Phase,
    level: Level,
) -> Vec<String> {
    let mut questions = Vec::new();
    for beat in worked
        .beats_for(scenario)
        .iter()
        .filter(|it| it.phase == phase)
    {
        questions.push(beat.ask.clone());
        if phase == Phase::DeepDive && level > Level::Junior {
            let asked = beat.probes.iter().filter(|it| !it.is_volunteered);
            questions.extend(asked.map(|it| it.ask.clone()));
        }
    }
    if questions.is_empty() {
        let main =
            main_questions(talk::for_scenario(scenario), phase).filter(|ask| ask.from <= level);
        questions.extend(main.map(|ask| ask.say.clone()));
    }
    if phase == Phase::Failures && level > Level::Junior {
        questions.extend(scenario_twists(scenario).next().map(|(words, _)| words));
    }
    questions
}

/// Prints the guide for a coding agent, which asks Kvorum for the questions that fit the candidate's design.
pub(super) fn print_assistant_guide(
    scenario: &'static Scenario,
    length: Length,
    level: Level,
    terminal: &mut Terminal,
) -> Result<Exit, Stop> {
    let talk = talk::for_scenario(scenario);
    print_title(scenario, length, level, terminal)?;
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
    terminal.title("One design that passes. Take only the names of settings from it")?;
    writeln!(terminal, "{}", reference_design(scenario, 0))?;
    terminal.title("Scores: support each one with a quote")?;
    for dimension in &rubric().dimensions {
        writeln!(terminal, "\n{} (id: {})", dimension.name, dimension.id)?;
        for (mark, level) in (1..).zip(&dimension.levels) {
            print_with_hanging_indent(&format!("    {mark}  "), level, terminal)?;
        }
    }
    Ok(Exit::Done)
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
