//! `kvorum learn`: serves the course to the browser.

use std::io::{self, Write as _};
use std::path::{Path, PathBuf};

use kvorum_book::{BookError, BookSource, PyodidePackage, ServeOptions};
use kvorum_book::{build_with_progress, serve_with_progress};
use tempfile::NamedTempFile;

use super::course_progress::CourseProgress;
use crate::args::{BookAction, BookArgs, LearnArgs, PreprocessArgs};
use crate::console::browser::{self, Opened};
use crate::console::name::with_program_name;
use crate::console::terminal::{ASIDE, COMMAND, Terminal, printable_path};
use crate::exit::{Exit, Stop};

/// The file beside the progress database that has the port of a running `kvorum learn`, unless that is the usual one.
const PORT_FILE: &str = "course-port";
const USUAL_PORT: u16 = 4004;

/// Returns the address at which the course runs for the progress database in `folder`, or would run.
pub(crate) fn course_address(folder: &Path) -> String {
    let text = std::fs::read_to_string(folder.join(PORT_FILE)).unwrap_or_default();
    format!("http://127.0.0.1:{}", text.parse().unwrap_or(USUAL_PORT))
}

/// Records the server's port. Without the file, other commands only print the usual port, so an error is ignored.
fn record_port(file: &Path, address: &str) {
    let port = address
        .split([':', '/'])
        .find_map(|it| it.parse::<u16>().ok());
    match port.filter(|it| *it != USUAL_PORT) {
        Some(port) => _ = crate::files::write_file(file, &port.to_string()),
        None => _ = std::fs::remove_file(file),
    }
}

/// Builds the book, prints its URL and serves it on loopback until Ctrl-C. With `--out`, writes a static site instead.
///
/// # Errors
/// Returns [`Stop::Environment`] if the port is in use or the folder can't be written, and [`Stop::Usage`] if the book
/// fails to build.
pub fn learn(
    args: &LearnArgs,
    record: Option<PathBuf>,
    terminal: &mut Terminal,
) -> Result<Exit, Stop> {
    let source = match &args.book {
        Some(folder) => BookSource::Folder(folder.clone()),
        None => BookSource::Embedded,
    };
    if let Some(folder) = &args.out {
        return write_pages(&source, folder, None, terminal);
    }
    let port_file = super::record::path(record.as_deref()).map(|it| it.with_file_name(PORT_FILE));
    let options = ServeOptions {
        port: Some(args.port),
        source,
        record,
        exercises: None,
        typed: Some(with_program_name),
    };
    // The redirect file is deleted when this value is dropped, after the server has stopped.
    let mut announced = Ok(None);
    let progress = CourseProgress::new(terminal);
    serve_with_progress(&options, &progress.listener(), |address| {
        progress.finish(terminal);
        if let Ok(file) = &port_file {
            record_port(file, address);
        }
        announced = print_and_open_link(address, args, terminal);
    })
    .map_err(book_error)?;
    if let Ok(file) = &port_file {
        _ = std::fs::remove_file(file);
    }
    announced?;
    if terminal.is_stdout_terminal() {
        // The terminal echoes Ctrl-C without ending its line.
        writeln!(terminal)?;
    }
    terminal.suggest_command("Stopped. To see your progress: ", "kvorum progress")?;
    Ok(Exit::Done)
}

/// Builds the book as a static website.
///
/// # Errors
/// Returns the same errors as [`learn`].
pub fn book(args: &BookArgs, terminal: &mut Terminal) -> Result<Exit, Stop> {
    let BookAction::Build { out, book, pyodide } = &args.action;
    let source = match book {
        Some(folder) => BookSource::Folder(folder.clone()),
        None => BookSource::Embedded,
    };
    write_pages(&source, out, pyodide.as_deref(), terminal)
}

fn write_pages(
    source: &BookSource,
    folder: &Path,
    pyodide: Option<&Path>,
    terminal: &mut Terminal,
) -> Result<Exit, Stop> {
    // A folder that the user named must be usable. One that was merely found doesn't stop the build.
    let pyodide = match pyodide {
        Some(named) => Ok(PyodidePackage::read(named).map_err(book_error)?),
        None => read_nearest_pyodide(source),
    };
    let progress = CourseProgress::new(terminal);
    let report = build_with_progress(source, folder, pyodide.as_ref().ok(), &progress.listener())
        .map_err(book_error)?;
    progress.finish(terminal);
    writeln!(
        terminal,
        "{} pages in {}: {} labs ran, {} expectations passed.",
        report.pages,
        printable_path(&report.out_dir),
        report.labs,
        report.expectations
    )?;
    if let Err(problem) = pyodide {
        terminal.print_prose(&format!(
            "This site can't run Python exercises: {problem}. Run the command below in this folder and build the site \
             again, or name the package's folder with `kvorum book build --pyodide FOLDER`."
        ))?;
        let version = PyodidePackage::version();
        writeln!(
            terminal,
            "  {COMMAND}npm install pyodide@{version}{COMMAND:#}"
        )?;
    }
    Ok(Exit::Done)
}

/// Reads the Pyodide package that is nearest to the current folder or to the book's sources.
fn read_nearest_pyodide(source: &BookSource) -> Result<PyodidePackage, String> {
    let folder = PyodidePackage::locate(Path::new(".")).or_else(|| match source {
        BookSource::Folder(book) => PyodidePackage::locate(book),
        BookSource::Embedded => None,
    });
    let folder = folder.ok_or("Pyodide was not found")?;
    PyodidePackage::read(&folder).map_err(|error| error.to_string())
}

/// Prints the link and opens it. Returns the redirect file, if the browser was given one.
fn print_and_open_link(
    address: &str,
    args: &LearnArgs,
    terminal: &mut Terminal,
) -> Result<Option<NamedTempFile>, Stop> {
    writeln!(
        terminal,
        "Kvorum is at {COMMAND}{address}{COMMAND:#} (press Ctrl-C to stop)"
    )?;
    // On macOS, other accounts can read a command line, and the token is all that they would need. Linux rejects other
    // accounts even with the token, and Windows hides command lines from them.
    let needs_redirect = !args.no_open && !cfg!(any(target_os = "linux", windows));
    let redirect = needs_redirect
        .then(|| write_redirect_file(address).ok())
        .flatten();
    let target = match &redirect {
        Some(file) => file.path().to_str(),
        None => (!needs_redirect).then_some(address),
    };
    if !args.no_open && target.is_none_or(|target| browser::open(target) == Opened::Nowhere) {
        writeln!(
            terminal,
            "{ASIDE}No browser was found. Open the address above in your browser.{ASIDE:#}"
        )?;
    }
    terminal.finish()?;
    Ok(redirect)
}

/// Writes a page that redirects to `address`, in a file that only this account can read.
fn write_redirect_file(address: &str) -> io::Result<NamedTempFile> {
    let mut file = tempfile::Builder::new()
        .prefix("kvorum-")
        .suffix(".html")
        .tempfile()?;
    writeln!(
        file,
        "<!DOCTYPE html><meta http-equiv=\"refresh\" content=\"0;url={address}\"><a href=\"{address}\">Open Kvorum</a>"
    )?;
    Ok(file)
}

/// Runs `kvorum mdbook-preprocess`, the preprocessor that mdBook calls.
///
/// # Errors
/// Returns the same errors as [`learn`]. The message goes to standard error, which mdBook displays.
pub fn mdbook_preprocess(args: &PreprocessArgs) -> Result<Exit, Stop> {
    let answer =
        kvorum_book::run_as_preprocessor(io::stdin().lock(), io::stdout().lock(), &args.args)
            .map_err(book_error)?;
    // In mdBook's protocol, exit code 0 means success or "renderer supported", and any other code means the opposite.
    Ok(Exit::from_check(answer == 0))
}

fn book_error(error: BookError) -> Stop {
    let text = error.to_string();
    match error {
        BookError::Page { .. } | BookError::Render(_) | BookError::Protocol(_) => Stop::Usage(text),
        _ => Stop::Environment(text),
    }
}

#[cfg(all(test, unix))]
mod tests {
    #[test]
    fn other_commands_find_the_port_of_the_running_course() {
        let folder = tempfile::tempdir().unwrap();
        for port in [5123, 4004] {
            let address = format!("http://127.0.0.1:{port}");
            let file = folder.path().join(super::PORT_FILE);
            super::record_port(&file, &format!("{address}/?token=12"));
            assert_eq!(super::course_address(folder.path()), address);
        }
    }

    use std::os::unix::fs::PermissionsExt as _;

    #[test]
    fn the_redirect_file_has_the_link_and_is_private() {
        let file = super::write_redirect_file("http://127.0.0.1:4004/?token=abc").unwrap();
        let page = std::fs::read_to_string(file.path()).unwrap();
        assert!(page.contains("0;url=http://127.0.0.1:4004/?token=abc\""));
        let mode = file.as_file().metadata().unwrap().permissions().mode();
        assert_eq!(mode & 0o077, 0);
    }
}
