//! `kvorum plan`: shows today's study plan.

use std::io::Write as _;
use std::path::Path;

pub(crate) use kvorum_quiz::plan::MINUTES_USUAL;
use kvorum_quiz::plan::{StudyPlan, interview_on, render_plan};
use kvorum_quiz::record::InterviewPlan;
use kvorum_quiz::{Clock as _, Record, SystemClock, set_coding_round};

use crate::args::PlanArgs;
use crate::exercise::offers;
use crate::exit::{Exit, Stop};
use crate::name::typed;
use crate::record;
use crate::terminal::Terminal;

/// Prints today's study plan and its expected benefit. Saves the interview date, the daily study time and the choice
/// of the coding round if they are given.
///
/// # Errors
/// Returns [`Stop::Usage`] for an invalid date, and [`Stop::Environment`] if the progress database can't be used.
pub fn plan(args: &PlanArgs, db: Option<&Path>, terminal: &mut Terminal) -> Result<Exit, Stop> {
    let now_ms = SystemClock.now_ms();
    let named = match &args.interview {
        Some(day) => Some(
            interview_on(day, now_ms)
                .map_err(|what| Stop::Usage(format!("--interview: {what}")))?,
        ),
        None => None,
    };
    let record = match named.is_some() || args.minutes.is_some() || args.coding_round.is_some() {
        true => record::open(db, terminal)?,
        false => record::open_to_read(db, terminal)?,
    };
    if let Some(choice) = &args.coding_round {
        set_coding_round(&record, choice == "on", now_ms).map_err(record::unusable)?;
    }
    let held = record.plan().map_err(record::unusable)?;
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
        record.keep_plan(&plan).map_err(record::unusable)?;
    }
    let outlook = outlook(&record, interview_ms, minutes, db, terminal)?;
    if args.json {
        writeln!(terminal, "{}", serde_json::json!(outlook))?;
        return Ok(Exit::Done);
    }
    let (columns, colour) = (terminal.columns(), terminal.is_coloured());
    let text = render_plan(&outlook, columns, colour);
    write!(terminal, "{}", typed(&text))?;
    // A date that was cleared in the browser is saved as 0.
    if interview_ms.is_none_or(|interview_ms| interview_ms == 0) {
        let hint = "This plan assumes that your interview is in three weeks. To set the date, run: kvorum plan \
             --interview DATE";
        terminal.note(hint);
    }
    Ok(Exit::Done)
}

/// Computes the current study plan for an interview at the timestamp `interview_ms`.
pub(crate) fn outlook(
    record: &Record,
    interview_ms: Option<i64>,
    minutes: u32,
    db: Option<&Path>,
    terminal: &mut Terminal,
) -> Result<StudyPlan, Stop> {
    let bank = record::bank()?;
    let offers = offers(db, terminal)?;
    let now_ms = SystemClock.now_ms();
    StudyPlan::gather(record, &bank, interview_ms, minutes, now_ms, &offers)
        .map_err(record::refused)
}
