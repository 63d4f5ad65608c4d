//! Lists the work that follows the path and the mock interview: the drills, the lists of the learner's options, and
//! then optional depth.

use super::PlanSettings;
use super::history::StudyHistory;
use super::schedule::SESSION_MINUTES_MIN;
use super::task::{INTERVIEW_DRILLS, Task, exercise_id};
use crate::design_challenges::challenge_outlines;
use crate::lesson::{LESSON_COUNT, STAFF_CHAPTER};
use crate::plan::Offer;
use crate::plan_options::PlanLevel;
use crate::syllabus::Syllabus;

/// Returns the work after the path that was left this morning, in order.
pub(super) fn tasks_after_path(
    settings: &PlanSettings,
    history: &StudyHistory,
    syllabus: &Syllabus,
    offers: &[Offer],
) -> Vec<Task> {
    let level = settings.level;
    let dives = syllabus
        .deep_dives
        .iter()
        .filter(|dive| level.includes(dive));
    let (staff_dives, dives): (Vec<_>, Vec<_>) = dives.partition(|dive| dive.is_staff);
    // Bug hunts aren't on the path, so the plan only continues one that the learner has begun.
    let wanted = offers.iter().filter(|offer| {
        level.includes_lesson(offer.lesson) && (offer.is_begun || !offer.is_hunt())
    });
    let (stages, exercises): (Vec<_>, Vec<_>) = wanted.partition(|it| it.is_project_stage());
    let (track, exercises): (Vec<_>, Vec<_>) =
        exercises.into_iter().partition(|it| it.is_coding_round);
    let exercise_task = |offer: &Offer| {
        let id = exercise_id(&offer.item);
        if offer.is_timed_round && history.earlier_sitting_day(&id).is_none() {
            return Task::sitting(offer);
        }
        let left = offer
            .minutes
            .saturating_sub(history.earlier_exercise_minutes(&offer.item));
        Task::exercise(offer, left.max(SESSION_MINUTES_MIN))
    };

    let drills = 0..INTERVIEW_DRILLS.len();
    let mut tasks = Vec::from_iter(drills.map(|number| Task::interview_drill(number, level)));
    // A passed exercise keeps its time, or another one would take its place, and the day would never end.
    let passed = history.exercises_passed_today().into_iter();
    let passed = passed.filter(|(item, _)| offers.iter().all(|it| it.item != *item));
    tasks.extend(passed.map(|(item, it)| Task::passed_exercise(item, it.max(SESSION_MINUTES_MIN))));
    if settings.has_project {
        tasks.extend(stages.into_iter().map(exercise_task));
    }
    tasks.extend(track.into_iter().map(exercise_task));
    if level == PlanLevel::Staff {
        tasks.extend([Task::staff_chapter(), Task::lesson_practice(STAFF_CHAPTER)]);
        tasks.extend(staff_dives.into_iter().map(Task::deep_dive));
    }
    tasks.extend([Task::model_answer(LESSON_COUNT), Task::exam()]);
    for lesson in (1..=STAFF_CHAPTER).filter(|lesson| level.includes_lesson(*lesson)) {
        tasks.extend((lesson != LESSON_COUNT).then(|| Task::model_answer(lesson)));
        let challenges = challenge_outlines().iter();
        let challenges =
            challenges.filter(|it| it.lesson == lesson && it.closes_lesson().is_none());
        tasks.extend(challenges.map(Task::challenge));
        let dives = dives.iter().copied().filter(|dive| dive.lesson == lesson);
        tasks.extend(dives.map(Task::deep_dive));
    }
    tasks.extend(exercises.into_iter().map(exercise_task));

    // An interview's report can also recommend a challenge that the learner has passed before.
    let assigned = history.assigned_challenges().into_iter();
    let assigned = assigned.filter_map(|id| challenge_outlines().iter().find(|it| it.id == id));
    let assigned = Vec::from_iter(assigned.map(Task::challenge));
    tasks.retain(|task| {
        !history.was_finished_earlier(&task.id) && assigned.iter().all(|it| it.id != task.id)
    });
    tasks.splice(..0, assigned);
    // A task that the learner keeps putting off must not hold up the others.
    let times_put_off = history.times_put_off();
    tasks.sort_by_key(|task| times_put_off.get(task.id.as_str()).copied());
    tasks
}
