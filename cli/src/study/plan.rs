//! `kvorum plan`: shows the path by day.

use std::io::Write as _;
use std::path::Path;

use kvorum_quiz::path::{PathProgress, mark_unit_read};
use kvorum_quiz::path_plan::{Activity, PathPlan, Task, set_short_path};
use kvorum_quiz::plan::{MINUTES_USUAL, day_text, parse_interview_date};
use kvorum_quiz::record::InterviewPlan;
use kvorum_quiz::{Clock as _, Record, SystemClock, set_coding_round, set_project_planned};
use kvorum_quiz::{PlanLevel, plans_coding_round, set_plan_level};
use serde_json::json;

use crate::args::PlanArgs;
use crate::console::name::{name, with_program_name};
use crate::console::terminal::Terminal;
use crate::exit::{Exit, Stop};
use crate::files::{STANDARD, write_file};
use crate::study::exercise::available_exercises;
use crate::study::quiz::prompt_for_reply;
use crate::study::record;

/// The interview time that is saved when there is no date.
const NO_DATE_MS: i64 = 0;
const CODING_ROUND_QUESTION: &str = "Do you also have a coding round?";

/// Prints the path by day. Saves the interview date, the daily study time and the options that are given.
///
/// # Errors
/// Returns [`Stop::Usage`] for an invalid date, and [`Stop::Environment`] if the progress database can't be used.
pub(crate) fn run_plan(
    args: &PlanArgs,
    db: Option<&Path>,
    terminal: &mut Terminal,
) -> Result<Exit, Stop> {
    let now_ms = SystemClock.now_ms();
    let named = match &args.interview {
        Some(day) if day.trim().eq_ignore_ascii_case("none") => Some(NO_DATE_MS),
        Some(day) => Some(
            parse_interview_date(day, now_ms)
                .map_err(|what| Stop::Usage(format!("--interview: {what}")))?,
        ),
        None => None,
    };
    let has_settings = named.is_some()
        || args.minutes.is_some()
        || args.coding_round.is_some()
        || args.project.is_some()
        || args.short.is_some()
        || args.level.is_some();
    let record = match has_settings || args.done {
        true => record::open(db, terminal)?,
        false => record::open_to_read(db, terminal)?,
    };
    let is_question_open = named.is_some_and(|it| it != NO_DATE_MS) && args.coding_round.is_none();
    let is_piped_to = args.json || args.calendar.as_deref() == Some(Path::new(STANDARD));
    let is_asked = is_question_open && terminal.is_interactive() && !is_piped_to;
    let has_coding_round = match is_asked {
        true => Some(ask_about_coding_round(&record, terminal)?),
        false => args.coding_round.as_ref().map(|choice| choice == "on"),
    };
    if let Some(is_planned) = has_coding_round {
        set_coding_round(&record, is_planned, now_ms).map_err(record::database_error)?;
    }
    if let Some(choice) = &args.project {
        set_project_planned(&record, choice == "on", now_ms).map_err(record::database_error)?;
    }
    if let Some(choice) = &args.short {
        set_short_path(&record, choice == "on", now_ms).map_err(record::database_error)?;
    }
    if let Some(level) = args.level.as_deref().and_then(PlanLevel::from_name) {
        set_plan_level(&record, level, now_ms).map_err(record::database_error)?;
    }
    let held = record.plan().map_err(record::database_error)?;
    let interview_ms = named.or(held.map(|plan| plan.interview_ms));
    let minutes = args.minutes.or(held.map(|plan| plan.minutes));
    let minutes = minutes.unwrap_or(MINUTES_USUAL);
    let wanted = interview_ms.map(|interview_ms| InterviewPlan {
        at_ms: now_ms,
        interview_ms,
        minutes,
    });
    let changed = |plan: &InterviewPlan| {
        held.is_none_or(|held| {
            (held.interview_ms, held.minutes) != (plan.interview_ms, plan.minutes)
        })
    };
    if let Some(plan) = wanted.filter(changed) {
        record.keep_plan(&plan).map_err(record::database_error)?;
    }
    let (bank, offers) = (record::bank()?, available_exercises(db, terminal)?);
    let load_plan = || {
        PathPlan::for_schedule(
            &record,
            &bank,
            (interview_ms, minutes),
            SystemClock.now_ms(),
            &offers,
        )
        .map_err(record::quiz_error)
    };
    if args.done {
        check_off_next_text(&load_plan()?, &record)?;
    }
    let mut plan = load_plan()?;
    // A read-only database still has a plan to show.
    drop(plan.save_time_zone(&record));
    if let Some(path) = &args.calendar {
        write_calendar(&plan, path, terminal)?;
    } else if args.json {
        print_json(&plan, terminal)?;
    } else {
        let progress = PathProgress::load(&record, &bank, SystemClock.now_ms());
        let progress = progress.map_err(record::database_error)?;
        let figure = progress.figure(&record, &bank);
        terminal.print_prose(&figure.map_err(record::database_error)?.to_string())?;
        let offers_coding_round = !is_asked && (is_question_open || progress.is_new());
        print_plan(&plan, &progress, offers_coding_round, terminal)?;
    }
    Ok(Exit::Done)
}

/// Asks whether the learner has a coding round. Enter, or the end of the input, keeps their saved choice.
fn ask_about_coding_round(record: &Record, terminal: &mut Terminal) -> Result<bool, Stop> {
    let saved = plans_coding_round(record).map_err(record::database_error)?;
    let keys = if saved { "[Y/n]" } else { "[y/N]" };
    loop {
        let reply = prompt_for_reply(&format!("{CODING_ROUND_QUESTION} {keys} "), terminal)?;
        let is_planned = match reply.unwrap_or_default().trim().to_lowercase().as_str() {
            "" => saved,
            "y" | "yes" => true,
            "n" | "no" => false,
            _ => {
                terminal.print_prose("Type y or n.")?;
                continue;
            }
        };
        writeln!(terminal)?;
        return Ok(is_planned);
    }
}

fn check_off_next_text(plan: &PathPlan, record: &Record) -> Result<(), Stop> {
    let is_text = |task: &&Task| task.is_open() && (task.is_reading() || task.unit().is_some());
    let task = plan.today.iter().find(is_text);
    let Some(task) = task.filter(|_| plan.past_interview_ms.is_none()) else {
        let message = "today's plan has no unit or reading left to check off; your answers check off the other tasks";
        return Err(Stop::Usage(message.to_owned()));
    };
    let marked = match task.unit() {
        Some(unit) => mark_unit_read(record, unit, SystemClock.now_ms()),
        None => task.leave(record, SystemClock.now_ms()),
    };
    marked.map_err(record::database_error)
}

fn print_json(plan: &PathPlan, terminal: &mut Terminal) -> Result<(), Stop> {
    let today = plan.today.iter().map(|task| {
        json!({
            "id": task.id,
            "activity": task.activity.name(),
            "lesson": task.lesson,
            "count": task.count,
            "minutes": task.minutes,
            "what": task.instruction(),
            "command": task.command,
            "is_done": !task.is_open(),
        })
    });
    let tasks = plan.days().flatten();
    let exercises = tasks.filter(|task| {
        matches!(task.activity, Activity::Exercise | Activity::Sitting) && !task.is_split
    });
    let report = json!({
        "interview_ms": plan.interview_ms,
        "past_interview_ms": plan.past_interview_ms,
        "days": plan.settings.days,
        "minutes": plan.settings.minutes,
        "minutes_left": plan.minutes_left(),
        "today": Vec::from_iter(today),
        "ahead": plan.ahead(),
        "exercises": exercises.count(),
        "units_left_out": Vec::from_iter(plan.units_left_out().iter().map(|unit| unit.number)),
        "next": plan.next_step(),
    });
    Ok(writeln!(terminal, "{report}")?)
}

fn print_plan(
    plan: &PathPlan,
    progress: &PathProgress,
    offers_coding_round: bool,
    terminal: &mut Terminal,
) -> Result<(), Stop> {
    if let Some(interview_ms) = plan.past_interview_ms {
        return ask_about_next_interview(interview_ms, terminal);
    }
    let text = plan.render(terminal.columns(), terminal.is_coloured());
    writeln!(terminal, "{}", with_program_name(&text))?;
    let mut tasks = plan.days().flatten();
    if plan.settings.has_project
        && plan.minutes_left() > 0
        && !tasks.any(|task| matches!(task.activity, Activity::Exercise))
    {
        terminal.print_prose(
            "The path and the mock interview leave no time for the project. To fit it in, raise --minutes.",
        )?;
        writeln!(terminal)?;
    }
    if plan.offers_placement {
        terminal.suggest_command("To skip what you know:  ", "kvorum quiz --place")?;
    }
    if progress.is_new() && !plan.settings.is_short {
        terminal.suggest_command("With only two hours:    ", "kvorum plan --short on")?;
    }
    let offers_coding_round = offers_coding_round && !plan.settings.has_coding_round;
    if offers_coding_round {
        let question = format!("{CODING_ROUND_QUESTION} ");
        terminal.suggest_command(question, "kvorum plan --coding-round on")?;
    }
    if plan.offers_placement || offers_coding_round {
        writeln!(terminal)?;
    }
    let (task, step) = (plan.next_task().task, plan.next_step());
    terminal.print_prose(&format!("Next: {}", step.text))?;
    // A unit's command is the bare name, which `suggest_command` would take for a word.
    terminal.suggest_command("    ", task.unit().map_or(&step.command, |_| name()))?;
    if task.is_reading() && !plan.is_day_done() {
        terminal.suggest_command("    Then: ", "kvorum plan --done")?;
    }
    if plan.interview_ms.is_none() {
        terminal.note("To fit the plan to your interview, run: kvorum plan --interview DATE");
    }
    Ok(())
}

fn write_calendar(plan: &PathPlan, path: &Path, terminal: &mut Terminal) -> Result<(), Stop> {
    if let Some(interview_ms) = plan.past_interview_ms {
        return Err(Stop::Usage(format!(
            "your interview was on {}, so there is nothing to plan; set a new date with --interview DATE",
            day_text(interview_ms)
        )));
    }
    let calendar = plan.to_icalendar(None);
    if path == Path::new(STANDARD) {
        return Ok(terminal.write_all(calendar.as_bytes())?);
    }
    write_file(path, &calendar)?;
    terminal.print_prose(&format!(
        "Wrote the plan to {}. Import it into your calendar.",
        path.display()
    ))?;
    Ok(())
}

pub(crate) fn ask_about_next_interview(
    interview_ms: i64,
    terminal: &mut Terminal,
) -> Result<(), Stop> {
    let day = day_text(interview_ms);
    terminal.print_prose(&format!(
        "Your interview was on {day}. We hope that it went well. Do you have another one?"
    ))?;
    terminal.suggest_command("    Plan for it:   ", "kvorum plan --interview DATE")?;
    terminal.suggest_command("    Keep studying: ", "kvorum plan --interview none")
}
