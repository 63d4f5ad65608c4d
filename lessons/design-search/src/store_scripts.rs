//! Turns what each store did in a counterexample into a script, so that the player can show its nodes.

use core::time::Duration;

use kvorum::blocking::{Cluster, JournalEntry};
use kvorum_base::limits::RUN_SECONDS_MAX;
use kvorum_base::time::ExactMicros;

use crate::executor::Millis;
use crate::interpreter::KeyValue;
use crate::network::BoxServer;

/// Starts a journal's line that gives the run's time. The cluster's own clock differs, because it sleeps.
const TIME_MARK: &str = "# at ";

/// The place in a store's script that shows a step of the story.
#[derive(Clone, Debug, PartialEq)]
pub struct StorePosition {
    pub store: String,
    /// The line's number, from 1.
    pub line: usize,
    /// Only the first of the steps that are in one store has its script.
    pub script: Option<String>,
}

/// The commands that one cluster received, each with the run's time.
#[derive(Default)]
pub(crate) struct StoreScript {
    pub(crate) servers: Vec<BoxServer>,
    lines: Vec<(Millis, String)>,
}

pub(crate) fn mark_time(engine: &mut Cluster, now: Millis) {
    let journal = engine.journal_mut();
    journal.begin_line(|| format!("{TIME_MARK}{now}"));
    journal.end_line();
}

impl StoreScript {
    /// Adds a cluster's journal, if it kept one, with consecutive waits joined.
    pub(crate) fn append(&mut self, engine: &Cluster) {
        let entries = engine.journal().entries();
        if entries.is_empty() {
            return;
        }
        let mut spans = entries.iter().filter_map(|it| match it {
            JournalEntry::Ran(span) => Some(*span),
            _ => None,
        });
        let (mut now, mut waited) = (self.lines.last().map_or(0, |it| it.0), Duration::ZERO);
        for line in kvorum::script::replay(engine.config(), engine.journal()).lines() {
            if let Some(time) = line.strip_prefix(TIME_MARK) {
                now = time.parse().unwrap_or(now);
            } else if let Some(span) = line.starts_with("run ").then(|| spans.next()).flatten() {
                let joins = !waited.is_zero() && (waited + span).as_secs() < RUN_SECONDS_MAX;
                let start = self.lines.pop_if(|_| joins).map_or(now, |it| it.0);
                waited = if joins { waited + span } else { span };
                self.lines
                    .push((start, format!("run {}", ExactMicros(waited))));
            } else {
                waited = Duration::ZERO;
                self.lines.push((now, line.to_owned()));
            }
        }
    }

    fn lines_until(&self, end: Millis) -> impl Iterator<Item = &(Millis, String)> {
        self.lines.iter().take_while(move |it| it.0 <= end)
    }

    /// Returns the line of the request or fault that is next at `time`, or else of the last one before `end`.
    pub(crate) fn line_at(&self, time: Millis, end: Millis) -> usize {
        let mut found = 0;
        for (index, (at, line)) in self.lines_until(end).enumerate() {
            found = match line.split_once(' ') {
                Some(("run", _)) => continue,
                Some(("wait", name)) => {
                    let start = format!("start {name}:");
                    let earlier = &self.lines[..index];
                    earlier
                        .iter()
                        .rposition(|it| it.1.starts_with(&start))
                        .unwrap_or(index)
                }
                _ => index,
            };
            if *at >= time {
                break;
            }
        }
        found + 1
    }

    /// Returns the script up to `end`. `show` gives the story's name for a value, in place of the run's encoding.
    pub(crate) fn text(&self, end: Millis, show: &dyn Fn(KeyValue) -> String) -> String {
        let mut text = String::new();
        for (_, line) in self.lines_until(end) {
            let mut words: Vec<String> = line.split(' ').map(str::to_owned).collect();
            if let Some(verb) = words.iter().position(|it| it == "put" || it == "incr") {
                words[verb + 2] = match words[verb + 2].parse() {
                    Ok(value) if words[verb] == "put" => show(value),
                    _ => "1".to_owned(),
                };
            }
            text += &(words.join(" ") + "\n");
        }
        text
    }
}
