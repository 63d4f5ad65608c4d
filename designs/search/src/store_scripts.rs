//! Turns what each store did in a counterexample into a script, so that the player can show its nodes.

use core::time::Duration;
use std::collections::BTreeMap;

use kvorum::blocking::{Cluster, JournalEntry};
use kvorum_base::limits::RUN_SECONDS_MAX;
use kvorum_base::time::ExactMicros;

use crate::executor::Millis;
use crate::interpreter::KeyValue;
use crate::judge::ClaimViolation::{self, *};
use crate::network::BoxServer;
use crate::story::StoryStep;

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
    /// The script's number for each node that is drawn alone, by the ID of its box. It is sent with the script.
    pub drawn_nodes: BTreeMap<String, usize>,
}

/// The commands that one cluster received, each with the run's time.
#[derive(Default)]
pub(crate) struct StoreScript {
    pub(crate) servers: Vec<BoxServer>,
    /// The slots of the servers that have the key at the start.
    pub(crate) replicas: Vec<usize>,
    lines: Vec<(Millis, String)>,
}

pub(crate) fn mark_time(engine: &mut Cluster, now: Millis) {
    let journal = engine.journal_mut();
    journal.begin_line(|| format!("{TIME_MARK}{now}"));
    journal.end_line();
}

fn format_run(span: Duration) -> String {
    match span.subsec_micros() % 1000 {
        0 => format!("run {}ms", span.as_millis()),
        _ => format!("run {}", ExactMicros(span)),
    }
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
                self.lines.push((start, format_run(waited)));
            } else {
                waited = Duration::ZERO;
                self.lines.push((now, line.to_owned()));
            }
        }
    }

    fn lines_until(&self, end: Millis) -> impl Iterator<Item = &(Millis, String)> {
        self.lines.iter().take_while(move |it| it.0 <= end)
    }

    /// Returns the index of the line that starts the request for which the line at `index` waits, or else `index`.
    fn start_of(&self, index: usize) -> usize {
        let name = self.lines[index].1.strip_prefix("wait ");
        let start = name.map(|it| format!("start {it}:"));
        let mut earlier = self.lines[..index].iter();
        start
            .and_then(|start| earlier.rposition(|it| it.1.starts_with(&start)))
            .unwrap_or(index)
    }

    /// Returns the line, from 1, of the request that the node in `slot` answered at `time`, unless there are several.
    pub(crate) fn answered_line(&self, time: Millis, slot: usize) -> Option<usize> {
        let via = format!("n{}", slot + 1);
        let has_ended = |index: &usize| {
            let (at, line) = &self.lines[*index];
            *at == time && line.starts_with("wait ")
        };
        let is_own = |start: &usize| {
            let words = self.lines[*start].1.split(' ');
            words.skip_while(|it| *it != "via").nth(1) == Some(&via)
        };
        let ended = (0..self.lines.len()).filter(has_ended);
        let mut starts = ended.map(|it| self.start_of(it)).filter(is_own);
        starts
            .next()
            .filter(|_| starts.next().is_none())
            .map(|it| it + 1)
    }

    /// Returns the line of the request or fault that is next at `time`, or else of the last one before `end`.
    /// Of several lines at `time`, it takes one that ends with `suffix`.
    pub(crate) fn line_at(&self, time: Millis, end: Millis, suffix: &str) -> usize {
        let mut found = 0;
        for (index, (at, line)) in self.lines_until(end).enumerate() {
            if line.starts_with("run ") {
                continue;
            }
            found = self.start_of(index);
            if *at > time || *at == time && self.lines[found].1.ends_with(suffix) {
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

/// A script for `kvorum run` that tells a counterexample in its comments, and replays the store's part in it.
#[derive(Clone, Debug, PartialEq)]
pub struct ReplayScript {
    pub text: String,
    /// The line, from 1, whose assertion fails. There is none if the violation doesn't show in a store.
    pub failing_line: Option<usize>,
}

impl ReplayScript {
    pub(crate) fn new(
        steps: &[StoryStep],
        store: Option<&StoreScript>,
        violation: &ClaimViolation,
        show: &dyn Fn(KeyValue) -> String,
    ) -> Self {
        let comment = |(number, it): (usize, &StoryStep)| {
            format!("# {number}. {}", it.caption.replace(char::is_control, " "))
        };
        let mut lines = Vec::from_iter((1..).zip(steps).map(comment));
        let witness = violation.witness();
        let (start, end) = witness.map_or((0, Millis::MAX), |it| {
            (it.start, it.end.map_or(Millis::MAX, |it| it.0))
        });
        let (seen, promised) = match *violation {
            Lost(write, Some((_, kept))) | Reordered(write, _, kept) => {
                (Some(kept), write.apply(kept).ok().map(show))
            }
            Repeated(write, _, kept) => (
                Some(kept),
                write.apply(0).ok().map(|once| show(kept - once)),
            ),
            Diverged([a, b]) if store.is_some_and(|it| it.servers[0].index == a.0) => {
                (Some(a.1), Some(show(b.1)))
            }
            Diverged([a, b]) => (Some(b.1), Some(show(a.1))),
            Stale(read, write) => (
                Some(read.value()),
                write
                    .call
                    .write
                    .and_then(|it| it.apply(read.value()).ok())
                    .map(show),
            ),
            Inconsistent(read, value) | Regressed(read, value) => {
                (Some(read.value()), Some(show(value)))
            }
            Outlived(read, _) => (Some(read.value()), Some(show(0))),
            Failed(request) => (
                None,
                Some(request.call.write.map_or(show(0), |_| "ok".to_owned())),
            ),
            AcceptedByMinority(_) => (None, Some("error unavailable".to_owned())),
            SecondWinner(_) => (None, Some("error conflict".to_owned())),
            _ => (None, None),
        };
        let mut candidates = Vec::new();
        if let Some(store) = store {
            lines.extend(store.text(end, show).lines().map(str::to_owned));
            // If the store itself gave the wrong answer, that was its last one.
            let answers = store
                .lines_until(end)
                .enumerate()
                .filter(|(_, it)| it.0 >= start && it.1.starts_with("wait "));
            if let (Some((index, (_, wait))), Some(promised)) = (answers.last(), promised) {
                candidates.push(
                    [
                        &lines[..steps.len() + index],
                        &[format!("{wait} -> {promised}")],
                    ]
                    .concat(),
                );
            }
            let note = "# This line compares the store with the value that the story ends with.";
            candidates.extend(seen.map(|it| {
                [
                    &lines[..],
                    &[note.to_owned(), format!("get key -> {}", show(it))],
                ]
                .concat()
            }));
        }
        let fails_at_its_end = |lines: &Vec<String>| {
            let report = kvorum::script::run("replay.kv", &lines.join("\n"), &Default::default());
            report.is_ok_and(|it| {
                it.steps.iter().find(|it| !it.ok).map(|it| it.line) == Some(lines.len())
            })
        };
        let failing = candidates.into_iter().find(fails_at_its_end);
        Self {
            failing_line: failing.as_ref().map(Vec::len),
            text: failing.unwrap_or(lines).join("\n") + "\n",
        }
    }
}
