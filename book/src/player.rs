//! Generates the simulation player as a single HTML file with the engine embedded.

pub(crate) mod design;
mod exercise;
mod project;

use base64::prelude::{BASE64_STANDARD, Engine as _};
use kvorum_course::exercise::{ScriptEvents, ScriptOutcome};
use kvorum_labs::html::escape;
use kvorum_labs::{PAGE_SCRIPT_BYTES_MAX, recorded};
use kvorum_project::check::Failure;
use serde_json::{Value, json};

use crate::BookError;
use crate::source::{embedded_file, embedded_text};

/// The engine as gzipped WebAssembly, produced by `book/wasm/build`.
pub(crate) const ENGINE: &[u8] = include_bytes!("../wasm/engine.wasm.gz");

pub(crate) fn engine_wasm_script() -> String {
    wrap_wasm_in_script("engine", ENGINE)
}

/// Wraps a WebAssembly module in a JavaScript file, because a page opened from disk can load scripts but can't read
/// other local files.
pub(crate) fn wrap_wasm_in_script(name: &str, gzipped: &[u8]) -> String {
    format!(
        "kvorum.files.{name} = \"{}\";\n",
        BASE64_STANDARD.encode(gzipped)
    )
}

/// Returns a self-contained HTML page that plays a scenario script offline. Use [`kvorum::script::replay`] to get the
/// script for a cluster.
///
/// # Errors
/// Returns [`BookError::Render`] if the script exceeds the player's size limit.
pub fn player_page(title: &str, script: &str) -> Result<String, BookError> {
    if script.len() > PAGE_SCRIPT_BYTES_MAX {
        return Err(BookError::Render(format!(
            "the player accepts scripts of up to {PAGE_SCRIPT_BYTES_MAX} bytes, but this one has {} bytes; play a \
             shorter run",
            script.len()
        )));
    }
    let script = kvorum::base::text::normalize_text(script);
    // Show the script's comments, which may warn that the run used custom components that a script can't express.
    let comments: Vec<&str> = script
        .lines()
        .filter_map(|line| line.strip_prefix('#'))
        .collect();
    let body = format!(
        "<main id=\"kvorum-plain\"><h1>{}</h1><p>{}</p><div class=\"sandbox\"><pre>\n{}</pre></div></main>\n",
        escape(title),
        escape(&comments.concat()),
        escape(&script),
    );
    let styles = embedded_text("generated/single-file/script.css");
    Ok(single_file_page(
        title,
        styles,
        &body,
        &engine_wasm_script(),
    ))
}

/// The scene and the whiteboard size their shapes for this font. In a wider one, they would cut off their labels.
fn font_face(weight: u32) -> String {
    let path = format!("theme/fonts/open-sans-latin-{weight}-normal.woff2");
    let font = BASE64_STANDARD.encode(embedded_file(&path));
    format!(
        "@font-face{{font-family:'Open Sans';font-weight:{weight};src:url(data:font/woff2;base64,{font})}}"
    )
}

/// Returns a page that needs no other file. Its `scripts` add a module or a bundle to the page's own.
fn single_file_page(title: &str, styles: &str, body: &str, scripts: &str) -> String {
    let (title, page) = (escape(title), embedded_text("generated/single-file.js"));
    let fonts = [400, 600, 700].map(font_face).concat();
    format!(
        "<!DOCTYPE html>\n<html lang=\"en\"><meta charset=\"utf-8\">\n\
         <meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">\n\
         <title>{title} - Kvorum</title>\n<style>{fonts}{styles}</style>\n{body}<script>{page}{scripts}</script></html>\n"
    )
}

/// Returns an element with data for a page's script. A learner's text in the data can't close it.
fn json_element(id: &str, data: &Value) -> String {
    let json = data.to_string().replace('<', "\\u003c");
    format!("<script type=\"application/json\" id=\"{id}\">{json}</script>\n")
}

/// Returns a self-contained HTML page that plays a run of a learner's code, or `None` if the cluster didn't start. The
/// page holds the run's events instead of the engine, so the reader can't change the run.
#[must_use]
pub fn recorded_player_page(title: &str, script: &str, outcome: &ScriptOutcome) -> Option<String> {
    let steps = &outcome.steps;
    let mut ran = match outcome.events.as_ref().filter(|_| !steps.is_empty())? {
        ScriptEvents::Recorded(cluster) => recorded::run_json_from_cluster(steps, cluster)?,
        ScriptEvents::Traced(run) => {
            let mut ran = recorded::run_json_from_trace(
                steps,
                &run.starts,
                &run.trace,
                &run.replicas,
                &run.messages,
            );
            exercise::add_node_frames(&mut ran["scenes"][0], run);
            ran
        }
    };
    ran["script"] = script.into();
    let failure = outcome
        .failure
        .as_ref()
        .and(steps.last())
        .and_then(|last| last.detail.as_deref());
    let advice = match script
        .lines()
        .any(|line| line.trim_start().starts_with("test "))
    {
        true => "It runs on n1, and the test plays the other nodes.",
        false => "To try something else, edit the script and run it again.",
    };
    Some(render_recording(title, advice, failure, ran))
}

/// Returns a self-contained HTML page that plays a failed check of the learner's own store.
#[must_use]
pub fn project_player_page(failure: &Failure) -> String {
    let source = format!("{} (seed {})", failure.scenario, failure.seed);
    // The player doesn't number line 0, which suits a scenario that has no script.
    let ran = json!({
        "script": failure.actions.join("\n"),
        "steps": [{ "line": 0, "source": source, "command": source, "verb": "", "printed": "", "ok": true }],
        "scenes": [project::build_animation(&failure.trace)],
    });
    let title = format!("Project stage {}: {}", failure.stage, failure.rule);
    render_recording(
        &title,
        "It opens at the failure, so step back to find the cause.",
        Some(&failure.message),
        ran,
    )
}

/// Returns the page for a recorded run. If the run ended with a failure, the page explains it and opens at that moment.
fn render_recording(title: &str, advice: &str, failure: Option<&str>, mut ran: Value) -> String {
    let scene = &mut ran["scenes"][0];
    let end = json!({ "kind": "failure", "at": scene["end"] });
    if failure.is_some()
        && scene["is_cut"] != true
        && let Some(frames) = scene["frames"].as_array_mut()
    {
        frames.push(end);
    }
    let banner = failure.map(|why| {
        let parts = why
            .split('`')
            .enumerate()
            .map(|(index, part)| match index % 2 {
                0 => escape(part),
                _ => format!("<code>{}</code>", escape(part)),
            });
        format!(
            "<p class=\"verdict-banner\">{}</p>",
            String::from_iter(parts)
        )
    });
    let body = format!(
        "<main><h1>{}</h1><p>This is a recording of your code. {}</p>{}<div class=\"bench\" id=\"recorded\"></div></main>\n{}",
        escape(title),
        escape(advice),
        banner.unwrap_or_default(),
        json_element("recorded-run", &ran),
    );
    let styles = embedded_text("generated/single-file/recording.css");
    single_file_page(title, styles, &body, "")
}
