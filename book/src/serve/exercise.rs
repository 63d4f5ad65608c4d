//! Handles `POST /api/exercise/...`, which lets the learner solve exercises in the browser. The files, hints and
//! progress database are shared with the command line.

mod check;

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex};

use axum::http::StatusCode;
use axum::routing::MethodRouter;
use kvorum::base::stop::Stop;
use kvorum_course::exercise::{
    Draft, ExerciseError, Language, Saved, Settings, WORKSHOP, Workshop,
};
use kvorum_course::hunt::HUNTS;
use kvorum_labs::Declined;
use kvorum_page_calls::{CallTime, PageCall, dispatch_call};
use kvorum_quiz::learner::ItemState;
use kvorum_quiz::{Clock as _, SystemClock};
use kvorum_study::exercise::{CheckReport, CodeRequest, OpenedTask, PageTask, TaskRequest};
use kvorum_study::{CodeReplay, ExerciseHost, ProgramOutput, handle_exercise_call};
use serde::{Deserialize, Serialize};
use serde_json::Value;

use self::check::SolutionRunner;
use super::answer::Answers;
use super::live::{
    HttpError, http_error, json_route, lock_ignoring_poison, unavailable_error, unknown_call_error,
};
use super::site::Site;

#[derive(Deserialize)]
struct DraftLookRequest {
    #[serde(flatten)]
    task: TaskRequest,
    /// The version that the page has.
    version: Option<String>,
}

/// Writes `text` if the file still has `version`.
#[derive(Deserialize)]
struct DraftSaveRequest {
    #[serde(flatten)]
    task: TaskRequest,
    version: Option<String>,
    text: String,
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
    fn from_request(request: &TaskRequest) -> Result<Self, HttpError> {
        let (task, language) = (request.find()?, request.language);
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

    fn open_task(&self, request: &TaskRequest) -> Result<OpenedTask, HttpError> {
        let wanted = RequestedTask::from_request(request)?;
        let (mut told, file) = self.with_folder_lock(&wanted, |workshop| {
            let (language, now_ms) = (wanted.language_or_default(workshop), SystemClock.now_ms());
            let told = wanted.task.open(language, &mut workshop.settings, now_ms);
            let file = wanted.ensure_solution_file(workshop);
            Ok((told, file.map_err(unavailable_error)?))
        })?;
        let draft = read_draft(&file)?;
        told.file = self.display_path(&file);
        (told.text, told.version) = (Some(draft.text), Some(draft.version));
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
    fn load_draft_if_changed(&self, request: &DraftLookRequest) -> Result<DraftReply, HttpError> {
        let wanted = RequestedTask::from_request(&request.task)?;
        let file = wanted.file_path(&self.exercises.open_workspace(&wanted)?);
        let there = Draft::read(&file).map_err(unavailable_error)?;
        let version = there.as_ref().map(|draft| draft.version.clone());
        Ok(match version == request.version {
            true => DraftReply::Current { version },
            false => describe_changed_file(there),
        })
    }

    fn save_draft(&self, request: &DraftSaveRequest) -> Result<DraftReply, HttpError> {
        let wanted = RequestedTask::from_request(&request.task)?;
        self.exercises.with_folder_lock(&wanted, |workshop| {
            let file = wanted.file_path(workshop);
            let saved = Draft::save(&file, &request.text, request.version.as_deref())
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
        request: &TaskRequest,
        change: impl FnOnce(PageTask, Language, &mut Settings) -> Result<Reply, Declined>,
    ) -> Result<Reply, Declined> {
        let wanted = RequestedTask::from_request(request)?;
        Ok(self.exercises.with_folder_lock(&wanted, |workshop| {
            let language = wanted.language_or_default(workshop);
            let passed =
                |settings: &Settings| wanted.task.exercise_levels().map(|it| it.passed(settings));
            let before = passed(&workshop.settings);
            let reply = change(wanted.task, language, &mut workshop.settings)?;
            if let PageTask::Exercise(exercise) = wanted.task
                && passed(&workshop.settings) < before
            {
                workshop
                    .reset_to_first_level(exercise, language)
                    .map_err(unavailable_error)?;
            }
            workshop.save_settings().map_err(unavailable_error)?;
            Ok(reply)
        })?)
    }

    fn open(&self, request: &TaskRequest) -> Result<OpenedTask, Declined> {
        Ok(self.exercises.open_task(request)?)
    }

    fn check(&self, request: &CodeRequest) -> Result<CheckReport, Declined> {
        Ok(self
            .exercises
            .check_solution(&request.task, self.stop.clone())?)
    }

    fn run(&self, request: &CodeRequest) -> Result<ProgramOutput, Declined> {
        Ok(self
            .exercises
            .run_program(&request.task, self.stop.clone())?)
    }

    fn replay(&self, request: &CodeRequest) -> Result<CodeReplay, Declined> {
        Ok(self
            .exercises
            .replay_exercise(&request.task, self.stop.clone())?)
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
