//! Implements the `run` call, which runs a script and records it for the player.

use kvorum::base::stop::Stop;
use kvorum::node::ReplicationMode;
use kvorum::script::internal::outline_line;
use kvorum::script::{self, ModeOverride, Report, RunOptions, ScriptError, Session, Step};
use kvorum_scene::internal::{ScenePlay, SceneRun};
use serde_json::{Value, json};

use crate::events::{result_json, typed_json};
use crate::layout::cluster_layout_json;
use crate::narration::SceneNarration;
use crate::placement::{self, count_operations};
use crate::scene::animation_json;
use crate::steps::{focused_step_index, one_line_result, steps_html};
use crate::{Declined, check_range};

/// The maximum size of a script run from a page, in bytes. A typical lab has a few hundred bytes.
pub const PAGE_SCRIPT_BYTES_MAX: usize = 1 << 16;

/// The maximum total size of a script's output, diagrams and recordings, in bytes. One ring diagram takes about 30,000
/// bytes.
const SHOWN_BYTES_MAX: usize = 8 << 20;

/// The maximum number of steps in a run of scenes.
const STEPS_MAX: usize = 1_000;

/// The file name that error messages use for a script run from a page.
const FILE: &str = "lab.kv";

/// Runs the script in the request. With `"edited": true`, assertions are ignored, because they were written for the
/// original script. With `"mode"`, the script is first rewritten to use that replication mode, and the response includes
/// the new script and the settings that were removed from it. With `"focus"`, the response also describes the line with
/// that label, for a lab's picture. With `"open": true`, each step that changes the cluster's layout has the new one.
pub(crate) fn run_script(sent: &Value, stop: &Stop) -> Result<Value, Declined> {
    let Some(script) = sent["script"].as_str() else {
        return Err(Declined::new(
            Declined::MALFORMED,
            "send {\"script\": \"...\"}",
        ));
    };
    check_size(script)?;
    let rewritten = override_mode(script, &sent["mode"])?;
    let script = rewritten.as_ref().map_or(script, ModeOverride::text);
    let is_edited = sent["edited"] == true;
    let focus = sent["focus"].as_str();
    let RecordedRun {
        mut report,
        results,
        layouts,
        expired_hints,
        scenes,
        placement,
    } = run_and_record(script, is_edited, sent["open"] == true, focus, stop)?;
    if is_edited {
        for step in &mut report.steps {
            (step.ok, step.expected) = (true, None);
        }
    }
    let steps = report
        .steps
        .iter()
        .zip(results)
        .map(|(step, result)| step_json(step, result));
    let mut ran = json!({
        "passed": report.passed(),
        "steps": steps.collect::<Value>(),
        "html": steps_html(&report.steps),
        "trace_svg": (sent["still"] != false).then(|| report.svg()),
        "trace_hash": report.trace_hash(),
        "scenes": scenes,
    });
    for (index, layout) in layouts.into_iter().enumerate() {
        ran["steps"][index]["layout"] = layout;
    }
    for (index, holders) in expired_hints {
        ran["steps"][index]["expired_hints"] = holders;
    }
    if let Some(at) = focus.and_then(|label| focused_step_index(&report.steps, label)) {
        let step = &report.steps[at];
        ran["focus"] =
            json!({ "line": step.line, "result": one_line_result(step), "placement": placement });
    }
    if let Some(rewritten) = &rewritten {
        ran["script"] = rewritten.text().into();
        ran["ignored"] = rewritten.ignored().into();
    }
    Ok(ran)
}

/// Rewrites the script for the mode in the request, if the request names one.
fn override_mode(script: &str, mode: &Value) -> Result<Option<ModeOverride>, Declined> {
    if mode.is_null() {
        return Ok(None);
    }
    match ReplicationMode::NAMED.iter().find(|(name, _)| mode == name) {
        Some((_, mode)) => Ok(Some(script::override_mode(script, *mode))),
        None => Err(Declined::new(
            Declined::MALFORMED,
            "the mode must be leaderless, raft or primary",
        )),
    }
}

struct RecordedRun {
    report: Report,
    /// The typed result of each step.
    results: Vec<Value>,
    /// The layout after each step, or null if it hasn't changed. It is empty unless the request asks for layouts.
    layouts: Vec<Value>,
    /// For each step after which hints have expired, its index and the holders of each tracked key's hints.
    expired_hints: Vec<(usize, Value)>,
    /// The scene of each cluster.
    scenes: Vec<Value>,
    /// The placement that the focused line measures, if any.
    placement: Option<Value>,
}

/// Runs and records the script one line at a time, so that it can be stopped before its output exhausts memory.
fn run_and_record(
    script: &str,
    is_edited: bool,
    has_layouts: bool,
    focus: Option<&str>,
    stop: &Stop,
) -> Result<RecordedRun, Declined> {
    let script = script::check(FILE, script).map_err(Declined::impossible)?;
    let mut session = Session::recorded(&RunOptions {
        stop: stop.clone(),
        ..RunOptions::default()
    });
    let (mut steps, mut results, mut scenes) = (Vec::new(), Vec::new(), Vec::new());
    let (mut shown_bytes, mut placement) = (0, None);
    let (mut layouts, mut last_layout) = (Vec::new(), String::new());
    let (mut narration, mut expired_hints) = (SceneNarration::default(), Vec::new());
    for (number, line) in (1..).zip(script.lines()) {
        let operations = session.cluster().map(count_operations).unwrap_or_default();
        let (step, result) = match session.execute_typed(FILE, number, line) {
            Ok(Some(typed)) => (typed.step, Some(typed.result)),
            Ok(None) => continue,
            Err(wrong) if is_edited => (skipped_step(line, wrong), None),
            Err(wrong) => return Err(Declined::impossible(wrong)),
        };
        let ended = session.take_replaced();
        if let Some(ended) =
            ended.and_then(|it| animation_json(&it, &std::mem::take(&mut narration)))
        {
            shown_bytes += ended.to_string().len();
            scenes.push(ended);
        }
        if let Some(cluster) = session.cluster() {
            narration.add_line(&step, cluster);
            let holders = narration.expired_hints(cluster);
            if holders.iter().any(|it| !it.is_empty()) {
                let ids = holders
                    .iter()
                    .map(|it| it.iter().map(|node| node.0).collect::<Value>());
                expired_hints.push((steps.len(), ids.collect()));
            }
        }
        shown_bytes +=
            step.printed.len() + step.picture.as_ref().map_or(0, |picture| picture.svg.len());
        if has_layouts {
            let layout = session.cluster().map_or(Value::Null, cluster_layout_json);
            let is_new = std::mem::replace(&mut last_layout, layout.to_string()) != last_layout;
            shown_bytes += if is_new { last_layout.len() } else { 0 };
            layouts.push(if is_new { layout } else { Value::Null });
        }
        if shown_bytes > SHOWN_BYTES_MAX {
            return Err(Declined::impossible(format!(
                "the script's output exceeds the page's limit of {} MiB; remove some show commands, or use kvorum run",
                SHOWN_BYTES_MAX >> 20
            )));
        }
        let is_focused = focus
            .is_some_and(|label| focused_step_index(std::slice::from_ref(&step), label).is_some());
        if let Some(cluster) = session.cluster().filter(|_| is_focused) {
            let has_run = result.as_ref().is_some_and(|it| it.error_code().is_none());
            placement = has_run
                .then(|| placement::placement_figure_json(cluster, &step.source, &operations))
                .flatten();
        }
        steps.push(step);
        results.push(result.as_ref().map_or(Value::Null, result_json));
    }
    let cluster = session.into_cluster()?;
    scenes.extend(animation_json(&cluster, &narration));
    Ok(RecordedRun {
        report: Report { steps, cluster },
        results,
        layouts,
        expired_hints,
        scenes,
        placement,
    })
}

/// Implements the `scenes` call, which runs a script and returns the frame of each of its steps.
pub(crate) fn play_scenes(stop: &Stop, run: &SceneRun) -> Result<ScenePlay, Declined> {
    check_size(&run.script)?;
    check_range("steps", run.steps.len(), 1, STEPS_MAX)?;
    run.play(stop).map_err(Declined::impossible)
}

fn check_size(script: &str) -> Result<(), Declined> {
    if script.len() <= PAGE_SCRIPT_BYTES_MAX {
        return Ok(());
    }
    let message = format!(
        "a script in the browser can have at most {PAGE_SCRIPT_BYTES_MAX} bytes; use kvorum run for longer scripts"
    );
    Err(Declined::new(Declined::TOO_LARGE, message))
}

/// Returns a placeholder step for a line that depends on a request that was never sent, such as a request to a node
/// that the reader killed.
fn skipped_step(line: &str, wrong: ScriptError) -> Step {
    Step {
        line: wrong.line,
        source: line.trim().to_owned(),
        label: None,
        printed: "not run: this line depends on a request that was never sent".to_owned(),
        expected: None,
        ok: true,
        detail: Some(wrong.message),
        picture: None,
    }
}

pub(crate) fn step_json(step: &Step, result: Value) -> Value {
    let mut told = json!({
        "line": step.line,
        "label": step.label,
        "source": step.source,
        "printed": step.printed,
        "expected": step.expected,
        "ok": step.ok,
        "detail": step.detail,
    });
    let outline = outline_line(&step.source);
    told["command"] = outline.command.into();
    told["verb"] = outline.verb.into();
    told["subject"] = typed_json(&outline.subject);
    told["named_key"] = typed_json(&outline.named_key);
    told["action"] = typed_json(&outline.action);
    told["service"] = typed_json(&outline.service);
    told["result"] = result;
    told
}
