//! `kvorum plan`: shows the path by day.

use std::io::Write as _;
use std::path::Path;

use kvorum_lessons::exercise::coding_round;
use kvorum_quiz::internal::path::{PathProgress, mark_unit_read};
use kvorum_quiz::internal::path_plan::{Activity, PathPlan, Task, set_short_path};
use kvorum_quiz::internal::{PlanLevel, set_plan_level};
use kvorum_quiz::plan::{MINUTES_USUAL, Offer, day_text, parse_interview_date};
use kvorum_quiz::record::InterviewPlan;
use kvorum_quiz::{Bank, Clock as _, Record, SystemClock, set_coding_round, set_project_planned};

use crate::args::PlanOptions;
use crate::console::name::{name, with_program_name};
use crate::console::terminal::Terminal;
use crate::exit::{Exit, Stop};
use crate::files::{STANDARD, write_file};
use crate::study::exercise::available_exercises;
use crate::study::record;

pub use crate::compat::commands::plan;

/// The interview time that is saved when there is no date.
const NO_DATE_MS: i64 = 0;

/// Prints the path by day. Saves the interview date, the daily study time and the options that are given.
///
/// # Errors
/// Returns [`Stop::Usage`] for an invalid date, and [`Stop::Environment`] if the progress database can't be used.
pub(crate) fn run_plan(
    options: &PlanOptions,
    db: Option<&Path>,
    terminal: &mut Terminal,
) -> Result<Exit, Stop> {
    let args = &options.schedule;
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
        || options.project.is_some()
        || options.short.is_some()
        || options.level.is_some();
    let record = match has_settings || options.done {
        true => record::open(db, terminal)?,
        false => record::open_to_read(db, terminal)?,
    };
    if let Some(choice) = &args.coding_round {
        set_coding_round(&record, choice == "on", now_ms).map_err(record::database_error)?;
    }
    if let Some(choice) = &options.project {
        set_project_planned(&record, choice == "on", now_ms).map_err(record::database_error)?;
    }
    if let Some(choice) = &options.short {
        set_short_path(&record, choice == "on", now_ms).map_err(record::database_error)?;
    }
    if let Some(level) = options.level.as_deref().and_then(PlanLevel::from_name) {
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
    if options.done {
        check_off_next_text(&load_plan()?, &record)?;
    }
    let mut plan = load_plan()?;
    // A read-only database still has a plan to show.
    drop(plan.save_time_zone(&record));
    if let Some(path) = &options.calendar {
        write_calendar(&plan, path, terminal)?;
    } else if args.json {
        print_json(&plan, &record, &bank, terminal)?;
    } else {
        let progress = PathProgress::load(&record, &bank, SystemClock.now_ms());
        let progress = progress.map_err(record::database_error)?;
        let figure = progress.figure(&record, &bank);
        terminal.print_prose(&figure.map_err(record::database_error)?.to_string())?;
        print_plan(&plan, &progress, &offers, terminal)?;
    }
    Ok(Exit::Done)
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

fn print_json(
    plan: &PathPlan,
    record: &Record,
    bank: &Bank,
    terminal: &mut Terminal,
) -> Result<(), Stop> {
    let daily = plan
        .to_daily_plan(record, bank)
        .map_err(record::quiz_error)?;
    let mut report = serde_json::json!(daily.plan);
    for (at, task) in plan.today.iter().enumerate() {
        report["today"][at]["activity"] = task.activity.name().into();
    }
    report["completion"] = serde_json::json!(daily.completion);
    report["past_interview_ms"] = serde_json::json!(daily.past_interview_ms);
    Ok(writeln!(terminal, "{report}")?)
}

fn print_plan(
    plan: &PathPlan,
    progress: &PathProgress,
    offers: &[Offer],
    terminal: &mut Terminal,
) -> Result<(), Stop> {
    if let Some(interview_ms) = plan.past_interview_ms {
        return ask_about_next_interview(interview_ms, terminal);
    }
    let text = plan.render(terminal.columns(), terminal.is_coloured());
    writeln!(terminal, "{}", with_program_name(&text))?;
    let mut tasks = plan.days().flatten();
    let wants_code = plan.settings.has_coding_round || plan.settings.has_project;
    if wants_code
        && plan.minutes_left() > 0
        && !tasks.any(|task| matches!(task.activity, Activity::Exercise))
    {
        terminal.print_prose(
            "The path and the mock interview leave no time for coding. To fit it in, raise --minutes.",
        )?;
        writeln!(terminal)?;
    } else if let Some(warning) = describe_unplanned_coding(plan, offers) {
        terminal.print_prose(&warning)?;
        writeln!(terminal)?;
    }
    if plan.offers_placement {
        terminal.suggest_command("To skip what you know:  ", "kvorum quiz --place")?;
    }
    if progress.is_new() && !plan.settings.has_coding_round {
        terminal.suggest_command("For a coding round:     ", "kvorum plan --coding-round on")?;
    }
    if progress.is_new() && !plan.settings.is_short {
        terminal.suggest_command("With only two hours:    ", "kvorum plan --short on")?;
    }
    if plan.offers_placement {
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

/// Says where the coding round stops, if the learner wants it and the plan can't finish it before the interview.
fn describe_unplanned_coding(plan: &PathPlan, offers: &[Offer]) -> Option<String> {
    let track = coding_round();
    let is_left_out = |offer: &&Offer| {
        let mut tasks = plan.days().flatten();
        track.iter().any(|one| one.card.id == offer.item)
            && !tasks.any(|task| task.command == offer.command && !task.is_split)
    };
    let first = offers.iter().find(is_left_out)?;
    (plan.settings.has_coding_round && plan.interview_ms.is_some()).then(|| {
        format!(
            "Your time runs out before the end of the coding round, at exercise {}. To fit in more, raise --minutes.",
            first.name
        )
    })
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
