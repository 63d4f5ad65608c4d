//! Runs a learner's file as a standalone program, as if it were started from a terminal.
#![expect(
    clippy::disallowed_methods,
    reason = "this drives a process of the operating system"
)]

use std::io::{PipeReader, Read as _};
use std::path::Path;
use std::process::{Command, ExitStatus, Stdio};
use std::sync::mpsc::{Receiver, channel};
use std::time::{Duration, Instant};

use super::{Harness, HarnessTransport, MEMORY_MIB_MAX};
use crate::error::ExerciseError;
use crate::language::Language;

/// The time limit for a program, in seconds.
pub const PROGRAM_SECONDS_MAX: u64 = 30;
/// The maximum amount of a program's output to keep, in bytes.
pub const PRINTED_BYTES_MAX: usize = 1 << 16;

/// How often to check whether the program has exited.
const LOOK_TIME: Duration = Duration::from_millis(20);
/// How long to wait for remaining output after the program exits. One of its child processes may keep the pipe open.
const FINAL_OUTPUT_TIMEOUT: Duration = Duration::from_millis(500);

/// Limits memory as `harness.py` does, and then runs Python again with the remaining arguments. Replacing the process
/// keeps this wrapper out of the program's tracebacks.
const PYTHON_LIMITED: &str = "\
import os, sys
sys.path[:] = filter(None, sys.path)
try:
    import resource
    resource.setrlimit(resource.RLIMIT_DATA, (int(sys.argv[1]),) * 2)
except (ImportError, ValueError, OSError):
    pass
os.execv(sys.executable, [sys.executable, *sys.argv[2:]])
";

/// The result of running a program.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Ran {
    /// The start of the program's combined standard output and standard error.
    pub printed: String,
    /// The number of output bytes that were dropped from `printed`.
    pub more: u64,
    /// A message if the program timed out or exited with an error.
    pub failure: Option<String>,
}

impl Harness {
    /// Runs a file as a program. The program is killed after `PROGRAM_SECONDS_MAX`, or when the cancellation flag
    /// passed to [`set_stopper`](Self::set_stopper) is set. `library` is a JAR to put on the class path of a Java program.
    ///
    /// # Errors
    /// Returns [`ExerciseError::Stopped`] if the run was canceled, and [`ExerciseError::File`] if the program can't be
    /// started.
    pub fn run(&self, file: &Path, library: Option<&Path>) -> Result<Ran, ExerciseError> {
        let failed = |error| ExerciseError::map_io_error(file)(error);
        let HarnessTransport::Child { runtime, .. } = &self.transport else {
            return Err(failed(std::io::ErrorKind::Unsupported.into()));
        };
        let (output, writer) = std::io::pipe().map_err(failed)?;
        let mut command = Command::new(&runtime.program);
        match runtime.language {
            Language::Python => {
                // Only Linux enforces the limit, and Windows can't replace a process.
                if cfg!(target_os = "linux") {
                    let bytes = u64::from(MEMORY_MIB_MAX) << 20;
                    command.args(["-c", PYTHON_LIMITED, &bytes.to_string()]);
                }
                command.args(["-u", "-X", "utf8"]);
            }
            Language::Java => {
                command.arg("-enableassertions");
                if let Some(library) = library {
                    // Without this option, Java 24 and newer print a warning when the bindings load.
                    command.arg("--enable-native-access=ALL-UNNAMED");
                    command.arg("-cp").arg(library);
                }
            }
        }
        command.args(&runtime.options);
        // Pass only the file name, because the program's error messages repeat the path as given.
        command.arg(file.file_name().unwrap_or(file.as_os_str()));
        command.current_dir(file.parent().unwrap_or(Path::new(".")));
        command.stdin(Stdio::null());
        command.stdout(writer.try_clone().map_err(failed)?);
        command.stderr(writer);
        let mut child = command.spawn().map_err(failed)?;
        // `command` holds the pipe's write end, and the reader sees EOF only after every writer is closed.
        drop(command);
        let printed = spawn_output_reader(output);
        let end = Instant::now() + Duration::from_secs(PROGRAM_SECONDS_MAX);
        let status = loop {
            if let Some(status) = child.try_wait().map_err(failed)? {
                break Some(status);
            }
            if self.stop.is_stopped() || Instant::now() > end {
                drop(child.kill());
                drop(child.wait());
                break None;
            }
            std::thread::sleep(LOOK_TIME);
        };
        if status.is_none() && self.stop.is_stopped() {
            return Err(ExerciseError::Stopped);
        }
        let (printed, more) = collect_output(&printed);
        Ok(Ran {
            printed,
            more,
            failure: describe_failure(status),
        })
    }
}

fn describe_failure(status: Option<ExitStatus>) -> Option<String> {
    match status {
        Some(status) if status.success() => None,
        Some(status) => Some(format!("The program failed with {status}.")),
        None => Some(timeout_message()),
    }
}

pub(super) fn timeout_message() -> String {
    format!("The program timed out after {PROGRAM_SECONDS_MAX} seconds.")
}

/// Reads the program's output on a new thread and sends it in chunks. Output beyond the size limit is only counted.
fn spawn_output_reader(mut output: PipeReader) -> Receiver<(Vec<u8>, u64)> {
    let (writer, printed) = channel();
    std::thread::spawn(move || {
        let mut room = PRINTED_BYTES_MAX;
        let mut chunk = [0; 4096];
        while let Ok(length @ 1..) = output.read(&mut chunk) {
            let kept = length.min(room);
            room -= kept;
            let more = (length - kept) as u64;
            if writer.send((chunk[..kept].to_vec(), more)).is_err() {
                break;
            }
        }
    });
    printed
}

fn collect_output(output: &Receiver<(Vec<u8>, u64)>) -> (String, u64) {
    let end = Instant::now() + FINAL_OUTPUT_TIMEOUT;
    let (mut printed, mut more) = (Vec::new(), 0);
    while let Ok((kept, beyond)) =
        output.recv_timeout(end.saturating_duration_since(Instant::now()))
    {
        printed.extend(kept);
        more += beyond;
    }
    (String::from_utf8_lossy(&printed).into_owned(), more)
}

#[cfg(test)]
mod tests {
    use super::*;
    use kvorum::base::stop::Stop;

    fn run_python(text: &str) -> Option<Ran> {
        let folder = tempfile::tempdir().unwrap();
        let file = folder.path().join("try.py");
        std::fs::write(&file, text).unwrap();
        // Skip the test if Python isn't installed.
        let harness = Harness::start(Language::Python, folder.path()).ok()?;
        Some(harness.run(&file, None).unwrap())
    }

    #[test]
    fn a_program_runs_as_main_and_long_output_is_truncated() {
        let text =
            "import sys\nprint(__name__, flush=True)\nprint('no', file=sys.stderr)\nsys.exit(3)\n";
        let Some(output) = run_python(text) else {
            return;
        };
        assert_eq!(
            (output.printed.as_str(), output.more),
            ("__main__\nno\n", 0)
        );
        assert!(output.failure.unwrap().contains('3'));
        let long = run_python("print('x' * 1_000_000)").unwrap();
        assert_eq!(long.printed.len(), PRINTED_BYTES_MAX);
        assert_eq!(long.more, 1_000_001 - PRINTED_BYTES_MAX as u64);
        assert_eq!(long.failure, None);
    }

    #[test]
    fn a_running_program_stops_when_canceled() {
        let folder = tempfile::tempdir().unwrap();
        let file = folder.path().join("try.py");
        std::fs::write(&file, "while True: pass\n").unwrap();
        let Ok(mut harness) = Harness::start(Language::Python, folder.path()) else {
            return;
        };
        let stop = Stop::default();
        harness.set_stopper(stop.clone());
        let begin = Instant::now();
        let ended = std::thread::scope(|scope| {
            scope.spawn(|| {
                std::thread::sleep(Duration::from_millis(200));
                stop.stop();
            });
            harness.run(&file, None)
        });
        assert!(matches!(ended, Err(ExerciseError::Stopped)), "{ended:?}");
        assert!(begin.elapsed() < Duration::from_secs(PROGRAM_SECONDS_MAX));
    }
}
