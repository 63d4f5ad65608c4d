//! `kvorum tour`: plays a narrated scenario script at reading speed.
//!
//! The tour is an ordinary script whose comments provide the narration. `##` starts a section, `#` is printed as prose,
//! and every other line runs on a simulated cluster.

use std::io::Write as _;
use std::time::Duration;

use kvorum::script::{RunOptions, Session};

use crate::args::TourArgs;
use crate::console::name::print_command_summaries;
use crate::console::terminal::{BAD, GOOD, Terminal};
use crate::exit::{Exit, Stop};
use crate::experiment::session::{show_detail, show_failure, show_step};

/// The tour's script.
pub const SCRIPT: &str = include_str!("tour/tour.kv");
/// The file name that error messages use for the tour's script.
const FILE: &str = "tour.kv";
/// The total duration of the tour in a terminal.
const LENGTH: Duration = Duration::from_secs(15);
/// The prefix of script comments that are meant for authors. The tour doesn't print them.
const AUTHOR_PREFIX: &str = "#!";

/// One step of the tour: a section heading, a line of narration or a command.
#[derive(Debug, PartialEq, Eq)]
enum TourStep<'a> {
    Act(&'a str),
    Say(&'a str),
    Run(&'a str),
}

impl TourStep<'_> {
    /// Returns the relative length of the pause after this step.
    fn pause_weight(&self) -> u32 {
        match self {
            Self::Act(_) => 1,
            Self::Say(_) => 3,
            Self::Run(_) => 2,
        }
    }
}

/// Runs the tour. The exit code is 1 if any of its checks fails.
///
/// # Errors
/// Fails if the output can't be written.
pub fn tour(args: &TourArgs, terminal: &mut Terminal) -> Result<Exit, Stop> {
    if args.script {
        for line in SCRIPT.lines() {
            writeln!(terminal, "{line}")?;
        }
        return Ok(Exit::Done);
    }
    let beats = parse_steps(SCRIPT);
    let weights: u32 = beats.iter().map(|(_, beat)| beat.pause_weight()).sum();
    let unit = if args.fast {
        Duration::ZERO
    } else {
        LENGTH / weights.max(1)
    };
    writeln!(
        terminal,
        "Each command below runs on a simulated cluster. Its result follows the arrow."
    )?;
    let mut session = Session::new(&RunOptions::default());
    let mut held = true;
    for (number, beat) in &beats {
        match beat {
            TourStep::Act(title) => {
                writeln!(terminal)?;
                terminal.title(title)?;
            }
            TourStep::Say(text) => terminal.print_prose(text)?,
            TourStep::Run(line) => held &= execute_line(&mut session, *number, line, terminal)?,
        }
        terminal.pause(unit * beat.pause_weight())?;
    }
    print_closing_message(held, &session, terminal)?;
    Ok(Exit::from_check(held))
}

fn execute_line(
    session: &mut Session,
    number: usize,
    line: &str,
    terminal: &mut Terminal,
) -> Result<bool, Stop> {
    let step = match session.execute(FILE, number, line) {
        Ok(None) => return Ok(true),
        Ok(Some(step)) => step,
        Err(error) => {
            writeln!(terminal, "{BAD}{error}{BAD:#}")?;
            return Ok(false);
        }
    };
    show_step(terminal, &step)?;
    if !step.ok {
        show_failure(terminal, FILE, &step)?;
    }
    if !step.ok || step.note().is_some() {
        show_detail(terminal, &step)?;
    }
    Ok(step.ok)
}

fn print_closing_message(
    held: bool,
    session: &Session,
    terminal: &mut Terminal,
) -> Result<(), Stop> {
    writeln!(terminal)?;
    if held {
        writeln!(terminal, "{GOOD}Every check in the tour passed.{GOOD:#}")?;
    } else {
        writeln!(
            terminal,
            "{BAD}A check in the tour failed. See the output above.{BAD:#}"
        )?;
    }
    if let Some(cluster) = session.cluster() {
        let hash = cluster.trace_hash();
        writeln!(
            terminal,
            "Trace {hash} is the same on every machine, in Rust, Python and Java."
        )?;
    }
    writeln!(terminal)?;
    terminal.title("Next steps")?;
    print_command_summaries(&["learn", "quiz", "cluster"], terminal)?;
    terminal.suggest_command(
        "To get this tour as an editable script: ",
        "kvorum tour --script",
    )
}

/// Parses the script into steps with their line numbers, skipping blank lines and comments for authors.
fn parse_steps(script: &str) -> Vec<(usize, TourStep<'_>)> {
    script
        .lines()
        .enumerate()
        .filter_map(|(index, line)| {
            let line = line.trim();
            let beat = if line.is_empty() || line.starts_with(AUTHOR_PREFIX) {
                return None;
            } else if let Some(title) = line.strip_prefix("##") {
                TourStep::Act(title.trim())
            } else if let Some(text) = line.strip_prefix('#') {
                TourStep::Say(text.trim())
            } else {
                TourStep::Run(line)
            };
            Some((index + 1, beat))
        })
        .collect()
}

#[cfg(test)]
mod tests {
    use kvorum_quiz::LESSON_COUNT;

    use super::{SCRIPT, TourStep, parse_steps};

    #[test]
    fn a_tour_script_parses_into_headings_narration_and_commands() {
        let script = "#! for authors\n## Act\n\n# said\nput a b -> ok\n";
        let expected = [
            (2, TourStep::Act("Act")),
            (4, TourStep::Say("said")),
            (5, TourStep::Run("put a b -> ok")),
        ];
        assert_eq!(parse_steps(script), expected);
    }

    #[test]
    fn the_tour_refers_only_to_existing_lessons() {
        let lines = SCRIPT.lines().filter(|line| line.contains("lesson "));
        let is_named = |line: &str, number: u8| line.contains(&format!("lesson {number},"));
        let known = |line: &&str| (1..=LESSON_COUNT).any(|number| is_named(line, number));
        assert!(lines.clone().count() >= 4);
        assert_eq!(lines.clone().find(|line| !known(line)), None);
    }
}
