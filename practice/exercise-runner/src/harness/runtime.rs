//! Finds a Python interpreter or a JVM on the learner's machine.

use std::ffi::OsString;
use std::io::ErrorKind;
use std::path::{Path, PathBuf};
use std::process::Command;

use super::jdk::{ARCHIVE, CLASSES, JAVA_QUICK, Jdk};
use super::process::{NoResponse, Process};
use super::{CALL_SECONDS_MAX, MEMORY_MIB_MAX};
use crate::error::ExerciseError;
use crate::host::{configured_runtime, find_program_via_env_var, on_path};
use crate::language::Language;

pub(super) const PYTHON_HARNESS: &str = include_str!("harness.py");

/// Runs the harness, which is the first argument. Python 2 can run this too, so that it can report its version.
///
/// `python -c` searches the current folder first, where a learner's `heapq.py` would replace the standard module.
/// The launcher removes that entry. If `PYTHONPATH` also names the current folder, that entry moves to the end.
const PYTHON_LAUNCHER: &str = "\
import os, sys
sys.path[:] = sorted(filter(None, sys.path), key=lambda entry: os.path.realpath(entry) == os.path.realpath('.'))
if sys.version_info < PYTHON_MIN:
    print('{\"version\": [%d, %d]}' % sys.version_info[:2])
else:
    exec(sys.argv.pop(1))
";

/// The oldest supported version of Python.
const PYTHON_MIN: (u64, u64) = (3, 10);
/// The highest minor version to look for in a program name such as `python3.14`.
const PYTHON_NAMED_MINOR_MAX: u64 = 30;
/// The initial heap size of a JVM. It overrides a size from the environment that may exceed the memory limit.
const JAVA_INITIAL_HEAP_MIB: u32 = 64;

/// A Python or Java executable and the command line that starts the harness with it.
#[derive(Clone, Debug)]
pub(super) struct Runtime {
    pub(super) language: Language,
    pub(super) program: PathBuf,
    /// The options that the program is known to accept. The playground uses them too.
    pub(super) options: Vec<String>,
    /// The remaining arguments, which run the harness.
    arguments: Vec<OsString>,
    /// The folder to run the harness in, if it is not the current one.
    folder: Option<PathBuf>,
    /// The salt of Python's string hashes.
    pub(super) hash_seed: u32,
}

impl Runtime {
    /// Finds the first usable runtime for `language` and returns it with a running harness process.
    pub(super) fn find_and_start(
        language: Language,
        cache: &Path,
    ) -> Result<(Self, Process), ExerciseError> {
        match language {
            Language::Python => Self::start_python(),
            Language::Java => Jdk::try_each_installed(|jdk| Self::start_java(jdk, cache)),
        }
    }

    /// Starts a new harness process.
    pub(super) fn start_process(&self) -> Result<Process, ExerciseError> {
        match Process::start(&mut self.harness_command()) {
            Ok((process, _)) => Ok(process),
            Err(silence) => Err(self.startup_error(&silence.to_string())),
        }
    }

    pub(super) fn startup_error(&self, cause: &str) -> ExerciseError {
        startup_error(&self.program, cause)
    }

    /// Returns the extra time allowed for compiling a file, in seconds, on top of the normal call timeout.
    pub(super) fn compile_seconds_max(&self) -> u32 {
        match self.language {
            Language::Python => 0,
            Language::Java => 125,
        }
    }

    fn harness_command(&self) -> Command {
        let mut command = Command::new(&self.program);
        command.args(&self.options).args(&self.arguments);
        if let Some(folder) = &self.folder {
            command.current_dir(folder);
        }
        // Python 2 rejects the equivalent option, `-X utf8`.
        command.env("PYTHONUTF8", "1");
        // Fix the hash seed so that sets iterate in the same order in every process, which makes failures reproducible.
        command.env("PYTHONHASHSEED", self.hash_seed.to_string());
        command
    }

    fn start_python() -> Result<(Self, Process), ExerciseError> {
        let launcher = PYTHON_LAUNCHER.replace("PYTHON_MIN", &format!("{PYTHON_MIN:?}"));
        let (mut too_old, mut first_error) = (Vec::new(), None);
        for program in python_interpreter_candidates() {
            let runtime = Self {
                language: Language::Python,
                program,
                // This keeps `__pycache__` out of the learner's folder.
                options: vec!["-B".to_owned()],
                arguments: vec![
                    "-c".into(),
                    launcher.as_str().into(),
                    PYTHON_HARNESS.into(),
                    CALL_SECONDS_MAX.to_string().into(),
                    (u64::from(MEMORY_MIB_MAX) << 20).to_string().into(),
                ],
                folder: None,
                hash_seed: 0,
            };
            let shown = runtime.program.display();
            match Process::start(&mut runtime.harness_command()) {
                Ok((process, version)) if version >= PYTHON_MIN => return Ok((runtime, process)),
                Ok((_, (major, minor))) => too_old.push(format!("{shown} is {major}.{minor}")),
                Err(NoResponse::NotRun(error)) if error.kind() == ErrorKind::NotFound => {}
                Err(silence) => {
                    first_error.get_or_insert_with(|| runtime.startup_error(&silence.to_string()));
                }
            }
        }
        let missing = |found: &str| {
            let (major, minor) = PYTHON_MIN;
            format!(
                "Python {major}.{minor} or newer is required ({found}); install it, or activate an environment that has it"
            )
        };
        let too_old = too_old.join("; ");
        Err(ExerciseError::NoLanguage(
            match (first_error, too_old.is_empty()) {
                (Some(error), true) => return Err(error),
                (Some(error), false) => format!("{}. Kvorum also {error}", missing(&too_old)),
                (None, true) => missing("no Python was found on the PATH"),
                (None, false) => missing(&too_old),
            },
        ))
    }

    fn start_java(jdk: &Jdk, cache: &Path) -> Result<(Self, Process), ExerciseError> {
        let kept = jdk.prepare_harness(cache)?;
        // The JVM splits the class path and the archive path at every colon (a semicolon on Windows), with no way to
        // escape one. If the cache folder's path contains that separator, run the harness there with relative paths.
        let (folder, kept) = match std::env::join_paths([&kept]) {
            Ok(joined) if joined == kept.as_os_str() => (None, kept),
            _ => (Some(kept), PathBuf::new()),
        };
        let mut archive = OsString::from("-XX:SharedArchiveFile=");
        archive.push(kept.join(ARCHIVE));
        let plain = Self {
            language: Language::Java,
            program: jdk.program_path("java"),
            options: vec![
                format!("-Xms{JAVA_INITIAL_HEAP_MIB}m"),
                format!("-Xmx{MEMORY_MIB_MAX}m"),
            ],
            arguments: vec![
                // The JVM's log would be mixed with the answers on standard output.
                "-Xlog:disable".into(),
                "-cp".into(),
                kept.join(CLASSES).into_os_string(),
                "Harness".into(),
                CALL_SECONDS_MAX.to_string().into(),
            ],
            folder,
            hash_seed: 0,
        };
        let mut quick = plain.clone();
        quick.options.extend(JAVA_QUICK.map(str::to_owned));
        // With `-Xshare:auto`, the JVM ignores an archive that is missing or was made by another JDK.
        quick
            .arguments
            .splice(..0, [archive, "-Xshare:auto".into()]);
        match quick.start_process() {
            Ok(process) => Ok((quick, process)),
            // The options that save time can conflict with those in `JAVA_TOOL_OPTIONS`.
            Err(_) => plain.start_process().map(|process| (plain, process)),
        }
    }
}

/// The Python interpreters to try, in order of preference.
fn python_interpreter_candidates() -> impl Iterator<Item = PathBuf> {
    let (major, minor_min) = PYTHON_MIN;
    let newest_first = (minor_min..=PYTHON_NAMED_MINOR_MAX).rev();
    let usual = [
        configured_runtime(Language::Python),
        find_program_via_env_var("VIRTUAL_ENV", "bin/python"),
        find_program_via_env_var("VIRTUAL_ENV", "Scripts/python"),
        Some("python3".into()),
        Some("python".into()),
        // The python.org installer for Windows puts only this launcher on the PATH by default.
        Some("py".into()),
    ];
    let versioned =
        newest_first.filter_map(move |minor| on_path(&format!("python{major}.{minor}")));
    usual.into_iter().flatten().chain(versioned)
}

/// The error for a program that is installed but can't run the checks.
pub(super) fn startup_error(program: &Path, cause: &str) -> ExerciseError {
    ExerciseError::NoLanguage(format!("could not start {}: {cause}", program.display()))
}
