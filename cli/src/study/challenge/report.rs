//! Prints a challenge and the verdict on a design.

use std::io::Write as _;

use anstyle::Style;
use kvorum_challenges::{
    ChallengeDebrief, ChallengeReply, ChallengeStatus, ChallengeVerdict, ClaimVerdict,
    DesignChallenge, GoalResult, outline_store, stage_exercise,
};
use kvorum_course::exercise::find;
use kvorum_design::format_dollars;
use kvorum_design_check::{CheckResult, caption_with_wait};

use crate::console::terminal::{ASIDE, BAD, GOOD, TITLE, Terminal, printable};
use crate::exit::Stop;

/// The width of a goal's status, with its margins, in columns.
const STATUS_COLUMNS: usize = 12;
const MET_SO_FAR: &str = "OK so far";
pub(super) const PROVISIONAL_NOTE: &str = "This result is provisional until a longer search for a counterexample has finished. You can go on, and Kvorum will tell you if it finds one.";
const CHOOSE_COMMAND: &str = "kvorum challenge answer";

fn print_status(
    status: &str,
    style: Style,
    text: &str,
    terminal: &mut Terminal,
) -> Result<(), Stop> {
    let lead = format!("  {style}{status:<0$}{style:#}", STATUS_COLUMNS - 2);
    terminal.print_item(lead, STATUS_COLUMNS, Style::new(), text)
}

pub(super) fn print_answer(
    is_right: bool,
    text: &str,
    terminal: &mut Terminal,
) -> Result<(), Stop> {
    let (status, style) = if is_right {
        ("right", GOOD)
    } else {
        ("missed", BAD)
    };
    print_status(status, style, text, terminal)
}

pub(super) fn print_detail(text: &str, terminal: &mut Terminal) -> Result<(), Stop> {
    match text.is_empty() {
        true => Ok(()),
        false => terminal.print_item(" ".repeat(STATUS_COLUMNS), STATUS_COLUMNS, ASIDE, text),
    }
}

pub(super) fn print_steps(
    steps: impl Iterator<Item = (Style, String)>,
    terminal: &mut Terminal,
) -> Result<(), Stop> {
    for (number, (style, text)) in (1..).zip(steps) {
        let lead = format!("{:STATUS_COLUMNS$}{number:2}. ", "");
        terminal.print_item(&lead, lead.len(), style, &text)?;
    }
    Ok(())
}

/// Returns the steps of the run that missed a goal, if it has any.
fn failing_steps(result: &CheckResult) -> Option<Vec<(Style, String)>> {
    let style = |kind: &str| if kind == "step" { ASIDE } else { BAD };
    if let Some(story) = &result.story
        && result.status == ClaimVerdict::Fails
    {
        let steps = story.steps.iter();
        return Some(
            steps
                .map(|it| (style(&it.kind), it.caption.clone()))
                .collect(),
        );
    }
    let steps = &result.steps;
    let describe = |at: usize| (style(&steps[at].kind), caption_with_wait(steps, at));
    (!steps.is_empty()).then(|| (0..steps.len()).map(describe).collect())
}

/// Prints each goal with its result, and the steps of the first counterexample.
pub(super) fn print_goals(
    goals: &[GoalResult],
    awaits_search: bool,
    terminal: &mut Terminal,
) -> Result<(), Stop> {
    let mut has_steps = false;
    for goal in goals {
        let result = &goal.result;
        let (status, style) = match result.status {
            // A figure has no search.
            ClaimVerdict::Holds if awaits_search && goal.is_claim => (MET_SO_FAR, GOOD),
            ClaimVerdict::Holds => ("met", GOOD),
            ClaimVerdict::Fails => ("missed", BAD),
            ClaimVerdict::Unknown => ("unknown", TITLE),
        };
        print_status(status, style, &goal.text, terminal)?;
        if goal.is_met() && !goal.is_new {
            continue;
        }
        let steps = failing_steps(result);
        let detail = match steps.is_some() && result.story.is_none() {
            true if has_steps => result.explanation(),
            true => result.summary(),
            false => goal.detail.clone(),
        };
        let steps = steps.filter(|_| !has_steps).unwrap_or_default();
        has_steps |= !steps.is_empty();
        // A story ends in the same way as the run that the detail describes.
        let is_story = result.story.as_ref().is_some_and(|it| it.id.is_some());
        if steps
            .last()
            .is_none_or(|it| !is_story && !it.1.contains(&detail))
        {
            print_detail(&detail, terminal)?;
        }
        print_steps(steps.into_iter(), terminal)?;
    }
    Ok(())
}

pub(super) fn print_given_up(
    challenge: &DesignChallenge,
    terminal: &mut Terminal,
) -> Result<(), Stop> {
    challenge
        .given_up()
        .iter()
        .try_for_each(|it| print_status("given up", ASIDE, it, terminal))
}

/// Prints the goals that are new or unmet, and one line for the others.
pub(super) fn print_new_goals(
    verdict: &ChallengeVerdict,
    terminal: &mut Terminal,
) -> Result<(), Stop> {
    let (goals, awaits_search) = (&verdict.goals, verdict.awaits_search);
    let met = if awaits_search { MET_SO_FAR } else { "met" };
    let is_shown = |it: &&GoalResult| it.is_new || !it.is_met();
    let shown = Vec::from_iter(goals.iter().filter(is_shown).cloned());
    print_goals(&shown, awaits_search, terminal)?;
    match goals.len() - shown.len() {
        0 => Ok(()),
        1 => print_status(met, GOOD, "1 earlier requirement", terminal),
        count => print_status(
            met,
            GOOD,
            &format!("{count} earlier requirements"),
            terminal,
        ),
    }
}

/// Prints the first `count` hints.
pub(super) fn print_hints(
    hints: &[String],
    count: usize,
    terminal: &mut Terminal,
) -> Result<(), Stop> {
    for (number, hint) in (1..=count).zip(hints) {
        let lead = format!("Hint {number} of {}: ", hints.len());
        terminal.print_item(&lead, lead.len(), Style::new(), hint)?;
    }
    Ok(())
}

pub(super) fn print_choices<'a>(
    choices: impl IntoIterator<Item = &'a String>,
    terminal: &mut Terminal,
) -> Result<(), Stop> {
    for (number, choice) in (1..).zip(choices) {
        terminal.print_item(format!("{number:3}. "), 5, Style::new(), choice)?;
    }
    Ok(())
}

/// Returns the learner's own words and what the reply says about them, as separate paragraphs.
fn remarks(reply: &ChallengeReply) -> impl Iterator<Item = String> {
    let idea = reply.idea.as_ref().map(|it| format!("You said: {it}"));
    let message = Some(reply.edit.message.clone()).filter(|it| !it.is_empty());
    idea.into_iter().chain(message)
}

/// Says how to answer the question of a reply. `is_command` is false at a prompt.
fn advise(reply: &ChallengeReply, is_command: bool) -> String {
    let what = match (reply.is_search, reply.choices.is_empty()) {
        (true, true) => "the first letters of its name",
        (true, false) => "a number, or with other letters",
        _ => "a number, \"something else\" or \"hint\"",
    };
    match is_command {
        true => format!("Run `{CHOOSE_COMMAND}` with {what}."),
        false => format!("Reply with {what}, or press Enter to be taught."),
    }
}

pub(super) fn print_remarks(reply: &ChallengeReply, terminal: &mut Terminal) -> Result<(), Stop> {
    remarks(reply).try_for_each(|it| terminal.print_prose(&it))
}

/// Prints the question that a reply leaves open, if it does.
pub(super) fn print_question(
    reply: &ChallengeReply,
    is_command: bool,
    terminal: &mut Terminal,
) -> Result<(), Stop> {
    if reply.question.is_empty() {
        return Ok(());
    }
    terminal.print_item("", 0, TITLE, &reply.question)?;
    print_choices(&reply.choices, terminal)?;
    terminal.print_item("", 0, ASIDE, &advise(reply, is_command))
}

/// Prints a reply that changed nothing on standard error, since its command fails.
pub(super) fn note_reply(reply: &ChallengeReply, terminal: &mut Terminal) {
    remarks(reply).for_each(|it| terminal.note(&it));
    if !reply.question.is_empty() {
        terminal.note(&reply.question);
        for (number, choice) in (1..).zip(&reply.choices) {
            terminal.print_to_stderr(format_args!("{number:3}. {}", printable(choice)));
        }
        terminal.note(&advise(reply, true));
    }
}

pub(super) fn print_store(title: &str, text: &str, terminal: &mut Terminal) -> Result<(), Stop> {
    let rows = outline_store(text);
    if rows.is_empty() {
        return Ok(());
    }
    terminal.title(title)?;
    for (group, parts) in rows {
        let lead = format!("  {group:<14}");
        terminal.print_item(&lead, lead.len(), Style::new(), &parts)?;
    }
    Ok(writeln!(terminal)?)
}

/// Prints a list under its title, unless it is empty.
pub(super) fn print_list(
    title: &str,
    items: impl Iterator<Item = String>,
    terminal: &mut Terminal,
) -> Result<(), Stop> {
    for (index, item) in items.enumerate() {
        if index == 0 {
            writeln!(terminal)?;
            terminal.title(title)?;
        }
        terminal.print_item("  - ", 4, Style::new(), &item)?;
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

/// Offers the exercise in which the learner writes the part that a challenge adds, if there is one.
pub(super) fn offer_exercise(challenge: &str, terminal: &mut Terminal) -> Result<(), Stop> {
    let Some(exercise) = stage_exercise(challenge).and_then(find) else {
        return Ok(());
    };
    let command = format!("kvorum exercise start {}", exercise.card.number);
    terminal.suggest_command("\nTo write this part in Python or Java: ", &command)
}

pub(super) fn print_pass(
    status: ChallengeStatus,
    debrief: &ChallengeDebrief,
    awaits_search: bool,
    idea: Option<&str>,
    terminal: &mut Terminal,
) -> Result<(), Stop> {
    let outcome = match status {
        ChallengeStatus::Seen => {
            "This works. You saw the solution, so the challenge will come back."
        }
        _ if awaits_search => "Passed so far.",
        _ => "Passed.",
    };
    terminal.print_item("", 0, GOOD, outcome)?;
    if awaits_search {
        terminal.print_item("", 0, ASIDE, PROVISIONAL_NOTE)?;
    }
    if let Some(cost) = debrief.cost_usd {
        terminal.print_prose(&format!(
            "Your design costs {} per month.",
            format_dollars(cost)
        ))?;
    }
    if let Some(note) = &debrief.note {
        terminal.print_prose(note)?;
    }
    print_list("What works", debrief.solutions.iter().cloned(), terminal)?;
    print_list("What doesn't", debrief.mistakes.iter().cloned(), terminal)?;
    writeln!(terminal)?;
    if let Some(idea) = idea {
        terminal.title("You said")?;
        terminal.print_item("  ", 2, Style::new(), idea)?;
    }
    terminal.title("Say this in the interview")?;
    terminal.print_item("  ", 2, Style::new(), &debrief.say)
}
