//! The entry points of the WebAssembly module that lessons load.
#![expect(unsafe_code, reason = "a page finds functions by their names")]

use std::cell::RefCell;

use kvorum::base::stop::Stop;
use kvorum_quiz::{Attempt, Bank, BankFile, MemoryAnswerStore};
use serde::Deserialize;
use serde_json::{Value, json};

use crate::{AskedLine, Declined, Examiner, PERFORMED, buffer, perform, read};

thread_local! {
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

#[unsafe(no_mangle)]
extern "C" fn stage_room(bytes: usize) -> *mut u8 {
    buffer::resize(bytes)
}

#[unsafe(no_mangle)]
extern "C" fn stage_call() -> usize {
    buffer::respond(answer)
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
    use crate::buffer::BYTES;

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
