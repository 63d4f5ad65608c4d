//! Runs a learner's file in a child process or, in the browser, in an [`EmbeddedPython`].
//!
//! Each call has a time limit, the process has a memory limit, and output is truncated. If the process exits for any
//! reason, the next call starts a new one and reloads the file.
//!
//! A process has numbered *slots*, which each hold one file and its objects. Only a replay of several parts uses any but the
//! first.

mod embedded;
mod jdk;
mod maven;
mod other_process;
mod process;
mod program;
mod runtime;

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use kvorum::base::stop::Stop;
use serde_json::{Value as Json, json};

pub use self::embedded::{EmbeddedPython, HarnessSetup};
use self::jdk::Jdk;
use self::process::{NoResponse, Process};
pub use self::program::Ran;
use self::runtime::Runtime;
use super::check::FailingCase;
use super::error::ExerciseError;
use super::failure::{Frame, truncate};
use super::form::Step;
use super::language::Language;
use super::value::Value;

/// The CPU time limit for one call, in seconds. A call that blocks or sleeps gets four times as long.
pub const CALL_SECONDS_MAX: u32 = 2;
/// The memory limit for the learner's code, in MiB.
pub const MEMORY_MIB_MAX: u32 = 512;
/// The most lines of output that are kept across calls, and the most characters of each.
const KEPT_LINES_MAX: usize = 20;
const KEPT_LINE_CHARS_MAX: usize = 400;

/// A Python or Java child process that loads a learner's file and runs calls on it.
#[derive(Debug)]
pub struct Harness {
    transport: HarnessTransport,
    /// The slot that loads and calls go to, its file, and the files in the other slots.
    slot: usize,
    source: Option<Source>,
    other_sources: BTreeMap<usize, Source>,
    stop: Stop,
    /// The first lines that the learner's code has printed, and the number of later ones.
    printed: (Vec<String>, u64),
    /// The inputs of the latest failure that a check reported since the file was loaded.
    pub(crate) failing_case: Option<FailingCase>,
    /// The folder for files that are safe to delete, if this harness uses the disk.
    pub(crate) cache: Option<PathBuf>,
}

/// How requests reach the learner's code. All transports carry the same JSON.
#[derive(Debug)]
enum HarnessTransport {
    Child {
        runtime: Runtime,
        /// The running process, or `None` if it has exited.
        process: Option<Process>,
    },
    Embedded(EmbeddedPython),
    /// Calls run in the learner's own test process, which started this process.
    Attached {
        language: Language,
        exchange: fn(&str) -> Option<String>,
    },
}

#[derive(Clone, Debug)]
struct Source {
    file: PathBuf,
    /// The file's contents, for an interpreter that can't read the disk.
    text: Option<String>,
    class: Option<String>,
    adapter: Option<&'static str>,
}

/// The result and captured output of a call.
#[derive(Clone, Debug, PartialEq)]
pub struct Reply {
    /// The return value, or the reason that the call didn't return.
    pub answer: Result<Value, Raised>,
    /// The start of the call's output.
    pub printed: String,
    /// The number of output lines that were dropped from `printed`.
    pub more: u64,
}

/// The reason that a call didn't return a value.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Raised {
    /// The call threw an exception.
    Exception {
        /// The exception's type name.
        kind: String,
        /// The exception's type and message, or the compiler's output if the file didn't compile.
        text: String,
        /// The stack frames in the learner's code, innermost last.
        frames: Vec<Frame>,
    },
    /// The call exceeded the time limit, `CALL_SECONDS_MAX`.
    Stuck {
        /// The stack frames at the time of the timeout, innermost last.
        frames: Vec<Frame>,
    },
    /// The process terminated during the call, for example because the code exited or ran out of memory.
    Gone {
        /// A description of how the process terminated.
        text: String,
    },
}

impl Harness {
    /// Finds a runtime for `language` and starts a process. Build artifacts are stored in `cache`.
    ///
    /// # Errors
    /// Returns [`ExerciseError::NoLanguage`] if there is no usable runtime, and [`ExerciseError::File`] if the cache
    /// can't be written.
    pub fn start(language: Language, cache: &Path) -> Result<Self, ExerciseError> {
        let (runtime, process) = Runtime::find_and_start(language, cache)?;
        let mut harness = Self::new(HarnessTransport::Child {
            runtime,
            process: Some(process),
        });
        harness.cache = Some(cache.to_owned());
        Ok(harness)
    }

    fn new(transport: HarnessTransport) -> Self {
        Self {
            transport,
            slot: 0,
            source: None,
            other_sources: BTreeMap::new(),
            stop: Stop::default(),
            printed: Default::default(),
            failing_case: None,
            cache: None,
        }
    }

    /// Creates a harness that needs no process, disk or system clock. Use it with [`check_text`](crate::check_text).
    #[must_use]
    pub fn embedded(python: EmbeddedPython) -> Self {
        crate::budget::set_clock(python.clock);
        Self::new(HarnessTransport::Embedded(python))
    }

    /// Creates a harness whose calls run in the learner's own test, where a debugger can stop them. `exchange` sends a
    /// line of JSON to the test and returns its reply, or `None` if the test has ended. Calls have no time limit.
    #[must_use]
    pub fn attached(language: Language, exchange: fn(&str) -> Option<String>) -> Self {
        Self::new(HarnessTransport::Attached { language, exchange })
    }

    /// Sends later loads and calls to another slot. A process that restarts reloads only the selected one.
    pub(crate) fn select_slot(&mut self, slot: usize) {
        if slot != self.slot {
            let previous = core::mem::replace(&mut self.source, self.other_sources.remove(&slot));
            self.other_sources
                .extend(previous.map(|it| (self.slot, it)));
            self.slot = slot;
        }
    }

    /// Returns the first lines that the learner's code has printed since the last call of this method.
    pub(crate) fn take_printed_lines(&mut self) -> Vec<String> {
        let (mut lines, more) = core::mem::take(&mut self.printed);
        match more {
            0 => {}
            1 => lines.push("... and 1 more line".to_owned()),
            _ => lines.push(format!("... and {more} more lines")),
        }
        lines
    }

    fn keep_printed_lines(&mut self, reply: &Reply) {
        let (lines, more) = &mut self.printed;
        *more += reply.more;
        for line in reply.printed.lines() {
            match lines.len() < KEPT_LINES_MAX {
                true => lines.push(truncate(line, KEPT_LINE_CHARS_MAX)),
                false => *more += 1,
            }
        }
    }

    /// Returns whether the loaded adapter has a function called `name`.
    pub(crate) fn adapter_has_function(&self, name: &str) -> bool {
        let adapter = self.source.as_ref().and_then(|source| source.adapter);
        adapter.is_some_and(|adapter| adapter.contains(&format!(" {name}(")))
    }

    pub(crate) fn is_embedded(&self) -> bool {
        matches!(self.transport, HarnessTransport::Embedded(_))
    }

    /// Returns the factor by which a check's time budgets are extended for this harness.
    pub(crate) fn slowdown_factor(&self) -> u32 {
        match self.transport {
            HarnessTransport::Child { .. } | HarnessTransport::Attached { .. } => 1,
            HarnessTransport::Embedded(_) => embedded::SLOWDOWN,
        }
    }

    /// Does the slow one-time setup, such as compiling the Java harness, and stores the result in `cache`.
    ///
    /// # Errors
    /// Returns the same errors as [`Harness::start`].
    pub fn prepare(language: Language, cache: &Path) -> Result<(), ExerciseError> {
        match language {
            Language::Python => Ok(()),
            Language::Java => Jdk::try_each_installed(|jdk| jdk.prepare_harness(cache).map(drop)),
        }
    }

    /// Returns the language that this harness runs.
    #[must_use]
    pub fn language(&self) -> Language {
        match &self.transport {
            HarnessTransport::Child { runtime, .. } => runtime.language,
            HarnessTransport::Embedded(_) => Language::Python,
            HarnessTransport::Attached { language, .. } => *language,
        }
    }

    /// Returns a cancellation flag for use by another thread. Setting it aborts the current call and rejects further
    /// calls until it is resumed.
    #[must_use]
    pub fn stopper(&self) -> Stop {
        self.stop.clone()
    }

    /// Replaces the harness's cancellation flag, its [`stopper`](Self::stopper), with `stop`.
    pub fn set_stopper(&mut self, stop: Stop) {
        self.stop = stop;
    }

    /// Restarts the process and reloads the last file if the process has exited, so that the next check doesn't pay for
    /// startup.
    ///
    /// # Errors
    /// Returns [`ExerciseError::NoLanguage`] if the process can't be started.
    pub fn warm_up(&mut self) -> Result<(), ExerciseError> {
        self.ensure_running().map(drop)
    }

    /// Loads a file, replacing the previous one. `class` names the class that `new` instantiates. A compile error is
    /// returned in the `Reply`.
    ///
    /// # Errors
    /// Returns [`ExerciseError::NoLanguage`] if the process can't be started, and [`ExerciseError::Stopped`] if it was
    /// canceled.
    pub fn load(
        &mut self,
        file: &Path,
        class: Option<&str>,
        adapter: Option<&'static str>,
    ) -> Result<Reply, ExerciseError> {
        self.load_source(Source {
            // Use an absolute path, because the process may have a different working directory.
            file: std::path::absolute(file).map_err(ExerciseError::map_io_error(file))?,
            text: None,
            class: class.map(str::to_owned),
            adapter,
        })
    }

    /// Loads `text` into an embedded interpreter, as a file called `name`.
    pub(crate) fn load_text(
        &mut self,
        name: &str,
        text: &str,
        class: Option<&str>,
        adapter: Option<&'static str>,
    ) -> Result<Reply, ExerciseError> {
        self.load_source(Source {
            file: name.into(),
            text: Some(text.to_owned()),
            class: class.map(str::to_owned),
            adapter,
        })
    }

    fn load_source(&mut self, source: Source) -> Result<Reply, ExerciseError> {
        self.source = Some(source);
        self.reload()
    }

    /// Loads the current file again, which resets its global and static variables.
    pub(crate) fn reload(&mut self) -> Result<Reply, ExerciseError> {
        // If the process had exited, restarting it also loads the file.
        match self.ensure_running()? {
            Some(loaded) => Ok(loaded),
            None => self.send_load_request(),
        }
    }

    /// Runs one call on the object with the given number.
    ///
    /// # Errors
    /// Returns [`ExerciseError::NoLanguage`] if the process can't be started, and [`ExerciseError::Stopped`] if the
    /// call was canceled.
    pub fn call(&mut self, step: &Step, object: u64) -> Result<Reply, ExerciseError> {
        let step = Step {
            on: object,
            ..step.clone()
        };
        let reply = self.calls(std::slice::from_ref(&step))?.pop();
        Ok(reply.unwrap_or_else(|| Reply::process_exited("it did not respond")))
    }

    /// Runs the calls in order and stops after the first one that fails. The calls are sent as a batch, which is much
    /// faster than sending them individually.
    ///
    /// # Errors
    /// Returns [`ExerciseError::NoLanguage`] if the process can't be started, and [`ExerciseError::Stopped`] if the
    /// calls were canceled.
    pub fn calls(&mut self, steps: &[Step]) -> Result<Vec<Reply>, ExerciseError> {
        if let Some(loaded) = self.ensure_running()?
            && loaded.answer.is_err()
        {
            return Ok(vec![loaded]);
        }
        let mut replies: Vec<Reply> = Vec::new();
        while replies.len() < steps.len() && replies.last().is_none_or(|last| last.answer.is_ok()) {
            let left = &steps[replies.len()..];
            let orders = left.iter().map(|step| self.encode_request(step)).collect();
            match self.send_batch(orders, 0)? {
                Ok(more) => replies.extend(left.iter().zip(more).map(|(step, mut reply)| {
                    if let (true, Err(Raised::Exception { kind, .. })) =
                        (step.may_raise, &reply.answer)
                    {
                        reply.answer = Ok(Value::Text(kind.clone()));
                    }
                    reply
                })),
                Err(silent) if steps.len() == 1 => return Ok(vec![silent]),
                // The process died without reporting which call was running, so retry the calls individually to find
                // it.
                Err(_) => return self.call_one_by_one(steps),
            }
        }
        Ok(replies)
    }

    fn call_one_by_one(&mut self, steps: &[Step]) -> Result<Vec<Reply>, ExerciseError> {
        let mut replies = Vec::new();
        for step in steps {
            let reply = self.call(step, step.on)?;
            let is_last = reply.answer.is_err();
            replies.push(reply);
            if is_last {
                break;
            }
        }
        Ok(replies)
    }

    fn encode_request(&self, step: &Step) -> Json {
        let name = match step.method {
            "new" => "new".to_owned(),
            method => self.language().convert_identifier(method),
        };
        let with: Vec<Json> = step.with.iter().map(Value::to_json).collect();
        json!({ "call": name, "on": step.on, "with": with, "may_raise": step.may_raise })
    }

    /// Starts a process and loads the file if no process is running. Returns the load's reply if it did so.
    fn ensure_running(&mut self) -> Result<Option<Reply>, ExerciseError> {
        let HarnessTransport::Child {
            runtime,
            process: process @ None,
        } = &mut self.transport
        else {
            return Ok(None);
        };
        *process = Some(runtime.start_process()?);
        self.send_load_request().map(Some)
    }

    fn send_load_request(&mut self) -> Result<Reply, ExerciseError> {
        if let HarnessTransport::Attached { .. } = self.transport {
            // The test has already loaded the learner's code.
            return Ok(Reply::new(Ok(Value::Nothing)));
        }
        let Some(Source {
            file,
            text,
            class,
            adapter,
        }) = &self.source
        else {
            return Ok(Reply::new(Ok(Value::Nothing)));
        };
        let mut load = json!({ "file": file.to_string_lossy(), "make": class, "adapter": adapter });
        if let Some(text) = text {
            load["text"] = text.as_str().into();
        }
        if self.language() == Language::Java {
            let libraries = maven::resolve_library_jars(file, &self.stop)?;
            load["libraries"] = libraries.iter().map(|it| it.to_string_lossy()).collect();
        }
        let compile_seconds_max = match &self.transport {
            HarnessTransport::Child { runtime, .. } => runtime.compile_seconds_max(),
            HarnessTransport::Embedded(_) | HarnessTransport::Attached { .. } => 0,
        };
        let replies = self.send_batch(vec![json!({ "load": load })], compile_seconds_max)?;
        Ok(match replies {
            Ok(mut replies) => replies.remove(0),
            Err(silent) => silent,
        })
    }

    /// Sends a batch of requests and returns the replies to a non-empty prefix of them. The inner `Err` describes why
    /// the process didn't reply.
    fn send_batch(
        &mut self,
        mut orders: Vec<Json>,
        more_seconds: u32,
    ) -> Result<Result<Vec<Reply>, Reply>, ExerciseError> {
        for order in orders.iter_mut().filter(|_| self.slot > 0) {
            order["slot"] = self.slot.into();
        }
        let replies = self.exchange_batch(orders, more_seconds)?;
        for reply in replies.iter().flatten() {
            self.keep_printed_lines(reply);
        }
        Ok(replies)
    }

    fn exchange_batch(
        &mut self,
        orders: Vec<Json>,
        more_seconds: u32,
    ) -> Result<Result<Vec<Reply>, Reply>, ExerciseError> {
        if self.stop.is_stopped() {
            return Err(ExerciseError::Stopped);
        }
        let orders = Json::Array(orders);
        let (runtime, running) = match &mut self.transport {
            HarnessTransport::Child { runtime, process } => (runtime, process),
            HarnessTransport::Embedded(python) => {
                return Ok(Reply::parse_batch(&python.send_request(&orders)?));
            }
            HarnessTransport::Attached { exchange, .. } => {
                let line = exchange(&orders.to_string()).ok_or(ExerciseError::Stopped)?;
                return Ok(Reply::parse_batch(
                    &serde_json::from_str(&line).unwrap_or_default(),
                ));
            }
        };
        let Some(process) = running else {
            return Ok(Err(Reply::process_exited("it did not start")));
        };
        // The child enforces the per-call timeout and reports the line. This longer timeout is a backstop for a child
        // that can't. It allows for the last call starting just as the batch's time runs out.
        let seconds_max = 6 * CALL_SECONDS_MAX + more_seconds;
        let mut must_restart = false;
        let replies = match process.send_batch(&orders, seconds_max, &self.stop) {
            Ok(response) => {
                let answers = response.as_array().map_or(&[][..], Vec::as_slice);
                let setup_failure =
                    |answer: &Json| answer["setup_failed"].as_str().map(str::to_owned);
                if let Some(cause) = answers.iter().find_map(setup_failure) {
                    *running = None;
                    return Err(runtime.startup_error(&cause));
                }
                // A harness asks for a new process when it can't stop a call that timed out.
                must_restart = answers.iter().any(|answer| answer["restart"] == true);
                Reply::parse_batch(&response)
            }
            Err(NoResponse::Late) => Err(Reply::new(Err(Raised::Stuck { frames: Vec::new() }))),
            Err(silence) => Err(Reply::process_exited(&silence.to_string())),
        };
        if must_restart || replies.is_err() {
            *running = None;
        }
        match self.stop.is_stopped() {
            true => Err(ExerciseError::Stopped),
            false => Ok(replies),
        }
    }
}

impl Reply {
    fn new(answer: Result<Value, Raised>) -> Self {
        Self {
            answer,
            printed: String::new(),
            more: 0,
        }
    }

    fn process_exited(how: &str) -> Self {
        Self::new(Err(Raised::Gone {
            text: how.to_owned(),
        }))
    }

    /// Parses the response to a batch, which must have at least one answer.
    fn parse_batch(response: &Json) -> Result<Vec<Self>, Self> {
        match response.as_array().filter(|answers| !answers.is_empty()) {
            Some(answers) => Ok(answers.iter().map(Self::from_json).collect()),
            None => Err(Self::process_exited("it did not respond")),
        }
    }

    fn from_json(answer: &Json) -> Self {
        let text = |name: &str| answer[name].as_str().unwrap_or_default().to_owned();
        let frames = |name: &str| -> Vec<Frame> {
            let frames = answer[name].as_array().into_iter().flatten();
            frames.filter_map(Frame::from_json).collect()
        };
        let outcome = if answer.get("raised").is_some() {
            Err(Raised::Exception {
                kind: text("raised"),
                text: text("text"),
                frames: frames("frames"),
            })
        } else if answer.get("stuck").is_some() {
            Err(Raised::Stuck {
                frames: frames("stuck"),
            })
        } else {
            Ok(Value::from_json(&answer["value"]))
        };
        Self {
            answer: outcome,
            printed: text("printed"),
            more: answer["more"].as_u64().unwrap_or(0),
        }
    }
}
