//! `kvorum challenge draw`: the learner draws a store from memory, and answers questions about it.

use std::io::Write as _;
use std::path::Path;

use anstyle::Style;
use kvorum_challenges::{AnswerEdit, Drill, DrillResult, answer_from_memory, empty_store};
use kvorum_design_check::CheckEffort;
use kvorum_quiz::drills::DrillHistory;
use kvorum_quiz::{Clock as _, SystemClock};

use super::ask::{Wanted, choose};
use super::drill_draft::SavedDrill;
use super::{report, searches};
use crate::console::terminal::{ASIDE, BAD, GOOD, Terminal};
use crate::exit::{Exit, Stop};
use crate::study::quiz::prompt_for_reply;
use crate::study::record::{self, database_error};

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
    let end = play_drill(brief, lesson, db, terminal)?;
    searches::print_news(db, terminal)?;
    Ok(end.map_or(Exit::Done, Exit::from_check))
}

/// Returns whether the store met its brief, unless the learner left before it ran.
fn play_drill(
    brief: Option<&str>,
    lesson: Option<u8>,
    db: Option<&Path>,
    terminal: &mut Terminal,
) -> Result<Option<bool>, Stop> {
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
    if !ask(&drill, &history, &mut saved, terminal)? {
        writeln!(terminal)?;
        terminal.print_prose("The drawing counts only after its run.")?;
        if saved.unopened.is_none() {
            let command = format!(
                "kvorum challenge draw {} --lesson {}",
                drill.id.brief, drill.id.lesson
            );
            terminal.suggest_command("To continue it: ", &command)?;
        }
        return Ok(None);
    }
    let answers = saved.answers();
    let spinner = terminal.spinner("Running your store".to_owned());
    // A script reads the exit code, so it gets the full verdict.
    let effort = match terminal.is_interactive() {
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
    Ok(Some(result.is_passed))
}

/// Returns whether the learner answered everything before they left.
fn ask(
    drill: &Drill,
    history: &DrillHistory,
    saved: &mut SavedDrill<'_>,
    terminal: &mut Terminal,
) -> Result<bool, Stop> {
    terminal.title(format!(
        "Draw it from memory: {} (up to lesson {})",
        drill.title, drill.id.lesson
    ))?;
    terminal.print_prose(drill.story)?;
    for need in &drill.needs {
        terminal.print_item("  - ", 4, Style::new(), need)?;
    }
    writeln!(terminal)?;
    if !saved.draft.is_drawn && !draw(drill.id.lesson, saved, terminal)? {
        return Ok(false);
    }
    writeln!(terminal)?;
    report::print_store("Your store", &saved.draft.text, terminal)?;
    let questions = drill
        .questions(&saved.draft.text, history, SystemClock.now_ms())
        .map_err(Stop::Usage)?;
    for trace in questions.traces.iter().skip(saved.draft.traces.len()) {
        let options = trace.options.iter().map(|it| (&it.id, &it.text));
        let Some(ids) = choose(&trace.prompt, options, Wanted::Order, terminal)? else {
            return Ok(false);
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
            return Ok(false);
        };
        saved.change(|draft| draft.failures.push((part.name.to_owned(), ids.concat())))?;
    }
    Ok(true)
}

/// Returns whether the learner finished the drawing before they left.
fn draw(lesson: u8, saved: &mut SavedDrill<'_>, terminal: &mut Terminal) -> Result<bool, Stop> {
    let advice = "Type the name of each part, or a setting such as W = 2. You can also type \"remove\" and a part, \"show\", \"restart\" or \"quit\". \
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
    let mut open = AnswerEdit::default();
    while let Some(words) = prompt_for_reply("> ", terminal)? {
        let asked = core::mem::take(&mut open);
        match words.trim().to_lowercase().as_str() {
            "done" => {
                return saved
                    .set_drawing(saved.draft.text.clone(), true)
                    .map(|()| true);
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
                open = add_parts(&saved.draft.text, &words, asked, lesson);
                terminal.print_item("  ", 2, Style::new(), &open.message)?;
                report::print_choices(open.suggestions.iter().map(|it| &it.label), terminal)?;
                if let Some(row) = open.rows.first() {
                    terminal.print_item("  ", 2, Style::new(), &row.ask)?;
                    report::print_choices(&row.choices, terminal)?;
                }
                saved.set_drawing(open.text.clone(), false)?;
            }
        }
    }
    Ok(false)
}

/// Applies a line. A number picks from the list that the `asked` reply ended with, and any other text replaces that list.
fn add_parts(text: &str, line: &str, mut asked: AnswerEdit, lesson: u8) -> AnswerEdit {
    let listed = match asked.rows.first() {
        Some(row) => row.choices.clone(),
        None => Vec::from_iter(asked.suggestions.iter().map(|it| it.text.clone())),
    };
    let number = line.trim().parse::<usize>().ok();
    let Some(number) = number.filter(|_| !listed.is_empty()) else {
        return answer_from_memory(text, line, lesson);
    };
    let Some(picked) = listed.get(number.wrapping_sub(1)) else {
        asked.message = format!("Type a number from 1 to {}.", listed.len());
        return asked;
    };
    let mut edit = answer_from_memory(text, picked, lesson);
    edit.rows.extend(asked.rows.into_iter().skip(1));
    edit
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
