//! Reads the user's interview scenarios from a folder, and copies a built-in one for them to edit.

use std::collections::BTreeMap;
use std::fs;
use std::io::Write as _;
use std::path::{Path, PathBuf};

use kvorum::live::read_text;
use kvorum_course::interview::scenario;
use kvorum_course::interview::set_user_scenarios;
use kvorum_course::interview::transcript::{Entry, Event};
use kvorum_design_scenarios::scenario::{built_in_scenario_files, check_identifier};

use crate::console::terminal::Terminal;
use crate::exit::{Exit, Stop};
use crate::files::{unwritable_file_error, write_file};

/// The file that makes a folder a scenario.
const OUTLINE: &str = "scenario.toml";
const FILE_BYTES_MAX: usize = 256 << 10;
/// The most files in all of the user's scenarios together.
const FILES_MAX: usize = 1_000;

fn invalid(path: &Path, problem: impl std::fmt::Display) -> Stop {
    Stop::Usage(format!("{}: {problem}", path.display()))
}

fn file_name(path: &Path) -> String {
    path.file_name().unwrap_or_default().display().to_string()
}

/// Lists a folder without its hidden files, which editors and file managers leave behind.
fn list_folder(folder: &Path) -> Result<Vec<PathBuf>, Stop> {
    let paths = fs::read_dir(folder).and_then(|entries| entries.map(|it| Ok(it?.path())).collect());
    let mut paths: Vec<PathBuf> = paths.map_err(|error| {
        invalid(
            folder,
            format!("cannot be read as a folder of scenarios: {error}"),
        )
    })?;
    paths.retain(|it| !file_name(it).starts_with('.'));
    Ok(paths)
}

/// Offers the scenario in `folder`, or those in its subfolders. Without a folder, only the built-in ones are offered.
pub(crate) fn load_scenarios(folder: Option<&Path>) -> Result<(), Stop> {
    let Some(folder) = folder else {
        return set_user_scenarios(BTreeMap::new()).map_err(Stop::Usage);
    };
    let mut scenarios = list_folder(folder)?;
    scenarios.retain(|it| it.join(OUTLINE).is_file());
    if folder.join(OUTLINE).is_file() {
        scenarios = vec![match folder.file_name() {
            Some(_) => folder.to_path_buf(),
            None => folder.canonicalize().map_err(|it| invalid(folder, it))?,
        }];
    }
    let parent = scenarios.first().and_then(|it| it.parent()).ok_or_else(|| {
        invalid(folder, format!("neither this folder nor its subfolders have a {OUTLINE}; to start one, run: kvorum interview --copy-scenario NEW_FOLDER"))
    })?;
    let mut files = BTreeMap::new();
    for scenario in &scenarios {
        for part in ["", "designs/"]
            .into_iter()
            .filter(|it| scenario.join(it).is_dir())
        {
            for path in list_folder(&scenario.join(part))? {
                if !path.is_file() || path.extension().is_none_or(|it| it != "toml" && it != "kv") {
                    continue;
                }
                if files.len() == FILES_MAX {
                    return Err(invalid(
                        folder,
                        format!("has more than {FILES_MAX} files; name one scenario's folder"),
                    ));
                }
                let text = read_text(&path, FILE_BYTES_MAX).map_err(|it| invalid(&path, it))?;
                files.insert(
                    format!("{}/{part}{}", file_name(scenario), file_name(&path)),
                    text,
                );
            }
        }
    }
    set_user_scenarios(files).map_err(|problem| {
        Stop::Usage(format!(
            "{}{}",
            parent.join("").display(),
            problem.trim_end()
        ))
    })
}

/// Checks that the scenario of the stored interview `id` is on offer.
pub(crate) fn check_scenario_is_loaded(id: &str, entries: &[Entry]) -> Result<(), Stop> {
    match entries.first().map(|it| &it.event) {
        Some(Event::Began { scenario: name, .. }) if scenario::find(name).is_none() => {
            Err(Stop::Usage(format!(
                "interview '{id}' needs the scenario {name:?}; name its folder with --scenario-folder"
            )))
        }
        _ => Ok(()),
    }
}

/// Writes a built-in scenario to a new folder, whose name becomes the copy's id.
pub(crate) fn copy_scenario(
    id: Option<&str>,
    folder: &Path,
    terminal: &mut Terminal,
) -> Result<Exit, Stop> {
    let ids = Vec::from_iter(scenario::all().iter().map(|it| it.id.as_str()));
    let (id, name) = (id.unwrap_or(ids[0]), file_name(folder));
    if !ids.contains(&id) {
        return Err(Stop::Usage(format!(
            "no built-in scenario '{id}'; use one of: {}",
            ids.join(", ")
        )));
    }
    if folder.exists() {
        return Err(invalid(folder, "already exists; choose a new folder"));
    }
    check_identifier(&name).map_err(|it| invalid(folder, it))?;
    fs::create_dir_all(folder.join("designs")).map_err(|it| unwritable_file_error(folder, &it))?;
    for (path, text) in built_in_scenario_files(id) {
        // Without an order, the copy is offered after the built-in scenarios.
        let lines = text
            .split_inclusive('\n')
            .filter(|it| !it.starts_with("order = "));
        let text = String::from_iter(lines).replace(
            &format!("scenario = {id:?}"),
            &format!("scenario = {name:?}"),
        );
        write_file(&folder.join(path), &text)?;
    }
    let shown = folder.display();
    writeln!(
        terminal,
        "Copied '{id}' to {shown}. Edit its files, and then run:"
    )?;
    writeln!(
        terminal,
        "  kvorum interview --scenario-folder \"{shown}\" --scenario {name}"
    )?;
    Ok(Exit::Done)
}
