//! `kvorum run FILE --play` and `--html`: writes an HTML page that replays a run in the interactive player.

use std::path::{Path, PathBuf};

use kvorum::base::text::normalize_text;
use kvorum::script::{Step, override_mode};

use crate::args::RunArgs;
use crate::console::browser::{self, Opened};
use crate::console::terminal::printable_path;
use crate::exit::Stop;
use crate::files::write_file;

/// Writes the player page if `--play` or `--html` was given, and returns a message with its path. `--play` also opens
/// the page in a browser.
///
/// # Errors
/// Returns [`Stop::Usage`] if the script is too long for a page, and [`Stop::Environment`] if the page can't be
/// written.
pub fn write_player_if_requested(
    args: &RunArgs,
    script: &str,
    steps: &[Step],
) -> Result<Option<String>, Stop> {
    if !args.play && args.html.is_none() {
        return Ok(None);
    }
    let name = args.file.file_name().filter(|name| *name != "-");
    let title = name.map_or("Cluster simulation".into(), |name| name.to_string_lossy());
    let script = args.seed.map_or_else(
        || script.to_owned(),
        |seed| script_with_seed(script, steps, seed),
    );
    let script = match args.mode {
        Some(mode) => override_mode(&script, mode).text().to_owned(),
        None => script,
    };
    let page = kvorum_book::player_page(&title, &script)
        .map_err(|wrong| Stop::Usage(wrong.to_string()))?;
    show_page(&page, args.html.as_deref(), args.play).map(Some)
}

/// Writes a player page to `path` or to a temporary file, and opens it in a browser if `opens` is set. Returns a message
/// with its path.
///
/// # Errors
/// Returns [`Stop::Environment`] if the page can't be written.
pub(crate) fn show_page(page: &str, path: Option<&Path>, opens: bool) -> Result<String, Stop> {
    let path = path.map_or_else(create_persistent_temp_file, |path| Ok(path.to_owned()))?;
    write_file(&path, page)?;
    let path = std::path::absolute(&path).unwrap_or(path);
    let shown = printable_path(&path);
    Ok(
        match opens && browser::open(&path.to_string_lossy()) == Opened::Started {
            true => shown,
            false => format!("{shown} (open it in a browser)"),
        },
    )
}

/// Creates a temporary file that isn't deleted on exit, because the browser may read it after the command ends.
fn create_persistent_temp_file() -> Result<PathBuf, Stop> {
    let file = tempfile::Builder::new()
        .prefix("kvorum-")
        .suffix(".html")
        .disable_cleanup(true)
        .tempfile();
    file.map(|file| file.path().to_owned()).map_err(|wrong| {
        Stop::Environment(format!(
            "cannot create a temporary file for the player: {wrong}; choose a file with --html"
        ))
    })
}

/// Returns the script with `seed` set on every `cluster` line. Adds a `cluster` line if the script doesn't start with
/// one.
fn script_with_seed(script: &str, steps: &[Step], seed: u64) -> String {
    let builds = |step: &Step| step.source.split_whitespace().next() == Some("cluster");
    let mut lines: Vec<String> = normalize_text(script).lines().map(str::to_owned).collect();
    for step in steps.iter().filter(|step| builds(step)) {
        let others = step
            .source
            .split_whitespace()
            .filter(|word| !word.starts_with("seed="));
        lines[step.line - 1] = format!("{} seed={seed}", others.collect::<Vec<_>>().join(" "));
    }
    if !steps.first().is_some_and(builds) {
        lines.insert(0, format!("cluster seed={seed}"));
    }
    lines.join("\n")
}
