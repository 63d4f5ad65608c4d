//! Handles `POST /api/exercise/...`, which lets the learner solve exercises in the browser. The files, hints and
//! progress database are shared with the command line.

mod check;

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex};

use axum::http::StatusCode;
use axum::routing::MethodRouter;
use kvorum::base::stop::Stop;
use kvorum_lessons::exercise::{
    Draft, ExerciseError, Language, Saved, Settings, WORKSHOP, Workshop,
};
use kvorum_lessons::hunt::HUNTS;
use kvorum_page_calls::internal::{CallTime, PageCall, dispatch_call};
use kvorum_quiz::learner::ItemState;
use kvorum_quiz::{Clock as _, SystemClock};
use kvorum_stage::Declined;
use kvorum_study::exercise::PageTask;
use kvorum_study::internal::{CodeReplay, ExerciseHost, ProgramOutput, handle_exercise_call};
use serde::Serialize;
use serde_json::Value;

use self::check::SolutionRunner;
use super::answer::Answers;
use super::live::{
    HttpError, http_error, json_route, lock_ignoring_poison, string_field, unavailable_error,
    unknown_call_error,
};
use super::site::Site;

#[expect(dead_code, reason = "this type only describes a request")]
struct DraftRequest {
    exercise: String,
    language: Option<Language>,
    /// The version that the page has.
    version: Option<String>,
    /// The text that `save` writes, if the file still has that version.
    text: Option<String>,
}

#[derive(Serialize)]
#[serde(untagged)]
enum DraftReply {
    /// The file is the page's.
    Current {
        version: Option<String>,
    },
    Changed {
        found: FoundDraft,
    },
}

/// A file that differs from the page's version. Both fields are null if it was deleted.
#[derive(Serialize)]
struct FoundDraft {
    text: Option<String>,
    version: Option<String>,
}

/// One call to the exercise API. Setting `stop` cancels the learner's program.
struct ServedExercise<'a> {
    exercises: &'a Exercises,
    stop: Stop,
}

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

    fn handle_call(&self, name: &str, sent: &Value, stop: Stop) -> Result<Value, HttpError> {
        let host = &ServedExercise {
            exercises: self,
            stop,
        };
        match handle_exercise_call(host, name, sent)? {
            Some(reply) => Ok(reply),
            None => dispatch_call!(
                ExerciseFiles,
                name,
                sent,
                (host),
                super::live::malformed_error
            )
            .ok_or_else(|| unknown_call_error(name)),
        }
    }
}

impl ServedExercise<'_> {
    fn load_draft_if_changed(&self, sent: &Value) -> Result<DraftReply, HttpError> {
        let wanted = RequestedTask::from_request(sent)?;
        let file = wanted.file_path(&self.exercises.open_workspace(&wanted)?);
        let there = Draft::read(&file).map_err(unavailable_error)?;
        let version = there.as_ref().map(|draft| draft.version.clone());
        Ok(match version.as_deref() == string_field(sent, "version") {
            true => DraftReply::Current { version },
            false => describe_changed_file(there),
        })
    }

    fn save_draft(&self, sent: &Value) -> Result<DraftReply, HttpError> {
        let wanted = RequestedTask::from_request(sent)?;
        let missing = || http_error(StatusCode::BAD_REQUEST, "the request is missing \"text\"");
        let typed = string_field(sent, "text").ok_or_else(missing)?;
        self.exercises.with_folder_lock(&wanted, |workshop| {
            let file = wanted.file_path(workshop);
            let saved = Draft::save(&file, typed, string_field(sent, "version"))
                .map_err(unavailable_error)?;
            Ok(match saved {
                Saved::As(version) => DraftReply::Current {
                    version: Some(version),
                },
                Saved::Changed(there) => describe_changed_file(there),
            })
        })
    }

    fn report_progress(&self) -> Result<check::CheckProgress, HttpError> {
        Ok(self.exercises.report_progress())
    }

    fn replay_store(&self) -> Result<CodeReplay, HttpError> {
        self.exercises.replay_store(self.stop.clone())
    }
}

impl ExerciseHost for ServedExercise<'_> {
    fn now_ms(&self) -> i64 {
        SystemClock.now_ms()
    }

    fn items(&self) -> Result<BTreeMap<String, ItemState>, Declined> {
        Ok(self
            .exercises
            .answers
            .exercise_items()
            .map_err(unavailable_error)?)
    }

    fn change_settings<Reply>(
        &self,
        sent: &Value,
        change: impl FnOnce(PageTask, Language, &mut Settings) -> Result<Reply, Declined>,
    ) -> Result<Reply, Declined> {
        let wanted = RequestedTask::from_request(sent)?;
        Ok(self.exercises.with_folder_lock(&wanted, |workshop| {
            let language = wanted.language_or_default(workshop);
            let reply = change(wanted.task, language, &mut workshop.settings)?;
            workshop.save_settings().map_err(unavailable_error)?;
            Ok(reply)
        })?)
    }

    fn open(&self, sent: &Value) -> Result<Value, Declined> {
        Ok(self.exercises.open_task(sent)?)
    }

    fn check(&self, sent: &Value) -> Result<Value, Declined> {
        Ok(self.exercises.check_solution(sent, self.stop.clone())?)
    }

    fn run(&self, sent: &Value) -> Result<ProgramOutput, Declined> {
        Ok(self.exercises.run_program(sent, self.stop.clone())?)
    }

    fn replay(&self, sent: &Value) -> Result<CodeReplay, Declined> {
        Ok(self.exercises.replay_exercise(sent, self.stop.clone())?)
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

fn describe_changed_file(there: Option<Draft>) -> DraftReply {
    let (text, version) = there.map(|draft| (draft.text, draft.version)).unzip();
    DraftReply::Changed {
        found: FoundDraft { text, version },
    }
}

pub(super) fn exercise_route(
    exercises: &Arc<Exercises>,
    call: &'static PageCall,
) -> MethodRouter<Arc<Site>> {
    match call.time {
        CallTime::Code => check::post_route(exercises, call),
        _ => json_route(exercises, move |it, sent, _| {
            it.handle_call(call.name, sent, Stop::default())
        }),
    }
}
