//! Runs the learner's program as a child process, one step at a time, and explains how it misbehaved.
//!
//! The caller's thread reads and writes the pipes directly, which keeps a step cheap. A watchdog thread kills a process
//! that hangs, and that ends the blocked call.

mod tree;

use core::time::Duration;
use std::io::{self, BufRead, BufReader, Read, Write};
use std::path::PathBuf;
use std::process::{ChildStderr, ChildStdin, ChildStdout, Command, Stdio};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError, Weak};
use std::thread;

use self::tree::ProcessTree;
use crate::limits::{
    FIRST_STEP_TIMEOUTS, STDERR_TAIL_BYTES, STEP_EFFECTS_MAX, STEP_OUTPUT_BYTES_MAX, STEP_TIMEOUT,
};
use crate::protocol::{Effect, Event, printable_excerpt};

const WATCHDOG_INTERVAL: Duration = Duration::from_millis(100);
/// How many intervals a process gets to exit after it has closed a pipe.
const EXIT_INTERVALS_MAX: usize = 50;

/// The command that starts one node.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Program {
    /// The executable and its arguments.
    pub arguments: Vec<String>,
    /// The working directory.
    pub folder: PathBuf,
    /// What to do if the executable is missing.
    pub install: String,
    /// The real time that one step may take.
    pub step_timeout: Duration,
}

impl Program {
    /// Creates a program that runs in `folder`.
    #[must_use]
    pub fn new(arguments: Vec<String>, folder: PathBuf) -> Self {
        let install = "Check that it's installed and on your PATH.".to_owned();
        Self {
            arguments,
            folder,
            install,
            step_timeout: STEP_TIMEOUT,
        }
    }

    /// Returns the command, with its arguments and working directory.
    #[must_use]
    pub fn command(&self) -> Command {
        let mut command = Command::new(self.arguments.first().map_or("", String::as_str));
        command
            .args(self.arguments.iter().skip(1))
            .current_dir(&self.folder);
        // A relative path would name another folder in the program's working directory.
        for name in ["TMPDIR", "TMP", "TEMP"] {
            if let Some(Ok(folder)) = std::env::var_os(name).map(std::path::absolute) {
                command.env(name, folder);
            }
        }
        command
    }

    /// Explains why the command didn't start, and what to install.
    #[must_use]
    pub fn describe_start_error(&self, error: &io::Error) -> String {
        format!(
            "Can't run `{}`: {error}. {}",
            self.arguments.join(" "),
            self.install
        )
    }
}

/// The reason why a process can't be used. The process has been killed.
#[derive(Clone, Debug, thiserror::Error)]
#[error("{0}")]
pub struct ProcessError(String);

/// The state that the watchdog and the reader of standard error share with the caller.
#[derive(Debug)]
struct SharedProcessState {
    tree: ProcessTree,
    /// The time left for the current step. Counting it down means that suspending Kvorum doesn't look like a hang.
    remaining: Option<Duration>,
    has_timed_out: bool,
    stderr_tail: Vec<u8>,
    step_stderr_bytes: usize,
    is_stderr_closed: bool,
}

fn lock(watched: &Mutex<SharedProcessState>) -> MutexGuard<'_, SharedProcessState> {
    watched.lock().unwrap_or_else(PoisonError::into_inner)
}

/// A running node. Dropping it kills the process and its descendants.
#[derive(Debug)]
pub struct NodeProcess {
    stdin: ChildStdin,
    stdout: BufReader<ChildStdout>,
    watched: Arc<Mutex<SharedProcessState>>,
    step_timeout: Duration,
    has_stepped: bool,
    /// The current step's last log line. A step that fails has no effects, so its error quotes this.
    last_log_line: Option<String>,
    /// The size of the last step's effects.
    pub(crate) output_bytes: usize,
}

impl NodeProcess {
    /// Starts the program. Its first event must be [`Event::init`].
    ///
    /// # Errors
    /// Fails if the operating system can't start it.
    pub fn spawn(program: &Program) -> Result<Self, ProcessError> {
        Self::try_spawn(program).map_err(|error| ProcessError(program.describe_start_error(&error)))
    }

    fn try_spawn(program: &Program) -> io::Result<Self> {
        let mut command = program.command();
        command
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .stderr(Stdio::piped());
        let mut tree = ProcessTree::spawn(&mut command)?;
        let child = &mut tree.child;
        let (Some(stdin), Some(stdout), Some(stderr)) =
            (child.stdin.take(), child.stdout.take(), child.stderr.take())
        else {
            return Err(io::ErrorKind::BrokenPipe.into());
        };
        let watched = Arc::new(Mutex::new(SharedProcessState {
            tree,
            remaining: None,
            has_timed_out: false,
            stderr_tail: Vec::new(),
            step_stderr_bytes: 0,
            is_stderr_closed: false,
        }));
        let (for_watchdog, for_stderr) = (Arc::downgrade(&watched), Arc::downgrade(&watched));
        thread::Builder::new().spawn(move || run_watchdog(&for_watchdog))?;
        thread::Builder::new().spawn(move || drain_stderr(stderr, &for_stderr))?;
        Ok(Self {
            stdin,
            stdout: BufReader::new(stdout),
            watched,
            step_timeout: program.step_timeout,
            has_stepped: false,
            last_log_line: None,
            output_bytes: 0,
        })
    }

    /// Returns the operating system's id for the process.
    #[must_use]
    pub fn id(&self) -> u32 {
        lock(&self.watched).tree.child.id()
    }

    /// Delivers an event, and returns its effects without the final `done`. Printed lines become `log` effects.
    ///
    /// # Errors
    /// Fails, and kills the process, if it exits, hangs, floods its output or writes an invalid effect.
    pub fn deliver_event(&mut self, event: &Event) -> Result<Vec<Effect>, ProcessError> {
        let timeout = self.step_timeout
            * if self.has_stepped {
                1
            } else {
                FIRST_STEP_TIMEOUTS
            };
        self.has_stepped = true;
        self.last_log_line = None;
        lock(&self.watched).remaining = Some(timeout);
        let result = self.write_event_and_read_effects(event);
        lock(&self.watched).remaining = None;
        let result = result.unwrap_or_else(|_| Err(self.explain_closed_pipe(timeout)));
        let mut watched = lock(&self.watched);
        watched.step_stderr_bytes = 0;
        result.map_err(|cause| {
            watched.tree.kill();
            let (kind, node) = (event.body["type"].as_str().unwrap_or_default(), &event.dest);
            let mut text = format!(
                "While handling `{}` from {}, {node} {cause}",
                printable_excerpt(kind),
                event.src
            );
            if let Some(line) = &self.last_log_line {
                text.push_str(&format!(
                    "\nThe last line that it printed or logged in this step was:\n    {line}"
                ));
            }
            if !watched.stderr_tail.is_empty() {
                text.push_str("\nIts standard error ends with:");
                for line in String::from_utf8_lossy(&watched.stderr_tail).lines() {
                    text.push_str(&format!("\n    {}", printable_excerpt(line)));
                }
            }
            ProcessError(text)
        })
    }

    /// The outer error is a closed pipe, and the inner one describes invalid output.
    fn write_event_and_read_effects(
        &mut self,
        event: &Event,
    ) -> io::Result<Result<Vec<Effect>, String>> {
        let mut line = serde_json::to_vec(event)?;
        line.push(b'\n');
        self.stdin.write_all(&line)?;
        let mut effects = Vec::new();
        self.output_bytes = 0;
        loop {
            line.clear();
            let allowed = (STEP_OUTPUT_BYTES_MAX + 1 - self.output_bytes) as u64;
            self.output_bytes += self
                .stdout
                .by_ref()
                .take(allowed)
                .read_until(b'\n', &mut line)?;
            if self.output_bytes > STEP_OUTPUT_BYTES_MAX || effects.len() > STEP_EFFECTS_MAX {
                return Ok(Err(format!(
                    "flooded its standard output. One step may write {STEP_EFFECTS_MAX} effects and {} MiB. Look for \
                     an endless loop.",
                    STEP_OUTPUT_BYTES_MAX >> 20
                )));
            }
            if line.last() != Some(&b'\n') {
                return Err(io::ErrorKind::UnexpectedEof.into());
            }
            match parse_effect_line(&line, &event.dest) {
                Ok(Some(effect)) => {
                    if let Effect::Log { text } = &effect {
                        self.last_log_line = Some(printable_excerpt(text));
                    }
                    effects.push(effect);
                }
                Ok(None) => {
                    // Text that is printed after `done` stays in the buffer, and is logged with the next step.
                    let rest = String::from_utf8_lossy(self.stdout.buffer());
                    return Ok(match rest.lines().find(|line| resembles_effect(line)) {
                        Some(extra) => Err(format!(
                            "wrote an effect after `done`, which must end the step:\n    {}",
                            printable_excerpt(extra)
                        )),
                        None => Ok(effects),
                    });
                }
                Err(cause) => return Ok(Err(cause)),
            }
        }
    }

    fn explain_closed_pipe(&self, timeout: Duration) -> String {
        let mut status = None;
        for _ in 0..EXIT_INTERVALS_MAX {
            let mut watched = lock(&self.watched);
            if watched.step_stderr_bytes > STEP_OUTPUT_BYTES_MAX {
                return "flooded its standard error. Look for an endless loop.".to_owned();
            }
            if watched.has_timed_out {
                return format!(
                    "hung: it didn't finish the step in {timeout:?}. Look for an endless loop or a blocking call, and \
                     check that it writes `done` and a newline, and flushes standard output."
                );
            }
            status = watched.tree.child.try_wait().ok().flatten();
            if status.is_some() && watched.is_stderr_closed {
                break;
            }
            drop(watched);
            thread::sleep(WATCHDOG_INTERVAL);
        }
        let what = status.map_or("closed its standard input or output".to_owned(), |status| {
            format!("exited ({status})")
        });
        format!("{what}. A node must keep handling events until its standard input closes.")
    }
}

impl Drop for NodeProcess {
    fn drop(&mut self) {
        lock(&self.watched).tree.kill();
    }
}

fn parse_effect_line(line: &[u8], node: &str) -> Result<Option<Effect>, String> {
    let line = str::from_utf8(line)
        .map_err(|_| "wrote invalid UTF-8. Set the encoding of standard output to UTF-8.")?;
    Effect::parse(line, node).or_else(|why| {
let excerpt = printable_excerpt(line);
if ends_with_effect(line, node) {
return Err(format!("printed text and an effect on one line. End what you print with a newline.\n    {excerpt}"));
}
if resembles_effect(line) {
return Err(format!("wrote an invalid effect: {}.\n    {excerpt}", printable_excerpt(&why)));
}
Ok(Some(Effect::Log { text: line.trim_end().to_owned() }))
})
}

fn resembles_effect(line: &str) -> bool {
    line.trim_start().starts_with('{') && line.contains("\"body\"")
}

/// Logging such a line would silently drop its effect.
fn ends_with_effect(line: &str, node: &str) -> bool {
    line.match_indices('{')
        .any(|(at, _)| Effect::parse(&line[at..], node).is_ok())
}

fn run_watchdog(watched: &Weak<Mutex<SharedProcessState>>) {
    loop {
        thread::sleep(WATCHDOG_INTERVAL);
        let Some(watched) = watched.upgrade() else {
            return;
        };
        let mut watched = lock(&watched);
        let Some(remaining) = watched.remaining else {
            continue;
        };
        watched.remaining = remaining.checked_sub(WATCHDOG_INTERVAL);
        watched.has_timed_out = watched.remaining.is_none();
        // A descendant can keep the pipes open after the node itself has exited.
        if watched.has_timed_out || matches!(watched.tree.child.try_wait(), Ok(Some(_))) {
            return watched.tree.kill();
        }
    }
}

fn drain_stderr(mut stderr: ChildStderr, watched: &Weak<Mutex<SharedProcessState>>) {
    let mut buffer = [0; STDERR_TAIL_BYTES];
    loop {
        let count = stderr.read(&mut buffer).unwrap_or(0);
        let Some(watched) = watched.upgrade() else {
            return;
        };
        let mut watched = lock(&watched);
        watched.stderr_tail.extend_from_slice(&buffer[..count]);
        let excess = watched.stderr_tail.len().saturating_sub(STDERR_TAIL_BYTES);
        watched.stderr_tail.drain(..excess);
        watched.step_stderr_bytes += count;
        if watched.step_stderr_bytes > STEP_OUTPUT_BYTES_MAX {
            watched.tree.kill();
        }
        if count == 0 {
            watched.is_stderr_closed = true;
            return;
        }
    }
}
