//! Shows the run of a prediction question's script, as a diagram or as sentences.

use kvorum::base::time::format_instant;
use kvorum::draw::{SpacetimeOptions, spacetime_text};
use kvorum::script::{Report, RunOptions, run};
use kvorum::sim::trace::{EventKind, MessagePurpose};

use crate::screen_text::ScreenText;

/// The maximum number of lines in the diagram. With its title and the line after it, the output fits in 40 rows.
const LINES_MAX: usize = 37;
/// The maximum number of messages to lay out. It far exceeds `LINES_MAX`, because the diagram is then cut to its last
/// lines.
const MESSAGES_MAX: usize = 2000;

/// Runs `script` and draws a space-time diagram with one column per node. In screen reader mode, describes the run in
/// sentences instead.
pub(super) fn run_script_and_draw_diagram(text: &mut ScreenText, script: &str) {
    let report = match run("predict.kv", script, &RunOptions::default()) {
        Ok(report) => report,
        Err(error) => {
            text.push_paragraphs(&format!("The run cannot be shown: {error}"));
            return;
        }
    };
    text.push_raw("\n");
    if text.is_for_screen_reader() {
        describe_run(text, &report);
        return;
    }
    let options = SpacetimeOptions {
        max_messages: MESSAGES_MAX,
        max_lines: Some(LINES_MAX),
        ..SpacetimeOptions::default()
    };
    let picture = spacetime_text(report.cluster.trace(), &options, text.width());
    let columns = picture.lines().map(|line| line.chars().count()).max();
    let title = "The run (time flows downward)";
    match columns.filter(|columns| *columns > text.width()) {
        Some(columns) => {
            let width = text.width();
            text.push_paragraphs(&format!(
                "{title} needs {columns} columns, but your terminal has {width}."
            ))
        }
        None => text.push_heading(&format!("{title}:")).push_raw(&picture),
    };
}

/// Describes a run in sentences: each script step with its output, followed by the events related to requests.
fn describe_run(text: &mut ScreenText, report: &Report) {
    text.push_raw("The run, step by step.\n");
    for step in &report.steps {
        let (line, source, printed) = (step.line, &step.source, &step.printed);
        text.push_paragraphs(&format!("Line {line}, {source}, printed: {printed}."));
    }
    let events = report.cluster.trace().events().iter().filter_map(|event| {
        let what = describe_event(&event.what)?;
        Some(format!("At {}: {what}.", format_instant(event.at)))
    });
    let events: Vec<String> = events.collect();
    let first = events.len().saturating_sub(LINES_MAX);
    if first > 0 {
        text.push_paragraphs(&format!("The first {first} events are left out."));
    }
    for event in &events[first..] {
        text.push_paragraphs(event);
    }
}

fn describe_event(what: &EventKind) -> Option<String> {
    Some(match what {
        EventKind::Call { node, text, .. } => format!("a client asks {node}: {text}"),
        EventKind::Answer { node, text, .. } => format!("{node} answers the client: {text}"),
        EventKind::Send {
            from,
            to,
            label,
            purpose: MessagePurpose::Request,
            ..
        } => format!("{from} sends {label} to {to}"),
        EventKind::Drop { from, to, .. } => format!("a message from {from} to {to} is lost"),
        EventKind::Stored { node, text } => format!("{node} stored {text}"),
        EventKind::Send { .. } | EventKind::Deliver { .. } | EventKind::Note { .. } => return None,
        other => other.to_string(),
    })
}
