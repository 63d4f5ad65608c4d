//! Finds the learner's JDK and caches two artifacts that speed up each check: the compiled harness, and a class data
//! sharing (CDS) archive of the compiler's classes. The JVM memory-maps the archive instead of loading and verifying
//! those classes.
#![expect(
    clippy::disallowed_methods,
    reason = "this runs the Java compiler and caches its output"
)]

use std::env::consts::EXE_SUFFIX;
use std::ffi::OsString;
use std::path::{Path, PathBuf};
use std::process::Command;

use kvorum::base::hash::{hash64, hash64_with};

use super::process::describe_exit;
use super::runtime::startup_error;
use crate::error::ExerciseError;
use crate::host::{configured_runtime, find_program_via_env_var, on_path};
use crate::language::Language;

const HARNESS: &str = include_str!("Harness.java");
/// The oldest supported version of Java.
const JAVA_MIN: u64 = 17;

/// The cache subdirectory that holds the compiled harness.
pub(super) const CLASSES: &str = "classes";
/// The file name of the class data sharing archive for the compiler, in the cache directory.
pub(super) const ARCHIVE: &str = "compiler.jsa";
/// JVM options that favor fast startup over peak throughput, because these processes run for only seconds.
pub(super) const JAVA_QUICK: [&str; 2] = ["-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"];

/// A JDK installation, identified by the directory that contains `java` and `javac`.
#[derive(Clone, Debug)]
pub(super) struct Jdk {
    programs: PathBuf,
}

impl Jdk {
    /// Tries the JDKs named by `KVORUM_JAVA`, `JAVA_HOME` and `PATH` in that order, and returns the first success.
    /// If none works, the error is that of the first one.
    pub(super) fn try_each_installed<T>(
        mut attempt: impl FnMut(&Self) -> Result<T, ExerciseError>,
    ) -> Result<T, ExerciseError> {
        let beside = |program: PathBuf| program.with_file_name(format!("javac{EXE_SUFFIX}"));
        let compilers = [
            // A Java runtime that is not a JDK has no compiler.
            configured_runtime(Language::Java)
                .map(beside)
                .filter(|compiler| compiler.is_file()),
            find_program_via_env_var("JAVA_HOME", "bin/javac"),
            on_path("javac"),
        ];
        let mut first_error = None;
        for compiler in compilers.into_iter().flatten() {
            let compiler = std::path::absolute(&compiler).unwrap_or(compiler);
            let programs = compiler.parent().map(Path::to_owned).unwrap_or_default();
            match attempt(&Self { programs }) {
                Ok(done) => return Ok(done),
                Err(error) => first_error = first_error.or(Some(error)),
            }
        }
        Err(first_error.unwrap_or_else(|| missing_jdk_error("javac was not found")))
    }

    pub(super) fn program_path(&self, name: &str) -> PathBuf {
        self.programs.join(format!("{name}{EXE_SUFFIX}"))
    }

    /// Returns the directory under `cache` that holds the compiled harness and the archive, building it on first use.
    /// The directory is renamed into place atomically, so concurrent commands are safe.
    pub(super) fn prepare_harness(&self, cache: &Path) -> Result<PathBuf, ExerciseError> {
        // With this variable, all exercise folders share one compiled harness.
        let shared =
            std::env::var_os("KVORUM_CACHE_DIR").and_then(|it| std::path::absolute(it).ok());
        let cache = shared.as_deref().unwrap_or(cache);
        let kept = cache.join(format!("java-{:016x}", self.cache_key()));
        if kept.is_dir() {
            return Ok(kept);
        }
        std::fs::create_dir_all(cache).map_err(ExerciseError::map_io_error(cache))?;
        let folder = tempfile::tempdir_in(cache).map_err(ExerciseError::map_io_error(cache))?;
        let source = folder.path().join("Harness.java");
        std::fs::write(&source, HARNESS).map_err(ExerciseError::map_io_error(&source))?;
        let made = folder.path().join("made");
        self.compile_harness(&source, &made)?;
        match std::fs::rename(&made, &kept) {
            // Another process created the directory first.
            Err(_) if kept.is_dir() => Ok(kept),
            moved => moved
                .map(|()| kept.clone())
                .map_err(ExerciseError::map_io_error(kept)),
        }
    }

    /// Returns a cache key for the harness source and the JDK release, because an archive works only with the JDK that
    /// created it.
    fn cache_key(&self) -> u64 {
        let compiler = self.program_path("javac");
        let real = compiler.canonicalize().unwrap_or(compiler);
        let release = real
            .parent()
            .and_then(Path::parent)
            .map(|home| home.join("release"));
        // A version manager's shim has no `release` file. The key then stays the same after an upgrade, and the new JVM
        // ignores the stale archive.
        let release = release.and_then(|release| std::fs::read(release).ok());
        hash64_with(hash64(HARNESS.as_bytes()), &release.unwrap_or_default())
    }

    /// Compiles the harness and creates the archive in one `javac` run, which dumps its own loaded classes on exit.
    fn compile_harness(&self, source: &Path, made: &Path) -> Result<(), ExerciseError> {
        let classes = made.join(CLASSES);
        std::fs::create_dir_all(&classes).map_err(ExerciseError::map_io_error(&classes))?;
        let compiler = self.program_path("javac");
        let run = |options: &[OsString]| {
            Command::new(&compiler)
                .args(options)
                .args(["--release", &JAVA_MIN.to_string()])
                .args(["-nowarn", "-encoding", "UTF-8", "-d"])
                .args([&classes, source])
                .output()
                .map_err(|error| startup_error(&compiler, &error.to_string()))
        };
        let mut archive = OsString::from("-J-XX:ArchiveClassesAtExit=");
        archive.push(made.join(ARCHIVE));
        let mut quick = vec![archive];
        quick.extend(JAVA_QUICK.map(|option| format!("-J{option}").into()));
        if run(&quick)?.status.success() {
            return Ok(());
        }
        // Retry without the `quick` options, which only save time. The JVM rejects them if the JDK has no class data
        // archive of its own, or if the environment selects another garbage collector.
        let plain = run(&[])?;
        if plain.status.success() {
            return Ok(());
        }
        Err(match self.major_version() {
            Some(version) if version < JAVA_MIN => {
                missing_jdk_error(&format!("{} is version {version}", compiler.display()))
            }
            _ => {
                let output = [plain.stderr, plain.stdout].concat();
                startup_error(&compiler, &describe_exit(plain.status, &output))
            }
        })
    }

    /// Asks the compiler for its major version, which it prints as `javac 11.0.2` or `javac 1.8.0`.
    fn major_version(&self) -> Option<u64> {
        let output = Command::new(self.program_path("javac"))
            .arg("-version")
            .output()
            .ok()?;
        let output = String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).into_owned();
        let version = output
            .lines()
            .find_map(|line| line.strip_prefix("javac "))?;
        let version = version.strip_prefix("1.").unwrap_or(version);
        version
            .split(|c: char| !c.is_ascii_digit())
            .next()?
            .parse()
            .ok()
    }
}

fn missing_jdk_error(what: &str) -> ExerciseError {
    ExerciseError::NoLanguage(format!(
        "JDK {JAVA_MIN} or newer is required ({what}); install one, or set JAVA_HOME to its folder"
    ))
}
