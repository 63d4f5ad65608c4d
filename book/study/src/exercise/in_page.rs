//! Handles the static site's `exercise/...` calls.

use std::sync::{Arc, Mutex};

use kvorum::base::stop::Stop;
use kvorum_lessons::exercise::internal::{Story, StoryPart, WHOLE_STORE, take_printed_lines};
use kvorum_lessons::exercise::lint::lint_embedded;
use kvorum_lessons::exercise::{
    DRAFT_BYTES_MAX, EmbeddedPython, Exercise, Harness, Language, Settings, check_text, exercises,
};
use kvorum_quiz::AttemptKind;
use kvorum_stage::{Declined, read};
use serde_json::{Value, json};

use super::program::program_json;
use super::python::{PYODIDE, notify_test_started};
use super::replay::{replay_json, store_parts_json, story_for_task};
use super::{PageCheck, PageTask, passed_tasks};
use crate::quiz::with_answer_log;
use crate::{malformed, unknown};

pub(crate) fn handle_page_call(name: &str, request: &Value) -> Result<Value, Declined> {
    let sent = &request["sent"];
    let now_ms = request["now_ms"].as_i64().unwrap_or_default();
    // As in the terminal, unreadable settings are replaced. They hold only the seed, hint counts and working times.
    let stored = read::<Settings>(&sent["settings"]);
    let mut settings = stored.unwrap_or_else(|_| Settings::seeded(now_ms.unsigned_abs()));
    let task = || {
        let (task, language) = PageTask::from_request(sent)?;
        Ok::<_, Declined>((task, language.unwrap_or(Language::Python)))
    };
    let told = match name {
        "setup" => return Ok(EmbeddedPython::setup()),
        "run" if sent["exercise"].is_null() => {
            return run_program(PageTask::Playground, draft_text(sent)?);
        }
        "run" => return run_program(task()?.0, draft_text(sent)?),
        "replay" if sent["exercise"] == WHOLE_STORE => return replay_store(&sent["texts"]),
        "replay" => {
            let (exercise, story) = story_for_task(task()?.0)?;
            let harness = exercise_harness(exercise)?;
            let part = StoryPart::from_text(exercise, &harness, draft_text(sent)?);
            return replay_json(story, &[part]).map_err(Declined::impossible);
        }
        "parts" => {
            return with_answer_log(request, |store, _| {
                let items = store.items(AttemptKind::Exercise);
                Ok(store_parts_json(&items.map_err(Declined::impossible)?))
            });
        }
        "lint" => return lint_exercise(task()?.0, sent),
        "check" => {
            return Ok(json!(check_solution(
                task()?.0,
                draft_text(sent)?,
                settings.seed,
                now_ms
            )?));
        }
        "passed" => {
            return with_answer_log(request, |store, _| {
                let items = store.items(AttemptKind::Exercise);
                Ok(passed_tasks(&items.map_err(Declined::impossible)?))
            });
        }
        "record" => {
            let check: PageCheck = read(&sent["check"])?;
            return with_answer_log(request, |store, _| {
                let (before, mut settings) = (&settings, settings.clone());
                let items = store.items(AttemptKind::Exercise);
                let items = items.map_err(Declined::impossible)?;
                if let Some(attempt) = check.apply_to_settings(&mut settings, &items) {
                    store.append(&attempt).map_err(Declined::impossible)?;
                }
                let told = check.check_result_json(before, &settings, now_ms);
                Ok(json!({ "told": told, "settings": settings }))
            });
        }
        "open" => task().map(|(task, language)| task.open(language, &mut settings, now_ms)),
        "hint" => {
            task().and_then(|(task, language)| task.reveal_next_hint(language, &mut settings))
        }
        "solution" => task().and_then(|(task, language)| task.solution(language, &mut settings)),
        "levels" => task()
            .and_then(|(task, language)| task.update_levels(sent, language, &mut settings, now_ms)),
        "incident" => task()?.0.incident_diagram(),
        _ => Err(unknown(format!("unknown call exercise/{name}"))),
    }?;
    Ok(json!({ "told": told, "settings": settings }))
}

fn draft_text(sent: &Value) -> Result<&str, Declined> {
    code_text(&sent["text"])
}

fn code_text(text: &Value) -> Result<&str, Declined> {
    match text.as_str() {
        Some(text) if text.len() <= DRAFT_BYTES_MAX => Ok(text),
        Some(_) => Err(Declined::new(
            Declined::TOO_LARGE,
            format!("Your code is larger than {DRAFT_BYTES_MAX} bytes. Shorten it, and try again."),
        )),
        None => Err(malformed("the request is missing \"text\"")),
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
    let harness = exercise_harness(exercise)?;
    let checked = check_text(exercise, &harness, text, seed, &mut notify_test_started);
    let checked = checked.map_err(Declined::impossible)?;
    let is_starter = text == exercise.starter(Language::Python);
    let mut check = PageCheck::for_exercise(exercise, &checked, is_starter, seed, now_ms);
    if checked.failure.is_none() {
        check.told["output"] = take_printed_lines(&harness).into();
    }
    // Remove the report's line about the saved diagram, because the browser doesn't write that file.
    let run = checked.failure.and_then(|failure| failure.run);
    if let (Some(run), Some(details)) = (run, check.told["details"].as_array_mut()) {
        details.retain(|line| !line.as_str().is_some_and(|line| line.ends_with(&run.kept)));
    }
    Ok(check)
}

fn replay_store(texts: &Value) -> Result<Value, Declined> {
    let harness = Arc::new(Mutex::new(Harness::embedded(PYODIDE)));
    let mut parts = Vec::new();
    // This worker doesn't load the path, so it can't ask for the order of the track.
    for exercise in exercises()
        .iter()
        .filter(|it| Story::for_exercise(it).is_some())
    {
        if let Some(text) = texts.get(&exercise.card.id) {
            parts.push(StoryPart::from_text(exercise, &harness, code_text(text)?));
        }
    }
    if parts.is_empty() {
        return Err(Declined::impossible(
            "This browser has no Python code for a part that you have passed. Open one of the exercises, and write it here.",
        ));
    }
    replay_json(Story::whole_store(), &parts).map_err(Declined::impossible)
}

fn run_program(task: PageTask, text: &str) -> Result<Value, Declined> {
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
    Ok(program_json(task, Language::Python, &ran, advice))
}

/// Lints an exercise with all of its mutants or, if `mutant` is a number, with the one that it selects.
fn lint_exercise(task: PageTask, sent: &Value) -> Result<Value, Declined> {
    let PageTask::Exercise(exercise) = task else {
        return Err(Declined::impossible("only an exercise can be linted"));
    };
    let count = exercise.card.mutants.len() as u64;
    let is_chosen = |index: usize| {
        let chosen = sent["mutant"].as_u64();
        chosen.is_none_or(|chosen| chosen % count == index as u64)
    };
    let report = lint_embedded(exercise, &exercise_harness(exercise)?, &is_chosen);
    let report = report.map_err(Declined::impossible)?;
    let caught: usize = report.caught.values().sum();
    Ok(json!({ "findings": report.findings, "mutants": report.mutants, "caught": caught }))
}
