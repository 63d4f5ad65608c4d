//! Handles `POST /api/exercise/...`, which lets the learner solve exercises in the browser. The files, hints and
//! progress database are shared with the command line.
//!
//! | Call | Request | Response |
//! |---|---|---|
//! | `open` | `exercise`, and optionally `language` | the task and the learner's file, which is created if missing |
//! | `look` | `exercise`, `language`, `version` | the `version`, or the current file in `found` if it has changed |
//! | `save` | as for `look`, plus `text` | as for `look`; the file is written only if `version` still matches |
//! | `hint` | `exercise`, `language` | the next hint and all earlier ones |
//! | `solution` | `exercise`, `language` | the reference solution |
//! | `levels` | `exercise`, `language`, and optionally `clock` | the revealed levels and the clock |
//! | `incident` | `exercise` | a diagram of a hunt's incident |
//! | `check` | `exercise`, `language` | the tests that passed, or the first failure; see `check.rs` |
//! | `doing` | empty | the progress of the running check |
//! | `passed` | empty | the exercises and hunts that were passed |
//! | `run` | `exercise`, `language` | the output of the playground's program, or of the learner's own test |
//!
//! These calls are under `/api/internal/exercise/`:
//!
//! | Call | Request | Response |
//! |---|---|---|
//! | `parts` | empty | the store's parts that have a replay, and which of them were passed |
//! | `replay` | `exercise`, `language` | the steps of the exercise's story, and their recording |
//! | `replay-store` | empty | the same for all the parts that were passed |
//!
//! `"exercise": "playground"` selects a scratch file that doesn't belong to any exercise, and `"exercise":
//! "hunt-ID"` selects a bug hunt.

mod check;

use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex};

use axum::http::StatusCode;
use kvorum_lessons::exercise::{
    Draft, ExerciseError, Language, Saved, Settings, WORKSHOP, Workshop,
};
use kvorum_lessons::hunt::HUNTS;
use kvorum_quiz::{Clock as _, SystemClock};
use kvorum_stage::Declined;
use kvorum_study::exercise::{PageTask, passed_tasks};
use kvorum_study::internal::store_parts_json;
use serde_json::{Value, json};

use self::check::SolutionRunner;
use super::Routes;
use super::answer::Answers;
use super::live::{
    HttpError, http_error, json_route, lock_ignoring_poison, string_field, unavailable_error,
};

/// The calls that don't run the learner's code.
const FILE_CALLS: [&str; 9] = [
    "open", "look", "save", "solution", "incident", "levels", "hint", "passed", "doing",
];

/// The state of the exercise API: the learner's exercise folder and the runner for checks.
#[derive(Debug)]
pub(crate) struct Exercises {
    /// The directory from which to search upward for the exercise folder.
    from: PathBuf,
    answers: Arc<Answers>,
    /// Serializes read-modify-write access to the exercise folder.
    folder: Mutex<()>,
    runner: SolutionRunner,
}

/// The task and language that a request names.
#[derive(Clone, Copy, Debug)]
struct RequestedTask {
    task: PageTask,
    /// The language, or `None` for the one that the learner last used.
    language: Option<Language>,
}

impl RequestedTask {
    fn from_request(sent: &Value) -> Result<Self, HttpError> {
        let (task, language) = PageTask::from_request(sent)?;
        Ok(Self { task, language })
    }

    fn language_or_default(&self, workshop: &Workshop) -> Language {
        let usual = || match self.task {
            PageTask::Exercise(exercise) => workshop.language(exercise),
            _ => workshop.settings.language,
        };
        self.language.unwrap_or_else(usual)
    }

    /// Returns the path of the learner's file.
    fn file_path(&self, workshop: &Workshop) -> PathBuf {
        let language = self.language_or_default(workshop);
        match self.task {
            PageTask::Exercise(exercise) => workshop.file(exercise, language),
            PageTask::Hunt(hunt) => workshop.root().join(hunt.file()),
            PageTask::Playground => workshop.playground(language),
        }
    }

    /// Saves the settings and returns the path of the learner's file, creating it from the starter if it is missing.
    fn ensure_solution_file(&self, workshop: &mut Workshop) -> Result<PathBuf, ExerciseError> {
        let language = self.language_or_default(workshop);
        match self.task {
            PageTask::Exercise(exercise) => {
                workshop.start(exercise, language).map(|(file, _)| file)
            }
            PageTask::Playground => workshop.start_playground(language),
            PageTask::Hunt(hunt) => {
                workshop.settings.exercise = Some(hunt.item_id());
                workshop.save_settings()?;
                let file = self.file_path(workshop);
                // Without a version, this leaves an existing file unchanged.
                Draft::save(&file, &self.task.starter(language), None)?;
                Ok(file)
            }
        }
    }
}

impl Exercises {
    pub(crate) fn new(from: PathBuf, answers: Arc<Answers>) -> Self {
        Self {
            from,
            answers,
            folder: Mutex::new(()),
            runner: SolutionRunner::default(),
        }
    }

    /// Returns the folder that the command uses for this kind of task.
    fn open_workspace(&self, wanted: &RequestedTask) -> Result<Workshop, HttpError> {
        let folder = match wanted.task {
            PageTask::Hunt(_) => HUNTS,
            _ => WORKSHOP,
        };
        self.open_folder(folder)
    }

    fn open_folder(&self, folder: &str) -> Result<Workshop, HttpError> {
        Workshop::discover_named(folder, &self.from, SystemClock.now_ms().unsigned_abs())
            .map_err(unavailable_error)
    }

    /// Runs `handler` while holding the lock on the task's folder.
    fn with_folder_lock<T>(
        &self,
        wanted: &RequestedTask,
        handler: impl FnOnce(&mut Workshop) -> Result<T, HttpError>,
    ) -> Result<T, HttpError> {
        let _held = lock_ignoring_poison(&self.folder);
        handler(&mut self.open_workspace(wanted)?)
    }

    fn open_task(&self, sent: &Value) -> Result<Value, HttpError> {
        let wanted = RequestedTask::from_request(sent)?;
        let (mut told, file) = self.with_folder_lock(&wanted, |workshop| {
            let (language, now_ms) = (wanted.language_or_default(workshop), SystemClock.now_ms());
            let told = wanted.task.open(language, &mut workshop.settings, now_ms);
            let file = wanted.ensure_solution_file(workshop);
            Ok((told, file.map_err(unavailable_error)?))
        })?;
        let draft = read_draft(&file)?;
        told["file"] = self.display_path(&file).into();
        told["text"] = draft.text.into();
        told["version"] = draft.version.into();
        Ok(told)
    }

    /// Formats a path relative to the directory in which the server was started, if possible.
    fn display_path(&self, file: &Path) -> String {
        let short = file.strip_prefix(&self.from).unwrap_or(file);
        short.display().to_string()
    }

    fn load_draft_if_changed(&self, sent: &Value) -> Result<Value, HttpError> {
        let wanted = RequestedTask::from_request(sent)?;
        let file = wanted.file_path(&self.open_workspace(&wanted)?);
        let there = Draft::read(&file).map_err(unavailable_error)?;
        let version = there.as_ref().map(|draft| draft.version.as_str());
        Ok(match version == string_field(sent, "version") {
            true => json!({ "version": version }),
            false => changed_file_json(there),
        })
    }

    fn save_draft(&self, sent: &Value) -> Result<Value, HttpError> {
        let wanted = RequestedTask::from_request(sent)?;
        let missing = || http_error(StatusCode::BAD_REQUEST, "the request is missing \"text\"");
        let typed = string_field(sent, "text").ok_or_else(missing)?;
        self.with_folder_lock(&wanted, |workshop| {
            let file = wanted.file_path(workshop);
            let saved = Draft::save(&file, typed, string_field(sent, "version"))
                .map_err(unavailable_error)?;
            Ok(match saved {
                Saved::As(version) => json!({ "version": version }),
                Saved::Changed(there) => changed_file_json(there),
            })
        })
    }

    /// Lists the exercises and hunts that were passed, either in the browser or in a terminal.
    fn list_passed_tasks(&self) -> Result<Value, HttpError> {
        let items = self.answers.exercise_items().map_err(unavailable_error)?;
        Ok(passed_tasks(&items))
    }

    fn list_store_parts(&self) -> Result<Value, HttpError> {
        let items = self.answers.exercise_items().map_err(unavailable_error)?;
        Ok(store_parts_json(&items))
    }

    /// Handles one of the [`FILE_CALLS`].
    fn handle_call(&self, call: &str, sent: &Value) -> Result<Value, HttpError> {
        match call {
            "open" => self.open_task(sent),
            "look" => self.load_draft_if_changed(sent),
            "save" => self.save_draft(sent),
            "solution" => self.reveal_and_save(sent, PageTask::solution),
            "incident" => Ok(RequestedTask::from_request(sent)?.task.incident_diagram()?),
            "levels" => self.reveal_and_save(sent, |task, language, settings| {
                task.update_levels(sent, language, settings, SystemClock.now_ms())
            }),
            "hint" => self.reveal_and_save(sent, PageTask::reveal_next_hint),
            "passed" => self.list_passed_tasks(),
            _ => Ok(self.report_progress()),
        }
    }

    /// Returns a hint, the solution or the levels, and saves the changed settings.
    fn reveal_and_save(
        &self,
        sent: &Value,
        aid: impl FnOnce(PageTask, Language, &mut Settings) -> Result<Value, Declined>,
    ) -> Result<Value, HttpError> {
        let wanted = RequestedTask::from_request(sent)?;
        self.with_folder_lock(&wanted, |workshop| {
            let language = wanted.language_or_default(workshop);
            let told = aid(wanted.task, language, &mut workshop.settings)?;
            workshop.save_settings().map_err(unavailable_error)?;
            Ok(told)
        })
    }
}

fn read_draft(file: &Path) -> Result<Draft, HttpError> {
    Draft::read(file)
        .map_err(unavailable_error)?
        .ok_or_else(|| {
            let gone = format!("{} was removed; open it again", file.display());
            http_error(StatusCode::NOT_FOUND, gone)
        })
}

/// Builds the response for a file that differs from the page's version. The text and version are null if the file was
/// deleted.
fn changed_file_json(there: Option<Draft>) -> Value {
    let (text, version) = there.map(|draft| (draft.text, draft.version)).unzip();
    json!({ "found": { "text": text, "version": version } })
}

/// Returns the routes of the exercise API.
pub(crate) fn exercise_routes(exercises: &Arc<Exercises>) -> Routes {
    let running = |handler: check::Handler| check::post_route(exercises, handler);
    let mut routes = Routes::new()
        .route("/api/exercise/check", running(Exercises::check_solution))
        .route("/api/exercise/run", running(Exercises::run_program))
        .route(
            "/api/internal/exercise/replay",
            running(Exercises::replay_exercise),
        )
        .route(
            "/api/internal/exercise/replay-store",
            running(Exercises::replay_store),
        )
        .route(
            "/api/internal/exercise/parts",
            json_route(exercises, |it, _, _| it.list_store_parts()),
        );
    for call in FILE_CALLS {
        let route = json_route(exercises, move |it, sent, _| it.handle_call(call, sent));
        routes = routes.route(&format!("/api/exercise/{call}"), route);
    }
    routes
}
