//! The entry points of the WebAssembly module that lessons load.
#![expect(unsafe_code, reason = "JavaScript needs unmangled export names")]

use std::cell::RefCell;
use std::collections::BTreeSet;

use kvorum::base::stop::Stop;
use kvorum_page_calls::dispatch_call;
use kvorum_quiz::{
    Attempt, BankExcerpt, MemoryAnswerStore, lesson_read_attempt, lessons_finished_in,
};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use crate::{AskedLine, Declined, Examiner, buffer, handle_lab_call, malformed_error, read};

thread_local! {
    static EXAMINER: RefCell<Option<Examiner>> = RefCell::default();
}

/// The quiz questions and lab predictions on one book page. The page sends them in a `bank` call before it submits any
/// answer, so they can change without a rebuild of the WebAssembly module.
#[derive(Deserialize)]
struct PageQuestions {
    bank: BankExcerpt,
    asked: Vec<AskedLine>,
}

#[derive(Deserialize)]
struct LessonMarkRequest {
    lesson: u8,
}

#[derive(Serialize)]
struct MarkedLessons {
    finished: BTreeSet<u8>,
}

#[unsafe(no_mangle)]
extern "C" fn stage_room(bytes: usize) -> *mut u8 {
    buffer::resize(bytes)
}

#[unsafe(no_mangle)]
extern "C" fn stage_call() -> usize {
    buffer::respond(handle_request)
}

fn handle_request(asked: &Value) -> Result<Value, Declined> {
    let (call, sent) = (asked["call"].as_str().unwrap_or_default(), &asked["sent"]);
    if let Some(told) = handle_lab_call(call, sent, &Stop::default())? {
        return Ok(json!({ "told": told }));
    }
    if call == "bank" {
        let PageQuestions { bank, asked } = read(sent)?;
        let bank = bank.to_bank().map_err(Declined::impossible)?;
        EXAMINER.set(Some(Examiner::new(bank, asked)));
        return Ok(json!({}));
    }
    let mut kept: Vec<Attempt> = read(&asked["kept"])?;
    let (before, now_ms) = (kept.len(), read(&asked["now_ms"])?);
    if let Some(told) = dispatch_call!(
        LessonMarks,
        call,
        sent,
        (&mut kept, now_ms),
        malformed_error
    ) {
        return Ok(json!({ "told": told, "added": kept[before..] }));
    }
    let answers = MemoryAnswerStore(kept.into());
    let told = EXAMINER.with_borrow(|examiner| {
        let examiner = examiner
            .as_ref()
            .ok_or_else(|| Declined::impossible("send the question bank first"))?;
        examiner.handle_call(call, sent, &answers, now_ms)
    })?;
    Ok(json!({ "told": told, "added": answers.0.take()[before..] }))
}

fn mark_lesson(
    kept: &mut Vec<Attempt>,
    now_ms: i64,
    request: &LessonMarkRequest,
) -> Result<MarkedLessons, Declined> {
    let mut lessons = list_lessons(kept, now_ms)?;
    if lessons.finished.insert(request.lesson) {
        kept.push(lesson_read_attempt(request.lesson, now_ms));
    }
    Ok(lessons)
}

fn list_lessons(kept: &[Attempt], _now_ms: i64) -> Result<MarkedLessons, Declined> {
    let finished = lessons_finished_in(kept);
    Ok(MarkedLessons { finished })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::buffer::BYTES;

    #[test]
    fn an_invalid_call_returns_an_error() {
        let early = r#"{"call": "vote", "kept": []}"#;
        for asked in [
            "",
            "[",
            "{}",
            r#"{"call": "ring"}"#,
            r#"{"call": "bank"}"#,
            early,
        ] {
            BYTES.set(asked.into());
            stage_room(stage_call());
            let told: Value = serde_json::from_slice(&BYTES.take()).unwrap();
            assert!(told["error"].is_string(), "{asked}: {told}");
        }
    }
}
