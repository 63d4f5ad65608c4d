//! Runs one position of a dial as a script.

use std::collections::BTreeMap;

use kvorum::base::stop::Stop;
use kvorum::blocking::Cluster;
use kvorum::script::{RunOptions, ScriptError, Session, StepResult, TypedStep};
use kvorum_scene::{SceneRing, SceneRun, ScriptStep};

use super::PositionScene;
use super::figure::SceneSpec;
use super::readings::{Measurement, ReadingSpec, Readings};

const MEASURES: &str = "result, holds, latency, request shares, key shares or cache fills";

fn describe(error: &ScriptError) -> String {
    format!("line {} of the script: {}", error.line, error.message)
}

/// Measures something right after a line has run.
fn measure(of: &str, done: &TypedStep, cluster: &mut Cluster) -> Result<Measurement, String> {
    Ok(match (of, &done.result) {
        ("result", StepResult::Values(values)) if !values.is_empty() => {
            let values = values.iter().map(|it| String::from_utf8_lossy(it));
            Measurement::Text(Vec::from_iter(values).join(", "))
        }
        ("result", _) => Measurement::Text(done.step.printed.clone()),
        ("holds", StepResult::Check(check)) => {
            Measurement::Number(u8::from(check.verdict.is_ok()).into())
        }
        ("latency", _) => {
            let took = cluster.took().ok_or("no request has finished")?;
            Measurement::Number(took.as_secs_f64())
        }
        ("request shares", StepResult::Load(report)) => {
            let share = |node| report.shares.get(node).copied().unwrap_or(0.0);
            Measurement::PerNode(cluster.nodes().iter().map(share).collect())
        }
        ("key shares", _) => {
            let shares = SceneRing::observe(cluster, None, false).shares;
            // The scene's cards round down to whole percentages, and a caption must agree with them.
            let shown = shares
                .iter()
                .map(|it| (it.fraction * 100.0).floor() / 100.0);
            Measurement::PerNode(shown.collect())
        }
        ("cache fills", _) => {
            let fills = cluster.cache().state().map(|it| it.counters().fills);
            Measurement::Number(fills.map_err(|wrong| wrong.to_string())? as f64)
        }
        _ => return Err(format!("this line has no '{of}'; use {MEASURES}")),
    })
}

/// Runs the script. Every line must pass, except for a check whose result is a reading.
pub(super) fn run(script: &str, specs: &BTreeMap<String, ReadingSpec>) -> Result<Readings, String> {
    let (mut session, mut readings) = (Session::new(&RunOptions::default()), Readings::new());
    for (number, line) in (1..).zip(script.lines()) {
        let done = session.execute_typed("dial", number, line);
        let Some(done) = done.map_err(|it| describe(&it))? else {
            continue;
        };
        let is_here = |spec: &ReadingSpec| spec.line.is_some() && spec.line == done.step.label;
        if !done.step.ok && !specs.values().any(|it| is_here(it) && it.of == "holds") {
            return Err(format!("'{line}' gives '{}'", done.step.printed));
        }
        for (name, spec) in specs.iter().filter(|it| is_here(it.1)) {
            let cluster = session.cluster_mut().map_err(|wrong| wrong.to_string())?;
            readings.insert(name.clone(), spec.read(measure(&spec.of, &done, cluster)?)?);
        }
    }
    match specs.keys().find(|name| !readings.contains_key(*name)) {
        Some(name) => Err(format!("reading '{name}' needs the label of a line")),
        None => Ok(readings),
    }
}

/// Runs the script up to the scene's line, and returns the frame of that line.
pub(super) fn record_scene(script: &str, spec: &SceneSpec) -> Result<PositionScene, String> {
    let lines = Vec::from_iter(script.lines());
    let number_of = |label: &String| {
        let index = lines
            .iter()
            .position(|it| it.starts_with(&format!("{label}:")));
        index
            .map(|it| it + 1)
            .ok_or_else(|| format!("no line has the scene's label '{label}'"))
    };
    let mut steps = Vec::new();
    for label in spec.named_at.iter().chain([&spec.line]) {
        steps.push(ScriptStep {
            first_line: number_of(label)?,
            ..ScriptStep::default()
        });
    }
    let run = SceneRun {
        script: lines[..number_of(&spec.line)?].join("\n"),
        key: Some(spec.key.clone()),
        lens: Some(spec.lens),
        steps,
        inside_node: None,
        has_letters: true,
    };
    let mut play = run.play(&Stop::default()).map_err(|it| describe(&it))?;
    Ok(PositionScene {
        frame: play.steps.pop().ok_or("the scene has no cluster")?.frame,
        names: play.names,
    })
}
