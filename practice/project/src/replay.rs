//! Gives one node its recorded inputs again, without the rest of the cluster.

use serde_json::{Value, json};

use crate::error::ProjectError;
use crate::process::NodeProcess;
use crate::protocol::{Effect, Event, printable_excerpt};
use crate::rules::{RuleResult, require};
use crate::trace::Trace;

pub(crate) const DETERMINISM: &str = "Determinism";

/// Returns a node's inputs, exactly as the node read them.
#[must_use]
pub fn format_inputs(trace: &Trace, node: &str) -> String {
    let steps = trace.steps().filter(|step| step.event.dest == node);
    let lines = steps.filter_map(|step| serde_json::to_string(&step.event).ok());
    lines.map(|line| line + "\n").collect()
}

/// Parses a file of inputs.
///
/// # Errors
/// Fails if a line isn't an event, or if the first event isn't `init`.
pub fn parse_inputs(text: &str) -> Result<Vec<Event>, ProjectError> {
    let parse = |(number, line): (usize, &str)| {
        serde_json::from_str(line).map_err(|_| {
            ProjectError::Usage(format!(
                "line {number} isn't an event, which is JSON with src, dest, now_ms and body"
            ))
        })
    };
    let events: Vec<Event> = (1..)
        .zip(text.lines())
        .filter(|(_, line)| !line.trim().is_empty())
        .map(parse)
        .collect::<Result<_, _>>()?;
    match events.first().is_some_and(Event::is_init) {
        true => Ok(events),
        false => Err(ProjectError::Usage(
            "the first line must be an `init` event".to_owned(),
        )),
    }
}

/// Formats a body as its type, followed by its other fields.
fn describe_body(body: &Value) -> String {
    let fields = body
        .as_object()
        .into_iter()
        .flatten()
        .filter(|(name, _)| *name != "type");
    let fields = String::from_iter(fields.map(|(name, value)| format!(" {name}={value}")));
    format!("{}{fields}", body["type"].as_str().unwrap_or_default())
}

/// Describes an event on one line.
#[must_use]
pub fn describe_event(event: &Event) -> String {
    format!(
        "{:>6} ms  {} gets from {}: {}",
        event.now_ms,
        event.dest,
        event.src,
        printable_excerpt(&describe_body(&event.body))
    )
}

/// Describes an effect on one line.
#[must_use]
pub fn describe_effect(effect: &Effect) -> String {
    printable_excerpt(&match effect {
        Effect::Send { dest, body } => format!("send to {dest}: {}", describe_body(body)),
        Effect::SetTimer { name, after_ms } => format!("set timer {name} for {after_ms} ms"),
        Effect::CancelTimer { name } => format!("cancel timer {name}"),
        Effect::Append { file, data } => {
            format!("append to {file}: {}", String::from_utf8_lossy(data))
        }
        Effect::Fsync { file } => format!("fsync {file}"),
        Effect::Truncate { file, size } => format!("truncate {file} to {size} bytes"),
        Effect::Rename { file, to } => format!("rename {file} to {to}"),
        Effect::Remove { file } => format!("remove {file}"),
        Effect::Log { text } => format!("log: {text}"),
        Effect::State(state) => format!(
            "state: {}, term {}, vote {}, commit index {}, snapshot index {}, last index {}",
            json!(state.role),
            state.term,
            json!(state.voted_for),
            state.commit_index,
            state.snapshot_index,
            state
                .log_from
                .map_or(state.snapshot_index, |from| from.saturating_sub(1))
                .saturating_add(state.entries.len() as u64)
        ),
    })
}

/// Checks that another process produces the same effects from a node's inputs. Log lines may differ.
///
/// The node's incarnations are replayed last to first, which exposes any state that survives an `init` in memory.
pub(crate) fn check_determinism(
    witness: &mut NodeProcess,
    trace: &Trace,
    node: &str,
) -> RuleResult {
    let steps = Vec::from_iter(trace.steps().filter(|step| step.event.dest == node));
    for step in steps
        .chunk_by(|_, next| !next.event.is_init())
        .rev()
        .flatten()
    {
        let repeated = witness.deliver_event(&step.event)?;
        let [first, second] = [&step.effects, &repeated]
            .map(|all| Vec::from_iter(all.iter().filter(|it| !matches!(it, Effect::Log { .. }))));
        let same = first
            .iter()
            .zip(&second)
            .take_while(|(first, second)| first == second)
            .count();
        let describe = |effects: &[&Effect]| {
            effects
                .get(same)
                .map_or("nothing".to_owned(), |it| describe_effect(it))
        };
        require!(
            first == second,
            DETERMINISM,
            "{node} behaved differently when another process got the same events. Look for the system clock, unseeded \
             random numbers, the iteration order of a hash table or set, and global state that survives `init`.\n    \
             At {}\n    First run:  {}\n    Second run: {}",
            describe_event(&step.event).trim_start(),
            describe(&first),
            describe(&second)
        );
    }
    Ok(())
}
