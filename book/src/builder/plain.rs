//! Adds the files that a static site needs to work without a server: the engine, the question bank, and a service
//! worker that caches the site for offline use.

use kvorum::base::hash::hash64_with;
use kvorum_quiz::Bank;
use kvorum_stage::AskedLine;
use serde_json::json;

use super::Files;
use crate::player::{engine_script, module_script};
use crate::source::theme_file;

/// The `kvorum-study` crate as gzipped WebAssembly, produced by `book/wasm/build`.
const STUDY: &[u8] = include_bytes!("../../wasm/study.wasm.gz");

/// Files that the service worker doesn't cache. `print.html` duplicates the whole book, and some hosts don't serve the
/// other two.
const NOT_KEPT: [&str; 3] = ["print.html", "404.html", ".nojekyll"];

pub(super) fn complete(files: &mut Files, asked: &[AskedLine]) {
    let (questions, misconceptions, polls) = Bank::embedded_files();
    let bank = json!({
        "questions": questions.iter().map(|file| file.text).collect::<Vec<_>>(),
        "misconceptions": misconceptions.text,
        "polls": polls.text,
        "asked": asked,
        "prompts": kvorum_quiz::Prompt::embedded_file().text,
        "exercises": crate::exercise_outlines(),
    });
    files.insert(
        "bank.js".into(),
        format!("kvorum.files.bank = {bank};\n").into(),
    );
    files.insert("engine.js".into(), engine_script().into());
    files.insert("study.js".into(), module_script("study", STUDY).into());
    files.insert(
        "plain.js".into(),
        "document.body.id = \"kvorum-plain\";\n".into(),
    );
    for name in ["manifest.json", "icon.svg"] {
        files.insert(name.into(), theme_file(&format!("site/{name}")).into());
    }
    let version = files.values().fold(0, |hash, file| hash64_with(hash, file));
    let kept: Vec<_> = files
        .keys()
        .filter(|name| !NOT_KEPT.contains(&name.as_str()))
        // Pyodide is cached when the first exercise is opened.
        .filter(|name| !name.starts_with(super::pyodide::FOLDER))
        .collect();
    let site = json!({ "version": format!("{version:016x}"), "files": kept });
    let worker = format!("self.site = {site};\n{}", theme_file("site/offline.js"));
    files.insert("offline.js".into(), worker.into());
}
