//! Puts a day's tasks in the order in which to do them.

use super::activity::Activity;
use super::block::StudyBlock;
use crate::lesson::LESSON_COUNT;

/// Joins the rounds of the same activity, and sorts the tasks. The complete answer comes first. Then each lesson's tasks
/// follow one another, starting with what is left of earlier lessons, and the day ends with review and rehearsal.
pub(super) fn arrange_tasks(blocks: Vec<StudyBlock>) -> Vec<StudyBlock> {
    let mut tasks: Vec<StudyBlock> = Vec::new();
    for block in blocks {
        let activity = Activity::for_block(&block);
        let is_same = |task: &&mut StudyBlock| Activity::for_block(task) == activity;
        match tasks.iter_mut().find(is_same).filter(|_| block.count > 0) {
            Some(task) => *task = task.with_count(task.count + block.count),
            None => tasks.push(block),
        }
    }
    let read_today =
        Vec::from_iter(
            tasks
                .iter()
                .filter_map(|task| match Activity::for_block(task) {
                    Activity::Essentials(lesson) | Activity::LessonSheet(lesson) => Some(lesson),
                    _ => None,
                }),
        );
    tasks.sort_by_key(|task| {
        let lesson = read_today.iter().position(|it| Some(*it) == task.lesson);
        match Activity::for_block(task) {
            Activity::Placement | Activity::Overview => (0, None, 0),
            Activity::ModelAnswer(LESSON_COUNT) => (0, None, 1),
            Activity::Essentials(_) | Activity::LessonSheet(_) => (1, lesson, 0),
            // A lesson's page has its challenges right after the essentials, which ask most of the questions.
            Activity::Questions(_) => (1, lesson, 1),
            Activity::Challenge(_) => (1, lesson, 2),
            Activity::ModelAnswer(_) => (1, lesson, 3),
            Activity::DeepDive(_) => (1, lesson, 4),
            Activity::CourseSheet => (2, None, 0),
            Activity::Review => (2, None, 1),
            Activity::Exam => (2, None, 2),
            Activity::ChallengeReview(_) => (2, None, 3),
            Activity::Speaking => (2, None, 4),
            Activity::Drill => (2, None, 5),
            Activity::Exercise => (2, None, 6),
            Activity::Interview => (2, None, 7),
        }
    });
    tasks
}
