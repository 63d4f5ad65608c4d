//! Runs calls in the static site, where the page sends the answer log with each request and saves the added lines.

use std::cell::RefCell;

use kvorum_labs::{Declined, read};
use kvorum_quiz::exercise::ExerciseOutline;
use kvorum_quiz::syllabus::Syllabus;
use kvorum_quiz::{Bank, BankFile, MemoryStudyStore, StudyStore};
use serde::Deserialize;
use serde_json::{Value, json};

use super::{StudyCoach, with_request_time_zone};
use crate::malformed;

thread_local! {
    static COACH: RefCell<Option<StudyCoach>> = RefCell::default();
}

/// The contents of `bank.js`, which the page sends before its first call. Loading them at run time lets the course
/// change without a rebuild of the WebAssembly module.
#[derive(Deserialize)]
struct CourseTexts {
    questions: Vec<String>,
    misconceptions: String,
    polls: String,
    exercises: Vec<ExerciseOutline>,
    #[serde(default)]
    syllabus: Syllabus,
}

pub(crate) fn handle_page_call(name: &str, request: &Value) -> Result<Value, Declined> {
    if name == "bank" {
        COACH.set(Some(load_coach(read(&request["sent"])?)?));
        return Ok(json!({}));
    }
    COACH.with_borrow(|coach| {
        let coach = coach
            .as_ref()
            .ok_or_else(|| Declined::impossible("send the question bank first"))?;
        with_answer_log(request, |store, now_ms| {
            coach.call(name, &request["sent"], store, now_ms)
        })
    })
}

/// Runs `work` on the answer log of `request`, at the page's time and in its time zone. The response has the result as
/// `told`, and the lines to append to the log as `added`.
pub(crate) fn with_answer_log(
    request: &Value,
    work: impl FnOnce(&dyn StudyStore, i64) -> Result<Value, Declined>,
) -> Result<Value, Declined> {
    let (Some(log), Some(now_ms)) = (request["log"].as_str(), request["now_ms"].as_i64()) else {
        return Err(malformed(
            "send the answer log as `log`, and the time as `now_ms`",
        ));
    };
    let store = MemoryStudyStore::from_log(log);
    let told = with_request_time_zone(request, || work(&store, now_ms))?;
    Ok(json!({ "told": told, "added": store.take_added() }))
}

fn load_coach(texts: CourseTexts) -> Result<StudyCoach, Declined> {
    let file = |text| BankFile {
        name: "bank.js",
        text,
    };
    let questions: Vec<_> = texts.questions.iter().map(|text| file(text)).collect();
    let bank = Bank::load(
        &questions,
        &file(&texts.misconceptions),
        &file(&texts.polls),
    );
    Ok(StudyCoach::new(
        texts
            .syllabus
            .attach_to(bank.map_err(Declined::impossible)?),
        texts.exercises,
    ))
}
