//! The call of the progress page.

use kvorum_labs::Declined;
use kvorum_quiz::drills;
use kvorum_quiz::interviews::{SourceMarks, logged_interviews};
use kvorum_quiz::learner::memory::DAY_MS;
use kvorum_quiz::path::{ProgressReport, StudyTotals, WeakTopic, units};
use kvorum_quiz::{LessonProgress, interview};
use serde::Serialize;

use super::links::{SectionLinked, with_section_link};
use super::overview::utc_date;
use super::{StudyContext, store_error};

#[derive(Serialize)]
pub(super) struct ProgressReply {
    lessons: Vec<LessonProgress>,
    /// Whether the learner has built a store, in a challenge or a drill.
    has_store: bool,
    learned: usize,
    /// The number of learned units that haven't faded.
    ready: usize,
    unit_count: usize,
    totals: StudyTotals,
    history: Vec<HistoryDay>,
    weak: Vec<SectionLinked<WeakTopic>>,
    interviews: Vec<ProgressInterview>,
}

#[derive(Serialize)]
struct HistoryDay {
    date: Option<String>,
    answers: u32,
    right: u32,
    challenges: u32,
    drawings: u32,
}

#[derive(Serialize)]
struct ProgressInterview {
    begun_ms: i64,
    scenario: String,
    /// Each dimension's latest score, whoever gave it.
    marks: Vec<(String, u8)>,
    sources: Vec<SourceMarks>,
}

pub(super) fn report_progress(context: &StudyContext<'_>) -> Result<ProgressReply, Declined> {
    let store = context.store;
    let report = ProgressReport::load(store, context.bank, context.now_ms).map_err(store_error)?;
    let history = report.history.days.iter().map(|day| HistoryDay {
        date: utc_date(day.day * DAY_MS),
        answers: day.answers,
        right: day.right,
        challenges: day.challenges,
        drawings: day.drawings,
    });
    let weak = report.weak.iter();
    let weak = weak.map(|it| with_section_link(it.clone(), &it.mistake.anchor));
    let scored = interview::scored_interviews(store).map_err(store_error)?;
    let interviews = logged_interviews(store).map_err(store_error)?;
    let interviews = interviews.into_iter().map(|it| {
        let held = scored.iter().find(|held| held.begun_ms == it.begun_ms);
        ProgressInterview {
            begun_ms: it.begun_ms,
            scenario: it.scenario,
            marks: held.map(|held| held.marks.clone()).unwrap_or_default(),
            sources: it.sources,
        }
    });
    let attempts = store.counted_attempts().map_err(store_error)?;
    Ok(ProgressReply {
        has_store: attempts.iter().any(drills::has_store),
        learned: report.figure.learned,
        ready: report.path.ready_count(),
        unit_count: units().len(),
        totals: report.history.totals,
        history: history.collect(),
        weak: weak.collect(),
        lessons: report.lessons,
        interviews: interviews.collect(),
    })
}
