//! The learner's folder: its starter files, its manifest, and what the checks save in it.
#![expect(
    clippy::disallowed_methods,
    reason = "the learner's folder is on the real disk"
)]

use std::path::{Path, PathBuf};
use std::{env, fs, io};

use kvorum_exercise_runner::Work;
use kvorum_exercise_runner::check_folder_format;
use serde::Deserialize;

use crate::check::Failure;
use crate::error::ProjectError;
use crate::process::Program;
use crate::protocol::node_name;
use crate::replay::format_inputs;
use crate::stages::ProjectStage;

/// The folder that `kvorum project start` creates by default.
pub const DEFAULT_FOLDER: &str = "kvorum-project";
const MANIFEST: &str = "kvorum-project.toml";
const STATE_FOLDER: &str = ".kvorum";
const FAILURE_FILE: &str = "failure.json";
const WORK_FILE: &str = "work.json";

/// The path and the contents of each file. The manifest is last, so an interrupted start doesn't look like a project.
type StarterFiles = &'static [(&'static str, &'static str)];
const LANGUAGES: &[(&str, StarterFiles)] = include!(concat!(env!("OUT_DIR"), "/languages.rs"));

/// Returns the names of the languages that have a starter.
pub fn languages() -> impl Iterator<Item = &'static str> {
    LANGUAGES.iter().map(|(name, _)| *name)
}

/// How to build and run a program. The crate's README describes the fields.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
struct LanguageManifest {
    /// [`check_folder_format`] reads this before the other fields.
    #[serde(rename = "format")]
    _format: Option<u32>,
    name: Option<String>,
    main: String,
    install: Option<String>,
    setup: Option<ManifestSetup>,
    build: Vec<Vec<String>>,
    run: Vec<String>,
}

#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
struct ManifestSetup {
    creates: String,
    run: Vec<String>,
}

/// A folder with a learner's program.
#[derive(Clone, Debug)]
pub struct Workspace {
    folder: PathBuf,
    manifest: LanguageManifest,
}

fn file_error(path: &Path, error: &io::Error) -> ProjectError {
    ProjectError::Environment(format!("cannot access {}: {error}", path.display()))
}

fn write_file(path: &Path, contents: &str) -> Result<(), ProjectError> {
    let created = path.parent().map_or(Ok(()), fs::create_dir_all);
    created
        .and_then(|()| fs::write(path, contents))
        .map_err(|error| file_error(path, &error))
}

/// Splits a command at spaces outside quotes. A backslash is an ordinary character, as in a Windows path.
fn split_command(command: &str) -> Result<Vec<String>, ProjectError> {
    let (mut words, mut word, mut quote) = (Vec::new(), None::<String>, None);
    for next in command.chars() {
        match (quote, next) {
            (None, ' ' | '\t') => words.extend(word.take()),
            (None, '"' | '\'') => (quote, word) = (Some(next), Some(word.unwrap_or_default())),
            _ if quote == Some(next) => quote = None,
            _ => word.get_or_insert_default().push(next),
        }
    }
    words.extend(word);
    if quote.is_some() || words.is_empty() {
        let message =
            "--command needs a program and matching quotes, as in --command \"ruby node.rb\"";
        return Err(ProjectError::Usage(message.to_owned()));
    }
    Ok(words)
}

impl Workspace {
    /// Writes a language's starter into `folder`.
    ///
    /// # Errors
    /// Fails, and writes nothing, if the language is unknown or one of its files already exists.
    pub fn create(folder: &Path, language: &str) -> Result<Self, ProjectError> {
        let Some((_, files)) = LANGUAGES
            .iter()
            .find(|(name, _)| name.eq_ignore_ascii_case(language))
        else {
            let known = Vec::from_iter(languages()).join(", ");
            return Err(ProjectError::Usage(format!(
                "there is no starter for {language}. Choose one of {known}"
            )));
        };
        if let Some(path) = files
            .iter()
            .map(|(name, _)| folder.join(name))
            .rfind(|path| path.exists())
        {
            return Err(ProjectError::Usage(format!(
                "{} already exists, so nothing was written. Choose another folder with --dir",
                path.display()
            )));
        }
        for (name, contents) in *files {
            write_file(&folder.join(name), contents)?;
        }
        Self::open(folder, None)
    }

    /// Returns the project's folder: `current`, the default folder inside it, or one of its ancestors.
    #[must_use]
    pub fn locate(current: &Path) -> Option<PathBuf> {
        let nested = current.join(DEFAULT_FOLDER);
        let mut folders = [current, &nested].into_iter().chain(current.ancestors());
        folders
            .find(|folder| folder.join(MANIFEST).is_file())
            .map(Path::to_owned)
    }

    /// Opens a folder. `command` replaces its manifest. With neither, everything but [`Workspace::build`] works.
    ///
    /// # Errors
    /// Fails if the folder doesn't exist or has a newer format, or if the manifest or the command is invalid.
    pub fn open(folder: &Path, command: Option<&str>) -> Result<Self, ProjectError> {
        if !folder.is_dir() {
            return Err(ProjectError::Usage(format!(
                "{} isn't a folder. Check --dir",
                folder.display()
            )));
        }
        let folder = std::path::absolute(folder).map_err(|error| file_error(folder, &error))?;
        let path = folder.join(MANIFEST);
        let text = fs::read_to_string(&path);
        if let Ok(text) = &text {
            check_folder_format(text)
                .map_err(|why| ProjectError::Environment(format!("{}: {why}", path.display())))?;
        }
        let manifest = match command {
            Some(command) => LanguageManifest {
                run: split_command(command)?,
                ..LanguageManifest::default()
            },
            None if !path.exists() => LanguageManifest::default(),
            None => {
                let text = text.map_err(|error| file_error(&path, &error))?;
                toml::from_str(&text).map_err(|error| {
                    ProjectError::Usage(format!("{} is invalid: {error}", path.display()))
                })?
            }
        };
        Ok(Self { folder, manifest })
    }

    /// Returns the folder's absolute path.
    #[must_use]
    pub fn folder(&self) -> &Path {
        &self.folder
    }

    /// Returns the name of the language, if the manifest has one.
    #[must_use]
    pub fn language(&self) -> Option<&str> {
        self.manifest.name.as_deref()
    }

    /// Returns the file that the learner edits first.
    #[must_use]
    pub fn main_file(&self) -> PathBuf {
        self.folder.join(&self.manifest.main)
    }

    fn to_program(&self, arguments: &[String]) -> Program {
        let (python, cmd) = if cfg!(windows) {
            ("python", ".cmd")
        } else {
            ("python3", "")
        };
        let expand = |word: &String| {
            let word = word
                .replace("{python}", python)
                .replace("{cmd}", cmd)
                .replace("{exe}", env::consts::EXE_SUFFIX);
            word.replace("{dir}", &self.folder.to_string_lossy())
        };
        let mut program = Program::new(arguments.iter().map(expand).collect(), self.folder.clone());
        if let Some(install) = &self.manifest.install {
            program.install.clone_from(install);
        }
        program
    }

    /// Runs the manifest's setup and build commands, and returns the command that starts a node.
    ///
    /// # Errors
    /// Fails if the folder has no program, a tool is missing or the build fails.
    pub fn build(&self) -> Result<Program, ProjectError> {
        if self.manifest.run.is_empty() {
            return Err(ProjectError::Usage(format!(
                "{} has no {MANIFEST} with a `run` command. Create a project with `kvorum project start`, or use \
                 --dir or --command",
                self.folder.display()
            )));
        }
        let setup = self
            .manifest
            .setup
            .iter()
            .filter(|setup| !self.folder.join(&setup.creates).exists());
        for arguments in setup.map(|setup| &setup.run).chain(&self.manifest.build) {
            let tool = self.to_program(arguments);
            let output = tool
                .command()
                .output()
                .map_err(|error| ProjectError::Environment(tool.describe_start_error(&error)))?;
            if !output.status.success() {
                let printed = [output.stdout, output.stderr].concat();
                let (command, printed) =
                    (tool.arguments.join(" "), String::from_utf8_lossy(&printed));
                return Err(ProjectError::Build(format!(
                    "`{command}` failed:\n{}",
                    printed.trim_end()
                )));
            }
        }
        Ok(self.to_program(&self.manifest.run))
    }

    fn state_file(&self, name: &str) -> PathBuf {
        self.folder.join(STATE_FOLDER).join(name)
    }

    /// Returns the file that holds a node's inputs in the last failure.
    #[must_use]
    pub fn inputs_file(&self, node: &str) -> PathBuf {
        self.state_file(&format!("{node}.jsonl"))
    }

    /// Saves a failure and each node's inputs, in place of the previous failure.
    ///
    /// # Errors
    /// Fails if a file can't be written.
    pub fn save_failure(&self, failure: &Failure) -> Result<(), ProjectError> {
        let nodes = failure.trace.layout.node_count();
        for node in (0..nodes).map(node_name) {
            write_file(
                &self.inputs_file(&node),
                &format_inputs(&failure.trace, &node),
            )?;
        }
        for stale in (nodes..)
            .map(|node| self.inputs_file(&node_name(node)))
            .take_while(|path| path.exists())
        {
            fs::remove_file(&stale).map_err(|error| file_error(&stale, &error))?;
        }
        let path = self.state_file(FAILURE_FILE);
        write_file(
            &path,
            &serde_json::to_string(failure).map_err(|error| file_error(&path, &error.into()))?,
        )
    }

    /// Returns the failure that was saved last.
    ///
    /// # Errors
    /// Fails if there is none, or if its file is damaged.
    pub fn last_failure(&self) -> Result<Failure, ProjectError> {
        let path = self.state_file(FAILURE_FILE);
        let failure = fs::read(&path).and_then(|bytes| Ok(serde_json::from_slice(&bytes)?));
        failure.map_err(|error| {
            ProjectError::Usage(format!(
                "there is no saved failure in {}: {error}. Run `kvorum project check` first",
                path.display()
            ))
        })
    }

    /// Returns the working time that isn't in the progress database yet, and the result of the latest check.
    #[must_use]
    pub fn load_work_status(&self) -> Work {
        let bytes = fs::read(self.state_file(WORK_FILE)).unwrap_or_default();
        serde_json::from_slice(&bytes).unwrap_or_default()
    }

    /// Saves the working time and the result of the latest check.
    ///
    /// # Errors
    /// Fails if the file can't be written.
    pub fn save_work_status(&self, work: &Work) -> Result<(), ProjectError> {
        write_file(
            &self.state_file(WORK_FILE),
            &serde_json::json!(work).to_string(),
        )
    }

    fn hints_file(&self, stage: &ProjectStage) -> PathBuf {
        self.state_file(&format!("hints-{}", stage.number))
    }

    /// Returns how many of a stage's hints the learner has seen.
    #[must_use]
    pub fn seen_hint_count(&self, stage: &ProjectStage) -> usize {
        let text = fs::read_to_string(self.hints_file(stage)).unwrap_or_default();
        text.parse().unwrap_or(0).min(stage.hints().len())
    }

    /// Reveals one more hint, and returns all that have been revealed.
    ///
    /// # Errors
    /// Fails if the count can't be saved.
    pub fn reveal_hint(&self, stage: &ProjectStage) -> Result<Vec<&'static str>, ProjectError> {
        let mut hints = stage.hints();
        hints.truncate(self.seen_hint_count(stage) + 1);
        write_file(&self.hints_file(stage), &hints.len().to_string())?;
        Ok(hints)
    }
}
