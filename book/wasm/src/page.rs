//! The WebAssembly entry points. The page allocates a buffer, writes a JSON request into it, and reads the response
//! from the same buffer.
#![expect(unsafe_code, reason = "a page finds functions by their names")]

use std::cell::RefCell;

use kvorum::base::stop::Stop;
use kvorum_quiz::{Attempt, Bank, BankFile, MemoryAnswerStore};
use serde::Deserialize;
use serde_json::{Value, json};

use crate::{AskedLine, Declined, Examiner, PERFORMED, perform, read};

thread_local! {
    static BYTES: RefCell<Vec<u8>> = RefCell::default();
    static EXAMINER: RefCell<Option<Examiner>> = RefCell::default();
}

/// The question bank, which the page sends before its first answer. Loading it at run time lets the bank change without
/// a rebuild of the WebAssembly module.
#[derive(Deserialize)]
struct BankTexts {
    questions: Vec<String>,
    misconceptions: String,
    polls: String,
    asked: Vec<AskedLine>,
}

/// Resizes the shared buffer to `bytes` bytes, preserving its contents, and returns a pointer to it.
#[unsafe(no_mangle)]
extern "C" fn stage_room(bytes: usize) -> *mut u8 {
    BYTES.with_borrow_mut(|room| {
        room.resize(bytes, 0);
        room.as_mut_ptr()
    })
}

/// Handles the request in the shared buffer, replaces it with the response, and returns the response's length in bytes.
#[unsafe(no_mangle)]
extern "C" fn stage_call() -> usize {
    let asked = serde_json::from_slice(&BYTES.take()).map_err(Declined::impossible);
    let answer = asked.and_then(|asked| answer(&asked));
    let answer = answer.unwrap_or_else(|declined| json!({ "error": declined.message }));
    BYTES.set(answer.to_string().into_bytes());
    BYTES.with_borrow(Vec::len)
}

fn answer(asked: &Value) -> Result<Value, Declined> {
    let (call, sent) = (asked["call"].as_str().unwrap_or_default(), &asked["sent"]);
    if PERFORMED.contains(&call) {
        return Ok(json!({ "told": perform(call, sent, &Stop::default())? }));
    }
    if call == "bank" {
        EXAMINER.set(Some(examiner(read(sent)?)?));
        return Ok(json!({}));
    }
    let kept: Vec<Attempt> = read(&asked["kept"])?;
    let before = kept.len();
    let answers = MemoryAnswerStore(kept.into());
    let told = EXAMINER.with_borrow(|examiner| {
        let examiner = examiner
            .as_ref()
            .ok_or_else(|| Declined::impossible("send the question bank first"))?;
        examiner.examine(call, sent, &answers, read(&asked["now_ms"])?)
    })?;
    Ok(json!({ "told": told, "added": answers.0.take()[before..] }))
}

fn examiner(texts: BankTexts) -> Result<Examiner, Declined> {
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
    Ok(Examiner::new(
        bank.map_err(Declined::impossible)?,
        texts.asked,
    ))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_is_no_call_is_answered_with_an_error() {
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
