//! Handles `POST /api/exercise/...`, which lets the learner solve exercises in the browser. The files, hints and
//! progress database are shared with the command line.
//!
//! | Call | Request | Response |
//! |---|---|---|
//! | `open` | `exercise`, and optionally `language` | the task and the learner's file, which is created if missing |
//! | `look` | `exercise`, `language`, `version` | the `version`, or the current file in `found` if it has changed |
//! | `save` | as for `look`, plus `text` | as for `look`; the file is written only if `version` still matches |
//! | `hint` | `exercise`, `language` | the next hint and all earlier ones |
//! | `check` | `exercise`, `language` | the tests that passed, or the first failure; see `check.rs` |
//! | `doing` | empty | the progress of the running check |
//! | `passed` | empty | the numbers of the exercises that were passed |
//! | `run` | `exercise`, `language` | the output of the playground program |
//!
//! `"exercise": "playground"` selects a scratch file that doesn't belong to any exercise.

mod check;

use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, PoisonError};

use axum::Router;
use axum::body::Bytes;
use axum::extract::State;
use axum::http::{HeaderMap, StatusCode};
use axum::response::Response;
use axum::routing::{MethodRouter, post};
use kvorum_lessons::exercise::{Draft, Exercise, ExerciseError, Language, Saved, Workshop, find};
use kvorum_quiz::{Clock as _, SystemClock};
use pulldown_cmark::{Parser, html};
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

/// The exercise and language that a request names.
#[derive(Clone, Copy, Debug)]
struct Wanted {
    /// The exercise, or `None` for the playground.
    exercise: Option<&'static Exercise>,
    /// The language, or `None` for the one that the learner last used.
    language: Option<Language>,
}

/// The exercise name that selects the playground.
const PLAYGROUND: &str = "playground";

impl Wanted {
    fn read(sent: &Value) -> Result<Self, Refusal> {
        let missing = |what: &str, name: &str| {
            refuse(StatusCode::NOT_FOUND, format!("unknown {what} '{name}'"))
        };
        let exercise = match text(sent, "exercise") {
            None => {
                let wanted = "send {\"exercise\": \"2.1\", \"language\": \"python\"}";
                return Err(refuse(StatusCode::BAD_REQUEST, wanted));
            }
            Some(PLAYGROUND) => None,
            Some(name) => Some(find(name).ok_or_else(|| missing("exercise", name))?),
        };
        let language = text(sent, "language").map(|name| {
            let mut all = Language::ALL.into_iter();
            let found = all.find(|language| language.name() == name);
            found.ok_or_else(|| missing("language", name))
        });
        Ok(Self {
            exercise,
            language: language.transpose()?,
        })
    }

    /// Returns the exercise, or a 404 error if the request names the playground.
    fn exercise(&self) -> Result<&'static Exercise, Refusal> {
        let none = "the playground has no checks and no hints";
        self.exercise
            .ok_or_else(|| refuse(StatusCode::NOT_FOUND, none))
    }

    fn language(&self, workshop: &Workshop) -> Language {
        let usual = || match self.exercise {
            Some(exercise) => workshop.language(exercise),
            None => workshop.settings.language,
        };
        self.language.unwrap_or_else(usual)
    }

    /// Returns the path of the learner's source file.
    fn file(&self, workshop: &Workshop) -> PathBuf {
        let language = self.language(workshop);
        match self.exercise {
            Some(exercise) => workshop.file(exercise, language),
            None => workshop.playground(language),
        }
    }

    /// Returns the path of the learner's source file, creating it from the starter if it is missing.
    fn begun(&self, workshop: &mut Workshop) -> Result<PathBuf, ExerciseError> {
        let language = self.language(workshop);
        let Some(exercise) = self.exercise else {
            return workshop.start_playground(language);
        };
        let id = exercise.card.id.clone();
        let work = workshop.settings.work.entry(id).or_default();
        work.go_on(SystemClock.now_ms());
        workshop.start(exercise, language).map(|(file, _)| file)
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

    fn workshop(&self) -> Result<Workshop, Refusal> {
        Workshop::around(&self.from, SystemClock.now_ms().unsigned_abs()).map_err(unusable)
    }

    /// Runs `handler` while holding the lock on the exercise folder.
    fn in_folder<T>(
        &self,
        handler: impl FnOnce(&mut Workshop) -> Result<T, Refusal>,
    ) -> Result<T, Refusal> {
        let _held = self.folder.lock().unwrap_or_else(PoisonError::into_inner);
        handler(&mut self.workshop()?)
    }

    fn open(&self, sent: &Value) -> Result<Value, Refusal> {
        let wanted = Wanted::read(sent)?;
        let (language, file) = self.in_folder(|workshop| {
            let file = wanted.begun(workshop).map_err(unusable)?;
            Ok((wanted.language(workshop), file))
        })?;
        let draft = Draft::read(&file).map_err(unusable)?.ok_or_else(|| {
            let gone = format!("{} was removed; open it again", file.display());
            refuse(StatusCode::NOT_FOUND, gone)
        })?;
        let task = wanted.exercise.map(|exercise| {
            let mut task = String::new();
            html::push_html(&mut task, Parser::new(&exercise.task(language)));
            task
        });
        let card = wanted.exercise.map(|exercise| &exercise.card);
        Ok(json!({
            "exercise": card.map_or(PLAYGROUND, |card| &card.number),
            "title": card.map(|card| &card.title),
            "task": task,
            "language": language.name(),
            "file": self.shown(&file),
            "text": draft.text,
            "version": draft.version,
        }))
    }

    /// Formats a path relative to the directory in which the server was started, if possible.
    fn shown(&self, file: &Path) -> String {
        let short = file.strip_prefix(&self.from).unwrap_or(file);
        short.display().to_string()
    }

    fn look(&self, sent: &Value) -> Result<Value, Refusal> {
        let file = Wanted::read(sent)?.file(&self.workshop()?);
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
        self.in_folder(|workshop| {
            let file = wanted.file(workshop);
            let saved = Draft::save(&file, typed, text(sent, "version")).map_err(unusable)?;
            Ok(match saved {
                Saved::As(version) => json!({ "version": version }),
                Saved::Changed(there) => found(there),
            })
        })
    }

    /// Lists the exercises that were passed, either in the browser or in a terminal.
    fn passed(&self, _: &Value) -> Result<Value, Refusal> {
        let passed = self.answers.passed_exercises()?;
        let numbers = passed.iter().filter_map(|id| Some(&find(id)?.card.number));
        Ok(json!({ "passed": numbers.collect::<Vec<_>>() }))
    }

    fn hint(&self, sent: &Value) -> Result<Value, Refusal> {
        let wanted = Wanted::read(sent)?;
        let exercise = wanted.exercise()?;
        self.in_folder(|workshop| {
            let language = wanted.language(workshop);
            let hints = workshop.hint(exercise).map_err(unusable)?;
            let told: Vec<String> = hints.iter().map(|hint| language.told(hint)).collect();
            let left = exercise.card.hints.len() - hints.len();
            Ok(json!({ "hints": told, "left": left }))
        })
    }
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
