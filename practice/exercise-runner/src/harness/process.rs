//! A child process that exchanges line-delimited JSON over standard input and output.
#![expect(
    clippy::disallowed_methods,
    reason = "this drives a process of the operating system"
)]

use std::convert::Infallible;
use std::fmt;
use std::io::{self, BufRead as _, BufReader, Read as _, Write as _};
use std::process::{Child, ChildStdin, ChildStdout, Command, ExitStatus, Stdio};
use std::sync::mpsc::{Receiver, RecvTimeoutError, SyncSender, sync_channel};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::thread::JoinHandle;
use std::time::{Duration, Instant};

use kvorum::base::stop::Stop;
use serde_json::Value as Json;

/// The maximum size of one response, in bytes. The process is terminated if it sends a longer one.
const ANSWER_BYTES_MAX: u64 = 16 << 20;
/// The timeout for an interpreter to report its version, in seconds. It is generous because some are launched through a
/// wrapper script.
const START_SECONDS_MAX: u32 = 30;
/// How much of a process's most recent diagnostic output is kept, in bytes.
const OUTPUT_BYTES_MAX: usize = 8 << 10;
/// How many of the last lines of that output an error shows.
const SHOWN_LINES_MAX: usize = 6;
/// How many characters of each line an error shows.
const SHOWN_LINE_CHARS_MAX: usize = 300;

/// How long an exiting process is given to clean up its files before it is killed.
const LEAVE_TIME: Duration = Duration::from_millis(300);
/// How long to keep waiting for a response after a cancellation. If the response arrives in time, the process can be
/// reused.
const STOP_TIME: Duration = Duration::from_millis(300);
/// How often to check for cancellation while waiting for a response.
const LOOK_TIME: Duration = Duration::from_millis(50);
/// How often to check whether a process has exited after it closed its output.
const EXIT_POLL_TIME: Duration = Duration::from_millis(2);

#[derive(Debug)]
pub(super) struct Process {
    child: Child,
    asked: Option<ChildStdin>,
    answers: Receiver<Json>,
    output: Output,
    stderr_reader: Option<JoinHandle<()>>,
}

/// The most recent output of a process, other than its answers.
#[derive(Clone, Debug, Default)]
struct Output(Arc<Mutex<Vec<u8>>>);

impl Output {
    fn lock_bytes(&self) -> MutexGuard<'_, Vec<u8>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn push(&self, more: &[u8]) {
        let mut bytes = self.lock_bytes();
        bytes.extend_from_slice(more);
        let excess = bytes.len().saturating_sub(OUTPUT_BYTES_MAX);
        bytes.drain(..excess);
    }
}

impl io::Write for Output {
    fn write(&mut self, more: &[u8]) -> io::Result<usize> {
        self.push(more);
        Ok(more.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

/// Describes a failed process by its exit status and the last lines of its output, which usually name the cause.
pub(super) fn describe_exit(status: ExitStatus, output: &[u8]) -> String {
    let output = String::from_utf8_lossy(output);
    // The frames of a Java stack trace would push out the exception's message.
    let is_useful = |line: &&str| !line.trim().is_empty() && !line.starts_with('\t');
    let lines: Vec<&str> = output.lines().filter(is_useful).collect();
    let mut text = status.to_string();
    for line in &lines[lines.len().saturating_sub(SHOWN_LINES_MAX)..] {
        text.push_str("\n  ");
        text.extend(line.chars().take(SHOWN_LINE_CHARS_MAX));
    }
    text
}

/// The reason that a process didn't respond.
#[derive(Debug)]
pub(super) enum NoResponse {
    /// The process didn't respond before the timeout.
    Late,
    /// The process exited. Holds a description of its exit status and last output.
    Ended(String),
    /// The operating system could not run the program.
    NotRun(io::Error),
}

impl fmt::Display for NoResponse {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Late => formatter.write_str("it did not respond"),
            Self::Ended(how) => formatter.write_str(how),
            Self::NotRun(error) => error.fmt(formatter),
        }
    }
}

impl Process {
    /// Spawns the process and returns it with the major and minor language version from its first line of output.
    pub(super) fn start(command: &mut Command) -> Result<(Self, (u64, u64)), NoResponse> {
        let mut child = command
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .stderr(Stdio::piped())
            .spawn()
            .map_err(NoResponse::NotRun)?;
        let output = Output::default();
        let (sender, answers) = sync_channel(1);
        if let Some(pipe) = child.stdout.take() {
            let output = output.clone();
            std::thread::spawn(move || forward_responses(pipe, &sender, &output));
        }
        // Standard error is read continuously, because a full pipe would block the process.
        let stderr_reader = child.stderr.take().map(|mut stderr| {
            let mut output = output.clone();
            std::thread::spawn(move || drop(io::copy(&mut stderr, &mut output)))
        });
        let mut process = Self {
            asked: child.stdin.take(),
            child,
            answers,
            output,
            stderr_reader,
        };
        let hello = process.wait_for_response(START_SECONDS_MAX, &Stop::default())?;
        let part = |at: usize| hello["version"][at].as_u64().unwrap_or(0);
        Ok((process, (part(0), part(1))))
    }

    /// Sends a batch of requests and waits for the response. If `stop` is set, waits only for a short grace period.
    pub(super) fn send_batch(
        &mut self,
        orders: &Json,
        seconds_max: u32,
        stop: &Stop,
    ) -> Result<Json, NoResponse> {
        if let Some(asked) = &mut self.asked {
            // Use a single write, because each write to a pipe wakes the reader. Ignore errors, because waiting for the
            // response detects a dead process.
            drop(asked.write_all(format!("{orders}\n").as_bytes()));
        }
        self.wait_for_response(seconds_max, stop)
    }

    fn wait_for_response(&mut self, seconds_max: u32, stop: &Stop) -> Result<Json, NoResponse> {
        let mut end = Instant::now() + Duration::from_secs(u64::from(seconds_max));
        let mut is_stopped = false;
        loop {
            match self.answers.recv_timeout(LOOK_TIME) {
                Ok(answer) => return Ok(answer),
                Err(RecvTimeoutError::Disconnected) => {
                    return Err(NoResponse::Ended(self.reap_and_describe_exit()));
                }
                Err(RecvTimeoutError::Timeout) if Instant::now() > end => {
                    return Err(NoResponse::Late);
                }
                Err(RecvTimeoutError::Timeout) => {}
            }
            if stop.is_stopped() && !is_stopped {
                is_stopped = true;
                end = end.min(Instant::now() + STOP_TIME);
            }
        }
    }

    /// Reaps the process and describes its exit status and last output.
    fn reap_and_describe_exit(&mut self) -> String {
        // Killing a process that is already exiting would hide its real exit status.
        let end = Instant::now() + LEAVE_TIME;
        let is_read = || {
            self.stderr_reader
                .as_ref()
                .is_none_or(JoinHandle::is_finished)
        };
        while Instant::now() < end && !(is_read() && matches!(self.child.try_wait(), Ok(Some(_)))) {
            std::thread::sleep(EXIT_POLL_TIME);
        }
        drop(self.child.kill());
        match self.child.wait() {
            Ok(status) => describe_exit(status, &self.output.lock_bytes()),
            Err(error) => error.to_string(),
        }
    }
}

/// Forwards the version line and then each answer, until the process exits or prints something else.
fn forward_responses(
    pipe: ChildStdout,
    sender: &SyncSender<Json>,
    output: &Output,
) -> Option<Infallible> {
    let mut pipe = BufReader::new(pipe);
    let mut has_started = false;
    loop {
        let mut line = Vec::new();
        let mut one = pipe.by_ref().take(ANSWER_BYTES_MAX);
        if one.read_until(b'\n', &mut line).ok()? == 0 {
            return None;
        }
        match serde_json::from_slice::<Json>(&line) {
            Ok(answer) if has_started || answer["version"].is_array() => {
                has_started = true;
                sender.send(answer).ok()?;
            }
            _ if has_started => return None,
            // The JVM prints its startup errors and the notices of its agents on standard output.
            _ => output.push(&line),
        }
    }
}

impl Drop for Process {
    fn drop(&mut self) {
        // Closing standard input tells the process to clean up and exit. Kill it if it doesn't exit in time.
        self.asked = None;
        let last = self.answers.recv_timeout(LEAVE_TIME);
        if last != Err(RecvTimeoutError::Disconnected) {
            drop(self.child.kill());
        }
        drop(self.child.wait());
    }
}
