//! `kvorum challenge draw`: the learner draws a store from memory, and answers questions about it.

use std::io::Write as _;
use std::path::Path;

use anstyle::Style;
use kvorum_challenges::internal::{Drill, DrillResult, answer_from_memory, empty_store};
use kvorum_design_check::internal::CheckEffort;
use kvorum_quiz::internal::drills::DrillHistory;
use kvorum_quiz::{Clock as _, SystemClock};

use super::ask::{Wanted, choose};
use super::drill_draft::SavedDrill;
use super::{ChallengeEnd, report, searches};
use crate::console::terminal::{ASIDE, BAD, GOOD, Terminal};
use crate::exit::{Exit, Stop};
use crate::study::quiz::prompt_for_reply;
use crate::study::record::{self, database_error};

/// The drill at the end of the path asks for the whole cart store.
const PATH_DRILL: (&str, u8) = ("carts", 10);

/// Whether the drill ran and the store met its brief, or else how the learner left it.
type DrillEnd = Result<bool, ChallengeEnd>;

pub(super) fn run_drill(
    brief: Option<&str>,
    lesson: Option<u8>,
    db: Option<&Path>,
    terminal: &mut Terminal,
) -> Result<Exit, Stop> {
    // A drill takes minutes, which is time to finish the searches of earlier ones.
    if terminal.is_interactive() {
        searches::resume(db)?;
    }
    let end = play_drill(brief, lesson, false, db, terminal)?;
    searches::print_news(db, terminal)?;
    Ok(end.map_or(Exit::Done, Exit::from_check))
}

/// Plays the path's drill. It has passed once it has run, whatever the grade.
pub(crate) fn drill_on_path(
    db: Option<&Path>,
    terminal: &mut Terminal,
) -> Result<ChallengeEnd, Stop> {
    let end = play_drill(Some(PATH_DRILL.0), Some(PATH_DRILL.1), true, db, terminal)?;
    Ok(end.err().unwrap_or(ChallengeEnd::Passed))
}

fn play_drill(
    brief: Option<&str>,
    lesson: Option<u8>,
    is_on_path: bool,
    db: Option<&Path>,
    terminal: &mut Terminal,
) -> Result<DrillEnd, Stop> {
    let (record, begun_ms) = (record::open(db, terminal)?, SystemClock.now_ms());
    let history = DrillHistory::load(&record).map_err(database_error)?;
    let (drill, mut saved) = SavedDrill::open(
        &record,
        db,
        brief,
        lesson,
        terminal.is_interactive(),
        |brief, lesson| Drill::choose(&history, brief, lesson, begun_ms),
    )?;
    if let Some(end) = ask(&drill, &history, &mut saved, is_on_path, terminal)? {
        writeln!(terminal)?;
        terminal.print_prose("The drawing counts only after its run.")?;
        if saved.unopened.is_none() {
            let command = format!(
                "kvorum challenge draw {} --lesson {}",
                drill.id.brief, drill.id.lesson
            );
            terminal.suggest_command("To continue it: ", &command)?;
        }
        return Ok(Err(end));
    }
    let answers = saved.answers();
    let spinner = terminal.spinner("Running your store".to_owned());
    // A script reads the exit code, so it gets the full verdict.
    let effort = match is_on_path || terminal.is_interactive() {
        true => CheckEffort::WithoutRandomRuns,
        false => CheckEffort::default(),
    };
    let result = drill.grade(&answers, &effort);
    spinner.finish_and_clear();
    let result = result.map_err(Stop::Usage)?;
    drill
        .record(&record, &answers, &result, SystemClock.now_ms())
        .map_err(database_error)?;
    saved.remove()?;
    if result.awaits_search {
        searches::resume(db)?;
    }
    print_result(&answers.text, &result, terminal)?;
    Ok(Ok(result.is_passed))
}

/// Returns how the learner left, unless they have answered everything.
fn ask(
    drill: &Drill,
    history: &DrillHistory,
    saved: &mut SavedDrill<'_>,
    is_on_path: bool,
    terminal: &mut Terminal,
) -> Result<Option<ChallengeEnd>, Stop> {
    terminal.title(format!(
        "Draw it from memory: {} (up to lesson {})",
        drill.title, drill.id.lesson
    ))?;
    terminal.print_prose(drill.story)?;
    for need in &drill.needs {
        terminal.print_item("  - ", 4, Style::new(), need)?;
    }
    writeln!(terminal)?;
    if !saved.draft.is_drawn
        && let Some(end) = draw(drill.id.lesson, saved, is_on_path, terminal)?
    {
        return Ok(Some(end));
    }
    writeln!(terminal)?;
    report::print_store("Your store", &saved.draft.text, terminal)?;
    let questions = drill
        .questions(&saved.draft.text, history, SystemClock.now_ms())
        .map_err(Stop::Usage)?;
    for trace in questions.traces.iter().skip(saved.draft.traces.len()) {
        let options = trace.options.iter().map(|it| (&it.id, &it.text));
        let Some(ids) = choose(&trace.prompt, options, Wanted::Order, terminal)? else {
            return Ok(Some(ChallengeEnd::Quit));
        };
        saved.change(|draft| draft.traces.push(ids))?;
    }
    for part in &questions.parts {
        let answered = &saved.draft.failures;
        if answered.len() >= questions.parts.len() || answered.iter().any(|it| it.0 == part.name) {
            continue;
        }
        let options = part.options.iter().map(|it| (&it.id, &it.text));
        let Some(ids) = choose(&part.prompt, options, Wanted::One, terminal)? else {
            return Ok(Some(ChallengeEnd::Quit));
        };
        saved.change(|draft| draft.failures.push((part.name.to_owned(), ids.concat())))?;
    }
    Ok(None)
}

/// Returns how the learner left, unless they have finished the drawing.
fn draw(
    lesson: u8,
    saved: &mut SavedDrill<'_>,
    is_on_path: bool,
    terminal: &mut Terminal,
) -> Result<Option<ChallengeEnd>, Stop> {
    let advice = "Name each part in your own words. You can also type \"remove\" and a part, \"show\", \"restart\" or \"quit\". \
                  Type \"done\" when your store is finished.";
    let start = "You start with a hash map on one machine.";
    if saved.draft.text == empty_store() {
        terminal.print_prose(&format!("{start} {advice}"))?;
    } else {
        report::print_store("Your store so far", &saved.draft.text, terminal)?;
        terminal.print_prose(advice)?;
    }
    if saved.unopened.is_some() {
        terminal.print_prose("To load your unfinished drawing instead, type \"continue\".")?;
    }
    if is_on_path {
        terminal
            .print_prose("To skip the drawing, press Enter now, or type \"skip\" at any time.")?;
    }
    let mut is_first_line = true;
    while let Some(words) = prompt_for_reply("> ", terminal)? {
        let skips_on_enter = core::mem::take(&mut is_first_line) && is_on_path;
        match words.trim().to_lowercase().as_str() {
            "" if skips_on_enter => return Ok(Some(ChallengeEnd::Skipped)),
            "skip" | "s" if is_on_path => return Ok(Some(ChallengeEnd::Skipped)),
            "done" => {
                return saved
                    .set_drawing(saved.draft.text.clone(), true)
                    .map(|()| None);
            }
            "quit" | "q" | "exit" => break,
            "show" => report::print_store("Your store", &saved.draft.text, terminal)?,
            "continue" if saved.unopened.is_some() => {
                saved.draft = saved.unopened.take().unwrap_or_default();
                report::print_store("Your store so far", &saved.draft.text, terminal)?;
            }
            "restart" => {
                saved.set_drawing(empty_store(), false)?;
                terminal.print_prose(start)?;
            }
            "" | "help" | "?" => terminal.print_prose(advice)?,
            _ => {
                let edit = answer_from_memory(&saved.draft.text, &words, lesson);
                terminal.print_item("  ", 2, Style::new(), &report::describe_edit(&edit))?;
                saved.set_drawing(edit.text, false)?;
            }
        }
    }
    Ok(Some(ChallengeEnd::Quit))
}

fn print_result(text: &str, result: &DrillResult, terminal: &mut Terminal) -> Result<(), Stop> {
    terminal.title("The run")?;
    report::print_goals(&result.goals, result.awaits_search, terminal)?;
    writeln!(terminal)?;
    terminal.title("Your traces and explanations")?;
    for trace in &result.traces {
        report::print_answer(trace.is_right, trace.title, terminal)?;
        if !trace.is_right {
            report::print_detail(&format!("{} The steps are:", trace.explanation), terminal)?;
            report::print_steps(
                trace.steps.iter().map(|it| (ASIDE, it.text.clone())),
                terminal,
            )?;
        }
    }
    for each in &result.explanations {
        report::print_answer(
            each.is_right,
            &format!(
                "{}. Without this part: {}",
                each.part.title, each.part.failure
            ),
            terminal,
        )?;
        report::print_detail(&each.correction, terminal)?;
    }
    writeln!(terminal)?;
    report::print_store("Your store", text, terminal)?;
    report::print_store("A model answer", &result.model, terminal)?;
    terminal.print_prose(&result.decision)?;
    let forgotten = result
        .forgotten
        .iter()
        .map(|it| format!("{}: {}", it.title, it.purpose));
    report::print_list(
        "Parts that you left out, which your next drawings bring back",
        forgotten,
        terminal,
    )?;
    let extra = result
        .extra
        .iter()
        .map(|it| format!("{}: {}", it.title, it.price));
    report::print_list(
        "The price of your parts that the model doesn't have",
        extra,
        terminal,
    )?;
    writeln!(terminal)?;
    terminal.print_item(
        "",
        0,
        if result.is_passed { GOOD } else { BAD },
        &format!("{}.", result.headline),
    )?;
    if result.is_passed && result.awaits_search {
        terminal.print_item("", 0, ASIDE, report::PROVISIONAL_NOTE)?;
    }
    terminal.print_prose(&result.scores)
}
