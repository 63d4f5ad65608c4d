//! Reads a scheduler's event log, finds what went wrong in it, and formats it for the learner.

use std::collections::BTreeMap;

use super::RaceProgram;
use crate::failure::truncate;
use crate::form::Step;
use crate::language::Language;
use crate::value::Value;

/// The width of a line of the history, in columns. The report indents it by four.
const COLUMNS_MAX: usize = 76;

/// A completed call. The times are positions in the event log.
#[derive(Clone, Debug)]
pub(crate) struct TimedCall {
    pub step: Step,
    pub answer: Value,
    pub called: u64,
    pub ended: u64,
}

/// What happened to a call. A number is a line in the learner's file, or 0 if the line is unknown.
#[derive(Clone, Debug, PartialEq)]
enum RaceEventKind {
    Call,
    Return(Value),
    Raise(String, u32),
    /// The call changed a collection of this class, which isn't thread-safe, while another thread could be inside it.
    Share(String, u32, CollectionChange),
    Pause(u32),
    Wait(u32),
    Deadlock(u32),
    Spin(u32),
}

/// How a call changed a Java collection that isn't thread-safe.
#[derive(Clone, Copy, Debug, PartialEq)]
enum CollectionChange {
    Resize,
    Reorder,
    Replace,
}

impl CollectionChange {
    fn from_word(word: &str) -> Self {
        match word {
            "reorder" => Self::Reorder,
            "replace" => Self::Replace,
            _ => Self::Resize,
        }
    }

    /// Explains the data race, for a collection whose class is `name`.
    fn explain(self, name: &str) -> String {
        let (change, danger) = match self {
            Self::Resize => (
                "added or removed an element",
                "That class isn't thread-safe, even for different keys, so this can lose data.",
            ),
            Self::Reorder if name == "LinkedHashMap" => (
                "moved an entry",
                "In access order, even `get` changes the map, so a read lock isn't enough.",
            ),
            Self::Reorder => (
                "reordered the elements",
                "That class isn't thread-safe, so this can lose data.",
            ),
            Self::Replace => (
                "replaced a value",
                "Both calls were for that value, and no method of that class is atomic.",
            ),
        };
        format!(
            "One thread {change} while another was about to use the same {name}, and no lock kept them apart. \
             {danger} Guard every use of it with the same lock, or use a collection from java.util.concurrent."
        )
    }
}

#[derive(Clone, Debug)]
struct RaceEvent {
    /// The thread's index, or `None` for the main thread.
    thread: Option<usize>,
    step: Step,
    kind: RaceEventKind,
}

/// The events of one run, in the order in which they occurred.
#[derive(Clone, Debug)]
pub(super) struct RaceHistory {
    events: Vec<RaceEvent>,
    pub printed: String,
}

/// The reason that a run fails.
pub(super) struct RaceProblem {
    pub summary: String,
    pub why: String,
    pub line: Option<u32>,
    /// Whether some call never returned.
    pub is_hang: bool,
}

impl RaceHistory {
    /// Parses events of the form `[kind, thread, detail]`.
    pub(super) fn from_log(program: &RaceProgram, log: &Value, printed: String) -> Self {
        let main = [program.before.as_slice(), &program.after].concat();
        let mut calls_begun: BTreeMap<Option<usize>, usize> = BTreeMap::new();
        let line = |value: &Value| u32::try_from(value.int().unwrap_or(0)).unwrap_or(0);
        let event = |event: &Value| {
            let [kind, thread, detail] = event.items()? else {
                return None;
            };
            let thread = usize::try_from(thread.int()?).ok();
            let kind = match (kind.text()?, detail.items()) {
                ("call", _) => RaceEventKind::Call,
                ("return", _) => RaceEventKind::Return(detail.clone()),
                ("raise", Some([text, at])) => RaceEventKind::Raise(text.text()?.into(), line(at)),
                ("share", Some([name, at, change])) => {
                    let change = CollectionChange::from_word(change.text()?);
                    RaceEventKind::Share(name.text()?.into(), line(at), change)
                }
                ("pause", _) => RaceEventKind::Pause(line(detail)),
                ("wait", _) => RaceEventKind::Wait(line(detail)),
                ("spin", _) => RaceEventKind::Spin(line(detail)),
                _ => RaceEventKind::Deadlock(line(detail)),
            };
            let begun = calls_begun.entry(thread).or_default();
            *begun += usize::from(kind == RaceEventKind::Call);
            let calls = thread.map_or(Some(&main), |thread| program.threads.get(thread))?;
            let step = calls.get(begun.checked_sub(1)?)?.clone();
            Some(RaceEvent { thread, step, kind })
        };
        let events = log.items().unwrap_or_default().iter().filter_map(event);
        Self {
            events: events.collect(),
            printed,
        }
    }

    /// Returns whether the schedule paused this thread before it could finish.
    pub(super) fn was_paused(&self, thread: usize) -> bool {
        let mut own = self.events.iter().filter(|one| one.thread == Some(thread));
        own.any(|event| matches!(event.kind, RaceEventKind::Pause(_)))
    }

    /// Returns whether this thread blocked during a turn of the schedule.
    pub(super) fn was_blocked(&self, thread: usize) -> bool {
        let mut own = self.events.iter().filter(|one| one.thread == Some(thread));
        own.any(|event| matches!(event.kind, RaceEventKind::Wait(_)))
    }

    /// Returns the first exception or hang or, if all calls returned, the complaint of `judge` or a data race.
    pub(super) fn find_problem(
        &self,
        judge: fn(&[TimedCall]) -> Result<(), String>,
    ) -> Option<RaceProblem> {
        let problem = |summary: &str, why: &str, line: u32, is_hang| RaceProblem {
            summary: summary.to_owned(),
            why: why.to_owned(),
            line: (line > 0).then_some(line),
            is_hang,
        };
        let (mut calls, mut called, mut paused_at) = (Vec::new(), BTreeMap::new(), None);
        let mut shared = None;
        for (time, RaceEvent { thread, step, kind }) in (1..).zip(&self.events) {
            match kind {
                RaceEventKind::Call => drop(called.insert(thread, time)),
                RaceEventKind::Return(answer) => calls.push(TimedCall {
                    step: step.clone(),
                    answer: answer.clone(),
                    called: called[thread],
                    ended: time,
                }),
                RaceEventKind::Pause(line) => paused_at = paused_at.or(Some(*line)),
                RaceEventKind::Share(name, line, change) => {
                    shared = shared.or(Some((name, *line, change)))
                }
                RaceEventKind::Wait(_) => {}
                RaceEventKind::Raise(text, line) => {
                    let why = "These calls work one at a time, so one thread probably saw a change that another \
                               thread had only half finished.";
                    let summary = format!("a concurrent call failed with {text}");
                    return Some(problem(&summary, why, *line, false));
                }
                RaceEventKind::Deadlock(line) => {
                    let summary = "deadlock: a call waits for a lock forever";
                    return Some(problem(summary, self.deadlock_advice(), *line, true));
                }
                RaceEventKind::Spin(line) => {
                    let why = "The call keeps running without returning. Check that its loop can end, and that \
                               a retry reads the current state again.";
                    return Some(problem("a call never finishes", why, *line, true));
                }
            }
        }
        calls.sort_by_key(|call| call.called);
        if let Err(why) = judge(&calls) {
            let summary = "concurrent calls are not linearizable";
            return Some(problem(summary, &why, paused_at.unwrap_or(0), false));
        }
        let (name, line, change) = shared?;
        let summary = format!("two threads can be inside one {name} at once");
        Some(problem(&summary, &change.explain(name), line, false))
    }

    fn deadlock_advice(&self) -> &'static str {
        let is_paused = |event: &RaceEvent| matches!(event.kind, RaceEventKind::Pause(_));
        match self.events.iter().any(is_paused) {
            true => {
                "No thread can continue. If you use several locks, always take them in the same order, and release \
                 each one on every path."
            }
            false => {
                "No thread can continue. Either a method returned without releasing its lock, or it holds a lock \
                 that isn't reentrant and calls another method that takes the same lock."
            }
        }
    }

    /// Formats the events. A call that nothing interrupts takes one line.
    pub(super) fn format_events(&self, language: Language, source: &str) -> Vec<String> {
        let at = |line: &u32| {
            let text = line.checked_sub(1);
            let text = text.and_then(|index| source.lines().nth(index as usize));
            text.map_or(String::new(), |text| {
                format!(" at line {line}: {}", text.trim())
            })
        };
        let mut lines = Vec::new();
        let mut events = self.events.iter().peekable();
        while let Some(RaceEvent { thread, step, kind }) = events.next() {
            let text = match kind {
                RaceEventKind::Call => {
                    let with = Vec::from_iter(step.with.iter().map(|one| one.code(language)));
                    let call = format!(
                        "{}({})",
                        language.convert_identifier(step.method),
                        with.join(", ")
                    );
                    let returns = |next: &&RaceEvent| {
                        next.thread == *thread && matches!(next.kind, RaceEventKind::Return(_))
                    };
                    match events.next_if(returns).map(|next| &next.kind) {
                        Some(_) if step.method == "new" => {
                            format!("creates the object with {}", with.join(", "))
                        }
                        Some(_) if step.method == "restart" => "restarts the store".to_owned(),
                        Some(RaceEventKind::Return(answer)) => {
                            format!(
                                "calls {call}, which returns {}",
                                answer.format_for_report(language)
                            )
                        }
                        _ => format!("calls {call}"),
                    }
                }
                RaceEventKind::Return(answer) => {
                    format!("resumes and returns {}", answer.format_for_report(language))
                }
                RaceEventKind::Raise(_, line) => format!("fails{}", at(line)),
                RaceEventKind::Share(name, line, _) => format!("changes the {name}{}", at(line)),
                RaceEventKind::Pause(line) => format!("is paused{}", at(line)),
                RaceEventKind::Wait(line) => format!("waits{}", at(line)),
                RaceEventKind::Deadlock(line) => format!("waits forever{}", at(line)),
                RaceEventKind::Spin(line) => format!("keeps running{}", at(line)),
            };
            let who = thread.map_or("main".to_owned(), |index| format!("thread {}", index + 1));
            lines.push(truncate(&format!("{who:<9} {text}"), COLUMNS_MAX));
        }
        lines
    }
}
