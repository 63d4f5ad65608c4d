//! Records the calls behind a new learner's first pictures, so that the static site shows them before it has downloaded
//! any WebAssembly. `book/modules/core/static/recorded.js` looks each request up, and sends one that isn't here to its module.

use kvorum::base::stop::Stop;
use kvorum_labs::handle_stateless_call;
use kvorum_quiz::MemoryStudyStore;
use kvorum_quiz::design_challenges::challenge_outlines;
use kvorum_study::handle_board_call;
use kvorum_study::quiz::StudyCoach;
use serde_json::{Value, json};

use super::Files;
use crate::BookError;

/// Makes a page's calls on an empty progress log, and keeps each request with its reply.
struct Recorder {
    coach: StudyCoach,
    calls: Vec<Value>,
}

impl Recorder {
    fn call(&mut self, call: &str, request: &Value) -> Result<Value, BookError> {
        let reply = match call.split_once('/') {
            Some(("study", name)) => {
                let reply = self
                    .coach
                    .call(name, request, &MemoryStudyStore::default(), 0);
                reply.map_err(|it| it.message)
            }
            Some((_, name)) => handle_board_call(name, request).map_err(|it| it.message),
            None => handle_stateless_call(call, request, &Stop::default()).map_err(|it| it.message),
        };
        let reply = reply
            .map_err(|why| BookError::Render(format!("could not record the call {call}: {why}")))?;
        self.calls
            .push(json!({ "call": call, "request": request, "reply": reply }));
        Ok(reply)
    }

    fn draw_at_rest(&mut self, text: &Value, store: &Value) -> Result<(), BookError> {
        let request = json!({ "text": text, "store": store });
        let described = self.call("board/describe-store", &request)?;
        let request =
            json!({ "script": described["script"], "edited": true, "still": false, "open": true });
        self.call("run", &request).map(drop)
    }

    /// Writes the calls so far as a script, because a site that is opened from a folder can't fetch a file.
    fn save_as(&mut self, name: &str, files: &mut Files) {
        let calls = Value::Array(std::mem::take(&mut self.calls));
        let script = format!("kvorum.files[\"recorded/{name}\"] = {calls};\n");
        files.insert(format!("recorded/{name}.js"), script.into());
    }
}

/// Adds the recordings of the first challenge's failure, and of the store that the home page shows before any pass.
pub(super) fn add_recordings(files: &mut Files) -> Result<(), BookError> {
    let bank_error = |error: kvorum_quiz::BankError| BookError::Bank(error.to_string());
    let mut recorder = Recorder {
        coach: StudyCoach::new(
            kvorum_course::course_bank().map_err(bank_error)?,
            Vec::new(),
        ),
        calls: Vec::new(),
    };

    let id = &challenge_outlines()[0].id;
    let opened = recorder.call(
        "study/challenge-open",
        &json!({ "id": id, "review": false }),
    )?;
    let (text, store) = (&opened["start"], &opened["store"]);
    recorder.call("board/edit", &json!({ "text": text }))?;
    recorder.draw_at_rest(text, store)?;
    let check =
        json!({ "id": id, "round": 0, "text": text, "is_preview": true, "provisional": true });
    let verdict = recorder.call("study/challenge-check", &check)?;
    let run = &verdict["goals"][0]["story"];
    let request = json!({
        "script": run["script"], "key": run["key"], "lens": run["lens"], "steps": run["steps"], "has_letters": true,
    });
    recorder.call("scenes", &request)?;
    recorder.save_as("first-challenge", files);

    // Until the first pass, all three stores are the same.
    let list = recorder.call("study/challenge-list", &json!({}))?;
    recorder.draw_at_rest(&list["stores"][0]["course"], store)?;
    recorder.save_as("first-store", files);
    Ok(())
}
