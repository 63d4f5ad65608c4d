//! Records the project's checks in the progress database. A stage is stored as an exercise, so the format is unchanged.

use std::path::Path;

use kvorum_project::check::Failure;
use kvorum_project::stages::{ProjectStage, STAGES};
use kvorum_project::workspace::Workspace;
use kvorum_quiz::exercise::project_stage_item_id;
use kvorum_quiz::learner::ItemState;
use kvorum_quiz::learner::ability::Challenge;
use kvorum_quiz::{Attempt, AttemptKind, Clock as _, SystemClock};

use super::project_error;
use crate::console::terminal::Terminal;
use crate::exit::Stop;
use crate::study::record;

/// Counts the time since the learner's previous command as work on the project, unless they were idle.
pub(super) fn record_working_time(workspace: &Workspace) -> Result<(), Stop> {
    let mut work = workspace.load_work_status();
    work.record_activity(SystemClock.now_ms());
    workspace.save_work_status(&work).map_err(project_error)
}

/// Records a check of `target`, unless it only repeats the previous result. A pass includes the earlier stages.
pub(super) fn record_check(
    workspace: &Workspace,
    target: &ProjectStage,
    seed: u64,
    failure: Option<&Failure>,
    db: Option<&Path>,
    terminal: &mut Terminal,
) -> Result<(), Stop> {
    let record = record::open(db, terminal)?;
    let items = record
        .items(AttemptKind::Exercise)
        .map_err(record::database_error)?;
    let recorded = |stage: &ProjectStage| items.get(&project_stage_item_id(stage.number));
    let (now_ms, has_passed) = (SystemClock.now_ms(), failure.is_none());
    let outcome = failure.map_or("passed".to_owned(), |it| {
        format!("stage {}: {}", it.stage, it.rule)
    });
    let mut work = workspace.load_work_status();
    // The database may not have the previous result, for example after a reset.
    if recorded(target).is_none_or(|state| state.last_right != has_passed) {
        work.outcome = None;
    }
    let elapsed_ms = work.record_outcome(now_ms, &format!("{} {outcome}", target.number));
    let is_newly_passed = |stage: &&ProjectStage| {
        has_passed
            && stage.number < target.number
            && !recorded(stage).is_some_and(ItemState::was_right)
    };
    let earlier = STAGES
        .iter()
        .filter(is_newly_passed)
        .map(|stage| (stage, 0));
    for (stage, elapsed_ms) in earlier.chain(elapsed_ms.map(|ms| (target, ms))) {
        let attempt = Attempt {
            seed: failure.map_or(seed, |it| it.seed),
            answer: outcome.clone(),
            right: has_passed,
            elapsed_ms,
            hints: workspace.seen_hint_count(stage) as u32,
            challenge: Some(Challenge {
                difficulty: stage.difficulty(),
                guess: 0.0,
            }),
            ..Attempt::new(
                AttemptKind::Exercise,
                project_stage_item_id(stage.number),
                stage.lesson,
                now_ms,
            )
        };
        record.append(&attempt).map_err(record::database_error)?;
    }
    workspace.save_work_status(&work).map_err(project_error)
}
