//! Prints a challenge and the verdict on a design.

use std::io::Write as _;

use anstyle::Style;
use kvorum_challenges::internal::{
    ChallengeDebrief, DesignChallenge, GoalResult, GoalStatus, format_dollars,
};
use kvorum_lessons::interview::internal::counterexample_steps;

use crate::console::steps::caption_with_wait;
use crate::console::terminal::{ASIDE, BAD, GOOD, TITLE, Terminal};
use crate::exit::Stop;

/// The width of a goal's status, with its margins, in columns.
const STATUS_COLUMNS: usize = 11;

/// Prints each goal with its result, and the steps of the first counterexample.
pub(super) fn print_goals(goals: &[GoalResult], terminal: &mut Terminal) -> Result<(), Stop> {
    let (margin, mut has_steps) = (" ".repeat(STATUS_COLUMNS), false);
    for goal in goals {
        let (status, style) = match goal.status {
            GoalStatus::Met => ("met", GOOD),
            GoalStatus::Missed => ("missed", BAD),
            GoalStatus::Unknown => ("unknown", TITLE),
        };
        let lead = format!("  {style}{status:<9}{style:#}");
        terminal.print_item(lead, STATUS_COLUMNS, Style::new(), &goal.text)?;
        let run = goal.finding.as_ref().and_then(|it| it.example.as_ref());
        let steps = run.and_then(|it| counterexample_steps(&it.fault, &it.script));
        let detail = match goal.finding.as_ref().filter(|_| steps.is_some()) {
            Some(finding) if has_steps => finding.explanation(),
            Some(finding) => finding.summary.clone(),
            None => goal.detail.clone(),
        };
        terminal.print_item(&margin, STATUS_COLUMNS, ASIDE, &detail)?;
        let Some(steps) = steps.filter(|_| !has_steps) else {
            continue;
        };
        has_steps = true;
        for (index, step) in steps.iter().enumerate() {
            let lead = format!("{margin}{:2}. ", index + 1);
            let style = if step.kind == "step" { ASIDE } else { BAD };
            terminal.print_item(&lead, lead.len(), style, &caption_with_wait(&steps, index))?;
        }
    }
    Ok(())
}

/// Prints the kinds of box and the settings that the learner may use.
pub(super) fn print_offer(
    challenge: &DesignChallenge,
    terminal: &mut Terminal,
) -> Result<(), Stop> {
    let offer = &challenge.offer;
    terminal.title("What you can change")?;
    let mut print = |name: &str, text: &str| {
        let lead = format!("  {name:<10}");
        terminal.print_item(&lead, lead.len(), Style::new(), text)
    };
    if !offer.kinds.is_empty() {
        print("new boxes", &offer.kinds.join(", "))?;
    }
    for owner in offer.settings.keys() {
        for (index, (name, choices)) in offer.describe(owner).into_iter().enumerate() {
            let text = match choices.is_empty() {
                true => format!("{name}: a number"),
                false => format!("{name}: {}", choices.join(", ")),
            };
            print(if index == 0 { owner.as_str() } else { "" }, &text)?;
        }
    }
    Ok(())
}

pub(super) fn print_debrief(
    debrief: &ChallengeDebrief,
    terminal: &mut Terminal,
) -> Result<(), Stop> {
    let [cost, best] = [debrief.cost_usd, debrief.best_usd].map(format_dollars);
    let text = format!("Passed, for {cost} per month. The best known design costs {best}.");
    terminal.print_item("", 0, GOOD, &text)?;
    for (title, texts) in [
        ("What works", &debrief.solutions[..]),
        ("What doesn't", &debrief.mistakes[..]),
    ] {
        writeln!(terminal)?;
        terminal.title(title)?;
        for text in texts {
            terminal.print_item("  - ", 4, Style::new(), text)?;
        }
    }
    writeln!(terminal)?;
    terminal.title("Say this in the interview")?;
    terminal.print_item("  ", 2, Style::new(), &debrief.say)
}
