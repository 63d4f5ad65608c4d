//! Implements the `run` call, which runs a script and records it for the player.

use std::collections::BTreeSet;

use kvorum::NodeId;
use kvorum::base::stop::Stop;
use kvorum::node::ReplicationMode;
use kvorum::script::internal::outline_line;
use kvorum::script::{self, ModeOverride, Report, RunOptions, ScriptError, Session, Step};
use kvorum_scene::{ScenePlay, SceneRun};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use crate::events::{result_json, typed_json};
use crate::layout::ClusterLayout;
use crate::narration::SceneNarration;
use crate::placement::{KeyPlacement, count_operations};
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

// `book/modules/picture/types.d.ts` declares a scene, because exercises, projects and the player add to it.
type PlayerScene = Value;
// The engine's events, which `book/events.d.ts` declares.
type PlayerAction = Value;
type PlayerService = Value;
type PlayerOutcome = Value;

/// A script line. Its text is only for display: `verb` and the fields after it say what the line does.
#[derive(Serialize)]
pub(crate) struct PlayerStep {
    line: usize,
    label: Option<String>,
    source: String,
    printed: String,
    expected: Option<String>,
    detail: Option<String>,
    ok: bool,
    /// The source without its `start NAME:` prefix.
    command: String,
    verb: String,
    /// The first argument.
    subject: Option<String>,
    /// The key whose replicas the line names, as in `kill leader(cart)`.
    named_key: Option<String>,
    action: PlayerAction,
    service: PlayerService,
    result: PlayerOutcome,
    /// Missing unless the request asks for layouts, and the line changes it.
    #[serde(skip_serializing_if = "Option::is_none")]
    layout: Option<ClusterLayout>,
    /// For each key of the scene, the nodes whose hints of it have all expired after this line.
    #[serde(skip_serializing_if = "Option::is_none")]
    expired_hints: Option<Vec<Vec<u32>>>,
}

#[derive(Deserialize)]
pub(crate) struct RunRequest {
    script: String,
    /// Whether to ignore the script's assertions, because they were written for the original script.
    #[serde(default)]
    edited: bool,
    /// Whether to draw `trace_svg`. The default is true.
    still: Option<bool>,
    /// The replication mode to rewrite the script for.
    mode: Option<String>,
    /// The label of the line to describe for a lab's picture.
    focus: Option<String>,
    /// Whether each step that changes the cluster's layout has the new one.
    #[serde(default)]
    open: bool,
}

/// A script's run. Times are in nanoseconds.
#[derive(Serialize)]
pub(crate) struct RunReply {
    passed: bool,
    steps: Vec<PlayerStep>,
    html: String,
    trace_svg: Option<String>,
    trace_hash: String,
    scenes: Vec<PlayerScene>,
    /// The line with the label that the request named.
    #[serde(skip_serializing_if = "Option::is_none")]
    focus: Option<FocusedLine>,
    /// If the request named a mode: the rewritten script, and the settings that were removed from it.
    #[serde(skip_serializing_if = "Option::is_none")]
    script: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    ignored: Option<Vec<String>>,
}

#[derive(Serialize)]
struct FocusedLine {
    line: usize,
    /// Its output, in one line.
    result: String,
    /// The placement that it measures.
    placement: Option<KeyPlacement>,
}

pub(crate) fn run_script(stop: &Stop, request: &RunRequest) -> Result<RunReply, Declined> {
    let script = request.script.as_str();
    check_size(script)?;
    let rewritten = request.mode.as_deref().map(|it| override_mode(script, it));
    let rewritten = rewritten.transpose()?;
    let script = rewritten.as_ref().map_or(script, ModeOverride::text);
    let (is_edited, focus) = (request.edited, request.focus.as_deref());
    let RecordedRun {
        report,
        steps,
        scenes,
        placement,
    } = run_and_record(script, is_edited, request.open, focus, stop)?;
    let focused = focus.and_then(|label| focused_step_index(&report.steps, label));
    Ok(RunReply {
        passed: report.passed(),
        steps,
        html: steps_html(&report.steps),
        trace_svg: request.still.unwrap_or(true).then(|| report.svg()),
        trace_hash: report.trace_hash(),
        scenes,
        focus: focused.map(|at| FocusedLine {
            line: report.steps[at].line,
            result: one_line_result(&report.steps[at]),
            placement,
        }),
        script: rewritten.as_ref().map(|it| it.text().to_owned()),
        ignored: rewritten.map(|it| it.ignored().to_vec()),
    })
}

/// Rewrites the script for the replication mode with this name.
fn override_mode(script: &str, mode: &str) -> Result<ModeOverride, Declined> {
    match ReplicationMode::NAMED
        .iter()
        .find(|(name, _)| mode == *name)
    {
        Some((_, mode)) => Ok(script::override_mode(script, *mode)),
        None => Err(Declined::new(
            Declined::MALFORMED,
            "the mode must be leaderless, raft or primary",
        )),
    }
}

struct RecordedRun {
    report: Report,
    steps: Vec<PlayerStep>,
    /// The scene of each cluster.
    scenes: Vec<PlayerScene>,
    /// The placement that the focused line measures, if any.
    placement: Option<KeyPlacement>,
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
    let (mut steps, mut told_steps, mut scenes) = (Vec::new(), Vec::new(), Vec::new());
    let (mut shown_bytes, mut placement) = (0, None);
    let (mut narration, mut last_layout) = (SceneNarration::default(), String::new());
    for (number, line) in (1..).zip(script.lines()) {
        let operations = session.cluster().map(count_operations).unwrap_or_default();
        let (mut step, result) = match session.execute_typed(FILE, number, line) {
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
        if is_edited {
            (step.ok, step.expected) = (true, None);
        }
        let mut told = PlayerStep::new(&step, result.as_ref().map_or(Value::Null, result_json));
        if let Some(cluster) = session.cluster() {
            narration.add_line(&step, cluster);
            let holders = narration.expired_hints(cluster);
            if holders.iter().any(|it| !it.is_empty()) {
                let ids = |nodes: &BTreeSet<NodeId>| nodes.iter().map(|it| it.0).collect();
                told.expired_hints = Some(holders.iter().map(ids).collect());
            }
        }
        shown_bytes +=
            step.printed.len() + step.picture.as_ref().map_or(0, |picture| picture.svg.len());
        if let Some(cluster) = session.cluster().filter(|_| has_layouts) {
            let layout = ClusterLayout::new(cluster);
            if std::mem::replace(&mut last_layout, json!(layout).to_string()) != last_layout {
                shown_bytes += last_layout.len();
                told.layout = Some(layout);
            }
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
                .then(|| KeyPlacement::of_line(cluster, &step.source, &operations))
                .flatten();
        }
        steps.push(step);
        told_steps.push(told);
    }
    let cluster = session.into_cluster()?;
    scenes.extend(animation_json(&cluster, &narration));
    Ok(RecordedRun {
        report: Report { steps, cluster },
        steps: told_steps,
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

impl PlayerStep {
    pub(crate) fn new(step: &Step, result: PlayerOutcome) -> Self {
        let outline = outline_line(&step.source);
        Self {
            line: step.line,
            label: step.label.clone(),
            source: step.source.clone(),
            printed: step.printed.clone(),
            expected: step.expected.clone(),
            detail: step.detail.clone(),
            ok: step.ok,
            command: outline.command,
            verb: outline.verb,
            subject: outline.subject,
            named_key: outline.named_key,
            action: typed_json(&outline.action),
            service: typed_json(&outline.service),
            result,
            layout: None,
            expired_hints: None,
        }
    }
}
