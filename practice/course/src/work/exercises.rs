//! The solutions, the learner's modules and tests, and the settings in the folders of the exercises and the bug hunts.

use std::path::{Path, PathBuf};

use kvorum_quiz::work::{MODULE_PREFIX, SETTINGS_KEY, WorkKey};
use serde::Deserialize as _;
use serde_json::{Value, json};

use super::{FoundWork, WorkError, code_versions, files};
use crate::exercise::{
    Exercise, Language, Settings, WORKSHOP, Workshop, exercises, playground_starter,
};
use crate::exercise::{own_files, write_level_files};
use crate::hunt::{HUNTS, Hunt, hunts};

/// A file that the learner writes.
#[derive(Clone, Copy)]
enum CodeFile {
    Exercise(&'static Exercise, Language),
    Hunt(&'static Hunt),
    Playground(Language),
}

impl CodeFile {
    fn all() -> impl Iterator<Item = Self> {
        let programs = Language::ALL.into_iter().flat_map(|language| {
            let solutions = exercises()
                .iter()
                .map(move |it| Self::Exercise(it, language));
            solutions.chain([Self::Playground(language)])
        });
        programs.chain(hunts().iter().map(Self::Hunt))
    }

    fn named(name: &str) -> Option<Self> {
        Self::all().find(|it| it.name() == name)
    }

    /// Returns the last part of its key.
    fn name(self) -> String {
        let (id, language) = match self {
            Self::Exercise(exercise, language) => (exercise.card.id.as_str(), language),
            Self::Hunt(hunt) => return hunt.item_id(),
            Self::Playground(language) => ("playground", language),
        };
        match language {
            Language::Python => id.to_owned(),
            Language::Java => format!("{id}.java"),
        }
    }

    fn path(self, workshop: &Workshop) -> PathBuf {
        match self {
            Self::Exercise(exercise, language) => workshop.file(exercise, language),
            Self::Hunt(hunt) => workshop.root().join(hunt.file()),
            Self::Playground(language) => workshop.playground(language),
        }
    }

    /// An editor or Git may have changed the line endings of a file that the learner never edited.
    fn is_starter(self, text: &str) -> bool {
        let text = &text.replace("\r\n", "\n");
        match self {
            Self::Exercise(exercise, language) => *text == exercise.starter(language),
            Self::Hunt(hunt) => hunt.is_starter(text) && text.ends_with(&hunt.first),
            Self::Playground(language) => [false, true]
                .into_iter()
                .any(|has_bindings| *text == playground_starter(language, has_bindings)),
        }
    }
}

/// Returns whether an item is the untouched starter of an exercise, a hunt or the playground.
pub(super) fn is_starter(key: &str, value: &Value) -> bool {
    let Some(WorkKey::Code(name)) = WorkKey::parse(key) else {
        return false;
    };
    let code = CodeFile::named(name).zip(value.as_str());
    code.is_some_and(|(file, text)| file.is_starter(text))
}

/// Returns the name of the folder that holds a file or a setting.
pub(super) fn folder_of(name: &str) -> &'static str {
    if name.starts_with("hunt-") {
        HUNTS
    } else {
        WORKSHOP
    }
}

pub(super) fn read(from: &Path, found: &mut FoundWork) {
    let mut workshops = Vec::new();
    for folder in [WORKSHOP, HUNTS] {
        let workshop = match Workshop::discover_named(folder, from, 0) {
            Ok(workshop) if workshop.root().is_dir() => workshop,
            other => {
                found.omitted.extend(other.err().map(|it| it.to_string()));
                continue;
            }
        };
        for file in CodeFile::all().filter(|it| folder_of(&it.name()) == folder) {
            let key = format!("exercise/draft/{}", file.name());
            let text = found.read_file(&key, &file.path(&workshop));
            let edited = text.filter(|it| !file.is_starter(it));
            found.items.extend(edited.map(|it| (key, it.into())));
        }
        if found.wants(MODULE_PREFIX) {
            read_modules(&workshop, folder, found);
        }
        workshops.push(workshop);
    }
    code_versions::read(&workshops, found);
    let merged = workshops.into_iter().map(|it| it.settings);
    let merged = merged.reduce(|mut merged, other| {
        merged.hints.extend(other.hints);
        merged.work.extend(other.work);
        merged
    });
    if let Some(settings) = merged.filter(|_| found.wants(SETTINGS_KEY)) {
        found.items.insert(SETTINGS_KEY.to_owned(), json!(settings));
    }
}

/// Returns whether a file is Python or Java code. An export only names the learner's other files.
fn is_source(path: &Path) -> bool {
    path.extension()
        .is_some_and(|it| it == "py" || it == "java")
}

fn read_modules(workshop: &Workshop, folder: &str, found: &mut FoundWork) {
    let paths = match own_files(workshop) {
        Ok(paths) => paths,
        Err(error) => return found.omitted.push(error.to_string()),
    };
    let solutions = Vec::from_iter(CodeFile::all().map(|it| it.path(workshop)));
    for path in paths.into_iter().filter(|it| !solutions.contains(it)) {
        if folder != WORKSHOP || !is_source(&path) || !path.is_file() {
            found.other_files.push(path);
            continue;
        }
        let parts = path.strip_prefix(workshop.root()).unwrap_or(&path).iter();
        let key = MODULE_PREFIX.to_owned()
            + &Vec::from_iter(parts.map(|it| it.to_string_lossy())).join("/");
        let text = found.read_file(&key, &path);
        found.items.extend(text.map(|it| (key, it.into())));
    }
}

/// Writes a module or a test, after renaming any file in its place. Returns false if `name` isn't that of such a file.
pub(super) fn write_module(from: &Path, name: &str, value: &Value) -> Result<bool, WorkError> {
    let Some(text) = value.as_str().filter(|_| is_source(Path::new(name))) else {
        return Ok(false);
    };
    files::write_with_backup(&Workshop::discover(from, 0)?.root().join(name), text)?;
    Ok(true)
}

/// Writes code with its tests, after renaming any file in its place. Returns false if no exercise has this name.
pub(super) fn write_code(from: &Path, name: &str, value: &Value) -> Result<bool, WorkError> {
    let Some((file, text)) = CodeFile::named(name).zip(value.as_str()) else {
        return Ok(false);
    };
    let mut workshop = Workshop::discover_named(folder_of(name), from, 0)?;
    let (path, settings) = (file.path(&workshop), workshop.settings.clone());
    files::write_with_backup(&path, text)?;
    if let CodeFile::Exercise(exercise, language) = file {
        workshop.start(exercise, language)?;
        write_level_files(&workshop, exercise, language)?;
    }
    // Starting an exercise would also make it, and its language, the current one.
    workshop.settings = settings;
    workshop.save_settings()?;
    Ok(true)
}

/// Divides the settings between the two folders. Returns false if they can't be read.
pub(super) fn write_settings(from: &Path, value: &Value) -> Result<bool, WorkError> {
    let Ok(settings) = Settings::deserialize(value) else {
        return Ok(false);
    };
    for folder in [WORKSHOP, HUNTS] {
        let mut own = settings.clone();
        own.hints.retain(|name, _| folder_of(name) == folder);
        own.work.retain(|name, _| folder_of(name) == folder);
        own.exercise.take_if(|name| folder_of(name) != folder);
        if own.hints.is_empty() && own.work.is_empty() && own.exercise.is_none() {
            continue;
        }
        let mut workshop = Workshop::discover_named(folder, from, 0)?;
        if workshop.root().is_dir() {
            (workshop.settings.hints, workshop.settings.work) = (own.hints, own.work);
        } else {
            workshop.settings = own;
        }
        workshop.save_settings()?;
    }
    Ok(true)
}
