//! The call of the progress page.

use kvorum_quiz::internal::drills;
use kvorum_quiz::internal::interviews::{SourceMarks, logged_interviews};
use kvorum_quiz::internal::path::{ProgressReport, StudyTotals, WeakTopic, units};
use kvorum_quiz::learner::memory::DAY_MS;
use kvorum_quiz::store::Calibration;
use kvorum_quiz::{LessonProgress, interview};
use kvorum_stage::Declined;
use serde::Serialize;

use super::links::{SectionLinked, practice_href, with_section_link};
use super::overview::{StudySummary, SummaryLesson, compute_plan_and_progress, utc_date};
use super::{StudyContext, store_error};

#[derive(Serialize)]
pub(super) struct ProgressReply {
    #[serde(flatten)]
    summary: StudySummary,
    /// These rows replace those of the summary.
    lessons: Vec<ProgressLesson>,
    /// Whether the learner has built a store, in a challenge or a drill.
    has_store: bool,
    learned: usize,
    /// The number of learned units that haven't faded. Only released programs read it.
    ready: usize,
    unit_count: usize,
    totals: StudyTotals,
    forecast: ProgressForecast,
    history: Vec<HistoryDay>,
    weak: Vec<SectionLinked<WeakTopic>>,
    calibration: Vec<Calibration>,
    interviews: Vec<ProgressInterview>,
}

#[derive(Serialize)]
struct ProgressLesson {
    #[serde(flatten)]
    summary: SummaryLesson,
    #[serde(flatten)]
    progress: LessonProgress,
    forecast: Option<f64>,
    practice_href: String,
}

#[derive(Serialize)]
struct ProgressForecast {
    now: f64,
    without_study: f64,
    with_plan: f64,
    days: i64,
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
    let (daily, progress, mut summary) = compute_plan_and_progress(context)?;
    let report = ProgressReport::load(store, context.bank, context.now_ms).map_err(store_error)?;
    let plan = daily.plan;
    let lessons = std::mem::take(&mut summary.lessons).into_iter();
    let lessons = lessons.zip(progress.lessons).map(|(summary, progress)| {
        let outlook = plan.weakest.iter().find(|it| it.lesson == progress.lesson);
        ProgressLesson {
            summary,
            forecast: outlook.map(|it| it.share),
            practice_href: practice_href(progress.lesson),
            progress,
        }
    });
    let history = progress.trend.days.iter().zip(&report.history.days);
    let history = history.map(|(answered, day)| HistoryDay {
        date: utc_date(answered.day * DAY_MS),
        answers: answered.answers,
        right: answered.right,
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
        summary,
        lessons: lessons.collect(),
        has_store: attempts.iter().any(drills::has_store),
        learned: report.figure.learned,
        ready: report.path.ready_count(),
        unit_count: units().len(),
        totals: report.history.totals,
        forecast: ProgressForecast {
            now: plan.now,
            without_study: plan.on_the_day_without,
            with_plan: plan.on_the_day_with,
            days: plan.days,
        },
        history: history.collect(),
        weak: weak.collect(),
        calibration: progress.calibration,
        interviews: interviews.collect(),
    })
}
