//! Handles the static site's `exercise/...` calls.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};

use kvorum::base::stop::Stop;
use kvorum_course::exercise::lint::lint_embedded;
use kvorum_course::exercise::{
    DRAFT_BYTES_MAX, EmbeddedPython, Exercise, Harness, Language, Settings, check_text, exercises,
};
use kvorum_course::exercise::{
    HarnessSetup, ReplayChecks, Story, StoryPart, WHOLE_STORE, take_printed_lines,
};
use kvorum_labs::{Declined, read};
use kvorum_page_calls::{CallEnvelope, CallGroup, dispatch_call};
use kvorum_quiz::learner::ItemState;
use kvorum_quiz::{AttemptKind, StudyStore};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::host::{ExerciseHost, handle_exercise_call};
use super::program::{ProgramOutput, describe_program};
use super::python::{PYODIDE, notify_test_started};
use super::replay::{CodeReplay, record_replay, story_for_task};
use super::{CheckReport, CodeRequest, OpenedTask, PageCheck, PageTask, TaskRequest};
use crate::quiz::with_answer_log;
use crate::{malformed, unknown};

#[derive(Deserialize)]
struct RecordCheckRequest {
    /// The module's response to `exercise/check`.
    check: PageCheck,
}

#[derive(Deserialize)]
struct ExerciseLintRequest {
    #[serde(flatten)]
    task: TaskRequest,
    /// A number that selects one mutant. Without it, all of them run.
    mutant: Option<u64>,
}

#[derive(Serialize)]
struct RecordedCheck {
    told: CheckReport,
    settings: Settings,
}

/// What `kvorum exercise lint` finds with Pyodide.
#[derive(Serialize)]
struct ExerciseLint {
    findings: Vec<String>,
    mutants: usize,
    caught: usize,
}

/// What the page sent with one call.
struct PageExercise<'a> {
    now_ms: i64,
    settings: RefCell<Settings>,
    log: Option<&'a dyn StudyStore>,
    /// The check that has run, which the page records with another call.
    check: RefCell<Option<PageCheck>>,
}

pub(crate) fn handle_page_call(name: &str, request: &Value) -> Result<Value, Declined> {
    let not_found = || unknown(format!("unknown call exercise/{name}"));
    let call = CallGroup::Exercises
        .find(name)
        .or(CallGroup::ExerciseWorker.find(name));
    let envelope = call.ok_or_else(not_found)?.envelope;
    let (sent, now_ms) = (
        &request["sent"],
        request["now_ms"].as_i64().unwrap_or_default(),
    );
    let answer = |log: Option<&dyn StudyStore>| {
        // As in the terminal, unreadable settings are replaced. They hold only the seed, hint counts and working times.
        let settings =
            read(&sent["settings"]).unwrap_or_else(|_| Settings::seeded(now_ms.unsigned_abs()));
        let page = &PageExercise {
            now_ms,
            settings: settings.into(),
            log,
            check: RefCell::default(),
        };
        let told = match handle_exercise_call(page, name, sent)? {
            Some(told) => told,
            None => dispatch_call!(ExerciseWorker, name, sent, (page), malformed)
                .ok_or_else(not_found)?,
        };
        Ok(match envelope {
            CallEnvelope::Settings => json!({ "told": told, "settings": page.settings }),
            CallEnvelope::Check => json!(page.check),
            _ => told,
        })
    };
    match envelope {
        CallEnvelope::Log => with_answer_log(request, |store, _| answer(Some(store))),
        _ => answer(None),
    }
}

impl ExerciseHost for PageExercise<'_> {
    fn now_ms(&self) -> i64 {
        self.now_ms
    }

    fn items(&self) -> Result<BTreeMap<String, ItemState>, Declined> {
        self.log()?
            .items(AttemptKind::Exercise)
            .map_err(Declined::impossible)
    }

    fn change_settings<Reply>(
        &self,
        request: &TaskRequest,
        change: impl FnOnce(PageTask, Language, &mut Settings) -> Result<Reply, Declined>,
    ) -> Result<Reply, Declined> {
        change(
            request.find()?,
            request.language.unwrap_or(Language::Python),
            &mut self.settings.borrow_mut(),
        )
    }

    fn open(&self, request: &TaskRequest) -> Result<OpenedTask, Declined> {
        self.change_settings(request, |task, language, settings| {
            Ok(task.open(language, settings, self.now_ms))
        })
    }

    fn check(&self, request: &CodeRequest) -> Result<CheckReport, Declined> {
        let (task, seed) = (request.task.find()?, self.settings.borrow().seed);
        let check = check_solution(task, draft_text(request)?, seed, self.now_ms)?;
        Ok(self.check.borrow_mut().insert(check).told.clone())
    }

    fn run(&self, request: &CodeRequest) -> Result<ProgramOutput, Declined> {
        run_program(request.task.find()?, draft_text(request)?)
    }

    fn replay(&self, request: &CodeRequest) -> Result<CodeReplay, Declined> {
        let checks = ReplayChecks {
            seed: self.settings.borrow().seed,
            on_progress: &mut notify_test_started,
        };
        if request.task.exercise == WHOLE_STORE {
            return replay_store(&request.texts, checks);
        }
        let (exercise, story) = story_for_task(request.task.find()?)?;
        let harness = exercise_harness(exercise)?;
        let part = StoryPart::from_text(exercise, &harness, draft_text(request)?);
        record_replay(story, &[part], checks).map_err(Declined::impossible)
    }
}

impl PageExercise<'_> {
    fn log(&self) -> Result<&dyn StudyStore, Declined> {
        self.log
            .ok_or_else(|| Declined::new(Declined::BROKEN, "this call has no answer log"))
    }

    fn record(
        &self,
        RecordCheckRequest { check }: &RecordCheckRequest,
    ) -> Result<RecordedCheck, Declined> {
        let before = self.settings.borrow();
        let mut settings = before.clone();
        if let Some(attempt) = check.apply_to_settings(&mut settings, &self.items()?) {
            self.log()?.append(&attempt).map_err(Declined::impossible)?;
        }
        let told = check.recorded_report(&before, &settings, self.now_ms);
        Ok(RecordedCheck { told, settings })
    }

    fn describe_harness(&self) -> Result<HarnessSetup, Declined> {
        Ok(EmbeddedPython::setup())
    }

    fn lint(&self, request: &ExerciseLintRequest) -> Result<ExerciseLint, Declined> {
        lint_exercise(request.task.find()?, request.mutant)
    }
}

fn draft_text(request: &CodeRequest) -> Result<&str, Declined> {
    let text = request.text.as_deref();
    check_code_size(text.ok_or_else(|| malformed("the request is missing \"text\""))?)
}

fn check_code_size(text: &str) -> Result<&str, Declined> {
    match text.len() <= DRAFT_BYTES_MAX {
        true => Ok(text),
        false => Err(Declined::new(
            Declined::TOO_LARGE,
            format!("Your code is larger than {DRAFT_BYTES_MAX} bytes. Shorten it, and try again."),
        )),
    }
}

fn exercise_harness(exercise: &Exercise) -> Result<Arc<Mutex<Harness>>, Declined> {
    match exercise.needs_threads() {
        true => Err(Declined::impossible(
            "This exercise uses real threads, so it needs kvorum learn.",
        )),
        false => Ok(Arc::new(Mutex::new(Harness::embedded(PYODIDE)))),
    }
}

fn check_solution(
    task: PageTask,
    text: &str,
    seed: u64,
    now_ms: i64,
) -> Result<PageCheck, Declined> {
    let exercise = match task {
        PageTask::Exercise(exercise) => exercise,
        PageTask::Hunt(hunt) => {
            return Ok(PageCheck::for_hunt(hunt, text, &Stop::default(), now_ms));
        }
        PageTask::Playground => return Err(PageTask::not_graded_error()),
    };
    // Only the last level needs threads, and the check stops there.
    let harness = match task.exercise_levels() {
        Some(_) => Arc::new(Mutex::new(Harness::embedded(PYODIDE))),
        None => exercise_harness(exercise)?,
    };
    let checked = check_text(exercise, &harness, text, seed, &mut notify_test_started);
    let checked = checked.map_err(Declined::impossible)?;
    let is_starter = text == exercise.starter(Language::Python);
    let printed = take_printed_lines(&harness);
    let mut check = PageCheck::for_exercise(exercise, &checked, printed, is_starter, seed, now_ms);
    // Remove the report's line about the saved diagram, because the browser doesn't write that file.
    let run = checked.failure.and_then(|failure| failure.run);
    if let (Some(run), Some(details)) = (run, &mut check.told.details) {
        details.retain(|line| !line.ends_with(&run.kept));
    }
    Ok(check)
}

fn replay_store(
    texts: &BTreeMap<String, String>,
    checks: ReplayChecks<'_>,
) -> Result<CodeReplay, Declined> {
    let harness = Arc::new(Mutex::new(Harness::embedded(PYODIDE)));
    let mut parts = Vec::new();
    // This worker doesn't load the path, so it can't ask for the order of the track.
    for exercise in exercises()
        .iter()
        .filter(|it| Story::for_exercise(it).is_some())
    {
        if let Some(text) = texts.get(&exercise.card.id) {
            parts.push(StoryPart::from_text(
                exercise,
                &harness,
                check_code_size(text)?,
            ));
        }
    }
    if parts.is_empty() {
        return Err(Declined::impossible(
            "This browser has no Python code for a part that you have passed. Open one of the exercises, and write it here.",
        ));
    }
    record_replay(Story::whole_store(), &parts, checks).map_err(Declined::impossible)
}

fn run_program(task: PageTask, text: &str) -> Result<ProgramOutput, Declined> {
    let name = match task {
        PageTask::Exercise(exercise) => exercise.card.file(Language::Python),
        PageTask::Playground => "playground.py",
        PageTask::Hunt(_) => return Err(unknown("a bug hunt can only be checked")),
    };
    let ran = PYODIDE.run(name, text).map_err(Declined::impossible)?;
    let advice = ran.advice(Language::Python).map(|_| {
        "The `kvorum` package isn't available in the browser. To use it, install it with pip and run `kvorum learn`. \
         To experiment with a cluster here, use the cluster player."
    });
    let advice = advice.map(str::to_owned);
    Ok(describe_program(task, Language::Python, ran, advice))
}

/// Lints an exercise with all of its mutants or, if there is a `mutant`, with the one that it selects.
fn lint_exercise(task: PageTask, mutant: Option<u64>) -> Result<ExerciseLint, Declined> {
    let PageTask::Exercise(exercise) = task else {
        return Err(Declined::impossible("only an exercise can be linted"));
    };
    let count = exercise.card.mutants.len() as u64;
    let is_chosen = |index: usize| mutant.is_none_or(|chosen| chosen % count == index as u64);
    let report = lint_embedded(exercise, &exercise_harness(exercise)?, &is_chosen);
    let report = report.map_err(Declined::impossible)?;
    let caught: usize = report.caught.values().sum();
    Ok(ExerciseLint {
        findings: report.findings,
        mutants: report.mutants,
        caught,
    })
}
