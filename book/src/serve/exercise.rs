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
//! | `run` | `exercise`, `language` | the output of the playground program |
//!
//! `"exercise": "playground"` selects a scratch file that doesn't belong to any exercise, and `"exercise":
//! "hunt-ID"` selects a bug hunt.

mod check;

use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, PoisonError};

use axum::Router;
use axum::body::Bytes;
use axum::extract::State;
use axum::http::{HeaderMap, StatusCode};
use axum::response::Response;
use axum::routing::{MethodRouter, post};
use kvorum_lessons::exercise::{
    Draft, ExerciseError, Language, Saved, Settings, WORKSHOP, Workshop,
};
use kvorum_lessons::hunt::HUNTS;
use kvorum_quiz::{AttemptKind, Clock as _, SystemClock};
use kvorum_stage::Declined;
use kvorum_study::exercise::{PageTask, passed_tasks};
use serde_json::{Value, json};

use self::check::Bench;
use super::answer::Answers;
use super::live::{Refusal, off_thread, refuse, reply, text};

/// The state of the exercise API: the learner's exercise folder and the runner for checks.
#[derive(Debug)]
pub(crate) struct Exercises {
    /// The directory from which to search upward for the exercise folder.
    from: PathBuf,
    answers: Arc<Answers>,
    /// Serializes read-modify-write access to the exercise folder.
    folder: Mutex<()>,
    bench: Bench,
}

/// The task and language that a request names.
#[derive(Clone, Copy, Debug)]
struct Wanted {
    task: PageTask,
    /// The language, or `None` for the one that the learner last used.
    language: Option<Language>,
}

impl Wanted {
    fn read(sent: &Value) -> Result<Self, Refusal> {
        let (task, language) = PageTask::requested(sent)?;
        Ok(Self { task, language })
    }

    fn language(&self, workshop: &Workshop) -> Language {
        let usual = || match self.task {
            PageTask::Exercise(exercise) => workshop.language(exercise),
            _ => workshop.settings.language,
        };
        self.language.unwrap_or_else(usual)
    }

    /// Returns the path of the learner's file.
    fn file(&self, workshop: &Workshop) -> PathBuf {
        let language = self.language(workshop);
        match self.task {
            PageTask::Exercise(exercise) => workshop.file(exercise, language),
            PageTask::Hunt(hunt) => workshop.root().join(hunt.file()),
            PageTask::Playground => workshop.playground(language),
        }
    }

    /// Saves the settings and returns the path of the learner's file, creating it from the starter if it is missing.
    fn begun(&self, workshop: &mut Workshop) -> Result<PathBuf, ExerciseError> {
        let language = self.language(workshop);
        match self.task {
            PageTask::Exercise(exercise) => {
                workshop.start(exercise, language).map(|(file, _)| file)
            }
            PageTask::Playground => workshop.start_playground(language),
            PageTask::Hunt(hunt) => {
                workshop.settings.exercise = Some(hunt.item());
                workshop.keep()?;
                let file = self.file(workshop);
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
            bench: Bench::default(),
        }
    }

    /// Returns the folder that the command uses for this kind of task.
    fn workshop(&self, wanted: &Wanted) -> Result<Workshop, Refusal> {
        let folder = match wanted.task {
            PageTask::Hunt(_) => HUNTS,
            _ => WORKSHOP,
        };
        Workshop::named(folder, &self.from, SystemClock.now_ms().unsigned_abs()).map_err(unusable)
    }

    /// Runs `handler` while holding the lock on the task's folder.
    fn in_folder<T>(
        &self,
        wanted: &Wanted,
        handler: impl FnOnce(&mut Workshop) -> Result<T, Refusal>,
    ) -> Result<T, Refusal> {
        let _held = self.folder.lock().unwrap_or_else(PoisonError::into_inner);
        handler(&mut self.workshop(wanted)?)
    }

    fn open(&self, sent: &Value) -> Result<Value, Refusal> {
        let wanted = Wanted::read(sent)?;
        let (mut told, file) = self.in_folder(&wanted, |workshop| {
            let (language, now_ms) = (wanted.language(workshop), SystemClock.now_ms());
            let told = wanted.task.open(language, &mut workshop.settings, now_ms);
            Ok((told, wanted.begun(workshop).map_err(unusable)?))
        })?;
        let draft = read_draft(&file)?;
        told["file"] = self.shown(&file).into();
        told["text"] = draft.text.into();
        told["version"] = draft.version.into();
        Ok(told)
    }

    /// Formats a path relative to the directory in which the server was started, if possible.
    fn shown(&self, file: &Path) -> String {
        let short = file.strip_prefix(&self.from).unwrap_or(file);
        short.display().to_string()
    }

    fn look(&self, sent: &Value) -> Result<Value, Refusal> {
        let wanted = Wanted::read(sent)?;
        let file = wanted.file(&self.workshop(&wanted)?);
        let there = Draft::read(&file).map_err(unusable)?;
        let version = there.as_ref().map(|draft| draft.version.as_str());
        Ok(match version == text(sent, "version") {
            true => json!({ "version": version }),
            false => found(there),
        })
    }

    fn save(&self, sent: &Value) -> Result<Value, Refusal> {
        let wanted = Wanted::read(sent)?;
        let Some(typed) = text(sent, "text") else {
            return Err(refuse(
                StatusCode::BAD_REQUEST,
                "the request is missing \"text\"",
            ));
        };
        self.in_folder(&wanted, |workshop| {
            let file = wanted.file(workshop);
            let saved = Draft::save(&file, typed, text(sent, "version")).map_err(unusable)?;
            Ok(match saved {
                Saved::As(version) => json!({ "version": version }),
                Saved::Changed(there) => found(there),
            })
        })
    }

    /// Lists the exercises and hunts that were passed, either in the browser or in a terminal.
    fn passed(&self, _: &Value) -> Result<Value, Refusal> {
        let items = self
            .answers
            .in_record(|record| record.items(AttemptKind::Exercise));
        let unreadable = |error| refuse(StatusCode::SERVICE_UNAVAILABLE, format!("{error}"));
        Ok(passed_tasks(&items.map_err(unreadable)?))
    }

    fn hint(&self, sent: &Value) -> Result<Value, Refusal> {
        self.reveal(sent, PageTask::hint)
    }

    fn solution(&self, sent: &Value) -> Result<Value, Refusal> {
        self.reveal(sent, PageTask::solution)
    }

    fn levels(&self, sent: &Value) -> Result<Value, Refusal> {
        self.reveal(sent, |task, language, settings| {
            task.update_levels(sent, language, settings, SystemClock.now_ms())
        })
    }

    /// Returns a hint, the solution or the levels, and saves the changed settings.
    fn reveal(
        &self,
        sent: &Value,
        aid: impl FnOnce(PageTask, Language, &mut Settings) -> Result<Value, Declined>,
    ) -> Result<Value, Refusal> {
        let wanted = Wanted::read(sent)?;
        self.in_folder(&wanted, |workshop| {
            let language = wanted.language(workshop);
            let told = aid(wanted.task, language, &mut workshop.settings)?;
            workshop.keep().map_err(unusable)?;
            Ok(told)
        })
    }

    fn incident(&self, sent: &Value) -> Result<Value, Refusal> {
        Ok(Wanted::read(sent)?.task.incident()?)
    }
}

fn read_draft(file: &Path) -> Result<Draft, Refusal> {
    Draft::read(file).map_err(unusable)?.ok_or_else(|| {
        let gone = format!("{} was removed; open it again", file.display());
        refuse(StatusCode::NOT_FOUND, gone)
    })
}

/// Builds the response for a file that differs from the page's version. The text and version are null if the file was
/// deleted.
fn found(there: Option<Draft>) -> Value {
    let (text, version) = there.map(|draft| (draft.text, draft.version)).unzip();
    json!({ "found": { "text": text, "version": version } })
}

fn unusable(error: ExerciseError) -> Refusal {
    refuse(StatusCode::SERVICE_UNAVAILABLE, error.to_string())
}

/// Creates a POST route that runs a file-accessing handler on a blocking thread.
fn post_route<S: Clone + Send + Sync + 'static>(
    exercises: &Arc<Exercises>,
    handler: fn(&Exercises, &Value) -> Result<Value, Refusal>,
) -> MethodRouter<S> {
    let answer = move |State(exercises): State<Arc<Exercises>>,
                       headers: HeaderMap,
                       bytes: Bytes| async move {
        let told = off_thread(exercises, headers, bytes, handler).await?;
        Ok::<Response, Refusal>(reply(StatusCode::OK, &told))
    };
    post(answer).with_state(Arc::clone(exercises))
}

/// Returns the routes of the exercise API.
pub(crate) fn routes<S: Clone + Send + Sync + 'static>(exercises: &Arc<Exercises>) -> Router<S> {
    Router::new()
        .route("/api/exercise/open", post_route(exercises, Exercises::open))
        .route("/api/exercise/look", post_route(exercises, Exercises::look))
        .route("/api/exercise/save", post_route(exercises, Exercises::save))
        .route(
            "/api/exercise/solution",
            post_route(exercises, Exercises::solution),
        )
        .route(
            "/api/exercise/incident",
            post_route(exercises, Exercises::incident),
        )
        .route(
            "/api/exercise/levels",
            post_route(exercises, Exercises::levels),
        )
        .route("/api/exercise/hint", post_route(exercises, Exercises::hint))
        .route(
            "/api/exercise/passed",
            post_route(exercises, Exercises::passed),
        )
        .route(
            "/api/exercise/doing",
            post_route(exercises, Exercises::doing),
        )
        .route(
            "/api/exercise/check",
            check::post(exercises, Exercises::check),
        )
        .route("/api/exercise/run", check::post(exercises, Exercises::run))
}
