//! Handles the calls that run the learner's code. Only one request runs at a time, and the Python or Java process is
//! reused between requests.
//!
//! The learner's program is stopped if the page cancels the request or is closed.

use std::path::Path;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use axum::body::Bytes;
use axum::extract::State;
use axum::http::{HeaderMap, StatusCode};
use axum::response::Response;
use axum::routing::{self, MethodRouter};
use kvorum::base::stop::Stop;
use kvorum_course::exercise::{
    Checked, Exercise, ExerciseError, Harness, Language, Sheet, WORKSHOP, Workshop, check as run,
};
use kvorum_course::exercise::{
    ReplayChecks, Story, StoryPart, run_own_test, take_printed_lines, written_language,
};
use kvorum_course::hunt::Hunt;
use kvorum_page_calls::PageCall;
use kvorum_quiz::learner::ItemState;
use kvorum_quiz::{Clock as _, SystemClock};
use kvorum_study::exercise::{CheckReport, PageCheck, PageTask, TaskRequest};
use kvorum_study::{CodeReplay, ProgramOutput, describe_program, record_replay, story_for_task};
use serde::Serialize;
use tokio::sync::Semaphore;

use super::{Exercises, RequestedTask, read_draft, unavailable_error};
use crate::serve::live::{
    HttpError, http_error, lock_ignoring_poison, parse_json_body, run_stoppable,
};
use crate::serve::site::Site;

/// How long a request waits for the previous one to finish, which may have just been canceled.
const TURN_WAIT: Duration = Duration::from_secs(2);

/// The progress of the running check.
#[derive(Serialize)]
pub(super) struct CheckProgress {
    /// The number of tests that have passed.
    hold: usize,
    /// The name of the running test.
    test: String,
}

/// Runs the learner's programs, one at a time.
#[derive(Debug)]
pub(super) struct SolutionRunner {
    room: Arc<Semaphore>,
    /// The harness process for the most recently used language.
    harness: Mutex<Option<Arc<Mutex<Harness>>>>,
    /// The number of tests that have passed so far, and the name of the running test.
    doing: Mutex<(usize, String)>,
}

impl Default for SolutionRunner {
    fn default() -> Self {
        Self {
            room: Arc::new(Semaphore::new(1)),
            harness: Mutex::default(),
            doing: Mutex::default(),
        }
    }
}

impl SolutionRunner {
    /// Runs `handler` with the harness process for `language`. Setting `stop` cancels it.
    fn with_harness<T>(
        &self,
        language: Language,
        cache: &Path,
        stop: Stop,
        handler: impl FnOnce(&Arc<Mutex<Harness>>) -> Result<T, ExerciseError>,
    ) -> Result<T, ExerciseError> {
        let harness = self.get_or_start_harness(language, cache)?;
        lock_ignoring_poison(&harness).set_stopper(stop);
        let done = handler(&harness);
        if matches!(done, Ok(_) | Err(ExerciseError::Stopped)) {
            *lock_ignoring_poison(&self.harness) = Some(harness);
        }
        done
    }

    /// Returns the result, and the first lines that the learner's code printed.
    fn check_solution(
        &self,
        sheet: &Sheet,
        cache: &Path,
        stop: Stop,
    ) -> Result<(Checked, Vec<String>), ExerciseError> {
        *lock_ignoring_poison(&self.doing) = (0, String::new());
        let mut begun = 0;
        let mut hear = |test: &str| {
            *lock_ignoring_poison(&self.doing) = (begun, test.to_owned());
            begun += 1;
        };
        let (exercise, file, seed) = (sheet.exercise, &sheet.file, sheet.seed);
        self.with_harness(sheet.language, cache, stop, |harness| {
            // The harness may still hold the output of an earlier request.
            take_printed_lines(harness);
            let checked = run(exercise, harness, file, seed, &mut hear)?;
            let printed = take_printed_lines(harness);
            sheet.save_test(&checked, harness)?;
            Ok((checked, printed))
        })
    }

    /// Runs a story with the learner's files for the `written` exercises, of which there must be at least one.
    fn replay(
        &self,
        story: &'static Story,
        written: &[(&'static Exercise, Language)],
        workshop: &Workshop,
        stop: &Stop,
    ) -> Result<CodeReplay, ExerciseError> {
        let (first, cache) = (written[0].1, workshop.internal_dir());
        self.with_harness(first, &cache, stop.clone(), |usual| {
            let (mut other, mut parts) = (None, Vec::new());
            for &(exercise, language) in written {
                if language != first && other.is_none() {
                    let mut harness = Harness::start(language, &cache)?;
                    harness.set_stopper(stop.clone());
                    other = Some(Arc::new(Mutex::new(harness)));
                }
                let harness = other.as_ref().filter(|_| language != first);
                let file = workshop.file(exercise, language);
                parts.push(StoryPart::from_file(
                    exercise,
                    harness.unwrap_or(usual),
                    file,
                )?);
            }
            let checks = ReplayChecks {
                seed: workshop.settings.seed,
                on_progress: &mut |_| {},
            };
            record_replay(story, &parts, checks)
        })
    }

    /// Returns the cached harness if it is for `language`, and starts a new one otherwise.
    fn get_or_start_harness(
        &self,
        language: Language,
        cache: &Path,
    ) -> Result<Arc<Mutex<Harness>>, ExerciseError> {
        let last = lock_ignoring_poison(&self.harness).take();
        match last.filter(|harness| lock_ignoring_poison(harness).language() == language) {
            Some(harness) => Ok(harness),
            None => Ok(Arc::new(Mutex::new(Harness::start(language, cache)?))),
        }
    }
}

impl Exercises {
    pub(super) fn report_progress(&self) -> CheckProgress {
        let (hold, test) = lock_ignoring_poison(&self.runner.doing).clone();
        CheckProgress { hold, test }
    }

    /// Runs the file of the playground or of an exercise as a program.
    pub(super) fn run_program(
        &self,
        request: &TaskRequest,
        stop: Stop,
    ) -> Result<ProgramOutput, HttpError> {
        let wanted = &RequestedTask::from_request(request)?;
        if matches!(wanted.task, PageTask::Hunt(_)) {
            let wanted = "a bug hunt can only be checked";
            return Err(http_error(StatusCode::NOT_FOUND, wanted));
        }
        let workshop = self.open_workspace(wanted)?;
        let language = wanted.language_or_default(&workshop);
        let file = wanted.file_path(&workshop);
        let library = workshop.bindings_jar();
        let ran = self
            .runner
            .with_harness(language, &workshop.internal_dir(), stop, |harness| {
                let harness = lock_ignoring_poison(harness);
                match wanted.task {
                    PageTask::Exercise(_) => run_own_test(&harness, &file, library.as_deref()),
                    _ => harness.run(&file, library.as_deref()),
                }
            });
        let ran = ran.map_err(unavailable_error)?;
        let advice = ran.advice(language);
        Ok(describe_program(wanted.task, language, ran, advice))
    }

    /// Runs an exercise's story with the learner's file.
    pub(super) fn replay_exercise(
        &self,
        request: &TaskRequest,
        stop: Stop,
    ) -> Result<CodeReplay, HttpError> {
        let wanted = RequestedTask::from_request(request)?;
        let (exercise, story) = story_for_task(wanted.task)?;
        let workshop = self.open_workspace(&wanted)?;
        let written = [(exercise, wanted.language_or_default(&workshop))];
        let told = self.runner.replay(story, &written, &workshop, &stop);
        told.map_err(unavailable_error)
    }

    /// Runs the whole store with all the parts that the learner has passed.
    pub(super) fn replay_store(&self, stop: Stop) -> Result<CodeReplay, HttpError> {
        let workshop = self.open_folder(WORKSHOP)?;
        let items = self.answers.exercise_items().map_err(unavailable_error)?;
        let written = Vec::from_iter(Story::with_exercises().filter_map(|(exercise, _)| {
            let is_passed = items
                .get(&exercise.card.id)
                .is_some_and(ItemState::was_right);
            Some((exercise, written_language(&workshop, exercise)?)).filter(|_| is_passed)
        }));
        if written.is_empty() {
            let folder = self.display_path(workshop.root());
            return Err(http_error(
                StatusCode::UNPROCESSABLE_ENTITY,
                format!(
                    "The folder {folder} has no code for a part that you have passed. Write one there, or start `kvorum learn` in the folder that has your code."
                ),
            ));
        }
        let told = self
            .runner
            .replay(Story::whole_store(), &written, &workshop, &stop);
        told.map_err(unavailable_error)
    }

    /// Checks the learner's file as it is saved on disk, and records the result.
    pub(super) fn check_solution(
        &self,
        request: &TaskRequest,
        stop: Stop,
    ) -> Result<CheckReport, HttpError> {
        let wanted = &RequestedTask::from_request(request)?;
        let exercise = match wanted.task {
            PageTask::Exercise(exercise) => exercise,
            PageTask::Hunt(hunt) => return self.check_hunt(wanted, hunt, &stop),
            PageTask::Playground => return Err(PageTask::not_graded_error().into()),
        };
        let (sheet, cache) = self.with_folder_lock(wanted, |workshop| {
            let language = wanted.language_or_default(workshop);
            let file = wanted.file_path(workshop);
            workshop.settings.language = language;
            workshop.settings.exercise = Some(exercise.card.id.clone());
            workshop.save_settings().map_err(unavailable_error)?;
            let seed = workshop.settings.seed;
            let sheet = Sheet {
                exercise,
                language,
                file,
                seed,
            };
            Ok((sheet, workshop.internal_dir()))
        })?;
        let (checked, printed) = self
            .runner
            .check_solution(&sheet, &cache, stop)
            .map_err(unavailable_error)?;
        self.with_folder_lock(wanted, |workshop| {
            // A database that can't be read counts as empty here. Appending to it then reports the problem.
            let recorded = self.answers.exercise_items().unwrap_or_default();
            let id = &exercise.card.id;
            workshop.reconcile(id, recorded.get(id), checked.failure.is_none());
            let (before, now_ms) = (workshop.settings.clone(), SystemClock.now_ms());
            let attempt = sheet.save_results(&checked, workshop, now_ms);
            if let Some(attempt) = attempt.map_err(unavailable_error)? {
                self.answers.save_attempt(&attempt)?;
            }
            workshop.save_settings().map_err(unavailable_error)?;
            let (task, told) = (
                wanted.task,
                PageCheck::describe(exercise, &checked, printed),
            );
            Ok(task.with_levels(told, sheet.language, (&before, &workshop.settings), now_ms))
        })
    }

    fn check_hunt(
        &self,
        wanted: &RequestedTask,
        hunt: &Hunt,
        stop: &Stop,
    ) -> Result<CheckReport, HttpError> {
        *lock_ignoring_poison(&self.runner.doing) = (0, String::new());
        let script = read_draft(&wanted.file_path(&self.open_workspace(wanted)?))?.text;
        let check = PageCheck::for_hunt(hunt, &script, stop, SystemClock.now_ms());
        if stop.is_stopped() {
            return Err(unavailable_error(ExerciseError::Stopped));
        }
        self.with_folder_lock(wanted, |workshop| {
            let recorded = self.answers.exercise_items().unwrap_or_default();
            let attempt = check.apply_to_settings(&mut workshop.settings, &recorded);
            if let Some(attempt) = attempt {
                self.answers.save_attempt(&attempt)?;
            }
            workshop.save_settings().map_err(unavailable_error)
        })?;
        Ok(check.told)
    }
}

/// Creates a POST route for a call that runs the learner's code.
pub(super) fn post_route(
    exercises: &Arc<Exercises>,
    call: &'static PageCall,
) -> MethodRouter<Arc<Site>> {
    let answer = move |State(it), headers, bytes| run_exclusively(it, headers, bytes, call);
    routing::post(answer).with_state(Arc::clone(exercises))
}

async fn run_exclusively(
    exercises: Arc<Exercises>,
    headers: HeaderMap,
    bytes: Bytes,
    call: &'static PageCall,
) -> Result<Response, HttpError> {
    let sent = parse_json_body(&headers, &bytes)?;
    let turn = Arc::clone(&exercises.runner.room).acquire_owned();
    let Ok(Ok(room)) = tokio::time::timeout(TURN_WAIT, turn).await else {
        let busy = "another check is running; stop it, or wait for it to finish";
        return Err(http_error(StatusCode::TOO_MANY_REQUESTS, busy));
    };
    let crashed =
        "the check failed with an internal error; please report the bug and include your file";
    let late =
        "the check timed out in the browser; run `kvorum exercise check` in a terminal instead";
    let work = move |stop| exercises.handle_call(call.name, &sent, stop);
    run_stoppable(room, call.time.limit(), [crashed, late], work).await
}
