//! Reads user-supplied text files and writes output files. Every error message names the file and says what to do.

use std::fs::File;
use std::io;
use std::path::Path;

use kvorum::base::limits::SCRIPT_BYTES_MAX;
use kvorum::live::read_text;
use kvorum::live::text::{self, TextError};
pub use kvorum_course::Existing;
use kvorum_course::WholeFile;

use crate::exit::Stop;

/// The file name that means standard input or standard output.
pub const STANDARD: &str = "-";

/// Reads a script from a file, or from standard input if the path is `-`.
///
/// # Errors
/// Returns [`Stop::Usage`] if the script can't be found, read or decoded, or is larger than [`SCRIPT_BYTES_MAX`].
pub fn read_script(path: &Path) -> Result<String, Stop> {
    let shown = path.display();
    let refuse = |error: TextError| {
        Stop::Usage(match &error {
            TextError::Source(error) if error.kind() == io::ErrorKind::NotFound => format!(
                "{shown}: no such file; give the path of a .kv script, or - to read one from standard input"
            ),
            TextError::Source(error) if error.kind() == io::ErrorKind::IsADirectory => {
                format!("{shown}: this is a folder; give the path of a .kv script")
            }
            TextError::Source(error) => format!("{shown}: cannot be read: {error}"),
            TextError::TooLong { .. } => format!("{shown}: {error}; split it into several scripts"),
            _ => format!("{shown}: {error}"),
        })
    };
    let text = match path == Path::new(STANDARD) {
        true => text::read(io::stdin().lock(), SCRIPT_BYTES_MAX),
        false => read_text(path, SCRIPT_BYTES_MAX),
    };
    text.map_err(refuse)
}

/// Writes a file atomically.
///
/// # Errors
/// Returns [`Stop::Environment`] if the file can't be written.
pub fn write_file(path: &Path, text: &str) -> Result<(), Stop> {
    WholeFile::write(path, text).map_err(|error| unwritable_file_error(path, &error))
}

/// Builds the error for a file that can't be written.
#[must_use]
pub fn unwritable_file_error(path: &Path, error: &io::Error) -> Stop {
    let problem = describe_write_error(path, error);
    Stop::Environment(format!("{problem}; choose another file or folder"))
}

pub(crate) fn describe_write_error(path: &Path, error: &io::Error) -> String {
    // Remove the temporary file's path from the message, because the user only knows the final path.
    let cause = error.to_string();
    let cause = cause.split(" at path ").next().unwrap_or(&cause);
    format!("{}: cannot be written: {cause}", path.display())
}

/// Writes a temporary file next to `path`, and renames it once all the data is on disk. A failure before the rename
/// leaves any existing file unchanged.
///
/// # Errors
/// Returns any error from `write`. Returns [`Stop::Usage`] if the file exists and `existing` forbids replacing it, and
/// [`Stop::Environment`] if the file can't be written.
pub fn write_atomically<T>(
    path: &Path,
    existing: Existing,
    write: impl FnOnce(&mut File) -> Result<T, Stop>,
) -> Result<T, Stop> {
    let failed = |error: io::Error| match error.kind() {
        io::ErrorKind::AlreadyExists => Stop::Usage(format!(
            "{} already exists; choose a new file name",
            path.display()
        )),
        _ => unwritable_file_error(path, &error),
    };
    let mut whole = WholeFile::begin(path, existing).map_err(failed)?;
    let written = write(whole.file())?;
    whole.finish().map_err(failed)?;
    Ok(written)
}
