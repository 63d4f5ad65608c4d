//! `kvorum challenge`: lists and starts the design challenges.

mod ask;
mod drill;
mod drill_draft;
mod folder;
mod play;
mod puzzle;
mod report;
pub(crate) mod searches;
mod watch;
mod work;

use std::io::Write as _;
use std::path::Path;

use anstyle::Style;
use kvorum_challenges::{ChallengeProgress, ChallengeStatus, DesignOrigin, OpeningDesign};
use kvorum_course::work::ChallengeDraft;
use kvorum_quiz::design_challenges::challenge_outlines;
use kvorum_quiz::{Clock as _, SystemClock};
use serde_json::json;

use super::record::{self, database_error};
use super::watching::InputMode;
use crate::args::ChallengeOperation;
use crate::console::terminal::{ASIDE, GOOD, TITLE, Terminal, printable_path};
use crate::exit::{Exit, Stop};
use crate::files::write_file;
use folder::StartedChallenge;
pub(crate) use play::{ChallengeEnd, play_on_path, print_hints};
pub(crate) use puzzle::{PuzzleHost, play_hosted_puzzle, play_puzzle};
use work::OpenChallenge;

pub(crate) fn run_challenge(
    operation: &ChallengeOperation,
    db: Option<&Path>,
    terminal: &mut Terminal,
) -> Result<Exit, Stop> {
    let open = |name: &Option<String>| OpenChallenge::find(name.as_deref(), db);
    match operation {
        ChallengeOperation::List { .. } => {
            let exit = list(&load_progress(db, terminal)?, terminal)?;
            searches::print_news(db, terminal).map(|_| exit)
        }
        ChallengeOperation::Start { challenge, review } => {
            start(challenge.as_deref(), *review, db, terminal).map(|_| Exit::Done)
        }
        ChallengeOperation::Answer { words } => open(&None)?.answer(&words.join(" "), terminal),
        ChallengeOperation::Check { which, .. } => {
            let exit = open(&which.challenge)?.check(InputMode::ByCommand, true, terminal)?;
            terminal.finish()?;
            searches::finish(db, terminal)?;
            searches::print_news(db, terminal).map(|_| exit)
        }
        ChallengeOperation::Watch(which) => {
            watch::watch_challenge(which.challenge.as_deref(), db, terminal)
        }
        ChallengeOperation::Hint(which) => {
            open(&which.challenge)?.hint(InputMode::ByCommand, terminal)
        }
        ChallengeOperation::Solution { which, show_me } => {
            open(&which.challenge)?.solution(*show_me, terminal)
        }
        ChallengeOperation::Reset(which) => open(&which.challenge)?.reset(terminal),
        ChallengeOperation::Puzzle { puzzle } => {
            puzzle::run_puzzle(puzzle.as_deref(), db, terminal)
        }
        ChallengeOperation::Drill { brief, lesson } => {
            drill::run_drill(brief.as_deref(), *lesson, db, terminal)
        }
    }
}

fn elapsed_ms_since(start_ms: i64) -> u64 {
    SystemClock
        .now_ms()
        .saturating_sub(start_ms)
        .max(0)
        .unsigned_abs()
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
            ChallengeStatus::Seen => ("seen", Style::new()),
            ChallengeStatus::Passed if progress.awaits_search(&each.id) => ("so far", GOOD),
            ChallengeStatus::Passed => ("passed", GOOD),
            ChallengeStatus::Due => ("review", TITLE),
        };
        let place = match each.closes_lesson() {
            Some(lesson) => format!("lesson {lesson}"),
            None => "systems".to_owned(),
        };
        let lead = format!("{place:<11}{style}{status:<8}{style:#}{:<18}", each.id);
        terminal.print_item(lead, 37, Style::new(), &each.title)?;
    }
    if let Some(next) = next {
        writeln!(terminal)?;
        terminal.suggest_command("Next: ", &format!("kvorum challenge start {}", next.id))?;
    }
    terminal.suggest_command("To review: ", "kvorum challenge draw")?;
    terminal.suggest_command("To list the puzzles: ", "kvorum challenge puzzle")?;
    Ok(Exit::Done)
}

fn start<'a>(
    id: Option<&str>,
    wants_review: bool,
    db: Option<&'a Path>,
    terminal: &mut Terminal,
) -> Result<OpenChallenge<'a>, Stop> {
    // This creates the database that will hold the draft. If it is read-only, saving the draft reports that.
    record::open(db, terminal).ok();
    searches::print_news(db, terminal)?;
    let progress = load_progress(db, terminal)?;
    let id = id
        .or(progress.recommend().map(|it| it.id.as_str()))
        .ok_or_else(|| {
            Stop::Usage(
                "no challenge is left; name one to try it again, or run `kvorum challenge draw`"
                    .to_owned(),
            )
        })?;
    let challenge = progress
        .challenge(id, progress.round(id, wants_review))
        .map_err(Stop::Usage)?;
    let (outline, round, opening) = (
        challenge.outline,
        challenge.round,
        progress.opening_design(&challenge),
    );
    let mut open = OpenChallenge {
        started: StartedChallenge::begin(&outline.id, round),
        challenge,
        opening: opening.text.clone(),
        db,
    };
    let path = open.started.path();
    if !path.exists() {
        open.started.forget_help();
    }
    // The question that was open is no longer on the screen.
    open.started.pending = None;
    let draft = open.load_draft()?;
    open.started.save()?;
    // The browser's draft continues here, unless this folder has other edits.
    let is_untouched = |text: String| text == open.challenge.opening().text;
    // A store that a release began from another design is a try like any other.
    let takes_any_try = open.challenge.branch().is_some() && opening.origin == DesignOrigin::Start;
    if let Some(draft) = draft.filter(|it| takes_any_try || continues(it, &opening))
        && (!path.exists() || open.started.read_design().is_ok_and(is_untouched))
    {
        write_file(&path, &draft.text)?;
    }
    // A challenge that returns must not open with the solution that was shown.
    if open.started.has_seen_solution && progress.status(id) == ChallengeStatus::Due {
        open.started.forget_help();
        open.reset(terminal)?;
    }
    let origin = match path.exists() {
        true => "This is the file that you were working on.".to_owned(),
        false => {
            write_file(&path, &opening.text)?;
            let origin = match opening.origin {
                DesignOrigin::Start => "This is the starting design.",
                DesignOrigin::Solved => "This is the design that you passed with.",
                DesignOrigin::Refuted => "This is the design that passed provisionally.",
            };
            format!("{origin} {}", opening.changes.join(" "))
        }
    };
    open.save(terminal, |_| {})?;
    terminal.title(format!(
        "{}{}",
        outline.title,
        if round > 0 { " (review)" } else { "" }
    ))?;
    terminal.print_prose(&open.challenge.story)?;
    writeln!(terminal)?;
    terminal.title(printable_path(&path))?;
    let outdated = open.challenge.explain_outdated_pass(&opening);
    terminal.print_prose(format!("{} {}", origin.trim(), outdated.unwrap_or_default()).trim())?;
    writeln!(terminal)?;
    print_task(&open, terminal)?;
    Ok(open)
}

/// Returns whether a draft belongs to the design that its challenge opens with now.
fn continues(draft: &ChallengeDraft, opening: &OpeningDesign) -> bool {
    let is_solved = opening.origin == DesignOrigin::Solved;
    draft
        .opening
        .as_ref()
        .map_or(!is_solved, |it| *it == opening.text)
        || is_solved && draft.passed.is_some()
}

/// Shows how the file fails, and how to change it.
fn print_task(open: &OpenChallenge<'_>, terminal: &mut Terminal) -> Result<(), Stop> {
    let (challenge, text) = (&open.challenge, open.started.read_design()?);
    let is_store = challenge.branch().is_some();
    if is_store {
        report::print_store("Your store", &text, terminal)?;
    }
    let verdict = work::judge(challenge, &text, false, terminal);
    for problem in &verdict.problems {
        terminal.print_prose(problem)?;
    }
    if !verdict.problems.is_empty() {
        return terminal.suggest_command(
            "Fix the file, or start over with ",
            "kvorum challenge reset",
        );
    }
    terminal.title("Requirements")?;
    report::print_goals(&verdict.goals, verdict.awaits_search, terminal)?;
    report::print_given_up(challenge, terminal)?;
    writeln!(terminal)?;
    let advice = if verdict.is_passed && verdict.awaits_search {
        "This design meets the goals so far. For the full check, run "
    } else if verdict.is_passed {
        "This design already meets the goals. To count it, run "
    } else if is_store {
        terminal.print_item("", 0, TITLE, &challenge.ask())?;
        terminal.suggest_command(
            "Type your idea, and then pick an option: ",
            "kvorum challenge answer \"...\"",
        )?;
        "Or edit the file's list of parts. Then run "
    } else {
        report::print_offer(challenge, terminal)?;
        "\nEdit the file, and then run "
    };
    terminal.suggest_command(advice, "kvorum challenge check")
}
