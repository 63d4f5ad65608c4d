//! Prompts for the interview options that are missing from the command line.

use std::io::Write as _;

use kvorum_course::interview::phase::{Length, Level, Phase};
use kvorum_course::interview::scenario::{self, Scenario};
use kvorum_quiz::interviews::logged_interviews;
use kvorum_quiz::{Line, Record, Terminal};

use super::LEVEL_USUAL;
use super::dialog::terminal_error;
use crate::args::InterviewArgs;
use crate::console::name::list_commands;
use crate::console::terminal::wrapped;
use crate::exit::{Exit, Stop};
use crate::study::record::database_error;

/// The chosen scenario, length and seniority level of a new interview.
pub(super) struct InterviewChoices {
    pub(super) scenario: &'static Scenario,
    pub(super) length: Length,
    pub(super) level: Level,
}

/// Fills in the missing options, with prompts if the terminal is interactive. Returns `None` if the user quits.
pub(super) fn choose_options(
    args: &InterviewArgs,
    named: Option<&'static Scenario>,
    record: &Record,
    columns: usize,
    terminal: &mut dyn Terminal,
) -> Result<Option<InterviewChoices>, Stop> {
    let length = args.phase.map(Length::Drill).or(args.minutes);
    let length = match length {
        Some(length) => length,
        None if !terminal.is_typed_into() => Length::Minutes45,
        None => {
            let options = [
                "45 minutes, all seven phases",
                "60 minutes, all seven phases",
                "10 minutes, one phase",
            ];
            match pick_from_menu("How long do you have?", &options, columns, terminal)? {
                None => return Ok(None),
                Some(0) => Length::Minutes45,
                Some(1) => Length::Minutes60,
                Some(_) => {
                    let phases = Phase::ALL.map(Phase::title);
                    let Some(phase) = pick_from_menu("Which phase?", &phases, columns, terminal)?
                    else {
                        return Ok(None);
                    };
                    Length::Drill(Phase::ALL[phase])
                }
            }
        }
    };
    let scenario = match named {
        Some(scenario) => Some(scenario),
        None => choose_scenario(length, record, columns, terminal)?,
    };
    Ok(scenario.map(|scenario| InterviewChoices {
        scenario,
        length,
        level: args.level.unwrap_or(LEVEL_USUAL),
    }))
}

/// Asks the user to pick a scenario. Pressing Enter picks the first one. Drills and sessions with piped input use the
/// first one without asking.
fn choose_scenario(
    length: Length,
    record: &Record,
    columns: usize,
    terminal: &mut dyn Terminal,
) -> Result<Option<&'static Scenario>, Stop> {
    let held = logged_interviews(record).map_err(database_error)?;
    let times = |scenario: &Scenario| {
        held.iter()
            .filter(|one| one.scenario == scenario.id)
            .count()
    };
    if matches!(length, Length::Drill(_)) || !terminal.is_typed_into() {
        return Ok(scenario::all().first());
    }
    let mut pick = |question, scenarios: &[&Scenario], more: Option<&str>| {
        let titles = Vec::from_iter(scenarios.iter().map(|one| match times(one) {
            0 => one.title.clone(),
            1 => format!("{} (taken once)", one.title),
            times => format!("{} (taken {times} times)", one.title),
        }));
        let titles = Vec::from_iter(titles.iter().map(String::as_str).chain(more));
        pick_from_menu(question, &titles, columns, terminal)
    };
    let (stores, others) = stores_and_others();
    let more = format!("More ({} systems that use a store)", others.len());
    Ok(
        match pick("What would you like to design?", &stores, Some(&more))? {
            Some(chosen) if chosen == stores.len() => {
                pick("Which system?", &others, None)?.map(|it| others[it])
            }
            chosen => chosen.map(|it| stores[it]),
        },
    )
}

/// Returns the scenarios that design a store, which are offered first, and the others.
fn stores_and_others() -> (Vec<&'static Scenario>, Vec<&'static Scenario>) {
    scenario::all().iter().partition(|it| it.designs_store())
}

/// Shows a numbered menu and returns the index of the chosen option, or `None` if the user quits.
fn pick_from_menu(
    question: &str,
    options: &[&str],
    columns: usize,
    terminal: &mut dyn Terminal,
) -> Result<Option<usize>, Stop> {
    let mut text = format!("{question}\n");
    for (number, option) in (1..).zip(options) {
        let lines = wrapped(option, columns - 5).join("\n     ");
        text.push_str(&format!("{number:>3}  {lines}\n"));
    }
    terminal.write(&text).map_err(terminal_error)?;
    loop {
        let prompt = format!(
            "Type a number from 1 to {}, or press Enter for 1.\n> ",
            options.len()
        );
        terminal.write(&prompt).map_err(terminal_error)?;
        match terminal.read_line().map_err(terminal_error)? {
            Line::Interrupted => return Err(Stop::Interrupted),
            Line::End => return Ok(None),
            Line::TooLong => {}
            Line::Text(key) => match key.trim() {
                "q" => return Ok(None),
                key => match if key.is_empty() {
                    Ok(1)
                } else {
                    key.parse::<usize>()
                } {
                    Ok(number) if (1..=options.len()).contains(&number) => {
                        terminal.write("\n").map_err(terminal_error)?;
                        return Ok(Some(number - 1));
                    }
                    _ => {}
                },
            },
        }
    }
}

/// Lists the scenarios, each with the command that prints its interviewer's guide.
pub(super) fn list_scenarios(
    terminal: &mut crate::console::terminal::Terminal,
) -> Result<Exit, Stop> {
    writeln!(terminal, "Print the interviewer's guide for a scenario:")?;
    let (stores, others) = stores_and_others();
    list_guides(&stores, terminal)?;
    writeln!(terminal, "\nMore:")?;
    list_guides(&others, terminal)?;
    Ok(Exit::Done)
}

fn list_guides(
    scenarios: &[&Scenario],
    terminal: &mut crate::console::terminal::Terminal,
) -> Result<(), Stop> {
    let commands: Vec<(String, &str)> = scenarios
        .iter()
        .map(|one| {
            let command = format!("kvorum interview --partner --scenario {}", one.id);
            (command, one.title.as_str())
        })
        .collect();
    let commands: Vec<(&str, &str)> = commands
        .iter()
        .map(|(command, title)| (command.as_str(), *title))
        .collect();
    list_commands(&commands, terminal)
}
