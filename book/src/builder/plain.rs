//! Adds the files that a static site needs to work without a server: the engine, the question bank, and a service
//! worker that caches the site for offline use.

use std::collections::BTreeSet;

use kvorum::base::hash::{hash64, hash64_with};
use kvorum_labs::AskedLine;
use kvorum_labs::html::escape;
use kvorum_quiz::{Bank, BankExcerpt};
use kvorum_study::{encode_data_files, encode_plan_data_files};
use serde_json::json;

use super::{Files, assets, data_script};
use crate::BookError;
use crate::player::{ENGINE, engine_wasm_script, wrap_wasm_in_script};
use crate::preprocess::STATIC_MARKER;
use crate::source::theme_file;

/// The `kvorum-study` crate as gzipped WebAssembly, produced by `book/wasm/build`.
const STUDY: &[u8] = include_bytes!("../../wasm/study.wasm.gz");
/// The same crate without the simulator and the interviewer.
const PLAN: &[u8] = include_bytes!("../../wasm/plan.wasm.gz");

/// The settings for `npx serve`, which otherwise redirects `page.html?query` to `page` and drops the query.
pub(super) const HOST_SETTINGS: &str = "serve.json";

/// Files that the service worker doesn't cache. `print.html` duplicates the whole book, the scripts are only for a site
/// that is opened from a folder, and some hosts don't serve the others.
const NOT_KEPT: [&str; 6] = [
    "print.html",
    "engine.js",
    "study.js",
    "404.html",
    ".nojekyll",
    HOST_SETTINGS,
];

pub(super) fn add_static_site_files(
    files: &mut Files,
    asked: &[AskedLine],
) -> Result<(), BookError> {
    let (questions, misconceptions, polls) = Bank::embedded_files();
    let syllabus = kvorum_course::syllabus();
    let bank = json!({
        "questions": questions.iter().map(|file| file.text).collect::<Vec<_>>(),
        "misconceptions": misconceptions.text,
        "polls": polls.text,
        "exercises": crate::exercise_outlines(),
        "syllabus": syllabus,
    });
    files.extend([
        data_script("bank", bank),
        data_script("data", encode_data_files()),
        data_script("outlines", encode_plan_data_files()),
    ]);
    // A site that is opened from a folder can't fetch files, so it loads these scripts instead.
    files.insert("engine.js".into(), engine_wasm_script().into());
    files.insert(
        "study.js".into(),
        wrap_wasm_in_script("study", STUDY).into(),
    );
    let modules = [("engine", ENGINE), ("plan", PLAN), ("study", STUDY)].map(|(name, bytes)| {
        // The name doesn't end in `.gz`, because some hosts would then tell the browser to decompress the file.
        let file = format!("{name}-{:08x}.bin", hash64(bytes) >> 32);
        files.insert(file.clone(), bytes.into());
        format!("data-{name}=\"{file}\"")
    });
    let modules = modules.join(" ");
    for (name, source) in [
        ("manifest.json", "site/manifest.json"),
        (HOST_SETTINGS, "site/serve.json"),
        ("icon.svg", "favicon.svg"),
    ] {
        files.insert(name.into(), theme_file(source).into());
    }
    let seed = hash64(json!(asked).to_string().as_bytes());
    let version = files
        .values()
        .fold(seed, |hash, file| hash64_with(hash, file));
    let version = format!("{version:016x}");
    files.insert("build.txt".into(), version.clone().into());
    let bank = BankExcerpt::embedded().map_err(|error| BookError::Render(error.to_string()))?;
    for (_, page) in assets::html_pages(files) {
        let html = String::from_utf8_lossy(page);
        let data = format!(
            "<script type=\"application/json\" id=\"kvorum-plain\" data-build=\"{version}\" \
             {modules}>{}</script>",
            page_grading_data(&html, &bank, asked)
        );
        *page = html
            .replacen(STATIC_MARKER, &data, 1)
            .replace(STATIC_MARKER, "")
            .into();
    }
    let kept: Vec<_> = files
        .keys()
        .filter(|name| !NOT_KEPT.contains(&name.as_str()))
        // Pyodide is cached when the first exercise is opened.
        .filter(|name| !name.starts_with(super::pyodide::FOLDER))
        .collect();
    let python = json!({
        "version": super::pyodide::PyodidePackage::version(),
        "files": super::pyodide::runtime_files(files),
    });
    let site = json!({ "version": version, "files": kept, "python": python });
    let worker = format!(
        "self.site = {site};\n{}",
        include_str!("../../modules/core/static/offline.js")
    );
    files.insert("offline.js".into(), worker.into());
    Ok(())
}

/// Returns what the engine needs to grade the questions, polls and predictions in `html`, as JSON for a script element.
fn page_grading_data(html: &str, bank: &BankExcerpt, asked: &[AskedLine]) -> String {
    let values = |attribute| {
        let rests = html.split(attribute).skip(1);
        rests.filter_map(|rest: &str| rest.split('"').next())
    };
    let labs: BTreeSet<&str> = values(" data-path=\"").collect();
    let is_on_page = |line: &&AskedLine| labs.contains(escape(&line.lab).as_str());
    let asked: Vec<&AskedLine> = asked.iter().filter(is_on_page).collect();
    let guesses = asked.iter().flat_map(|line| &line.wrong);
    let misconceptions = guesses.filter_map(|guess| guess.misconception.as_deref());
    let ids = values(" data-id=\"").chain(misconceptions).collect();
    let lessons = values(" data-lesson=\"").filter_map(|lesson| lesson.parse().ok());
    let data = json!({ "bank": bank.select(&ids, &lessons.collect()), "asked": asked });
    data.to_string().replace('<', "\\u003c")
}
