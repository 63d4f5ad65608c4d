//! The plan as the JSON reports and the simulations show it. These types are released, and are filled from the path's plan.

mod block;
mod completion;
mod forecast;
mod reading;
mod render;

use std::collections::BTreeSet;

use serde::Serialize;

pub use block::{StudyBlock, StudyKind};
pub use completion::{CourseCompletion, CoursePart};
pub use render::{render_plan, render_today};

use crate::bank::Bank;
use crate::error::QuizError;
use crate::internal::path_plan::{Activity, PathPlan, Task, describe_next_step};
use crate::plan::{DayAhead, MINUTES_USUAL, Offer, days_between, interview_ms_or_default};
use crate::plan_options::bank_for_level;
use crate::progress::NextStep;
use crate::store::{RecordError, StudyStore};
use forecast::Forecast;

/// Today's study plan, with a forecast for the day of the interview.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct StudyPlan {
    /// The time of the interview, in milliseconds since the Unix epoch.
    pub interview_ms: i64,
    /// The number of days until the interview.
    pub days: i64,
    /// The daily study time, in minutes.
    pub minutes: u32,
    /// Today's activities, in order.
    pub today: Vec<StudyBlock>,
    /// A summary of each later day.
    pub ahead: Vec<DayAhead>,
    /// The lessons that the learner will have at least started by the interview.
    pub lessons: Vec<u8>,
    /// The number of exercises that the plan completes before the interview.
    pub exercises: u32,
    /// The learner's expected score today on an exam of unseen questions, from 0 to 1.
    pub now: f64,
    /// The expected exam score on the day of the interview if the learner stops studying now.
    pub on_the_day_without: f64,
    /// The expected exam score on the day of the interview if the learner follows the plan every day.
    pub on_the_day_with: f64,
    /// The expected score for each lesson if the learner follows the plan, weakest first.
    pub weakest: Vec<LessonOutlook>,
    /// The next unit or other task from a later day, for a learner who has extra time today.
    pub with_more_time: Option<StudyBlock>,
}

/// The forecast for one lesson on the day of the interview.
#[derive(Clone, Copy, Debug, PartialEq, Serialize)]
pub struct LessonOutlook {
    /// The lesson number.
    pub lesson: u8,
    /// The expected score on exam questions about this lesson, from 0 to 1.
    pub share: f64,
}

impl StudyPlan {
    /// Plans for the interview date and daily study time that the learner has saved, or for the defaults.
    ///
    /// # Errors
    /// Returns [`QuizError::Record`] if the progress database can't be read.
    pub fn current(
        record: &dyn StudyStore,
        bank: &Bank,
        now_ms: i64,
        offers: &[Offer],
    ) -> Result<Self, QuizError> {
        let saved = record.plan()?;
        let minutes = saved.map_or(MINUTES_USUAL, |plan| plan.minutes);
        Self::gather(
            record,
            bank,
            saved.map(|plan| plan.interview_ms),
            minutes,
            now_ms,
            offers,
        )
    }

    /// Plans the days until `interview_ms`, with `minutes` of study per day. `offers` lists the available exercises in
    /// priority order.
    ///
    /// # Errors
    /// Returns [`QuizError::Record`] if the progress database can't be read.
    pub fn gather(
        record: &dyn StudyStore,
        bank: &Bank,
        interview_ms: Option<i64>,
        minutes: u32,
        now_ms: i64,
        offers: &[Offer],
    ) -> Result<Self, QuizError> {
        Ok(DailyPlan::from_store(record, bank, interview_ms, minutes, now_ms, offers)?.plan)
    }

    /// Returns today's next unfinished activity, or `None` if all are done.
    #[must_use]
    pub fn next(&self) -> Option<&StudyBlock> {
        self.today.iter().find(|block| !block.is_done)
    }

    /// Returns the one activity to recommend now. Once today's plan is done, this is optional extra work.
    #[must_use]
    pub fn next_block(&self) -> StudyBlock {
        let planned = self.next().or(self.with_more_time.as_ref()).cloned();
        planned.unwrap_or_else(|| StudyBlock::from_task(&Task::free_practice()))
    }

    /// Describes [`Self::next_block`] in a sentence.
    #[must_use]
    pub fn next_step(&self) -> NextStep {
        let block = self.next_block();
        describe_next_step(&block.what, self.next().map(|it| it.minutes), block.command)
    }
}

/// Today's study plan, with everything that is shown next to it.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct DailyPlan {
    /// Today's tasks and the forecast.
    pub plan: StudyPlan,
    /// How much of the plan is done.
    pub completion: CourseCompletion,
    /// Whether to offer the placement test. It is never a task, so the learner can start with the first lesson.
    pub offers_placement: bool,
    /// Whether the learner has set a date that is today or later. Otherwise, the plan assumes three weeks.
    pub has_interview_date: bool,
    /// The time of the interview if it is over. Ask whether there is another one, instead of showing the tasks.
    pub past_interview_ms: Option<i64>,
    path: PathPlan,
}

impl DailyPlan {
    /// Plans the days until `interview_ms`, with `minutes` of study per day. `offers` lists the available exercises in
    /// priority order.
    ///
    /// # Errors
    /// Returns [`QuizError::Record`] if the progress database can't be read.
    pub fn from_store(
        store: &dyn StudyStore,
        bank: &Bank,
        interview_ms: Option<i64>,
        minutes: u32,
        now_ms: i64,
        offers: &[Offer],
    ) -> Result<Self, QuizError> {
        let path = PathPlan::for_schedule(store, bank, (interview_ms, minutes), now_ms, offers)?;
        path.to_daily_plan(store, bank)
    }

    /// Saves the time zone in which today's tasks were planned, unless it already is. Call this when they are shown.
    ///
    /// # Errors
    /// Returns [`RecordError`] if the write fails.
    pub fn save_todays_tasks(&mut self, store: &dyn StudyStore) -> Result<(), RecordError> {
        self.path.save_time_zone(store)
    }

    /// Returns the plan as an iCalendar file. An event's id depends only on its date, so importing a newer file updates
    /// the events. `home` is the address of the course's home page, if it is on the web.
    #[must_use]
    pub fn to_icalendar(&self, home: Option<&str>) -> String {
        self.path.to_icalendar(home)
    }
}

impl PathPlan {
    /// Returns this plan in its released form, which has one block for each of today's tasks, and a forecast.
    ///
    /// # Errors
    /// Returns [`QuizError::Record`] if the progress database can't be read.
    pub fn to_daily_plan(
        &self,
        store: &dyn StudyStore,
        bank: &Bank,
    ) -> Result<DailyPlan, QuizError> {
        let interview_ms = interview_ms_or_default(self.interview_ms, self.now_ms);
        let days = days_between(self.now_ms, interview_ms);
        let tasks = Vec::from_iter(self.days().take(days as usize + 1).flatten());
        let (learner, bank) = (store.learner()?, &*bank_for_level(store, bank)?);
        let forecast = Forecast::new(&learner, bank, &tasks, self.now_ms, interview_ms);
        let done = self.units_done.iter().map(|(unit, _)| unit.lesson);
        let lessons = BTreeSet::from_iter(tasks.iter().filter_map(|task| task.lesson).chain(done));
        let is_exercise =
            |task: &&&Task| matches!(task.activity, Activity::Exercise) && !task.is_split;
        let plan = StudyPlan {
            interview_ms,
            days,
            minutes: self.settings.minutes,
            today: self.today.iter().map(StudyBlock::from_task).collect(),
            ahead: self.ahead().into_iter().take(days as usize).collect(),
            lessons: lessons.into_iter().collect(),
            exercises: tasks.iter().filter(is_exercise).count() as u32,
            now: forecast.now,
            on_the_day_without: forecast.without_study,
            on_the_day_with: forecast.with_plan,
            weakest: forecast.weakest,
            with_more_time: Some(StudyBlock::from_task(&self.after_today)),
        };
        Ok(DailyPlan {
            plan,
            completion: CourseCompletion::from_path(self),
            offers_placement: self.offers_placement,
            has_interview_date: self.interview_ms.is_some(),
            past_interview_ms: self.past_interview_ms,
            path: self.clone(),
        })
    }
}
