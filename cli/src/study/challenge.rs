//! `kvorum challenge`: lists the design challenges, and starts and checks one.

mod folder;
mod report;

use std::io::Write as _;
use std::path::Path;

use anstyle::Style;
use kvorum_challenges::internal::{
    ChallengeProgress, ChallengeStatus, ChallengeVerdict, DesignChallenge, DesignOrigin,
};
use kvorum_quiz::design_challenges::challenge_outlines;
use kvorum_quiz::{Clock as _, SystemClock};
use serde_json::json;

use super::record::{self, database_error};
use crate::args::ChallengeOperation;
use crate::console::terminal::{ASIDE, GOOD, TITLE, Terminal, printable_path};
use crate::exit::{Exit, Stop};
use crate::files::write_file;
use folder::StartedChallenge;

pub(crate) fn run_challenge(
    operation: &ChallengeOperation,
    db: Option<&Path>,
    terminal: &mut Terminal,
) -> Result<Exit, Stop> {
    match operation {
        ChallengeOperation::List { .. } => list(&load_progress(db, terminal)?, terminal),
        ChallengeOperation::Start { challenge, review } => {
            let progress = load_progress(db, terminal)?;
            start(challenge.as_deref(), *review, &progress, terminal)
        }
        ChallengeOperation::Check { challenge, .. } => {
            check(StartedChallenge::find(challenge.as_deref())?, db, terminal)
        }
        ChallengeOperation::Hint { challenge } => {
            hint(StartedChallenge::find(challenge.as_deref())?, terminal)
        }
    }
}

fn load_progress(db: Option<&Path>, terminal: &mut Terminal) -> Result<ChallengeProgress, Stop> {
    let record = record::open_to_read(db, terminal)?;
    ChallengeProgress::load(&record, SystemClock.now_ms()).map_err(database_error)
}

fn list(progress: &ChallengeProgress, terminal: &mut Terminal) -> Result<Exit, Stop> {
    let (all, next) = (challenge_outlines(), progress.recommend());
    if terminal.wants_json() {
        let rows = all.iter().map(|it| {
            let mut row = json!(it);
            row["status"] = json!(progress.status(&it.id));
            row
        });
        let next = next.map(|it| &it.id);
        terminal.print_json(&json!({ "challenges": Vec::from_iter(rows), "next": next }))?;
        return Ok(Exit::Done);
    }
    for each in all {
        let (status, style) = match progress.status(&each.id) {
            ChallengeStatus::New => ("", ASIDE),
            ChallengeStatus::Begun => ("begun", Style::new()),
            ChallengeStatus::Passed => ("passed", GOOD),
            ChallengeStatus::Due => ("review", TITLE),
        };
        let place = match each.closes_lesson() {
            Some(lesson) => format!("lesson {lesson}"),
            None => "afterward".to_owned(),
        };
        let lead = format!("{place:<11}{style}{status:<8}{style:#}{:<15}", each.id);
        terminal.print_item(lead, 34, Style::new(), &each.title)?;
    }
    if let Some(next) = next {
        writeln!(terminal)?;
        terminal.suggest_command("Next: ", &format!("kvorum challenge start {}", next.id))?;
    }
    Ok(Exit::Done)
}

fn start(
    id: Option<&str>,
    wants_review: bool,
    progress: &ChallengeProgress,
    terminal: &mut Terminal,
) -> Result<Exit, Stop> {
    let id = id
        .or(progress.recommend().map(|it| it.id.as_str()))
        .ok_or_else(|| {
            Stop::Usage("you have passed every challenge; name one to try it again".to_owned())
        })?;
    let round = progress.round(id, wants_review);
    let challenge = DesignChallenge::load(id, round).map_err(Stop::Usage)?;
    let before = StartedChallenge::find(Some(id)).ok();
    let started = StartedChallenge {
        id: id.to_owned(),
        round,
        hints: before
            .filter(|it| it.round == round)
            .map_or(0, |it| it.hints),
        since_ms: SystemClock.now_ms(),
    };
    started.save()?;
    let (path, opening) = (started.path(), progress.opening_design(&challenge));
    let origin = match (path.exists(), opening.origin) {
        (true, _) => "This is the file that you were working on.".to_owned(),
        (false, origin) => {
            write_file(&path, &opening.text)?;
            let origin = match origin {
                DesignOrigin::Start => "This is the starting design.",
                DesignOrigin::Carried => "This is your design from the previous challenge.",
                DesignOrigin::Merged => "The boxes are new, and they have your earlier settings.",
                DesignOrigin::Solved => "This is the design that you passed with.",
            };
            format!("{origin} {}", opening.changes.join(" "))
        }
    };
    let review = if round > 0 { " (review)" } else { "" };
    terminal.title(format!("{}{review}", challenge.outline.title))?;
    terminal.print_prose(&challenge.story)?;
    writeln!(terminal)?;
    terminal.title(printable_path(&path))?;
    terminal.print_prose(origin.trim())?;
    writeln!(terminal)?;
    let verdict = judge(&challenge, &started.read_design()?, terminal);
    for problem in &verdict.problems {
        terminal.print_prose(problem)?;
    }
    report::print_goals(&verdict.goals, terminal)?;
    writeln!(terminal)?;
    report::print_offer(&challenge, terminal)?;
    writeln!(terminal)?;
    let advice = match verdict.is_passed {
        true => "This design already meets the goals. To count it, run ",
        false => "Edit the file, and then run ",
    };
    terminal.suggest_command(advice, "kvorum challenge check")?;
    Ok(Exit::Done)
}

fn judge(challenge: &DesignChallenge, text: &str, terminal: &Terminal) -> ChallengeVerdict {
    let spinner = terminal.spinner("Running the design".to_owned());
    let verdict = challenge.judge(text);
    spinner.finish_and_clear();
    verdict
}

fn check(
    mut started: StartedChallenge,
    db: Option<&Path>,
    terminal: &mut Terminal,
) -> Result<Exit, Stop> {
    let challenge = DesignChallenge::load(&started.id, started.round).map_err(Stop::Usage)?;
    let verdict = judge(&challenge, &started.read_design()?, terminal);
    if !verdict.problems.is_empty() {
        let path = printable_path(&started.path());
        let lines = verdict.problems.iter().map(|it| format!("{path}: {it}"));
        return Err(Stop::Usage(Vec::from_iter(lines).join("\n")));
    }
    let (record, now_ms) = (record::open(db, terminal)?, SystemClock.now_ms());
    let elapsed_ms = now_ms
        .saturating_sub(started.since_ms)
        .max(0)
        .unsigned_abs();
    challenge
        .record(&record, &verdict, started.hints, elapsed_ms, now_ms)
        .map_err(database_error)?;
    started.since_ms = now_ms;
    started.save()?;
    if terminal.wants_json() {
        terminal.print_json(&json!(verdict))?;
        return Ok(Exit::from_check(verdict.is_passed));
    }
    terminal.title(&challenge.outline.title)?;
    report::print_goals(&verdict.goals, terminal)?;
    writeln!(terminal)?;
    let Some(debrief) = &verdict.debrief else {
        terminal.suggest_command("Not yet. For a hint, run ", "kvorum challenge hint")?;
        return Ok(Exit::Failed);
    };
    report::print_debrief(debrief, terminal)?;
    if let Some(next) = challenge.next_in_lesson() {
        writeln!(terminal)?;
        terminal.suggest_command("Next: ", &format!("kvorum challenge start {}", next.id))?;
    }
    Ok(Exit::Done)
}

fn hint(mut started: StartedChallenge, terminal: &mut Terminal) -> Result<Exit, Stop> {
    let challenge = DesignChallenge::load(&started.id, started.round).map_err(Stop::Usage)?;
    let count = challenge.hints.len();
    started.hints = started.hints.min(count as u32) + 1;
    started.save()?;
    for (number, hint) in (1..=started.hints).zip(&challenge.hints) {
        let lead = format!("Hint {number} of {count}: ");
        terminal.print_item(&lead, lead.len(), Style::new(), hint)?;
    }
    if let Some(solution) = challenge.solutions.first()
        && started.hints as usize > count
    {
        writeln!(terminal)?;
        terminal.title("One solution")?;
        write!(terminal, "{}", solution.drawing.to_toml())?;
    }
    Ok(Exit::Done)
}
