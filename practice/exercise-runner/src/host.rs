//! Locates executables on the learner's machine, including the runtime that launched this command.

use std::env::consts::EXE_SUFFIX;
use std::path::{Path, PathBuf};

use super::language::Language;

/// Returns the executable named by `KVORUM_PYTHON` or `KVORUM_JAVA`. The wheel sets the former to the Python that it is
/// installed in, and the JAR sets the latter to the Java that runs it.
pub(super) fn configured_runtime(language: Language) -> Option<PathBuf> {
    let variable = match language {
        Language::Python => "KVORUM_PYTHON",
        Language::Java => "KVORUM_JAVA",
    };
    std::env::var_os(variable).map(PathBuf::from)
}

/// The JAR that started this command, if one did.
pub(super) fn launcher_jar_path() -> Option<PathBuf> {
    let jar = PathBuf::from(std::env::var_os("KVORUM_JAR")?);
    jar.is_file().then_some(jar)
}

/// Returns the program and the arguments that start this command again.
pub(super) fn relaunch_command() -> Option<Vec<PathBuf>> {
    if let Some(jar) = launcher_jar_path() {
        let java = configured_runtime(Language::Java).unwrap_or_else(|| "java".into());
        return Some(vec![java, "-jar".into(), jar]);
    }
    let program = std::env::current_exe().ok()?;
    let name = program.file_name()?.to_string_lossy().to_lowercase();
    // The wheel runs the command inside Python, whose real path would bypass its virtual environment.
    match name.starts_with("py") {
        true => Some(vec![
            configured_runtime(Language::Python)?,
            "-m".into(),
            "kvorum".into(),
        ]),
        false => Some(vec![program]),
    }
}

/// Returns the path of `program` under the directory in the environment variable `variable`, if that file exists.
pub(super) fn find_program_via_env_var(variable: &str, program: &str) -> Option<PathBuf> {
    let program = format!("{program}{EXE_SUFFIX}");
    let program = PathBuf::from(std::env::var_os(variable)?).join(program);
    program.is_file().then_some(program)
}

/// Searches the `PATH` for an executable called `name`.
#[must_use]
pub fn on_path(name: &str) -> Option<PathBuf> {
    let name = format!("{name}{EXE_SUFFIX}");
    let path = std::env::var_os("PATH")?;
    let mut programs = std::env::split_paths(&path).map(|folder| folder.join(&name));
    programs.find(|program| is_executable(program))
}

#[cfg(unix)]
fn is_executable(file: &Path) -> bool {
    use std::os::unix::fs::PermissionsExt as _;
    let about = file.metadata();
    about.is_ok_and(|about| about.is_file() && about.permissions().mode() & 0o111 != 0)
}

#[cfg(not(unix))]
fn is_executable(file: &Path) -> bool {
    file.is_file()
}
