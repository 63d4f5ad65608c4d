//! Runs the `kvorum` command for `java -jar kvorum.jar`.
//!
//! The JAR contains the native executable, which replaces the JVM in the same process through `exec`. The executable
//! therefore owns the terminal, the signals and the exit code, as if a shell had started it.
#![expect(
    clippy::disallowed_methods,
    reason = "this runs a program and deletes a temporary file"
)]

use std::ffi::OsString;
use std::fs::File;
use std::io;
use std::os::fd::AsRawFd as _;
use std::os::unix::process::CommandExt as _;
use std::path::Path;
use std::process::Command;

use kvorum::Error;

use crate::failure::Failure;
use crate::request::{FIELD_BYTES_SENT_MAX, Request, TEXT_BYTES_MAX};
use crate::response::Response;

/// Replaces this process with the `kvorum` executable, and returns only if that fails.
///
/// The request has six fields: the path of the executable; whether it is temporary, and then the only file in its
/// directory; the command name that the user typed; the path of `java`; the path of the JAR, or an empty string; and the
/// arguments.
pub(crate) fn exec_kvorum(request: &mut Request<'_>) -> Result<Response, Failure> {
    let program = request.read_str("program", TEXT_BYTES_MAX)?;
    let is_temporary = request.read_bool()?;
    let started_by = request.read_str("command", TEXT_BYTES_MAX)?;
    let java = request.read_str("java", TEXT_BYTES_MAX)?;
    let jar = request.read_str("jar", TEXT_BYTES_MAX)?;
    let arguments =
        request.read_list(|request| request.read_str("argument", FIELD_BYTES_SENT_MAX))?;
    let unlinked = is_temporary.then(|| open_and_unlink(Path::new(program)));
    let unlinked = unlinked.transpose().map_err(exec_failure)?;
    let path = match &unlinked {
        Some(file) => format!("/proc/self/fd/{}", file.as_raw_fd()),
        None => program.to_owned(),
    };
    let error = Command::new(path)
        .arg0(started_by)
        .args(raw_arguments(&arguments))
        .env("KVORUM_JAVA", java)
        .env("KVORUM_JAR", jar)
        .exec();
    Err(exec_failure(error))
}

fn exec_failure(error: io::Error) -> Failure {
    Error::io(format!("cannot start the command: {error}")).into()
}

/// Returns the raw OS arguments that correspond to `read`, the arguments as Java decoded them. Java's decoding can lose
/// non-ASCII characters, for example in a container without a locale.
fn raw_arguments(read: &[&str]) -> Vec<OsString> {
    let all: Vec<OsString> = std::env::args_os().collect();
    let own = &all[all.len().saturating_sub(read.len())..];
    let is_same = |(own, read): (&OsString, &&str)| own == read || !read.is_ascii();
    match own.len() == read.len() && own.iter().zip(read).all(is_same) {
        true => own.to_vec(),
        // The process arguments don't match, so another Java program is the caller. Use the arguments it passed.
        false => read.iter().map(OsString::from).collect(),
    }
}

/// Opens the executable, then deletes it and its directory so that nothing is left on disk.
fn open_and_unlink(program: &Path) -> io::Result<File> {
    let file = File::open(program)?;
    std::fs::remove_file(program)?;
    program.parent().map_or(Ok(()), std::fs::remove_dir)?;
    Ok(file)
}
